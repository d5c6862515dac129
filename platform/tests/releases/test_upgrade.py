"""Upgrades each fixture of each pinned release with the current binary."""

import json
import os
import unittest
from pathlib import Path

import fixtures
import responses
from checks import until
from client import ApiError
from installation import install
from seed_calls import click_to_call, pending_callbacks, send_notice
from seed_resources import totp

BINARY = Path(os.environ["YUNLING_BIN"])


def load_tests(loader, tests, pattern):
    suite = unittest.TestSuite()
    for release in fixtures.releases():
        for database in fixtures.DATABASES:
            suite.addTest(Upgrade("from_data", release / database))
            suite.addTest(Upgrade("from_backup", release / database))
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
        self.installation = self.enterContext(install(BINARY, self.fixture.name))

    def from_data(self):
        fixtures.load_data(self.installation, self.fixture)
        self.check_upgrade()

    def from_backup(self):
        fixtures.restore_backup(self.installation, self.fixture)
        self.check_upgrade()

    def with_dev(self):
        fixtures.load_data(self.installation, self.fixture)
        with self.installation.dev() as api:
            request = send_notice(api, "13800104100")["requestid"]
            click_to_call(api)
            until(lambda: api.get(f"cdrs?requestId={request}")["cdrs"], "a new call record")
            until(
                lambda: [r["state"] for r in api.get("recordings")["recordings"]] == ["ready"] * 2,
                "a new recording beside the old one",
            )
            self.check_unchanged(api, "/api/v1/cdrs/", "/api/v1/calls/")

    def check_upgrade(self):
        with self.installation.api_only() as api:
            self.check_unchanged(api, "/")
            self.check_credentials(api)
        waiting = self.expected["batch"]["waiting"] + self.expected["campaign"]["waiting"]
        with self.installation.all_roles() as (api, receiver):
            self.finish_calls(api)
            self.check_callbacks(api, receiver, waiting)
            self.check_unchanged(api, "/api/v1/cdrs/", "/api/v1/recordings/")
        self.assertCountEqual(self.installation.dialed_numbers(), waiting)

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
