//! Adds the bounds and formats that poem-openapi's types lack to parameters and fields, by name. A
//! name means the same in every operation. SDK generators use them, as do the tests that generate
//! valid requests for each operation (openapi/tests).

use serde_json::{Map, Value, json};

/// The admin API's request schemas. The `/Accounts` API's are excluded, because its fields accept
/// more.
const REQUEST_SCHEMAS: [&str; 10] = [
    "CdrConditions",
    "CdrExportScheduleOrder",
    "CdrPush",
    "ForgottenPassword",
    "NewApiKey",
    "NewCampaign",
    "NewDoNotCall",
    "NewInvitation",
    "ResendRequest",
    "ZoneOfPrefix",
];

/// Adds constraints to each of an operation's parameters.
pub(super) fn complete(operation: &mut Value) {
    let parameters = operation.get_mut("parameters").and_then(Value::as_array_mut);
    for parameter in parameters.into_iter().flatten() {
        let location = parameter["in"].as_str().unwrap_or_default();
        let name = parameter["name"].as_str().unwrap_or_default();
        let constraints = parameter_constraints(location, name);
        add_constraints(&mut parameter["schema"], constraints);
    }
}

/// Adds constraints to request schemas, and bounds to every unsigned integer.
pub(super) fn complete_schemas(document: &mut Value) {
    for name in REQUEST_SCHEMAS {
        let properties = document["components"]["schemas"][name]["properties"].as_object_mut();
        for (field, schema) in properties.into_iter().flatten() {
            let constraints = field_constraints(field);
            let is_array = schema.get("items").is_some();
            add_constraints(if is_array { &mut schema["items"] } else { schema }, constraints);
        }
    }
    // poem-openapi does not describe `deny_unknown_fields`.
    for name in [
        "MissedCallReturn",
        "MissedCallUpdate",
        "NewLedgerEntry",
        "NewListedCaller",
        "VoicemailUpdate",
    ] {
        document["components"]["schemas"][name]["additionalProperties"] = false.into();
    }
    bound_numbers(document);
}

/// Skips references, because the referenced schema has its own constraints.
fn add_constraints(schema: &mut Value, constraints: Value) {
    if let (Value::Object(schema), Value::Object(constraints)) = (schema, constraints)
        && !schema.contains_key("$ref")
    {
        schema.extend(constraints);
    }
}

/// Uses a named `format` where no pattern fits: a phone number has many forms, and a cursor is
/// opaque.
fn parameter_constraints(location: &str, name: &str) -> Value {
    match (location, name) {
        ("query", "limit") => json!({ "minimum": 1, "maximum": 500, "default": 50 }),
        ("query", "pageNo" | "pageSize") => json!({ "minimum": 1 }),
        ("query", "hours") => json!({ "minimum": 1, "maximum": 744 }),
        ("query", "activity") => {
            json!({ "enum": ["signed_off", "ready", "paused", "ringing", "talking", "wrap_up"] })
        }
        ("query", "cursor") => json!({ "format": "cursor" }),
        ("query", "to" | "from" | "number") | ("path", "number") => {
            json!({ "format": "phone-number" })
        }
        ("header", "If-Match") => {
            json!({ "format": "etag", "pattern": r#"^(\*|(W/)?"[0-9]{1,9}")$"# })
        }
        ("header", "If-None-Match") => json!({ "enum": ["*"] }),
        ("query" | "path", _) => field_constraints(name),
        _ => Value::Null,
    }
}

fn field_constraints(name: &str) -> Value {
    let format = match name {
        "since" | "until" | "startsAt" | "endsAt" => "date-time",
        "to" | "from" | "number" => "phone-number",
        "email" => "email",
        "zone" => "time-zone",
        "cron" => "cron",
        "allowedAddresses" => "ip-range",
        "result" => return json!({ "minimum": 0, "maximum": 1 }),
        "byeType" => return json!({ "minimum": 0, "maximum": 5 }),
        _ => return Value::Null,
    };
    json!({ "format": format })
}

/// poem-openapi emits only a format such as `uint16`, which validators ignore.
fn bound_numbers(value: &mut Value) {
    match value {
        Value::Object(object) => {
            if let Some(maximum) = format_maximum(object) {
                object.entry("minimum").or_insert_with(|| json!(0));
                object.entry("maximum").or_insert(maximum);
            }
            object.values_mut().for_each(bound_numbers);
        }
        Value::Array(values) => values.iter_mut().for_each(bound_numbers),
        _ => {}
    }
}

fn format_maximum(schema: &Map<String, Value>) -> Option<Value> {
    match schema.get("format")?.as_str()? {
        "uint8" => Some(json!(u8::MAX)),
        "uint16" => Some(json!(u16::MAX)),
        "uint32" => Some(json!(u32::MAX)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{REQUEST_SCHEMAS, complete, complete_schemas};
    use crate::api::spec::spec;

    #[test]
    fn parameters_and_fields_get_constraints() {
        let mut operation = json!({ "parameters": [
            { "in": "query", "name": "limit", "schema": { "type": "integer", "format": "uint32" } },
            { "in": "query", "name": "state", "schema": { "$ref": "#/x" } },
            { "in": "query", "name": "zone", "schema": { "type": "string" } },
        ] });
        complete(&mut operation);
        let schema = |n: usize| operation["parameters"][n]["schema"].clone();
        assert_eq!(
            (schema(0)["maximum"].as_i64(), schema(1)),
            (Some(500), json!({ "$ref": "#/x" }))
        );
        assert_eq!(schema(2)["format"], "time-zone");
        let mut empty_operation = json!({});
        complete(&mut empty_operation);
        assert_eq!(empty_operation, json!({}), "an operation without parameters is unchanged");

        let mut document = spec();
        for name in REQUEST_SCHEMAS {
            assert!(document["components"]["schemas"][name].is_object(), "no schema {name}");
        }
        let original = document.clone();
        complete_schemas(&mut document);
        assert!(document == original, "completing the schemas is idempotent");
        let properties = &original["components"]["schemas"]["NewApiKey"]["properties"];
        assert_eq!(properties["allowedAddresses"]["items"]["format"], "ip-range");
    }
}
