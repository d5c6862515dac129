//! Parses click-to-call request fields from JSON or a form.

use serde_json::{Map, Value};
use yunling_domain::error_code::{BAD_PARAMETER, MALFORMED_JSON};

use crate::AppError;
use crate::requests::fields::{FieldText, bad_field, json_fields, missing_field};

/// The request's `action` field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// `click2call`
    Click2Call,
    /// `cancelCall`
    CancelCall,
    /// `addCall`
    AddCall,
}

impl Action {
    const ALL: [Self; 3] = [Self::Click2Call, Self::CancelCall, Self::AddCall];

    /// Returns the name used in the API specification.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Click2Call => "click2call",
            Self::CancelCall => "cancelCall",
            Self::AddCall => "addCall",
        }
    }
}

/// The raw fields of click2call and addCall. Fields that an action does not have stay absent.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ClickToCallRequest {
    action: FieldText,
    /// `caller`
    pub caller: FieldText,
    /// `callee`
    pub callee: FieldText,
    /// `callerCli`
    pub caller_cli: FieldText,
    /// `callerCliPool`, an extension to the published interface.
    pub caller_cli_pool: FieldText,
    /// `calleeCli`
    pub callee_cli: FieldText,
    /// `calleeCliPool`, an extension to the published interface.
    pub callee_cli_pool: FieldText,
    /// `greetVoice`
    pub greet_voice: FieldText,
    /// `ringbackMode`, or `ringback_mode` as the specification's remarks spell it.
    pub ringback_mode: FieldText,
    /// `ringbackVoice`
    pub ringback_voice: FieldText,
    /// `failVoice`
    pub fail_voice: FieldText,
    /// `calleeVoice`
    pub callee_voice: FieldText,
    /// `callerVoice`
    pub caller_voice: FieldText,
    /// `userData`
    pub user_data: FieldText,
    /// `statusUrl`
    pub status_url: FieldText,
    /// `cdrUrl`
    pub cdr_url: FieldText,
    /// `record`
    pub record: FieldText,
    /// `maxDuration`
    pub max_duration: FieldText,
    /// `lastMinVoice`
    pub last_min_voice: FieldText,
    /// `timeout` (addCall only).
    pub timeout: FieldText,
    /// `maskedCallee`, an extension to the published interface.
    pub masked_callee: FieldText,
}

impl ClickToCallRequest {
    /// Parses a form, or JSON regardless of the Content-Type.
    ///
    /// # Errors
    /// `MALFORMED_JSON` if the body is neither, or is not UTF-8.
    pub fn from_body(content_type: Option<&str>, body: &[u8]) -> Result<Self, AppError> {
        let first = body.iter().find(|byte| !byte.is_ascii_whitespace());
        let is_form =
            content_type.is_some_and(is_form) && !matches!(first, Some(b'{' | b'[' | 0xEF));
        let fields = if is_form { form_fields(body)? } else { json_fields(body)? };
        Ok(Self::from_fields(&fields))
    }

    pub(crate) fn from_fields(fields: &Map<String, Value>) -> Self {
        let field = |name: &str| FieldText::from_json(fields.get(name));
        let ringback_mode = match field("ringbackMode") {
            FieldText::Absent => field("ringback_mode"),
            given => given,
        };
        Self {
            action: field("action"),
            caller: field("caller"),
            callee: field("callee"),
            caller_cli: field("callerCli"),
            caller_cli_pool: field("callerCliPool"),
            callee_cli: field("calleeCli"),
            callee_cli_pool: field("calleeCliPool"),
            greet_voice: field("greetVoice"),
            ringback_mode,
            ringback_voice: field("ringbackVoice"),
            fail_voice: field("failVoice"),
            callee_voice: field("calleeVoice"),
            caller_voice: field("callerVoice"),
            user_data: field("userData"),
            status_url: field("statusUrl"),
            cdr_url: field("cdrUrl"),
            record: field("record"),
            max_duration: field("maxDuration"),
            last_min_voice: field("lastMinVoice"),
            timeout: field("timeout"),
            masked_callee: field("maskedCallee"),
        }
    }

    /// Returns the action, matched case-insensitively (docs/spec/RESOLUTIONS.md, action) against
    /// those that the path allows.
    ///
    /// # Errors
    /// `MISSING_PARAMETER` or `BAD_PARAMETER` for `action`.
    pub fn action(&self, allowed: &[Action]) -> Result<Action, AppError> {
        let expected = || {
            let names: Vec<_> = allowed.iter().map(|action| action.as_str()).collect();
            bad_field("action", format!("expected {} here", names.join(" or ")))
        };
        match &self.action {
            FieldText::Absent => Err(missing_field("action")),
            FieldText::NotText => Err(expected()),
            FieldText::Text(text) => Action::ALL
                .into_iter()
                .find(|action| action.as_str().eq_ignore_ascii_case(text.trim()))
                .filter(|action| allowed.contains(action))
                .ok_or_else(expected),
        }
    }
}

fn is_form(content_type: &str) -> bool {
    let media_type = content_type.split(';').next().unwrap_or_default().trim();
    media_type.eq_ignore_ascii_case("application/x-www-form-urlencoded")
}

/// If a field is repeated, the first value wins.
fn form_fields(body: &[u8]) -> Result<Map<String, Value>, AppError> {
    let mut fields = Map::new();
    for (name, value) in url::form_urlencoded::parse(body) {
        // The decoder replaces invalid UTF-8 with U+FFFD.
        if value.contains('\u{FFFD}') || name.contains('\u{FFFD}') {
            return Err(AppError::new(MALFORMED_JSON).with_detail("the form is not UTF-8"));
        }
        if value.contains('\0') || name.contains('\0') {
            let detail = "form values must not contain %00";
            return Err(AppError::new(BAD_PARAMETER).with_detail(detail));
        }
        fields.entry(name.into_owned()).or_insert_with(|| Value::String(value.trim().to_owned()));
    }
    Ok(fields)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    const FORM: Option<&str> = Some("application/x-www-form-urlencoded; charset=utf-8");

    #[test]
    fn json_and_forms_parse_the_same() {
        let json = br#" {"action":"CLICK2CALL","caller":13800100001,"callee":"010-80001001",
                         "ringback_mode":1,"record":true,"userData":""}"#;
        let form = b"action=click2Call&caller=13800100001&callee=010-80001001&ringbackMode=1&record=true&userData=&caller=1";
        for (kind, body) in
            [(None, &json[..]), (Some("text/plain"), json), (FORM, json), (FORM, form)]
        {
            let request = ClickToCallRequest::from_body(kind, body).unwrap();
            assert_eq!(request.action(&[Action::Click2Call]), Ok(Action::Click2Call));
            assert_eq!(request.caller, FieldText::Text("13800100001".into()), "{kind:?}");
            assert_eq!(request.callee, FieldText::Text("010-80001001".into()));
            assert_eq!(request.ringback_mode, FieldText::Text("1".into()));
            assert_eq!(request.record, FieldText::Text("true".into()));
            assert_eq!(request.user_data, FieldText::Absent);
        }
        let spaced = ClickToCallRequest::from_body(FORM, b"callee=%2B86+138+0010+0001").unwrap();
        assert_eq!(spaced.callee, FieldText::Text("+86 138 0010 0001".into()));
    }

    #[test]
    fn rejects_a_body_that_is_neither_json_nor_a_form() {
        for (kind, body, expected) in [
            (None, &b"action=click2call"[..], "line 1"),
            (FORM, b"[]", "JSON object"),
            (FORM, b"a=%ff", "UTF-8"),
            (None, b"", "EOF"),
        ] {
            let error = ClickToCallRequest::from_body(kind, body).unwrap_err();
            assert_eq!(error.code, MALFORMED_JSON, "{body:?}");
            assert!(error.detail.contains(expected), "{body:?}: {error}");
        }
        let error = ClickToCallRequest::from_body(FORM, b"a=%00").unwrap_err();
        assert_eq!(error.code, BAD_PARAMETER);
    }

    #[test]
    fn action_must_be_allowed_on_the_path() {
        let request_with = |action: &str| {
            let body = format!("{{\"action\":{action}}}");
            ClickToCallRequest::from_body(None, body.as_bytes()).unwrap()
        };
        let allowed = [Action::CancelCall, Action::AddCall];
        assert_eq!(request_with("\"cancelcall\"").action(&allowed), Ok(Action::CancelCall));
        assert_eq!(request_with("\" addCall \"").action(&allowed), Ok(Action::AddCall));
        for action in ["\"click2call\"", "\"hangup\"", "{}", "1"] {
            let error = request_with(action).action(&allowed).unwrap_err();
            assert_eq!(error.field.as_deref(), Some("action"), "{action}");
            assert!(error.detail.contains("cancelCall or addCall"), "{error}");
        }
        assert_eq!(
            request_with("null").action(&allowed).unwrap_err().code.name,
            "missing_parameter"
        );
    }
}
