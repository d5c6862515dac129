"""Every action in the audit log has a label in the console."""

import re
import unittest

from messages import TEST_FILE, literals
from selection import ROOT

LABELS = "console/src/pages/account/audit/labels.rs"
ACTION = re.compile(r"[a-z_]+\.(?!rs$)[a-z_]+")


class AuditLabels(unittest.TestCase):
    def test_every_action_has_a_label(self):
        actions: set[str] = set()
        for path in [*ROOT.glob("platform/app/src/**/*.rs"), *ROOT.glob("workers/src/**/*.rs")]:
            source = path.read_text("utf-8")
            is_test = TEST_FILE.search(path.relative_to(ROOT).as_posix())
            if not is_test and re.search(r"Audit|audit_action|\bEdit \{", source):
                actions.update(filter(ACTION.fullmatch, literals(source)))
        self.assertGreater(len(actions), 40)
        labelled = set(literals((ROOT / LABELS).read_text("utf-8")))
        self.assertEqual(sorted(actions - labelled), [], f"add these to {LABELS}")
