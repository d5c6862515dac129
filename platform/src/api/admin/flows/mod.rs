//! Flow versions, validation and simulation.

mod simulation;

use std::collections::BTreeMap;

use poem::web::Data;
use poem_openapi::param::{Header, Path};
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use serde_json::Value;
use yunling_app::App;
use yunling_app::auth::{ReadSettings, WriteSettings};
use yunling_app::centre::ivr;
use yunling_app::centre::ivr::simulator::Call;
use yunling_store::centre::flow_versions;

use self::simulation::{FlowSimulation, FlowSimulationRequest};
use super::Problem;
use super::conventions::body::JsonBody;
use super::conventions::precondition::parse_precondition;
use super::conventions::principal::ScopedPrincipal;
use super::conventions::query::{format_time, parse_time};
use crate::api::language::localized;
use crate::api::tags::Tags;

/// Fits the largest document that can be saved, plus the simulation inputs.
const MAX_BODY_BYTES: usize = 320 * 1024;

/// A flow as it was saved.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct FlowVersion {
    version: i64,
    created_at: String,
    /// A `FlowDocument`.
    document: Value,
}

impl From<flow_versions::FlowVersion> for FlowVersion {
    fn from(saved: flow_versions::FlowVersion) -> Self {
        Self {
            version: saved.version,
            created_at: format_time(saved.created_at),
            document: saved.document,
        }
    }
}

/// A flow's versions.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct FlowVersionList {
    /// Newest first.
    versions: Vec<FlowVersion>,
}

/// The version to restore.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
struct FlowRollback {
    version: u32,
}

/// A flow to validate.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
struct FlowDraft {
    /// A `FlowDocument`, which may be invalid.
    document: BTreeMap<String, Value>,
}

/// An invalid field of a flow.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct FlowProblem {
    /// Its path, such as `steps.welcome.play.next`; empty for the whole document.
    field: String,
    message: String,
}

/// The result of a validation.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct FlowValidation {
    /// Empty if the flow is valid.
    problems: Vec<FlowProblem>,
}

/// A flow to convert. Give either `document` or `yaml`.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
struct FlowConversionRequest {
    /// A `FlowDocument`, which may be invalid.
    document: Option<BTreeMap<String, Value>>,
    /// A `yunling apply` file that contains only this flow.
    yaml: Option<String>,
}

/// A flow in both formats.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct FlowConversion {
    /// A `FlowDocument`.
    document: Value,
    /// A `yunling apply` file that contains only this flow.
    yaml: String,
}

pub(super) struct FlowsApi;

#[OpenApi]
impl FlowsApi {
    /// List a flow's versions
    ///
    /// Returns the last 50 versions with their documents. Requires the `settings:read` scope.
    #[oai(
        path = "/api/v1/flows/:flow/versions",
        method = "get",
        operation_id = "listFlowVersions",
        tag = "Tags::ContactCentre"
    )]
    async fn list_flow_versions(
        &self,
        principal: ScopedPrincipal<ReadSettings>,
        app: Data<&App>,
        /// The flow's name.
        flow: Path<String>,
    ) -> Result<Json<FlowVersionList>, Problem> {
        let versions = ivr::versions::list(&app, &principal.0, &flow.0).await?;
        Ok(Json(FlowVersionList { versions: versions.into_iter().map(Into::into).collect() }))
    }

    /// Roll back a flow
    ///
    /// Validates an earlier document and saves it as a new version. Calls in progress keep their
    /// version. Requires the `settings:write` scope.
    #[oai(
        path = "/api/v1/flows/:flow/rollback",
        method = "post",
        operation_id = "rollBackFlow",
        tag = "Tags::ContactCentre"
    )]
    async fn roll_back_flow(
        &self,
        principal: ScopedPrincipal<WriteSettings>,
        app: Data<&App>,
        /// The flow's name.
        flow: Path<String>,
        /// Roll back only if this is the current version.
        #[oai(name = "If-Match")]
        if_match: Header<Option<String>>,
        body: JsonBody<FlowRollback>,
    ) -> Result<Json<FlowVersion>, Problem> {
        let (version, condition) =
            (body.0.version.into(), parse_precondition(if_match.0.as_deref(), None)?);
        let saved =
            ivr::versions::roll_back(&app, &principal.0, &flow.0, version, condition).await?;
        Ok(Json(saved.into()))
    }

    /// Validate a flow
    ///
    /// Lists a draft's problems, including unknown references and routing loops, without saving it.
    /// Type errors come first, one per step. Requires the `settings:read` scope.
    #[oai(
        path = "/api/v1/flow-validations",
        method = "post",
        operation_id = "validateFlow",
        tag = "Tags::ContactCentre"
    )]
    async fn validate_flow(
        &self,
        principal: ScopedPrincipal<ReadSettings>,
        app: Data<&App>,
        body: JsonBody<FlowDraft, MAX_BODY_BYTES>,
    ) -> Result<Json<FlowValidation>, Problem> {
        let problems =
            ivr::validate(&app, &principal.0, Value::from_iter(body.0.document)).await?.into_iter();
        let problems = problems.map(|ivr::Problem { field, message }| FlowProblem {
            field,
            message: localized(message),
        });
        Ok(Json(FlowValidation { problems: problems.collect() }))
    }

    /// Convert a flow to or from YAML
    ///
    /// Returns a draft as a document and as a file, without saving it. A file must have the required
    /// fields, with valid values; its links and references are not checked. Requires the
    /// `settings:read` scope.
    #[oai(
        path = "/api/v1/flow-conversions",
        method = "post",
        operation_id = "convertFlow",
        tag = "Tags::ContactCentre"
    )]
    async fn convert_flow(
        &self,
        principal: ScopedPrincipal<ReadSettings>,
        body: JsonBody<FlowConversionRequest, MAX_BODY_BYTES>,
    ) -> Result<Json<FlowConversion>, Problem> {
        let document = body.0.document.map(|fields| fields.into_iter().collect());
        let (document, yaml) = ivr::convert(&principal.0, document, body.0.yaml)?;
        Ok(Json(FlowConversion { document: Value::Object(document), yaml }))
    }

    /// Simulate a call through a flow
    ///
    /// Runs a stored or draft flow until it needs another input. To continue, send the request again
    /// with that input added. Makes no call and no HTTP request. Requires the `settings:read` scope.
    #[oai(
        path = "/api/v1/flow-simulations",
        method = "post",
        operation_id = "simulateFlow",
        tag = "Tags::ContactCentre"
    )]
    async fn simulate_flow(
        &self,
        principal: ScopedPrincipal<ReadSettings>,
        app: Data<&App>,
        body: JsonBody<FlowSimulationRequest, MAX_BODY_BYTES>,
    ) -> Result<Json<FlowSimulation>, Problem> {
        let request = body.0;
        let inputs: Vec<_> = request.inputs.into_iter().flatten().map(Into::into).collect();
        let call = Call {
            at: parse_time("at", request.at.as_deref())?.unwrap_or_else(|| app.clock().now()),
            caller: request.caller.as_deref().unwrap_or_default(),
            called: request.called.as_deref().unwrap_or_default(),
            caller_list: request.caller_list.map(Into::into),
            inputs: &inputs,
        };
        Ok(Json(
            ivr::simulate(&app, &principal.0, request.flow, request.document, call).await?.into(),
        ))
    }
}
