"""Upgrades each fixture of each pinned release with the current binary."""

import json
import os
import unittest
from pathlib import Path

import cti
import fixtures
import identity_provider
import responses
from checks import until
from client import ApiError
from demo import ACCOUNT
from installation import install
from seed_calls import click_to_call, pending_callbacks, send_notice
from seed_centre import act, await_activity
from seed_resources import totp

BINARY = Path(os.environ["YUNLING_BIN"])
CENTRE_HISTORY = ("/api/v1/reports/", "/api/v1/agents/", "/api/v1/voicemails", "/api/v1/flows/")


def load_tests(loader, tests, pattern):
    suite = unittest.TestSuite()
    for release in fixtures.releases():
        for database in fixtures.DATABASES:
            suite.addTest(Upgrade("from_data", release / database))
            suite.addTest(Upgrade("from_backup", release / database))
            if "centre" in fixtures.load_expected(release / database):
                suite.addTest(Upgrade("from_backup_without_queued_calls", release / database))
        suite.addTest(Upgrade("with_dev", release / "sqlite"))
    return suite


class Upgrade(unittest.TestCase):
    maxDiff = None

    def __init__(self, method, fixture):
        super().__init__(method)
        self.fixture = fixture

    def id(self):
        return f"{super().id()}[{self.fixture.relative_to(fixtures.HERE)}]"

    def setUp(self):
        self.expected = fixtures.load_expected(self.fixture)
        # Absent in releases that had no contact centre.
        self.centre = self.expected.get("centre")
        self.installation = self.enterContext(install(BINARY, self.fixture.name))

    def from_data(self):
        fixtures.load_data(self.installation, self.fixture)
        self.check_upgrade()

    def from_backup(self):
        fixtures.restore_backup(self.installation, self.fixture)
        self.check_upgrade()

    def from_backup_without_queued_calls(self):
        """The old node may have dialed them after the backup, so a plain restore drops them."""
        fixtures.restore_backup(self.installation, self.fixture, dial_queued=False)
        with self.installation.api_only() as api:
            self.assertEqual(api.get("queue-calls")["calls"], [])
            self.check_unchanged(api, *CENTRE_HISTORY)

    def with_dev(self):
        """Places the README's calls, and finds them beside the old ones."""
        fixtures.load_data(self.installation, self.fixture)
        with self.installation.dev() as api:
            expected = [("notice", "0"), ("notice", "1"), ("click", "0")]
            if self.centre:
                # First, because an inbound call is refused if other calls have used up `max_cps`.
                self.call_hotline(api)
                expected.append(("inbound", "0"))
            digits = [{"type": "digits", "content": "123"}]
            prompt = [{"type": "voice", "content": "prompt1.wav"}, *digits]
            send_notice(api, "13800100001", contents=prompt, finishkey="1")
            send_notice(api, "13800100010", contents=digits)
            click_to_call(api)

            def added(path, key):
                old = {item[key] for item in responses.items(self.expected["responses"][path])}
                listed = responses.items(responses.read(api, path))
                self.assertLessEqual(old, {item[key] for item in listed})
                return [item for item in listed if item[key] not in old]

            def new_records():
                records = added("/api/v1/cdrs", "conversationSid")
                # The fixture's running campaign also places calls, at some times of day.
                campaign = self.expected["campaign"]["id"]
                return [record for record in records if record["requestId"] != campaign]

            until(lambda: len(new_records()) >= len(expected), "the new call records")
            results = [(record["callType"], record["result"]) for record in new_records()]
            self.assertCountEqual(results, expected)
            ready = ["ready"] * (2 if self.centre else 1)
            until(
                lambda: [r["state"] for r in added("/api/v1/recordings", "recordingId")] == ready,
                "the new recordings",
            )
            self.assertTrue(added(f"/Accounts/{ACCOUNT}/Calls", "callid"))
            self.check_unchanged(api, "/api/v1/cdrs/", "/api/v1/calls/")

    def call_hotline(self, api):
        conversation = api.post("/dev/call-in", {"keys": "2"})["conversationSid"]
        until(
            lambda: any(
                (agent["activity"], agent.get("conversationId")) == ("talking", conversation)
                for agent in api.get("wallboard")["agents"]
            ),
            "an agent answers the hotline",
        )
        api.post(f"conversations/{conversation}/hang-up")

    def check_upgrade(self):
        fixtures.renew_queue_calls(self.installation, self.expected)
        with self.installation.api_only() as api:
            self.check_unchanged(api, "/")
            self.check_credentials(api)
        waiting = self.expected["batch"]["waiting"] + self.expected["campaign"]["waiting"]
        centre_calls = []
        with self.installation.all_roles() as (api, receiver):
            if self.centre:
                centre_calls = self.resume_centre(api)
            self.finish_calls(api)
            if self.centre:
                self.finish_queue_calls(api)
                self.check_unchanged(api, "/api/v1/voicemails", "/api/v1/reports/agents")
            self.check_callbacks(api, receiver, waiting)
            self.check_unchanged(api, "/api/v1/cdrs/", "/api/v1/recordings/")
        self.assertCountEqual(self.installation.dialed_numbers(), waiting + centre_calls)
        if spoken := self.expected["batch"].get("spoken"):
            self.assertIn(spoken, self.installation.spoken_texts())

    def resume_centre(self, api):
        """Frees the agents that the queue calls wait for. Returns the numbers to be dialed."""
        # The API can answer before the node has loaded the agents' sign-ins.
        for agent, state in self.centre["agents"].items():
            await_activity(api, agent, state["activity"])
            current = api.get(f"agent-states/{agent}")
            self.assertEqual(list(responses.differences(state, current, agent)), [])
        pending = api.get("queue-calls")["calls"]
        self.assertEqual([call["to"] for call in pending], self.centre["waiting"])
        for agent in self.centre["queue_agents"]:
            with cti.connect(api.address) as page:
                page.perform("auth", **cti.identity(agent), pwd=self.centre["agent_password"])
                page.perform("ready")
        return [*self.centre["waiting"], *self.centre["queue_agents"].values()]

    def finish_queue_calls(self, api):
        # Each agent must have a customer before either is free to take the other one.
        for agent in self.centre["queue_agents"]:
            await_activity(api, agent, "talking")
        for agent in self.centre["queue_agents"]:
            act(api, agent, "hangup")
        count = len(self.centre["waiting"])
        until(lambda: len(api.get("cdrs?callType=queue")["cdrs"]) >= count, "the queue calls end")
        until(lambda: not api.get("queue-calls")["calls"], "no queue call is left to dial again")

    def check_unchanged(self, api, *prefixes):
        recorded = self.expected["responses"]
        selected = {path: recorded[path] for path in recorded if path.startswith(prefixes)}
        self.assertTrue(selected)
        if changes := list(responses.changes(api, selected)):
            self.fail("\n".join(changes))

    def check_credentials(self, api):
        credentials = self.expected["credentials"]
        for account, token in credentials["tokens"].items():
            api.basic(token, account).get("calls")
        for email, password in credentials["passwords"].items():
            api.sign_in(email, password).get("calls")
        user = credentials["second_factor"]
        with self.assertRaisesRegex(ApiError, "^401"):
            api.sign_in(user["email"], user["password"])
        api.sign_in(user["email"], user["password"], code=totp(user["secret"])).get("calls")
        api.basic(credentials["read_only_key"]).get("calls")
        with self.assertRaisesRegex(ApiError, "^403"):
            api.basic(credentials["read_only_key"]).get("users")
        with self.assertRaisesRegex(ApiError, "^401"):
            api.basic(credentials["revoked_key"]).get("calls")
        if identity := credentials.get("identity"):
            # Another subject goes first: if the binding were lost, it would be accepted.
            refusal = identity_provider.sign_in(api.address, identity["email"], "another-subject")
            self.assertEqual(refusal, "provider_refused")
            self.assertEqual(identity_provider.sign_in(api.address, **identity), "")

    def finish_calls(self, api):
        batch = f"batches/{self.expected['batch']['id']}"
        campaign = f"campaigns/{self.expected['campaign']['id']}"
        self.assertEqual(api.get(batch)["state"], "paused")
        api.post(f"{batch}/resume")
        until(lambda: api.get(batch).get("finishedAt"), "the batch finishes")
        until(lambda: api.get(campaign)["progress"].get("finishedAt"), "the campaign finishes")
        for progress in (api.get(batch), api.get(campaign)["progress"]):
            self.assertEqual(progress["counts"]["answered"], progress["total"], progress)

    def check_callbacks(self, api, receiver, numbers):
        until(lambda: not pending_callbacks(api), "callbacks reach the application's current URL")
        callbacks = dict(receiver.callbacks)
        self.assertTrue(all(callback.verified for callback in callbacks.values()), callbacks)
        self.assertTrue(self.expected["pending_callbacks"])
        for delivery in self.expected["pending_callbacks"]:
            path = f"/api/v1/callback-deliveries/{delivery}"
            self.assertEqual(api.get(path)["state"], "delivered")
            self.assertEqual(callbacks.pop(delivery).body, self.expected["responses"][path]["body"])
        results = [item.body for item in callbacks.values() if item.path.endswith("/notice")]
        self.assertCountEqual([json.loads(result)["to"] for result in results], numbers)
