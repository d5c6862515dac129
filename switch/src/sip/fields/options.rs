//! Option tags in Supported, Require and Unsupported (RFC 3261 §19.2), and the methods in Allow,
//! which has the same syntax.

use super::params;

/// Session timers (RFC 4028).
pub(crate) const TIMER: &str = "timer";

/// Reliable provisional responses (RFC 3262).
pub(crate) const RELIABLE: &str = "100rel";

/// The Replaces header (RFC 3891).
pub(crate) const REPLACES: &str = "replaces";

/// Whether any of the header values lists this tag. Like all tokens, tags are case-insensitive.
pub(crate) fn contains<'a>(mut values: impl Iterator<Item = &'a str>, tag: &str) -> bool {
    values.any(|value| params::list(value).any(|entry| entry.eq_ignore_ascii_case(tag)))
}

/// Returns the required options that we do not support, for Unsupported (RFC 3261 §8.2.2.3).
pub(crate) fn unsupported<'a>(
    required: impl Iterator<Item = &'a str>,
    supported: &[&str],
) -> Option<String> {
    let is_unsupported =
        |tag: &&str| !supported.iter().any(|supported| tag.eq_ignore_ascii_case(supported));
    let unsupported: Vec<&str> = required.flat_map(params::list).filter(is_unsupported).collect();
    (!unsupported.is_empty()).then(|| unsupported.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tags_are_found_over_all_headers() {
        let headers = ["replaces, TIMER", "100rel"];
        for (tag, found) in [(TIMER, true), (RELIABLE, true), ("precondition", false)] {
            assert_eq!(contains(headers.into_iter(), tag), found, "{tag}");
        }
        assert_eq!(
            unsupported(headers.into_iter(), &[TIMER, RELIABLE]).as_deref(),
            Some("replaces")
        );
        assert_eq!(unsupported(headers.into_iter(), &[TIMER, RELIABLE, "Replaces"]), None);
    }
}
