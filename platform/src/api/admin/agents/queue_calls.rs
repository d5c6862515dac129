//! Outbound calls that dial a customer into a queue.

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::{Dial, ReadCalls};
use yunling_app::centre::agents;
use yunling_domain::ConversationId;
use yunling_domain::centre::operation::Params;

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::{IdempotentResponse, request_key};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::format_time;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::tags::Tags;

/// A customer to dial when an agent is free.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct NewQueueCall {
    /// The application.
    app_sid: String,
    /// The queue.
    queue: String,
    /// The customer's number.
    to: String,
    /// The caller ID. Default: the application's first.
    from: Option<String>,
    /// A pool to choose the caller ID from.
    from_pool: Option<String>,
    /// Returned in events and the CDR. At most 256 bytes.
    user_data: Option<String>,
}

/// A stored queue call.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AcceptedQueueCall {
    /// The ID of the queue call, and of its conversation once it is dialled.
    conversation_sid: String,
}

/// A customer who has not been reached yet.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct QueueCall {
    /// The queue call's ID.
    id: String,
    /// The queue.
    queue: String,
    /// The customer's number.
    to: String,
    /// Whether the customer asked for the call.
    is_call_back: bool,
    /// The number of dial attempts.
    tries: i32,
    /// The time that determines its queue position (RFC 3339).
    queued_at: String,
}

/// The pending queue calls.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct QueueCalls {
    /// Oldest first.
    calls: Vec<QueueCall>,
}

#[derive(ApiResponse)]
enum CreateResponse {
    /// The call is stored.
    #[oai(status = 201)]
    Created(Json<AcceptedQueueCall>),
}

#[derive(ApiResponse)]
enum CancelResponse {
    /// The customer will not be dialled.
    #[oai(status = 204)]
    NoContent,
}

pub(crate) struct QueueCallsApi;

#[OpenApi]
impl QueueCallsApi {
    /// Dial a customer into a queue
    ///
    /// The customer is dialled once, when the queue is open, an agent is free and no caller is waiting.
    /// A queue holds at most 10,000 such calls, for up to 10 days. Requires the `calls:dial` scope.
    #[oai(
        path = "/api/v1/queue-calls",
        method = "post",
        operation_id = "createQueueCall",
        tag = "Tags::ContactCentre"
    )]
    async fn create_queue_call(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// Repeating a request with the same key returns the first result.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: JsonBody<NewQueueCall>,
    ) -> Result<IdempotentResponse<CreateResponse>, Problem> {
        let key = request_key(&idempotency_key, "", &body.0)?;
        let outcome = agents::queue_calls::submit(
            &app,
            &principal.0,
            Params(&super::cti_params(&body.0)),
            key,
        )
        .await?;
        Ok(IdempotentResponse::new(outcome, |id| {
            CreateResponse::Created(Json(AcceptedQueueCall { conversation_sid: id.to_string() }))
        }))
    }

    /// List pending queue calls
    ///
    /// Includes promised call-backs. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/queue-calls",
        method = "get",
        operation_id = "getQueueCalls",
        tag = "Tags::ContactCentre"
    )]
    async fn get_queue_calls(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
    ) -> Result<Json<QueueCalls>, Problem> {
        let calls =
            agents::queue_calls::list(&app, &principal.0).await?.into_iter().map(|(call, to)| {
                QueueCall {
                    id: call.id.to_string(),
                    queue: call.ticket.queue.to_string(),
                    to,
                    is_call_back: call.is_call_back,
                    tries: call.tries,
                    queued_at: format_time(call.ticket.entered_at),
                }
            });
        Ok(Json(QueueCalls { calls: calls.collect() }))
    }

    /// Cancel a queue call
    ///
    /// Cancels a queue call that has not been dialled yet. No CDR is written. Requires the `calls:dial`
    /// scope. A user with the role `agent` can cancel only the calls that they created.
    #[oai(
        path = "/api/v1/queue-calls/:queueCallId",
        method = "delete",
        operation_id = "cancelQueueCall",
        tag = "Tags::ContactCentre"
    )]
    async fn cancel_queue_call(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The queue call's ID.
        #[oai(name = "queueCallId")]
        id: Path<String>,
    ) -> Result<CancelResponse, Problem> {
        agents::queue_calls::cancel(&app, &principal.0, ConversationId::new(id.0)).await?;
        Ok(CancelResponse::NoContent)
    }
}
