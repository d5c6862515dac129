"""Compares the messages in the Rust source with the translation catalogue."""

import re
from collections.abc import Iterator
from pathlib import Path

CATALOGUE = "platform/domain/src/i18n/catalogue"
UNTRANSLATED = "xtask/lint/untranslated.txt"
# Messages in these folders can reach an API client, so they need a translation.
TRANSLATED = (
    "platform/app/src",
    "platform/assets/src",
    "platform/domain/src",
    "platform/src/api",
    "platform/src/cti",
)
SOURCES = ("platform", "switch", "workers")

TEST_FILE = re.compile(r"(^|/|_)(tests?|fakes|fuzzing|properties|scripts|invariants)(/|\.rs)")
TOKEN = re.compile(
    r"""//[^\n]*
    | b?r(?P<hashes>\#*)".*?"(?P=hashes)
    | b?'(?:\\.|[^\\'])'
    | b?"(?:\\.|[^\\"])*"
    | \#\[cfg\(test\)\]
    | \w+!?\(
    | \w+
    | [(){};]""",
    re.S | re.X,
)
# The arguments of these calls are read by developers and operators only.
NOT_SHOWN = re.compile(r"((trace|debug|info|warn|error|unreachable|\w*assert\w*)!|expect|oai)\(")
PLACEHOLDER = re.compile(r"\{[^{}]*\}")
MARKUP = re.compile(r"charset=|max-age=|filename=|xmlns=")
CHINESE = re.compile("[\u4e00-\u9fff]")


def literals(source: str) -> Iterator[str]:
    """Yields each line of the strings that are outside tests, logs and assertions."""
    open_brackets: list[bool] = []
    is_test = False
    for found in TOKEN.finditer(source):
        token = found[0]
        if token == "#[cfg(test)]":
            is_test = True
        elif token == "{":
            open_brackets.append(is_test)
            is_test = False
        elif token == ";":
            is_test = False
        elif token in ")}":
            del open_brackets[-1:]
        elif token.startswith('"'):
            if not any(open_brackets):
                yield from unescape(token[1:-1]).split("\n")
        elif re.fullmatch(r"(\w+!?)?\(", token):
            open_brackets.append(bool(NOT_SHOWN.fullmatch(token)))


def unescape(text: str) -> str:
    return re.sub(r"\\(\n\s*|.)", lambda m: "\n" if m[1] == "n" else m[1].strip(), text)


def is_message(text: str) -> bool:
    """Messages have several words and, unlike titles and descriptions, start in lower case."""
    words = PLACEHOLDER.sub("", text)
    if not re.match(r"[a-z{]", text) or len(CHINESE.findall(words)) > words.count(" "):
        return False
    return bool(re.search(r"[a-z]{2}[,:]? | [a-z]{2}", words)) and not MARKUP.search(words)


def shape(template: str) -> str:
    """Ignores the names and formats of placeholders."""
    return PLACEHOLDER.sub("{}", template)


def lines(path: Path) -> list[str]:
    return [line for line in path.read_text("utf-8").splitlines() if line and line[0] != "#"]


def templates(path: Path) -> list[str]:
    return [line.partition(" => ")[0] for line in lines(path)]


def strings(root: Path, folders: tuple[str, ...]) -> Iterator[tuple[str, str]]:
    for folder in folders:
        for path in sorted((root / folder).rglob("*.rs")):
            name = path.relative_to(root).as_posix()
            if not TEST_FILE.search(name):
                yield from ((name, text) for text in literals(path.read_text("utf-8")))


def missing(root: Path) -> list[str]:
    """Lists the messages without a translation, as `file: message`."""
    known = {shape(one) for path in (root / CATALOGUE).glob("*.txt") for one in templates(path)}
    exempt = lines(root / UNTRANSLATED)
    known.update(shape(line) for line in exempt)
    paths = tuple(line for line in exempt if line.startswith(SOURCES))
    return [
        f"{name}: {text}"
        for name, text in strings(root, TRANSLATED)
        if is_message(text) and shape(text.rstrip()) not in known and not name.startswith(paths)
    ]


def unused(root: Path) -> list[str]:
    """Lists the entries of zh.txt that no source file has."""
    used = {shape(text) for _, text in strings(root, SOURCES)}
    return [one for one in templates(root / CATALOGUE / "zh.txt") if shape(one) not in used]
