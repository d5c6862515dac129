"""A callback receiver that verifies signatures."""

import base64
import hmac
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from demo import WEBHOOK_SECRET

#: Long enough to stop the node before it retries a refused callback.
RETRY_AFTER_S = 20


@dataclass(frozen=True)
class Callback:
    path: str
    body: str
    verified: bool


@dataclass
class Receiver:
    address: str = ""
    available: bool = True
    #: Accepted callbacks by webhook ID.
    callbacks: dict[str, Callback] = field(default_factory=dict)


@contextmanager
def receive(host: str) -> Iterator[Receiver]:
    receiver = Receiver()

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            if receiver.available:
                webhook_id = self.headers["webhook-id"]
                expected = _signature(webhook_id, self.headers["webhook-timestamp"], body)
                verified = expected in self.headers["webhook-signature"].split()
                receiver.callbacks[webhook_id] = Callback(self.path, body.decode(), verified)
                self.send_response(204)
            else:
                self.send_response(503)
                self.send_header("Retry-After", str(RETRY_AFTER_S))
            self.end_headers()

        def log_message(self, format: str, *args: object) -> None:
            pass

    with ThreadingHTTPServer((host, 0), Handler) as server:
        receiver.address = f"{host}:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=(0.05,)).start()
        try:
            yield receiver
        finally:
            server.shutdown()


def _signature(webhook_id: str, timestamp: str, body: bytes) -> str:
    key = base64.b64decode(WEBHOOK_SECRET.removeprefix("whsec_"))
    digest = hmac.digest(key, f"{webhook_id}.{timestamp}.".encode() + body, "sha256")
    return f"v1,{base64.b64encode(digest).decode()}"
