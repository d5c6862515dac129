//! The handlers shared by all collections. Each parses the request, calls the use case and builds
//! the response.

use poem::http::{StatusCode, header};
use poem::{Request, RequestBody, Response, Result};
use poem_openapi::param::{Header, Path, Query};
use poem_openapi::{ApiExtractor, ExtractParamOptions};
use serde_json::{Map, Value, json};
use yunling_app::auth::{
    ManageAccounts, ManageUsers, ReadMedia, ReadSettings, WriteMedia, WriteSettings,
};
use yunling_app::config::documents::{MAX_RATES, ResourceKind};
use yunling_app::config::snapshot::reference_tables::schedule_warning;
use yunling_app::provisioning::resources;
use yunling_app::provisioning::resources::{
    PutOutcome, ResourceEditor, ResourceReader, SubmittedDocument,
};
use yunling_app::requests::condition::Precondition;
use yunling_app::requests::json_body;
use yunling_app::{App, AppError};
use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL};

use super::collection::{Access, Collection, ROUTE_KEY};
use super::response::{json_response, plan_json, resource_json, written_json, yaml_response};
use crate::api::admin::Problem;
use crate::api::admin::conventions::precondition::parse_precondition;
use crate::api::admin::conventions::principal::{OperatorPrincipal, ScopedPrincipal};
use crate::api::admin::conventions::query::parse_page;
use crate::api::admin::conventions::url_warnings;
use crate::api::body;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::language::localized;
use crate::api::response::REPLAYED_HEADER;

/// Several times the size of a flow with a hundred steps.
const MAX_DOCUMENT_BYTES: usize = 256 * 1024;
/// A rate with every field takes under 400 bytes, even as indented JSON.
const MAX_TARIFF_BYTES: usize = (MAX_RATES * 400).next_power_of_two();

/// Runs a poem-openapi extractor. This is a macro because the compiler cannot prove that a generic
/// function's future is `Send`.
macro_rules! take {
    ($type:ty, $request:expr, $body:expr, $name:expr) => {{
        let options = ExtractParamOptions { name: $name, ..ExtractParamOptions::default() };
        <$type as ApiExtractor>::from_request($request, $body, options).await?
    }};
}

fn app(request: &Request) -> Result<&App, Problem> {
    request.data::<App>().ok_or_else(|| Problem(AppError::new(INTERNAL)))
}

async fn authorize_reader(
    access: Access,
    request: &Request,
    body: &mut RequestBody,
) -> Result<ResourceReader> {
    Ok(match access {
        Access::Account => {
            ResourceReader::from(&take!(ScopedPrincipal<ReadSettings>, request, body, "").0)
        }
        Access::SubAccounts => {
            ResourceReader::from(&take!(ScopedPrincipal<ManageAccounts>, request, body, "").0)
        }
        Access::Platform => ResourceReader::from(&take!(OperatorPrincipal, request, body, "").0),
        Access::Users => {
            ResourceReader::from(&take!(ScopedPrincipal<ManageUsers>, request, body, "").0)
        }
        Access::Media => {
            ResourceReader::from(&take!(ScopedPrincipal<ReadMedia>, request, body, "").0)
        }
    })
}

async fn authorize_editor(
    access: Access,
    request: &Request,
    body: &mut RequestBody,
) -> Result<ResourceEditor> {
    Ok(match access {
        Access::Account => {
            ResourceEditor::from(&take!(ScopedPrincipal<WriteSettings>, request, body, "").0)
        }
        Access::SubAccounts => {
            ResourceEditor::from(&take!(ScopedPrincipal<ManageAccounts>, request, body, "").0)
        }
        Access::Platform => ResourceEditor::from(&take!(OperatorPrincipal, request, body, "").0),
        Access::Users => {
            ResourceEditor::from(&take!(ScopedPrincipal<ManageUsers>, request, body, "").0)
        }
        Access::Media => {
            ResourceEditor::from(&take!(ScopedPrincipal<WriteMedia>, request, body, "").0)
        }
    })
}

async fn key(request: &Request, body: &mut RequestBody) -> Result<String> {
    Ok(take!(Path<String>, request, body, ROUTE_KEY).0)
}

async fn precondition(request: &Request, body: &mut RequestBody) -> Result<Precondition> {
    let if_match = take!(Header<Option<String>>, request, body, "If-Match");
    let if_none_match = take!(Header<Option<String>>, request, body, "If-None-Match");
    Ok(parse_precondition(if_match.0.as_deref(), if_none_match.0.as_deref()).map_err(Problem)?)
}

fn header_has_yaml(request: &Request, name: header::HeaderName) -> bool {
    let value = request.headers().get(name).and_then(|value| value.to_str().ok());
    value.is_some_and(|value| value.contains("yaml"))
}

pub(super) async fn list(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let reader = authorize_reader(collection.access, request, body).await?;
    let limit = take!(Query<Option<u32>>, request, body, "limit");
    let cursor = take!(Query<Option<String>>, request, body, "cursor");
    let page = parse_page(limit.0, cursor.0.as_deref()).map_err(Problem)?;
    let resource_page =
        resources::list(app(request)?, &reader, collection.kind, &page).await.map_err(Problem)?;
    let rows: Vec<_> = resource_page.rows.into_iter().map(resource_json).collect();
    let mut reply = json!({ "resources": rows });
    if let Some(next) = resource_page.next {
        reply["nextCursor"] = Value::String(next.encode());
    }
    Ok(json_response(StatusCode::OK, &reply, None))
}

pub(super) async fn get(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let reader = authorize_reader(collection.access, request, body).await?;
    let key = key(request, body).await?;
    let view =
        resources::get(app(request)?, &reader, collection.kind, &key).await.map_err(Problem)?;
    if header_has_yaml(request, header::ACCEPT) {
        return Ok(yaml_response(&view).map_err(Problem)?);
    }
    let version = view.version;
    Ok(json_response(StatusCode::OK, &resource_json(view), Some(version)))
}

pub(super) async fn put(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let editor = authorize_editor(collection.access, request, body).await?;
    let key = key(request, body).await?;
    let condition = precondition(request, body).await?;
    let plan_only = take!(Query<Option<bool>>, request, body, "plan");
    let document = read_document(collection.kind, request, body).await?;
    let (app, kind) = (app(request)?, collection.kind);
    if plan_only.0 == Some(true) {
        let plan = resources::plan(app, &editor, kind, &key, document, condition).await;
        let plan = plan.map_err(Problem)?;
        let changes = plan.steps.iter().flat_map(|step| &step.changes);
        let changed_fields: Map<String, Value> = changes
            .filter_map(|change| Some((change.field.clone(), change.new.clone()?)))
            .collect();
        let mut reply = plan_json(&plan);
        add_warnings(&mut reply, document_warnings(app, &Value::Object(changed_fields)).await);
        return Ok(json_response(StatusCode::OK, &reply, None));
    }
    let outcome =
        resources::put(app, &editor, kind, &key, document, condition).await.map_err(Problem)?;
    let status = if outcome.is_new { StatusCode::CREATED } else { StatusCode::OK };
    let version = outcome.resource.version;
    Ok(json_response(status, &written_with_warnings(app, outcome).await, Some(version)))
}

async fn document_warnings(app: &App, document: &Value) -> Vec<String> {
    let mut warnings = url_warnings::for_document(app, document).await;
    let calendar = document.as_object().and_then(|fields| schedule_warning(app, fields));
    warnings.extend(calendar.map(localized));
    warnings
}

/// Returns the written resource, with its warnings.
async fn written_with_warnings(app: &App, outcome: PutOutcome) -> Value {
    let mut reply = written_json(outcome);
    let warnings = document_warnings(app, &reply["resource"]["document"]).await;
    add_warnings(&mut reply, warnings);
    reply
}

fn add_warnings(reply: &mut Value, warnings: Vec<String>) {
    if !warnings.is_empty() {
        reply["warnings"] = json!(warnings);
    }
}

pub(super) async fn create(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let editor = authorize_editor(collection.access, request, body).await?;
    let idempotency = take!(IdempotencyKey, request, body, "Idempotency-Key");
    let bytes = body::read_json(body.take()?, MAX_DOCUMENT_BYTES).await.map_err(Problem)?;
    let idempotency = idempotency.for_body(&bytes).map_err(Problem)?;
    let document = if bytes.is_empty() { Map::new() } else { parse_fields(&bytes)? };
    let created =
        resources::create(app(request)?, &editor, collection.kind, document, idempotency).await;
    let created = created.map_err(Problem)?;
    let version = created.put.resource.version;
    let reply = written_with_warnings(app(request)?, created.put).await;
    let mut reply = json_response(StatusCode::CREATED, &reply, Some(version));
    if created.replayed {
        reply.headers_mut().insert(REPLAYED_HEADER, header::HeaderValue::from_static("true"));
    }
    Ok(reply)
}

pub(super) async fn delete(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let editor = authorize_editor(collection.access, request, body).await?;
    let key = key(request, body).await?;
    let condition = precondition(request, body).await?;
    let result = resources::delete(app(request)?, &editor, collection.kind, &key, condition).await;
    result.map_err(Problem)?;
    Ok(StatusCode::NO_CONTENT.into())
}

pub(super) async fn detach(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let editor = authorize_editor(collection.access, request, body).await?;
    let key = key(request, body).await?;
    let view =
        resources::detach(app(request)?, &editor, collection.kind, &key).await.map_err(Problem)?;
    let version = view.version;
    Ok(json_response(StatusCode::OK, &resource_json(view), Some(version)))
}

async fn read_document(
    kind: ResourceKind,
    request: &Request,
    body: &mut RequestBody,
) -> Result<SubmittedDocument> {
    let is_yaml = header_has_yaml(request, header::CONTENT_TYPE);
    let max_bytes =
        if kind == ResourceKind::Tariff { MAX_TARIFF_BYTES } else { MAX_DOCUMENT_BYTES };
    let bytes = body::read_json(body.take()?, max_bytes).await.map_err(Problem)?;
    if !is_yaml {
        return Ok(SubmittedDocument::Json(parse_fields(&bytes)?));
    }
    let text = String::from_utf8(bytes)
        .map_err(|_| Problem(AppError::new(BAD_PARAMETER).with_detail("expected UTF-8")))?;
    Ok(SubmittedDocument::Yaml(text))
}

fn parse_fields(bytes: &[u8]) -> Result<Map<String, Value>, Problem> {
    json_body::parse(bytes).map_err(Problem)
}
