//! Finds the SDP in a message body, which may be multipart (RFC 5621).

use super::param;

/// Multipart bodies are searched to this depth.
const MAX_DEPTH: u8 = 2;
/// RFC 2046 §5.1.1.
const MAX_BOUNDARY_LEN: usize = 70;

/// Returns the SDP of a body. A body without a Content-Type is treated as SDP.
pub(crate) fn sdp<'a>(content_type: Option<&str>, body: &'a [u8]) -> Option<&'a [u8]> {
    find(content_type.unwrap_or("application/sdp"), body, MAX_DEPTH).filter(|sdp| !sdp.is_empty())
}

fn find<'a>(content_type: &str, body: &'a [u8], depth: u8) -> Option<&'a [u8]> {
    let (media_type, params) = content_type.split_once(';').unwrap_or((content_type, ""));
    let media_type = media_type.trim().to_ascii_lowercase();
    if media_type == "application/sdp" {
        return Some(body);
    }
    if !media_type.starts_with("multipart/") || depth == 0 {
        return None;
    }
    let boundary =
        param(params, "boundary").filter(|text| (1..=MAX_BOUNDARY_LEN).contains(&text.len()))?;
    let delimiter = format!("--{boundary}");
    // The part being read: its Content-Type, and where its content starts once its headers end.
    let mut part: Option<(&str, Option<usize>)> = None;
    let content = |part: Option<(&str, Option<usize>)>, end| {
        let (content_type, start) = part?;
        find(content_type, &body[start?..end], depth - 1)
    };
    let mut at = 0;
    for line in body.split_inclusive(|byte| *byte == b'\n') {
        let text = line.trim_ascii_end();
        if matches!(text.strip_prefix(delimiter.as_bytes()), Some(b"" | b"--")) {
            if let Some(sdp) = content(part.replace(("", None)), at) {
                return Some(sdp);
            }
        } else if let Some((content_type, start @ None)) = &mut part {
            match std::str::from_utf8(text).ok().and_then(|header| header.split_once(':')) {
                Some((name, value)) if name.trim().eq_ignore_ascii_case("Content-Type") => {
                    *content_type = value;
                }
                _ => *start = text.is_empty().then_some(at + line.len()),
            }
        }
        at += line.len();
    }
    content(part, at)
}

#[cfg(test)]
mod tests {
    use yunling_fuzz::Target;

    use super::*;

    const MIXED: Option<&str> = Some("Multipart/Mixed; boundary=\"b 1\"");
    const BODY: &[u8] = b"--b 1\r\nContent-Type: application/isup;version=itu-t92+\r\n\
        Content-Disposition: signal;handling=optional\r\n\r\n\x09\x01\xff\x00\r\n\
        --b 1\r\ncontent-type: application/sdp\r\n\r\nv=0\r\n\r\n--b 1--\r\n";

    #[test]
    fn the_sdp_part_is_found() {
        let nested =
            [b"--outer\nContent-Type: multipart/mixed;boundary=\"b 1\"\n\n", BODY].concat();
        let found = Some(&b"v=0"[..]);
        for (content_type, body, expected) in [
            (MIXED, BODY, found),
            (MIXED, &BODY[..BODY.len() - 9], found),
            (Some("multipart/alternative;boundary=outer"), &nested, found),
            (Some("multipart/mixed;boundary=b"), BODY, None),
            (Some("multipart/mixed"), BODY, None),
            (Some("application/isup"), b"v=0", None),
            (None, b"v=0", found),
            (None, b"", None),
        ] {
            assert_eq!(
                sdp(content_type, body).map(<[u8]>::trim_ascii),
                expected,
                "{content_type:?}"
            );
        }
    }

    #[test]
    fn survives_arbitrary_bodies() {
        let target = Target {
            name: "sip_multipart",
            cargo_args: "test -p yunling-switch --lib multipart",
            seeds: vec![BODY.to_vec()],
            dictionary: &[
                "--b 1\r\n",
                "Content-Type: multipart/mixed;boundary=x\r\n",
                "--x\n",
                "\r\n",
            ],
            max_len: 16_384,
            limits: crate::fuzzing::LIMITS,
        };
        target.run(|body| {
            let found = sdp(MIXED, body);
            assert!(found.is_none_or(|sdp| sdp.len() < body.len()));
            found.is_some()
        });
    }
}
