//! Checks that the app crate's feature modules import each other in one direction only.

use super::sources::Source;

const ROOT: &str = "platform/app/src/";

/// A feature may import only those before it. Tests and the files in the root may import any.
#[rustfmt::skip]
const ORDER: &[&str] = &[
    "secrets", "config", "auth", "requests", "mail", "jobs", "accounts", "callbacks", "trunks",
    "compliance", "media", "provisioning", "recordings", "cdrs", "conversations", "notices",
    "click_to_call", "agents", "batches", "campaigns", "ivr", "voicemail", "reports",
    "request_log", "system",
];

pub(super) fn violations(source: &Source) -> Vec<String> {
    let Source { path, text } = source;
    let Some((feature, file)) = path.strip_prefix(ROOT).and_then(|path| path.split_once('/'))
    else {
        return Vec::new();
    };
    let Some(rank) = ORDER.iter().position(|known| *known == feature) else {
        return vec![format!("{path}: add `{feature}` to the order in xtask/src/deps/features.rs")];
    };
    if file.contains("tests") {
        return Vec::new();
    }
    let lines = text.lines().take_while(|line| *line != "mod tests {");
    let code: String = lines.filter(|line| !line.trim_start().starts_with("//")).collect();
    let imported: Vec<&str> = code.split("crate::").skip(1).flat_map(first_segments).collect();
    let upward = ORDER[rank + 1..].iter().filter(|later| imported.contains(later));
    upward.map(|later| format!("{path}: `{feature}` may not import `{later}`")).collect()
}

/// Returns the first segments of a `use` path: `a` for `a::b…`; `a` and `d` for `{a::{b, c}, d}…`.
fn first_segments(path: &str) -> Vec<&str> {
    let (mut starts, mut depth) = (vec![path], 0);
    for (index, c) in path.char_indices() {
        depth += i32::from(c == '{') - i32::from(c == '}');
        match (depth, c) {
            (..=0, _) => break,
            (1, '{' | ',') => starts.push(path[index + 1..].trim_start()),
            _ => {}
        }
    }
    starts
        .iter()
        .filter_map(|rest| rest.split(|c: char| !c.is_alphanumeric() && c != '_').next())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_imports_of_later_features_are_violations() {
        for (file, text, expected) in [
            ("media/a.rs", "use crate::config::{a, campaigns};", 0),
            ("media/a.rs", "use crate::{\n App, cdrs::{a, system},\n batches};", 2),
            ("media/a.rs", "fn f() { crate::campaigns::get() }", 1),
            ("media/a.rs", "/// crate::cdrs\nmod tests {\nuse crate::cdrs;", 0),
            ("unknown/a.rs", "", 1),
        ] {
            let source = Source { path: format!("{ROOT}{file}"), text: text.to_owned() };
            assert_eq!(violations(&source).len(), expected, "{text}");
        }
    }
}
