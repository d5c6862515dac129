"""Runs commands and long-lived processes."""

import json
import os
import shutil
import signal
import subprocess
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from checks import PATIENCE_S, until

# The caller's YUNLING_CONFIG or YUNLING_LOG must not change how a node behaves.
ENVIRONMENT = {key: value for key, value in os.environ.items() if not key.startswith("YUNLING_")}
ENVIRONMENT |= {"NO_COLOR": "1", "LC_ALL": "C"}


def find(program: str) -> str:
    """Looks on the PATH, and where Debian installs servers."""
    postgres = sorted(map(str, Path("/usr/lib/postgresql").glob("*/bin")), reverse=True)
    found = shutil.which(
        program, path=os.pathsep.join([*os.get_exec_path(), "/usr/sbin", *postgres])
    )
    if not found:
        raise FileNotFoundError(f"{program} is not installed")
    return found


def run(*command: str | Path, user: str | None = None) -> str:
    """Returns a command's output, or raises an error that contains it."""
    result = subprocess.run(
        command,
        capture_output=True,
        text=True,
        env=ENVIRONMENT,
        cwd="/",
        user=user,
        timeout=PATIENCE_S,
    )
    if result.returncode:
        raise RuntimeError(f"{command} failed:\n{result.stdout}{result.stderr}")
    return result.stdout


def read_lines(file: Path) -> list[Any]:
    """Reads the complete JSON lines of a log that is still being written."""
    return [json.loads(line) for line in file.read_text().split("\n")[:-1] if line.startswith("{")]


class Daemon:
    """A process group that appends its output to `log`. Ctrl-C does not reach it."""

    def __init__(self, log: Path, *command: str | Path, user: str | None = None) -> None:
        self.log = log
        with log.open("a") as file:
            self.process = subprocess.Popen(
                command,
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
                env=ENVIRONMENT,
                cwd=log.parent,
                user=user,
                process_group=0,
            )

    def output(self) -> str:
        return self.log.read_text(errors="replace")

    def wait_until(self, is_ready: Callable[[], object]) -> None:
        with suppress(AssertionError):
            until(lambda: self.process.poll() is not None or is_ready(), "ready")
        if self.process.poll() is not None or not is_ready():
            raise RuntimeError(f"{self.log.stem} did not start:\n{self.output()[-3000:]}")

    def stop(self) -> int:
        """Asks it to stop, kills it if it does not, and returns its exit code."""
        # On SIGTERM, PostgreSQL would wait for its clients.
        self.process.send_signal(signal.SIGINT)
        with suppress(subprocess.TimeoutExpired):
            self.process.wait(PATIENCE_S)
        self.kill()
        return self.process.returncode

    def kill(self) -> None:
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
