"""Fails when an item in the public surface of a pinned release disappears."""

import functools
import json
import os
import unittest
from pathlib import Path

import surface
from fixtures import ROOT, releases
from surface_api import api_items, error_items
from surface_cli import command_items, config_items
from surface_source import read_sources, source_items

BINARY = Path(os.environ["YUNLING_BIN"])
run = surface.runner(BINARY)


@functools.cache
def current():
    return surface.collect(BINARY, ROOT)


class Surface(unittest.TestCase):
    def test_nothing_was_removed(self):
        for release in releases():
            with self.subTest(release.name):
                if missing := surface.missing(release, current()):
                    self.fail(
                        "removed or changed (see docs/development/releases.md):\n"
                        + "\n".join(missing)
                    )


class Removals(unittest.TestCase):
    """Renames things in what a collector reads, and expects the old names to be reported."""

    def check(self, collect, cases):
        def rename(text):
            for name in cases:
                text = text.replace(name, f"{name[:-2]}x{name[-2:]}")
            return text

        missing = surface.missing(releases()[0], set(collect(rename)))
        for name, item in cases.items():
            with self.subTest(name):
                self.assertIn(item, current())
                self.assertIn(item, missing)

    def test_api(self):
        cases = {
            "/api/v1/batches": "operation GET /api/v1/batches listBatches",
            "listAccounts": "operation GET /api/v1/accounts listAccounts",
            '"cursor"': "parameter listDoNotCall.query.cursor string",
            "finishkey": "field NoticeRequest.finishkey string",
            "boolean": "field UserDocument.disabled boolean",
            "ring_all": "enum QueueDocument.strategy 'ring_all'",
            "ETag": "header getAccount.200 etag",
            "recordingReady": "callback recordingReady",
            "inputkey": "callback-field noticeResult.request(json).inputkey string",
        }
        self.check(lambda rename: api_items(json.loads(rename(run(["openapi"])))), cases)

    def test_error_codes(self):
        catalogue = run(["openapi", "--error-codes"])
        cases = {"10001": "error 10001 unauthorized 401 -1"}
        self.check(lambda rename: error_items(json.loads(rename(catalogue))), cases)

    def test_commands(self):
        cases = {
            "doctor": "command yunling doctor",
            "--dial-queued": "flag yunling restore --dial-queued",
            "rfc4733": "flag-value yunling carrier-sim --keys rfc4733",
            "YUNLING_TOKEN": "env yunling apply --token YUNLING_TOKEN",
        }
        self.check(lambda rename: command_items(lambda args: rename(run(args))), cases)

    def test_configuration(self):
        cases = {
            "`captchas_s`": "config calls.queue_max_wait.captchas_s",
            "`manual`": "config-value database.migrate manual",
            "`token_env`": "resource accounts[].token_env",
        }
        self.check(lambda rename: config_items(lambda args: rename(run(args))), cases)

    def test_metrics_and_sdks(self):
        sources = read_sources(ROOT).items()
        cases = {
            "yunling_trunk_up": "metric yunling_trunk_up",
            "switch_legs_live": "metric switch_legs_live",
            "YUNLING_LOG": "env YUNLING_LOG",
            "create_voice_notice": "sdk-python Operations.create_voice_notice",
            '"is_replayed"': "sdk-python is_replayed",
            "createVoiceNotice": "sdk-typescript Operations.createVoiceNotice",
            "export { Pages": "sdk-typescript Pages",
        }
        self.check(lambda rename: source_items({p: rename(text) for p, text in sources}), cases)
