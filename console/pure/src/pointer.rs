//! Edits a JSON document by JSON pointer (RFC 6901).

use serde_json::Value;

use crate::rows::{is_row, row_name};

/// Sets the value at a pointer, whose parent must exist. `None` removes a key, or sets a list item
/// to null so that later items keep their indexes until [`normalize`].
pub fn put(document: &mut Value, at: &str, value: Option<Value>) {
    let Some((parent, last)) = at.rsplit_once('/') else {
        *document = value.unwrap_or_default();
        return;
    };
    match document.pointer_mut(parent) {
        Some(Value::Object(fields)) => {
            let name = last.replace("~1", "/").replace("~0", "~");
            match value {
                Some(value) => drop(fields.insert(name, value)),
                None => drop(fields.remove(&name)),
            }
        }
        Some(Value::Array(items)) => match last.parse::<usize>() {
            Ok(at) if at < items.len() => items[at] = value.unwrap_or_default(),
            _ => items.extend(value),
        },
        _ => {}
    }
}

/// Sets a field to what was typed. Clearing the value of a map row keeps the row.
pub fn set_input(document: &mut Value, at: &str, value: Option<Value>) {
    let keeps_row = at.rsplit('/').next().is_some_and(is_row);
    put(document, at, value.or(keeps_row.then_some(Value::Null)));
}

/// Removes an item from a list, or a key from a map.
pub fn remove(document: &mut Value, at: &str) {
    let parent_and_index =
        at.rsplit_once('/').and_then(|(parent, last)| Some((parent, last.parse().ok()?)));
    if let Some((parent, index)) = parent_and_index
        && let Some(Value::Array(items)) = document.pointer_mut(parent)
    {
        if index < items.len() {
            items.remove(index);
        }
        return;
    }
    put(document, at, None);
}

/// Renames a key of a map, unless the new key is taken.
pub fn rename(document: &mut Value, map: &str, from: &str, to: &str) {
    if let Some(Value::Object(fields)) = document.pointer_mut(map)
        && !fields.contains_key(to)
        && let Some(value) = fields.remove(from)
    {
        fields.insert(to.to_owned(), value);
    }
}

/// Removes empty list items, and turns rows back into maps.
pub fn normalize(document: &mut Value) {
    match document {
        Value::Array(items) => {
            items.retain(|item| !item.is_null() && item != "");
            items.iter_mut().for_each(normalize);
        }
        Value::Object(fields) => {
            fields.values_mut().for_each(normalize);
            let named = |(key, value): (String, Value)| (row_name(&key).to_owned(), value);
            *fields = std::mem::take(fields).into_iter().map(named).collect();
        }
        _ => {}
    }
}

/// Converts a pointer to the field path used in API problems: `/hours/0/to` becomes `hours[0].to`.
pub fn field_path(at: &str) -> String {
    let mut field = String::new();
    for part in at.split('/').skip(1) {
        if part.bytes().all(|byte| byte.is_ascii_digit()) && !part.is_empty() {
            field += &format!("[{part}]");
        } else {
            field += if field.is_empty() { "" } else { "." };
            field += row_name(part);
        }
    }
    field
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn puts_a_value_at_its_pointer() {
        for (at, value, expected) in [
            ("/a", Some(json!(2)), json!({ "a": 2, "l": [{ "b": 1 }, "x"] })),
            ("/a", None, json!({ "l": [{ "b": 1 }, "x"] })),
            ("/l/0/b", Some(json!("y")), json!({ "a": 1, "l": [{ "b": "y" }, "x"] })),
            ("/l/-", Some(json!("z")), json!({ "a": 1, "l": [{ "b": 1 }, "x", "z"] })),
            ("/l/0", None, json!({ "a": 1, "l": [null, "x"] })),
            ("/none/b", Some(json!(1)), json!({ "a": 1, "l": [{ "b": 1 }, "x"] })),
        ] {
            let mut document = json!({ "a": 1, "l": [{ "b": 1 }, "x"] });
            put(&mut document, at, value);
            assert_eq!(document, expected, "{at}");
        }
    }

    #[test]
    fn removing_an_item_leaves_no_gap() {
        let mut document = json!({ "l": ["x", "y"], "m": { "1": 1 } });
        remove(&mut document, "/l/0");
        remove(&mut document, "/m/1");
        assert_eq!(document, json!({ "l": ["y"], "m": {} }));
    }

    #[test]
    fn a_key_is_renamed_unless_the_other_is_taken() {
        let mut document = json!({ "steps": { "a": 1, "b": 2 } });
        rename(&mut document, "/steps", "a", "b");
        assert_eq!(document, json!({ "steps": { "a": 1, "b": 2 } }));
        rename(&mut document, "/steps", "a", "c");
        assert_eq!(document, json!({ "steps": { "b": 2, "c": 1 } }));
    }

    #[test]
    fn normalize_removes_empty_items_but_not_empty_fields() {
        let mut document = json!({ "l": ["", null, { "m": [""] }], "s": "" });
        normalize(&mut document);
        assert_eq!(document, json!({ "l": [{ "m": [] }], "s": "" }));
    }

    #[test]
    fn converts_a_pointer_to_an_api_field_path() {
        for (at, expected) in
            [("/name", "name"), ("/hours/0/to", "hours[0].to"), ("/a/b/12", "a.b[12]")]
        {
            assert_eq!(field_path(at), expected);
        }
    }
}
