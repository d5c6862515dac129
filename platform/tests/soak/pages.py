"""An agent's page: a client of docs/reference/cti.md that can lose its connection."""

import itertools
import json
import socket
import threading
import uuid
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from checks import PATIENCE_S
from demo import APPLICATION
from websockets.exceptions import ConnectionClosed
from websockets.sync.client import ClientConnection, connect
from websockets.typing import Origin

PING = json.dumps({"id": 0, "op": "ping", "params": {}})


class Page:
    def __init__(self, address: str, agent: str, mint_token: Callable[[], str]) -> None:
        self.agent = agent
        self._address = address
        self._mint_token = mint_token
        self._ids = itertools.count(1)
        self._changed = threading.Condition()
        self._replies: dict[int, Any] = {}
        self._events: deque[Any] = deque()
        self._connection: tuple[ClientConnection, threading.Thread] | None = None
        #: The parameters of `auth` that resume the event stream.
        self._session: dict[str, object] = {}
        #: The `seq` of the last event that `expect` has read.
        self._seq = 0

    def load(self) -> None:
        """Closes the page if it is open, and opens a new one that knows nothing."""
        self.close()
        page = uuid.uuid4().hex
        data = self._connect({"page": page, "token": self._mint_token()})
        self._session = {"page": page, "resumeToken": data["resumeToken"], "stream": data["stream"]}
        self._seq = int(data["seq"])

    def drop(self) -> None:
        """Loses the connection without a closing handshake."""
        assert self._connection
        self._connection[0].socket.shutdown(socket.SHUT_RDWR)
        self.close()

    def resume(self) -> None:
        """Reconnects. The server must replay the events that `expect` has not read."""
        data = self._connect({**self._session, "after": self._seq})
        assert data["isReplayed"] == "1", f"agent {self.agent} got no replay: {data}"

    def close(self) -> None:
        if self._connection:
            connection, reader = self._connection
            connection.close()
            reader.join()
        self._connection = None
        self._events.clear()

    def request(self, op: str, **params: object) -> Any:
        assert self._connection
        number = next(self._ids)
        self._connection[0].send(json.dumps({"id": number, "op": op, "params": params}))
        self._wait(lambda: number in self._replies, f"a reply to {op}")
        reply = self._replies.pop(number)
        assert reply["statusCode"] == "00000", f"{op} by agent {self.agent}: {reply}"
        return reply.get("data")

    def expect(self, wanted: str) -> Any:
        """Reads up to an event such as `answered/2` or `hold=1`. None may be lost or repeated."""
        passed: list[str] = []
        while True:
            self._wait(lambda: bool(self._events), f"{wanted} after {passed}")
            event = self._events.popleft()
            # After a reload, the call's last events are repeated under the current number.
            expected = self._seq + (event["data"].get("isResumed") != "1")
            assert event["seq"] == expected, f"agent {self.agent} expected {expected}: {event}"
            self._seq = expected
            passed.append(_notation(event))
            if passed[-1] == wanted:
                return event["data"]

    def _connect(self, params: dict[str, object]) -> Any:
        connection = connect(
            f"ws://{self._address}/cti",
            origin=Origin(f"http://{self._address}"),
            proxy=None,
            open_timeout=PATIENCE_S,
            ping_interval=None,
        )
        reader = threading.Thread(target=self._read, args=(connection,), daemon=True)
        reader.start()
        self._connection = connection, reader
        return self.request("auth", appSid=APPLICATION, agentNo=self.agent, **params)

    def _read(self, connection: ClientConnection) -> None:
        with suppress(ConnectionClosed):
            for message in map(json.loads, connection):
                if message["type"] == "ping":
                    connection.send(PING)
                    continue
                with self._changed:
                    if message["type"] == "event":
                        self._events.append(message)
                    else:
                        self._replies[message["id"]] = message
                    self._changed.notify_all()

    def _wait(self, is_so: Callable[[], bool], what: str) -> None:
        with self._changed:
            if not self._changed.wait_for(is_so, PATIENCE_S):
                raise AssertionError(f"not within {PATIENCE_S} s: agent {self.agent} gets {what}")


def _notation(event: Any) -> str:
    data = event["data"]
    match event["name"]:
        case "call":
            return f"{data['eventName']}/{data['callSubtype']}"
        case "hold":
            return f"hold={data['isHeld']}"
        case name:
            return str(data.get("eventName", name))
