//! Parses JSON request bodies, and names the cause when a body is not JSON at all.

use serde::de::DeserializeOwned;
use yunling_domain::error_code::MALFORMED_JSON;

use super::multipart;
use crate::AppError;

/// An integer of this many digits may not fit 64 bits.
const LONG_DIGITS: usize = 19;

/// Parses a body. A byte order mark is ignored.
///
/// # Errors
/// `MALFORMED_JSON`, with the cause and the position.
pub fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, AppError> {
    let body = body.strip_prefix(b"\xEF\xBB\xBF").unwrap_or(body);
    serde_json::from_slice(body).map_err(|error| {
        // UTF-16 without a byte order mark can be valid UTF-8, with NULs.
        let is_utf8 = str::from_utf8(body).is_ok() && !body.iter().take(2).any(|byte| *byte == 0);
        let detail = if multipart::delimiter(body).is_some() {
            "the body is a multipart form: send the JSON itself as the body".to_owned()
        } else if is_utf8 {
            error.to_string()
        } else {
            format!("the body is not UTF-8: encode it as UTF-8, not GBK or UTF-16 ({error})")
        };
        AppError::new(MALFORMED_JSON).with_detail(detail)
    })
}

/// Quotes the long integers in valid JSON, such as order numbers, which would otherwise be rounded.
/// Returns `None` if there are none.
pub(super) fn quote_long_integers(json: &[u8]) -> Option<Vec<u8>> {
    let (mut quoted, mut copied, mut at, mut in_string) = (Vec::new(), 0_usize, 0_usize, false);
    while let Some(byte) = json.get(at) {
        let start = at;
        at += 1;
        match byte {
            b'"' => in_string = !in_string,
            b'\\' => at += 1,
            b'-' | b'0'..=b'9' if !in_string => {
                at +=
                    json[at..].iter().take_while(|byte| b"0123456789+-.eE".contains(byte)).count();
                let number = &json[start..at];
                if number.len() >= LONG_DIGITS && number[1..].iter().all(u8::is_ascii_digit) {
                    quoted.extend_from_slice(&json[copied..start]);
                    quoted.push(b'"');
                    quoted.extend_from_slice(number);
                    quoted.push(b'"');
                    copied = at;
                }
            }
            _ => {}
        }
    }
    quoted.extend_from_slice(json.get(copied..).filter(|_| copied > 0)?);
    Some(quoted)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_long_integers_are_quoted() {
        let long = "2026010512304500000123";
        let others = format!(r#""\" {long}",1,0.{long},{long}e1"#);
        assert_eq!(quote_long_integers(format!("[{others}]").as_bytes()), None);
        assert_eq!(
            quote_long_integers(format!("[{long},{others},-{long}]").as_bytes()),
            Some(format!(r#"["{long}",{others},"-{long}"]"#).into_bytes())
        );
    }
}
