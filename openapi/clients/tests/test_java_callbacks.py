"""The Java example accepts the server's signed callbacks and rejects all others."""

import base64
import hmac
import json
import subprocess
import time
import urllib.error
import urllib.request

import demo
from checks import PATIENCE_S, until
from support import ENVIRONMENT, ROOT, ClientTest, yunling


def signed(timestamp, body):
    key = base64.b64decode(demo.WEBHOOK_SECRET.removeprefix("whsec_"))
    digest = hmac.digest(key, f"EV1.{timestamp}.".encode() + body, "sha256")
    return {
        "webhook-id": "EV1",
        "webhook-timestamp": str(timestamp),
        # As during a rotation, the matching signature is not the first.
        "webhook-signature": f"v1,AAAA v1,{base64.b64encode(digest).decode()}",
    }


def post(url, headers, body):
    try:
        request = urllib.request.Request(url, body, headers)
        with urllib.request.urlopen(request, timeout=PATIENCE_S) as response:
            return response.status
    except urllib.error.HTTPError as error:
        with error:
            return error.code


class JavaCallbacks(ClientTest):
    def test_only_signed_callbacks_are_accepted(self):
        output = self.folder / "output"
        command = ["java", ROOT / "examples/java/ReceiveCallbacks.java"]
        with output.open("w") as file:
            receiver = subprocess.Popen(command, env={**ENVIRONMENT, "PORT": "0"}, stdout=file)
        self.addCleanup(receiver.wait)
        self.addCleanup(receiver.kill)

        def line(index):
            lines = output.read_text("utf-8").split("\n")[:-1]
            return lines[index] if len(lines) > index else None

        url = f"http://127.0.0.1:{until(lambda: line(0), 'the receiver listens').split()[-1]}/"
        notice = {"appid": demo.APPLICATION, "to": "13800140010", "userdata": "订单 42"}
        contents = [{"type": "digits", "content": "1"}]
        sent = yunling.create_voice_notice({**notice, "contents": contents, "cdrUrl": url})
        result = json.loads(until(lambda: line(1), "the callback is accepted"))
        self.assertEqual((result["requestid"], result["userdata"]), (sent["requestid"], "订单 42"))

        now = int(time.time())
        cases = {
            "valid": (signed(now, b"{}"), 204),
            "unsigned": ({}, 401),
            "changed body": (signed(now, b"[]"), 401),
            "expired": (signed(now - 3600, b"{}"), 401),
            "malformed timestamp": (signed("soon", b"{}"), 401),
        }
        for name, (headers, status) in cases.items():
            with self.subTest(name):
                self.assertEqual(post(url, headers, b"{}"), status)
