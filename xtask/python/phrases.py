"""Recognises a built-in phrase in what a party hears, by the signs of its samples."""

import wave
from array import array
from collections.abc import Sequence
from functools import cache
from pathlib import Path

from checks import until
from hearing import RATE_HZ, Party

PHRASES = Path(__file__).parents[2] / "platform/assets/packs/zh/phrases"
#: Pieces of this many samples are matched separately, because a jitter buffer may move them.
PIECE = 480
LOUDEST_PIECES = 6


def hears_phrase(party: Party, name: str, start: int) -> None:
    """Waits until the party has heard the phrase since frame `start`."""

    def is_heard() -> bool:
        return count_pieces(name, array("h", b"".join(party.frames()[start:]))) >= 2

    until(is_heard, f"{party.name} hears the phrase {name}")


def count_pieces(name: str, samples: Sequence[int]) -> int:
    windows = set(_sign_windows(samples))
    return sum(
        any((piece ^ window).bit_count() < PIECE / 20 for window in windows)
        for piece in _pieces(name)
    )


@cache
def _pieces(name: str) -> list[int]:
    with wave.open(str(PHRASES / f"{name}.wav")) as file:
        samples = array("h", file.readframes(file.getnframes()))[:: file.getframerate() // RATE_HZ]
    pieces = [samples[at : at + PIECE] for at in range(0, len(samples) - PIECE, PIECE)]
    pieces.sort(key=lambda piece: sum(map(abs, piece)))
    return [_sign_windows(piece)[-1] for piece in pieces[-LOUDEST_PIECES:]]


def _sign_windows(samples: Sequence[int]) -> list[int]:
    """For each sample, the signs of the last `PIECE` samples as the bits of a number."""
    windows, mask = [0], (1 << PIECE) - 1
    for sample in samples:
        windows.append((windows[-1] << 1 | (sample > 0)) & mask)
    return windows
