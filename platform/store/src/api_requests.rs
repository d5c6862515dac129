//! The log of the requests that accounts' programs make. Written in bulk, beside the requests.
use sea_orm::{
    ActiveValue::Set, ColumnTrait, Condition, ConnectionTrait, DbBackend, EntityTrait, QueryFilter,
    QueryOrder, QuerySelect, sea_query::OnConflict,
};
use yunling_domain::{AccountId, Micros};

use crate::{
    Cursor, MAX_PAGE, Page, PageRequest, StoreError, TimeRange, compare,
    entity::api_request::{ActiveModel, Column, Entity, Model},
};

/// A request and how it was answered; nothing in it is secret.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ApiRequest {
    /// The answer's `x-request-id`.
    pub id: String,
    /// Whose it is.
    pub account: AccountId,
    /// When it came.
    pub at: Micros,
    /// The HTTP method.
    pub method: String,
    /// The path with its query.
    pub path: String,
    /// The HTTP status.
    pub status: u16,
    /// What the surface answered: a `statusCode`, or a problem's name.
    pub code: Option<String>,
    /// The five digits of the catalogue, where it failed.
    pub error_code: Option<String>,
    /// Until the answer began.
    pub latency_ms: u32,
    /// The credential that was shown; absent where it was not valid.
    pub credential: Option<String>,
    /// From where it came.
    pub address: String,
    /// The `requestid` or `conversationSid` that was answered.
    pub request_id: Option<String>,
    /// The beginning of what was sent.
    pub request_body: Option<String>,
    /// The beginning of what was answered.
    pub response_body: Option<String>,
}

/// Which requests a list shows. Conditions are joined by "and".
#[derive(Debug, Clone, Default)]
pub struct ApiRequestFilter {
    /// Whose path begins so.
    pub path: Option<String>,
    /// With this HTTP method.
    pub method: Option<String>,
    /// With this HTTP status.
    pub status: Option<u16>,
    /// With this code of the surface or of the catalogue.
    pub code: Option<String>,
    /// Named so: an `x-request-id`, or the `requestid` or `conversationSid` that was answered.
    pub request_id: Option<String>,
    /// Which came in this range.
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

/// How many rows a page looks at where a condition has no index.
pub const SCANNED_ROWS: u64 = 50_000;

impl ApiRequestFilter {
    /// Whether rows have to be looked at one by one.
    fn is_scanned(&self) -> bool {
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

/// The account's requests, newest first. Where a condition has no index, at most `scanned_rows` are
/// looked at: the page then has what was found until there, which may be nothing, and a cursor to go on.
///
/// # Errors
/// Those of a read.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &ApiRequestFilter,
    page: &PageRequest,
    scanned_rows: u64,
) -> Result<Page<ApiRequest>, StoreError> {
    let theirs = match &filter.request_id {
        Some(id) => {
            let ids = named(connection, account, id).await?;
            Entity::find()
                .filter(compare::besides(Column::Account, account.as_str()))
                .filter(Column::Id.is_in(ids))
        }
        None => Entity::find().filter(Column::Account.eq(account.as_str())),
    };
    let mut find = theirs
        .filter(compare::within(Column::At, filter.at))
        .order_by_desc(Column::At)
        .order_by_desc(Column::Id);
    if let Some(cursor) = &page.after {
        find = find.filter(compare::after(Column::At, cursor.at, Column::Id, cursor.id.as_str()));
    }
    let mut last_scanned = None;
    if filter.is_scanned() {
        let places = find.clone().select_only().columns([Column::At, Column::Id]);
        let last = places.offset(scanned_rows.saturating_sub(1)).limit(1);
        let last: Option<(i64, String)> = last.into_tuple().one(connection).await?;
        last_scanned = last.map(|(at, id)| Cursor { at: Micros(at), id });
    }
    if let Some(last) = &last_scanned {
        find = find.filter(compare::down_to(Column::At, last.at, Column::Id, last.id.as_str()));
    }
    let rows = find
        .filter(filter.conditions(connection.get_database_backend()))
        .limit(page.rows() + 1)
        .all(connection)
        .await?;
    let rows = rows.into_iter().map(ApiRequest::from).collect();
    let found = Page::cut(rows, page, |row: &ApiRequest| Cursor { at: row.at, id: row.id.clone() });
    Ok(Page { next: found.next.or(last_scanned), rows: found.rows })
}

/// The newest requests that have this identifier, or were answered with it. Each of the two has an index,
/// which the databases only take where nothing else tempts them: hence a search of its own.
async fn named(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
) -> Result<Vec<String>, StoreError> {
    let own = Condition::all()
        .add(Column::Id.eq(id))
        .add(compare::besides(Column::Account, account.as_str()));
    let answered =
        Condition::all().add(Column::Account.eq(account.as_str())).add(Column::RequestId.eq(id));
    let ids: Vec<String> = Entity::find()
        .select_only()
        .column(Column::Id)
        .filter(Condition::any().add(own).add(answered))
        .order_by_desc(Column::At)
        .limit(u64::from(MAX_PAGE))
        .into_tuple()
        .all(connection)
        .await?;
    Ok(ids)
}

/// What the platform needs across tenants.
pub mod platform_side {
    use super::{ActiveModel, ApiRequest, Entity, OnConflict, Set};
    use sea_orm::{ConnectionTrait, EntityTrait};
    use yunling_domain::Micros;

    use crate::{StoreError, backend, entity::api_request::Column};

    /// Adds requests to the log.
    ///
    /// # Errors
    /// Those of a write.
    pub async fn insert(tx: &impl ConnectionTrait, new: &[ApiRequest]) -> Result<(), StoreError> {
        if new.is_empty() {
            return Ok(());
        }
        // One that was written and reported as failed is written again.
        let again = OnConflict::column(Column::Id).do_nothing().to_owned();
        Entity::insert_many(new.iter().map(row))
            .on_conflict(again)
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

    /// Deletes requests from before `before`, at most `limit` of them. Gives how many.
    ///
    /// # Errors
    /// Those of a write.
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
