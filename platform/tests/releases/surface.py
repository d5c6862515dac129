"""Collects the public surface of a binary and its source tree, one line per item."""

import functools
import json
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from processes import run
from surface_api import api_items, error_items
from surface_cli import Runner, command_items, config_items
from surface_cti import cti_items, record
from surface_phonekit import phonekit_items
from surface_source import read_sources, source_items

# Pinned items that described the server wrongly, and the items that replace them.
CORRECTED = {
    # The old schemas require `sid`, which these operations have always rejected.
    f"field {operation}.request(json) {kind}Document": f"field {operation}.request(json) New{kind}"
    for operation, kind in [
        ("createAccount", "Account"),
        ("createSubAccount", "Account"),
        ("createApplication", "Application"),
    ]
}


def runner(binary: Path) -> Runner:
    return lambda arguments: _output(binary, *arguments)


@functools.cache
def _output(binary: Path, *arguments: str) -> str:
    """Cached, because the tests of the collectors repeat hundreds of probes."""
    return run(binary, *arguments, check=False)


def collect(binary: Path, root: Path) -> set[str]:
    sources = read_sources(root)
    with ThreadPoolExecutor() as pool:
        # Most of the recording is a wait for a heartbeat, so the other collectors run meanwhile.
        transcript = pool.submit(record, binary)
        return {
            *api_items(json.loads(run(binary, "openapi"))),
            *error_items(json.loads(run(binary, "openapi", "--error-codes"))),
            *command_items(runner(binary)),
            *config_items(runner(binary)),
            *source_items(sources),
            *phonekit_items(sources),
            *cti_items(json.loads(transcript.result())),
        }


def save(release: Path, items: set[str]) -> None:
    (release / "surface.txt").write_text("".join(f"{item}\n" for item in sorted(items)))


def missing(release: Path, items: set[str]) -> list[str]:
    """Returns the items of a release that are absent from `items`."""
    pinned = (release / "surface.txt").read_text().splitlines()
    return sorted({CORRECTED.get(item, item) for item in pinned} - items)
