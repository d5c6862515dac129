//! Rewrites schemas into the forms that third-party client generators handle. The `clients` suite runs
//! those generators.

use serde_json::{Map, Value};

/// Lists the other types that the server accepts for a field. Our SDKs accept them too.
const ALSO_ACCEPTS: &str = "x-also-accepts";
/// Lists the other media types that the server accepts for a request body.
const OTHER_CONTENT: &str = "x-other-content";
/// The value that the server uses for an omitted field.
const DEFAULT: &str = "x-default";
const FORM: &str = "application/x-www-form-urlencoded";

/// Simplifies every schema and request body in the document.
pub(super) fn simplify(value: &mut Value) {
    match value {
        Value::Object(schema) => {
            keep_first_type(schema);
            keep_only_reference(schema);
            keep_only_json_body(schema);
            schema.values_mut().for_each(simplify);
            // openapi-typescript makes a field required if it has a `default`.
            rename_in_fields(schema, "default", DEFAULT);
        }
        Value::Array(values) => values.iter_mut().for_each(simplify),
        _ => {}
    }
}

/// Gives fields their `default` again, for the viewer.
pub(super) fn restore_defaults(value: &mut Value) {
    match value {
        Value::Object(schema) => {
            rename_in_fields(schema, DEFAULT, "default");
            schema.values_mut().for_each(restore_defaults);
        }
        Value::Array(values) => values.iter_mut().for_each(restore_defaults),
        _ => {}
    }
}

fn rename_in_fields(schema: &mut Map<String, Value>, from: &str, to: &str) {
    let Some(Value::Object(fields)) = schema.get_mut("properties") else { return };
    for field in fields.values_mut().filter_map(Value::as_object_mut) {
        if let Some(value) = field.remove(from) {
            field.insert(to.to_owned(), value);
        }
    }
}

/// Publishes the first of several scalar types. For `anyOf`, Java generators emit a wrapper class per
/// field, and code that does not compile if the field has a default.
fn keep_first_type(schema: &mut Map<String, Value>) {
    let is_scalar = |form: &Value| {
        matches!(form["type"].as_str(), Some("string" | "number" | "integer" | "boolean"))
    };
    let forms = schema.get("anyOf").and_then(Value::as_array);
    let Some(forms) = forms.filter(|forms| forms.iter().all(is_scalar)).cloned() else { return };
    if let [Value::Object(first), others @ ..] = forms.as_slice() {
        schema.remove("anyOf");
        schema.extend(first.clone());
        schema.insert(ALSO_ACCEPTS.to_owned(), others.into());
    }
}

/// poem-openapi repeats a field's description and default as a second part of `allOf`.
/// openapi-python-client drops operations that use such a field, or one whose default is an object.
fn keep_only_reference(schema: &mut Map<String, Value>) {
    let Some(Value::Array(parts)) = schema.get_mut("allOf") else { return };
    let [reference, Value::Object(notes)] = parts.as_slice() else { return };
    if reference["$ref"].is_string()
        && notes.keys().all(|key| matches!(key.as_str(), "description" | "default"))
    {
        parts.pop();
        if schema.get("default").is_some_and(Value::is_object) {
            schema.remove("default");
        }
    }
}

/// Publishes only the JSON of a body that may also be a form. Given both, openapi-python-client sends
/// the form, or emits a module that cannot be imported.
fn keep_only_json_body(body: &mut Map<String, Value>) {
    let Some(Value::Object(content)) = body.get_mut("content") else { return };
    if content.contains_key("application/json")
        && let Some(form) = content.remove_entry(FORM)
    {
        body.insert(OTHER_CONTENT.to_owned(), Value::Object(Map::from_iter([form])));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_fields_lose_their_default_and_the_viewer_restores_it() {
        let original = json!({
            "parameters": [{ "schema": { "default": 50 } }],
            "responses": { "default": {} },
            "allOf": [{ "properties": { "times": { "default": 2 } } }],
        });
        let mut expected = original.clone();
        expected["allOf"][0]["properties"]["times"] = json!({ "x-default": 2 });
        let mut document = original.clone();
        simplify(&mut document);
        assert_eq!(document, expected);
        restore_defaults(&mut document);
        assert_eq!(document, original);
    }

    #[test]
    fn only_what_generators_mishandle_is_rewritten() {
        let reference = json!({ "$ref": "#/components/schemas/Lang" });
        let extended = json!({ "allOf": [reference, { "properties": {} }] });
        let choice = json!({ "anyOf": [reference, { "type": "string" }] });
        let cases = [
            (
                json!({ "anyOf": [{ "type": "integer", "maximum": 3 }, { "type": "string" }], "default": 2 }),
                json!({ "type": "integer", "maximum": 3, "x-default": 2, "x-also-accepts": [{ "type": "string" }] }),
            ),
            (
                json!({ "allOf": [reference, { "description": "A" }], "description": "A" }),
                json!({ "allOf": [reference], "description": "A" }),
            ),
            (
                json!({ "allOf": [reference, { "default": {} }], "default": {} }),
                json!({ "allOf": [reference] }),
            ),
            (
                json!({ "content": { "application/json": {}, FORM: {} } }),
                json!({ "content": { "application/json": {} }, "x-other-content": { FORM: {} } }),
            ),
            (extended.clone(), extended),
            (choice.clone(), choice),
        ];
        for (schema, expected) in cases {
            let mut nested = json!({ "properties": { "field": schema } });
            simplify(&mut nested);
            assert_eq!(nested["properties"]["field"], expected);
        }
    }
}
