"""Lints the repository's new Python, TypeScript and JavaScript files."""

import unittest

import linters
from selection import ROOT, exempt_files


class Repository(unittest.TestCase):
    def assert_clean(self, linter):
        if findings := linter(ROOT):
            self.fail(f"\n{findings}")

    def test_ruff(self):
        self.assert_clean(linters.ruff)

    def test_eslint(self):
        self.assert_clean(linters.eslint)

    def test_mypy(self):
        self.assert_clean(linters.mypy)

    def test_tsc(self):
        self.assert_clean(linters.tsc)

    def test_exempt_files_exist(self):
        stale = sorted(str(path) for path in exempt_files() if not (ROOT / path).exists())
        self.assertEqual(stale, [], "remove or update these entries in xtask/lint/exempt.txt")
