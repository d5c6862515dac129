"""Calls with random verification codes, and counts those that Whisper transcribes exactly.

`cargo xtask bench codes` runs this file. See docs/development/benchmarks.md.
"""

import argparse
import json
from contextlib import ExitStack
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Literal

from codes import PROMPTS, code_in, draw
from demo import APPLICATION
from recogniser import Recogniser
from recorded_node import RecordedNode, callee

Lang = Literal["zh", "en"]
TARGET = 0.95
CALLS_AT_ONCE = 25


@dataclass
class Result:
    lang: Lang
    code: str
    heard: str
    transcript: str


def record(node: RecordedNode, calls: list[tuple[Lang, str]]) -> list[Path]:
    for index, (lang, code) in enumerate(calls):
        if index >= CALLS_AT_ONCE:
            node.heard_by(callee(index - CALLS_AT_ONCE))
        node.api.create_voice_captcha(
            {"appid": APPLICATION, "to": callee(index), "code": code, "lang": lang}
        )
    return [node.heard_by(callee(index)) for index in range(len(calls))]


def summary(lang: Lang, results: list[Result]) -> str:
    def score(group: list[Result]) -> str:
        return f"{sum(result.heard == result.code for result in group)}/{len(group)}"

    results = [result for result in results if result.lang == lang]
    share = sum(result.heard == result.code for result in results) / len(results)
    return (
        f"{lang}: digits {score([result for result in results if result.code.isdigit()])}, "
        f"with letters {score([result for result in results if not result.code.isdigit()])}, "
        f"all {score(results)} = {share:.0%} "
        f"(target {TARGET:.0%}, {'met' if share >= TARGET else 'missed'})"
    )


def main() -> None:
    parser = argparse.ArgumentParser(prog="cargo xtask bench codes --", description=__doc__)
    parser.add_argument("--yunling", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--out", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--lang", choices=list(PROMPTS), help="only this language")
    parser.add_argument("--count", type=int, default=50, help="codes per language (default: 50)")
    parser.add_argument("--seed", type=int, default=1, help="selects the codes (default: 1)")
    parser.add_argument("--model", default="openai/whisper-small", help="default: %(default)s")
    parser.add_argument("--packs", type=Path, help="a folder of prompt packs, as in speech.packs")
    options = parser.parse_args()
    if not 1 <= options.count <= 500:
        parser.error("--count must be from 1 to 500")
    if options.packs and not options.packs.is_dir():
        parser.error(f"--packs: {options.packs} is not a folder")
    langs: list[Lang] = [options.lang] if options.lang else ["zh", "en"]
    calls = [(lang, code) for lang in langs for code in draw(options.seed, options.count)]
    speech = {"packs": str(options.packs.resolve())} if options.packs else {}

    recogniser = Recogniser(options.model)
    results = []
    with ExitStack() as stack:
        recordings = record(RecordedNode(options.yunling.resolve(), speech, stack), calls)
        for (lang, code), recording in zip(calls, recordings, strict=True):
            transcript = recogniser.transcribe(recording, lang, PROMPTS[lang])
            results.append(Result(lang, code, code_in(transcript), transcript))
            if results[-1].heard != code:
                print(f"{lang} {code} was transcribed as: {transcript}", flush=True)

    document = {"model": options.model, "seed": options.seed, "codes": list(map(asdict, results))}
    options.out.write_text(json.dumps(document, ensure_ascii=False, indent=1), "utf-8")
    print(f"\nWhole codes, model-transcribed by {options.model}:")
    for lang in langs:
        print(summary(lang, results))
    print(f"\nAll transcripts: {options.out}")


if __name__ == "__main__":
    main()
