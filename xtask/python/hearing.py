"""Every party and prompt is a tone. This module tells which of them a party hears."""

import cmath
import itertools
import math
import operator
import struct
import wave
from abc import ABC, abstractmethod
from enum import IntEnum
from functools import lru_cache
from pathlib import Path

from checks import until

RATE_HZ = 8000
FRAME_MS = 20
FRAME = struct.Struct("<160h")
#: A party hears a sound if it fills most of this many frames.
WINDOW = 20


class Sound(IntEnum):
    """In Hz. Multiples of 50 Hz fit a frame exactly, so they do not leak into each other."""

    #: The platform's ringback and busy tones.
    PROGRESS_TONE = 450
    CUSTOMER = 650
    OTHER_CUSTOMER = 850
    SUPPLIER = 1050
    AGENT_1001 = 1250
    AGENT_1002 = 1450
    AGENT_1003 = 1650
    #: A queue's music. The built-in hold melody counts as the same sound.
    MUSIC = 1850
    MENU = 2050
    CARRIER_ANNOUNCEMENT = 2250


#: The range of the built-in melody, without the progress tone.
MELODY_HZ = (250, 300, 350, 400, 500, 550)
_PHASORS = {
    hz: [cmath.exp(-1j * math.tau * hz * n / RATE_HZ) for n in range(160)]
    for hz in (*Sound, *MELODY_HZ)
}


def write_tone(file: Path, hz: int, seconds: int) -> Path:
    frame = FRAME.pack(*(int(4500 * math.sin(math.tau * hz * n / RATE_HZ)) for n in range(160)))
    with wave.open(str(file), "wb") as out:
        out.setparams((1, 2, RATE_HZ, 0, "NONE", ""))
        out.writeframes(frame * (seconds * 1000 // FRAME_MS))
    return file


# A steady tone repeats its frames, so the cache saves most of the work.
@lru_cache(maxsize=4096)
def sounds_in(frame: bytes) -> frozenset[Sound]:
    samples = FRAME.unpack(frame)
    energy = sum(map(operator.mul, samples, samples))
    if energy < len(samples) * 60**2:
        return frozenset()
    share = {
        hz: 2 * abs(sum(map(operator.mul, samples, phasors))) ** 2 / (len(samples) * energy)
        for hz, phasors in _PHASORS.items()
    }
    if sum(share[hz] for hz in MELODY_HZ) > 0.6:
        return frozenset({Sound.MUSIC})
    return frozenset(sound for sound in Sound if share[sound] > 0.2)


class Party(ABC):
    """A person on a call."""

    name: str
    voice: Sound

    @abstractmethod
    def frames(self) -> list[bytes]:
        """All that the party has heard, as 16-bit PCM."""

    def heard(self, start: int = 0) -> list[frozenset[Sound]]:
        return [sounds_in(frame) for frame in self.frames()[start:]]

    def hears(self, sound: Sound) -> None:
        """Waits until new audio has this sound and no other."""
        start = len(self.frames())

        def is_heard() -> bool:
            window = [sounds_in(frame) for frame in self.frames()[start:][-WINDOW:]]
            is_alone = len(window) == WINDOW and all(sounds <= {sound} for sounds in window)
            return is_alone and sum(map(len, window)) > WINDOW / 2

        until(is_heard, f"{self.name} hears only {sound.name}")

    def assert_never_heard(self, sound: Sound) -> None:
        # A click can put any tone into a single frame.
        longest_ms = max((ms for _, ms in self.bursts(sound)), default=0)
        assert longest_ms <= 2 * FRAME_MS, f"{self.name} heard {sound.name} for {longest_ms} ms"

    def bursts(self, sound: Sound, start: int = 0) -> list[tuple[int, int]]:
        """The offset and length of each unbroken stretch of a sound, in milliseconds."""
        bursts, offset_ms = [], 0
        for is_on, run in itertools.groupby(sound in sounds for sounds in self.heard(start)):
            length_ms = len(list(run)) * FRAME_MS
            if is_on:
                bursts.append((offset_ms, length_ms))
            offset_ms += length_ms
        return bursts

    def audio_summary(self) -> str:
        runs = ((sounds, len(list(run))) for sounds, run in itertools.groupby(self.heard()))
        return ", ".join(
            f"{'+'.join(sound.name for sound in sounds) or 'silence'} {count * FRAME_MS} ms"
            for sounds, count in runs
            if count > 2
        )


def talk(one: Party, other: Party) -> None:
    """Waits until each hears the other and nothing else."""
    one.hears(other.voice)
    other.hears(one.voice)
