"""Agents with PhoneKit in Chromium, connected through nginx. They answer every call."""

import json
from typing import Any

from cluster import SAMPLES
from daemons import Daemon, find, read_lines
from demo import APPLICATION
from rig import WEBPHONES, Rig


class WebPhones:
    def __init__(self, rig: Rig) -> None:
        def credentials(agent: str) -> str:
            path = f"/api/v1/applications/{APPLICATION}/browser-tokens"
            token = rig.request(path, {"agentNo": agent})["token"]
            fields = {"url": rig.cluster.url, "appSid": APPLICATION, "agentNo": agent}
            return json.dumps(fields | {"token": token})

        script = SAMPLES.parents[1] / "phonekit/test/cluster.mjs"
        log = rig.cluster.folder / "webphones.log"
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
