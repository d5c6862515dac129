//! Outbound calls that start in a flow.

use std::collections::BTreeMap;

use poem::web::Data;
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::Dial;
use yunling_app::centre::agents;
use yunling_domain::centre::operation::Params;

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::{IdempotentResponse, request_key};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::tags::Tags;

/// A customer to dial into a flow.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct NewFlowCall {
    /// The application.
    app_sid: String,
    /// The flow that starts when the customer answers.
    flow: String,
    /// The customer's number.
    to: String,
    /// The caller ID. Default: the application's first.
    from: Option<String>,
    /// A pool to choose the caller ID from.
    from_pool: Option<String>,
    /// Call variables for prompts, branches, media streams and the screen pop. At most 64, with names of
    /// up to 64 bytes and values of up to 256.
    variables: Option<BTreeMap<String, String>>,
    /// Returned in events and the CDR. At most 256 bytes.
    user_data: Option<String>,
}

/// A stored flow call.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct AcceptedFlowCall {
    /// The conversation ID.
    conversation_sid: String,
}

#[derive(ApiResponse)]
enum CreateResponse {
    /// The call is stored.
    #[oai(status = 201)]
    Created(Json<AcceptedFlowCall>),
}

pub(crate) struct FlowCallsApi;

#[OpenApi]
impl FlowCallsApi {
    /// Dial a customer into a flow
    ///
    /// The call waits for a free channel like a voice notification, and the do-not-call list and
    /// frequency caps apply. Requires the `calls:dial` scope.
    #[oai(
        path = "/api/v1/flow-calls",
        method = "post",
        operation_id = "createFlowCall",
        tag = "Tags::ContactCentre"
    )]
    async fn create_flow_call(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// Repeating a request with the same key returns the first result.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: JsonBody<NewFlowCall>,
    ) -> Result<IdempotentResponse<CreateResponse>, Problem> {
        let (key, fields) =
            (request_key(&idempotency_key, "", &body.0)?, super::cti_params(&body.0));
        let outcome = agents::flow_calls::submit(&app, &principal.0, Params(&fields), key).await?;
        Ok(IdempotentResponse::new(outcome, |id| {
            CreateResponse::Created(Json(AcceptedFlowCall { conversation_sid: id.to_string() }))
        }))
    }
}
