//! Configuration as code: the endpoint that `yunling apply` calls.

use poem::web::Data;
use poem_openapi::param::Query;
use poem_openapi::payload::Json;
use poem_openapi::types::Any;
use poem_openapi::{Object, OpenApi};
use serde_json::Value;
use yunling_app::config::documents::DocumentFile;
use yunling_app::provisioning::apply;
use yunling_app::provisioning::apply::{GeneratedSecret, Plan, PlanOptions};
use yunling_app::{App, AppError};
use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL};

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::principal::OperatorPrincipal;
use crate::api::tags::Tags;

/// Documents include their media files. This fits several of the largest (32 MiB each, in base64).
const MAX_APPLY_BYTES: usize = 128 * 1024 * 1024;

/// The documents to apply.
#[derive(Object)]
struct ApplyRequest {
    /// Documents as packed by `yunling apply`: `{set, set_given, resources: [{kind, account, key, doc,
    /// secrets, blob, origin}]}`. Secrets are in plain text.
    files: Vec<Any<Value>>,
    #[oai(default)]
    options: ApplyOptions,
}

/// Options for applying documents.
#[derive(Default, Object)]
struct ApplyOptions {
    /// Resolves conflicts in favour of the file.
    #[oai(default)]
    force: bool,
    /// Deletes resources that the file set applied earlier and no longer contains. Rejected unless the
    /// file's `set_given` is true, meaning that its set was chosen explicitly.
    #[oai(default)]
    prune: bool,
}

/// The changes made or, with `plan`, the changes that would be made.
#[derive(Object)]
struct ApplyAnswer {
    /// The plan as readable text.
    text: String,
    /// Whether any field changed on both sides. Such fields keep their stored value.
    conflicts: bool,
    /// The plan as data, with one step per resource.
    plan: Any<Value>,
    /// Generated secrets. They are returned only once.
    #[oai(skip_serializing_if_is_none)]
    minted: Option<Vec<MintedSecret>>,
}

/// A generated secret.
#[derive(Object)]
struct MintedSecret {
    kind: String,
    account: String,
    key: String,
    name: String,
    secret: String,
}

impl From<GeneratedSecret> for MintedSecret {
    fn from(minted: GeneratedSecret) -> Self {
        Self {
            kind: minted.kind.to_string(),
            account: minted.account,
            key: minted.key,
            name: minted.name.as_str().to_owned(),
            secret: minted.secret.expose().to_owned(),
        }
    }
}

impl ApplyAnswer {
    fn new(text: String, plan: &Plan) -> Result<Self, AppError> {
        let value = serde_json::to_value(plan).map_err(|error| {
            tracing::error!(%error, "failed to serialise a plan");
            AppError::new(INTERNAL)
        })?;
        Ok(Self { text, conflicts: plan.has_open_conflicts(), plan: Any(value), minted: None })
    }
}

pub(crate) struct ApplyApi;

#[OpenApi]
impl ApplyApi {
    /// Apply resource documents
    ///
    /// Performs a three-way merge of the file set's last applied state, the stored state and the
    /// current files. An unchanged file has no effect, changes made elsewhere are kept, and a field
    /// changed on both sides is a conflict. Requires the operator token.
    #[oai(
        path = "/api/v1/apply",
        method = "post",
        operation_id = "apply",
        tag = "Tags::Configuration"
    )]
    async fn apply(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// Returns the planned changes without applying them.
        plan: Query<Option<bool>>,
        body: JsonBody<ApplyRequest, MAX_APPLY_BYTES>,
    ) -> Result<Json<ApplyAnswer>, Problem> {
        let ApplyRequest { files, options } = body.0;
        let options = PlanOptions { force: options.force, prune: options.prune };
        let files = parse_files(files)?;
        if plan.0 == Some(true) {
            let plan = apply::plan(&app, &files, options).await.map_err(AppError::from)?;
            return Ok(Json(ApplyAnswer::new(plan.to_string(), &plan)?));
        }
        let report = Box::pin(apply::apply(&app, &operator.0, &files, options))
            .await
            .map_err(AppError::from)?;
        let response = ApplyAnswer::new(report.to_string(), &report.plan)?;
        let minted: Vec<_> = report.generated.into_iter().map(MintedSecret::from).collect();
        Ok(Json(ApplyAnswer { minted: (!minted.is_empty()).then_some(minted), ..response }))
    }
}

fn parse_files(files: Vec<Any<Value>>) -> Result<Vec<DocumentFile>, AppError> {
    let parse = |(index, Any(wire))| {
        DocumentFile::from_wire(wire).map_err(|error| {
            AppError::field(BAD_PARAMETER, format!("files[{index}]"), error.to_string())
        })
    };
    files.into_iter().enumerate().map(parse).collect()
}
