"""The phones of the benchmark's calls. They answer every INVITE and exchange A-law."""

import re
import selectors
import socket
import struct
import threading
import time
from collections import defaultdict

import numpy as np
from audio import FRAME, decode

PCMA = 8
RTP_HEADER = struct.Struct("!BBHII")
TIMESPEC = struct.Struct("ll")
SO_TIMESTAMPNS = 35
COPIED_HEADERS = ("Via:", "From:", "Call-ID:", "CSeq:")


def udp_socket(ip: str) -> socket.socket:
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind((ip, 0))
    return udp


def field(pattern: str, message: str) -> str:
    if found := re.search(pattern, message, re.MULTILINE):
        return found[1]
    raise ValueError(f"no match for {pattern} in:\n{message}")


class Leg:
    """One party's RTP."""

    def __init__(self, ip: str, invite: str) -> None:
        self.udp = udp_socket(ip)
        self.udp.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        self.port: int = self.udp.getsockname()[1]
        self.remote = (field(r"^c=IN IP4 (\S+)", invite), int(field(r"^m=audio (\d+)", invite)))
        self.received: list[tuple[float, int, bytes]] = []

    def send(self, index: int, payload: bytes) -> None:
        header = RTP_HEADER.pack(0x80, PCMA, index, index * FRAME, self.port)
        self.udp.sendto(header + payload, self.remote)

    def receive(self) -> None:
        packet, ancillary, _, _ = self.udp.recvmsg(2048, socket.CMSG_SPACE(TIMESPEC.size))
        _, payload_type, _, timestamp, _ = RTP_HEADER.unpack_from(packet)
        if payload_type & 0x7F == PCMA:
            seconds, nanoseconds = TIMESPEC.unpack(ancillary[0][2])
            self.received.append(
                (seconds + nanoseconds / 1e9, timestamp, packet[RTP_HEADER.size :])
            )

    def heard(self, since: float) -> tuple[np.ndarray, np.ndarray]:
        """Returns the audio, placed by RTP timestamp, and the arrival time of each sample."""
        packets = [packet for packet in self.received if packet[0] >= since]
        if not packets:
            raise RuntimeError("a listener received no audio")
        first = packets[0][1]
        starts = [(timestamp - first) % 2**32 for _, timestamp, _ in packets]
        if max(starts) > 2 * len(packets) * FRAME:
            raise RuntimeError("a listener's RTP timestamps jumped, or most packets are missing")
        length = max(starts) + max(len(payload) for _, _, payload in packets)
        samples, arrivals = np.zeros(length), np.full(length, np.nan)
        for start, (arrival, _, payload) in zip(starts, packets, strict=True):
            samples[start : start + len(payload)] = decode(payload)
            arrivals[start : start + len(payload)] = arrival
        return samples, arrivals


class Side:
    """A SIP address that answers calls. A called number ends with its conversation's index."""

    def __init__(self, ip: str, selector: selectors.BaseSelector) -> None:
        self.ip = ip
        self.selector = selector
        self.udp = udp_socket(ip)
        self.address = f"{ip}:{self.udp.getsockname()[1]}"
        self.by_call_id: dict[str, Leg] = {}
        self.by_conversation: dict[int, list[Leg]] = defaultdict(list)
        selector.register(self.udp, selectors.EVENT_READ, self.receive)

    def receive(self) -> None:
        datagram, source = self.udp.recvfrom(65536)
        request = datagram.decode()
        if request.startswith("ACK "):
            return
        sdp = self.answer(request) if request.startswith("INVITE ") else ""
        to = field(r"^(To:.*)\r", request)
        lines = [
            "SIP/2.0 200 OK",
            *(line for line in request.splitlines() if line.startswith(COPIED_HEADERS)),
            to if ";tag=" in to else f"{to};tag=party",
            f"Contact: <sip:party@{self.address}>",
            *(["Content-Type: application/sdp"] if sdp else []),
            f"Content-Length: {len(sdp)}",
        ]
        self.udp.sendto("\r\n".join([*lines, "", sdp]).encode(), source)

    def answer(self, invite: str) -> str:
        call_id = field(r"^Call-ID: *(\S+)", invite)
        if call_id not in self.by_call_id:
            leg = self.by_call_id[call_id] = Leg(self.ip, invite)
            self.by_conversation[int(field(r"^INVITE sip:\d*(\d{6})@", invite))].append(leg)
            self.selector.register(leg.udp, selectors.EVENT_READ, leg.receive)
        return (
            f"v=0\r\no=party 1 1 IN IP4 {self.ip}\r\ns=-\r\nc=IN IP4 {self.ip}\r\nt=0 0\r\n"
            f"m=audio {self.by_call_id[call_id].port} RTP/AVP {PCMA}\r\na=ptime:20\r\n"
        )


class Parties:
    """The speakers and the listeners. A background thread receives for all of them."""

    def __init__(self, ip: str) -> None:
        self.selector = selectors.DefaultSelector()
        self.speakers = Side(ip, self.selector)
        self.listeners = Side(ip, self.selector)
        threading.Thread(target=self.receive, daemon=True).start()

    def receive(self) -> None:
        while True:
            for key, _ in self.selector.select():
                key.data()

    def wait_for(self, conversations: int, timeout_s: float) -> None:
        deadline = time.monotonic() + timeout_s
        while (legs := len(self.speakers.by_call_id) + len(self.listeners.by_call_id)) < (
            3 * conversations
        ):
            if time.monotonic() > deadline:
                raise TimeoutError(f"only {legs} of {3 * conversations} parties were called")
            time.sleep(0.05)
