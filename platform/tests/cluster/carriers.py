"""Controls the simulated carriers and reads their event logs."""

from collections import Counter
from dataclasses import dataclass, field
from typing import Any

from checks import until
from cluster import CARRIERS, EDGE, Cluster
from daemons import read_lines
from sip import send_order


@dataclass
class Call:
    """One call as its carrier saw it."""

    carrier: str
    number: str
    #: The first event of each kind.
    events: dict[str, Any] = field(default_factory=dict)
    counts: Counter[str] = field(default_factory=Counter)

    @property
    def is_inbound(self) -> bool:
        return "invite_sent" in self.events

    @property
    def start_us(self) -> int:
        return int(next(iter(self.events.values()))["at_us"])

    @property
    def node(self) -> int | None:
        """The node that has the call's audio, once the call is answered."""
        address = self.events.get("answered", {}).get("peer_rtp")
        return int(address.split(":")[0].split(".")[3]) if address else None

    def __repr__(self) -> str:
        details = ("code", "by", "reason")
        events = (
            " ".join([kind, *(str(event[key]) for key in details if key in event)])
            for kind, event in self.events.items()
        )
        return (
            f"<{self.number} at {self.start_us / 1e6:.1f}, node {self.node}: {', '.join(events)}>"
        )


class Carriers:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster

    def calls(self, number: str | None = None) -> list[Call]:
        calls: dict[tuple[str, str], Call] = {}
        for carrier in CARRIERS:
            for event in read_lines(self._cluster.folder / f"{carrier}.jsonl"):
                if "call" in event and number in (None, event["handset"]):
                    call = calls.setdefault(
                        (carrier, event["call"]), Call(carrier, event["handset"])
                    )
                    call.events.setdefault(event["kind"], event)
                    call.counts[event["kind"]] += 1
        return sorted(calls.values(), key=lambda call: call.start_us)

    def wait_for(self, number: str, kind: str) -> Call:
        """Waits for an event in the number's latest call."""
        try:
            until(lambda: any(kind in call.events for call in self.calls(number)[-1:]), kind)
        except AssertionError as error:
            error.add_note(f"Calls of {number}: {self.calls(number)}")
            raise
        return self.calls(number)[-1]

    def dial(self, number: str, to: str, carrier: str = "carrier-a", **options: object) -> None:
        address = f"{self._cluster.ip(EDGE)}:5060"
        self.order(number, {"dial": {"address": address, "to": to, **options}}, carrier)

    def order(self, number: str, order: object, carrier: str = "carrier-a") -> None:
        response = send_order(self._cluster.ip(CARRIERS[carrier]), number, order)
        assert response.startswith("SIP/2.0 200"), response
