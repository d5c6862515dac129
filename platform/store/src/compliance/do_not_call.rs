//! Do-not-call lists: numbers that an account calls only at their owners' request, and the
//! platform's list of numbers that no account calls.

use std::collections::HashSet;

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, ConnectionTrait, DbErr, EntityTrait, QueryFilter};
use yunling_domain::campaign::Rule;
use yunling_domain::{AccountId, Micros};

use crate::config::resources;
use crate::db::backend;
use crate::entity::do_not_call::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DoNotCallEntry {
    /// In the form that attempts store.
    pub number: String,
    /// A free-text reason; may be empty.
    pub note: String,
    pub added_by: String,
    pub added_at: Micros,
}

impl From<Model> for DoNotCallEntry {
    fn from(row: Model) -> Self {
        Self {
            number: row.number,
            note: row.note,
            added_by: row.added_by,
            added_at: Micros(row.added_at),
        }
    }
}

/// Returns the owner of the platform's list, which is no account's ID.
pub fn platform() -> AccountId {
    AccountId::new("")
}

/// Whether the platform's list has any entry.
pub async fn has_platform_entries(connection: &impl ConnectionTrait) -> Result<bool, StoreError> {
    let first = PageRequest { after: None, limit: 1 };
    Ok(!list(connection, &platform(), None, &first).await?.rows.is_empty())
}

/// Runs a change to a list. Configuration snapshots record whether the platform's list is empty,
/// so a change to that raises the configuration version.
async fn change_list<T>(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    change: impl Future<Output = Result<T, DbErr>>,
) -> Result<T, StoreError> {
    if *account != platform() {
        return Ok(change.await?);
    }
    resources::lock_config_version(tx).await?;
    let had_entries = has_platform_entries(tx).await?;
    let changed = change.await?;
    if has_platform_entries(tx).await? != had_entries {
        resources::bump_config_version(tx).await?;
    }
    Ok(changed)
}

/// Adds up to [`BULK_ROWS`](crate::BULK_ROWS) numbers, leaving existing entries unchanged. Returns
/// the number of new entries.
///
/// Unclaimed campaign attempts to these numbers are withdrawn. Other calls are checked before they
/// are dialled.
pub async fn add(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    entries: &[DoNotCallEntry],
    now: Micros,
) -> Result<u64, StoreError> {
    if entries.is_empty() {
        return Ok(0);
    }
    let rows = entries.iter().map(|entry| ActiveModel {
        account: Set(account.to_string()),
        number: Set(entry.number.clone()),
        note: Set(entry.note.clone()),
        added_by: Set(entry.added_by.clone()),
        added_at: Set(entry.added_at.0),
    });
    let skip_existing =
        OnConflict::columns([Column::Account, Column::Number]).do_nothing().to_owned();
    let insert = Entity::insert_many(rows).on_conflict(skip_existing);
    let added = change_list(tx, account, insert.exec_without_returning(tx)).await?;
    let placeholders = vec!["?"; entries.len()].join(", ");
    let sql = format!(
        "UPDATE attempt SET deadline_at = ?, rule = ? WHERE account = ? AND state = 0 AND lane = 2 \
         AND to_number IN ({placeholders}) AND request_id IN (\
         SELECT request_id FROM campaign WHERE finished_at IS NULL AND account = ?)"
    );
    let mut values: Vec<sea_orm::Value> =
        vec![now.0.into(), Rule::DoNotCall.name().into(), account.as_str().into()];
    values.extend(entries.iter().map(|entry| entry.number.as_str().into()));
    values.push(account.as_str().into());
    tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
    Ok(added)
}

/// Removes a number. Returns false if it was not listed.
pub async fn remove(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    number: &str,
) -> Result<bool, StoreError> {
    let delete = Entity::delete_many()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Number.eq(number));
    Ok(change_list(tx, account, delete.exec(tx)).await?.rows_affected > 0)
}

/// Returns those of `numbers` that are on the list.
pub async fn find_listed(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    numbers: &[&str],
) -> Result<HashSet<String>, StoreError> {
    if numbers.is_empty() {
        return Ok(HashSet::new());
    }
    let rows = numbers.iter().map(|number| [sea_orm::Value::from(*number)]);
    let (rows, mut values) = backend::values_list(rows, &[None::<String>.into()]);
    values.push(account.as_str().into());
    let sql =
        format!("SELECT number FROM do_not_call WHERE number IN (VALUES {rows}) AND account = ?");
    let found: Vec<String> = backend::query(connection, &sql, values).await?;
    Ok(found.into_iter().collect())
}

/// Lists the account's entries, newest first, or only the entry for `number`.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    number: Option<&str>,
    page: &PageRequest,
) -> Result<Page<DoNotCallEntry>, StoreError> {
    let mut find = Entity::find().filter(Column::Account.eq(account.as_str()));
    if let Some(number) = number {
        find = find.filter(Column::Number.eq(number));
    }
    let rows = page.select(find, Column::AddedAt, Column::Number).all(connection).await?;
    let rows = rows.into_iter().map(DoNotCallEntry::from).collect();
    Ok(Page::from_rows(rows, page, |row: &DoNotCallEntry| Cursor {
        at: row.added_at,
        id: row.number.clone(),
    }))
}
