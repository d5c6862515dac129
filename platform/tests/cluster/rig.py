"""A running cluster with its customer: an API client, a callback receiver and the carriers."""

import json
import os
import ssl
import threading
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPResponse, HTTPSConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from carriers import Carriers
from checks import PATIENCE_S
from cluster import AUTHORIZATION, DATABASE, EDGE, HOTLINE, NODES, Cluster, demo_account
from demo import ACCOUNT, APPLICATION
from relay import Relay

#: Inbound numbers besides the hotline: a queue without agents, and the WebPhones' queue.
WAITING_LINE, WEBPHONE_LINE = "01080001002", "01080001003"
WEBPHONES = ("2001", "2002")
#: A call's state is stored within this time. No API shows when.
CHECKPOINT_S = 1
CONVERSATIONS = f"/Accounts/{ACCOUNT}/Applications/{APPLICATION}/ctc/Conversations"


class Rig:
    def __init__(self, stack: ExitStack, hosts: tuple[int, ...] = NODES) -> None:
        cluster = self.cluster = Cluster(Path(os.environ["YUNLING_BIN"]), stack, hosts)
        self.carriers = Carriers(cluster)
        #: Callback bodies by webhook ID.
        self.callbacks: dict[str, Any] = {}
        self.relays = {
            host: Relay((cluster.ip(host + 10), 5432), (cluster.ip(DATABASE), 5432))
            for host in NODES
        }
        for relay in self.relays.values():
            stack.callback(relay.close)
        url = stack.enter_context(self._receive())
        databases = {host: relay.address for host, relay in self.relays.items()}
        cluster.start(self.prepare(url), databases)
        self._tls = ssl.create_default_context(cafile=cluster.certificate)

    def prepare(self, callback_url: str) -> dict[str, Any]:
        """Runs before any process starts. Returns the account."""
        return _account(callback_url)

    @contextmanager
    def open(
        self, path: str, body: object = None, headers: dict[str, str] | None = None
    ) -> Iterator[HTTPResponse]:
        """Sends a GET through nginx, or a POST if there is a body."""
        headers = {"Authorization": AUTHORIZATION, **(headers or {})}
        connection = HTTPSConnection(
            self.cluster.ip(EDGE), 8443, context=self._tls, timeout=PATIENCE_S
        )
        with closing(connection):
            if body is None:
                connection.request("GET", path, headers=headers)
            else:
                headers["Content-Type"] = "application/json"
                connection.request("POST", path, json.dumps(body), headers)
            yield connection.getresponse()

    def request(self, path: str, body: object = None) -> Any:
        """Returns the JSON response. For an HTTP error, `statusCode` is `HTTP` and the status."""
        with self.open(path, body) as response:
            text = response.read().decode()
        if response.status >= 300:
            return {"statusCode": f"HTTP {response.status}", "body": text}
        return json.loads(text)

    def notify(self, *numbers: str, times: int = 1, digits: str = "1") -> Any:
        """Sends a notice, or a batch if there are several numbers."""
        resource = "VoiceNotices" if len(numbers) == 1 else "BatchVoiceNotices"
        contents = [{"type": "digits", "content": digits}]
        body = {"appid": APPLICATION, "to": ",".join(numbers), "times": times, "contents": contents}
        return self.request(f"/Accounts/{ACCOUNT}/{resource}", body)

    def click(self, caller: str, callee: str, **options: object) -> Any:
        body = {"action": "click2call", "caller": caller, "callee": callee, **options}
        return self.request(CONVERSATIONS, body)

    def results(self) -> dict[str, list[Any]]:
        """The result callbacks of notices, by number. A repeated callback counts once."""
        return self._callbacks_by("to", "callid")

    def records(self) -> dict[str, list[Any]]:
        """The CDR callbacks of conversations, by their sid."""
        return self._callbacks_by("conversationSid", "cdrs")

    def _callbacks_by(self, key: str, having: str) -> dict[str, list[Any]]:
        groups: dict[str, list[Any]] = {}
        for body in list(self.callbacks.values()):
            if having in body:
                groups.setdefault(body[key], []).append(body)
        return groups

    @contextmanager
    def logs_on_failure(self) -> Iterator[None]:
        """Adds the latest warnings of the nodes, nginx and Kamailio to an exception."""
        try:
            yield
        except Exception as error:
            for file in sorted(self.cluster.folder.glob("[nk]*.log")):
                lines = file.read_text(errors="replace").splitlines()
                for line in [line for line in lines if " INFO " not in line][-6:]:
                    error.add_note(f"{file.stem}: {line[:300]}")
            raise

    @contextmanager
    def _receive(self) -> Iterator[str]:
        callbacks = self.callbacks

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                length = int(self.headers["Content-Length"])
                # A killed node may not finish its request.
                if len(body := self.rfile.read(length)) == length:
                    callbacks[self.headers["webhook-id"]] = json.loads(body)
                    self.send_response(204)
                    self.end_headers()

            def log_message(self, format: str, *args: object) -> None:
                pass

        with ThreadingHTTPServer((self.cluster.ip(100), 8000), Handler) as server:
            threading.Thread(target=server.serve_forever, args=(0.05,)).start()
            try:
                yield f"http://{self.cluster.ip(100)}:8000/"
            finally:
                server.shutdown()


def _account(callback_url: str) -> dict[str, Any]:
    account: dict[str, Any] = demo_account(notice_url=callback_url, cdr_url=callback_url)
    account["queues"] += [{"name": "waiting"}, {"name": "web", "wrap_up_s": 0}]
    account["agents"] += [
        {"number": number, "phone": "browser", "queues": {"web": 1}} for number in WEBPHONES
    ]
    account["inbound_numbers"] = [
        {"number": number, "application": APPLICATION, "to": {"queue": queue}}
        for number, queue in [
            (HOTLINE, "support"),
            (WAITING_LINE, "waiting"),
            (WEBPHONE_LINE, "web"),
        ]
    ]
    return account
