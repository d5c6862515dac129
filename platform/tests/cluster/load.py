"""Mixed load through the edge: notices, batches, click-to-call and inbound calls."""

import csv
import itertools
import signal
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from checks import PATIENCE_S
from cluster import CARRIERS, EDGE, HOTLINE, NODES, Cluster
from daemons import Daemon, find
from rig import WAITING_LINE, Rig

TICK_S = 0.25
_serials = itertools.count()


def new_number() -> str:
    """A number that was not used before, and that answers when it is called."""
    return f"1382{next(_serials):05}00"


@dataclass(frozen=True)
class Request:
    kind: str
    numbers: list[str]
    response: Any

    @property
    def sid(self) -> str:
        return str(self.response["conversationSid"])

    @property
    def is_accepted(self) -> bool:
        return self.response["statusCode"] in ("0", "00000")


class Load:
    """Runs from its creation until `stop`. A slow response does not delay the next request."""

    def __init__(self, rig: Rig) -> None:
        self._rig = rig
        #: The numbers that called the hotline.
        self.callers: list[str] = []
        self._requests: list[Future[Request]] = []
        self._stopping = threading.Event()
        self._pool = ThreadPoolExecutor(64)
        self._ticker = self._pool.submit(self._tick)

    def requests(self) -> list[Request]:
        """The requests that have a response."""
        return [future.result() for future in list(self._requests) if future.done()]

    def stop(self) -> None:
        self._stopping.set()
        self._ticker.result()
        self._pool.shutdown()

    def _tick(self) -> None:
        rig = self._rig
        for tick in itertools.count():
            if self._stopping.wait(TICK_S):
                return
            if tick % 2 == 0:
                self._send("notice", 1, rig.notify)
            elif tick % 8 == 1:
                self._send("batch", 3, rig.notify)
            elif tick % 8 == 5:
                self._send("click", 2, lambda *parties: rig.click(*parties, maxDuration=2))
            else:
                # More callers than two agents can serve, so that some wait.
                self.callers.append(new_number())
                rig.carriers.dial(self.callers[-1], HOTLINE, hang_up_after_ms=3000)

    def _send(self, kind: str, count: int, send: Callable[..., Any]) -> None:
        numbers = [new_number() for _ in range(count)]
        self._requests.append(self._pool.submit(lambda: Request(kind, numbers, send(*numbers))))


@contextmanager
def health_checks(cluster: Cluster) -> Iterator[None]:
    """Polls each node's /healthz, as a load balancer does."""
    stopping = threading.Event()

    def poll(host: int) -> None:
        while not stopping.wait(TICK_S):
            cluster.get(host, "/healthz")

    with ThreadPoolExecutor(len(NODES)) as pool:
        pool.map(poll, NODES)
        try:
            yield
        finally:
            stopping.set()


class Sipp:
    """Places two inbound calls a second, from the address of the second carrier."""

    def __init__(self, rig: Rig) -> None:
        cluster = rig.cluster
        self._statistics = cluster.folder / "sipp.csv"
        self._errors = cluster.folder / "sipp-errors.log"
        address = cluster.ip(CARRIERS["carrier-b"])
        self.daemon = Daemon(
            cluster.folder / "sipp.log",
            *(find("sipp"), f"{cluster.ip(EDGE)}:5060", "-s", WAITING_LINE, "-r", "2"),
            *("-sf", Path(__file__).with_name("caller.xml"), "-nostdin"),
            *("-i", address, "-p", "5062", "-mi", address, "-ci", address),
            *("-trace_stat", "-stf", self._statistics, "-trace_err", "-error_file", self._errors),
        )

    def finish(self) -> tuple[int, str]:
        """Lets its calls end. Returns how many succeeded, and what went wrong with the others."""
        self.daemon.process.send_signal(signal.SIGUSR1)
        self.daemon.process.wait(PATIENCE_S)
        *_, last = csv.DictReader(self._statistics.read_text().splitlines(), delimiter=";")
        errors = self._errors.read_text() if int(last["FailedCall(C)"]) else ""
        return int(last["SuccessfulCall(C)"]), errors
