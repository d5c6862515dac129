//! Callback deliveries, their attempts and resending.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::auth::{ReadDeliveries, ResendDeliveries};
use yunling_app::{App, AppError, callbacks};
use yunling_domain::ConversationId;
use yunling_domain::error_code::MISSING_PARAMETER;
use yunling_store::deliveries::cross_tenant::DeliveryAttempt;
use yunling_store::deliveries::{Delivery, DeliveryFilter, DeliveryState, Resend};

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::{IdempotentResponse, request_key};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page, parse_time_range};
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::language::localized;
use crate::api::tags::Tags;

/// A callback and its delivery status.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(crate) struct CallbackDelivery {
    /// The `webhook-id`, which is the same for every attempt.
    id: String,
    /// The appid.
    application: String,
    conversation_id: Option<String>,
    /// The position among the conversation's callbacks.
    seq: u32,
    /// The callback type.
    kind: String,
    url: String,
    state: State,
    /// The number of attempts since it was created or last resent.
    tries: u32,
    created_at: String,
    /// The time of the next attempt. Present only while pending.
    next_at: Option<String>,
    delivered_at: Option<String>,
    /// The signed request body.
    body: String,
    /// All attempts, oldest first. Omitted in lists.
    attempts: Option<Vec<CallbackAttempt>>,
}

/// A delivery attempt.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(crate) struct CallbackAttempt {
    at: String,
    /// The receiver's HTTP status. Absent if there was no response.
    status: Option<u16>,
    latency_ms: u32,
    /// The failure reason.
    error: Option<String>,
    /// The first bytes of the response.
    answer_head: Option<String>,
}

/// The delivery status.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "DeliveryState", rename_all = "lowercase")]
enum State {
    /// Waiting for an attempt.
    Pending,
    /// Acknowledged.
    Delivered,
    /// Abandoned after the last retry.
    Failed,
    /// Held because its URL is disabled.
    Disabled,
}

impl From<DeliveryState> for State {
    fn from(state: DeliveryState) -> Self {
        match state {
            DeliveryState::Pending => Self::Pending,
            DeliveryState::Delivered => Self::Delivered,
            DeliveryState::Failed => Self::Failed,
            DeliveryState::Disabled => Self::Disabled,
        }
    }
}

impl From<State> for DeliveryState {
    fn from(state: State) -> Self {
        match state {
            State::Pending => Self::Pending,
            State::Delivered => Self::Delivered,
            State::Failed => Self::Failed,
            State::Disabled => Self::Disabled,
        }
    }
}

impl From<Delivery> for CallbackDelivery {
    fn from(delivery: Delivery) -> Self {
        let callback = delivery.event;
        Self {
            id: callback.id,
            application: callback.application.to_string(),
            conversation_id: callback.conversation_id.map(|id| id.to_string()),
            seq: callback.seq,
            kind: callback.kind,
            url: callback.url,
            state: delivery.state.into(),
            tries: delivery.tries,
            created_at: format_time(callback.created_at),
            next_at: (delivery.state == DeliveryState::Pending)
                .then(|| format_time(delivery.next_at)),
            delivered_at: delivery.delivered_at.map(format_time),
            body: callback.body,
            attempts: None,
        }
    }
}

impl CallbackDelivery {
    pub(crate) fn with_attempts((delivery, attempts): (Delivery, Vec<DeliveryAttempt>)) -> Self {
        let attempts = Some(attempts.into_iter().map(CallbackAttempt::from).collect());
        Self { attempts, ..delivery.into() }
    }
}

impl From<DeliveryAttempt> for CallbackAttempt {
    fn from(attempt: DeliveryAttempt) -> Self {
        Self {
            at: format_time(attempt.at),
            status: attempt.status,
            latency_ms: attempt.latency_ms,
            error: attempt.error.map(localized),
            answer_head: attempt.response_head,
        }
    }
}

/// A page of deliveries.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct DeliveryPage {
    /// Newest first.
    deliveries: Vec<CallbackDelivery>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

/// The deliveries to resend. Filters are combined with AND. `since` or `conversationId` is required.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct ResendRequest {
    /// Created at or after this time (RFC 3339).
    since: Option<String>,
    /// Created before this time (RFC 3339).
    until: Option<String>,
    /// Filter by state. Default: all failing callbacks.
    state: Option<State>,
    /// Filter by conversation.
    conversation_id: Option<String>,
    /// If true, only failing callbacks. With the state `pending`, those that are being retried.
    #[oai(skip_serializing_if_is_none)]
    failing: Option<bool>,
}

/// The result of a resend.
#[derive(Debug, Object)]
struct Resent {
    /// The number of deliveries queued.
    resent: u64,
}

pub(crate) struct DeliveriesApi;

#[OpenApi]
impl DeliveriesApi {
    /// List callback deliveries
    ///
    /// Returns the account's callbacks and their delivery status, newest first. Requires the
    /// `deliveries:read` scope.
    #[oai(
        path = "/api/v1/callback-deliveries",
        method = "get",
        operation_id = "listCallbackDeliveries",
        tag = "Tags::CallbackDeliveries"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_callback_deliveries(
        &self,
        principal: ScopedPrincipal<ReadDeliveries>,
        app: Data<&App>,
        /// Filter by state.
        state: Query<Option<State>>,
        /// Filter by conversation.
        #[oai(name = "conversationId")]
        conversation_id: Query<Option<String>>,
        /// Created at or after this time (RFC 3339).
        since: Query<Option<String>>,
        /// Created before this time (RFC 3339).
        until: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
        /// If true, only failing callbacks: retrying, failed or held.
        failing: Query<Option<bool>>,
    ) -> Result<Json<DeliveryPage>, Problem> {
        let filter = DeliveryFilter {
            state: state.0.map(DeliveryState::from),
            endpoint_id: None,
            conversation_id: conversation_id.0.map(ConversationId::new),
            created: parse_time_range(since.0.as_deref(), until.0.as_deref())?,
            failing: failing.0.unwrap_or(false),
        };
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let deliveries = callbacks::list(&app, &principal.0, &filter, &page).await?;
        Ok(Json(DeliveryPage {
            deliveries: deliveries.rows.into_iter().map(CallbackDelivery::from).collect(),
            next_cursor: deliveries.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Get a callback delivery
    ///
    /// Returns a callback with all its delivery attempts. Requires the `deliveries:read` scope.
    #[oai(
        path = "/api/v1/callback-deliveries/:deliveryId",
        method = "get",
        operation_id = "getCallbackDelivery",
        tag = "Tags::CallbackDeliveries"
    )]
    async fn get_callback_delivery(
        &self,
        principal: ScopedPrincipal<ReadDeliveries>,
        app: Data<&App>,
        /// The `webhook-id`.
        #[oai(name = "deliveryId")]
        delivery_id: Path<String>,
    ) -> Result<Json<CallbackDelivery>, Problem> {
        let delivery = callbacks::get(&app, &principal.0, &delivery_id.0).await?;
        Ok(Json(CallbackDelivery::with_attempts(delivery)))
    }

    /// Resend a callback
    ///
    /// Resends a callback in any state with the same `webhook-id` and body, and restarts its retries.
    /// Requires the `deliveries:resend` scope.
    #[oai(
        path = "/api/v1/callback-deliveries/:deliveryId/resend",
        method = "post",
        operation_id = "resendCallbackDelivery",
        tag = "Tags::CallbackDeliveries"
    )]
    async fn resend_callback_delivery(
        &self,
        principal: ScopedPrincipal<ResendDeliveries>,
        app: Data<&App>,
        /// The `webhook-id`.
        #[oai(name = "deliveryId")]
        delivery_id: Path<String>,
    ) -> Result<Json<Resent>, Problem> {
        let selection = Resend::One(delivery_id.0);
        let resent = callbacks::resend(&app, &principal.0, selection, None).await?.outcome;
        Ok(Json(Resent { resent }))
    }

    /// Resend callbacks in bulk
    ///
    /// By default, resends the failing callbacks in the range: those that are retrying, have failed or
    /// are held. A callback that inherited its URL goes to the application's current URL. Requires the
    /// `deliveries:resend` scope.
    #[oai(
        path = "/api/v1/callback-deliveries/resend",
        method = "post",
        operation_id = "resendCallbackDeliveries",
        tag = "Tags::CallbackDeliveries"
    )]
    async fn resend_callback_deliveries(
        &self,
        principal: ScopedPrincipal<ResendDeliveries>,
        app: Data<&App>,
        /// Makes retries safe. A repeated request with the same key runs once and gets the same
        /// response.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: JsonBody<ResendRequest>,
    ) -> Result<IdempotentResponse<Json<Resent>>, Problem> {
        let key = request_key(&idempotency_key, "", &body.0)?;
        let request = body.0;
        let created = parse_time_range(request.since.as_deref(), request.until.as_deref())?;
        // An empty object must not resend a year of callbacks.
        if created.from.is_none() && request.conversation_id.is_none() {
            return Err(AppError::field(
                MISSING_PARAMETER,
                "since",
                "missing since or conversationId",
            )
            .into());
        }
        let filter = DeliveryFilter {
            state: request.state.map(DeliveryState::from),
            endpoint_id: None,
            conversation_id: request.conversation_id.map(ConversationId::new),
            created,
            failing: request.failing.unwrap_or(false),
        };
        let selection = Resend::Matching(filter);
        let resent = callbacks::resend(&app, &principal.0, selection, key).await?;
        Ok(IdempotentResponse::new(resent, |resent| Json(Resent { resent })))
    }
}
