"""Runs all scenarios at once, and samples the node meanwhile."""

import itertools
import random
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import ExitStack
from pathlib import Path

import levels
from rig import Rig, Seat
from scenarios import SCENARIOS, Agent, Lane

#: The mean time between two starts of a scenario of weight 1.
PERIOD_S = 10.0
#: A scenario of weight 1 runs at least this often, without pauses, however long that takes.
MIN_ROUNDS = 2
SAMPLE_S = 1.0
PROGRESS_SAMPLES = 60


class Mix:
    def __init__(self, binary: Path, stack: ExitStack) -> None:
        numbers = map(str, itertools.count(1001))
        teams = [[Seat(next(numbers)) for _ in range(each.agents)] for each in SCENARIOS]
        self.rig = Rig(binary, [seat for team in teams for seat in team], stack)
        self.lanes = [
            Lane(self.rig, scenario, [self._agent(seat) for seat in team])
            for scenario, team in zip(SCENARIOS, teams, strict=True)
        ]
        self.samples: list[dict[str, float]] = []
        #: The tracebacks of failed scenarios. The first one stops the load.
        self.failures: list[str] = []
        self._stopping = threading.Event()

    def run(self, duration_s: float) -> None:
        """Starts calls for this long, and returns when they have ended."""
        deadline = time.monotonic() + duration_s
        with ThreadPoolExecutor(len(self.lanes)) as pool:
            running = [pool.submit(self._repeat, lane, deadline) for lane in self.lanes]
            try:
                while wait(running, SAMPLE_S).not_done and time.monotonic() < deadline:
                    self._sample()
                wait(running)
            finally:
                self._stopping.set()

    def _agent(self, seat: Seat) -> Agent:
        return Agent(seat, self.rig.phone(seat.pstn_number).behave(), self.rig.page(seat.agent))

    def _sample(self) -> None:
        if self.rig.node.process.poll() is not None:
            return
        self.samples.append(levels.sample(self.rig.node.process.pid))
        if len(self.samples) % PROGRESS_SAMPLES == 0:
            figures = ", ".join(f"{name} {value:.1f}" for name, value in self.samples[-1].items())
            calls = sum(len(lane.placed) for lane in self.lanes)
            print(f"{len(self.samples) * SAMPLE_S:.0f} s: {calls} calls, {figures}", flush=True)

    def _repeat(self, lane: Lane, deadline: float) -> None:
        try:
            for agent in lane.agents:
                agent.page.load()
                agent.page.request("login")
            due = time.monotonic()
            while not self._stopping.wait(max(due - time.monotonic(), 0)):
                due = time.monotonic()
                lane.play()
                if lane.rounds >= MIN_ROUNDS * lane.scenario.weight:
                    # Random periods let the scenarios overlap in ever different ways.
                    due += random.uniform(0.5, 1.5) * PERIOD_S / lane.scenario.weight
                    if max(due, time.monotonic()) >= deadline:
                        break
        except Exception:
            latest = lane.placed[-1] if lane.placed else lane.scenario.name
            self.failures.append(f"{latest}:\n{traceback.format_exc()}")
            self._stopping.set()
        finally:
            for agent in lane.agents:
                agent.page.close()
