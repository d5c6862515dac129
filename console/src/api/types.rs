//! Long because `cargo xtask openapi` writes it from openapi/openapi.json: change the API, not this file.

use serde::{Deserialize, Serialize};

/// What whoever holds a link chooses.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Acceptance {
    /// The code of their second factor, where they have one already.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// How they are called.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Their password from now on, 8 to 256 characters.
    pub password: String,
    /// What stands behind `#token=`.
    pub token: String,
}

/// A stored queue call.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AcceptedQueueCall {
    /// The ID of the queue call, and of its conversation once it is dialled.
    #[serde(rename = "conversationSid")]
    pub conversation_sid: String,
}

/// A tenant. Only `sid` must be given; a token is minted where none is.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AccountDocument {
    /// How long its call records are kept, days, and what tells of their conversations; absent: for ever. Recordings have a time of their own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cdr_keep_days: Option<i64>,
    /// Its limits; absent: none of its own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limits: Option<LimitsDocument>,
    /// For people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The account of which it is a sub-account: that one's owners act in it too.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parent: Option<String>,
    /// Its AccountSid.
    pub sid: String,
    /// Whether it may do anything; absent: active.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<String>,
    /// Its first AccountToken; stored hashed. A later change here does nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<serde_json::Value>,
    /// The zone of its stamps; absent: the node's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
}

/// An account's name.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AccountName {
    pub name: String,
    pub sid: String,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AccountResource {
    pub document: AccountDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AccountResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<AccountResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AccountWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: AccountResource,
}

/// Calls a third party into a conversation of two.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AddCall {
    /// The third party's number.
    pub callee: String,
    /// The line number that it sees.
    #[serde(rename = "calleeCli", skip_serializing_if = "Option::is_none")]
    pub callee_cli: Option<String>,
    /// Addition: the name of a caller-ID pool, instead of `calleeCli`.
    #[serde(rename = "calleeCliPool", skip_serializing_if = "Option::is_none")]
    pub callee_cli_pool: Option<String>,
    /// What the third party alone hears after it has answered.
    #[serde(rename = "calleeVoice", skip_serializing_if = "Option::is_none")]
    pub callee_voice: Option<String>,
    /// What the caller alone hears meanwhile.
    #[serde(rename = "callerVoice", skip_serializing_if = "Option::is_none")]
    pub caller_voice: Option<String>,
    /// As in click2call.
    #[serde(rename = "failVoice", skip_serializing_if = "Option::is_none")]
    pub fail_voice: Option<String>,
    /// What the caller hears before the third party is called.
    #[serde(rename = "greetVoice", skip_serializing_if = "Option::is_none")]
    pub greet_voice: Option<String>,
    /// Whether a recording is started where none runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// As in click2call.
    #[serde(rename = "ringbackMode", skip_serializing_if = "Option::is_none")]
    pub ringback_mode: Option<String>,
    /// As in click2call.
    #[serde(rename = "ringbackVoice", skip_serializing_if = "Option::is_none")]
    pub ringback_voice: Option<String>,
    /// How long the third party may ring, seconds, at most 600; absent or 0: 120.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeout: Option<String>,
}

/// That a number is on the list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AddedDoNotCall {
    /// False where it was there before.
    pub added: bool,
}

/// An operation, with the parameters that PhoneKit takes for it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentAction {
    /// `login`, `logout`, `ready`, `pause`, `callOut`, `answer`, `hangup`, `bridge`, `holdCall`,
    /// `retrieveCall`, `mute`, `unmute`, `transfer`, `consult`, `consultCancel`, `consultComplete`,
    /// `conference`, `monitor`, `whisper`, `barge`, `sendDtmf` or `disposition`.
    pub action: String,
    /// The other agent, for `transfer`, `consult`, `monitor`, `whisper` and `barge`.
    #[serde(rename = "agentNo", skip_serializing_if = "Option::is_none")]
    pub agent_no: Option<String>,
    /// Default: the application that the agent signed in to, else their first.
    #[serde(rename = "appSid", skip_serializing_if = "Option::is_none")]
    pub app_sid: Option<String>,
    /// For `sendDtmf`: 1 to 32 of `0`-`9`, `*` and `#`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub digits: Option<String>,
    /// For `disposition`: one of the queue's `dispositions`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// A flow, for `transfer`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flow: Option<String>,
    /// An outside number, for `transfer` and `consult`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub number: Option<String>,
    /// For `pause`: at most 64 characters.
    #[serde(rename = "pauseCause", skip_serializing_if = "Option::is_none")]
    pub pause_cause: Option<String>,
    /// For `login`: `1` SIP, `2` PSTN, `3` WebPhone. Default: the agent's `phone`.
    #[serde(rename = "phoneType", skip_serializing_if = "Option::is_none")]
    pub phone_type: Option<String>,
    /// A queue, for `transfer`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// For `callOut`: at most 256 bytes.
    #[serde(rename = "userData", skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
    /// For `callOut`: the number to call.
    #[serde(rename = "userNumber", skip_serializing_if = "Option::is_none")]
    pub user_number: Option<String>,
    /// For `login`: `1` ready (default), `2` paused.
    #[serde(rename = "workStatus", skip_serializing_if = "Option::is_none")]
    pub work_status: Option<String>,
}

/// An accepted operation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentActionResult {
    /// The new conversation, for `callOut`.
    #[serde(rename = "conversationSid", skip_serializing_if = "Option::is_none")]
    pub conversation_sid: Option<String>,
}

/// Somebody who talks to callers.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentDocument {
    /// The applications that he works for; absent: all of the account's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub applications: Option<Vec<String>>,
    /// Whether his telephone answers by itself, after a tone; absent: it rings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auto_answer: Option<bool>,
    /// The caller ID that callees see when he calls; absent: the application's first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller_id: Option<String>,
    /// A pool to choose the caller ID from. Takes precedence over `caller_id`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller_id_pool: Option<String>,
    /// For people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// `agentNo`: by which colleagues reach him, and he signs in.
    pub number: String,
    /// What he signs in with at the telephone bar (`pwd`); stored hashed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password: Option<serde_json::Value>,
    /// Where his calls ring where he does not say at the sign-in; absent: in the browser.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// His plain telephone, mobile or landline. Calls to it cost what any call does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pstn_number: Option<String>,
    /// The queues whose calls he takes, each with the round in which he is asked: the second only where nobody of the first is free.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queues: Option<std::collections::BTreeMap<String, i64>>,
    /// Whether he is reached on his plain telephone while he is signed off; absent: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reached_off_duty: Option<bool>,
    /// The password of his SIP telephone, which registers as `number@account`; stored sealed. Absent: he has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sip_password: Option<serde_json::Value>,
    /// What he knows, each with how well: 1 hardly, 10 best.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skills: Option<std::collections::BTreeMap<String, i64>>,
    /// The console's user who is this agent, and needs no other password.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
}

/// A page of an agent's periods.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentHistory {
    /// Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub periods: Vec<AgentPeriod>,
}

/// Time that an agent spent in one activity.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentPeriod {
    /// `ready`, `paused`, `ringing`, `talking` or `wrap_up`.
    pub activity: String,
    #[serde(rename = "durationMs")]
    pub duration_ms: i64,
    /// Absent for the current period.
    #[serde(rename = "endedAt", skip_serializing_if = "Option::is_none")]
    pub ended_at: Option<String>,
    #[serde(rename = "pauseCause", skip_serializing_if = "Option::is_none")]
    pub pause_cause: Option<String>,
    #[serde(rename = "startedAt")]
    pub started_at: String,
}

/// The agents who were signed in or had calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentReport {
    pub agents: Vec<AgentSummary>,
    pub since: String,
    pub until: String,
    pub zone: String,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentResource {
    pub document: AgentDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<AgentResource>,
}

/// An agent's live state.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentState {
    /// `signed_off`, `ready`, `paused`, `ringing`, `talking` or `wrap_up`.
    pub activity: String,
    /// The agent's number.
    #[serde(rename = "agentNo")]
    pub agent_no: String,
    /// Calls connected today.
    #[serde(rename = "callsToday")]
    pub calls_today: u32,
    /// The current call.
    #[serde(rename = "conversationId", skip_serializing_if = "Option::is_none")]
    pub conversation_id: Option<String>,
    /// False also for an agent who is reached off duty.
    #[serde(rename = "isSignedIn")]
    pub is_signed_in: bool,
    /// Whether a SIP phone is registered.
    #[serde(rename = "isSipRegistered")]
    pub is_sip_registered: bool,
    /// The agent's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Present while the agent is paused.
    #[serde(rename = "pauseCause", skip_serializing_if = "Option::is_none")]
    pub pause_cause: Option<String>,
    /// The phone that a call would ring: `1` SIP, `2` PSTN, `3` WebPhone. Absent if none can be
    /// reached.
    #[serde(rename = "phoneType", skip_serializing_if = "Option::is_none")]
    pub phone_type: Option<String>,
    /// The agent's queues.
    pub queues: Vec<String>,
    /// When the activity began, RFC 3339.
    pub since: String,
}

/// One agent's figures.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentSummary {
    /// The time spent `ready`, `paused`, `ringing`, `talking` and in `wrap_up`.
    #[serde(rename = "activityMs")]
    pub activity_ms: std::collections::BTreeMap<String, i64>,
    #[serde(rename = "agentNo")]
    pub agent_no: String,
    #[serde(rename = "averageHandleMs", skip_serializing_if = "Option::is_none")]
    pub average_handle_ms: Option<i64>,
    /// Finished calls that the agent took or placed.
    pub calls: i64,
    #[serde(rename = "holdMs")]
    pub hold_ms: i64,
    /// Offers that rang out or were declined.
    pub missed: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Answered queue visits. Talk, hold, wrap-up and handle time cover these.
    #[serde(rename = "queueCalls")]
    pub queue_calls: i64,
    #[serde(rename = "talkMs")]
    pub talk_ms: i64,
    #[serde(rename = "wrapUpMs")]
    pub wrap_up_ms: i64,
}

/// Parameters for PhoneKit's `initial`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentToken {
    /// The agent's number.
    #[serde(rename = "agentNo")]
    pub agent_no: String,
    /// The application.
    #[serde(rename = "appSid")]
    pub app_sid: String,
    /// Valid for a day, while the user stays signed in.
    pub token: String,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: AgentResource,
}

/// Something that waiting callers are told. `{position}` is their place, `{wait_min}` how long it will take by what it took lately.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AnnouncementDocument {
    /// For the first time after so many seconds; absent: 30.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after_s: Option<i64>,
    /// Again after so many seconds each; absent: once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub every_s: Option<i64>,
    /// What is said.
    pub say: Vec<SayDocument>,
}

/// A key, without its secret.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApiKey {
    /// The only addresses that it may be used from; absent: from everywhere.
    #[serde(rename = "allowedAddresses", skip_serializing_if = "Option::is_none")]
    pub allowed_addresses: Option<Vec<String>>,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    pub id: String,
    pub label: String,
    #[serde(rename = "revokedAt", skip_serializing_if = "Option::is_none")]
    pub revoked_at: Option<String>,
    pub scopes: Vec<String>,
}

/// A page of the account's keys.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApiKeyList {
    /// Newest first, revoked ones too.
    #[serde(rename = "apiKeys")]
    pub api_keys: Vec<ApiKey>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// One application of an account. Only `sid` must be given; a webhook secret is minted where none is.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplicationDocument {
    /// Receives agents' status and call events. Default: none are sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent_url: Option<String>,
    /// Whether result callbacks carry the sample's misprinted `answerime` too; absent: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answerime: Option<bool>,
    /// Where call records of click-to-call go by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// Classes of numbers that it may call; absent: mobiles and landlines.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub destinations: Option<Vec<String>>,
    /// Asked where to send a call to an inbound number that has no `to`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inbound_url: Option<String>,
    /// For people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Where result callbacks of notices and captchas go; absent: there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub notice_url: Option<String>,
    /// Origins of the web pages that may dial with browser tokens; absent: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origins: Option<Vec<String>>,
    /// Whether to record forwarded calls and agent calls outside queues. Default: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record_agent_calls: Option<bool>,
    /// How long recordings are kept, days; absent: as the node says.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording_keep_days: Option<i64>,
    /// How long a recording's link holds, seconds; absent: as the node says.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording_link_s: Option<i64>,
    /// Where it is told that a recording can be had; absent: there are no such callbacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording_url: Option<String>,
    /// Whether failures get their own HTTP status instead of 200; absent: 200 always, as published.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub semantic_status: Option<bool>,
    /// Its appid.
    pub sid: String,
    /// Where status callbacks of click-to-call go by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// What its callbacks are first signed with (Standard Webhooks); stored sealed. A later change here does nothing: secrets are rotated, with two active meanwhile.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub webhook_secret: Option<serde_json::Value>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplicationResource {
    pub document: ApplicationDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplicationResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<ApplicationResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplicationWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: ApplicationResource,
}

/// What was done, or with `plan` would be.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplyAnswer {
    /// Whether fields were changed on both sides and stay as they are stored.
    pub conflicts: bool,
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<MintedSecret>>,
    /// The same as data: a step a resource.
    pub plan: serde_json::Value,
    /// For people.
    pub text: String,
}

/// How to apply.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplyOptions {
    /// Where both sides changed a field, take the file's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub force: Option<bool>,
    /// Delete what a file set applied earlier and does not name any more. Refused for a file whose
    /// `set_given` is not true: nobody chose its set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prune: Option<bool>,
}

/// Documents to be applied.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplyRequest {
    /// Documents as `yunling apply` reads and packs them: `{set, set_given, resources: [{kind, account, key, doc,
    /// secrets, blob, origin}]}`, secrets in the clear.
    pub files: Vec<serde_json::Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub options: Option<ApplyOptions>,
}

/// Asks the customer's own program: a signed POST of what is known of the call. It answers `{"next": "step", "keep": {"name": "text"}}`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AskStepDocument {
    /// The steps that it may name; the first is taken where it names none.
    pub next: Vec<String>,
    /// The step where it does not answer, or names another.
    pub otherwise: String,
    /// Where.
    pub url: String,
    /// How long the answer is waited for, seconds; absent: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait_s: Option<i64>,
}

/// A change.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AuditEntry {
    /// The account whose object was changed; absent in an account's own log, and for the platform's own
    /// objects.
    #[serde(rename = "accountSid", skip_serializing_if = "Option::is_none")]
    pub account_sid: Option<String>,
    /// What was done, such as `api_key.mint` or `resource.update`.
    pub action: String,
    pub at: String,
    /// The change itself, without secrets.
    pub detail: serde_json::Value,
    pub id: String,
    /// To what, such as `application/demo`.
    pub object: String,
    /// Who: a credential, a user, a set of files.
    pub who: String,
}

/// A page of changes.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AuditPage {
    /// Newest first.
    pub entries: Vec<AuditEntry>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// A notice to many numbers.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Batch {
    /// The appid.
    pub application: String,
    /// While it stands still outside of the hours in which batches may call: when it goes on by itself.
    #[serde(rename = "closedUntil", skip_serializing_if = "Option::is_none")]
    pub closed_until: Option<String>,
    pub counts: BatchCounts,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// Entries that were dropped because they named a number again.
    pub duplicates: u32,
    /// When it is likely to be over at this rate; absent where nothing goes on.
    #[serde(rename = "estimatedEndAt", skip_serializing_if = "Option::is_none")]
    pub estimated_end_at: Option<String>,
    /// When its last number had its result.
    #[serde(rename = "finishedAt", skip_serializing_if = "Option::is_none")]
    pub finished_at: Option<String>,
    /// Results a second over the last minute.
    #[serde(rename = "ratePerS")]
    pub rate_per_s: f64,
    /// The `requestid` of its answer.
    #[serde(rename = "requestId")]
    pub request_id: String,
    /// `running`, `paused`, `cancelled` or `finished`. A cancelled one is over when `finishedAt` is
    /// there.
    pub state: String,
    /// Its numbers, each counted once. The counts below add up to it.
    pub total: u32,
}

/// A batch's numbers by what became of them.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct BatchCounts {
    /// Somebody answered.
    pub answered: u32,
    /// The batch was cancelled before their turn.
    pub cancelled: u32,
    /// They were dialled in vain.
    pub failed: u32,
    /// Their calls are under way.
    #[serde(rename = "inProgress")]
    pub in_progress: u32,
    /// No numbers that can be called.
    pub invalid: u32,
    /// A rule or a limit let no call through.
    pub refused: u32,
    /// It rang, and nobody answered.
    pub unanswered: u32,
    /// They wait for their turn or for a line.
    pub waiting: u32,
}

/// A voice notice to many numbers. Every scalar may be written as a string or a number; unknown fields
/// are passed over.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct BatchNoticeRequest {
    /// The application's number.
    pub appid: String,
    /// Addition: where the result callbacks go, instead of the application's address.
    #[serde(rename = "cdrUrl", skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// What is said, in order.
    pub contents: Vec<NoticeContent>,
    /// The key by which the listener confirms. Wins over `repeatkey`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishkey: Option<String>,
    /// A file of the application's media library that is played after `finishkey`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishvoice: Option<String>,
    /// The line number that the callees see. Absent: the account's first one that the application
    /// may show.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
    #[serde(rename = "fromPool", skip_serializing_if = "Option::is_none")]
    pub from_pool: Option<String>,
    /// Addition: the language of contents that name none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<Lang>,
    /// The key by which the listener hears it again; 10 plays in all at most.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repeatkey: Option<String>,
    /// Addition: as `cdrUrl`, for status callbacks.
    #[serde(rename = "statusUrl", skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// How often the contents are played unasked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<String>,
    /// The numbers to call, at most 100,000, separated by commas (ASCII or full-width), `、`, semicolons
    /// or line ends; each as `to` of a voice notice.
    /// Spaces around them are passed over, duplicates are dropped. An entry that is no number gets a
    /// result callback of its own.
    pub to: String,
    /// Your own text, at most 4 KiB of UTF-8; comes back in every result callback.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userdata: Option<String>,
}

/// A page of batches.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct BatchPage {
    /// Newest first.
    pub batches: Vec<Batch>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// The same in Chinese and English.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Bilingual {
    pub en: String,
    pub zh: String,
}

/// A fresh token.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct BrowserToken {
    /// Until when it holds.
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    /// Whom it is for.
    pub subject: String,
    /// For `Authorization: Bearer`.
    pub token: String,
}

/// One call: a leg of a conversation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Call {
    /// The agent on this leg.
    #[serde(rename = "agentNo", skip_serializing_if = "Option::is_none")]
    pub agent_no: Option<String>,
    #[serde(rename = "answeredAt", skip_serializing_if = "Option::is_none")]
    pub answered_at: Option<String>,
    /// The appid.
    pub application: String,
    #[serde(rename = "callId")]
    pub call_id: String,
    /// `completed`, `no-answer`, `time-out` or `failed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    #[serde(rename = "conversationId")]
    pub conversation_id: String,
    /// Seconds from the answer to the end.
    #[serde(rename = "durationS", skip_serializing_if = "Option::is_none")]
    pub duration_s: Option<u32>,
    #[serde(rename = "endedAt", skip_serializing_if = "Option::is_none")]
    pub ended_at: Option<String>,
    /// Whose fault it was: `nobody`, `callee`, `trunk`, `platform`, …
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fault: Option<String>,
    /// What was measured of its media.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub figures: Option<serde_json::Value>,
    /// The line number shown, in E.164 where such a form exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The confirming key.
    #[serde(rename = "inputKey", skip_serializing_if = "Option::is_none")]
    pub input_key: Option<String>,
    /// The Q.850 cause, where the network gave one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub q850: Option<u32>,
    /// The queue that the call came through.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// 1 not answered in time, 2 any other failure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<u32>,
    #[serde(rename = "requestId")]
    pub request_id: String,
    /// 0 if and only if the callee answered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<u32>,
    /// The first 180 or 183.
    #[serde(rename = "ringAt", skip_serializing_if = "Option::is_none")]
    pub ring_at: Option<String>,
    /// In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
    /// (only rung or consulted) or `supervisor`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<String>,
    /// The rule of the gate that decided.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
    /// The final SIP status.
    #[serde(rename = "sipCode", skip_serializing_if = "Option::is_none")]
    pub sip_code: Option<u32>,
    #[serde(rename = "startedAt", skip_serializing_if = "Option::is_none")]
    pub started_at: Option<String>,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    pub state: String,
    /// In E.164 where such a form exists.
    pub to: String,
    /// The line that it was last dialled on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunk: Option<String>,
}

/// One call.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallAnswer {
    /// The call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub call: Option<CallRecord>,
    /// The call's identifier; present when a call was accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callid: Option<String>,
    /// Addition: the five-digit code that tells failures with the same `statusCode` apart. The
    /// catalogue is at /docs/errors.
    #[serde(rename = "errorCode", skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// Addition: what exactly is wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// The request's identifier.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requestid: Option<String>,
    /// `0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
    /// refused inside the platform; `-6` every line that may be used is down.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `succ`, or what is wrong in a few words.
    pub statusmsg: String,
}

/// An offer to call back: the caller keeps his place and may hang up.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallBackDocument {
    /// After how long it is made, seconds.
    pub after_s: i64,
    /// The key that takes it: `0` to `9`, `*` or `#`.
    pub key: String,
    /// The offer; it names the key.
    pub say: Vec<SayDocument>,
}

/// Why a leg ended.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CallCause {
    #[default]
    #[serde(rename = "completed")]
    Completed,
    #[serde(rename = "no-answer")]
    NoAnswer,
    #[serde(rename = "time-out")]
    TimeOut,
    #[serde(rename = "failed")]
    Failed,
}

impl CallCause {
    pub const ALL: &[Self] = &[Self::Completed, Self::NoAnswer, Self::TimeOut, Self::Failed];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Completed => "completed",
            Self::NoAnswer => "no-answer",
            Self::TimeOut => "time-out",
            Self::Failed => "failed",
        }
    }
}

/// Calls by what they came to.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallCounts {
    /// All that were dialled and are over.
    pub all: u32,
    /// Answered and not confirmed.
    pub answered: u32,
    pub busy: u32,
    /// Answered and confirmed by the key.
    pub confirmed: u32,
    pub declined: u32,
    pub failed: u32,
    #[serde(rename = "noAnswer")]
    pub no_answer: u32,
    #[serde(rename = "noSuchNumber")]
    pub no_such_number: u32,
}

/// The calls of the day so far, in the account's zone.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallDay {
    /// 0 to 1; absent without calls.
    #[serde(rename = "answerRate", skip_serializing_if = "Option::is_none")]
    pub answer_rate: Option<f64>,
    pub answered: u64,
    pub calls: u64,
    #[serde(rename = "talkS")]
    pub talk_s: u64,
}

/// A leg of a call detail record.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallDetailLeg {
    /// The number of the agent whose telephone was called.
    #[serde(rename = "agentNo")]
    pub agent_no: String,
    #[serde(rename = "answerTime")]
    pub answer_time: String,
    /// From `0`; of a click `0` is the caller and `1` the callee.
    #[serde(rename = "callSeq")]
    pub call_seq: String,
    #[serde(rename = "callSid")]
    pub call_sid: String,
    /// `completed`, `no-answer`, `time-out` or `failed`.
    pub cause: String,
    /// Seconds from the answer to the end.
    pub duration: String,
    /// The line number shown.
    pub from: String,
    #[serde(rename = "hangupReason")]
    pub hangup_reason: String,
    /// `1` if the call was answered but no media arrived from this party; otherwise left out.
    #[serde(rename = "noMedia", skip_serializing_if = "Option::is_none")]
    pub no_media: Option<String>,
    /// The queue that it came through; notices, captchas and clicks come through none.
    pub queue: String,
    #[serde(rename = "ringTime")]
    pub ring_time: String,
    /// The final SIP status.
    #[serde(rename = "sipCode")]
    pub sip_code: String,
    #[serde(rename = "startTime")]
    pub start_time: String,
    #[serde(rename = "stopTime")]
    pub stop_time: String,
    pub to: String,
}

/// A call detail record: the very object that is pushed when a click-to-call conversation ends, for
/// every kind of call. Every value is a string, an absent one is `""`; stamps have 14 digits in the
/// account's zone.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallDetailRecord {
    #[serde(rename = "accountSid")]
    pub account_sid: String,
    #[serde(rename = "appSid")]
    pub app_sid: String,
    /// How a click-to-call conversation ended, `0` to `5`.
    #[serde(rename = "byeType")]
    pub bye_type: String,
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`.
    #[serde(rename = "callType")]
    pub call_type: String,
    /// Its legs, newest first.
    pub cdrs: Vec<CallDetailLeg>,
    #[serde(rename = "conversationSid")]
    pub conversation_sid: String,
    /// Who or what ended a click-to-call conversation.
    #[serde(rename = "endedBy")]
    pub ended_by: String,
    #[serde(rename = "hangupReason")]
    pub hangup_reason: String,
    /// The confirming key.
    #[serde(rename = "inputKey")]
    pub input_key: String,
    /// Of a notice or captcha: `1` not answered in time, `2` any other failure.
    pub reason: String,
    /// Seconds.
    #[serde(rename = "recordingDuration")]
    pub recording_duration: String,
    /// Needs the scope `recordings:read`; expires.
    #[serde(rename = "recordingUrl")]
    pub recording_url: String,
    #[serde(rename = "requestId")]
    pub request_id: String,
    /// `0` if and only if the callee answered, else `1`.
    pub result: String,
    #[serde(rename = "userData")]
    pub user_data: String,
}

/// The calls that began in one hour.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallHour {
    pub answered: u64,
    /// When it began.
    pub at: String,
    /// Call records: of a click-to-call conversation one for each leg.
    pub calls: u64,
    /// From answers to ends, seconds.
    #[serde(rename = "talkS")]
    pub talk_s: u64,
}

/// A page of calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallPage {
    /// Newest first.
    pub calls: Vec<Call>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// A call, waiting, under way or over.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallRecord {
    pub answertime: String,
    pub appid: String,
    /// `completed`, `no-answer`, `time-out` or `failed`.
    #[serde(rename = "callCause")]
    pub call_cause: String,
    pub callid: String,
    pub conversationid: String,
    /// Seconds from the answer to the end; `0` unanswered.
    pub duration: String,
    pub endtime: String,
    /// The line number shown.
    pub from: String,
    /// The confirming key.
    pub inputkey: String,
    /// `1` not answered in time, `2` any other failure; `""` when answered.
    pub reason: String,
    pub requestid: String,
    /// `0` if and only if the callee answered, else `1`.
    pub result: String,
    pub ringtime: String,
    /// The final SIP status.
    #[serde(rename = "sipCode")]
    pub sip_code: String,
    pub starttime: String,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`. What follows is known once it is `ended`.
    pub state: String,
    pub to: String,
}

/// What was asked for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CallType {
    #[default]
    #[serde(rename = "notice")]
    Notice,
    #[serde(rename = "captcha")]
    Captcha,
    #[serde(rename = "batch")]
    Batch,
    #[serde(rename = "click")]
    Click,
    #[serde(rename = "campaign")]
    Campaign,
    #[serde(rename = "inbound")]
    Inbound,
    #[serde(rename = "agent")]
    Agent,
    #[serde(rename = "queue")]
    Queue,
}

impl CallType {
    pub const ALL: &[Self] = &[Self::Notice, Self::Captcha, Self::Batch, Self::Click, Self::Campaign, Self::Inbound, Self::Agent, Self::Queue];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Notice => "notice",
            Self::Captcha => "captcha",
            Self::Batch => "batch",
            Self::Click => "click",
            Self::Campaign => "campaign",
            Self::Inbound => "inbound",
            Self::Agent => "agent",
            Self::Queue => "queue",
        }
    }
}

/// One attempt at a delivery.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallbackAttempt {
    /// The first bytes of the answer.
    #[serde(rename = "answerHead", skip_serializing_if = "Option::is_none")]
    pub answer_head: Option<String>,
    pub at: String,
    /// Why it failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    #[serde(rename = "latencyMs")]
    pub latency_ms: u32,
    /// The receiver's HTTP status; absent where it did not answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<u32>,
}

/// A callback on its way, or delivered.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallbackDelivery {
    /// The appid.
    pub application: String,
    /// Every attempt, oldest first; not in lists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attempts: Option<Vec<CallbackAttempt>>,
    /// The text that is signed and sent.
    pub body: String,
    #[serde(rename = "conversationId", skip_serializing_if = "Option::is_none")]
    pub conversation_id: Option<String>,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    #[serde(rename = "deliveredAt", skip_serializing_if = "Option::is_none")]
    pub delivered_at: Option<String>,
    /// The `webhook-id`, the same for every repeat.
    pub id: String,
    /// What it tells.
    pub kind: String,
    /// When it is tried next; only while pending.
    #[serde(rename = "nextAt", skip_serializing_if = "Option::is_none")]
    pub next_at: Option<String>,
    /// Its place among the conversation's callbacks.
    pub seq: u32,
    pub state: DeliveryState,
    /// How often it was tried since it was caused or last sent again.
    pub tries: u32,
    pub url: String,
}

/// How callbacks get through; empty for whoever may not read callbacks.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallbackHealth {
    /// Up to 20 URLs, from the newest 10,000 failing callbacks.
    pub failing: Vec<FailingReceiver>,
    /// On their way; counted up to 100,000.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending: Option<u64>,
}

/// A line number that an account may show.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdDocument {
    /// The applications that may show it; absent: all of the account's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub applications: Option<Vec<String>>,
    /// The number (docs/spec/RESOLUTIONS.md, "Numbers").
    pub number: String,
    /// Its place among the account's lines, from 0: the first that an application may show is its default `from`. Absent: the last, and in an account's own file its place there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub position: Option<i64>,
    /// The trunks that carry it, in order: failover follows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunks: Option<Vec<String>>,
}

/// Caller IDs that are shown by one rule. Campaigns name a pool in place of a list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdPoolDocument {
    /// Whether a callee sees one of the own area, where there is one; absent: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub local_presence: Option<bool>,
    /// Its name.
    pub name: String,
    /// Caller IDs of the account, in order.
    pub numbers: Vec<String>,
    /// When one is left alone for a while, for hardly anybody answers it; absent: never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rest: Option<RestDocument>,
    /// Whether they go in turns, so that each is shown equally often; absent: the first that may be.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rotate: Option<bool>,
    /// Whether a callee sees the one that called last time; absent: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sticky: Option<bool>,
    /// For people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdPoolResource {
    pub document: CallerIdPoolDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdPoolResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<CallerIdPoolResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdPoolWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: CallerIdPoolResource,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdResource {
    pub document: CallerIdDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<CallerIdResource>,
}

/// A caller ID rests when fewer than `belowPercent` of its last `overCalls` calls were answered.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdRest {
    #[serde(rename = "belowPercent")]
    pub below_percent: u32,
    #[serde(rename = "overCalls")]
    pub over_calls: u32,
    /// So long, minutes.
    #[serde(rename = "restMin")]
    pub rest_min: u32,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: CallerIdResource,
}

/// Hours of some days of the week.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallingWindow {
    /// `mon` to `sun`; empty: every day.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub days: Option<Vec<String>>,
    /// `HH:MM`
    pub from: String,
    /// `HH:MM`, up to `24:00`; later than `from`.
    pub to: String,
}

/// A page of calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallsAnswer {
    /// The call's identifier; present when a call was accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callid: Option<String>,
    /// Calls that are over, newest first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls: Option<Vec<CallRecord>>,
    /// Addition: the five-digit code that tells failures with the same `statusCode` apart. The
    /// catalogue is at /docs/errors.
    #[serde(rename = "errorCode", skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// Addition: what exactly is wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// The request's identifier.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requestid: Option<String>,
    /// `0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
    /// refused inside the platform; `-6` every line that may be used is down.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `succ`, or what is wrong in a few words.
    pub statusmsg: String,
}

/// A campaign.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Campaign {
    /// As it was asked for, with what was left out.
    pub definition: NewCampaign,
    pub progress: CampaignSummary,
    /// While the state is `loading`: how many numbers of the incoming list are stored so far.
    #[serde(rename = "storedNumbers", skip_serializing_if = "Option::is_none")]
    pub stored_numbers: Option<u32>,
    /// After a create or update: the unknown fields that were ignored, at most 50.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// What callees see.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignCallerIds {
    /// A callee sees a caller ID of the own area, where there is one.
    #[serde(rename = "localPresence", skip_serializing_if = "Option::is_none")]
    pub local_presence: Option<bool>,
    /// Caller IDs that the application may show, in order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub numbers: Option<Vec<String>>,
    /// A pool of caller IDs in place of numbers and of all that follows; as it is now.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pool: Option<String>,
    /// When a caller ID is left alone for a while.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rest: Option<CallerIdRest>,
    /// Each is shown equally often; else the first that may be.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rotate: Option<bool>,
    /// A callee sees the caller ID that called last time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sticky: Option<bool>,
}

/// How often one callee is called, by all campaigns of the account together; days and weeks of the
/// callee's zone.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignCaps {
    #[serde(rename = "aDay", skip_serializing_if = "Option::is_none")]
    pub a_day: Option<u32>,
    /// From Monday on.
    #[serde(rename = "aWeek", skip_serializing_if = "Option::is_none")]
    pub a_week: Option<u32>,
}

/// One item of what is said.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignContent {
    pub content: String,
    /// `zh` or `en`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<String>,
    /// `voice`, `time`, `money`, `number` or `digits`.
    pub r#type: String,
}

/// A campaign's numbers by what became of them.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignCounts {
    /// Somebody answered.
    pub answered: u32,
    /// The last call met a busy line.
    pub busy: u32,
    /// The campaign was cancelled before.
    pub cancelled: u32,
    /// Somebody answered and pressed the confirming key.
    pub confirmed: u32,
    /// The callee sent the last call away.
    pub declined: u32,
    /// The last call could not be connected.
    pub failed: u32,
    /// Nobody answered the last call.
    #[serde(rename = "noAnswer")]
    pub no_answer: u32,
    /// There is no such number.
    #[serde(rename = "noSuchNumber")]
    pub no_such_number: u32,
    /// They wait for a line, or their calls are under way.
    pub out: u32,
    /// A rule let no call through.
    pub refused: u32,
    /// They wait for their time.
    pub waiting: u32,
}

/// One number of a campaign.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignNumber {
    /// Its calls that were dialled and are over.
    pub calls: u32,
    /// When it is asked about next.
    #[serde(rename = "nextAt", skip_serializing_if = "Option::is_none")]
    pub next_at: Option<String>,
    /// National form.
    pub number: String,
    /// What it came to, as the counts are called.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<String>,
    /// What it waits for, or what ended it without a call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
    /// `waiting`, `out` or `done`.
    pub state: String,
    /// What its callbacks echo, where that is its own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userdata: Option<String>,
}

/// A page of a campaign's numbers.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignNumberPage {
    /// What `after` is for the next page; absent on the last one.
    #[serde(rename = "nextAfter", skip_serializing_if = "Option::is_none")]
    pub next_after: Option<u32>,
    /// In the order of the list.
    pub numbers: Vec<CampaignNumber>,
}

/// A page of campaigns.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignPage {
    /// Newest first.
    pub campaigns: Vec<CampaignSummary>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// What a campaign would do now, if nobody answered and lines were free.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignPlan {
    /// The moment that was asked about: now, or when a recurring campaign comes round next.
    pub at: String,
    /// Those that would be called later, by the hour.
    pub later: Vec<PlannedHour>,
    /// Those that would not be called, by the campaign's rule.
    pub never: std::collections::BTreeMap<String, u32>,
    /// Those that would be called then.
    pub now: u32,
    /// The first 200, one by one.
    pub numbers: Vec<PlannedNumber>,
    /// Those that the gate would refuse, by the gate's rule.
    pub refused: std::collections::BTreeMap<String, u32>,
    /// Numbers that wait, all of which were asked about.
    pub waiting: u32,
}

/// What came of a campaign so far.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignReport {
    /// Answered calls for each call, 0 to 1.
    #[serde(rename = "answerRate")]
    pub answer_rate: f64,
    pub calls: CallCounts,
    #[serde(rename = "campaignId")]
    pub campaign_id: String,
    /// Hours in which somebody was called, oldest first.
    pub hours: Vec<ReportHour>,
    /// How long one took on average, seconds.
    #[serde(rename = "meanTalkS")]
    pub mean_talk_s: f64,
    pub name: String,
    /// Its numbers by what they came to.
    pub numbers: CampaignCounts,
    pub state: String,
    /// How long answered calls took together, seconds.
    #[serde(rename = "talkS")]
    pub talk_s: u64,
}

/// When a number is called again after one kind of call.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignRetry {
    /// Minutes after the first such call, after the second…: as many further calls as entries.
    #[serde(rename = "afterMin")]
    pub after_min: Vec<u32>,
    pub on: RetryAfter,
    /// The next call shows another caller ID.
    #[serde(rename = "otherCallerId", skip_serializing_if = "Option::is_none")]
    pub other_caller_id: Option<bool>,
}

/// How far a campaign is.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignSummary {
    pub appid: String,
    /// Calls that were dialled and are over.
    pub calls: u32,
    #[serde(rename = "campaignId")]
    pub campaign_id: String,
    pub counts: CampaignCounts,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// Rows of the list that named a number again.
    pub duplicates: u32,
    /// When its last number was done.
    #[serde(rename = "finishedAt", skip_serializing_if = "Option::is_none")]
    pub finished_at: Option<String>,
    pub name: String,
    /// Of a recurring one: when its next run begins.
    #[serde(rename = "nextRunAt", skip_serializing_if = "Option::is_none")]
    pub next_run_at: Option<String>,
    /// Rows of the list that were not taken.
    pub rejected: u32,
    /// Of a run: the recurring campaign.
    #[serde(rename = "runOf", skip_serializing_if = "Option::is_none")]
    pub run_of: Option<String>,
    /// Of a recurring one: the last time that was left out, because the run before still went on.
    #[serde(rename = "skippedRunAt", skip_serializing_if = "Option::is_none")]
    pub skipped_run_at: Option<String>,
    #[serde(rename = "startedAt", skip_serializing_if = "Option::is_none")]
    pub started_at: Option<String>,
    /// `draft`, `loading`, `running`, `paused`, `cancelled` or `finished`. A cancelled one is over
    /// when `finishedAt` is there.
    pub state: String,
    /// Its numbers. The counts below add up to it.
    pub total: u32,
}

/// Ends a conversation, in any state; the same again is answered the same.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CancelCall {
}

/// A voice captcha. Every scalar may be written as a string or a number; unknown fields are passed
/// over.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CaptchaRequest {
    /// The application's number.
    pub appid: String,
    /// Addition: where the result callback goes, instead of the application's address.
    #[serde(rename = "cdrUrl", skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// What is spelled: 4 to 8 digits and letters, in either case.
    pub code: String,
    /// The line number that the callee sees. Absent: the account's first one that the application
    /// may show.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
    #[serde(rename = "fromPool", skip_serializing_if = "Option::is_none")]
    pub from_pool: Option<String>,
    /// The language that it is spelled in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<Lang>,
    /// Addition: as `cdrUrl`, for status callbacks.
    #[serde(rename = "statusUrl", skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// The number to call: a mobile number, or a landline with its area code.
    pub to: String,
    /// Your own text, at most 4 KiB of UTF-8; comes back in the result callback.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userdata: Option<String>,
}

/// Which records; conditions are joined by "and". One that we do not know is refused: overlooked, it
/// would pick more than is wanted.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrConditions {
    /// One of whose legs called the agent of this number (`agentNo`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// Of this application.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<String>,
    /// Click-to-call that ended so, 0 to 5.
    #[serde(rename = "byeType", skip_serializing_if = "Option::is_none")]
    pub bye_type: Option<u32>,
    /// Of this kind.
    #[serde(rename = "callType", skip_serializing_if = "Option::is_none")]
    pub call_type: Option<CallType>,
    /// One of whose legs has this cause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<CallCause>,
    /// One of whose legs showed this line number, in any form.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// One of whose legs came through the queue of this name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// Of this request.
    #[serde(rename = "requestId", skip_serializing_if = "Option::is_none")]
    pub request_id: Option<String>,
    /// 0 the callee answered, 1 not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<u32>,
    /// Begun at this time or later (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    /// One of whose legs called this number, in any form: a click's caller or callee.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// One of whose legs was last dialled on this trunk.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunk: Option<String>,
    /// Begun before this time (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
}

/// An export of call detail records.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExport {
    /// Which records.
    pub conditions: serde_json::Value,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    #[serde(rename = "dateCells", skip_serializing_if = "Option::is_none")]
    pub date_cells: Option<bool>,
    /// When the file is deleted.
    #[serde(rename = "expiresAt", skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<String>,
    /// Why it came to nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    #[serde(rename = "finishedAt", skip_serializing_if = "Option::is_none")]
    pub finished_at: Option<String>,
    pub format: CdrExportFormat,
    pub id: String,
    /// The application whose `cdr_url` is told when it is ready, or has failed.
    #[serde(rename = "notifyApplication", skip_serializing_if = "Option::is_none")]
    pub notify_application: Option<String>,
    /// The file's length so far.
    pub octets: u64,
    /// The start of the last record so far. The newest come first: what is older is still to come.
    #[serde(rename = "reachedAt", skip_serializing_if = "Option::is_none")]
    pub reached_at: Option<String>,
    /// Records so far. There is no total: nothing is counted beforehand.
    pub records: u64,
    /// The schedule that it comes from.
    #[serde(rename = "scheduleId", skip_serializing_if = "Option::is_none")]
    pub schedule_id: Option<String>,
    /// `waiting`, `running`, `ready`, `failed`, `cancelled` or `expired`.
    pub state: String,
    /// Of a file that is ready: a fresh link for whoever has no credentials; it expires. Absent where
    /// the file shows what the credential may not see.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
}

/// What becomes of the records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CdrExportFormat {
    #[default]
    #[serde(rename = "csv")]
    Csv,
    #[serde(rename = "jsonl")]
    Jsonl,
    #[serde(rename = "xlsx")]
    Xlsx,
    #[serde(rename = "push")]
    Push,
}

impl CdrExportFormat {
    pub const ALL: &[Self] = &[Self::Csv, Self::Jsonl, Self::Xlsx, Self::Push];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Csv => "csv",
            Self::Jsonl => "jsonl",
            Self::Xlsx => "xlsx",
            Self::Push => "push",
        }
    }
}

/// An export that is ordered.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExportOrder {
    /// The same as those of the list; absent: every record.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conditions: Option<CdrConditions>,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    #[serde(rename = "dateCells", skip_serializing_if = "Option::is_none")]
    pub date_cells: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub format: Option<CdrFileFormat>,
    /// An application's `appSid`: its `cdr_url` gets the signed callback `cdr.export` when the file is
    /// ready, or has failed. Needs the scope `deliveries:resend` besides.
    #[serde(rename = "notifyApplication", skip_serializing_if = "Option::is_none")]
    pub notify_application: Option<String>,
}

/// A page of exports.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExportPage {
    /// Newest first.
    pub exports: Vec<CdrExport>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// An export that comes again.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExportSchedule {
    /// Which records.
    pub conditions: serde_json::Value,
    /// Calls that began before are covered by the exports until now.
    #[serde(rename = "coveredTo")]
    pub covered_to: String,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// Minute, hour, day of the month, month, day of the week.
    pub cron: String,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    #[serde(rename = "dateCells", skip_serializing_if = "Option::is_none")]
    pub date_cells: Option<bool>,
    pub format: CdrExportFormat,
    pub id: String,
    /// The end of what the next export covers.
    #[serde(rename = "nextAt")]
    pub next_at: String,
    /// The application whose `cdr_url` is told of each.
    #[serde(rename = "notifyApplication", skip_serializing_if = "Option::is_none")]
    pub notify_application: Option<String>,
    /// The zone of these.
    pub zone: String,
}

/// A schedule that is wanted.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExportScheduleOrder {
    /// The same as those of the list. `since` and `until` are the schedule's: each export covers what
    /// began since the one before.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conditions: Option<CdrConditions>,
    /// Minute, hour, day of the month, month, day of the week: `0 2 * * *` is two o'clock each night.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cron: Option<String>,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    #[serde(rename = "dateCells", skip_serializing_if = "Option::is_none")]
    pub date_cells: Option<bool>,
    /// `push` needs the scope `deliveries:resend` besides.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub format: Option<CdrExportFormat>,
    /// An application's `appSid`: its `cdr_url` gets the signed callback `cdr.export` when an export is
    /// ready, or has failed. Needs the scope `deliveries:resend` besides.
    #[serde(rename = "notifyApplication", skip_serializing_if = "Option::is_none")]
    pub notify_application: Option<String>,
    /// The zone of these, such as `Asia/Shanghai`; absent: the account's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
}

/// The account's schedules.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExportSchedules {
    /// Newest first.
    pub schedules: Vec<CdrExportSchedule>,
}

/// A file's format.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CdrFileFormat {
    #[default]
    #[serde(rename = "csv")]
    Csv,
    #[serde(rename = "jsonl")]
    Jsonl,
    #[serde(rename = "xlsx")]
    Xlsx,
}

impl CdrFileFormat {
    pub const ALL: &[Self] = &[Self::Csv, Self::Jsonl, Self::Xlsx];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Csv => "csv",
            Self::Jsonl => "jsonl",
            Self::Xlsx => "xlsx",
        }
    }
}

/// A page of call detail records.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrPage {
    /// Newest first.
    pub cdrs: Vec<CallDetailRecord>,
    /// Where the next page begins; absent behind the last record. A page may be short, even empty, and
    /// have one: see `scannedUntil`.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// Conditions without an index left so many records out that the page ended here before it was
    /// full: everything that began after this time has been looked at.
    #[serde(rename = "scannedUntil", skip_serializing_if = "Option::is_none")]
    pub scanned_until: Option<String>,
}

/// What is to be pushed: records by `ids`, or else all that the other conditions pick.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrPush {
    /// Of this application.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<String>,
    /// Up to 500, each a `conversationSid`, `callSid` or `callid`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ids: Option<Vec<String>>,
    /// Begun at this time or later (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    /// Begun before this time (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
}

/// What a push came to.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrPushed {
    /// The `webhook-id` of each callback that is on its way.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callbacks: Option<Vec<String>>,
    /// Of a range: it is pushed in the background, and its progress can be read there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub export: Option<CdrExport>,
}

/// An account to choose.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Choice {
    pub name: String,
    /// Its AccountSid; empty for the platform itself.
    pub sid: String,
}

/// RFC 9457, with the accounts to choose from.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Choices {
    /// For `account` of the next try.
    pub accounts: Vec<Choice>,
    pub code: String,
    #[serde(rename = "errorCode")]
    pub error_code: String,
    pub status: u32,
    pub title: String,
    pub r#type: String,
}

/// Parts calls by what is known of them.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ChooseStepDocument {
    /// What is looked at: `caller`, `called`, or what a step has kept.
    pub by: String,
    /// The step for each value; one that ends in `*` holds for all that begin so. The longest that fits counts.
    pub cases: std::collections::BTreeMap<String, String>,
    /// The step for all others.
    pub otherwise: String,
}

/// Connects two phones: the caller is rung first, then, on its behalf, the callee. Every scalar may
/// be written as a string or a number.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Click2Call {
    /// The number that the caller is connected to.
    pub callee: String,
    /// The line number that the callee sees; absent: as above.
    #[serde(rename = "calleeCli", skip_serializing_if = "Option::is_none")]
    pub callee_cli: Option<String>,
    /// Addition: the name of a caller-ID pool, instead of `calleeCli`.
    #[serde(rename = "calleeCliPool", skip_serializing_if = "Option::is_none")]
    pub callee_cli_pool: Option<String>,
    /// What the callee alone hears after it has answered, before the two are connected.
    #[serde(rename = "calleeVoice", skip_serializing_if = "Option::is_none")]
    pub callee_voice: Option<String>,
    /// The number of who is rung first: a mobile, a landline with its area code, 400/800 and service
    /// numbers. Also taken: +86, 0086 or 86 in front, spaces, hyphens, parentheses.
    pub caller: String,
    /// The line number that the caller sees. Absent: the account's first one that the application may
    /// show.
    #[serde(rename = "callerCli", skip_serializing_if = "Option::is_none")]
    pub caller_cli: Option<String>,
    /// Addition: the name of a caller-ID pool, instead of `callerCli`.
    #[serde(rename = "callerCliPool", skip_serializing_if = "Option::is_none")]
    pub caller_cli_pool: Option<String>,
    /// What the caller alone hears meanwhile.
    #[serde(rename = "callerVoice", skip_serializing_if = "Option::is_none")]
    pub caller_voice: Option<String>,
    /// Where the call record goes, instead of the application's address.
    #[serde(rename = "cdrUrl", skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// With `ringbackMode` 1: what the caller hears when the callee is not reached; absent: a spoken
    /// announcement.
    #[serde(rename = "failVoice", skip_serializing_if = "Option::is_none")]
    pub fail_voice: Option<String>,
    /// A file of the application's media library that the caller hears after it has answered, before
    /// the callee is called.
    #[serde(rename = "greetVoice", skip_serializing_if = "Option::is_none")]
    pub greet_voice: Option<String>,
    /// What both hear a minute before `maxDuration` is over, where that is more than 60; absent: a
    /// spoken announcement.
    #[serde(rename = "lastMinVoice", skip_serializing_if = "Option::is_none")]
    pub last_min_voice: Option<String>,
    /// Addition: numbers of those who are called are shown as `138****0001` in callbacks, and to
    /// readers without the scope `numbers:read`.
    #[serde(rename = "maskedCallee", skip_serializing_if = "Option::is_none")]
    pub masked_callee: Option<String>,
    /// The longest talk in seconds, counted from when the two are connected; absent or 0: no limit.
    #[serde(rename = "maxDuration", skip_serializing_if = "Option::is_none")]
    pub max_duration: Option<String>,
    /// 0 no recording; 1 from the callee's ringing; 2, or `true`, from its answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// 0: the caller hears the callee's ringback and failure announcements; 1: the platform's.
    #[serde(rename = "ringbackMode", skip_serializing_if = "Option::is_none")]
    pub ringback_mode: Option<String>,
    /// With `ringbackMode` 1: what the caller hears while the callee rings; absent: a ringback tone.
    #[serde(rename = "ringbackVoice", skip_serializing_if = "Option::is_none")]
    pub ringback_voice: Option<String>,
    /// Where status callbacks go, instead of the application's address.
    #[serde(rename = "statusUrl", skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// Your own text, at most 256 bytes of UTF-8; comes back in the callbacks.
    #[serde(rename = "userData", skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
}

/// Takes digits of the caller.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CollectStepDocument {
    /// The key that ends them; absent: `#`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub end_key: Option<String>,
    /// Under which name they are known from then on, here and to the customer's programs.
    pub keep_as: String,
    /// The most digits, after which it waits for no more; absent: 32.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_digits: Option<i64>,
    /// The fewest digits; absent: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_digits: Option<i64>,
    /// The step after it.
    pub next: String,
    /// The step for whoever has given too few.
    pub otherwise: String,
    /// What is said.
    pub say: Vec<SayDocument>,
    /// How often it is asked; absent: 2.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<i64>,
    /// How long the next digit is waited for, seconds; absent: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait_s: Option<i64>,
}

/// The configuration that the node works with.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConfigStatus {
    /// Rises with every change.
    pub version: i64,
}

/// How a content is spoken.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ContentType {
    #[default]
    #[serde(rename = "voice")]
    Voice,
    #[serde(rename = "time")]
    Time,
    #[serde(rename = "money")]
    Money,
    #[serde(rename = "number")]
    Number,
    #[serde(rename = "digits")]
    Digits,
}

impl ContentType {
    pub const ALL: &[Self] = &[Self::Voice, Self::Time, Self::Money, Self::Number, Self::Digits];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Voice => "voice",
            Self::Time => "time",
            Self::Money => "money",
            Self::Number => "number",
            Self::Digits => "digits",
        }
    }
}

/// The whole story of a conversation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Conversation {
    #[serde(rename = "conversationId")]
    pub conversation_id: String,
    /// In the order in which they happened.
    pub events: Vec<TimelineEvent>,
    /// Where its SIP messages are, if they were kept.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sip: Option<String>,
}

/// What may be asked of one conversation.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "action")]
pub enum ConversationAction {
    #[serde(rename = "addCall")]
    AddCall(AddCall),
    #[serde(rename = "cancelCall")]
    CancelCall(CancelCall),
}

/// One conversation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationAnswer {
    /// Addition, of addCall: the third party's call.
    #[serde(rename = "callSid", skip_serializing_if = "Option::is_none")]
    pub call_sid: Option<String>,
    /// The conversation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conversation: Option<ConversationRecord>,
    /// The conversation's identifier; present when a call was accepted.
    #[serde(rename = "conversationSid", skip_serializing_if = "Option::is_none")]
    pub conversation_sid: Option<String>,
    /// Addition: what exactly is wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// `00000` success; else the five digits of the failure, explained at /docs/errors.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `success`, or what is wrong in a few words.
    #[serde(rename = "statusMsg")]
    pub status_msg: String,
}

/// The envelope of every answer.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationEnvelope {
    /// Addition, of addCall: the third party's call.
    #[serde(rename = "callSid", skip_serializing_if = "Option::is_none")]
    pub call_sid: Option<String>,
    /// The conversation's identifier; present when a call was accepted.
    #[serde(rename = "conversationSid", skip_serializing_if = "Option::is_none")]
    pub conversation_sid: Option<String>,
    /// Addition: what exactly is wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// `00000` success; else the five digits of the failure, explained at /docs/errors.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `success`, or what is wrong in a few words.
    #[serde(rename = "statusMsg")]
    pub status_msg: String,
}

/// One leg.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationLeg {
    #[serde(rename = "answerTime")]
    pub answer_time: String,
    /// `0` the caller, `1` the callee, `2`… third parties.
    #[serde(rename = "callSeq")]
    pub call_seq: String,
    #[serde(rename = "callSid")]
    pub call_sid: String,
    /// `initiated`, `ringing`, `answered`, `completed`; `""` before it is dialled.
    #[serde(rename = "callStatus")]
    pub call_status: String,
    /// `completed`, `no-answer`, `time-out` or `failed`; known once it is over.
    pub cause: String,
    /// Seconds from the answer to the end.
    pub duration: String,
    /// The line number shown.
    pub from: String,
    #[serde(rename = "ringTime")]
    pub ring_time: String,
    /// The final SIP status.
    #[serde(rename = "sipCode")]
    pub sip_code: String,
    #[serde(rename = "startTime")]
    pub start_time: String,
    #[serde(rename = "stopTime")]
    pub stop_time: String,
    pub to: String,
}

/// A conversation, waiting, under way or over.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationRecord {
    #[serde(rename = "accountSid")]
    pub account_sid: String,
    /// The SoftVersion of the path that it came on.
    #[serde(rename = "apiVersion")]
    pub api_version: String,
    #[serde(rename = "appSid")]
    pub app_sid: String,
    /// When the two were connected.
    #[serde(rename = "bridgeTime")]
    pub bridge_time: String,
    /// `0` to `5`, as in the call record; known once it is `ended`.
    #[serde(rename = "byeType")]
    pub bye_type: String,
    /// In the order in which they were dialled.
    pub calls: Vec<ConversationLeg>,
    #[serde(rename = "conversationSid")]
    pub conversation_sid: String,
    /// When it was accepted.
    #[serde(rename = "createTime")]
    pub create_time: String,
    /// When it was over.
    #[serde(rename = "endTime")]
    pub end_time: String,
    /// `caller`, `callee`, `third_party`, `api`, `time_limit` or `platform`.
    #[serde(rename = "endedBy")]
    pub ended_by: String,
    /// Why it ended, in one word.
    #[serde(rename = "hangupReason")]
    pub hangup_reason: String,
    /// Seconds.
    #[serde(rename = "recordingDuration")]
    pub recording_duration: String,
    #[serde(rename = "recordingSid")]
    pub recording_sid: String,
    /// A fresh link, once the recording can be had.
    #[serde(rename = "recordingUrl")]
    pub recording_url: String,
    /// `waiting`, `calling_caller`, `calling_callee`, `connected`, `adding`, `ending`, `under_way` (on
    /// another node) or `ended`.
    pub state: String,
    /// What has happened so far, in order.
    pub timeline: Vec<ConversationTimelineEntry>,
    #[serde(rename = "userData")]
    pub user_data: String,
}

/// The SIP messages of a conversation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationSip {
    #[serde(rename = "conversationId")]
    pub conversation_id: String,
    /// How many messages were not kept for want of room.
    pub dropped: u32,
    /// The calls and their tries that messages are of.
    pub legs: Vec<SipLeg>,
    /// In the order in which they went.
    pub messages: Vec<SipMessage>,
}

/// A conversation in a list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationSummary {
    #[serde(rename = "bridgeTime")]
    pub bridge_time: String,
    #[serde(rename = "byeType")]
    pub bye_type: String,
    pub callee: String,
    pub caller: String,
    #[serde(rename = "conversationSid")]
    pub conversation_sid: String,
    #[serde(rename = "createTime")]
    pub create_time: String,
    #[serde(rename = "endTime")]
    pub end_time: String,
    #[serde(rename = "endedBy")]
    pub ended_by: String,
    #[serde(rename = "hangupReason")]
    pub hangup_reason: String,
    /// As in a conversation.
    pub state: String,
    #[serde(rename = "userData")]
    pub user_data: String,
}

/// Everything of one conversation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationTimeline {
    pub conversation: TimelineHead,
    /// Its callbacks in the order in which they were caused, each with every attempt.
    pub deliveries: Vec<CallbackDelivery>,
    /// What happened, in order of time.
    pub events: Vec<ConversationTimelineEvent>,
    /// By their places in the conversation.
    pub legs: Vec<TimelineLeg>,
    pub recordings: Vec<Recording>,
}

/// One thing that happened.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationTimelineEntry {
    /// Whose leg it happened to; `""` where it concerns all.
    #[serde(rename = "callSeq")]
    pub call_seq: String,
    /// What else is known of it; depends on `event`.
    pub detail: serde_json::Value,
    /// What: `dialling`, `ringing`, `answered`, `connected`, `recording_started`, `ended`,
    /// `talk_finished`, …
    pub event: String,
    /// Its place in the conversation, from 0.
    pub seq: String,
    pub timestamp: String,
}

/// One thing that happened.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationTimelineEvent {
    pub at: String,
    /// What else is known of it; depends on `kind`.
    pub detail: serde_json::Value,
    /// What: `accepted`, `gate_decided`, `dialling`, `ringing`, `answered`, `key_pressed`, …,
    /// `media_measured`, `callback_delivered`, `callback_failed`.
    pub kind: String,
    /// Whose leg it happened to: the `leg` of one of `legs`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leg: Option<u32>,
    /// Since the first event.
    #[serde(rename = "offsetMs")]
    pub offset_ms: i64,
    /// Its number: the same in every answer, and no other's in this conversation. Order is by time.
    pub seq: u32,
    /// In words.
    pub title: Bilingual,
}

/// A page of conversations.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationsAnswer {
    /// Addition, of addCall: the third party's call.
    #[serde(rename = "callSid", skip_serializing_if = "Option::is_none")]
    pub call_sid: Option<String>,
    /// The conversation's identifier; present when a call was accepted.
    #[serde(rename = "conversationSid", skip_serializing_if = "Option::is_none")]
    pub conversation_sid: Option<String>,
    /// Newest first, those that run too.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conversations: Option<Vec<ConversationSummary>>,
    /// Addition: what exactly is wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// `00000` success; else the five digits of the failure, explained at /docs/errors.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `success`, or what is wrong in a few words.
    #[serde(rename = "statusMsg")]
    pub status_msg: String,
}

/// Who signs in.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Credentials {
    /// The AccountSid, where the address is a user of several accounts: the answer 409 lists them.
    /// Empty for the platform itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The six digits of the second factor, or a recovery code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// The user's address.
    pub email: String,
    /// Their password.
    pub password: String,
}

/// Where the rows are.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DatabaseStatus {
    pub bytes: u64,
    /// `sqlite` or `postgresql`.
    pub kind: String,
}

/// Work that was given up.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DeadLetter {
    /// When it was given up.
    pub at: String,
    /// How often it was tried.
    pub attempts: u32,
    /// What went wrong last.
    pub error: String,
    /// Whether it is begun no more until you say so, because its process ended in its midst again
    /// and again. Other work goes on with its schedule, and leaves the list when it goes well.
    pub held: bool,
    pub id: String,
    /// The identifiers that it carries; empty for work that comes again and is always the same.
    pub payload: serde_json::Value,
    pub queue: String,
    /// Since when it failed.
    pub since: String,
}

/// A page of work that was given up.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DeadLetterPage {
    /// The latest first.
    #[serde(rename = "deadLetters")]
    pub dead_letters: Vec<DeadLetter>,
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// A page of deliveries.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DeliveryPage {
    /// Newest first.
    pub deliveries: Vec<CallbackDelivery>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// How far a delivery is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryState {
    #[default]
    #[serde(rename = "pending")]
    Pending,
    #[serde(rename = "delivered")]
    Delivered,
    #[serde(rename = "failed")]
    Failed,
    #[serde(rename = "disabled")]
    Disabled,
}

impl DeliveryState {
    pub const ALL: &[Self] = &[Self::Pending, Self::Delivered, Self::Failed, Self::Disabled];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Delivered => "delivered",
            Self::Failed => "failed",
            Self::Disabled => "disabled",
        }
    }
}

/// Where a call goes: exactly one of these.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DestinationDocument {
    /// To one agent, wherever he is reached.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// Through a flow.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flow: Option<String>,
    /// To a telephone outside.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub number: Option<String>,
    /// To a queue, for its agents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
}

/// Room on a disk, bytes.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DiskStatus {
    pub free: u64,
    pub total: u64,
}

/// A number of the list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DoNotCall {
    #[serde(rename = "addedAt")]
    pub added_at: String,
    /// The credential that put it there.
    #[serde(rename = "addedBy")]
    pub added_by: String,
    pub note: String,
    /// National form.
    pub number: String,
}

/// A page of the list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DoNotCallPage {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// Newest first.
    pub numbers: Vec<DoNotCall>,
}

/// The envelope of every answer.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Envelope {
    /// The call's identifier; present when a call was accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callid: Option<String>,
    /// Addition: the five-digit code that tells failures with the same `statusCode` apart. The
    /// catalogue is at /docs/errors.
    #[serde(rename = "errorCode", skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// Addition: what exactly is wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// The request's identifier.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requestid: Option<String>,
    /// `0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
    /// refused inside the platform; `-6` every line that may be used is down.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `succ`, or what is wrong in a few words.
    pub statusmsg: String,
}

/// A conversation that failed.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FailedConversation {
    #[serde(rename = "applicationSid")]
    pub application_sid: String,
    pub at: String,
    #[serde(rename = "conversationId")]
    pub conversation_id: String,
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`.
    pub kind: String,
    pub reason: Bilingual,
    /// Who was not reached.
    pub to: String,
}

/// A URL with callbacks that are being retried, were given up or are held back.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FailingReceiver {
    /// Nothing is sent there until its callbacks are sent again.
    pub disabled: bool,
    #[serde(rename = "lastError", skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
    /// When the oldest of these callbacks was created.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    pub url: String,
}

/// The first code.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FirstCode {
    /// The six digits that the app shows.
    pub code: String,
}

/// What a caller goes through before somebody talks to him (IVR): steps that lead to one another.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowDocument {
    /// In whose media library its recordings lie; needed where it names one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<String>,
    /// Its name.
    pub name: String,
    /// The first step.
    pub start: String,
    /// The steps by name.
    pub steps: std::collections::BTreeMap<String, StepDocument>,
    /// For people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
}

/// A flow to validate.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowDraft {
    /// A `FlowDocument`, which may be invalid.
    pub document: std::collections::BTreeMap<String, serde_json::Value>,
}

/// An event of a simulated call.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowEvent {
    /// The key, target or cause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    pub flow: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub say: Option<Vec<FlowSpeech>>,
    pub step: String,
    /// `step`, `say`, `key`, `invalid_key`, `timeout`, `ask`, `ask_failed`, `queue`, `queue_left`,
    /// `transfer`, `transfer_failed`, `voicemail`, `warning` or `hang_up`.
    pub r#type: String,
}

/// What happens next. Give exactly one field.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowInput {
    /// `error` for an `ask`; `no_answer` for a transfer; `full`, `late` or `nobody` for a queue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fail: Option<String>,
    /// Keys, pressed without waiting for prompts between them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keys: Option<String>,
    /// The reply to an `ask` step: `{"next": "step", "keep": {"name": "value"}}`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reply: Option<serde_json::Value>,
    /// The caller presses nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeout: Option<bool>,
}

/// An invalid field of a flow.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowProblem {
    /// Its path, such as `steps.welcome.play.next`; empty for the whole document.
    pub field: String,
    pub message: String,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowResource {
    pub document: FlowDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<FlowResource>,
}

/// The version to restore.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowRollback {
    pub version: u32,
}

/// Where a simulated call is, and how it got there.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowSimulation {
    pub events: Vec<FlowEvent>,
    pub flow: String,
    /// `keys`, `ask`, `queue`, `transfer`, `voicemail` or `ended`.
    pub state: String,
    pub step: String,
    /// The URL, queue, agent or number that the call waits for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub target: Option<String>,
    pub variables: std::collections::BTreeMap<String, String>,
}

/// A call to simulate. Give either `flow` or `document`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowSimulationRequest {
    /// The time of the call (RFC 3339). Default: now.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<String>,
    /// The number that was dialled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub called: Option<String>,
    /// The caller's number. Default: withheld.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller: Option<String>,
    /// A draft `FlowDocument`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub document: Option<serde_json::Value>,
    /// The name of a stored flow.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flow: Option<String>,
    /// At most 200.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inputs: Option<Vec<FlowInput>>,
}

/// An item that the caller hears, with its variables filled in.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowSpeech {
    pub content: String,
    pub lang: String,
    pub r#type: String,
}

/// The result of a validation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowValidation {
    /// Empty if the flow is valid.
    pub problems: Vec<FlowProblem>,
}

/// A flow as it was saved.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowVersion {
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// A `FlowDocument`.
    pub document: serde_json::Value,
    pub version: i64,
}

/// A flow's versions.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowVersionList {
    /// Newest first.
    pub versions: Vec<FlowVersion>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: FlowResource,
}

/// Who forgot their password.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ForgottenPassword {
    /// The address that they sign in with.
    pub email: String,
}

/// Ends the call.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct HangUpStepDocument {
    /// What is said before; absent: nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub say: Option<Vec<SayDocument>>,
}

/// Hours of a date.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct HoursDocument {
    /// `HH:MM`
    pub from: String,
    /// `HH:MM`, later than `from`, up to `24:00`.
    pub to: String,
}

/// Parts business hours from the rest.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct HoursStepDocument {
    /// The step outside of them.
    pub closed: String,
    /// The step on special days without hours; absent: as `closed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub holiday: Option<String>,
    /// The step within its hours.
    pub open: String,
    /// The schedule.
    pub schedule: String,
}

/// A number under which an account can be called (a DID).
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InboundNumberDocument {
    /// Whose callbacks tell of its calls, and whose call records they are.
    pub application: String,
    /// A pool to choose the caller ID of outgoing legs from. Default: show this number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller_id_pool: Option<String>,
    /// Whether to mask callers' numbers in callbacks, events and records. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mask_numbers: Option<bool>,
    /// For people: `Hotline`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The number, as carriers may write it; calls find it in any spelling.
    pub number: String,
    /// Where its calls go; absent: the application's back end is told and steers them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<DestinationDocument>,
    /// The trunks over which calls to it come; absent: any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunks: Option<Vec<String>>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InboundNumberResource {
    pub document: InboundNumberDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InboundNumberResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<InboundNumberResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InboundNumberWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: InboundNumberResource,
}

/// An invitation that was not used yet.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Invitation {
    #[serde(rename = "createdAt")]
    pub created_at: String,
    pub email: String,
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    pub id: String,
    /// Who made it.
    #[serde(rename = "invitedBy")]
    pub invited_by: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub role: String,
}

/// An invitation with its link.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InvitationLink {
    pub email: String,
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    /// By which it is withdrawn.
    pub id: String,
    pub role: Role,
    /// For the one who is invited only. It is shown this once.
    pub url: String,
}

/// The account's invitations.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InvitationList {
    /// Those that were not used yet, the newest first.
    pub invitations: Vec<Invitation>,
}

/// A queue of background work, on all nodes.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct JobQueue {
    /// How often it went well since the platform was set up.
    pub done: u64,
    /// How often its job comes again by itself, seconds; absent: when there is a reason.
    #[serde(rename = "everyS", skip_serializing_if = "Option::is_none")]
    pub every_s: Option<u32>,
    pub failed: u64,
    #[serde(rename = "lastDurationMs", skip_serializing_if = "Option::is_none")]
    pub last_duration_ms: Option<u64>,
    /// What went wrong last; it may have gone well since.
    #[serde(rename = "lastError", skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
    #[serde(rename = "lastErrorAt", skip_serializing_if = "Option::is_none")]
    pub last_error_at: Option<String>,
    /// When one began last.
    #[serde(rename = "lastRunAt", skip_serializing_if = "Option::is_none")]
    pub last_run_at: Option<String>,
    pub name: String,
    /// How long the first of them has been waiting, seconds.
    #[serde(rename = "oldestWaitingS", skip_serializing_if = "Option::is_none")]
    pub oldest_waiting_s: Option<u64>,
    pub running: u64,
    /// How much is due and not begun: jobs; callbacks of `wake_delivery`; exports of `exports`.
    pub waiting: u64,
}

/// Every queue.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct JobQueues {
    /// By name.
    pub queues: Vec<JobQueue>,
}

/// Something that an account has come again.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct JobSchedule {
    #[serde(rename = "accountSid")]
    pub account_sid: String,
    /// Minute, hour, day, month, weekday, in the zone of the account or of the schedule.
    pub cron: String,
    /// The campaign, or the schedule of exports.
    pub id: String,
    pub kind: ScheduledKind,
    #[serde(rename = "nextAt")]
    pub next_at: String,
}

/// A page of schedules.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct JobSchedulePage {
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// The next one first.
    pub schedules: Vec<JobSchedule>,
}

/// A language of the prompt packs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lang {
    #[default]
    #[serde(rename = "zh")]
    Zh,
    #[serde(rename = "en")]
    En,
}

impl Lang {
    pub const ALL: &[Self] = &[Self::Zh, Self::En];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Zh => "zh",
            Self::En => "en",
        }
    }
}

/// `limits:` of an account; what is absent is not limited by the account.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LimitsDocument {
    /// Calls that one callee gets at most on a day of its zone without asking for them: notices, batches and campaigns together.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls_per_callee_a_day: Option<i64>,
    /// The same for a week, from Monday on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls_per_callee_a_week: Option<i64>,
    /// Calls at once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_calls: Option<i64>,
    /// New calls a second.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_cps: Option<i64>,
    /// Calls that may wait for a line; absent: the node's `calls.queue_max_len`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue_max_len: Option<i64>,
}

/// A link, for whoever holds it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Link {
    /// The account's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// For whom it is.
    pub email: String,
    pub purpose: LinkPurpose,
}

/// What a link is for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinkPurpose {
    #[default]
    #[serde(rename = "invitation")]
    Invitation,
    #[serde(rename = "password_reset")]
    PasswordReset,
}

impl LinkPurpose {
    pub const ALL: &[Self] = &[Self::Invitation, Self::PasswordReset];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Invitation => "invitation",
            Self::PasswordReset => "password_reset",
        }
    }
}

/// A link's token.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LinkToken {
    /// What stands behind `#token=`.
    pub token: String,
}

/// A file as an import would read it. Numbers that are already on the list count as `numbers`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ListPreview {
    /// The detected columns. Empty for a do-not-call file without a header.
    pub columns: Vec<PreviewColumn>,
    /// Numbers that the file repeats.
    pub duplicates: u64,
    /// Distinct valid numbers.
    pub numbers: u64,
    /// The first 100 of them.
    pub reasons: Vec<RejectedLine>,
    /// Rejected rows.
    pub rejected: u64,
    /// The first 5 numbers.
    pub rows: Vec<PreviewRow>,
}

/// A conversation that is under way.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LiveConversation {
    #[serde(rename = "applicationSid")]
    pub application_sid: String,
    #[serde(rename = "conversationId")]
    pub conversation_id: String,
    /// The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`.
    pub kind: String,
    /// The node that carries it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// When its request was accepted.
    #[serde(rename = "startedAt")]
    pub started_at: String,
    /// `queued` (for a line), `dialing`, `ringing` or `answered`.
    pub state: String,
    /// Of a click the callee, else whoever is called.
    pub to: String,
}

/// What is under way.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LiveConversations {
    /// Newest first.
    pub conversations: Vec<LiveConversation>,
}

/// What is under way.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LiveLoad {
    pub calls: u64,
    pub conversations: u64,
    /// The account's limit of calls at a time.
    #[serde(rename = "maxCalls", skip_serializing_if = "Option::is_none")]
    pub max_calls: Option<u32>,
    /// Calls that wait for a line.
    pub queued: u64,
}

/// A request and how it was answered. Passwords, tokens, codes and files are removed.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LoggedRequest {
    /// From where it came.
    pub address: String,
    pub at: String,
    /// What was answered: a `statusCode` of the published surface, or a problem's `code`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// The credential that it showed; absent where that was not valid.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub credential: Option<String>,
    /// The five digits of the catalogue of errors, where it failed.
    #[serde(rename = "errorCode", skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// The answer's `x-request-id`.
    pub id: String,
    #[serde(rename = "latencyMs")]
    pub latency_ms: u32,
    pub method: String,
    /// With its query.
    pub path: String,
    /// The beginning of its body, where that was JSON.
    #[serde(rename = "requestBody", skip_serializing_if = "Option::is_none")]
    pub request_body: Option<String>,
    /// The `requestid` or `conversationSid` that it was given: its timeline is there.
    #[serde(rename = "requestId", skip_serializing_if = "Option::is_none")]
    pub request_id: Option<String>,
    /// The beginning of the answer; not of what was read with success.
    #[serde(rename = "responseBody", skip_serializing_if = "Option::is_none")]
    pub response_body: Option<String>,
    /// The HTTP status.
    pub status: u32,
}

/// A page of requests.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LoggedRequestPage {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// Newest first.
    pub requests: Vec<LoggedRequest>,
}

/// A signed-in user.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Me {
    /// The user's account; absent for the platform's operators, who name one in `Yunling-Account`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<AccountName>,
    pub email: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub role: Role,
    /// What they may do there.
    pub scopes: Vec<String>,
    /// Whether signing in needs a code too.
    #[serde(rename = "secondFactor")]
    pub second_factor: bool,
    /// The zone of the 14-digit stamps of the account's call records, such as `Asia/Shanghai`.
    pub zone: String,
}

/// A recording of a media library.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Media {
    pub appid: String,
    /// The file's size.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bytes: Option<u64>,
    /// The file's channels; they are mixed to one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub channels: Option<u32>,
    /// What the file is: `WAV`, `MP3`, `AAC`, `Ogg Vorbis` or `FLAC`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub format: Option<String>,
    /// How long it plays.
    #[serde(rename = "lengthMs")]
    pub length_ms: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loudness: Option<MediaLoudness>,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    #[serde(rename = "managedBy")]
    pub managed_by: String,
    /// What `contents` and `finishvoice` call it.
    pub name: String,
    /// Whether it was brought to the usual loudness, -20 LUFS.
    pub normalised: bool,
    /// The file's sample rate; it is played at 8 kHz.
    #[serde(rename = "rateHz", skip_serializing_if = "Option::is_none")]
    pub rate_hz: Option<u32>,
    /// SHA-256 of the file, hexadecimal.
    pub sha256: String,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
    /// What its owner should know. Never a reason not to play it.
    pub warnings: Vec<MediaWarning>,
}

/// A recording of a media library. Its sound lies apart, under the hash of its file.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaDocument {
    /// What `contents` calls it.
    pub name: String,
    /// Whether it is brought to the usual loudness; absent: it is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub normalise: Option<bool>,
    /// SHA-256 of the file, 64 hex digits: one that the account has already. Others are uploaded, or come with `yunling apply`.
    pub sha256: String,
}

/// How loud a recording is to the ear: integrated loudness by EBU R 128, of what the telephone carries.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaLoudness {
    /// As it is played.
    #[serde(rename = "afterLufs")]
    pub after_lufs: f64,
    /// As it came.
    #[serde(rename = "beforeLufs")]
    pub before_lufs: f64,
    /// The highest peak as it is played, dB below full scale.
    #[serde(rename = "truePeakDbtp")]
    pub true_peak_dbtp: f64,
}

/// A page of a media library.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaPage {
    /// By name.
    pub media: Vec<Media>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// What we received of a leg, as RFC 3550 measures it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaQuality {
    /// Interarrival jitter.
    #[serde(rename = "jitterMs")]
    pub jitter_ms: f64,
    /// The share that never came.
    #[serde(rename = "lostPercent")]
    pub lost_percent: f64,
    /// Packets that came.
    pub packets: u64,
    /// What the peer says that it lost of ours, if it says so.
    #[serde(rename = "reportedLostPercent", skip_serializing_if = "Option::is_none")]
    pub reported_lost_percent: Option<f64>,
    #[serde(rename = "roundTripMs", skip_serializing_if = "Option::is_none")]
    pub round_trip_ms: Option<f64>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaResource {
    pub document: MediaDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<MediaResource>,
}

/// Something that the owner of a recording should know.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaWarning {
    /// `clipped`, `silent`, `long_silence`, `mixed_to_mono`, `channels_cancel`, `too_quiet`,
    /// `peaks_limited` or `damaged_parts_left_out`.
    pub code: String,
    pub text: String,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: MediaResource,
}

/// Lets the caller choose by a key. Keys are heard while it speaks.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MenuStepDocument {
    /// The step for each key: `0` to `9`, `*` or `#`.
    pub keys: std::collections::BTreeMap<String, String>,
    /// The step for whoever has chosen nothing.
    pub otherwise: String,
    /// What is said.
    pub say: Vec<SayDocument>,
    /// How often it is said, where no key or a wrong one comes; absent: 2.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<i64>,
    /// How long a key is waited for after it has spoken, seconds; absent: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait_s: Option<i64>,
    /// What is said after a key that leads nowhere.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wrong_key: Option<Vec<SayDocument>>,
}

/// Which way a message went.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum MessageDirection {
    #[default]
    #[serde(rename = "sent")]
    Sent,
    #[serde(rename = "received")]
    Received,
}

impl MessageDirection {
    pub const ALL: &[Self] = &[Self::Sent, Self::Received];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Sent => "sent",
            Self::Received => "received",
        }
    }
}

/// A fresh key.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MintedApiKey {
    /// By which it is revoked.
    pub id: String,
    /// The key. It is shown this once and can never be read again.
    pub key: String,
}

/// A secret that was minted.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MintedSecret {
    pub account: String,
    pub key: String,
    pub kind: String,
    pub name: String,
    pub secret: String,
}

/// A key to be minted.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewApiKey {
    /// The only addresses that it may be used from: up to 64 addresses and ranges, such as
    /// `203.0.113.0/24`, `2001:db8::/32` and `198.51.100.7`. Absent or empty: from everywhere. Browser
    /// tokens that it mints are not bound by them, because the pages that show those are elsewhere.
    #[serde(rename = "allowedAddresses", skip_serializing_if = "Option::is_none")]
    pub allowed_addresses: Option<Vec<String>>,
    /// For people: what it is for.
    pub label: String,
    /// What it may do; at least one.
    pub scopes: Vec<Scope>,
}

/// What a token is to allow. Every field may be left out.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewBrowserToken {
    /// Lets the page pass the token to PhoneKit as this agent, in place of `pwd`.
    #[serde(rename = "agentNo", skip_serializing_if = "Option::is_none")]
    pub agent_no: Option<String>,
    /// The only number that the page may call from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller: Option<String>,
    /// Whom it is for, such as an agent's number in your own system: all tokens of one subject see and
    /// end the same conversations. Absent: nobody else's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// How long it holds, seconds: 1 to 3600, 600 where absent.
    #[serde(rename = "ttlS", skip_serializing_if = "Option::is_none")]
    pub ttl_s: Option<u32>,
    /// The `userData` of what the page dials.
    #[serde(rename = "userData", skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
}

/// What a campaign says, when, how often, and what callees see.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewCampaign {
    /// The application.
    pub appid: String,
    /// What callees see; absent: the application's first caller ID.
    #[serde(rename = "callerIds", skip_serializing_if = "Option::is_none")]
    pub caller_ids: Option<CampaignCallerIds>,
    /// How often one callee is called, by all campaigns of the account together.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caps: Option<CampaignCaps>,
    /// URL for result callbacks. By default, the application's current `notice_url`. In an update, omit
    /// it to keep it, or send an empty string to return to the default.
    #[serde(rename = "cdrUrl", skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// What is said, as of a notice; `{name}` in a `content` stands for the column `name` of the
    /// list.
    /// Required unless `queue` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contents: Option<Vec<CampaignContent>>,
    /// Makes it a recurring campaign: minute, hour, day of the month, month, day of the week, in the
    /// zone above. Each time a run of it calls the whole list.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cron: Option<String>,
    /// Nobody is called at or after it; RFC 3339.
    #[serde(rename = "endsAt", skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<String>,
    /// Where it is told once, as `campaignFinished`, that the campaign is over; absent: nowhere.
    #[serde(rename = "finishedUrl", skip_serializing_if = "Option::is_none")]
    pub finished_url: Option<String>,
    /// The key that confirms.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishkey: Option<String>,
    /// The voice file that is played after the confirming key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishvoice: Option<String>,
    /// Dates in the callee's zone on which nobody is called.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub holidays: Option<Vec<String>>,
    /// Returned while `cdrUrl` is inherited. A definition sent with the same URL in both fields inherits.
    #[serde(rename = "inheritedCdrUrl", skip_serializing_if = "Option::is_none")]
    pub inherited_cdr_url: Option<String>,
    /// The language of contents that name none: `zh` or `en`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<String>,
    /// For people.
    pub name: String,
    /// Follows the operator's national calendar: no calls on its holidays, and Monday's hours on its
    /// make-up workdays if `windows` cover Monday to Friday.
    #[serde(rename = "nationalCalendar", skip_serializing_if = "Option::is_none")]
    pub national_calendar: Option<bool>,
    /// Connects customers who answer to this queue, dialling one customer per free agent. `contents` is
    /// then an optional greeting, played once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The key that asks for a replay.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repeatkey: Option<String>,
    /// When a number is called again; at most one for each kind of call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retries: Option<Vec<CampaignRetry>>,
    /// A `schedules` resource of the account. Calls are made only while it is open, including its
    /// make-up workdays.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schedule: Option<String>,
    /// Nobody is called before; RFC 3339.
    #[serde(rename = "startsAt", skip_serializing_if = "Option::is_none")]
    pub starts_at: Option<String>,
    /// How often it is said, 1 to 3; usually 2.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<u32>,
    /// What result callbacks echo where a row of the list has no `userdata` of its own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userdata: Option<String>,
    /// Calling hours in the callee's zone; where there are none, those that the operator allows.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub windows: Option<Vec<CallingWindow>>,
    /// The zone of callees whose number does not tell it; absent: the account's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
    /// Zones by the beginning of numbers, before those that we know.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zones: Option<Vec<ZoneOfPrefix>>,
}

/// What may be asked of an application's conversations.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "action")]
pub enum NewConversation {
    #[serde(rename = "click2call")]
    Click2call(Click2Call),
}

/// A number for the list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewDoNotCall {
    /// Why, for people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// In any spelling.
    pub number: String,
}

/// Whom to invite.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewInvitation {
    pub email: String,
    /// For people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// What they will be able to do; nothing that you are not.
    pub role: Role,
}

/// Another password.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewPassword {
    /// The one that you have.
    pub current: String,
    /// The one that you want, 8 to 256 characters.
    pub new: String,
}

/// A customer to dial when an agent is free.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewQueueCall {
    /// The application.
    #[serde(rename = "appSid")]
    pub app_sid: String,
    /// The caller ID. Default: the application's first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// A pool to choose the caller ID from.
    #[serde(rename = "fromPool", skip_serializing_if = "Option::is_none")]
    pub from_pool: Option<String>,
    /// The queue.
    pub queue: String,
    /// The customer's number.
    pub to: String,
    /// Returned in events and the CDR. At most 256 bytes.
    #[serde(rename = "userData", skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
}

/// A node.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NodeStatus {
    #[serde(rename = "isAlive")]
    pub is_alive: bool,
    /// Whether it is the one that answers.
    #[serde(rename = "isThis")]
    pub is_this: bool,
    /// Until when it may be taken for alive; renewed every second.
    #[serde(rename = "leaseUntil")]
    pub lease_until: String,
    /// Its number.
    pub node: String,
    /// What it does: some of `api`, `calls`, `workers`.
    pub roles: Vec<String>,
    #[serde(rename = "startedAt", skip_serializing_if = "Option::is_none")]
    pub started_at: Option<String>,
    /// Of its program.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
}

/// A request with its calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NoticeAnswer {
    /// The call's identifier; present when a call was accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callid: Option<String>,
    /// Its calls, newest first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls: Option<Vec<CallRecord>>,
    /// Addition: the five-digit code that tells failures with the same `statusCode` apart. The
    /// catalogue is at /docs/errors.
    #[serde(rename = "errorCode", skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// Addition: what exactly is wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// The request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request: Option<NoticeRecord>,
    /// The request's identifier.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requestid: Option<String>,
    /// `0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
    /// refused inside the platform; `-6` every line that may be used is down.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `succ`, or what is wrong in a few words.
    pub statusmsg: String,
}

/// One thing that is said.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NoticeContent {
    /// `voice`: a file of the application's media library. `time`: `YYYY-MM-DD`, `YYYY-MM-DD HH:mm:ss`
    /// or `HH:mm`. `money`: an amount in yuan with at most 2 decimals. `number`: a cardinal. `digits`:
    /// digits and letters, one by one.
    pub content: String,
    /// Addition: the language that it is spoken in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<Lang>,
    /// What `content` is.
    pub r#type: ContentType,
}

/// A request that was accepted.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NoticeRecord {
    /// The SoftVersion of the path that it came on.
    #[serde(rename = "apiVersion")]
    pub api_version: String,
    pub appid: String,
    /// When it was accepted.
    pub createtime: String,
    /// The line number that the request asked for.
    pub from: String,
    pub requestid: String,
    /// `accepted`, `expanding`, `cancelled` or `finished`.
    pub state: String,
    /// As the request gave it.
    pub to: String,
    pub userdata: String,
}

/// A voice notice to one number. Every scalar may be written as a string or a number; unknown fields
/// are passed over.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NoticeRequest {
    /// The application's number.
    pub appid: String,
    /// Addition: where the result callback goes, instead of the application's address.
    #[serde(rename = "cdrUrl", skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// What is said, in order.
    pub contents: Vec<NoticeContent>,
    /// Addition: an extension, sent as DTMF one second after the answer and before the contents. 1 to 32
    /// of `0`-`9`, `*` and `#`; each comma adds a pause of one second.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub extension: Option<String>,
    /// The key by which the listener confirms. Wins over `repeatkey`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishkey: Option<String>,
    /// A file of the application's media library that is played after `finishkey`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishvoice: Option<String>,
    /// The line number that the callee sees. Absent: the account's first one that the application
    /// may show.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
    #[serde(rename = "fromPool", skip_serializing_if = "Option::is_none")]
    pub from_pool: Option<String>,
    /// Addition: the language of contents that name none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<Lang>,
    /// The key by which the listener hears it again; 10 plays in all at most.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repeatkey: Option<String>,
    /// Addition: as `cdrUrl`, for status callbacks.
    #[serde(rename = "statusUrl", skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// How often the contents are played unasked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<String>,
    /// The number to call: a mobile number, or a landline with its area code. Also taken: +86, 0086
    /// or 86 in front, spaces, hyphens, parentheses.
    pub to: String,
    /// Your own text, at most 4 KiB of UTF-8; comes back in the result callback.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userdata: Option<String>,
}

/// Hours of some days of the week.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct OpenHoursDocument {
    /// The days; absent: every day.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub days: Option<Vec<String>>,
    /// `HH:MM`
    pub from: String,
    /// `HH:MM`, later than `from`, up to `24:00`: a night shift is two rows.
    pub to: String,
}

/// How the account's calls go.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Overview {
    pub callbacks: CallbackHealth,
    /// The hours that were asked for, oldest first, the present one last. They are those of the account's
    /// zone.
    pub hours: Vec<CallHour>,
    /// The conversations that failed last, the latest first.
    pub lately: Vec<FailedConversation>,
    pub live: LiveLoad,
    pub today: CallDay,
}

/// Your password once more.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct OwnPassword {
    pub password: String,
}

/// A link to set another password.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PasswordReset {
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    /// For this user only. It is shown this once.
    pub url: String,
}

/// Numbers whose time begins within one hour.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlannedHour {
    /// The hour's beginning.
    pub at: String,
    pub numbers: u32,
}

/// What would become of one number.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlannedNumber {
    /// Not before.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<String>,
    /// The same in words.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub because: Option<String>,
    /// What it would see.
    #[serde(rename = "callerId", skip_serializing_if = "Option::is_none")]
    pub caller_id: Option<String>,
    /// `called`, `later`, `never` or `refused`.
    pub fate: String,
    /// National form.
    pub number: String,
    /// The rule that decides.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
}

/// Says something.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlayStepDocument {
    /// The step after it.
    pub next: String,
    /// What is said.
    pub say: Vec<SayDocument>,
}

/// The limits and usual values in force.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Policy {
    pub rules: Vec<PolicyRule>,
}

/// One of them.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PolicyRule {
    /// As documents and settings call it, with its unit: `max_calls`, `ring_ms`.
    pub name: String,
    #[serde(rename = "setBy")]
    pub set_by: PolicySource,
    /// A number or a text; absent: there is no such limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<serde_json::Value>,
}

/// Who set a rule.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum PolicySource {
    #[default]
    #[serde(rename = "account")]
    Account,
    #[serde(rename = "node")]
    Node,
    #[serde(rename = "nobody")]
    Nobody,
}

impl PolicySource {
    pub const ALL: &[Self] = &[Self::Account, Self::Node, Self::Nobody];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Account => "account",
            Self::Node => "node",
            Self::Nobody => "nobody",
        }
    }
}

/// A column of a file.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PreviewColumn {
    /// Its header.
    pub name: String,
    /// `number`, `content`, `userdata`, `area`, `note` or `ignored`.
    pub role: String,
}

/// A number of a file.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PreviewRow {
    /// National form.
    pub number: String,
    /// For a campaign, each content as it is spoken, or its voice file's name. For the do-not-call list,
    /// the note.
    pub texts: Vec<String>,
}

/// RFC 9457.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Problem {
    /// The code's stable name.
    pub code: String,
    /// What exactly is wrong and what was expected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// The page that says what to do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub docs: Option<String>,
    /// The code's five digits.
    #[serde(rename = "errorCode")]
    pub error_code: String,
    /// The parameter or field that is wrong.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field: Option<String>,
    /// Names this exchange in the operator's log.
    #[serde(rename = "requestId")]
    pub request_id: String,
    /// The HTTP status.
    pub status: u32,
    /// What is wrong, as the catalogue says it.
    pub title: String,
    /// Where the catalogue explains it.
    pub r#type: String,
}

/// The recordings of one language, of which numbers, money, dates and times are put together.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PromptPack {
    /// `zh` or `en`.
    pub lang: String,
    /// Under what licence; may be empty.
    pub licence: String,
    /// Its whole sentences.
    pub phrases: Vec<String>,
    /// Its name and version.
    pub source: String,
    /// Who speaks; may be empty.
    pub voice: String,
    /// What its maker should know.
    pub warnings: Vec<String>,
}

/// The voices in force.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PromptPacks {
    #[serde(rename = "promptPacks")]
    pub prompt_packs: Vec<PromptPack>,
}

/// A way to sign in besides a password.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Provider {
    /// For `/api/v1/oidc/{name}/start`.
    pub name: String,
    /// For the button.
    pub title: String,
}

/// A customer who has not been reached yet.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueCall {
    /// The queue call's ID.
    pub id: String,
    /// Whether the customer asked for the call.
    #[serde(rename = "isCallBack")]
    pub is_call_back: bool,
    /// The queue.
    pub queue: String,
    /// Its place in the queue, RFC 3339.
    #[serde(rename = "queuedAt")]
    pub queued_at: String,
    /// The customer's number.
    pub to: String,
    /// How often it was dialled.
    pub tries: i64,
}

/// The pending queue calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueCalls {
    /// Oldest first.
    pub calls: Vec<QueueCall>,
}

/// Where callers wait for an agent. Who takes its calls stands with the agents.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueDocument {
    /// What the agent hears before he is connected, so that he knows what for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent_hears: Option<Vec<SayDocument>>,
    /// What is said in between.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub announcements: Option<Vec<AnnouncementDocument>>,
    /// After how long any agent of the queue will do, whatever he knows, seconds; absent: never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub any_skill_after_s: Option<i64>,
    /// In whose media library its recordings lie; needed where it names one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<String>,
    /// Offers to call back instead of waiting on; absent: no offer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub call_back: Option<CallBackDocument>,
    /// What an agent can say of how a call went; absent: he is not asked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dispositions: Option<Vec<String>>,
    /// How long somebody waits at most, seconds; then he goes to `when_late`. Absent: no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_wait_s: Option<i64>,
    /// Callers who wait at once; one more goes to `when_full`. Absent: no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_waiting: Option<i64>,
    /// What they hear while they wait: a recording, over and over; absent: a ringing tone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub music: Option<String>,
    /// Its name.
    pub name: String,
    /// After so many calls that an agent did not answer he is paused; absent: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pause_after_missed: Option<i64>,
    /// Where an agent takes calls of several queues: those of the higher number first; absent: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub priority: Option<i64>,
    /// Whether calls are recorded; absent: yes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<bool>,
    /// How long an agent's telephone rings before the next one is asked, seconds; absent: 20.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ring_s: Option<i64>,
    /// Whoever talked to an agent so many days ago or less gets the same one, if he is free; absent: whoever is free.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub same_agent_days: Option<i64>,
    /// When it takes calls; absent: always.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schedule: Option<String>,
    /// What it is measured by; absent: 80 % within 20 s.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_level: Option<ServiceLevelDocument>,
    /// What an agent has to know, each with how well at least.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skills: Option<std::collections::BTreeMap<String, i64>>,
    /// Whom it asks first among those who are free; absent: who has been idle for longest.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub strategy: Option<String>,
    /// For people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// What callers hear first, before they wait.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub welcome: Option<Vec<SayDocument>>,
    /// Where callers go outside of the schedule; absent: they are told and hung up on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when_closed: Option<DestinationDocument>,
    /// Where callers go whom it cannot take; absent: they are told and hung up on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when_full: Option<DestinationDocument>,
    /// Where callers go who have waited too long; absent: they are told and hung up on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when_late: Option<DestinationDocument>,
    /// Where callers go while no agent of the queue is on duty; absent: they wait.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when_nobody: Option<DestinationDocument>,
    /// How long an agent has for the rest of the work after a call before the next one comes, seconds; absent: 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wrap_up_s: Option<i64>,
}

/// The visits that began in one interval.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueInterval {
    pub metrics: QueueMetrics,
    /// With the offset of the account's zone.
    pub start: String,
}

/// Figures for queue visits. The base of both ratios is `offered` minus `shortAbandoned`,
/// `callBacks` and `closed`. A ratio or average of no visits is null.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueMetrics {
    /// From 0 to 1, without short abandons.
    #[serde(rename = "abandonRate", skip_serializing_if = "Option::is_none")]
    pub abandon_rate: Option<f64>,
    pub abandoned: i64,
    pub answered: i64,
    /// Answered within the queue's `service_level.within_s`.
    #[serde(rename = "answeredInTarget")]
    pub answered_in_target: i64,
    /// Talk, hold and wrap-up time per answered visit.
    #[serde(rename = "averageHandleMs", skip_serializing_if = "Option::is_none")]
    pub average_handle_ms: Option<i64>,
    #[serde(rename = "averageSpeedOfAnswerMs", skip_serializing_if = "Option::is_none")]
    pub average_speed_of_answer_ms: Option<i64>,
    #[serde(rename = "callBacks")]
    pub call_backs: i64,
    /// The part of `diverted` that found the queue closed.
    pub closed: i64,
    pub diverted: i64,
    #[serde(rename = "holdMs")]
    pub hold_ms: i64,
    #[serde(rename = "maxWaitMs")]
    pub max_wait_ms: i64,
    /// The sum of `answered`, `abandoned`, `diverted` and `callBacks`.
    pub offered: i64,
    /// From 0 to 1.
    #[serde(rename = "serviceLevel", skip_serializing_if = "Option::is_none")]
    pub service_level: Option<f64>,
    /// The part of `abandoned` that waited under 5 seconds.
    #[serde(rename = "shortAbandoned")]
    pub short_abandoned: i64,
    #[serde(rename = "talkMs")]
    pub talk_ms: i64,
    #[serde(rename = "wrapUpMs")]
    pub wrap_up_ms: i64,
}

/// The queues that had calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueReport {
    pub queues: Vec<QueueSummary>,
    pub since: String,
    pub total: QueueMetrics,
    pub until: String,
    pub zone: String,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueResource {
    pub document: QueueDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<QueueResource>,
}

/// A queue's live state.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueState {
    /// Agents who can take a call now.
    pub free: u64,
    /// Whether its schedule is open.
    #[serde(rename = "isOpen")]
    pub is_open: bool,
    /// The longest current wait, in seconds.
    #[serde(rename = "longestWaitS")]
    pub longest_wait_s: i64,
    /// The queue's name.
    pub name: String,
    /// Agents who are signed in or reached off duty.
    #[serde(rename = "onDuty")]
    pub on_duty: u64,
    /// The queue's title.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// Call-backs and queue calls that are not connected yet.
    #[serde(rename = "toDial")]
    pub to_dial: u64,
    /// Callers on the line, including those for whom a phone rings.
    pub waiting: u64,
}

/// Lets the caller wait for an agent.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueStepDocument {
    /// The step where the queue gives the caller up, instead of where the queue would send him.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub otherwise: Option<String>,
    /// Before others in the queue: the higher number first; absent: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub priority: Option<i64>,
    /// The queue.
    pub queue: String,
    /// What the agent has to know besides what the queue asks for, each with how well at least.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skills: Option<std::collections::BTreeMap<String, i64>>,
}

/// One queue's figures.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueSummary {
    /// The number of visits with each disposition.
    pub dispositions: std::collections::BTreeMap<String, i64>,
    /// The intervals that had calls, oldest first.
    pub intervals: Vec<QueueInterval>,
    pub queue: String,
    /// The current service-level target; absent for a deleted queue.
    #[serde(rename = "targetPercent", skip_serializing_if = "Option::is_none")]
    pub target_percent: Option<u32>,
    #[serde(rename = "targetWithinS", skip_serializing_if = "Option::is_none")]
    pub target_within_s: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    pub total: QueueMetrics,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: QueueResource,
}

/// A recording.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Recording {
    /// The appid.
    pub application: String,
    #[serde(rename = "conversationId")]
    pub conversation_id: String,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    #[serde(rename = "deletedAt", skip_serializing_if = "Option::is_none")]
    pub deleted_at: Option<String>,
    #[serde(rename = "durationMs")]
    pub duration_ms: u64,
    /// What went wrong.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    /// What could not be written in time, and is silent in it.
    #[serde(rename = "lostMs")]
    pub lost_ms: u64,
    /// The file's length.
    pub octets: u64,
    #[serde(rename = "readyAt", skip_serializing_if = "Option::is_none")]
    pub ready_at: Option<String>,
    #[serde(rename = "recordingId")]
    pub recording_id: String,
    /// `writing`, `ready`, `failed` (there is no file of it) or `deleted`.
    pub state: String,
    /// A fresh link for whoever has no credentials; it expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
}

/// A page of recordings.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RecordingPage {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// Newest first.
    pub recordings: Vec<Recording>,
}

/// For the day when the app is lost.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RecoveryCodes {
    /// Each is good once in the place of a code. They are shown this once.
    #[serde(rename = "recoveryCodes")]
    pub recovery_codes: Vec<String>,
}

/// A line that was passed over.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RejectedLine {
    /// From 1.
    pub line: u32,
    pub reason: String,
}

/// The calls of one hour.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ReportHour {
    /// Confirmed ones too.
    pub answered: u32,
    /// The hour's beginning.
    pub at: String,
    pub calls: u32,
    pub confirmed: u32,
    #[serde(rename = "talkS")]
    pub talk_s: u64,
}

/// The length of a report's intervals, in the account's zone.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReportInterval {
    #[default]
    #[serde(rename = "half_hour")]
    HalfHour,
    #[serde(rename = "hour")]
    Hour,
    #[serde(rename = "day")]
    Day,
}

impl ReportInterval {
    pub const ALL: &[Self] = &[Self::HalfHour, Self::Hour, Self::Day];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::HalfHour => "half_hour",
            Self::Hour => "hour",
            Self::Day => "day",
        }
    }
}

/// Which deliveries are to be sent again. Conditions are joined by "and"; `since` or `conversationId`
/// must be given.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ResendRequest {
    /// Only those of this conversation.
    #[serde(rename = "conversationId", skip_serializing_if = "Option::is_none")]
    pub conversation_id: Option<String>,
    /// If true, only failing callbacks. With the state `pending`, those that are being retried.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failing: Option<bool>,
    /// Caused at this time or later (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    /// Only those in this state. By default, all failing callbacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<DeliveryState>,
    /// Caused before this time (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
}

/// What was done.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Resent {
    /// How many deliveries are due now.
    pub resent: u64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ResourceChanges {
    pub changes: Vec<serde_json::Value>,
    /// What stands in the way: as long as there is one, nothing can be changed.
    pub problems: Vec<String>,
}

/// A caller ID rests when fewer than `below_percent` of its last `over_calls` calls were answered.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RestDocument {
    /// Percent.
    pub below_percent: i64,
    /// With fewer calls it is not judged.
    pub over_calls: i64,
    /// So long, minutes; then it is judged anew.
    pub rest_min: i64,
}

/// What a call came to that is tried again.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum RetryAfter {
    #[default]
    #[serde(rename = "busy")]
    Busy,
    #[serde(rename = "no_answer")]
    NoAnswer,
    #[serde(rename = "failed")]
    Failed,
    #[serde(rename = "unconfirmed")]
    Unconfirmed,
}

impl RetryAfter {
    pub const ALL: &[Self] = &[Self::Busy, Self::NoAnswer, Self::Failed, Self::Unconfirmed];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Busy => "busy",
            Self::NoAnswer => "no_answer",
            Self::Failed => "failed",
            Self::Unconfirmed => "unconfirmed",
        }
    }
}

/// What a user may do.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    #[default]
    #[serde(rename = "operator")]
    Operator,
    #[serde(rename = "owner")]
    Owner,
    #[serde(rename = "admin")]
    Admin,
    #[serde(rename = "analyst")]
    Analyst,
    #[serde(rename = "supervisor")]
    Supervisor,
    #[serde(rename = "agent")]
    Agent,
}

impl Role {
    pub const ALL: &[Self] = &[Self::Operator, Self::Owner, Self::Admin, Self::Analyst, Self::Supervisor, Self::Agent];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Operator => "operator",
            Self::Owner => "owner",
            Self::Admin => "admin",
            Self::Analyst => "analyst",
            Self::Supervisor => "supervisor",
            Self::Agent => "agent",
        }
    }
}

/// A fresh signing secret.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RotatedSecret {
    /// `whsec_` and base64 (Standard Webhooks). It is shown this once and can never be read again.
    pub secret: String,
}

/// A fresh token.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RotatedToken {
    /// The AccountToken. It is shown this once and can never be read again.
    pub token: String,
}

/// Which trunks carry calls to the numbers that begin with a prefix; the platform's own.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RouteDocument {
    /// The beginning of the numbers: `+86139`, `0086139` and `139` are the same; its name among the routes.
    pub prefix: String,
    /// The trunks, in the order in which they are tried; of them a call takes those that carry its caller ID.
    pub trunks: Vec<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RouteResource {
    pub document: RouteDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RouteResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<RouteResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RouteWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: RouteResource,
}

/// One item of what a caller hears, as in the `contents` of a notice.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SayDocument {
    /// What is said; of a `voice` the file in the application's media library. `{name}` stands for what is known of the call under that name.
    pub content: String,
    /// `zh` or `en`; absent: `zh`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<String>,
    /// `voice`, `time`, `money`, `number` or `digits`.
    pub r#type: String,
}

/// When somebody is there: business hours, holidays, and working days that make up for them.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScheduleDocument {
    /// The usual week. A day without hours is closed.
    pub hours: Vec<OpenHoursDocument>,
    /// Its name.
    pub name: String,
    /// Follows the operator's national calendar: closed on its holidays, and open with Monday's hours on its make-up workdays. `special_days` take precedence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub national_calendar: Option<bool>,
    /// Dates on which the usual week does not hold. Of two that hold a date the first one counts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub special_days: Option<Vec<SpecialDaysDocument>>,
    /// For people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// The zone of its hours and dates; absent: the account's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScheduleResource {
    pub document: ScheduleDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScheduleResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<ScheduleResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScheduleWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: ScheduleResource,
}

/// What comes again by a cron schedule.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ScheduledKind {
    #[default]
    #[serde(rename = "campaign")]
    Campaign,
    #[serde(rename = "cdr_export")]
    CdrExport,
}

impl ScheduledKind {
    pub const ALL: &[Self] = &[Self::Campaign, Self::CdrExport];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Campaign => "campaign",
            Self::CdrExport => "cdr_export",
        }
    }
}

/// What a key may do.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Scope {
    #[default]
    #[serde(rename = "notices:send")]
    NoticesSend,
    #[serde(rename = "calls:dial")]
    CallsDial,
    #[serde(rename = "calls:read")]
    CallsRead,
    #[serde(rename = "numbers:read")]
    NumbersRead,
    #[serde(rename = "recordings:read")]
    RecordingsRead,
    #[serde(rename = "deliveries:read")]
    DeliveriesRead,
    #[serde(rename = "deliveries:resend")]
    DeliveriesResend,
    #[serde(rename = "media:read")]
    MediaRead,
    #[serde(rename = "media:write")]
    MediaWrite,
    #[serde(rename = "keys:manage")]
    KeysManage,
    #[serde(rename = "settings:read")]
    SettingsRead,
    #[serde(rename = "settings:write")]
    SettingsWrite,
    #[serde(rename = "users:manage")]
    UsersManage,
    #[serde(rename = "audit:read")]
    AuditRead,
    #[serde(rename = "accounts:manage")]
    AccountsManage,
}

impl Scope {
    pub const ALL: &[Self] = &[Self::NoticesSend, Self::CallsDial, Self::CallsRead, Self::NumbersRead, Self::RecordingsRead, Self::DeliveriesRead, Self::DeliveriesResend, Self::MediaRead, Self::MediaWrite, Self::KeysManage, Self::SettingsRead, Self::SettingsWrite, Self::UsersManage, Self::AuditRead, Self::AccountsManage];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::NoticesSend => "notices:send",
            Self::CallsDial => "calls:dial",
            Self::CallsRead => "calls:read",
            Self::NumbersRead => "numbers:read",
            Self::RecordingsRead => "recordings:read",
            Self::DeliveriesRead => "deliveries:read",
            Self::DeliveriesResend => "deliveries:resend",
            Self::MediaRead => "media:read",
            Self::MediaWrite => "media:write",
            Self::KeysManage => "keys:manage",
            Self::SettingsRead => "settings:read",
            Self::SettingsWrite => "settings:write",
            Self::UsersManage => "users:manage",
            Self::AuditRead => "audit:read",
            Self::AccountsManage => "accounts:manage",
        }
    }
}

/// A second factor that waits for its first code.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SecondFactor {
    /// For an authenticator app that takes it by hand.
    pub secret: String,
    /// For a QR code.
    pub uri: String,
}

/// So many percent of the callers are to be answered within so many seconds.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ServiceLevelDocument {
    /// Percent.
    pub percent: i64,
    /// Seconds.
    pub within_s: i64,
}

/// A session.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Session {
    /// From where the user signed in.
    pub address: String,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// Whether it is the one that asks.
    pub current: bool,
    /// When it ends if nobody goes on with it.
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    pub id: String,
    /// When it was refreshed the last time.
    #[serde(rename = "lastUsedAt")]
    pub last_used_at: String,
    /// With which program.
    #[serde(rename = "userAgent")]
    pub user_agent: String,
}

/// What is offered.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SessionIntervalsDocument {
    /// How long a call may go without a refresh, seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub interval_s: Option<i64>,
    /// The shortest interval that the peer may ask of us, seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_s: Option<i64>,
    /// Who refreshes; absent: as the peer likes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refresher: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SessionList {
    /// Those that are not over, the newest first.
    pub sessions: Vec<Session>,
}

/// How one can sign in here.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SignInOptions {
    /// Whether invitations and links to set another password are sent by mail, and who forgot theirs can
    /// ask for one. Where they are not, whoever makes a link hands it over.
    pub mail: bool,
    pub oidc: Vec<Provider>,
}

/// A signed-in user.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SignedIn {
    /// For `Authorization: Bearer`, ten minutes long.
    #[serde(rename = "accessToken")]
    pub access_token: String,
    /// Until when it holds; refresh the session before.
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    pub me: Me,
}

/// How the messages are given.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SipFormat {
    #[default]
    #[serde(rename = "json")]
    Json,
    #[serde(rename = "ladder")]
    Ladder,
    #[serde(rename = "text")]
    Text,
    #[serde(rename = "pcap")]
    Pcap,
}

impl SipFormat {
    pub const ALL: &[Self] = &[Self::Json, Self::Ladder, Self::Text, Self::Pcap];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Json => "json",
            Self::Ladder => "ladder",
            Self::Text => "text",
            Self::Pcap => "pcap",
        }
    }
}

/// One call, as far as there are messages of it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SipLeg {
    /// Counted from 0: one for each trunk tried.
    pub attempts: Vec<u32>,
    #[serde(rename = "callId")]
    pub call_id: String,
}

/// One SIP message. Its credentials are removed.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SipMessage {
    pub at: String,
    /// Which try of it, from 0.
    pub attempt: u32,
    pub cseq: String,
    pub direction: MessageDirection,
    /// The call.
    pub leg: String,
    /// Our address.
    pub local: String,
    /// Of a request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub method: Option<String>,
    /// The carrier's.
    pub remote: String,
    /// The same bytes went the same way before.
    pub repeated: bool,
    #[serde(rename = "startLine")]
    pub start_line: String,
    /// Of a response.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<u32>,
    /// The whole message.
    pub text: String,
    /// `udp`, `tcp` or `tls`.
    pub transport: String,
}

/// One date or several in a row.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SpecialDaysDocument {
    /// The first date, `YYYY-MM-DD`.
    pub from: String,
    /// The hours on these dates; absent: closed, a holiday.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hours: Option<Vec<HoursDocument>>,
    /// For people: `Spring Festival`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// The last date; absent: the same.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// A step: exactly one of these.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct StepDocument {
    /// Asks the customer's own program.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ask: Option<AskStepDocument>,
    /// Parts calls by what is known of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub choose: Option<ChooseStepDocument>,
    /// Takes digits of the caller: a customer's number, a postal code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub collect: Option<CollectStepDocument>,
    /// Ends the call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hang_up: Option<HangUpStepDocument>,
    /// Parts business hours from the rest.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hours: Option<HoursStepDocument>,
    /// Lets the caller choose by a key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub menu: Option<MenuStepDocument>,
    /// Says something.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub play: Option<PlayStepDocument>,
    /// Lets the caller wait for an agent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<QueueStepDocument>,
    /// Passes the call on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transfer: Option<TransferStepDocument>,
    /// Takes a message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub voicemail: Option<VoicemailStepDocument>,
}

/// How the platform stands.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SystemStatus {
    /// Calls that were dialled and are not over, on all nodes.
    #[serde(rename = "callsNow")]
    pub calls_now: u64,
    pub config: ConfigStatus,
    pub database: DatabaseStatus,
    /// Of this node's data folder.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disk: Option<DiskStatus>,
    pub nodes: Vec<NodeStatus>,
    /// Of this node's program.
    pub version: String,
}

/// One thing that happened.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TimelineEvent {
    pub at: String,
    /// What else is known of it; depends on `kind`.
    pub detail: serde_json::Value,
    /// What happened: `accepted`, `dialling`, `ringing`, `answered`, `key_pressed`, …
    pub kind: String,
    /// Its place in the conversation, from 0.
    pub seq: u32,
}

/// What a timeline is of.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TimelineHead {
    #[serde(rename = "applicationSid")]
    pub application_sid: String,
    #[serde(rename = "endedAt", skip_serializing_if = "Option::is_none")]
    pub ended_at: Option<String>,
    /// The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    pub id: String,
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`.
    pub kind: String,
    /// Why it failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<Bilingual>,
    #[serde(rename = "requestId")]
    pub request_id: String,
    /// Once it is over: `answered` or `failed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<String>,
    /// When its request was accepted.
    #[serde(rename = "startedAt")]
    pub started_at: String,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    pub state: String,
    /// Of a click the callee, else whoever is called.
    pub to: String,
    /// The request's own text.
    #[serde(rename = "userData", skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
}

/// One party's leg.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TimelineLeg {
    /// The agent on this leg.
    #[serde(rename = "agentNo", skip_serializing_if = "Option::is_none")]
    pub agent_no: Option<String>,
    #[serde(rename = "answeredAt", skip_serializing_if = "Option::is_none")]
    pub answered_at: Option<String>,
    #[serde(rename = "callId")]
    pub call_id: String,
    #[serde(rename = "endedAt", skip_serializing_if = "Option::is_none")]
    pub ended_at: Option<String>,
    /// Its place in the conversation, from 0.
    pub leg: u32,
    /// The caller ID shown; on an incoming leg, the caller's number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<String>,
    pub number: String,
    /// Once it is over: `completed`, `no-answer`, `time-out` or `failed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<String>,
    /// `caller`, `callee` or `third_party`.
    pub party: String,
    /// What its media were like, once it is over and where any flowed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quality: Option<MediaQuality>,
    /// The queue that the call came through.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// Why it was not answered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<Bilingual>,
    #[serde(rename = "ringAt", skip_serializing_if = "Option::is_none")]
    pub ring_at: Option<String>,
    /// In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
    /// (only rung or consulted) or `supervisor`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<String>,
    /// The final SIP status.
    #[serde(rename = "sipCode", skip_serializing_if = "Option::is_none")]
    pub sip_code: Option<u32>,
    #[serde(rename = "startedAt", skip_serializing_if = "Option::is_none")]
    pub started_at: Option<String>,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    pub state: String,
    /// The one that it was last dialled on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunk: Option<String>,
}

/// What is believed instead of the system's authorities: `ca…` or `fingerprint`, not both.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TlsDocument {
    /// Certificates of authorities, PEM.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
    /// The SHA-256 fingerprint of the one certificate that is believed, whatever it says.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fingerprint: Option<String>,
}

/// Passes the call on.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TransferStepDocument {
    /// The step where nobody answers; absent: the call ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub otherwise: Option<String>,
    /// How long it rings there, seconds; absent: 30.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ring_s: Option<i64>,
    /// Where it goes.
    pub to: DestinationDocument,
}

/// A carrier peer, as this node sees it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Trunk {
    /// Host and port, `host` alone where the port comes from SRV records.
    pub address: String,
    pub counts: TrunkCounts,
    /// What the trunk said, or what stood in the way.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// Who began to drain it.
    #[serde(rename = "drainedBy", skip_serializing_if = "Option::is_none")]
    pub drained_by: Option<String>,
    /// Whether it gets no new calls until it is resumed.
    pub draining: bool,
    #[serde(rename = "drainingSince", skip_serializing_if = "Option::is_none")]
    pub draining_since: Option<String>,
    pub enabled: bool,
    /// What was last said outside of calls (REGISTER, OPTIONS), oldest first; not in lists.
    #[serde(rename = "lastMessages", skip_serializing_if = "Option::is_none")]
    pub last_messages: Option<Vec<TrunkMessage>>,
    pub load: TrunkLoad,
    pub name: String,
    /// The node that sees it so.
    pub node: String,
    /// Where it is asked for signs of life.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub probe: Option<TrunkProbe>,
    /// Where it registers us.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub registration: Option<TrunkRegistration>,
    /// Since when; absent where it is disabled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    pub state: TrunkState,
    /// `udp`, `tcp` or `tls`.
    pub transport: String,
    /// When a call is risked again at the latest, where it is down and that is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
    /// `not_registered`, `options_silent`, `calls_refused` or `calls_silent`, where it is down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
}

/// What became of a trunk's calls since this node was started.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkCounts {
    pub answered: u64,
    /// Answer-seizure ratio: answered calls among those answered or failed, 0 to 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub asr: Option<f64>,
    pub dialled: u64,
    /// Calls that ended without an answer, by SIP status or by the way in which they ended: the ten
    /// most frequent.
    #[serde(rename = "failedByCode")]
    pub failed_by_code: std::collections::BTreeMap<String, u64>,
    /// Calls that were tried again over the next trunk.
    #[serde(rename = "failedOver")]
    pub failed_over: u64,
    /// Calls that went past it while it was down or being drained.
    pub skipped: u64,
}

/// A carrier peer. Only `name` and `uri` must be given.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkDocument {
    /// Further addresses or CIDR ranges that may send inbound calls, besides `uri`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub accept_from: Option<Vec<String>>,
    /// The form of the caller ID, with the values of `number_format`. Default: `e164` if `number_format` is, otherwise `national`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller_format: Option<serde_json::Value>,
    /// Codecs to offer, best first; absent: pcma, pcmu.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub codecs: Option<Vec<String>>,
    /// The SIP domain in the Request-URI, To and the registration, as IMS lines need it. It is never resolved: messages go to `uri`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<String>,
    /// Whether calls may take it; absent: yes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub enabled: Option<bool>,
    /// The domain of From and of the identity header. Default: `domain`, otherwise our address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_domain: Option<String>,
    /// The From user, in place of the caller ID. The identity header keeps the caller ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_user: Option<String>,
    /// The area code (`010`) outside of which mobiles are dialled with a 0 in front.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub home_area: Option<String>,
    /// The header that carries the caller's number besides From; absent: P-Asserted-Identity.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub identity: Option<String>,
    /// Calls at once; absent: no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_calls: Option<i64>,
    /// New calls a second; absent: no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_cps: Option<i64>,
    /// Addresses or CIDR ranges that may send media, besides those of the SDP and the trunk.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub media_from: Option<Vec<String>>,
    /// Its name, by which caller IDs refer to it.
    pub name: String,
    /// How it wants numbers; absent: plain national.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub number_format: Option<serde_json::Value>,
    /// The digest password; stored sealed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password: Option<serde_json::Value>,
    /// How often it is asked for a sign of life by OPTIONS, seconds, 0 for never; absent: 30.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub probe_s: Option<i64>,
    /// Whether we register with it; absent: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub register: Option<bool>,
    /// How long a registration shall hold, seconds; absent: an hour. The registrar may say otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub register_expires_s: Option<i64>,
    /// The user part of the address that is registered; absent: `username`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub register_user: Option<String>,
    /// Follows media whose source changes without a re-INVITE, as behind NAT. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub relatch: Option<bool>,
    /// Whether provisional responses are acknowledged (RFC 3262); absent: where the peer asks for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reliable: Option<String>,
    /// Session timers (RFC 4028); absent: half an hour, refreshed as the peer likes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub session_timer: Option<serde_json::Value>,
    /// SRTP with keys in the SDP (SDES). Use it with TLS, which protects the keys. Default: off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub srtp: Option<String>,
    /// Whose certificates are believed; only for `transport=tls`. Absent: those that the system trusts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls: Option<TlsDocument>,
    /// Where it is.
    pub uri: String,
    /// Adds `;user=phone` to the Request-URI, To, From and the identity header. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user_phone: Option<bool>,
    /// The digest user that answers its challenges.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub username: Option<String>,
}

/// Every trunk.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkList {
    /// By name. There are as many as the operator has configured, so there are no pages.
    pub trunks: Vec<Trunk>,
}

/// What a trunk carries now.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkLoad {
    pub calls: u32,
    /// Calls sent to it within the last second.
    pub cps: u32,
    #[serde(rename = "maxCalls", skip_serializing_if = "Option::is_none")]
    pub max_calls: Option<u32>,
    #[serde(rename = "maxCps", skip_serializing_if = "Option::is_none")]
    pub max_cps: Option<u32>,
}

/// One SIP message that is no call's. Its credentials are removed.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkMessage {
    pub at: String,
    pub direction: MessageDirection,
    /// Our address.
    pub local: String,
    /// The carrier's.
    pub remote: String,
    /// The whole message.
    pub text: String,
}

/// A trunk's answers to OPTIONS.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkProbe {
    /// How often it is asked, seconds.
    #[serde(rename = "everyS")]
    pub every_s: u32,
    /// When the last one was answered or given up.
    #[serde(rename = "lastAt", skip_serializing_if = "Option::is_none")]
    pub last_at: Option<String>,
    /// Of the last one, where it was answered.
    #[serde(rename = "roundTripMs", skip_serializing_if = "Option::is_none")]
    pub round_trip_ms: Option<f64>,
    /// Unanswered ones in a row.
    #[serde(rename = "silentTimes")]
    pub silent_times: u32,
}

/// Our registration with a trunk.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkRegistration {
    /// Until when it holds.
    #[serde(rename = "expiresAt", skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<String>,
    /// The SIP status of the last try.
    #[serde(rename = "lastCode", skip_serializing_if = "Option::is_none")]
    pub last_code: Option<u32>,
    /// `registered`, `not_registered`, or `pending` before the first answer.
    pub state: String,
    /// The registrar's words at the last failure, or what stood in the way.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkResource {
    pub document: TrunkDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<TrunkResource>,
}

/// How a trunk stands.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum TrunkState {
    #[default]
    #[serde(rename = "up")]
    Up,
    #[serde(rename = "down")]
    Down,
    #[serde(rename = "unknown")]
    Unknown,
    #[serde(rename = "disabled")]
    Disabled,
}

impl TrunkState {
    pub const ALL: &[Self] = &[Self::Up, Self::Down, Self::Unknown, Self::Disabled];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Down => "down",
            Self::Unknown => "unknown",
            Self::Disabled => "disabled",
        }
    }
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: TrunkResource,
}

/// What came of a file.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UploadedDoNotCall {
    /// Numbers that are on the list now and were not before.
    pub added: u64,
    /// Numbers that the file repeats.
    pub duplicates: u64,
    /// Numbers that were there.
    pub known: u64,
    /// The first 10,000 of them.
    pub reasons: Vec<RejectedLine>,
    /// Rows that were not listed, or only in part. A header row counts.
    pub rejected: u64,
}

/// What came of a list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UploadedList {
    /// Those of them that are new.
    pub added: u32,
    /// Rows that named a number again; the first one counts.
    pub duplicates: u32,
    /// Rows that were not; `rejected.csv` says why.
    pub rejected: u32,
    /// Numbers that the campaign has now.
    pub total: u32,
}

/// A user.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct User {
    pub email: String,
    #[serde(rename = "lastSignInAt", skip_serializing_if = "Option::is_none")]
    pub last_sign_in_at: Option<String>,
    /// `console`, or `file:NAME` where a resource document names them.
    #[serde(rename = "managedBy")]
    pub managed_by: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub role: Role,
    /// Whether they have a second factor.
    #[serde(rename = "secondFactor")]
    pub second_factor: bool,
    pub state: UserState,
}

/// What shall change; what is absent stays.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserChange {
    /// Whether they may not sign in for now. Their sessions end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disabled: Option<bool>,
    /// For people; empty: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<Role>,
}

/// A person who signs in to the console.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserDocument {
    /// Whether they may not sign in for now; absent: they may.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disabled: Option<bool>,
    /// The name to sign in with.
    pub email: String,
    /// For people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The first password; stored hashed. A later change here does nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password: Option<serde_json::Value>,
    /// What they may do.
    pub role: String,
}

/// The account's users.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserList {
    /// By address, those who were invited too.
    pub users: Vec<User>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserResource {
    pub document: UserDocument,
    /// Its name in the collection.
    pub key: String,
    /// Who manages it: `console`, or `file:` and the set that `yunling apply` keeps.
    pub owner: String,
    /// Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// One more with every change; the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserResources {
    /// Where the next page begins; absent on the last one.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<UserResource>,
}

/// What a user is at the moment.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum UserState {
    #[default]
    #[serde(rename = "active")]
    Active,
    #[serde(rename = "invited")]
    Invited,
    #[serde(rename = "disabled")]
    Disabled,
}

impl UserState {
    pub const ALL: &[Self] = &[Self::Active, Self::Invited, Self::Disabled];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Invited => "invited",
            Self::Disabled => "disabled",
        }
    }
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserWritten {
    /// Secrets that were minted: shown this once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: UserResource,
}

/// A message that a caller left.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Voicemail {
    pub application: String,
    pub called: String,
    /// Empty if withheld. A masked number is shown in full only with the scope `numbers:read`.
    pub caller: String,
    #[serde(rename = "conversationId")]
    pub conversation_id: String,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    #[serde(rename = "durationMs")]
    pub duration_ms: u64,
    pub flow: String,
    /// Absent while it is unheard.
    #[serde(rename = "heardAt", skip_serializing_if = "Option::is_none")]
    pub heard_at: Option<String>,
    #[serde(rename = "recordingId")]
    pub recording_id: String,
    pub step: String,
    /// A signed link to the audio, which expires.
    pub url: String,
}

/// A page of the inbox.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct VoicemailPage {
    /// Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// The number of unheard messages in the whole inbox.
    pub unheard: i64,
    pub voicemails: Vec<Voicemail>,
}

/// Takes a message after a tone. It is kept and told as a recording.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct VoicemailStepDocument {
    /// The longest message, seconds; absent: 120.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_s: Option<i64>,
    /// The step after it; absent: the call ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// What is said before the tone.
    pub say: Vec<SayDocument>,
}

/// A message's new state.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct VoicemailUpdate {
    pub heard: bool,
}

/// The live state of the contact centre.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Wallboard {
    /// By number.
    pub agents: Vec<AgentState>,
    /// By name.
    pub queues: Vec<QueueState>,
}

/// The zone of numbers.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ZoneOfPrefix {
    /// Their beginning, such as `+1212` or `0991`.
    pub prefix: String,
    /// IANA name.
    pub zone: String,
}
