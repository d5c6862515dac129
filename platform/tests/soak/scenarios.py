"""The activities of the mix. Each places one call and takes it to its end, state by state."""

import random
from collections.abc import Callable
from dataclasses import dataclass, field

from checks import until
from demo import APPLICATION
from pages import Page
from phones import Phone, listen, new_number
from results import Placed
from rig import SHARED_LINE, Rig, Seat
from yunling.types import NoticeRequest

ANSWERED = {"result": "0"}
#: An inbound caller who left before an agent answered.
ABANDONED = {"result": "1", "byeType": "1"}


@dataclass(frozen=True)
class Agent:
    seat: Seat
    phone: Phone
    page: Page

    def answer(self, subtype: int) -> str:
        """Returns the conversation's ID."""
        self.phone.answer()
        return str(self.page.expect(f"answered/{subtype}")["conversationSid"])

    def released(self, subtype: int) -> None:
        self.page.expect(f"completed/{subtype}")
        self.phone.wait_for("ended")


@dataclass
class Lane:
    """Repeats one scenario. It has its own agents, so that it can predict who gets each call."""

    rig: Rig
    scenario: "Scenario"
    agents: list[Agent]
    placed: list[Placed] = field(default_factory=list)
    rounds: int = 0

    def play(self) -> None:
        for agent in self.agents:
            self._wait_until_ready(agent)
        self.scenario.play(self, *self.agents)
        self.rounds += 1

    def expect(self, call_type: str, phone: Phone, fields: dict[str, str], sid: str = "") -> None:
        self.placed.append(Placed(self.scenario.name, call_type, phone.number, fields, sid))

    def new_phone(self) -> Phone:
        return self.rig.phone(new_number()).behave()

    def notify(self, phone: Phone, fields: dict[str, str], finishkey: bool = False) -> None:
        request: NoticeRequest = {
            "appid": APPLICATION,
            "to": phone.number,
            "times": 1,
            "contents": [{"type": "digits", "content": "12"}],
        }
        if finishkey:
            request["finishkey"] = "1"
        self.expect("notice", phone, fields, self.rig.api.create_voice_notice(request)["callid"])

    def click(self, fields: dict[str, str]) -> tuple[Phone, Phone, str]:
        """Starts a recorded click-to-call, and returns while the callee rings."""
        caller, callee = self.new_phone(), self.new_phone()
        sid = self.rig.api.create_conversation(
            APPLICATION,
            {
                "action": "click2call",
                "caller": caller.number,
                "callee": callee.number,
                # Alternately from the callee's ringing and from its answer.
                "record": 2 - self.rounds % 2,
            },
        )["conversationSid"]
        self.expect("click", caller, fields, sid)
        caller.answer()
        callee.wait_for("ringing")
        return caller, callee, sid

    def call_in(self, line: str, fields: dict[str, str], **options: object) -> Phone:
        caller = self.new_phone()
        self.expect("inbound", caller, fields)
        caller.order({"dial": {"address": self.rig.sip, "to": line, **options}})
        return caller

    def connect(self, agent: Agent, bye_type: str) -> Phone:
        """A customer calls the agent's queue, and they talk."""
        caller = self.call_in(agent.seat.line, ANSWERED | {"byeType": bye_type})
        self.talk(agent.answer(2), caller, agent.phone)
        return caller

    def talk(self, conversation: str, *phones: Phone) -> None:
        """Waits until the latest call is being recorded, and the phones hear sound."""
        listen(*phones)
        recordings = self.rig.api.list_recordings(conversation_id=conversation)
        until(lambda: list(recordings), f"{conversation} is recorded")
        self.placed[-1].is_recorded = True
        listen(*phones)

    def _wait_until_ready(self, agent: Agent) -> None:
        number = agent.seat.agent
        until(
            lambda: self.rig.api.get_agent_state(number)["activity"] == "ready",
            f"agent {number} is ready",
        )


@dataclass(frozen=True)
class Scenario:
    #: Takes the lane, then its agents.
    play: Callable[..., None]
    agents: int = 0
    #: How many times as often as the others it runs.
    weight: int = 1

    @property
    def name(self) -> str:
        return self.play.__name__


def notice_heard(lane: Lane) -> None:
    # The second ending has early media.
    phone = lane.rig.phone(new_number(("00", "15")[lane.rounds % 2]))
    lane.notify(phone, ANSWERED)
    phone.wait_for("ended")


def notice_confirmed(lane: Lane) -> None:
    phone = lane.new_phone()
    lane.notify(phone, ANSWERED | {"inputKey": "1"}, finishkey=True)
    phone.answer()
    until(lambda: phone.status()["speech_ms"], f"{phone.number} hears the notice")
    phone.order({"press": "1"})
    phone.wait_for("ended")


def notice_cut_short(lane: Lane) -> None:
    phone = lane.new_phone()
    lane.notify(phone, ANSWERED | {"inputKey": ""}, finishkey=True)
    phone.answer()
    until(lambda: phone.status()["speech_ms"], f"{phone.number} hears the notice")
    phone.hang_up()


def notice_refused(lane: Lane) -> None:
    outcomes = [(486, "busy"), (480, "no_answer"), (603, "declined"), (404, "no_such_number")]
    code, outcome = outcomes[lane.rounds % len(outcomes)]
    phone = lane.new_phone()
    lane.notify(phone, {"result": "1", "outcome": outcome})
    phone.wait_for("ringing")
    phone.order({"refuse": {"code": code}})


def captcha(lane: Lane) -> None:
    phone = lane.rig.phone(new_number())
    sent = lane.rig.api.create_voice_captcha(
        {"appid": APPLICATION, "to": phone.number, "code": "1234"}
    )
    lane.expect("captcha", phone, ANSWERED, sent["callid"])
    phone.wait_for("ended")


def click_talked(lane: Lane) -> None:
    caller, callee, sid = lane.click(ANSWERED | {"byeType": "3"})
    callee.answer()
    lane.talk(sid, caller, callee)
    caller.hang_up()
    callee.wait_for("ended")


def click_ended_at_bridge(lane: Lane) -> None:
    caller, callee, _ = lane.click(ANSWERED | {"byeType": "4"})
    callee.answer()
    callee.hang_up()
    caller.wait_for("ended")


def click_cancelled(lane: Lane) -> None:
    caller, callee, sid = lane.click({"result": "1", "byeType": "1"})
    lane.rig.api.act_on_conversation(APPLICATION, sid, {"action": "cancelCall"})
    caller.wait_for("ended")
    callee.wait_for("ended")


def queue_held(lane: Lane, agent: Agent) -> None:
    caller = lane.connect(agent, bye_type="4")
    agent.page.request("holdCall")
    agent.page.expect("hold=1")
    until(lambda: agent.phone.status()["silence_ms"] >= 100, "the agent hears nothing on hold")
    agent.page.request("retrieveCall")
    agent.page.expect("hold=0")
    listen(caller, agent.phone)
    agent.page.request("hangup")
    agent.released(2)
    caller.wait_for("ended")


def queue_ended_at_bridge(lane: Lane, agent: Agent) -> None:
    caller = lane.call_in(agent.seat.line, ANSWERED | {"byeType": "3"})
    agent.answer(2)
    caller.hang_up()
    agent.released(2)


def abandoned_waiting(lane: Lane, agent: Agent) -> None:
    agent.page.request("pause")
    agent.page.expect("pause")
    caller = lane.call_in(agent.seat.line, ABANDONED)

    def waiting() -> int:
        queues = lane.rig.api.get_wallboard()["queues"]
        return next(queue["waiting"] for queue in queues if queue["name"] == agent.seat.queue)

    listen(caller, sound_ms=100)
    until(waiting, f"{caller.number} waits")
    caller.hang_up()
    until(lambda: not waiting(), f"{caller.number} has left the queue")
    agent.page.request("ready")


def abandoned_ringing(lane: Lane, agent: Agent) -> None:
    caller = lane.call_in(agent.seat.line, ABANDONED)
    agent.page.expect("ringing/2")
    caller.hang_up()
    agent.page.expect("failed/2")
    agent.phone.wait_for("ended")


def abandoned_at_once(lane: Lane) -> None:
    lane.call_in(SHARED_LINE, {}, hang_up_after_ms=random.randrange(30)).wait_for("ended")


def abandoned_at_random(lane: Lane) -> None:
    """Leaves around the time that an agent answers, so either result is right."""
    lane.call_in(SHARED_LINE, {}, hang_up_after_ms=random.randrange(100, 500)).wait_for("ended")


def blind_transfer(lane: Lane, first: Agent, second: Agent) -> None:
    caller = lane.connect(first, bye_type="3")
    first.page.request("transfer", agentNo=second.seat.agent)
    second.answer(3)
    first.released(2)
    listen(caller, second.phone)
    caller.hang_up()
    second.released(3)


def consulted_transfer(lane: Lane, first: Agent, second: Agent) -> None:
    caller = lane.connect(first, bye_type="4")
    first.page.request("consult", agentNo=second.seat.agent)
    second.answer(4)
    first.page.expect("answered/5")
    listen(first.phone, second.phone)
    first.page.request("consultComplete")
    second.page.expect("answered/3")
    first.released(2)
    listen(caller, second.phone)
    second.phone.hang_up()
    second.released(3)
    caller.wait_for("ended")


def page_reconnected(lane: Lane, agent: Agent) -> None:
    """The page is offline when the call arrives, and again when it ends."""
    agent.page.drop()
    caller = lane.call_in(agent.seat.line, ANSWERED | {"byeType": "3"})
    agent.phone.wait_for("ringing")
    agent.page.resume()
    lane.talk(agent.answer(2), caller, agent.phone)
    agent.page.drop()
    caller.hang_up()
    agent.phone.wait_for("ended")
    agent.page.resume()
    agent.released(2)


def page_reloaded(lane: Lane, agent: Agent) -> None:
    caller = lane.connect(agent, bye_type="4")
    agent.page.load()
    assert agent.page.expect("answered/2")["isResumed"] == "1"
    agent.page.request("hangup")
    agent.released(2)
    caller.wait_for("ended")
    agent.page.load()


SCENARIOS = [
    Scenario(notice_heard),
    Scenario(notice_confirmed),
    Scenario(notice_cut_short),
    Scenario(notice_refused, weight=2),
    Scenario(captcha),
    Scenario(click_talked),
    Scenario(click_ended_at_bridge),
    Scenario(click_cancelled),
    Scenario(queue_held, agents=1),
    Scenario(queue_ended_at_bridge, agents=1),
    Scenario(abandoned_waiting, agents=1),
    Scenario(abandoned_ringing, agents=1),
    Scenario(abandoned_at_once, weight=2),
    Scenario(abandoned_at_random, weight=2),
    Scenario(blind_transfer, agents=2),
    Scenario(consulted_transfer, agents=2),
    Scenario(page_reconnected, agents=1),
    Scenario(page_reloaded, agents=1),
]
