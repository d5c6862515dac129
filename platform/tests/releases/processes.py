"""Runs commands and background processes."""

import os
import re
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from checks import PATIENCE_S, until

# The caller's YUNLING_TOKEN or YUNLING_LOG must not change how the binary behaves.
ENVIRONMENT = {key: value for key, value in os.environ.items() if not key.startswith("YUNLING_")}
ENVIRONMENT["NO_COLOR"] = "1"


def run(*command: str | Path, stdin: str = "", check: bool = True) -> str:
    """Returns a command's standard output, followed by its standard error if it fails."""
    result = subprocess.run(
        command, input=stdin, capture_output=True, text=True, env=ENVIRONMENT, timeout=PATIENCE_S
    )
    if check and result.returncode:
        raise RuntimeError(f"{command} exited with {result.returncode}:\n{result.stderr}")
    return result.stdout + (result.stderr if result.returncode else "")


@contextmanager
def background(*command: str | Path, ready: str) -> Iterator[str]:
    """Starts a process, waits for output that matches `ready` and yields its first group."""
    with tempfile.NamedTemporaryFile() as file:
        log = Path(file.name)
        process = subprocess.Popen(command, stdout=file, stderr=file, env=ENVIRONMENT)

        def started() -> re.Match[str] | None:
            if process.poll() is not None:
                raise RuntimeError(f"{command} exited with {process.returncode}")
            return re.search(ready, log.read_text(errors="replace"))

        try:
            yield until(started, f"{command} starts")[1]
        except Exception as error:
            error.add_note(f"Output of {command[1]}:\n{log.read_text(errors='replace')[-3000:]}")
            raise
        finally:
            process.send_signal(signal.SIGTERM)
            with suppress(subprocess.TimeoutExpired):
                process.wait(PATIENCE_S)
            process.kill()
            process.wait()
