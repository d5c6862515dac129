//! Reads the details of audit entries.

use serde_json::{Value, json};

/// Rebuilds the changed parts of a document, before and after.
pub fn documents(detail: &Value) -> [Value; 2] {
    if detail["from"].is_object() && detail["to"].is_object() {
        return [detail["from"].clone(), detail["to"].clone()];
    }
    let (mut before, mut after) = (json!({}), json!({}));
    for change in detail["changes"].as_array().into_iter().flatten() {
        let path = change["field"].as_str().unwrap_or_default();
        set(&mut before, path, change["old"].clone());
        set(&mut after, path, change["new"].clone());
    }
    for secret in detail["secrets"].as_array().into_iter().flatten() {
        let side = match secret["effect"].as_str() {
            Some("set" | "mint") => &mut after,
            Some("remove") => &mut before,
            _ => continue,
        };
        set(side, secret["name"].as_str().unwrap_or_default(), json!({ "set": true }));
    }
    [before, after]
}

fn set(mut node: &mut Value, path: &str, value: Value) {
    let mut rest = path;
    // A key may contain dots, so a path can lead through a value that is not an object.
    while let Some((key, tail)) = rest.split_once('.')
        && (node[key].is_null() || node[key].is_object())
    {
        node = &mut node[key];
        rest = tail;
    }
    node[rest] = value;
}

/// The top-level fields that changed.
pub fn changed_fields(detail: &Value) -> Vec<String> {
    let [before, after] = documents(detail);
    let mut fields = Vec::new();
    for (field, _) in [&after, &before].into_iter().filter_map(Value::as_object).flatten() {
        if before[field] != after[field] && !fields.contains(field) {
            fields.push(field.clone());
        }
    }
    fields
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_and_secrets_become_documents() {
        let detail = json!({
            "changes": [
                { "field": "queues.a", "old": 1, "new": 2 },
                { "field": "queues.a.b", "old": 3, "new": null },
            ],
            "secrets": [
                { "name": "password", "effect": "set" },
                { "name": "sip_password", "effect": "remove" },
                { "name": "token", "effect": "conflict" },
            ],
        });
        let before = json!({ "queues": { "a": 1, "a.b": 3 }, "sip_password": { "set": true } });
        let after = json!({ "queues": { "a": 2, "a.b": null }, "password": { "set": true } });
        assert_eq!(documents(&detail), [before, after]);
    }

    #[test]
    fn only_differences_count_as_changed() {
        let user = json!({
            "from": { "email": "a@b.cn", "role": "agent", "name": "A" },
            "to": { "email": "a@b.cn", "role": "admin" },
        });
        assert_eq!(changed_fields(&user), ["role", "name"]);
        for other in [Value::Null, json!({ "from": 1, "to": 2 })] {
            assert!(changed_fields(&other).is_empty());
        }
    }
}
