"""Detects Chinese text, and splits phonemes into chunks that fit the model."""

import re

#: The model takes 510 phonemes, but speaks too fast on long inputs.
MAX_CHUNK = 200
#: Where to split, from best to worst: after a sentence, a clause or a word.
BREAKS = (r"[.!?] ", r"[,;:] ", r" ")


def has_chinese(text: str) -> bool:
    return re.search(r"[\u4e00-\u9fff]", text) is not None


def chunks(phonemes: str) -> list[str]:
    found = []
    while len(phonemes) > MAX_CHUNK:
        head = phonemes[:MAX_CHUNK]
        ends = ([match.end() for match in re.finditer(pattern, head)] for pattern in BREAKS)
        end = next((positions[-1] for positions in ends if positions), MAX_CHUNK)
        found.append(phonemes[:end])
        phonemes = phonemes[end:]
    return [chunk.strip() for chunk in [*found, phonemes] if any(map(str.isalpha, chunk))]
