"""Transcribes call recordings with Whisper, as int8 on one thread."""

import io
import json
import tempfile
import wave
from pathlib import Path
from typing import Any

import numpy as np
from ctranslate2.specs import WhisperSpec
from faster_whisper import WhisperModel
from huggingface_hub import hf_hub_download
from safetensors.numpy import load_file
from tokenizers import Tokenizer

RATE_HZ = 8000
#: A-law has no zero, so its silence decodes to ±8.
SILENCE = 8
MARGIN_SAMPLES = RATE_HZ // 2


class Recogniser:
    """`model` is a Hugging Face repository, such as openai/whisper-small."""

    def __init__(self, model: str) -> None:
        with tempfile.TemporaryDirectory() as folder:
            convert(model, Path(folder))
            self.whisper = WhisperModel(folder, device="cpu", compute_type="int8", cpu_threads=1)

    def transcribe(self, recording: Path, lang: str, prompt: str | None = None) -> str:
        segments, _ = self.whisper.transcribe(
            _with_fixed_margins(recording),
            language=lang,
            initial_prompt=prompt,
            beam_size=5,
            temperature=0,
            without_timestamps=True,
            max_new_tokens=80,
        )
        return "".join(segment.text for segment in segments).strip()


def _with_fixed_margins(recording: Path) -> io.BytesIO:
    """The silence around the speech varies from call to call, and must not change the result."""
    with wave.open(str(recording)) as source:
        samples = np.frombuffer(source.readframes(source.getnframes()), "<i2")
    audible = np.flatnonzero(np.abs(samples) > SILENCE)
    if not len(audible):
        raise ValueError(f"{recording.name} is silent")
    file = io.BytesIO()
    with wave.open(file, "wb") as target:
        target.setparams((1, 2, RATE_HZ, 0, "NONE", ""))
        target.writeframes(np.pad(samples[audible[0] : audible[-1] + 1], MARGIN_SAMPLES).tobytes())
    file.seek(0)
    return file


def convert(model: str, folder: Path) -> None:
    """Writes the model in CTranslate2's format. Its own converter would need PyTorch."""

    def read(name: str) -> str:
        return Path(hf_hub_download(model, name)).read_text("utf-8")

    config, generation = json.loads(read("config.json")), json.loads(read("generation_config.json"))
    weights = load_file(hf_hub_download(model, "model.safetensors"))
    spec = WhisperSpec(
        config["encoder_layers"],
        config["encoder_attention_heads"],
        config["decoder_layers"],
        config["decoder_attention_heads"],
    )
    _set_weights(spec, {name.removeprefix("model."): value for name, value in weights.items()})
    spec.config.suppress_ids = generation["suppress_tokens"]
    spec.config.suppress_ids_begin = generation["begin_suppress_tokens"]
    spec.config.alignment_heads = generation["alignment_heads"]
    spec.config.lang_ids = sorted(generation["lang_to_id"].values())
    tokenizer = Tokenizer.from_str(read("tokenizer.json"))
    spec.register_vocabulary([tokenizer.id_to_token(n) for n in range(config["vocab_size"])])
    spec.validate()
    spec.optimize(quantization="int8")
    spec.save(str(folder))
    tokenizer.save(str(folder / "tokenizer.json"))


def _set_weights(spec: Any, weights: dict[str, Any]) -> None:
    def norm(target: Any, name: str) -> None:
        target.gamma, target.beta = weights[f"{name}.weight"], weights[f"{name}.bias"]

    def linear(target: Any, *names: str) -> None:
        matrices = [weights[f"{name}.weight"] for name in names]
        # Key projections have no bias.
        zeros = np.zeros(len(matrices[0]), matrices[0].dtype)
        target.weight = np.concatenate(matrices)
        target.bias = np.concatenate([weights.get(f"{name}.bias", zeros) for name in names])

    def attention(target: Any, name: str, *fused: list[str]) -> None:
        norm(target.layer_norm, f"{name}_layer_norm")
        for layer, parts in zip(target.linear, [*fused, ["out"]], strict=True):
            linear(layer, *(f"{name}.{part}_proj" for part in parts))

    linear(spec.encoder.conv1, "encoder.conv1")
    linear(spec.encoder.conv2, "encoder.conv2")
    spec.decoder.embeddings.weight = weights["decoder.embed_tokens.weight"]
    spec.decoder.projection.weight = weights["decoder.embed_tokens.weight"]
    for side, stack in (("encoder", spec.encoder), ("decoder", spec.decoder)):
        stack.position_encodings.encodings = weights[f"{side}.embed_positions.weight"]
        norm(stack.layer_norm, f"{side}.layer_norm")
        for index, layer in enumerate(stack.layer):
            name = f"{side}.layers.{index}"
            attention(layer.self_attention, f"{name}.self_attn", ["q", "k", "v"])
            if side == "decoder":
                attention(layer.attention, f"{name}.encoder_attn", ["q"], ["k", "v"])
            norm(layer.ffn.layer_norm, f"{name}.final_layer_norm")
            linear(layer.ffn.linear_0, f"{name}.fc1")
            linear(layer.ffn.linear_1, f"{name}.fc2")
