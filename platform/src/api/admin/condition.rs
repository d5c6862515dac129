//! What `If-Match` and `If-None-Match` ask for (RFC 9110 §13.1).

use yunling_app::AppError;
use yunling_app::requests::condition::Condition;
use yunling_domain::error_code::BAD_PARAMETER;

/// Both headers as they came.
///
/// # Errors
/// `BAD_PARAMETER` for what is neither `*` nor an `ETag` of ours, and for both at once.
pub(super) fn condition(
    if_match: Option<&str>,
    if_none_match: Option<&str>,
) -> Result<Condition, AppError> {
    let wrong = |field: &str, expected: &str, found: &str| {
        let found: String = found.chars().take(64).collect();
        AppError::field(BAD_PARAMETER, field, format!("expected {expected}, found {found:?}"))
    };
    match (if_match.map(str::trim), if_none_match.map(str::trim)) {
        (None, None) => Ok(Condition::Whatever),
        (None, Some("*")) => Ok(Condition::Nothing),
        (None, Some(found)) => Err(wrong("If-None-Match", "*", found)),
        (Some("*"), None) => Ok(Condition::Something),
        (Some(found), None) => {
            let version = found.trim_start_matches("W/").trim_matches('"').parse();
            let version = version.map_err(|_| {
                wrong("If-Match", "* or an ETag from an earlier response, such as \"3\"", found)
            })?;
            Ok(Condition::Version(version))
        }
        (Some(found), Some(_)) => {
            Err(wrong("If-Match", "only one of If-Match and If-None-Match", found))
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn conditions_are_read_as_http_writes_them() {
        let fine = [
            (None, None, Condition::Whatever),
            (None, Some("*"), Condition::Nothing),
            (Some("*"), None, Condition::Something),
            (Some("\"3\""), None, Condition::Version(3)),
            (Some(" W/\"3\""), None, Condition::Version(3)),
            (Some("3"), None, Condition::Version(3)),
        ];
        for (if_match, if_none_match, expected) in fine {
            assert_eq!(condition(if_match, if_none_match).unwrap(), expected, "{if_match:?}");
        }
        for (if_match, if_none_match, field) in [
            (Some("three"), None, "If-Match"),
            (None, Some("\"3\""), "If-None-Match"),
            (Some("\"3\""), Some("*"), "If-Match"),
        ] {
            let refusal = condition(if_match, if_none_match).unwrap_err();
            assert_eq!(refusal.field.as_deref(), Some(field), "{if_match:?}");
        }
    }
}
