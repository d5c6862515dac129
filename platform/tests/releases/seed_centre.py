"""Creates contact-centre history, and leaves agents signed in and customers waiting."""

from typing import Any

from carrier import Carrier, register_phone
from checks import until
from client import Client
from demo import ACCOUNT, APPLICATION
from seed_resources import (
    AGENT_PASSWORD,
    CALL_BACK_LINE,
    DOCUMENTS,
    ORDERS_LINE,
    PHONES,
    SIP_AGENT,
    SIP_PASSWORD,
    VOICEMAIL_LINE,
)

PAUSE_CAUSE = "午餐"


def act(api: Client, agent: str, action: str, **parameters: str) -> None:
    api.post(f"agent-states/{agent}/actions", {"action": action, **parameters})


def await_activity(api: Client, agent: str, activity: str) -> None:
    path = f"agent-states/{agent}"
    until(lambda: api.get(path)["activity"] == activity, f"agent {agent} is {activity}")


def create_history(api: Client, carrier: Carrier) -> None:
    register_phone(carrier.node_address(), f"{SIP_AGENT}.{ACCOUNT}", SIP_PASSWORD)
    _create_flow_versions(api)
    for agent in PHONES:
        act(api, agent, "login", workStatus="2")
    _answer_visit(api, carrier, "13800105100")
    _abandon_visit(api, carrier, "13800105200")
    for caller in ("13800105300", "13800105400"):
        carrier.dial(caller, VOICEMAIL_LINE)
        _await_end(api, caller)
    until(lambda: all(item.get("url") for item in _voicemails(api)), "the voicemails' audio")
    api.put(f"voicemails/{_voicemails(api)[0]['recordingId']}", {"heard": True})

    call = {"appSid": APPLICATION, "flow": "survey", "to": "13800105500"}
    api.post("flow-calls", call | {"variables": {"order": "42"}, "userData": "flow-call"})
    _await_end(api, call["to"])


def create_waiting_work(api: Client, carrier: Carrier) -> dict[str, Any]:
    """Leaves a call-back and a queue call, which wait because their agents are paused."""
    call_back, queue_call = "13800106100", "13800106200"
    carrier.dial(call_back, CALL_BACK_LINE)
    _await_caller(api)

    def accept_offer() -> Any:
        # The queue ignores the key until it has made the offer.
        carrier.order(call_back, {"press": "1"})
        return api.get("queue-calls")["calls"]

    until(accept_offer, "the call-back is stored")
    _await_end(api, call_back)
    call = {"appSid": APPLICATION, "queue": "billing", "to": queue_call, "fromPool": "north"}
    api.post("queue-calls", call | {"userData": "queue-call"})

    act(api, "2001", "pause", pauseCause=PAUSE_CAUSE)
    act(api, "2003", "ready")
    fields = ("isSignedIn", "activity", "pauseCause", "phoneType")
    states = {agent: api.get(f"agent-states/{agent}") for agent in [*PHONES, "1001"]}
    return {
        "agent_password": AGENT_PASSWORD,
        "agents": {
            agent: {field: state[field] for field in fields if field in state}
            for agent, state in states.items()
        },
        "queue_agents": {agent: PHONES[agent] for agent in ("2001", "2002")},
        "waiting": [call_back, queue_call],
    }


def _create_flow_versions(api: Client) -> None:
    api.put("flows/main", {**DOCUMENTS["flows/main"], "title": "第二版"})
    api.post("flows/main/rollback", {"version": 1})


def _answer_visit(api: Client, carrier: Carrier, caller: str) -> None:
    """The visit has talk, hold and wrap-up time, a disposition and a recording."""
    act(api, "2001", "ready")
    carrier.dial(caller, ORDERS_LINE)
    await_activity(api, "2001", "talking")
    act(api, "2001", "holdCall")
    act(api, "2001", "retrieveCall")
    act(api, "2001", "disposition", disposition="已解决")
    until(lambda: _talk_ms(api, "2001") > 1000, "a second of talk")
    act(api, "2001", "hangup")
    _await_end(api, caller)
    await_activity(api, "2001", "ready")
    act(api, "2001", "logout")
    act(api, "2001", "login", workStatus="2")


def _abandon_visit(api: Client, carrier: Carrier, caller: str) -> None:
    carrier.dial(caller, ORDERS_LINE)
    _await_caller(api)
    carrier.order(caller, "hang_up")
    _await_end(api, caller)


def _talk_ms(api: Client, agent: str) -> int:
    period = api.get(f"agents/{agent}/history")["periods"][0]
    return int(period["durationMs"]) if period["activity"] == "talking" else 0


def _voicemails(api: Client) -> Any:
    return api.get("voicemails")["voicemails"]


def _await_caller(api: Client) -> None:
    until(lambda: any(queue["waiting"] for queue in api.get("wallboard")["queues"]), "a caller")


def _await_end(api: Client, number: str) -> None:
    until(
        lambda: api.get(f"cdrs?from={number}")["cdrs"] or api.get(f"cdrs?to={number}")["cdrs"],
        f"the call record of {number}",
    )
