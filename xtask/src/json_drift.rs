//! A readable diff of two JSON documents.

use std::fmt;

use serde_json::Value;

/// A difference between the committed document and the one generated from the code.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Drift {
    /// The keys that lead to the value, joined by ` › `.
    path: String,
    kind: DriftKind,
}

#[derive(Debug, PartialEq, Eq)]
enum DriftKind {
    OnlyInCode,
    OnlyCommitted,
    Changed { committed: String, code: String },
}

impl fmt::Display for Drift {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.kind {
            DriftKind::OnlyInCode => write!(f, "{}: new in the code, not committed", self.path),
            DriftKind::OnlyCommitted => {
                write!(f, "{}: committed, removed from the code", self.path)
            }
            DriftKind::Changed { committed, code } => {
                write!(f, "{}: committed {committed}, the code generates {code}", self.path)
            }
        }
    }
}

/// Returns every difference, in document order.
pub(crate) fn diff(committed: &Value, code: &Value) -> Vec<Drift> {
    let mut drifts = Vec::new();
    compare("", committed, code, &mut drifts);
    drifts
}

fn compare(path: &str, committed: &Value, code: &Value, drifts: &mut Vec<Drift>) {
    match (committed, code) {
        (Value::Object(old), Value::Object(new)) => {
            for (key, value) in old {
                let path = child_path(path, key);
                match new.get(key) {
                    Some(new_value) => compare(&path, value, new_value, drifts),
                    None => drifts.push(Drift { path, kind: DriftKind::OnlyCommitted }),
                }
            }
            for key in new.keys().filter(|key| !old.contains_key(*key)) {
                drifts.push(Drift { path: child_path(path, key), kind: DriftKind::OnlyInCode });
            }
        }
        (Value::Array(old), Value::Array(new)) => {
            for index in 0..old.len().max(new.len()) {
                let path = child_path(path, &index.to_string());
                match (old.get(index), new.get(index)) {
                    (Some(old_item), Some(new_value)) => {
                        compare(&path, old_item, new_value, drifts)
                    }
                    (Some(_), None) => drifts.push(Drift { path, kind: DriftKind::OnlyCommitted }),
                    (None, _) => drifts.push(Drift { path, kind: DriftKind::OnlyInCode }),
                }
            }
        }
        (old, new) if old == new => {}
        (old, new) => drifts.push(Drift {
            path: path.to_owned(),
            kind: DriftKind::Changed { committed: truncate(old), code: truncate(new) },
        }),
    }
}

fn child_path(path: &str, key: &str) -> String {
    if path.is_empty() { key.to_owned() } else { format!("{path} › {key}") }
}

/// Formats a value on one line, truncated to fit the terminal.
fn truncate(value: &Value) -> String {
    const MAX_CHARS: usize = 80;
    let text = value.to_string();
    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn reports_each_kind_of_drift_with_its_path() {
        let committed =
            json!({ "paths": { "/a": { "post": 1 }, "/b": {} }, "tags": ["x", "y"], "v": "1" });
        let code = json!({ "paths": { "/a": { "post": 2 }, "/c": {} }, "tags": ["x"], "v": "1" });
        let messages: Vec<String> = diff(&committed, &code).iter().map(Drift::to_string).collect();
        assert_eq!(
            messages,
            [
                "paths › /a › post: committed 1, the code generates 2",
                "paths › /b: committed, removed from the code",
                "paths › /c: new in the code, not committed",
                "tags › 1: committed, removed from the code",
            ]
        );
    }

    #[test]
    fn equal_documents_have_no_drift_and_long_values_are_cut() {
        let document = json!({ "a": [1, { "b": null }] });
        assert_eq!(diff(&document, &document), []);
        let long = json!("号".repeat(200));
        assert_eq!(truncate(&long).chars().count(), 81);
    }
}
