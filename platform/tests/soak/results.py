"""Compares the calls that were placed with the results that the node reports."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from typing import Any

NOTICES = ("notice", "captcha")


@dataclass
class Placed:
    scenario: str
    call_type: str
    #: The party of the first leg. No other call uses it.
    number: str
    #: What its CDR must contain.
    fields: dict[str, str]
    #: The call or conversation ID that the API returned. An inbound call has none.
    sid: str = ""
    is_recorded: bool = False

    def __str__(self) -> str:
        return f"{self.scenario} {self.number}"


def party(result: Any) -> str:
    """The party of the first leg, in a CDR or a result callback."""
    if "cdrs" not in result:
        return str(result["to"])
    first = result["cdrs"][-1]
    return str(first["from" if result.get("callType") == "inbound" else "to"])


def group(items: Iterable[Any], key: Callable[[Any], str]) -> defaultdict[str, list[Any]]:
    groups = defaultdict(list)
    for item in items:
        groups[key(item)].append(item)
    return groups


def mismatches(placed: list[Placed], cdrs: list[Any], callbacks: list[Any]) -> Iterator[str]:
    """Each call must have one CDR and one callback that agree, and there may be no others."""
    stored, sent = group(cdrs, party), group(callbacks, party)
    for call in placed:
        own_cdrs, own_callbacks = stored.pop(call.number, []), sent.pop(call.number, [])
        if (len(own_cdrs), len(own_callbacks)) != (1, 1):
            yield f"{call} has {len(own_cdrs)} CDRs and {len(own_callbacks)} callbacks"
        else:
            yield from _differences(call, own_cdrs[0], own_callbacks[0])
    for number in sorted(stored.keys() | sent.keys()):
        yield f"{number} has a result, but was never placed"


def _differences(call: Placed, cdr: Any, callback: Any) -> Iterator[str]:
    for name, value in {"callType": call.call_type, **call.fields}.items():
        if cdr[name] != value:
            yield f"{call} should have {name} {value!r}: {cdr}"
    if call.call_type in NOTICES:
        sid = cdr["cdrs"][0]["callSid"]
        shared = {"callid": sid, "result": cdr["result"], "reason": cdr["reason"]}
    else:
        sid = cdr["conversationSid"]
        shared = {name: cdr[name] for name in ("conversationSid", "byeType", "cdrs")}
    if call.sid not in ("", sid):
        yield f"{call} was accepted as {call.sid}: {cdr}"
    if any(callback[name] != value for name, value in shared.items()):
        yield f"{call} has a callback that differs from its CDR: {callback} {cdr}"
