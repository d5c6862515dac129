//! Generates the console's API client from openapi.json: a type per schema and a function per
//! operation. Changing or removing an operation then breaks the console's build.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use anyhow::Result;
use serde_json::{Map, Value};

const FILE_HEADER: &str = "//! Long because `cargo xtask openapi` writes it from openapi/openapi.json: change the API, not this file.\n";

const SCHEMA_REF_PREFIX: &str = "#/components/schemas/";

/// Rust keywords that need the `r#` prefix as field or argument names.
const KEYWORDS: &[&str] = &["type", "ref", "match", "use", "move", "in", "for", "loop", "where"];

/// Returns the path and contents of each generated file. Paths are relative to the repository root.
pub(crate) fn files(openapi: &str) -> Result<[(&'static str, String); 2]> {
    let api = crate::openapi::parse(openapi)?;
    Ok([
        ("console/src/api/types.rs", types(&api)),
        ("console/src/api/operations.rs", operations(&api)),
    ])
}

fn types(api: &Value) -> String {
    let mut out = format!("{FILE_HEADER}\nuse serde::{{Deserialize, Serialize}};\n");
    let empty = Map::new();
    let schemas = api["components"]["schemas"].as_object().unwrap_or(&empty);
    for (name, schema) in schemas {
        if name.contains('_') {
            continue; // a `oneOf` branch, generated with its enum
        }
        let code = if schema["enum"].is_array() {
            string_enum(name, schema)
        } else if schema["oneOf"].is_array() && schema["discriminator"].is_object() {
            tagged_enum(name, schema, schemas)
        } else if schema["properties"].is_object() || schema["type"] == "object" {
            struct_type(name, schema)
        } else {
            format!("pub type {name} = {};\n", rust_type(schema))
        };
        let _ = write!(out, "\n{}{code}", doc_comment(&schema["description"], ""));
    }
    out
}

fn struct_type(name: &str, schema: &Value) -> String {
    let empty = Map::new();
    let required: BTreeSet<&str> =
        schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    let mut out = format!(
        "#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]\n#[serde(default)]\npub struct {name} {{\n"
    );
    for (key, property) in schema["properties"].as_object().unwrap_or(&empty) {
        out += &doc_comment(&property["description"], "    ");
        let field = snake_case(key);
        let mut serde = Vec::new();
        if field.trim_start_matches("r#") != key {
            serde.push(format!("rename = \"{key}\""));
        }
        let mut kind = rust_type(property);
        if !required.contains(key.as_str()) {
            serde.push("skip_serializing_if = \"Option::is_none\"".to_owned());
            kind = format!("Option<{kind}>");
        }
        if !serde.is_empty() {
            let _ = writeln!(out, "    #[serde({})]", serde.join(", "));
        }
        let _ = writeln!(out, "    pub {field}: {kind},");
    }
    out + "}\n"
}

/// Generates an enum, with `ALL` and `as_str` for use in lists and URLs.
fn string_enum(name: &str, schema: &Value) -> String {
    let values: Vec<&str> =
        schema["enum"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    let mut out = format!(
        "#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]\npub enum {name} {{\n    #[default]\n"
    );
    for value in &values {
        let _ = writeln!(out, "    #[serde(rename = \"{value}\")]\n    {},", camel_case(value));
    }
    let all: Vec<String> =
        values.iter().map(|value| format!("Self::{}", camel_case(value))).collect();
    let _ = write!(
        out,
        "}}\n\nimpl {name} {{\n    pub const ALL: &[Self] = &[{}];\n\n    pub fn as_str(self) -> &'static str {{\n        match self {{\n",
        all.join(", ")
    );
    for value in &values {
        let _ = writeln!(out, "            Self::{} => \"{value}\",", camel_case(value));
    }
    out + "        }\n    }\n}\n"
}

/// Generates a tagged enum from a `oneOf` with a discriminator.
fn tagged_enum(name: &str, schema: &Value, schemas: &Map<String, Value>) -> String {
    let tag = schema["discriminator"]["propertyName"].as_str().unwrap_or("type");
    let mut out = format!(
        "#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]\n#[serde(tag = \"{tag}\")]\npub enum {name} {{\n"
    );
    let empty = Map::new();
    for (value, branch) in schema["discriminator"]["mapping"].as_object().unwrap_or(&empty) {
        let inner_type = branch
            .as_str()
            .and_then(|branch| schemas.get(branch.trim_start_matches(SCHEMA_REF_PREFIX)))
            .and_then(|branch| {
                branch["allOf"].as_array()?.iter().find(|part| part["$ref"].is_string())
            })
            .map_or_else(|| "serde_json::Value".to_owned(), rust_type);
        let _ = writeln!(
            out,
            "    #[serde(rename = \"{value}\")]\n    {}({inner_type}),",
            camel_case(value)
        );
    }
    out + "}\n"
}

/// Returns the Rust type of a property, array item or body.
fn rust_type(schema: &Value) -> String {
    if let Some(name) = schema["$ref"].as_str() {
        return name.trim_start_matches(SCHEMA_REF_PREFIX).to_owned();
    }
    // `allOf` only attaches a description or default to its first schema.
    if let Some(parts) = schema["allOf"].as_array() {
        return parts.first().map_or_else(|| "serde_json::Value".to_owned(), rust_type);
    }
    // The published API also accepts numbers for strings. A string is always valid.
    if let Some(variants) = schema["anyOf"].as_array()
        && variants.iter().any(|variant| variant["type"] == "string")
    {
        return "String".to_owned();
    }
    match (schema["type"].as_str(), schema["format"].as_str()) {
        (Some("string"), _) => "String".to_owned(),
        (Some("boolean"), _) => "bool".to_owned(),
        (Some("number"), _) => "f64".to_owned(),
        (Some("integer"), Some("uint8" | "uint16" | "uint32")) => "u32".to_owned(),
        (Some("integer"), Some("uint64")) => "u64".to_owned(),
        (Some("integer"), _) => "i64".to_owned(),
        (Some("array"), _) => format!("Vec<{}>", rust_type(&schema["items"])),
        (Some("object"), _) if schema["additionalProperties"].is_object() => format!(
            "std::collections::BTreeMap<String, {}>",
            rust_type(&schema["additionalProperties"])
        ),
        _ => "serde_json::Value".to_owned(),
    }
}

fn operations(api: &Value) -> String {
    let mut out = format!(
        "{FILE_HEADER}\nuse super::request::{{Raw, Request, part}};\nuse super::types::*;\n"
    );
    let empty = Map::new();
    for (path, methods) in api["paths"].as_object().unwrap_or(&empty) {
        for (method, operation) in methods.as_object().unwrap_or(&empty) {
            if operation["operationId"].is_string() {
                out += &function(path, &method.to_uppercase(), operation);
            }
        }
    }
    out
}

fn function(path: &str, method: &str, operation: &Value) -> String {
    let name = snake_case(operation["operationId"].as_str().unwrap_or_default());
    let mut arguments = Vec::new();
    let mut path_arguments = Vec::new();
    let mut pattern = String::new();
    for piece in path.split_inclusive('}') {
        match piece.split_once('{') {
            Some((text, parameter)) => {
                let argument = snake_case(parameter.trim_end_matches('}'));
                arguments.push(format!("{argument}: &str"));
                path_arguments.push(format!("part({argument})"));
                pattern += text;
                pattern += "{}";
            }
            None => pattern += piece,
        }
    }
    let url = if path_arguments.is_empty() {
        format!("\"{path}\".to_owned()")
    } else {
        format!("format!(\"{pattern}\", {})", path_arguments.join(", "))
    };
    let body = &operation["requestBody"]["content"]["application/json"]["schema"];
    let with_body = if body.is_object() {
        arguments.push(format!("body: &{}", rust_type(body)));
        ".json(body)"
    } else {
        ""
    };
    format!(
        "\n{}pub fn {name}({}) -> Request<{}> {{\n    Request::new(\"{method}\", {url}){with_body}\n}}\n",
        doc_comment(&operation["summary"], ""),
        arguments.join(", "),
        response_type(operation)
    )
}

/// Returns the type of a successful response: a schema's type, `()` or raw bytes.
fn response_type(operation: &Value) -> String {
    let empty = Map::new();
    let responses = operation["responses"].as_object().unwrap_or(&empty);
    let contents =
        responses.iter().filter(|(status, _)| status.starts_with('2')).find_map(|(_, response)| {
            response["content"].as_object().filter(|media_types| !media_types.is_empty())
        });
    match contents {
        None => "()".to_owned(),
        Some(media_types) => match media_types.get("application/json") {
            Some(json) => rust_type(&json["schema"]),
            None => "Raw".to_owned(),
        },
    }
}

/// Formats the first paragraph as a doc comment.
fn doc_comment(text: &Value, indent: &str) -> String {
    let text = text.as_str().unwrap_or_default();
    text.lines()
        .take_while(|line| !line.trim().is_empty())
        .map(|line| format!("{indent}/// {}\n", line.trim()))
        .collect()
}

fn snake_case(name: &str) -> String {
    let mut out = String::new();
    for ch in name.chars() {
        if ch.is_ascii_uppercase() {
            if !out.is_empty() {
                out.push('_');
            }
            out.push(ch.to_ascii_lowercase());
        } else {
            out.push(if ch == '-' { '_' } else { ch });
        }
    }
    if KEYWORDS.contains(&out.as_str()) { format!("r#{out}") } else { out }
}

fn camel_case(name: &str) -> String {
    let mut out = String::new();
    let mut upper = true;
    for ch in name.chars() {
        if !ch.is_ascii_alphanumeric() {
            upper = true;
        } else if upper {
            out.push(ch.to_ascii_uppercase());
            upper = false;
        } else {
            out.push(ch);
        }
    }
    if out.starts_with(|first: char| first.is_ascii_digit()) { format!("N{out}") } else { out }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use serde_json::json;

    use super::*;

    /// Normalises whitespace, because these tests ignore layout.
    fn collapse_whitespace(text: &str) -> String {
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn schema_becomes_serde_type() {
        let cases = [
            (
                json!({ "type": "object", "required": ["callId"], "properties": {
                    "callId": { "type": "string" },
                    "type": { "type": "integer", "format": "uint8" },
                    "list": { "type": "array", "items": { "$ref": "#/components/schemas/Leg" } },
                }}),
                "#[serde(rename = \"callId\")] pub call_id: String, \
                 #[serde(skip_serializing_if = \"Option::is_none\")] pub list: Option<Vec<Leg>>, \
                 #[serde(skip_serializing_if = \"Option::is_none\")] pub r#type: Option<u32>, }",
            ),
            (
                json!({ "type": "string", "enum": ["no-answer", "calls:read"] }),
                "pub const ALL: &[Self] = &[Self::NoAnswer, Self::CallsRead];",
            ),
            (
                json!({ "type": "array", "items": { "type": "number" } }),
                "pub type Thing = Vec<f64>;",
            ),
        ];
        for (schema, expected) in cases {
            let api = json!({ "components": { "schemas": { "Thing": schema } } });
            let code = collapse_whitespace(&types(&api));
            assert!(code.contains(expected), "{expected}\nis not in\n{code}");
        }
    }

    #[test]
    fn operation_becomes_typed_function() {
        let thing =
            json!({ "application/json": { "schema": { "$ref": "#/components/schemas/Thing" } } });
        let api = json!({ "paths": {
            "/api/v1/things/{thingId}/parts": {
                "put": { "operationId": "putPart", "requestBody": { "content": thing }, "responses": { "201": { "content": thing } } },
                "delete": { "operationId": "deletePart", "responses": { "204": {} } },
            },
            "/api/v1/things.csv": { "get": { "operationId": "things", "responses": { "200": { "content": { "text/csv": {} } } } } },
        }});
        let code = collapse_whitespace(&operations(&api));
        for expected in [
            "pub fn put_part(thing_id: &str, body: &Thing) -> Request<Thing> { \
             Request::new(\"PUT\", format!(\"/api/v1/things/{}/parts\", part(thing_id))).json(body) }",
            "pub fn delete_part(thing_id: &str) -> Request<()>",
            "pub fn things() -> Request<Raw> { Request::new(\"GET\", \"/api/v1/things.csv\".to_owned()) }",
        ] {
            assert!(code.contains(expected), "{expected}\nis not in\n{code}");
        }
        assert!(files("{}").unwrap()[0].1.starts_with(FILE_HEADER));
    }
}
