"""Checks that the response comparison allows added fields and nothing else."""

import unittest

from responses import differences


class Differences(unittest.TestCase):
    def test_allows_added_fields(self):
        old, new = {"calls": [{"id": 1}]}, {"calls": [{"id": 1, "queue": ""}], "total": 1}
        self.assertEqual(list(differences(old, new)), [])

    def test_reports_other_changes(self):
        cases = {
            "removed field": ({"id": None}, {}),
            "changed value": ([{"id": 1}], [{"id": 2}]),
            "changed type": (1, True),
            "lost item": ([1, 2], [1]),
            "duplicated item": ([1], [1, 1]),
            "changed order": ([1, 2], [2, 1]),
        }
        for name, (old, new) in cases.items():
            with self.subTest(name):
                self.assertTrue(list(differences(old, new)))
