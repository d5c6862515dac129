"""Records the parts of the simulator's announcements as raw 8 kHz A-law.

The speech is synthetic: Kokoro-82M (Apache-2.0). It imitates no carrier's voice. The files are
committed, so run this only to change them. It needs sox and a running `deploy/voice/start.py`.
"""

import argparse
import json
import subprocess
import urllib.request
from pathlib import Path

PARTS = {
    "opening": "您好，您拨打的电话",
    "switched_off": "已关机，",
    "nonexistent": "是空号，",
    "out_of_credit": "已停机，",
    "busy": "正在通话中，",
    "unreachable": "暂时无法接通，",
    "call_reminder": "已启用来电提醒，",
    "restricted": "已设置呼入限制，",
    "voicemail": "已转入语音信箱，",
    "ending": "请稍后再拨。",
}
TRIM_BOTH_ENDS = ["silence", "1", "0.01", "0.3%", "reverse"] * 2


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--url", default="http://127.0.0.1:8880/v1/audio/speech")
    parser.add_argument("--voice", default="zm_yunxi")
    parser.add_argument("--out", type=Path, default=Path(__file__).parent)
    options = parser.parse_args()
    for name, text in PARTS.items():
        body = json.dumps({"input": text, "voice": options.voice, "speed": 0.9}).encode()
        request = urllib.request.Request(options.url, body, {"Content-Type": "application/json"})
        with urllib.request.urlopen(request) as response:
            wav = response.read()
        output = ["-t", "al", "-r", "8000", options.out / f"{name}.alaw"]
        command = ["sox", "-V1", "-D", "-t", "wav", "-", *output, *TRIM_BOTH_ENDS, "norm", "-6"]
        subprocess.run(command, input=wav, check=True)


if __name__ == "__main__":
    main()
