"""Keeps non-standard terms out of the Rust code."""

import unittest

import glossary
from selection import ROOT, new_files


class Glossary(unittest.TestCase):
    def test_finds_terms_in_names_and_comments(self):
        cases = [
            ("const PATIENCE_MS: u32 = 1;", [(1, "patience")]),
            ('let a = "x\ny";\nstruct CallStory; // whoever asks', [(3, "story"), (3, "whoever")]),
            ("let quote = '\"'; let free_seat = 1;", [(1, "seat")]),
            ('let url = "http://a/story"; let history = r#"a "wish""#;', []),
            ("/// The `story` column.\npub story: Vec<u8>, pub when_nobody: Nobody,", []),
            ("/// The story column.", [(1, "story")]),
        ]
        for source, expected in cases:
            self.assertEqual(glossary.check(source), expected, source)

    def test_repository(self):
        files = new_files(ROOT, {".rs"})
        self.assertGreater(len(files), 100)
        if findings := glossary.findings(ROOT, files):
            self.fail("\n" + "\n".join(findings))
