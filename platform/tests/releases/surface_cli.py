"""Lists the commands, flags and configuration keys that a binary accepts."""

import hashlib
import json
import re
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

#: Runs the binary with the given arguments and returns everything that it prints.
Runner = Callable[[list[str]], str]

HIDDEN_COMMANDS = ["carrier-sim"]
UNKNOWN = "no_such_name"
#: Removed at exit. Its files are named by content, so equal arguments give equal output.
PROBES = tempfile.TemporaryDirectory()


def command_items(run: Runner, command: tuple[str, ...] = ()) -> Iterator[str]:
    name = " ".join(["yunling", *command])
    text = run([*command, "-h"])
    if text.startswith("error:"):
        return
    yield f"command {name}"
    options = re.findall(r"(?m)^ {2,6}(?:(-\w), )?(--[\w-]+)(.*(?:\n {8,}.*)*)", text)
    for short, flag, description in options:
        yield from (f"flag {name} {spelling}" for spelling in (short, flag) if spelling)
        for variable in re.findall(r"\[env:\s+(\w+)", description):
            yield f"env {name} {flag} {variable}"
        for values in re.findall(r"\[possible\s+values:([^]]+)", description):
            yield from (f"flag-value {name} {flag} {value.strip()}" for value in values.split(","))
    section = text.partition("Commands:\n")[2].partition("\n\n")[0]
    for child in re.findall(r"(?m)^  (\S+)", section) + ([] if command else HIDDEN_COMMANDS):
        if child != "help":
            yield from command_items(run, (*command, child))


def config_items(run: Runner) -> Iterator[str]:
    """Lists the keys of node settings and of resource files."""
    # Neither command gets further than parsing: the settings are incomplete, and the data folder
    # has no operator token.
    settings = ["migrate", "--plan", "--config"]
    resources = ["apply", "--plan", "--data", PROBES.name, "--file"]
    yield from _key_items("config", lambda file: run([*settings, file]), ())
    yield from _key_items("resource", lambda file: run([*resources, file]), ())


def _key_items(kind: str, parse: Callable[[str], str], path: tuple[str, ...]) -> Iterator[str]:
    """Puts an unknown name at `path` and reads the accepted names from the parser's error."""

    def probe(value: object) -> str:
        for key in reversed(path):
            value = [value] if key == "[]" else {key: value}
        text = json.dumps(value).encode()
        file = Path(PROBES.name, f"{hashlib.sha256(text).hexdigest()}.yaml")
        file.write_bytes(text)
        return parse(str(file))

    name = ".".join(path).replace(".[]", "[]")
    if path and path[-1] != "[]":
        yield f"{kind} {name}"
    error = probe({UNKNOWN: 0})
    children = ["[]"] if "expected a sequence" in error else _expected(error, "field")
    for child in children:
        yield from _key_items(kind, parse, (*path, child))
    # The OpenAPI document already lists the enum values of resources.
    if not children and kind == "config":
        for value in _expected(probe(UNKNOWN), "variant"):
            yield f"config-value {name} {value}"


def _expected(error: str, noun: str) -> list[str]:
    names = error.partition(f"unknown {noun} `{UNKNOWN}`")[2].partition("\n")[0]
    return re.findall(r"`([^`]+)`", names)
