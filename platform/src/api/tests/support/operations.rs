//! Lists the operations of the OpenAPI document and sends their example requests.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};

use super::world::World;
use crate::api::spec;

/// The body of operations that take a list.
const CSV: &[u8] = b"number,amount,due\n13800100001,12.50,2026-12-01\n";

pub(crate) struct Operation {
    pub(crate) id: String,
    pub(crate) method: Method,
    pub(crate) path: String,
    pub(crate) body: Value,
    security: Value,
    takes_audio: bool,
    takes_csv: bool,
}

impl Operation {
    pub(crate) fn is_accounts_api(&self) -> bool {
        self.path.starts_with("/Accounts/")
    }

    pub(crate) fn is_operator_only(&self) -> bool {
        self.security.to_string().contains("operatorToken")
    }

    /// Whether the operation concerns the signed-in user, and so accepts no other credential.
    pub(crate) fn is_user_only(&self) -> bool {
        self.security == json!([{ "session": [] }])
    }

    /// Whether the operation starts or refreshes a session. The `sign_in` tests cover these.
    pub(crate) fn is_sign_in_step(&self) -> bool {
        self.security == json!([]) || self.security == json!([{ "refreshCookie": [] }])
    }

    /// Returns the path with its parameters filled in.
    pub(crate) fn path(&self, values: &[(&str, &str)]) -> String {
        let path = values.iter().fold(self.path.clone(), |path, (name, value)| {
            path.replace(&format!("{{{name}}}"), value)
        });
        assert!(!path.contains('{'), "{path}: the test has no value for a parameter");
        path
    }
}

pub(crate) fn all() -> Vec<Operation> {
    let document = spec();
    let mut operations = Vec::new();
    for (path, methods) in document["paths"].as_object().unwrap() {
        for (method, operation) in methods.as_object().unwrap() {
            let content = &operation["requestBody"]["content"]["application/json"];
            let example =
                content["examples"].as_object().and_then(|examples| examples.values().next());
            operations.push(Operation {
                id: operation["operationId"].as_str().unwrap().to_owned(),
                method: method.to_uppercase().parse().unwrap(),
                path: path.clone(),
                security: operation["security"].clone(),
                takes_audio: operation["requestBody"]["content"]["audio/*"].is_object(),
                takes_csv: operation["requestBody"]["content"]["text/csv"].is_object(),
                body: example.map_or(Value::Null, |example| example["value"].clone()),
            });
        }
    }
    operations
}

/// Sends the example request and classifies the response, in the same way for both APIs:
/// `success`, `unauthenticated` (invalid credential), `forbidden` (missing scope) or `not found`.
pub(crate) async fn outcome(
    world: &World,
    operation: &Operation,
    path: &str,
    authorization: &str,
) -> String {
    let header = [("authorization", authorization.as_bytes())];
    outcome_with(world, operation, path, if authorization.is_empty() { &[] } else { &header }).await
}

/// Like `outcome`, with arbitrary headers.
pub(crate) async fn outcome_with(
    world: &World,
    operation: &Operation,
    path: &str,
    headers: &[(&str, &[u8])],
) -> String {
    let mut headers = headers.to_vec();
    let needs_list = operation.takes_csv && operation.id.ends_with("ListedCallers");
    let path = &format!("{path}{}", if needs_list { "?list=blocked" } else { "" });
    let body = if operation.takes_audio {
        std::fs::read(world.folder.path().join("prompt.wav")).unwrap()
    } else if operation.takes_csv {
        CSV.to_vec()
    } else if operation.method == Method::PUT {
        // Without `If-Match`, a PUT creates a missing resource.
        headers.push(("if-match", b"*"));
        operation.body.to_string().into_bytes()
    } else if operation.body.is_null() {
        Vec::new()
    } else {
        operation.body.to_string().into_bytes()
    };
    let response = world.send(operation.method.clone(), path, &headers, body).await;
    if operation.is_accounts_api() {
        assert_eq!(response.status, StatusCode::OK, "{} {}", operation.id, response.text);
        // An event stream has no envelope.
        let is_event_stream = response.header("content-type") == Some("text/event-stream");
        match response.body["statusCode"].as_str().unwrap_or(if is_event_stream {
            "0"
        } else {
            "none"
        }) {
            "0" | "00000" => "success".to_owned(),
            "10004" => "forbidden".to_owned(),
            "11005" | "12004" => "not found".to_owned(),
            code if code.len() == 5 && code.starts_with("10") => "unauthenticated".to_owned(),
            "-1" => match response.body["errorCode"].as_str().unwrap() {
                "10004" => "forbidden".to_owned(),
                _ => "unauthenticated".to_owned(),
            },
            _ => response.body["statusmsg"].as_str().unwrap_or(&response.text).to_owned(),
        }
    } else {
        match response.status {
            status if status.is_success() => "success".to_owned(),
            StatusCode::UNAUTHORIZED => "unauthenticated".to_owned(),
            StatusCode::FORBIDDEN if response.body["code"] == "account_suspended" => {
                "unauthenticated".to_owned()
            }
            StatusCode::FORBIDDEN => "forbidden".to_owned(),
            StatusCode::NOT_FOUND => "not found".to_owned(),
            status => format!("{status} {}", response.text),
        }
    }
}
