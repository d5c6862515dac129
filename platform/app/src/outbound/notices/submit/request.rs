//! The fields of a voice notification (VoiceNotices) request.

use serde_json::{Map, Value};

use crate::AppError;
use crate::requests::fields::{FieldText, json_fields};

/// The fields of VoiceNotices and BatchVoiceNotices, named as in the public API.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct NoticeRequest {
    pub appid: FieldText,
    pub to: FieldText,
    /// `extension`, an addition to the published interface, for single notices only.
    pub extension: FieldText,
    pub from: FieldText,
    /// `fromPool`, an extension to the published interface: a caller-ID pool, instead of `from`.
    pub from_pool: FieldText,
    /// The items to play: a list of objects, or a string that contains one. `None` for `null` or
    /// `""`.
    pub contents: Option<Value>,
    /// `variables`, an extension to the published interface: the values of `{name}` in the
    /// contents.
    pub variables: Option<Value>,
    pub userdata: FieldText,
    /// How many times to play the contents.
    pub times: FieldText,
    /// The DTMF key that confirms.
    pub finishkey: FieldText,
    /// The DTMF key that requests a replay.
    pub repeatkey: FieldText,
    /// The audio file to play after the confirmation key.
    pub finishvoice: FieldText,
    /// An extension to the published interface: the default language of the contents.
    pub lang: FieldText,
    /// `cdrUrl`, an extension to the published interface: where the result callback goes, instead
    /// of the application's URL.
    pub cdr_url: FieldText,
    /// `statusUrl`, an extension to the published interface.
    pub status_url: FieldText,
}

impl NoticeRequest {
    /// Parses a request body, regardless of its Content-Type.
    ///
    /// # Errors
    /// `MALFORMED_JSON` (`-2`), with the position, if it is not a UTF-8 JSON object.
    pub fn from_body(body: &[u8]) -> Result<Self, AppError> {
        json_fields(body).map(|fields| Self::from_fields(&fields))
    }

    /// Reads the fields of a JSON object, ignoring unknown ones.
    pub fn from_fields(fields: &Map<String, Value>) -> Self {
        let field = |name: &str| FieldText::from_json(fields.get(name));
        let given = |name: &str| {
            fields.get(name).filter(|value| !value.is_null() && value.as_str() != Some("")).cloned()
        };
        Self {
            appid: field("appid"),
            to: field("to"),
            extension: field("extension"),
            from: field("from"),
            from_pool: field("fromPool"),
            contents: given("contents"),
            variables: given("variables"),
            userdata: field("userdata"),
            times: field("times"),
            finishkey: field("finishkey"),
            repeatkey: field("repeatkey"),
            finishvoice: field("finishvoice"),
            lang: field("lang"),
            cdr_url: field("cdrUrl"),
            status_url: field("statusUrl"),
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_domain::error_code::MALFORMED_JSON;

    use super::*;

    #[test]
    fn scalars_become_text_and_empty_values_are_absent() {
        let body = r#"{"appid": 11, "to": "", "from": null, "times": "2", "userdata": true,
                       "finishkey": {}, "contents": "", "more": 1}"#;
        let request = NoticeRequest::from_body(body.as_bytes()).unwrap();
        assert_eq!(request.appid, FieldText::Text("11".into()));
        assert_eq!((request.to, request.from), (FieldText::Absent, FieldText::Absent));
        assert_eq!(request.times, FieldText::Text("2".into()));
        assert_eq!(request.userdata, FieldText::Text("true".into()));
        assert_eq!(request.finishkey, FieldText::NotText);
        assert_eq!(request.contents, None);
    }

    #[test]
    fn non_object_body_is_malformed_json_with_position() {
        let cases: [(&[u8], &str); 5] = [
            (b"", "EOF"),
            (b"[]", "expected a JSON object"),
            (b"{\"a\": }", "line 1 column 7"),
            (b"\xff\xfe", "line 1 column 1"),
            (b"{\"a\": \"\xff\"}", "line 1"),
        ];
        for (body, expected_detail) in cases {
            let error = NoticeRequest::from_body(body).unwrap_err();
            assert_eq!(error.code, MALFORMED_JSON);
            assert!(error.detail.contains(expected_detail), "{body:?} gave {}", error.detail);
        }
        assert!(
            NoticeRequest::from_body(b"\xEF\xBB\xBF{}").is_ok(),
            "a byte order mark is ignored"
        );
    }
}
