"""Phones with one interface: handsets of the simulated carrier, baresip and sipp."""

import selectors
import socket
import threading
import time
from abc import abstractmethod
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from baresip import Baresip
from cluster import CARRIERS, EDGE, HOTLINE, Cluster
from daemons import Daemon, find
from desk_phone import Line, Settings
from handset import Handset, decode
from hearing import Party, Sound, write_tone
from load import new_number
from rig import Rig
from sip_trace import Message, Trace

RTP_HEADER_BYTES = 12
A_LAW_SILENCE = b"\xd5" * 160


class Customer(Party):
    number: str

    @abstractmethod
    def reinvites(self) -> int:
        """How many it has received."""

    @abstractmethod
    def got_bye(self) -> bool: ...


class Mobile(Handset, Customer):
    """Answers at once."""

    def __init__(self, rig: Rig, voice: Sound, number: str = "") -> None:
        self._rig = rig
        carrier, heard = rig.cluster.ip(CARRIERS["carrier-a"]), rig.cluster.folder / "heard"
        super().__init__(carrier, heard, voice, number or new_number(), ring_ms=100)

    def call(self, number: str) -> None:
        self._rig.carriers.dial(self.number, number)

    def send_keys(self, keys: str) -> None:
        self.phone.order({"keys": keys})

    def hang_up(self) -> None:
        super().hang_up()
        call = self._rig.carriers.wait_for(self.number, "bye_answered")
        assert call.events["bye_answered"]["code"] == 200, call

    def reinvites(self) -> int:
        return self._rig.carriers.calls(self.number)[-1].counts["session_changed"]

    def got_bye(self) -> bool:
        return "bye_received" in self._rig.carriers.calls(self.number)[-1].events


class AgentMobile(Mobile):
    """Its frames span all of its calls."""

    def __init__(self, rig: Rig, voice: Sound, number: str) -> None:
        super().__init__(rig, voice, number)
        self._logs: set[Path] = set()

    def frames(self) -> list[bytes]:
        new = set(self._recordings.glob(f"{self.number}-*.packets")) - self._logs
        self._logs |= new
        if new:
            self._packets, self._offset = max(new, key=lambda log: log.stat().st_mtime), 0
        return super().frames()


class TracedCustomer(Customer):
    @abstractmethod
    def messages(self) -> list[Message]:
        """The SIP messages of its latest call."""

    def reinvites(self) -> int:
        return len({(one.header("CSeq"), one.body) for one in self._received("INVITE")})

    def got_bye(self) -> bool:
        return bool(self._received("BYE"))

    def _received(self, method: str) -> list[Message]:
        return [one for one in self.messages() if not one.is_sent and one.text.startswith(method)]


class Softphone(Baresip, TracedCustomer):
    """baresip at the address `host`. It answers at once."""

    def __init__(
        self, cluster: Cluster, host: int, server: int, voice: Sound, user: str, password: str = ""
    ) -> None:
        self.number = user
        folder = cluster.folder / f"baresip-{host}"
        folder.mkdir()
        settings = Settings(
            folder=folder,
            ip=cluster.ip(host),
            server=f"{cluster.ip(server)}:5060",
            transport="udp",
            user=user,
            password=password,
            voice=voice,
            microphone=write_tone(folder / "microphone.wav", voice, 300),
            answers_at_once=True,
        )
        super().__init__(settings)
        cluster.stack.callback(self.close)
        self.process.wait_until(lambda: "baresip is ready" in self.process.output())

    def call(self, number: str) -> None:
        self.dial(number).connects()

    def send_keys(self, keys: str) -> None:
        self._line().press("digit", keys)

    def hang_up(self) -> None:
        line = self._line()
        line.press("hang_up")
        line.wait_for("gets 200 for BYE", lambda one: (one.method, one.status) == ("BYE", 200))

    def messages(self) -> list[Message]:
        return self._line().messages()

    def _line(self) -> Line:
        return Line(self, [one for one in self.trace.messages() if one.starts_call][-1])


class SippCustomer(TracedCustomer):
    """One call of sipp. It is silent, and unlike the other phones accepts audio from any source."""

    def __init__(self, trace: Trace, rtp: socket.socket) -> None:
        self.number = new_number()
        self.name = f"sipp {self.number}"
        self.rtp, self._trace = rtp, trace
        #: When each packet arrived, by its source address.
        self.arrivals: dict[str, list[float]] = {}
        self._frames: list[bytes] = []

    def frames(self) -> list[bytes]:
        return self._frames

    def messages(self) -> list[Message]:
        return [one for one in self._trace.messages() if self.number in one.text]

    def receive(self) -> None:
        packet, source = self.rtp.recvfrom(2048)
        self.arrivals.setdefault(source[0], []).append(time.time())
        self._frames.append(decode(packet[RTP_HEADER_BYTES:].hex()))
        # The node's own sequence number and timestamp, with another SSRC.
        self.rtp.sendto(packet[:8] + b"sipp" + A_LAW_SILENCE, source)


@contextmanager
def sipp_customers(cluster: Cluster, count: int) -> Iterator[list[SippCustomer]]:
    """Calls the hotline from the address of the second carrier."""
    address = cluster.ip(CARRIERS["carrier-b"])
    log, fields = cluster.folder / "customers.sip", cluster.folder / "customers.csv"
    log.touch()
    trace = Trace(log, r"UDP message (?:(?P<sent>sent)|received)[^\n]*\n\n(?P<text>.*?\r\n)\n")
    with ExitStack() as stack:
        selector = stack.enter_context(selectors.DefaultSelector())
        customers = []
        for index in range(count):
            rtp = stack.enter_context(socket.socket(type=socket.SOCK_DGRAM))
            rtp.bind((address, 7000 + 2 * index))
            customers.append(SippCustomer(trace, rtp))
            selector.register(rtp, selectors.EVENT_READ, customers[-1])
        stopping = threading.Event()

        def listen() -> None:
            while not stopping.wait(0.01):
                for key, _ in selector.select(0):
                    key.data.receive()

        listener = threading.Thread(target=listen)
        listener.start()
        stack.callback(listener.join)
        stack.callback(stopping.set)
        rows = (f"{one.number};{one.rtp.getsockname()[1]}\n" for one in customers)
        fields.write_text("SEQUENTIAL\n" + "".join(rows))
        sipp = Daemon(
            cluster.folder / "customers.log",
            *(find("sipp"), f"{cluster.ip(EDGE)}:5060", "-s", HOTLINE, "-nostdin", "-aa"),
            *("-sf", Path(__file__).with_name("customer.xml"), "-inf", fields),
            *("-r", "20", "-m", str(count), "-l", str(count), "-trace_msg", "-message_file", log),
            *("-i", address, "-p", "5062", "-mi", address, "-ci", address),
        )
        stack.callback(sipp.kill)
        yield customers
