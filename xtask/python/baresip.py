"""baresip as a desk phone, controlled through its `ctrl_tcp` module."""

import fcntl
import json
import os
import socket
import threading
from contextlib import suppress
from urllib.parse import quote

from daemons import Daemon
from desk_phone import SIP_PORT, DeskPhone, Line, Settings
from hearing import FRAME
from sip_trace import Trace

CONTROL_PORT = 4444
COMMANDS = {"answer": "accept", "decline": "hangup", "hang_up": "hangup", "digit": "sndcode"}
CONFIG = """
sip_listen {ip}:{sip_port}
# The media sockets bind to every address, so they send from this one.
net_interface 127.0.0.1
ctrl_tcp_listen {ip}:{control_port}
rtp_ports 30000-32000
audio_source aufile,{microphone}
audio_player alsa,earpiece
audio_alert none,none
audio_buffer 20-1000
module_path /usr/lib/baresip/modules
module g711.so
module aufile.so
module alsa.so
module srtp.so
module_app account.so
module_app menu.so
module_app ctrl_tcp.so
"""


class Baresip(DeskPhone):
    """baresip 1.0 stops its own recording at the first hold, so it plays into a pipe instead."""

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        folder, ip = settings.folder, settings.ip
        (folder / "config").write_text(
            CONFIG.format(
                ip=ip, sip_port=SIP_PORT, control_port=CONTROL_PORT, microphone=settings.microphone
            )
        )
        options = ";regint=60;rwait=5" if settings.registers_often else ""
        options += ";mediaenc=srtp-mand" if settings.requires_srtp else ""
        options += ";answermode=auto" if settings.answers_at_once else ""
        options += f";auth_pass={settings.password}" if settings.password else ";regint=0"
        (folder / "accounts").write_text(f"<{settings.uri(settings.user)}>{options}\n")
        (folder / ".asoundrc").write_text('pcm.earpiece { type file; slave.pcm null; file "pipe" }')
        os.mkfifo(folder / "pipe")
        self._pipe = os.open(folder / "pipe", os.O_RDWR | os.O_NONBLOCK)
        fcntl.fcntl(self._pipe, fcntl.F_SETPIPE_SZ, 4096)
        self._frames: list[bytes] = []
        self._is_closed = threading.Event()
        threading.Thread(target=self._listen, daemon=True).start()
        self._control: socket.socket | None = None
        command = ["env", f"HOME={folder}", "baresip", "-4", "-s", "-f", str(folder)]
        self.process = Daemon(folder / "phone.log", *command)
        route = rf"\w+ (?:(?P<sent>{ip}:{SIP_PORT} -> \S+|\S+ -> {settings.server})|\S+ -> \S+)"
        entry = rf"\x1b\[36;1m#\n{route}\n(?P<text>.*?)\x1b\[;m"
        self.trace = Trace(self.process.log, entry)

    def frames(self) -> list[bytes]:
        return self._frames

    def press(self, key: str, call_id: str = "", argument: str = "") -> None:
        if call_id:
            self._send("callfind", call_id)
        self._send(COMMANDS.get(key, key), argument)

    def join(self, line: Line, other: Line) -> None:
        # baresip 1.0 has no key for this, but it copies a URI's headers into Refer-To.
        answer = other.final_response()
        dialog = f"{answer.call_id};to-tag={answer.tag('To')};from-tag={answer.tag('From')}"
        line.press("transfer", f"<{self.settings.uri(answer.user('To'))}?Replaces={quote(dialog)}>")

    def close(self) -> None:
        super().close()
        self._is_closed.set()
        if self._control:
            self._control.close()

    def _send(self, command: str, params: str) -> None:
        self._control = self._control or socket.create_connection((self.settings.ip, CONTROL_PORT))
        request = json.dumps({"command": command, "params": params})
        self._control.sendall(f"{len(request)}:{request},".encode())

    def _listen(self) -> None:
        """Only the full pipe paces the player, which writes zeros while it has no audio."""
        rest = b""
        while not self._is_closed.wait(0.04):
            with suppress(BlockingIOError):
                rest += os.read(self._pipe, 4096)
            while len(rest) >= FRAME.size:
                frame, rest = rest[: FRAME.size], rest[FRAME.size :]
                # A-law has no zero, so this keeps the silence that the node sends.
                if any(frame):
                    self._frames.append(frame)
        os.close(self._pipe)
