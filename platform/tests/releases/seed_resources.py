"""Creates every kind of resource and credential in the demo tenant."""

import base64
import hmac
import io
import math
import struct
import time
import wave
from typing import Any

import identity_provider
from client import Client
from demo import ACCOUNT, APPLICATION, OWNER, PASSWORD, TOKEN

SUB_ACCOUNT = "b" * 32
SUB_ACCOUNT_TOKEN = "fedcba9876543210fedcba9876543210"
BLOCKED_NUMBER = "13800109900"
MEDIA = "tone.wav"
SAY = [{"type": "voice", "content": MEDIA}]
ORDERS_LINE, CALL_BACK_LINE, VOICEMAIL_LINE = "01080002001", "01080002002", "01080002003"
SIP_AGENT, SIP_PASSWORD, AGENT_PASSWORD = "2000", "agent-sip-password", "agent-password"
#: The agents who take calls, and their numbers on the simulated carrier.
PHONES = {"2001": "13900200100", "2002": "13900200200", "2003": "13900200300"}

#: In dependency order.
DOCUMENTS: dict[str, dict[str, object]] = {
    "trunk-documents/spare": {
        "name": "spare",
        "uri": "sip:carrier.invalid:5060;transport=tcp",
        "enabled": False,
        "max_calls": 10,
        "max_cps": 5,
        "username": "spare",
        "password": "spare-password",
        "domain": "ims.invalid",
        "from_user": "spare",
        "user_phone": True,
        "caller_format": "e164",
        "accept_from": ["192.0.2.0/24"],
        "media_from": ["198.51.100.0/24"],
        "relatch": True,
        "srtp": "optional",
    },
    "routes/%2B86139": {"prefix": "+86139", "trunks": ["carrier-a"]},
    f"accounts/{'c' * 32}": {"sid": "c" * 32, "name": "Suspended", "status": "suspended"},
    f"sub-accounts/{SUB_ACCOUNT}": {
        "sid": SUB_ACCOUNT,
        "name": "分公司",
        "parent": ACCOUNT,
        "token": SUB_ACCOUNT_TOKEN,
        "limits": {"max_calls": 5, "speech_chars_per_min": 1000},
    },
    f"applications/{'2' * 32}": {
        "sid": "2" * 32,
        "name": "second",
        "destinations": ["mobile"],
        "inbound_url": "https://crm.invalid/route",
        "record_agent_calls": False,
    },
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
        "national_calendar": True,
    },
    "message-templates/bill": {"name": "bill", "title": "账单提醒", "text": "{name}的账单已出"},
    "pronunciations/SQL": {"text": "SQL", "say_as": "sequel"},
    "queues/accounts": {
        "name": "accounts",
        "strategy": "longest_idle",
        "skills": {"billing": 3},
        "schedule": "office",
        "max_wait_s": 600,
        "when_late": {"number": "13800100002"},
        "dispositions": ["已解决", "待跟进"],
    },
    "queues/orders": {"name": "orders", "wrap_up_s": 1, "dispositions": ["已解决"]},
    "queues/billing": {
        "name": "billing",
        "application": APPLICATION,
        "call_back": {"after_s": 0, "say": SAY, "key": "1"},
    },
    **{
        f"agents/{agent}": {
            "number": agent,
            "password": AGENT_PASSWORD,
            "phone": "pstn",
            "pstn_number": PHONES[agent],
            "queues": dict.fromkeys(queues, 1),
        }
        for agent, queues in zip(PHONES, (["orders", "billing"], ["billing"], []), strict=True)
    },
    f"agents/{SIP_AGENT}": {
        "number": SIP_AGENT,
        "password": AGENT_PASSWORD,
        "caller_id_pool": "north",
        "phone": "sip",
        "sip_password": SIP_PASSWORD,
        "queues": {"accounts": 1},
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
                    "say": [{"type": "text", "content": "{caller}您好", "fallback": MEDIA}],
                    "keys": {"0": "agent", "1": "robot"},
                    "otherwise": "support",
                }
            },
            "agent": {"transfer": {"to": {"agent": SIP_AGENT}, "otherwise": "support"}},
            "robot": {
                "stream": {"url": "wss://robot.invalid/", "next": ["bye"], "otherwise": "support"}
            },
            "support": {"queue": {"queue": "accounts"}},
            "bye": {"hang_up": {}},
        },
    },
    "inbound-numbers/01080002000": {
        "number": "01080002000",
        "application": APPLICATION,
        "to": {"flow": "main"},
        "caller_id_pool": "north",
        "mask_numbers": True,
    },
    "flows/survey": {
        "name": "survey",
        "application": APPLICATION,
        "start": "bye",
        "steps": {"bye": {"hang_up": {"say": SAY}}},
    },
    "flows/mailbox": {
        "name": "mailbox",
        "application": APPLICATION,
        "start": "message",
        "steps": {"message": {"voicemail": {"say": SAY, "max_s": 5}}},
    },
    **{
        f"inbound-numbers/{number}": {"number": number, "application": APPLICATION, "to": to}
        for number, to in {
            ORDERS_LINE: {"queue": "orders"},
            CALL_BACK_LINE: {"queue": "billing"},
            VOICEMAIL_LINE: {"flow": "mailbox"},
        }.items()
    },
}


def create_resources(operator: Client) -> None:
    operator.put(f"applications/{APPLICATION}/media/{MEDIA}", tone())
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

    identity = {"email": OWNER, "subject": "subject-1"}
    if error := identity_provider.sign_in(operator.address, **identity):
        raise RuntimeError(f"single sign-on failed: {error}")
    return {
        "identity": identity,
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


def tone() -> bytes:
    """Returns half a second of 500 Hz as a WAV file."""
    samples = [round(8000 * math.sin(math.tau * index / 16)) for index in range(4000)]
    buffer = io.BytesIO()
    with wave.open(buffer, "wb") as file:
        file.setparams((1, 2, 8000, 0, "NONE", ""))
        file.writeframes(struct.pack(f"<{len(samples)}h", *samples))
    return buffer.getvalue()
