//! Configuration documents. Every change bumps `config_version`, which triggers a rebuild of the
//! in-memory configuration snapshot.
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, PaginatorTrait as _, QueryFilter, QueryOrder,
    QuerySelect as _, Select,
};
use serde_json::Value;
use yunling_domain::Micros;

use crate::centre::flow_versions;
use crate::db::backend::with_read_timeout;
use crate::entity::meta;
use crate::entity::resource::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError};

/// A stored configuration document. Its secrets are hashed or sealed before they reach the store.
#[derive(Debug, Clone, PartialEq)]
pub struct Resource {
    /// The resource type: `trunk`, `account`, `application`…
    pub kind: String,
    /// Empty for a platform-wide resource.
    pub account_sid: String,
    /// The name, unique within the account and kind.
    pub key: String,
    pub doc: Value,
    /// The document that `apply` last wrote, if any.
    pub applied: Option<Value>,
    /// The resource's manager: a named file set, or the console.
    pub owner: String,
    /// Starts at 1 and increases with every change.
    pub version: i64,
    pub updated_at: Micros,
}

/// A document to write. See [`Resource`] for the fields.
#[derive(Debug, Clone, PartialEq)]
pub struct NewResource {
    pub kind: String,
    pub account_sid: String,
    pub key: String,
    pub doc: Value,
    pub applied: Option<Value>,
    pub owner: String,
}

impl From<Model> for Resource {
    fn from(row: Model) -> Self {
        Self {
            kind: row.kind,
            account_sid: row.account_sid,
            key: row.key,
            doc: row.doc,
            applied: row.applied,
            owner: row.owner,
            version: row.version,
            updated_at: Micros(row.updated_at),
        }
    }
}

/// Returns the version of the whole configuration. Read it before [`load_all`], so that a change in
/// between causes an extra rebuild and is never missed.
pub async fn config_version(connection: &impl ConnectionTrait) -> Result<i64, StoreError> {
    let find = meta::Entity::find_by_id("config_version");
    let row = with_read_timeout(async { Ok(find.one(connection).await?) }).await?;
    row.map(|row| row.value)
        .ok_or_else(|| StoreError::Schema("meta has no config_version".to_owned()))
}

/// Returns the configuration's version and locks it until the transaction ends, so that two nodes
/// cannot both commit changes validated against the same version.
pub async fn lock_config_version(tx: &impl ConnectionTrait) -> Result<i64, StoreError> {
    tx.execute_unprepared("UPDATE meta SET value = value WHERE key = 'config_version'").await?;
    config_version(tx).await
}

/// Loads every document, ordered by kind, account and key.
pub async fn load_all(connection: &impl ConnectionTrait) -> Result<Vec<Resource>, StoreError> {
    load_all_except(connection, &[]).await
}

/// Like [`load_all`], without the documents of some kinds.
pub async fn load_all_except(
    connection: &impl ConnectionTrait,
    kinds: &[&str],
) -> Result<Vec<Resource>, StoreError> {
    let rows = Entity::find()
        .filter(Column::Kind.is_not_in(kinds.to_vec()))
        .order_by_asc(Column::Kind)
        .order_by_asc(Column::AccountSid)
        .order_by_asc(Column::Key)
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(Resource::from).collect())
}

/// Returns the key, version and time of an account's documents of one kind, ordered by key.
pub async fn revisions(
    connection: &impl ConnectionTrait,
    kind: &str,
    account_sid: &str,
) -> Result<Vec<(String, (i64, Micros))>, StoreError> {
    let rows: Vec<(String, i64, i64)> = Entity::find()
        .select_only()
        .columns([Column::Key, Column::Version, Column::UpdatedAt])
        .filter(Column::Kind.eq(kind))
        .filter(Column::AccountSid.eq(account_sid))
        .order_by_asc(Column::Key)
        .into_tuple()
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(|(key, version, at)| (key, (version, Micros(at)))).collect())
}

pub async fn get(
    connection: &impl ConnectionTrait,
    kind: &str,
    account_sid: &str,
    key: &str,
) -> Result<Option<Resource>, StoreError> {
    let row = Entity::find_by_id((kind.to_owned(), account_sid.to_owned(), key.to_owned()))
        .one(connection)
        .await?;
    Ok(row.map(Resource::from))
}

/// Returns an account's documents of one kind with these keys, unordered.
pub async fn get_many(
    connection: &impl ConnectionTrait,
    kind: &str,
    account_sid: &str,
    keys: Vec<String>,
) -> Result<Vec<Resource>, StoreError> {
    let rows = Entity::find()
        .filter(Column::Kind.eq(kind))
        .filter(Column::AccountSid.eq(account_sid))
        .filter(Column::Key.is_in(keys))
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(Resource::from).collect())
}

/// Returns an account's documents of one kind, ordered by key.
pub async fn list_for_account(
    connection: &impl ConnectionTrait,
    kind: &str,
    account_sid: &str,
) -> Result<Vec<Resource>, StoreError> {
    let rows = Entity::find()
        .filter(Column::Kind.eq(kind))
        .filter(Column::AccountSid.eq(account_sid))
        .order_by_asc(Column::Key)
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(Resource::from).collect())
}

/// Counts an account's documents of one kind.
pub async fn count(
    connection: &impl ConnectionTrait,
    kind: &str,
    account_sid: &str,
) -> Result<u64, StoreError> {
    let query = Entity::find().filter(Column::Kind.eq(kind));
    Ok(query.filter(Column::AccountSid.eq(account_sid)).count(connection).await?)
}

/// Returns a page of an account's documents of one kind, ordered by key. Inserts and deletes
/// between pages do not shift other rows.
pub async fn page(
    connection: &impl ConnectionTrait,
    kind: &str,
    account_sid: &str,
    page: &PageRequest,
) -> Result<Page<Resource>, StoreError> {
    let query = Entity::find().filter(Column::AccountSid.eq(account_sid));
    fetch_page(connection, query, kind, page).await
}

/// Like [`page`], across all accounts. For platform operators.
pub async fn page_of_all_accounts(
    connection: &impl ConnectionTrait,
    kind: &str,
    page: &PageRequest,
) -> Result<Page<Resource>, StoreError> {
    fetch_page(connection, Entity::find(), kind, page).await
}

async fn fetch_page(
    connection: &impl ConnectionTrait,
    rows: Select<Entity>,
    kind: &str,
    page: &PageRequest,
) -> Result<Page<Resource>, StoreError> {
    let mut rows = rows.filter(Column::Kind.eq(kind));
    if let Some(after) = &page.after {
        rows = rows.filter(Column::Key.gt(after.id.as_str()));
    }
    let rows = rows.order_by_asc(Column::Key).limit(page.page_size() + 1).all(connection).await?;
    let rows = rows.into_iter().map(Resource::from).collect();
    Ok(Page::from_rows(rows, page, |row: &Resource| Cursor { at: Micros(0), id: row.key.clone() }))
}

/// Returns all accounts' documents of one kind, unordered.
pub async fn list_by_kind(
    connection: &impl ConnectionTrait,
    kind: &str,
) -> Result<Vec<Resource>, StoreError> {
    let rows = Entity::find().filter(Column::Kind.eq(kind)).all(connection).await?;
    Ok(rows.into_iter().map(Resource::from).collect())
}

/// Writes a document and returns its new version.
///
/// # Errors
/// [`StoreError::Conflict`] if `expected` is set and differs from the stored version (0 if not
/// stored).
pub async fn upsert(
    tx: &impl ConnectionTrait,
    new: &NewResource,
    expected: Option<i64>,
    now: Micros,
) -> Result<i64, StoreError> {
    // Bump first, because this row's lock serialises configuration changes.
    bump_config_version(tx).await?;
    let stored = Entity::find_by_id((new.kind.clone(), new.account_sid.clone(), new.key.clone()));
    let version = stored.select_only().column(Column::Version).into_tuple::<i64>().one(tx).await?;
    let version = version.unwrap_or(0);
    if expected.is_some_and(|expected| expected != version) {
        return Err(StoreError::Conflict(format!(
            "{} {:?} has version {version}: it was changed concurrently",
            new.kind, new.key
        )));
    }
    let row = ActiveModel {
        kind: Set(new.kind.clone()),
        account_sid: Set(new.account_sid.clone()),
        key: Set(new.key.clone()),
        doc: Set(new.doc.clone()),
        applied: Set(new.applied.clone()),
        owner: Set(new.owner.clone()),
        version: Set(version + 1),
        updated_at: Set(now.0),
    };
    let replace = OnConflict::columns([Column::Kind, Column::AccountSid, Column::Key])
        .update_columns([
            Column::Doc,
            Column::Applied,
            Column::Owner,
            Column::Version,
            Column::UpdatedAt,
        ])
        .to_owned();
    Entity::insert(row).on_conflict(replace).exec_without_returning(tx).await?;
    if new.kind == flow_versions::KIND {
        flow_versions::add(tx, new, version + 1, now).await?;
    }
    Ok(version + 1)
}

/// Deletes a document. Returns false if it did not exist.
pub async fn delete(
    tx: &impl ConnectionTrait,
    kind: &str,
    account_sid: &str,
    key: &str,
) -> Result<bool, StoreError> {
    let deleted = Entity::delete_many()
        .filter(Column::Kind.eq(kind))
        .filter(Column::AccountSid.eq(account_sid))
        .filter(Column::Key.eq(key))
        .exec(tx)
        .await?;
    if deleted.rows_affected == 0 {
        return Ok(false);
    }
    if kind == flow_versions::KIND {
        flow_versions::delete(tx, account_sid, key).await?;
    }
    bump_config_version(tx).await?;
    Ok(true)
}

/// Bumps `config_version`. Call this directly after changing other data that the configuration snapshot holds,
/// such as a credential.
pub async fn bump_config_version(tx: &impl ConnectionTrait) -> Result<(), StoreError> {
    meta::Entity::update_many()
        .col_expr(meta::Column::Value, Expr::cust("value + 1"))
        .filter(meta::Column::Key.eq("config_version"))
        .exec(tx)
        .await?;
    Ok(())
}
