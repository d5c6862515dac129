//! Who changed what.
use sea_orm::{
    ActiveValue::{NotSet, Set},
    ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select,
};
use serde_json::Value;
use yunling_domain::{AccountId, Micros};

use crate::{
    Cursor, Page, PageRequest, StoreError, TimeRange, compare,
    entity::audit::{ActiveModel, Column, Entity, Model},
};

/// The column's width.
const WHO_CHARS: usize = 128;

/// A change, written in the transaction that makes it.
#[derive(Debug, Clone, PartialEq)]
pub struct AuditEntry {
    /// When.
    pub at: Micros,
    /// The account whose object was changed; empty for the platform's own.
    pub account: AccountId,
    /// Who: a credential, a user, a file set.
    pub who: String,
    /// What was done, as `resource.update`.
    pub action: String,
    /// To what, as `application/demo`.
    pub object: String,
    /// The change itself, without secrets.
    pub detail: Value,
}

impl From<Model> for AuditEntry {
    fn from(row: Model) -> Self {
        Self {
            at: Micros(row.at),
            account: AccountId::new(row.account),
            who: row.who,
            action: row.action,
            object: row.object,
            detail: row.detail,
        }
    }
}

/// Appends an entry.
///
/// # Errors
/// Those of a write.
pub async fn append(tx: &impl ConnectionTrait, entry: &AuditEntry) -> Result<(), StoreError> {
    let row = ActiveModel {
        id: NotSet,
        at: Set(entry.at.0),
        account: Set(entry.account.to_string()),
        // An address may be longer than the column, which one of the databases refuses.
        who: Set(entry.who.chars().take(WHO_CHARS).collect()),
        action: Set(entry.action.clone()),
        object: Set(entry.object.clone()),
        detail: Set(entry.detail.clone()),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// An entry as it is stored.
#[derive(Debug, Clone, PartialEq)]
pub struct Logged {
    /// Its number, rising with time.
    pub id: i64,
    /// What happened.
    pub entry: AuditEntry,
}

/// Which entries a list shows. Conditions are joined by "and".
#[derive(Debug, Clone, Default)]
pub struct AuditFilter {
    /// Made by somebody whose name holds this.
    pub who: Option<String>,
    /// Whose action begins so.
    pub action: Option<String>,
    /// Whose object begins so.
    pub object: Option<String>,
    /// Made in this range.
    pub at: TimeRange,
}

/// The account's entries, newest first.
///
/// # Errors
/// [`StoreError::BadCursor`], or those of a read.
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

/// The account's entries that the filter picks, newest first.
///
/// # Errors
/// [`StoreError::BadCursor`], or those of a read.
pub async fn search(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &AuditFilter,
    page: &PageRequest,
) -> Result<Page<Logged>, StoreError> {
    let own = Entity::find().filter(Column::Account.eq(account.as_str()));
    read(connection, own, filter, page).await
}

async fn read(
    connection: &impl ConnectionTrait,
    among: Select<Entity>,
    filter: &AuditFilter,
    page: &PageRequest,
) -> Result<Page<Logged>, StoreError> {
    let mut find = among.filter(compare::within(Column::At, filter.at));
    let backend = connection.get_database_backend();
    if let Some(who) = &filter.who {
        find = find.filter(compare::contains(backend, Column::Who, who));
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
        .limit(page.rows() + 1)
        .all(connection)
        .await?;
    let page = Page::cut(rows, page, |row| Cursor { at: Micros(row.at), id: row.id.to_string() });
    let rows = page.rows.into_iter().map(|row| Logged { id: row.id, entry: row.into() });
    Ok(Page { rows: rows.collect(), next: page.next })
}

/// What the platform needs across tenants.
pub mod platform_side {
    use super::{AuditFilter, Entity, Logged, read};
    use sea_orm::{ConnectionTrait, EntityTrait};

    use crate::{Page, PageRequest, StoreError};

    /// Everybody's entries that the filter picks, newest first, and the platform's own.
    ///
    /// # Errors
    /// [`StoreError::BadCursor`], or those of a read.
    pub async fn search(
        connection: &impl ConnectionTrait,
        filter: &AuditFilter,
        page: &PageRequest,
    ) -> Result<Page<Logged>, StoreError> {
        read(connection, Entity::find(), filter, page).await
    }
}
