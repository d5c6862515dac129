"""Customers stay on the line when their node dies, is paused or loses the database."""

import signal
import statistics
import time
import unittest
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from itertools import pairwise

from checks import PATIENCE_S, until
from cluster import CARRIERS, EDGE, HOTLINE, NODES
from hearing import FRAME, Party, Sound
from hotline import CONFIRMATION, QUESTION, Crowd, Hotline, has_heard
from parties import SippCustomer
from phrases import hears_phrase
from rig import CHECKPOINT_S, WEBPHONES
from sip import sip_request
from webphones import WebPhone

#: `add_short_click` adds the fiftieth.
FIFTY = Crowd(with_agents=10, waiting=20, in_menu=10, clicked=9)
FEW = Crowd(with_agents=5, waiting=4, in_menu=2, clicked=2)
APOLOGY = "apology"
PAUSE_S = 20
#: Twice the time after which a dead node's calls are taken.
CUT_OFF_S = 12


class Rescue(unittest.TestCase):
    def test_fifty_callers_survive_a_killed_home(self) -> None:
        with self.hotline(FIFTY):
            self.add_short_click(17)
            failed_s = self.fail_home(signal.SIGKILL)
            self.assert_audio_returns("kill -9", failed_s, within_s=10)
            self.assert_restored()
            self.assert_short_click_ends_on_time()
            self.finish(rescues=1)

    def test_fifty_callers_survive_the_restart_of_a_lone_node(self) -> None:
        with self.hotline(FIFTY, NODES[:1]):
            self.add_short_click(12)
            self.fail_home(signal.SIGKILL)
            restarted_s = time.time()
            self.cluster.start_node(self.rig.home)
            self.assert_audio_returns("the restart", restarted_s, within_s=5)
            self.assert_restored()
            self.assert_short_click_ends_on_time()
            self.finish(rescues=1)

    def test_a_paused_home_leaves_its_rescued_calls_alone(self) -> None:
        with self.hotline(FEW):
            failed_s = self.fail_home(signal.SIGSTOP)
            self.assert_audio_returns("the pause", failed_s, within_s=PAUSE_S)
            sleep_until(failed_s + PAUSE_S)
            continued_s = time.time()
            self.cluster.nodes[self.rig.home].process.send_signal(signal.SIGCONT)
            until(
                lambda: "\nswitch_legs_live 0" in self.cluster.get(self.rig.home, "/metrics"),
                "the stale node drops its legs",
            )
            self.cluster.wait_for_nodes(NODES)
            self.assert_restored()
            self.finish(rescues=1)
            stale = self.cluster.ip(self.rig.home)
            late = [sum(at > continued_s for at in one.arrivals[stale]) for one in self.rig.sipp]
            print(f"Packets from the stale node, per caller: {late}")
            self.assertLess(max(late), 50)

    def test_a_home_without_the_database_keeps_its_calls(self) -> None:
        with self.hotline(FEW):
            rig, cut_s = self.rig, time.time()
            self.assertNotEqual({rig.pages.node(agent, "cti") for agent in WEBPHONES}, {rig.home})
            rig.relays[rig.home].cut()
            sleep_until(cut_s + CUT_OFF_S)
            self.assert_pages_keep_control(cut_s)
            rig.relays[rig.home].restore()
            self.cluster.wait_for_nodes(NODES)
            self.finish(rescues=0)

    def test_the_hotline_stays_open_while_no_node_has_the_database(self) -> None:
        with self.hotline(FEW):
            self.survive_outage(CUT_OFF_S)

    def survive_outage(self, at_least_s: int) -> None:
        rig, cut_s, ip = self.rig, time.time(), self.cluster.ip
        for relay in rig.relays.values():
            relay.cut()
        # They reach each node in turn, before and after it has noticed the outage.
        newcomers = [rig.mobile() for _ in range(9)]
        for second, customer in enumerate(newcomers):
            sleep_until(cut_s + second)
            probe = sip_request(ip(CARRIERS["carrier-a"]), ip(EDGE), "OPTIONS", f"sip:{ip(EDGE)}")
            self.assertEqual(probe.split()[1], "200", f"after {second} s")
            customer.call(HOTLINE)
        for customer in newcomers:
            rig.carriers.wait_for(customer.number, "answered")
        until(lambda: all(is_audible(one.frames()) for one in newcomers), "new callers hear audio")
        sleep_until(cut_s + at_least_s)
        self.assert_pages_keep_control(cut_s)
        for relay in rig.relays.values():
            relay.restore()
        self.cluster.wait_for_nodes(NODES)
        rig.waiting += newcomers
        until(lambda: len(rig.queue()) == len(rig.waiting), "the new callers join the queue")
        rig.identify(*newcomers)
        self.finish(rescues=0)

    @contextmanager
    def hotline(self, crowd: Crowd, hosts: tuple[int, ...] = NODES) -> Iterator[None]:
        self.rig = Hotline(self.enterContext(ExitStack()), crowd, hosts)
        self.cluster = self.rig.cluster
        with self.rig.logs_on_failure():
            self.rig.fill()
            self.assert_everyone_hears_the_right_sound()
            yield

    def add_short_click(self, max_duration_s: int) -> None:
        self.max_duration_s = max_duration_s
        caller, callee = self.rig.connect_two(max_duration_s)
        self.rig.clicks.append((caller, callee))
        caller.hears(callee.voice)
        callee.hears(caller.voice)

    def fail_home(self, how: signal.Signals) -> float:
        """Returns the time of the failure, once the audio that was on its way has been played."""
        time.sleep(CHECKPOINT_S)
        rig, failed_s = self.rig, time.time()
        self.cluster.nodes[rig.home].process.send_signal(how)
        rig.use_node(next((host for host in self.cluster.hosts if host != rig.home), rig.home))
        #: How many frames each customer had heard before the silence.
        self.marks: dict[Party, int] = {}

        def is_silent() -> bool:
            for _ in range(4):
                time.sleep(0.05)
            before, self.marks = self.marks, {one: len(one.frames()) for one in rig.customers()}
            return before == self.marks

        until(is_silent, "all customers lose their audio")
        return failed_s

    def assert_audio_returns(self, event: str, since_s: float, within_s: int) -> None:
        delays: dict[Party, float] = {}
        while silent := self.marks.keys() - delays.keys():
            self.assertLess(time.time() - since_s, PATIENCE_S, [one.name for one in silent])
            time.sleep(0.1)
            for one in silent:
                if is_audible(one.frames()[self.marks[one] :]):
                    delays[one] = time.time() - since_s
        print(
            f"{len(delays)} phones in {len(self.rig.ids)} calls heard audio after {event}: median "
            f"{statistics.median(delays.values()):.1f} s, last {max(delays.values()):.1f} s"
        )
        with self.subTest("in time"):
            self.assertLess(max(delays.values()), within_s)

    def assert_restored(self) -> None:
        rig = self.rig
        for pair in rig.clicks:
            for one, other in (pair, pair[::-1]):
                has_heard(one, other.voice, self.marks[one])
        for customer in rig.in_menu:
            has_heard(customer, Sound.MENU, self.marks[customer])
            self.assertNotIn({QUESTION}, customer.heard(self.marks[customer]), customer.name)
        for seat in rig.seats:
            has_heard(seat.customer, seat.phone.voice, self.marks[seat.customer])
            hears_phrase(seat.customer, APOLOGY, self.marks[seat.customer])
            self.assertEqual(rig.conversation_of(seat.agent), rig.ids[seat.customer.number])
            seat.is_held = False
        self.assertEqual(rig.queue(), [rig.ids[customer.number] for customer in rig.waiting])

    def assert_short_click_ends_on_time(self) -> None:
        calls = [
            self.rig.carriers.wait_for(p.number, "bye_received") for p in self.rig.clicks.pop()
        ]
        for call in calls:
            talk_us = call.events["bye_received"]["at_us"] - calls[1].events["answered"]["at_us"]
            self.assertAlmostEqual(talk_us / 1e6, self.max_duration_s, delta=1)

    def assert_everyone_hears_the_right_sound(self) -> None:
        rig = self.rig
        sounds: dict[Party, Sound] = dict.fromkeys(rig.waiting, Sound.MUSIC)
        sounds |= {seat.customer: Sound.MUSIC for seat in rig.seats if seat.is_held}
        for one, other in rig.clicks + [(s.customer, s.phone) for s in rig.seats if not s.is_held]:
            sounds |= {one: other.voice, other: one.voice}
        for party, start in [(party, len(party.frames())) for party in sounds]:
            has_heard(party, sounds[party], start)

    def assert_pages_keep_control(self, since_s: float) -> None:
        seats = [seat for seat in self.rig.seats if isinstance(seat.phone, WebPhone)]
        for function in ("holdCall", "retrieveCall"):
            for seat in seats:
                seat.phone.invoke(function)
                seat.is_held = function == "holdCall"
            self.assert_everyone_hears_the_right_sound()
        for agent in WEBPHONES:
            for kind in ("conn", "cti_socket", "sip_socket"):
                self.assertEqual(self.rig.pages.events(agent, kind, since_s), [])
        for customer in self.rig.sipp:
            [arrivals] = customer.arrivals.values()
            self.assertLess(max(b - a for a, b in pairwise(arrivals)), 2, "a gap in the music")

    def finish(self, rescues: int) -> None:
        """Checks that every call still works, ends it and checks its records."""
        self.assert_everyone_hears_the_right_sound()
        for customer in self.rig.customers():
            self.assertEqual(
                (customer.reinvites(), customer.got_bye()), (rescues, False), customer.name
            )
        self.end_menus_and_clicks()
        self.end_queue_calls()
        self.assertEqual([c for c in self.rig.carriers.calls() if "out_of_order" in c.events], [])
        self.assert_one_record_each(rescues)
        self.assert_agents_had_one_call_at_a_time()

    def end_menus_and_clicks(self) -> None:
        for customer in self.rig.in_menu:
            customer.send_keys("1")
        for index, pair in enumerate(self.rig.clicks):
            one, other = pair[::-1] if index % 2 else pair
            one.hang_up()
            until(other.got_bye, f"{other.name} gets BYE")
        for customer in self.rig.in_menu:
            has_heard(customer, CONFIRMATION)
            until(customer.got_bye, f"{customer.name} gets BYE")

    def end_queue_calls(self) -> None:
        rig = self.rig
        # The first agent who becomes free gets the head of the queue.
        seat, (first, *others) = rig.seats[0], rig.waiting
        seat.customer.hang_up()
        seat.customer = first
        has_heard(first, seat.phone.voice)
        for customer in others:
            if isinstance(customer, SippCustomer):
                rig.api.hang_up_conversation(rig.ids[customer.number])
            else:
                customer.hang_up()
        until(lambda: all(one.got_bye() for one in rig.sipp), "sipp's callers get BYE")
        for index, seat in enumerate(rig.seats):
            if index % 2 or seat.is_held:
                seat.customer.hang_up()
            else:
                seat.phone.hang_up()
                until(seat.customer.got_bye, f"{seat.customer.name} gets BYE")
        until(
            lambda: all(one["activity"] == "ready" for one in rig.api.get_wallboard()["agents"]),
            "all agents are ready",
        )
        until(lambda: all("ended" in call.events for call in rig.carriers.calls()), "all calls end")

    def assert_one_record_each(self, rescues: int) -> None:
        rig, ids = self.rig, list(self.rig.ids.values())
        until(lambda: rig.records().keys() >= set(ids), "every conversation has a CDR")
        counts = {sid: len(records) for sid, records in rig.records().items()}
        self.assertEqual(counts, dict.fromkeys(ids, 1))
        self.assertCountEqual([record["conversationSid"] for record in rig.api.list_cdrs()], ids)
        for sid in ids:
            kinds = [event["kind"] for event in rig.api.get_timeline(sid)["events"]]
            found = [kind for kind in kinds if kind in ("interrupted", "rescued", "not_rescued")]
            self.assertEqual(found, ["interrupted", "rescued"] * rescues, kinds)

    def assert_agents_had_one_call_at_a_time(self) -> None:
        rig = self.rig
        for number in rig.pstn_agents.values():
            for earlier, later in pairwise(calls := rig.carriers.calls(number)):
                self.assertLessEqual(earlier.events["ended"]["at_us"], later.start_us, calls)
        messages = [
            one for one in rig.desk.trace.messages() if one.starts_call or one.method == "BYE"
        ]
        methods = [method for method, _ in dict.fromkeys((m.method, m.call_id) for m in messages)]
        self.assertEqual(methods, ["INVITE", "BYE"] * rig.desk.calls_received())
        for agent in WEBPHONES:
            names = "".join(f"{event['eventName']} " for event in rig.pages.events(agent, "call"))
            self.assertRegex(names, r"^(initiated ringing answered completed )+$")

        # The back end sees every answered leg end, also one that a dead node answered.
        def legs(name: str) -> set[str]:
            events = [one for one in list(rig.callbacks.values()) if one.get("type") == "cti.call"]
            return {one["callSid"] for one in events if one["eventName"] == name}

        until(lambda: legs("answered") and legs("answered") <= legs("completed"), "agent callbacks")


def is_audible(frames: list[bytes]) -> bool:
    """Whether there is 100 ms of sound. `assert_restored` checks that it is the right one."""
    return sum(max(FRAME.unpack(frame)) > 500 for frame in frames) >= 5


def sleep_until(time_s: float) -> None:
    time.sleep(max(0, time_s - time.time()))
