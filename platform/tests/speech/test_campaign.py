"""A campaign speaks each row with a real voice, and Whisper transcribes what each callee heard."""

import os
import re
import sys
import unittest
from contextlib import ExitStack
from pathlib import Path

from demo import APPLICATION
from huggingface_hub import hf_hub_download
from recogniser import Recogniser
from recorded_node import RecordedNode, callee

PIPER_VOICE = "en/en_US/ljspeech/medium/en_US-ljspeech-medium.onnx"
LOCAL_VOICE_URL = os.environ.get("YUNLING_VOICE_URL")


class Campaign(unittest.TestCase):
    def test_each_callee_hears_their_own_name_and_amount(self) -> None:
        hf_hub_download("rhasspy/piper-voices", f"{PIPER_VOICE}.json")
        model = hf_hub_download("rhasspy/piper-voices", PIPER_VOICE)
        # Without noise, Piper gives the same audio in every run.
        options = ["-m", model, "-f", "-", "--noise-scale", "0", "--noise-w-scale", "0"]
        speech = {"command": [sys.executable, "-m", "piper", *options], "timeout_s": 60}
        rows = [("Michael Johnson", "128"), ("Elizabeth Miller", "64"), ("Robert Wilson", "975")]
        text = "This message is for {name}. Your balance is {amount} dollars."

        recordings = self.call(speech, "en", text, rows)

        recogniser = Recogniser("openai/whisper-tiny")
        for (name, amount), recording in zip(rows, recordings, strict=True):
            heard = recogniser.transcribe(recording, "en")
            with self.subTest(name, heard=heard):
                names = [row[0] for row in rows if row[0].lower() in heard.lower()]
                self.assertEqual(names, [name])
                self.assertEqual(re.findall(r"\d+", heard), [amount])

    @unittest.skipUnless(LOCAL_VOICE_URL, "set YUNLING_VOICE_URL to the URL of deploy/voice")
    def test_the_local_voice_speaks_chinese_rows(self) -> None:
        speech = {"url": LOCAL_VOICE_URL, "model": "kokoro", "timeout_s": 180}
        rows = [("陈国强", "128"), ("李建国", "64"), ("张大海", "975")]

        recordings = self.call(speech, "zh", "{name}先生您好，您本月的账单是{amount}元。", rows)

        recogniser = Recogniser("openai/whisper-small")
        for (name, amount), recording in zip(rows, recordings, strict=True):
            heard = recogniser.transcribe(recording, "zh", "以下是简体中文的电话通知。")
            with self.subTest(name, heard=heard):
                self.assertEqual([row[0] for row in rows if row[0] in heard], [name])
                self.assertEqual(re.findall(r"\d+", heard), [amount])

    def call(self, speech: dict, lang: str, text: str, rows: list[tuple[str, str]]) -> list[Path]:
        """Runs a campaign, and returns the recording of each row."""
        binary = Path(os.environ["YUNLING_BIN"])
        node = RecordedNode(binary, speech, self.enterContext(ExitStack()))
        contents = [{"type": "text", "content": text}]
        campaign = node.api.create_campaign(
            {"name": "bills", "appid": APPLICATION, "lang": lang, "times": 1, "contents": contents}
        )["progress"]["campaignId"]
        lines = [f"{callee(index)},{name},{amount}\n" for index, (name, amount) in enumerate(rows)]
        node.api.upload_campaign_numbers(campaign, f"number,name,amount\n{''.join(lines)}".encode())
        node.api.start_campaign(campaign)
        return [node.heard_by(callee(index)) for index in range(len(rows))]
