"""Lists PhoneKit's functions, events, fields and codes from its package's type declarations."""

import posixpath
import re
from collections.abc import Iterator

from surface_source import PHONEKIT, Sources

STRING = r'"(?:[^"\\\n]|\\.)*"'
COMMENT = re.compile(rf"({STRING})|/\*.*?\*/|//[^\n]*", re.DOTALL)
#: Up to the next top-level statement. A `<` after the name marks a generic type.
DECLARATION = re.compile(r"(?ms)^(export )?(?:interface|type|const) (\w+)(<?)(.*?)(?=^[a-z]|\Z)")
RE_EXPORT = re.compile(r'export (?:type )?(\*|\{[^}]*\}) from "(\..+)\.js"')
IMPORT = re.compile(r'import type \{[^}]*\} from "(\..+)\.js"')
TOKEN = re.compile(rf"{STRING}|\w+|\S")


def phonekit_items(sources: Sources) -> Iterator[str]:
    yield from _exports(sources, f"{PHONEKIT}index.ts")
    for path, text in sources.items():
        if path.startswith(PHONEKIT):
            # The failures that PhoneKit detects itself are not in the server's error catalogue.
            yield from (f"phonekit-code {code}" for code in re.findall(r'"(9\d{4})"', text))


def _exports(sources: Sources, path: str) -> Iterator[str]:
    text = _code(sources, path)
    types: dict[str, str] = {}
    for module in [*(_resolve(path, origin) for origin in IMPORT.findall(text)), path]:
        declarations = DECLARATION.findall(_code(sources, module))
        types |= {name: body for _, name, generic, body in declarations if not generic}
    for exported, name, _, body in DECLARATION.findall(text):
        if exported:
            yield f"phonekit {name}"
            yield from _members(name, body, _without(types, name))
    for names, origin in RE_EXPORT.findall(text):
        for item in _exports(sources, _resolve(path, origin)):
            if names == "*" or re.split(r"[ .]", item)[1] in re.findall(r"\w+", names):
                yield item


def _members(path: str, body: str, types: dict[str, str]) -> Iterator[str]:
    """Expands named types, so that giving an inline type a name changes no item."""
    tokens = ["", *TOKEN.findall(body), ""]
    # The path at each open brace. The last entry is the member that is being read.
    paths = [path]
    for before, token, after in zip(tokens, tokens[1:], tokens[2:], strict=False):
        if token == "{":
            paths.append(paths[-1])
        elif token == "}":
            paths.pop()
        elif token.startswith('"'):
            yield f"phonekit-value {paths[-1]} {token}"
        elif len(paths) > 1 and before in ("{", ";", "readonly") and after in tuple("?:(<"):
            paths[-1] = f"{paths[-2]}.{token}"
            yield f"phonekit {paths[-1]}"
        elif token in types and before != "keyof":
            yield from _members(paths[-1], types[token], _without(types, token))


def _without(types: dict[str, str], name: str) -> dict[str, str]:
    """Stops the expansion of a recursive type."""
    return {key: body for key, body in types.items() if key != name}


def _code(sources: Sources, path: str) -> str:
    return COMMENT.sub(lambda match: match[1] or "", sources.get(path, ""))


def _resolve(path: str, origin: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(path), f"{origin}.ts"))
