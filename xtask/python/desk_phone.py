"""An agent's SIP phone. Its state is read from the SIP messages that it logs."""

import socket
from abc import abstractmethod
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from checks import until
from daemons import Daemon
from hearing import Party, Sound
from sip_trace import Message, Trace

SIP_PORT = 5060


@dataclass(frozen=True)
class Settings:
    folder: Path
    ip: str
    server: str
    transport: str
    user: str
    #: Without one, baresip does not register.
    password: str
    voice: Sound
    #: A WAV file of `voice`.
    microphone: Path
    #: Refresh the registration every few seconds.
    registers_often: bool = False
    requires_srtp: bool = False
    #: For baresip only.
    answers_at_once: bool = False

    def uri(self, user: str) -> str:
        return f"sip:{user}@{self.server}" + (";transport=tcp" if self.transport == "tcp" else "")


class DeskPhone(Party):
    process: Daemon
    trace: Trace

    def __init__(self, settings: Settings) -> None:
        self.settings, self.voice = settings, settings.voice
        self.name = f"{settings.user.partition('.')[0]} ({type(self).__name__}, {settings.ip})"
        self._known_calls: set[str] = set()

    @abstractmethod
    def press(self, key: str, call_id: str = "", argument: str = "") -> None:
        """`key` is dial, answer, decline, hold, resume, hang_up, digit, transfer or forward."""

    @abstractmethod
    def join(self, line: "Line", other: "Line") -> None:
        """Completes an attended transfer: sends REFER on `line`, with Replaces for `other`."""

    def close(self) -> None:
        self.process.kill()

    def unplug(self) -> socket.socket:
        """Kills the phone. Returns a socket that keeps its address silent, without ICMP errors."""
        self.close()
        sink = socket.socket(type=socket.SOCK_DGRAM)
        sink.bind((self.settings.ip, SIP_PORT))
        return sink

    def registrations(self) -> int:
        return sum(one.method == "REGISTER" and one.status == 200 for one in self.trace.messages())

    def dial(self, user: str) -> "Line":
        self.press("dial", argument=self.settings.uri(user))
        return self._next_line(f"{self.name} dials {user}", lambda invite: invite.is_sent)

    def rings(self) -> "Line":
        line = self._next_line(f"{self.name} rings", lambda invite: not invite.is_sent)
        line.wait_for("sends 180", lambda one: one.is_sent and one.status == 180)
        return line

    def answer(self) -> "Line":
        line = self.rings()
        line.answer()
        return line

    def calls_received(self) -> int:
        invites = (one for one in self.trace.messages() if one.starts_call and not one.is_sent)
        return len({invite.call_id for invite in invites})

    def _next_line(self, what: str, matches: Callable[[Message], bool]) -> "Line":
        def find() -> Message | None:
            new = (one for one in self.trace.messages() if one.call_id not in self._known_calls)
            return next((one for one in new if one.starts_call and matches(one)), None)

        invite = until(find, what)
        self._known_calls.add(invite.call_id)
        return Line(self, invite)


@dataclass(frozen=True)
class Line:
    """One call of a phone."""

    phone: DeskPhone
    invite: Message

    def messages(self) -> list[Message]:
        return [one for one in self.phone.trace.messages() if one.call_id == self.invite.call_id]

    def wait_for(self, what: str, matches: Callable[[Message], object], start: int = 0) -> Message:
        found: Message = until(
            lambda: next(filter(matches, self.messages()[start:]), None),
            f"{self.phone.name} {what} in call {self.invite.call_id[-8:]}",
        )
        return found

    def press(self, key: str, argument: str = "") -> None:
        self.phone.press(key, self.invite.call_id, argument)

    def answer(self) -> None:
        self.press("answer")
        self.wait_for("gets ACK", lambda one: one.method == "ACK")

    def final_response(self, start: int = 0) -> Message:
        """Waits for the outcome of the phone's INVITE."""

        def is_final(one: Message) -> bool:
            is_response = not one.is_sent and one.method == "INVITE" and one.status >= 200
            return is_response and one.status not in (401, 407)

        return self.wait_for("gets a final response", is_final, start)

    def connects(self, start: int = 0) -> "Line":
        response = self.final_response(start)
        assert response.status == 200, f"{self.phone.name} got {response}"
        return self

    def hold(self) -> None:
        start = len(self.messages())
        self.press("hold")
        self.connects(start)

    def resume(self) -> None:
        # baresip resumes a held line by itself when its other line ends.
        start = len(self.messages())
        if self._is_held():
            self.press("resume")
            self.connects(start)

    def hang_up(self) -> None:
        self.press("hang_up")
        self.ends()

    def transfer(self, user: str) -> None:
        self.press("transfer", self.phone.settings.uri(user))
        self.wait_for("has its REFER accepted", lambda one: one.status == 202)

    def transfer_result(self) -> int:
        """Waits for the NOTIFY with the final status of a transfer."""
        notify = self.wait_for(
            "gets a final NOTIFY",
            lambda one: one.method == "NOTIFY" and one.body[:9] >= "SIP/2.0 2",
        )
        return int(notify.body.split()[1])

    def gets_bye(self) -> Message:
        return self.wait_for("gets BYE", lambda one: one.method == "BYE" and not one.is_sent)

    def ends(self) -> None:
        self.wait_for("ends", lambda one: one.method == "BYE" and one.status)

    def _is_held(self) -> bool:
        sent = [one for one in self.messages() if one.is_sent and one.text.startswith("INVITE ")]
        return bool(sent) and "a=sendonly" in sent[-1].body
