//! The envelope of click-to-call responses, for success and failure (docs/spec/RESOLUTIONS.md,
//! click-to-call surface, envelope): `statusMsg` with a capital M, and five-digit codes from the
//! error catalogue.

use poem::IntoResponse;
use poem_openapi::Object;
use yunling_app::AppError;
use yunling_domain::error_code::MISSING_PARAMETER;

use crate::api::response::{FromAppError, PublishedResponse, error_detail};

/// The envelope of every response.
#[derive(Debug, Clone, Default, Object)]
#[oai(rename = "ConversationEnvelope", skip_serializing_if_is_none)]
pub(super) struct Envelope {
    /// `00000` for success, otherwise a five-digit error code. See /docs/errors.
    #[oai(rename = "statusCode")]
    pub(super) status_code: String,
    /// `success`, or a short error message.
    #[oai(rename = "statusMsg")]
    pub(super) status_msg: String,
    /// The conversation ID. Present if a call was accepted.
    #[oai(rename = "conversationSid", validator(max_length = 64))]
    pub(super) conversation_sid: Option<String>,
    /// Addition: for `addCall`, the third party's call ID.
    #[oai(rename = "callSid", validator(max_length = 64))]
    pub(super) call_sid: Option<String>,
    /// Addition: what was wrong, where, and what was expected.
    #[oai(rename = "errorDetail")]
    pub(super) error_detail: Option<String>,
}

impl Envelope {
    pub(super) fn success() -> Self {
        Self {
            status_code: "00000".to_owned(),
            status_msg: "success".to_owned(),
            ..Self::default()
        }
    }
}

impl FromAppError for Envelope {
    fn from_error(error: &AppError) -> Self {
        Self {
            status_code: format!("{:05}", error.code.number),
            status_msg: status_msg(error),
            error_detail: Some(error_detail(error)),
            ..Self::default()
        }
    }
}

/// Returns a short message in the style of the voice API's samples.
fn status_msg(error: &AppError) -> String {
    let code = error.code;
    match (code.status_code, &error.field) {
        (-4, Some(field)) if code.number == MISSING_PARAMETER.number => format!("missing {field}"),
        (-4, Some(field)) => format!("invalid {field}"),
        _ => code.name.replace('_', " "),
    }
}

/// Returns the response for an error that no operation handled.
pub(in crate::api) fn fallback_response(error: &AppError) -> impl IntoResponse + use<> {
    PublishedResponse::<Envelope>::from_error(error)
}

#[cfg(test)]
mod tests {
    use yunling_domain::error_code::{
        ACCOUNT_AT_LIMIT, BAD_NUMBER, NOT_BRIDGED, NOT_FOUND, UNAUTHORIZED,
    };

    use super::*;

    #[test]
    fn errors_have_a_five_digit_code_and_a_short_message() {
        let cases = [
            (
                AppError::field(MISSING_PARAMETER, "callee", "missing callee"),
                "12001",
                "missing callee",
            ),
            (AppError::field(BAD_NUMBER, "caller", "expected a mobile"), "12005", "invalid caller"),
            (
                AppError::field(NOT_FOUND, "conversationSid", "x"),
                "11005",
                "invalid conversationSid",
            ),
            (AppError::new(UNAUTHORIZED), "10001", "unauthorized"),
            (AppError::new(ACCOUNT_AT_LIMIT), "21001", "account at limit"),
            (AppError::new(NOT_BRIDGED), "22001", "not bridged"),
        ];
        for (error, status_code, message) in cases {
            let envelope = Envelope::from_error(&error);
            assert_eq!(
                (envelope.status_code.as_str(), envelope.status_msg.as_str()),
                (status_code, message)
            );
        }
    }
}
