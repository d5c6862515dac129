"""One node with its simulated carrier, callback receiver and tenant."""

import json
import tempfile
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from checks import PATIENCE_S
from cluster import HOTLINE, reserve_network
from daemons import Daemon
from demo import ACCOUNT, APPLICATION, TOKEN, WEBHOOK_SECRET
from pages import Page
from phones import Phone
from receiver import receive
from yunling import Yunling, YunlingError

#: The inbound number of a queue whose agents answer by themselves, without signing in.
SHARED_LINE = HOTLINE
SHARED_AGENTS = {"9001": "13900900100", "9002": "13900900200"}
CALLBACKS = ("notice", "status", "cdr", "recording", "agent")


@dataclass(frozen=True)
class Seat:
    """An agent with a PSTN phone, and a queue and an inbound number that no other agent serves."""

    agent: str

    @property
    def pstn_number(self) -> str:
        return f"13900{self.agent}00"

    @property
    def queue(self) -> str:
        return f"queue-{self.agent}"

    @property
    def line(self) -> str:
        return f"0108100{self.agent}"


class Rig:
    """`stack` stops the processes and removes their files."""

    def __init__(self, binary: Path, seats: list[Seat], stack: ExitStack) -> None:
        network = stack.enter_context(reserve_network())
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="yunling-")))
        self._node_ip, self._carrier_ip = f"{network}.2", f"{network}.3"
        self.sip, self._http = f"{self._node_ip}:5060", f"{self._node_ip}:8080"
        self.receiver = stack.enter_context(receive(f"{network}.4"))
        self.recordings = self.folder / "data/recordings"

        self.carrier_events = self.folder / "carrier.jsonl"
        options = ["--listen", f"{self._carrier_ip}:5060", "--events", str(self.carrier_events)]
        # Below the ephemeral ports, so that late audio cannot reach the socket of an order.
        options += ["--rtp", "10000-19999", "--answer-after-ms", "200"]
        self.carrier = Daemon(self.folder / "carrier.log", binary, "carrier-sim", *options)
        stack.callback(self.carrier.stop)
        self.carrier.wait_until(lambda: self.carrier_events.exists() and self._is_carrier_up())
        for number in SHARED_AGENTS.values():
            self.phone(number).behave(ring_ms=100)

        # Without retries, every failed request fails the test.
        self.api = Yunling(
            f"http://{self._http}", account=ACCOUNT, token=TOKEN, retries=0, timeout_s=PATIENCE_S
        )
        settings = self._configure(seats)
        self.node = Daemon(self.folder / "node.log", binary, "serve", "--config", settings)
        stack.callback(self.node.stop)
        self.node.wait_until(self._is_node_ready)

    def phone(self, number: str) -> Phone:
        return Phone(self._carrier_ip, number)

    def page(self, agent: str) -> Page:
        def mint_token() -> str:
            return self.api.mint_browser_token(APPLICATION, {"agentNo": agent})["token"]

        return Page(self._http, agent, mint_token)

    def callbacks(self, kind: str) -> list[Any]:
        """The bodies of one of `CALLBACKS`. A repeated delivery counts once."""
        received = list(self.receiver.callbacks.values())
        return [json.loads(callback.body) for callback in received if callback.path == f"/{kind}"]

    def _is_carrier_up(self) -> bool:
        return '"ready"' in self.carrier_events.read_text()

    def _is_node_ready(self) -> bool:
        with suppress(YunlingError):
            return '"ready' in self.node.output() and bool(self.api.get_wallboard()["agents"])
        return False

    def _configure(self, seats: list[Seat]) -> Path:
        uri = f"sip:{self._carrier_ip}:5060;transport=udp"
        trunk = {"name": "carrier", "uri": uri, "max_calls": 500, "max_cps": 1000}
        tenant = {"trunks": [trunk], "accounts": [_account(seats, self.receiver.address)]}
        (self.folder / "tenant.yaml").write_text(json.dumps(tenant))
        patience_ms = PATIENCE_S * 1000
        settings = {
            "node": "10000",
            "data_dir": "./data",
            "database": {"url": "sqlite://./data/yunling.db"},
            "http": {"listen": self._http},
            "sip": {"listen": [f"udp:{self.sip}"]},
            "rtp": {"address": self._node_ip, "ports": "20000-29999"},
            "callbacks": {"allow": ["127.0.0.0/8"]},
            # No timer may decide a call's result, however slow the machine is.
            "calls": {
                "no_reply_ms": patience_ms // 2,
                "key_window_ms": patience_ms,
                "queue_max_wait": {"notices_s": PATIENCE_S, "captchas_s": PATIENCE_S},
                "captcha_times": 1,
                "drain_s": 1,
            },
            "recordings": {"min_free_mib": 1},
            "log": {"format": "json"},
            "resources": ["./tenant.yaml"],
        }
        file = self.folder / "yunling.yaml"
        file.write_text(json.dumps(settings))
        return file


def _account(seats: list[Seat], receiver: str) -> dict[str, object]:
    urls = {f"{kind}_url": f"http://{receiver}/{kind}" for kind in CALLBACKS}
    lines = {SHARED_LINE: "shared"} | {seat.line: seat.queue for seat in seats}
    agents: list[dict[str, object]] = [
        {"number": agent, "pstn_number": pstn, "queues": {"shared": 1}, "reached_off_duty": True}
        for agent, pstn in SHARED_AGENTS.items()
    ]
    agents += [
        {"number": seat.agent, "pstn_number": seat.pstn_number, "queues": {seat.queue: 1}}
        for seat in seats
    ]
    return {
        "sid": ACCOUNT,
        "token": TOKEN,
        "caller_ids": [{"number": HOTLINE, "trunks": ["carrier"]}],
        "applications": [{"sid": APPLICATION, "webhook_secret": WEBHOOK_SECRET, **urls}],
        "inbound_numbers": [
            {"number": line, "application": APPLICATION, "to": {"queue": queue}}
            for line, queue in lines.items()
        ],
        "queues": [
            {"name": queue, "ring_s": 120, "wrap_up_s": 0 if queue == "shared" else 1}
            for queue in lines.values()
        ],
        "agents": [{**agent, "phone": "pstn"} for agent in agents],
    }
