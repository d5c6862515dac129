"""The test speech, G.711, and the measurements on received audio."""

import io
import random
from pathlib import Path

import numpy as np
import soundfile
from pesq import pesq

RATE = 8000
FRAME = 160
FRAME_S = FRAME / RATE
PAUSE = RATE // 5
# Speech is searched for until this many samples after it was due.
LONGEST_DELAY = RATE


def read_wav(file: Path) -> np.ndarray:
    """Returns the first channel at 8 kHz."""
    channels, rate = soundfile.read(file, always_2d=True)
    samples = channels[:, 0]
    if rate == RATE:
        return samples
    length = len(samples) * RATE // rate
    return np.fft.irfft(np.fft.rfft(samples), length) * RATE / rate


def speech(phrases: Path, seed: int, length: int) -> np.ndarray:
    """Returns `length` samples of the phrases in a seeded order, with pauses between them."""
    files = sorted(phrases.glob("*.wav"))
    random.Random(seed).shuffle(files)
    return np.concatenate([np.pad(read_wav(file), (0, PAUSE)) for file in files])[:length]


def encode(samples: np.ndarray) -> bytes:
    alaw = io.BytesIO()
    soundfile.write(alaw, np.clip(samples, -1, 1), RATE, "ALAW", format="RAW")
    return alaw.getvalue()


def decode(alaw: bytes) -> np.ndarray:
    options = {"samplerate": RATE, "channels": 1, "format": "RAW", "subtype": "ALAW"}
    return soundfile.read(io.BytesIO(alaw), **options)[0]


def lag(part: np.ndarray, whole: np.ndarray) -> int:
    """Returns the index in `whole` at which `part` matches best."""
    size = 1 << (len(whole) + len(part)).bit_length()
    product = np.fft.rfft(whole, size) * np.fft.rfft(part, size).conj()
    return int(np.argmax(np.fft.irfft(product, size)[: len(whole)]))


def score(spoken: np.ndarray, heard: np.ndarray) -> float:
    """Narrow-band PESQ (ITU-T P.862 with the P.862.1 mapping) of the speech within `heard`."""
    margin = RATE // 2
    padded = np.pad(heard, (margin, len(spoken) + margin))
    start = lag(spoken, heard)
    reference = np.pad(spoken, margin)
    return float(pesq(RATE, reference, padded[start : start + len(reference)], "nb"))


def delay_ms(spoken: np.ndarray, start: float, heard: np.ndarray, arrivals: np.ndarray) -> float:
    """The median time from when a sample is due to be sent until a packet delivers it.

    `start` is when the first frame of `spoken` was due. `arrivals` has the arrival time of each
    sample in `heard`. The delay can change, so it is measured for each half second.
    """
    window = RATE // 2
    delays = []
    for begin in range(0, len(spoken) - window + 1, window):
        due = start + np.arange(begin, begin + window) // FRAME * FRAME_S
        first = int(np.argmax(arrivals >= due[0]))
        found = first + lag(spoken[begin:][:window], heard[first:][: window + LONGEST_DELAY])
        arrived = arrivals[found:][:window]
        delays.append(np.mean(arrived - due[: len(arrived)]))
    return 1000 * float(np.nanmedian(delays))
