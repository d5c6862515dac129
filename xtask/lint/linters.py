"""Runs each linter on a tree. Each function returns its findings, or "" if there are none."""

import json
import re
import subprocess
import tempfile
from collections import defaultdict
from collections.abc import Callable
from pathlib import Path

from selection import JAVASCRIPT, PYTHON, exempt_files, new_files, new_sources

HERE = Path(__file__).resolve().parent
NODE_MODULES = HERE / "node_modules"


def ruff(root: Path) -> str:
    command = ["ruff", "check", "--no-cache", f"--config={HERE / 'ruff.toml'}"]
    return _run(root, command, new_files(root, PYTHON))


def eslint(root: Path) -> str:
    config = f"--config={HERE / 'eslint.config.mjs'}"
    command = [str(NODE_MODULES / ".bin/eslint"), "--max-warnings=0", config]
    return _run(root, command, new_files(root, JAVASCRIPT))


def mypy(root: Path) -> str:
    """Checks each folder separately, because scripts in different folders can share a name."""
    folders = _group(new_sources(root, PYTHON), lambda path: path.parent)
    # The runs share a cache, so that the standard library is analysed once.
    with tempfile.TemporaryDirectory() as cache:
        command = ["mypy", f"--config-file={HERE / 'mypy.ini'}", f"--cache-dir={cache}"]
        return "".join(_run(root, command, files) for files in folders.values())


def tsc(root: Path) -> str:
    """Checks each file with its nearest tsconfig.json, always in strict mode."""
    projects = _group(new_sources(root, JAVASCRIPT), lambda path: _nearest_tsconfig(root, path))
    output = "".join(_check_project(root, config, files) for config, files in projects.items())
    # tsc also reports errors in imported files. A diagnostic continues on indented lines.
    exempt = tuple(f"{path}(" for path in exempt_files())
    return "".join(item for item in re.split(r"(?m)^(?=\S)", output) if not item.startswith(exempt))


def _nearest_tsconfig(root: Path, path: Path) -> Path:
    candidates = (root / folder / "tsconfig.json" for folder in path.parents)
    return next((config for config in candidates if config.exists()), HERE / "tsconfig.json")


def _check_project(root: Path, config: Path, files: list[Path]) -> str:
    type_roots = [config.parent / "node_modules/@types", NODE_MODULES / "@types"]
    project = {
        "extends": str(config),
        "compilerOptions": {
            "strict": True,
            "allowJs": True,
            "checkJs": True,
            "noEmit": True,
            "rootDir": str(root),
            "typeRoots": [str(path) for path in type_roots],
        },
        "files": [str(root / path) for path in files],
        "include": [],
    }
    with tempfile.TemporaryDirectory() as folder:
        generated = Path(folder, "tsconfig.json")
        generated.write_text(json.dumps(project))
        return _run(root, [str(NODE_MODULES / ".bin/tsc"), "--project"], [generated])


def _group(files: list[Path], key: Callable[[Path], Path]) -> dict[Path, list[Path]]:
    groups = defaultdict(list)
    for path in files:
        groups[key(path)].append(path)
    return groups


def _run(root: Path, command: list[str], files: list[Path]) -> str:
    if not files:
        return ""
    result = subprocess.run([*command, *files], cwd=root, capture_output=True, text=True)
    if result.returncode == 0:
        return ""
    return result.stdout + result.stderr or f"{command[0]} exited with {result.returncode}\n"
