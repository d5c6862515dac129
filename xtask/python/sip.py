"""Sends single SIP requests over UDP, such as orders to the simulated carrier."""

import json
import socket
import uuid
from collections.abc import Sequence

from checks import PATIENCE_S


def sip_request(
    source: str, target: str, method: str, uri: str, headers: Sequence[str] = (), body: str = ""
) -> str:
    """Sends a request to port 5060 of `target`, and returns its final response."""
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.bind((source, 0))
        udp.settimeout(PATIENCE_S)
        token = uuid.uuid4().hex
        lines = [
            f"{method} {uri} SIP/2.0",
            f"Via: SIP/2.0/UDP {source}:{udp.getsockname()[1]};branch=z9hG4bK{token}",
            f"From: <sip:test@{source}>;tag=1",
            *([] if any(line.startswith("To:") for line in headers) else [f"To: <{uri}>"]),
            f"Call-ID: {token}",
            f"CSeq: 1 {method}",
            "Max-Forwards: 70",
            *headers,
            f"Content-Length: {len(body)}",
        ]
        udp.sendto("\r\n".join([*lines, "", body]).encode(), (target, 5060))
        while (response := udp.recv(65536).decode()).startswith("SIP/2.0 1"):
            pass
        return response


def send_order(carrier: str, number: str, order: object) -> str:
    """Sends an order to a phone of the carrier at this IP address, and returns the response."""
    headers = ["Content-Type: application/json"]
    uri = f"sip:{number}@{carrier}"
    return sip_request(carrier, carrier, "MESSAGE", uri, headers, json.dumps(order))
