"""Digits and letters that need their own synthesis settings to survive G.711.

Small changes in phonemes, punctuation, speed and style row change what Kokoro says. Each take was
selected from several by a speech recogniser. Run `cargo xtask bench codes` after any change.
"""

from dataclasses import dataclass
from typing import Any

import numpy as np
from scipy.signal import butter, sosfiltfilt

FRAME_S = 0.010


@dataclass(frozen=True)
class Take:
    phonemes: str
    speed: float = 1.0
    #: None selects the row by the number of phonemes.
    style_row: int | None = None
    #: None selects the pack's voice.
    voice: str | None = None
    #: A take whose voiceless consonant replaces this one's.
    onset: "Take | None" = None


def _chinese(phonemes: str) -> Take:
    return Take(phonemes, style_row=3)


def _american(phonemes: str, style_row: int = 10) -> Take:
    """A male voice whose consonants stay distinct below 4 kHz, unlike the Chinese voice's."""
    return Take(phonemes, style_row=style_row, voice="am_michael")


def _brisk(phonemes: str) -> Take:
    """At slower speeds, the English voice adds a vowel before the word."""
    return Take(phonemes, speed=1.1, style_row=30)


TAKES = {
    "zh": {
        "n1": Take("ji→.", style_row=1),
        "n2": Take("ɚ↘.", style_row=6),
        "n4": Take("sɨ↘.", style_row=3, onset=_american("sˈi.")),
        "n5": Take("wu↓?", style_row=1),
        "n7": Take("ʨʰi→?", style_row=3, onset=_american("ʧˈi.")),
        # Mandarin k, p and t without ʰ are pinyin g, b and d.
        "letter-a": _chinese("ei→."),
        "letter-b": _chinese("pi↘."),
        "letter-c": _chinese("ɕi→."),
        "letter-d": Take("ti↘.", style_row=12),
        "letter-e": _chinese("ˈiː."),
        "letter-f": _chinese("ˈɛ↘fu."),
        "letter-g": _chinese("ʤˈiː."),
        "letter-h": _chinese("ei↘ʧ."),
        "letter-i": _chinese("ai↘."),
        "letter-j": _chinese("ʤei↘."),
        "letter-k": _chinese("kʰei↘."),
        "letter-l": _chinese("ˈɛl."),
        "letter-m": _chinese("ˈɛm."),
        "letter-n": _chinese("ən→."),
        "letter-o": _chinese("ou→."),
        "letter-p": _chinese("pʰi↘."),
        "letter-q": _chinese("kʰju→."),
        # In the Chinese voice, R is 二.
        "letter-r": _american("ˈɑɹ."),
        "letter-s": _chinese("ˈɛs."),
        "letter-t": Take("tʰˈiː.", style_row=25, onset=_american("tˈiː.", style_row=40)),
        "letter-u": _chinese("jou→."),
        "letter-v": _chinese("vi→."),
        "letter-w": _chinese("dˈʌbəlju."),
        "letter-x": _chinese("ˈɛks."),
        "letter-y": _chinese("wˈI."),
        "letter-z": _chinese("zˈɛd."),
    },
    "en": {
        "n6": _brisk("sˈɪks."),
        "letter-b": _brisk("bˈiː."),
        "letter-c": _brisk("sˈiː."),
        "letter-d": _brisk("dˈi."),
        "letter-e": Take("ˈi."),
        "letter-g": _brisk("ʤˈiː."),
        "letter-h": _brisk("ˈAʧʃ."),
        "letter-i": Take("ˈI."),
        "letter-n": Take("ˈɛn."),
        # "Letter O", because "oh" between digits means zero.
        "letter-o": Take("lˈɛTəɹ ˈO.", style_row=30),
        "letter-p": _brisk("pˈi."),
        "letter-q": Take("kjˈu."),
        "letter-t": Take("tʰˈi."),
        "letter-z": Take("zˈi."),
    },
}


def spliced(consonant: Any, vowel: Any, rate_hz: int) -> Any:
    """Joins the samples before one take's vowel to those from the other's, with a cross-fade."""
    width = int(rate_hz * FRAME_S)

    def vowel_start(samples: Any) -> int:
        voicing = sosfiltfilt(butter(4, 500, fs=rate_hz, output="sos"), samples)
        power = (voicing[: len(voicing) // width * width].reshape(-1, width) ** 2).mean(1)
        return int(np.argmax(power > power.max() / 10)) * width

    head, tail = consonant[: vowel_start(consonant)], vowel[max(0, vowel_start(vowel) - width) :]
    fade = np.linspace(0, 1, width)
    overlap = head[-width:] * (1 - fade) + tail[:width] * fade
    return np.concatenate([head[:-width], overlap, tail[width:]])
