//! The `If-Match` and `If-None-Match` preconditions (RFC 9110 §13.1).

use yunling_app::AppError;
use yunling_app::requests::condition::Precondition;
use yunling_domain::error_code::BAD_PARAMETER;

/// Parses the raw values of both headers.
///
/// # Errors
/// `BAD_PARAMETER` if a value is neither `*` nor one of our `ETag`s, or if both headers are
/// present.
pub(crate) fn parse_precondition(
    if_match: Option<&str>,
    if_none_match: Option<&str>,
) -> Result<Precondition, AppError> {
    let invalid = |field: &str, expected: &str, found: &str| {
        let found: String = found.chars().take(64).collect();
        AppError::field(BAD_PARAMETER, field, format!("expected {expected}, found {found:?}"))
    };
    match (if_match.map(str::trim), if_none_match.map(str::trim)) {
        (None, None) => Ok(Precondition::Unconditional),
        (None, Some("*")) => Ok(Precondition::MustNotExist),
        (None, Some(found)) => Err(invalid("If-None-Match", "*", found)),
        (Some("*"), None) => Ok(Precondition::MustExist),
        (Some(found), None) => {
            let version = found.trim_start_matches("W/").trim_matches('"').parse();
            let version = version.map_err(|_| {
                invalid("If-Match", "* or an ETag from an earlier response, such as \"3\"", found)
            })?;
            Ok(Precondition::Version(version))
        }
        (Some(found), Some(_)) => {
            Err(invalid("If-Match", "only one of If-Match and If-None-Match", found))
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn parses_precondition_headers() {
        let valid = [
            (None, None, Precondition::Unconditional),
            (None, Some("*"), Precondition::MustNotExist),
            (Some("*"), None, Precondition::MustExist),
            (Some("\"3\""), None, Precondition::Version(3)),
            (Some(" W/\"3\""), None, Precondition::Version(3)),
            (Some("3"), None, Precondition::Version(3)),
        ];
        for (if_match, if_none_match, expected) in valid {
            assert_eq!(
                parse_precondition(if_match, if_none_match).unwrap(),
                expected,
                "{if_match:?}"
            );
        }
        for (if_match, if_none_match, field) in [
            (Some("three"), None, "If-Match"),
            (None, Some("\"3\""), "If-None-Match"),
            (Some("\"3\""), Some("*"), "If-Match"),
        ] {
            let error = parse_precondition(if_match, if_none_match).unwrap_err();
            assert_eq!(error.field.as_deref(), Some(field), "{if_match:?}");
        }
    }
}
