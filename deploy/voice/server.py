"""Serves `POST /v1/audio/speech` on loopback."""

import io
import json
import select
import socket
import threading
import traceback
import wave
from collections.abc import Iterator
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Protocol

from text import has_chinese

PATH = "/v1/audio/speech"
MODEL = "kokoro"
#: The voices of the built-in prompt packs, so that a message can mix text and prompts.
DEFAULT_VOICES = {"zh": "zm_yunxi", "en": "af_heart"}
MAX_BODY_BYTES = 64 * 1024
MAX_INPUT_CHARS = 4096
MAX_RUNNING = 2
#: Running and waiting. Further requests get 503.
MAX_REQUESTS = 16


class Engine(Protocol):
    rate_hz: int
    voices: list[str]

    def speak(self, text: str, voice: str, speed: float) -> Iterator[bytes]: ...


class RequestError(Exception):
    def __init__(self, message: str, status: HTTPStatus = HTTPStatus.BAD_REQUEST) -> None:
        super().__init__(message)
        self.status = status


def parse(body: bytes, voices: list[str]) -> tuple[str, str, float]:
    """Returns a request's text, voice and speed."""
    try:
        request = json.loads(body)
    except (ValueError, RecursionError) as error:
        raise RequestError(f"the body is not JSON: {error}") from error
    if not isinstance(request, dict):
        raise RequestError("the body must be a JSON object")
    text = request.get("input")
    if not isinstance(text, str) or not 1 <= len(text) <= MAX_INPUT_CHARS:
        raise RequestError(f"input: expected 1 to {MAX_INPUT_CHARS} characters")
    for field, only in (("model", MODEL), ("response_format", "wav")):
        if request.get(field, only) != only:
            raise RequestError(f"{field}: expected {only}")
    voice = request.get("voice") or DEFAULT_VOICES["zh" if has_chinese(text) else "en"]
    if voice not in voices:
        raise RequestError(f"voice: expected one of {', '.join(voices)}")
    speed = request.get("speed", 1)
    if type(speed) not in (int, float) or not 0.5 <= speed <= 2:
        raise RequestError("speed: expected a number from 0.5 to 2")
    # JSON can hold lone surrogates, which UTF-8 cannot.
    return text.encode(errors="ignore").decode(), voice, speed


class SpeechServer(ThreadingHTTPServer):
    request_queue_size = 4 * MAX_REQUESTS

    def __init__(self, port: int, engine: Engine) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.engine = engine
        self.admitted = threading.Semaphore(MAX_REQUESTS)
        self.running = threading.Semaphore(MAX_RUNNING)


class Handler(BaseHTTPRequestHandler):
    server: SpeechServer
    timeout = 30

    def do_POST(self) -> None:
        with suppress(ConnectionError, TimeoutError):
            self._respond(*self._handle())

    def _handle(self) -> tuple[HTTPStatus, str, bytes]:
        try:
            request = parse(self._read_body(), self.server.engine.voices)
            if not self.server.admitted.acquire(blocking=False):
                message = f"{MAX_REQUESTS} requests are already in progress"
                raise RequestError(message, HTTPStatus.SERVICE_UNAVAILABLE)
            try:
                return HTTPStatus.OK, "audio/wav", self._synthesise(*request)
            finally:
                self.server.admitted.release()
        except RequestError as error:
            status, message = error.status, str(error)
        except (ConnectionError, TimeoutError):
            raise
        except Exception:
            traceback.print_exc()
            status, message = HTTPStatus.INTERNAL_SERVER_ERROR, "synthesis failed; see the log"
        return status, "application/json", json.dumps({"error": {"message": message}}).encode()

    def _read_body(self) -> bytes:
        length = self.headers.get("Content-Length", "")
        if not length.isdecimal():
            raise RequestError("Content-Length is required", HTTPStatus.LENGTH_REQUIRED)
        if int(length) > MAX_BODY_BYTES:
            message = f"the body exceeds {MAX_BODY_BYTES} bytes"
            raise RequestError(message, HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
        body = self.rfile.read(int(length))
        if self.path != PATH:
            raise RequestError(f"the only endpoint is POST {PATH}", HTTPStatus.NOT_FOUND)
        return body

    def _synthesise(self, text: str, voice: str, speed: float) -> bytes:
        samples = bytearray()
        with self.server.running:
            self._check_connected()
            for chunk in self.server.engine.speak(text, voice, speed):
                samples += chunk
                self._check_connected()
        if not samples:
            raise RequestError("input: contains nothing to speak")
        file = io.BytesIO()
        with wave.open(file, "wb") as wav:
            wav.setparams((1, 2, self.server.engine.rate_hz, 0, "NONE", ""))
            wav.writeframes(samples)
        return file.getvalue()

    def _check_connected(self) -> None:
        """A client that timed out will retry, and must not wait behind its abandoned request."""
        is_readable = select.select([self.connection], [], [], 0)[0]
        if is_readable and not self.connection.recv(1, socket.MSG_PEEK):
            raise ConnectionAbortedError

    def _respond(self, status: HTTPStatus, content_type: str, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
