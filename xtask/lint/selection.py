"""Selects the files to lint. Works without Git, so it also covers untracked files."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PYTHON = {".py", ".pyi"}
JAVASCRIPT = {".js", ".mjs", ".cjs", ".jsx", ".ts", ".mts", ".cts", ".tsx"}
GENERATED_FOLDERS = {".git", "node_modules", "target", "dist"}


def exempt_files() -> set[Path]:
    lines = Path(__file__).with_name("exempt.txt").read_text().splitlines()
    return {Path(line) for line in lines if line and not line.startswith("#")}


def new_files(root: Path, suffixes: set[str]) -> list[Path]:
    """Returns the files that are not exempt, relative to `root`."""
    found: set[Path] = set()
    for folder, children, names in os.walk(root):
        children[:] = [name for name in children if not _is_generated(Path(folder, name))]
        found.update(Path(folder, name).relative_to(root) for name in names)
    return sorted(path for path in found - exempt_files() if path.suffix in suffixes)


def new_sources(root: Path, suffixes: set[str]) -> list[Path]:
    """Returns the new files that are not tests."""
    return [path for path in new_files(root, suffixes) if not _is_test(path)]


def _is_generated(folder: Path) -> bool:
    return folder.name in GENERATED_FOLDERS or (folder / "pyvenv.cfg").exists()


def _is_test(path: Path) -> bool:
    if path.suffix in PYTHON:
        return path.name.startswith("test_")
    return path.stem.endswith((".test", ".spec")) or bool({"test", "tests"} & set(path.parts))
