//! The subset of the `Range` header (RFC 9110 §14) that players use: a single byte range.

/// The requested range lies outside the file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct NotSatisfiable;

/// Returns the first and last byte requested, or `None` to send the whole file: if the header is
/// absent, is not understood, or has several ranges (§14.2 allows this).
///
/// # Errors
/// [`NotSatisfiable`].
pub(crate) fn resolve_range(
    header: Option<&str>,
    total_bytes: u64,
) -> Result<Option<(u64, u64)>, NotSatisfiable> {
    let Some((first, last)) = header.and_then(parse_range) else {
        return Ok(None);
    };
    let end = total_bytes.checked_sub(1).ok_or(NotSatisfiable)?;
    match (first, last) {
        (Some(first), last) => {
            let last = last.unwrap_or(end).min(end);
            if first > end { Err(NotSatisfiable) } else { Ok(Some((first, last))) }
        }
        (None, Some(0)) => Err(NotSatisfiable),
        (None, Some(suffix)) => Ok(Some((total_bytes.saturating_sub(suffix), end))),
        (None, None) => Ok(None),
    }
}

/// Parses `bytes=first-last`, where either position may be omitted.
fn parse_range(header: &str) -> Option<(Option<u64>, Option<u64>)> {
    let (unit, ranges) = header.split_once('=')?;
    if !unit.trim().eq_ignore_ascii_case("bytes") {
        return None;
    }
    let (first, last) = ranges.trim().split_once('-')?;
    let position = |text: &str| {
        let is_digits = text.bytes().all(|byte| byte.is_ascii_digit());
        match text {
            "" => Some(None),
            text if is_digits => Some(Some(text.parse().unwrap_or(u64::MAX))),
            _ => None,
        }
    };
    let (first, last) = (position(first)?, position(last)?);
    // A range that ends before it starts is invalid, and is ignored (§14.1.1).
    match (first, last) {
        (Some(first), Some(last)) if last < first => None,
        both => Some(both),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn single_range_is_served_and_invalid_ones_are_ignored() {
        let cases = [
            (None, Ok(None)),
            (Some("bytes=0-"), Ok(Some((0, 99)))),
            (Some("bytes=0-0"), Ok(Some((0, 0)))),
            (Some("bytes=10-19"), Ok(Some((10, 19)))),
            (Some("Bytes = 90-200"), Ok(Some((90, 99)))),
            (Some("bytes=-10"), Ok(Some((90, 99)))),
            (Some("bytes=-1000"), Ok(Some((0, 99)))),
            (Some("bytes=100-"), Err(NotSatisfiable)),
            (Some("bytes=99999999999999999999999-"), Err(NotSatisfiable)),
            (Some("bytes=-0"), Err(NotSatisfiable)),
            (Some("bytes=19-10"), Ok(None)),
            (Some("bytes=0-1,5-6"), Ok(None)),
            (Some("bytes=-"), Ok(None)),
            (Some("bytes=a-b"), Ok(None)),
            (Some("seconds=0-1"), Ok(None)),
            (Some(""), Ok(None)),
        ];
        for (header, expected) in cases {
            assert_eq!(resolve_range(header, 100), expected, "{header:?}");
        }
        assert_eq!(resolve_range(Some("bytes=0-"), 0), Err(NotSatisfiable));
        assert_eq!(resolve_range(None, 0), Ok(None));
    }
}
