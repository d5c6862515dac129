"""Checks that every message has a Chinese translation."""

import unittest

import messages
from selection import ROOT

SAMPLE = r"""
// "in a comment"
fn check(quote: char) -> Result<(), String> {
    tracing::warn!(name = f("x"), "in a log");
    let _ = (quote == '"', one().expect("an invariant"));
    Err(format!("expected \"a\" or \
                 b, found {found:?}"))
}
#[cfg(test)]
mod tests { fn sample() { one("in a test"); } }
const LAST: &str = "after the tests";
"""


class Messages(unittest.TestCase):
    maxDiff = None

    def test_only_strings_that_can_be_shown_are_found(self) -> None:
        found = list(messages.literals(SAMPLE))
        self.assertEqual(found, ['expected "a" or b, found {found:?}', "after the tests"])
        self.assertTrue(all(messages.is_message(text) for text in found))

    def test_every_message_is_translated(self) -> None:
        advice = f"add these to {messages.CATALOGUE}/zh.txt or {messages.UNTRANSLATED}"
        self.assertEqual(messages.missing(ROOT), [], advice)

    def test_every_translation_is_used(self) -> None:
        advice = f"update or remove these in {messages.CATALOGUE}/zh.txt"
        self.assertEqual(messages.unused(ROOT), [], advice)
