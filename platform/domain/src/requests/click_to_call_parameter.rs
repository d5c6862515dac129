//! Parses click-to-call request fields from their text. The API layer handles absent, `""` and
//! `null` values.

use crate::conversation::{RecordMode, Ringback};
use crate::requests::parameter::ParameterError;

/// The maximum length of `userData` in UTF-8 (docs/spec/RESOLUTIONS.md, userData on ctc).
pub const MAX_USER_DATA_BYTES: usize = 256;
/// The maximum `maxDuration`: one day.
pub const MAX_DURATION_S: u32 = 86_400;
/// The default ring timeout for a third party (RESOLUTIONS, timeout).
pub const DEFAULT_TIMEOUT_S: u32 = 120;
/// The maximum ring timeout for a third party.
pub const MAX_TIMEOUT_S: u32 = 600;

/// Parses `ringbackMode`: 0 (the default) or 1.
///
/// # Errors
/// [`ParameterError`].
pub fn parse_ringback(text: Option<&str>) -> Result<Ringback, ParameterError> {
    match text.map(str::trim) {
        None | Some("0") => Ok(Ringback::PassThrough),
        Some("1") => Ok(Ringback::Custom),
        Some(_) => Err(ParameterError::bad("ringbackMode", "0 or 1")),
    }
}

/// Parses click2call's `record`: 0 (the default), 1, 2, or a boolean, where `true` means 2
/// (RESOLUTIONS, record).
///
/// # Errors
/// [`ParameterError`].
pub fn parse_record(text: Option<&str>) -> Result<RecordMode, ParameterError> {
    match text.map(|text| text.trim().to_ascii_lowercase()).as_deref() {
        None | Some("0" | "false") => Ok(RecordMode::Off),
        Some("1") => Ok(RecordMode::FromRinging),
        Some("2" | "true") => Ok(RecordMode::FromAnswer),
        Some(_) => Err(ParameterError::bad("record", "0, 1, 2, true or false")),
    }
}

/// Parses `maxDuration`. Absent and 0 mean no limit: the published default is empty, and 0 has no
/// other possible meaning.
///
/// # Errors
/// [`ParameterError`].
pub fn parse_max_duration_s(text: Option<&str>) -> Result<Option<u32>, ParameterError> {
    let Some(text) = text else { return Ok(None) };
    match parse_digits(text) {
        Some(0) => Ok(None),
        Some(seconds @ 1..=MAX_DURATION_S) => Ok(Some(seconds)),
        _ => Err(ParameterError::bad("maxDuration", "whole seconds from 1 to 86400")),
    }
}

/// Parses addCall's `timeout`. Absent and 0 mean the default (RESOLUTIONS, timeout).
///
/// # Errors
/// [`ParameterError`].
pub fn parse_timeout_s(text: Option<&str>) -> Result<u32, ParameterError> {
    let Some(text) = text else { return Ok(DEFAULT_TIMEOUT_S) };
    match parse_digits(text) {
        Some(0) => Ok(DEFAULT_TIMEOUT_S),
        Some(seconds @ 1..=MAX_TIMEOUT_S) => Ok(seconds),
        _ => Err(ParameterError::bad("timeout", "whole seconds from 1 to 600")),
    }
}

/// Validates `userData`, which callbacks echo unchanged.
///
/// # Errors
/// [`ParameterError`] if longer than [`MAX_USER_DATA_BYTES`].
pub fn validate_user_data(text: &str) -> Result<&str, ParameterError> {
    if text.len() > MAX_USER_DATA_BYTES {
        return Err(ParameterError::bad("userData", "at most 256 bytes of UTF-8"));
    }
    Ok(text)
}

/// Parses `maskedCallee`, an extension to the published interface: a JSON or string boolean, 1 or
/// 0.
///
/// # Errors
/// [`ParameterError`].
pub fn parse_masked_callee(text: Option<&str>) -> Result<bool, ParameterError> {
    match text.map(|text| text.trim().to_ascii_lowercase()).as_deref() {
        None | Some("false" | "0") => Ok(false),
        Some("true" | "1") => Ok(true),
        Some(_) => Err(ParameterError::bad("maskedCallee", "true or false")),
    }
}

/// Accepts digits only, so `+5` and `5.0` are rejected.
fn parse_digits(text: &str) -> Option<u32> {
    let text = text.trim();
    let is_digits = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    is_digits.then(|| text.parse().unwrap_or(u32::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn modes_are_read_as_texts_numbers_and_booleans() {
        let ringbacks = [
            (None, Some(Ringback::PassThrough)),
            (Some("0"), Some(Ringback::PassThrough)),
            (Some(" 1 "), Some(Ringback::Custom)),
            (Some("2"), None),
            (Some("true"), None),
        ];
        for (text, expected) in ringbacks {
            assert_eq!(parse_ringback(text).ok(), expected, "{text:?}");
        }
        let records = [
            (None, Some(RecordMode::Off)),
            (Some("0"), Some(RecordMode::Off)),
            (Some("false"), Some(RecordMode::Off)),
            (Some("1"), Some(RecordMode::FromRinging)),
            (Some("2"), Some(RecordMode::FromAnswer)),
            (Some("True"), Some(RecordMode::FromAnswer)),
            (Some("3"), None),
            (Some("yes"), None),
        ];
        for (text, expected) in records {
            assert_eq!(parse_record(text).ok(), expected, "{text:?}");
        }
        for (text, expected) in [
            (None, Some(false)),
            (Some("true"), Some(true)),
            (Some("0"), Some(false)),
            (Some("x"), None),
        ] {
            assert_eq!(parse_masked_callee(text).ok(), expected, "{text:?}");
        }
    }

    #[test]
    fn seconds_have_their_ranges_and_0_is_the_default() {
        for (text, expected) in [
            (None, Some(None)),
            (Some("0"), Some(None)),
            (Some("1"), Some(Some(1))),
            (Some(" 86400 "), Some(Some(86_400))),
            (Some("86401"), None),
            (Some("-1"), None),
            (Some("1.5"), None),
            (Some("99999999999"), None),
            (Some("a"), None),
        ] {
            assert_eq!(parse_max_duration_s(text).ok(), expected, "{text:?}");
        }
        for (text, expected) in [
            (None, Some(120)),
            (Some("0"), Some(120)),
            (Some("30"), Some(30)),
            (Some("600"), Some(600)),
            (Some("601"), None),
            (Some("+5"), None),
        ] {
            assert_eq!(parse_timeout_s(text).ok(), expected, "{text:?}");
        }
    }

    #[test]
    fn user_data_is_limited_to_256_bytes() {
        assert!(validate_user_data(&"x".repeat(256)).is_ok());
        assert!(validate_user_data(&"x".repeat(257)).is_err());
        assert!(validate_user_data(&"长".repeat(85)).is_ok());
        assert!(validate_user_data(&"长".repeat(86)).is_err());
    }
}
