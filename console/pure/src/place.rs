//! Changing a JSON document by the place of what is changed, written as a JSON pointer (RFC 6901).

use serde_json::Value;

use crate::rows::{is_row, row_name};

/// Puts a value in its place, or with `None` takes the place out: a key disappears, an item becomes
/// null, so that the items behind it keep their places until [`tidy`]. What it stands in must be there.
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
pub fn enter(document: &mut Value, at: &str, value: Option<Value>) {
    let keeps_row = at.rsplit('/').next().is_some_and(is_row);
    put(document, at, value.or(keeps_row.then_some(Value::Null)));
}

/// Takes an item out of a list, or a key out of a map.
pub fn take_out(document: &mut Value, at: &str) {
    let place = at.rsplit_once('/').and_then(|(parent, last)| Some((parent, last.parse().ok()?)));
    if let Some((parent, index)) = place
        && let Some(Value::Array(items)) = document.pointer_mut(parent)
    {
        if index < items.len() {
            items.remove(index);
        }
        return;
    }
    put(document, at, None);
}

/// Gives what stands under a key another key, unless that one is taken.
pub fn rename(document: &mut Value, map: &str, from: &str, to: &str) {
    if let Some(Value::Object(fields)) = document.pointer_mut(map)
        && !fields.contains_key(to)
        && let Some(value) = fields.remove(from)
    {
        fields.insert(to.to_owned(), value);
    }
}

/// Removes empty list items, and turns rows back into maps.
pub fn tidy(document: &mut Value) {
    match document {
        Value::Array(items) => {
            items.retain(|item| !item.is_null() && item != "");
            items.iter_mut().for_each(tidy);
        }
        Value::Object(fields) => {
            fields.values_mut().for_each(tidy);
            let named = |(key, value): (String, Value)| (row_name(&key).to_owned(), value);
            *fields = std::mem::take(fields).into_iter().map(named).collect();
        }
        _ => {}
    }
}

/// A place as the API names it in a problem: `/hours/0/to` is `hours[0].to`.
pub fn field_at(at: &str) -> String {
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
    use super::*;
    use serde_json::json;

    #[test]
    fn a_value_is_put_where_it_belongs() {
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
    fn an_item_that_is_taken_out_leaves_no_gap() {
        let mut document = json!({ "l": ["x", "y"], "m": { "1": 1 } });
        take_out(&mut document, "/l/0");
        take_out(&mut document, "/m/1");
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
    fn empty_items_go_and_empty_fields_stay() {
        let mut document = json!({ "l": ["", null, { "m": [""] }], "s": "" });
        tidy(&mut document);
        assert_eq!(document, json!({ "l": [{ "m": [] }], "s": "" }));
    }

    #[test]
    fn a_place_is_named_as_the_api_names_it() {
        for (at, expected) in
            [("/name", "name"), ("/hours/0/to", "hours[0].to"), ("/a/b/12", "a.b[12]")]
        {
            assert_eq!(field_at(at), expected);
        }
    }
}
