"""The objects of the API: dictionaries with these keys."""

# Written by `cargo xtask sdk` from openapi/openapi.json: change the API, not this file.

from __future__ import annotations

import sys
from typing import Any, Literal, Union

if sys.version_info >= (3, 11):
    from typing import NotRequired, TypedDict
else:
    from typing_extensions import NotRequired, TypedDict


class Acceptance(TypedDict):
    """The details submitted by a link's recipient."""
    code: NotRequired[str]
    """The two-factor code, if the user has two-factor authentication."""
    name: NotRequired[str]
    """The user's display name."""
    password: str
    """The new password, 8 to 256 characters."""
    token: str
    """The value after `#token=` in the link."""


class AcceptedFlowCall(TypedDict):
    """A stored flow call."""
    conversationSid: str
    """The conversation ID."""


class AcceptedQueueCall(TypedDict):
    """A stored queue call."""
    conversationSid: str
    """The ID of the queue call, and of its conversation once it is dialled."""


class AccountDocument(TypedDict):
    """A tenant. Only `sid` is required. A token is generated if none is given."""
    cdr_keep_days: NotRequired[int]
    """Retention of call records and conversation data, in days. Default: unlimited. Recordings have their own retention period."""
    limits: NotRequired[LimitsDocument]
    """The account's limits. Default: no account-level limits."""
    name: NotRequired[str]
    """A display name."""
    parent: NotRequired[str]
    """The parent account, whose owners can also act in this sub-account."""
    sid: str
    """The AccountSid."""
    status: NotRequired[Literal["active", "suspended"]]
    """The account status. Default: active."""
    token: NotRequired[Union[str, dict[str, Any]]]
    """The initial AccountToken, stored hashed. Later changes to this field are ignored."""
    zone: NotRequired[str]
    """The time zone of the account's timestamps. Default: the node's."""


class AccountName(TypedDict):
    """An account's name."""
    name: str
    sid: str


class AccountResource(TypedDict):
    document: AccountDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class AccountResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[AccountResource]


class AccountWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: AccountResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class AddCall(TypedDict):
    """Adds a third party to a two-party conversation."""
    callee: Union[str, float]
    """The third party's number."""
    calleeCli: NotRequired[Union[str, float]]
    """The caller ID shown to the third party."""
    calleeCliPool: NotRequired[Union[str, float]]
    """Addition: the name of a caller-ID pool, instead of `calleeCli`."""
    calleeVoice: NotRequired[Union[str, float]]
    """The audio played only to the third party after answering."""
    callerVoice: NotRequired[Union[str, float]]
    """The audio played only to the caller during `calleeVoice`."""
    failVoice: NotRequired[Union[str, float]]
    """As in click2call."""
    greetVoice: NotRequired[Union[str, float]]
    """The audio played to the caller before the third party is dialled."""
    record: NotRequired[Union[int, Literal["0", "1", "2", "true", "false"], bool]]
    """Whether to start recording, if the call is not already being recorded."""
    ringbackMode: NotRequired[Union[int, Literal["0", "1"]]]
    """As in click2call."""
    ringbackVoice: NotRequired[Union[str, float]]
    """As in click2call."""
    timeout: NotRequired[Union[int, str]]
    """The third party's ring timeout in seconds, at most 600. Omit it or send 0 for 120."""


class AddedDoNotCall(TypedDict):
    """The result of adding a number."""
    added: bool
    """False if the number was already listed."""


class AgentAction(TypedDict):
    """An operation, with the parameters that PhoneKit takes for it."""
    action: str
    """`login`, `logout`, `ready`, `pause`, `callOut`, `answer`, `hangup`, `bridge`, `holdCall`,
    `retrieveCall`, `mute`, `unmute`, `transfer`, `consult`, `consultCancel`, `consultComplete`,
    `conference`, `monitor`, `whisper`, `barge`, `sendDtmf` or `disposition`.
    """
    agentNo: NotRequired[str]
    """The other agent, for `transfer`, `consult`, `monitor`, `whisper` and `barge`."""
    appSid: NotRequired[str]
    """Default: the application that the agent signed in to, else their first."""
    conversationSid: NotRequired[str]
    """The call that the operation is meant for. It is refused if that is not the agent's current
    call or, for supervision, the other agent's. For `disposition`: any call that the agent
    answered.
    """
    digits: NotRequired[str]
    """For `sendDtmf`: 1 to 32 of `0`-`9`, `*` and `#`."""
    disposition: NotRequired[str]
    """For `disposition`: one of the `dispositions` of the call's queue or, without one, of the
    agent's queues.
    """
    flow: NotRequired[str]
    """A flow, for `transfer`."""
    number: NotRequired[str]
    """An outside number, for `transfer` and `consult`."""
    pauseCause: NotRequired[str]
    """For `pause`: at most 64 characters."""
    phoneType: NotRequired[str]
    """For `login`: `1` SIP, `2` PSTN, `3` WebPhone. Default: the agent's `phone`."""
    queue: NotRequired[str]
    """A queue, for `transfer`."""
    userData: NotRequired[str]
    """For `callOut`: at most 256 bytes."""
    userNumber: NotRequired[str]
    """For `callOut`: the number to call."""
    workStatus: NotRequired[str]
    """For `login`: `1` ready (default), `2` paused."""


class AgentActionResult(TypedDict):
    """An accepted operation."""
    conversationSid: NotRequired[str]
    """The new conversation, for `callOut`."""


class AgentDocument(TypedDict):
    """A contact centre agent."""
    applications: NotRequired[list[str]]
    """The applications that the agent works for. Default: all."""
    auto_answer: NotRequired[bool]
    """Whether the phone answers automatically after a tone. Default: false."""
    caller_id: NotRequired[str]
    """The caller ID for the agent's outbound calls. Default: the application's first."""
    caller_id_pool: NotRequired[str]
    """A pool to choose the caller ID from. Takes precedence over `caller_id`."""
    name: NotRequired[str]
    """A display name."""
    number: str
    """The agent number (`agentNo`), used for sign-in and internal calls."""
    password: NotRequired[Union[str, dict[str, Any]]]
    """The phone bar password (`pwd`), stored hashed."""
    phone: NotRequired[Literal["browser", "sip", "pstn"]]
    """The phone to use if none is chosen at sign-in. Default: the browser."""
    pstn_number: NotRequired[str]
    """The agent's PSTN phone, mobile or landline. Calls to it are ordinary chargeable calls."""
    queues: NotRequired[dict[str, int]]
    """The agent's queues, each with a tier. A higher tier is offered calls only when no agent in a lower tier is free."""
    reached_off_duty: NotRequired[bool]
    """Whether calls go to the agent's PSTN phone while the agent is signed off. Default: false."""
    sip_password: NotRequired[Union[str, dict[str, Any]]]
    """The password of the agent's SIP phone, which registers as `number@account`. Stored encrypted. Omit it if the agent has no SIP phone."""
    skills: NotRequired[dict[str, int]]
    """The agent's skills, each with a level from 1 (lowest) to 10 (highest)."""
    user: NotRequired[str]
    """The console user linked to this agent. That user needs no agent password."""


class AgentHistory(TypedDict):
    """A page of an agent's periods."""
    nextCursor: NotRequired[str]
    """Absent on the last page."""
    periods: list[AgentPeriod]


class AgentPeriod(TypedDict):
    """Time that an agent spent in one activity."""
    activity: str
    """`ready`, `paused`, `ringing`, `talking` or `wrap_up`."""
    durationMs: int
    endedAt: NotRequired[str]
    """Absent for the current period."""
    pauseCause: NotRequired[str]
    startedAt: str


class AgentReport(TypedDict):
    """The agents who were signed in or had calls."""
    agents: list[AgentSummary]
    since: str
    until: str
    zone: str


class AgentResource(TypedDict):
    document: AgentDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class AgentResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[AgentResource]


class AgentState(TypedDict):
    """An agent's live state."""
    activity: str
    """`signed_off`, `ready`, `paused`, `ringing`, `talking` or `wrap_up`."""
    agentNo: str
    """The agent's number."""
    callsToday: int
    """Calls connected today."""
    conversationId: NotRequired[str]
    """The current call."""
    isSignedIn: bool
    """False also for an agent who is reached off duty."""
    isSipRegistered: bool
    """Whether a SIP phone is registered."""
    name: NotRequired[str]
    """The agent's name."""
    pauseCause: NotRequired[str]
    """Present while the agent is paused."""
    phoneType: NotRequired[str]
    """The phone that a call would ring: `1` SIP, `2` PSTN, `3` WebPhone. Absent if none can be
    reached.
    """
    queues: list[str]
    """The agent's queues."""
    since: str
    """When the activity began, RFC 3339."""


class AgentSummary(TypedDict):
    """One agent's metrics."""
    activityMs: dict[str, int]
    """The time spent `ready`, `paused`, `ringing`, `talking` and in `wrap_up`."""
    agentNo: str
    averageHandleMs: NotRequired[int]
    calls: int
    """Finished calls that the agent took or placed."""
    holdMs: int
    missed: int
    """Offers that rang out or were declined."""
    name: NotRequired[str]
    queueCalls: int
    """Queue visits that the agent answered or took over. Talk, hold, wrap-up and handle time cover
    the agent's own part of queue visits.
    """
    talkMs: int
    wrapUpMs: int


class AgentToken(TypedDict):
    """Parameters for PhoneKit's `initial`."""
    agentNo: str
    """The agent's number."""
    appSid: str
    """The application."""
    token: str
    """Valid for a day, while the user stays signed in."""


class AgentWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: AgentResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class AnnouncementDocument(TypedDict):
    """An announcement for waiting callers. `{position}` is their position, and `{wait_min}` is the wait in minutes, estimated from recent calls."""
    after_s: NotRequired[int]
    """Seconds before the first announcement. Default: 30."""
    every_s: NotRequired[int]
    """The repeat interval, in seconds. Default: play once."""
    say: list[SayDocument]
    """The message to play."""


class ApiKey(TypedDict):
    """An API key, without its secret."""
    allowedAddresses: NotRequired[list[str]]
    """The allowed IP addresses. Absent if any address is allowed."""
    createdAt: str
    id: str
    label: str
    revokedAt: NotRequired[str]
    scopes: list[str]


class ApiKeyList(TypedDict):
    """A page of the account's keys."""
    apiKeys: list[ApiKey]
    """Newest first, including revoked keys."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""


class ApplicationDocument(TypedDict):
    """An application. Only `sid` is required. A signing secret is generated if none is given."""
    agent_url: NotRequired[str]
    """Receives agents' status and call events. Default: none are sent."""
    answerime: NotRequired[bool]
    """Whether result callbacks also include `answerime`, the published sample's misspelling. Default: false."""
    cdr_url: NotRequired[str]
    """The default CDR callback URL for click-to-call."""
    destinations: NotRequired[list[Literal["mobile", "landline", "toll_free400", "toll_free800", "short", "foreign"]]]
    """Allowed destination classes. Default: mobiles and landlines."""
    inbound_url: NotRequired[str]
    """The URL that routes calls to inbound numbers without a `to`."""
    name: NotRequired[str]
    """A display name."""
    notice_url: NotRequired[str]
    """The result callback URL for notifications and verification codes. Default: no callbacks."""
    origins: NotRequired[list[str]]
    """Web origins allowed to dial with browser tokens. Default: none."""
    record_agent_calls: NotRequired[bool]
    """Whether to record forwarded calls and agent calls outside queues. Default: true."""
    recording_keep_days: NotRequired[int]
    """Recording retention, in days. Default: the node's setting."""
    recording_link_s: NotRequired[int]
    """The lifetime of a recording link, in seconds. Default: the node's setting."""
    recording_url: NotRequired[str]
    """The callback URL notified when a recording is ready. Default: no callbacks."""
    semantic_status: NotRequired[bool]
    """Whether errors use their own HTTP status. Default: false, so the status is always 200, as published."""
    sid: str
    """The appid."""
    status_url: NotRequired[str]
    """The default status callback URL for click-to-call."""
    webhook_secret: NotRequired[Union[str, dict[str, Any]]]
    """The initial callback signing secret (Standard Webhooks), stored encrypted. Later changes to this field are ignored: rotate the secret instead, which keeps two active."""


class ApplicationResource(TypedDict):
    document: ApplicationDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class ApplicationResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[ApplicationResource]


class ApplicationUsage(TypedDict):
    """The usage of one application."""
    application: str
    """The appid. Empty if unknown."""
    name: NotRequired[str]
    """The application's name. Absent if it was deleted."""
    usage: UsageCounts


class ApplicationWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: ApplicationResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class ApplyAnswer(TypedDict):
    """The changes made or, with `plan`, the changes that would be made."""
    conflicts: bool
    """Whether any field changed on both sides. Such fields keep their stored value."""
    minted: NotRequired[list[MintedSecret]]
    """Generated secrets. They are returned only once."""
    plan: Any
    """The plan as data, with one step per resource."""
    text: str
    """The plan as readable text."""


class ApplyOptions(TypedDict):
    """Options for applying documents."""
    force: NotRequired[bool]
    """Resolves conflicts in favour of the file."""
    prune: NotRequired[bool]
    """Deletes resources that the file set applied earlier and no longer contains. Rejected unless the
    file's `set_given` is true, meaning that its set was chosen explicitly.
    """


class ApplyRequest(TypedDict):
    """The documents to apply."""
    files: list[Any]
    """Documents as packed by `yunling apply`: `{set, set_given, resources: [{kind, account, key, doc,
    secrets, blob, origin}]}`. Secrets are in plain text.
    """
    options: NotRequired[ApplyOptions]


class AskStepDocument(TypedDict):
    """Sends the call's variables to your backend in a signed POST. The expected response is `{"next": "step", "keep": {"name": "text"}}`."""
    next: list[str]
    """The steps that the response may choose. The first is the default."""
    otherwise: str
    """The next step if there is no response, or it names an unlisted step."""
    url: str
    """The request URL."""
    wait_s: NotRequired[int]
    """The response timeout, in seconds. Default: 5."""


class AuditEntry(TypedDict):
    """An audit log entry."""
    accountSid: NotRequired[str]
    """The account that owns the changed object. Absent in an account's own log and for platform
    objects.
    """
    action: str
    """The action, such as `api_key.mint` or `resource.update`."""
    at: str
    detail: Any
    """Details of the change, without secrets."""
    id: str
    object: str
    """The changed object, such as `application/demo`."""
    who: str
    """The actor: a credential, user or file set."""


class AuditPage(TypedDict):
    """A page of audit log entries."""
    entries: list[AuditEntry]
    """Newest first."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""


class Batch(TypedDict):
    """A batch voice notification."""
    application: str
    """The appid."""
    closedUntil: NotRequired[str]
    """When the batch resumes automatically, if it is waiting for the allowed calling hours."""
    counts: BatchCounts
    createdAt: str
    duplicates: int
    """The number of duplicate entries dropped."""
    estimatedEndAt: NotRequired[str]
    """The estimated end time at the current rate. Absent if the batch is not progressing."""
    finishedAt: NotRequired[str]
    """When the last number got its result."""
    pauseReason: NotRequired[str]
    """Set while the platform has paused the batch: `speech_unavailable` or `speech_not_set_up`.
    Resume it once the cause is fixed.
    """
    ratePerS: float
    """Results per second over the last minute."""
    requestId: str
    """The `requestid` returned when the request was accepted."""
    state: str
    """`running`, `paused`, `cancelled` or `finished`. A cancelled batch has ended once `finishedAt` is
    set.
    """
    total: int
    """The count of distinct numbers, which is the sum of the counts by outcome."""


class BatchCounts(TypedDict):
    """A batch's numbers by outcome."""
    answered: int
    """Answered."""
    cancelled: int
    """Cancelled before dialling."""
    failed: int
    """Dialled but failed."""
    inProgress: int
    """Calls in progress."""
    invalid: int
    """Invalid numbers."""
    refused: int
    """Blocked by a rule or limit."""
    unanswered: int
    """Rang without an answer."""
    waiting: int
    """Waiting for their turn or for a free channel."""


# A voice notification to many numbers. Scalar values can be strings or numbers. Unknown fields are
# ignored.
BatchNoticeRequest = TypedDict(
    "BatchNoticeRequest",
    {
        # The application ID.
        "appid": 'Union[str, float]',
        # Addition: the result callback URL. Overrides the application's.
        "cdrUrl": 'NotRequired[Union[str, float]]',
        # The items to play, in order.
        "contents": 'list[NoticeContent]',
        # The confirmation key. Takes precedence over `repeatkey`.
        "finishkey": 'NotRequired[Union[str, int]]',
        # An audio file from the application's media library, played after `finishkey`.
        "finishvoice": 'NotRequired[Union[str, float]]',
        # The caller ID. Default: the application's first allowed caller ID.
        "from": 'NotRequired[Union[str, float]]',
        # Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
        "fromPool": 'NotRequired[Union[str, float]]',
        # Addition: the default language of the contents.
        "lang": 'NotRequired[Lang]',
        # The replay key. The message plays at most 10 times in total.
        "repeatkey": 'NotRequired[Union[str, int]]',
        # Addition: the status callback URL. Overrides the application's.
        "statusUrl": 'NotRequired[Union[str, float]]',
        # The play count, excluding replays that the listener requests.
        "times": 'NotRequired[Union[int, Literal["1", "2", "3"]]]',
        # Up to 100,000 numbers, separated by commas (ASCII or full-width), `、`, semicolons or line
        # breaks. Each has the format of a single notification's `to`. Surrounding spaces and duplicates
        # are ignored. An invalid entry gets its own result callback.
        "to": 'Union[str, float]',
        # Your own data, returned in every result callback. At most 4 KiB of UTF-8.
        "userdata": 'NotRequired[Union[str, float]]',
        # Addition: a value for each `{name}` in the contents.
        "variables": 'NotRequired[dict[str, Union[str, float]]]',
    },
)


class BatchPage(TypedDict):
    """A page of batches."""
    batches: list[Batch]
    """Newest first."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""


class Bilingual(TypedDict):
    """A text in Chinese and English."""
    en: str
    zh: str


class BrowserToken(TypedDict):
    """A new token."""
    expiresAt: str
    """The expiry time."""
    subject: str
    """The token's subject."""
    token: str
    """For `Authorization: Bearer`."""


# A call: one leg of a conversation.
Call = TypedDict(
    "Call",
    {
        # The agent on this leg.
        "agentNo": 'NotRequired[str]',
        "answeredAt": 'NotRequired[str]',
        # The appid.
        "application": 'str',
        "callId": 'str',
        # `completed`, `no-answer`, `time-out` or `failed`.
        "cause": 'NotRequired[str]',
        "conversationId": 'str',
        # Talk time in seconds, from answer to hang-up.
        "durationS": 'NotRequired[int]',
        "endedAt": 'NotRequired[str]',
        # The party responsible for a failure: `nobody`, `callee`, `trunk`, `platform`, …
        "fault": 'NotRequired[str]',
        # Media statistics.
        "figures": 'NotRequired[Any]',
        # The caller ID, in E.164 if possible.
        "from": 'NotRequired[str]',
        # The confirmation key that was pressed.
        "inputKey": 'NotRequired[str]',
        # The estimated mean opinion score (ITU-T G.107) of an answered call, from 1 to 4.5.
        "mos": 'NotRequired[float]',
        # The Q.850 cause, if the network sent one.
        "q850": 'NotRequired[int]',
        # The queue that the call came through.
        "queue": 'NotRequired[str]',
        # 1 for a ring timeout, 2 for any other failure.
        "reason": 'NotRequired[int]',
        "requestId": 'str',
        # 0 if the callee answered, otherwise 1.
        "result": 'NotRequired[int]',
        # The time of the first 180 or 183 response.
        "ringAt": 'NotRequired[str]',
        # In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
        # (only rung or consulted) or `supervisor`.
        "role": 'NotRequired[str]',
        # The outbound policy rule that decided the call.
        "rule": 'NotRequired[str]',
        # The final SIP status.
        "sipCode": 'NotRequired[int]',
        "startedAt": 'NotRequired[str]',
        # `queued`, `dialing`, `ringing`, `answered` or `ended`.
        "state": 'str',
        # The called number, in E.164 if possible.
        "to": 'str',
        # The last trunk used.
        "trunk": 'NotRequired[str]',
    },
)


class CallAnswer(TypedDict):
    """One call."""
    call: NotRequired[CallRecord]
    """The call."""
    callid: NotRequired[str]
    """The call ID. Present if a call was accepted."""
    errorCode: NotRequired[str]
    """Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
    /docs/errors.
    """
    errorDetail: NotRequired[str]
    """Addition: what was wrong, where, and what was expected."""
    requestid: NotRequired[str]
    """The request ID."""
    statusCode: str
    """`0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
    invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
    """
    statusmsg: str
    """`succ`, or a short error message."""


class CallBackDocument(TypedDict):
    """A call-back offer. The caller can hang up and keep their position."""
    after_s: int
    """Seconds of waiting before the offer."""
    key: str
    """The key that accepts the offer: `0` to `9`, `*` or `#`."""
    say: list[SayDocument]
    """The offer message. It should name the key."""


class CallCounts(TypedDict):
    """Calls by outcome."""
    all: int
    """All dialled calls that have ended."""
    answered: int
    """Answered and not confirmed."""
    busy: int
    confirmed: int
    """Answered and confirmed by key."""
    declined: int
    failed: int
    noAnswer: int
    noSuchNumber: int


class CallDay(TypedDict):
    """Today's calls, in the account's time zone."""
    answerRate: NotRequired[float]
    """The answer rate, 0 to 1. Absent if there were no calls."""
    answered: int
    calls: int
    talkS: int


class CallDestination(TypedDict):
    """Where a call goes. Set exactly one field."""
    agent: NotRequired[str]
    """An agent's number."""
    flow: NotRequired[str]
    """A flow's name."""
    number: NotRequired[str]
    """An external number."""
    queue: NotRequired[str]
    """A queue's name."""


# A leg of a call detail record.
CallDetailLeg = TypedDict(
    "CallDetailLeg",
    {
        # The number of the agent whose phone was called.
        "agentNo": 'str',
        "answerTime": 'str',
        # The leg's position, from `0`. In click-to-call, `0` is the caller and `1` the callee.
        "callSeq": 'str',
        "callSid": 'str',
        # `completed`, `no-answer`, `time-out` or `failed`.
        "cause": 'str',
        # The disposition that this leg's agent chose. Left out if there is none.
        "disposition": 'NotRequired[str]',
        # Talk time in seconds, from answer to hang-up.
        "duration": 'str',
        # The caller ID.
        "from": 'str',
        "hangupReason": 'str',
        # The estimated mean opinion score (ITU-T G.107), from `1.00` to `4.50`. Left out if the leg was
        # not answered or not measured.
        "mos": 'NotRequired[str]',
        # `1` if the call was answered but no media arrived from this party; otherwise left out.
        "noMedia": 'NotRequired[str]',
        # The queue that the call came through. Notifications, verification codes and click-to-call have
        # none.
        "queue": 'str',
        "ringTime": 'str',
        # The final SIP status.
        "sipCode": 'str',
        "startTime": 'str',
        "stopTime": 'str',
        "to": 'str',
    },
)


class CallDetailRecord(TypedDict):
    """A call detail record (CDR). All call types use the format of the click-to-call CDR callback. Every
    value is a string, and a missing value is `""`. Timestamps have 14 digits, in the account's time
    zone.
    """
    accountSid: str
    appSid: str
    byeType: str
    """The click-to-call hang-up reason, `0` to `5`."""
    callType: str
    """`notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`."""
    cdrs: list[CallDetailLeg]
    """The legs, newest first."""
    conversationSid: str
    endedBy: str
    """Who or what ended a click-to-call conversation."""
    hangupReason: str
    inputKey: str
    """The confirmation key that was pressed."""
    outcome: NotRequired[CdrOutcome]
    """Absent from the callback that is sent when a call ends."""
    reason: str
    """For a notification or verification code: `1` for a ring timeout, `2` for any other failure."""
    recordingDuration: str
    """The recording's duration, in seconds."""
    recordingUrl: str
    """An expiring link. Requires the `recordings:read` scope."""
    requestId: str
    result: str
    """`0` if the callee answered, otherwise `1`."""
    userData: str


class CallHour(TypedDict):
    """The calls that started in one hour."""
    answered: int
    at: str
    """The start of the hour."""
    calls: int
    """The number of call records. Each click-to-call leg counts as one."""
    talkS: int
    """Total talk time, in seconds."""


class CallPage(TypedDict):
    """A page of calls."""
    calls: list[Call]
    """Newest first."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""


# A queued, active or ended call.
CallRecord = TypedDict(
    "CallRecord",
    {
        "answertime": 'str',
        "appid": 'str',
        # `completed`, `no-answer`, `time-out` or `failed`.
        "callCause": 'str',
        "callid": 'str',
        "conversationid": 'str',
        # Talk time in seconds, from answer to hang-up. `0` if unanswered.
        "duration": 'str',
        "endtime": 'str',
        # The caller ID.
        "from": 'str',
        # The confirmation key that was pressed.
        "inputkey": 'str',
        # `1` for a ring timeout, `2` for any other failure, `""` if answered.
        "reason": 'str',
        "requestid": 'str',
        # `0` if the callee answered, otherwise `1`.
        "result": 'str',
        "ringtime": 'str',
        # The final SIP status.
        "sipCode": 'str',
        "starttime": 'str',
        # `queued`, `dialing`, `ringing`, `answered` or `ended`. The result fields are set once the
        # call has ended.
        "state": 'str',
        "to": 'str',
    },
)


class CallTypeUsage(TypedDict):
    """The usage of one call type."""
    callType: str
    """`notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`. Empty if
    unknown.
    """
    usage: UsageCounts


class CallbackAttempt(TypedDict):
    """A delivery attempt."""
    answerHead: NotRequired[str]
    """The first bytes of the response."""
    at: str
    error: NotRequired[str]
    """The failure reason."""
    latencyMs: int
    status: NotRequired[int]
    """The receiver's HTTP status. Absent if there was no response."""


class CallbackDelivery(TypedDict):
    """A callback and its delivery status."""
    application: str
    """The appid."""
    attempts: NotRequired[list[CallbackAttempt]]
    """All attempts, oldest first. Omitted in lists."""
    body: str
    """The signed request body."""
    conversationId: NotRequired[str]
    createdAt: str
    deliveredAt: NotRequired[str]
    id: str
    """The `webhook-id`, which is the same for every attempt."""
    kind: str
    """The callback type."""
    nextAt: NotRequired[str]
    """The time of the next attempt. Present only while pending."""
    seq: int
    """The position among the conversation's callbacks."""
    state: DeliveryState
    tries: int
    """The number of attempts since it was created or last resent."""
    url: str


class CallbackHealth(TypedDict):
    """Callback delivery health. Empty if the credential cannot read callbacks."""
    failing: list[FailingReceiver]
    """Up to 20 URLs, from the newest 10,000 failing callbacks."""
    pending: NotRequired[int]
    """Pending callbacks, counted up to 100,000."""


class CallerIdDocument(TypedDict):
    """A caller ID that an account can use."""
    applications: NotRequired[list[str]]
    """The applications allowed to use it. Default: all."""
    number: str
    """The phone number (see "Numbers" in docs/spec/RESOLUTIONS.md)."""
    position: NotRequired[int]
    """Its priority among the account's caller IDs, from 0. An application's first allowed caller ID is its default `from`. Default: last, or its position in the account's own file."""
    trunks: NotRequired[list[str]]
    """The trunks that carry this caller ID, in failover order."""


class CallerIdPoolDocument(TypedDict):
    """A group of caller IDs with a selection rule. Campaigns can use a pool instead of a list."""
    local_presence: NotRequired[bool]
    """Whether to prefer a caller ID from the callee's area. Default: false."""
    name: str
    """The name."""
    numbers: list[str]
    """The account's caller IDs in this pool, in order."""
    rest: NotRequired[RestDocument]
    """When to suspend a caller ID with a low answer rate. Default: never."""
    rotate: NotRequired[bool]
    """Whether to use the caller IDs in turn. Default: false, which uses the first eligible one."""
    sticky: NotRequired[bool]
    """Whether to reuse the caller ID that last called the callee. Default: false."""
    title: NotRequired[str]
    """A display name."""


class CallerIdPoolResource(TypedDict):
    document: CallerIdPoolDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class CallerIdPoolResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[CallerIdPoolResource]


class CallerIdPoolWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: CallerIdPoolResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class CallerIdResource(TypedDict):
    document: CallerIdDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class CallerIdResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[CallerIdResource]


class CallerIdRest(TypedDict):
    """Suspends a caller ID when fewer than `belowPercent` of its last `overCalls` calls were answered."""
    belowPercent: int
    overCalls: int
    restMin: int
    """The suspension time, in minutes."""


class CallerIdWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: CallerIdResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


# A time range on given days of the week.
CallingWindow = TypedDict(
    "CallingWindow",
    {
        # `mon` to `sun`. Empty means every day.
        "days": 'NotRequired[list[str]]',
        # `HH:MM`
        "from": 'str',
        # `HH:MM`, up to `24:00`; later than `from`.
        "to": 'str',
    },
)


class CallsAnswer(TypedDict):
    """A page of calls."""
    callid: NotRequired[str]
    """The call ID. Present if a call was accepted."""
    calls: NotRequired[list[CallRecord]]
    """Ended calls, newest first."""
    errorCode: NotRequired[str]
    """Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
    /docs/errors.
    """
    errorDetail: NotRequired[str]
    """Addition: what was wrong, where, and what was expected."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    requestid: NotRequired[str]
    """The request ID."""
    statusCode: str
    """`0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
    invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
    """
    statusmsg: str
    """`succ`, or a short error message."""


class Campaign(TypedDict):
    """A campaign."""
    definition: NewCampaign
    """The submitted definition, with defaults filled in."""
    progress: CampaignSummary
    storedNumbers: NotRequired[int]
    """While the state is `loading`: how many numbers of the incoming list are stored so far."""
    warnings: NotRequired[list[str]]
    """After a create or update: the unknown fields that were ignored, at most 50, and the callback
    URLs that this server blocks.
    """


class CampaignCallerIds(TypedDict):
    """Caller ID selection."""
    localPresence: NotRequired[bool]
    """Prefers a caller ID from the callee's area."""
    numbers: NotRequired[list[str]]
    """Caller IDs that the application can use, in order."""
    pool: NotRequired[str]
    """A caller ID pool to use instead of the other fields, with its current settings."""
    rest: NotRequired[CallerIdRest]
    """When to suspend a caller ID temporarily."""
    rotate: NotRequired[bool]
    """Uses the caller IDs in turn. Otherwise the first eligible one is used."""
    sticky: NotRequired[bool]
    """Reuses the caller ID that last called the callee."""


class CampaignCaps(TypedDict):
    """Call limits per callee, across all of the account's campaigns. Days and weeks are in the callee's
    time zone.
    """
    aDay: NotRequired[int]
    aWeek: NotRequired[int]
    """The weekly limit. Weeks start on Monday."""


class CampaignContent(TypedDict):
    """One item of the message."""
    content: str
    lang: NotRequired[str]
    """`zh` or `en`."""
    type: str
    """`voice`, `text`, `template`, `time`, `money`, `number` or `digits`. A `template` is saved as
    the `text` that it has now.
    """


class CampaignCounts(TypedDict):
    """A campaign's numbers by outcome."""
    answered: int
    """Answered."""
    busy: int
    """The last call was busy."""
    cancelled: int
    """Cancelled before completion."""
    confirmed: int
    """Answered and confirmed by key."""
    declined: int
    """The last call was declined."""
    failed: int
    """The last call could not be connected."""
    noAnswer: int
    """The last call was not answered."""
    noSuchNumber: int
    """The number does not exist."""
    out: int
    """Waiting for a free channel, or in a call."""
    refused: int
    """Blocked by a rule."""
    waiting: int
    """Waiting for their calling time."""


class CampaignNumber(TypedDict):
    """One number of a campaign."""
    calls: int
    """The number of dialled calls that have ended."""
    nextAt: NotRequired[str]
    """When the number is next evaluated."""
    number: str
    """The number in national format."""
    result: NotRequired[str]
    """The outcome, named as in the counts."""
    rule: NotRequired[str]
    """The rule that delays the number, or that ended it without a call."""
    state: str
    """`waiting`, `out` or `done`."""
    userdata: NotRequired[str]
    """The row's own user data, returned in its callbacks."""


class CampaignNumberPage(TypedDict):
    """A page of a campaign's numbers."""
    nextAfter: NotRequired[int]
    """The `after` value for the next page. Absent on the last page."""
    numbers: list[CampaignNumber]
    """In list order."""


class CampaignPage(TypedDict):
    """A page of campaigns."""
    campaigns: list[CampaignSummary]
    """Newest first."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""


class CampaignPlan(TypedDict):
    """A campaign dry run, which assumes free channels and no answered calls."""
    at: str
    """The evaluated time: now, or a recurring campaign's next run."""
    later: list[PlannedHour]
    """Numbers that would be called later, by hour."""
    never: dict[str, int]
    """Numbers that would not be called, by campaign rule."""
    now: int
    """Numbers that would be called at that time."""
    numbers: list[PlannedNumber]
    """Details of the first 200 numbers."""
    refused: dict[str, int]
    """Numbers that the outbound policy would reject, by policy rule."""
    waiting: int
    """The count of pending numbers, all of which were evaluated."""


class CampaignReport(TypedDict):
    """A campaign's results so far."""
    answerRate: float
    """The answer rate, 0 to 1."""
    calls: CallCounts
    campaignId: str
    hours: list[ReportHour]
    """The hours that had calls, oldest first."""
    meanTalkS: float
    """Average talk time, in seconds."""
    name: str
    numbers: CampaignCounts
    """Numbers by outcome."""
    state: str
    talkS: int
    """Total talk time, in seconds."""


class CampaignRetry(TypedDict):
    """The retry rule for one outcome."""
    afterMin: list[int]
    """The delay before each retry, in minutes. Each entry adds one retry."""
    on: RetryAfter
    otherCallerId: NotRequired[bool]
    """Whether the retry uses a different caller ID."""


class CampaignSample(TypedDict):
    """Sample values for a campaign's message."""
    variables: NotRequired[dict[str, str]]
    """A value for each `{name}` in the contents."""


class CampaignSummary(TypedDict):
    """A campaign's progress."""
    appid: str
    calls: int
    """The number of dialled calls that have ended."""
    campaignId: str
    counts: CampaignCounts
    createdAt: str
    duplicates: int
    """The number of duplicate rows."""
    finishedAt: NotRequired[str]
    """When the last number was completed."""
    name: str
    nextRunAt: NotRequired[str]
    """For a recurring campaign, the start of the next run."""
    pauseReason: NotRequired[str]
    """Set while the platform has paused the campaign: `speech_unavailable` or `speech_not_set_up`.
    Resume it once the cause is fixed.
    """
    rejected: int
    """The number of rejected rows."""
    runOf: NotRequired[str]
    """For a run, the recurring campaign that it belongs to."""
    skippedRunAt: NotRequired[str]
    """For a recurring campaign, the last run skipped because the previous one was still active."""
    startedAt: NotRequired[str]
    state: str
    """`draft`, `loading`, `running`, `paused`, `cancelled` or `finished`. A cancelled campaign has
    ended once `finishedAt` is set.
    """
    total: int
    """The count of numbers, which is the sum of the counts by outcome."""


# A voice verification code. Scalar values can be strings or numbers. Unknown fields are ignored.
CaptchaRequest = TypedDict(
    "CaptchaRequest",
    {
        # The application ID.
        "appid": 'Union[str, float]',
        # Addition: the result callback URL. Overrides the application's.
        "cdrUrl": 'NotRequired[Union[str, float]]',
        # The code to spell: 4 to 8 digits or letters, in either case.
        "code": 'Union[str, float]',
        # The caller ID. Default: the application's first allowed caller ID.
        "from": 'NotRequired[Union[str, float]]',
        # Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
        "fromPool": 'NotRequired[Union[str, float]]',
        # The language in which the code is spelled.
        "lang": 'NotRequired[Lang]',
        # Addition: the status callback URL. Overrides the application's.
        "statusUrl": 'NotRequired[Union[str, float]]',
        # The number to call: a mobile number, or a landline with its area code.
        "to": 'Union[str, float]',
        # Your own data, returned in the result callback. At most 4 KiB of UTF-8.
        "userdata": 'NotRequired[Union[str, float]]',
    },
)


# Record filters, combined with AND. Unknown filters are rejected, because ignoring one would match
# too many records.
CdrConditions = TypedDict(
    "CdrConditions",
    {
        # Filter by any leg's agent number (`agentNo`).
        "agent": 'NotRequired[str]',
        # Filter by application.
        "application": 'NotRequired[str]',
        # Filter by click-to-call hang-up reason, 0 to 5.
        "byeType": 'NotRequired[int]',
        # Filter by call type.
        "callType": 'NotRequired[CallType]',
        # Filter by any leg's cause.
        "cause": 'NotRequired[CallCause]',
        # Filter by any leg's caller ID, in any format.
        "from": 'NotRequired[str]',
        # Filter by the last 4 to 15 digits of any leg's caller ID or inbound caller.
        "fromSuffix": 'NotRequired[str]',
        # Filter by outcome.
        "outcome": 'NotRequired[CdrOutcome]',
        # Filter by any leg's audio quality.
        "quality": 'NotRequired[CdrQuality]',
        # Filter by any leg's queue name.
        "queue": 'NotRequired[str]',
        # Filter by request ID.
        "requestId": 'NotRequired[str]',
        # 0 if the callee answered, otherwise 1.
        "result": 'NotRequired[int]',
        # Started at or after this time (RFC 3339).
        "since": 'NotRequired[str]',
        # Filter by any leg's called number, in any format. Matches both the caller and the callee of a
        # click-to-call.
        "to": 'NotRequired[str]',
        # Filter by the last 4 to 15 digits of any leg's called number.
        "toSuffix": 'NotRequired[str]',
        # Filter by any leg's last trunk.
        "trunk": 'NotRequired[str]',
        # Started before this time (RFC 3339).
        "until": 'NotRequired[str]',
        # Filter by exact user data.
        "userData": 'NotRequired[str]',
    },
)


class CdrExport(TypedDict):
    """An export of call detail records."""
    conditions: Any
    """The record filters."""
    createdAt: str
    dateCells: NotRequired[bool]
    """With `xlsx`: times are date cells in the account's zone instead of 14-digit texts."""
    expiresAt: NotRequired[str]
    """When the file is deleted."""
    failure: NotRequired[str]
    """The failure reason."""
    finishedAt: NotRequired[str]
    format: CdrExportFormat
    id: str
    language: NotRequired[CdrExportLanguage]
    notifyApplication: NotRequired[str]
    """The application whose `cdr_url` is notified when the export is ready or fails."""
    octets: int
    """The file size so far, in bytes."""
    reachedAt: NotRequired[str]
    """The start time of the last record written. Records are written newest first."""
    records: int
    """The number of records written so far. The total is not known in advance."""
    scheduleId: NotRequired[str]
    """The schedule that created the export."""
    state: str
    """`waiting`, `running`, `ready`, `failed`, `cancelled` or `expired`."""
    url: NotRequired[str]
    """A new, expiring download link that needs no credentials. Absent if the file is not ready or
    contains data that the credential cannot read.
    """


class CdrExportOrder(TypedDict):
    """The export to create."""
    conditions: NotRequired[CdrConditions]
    """The same filters as in the CDR search. Default: all records."""
    dateCells: NotRequired[bool]
    """With `xlsx`: times are date cells in the account's zone instead of 14-digit texts."""
    format: NotRequired[CdrFileFormat]
    language: NotRequired[CdrExportLanguage]
    notifyApplication: NotRequired[str]
    """The `appSid` of an application whose `cdr_url` receives a signed `cdr.export` callback when the
    file is ready or fails. Also requires the `deliveries:resend` scope.
    """


class CdrExportPage(TypedDict):
    """A page of exports."""
    exports: list[CdrExport]
    """Newest first."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""


class CdrExportSchedule(TypedDict):
    """A recurring export."""
    conditions: Any
    """The record filters."""
    coveredTo: str
    """Exports so far cover the calls that started before this time."""
    createdAt: str
    cron: str
    """A cron expression: minute, hour, day of month, month and day of week."""
    dateCells: NotRequired[bool]
    """With `xlsx`: times are date cells in the account's zone instead of 14-digit texts."""
    format: CdrExportFormat
    id: str
    language: NotRequired[CdrExportLanguage]
    nextAt: str
    """The end of the period that the next export covers."""
    notifyApplication: NotRequired[str]
    """The application whose `cdr_url` is notified of each export."""
    zone: str
    """The time zone of `cron`."""


class CdrExportScheduleOrder(TypedDict):
    """The export schedule to create."""
    conditions: NotRequired[CdrConditions]
    """The same filters as in the CDR search. The schedule sets `since` and `until`: each export covers
    the calls that started since the previous one.
    """
    cron: NotRequired[str]
    """Minute, hour, day of month, month and day of week. `0 2 * * *` runs daily at 02:00."""
    dateCells: NotRequired[bool]
    """With `xlsx`: times are date cells in the account's zone instead of 14-digit texts."""
    format: NotRequired[CdrExportFormat]
    """The output format. `push` also requires the `deliveries:resend` scope."""
    language: NotRequired[CdrExportLanguage]
    notifyApplication: NotRequired[str]
    """The `appSid` of an application whose `cdr_url` receives a signed `cdr.export` callback when an
    export is ready or fails. Also requires the `deliveries:resend` scope.
    """
    zone: NotRequired[str]
    """The time zone of `cron`, such as `Asia/Shanghai`. Default: the account's."""


class CdrExportSchedules(TypedDict):
    """The account's schedules."""
    schedules: list[CdrExportSchedule]
    """Newest first."""


class CdrPage(TypedDict):
    """A page of call detail records."""
    cdrs: list[CallDetailRecord]
    """Newest first."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent after the last record. A short or empty page can still have
    one; see `scannedUntil`.
    """
    scannedUntil: NotRequired[str]
    """Set if unindexed filters reached the scan limit before the page was full. All records that
    started after this time have been scanned.
    """


class CdrPush(TypedDict):
    """The records to resend: those in `ids`, or otherwise all that match the filters."""
    application: NotRequired[str]
    """Filter by application."""
    ids: NotRequired[list[str]]
    """Up to 500, each a `conversationSid`, `callSid` or `callid`."""
    since: NotRequired[str]
    """Started at or after this time (RFC 3339)."""
    until: NotRequired[str]
    """Started before this time (RFC 3339)."""


class CdrPushed(TypedDict):
    """The result of a CDR resend."""
    callbacks: NotRequired[list[str]]
    """The `webhook-id` of each queued callback."""
    export: NotRequired[CdrExport]
    """For a range, the background export that sends it and reports progress."""


class Choice(TypedDict):
    """An account to choose."""
    name: str
    sid: str
    """The AccountSid. Empty for the platform itself."""


class Choices(TypedDict):
    """An error response (RFC 9457) with the accounts to choose from."""
    accounts: list[Choice]
    """Send one of these as `account` in the next request."""
    code: str
    errorCode: str
    status: int
    title: str
    type: str


class ChooseStepDocument(TypedDict):
    """Branches on a call variable."""
    by: str
    """The value to test: `caller`, `called` or a variable stored by a step."""
    cases: dict[str, str]
    """The next step for each value. A value ending in `*` matches by prefix. The longest match wins."""
    otherwise: str
    """The next step if nothing matches."""


class Click2Call(TypedDict):
    """Rings the caller, then the callee, and connects them. Scalar values can be strings or numbers."""
    callee: Union[str, float]
    """The number that the caller is connected to."""
    calleeCli: NotRequired[Union[str, float]]
    """The caller ID shown to the callee. Default: the application's first allowed caller ID."""
    calleeCliPool: NotRequired[Union[str, float]]
    """Addition: the name of a caller-ID pool, instead of `calleeCli`."""
    calleeVoice: NotRequired[Union[str, float]]
    """The audio played only to the callee, after answering and before the parties are connected."""
    caller: Union[str, float]
    """The number to ring first: a mobile, a landline with area code, or a 400, 800 or service number.
    A +86, 0086 or 86 prefix, spaces, hyphens and parentheses are accepted.
    """
    callerCli: NotRequired[Union[str, float]]
    """The caller ID shown to the caller. Default: the application's first allowed caller ID."""
    callerCliPool: NotRequired[Union[str, float]]
    """Addition: the name of a caller-ID pool, instead of `callerCli`."""
    callerVoice: NotRequired[Union[str, float]]
    """The audio played only to the caller during `calleeVoice`."""
    cdrUrl: NotRequired[Union[str, float]]
    """The CDR callback URL. Overrides the application's."""
    failVoice: NotRequired[Union[str, float]]
    """With `ringbackMode` 1, the audio played to the caller if the callee is not reached. Default: a
    spoken announcement.
    """
    greetVoice: NotRequired[Union[str, float]]
    """An audio file from the application's media library, played to the caller after answering and
    before the callee is dialled.
    """
    lastMinVoice: NotRequired[Union[str, float]]
    """The audio played to both parties one minute before `maxDuration`, if that exceeds 60. Default: a
    spoken announcement.
    """
    maskedCallee: NotRequired[Union[bool, Literal["true", "false"]]]
    """Addition: masks called numbers as `138****0001` in callbacks, and for credentials without the
    `numbers:read` scope.
    """
    maxDuration: NotRequired[Union[int, str]]
    """Maximum talk time in seconds, from when the parties are connected. Omit it or send 0 for no
    limit.
    """
    record: NotRequired[Union[int, Literal["0", "1", "2", "true", "false"], bool]]
    """0 does not record. 1 records from when the callee rings. 2 or `true` records from when the
    callee answers.
    """
    ringbackMode: NotRequired[Union[int, Literal["0", "1"]]]
    """0: the caller hears the callee's ringback and failure announcements; 1: the platform's."""
    ringbackVoice: NotRequired[Union[str, float]]
    """With `ringbackMode` 1, the audio played to the caller while the callee rings. Default: a
    ringback tone.
    """
    statusUrl: NotRequired[Union[str, float]]
    """The status callback URL. Overrides the application's."""
    userData: NotRequired[Union[str, float]]
    """Your own data, returned in callbacks. At most 256 bytes of UTF-8."""


class CollectStepDocument(TypedDict):
    """Collects digits from the caller."""
    end_key: NotRequired[str]
    """The key that ends input. Default: `#`."""
    keep_as: str
    """The variable that stores the digits, for later steps and your backend."""
    max_digits: NotRequired[int]
    """Maximum number of digits, at which collection ends. Default: 32."""
    min_digits: NotRequired[int]
    """Minimum number of digits. Default: 1."""
    next: str
    """The next step."""
    otherwise: str
    """The next step if too few digits are entered."""
    say: list[SayDocument]
    """The message to play."""
    times: NotRequired[int]
    """How many times to prompt. Default: 2."""
    wait_s: NotRequired[int]
    """Seconds to wait for the next digit. Default: 5."""


class ConfigStatus(TypedDict):
    """The node's active configuration."""
    version: int
    """Increases with each change."""


class Conversation(TypedDict):
    """A conversation with its events."""
    conversationId: str
    events: list[TimelineEvent]
    """In chronological order."""
    sip: NotRequired[str]
    """The location of the SIP trace, if it was stored."""


class ConversationAnswer(TypedDict):
    """One conversation."""
    callSid: NotRequired[str]
    """Addition: for `addCall`, the third party's call ID."""
    conversation: NotRequired[ConversationRecord]
    """The conversation."""
    conversationSid: NotRequired[str]
    """The conversation ID. Present if a call was accepted."""
    errorDetail: NotRequired[str]
    """Addition: what was wrong, where, and what was expected."""
    statusCode: str
    """`00000` for success, otherwise a five-digit error code. See /docs/errors."""
    statusMsg: str
    """`success`, or a short error message."""


class ConversationEnvelope(TypedDict):
    """The envelope of every response."""
    callSid: NotRequired[str]
    """Addition: for `addCall`, the third party's call ID."""
    conversationSid: NotRequired[str]
    """The conversation ID. Present if a call was accepted."""
    errorDetail: NotRequired[str]
    """Addition: what was wrong, where, and what was expected."""
    statusCode: str
    """`00000` for success, otherwise a five-digit error code. See /docs/errors."""
    statusMsg: str
    """`success`, or a short error message."""


# One leg.
ConversationLeg = TypedDict(
    "ConversationLeg",
    {
        "answerTime": 'str',
        # `0` the caller, `1` the callee, `2`… third parties.
        "callSeq": 'str',
        "callSid": 'str',
        # `initiated`, `ringing`, `answered`, `completed`; `""` before it is dialled.
        "callStatus": 'str',
        # `completed`, `no-answer`, `time-out` or `failed`, once the leg has ended.
        "cause": 'str',
        # Talk time in seconds, from answer to hang-up.
        "duration": 'str',
        # The caller ID.
        "from": 'str',
        "ringTime": 'str',
        # The final SIP status.
        "sipCode": 'str',
        "startTime": 'str',
        "stopTime": 'str',
        "to": 'str',
    },
)


class ConversationRecord(TypedDict):
    """A queued, active or ended conversation."""
    accountSid: str
    apiVersion: str
    """The SoftVersion in the request path."""
    appSid: str
    bridgeTime: str
    """When the parties were connected."""
    byeType: str
    """The hang-up reason, `0` to `5`, as in the CDR. Set once the state is `ended`."""
    calls: list[ConversationLeg]
    """In dialling order."""
    conversationSid: str
    createTime: str
    """When it was accepted."""
    endTime: str
    """When it ended."""
    endedBy: str
    """`caller`, `callee`, `third_party`, `api`, `time_limit` or `platform`."""
    hangupReason: str
    """A one-word hang-up reason."""
    recordingDuration: str
    """The recording's duration, in seconds."""
    recordingSid: str
    recordingUrl: str
    """A new link to the recording, once it is ready."""
    state: str
    """`waiting`, `calling_caller`, `calling_callee`, `connected`, `adding`, `ending`, `under_way`
    (on an unreachable node) or `ended`.
    """
    timeline: list[ConversationTimelineEntry]
    """The events so far, in order."""
    userData: str


class ConversationSip(TypedDict):
    """The SIP messages of a conversation."""
    conversationId: str
    dropped: int
    """The number of messages dropped at the size limit."""
    legs: list[SipLeg]
    """The calls and attempts that the messages belong to."""
    messages: list[SipMessage]
    """In chronological order."""


class ConversationSummary(TypedDict):
    """A conversation in a list."""
    bridgeTime: str
    byeType: str
    callee: str
    caller: str
    conversationSid: str
    createTime: str
    endTime: str
    endedBy: str
    hangupReason: str
    state: str
    """The conversation's state, with the same values as in a single conversation."""
    userData: str


class ConversationTimeline(TypedDict):
    """A conversation's complete history."""
    conversation: TimelineHead
    deliveries: list[CallbackDelivery]
    """The callbacks in order of creation, each with all its attempts."""
    events: list[ConversationTimelineEvent]
    """The events, in chronological order."""
    legs: list[TimelineLeg]
    """Sorted by position in the conversation."""
    recordings: list[Recording]


class ConversationTimelineEntry(TypedDict):
    """A timeline event."""
    callSeq: str
    """The event's leg, or `""` if it concerns the whole conversation."""
    detail: Any
    """Event details, which depend on `event`."""
    event: str
    """The event type: `dialling`, `ringing`, `answered`, `connected`, `recording_started`,
    `ended`, `talk_finished`, …
    """
    seq: str
    """The position in the conversation, from 0."""
    timestamp: str


class ConversationTimelineEvent(TypedDict):
    """A timeline event."""
    at: str
    detail: Any
    """Event details, which depend on `kind`."""
    kind: str
    """The event type: `accepted`, `gate_decided`, `dialling`, `ringing`, `answered`, `key_pressed`, …,
    `media_measured`, `callback_delivered`, `callback_failed`.
    """
    leg: NotRequired[int]
    """The event's leg, matching `leg` in `legs`."""
    offsetMs: int
    """Milliseconds since the first event."""
    seq: int
    """A stable number, unique in the conversation. Events are sorted by time, not by this number."""
    title: Bilingual
    """A readable description."""


class ConversationsAnswer(TypedDict):
    """A page of conversations."""
    callSid: NotRequired[str]
    """Addition: for `addCall`, the third party's call ID."""
    conversationSid: NotRequired[str]
    """The conversation ID. Present if a call was accepted."""
    conversations: NotRequired[list[ConversationSummary]]
    """Newest first, including active conversations."""
    errorDetail: NotRequired[str]
    """Addition: what was wrong, where, and what was expected."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    statusCode: str
    """`00000` for success, otherwise a five-digit error code. See /docs/errors."""
    statusMsg: str
    """`success`, or a short error message."""


class Credentials(TypedDict):
    """Sign-in credentials."""
    account: NotRequired[str]
    """The AccountSid, if the email address belongs to several accounts. The 409 response lists them.
    Empty for the platform itself.
    """
    code: NotRequired[str]
    """The six-digit two-factor code, or a recovery code."""
    email: str
    """The user's email address."""
    password: str
    """The user's password."""


class DatabaseStatus(TypedDict):
    """The database status."""
    bytes: int
    kind: str
    """`sqlite` or `postgresql`."""


class DayUsage(TypedDict):
    """The usage of one day."""
    date: str
    """The date, such as `2026-11-24`."""
    usage: UsageCounts


class DeadLetter(TypedDict):
    """A job that was abandoned."""
    at: str
    """When it was abandoned."""
    attempts: int
    """The number of attempts."""
    error: str
    """The last error."""
    held: bool
    """Whether the job is held until you retry it, because its process crashed repeatedly. Other jobs
    keep their schedule and leave the list when they succeed.
    """
    id: str
    payload: Any
    """The IDs in the job's payload. Empty for periodic jobs without parameters."""
    queue: str
    since: str
    """When it first failed."""


class DeadLetterPage(TypedDict):
    """A page of dead letters."""
    deadLetters: list[DeadLetter]
    """Newest first."""
    nextCursor: NotRequired[str]


class DeliveryPage(TypedDict):
    """A page of deliveries."""
    deliveries: list[CallbackDelivery]
    """Newest first."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""


class DestinationDocument(TypedDict):
    """A call destination. Set exactly one field."""
    agent: NotRequired[str]
    """Route to an agent's current phone."""
    flow: NotRequired[str]
    """Route to a flow."""
    number: NotRequired[str]
    """Route to an external number."""
    queue: NotRequired[str]
    """Route to a queue."""


class DiskStatus(TypedDict):
    """Disk space, in bytes."""
    free: int
    total: int


class DoNotCall(TypedDict):
    """A do-not-call entry."""
    addedAt: str
    addedBy: str
    """The credential that added it."""
    note: str
    number: str
    """The number in national format."""


class DoNotCallPage(TypedDict):
    """A page of the do-not-call list."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    numbers: list[DoNotCall]
    """Newest first."""


class Envelope(TypedDict):
    """The envelope of every response."""
    callid: NotRequired[str]
    """The call ID. Present if a call was accepted."""
    errorCode: NotRequired[str]
    """Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
    /docs/errors.
    """
    errorDetail: NotRequired[str]
    """Addition: what was wrong, where, and what was expected."""
    requestid: NotRequired[str]
    """The request ID."""
    statusCode: str
    """`0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
    invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
    """
    statusmsg: str
    """`succ`, or a short error message."""


class FailedConversation(TypedDict):
    """A conversation that failed."""
    applicationSid: str
    at: str
    conversationId: str
    kind: str
    """`notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`."""
    reason: Bilingual
    to: str
    """The number that was not reached."""


class FailingReceiver(TypedDict):
    """A URL with callbacks that are retrying, have failed or are held."""
    disabled: bool
    """Whether delivery to this URL is suspended until its callbacks are resent."""
    lastError: NotRequired[str]
    since: NotRequired[str]
    """When the oldest of these callbacks was created."""
    url: str


class FirstCode(TypedDict):
    """A two-factor confirmation."""
    code: str
    """The six-digit code from the app."""


class FlowDocument(TypedDict):
    """An IVR flow: linked steps that handle a call before it reaches an agent."""
    application: NotRequired[str]
    """The application whose media library has the audio files. Required if the flow plays any."""
    name: str
    """The name."""
    start: str
    """The first step."""
    steps: dict[str, StepDocument]
    """The steps by name."""
    title: NotRequired[str]
    """A display name."""


class FlowDraft(TypedDict):
    """A flow to validate."""
    document: dict[str, Any]
    """A `FlowDocument`, which may be invalid."""


class FlowEvent(TypedDict):
    """An event of a simulated call."""
    detail: NotRequired[str]
    """The key, target or cause."""
    flow: str
    say: NotRequired[list[FlowSpeech]]
    step: str
    type: str
    """`step`, `say`, `key`, `invalid_key`, `timeout`, `ask`, `ask_failed`, `stream`, `stream_failed`,
    `queue`, `queue_left`, `transfer`, `transfer_failed`, `voicemail`, `warning` or `hang_up`.
    """


class FlowInput(TypedDict):
    """What happens next. Give exactly one field."""
    fail: NotRequired[str]
    """`error` for an `ask` or a stream; `no_answer` for a transfer; `full`, `late` or `nobody` for a
    queue.
    """
    keys: NotRequired[str]
    """Keys, pressed without waiting for prompts between them."""
    reply: NotRequired[Any]
    """The reply to an `ask` step, or the handover of a `stream` step:
    `{"next": "step", "keep": {"name": "value"}}`.
    """
    timeout: NotRequired[bool]
    """The caller presses nothing."""


class FlowProblem(TypedDict):
    """An invalid field of a flow."""
    field: str
    """Its path, such as `steps.welcome.play.next`; empty for the whole document."""
    message: str


class FlowResource(TypedDict):
    document: FlowDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class FlowResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[FlowResource]


class FlowRollback(TypedDict):
    """The version to restore."""
    version: int


class FlowSimulation(TypedDict):
    """Where a simulated call is, and how it got there."""
    events: list[FlowEvent]
    flow: str
    state: str
    """`keys`, `ask`, `stream`, `queue`, `transfer`, `voicemail` or `ended`."""
    step: str
    target: NotRequired[str]
    """The URL, queue, agent or number that the call waits for."""
    variables: dict[str, str]


class FlowSimulationRequest(TypedDict):
    """A call to simulate. Give either `flow` or `document`."""
    at: NotRequired[str]
    """The time of the call (RFC 3339). Default: now."""
    called: NotRequired[str]
    """The number that was dialled."""
    caller: NotRequired[str]
    """The caller's number. Default: withheld."""
    document: NotRequired[Any]
    """A draft `FlowDocument`."""
    flow: NotRequired[str]
    """The name of a stored flow."""
    inputs: NotRequired[list[FlowInput]]
    """At most 200."""


class FlowSpeech(TypedDict):
    """An item that the caller hears, with its variables filled in."""
    content: str
    lang: str
    type: str


class FlowValidation(TypedDict):
    """The result of a validation."""
    problems: list[FlowProblem]
    """Empty if the flow is valid."""


class FlowVersion(TypedDict):
    """A flow as it was saved."""
    createdAt: str
    document: Any
    """A `FlowDocument`."""
    version: int


class FlowVersionList(TypedDict):
    """A flow's versions."""
    versions: list[FlowVersion]
    """Newest first."""


class FlowWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: FlowResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class ForgottenPassword(TypedDict):
    """A password reset request."""
    email: str
    """The user's email address."""


class HangUpStepDocument(TypedDict):
    """Ends the call."""
    say: NotRequired[list[SayDocument]]
    """The message played first. Default: none."""


# A time range within a day.
HoursDocument = TypedDict(
    "HoursDocument",
    {
        # `HH:MM`
        "from": 'str',
        # `HH:MM`, later than `from`, up to `24:00`.
        "to": 'str',
    },
)


class HoursStepDocument(TypedDict):
    """Branches on business hours."""
    closed: str
    """The next step outside business hours."""
    holiday: NotRequired[str]
    """The next step on special days without hours. Default: the same as `closed`."""
    open: str
    """The next step during business hours."""
    schedule: str
    """The schedule."""


class InboundNumberDocument(TypedDict):
    """An inbound number (DID) of an account."""
    application: str
    """The application that receives its callbacks and owns its call records."""
    caller_id_pool: NotRequired[str]
    """A pool to choose the caller ID of outgoing legs from. Default: show this number."""
    mask_numbers: NotRequired[bool]
    """Whether to mask callers' numbers in callbacks, events and records. Default: false."""
    name: NotRequired[str]
    """A display name, such as `Hotline`."""
    number: str
    """The phone number. Inbound calls match it in any format."""
    to: NotRequired[DestinationDocument]
    """The destination of its calls. Default: the application's backend is notified and routes them."""
    trunks: NotRequired[list[str]]
    """The trunks that deliver its calls. Default: any."""


class InboundNumberResource(TypedDict):
    document: InboundNumberDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class InboundNumberResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[InboundNumberResource]


class InboundNumberWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: InboundNumberResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class Invitation(TypedDict):
    """A pending invitation."""
    createdAt: str
    email: str
    expiresAt: str
    id: str
    invitedBy: str
    """The creator of the invitation."""
    name: NotRequired[str]
    role: str


class InvitationLink(TypedDict):
    """An invitation with its link."""
    email: str
    expiresAt: str
    id: str
    """The ID used to revoke the invitation."""
    role: Role
    url: str
    """The link, for the invited user only. It is returned only once."""


class InvitationList(TypedDict):
    """The account's invitations."""
    invitations: list[Invitation]
    """Pending invitations, newest first."""


class JobQueue(TypedDict):
    """A background job queue, across all nodes."""
    done: int
    """The number of successful runs since installation."""
    everyS: NotRequired[int]
    """The interval of a periodic job, in seconds. Absent if the job runs on demand."""
    failed: int
    lastDurationMs: NotRequired[int]
    lastError: NotRequired[str]
    """The last error. Later runs may have succeeded."""
    lastErrorAt: NotRequired[str]
    lastRunAt: NotRequired[str]
    """When the last run started."""
    name: str
    oldestWaitingS: NotRequired[int]
    """The wait of the oldest due job, in seconds."""
    running: int
    waiting: int
    """The number of due jobs that have not started. Counts callbacks for `wake_delivery` and exports
    for `exports`.
    """


class JobQueues(TypedDict):
    """All job queues."""
    queues: list[JobQueue]
    """By name."""


class JobSchedule(TypedDict):
    """A recurring campaign or export of an account."""
    accountSid: str
    cron: str
    """A cron expression (minute, hour, day, month, weekday) in the account's or schedule's time zone."""
    id: str
    """The ID of the campaign or export schedule."""
    kind: ScheduledKind
    nextAt: str


class JobSchedulePage(TypedDict):
    """A page of schedules."""
    nextCursor: NotRequired[str]
    schedules: list[JobSchedule]
    """Sorted by next run time."""


class LimitsDocument(TypedDict):
    """An account's limits. An omitted field sets no account-level limit."""
    calls_per_callee_a_day: NotRequired[int]
    """Maximum calls to one callee per day in the callee's time zone, across notifications, batches and campaigns."""
    calls_per_callee_a_week: NotRequired[int]
    """The same limit per week, starting on Monday."""
    max_calls: NotRequired[int]
    """Maximum concurrent calls."""
    max_cps: NotRequired[int]
    """Maximum new calls per second."""
    queue_max_len: NotRequired[int]
    """Maximum calls waiting for a free channel. Default: the node's `calls.queue_max_len`."""
    speech_chars_per_min: NotRequired[int]
    """Maximum characters synthesised per minute on each node. Default: the node's `speech.chars_per_min`."""


class Link(TypedDict):
    """Details of an invitation or password reset link."""
    account: NotRequired[str]
    """The account's name."""
    email: str
    """The recipient's email address."""
    purpose: LinkPurpose


class LinkToken(TypedDict):
    """A link's token."""
    token: str
    """The value after `#token=` in the link."""


class ListPreview(TypedDict):
    """A file as an import would read it. Numbers that are already on the list count as `numbers`."""
    columns: list[PreviewColumn]
    """The detected columns. Empty for a do-not-call file without a header."""
    duplicates: int
    """Numbers that the file repeats."""
    numbers: int
    """Distinct valid numbers."""
    reasons: list[RejectedLine]
    """The first 100 rejected rows."""
    rejected: int
    """Rejected rows."""
    rows: list[PreviewRow]
    """The first 5 numbers."""
    to: NotRequired[str]
    """For a batch only: all valid numbers, separated by commas, to send as its `to`."""


# An active conversation.
LiveConversation = TypedDict(
    "LiveConversation",
    {
        "applicationSid": 'str',
        "conversationId": 'str',
        # The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown.
        "from": 'NotRequired[str]',
        # `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`.
        "kind": 'str',
        # The node that runs it.
        "node": 'NotRequired[str]',
        # When its request was accepted.
        "startedAt": 'str',
        # `queued` (waiting for a free channel), `dialing`, `ringing` or `answered`.
        "state": 'str',
        # The called number. For click-to-call, the callee.
        "to": 'str',
    },
)


class LiveConversations(TypedDict):
    """Current call activity."""
    conversations: list[LiveConversation]
    """Newest first."""


class LiveLoad(TypedDict):
    """Current call activity."""
    calls: int
    conversations: int
    maxCalls: NotRequired[int]
    """The account's maximum concurrent calls."""
    queued: int
    """Calls waiting for a free channel."""


class LoggedRequest(TypedDict):
    """A logged request and its response. Passwords, tokens, codes and files are removed."""
    address: str
    """The client's IP address."""
    at: str
    code: NotRequired[str]
    """The published API's `statusCode`, or a problem's `code`."""
    credential: NotRequired[str]
    """The credential used. Absent if it was invalid."""
    errorCode: NotRequired[str]
    """The five-digit error code, if the request failed."""
    id: str
    """The response's `x-request-id`."""
    latencyMs: int
    method: str
    path: str
    """The path, including the query string."""
    requestBody: NotRequired[str]
    """The start of the request body, if it was JSON."""
    requestId: NotRequired[str]
    """The `requestid` or `conversationSid` returned, which identifies the timeline."""
    responseBody: NotRequired[str]
    """The start of the response body. Omitted for successful reads."""
    status: int
    """The HTTP status."""


class LoggedRequestPage(TypedDict):
    """A page of requests."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    requests: list[LoggedRequest]
    """Newest first."""


class Me(TypedDict):
    """A signed-in user."""
    account: NotRequired[AccountName]
    """The user's account. Absent for operators, who select one with `Yunling-Account`."""
    email: str
    name: NotRequired[str]
    role: Role
    scopes: list[str]
    """The user's scopes in the account."""
    secondFactor: bool
    """Whether two-factor authentication is on."""
    zone: str
    """The time zone of the 14-digit timestamps in call records, such as `Asia/Shanghai`."""


class Media(TypedDict):
    """An audio file in a media library."""
    appid: str
    bytes: NotRequired[int]
    """The file size, in bytes."""
    channels: NotRequired[int]
    """The original channel count. Playback is mono."""
    format: NotRequired[str]
    """The file format: `WAV`, `MP3`, `AAC`, `Ogg Vorbis` or `FLAC`."""
    lengthMs: int
    """The duration, in milliseconds."""
    loudness: NotRequired[MediaLoudness]
    managedBy: str
    """The file's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    name: str
    """The name used in `contents` and `finishvoice`."""
    normalised: bool
    """Whether loudness was normalised to -20 LUFS."""
    rateHz: NotRequired[int]
    """The original sample rate. Playback uses 8 kHz."""
    sha256: str
    """SHA-256 of the file, hexadecimal."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""
    warnings: list[MediaWarning]
    """Audio quality warnings. They never prevent playback."""


class MediaDocument(TypedDict):
    """An audio file in a media library. The audio is stored separately, under its hash."""
    name: str
    """The name used in `contents`."""
    normalise: NotRequired[bool]
    """Whether to normalise loudness. Default: true."""
    sha256: str
    """The SHA-256 (64 hex digits) of a file that the account already has. Add new files by upload or with `yunling apply`."""


class MediaLoudness(TypedDict):
    """The integrated loudness (EBU R 128) of the telephone-band audio."""
    afterLufs: float
    """The playback loudness."""
    beforeLufs: float
    """The original loudness."""
    truePeakDbtp: float
    """The true peak at playback, in dB relative to full scale."""


class MediaPage(TypedDict):
    """A page of a media library."""
    media: list[Media]
    """By name."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""


class MediaQuality(TypedDict):
    """Reception statistics for a leg (RFC 3550)."""
    jitterMs: float
    """Interarrival jitter."""
    lostPercent: float
    """Packet loss, in percent."""
    packets: int
    """Packets received."""
    reportedLostPercent: NotRequired[float]
    """Packet loss reported by the peer, if available."""
    roundTripMs: NotRequired[float]


class MediaResource(TypedDict):
    document: MediaDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class MediaResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[MediaResource]


class MediaStream(TypedDict):
    """A connected stream."""
    streamSid: str
    """The `streamSid` of its messages."""


class MediaStreamHandover(TypedDict):
    """What follows a two-way stream. Without fields, the call continues as if the server had closed it."""
    keep: NotRequired[dict[str, str]]
    """Call variables to set, for later steps and the screen pop."""
    next: NotRequired[str]
    """One of the `next` steps of the flow's `stream` step."""
    to: NotRequired[CallDestination]
    """A destination. Takes precedence over `next`."""


class MediaWarning(TypedDict):
    """A warning about an audio file."""
    code: str
    """`clipped`, `silent`, `long_silence`, `mixed_to_mono`, `channels_cancel`, `too_quiet`,
    `peaks_limited` or `damaged_parts_left_out`.
    """
    text: str


class MediaWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: MediaResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class MenuStepDocument(TypedDict):
    """Lets the caller choose an option by key. Keys are accepted during the prompt."""
    keys: dict[str, str]
    """The step for each key: `0` to `9`, `*` or `#`."""
    otherwise: str
    """The next step if no option is chosen."""
    say: list[SayDocument]
    """The message to play."""
    times: NotRequired[int]
    """How many times to play the prompt if no valid key is pressed. Default: 2."""
    wait_s: NotRequired[int]
    """Seconds to wait for a key after the prompt. Default: 5."""
    wrong_key: NotRequired[list[SayDocument]]
    """The message played after an invalid key."""


class MessageTemplateDocument(TypedDict):
    """A saved text. Notifications, batches and campaigns use it with the content type `template`."""
    lang: NotRequired[Literal["zh", "en"]]
    """`zh` or `en`. Default: `zh`."""
    name: str
    """The name."""
    text: str
    """The text to speak, at most 500 characters. `{name}` is replaced by that variable."""
    title: NotRequired[str]
    """A display name."""


class MessageTemplateResource(TypedDict):
    document: MessageTemplateDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class MessageTemplateResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[MessageTemplateResource]


class MessageTemplateWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: MessageTemplateResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class MintedApiKey(TypedDict):
    """A newly created API key."""
    id: str
    """The ID used to revoke the key."""
    key: str
    """The secret key. It is returned only once."""


class MintedSecret(TypedDict):
    """A generated secret."""
    account: str
    key: str
    kind: str
    name: str
    secret: str


class MonthlyUsage(TypedDict):
    """An account's usage in one calendar month."""
    applications: list[ApplicationUsage]
    """The applications that had calls."""
    callTypes: list[CallTypeUsage]
    """The call types that occurred."""
    days: list[DayUsage]
    """Every day of the month, oldest first."""
    month: str
    """The month, such as `2026-11`."""
    total: UsageCounts
    zone: str
    """The account's time zone, which defines the days."""


class NewAccount(TypedDict):
    """The resource to create. The server generates its `sid`."""
    cdr_keep_days: NotRequired[int]
    """Retention of call records and conversation data, in days. Default: unlimited. Recordings have their own retention period."""
    limits: NotRequired[LimitsDocument]
    """The account's limits. Default: no account-level limits."""
    name: NotRequired[str]
    """A display name."""
    parent: NotRequired[str]
    """The parent account, whose owners can also act in this sub-account."""
    status: NotRequired[Literal["active", "suspended"]]
    """The account status. Default: active."""
    token: NotRequired[Union[str, dict[str, Any]]]
    """The initial AccountToken, stored hashed. Later changes to this field are ignored."""
    zone: NotRequired[str]
    """The time zone of the account's timestamps. Default: the node's."""


class NewApiKey(TypedDict):
    """The API key to create."""
    allowedAddresses: NotRequired[list[str]]
    """Up to 64 allowed IP addresses or ranges, such as `203.0.113.0/24`, `2001:db8::/32` and
    `198.51.100.7`. If omitted or empty, any address is allowed. The restriction does not apply to
    browser tokens that the key creates.
    """
    label: str
    """A label that describes the key's purpose."""
    scopes: list[Scope]
    """The key's scopes. At least one is required."""


class NewApplication(TypedDict):
    """The resource to create. The server generates its `sid`."""
    agent_url: NotRequired[str]
    """Receives agents' status and call events. Default: none are sent."""
    answerime: NotRequired[bool]
    """Whether result callbacks also include `answerime`, the published sample's misspelling. Default: false."""
    cdr_url: NotRequired[str]
    """The default CDR callback URL for click-to-call."""
    destinations: NotRequired[list[Literal["mobile", "landline", "toll_free400", "toll_free800", "short", "foreign"]]]
    """Allowed destination classes. Default: mobiles and landlines."""
    inbound_url: NotRequired[str]
    """The URL that routes calls to inbound numbers without a `to`."""
    name: NotRequired[str]
    """A display name."""
    notice_url: NotRequired[str]
    """The result callback URL for notifications and verification codes. Default: no callbacks."""
    origins: NotRequired[list[str]]
    """Web origins allowed to dial with browser tokens. Default: none."""
    record_agent_calls: NotRequired[bool]
    """Whether to record forwarded calls and agent calls outside queues. Default: true."""
    recording_keep_days: NotRequired[int]
    """Recording retention, in days. Default: the node's setting."""
    recording_link_s: NotRequired[int]
    """The lifetime of a recording link, in seconds. Default: the node's setting."""
    recording_url: NotRequired[str]
    """The callback URL notified when a recording is ready. Default: no callbacks."""
    semantic_status: NotRequired[bool]
    """Whether errors use their own HTTP status. Default: false, so the status is always 200, as published."""
    status_url: NotRequired[str]
    """The default status callback URL for click-to-call."""
    webhook_secret: NotRequired[Union[str, dict[str, Any]]]
    """The initial callback signing secret (Standard Webhooks), stored encrypted. Later changes to this field are ignored: rotate the secret instead, which keeps two active."""


class NewBrowserToken(TypedDict):
    """Restrictions for a browser token. All fields are optional."""
    agentNo: NotRequired[str]
    """Lets the page pass the token to PhoneKit as this agent, in place of `pwd`."""
    caller: NotRequired[str]
    """The only caller number that the page can use."""
    subject: NotRequired[str]
    """The token's user, such as an agent ID in your system. Tokens with the same subject can read and
    end the same conversations. If omitted, the token shares its conversations with no other.
    """
    ttlS: NotRequired[int]
    """The lifetime in seconds, 1 to 3600. Default: 600."""
    userData: NotRequired[str]
    """The `userData` for calls placed by the page."""


class NewCampaign(TypedDict):
    """A campaign's message, schedule, retries and caller IDs."""
    appid: str
    """The application."""
    callerIds: NotRequired[CampaignCallerIds]
    """Caller ID selection. Default: the application's first caller ID."""
    caps: NotRequired[CampaignCaps]
    """Call limits per callee, across all of the account's campaigns."""
    cdrUrl: NotRequired[str]
    """URL for result callbacks. By default, the application's current `notice_url`. In an update, omit
    it to keep it, or send an empty string to return to the default.
    """
    contents: NotRequired[list[CampaignContent]]
    """The message, as in a voice notification. `{name}` in a `content` is replaced by the contact
    list's `name` column. Required unless `queue` or `flow` is set.
    """
    cron: NotRequired[str]
    """Makes the campaign recurring: minute, hour, day of month, month and day of week, in `zone`. Each
    run calls the whole list.
    """
    endsAt: NotRequired[str]
    """No calls are placed at or after this time (RFC 3339)."""
    finishedUrl: NotRequired[str]
    """The URL that receives one `campaignFinished` callback when the campaign ends. Default: none."""
    finishkey: NotRequired[str]
    """The confirmation key."""
    finishvoice: NotRequired[str]
    """The audio file played after the confirmation key."""
    flow: NotRequired[str]
    """Starts customers who answer in this flow, instead of playing `contents`. The contact list's
    columns become call variables.
    """
    holidays: NotRequired[list[str]]
    """Dates without calls, in the callee's time zone."""
    inheritedCdrUrl: NotRequired[str]
    """Returned while `cdrUrl` is inherited. A definition sent with the same URL in both fields inherits."""
    lang: NotRequired[str]
    """The default language of the contents: `zh` or `en`."""
    name: str
    """A display name."""
    nationalCalendar: NotRequired[bool]
    """Follows the operator's national calendar: no calls on its holidays, and Monday's hours on its
    make-up workdays if `windows` cover Monday to Friday.
    """
    queue: NotRequired[str]
    """Connects customers who answer to this queue, dialling one customer per free agent. `contents` is
    then an optional greeting, played once.
    """
    repeatkey: NotRequired[str]
    """The replay key."""
    retries: NotRequired[list[CampaignRetry]]
    """Retry rules, at most one per outcome."""
    schedule: NotRequired[str]
    """A `schedules` resource of the account. Calls are made only while it is open, including its
    make-up workdays.
    """
    startsAt: NotRequired[str]
    """The earliest time to place calls (RFC 3339)."""
    times: NotRequired[int]
    """The play count, 1 to 3. Default: 2."""
    userdata: NotRequired[str]
    """Returned in result callbacks for rows without their own `userdata`."""
    windows: NotRequired[list[CallingWindow]]
    """Calling hours in the callee's time zone. Default: the hours that the operator allows."""
    zone: NotRequired[str]
    """The time zone used if it cannot be derived from the number. Default: the account's."""
    zones: NotRequired[list[ZoneOfPrefix]]
    """Time zones by number prefix. They override the built-in ones."""


class NewDoNotCall(TypedDict):
    """The number to add to the do-not-call list."""
    note: NotRequired[str]
    """A note, such as the reason."""
    number: str
    """The phone number, in any format."""


# A customer to dial into a flow.
NewFlowCall = TypedDict(
    "NewFlowCall",
    {
        # The application.
        "appSid": 'str',
        # The flow that starts when the customer answers.
        "flow": 'str',
        # The caller ID. Default: the application's first.
        "from": 'NotRequired[str]',
        # A pool to choose the caller ID from.
        "fromPool": 'NotRequired[str]',
        # The customer's number.
        "to": 'str',
        # Returned in events and the CDR. At most 256 bytes.
        "userData": 'NotRequired[str]',
        # Call variables for prompts, branches, media streams and the screen pop. At most 64, with names of
        # up to 64 bytes and values of up to 256.
        "variables": 'NotRequired[dict[str, str]]',
    },
)


class NewInvitation(TypedDict):
    """The user to invite."""
    email: str
    name: NotRequired[str]
    """A display name."""
    role: Role
    """The user's role. It cannot exceed your own permissions."""


class NewMediaStream(TypedDict):
    """A WebSocket server that speaks the Twilio Media Streams protocol."""
    listenOnly: NotRequired[bool]
    """Whether the call continues while the server listens to both directions. Default: false."""
    maxS: NotRequired[int]
    """The maximum duration of a two-way stream, in seconds. Default: 1800."""
    otherwise: NotRequired[CallDestination]
    """Where the caller goes if a two-way stream breaks or reaches `maxS`. Default: hang up."""
    parameters: NotRequired[dict[str, str]]
    """Sent in `customParameters`. At most 64, with names of up to 64 bytes and values of up to 256."""
    url: str
    """A `ws://` or `wss://` URL."""


class NewPassword(TypedDict):
    """A password change."""
    current: str
    """The current password."""
    new: str
    """The new password, 8 to 256 characters."""


# A customer to dial when an agent is free.
NewQueueCall = TypedDict(
    "NewQueueCall",
    {
        # The application.
        "appSid": 'str',
        # The caller ID. Default: the application's first.
        "from": 'NotRequired[str]',
        # A pool to choose the caller ID from.
        "fromPool": 'NotRequired[str]',
        # The queue.
        "queue": 'str',
        # The customer's number.
        "to": 'str',
        # Returned in events and the CDR. At most 256 bytes.
        "userData": 'NotRequired[str]',
    },
)


class NodeStatus(TypedDict):
    """A node."""
    isAlive: bool
    isThis: bool
    """Whether this is the responding node."""
    leaseUntil: str
    """When the node's lease expires. It is renewed every second."""
    node: str
    """The node number."""
    roles: list[str]
    """The node's roles: any of `api`, `calls` and `workers`."""
    startedAt: NotRequired[str]
    version: NotRequired[str]
    """The node's software version."""


class NoticeAnswer(TypedDict):
    """A request with its calls."""
    callid: NotRequired[str]
    """The call ID. Present if a call was accepted."""
    calls: NotRequired[list[CallRecord]]
    """The request's calls, newest first."""
    errorCode: NotRequired[str]
    """Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
    /docs/errors.
    """
    errorDetail: NotRequired[str]
    """Addition: what was wrong, where, and what was expected."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    request: NotRequired[NoticeRecord]
    """The request."""
    requestid: NotRequired[str]
    """The request ID."""
    statusCode: str
    """`0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
    invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
    """
    statusmsg: str
    """`succ`, or a short error message."""


class NoticeContent(TypedDict):
    """One item of a message."""
    content: Union[str, float]
    """`voice`: an audio file in the application's media library. `time`: `YYYY-MM-DD`,
    `YYYY-MM-DD HH:mm:ss` or `HH:mm`. `money`: an amount in yuan with at most 2 decimals. `number`:
    a cardinal number. `digits`: digits and letters, read one by one. Additions: `text`: free text of
    at most 500 characters, if the operator has configured text to speech. `template`: the name of a
    message template.
    """
    lang: NotRequired[Lang]
    """Addition: the language of this item."""
    type: ContentType
    """The type of `content`."""


# An accepted request.
NoticeRecord = TypedDict(
    "NoticeRecord",
    {
        # The SoftVersion in the request path.
        "apiVersion": 'str',
        "appid": 'str',
        # When it was accepted.
        "createtime": 'str',
        # The requested caller ID.
        "from": 'str',
        "requestid": 'str',
        # `accepted`, `expanding`, `cancelled` or `finished`.
        "state": 'str',
        # The `to` value from the request.
        "to": 'str',
        "userdata": 'str',
    },
)


# A voice notification to one number. Scalar values can be strings or numbers. Unknown fields are
# ignored.
NoticeRequest = TypedDict(
    "NoticeRequest",
    {
        # The application ID.
        "appid": 'Union[str, float]',
        # Addition: the result callback URL. Overrides the application's.
        "cdrUrl": 'NotRequired[Union[str, float]]',
        # The items to play, in order.
        "contents": 'list[NoticeContent]',
        # Addition: an extension, sent as DTMF one second after the answer and before the contents. 1 to 32
        # of `0`-`9`, `*` and `#`; each comma adds a pause of one second.
        "extension": 'NotRequired[Union[str, float]]',
        # The confirmation key. Takes precedence over `repeatkey`.
        "finishkey": 'NotRequired[Union[str, int]]',
        # An audio file from the application's media library, played after `finishkey`.
        "finishvoice": 'NotRequired[Union[str, float]]',
        # The caller ID. Default: the application's first allowed caller ID.
        "from": 'NotRequired[Union[str, float]]',
        # Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
        "fromPool": 'NotRequired[Union[str, float]]',
        # Addition: the default language of the contents.
        "lang": 'NotRequired[Lang]',
        # The replay key. The message plays at most 10 times in total.
        "repeatkey": 'NotRequired[Union[str, int]]',
        # Addition: the status callback URL. Overrides the application's.
        "statusUrl": 'NotRequired[Union[str, float]]',
        # The play count, excluding replays that the listener requests.
        "times": 'NotRequired[Union[int, Literal["1", "2", "3"]]]',
        # The number to call: a mobile, or a landline with area code. A +86, 0086 or 86 prefix, spaces,
        # hyphens and parentheses are accepted.
        "to": 'Union[str, float]',
        # Your own data, returned in the result callback. At most 4 KiB of UTF-8.
        "userdata": 'NotRequired[Union[str, float]]',
        # Addition: a value for each `{name}` in the contents.
        "variables": 'NotRequired[dict[str, Union[str, float]]]',
    },
)


# A time range on given days of the week.
OpenHoursDocument = TypedDict(
    "OpenHoursDocument",
    {
        # The days of the week. Default: every day.
        "days": 'NotRequired[list[Literal["mon", "tue", "wed", "thu", "fri", "sat", "sun"]]]',
        # `HH:MM`
        "from": 'str',
        # `HH:MM`, later than `from`, up to `24:00`. Use two entries for an overnight range.
        "to": 'str',
    },
)


class Overview(TypedDict):
    """An overview of the account's calls."""
    callbacks: CallbackHealth
    hours: list[CallHour]
    """The requested hours in the account's time zone, oldest first, ending with the current hour."""
    lately: list[FailedConversation]
    """Recently failed conversations, newest first."""
    live: LiveLoad
    today: CallDay


class OwnPassword(TypedDict):
    """A password confirmation."""
    password: str


class PasswordReset(TypedDict):
    """A password reset link."""
    expiresAt: str
    url: str
    """The link, for this user only. It is returned only once."""


class PlannedHour(TypedDict):
    """Numbers that become due within one hour."""
    at: str
    """The start of the hour."""
    numbers: int


class PlannedNumber(TypedDict):
    """The dry-run result for one number."""
    at: NotRequired[str]
    """The earliest call time."""
    because: NotRequired[str]
    """A description of the rule."""
    callerId: NotRequired[str]
    """The caller ID that would be used."""
    fate: str
    """`called`, `later`, `never` or `refused`."""
    number: str
    """The number in national format."""
    rule: NotRequired[str]
    """The deciding rule."""


class PlayStepDocument(TypedDict):
    """Plays a message."""
    next: str
    """The next step."""
    say: list[SayDocument]
    """The message to play."""


class Policy(TypedDict):
    """The effective limits and defaults."""
    rules: list[PolicyRule]


class PolicyRule(TypedDict):
    """A limit or default."""
    name: str
    """The setting's name, including its unit, such as `max_calls` or `ring_ms`."""
    setBy: PolicySource
    value: NotRequired[Any]
    """A number or string. Absent if there is no limit."""


class PreviewColumn(TypedDict):
    """A column of a file."""
    name: str
    """The column's header."""
    role: str
    """`number`, `content`, `userdata`, `area`, `note` or `ignored`."""


class PreviewRow(TypedDict):
    """A number in a file."""
    number: str
    """The number in national format."""
    texts: list[str]
    """For a campaign, each content as it is spoken, or its audio file's name. For the do-not-call
    list, the note.
    """


class Problem(TypedDict):
    """An error response (RFC 9457)."""
    code: str
    """The stable error name."""
    detail: NotRequired[str]
    """What was wrong and what was expected, in the same language as `title`."""
    docs: NotRequired[str]
    """The page that explains how to fix the error."""
    errorCode: str
    """The five-digit error code."""
    field: NotRequired[str]
    """The invalid parameter or field."""
    requestId: str
    """Identifies this request in the operator's log."""
    status: int
    """The HTTP status."""
    title: str
    """The error's title: in Chinese if `Accept-Language` prefers it, otherwise in English."""
    type: str
    """The error's URL in the error catalogue."""


class PromptPack(TypedDict):
    """One language's audio clips for speaking numbers, amounts, dates and times."""
    lang: str
    """`zh` or `en`."""
    licence: str
    """The licence. May be empty."""
    phrases: list[str]
    """The pack's complete sentences."""
    source: str
    """The pack's name and version."""
    voice: str
    """The speaker. May be empty."""
    warnings: list[str]
    """Warnings for the pack's author."""


class PromptPacks(TypedDict):
    """The active prompt packs."""
    promptPacks: list[PromptPack]
    textToSpeech: bool
    """Whether the operator has configured text to speech."""


class PronunciationDocument(TypedDict):
    """A substitution that is made in every `text` before it is synthesised."""
    say_as: str
    """What is read instead, such as characters that sound the same."""
    text: str
    """The word or phrase as it is written. Matching is case-sensitive, and the longest match wins."""


class PronunciationResource(TypedDict):
    document: PronunciationDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class PronunciationResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[PronunciationResource]


class PronunciationWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: PronunciationResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class Provider(TypedDict):
    """A single sign-on provider."""
    name: str
    """For `/api/v1/oidc/{name}/start`."""
    title: str
    """The label of the sign-in button."""


class QueueCall(TypedDict):
    """A customer who has not been reached yet."""
    id: str
    """The queue call's ID."""
    isCallBack: bool
    """Whether the customer asked for the call."""
    queue: str
    """The queue."""
    queuedAt: str
    """The time that determines its queue position (RFC 3339)."""
    to: str
    """The customer's number."""
    tries: int
    """The number of dial attempts."""


class QueueCalls(TypedDict):
    """The pending queue calls."""
    calls: list[QueueCall]
    """Oldest first."""


class QueueDocument(TypedDict):
    """A queue where callers wait for an agent. Membership is set on each agent."""
    agent_hears: NotRequired[list[SayDocument]]
    """The message played to the agent before the call is connected."""
    announcements: NotRequired[list[AnnouncementDocument]]
    """Announcements played during the wait."""
    any_skill_after_s: NotRequired[int]
    """Seconds of waiting after which skill requirements are dropped. Default: never."""
    application: NotRequired[str]
    """The application whose media library has the audio files. Required if the queue plays any."""
    call_back: NotRequired[CallBackDocument]
    """Offers waiting callers a call-back. Default: no offer."""
    dispositions: NotRequired[list[str]]
    """The dispositions that agents can assign to a call. Default: none."""
    max_wait_s: NotRequired[int]
    """Maximum wait in seconds, after which the caller goes to `when_late`. Default: no limit."""
    max_waiting: NotRequired[int]
    """Maximum waiting callers. Further callers go to `when_full`. Default: no limit."""
    music: NotRequired[str]
    """The hold music, played in a loop. Default: a ringback tone."""
    name: str
    """The name."""
    pause_after_missed: NotRequired[int]
    """The number of missed calls after which an agent is paused. Default: 1."""
    priority: NotRequired[int]
    """The queue's priority for agents in several queues; higher goes first. Default: 5."""
    record: NotRequired[bool]
    """Whether to record calls. Default: true."""
    ring_s: NotRequired[int]
    """Seconds to ring an agent before trying the next. Default: 20."""
    same_agent_days: NotRequired[int]
    """Routes a caller to the agent they spoke to within this many days, if that agent is free. Default: any free agent."""
    schedule: NotRequired[str]
    """The schedule during which the queue is open. Default: always open."""
    service_level: NotRequired[ServiceLevelDocument]
    """The service-level target. Default: 80% within 20 seconds."""
    skills: NotRequired[dict[str, int]]
    """Required skills and minimum levels."""
    strategy: NotRequired[Literal["longest_idle", "round_robin", "fewest_calls", "best_skilled", "ring_all"]]
    """The routing strategy among free agents. Default: longest idle."""
    title: NotRequired[str]
    """A display name."""
    welcome: NotRequired[list[SayDocument]]
    """The greeting played before the wait."""
    when_closed: NotRequired[DestinationDocument]
    """The destination outside the schedule. Default: play a message and hang up."""
    when_full: NotRequired[DestinationDocument]
    """The destination when the queue is full. Default: play a message and hang up."""
    when_late: NotRequired[DestinationDocument]
    """The destination after the maximum wait. Default: play a message and hang up."""
    when_nobody: NotRequired[DestinationDocument]
    """The destination when no agent is on duty. Default: keep waiting."""
    wrap_up_s: NotRequired[int]
    """Wrap-up time after each call, in seconds. Default: 0."""


class QueueInterval(TypedDict):
    """The visits that began in one interval."""
    metrics: QueueMetrics
    start: str
    """With the offset of the account's zone."""


class QueueMetrics(TypedDict):
    """Metrics for queue visits. The base of both ratios is `offered` minus `shortAbandoned`,
    `callBacks` and `closed`. A ratio or average of no visits is null.
    """
    abandonRate: NotRequired[float]
    """From 0 to 1, without short abandons."""
    abandoned: int
    answered: int
    answeredInTarget: int
    """Answered within the queue's `service_level.within_s`."""
    averageHandleMs: NotRequired[int]
    """Talk, hold and wrap-up time per answered visit."""
    averageSpeedOfAnswerMs: NotRequired[int]
    callBacks: int
    closed: int
    """The part of `diverted` that found the queue closed."""
    diverted: int
    holdMs: int
    maxWaitMs: int
    offered: int
    """The sum of `answered`, `abandoned`, `diverted` and `callBacks`."""
    serviceLevel: NotRequired[float]
    """From 0 to 1."""
    shortAbandoned: int
    """The part of `abandoned` that waited under 5 seconds."""
    talkMs: int
    wrapUpMs: int


class QueueReport(TypedDict):
    """The queues that had calls."""
    queues: list[QueueSummary]
    since: str
    total: QueueMetrics
    until: str
    zone: str


class QueueResource(TypedDict):
    document: QueueDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class QueueResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[QueueResource]


class QueueState(TypedDict):
    """A queue's live state."""
    free: int
    """Agents who can take a call now."""
    isOpen: bool
    """Whether its schedule is open."""
    longestWaitS: int
    """The longest current wait, in seconds."""
    name: str
    """The queue's name."""
    onDuty: int
    """Agents who are signed in or reached off duty."""
    title: NotRequired[str]
    """The queue's title."""
    toDial: int
    """Call-backs and queue calls that are not connected yet."""
    waiting: int
    """Callers on the line, including those for whom a phone rings."""


class QueueStepDocument(TypedDict):
    """Puts the caller in a queue."""
    otherwise: NotRequired[str]
    """The next step on queue overflow. Overrides the queue's own destinations."""
    priority: NotRequired[int]
    """The call's priority in the queue; higher goes first. Default: 5."""
    queue: str
    """The queue."""
    skills: NotRequired[dict[str, int]]
    """Required skills and minimum levels, in addition to the queue's."""


class QueueSummary(TypedDict):
    """One queue's metrics."""
    dispositions: dict[str, int]
    """How often each disposition was chosen. Each agent of a visit has their own."""
    intervals: list[QueueInterval]
    """The intervals that had calls, oldest first."""
    queue: str
    targetPercent: NotRequired[int]
    """The current service-level target; absent for a deleted queue."""
    targetWithinS: NotRequired[int]
    title: NotRequired[str]
    total: QueueMetrics


class QueueWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: QueueResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class Recording(TypedDict):
    """A recording."""
    application: str
    """The appid."""
    conversationId: str
    createdAt: str
    deletedAt: NotRequired[str]
    durationMs: int
    failure: NotRequired[str]
    """The failure reason."""
    lostMs: int
    """Milliseconds of audio that could not be written in time and were replaced by silence."""
    octets: int
    """The file size, in bytes."""
    readyAt: NotRequired[str]
    recordingId: str
    state: str
    """`writing`, `ready`, `failed` (no file) or `deleted`."""
    url: NotRequired[str]
    """A new, expiring download link that needs no credentials."""


class RecordingPage(TypedDict):
    """A page of recordings."""
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    recordings: list[Recording]
    """Newest first."""


class RecoveryCodes(TypedDict):
    """Recovery codes, for use if the authenticator app is lost."""
    recoveryCodes: list[str]
    """Single-use replacements for a two-factor code. They are returned only once."""


class RejectedLine(TypedDict):
    """A rejected line."""
    line: int
    """The line number, from 1."""
    reason: str


class ReportHour(TypedDict):
    """The calls of one hour."""
    answered: int
    """Answered calls, including confirmed ones."""
    at: str
    """The start of the hour."""
    calls: int
    confirmed: int
    talkS: int


class ResendRequest(TypedDict):
    """The deliveries to resend. Filters are combined with AND. `since` or `conversationId` is required."""
    conversationId: NotRequired[str]
    """Filter by conversation."""
    failing: NotRequired[bool]
    """If true, only failing callbacks. With the state `pending`, those that are being retried."""
    since: NotRequired[str]
    """Created at or after this time (RFC 3339)."""
    state: NotRequired[DeliveryState]
    """Filter by state. Default: all failing callbacks."""
    until: NotRequired[str]
    """Created before this time (RFC 3339)."""


class Resent(TypedDict):
    """The result of a resend."""
    resent: int
    """The number of deliveries queued."""


class ResourceChanges(TypedDict):
    changes: list[dict[str, Any]]
    problems: list[str]
    """Problems that must be fixed before any change can be applied."""
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class RestDocument(TypedDict):
    """Suspends a caller ID when fewer than `below_percent` of its last `over_calls` calls were answered."""
    below_percent: int
    """A percentage."""
    over_calls: int
    """The number of calls required before the rate is evaluated."""
    rest_min: int
    """The suspension time in minutes, after which the rate is evaluated again."""


class RotatedSecret(TypedDict):
    """A new signing secret."""
    secret: str
    """`whsec_` followed by Base64 (Standard Webhooks). It is returned only once."""


class RotatedToken(TypedDict):
    """A new token."""
    token: str
    """The AccountToken. It is returned only once."""


class RouteDocument(TypedDict):
    """A platform-wide route, which selects trunks by number prefix."""
    prefix: str
    """The number prefix, which also identifies the route. `+86139`, `0086139` and `139` are equivalent."""
    trunks: list[str]
    """The trunks in failover order. A call uses only those that carry its caller ID."""


class RouteResource(TypedDict):
    document: RouteDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class RouteResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[RouteResource]


class RouteWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: RouteResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class SayDocument(TypedDict):
    """One item of a message, as in a notification's `contents`."""
    content: str
    """The value to speak, or for `voice` an audio file in the application's media library. `{name}` is replaced by that call variable."""
    fallback: NotRequired[str]
    """For `text`: the audio file to play if it is not synthesised in time. Default: a beep."""
    lang: NotRequired[Literal["zh", "en"]]
    """`zh` or `en`. Default: `zh`."""
    type: str
    """`voice`, `text`, `time`, `money`, `number` or `digits`."""


class ScheduleDocument(TypedDict):
    """Business hours, holidays and make-up workdays."""
    hours: list[OpenHoursDocument]
    """Weekly hours. A day without hours is closed."""
    name: str
    """The name."""
    national_calendar: NotRequired[bool]
    """Follows the operator's national calendar: closed on its holidays, and open with Monday's hours on its make-up workdays. `special_days` take precedence."""
    special_days: NotRequired[list[SpecialDaysDocument]]
    """Dates that override the weekly hours. The first matching entry applies."""
    title: NotRequired[str]
    """A display name."""
    zone: NotRequired[str]
    """The time zone of the hours and dates. Default: the account's."""


class ScheduleResource(TypedDict):
    document: ScheduleDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class ScheduleResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[ScheduleResource]


class ScheduleWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: ScheduleResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class SecondFactor(TypedDict):
    """A two-factor setup that awaits confirmation."""
    secret: str
    """The secret, for manual entry in an authenticator app."""
    uri: str
    """The URI to show as a QR code."""


class ServiceLevelDocument(TypedDict):
    """The target percentage of calls to answer within a given time."""
    percent: int
    """A percentage."""
    within_s: int
    """The time in seconds."""


class Session(TypedDict):
    """A session."""
    address: str
    """The IP address at sign-in."""
    createdAt: str
    current: bool
    """Whether this is the current session."""
    expiresAt: str
    """When the session expires unless it is refreshed."""
    id: str
    lastUsedAt: str
    """When the session was last refreshed."""
    userAgent: str
    """The browser's user agent."""


class SessionIntervalsDocument(TypedDict):
    """The session timer values to offer."""
    interval_s: NotRequired[int]
    """The session interval, in seconds."""
    min_s: NotRequired[int]
    """The minimum session interval accepted from the peer, in seconds."""
    refresher: NotRequired[Literal["us", "peer"]]
    """The side that refreshes the session. Default: the peer chooses."""


class SessionList(TypedDict):
    sessions: list[Session]
    """Active sessions, newest first."""


class SignInOptions(TypedDict):
    """The available sign-in options."""
    mail: bool
    """Whether invitations and password reset links are emailed, and users can request a reset. If
    false, a link's creator must pass it on.
    """
    oidc: list[Provider]


class SignedIn(TypedDict):
    """A signed-in user."""
    accessToken: str
    """The token for `Authorization: Bearer`. Valid for ten minutes."""
    expiresAt: str
    """The expiry time. Refresh the session before then."""
    me: Me


class SipLeg(TypedDict):
    """A call in a SIP trace."""
    attempts: list[int]
    """The attempt numbers, from 0, with one per trunk tried."""
    callId: str


class SipMessage(TypedDict):
    """One SIP message. Its credentials are removed."""
    at: str
    attempt: int
    """The attempt number, from 0."""
    cseq: str
    direction: MessageDirection
    leg: str
    """The call ID."""
    local: str
    """The platform's address."""
    method: NotRequired[str]
    """The method, for a request."""
    remote: str
    """The carrier's address."""
    repeated: bool
    """Whether the message is a retransmission."""
    startLine: str
    status: NotRequired[int]
    """The status code, for a response."""
    text: str
    """The full message."""
    transport: str
    """`udp`, `tcp` or `tls`."""


# A date or date range.
SpecialDaysDocument = TypedDict(
    "SpecialDaysDocument",
    {
        # The first date, `YYYY-MM-DD`.
        "from": 'str',
        # The hours on these dates. Default: closed.
        "hours": 'NotRequired[list[HoursDocument]]',
        # A display name, such as `Spring Festival`.
        "title": 'NotRequired[str]',
        # The last date. Default: the first date.
        "to": 'NotRequired[str]',
    },
)


class SpeechRequest(TypedDict):
    """A text to speak."""
    lang: NotRequired[SpeechLanguage]
    """Default: `zh`."""
    text: str
    """At most 500 characters once the variables are filled in. `{name}` is replaced by that variable."""
    variables: NotRequired[dict[str, str]]
    """A value for each `{name}` in the text."""


class StepDocument(TypedDict):
    """A step. Set exactly one field."""
    ask: NotRequired[AskStepDocument]
    """Sends an HTTP request to your backend."""
    choose: NotRequired[ChooseStepDocument]
    """Branches on a call variable."""
    collect: NotRequired[CollectStepDocument]
    """Collects digits, such as a customer number or postal code."""
    hang_up: NotRequired[HangUpStepDocument]
    """Ends the call."""
    hours: NotRequired[HoursStepDocument]
    """Branches on business hours."""
    menu: NotRequired[MenuStepDocument]
    """Lets the caller choose an option by key."""
    play: NotRequired[PlayStepDocument]
    """Plays a message."""
    queue: NotRequired[QueueStepDocument]
    """Puts the caller in a queue."""
    stream: NotRequired[StreamStepDocument]
    """Connects the call to a WebSocket, such as a voice agent."""
    transfer: NotRequired[TransferStepDocument]
    """Transfers the call."""
    voicemail: NotRequired[VoicemailStepDocument]
    """Records a voicemail."""


class StreamStepDocument(TypedDict):
    """Connects the call to a WebSocket server that speaks the Twilio Media Streams protocol."""
    listen_only: NotRequired[bool]
    """Whether the flow continues at once, while the server listens until the call ends. Default: false."""
    max_s: NotRequired[int]
    """The maximum duration of a two-way stream, in seconds. Default: 1800."""
    next: list[str]
    """The steps that the server may choose. The first is the default."""
    otherwise: str
    """The next step if the stream fails, breaks or reaches `max_s`."""
    parameters: NotRequired[dict[str, str]]
    """Sent in `customParameters`, with the call's variables. At most 64."""
    url: str
    """The server's `ws://` or `wss://` URL."""
    wait_s: NotRequired[int]
    """The connection timeout, in seconds. Default: 5."""


class SystemStatus(TypedDict):
    """The platform's status."""
    callsNow: int
    """Active calls on all nodes."""
    config: ConfigStatus
    database: DatabaseStatus
    disk: NotRequired[DiskStatus]
    """The disk that holds this node's data folder."""
    nodes: list[NodeStatus]
    version: str
    """This node's software version."""


class TestEventRequest(TypedDict):
    """The test event to send."""
    target: TestEventTarget


class TestEventResult(TypedDict):
    """A test event and the receiver's response."""
    attempt: CallbackAttempt
    body: str
    """The signed request body."""
    id: str
    """The `webhook-id`."""
    outcome: TestEventOutcome
    url: str


class TimelineEvent(TypedDict):
    """A timeline event."""
    at: str
    detail: Any
    """Event details, which depend on `kind`."""
    kind: str
    """The event type: `accepted`, `dialling`, `ringing`, `answered`, `key_pressed`, …"""
    seq: int
    """The position in the conversation, from 0."""


# A summary of the conversation.
TimelineHead = TypedDict(
    "TimelineHead",
    {
        "applicationSid": 'str',
        "endedAt": 'NotRequired[str]',
        # The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown.
        "from": 'NotRequired[str]',
        "id": 'str',
        # `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`.
        "kind": 'str',
        # The failure reason.
        "reason": 'NotRequired[Bilingual]',
        "requestId": 'str',
        # `answered` or `failed`, once the conversation has ended.
        "result": 'NotRequired[str]',
        # When its request was accepted.
        "startedAt": 'str',
        # `queued`, `dialing`, `ringing`, `answered` or `ended`.
        "state": 'str',
        # The called number. For click-to-call, the callee.
        "to": 'str',
        # The request's user data.
        "userData": 'NotRequired[str]',
    },
)


class TimelineLeg(TypedDict):
    """One party's leg."""
    agentNo: NotRequired[str]
    """The agent on this leg."""
    answeredAt: NotRequired[str]
    callId: str
    endedAt: NotRequired[str]
    isPoorQuality: NotRequired[bool]
    """Whether `mos` is low enough for the CDR filter `quality=poor`."""
    leg: int
    """The position in the conversation, from 0."""
    line: NotRequired[str]
    """The caller ID shown; on an incoming leg, the caller's number."""
    mos: NotRequired[float]
    """The estimated mean opinion score (ITU-T G.107), from 1 to 4.5, once an answered leg has ended."""
    number: str
    outcome: NotRequired[str]
    """`completed`, `no-answer`, `time-out` or `failed`, once the leg has ended."""
    party: str
    """`caller`, `callee` or `third_party`."""
    quality: NotRequired[MediaQuality]
    """Media quality, once the leg has ended and if it had media."""
    queue: NotRequired[str]
    """The queue that the call came through."""
    reason: NotRequired[Bilingual]
    """Why it was not answered."""
    ringAt: NotRequired[str]
    role: NotRequired[str]
    """In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
    (only rung or consulted) or `supervisor`.
    """
    sipCode: NotRequired[int]
    """The final SIP status."""
    startedAt: NotRequired[str]
    state: str
    """`queued`, `dialing`, `ringing`, `answered` or `ended`."""
    trunk: NotRequired[str]
    """The last trunk used."""


class TlsDocument(TypedDict):
    """Certificates to trust instead of the system trust store. Set either `ca…` or `fingerprint`."""
    ca: NotRequired[str]
    """CA certificates in PEM format."""
    fingerprint: NotRequired[str]
    """The SHA-256 fingerprint of the only trusted certificate. Its contents are not checked."""


class TransferStepDocument(TypedDict):
    """Transfers the call."""
    otherwise: NotRequired[str]
    """The next step if there is no answer. Default: hang up."""
    ring_s: NotRequired[int]
    """The ring timeout, in seconds. Default: 30."""
    to: DestinationDocument
    """The destination."""


class Trunk(TypedDict):
    """A trunk, as seen by this node."""
    address: str
    """The host and port, or only the host if the port comes from SRV records."""
    counts: TrunkCounts
    detail: NotRequired[str]
    """The carrier's response or the local error."""
    drainedBy: NotRequired[str]
    """Who started the drain."""
    draining: bool
    """Whether the trunk is draining. It gets no new calls until resumed."""
    drainingSince: NotRequired[str]
    enabled: bool
    lastMessages: NotRequired[list[TrunkMessage]]
    """Recent REGISTER and OPTIONS messages, oldest first. Omitted in lists."""
    load: TrunkLoad
    name: str
    node: str
    """The node that reports this state."""
    probe: NotRequired[TrunkProbe]
    """The OPTIONS status, if probing is enabled."""
    registration: NotRequired[TrunkRegistration]
    """The registration status, if the trunk uses registration."""
    since: NotRequired[str]
    """When the trunk entered this state. Absent if it is disabled."""
    state: TrunkState
    transport: str
    """`udp`, `tcp` or `tls`."""
    until: NotRequired[str]
    """If the trunk is down, the latest time at which a call is tried again, if known."""
    why: NotRequired[str]
    """Why the trunk is down: `not_registered`, `options_silent`, `calls_refused` or `calls_silent`."""


class TrunkCounts(TypedDict):
    """A trunk's call counters since this node started."""
    answered: int
    asr: NotRequired[float]
    """The answer-seizure ratio: answered calls divided by answered and failed calls, 0 to 1."""
    dialled: int
    failedByCode: dict[str, int]
    """Unanswered calls by SIP status or end reason, for the ten most frequent."""
    failedOver: int
    """Calls that failed over to the next trunk."""
    skipped: int
    """Calls that skipped the trunk while it was down or draining."""


class TrunkDocument(TypedDict):
    """A SIP trunk to a carrier. Only `name` and `uri` are required."""
    accept_from: NotRequired[list[str]]
    """Further addresses or CIDR ranges that may send inbound calls, besides `uri`."""
    caller_format: NotRequired[Union[Literal["national", "e164"], dict[str, Any]]]
    """The form of the caller ID, with the values of `number_format`. Default: `e164` if `number_format` is, otherwise `national`."""
    codecs: NotRequired[list[Literal["pcma", "pcmu"]]]
    """Codecs to offer, in order of preference. Default: pcma, pcmu."""
    domain: NotRequired[str]
    """The SIP domain in the Request-URI, To and the registration, as IMS lines need it. It is never resolved: messages go to `uri`."""
    enabled: NotRequired[bool]
    """Whether calls can use the trunk. Default: true."""
    from_domain: NotRequired[str]
    """The domain of From and of the identity header. Default: `domain`, otherwise our address."""
    from_user: NotRequired[str]
    """The From user, in place of the caller ID. The identity header keeps the caller ID."""
    home_area: NotRequired[str]
    """The trunk's area code, such as `010`. Mobiles from other areas are dialled with a leading 0."""
    identity: NotRequired[Literal["none", "p_asserted_identity", "remote_party_id"]]
    """The header that carries the caller ID in addition to From. Default: P-Asserted-Identity."""
    max_calls: NotRequired[int]
    """Maximum concurrent calls. Default: no limit."""
    max_cps: NotRequired[int]
    """Maximum new calls per second. Default: no limit."""
    media_from: NotRequired[list[str]]
    """Addresses or CIDR ranges that may send media, besides those of the SDP and the trunk."""
    name: str
    """The name that caller IDs refer to."""
    number_format: NotRequired[Union[Literal["national", "e164"], dict[str, Any]]]
    """The number format that the carrier expects. Default: national."""
    password: NotRequired[Union[str, dict[str, Any]]]
    """The digest authentication password, stored encrypted."""
    probe_s: NotRequired[int]
    """The OPTIONS interval, in seconds; 0 disables it. Default: 30."""
    register: NotRequired[bool]
    """Whether to register with the carrier. Default: false."""
    register_expires_s: NotRequired[int]
    """The requested registration expiry, in seconds. The registrar can override it. Default: 3600."""
    register_user: NotRequired[str]
    """The user part of the registered address. Default: `username`."""
    relatch: NotRequired[bool]
    """Follows media whose source changes without a re-INVITE, as behind NAT. Default: false."""
    reliable: NotRequired[Literal["off", "supported", "required"]]
    """Whether to use reliable provisional responses (RFC 3262). Default: when the peer requests them."""
    session_timer: NotRequired[Union[Literal["off"], SessionIntervalsDocument]]
    """Session timers (RFC 4028). Default: 30 minutes, and the peer chooses the refresher."""
    srtp: NotRequired[Literal["off", "optional", "required"]]
    """SRTP with keys in the SDP (SDES). Use it with TLS, which protects the keys. Default: off."""
    tls: NotRequired[TlsDocument]
    """Trusted certificates, for `transport=tls` only. Default: the system trust store."""
    uri: str
    """The carrier's SIP URI."""
    user_phone: NotRequired[bool]
    """Adds `;user=phone` to the Request-URI, To, From and the identity header. Default: false."""
    username: NotRequired[str]
    """The digest authentication username."""


class TrunkList(TypedDict):
    """All trunks."""
    trunks: list[Trunk]
    """Sorted by name. The list is not paginated."""


class TrunkLoad(TypedDict):
    """A trunk's current load."""
    calls: int
    cps: int
    """Calls sent in the last second."""
    maxCalls: NotRequired[int]
    maxCps: NotRequired[int]


class TrunkMessage(TypedDict):
    """A SIP message outside a call, with credentials removed."""
    at: str
    direction: MessageDirection
    local: str
    """The platform's address."""
    remote: str
    """The carrier's address."""
    text: str
    """The full message."""


class TrunkProbe(TypedDict):
    """A trunk's OPTIONS probe status."""
    everyS: int
    """The OPTIONS interval, in seconds."""
    lastAt: NotRequired[str]
    """When the last probe was answered or timed out."""
    roundTripMs: NotRequired[float]
    """The round-trip time of the last probe, if it was answered."""
    silentTimes: int
    """Consecutive unanswered probes."""


class TrunkRegistration(TypedDict):
    """A trunk's SIP registration."""
    expiresAt: NotRequired[str]
    """The expiry time."""
    lastCode: NotRequired[int]
    """The SIP status of the last attempt."""
    state: str
    """`registered`, `not_registered`, or `pending` before the first response."""
    text: NotRequired[str]
    """The registrar's response or the local error at the last failure."""


class TrunkResource(TypedDict):
    document: TrunkDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class TrunkResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[TrunkResource]


class TrunkWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: TrunkResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class UploadedDoNotCall(TypedDict):
    """The result of a do-not-call upload."""
    added: int
    """The count of numbers added."""
    duplicates: int
    """Numbers that the file repeats."""
    known: int
    """The count of numbers that were already listed."""
    reasons: list[RejectedLine]
    """The first 10,000 rejected rows."""
    rejected: int
    """Rows that were rejected in whole or in part, including a header row."""


class UploadedList(TypedDict):
    """The result of a contact list upload."""
    added: int
    """The count of numbers added."""
    duplicates: int
    """The number of duplicate rows. The first occurrence is kept."""
    rejected: int
    """The number of rejected rows. `rejected.csv` gives the reasons."""
    total: int
    """The count of numbers now in the campaign."""


class UsageCounts(TypedDict):
    """Totals of ended calls, counted when they started."""
    answered: int
    billableMinutes: int
    """Talk time with each leg rounded up to whole minutes. Includes agents' legs over a trunk."""
    calls: int
    """Each click-to-call leg counts as one call, and so does each contact-centre conversation."""
    talkS: int
    """Total talk time of these calls, in seconds."""


class User(TypedDict):
    """A user."""
    email: str
    lastSignInAt: NotRequired[str]
    managedBy: str
    """`console`, or `file:NAME` if a resource document defines the user."""
    name: NotRequired[str]
    role: Role
    secondFactor: bool
    """Whether two-factor authentication is on."""
    state: UserState


class UserChange(TypedDict):
    """The fields to update. Omitted fields are unchanged."""
    disabled: NotRequired[bool]
    """Whether sign-in is disabled. Disabling a user ends their sessions."""
    name: NotRequired[str]
    """The display name. An empty string clears it."""
    role: NotRequired[Role]


class UserDocument(TypedDict):
    """A console user."""
    disabled: NotRequired[bool]
    """Whether sign-in is disabled. Default: false."""
    email: str
    """The email address used to sign in."""
    name: NotRequired[str]
    """A display name."""
    password: NotRequired[Union[str, dict[str, Any]]]
    """The initial password, stored hashed. Later changes to this field are ignored."""
    role: Literal["operator", "owner", "admin", "analyst", "supervisor", "agent"]
    """The user's role."""


class UserList(TypedDict):
    """The account's users."""
    users: list[User]
    """Sorted by email address, including invited users."""


class UserResource(TypedDict):
    document: UserDocument
    key: str
    """The resource's key in the collection."""
    owner: str
    """The resource's manager: `console`, or `file:` followed by the `yunling apply` set name."""
    secrets: dict[str, dict[str, Any]]
    """The resource's secrets by field name. Equal fingerprints mean equal secrets."""
    updatedAt: str
    version: int
    """Increases by one with each change. Also sent as the `ETag`."""


class UserResources(TypedDict):
    nextCursor: NotRequired[str]
    """The cursor for the next page. Absent on the last page."""
    resources: list[UserResource]


class UserWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Generated secrets. They are returned only once."""
    resource: UserResource
    warnings: NotRequired[list[str]]
    """Callback URLs that this server blocks. They do not prevent saving."""


class Voicemail(TypedDict):
    """A message that a caller left."""
    application: str
    called: str
    caller: str
    """Empty if withheld. A masked number is shown in full only with the scope `numbers:read`."""
    conversationId: str
    createdAt: str
    durationMs: int
    flow: str
    heardAt: NotRequired[str]
    """Absent while it is unheard."""
    recordingId: str
    step: str
    url: str
    """A signed link to the audio, which expires."""


class VoicemailPage(TypedDict):
    """A page of the inbox."""
    nextCursor: NotRequired[str]
    """Absent on the last page."""
    unheard: int
    """The number of unheard messages in the whole inbox."""
    voicemails: list[Voicemail]


class VoicemailStepDocument(TypedDict):
    """Records a voicemail after a tone. It is stored and reported as a recording."""
    max_s: NotRequired[int]
    """Maximum message length, in seconds. Default: 120."""
    next: NotRequired[str]
    """The next step. Default: hang up."""
    say: list[SayDocument]
    """The message played before the tone."""


class VoicemailUpdate(TypedDict):
    """A message's new state."""
    heard: bool


class Wallboard(TypedDict):
    """The live state of the contact centre."""
    agents: list[AgentState]
    """By number."""
    queues: list[QueueState]
    """By name."""


class ZoneOfPrefix(TypedDict):
    """The time zone for a number prefix."""
    prefix: str
    """The number prefix, such as `+1212` or `0991`."""
    zone: str
    """The IANA time zone name."""


class AgentEventCallback(TypedDict):
    accountSid: str
    """The account."""
    agentNo: NotRequired[str]
    """The agent."""
    conversationSid: NotRequired[str]
    """The conversation, for call and disposition events."""
    disposition: NotRequired[str]
    """What the agent chose, for disposition events."""
    eventName: NotRequired[str]
    """What happened, for status and call events."""
    seq: str
    """Orders the events of one stream."""
    stream: NotRequired[str]
    """The agent's event stream. A new stream restarts `seq`."""
    type: str
    """`cti.` and the name of the CTI event, such as `cti.status` or `cti.call`."""
    workStatus: NotRequired[str]
    """The new status, for status events."""


class CallRecordsAgainCallback(TypedDict):
    cdrs: list[CallDetailRecord]
    """The records, newest first."""


class CallRecordsExportedCallback(TypedDict):
    accountSid: str
    """The account."""
    appSid: str
    """The notified application."""
    expireTime: str
    """When the file is deleted: 14 digits, in the account's time zone."""
    exportId: str
    """The export."""
    failure: str
    """The failure reason."""
    fileUrl: str
    """The download URL. Requires the account's credentials and supports `Range`."""
    format: str
    """`csv`, `jsonl`, `xlsx` or `push`."""
    octets: str
    """The file size, in bytes. A push has no file."""
    records: str
    """The number of records."""
    scheduleId: str
    """The schedule that created the export."""
    since: str
    """The inclusive start of the exported period: 14 digits, in the account's time zone."""
    state: str
    """`ready`, or `failed`."""
    type: str
    """`cdr.export`"""
    until: str
    """The exclusive end of the exported period."""


class CampaignFinishedCallback(TypedDict):
    appid: str
    """The application."""
    calls: int
    """The number of dialled calls."""
    campaignId: str
    """The campaign."""
    counts: dict[str, Any]
    """Numbers by outcome."""
    finishedAt: str
    """RFC 3339."""
    name: str
    """A display name."""
    runOf: NotRequired[str]
    """For a run, the recurring campaign that it belongs to."""
    startedAt: NotRequired[str]
    """RFC 3339."""
    state: Literal["finished", "cancelled"]
    """Whether the campaign tried every number or was cancelled."""
    talkS: int
    """Total talk time, in seconds."""
    total: int
    """The count of numbers, which is the sum of the counts by outcome."""
    userdata: str
    """The campaign's user data, or `""` if it has none."""


class CaptchaResultCallback(TypedDict):
    answerime: NotRequired[str]
    """The same as `answertime`. Present if the application enables this misspelt name."""
    answertime: str
    """When it was answered."""
    appid: str
    """The application."""
    callid: str
    """The `callid` returned for the request, or `""` if the number was never dialled."""
    duration: str
    """Seconds from `answertime` to `endtime`. `0` if unanswered."""
    endtime: str
    """When the call ended."""
    reason: Literal["", "1", "2"]
    """`1` for a ring timeout. `2` for any other failure: busy, declined, failed or blocked by a rule. `""` if answered."""
    requestid: str
    """The `requestid` returned when the request was accepted."""
    result: Literal["0", "1"]
    """`0` if the callee answered, otherwise `1`."""
    ringtime: str
    """When ringing started."""
    starttime: str
    """When dialling started, or when the call was abandoned without dialling: 14 digits, in the account's time zone."""
    to: str
    """The called number, in national format."""
    userdata: str
    """The value from the request."""


class ConversationRecordCallback(TypedDict):
    accountSid: str
    """The account."""
    appSid: str
    """The application."""
    byeType: Literal["0", "1", "2", "3", "4", "5"]
    """`0` the caller did not answer, `1` the caller left before the callee's answer, `2` the callee did not answer, `3` the caller hung up, `4` the callee hung up, `5` the time limit."""
    cdrs: list[dict[str, Any]]
    """One for each leg, newest first."""
    conversationSid: str
    """The conversation."""
    endedBy: str
    """Addition: `caller`, `callee`, `third_party`, `api`, `time_limit` or `platform`."""
    hangupReason: str
    """Addition: a one-word reason."""
    recordingDuration: str
    """The duration, in seconds."""
    recordingUrl: str
    """An expiring signed link, or `""` if there is no recording."""
    userData: str
    """The value from the request."""


ConversationStatusCallback = TypedDict(
    "ConversationStatusCallback",
    {
        # The account.
        "accountSid": 'str',
        # The SoftVersion of the request's path.
        "apiVersion": 'str',
        # The application.
        "appSid": 'str',
        # The end cause. Only for `completed`.
        "callCause": 'Literal["", "failed", "no-answer", "time-out", "completed"]',
        # The leg.
        "callSid": 'str',
        # The leg's status.
        "callStatus": 'Literal["initiated", "ringing", "answered", "completed"]',
        # The conversation.
        "conversationSid": 'str',
        # `outbound`
        "direction": 'str',
        # The caller ID.
        "from": 'str',
        # Addition: a one-word reason. Only for `completed`.
        "hangupReason": 'str',
        # Addition: increases within the conversation. Use it to order retried callbacks.
        "seq": 'str',
        # Addition: the final SIP status, if any.
        "sipCode": 'str',
        # The event time: 14 digits, in the account's time zone.
        "timestamp": 'str',
        # The called number. Masked if the request set `maskedCallee`.
        "to": 'str',
        # The value from the request.
        "userData": 'str',
    },
)


class NoticeResultCallback(TypedDict):
    answerime: NotRequired[str]
    """The same as `answertime`. Present if the application enables this misspelt name."""
    answertime: str
    """When it was answered."""
    appid: str
    """The application."""
    callid: str
    """The `callid` returned for the request, or `""` if the number was never dialled."""
    duration: str
    """Seconds from `answertime` to `endtime`. `0` if unanswered."""
    endtime: str
    """When the call ended."""
    inputkey: NotRequired[str]
    """The confirmation key that was pressed."""
    reason: Literal["", "1", "2"]
    """`1` for a ring timeout. `2` for any other failure: busy, declined, failed or blocked by a rule. `""` if answered."""
    requestid: str
    """The `requestid` returned when the request was accepted."""
    result: Literal["0", "1"]
    """`0` if the callee answered, otherwise `1`."""
    ringtime: str
    """When ringing started."""
    starttime: str
    """When dialling started, or when the call was abandoned without dialling: 14 digits, in the account's time zone."""
    to: str
    """The called number, in national format."""
    userdata: str
    """The value from the request."""


class RecordingReadyCallback(TypedDict):
    accountSid: str
    """The account."""
    appSid: str
    """The application."""
    conversationSid: str
    """The conversation."""
    lostMs: str
    """Milliseconds of audio that could not be written in time and were replaced by silence."""
    octets: str
    """The file size, in bytes."""
    recordingDuration: str
    """The duration, in seconds."""
    recordingSid: str
    """The recording."""
    recordingUrl: str
    """A signed link that expires."""
    startTime: str
    """When the recording started: 14 digits, in the account's time zone."""
    type: str
    """`recording.ready`"""


class TestEventCallback(TypedDict):
    accountSid: str
    """The account."""
    appSid: str
    """The application."""
    target: str
    """The application's field that holds the URL, such as `notice_url`."""
    type: Literal["test"]
    """Always `test`."""


VoicemailReceivedCallback = TypedDict(
    "VoicemailReceivedCallback",
    {
        # The account.
        "accountSid": 'str',
        # The application.
        "appSid": 'str',
        # The conversation.
        "conversationSid": 'str',
        # The flow.
        "flow": 'str',
        # The caller: empty if withheld, masked if the inbound number has `mask_numbers`.
        "from": 'str',
        # Milliseconds of audio that could not be written in time and were replaced by silence.
        "lostMs": 'str',
        # The file size, in bytes.
        "octets": 'str',
        # The duration, in seconds.
        "recordingDuration": 'str',
        # The recording.
        "recordingSid": 'str',
        # A signed link that expires.
        "recordingUrl": 'str',
        # When the recording started: 14 digits, in the account's time zone.
        "startTime": 'str',
        # The voicemail step.
        "step": 'str',
        # The number that was dialled.
        "to": 'str',
        # `voicemail.received`
        "type": 'str',
    },
)


# Why a leg ended.
CallCause = Literal["completed", "no-answer", "time-out", "failed"]


# The call type.
CallType = Literal["notice", "captcha", "batch", "click", "campaign", "inbound", "agent", "queue", "flow"]


# The state of a number that is not done, or the outcome of one that is.
CampaignNumberStatus = Literal["waiting", "out", "confirmed", "answered", "busy", "no_answer", "declined", "no_such_number", "failed", "refused", "cancelled"]


# Ends a conversation in any state. This action is idempotent.
CancelCall = dict[str, Any]


# The export's output format.
CdrExportFormat = Literal["csv", "jsonl", "xlsx", "push"]


# The language of a localised `csv` or `xlsx` export. It has translated headers and outcomes, readable
# times and a dated file name. Without a language, the columns are the API's fields.
CdrExportLanguage = Literal["zh", "en"]


# A file format.
CdrFileFormat = Literal["csv", "jsonl", "xlsx"]


# How a conversation turned out. `not_connected` means that one party was on the line and was never
# connected to the other.
CdrOutcome = Literal["answered", "no_answer", "busy", "declined", "no_such_number", "failed", "not_dialled", "not_connected"]


# Audio quality. `poor` means a low `mos`, including an answered leg without media.
CdrQuality = Literal["poor"]


# How a content is spoken.
ContentType = Literal["voice", "time", "money", "number", "digits", "text", "template"]


# An action on a conversation.
ConversationAction = Union["ConversationActionCancelCall", "ConversationActionAddCall"]


class ConversationActionAddCall(AddCall):
    """An action on a conversation."""
    action: Literal["addCall"]


class ConversationActionCancelCall(TypedDict):
    """An action on a conversation."""
    action: Literal["cancelCall"]


# The delivery status.
DeliveryState = Literal["pending", "delivered", "failed", "disabled"]


# A language of the prompt packs.
Lang = Literal["zh", "en"]


# The purpose of a link.
LinkPurpose = Literal["invitation", "password_reset"]


# The direction of a message.
MessageDirection = Literal["sent", "received"]


# A request to create a conversation.
NewConversation = Union["NewConversationClick2Call"]


class NewConversationClick2Call(Click2Call):
    """A request to create a conversation."""
    action: Literal["click2call"]


# The source of a limit or default.
PolicySource = Literal["account", "node", "nobody"]


# The length of a report's intervals, in the account's zone.
ReportInterval = Literal["half_hour", "hour", "day"]


# The call outcome that triggers a retry.
RetryAfter = Literal["busy", "no_answer", "failed", "unconfirmed"]


# A user role.
Role = Literal["operator", "owner", "admin", "analyst", "supervisor", "agent"]


# The type of scheduled work.
ScheduledKind = Literal["campaign", "cdr_export"]


# A permission of an API key.
Scope = Literal["notices:send", "calls:dial", "calls:read", "numbers:read", "recordings:read", "deliveries:read", "deliveries:resend", "media:read", "media:write", "keys:manage", "settings:read", "settings:write", "users:manage", "audit:read", "accounts:manage"]


# The output format of a SIP trace.
SipFormat = Literal["json", "ladder", "text", "pcap"]


# The language of a text.
SpeechLanguage = Literal["zh", "en"]


# `delivered` for a 2xx response, `rejected` for any other response, `blocked` if `callbacks.allow`
# excludes the address, and `failed` if there was no response for another reason.
TestEventOutcome = Literal["delivered", "rejected", "blocked", "failed"]


# One of an application's callback URLs.
TestEventTarget = Literal["notice_url", "status_url", "cdr_url", "recording_url", "agent_url"]


# A trunk's state.
TrunkState = Literal["up", "down", "unknown", "disabled"]


# A user's status.
UserState = Literal["active", "invited", "disabled"]
