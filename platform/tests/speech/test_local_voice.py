"""The HTTP server and text handling of deploy/voice, with a stand-in for the model."""

import io
import json
import sys
import threading
import unittest
import wave
from collections.abc import Iterator
from contextlib import closing, redirect_stderr
from http.client import HTTPConnection
from pathlib import Path

from checks import PATIENCE_S, until

sys.path.append(str(Path(__file__).resolve().parents[3] / "deploy/voice"))

from server import MAX_REQUESTS, MAX_RUNNING, PATH, SpeechServer
from text import MAX_CHUNK, chunks


class Engine:
    """Its samples are the voice's name. It speaks `hold` until it is released."""

    rate_hz = 24_000

    def __init__(self) -> None:
        self.voices = ["zm_yunxi", "af_heart"]
        self.released = threading.Event()
        self.started: list[str] = []

    def speak(self, text: str, voice: str, speed: float) -> Iterator[bytes]:
        self.started.append(text)
        if text == "crash":
            raise RuntimeError("out of memory")
        if text == "hold":
            self.released.wait(PATIENCE_S)
        if text != "...":
            yield voice.encode()


class Server(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(redirect_stderr(io.StringIO()))
        self.engine = Engine()
        self.server = self.enterContext(SpeechServer(0, self.engine))
        threading.Thread(target=self.server.serve_forever, args=[0.01]).start()
        self.addCleanup(self.server.shutdown)
        self.addCleanup(self.engine.released.set)

    def send(self, request: object, path: str = PATH) -> HTTPConnection:
        connection = HTTPConnection(*self.server.server_address, timeout=PATIENCE_S)
        connection.request("POST", path, json.dumps(request))
        return self.enterContext(closing(connection))

    def test_the_voice_follows_the_script_unless_it_is_given(self) -> None:
        for request, voice in [
            ({"input": "您的 iPhone 已发货", "model": "kokoro"}, b"zm_yunxi"),
            ({"input": "Hello", "response_format": "wav"}, b"af_heart"),
            ({"input": "你好", "voice": "af_heart"}, b"af_heart"),
        ]:
            with wave.open(io.BytesIO(self.send(request).getresponse().read())) as wav:
                self.assertEqual((wav.getframerate(), wav.readframes(100)), (24_000, voice))

    def test_errors_name_their_cause(self) -> None:
        for request, status, cause in [
            ([], 400, "JSON object"),
            ({}, 400, "input: expected 1 to 4096"),
            ({"input": "a" * 4097}, 400, "input: expected 1 to 4096"),
            ({"input": "..."}, 400, "input: contains nothing to speak"),
            ({"input": "a", "voice": "alloy"}, 400, "voice: expected one of zm_yunxi, af_heart"),
            ({"input": "a", "model": "tts-1"}, 400, "model: expected kokoro"),
            ({"input": "a", "response_format": "mp3"}, 400, "response_format: expected wav"),
            ({"input": "a", "speed": "1"}, 400, "speed: expected"),
            ({"input": "crash"}, 500, "synthesis failed"),
        ]:
            response = self.send(request).getresponse()
            self.assertEqual(response.status, status, cause)
            self.assertIn(cause, json.load(response)["error"]["message"])
        self.assertEqual(self.send({"input": "a"}, "/speech").getresponse().status, 404)

    def test_the_queue_is_bounded_and_skips_abandoned_requests(self) -> None:
        running = [self.send({"input": "hold"}) for _ in range(MAX_RUNNING)]
        until(lambda: len(self.engine.started) == MAX_RUNNING, "the first requests run")
        waiting = [self.send({"input": "abandoned"}) for _ in range(MAX_REQUESTS - MAX_RUNNING)]
        until(lambda: self.server.admitted._value == 0, "the others wait")
        self.assertEqual(self.send({"input": "too many"}).getresponse().status, 503)

        for connection in waiting:
            connection.close()
        self.engine.released.set()

        self.assertEqual({connection.getresponse().status for connection in running}, {200})
        until(lambda: self.server.admitted._value == MAX_REQUESTS, "the queue is empty")
        self.assertEqual(self.engine.started, ["hold"] * MAX_RUNNING)


class Chunks(unittest.TestCase):
    def test_long_input_is_split_at_the_best_break_and_nothing_is_lost(self) -> None:
        a, b = "a" * (MAX_CHUNK // 2), "b" * (MAX_CHUNK // 4)
        for phonemes, expected in [
            (f"{a}. {b}", [f"{a}. {b}"]),
            (f"{a}. {b}, {b}", [f"{a}.", f"{b}, {b}"]),
            (f"{a}, {b} {b}", [f"{a},", f"{b} {b}"]),
            (f"{a} {b} {b}", [f"{a} {b}", b]),
            (a * 3, [a * 2, a]),
            (". ,", []),
        ]:
            self.assertEqual(chunks(phonemes), expected)
