"""Lists the public names that only the source tree shows in full: metrics and SDK names."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

#: File contents by path, relative to the repository root.
Sources = dict[str, str]

PYTHON_SDK = "openapi/sdk/python/src/yunling/"
TYPESCRIPT_SDK = "openapi/sdk/typescript/src/"
PHONEKIT = "phonekit/src/"
DECLARATION = r"(?m)^export (?:async )?(class|interface|type|function|const)\*? (\w+)"
MEMBER = r"(?m)^  (?:(?:async|readonly|static|get) )*\*?(\w+)\??[(:<]"


def read_sources(root: Path) -> Sources:
    files = [*root.glob(f"{PYTHON_SDK}**/*.py"), *root.glob(f"{TYPESCRIPT_SDK}**/*.ts")]
    files.extend(root.glob(f"{PHONEKIT}**/*.ts"))
    for folder in ("platform", "switch", "workers"):
        files.extend((root / folder).rglob("*.rs"))
    names = (str(file.relative_to(root)) for file in files)
    return {
        name: (root / name).read_text() for name in names if not re.search(r"tests(/|\.rs)", name)
    }


def source_items(sources: Sources) -> Iterator[str]:
    yield from _rust_items(sources)
    yield from (f"sdk-python {name}" for name in _python_names(sources))
    yield from (f"sdk-typescript {name}" for name in _typescript_names(sources, "index"))


def _rust_items(sources: Sources) -> Iterator[str]:
    """Reads metrics from source, because /metrics omits a counter until its first event."""
    for path, text in sources.items():
        if not path.endswith(".rs"):
            continue
        code = text.partition("#[cfg(test)]\nmod tests {")[0]
        names = re.findall(r'(?:counter|gauge|histogram)!\(\s*"(\w+)"', code)
        # Some counters reach the macro through a variable.
        names += re.findall(r'"(yunling_\w+_total)"', code)
        yield from (f"metric {name}" for name in names)
        yield from (f"env {name}" for name in re.findall(r'env::var\("(YUNLING_\w+)"', code))


def _python_names(sources: Sources) -> Iterator[str]:
    package = sources[f"{PYTHON_SDK}__init__.py"]
    exported = re.findall(r'"(\w+)"', package.partition("__all__")[2].partition("]")[0])
    yield from exported
    for path, text in sources.items():
        if not path.startswith(PYTHON_SDK):
            continue
        for node in ast.parse(text).body:
            if path == f"{PYTHON_SDK}types.py":
                yield from (f"types.{name}" for name in _defined_names(node))
            elif isinstance(node, ast.ClassDef) and node.name in [*exported, "Operations"]:
                for member in node.body:
                    yield from (f"{node.name}.{name}" for name in _defined_names(member))


def _defined_names(node: ast.stmt) -> Iterator[str]:
    match node:
        case ast.FunctionDef(name="__init__", args=args):
            yield from (f"__init__({arg.arg})" for arg in args.args[1:] + args.kwonlyargs)
            yield from re.findall(r"self\.([a-z]\w*)(?::| =)", ast.unparse(node))
        case (
            ast.FunctionDef(name=name)
            | ast.ClassDef(name=name)
            | ast.AnnAssign(target=ast.Name(id=name))
            | ast.Assign(targets=[ast.Name(id=name)])
        ) if not name.startswith("_"):
            yield name


def _typescript_names(sources: Sources, module: str) -> Iterator[str]:
    text = sources.get(f"{TYPESCRIPT_SDK}{module}.ts", "")
    for declaration in re.finditer(DECLARATION, text):
        kind, name = declaration.groups()
        yield name
        # Generated types take their fields from the OpenAPI document, which is pinned itself.
        if kind in ("class", "interface") and module != "generated/types":
            body = text[declaration.end() :].partition("\n}")[0]
            yield from (f"{name}.{member}" for member in re.findall(MEMBER, body))
    for names, origin in re.findall(r'export (?:type )?(\*|\{[^}]*\}) from "\./(.+)\.js"', text):
        for name in _typescript_names(sources, origin):
            if names == "*" or name.split(".")[0] in re.findall(r"\w+", names):
                yield name
    if "class Yunling extends Operations" in text:
        yield from _typescript_names(sources, "generated/operations")
