//! From an exchange to a row: what the answer says, and bodies without secrets.

use super::Exchange;
use super::who::Caller;
use yunling_domain::redact::{Said, redact};
use yunling_store::api_requests::ApiRequest;

/// Beginnings of paths whose bodies are all about secrets.
const PRIVATE: [&str; 5] =
    ["/api/v1/sessions", "/api/v1/me", "/api/v1/invitations", "/api/v1/api-keys", "/api/v1/oidc"];
/// The same for a part anywhere.
const PRIVATE_PARTS: [&str; 3] = ["/browser-tokens", "/password-reset", "/rotate"];
/// The longest path that is kept, with its query.
const LONGEST_PATH: usize = 1_000;

/// Whether the surface took the request.
pub(super) fn is_success(exchange: &Exchange) -> bool {
    let code = field(&exchange.response_body, "statusCode");
    exchange.status < 400 && code.is_none_or(|code| code.bytes().all(|digit| digit == b'0'))
}

pub(super) fn row(exchange: Exchange, caller: Caller, body_bytes: usize) -> ApiRequest {
    let is_success = is_success(&exchange);
    let answer = &exchange.response_body;
    let named = |name| field(answer, name);
    let code = named("statusCode").or_else(|| named("code").filter(|_| !is_success));
    let error_code = named("errorCode").filter(|code| !is_success && !code.is_empty());
    let is_private = PRIVATE.iter().any(|start| exchange.path.starts_with(start))
        || PRIVATE_PARTS.iter().any(|part| exchange.path.contains(part));
    // What was read is there to be read again.
    let shows_answer = !is_success || exchange.method != "GET";
    let body = |bytes: &[u8], said| {
        let text = String::from_utf8_lossy(bytes);
        let text = text.trim_start_matches('\u{feff}').trim();
        // Of what is no JSON, such as a form or YAML under a wrong name, nobody knows what is secret.
        if is_private || !text.starts_with(['{', '[']) {
            return None;
        }
        let clean = redact(text, said);
        let end = clean.floor_char_boundary(body_bytes);
        Some(clean[..end].to_owned()).filter(|text| !text.is_empty())
    };
    let is_creation = is_success && exchange.method != "GET";
    let mut path = exchange.path;
    path.truncate(path.floor_char_boundary(LONGEST_PATH));
    ApiRequest {
        id: exchange.id,
        account: caller.account,
        at: exchange.at,
        method: exchange.method,
        status: exchange.status,
        error_code: error_code.map(str::to_owned),
        latency_ms: exchange.latency_ms,
        credential: caller.credential,
        address: exchange.address,
        request_id: named("requestid")
            .or_else(|| named("conversationSid"))
            .filter(|id| !id.is_empty() && is_creation)
            .map(str::to_owned),
        request_body: body(&exchange.request_body, Said::ByCaller),
        response_body: body(answer, Said::ByUs).filter(|_| shows_answer),
        code: code.map(str::to_owned),
        path,
    }
}

/// The text of a field near the beginning of an answer of ours, whose names and codes have no escapes.
fn field<'a>(json: &'a [u8], name: &str) -> Option<&'a str> {
    let text = std::str::from_utf8(json)
        .or_else(|error| std::str::from_utf8(&json[..error.valid_up_to()]));
    let text = text.ok()?;
    let quoted = format!("\"{name}\"");
    let value = text[text.find(&quoted)? + quoted.len()..].trim_start().strip_prefix(':')?;
    let value = value.trim_start().strip_prefix('"')?;
    value.split_once('"').map(|(value, _)| value)
}
