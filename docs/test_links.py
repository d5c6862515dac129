"""Checks that relative links in the repository's Markdown files lead to a file and heading."""

import os
import re
import tempfile
import unittest
from pathlib import Path
from urllib.parse import unquote

ROOT = Path(__file__).resolve().parent.parent
SKIPPED = {"node_modules", "target", "dist", "venv"}


def pages() -> list[Path]:
    found: list[Path] = []
    for folder, children, files in os.walk(ROOT):
        children[:] = [name for name in children if name not in SKIPPED and name[0] != "."]
        found += [Path(folder, name) for name in files if name.endswith(".md")]
    return sorted(found)


def prose(page: Path) -> str:
    """Returns the page without its fenced code blocks."""
    return re.sub(r"(?ms)^ *```.*?^ *```", "", page.read_text("utf-8"))


def anchors(page: Path) -> set[str]:
    """Returns the anchors that GitHub derives from the page's headings."""
    headings = re.findall(r"(?m)^#+ +(.+)$", prose(page))
    return {re.sub(r"[^\w\- ]", "", text.strip().lower()).replace(" ", "-") for text in headings}


def broken_links(page: Path) -> list[str]:
    broken = []
    for link in re.findall(r"\]\(([^)\s]+)[^)]*\)", re.sub(r"`[^`\n]*`", "", prose(page))):
        # A leading slash is a path on a running server, such as /docs/errors.
        if re.match(r"[a-z]+:|/", link):
            continue
        path, _, anchor = unquote(link).partition("#")
        target = page.parent / path if path else page
        if not target.exists() or (
            anchor and target.suffix == ".md" and anchor not in anchors(target)
        ):
            broken.append(link)
    return broken


class Links(unittest.TestCase):
    def test_relative_links_resolve(self) -> None:
        found = pages()
        self.assertIn(ROOT / "docs/README.md", found)
        broken = [f"{page}: {link}" for page in found for link in broken_links(page)]
        self.assertEqual(broken, [])

    def test_missing_files_and_headings_are_reported(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            page = Path(folder, "page.md")
            page.write_text(
                "# The `id` field\n"
                "[a](page.md#the-id-field) [b](#the-id-field) [c](https://example.com) [d](/docs)\n"
                "[e](gone.md) ![f](gone.png) [g](page.md#gone) `[h](code.md)`\n"
                "```\n# gone\n[i](code.md)\n```\n",
                "utf-8",
            )
            self.assertEqual(broken_links(page), ["gone.md", "gone.png", "page.md#gone"])
