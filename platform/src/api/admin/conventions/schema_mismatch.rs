//! Finds the field of a body that does not match its schema. poem-openapi reports the type that it
//! failed to parse, but not the location.

use poem_openapi::registry::{MetaSchema, MetaSchemaRef, Registry};
use poem_openapi::types::Type;
use serde_json::Value;

use crate::api::admin::billing::Amount;

/// The first field that does not match the schema.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct SchemaMismatch {
    /// The field's path, such as `retries[0].on`.
    pub(crate) field: String,
    pub(crate) expected: String,
}

/// Compares a body with the schema of `T`.
pub(crate) fn find<T: Type>(body: &Value) -> Option<SchemaMismatch> {
    let mut registry = Registry::new();
    T::register(&mut registry);
    find_at(&registry, &T::schema_ref(), body, "")
}

fn find_at(
    registry: &Registry,
    schema: &MetaSchemaRef,
    value: &Value,
    path: &str,
) -> Option<SchemaMismatch> {
    let schema = match schema {
        MetaSchemaRef::Inline(schema) => schema,
        MetaSchemaRef::Reference(name) => registry.schemas.get(name)?,
    };
    let mismatch = |expected: String| Some(SchemaMismatch { field: path.to_owned(), expected });
    if !schema.enum_items.is_empty() {
        let is_known = schema.enum_items.contains(value);
        let names: Vec<String> = schema.enum_items.iter().map(unquoted).collect();
        return if is_known { None } else { mismatch(format!("one of {}", names.join(", "))) };
    }
    if let Some(expected) = wrong_type(schema, value) {
        return mismatch(expected.to_owned());
    }
    if let (Some(items), Value::Array(values)) = (&schema.items, value) {
        let mut values = values.iter().enumerate();
        return values
            .find_map(|(n, value)| find_at(registry, items, value, &format!("{path}[{n}]")));
    }
    if let (Some(values), Value::Object(map)) = (&schema.additional_properties, value) {
        let mut entries = map.iter();
        return entries
            .find_map(|(name, value)| find_at(registry, values, value, &format!("{path}.{name}")));
    }
    let in_all_of = schema.all_of.iter().find_map(|part| find_at(registry, part, value, path));
    in_all_of.or_else(|| {
        schema.properties.iter().find_map(|(name, property)| {
            let path = if path.is_empty() { (*name).to_owned() } else { format!("{path}.{name}") };
            match value.get(name).filter(|value| !value.is_null()) {
                Some(value) => find_at(registry, property, value, &path),
                None if schema.required.contains(name) => {
                    Some(SchemaMismatch { field: path, expected: "a value".to_owned() })
                }
                None => None,
            }
        })
    })
}

fn wrong_type(schema: &MetaSchema, value: &Value) -> Option<&'static str> {
    let max = match schema.format {
        Some("uint8") => u64::from(u8::MAX),
        Some("uint16") => u64::from(u16::MAX),
        Some("uint32") => u64::from(u32::MAX),
        _ => u64::MAX,
    };
    let is_unsigned = schema.format.is_some_and(|format| format.starts_with("uint"));
    let (fits, expected) = match schema.ty {
        "string" if schema.format == Some(Amount::FORMAT) => (
            Amount::parse(value).is_some(),
            "an amount in yuan, such as 12.50, with at most 9 digits before the point and 6 after it",
        ),
        "string" => (value.is_string(), "a string"),
        "boolean" => (value.is_boolean(), "true or false"),
        "number" => (value.is_number(), "a number"),
        "integer" if is_unsigned => {
            (value.as_u64().is_some_and(|value| value <= max), "a non-negative whole number")
        }
        "integer" => (value.is_i64() || value.is_u64(), "a whole number"),
        "array" => (value.is_array(), "a list"),
        "object" => (value.is_object(), "an object"),
        _ => (true, ""),
    };
    (!fits).then_some(expected)
}

fn unquoted(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

#[cfg(test)]
mod tests {
    use poem_openapi::{Enum, Object};
    use serde_json::json;

    use super::*;

    #[derive(Enum)]
    #[oai(rename_all = "snake_case")]
    enum Colour {
        Red,
        DeepBlue,
    }

    #[derive(Object)]
    #[oai(rename_all = "camelCase")]
    struct Wheel {
        colour: Colour,
        #[oai(default)]
        spokes: u8,
    }

    #[derive(Object)]
    #[oai(rename_all = "camelCase")]
    struct Cart {
        /// A field with a description.
        front: Wheel,
        #[oai(default)]
        others: Vec<Wheel>,
        name: Option<String>,
    }

    #[test]
    fn reports_the_first_mismatched_field() {
        let red = json!({ "colour": "red" });
        let cases = [
            (json!({ "front": red }), None),
            (json!({ "front": red, "name": null, "more": 1 }), None),
            (json!([]), Some(("", "an object"))),
            (json!({}), Some(("front", "a value"))),
            (json!({ "front": { "colour": null } }), Some(("front.colour", "a value"))),
            (json!({ "front": red, "name": 1 }), Some(("name", "a string"))),
            (json!({ "front": red, "others": red }), Some(("others", "a list"))),
            (
                json!({ "front": red, "others": [red, { "colour": "blue" }] }),
                Some(("others[1].colour", "one of red, deep_blue")),
            ),
            (
                json!({ "front": { "colour": "red", "spokes": 256 } }),
                Some(("front.spokes", "a non-negative whole number")),
            ),
        ];
        for (body, expected) in cases {
            let expected = expected.map(|(field, expected)| SchemaMismatch {
                field: field.to_owned(),
                expected: expected.to_owned(),
            });
            assert_eq!(find::<Cart>(&body), expected, "{body}");
        }
    }

    #[test]
    fn a_value_of_a_map_is_named_by_its_key() {
        #[derive(Object)]
        struct Call {
            /// A field with a description, as in the API.
            variables: Option<std::collections::BTreeMap<String, String>>,
        }
        let found = find::<Call>(&json!({ "variables": { "name": "a", "order": { "id": 1 } } }));
        let field = "variables.order".to_owned();
        assert_eq!(found, Some(SchemaMismatch { field, expected: "a string".to_owned() }));
    }
}
