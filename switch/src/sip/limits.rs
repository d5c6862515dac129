//! Size limits for one message. Its contents are retained, compared, copied into responses or
//! stored with the call, so a peer must not control their size. The limits far exceed real traffic.
//! A message over a limit is dropped and counted.

use super::fields;

/// Each header line counts as one.
const MAX_HEADERS: usize = 256;

/// The total size of header names and values.
const MAX_HEADER_BYTES: usize = 32 << 10;

/// A datagram holds at most twice this.
const MAX_BODY_BYTES: usize = 32 << 10;

/// Entries of Record-Route and Service-Route, which later requests repeat (RFC 3261 §12.1, RFC 3608
/// §6.1).
const MAX_ROUTES: usize = 32;

/// The total size of those routes, which are stored with the call.
const MAX_ROUTE_BYTES: usize = 4 << 10;

/// The size of a tag or Call-ID, which are stored and compared.
const MAX_ID_BYTES: usize = 512;

/// Returns the name of the limit that a message exceeds, if any.
pub(super) fn exceeded_limit<'a>(
    headers: impl Iterator<Item = (&'a str, &'a str)>,
    body_bytes: usize,
) -> Option<&'static str> {
    if body_bytes > MAX_BODY_BYTES {
        return Some("body");
    }
    let (mut count, mut bytes, mut routes, mut route_bytes) = (0, 0, 0, 0);
    for (name, value) in headers {
        count += 1;
        bytes += name.len() + value.len();
        if ["Record-Route", "Service-Route"].iter().any(|route| name.eq_ignore_ascii_case(route)) {
            routes += fields::list(value).count();
            route_bytes += value.len();
        }
        let is_party = ["From", "To"].iter().any(|party| name.eq_ignore_ascii_case(party));
        let id_bytes = if is_party {
            fields::NameAddr::parse(value).and_then(|party| party.tag()).map_or(0, str::len)
        } else if name.eq_ignore_ascii_case("Call-ID") {
            value.len()
        } else {
            0
        };
        if id_bytes > MAX_ID_BYTES {
            return Some("identifiers");
        }
        if count > MAX_HEADERS || bytes > MAX_HEADER_BYTES {
            return Some("headers");
        }
        if routes > MAX_ROUTES || route_bytes > MAX_ROUTE_BYTES {
            return Some("routes");
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each row has a header, its count, the body length and the exceeded limit.
    #[test]
    fn each_limit_is_enforced() {
        let long = |bytes: usize| "x".repeat(bytes);
        let tag = |bytes: usize| format!("<sip:a@b>;tag={}", long(bytes));
        let rows: [(&str, String, usize, usize, Option<&str>); 11] = [
            ("X", "y".into(), MAX_HEADERS, MAX_BODY_BYTES, None),
            ("X", "y".into(), MAX_HEADERS + 1, 0, Some("headers")),
            ("X", long(MAX_HEADER_BYTES - 1), 1, 0, None),
            ("X", long(MAX_HEADER_BYTES), 1, 0, Some("headers")),
            ("X", "y".into(), 1, MAX_BODY_BYTES + 1, Some("body")),
            ("record-route", "<sip:a>, <sip:b>".into(), MAX_ROUTES / 2, 0, None),
            ("Record-Route", "<sip:a>, <sip:b>".into(), MAX_ROUTES / 2 + 1, 0, Some("routes")),
            ("Service-Route", format!("<sip:{}>", long(MAX_ROUTE_BYTES)), 1, 0, Some("routes")),
            ("To", tag(MAX_ID_BYTES), 1, 0, None),
            ("From", tag(MAX_ID_BYTES + 1), 1, 0, Some("identifiers")),
            ("call-id", long(MAX_ID_BYTES + 1), 1, 0, Some("identifiers")),
        ];
        for (name, value, times, body_bytes, expected) in rows {
            let headers = std::iter::repeat_n((name, value.as_str()), times);
            assert_eq!(
                exceeded_limit(headers, body_bytes),
                expected,
                "{name} {} {times}",
                value.len()
            );
        }
    }
}
