"""Agents with PhoneKit in Chromium, connected through nginx. They answer every call."""

import json
from typing import Any

from checks import until
from cluster import SAMPLES
from daemons import Daemon, find, read_lines
from demo import APPLICATION
from hearing import FRAME, Party, Sound
from rig import WEBPHONES, Rig

VOICES = dict(zip(WEBPHONES, (Sound.AGENT_1002, Sound.AGENT_1003), strict=True))


class WebPhones:
    def __init__(self, rig: Rig) -> None:
        def credentials(agent: str) -> str:
            path = f"/api/v1/applications/{APPLICATION}/browser-tokens"
            token = rig.request(path, {"agentNo": agent})["token"]
            fields = {"url": rig.cluster.url, "appSid": APPLICATION, "agentNo": agent}
            return json.dumps(fields | {"token": token, "hz": VOICES[agent]})

        script = SAMPLES.parents[1] / "phonekit/test/cluster.mjs"
        self.folder = rig.cluster.folder
        log = self.folder / "webphones.log"
        self._daemon = Daemon(log, find("node"), script, *map(credentials, WEBPHONES))
        rig.cluster.stack.callback(self._daemon.stop)
        self._daemon.wait_until(lambda: self.events(WEBPHONES[-1], "signed_in"))

    def events(self, agent: str, kind: str, since_s: float = 0) -> list[Any]:
        return [
            event
            for event in read_lines(self._daemon.log)
            if (event["agent"], event["kind"]) == (agent, kind) and event["at_ms"] >= since_s * 1000
        ]

    def node(self, agent: str, socket: str) -> int:
        """The node to which nginx sent the page's latest `cti` or `sip` socket."""
        address = self.events(agent, f"{socket}_socket")[-1]["address"]
        return int(address.split(":")[0].split(".")[3])


class WebPhone(Party):
    """One of the pages."""

    def __init__(self, pages: WebPhones, agent: str) -> None:
        self.name, self.voice, self._pages = agent, VOICES[agent], pages

    def frames(self) -> list[bytes]:
        pcm = (self._pages.folder / f"{self.name}.pcm").read_bytes()
        return [pcm[end - FRAME.size : end] for end in range(FRAME.size, len(pcm) + 1, FRAME.size)]

    def invoke(self, function: str) -> None:
        """Calls a PhoneKit function, which must succeed."""
        count = len(self._pages.events(self.name, "reply"))
        draft = self._pages.folder / f"{self.name}.draft"
        draft.write_text(function)
        draft.rename(draft.with_suffix(".command"))
        [reply] = until(lambda: self._pages.events(self.name, "reply")[count:], function)
        assert reply["statusCode"] == "00000", f"{function}: {reply}"

    def hang_up(self) -> None:
        self.invoke("hangup")
