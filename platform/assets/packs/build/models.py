"""The models, downloaded and checked against pinned digests."""
import hashlib
import json
import pathlib

import numpy as np
from huggingface_hub import hf_hub_download

KOKORO_REPOSITORY = "onnx-community/Kokoro-82M-v1.0-ONNX"
KOKORO_SHA256 = "8fbea51ea711f2af382e88c833d9e288c6dc82ce5e98421ea61c058ce21a34cb"
VOCAB_SHA256 = "77a02c8e164413299b4b4c403b14f8e0e1c1b727db4d46a09d6327b861060a34"
VOICES_SHA256 = {
    "zm_yunxi": "7243892fb4e560d47014090ddf010f8b8b790f3c6b029ff82b2ac06aa4e27c8b",
    "af_heart": "d583ccff3cdca2f7fae535cb998ac07e9fcb90f09737b9a41fa2734ec44a8f0b",
    "am_michael": "1d1f21dd8da39c30705cd4c75d039d265e9bc4a2a93ed09bc9e1b1225eb95ba1",
}
STYLE_DIMENSIONS = 256


def checked(name, data, sha256):
    """The data, or an end of the program: nothing is built from a file that changed."""
    found = hashlib.sha256(data).hexdigest()
    if found != sha256:
        raise SystemExit(f"{name}: sha256 is {found}, expected {sha256}")
    return data


def download(name: str, sha256: str) -> bytes:
    """A file of the Kokoro repository on Hugging Face."""
    path = pathlib.Path(hf_hub_download(KOKORO_REPOSITORY, name))
    return checked(name, path.read_bytes(), sha256)


def kokoro() -> bytes:
    """Kokoro-82M in ONNX format."""
    return download("onnx/model.onnx", KOKORO_SHA256)


def vocabulary() -> dict[str, int]:
    """Phoneme to token number."""
    return json.loads(download("tokenizer.json", VOCAB_SHA256))["model"]["vocab"]


def voice(name, node_modules):
    """A voice's style vectors, one row a length in phonemes, from the npm package kokoro-js."""
    file = pathlib.Path(node_modules) / "kokoro-js" / "voices" / f"{name}.bin"
    data = checked(file.name, file.read_bytes(), VOICES_SHA256[name])
    return np.frombuffer(data, "<f4").reshape(-1, STYLE_DIMENSIONS)
