"""A busy hotline, with customers who talk, are on hold, wait, are in a menu or were called."""

from contextlib import ExitStack
from dataclasses import dataclass
from itertools import cycle
from typing import Any

from checks import PATIENCE_S, until
from cluster import EDGE, HOTLINE, NODES, demo_account
from demo import ACCOUNT, APPLICATION, TOKEN
from hearing import Party, Sound, write_tone
from load import new_number
from parties import AgentMobile, Customer, Mobile, Softphone, sipp_customers
from rig import WEBPHONES, Rig
from webphones import WebPhone, WebPhones
from yunling import Yunling

MENU_LINE = "01080001004"
SIP_AGENT, SIP_PASSWORD = "1001", "desk-phone-password"
#: The flow asks for a digit and then plays its menu. There, 1 confirms the digit and 0 queues.
QUESTION, CONFIRMATION, DIGIT = Sound.CARRIER_ANNOUNCEMENT, Sound.SUPPLIER, "7"
#: The last address bytes of the baresip processes.
DESK, SOFTPHONES = 120, range(121, 125)


@dataclass(frozen=True)
class Crowd:
    """The number of customers in each state."""

    with_agents: int
    waiting: int
    in_menu: int
    clicked: int


@dataclass
class Seat:
    agent: str
    phone: WebPhone | Softphone | Mobile
    customer: Softphone | Mobile
    is_held: bool = False


class Hotline(Rig):
    """All agents serve one queue, so a waiting caller would take any agent who is left free."""

    def __init__(self, stack: ExitStack, crowd: Crowd, hosts: tuple[int, ...] = NODES) -> None:
        self._crowd = crowd
        count = crowd.with_agents - len(WEBPHONES) - 1
        self.pstn_agents = {str(3001 + index): new_number() for index in range(count)}
        super().__init__(stack, hosts)
        listed = (self.cluster.folder / "dispatcher.list").read_text()
        listed += "".join(f"5072 sip:{self.cluster.ip(host)}:5060 0 0\n" for host in SOFTPHONES)
        self.cluster.load_dispatcher_list(listed)
        self.cluster.wait_for_nodes(hosts)
        self._softphones = iter(SOFTPHONES)
        self._voices = cycle((Sound.CUSTOMER, Sound.OTHER_CUSTOMER, Sound.SUPPLIER))
        self.use_node(hosts[0])
        self.pages = WebPhones(self)
        self.seats: list[Seat] = []
        self.waiting: list[Customer] = []
        self.in_menu: list[Softphone | Mobile] = []
        self.clicks: list[tuple[Mobile, Mobile]] = []
        #: Each customer's conversation, by number.
        self.ids: dict[str, str] = {}

    def prepare(self, callback_url: str) -> dict[str, Any]:
        folder = self.cluster.folder
        (folder / "heard").mkdir()
        options = ["--record", str(folder / "heard"), "--packets", "--rtp", "10000-19999"]
        self.cluster.carrier_options = options
        account: dict[str, Any] = demo_account(cdr_url=callback_url, agent_url=callback_url)
        sounds = (Sound.MUSIC, Sound.MENU, QUESTION, CONFIRMATION)
        files = [write_tone(folder / f"{sound.name}.wav", sound, 1) for sound in sounds]
        account["applications"][0]["media"] = [
            {"name": file.name, "file": f"./{file.name}", "normalise": False} for file in files
        ]
        owned = {"application": APPLICATION}
        account["flows"] = [{"name": "menu", "start": "ask", "steps": _steps(), **owned}]
        account["inbound_numbers"] += [{"number": MENU_LINE, "to": {"flow": "menu"}, **owned}]
        account["queues"] = [{"name": "support", "music": "MUSIC.wav", **owned}]
        agents = [
            *({"number": agent, "phone": "browser"} for agent in WEBPHONES),
            {"number": SIP_AGENT, "phone": "sip", "sip_password": SIP_PASSWORD},
            *(
                {"number": a, "phone": "pstn", "pstn_number": n}
                for a, n in self.pstn_agents.items()
            ),
        ]
        account["agents"] = [{**agent, "queues": {"support": 1}} for agent in agents]
        return account

    def use_node(self, host: int) -> None:
        """Sends API requests to this node, because nginx would also try a paused one."""
        url = f"http://{self.cluster.ip(host)}:8080"
        self.api = Yunling(url, account=ACCOUNT, token=TOKEN, retries=0, timeout_s=PATIENCE_S)

    def fill(self) -> None:
        """Places the calls."""
        self._fill_menu()
        home = self.carriers.calls(self.in_menu[-1].number)[0].node
        assert home
        self.home = home
        # A click-to-call runs on the node that gets the request.
        self.use_node(home)
        self._fill_seats()
        self._fill_queue()
        for _ in range(self._crowd.clicked):
            self.clicks.append(self.connect_two(max_duration_s=600))

    def connect_two(self, max_duration_s: int) -> tuple[Mobile, Mobile]:
        caller, callee = self.mobile(), self.mobile()
        body: Any = {"action": "click2call", "caller": caller.number, "callee": callee.number}
        reply = self.api.create_conversation(APPLICATION, body | {"maxDuration": max_duration_s})
        self.ids[caller.number] = reply["conversationSid"]
        return caller, callee

    def mobile(self) -> Mobile:
        return Mobile(self, next(self._voices))

    def customers(self) -> list[Customer]:
        clicked = [party for pair in self.clicks for party in pair]
        return [*(seat.customer for seat in self.seats), *self.waiting, *self.in_menu, *clicked]

    def queue(self) -> list[str]:
        """The waiting conversations, in order."""
        [queue] = self.api.get_wallboard()["queues"]
        return [caller["conversationId"] for caller in queue["callers"]]

    def conversation_of(self, agent: str) -> str | None:
        return self.api.get_agent_state(agent).get("conversationId")

    def act(self, agent: str, action: str) -> None:
        self.api.perform_agent_action(agent, {"action": action})

    def identify(self, *customers: Customer) -> None:
        """Adds the conversations of inbound calls to `ids`."""

        def are_listed() -> bool:
            live = self.api.list_live_conversations(limit=500)
            found = {
                call.get("from", "").removeprefix("+86"): call["conversationId"] for call in live
            }
            self.ids |= {one.number: found[one.number] for one in customers if one.number in found}
            return all(one.number in found for one in customers)

        until(are_listed, "the calls are listed")

    def _softphone(self) -> Softphone:
        host, voice = next(self._softphones), next(self._voices)
        return Softphone(self.cluster, host, EDGE, voice, new_number())

    def _fill_menu(self) -> None:
        # One more than stay there: see `_fill_queue`.
        self.in_menu = [self._softphone(), *(self.mobile() for _ in range(self._crowd.in_menu))]
        for customer in self.in_menu:
            customer.call(MENU_LINE)
        for customer in self.in_menu:
            has_heard(customer, QUESTION)
            customer.send_keys(DIGIT)
        for customer in self.in_menu:
            has_heard(customer, Sound.MENU)
        self.identify(*self.in_menu)

    def _fill_seats(self) -> None:
        user, voice = f"{SIP_AGENT}.{ACCOUNT}", Sound.AGENT_1001
        self.desk = Softphone(self.cluster, DESK, self.home, voice, user, SIP_PASSWORD)
        self.desk.process.wait_until(self.desk.registrations)
        phones: dict[str, WebPhone | Softphone | Mobile] = {SIP_AGENT: self.desk}
        voices = cycle((Sound.AGENT_1001, Sound.AGENT_1002, Sound.AGENT_1003))
        for agent, number in self.pstn_agents.items():
            phones[agent] = AgentMobile(self, next(voices), number)
        for agent in phones:
            self.act(agent, "login")
        phones |= {agent: WebPhone(self.pages, agent) for agent in WEBPHONES}

        # The agent who signed in first gets the first call. baresip talks, and is on hold.
        customers: list[Softphone | Mobile] = [self._softphone()]
        customers += [self.mobile() for _ in range(len(phones) - 2)]
        customers += [self._softphone()]
        for customer in customers:
            customer.call(HOTLINE)
        self.identify(*customers)
        until(
            lambda: all(one["activity"] == "talking" for one in self.api.get_wallboard()["agents"]),
            "all agents talk",
        )
        agents = {self.conversation_of(agent): agent for agent in phones}
        for customer in customers:
            agent = agents[self.ids[customer.number]]
            self.seats.append(Seat(agent, phones[agent], customer))
        for seat in [seat for seat in self.seats if seat.agent in self.pstn_agents][::-3]:
            has_heard(seat.customer, seat.phone.voice)
            self.act(seat.agent, "holdCall")
            seat.is_held = True

    def _fill_queue(self) -> None:
        softphone = self._softphone()
        softphone.call(HOTLINE)
        until(self.queue, "the first caller waits")
        count = self._crowd.waiting
        self.sipp = self.cluster.stack.enter_context(sipp_customers(self.cluster, count - 2))
        until(lambda: len(self.queue()) == count - 1, "sipp's callers wait")
        # The oldest call joins last, so the queue is not in the order of IDs or start times.
        oldest = self.in_menu.pop()
        oldest.send_keys("0")
        until(lambda: len(self.queue()) == count, "the last caller waits")
        self.waiting = [softphone, *self.sipp, oldest]
        self.identify(*self.waiting)
        order = self.queue()
        self.waiting.sort(key=lambda customer: order.index(self.ids[customer.number]))


def has_heard(party: Party, sound: Sound, start: int = 0) -> None:
    """Waits until the party has heard 200 ms of the sound alone, since frame `start`."""
    try:
        until(lambda: party.heard(start).count(frozenset({sound})) >= 10, sound.name)
    except AssertionError as error:
        error.add_note(f"{party.name} heard: {party.audio_summary()}")
        raise


def _steps() -> dict[str, object]:
    def say(sound: Sound) -> dict[str, object]:
        return {"say": [{"type": "voice", "content": f"{sound.name}.wav"}]}

    wait = {"wait_s": 60, "otherwise": "end"}
    digit = {"keep_as": "digit", "max_digits": 1, "next": "menu"}
    return {
        "ask": {"collect": {**say(QUESTION), **digit, **wait}},
        "menu": {"menu": {**say(Sound.MENU), "keys": {"1": "check", "0": "queue"}, **wait}},
        "check": {"choose": {"by": "digit", "cases": {DIGIT: "confirm"}, "otherwise": "end"}},
        "confirm": {"hang_up": say(CONFIRMATION)},
        "queue": {"queue": {"queue": "support"}},
        "end": {"hang_up": {}},
    }
