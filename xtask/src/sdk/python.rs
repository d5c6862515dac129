//! The generated half of the Python SDK.

use super::api::{Answer, Api, Body, Operation, Parameter, Piece, members, referred, text};
use super::words::{lines, snake};
use serde_json::Value;
use std::fmt::Write as _;

const HEAD: &str =
    "# Written by `cargo xtask sdk` from openapi/openapi.json: change the API, not this file.\n";

/// Words that cannot name a field or an argument.
const KEYWORDS: &[&str] = &[
    "and", "as", "assert", "async", "await", "break", "class", "continue", "def", "del", "elif",
    "else", "except", "finally", "for", "from", "global", "if", "import", "in", "is", "lambda",
    "nonlocal", "not", "or", "pass", "raise", "return", "try", "while", "with", "yield",
];

/// `types.py`
pub(super) fn types(api: &Api<'_>) -> String {
    let mut out = format!(
        "\"\"\"The objects of the API: dictionaries with these keys.\"\"\"\n\n{HEAD}\n\
         from __future__ import annotations\n\nimport sys\nfrom typing import Any, Literal, Union\n\n\
         if sys.version_info >= (3, 11):\n    from typing import NotRequired, TypedDict\nelse:\n    \
         from typing_extensions import NotRequired, TypedDict\n"
    );
    // A class that extends another stands behind it; so does a name for others.
    let is_record = |schema: &Value| schema["properties"].is_object();
    for wanted in [true, false] {
        for (name, schema) in api.schemas.iter().filter(|(_, schema)| is_record(schema) == wanted) {
            out += "\n\n";
            out +=
                &if wanted { record(name, schema, "TypedDict") } else { other(api, name, schema) };
        }
    }
    out
}

/// `operations.py`
pub(super) fn operations(api: &Api<'_>) -> String {
    let mut out = format!(
        "\"\"\"The operations of the API.\"\"\"\n\n{HEAD}\nfrom __future__ import annotations\n\n\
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

/// `error_codes.py`
pub(super) fn error_codes(api: &Api<'_>) -> String {
    let mut out = format!(
        "\"\"\"What is known of failures.\"\"\"\n\n{HEAD}\n\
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

fn record(name: &str, schema: &Value, base: &str) -> String {
    let required: Vec<&str> =
        schema["required"].as_array().into_iter().flatten().map(text).collect();
    let fields = members(&schema["properties"]);
    let type_of = |key: &String, property: &Value| {
        let kind = type_of(property, "");
        if required.contains(&key.as_str()) { kind } else { format!("NotRequired[{kind}]") }
    };
    let about = text(&schema["description"]);
    if fields.keys().all(|key| is_name(key)) {
        let mut out = format!("class {name}({base}):\n{}", doc(about, "    "));
        for (key, property) in fields {
            let _ = writeln!(out, "    {key}: {}", type_of(key, property));
            out += &doc(text(&property["description"]), "    ");
        }
        if fields.is_empty() && about.is_empty() {
            out += "    pass\n";
        }
        return out;
    }
    // A key that is a word of the language can only be written as a text.
    let mut out =
        format!("{}{name} = TypedDict(\n    \"{name}\",\n    {{\n", lines(about, "", "# "));
    for (key, property) in fields {
        out += &lines(text(&property["description"]), "        ", "# ");
        let _ = writeln!(out, "        \"{key}\": {},", quoted(&type_of(key, property)));
    }
    out + "    },\n)\n"
}

/// What is no object with fields of its own: a name for other types, or one object and more.
fn other(api: &Api<'_>, name: &str, schema: &Value) -> String {
    let parts: Vec<&Value> = schema["allOf"].as_array().into_iter().flatten().collect();
    if let [own, base] = parts[..]
        && let Some(base) = referred(base)
    {
        let mut own = own.clone();
        own["description"] = schema["description"].clone();
        // An object without fields is a plain dict, and a class that extends it is no TypedDict.
        let has_fields = api
            .schemas
            .iter()
            .any(|(name, schema)| *name == base && schema["properties"].is_object());
        return record(name, &own, if has_fields { &base } else { "TypedDict" });
    }
    let kind = match type_of(schema, "\"") {
        quoted if quoted.starts_with('"') => format!("Union[{quoted}]"), // else it were a text
        kind => kind,
    };
    format!("{}{name} = {kind}\n", lines(text(&schema["description"]), "", "# "))
}

fn method(operation: &Operation<'_>) -> String {
    let mut arguments: Vec<String> =
        operation.arguments().map(|name| format!("{}: str", argument(name))).collect();
    let path: String = operation
        .path
        .iter()
        .map(|piece| match piece {
            Piece::Text(text) => (*text).to_owned(),
            Piece::Account => "{part(self._transport.account)}".to_owned(),
            Piece::Argument(name) => format!("{{part({})}}", argument(name)),
        })
        .collect();
    let prefix = if path.contains('{') { "f" } else { "" };
    let mut order = vec![format!("\"{}\"", operation.method), format!("{prefix}\"{path}\"")];
    match &operation.body {
        Some(Body::Json(schema)) => {
            arguments.push(format!("body: {}", qualified(schema)));
            order.push("json=body".to_owned());
        }
        Some(Body::Bytes(kind)) => {
            arguments.push("body: Binary".to_owned());
            order.push("data=body".to_owned());
            if !kind.contains('*') {
                order.push(format!("media_type=\"{kind}\""));
            }
        }
        None => {}
    }
    let mut about = format!("{}\n\n{}\n", operation.summary, operation.description.trim_end());
    if !operation.parameters.is_empty() || operation.creates {
        arguments.push("*".to_owned());
    }
    for (kind, is_header) in [("query", false), ("headers", true)] {
        let mut given = Vec::new();
        for one in operation.parameters.iter().filter(|one| one.is_header == is_header) {
            let name = argument(one.name);
            arguments.push(format!("{name}: {} | None = None", taken(one)));
            given.push(format!("\"{}\": {name}", one.name));
            let _ = write!(about, "\n:param {name}: {}", one.description.replace('\n', "\n    "));
        }
        if !given.is_empty() {
            order.push(format!("{kind}={{{}}}", given.join(", ")));
        }
    }
    if operation.creates {
        arguments.push("idempotency_key: str | None = None".to_owned());
        order.push("creates=True".to_owned());
        order.push("idempotency_key=idempotency_key".to_owned());
        about += "\n:param idempotency_key: Repeated with the same key, even by another process, it\n    \
                  creates nothing twice. One is made up where none is given.";
    }
    if operation.anonymous {
        order.push("anonymous=True".to_owned());
    }
    let (result, call) = match &operation.answer {
        Answer::Nothing => ("None".to_owned(), "json"),
        Answer::Json(schema) => (qualified(schema), "json"),
        Answer::File => ("Answer".to_owned(), "file"),
        Answer::Events(schema) => (format!("Iterator[{}]", qualified(schema)), "follow"),
        Answer::Page(page, field, item) => {
            order.insert(0, format!("\"{field}\""));
            (format!("Pages[{}, {}]", qualified(item), qualified(page)), "pages")
        }
    };
    arguments.insert(0, "self".to_owned());
    format!(
        "\n    def {}(\n        {},\n    ) -> {result}:\n{}        return self._transport.{call}(\n            {},\n        )\n",
        snake(operation.id),
        arguments.join(",\n        "),
        doc(&about, "        "),
        order.join(",\n            "),
    )
}

/// What may be given for a parameter.
fn taken(one: &Parameter<'_>) -> String {
    let kind = qualified(one.schema);
    match (one.takes_numbers(), one.is_time()) {
        (true, _) => format!("int | {kind}"),
        (_, true) => format!("datetime | {kind}"),
        _ => kind,
    }
}

/// The type from the point of view of operations.py.
fn qualified(schema: &Value) -> String {
    let parts = schema["anyOf"].as_array().or(schema["oneOf"].as_array());
    match (referred(schema), parts) {
        (Some(name), _) => format!("t.{name}"),
        (None, Some(parts)) if parts.iter().all(|part| referred(part).is_some()) => {
            parts.iter().map(qualified).collect::<Vec<_>>().join(" | ")
        }
        (None, _) => type_of(schema, ""),
    }
}

/// The type; the names of others stand between `quote`s where they are needed at run time.
fn type_of(schema: &Value, quote: &str) -> String {
    if let Some(name) = referred(schema) {
        return format!("{quote}{name}{quote}");
    }
    if let Some(words) = schema["enum"].as_array() {
        let words: Vec<String> = words.iter().map(Value::to_string).collect();
        return format!("Literal[{}]", words.join(", "));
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

fn argument(name: &str) -> String {
    let name = snake(name);
    if KEYWORDS.contains(&name.as_str()) { name + "_" } else { name }
}

fn is_name(key: &str) -> bool {
    !KEYWORDS.contains(&key)
        && key.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_')
}

fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "\\'"))
}

fn doc(about: &str, indent: &str) -> String {
    let about = about.trim().replace('\\', "\\\\").replace("\"\"\"", "'''");
    match about.lines().count() {
        0 => String::new(),
        1 if !about.ends_with('"') => format!("{indent}\"\"\"{about}\"\"\"\n"),
        _ => {
            let rest = lines(&about, indent, "");
            format!("{indent}\"\"\"{}{indent}\"\"\"\n", rest.trim_start_matches(' '))
        }
    }
}
