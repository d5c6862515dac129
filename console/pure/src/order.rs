//! Orders a flow's steps as callers reach them.

use serde_json::{Map, Value};

/// Returns a map's keys depth-first from `first`, following the keys that each value names, then
/// the rest.
pub fn traversal_order(map: &Map<String, Value>, first: &str) -> Vec<String> {
    let mut order: Vec<String> = Vec::with_capacity(map.len());
    let mut stack: Vec<&str> = map.keys().map(String::as_str).rev().chain([first]).collect();
    while let Some(name) = stack.pop() {
        let Some(value) =
            map.get(name).filter(|_| !order.iter().any(|name_seen| name_seen == name))
        else {
            continue;
        };
        order.push(name.to_owned());
        let mut references = Vec::new();
        collect_strings(value, &mut references);
        stack.extend(references.into_iter().rev());
    }
    order
}

fn collect_strings<'a>(value: &'a Value, strings: &mut Vec<&'a str>) {
    match value {
        Value::String(text) => strings.push(text),
        Value::Array(items) => items.iter().for_each(|item| collect_strings(item, strings)),
        Value::Object(fields) => fields.values().for_each(|field| collect_strings(field, strings)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::traversal_order;

    #[test]
    fn follows_references_and_stops_at_cycles() {
        let steps = json!({
            "a": { "hang_up": {} },
            "hours": { "hours": { "open": "menu", "closed": "a" } },
            "menu": { "menu": { "keys": { "1": "queue" }, "otherwise": "hours" } },
            "nowhere": {},
            "queue": {},
        });
        let steps = steps.as_object().expect("it is a map");
        assert_eq!(traversal_order(steps, "hours"), ["hours", "a", "menu", "queue", "nowhere"]);
        assert_eq!(traversal_order(steps, ""), ["a", "hours", "menu", "queue", "nowhere"]);
    }
}
