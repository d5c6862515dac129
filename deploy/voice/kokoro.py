"""Synthesises speech with Kokoro-82M."""

import json
from collections.abc import Iterator
from pathlib import Path

import numpy as np
import onnxruntime
from downloads import MODEL_FILE, TOKENIZER_FILE, VOICE_SHA256, voice_file
from phonemes import Phonemizer
from text import chunks

STYLE_DIMENSIONS = 256
SILENCE = 0.005
#: Kept before and after each chunk. The model adds up to a second of silence.
MARGIN_S = 0.15


class Kokoro:
    rate_hz = 24_000

    def __init__(self, folder: Path, threads: int) -> None:
        options = onnxruntime.SessionOptions()
        options.intra_op_num_threads = threads
        self._session = onnxruntime.InferenceSession(
            str(folder / MODEL_FILE), options, providers=["CPUExecutionProvider"]
        )
        self._tokens = json.loads((folder / TOKENIZER_FILE).read_bytes())["model"]["vocab"]
        self._phonemizer = Phonemizer()
        self.voices = list(VOICE_SHA256)
        self._styles = {
            voice: np.fromfile(folder / voice_file(voice), "<f4").reshape(-1, 1, STYLE_DIMENSIONS)
            for voice in self.voices
        }

    def speak(self, text: str, voice: str, speed: float) -> Iterator[bytes]:
        """Yields 16-bit samples, a few sentences at a time."""
        phonemes = self._phonemizer.convert(text, voice)
        for chunk in chunks("".join(sign for sign in phonemes if sign in self._tokens)):
            inputs = {
                "input_ids": np.array([[0, *map(self._tokens.get, chunk), 0]], np.int64),
                # A voice has one style for each input length.
                "style": self._styles[voice][len(chunk) - 1],
                "speed": np.array([speed], np.float32),
            }
            samples = self._session.run(None, inputs)[0].ravel()
            audible = np.flatnonzero(np.abs(samples) > SILENCE)
            if len(audible):
                margin = int(MARGIN_S * self.rate_hz)
                samples = samples[max(0, audible[0] - margin) : audible[-1] + margin]
                yield (np.clip(samples, -1, 1) * 32767).astype("<i2").tobytes()
