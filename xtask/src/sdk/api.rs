//! What openapi.json says, as an SDK sees it.

use anyhow::{Context, Result};
use serde_json::{Map, Value};
use std::sync::LazyLock;

/// Where schemas stand.
const SCHEMAS: &str = "#/components/schemas/";
/// The client fills in the account of the published surface's paths.
const OWN_ACCOUNT: (&str, &str) = ("/Accounts/", "accountSid");
/// Repeats with this header do nothing twice; the client sets it by itself.
const IDEMPOTENCY_KEY: &str = "Idempotency-Key";
/// For clients that count pages; ours go on by the cursor, and the two exclude each other.
const COUNTED: &[&str] = &["pageNo", "pageSize"];
/// The security scheme of what browsers keep.
const COOKIE: &str = "refreshCookie";

static NONE: LazyLock<Map<String, Value>> = LazyLock::new(Map::new);

/// The whole of it.
pub(super) struct Api<'a> {
    /// Types by name: those of requests and answers, then those of callbacks.
    pub(super) schemas: Vec<(String, &'a Value)>,
    pub(super) operations: Vec<Operation<'a>>,
    pub(super) error_codes: Vec<&'a Value>,
}

/// One operation.
pub(super) struct Operation<'a> {
    pub(super) id: &'a str,
    pub(super) method: String,
    pub(super) path: Vec<Piece<'a>>,
    pub(super) summary: &'a str,
    pub(super) description: &'a str,
    /// Of the query and the headers.
    pub(super) parameters: Vec<Parameter<'a>>,
    pub(super) body: Option<Body<'a>>,
    pub(super) answer: Answer<'a>,
    /// Whether it takes an `Idempotency-Key`.
    pub(super) creates: bool,
    /// Whether it is for those who have no credential yet.
    pub(super) anonymous: bool,
}

/// A piece of a path.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Piece<'a> {
    Text(&'a str),
    /// The client's account.
    Account,
    /// What the caller says.
    Argument(&'a str),
}

/// A parameter that may be left out.
pub(super) struct Parameter<'a> {
    pub(super) name: &'a str,
    pub(super) is_header: bool,
    pub(super) description: &'a str,
    pub(super) schema: &'a Value,
}

/// What is sent.
pub(super) enum Body<'a> {
    Json(&'a Value),
    /// A file of this media type.
    Bytes(&'a str),
}

/// What comes back.
pub(super) enum Answer<'a> {
    Nothing,
    Json(&'a Value),
    /// A page of a list, perhaps the only one: its schema, the field with the items, their schema.
    Page(&'a Value, &'a str, &'a Value),
    /// Whatever it is, as it comes.
    File,
    /// Server-sent events with such data.
    Events(&'a Value),
}

impl<'a> Api<'a> {
    /// Reads the document.
    pub(super) fn read(document: &'a Value) -> Result<Self> {
        let named = members(&document["components"]["schemas"]);
        let callbacks = members(&document["x-webhooks"]);
        let schemas = named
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
                members(methods).iter().filter(|(_, one)| !needs_browser(one))
            {
                let read = Operation::read(path, method, operation, named)
                    .with_context(|| format!("{method} {path}"))?;
                operations.push(read);
            }
        }
        let error_codes = document["x-error-codes"].as_array().into_iter().flatten().collect();
        Ok(Self { schemas, operations, error_codes })
    }
}

impl<'a> Operation<'a> {
    fn read(
        path: &'a str,
        method: &str,
        operation: &'a Value,
        schemas: &'a Map<String, Value>,
    ) -> Result<Self> {
        let given: Vec<&Value> = operation["parameters"].as_array().into_iter().flatten().collect();
        let parameters: Vec<Parameter<'_>> = given
            .iter()
            .filter(|one| one["in"] != "path" && one["name"] != IDEMPOTENCY_KEY)
            .filter(|one| !COUNTED.contains(&text(&one["name"])))
            .map(|one| Parameter {
                name: text(&one["name"]),
                is_header: one["in"] == "header",
                description: text(&one["description"]),
                schema: &one["schema"],
            })
            .collect();
        let answer = Answer::read(operation, &parameters, schemas);
        Ok(Self {
            id: operation["operationId"].as_str().context("it has no operationId")?,
            method: method.to_uppercase(),
            path: pieces(path),
            summary: text(&operation["summary"]),
            description: text(&operation["description"]),
            parameters,
            body: Body::read(&operation["requestBody"]["content"]),
            answer,
            creates: given.iter().any(|one| one["name"] == IDEMPOTENCY_KEY),
            anonymous: operation["security"].as_array().is_none_or(Vec::is_empty),
        })
    }

    /// What the caller says of the path, in its order.
    pub(super) fn arguments(&self) -> impl Iterator<Item = &'a str> {
        self.path.iter().filter_map(|piece| match piece {
            Piece::Argument(name) => Some(*name),
            Piece::Text(_) | Piece::Account => None,
        })
    }
}

impl Parameter<'_> {
    /// Whether a number may be given: the published surface takes its numbers as texts, and `If-Match`
    /// takes an object's `version`.
    pub(super) fn takes_numbers(&self) -> bool {
        let bounded = self.schema["type"] == "string" && !self.schema["maximum"].is_null();
        bounded || self.name == "If-Match"
    }

    /// Whether it is a moment, for which each language has a type of its own.
    pub(super) fn is_time(&self) -> bool {
        self.schema["format"] == "date-time"
    }
}

impl<'a> Body<'a> {
    fn read(content: &'a Value) -> Option<Self> {
        let kinds = members(content);
        match kinds.get("application/json") {
            Some(json) => Some(Self::Json(&json["schema"])),
            None if kinds.contains_key("text/csv") => Some(Self::Bytes("text/csv")),
            None => kinds.keys().next().map(|kind| Self::Bytes(kind)),
        }
    }
}

impl<'a> Answer<'a> {
    fn read(
        operation: &'a Value,
        parameters: &[Parameter<'_>],
        schemas: &'a Map<String, Value>,
    ) -> Self {
        let kinds = members(&operation["responses"])
            .iter()
            .filter(|(status, _)| status.starts_with('2'))
            .map(|(_, answer)| members(&answer["content"]))
            .find(|kinds| !kinds.is_empty());
        let Some(kinds) = kinds else { return Self::Nothing };
        if let Some(events) = kinds.get("text/event-stream") {
            let schema = &events["schema"];
            return Self::Events(if schema["items"].is_null() { schema } else { &schema["items"] });
        }
        // Where the caller chooses the form, it is not always JSON.
        let chosen = kinds.len() > 1 && parameters.iter().any(|one| one.name == "format");
        let Some(json) = kinds.get("application/json").filter(|_| !chosen) else {
            return Self::File;
        };
        let schema = &json["schema"];
        let page = text(&schema["$ref"]).strip_prefix(SCHEMAS).and_then(|name| schemas.get(name));
        let properties = page.map_or(&*NONE, |page| members(&page["properties"]));
        let mut lists = properties.iter().filter(|(_, property)| property["type"] == "array");
        match lists.next() {
            Some((field, list)) if text(&operation["operationId"]).starts_with("list") => {
                Self::Page(schema, field, &list["items"])
            }
            _ => Self::Json(schema),
        }
    }
}

/// Whether only a browser can do it: it is sent on to a page, or shows a cookie.
fn needs_browser(operation: &Value) -> bool {
    let mut ways = operation["security"].as_array().into_iter().flatten();
    ways.any(|way| !way[COOKIE].is_null())
        || !members(&operation["responses"]).keys().any(|status| status.starts_with('2'))
}

/// An object's members; none of what is no object.
pub(super) fn members(value: &Value) -> &Map<String, Value> {
    value.as_object().unwrap_or(&NONE)
}

/// A string; empty where there is none.
pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The schema that a `$ref` names.
pub(super) fn referred(schema: &Value) -> Option<String> {
    Some(type_name(schema["$ref"].as_str()?.strip_prefix(SCHEMAS)?))
}

/// `noticeResult` and `NewConversation_Click2Call` as types.
fn type_name(name: &str) -> String {
    let name = name.replace('_', "");
    name[..1].to_uppercase() + &name[1..]
}

fn pieces(path: &str) -> Vec<Piece<'_>> {
    let mut pieces = Vec::new();
    for part in path.split_inclusive('}') {
        let (before, parameter) = part.split_once('{').unwrap_or((part, ""));
        pieces.push(Piece::Text(before));
        match parameter.trim_end_matches('}') {
            "" => {}
            name if (before, name) == OWN_ACCOUNT => pieces.push(Piece::Account),
            name => pieces.push(Piece::Argument(name)),
        }
    }
    pieces
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_clients_account_is_told_from_others() {
        let cases = [
            (
                "/Accounts/{accountSid}/Calls",
                vec![Piece::Text("/Accounts/"), Piece::Account, Piece::Text("/Calls")],
            ),
            (
                "/api/v1/accounts/{accountSid}",
                vec![Piece::Text("/api/v1/accounts/"), Piece::Argument("accountSid")],
            ),
            ("/api/v1/me", vec![Piece::Text("/api/v1/me")]),
        ];
        for (path, expected) in cases {
            assert_eq!(pieces(path), expected, "{path}");
        }
    }

    #[test]
    fn what_only_browsers_can_do_is_left_out() {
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
