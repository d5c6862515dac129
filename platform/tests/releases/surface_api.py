"""Lists the public names in an OpenAPI document and an error catalogue."""

from collections.abc import Iterator
from typing import Any

METHODS = {"get", "head", "post", "put", "patch", "delete", "options"}


def api_items(document: Any) -> Iterator[str]:
    for path, methods in document["paths"].items():
        for method in METHODS & methods.keys():
            yield f"operation {method.upper()} {path} {methods[method]['operationId']}"
            yield from _operation_items(methods[method], "field")
    for name, callback in document["x-webhooks"].items():
        yield f"callback {name}"
        yield from _operation_items(callback["post"], "callback-field")
    for name, schema in document["components"]["schemas"].items():
        yield from _schema_items("field", name, schema)


def error_items(catalogue: Any) -> Iterator[str]:
    for error in catalogue:
        yield "error {number} {name} {httpStatus} {statusCode}".format_map(error)


def _operation_items(operation: Any, kind: str) -> Iterator[str]:
    name = operation["operationId"]
    for parameter in operation.get("parameters", []):
        location = f"{name}.{parameter['in']}.{parameter['name']}"
        yield from _schema_items("parameter", location, parameter["schema"])
    messages = {"request": operation.get("requestBody", {}), **operation["responses"]}
    for status, message in messages.items():
        # The error catalogue pins error statuses, and their bodies are named schemas.
        if status.startswith(("4", "5", "default")):
            continue
        for header in message.get("headers", {}):
            yield f"header {name}.{status} {header.lower()}"
        contents = message.get("content", {}) | message.get("x-other-content", {})
        for media_type, content in contents.items():
            subtype = media_type.split(";")[0].split("/")[1]
            yield from _schema_items(kind, f"{name}.{status}({subtype})", content.get("schema", {}))


def _schema_items(kind: str, path: str, schema: Any) -> Iterator[str]:
    """Yields one item per type that a field allows, so allowing another type is an addition."""
    variants = [item for key in ("allOf", "anyOf", "oneOf") for item in schema.get(key, [])]
    if "$ref" in schema:
        yield f"{kind} {path} {schema['$ref'].rsplit('/', 1)[1]}"
    elif "type" in schema or not variants:
        yield f"{kind} {path} {schema.get('type', 'any')}"
    for variant in variants + schema.get("x-also-accepts", []):
        yield from (
            item for item in _schema_items(kind, path, variant) if item != f"{kind} {path} any"
        )
    for value in schema.get("enum", []):
        yield f"enum {path} {value!r}"
    for name, field in schema.get("properties", {}).items():
        yield from _schema_items(kind, f"{path}.{name}", field)
    for key, suffix in (("items", "[]"), ("additionalProperties", ".*")):
        if isinstance(schema.get(key), dict):
            yield from _schema_items(kind, path + suffix, schema[key])
