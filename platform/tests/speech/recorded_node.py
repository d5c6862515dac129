"""A node whose calls go to a simulated carrier that records what each callee hears."""

import json
import socket
import tempfile
from collections.abc import Mapping
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any
from urllib.request import urlopen

from checks import until
from daemons import Daemon
from demo import ACCOUNT, APPLICATION, TOKEN
from yunling import Yunling


def callee(index: int) -> str:
    """A number that answers and listens. The last two digits select that behaviour."""
    return f"138001{index:03}00"


class RecordedNode:
    """`speech` is the node's configuration section. `stack` stops the processes."""

    def __init__(self, binary: Path, speech: Mapping[str, object], stack: ExitStack) -> None:
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="yunling-")))
        self._events = self.folder / "carrier.jsonl"
        options = ["--listen", "127.0.0.1:0", "--codecs", "pcma", "--answer-after-ms", "100"]
        options += ["--record", str(self.folder), "--events", str(self._events)]
        carrier = Daemon(self.folder / "carrier.log", binary, "carrier-sim", *options)
        stack.callback(carrier.stop)
        carrier.wait_until(lambda: self._read_events("ready"))

        http = _free_address(socket.SOCK_STREAM)
        settings = self._configure(http, self._read_events("ready")[0]["listen"], speech)
        self.daemon = Daemon(self.folder / "node.log", binary, "serve", "--config", settings)
        stack.callback(self.daemon.stop)
        self.daemon.wait_until(lambda: _is_healthy(http))
        self.api = Yunling(f"http://{http}", account=ACCOUNT, token=TOKEN)

    def heard_by(self, number: str) -> Path:
        """Waits for the call to `number` to end, and returns its recording."""

        def recordings() -> list[Path]:
            ended = self._read_events("ended")
            return [Path(event["wav"]) for event in ended if event["handset"] == number]

        try:
            until(recordings, f"the call to {number} ends")
        except AssertionError as error:
            error.add_note(self.daemon.output()[-3000:])
            raise
        return recordings()[0]

    def _read_events(self, kind: str) -> list[dict[str, Any]]:
        text = self._events.read_text() if self._events.exists() else ""
        # The last line is empty or still being written.
        events = map(json.loads, text.split("\n")[:-1])
        return [event for event in events if event["kind"] == kind]

    def _configure(self, http: str, carrier: str, speech: Mapping[str, object]) -> Path:
        account = {
            "sid": ACCOUNT,
            "token": TOKEN,
            "name": "Demo",
            "caller_ids": [{"number": "01080001001", "trunks": ["carrier"]}],
            "applications": [{"sid": APPLICATION, "name": "demo"}],
        }
        trunk = {"name": "carrier", "uri": f"sip:{carrier};transport=udp", "probe_s": 0}
        tenant = {"trunks": [trunk], "accounts": [account]}
        (self.folder / "tenant.yaml").write_text(json.dumps(tenant))
        settings = {
            "node": "10000",
            "data_dir": "./data",
            "database": {"url": "sqlite://./data/yunling.db"},
            "http": {"listen": http},
            "sip": {"listen": [f"udp:{_free_address(socket.SOCK_DGRAM)}"]},
            "rtp": {"address": "127.0.0.1", "ports": "20000-29999"},
            "calls": {"captcha_times": 1, "campaign_hours": {"from": "00:00", "to": "24:00"}},
            "speech": speech,
            "resources": ["./tenant.yaml"],
        }
        file = self.folder / "yunling.yaml"
        file.write_text(json.dumps(settings))
        return file


def _free_address(kind: socket.SocketKind) -> str:
    with socket.socket(type=kind) as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"


def _is_healthy(http: str) -> bool:
    with suppress(OSError), urlopen(f"http://{http}/healthz", timeout=10):
        return True
    return False
