//! The log of accounts' API requests. Written in bulk, off the request path.
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::OnConflict;
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, DbBackend, EntityTrait, QueryFilter, QueryOrder,
    QuerySelect,
};
use yunling_domain::{AccountId, Micros};

use crate::db::compare;
use crate::entity::requests::api_request::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, MAX_PAGE_SIZE, Page, PageRequest, StoreError, TimeRange};

/// A request and its response. Contains no secrets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ApiRequest {
    /// The response's `x-request-id`.
    pub id: String,
    pub account: AccountId,
    /// When the request arrived.
    pub at: Micros,
    pub method: String,
    /// The path with its query.
    pub path: String,
    pub status: u16,
    /// The API's result: a `statusCode`, or a problem's name.
    pub code: Option<String>,
    /// The five-digit catalogue code of a failure.
    pub error_code: Option<String>,
    /// The time until the response started.
    pub latency_ms: u32,
    /// The ID of the credential presented, never its secret; `None` if it was invalid.
    pub credential: Option<String>,
    /// The client's address.
    pub address: String,
    /// The `requestid` or `conversationSid` in the response.
    pub request_id: Option<String>,
    /// The start of the request body.
    pub request_body: Option<String>,
    /// The start of the response body.
    pub response_body: Option<String>,
}

/// Selects requests to list. All conditions must match.
#[derive(Debug, Clone, Default)]
pub struct ApiRequestFilter {
    /// A path prefix.
    pub path: Option<String>,
    pub method: Option<String>,
    pub status: Option<u16>,
    /// Matches `code` or `error_code`.
    pub code: Option<String>,
    /// An `x-request-id`, or the `requestid` or `conversationSid` in the response.
    pub request_id: Option<String>,
    pub at: TimeRange,
}

impl From<Model> for ApiRequest {
    fn from(row: Model) -> Self {
        Self {
            id: row.id,
            account: AccountId::new(row.account),
            at: Micros(row.at),
            method: row.method,
            path: row.path,
            status: row.status.unsigned_abs(),
            code: row.code,
            error_code: row.error_code,
            latency_ms: u32::try_from(row.latency_ms).unwrap_or(u32::MAX),
            credential: row.credential,
            address: row.address,
            request_id: row.request_id,
            request_body: row.request_body,
            response_body: row.response_body,
        }
    }
}

/// The most rows that one page scans for a condition without an index.
pub const MAX_SCANNED_ROWS: u64 = 50_000;

impl ApiRequestFilter {
    /// Whether no index serves the filter.
    fn needs_scan(&self) -> bool {
        self.request_id.is_none()
            && (self.path.is_some()
                || self.method.is_some()
                || self.status.is_some()
                || self.code.is_some())
    }

    fn conditions(&self, backend: DbBackend) -> Condition {
        let code = self.code.as_deref().map(|code| {
            Condition::any().add(Column::Code.eq(code)).add(Column::ErrorCode.eq(code))
        });
        let status = self.status.map(|status| i16::try_from(status).unwrap_or(i16::MAX));
        Condition::all()
            .add_option(
                self.path.as_deref().map(|path| compare::starts_with(backend, Column::Path, path)),
            )
            .add_option(self.method.as_deref().map(|method| Column::Method.eq(method)))
            .add_option(status.map(|status| Column::Status.eq(status)))
            .add_option(code)
    }
}

/// Lists the account's requests, newest first.
///
/// If a condition has no index, scans at most `max_scanned_rows`. The page may then be short or
/// empty, with a cursor to continue from.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &ApiRequestFilter,
    page: &PageRequest,
    max_scanned_rows: u64,
) -> Result<Page<ApiRequest>, StoreError> {
    let account_rows = match &filter.request_id {
        Some(id) => {
            let ids = find_ids(connection, account, id).await?;
            Entity::find()
                .filter(compare::eq_unindexed(Column::Account, account.as_str()))
                .filter(Column::Id.is_in(ids))
        }
        None => Entity::find().filter(Column::Account.eq(account.as_str())),
    };
    let mut find = account_rows
        .filter(compare::within(Column::At, filter.at))
        .order_by_desc(Column::At)
        .order_by_desc(Column::Id);
    if let Some(cursor) = &page.after {
        find = find.filter(compare::after(Column::At, cursor.at, Column::Id, cursor.id.as_str()));
    }
    let mut last_scanned = None;
    if filter.needs_scan() {
        let positions = find.clone().select_only().columns([Column::At, Column::Id]);
        let last = positions.offset(max_scanned_rows.saturating_sub(1)).limit(1);
        let last: Option<(i64, String)> = last.into_tuple().one(connection).await?;
        last_scanned = last.map(|(at, id)| Cursor { at: Micros(at), id });
    }
    if let Some(last) = &last_scanned {
        find =
            find.filter(compare::at_or_before(Column::At, last.at, Column::Id, last.id.as_str()));
    }
    let rows = find
        .filter(filter.conditions(connection.get_database_backend()))
        .limit(page.page_size() + 1)
        .all(connection)
        .await?;
    let rows = rows.into_iter().map(ApiRequest::from).collect();
    let found =
        Page::from_rows(rows, page, |row: &ApiRequest| Cursor { at: row.at, id: row.id.clone() });
    Ok(Page { next: found.next.or(last_scanned), rows: found.rows })
}

/// Returns the IDs of the newest requests whose `id` or `request_id` matches. This is a separate
/// query, because the planners use those two indexes only if no other applies.
async fn find_ids(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
) -> Result<Vec<String>, StoreError> {
    let by_id = Condition::all()
        .add(Column::Id.eq(id))
        .add(compare::eq_unindexed(Column::Account, account.as_str()));
    let by_request_id =
        Condition::all().add(Column::Account.eq(account.as_str())).add(Column::RequestId.eq(id));
    let ids: Vec<String> = Entity::find()
        .select_only()
        .column(Column::Id)
        .filter(Condition::any().add(by_id).add(by_request_id))
        .order_by_desc(Column::At)
        .limit(u64::from(MAX_PAGE_SIZE))
        .into_tuple()
        .all(connection)
        .await?;
    Ok(ids)
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use sea_orm::{ConnectionTrait, EntityTrait};
    use yunling_domain::Micros;

    use super::{ActiveModel, ApiRequest, Entity, OnConflict, Set};
    use crate::StoreError;
    use crate::db::backend;
    use crate::entity::requests::api_request::Column;

    /// Adds requests to the log.
    pub async fn insert(tx: &impl ConnectionTrait, new: &[ApiRequest]) -> Result<(), StoreError> {
        if new.is_empty() {
            return Ok(());
        }
        // A write that was committed but reported as failed is repeated.
        let on_conflict = OnConflict::column(Column::Id).do_nothing().to_owned();
        Entity::insert_many(new.iter().map(row))
            .on_conflict(on_conflict)
            .exec_without_returning(tx)
            .await?;
        Ok(())
    }

    fn row(new: &ApiRequest) -> ActiveModel {
        ActiveModel {
            id: Set(new.id.clone()),
            account: Set(new.account.to_string()),
            at: Set(new.at.0),
            method: Set(new.method.clone()),
            path: Set(new.path.clone()),
            status: Set(i16::try_from(new.status).unwrap_or(i16::MAX)),
            code: Set(new.code.clone()),
            error_code: Set(new.error_code.clone()),
            latency_ms: Set(new.latency_ms.into()),
            credential: Set(new.credential.clone()),
            address: Set(new.address.clone()),
            request_id: Set(new.request_id.clone()),
            request_body: Set(new.request_body.clone()),
            response_body: Set(new.response_body.clone()),
        }
    }

    /// Deletes up to `limit` requests older than `before`. Returns the number deleted.
    pub async fn purge(
        tx: &impl ConnectionTrait,
        before: Micros,
        limit: u32,
    ) -> Result<u64, StoreError> {
        let sql = "DELETE FROM api_request WHERE id IN \
                   (SELECT id FROM api_request WHERE at < ? LIMIT ?)";
        let values = vec![before.0.into(), i64::from(limit).into()];
        let statement = backend::statement(tx.get_database_backend(), sql, values);
        Ok(tx.execute_raw(statement).await?.rows_affected())
    }
}
