"""Phones of the simulated carrier. They ring until they are told what to do."""

import itertools
import json
from dataclasses import dataclass
from typing import Any

from checks import until
from sip import send_order

VOICE_HZ = 650
_serials = itertools.count()


def new_number(ending: str = "00") -> str:
    """An unused number. Its ending selects what the carrier does, unless it is told otherwise."""
    return f"138{next(_serials):06}{ending}"


@dataclass(frozen=True)
class Phone:
    carrier: str
    number: str

    def behave(self, **behaviour: object) -> "Phone":
        self.order({"behave": {"voice_hz": VOICE_HZ, **behaviour}})
        return self

    def order(self, order: object) -> None:
        """Repeats the order until the phone's call is in a state that allows it."""
        until(lambda: self._send(order) is not None, f"{self.number} accepts {order}")

    def status(self) -> dict[str, Any]:
        """The state of its latest call. Empty if it has none."""
        return dict(json.loads(self._send("status") or "{}"))

    def wait_for(self, state: str) -> None:
        try:
            until(lambda: self.status().get("state") == state, f"{self.number} is {state}")
        except AssertionError as error:
            error.add_note(f"Its call: {self.status()}")
            raise

    def answer(self) -> None:
        self.wait_for("ringing")
        self.order("answer")

    def hang_up(self) -> None:
        self.order("hang_up")

    def _send(self, order: object) -> str | None:
        head, _, body = send_order(self.carrier, self.number, order).partition("\r\n\r\n")
        code = head.split()[1]
        assert code in ("200", "404", "480"), head
        return body if code == "200" else None


def listen(*phones: Phone, sound_ms: int = 300) -> None:
    """Waits until each phone has heard this much more sound."""
    targets = {phone: phone.status().get("speech_ms", 0) + sound_ms for phone in phones}
    until(
        lambda: all(phone.status().get("speech_ms", 0) >= ms for phone, ms in targets.items()),
        f"{[phone.number for phone in phones]} hear sound",
    )
