//! Lenient parsing of the public API's request fields. Any JSON scalar counts as its text, and `""`
//! and `null` as absent (docs/spec/RESOLUTIONS.md, "Everywhere"). Other values are marked as such,
//! so that the error names the field instead of rejecting the whole body.

use std::fmt::Display;

use serde_json::{Map, Value};
use yunling_domain::error_code::{
    BAD_NUMBER, BAD_PARAMETER, MALFORMED_JSON, MISSING_PARAMETER, UNKNOWN_MEDIA,
};
use yunling_domain::requests::parameter::ParameterError;
use yunling_domain::{Number, NumberClass};

use super::json_body;
use crate::AppError;
use crate::config::documents::CallbackUrl;
use crate::config::snapshot::Application;

/// One field's text.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub enum FieldText {
    /// Missing, `null` or `""`.
    #[default]
    Absent,
    /// A string, or the JSON text of a number or boolean.
    Text(String),
    /// An object or a list.
    NotText,
}

impl FieldText {
    pub fn from_json(value: Option<&Value>) -> Self {
        match value {
            None | Some(Value::Null) => Self::Absent,
            Some(Value::String(text)) if text.is_empty() => Self::Absent,
            Some(Value::String(text)) => Self::Text(text.clone()),
            Some(Value::Number(number)) => Self::Text(number.to_string()),
            Some(Value::Bool(flag)) => Self::Text(flag.to_string()),
            Some(Value::Array(_) | Value::Object(_)) => Self::NotText,
        }
    }

    pub fn text(&self) -> Option<&str> {
        match self {
            Self::Text(text) => Some(text),
            Self::Absent | Self::NotText => None,
        }
    }
}

/// Parses a JSON object's fields, regardless of the Content-Type.
///
/// # Errors
/// `MALFORMED_JSON`, with the position, if it is not a UTF-8 JSON object.
pub(crate) fn json_fields(body: &[u8]) -> Result<Map<String, Value>, AppError> {
    let mut value: Value = json_body::parse(body)?;
    if let Some(quoted) = json_body::quote_long_integers(body) {
        value = json_body::parse(&quoted)?;
    }
    match value {
        Value::Object(fields) => Ok(fields),
        _ => Err(AppError::new(MALFORMED_JSON).with_detail("expected a JSON object")),
    }
}

pub(crate) fn missing_field(field: &str) -> AppError {
    AppError::field(MISSING_PARAMETER, field, format!("missing {field}"))
}

pub(crate) fn bad_field(field: impl Into<String>, expected: impl Display) -> AppError {
    AppError::field(BAD_PARAMETER, field, expected.to_string())
}

pub(crate) fn parameter_error(error: ParameterError) -> AppError {
    AppError::field(error.code, error.field, format!("expected {}", error.expected))
}

pub(crate) fn required<'a>(field: &str, text: &'a FieldText) -> Result<&'a str, AppError> {
    optional(field, text)?.ok_or_else(|| missing_field(field))
}

pub(crate) fn optional<'a>(field: &str, text: &'a FieldText) -> Result<Option<&'a str>, AppError> {
    match text {
        FieldText::Absent => Ok(None),
        FieldText::Text(text) => Ok(Some(text)),
        FieldText::NotText => {
            Err(bad_field(field, "expected a string or a number, found an object or a list"))
        }
    }
}

/// Parses a notice's destination. Emergency numbers pass, so that the outbound policy can reject
/// them with a specific error.
pub(crate) fn parse_voice_number(field: &str, text: &str) -> Result<Number, AppError> {
    match Number::parse_dialable(text) {
        Ok(number) if number.class() == NumberClass::Emergency => Ok(number),
        _ => Number::parse_voice(text)
            .map_err(|error| AppError::field(BAD_NUMBER, field, error.to_string())),
    }
}

/// Parses any dialable number: a click-to-call destination, or a caller ID.
pub(crate) fn parse_dialable_number(field: &str, text: &str) -> Result<Number, AppError> {
    Number::parse_dialable(text)
        .map_err(|error| AppError::field(BAD_NUMBER, field, error.to_string()))
}

pub(crate) fn parse_callback_url(
    field: &str,
    text: &FieldText,
) -> Result<Option<String>, AppError> {
    let Some(text) = optional(field, text)? else {
        return Ok(None);
    };
    text.parse::<CallbackUrl>()
        .map(|url| Some(url.to_string()))
        .map_err(|problem| bad_field(field, problem))
}

/// Checks that the application's media library has this file.
pub(crate) fn require_media(
    field: &str,
    name: &str,
    application: &Application,
) -> Result<(), AppError> {
    if application.media.contains_key(name) {
        return Ok(());
    }
    let truncated_name: String = name.chars().take(128).collect();
    let detail = format!("the application's media library has no file {truncated_name:?}");
    Err(AppError::field(UNKNOWN_MEDIA, field, detail))
}
