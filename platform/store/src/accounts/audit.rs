//! The audit log.
use sea_orm::ActiveValue::{NotSet, Set};
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect,
};
use serde_json::Value;
use yunling_domain::{AccountId, Micros};

use super::display_names::{self, ACTOR_OBJECT, actor_object, name_contains};
use crate::db::compare;
use crate::entity::accounts::audit::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError, TimeRange};

/// The column's width.
const MAX_ACTOR_CHARS: usize = 128;

/// A change, written in the transaction that makes it.
#[derive(Debug, Clone, PartialEq)]
pub struct AuditEntry {
    pub at: Micros,
    /// The account whose object was changed; empty for the platform's own.
    pub account: AccountId,
    /// A credential, a user or a file set.
    pub actor: String,
    /// For example, `resource.update`.
    pub action: String,
    /// For example, `application/demo`.
    pub object: String,
    /// The change itself, without secrets. Its `name` names the object after its deletion.
    pub detail: Value,
}

impl From<Model> for AuditEntry {
    fn from(row: Model) -> Self {
        Self {
            at: Micros(row.at),
            account: AccountId::new(row.account),
            actor: row.who,
            action: row.action,
            object: row.object,
            detail: row.detail,
        }
    }
}

/// Appends an entry.
pub async fn append(tx: &impl ConnectionTrait, entry: &AuditEntry) -> Result<(), StoreError> {
    let row = ActiveModel {
        id: NotSet,
        at: Set(entry.at.0),
        account: Set(entry.account.to_string()),
        // An email address may be longer than the column, which PostgreSQL rejects.
        who: Set(entry.actor.chars().take(MAX_ACTOR_CHARS).collect()),
        action: Set(entry.action.clone()),
        object: Set(entry.object.clone()),
        detail: Set(entry.detail.clone()),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

#[derive(Debug, Clone, PartialEq)]
pub struct StoredAuditEntry {
    /// Increases with time.
    pub id: i64,
    pub entry: AuditEntry,
    /// The actor's display name, if the actor belongs to the entry's account.
    pub actor_name: Option<String>,
    /// The object's current display name, or else the recorded one.
    pub object_name: Option<String>,
}

/// Selects entries to list. All conditions must match.
#[derive(Debug, Clone, Default)]
pub struct AuditFilter {
    /// A substring of the actor or their display name.
    pub actor: Option<String>,
    /// An action prefix.
    pub action: Option<String>,
    /// An object prefix.
    pub object: Option<String>,
    /// A substring of the object or its display name.
    pub object_name: Option<String>,
    pub at: TimeRange,
}

/// Lists the account's entries, newest first.
///
/// # Errors
/// [`StoreError::BadCursor`] if the cursor is invalid.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    at: TimeRange,
    page: &PageRequest,
) -> Result<Page<AuditEntry>, StoreError> {
    let filter = AuditFilter { at, ..AuditFilter::default() };
    let found = search(connection, account, &filter, page).await?;
    Ok(Page { rows: found.rows.into_iter().map(|row| row.entry).collect(), next: found.next })
}

/// Lists the account's entries that match `filter`, newest first.
///
/// # Errors
/// [`StoreError::BadCursor`] if the cursor is invalid.
pub async fn search(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &AuditFilter,
    page: &PageRequest,
) -> Result<Page<StoredAuditEntry>, StoreError> {
    read(connection, Some(account), filter, page).await
}

async fn read(
    connection: &impl ConnectionTrait,
    account: Option<&AccountId>,
    filter: &AuditFilter,
    page: &PageRequest,
) -> Result<Page<StoredAuditEntry>, StoreError> {
    let mut find = Entity::find().filter(compare::within(Column::At, filter.at));
    if let Some(account) = account {
        find = find.filter(Column::Account.eq(account.as_str()));
    }
    let backend = connection.get_database_backend();
    if let Some(actor) = &filter.actor {
        find = find.filter(
            Condition::any()
                .add(compare::contains(backend, Column::Who, actor))
                .add(name_contains(backend, account, ACTOR_OBJECT, actor)),
        );
    }
    if let Some(name) = &filter.object_name {
        find = find.filter(
            Condition::any()
                .add(compare::contains(backend, Column::Object, name))
                .add(compare::expression_contains(backend, "detail ->> 'name'", name))
                .add(name_contains(backend, account, "object", name)),
        );
    }
    if let Some(action) = &filter.action {
        find = find.filter(compare::starts_with(backend, Column::Action, action));
    }
    if let Some(object) = &filter.object {
        find = find.filter(compare::starts_with(backend, Column::Object, object));
    }
    if let Some(cursor) = &page.after {
        let id: i64 = cursor.id.parse().map_err(|_| StoreError::BadCursor)?;
        find = find.filter(compare::after(Column::At, cursor.at, Column::Id, id));
    }
    let rows = find
        .order_by_desc(Column::At)
        .order_by_desc(Column::Id)
        .limit(page.page_size() + 1)
        .all(connection)
        .await?;
    let page =
        Page::from_rows(rows, page, |row| Cursor { at: Micros(row.at), id: row.id.to_string() });
    let objects =
        page.rows.iter().flat_map(|row| [actor_object(&row.who), row.object.clone()]).collect();
    let names = display_names::find(connection, account, objects).await?;
    let rows = page.rows.into_iter().map(|row| {
        let name = |object: String| names.get(&(row.account.clone(), object)).cloned();
        let recorded_name = row.detail["name"].as_str().map(str::to_owned);
        let actor_name = name(actor_object(&row.who));
        let object_name = name(row.object.clone()).or(recorded_name);
        StoredAuditEntry { id: row.id, entry: row.into(), actor_name, object_name }
    });
    Ok(Page { rows: rows.collect(), next: page.next })
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use sea_orm::ConnectionTrait;

    use super::{AuditFilter, StoredAuditEntry, read};
    use crate::{Page, PageRequest, StoreError};

    /// Lists the matching entries of all accounts and of the platform, newest first.
    ///
    /// # Errors
    /// [`StoreError::BadCursor`] if the cursor is invalid.
    pub async fn search(
        connection: &impl ConnectionTrait,
        filter: &AuditFilter,
        page: &PageRequest,
    ) -> Result<Page<StoredAuditEntry>, StoreError> {
        read(connection, None, filter, page).await
    }
}
