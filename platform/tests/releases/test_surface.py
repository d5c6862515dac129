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
from surface_cti import UNKNOWN, cti_items, record
from surface_phonekit import phonekit_items
from surface_source import PHONEKIT, read_sources, source_items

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

    def test_every_catalogued_metric_is_collected(self):
        """The catalogue also has the names that reach a macro through a variable."""
        (catalogue,) = ROOT.glob("platform/**/metrics.txt")
        rows = [line.split() for line in catalogue.read_text().splitlines()]
        items = {f"metric {row[1]}" for row in rows if row and not row[0].startswith("#")}
        self.assertTrue(items)
        self.assertEqual(items - current(), set())

    def test_cti_probes_find_only_what_the_server_reads(self):
        self.assertIn("cti-parameter pause.pauseCause", current())
        self.assertEqual([item for item in current() if UNKNOWN in item], [])

    def test_phonekit_types_can_move_and_be_named(self):
        inline = {f"{PHONEKIT}index.ts": 'export interface A { b: { c?: "d" }; }\n'}
        moved = {
            f"{PHONEKIT}index.ts": 'export type { A } from "./api/a.js";\n',
            f"{PHONEKIT}api/a.ts": 'import type { B } from "../b.js";\n'
            "export interface A {\n  /** Not {e: f}. */\n  b: B;\n}\n",
            f"{PHONEKIT}b.ts": 'export type B = { c?: "d" };\n',
        }
        expected = {"phonekit A", "phonekit A.b", "phonekit A.b.c", 'phonekit-value A.b.c "d"'}
        self.assertEqual(set(phonekit_items(inline)), expected)
        self.assertEqual(set(phonekit_items(moved)), expected)


class Removals(unittest.TestCase):
    """Renames things in what a collector reads, and expects the old names to be reported."""

    def check(self, collect, cases):
        def rename(text):
            for name in cases:
                text = text.replace(name, f"{name[:-2]}x{name[-2:]}")
            return text

        items = set(collect(rename))
        missing = {item for release in releases() for item in surface.missing(release, items)}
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
            "yunling_trunk_skipped_total": "metric yunling_trunk_skipped_total",
            "switch_legs_live": "metric switch_legs_live",
            "YUNLING_LOG": "env YUNLING_LOG",
            "create_voice_notice": "sdk-python Operations.create_voice_notice",
            '"is_replayed"': "sdk-python is_replayed",
            "createVoiceNotice": "sdk-typescript Operations.createVoiceNotice",
            "export { Pages": "sdk-typescript Pages",
        }
        self.check(lambda rename: source_items({p: rename(text) for p, text in sources}), cases)

    def test_cti(self):
        cases = {
            "consultCancel": "cti-operation consultCancel",
            "sendDtmf.digits": "cti-parameter sendDtmf.digits",
            "auth.encryptNumber": "cti-parameter auth.encryptNumber",
            "wsAddr": "cti-reply auth.wsAddr string",
            "statusMsg": "cti-message reply.statusMsg string",
            '"ping"': "cti-message ping",
            '"control"': "cti-event control",
            "userNumberShown": "cti-event call.userNumberShown string",
            "idle": "cti-value call.callState 'idle'",
            "22010": "cti-code signed-off 22010",
        }
        self.check(lambda rename: cti_items(json.loads(rename(record(BINARY)))), cases)

    def test_phonekit(self):
        sources = read_sources(ROOT).items()
        cases = {
            "holdCall": "phonekit PhoneKitApi.holdCall",
            "digits": "phonekit PhoneKitApi.sendDtmf.digits",
            "warning": "phonekit Events.warning",
            "isMuted": "phonekit Events.mute.isMuted",
            "userArea": "phonekit CallEvent.userArea",
            "onConnEvent": "phonekit InitialParams.onConnEvent",
            "auth_succ": 'phonekit-value ConnEvent "auth_succ"',
            "90007": "phonekit-code 90007",
        }
        self.check(lambda rename: phonekit_items({p: rename(text) for p, text in sources}), cases)
