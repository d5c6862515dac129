//! The callback outbox. Each event is one row, written in the same transaction as the change that
//! causes it, and delivered at least once with the same ID and body.

mod acknowledge;
mod deliverer;
pub mod endpoints;
mod failing;
mod pending;
pub mod pending_cdrs;
mod resend;
mod url_source;

use std::collections::HashMap;
use std::collections::hash_map::Entry;

pub use failing::{FailingUrl, failing_urls};
pub use resend::{Resend, list_resendable, resend_many, resend_one};
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    QuerySelect,
};
use strum::{FromRepr, IntoStaticStr};
pub use url_source::{UrlSource, set_url};
use yunling_domain::{AccountId, ApplicationId, ConversationId, Micros};

use crate::db::{backend, compare};
use crate::entity::deliveries::delivery::{ActiveModel, Column, Entity, Model};
use crate::entity::deliveries::delivery_attempt;
use crate::{Cursor, Page, PageRequest, StoreError, TimeRange};

/// Cross-tenant operations for the deliverer.
pub mod cross_tenant {
    pub use super::acknowledge::{Acknowledged, acknowledge};
    pub use super::deliverer::{
        DeliveryAttempt, DueDeliveries, DueQuery, FailureAction, claim, due, due_at_endpoint,
        first_of_round, next_due_at, overdue, postpone, record_failure, release,
    };
    pub use super::pending::{PendingFilter, disable_pending, list_pending};
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, FromRepr, IntoStaticStr)]
#[repr(i16)]
#[strum(serialize_all = "snake_case")]
pub enum DeliveryState {
    /// To be tried at `next_at`.
    Pending = 0,
    /// Acknowledged by a 2xx.
    Delivered = 1,
    /// The last retry failed. It can be resent.
    Failed = 2,
    /// Not attempted because its endpoint is disabled. It can be resent.
    Disabled = 3,
}

impl DeliveryState {
    /// Returns the name used in the API.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// A callback event to be delivered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewDelivery {
    /// The `webhook-id`, the same for every retry.
    pub id: String,
    /// The application whose secret signs the callback.
    pub application: ApplicationId,
    /// `None` if nothing was dialled.
    pub conversation_id: Option<ConversationId>,
    /// The position among the conversation's callbacks.
    pub seq: u32,
    /// The event type, such as `notice.result`.
    pub kind: String,
    pub url: String,
    /// Set if `url` is the application's: every attempt then uses the application's current URL.
    pub url_source: Option<UrlSource>,
    pub body: String,
    /// When the event occurred. The delivery is due at once.
    pub created_at: Micros,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delivery {
    pub event: NewDelivery,
    pub account: AccountId,
    /// The receiver's row ID.
    pub endpoint_id: i64,
    pub state: DeliveryState,
    /// The time of the next try, while pending.
    pub next_at: Micros,
    /// The number of tries since the delivery was created or last resent.
    pub tries: u32,
    /// Changes with every claim and every outcome.
    pub version: i64,
    /// When the receiver acknowledged the delivery.
    pub delivered_at: Option<Micros>,
}

impl TryFrom<Model> for Delivery {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        let state = DeliveryState::from_repr(row.state).ok_or_else(|| StoreError::Undecodable {
            table: "delivery",
            detail: format!("the state {}", row.state),
        })?;
        Ok(Self {
            event: NewDelivery {
                id: row.id,
                application: ApplicationId::new(row.application),
                conversation_id: row.conversation_id.map(ConversationId::new),
                seq: row.seq.unsigned_abs(),
                kind: row.kind,
                url: row.url,
                url_source: row.url_source.and_then(|source| source.parse().ok()),
                body: row.body,
                created_at: Micros(row.created_at),
            },
            account: AccountId::new(row.account),
            endpoint_id: row.endpoint_id,
            state,
            next_at: Micros(row.next_at),
            tries: row.tries.unsigned_abs(),
            version: row.version,
            delivered_at: row.delivered_at.map(Micros),
        })
    }
}

/// A filter for listing deliveries. All conditions must match.
#[derive(Debug, Clone, Default)]
pub struct DeliveryFilter {
    pub state: Option<DeliveryState>,
    pub endpoint_id: Option<i64>,
    pub conversation_id: Option<ConversationId>,
    pub created: TimeRange,
    /// Whether to return only deliveries that are being retried, have failed or are disabled.
    pub failing: bool,
}

impl DeliveryFilter {
    fn condition(&self) -> Condition {
        let conversation = self.conversation_id.as_ref();
        Condition::all()
            .add(compare::within(Column::CreatedAt, self.created))
            .add_option(self.state.map(|state| Column::State.eq(state as i16)))
            .add_option(self.failing.then(|| Expr::cust(failing::FAILING)))
            .add_option(self.endpoint_id.map(|endpoint| Column::EndpointId.eq(endpoint)))
            .add_option(conversation.map(|id| Column::ConversationId.eq(id.as_str())))
    }
}

/// Adds an event to the outbox. It is due at once, or disabled if its endpoint is.
///
/// # Errors
/// [`StoreError::Conflict`] if the ID exists.
pub async fn insert(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    new: &NewDelivery,
) -> Result<(), StoreError> {
    insert_all(tx, &[(account, new)], &|_, _| None).await.map(drop)
}

/// Given a new event and its receiver's ID, returns the end of the claim to insert it with, if any.
pub type ClaimOnInsert<'a> = dyn Fn(&NewDelivery, i64) -> Option<Micros> + Sync + 'a;

/// [`insert`] for many events. Returns those that were claimed, as they would have been read before
/// [`cross_tenant::claim`].
pub(crate) async fn insert_all(
    tx: &impl ConnectionTrait,
    events: &[(&AccountId, &NewDelivery)],
    claim: &ClaimOnInsert<'_>,
) -> Result<Vec<Delivery>, StoreError> {
    let (mut receivers, mut rows, mut claimed) = (HashMap::new(), Vec::new(), Vec::new());
    for &(account, new) in events {
        let receiver = match receivers.entry((account, new.url.as_str())) {
            Entry::Occupied(entry) => *entry.get(),
            Entry::Vacant(entry) => *entry
                .insert(endpoints::resolve_receiver(tx, account, &new.url, new.created_at).await?),
        };
        let mut row = row(account, new, receiver);
        if let (endpoint_id, true) = receiver
            && let Some(until) = claim(new, endpoint_id)
        {
            (row.next_at, row.version) = (Set(until.0), Set(1));
            claimed.push(Delivery {
                event: new.clone(),
                account: account.clone(),
                endpoint_id,
                state: DeliveryState::Pending,
                next_at: new.created_at,
                tries: 0,
                version: 0,
                delivered_at: None,
            });
        }
        rows.push(row);
    }
    backend::insert_all(tx, rows).await?;
    Ok(claimed)
}

fn row(
    account: &AccountId,
    new: &NewDelivery,
    (endpoint_id, is_enabled): (i64, bool),
) -> ActiveModel {
    let state = if is_enabled { DeliveryState::Pending } else { DeliveryState::Disabled };
    ActiveModel {
        id: Set(new.id.clone()),
        account: Set(account.to_string()),
        application: Set(new.application.to_string()),
        endpoint_id: Set(endpoint_id),
        conversation_id: Set(new.conversation_id.as_ref().map(ToString::to_string)),
        seq: Set(i32::try_from(new.seq).unwrap_or(i32::MAX)),
        kind: Set(new.kind.clone()),
        url: Set(new.url.clone()),
        url_source: Set(new.url_source.map(|source| source.as_str().to_owned())),
        body: Set(new.body.clone()),
        state: Set(state as i16),
        next_at: Set(new.created_at.0),
        tries: Set(0),
        version: Set(0),
        created_at: Set(new.created_at.0),
        delivered_at: Set(None),
    }
}

/// Returns the sequence number of a conversation's next callback.
pub async fn next_seq(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<u32, StoreError> {
    let last_seq: Option<i32> = Entity::find()
        .select_only()
        .column(Column::Seq)
        .filter(Column::ConversationId.eq(conversation.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .order_by_desc(Column::Seq)
        .limit(1)
        .into_tuple()
        .one(connection)
        .await?;
    Ok(last_seq.map_or(0, |seq| seq.unsigned_abs().saturating_add(1)))
}

/// Returns a delivery and its attempts, oldest first.
pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
) -> Result<Option<(Delivery, Vec<cross_tenant::DeliveryAttempt>)>, StoreError> {
    let row =
        Entity::find_by_id(id).filter(Column::Account.eq(account.as_str())).one(connection).await?;
    let Some(row) = row else { return Ok(None) };
    let attempts = delivery_attempt::Entity::find()
        .filter(delivery_attempt::Column::DeliveryId.eq(id))
        .order_by_asc(delivery_attempt::Column::N)
        .all(connection)
        .await?;
    Ok(Some((row.try_into()?, attempts.into_iter().map(Into::into).collect())))
}

#[derive(FromQueryResult)]
struct PendingRow {
    pending: i64,
}

/// Counts the account's pending deliveries, up to `limit`.
pub async fn count_pending(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    limit: u32,
) -> Result<u64, StoreError> {
    let sql = "SELECT COUNT(*) AS pending FROM (SELECT 1 AS one FROM delivery \
               WHERE account = ? AND state = 0 LIMIT ?) AS waiting";
    let values = vec![account.as_str().into(), i64::from(limit).into()];
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    let row = PendingRow::find_by_statement(statement).one(connection).await?;
    Ok(row.map_or(0, |row| row.pending.unsigned_abs()))
}

/// Returns a conversation's deliveries in sequence order, followed by those in `extra_ids`, each
/// with its attempts.
pub async fn for_conversation(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
    extra_ids: &[String],
) -> Result<Vec<(Delivery, Vec<cross_tenant::DeliveryAttempt>)>, StoreError> {
    let query = Entity::find().filter(Column::Account.eq(account.as_str()));
    let mut rows = query
        .clone()
        .filter(Column::ConversationId.eq(conversation.as_str()))
        .order_by_asc(Column::Seq)
        .all(connection)
        .await?;
    if !extra_ids.is_empty() {
        let extra_ids = extra_ids.iter().map(String::as_str);
        rows.extend(query.filter(Column::Id.is_in(extra_ids)).all(connection).await?);
    }
    let ids = rows.iter().map(|row| row.id.as_str());
    let attempts = delivery_attempt::Entity::find()
        .filter(delivery_attempt::Column::DeliveryId.is_in(ids))
        .order_by_asc(delivery_attempt::Column::N)
        .all(connection)
        .await?;
    let mut attempts_by_delivery: HashMap<String, Vec<cross_tenant::DeliveryAttempt>> =
        HashMap::new();
    for attempt in attempts {
        attempts_by_delivery.entry(attempt.delivery_id.clone()).or_default().push(attempt.into());
    }
    rows.into_iter()
        .map(|row| {
            let attempts = attempts_by_delivery.remove(&row.id).unwrap_or_default();
            Ok((row.try_into()?, attempts))
        })
        .collect()
}

/// Lists the account's deliveries, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &DeliveryFilter,
    page: &PageRequest,
) -> Result<Page<Delivery>, StoreError> {
    let find =
        Entity::find().filter(Column::Account.eq(account.as_str())).filter(filter.condition());
    let rows = page.select(find, Column::CreatedAt, Column::Id).all(connection).await?;
    let rows = rows.into_iter().map(Delivery::try_from).collect::<Result<Vec<_>, _>>()?;
    Ok(Page::from_rows(rows, page, |row| Cursor {
        at: row.event.created_at,
        id: row.event.id.clone(),
    }))
}
