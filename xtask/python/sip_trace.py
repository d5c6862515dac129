"""Reads SIP messages from a phone's own log."""

import re
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Message:
    is_sent: bool
    text: str

    def header(self, name: str) -> str:
        found = re.search(rf"(?im)^{name}: *(.*?)\r?$", self.text)
        return found[1] if found else ""

    def user(self, header: str) -> str:
        found = re.search(r"(?:sip|tel):([^@;>]*)", self.header(header))
        return found[1] if found else ""

    def tag(self, header: str) -> str:
        return self.header(header).partition(";tag=")[2].partition(";")[0]

    @property
    def call_id(self) -> str:
        return self.header("Call-ID")

    @property
    def method(self) -> str:
        """For a response, the method of its request."""
        return self.header("CSeq").split()[1]

    @property
    def status(self) -> int:
        """0 for a request."""
        return int(self.text.split()[1]) if self.text.startswith("SIP/2.0") else 0

    @property
    def body(self) -> str:
        return self.text.partition("\r\n\r\n")[2]

    @property
    def starts_call(self) -> bool:
        return self.text.startswith("INVITE ") and not self.tag("To")

    def __str__(self) -> str:
        start = self.text.splitlines()[0]
        details = [self.header(name) for name in ("CSeq", "Refer-To", "P-Asserted-Identity")]
        details += [self.header("Reason"), self.header("From") if self.starts_call else ""]
        details += re.findall(r"(?m)^(a=sendonly|a=recvonly|a=inactive|SIP/2.0 \d+)", self.body)
        arrow = "->" if self.is_sent else "<-"
        return f"{self.call_id[-8:]} {arrow} {' | '.join(filter(None, [start, *details]))}"


class Trace:
    """`entry` matches one logged message, with the groups `sent` and `text`."""

    def __init__(self, log: Path, entry: str) -> None:
        self._log, self._entry = log, re.compile(entry.encode(), re.S)
        self._offset = 0
        self._messages: list[Message] = []

    def messages(self) -> list[Message]:
        with self._log.open("rb") as file:
            start = file.seek(self._offset)
            for found in self._entry.finditer(file.read()):
                self._messages.append(Message(bool(found["sent"]), found["text"].decode()))
                self._offset = start + found.end()
            return list(self._messages)
