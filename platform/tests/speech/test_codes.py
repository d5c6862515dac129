"""The sampling and scoring of `cargo xtask bench codes`."""

import unittest

from codes import code_in, draw


class Codes(unittest.TestCase):
    def test_a_seed_gives_the_same_valid_codes_and_half_have_letters(self) -> None:
        codes = draw(1, 50)
        self.assertEqual(codes, draw(1, 50))
        self.assertNotEqual(codes, draw(2, 50))
        self.assertEqual([code.isdigit() for code in codes], [True, False] * 25)
        for code in codes:
            self.assertRegex(code, r"^[0-9A-Z]{4,8}$")

    def test_notation_is_normalised_but_mishearing_is_not_corrected(self) -> None:
        for transcript, code in [
            ("Your verification code is 4-9, k. Seven letter O!", "49K7O"),
            ("您的验证码是字母 s、七,零，字母Ｑ。", "S70Q"),
            ("Your verification code is oh, for, tea, 0", "OHFORTEA0"),
            ("您的验证码是字,吧,1,2", "12"),
            ("The code is 12. The code is 34", "12THECODEIS34"),
        ]:
            self.assertEqual(code_in(transcript), code, transcript)
