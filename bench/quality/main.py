"""Speaks into three-party calls and scores what comes out. `cargo xtask bench quality` runs it.

Usage: main.py PLAN. It prints one JSON object per step:

1. `ready`, with the SIP addresses that the engine must call.
2. `spoken`, after the input line `talk`.
3. `scored`, after an input line that names the folder of the recordings.
"""

import gc
import json
import sys
import time
from dataclasses import dataclass
from pathlib import Path

import numpy as np
from audio import FRAME, FRAME_S, decode, delay_ms, encode, read_wav, score, speech
from parties import Leg, Parties

ANSWER_TIMEOUT_S = 30
# Time for the engine to connect the last answered calls.
SETTLE_S = 1


@dataclass
class Call:
    spoken: np.ndarray
    # When the first frame is due, in seconds after the start of the run.
    offset_s: float
    # The network's delay for each frame. None is a lost frame.
    delays_ms: list[float | None]


def tell(at: str, **fields: object) -> None:
    print(json.dumps({"at": at, **fields}), flush=True)


def talk(parties: Parties, calls: list[Call], lead_frames: int) -> tuple[float, float]:
    """Sends every party's packets. Returns the start time and the worst lateness, in seconds."""
    silence = encode(np.zeros(FRAME))
    packets: list[tuple[float, Leg, int, bytes]] = []
    for number, call in enumerate(calls):
        (speaker,) = parties.speakers.by_conversation[number]
        listeners = parties.listeners.by_conversation[number]
        alaw = silence * lead_frames + encode(call.spoken)
        for index, delay in enumerate(call.delays_ms):
            due = call.offset_s + index * FRAME_S
            packets += [(due, listener, index, silence) for listener in listeners]
            if delay is not None:
                payload = alaw[index * FRAME : (index + 1) * FRAME] or silence
                packets.append((due + delay / 1000, speaker, index, payload))
    # Rounding keeps the packets that a stall releases together in their order.
    packets.sort(key=lambda packet: round(packet[0], 6))
    # A full collection would delay packets by tens of milliseconds.
    gc.disable()
    start, lateness = time.time(), 0.0
    for due, leg, index, payload in packets:
        if (wait := start + due - time.time()) > 0:
            time.sleep(wait)
        leg.send(index, payload)
        lateness = max(lateness, time.time() - start - due)
    return start, lateness


def main() -> None:
    plan = json.loads(Path(sys.argv[1]).read_text())
    lead_frames = plan["lead_frames"]
    calls = [
        Call(
            speech(Path(plan["phrases"]), call["seed"], plan["speech_frames"] * FRAME),
            call["offset_ms"] / 1000,
            call["delays_ms"],
        )
        for call in plan["calls"]
    ]
    parties = Parties(plan["ip"])
    tell("ready", speakers=parties.speakers.address, listeners=parties.listeners.address)

    input()
    parties.wait_for(len(calls), ANSWER_TIMEOUT_S)
    time.sleep(SETTLE_S)
    start, lateness = talk(parties, calls, lead_frames)
    tell("spoken", lateness_ms=1000 * lateness)

    recordings = Path(input())
    results = []
    for number, call in enumerate(calls):
        speech_start = start + call.offset_s + lead_frames * FRAME_S
        heard, arrivals = parties.listeners.by_conversation[number][0].heard(speech_start - 1)
        results.append(
            {
                "g711": score(call.spoken, decode(encode(call.spoken))),
                "heard": score(call.spoken, heard),
                "recorded": score(call.spoken, read_wav(recordings / f"{number}.wav")),
                "delay_ms": delay_ms(call.spoken, speech_start, heard, arrivals),
            }
        )
    tell("scored", calls=results)


if __name__ == "__main__":
    main()
