//! The answers of the collections.

use poem::Response;
use poem::http::{StatusCode, header};
use serde_json::{Map, Value, json};
use yunling_app::AppError;
use yunling_app::provisioning::apply::Plan;
use yunling_app::provisioning::resources::{Put, ResourceView};

use crate::api::admin::query::shown;
use crate::api::language::localized;

/// A resource as the API shows it.
pub(super) fn resource(view: ResourceView) -> Value {
    let secrets = view.secrets.iter().map(|(name, mark)| {
        (name.as_str().to_owned(), json!({ "set": true, "fingerprint": mark.as_str() }))
    });
    json!({
        "key": view.key,
        "owner": view.owner,
        "version": view.version,
        "updatedAt": shown(view.updated_at),
        "document": view.document,
        "secrets": secrets.collect::<Map<_, _>>(),
    })
}

/// What a PUT or a POST has done.
pub(super) fn written(put: Put) -> Value {
    let minted = put.minted.iter();
    let minted: Vec<_> = minted
        .map(|(name, secret)| json!({ "name": name.as_str(), "secret": secret.expose() }))
        .collect();
    let mut answer = json!({ "resource": resource(put.resource) });
    if !minted.is_empty() {
        answer["minted"] = Value::Array(minted);
    }
    answer
}

/// What a PUT would do.
pub(super) fn planned(plan: &Plan) -> Value {
    let changes = plan.steps.iter().flat_map(|step| {
        let fields = step.changes.iter().map(|change| {
            let mut shown = json!({ "path": change.field });
            for (side, value) in [("from", &change.old), ("to", &change.new)] {
                if let Some(value) = value {
                    shown[side] = value.clone();
                }
            }
            shown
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

/// A JSON answer, with the version that it shows.
pub(super) fn json_answer(status: StatusCode, body: &Value, version: Option<i64>) -> Response {
    answer(status, "application/json; charset=utf-8", body.to_string(), version)
}

/// The file that `apply` takes.
///
/// # Errors
/// `INTERNAL`: this release cannot read it.
pub(super) fn yaml_answer(view: &ResourceView) -> Result<Response, AppError> {
    let text = view.to_yaml()?;
    Ok(answer(StatusCode::OK, "application/yaml; charset=utf-8", text, Some(view.version)))
}

fn answer(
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
