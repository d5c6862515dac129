"""Mixed calls against one node: see "Soak tests" in docs/development/testing.md."""

import json
import os
import time
import unittest
from collections import Counter
from collections.abc import Callable
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

import levels
import results
from checks import until
from daemons import read_lines
from mix import MIN_ROUNDS, PERIOD_S, Mix

DURATION_S = float(
    os.environ.get("YUNLING_SOAK_SECONDS") or (30 * 60 if "YUNLING_SOAK" in os.environ else 0)
)
#: The node's caches fill over its first 600 calls. A shorter run only prints its levels, because
#: its warm-up has fewer.
LEVELS_FROM_S = 15 * 60
#: The most problems that a failure lists.
SHOWN = 10


class Soak(unittest.TestCase):
    def test_mixed_calls(self) -> None:
        self.mix = Mix(Path(os.environ["YUNLING_BIN"]).resolve(), self.enterContext(ExitStack()))
        self.rig = self.mix.rig
        self.pid = self.rig.node.process.pid
        self.idle_sockets = len(self.sockets())

        start_s, start_cpu_s = time.monotonic(), levels.cpu_s(self.pid)
        self.mix.run(DURATION_S)
        elapsed_s = time.monotonic() - start_s
        self.placed = [call for lane in self.mix.lanes for call in lane.placed]
        counts = ", ".join(f"{lane.scenario.name} {lane.rounds}" for lane in self.mix.lanes)
        print(f"{len(self.placed)} calls in {elapsed_s:.0f} s: {counts}")

        with self.subTest("every scenario runs to its end"):
            self.assert_none(self.mix.failures)
        # A failed scenario leaves its call up, which would fail these too.
        if not self.mix.failures:
            cores = (levels.cpu_s(self.pid) - start_cpu_s) / elapsed_s
            print(f"the node used {cores:.0%} of a core")
            for check in (
                self.check_activity,
                self.check_nothing_is_live,
                self.check_results,
                self.check_legs,
                self.check_recordings,
                self.check_levels,
            ):
                with self.subTest(check.__name__):
                    check()
        with self.subTest("the node stops cleanly"):
            self.assertEqual(self.rig.node.stop(), 0)
        with self.subTest("check_log"):
            self.check_log()

    def check_activity(self) -> None:
        # A quarter of the usual rate leaves room for a slow machine.
        rounds = max(MIN_ROUNDS, DURATION_S / PERIOD_S / 4)
        for lane in self.mix.lanes:
            self.assertGreaterEqual(lane.rounds, rounds * lane.scenario.weight, lane.scenario.name)

    def check_nothing_is_live(self) -> None:
        api = self.rig.api

        def live() -> list[object]:
            board = api.get_wallboard()
            files = levels.open_files(self.pid)
            extra = len(self.sockets()) - self.idle_sockets
            return [
                *api.list_live_conversations(),
                *(queue for queue in board["queues"] if queue["waiting"]),
                *(agent for agent in board["agents"] if agent.get("conversationId")),
                *api.list_callback_deliveries(state="pending"),
                *(file for file in files if file.startswith(str(self.rig.recordings))),
                *([f"{extra} more sockets than before the calls"] if extra > 0 else []),
            ]

        self.assert_none_eventually(live)

    def check_results(self) -> None:
        def mismatches() -> list[str]:
            callbacks = self.rig.callbacks("notice") + self.rig.callbacks("cdr")
            return list(results.mismatches(self.placed, self.cdrs(), callbacks))

        self.assert_none_eventually(mismatches)
        callbacks = list(self.rig.receiver.callbacks.values())
        self.assert_none([callback for callback in callbacks if not callback.verified])
        outcomes = Counter(cdr["outcome"] for cdr in self.cdrs())
        print(f"{outcomes.total()} CDRs {dict(outcomes)}, {len(callbacks)} callbacks")

    def check_legs(self) -> None:
        """Each leg has one final status, and each call reached the carrier once and has ended."""
        talks = [cdr for cdr in self.cdrs() if cdr["callType"] not in results.NOTICES]
        legs = Counter(leg["callSid"] for cdr in talks for leg in cdr["cdrs"])

        def problems() -> list[str]:
            statuses = self.rig.callbacks("status")
            ends = Counter(one["callSid"] for one in statuses if one["callStatus"] == "completed")
            events = read_lines(self.rig.carrier_events)
            starts = [event for event in events if event["kind"] in ("invite", "invite_sent")]
            ended = {event["call"] for event in events if event["kind"] == "ended"}
            calls = Counter(event["handset"] for event in starts)
            return [
                *(
                    f"{sid} is in {legs[sid]} CDRs and has {ends[sid]} final status callbacks"
                    for sid in legs | ends
                    if (legs[sid], ends[sid]) != (1, 1)
                ),
                *(
                    f"{call} reached the carrier {calls[call.number]} times"
                    for call in self.placed
                    if calls[call.number] != 1
                ),
                *(f"the carrier still has {one}" for one in starts if one["call"] not in ended),
            ]

        self.assert_none_eventually(problems)

    def check_recordings(self) -> None:
        """A call that ends at the bridge may have no recording. One that goes on has one."""
        cdrs = results.group(self.cdrs(), results.party)
        recorded = [cdr for call in self.placed if call.is_recorded for cdr in cdrs[call.number]]
        self.assertTrue(recorded)

        def problems() -> list[object]:
            recordings = list(self.rig.api.list_recordings(limit=100))
            ready = Counter(one["conversationId"] for one in recordings if one["state"] == "ready")
            sent = Counter(one["conversationSid"] for one in self.rig.callbacks("recording"))
            return [
                *(one for one in recordings if one["state"] == "writing"),
                *self.rig.recordings.rglob("*.part"),
                *(
                    f"{sid} has {ready[sid]} recordings and {sent[sid]} recording callbacks"
                    for sid in (cdr["conversationSid"] for cdr in recorded)
                    if (ready[sid], sent[sid]) != (1, 1)
                ),
            ]

        self.assert_none_eventually(problems)
        print(f"{len(self.rig.callbacks('recording'))} recordings")

    def check_levels(self) -> None:
        if len(self.mix.samples) < levels.MIN_SAMPLES and DURATION_S < LEVELS_FROM_S:
            return
        rising = []
        for name, allowance in levels.ALLOWANCES.items():
            trend = levels.trend([sample[name] for sample in self.mix.samples])
            print(f"{name}: {trend}")
            if trend.rise > allowance:
                rising.append(f"{name} rose by more than {allowance}: {trend}")
        if DURATION_S >= LEVELS_FROM_S:
            self.assert_none(rising)

    def check_log(self) -> None:
        lines = [_parse(line) for line in self.rig.node.output().splitlines()]
        self.assertIn("ready", [line["message"] for line in lines])
        notable = (line for line in lines if line["level"] != "INFO")
        groups = results.group(notable, lambda line: f"{line['level']} {line['message']}")
        for name, group in groups.items():
            print(f"logged {len(group)} times: {name}")
        self.assert_none([group[0] for group in groups.values() if group[0]["level"] == "ERROR"])

    def cdrs(self) -> list[Any]:
        return list(self.rig.api.list_cdrs(limit=100))

    def sockets(self) -> list[str]:
        return [file for file in levels.open_files(self.pid) if file.startswith("socket:")]

    def assert_none(self, problems: list[Any]) -> None:
        if problems:
            self.fail("\n".join([f"{len(problems)} found:", *map(str, problems[:SHOWN])]))

    def assert_none_eventually(self, find: Callable[[], list[Any]]) -> None:
        """Results are written and delivered after their calls have ended."""
        try:
            until(lambda: not find(), "no problems")
        except AssertionError:
            self.assert_none(find())


def _parse(line: str) -> dict[str, Any]:
    """A line that is not a log record, such as a panic's, counts as an error."""
    with suppress(ValueError, TypeError):
        return {"message": "", **json.loads(line)}
    return {"level": "ERROR", "message": line}
