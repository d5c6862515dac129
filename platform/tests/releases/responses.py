"""Records what the API returns for all stored data, and compares later responses with it."""

import csv
import hashlib
import io
import json
import re
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta, timezone
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

from client import Client
from demo import ACCOUNT, APPLICATION, TOKEN

#: GET operations whose response depends on the running process, the caller or the current time.
TRANSIENT = re.compile(
    r"/(events|plan|system|me|policy|overview|prompt-packs|sign-in-options|live-conversations)$"
    r"|/api/v1/(jobs|oidc|trunks|sessions|invitations|agent-states|wallboard)\b"
)
ACCOUNT_ZONE = timezone(timedelta(hours=8))
#: Logs that grow while the test reads.
LOGS = ("/api/v1/audit", "/api/v1/system/audit", "/api/v1/requests")
#: Timeline texts are written for people at each request. This maps a release's wording to today's.
REWORDED = json.loads(Path(__file__).with_name("reworded.json").read_text("utf-8"))
DISPLAY_TEXT = re.compile(r"/timeline\..*\.(title|reason)\.(en|zh)$")
#: The list and field that supply each path parameter. Other parameters are resource keys.
PARAMETERS = {
    "batchId": ("batches", "requestId"),
    "callId": ("calls", "callId"),
    "callid": ("calls", "callId"),
    "campaignId": ("campaigns", "campaignId"),
    "cdrId": ("cdrs", "conversationSid"),
    "conversationId": ("calls", "conversationId"),
    "conversationSid": ("recordings", "conversationId"),
    "deliveryId": ("callback-deliveries", "id"),
    "exportId": ("cdr-exports", "id"),
    "mediaName": (f"applications/{APPLICATION}/media", "name"),
    "recordingId": ("recordings", "recordingId"),
    "requestid": ("cdrs?callType=notice", "requestId"),
}


def record(operator: Client, openapi: Any) -> dict[str, Any]:
    """Calls every GET operation for every stored object. Fails if a collection is empty."""
    responses = {}
    for template, methods in openapi["paths"].items():
        if "get" in methods and not TRANSIENT.search(template):
            for path in _expand(operator, template):
                responses[path] = _without_open_period(read(operator, path))
    return responses


def read(operator: Client, path: str) -> Any:
    """Returns a response as JSON: CSV becomes rows, and any other file becomes its digest."""
    client = operator.basic(TOKEN) if path.startswith("/Accounts/") else operator
    response = client.get(path)
    if not isinstance(response, bytes):
        return response
    if urlsplit(path).path.endswith(".csv"):
        return list(csv.DictReader(io.StringIO(response.decode("utf-8-sig"))))
    return {"bytes": len(response), "sha256": hashlib.sha256(response).hexdigest()}


def changes(operator: Client, recorded: dict[str, Any]) -> Iterator[str]:
    """Repeats each recorded request and describes every value that is missing or different."""
    for path, old in recorded.items():
        if path in LOGS:
            entries = _all_items(operator, path)
            for entry in items(old):
                if all(any(differences(entry, candidate)) for candidate in entries):
                    yield f"{path}: missing {entry}"
        else:
            yield from differences(old, read(operator, path), path)


def differences(old: Any, new: Any, path: str = "") -> Iterator[str]:
    """Compares two JSON values. Only added object fields and listed rewordings are allowed."""
    if isinstance(old, str) and DISPLAY_TEXT.search(path):
        old = REWORDED.get(old, old)
        if isinstance(old, list):  # The text was split into more precise ones.
            old = new if new in old else old[0]
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            if key in new:
                yield from differences(value, new[key], f"{path}.{key}")
            else:
                yield f"{path}.{key}: missing"
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, value in enumerate(old):
            yield from differences(value, new[index], f"{path}[{index}]")
    elif type(old) is not type(new) or _unsigned(old) != _unsigned(new):
        yield f"{path}: was {old!r}, is {new!r}"


def items(page: Any) -> list[Any]:
    return next(value for value in page.values() if isinstance(value, list))


def _unsigned(value: object) -> object:
    """Reduces a download link to its path. The host, expiry and signature vary by request."""
    if isinstance(value, str) and re.fullmatch(r"https?://\S+&signature=\S+", value):
        return urlsplit(value).path
    return value


def _without_open_period(response: Any) -> Any:
    """Removes the duration of an agent's current period, which keeps growing."""
    for period in response.get("periods", []) if isinstance(response, dict) else []:
        if "endedAt" not in period:
            del period["durationMs"]
    return response


def _fixed_range(path: str) -> str:
    """Returns a query for operations that default to today or this month."""
    now = datetime.now(UTC)
    if path.startswith("/api/v1/reports/"):
        since = now - timedelta(hours=1)
        return f"?{urlencode({'since': since.isoformat(), 'until': now.isoformat()})}"
    if path == "/api/v1/usage":
        return f"?month={now.astimezone(ACCOUNT_ZONE):%Y-%m}"
    return ""


def _all_items(operator: Client, path: str) -> list[Any]:
    page = operator.get(path)
    found = items(page)
    while page.get("nextCursor"):
        page = operator.get(f"{path}{'&' if '?' in path else '?'}cursor={page['nextCursor']}")
        found += items(page)
    return found


def _expand(operator: Client, template: str) -> list[str]:
    path = template.replace("{accountSid}", ACCOUNT)
    path = re.sub(r"\{(applicationSid|appid)\}/", f"{APPLICATION}/", path)
    parameter = re.search(r"/\{(\w+)\}", path)
    if not parameter:
        path += _fixed_range(path)
        page = read(operator, path)
        if not (page if isinstance(page, list) else items(page)):
            raise RuntimeError(f"{path} is empty: seed it, or add it to TRANSIENT")
        return [path]
    collection, field = PARAMETERS.get(parameter[1], (path[: parameter.start()], "key"))
    values = sorted({item[field] for item in _all_items(operator, collection)})
    return [path.replace(parameter[0], f"/{quote(value, safe='')}") for value in values]
