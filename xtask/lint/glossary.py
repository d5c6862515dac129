"""Finds non-standard terms in the names and comments of Rust files (docs/development/style.md)."""

import re
from collections.abc import Iterator
from pathlib import Path

# Each term, and what to write instead.
TERMS: dict[str, str] = {
    **dict.fromkeys(["whoever", "somebody", "anybody", "nobody"], "the party's name"),
    **dict.fromkeys(["patience", "patiently"], "timeout"),
    **dict.fromkeys(["octet", "octets"], "bytes"),
    **dict.fromkeys(["story", "stories"], "event log"),
    **dict.fromkeys(["seat", "seats"], "slot or permit"),
    **dict.fromkeys(["errand", "errands"], "background request"),
    **dict.fromkeys(["poke", "poked"], "wake"),
    **dict.fromkeys(["wish", "wishes"], "request"),
    "courier": "sender",
    "dice": "rng",
    "figures": "stats or metrics",
    "keeper": "supervisor or writer",
    "misfit": "schema mismatch",
    "outlook": "backlog",
    "shunned": "failed targets",
    "strays": "out-of-dialog messages",
    "tenure": "ACD ownership",
    "told": "notified or reported",
}

# Released fields and columns keep their names. Comments quote them in backticks.
RELEASED = re.compile(r"when_nobody\w*|Nobody|[Oo]ctets|figures|story")
MIGRATION = re.compile(r"m\d{8}_\w+\.rs")

COMMENT_OR_LITERAL = re.compile(
    r"(?P<comment>//[^\n]*)"
    r'|r(?P<hashes>#+)".*?"(?P=hashes)'
    r'|"(?:[^"\\]|\\.)*"'
    r"|'(?:[^'\\]|\\.)'",
    re.DOTALL,
)
WORD = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+")


def terms_in(text: str) -> Iterator[str]:
    """Yields the terms in prose or in snake_case and CamelCase names."""
    return (word for word in map(str.lower, WORD.findall(text)) if word in TERMS)


def check(source: str) -> list[tuple[int, str]]:
    """Returns the line and term of each finding. String literals are not checked."""
    found: list[tuple[int, str]] = []
    lowered = source.lower()
    if not any(term in lowered for term in TERMS):
        return found

    def blank(match: re.Match[str]) -> str:
        for term in terms_in(re.sub(r"`[^`]*`", "", match["comment"] or "")):
            found.append((source.count("\n", 0, match.start()) + 1, term))
        return " " + "\n" * match[0].count("\n")

    for number, line in enumerate(COMMENT_OR_LITERAL.sub(blank, source).split("\n"), 1):
        names = (name for name in re.findall(r"\w+", line) if not RELEASED.fullmatch(name))
        found += [(number, term) for term in terms_in(" ".join(names))]
    return sorted(found)


def findings(root: Path, files: list[Path]) -> list[str]:
    """Checks the paths and contents of `files`, which are relative to `root`."""
    found: list[str] = []
    for path in files:
        if MIGRATION.fullmatch(path.name):
            continue
        in_path = [(1, term) for term in terms_in(str(path))]
        for line, term in in_path + check((root / path).read_text(encoding="utf-8")):
            found.append(f"{path}:{line}: `{term}`: use {TERMS[term]}")
    return found
