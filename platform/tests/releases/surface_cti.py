"""Lists the CTI protocol's names by using it, so they do not depend on the source's layout."""

import functools
import json
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from checks import until
from client import Client
from cti import SUCCESS, Connection, connect, identity
from demo import APPLICATION, PASSWORD, TOKEN
from installation import install

BAD_PARAMETER = "12002"
CUSTOMER = "13800107100"
AGENT, COLLEAGUE, SUPERVISOR, SIGNED_OFF = "3001", "3002", "3003", "3004"
SUPERVISOR_USER = "lead@example.com"
#: Must not be found. It shows that the probes can tell a missing name from an existing one.
UNKNOWN = "noSuchName"

PLAIN_OPERATIONS = (
    "ping logout ready answer hangup bridge holdCall retrieveCall mute unmute "
    "consultCancel consultComplete conference"
)
#: A valid request for each operation. Together they use every parameter.
REQUESTS: list[tuple[str, dict[str, str]]] = [
    *((op, {}) for op in [*PLAIN_OPERATIONS.split(), UNKNOWN]),
    ("attach", {"hasAudio": "0", "isHidden": "0"}),
    ("microphone", {"isAvailable": "1"}),
    ("pause", {"pauseCause": "lunch", "description": "lunch", UNKNOWN: "1"}),
    ("callOut", {"userNumber": CUSTOMER, "userData": "data"}),
    *((op, {"agentNo": AGENT}) for op in ("transfer", "consult", "monitor", "whisper", "barge")),
    *((op, {"number": CUSTOMER}) for op in ("transfer", "consult")),
    ("transfer", {"queue": "sales"}),
    ("transfer", {"flow": "hotline"}),
    ("sendDtmf", {"digits": "1"}),
    ("disposition", {"disposition": "待跟进"}),
    *((op, {"conversationSid": UNKNOWN}) for op in ("answer", "hangup", "holdCall")),
    ("disposition", {"disposition": "待跟进", "conversationSid": UNKNOWN}),
    # Last, because the other requests must find the agent signed off.
    ("login", {"phoneType": "2", "workStatus": "2"}),
]
#: Event fields whose values are names.
ENUMS = {"eventName", "workStatus", "callState", "callType", "callSubtype", "mode", "state"}


@functools.cache
def record(binary: Path) -> str:
    """Returns, as JSON, what a demo server accepted and sent."""
    with install(binary, "sqlite") as installation, installation.dev() as api, ExitStack() as stack:
        pages, tokens = {}, {}
        _create_supervisor(api)
        for agent in (AGENT, COLLEAGUE, SUPERVISOR, SIGNED_OFF):
            tokens[agent] = _create_agent(api, agent)
            pages[agent] = stack.enter_context(connect(api.address))
            pages[agent].perform("auth", **identity(agent), token=tokens[agent])
        transcript = _Transcript(api.address, pages)
        transcript.provoke_errors()
        transcript.exceed_connections(tokens[SUPERVISOR])
        transcript.make_calls()
        transcript.reopen_page(tokens[AGENT])
        transcript.probe_auth(tokens[SIGNED_OFF])
        transcript.probe_requests()
        transcript.wait(AGENT, "a heartbeat", lambda message: message["type"] == "ping")
        return transcript.text()


def cti_items(transcript: Any) -> Iterator[str]:
    yield from (f"cti-operation {op}" for op in transcript["operations"])
    yield from (f"cti-parameter {name}" for name in transcript["parameters"])
    yield from (f"cti-code {case} {code}" for case, code in transcript["codes"].items())
    for op, data in transcript["replies"].items():
        yield from _fields(f"cti-reply {op}", data)
    for message in transcript["messages"]:
        yield f"cti-message {message['type']}"
        yield from _fields(f"cti-message {message['type']}", message)
        if message["type"] == "event":
            name, data = message["name"], message["data"]
            yield f"cti-event {name}"
            yield from _fields(f"cti-event {name}", data)
            yield from (f"cti-value {name}.{key} {data[key]!r}" for key in ENUMS & data.keys())


def _fields(prefix: str, data: dict[str, object]) -> Iterator[str]:
    types = {str: "string", int: "number", list: "array", dict: "object", type(None): "null"}
    for name, value in data.items():
        yield f"{prefix}.{name} {types.get(type(value), type(value).__name__)}"


def _create_supervisor(api: Client) -> None:
    link = api.post("invitations", {"email": SUPERVISOR_USER, "role": "supervisor"})["url"]
    acceptance = {"token": link.partition("#token=")[2], "password": "supervisor-password"}
    Client(api.address).post("invitations/accept", acceptance)


def _create_agent(api: Client, agent: str) -> str:
    """Returns a browser token, which is faster to check than a password."""
    document = {"number": agent, "phone": "pstn", "pstn_number": f"13900{agent}00"}
    extra: dict[str, dict[str, Any]] = {
        AGENT: {"queues": {"sales": 1}},
        SUPERVISOR: {"user": SUPERVISOR_USER},
        SIGNED_OFF: {"password": PASSWORD},
    }
    api.put(f"agents/{agent}", document | extra.get(agent, {}))
    path = f"applications/{APPLICATION}/browser-tokens"
    return str(api.basic(TOKEN).post(path, {"agentNo": agent})["token"])


class _Transcript:
    def __init__(self, address: str, pages: dict[str, Connection]) -> None:
        self.address, self.pages = address, pages
        self.operations: set[str] = set()
        self.parameters: set[str] = set()
        self.codes: dict[str, str] = {}
        self.replies: dict[str, Any] = {}

    def text(self) -> str:
        return json.dumps(
            {
                "operations": sorted(self.operations),
                "parameters": sorted(self.parameters),
                "codes": self.codes,
                "replies": self.replies,
                "messages": [item for page in self.pages.values() for item in page.messages],
            }
        )

    def wait(self, agent: str, what: str, matches: Callable[[Any], bool]) -> None:
        def arrived() -> bool:
            # Each reply also reads the events before it, and keeps the connection open.
            for page in self.pages.values():
                page.request("ping")
            return any(map(matches, self.pages[agent].messages))

        until(arrived, f"agent {agent} gets {what}")

    def event(self, agent: str, name: str, **fields: str) -> None:
        def matches(message: Any) -> bool:
            return bool(message.get("name") == name and fields.items() <= message["data"].items())

        self.wait(agent, f"the CTI event {name} {fields}", matches)

    def refuse(self, case: str, reply: Any) -> None:
        if reply["statusCode"] == SUCCESS:
            raise AssertionError(f"the CTI request for {case} was not refused")
        self.codes[case] = reply["statusCode"]
        self.replies["error"] = reply["data"]

    def authenticate(self, params: dict[str, object], **options: str) -> Any:
        with connect(self.address, **options) as page:
            return page.request("auth", **params)

    def provoke_errors(self) -> None:
        page = self.pages[AGENT]
        with connect(self.address) as stranger:
            self.refuse("auth-not-first", stranger.request("ping"))
        credentials = identity(SIGNED_OFF) | {"pwd": "wrong"}
        self.refuse("wrong-password", self.authenticate(credentials))
        self.refuse("wrong-origin", self.authenticate(credentials, origin="https://crm.invalid"))
        self.refuse("not-json", page.exchange("{"))
        self.refuse("too-large", page.request("pause", pauseCause="x" * 9000))
        self.refuse("unknown-operation", page.request(UNKNOWN))
        self.refuse("signed-off", page.request("ready"))
        self.refuse("no-phone", page.request("login", phoneType="3"))
        page.perform("login")
        self.refuse("no-call", page.request("hangup"))
        self.refuse("invalid-number", page.request("callOut", userNumber="?"))
        self.refuse("not-a-supervisor", page.request("monitor", agentNo=COLLEAGUE))

    def exceed_connections(self, token: str) -> None:
        with ExitStack() as stack:
            for index in range(100):
                page = stack.enter_context(connect(self.address))
                params = identity(SUPERVISOR, f"another-{index}")
                reply = page.request("auth", **params, token=token)
                if reply["statusCode"] != SUCCESS:
                    break
            self.refuse("too-many-connections", reply)

    def make_calls(self) -> None:
        """Causes every kind of event."""
        page, colleague, supervisor = (self.pages[it] for it in (AGENT, COLLEAGUE, SUPERVISOR))
        for other in (colleague, supervisor):
            other.perform("login")
        page.perform("pause")
        page.perform("ready")
        self.replies["ping"] = page.perform("ping")
        self.replies["callOut"] = page.perform("callOut", userNumber=CUSTOMER)
        self.event(AGENT, "call", callState="connected")
        self.refuse("in-call", page.request("logout"))
        self.refuse("call-state", page.request("consultComplete"))
        self.refuse("target-unavailable", page.request("transfer", agentNo=SIGNED_OFF))
        for op in ("holdCall", "retrieveCall", "mute", "unmute"):
            page.perform(op)
        page.perform("disposition", disposition="待跟进")
        self.event(AGENT, "disposition")
        supervisor.perform("monitor", agentNo=AGENT)
        self.event(SUPERVISOR, "supervise", state="connected")
        supervisor.perform("hangup")
        self.event(SUPERVISOR, "supervise", state="ended")
        page.perform("consult", agentNo=COLLEAGUE)
        self.event(AGENT, "call", eventName="answered", callSubtype="5")
        page.perform("conference")
        self.event(AGENT, "conference")
        page.perform("hangup")
        self.event(COLLEAGUE, "control")
        colleague.perform("hangup")
        self.event(COLLEAGUE, "call", callState="idle")
        supervisor.perform("logout")
        self.event(SUPERVISOR, "status", eventName="logout")

    def probe_auth(self, token: str) -> None:
        base = identity(SIGNED_OFF, "probe-page")
        data = self.authenticate(base | {"token": token})["data"]
        resume = {"resumeToken": data["resumeToken"], "stream": data["stream"], "after": "0"}
        for params in ({"pwd": PASSWORD}, {"token": token}, resume | {"encryptNumber": "true"}):
            if self.authenticate(base | params)["statusCode"] == SUCCESS:
                self.operations.add("auth")
                self._probe_parameters("auth", base | params, SUCCESS, self.authenticate)
        messages = {self.authenticate({"lang": lang})["statusMsg"] for lang in ("zh", "en")}
        if len(messages) == 2:
            self.parameters.add("auth.lang")

    def reopen_page(self, token: str) -> None:
        """During wrap-up, the reply to `auth` has all of its fields."""
        params = identity(AGENT, "reopened-page") | {"token": token}
        self.replies["auth"] = self.authenticate(params)["data"]

    def probe_requests(self) -> None:
        for op, params in REQUESTS:
            send = functools.partial(self._send, op)
            if (code := send(params)["statusCode"]) != BAD_PARAMETER:
                self.operations.add(op)
                self._probe_parameters(op, params, code, send)

    def _send(self, op: str, params: Any) -> Any:
        return self.pages[SIGNED_OFF].request(op, **params)

    def _probe_parameters(self, op: str, valid: Any, code: str, send: Callable[[Any], Any]) -> None:
        """The server reads a parameter if an invalid value changes the reply's code."""
        for name in valid:
            key = f"{op}.{name}"
            if key not in self.parameters and send(valid | {name: []})["statusCode"] != code:
                self.parameters.add(key)
