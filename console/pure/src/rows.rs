//! Maps as rows of a form. While a map is edited, each key starts with its row's position, so that
//! rows keep their order and may have empty or equal names.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

/// Separates position and name. No stored text contains it.
const SEPARATOR: char = '\0';

/// Returns a key without its position prefix.
pub fn row_name(key: &str) -> &str {
    key.split_once(SEPARATOR).map_or(key, |(_, name)| name)
}

pub(crate) fn is_row(key: &str) -> bool {
    key.contains(SEPARATOR)
}

/// The key of the same row under another name.
pub fn renamed_row(key: &str, name: &str) -> String {
    format!("{}{name}", &key[..key.len() - row_name(key).len()])
}

/// Adds a row below the others.
pub fn push_row(rows: &mut Map<String, Value>, name: &str, value: Value) {
    let last = rows.keys().filter_map(|key| key.split_once(SEPARATOR)?.0.parse::<u32>().ok()).max();
    rows.insert(format!("{:06}{SEPARATOR}{name}", last.unwrap_or(0) + 1), value);
}

/// A map as rows, starting with `first`. [`crate::normalize`] turns it back.
pub fn rows(map: &Map<String, Value>, first: &str) -> Map<String, Value> {
    if map.keys().all(|key| is_row(key)) {
        return map.clone();
    }
    let mut rows = Map::new();
    for name in crate::traversal_order(map, first) {
        push_row(&mut rows, &name, map[&name].clone());
    }
    rows
}

/// Returns the pointers, at or below `at`, of maps in which two rows have the same name. Saving
/// would drop one.
pub fn duplicate_rows(value: &Value, at: &str) -> Vec<String> {
    let Value::Object(map) = value else { return Vec::new() };
    let names: BTreeSet<&str> = map.keys().map(|key| row_name(key)).collect();
    let below = map.iter().flat_map(|(key, value)| duplicate_rows(value, &format!("{at}/{key}")));
    below.chain((names.len() < map.len()).then(|| at.to_owned())).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn rows_keep_their_position_and_are_saved_by_name() {
        let mut edited = rows(json!({ "m": 1 }).as_object().expect("a map"), "");
        push_row(&mut edited, "", json!(2));
        push_row(&mut edited, "", json!(3));
        let keys: Vec<String> = edited.keys().cloned().collect();
        let mut document = Value::Object(edited);
        assert_eq!(duplicate_rows(&json!({ "keys": document }), ""), ["/keys"]);
        for (key, name) in keys.iter().zip(["z", "b", "a"]) {
            crate::rename(&mut document, "", key, &renamed_row(key, name));
        }
        let edited = rows(document.as_object().expect("a map"), "a");
        assert_eq!(edited.keys().map(|key| row_name(key)).collect::<Vec<_>>(), ["z", "b", "a"]);
        crate::normalize(&mut document);
        assert_eq!(document, json!({ "z": 1, "b": 2, "a": 3 }));
    }
}
