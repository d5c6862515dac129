//! The model of openapi.json that the SDK generators use.

use std::sync::LazyLock;

use anyhow::{Context, Result};
use serde_json::{Map, Value};

const SCHEMA_REF_PREFIX: &str = "#/components/schemas/";
/// The path prefix and parameter in the public API that the client fills with its own account.
const OWN_ACCOUNT: (&str, &str) = ("/Accounts/", "accountSid");
/// The client sets this header automatically, so that a retry has no second effect.
const IDEMPOTENCY_KEY: &str = "Idempotency-Key";
/// Left out: the SDKs page by cursor, which cannot be combined with page numbers.
const PAGE_NUMBER_PARAMETERS: &[&str] = &["pageNo", "pageSize"];
/// The security scheme of the browser's refresh cookie.
const COOKIE_SCHEME: &str = "refreshCookie";

static EMPTY_MAP: LazyLock<Map<String, Value>> = LazyLock::new(Map::new);

pub(super) struct Api<'a> {
    /// Types by name: requests and responses first, then callbacks.
    pub(super) schemas: Vec<(String, &'a Value)>,
    pub(super) operations: Vec<Operation<'a>>,
    pub(super) error_codes: Vec<&'a Value>,
}

pub(super) struct Operation<'a> {
    pub(super) id: &'a str,
    pub(super) method: String,
    pub(super) path: Vec<PathSegment<'a>>,
    pub(super) summary: &'a str,
    pub(super) description: &'a str,
    /// The query and header parameters.
    pub(super) parameters: Vec<Parameter<'a>>,
    pub(super) body: Option<Body<'a>>,
    pub(super) response: ResponseBody<'a>,
    pub(super) takes_idempotency_key: bool,
    /// Whether the operation needs no credential.
    pub(super) anonymous: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum PathSegment<'a> {
    Text(&'a str),
    /// The client's account.
    Account,
    /// A path parameter that the caller supplies.
    Argument(&'a str),
}

/// An optional parameter.
pub(super) struct Parameter<'a> {
    pub(super) name: &'a str,
    pub(super) is_header: bool,
    pub(super) description: &'a str,
    pub(super) schema: &'a Value,
}

/// A request body.
pub(super) enum Body<'a> {
    Json(&'a Value),
    /// A file of this media type.
    Bytes(&'a str),
}

/// The body of a successful response.
pub(super) enum ResponseBody<'a> {
    Empty,
    Json(&'a Value),
    /// A page of a list, possibly the only one: the page's schema, the items field and the item
    /// schema.
    Page(&'a Value, &'a str, &'a Value),
    /// Raw content of any type.
    File,
    /// Server-sent events whose data has this schema.
    Events(&'a Value),
}

impl<'a> Api<'a> {
    pub(super) fn parse(document: &'a Value) -> Result<Self> {
        let named_schemas = members(&document["components"]["schemas"]);
        let callbacks = members(&document["x-webhooks"]);
        let schemas = named_schemas
            .iter()
            .map(|(name, schema)| (type_name(name), schema))
            .chain(callbacks.iter().map(|(name, callback)| {
                let content = &callback["post"]["requestBody"]["content"]["application/json"];
                (type_name(name) + "Callback", &content["schema"])
            }))
            .collect();
        let mut operations = Vec::new();
        for (path, methods) in members(&document["paths"]) {
            for (method, operation) in
                members(methods).iter().filter(|(_, item)| !needs_browser(item))
            {
                let parsed = Operation::parse(path, method, operation, named_schemas)
                    .with_context(|| format!("{method} {path}"))?;
                operations.push(parsed);
            }
        }
        let error_codes = document["x-error-codes"].as_array().into_iter().flatten().collect();
        Ok(Self { schemas, operations, error_codes })
    }
}

impl<'a> Operation<'a> {
    fn parse(
        path: &'a str,
        method: &str,
        operation: &'a Value,
        schemas: &'a Map<String, Value>,
    ) -> Result<Self> {
        let declared_parameters: Vec<&Value> =
            operation["parameters"].as_array().into_iter().flatten().collect();
        let parameters: Vec<Parameter<'_>> = declared_parameters
            .iter()
            .filter(|item| item["in"] != "path" && item["name"] != IDEMPOTENCY_KEY)
            .filter(|item| !PAGE_NUMBER_PARAMETERS.contains(&text(&item["name"])))
            .map(|item| Parameter {
                name: text(&item["name"]),
                is_header: item["in"] == "header",
                description: text(&item["description"]),
                schema: &item["schema"],
            })
            .collect();
        let response = ResponseBody::parse(operation, &parameters, schemas);
        Ok(Self {
            id: operation["operationId"].as_str().context("it has no operationId")?,
            method: method.to_uppercase(),
            path: parse_path(path),
            summary: text(&operation["summary"]),
            description: text(&operation["description"]),
            parameters,
            body: Body::parse(&operation["requestBody"]["content"]),
            response,
            takes_idempotency_key: declared_parameters
                .iter()
                .any(|item| item["name"] == IDEMPOTENCY_KEY),
            anonymous: operation["security"].as_array().is_none_or(Vec::is_empty),
        })
    }

    /// Returns the names of the path parameters that the caller supplies, in order.
    pub(super) fn arguments(&self) -> impl Iterator<Item = &'a str> {
        self.path.iter().filter_map(|segment| match segment {
            PathSegment::Argument(name) => Some(*name),
            PathSegment::Text(_) | PathSegment::Account => None,
        })
    }
}

impl Parameter<'_> {
    /// Returns whether a number is also accepted: the public API takes numbers as strings, and
    /// `If-Match` takes an object's `version`.
    pub(super) fn accepts_numbers(&self) -> bool {
        let bounded = self.schema["type"] == "string" && !self.schema["maximum"].is_null();
        bounded || self.name == "If-Match"
    }

    /// Returns whether this is a timestamp, for which each language has its own type.
    pub(super) fn is_time(&self) -> bool {
        self.schema["format"] == "date-time"
    }
}

impl<'a> Body<'a> {
    fn parse(content: &'a Value) -> Option<Self> {
        let media_types = members(content);
        match media_types.get("application/json") {
            Some(json) => Some(Self::Json(&json["schema"])),
            None if media_types.contains_key("text/csv") => Some(Self::Bytes("text/csv")),
            None => media_types.keys().next().map(|kind| Self::Bytes(kind)),
        }
    }
}

impl<'a> ResponseBody<'a> {
    fn parse(
        operation: &'a Value,
        parameters: &[Parameter<'_>],
        schemas: &'a Map<String, Value>,
    ) -> Self {
        let media_types = members(&operation["responses"])
            .iter()
            .filter(|(status, _)| status.starts_with('2'))
            .map(|(_, response)| members(&response["content"]))
            .find(|media_types| !media_types.is_empty());
        let Some(media_types) = media_types else { return Self::Empty };
        if let Some(events) = media_types.get("text/event-stream") {
            let schema = &events["schema"];
            return Self::Events(if schema["items"].is_null() { schema } else { &schema["items"] });
        }
        // If the caller chooses the format, the response is not always JSON.
        let has_format_choice =
            media_types.len() > 1 && parameters.iter().any(|item| item.name == "format");
        let Some(json) = media_types.get("application/json").filter(|_| !has_format_choice) else {
            return Self::File;
        };
        let schema = &json["schema"];
        let page = text(&schema["$ref"])
            .strip_prefix(SCHEMA_REF_PREFIX)
            .and_then(|name| schemas.get(name));
        let properties = page.map_or(&*EMPTY_MAP, |page| members(&page["properties"]));
        let lists = properties.iter().filter(|(_, property)| property["type"] == "array");
        // A page's rows are objects. It may also list other things, such as column names.
        match lists.min_by_key(|(_, list)| list["items"]["$ref"].is_null()) {
            Some((field, list)) if text(&operation["operationId"]).starts_with("list") => {
                Self::Page(schema, field, &list["items"])
            }
            _ => Self::Json(schema),
        }
    }
}

/// Returns whether only a browser can use the operation, because it redirects or needs a cookie.
fn needs_browser(operation: &Value) -> bool {
    let mut schemes = operation["security"].as_array().into_iter().flatten();
    schemes.any(|scheme| !scheme[COOKIE_SCHEME].is_null())
        || !members(&operation["responses"]).keys().any(|status| status.starts_with('2'))
}

/// Returns an object's members, or an empty map for any other value.
pub(super) fn members(value: &Value) -> &Map<String, Value> {
    value.as_object().unwrap_or(&EMPTY_MAP)
}

/// Returns a string value, or `""` for any other value.
pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Returns the name of the type that a `$ref` points to.
pub(super) fn ref_type_name(schema: &Value) -> Option<String> {
    Some(type_name(schema["$ref"].as_str()?.strip_prefix(SCHEMA_REF_PREFIX)?))
}

/// Converts a schema name such as `noticeResult` or `NewConversation_Click2Call` to a type name.
fn type_name(name: &str) -> String {
    let name = name.replace('_', "");
    name[..1].to_uppercase() + &name[1..]
}

fn parse_path(path: &str) -> Vec<PathSegment<'_>> {
    let mut segments = Vec::new();
    for part in path.split_inclusive('}') {
        let (before, parameter) = part.split_once('{').unwrap_or((part, ""));
        segments.push(PathSegment::Text(before));
        match parameter.trim_end_matches('}') {
            "" => {}
            name if (before, name) == OWN_ACCOUNT => segments.push(PathSegment::Account),
            name => segments.push(PathSegment::Argument(name)),
        }
    }
    segments
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn own_account_segment_is_distinguished_from_arguments() {
        let cases = [
            (
                "/Accounts/{accountSid}/Calls",
                vec![
                    PathSegment::Text("/Accounts/"),
                    PathSegment::Account,
                    PathSegment::Text("/Calls"),
                ],
            ),
            (
                "/api/v1/accounts/{accountSid}",
                vec![PathSegment::Text("/api/v1/accounts/"), PathSegment::Argument("accountSid")],
            ),
            ("/api/v1/me", vec![PathSegment::Text("/api/v1/me")]),
        ];
        for (path, expected) in cases {
            assert_eq!(parse_path(path), expected, "{path}");
        }
    }

    #[test]
    fn browser_only_operations_are_left_out() {
        let cases = [
            (json!({"responses": {"200": {}}}), false),
            (json!({"responses": {"202": {}}, "security": [{"session": []}]}), false),
            (json!({"responses": {"200": {}}, "security": [{"refreshCookie": []}]}), true),
            (json!({"responses": {"303": {}, "400": {}}}), true),
        ];
        for (operation, expected) in cases {
            assert_eq!(needs_browser(&operation), expected, "{operation}");
        }
    }
}
