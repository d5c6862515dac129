"""pjsua2 as a desk phone. It allows one endpoint per process, so each runs `pjsua_main.py`."""

import json
import socket
import sys
from dataclasses import asdict
from pathlib import Path
from xml.etree import ElementTree

from checks import until
from daemons import Daemon
from desk_phone import SIP_PORT, DeskPhone, Line, Settings
from hearing import FRAME
from sip_trace import Trace

CONTROL_PORT = 4444
WAV_HEADER_BYTES = 44
LAMPS = {"terminated": "idle", "early": "ringing", "confirmed": "busy"}


class Pjsua(DeskPhone):
    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        self._earpiece = settings.folder / "earpiece.wav"
        self._frames: list[bytes] = []
        options = asdict(settings) | {
            "id": settings.uri(settings.user),
            "earpiece": self._earpiece,
            "sip_port": SIP_PORT,
            "control_port": CONTROL_PORT,
        }
        program = Path(__file__).with_name("pjsua_main.py")
        log = settings.folder / "phone.log"
        self.process = Daemon(log, sys.executable, program, json.dumps(options, default=str))
        self.trace = Trace(log, r"(?:(?P<sent>TX)|RX) \d+ bytes [^\n]*\n(?P<text>.*?)\n--end msg--")

    def frames(self) -> list[bytes]:
        with self._earpiece.open("rb") as file:
            file.seek(WAV_HEADER_BYTES + len(self._frames) * FRAME.size)
            while len(frame := file.read(FRAME.size)) == FRAME.size:
                self._frames.append(frame)
        return self._frames

    def press(self, key: str, call_id: str = "", argument: str = "") -> None:
        command = json.dumps([key, call_id, argument]).encode()
        with socket.socket(type=socket.SOCK_DGRAM) as control:
            control.sendto(command, (self.settings.ip, CONTROL_PORT))

    def join(self, line: Line, other: Line) -> None:
        line.press("join", other.invite.call_id)

    def watch(self, number: str) -> None:
        """Subscribes to a colleague's busy lamp, and waits for its first state."""
        self.press("watch", argument=self.settings.uri(number))
        until(lambda: self.lamp(number), f"{self.name} has a lamp for {number}")

    def lamp(self, number: str) -> str:
        """idle, ringing or busy, from the last NOTIFY that the phone accepted."""
        received = accepted = ""
        for one in self.trace.messages():
            if one.method != "NOTIFY" or one.user("From") != number:
                continue
            if one.header("Event") == "dialog":
                received = LAMPS[ElementTree.fromstring(one.body).findtext(".//{*}state", "")]
            elif one.status == 200:
                accepted = received
        return accepted

    def sees(self, number: str, lamp: str) -> None:
        until(lambda: self.lamp(number) == lamp, f"{self.name} shows {number} as {lamp}")
