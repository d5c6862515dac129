"""Customers and outside numbers: phones of the simulated carrier that record what they hear."""

import struct
from functools import lru_cache
from pathlib import Path

from hearing import FRAME, Party, Sound
from phones import Phone, new_number
from sip import send_order


def _expand_a_law(code: int) -> bytes:
    code ^= 0x55
    exponent, magnitude = code >> 4 & 7, (code & 15) << 4 | 8
    if exponent:
        magnitude = (magnitude | 256) << exponent - 1
    return struct.pack("<h", magnitude if code & 128 else -magnitude)


_A_LAW = [_expand_a_law(code) for code in range(256)]


@lru_cache(maxsize=4096)
def decode(payload: str) -> bytes:
    """Converts hexadecimal A-law to PCM."""
    return b"".join(_A_LAW[code] for code in bytes.fromhex(payload))


class Handset(Party):
    """Takes part in one call. It rings until it is told to answer."""

    def __init__(
        self, carrier: str, recordings: Path, voice: Sound, number: str = "", **behaviour: object
    ) -> None:
        self.number, self.voice = number or new_number(), voice
        self.name = f"{voice.name} {self.number}"
        self.phone = Phone(carrier, self.number).behave(voice_hz=voice, codec="pcma", **behaviour)
        self._recordings = recordings
        self._packets: Path | None = None
        self._offset = 0
        self._frames: list[bytes] = []

    def dial(self, node: str, number: str) -> None:
        self.phone.order({"dial": {"address": node, "to": number}})

    def answer(self) -> None:
        self.phone.answer()

    def refuse(self, code: int) -> None:
        self.phone.order({"refuse": {"code": code}})

    def hang_up(self) -> None:
        self.phone.hang_up()

    def disconnect(self) -> None:
        """Hangs up if the call is still up."""
        send_order(self.phone.carrier, self.number, "hang_up")

    def wait_for(self, state: str) -> None:
        self.phone.wait_for(state)

    def hears(self, sound: Sound) -> None:
        try:
            super().hears(sound)
        except AssertionError as error:
            error.add_note(f"Its call: {self.phone.status()}")
            raise

    def frames(self) -> list[bytes]:
        self._packets = self._packets or next(
            self._recordings.glob(f"{self.number}-*.packets"), None
        )
        if self._packets:
            with self._packets.open() as file:
                file.seek(self._offset)
                # The last line may be incomplete.
                for line in file.read().split("\n")[:-1]:
                    self._offset += len(line) + 1
                    if len(frame := decode(line.split()[-1])) == FRAME.size:
                        self._frames.append(frame)
        return self._frames
