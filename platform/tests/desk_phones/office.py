"""One node and carrier, with a separate account for each scenario."""

import itertools
import json
import tempfile
import threading
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from checks import PATIENCE_S, until
from cluster import reserve_network
from daemons import Daemon, read_lines
from desk_phone import SIP_PORT, DeskPhone, Settings
from handset import Handset
from hearing import Party, Sound, write_tone
from nat import Nat
from yunling import Yunling

SILENCE_S = 4
SIP_PASSWORD = "desk-phone-password"
#: Each agent's queue and tier. 1001 is offered a call before 1002.
AGENTS = {"1001": {"support": 1}, "1002": {"support": 2}, "1003": {"sales": 1}}


class Rig:
    """`stack` stops the processes and removes their files."""

    def __init__(self, binary: Path, stack: ExitStack, accounts: int) -> None:
        self._network = stack.enter_context(reserve_network())
        self._hosts = itertools.count(2)
        #: The node answers 409 if too many changes arrive at once.
        self.configuration_lock = threading.Lock()
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="yunling-")))
        self.node_ip, self.carrier_ip = self.new_ip(), self.new_ip()
        self.sip, self.http = f"{self.node_ip}:{SIP_PORT}", f"{self.node_ip}:8080"
        self.recordings = self.folder / "heard"
        self.recordings.mkdir()
        # baresip hangs up at the end of its microphone's file.
        self.microphones = {
            agent: write_tone(self.folder / f"{agent}.wav", Sound[f"AGENT_{agent}"], 3 * PATIENCE_S)
            for agent in AGENTS
        }
        for sound in (Sound.MUSIC, Sound.MENU):
            write_tone(self.folder / f"{sound.name}.wav", sound, 1)

        options = ["--listen", f"{self.carrier_ip}:{SIP_PORT}", "--rtp", "10000-19999"]
        options += ["--record", str(self.recordings), "--packets", "--codecs", "pcma"]
        carrier = Daemon(self.folder / "carrier.log", binary, "carrier-sim", *options)
        stack.callback(carrier.kill)
        settings = self._configure(accounts)
        self.node = Daemon(self.folder / "node.log", binary, "serve", "--config", settings)
        stack.callback(self.node.stop)
        carrier.wait_until(lambda: "ready" in carrier.output())
        self.node.wait_until(lambda: '"ready' in self.node.output())

    def new_ip(self) -> str:
        """Each phone has its own address, because the node limits messages per source."""
        return f"{self._network}.{next(self._hosts)}"

    def _configure(self, accounts: int) -> Path:
        uri = f"sip:{self.carrier_ip}:{SIP_PORT};transport=udp"
        trunk = {"name": "carrier", "uri": uri, "max_calls": 500, "max_cps": 1000}
        tenant = {"trunks": [trunk], "accounts": [_account(index) for index in range(accounts)]}
        (self.folder / "tenant.yaml").write_text(json.dumps(tenant))
        settings = {
            "node": "10000",
            "data_dir": "./data",
            "database": {"url": "sqlite://./data/yunling.db"},
            "http": {"listen": self.http},
            "sip": {"listen": [f"udp:{self.sip}", f"tcp:{self.sip}"]},
            "rtp": {"address": self.node_ip, "ports": "20000-29999", "silence_s": SILENCE_S},
            "calls": {"drain_s": 1},
            "recordings": {"min_free_mib": 1},
            "log": {"format": "json"},
            "resources": ["./tenant.yaml"],
        }
        file = self.folder / "yunling.yaml"
        file.write_text(json.dumps(settings))
        return file


class Office:
    """One account. Its agents use phones of `model`, and `stack` stops them."""

    def __init__(self, rig: Rig, index: int, model: type[DeskPhone], stack: ExitStack) -> None:
        self.rig, self.model, self.stack = rig, model, stack
        self._document = _account(index)
        self.application = self._document["applications"][0]["sid"]
        self.hotline, self.direct_line, self.masked_line, self.sales_line = _numbers(index)
        self._sid = self._document["sid"]
        url, token = f"http://{rig.http}", self._document["token"]
        self.api = Yunling(url, account=self._sid, token=token, retries=0, timeout_s=PATIENCE_S)
        self._parties: list[Party] = []

    def phone(
        self,
        agent: str,
        *,
        model: type[DeskPhone] | None = None,
        transport: str = "udp",
        ip: str | None = None,
        nat: Nat | None = None,
        requires_srtp: bool = False,
    ) -> DeskPhone:
        """Starts a phone and waits until it has registered."""
        settings = Settings(
            folder=Path(tempfile.mkdtemp(dir=self.rig.folder)),
            ip=ip or self.rig.new_ip(),
            server=nat.address if nat else self.rig.sip,
            transport=transport,
            user=f"{agent}.{self._sid}",
            password=SIP_PASSWORD,
            voice=Sound[f"AGENT_{agent}"],
            microphone=self.rig.microphones[agent],
            registers_often=bool(nat),
            requires_srtp=requires_srtp,
        )
        phone = (model or self.model)(settings)
        self.stack.callback(phone.close)
        phone.process.wait_until(phone.registrations)
        self._parties.append(phone)
        self.wait_for(agent, isSipRegistered=True)
        return phone

    def sign_in(self, agent: str, **options: Any) -> DeskPhone:
        phone = self.phone(agent, **options)
        self.act(agent, "login")
        return phone

    def nat(self) -> Nat:
        nat = Nat(self.rig.new_ip(), self.rig.node_ip)
        self.stack.callback(nat.close)
        return nat

    def handset(self, voice: Sound, **options: Any) -> Handset:
        handset = Handset(self.rig.carrier_ip, self.rig.recordings, voice, **options)
        self._parties.append(handset)
        self.stack.callback(handset.disconnect)
        return handset

    def call_in(self, number: str | None = None, voice: Sound = Sound.CUSTOMER) -> Handset:
        """A customer dials the hotline, or another inbound number."""
        customer = self.handset(voice)
        customer.dial(self.rig.sip, number or self.hotline)
        return customer

    def change_queue(self, name: str, **fields: object) -> None:
        queue = next(queue for queue in self._document["queues"] if queue["name"] == name)
        with self.rig.configuration_lock:
            self.api.put_queue(name, queue | fields)

    def change_agent(self, number: str, **fields: object) -> None:
        agent = next(agent for agent in self._document["agents"] if agent["number"] == number)
        with self.rig.configuration_lock:
            self.api.put_agent(number, agent | fields)

    def act(self, agent: str, action: str) -> None:
        self.api.perform_agent_action(agent, {"action": action})

    def wait_for(self, agent: str, **state: object) -> None:
        until(
            lambda: state.items() <= self.api.get_agent_state(agent).items(),
            f"agent {agent} has {state}",
        )

    def wait_for_queue(self, name: str, **state: object) -> None:
        wanted = ({"name": name} | state).items()
        until(
            lambda: any(wanted <= queue.items() for queue in self.api.get_wallboard()["queues"]),
            f"queue {name} has {state}",
        )

    def agent_report(self) -> dict[str, Any]:
        # The default range, today, would fail at midnight.
        report = self.api.get_agent_report(since=datetime.now(UTC) - timedelta(hours=1))
        return {row["agentNo"]: row for row in report["agents"]}

    def queue_report(self) -> dict[str, Any]:
        report = self.api.get_queue_report(since=datetime.now(UTC) - timedelta(hours=1))
        return {row["queue"]: row["total"] for row in report["queues"]}

    def describe(self) -> str:
        """What each party heard and signalled, for a failure message."""
        lines = [f"Wallboard: {self.api.get_wallboard()}"]
        log = read_lines(self.rig.node.log)
        lines += [f"Node: {line}" for line in log if line["level"] != "INFO"][-5:]
        for record in self.api.list_cdrs():
            legs = [(leg["to"], leg["cause"], leg["hangupReason"]) for leg in record["cdrs"]]
            lines.append(f"CDR: {legs}")
        for party in self._parties:
            lines.append(f"{party.name} heard: {party.audio_summary()}")
            if isinstance(party, DeskPhone):
                messages = party.trace.messages()
                lines += [f"  {one}" for one in messages if one.status not in (100, 401)]
                if party.process.process.poll() not in (None, -9):
                    lines.append(f"  It exited:\n{party.process.output()[-1500:]}")
        return "\n".join(lines)


def _numbers(index: int) -> list[str]:
    return [f"0108{line}00{index:04}" for line in range(4)]


def _account(index: int) -> dict[str, Any]:
    application = f"{index:a>32}"
    hotline, direct_line, masked_line, sales_line = _numbers(index)
    media = [
        {"name": name, "file": f"./{name}", "normalise": False}
        for name in ("MUSIC.wav", "MENU.wav")
    ]
    menu = {"say": [{"type": "voice", "content": "MENU.wav"}], "keys": {"1": "sales"}, "wait_s": 60}
    steps = {
        "menu": {"menu": menu | {"otherwise": "end"}},
        "sales": {"queue": {"queue": "sales"}},
        "end": {"hang_up": {}},
    }
    inbound_numbers: list[dict[str, object]] = [
        {"number": hotline, "to": {"queue": "support"}},
        {"number": direct_line, "to": {"agent": "1001"}},
        {"number": masked_line, "to": {"queue": "support"}, "mask_numbers": True},
        {"number": sales_line, "to": {"queue": "sales"}},
    ]
    return {
        "sid": f"{index:b>32}",
        "token": f"{index:c>32}",
        "caller_ids": [{"number": hotline, "trunks": ["carrier"]}],
        "applications": [{"sid": application, "media": media}],
        "inbound_numbers": [number | {"application": application} for number in inbound_numbers],
        "flows": [{"name": "menu", "application": application, "start": "menu", "steps": steps}],
        "queues": [
            {"name": name, "application": application, "music": "MUSIC.wav", "ring_s": 120}
            for name in ("support", "sales")
        ],
        "agents": [
            {"number": agent, "phone": "sip", "sip_password": SIP_PASSWORD, "queues": queues}
            for agent, queues in AGENTS.items()
        ],
    }
