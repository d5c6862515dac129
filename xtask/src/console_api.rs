//! Writes down for the console, in Rust, what openapi.json says: a type for each schema and a
//! function for each operation. An operation that changes or goes then fails to compile there.

use anyhow::Result;
use serde_json::{Map, Value};
use std::collections::BTreeSet;
use std::fmt::Write as _;

const HEAD: &str = "//! Long because `cargo xtask openapi` writes it from openapi/openapi.json: change the API, not this file.\n";

/// Where schemas stand.
const SCHEMAS: &str = "#/components/schemas/";

/// Words that cannot name a field or an argument.
const KEYWORDS: &[&str] = &["type", "ref", "match", "use", "move", "in", "for", "loop", "where"];

/// The generated files with their contents, from the root of the clone.
pub(crate) fn files(openapi: &str) -> Result<[(&'static str, String); 2]> {
    let api = crate::openapi::parse(openapi)?;
    Ok([
        ("console/src/api/types.rs", types(&api)),
        ("console/src/api/operations.rs", operations(&api)),
    ])
}

fn types(api: &Value) -> String {
    let mut out = format!("{HEAD}\nuse serde::{{Deserialize, Serialize}};\n");
    let none = Map::new();
    let schemas = api["components"]["schemas"].as_object().unwrap_or(&none);
    for (name, schema) in schemas {
        if name.contains('_') {
            continue; // a branch of a choice, written with the choice
        }
        let written = if schema["enum"].is_array() {
            words(name, schema)
        } else if schema["oneOf"].is_array() && schema["discriminator"].is_object() {
            choice(name, schema, schemas)
        } else if schema["properties"].is_object() || schema["type"] == "object" {
            record(name, schema)
        } else {
            format!("pub type {name} = {};\n", rust_type(schema))
        };
        let _ = write!(out, "\n{}{written}", doc(&schema["description"], ""));
    }
    out
}

fn record(name: &str, schema: &Value) -> String {
    let none = Map::new();
    let required: BTreeSet<&str> =
        schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    let mut out = format!(
        "#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]\n#[serde(default)]\npub struct {name} {{\n"
    );
    for (key, property) in schema["properties"].as_object().unwrap_or(&none) {
        out += &doc(&property["description"], "    ");
        let field = snake(key);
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

/// An enumeration, with its words at hand for lists and addresses.
fn words(name: &str, schema: &Value) -> String {
    let words: Vec<&str> =
        schema["enum"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    let mut out = format!(
        "#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]\npub enum {name} {{\n    #[default]\n"
    );
    for word in &words {
        let _ = writeln!(out, "    #[serde(rename = \"{word}\")]\n    {},", camel(word));
    }
    let all: Vec<String> = words.iter().map(|word| format!("Self::{}", camel(word))).collect();
    let _ = write!(
        out,
        "}}\n\nimpl {name} {{\n    pub const ALL: &[Self] = &[{}];\n\n    pub fn as_str(self) -> &'static str {{\n        match self {{\n",
        all.join(", ")
    );
    for word in &words {
        let _ = writeln!(out, "            Self::{} => \"{word}\",", camel(word));
    }
    out + "        }\n    }\n}\n"
}

/// One of several objects, told apart by a field.
fn choice(name: &str, schema: &Value, schemas: &Map<String, Value>) -> String {
    let tag = schema["discriminator"]["propertyName"].as_str().unwrap_or("type");
    let mut out = format!(
        "#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]\n#[serde(tag = \"{tag}\")]\npub enum {name} {{\n"
    );
    let none = Map::new();
    for (word, branch) in schema["discriminator"]["mapping"].as_object().unwrap_or(&none) {
        let held = branch
            .as_str()
            .and_then(|branch| schemas.get(branch.trim_start_matches(SCHEMAS)))
            .and_then(|branch| {
                branch["allOf"].as_array()?.iter().find(|part| part["$ref"].is_string())
            })
            .map_or_else(|| "serde_json::Value".to_owned(), rust_type);
        let _ = writeln!(out, "    #[serde(rename = \"{word}\")]\n    {}({held}),", camel(word));
    }
    out + "}\n"
}

/// The type of a property, an item, a body.
fn rust_type(schema: &Value) -> String {
    if let Some(name) = schema["$ref"].as_str() {
        return name.trim_start_matches(SCHEMAS).to_owned();
    }
    // Descriptions and defaults stand beside what they are about.
    if let Some(parts) = schema["allOf"].as_array() {
        return parts.first().map_or_else(|| "serde_json::Value".to_owned(), rust_type);
    }
    // The published surface takes texts as numbers too. Texts are right everywhere.
    if let Some(forms) = schema["anyOf"].as_array()
        && forms.iter().any(|form| form["type"] == "string")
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
    let mut out =
        format!("{HEAD}\nuse super::request::{{Raw, Request, part}};\nuse super::types::*;\n");
    let none = Map::new();
    for (path, methods) in api["paths"].as_object().unwrap_or(&none) {
        for (method, operation) in methods.as_object().unwrap_or(&none) {
            if operation["operationId"].is_string() {
                out += &function(path, &method.to_uppercase(), operation);
            }
        }
    }
    out
}

fn function(path: &str, method: &str, operation: &Value) -> String {
    let name = snake(operation["operationId"].as_str().unwrap_or_default());
    let mut arguments = Vec::new();
    let mut filled = Vec::new();
    let mut pattern = String::new();
    for piece in path.split_inclusive('}') {
        match piece.split_once('{') {
            Some((text, parameter)) => {
                let argument = snake(parameter.trim_end_matches('}'));
                arguments.push(format!("{argument}: &str"));
                filled.push(format!("part({argument})"));
                pattern += text;
                pattern += "{}";
            }
            None => pattern += piece,
        }
    }
    let address = if filled.is_empty() {
        format!("\"{path}\".to_owned()")
    } else {
        format!("format!(\"{pattern}\", {})", filled.join(", "))
    };
    let body = &operation["requestBody"]["content"]["application/json"]["schema"];
    let with_body = if body.is_object() {
        arguments.push(format!("body: &{}", rust_type(body)));
        ".json(body)"
    } else {
        ""
    };
    format!(
        "\n{}pub fn {name}({}) -> Request<{}> {{\n    Request::new(\"{method}\", {address}){with_body}\n}}\n",
        doc(&operation["summary"], ""),
        arguments.join(", "),
        answer(operation)
    )
}

/// What success brings: a type, nothing, or bytes.
fn answer(operation: &Value) -> String {
    let none = Map::new();
    let answers = operation["responses"].as_object().unwrap_or(&none);
    let contents = answers
        .iter()
        .filter(|(status, _)| status.starts_with('2'))
        .find_map(|(_, answer)| answer["content"].as_object().filter(|kinds| !kinds.is_empty()));
    match contents {
        None => "()".to_owned(),
        Some(kinds) => match kinds.get("application/json") {
            Some(json) => rust_type(&json["schema"]),
            None => "Raw".to_owned(),
        },
    }
}

/// The first paragraph as a comment.
fn doc(text: &Value, indent: &str) -> String {
    let text = text.as_str().unwrap_or_default();
    text.lines()
        .take_while(|line| !line.trim().is_empty())
        .map(|line| format!("{indent}/// {}\n", line.trim()))
        .collect()
}

fn snake(name: &str) -> String {
    let mut out = String::new();
    for letter in name.chars() {
        if letter.is_ascii_uppercase() {
            if !out.is_empty() {
                out.push('_');
            }
            out.push(letter.to_ascii_lowercase());
        } else {
            out.push(if letter == '-' { '_' } else { letter });
        }
    }
    if KEYWORDS.contains(&out.as_str()) { format!("r#{out}") } else { out }
}

fn camel(word: &str) -> String {
    let mut out = String::new();
    let mut upper = true;
    for letter in word.chars() {
        if !letter.is_ascii_alphanumeric() {
            upper = true;
        } else if upper {
            out.push(letter.to_ascii_uppercase());
            upper = false;
        } else {
            out.push(letter);
        }
    }
    if out.starts_with(|first: char| first.is_ascii_digit()) { format!("N{out}") } else { out }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "a panic with its line is what a test is for")]

    use super::*;
    use serde_json::json;

    /// Without the layout, which is not what these tests are about.
    fn dense(text: &str) -> String {
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_schema_becomes_the_type_that_reads_and_writes_it() {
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
            let written = dense(&types(&api));
            assert!(written.contains(expected), "{expected}\nis not in\n{written}");
        }
    }

    #[test]
    fn an_operation_becomes_a_function_of_what_it_needs() {
        let thing =
            json!({ "application/json": { "schema": { "$ref": "#/components/schemas/Thing" } } });
        let api = json!({ "paths": {
            "/api/v1/things/{thingId}/parts": {
                "put": { "operationId": "putPart", "requestBody": { "content": thing }, "responses": { "201": { "content": thing } } },
                "delete": { "operationId": "deletePart", "responses": { "204": {} } },
            },
            "/api/v1/things.csv": { "get": { "operationId": "things", "responses": { "200": { "content": { "text/csv": {} } } } } },
        }});
        let written = dense(&operations(&api));
        for expected in [
            "pub fn put_part(thing_id: &str, body: &Thing) -> Request<Thing> { \
             Request::new(\"PUT\", format!(\"/api/v1/things/{}/parts\", part(thing_id))).json(body) }",
            "pub fn delete_part(thing_id: &str) -> Request<()>",
            "pub fn things() -> Request<Raw> { Request::new(\"GET\", \"/api/v1/things.csv\".to_owned()) }",
        ] {
            assert!(written.contains(expected), "{expected}\nis not in\n{written}");
        }
        assert!(files("{}").unwrap()[0].1.starts_with(HEAD));
    }
}
