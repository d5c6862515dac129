//! Query parameters shared by list operations.

use yunling_app::AppError;
use yunling_domain::Micros;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_domain::time::parse_instant;
use yunling_store::{PageRequest, TimeRange};

use crate::api::paging;

/// Validates the paging parameters.
///
/// # Errors
/// `BAD_PARAMETER` for a limit outside 1 to 500, or an invalid cursor.
pub(crate) fn parse_page(
    limit: Option<u32>,
    cursor: Option<&str>,
) -> Result<PageRequest, AppError> {
    paging::parse_page(limit.map(Some), cursor)
}

/// Parses the range from `since` (inclusive) to `until` (exclusive).
///
/// # Errors
/// `BAD_PARAMETER` if a time is not RFC 3339, or if the bounds are swapped: an empty result would
/// hide the mistake.
pub(crate) fn parse_time_range(
    since: Option<&str>,
    until: Option<&str>,
) -> Result<TimeRange, AppError> {
    let range = TimeRange { from: parse_time("since", since)?, to: parse_time("until", until)? };
    if let (Some(from), Some(to)) = (range.from, range.to)
        && from > to
    {
        return Err(AppError::field(BAD_PARAMETER, "until", "expected a time at or after since"));
    }
    Ok(range)
}

pub(crate) fn parse_time(field: &str, text: Option<&str>) -> Result<Option<Micros>, AppError> {
    let Some(text) = text else {
        return Ok(None);
    };
    let expected = "expected an RFC 3339 time, such as 2026-11-24T06:00:00Z";
    parse_instant(text).map(Some).ok_or_else(|| AppError::field(BAD_PARAMETER, field, expected))
}

/// Formats a time as RFC 3339 in UTC.
pub(crate) fn format_time(at: Micros) -> String {
    at.rfc3339(chrono_tz::UTC)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn times_are_parsed_with_any_offset_and_formatted_in_utc() {
        for text in
            ["2026-11-24T06:00:00Z", "2026-11-24T14:00:00+08:00", "2026-11-24T14:00:00 08:00"]
        {
            let range = parse_time_range(Some(text), None).unwrap();
            assert_eq!(format_time(range.from.unwrap()), "2026-11-24T06:00:00.000000Z", "{text}");
        }
        let error = parse_time_range(None, Some("yesterday")).unwrap_err();
        assert_eq!(error.field.as_deref(), Some("until"));
    }

    #[test]
    fn a_range_does_not_end_before_it_begins() {
        let (early, late) = ("2026-11-24T14:00:00+08:00", "2026-11-24T06:00:01Z");
        for (since, until, field) in
            [(early, late, None), (early, early, None), (late, early, Some("until"))]
        {
            let error = parse_time_range(Some(since), Some(until)).err();
            assert_eq!(error.and_then(|error| error.field.clone()).as_deref(), field);
        }
    }

    #[test]
    fn pages_have_bounds() {
        assert_eq!(parse_page(None, None).unwrap().limit, 50);
        assert!(parse_page(Some(0), None).is_err() && parse_page(Some(501), None).is_err());
        assert_eq!(parse_page(None, Some("x")).unwrap_err().field.as_deref(), Some("cursor"));
    }
}
