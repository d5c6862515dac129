//! The `/Accounts` API's response envelope (docs/spec/RESOLUTIONS.md, voice surface).

use poem::IntoResponse;
use poem_openapi::Object;
use yunling_app::{App, AppError};
use yunling_domain::IdKind;
use yunling_domain::error_code::{MALFORMED_JSON, MISSING_APPLICATION, MISSING_PARAMETER};

use crate::api::response::{FromAppError, PublishedResponse, error_detail};

/// The envelope of every response.
#[derive(Debug, Clone, Default, Object)]
#[oai(skip_serializing_if_is_none)]
pub(super) struct Envelope {
    /// `0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
    /// invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
    #[oai(rename = "statusCode")]
    pub(super) status_code: String,
    /// `succ`, or a short error message.
    pub(super) statusmsg: String,
    /// The request ID.
    #[oai(validator(max_length = 64))]
    pub(super) requestid: Option<String>,
    /// The call ID. Present if a call was accepted.
    #[oai(validator(max_length = 64))]
    pub(super) callid: Option<String>,
    /// Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
    /// /docs/errors.
    #[oai(rename = "errorCode")]
    pub(super) error_code: Option<String>,
    /// Addition: what was wrong, where, and what was expected.
    #[oai(rename = "errorDetail")]
    pub(super) error_detail: Option<String>,
}

impl Envelope {
    pub(super) fn success() -> Self {
        Self { status_code: "0".to_owned(), statusmsg: "succ".to_owned(), ..Self::default() }
    }

    fn failure(error: &AppError) -> Self {
        Self {
            status_code: error.code.status_code.to_string(),
            statusmsg: statusmsg(error),
            error_code: Some(format!("{:05}", error.code.number)),
            error_detail: Some(error_detail(error)),
            ..Self::default()
        }
    }
}

impl FromAppError for Envelope {
    fn from_error(error: &AppError) -> Self {
        Self::failure(error)
    }
}

/// Returns a message in the style of the published samples, `succ` and `missing contents`. As
/// published, `-5` and `-6` share a message; `errorCode` distinguishes them.
fn statusmsg(error: &AppError) -> String {
    let code = error.code;
    match (code.status_code, &error.field) {
        (-1, _) => "authorization failed".to_owned(),
        (-2, _) if code.number == MALFORMED_JSON.number => "invalid json".to_owned(),
        (-3, _) if code.number == MISSING_APPLICATION.number => "missing appid".to_owned(),
        (-3, _) => "invalid appid".to_owned(),
        (-4, Some(field)) if code.number == MISSING_PARAMETER.number => format!("missing {field}"),
        (-4, Some(field)) => format!("invalid {field}"),
        (-5 | -6, _) => "call failed".to_owned(),
        _ => code.name.replace('_', " "),
    }
}

/// Builds the error response to a submission, which gets a request ID even if it fails.
pub(super) fn error_with_request_id<T: From<Envelope>>(
    app: &App,
    error: &AppError,
) -> PublishedResponse<T> {
    let requestid = Some(app.ids().generate(IdKind::Request));
    let envelope = Envelope { requestid, ..Envelope::failure(error) };
    PublishedResponse::with_error_body(envelope.into(), error)
}

/// Builds the response to an error that no operation handled.
pub(in crate::api) fn unhandled_error_response(
    app: &App,
    error: &AppError,
) -> impl IntoResponse + use<> {
    error_with_request_id::<Envelope>(app, error)
}

#[cfg(test)]
mod tests {
    use yunling_domain::error_code::{
        ALL_TRUNKS_DOWN, BAD_NUMBER, BODY_TOO_LARGE, INTERNAL, METHOD_NOT_ALLOWED, QUEUE_FULL,
        UNAUTHORIZED, UNKNOWN_APPLICATION, UNKNOWN_PATH,
    };

    use super::*;

    #[test]
    fn statusmsg_is_in_the_style_of_the_samples() {
        let cases = [
            (
                AppError::field(MISSING_PARAMETER, "contents", "missing contents"),
                "-4",
                "missing contents",
            ),
            (AppError::field(BAD_NUMBER, "to", "expected a mobile"), "-4", "invalid to"),
            (AppError::field(MISSING_APPLICATION, "appid", "missing appid"), "-3", "missing appid"),
            (AppError::field(UNKNOWN_APPLICATION, "appid", "x"), "-3", "invalid appid"),
            (AppError::new(UNAUTHORIZED), "-1", "authorization failed"),
            (AppError::new(MALFORMED_JSON), "-2", "invalid json"),
            (AppError::new(BODY_TOO_LARGE), "-2", "body too large"),
            (AppError::new(METHOD_NOT_ALLOWED), "-4", "method not allowed"),
            (AppError::new(UNKNOWN_PATH), "-4", "unknown path"),
            (AppError::new(QUEUE_FULL), "-5", "call failed"),
            (AppError::new(INTERNAL), "-5", "call failed"),
            (AppError::new(ALL_TRUNKS_DOWN), "-6", "call failed"),
        ];
        for (error, status_code, expected) in cases {
            let envelope = Envelope::failure(&error);
            assert_eq!(
                (envelope.status_code.as_str(), envelope.statusmsg.as_str()),
                (status_code, expected),
                "{error}"
            );
        }
    }
}
