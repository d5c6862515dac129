"""Pins a release: creates its fixtures and records its public surface.

See docs/development/releases.md.
"""

import argparse
import json
import shutil
import tempfile
from pathlib import Path
from typing import Any

import fixtures
import responses
import seed_calls
import seed_centre
import seed_resources
import surface
from demo import TOKEN
from installation import CENTURY_DAYS, Installation, install
from processes import run

#: Upgrade tests allow callbacks to 127.0.0.1 only, so they cannot reach this stale address.
RECEIVER_HOST = "127.0.0.2"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", help="the release's version or commit")
    parser.add_argument("--binary", type=Path, required=True, help="the release's binary")
    parser.add_argument("--source", type=Path, default=fixtures.ROOT, help="its source tree")
    arguments = parser.parse_args()
    binary, destination = arguments.binary.resolve(), fixtures.HERE / arguments.name
    if destination.exists():
        parser.error(f"{arguments.name} is already pinned")
    with tempfile.TemporaryDirectory() as folder:
        release = Path(folder, "release")
        for database in fixtures.DATABASES:
            with install(binary, database) as installation:
                fixtures.save(installation, release / database, _populate(installation))
        surface.save(release, surface.collect(binary, arguments.source))
        shutil.move(release, destination)
    print(f"Pinned {destination}")


def _populate(installation: Installation) -> dict[str, Any]:
    _copy_demo_tenant(installation)
    with installation.all_roles(RECEIVER_HOST) as (operator, receiver):
        seed_resources.create_resources(operator)
        credentials = seed_resources.create_credentials(operator)
        seed_calls.create_history(operator.basic(TOKEN))
        seed_centre.create_history(operator, installation.carrier)
        centre = seed_centre.create_waiting_work(operator, installation.carrier)
        work = seed_calls.create_paused_work(operator)
        seed_calls.create_pending_callbacks(operator, receiver)
    with installation.api_only() as operator:
        # This node does not dial, so the campaign is saved while it is running.
        operator.post(f"campaigns/{work['campaign']['id']}/resume")
        openapi = json.loads(run(installation.binary, "openapi"))
        return {
            **work,
            "centre": centre,
            "credentials": credentials,
            "pending_callbacks": [item["id"] for item in seed_calls.pending_callbacks(operator)],
            "responses": responses.record(operator, openapi),
        }


def _copy_demo_tenant(installation: Installation) -> None:
    """Uses the resource files of `yunling dev`, so that it can open the resulting data folder."""
    with install(installation.binary, "sqlite") as scratch, scratch.dev():
        shutil.copytree(scratch.data / "demo", installation.data / "demo")
    tenant = installation.data / "demo/tenant.yaml"
    fields = [
        "name: demo",
        f"recording_keep_days: {CENTURY_DAYS}",
        # Each start replaces the address.
        'agent_url: "http://127.0.0.1:1/dev/inbox/agent"',
    ]
    tenant.write_text(tenant.read_text().replace(fields[0], "\n        ".join(fields)))


if __name__ == "__main__":
    main()
