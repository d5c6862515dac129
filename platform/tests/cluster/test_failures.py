"""Restarts and failures of nodes, under load through nginx and Kamailio."""

import json
import os
import signal
import time
import unittest
from collections import Counter
from collections.abc import Callable
from contextlib import ExitStack
from itertools import pairwise

from carriers import Call
from checks import PATIENCE_S, until
from cluster import NODES
from load import Load, Sipp, health_checks, new_number
from rig import CHECKPOINT_S, WAITING_LINE, WEBPHONE_LINE, WEBPHONES, Rig
from webphones import WebPhones

PSTN_AGENTS = ("13900100050", "13900200050")
RECONNECT_S = 10


@unittest.skipUnless(os.environ.get("YUNLING_SOAK"), "takes minutes; run with --soak")
class Failures(unittest.TestCase):
    def setUp(self) -> None:
        self.rig = Rig(self.enterContext(ExitStack()))
        self.cluster, self.carriers = self.rig.cluster, self.rig.carriers
        self.webphones = WebPhones(self.rig)
        self.load = Load(self.rig)
        self.addCleanup(self.load.stop)

    def test_a_rolling_restart_refuses_no_request_and_drops_no_call(self) -> None:
        with self.rig.logs_on_failure():
            sipp = Sipp(self.rig)
            self.addCleanup(sipp.daemon.kill)
            held = self.hold_a_call_on_each_node()
            for host in NODES:
                self.restart(host, held[host])
            succeeded, errors = sipp.finish()
            self.load.stop()

            self.assertEqual([r for r in self.load.requests() if not r.is_accepted], [])
            self.assertEqual(errors, "")
            self.assertGreater(succeeded, 0)
            calls = self.settle()
            self.assert_all_were_served(calls, lambda call: True)
            self.assertEqual(self.undialled(calls), [])
            for number in self.load.callers:
                self.assertEqual(calls[number].events["ended"]["by"], "handset", calls[number])
            self.assert_agents_had_one_call_at_a_time()
            self.assert_webphones_take_calls()

    def test_a_killed_node_loses_no_request(self) -> None:
        with self.rig.logs_on_failure():
            self.survive(lambda host: self.cluster.nodes[host].kill(), lambda host: None)

    def test_a_node_without_its_database_loses_no_request(self) -> None:
        relays = self.rig.relays
        with self.rig.logs_on_failure():
            self.survive(lambda host: relays[host].cut(), lambda host: relays[host].restore())

    def test_a_node_cut_off_in_a_transaction_does_not_stall_the_others(self) -> None:
        """The health check writes a row that all nodes share, so the others wait for its lock."""
        relays = self.rig.relays
        with self.rig.logs_on_failure(), health_checks(self.cluster):
            self.survive(
                lambda host: relays[host].cut_after(b"WHERE key = 'ping'"),
                lambda host: relays[host].restore(),
            )

    def test_a_call_survives_the_node_that_relays_its_cti_socket(self) -> None:
        with self.rig.logs_on_failure():
            self.kill_the_relay_of("cti")

    def test_a_call_survives_the_node_that_relays_its_sip_socket(self) -> None:
        with self.rig.logs_on_failure():
            self.kill_the_relay_of("sip")

    def restart(self, host: int, call: Call) -> None:
        process = self.cluster.nodes[host].process
        process.send_signal(signal.SIGTERM)
        self.cluster.wait_for_nodes(others(host))
        self.wait_for_requests()
        self.hang_up(call)
        self.assertEqual(process.wait(PATIENCE_S), 0)
        self.cluster.start_node(host)
        self.cluster.wait_for_nodes(NODES)

    def survive(self, fail: Callable[[int], None], repair: Callable[[int], None]) -> None:
        """Fails the node that runs the contact centre, which has the most to lose."""
        held = self.hold_a_call_on_each_node()
        self.carriers.dial(waiting := new_number(), WAITING_LINE)
        victim = self.carriers.wait_for(waiting, "answered").node
        assert victim
        time.sleep(CHECKPOINT_S)
        until(self.an_agent_talks, "an agent talks")

        edge_log = self.cluster.folder / "kamailio.log"
        failed_s, logged = time.time(), len(edge_log.read_text())
        fail(victim)
        self.cluster.wait_for_nodes(others(victim))
        for agent in WEBPHONES:
            self.assert_reconnects(agent, failed_s)
        self.carriers.wait_for(held[victim].number, "bye_received")
        # The waiting caller is still on the line, and has moved only if the node is dead.
        [call] = self.carriers.calls(waiting)
        is_dead = self.cluster.nodes[victim].process.poll() is not None
        self.assertEqual(call.counts["session_changed"], int(is_dead), call)
        self.hang_up(call)
        taken_over_s = time.time()
        repair(victim)
        try:
            until(lambda: self.an_agent_talks(taken_over_s), "an agent talks after the takeover")
        except AssertionError as error:
            for number in (*PSTN_AGENTS, self.load.callers[-1]):
                error.add_note(str(self.carriers.calls(number)[-2:]))
            error.add_note(str(self.rig.request("/api/v1/agent-states/1001")))
            raise
        for host in others(victim):
            self.assertNotIn(f"{self.cluster.ip(host)}:5060 is down", edge_log.read_text()[logged:])
            self.hang_up(held[host])
        self.load.stop()

        calls = self.settle()
        self.assert_all_were_served(calls, lambda call: call.node in others(victim))
        # A number is not dialled if its node fails between the commit and the INVITE.
        self.assertLessEqual(len(self.undialled(calls)), 4)
        self.assert_failed_by_platform(self.undialled(calls), others(victim)[0])
        self.assert_agents_had_one_call_at_a_time()
        self.assert_webphones_take_calls()

    def kill_the_relay_of(self, socket: str) -> None:
        """Kills a node that is not the home, but relays this socket of a talking WebPhone."""
        numbers = [new_number() for _ in WEBPHONES]
        for number in numbers:
            self.carriers.dial(number, WEBPHONE_LINE)
        calls = [self.carriers.wait_for(number, "answered") for number in numbers]
        # A queue call's audio is on the home.
        [home] = {call.node for call in calls}
        assert home
        self.wait_for_audio()
        # The round robin puts the two pages' sockets on different nodes.
        nodes = {agent: self.webphones.node(agent, socket) for agent in WEBPHONES}
        relayed = [agent for agent in WEBPHONES if nodes[agent] != home]
        self.assertTrue(relayed, f"every {socket} socket is on the home: {nodes}")
        agent, victim = relayed[0], nodes[relayed[0]]

        failed_s = time.time()
        self.cluster.nodes[victim].kill()
        self.assert_reconnects(agent, failed_s)
        self.assertIn(self.webphones.node(agent, socket), others(victim))
        self.cluster.wait_for_nodes(others(victim))
        self.wait_for_audio()

        def endings(agent: str) -> list[str]:
            names = (event["eventName"] for event in self.webphones.events(agent, "call"))
            return [name for name in names if name in ("completed", "failed")]

        self.assertEqual([endings(agent) for agent in WEBPHONES], [[] for _ in WEBPHONES])
        for call in calls:
            self.hang_up(call)
        until(lambda: all(map(endings, WEBPHONES)), "the pages see their calls end")

    def wait_for_audio(self) -> None:
        """Waits until every WebPhone receives new audio. The first report may count older RTP."""
        since_s = time.time()
        until(
            lambda: all(len(self.webphones.events(a, "audio", since_s)) > 1 for a in WEBPHONES),
            "the WebPhones receive audio",
        )

    def assert_reconnects(self, agent: str, failed_s: float) -> None:
        events = until(
            lambda: self.webphones.events(agent, "attached", failed_s),
            f"the WebPhone of {agent} reconnects",
        )
        self.assertLess(events[0]["at_ms"] / 1000 - failed_s, RECONNECT_S)

    def hold_a_call_on_each_node(self) -> dict[int, Call]:
        """Returns answered notices that last for minutes."""
        held: dict[int, Call] = {}

        def call() -> bool:
            numbers = [new_number() for _ in NODES * 2]
            for number in numbers:
                self.rig.notify(number, times=3, digits="1234567890" * 6)
            for number in numbers:
                call = self.carriers.wait_for(number, "acked")
                if held.setdefault(call.node, call) is not call:
                    self.hang_up(call)
            return len(held) == len(NODES)

        until(call, "every node has a call")
        return held

    def hang_up(self, call: Call) -> None:
        """Checks that the call is still up on its node, and ends it."""
        self.assertNotIn("ended", self.carriers.calls(call.number)[-1].events, call)
        self.carriers.order(call.number, "hang_up", call.carrier)
        events = self.carriers.wait_for(call.number, "bye_answered").events
        self.assertEqual(events["bye_answered"]["code"], 200)

    def wait_for_requests(self) -> None:
        """Waits until the round robin has passed every node twice."""
        count = len(self.load.requests()) + 2 * len(NODES)
        until(lambda: len(self.load.requests()) >= count, "more requests are answered")

    def an_agent_talks(self, since_s: float = 0) -> bool:
        calls = [call for number in PSTN_AGENTS for call in self.carriers.calls(number)]
        calls = [call for call in calls if call.start_us > since_s * 1e6]
        return any("answered" in call.events and "ended" not in call.events for call in calls)

    def settle(self) -> dict[str, Call]:
        """Waits for every accepted request's callback and every call's end. Returns the calls."""
        accepted = [request for request in self.load.requests() if request.is_accepted]
        self.assertEqual({request.kind for request in accepted}, {"notice", "batch", "click"})

        def unfinished() -> list[object]:
            results, records = self.rig.results(), self.rig.records()
            return [
                *(r for r in accepted if r.kind == "click" and r.sid not in records),
                *(r for r in accepted if r.kind != "click" and set(r.numbers) - set(results)),
                *(call for call in self.carriers.calls() if "ended" not in call.events),
            ]

        try:
            until(lambda: not unfinished(), "all requests and calls are finished")
        except AssertionError:
            self.fail(f"unfinished: {unfinished()}")
        calls = [call for call in self.carriers.calls() if call.number not in PSTN_AGENTS]
        counts = Counter(call.number for call in calls)
        self.assertEqual([call for call in calls if counts[call.number] > 1], [], "called twice")
        return {call.number: call for call in calls}

    def assert_all_were_served(
        self, calls: dict[str, Call], is_spared: Callable[[Call], bool]
    ) -> None:
        """Every accepted request has one result, and spared calls ran to their normal end."""
        results, records = self.rig.results(), self.rig.records()
        for request in filter(lambda request: request.is_accepted, self.load.requests()):
            if request.kind == "click":
                [record] = records[request.sid]
                caller = calls.get(request.numbers[0])
                if caller and is_spared(caller):
                    self.assertIn("answered", calls[request.numbers[1]].events, record)
                continue
            for number in request.numbers:
                [result] = results[number]
                if number in calls and is_spared(calls[number]):
                    self.assertEqual(result["result"], "0", (result, calls[number]))

    def undialled(self, calls: dict[str, Call]) -> list[str]:
        accepted = [request for request in self.load.requests() if request.is_accepted]
        firsts = [r.numbers[:1] if r.kind == "click" else r.numbers for r in accepted]
        return [number for numbers in firsts for number in numbers if number not in calls]

    def assert_failed_by_platform(self, numbers: list[str], host: int) -> None:
        """Each number's callback reports a failure. Only its record on `host` shows the fault."""
        results, records = self.rig.results(), self.rig.records()
        clicks = {r.numbers[0]: r for r in self.load.requests() if r.kind == "click"}
        for number in numbers:
            if number in clicks:
                [record] = records[clicks[number].sid]
                self.assertEqual((record["byeType"], record["endedBy"]), ("0", "platform"), record)
            else:
                [result] = results[number]
                self.assertEqual((result["result"], result["reason"]), ("1", "2"), result)
            [call] = json.loads(self.cluster.get(host, f"/api/v1/calls?to={number}"))["calls"]
            self.assertEqual((call["cause"], call["fault"]), ("failed", "platform"), call)

    def assert_agents_had_one_call_at_a_time(self) -> None:
        for number in PSTN_AGENTS:
            calls = self.carriers.calls(number)
            self.assertGreater(len(calls), 0, number)
            for earlier, later in pairwise(calls):
                self.assertLessEqual(earlier.events["ended"]["at_us"], later.start_us, calls)

    def assert_webphones_take_calls(self) -> None:
        """One more customer calls than there are agents. Each agent gets exactly one."""
        since_s = time.time()
        for _ in range(len(WEBPHONES) + 1):
            self.carriers.dial(number := new_number(), WEBPHONE_LINE)
            self.carriers.wait_for(number, "answered")

        def events(agent: str) -> list[str]:
            return [event["eventName"] for event in self.webphones.events(agent, "call", since_s)]

        until(lambda: all("answered" in events(agent) for agent in WEBPHONES), "WebPhones answer")
        for agent in WEBPHONES:
            self.assertEqual(events(agent), ["initiated", "ringing", "answered"])


def others(host: int) -> tuple[int, ...]:
    return tuple(other for other in NODES if other != host)
