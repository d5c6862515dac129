"""Drives the handsets of the simulated carrier, and registers a SIP phone."""

import hashlib
import json
import re
import socket
import uuid
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from checks import PATIENCE_S, until


@dataclass(frozen=True)
class Carrier:
    """A running `yunling carrier-sim`, known by its event file."""

    file: Path

    def events(self, kind: str) -> list[Any]:
        # The last line may be incomplete.
        events = map(json.loads, self.file.read_text().split("\n")[:-1])
        return [event for event in events if event["kind"] == kind]

    def node_address(self) -> str:
        """Returns the node's SIP address, which the carrier learns when the trunk registers."""
        contact = until(lambda: self.events("registered"), "the trunk registers")[-1]["contact"]
        return str(re.findall(r"@([\d.]+:\d+)", contact)[0])

    def dial(self, caller: str, called: str) -> None:
        call = {"address": self.node_address(), "to": called, "voice_hz": 440}
        self.order(caller, {"dial": call})

    def order(self, number: str, order: object) -> None:
        address = self.events("ready")[-1]["listen"]
        headers = ["Content-Type: application/json"]
        reply = _request(address, "MESSAGE", number, headers, json.dumps(order))
        if not reply.startswith("SIP/2.0 200"):
            raise RuntimeError(f"the carrier refused {order} for {number}:\n{reply}")


def register_phone(node: str, user: str, password: str) -> None:
    """Registers for 60 s, the shortest expiry that the node accepts."""
    headers = [f"Contact: <sip:{user}@phone.invalid>", "Expires: 60"]
    challenge = dict(re.findall(r'(\w+)="([^"]*)"', _request(node, "REGISTER", user, headers)))
    realm, nonce, uri = challenge["realm"], challenge["nonce"], f"sip:{user}@{node}"
    secret, target = _md5(f"{user}:{realm}:{password}"), _md5(f"REGISTER:{uri}")
    response = _md5(f"{secret}:{nonce}:00000001:pin:auth:{target}")
    headers.append(
        f'Authorization: Digest username="{user}", realm="{realm}", nonce="{nonce}", '
        f'uri="{uri}", response="{response}", qop=auth, nc=00000001, cnonce="pin"'
    )
    reply = _request(node, "REGISTER", user, headers)
    if not reply.startswith("SIP/2.0 200"):
        raise RuntimeError(f"{user} could not register:\n{reply}")


def _request(address: str, method: str, user: str, headers: list[str], body: str = "") -> str:
    host, _, port = address.partition(":")
    uri, tag = f"sip:{user}@{address}", uuid.uuid4().hex
    with socket.socket(type=socket.SOCK_DGRAM) as connection:
        connection.settimeout(PATIENCE_S)
        connection.connect((host, int(port)))
        lines = [
            f"{method} {uri} SIP/2.0",
            f"Via: SIP/2.0/UDP {host}:{connection.getsockname()[1]};branch=z9hG4bK{tag};rport",
            f"From: <{uri}>;tag={tag}",
            f"To: <{uri}>",
            f"Call-ID: {tag}",
            f"CSeq: 1 {method}",
            "Max-Forwards: 70",
            *headers,
            f"Content-Length: {len(body)}",
        ]
        connection.send("\r\n".join([*lines, "", body]).encode())
        return connection.recv(65_536).decode()


def _md5(text: str) -> str:
    return hashlib.md5(text.encode()).hexdigest()
