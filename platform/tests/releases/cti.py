"""A minimal CTI client. It does not use PhoneKit, which changes along with the protocol."""

import base64
import json
import os
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from checks import PATIENCE_S, until
from demo import APPLICATION

SUCCESS = "00000"
TOO_MANY_REQUESTS = "50001"
TEXT_FRAME, CLOSE_FRAME = 1, 8


class Connection:
    def __init__(self, connection: socket.socket) -> None:
        self._socket, self._reader = connection, connection.makefile("rb")
        #: Everything that the server has sent.
        self.messages: list[Any] = []

    def upgrade(self, address: str, origin: str) -> None:
        self._socket.sendall(
            f"GET /cti HTTP/1.1\r\nHost: {address}\r\nOrigin: {origin}\r\nConnection: Upgrade\r\n"
            f"Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
            f"Sec-WebSocket-Key: {base64.b64encode(os.urandom(16)).decode()}\r\n\r\n".encode()
        )
        if b" 101 " not in (status := self._reader.readline()):
            raise ConnectionError(f"/cti answered {status!r}")
        while self._reader.readline().strip():
            pass

    def request(self, op: str, **params: object) -> Any:
        """Returns the reply. Waits while the connection is at its rate limit."""
        return self.exchange(json.dumps({"id": 1, "op": op, "params": params}))

    def perform(self, op: str, **params: object) -> Any:
        """Returns the data of a request that must succeed."""
        reply = self.request(op, **params)
        if reply["statusCode"] != SUCCESS:
            raise AssertionError(f"CTI operation {op} failed: {reply}")
        return reply["data"]

    def exchange(self, text: str) -> Any:
        def attempt() -> Any:
            payload = text.encode()
            size = len(payload)
            length = bytes([0x80 | size]) if size < 126 else b"\xfe" + size.to_bytes(2)
            # A mask of zeros leaves the payload as it is.
            self._socket.sendall(b"\x81" + length + bytes(4) + payload)
            while (reply := self._receive())["type"] != "reply":
                pass
            return reply["statusCode"] != TOO_MANY_REQUESTS and reply

        return until(attempt, "the CTI rate limit ends")

    def _receive(self) -> Any:
        while True:
            header = self._reader.read(2)
            if len(header) < 2 or header[0] & 0x0F == CLOSE_FRAME:
                raise ConnectionError(f"the CTI connection closed after {self.messages[-3:]}")
            size = header[1]
            if size >= 126:
                size = int.from_bytes(self._reader.read(2 if size == 126 else 8))
            payload = self._reader.read(size)
            if header[0] & 0x0F == TEXT_FRAME:
                self.messages.append(json.loads(payload))
                return self.messages[-1]

    def close(self) -> None:
        self._reader.close()
        self._socket.close()


@contextmanager
def connect(address: str, origin: str = "http://localhost:3000") -> Iterator[Connection]:
    """The default origin is one of the demo application's."""
    host, _, port = address.partition(":")
    connection = Connection(socket.create_connection((host, int(port)), PATIENCE_S))
    try:
        connection.upgrade(address, origin)
        yield connection
    finally:
        connection.close()


def identity(agent: str, page: str = "release-test") -> dict[str, object]:
    """Returns the parameters of `auth`, without a credential."""
    return {"appSid": APPLICATION, "agentNo": agent, "page": page}
