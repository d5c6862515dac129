"""Checks that each linter rejects bad files and skips the files outside its scope."""

import tempfile
import unittest
from pathlib import Path

import linters

EXEMPT_PYTHON = "xtask/python/demo.py"
EXEMPT_JAVASCRIPT = "console/start.js"


class Linters(unittest.TestCase):
    def check(self, linter, rule, rejected, accepted):
        root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for name, text in (rejected | accepted).items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        findings = linter(root)
        self.assertEqual(findings.count(rule), len(rejected), findings)
        for name in rejected:
            self.assertIn(name, findings)
        for name in accepted:
            self.assertNotIn(name, findings)

    def test_ruff_rejects_an_undefined_name(self):
        bad = "print(missing)\n"
        rejected = {"bad.py": bad, "test_new.py": bad}
        accepted = {"good.py": "print(1)\n", EXEMPT_PYTHON: bad}
        self.check(linters.ruff, "Undefined name", rejected, accepted)

    def test_eslint_rejects_an_unused_variable(self):
        bad = "const unused = 1;\n"
        rejected = {"bad.js": bad, "bad.ts": bad, "tests/new.mjs": bad}
        accepted = {"good.mjs": "document.title = process.title;\n", EXEMPT_JAVASCRIPT: bad}
        self.check(linters.eslint, "no-unused-vars", rejected, accepted)

    def test_mypy_rejects_an_untyped_function(self):
        bad = "def identity(value):\n    return value\n"
        accepted = {"good.py": "count: int = 1\n", "test_new.py": bad, EXEMPT_PYTHON: bad}
        self.check(linters.mypy, "no-untyped-def", {"bad.py": bad}, accepted)

    def test_tsc_rejects_an_untyped_parameter(self):
        bad = "export const identity = (value) => value;\n"
        rejected = {"bad.ts": bad, "script.mjs": bad, "lax/index.ts": bad}
        accepted = {
            "good.ts": f'export {{ identity }} from "./{EXEMPT_JAVASCRIPT}";\n',
            "lax/tsconfig.json": '{"compilerOptions": {"strict": false, "types": []}}',
            "tests/new.mjs": bad,
            "new.test.ts": bad,
            EXEMPT_JAVASCRIPT: bad,
        }
        self.check(linters.tsc, "TS7006", rejected, accepted)
