"""Installs a local Chinese and English voice, starts it, and prints Yunling's configuration.

See docs/operations/local-voice.md.
"""

import argparse
import os
import subprocess
import sys
import venv
from pathlib import Path

HERE = Path(__file__).resolve().parent
DEFAULT_FOLDER = Path.home() / ".local/share/yunling-voice"


def install_packages(folder: Path) -> Path:
    """Returns the Python of a virtual environment that has the pinned packages."""
    requirements = HERE / "requirements.txt"
    python, stamp = folder / "bin/python", folder / "installed.txt"
    if python.exists() and stamp.exists() and stamp.read_text() == requirements.read_text():
        return python
    print(f"Installing Python packages in {folder}", flush=True)
    venv.create(folder, clear=True, symlinks=True, with_pip=True)
    options = ["--quiet", "--disable-pip-version-check", "--no-deps", "-r", str(requirements)]
    if subprocess.run([python, "-m", "pip", "install", *options]).returncode:
        sys.exit("pip failed. To use a mirror, set PIP_INDEX_URL.")
    stamp.write_text(requirements.read_text())
    return python


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--dir", type=Path, default=DEFAULT_FOLDER, help="where to install (default: %(default)s)"
    )
    parser.add_argument(
        "--models", type=Path, help="model folder; missing files are added (default: DIR/models)"
    )
    parser.add_argument("--port", type=int, default=8880, help="on 127.0.0.1 (default: 8880)")
    parser.add_argument("--threads", type=int, default=1, help="per synthesis (default: 1)")
    options = parser.parse_args()
    if not 0 <= options.port <= 65535:
        parser.error("--port must be from 0 to 65535")
    if options.threads < 1:
        parser.error("--threads must be at least 1")
    if not (3, 11) <= sys.version_info[:2] <= (3, 12):
        sys.exit(f"The voice needs Python 3.11 or 3.12. This is {sys.version.split()[0]}.")
    folder = options.dir.resolve()
    models = (options.models or folder / "models").resolve()
    try:
        python = install_packages(folder / "voice-venv")
    except OSError as error:
        sys.exit(f"Cannot install in {folder}: {error}")
    # Python's own bytecode cache would write into the release folder.
    command = [python, "-B", HERE / "main.py", models, options.port, options.threads]
    os.execv(python, list(map(str, command)))


if __name__ == "__main__":
    main()
