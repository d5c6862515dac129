//! The OpenAPI document: poem-openapi's output, plus the examples, callbacks and error codes that
//! it cannot express.

mod chinese;
mod errors;
mod generators;
mod parameters;
pub(super) mod paths;
mod summaries;
mod viewer;

use std::sync::LazyLock;

use poem::endpoint::make_sync;
use poem::{Endpoint, Response};
use poem_openapi::{LicenseObject, OpenApi, OpenApiService, ServerObject};
use serde_json::{Map, Value, json};
use yunling_domain::error_code;

pub(super) use self::errors::page as errors_page;
pub(super) use self::summaries::operation_summary;
pub(super) use self::viewer::{
    copy_script as docs_script, document as viewer_document, page as viewer_page,
    script as viewer_script, style as docs_style,
};
use super::admin::resources;

/// Named examples by operation: `request`, and `responses` by HTTP status. Tests run them.
const EXAMPLES: &str = include_str!("examples.json");
/// The callbacks that we send. OpenAPI 3.0 can only hold them in `x-webhooks`.
const WEBHOOKS: &str = include_str!("webhooks.json");

/// Operations that respond with server-sent events, and the schema of their data. Their errors use
/// an envelope with the same status, and poem-openapi describes only one response per status.
const STREAMS: [(&str, &str); 1] = [("followConversation", "ConversationTimelineEntry")];

const ABOUT: &str = "A multi-tenant API for voice notifications and click-to-call.

**APIs.** The published API is under `/Accounts`. Its paths, field names, value types and codes never \
change. It returns HTTP 200 and reports the result in `statusCode`: `0` to `-6` for voice requests, and \
`00000` or a five-digit error code for click-to-call. Yunling's extensions to it are marked *Addition*. \
The admin API is under `/api/v1` and returns errors as RFC 9457 `application/problem+json`.

**Guides** with example commands: [中文](/docs/guides/zh/first-notice), \
[English](/docs/guides/en/first-notice).

**Authentication.** Both APIs accept Basic authentication with `AccountSid:AccountToken`, and an API key \
can replace the token. The admin API also accepts an API key or a user's access token as a bearer token. \
The `Yunling-Account` header selects the account that an operator acts in. Owners, account tokens and \
keys with `accounts:manage` use it to select a sub-account. Web pages place calls with browser tokens, \
which your backend creates.

**Errors.** Every error has a five-digit `errorCode`. The codes are listed at \
[/docs/errors](/docs/errors) and under `x-error-codes` in the OpenAPI document.

**Callbacks** are listed under Webhooks, or `x-webhooks` in the OpenAPI document. They are signed \
according to Standard Webhooks and delivered at least once. Any 2xx response acknowledges a callback.

The OpenAPI document for generating clients is at [/openapi.json](/openapi.json).";

/// The sections of the reference, starting with those that a new user needs.
const TAG_ORDER: [&str; 25] = [
    "Voice notices",
    "Voice captchas",
    "Click to call",
    "Calls",
    "Batches",
    "Campaigns",
    "Call records",
    "Callback deliveries",
    "Media library",
    "Recordings",
    "Sign-in",
    "Users",
    "Applications",
    "Numbers",
    "Contact centre",
    "API keys",
    "Browser tokens",
    "Secrets",
    "Audit",
    "Billing",
    "Accounts",
    "Configuration",
    "Trunks",
    "System",
    "Jobs",
];

/// Adds the introduction, licence and server.
pub(super) fn with_metadata<T: OpenApi>(service: OpenApiService<T, ()>) -> OpenApiService<T, ()> {
    service
        .description(ABOUT)
        .license(
            LicenseObject::new("Apache-2.0").url("https://www.apache.org/licenses/LICENSE-2.0"),
        )
        .server(ServerObject::new("/").description("This server"))
}

/// The OpenAPI document.
pub(crate) fn spec() -> Value {
    let mut document = parse_json(&super::service().spec());
    sort_tags(&mut document);
    strip_charsets(&mut document);
    add_streams(&mut document);
    resources::put_schemas(&mut document);
    operations_mut(&mut document).for_each(parameters::complete);
    parameters::complete_schemas(&mut document);
    add_examples(&mut document, &examples());
    document["x-webhooks"] = parse_json(WEBHOOKS);
    for section in ["paths", "x-webhooks"] {
        // An empty list marks an operation as public. Linters report a missing one as an error.
        for operation in operations_in(&mut document[section]).filter_map(Value::as_object_mut) {
            operation.entry("security").or_insert_with(|| json!([]));
        }
    }
    generators::simplify(&mut document);
    document["x-error-codes"] = error_code::as_json();
    document
}

/// Returns all examples. Those of resource collections are generated, and the rest are read from a
/// file.
fn examples() -> Value {
    let mut examples = parse_json(EXAMPLES);
    if let Some(examples) = examples.as_object_mut() {
        examples.extend(resources::examples());
    }
    examples
}

fn parse_json(json: &str) -> Value {
    serde_json::from_str(json)
        .expect("the OpenAPI document is built from embedded sources that a test parses")
}

/// poem-openapi sorts tags by name.
fn sort_tags(document: &mut Value) {
    if let Some(tags) = document["tags"].as_array_mut() {
        tags.sort_by_key(|tag| TAG_ORDER.iter().position(|name| tag["name"] == *name));
    }
}

/// Removes `; charset=utf-8`. JSON has no such parameter, and SDK generators mishandle it.
fn strip_charsets(document: &mut Value) {
    for operation in operations_mut(document) {
        for response in operation["responses"].as_object_mut().into_iter().flat_map(Map::values_mut)
        {
            let Some(content) = response.get_mut("content").and_then(Value::as_object_mut) else {
                continue;
            };
            *content = std::mem::take(content)
                .into_iter()
                .map(|(name, media_type)| {
                    (name.trim_end_matches("; charset=utf-8").to_owned(), media_type)
                })
                .collect();
        }
    }
}

fn add_streams(document: &mut Value) {
    for operation in operations_mut(document) {
        let id = operation["operationId"].as_str();
        let Some((_, data)) = STREAMS.iter().find(|(stream, _)| id == Some(stream)) else {
            continue;
        };
        let items = json!({ "$ref": format!("#/components/schemas/{data}") });
        operation["responses"]["200"]["content"]["text/event-stream"] =
            json!({ "schema": { "type": "array", "format": "event-stream", "items": items } });
    }
}

/// Adds each operation's examples next to their schemas.
fn add_examples(document: &mut Value, examples: &Value) {
    for operation in operations_mut(document) {
        let Some(operation_examples) =
            operation["operationId"].as_str().and_then(|id| examples.get(id))
        else {
            continue;
        };
        if let Some(request) = operation_examples.get("request") {
            set_examples(&mut operation["requestBody"]["content"], request);
        }
        for (status, named_examples) in
            operation_examples["responses"].as_object().into_iter().flatten()
        {
            set_examples(&mut operation["responses"][status]["content"], named_examples);
        }
    }
}

/// With several media types, the examples go to the event stream, or otherwise to the JSON.
fn set_examples(content: &mut Value, examples: &Value) {
    let preferred_type = ["text/event-stream", "application/json"]
        .into_iter()
        .find(|name| content.get(name).is_some());
    for (name, media_type) in content.as_object_mut().into_iter().flatten() {
        if preferred_type.is_none_or(|preferred_type| name == preferred_type) {
            media_type["examples"] = examples.clone();
        }
    }
}

fn operations_mut(document: &mut Value) -> impl Iterator<Item = &mut Value> {
    operations_in(&mut document["paths"])
}

/// The operations of `paths` or `x-webhooks`.
fn operations_in(section: &mut Value) -> impl Iterator<Item = &mut Value> {
    section
        .as_object_mut()
        .into_iter()
        .flat_map(Map::values_mut)
        .filter_map(Value::as_object_mut)
        .flat_map(Map::values_mut)
}

/// `GET /openapi.json`
pub(super) fn document() -> impl Endpoint<Output = Response> {
    static TEXT: LazyLock<String> = LazyLock::new(|| spec().to_string());
    make_sync(|_| {
        Response::builder().content_type("application/json; charset=utf-8").body(TEXT.as_str())
    })
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::collections::BTreeSet;

    use chrono_tz::Asia::Shanghai;
    use yunling_domain::Micros;
    use yunling_domain::callback::{ResultCallbackInput, ResultKind, result_callback};
    use yunling_domain::campaign::{FinishedCallback, FinishedCallbackInput};

    use super::*;

    /// Operations that need no credential.
    const PUBLIC_OPERATIONS: [&str; 7] = [
        "signIn",
        "lookAtLink",
        "acceptLink",
        "requestPasswordReset",
        "getSignInOptions",
        "startOidc",
        "finishOidc",
    ];

    #[test]
    fn committed_openapi_matches_the_code() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../openapi/openapi.json");
        let committed: Value =
            serde_json::from_str(&std::fs::read_to_string(file).unwrap()).unwrap();
        assert!(
            committed == spec(),
            "openapi/openapi.json has drifted: run `cargo xtask openapi` if the change is intended"
        );
    }

    #[test]
    fn committed_error_codes_match_the_code() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../openapi/error-codes.json");
        let committed: Value =
            serde_json::from_str(&std::fs::read_to_string(file).unwrap()).unwrap();
        assert!(
            committed == error_code::as_json(),
            "openapi/error-codes.json has drifted: run `cargo xtask openapi`"
        );
    }

    #[test]
    fn every_operation_is_fully_described() {
        let mut document = spec();
        let tags: Vec<&str> = document["tags"]
            .as_array()
            .unwrap()
            .iter()
            .map(|tag| tag["name"].as_str().unwrap())
            .collect();
        assert_eq!(tags, TAG_ORDER);
        let ids_with_examples: BTreeSet<String> =
            examples().as_object().unwrap().keys().cloned().collect();
        let mut operation_ids = BTreeSet::new();
        for operation in operations_mut(&mut document) {
            let id = operation["operationId"].as_str().unwrap().to_owned();
            assert!(
                operation["summary"].is_string() && operation["description"].is_string(),
                "{id}"
            );
            assert_eq!(operation["tags"].as_array().unwrap().len(), 1, "{id}");
            let is_public = operation["security"].as_array().unwrap().is_empty();
            assert_eq!(is_public, PUBLIC_OPERATIONS.contains(&id.as_str()), "{id}");
            for parameter in operation["parameters"].as_array().into_iter().flatten() {
                assert!(parameter["description"].is_string(), "{id} {}", parameter["name"]);
            }
            for (status, response) in operation["responses"].as_object().unwrap() {
                let is_empty = response["content"].as_object().is_none_or(Map::is_empty);
                let is_exempt =
                    (is_empty && status != "200") || status == "default" || status.starts_with('4');
                let mut media_types =
                    response["content"].as_object().into_iter().flat_map(Map::values);
                assert!(
                    is_exempt || media_types.any(|kind| kind["examples"].is_object()),
                    "{id} {status} has no example"
                );
            }
            operation_ids.insert(id);
        }
        assert_eq!(
            operation_ids, ids_with_examples,
            "examples.json lists exactly the existing operations"
        );
    }

    #[test]
    fn campaign_finished_schema_matches_the_sent_fields() {
        let input = FinishedCallbackInput {
            id: "RQ",
            run_of: Some("RQ"),
            name: "n",
            application: "1",
            state: "finished",
            started_at: Some(Micros(0)),
            finished_at: Micros(0),
            total: 1,
            results: [0; 9],
            calls: 1,
            talk_s: 1,
            userdata: None,
        };
        let callback = FinishedCallback::new(&input).to_value();
        let names =
            |value: &Value| value.as_object().unwrap().keys().cloned().collect::<BTreeSet<_>>();
        let content = &parse_json(WEBHOOKS)["campaignFinished"]["post"]["requestBody"]["content"]["application/json"];
        let properties = &content["schema"]["properties"];
        assert_eq!(names(properties), names(&callback));
        assert_eq!(names(&properties["counts"]["properties"]), names(&callback["counts"]));
        let example = &content["examples"]["one"]["value"];
        assert!(names(example).is_subset(&names(&callback)));
        let sum: u64 =
            example["counts"].as_object().unwrap().values().filter_map(Value::as_u64).sum();
        assert_eq!(example["total"], sum, "the example's counts add up to its total");
    }

    #[test]
    fn result_callback_schema_matches_the_sent_fields() {
        let input = ResultCallbackInput {
            kind: ResultKind::Notice,
            request_id: "RQ",
            call_id: None,
            app_id: "1",
            to: "13800100001",
            started_at: Micros(0),
            ring_at: None,
            answered_at: None,
            ended_at: Micros(0),
            reason: Some(2),
            announcement: Some(yunling_domain::announcement::AnnouncementClass::SwitchedOff),
            userdata: None,
            input_key: None,
            zone: Shanghai,
            answerime: true,
        };
        let names =
            |value: &Value| value.as_object().unwrap().keys().cloned().collect::<BTreeSet<_>>();
        let content = &parse_json(WEBHOOKS)["noticeResult"]["post"]["requestBody"]["content"]["application/json"];
        assert_eq!(names(&content["schema"]["properties"]), names(&result_callback(&input)));
        for example in content["examples"].as_object().unwrap().values() {
            let optional_fields = names(&json!({ "answerime": "", "announcement": "" }));
            let example_fields: BTreeSet<_> =
                names(&example["value"]).union(&optional_fields).cloned().collect();
            assert_eq!(example_fields, names(&result_callback(&input)));
        }
        let captcha = ResultCallbackInput { kind: ResultKind::Captcha, ..input };
        let content = &parse_json(WEBHOOKS)["captchaResult"]["post"]["requestBody"]["content"]["application/json"];
        assert_eq!(names(&content["schema"]["properties"]), names(&result_callback(&captcha)));
    }
}
