//! The TypeScript SDK generator.

use std::fmt::Write as _;

use serde_json::Value;

use super::api::{
    Api, Body, Operation, Parameter, PathSegment, ResponseBody, members, ref_type_name, text,
};
use super::formatting::{camel_case, prefix_lines};

const FILE_HEADER: &str =
    "// Written by `cargo xtask sdk` from openapi/openapi.json: change the API, not this file.\n";

/// Generates `types.ts`.
pub(super) fn types(api: &Api<'_>) -> String {
    let mut out = FILE_HEADER.to_owned();
    for (name, schema) in &api.schemas {
        out += "\n";
        out += &doc_comment(text(&schema["description"]), "");
        if schema["properties"].is_object() {
            let _ = writeln!(out, "export interface {name} {}", object_type(schema, ""));
        } else {
            let _ = writeln!(out, "export type {name} = {};", type_of(schema, ""));
        }
    }
    out
}

/// Generates `operations.ts`.
pub(super) fn operations(api: &Api<'_>) -> String {
    let mut out = format!(
        "{FILE_HEADER}\nimport type {{ Pages }} from \"../pages.js\";\n\
         import {{ type Binary, type CallOptions, type CreateOptions, type Transport, part }} \
         from \"../transport.js\";\n\
         import type * as t from \"./types.js\";\n\n\
         /** The operations of the API. */\nexport class Operations {{\n  \
         readonly #transport: Transport;\n\n  constructor(transport: Transport) {{\n    \
         this.#transport = transport;\n  }}\n"
    );
    for operation in &api.operations {
        out += &method(operation);
    }
    out + "}\n"
}

/// Generates `error-codes.ts`.
pub(super) fn error_codes(api: &Api<'_>) -> String {
    let mut out = format!(
        "{FILE_HEADER}\n/** What is known of a failure. */\nexport interface ErrorCode {{\n  code: string;\n  \
         zh: string;\n  en: string;\n  whatToDoZh: string;\n  whatToDoEn: string;\n}}\n\n\
         /** Failures by their five digits. */\n\
         export const ERROR_CODES: Record<string, ErrorCode | undefined> = {{\n"
    );
    for code in &api.error_codes {
        let _ = writeln!(
            out,
            "  {}: {{\n    code: {},\n    zh: {},\n    en: {},\n    whatToDoZh: {},\n    whatToDoEn: {},\n  }},",
            code["number"],
            code["name"],
            code["zh"],
            code["en"],
            code["whatToDoZh"],
            code["whatToDoEn"]
        );
    }
    out + "};\n"
}

fn method(operation: &Operation<'_>) -> String {
    let mut arguments: Vec<String> =
        operation.arguments().map(|name| format!("{name}: string")).collect();
    let path: String = operation
        .path
        .iter()
        .map(|segment| match segment {
            PathSegment::Text(text) => (*text).to_owned(),
            PathSegment::Account => "${part(this.#transport.account)}".to_owned(),
            PathSegment::Argument(name) => format!("${{part({name})}}"),
        })
        .collect();
    let mut request_fields =
        vec![format!("method: \"{}\"", operation.method), format!("path: () => `{path}`")];
    match &operation.body {
        Some(Body::Json(schema)) => {
            arguments.push(format!("body: {}", qualified_type(schema)));
            request_fields.push("json: body".to_owned());
        }
        Some(Body::Bytes(kind)) => {
            arguments.push("body: Binary".to_owned());
            request_fields.push("bytes: body".to_owned());
            if !kind.contains('*') {
                request_fields.push(format!("mediaType: \"{kind}\""));
            }
        }
        None => {}
    }
    if !operation.parameters.is_empty() {
        let mut fields = String::new();
        for parameter in &operation.parameters {
            fields += &doc_comment(parameter.description, "      ");
            let _ = writeln!(
                fields,
                "      {}?: {};",
                camel_case(parameter.name),
                parameter_type(parameter)
            );
        }
        arguments.push(format!("parameters?: {{\n{fields}    }}"));
        request_fields.push("parameters".to_owned());
        let headers: Vec<String> = operation
            .parameters
            .iter()
            .filter(|parameter| parameter.is_header)
            .map(|parameter| {
                format!("{}: \"{}\"", camel_case(parameter.name), parameter.name.to_lowercase())
            })
            .collect();
        if !headers.is_empty() {
            request_fields.push(format!("headers: {{ {} }}", headers.join(", ")));
        }
    }
    if operation.takes_idempotency_key {
        request_fields.push("creates: true".to_owned());
    }
    if operation.anonymous {
        request_fields.push("anonymous: true".to_owned());
    }
    let options = if operation.takes_idempotency_key { "CreateOptions" } else { "CallOptions" };
    arguments.push(format!("options?: {options}"));
    request_fields.push("options".to_owned());
    let (result, call) = match &operation.response {
        ResponseBody::Empty => ("Promise<void>".to_owned(), "json"),
        ResponseBody::Json(schema) => (format!("Promise<{}>", qualified_type(schema)), "json"),
        ResponseBody::File => ("Promise<Response>".to_owned(), "file"),
        ResponseBody::Events(schema) => {
            (format!("AsyncGenerator<{}, void, undefined>", qualified_type(schema)), "follow")
        }
        ResponseBody::Page(page, _, item) => {
            (format!("Pages<{}, {}>", qualified_type(item), qualified_type(page)), "pages")
        }
    };
    let field = match operation.response {
        ResponseBody::Page(_, field, _) => format!(", \"{field}\""),
        _ => String::new(),
    };
    let description = format!("{}\n\n{}", operation.summary, operation.description);
    format!(
        "\n{}  {}(\n    {},\n  ): {result} {{\n    return this.#transport.{call}({{\n      {},\n    }}{field});\n  }}\n",
        doc_comment(&description, "  "),
        operation.id,
        arguments.join(",\n    "),
        request_fields.join(",\n      "),
    )
}

/// Returns the type that a parameter accepts.
fn parameter_type(parameter: &Parameter<'_>) -> String {
    let kind = qualified_type(parameter.schema);
    match (parameter.accepts_numbers(), parameter.is_time()) {
        (true, _) => format!("number | {kind}"),
        (_, true) => format!("Date | {kind}"),
        _ => kind,
    }
}

/// Returns the type as operations.ts refers to it.
fn qualified_type(schema: &Value) -> String {
    let parts = schema["anyOf"].as_array().or(schema["oneOf"].as_array());
    match (ref_type_name(schema), parts) {
        (Some(name), _) => format!("t.{name}"),
        (None, Some(parts)) if parts.iter().all(|part| ref_type_name(part).is_some()) => {
            parts.iter().map(qualified_type).collect::<Vec<_>>().join(" | ")
        }
        (None, _) => type_of(schema, "    "),
    }
}

fn type_of(schema: &Value, indent: &str) -> String {
    if let Some(name) = ref_type_name(schema) {
        return name;
    }
    if let Some(values) = schema["enum"].as_array() {
        return values.iter().map(Value::to_string).collect::<Vec<_>>().join(" | ");
    }
    for (key, separator) in [("anyOf", " | "), ("oneOf", " | "), ("allOf", " & ")] {
        if let Some(parts) = schema[key].as_array() {
            let mut types: Vec<String> = Vec::new();
            for part in parts.iter().filter(|part| is_type(part)) {
                let part = type_of(part, indent);
                if !types.contains(&part) {
                    types.push(part);
                }
            }
            return types.join(separator);
        }
    }
    match text(&schema["type"]) {
        "string" if schema["format"] == "binary" => "Binary".to_owned(),
        "string" => "string".to_owned(),
        "boolean" => "boolean".to_owned(),
        "integer" | "number" => "number".to_owned(),
        "array" => match type_of(&schema["items"], indent) {
            item if item.contains([' ', '\n']) => format!("Array<{item}>"),
            item => format!("{item}[]"),
        },
        "object" if schema["properties"].is_object() => object_type(schema, indent),
        "object" if schema["additionalProperties"].is_object() => {
            format!("Record<string, {}>", type_of(&schema["additionalProperties"], indent))
        }
        "object" => "Record<string, unknown>".to_owned(),
        _ => "unknown".to_owned(),
    }
}

/// Returns whether the schema defines a type. An `allOf` may hold a bare description next to a
/// `$ref`.
fn is_type(schema: &Value) -> bool {
    ["$ref", "type", "enum", "anyOf", "oneOf", "allOf"].iter().any(|key| !schema[key].is_null())
}

fn object_type(schema: &Value, indent: &str) -> String {
    let inner = format!("{indent}  ");
    let required: Vec<&str> =
        schema["required"].as_array().into_iter().flatten().map(text).collect();
    let mut out = "{\n".to_owned();
    for (name, property) in members(&schema["properties"]) {
        out += &doc_comment(text(&property["description"]), &inner);
        let optional_marker = if required.contains(&name.as_str()) { "" } else { "?" };
        let _ = writeln!(
            out,
            "{inner}{}{optional_marker}: {};",
            property_key(name),
            type_of(property, &inner)
        );
    }
    out + indent + "}"
}

fn property_key(name: &str) -> String {
    let is_identifier = name.chars().all(|ch| ch.is_ascii_alphanumeric() || ch == '_');
    if is_identifier { name.to_owned() } else { format!("\"{name}\"") }
}

fn doc_comment(description: &str, indent: &str) -> String {
    let description = description.trim().replace("*/", "*\u{200b}/");
    match description.lines().count() {
        0 => String::new(),
        1 => format!("{indent}/** {description} */\n"),
        _ => format!("{indent}/**\n{}{indent} */\n", prefix_lines(&description, indent, " * ")),
    }
}
