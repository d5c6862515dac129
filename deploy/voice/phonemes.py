"""Converts Chinese, English and mixed text to Kokoro's phonemes."""

import logging
import re
import string
import threading
import unicodedata
from types import SimpleNamespace

import jieba
from misaki.espeak import EspeakFallback
from misaki.zh import ZHG2P
from text import has_chinese

LATIN_WORDS = re.compile(r"([A-Za-z]+(?:['’][A-Za-z]+)*)")
#: Letters as Mandarin speakers say them. The Chinese voices say English K, P and T as G, B and D.
LETTER_NAMES = (
    "ei→ pi↘ ɕi→ ti↘ ˈiː ˈɛ↘fu ʤˈiː ei↘ʧ ai↘ ʤei↘ kʰei↘ ˈɛl ˈɛm ən→ ou→ pʰi↘ kʰju→ ˈɑɹ ˈɛs tʰˈiː "
    "jou→ vi→ dˈʌbəlju ˈɛks wˈI zˈɛd"
)
MANDARIN_LETTERS = dict(zip(string.ascii_uppercase, LETTER_NAMES.split(), strict=True))


class Phonemizer:
    def __init__(self) -> None:
        jieba.setLogLevel(logging.WARNING)
        self._chinese = ZHG2P()
        self._english = EspeakFallback(british=False)
        # eSpeak NG has global state.
        self._lock = threading.Lock()

    def convert(self, text: str, voice: str) -> str:
        # Full-width letters and digits become ASCII.
        text = " ".join(unicodedata.normalize("NFKC", text).split())
        with self._lock:
            if not has_chinese(text):
                return self._english_words(text)
            parts = [
                self._word(part, voice) if index % 2 else self._chinese(part)[0]
                for index, part in enumerate(LATIN_WORDS.split(text))
            ]
        return re.sub(r" +(?=[,.!?;:])", "", " ".join(filter(None, parts)))

    def _word(self, word: str, voice: str) -> str:
        if not voice.startswith("z"):
            return self._english_words(word)
        if word.isalpha() and (word.isupper() or len(word) == 1):
            return " ".join(MANDARIN_LETTERS[letter] for letter in word.upper())
        return re.sub(r"(?<!s)([kpt])(?=[ˈˌ])", r"\1ʰ", self._english_words(word))

    def _english_words(self, text: str) -> str:
        return self._english(SimpleNamespace(text=text))[0] or ""
