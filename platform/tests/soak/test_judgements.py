"""The soak's verdicts, on made-up measurements and results."""

import random
import unittest

import levels
from results import Placed, mismatches

SAMPLES = 1800


class Levels(unittest.TestCase):
    def test_only_growth_after_the_warm_up_fails(self) -> None:
        # Each case gives the level at second t, above a base, with noise from calls in progress.
        cases = [
            ("flat", "memory_mib", lambda t: 0, True),
            ("caches fill in the warm-up", "memory_mib", lambda t: min(t, 500) / 10, True),
            ("a cache fills ever more slowly", "memory_mib", lambda t: 30 * t / (t + 100), True),
            ("the allocator's sawtooth", "memory_mib", lambda t: t % 60 / 2, True),
            ("a burst at the end", "memory_mib", lambda t: 80 * (t > 1700), True),
            ("falling", "memory_mib", lambda t: -t / 100, True),
            ("a leak of 6 KiB a second", "memory_mib", lambda t: t * 6 / 1024, False),
            ("a leak under a sawtooth", "memory_mib", lambda t: t % 60 / 2 + t / 150, False),
            ("a list that doubles", "memory_mib", lambda t: 2 ** t.bit_length() / 200, False),
            ("a leak that starts late", "memory_mib", lambda t: max(t - 1400, 0) / 20, False),
            ("a leak after a release", "memory_mib", lambda t: t / 100 - 20 * (t > 900), False),
            ("steady descriptors", "descriptors", lambda t: t % 20, True),
            ("a descriptor a minute", "descriptors", lambda t: t // 60, False),
            ("a pool gains two threads", "threads", lambda t: 2 * (t > 1000), True),
            ("a thread every two minutes", "threads", lambda t: t // 120, False),
        ]
        for name, resource, level, is_level in cases:
            with self.subTest(name):
                noise = random.Random(1)
                trend = levels.trend([50 + level(t) + noise.uniform(0, 3) for t in range(SAMPLES)])
                self.assertEqual(trend.rise <= levels.ALLOWANCES[resource], is_level, trend)

    def test_too_few_samples_are_no_verdict(self) -> None:
        with self.assertRaises(ValueError):
            levels.trend([1.0] * (levels.MIN_SAMPLES - 1))


class Results(unittest.TestCase):
    def test_each_call_needs_one_cdr_and_one_callback_that_agree(self) -> None:
        call = Placed("talk", "click", "138", {"byeType": "3"}, "CV1")
        legs = [{"to": "139"}, {"to": "138"}]
        cdr = {"callType": "click", "conversationSid": "CV1", "byeType": "3", "cdrs": legs}
        other_end, other_id = cdr | {"byeType": "4"}, cdr | {"conversationSid": "CV2"}
        cases = [
            ([cdr], [cdr], None),
            ([], [cdr], "0 CDRs and 1 callbacks"),
            ([cdr], [], "1 CDRs and 0 callbacks"),
            ([cdr, other_id], [cdr], "2 CDRs and 1 callbacks"),
            ([cdr], [cdr, cdr], "1 CDRs and 2 callbacks"),
            ([cdr, cdr | {"cdrs": [{"to": "137"}]}], [cdr], "137 has a result"),
            ([cdr], [cdr, {"to": "137"}], "137 has a result"),
            ([other_end], [other_end], "should have byeType '3'"),
            ([other_id], [other_id], "was accepted as CV1"),
            ([cdr], [other_end], "differs from its CDR"),
        ]
        for cdrs, callbacks, problem in cases:
            with self.subTest(problem):
                found = list(mismatches([call], cdrs, callbacks))
                self.assertEqual([problem in text for text in found], [True] if problem else [])
