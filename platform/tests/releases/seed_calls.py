"""Creates call history and unfinished work. All callbacks use the application's URLs."""

from typing import Any

from checks import until
from client import Client
from demo import ACCOUNT, APPLICATION, TOKEN
from receiver import Receiver
from seed_centre import act
from seed_resources import BLOCKED_NUMBER, MEDIA

MESSAGE = {"appid": APPLICATION, "contents": [{"type": "voice", "content": MEDIA}], "times": 1}
CONVERSATIONS = f"/Accounts/{ACCOUNT}/Applications/{APPLICATION}/ctc/Conversations"


def send_notice(client: Client, number: str, **fields: object) -> Any:
    body = {**MESSAGE, "to": number, **fields}
    return client.basic(TOKEN).post(f"/Accounts/{ACCOUNT}/VoiceNotices", body)


def click_to_call(client: Client) -> Any:
    parties = {"caller": "13800100050", "callee": "13800100051"}
    body = {"action": "click2call", "record": 2, "maxDuration": 2, **parties}
    return client.basic(TOKEN).post(f"/v1{CONVERSATIONS}", body)


def pending_callbacks(client: Client) -> Any:
    return client.get("callback-deliveries?state=pending")["deliveries"]


def create_history(api: Client) -> None:
    send_notice(api, "13800100001", finishkey="1", userdata="订单-42")
    send_notice(api, "13800100010")
    captcha = {"appid": APPLICATION, "to": "13800100100", "code": "1234"}
    api.post(f"/Accounts/{ACCOUNT}/VoiceCaptchas", captcha)
    click_to_call(api)
    finished = _campaign(api, "Finished", ["13800100200", BLOCKED_NUMBER, "invalid"])
    api.post(f"campaigns/{finished}/start")
    _campaign(api, "Recurring draft", ["13800100300"], cron="0 9 * * 1")
    _campaign(api, "Queue draft", ["13800100400"], queue="orders", schedule="office")
    _campaign(api, "Flow draft", ["13800100500"], flow="survey", contents=[])
    until(lambda: len(api.get("cdrs")["cdrs"]) == 5, "five call records")
    until(lambda: api.get("recordings")["recordings"][0]["state"] == "ready", "the recording")

    export = api.post("cdr-exports", {"format": "csv"})["id"]
    until(lambda: api.get(f"cdr-exports/{export}").get("url"), "the export")
    schedule = {"cron": "0 3 1 1 *", "format": "xlsx", "language": "en", "dateCells": True}
    api.post("cdr-export-schedules", schedule)


def create_paused_work(operator: Client) -> dict[str, Any]:
    """Pauses a batch and a campaign after one call each, using a limit of one call at a time."""
    account = operator.get(f"accounts/{ACCOUNT}")["document"]
    operator.put(f"accounts/{ACCOUNT}", account | {"limits": {"max_calls": 1}})
    api = operator.basic(TOKEN)

    batch_numbers = ["13800101100", "13800101200", "13800101300"]
    body = {**MESSAGE, "to": ",".join(batch_numbers), "fromPool": "north"}
    body |= {"contents": [{"type": "template", "content": "bill"}], "variables": {"name": "SQL"}}
    batch = api.post(f"/Accounts/{ACCOUNT}/BatchVoiceNotices", body)["requestid"]
    _pause_during_first_call(api, f"batches/{batch}", batch)

    campaign_numbers = ["13800102100", "13800102200", "13800102300"]
    campaign = _campaign(api, "Unfinished", campaign_numbers, callerIds={"pool": "north"})
    api.post(f"campaigns/{campaign}/start")
    _pause_during_first_call(api, f"campaigns/{campaign}", campaign)

    operator.put(f"accounts/{ACCOUNT}", account)
    return {
        "batch": _unfinished(api, batch, batch_numbers) | {"spoken": "sequel的账单已出"},
        "campaign": _unfinished(api, campaign, campaign_numbers),
    }


def create_pending_callbacks(api: Client, receiver: Receiver) -> None:
    """Leaves the callbacks of a notice and of an agent waiting after one failed attempt."""
    until(lambda: not pending_callbacks(api), "earlier callbacks are delivered")
    receiver.available = False
    send_notice(api, "13800103100", userdata="pending")
    until(lambda: any(item["tries"] for item in pending_callbacks(api)), "a failed attempt")
    for action in ("pause", "ready"):
        act(api, "2003", action)


def _campaign(api: Client, name: str, numbers: list[str], **fields: object) -> str:
    contents = [{"type": "digits", "content": "{code}"}]
    retries = [{"on": "busy", "afterMin": [10]}]
    body = {**MESSAGE, "name": name, "contents": contents, "retries": retries, **fields}
    campaign: str = api.post("campaigns", body)["progress"]["campaignId"]
    rows = "".join(f"{number},7,row-{number}\n" for number in numbers)
    api.put(f"campaigns/{campaign}/numbers", f"number,code,userdata\n{rows}")
    return campaign


def _unfinished(api: Client, request: str, numbers: list[str]) -> dict[str, object]:
    """Any of the numbers may have been dialed first."""
    (record,) = api.get(f"cdrs?requestId={request}")["cdrs"]
    dialed = record["cdrs"][0]["to"]
    return {"id": request, "waiting": [number for number in numbers if number != dialed]}


def _pause_during_first_call(api: Client, path: str, request: str) -> None:
    until(lambda: api.get("live-conversations")["conversations"], "the first call starts")
    api.post(f"{path}/pause")
    until(lambda: api.get(f"cdrs?requestId={request}")["cdrs"], "the first call ends")
    until(lambda: not api.get("live-conversations")["conversations"], "no call is live")
