"""Runs client programs against the demo tenant and checks the calls that they place."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

import demo
from checks import PATIENCE_S, until
from yunling import Yunling

ROOT = Path(__file__).resolve().parents[3]
DOCUMENT = ROOT / "openapi/openapi.json"
PROGRAMS = Path(__file__).with_name("programs")
NODE_MODULES = ROOT / "openapi/clients/node_modules"
ENVIRONMENT = {
    **os.environ,
    **demo.ENVIRONMENT,
    "REDOCLY_TELEMETRY": "off",
    "REDOCLY_SUPPRESS_UPDATE_NOTICE": "true",
    "npm_config_update_notifier": "false",
    # Short-lived JVMs finish sooner without the optimising compiler.
    "JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
}

yunling = Yunling(demo.URL, account=demo.ACCOUNT, token=demo.TOKEN)


def operations() -> list[Any]:
    paths = json.loads(DOCUMENT.read_text("utf-8"))["paths"]
    return [operation for methods in paths.values() for operation in methods.values()]


class ClientTest(unittest.TestCase):
    """A test with its own empty folder."""

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def execute(self, *command: str | Path, **variables: str) -> str:
        """Runs a command in the folder and returns its output."""
        ran = subprocess.run(
            command,
            cwd=self.folder,
            env={**ENVIRONMENT, **variables},
            capture_output=True,
            text=True,
            timeout=PATIENCE_S * 5,
        )
        self.assertEqual(ran.returncode, 0, ran.stdout[-4000:] + ran.stderr[-4000:])
        return ran.stdout

    def run_typescript(self, program: str, *arguments: str) -> str:
        """Type-checks a file of `PROGRAMS` in the test's folder, then runs it."""
        source = self.folder / "main.mts"
        source.write_text((PROGRAMS / program).read_text("utf-8"), "utf-8")
        options = ["--strict", "--module", "nodenext", "--target", "es2022", "--types", "node"]
        options += ["--typeRoots", str(NODE_MODULES / "@types"), "--skipDefaultLibCheck"]
        self.execute(NODE_MODULES / ".bin/tsc", *options, source)
        return self.execute("node", "main.mjs", *arguments)

    def assert_calls_placed(self, output: str, numbers: list[str]) -> None:
        """Checks the notification to the first number and the call between the other two."""
        call_id, conversation_id = output.split()
        until(
            lambda: yunling.get_account_call(call_id)["call"]["state"] == "ended", "the call ends"
        )
        call = yunling.get_account_call(call_id)["call"]
        self.assertEqual((call["to"], call["result"]), (numbers[0], "0"))
        request = yunling.get_voice_notice(call["requestid"])["request"]
        self.assertEqual(request["userdata"], "订单 42")
        events = yunling.follow_conversation(demo.APPLICATION, conversation_id)
        self.assertIn("connected", (event["event"] for event in events))
        yunling.act_on_conversation(demo.APPLICATION, conversation_id, {"action": "cancelCall"})
        record = yunling.read_conversation(demo.APPLICATION, conversation_id)["conversation"]
        self.assertEqual([leg["to"] for leg in record["calls"]], numbers[1:])
