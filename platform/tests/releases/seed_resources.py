"""Creates every kind of resource and credential in the demo tenant."""

import base64
import hmac
import io
import math
import struct
import time
import wave
from typing import Any

from client import Client
from demo import ACCOUNT, APPLICATION, OWNER, PASSWORD, TOKEN

SUB_ACCOUNT = "b" * 32
SUB_ACCOUNT_TOKEN = "fedcba9876543210fedcba9876543210"
BLOCKED_NUMBER = "13800109900"
MEDIA = "tone.wav"

#: In dependency order.
DOCUMENTS = {
    "trunk-documents/spare": {
        "name": "spare",
        "uri": "sip:carrier.invalid:5060;transport=tcp",
        "enabled": False,
        "max_calls": 10,
        "max_cps": 5,
        "username": "spare",
        "password": "spare-password",
    },
    "routes/%2B86139": {"prefix": "+86139", "trunks": ["carrier-a"]},
    f"accounts/{'c' * 32}": {"sid": "c" * 32, "name": "Suspended", "status": "suspended"},
    f"sub-accounts/{SUB_ACCOUNT}": {
        "sid": SUB_ACCOUNT,
        "name": "分公司",
        "parent": ACCOUNT,
        "token": SUB_ACCOUNT_TOKEN,
        "limits": {"max_calls": 5},
    },
    f"applications/{'2' * 32}": {"sid": "2" * 32, "name": "second", "destinations": ["mobile"]},
    "caller-ids/01080001002": {"number": "01080001002", "trunks": ["carrier-a"], "position": 1},
    "caller-id-pools/north": {
        "name": "north",
        "numbers": ["01080001001", "01080001002"],
        "rotate": True,
    },
    "schedules/office": {
        "name": "office",
        "hours": [{"days": ["mon", "tue"], "from": "09:00", "to": "18:00"}],
        "special_days": [{"from": "2027-02-05", "to": "2027-02-11", "title": "春节"}],
    },
    "queues/support": {
        "name": "support",
        "strategy": "longest_idle",
        "skills": {"billing": 3},
        "schedule": "office",
        "max_wait_s": 600,
        "when_late": {"number": "13800100002"},
        "dispositions": ["已解决", "待跟进"],
    },
    "agents/1001": {
        "number": "1001",
        "password": "agent-password",
        "phone": "sip",
        "sip_password": "agent-sip-password",
        "queues": {"support": 1},
        "skills": {"billing": 7},
    },
    "flows/main": {
        "name": "main",
        "application": APPLICATION,
        "start": "hours",
        "steps": {
            "hours": {"hours": {"schedule": "office", "open": "menu", "closed": "bye"}},
            "menu": {
                "menu": {
                    "say": [{"type": "voice", "content": MEDIA}],
                    "keys": {"0": "agent"},
                    "otherwise": "support",
                }
            },
            "agent": {"transfer": {"to": {"agent": "1001"}, "otherwise": "support"}},
            "support": {"queue": {"queue": "support"}},
            "bye": {"hang_up": {}},
        },
    },
    "inbound-numbers/01080002000": {
        "number": "01080002000",
        "application": APPLICATION,
        "to": {"flow": "main"},
    },
}


def create_resources(operator: Client) -> None:
    operator.put(f"applications/{APPLICATION}/media/{MEDIA}", _tone())
    for path, document in DOCUMENTS.items():
        operator.put(path, document)
    operator.post("do-not-call", {"number": BLOCKED_NUMBER, "note": "客户要求"})
    operator.post("do-not-call/upload", "number,note\n13800109800,imported\n")


def create_credentials(operator: Client) -> dict[str, Any]:
    owner = operator.sign_in(OWNER, PASSWORD)
    key = {"scopes": ["calls:read"], "allowedAddresses": ["127.0.0.0/8"]}
    active = owner.post("api-keys", {**key, "label": "active"})
    revoked = owner.post("api-keys", {**key, "label": "revoked"})
    owner.request("DELETE", f"api-keys/{revoked['id']}")

    email, password = "analyst@example.com", "analyst-password"
    link = owner.post("invitations", {"email": email, "role": "analyst"})["url"]
    acceptance = {"token": link.partition("#token=")[2], "password": password}
    Client(operator.address).post("invitations/accept", acceptance)
    analyst = operator.sign_in(email, password)
    secret = analyst.post("me/second-factor", {"password": password})["secret"]
    analyst.post("me/second-factor/confirm", {"code": totp(secret)})
    return {
        "tokens": {ACCOUNT: TOKEN, SUB_ACCOUNT: SUB_ACCOUNT_TOKEN},
        "passwords": {OWNER: PASSWORD, "operator@example.com": PASSWORD},
        "second_factor": {"email": email, "password": password, "secret": secret},
        "read_only_key": active["key"],
        "revoked_key": revoked["key"],
    }


def totp(secret: str) -> str:
    """Returns the current RFC 6238 code."""
    digest = hmac.digest(base64.b32decode(secret), (int(time.time()) // 30).to_bytes(8), "sha1")
    offset = digest[-1] & 0x0F
    return f"{(int.from_bytes(digest[offset : offset + 4]) & 0x7FFFFFFF) % 1_000_000:06}"


def _tone() -> bytes:
    """Returns half a second of 500 Hz as a WAV file."""
    samples = [round(8000 * math.sin(math.tau * index / 16)) for index in range(4000)]
    buffer = io.BytesIO()
    with wave.open(buffer, "wb") as file:
        file.setparams((1, 2, 8000, 0, "NONE", ""))
        file.writeframes(struct.pack(f"<{len(samples)}h", *samples))
    return buffer.getvalue()
