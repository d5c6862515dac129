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
    """What whoever holds a link chooses."""
    code: NotRequired[str]
    """The code of their second factor, where they have one already."""
    name: NotRequired[str]
    """How they are called."""
    password: str
    """Their password from now on, 8 to 256 characters."""
    token: str
    """What stands behind `#token=`."""


class AcceptedQueueCall(TypedDict):
    """A stored queue call."""
    conversationSid: str
    """The ID of the queue call, and of its conversation once it is dialled."""


class AccountDocument(TypedDict):
    """A tenant. Only `sid` must be given; a token is minted where none is."""
    cdr_keep_days: NotRequired[int]
    """How long its call records are kept, days, and what tells of their conversations; absent: for ever. Recordings have a time of their own."""
    limits: NotRequired[LimitsDocument]
    """Its limits; absent: none of its own."""
    name: NotRequired[str]
    """For people."""
    parent: NotRequired[str]
    """The account of which it is a sub-account: that one's owners act in it too."""
    sid: str
    """Its AccountSid."""
    status: NotRequired[Literal["active", "suspended"]]
    """Whether it may do anything; absent: active."""
    token: NotRequired[Union[str, dict[str, Any]]]
    """Its first AccountToken; stored hashed. A later change here does nothing."""
    zone: NotRequired[str]
    """The zone of its stamps; absent: the node's."""


class AccountName(TypedDict):
    """An account's name."""
    name: str
    sid: str


class AccountResource(TypedDict):
    document: AccountDocument
    key: str
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class AccountResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[AccountResource]


class AccountWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Secrets that were minted: shown this once."""
    resource: AccountResource


class AddCall(TypedDict):
    """Calls a third party into a conversation of two."""
    callee: Union[str, float]
    """The third party's number."""
    calleeCli: NotRequired[Union[str, float]]
    """The line number that it sees."""
    calleeCliPool: NotRequired[Union[str, float]]
    """Addition: the name of a caller-ID pool, instead of `calleeCli`."""
    calleeVoice: NotRequired[Union[str, float]]
    """What the third party alone hears after it has answered."""
    callerVoice: NotRequired[Union[str, float]]
    """What the caller alone hears meanwhile."""
    failVoice: NotRequired[Union[str, float]]
    """As in click2call."""
    greetVoice: NotRequired[Union[str, float]]
    """What the caller hears before the third party is called."""
    record: NotRequired[Union[Literal["0", "1", "2", "true", "false"], int, bool]]
    """Whether a recording is started where none runs."""
    ringbackMode: NotRequired[Union[Literal["0", "1"], int]]
    """As in click2call."""
    ringbackVoice: NotRequired[Union[str, float]]
    """As in click2call."""
    timeout: NotRequired[Union[str, int]]
    """How long the third party may ring, seconds, at most 600; absent or 0: 120."""


class AddedDoNotCall(TypedDict):
    """That a number is on the list."""
    added: bool
    """False where it was there before."""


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
    digits: NotRequired[str]
    """For `sendDtmf`: 1 to 32 of `0`-`9`, `*` and `#`."""
    disposition: NotRequired[str]
    """For `disposition`: one of the queue's `dispositions`."""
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
    """Somebody who talks to callers."""
    applications: NotRequired[list[str]]
    """The applications that he works for; absent: all of the account's."""
    auto_answer: NotRequired[bool]
    """Whether his telephone answers by itself, after a tone; absent: it rings."""
    caller_id: NotRequired[str]
    """The caller ID that callees see when he calls; absent: the application's first."""
    caller_id_pool: NotRequired[str]
    """A pool to choose the caller ID from. Takes precedence over `caller_id`."""
    name: NotRequired[str]
    """For people."""
    number: str
    """`agentNo`: by which colleagues reach him, and he signs in."""
    password: NotRequired[Union[str, dict[str, Any]]]
    """What he signs in with at the telephone bar (`pwd`); stored hashed."""
    phone: NotRequired[Literal["browser", "sip", "pstn"]]
    """Where his calls ring where he does not say at the sign-in; absent: in the browser."""
    pstn_number: NotRequired[str]
    """His plain telephone, mobile or landline. Calls to it cost what any call does."""
    queues: NotRequired[dict[str, int]]
    """The queues whose calls he takes, each with the round in which he is asked: the second only where nobody of the first is free."""
    reached_off_duty: NotRequired[bool]
    """Whether he is reached on his plain telephone while he is signed off; absent: no."""
    sip_password: NotRequired[Union[str, dict[str, Any]]]
    """The password of his SIP telephone, which registers as `number@account`; stored sealed. Absent: he has none."""
    skills: NotRequired[dict[str, int]]
    """What he knows, each with how well: 1 hardly, 10 best."""
    user: NotRequired[str]
    """The console's user who is this agent, and needs no other password."""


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
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class AgentResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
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
    """One agent's figures."""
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
    """Answered queue visits. Talk, hold, wrap-up and handle time cover these."""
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
    """Secrets that were minted: shown this once."""
    resource: AgentResource


class AnnouncementDocument(TypedDict):
    """Something that waiting callers are told. `{position}` is their place, `{wait_min}` how long it will take by what it took lately."""
    after_s: NotRequired[int]
    """For the first time after so many seconds; absent: 30."""
    every_s: NotRequired[int]
    """Again after so many seconds each; absent: once."""
    say: list[SayDocument]
    """What is said."""


class ApiKey(TypedDict):
    """A key, without its secret."""
    allowedAddresses: NotRequired[list[str]]
    """The only addresses that it may be used from; absent: from everywhere."""
    createdAt: str
    id: str
    label: str
    revokedAt: NotRequired[str]
    scopes: list[str]


class ApiKeyList(TypedDict):
    """A page of the account's keys."""
    apiKeys: list[ApiKey]
    """Newest first, revoked ones too."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""


class ApplicationDocument(TypedDict):
    """One application of an account. Only `sid` must be given; a webhook secret is minted where none is."""
    agent_url: NotRequired[str]
    """Receives agents' status and call events. Default: none are sent."""
    answerime: NotRequired[bool]
    """Whether result callbacks carry the sample's misprinted `answerime` too; absent: no."""
    cdr_url: NotRequired[str]
    """Where call records of click-to-call go by default."""
    destinations: NotRequired[list[Literal["mobile", "landline", "toll_free400", "toll_free800", "short", "foreign"]]]
    """Classes of numbers that it may call; absent: mobiles and landlines."""
    inbound_url: NotRequired[str]
    """Asked where to send a call to an inbound number that has no `to`."""
    name: NotRequired[str]
    """For people."""
    notice_url: NotRequired[str]
    """Where result callbacks of notices and captchas go; absent: there are none."""
    origins: NotRequired[list[str]]
    """Origins of the web pages that may dial with browser tokens; absent: none."""
    record_agent_calls: NotRequired[bool]
    """Whether to record forwarded calls and agent calls outside queues. Default: true."""
    recording_keep_days: NotRequired[int]
    """How long recordings are kept, days; absent: as the node says."""
    recording_link_s: NotRequired[int]
    """How long a recording's link holds, seconds; absent: as the node says."""
    recording_url: NotRequired[str]
    """Where it is told that a recording can be had; absent: there are no such callbacks."""
    semantic_status: NotRequired[bool]
    """Whether failures get their own HTTP status instead of 200; absent: 200 always, as published."""
    sid: str
    """Its appid."""
    status_url: NotRequired[str]
    """Where status callbacks of click-to-call go by default."""
    webhook_secret: NotRequired[Union[str, dict[str, Any]]]
    """What its callbacks are first signed with (Standard Webhooks); stored sealed. A later change here does nothing: secrets are rotated, with two active meanwhile."""


class ApplicationResource(TypedDict):
    document: ApplicationDocument
    key: str
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class ApplicationResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[ApplicationResource]


class ApplicationWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Secrets that were minted: shown this once."""
    resource: ApplicationResource


class ApplyAnswer(TypedDict):
    """What was done, or with `plan` would be."""
    conflicts: bool
    """Whether fields were changed on both sides and stay as they are stored."""
    minted: NotRequired[list[MintedSecret]]
    """Secrets that were minted: shown this once."""
    plan: Any
    """The same as data: a step a resource."""
    text: str
    """For people."""


class ApplyOptions(TypedDict):
    """How to apply."""
    force: NotRequired[bool]
    """Where both sides changed a field, take the file's."""
    prune: NotRequired[bool]
    """Delete what a file set applied earlier and does not name any more. Refused for a file whose
    `set_given` is not true: nobody chose its set.
    """


class ApplyRequest(TypedDict):
    """Documents to be applied."""
    files: list[Any]
    """Documents as `yunling apply` reads and packs them: `{set, set_given, resources: [{kind, account, key, doc,
    secrets, blob, origin}]}`, secrets in the clear.
    """
    options: NotRequired[ApplyOptions]


class AskStepDocument(TypedDict):
    """Asks the customer's own program: a signed POST of what is known of the call. It answers `{"next": "step", "keep": {"name": "text"}}`."""
    next: list[str]
    """The steps that it may name; the first is taken where it names none."""
    otherwise: str
    """The step where it does not answer, or names another."""
    url: str
    """Where."""
    wait_s: NotRequired[int]
    """How long the answer is waited for, seconds; absent: 5."""


class AuditEntry(TypedDict):
    """A change."""
    accountSid: NotRequired[str]
    """The account whose object was changed; absent in an account's own log, and for the platform's own
    objects.
    """
    action: str
    """What was done, such as `api_key.mint` or `resource.update`."""
    at: str
    detail: Any
    """The change itself, without secrets."""
    id: str
    object: str
    """To what, such as `application/demo`."""
    who: str
    """Who: a credential, a user, a set of files."""


class AuditPage(TypedDict):
    """A page of changes."""
    entries: list[AuditEntry]
    """Newest first."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""


class Batch(TypedDict):
    """A notice to many numbers."""
    application: str
    """The appid."""
    closedUntil: NotRequired[str]
    """While it stands still outside of the hours in which batches may call: when it goes on by itself."""
    counts: BatchCounts
    createdAt: str
    duplicates: int
    """Entries that were dropped because they named a number again."""
    estimatedEndAt: NotRequired[str]
    """When it is likely to be over at this rate; absent where nothing goes on."""
    finishedAt: NotRequired[str]
    """When its last number had its result."""
    ratePerS: float
    """Results a second over the last minute."""
    requestId: str
    """The `requestid` of its answer."""
    state: str
    """`running`, `paused`, `cancelled` or `finished`. A cancelled one is over when `finishedAt` is
    there.
    """
    total: int
    """Its numbers, each counted once. The counts below add up to it."""


class BatchCounts(TypedDict):
    """A batch's numbers by what became of them."""
    answered: int
    """Somebody answered."""
    cancelled: int
    """The batch was cancelled before their turn."""
    failed: int
    """They were dialled in vain."""
    inProgress: int
    """Their calls are under way."""
    invalid: int
    """No numbers that can be called."""
    refused: int
    """A rule or a limit let no call through."""
    unanswered: int
    """It rang, and nobody answered."""
    waiting: int
    """They wait for their turn or for a line."""


# A voice notice to many numbers. Every scalar may be written as a string or a number; unknown fields
# are passed over.
BatchNoticeRequest = TypedDict(
    "BatchNoticeRequest",
    {
        # The application's number.
        "appid": 'Union[str, float]',
        # Addition: where the result callbacks go, instead of the application's address.
        "cdrUrl": 'NotRequired[Union[str, float]]',
        # What is said, in order.
        "contents": 'list[NoticeContent]',
        # The key by which the listener confirms. Wins over `repeatkey`.
        "finishkey": 'NotRequired[Union[str, int]]',
        # A file of the application's media library that is played after `finishkey`.
        "finishvoice": 'NotRequired[Union[str, float]]',
        # The line number that the callees see. Absent: the account's first one that the application
        # may show.
        "from": 'NotRequired[Union[str, float]]',
        # Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
        "fromPool": 'NotRequired[Union[str, float]]',
        # Addition: the language of contents that name none.
        "lang": 'NotRequired[Lang]',
        # The key by which the listener hears it again; 10 plays in all at most.
        "repeatkey": 'NotRequired[Union[str, int]]',
        # Addition: as `cdrUrl`, for status callbacks.
        "statusUrl": 'NotRequired[Union[str, float]]',
        # How often the contents are played unasked.
        "times": 'NotRequired[Union[Literal["1", "2", "3"], int]]',
        # The numbers to call, at most 100,000, separated by commas (ASCII or full-width), `、`, semicolons
        # or line ends; each as `to` of a voice notice.
        # Spaces around them are passed over, duplicates are dropped. An entry that is no number gets a
        # result callback of its own.
        "to": 'Union[str, float]',
        # Your own text, at most 4 KiB of UTF-8; comes back in every result callback.
        "userdata": 'NotRequired[Union[str, float]]',
    },
)


class BatchPage(TypedDict):
    """A page of batches."""
    batches: list[Batch]
    """Newest first."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""


class Bilingual(TypedDict):
    """The same in Chinese and English."""
    en: str
    zh: str


class BrowserToken(TypedDict):
    """A fresh token."""
    expiresAt: str
    """Until when it holds."""
    subject: str
    """Whom it is for."""
    token: str
    """For `Authorization: Bearer`."""


# One call: a leg of a conversation.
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
        # Seconds from the answer to the end.
        "durationS": 'NotRequired[int]',
        "endedAt": 'NotRequired[str]',
        # Whose fault it was: `nobody`, `callee`, `trunk`, `platform`, …
        "fault": 'NotRequired[str]',
        # What was measured of its media.
        "figures": 'NotRequired[Any]',
        # The line number shown, in E.164 where such a form exists.
        "from": 'NotRequired[str]',
        # The confirming key.
        "inputKey": 'NotRequired[str]',
        # The Q.850 cause, where the network gave one.
        "q850": 'NotRequired[int]',
        # The queue that the call came through.
        "queue": 'NotRequired[str]',
        # 1 not answered in time, 2 any other failure.
        "reason": 'NotRequired[int]',
        "requestId": 'str',
        # 0 if and only if the callee answered.
        "result": 'NotRequired[int]',
        # The first 180 or 183.
        "ringAt": 'NotRequired[str]',
        # In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
        # (only rung or consulted) or `supervisor`.
        "role": 'NotRequired[str]',
        # The rule of the gate that decided.
        "rule": 'NotRequired[str]',
        # The final SIP status.
        "sipCode": 'NotRequired[int]',
        "startedAt": 'NotRequired[str]',
        # `queued`, `dialing`, `ringing`, `answered` or `ended`.
        "state": 'str',
        # In E.164 where such a form exists.
        "to": 'str',
        # The line that it was last dialled on.
        "trunk": 'NotRequired[str]',
    },
)


class CallAnswer(TypedDict):
    """One call."""
    call: NotRequired[CallRecord]
    """The call."""
    callid: NotRequired[str]
    """The call's identifier; present when a call was accepted."""
    errorCode: NotRequired[str]
    """Addition: the five-digit code that tells failures with the same `statusCode` apart. The
    catalogue is at /docs/errors.
    """
    errorDetail: NotRequired[str]
    """Addition: what exactly is wrong, where, and what was expected."""
    requestid: NotRequired[str]
    """The request's identifier."""
    statusCode: str
    """`0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
    refused inside the platform; `-6` every line that may be used is down.
    """
    statusmsg: str
    """`succ`, or what is wrong in a few words."""


class CallBackDocument(TypedDict):
    """An offer to call back: the caller keeps his place and may hang up."""
    after_s: int
    """After how long it is made, seconds."""
    key: str
    """The key that takes it: `0` to `9`, `*` or `#`."""
    say: list[SayDocument]
    """The offer; it names the key."""


class CallCounts(TypedDict):
    """Calls by what they came to."""
    all: int
    """All that were dialled and are over."""
    answered: int
    """Answered and not confirmed."""
    busy: int
    confirmed: int
    """Answered and confirmed by the key."""
    declined: int
    failed: int
    noAnswer: int
    noSuchNumber: int


class CallDay(TypedDict):
    """The calls of the day so far, in the account's zone."""
    answerRate: NotRequired[float]
    """0 to 1; absent without calls."""
    answered: int
    calls: int
    talkS: int


# A leg of a call detail record.
CallDetailLeg = TypedDict(
    "CallDetailLeg",
    {
        # The number of the agent whose telephone was called.
        "agentNo": 'str',
        "answerTime": 'str',
        # From `0`; of a click `0` is the caller and `1` the callee.
        "callSeq": 'str',
        "callSid": 'str',
        # `completed`, `no-answer`, `time-out` or `failed`.
        "cause": 'str',
        # Seconds from the answer to the end.
        "duration": 'str',
        # The line number shown.
        "from": 'str',
        "hangupReason": 'str',
        # `1` if the call was answered but no media arrived from this party; otherwise left out.
        "noMedia": 'NotRequired[str]',
        # The queue that it came through; notices, captchas and clicks come through none.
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
    """A call detail record: the very object that is pushed when a click-to-call conversation ends, for
    every kind of call. Every value is a string, an absent one is `""`; stamps have 14 digits in the
    account's zone.
    """
    accountSid: str
    appSid: str
    byeType: str
    """How a click-to-call conversation ended, `0` to `5`."""
    callType: str
    """`notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`."""
    cdrs: list[CallDetailLeg]
    """Its legs, newest first."""
    conversationSid: str
    endedBy: str
    """Who or what ended a click-to-call conversation."""
    hangupReason: str
    inputKey: str
    """The confirming key."""
    reason: str
    """Of a notice or captcha: `1` not answered in time, `2` any other failure."""
    recordingDuration: str
    """Seconds."""
    recordingUrl: str
    """Needs the scope `recordings:read`; expires."""
    requestId: str
    result: str
    """`0` if and only if the callee answered, else `1`."""
    userData: str


class CallHour(TypedDict):
    """The calls that began in one hour."""
    answered: int
    at: str
    """When it began."""
    calls: int
    """Call records: of a click-to-call conversation one for each leg."""
    talkS: int
    """From answers to ends, seconds."""


class CallPage(TypedDict):
    """A page of calls."""
    calls: list[Call]
    """Newest first."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""


# A call, waiting, under way or over.
CallRecord = TypedDict(
    "CallRecord",
    {
        "answertime": 'str',
        "appid": 'str',
        # `completed`, `no-answer`, `time-out` or `failed`.
        "callCause": 'str',
        "callid": 'str',
        "conversationid": 'str',
        # Seconds from the answer to the end; `0` unanswered.
        "duration": 'str',
        "endtime": 'str',
        # The line number shown.
        "from": 'str',
        # The confirming key.
        "inputkey": 'str',
        # `1` not answered in time, `2` any other failure; `""` when answered.
        "reason": 'str',
        "requestid": 'str',
        # `0` if and only if the callee answered, else `1`.
        "result": 'str',
        "ringtime": 'str',
        # The final SIP status.
        "sipCode": 'str',
        "starttime": 'str',
        # `queued`, `dialing`, `ringing`, `answered` or `ended`. What follows is known once it is `ended`.
        "state": 'str',
        "to": 'str',
    },
)


class CallbackAttempt(TypedDict):
    """One attempt at a delivery."""
    answerHead: NotRequired[str]
    """The first bytes of the answer."""
    at: str
    error: NotRequired[str]
    """Why it failed."""
    latencyMs: int
    status: NotRequired[int]
    """The receiver's HTTP status; absent where it did not answer."""


class CallbackDelivery(TypedDict):
    """A callback on its way, or delivered."""
    application: str
    """The appid."""
    attempts: NotRequired[list[CallbackAttempt]]
    """Every attempt, oldest first; not in lists."""
    body: str
    """The text that is signed and sent."""
    conversationId: NotRequired[str]
    createdAt: str
    deliveredAt: NotRequired[str]
    id: str
    """The `webhook-id`, the same for every repeat."""
    kind: str
    """What it tells."""
    nextAt: NotRequired[str]
    """When it is tried next; only while pending."""
    seq: int
    """Its place among the conversation's callbacks."""
    state: DeliveryState
    tries: int
    """How often it was tried since it was caused or last sent again."""
    url: str


class CallbackHealth(TypedDict):
    """How callbacks get through; empty for whoever may not read callbacks."""
    failing: list[FailingReceiver]
    """Up to 20 URLs, from the newest 10,000 failing callbacks."""
    pending: NotRequired[int]
    """On their way; counted up to 100,000."""


class CallerIdDocument(TypedDict):
    """A line number that an account may show."""
    applications: NotRequired[list[str]]
    """The applications that may show it; absent: all of the account's."""
    number: str
    """The number (docs/spec/RESOLUTIONS.md, "Numbers")."""
    position: NotRequired[int]
    """Its place among the account's lines, from 0: the first that an application may show is its default `from`. Absent: the last, and in an account's own file its place there."""
    trunks: NotRequired[list[str]]
    """The trunks that carry it, in order: failover follows it."""


class CallerIdPoolDocument(TypedDict):
    """Caller IDs that are shown by one rule. Campaigns name a pool in place of a list."""
    local_presence: NotRequired[bool]
    """Whether a callee sees one of the own area, where there is one; absent: no."""
    name: str
    """Its name."""
    numbers: list[str]
    """Caller IDs of the account, in order."""
    rest: NotRequired[RestDocument]
    """When one is left alone for a while, for hardly anybody answers it; absent: never."""
    rotate: NotRequired[bool]
    """Whether they go in turns, so that each is shown equally often; absent: the first that may be."""
    sticky: NotRequired[bool]
    """Whether a callee sees the one that called last time; absent: no."""
    title: NotRequired[str]
    """For people."""


class CallerIdPoolResource(TypedDict):
    document: CallerIdPoolDocument
    key: str
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class CallerIdPoolResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[CallerIdPoolResource]


class CallerIdPoolWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Secrets that were minted: shown this once."""
    resource: CallerIdPoolResource


class CallerIdResource(TypedDict):
    document: CallerIdDocument
    key: str
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class CallerIdResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[CallerIdResource]


class CallerIdRest(TypedDict):
    """A caller ID rests when fewer than `belowPercent` of its last `overCalls` calls were answered."""
    belowPercent: int
    overCalls: int
    restMin: int
    """So long, minutes."""


class CallerIdWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Secrets that were minted: shown this once."""
    resource: CallerIdResource


# Hours of some days of the week.
CallingWindow = TypedDict(
    "CallingWindow",
    {
        # `mon` to `sun`; empty: every day.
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
    """The call's identifier; present when a call was accepted."""
    calls: NotRequired[list[CallRecord]]
    """Calls that are over, newest first."""
    errorCode: NotRequired[str]
    """Addition: the five-digit code that tells failures with the same `statusCode` apart. The
    catalogue is at /docs/errors.
    """
    errorDetail: NotRequired[str]
    """Addition: what exactly is wrong, where, and what was expected."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    requestid: NotRequired[str]
    """The request's identifier."""
    statusCode: str
    """`0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
    refused inside the platform; `-6` every line that may be used is down.
    """
    statusmsg: str
    """`succ`, or what is wrong in a few words."""


class Campaign(TypedDict):
    """A campaign."""
    definition: NewCampaign
    """As it was asked for, with what was left out."""
    progress: CampaignSummary
    storedNumbers: NotRequired[int]
    """While the state is `loading`: how many numbers of the incoming list are stored so far."""
    warnings: NotRequired[list[str]]
    """After a create or update: the unknown fields that were ignored, at most 50."""


class CampaignCallerIds(TypedDict):
    """What callees see."""
    localPresence: NotRequired[bool]
    """A callee sees a caller ID of the own area, where there is one."""
    numbers: NotRequired[list[str]]
    """Caller IDs that the application may show, in order."""
    pool: NotRequired[str]
    """A pool of caller IDs in place of numbers and of all that follows; as it is now."""
    rest: NotRequired[CallerIdRest]
    """When a caller ID is left alone for a while."""
    rotate: NotRequired[bool]
    """Each is shown equally often; else the first that may be."""
    sticky: NotRequired[bool]
    """A callee sees the caller ID that called last time."""


class CampaignCaps(TypedDict):
    """How often one callee is called, by all campaigns of the account together; days and weeks of the
    callee's zone.
    """
    aDay: NotRequired[int]
    aWeek: NotRequired[int]
    """From Monday on."""


class CampaignContent(TypedDict):
    """One item of what is said."""
    content: str
    lang: NotRequired[str]
    """`zh` or `en`."""
    type: str
    """`voice`, `time`, `money`, `number` or `digits`."""


class CampaignCounts(TypedDict):
    """A campaign's numbers by what became of them."""
    answered: int
    """Somebody answered."""
    busy: int
    """The last call met a busy line."""
    cancelled: int
    """The campaign was cancelled before."""
    confirmed: int
    """Somebody answered and pressed the confirming key."""
    declined: int
    """The callee sent the last call away."""
    failed: int
    """The last call could not be connected."""
    noAnswer: int
    """Nobody answered the last call."""
    noSuchNumber: int
    """There is no such number."""
    out: int
    """They wait for a line, or their calls are under way."""
    refused: int
    """A rule let no call through."""
    waiting: int
    """They wait for their time."""


class CampaignNumber(TypedDict):
    """One number of a campaign."""
    calls: int
    """Its calls that were dialled and are over."""
    nextAt: NotRequired[str]
    """When it is asked about next."""
    number: str
    """National form."""
    result: NotRequired[str]
    """What it came to, as the counts are called."""
    rule: NotRequired[str]
    """What it waits for, or what ended it without a call."""
    state: str
    """`waiting`, `out` or `done`."""
    userdata: NotRequired[str]
    """What its callbacks echo, where that is its own."""


class CampaignNumberPage(TypedDict):
    """A page of a campaign's numbers."""
    nextAfter: NotRequired[int]
    """What `after` is for the next page; absent on the last one."""
    numbers: list[CampaignNumber]
    """In the order of the list."""


class CampaignPage(TypedDict):
    """A page of campaigns."""
    campaigns: list[CampaignSummary]
    """Newest first."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""


class CampaignPlan(TypedDict):
    """What a campaign would do now, if nobody answered and lines were free."""
    at: str
    """The moment that was asked about: now, or when a recurring campaign comes round next."""
    later: list[PlannedHour]
    """Those that would be called later, by the hour."""
    never: dict[str, int]
    """Those that would not be called, by the campaign's rule."""
    now: int
    """Those that would be called then."""
    numbers: list[PlannedNumber]
    """The first 200, one by one."""
    refused: dict[str, int]
    """Those that the gate would refuse, by the gate's rule."""
    waiting: int
    """Numbers that wait, all of which were asked about."""


class CampaignReport(TypedDict):
    """What came of a campaign so far."""
    answerRate: float
    """Answered calls for each call, 0 to 1."""
    calls: CallCounts
    campaignId: str
    hours: list[ReportHour]
    """Hours in which somebody was called, oldest first."""
    meanTalkS: float
    """How long one took on average, seconds."""
    name: str
    numbers: CampaignCounts
    """Its numbers by what they came to."""
    state: str
    talkS: int
    """How long answered calls took together, seconds."""


class CampaignRetry(TypedDict):
    """When a number is called again after one kind of call."""
    afterMin: list[int]
    """Minutes after the first such call, after the second…: as many further calls as entries."""
    on: RetryAfter
    otherCallerId: NotRequired[bool]
    """The next call shows another caller ID."""


class CampaignSummary(TypedDict):
    """How far a campaign is."""
    appid: str
    calls: int
    """Calls that were dialled and are over."""
    campaignId: str
    counts: CampaignCounts
    createdAt: str
    duplicates: int
    """Rows of the list that named a number again."""
    finishedAt: NotRequired[str]
    """When its last number was done."""
    name: str
    nextRunAt: NotRequired[str]
    """Of a recurring one: when its next run begins."""
    rejected: int
    """Rows of the list that were not taken."""
    runOf: NotRequired[str]
    """Of a run: the recurring campaign."""
    skippedRunAt: NotRequired[str]
    """Of a recurring one: the last time that was left out, because the run before still went on."""
    startedAt: NotRequired[str]
    state: str
    """`draft`, `loading`, `running`, `paused`, `cancelled` or `finished`. A cancelled one is over
    when `finishedAt` is there.
    """
    total: int
    """Its numbers. The counts below add up to it."""


# A voice captcha. Every scalar may be written as a string or a number; unknown fields are passed
# over.
CaptchaRequest = TypedDict(
    "CaptchaRequest",
    {
        # The application's number.
        "appid": 'Union[str, float]',
        # Addition: where the result callback goes, instead of the application's address.
        "cdrUrl": 'NotRequired[Union[str, float]]',
        # What is spelled: 4 to 8 digits and letters, in either case.
        "code": 'Union[str, float]',
        # The line number that the callee sees. Absent: the account's first one that the application
        # may show.
        "from": 'NotRequired[Union[str, float]]',
        # Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
        "fromPool": 'NotRequired[Union[str, float]]',
        # The language that it is spelled in.
        "lang": 'NotRequired[Lang]',
        # Addition: as `cdrUrl`, for status callbacks.
        "statusUrl": 'NotRequired[Union[str, float]]',
        # The number to call: a mobile number, or a landline with its area code.
        "to": 'Union[str, float]',
        # Your own text, at most 4 KiB of UTF-8; comes back in the result callback.
        "userdata": 'NotRequired[Union[str, float]]',
    },
)


# Which records; conditions are joined by "and". One that we do not know is refused: overlooked, it
# would pick more than is wanted.
CdrConditions = TypedDict(
    "CdrConditions",
    {
        # One of whose legs called the agent of this number (`agentNo`).
        "agent": 'NotRequired[str]',
        # Of this application.
        "application": 'NotRequired[str]',
        # Click-to-call that ended so, 0 to 5.
        "byeType": 'NotRequired[int]',
        # Of this kind.
        "callType": 'NotRequired[CallType]',
        # One of whose legs has this cause.
        "cause": 'NotRequired[CallCause]',
        # One of whose legs showed this line number, in any form.
        "from": 'NotRequired[str]',
        # One of whose legs came through the queue of this name.
        "queue": 'NotRequired[str]',
        # Of this request.
        "requestId": 'NotRequired[str]',
        # 0 the callee answered, 1 not.
        "result": 'NotRequired[int]',
        # Begun at this time or later (RFC 3339).
        "since": 'NotRequired[str]',
        # One of whose legs called this number, in any form: a click's caller or callee.
        "to": 'NotRequired[str]',
        # One of whose legs was last dialled on this trunk.
        "trunk": 'NotRequired[str]',
        # Begun before this time (RFC 3339).
        "until": 'NotRequired[str]',
    },
)


class CdrExport(TypedDict):
    """An export of call detail records."""
    conditions: Any
    """Which records."""
    createdAt: str
    dateCells: NotRequired[bool]
    """With `xlsx`: times are date cells in the account's zone instead of 14-digit texts."""
    expiresAt: NotRequired[str]
    """When the file is deleted."""
    failure: NotRequired[str]
    """Why it came to nothing."""
    finishedAt: NotRequired[str]
    format: CdrExportFormat
    id: str
    notifyApplication: NotRequired[str]
    """The application whose `cdr_url` is told when it is ready, or has failed."""
    octets: int
    """The file's length so far."""
    reachedAt: NotRequired[str]
    """The start of the last record so far. The newest come first: what is older is still to come."""
    records: int
    """Records so far. There is no total: nothing is counted beforehand."""
    scheduleId: NotRequired[str]
    """The schedule that it comes from."""
    state: str
    """`waiting`, `running`, `ready`, `failed`, `cancelled` or `expired`."""
    url: NotRequired[str]
    """Of a file that is ready: a fresh link for whoever has no credentials; it expires. Absent where
    the file shows what the credential may not see.
    """


class CdrExportOrder(TypedDict):
    """An export that is ordered."""
    conditions: NotRequired[CdrConditions]
    """The same as those of the list; absent: every record."""
    dateCells: NotRequired[bool]
    """With `xlsx`: times are date cells in the account's zone instead of 14-digit texts."""
    format: NotRequired[CdrFileFormat]
    notifyApplication: NotRequired[str]
    """An application's `appSid`: its `cdr_url` gets the signed callback `cdr.export` when the file is
    ready, or has failed. Needs the scope `deliveries:resend` besides.
    """


class CdrExportPage(TypedDict):
    """A page of exports."""
    exports: list[CdrExport]
    """Newest first."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""


class CdrExportSchedule(TypedDict):
    """An export that comes again."""
    conditions: Any
    """Which records."""
    coveredTo: str
    """Calls that began before are covered by the exports until now."""
    createdAt: str
    cron: str
    """Minute, hour, day of the month, month, day of the week."""
    dateCells: NotRequired[bool]
    """With `xlsx`: times are date cells in the account's zone instead of 14-digit texts."""
    format: CdrExportFormat
    id: str
    nextAt: str
    """The end of what the next export covers."""
    notifyApplication: NotRequired[str]
    """The application whose `cdr_url` is told of each."""
    zone: str
    """The zone of these."""


class CdrExportScheduleOrder(TypedDict):
    """A schedule that is wanted."""
    conditions: NotRequired[CdrConditions]
    """The same as those of the list. `since` and `until` are the schedule's: each export covers what
    began since the one before.
    """
    cron: NotRequired[str]
    """Minute, hour, day of the month, month, day of the week: `0 2 * * *` is two o'clock each night."""
    dateCells: NotRequired[bool]
    """With `xlsx`: times are date cells in the account's zone instead of 14-digit texts."""
    format: NotRequired[CdrExportFormat]
    """`push` needs the scope `deliveries:resend` besides."""
    notifyApplication: NotRequired[str]
    """An application's `appSid`: its `cdr_url` gets the signed callback `cdr.export` when an export is
    ready, or has failed. Needs the scope `deliveries:resend` besides.
    """
    zone: NotRequired[str]
    """The zone of these, such as `Asia/Shanghai`; absent: the account's."""


class CdrExportSchedules(TypedDict):
    """The account's schedules."""
    schedules: list[CdrExportSchedule]
    """Newest first."""


class CdrPage(TypedDict):
    """A page of call detail records."""
    cdrs: list[CallDetailRecord]
    """Newest first."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent behind the last record. A page may be short, even empty, and
    have one: see `scannedUntil`.
    """
    scannedUntil: NotRequired[str]
    """Conditions without an index left so many records out that the page ended here before it was
    full: everything that began after this time has been looked at.
    """


class CdrPush(TypedDict):
    """What is to be pushed: records by `ids`, or else all that the other conditions pick."""
    application: NotRequired[str]
    """Of this application."""
    ids: NotRequired[list[str]]
    """Up to 500, each a `conversationSid`, `callSid` or `callid`."""
    since: NotRequired[str]
    """Begun at this time or later (RFC 3339)."""
    until: NotRequired[str]
    """Begun before this time (RFC 3339)."""


class CdrPushed(TypedDict):
    """What a push came to."""
    callbacks: NotRequired[list[str]]
    """The `webhook-id` of each callback that is on its way."""
    export: NotRequired[CdrExport]
    """Of a range: it is pushed in the background, and its progress can be read there."""


class Choice(TypedDict):
    """An account to choose."""
    name: str
    sid: str
    """Its AccountSid; empty for the platform itself."""


class Choices(TypedDict):
    """RFC 9457, with the accounts to choose from."""
    accounts: list[Choice]
    """For `account` of the next try."""
    code: str
    errorCode: str
    status: int
    title: str
    type: str


class ChooseStepDocument(TypedDict):
    """Parts calls by what is known of them."""
    by: str
    """What is looked at: `caller`, `called`, or what a step has kept."""
    cases: dict[str, str]
    """The step for each value; one that ends in `*` holds for all that begin so. The longest that fits counts."""
    otherwise: str
    """The step for all others."""


class Click2Call(TypedDict):
    """Connects two phones: the caller is rung first, then, on its behalf, the callee. Every scalar may
    be written as a string or a number.
    """
    callee: Union[str, float]
    """The number that the caller is connected to."""
    calleeCli: NotRequired[Union[str, float]]
    """The line number that the callee sees; absent: as above."""
    calleeCliPool: NotRequired[Union[str, float]]
    """Addition: the name of a caller-ID pool, instead of `calleeCli`."""
    calleeVoice: NotRequired[Union[str, float]]
    """What the callee alone hears after it has answered, before the two are connected."""
    caller: Union[str, float]
    """The number of who is rung first: a mobile, a landline with its area code, 400/800 and service
    numbers. Also taken: +86, 0086 or 86 in front, spaces, hyphens, parentheses.
    """
    callerCli: NotRequired[Union[str, float]]
    """The line number that the caller sees. Absent: the account's first one that the application may
    show.
    """
    callerCliPool: NotRequired[Union[str, float]]
    """Addition: the name of a caller-ID pool, instead of `callerCli`."""
    callerVoice: NotRequired[Union[str, float]]
    """What the caller alone hears meanwhile."""
    cdrUrl: NotRequired[Union[str, float]]
    """Where the call record goes, instead of the application's address."""
    failVoice: NotRequired[Union[str, float]]
    """With `ringbackMode` 1: what the caller hears when the callee is not reached; absent: a spoken
    announcement.
    """
    greetVoice: NotRequired[Union[str, float]]
    """A file of the application's media library that the caller hears after it has answered, before
    the callee is called.
    """
    lastMinVoice: NotRequired[Union[str, float]]
    """What both hear a minute before `maxDuration` is over, where that is more than 60; absent: a
    spoken announcement.
    """
    maskedCallee: NotRequired[Union[Literal["true", "false"], bool]]
    """Addition: numbers of those who are called are shown as `138****0001` in callbacks, and to
    readers without the scope `numbers:read`.
    """
    maxDuration: NotRequired[Union[str, int]]
    """The longest talk in seconds, counted from when the two are connected; absent or 0: no limit."""
    record: NotRequired[Union[Literal["0", "1", "2", "true", "false"], int, bool]]
    """0 no recording; 1 from the callee's ringing; 2, or `true`, from its answer."""
    ringbackMode: NotRequired[Union[Literal["0", "1"], int]]
    """0: the caller hears the callee's ringback and failure announcements; 1: the platform's."""
    ringbackVoice: NotRequired[Union[str, float]]
    """With `ringbackMode` 1: what the caller hears while the callee rings; absent: a ringback tone."""
    statusUrl: NotRequired[Union[str, float]]
    """Where status callbacks go, instead of the application's address."""
    userData: NotRequired[Union[str, float]]
    """Your own text, at most 256 bytes of UTF-8; comes back in the callbacks."""


class CollectStepDocument(TypedDict):
    """Takes digits of the caller."""
    end_key: NotRequired[str]
    """The key that ends them; absent: `#`."""
    keep_as: str
    """Under which name they are known from then on, here and to the customer's programs."""
    max_digits: NotRequired[int]
    """The most digits, after which it waits for no more; absent: 32."""
    min_digits: NotRequired[int]
    """The fewest digits; absent: 1."""
    next: str
    """The step after it."""
    otherwise: str
    """The step for whoever has given too few."""
    say: list[SayDocument]
    """What is said."""
    times: NotRequired[int]
    """How often it is asked; absent: 2."""
    wait_s: NotRequired[int]
    """How long the next digit is waited for, seconds; absent: 5."""


class ConfigStatus(TypedDict):
    """The configuration that the node works with."""
    version: int
    """Rises with every change."""


class Conversation(TypedDict):
    """The whole story of a conversation."""
    conversationId: str
    events: list[TimelineEvent]
    """In the order in which they happened."""
    sip: NotRequired[str]
    """Where its SIP messages are, if they were kept."""


class ConversationAnswer(TypedDict):
    """One conversation."""
    callSid: NotRequired[str]
    """Addition, of addCall: the third party's call."""
    conversation: NotRequired[ConversationRecord]
    """The conversation."""
    conversationSid: NotRequired[str]
    """The conversation's identifier; present when a call was accepted."""
    errorDetail: NotRequired[str]
    """Addition: what exactly is wrong, where, and what was expected."""
    statusCode: str
    """`00000` success; else the five digits of the failure, explained at /docs/errors."""
    statusMsg: str
    """`success`, or what is wrong in a few words."""


class ConversationEnvelope(TypedDict):
    """The envelope of every answer."""
    callSid: NotRequired[str]
    """Addition, of addCall: the third party's call."""
    conversationSid: NotRequired[str]
    """The conversation's identifier; present when a call was accepted."""
    errorDetail: NotRequired[str]
    """Addition: what exactly is wrong, where, and what was expected."""
    statusCode: str
    """`00000` success; else the five digits of the failure, explained at /docs/errors."""
    statusMsg: str
    """`success`, or what is wrong in a few words."""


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
        # `completed`, `no-answer`, `time-out` or `failed`; known once it is over.
        "cause": 'str',
        # Seconds from the answer to the end.
        "duration": 'str',
        # The line number shown.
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
    """A conversation, waiting, under way or over."""
    accountSid: str
    apiVersion: str
    """The SoftVersion of the path that it came on."""
    appSid: str
    bridgeTime: str
    """When the two were connected."""
    byeType: str
    """`0` to `5`, as in the call record; known once it is `ended`."""
    calls: list[ConversationLeg]
    """In the order in which they were dialled."""
    conversationSid: str
    createTime: str
    """When it was accepted."""
    endTime: str
    """When it was over."""
    endedBy: str
    """`caller`, `callee`, `third_party`, `api`, `time_limit` or `platform`."""
    hangupReason: str
    """Why it ended, in one word."""
    recordingDuration: str
    """Seconds."""
    recordingSid: str
    recordingUrl: str
    """A fresh link, once the recording can be had."""
    state: str
    """`waiting`, `calling_caller`, `calling_callee`, `connected`, `adding`, `ending`, `under_way` (on
    another node) or `ended`.
    """
    timeline: list[ConversationTimelineEntry]
    """What has happened so far, in order."""
    userData: str


class ConversationSip(TypedDict):
    """The SIP messages of a conversation."""
    conversationId: str
    dropped: int
    """How many messages were not kept for want of room."""
    legs: list[SipLeg]
    """The calls and their tries that messages are of."""
    messages: list[SipMessage]
    """In the order in which they went."""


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
    """As in a conversation."""
    userData: str


class ConversationTimeline(TypedDict):
    """Everything of one conversation."""
    conversation: TimelineHead
    deliveries: list[CallbackDelivery]
    """Its callbacks in the order in which they were caused, each with every attempt."""
    events: list[ConversationTimelineEvent]
    """What happened, in order of time."""
    legs: list[TimelineLeg]
    """By their places in the conversation."""
    recordings: list[Recording]


class ConversationTimelineEntry(TypedDict):
    """One thing that happened."""
    callSeq: str
    """Whose leg it happened to; `""` where it concerns all."""
    detail: Any
    """What else is known of it; depends on `event`."""
    event: str
    """What: `dialling`, `ringing`, `answered`, `connected`, `recording_started`, `ended`,
    `talk_finished`, …
    """
    seq: str
    """Its place in the conversation, from 0."""
    timestamp: str


class ConversationTimelineEvent(TypedDict):
    """One thing that happened."""
    at: str
    detail: Any
    """What else is known of it; depends on `kind`."""
    kind: str
    """What: `accepted`, `gate_decided`, `dialling`, `ringing`, `answered`, `key_pressed`, …,
    `media_measured`, `callback_delivered`, `callback_failed`.
    """
    leg: NotRequired[int]
    """Whose leg it happened to: the `leg` of one of `legs`."""
    offsetMs: int
    """Since the first event."""
    seq: int
    """Its number: the same in every answer, and no other's in this conversation. Order is by time."""
    title: Bilingual
    """In words."""


class ConversationsAnswer(TypedDict):
    """A page of conversations."""
    callSid: NotRequired[str]
    """Addition, of addCall: the third party's call."""
    conversationSid: NotRequired[str]
    """The conversation's identifier; present when a call was accepted."""
    conversations: NotRequired[list[ConversationSummary]]
    """Newest first, those that run too."""
    errorDetail: NotRequired[str]
    """Addition: what exactly is wrong, where, and what was expected."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    statusCode: str
    """`00000` success; else the five digits of the failure, explained at /docs/errors."""
    statusMsg: str
    """`success`, or what is wrong in a few words."""


class Credentials(TypedDict):
    """Who signs in."""
    account: NotRequired[str]
    """The AccountSid, where the address is a user of several accounts: the answer 409 lists them.
    Empty for the platform itself.
    """
    code: NotRequired[str]
    """The six digits of the second factor, or a recovery code."""
    email: str
    """The user's address."""
    password: str
    """Their password."""


class DatabaseStatus(TypedDict):
    """Where the rows are."""
    bytes: int
    kind: str
    """`sqlite` or `postgresql`."""


class DeadLetter(TypedDict):
    """Work that was given up."""
    at: str
    """When it was given up."""
    attempts: int
    """How often it was tried."""
    error: str
    """What went wrong last."""
    held: bool
    """Whether it is begun no more until you say so, because its process ended in its midst again
    and again. Other work goes on with its schedule, and leaves the list when it goes well.
    """
    id: str
    payload: Any
    """The identifiers that it carries; empty for work that comes again and is always the same."""
    queue: str
    since: str
    """Since when it failed."""


class DeadLetterPage(TypedDict):
    """A page of work that was given up."""
    deadLetters: list[DeadLetter]
    """The latest first."""
    nextCursor: NotRequired[str]


class DeliveryPage(TypedDict):
    """A page of deliveries."""
    deliveries: list[CallbackDelivery]
    """Newest first."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""


class DestinationDocument(TypedDict):
    """Where a call goes: exactly one of these."""
    agent: NotRequired[str]
    """To one agent, wherever he is reached."""
    flow: NotRequired[str]
    """Through a flow."""
    number: NotRequired[str]
    """To a telephone outside."""
    queue: NotRequired[str]
    """To a queue, for its agents."""


class DiskStatus(TypedDict):
    """Room on a disk, bytes."""
    free: int
    total: int


class DoNotCall(TypedDict):
    """A number of the list."""
    addedAt: str
    addedBy: str
    """The credential that put it there."""
    note: str
    number: str
    """National form."""


class DoNotCallPage(TypedDict):
    """A page of the list."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    numbers: list[DoNotCall]
    """Newest first."""


class Envelope(TypedDict):
    """The envelope of every answer."""
    callid: NotRequired[str]
    """The call's identifier; present when a call was accepted."""
    errorCode: NotRequired[str]
    """Addition: the five-digit code that tells failures with the same `statusCode` apart. The
    catalogue is at /docs/errors.
    """
    errorDetail: NotRequired[str]
    """Addition: what exactly is wrong, where, and what was expected."""
    requestid: NotRequired[str]
    """The request's identifier."""
    statusCode: str
    """`0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
    refused inside the platform; `-6` every line that may be used is down.
    """
    statusmsg: str
    """`succ`, or what is wrong in a few words."""


class FailedConversation(TypedDict):
    """A conversation that failed."""
    applicationSid: str
    at: str
    conversationId: str
    kind: str
    """`notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`."""
    reason: Bilingual
    to: str
    """Who was not reached."""


class FailingReceiver(TypedDict):
    """A URL with callbacks that are being retried, were given up or are held back."""
    disabled: bool
    """Nothing is sent there until its callbacks are sent again."""
    lastError: NotRequired[str]
    since: NotRequired[str]
    """When the oldest of these callbacks was created."""
    url: str


class FirstCode(TypedDict):
    """The first code."""
    code: str
    """The six digits that the app shows."""


class FlowDocument(TypedDict):
    """What a caller goes through before somebody talks to him (IVR): steps that lead to one another."""
    application: NotRequired[str]
    """In whose media library its recordings lie; needed where it names one."""
    name: str
    """Its name."""
    start: str
    """The first step."""
    steps: dict[str, StepDocument]
    """The steps by name."""
    title: NotRequired[str]
    """For people."""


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
    """`step`, `say`, `key`, `invalid_key`, `timeout`, `ask`, `ask_failed`, `queue`, `queue_left`,
    `transfer`, `transfer_failed`, `voicemail`, `warning` or `hang_up`.
    """


class FlowInput(TypedDict):
    """What happens next. Give exactly one field."""
    fail: NotRequired[str]
    """`error` for an `ask`; `no_answer` for a transfer; `full`, `late` or `nobody` for a queue."""
    keys: NotRequired[str]
    """Keys, pressed without waiting for prompts between them."""
    reply: NotRequired[Any]
    """The reply to an `ask` step: `{"next": "step", "keep": {"name": "value"}}`."""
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
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class FlowResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[FlowResource]


class FlowRollback(TypedDict):
    """The version to restore."""
    version: int


class FlowSimulation(TypedDict):
    """Where a simulated call is, and how it got there."""
    events: list[FlowEvent]
    flow: str
    state: str
    """`keys`, `ask`, `queue`, `transfer`, `voicemail` or `ended`."""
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
    """Secrets that were minted: shown this once."""
    resource: FlowResource


class ForgottenPassword(TypedDict):
    """Who forgot their password."""
    email: str
    """The address that they sign in with."""


class HangUpStepDocument(TypedDict):
    """Ends the call."""
    say: NotRequired[list[SayDocument]]
    """What is said before; absent: nothing."""


# Hours of a date.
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
    """Parts business hours from the rest."""
    closed: str
    """The step outside of them."""
    holiday: NotRequired[str]
    """The step on special days without hours; absent: as `closed`."""
    open: str
    """The step within its hours."""
    schedule: str
    """The schedule."""


class InboundNumberDocument(TypedDict):
    """A number under which an account can be called (a DID)."""
    application: str
    """Whose callbacks tell of its calls, and whose call records they are."""
    caller_id_pool: NotRequired[str]
    """A pool to choose the caller ID of outgoing legs from. Default: show this number."""
    mask_numbers: NotRequired[bool]
    """Whether to mask callers' numbers in callbacks, events and records. Default: false."""
    name: NotRequired[str]
    """For people: `Hotline`."""
    number: str
    """The number, as carriers may write it; calls find it in any spelling."""
    to: NotRequired[DestinationDocument]
    """Where its calls go; absent: the application's back end is told and steers them."""
    trunks: NotRequired[list[str]]
    """The trunks over which calls to it come; absent: any."""


class InboundNumberResource(TypedDict):
    document: InboundNumberDocument
    key: str
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class InboundNumberResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[InboundNumberResource]


class InboundNumberWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Secrets that were minted: shown this once."""
    resource: InboundNumberResource


class Invitation(TypedDict):
    """An invitation that was not used yet."""
    createdAt: str
    email: str
    expiresAt: str
    id: str
    invitedBy: str
    """Who made it."""
    name: NotRequired[str]
    role: str


class InvitationLink(TypedDict):
    """An invitation with its link."""
    email: str
    expiresAt: str
    id: str
    """By which it is withdrawn."""
    role: Role
    url: str
    """For the one who is invited only. It is shown this once."""


class InvitationList(TypedDict):
    """The account's invitations."""
    invitations: list[Invitation]
    """Those that were not used yet, the newest first."""


class JobQueue(TypedDict):
    """A queue of background work, on all nodes."""
    done: int
    """How often it went well since the platform was set up."""
    everyS: NotRequired[int]
    """How often its job comes again by itself, seconds; absent: when there is a reason."""
    failed: int
    lastDurationMs: NotRequired[int]
    lastError: NotRequired[str]
    """What went wrong last; it may have gone well since."""
    lastErrorAt: NotRequired[str]
    lastRunAt: NotRequired[str]
    """When one began last."""
    name: str
    oldestWaitingS: NotRequired[int]
    """How long the first of them has been waiting, seconds."""
    running: int
    waiting: int
    """How much is due and not begun: jobs; callbacks of `wake_delivery`; exports of `exports`."""


class JobQueues(TypedDict):
    """Every queue."""
    queues: list[JobQueue]
    """By name."""


class JobSchedule(TypedDict):
    """Something that an account has come again."""
    accountSid: str
    cron: str
    """Minute, hour, day, month, weekday, in the zone of the account or of the schedule."""
    id: str
    """The campaign, or the schedule of exports."""
    kind: ScheduledKind
    nextAt: str


class JobSchedulePage(TypedDict):
    """A page of schedules."""
    nextCursor: NotRequired[str]
    schedules: list[JobSchedule]
    """The next one first."""


class LimitsDocument(TypedDict):
    """`limits:` of an account; what is absent is not limited by the account."""
    calls_per_callee_a_day: NotRequired[int]
    """Calls that one callee gets at most on a day of its zone without asking for them: notices, batches and campaigns together."""
    calls_per_callee_a_week: NotRequired[int]
    """The same for a week, from Monday on."""
    max_calls: NotRequired[int]
    """Calls at once."""
    max_cps: NotRequired[int]
    """New calls a second."""
    queue_max_len: NotRequired[int]
    """Calls that may wait for a line; absent: the node's `calls.queue_max_len`."""


class Link(TypedDict):
    """A link, for whoever holds it."""
    account: NotRequired[str]
    """The account's name."""
    email: str
    """For whom it is."""
    purpose: LinkPurpose


class LinkToken(TypedDict):
    """A link's token."""
    token: str
    """What stands behind `#token=`."""


class ListPreview(TypedDict):
    """A file as an import would read it. Numbers that are already on the list count as `numbers`."""
    columns: list[PreviewColumn]
    """The detected columns. Empty for a do-not-call file without a header."""
    duplicates: int
    """Numbers that the file repeats."""
    numbers: int
    """Distinct valid numbers."""
    reasons: list[RejectedLine]
    """The first 100 of them."""
    rejected: int
    """Rejected rows."""
    rows: list[PreviewRow]
    """The first 5 numbers."""


# A conversation that is under way.
LiveConversation = TypedDict(
    "LiveConversation",
    {
        "applicationSid": 'str',
        "conversationId": 'str',
        # The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown.
        "from": 'NotRequired[str]',
        # `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`.
        "kind": 'str',
        # The node that carries it.
        "node": 'NotRequired[str]',
        # When its request was accepted.
        "startedAt": 'str',
        # `queued` (for a line), `dialing`, `ringing` or `answered`.
        "state": 'str',
        # Of a click the callee, else whoever is called.
        "to": 'str',
    },
)


class LiveConversations(TypedDict):
    """What is under way."""
    conversations: list[LiveConversation]
    """Newest first."""


class LiveLoad(TypedDict):
    """What is under way."""
    calls: int
    conversations: int
    maxCalls: NotRequired[int]
    """The account's limit of calls at a time."""
    queued: int
    """Calls that wait for a line."""


class LoggedRequest(TypedDict):
    """A request and how it was answered. Passwords, tokens, codes and files are removed."""
    address: str
    """From where it came."""
    at: str
    code: NotRequired[str]
    """What was answered: a `statusCode` of the published surface, or a problem's `code`."""
    credential: NotRequired[str]
    """The credential that it showed; absent where that was not valid."""
    errorCode: NotRequired[str]
    """The five digits of the catalogue of errors, where it failed."""
    id: str
    """The answer's `x-request-id`."""
    latencyMs: int
    method: str
    path: str
    """With its query."""
    requestBody: NotRequired[str]
    """The beginning of its body, where that was JSON."""
    requestId: NotRequired[str]
    """The `requestid` or `conversationSid` that it was given: its timeline is there."""
    responseBody: NotRequired[str]
    """The beginning of the answer; not of what was read with success."""
    status: int
    """The HTTP status."""


class LoggedRequestPage(TypedDict):
    """A page of requests."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    requests: list[LoggedRequest]
    """Newest first."""


class Me(TypedDict):
    """A signed-in user."""
    account: NotRequired[AccountName]
    """The user's account; absent for the platform's operators, who name one in `Yunling-Account`."""
    email: str
    name: NotRequired[str]
    role: Role
    scopes: list[str]
    """What they may do there."""
    secondFactor: bool
    """Whether signing in needs a code too."""
    zone: str
    """The zone of the 14-digit stamps of the account's call records, such as `Asia/Shanghai`."""


class Media(TypedDict):
    """A recording of a media library."""
    appid: str
    bytes: NotRequired[int]
    """The file's size."""
    channels: NotRequired[int]
    """The file's channels; they are mixed to one."""
    format: NotRequired[str]
    """What the file is: `WAV`, `MP3`, `AAC`, `Ogg Vorbis` or `FLAC`."""
    lengthMs: int
    """How long it plays."""
    loudness: NotRequired[MediaLoudness]
    managedBy: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    name: str
    """What `contents` and `finishvoice` call it."""
    normalised: bool
    """Whether it was brought to the usual loudness, -20 LUFS."""
    rateHz: NotRequired[int]
    """The file's sample rate; it is played at 8 kHz."""
    sha256: str
    """SHA-256 of the file, hexadecimal."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""
    warnings: list[MediaWarning]
    """What its owner should know. Never a reason not to play it."""


class MediaDocument(TypedDict):
    """A recording of a media library. Its sound lies apart, under the hash of its file."""
    name: str
    """What `contents` calls it."""
    normalise: NotRequired[bool]
    """Whether it is brought to the usual loudness; absent: it is."""
    sha256: str
    """SHA-256 of the file, 64 hex digits: one that the account has already. Others are uploaded, or come with `yunling apply`."""


class MediaLoudness(TypedDict):
    """How loud a recording is to the ear: integrated loudness by EBU R 128, of what the telephone carries."""
    afterLufs: float
    """As it is played."""
    beforeLufs: float
    """As it came."""
    truePeakDbtp: float
    """The highest peak as it is played, dB below full scale."""


class MediaPage(TypedDict):
    """A page of a media library."""
    media: list[Media]
    """By name."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""


class MediaQuality(TypedDict):
    """What we received of a leg, as RFC 3550 measures it."""
    jitterMs: float
    """Interarrival jitter."""
    lostPercent: float
    """The share that never came."""
    packets: int
    """Packets that came."""
    reportedLostPercent: NotRequired[float]
    """What the peer says that it lost of ours, if it says so."""
    roundTripMs: NotRequired[float]


class MediaResource(TypedDict):
    document: MediaDocument
    key: str
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class MediaResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[MediaResource]


class MediaWarning(TypedDict):
    """Something that the owner of a recording should know."""
    code: str
    """`clipped`, `silent`, `long_silence`, `mixed_to_mono`, `channels_cancel`, `too_quiet`,
    `peaks_limited` or `damaged_parts_left_out`.
    """
    text: str


class MediaWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Secrets that were minted: shown this once."""
    resource: MediaResource


class MenuStepDocument(TypedDict):
    """Lets the caller choose by a key. Keys are heard while it speaks."""
    keys: dict[str, str]
    """The step for each key: `0` to `9`, `*` or `#`."""
    otherwise: str
    """The step for whoever has chosen nothing."""
    say: list[SayDocument]
    """What is said."""
    times: NotRequired[int]
    """How often it is said, where no key or a wrong one comes; absent: 2."""
    wait_s: NotRequired[int]
    """How long a key is waited for after it has spoken, seconds; absent: 5."""
    wrong_key: NotRequired[list[SayDocument]]
    """What is said after a key that leads nowhere."""


class MintedApiKey(TypedDict):
    """A fresh key."""
    id: str
    """By which it is revoked."""
    key: str
    """The key. It is shown this once and can never be read again."""


class MintedSecret(TypedDict):
    """A secret that was minted."""
    account: str
    key: str
    kind: str
    name: str
    secret: str


class NewApiKey(TypedDict):
    """A key to be minted."""
    allowedAddresses: NotRequired[list[str]]
    """The only addresses that it may be used from: up to 64 addresses and ranges, such as
    `203.0.113.0/24`, `2001:db8::/32` and `198.51.100.7`. Absent or empty: from everywhere. Browser
    tokens that it mints are not bound by them, because the pages that show those are elsewhere.
    """
    label: str
    """For people: what it is for."""
    scopes: list[Scope]
    """What it may do; at least one."""


class NewBrowserToken(TypedDict):
    """What a token is to allow. Every field may be left out."""
    agentNo: NotRequired[str]
    """Lets the page pass the token to PhoneKit as this agent, in place of `pwd`."""
    caller: NotRequired[str]
    """The only number that the page may call from."""
    subject: NotRequired[str]
    """Whom it is for, such as an agent's number in your own system: all tokens of one subject see and
    end the same conversations. Absent: nobody else's.
    """
    ttlS: NotRequired[int]
    """How long it holds, seconds: 1 to 3600, 600 where absent."""
    userData: NotRequired[str]
    """The `userData` of what the page dials."""


class NewCampaign(TypedDict):
    """What a campaign says, when, how often, and what callees see."""
    appid: str
    """The application."""
    callerIds: NotRequired[CampaignCallerIds]
    """What callees see; absent: the application's first caller ID."""
    caps: NotRequired[CampaignCaps]
    """How often one callee is called, by all campaigns of the account together."""
    cdrUrl: NotRequired[str]
    """URL for result callbacks. By default, the application's current `notice_url`. In an update, omit
    it to keep it, or send an empty string to return to the default.
    """
    contents: NotRequired[list[CampaignContent]]
    """What is said, as of a notice; `{name}` in a `content` stands for the column `name` of the
    list.
    Required unless `queue` is set.
    """
    cron: NotRequired[str]
    """Makes it a recurring campaign: minute, hour, day of the month, month, day of the week, in the
    zone above. Each time a run of it calls the whole list.
    """
    endsAt: NotRequired[str]
    """Nobody is called at or after it; RFC 3339."""
    finishedUrl: NotRequired[str]
    """Where it is told once, as `campaignFinished`, that the campaign is over; absent: nowhere."""
    finishkey: NotRequired[str]
    """The key that confirms."""
    finishvoice: NotRequired[str]
    """The voice file that is played after the confirming key."""
    holidays: NotRequired[list[str]]
    """Dates in the callee's zone on which nobody is called."""
    inheritedCdrUrl: NotRequired[str]
    """Returned while `cdrUrl` is inherited. A definition sent with the same URL in both fields inherits."""
    lang: NotRequired[str]
    """The language of contents that name none: `zh` or `en`."""
    name: str
    """For people."""
    nationalCalendar: NotRequired[bool]
    """Follows the operator's national calendar: no calls on its holidays, and Monday's hours on its
    make-up workdays if `windows` cover Monday to Friday.
    """
    queue: NotRequired[str]
    """Connects customers who answer to this queue, dialling one customer per free agent. `contents` is
    then an optional greeting, played once.
    """
    repeatkey: NotRequired[str]
    """The key that asks for a replay."""
    retries: NotRequired[list[CampaignRetry]]
    """When a number is called again; at most one for each kind of call."""
    schedule: NotRequired[str]
    """A `schedules` resource of the account. Calls are made only while it is open, including its
    make-up workdays.
    """
    startsAt: NotRequired[str]
    """Nobody is called before; RFC 3339."""
    times: NotRequired[int]
    """How often it is said, 1 to 3; usually 2."""
    userdata: NotRequired[str]
    """What result callbacks echo where a row of the list has no `userdata` of its own."""
    windows: NotRequired[list[CallingWindow]]
    """Calling hours in the callee's zone; where there are none, those that the operator allows."""
    zone: NotRequired[str]
    """The zone of callees whose number does not tell it; absent: the account's."""
    zones: NotRequired[list[ZoneOfPrefix]]
    """Zones by the beginning of numbers, before those that we know."""


class NewDoNotCall(TypedDict):
    """A number for the list."""
    note: NotRequired[str]
    """Why, for people."""
    number: str
    """In any spelling."""


class NewInvitation(TypedDict):
    """Whom to invite."""
    email: str
    name: NotRequired[str]
    """For people."""
    role: Role
    """What they will be able to do; nothing that you are not."""


class NewPassword(TypedDict):
    """Another password."""
    current: str
    """The one that you have."""
    new: str
    """The one that you want, 8 to 256 characters."""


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
    """Whether it is the one that answers."""
    leaseUntil: str
    """Until when it may be taken for alive; renewed every second."""
    node: str
    """Its number."""
    roles: list[str]
    """What it does: some of `api`, `calls`, `workers`."""
    startedAt: NotRequired[str]
    version: NotRequired[str]
    """Of its program."""


class NoticeAnswer(TypedDict):
    """A request with its calls."""
    callid: NotRequired[str]
    """The call's identifier; present when a call was accepted."""
    calls: NotRequired[list[CallRecord]]
    """Its calls, newest first."""
    errorCode: NotRequired[str]
    """Addition: the five-digit code that tells failures with the same `statusCode` apart. The
    catalogue is at /docs/errors.
    """
    errorDetail: NotRequired[str]
    """Addition: what exactly is wrong, where, and what was expected."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    request: NotRequired[NoticeRecord]
    """The request."""
    requestid: NotRequired[str]
    """The request's identifier."""
    statusCode: str
    """`0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
    refused inside the platform; `-6` every line that may be used is down.
    """
    statusmsg: str
    """`succ`, or what is wrong in a few words."""


class NoticeContent(TypedDict):
    """One thing that is said."""
    content: Union[str, float]
    """`voice`: a file of the application's media library. `time`: `YYYY-MM-DD`, `YYYY-MM-DD HH:mm:ss`
    or `HH:mm`. `money`: an amount in yuan with at most 2 decimals. `number`: a cardinal. `digits`:
    digits and letters, one by one.
    """
    lang: NotRequired[Lang]
    """Addition: the language that it is spoken in."""
    type: ContentType
    """What `content` is."""


# A request that was accepted.
NoticeRecord = TypedDict(
    "NoticeRecord",
    {
        # The SoftVersion of the path that it came on.
        "apiVersion": 'str',
        "appid": 'str',
        # When it was accepted.
        "createtime": 'str',
        # The line number that the request asked for.
        "from": 'str',
        "requestid": 'str',
        # `accepted`, `expanding`, `cancelled` or `finished`.
        "state": 'str',
        # As the request gave it.
        "to": 'str',
        "userdata": 'str',
    },
)


# A voice notice to one number. Every scalar may be written as a string or a number; unknown fields
# are passed over.
NoticeRequest = TypedDict(
    "NoticeRequest",
    {
        # The application's number.
        "appid": 'Union[str, float]',
        # Addition: where the result callback goes, instead of the application's address.
        "cdrUrl": 'NotRequired[Union[str, float]]',
        # What is said, in order.
        "contents": 'list[NoticeContent]',
        # Addition: an extension, sent as DTMF one second after the answer and before the contents. 1 to 32
        # of `0`-`9`, `*` and `#`; each comma adds a pause of one second.
        "extension": 'NotRequired[Union[str, float]]',
        # The key by which the listener confirms. Wins over `repeatkey`.
        "finishkey": 'NotRequired[Union[str, int]]',
        # A file of the application's media library that is played after `finishkey`.
        "finishvoice": 'NotRequired[Union[str, float]]',
        # The line number that the callee sees. Absent: the account's first one that the application
        # may show.
        "from": 'NotRequired[Union[str, float]]',
        # Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
        "fromPool": 'NotRequired[Union[str, float]]',
        # Addition: the language of contents that name none.
        "lang": 'NotRequired[Lang]',
        # The key by which the listener hears it again; 10 plays in all at most.
        "repeatkey": 'NotRequired[Union[str, int]]',
        # Addition: as `cdrUrl`, for status callbacks.
        "statusUrl": 'NotRequired[Union[str, float]]',
        # How often the contents are played unasked.
        "times": 'NotRequired[Union[Literal["1", "2", "3"], int]]',
        # The number to call: a mobile number, or a landline with its area code. Also taken: +86, 0086
        # or 86 in front, spaces, hyphens, parentheses.
        "to": 'Union[str, float]',
        # Your own text, at most 4 KiB of UTF-8; comes back in the result callback.
        "userdata": 'NotRequired[Union[str, float]]',
    },
)


# Hours of some days of the week.
OpenHoursDocument = TypedDict(
    "OpenHoursDocument",
    {
        # The days; absent: every day.
        "days": 'NotRequired[list[Literal["mon", "tue", "wed", "thu", "fri", "sat", "sun"]]]',
        # `HH:MM`
        "from": 'str',
        # `HH:MM`, later than `from`, up to `24:00`: a night shift is two rows.
        "to": 'str',
    },
)


class Overview(TypedDict):
    """How the account's calls go."""
    callbacks: CallbackHealth
    hours: list[CallHour]
    """The hours that were asked for, oldest first, the present one last. They are those of the account's
    zone.
    """
    lately: list[FailedConversation]
    """The conversations that failed last, the latest first."""
    live: LiveLoad
    today: CallDay


class OwnPassword(TypedDict):
    """Your password once more."""
    password: str


class PasswordReset(TypedDict):
    """A link to set another password."""
    expiresAt: str
    url: str
    """For this user only. It is shown this once."""


class PlannedHour(TypedDict):
    """Numbers whose time begins within one hour."""
    at: str
    """The hour's beginning."""
    numbers: int


class PlannedNumber(TypedDict):
    """What would become of one number."""
    at: NotRequired[str]
    """Not before."""
    because: NotRequired[str]
    """The same in words."""
    callerId: NotRequired[str]
    """What it would see."""
    fate: str
    """`called`, `later`, `never` or `refused`."""
    number: str
    """National form."""
    rule: NotRequired[str]
    """The rule that decides."""


class PlayStepDocument(TypedDict):
    """Says something."""
    next: str
    """The step after it."""
    say: list[SayDocument]
    """What is said."""


class Policy(TypedDict):
    """The limits and usual values in force."""
    rules: list[PolicyRule]


class PolicyRule(TypedDict):
    """One of them."""
    name: str
    """As documents and settings call it, with its unit: `max_calls`, `ring_ms`."""
    setBy: PolicySource
    value: NotRequired[Any]
    """A number or a text; absent: there is no such limit."""


class PreviewColumn(TypedDict):
    """A column of a file."""
    name: str
    """Its header."""
    role: str
    """`number`, `content`, `userdata`, `area`, `note` or `ignored`."""


class PreviewRow(TypedDict):
    """A number of a file."""
    number: str
    """National form."""
    texts: list[str]
    """For a campaign, each content as it is spoken, or its voice file's name. For the do-not-call list,
    the note.
    """


class Problem(TypedDict):
    """RFC 9457."""
    code: str
    """The code's stable name."""
    detail: NotRequired[str]
    """What exactly is wrong and what was expected."""
    docs: NotRequired[str]
    """The page that says what to do."""
    errorCode: str
    """The code's five digits."""
    field: NotRequired[str]
    """The parameter or field that is wrong."""
    requestId: str
    """Names this exchange in the operator's log."""
    status: int
    """The HTTP status."""
    title: str
    """What is wrong, as the catalogue says it."""
    type: str
    """Where the catalogue explains it."""


class PromptPack(TypedDict):
    """The recordings of one language, of which numbers, money, dates and times are put together."""
    lang: str
    """`zh` or `en`."""
    licence: str
    """Under what licence; may be empty."""
    phrases: list[str]
    """Its whole sentences."""
    source: str
    """Its name and version."""
    voice: str
    """Who speaks; may be empty."""
    warnings: list[str]
    """What its maker should know."""


class PromptPacks(TypedDict):
    """The voices in force."""
    promptPacks: list[PromptPack]


class Provider(TypedDict):
    """A way to sign in besides a password."""
    name: str
    """For `/api/v1/oidc/{name}/start`."""
    title: str
    """For the button."""


class QueueCall(TypedDict):
    """A customer who has not been reached yet."""
    id: str
    """The queue call's ID."""
    isCallBack: bool
    """Whether the customer asked for the call."""
    queue: str
    """The queue."""
    queuedAt: str
    """Its place in the queue, RFC 3339."""
    to: str
    """The customer's number."""
    tries: int
    """How often it was dialled."""


class QueueCalls(TypedDict):
    """The pending queue calls."""
    calls: list[QueueCall]
    """Oldest first."""


class QueueDocument(TypedDict):
    """Where callers wait for an agent. Who takes its calls stands with the agents."""
    agent_hears: NotRequired[list[SayDocument]]
    """What the agent hears before he is connected, so that he knows what for."""
    announcements: NotRequired[list[AnnouncementDocument]]
    """What is said in between."""
    any_skill_after_s: NotRequired[int]
    """After how long any agent of the queue will do, whatever he knows, seconds; absent: never."""
    application: NotRequired[str]
    """In whose media library its recordings lie; needed where it names one."""
    call_back: NotRequired[CallBackDocument]
    """Offers to call back instead of waiting on; absent: no offer."""
    dispositions: NotRequired[list[str]]
    """What an agent can say of how a call went; absent: he is not asked."""
    max_wait_s: NotRequired[int]
    """How long somebody waits at most, seconds; then he goes to `when_late`. Absent: no limit."""
    max_waiting: NotRequired[int]
    """Callers who wait at once; one more goes to `when_full`. Absent: no limit."""
    music: NotRequired[str]
    """What they hear while they wait: a recording, over and over; absent: a ringing tone."""
    name: str
    """Its name."""
    pause_after_missed: NotRequired[int]
    """After so many calls that an agent did not answer he is paused; absent: 1."""
    priority: NotRequired[int]
    """Where an agent takes calls of several queues: those of the higher number first; absent: 5."""
    record: NotRequired[bool]
    """Whether calls are recorded; absent: yes."""
    ring_s: NotRequired[int]
    """How long an agent's telephone rings before the next one is asked, seconds; absent: 20."""
    same_agent_days: NotRequired[int]
    """Whoever talked to an agent so many days ago or less gets the same one, if he is free; absent: whoever is free."""
    schedule: NotRequired[str]
    """When it takes calls; absent: always."""
    service_level: NotRequired[ServiceLevelDocument]
    """What it is measured by; absent: 80 % within 20 s."""
    skills: NotRequired[dict[str, int]]
    """What an agent has to know, each with how well at least."""
    strategy: NotRequired[Literal["longest_idle", "round_robin", "fewest_calls", "best_skilled", "ring_all"]]
    """Whom it asks first among those who are free; absent: who has been idle for longest."""
    title: NotRequired[str]
    """For people."""
    welcome: NotRequired[list[SayDocument]]
    """What callers hear first, before they wait."""
    when_closed: NotRequired[DestinationDocument]
    """Where callers go outside of the schedule; absent: they are told and hung up on."""
    when_full: NotRequired[DestinationDocument]
    """Where callers go whom it cannot take; absent: they are told and hung up on."""
    when_late: NotRequired[DestinationDocument]
    """Where callers go who have waited too long; absent: they are told and hung up on."""
    when_nobody: NotRequired[DestinationDocument]
    """Where callers go while no agent of the queue is on duty; absent: they wait."""
    wrap_up_s: NotRequired[int]
    """How long an agent has for the rest of the work after a call before the next one comes, seconds; absent: 0."""


class QueueInterval(TypedDict):
    """The visits that began in one interval."""
    metrics: QueueMetrics
    start: str
    """With the offset of the account's zone."""


class QueueMetrics(TypedDict):
    """Figures for queue visits. The base of both ratios is `offered` minus `shortAbandoned`,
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
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class QueueResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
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
    """Lets the caller wait for an agent."""
    otherwise: NotRequired[str]
    """The step where the queue gives the caller up, instead of where the queue would send him."""
    priority: NotRequired[int]
    """Before others in the queue: the higher number first; absent: 5."""
    queue: str
    """The queue."""
    skills: NotRequired[dict[str, int]]
    """What the agent has to know besides what the queue asks for, each with how well at least."""


class QueueSummary(TypedDict):
    """One queue's figures."""
    dispositions: dict[str, int]
    """The number of visits with each disposition."""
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
    """Secrets that were minted: shown this once."""
    resource: QueueResource


class Recording(TypedDict):
    """A recording."""
    application: str
    """The appid."""
    conversationId: str
    createdAt: str
    deletedAt: NotRequired[str]
    durationMs: int
    failure: NotRequired[str]
    """What went wrong."""
    lostMs: int
    """What could not be written in time, and is silent in it."""
    octets: int
    """The file's length."""
    readyAt: NotRequired[str]
    recordingId: str
    state: str
    """`writing`, `ready`, `failed` (there is no file of it) or `deleted`."""
    url: NotRequired[str]
    """A fresh link for whoever has no credentials; it expires."""


class RecordingPage(TypedDict):
    """A page of recordings."""
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    recordings: list[Recording]
    """Newest first."""


class RecoveryCodes(TypedDict):
    """For the day when the app is lost."""
    recoveryCodes: list[str]
    """Each is good once in the place of a code. They are shown this once."""


class RejectedLine(TypedDict):
    """A line that was passed over."""
    line: int
    """From 1."""
    reason: str


class ReportHour(TypedDict):
    """The calls of one hour."""
    answered: int
    """Confirmed ones too."""
    at: str
    """The hour's beginning."""
    calls: int
    confirmed: int
    talkS: int


class ResendRequest(TypedDict):
    """Which deliveries are to be sent again. Conditions are joined by "and"; `since` or `conversationId`
    must be given.
    """
    conversationId: NotRequired[str]
    """Only those of this conversation."""
    failing: NotRequired[bool]
    """If true, only failing callbacks. With the state `pending`, those that are being retried."""
    since: NotRequired[str]
    """Caused at this time or later (RFC 3339)."""
    state: NotRequired[DeliveryState]
    """Only those in this state. By default, all failing callbacks."""
    until: NotRequired[str]
    """Caused before this time (RFC 3339)."""


class Resent(TypedDict):
    """What was done."""
    resent: int
    """How many deliveries are due now."""


class ResourceChanges(TypedDict):
    changes: list[dict[str, Any]]
    problems: list[str]
    """What stands in the way: as long as there is one, nothing can be changed."""


class RestDocument(TypedDict):
    """A caller ID rests when fewer than `below_percent` of its last `over_calls` calls were answered."""
    below_percent: int
    """Percent."""
    over_calls: int
    """With fewer calls it is not judged."""
    rest_min: int
    """So long, minutes; then it is judged anew."""


class RotatedSecret(TypedDict):
    """A fresh signing secret."""
    secret: str
    """`whsec_` and base64 (Standard Webhooks). It is shown this once and can never be read again."""


class RotatedToken(TypedDict):
    """A fresh token."""
    token: str
    """The AccountToken. It is shown this once and can never be read again."""


class RouteDocument(TypedDict):
    """Which trunks carry calls to the numbers that begin with a prefix; the platform's own."""
    prefix: str
    """The beginning of the numbers: `+86139`, `0086139` and `139` are the same; its name among the routes."""
    trunks: list[str]
    """The trunks, in the order in which they are tried; of them a call takes those that carry its caller ID."""


class RouteResource(TypedDict):
    document: RouteDocument
    key: str
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class RouteResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[RouteResource]


class RouteWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Secrets that were minted: shown this once."""
    resource: RouteResource


class SayDocument(TypedDict):
    """One item of what a caller hears, as in the `contents` of a notice."""
    content: str
    """What is said; of a `voice` the file in the application's media library. `{name}` stands for what is known of the call under that name."""
    lang: NotRequired[Literal["zh", "en"]]
    """`zh` or `en`; absent: `zh`."""
    type: str
    """`voice`, `time`, `money`, `number` or `digits`."""


class ScheduleDocument(TypedDict):
    """When somebody is there: business hours, holidays, and working days that make up for them."""
    hours: list[OpenHoursDocument]
    """The usual week. A day without hours is closed."""
    name: str
    """Its name."""
    national_calendar: NotRequired[bool]
    """Follows the operator's national calendar: closed on its holidays, and open with Monday's hours on its make-up workdays. `special_days` take precedence."""
    special_days: NotRequired[list[SpecialDaysDocument]]
    """Dates on which the usual week does not hold. Of two that hold a date the first one counts."""
    title: NotRequired[str]
    """For people."""
    zone: NotRequired[str]
    """The zone of its hours and dates; absent: the account's."""


class ScheduleResource(TypedDict):
    document: ScheduleDocument
    key: str
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class ScheduleResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[ScheduleResource]


class ScheduleWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Secrets that were minted: shown this once."""
    resource: ScheduleResource


class SecondFactor(TypedDict):
    """A second factor that waits for its first code."""
    secret: str
    """For an authenticator app that takes it by hand."""
    uri: str
    """For a QR code."""


class ServiceLevelDocument(TypedDict):
    """So many percent of the callers are to be answered within so many seconds."""
    percent: int
    """Percent."""
    within_s: int
    """Seconds."""


class Session(TypedDict):
    """A session."""
    address: str
    """From where the user signed in."""
    createdAt: str
    current: bool
    """Whether it is the one that asks."""
    expiresAt: str
    """When it ends if nobody goes on with it."""
    id: str
    lastUsedAt: str
    """When it was refreshed the last time."""
    userAgent: str
    """With which program."""


class SessionIntervalsDocument(TypedDict):
    """What is offered."""
    interval_s: NotRequired[int]
    """How long a call may go without a refresh, seconds."""
    min_s: NotRequired[int]
    """The shortest interval that the peer may ask of us, seconds."""
    refresher: NotRequired[Literal["us", "peer"]]
    """Who refreshes; absent: as the peer likes."""


class SessionList(TypedDict):
    sessions: list[Session]
    """Those that are not over, the newest first."""


class SignInOptions(TypedDict):
    """How one can sign in here."""
    mail: bool
    """Whether invitations and links to set another password are sent by mail, and who forgot theirs can
    ask for one. Where they are not, whoever makes a link hands it over.
    """
    oidc: list[Provider]


class SignedIn(TypedDict):
    """A signed-in user."""
    accessToken: str
    """For `Authorization: Bearer`, ten minutes long."""
    expiresAt: str
    """Until when it holds; refresh the session before."""
    me: Me


class SipLeg(TypedDict):
    """One call, as far as there are messages of it."""
    attempts: list[int]
    """Counted from 0: one for each trunk tried."""
    callId: str


class SipMessage(TypedDict):
    """One SIP message. Its credentials are removed."""
    at: str
    attempt: int
    """Which try of it, from 0."""
    cseq: str
    direction: MessageDirection
    leg: str
    """The call."""
    local: str
    """Our address."""
    method: NotRequired[str]
    """Of a request."""
    remote: str
    """The carrier's."""
    repeated: bool
    """The same bytes went the same way before."""
    startLine: str
    status: NotRequired[int]
    """Of a response."""
    text: str
    """The whole message."""
    transport: str
    """`udp`, `tcp` or `tls`."""


# One date or several in a row.
SpecialDaysDocument = TypedDict(
    "SpecialDaysDocument",
    {
        # The first date, `YYYY-MM-DD`.
        "from": 'str',
        # The hours on these dates; absent: closed, a holiday.
        "hours": 'NotRequired[list[HoursDocument]]',
        # For people: `Spring Festival`.
        "title": 'NotRequired[str]',
        # The last date; absent: the same.
        "to": 'NotRequired[str]',
    },
)


class StepDocument(TypedDict):
    """A step: exactly one of these."""
    ask: NotRequired[AskStepDocument]
    """Asks the customer's own program."""
    choose: NotRequired[ChooseStepDocument]
    """Parts calls by what is known of them."""
    collect: NotRequired[CollectStepDocument]
    """Takes digits of the caller: a customer's number, a postal code."""
    hang_up: NotRequired[HangUpStepDocument]
    """Ends the call."""
    hours: NotRequired[HoursStepDocument]
    """Parts business hours from the rest."""
    menu: NotRequired[MenuStepDocument]
    """Lets the caller choose by a key."""
    play: NotRequired[PlayStepDocument]
    """Says something."""
    queue: NotRequired[QueueStepDocument]
    """Lets the caller wait for an agent."""
    transfer: NotRequired[TransferStepDocument]
    """Passes the call on."""
    voicemail: NotRequired[VoicemailStepDocument]
    """Takes a message."""


class SystemStatus(TypedDict):
    """How the platform stands."""
    callsNow: int
    """Calls that were dialled and are not over, on all nodes."""
    config: ConfigStatus
    database: DatabaseStatus
    disk: NotRequired[DiskStatus]
    """Of this node's data folder."""
    nodes: list[NodeStatus]
    version: str
    """Of this node's program."""


class TimelineEvent(TypedDict):
    """One thing that happened."""
    at: str
    detail: Any
    """What else is known of it; depends on `kind`."""
    kind: str
    """What happened: `accepted`, `dialling`, `ringing`, `answered`, `key_pressed`, …"""
    seq: int
    """Its place in the conversation, from 0."""


# What a timeline is of.
TimelineHead = TypedDict(
    "TimelineHead",
    {
        "applicationSid": 'str',
        "endedAt": 'NotRequired[str]',
        # The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown.
        "from": 'NotRequired[str]',
        "id": 'str',
        # `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`.
        "kind": 'str',
        # Why it failed.
        "reason": 'NotRequired[Bilingual]',
        "requestId": 'str',
        # Once it is over: `answered` or `failed`.
        "result": 'NotRequired[str]',
        # When its request was accepted.
        "startedAt": 'str',
        # `queued`, `dialing`, `ringing`, `answered` or `ended`.
        "state": 'str',
        # Of a click the callee, else whoever is called.
        "to": 'str',
        # The request's own text.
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
    leg: int
    """Its place in the conversation, from 0."""
    line: NotRequired[str]
    """The caller ID shown; on an incoming leg, the caller's number."""
    number: str
    outcome: NotRequired[str]
    """Once it is over: `completed`, `no-answer`, `time-out` or `failed`."""
    party: str
    """`caller`, `callee` or `third_party`."""
    quality: NotRequired[MediaQuality]
    """What its media were like, once it is over and where any flowed."""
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
    """The one that it was last dialled on."""


class TlsDocument(TypedDict):
    """What is believed instead of the system's authorities: `ca…` or `fingerprint`, not both."""
    ca: NotRequired[str]
    """Certificates of authorities, PEM."""
    fingerprint: NotRequired[str]
    """The SHA-256 fingerprint of the one certificate that is believed, whatever it says."""


class TransferStepDocument(TypedDict):
    """Passes the call on."""
    otherwise: NotRequired[str]
    """The step where nobody answers; absent: the call ends."""
    ring_s: NotRequired[int]
    """How long it rings there, seconds; absent: 30."""
    to: DestinationDocument
    """Where it goes."""


class Trunk(TypedDict):
    """A carrier peer, as this node sees it."""
    address: str
    """Host and port, `host` alone where the port comes from SRV records."""
    counts: TrunkCounts
    detail: NotRequired[str]
    """What the trunk said, or what stood in the way."""
    drainedBy: NotRequired[str]
    """Who began to drain it."""
    draining: bool
    """Whether it gets no new calls until it is resumed."""
    drainingSince: NotRequired[str]
    enabled: bool
    lastMessages: NotRequired[list[TrunkMessage]]
    """What was last said outside of calls (REGISTER, OPTIONS), oldest first; not in lists."""
    load: TrunkLoad
    name: str
    node: str
    """The node that sees it so."""
    probe: NotRequired[TrunkProbe]
    """Where it is asked for signs of life."""
    registration: NotRequired[TrunkRegistration]
    """Where it registers us."""
    since: NotRequired[str]
    """Since when; absent where it is disabled."""
    state: TrunkState
    transport: str
    """`udp`, `tcp` or `tls`."""
    until: NotRequired[str]
    """When a call is risked again at the latest, where it is down and that is known."""
    why: NotRequired[str]
    """`not_registered`, `options_silent`, `calls_refused` or `calls_silent`, where it is down."""


class TrunkCounts(TypedDict):
    """What became of a trunk's calls since this node was started."""
    answered: int
    asr: NotRequired[float]
    """Answer-seizure ratio: answered calls among those answered or failed, 0 to 1."""
    dialled: int
    failedByCode: dict[str, int]
    """Calls that ended without an answer, by SIP status or by the way in which they ended: the ten
    most frequent.
    """
    failedOver: int
    """Calls that were tried again over the next trunk."""
    skipped: int
    """Calls that went past it while it was down or being drained."""


class TrunkDocument(TypedDict):
    """A carrier peer. Only `name` and `uri` must be given."""
    accept_from: NotRequired[list[str]]
    """Further addresses or CIDR ranges that may send inbound calls, besides `uri`."""
    caller_format: NotRequired[Union[Literal["national", "e164"], dict[str, Any]]]
    """The form of the caller ID, with the values of `number_format`. Default: `e164` if `number_format` is, otherwise `national`."""
    codecs: NotRequired[list[Literal["pcma", "pcmu"]]]
    """Codecs to offer, best first; absent: pcma, pcmu."""
    domain: NotRequired[str]
    """The SIP domain in the Request-URI, To and the registration, as IMS lines need it. It is never resolved: messages go to `uri`."""
    enabled: NotRequired[bool]
    """Whether calls may take it; absent: yes."""
    from_domain: NotRequired[str]
    """The domain of From and of the identity header. Default: `domain`, otherwise our address."""
    from_user: NotRequired[str]
    """The From user, in place of the caller ID. The identity header keeps the caller ID."""
    home_area: NotRequired[str]
    """The area code (`010`) outside of which mobiles are dialled with a 0 in front."""
    identity: NotRequired[Literal["none", "p_asserted_identity", "remote_party_id"]]
    """The header that carries the caller's number besides From; absent: P-Asserted-Identity."""
    max_calls: NotRequired[int]
    """Calls at once; absent: no limit."""
    max_cps: NotRequired[int]
    """New calls a second; absent: no limit."""
    media_from: NotRequired[list[str]]
    """Addresses or CIDR ranges that may send media, besides those of the SDP and the trunk."""
    name: str
    """Its name, by which caller IDs refer to it."""
    number_format: NotRequired[Union[Literal["national", "e164"], dict[str, Any]]]
    """How it wants numbers; absent: plain national."""
    password: NotRequired[Union[str, dict[str, Any]]]
    """The digest password; stored sealed."""
    probe_s: NotRequired[int]
    """How often it is asked for a sign of life by OPTIONS, seconds, 0 for never; absent: 30."""
    register: NotRequired[bool]
    """Whether we register with it; absent: no."""
    register_expires_s: NotRequired[int]
    """How long a registration shall hold, seconds; absent: an hour. The registrar may say otherwise."""
    register_user: NotRequired[str]
    """The user part of the address that is registered; absent: `username`."""
    relatch: NotRequired[bool]
    """Follows media whose source changes without a re-INVITE, as behind NAT. Default: false."""
    reliable: NotRequired[Literal["off", "supported", "required"]]
    """Whether provisional responses are acknowledged (RFC 3262); absent: where the peer asks for it."""
    session_timer: NotRequired[Union[Literal["off"], SessionIntervalsDocument]]
    """Session timers (RFC 4028); absent: half an hour, refreshed as the peer likes."""
    srtp: NotRequired[Literal["off", "optional", "required"]]
    """SRTP with keys in the SDP (SDES). Use it with TLS, which protects the keys. Default: off."""
    tls: NotRequired[TlsDocument]
    """Whose certificates are believed; only for `transport=tls`. Absent: those that the system trusts."""
    uri: str
    """Where it is."""
    user_phone: NotRequired[bool]
    """Adds `;user=phone` to the Request-URI, To, From and the identity header. Default: false."""
    username: NotRequired[str]
    """The digest user that answers its challenges."""


class TrunkList(TypedDict):
    """Every trunk."""
    trunks: list[Trunk]
    """By name. There are as many as the operator has configured, so there are no pages."""


class TrunkLoad(TypedDict):
    """What a trunk carries now."""
    calls: int
    cps: int
    """Calls sent to it within the last second."""
    maxCalls: NotRequired[int]
    maxCps: NotRequired[int]


class TrunkMessage(TypedDict):
    """One SIP message that is no call's. Its credentials are removed."""
    at: str
    direction: MessageDirection
    local: str
    """Our address."""
    remote: str
    """The carrier's."""
    text: str
    """The whole message."""


class TrunkProbe(TypedDict):
    """A trunk's answers to OPTIONS."""
    everyS: int
    """How often it is asked, seconds."""
    lastAt: NotRequired[str]
    """When the last one was answered or given up."""
    roundTripMs: NotRequired[float]
    """Of the last one, where it was answered."""
    silentTimes: int
    """Unanswered ones in a row."""


class TrunkRegistration(TypedDict):
    """Our registration with a trunk."""
    expiresAt: NotRequired[str]
    """Until when it holds."""
    lastCode: NotRequired[int]
    """The SIP status of the last try."""
    state: str
    """`registered`, `not_registered`, or `pending` before the first answer."""
    text: NotRequired[str]
    """The registrar's words at the last failure, or what stood in the way."""


class TrunkResource(TypedDict):
    document: TrunkDocument
    key: str
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class TrunkResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[TrunkResource]


class TrunkWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Secrets that were minted: shown this once."""
    resource: TrunkResource


class UploadedDoNotCall(TypedDict):
    """What came of a file."""
    added: int
    """Numbers that are on the list now and were not before."""
    duplicates: int
    """Numbers that the file repeats."""
    known: int
    """Numbers that were there."""
    reasons: list[RejectedLine]
    """The first 10,000 of them."""
    rejected: int
    """Rows that were not listed, or only in part. A header row counts."""


class UploadedList(TypedDict):
    """What came of a list."""
    added: int
    """Those of them that are new."""
    duplicates: int
    """Rows that named a number again; the first one counts."""
    rejected: int
    """Rows that were not; `rejected.csv` says why."""
    total: int
    """Numbers that the campaign has now."""


class User(TypedDict):
    """A user."""
    email: str
    lastSignInAt: NotRequired[str]
    managedBy: str
    """`console`, or `file:NAME` where a resource document names them."""
    name: NotRequired[str]
    role: Role
    secondFactor: bool
    """Whether they have a second factor."""
    state: UserState


class UserChange(TypedDict):
    """What shall change; what is absent stays."""
    disabled: NotRequired[bool]
    """Whether they may not sign in for now. Their sessions end."""
    name: NotRequired[str]
    """For people; empty: none."""
    role: NotRequired[Role]


class UserDocument(TypedDict):
    """A person who signs in to the console."""
    disabled: NotRequired[bool]
    """Whether they may not sign in for now; absent: they may."""
    email: str
    """The name to sign in with."""
    name: NotRequired[str]
    """For people."""
    password: NotRequired[Union[str, dict[str, Any]]]
    """The first password; stored hashed. A later change here does nothing."""
    role: Literal["operator", "owner", "admin", "analyst", "supervisor", "agent"]
    """What they may do."""


class UserList(TypedDict):
    """The account's users."""
    users: list[User]
    """By address, those who were invited too."""


class UserResource(TypedDict):
    document: UserDocument
    key: str
    """Its name in the collection."""
    owner: str
    """Who manages it: `console`, or `file:` and the set that `yunling apply` keeps."""
    secrets: dict[str, dict[str, Any]]
    """Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets."""
    updatedAt: str
    version: int
    """One more with every change; the `ETag`."""


class UserResources(TypedDict):
    nextCursor: NotRequired[str]
    """Where the next page begins; absent on the last one."""
    resources: list[UserResource]


class UserWritten(TypedDict):
    minted: NotRequired[list[dict[str, Any]]]
    """Secrets that were minted: shown this once."""
    resource: UserResource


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
    """Takes a message after a tone. It is kept and told as a recording."""
    max_s: NotRequired[int]
    """The longest message, seconds; absent: 120."""
    next: NotRequired[str]
    """The step after it; absent: the call ends."""
    say: list[SayDocument]
    """What is said before the tone."""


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
    """The zone of numbers."""
    prefix: str
    """Their beginning, such as `+1212` or `0991`."""
    zone: str
    """IANA name."""


class AgentEventCallback(TypedDict):
    accountSid: str
    """The account."""
    agentNo: NotRequired[str]
    """The agent."""
    conversationSid: NotRequired[str]
    """The conversation, for call events."""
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
    """The application that is told."""
    expireTime: str
    """When the file is deleted, 14 digits in the account's zone."""
    exportId: str
    """The export."""
    failure: str
    """Why it came to nothing."""
    fileUrl: str
    """Where the file is, for the account's credentials; takes `Range`."""
    format: str
    """`csv`, `jsonl`, `xlsx` or `push`."""
    octets: str
    """The file's length; of a push there is no file."""
    records: str
    """How many it holds."""
    scheduleId: str
    """The schedule that it comes from."""
    since: str
    """The calls began from then on, 14 digits in the account's zone."""
    state: str
    """`ready`, or `failed`."""
    type: str
    """`cdr.export`"""
    until: str
    """And before then."""


class CampaignFinishedCallback(TypedDict):
    appid: str
    """The application."""
    calls: int
    """Calls that were dialled."""
    campaignId: str
    """The campaign."""
    counts: dict[str, Any]
    """Its numbers by what they came to."""
    finishedAt: str
    """RFC 3339."""
    name: str
    """For people."""
    runOf: NotRequired[str]
    """Of a run: the recurring campaign."""
    startedAt: NotRequired[str]
    """RFC 3339."""
    state: Literal["finished", "cancelled"]
    """Whether every number was tried, or the campaign was cancelled before."""
    talkS: int
    """How long they talked together, seconds."""
    total: int
    """Its numbers. The counts add up to it."""
    userdata: str
    """As the campaign was given it; `""` where there was none."""


class CaptchaResultCallback(TypedDict):
    answerime: NotRequired[str]
    """The same as `answertime`, where the application has switched the misprinted name on."""
    answertime: str
    """When it was answered."""
    appid: str
    """The application."""
    callid: str
    """The `callid` of its answer; `""` where it was never dialled."""
    duration: str
    """Seconds from `answertime` to `endtime`; `0` unanswered."""
    endtime: str
    """When it was over."""
    reason: Literal["", "1", "2"]
    """`1` not answered in time; `2` anything else: busy, rejected, failed, refused by a rule; `""` when answered."""
    requestid: str
    """The `requestid` of the request's answer."""
    result: Literal["0", "1"]
    """`0` if and only if the callee answered, else `1`."""
    ringtime: str
    """When it first rang."""
    starttime: str
    """When dialling began, 14 digits in the account's zone; never dialled: when that was decided."""
    to: str
    """The number called, in its national form."""
    userdata: str
    """As the request gave it."""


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
    """Addition: why, in one word."""
    recordingDuration: str
    """Seconds."""
    recordingUrl: str
    """A signed link that expires; `""` without a recording."""
    userData: str
    """As the request gave it."""


ConversationStatusCallback = TypedDict(
    "ConversationStatusCallback",
    {
        # The account.
        "accountSid": 'str',
        # The SoftVersion of the request's path.
        "apiVersion": 'str',
        # The application.
        "appSid": 'str',
        # Why it ended; on `completed` only.
        "callCause": 'Literal["", "failed", "no-answer", "time-out", "completed"]',
        # The leg.
        "callSid": 'str',
        # How far the leg is.
        "callStatus": 'Literal["initiated", "ringing", "answered", "completed"]',
        # The conversation.
        "conversationSid": 'str',
        # `outbound`
        "direction": 'str',
        # The line number shown.
        "from": 'str',
        # Addition: why, in one word; on `completed` only.
        "hangupReason": 'str',
        # Addition: rises within the conversation; restores the order where a callback was tried again.
        "seq": 'str',
        # Addition: the final SIP status, where there was one.
        "sipCode": 'str',
        # When, 14 digits in the account's zone.
        "timestamp": 'str',
        # The number called; masked where the request says `maskedCallee`.
        "to": 'str',
        # As the request gave it.
        "userData": 'str',
    },
)


class NoticeResultCallback(TypedDict):
    answerime: NotRequired[str]
    """The same as `answertime`, where the application has switched the misprinted name on."""
    answertime: str
    """When it was answered."""
    appid: str
    """The application."""
    callid: str
    """The `callid` of its answer; `""` where it was never dialled."""
    duration: str
    """Seconds from `answertime` to `endtime`; `0` unanswered."""
    endtime: str
    """When it was over."""
    inputkey: NotRequired[str]
    """The key by which the listener confirmed."""
    reason: Literal["", "1", "2"]
    """`1` not answered in time; `2` anything else: busy, rejected, failed, refused by a rule; `""` when answered."""
    requestid: str
    """The `requestid` of the request's answer."""
    result: Literal["0", "1"]
    """`0` if and only if the callee answered, else `1`."""
    ringtime: str
    """When it first rang."""
    starttime: str
    """When dialling began, 14 digits in the account's zone; never dialled: when that was decided."""
    to: str
    """The number called, in its national form."""
    userdata: str
    """As the request gave it."""


class RecordingReadyCallback(TypedDict):
    accountSid: str
    """The account."""
    appSid: str
    """The application."""
    conversationSid: str
    """The conversation."""
    lostMs: str
    """Milliseconds that could not be written in time, and are silent in it."""
    octets: str
    """The file's length."""
    recordingDuration: str
    """Seconds."""
    recordingSid: str
    """The recording."""
    recordingUrl: str
    """A signed link that expires."""
    startTime: str
    """When the recording began, 14 digits in the account's zone."""
    type: str
    """`recording.ready`"""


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
        # Milliseconds that could not be written in time, and are silent in it.
        "lostMs": 'str',
        # The file's length.
        "octets": 'str',
        # Seconds.
        "recordingDuration": 'str',
        # The recording.
        "recordingSid": 'str',
        # A signed link that expires.
        "recordingUrl": 'str',
        # When the recording began, 14 digits in the account's zone.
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


# What was asked for.
CallType = Literal["notice", "captcha", "batch", "click", "campaign", "inbound", "agent", "queue"]


# Ends a conversation, in any state; the same again is answered the same.
CancelCall = dict[str, Any]


# What becomes of the records.
CdrExportFormat = Literal["csv", "jsonl", "xlsx", "push"]


# A file's format.
CdrFileFormat = Literal["csv", "jsonl", "xlsx"]


# How a content is spoken.
ContentType = Literal["voice", "time", "money", "number", "digits"]


# What may be asked of one conversation.
ConversationAction = Union["ConversationActionCancelCall", "ConversationActionAddCall"]


class ConversationActionAddCall(AddCall):
    """What may be asked of one conversation."""
    action: Literal["addCall"]


class ConversationActionCancelCall(CancelCall):
    """What may be asked of one conversation."""
    action: Literal["cancelCall"]


# How far a delivery is.
DeliveryState = Literal["pending", "delivered", "failed", "disabled"]


# A language of the prompt packs.
Lang = Literal["zh", "en"]


# What a link is for.
LinkPurpose = Literal["invitation", "password_reset"]


# Which way a message went.
MessageDirection = Literal["sent", "received"]


# What may be asked of an application's conversations.
NewConversation = Union["NewConversationClick2Call"]


class NewConversationClick2Call(Click2Call):
    """What may be asked of an application's conversations."""
    action: Literal["click2call"]


# Who set a rule.
PolicySource = Literal["account", "node", "nobody"]


# The length of a report's intervals, in the account's zone.
ReportInterval = Literal["half_hour", "hour", "day"]


# What a call came to that is tried again.
RetryAfter = Literal["busy", "no_answer", "failed", "unconfirmed"]


# What a user may do.
Role = Literal["operator", "owner", "admin", "analyst", "supervisor", "agent"]


# What comes again by a cron schedule.
ScheduledKind = Literal["campaign", "cdr_export"]


# What a key may do.
Scope = Literal["notices:send", "calls:dial", "calls:read", "numbers:read", "recordings:read", "deliveries:read", "deliveries:resend", "media:read", "media:write", "keys:manage", "settings:read", "settings:write", "users:manage", "audit:read", "accounts:manage"]


# How the messages are given.
SipFormat = Literal["json", "ladder", "text", "pcap"]


# How a trunk stands.
TrunkState = Literal["up", "down", "unknown", "disabled"]


# What a user is at the moment.
UserState = Literal["active", "invited", "disabled"]
