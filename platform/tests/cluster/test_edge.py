"""nginx and Kamailio with the configurations of deploy/cluster."""

import os
import signal
import socket
import unittest
from contextlib import ExitStack

from checks import PATIENCE_S, until
from cluster import CARRIERS, EDGE, NODES
from rig import CONVERSATIONS, WAITING_LINE, Rig
from sip import sip_request


class Edge(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.rig = Rig(cls.enterClassContext(ExitStack()))
        cls.cluster, cls.carriers = cls.rig.cluster, cls.rig.carriers

    def sip_status(self, host: int, method: str, uri: str, *headers: str) -> int:
        ip = self.cluster.ip
        return int(sip_request(ip(host), ip(EDGE), method, uri, headers).split()[1])

    def test_one_client_reaches_every_node(self) -> None:
        def node() -> str:
            with self.rig.open("/healthz") as response:
                self.assertEqual(response.status, 200)
                return response.headers["X-Node"]

        expected = [f"{self.cluster.ip(host)}:8080" for host in NODES]
        self.assertEqual(sorted(node() for _ in NODES), expected)

    def test_metrics_and_internal_paths_reach_no_node(self) -> None:
        for path in ["/metrics", "/metrics/", "//metrics", "/internal/a", "/%69nternal/a"]:
            with self.subTest(path), self.rig.open(path) as response:
                self.assertEqual((response.status, response.headers["X-Node"]), (404, None))

    def test_websockets_are_upgraded(self) -> None:
        headers = {
            "Connection": "Upgrade",
            "Upgrade": "websocket",
            "Origin": self.cluster.url,
            "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==",
            "Sec-WebSocket-Version": "13",
        }
        with self.rig.open("/cti", headers=headers) as response:
            self.assertEqual(response.status, 101)

    def test_an_event_stream_is_not_buffered(self) -> None:
        sid = self.rig.click("13810000100", "13810000200")["conversationSid"]
        with self.rig.open(f"{CONVERSATIONS}/{sid}/events") as stream:
            self.assertEqual(stream.headers.get_content_type(), "text/event-stream")
            self.assertTrue(any(line.startswith(b"data:") for line in stream))
            self.assertNotIn("ended", self.carriers.wait_for("13810000200", "acked").events)
        self.carriers.order("13810000100", "hang_up")
        self.carriers.wait_for("13810000200", "bye_received")

    def test_an_outbound_call_stays_on_the_edge_after_the_answer(self) -> None:
        self.rig.notify("13810000300", times=3, digits="1234567890")
        call = self.carriers.wait_for("13810000300", "acked")
        self.assertEqual(call.events["invite"]["source"], f"{self.cluster.ip(EDGE)}:5060")
        self.assertEqual(
            call.events["invite"]["uri"], f"sip:13810000300@{self.cluster.ip(107)}:5060"
        )
        self.assert_dialog_is_routed("13810000300")

    def test_an_inbound_call_stays_on_the_edge_after_the_answer(self) -> None:
        self.carriers.dial("13810000400", WAITING_LINE)
        self.carriers.wait_for("13810000400", "answered")
        self.assert_dialog_is_routed("13810000400")

    def assert_dialog_is_routed(self, number: str) -> None:
        """Sends a re-INVITE and a BYE, and checks that Kamailio handled them."""

        def handled() -> list[str]:
            return [self.cluster.kamcmd("stats.get_statistics", f"rcv_requests_{name}")
                    for name in ("invite", "bye")]  # fmt: skip

        before = handled()
        self.carriers.order(number, "hold")
        self.carriers.wait_for(number, "change_answered")
        self.carriers.order(number, "hang_up")
        events = self.carriers.wait_for(number, "bye_answered").events
        self.assertEqual(
            [events[kind]["code"] for kind in ("change_answered", "bye_answered")], [200] * 2
        )
        for old, new in zip(before, handled(), strict=True):
            self.assertNotEqual(old, new)

    def test_a_refusal_is_acknowledged_and_a_ringing_call_can_be_cancelled(self) -> None:
        self.rig.notify("13810000510")
        self.assertEqual(
            self.carriers.wait_for("13810000510", "acked").events["acked"]["code"], 486
        )
        sid = self.rig.click("13810000611", "13810000700")["conversationSid"]
        self.carriers.wait_for("13810000611", "ringing")
        self.rig.request(f"{CONVERSATIONS}/{sid}", {"action": "cancelCall"})
        self.assertEqual(
            self.carriers.wait_for("13810000611", "acked").events["acked"]["code"], 487
        )

    def test_a_failing_or_silent_carrier_makes_the_node_try_its_next_trunk(self) -> None:
        for number in ("13810000814", "13810000919"):
            self.rig.notify(number)
        for number in ("13810000814", "13810000919"):
            until(lambda n=number: len(self.carriers.calls(n)) > 1, f"a second call to {number}")
            self.assertEqual([call.carrier for call in self.carriers.calls(number)], [*CARRIERS])

    def test_an_inbound_call_is_recorded_on_the_trunk_of_its_carrier(self) -> None:
        for number, carrier in zip(("13810001000", "13810001100"), CARRIERS, strict=True):
            self.carriers.dial(number, WAITING_LINE, carrier)
            self.carriers.wait_for(number, "answered")
            self.carriers.order(number, "hang_up", carrier)
            path = f"/api/v1/cdrs?from={number}&trunk={carrier}"
            until(lambda path=path: self.rig.request(path)["cdrs"], f"a record on {carrier}")

    def test_only_carriers_are_served_and_they_reach_only_nodes(self) -> None:
        edge, stranger, carrier = self.cluster.ip(EDGE), 200, CARRIERS["carrier-a"]
        self.assertEqual(self.sip_status(stranger, "INVITE", f"sip:{WAITING_LINE}@{edge}"), 403)
        self.assertEqual(self.sip_status(carrier, "OPTIONS", f"sip:{edge}"), 200)
        self.assertEqual(self.sip_status(carrier, "REGISTER", f"sip:{edge}"), 405)
        other = f"sip:13810001200@{self.cluster.ip(CARRIERS['carrier-b'])}:5060"
        dialog = [f"To: <{other}>;tag=1", f"Route: <sip:{edge};lr>"]
        self.assertEqual(self.sip_status(carrier, "INVITE", other, *dialog), 403)

    def test_probes_remove_a_silent_node_and_restore_it(self) -> None:
        pid = self.cluster.nodes[NODES[-1]].process.pid
        os.kill(pid, signal.SIGSTOP)
        try:
            self.cluster.wait_for_nodes(NODES[:-1])
        finally:
            os.kill(pid, signal.SIGCONT)
        self.cluster.wait_for_nodes(NODES)

    def test_a_call_moves_to_the_next_node_after_503_or_silence(self) -> None:
        # Two more nodes, which are not probed. The round robin reaches both within five calls.
        refusing, silent = (self.enterContext(socket.socket(type=socket.SOCK_DGRAM)) for _ in "ab")
        file = self.cluster.folder / "dispatcher.list"
        original = listed = file.read_text()
        for host, node in [(31, refusing), (32, silent)]:
            node.bind((self.cluster.ip(host), 5060))
            node.settimeout(PATIENCE_S)
            listed += f"1 sip:{self.cluster.ip(host)}:5060\n"
        self.cluster.load_dispatcher_list(listed)
        self.addCleanup(self.cluster.load_dispatcher_list, original)
        numbers = [f"1381003{index}000" for index in range(5)]
        for number in numbers:
            self.carriers.dial(number, WAITING_LINE)

        invite, edge = refusing.recvfrom(65536)
        names = (b"Via:", b"From:", b"To:", b"Call-ID:", b"CSeq:")
        copied = [line for line in invite.split(b"\r\n") if line.startswith(names)]
        lines = [b"SIP/2.0 503 Service Unavailable", *copied, b"Content-Length: 0", b"", b""]
        refusing.sendto(b"\r\n".join(lines), edge)
        self.assertTrue(silent.recv(65536).startswith(b"INVITE "))
        for number in numbers:
            self.assertIn(self.carriers.wait_for(number, "answered").node, NODES)
            self.carriers.order(number, "hang_up")
