//! Formats names and comments for the target languages.

/// Converts `callId`, `If-None-Match` and `webhook-id` to `call_id`, `if_none_match` and
/// `webhook_id`.
pub(super) fn snake_case(name: &str) -> String {
    let mut out = String::new();
    let mut previous = '_';
    for ch in name.chars() {
        if ch.is_ascii_uppercase() && previous.is_ascii_lowercase() {
            out.push('_');
        }
        out.push(if ch == '-' { '_' } else { ch.to_ascii_lowercase() });
        previous = ch;
    }
    out
}

/// Converts `If-None-Match` and `Range` to `ifNoneMatch` and `range`. Other names are unchanged.
pub(super) fn camel_case(name: &str) -> String {
    if !name.contains('-') {
        return name[..1].to_lowercase() + &name[1..];
    }
    let mut parts = name.split('-');
    let first = parts.next().unwrap_or_default().to_lowercase();
    parts.fold(first, |out, part| out + &part[..1].to_uppercase() + &part[1..].to_lowercase())
}

/// Starts each line of `text` with `indent` and `prefix`. An empty text gives no lines.
pub(super) fn prefix_lines(text: &str, indent: &str, prefix: &str) -> String {
    let line = |line: &str| format!("{indent}{prefix}{line}").trim_end().to_owned() + "\n";
    text.trim().lines().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_follow_each_language() {
        for (name, in_python, in_typescript) in [
            ("callId", "call_id", "callId"),
            ("If-None-Match", "if_none_match", "ifNoneMatch"),
            ("Range", "range", "range"),
            ("createVoiceNotice", "create_voice_notice", "createVoiceNotice"),
            ("cdrURL", "cdr_url", "cdrURL"),
            ("from", "from", "from"),
        ] {
            assert_eq!((&*snake_case(name), &*camel_case(name)), (in_python, in_typescript));
        }
    }
}
