//! Blocked and VIP callers. Every read ignores expired entries, which retention deletes later.

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::{Expr, ExprTrait, LikeExpr, OnConflict};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, PaginatorTrait, QueryFilter, Select};
use yunling_domain::centre::caller_list::CallerList;
use yunling_domain::{AccountId, ConversationId, Micros};

use crate::db::backend;
use crate::db::backend::values;
use crate::entity::centre::listed_caller::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedCaller {
    /// Names the entry, also in cursors, for clients that may not see its number.
    pub id: String,
    /// In the form of `caller_list::listed_form`.
    pub number: String,
    pub list: CallerList,
    pub remark: String,
    pub expires_at: Option<Micros>,
    pub added_by: String,
    pub added_at: Micros,
}

impl TryFrom<Model> for ListedCaller {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        let Some(list) = CallerList::parse(&row.list) else {
            return Err(StoreError::Undecodable { table: "listed_caller", detail: row.list });
        };
        Ok(Self {
            id: row.id,
            number: row.number,
            list,
            remark: row.remark,
            expires_at: row.expires_at.map(Micros),
            added_by: row.added_by,
            added_at: Micros(row.added_at),
        })
    }
}

/// All conditions must match.
#[derive(Debug, Clone, Default)]
pub struct CallerFilter {
    pub list: Option<CallerList>,
    pub id: Option<String>,
    pub numbers: Option<Vec<String>>,
    pub search: Option<Search>,
}

/// Matches an entry whose remark or stored number contains the respective text.
#[derive(Debug, Clone)]
pub struct Search {
    pub remark: String,
    pub numbers: Vec<String>,
}

impl CallerFilter {
    pub fn number(number: String) -> Self {
        Self { numbers: Some(vec![number]), ..Self::default() }
    }

    fn select(&self, account: &AccountId, now: Micros) -> Select<Entity> {
        let conditions = [
            Some(Column::Account.eq(account.as_str())),
            Some(Column::ExpiresAt.is_null().or(Column::ExpiresAt.gt(now.0))),
            self.list.map(|list| Column::List.eq(list.name())),
            self.id.as_deref().map(|id| Column::Id.eq(id)),
            self.numbers.clone().map(|numbers| Column::Number.is_in(numbers)),
            self.search.as_ref().map(|search| {
                let in_remark = contains("LOWER(remark)", &search.remark.to_ascii_lowercase());
                search.numbers.iter().fold(in_remark, |any, part| any.or(contains("number", part)))
            }),
        ];
        conditions.into_iter().flatten().fold(Entity::find(), QueryFilter::filter)
    }
}

fn contains(column: &'static str, text: &str) -> Expr {
    let literal = text.replace('!', "!!").replace('%', "!%").replace('_', "!_");
    Expr::cust(column).like(LikeExpr::new(format!("%{literal}%")).escape('!'))
}

/// Returns the entries of a filter that names their numbers or ID.
pub async fn find(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &CallerFilter,
    now: Micros,
) -> Result<Vec<ListedCaller>, StoreError> {
    let rows = filter.select(account, now).all(connection).await?;
    rows.into_iter().map(ListedCaller::try_from).collect()
}

/// Returns a page, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &CallerFilter,
    now: Micros,
    page: &PageRequest,
) -> Result<Page<ListedCaller>, StoreError> {
    let select = page.select(filter.select(account, now), Column::AddedAt, Column::Id);
    let rows = select.all(connection).await?.into_iter().map(ListedCaller::try_from);
    let rows = rows.collect::<Result<_, _>>()?;
    Ok(Page::from_rows(rows, page, |row: &ListedCaller| Cursor {
        at: row.added_at,
        id: row.id.clone(),
    }))
}

/// Counts the entries of both lists.
pub async fn count(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    now: Micros,
) -> Result<u64, StoreError> {
    Ok(PaginatorTrait::count(CallerFilter::default().select(account, now), connection).await?)
}

/// Stores up to [`BULK_ROWS`](crate::BULK_ROWS) entries, replacing those with the same numbers.
pub async fn put(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    entries: &[ListedCaller],
) -> Result<(), StoreError> {
    if entries.is_empty() {
        return Ok(());
    }
    let rows = entries.iter().map(|entry| ActiveModel {
        account: Set(account.to_string()),
        number: Set(entry.number.clone()),
        id: Set(entry.id.clone()),
        list: Set(entry.list.name().to_owned()),
        remark: Set(entry.remark.clone()),
        expires_at: Set(entry.expires_at.map(|at| at.0)),
        added_by: Set(entry.added_by.clone()),
        added_at: Set(entry.added_at.0),
    });
    let replace = OnConflict::columns([Column::Account, Column::Number])
        .update_columns([
            Column::Id,
            Column::List,
            Column::Remark,
            Column::ExpiresAt,
            Column::AddedBy,
            Column::AddedAt,
        ])
        .to_owned();
    Entity::insert_many(rows).on_conflict(replace).exec_without_returning(tx).await?;
    Ok(())
}

pub async fn remove(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    number: &str,
) -> Result<(), StoreError> {
    let sql = "DELETE FROM listed_caller WHERE account = ? AND number = ?";
    backend::execute(tx, sql, values![account.as_str(), number]).await.map(drop)
}

/// Returns the number that a live or ended conversation dialled first.
pub async fn first_callee(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<String>, StoreError> {
    // The states repeat a partial index's condition, and `|| ''` avoids the account indexes.
    for sql in [
        "SELECT to_number FROM attempt WHERE state IN (1, 2, 3) AND conversation_id = ? \
         AND account || '' = ? ORDER BY id + 0",
        "SELECT to_number FROM \"call\" WHERE conversation_id = ? AND account || '' = ? ORDER BY leg",
    ] {
        let values = values![conversation.as_str(), account.as_str()];
        let numbers: Vec<String> = backend::query(connection, sql, values).await?;
        if let Some(first) = numbers.into_iter().next() {
            return Ok(Some(first));
        }
    }
    Ok(None)
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use super::{AccountId, ConnectionTrait, Micros, StoreError, backend, values};

    /// Deletes a chunk of a deleted account's entries or, without one, of the expired entries.
    /// Returns their count.
    pub async fn purge(
        tx: &impl ConnectionTrait,
        deleted_account: Option<&AccountId>,
        now: Micros,
    ) -> Result<u64, StoreError> {
        let (condition, values) = match deleted_account {
            Some(account) => ("account = ?", values![account.as_str()]),
            None => ("expires_at <= ?", values![now.0]),
        };
        let sql = format!(
            "DELETE FROM listed_caller WHERE id IN \
             (SELECT id FROM listed_caller WHERE {condition} LIMIT {})",
            crate::BULK_ROWS
        );
        backend::execute(tx, &sql, values).await
    }
}
