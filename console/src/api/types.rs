//! Long because `cargo xtask openapi` writes it from openapi/openapi.json: change the API, not this file.

use serde::{Deserialize, Serialize};

/// The details submitted by a link's recipient.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Acceptance {
    /// The two-factor code, if the user has two-factor authentication.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// The user's display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The new password, 8 to 256 characters.
    pub password: String,
    /// The value after `#token=` in the link.
    pub token: String,
}

/// A stored flow call.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AcceptedFlowCall {
    /// The conversation ID.
    #[serde(rename = "conversationSid")]
    pub conversation_sid: String,
}

/// A stored queue call.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AcceptedQueueCall {
    /// The ID of the queue call, and of its conversation once it is dialled.
    #[serde(rename = "conversationSid")]
    pub conversation_sid: String,
}

/// A tenant. Only `sid` is required. A token is generated if none is given.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AccountDocument {
    /// Retention of call records and conversation data, in days. Default: unlimited. Recordings have their own retention period.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cdr_keep_days: Option<i64>,
    /// The account's limits. Default: no account-level limits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limits: Option<LimitsDocument>,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The parent account, whose owners can also act in this sub-account.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parent: Option<String>,
    /// The AccountSid.
    pub sid: String,
    /// The account status. Default: active.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<String>,
    /// The initial AccountToken, stored hashed. Later changes to this field are ignored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<serde_json::Value>,
    /// The time zone of the account's timestamps. Default: the node's.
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
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AccountResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<AccountResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AccountWritten {
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: AccountResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// Adds a third party to a two-party conversation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AddCall {
    /// The third party's number.
    pub callee: String,
    /// The caller ID shown to the third party.
    #[serde(rename = "calleeCli", skip_serializing_if = "Option::is_none")]
    pub callee_cli: Option<String>,
    /// Addition: the name of a caller-ID pool, instead of `calleeCli`.
    #[serde(rename = "calleeCliPool", skip_serializing_if = "Option::is_none")]
    pub callee_cli_pool: Option<String>,
    /// The audio played only to the third party after answering.
    #[serde(rename = "calleeVoice", skip_serializing_if = "Option::is_none")]
    pub callee_voice: Option<String>,
    /// The audio played only to the caller during `calleeVoice`.
    #[serde(rename = "callerVoice", skip_serializing_if = "Option::is_none")]
    pub caller_voice: Option<String>,
    /// As in click2call.
    #[serde(rename = "failVoice", skip_serializing_if = "Option::is_none")]
    pub fail_voice: Option<String>,
    /// The audio played to the caller before the third party is dialled.
    #[serde(rename = "greetVoice", skip_serializing_if = "Option::is_none")]
    pub greet_voice: Option<String>,
    /// Whether to start recording, if the call is not already being recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// As in click2call.
    #[serde(rename = "ringbackMode", skip_serializing_if = "Option::is_none")]
    pub ringback_mode: Option<String>,
    /// As in click2call.
    #[serde(rename = "ringbackVoice", skip_serializing_if = "Option::is_none")]
    pub ringback_voice: Option<String>,
    /// The third party's ring timeout in seconds, at most 600. Omit it or send 0 for 120.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeout: Option<String>,
}

/// The result of adding a number.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AddedDoNotCall {
    /// False if the number was already listed.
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
    /// The call that the operation is meant for. It is refused if that is not the agent's current
    /// call or, for supervision, the other agent's. For `disposition`: any call that the agent
    /// answered.
    #[serde(rename = "conversationSid", skip_serializing_if = "Option::is_none")]
    pub conversation_sid: Option<String>,
    /// For `sendDtmf`: 1 to 32 of `0`-`9`, `*` and `#`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub digits: Option<String>,
    /// For `disposition`: one of the `dispositions` of the call's queue or, without one, of the
    /// agent's queues.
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

/// A contact centre agent.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentDocument {
    /// The applications that the agent works for. Default: all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub applications: Option<Vec<String>>,
    /// Whether the phone answers automatically after a tone. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auto_answer: Option<bool>,
    /// The caller ID for the agent's outbound calls. Default: the application's first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller_id: Option<String>,
    /// A pool to choose the caller ID from. Takes precedence over `caller_id`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller_id_pool: Option<String>,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The agent number (`agentNo`), used for sign-in and internal calls.
    pub number: String,
    /// The phone bar password (`pwd`), stored hashed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password: Option<serde_json::Value>,
    /// The phone to use if none is chosen at sign-in. Default: the browser.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// The agent's PSTN phone, mobile or landline. Calls to it are ordinary chargeable calls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pstn_number: Option<String>,
    /// The agent's queues, each with a tier. A higher tier is offered calls only when no agent in a lower tier is free.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queues: Option<std::collections::BTreeMap<String, i64>>,
    /// Whether calls go to the agent's PSTN phone while the agent is signed off. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reached_off_duty: Option<bool>,
    /// The password of the agent's SIP phone, which registers as `number@account`. Stored encrypted. Omit it if the agent has no SIP phone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sip_password: Option<serde_json::Value>,
    /// The agent's skills, each with a level from 1 (lowest) to 10 (highest).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skills: Option<std::collections::BTreeMap<String, i64>>,
    /// The console user linked to this agent. That user needs no agent password.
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
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AgentResources {
    /// The cursor for the next page. Absent on the last page.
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
    /// Queue visits that the agent answered or took over. Talk, hold, wrap-up and handle time cover
    /// the agent's own part of queue visits.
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
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: AgentResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// An announcement for waiting callers. `{position}` is their position, and `{wait_min}` is the wait in minutes, estimated from recent calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AnnouncementDocument {
    /// Seconds before the first announcement. Default: 30.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after_s: Option<i64>,
    /// The repeat interval, in seconds. Default: play once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub every_s: Option<i64>,
    /// The message to play.
    pub say: Vec<SayDocument>,
}

/// An API key, without its secret.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApiKey {
    /// The allowed IP addresses. Absent if any address is allowed.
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
    /// Newest first, including revoked keys.
    #[serde(rename = "apiKeys")]
    pub api_keys: Vec<ApiKey>,
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// An application. Only `sid` is required. A signing secret is generated if none is given.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplicationDocument {
    /// Receives agents' status and call events. Default: none are sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent_url: Option<String>,
    /// Whether result callbacks also include `answerime`, the published sample's misspelling. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answerime: Option<bool>,
    /// The default CDR callback URL for click-to-call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// Allowed destination classes. Default: mobiles and landlines.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub destinations: Option<Vec<String>>,
    /// The URL that routes calls to inbound numbers without a `to`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inbound_url: Option<String>,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The result callback URL for notifications and verification codes. Default: no callbacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub notice_url: Option<String>,
    /// Web origins allowed to dial with browser tokens. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origins: Option<Vec<String>>,
    /// Whether to record forwarded calls and agent calls outside queues. Default: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record_agent_calls: Option<bool>,
    /// Recording retention, in days. Default: the node's setting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording_keep_days: Option<i64>,
    /// The lifetime of a recording link, in seconds. Default: the node's setting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording_link_s: Option<i64>,
    /// The callback URL notified when a recording is ready. Default: no callbacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording_url: Option<String>,
    /// Whether errors use their own HTTP status. Default: false, so the status is always 200, as published.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub semantic_status: Option<bool>,
    /// The appid.
    pub sid: String,
    /// The default status callback URL for click-to-call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// The initial callback signing secret (Standard Webhooks), stored encrypted. Later changes to this field are ignored: rotate the secret instead, which keeps two active.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub webhook_secret: Option<serde_json::Value>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplicationResource {
    pub document: ApplicationDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplicationResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<ApplicationResource>,
}

/// The usage of one application.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplicationUsage {
    /// The appid. Empty if unknown.
    pub application: String,
    /// The application's name. Absent if it was deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub usage: UsageCounts,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplicationWritten {
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: ApplicationResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// The changes made or, with `plan`, the changes that would be made.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplyAnswer {
    /// Whether any field changed on both sides. Such fields keep their stored value.
    pub conflicts: bool,
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<MintedSecret>>,
    /// The plan as data, with one step per resource.
    pub plan: serde_json::Value,
    /// The plan as readable text.
    pub text: String,
}

/// Options for applying documents.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplyOptions {
    /// Resolves conflicts in favour of the file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub force: Option<bool>,
    /// Deletes resources that the file set applied earlier and no longer contains. Rejected unless the
    /// file's `set_given` is true, meaning that its set was chosen explicitly.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prune: Option<bool>,
}

/// The documents to apply.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ApplyRequest {
    /// Documents as packed by `yunling apply`: `{set, set_given, resources: [{kind, account, key, doc,
    /// secrets, blob, origin}]}`. Secrets are in plain text.
    pub files: Vec<serde_json::Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub options: Option<ApplyOptions>,
}

/// Sends the call's variables to your backend in a signed POST. The expected response is `{"next": "step", "keep": {"name": "text"}}`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AskStepDocument {
    /// The steps that the response may choose. The first is the default.
    pub next: Vec<String>,
    /// The next step if there is no response, or it names an unlisted step.
    pub otherwise: String,
    /// The request URL.
    pub url: String,
    /// The response timeout, in seconds. Default: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait_s: Option<i64>,
}

/// An audit log entry.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AuditEntry {
    /// The account that owns the changed object. Absent in an account's own log and for platform
    /// objects.
    #[serde(rename = "accountSid", skip_serializing_if = "Option::is_none")]
    pub account_sid: Option<String>,
    /// The action, such as `api_key.mint` or `resource.update`.
    pub action: String,
    pub at: String,
    /// Details of the change, without secrets.
    pub detail: serde_json::Value,
    pub id: String,
    /// The changed object, such as `application/demo`.
    pub object: String,
    /// The actor: a credential, user or file set.
    pub who: String,
}

/// A page of audit log entries.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AuditPage {
    /// Newest first.
    pub entries: Vec<AuditEntry>,
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// A batch voice notification.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Batch {
    /// The appid.
    pub application: String,
    /// When the batch resumes automatically, if it is waiting for the allowed calling hours.
    #[serde(rename = "closedUntil", skip_serializing_if = "Option::is_none")]
    pub closed_until: Option<String>,
    pub counts: BatchCounts,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// The number of duplicate entries dropped.
    pub duplicates: u32,
    /// The estimated end time at the current rate. Absent if the batch is not progressing.
    #[serde(rename = "estimatedEndAt", skip_serializing_if = "Option::is_none")]
    pub estimated_end_at: Option<String>,
    /// When the last number got its result.
    #[serde(rename = "finishedAt", skip_serializing_if = "Option::is_none")]
    pub finished_at: Option<String>,
    /// Set while the platform has paused the batch: `speech_unavailable` or `speech_not_set_up`.
    /// Resume it once the cause is fixed.
    #[serde(rename = "pauseReason", skip_serializing_if = "Option::is_none")]
    pub pause_reason: Option<String>,
    /// Results per second over the last minute.
    #[serde(rename = "ratePerS")]
    pub rate_per_s: f64,
    /// The `requestid` returned when the request was accepted.
    #[serde(rename = "requestId")]
    pub request_id: String,
    /// `running`, `paused`, `cancelled` or `finished`. A cancelled batch has ended once `finishedAt` is
    /// set.
    pub state: String,
    /// The count of distinct numbers, which is the sum of the counts by outcome.
    pub total: u32,
}

/// A batch's numbers by outcome.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct BatchCounts {
    /// Answered.
    pub answered: u32,
    /// Cancelled before dialling.
    pub cancelled: u32,
    /// Dialled but failed.
    pub failed: u32,
    /// Calls in progress.
    #[serde(rename = "inProgress")]
    pub in_progress: u32,
    /// Invalid numbers.
    pub invalid: u32,
    /// Blocked by a rule or limit.
    pub refused: u32,
    /// Rang without an answer.
    pub unanswered: u32,
    /// Waiting for their turn or for a line.
    pub waiting: u32,
}

/// A voice notification to many numbers. Scalar values can be strings or numbers. Unknown fields are
/// ignored.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct BatchNoticeRequest {
    /// The application ID.
    pub appid: String,
    /// Addition: the result callback URL. Overrides the application's.
    #[serde(rename = "cdrUrl", skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// The items to play, in order.
    pub contents: Vec<NoticeContent>,
    /// The confirmation key. Takes precedence over `repeatkey`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishkey: Option<String>,
    /// An audio file from the application's media library, played after `finishkey`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishvoice: Option<String>,
    /// The caller ID. Default: the application's first allowed caller ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
    #[serde(rename = "fromPool", skip_serializing_if = "Option::is_none")]
    pub from_pool: Option<String>,
    /// Addition: the default language of the contents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<Lang>,
    /// The replay key. The message plays at most 10 times in total.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repeatkey: Option<String>,
    /// Addition: the status callback URL. Overrides the application's.
    #[serde(rename = "statusUrl", skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// The play count, excluding replays that the listener requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<String>,
    /// Up to 100,000 numbers, separated by commas (ASCII or full-width), `、`, semicolons or line
    /// breaks. Each has the format of a single notification's `to`. Surrounding spaces and duplicates
    /// are ignored. An invalid entry gets its own result callback.
    pub to: String,
    /// Your own data, returned in every result callback. At most 4 KiB of UTF-8.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userdata: Option<String>,
    /// Addition: a value for each `{name}` in the contents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub variables: Option<std::collections::BTreeMap<String, String>>,
}

/// A page of batches.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct BatchPage {
    /// Newest first.
    pub batches: Vec<Batch>,
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// A text in Chinese and English.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Bilingual {
    pub en: String,
    pub zh: String,
}

/// A new token.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct BrowserToken {
    /// The expiry time.
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    /// The token's subject.
    pub subject: String,
    /// For `Authorization: Bearer`.
    pub token: String,
}

/// A call: one leg of a conversation.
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
    /// Talk time in seconds, from answer to hang-up.
    #[serde(rename = "durationS", skip_serializing_if = "Option::is_none")]
    pub duration_s: Option<u32>,
    #[serde(rename = "endedAt", skip_serializing_if = "Option::is_none")]
    pub ended_at: Option<String>,
    /// The party responsible for a failure: `nobody`, `callee`, `trunk`, `platform`, …
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fault: Option<String>,
    /// Media statistics.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub figures: Option<serde_json::Value>,
    /// The caller ID, in E.164 if possible.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The confirmation key that was pressed.
    #[serde(rename = "inputKey", skip_serializing_if = "Option::is_none")]
    pub input_key: Option<String>,
    /// The estimated mean opinion score (ITU-T G.107) of an answered call, from 1 to 4.5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mos: Option<f64>,
    /// The Q.850 cause, if the network sent one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub q850: Option<u32>,
    /// The queue that the call came through.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// 1 for a ring timeout, 2 for any other failure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<u32>,
    #[serde(rename = "requestId")]
    pub request_id: String,
    /// 0 if the callee answered, otherwise 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<u32>,
    /// The time of the first 180 or 183 response.
    #[serde(rename = "ringAt", skip_serializing_if = "Option::is_none")]
    pub ring_at: Option<String>,
    /// In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
    /// (only rung or consulted) or `supervisor`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<String>,
    /// The outbound policy rule that decided the call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
    /// The final SIP status.
    #[serde(rename = "sipCode", skip_serializing_if = "Option::is_none")]
    pub sip_code: Option<u32>,
    #[serde(rename = "startedAt", skip_serializing_if = "Option::is_none")]
    pub started_at: Option<String>,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    pub state: String,
    /// The called number, in E.164 if possible.
    pub to: String,
    /// The last trunk used.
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
    /// The call ID. Present if a call was accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callid: Option<String>,
    /// Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
    /// /docs/errors.
    #[serde(rename = "errorCode", skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// Addition: what was wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// The request ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requestid: Option<String>,
    /// `0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
    /// invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `succ`, or a short error message.
    pub statusmsg: String,
}

/// A call-back offer. The caller can hang up and keep their position.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallBackDocument {
    /// Seconds of waiting before the offer.
    pub after_s: i64,
    /// The key that accepts the offer: `0` to `9`, `*` or `#`.
    pub key: String,
    /// The offer message. It should name the key.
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

/// Calls by outcome.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallCounts {
    /// All dialled calls that have ended.
    pub all: u32,
    /// Answered and not confirmed.
    pub answered: u32,
    pub busy: u32,
    /// Answered and confirmed by key.
    pub confirmed: u32,
    pub declined: u32,
    pub failed: u32,
    #[serde(rename = "noAnswer")]
    pub no_answer: u32,
    #[serde(rename = "noSuchNumber")]
    pub no_such_number: u32,
}

/// Today's calls, in the account's time zone.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallDay {
    /// The answer rate, 0 to 1. Absent if there were no calls.
    #[serde(rename = "answerRate", skip_serializing_if = "Option::is_none")]
    pub answer_rate: Option<f64>,
    pub answered: u64,
    pub calls: u64,
    #[serde(rename = "talkS")]
    pub talk_s: u64,
}

/// Where a call goes. Set exactly one field.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallDestination {
    /// An agent's number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// A flow's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flow: Option<String>,
    /// An external number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub number: Option<String>,
    /// A queue's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
}

/// A leg of a call detail record.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallDetailLeg {
    /// The number of the agent whose phone was called.
    #[serde(rename = "agentNo")]
    pub agent_no: String,
    #[serde(rename = "answerTime")]
    pub answer_time: String,
    /// The leg's position, from `0`. In click-to-call, `0` is the caller and `1` the callee.
    #[serde(rename = "callSeq")]
    pub call_seq: String,
    #[serde(rename = "callSid")]
    pub call_sid: String,
    /// `completed`, `no-answer`, `time-out` or `failed`.
    pub cause: String,
    /// The disposition that this leg's agent chose. Left out if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// Talk time in seconds, from answer to hang-up.
    pub duration: String,
    /// The caller ID.
    pub from: String,
    #[serde(rename = "hangupReason")]
    pub hangup_reason: String,
    /// The estimated mean opinion score (ITU-T G.107), from `1.00` to `4.50`. Left out if the leg was
    /// not answered or not measured.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mos: Option<String>,
    /// `1` if the call was answered but no media arrived from this party; otherwise left out.
    #[serde(rename = "noMedia", skip_serializing_if = "Option::is_none")]
    pub no_media: Option<String>,
    /// The queue that the call came through. Notifications, verification codes and click-to-call have
    /// none.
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

/// A call detail record (CDR). All call types use the format of the click-to-call CDR callback. Every
/// value is a string, and a missing value is `""`. Timestamps have 14 digits, in the account's time
/// zone.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallDetailRecord {
    #[serde(rename = "accountSid")]
    pub account_sid: String,
    #[serde(rename = "appSid")]
    pub app_sid: String,
    /// The click-to-call hang-up reason, `0` to `5`.
    #[serde(rename = "byeType")]
    pub bye_type: String,
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`.
    #[serde(rename = "callType")]
    pub call_type: String,
    /// The legs, newest first.
    pub cdrs: Vec<CallDetailLeg>,
    #[serde(rename = "conversationSid")]
    pub conversation_sid: String,
    /// Who or what ended a click-to-call conversation.
    #[serde(rename = "endedBy")]
    pub ended_by: String,
    #[serde(rename = "hangupReason")]
    pub hangup_reason: String,
    /// The confirmation key that was pressed.
    #[serde(rename = "inputKey")]
    pub input_key: String,
    /// Absent from the callback that is sent when a call ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<CdrOutcome>,
    /// For a notification or verification code: `1` for a ring timeout, `2` for any other failure.
    pub reason: String,
    /// The recording's duration, in seconds.
    #[serde(rename = "recordingDuration")]
    pub recording_duration: String,
    /// An expiring link. Requires the `recordings:read` scope.
    #[serde(rename = "recordingUrl")]
    pub recording_url: String,
    #[serde(rename = "requestId")]
    pub request_id: String,
    /// `0` if the callee answered, otherwise `1`.
    pub result: String,
    #[serde(rename = "userData")]
    pub user_data: String,
}

/// The calls that started in one hour.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallHour {
    pub answered: u64,
    /// The start of the hour.
    pub at: String,
    /// The number of call records. Each click-to-call leg counts as one.
    pub calls: u64,
    /// Total talk time, in seconds.
    #[serde(rename = "talkS")]
    pub talk_s: u64,
}

/// A page of calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallPage {
    /// Newest first.
    pub calls: Vec<Call>,
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// A queued, active or ended call.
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
    /// Talk time in seconds, from answer to hang-up. `0` if unanswered.
    pub duration: String,
    pub endtime: String,
    /// The caller ID.
    pub from: String,
    /// The confirmation key that was pressed.
    pub inputkey: String,
    /// `1` for a ring timeout, `2` for any other failure, `""` if answered.
    pub reason: String,
    pub requestid: String,
    /// `0` if the callee answered, otherwise `1`.
    pub result: String,
    pub ringtime: String,
    /// The final SIP status.
    #[serde(rename = "sipCode")]
    pub sip_code: String,
    pub starttime: String,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`. The result fields are set once the call
    /// has ended.
    pub state: String,
    pub to: String,
}

/// The call type.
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
    #[serde(rename = "flow")]
    Flow,
}

impl CallType {
    pub const ALL: &[Self] = &[Self::Notice, Self::Captcha, Self::Batch, Self::Click, Self::Campaign, Self::Inbound, Self::Agent, Self::Queue, Self::Flow];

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
            Self::Flow => "flow",
        }
    }
}

/// The usage of one call type.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallTypeUsage {
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`. Empty if
    /// unknown.
    #[serde(rename = "callType")]
    pub call_type: String,
    pub usage: UsageCounts,
}

/// A delivery attempt.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallbackAttempt {
    /// The first bytes of the response.
    #[serde(rename = "answerHead", skip_serializing_if = "Option::is_none")]
    pub answer_head: Option<String>,
    pub at: String,
    /// The failure reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    #[serde(rename = "latencyMs")]
    pub latency_ms: u32,
    /// The receiver's HTTP status. Absent if there was no response.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<u32>,
}

/// A callback and its delivery status.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallbackDelivery {
    /// The appid.
    pub application: String,
    /// All attempts, oldest first. Omitted in lists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attempts: Option<Vec<CallbackAttempt>>,
    /// The signed request body.
    pub body: String,
    #[serde(rename = "conversationId", skip_serializing_if = "Option::is_none")]
    pub conversation_id: Option<String>,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    #[serde(rename = "deliveredAt", skip_serializing_if = "Option::is_none")]
    pub delivered_at: Option<String>,
    /// The `webhook-id`, which is the same for every attempt.
    pub id: String,
    /// The callback type.
    pub kind: String,
    /// The time of the next attempt. Present only while pending.
    #[serde(rename = "nextAt", skip_serializing_if = "Option::is_none")]
    pub next_at: Option<String>,
    /// The position among the conversation's callbacks.
    pub seq: u32,
    pub state: DeliveryState,
    /// The number of attempts since it was created or last resent.
    pub tries: u32,
    pub url: String,
}

/// Callback delivery health. Empty if the credential cannot read callbacks.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallbackHealth {
    /// Up to 20 URLs, from the newest 10,000 failing callbacks.
    pub failing: Vec<FailingReceiver>,
    /// Pending callbacks, counted up to 100,000.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending: Option<u64>,
}

/// A caller ID that an account can use.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdDocument {
    /// The applications allowed to use it. Default: all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub applications: Option<Vec<String>>,
    /// The phone number (see "Numbers" in docs/spec/RESOLUTIONS.md).
    pub number: String,
    /// Its priority among the account's caller IDs, from 0. An application's first allowed caller ID is its default `from`. Default: last, or its position in the account's own file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub position: Option<i64>,
    /// The trunks that carry this caller ID, in failover order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunks: Option<Vec<String>>,
}

/// A group of caller IDs with a selection rule. Campaigns can use a pool instead of a list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdPoolDocument {
    /// Whether to prefer a caller ID from the callee's area. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub local_presence: Option<bool>,
    /// The name.
    pub name: String,
    /// The account's caller IDs in this pool, in order.
    pub numbers: Vec<String>,
    /// When to suspend a caller ID with a low answer rate. Default: never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rest: Option<RestDocument>,
    /// Whether to use the caller IDs in turn. Default: false, which uses the first eligible one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rotate: Option<bool>,
    /// Whether to reuse the caller ID that last called the callee. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sticky: Option<bool>,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdPoolResource {
    pub document: CallerIdPoolDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdPoolResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<CallerIdPoolResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdPoolWritten {
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: CallerIdPoolResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdResource {
    pub document: CallerIdDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<CallerIdResource>,
}

/// Suspends a caller ID when fewer than `belowPercent` of its last `overCalls` calls were answered.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdRest {
    #[serde(rename = "belowPercent")]
    pub below_percent: u32,
    #[serde(rename = "overCalls")]
    pub over_calls: u32,
    /// The suspension time, in minutes.
    #[serde(rename = "restMin")]
    pub rest_min: u32,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallerIdWritten {
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: CallerIdResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// A time range on given days of the week.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallingWindow {
    /// `mon` to `sun`. Empty means every day.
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
    /// The call ID. Present if a call was accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callid: Option<String>,
    /// Ended calls, newest first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls: Option<Vec<CallRecord>>,
    /// Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
    /// /docs/errors.
    #[serde(rename = "errorCode", skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// Addition: what was wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// The request ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requestid: Option<String>,
    /// `0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
    /// invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `succ`, or a short error message.
    pub statusmsg: String,
}

/// A campaign.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Campaign {
    /// The submitted definition, with defaults filled in.
    pub definition: NewCampaign,
    pub progress: CampaignSummary,
    /// While the state is `loading`: how many numbers of the incoming list are stored so far.
    #[serde(rename = "storedNumbers", skip_serializing_if = "Option::is_none")]
    pub stored_numbers: Option<u32>,
    /// After a create or update: the unknown fields that were ignored, at most 50, and the callback
    /// URLs that this server blocks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// Caller ID selection.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignCallerIds {
    /// Prefers a caller ID from the callee's area.
    #[serde(rename = "localPresence", skip_serializing_if = "Option::is_none")]
    pub local_presence: Option<bool>,
    /// Caller IDs that the application can use, in order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub numbers: Option<Vec<String>>,
    /// A caller ID pool to use instead of the other fields, with its current settings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pool: Option<String>,
    /// When to suspend a caller ID temporarily.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rest: Option<CallerIdRest>,
    /// Uses the caller IDs in turn. Otherwise the first eligible one is used.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rotate: Option<bool>,
    /// Reuses the caller ID that last called the callee.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sticky: Option<bool>,
}

/// Call limits per callee, across all of the account's campaigns. Days and weeks are in the callee's
/// time zone.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignCaps {
    #[serde(rename = "aDay", skip_serializing_if = "Option::is_none")]
    pub a_day: Option<u32>,
    /// The weekly limit. Weeks start on Monday.
    #[serde(rename = "aWeek", skip_serializing_if = "Option::is_none")]
    pub a_week: Option<u32>,
}

/// One item of the message.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignContent {
    pub content: String,
    /// `zh` or `en`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<String>,
    /// `voice`, `text`, `template`, `time`, `money`, `number` or `digits`. A `template` is saved as
    /// the `text` that it has now.
    pub r#type: String,
}

/// A campaign's numbers by outcome.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignCounts {
    /// Answered.
    pub answered: u32,
    /// The last call was busy.
    pub busy: u32,
    /// Cancelled before completion.
    pub cancelled: u32,
    /// Answered and confirmed by key.
    pub confirmed: u32,
    /// The last call was declined.
    pub declined: u32,
    /// The last call could not be connected.
    pub failed: u32,
    /// The last call was not answered.
    #[serde(rename = "noAnswer")]
    pub no_answer: u32,
    /// The number does not exist.
    #[serde(rename = "noSuchNumber")]
    pub no_such_number: u32,
    /// Waiting for a line, or in a call.
    pub out: u32,
    /// Blocked by a rule.
    pub refused: u32,
    /// Waiting for their calling time.
    pub waiting: u32,
}

/// One number of a campaign.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignNumber {
    /// The number of dialled calls that have ended.
    pub calls: u32,
    /// When the number is next evaluated.
    #[serde(rename = "nextAt", skip_serializing_if = "Option::is_none")]
    pub next_at: Option<String>,
    /// The number in national format.
    pub number: String,
    /// The outcome, named as in the counts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<String>,
    /// The rule that delays the number, or that ended it without a call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
    /// `waiting`, `out` or `done`.
    pub state: String,
    /// The row's own user data, returned in its callbacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userdata: Option<String>,
}

/// A page of a campaign's numbers.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignNumberPage {
    /// The `after` value for the next page. Absent on the last page.
    #[serde(rename = "nextAfter", skip_serializing_if = "Option::is_none")]
    pub next_after: Option<u32>,
    /// In list order.
    pub numbers: Vec<CampaignNumber>,
}

/// The state of a number that is not done, or the outcome of one that is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CampaignNumberStatus {
    #[default]
    #[serde(rename = "waiting")]
    Waiting,
    #[serde(rename = "out")]
    Out,
    #[serde(rename = "confirmed")]
    Confirmed,
    #[serde(rename = "answered")]
    Answered,
    #[serde(rename = "busy")]
    Busy,
    #[serde(rename = "no_answer")]
    NoAnswer,
    #[serde(rename = "declined")]
    Declined,
    #[serde(rename = "no_such_number")]
    NoSuchNumber,
    #[serde(rename = "failed")]
    Failed,
    #[serde(rename = "refused")]
    Refused,
    #[serde(rename = "cancelled")]
    Cancelled,
}

impl CampaignNumberStatus {
    pub const ALL: &[Self] = &[Self::Waiting, Self::Out, Self::Confirmed, Self::Answered, Self::Busy, Self::NoAnswer, Self::Declined, Self::NoSuchNumber, Self::Failed, Self::Refused, Self::Cancelled];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::Out => "out",
            Self::Confirmed => "confirmed",
            Self::Answered => "answered",
            Self::Busy => "busy",
            Self::NoAnswer => "no_answer",
            Self::Declined => "declined",
            Self::NoSuchNumber => "no_such_number",
            Self::Failed => "failed",
            Self::Refused => "refused",
            Self::Cancelled => "cancelled",
        }
    }
}

/// A page of campaigns.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignPage {
    /// Newest first.
    pub campaigns: Vec<CampaignSummary>,
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// A campaign dry run, which assumes free lines and no answered calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignPlan {
    /// The evaluated time: now, or a recurring campaign's next run.
    pub at: String,
    /// Numbers that would be called later, by hour.
    pub later: Vec<PlannedHour>,
    /// Numbers that would not be called, by campaign rule.
    pub never: std::collections::BTreeMap<String, u32>,
    /// Numbers that would be called at that time.
    pub now: u32,
    /// Details of the first 200 numbers.
    pub numbers: Vec<PlannedNumber>,
    /// Numbers that the outbound policy would reject, by policy rule.
    pub refused: std::collections::BTreeMap<String, u32>,
    /// The count of pending numbers, all of which were evaluated.
    pub waiting: u32,
}

/// A campaign's results so far.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignReport {
    /// The answer rate, 0 to 1.
    #[serde(rename = "answerRate")]
    pub answer_rate: f64,
    pub calls: CallCounts,
    #[serde(rename = "campaignId")]
    pub campaign_id: String,
    /// The hours that had calls, oldest first.
    pub hours: Vec<ReportHour>,
    /// Average talk time, in seconds.
    #[serde(rename = "meanTalkS")]
    pub mean_talk_s: f64,
    pub name: String,
    /// Numbers by outcome.
    pub numbers: CampaignCounts,
    pub state: String,
    /// Total talk time, in seconds.
    #[serde(rename = "talkS")]
    pub talk_s: u64,
}

/// The retry rule for one outcome.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignRetry {
    /// The delay before each retry, in minutes. Each entry adds one retry.
    #[serde(rename = "afterMin")]
    pub after_min: Vec<u32>,
    pub on: RetryAfter,
    /// Whether the retry uses a different caller ID.
    #[serde(rename = "otherCallerId", skip_serializing_if = "Option::is_none")]
    pub other_caller_id: Option<bool>,
}

/// Sample values for a campaign's message.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignSample {
    /// A value for each `{name}` in the contents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub variables: Option<std::collections::BTreeMap<String, String>>,
}

/// A campaign's progress.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CampaignSummary {
    pub appid: String,
    /// The number of dialled calls that have ended.
    pub calls: u32,
    #[serde(rename = "campaignId")]
    pub campaign_id: String,
    pub counts: CampaignCounts,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// The number of duplicate rows.
    pub duplicates: u32,
    /// When the last number was completed.
    #[serde(rename = "finishedAt", skip_serializing_if = "Option::is_none")]
    pub finished_at: Option<String>,
    pub name: String,
    /// For a recurring campaign, the start of the next run.
    #[serde(rename = "nextRunAt", skip_serializing_if = "Option::is_none")]
    pub next_run_at: Option<String>,
    /// Set while the platform has paused the campaign: `speech_unavailable` or `speech_not_set_up`.
    /// Resume it once the cause is fixed.
    #[serde(rename = "pauseReason", skip_serializing_if = "Option::is_none")]
    pub pause_reason: Option<String>,
    /// The number of rejected rows.
    pub rejected: u32,
    /// For a run, the recurring campaign that it belongs to.
    #[serde(rename = "runOf", skip_serializing_if = "Option::is_none")]
    pub run_of: Option<String>,
    /// For a recurring campaign, the last run skipped because the previous one was still active.
    #[serde(rename = "skippedRunAt", skip_serializing_if = "Option::is_none")]
    pub skipped_run_at: Option<String>,
    #[serde(rename = "startedAt", skip_serializing_if = "Option::is_none")]
    pub started_at: Option<String>,
    /// `draft`, `loading`, `running`, `paused`, `cancelled` or `finished`. A cancelled campaign has
    /// ended once `finishedAt` is set.
    pub state: String,
    /// The count of numbers, which is the sum of the counts by outcome.
    pub total: u32,
}

/// Ends a conversation in any state. This action is idempotent.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CancelCall {
}

/// A voice verification code. Scalar values can be strings or numbers. Unknown fields are ignored.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CaptchaRequest {
    /// The application ID.
    pub appid: String,
    /// Addition: the result callback URL. Overrides the application's.
    #[serde(rename = "cdrUrl", skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// The code to spell: 4 to 8 digits or letters, in either case.
    pub code: String,
    /// The caller ID. Default: the application's first allowed caller ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
    #[serde(rename = "fromPool", skip_serializing_if = "Option::is_none")]
    pub from_pool: Option<String>,
    /// The language in which the code is spelled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<Lang>,
    /// Addition: the status callback URL. Overrides the application's.
    #[serde(rename = "statusUrl", skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// The number to call: a mobile number, or a landline with its area code.
    pub to: String,
    /// Your own data, returned in the result callback. At most 4 KiB of UTF-8.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userdata: Option<String>,
}

/// Record filters, combined with AND. Unknown filters are rejected, because ignoring one would match
/// too many records.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrConditions {
    /// Filter by any leg's agent number (`agentNo`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// Filter by application.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<String>,
    /// Filter by click-to-call hang-up reason, 0 to 5.
    #[serde(rename = "byeType", skip_serializing_if = "Option::is_none")]
    pub bye_type: Option<u32>,
    /// Filter by call type.
    #[serde(rename = "callType", skip_serializing_if = "Option::is_none")]
    pub call_type: Option<CallType>,
    /// Filter by any leg's cause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<CallCause>,
    /// Filter by any leg's caller ID, in any format.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Filter by the last 4 to 15 digits of any leg's caller ID or inbound caller.
    #[serde(rename = "fromSuffix", skip_serializing_if = "Option::is_none")]
    pub from_suffix: Option<String>,
    /// Filter by outcome.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<CdrOutcome>,
    /// Filter by any leg's audio quality.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quality: Option<CdrQuality>,
    /// Filter by any leg's queue name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// Filter by request ID.
    #[serde(rename = "requestId", skip_serializing_if = "Option::is_none")]
    pub request_id: Option<String>,
    /// 0 if the callee answered, otherwise 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<u32>,
    /// Started at or after this time (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    /// Filter by any leg's called number, in any format. Matches both the caller and the callee of a
    /// click-to-call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// Filter by the last 4 to 15 digits of any leg's called number.
    #[serde(rename = "toSuffix", skip_serializing_if = "Option::is_none")]
    pub to_suffix: Option<String>,
    /// Filter by any leg's last trunk.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunk: Option<String>,
    /// Started before this time (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
    /// Filter by exact user data.
    #[serde(rename = "userData", skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
}

/// An export of call detail records.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExport {
    /// The record filters.
    pub conditions: serde_json::Value,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    #[serde(rename = "dateCells", skip_serializing_if = "Option::is_none")]
    pub date_cells: Option<bool>,
    /// When the file is deleted.
    #[serde(rename = "expiresAt", skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<String>,
    /// The failure reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    #[serde(rename = "finishedAt", skip_serializing_if = "Option::is_none")]
    pub finished_at: Option<String>,
    pub format: CdrExportFormat,
    pub id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language: Option<CdrExportLanguage>,
    /// The application whose `cdr_url` is notified when the export is ready or fails.
    #[serde(rename = "notifyApplication", skip_serializing_if = "Option::is_none")]
    pub notify_application: Option<String>,
    /// The file size so far, in bytes.
    pub octets: u64,
    /// The start time of the last record written. Records are written newest first.
    #[serde(rename = "reachedAt", skip_serializing_if = "Option::is_none")]
    pub reached_at: Option<String>,
    /// The number of records written so far. The total is not known in advance.
    pub records: u64,
    /// The schedule that created the export.
    #[serde(rename = "scheduleId", skip_serializing_if = "Option::is_none")]
    pub schedule_id: Option<String>,
    /// `waiting`, `running`, `ready`, `failed`, `cancelled` or `expired`.
    pub state: String,
    /// A new, expiring download link that needs no credentials. Absent if the file is not ready or
    /// contains data that the credential cannot read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
}

/// The export's output format.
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

/// The language of a localised `csv` or `xlsx` export. It has translated headers and outcomes, readable
/// times and a dated file name. Without a language, the columns are the API's fields.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CdrExportLanguage {
    #[default]
    #[serde(rename = "zh")]
    Zh,
    #[serde(rename = "en")]
    En,
}

impl CdrExportLanguage {
    pub const ALL: &[Self] = &[Self::Zh, Self::En];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Zh => "zh",
            Self::En => "en",
        }
    }
}

/// The export to create.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExportOrder {
    /// The same filters as in the CDR search. Default: all records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conditions: Option<CdrConditions>,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    #[serde(rename = "dateCells", skip_serializing_if = "Option::is_none")]
    pub date_cells: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub format: Option<CdrFileFormat>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language: Option<CdrExportLanguage>,
    /// The `appSid` of an application whose `cdr_url` receives a signed `cdr.export` callback when the
    /// file is ready or fails. Also requires the `deliveries:resend` scope.
    #[serde(rename = "notifyApplication", skip_serializing_if = "Option::is_none")]
    pub notify_application: Option<String>,
}

/// A page of exports.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExportPage {
    /// Newest first.
    pub exports: Vec<CdrExport>,
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// A recurring export.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExportSchedule {
    /// The record filters.
    pub conditions: serde_json::Value,
    /// Exports so far cover the calls that started before this time.
    #[serde(rename = "coveredTo")]
    pub covered_to: String,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// A cron expression: minute, hour, day of month, month and day of week.
    pub cron: String,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    #[serde(rename = "dateCells", skip_serializing_if = "Option::is_none")]
    pub date_cells: Option<bool>,
    pub format: CdrExportFormat,
    pub id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language: Option<CdrExportLanguage>,
    /// The end of the period that the next export covers.
    #[serde(rename = "nextAt")]
    pub next_at: String,
    /// The application whose `cdr_url` is notified of each export.
    #[serde(rename = "notifyApplication", skip_serializing_if = "Option::is_none")]
    pub notify_application: Option<String>,
    /// The time zone of `cron`.
    pub zone: String,
}

/// The export schedule to create.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrExportScheduleOrder {
    /// The same filters as in the CDR search. The schedule sets `since` and `until`: each export covers
    /// the calls that started since the previous one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conditions: Option<CdrConditions>,
    /// Minute, hour, day of month, month and day of week. `0 2 * * *` runs daily at 02:00.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cron: Option<String>,
    /// With `xlsx`: times are date cells in the account's zone instead of 14-digit texts.
    #[serde(rename = "dateCells", skip_serializing_if = "Option::is_none")]
    pub date_cells: Option<bool>,
    /// The output format. `push` also requires the `deliveries:resend` scope.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub format: Option<CdrExportFormat>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language: Option<CdrExportLanguage>,
    /// The `appSid` of an application whose `cdr_url` receives a signed `cdr.export` callback when an
    /// export is ready or fails. Also requires the `deliveries:resend` scope.
    #[serde(rename = "notifyApplication", skip_serializing_if = "Option::is_none")]
    pub notify_application: Option<String>,
    /// The time zone of `cron`, such as `Asia/Shanghai`. Default: the account's.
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

/// A file format.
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

/// How a conversation turned out. `not_connected` means that one party was on the line and was never
/// connected to the other.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CdrOutcome {
    #[default]
    #[serde(rename = "answered")]
    Answered,
    #[serde(rename = "no_answer")]
    NoAnswer,
    #[serde(rename = "busy")]
    Busy,
    #[serde(rename = "declined")]
    Declined,
    #[serde(rename = "no_such_number")]
    NoSuchNumber,
    #[serde(rename = "failed")]
    Failed,
    #[serde(rename = "not_dialled")]
    NotDialled,
    #[serde(rename = "not_connected")]
    NotConnected,
}

impl CdrOutcome {
    pub const ALL: &[Self] = &[Self::Answered, Self::NoAnswer, Self::Busy, Self::Declined, Self::NoSuchNumber, Self::Failed, Self::NotDialled, Self::NotConnected];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Answered => "answered",
            Self::NoAnswer => "no_answer",
            Self::Busy => "busy",
            Self::Declined => "declined",
            Self::NoSuchNumber => "no_such_number",
            Self::Failed => "failed",
            Self::NotDialled => "not_dialled",
            Self::NotConnected => "not_connected",
        }
    }
}

/// A page of call detail records.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrPage {
    /// Newest first.
    pub cdrs: Vec<CallDetailRecord>,
    /// The cursor for the next page. Absent after the last record. A short or empty page can still have
    /// one; see `scannedUntil`.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// Set if unindexed filters reached the scan limit before the page was full. All records that
    /// started after this time have been scanned.
    #[serde(rename = "scannedUntil", skip_serializing_if = "Option::is_none")]
    pub scanned_until: Option<String>,
}

/// The records to resend: those in `ids`, or otherwise all that match the filters.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrPush {
    /// Filter by application.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<String>,
    /// Up to 500, each a `conversationSid`, `callSid` or `callid`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ids: Option<Vec<String>>,
    /// Started at or after this time (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    /// Started before this time (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
}

/// The result of a CDR resend.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrPushed {
    /// The `webhook-id` of each queued callback.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callbacks: Option<Vec<String>>,
    /// For a range, the background export that sends it and reports progress.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub export: Option<CdrExport>,
}

/// Audio quality. `poor` means a low `mos`, including an answered leg without media.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum CdrQuality {
    #[default]
    #[serde(rename = "poor")]
    Poor,
}

impl CdrQuality {
    pub const ALL: &[Self] = &[Self::Poor];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Poor => "poor",
        }
    }
}

/// An account to choose.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Choice {
    pub name: String,
    /// The AccountSid. Empty for the platform itself.
    pub sid: String,
}

/// An error response (RFC 9457) with the accounts to choose from.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Choices {
    /// Send one of these as `account` in the next request.
    pub accounts: Vec<Choice>,
    pub code: String,
    #[serde(rename = "errorCode")]
    pub error_code: String,
    pub status: u32,
    pub title: String,
    pub r#type: String,
}

/// Branches on a call variable.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ChooseStepDocument {
    /// The value to test: `caller`, `called` or a variable stored by a step.
    pub by: String,
    /// The next step for each value. A value ending in `*` matches by prefix. The longest match wins.
    pub cases: std::collections::BTreeMap<String, String>,
    /// The next step if nothing matches.
    pub otherwise: String,
}

/// Rings the caller, then the callee, and connects them. Scalar values can be strings or numbers.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Click2Call {
    /// The number that the caller is connected to.
    pub callee: String,
    /// The caller ID shown to the callee. Default: the application's first allowed caller ID.
    #[serde(rename = "calleeCli", skip_serializing_if = "Option::is_none")]
    pub callee_cli: Option<String>,
    /// Addition: the name of a caller-ID pool, instead of `calleeCli`.
    #[serde(rename = "calleeCliPool", skip_serializing_if = "Option::is_none")]
    pub callee_cli_pool: Option<String>,
    /// The audio played only to the callee, after answering and before the parties are connected.
    #[serde(rename = "calleeVoice", skip_serializing_if = "Option::is_none")]
    pub callee_voice: Option<String>,
    /// The number to ring first: a mobile, a landline with area code, or a 400, 800 or service number.
    /// A +86, 0086 or 86 prefix, spaces, hyphens and parentheses are accepted.
    pub caller: String,
    /// The caller ID shown to the caller. Default: the application's first allowed caller ID.
    #[serde(rename = "callerCli", skip_serializing_if = "Option::is_none")]
    pub caller_cli: Option<String>,
    /// Addition: the name of a caller-ID pool, instead of `callerCli`.
    #[serde(rename = "callerCliPool", skip_serializing_if = "Option::is_none")]
    pub caller_cli_pool: Option<String>,
    /// The audio played only to the caller during `calleeVoice`.
    #[serde(rename = "callerVoice", skip_serializing_if = "Option::is_none")]
    pub caller_voice: Option<String>,
    /// The CDR callback URL. Overrides the application's.
    #[serde(rename = "cdrUrl", skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// With `ringbackMode` 1, the audio played to the caller if the callee is not reached. Default: a
    /// spoken announcement.
    #[serde(rename = "failVoice", skip_serializing_if = "Option::is_none")]
    pub fail_voice: Option<String>,
    /// An audio file from the application's media library, played to the caller after answering and
    /// before the callee is dialled.
    #[serde(rename = "greetVoice", skip_serializing_if = "Option::is_none")]
    pub greet_voice: Option<String>,
    /// The audio played to both parties one minute before `maxDuration`, if that exceeds 60. Default: a
    /// spoken announcement.
    #[serde(rename = "lastMinVoice", skip_serializing_if = "Option::is_none")]
    pub last_min_voice: Option<String>,
    /// Addition: masks called numbers as `138****0001` in callbacks, and for credentials without the
    /// `numbers:read` scope.
    #[serde(rename = "maskedCallee", skip_serializing_if = "Option::is_none")]
    pub masked_callee: Option<String>,
    /// Maximum talk time in seconds, from when the parties are connected. Omit it or send 0 for no
    /// limit.
    #[serde(rename = "maxDuration", skip_serializing_if = "Option::is_none")]
    pub max_duration: Option<String>,
    /// 0 does not record. 1 records from when the callee rings. 2 or `true` records from when the
    /// callee answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// 0: the caller hears the callee's ringback and failure announcements; 1: the platform's.
    #[serde(rename = "ringbackMode", skip_serializing_if = "Option::is_none")]
    pub ringback_mode: Option<String>,
    /// With `ringbackMode` 1, the audio played to the caller while the callee rings. Default: a
    /// ringback tone.
    #[serde(rename = "ringbackVoice", skip_serializing_if = "Option::is_none")]
    pub ringback_voice: Option<String>,
    /// The status callback URL. Overrides the application's.
    #[serde(rename = "statusUrl", skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// Your own data, returned in callbacks. At most 256 bytes of UTF-8.
    #[serde(rename = "userData", skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
}

/// Collects digits from the caller.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CollectStepDocument {
    /// The key that ends input. Default: `#`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub end_key: Option<String>,
    /// The variable that stores the digits, for later steps and your backend.
    pub keep_as: String,
    /// Maximum number of digits, at which collection ends. Default: 32.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_digits: Option<i64>,
    /// Minimum number of digits. Default: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_digits: Option<i64>,
    /// The next step.
    pub next: String,
    /// The next step if too few digits are entered.
    pub otherwise: String,
    /// The message to play.
    pub say: Vec<SayDocument>,
    /// How many times to prompt. Default: 2.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<i64>,
    /// Seconds to wait for the next digit. Default: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait_s: Option<i64>,
}

/// The node's active configuration.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConfigStatus {
    /// Increases with each change.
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
    #[serde(rename = "text")]
    Text,
    #[serde(rename = "template")]
    Template,
}

impl ContentType {
    pub const ALL: &[Self] = &[Self::Voice, Self::Time, Self::Money, Self::Number, Self::Digits, Self::Text, Self::Template];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Voice => "voice",
            Self::Time => "time",
            Self::Money => "money",
            Self::Number => "number",
            Self::Digits => "digits",
            Self::Text => "text",
            Self::Template => "template",
        }
    }
}

/// A conversation with its events.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Conversation {
    #[serde(rename = "conversationId")]
    pub conversation_id: String,
    /// In chronological order.
    pub events: Vec<TimelineEvent>,
    /// The location of the SIP trace, if it was stored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sip: Option<String>,
}

/// An action on a conversation.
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
    /// Addition: for `addCall`, the third party's call ID.
    #[serde(rename = "callSid", skip_serializing_if = "Option::is_none")]
    pub call_sid: Option<String>,
    /// The conversation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conversation: Option<ConversationRecord>,
    /// The conversation ID. Present if a call was accepted.
    #[serde(rename = "conversationSid", skip_serializing_if = "Option::is_none")]
    pub conversation_sid: Option<String>,
    /// Addition: what was wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// `00000` for success, otherwise a five-digit error code. See /docs/errors.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `success`, or a short error message.
    #[serde(rename = "statusMsg")]
    pub status_msg: String,
}

/// The envelope of every response.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationEnvelope {
    /// Addition: for `addCall`, the third party's call ID.
    #[serde(rename = "callSid", skip_serializing_if = "Option::is_none")]
    pub call_sid: Option<String>,
    /// The conversation ID. Present if a call was accepted.
    #[serde(rename = "conversationSid", skip_serializing_if = "Option::is_none")]
    pub conversation_sid: Option<String>,
    /// Addition: what was wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// `00000` for success, otherwise a five-digit error code. See /docs/errors.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `success`, or a short error message.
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
    /// `completed`, `no-answer`, `time-out` or `failed`, once the leg has ended.
    pub cause: String,
    /// Talk time in seconds, from answer to hang-up.
    pub duration: String,
    /// The caller ID.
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

/// A queued, active or ended conversation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationRecord {
    #[serde(rename = "accountSid")]
    pub account_sid: String,
    /// The SoftVersion in the request path.
    #[serde(rename = "apiVersion")]
    pub api_version: String,
    #[serde(rename = "appSid")]
    pub app_sid: String,
    /// When the parties were connected.
    #[serde(rename = "bridgeTime")]
    pub bridge_time: String,
    /// The hang-up reason, `0` to `5`, as in the CDR. Set once the state is `ended`.
    #[serde(rename = "byeType")]
    pub bye_type: String,
    /// In dialling order.
    pub calls: Vec<ConversationLeg>,
    #[serde(rename = "conversationSid")]
    pub conversation_sid: String,
    /// When it was accepted.
    #[serde(rename = "createTime")]
    pub create_time: String,
    /// When it ended.
    #[serde(rename = "endTime")]
    pub end_time: String,
    /// `caller`, `callee`, `third_party`, `api`, `time_limit` or `platform`.
    #[serde(rename = "endedBy")]
    pub ended_by: String,
    /// A one-word hang-up reason.
    #[serde(rename = "hangupReason")]
    pub hangup_reason: String,
    /// The recording's duration, in seconds.
    #[serde(rename = "recordingDuration")]
    pub recording_duration: String,
    #[serde(rename = "recordingSid")]
    pub recording_sid: String,
    /// A new link to the recording, once it is ready.
    #[serde(rename = "recordingUrl")]
    pub recording_url: String,
    /// `waiting`, `calling_caller`, `calling_callee`, `connected`, `adding`, `ending`, `under_way` (on
    /// an unreachable node) or `ended`.
    pub state: String,
    /// The events so far, in order.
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
    /// The number of messages dropped at the size limit.
    pub dropped: u32,
    /// The calls and attempts that the messages belong to.
    pub legs: Vec<SipLeg>,
    /// In chronological order.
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
    /// The conversation's state, with the same values as in a single conversation.
    pub state: String,
    #[serde(rename = "userData")]
    pub user_data: String,
}

/// A conversation's complete history.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationTimeline {
    pub conversation: TimelineHead,
    /// The callbacks in order of creation, each with all its attempts.
    pub deliveries: Vec<CallbackDelivery>,
    /// The events, in chronological order.
    pub events: Vec<ConversationTimelineEvent>,
    /// Sorted by position in the conversation.
    pub legs: Vec<TimelineLeg>,
    pub recordings: Vec<Recording>,
}

/// A timeline event.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationTimelineEntry {
    /// The event's leg, or `""` if it concerns the whole conversation.
    #[serde(rename = "callSeq")]
    pub call_seq: String,
    /// Event details, which depend on `event`.
    pub detail: serde_json::Value,
    /// The event type: `dialling`, `ringing`, `answered`, `connected`, `recording_started`, `ended`,
    /// `talk_finished`, …
    pub event: String,
    /// The position in the conversation, from 0.
    pub seq: String,
    pub timestamp: String,
}

/// A timeline event.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationTimelineEvent {
    pub at: String,
    /// Event details, which depend on `kind`.
    pub detail: serde_json::Value,
    /// The event type: `accepted`, `gate_decided`, `dialling`, `ringing`, `answered`, `key_pressed`, …,
    /// `media_measured`, `callback_delivered`, `callback_failed`.
    pub kind: String,
    /// The event's leg, matching `leg` in `legs`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leg: Option<u32>,
    /// Milliseconds since the first event.
    #[serde(rename = "offsetMs")]
    pub offset_ms: i64,
    /// A stable number, unique in the conversation. Events are sorted by time, not by this number.
    pub seq: u32,
    /// A readable description.
    pub title: Bilingual,
}

/// A page of conversations.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ConversationsAnswer {
    /// Addition: for `addCall`, the third party's call ID.
    #[serde(rename = "callSid", skip_serializing_if = "Option::is_none")]
    pub call_sid: Option<String>,
    /// The conversation ID. Present if a call was accepted.
    #[serde(rename = "conversationSid", skip_serializing_if = "Option::is_none")]
    pub conversation_sid: Option<String>,
    /// Newest first, including active conversations.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub conversations: Option<Vec<ConversationSummary>>,
    /// Addition: what was wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// `00000` for success, otherwise a five-digit error code. See /docs/errors.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `success`, or a short error message.
    #[serde(rename = "statusMsg")]
    pub status_msg: String,
}

/// Sign-in credentials.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Credentials {
    /// The AccountSid, if the email address belongs to several accounts. The 409 response lists them.
    /// Empty for the platform itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The six-digit two-factor code, or a recovery code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// The user's email address.
    pub email: String,
    /// The user's password.
    pub password: String,
}

/// The database status.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DatabaseStatus {
    pub bytes: u64,
    /// `sqlite` or `postgresql`.
    pub kind: String,
}

/// The usage of one day.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DayUsage {
    /// The date, such as `2026-11-24`.
    pub date: String,
    pub usage: UsageCounts,
}

/// A job that was abandoned.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DeadLetter {
    /// When it was abandoned.
    pub at: String,
    /// The number of attempts.
    pub attempts: u32,
    /// The last error.
    pub error: String,
    /// Whether the job is held until you retry it, because its process crashed repeatedly. Other jobs
    /// keep their schedule and leave the list when they succeed.
    pub held: bool,
    pub id: String,
    /// The IDs in the job's payload. Empty for periodic jobs without parameters.
    pub payload: serde_json::Value,
    pub queue: String,
    /// When it first failed.
    pub since: String,
}

/// A page of dead letters.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DeadLetterPage {
    /// Newest first.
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
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// The delivery status.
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

/// A call destination. Set exactly one field.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DestinationDocument {
    /// Route to an agent's current phone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// Route to a flow.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flow: Option<String>,
    /// Route to an external number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub number: Option<String>,
    /// Route to a queue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
}

/// Disk space, in bytes.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DiskStatus {
    pub free: u64,
    pub total: u64,
}

/// A do-not-call entry.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DoNotCall {
    #[serde(rename = "addedAt")]
    pub added_at: String,
    /// The credential that added it.
    #[serde(rename = "addedBy")]
    pub added_by: String,
    pub note: String,
    /// The number in national format.
    pub number: String,
}

/// A page of the do-not-call list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DoNotCallPage {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// Newest first.
    pub numbers: Vec<DoNotCall>,
}

/// The envelope of every response.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Envelope {
    /// The call ID. Present if a call was accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callid: Option<String>,
    /// Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
    /// /docs/errors.
    #[serde(rename = "errorCode", skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// Addition: what was wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// The request ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requestid: Option<String>,
    /// `0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
    /// invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `succ`, or a short error message.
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
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`.
    pub kind: String,
    pub reason: Bilingual,
    /// The number that was not reached.
    pub to: String,
}

/// A URL with callbacks that are retrying, have failed or are held.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FailingReceiver {
    /// Whether delivery to this URL is suspended until its callbacks are resent.
    pub disabled: bool,
    #[serde(rename = "lastError", skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
    /// When the oldest of these callbacks was created.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    pub url: String,
}

/// A two-factor confirmation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FirstCode {
    /// The six-digit code from the app.
    pub code: String,
}

/// An IVR flow: linked steps that handle a call before it reaches an agent.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowDocument {
    /// The application whose media library has the audio files. Required if the flow plays any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<String>,
    /// The name.
    pub name: String,
    /// The first step.
    pub start: String,
    /// The steps by name.
    pub steps: std::collections::BTreeMap<String, StepDocument>,
    /// A display name.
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
    /// `step`, `say`, `key`, `invalid_key`, `timeout`, `ask`, `ask_failed`, `stream`, `stream_failed`,
    /// `queue`, `queue_left`, `transfer`, `transfer_failed`, `voicemail`, `warning` or `hang_up`.
    pub r#type: String,
}

/// What happens next. Give exactly one field.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowInput {
    /// `error` for an `ask` or a stream; `no_answer` for a transfer; `full`, `late` or `nobody` for a
    /// queue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fail: Option<String>,
    /// Keys, pressed without waiting for prompts between them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keys: Option<String>,
    /// The reply to an `ask` step, or the handover of a `stream` step:
    /// `{"next": "step", "keep": {"name": "value"}}`.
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
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct FlowResources {
    /// The cursor for the next page. Absent on the last page.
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
    /// `keys`, `ask`, `stream`, `queue`, `transfer`, `voicemail` or `ended`.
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
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: FlowResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// A password reset request.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ForgottenPassword {
    /// The user's email address.
    pub email: String,
}

/// Ends the call.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct HangUpStepDocument {
    /// The message played first. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub say: Option<Vec<SayDocument>>,
}

/// A time range within a day.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct HoursDocument {
    /// `HH:MM`
    pub from: String,
    /// `HH:MM`, later than `from`, up to `24:00`.
    pub to: String,
}

/// Branches on business hours.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct HoursStepDocument {
    /// The next step outside business hours.
    pub closed: String,
    /// The next step on special days without hours. Default: the same as `closed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub holiday: Option<String>,
    /// The next step during business hours.
    pub open: String,
    /// The schedule.
    pub schedule: String,
}

/// An inbound number (DID) of an account.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InboundNumberDocument {
    /// The application that receives its callbacks and owns its call records.
    pub application: String,
    /// A pool to choose the caller ID of outgoing legs from. Default: show this number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller_id_pool: Option<String>,
    /// Whether to mask callers' numbers in callbacks, events and records. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mask_numbers: Option<bool>,
    /// A display name, such as `Hotline`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The phone number. Inbound calls match it in any format.
    pub number: String,
    /// The destination of its calls. Default: the application's backend is notified and routes them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<DestinationDocument>,
    /// The trunks that deliver its calls. Default: any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunks: Option<Vec<String>>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InboundNumberResource {
    pub document: InboundNumberDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InboundNumberResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<InboundNumberResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InboundNumberWritten {
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: InboundNumberResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// A pending invitation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Invitation {
    #[serde(rename = "createdAt")]
    pub created_at: String,
    pub email: String,
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    pub id: String,
    /// The creator of the invitation.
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
    /// The ID used to revoke the invitation.
    pub id: String,
    pub role: Role,
    /// The link, for the invited user only. It is returned only once.
    pub url: String,
}

/// The account's invitations.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InvitationList {
    /// Pending invitations, newest first.
    pub invitations: Vec<Invitation>,
}

/// A background job queue, across all nodes.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct JobQueue {
    /// The number of successful runs since installation.
    pub done: u64,
    /// The interval of a periodic job, in seconds. Absent if the job runs on demand.
    #[serde(rename = "everyS", skip_serializing_if = "Option::is_none")]
    pub every_s: Option<u32>,
    pub failed: u64,
    #[serde(rename = "lastDurationMs", skip_serializing_if = "Option::is_none")]
    pub last_duration_ms: Option<u64>,
    /// The last error. Later runs may have succeeded.
    #[serde(rename = "lastError", skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
    #[serde(rename = "lastErrorAt", skip_serializing_if = "Option::is_none")]
    pub last_error_at: Option<String>,
    /// When the last run started.
    #[serde(rename = "lastRunAt", skip_serializing_if = "Option::is_none")]
    pub last_run_at: Option<String>,
    pub name: String,
    /// The wait of the oldest due job, in seconds.
    #[serde(rename = "oldestWaitingS", skip_serializing_if = "Option::is_none")]
    pub oldest_waiting_s: Option<u64>,
    pub running: u64,
    /// The number of due jobs that have not started. Counts callbacks for `wake_delivery` and exports
    /// for `exports`.
    pub waiting: u64,
}

/// All job queues.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct JobQueues {
    /// By name.
    pub queues: Vec<JobQueue>,
}

/// A recurring campaign or export of an account.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct JobSchedule {
    #[serde(rename = "accountSid")]
    pub account_sid: String,
    /// A cron expression (minute, hour, day, month, weekday) in the account's or schedule's time zone.
    pub cron: String,
    /// The ID of the campaign or export schedule.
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
    /// Sorted by next run time.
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

/// An account's limits. An omitted field sets no account-level limit.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LimitsDocument {
    /// Maximum calls to one callee per day in the callee's time zone, across notifications, batches and campaigns.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls_per_callee_a_day: Option<i64>,
    /// The same limit per week, starting on Monday.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls_per_callee_a_week: Option<i64>,
    /// Maximum concurrent calls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_calls: Option<i64>,
    /// Maximum new calls per second.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_cps: Option<i64>,
    /// Maximum calls waiting for a line. Default: the node's `calls.queue_max_len`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue_max_len: Option<i64>,
    /// Maximum characters synthesised per minute on each node. Default: the node's `speech.chars_per_min`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub speech_chars_per_min: Option<i64>,
}

/// Details of an invitation or password reset link.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Link {
    /// The account's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The recipient's email address.
    pub email: String,
    pub purpose: LinkPurpose,
}

/// The purpose of a link.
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
    /// The value after `#token=` in the link.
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
    /// For a batch only: all valid numbers, separated by commas, to send as its `to`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// An active conversation.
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
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`.
    pub kind: String,
    /// The node that runs it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// When its request was accepted.
    #[serde(rename = "startedAt")]
    pub started_at: String,
    /// `queued` (for a line), `dialing`, `ringing` or `answered`.
    pub state: String,
    /// The called number. For click-to-call, the callee.
    pub to: String,
}

/// Current call activity.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LiveConversations {
    /// Newest first.
    pub conversations: Vec<LiveConversation>,
}

/// Current call activity.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LiveLoad {
    pub calls: u64,
    pub conversations: u64,
    /// The account's maximum concurrent calls.
    #[serde(rename = "maxCalls", skip_serializing_if = "Option::is_none")]
    pub max_calls: Option<u32>,
    /// Calls waiting for a line.
    pub queued: u64,
}

/// A logged request and its response. Passwords, tokens, codes and files are removed.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LoggedRequest {
    /// The client's IP address.
    pub address: String,
    pub at: String,
    /// The published API's `statusCode`, or a problem's `code`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// The credential used. Absent if it was invalid.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub credential: Option<String>,
    /// The five-digit error code, if the request failed.
    #[serde(rename = "errorCode", skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// The response's `x-request-id`.
    pub id: String,
    #[serde(rename = "latencyMs")]
    pub latency_ms: u32,
    pub method: String,
    /// The path, including the query string.
    pub path: String,
    /// The start of the request body, if it was JSON.
    #[serde(rename = "requestBody", skip_serializing_if = "Option::is_none")]
    pub request_body: Option<String>,
    /// The `requestid` or `conversationSid` returned, which identifies the timeline.
    #[serde(rename = "requestId", skip_serializing_if = "Option::is_none")]
    pub request_id: Option<String>,
    /// The start of the response body. Omitted for successful reads.
    #[serde(rename = "responseBody", skip_serializing_if = "Option::is_none")]
    pub response_body: Option<String>,
    /// The HTTP status.
    pub status: u32,
}

/// A page of requests.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LoggedRequestPage {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// Newest first.
    pub requests: Vec<LoggedRequest>,
}

/// A signed-in user.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Me {
    /// The user's account. Absent for operators, who select one with `Yunling-Account`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<AccountName>,
    pub email: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub role: Role,
    /// The user's scopes in the account.
    pub scopes: Vec<String>,
    /// Whether two-factor authentication is on.
    #[serde(rename = "secondFactor")]
    pub second_factor: bool,
    /// The time zone of the 14-digit timestamps in call records, such as `Asia/Shanghai`.
    pub zone: String,
}

/// An audio file in a media library.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Media {
    pub appid: String,
    /// The file size, in bytes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bytes: Option<u64>,
    /// The original channel count. Playback is mono.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub channels: Option<u32>,
    /// The file format: `WAV`, `MP3`, `AAC`, `Ogg Vorbis` or `FLAC`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub format: Option<String>,
    /// The duration, in milliseconds.
    #[serde(rename = "lengthMs")]
    pub length_ms: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loudness: Option<MediaLoudness>,
    /// The file's manager: `console`, or `file:` followed by the `yunling apply` set name.
    #[serde(rename = "managedBy")]
    pub managed_by: String,
    /// The name used in `contents` and `finishvoice`.
    pub name: String,
    /// Whether loudness was normalised to -20 LUFS.
    pub normalised: bool,
    /// The original sample rate. Playback uses 8 kHz.
    #[serde(rename = "rateHz", skip_serializing_if = "Option::is_none")]
    pub rate_hz: Option<u32>,
    /// SHA-256 of the file, hexadecimal.
    pub sha256: String,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
    /// Audio quality warnings. They never prevent playback.
    pub warnings: Vec<MediaWarning>,
}

/// An audio file in a media library. The audio is stored separately, under its hash.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaDocument {
    /// The name used in `contents`.
    pub name: String,
    /// Whether to normalise loudness. Default: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub normalise: Option<bool>,
    /// The SHA-256 (64 hex digits) of a file that the account already has. Add new files by upload or with `yunling apply`.
    pub sha256: String,
}

/// The integrated loudness (EBU R 128) of the telephone-band audio.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaLoudness {
    /// The playback loudness.
    #[serde(rename = "afterLufs")]
    pub after_lufs: f64,
    /// The original loudness.
    #[serde(rename = "beforeLufs")]
    pub before_lufs: f64,
    /// The true peak at playback, in dB relative to full scale.
    #[serde(rename = "truePeakDbtp")]
    pub true_peak_dbtp: f64,
}

/// A page of a media library.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaPage {
    /// By name.
    pub media: Vec<Media>,
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// Reception statistics for a leg (RFC 3550).
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaQuality {
    /// Interarrival jitter.
    #[serde(rename = "jitterMs")]
    pub jitter_ms: f64,
    /// Packet loss, in percent.
    #[serde(rename = "lostPercent")]
    pub lost_percent: f64,
    /// Packets received.
    pub packets: u64,
    /// Packet loss reported by the peer, if available.
    #[serde(rename = "reportedLostPercent", skip_serializing_if = "Option::is_none")]
    pub reported_lost_percent: Option<f64>,
    #[serde(rename = "roundTripMs", skip_serializing_if = "Option::is_none")]
    pub round_trip_ms: Option<f64>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaResource {
    pub document: MediaDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<MediaResource>,
}

/// A connected stream.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaStream {
    /// The `streamSid` of its messages.
    #[serde(rename = "streamSid")]
    pub stream_sid: String,
}

/// What follows a two-way stream. Without fields, the call continues as if the server had closed it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MediaStreamHandover {
    /// Call variables to set, for later steps and the screen pop.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep: Option<std::collections::BTreeMap<String, String>>,
    /// One of the `next` steps of the flow's `stream` step.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// A destination. Takes precedence over `next`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<CallDestination>,
}

/// A warning about an audio file.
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
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: MediaResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// Lets the caller choose an option by key. Keys are accepted during the prompt.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MenuStepDocument {
    /// The step for each key: `0` to `9`, `*` or `#`.
    pub keys: std::collections::BTreeMap<String, String>,
    /// The next step if no option is chosen.
    pub otherwise: String,
    /// The message to play.
    pub say: Vec<SayDocument>,
    /// How many times to play the prompt if no valid key is pressed. Default: 2.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<i64>,
    /// Seconds to wait for a key after the prompt. Default: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait_s: Option<i64>,
    /// The message played after an invalid key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wrong_key: Option<Vec<SayDocument>>,
}

/// The direction of a message.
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

/// A saved text. Notifications, batches and campaigns use it with the content type `template`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MessageTemplateDocument {
    /// `zh` or `en`. Default: `zh`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<String>,
    /// The name.
    pub name: String,
    /// The text to speak, at most 500 characters. `{name}` is replaced by that variable.
    pub text: String,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MessageTemplateResource {
    pub document: MessageTemplateDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MessageTemplateResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<MessageTemplateResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MessageTemplateWritten {
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: MessageTemplateResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// A newly created API key.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MintedApiKey {
    /// The ID used to revoke the key.
    pub id: String,
    /// The secret key. It is returned only once.
    pub key: String,
}

/// A generated secret.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MintedSecret {
    pub account: String,
    pub key: String,
    pub kind: String,
    pub name: String,
    pub secret: String,
}

/// An account's usage in one calendar month.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct MonthlyUsage {
    /// The applications that had calls.
    pub applications: Vec<ApplicationUsage>,
    /// The call types that occurred.
    #[serde(rename = "callTypes")]
    pub call_types: Vec<CallTypeUsage>,
    /// Every day of the month, oldest first.
    pub days: Vec<DayUsage>,
    /// The month, such as `2026-11`.
    pub month: String,
    pub total: UsageCounts,
    /// The account's time zone, which defines the days.
    pub zone: String,
}

/// The resource to create. The server generates its `sid`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewAccount {
    /// Retention of call records and conversation data, in days. Default: unlimited. Recordings have their own retention period.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cdr_keep_days: Option<i64>,
    /// The account's limits. Default: no account-level limits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limits: Option<LimitsDocument>,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The parent account, whose owners can also act in this sub-account.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parent: Option<String>,
    /// The account status. Default: active.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<String>,
    /// The initial AccountToken, stored hashed. Later changes to this field are ignored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<serde_json::Value>,
    /// The time zone of the account's timestamps. Default: the node's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
}

/// The API key to create.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewApiKey {
    /// Up to 64 allowed IP addresses or ranges, such as `203.0.113.0/24`, `2001:db8::/32` and
    /// `198.51.100.7`. If omitted or empty, any address is allowed. The restriction does not apply to
    /// browser tokens that the key creates.
    #[serde(rename = "allowedAddresses", skip_serializing_if = "Option::is_none")]
    pub allowed_addresses: Option<Vec<String>>,
    /// A label that describes the key's purpose.
    pub label: String,
    /// The key's scopes. At least one is required.
    pub scopes: Vec<Scope>,
}

/// The resource to create. The server generates its `sid`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewApplication {
    /// Receives agents' status and call events. Default: none are sent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent_url: Option<String>,
    /// Whether result callbacks also include `answerime`, the published sample's misspelling. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answerime: Option<bool>,
    /// The default CDR callback URL for click-to-call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// Allowed destination classes. Default: mobiles and landlines.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub destinations: Option<Vec<String>>,
    /// The URL that routes calls to inbound numbers without a `to`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inbound_url: Option<String>,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The result callback URL for notifications and verification codes. Default: no callbacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub notice_url: Option<String>,
    /// Web origins allowed to dial with browser tokens. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origins: Option<Vec<String>>,
    /// Whether to record forwarded calls and agent calls outside queues. Default: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record_agent_calls: Option<bool>,
    /// Recording retention, in days. Default: the node's setting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording_keep_days: Option<i64>,
    /// The lifetime of a recording link, in seconds. Default: the node's setting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording_link_s: Option<i64>,
    /// The callback URL notified when a recording is ready. Default: no callbacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recording_url: Option<String>,
    /// Whether errors use their own HTTP status. Default: false, so the status is always 200, as published.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub semantic_status: Option<bool>,
    /// The default status callback URL for click-to-call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// The initial callback signing secret (Standard Webhooks), stored encrypted. Later changes to this field are ignored: rotate the secret instead, which keeps two active.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub webhook_secret: Option<serde_json::Value>,
}

/// Restrictions for a browser token. All fields are optional.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewBrowserToken {
    /// Lets the page pass the token to PhoneKit as this agent, in place of `pwd`.
    #[serde(rename = "agentNo", skip_serializing_if = "Option::is_none")]
    pub agent_no: Option<String>,
    /// The only caller number that the page can use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller: Option<String>,
    /// The token's user, such as an agent ID in your system. Tokens with the same subject can read and
    /// end the same conversations. If omitted, the token shares its conversations with no other.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// The lifetime in seconds, 1 to 3600. Default: 600.
    #[serde(rename = "ttlS", skip_serializing_if = "Option::is_none")]
    pub ttl_s: Option<u32>,
    /// The `userData` for calls placed by the page.
    #[serde(rename = "userData", skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
}

/// A campaign's message, schedule, retries and caller IDs.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewCampaign {
    /// The application.
    pub appid: String,
    /// Caller ID selection. Default: the application's first caller ID.
    #[serde(rename = "callerIds", skip_serializing_if = "Option::is_none")]
    pub caller_ids: Option<CampaignCallerIds>,
    /// Call limits per callee, across all of the account's campaigns.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caps: Option<CampaignCaps>,
    /// URL for result callbacks. By default, the application's current `notice_url`. In an update, omit
    /// it to keep it, or send an empty string to return to the default.
    #[serde(rename = "cdrUrl", skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// The message, as in a voice notification. `{name}` in a `content` is replaced by the contact
    /// list's `name` column. Required unless `queue` or `flow` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contents: Option<Vec<CampaignContent>>,
    /// Makes the campaign recurring: minute, hour, day of month, month and day of week, in `zone`. Each
    /// run calls the whole list.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cron: Option<String>,
    /// No calls are placed at or after this time (RFC 3339).
    #[serde(rename = "endsAt", skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<String>,
    /// The URL that receives one `campaignFinished` callback when the campaign ends. Default: none.
    #[serde(rename = "finishedUrl", skip_serializing_if = "Option::is_none")]
    pub finished_url: Option<String>,
    /// The confirmation key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishkey: Option<String>,
    /// The audio file played after the confirmation key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishvoice: Option<String>,
    /// Starts customers who answer in this flow, instead of playing `contents`. The contact list's
    /// columns become call variables.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flow: Option<String>,
    /// Dates without calls, in the callee's time zone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub holidays: Option<Vec<String>>,
    /// Returned while `cdrUrl` is inherited. A definition sent with the same URL in both fields inherits.
    #[serde(rename = "inheritedCdrUrl", skip_serializing_if = "Option::is_none")]
    pub inherited_cdr_url: Option<String>,
    /// The default language of the contents: `zh` or `en`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<String>,
    /// A display name.
    pub name: String,
    /// Follows the operator's national calendar: no calls on its holidays, and Monday's hours on its
    /// make-up workdays if `windows` cover Monday to Friday.
    #[serde(rename = "nationalCalendar", skip_serializing_if = "Option::is_none")]
    pub national_calendar: Option<bool>,
    /// Connects customers who answer to this queue, dialling one customer per free agent. `contents` is
    /// then an optional greeting, played once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The replay key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repeatkey: Option<String>,
    /// Retry rules, at most one per outcome.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retries: Option<Vec<CampaignRetry>>,
    /// A `schedules` resource of the account. Calls are made only while it is open, including its
    /// make-up workdays.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schedule: Option<String>,
    /// The earliest time to place calls (RFC 3339).
    #[serde(rename = "startsAt", skip_serializing_if = "Option::is_none")]
    pub starts_at: Option<String>,
    /// The play count, 1 to 3. Default: 2.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<u32>,
    /// Returned in result callbacks for rows without their own `userdata`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userdata: Option<String>,
    /// Calling hours in the callee's time zone. Default: the hours that the operator allows.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub windows: Option<Vec<CallingWindow>>,
    /// The time zone used if it cannot be derived from the number. Default: the account's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
    /// Time zones by number prefix. They override the built-in ones.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zones: Option<Vec<ZoneOfPrefix>>,
}

/// A request to create a conversation.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "action")]
pub enum NewConversation {
    #[serde(rename = "click2call")]
    Click2call(Click2Call),
}

/// The number to add to the do-not-call list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewDoNotCall {
    /// A note, such as the reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The phone number, in any format.
    pub number: String,
}

/// A customer to dial into a flow.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewFlowCall {
    /// The application.
    #[serde(rename = "appSid")]
    pub app_sid: String,
    /// The flow that starts when the customer answers.
    pub flow: String,
    /// The caller ID. Default: the application's first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// A pool to choose the caller ID from.
    #[serde(rename = "fromPool", skip_serializing_if = "Option::is_none")]
    pub from_pool: Option<String>,
    /// The customer's number.
    pub to: String,
    /// Returned in events and the CDR. At most 256 bytes.
    #[serde(rename = "userData", skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
    /// Call variables for prompts, branches, media streams and the screen pop. At most 64, with names of
    /// up to 64 bytes and values of up to 256.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub variables: Option<std::collections::BTreeMap<String, String>>,
}

/// The user to invite.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewInvitation {
    pub email: String,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The user's role. It cannot exceed your own permissions.
    pub role: Role,
}

/// A WebSocket server that speaks the Twilio Media Streams protocol.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewMediaStream {
    /// Whether the call continues while the server listens to both directions. Default: false.
    #[serde(rename = "listenOnly", skip_serializing_if = "Option::is_none")]
    pub listen_only: Option<bool>,
    /// The maximum duration of a two-way stream, in seconds. Default: 1800.
    #[serde(rename = "maxS", skip_serializing_if = "Option::is_none")]
    pub max_s: Option<u32>,
    /// Where the caller goes if a two-way stream breaks or reaches `maxS`. Default: hang up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub otherwise: Option<CallDestination>,
    /// Sent in `customParameters`. At most 64, with names of up to 64 bytes and values of up to 256.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parameters: Option<std::collections::BTreeMap<String, String>>,
    /// A `ws://` or `wss://` URL.
    pub url: String,
}

/// A password change.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NewPassword {
    /// The current password.
    pub current: String,
    /// The new password, 8 to 256 characters.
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
    /// Whether this is the responding node.
    #[serde(rename = "isThis")]
    pub is_this: bool,
    /// When the node's lease expires. It is renewed every second.
    #[serde(rename = "leaseUntil")]
    pub lease_until: String,
    /// The node number.
    pub node: String,
    /// The node's roles: any of `api`, `calls` and `workers`.
    pub roles: Vec<String>,
    #[serde(rename = "startedAt", skip_serializing_if = "Option::is_none")]
    pub started_at: Option<String>,
    /// The node's software version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
}

/// A request with its calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NoticeAnswer {
    /// The call ID. Present if a call was accepted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub callid: Option<String>,
    /// The request's calls, newest first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls: Option<Vec<CallRecord>>,
    /// Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
    /// /docs/errors.
    #[serde(rename = "errorCode", skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// Addition: what was wrong, where, and what was expected.
    #[serde(rename = "errorDetail", skip_serializing_if = "Option::is_none")]
    pub error_detail: Option<String>,
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// The request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request: Option<NoticeRecord>,
    /// The request ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requestid: Option<String>,
    /// `0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
    /// invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
    #[serde(rename = "statusCode")]
    pub status_code: String,
    /// `succ`, or a short error message.
    pub statusmsg: String,
}

/// One item of a message.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NoticeContent {
    /// `voice`: an audio file in the application's media library. `time`: `YYYY-MM-DD`,
    /// `YYYY-MM-DD HH:mm:ss` or `HH:mm`. `money`: an amount in yuan with at most 2 decimals. `number`:
    /// a cardinal number. `digits`: digits and letters, read one by one. Additions: `text`: free text of
    /// at most 500 characters, if the operator has configured text to speech. `template`: the name of a
    /// message template.
    pub content: String,
    /// Addition: the language of this item.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<Lang>,
    /// The type of `content`.
    pub r#type: ContentType,
}

/// An accepted request.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NoticeRecord {
    /// The SoftVersion in the request path.
    #[serde(rename = "apiVersion")]
    pub api_version: String,
    pub appid: String,
    /// When it was accepted.
    pub createtime: String,
    /// The requested caller ID.
    pub from: String,
    pub requestid: String,
    /// `accepted`, `expanding`, `cancelled` or `finished`.
    pub state: String,
    /// The `to` value from the request.
    pub to: String,
    pub userdata: String,
}

/// A voice notification to one number. Scalar values can be strings or numbers. Unknown fields are
/// ignored.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct NoticeRequest {
    /// The application ID.
    pub appid: String,
    /// Addition: the result callback URL. Overrides the application's.
    #[serde(rename = "cdrUrl", skip_serializing_if = "Option::is_none")]
    pub cdr_url: Option<String>,
    /// The items to play, in order.
    pub contents: Vec<NoticeContent>,
    /// Addition: an extension, sent as DTMF one second after the answer and before the contents. 1 to 32
    /// of `0`-`9`, `*` and `#`; each comma adds a pause of one second.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub extension: Option<String>,
    /// The confirmation key. Takes precedence over `repeatkey`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishkey: Option<String>,
    /// An audio file from the application's media library, played after `finishkey`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishvoice: Option<String>,
    /// The caller ID. Default: the application's first allowed caller ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
    #[serde(rename = "fromPool", skip_serializing_if = "Option::is_none")]
    pub from_pool: Option<String>,
    /// Addition: the default language of the contents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<Lang>,
    /// The replay key. The message plays at most 10 times in total.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repeatkey: Option<String>,
    /// Addition: the status callback URL. Overrides the application's.
    #[serde(rename = "statusUrl", skip_serializing_if = "Option::is_none")]
    pub status_url: Option<String>,
    /// The play count, excluding replays that the listener requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<String>,
    /// The number to call: a mobile, or a landline with area code. A +86, 0086 or 86 prefix, spaces,
    /// hyphens and parentheses are accepted.
    pub to: String,
    /// Your own data, returned in the result callback. At most 4 KiB of UTF-8.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub userdata: Option<String>,
    /// Addition: a value for each `{name}` in the contents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub variables: Option<std::collections::BTreeMap<String, String>>,
}

/// A time range on given days of the week.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct OpenHoursDocument {
    /// The days of the week. Default: every day.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub days: Option<Vec<String>>,
    /// `HH:MM`
    pub from: String,
    /// `HH:MM`, later than `from`, up to `24:00`. Use two entries for an overnight range.
    pub to: String,
}

/// An overview of the account's calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Overview {
    pub callbacks: CallbackHealth,
    /// The requested hours in the account's time zone, oldest first, ending with the current hour.
    pub hours: Vec<CallHour>,
    /// Recently failed conversations, newest first.
    pub lately: Vec<FailedConversation>,
    pub live: LiveLoad,
    pub today: CallDay,
}

/// A password confirmation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct OwnPassword {
    pub password: String,
}

/// A password reset link.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PasswordReset {
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    /// The link, for this user only. It is returned only once.
    pub url: String,
}

/// Numbers that become due within one hour.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlannedHour {
    /// The start of the hour.
    pub at: String,
    pub numbers: u32,
}

/// The dry-run result for one number.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlannedNumber {
    /// The earliest call time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<String>,
    /// A description of the rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub because: Option<String>,
    /// The caller ID that would be used.
    #[serde(rename = "callerId", skip_serializing_if = "Option::is_none")]
    pub caller_id: Option<String>,
    /// `called`, `later`, `never` or `refused`.
    pub fate: String,
    /// The number in national format.
    pub number: String,
    /// The deciding rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
}

/// Plays a message.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlayStepDocument {
    /// The next step.
    pub next: String,
    /// The message to play.
    pub say: Vec<SayDocument>,
}

/// The effective limits and defaults.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Policy {
    pub rules: Vec<PolicyRule>,
}

/// A limit or default.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PolicyRule {
    /// The setting's name, including its unit, such as `max_calls` or `ring_ms`.
    pub name: String,
    #[serde(rename = "setBy")]
    pub set_by: PolicySource,
    /// A number or string. Absent if there is no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<serde_json::Value>,
}

/// The source of a limit or default.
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
    /// The number in national format.
    pub number: String,
    /// For a campaign, each content as it is spoken, or its audio file's name. For the do-not-call
    /// list, the note.
    pub texts: Vec<String>,
}

/// An error response (RFC 9457).
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Problem {
    /// The stable error name.
    pub code: String,
    /// What was wrong and what was expected, in the same language as `title`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// The page that explains how to fix the error.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub docs: Option<String>,
    /// The five-digit error code.
    #[serde(rename = "errorCode")]
    pub error_code: String,
    /// The invalid parameter or field.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field: Option<String>,
    /// Identifies this request in the operator's log.
    #[serde(rename = "requestId")]
    pub request_id: String,
    /// The HTTP status.
    pub status: u32,
    /// The error's title: in Chinese if `Accept-Language` prefers it, otherwise in English.
    pub title: String,
    /// The error's URL in the error catalogue.
    pub r#type: String,
}

/// One language's audio clips for speaking numbers, amounts, dates and times.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PromptPack {
    /// `zh` or `en`.
    pub lang: String,
    /// The licence. May be empty.
    pub licence: String,
    /// The pack's complete sentences.
    pub phrases: Vec<String>,
    /// The pack's name and version.
    pub source: String,
    /// The speaker. May be empty.
    pub voice: String,
    /// Warnings for the pack's author.
    pub warnings: Vec<String>,
}

/// The active prompt packs.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PromptPacks {
    #[serde(rename = "promptPacks")]
    pub prompt_packs: Vec<PromptPack>,
    /// Whether the operator has configured text to speech.
    #[serde(rename = "textToSpeech")]
    pub text_to_speech: bool,
}

/// A substitution that is made in every `text` before it is synthesised.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PronunciationDocument {
    /// What is read instead, such as characters that sound the same.
    pub say_as: String,
    /// The word or phrase as it is written. Matching is case-sensitive, and the longest match wins.
    pub text: String,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PronunciationResource {
    pub document: PronunciationDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PronunciationResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<PronunciationResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PronunciationWritten {
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: PronunciationResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// A single sign-on provider.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Provider {
    /// For `/api/v1/oidc/{name}/start`.
    pub name: String,
    /// The label of the sign-in button.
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
    /// The time that determines its queue position (RFC 3339).
    #[serde(rename = "queuedAt")]
    pub queued_at: String,
    /// The customer's number.
    pub to: String,
    /// The number of dial attempts.
    pub tries: i64,
}

/// The pending queue calls.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueCalls {
    /// Oldest first.
    pub calls: Vec<QueueCall>,
}

/// A queue where callers wait for an agent. Membership is set on each agent.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueDocument {
    /// The message played to the agent before the call is connected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent_hears: Option<Vec<SayDocument>>,
    /// Announcements played during the wait.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub announcements: Option<Vec<AnnouncementDocument>>,
    /// Seconds of waiting after which skill requirements are dropped. Default: never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub any_skill_after_s: Option<i64>,
    /// The application whose media library has the audio files. Required if the flow plays any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<String>,
    /// Offers waiting callers a call-back. Default: no offer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub call_back: Option<CallBackDocument>,
    /// The dispositions that agents can assign to a call. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dispositions: Option<Vec<String>>,
    /// Maximum wait in seconds, after which the caller goes to `when_late`. Default: no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_wait_s: Option<i64>,
    /// Maximum waiting callers. Further callers go to `when_full`. Default: no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_waiting: Option<i64>,
    /// The hold music, played in a loop. Default: a ringback tone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub music: Option<String>,
    /// The name.
    pub name: String,
    /// The number of missed calls after which an agent is paused. Default: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pause_after_missed: Option<i64>,
    /// The queue's priority for agents in several queues; higher goes first. Default: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub priority: Option<i64>,
    /// Whether to record calls. Default: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<bool>,
    /// Seconds to ring an agent before trying the next. Default: 20.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ring_s: Option<i64>,
    /// Routes a caller to the agent they spoke to within this many days, if that agent is free. Default: any free agent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub same_agent_days: Option<i64>,
    /// The schedule during which the queue is open. Default: always open.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub schedule: Option<String>,
    /// The service-level target. Default: 80% within 20 seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_level: Option<ServiceLevelDocument>,
    /// Required skills and minimum levels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skills: Option<std::collections::BTreeMap<String, i64>>,
    /// The routing strategy among free agents. Default: longest idle.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub strategy: Option<String>,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// The greeting played before the wait.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub welcome: Option<Vec<SayDocument>>,
    /// The destination outside the schedule. Default: play a message and hang up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when_closed: Option<DestinationDocument>,
    /// The destination when the queue is full. Default: play a message and hang up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when_full: Option<DestinationDocument>,
    /// The destination after the maximum wait. Default: play a message and hang up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when_late: Option<DestinationDocument>,
    /// The destination when no agent is on duty. Default: keep waiting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub when_nobody: Option<DestinationDocument>,
    /// Wrap-up time after each call, in seconds. Default: 0.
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
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueResources {
    /// The cursor for the next page. Absent on the last page.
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

/// Puts the caller in a queue.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueStepDocument {
    /// The next step on queue overflow. Overrides the queue's own destinations.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub otherwise: Option<String>,
    /// The call's priority in the queue; higher goes first. Default: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub priority: Option<i64>,
    /// The queue.
    pub queue: String,
    /// Required skills and minimum levels, in addition to the queue's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skills: Option<std::collections::BTreeMap<String, i64>>,
}

/// One queue's figures.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct QueueSummary {
    /// How often each disposition was chosen. Each agent of a visit has their own.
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
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: QueueResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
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
    /// The failure reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    /// Milliseconds of audio that could not be written in time and were replaced by silence.
    #[serde(rename = "lostMs")]
    pub lost_ms: u64,
    /// The file size, in bytes.
    pub octets: u64,
    #[serde(rename = "readyAt", skip_serializing_if = "Option::is_none")]
    pub ready_at: Option<String>,
    #[serde(rename = "recordingId")]
    pub recording_id: String,
    /// `writing`, `ready`, `failed` (no file) or `deleted`.
    pub state: String,
    /// A new, expiring download link that needs no credentials.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
}

/// A page of recordings.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RecordingPage {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// Newest first.
    pub recordings: Vec<Recording>,
}

/// Recovery codes, for use if the authenticator app is lost.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RecoveryCodes {
    /// Single-use replacements for a two-factor code. They are returned only once.
    #[serde(rename = "recoveryCodes")]
    pub recovery_codes: Vec<String>,
}

/// A rejected line.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RejectedLine {
    /// The line number, from 1.
    pub line: u32,
    pub reason: String,
}

/// The calls of one hour.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ReportHour {
    /// Answered calls, including confirmed ones.
    pub answered: u32,
    /// The start of the hour.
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

/// The deliveries to resend. Filters are combined with AND. `since` or `conversationId` is required.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ResendRequest {
    /// Filter by conversation.
    #[serde(rename = "conversationId", skip_serializing_if = "Option::is_none")]
    pub conversation_id: Option<String>,
    /// If true, only failing callbacks. With the state `pending`, those that are being retried.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failing: Option<bool>,
    /// Created at or after this time (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    /// Filter by state. Default: all failing callbacks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<DeliveryState>,
    /// Created before this time (RFC 3339).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
}

/// The result of a resend.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Resent {
    /// The number of deliveries queued.
    pub resent: u64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ResourceChanges {
    pub changes: Vec<serde_json::Value>,
    /// Problems that must be fixed before any change can be applied.
    pub problems: Vec<String>,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// Suspends a caller ID when fewer than `below_percent` of its last `over_calls` calls were answered.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RestDocument {
    /// A percentage.
    pub below_percent: i64,
    /// The number of calls required before the rate is evaluated.
    pub over_calls: i64,
    /// The suspension time in minutes, after which the rate is evaluated again.
    pub rest_min: i64,
}

/// The call outcome that triggers a retry.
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

/// A user role.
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

/// A new signing secret.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RotatedSecret {
    /// `whsec_` followed by Base64 (Standard Webhooks). It is returned only once.
    pub secret: String,
}

/// A new token.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RotatedToken {
    /// The AccountToken. It is returned only once.
    pub token: String,
}

/// A platform-wide route, which selects trunks by number prefix.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RouteDocument {
    /// The number prefix, which also identifies the route. `+86139`, `0086139` and `139` are equivalent.
    pub prefix: String,
    /// The trunks in failover order. A call uses only those that carry its caller ID.
    pub trunks: Vec<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RouteResource {
    pub document: RouteDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RouteResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<RouteResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RouteWritten {
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: RouteResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// One item of a message, as in a notification's `contents`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SayDocument {
    /// The value to speak, or for `voice` an audio file in the application's media library. `{name}` is replaced by that call variable.
    pub content: String,
    /// For `text`: the audio file to play if it is not synthesised in time. Default: a beep.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fallback: Option<String>,
    /// `zh` or `en`. Default: `zh`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<String>,
    /// `voice`, `text`, `time`, `money`, `number` or `digits`.
    pub r#type: String,
}

/// Business hours, holidays and make-up workdays.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScheduleDocument {
    /// Weekly hours. A day without hours is closed.
    pub hours: Vec<OpenHoursDocument>,
    /// The name.
    pub name: String,
    /// Follows the operator's national calendar: closed on its holidays, and open with Monday's hours on its make-up workdays. `special_days` take precedence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub national_calendar: Option<bool>,
    /// Dates that override the weekly hours. The first matching entry applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub special_days: Option<Vec<SpecialDaysDocument>>,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// The time zone of the hours and dates. Default: the account's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScheduleResource {
    pub document: ScheduleDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScheduleResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<ScheduleResource>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScheduleWritten {
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: ScheduleResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// The type of scheduled work.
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

/// A permission of an API key.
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

/// A two-factor setup that awaits confirmation.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SecondFactor {
    /// The secret, for manual entry in an authenticator app.
    pub secret: String,
    /// The URI to show as a QR code.
    pub uri: String,
}

/// The target percentage of calls to answer within a given time.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ServiceLevelDocument {
    /// A percentage.
    pub percent: i64,
    /// The time in seconds.
    pub within_s: i64,
}

/// A session.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Session {
    /// The IP address at sign-in.
    pub address: String,
    #[serde(rename = "createdAt")]
    pub created_at: String,
    /// Whether this is the current session.
    pub current: bool,
    /// When the session expires unless it is refreshed.
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    pub id: String,
    /// When the session was last refreshed.
    #[serde(rename = "lastUsedAt")]
    pub last_used_at: String,
    /// The browser's user agent.
    #[serde(rename = "userAgent")]
    pub user_agent: String,
}

/// The session timer values to offer.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SessionIntervalsDocument {
    /// The session interval, in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub interval_s: Option<i64>,
    /// The minimum session interval accepted from the peer, in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_s: Option<i64>,
    /// The side that refreshes the session. Default: the peer chooses.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refresher: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SessionList {
    /// Active sessions, newest first.
    pub sessions: Vec<Session>,
}

/// The available sign-in options.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SignInOptions {
    /// Whether invitations and password reset links are emailed, and users can request a reset. If
    /// false, a link's creator must pass it on.
    pub mail: bool,
    pub oidc: Vec<Provider>,
}

/// A signed-in user.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SignedIn {
    /// The token for `Authorization: Bearer`. Valid for ten minutes.
    #[serde(rename = "accessToken")]
    pub access_token: String,
    /// The expiry time. Refresh the session before then.
    #[serde(rename = "expiresAt")]
    pub expires_at: String,
    pub me: Me,
}

/// The output format of a SIP trace.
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

/// A call in a SIP trace.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SipLeg {
    /// The attempt numbers, from 0, with one per trunk tried.
    pub attempts: Vec<u32>,
    #[serde(rename = "callId")]
    pub call_id: String,
}

/// One SIP message. Its credentials are removed.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SipMessage {
    pub at: String,
    /// The attempt number, from 0.
    pub attempt: u32,
    pub cseq: String,
    pub direction: MessageDirection,
    /// The call ID.
    pub leg: String,
    /// The platform's address.
    pub local: String,
    /// The method, for a request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub method: Option<String>,
    /// The carrier's address.
    pub remote: String,
    /// Whether the message is a retransmission.
    pub repeated: bool,
    #[serde(rename = "startLine")]
    pub start_line: String,
    /// The status code, for a response.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<u32>,
    /// The full message.
    pub text: String,
    /// `udp`, `tcp` or `tls`.
    pub transport: String,
}

/// A date or date range.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SpecialDaysDocument {
    /// The first date, `YYYY-MM-DD`.
    pub from: String,
    /// The hours on these dates. Default: closed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hours: Option<Vec<HoursDocument>>,
    /// A display name, such as `Spring Festival`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// The last date. Default: the first date.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// The language of a text.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SpeechLanguage {
    #[default]
    #[serde(rename = "zh")]
    Zh,
    #[serde(rename = "en")]
    En,
}

impl SpeechLanguage {
    pub const ALL: &[Self] = &[Self::Zh, Self::En];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Zh => "zh",
            Self::En => "en",
        }
    }
}

/// A text to speak.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SpeechRequest {
    /// Default: `zh`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lang: Option<SpeechLanguage>,
    /// At most 500 characters once the variables are filled in. `{name}` is replaced by that variable.
    pub text: String,
    /// A value for each `{name}` in the text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub variables: Option<std::collections::BTreeMap<String, String>>,
}

/// A step. Set exactly one field.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct StepDocument {
    /// Sends an HTTP request to your backend.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ask: Option<AskStepDocument>,
    /// Branches on a call variable.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub choose: Option<ChooseStepDocument>,
    /// Collects digits, such as a customer number or postal code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub collect: Option<CollectStepDocument>,
    /// Ends the call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hang_up: Option<HangUpStepDocument>,
    /// Branches on business hours.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hours: Option<HoursStepDocument>,
    /// Lets the caller choose an option by key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub menu: Option<MenuStepDocument>,
    /// Plays a message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub play: Option<PlayStepDocument>,
    /// Puts the caller in a queue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<QueueStepDocument>,
    /// Connects the call to a WebSocket, such as a voice agent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stream: Option<StreamStepDocument>,
    /// Transfers the call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transfer: Option<TransferStepDocument>,
    /// Records a voicemail.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub voicemail: Option<VoicemailStepDocument>,
}

/// Connects the call to a WebSocket server that speaks the Twilio Media Streams protocol.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct StreamStepDocument {
    /// Whether the flow continues at once, while the server listens until the call ends. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub listen_only: Option<bool>,
    /// The maximum duration of a two-way stream, in seconds. Default: 1800.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_s: Option<i64>,
    /// The steps that the server may choose. The first is the default.
    pub next: Vec<String>,
    /// The next step if the stream fails, breaks or reaches `max_s`.
    pub otherwise: String,
    /// Sent in `customParameters`, with the call's variables. At most 64.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parameters: Option<std::collections::BTreeMap<String, String>>,
    /// The server's `ws://` or `wss://` URL.
    pub url: String,
    /// The connection timeout, in seconds. Default: 5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wait_s: Option<i64>,
}

/// The platform's status.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SystemStatus {
    /// Active calls on all nodes.
    #[serde(rename = "callsNow")]
    pub calls_now: u64,
    pub config: ConfigStatus,
    pub database: DatabaseStatus,
    /// The disk that holds this node's data folder.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disk: Option<DiskStatus>,
    pub nodes: Vec<NodeStatus>,
    /// This node's software version.
    pub version: String,
}

/// `delivered` for a 2xx response, `rejected` for any other response, `blocked` if `callbacks.allow`
/// excludes the address, and `failed` if there was no response for another reason.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum TestEventOutcome {
    #[default]
    #[serde(rename = "delivered")]
    Delivered,
    #[serde(rename = "rejected")]
    Rejected,
    #[serde(rename = "blocked")]
    Blocked,
    #[serde(rename = "failed")]
    Failed,
}

impl TestEventOutcome {
    pub const ALL: &[Self] = &[Self::Delivered, Self::Rejected, Self::Blocked, Self::Failed];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Delivered => "delivered",
            Self::Rejected => "rejected",
            Self::Blocked => "blocked",
            Self::Failed => "failed",
        }
    }
}

/// The test event to send.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TestEventRequest {
    pub target: TestEventTarget,
}

/// A test event and the receiver's response.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TestEventResult {
    pub attempt: CallbackAttempt,
    /// The signed request body.
    pub body: String,
    /// The `webhook-id`.
    pub id: String,
    pub outcome: TestEventOutcome,
    pub url: String,
}

/// One of an application's callback URLs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum TestEventTarget {
    #[default]
    #[serde(rename = "notice_url")]
    NoticeUrl,
    #[serde(rename = "status_url")]
    StatusUrl,
    #[serde(rename = "cdr_url")]
    CdrUrl,
    #[serde(rename = "recording_url")]
    RecordingUrl,
    #[serde(rename = "agent_url")]
    AgentUrl,
}

impl TestEventTarget {
    pub const ALL: &[Self] = &[Self::NoticeUrl, Self::StatusUrl, Self::CdrUrl, Self::RecordingUrl, Self::AgentUrl];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::NoticeUrl => "notice_url",
            Self::StatusUrl => "status_url",
            Self::CdrUrl => "cdr_url",
            Self::RecordingUrl => "recording_url",
            Self::AgentUrl => "agent_url",
        }
    }
}

/// A timeline event.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TimelineEvent {
    pub at: String,
    /// Event details, which depend on `kind`.
    pub detail: serde_json::Value,
    /// The event type: `accepted`, `dialling`, `ringing`, `answered`, `key_pressed`, …
    pub kind: String,
    /// The position in the conversation, from 0.
    pub seq: u32,
}

/// A summary of the conversation.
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
    /// `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`.
    pub kind: String,
    /// The failure reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<Bilingual>,
    #[serde(rename = "requestId")]
    pub request_id: String,
    /// `answered` or `failed`, once the conversation has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<String>,
    /// When its request was accepted.
    #[serde(rename = "startedAt")]
    pub started_at: String,
    /// `queued`, `dialing`, `ringing`, `answered` or `ended`.
    pub state: String,
    /// The called number. For click-to-call, the callee.
    pub to: String,
    /// The request's user data.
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
    /// Whether `mos` is low enough for the CDR filter `quality=poor`.
    #[serde(rename = "isPoorQuality", skip_serializing_if = "Option::is_none")]
    pub is_poor_quality: Option<bool>,
    /// The position in the conversation, from 0.
    pub leg: u32,
    /// The caller ID shown; on an incoming leg, the caller's number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<String>,
    /// The estimated mean opinion score (ITU-T G.107), from 1 to 4.5, once an answered leg has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mos: Option<f64>,
    pub number: String,
    /// `completed`, `no-answer`, `time-out` or `failed`, once the leg has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<String>,
    /// `caller`, `callee` or `third_party`.
    pub party: String,
    /// Media quality, once the leg has ended and if it had media.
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
    /// The last trunk used.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunk: Option<String>,
}

/// Certificates to trust instead of the system trust store. Set either `ca…` or `fingerprint`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TlsDocument {
    /// CA certificates in PEM format.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ca: Option<String>,
    /// The SHA-256 fingerprint of the only trusted certificate. Its contents are not checked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fingerprint: Option<String>,
}

/// Transfers the call.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TransferStepDocument {
    /// The next step if there is no answer. Default: hang up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub otherwise: Option<String>,
    /// The ring timeout, in seconds. Default: 30.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ring_s: Option<i64>,
    /// The destination.
    pub to: DestinationDocument,
}

/// A trunk, as seen by this node.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Trunk {
    /// The host and port, or only the host if the port comes from SRV records.
    pub address: String,
    pub counts: TrunkCounts,
    /// The carrier's response or the local error.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
    /// Who started the drain.
    #[serde(rename = "drainedBy", skip_serializing_if = "Option::is_none")]
    pub drained_by: Option<String>,
    /// Whether the trunk is draining. It gets no new calls until resumed.
    pub draining: bool,
    #[serde(rename = "drainingSince", skip_serializing_if = "Option::is_none")]
    pub draining_since: Option<String>,
    pub enabled: bool,
    /// Recent REGISTER and OPTIONS messages, oldest first. Omitted in lists.
    #[serde(rename = "lastMessages", skip_serializing_if = "Option::is_none")]
    pub last_messages: Option<Vec<TrunkMessage>>,
    pub load: TrunkLoad,
    pub name: String,
    /// The node that reports this state.
    pub node: String,
    /// The OPTIONS status, if probing is enabled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub probe: Option<TrunkProbe>,
    /// The registration status, if the trunk uses registration.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub registration: Option<TrunkRegistration>,
    /// When the trunk entered this state. Absent if it is disabled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    pub state: TrunkState,
    /// `udp`, `tcp` or `tls`.
    pub transport: String,
    /// If the trunk is down, the latest time at which a call is tried again, if known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
    /// Why the trunk is down: `not_registered`, `options_silent`, `calls_refused` or `calls_silent`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
}

/// A trunk's call counters since this node started.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkCounts {
    pub answered: u64,
    /// The answer-seizure ratio: answered calls divided by answered and failed calls, 0 to 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub asr: Option<f64>,
    pub dialled: u64,
    /// Unanswered calls by SIP status or end reason, for the ten most frequent.
    #[serde(rename = "failedByCode")]
    pub failed_by_code: std::collections::BTreeMap<String, u64>,
    /// Calls that failed over to the next trunk.
    #[serde(rename = "failedOver")]
    pub failed_over: u64,
    /// Calls that skipped the trunk while it was down or draining.
    pub skipped: u64,
}

/// A SIP trunk to a carrier. Only `name` and `uri` are required.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkDocument {
    /// Further addresses or CIDR ranges that may send inbound calls, besides `uri`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub accept_from: Option<Vec<String>>,
    /// The form of the caller ID, with the values of `number_format`. Default: `e164` if `number_format` is, otherwise `national`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller_format: Option<serde_json::Value>,
    /// Codecs to offer, in order of preference. Default: pcma, pcmu.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub codecs: Option<Vec<String>>,
    /// The SIP domain in the Request-URI, To and the registration, as IMS lines need it. It is never resolved: messages go to `uri`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<String>,
    /// Whether calls can use the trunk. Default: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub enabled: Option<bool>,
    /// The domain of From and of the identity header. Default: `domain`, otherwise our address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_domain: Option<String>,
    /// The From user, in place of the caller ID. The identity header keeps the caller ID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_user: Option<String>,
    /// The trunk's area code, such as `010`. Mobiles from other areas are dialled with a leading 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub home_area: Option<String>,
    /// The header that carries the caller ID in addition to From. Default: P-Asserted-Identity.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub identity: Option<String>,
    /// Maximum concurrent calls. Default: no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_calls: Option<i64>,
    /// Maximum new calls per second. Default: no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_cps: Option<i64>,
    /// Addresses or CIDR ranges that may send media, besides those of the SDP and the trunk.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub media_from: Option<Vec<String>>,
    /// The name that caller IDs refer to.
    pub name: String,
    /// The number format that the carrier expects. Default: national.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub number_format: Option<serde_json::Value>,
    /// The digest authentication password, stored encrypted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password: Option<serde_json::Value>,
    /// The OPTIONS interval, in seconds; 0 disables it. Default: 30.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub probe_s: Option<i64>,
    /// Whether to register with the carrier. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub register: Option<bool>,
    /// The requested registration expiry, in seconds. The registrar can override it. Default: 3600.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub register_expires_s: Option<i64>,
    /// The user part of the registered address. Default: `username`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub register_user: Option<String>,
    /// Follows media whose source changes without a re-INVITE, as behind NAT. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub relatch: Option<bool>,
    /// Whether to use reliable provisional responses (RFC 3262). Default: when the peer requests them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reliable: Option<String>,
    /// Session timers (RFC 4028). Default: 30 minutes, and the peer chooses the refresher.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub session_timer: Option<serde_json::Value>,
    /// SRTP with keys in the SDP (SDES). Use it with TLS, which protects the keys. Default: off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub srtp: Option<String>,
    /// Trusted certificates, for `transport=tls` only. Default: the system trust store.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tls: Option<TlsDocument>,
    /// The carrier's SIP URI.
    pub uri: String,
    /// Adds `;user=phone` to the Request-URI, To, From and the identity header. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user_phone: Option<bool>,
    /// The digest authentication username.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub username: Option<String>,
}

/// All trunks.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkList {
    /// Sorted by name. The list is not paginated.
    pub trunks: Vec<Trunk>,
}

/// A trunk's current load.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkLoad {
    pub calls: u32,
    /// Calls sent in the last second.
    pub cps: u32,
    #[serde(rename = "maxCalls", skip_serializing_if = "Option::is_none")]
    pub max_calls: Option<u32>,
    #[serde(rename = "maxCps", skip_serializing_if = "Option::is_none")]
    pub max_cps: Option<u32>,
}

/// A SIP message outside a call, with credentials removed.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkMessage {
    pub at: String,
    pub direction: MessageDirection,
    /// The platform's address.
    pub local: String,
    /// The carrier's address.
    pub remote: String,
    /// The full message.
    pub text: String,
}

/// A trunk's OPTIONS probe status.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkProbe {
    /// The OPTIONS interval, in seconds.
    #[serde(rename = "everyS")]
    pub every_s: u32,
    /// When the last probe was answered or timed out.
    #[serde(rename = "lastAt", skip_serializing_if = "Option::is_none")]
    pub last_at: Option<String>,
    /// The round-trip time of the last probe, if it was answered.
    #[serde(rename = "roundTripMs", skip_serializing_if = "Option::is_none")]
    pub round_trip_ms: Option<f64>,
    /// Consecutive unanswered probes.
    #[serde(rename = "silentTimes")]
    pub silent_times: u32,
}

/// A trunk's SIP registration.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkRegistration {
    /// The expiry time.
    #[serde(rename = "expiresAt", skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<String>,
    /// The SIP status of the last attempt.
    #[serde(rename = "lastCode", skip_serializing_if = "Option::is_none")]
    pub last_code: Option<u32>,
    /// `registered`, `not_registered`, or `pending` before the first response.
    pub state: String,
    /// The registrar's response or the local error at the last failure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkResource {
    pub document: TrunkDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TrunkResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<TrunkResource>,
}

/// A trunk's state.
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
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: TrunkResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
}

/// The result of a do-not-call upload.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UploadedDoNotCall {
    /// The count of numbers added.
    pub added: u64,
    /// Numbers that the file repeats.
    pub duplicates: u64,
    /// The count of numbers that were already listed.
    pub known: u64,
    /// The first 10,000 rejected rows.
    pub reasons: Vec<RejectedLine>,
    /// Rows that were rejected in whole or in part, including a header row.
    pub rejected: u64,
}

/// The result of a contact list upload.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UploadedList {
    /// The count of numbers added.
    pub added: u32,
    /// The number of duplicate rows. The first occurrence is kept.
    pub duplicates: u32,
    /// The number of rejected rows. `rejected.csv` gives the reasons.
    pub rejected: u32,
    /// The count of numbers now in the campaign.
    pub total: u32,
}

/// Totals of ended calls, counted when they started.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UsageCounts {
    pub answered: u64,
    /// Talk time with each leg rounded up to whole minutes. Includes agents' legs over a trunk.
    #[serde(rename = "billableMinutes")]
    pub billable_minutes: u64,
    /// Each click-to-call leg counts as one call, and so does each contact-centre conversation.
    pub calls: u64,
    /// Total talk time of these calls, in seconds.
    #[serde(rename = "talkS")]
    pub talk_s: u64,
}

/// A user.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct User {
    pub email: String,
    #[serde(rename = "lastSignInAt", skip_serializing_if = "Option::is_none")]
    pub last_sign_in_at: Option<String>,
    /// `console`, or `file:NAME` if a resource document defines the user.
    #[serde(rename = "managedBy")]
    pub managed_by: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub role: Role,
    /// Whether two-factor authentication is on.
    #[serde(rename = "secondFactor")]
    pub second_factor: bool,
    pub state: UserState,
}

/// The fields to update. Omitted fields are unchanged.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserChange {
    /// Whether sign-in is disabled. Disabling a user ends their sessions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disabled: Option<bool>,
    /// The display name. An empty string clears it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<Role>,
}

/// A console user.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserDocument {
    /// Whether sign-in is disabled. Default: false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disabled: Option<bool>,
    /// The email address used to sign in.
    pub email: String,
    /// A display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The initial password, stored hashed. Later changes to this field are ignored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password: Option<serde_json::Value>,
    /// The user's role.
    pub role: String,
}

/// The account's users.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserList {
    /// Sorted by email address, including invited users.
    pub users: Vec<User>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserResource {
    pub document: UserDocument,
    /// The resource's key in the collection.
    pub key: String,
    /// The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.
    pub owner: String,
    /// The resource's secrets by field name. Equal fingerprints mean equal secrets.
    pub secrets: std::collections::BTreeMap<String, serde_json::Value>,
    #[serde(rename = "updatedAt")]
    pub updated_at: String,
    /// Increases by one with each change. Also sent as the `ETag`.
    pub version: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UserResources {
    /// The cursor for the next page. Absent on the last page.
    #[serde(rename = "nextCursor", skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    pub resources: Vec<UserResource>,
}

/// A user's status.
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
    /// Generated secrets. They are returned only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minted: Option<Vec<serde_json::Value>>,
    pub resource: UserResource,
    /// Callback URLs that this server blocks. They do not prevent saving.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warnings: Option<Vec<String>>,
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

/// Records a voicemail after a tone. It is stored and reported as a recording.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct VoicemailStepDocument {
    /// Maximum message length, in seconds. Default: 120.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_s: Option<i64>,
    /// The next step. Default: hang up.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// The message played before the tone.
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

/// The time zone for a number prefix.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ZoneOfPrefix {
    /// The number prefix, such as `+1212` or `0991`.
    pub prefix: String,
    /// The IANA time zone name.
    pub zone: String,
}
