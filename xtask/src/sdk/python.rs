//! The Python SDK generator.

use std::fmt::Write as _;

use serde_json::Value;

use super::api::{
    Api, Body, Operation, Parameter, PathSegment, ResponseBody, members, ref_type_name, text,
};
use super::formatting::{prefix_lines, snake_case};

const FILE_HEADER: &str =
    "# Written by `cargo xtask sdk` from openapi/openapi.json: change the API, not this file.\n";

/// Python keywords, which cannot name a field or an argument.
const KEYWORDS: &[&str] = &[
    "and", "as", "assert", "async", "await", "break", "class", "continue", "def", "del", "elif",
    "else", "except", "finally", "for", "from", "global", "if", "import", "in", "is", "lambda",
    "nonlocal", "not", "or", "pass", "raise", "return", "try", "while", "with", "yield",
];

/// Generates `types.py`.
pub(super) fn types(api: &Api<'_>) -> String {
    let mut out = format!(
        "\"\"\"The objects of the API: dictionaries with these keys.\"\"\"\n\n{FILE_HEADER}\n\
         from __future__ import annotations\n\nimport sys\nfrom typing import Any, Literal, Union\n\n\
         if sys.version_info >= (3, 11):\n    from typing import NotRequired, TypedDict\nelse:\n    \
         from typing_extensions import NotRequired, TypedDict\n"
    );
    // Subclasses and aliases must come after the classes that they refer to.
    let is_record = |schema: &Value| schema["properties"].is_object();
    for is_record_pass in [true, false] {
        for (name, schema) in
            api.schemas.iter().filter(|(_, schema)| is_record(schema) == is_record_pass)
        {
            out += "\n\n";
            out += &if is_record_pass {
                typed_dict(name, schema, "TypedDict")
            } else {
                alias_or_subclass(api, name, schema)
            };
        }
    }
    out
}

/// Generates `operations.py`.
pub(super) fn operations(api: &Api<'_>) -> String {
    let mut out = format!(
        "\"\"\"The operations of the API.\"\"\"\n\n{FILE_HEADER}\nfrom __future__ import annotations\n\n\
         from datetime import datetime\nfrom typing import Any, Iterator, Literal, Union\n\n\
         from . import types as t\nfrom .pages import Pages\n\
         from .transport import Answer, Binary, Transport, part\n\n\n\
         class Operations:\n    \"\"\"The operations of the API.\"\"\"\n\n    _transport: Transport\n"
    );
    for operation in &api.operations {
        out += &method(operation);
    }
    out
}

/// Generates `error_codes.py`.
pub(super) fn error_codes(api: &Api<'_>) -> String {
    let mut out = format!(
        "\"\"\"What is known of failures.\"\"\"\n\n{FILE_HEADER}\n\
         #: By their five digits: the name, then meaning and what to do, in Chinese and in English.\n\
         ERROR_CODES = {{\n"
    );
    for code in &api.error_codes {
        let _ = writeln!(
            out,
            "    {}: (\n        {},\n        {{\"zh\": ({}, {}), \"en\": ({}, {})}},\n    ),",
            code["number"],
            code["name"],
            code["zh"],
            code["whatToDoZh"],
            code["en"],
            code["whatToDoEn"]
        );
    }
    out + "}\n"
}

fn typed_dict(name: &str, schema: &Value, base: &str) -> String {
    let required: Vec<&str> =
        schema["required"].as_array().into_iter().flatten().map(text).collect();
    let fields = members(&schema["properties"]);
    let type_of = |key: &String, property: &Value| {
        let kind = type_of(property, "");
        if required.contains(&key.as_str()) { kind } else { format!("NotRequired[{kind}]") }
    };
    let description = text(&schema["description"]);
    if fields.keys().all(|key| is_identifier(key)) {
        let mut out = format!("class {name}({base}):\n{}", docstring(description, "    "));
        for (key, property) in fields {
            let _ = writeln!(out, "    {key}: {}", type_of(key, property));
            out += &docstring(text(&property["description"]), "    ");
        }
        if fields.is_empty() && description.is_empty() {
            out += "    pass\n";
        }
        return out;
    }
    // A key that is not a valid identifier needs the functional syntax.
    let mut out = format!(
        "{}{name} = TypedDict(\n    \"{name}\",\n    {{\n",
        prefix_lines(description, "", "# ")
    );
    for (key, property) in fields {
        out += &prefix_lines(text(&property["description"]), "        ", "# ");
        let _ = writeln!(out, "        \"{key}\": {},", quoted(&type_of(key, property)));
    }
    out + "    },\n)\n"
}

/// Generates a schema without its own `properties`: a type alias, or a class that extends another.
fn alias_or_subclass(api: &Api<'_>, name: &str, schema: &Value) -> String {
    let parts: Vec<&Value> = schema["allOf"].as_array().into_iter().flatten().collect();
    if let [own, base] = parts[..]
        && let Some(base) = ref_type_name(base)
    {
        let mut own = own.clone();
        own["description"] = schema["description"].clone();
        // An object without fields is a plain dict, and a class that extends it is no TypedDict.
        let has_fields = api
            .schemas
            .iter()
            .any(|(name, schema)| *name == base && schema["properties"].is_object());
        return typed_dict(name, &own, if has_fields { &base } else { "TypedDict" });
    }
    let kind = match type_of(schema, "\"") {
        quoted if quoted.starts_with('"') => format!("Union[{quoted}]"), // otherwise the alias would be a string
        kind => kind,
    };
    format!("{}{name} = {kind}\n", prefix_lines(text(&schema["description"]), "", "# "))
}

fn method(operation: &Operation<'_>) -> String {
    let mut arguments: Vec<String> =
        operation.arguments().map(|name| format!("{}: str", argument_name(name))).collect();
    let path: String = operation
        .path
        .iter()
        .map(|segment| match segment {
            PathSegment::Text(text) => (*text).to_owned(),
            PathSegment::Account => "{part(self._transport.account)}".to_owned(),
            PathSegment::Argument(name) => format!("{{part({})}}", argument_name(name)),
        })
        .collect();
    let prefix = if path.contains('{') { "f" } else { "" };
    let mut call_args = vec![format!("\"{}\"", operation.method), format!("{prefix}\"{path}\"")];
    match &operation.body {
        Some(Body::Json(schema)) => {
            arguments.push(format!("body: {}", qualified_type(schema)));
            call_args.push("json=body".to_owned());
        }
        Some(Body::Bytes(kind)) => {
            arguments.push("body: Binary".to_owned());
            call_args.push("data=body".to_owned());
            if !kind.contains('*') {
                call_args.push(format!("media_type=\"{kind}\""));
            }
        }
        None => {}
    }
    let mut description =
        format!("{}\n\n{}\n", operation.summary, operation.description.trim_end());
    if !operation.parameters.is_empty() || operation.takes_idempotency_key {
        arguments.push("*".to_owned());
    }
    for (kind, is_header) in [("query", false), ("headers", true)] {
        let mut entries = Vec::new();
        for parameter in
            operation.parameters.iter().filter(|parameter| parameter.is_header == is_header)
        {
            let name = argument_name(parameter.name);
            arguments.push(format!("{name}: {} | None = None", parameter_type(parameter)));
            entries.push(format!("\"{}\": {name}", parameter.name));
            let _ = write!(
                description,
                "\n:param {name}: {}",
                parameter.description.replace('\n', "\n    ")
            );
        }
        if !entries.is_empty() {
            call_args.push(format!("{kind}={{{}}}", entries.join(", ")));
        }
    }
    if operation.takes_idempotency_key {
        arguments.push("idempotency_key: str | None = None".to_owned());
        call_args.push("creates=True".to_owned());
        call_args.push("idempotency_key=idempotency_key".to_owned());
        description += "\n:param idempotency_key: Repeated with the same key, even by another process, it\n    \
                  creates nothing twice. One is made up where none is given.";
    }
    if operation.anonymous {
        call_args.push("anonymous=True".to_owned());
    }
    let (result, call) = match &operation.response {
        ResponseBody::Empty => ("None".to_owned(), "json"),
        ResponseBody::Json(schema) => (qualified_type(schema), "json"),
        ResponseBody::File => ("Answer".to_owned(), "file"),
        ResponseBody::Events(schema) => (format!("Iterator[{}]", qualified_type(schema)), "follow"),
        ResponseBody::Page(page, field, item) => {
            call_args.insert(0, format!("\"{field}\""));
            (format!("Pages[{}, {}]", qualified_type(item), qualified_type(page)), "pages")
        }
    };
    arguments.insert(0, "self".to_owned());
    format!(
        "\n    def {}(\n        {},\n    ) -> {result}:\n{}        return self._transport.{call}(\n            {},\n        )\n",
        snake_case(operation.id),
        arguments.join(",\n        "),
        docstring(&description, "        "),
        call_args.join(",\n            "),
    )
}

/// Returns the type that a parameter accepts.
fn parameter_type(parameter: &Parameter<'_>) -> String {
    let kind = qualified_type(parameter.schema);
    match (parameter.accepts_numbers(), parameter.is_time()) {
        (true, _) => format!("int | {kind}"),
        (_, true) => format!("datetime | {kind}"),
        _ => kind,
    }
}

/// Returns the type as operations.py refers to it.
fn qualified_type(schema: &Value) -> String {
    let parts = schema["anyOf"].as_array().or(schema["oneOf"].as_array());
    match (ref_type_name(schema), parts) {
        (Some(name), _) => format!("t.{name}"),
        (None, Some(parts)) if parts.iter().all(|part| ref_type_name(part).is_some()) => {
            parts.iter().map(qualified_type).collect::<Vec<_>>().join(" | ")
        }
        (None, _) => type_of(schema, ""),
    }
}

/// Returns the Python type of a schema. Names of other types are wrapped in `quote`, for
/// annotations that are evaluated at run time.
fn type_of(schema: &Value, quote: &str) -> String {
    if let Some(name) = ref_type_name(schema) {
        return format!("{quote}{name}{quote}");
    }
    if let Some(values) = schema["enum"].as_array() {
        let values: Vec<String> = values.iter().map(Value::to_string).collect();
        return format!("Literal[{}]", values.join(", "));
    }
    for key in ["anyOf", "oneOf", "allOf"] {
        if let Some(parts) = schema[key].as_array() {
            let mut types: Vec<String> = Vec::new();
            for part in
                parts.iter().filter(|part| !part["$ref"].is_null() || !part["type"].is_null())
            {
                let part = type_of(part, quote);
                if !types.contains(&part) {
                    types.push(part);
                }
            }
            return if types.len() == 1 {
                types.remove(0)
            } else {
                format!("Union[{}]", types.join(", "))
            };
        }
    }
    match text(&schema["type"]) {
        "string" => "str".to_owned(),
        "boolean" => "bool".to_owned(),
        "integer" => "int".to_owned(),
        "number" => "float".to_owned(),
        "array" => format!("list[{}]", type_of(&schema["items"], quote)),
        "object" if schema["additionalProperties"].is_object() => {
            format!("dict[str, {}]", type_of(&schema["additionalProperties"], quote))
        }
        "object" => "dict[str, Any]".to_owned(),
        _ => "Any".to_owned(),
    }
}

fn argument_name(name: &str) -> String {
    let name = snake_case(name);
    if KEYWORDS.contains(&name.as_str()) { name + "_" } else { name }
}

fn is_identifier(key: &str) -> bool {
    !KEYWORDS.contains(&key) && key.chars().all(|ch| ch.is_ascii_alphanumeric() || ch == '_')
}

fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "\\'"))
}

fn docstring(description: &str, indent: &str) -> String {
    let description = description.trim().replace('\\', "\\\\").replace("\"\"\"", "'''");
    match description.lines().count() {
        0 => String::new(),
        1 if !description.ends_with('"') => format!("{indent}\"\"\"{description}\"\"\"\n"),
        _ => {
            let rest = prefix_lines(&description, indent, "");
            format!("{indent}\"\"\"{}{indent}\"\"\"\n", rest.trim_start_matches(' '))
        }
    }
}
