"""What schemathesis has to know of us beyond the description: how texts of our formats look, and which
objects it must leave alone, because the run itself stands on them."""

import base64
import copy
import json
import os
import re
from urllib.parse import unquote

import schemathesis
from hypothesis import strategies as st
from schemathesis import Case, CheckContext, HookContext, Response
from schemathesis.core.failures import AcceptedNegativeData, Failure
from schemathesis.specs.openapi.checks import negative_data_rejection

#: Path parameters that a test must not change: the credential that it shows, the account that it acts in.
KEPT = frozenset(os.environ.get("YUNLING_KEPT", "").split())


def cursor(at, key):
    return base64.urlsafe_b64encode(f"{at} {key}".encode()).decode().rstrip("=")


for name, texts in {
    "phone-number": st.from_regex(r"1[3-9][0-9]{9}", fullmatch=True),
    "etag": st.sampled_from(["*", '"3"']),
    "cursor": st.builds(cursor, st.integers(0, 2**50), st.integers(1, 2**40)),
    "time-zone": st.sampled_from(["Asia/Shanghai", "Europe/Berlin", "UTC"]),
    "cron": st.sampled_from(["0 2 * * *", "*/30 9-17 * * 1-5"]),
    "ip-range": st.sampled_from(["127.0.0.0/8", "::/0", "203.0.113.7"]),
}.items():
    schemathesis.openapi.format(name, texts)


def holds_null(value) -> bool:
    if isinstance(value, dict):
        return any(holds_null(one) for one in value.values())
    return value is None


@schemathesis.hook
def filter_case(context: HookContext, case: Case) -> bool:
    changes = case.method.upper() not in ("GET", "HEAD", "OPTIONS")
    named = (unquote(str(value)) for value in (case.path_parameters or {}).values())
    if changes and not KEPT.isdisjoint(named):
        return False
    # A field that is null is absent (docs/development/api-design.md), which is no wrong type.
    return not (isinstance(case.body, dict) and holds_null(case.body))


@schemathesis.hook
def filter_failure(context: HookContext, failure: Failure, case: Case, response: Response) -> bool:
    """A number or a truth value in a text's place is taken as its text (docs/development/api-design.md), and whatever is
    sent as CSV is a text."""
    if isinstance(failure, AcceptedNegativeData) and case.media_type == "text/csv":
        return False
    scalars = isinstance(case.body, dict) and any(isinstance(one, (bool, int, float)) for one in case.body.values())
    of_type = re.search("ncorrect type|became (integer|number|boolean)", str(failure.message))
    return not (isinstance(failure, AcceptedNegativeData) and scalars and of_type)


@schemathesis.check
def bad_data_gives_no_success(ctx: CheckContext, response: Response, case: Case) -> bool | None:
    """`negative_data_rejection` for the published surface, which answers HTTP 200 whatever happens: the
    envelope's code stands in the status's place."""
    if not case.path.startswith("/Accounts/") or response.status_code != 200:
        return None
    try:
        code = str(json.loads(response.content)["statusCode"])
    except (ValueError, TypeError, KeyError):
        return None  # no envelope: an answer that `response_schema_conformance` looks at
    told = copy.copy(response)
    told.status_code = 200 if code.strip("0") == "" else 400
    return negative_data_rejection(ctx, told, case)


def add_accepted_forms(value) -> None:
    """The document publishes one type per field and JSON bodies. The other accepted forms are tested too."""
    if isinstance(value, dict):
        if "x-also-accepts" in value:
            published = {key: value.pop(key) for key in ("type", "enum", "pattern", "minimum", "maximum") if key in value}
            value["anyOf"] = [published, *value.pop("x-also-accepts")]
        if "x-other-content" in value:
            value["content"].update(value.pop("x-other-content"))
        value = list(value.values())
    if isinstance(value, list):
        for one in value:
            add_accepted_forms(one)


@schemathesis.hook
def before_load_schema(context, raw_schema):
    """poem-openapi describes an event stream as an array of its data. Schemathesis checks each event."""
    add_accepted_forms(raw_schema)
    for methods in raw_schema["paths"].values():
        for operation in methods.values():
            stream = operation["responses"].get("200", {}).get("content", {}).get("text/event-stream")
            if stream and "items" in stream["schema"]:
                data = {"type": "string", "contentMediaType": "application/json", "contentSchema": stream["schema"]["items"]}
                stream["schema"] = {"type": "object", "properties": {"data": data}}
