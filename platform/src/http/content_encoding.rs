//! `Accept-Encoding` negotiation.

/// Whether an `Accept-Encoding` header allows a coding (RFC 9110 §12.5.3).
pub(crate) fn accepts_encoding(coding: &str, accepted: Option<&str>) -> bool {
    let weight = |name: &str| {
        accepted.unwrap_or_default().split(',').find_map(|entry| {
            let (coding, parameters) = entry.split_once(';').unwrap_or((entry, ""));
            coding.trim().eq_ignore_ascii_case(name).then(|| {
                let weight = parameters.trim().strip_prefix("q=").unwrap_or("1");
                weight.trim().parse::<f32>().unwrap_or(0.0)
            })
        })
    };
    weight(coding).or_else(|| weight("*")).is_some_and(|weight| weight > 0.0)
}

#[cfg(test)]
mod tests {
    use super::accepts_encoding;

    #[test]
    fn honours_accept_encoding_weights() {
        for (accepted, expected) in [
            (None, false),
            (Some(""), false),
            (Some("gzip, deflate, br, zstd"), true),
            (Some("br;q=1.0, GZIP;q=0.5"), true),
            (Some("deflate, gzip;q=0"), false),
            (Some("*"), true),
            (Some("gzip;q=0, *"), false),
            (Some("identity"), false),
        ] {
            assert_eq!(accepts_encoding("gzip", accepted), expected, "{accepted:?}");
        }
    }
}
