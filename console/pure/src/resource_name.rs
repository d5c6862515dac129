//! Extracts a resource's name from a configuration file.

use crate::{TokenKind, tokenize};

/// Returns `field` of the first entry of `list` in a `yunling apply` file.
pub fn resource_name(file: &str, list: &str, field: &str) -> Option<String> {
    let mut end = 0;
    let mut is_in_list = false;
    for (kind, text) in tokenize(file) {
        end += text.len();
        if kind != TokenKind::Key {
            continue;
        }
        let key = text.trim_matches('"');
        if is_in_list && key == field {
            return scalar_after_key(&file[end..]);
        }
        is_in_list |= key == list;
    }
    None
}

/// Returns the bare or quoted value that follows a key.
fn scalar_after_key(rest: &str) -> Option<String> {
    let rest = rest.strip_prefix(':')?.trim_start_matches(' ');
    let (terminators, rest) = match rest.chars().next()? {
        '"' => ("\"", &rest[1..]),
        '\'' => ("'", &rest[1..]),
        _ => (",}#\n", rest),
    };
    let value = rest.split(|ch: char| terminators.contains(ch)).next()?.trim();
    (!value.is_empty()).then(|| value.to_owned())
}

#[cfg(test)]
mod tests {
    use super::resource_name;

    #[test]
    fn finds_the_resource_name_in_a_file() {
        let name_in = |rest: &str| {
            let file =
                format!("# name: no\nset: console\naccounts:\n- sid: a1\n  name: Demo\n  {rest}\n");
            resource_name(&file, "queues", "name")
        };
        for (rest, name) in [
            ("queues:\n  - name: support\n    title: Support", Some("support")),
            ("queues:\n  - title: 'Name'\n    name: '1001'", Some("1001")),
            ("queues: [{ name: \"support\", ring_s: 10 }]", Some("support")),
            ("queues: [{ ring_s: 10, name: support }]", Some("support")),
            ("queues:\n  - name: support # the first", Some("support")),
            ("queues:\n  - name:", None),
            ("queues: []", None),
            ("agents:\n  - name: support", None),
        ] {
            assert_eq!(name_in(rest).as_deref(), name, "{rest}");
        }
    }
}
