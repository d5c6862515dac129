"""A temporary Yunling installation: settings, a data folder and a database."""

import json
import os
import re
import socket
import sqlite3
import tempfile
import uuid
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

import identity_provider
from carrier import Carrier
from client import Client
from processes import background, run
from receiver import Receiver, receive
from seed_resources import tone

ADDRESS = r"(127\.0\.0\.1:\d+)\D"
CENTURY_DAYS = 36_500
PUBLIC_URL = "https://voice.example.com"


@dataclass(frozen=True)
class Installation:
    binary: Path
    folder: Path
    database_url: str

    @property
    def data(self) -> Path:
        return self.folder / "data"

    @property
    def carrier(self) -> Carrier:
        return Carrier(self.folder / "carrier.jsonl")

    def dialed_numbers(self) -> list[str]:
        """Returns the number of each call that reached the carrier. Call it after `all_roles`."""
        return [event["to"] for event in self.carrier.events("invite")]

    def spoken_texts(self) -> list[str]:
        """Returns each text that reached the speech provider."""
        return (self.folder / "spoken.txt").read_text().splitlines()

    def execute(self, statement: str) -> None:
        if self.database_url.startswith("postgres"):
            psql(self.database_url, statement)
        else:
            with closing(sqlite3.connect(self.data / "yunling.db")) as connection:
                connection.executescript(statement)

    def command(self, *arguments: str | Path) -> str:
        return run(self.binary, *arguments, "--config", self._write_settings())

    @contextmanager
    def dev(self) -> Iterator[Client]:
        options = ["--data", str(self.data), "--http", "127.0.0.1:0"]
        with background(self.binary, "dev", *options, ready=f"http://{ADDRESS}") as address:
            yield self._operator(address)

    @contextmanager
    def api_only(self) -> Iterator[Client]:
        """Serves the API without dialing, delivering or expiring anything."""
        with self._serve("api") as operator:
            yield operator

    @contextmanager
    def all_roles(self, receiver_host: str = "127.0.0.1") -> Iterator[tuple[Client, Receiver]]:
        """Runs a full node, with the demo tenant pointed at a new carrier and receiver."""
        options = ["--listen", "127.0.0.1:0", "--events", str(self.carrier.file)]
        options += ["--register-user", "demo", "--register-password", "demo-password"]
        with (
            background(self.binary, "carrier-sim", *options, ready=ADDRESS) as carrier,
            receive(receiver_host) as receiver,
        ):
            trunks, tenant = self.data / "demo/trunks.yaml", self.data / "demo/tenant.yaml"
            trunks.write_text(re.sub(r"(?<=sip:)[\d.:]+", carrier, trunks.read_text()))
            tenant.write_text(
                re.sub(r"[\d.:]+(?=/dev/inbox)", receiver.address, tenant.read_text())
            )
            with self._serve(
                "api,calls,workers",
                resources=[str(trunks), str(tenant)],
                callbacks={"allow": [f"{receiver_host}/32"]},
            ) as operator:
                yield operator, receiver

    @contextmanager
    def _serve(self, roles: str, **settings: object) -> Iterator[Client]:
        # `serve` does not report which port it bound, so choose a free one for it.
        with socket.create_server(("127.0.0.1", 0)) as probe:
            address = f"127.0.0.1:{probe.getsockname()[1]}"
        file = self._write_settings(http={"listen": address, "public_url": PUBLIC_URL}, **settings)
        with background(self.binary, "serve", "--roles", roles, "--config", file, ready=" (ready)"):
            yield self._operator(address)

    def _operator(self, address: str) -> Client:
        return Client(address).bearer((self.data / "operator.token").read_text().strip())

    def _write_settings(self, **extra: object) -> Path:
        (self.folder / "voice.wav").write_bytes(tone())
        speak = 'cd "$0" && printf "%s\\n" "$(cat)" >> spoken.txt && cat voice.wav'
        settings = {
            "node": "10000",
            "data_dir": str(self.data),
            "database": {"url": self.database_url},
            "http": {"listen": "127.0.0.1:0"},
            "sip": {"listen": ["udp:127.0.0.1:0"]},
            "rtp": {"address": "127.0.0.1", "ports": "20000-29999"},
            "calls": {"drain_s": 3, "campaign_hours": {"from": "00:00", "to": "24:00"}},
            "recordings": {"min_free_mib": 1},
            "exports": {"keep_days": CENTURY_DAYS},
            "sip_trace": {"keep": "all"},
            "speech": {"command": ["sh", "-c", speak, str(self.folder)]},
            "oidc": [identity_provider.SETTINGS],
        }
        file = self.folder / "yunling.yaml"
        file.write_text(json.dumps(settings | extra))
        return file


@contextmanager
def install(binary: Path, database: str) -> Iterator[Installation]:
    """Creates an empty installation on "sqlite" or "postgres" and removes it afterwards."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="yunling-release-")))
        url = f"sqlite://{folder}/data/yunling.db"
        if database == "postgres":
            server, name = os.environ["YUNLING_TEST_DATABASE"], f"release_{uuid.uuid4().hex}"
            psql(server, f"CREATE DATABASE {name}")
            stack.callback(psql, server, f"DROP DATABASE {name} WITH (FORCE)")
            url = urlsplit(server)._replace(path=f"/{name}").geturl()
        yield Installation(binary, folder, url)


def psql(url: str, script: str) -> None:
    run("psql", "--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1", "--dbname", url, stdin=script)
