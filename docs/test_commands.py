"""Runs the commands that READMEs and guides tell a reader to paste, as he would: all of a document in
one shell, in their order."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import checks

ROOT = pathlib.Path(__file__).parent.parent
#: The Chinese guides have the same commands, says a test of platform/src/api/guides.
DOCUMENTS = [ROOT / "README.md", ROOT / "README.zh-CN.md", *(path for path in (ROOT / "docs/guides").glob("*.md") if path.name != "text-to-speech.md")]
#: The address that documents print, and that of the reader's own receiver.
PRINTED_URL = "http://127.0.0.1:8080"
RECEIVER = "http://127.0.0.1:9000"

#: Stands before the real curl on the PATH, and keeps what each call came to.
CURL = """#!/bin/sh
answer=$(mktemp "$ANSWERS/$(date +%s%N).XXXXXX")
"$CURL" --silent --show-error --fail-with-body "$@" >"$answer"
status=$?
cat "$answer"
printf '\\n%s' "$status" >>"$answer"
exit $status
"""


def blocks(text, kind):
    return re.findall(rf"^```{kind}\n(.*?)^```", text, re.M | re.S)


def commands(text):
    """The blocks that are for a shell: those of a guide, and of others those that call the API."""
    return blocks(text, "sh") + [block for block in blocks(text, "") if re.search(r"^curl ", block, re.M)]


def verdict(answer):
    """What is wrong with a call, if anything: curl's status, or a failure in the answer."""
    body, _, status = answer.rpartition("\n")
    if status != "0":
        return f"curl ended with {status}: {body}"
    try:
        told = json.loads(body)
    except ValueError:
        return None  # a file
    code = told.get("statusCode", "0") if isinstance(told, dict) else "0"
    return None if code.strip("0") == "" else body


class Commands(unittest.TestCase):
    def test_every_command_works(self):
        for document in DOCUMENTS:
            text = document.read_text("utf-8")
            with self.subTest(document.relative_to(ROOT)), tempfile.TemporaryDirectory() as folder:
                found = commands(text)
                self.assertTrue(found, "it has no command")
                with Receiver(folder, blocks(text, "python")) as receiver:
                    answers = self.run_blocks(found, pathlib.Path(folder), receiver)
                calls = sum(len(re.findall(r"\bcurl ", block)) for block in found)
                self.assertEqual(len(answers), calls)
                self.assertEqual([told for told in map(verdict, answers) if told], [])

    def run_blocks(self, found, folder, receiver):
        answers, programs = folder / "answers", folder / "programs"
        answers.mkdir()
        programs.mkdir()
        (programs / "curl").write_text(CURL)
        (programs / "curl").chmod(0o755)
        environment = {
            **os.environ,
            "ANSWERS": str(answers),
            "CURL": shutil.which("curl"),
            "PATH": f"{programs}:{os.environ['PATH']}",
        }
        # The reader looks at his receiver before he goes on.
        found = [block + receiver.awaited if RECEIVER in block else block for block in found]
        script = "\n".join(found).replace(PRINTED_URL, os.environ["YUNLING_URL"])
        ran = subprocess.run(
            ["bash", "-euo", "pipefail", "-c", script.replace(RECEIVER, receiver.url)],
            cwd=folder,
            env=environment,
            capture_output=True,
            text=True,
            timeout=checks.PATIENCE_S * 5,
        )
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)
        return [file.read_text("utf-8") for file in sorted(answers.iterdir())]

    def test_programs_are_those_of_the_examples(self):
        """There they are tested; a guide shows them word for word."""
        examples = [file.read_text("utf-8") for file in (ROOT / "examples/python").glob("*.py")]
        for document in (ROOT / "docs").glob("**/guides/*.md"):
            for program in blocks(document.read_text("utf-8"), "python"):
                with self.subTest(document.relative_to(ROOT)):
                    self.assertIn(program, examples)


class Receiver:
    """The program that a guide has its reader start, if it has one."""

    awaited = "until grep -q order-42 received; do sleep 0.1; done\n"
    url = RECEIVER

    def __init__(self, folder, programs):
        self.received = pathlib.Path(folder, "received")
        self.process = None
        for program in (program for program in programs if "serve_forever" in program):
            with open(self.received, "w", encoding="utf-8") as output:
                command = [sys.executable, "-c", program]
                environment = {**os.environ, "PORT": "0"}
                self.process = subprocess.Popen(command, stdout=output, env=environment)

    def __enter__(self):
        if self.process:
            line = checks.until(lambda: self.received.read_text("utf-8"), "the receiver listens")
            self.url = f"http://127.0.0.1:{line.split()[-1]}"
        return self

    def __exit__(self, *_):
        if self.process:
            self.process.kill()
            self.process.wait()
