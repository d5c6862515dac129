//! Redacts secrets from complete or truncated JSON, for logs.

use crate::numbers::masked;

/// Replaces a removed value.
const REMOVED: &str = "\"…\"";
/// Replaces the remainder of the input once it is invalid JSON.
const ELLIPSIS: &str = "…";
/// Longer strings are assumed to be files and are truncated.
const MAX_STRING_BYTES: usize = 300;

/// The action to take on a field's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Treatment {
    Keep,
    Remove,
    /// Mask a phone number, because the call may have used a masked callee.
    Mask,
}

/// The kind of body being redacted. In a request, `code` is a captcha code or second factor; in a
/// response, it is the error name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BodyKind {
    Request,
    Response,
}

/// Removes secret values, masks click-to-call callee numbers and truncates Base64 files. Output
/// ends with `…` where the input stops being valid JSON, because keys and values cannot be
/// distinguished there.
pub fn redact(json: &str, kind: BodyKind) -> String {
    let mut rest = json;
    let mut redacted = String::with_capacity(json.len());
    while let Some(at) = rest.find('"') {
        if !is_valid_between_strings(&rest[..at]) {
            return redacted + ELLIPSIS;
        }
        redacted.push_str(&rest[..at]);
        let (text, after) = split_string(&rest[at..]);
        let Some(value) = after.trim_start().strip_prefix(':') else {
            push_truncated(&mut redacted, text);
            rest = after;
            continue;
        };
        redacted.push_str(text);
        redacted.push(':');
        let treatment = treatment(text, kind);
        rest = match treatment {
            Treatment::Keep => value,
            Treatment::Remove => {
                redacted.push_str(REMOVED);
                skip_value(value)
            }
            Treatment::Mask => {
                let after = skip_value(value);
                let number = value[..value.len() - after.len()].trim().trim_matches('"');
                redacted.push_str(&format!("\"{}\"", masked(number)));
                after
            }
        };
        // An unescaped quote in a secret ends its string early.
        if treatment != Treatment::Keep && !can_follow_value(rest) {
            return redacted + ELLIPSIS;
        }
    }
    if !is_valid_between_strings(rest) {
        return redacted + ELLIPSIS;
    }
    redacted.push_str(rest);
    redacted
}

/// Whether `part` may appear between two JSON strings: punctuation, numbers, and `true`, `false` or
/// `null`, possibly truncated.
fn is_valid_between_strings(part: &str) -> bool {
    let is_separator = |c: char| c.is_ascii_whitespace() || "{}[],:+-.0123456789".contains(c);
    let is_literal = |word: &str| {
        ["true", "false", "null", "e", "E"].iter().any(|literal| literal.starts_with(word))
    };
    part.split(is_separator).all(is_literal)
}

fn can_follow_value(rest: &str) -> bool {
    let rest = rest.trim_start();
    rest.is_empty() || rest.starts_with([',', '}', ']'])
}

fn treatment(key: &str, kind: BodyKind) -> Treatment {
    let key = key.trim_matches('"').to_ascii_lowercase();
    // Ordinary keys have no escapes, so an escaped key may hide a secret's name.
    let is_secret = key.contains('\\')
        || ["password", "secret", "token", "recovery", "authorization", "cookie"]
            .iter()
            .any(|word| key.contains(word))
        || matches!(key.as_str(), "key" | "uri" | "current" | "new")
        || (key == "code" && kind == BodyKind::Request);
    match key.as_str() {
        _ if is_secret => Treatment::Remove,
        "callee" => Treatment::Mask,
        // It may quote a masked number, and must not outlive its call.
        "note" => Treatment::Remove,
        _ => Treatment::Keep,
    }
}

/// Splits off the leading quoted string, including its quotes. An unterminated string takes all the
/// input.
fn split_string(from_quote: &str) -> (&str, &str) {
    let mut is_escaped = false;
    for (at, byte) in from_quote.bytes().enumerate().skip(1) {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            b'"' => return from_quote.split_at(at + 1),
            _ => {}
        }
    }
    (from_quote, "")
}

/// Returns the input after the leading JSON value.
fn skip_value(value: &str) -> &str {
    let mut rest = value.trim_start();
    let mut depth = 0_u32;
    loop {
        match rest.as_bytes().first() {
            None => return rest,
            Some(b'"') => rest = split_string(rest).1,
            Some(b'{' | b'[') => {
                depth += 1;
                rest = &rest[1..];
            }
            Some(b'}' | b']' | b',') if depth == 0 => return rest,
            Some(b'}' | b']') => {
                depth -= 1;
                rest = &rest[1..];
            }
            Some(_) => {
                let end = rest.find(['"', '{', '[', '}', ']', ',']).unwrap_or(rest.len());
                // This also skips commas between list items.
                rest = &rest[end.max(1)..];
                continue;
            }
        }
        if depth == 0 {
            return rest;
        }
    }
}

fn push_truncated(redacted: &mut String, text: &str) {
    if text.len() <= MAX_STRING_BYTES {
        return redacted.push_str(text);
    }
    let end = text.floor_char_boundary(MAX_STRING_BYTES / 4);
    redacted.push_str(&format!("{}… ({} bytes)\"", &text[..end], text.len()));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removes_only_secrets() {
        for (json, expected) in [
            (r#"{"to":"138","finishkey":"1"}"#, r#"{"to":"138","finishkey":"1"}"#),
            (
                r#"{"email":"a@b","password":"x\"y","n":1}"#,
                r#"{"email":"a@b","password":"…","n":1}"#,
            ),
            (r#"{"webhook_secret" : {"a":["}",1]}, "b":2}"#, r#"{"webhook_secret":"…", "b":2}"#),
            (r#"{"code":123235,"to":"1"}"#, r#"{"code":"…","to":"1"}"#),
            (r#"{"accessToken":"eyJ"#, r#"{"accessToken":"…""#),
            (r#"{"pass\u0077ord":"x"}"#, r#"{"pass\u0077ord":"…"}"#),
            (r#"{"a":"password","b":[1,2]}"#, r#"{"a":"password","b":[1,2]}"#),
            (
                r#"{"callee":"13800100002","caller":"1"}"#,
                r#"{"callee":"138****0002","caller":"1"}"#,
            ),
            (r#"{"token":null}"#, r#"{"token":"…"}"#),
            (r#"{"token":[1,"2",{"a":3}],"b":4}"#, r#"{"token":"…","b":4}"#),
            (
                r#"{"a":-1.5e+3,"b":[true,false,null],"c":tr"#,
                r#"{"a":-1.5e+3,"b":[true,false,null],"c":tr"#,
            ),
            ("", ""),
            // Invalid JSON.
            ("password: hunter2", "…"),
            ("{password: hunter2}", "…"),
            ("{'password': 'hunter2', \"a\": 1}", "…"),
            (r#"{"a":1, password: "hunter2"}"#, r#"{"a":…"#),
            (r#"{"password":"hunt"er2","a":1}"#, r#"{"password":"…"…"#),
            (r#"{"password":"hunt" 22, "a":1}"#, r#"{"password":"…"…"#),
        ] {
            assert_eq!(redact(json, BodyKind::Request), expected);
        }
        assert_eq!(
            redact(r#"{"code":"not_found"}"#, BodyKind::Response),
            r#"{"code":"not_found"}"#
        );
    }

    #[test]
    fn truncated_json_leaks_no_secret() {
        let json =
            r#"{"a":"x","password":"hunter2","list":[{"token":["hunter2","hunter2"]}],"é":"é"}"#;
        for end in (0..=json.len()).filter(|end| json.is_char_boundary(*end)) {
            let redacted = redact(&json[..end], BodyKind::Request);
            assert!(!redacted.contains("hunt"), "{redacted}");
        }
    }

    #[test]
    fn truncates_embedded_files() {
        let redacted =
            redact(&format!(r#"{{"file":"{}","b":1}}"#, "QUJD".repeat(1_000)), BodyKind::Request);
        assert!(
            redacted.len() < 150 && redacted.ends_with(r#"(4002 bytes)","b":1}"#),
            "{redacted}"
        );
    }
}
