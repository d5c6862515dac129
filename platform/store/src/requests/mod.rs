//! Accepted call requests.
pub mod api_requests;
pub mod idempotency;
pub(crate) mod kind;
pub mod trace_contexts;

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect,
    QueryTrait,
};
use serde_json::Value;
use strum::{EnumString, IntoStaticStr};
use yunling_domain::{AccountId, ApplicationId, Micros, RequestId};

use crate::db::error::parse_stored;
use crate::db::{backend, compare};
use crate::entity::attempt;
use crate::entity::batches::batch;
use crate::entity::campaigns::campaign;
use crate::entity::requests::request::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, RequestKind, StoreError, TimeRange};

/// A request at the time it is accepted.
#[derive(Debug, Clone, PartialEq)]
pub struct NewRequest {
    /// The public API's `requestid`.
    pub id: RequestId,
    pub account: AccountId,
    pub application: ApplicationId,
    pub kind: RequestKind,
    /// A serialised `NoticeSpec`, a `ClickToCallSpec` for click-to-call, or a `CampaignContents`
    /// for a campaign.
    pub spec: Value,
    /// The callee as the customer wrote it; empty for a batch.
    pub to_raw: String,
    /// The customer's own text, echoed in callbacks.
    pub userdata: Option<String>,
    /// Callback URLs that override the application's.
    pub urls: Value,
    /// The caller ID in national form; `None` for the account's first number.
    pub from_number: Option<String>,
    /// The API version that the request named (`SoftVersion`), echoed as `apiVersion`.
    pub api_version: String,
    pub created_at: Micros,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Request {
    pub accepted: NewRequest,
    pub state: RequestState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum RequestState {
    /// The request's calls are queued, running or ended.
    Accepted,
    /// A batch whose numbers are still being written.
    Expanding,
    /// Cancelled by the tenant or an operator.
    Cancelled,
    /// Every number has a result.
    Finished,
}

impl RequestState {
    /// Returns the name used in the database and the API.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

#[derive(Debug, Clone, Default)]
pub struct RequestFilter {
    pub application: Option<ApplicationId>,
    pub kind: Option<RequestKind>,
    pub created: TimeRange,
}

/// Selects a range of the live requests: those with calls that have not ended.
#[derive(Debug, Clone, Default)]
pub struct ActiveRequestFilter {
    /// Only requests with a greater ID.
    pub after: Option<RequestId>,
    /// Only requests accepted at or after this time.
    pub accepted_since: Option<Micros>,
}

impl TryFrom<Model> for Request {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        Ok(Self {
            state: parse_stored(&row.state, "request", "state")?,
            accepted: NewRequest {
                kind: RequestKind::parse(&row.kind, "request")?,
                id: RequestId::new(row.id),
                account: AccountId::new(row.account),
                application: ApplicationId::new(row.application),
                spec: row.spec,
                to_raw: row.to_raw,
                userdata: row.userdata,
                urls: row.urls,
                from_number: row.from_number,
                api_version: row.api_version,
                created_at: Micros(row.created_at),
            },
        })
    }
}

/// Stores a request. A batch starts as [`RequestState::Expanding`].
///
/// # Errors
/// [`StoreError::Conflict`] if the ID exists.
pub async fn insert(tx: &impl ConnectionTrait, new: &NewRequest) -> Result<(), StoreError> {
    let state = match new.kind {
        RequestKind::Batch => RequestState::Expanding,
        RequestKind::Notice
        | RequestKind::Captcha
        | RequestKind::ClickToCall
        | RequestKind::Inbound
        | RequestKind::Agent
        | RequestKind::Queue
        | RequestKind::Flow
        | RequestKind::Campaign => RequestState::Accepted,
    };
    let row = ActiveModel {
        id: Set(new.id.to_string()),
        account: Set(new.account.to_string()),
        application: Set(new.application.to_string()),
        kind: Set(new.kind.as_str().to_owned()),
        state: Set(state.as_str().to_owned()),
        spec: Set(new.spec.clone()),
        to_raw: Set(new.to_raw.clone()),
        userdata: Set(new.userdata.clone()),
        urls: Set(new.urls.clone()),
        from_number: Set(new.from_number.clone()),
        api_version: Set(new.api_version.clone()),
        created_at: Set(new.created_at.0),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// Sets a request's state.
///
/// # Errors
/// [`StoreError::NotFound`] if the account has no such request.
pub async fn set_state(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    state: RequestState,
) -> Result<(), StoreError> {
    let changed = Entity::update_many()
        .col_expr(Column::State, Expr::value(state.as_str()))
        .filter(Column::Id.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    if changed.rows_affected == 0 { Err(StoreError::NotFound("request")) } else { Ok(()) }
}

/// Marks requests as finished.
pub async fn finish_all(
    tx: &impl ConnectionTrait,
    requests: &[(&AccountId, &RequestId)],
) -> Result<(), StoreError> {
    let mut rows: Vec<[sea_orm::Value; 2]> = Vec::new();
    for (account, id) in requests {
        rows.push([id.as_str().into(), account.as_str().into()]);
    }
    let update = "UPDATE request SET state = 'finished'";
    let condition = "account || '' = new_account";
    backend::update_from::<String, 2>(tx, "new_id, new_account", rows, update, condition)
        .await
        .map(drop)
}

pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<Option<Request>, StoreError> {
    Entity::find_by_id(id.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .one(connection)
        .await?
        .map(Request::try_from)
        .transpose()
}

/// Returns the account's requests with these IDs, unordered.
pub async fn get_many(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    ids: &[RequestId],
) -> Result<Vec<Request>, StoreError> {
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    let rows = Entity::find()
        .filter(compare::keys_in_account(
            Column::Id,
            ids.iter().map(RequestId::as_str),
            Column::Account,
            account.as_str(),
        ))
        .all(connection)
        .await?;
    rows.into_iter().map(Request::try_from).collect()
}

/// Returns the user data of these requests, skipping those without any.
pub async fn user_data(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    ids: &[RequestId],
) -> Result<Vec<(RequestId, String)>, StoreError> {
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    let rows: Vec<(String, Option<String>)> = Entity::find()
        .select_only()
        .columns([Column::Id, Column::Userdata])
        .filter(compare::keys_in_account(
            Column::Id,
            ids.iter().map(RequestId::as_str),
            Column::Account,
            account.as_str(),
        ))
        .into_tuple()
        .all(connection)
        .await?;
    Ok(rows.into_iter().filter_map(|(id, text)| Some((RequestId::new(id), text?))).collect())
}

/// Lists the account's requests, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &RequestFilter,
    page: &PageRequest,
) -> Result<Page<Request>, StoreError> {
    let mut find = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(compare::within(Column::CreatedAt, filter.created));
    if let Some(application) = &filter.application {
        find = find.filter(Column::Application.eq(application.as_str()));
    }
    if let Some(kind) = filter.kind {
        find = find.filter(Column::Kind.eq(kind.as_str()));
    }
    let rows = page.select(find, Column::CreatedAt, Column::Id).all(connection).await?;
    let rows = rows.into_iter().map(Request::try_from).collect::<Result<Vec<_>, _>>()?;
    Ok(Page::from_rows(rows, page, |row| Cursor {
        at: row.accepted.created_at,
        id: row.accepted.id.to_string(),
    }))
}

/// Returns up to `limit` of the application's requests that have a queued, running or not yet
/// created call, ordered by ID.
pub async fn list_live(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    application: &ApplicationId,
    window: &ActiveRequestFilter,
    limit: u64,
) -> Result<Vec<Request>, StoreError> {
    let live_call_requests = attempt::Entity::find()
        .select_only()
        .column(attempt::Column::RequestId)
        .filter(attempt::Column::Account.eq(account.as_str()))
        .filter(attempt::Column::Application.eq(application.as_str()))
        // Must match the conditions of two partial indexes exactly, to skip the many ended rows.
        .filter(Expr::cust("(state = 0 OR state IN (1, 2, 3))"));
    // A batch's numbers have no attempts until they are queued.
    let live_batches = batch::Entity::find()
        .select_only()
        .column(batch::Column::RequestId)
        .filter(batch::Column::Account.eq(account.as_str()))
        .filter(Expr::cust("finished_at IS NULL"));
    // A campaign's contents are chosen long before its first call.
    let live_campaigns = campaign::Entity::find()
        .select_only()
        .column(campaign::Column::RequestId)
        .filter(campaign::Column::Account.eq(account.as_str()))
        .filter(Expr::cust("finished_at IS NULL"));
    let is_live = Condition::any()
        .add(Column::State.eq(RequestState::Expanding.as_str()))
        .add(Column::Id.in_subquery(live_batches.into_query()))
        .add(Column::Id.in_subquery(live_campaigns.into_query()))
        .add(Column::Id.in_subquery(live_call_requests.into_query()));
    let mut find = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Application.eq(application.as_str()))
        .filter(is_live);
    if let Some(after) = &window.after {
        find = find.filter(Column::Id.gt(after.as_str()));
    }
    if let Some(since) = window.accepted_since {
        find = find.filter(Column::CreatedAt.gte(since.0));
    }
    let rows = find.order_by_asc(Column::Id).limit(limit).all(connection).await?;
    rows.into_iter().map(Request::try_from).collect()
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use sea_orm::EntityTrait;

    use super::{ConnectionTrait, Entity, Request, RequestId, StoreError};
    use crate::db::backend::with_read_timeout;

    /// Returns the request of an attempt, from any account.
    pub async fn get(
        connection: &impl ConnectionTrait,
        id: &RequestId,
    ) -> Result<Option<Request>, StoreError> {
        let find = Entity::find_by_id(id.as_str());
        let row = with_read_timeout(async { Ok(find.one(connection).await?) }).await?;
        row.map(Request::try_from).transpose()
    }
}
