"""Runs each scenario with each phone: see "Desk phones" in docs/development/testing.md."""

import os
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import ClassVar

import encryption
import failed_calls
import feature_codes
import forwarding
import lost_phones
import second_line
import transfers
from baresip import Baresip
from daemons import read_lines
from office import Office, Rig
from pjsua import Pjsua

#: The slowest first.
MODULES = (lost_phones, feature_codes, failed_calls, transfers, encryption, second_line, forwarding)
AT_ONCE = 16


class DeskPhones(unittest.TestCase):
    """The scenarios run concurrently on one node. Each test waits for the result of its own."""

    cases: ClassVar = {}
    selected: ClassVar = set()

    def __init__(self, name="runTest"):
        super().__init__(name)
        self.selected.add(name)

    @classmethod
    def setUpClass(cls):
        names = [name for name in cls.cases if name in cls.selected]
        stack = cls.enterClassContext(ExitStack())
        cls.rig = Rig(Path(os.environ["YUNLING_BIN"]).resolve(), stack, len(names))
        pool = stack.enter_context(ThreadPoolExecutor(AT_ONCE))
        cls.runs = {name: pool.submit(cls.play, name, index) for index, name in enumerate(names)}

    @classmethod
    def play(cls, name, index):
        scenario, model = cls.cases[name]
        with ExitStack() as stack:
            office = Office(cls.rig, index, model, stack)
            try:
                scenario(office)
            except Exception as error:
                error.add_note(office.describe())
                raise

    def test_the_node_logs_no_error(self):
        for run in self.runs.values():
            run.exception()
        self.assertIsNone(self.rig.node.process.poll())
        errors = [line for line in read_lines(self.rig.node.log) if line["level"] == "ERROR"]
        self.assertEqual(errors, [])


def add_test(scenario, model):
    name = f"test_{scenario.__name__}_with_{model.__name__.lower()}"
    DeskPhones.cases[name] = (scenario, model)
    setattr(DeskPhones, name, lambda self: self.runs[name].result())


for module in MODULES:
    for scenario in module.SCENARIOS:
        add_test(scenario, Baresip)
        add_test(scenario, Pjsua)
    for scenario in getattr(module, "PJSUA_SCENARIOS", ()):
        add_test(scenario, Pjsua)
