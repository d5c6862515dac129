//! Converts an exchange to a row, extracting the response's codes and redacting the bodies.

use yunling_domain::requests::redact::{BodyKind, redact};
use yunling_store::requests::api_requests::ApiRequest;

use super::Exchange;
use super::identify::ApiClient;

/// Bodies are not logged for paths with these prefixes, because they carry secrets.
const SECRET_PATH_PREFIXES: [&str; 5] =
    ["/api/v1/sessions", "/api/v1/me", "/api/v1/invitations", "/api/v1/api-keys", "/api/v1/oidc"];
/// Bodies are not logged for paths that contain these segments.
const SECRET_PATH_SEGMENTS: [&str; 4] =
    ["/browser-tokens", "/dial-links", "/password-reset", "/rotate"];
/// Includes the query.
const MAX_PATH_BYTES: usize = 1_000;

/// Whether the API accepted the request, judged by the HTTP status and the body's `statusCode`.
pub(super) fn is_success(exchange: &Exchange) -> bool {
    let code = string_field(&exchange.response_body, "statusCode");
    exchange.status < 400 && code.is_none_or(|code| code.bytes().all(|digit| digit == b'0'))
}

pub(super) fn to_row(exchange: Exchange, client: ApiClient, max_body_bytes: usize) -> ApiRequest {
    let is_success = is_success(&exchange);
    let response = &exchange.response_body;
    let response_field = |name| string_field(response, name);
    let code =
        response_field("statusCode").or_else(|| response_field("code").filter(|_| !is_success));
    let error_code = response_field("errorCode").filter(|code| !is_success && !code.is_empty());
    let has_secrets = SECRET_PATH_PREFIXES.iter().any(|start| exchange.path.starts_with(start))
        || SECRET_PATH_SEGMENTS.iter().any(|segment| exchange.path.contains(segment));
    // A successful GET can be repeated, so its response is not logged.
    let logs_response = !is_success || exchange.method != "GET";
    let body = |bytes: &[u8], source| {
        let text = String::from_utf8_lossy(bytes);
        let text = text.trim_start_matches('\u{feff}').trim();
        // Secrets cannot be located in a body that is not JSON, such as a mislabelled form or YAML.
        if has_secrets || !text.starts_with(['{', '[']) {
            return None;
        }
        let redacted = redact(text, source);
        let end = redacted.floor_char_boundary(max_body_bytes);
        Some(redacted[..end].to_owned()).filter(|text| !text.is_empty())
    };
    let is_successful_write = is_success && exchange.method != "GET";
    let mut path = exchange.path;
    path.truncate(path.floor_char_boundary(MAX_PATH_BYTES));
    ApiRequest {
        id: exchange.id,
        account: client.account,
        at: exchange.at,
        method: exchange.method,
        status: exchange.status,
        error_code: error_code.map(str::to_owned),
        latency_ms: exchange.latency_ms,
        credential: client.credential,
        address: exchange.address,
        request_id: response_field("requestid")
            .or_else(|| response_field("conversationSid"))
            .filter(|id| !id.is_empty() && is_successful_write)
            .map(str::to_owned),
        request_body: body(&exchange.request_body, BodyKind::Request),
        response_body: body(response, BodyKind::Response).filter(|_| logs_response),
        code: code.map(str::to_owned),
        path,
    }
}

/// Finds a string field in the start of one of our responses, whose names and codes contain no
/// escapes.
fn string_field<'a>(json: &'a [u8], name: &str) -> Option<&'a str> {
    let text = std::str::from_utf8(json)
        .or_else(|error| std::str::from_utf8(&json[..error.valid_up_to()]));
    let text = text.ok()?;
    let quoted = format!("\"{name}\"");
    let value = text[text.find(&quoted)? + quoted.len()..].trim_start().strip_prefix(':')?;
    let value = value.trim_start().strip_prefix('"')?;
    value.split_once('"').map(|(value, _)| value)
}
