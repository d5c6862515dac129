//! Responses of the resource collections.

use poem::Response;
use poem::http::{StatusCode, header};
use serde_json::{Map, Value, json};
use yunling_app::AppError;
use yunling_app::provisioning::apply::Plan;
use yunling_app::provisioning::resources::{PutOutcome, ResourceView};

use crate::api::admin::conventions::query::format_time;
use crate::api::language::localized;

pub(super) fn resource_json(view: ResourceView) -> Value {
    let secrets = view.secrets.iter().map(|(name, fingerprint)| {
        (name.as_str().to_owned(), json!({ "set": true, "fingerprint": fingerprint.as_str() }))
    });
    json!({
        "key": view.key,
        "owner": view.owner,
        "version": view.version,
        "updatedAt": format_time(view.updated_at),
        "document": view.document,
        "secrets": secrets.collect::<Map<_, _>>(),
    })
}

/// Returns the response body of a PUT or POST.
pub(super) fn written_json(put: PutOutcome) -> Value {
    let generated = put.generated.iter();
    let generated: Vec<_> = generated
        .map(|(name, secret)| json!({ "name": name.as_str(), "secret": secret.expose() }))
        .collect();
    let mut body = json!({ "resource": resource_json(put.resource) });
    if !generated.is_empty() {
        body["minted"] = Value::Array(generated);
    }
    body
}

/// Returns the changes that a PUT would make.
pub(super) fn plan_json(plan: &Plan) -> Value {
    let changes = plan.steps.iter().flat_map(|step| {
        let fields = step.changes.iter().map(|change| {
            let mut entry = json!({ "path": change.field });
            for (side, value) in [("from", &change.old), ("to", &change.new)] {
                if let Some(value) = value {
                    entry[side] = value.clone();
                }
            }
            entry
        });
        let secrets = step
            .secrets
            .iter()
            .map(|secret| json!({ "path": secret.name.as_str(), "secret": secret.effect }));
        fields.chain(secrets)
    });
    let problems = plan.problems.iter().map(|problem| localized(&problem.problem));
    json!({ "changes": changes.collect::<Vec<_>>(), "problems": problems.collect::<Vec<_>>() })
}

/// Builds a JSON response, with the version as its `ETag`.
pub(super) fn json_response(status: StatusCode, body: &Value, version: Option<i64>) -> Response {
    build_response(status, "application/json; charset=utf-8", body.to_string(), version)
}

/// Returns the resource as a file for `apply`.
///
/// # Errors
/// `INTERNAL` if this release cannot read the stored document.
pub(super) fn yaml_response(view: &ResourceView) -> Result<Response, AppError> {
    let text = view.to_yaml()?;
    Ok(build_response(StatusCode::OK, "application/yaml; charset=utf-8", text, Some(view.version)))
}

fn build_response(
    status: StatusCode,
    content_type: &'static str,
    body: String,
    version: Option<i64>,
) -> Response {
    let mut response = Response::builder().status(status).content_type(content_type);
    if let Some(version) = version {
        response = response.header(header::ETAG, format!("\"{version}\""));
    }
    response.body(body)
}
