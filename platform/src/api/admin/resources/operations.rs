//! What each operation does, for whatever collection: read the request, call the use case, translate
//! the answer.

use poem::http::{StatusCode, header};
use poem::{Request, RequestBody, Response, Result};
use poem_openapi::param::{Header, Path, Query};
use poem_openapi::{ApiExtractor, ExtractParamOptions};
use serde_json::{Map, Value, json};
use yunling_app::auth::{
    ManageAccounts, ManageUsers, ReadMedia, ReadSettings, WriteMedia, WriteSettings,
};
use yunling_app::provisioning::resources;
use yunling_app::provisioning::resources::{Editor, Put, Reader, Sent};
use yunling_app::requests::condition::Condition;
use yunling_app::requests::json_body;
use yunling_app::{App, AppError};
use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL};

use super::answer::{json_answer, planned, resource, written, yaml_answer};
use super::collection::{Collection, ROUTE_KEY, Whose};
use crate::api::admin::Problem;
use crate::api::admin::caller::{Caller, OperatorCaller};
use crate::api::admin::condition::condition;
use crate::api::admin::query::page;
use crate::api::admin::url_warnings;
use crate::api::answer::REPLAYED;
use crate::api::body;
use crate::api::idempotency_key::IdempotencyKey;

/// A flow of a hundred steps fits several times.
const DOCUMENT_BYTES: usize = 256 * 1024;

/// Takes a part of the request as the extractors of poem-openapi do. No function: the compiler cannot tell
/// that a generic one's future may be sent.
macro_rules! take {
    ($type:ty, $request:expr, $body:expr, $name:expr) => {{
        let options = ExtractParamOptions { name: $name, ..ExtractParamOptions::default() };
        <$type as ApiExtractor>::from_request($request, $body, options).await?
    }};
}

fn app(request: &Request) -> Result<&App, Problem> {
    request.data::<App>().ok_or_else(|| Problem(AppError::new(INTERNAL)))
}

async fn reader(whose: Whose, request: &Request, body: &mut RequestBody) -> Result<Reader> {
    Ok(match whose {
        Whose::Accounts => Reader::from(&take!(Caller<ReadSettings>, request, body, "").0),
        Whose::Parents => Reader::from(&take!(Caller<ManageAccounts>, request, body, "").0),
        Whose::Platforms => Reader::from(&take!(OperatorCaller, request, body, "").0),
        Whose::Users => Reader::from(&take!(Caller<ManageUsers>, request, body, "").0),
        Whose::Media => Reader::from(&take!(Caller<ReadMedia>, request, body, "").0),
    })
}

async fn editor(whose: Whose, request: &Request, body: &mut RequestBody) -> Result<Editor> {
    Ok(match whose {
        Whose::Accounts => Editor::from(&take!(Caller<WriteSettings>, request, body, "").0),
        Whose::Parents => Editor::from(&take!(Caller<ManageAccounts>, request, body, "").0),
        Whose::Platforms => Editor::from(&take!(OperatorCaller, request, body, "").0),
        Whose::Users => Editor::from(&take!(Caller<ManageUsers>, request, body, "").0),
        Whose::Media => Editor::from(&take!(Caller<WriteMedia>, request, body, "").0),
    })
}

async fn key(request: &Request, body: &mut RequestBody) -> Result<String> {
    Ok(take!(Path<String>, request, body, ROUTE_KEY).0)
}

async fn conditions(request: &Request, body: &mut RequestBody) -> Result<Condition> {
    let if_match = take!(Header<Option<String>>, request, body, "If-Match");
    let if_none_match = take!(Header<Option<String>>, request, body, "If-None-Match");
    Ok(condition(if_match.0.as_deref(), if_none_match.0.as_deref()).map_err(Problem)?)
}

fn speaks_yaml(request: &Request, name: header::HeaderName) -> bool {
    let value = request.headers().get(name).and_then(|value| value.to_str().ok());
    value.is_some_and(|value| value.contains("yaml"))
}

pub(super) async fn list(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let reader = reader(collection.whose, request, body).await?;
    let limit = take!(Query<Option<u32>>, request, body, "limit");
    let cursor = take!(Query<Option<String>>, request, body, "cursor");
    let page = page(limit.0, cursor.0.as_deref()).map_err(Problem)?;
    let found =
        resources::list(app(request)?, &reader, collection.kind, &page).await.map_err(Problem)?;
    let rows: Vec<_> = found.rows.into_iter().map(resource).collect();
    let mut answer = json!({ "resources": rows });
    if let Some(next) = found.next {
        answer["nextCursor"] = Value::String(next.encode());
    }
    Ok(json_answer(StatusCode::OK, &answer, None))
}

pub(super) async fn get(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let reader = reader(collection.whose, request, body).await?;
    let key = key(request, body).await?;
    let view =
        resources::get(app(request)?, &reader, collection.kind, &key).await.map_err(Problem)?;
    if speaks_yaml(request, header::ACCEPT) {
        return Ok(yaml_answer(&view).map_err(Problem)?);
    }
    let version = view.version;
    Ok(json_answer(StatusCode::OK, &resource(view), Some(version)))
}

pub(super) async fn put(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let editor = editor(collection.whose, request, body).await?;
    let key = key(request, body).await?;
    let condition = conditions(request, body).await?;
    let only_plan = take!(Query<Option<bool>>, request, body, "plan");
    let sent = sent(request, body).await?;
    let (app, kind) = (app(request)?, collection.kind);
    if only_plan.0 == Some(true) {
        let plan = resources::plan(app, &editor, kind, &key, sent, condition).await;
        let plan = plan.map_err(Problem)?;
        let changes = plan.steps.iter().flat_map(|step| &step.changes);
        let changed: Map<String, Value> = changes
            .filter_map(|change| Some((change.field.clone(), change.new.clone()?)))
            .collect();
        let mut answer = planned(&plan);
        warn(&mut answer, url_warnings::of(app, &Value::Object(changed)).await);
        return Ok(json_answer(StatusCode::OK, &answer, None));
    }
    let put = resources::put(app, &editor, kind, &key, sent, condition).await.map_err(Problem)?;
    let status = if put.is_new { StatusCode::CREATED } else { StatusCode::OK };
    let version = put.resource.version;
    Ok(json_answer(status, &checked(app, put).await, Some(version)))
}

/// What was written, with warnings about its URLs.
async fn checked(app: &App, put: Put) -> Value {
    let mut answer = written(put);
    let warnings = url_warnings::of(app, &answer["resource"]["document"]).await;
    warn(&mut answer, warnings);
    answer
}

fn warn(answer: &mut Value, warnings: Vec<String>) {
    if !warnings.is_empty() {
        answer["warnings"] = json!(warnings);
    }
}

pub(super) async fn create(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let editor = editor(collection.whose, request, body).await?;
    let idempotency = take!(IdempotencyKey, request, body, "Idempotency-Key");
    let bytes = body::read_json(body.take()?, DOCUMENT_BYTES).await.map_err(Problem)?;
    let idempotency = idempotency.of(&bytes).map_err(Problem)?;
    let document = if bytes.is_empty() { Map::new() } else { fields(&bytes)? };
    let created =
        resources::create(app(request)?, &editor, collection.kind, document, idempotency).await;
    let created = created.map_err(Problem)?;
    let version = created.put.resource.version;
    let answer = checked(app(request)?, created.put).await;
    let mut answer = json_answer(StatusCode::CREATED, &answer, Some(version));
    if created.replayed {
        answer.headers_mut().insert(REPLAYED, header::HeaderValue::from_static("true"));
    }
    Ok(answer)
}

pub(super) async fn delete(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let editor = editor(collection.whose, request, body).await?;
    let key = key(request, body).await?;
    let condition = conditions(request, body).await?;
    let deleted = resources::delete(app(request)?, &editor, collection.kind, &key, condition).await;
    deleted.map_err(Problem)?;
    Ok(StatusCode::NO_CONTENT.into())
}

pub(super) async fn detach(
    collection: &Collection,
    request: &Request,
    body: &mut RequestBody,
) -> Result<Response> {
    let editor = editor(collection.whose, request, body).await?;
    let key = key(request, body).await?;
    let view =
        resources::detach(app(request)?, &editor, collection.kind, &key).await.map_err(Problem)?;
    let version = view.version;
    Ok(json_answer(StatusCode::OK, &resource(view), Some(version)))
}

async fn sent(request: &Request, body: &mut RequestBody) -> Result<Sent> {
    let is_yaml = speaks_yaml(request, header::CONTENT_TYPE);
    let bytes = body::read_json(body.take()?, DOCUMENT_BYTES).await.map_err(Problem)?;
    if !is_yaml {
        return Ok(Sent::Json(fields(&bytes)?));
    }
    let text = String::from_utf8(bytes)
        .map_err(|_| Problem(AppError::new(BAD_PARAMETER).with_detail("expected UTF-8")))?;
    Ok(Sent::Yaml(text))
}

fn fields(bytes: &[u8]) -> Result<Map<String, Value>, Problem> {
    json_body::parse(bytes).map_err(Problem)
}
