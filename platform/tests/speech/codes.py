"""Draws verification codes, and reads them back from transcripts."""

import random
import re
import string
import unicodedata

#: Tells the recogniser what the callee knows. It contains no code.
PROMPTS = {
    "zh": "验证码由数字和英文字母组成。",
    "en": "The code is spelled out, one digit or letter at a time.",
}
ENGLISH_DIGITS = ("ZERO", "ONE", "TWO", "THREE", "FOUR", "FIVE", "SIX", "SEVEN", "EIGHT", "NINE")
CHINESE_DIGITS = str.maketrans("〇零一二三四五六七八九", "00123456789")


def draw(seed: int, count: int) -> list[str]:
    """Codes of 4 to 8 characters. Every second code has at least one letter."""
    pick = random.Random(seed)
    codes: list[str] = []
    while len(codes) < count:
        has_letters = len(codes) % 2 == 1
        alphabet = string.digits + (string.ascii_uppercase if has_letters else "")
        code = "".join(pick.choices(alphabet, k=pick.randint(4, 8)))
        if code.isdigit() != has_letters:
            codes.append(code)
    return codes


def code_in(transcript: str) -> str:
    """The digits and Latin letters, without the introduction and the word "letter"."""
    text = unicodedata.normalize("NFKC", transcript).upper().translate(CHINESE_DIGITS)
    text = re.sub(r"^.*?\bCODE IS\b|LETTER", "", text)
    for digit, word in enumerate(ENGLISH_DIGITS):
        text = re.sub(rf"\b{word}\b", str(digit), text)
    return re.sub(r"[^0-9A-Z]", "", text)
