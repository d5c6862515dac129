"""Writes and loads the fixture files of a release."""

import io
import json
import lzma
import re
import tarfile
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from installation import Installation, psql
from processes import run

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
DATABASES = ("sqlite", "postgres")


def releases() -> list[Path]:
    found = sorted(file.parent for file in HERE.glob("*/surface.txt"))
    if not found:
        raise RuntimeError(f"no pinned release in {HERE}")
    return found


def save(installation: Installation, folder: Path, expected: dict[str, Any]) -> None:
    """Saves a stopped installation, both as it is and as a backup."""
    backup = installation.folder / "backup.tar"
    installation.command("backup", "--with-secrets", "--to", backup)
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w") as archive:
        archive.add(installation.data, "data", filter=_portable)
    files = {
        "backup.tar": backup.read_bytes(),
        "data.tar": data.getvalue(),
        "expected.json": json.dumps(expected, ensure_ascii=False, indent=1).encode(),
    }
    if installation.database_url.startswith("postgres"):
        dump = run("pg_dump", "--no-owner", "--no-privileges", installation.database_url)
        # Older psql versions do not know these meta-commands.
        files["dump.sql"] = re.sub(r"(?m)^\\(un)?restrict .*\n", "", dump).encode()
    folder.mkdir(parents=True)
    for name, content in files.items():
        for local in (installation.folder, ROOT, Path.home()):
            if f"{local}/".encode() in content:
                raise RuntimeError(f"{name} contains the local path {local}")
        (folder / f"{name}.xz").write_bytes(lzma.compress(content))


def load_expected(folder: Path) -> Any:
    return json.loads(_read(folder, "expected.json"))


def load_data(installation: Installation, folder: Path) -> None:
    with tarfile.open(folder / "data.tar.xz") as archive:
        archive.extractall(installation.folder)
    if installation.database_url.startswith("postgres"):
        psql(installation.database_url, _read(folder, "dump.sql").decode())


def restore_backup(installation: Installation, folder: Path, dial_queued: bool = True) -> None:
    backup = installation.folder / "backup.tar"
    backup.write_bytes(_read(folder, "backup.tar"))
    # The node was stopped before the backup, so its queued numbers are safe to dial.
    flags = ["--dial-queued"] if dial_queued else []
    installation.command("restore", *flags, "--from", backup)


def renew_queue_calls(installation: Installation, expected: Any) -> None:
    """Moves pending queue calls to the last day, because the node drops them after ten days.

    Call it before the first start, while the database still has the release's schema.
    """
    calls = expected["responses"].get("/api/v1/queue-calls", {}).get("calls")
    if not calls:
        return
    queued = [datetime.fromisoformat(call["queuedAt"]) for call in calls]
    shift = timedelta(days=(datetime.now(UTC) - max(queued)).days)
    for call, time in zip(calls, queued, strict=True):
        call["queuedAt"] = f"{(time + shift).date()}{call['queuedAt'][10:]}"
    later = f"+ {shift // timedelta(microseconds=1)}"
    if installation.database_url.startswith("postgres"):
        spec = f"jsonb_set(spec, '{{ticket,entered_at}}', to_jsonb(created_at {later}))"
    else:
        spec = f"json_set(spec, '$.ticket.entered_at', created_at {later})"
    installation.execute(
        f"UPDATE queue_call SET spec = {spec}, created_at = created_at {later}, "
        f"due_at = due_at {later}"
    )


def _read(folder: Path, name: str) -> bytes:
    return lzma.decompress((folder / f"{name}.xz").read_bytes())


def _portable(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
    entry.uid = entry.gid = 0
    entry.uname = entry.gname = ""
    return None if entry.name.endswith(".lock") else entry
