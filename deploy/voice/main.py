"""Runs the voice inside the environment that start.py installs: main.py MODELS PORT THREADS."""

import sys
from contextlib import suppress
from pathlib import Path

import downloads
from kokoro import Kokoro
from server import DEFAULT_VOICES, MODEL, PATH, SpeechServer

READY = """
The voice is ready (Ctrl-C stops it). Add this to yunling.yaml and restart the node:

speech:
  url: http://127.0.0.1:{port}{path}
  model: {model}
  voices: {{ zh: {zh}, en: {en} }}
  timeout_s: 180
"""


def main(models: Path, port: int, threads: int) -> None:
    downloads.complete(models)
    kokoro = Kokoro(models, threads)
    # A broken installation must fail here, not in the first call.
    list(kokoro.speak("你好 hello", DEFAULT_VOICES["zh"], 1))
    try:
        server = SpeechServer(port, kokoro)
    except OSError as error:
        sys.exit(f"Cannot listen on 127.0.0.1:{port}: {error.strerror}. Choose another --port.")
    with server:
        ready = READY.format(port=server.server_port, path=PATH, model=MODEL, **DEFAULT_VOICES)
        print(ready, flush=True)
        server.serve_forever()


if __name__ == "__main__":
    with suppress(KeyboardInterrupt):
        main(Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
