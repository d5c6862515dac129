// Written by `cargo xtask sdk` from openapi/openapi.json: change the API, not this file.

/** The details submitted by a link's recipient. */
export interface Acceptance {
  /** The two-factor code, if the user has two-factor authentication. */
  code?: string;
  /** The user's display name. */
  name?: string;
  /** The new password, 8 to 256 characters. */
  password: string;
  /** The value after `#token=` in the link. */
  token: string;
}

/** A stored flow call. */
export interface AcceptedFlowCall {
  /** The conversation ID. */
  conversationSid: string;
}

/** A stored queue call. */
export interface AcceptedQueueCall {
  /** The ID of the queue call, and of its conversation once it is dialled. */
  conversationSid: string;
}

/** A tenant. Only `sid` is required. A token is generated if none is given. */
export interface AccountDocument {
  /** Retention of call records and conversation data, in days. Default: unlimited. Recordings have their own retention period. */
  cdr_keep_days?: number;
  /** The account's limits. Default: no account-level limits. */
  limits?: LimitsDocument;
  /** A display name. */
  name?: string;
  /** The parent account, whose owners can also act in this sub-account. */
  parent?: string;
  /** The AccountSid. */
  sid: string;
  /** The account status. Default: active. */
  status?: "active" | "suspended";
  /** The initial AccountToken, stored hashed. Later changes to this field are ignored. */
  token?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** The time zone of the account's timestamps. Default: the node's. */
  zone?: string;
}

/** An account's name. */
export interface AccountName {
  name: string;
  sid: string;
}

export interface AccountResource {
  document: AccountDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface AccountResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: AccountResource[];
}

export interface AccountWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: AccountResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** Adds a third party to a two-party conversation. */
export interface AddCall {
  /** The third party's number. */
  callee: string | number;
  /** The caller ID shown to the third party. */
  calleeCli?: string | number;
  /** Addition: the name of a caller-ID pool, instead of `calleeCli`. */
  calleeCliPool?: string | number;
  /** The audio played only to the third party after answering. */
  calleeVoice?: string | number;
  /** The audio played only to the caller during `calleeVoice`. */
  callerVoice?: string | number;
  /** As in click2call. */
  failVoice?: string | number;
  /** The audio played to the caller before the third party is dialled. */
  greetVoice?: string | number;
  /** Whether to start recording, if the call is not already being recorded. */
  record?: number | "0" | "1" | "2" | "true" | "false" | boolean;
  /** As in click2call. */
  ringbackMode?: number | "0" | "1";
  /** As in click2call. */
  ringbackVoice?: string | number;
  /** The third party's ring timeout in seconds, at most 600. Omit it or send 0 for 120. */
  timeout?: number | string;
}

/** The result of adding a number. */
export interface AddedDoNotCall {
  /** False if the number was already listed. */
  added: boolean;
}

/** An operation, with the parameters that PhoneKit takes for it. */
export interface AgentAction {
  /**
   * `login`, `logout`, `ready`, `pause`, `callOut`, `answer`, `hangup`, `bridge`, `holdCall`,
   * `retrieveCall`, `mute`, `unmute`, `transfer`, `consult`, `consultCancel`, `consultComplete`,
   * `conference`, `monitor`, `whisper`, `barge`, `sendDtmf` or `disposition`.
   */
  action: string;
  /** The other agent, for `transfer`, `consult`, `monitor`, `whisper` and `barge`. */
  agentNo?: string;
  /** Default: the application that the agent signed in to, else their first. */
  appSid?: string;
  /**
   * The call that the operation is meant for. It is refused if that is not the agent's current
   * call or, for supervision, the other agent's. For `disposition`: any call that the agent
   * answered.
   */
  conversationSid?: string;
  /** For `sendDtmf`: 1 to 32 of `0`-`9`, `*` and `#`. */
  digits?: string;
  /**
   * For `disposition`: one of the `dispositions` of the call's queue or, without one, of the
   * agent's queues.
   */
  disposition?: string;
  /** A flow, for `transfer`. */
  flow?: string;
  /** An outside number, for `transfer` and `consult`. */
  number?: string;
  /** For `pause`: at most 64 characters. */
  pauseCause?: string;
  /** For `login`: `1` SIP, `2` PSTN, `3` WebPhone. Default: the agent's `phone`. */
  phoneType?: string;
  /** A queue, for `transfer`. */
  queue?: string;
  /** For `callOut`: at most 256 bytes. */
  userData?: string;
  /** For `callOut`: the number to call. */
  userNumber?: string;
  /** For `login`: `1` ready (default), `2` paused. */
  workStatus?: string;
}

/** An accepted operation. */
export interface AgentActionResult {
  /** The new conversation, for `callOut`. */
  conversationSid?: string;
}

/** A contact centre agent. */
export interface AgentDocument {
  /** The applications that the agent works for. Default: all. */
  applications?: string[];
  /** Whether the phone answers automatically after a tone. Default: false. */
  auto_answer?: boolean;
  /** The caller ID for the agent's outbound calls. Default: the application's first. */
  caller_id?: string;
  /** A pool to choose the caller ID from. Takes precedence over `caller_id`. */
  caller_id_pool?: string;
  /** A display name. */
  name?: string;
  /** The agent number (`agentNo`), used for sign-in and internal calls. */
  number: string;
  /** The phone bar password (`pwd`), stored hashed. */
  password?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** The phone to use if none is chosen at sign-in. Default: the browser. */
  phone?: "browser" | "sip" | "pstn";
  /** The agent's PSTN phone, mobile or landline. Calls to it are ordinary chargeable calls. */
  pstn_number?: string;
  /** The agent's queues, each with a tier. A higher tier is offered calls only when no agent in a lower tier is free. */
  queues?: Record<string, number>;
  /** Whether calls go to the agent's PSTN phone while the agent is signed off. Default: false. */
  reached_off_duty?: boolean;
  /** The password of the agent's SIP phone, which registers as `number@account`. Stored encrypted. Omit it if the agent has no SIP phone. */
  sip_password?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** The agent's skills, each with a level from 1 (lowest) to 10 (highest). */
  skills?: Record<string, number>;
  /** The console user linked to this agent. That user needs no agent password. */
  user?: string;
}

/** A page of an agent's periods. */
export interface AgentHistory {
  /** Absent on the last page. */
  nextCursor?: string;
  periods: AgentPeriod[];
}

/** Time that an agent spent in one activity. */
export interface AgentPeriod {
  /** `ready`, `paused`, `ringing`, `talking` or `wrap_up`. */
  activity: string;
  durationMs: number;
  /** Absent for the current period. */
  endedAt?: string;
  pauseCause?: string;
  startedAt: string;
}

/** The agents who were signed in or had calls. */
export interface AgentReport {
  agents: AgentSummary[];
  since: string;
  until: string;
  zone: string;
}

export interface AgentResource {
  document: AgentDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface AgentResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: AgentResource[];
}

/** An agent's live state. */
export interface AgentState {
  /** `signed_off`, `ready`, `paused`, `ringing`, `talking` or `wrap_up`. */
  activity: string;
  /** The agent's number. */
  agentNo: string;
  /** Calls connected today. */
  callsToday: number;
  /** The current call. */
  conversationId?: string;
  /** False also for an agent who is reached off duty. */
  isSignedIn: boolean;
  /** Whether a SIP phone is registered. */
  isSipRegistered: boolean;
  /** The agent's name. */
  name?: string;
  /** Present while the agent is paused. */
  pauseCause?: string;
  /**
   * The phone that a call would ring: `1` SIP, `2` PSTN, `3` WebPhone. Absent if none can be
   * reached.
   */
  phoneType?: string;
  /** The agent's queues. */
  queues: string[];
  /** When the activity began, RFC 3339. */
  since: string;
}

/** One agent's metrics. */
export interface AgentSummary {
  /** The time spent `ready`, `paused`, `ringing`, `talking` and in `wrap_up`. */
  activityMs: Record<string, number>;
  agentNo: string;
  averageHandleMs?: number;
  /** Finished calls that the agent took or placed. */
  calls: number;
  holdMs: number;
  /** Offers that rang out or were declined. */
  missed: number;
  name?: string;
  /**
   * Queue visits that the agent answered or took over. Talk, hold, wrap-up and handle time cover
   * the agent's own part of queue visits.
   */
  queueCalls: number;
  talkMs: number;
  wrapUpMs: number;
}

/** Parameters for PhoneKit's `initial`. */
export interface AgentToken {
  /** The agent's number. */
  agentNo: string;
  /** The application. */
  appSid: string;
  /** Valid for a day, while the user stays signed in. */
  token: string;
}

export interface AgentWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: AgentResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** An announcement for waiting callers. `{position}` is their position, and `{wait_min}` is the wait in minutes, estimated from recent calls. */
export interface AnnouncementDocument {
  /** Seconds before the first announcement. Default: 30. */
  after_s?: number;
  /** The repeat interval, in seconds. Default: play once. */
  every_s?: number;
  /** The message to play. */
  say: SayDocument[];
}

/** An API key, without its secret. */
export interface ApiKey {
  /** The allowed IP addresses. Absent if any address is allowed. */
  allowedAddresses?: string[];
  createdAt: string;
  id: string;
  label: string;
  revokedAt?: string;
  scopes: string[];
}

/** A page of the account's keys. */
export interface ApiKeyList {
  /** Newest first, including revoked keys. */
  apiKeys: ApiKey[];
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
}

/** An application. Only `sid` is required. A signing secret is generated if none is given. */
export interface ApplicationDocument {
  /** Receives agents' status and call events. Default: none are sent. */
  agent_url?: string;
  /** Whether result callbacks also include `answerime`, the published sample's misspelling. Default: false. */
  answerime?: boolean;
  /** The default CDR callback URL for click-to-call. */
  cdr_url?: string;
  /** Allowed destination classes. Default: mobiles and landlines. */
  destinations?: Array<"mobile" | "landline" | "toll_free400" | "toll_free800" | "short" | "foreign">;
  /** The URL that routes calls to inbound numbers without a `to`. */
  inbound_url?: string;
  /** A display name. */
  name?: string;
  /** The result callback URL for notifications and verification codes. Default: no callbacks. */
  notice_url?: string;
  /** Web origins allowed to dial with browser tokens. Default: none. */
  origins?: string[];
  /** Whether to record forwarded calls and agent calls outside queues. Default: true. */
  record_agent_calls?: boolean;
  /** Recording retention, in days. Default: the node's setting. */
  recording_keep_days?: number;
  /** The lifetime of a recording link, in seconds. Default: the node's setting. */
  recording_link_s?: number;
  /** The callback URL notified when a recording is ready. Default: no callbacks. */
  recording_url?: string;
  /** Whether errors use their own HTTP status. Default: false, so the status is always 200, as published. */
  semantic_status?: boolean;
  /** The appid. */
  sid: string;
  /** The default status callback URL for click-to-call. */
  status_url?: string;
  /** The initial callback signing secret (Standard Webhooks), stored encrypted. Later changes to this field are ignored: rotate the secret instead, which keeps two active. */
  webhook_secret?: string | {
    fingerprint?: string;
    set: boolean;
  };
}

export interface ApplicationResource {
  document: ApplicationDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface ApplicationResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: ApplicationResource[];
}

/** The usage of one application. */
export interface ApplicationUsage {
  /** The appid. Empty if unknown. */
  application: string;
  /** The application's name. Absent if it was deleted. */
  name?: string;
  usage: UsageCounts;
}

export interface ApplicationWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: ApplicationResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** The changes made or, with `plan`, the changes that would be made. */
export interface ApplyAnswer {
  /** Whether any field changed on both sides. Such fields keep their stored value. */
  conflicts: boolean;
  /** Generated secrets. They are returned only once. */
  minted?: MintedSecret[];
  /** The plan as data, with one step per resource. */
  plan: unknown;
  /** The plan as readable text. */
  text: string;
}

/** Options for applying documents. */
export interface ApplyOptions {
  /** Resolves conflicts in favour of the file. */
  force?: boolean;
  /**
   * Deletes resources that the file set applied earlier and no longer contains. Rejected unless the
   * file's `set_given` is true, meaning that its set was chosen explicitly.
   */
  prune?: boolean;
}

/** The documents to apply. */
export interface ApplyRequest {
  /**
   * Documents as packed by `yunling apply`: `{set, set_given, resources: [{kind, account, key, doc,
   * secrets, blob, origin}]}`. Secrets are in plain text.
   */
  files: unknown[];
  options?: ApplyOptions;
}

/** Sends the call's variables to your backend in a signed POST. The expected response is `{"next": "step", "keep": {"name": "text"}}`. */
export interface AskStepDocument {
  /** The steps that the response may choose. The first is the default. */
  next: string[];
  /** The next step if there is no response, or it names an unlisted step. */
  otherwise: string;
  /** The request URL. */
  url: string;
  /** The response timeout, in seconds. Default: 5. */
  wait_s?: number;
}

/** An audit log entry. */
export interface AuditEntry {
  /**
   * The account that owns the changed object. Absent in an account's own log and for platform
   * objects.
   */
  accountSid?: string;
  /** The action, such as `api_key.mint` or `resource.update`. */
  action: string;
  at: string;
  /** Details of the change, without secrets. */
  detail: unknown;
  id: string;
  /** The changed object, such as `application/demo`. */
  object: string;
  /** The actor: a credential, user or file set. */
  who: string;
}

/** A page of audit log entries. */
export interface AuditPage {
  /** Newest first. */
  entries: AuditEntry[];
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
}

/** A batch voice notification. */
export interface Batch {
  /** The appid. */
  application: string;
  /** When the batch resumes automatically, if it is waiting for the allowed calling hours. */
  closedUntil?: string;
  counts: BatchCounts;
  createdAt: string;
  /** The number of duplicate entries dropped. */
  duplicates: number;
  /** The estimated end time at the current rate. Absent if the batch is not progressing. */
  estimatedEndAt?: string;
  /** When the last number got its result. */
  finishedAt?: string;
  /**
   * Set while the platform has paused the batch: `speech_unavailable` or `speech_not_set_up`.
   * Resume it once the cause is fixed.
   */
  pauseReason?: string;
  /** Results per second over the last minute. */
  ratePerS: number;
  /** The `requestid` returned when the request was accepted. */
  requestId: string;
  /**
   * `running`, `paused`, `cancelled` or `finished`. A cancelled batch has ended once `finishedAt` is
   * set.
   */
  state: string;
  /** The count of distinct numbers, which is the sum of the counts by outcome. */
  total: number;
}

/** A batch's numbers by outcome. */
export interface BatchCounts {
  /** Answered. */
  answered: number;
  /** Cancelled before dialling. */
  cancelled: number;
  /** Dialled but failed. */
  failed: number;
  /** Calls in progress. */
  inProgress: number;
  /** Invalid numbers. */
  invalid: number;
  /** Blocked by a rule or limit. */
  refused: number;
  /** Rang without an answer. */
  unanswered: number;
  /** Waiting for their turn or for a free channel. */
  waiting: number;
}

/**
 * A voice notification to many numbers. Scalar values can be strings or numbers. Unknown fields are
 * ignored.
 */
export interface BatchNoticeRequest {
  /** The application ID. */
  appid: string | number;
  /** Addition: the result callback URL. Overrides the application's. */
  cdrUrl?: string | number;
  /** The items to play, in order. */
  contents: NoticeContent[];
  /** The confirmation key. Takes precedence over `repeatkey`. */
  finishkey?: string | number;
  /** An audio file from the application's media library, played after `finishkey`. */
  finishvoice?: string | number;
  /** The caller ID. Default: the application's first allowed caller ID. */
  from?: string | number;
  /** Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`. */
  fromPool?: string | number;
  /** Addition: the default language of the contents. */
  lang?: Lang;
  /** The replay key. The message plays at most 10 times in total. */
  repeatkey?: string | number;
  /** Addition: the status callback URL. Overrides the application's. */
  statusUrl?: string | number;
  /** The play count, excluding replays that the listener requests. */
  times?: number | "1" | "2" | "3";
  /**
   * Up to 100,000 numbers, separated by commas (ASCII or full-width), `、`, semicolons or line
   * breaks. Each has the format of a single notification's `to`. Surrounding spaces and duplicates
   * are ignored. An invalid entry gets its own result callback.
   */
  to: string | number;
  /** Your own data, returned in every result callback. At most 4 KiB of UTF-8. */
  userdata?: string | number;
  /** Addition: a value for each `{name}` in the contents. */
  variables?: Record<string, string | number>;
}

/** A page of batches. */
export interface BatchPage {
  /** Newest first. */
  batches: Batch[];
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
}

/** A text in Chinese and English. */
export interface Bilingual {
  en: string;
  zh: string;
}

/** A new token. */
export interface BrowserToken {
  /** The expiry time. */
  expiresAt: string;
  /** The token's subject. */
  subject: string;
  /** For `Authorization: Bearer`. */
  token: string;
}

/** A call: one leg of a conversation. */
export interface Call {
  /** The agent on this leg. */
  agentNo?: string;
  answeredAt?: string;
  /** The appid. */
  application: string;
  callId: string;
  /** `completed`, `no-answer`, `time-out` or `failed`. */
  cause?: string;
  conversationId: string;
  /** Talk time in seconds, from answer to hang-up. */
  durationS?: number;
  endedAt?: string;
  /** The party responsible for a failure: `nobody`, `callee`, `trunk`, `platform`, … */
  fault?: string;
  /** Media statistics. */
  figures?: unknown;
  /** The caller ID, in E.164 if possible. */
  from?: string;
  /** The confirmation key that was pressed. */
  inputKey?: string;
  /** The estimated mean opinion score (ITU-T G.107) of an answered call, from 1 to 4.5. */
  mos?: number;
  /** The Q.850 cause, if the network sent one. */
  q850?: number;
  /** The queue that the call came through. */
  queue?: string;
  /** 1 for a ring timeout, 2 for any other failure. */
  reason?: number;
  requestId: string;
  /** 0 if the callee answered, otherwise 1. */
  result?: number;
  /** The time of the first 180 or 183 response. */
  ringAt?: string;
  /**
   * In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
   * (only rung or consulted) or `supervisor`.
   */
  role?: string;
  /** The outbound policy rule that decided the call. */
  rule?: string;
  /** The final SIP status. */
  sipCode?: number;
  startedAt?: string;
  /** `queued`, `dialing`, `ringing`, `answered` or `ended`. */
  state: string;
  /** The called number, in E.164 if possible. */
  to: string;
  /** The last trunk used. */
  trunk?: string;
}

/** One call. */
export interface CallAnswer {
  /** The call. */
  call?: CallRecord;
  /** The call ID. Present if a call was accepted. */
  callid?: string;
  /**
   * Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
   * /docs/errors.
   */
  errorCode?: string;
  /** Addition: what was wrong, where, and what was expected. */
  errorDetail?: string;
  /** The request ID. */
  requestid?: string;
  /**
   * `0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
   * invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
   */
  statusCode: string;
  /** `succ`, or a short error message. */
  statusmsg: string;
}

/** A call-back offer. The caller can hang up and keep their position. */
export interface CallBackDocument {
  /** Seconds of waiting before the offer. */
  after_s: number;
  /** The key that accepts the offer: `0` to `9`, `*` or `#`. */
  key: string;
  /** The offer message. It should name the key. */
  say: SayDocument[];
}

/** Why a leg ended. */
export type CallCause = "completed" | "no-answer" | "time-out" | "failed";

/** Calls by outcome. */
export interface CallCounts {
  /** All dialled calls that have ended. */
  all: number;
  /** Answered and not confirmed. */
  answered: number;
  busy: number;
  /** Answered and confirmed by key. */
  confirmed: number;
  declined: number;
  failed: number;
  noAnswer: number;
  noSuchNumber: number;
}

/** Today's calls, in the account's time zone. */
export interface CallDay {
  /** The answer rate, 0 to 1. Absent if there were no calls. */
  answerRate?: number;
  answered: number;
  calls: number;
  talkS: number;
}

/** Where a call goes. Set exactly one field. */
export interface CallDestination {
  /** An agent's number. */
  agent?: string;
  /** A flow's name. */
  flow?: string;
  /** An external number. */
  number?: string;
  /** A queue's name. */
  queue?: string;
}

/** A leg of a call detail record. */
export interface CallDetailLeg {
  /** The number of the agent whose phone was called. */
  agentNo: string;
  answerTime: string;
  /** The leg's position, from `0`. In click-to-call, `0` is the caller and `1` the callee. */
  callSeq: string;
  callSid: string;
  /** `completed`, `no-answer`, `time-out` or `failed`. */
  cause: string;
  /** The disposition that this leg's agent chose. Left out if there is none. */
  disposition?: string;
  /** Talk time in seconds, from answer to hang-up. */
  duration: string;
  /** The caller ID. */
  from: string;
  hangupReason: string;
  /**
   * The estimated mean opinion score (ITU-T G.107), from `1.00` to `4.50`. Left out if the leg was
   * not answered or not measured.
   */
  mos?: string;
  /** `1` if the call was answered but no media arrived from this party; otherwise left out. */
  noMedia?: string;
  /**
   * The queue that the call came through. Notifications, verification codes and click-to-call have
   * none.
   */
  queue: string;
  ringTime: string;
  /** The final SIP status. */
  sipCode: string;
  startTime: string;
  stopTime: string;
  to: string;
}

/**
 * A call detail record (CDR). All call types use the format of the click-to-call CDR callback. Every
 * value is a string, and a missing value is `""`. Timestamps have 14 digits, in the account's time
 * zone.
 */
export interface CallDetailRecord {
  accountSid: string;
  appSid: string;
  /** The click-to-call hang-up reason, `0` to `5`. */
  byeType: string;
  /** `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`. */
  callType: string;
  /** The legs, newest first. */
  cdrs: CallDetailLeg[];
  conversationSid: string;
  /** Who or what ended a click-to-call conversation. */
  endedBy: string;
  hangupReason: string;
  /** The confirmation key that was pressed. */
  inputKey: string;
  /** Absent from the callback that is sent when a call ends. */
  outcome?: CdrOutcome;
  /** For a notification or verification code: `1` for a ring timeout, `2` for any other failure. */
  reason: string;
  /** The recording's duration, in seconds. */
  recordingDuration: string;
  /** An expiring link. Requires the `recordings:read` scope. */
  recordingUrl: string;
  requestId: string;
  /** `0` if the callee answered, otherwise `1`. */
  result: string;
  userData: string;
}

/** The calls that started in one hour. */
export interface CallHour {
  answered: number;
  /** The start of the hour. */
  at: string;
  /** The number of call records. Each click-to-call leg counts as one. */
  calls: number;
  /** Total talk time, in seconds. */
  talkS: number;
}

/** A page of calls. */
export interface CallPage {
  /** Newest first. */
  calls: Call[];
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
}

/** A queued, active or ended call. */
export interface CallRecord {
  answertime: string;
  appid: string;
  /** `completed`, `no-answer`, `time-out` or `failed`. */
  callCause: string;
  callid: string;
  conversationid: string;
  /** Talk time in seconds, from answer to hang-up. `0` if unanswered. */
  duration: string;
  endtime: string;
  /** The caller ID. */
  from: string;
  /** The confirmation key that was pressed. */
  inputkey: string;
  /** `1` for a ring timeout, `2` for any other failure, `""` if answered. */
  reason: string;
  requestid: string;
  /** `0` if the callee answered, otherwise `1`. */
  result: string;
  ringtime: string;
  /** The final SIP status. */
  sipCode: string;
  starttime: string;
  /**
   * `queued`, `dialing`, `ringing`, `answered` or `ended`. The result fields are set once the
   * call has ended.
   */
  state: string;
  to: string;
}

/** The call type. */
export type CallType = "notice" | "captcha" | "batch" | "click" | "campaign" | "inbound" | "agent" | "queue" | "flow";

/** The usage of one call type. */
export interface CallTypeUsage {
  /**
   * `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`. Empty if
   * unknown.
   */
  callType: string;
  usage: UsageCounts;
}

/** A delivery attempt. */
export interface CallbackAttempt {
  /** The first bytes of the response. */
  answerHead?: string;
  at: string;
  /** The failure reason. */
  error?: string;
  latencyMs: number;
  /** The receiver's HTTP status. Absent if there was no response. */
  status?: number;
}

/** A callback and its delivery status. */
export interface CallbackDelivery {
  /** The appid. */
  application: string;
  /** All attempts, oldest first. Omitted in lists. */
  attempts?: CallbackAttempt[];
  /** The signed request body. */
  body: string;
  conversationId?: string;
  createdAt: string;
  deliveredAt?: string;
  /** The `webhook-id`, which is the same for every attempt. */
  id: string;
  /** The callback type. */
  kind: string;
  /** The time of the next attempt. Present only while pending. */
  nextAt?: string;
  /** The position among the conversation's callbacks. */
  seq: number;
  state: DeliveryState;
  /** The number of attempts since it was created or last resent. */
  tries: number;
  url: string;
}

/** Callback delivery health. Empty if the credential cannot read callbacks. */
export interface CallbackHealth {
  /** Up to 20 URLs, from the newest 10,000 failing callbacks. */
  failing: FailingReceiver[];
  /** Pending callbacks, counted up to 100,000. */
  pending?: number;
}

/** A caller ID that an account can use. */
export interface CallerIdDocument {
  /** The applications allowed to use it. Default: all. */
  applications?: string[];
  /** The phone number (see "Numbers" in docs/spec/RESOLUTIONS.md). */
  number: string;
  /** Its priority among the account's caller IDs, from 0. An application's first allowed caller ID is its default `from`. Default: last, or its position in the account's own file. */
  position?: number;
  /** The trunks that carry this caller ID, in failover order. */
  trunks?: string[];
}

/** A group of caller IDs with a selection rule. Campaigns can use a pool instead of a list. */
export interface CallerIdPoolDocument {
  /** Whether to prefer a caller ID from the callee's area. Default: false. */
  local_presence?: boolean;
  /** The name. */
  name: string;
  /** The account's caller IDs in this pool, in order. */
  numbers: string[];
  /** When to suspend a caller ID with a low answer rate. Default: never. */
  rest?: RestDocument;
  /** Whether to use the caller IDs in turn. Default: false, which uses the first eligible one. */
  rotate?: boolean;
  /** Whether to reuse the caller ID that last called the callee. Default: false. */
  sticky?: boolean;
  /** A display name. */
  title?: string;
}

export interface CallerIdPoolResource {
  document: CallerIdPoolDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface CallerIdPoolResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: CallerIdPoolResource[];
}

export interface CallerIdPoolWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: CallerIdPoolResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

export interface CallerIdResource {
  document: CallerIdDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface CallerIdResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: CallerIdResource[];
}

/** Suspends a caller ID when fewer than `belowPercent` of its last `overCalls` calls were answered. */
export interface CallerIdRest {
  belowPercent: number;
  overCalls: number;
  /** The suspension time, in minutes. */
  restMin: number;
}

export interface CallerIdWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: CallerIdResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** A time range on given days of the week. */
export interface CallingWindow {
  /** `mon` to `sun`. Empty means every day. */
  days?: string[];
  /** `HH:MM` */
  from: string;
  /** `HH:MM`, up to `24:00`; later than `from`. */
  to: string;
}

/** A page of calls. */
export interface CallsAnswer {
  /** The call ID. Present if a call was accepted. */
  callid?: string;
  /** Ended calls, newest first. */
  calls?: CallRecord[];
  /**
   * Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
   * /docs/errors.
   */
  errorCode?: string;
  /** Addition: what was wrong, where, and what was expected. */
  errorDetail?: string;
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  /** The request ID. */
  requestid?: string;
  /**
   * `0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
   * invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
   */
  statusCode: string;
  /** `succ`, or a short error message. */
  statusmsg: string;
}

/** A campaign. */
export interface Campaign {
  /** The submitted definition, with defaults filled in. */
  definition: NewCampaign;
  progress: CampaignSummary;
  /** While the state is `loading`: how many numbers of the incoming list are stored so far. */
  storedNumbers?: number;
  /**
   * After a create or update: the unknown fields that were ignored, at most 50, and the callback
   * URLs that this server blocks.
   */
  warnings?: string[];
}

/** Caller ID selection. */
export interface CampaignCallerIds {
  /** Prefers a caller ID from the callee's area. */
  localPresence?: boolean;
  /** Caller IDs that the application can use, in order. */
  numbers?: string[];
  /** A caller ID pool to use instead of the other fields, with its current settings. */
  pool?: string;
  /** When to suspend a caller ID temporarily. */
  rest?: CallerIdRest;
  /** Uses the caller IDs in turn. Otherwise the first eligible one is used. */
  rotate?: boolean;
  /** Reuses the caller ID that last called the callee. */
  sticky?: boolean;
}

/**
 * Call limits per callee, across all of the account's campaigns. Days and weeks are in the callee's
 * time zone.
 */
export interface CampaignCaps {
  aDay?: number;
  /** The weekly limit. Weeks start on Monday. */
  aWeek?: number;
}

/** One item of the message. */
export interface CampaignContent {
  content: string;
  /** `zh` or `en`. */
  lang?: string;
  /**
   * `voice`, `text`, `template`, `time`, `money`, `number` or `digits`. A `template` is saved as
   * the `text` that it has now.
   */
  type: string;
}

/** A campaign's numbers by outcome. */
export interface CampaignCounts {
  /** Answered. */
  answered: number;
  /** The last call was busy. */
  busy: number;
  /** Cancelled before completion. */
  cancelled: number;
  /** Answered and confirmed by key. */
  confirmed: number;
  /** The last call was declined. */
  declined: number;
  /** The last call could not be connected. */
  failed: number;
  /** The last call was not answered. */
  noAnswer: number;
  /** The number does not exist. */
  noSuchNumber: number;
  /** Waiting for a free channel, or in a call. */
  out: number;
  /** Blocked by a rule. */
  refused: number;
  /** Waiting for their calling time. */
  waiting: number;
}

/** One number of a campaign. */
export interface CampaignNumber {
  /** The number of dialled calls that have ended. */
  calls: number;
  /** When the number is next evaluated. */
  nextAt?: string;
  /** The number in national format. */
  number: string;
  /** The outcome, named as in the counts. */
  result?: string;
  /** The rule that delays the number, or that ended it without a call. */
  rule?: string;
  /** `waiting`, `out` or `done`. */
  state: string;
  /** The row's own user data, returned in its callbacks. */
  userdata?: string;
}

/** A page of a campaign's numbers. */
export interface CampaignNumberPage {
  /** The `after` value for the next page. Absent on the last page. */
  nextAfter?: number;
  /** In list order. */
  numbers: CampaignNumber[];
}

/** The state of a number that is not done, or the outcome of one that is. */
export type CampaignNumberStatus = "waiting" | "out" | "confirmed" | "answered" | "busy" | "no_answer" | "declined" | "no_such_number" | "failed" | "refused" | "cancelled";

/** A page of campaigns. */
export interface CampaignPage {
  /** Newest first. */
  campaigns: CampaignSummary[];
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
}

/** A campaign dry run, which assumes free channels and no answered calls. */
export interface CampaignPlan {
  /** The evaluated time: now, or a recurring campaign's next run. */
  at: string;
  /** Numbers that would be called later, by hour. */
  later: PlannedHour[];
  /** Numbers that would not be called, by campaign rule. */
  never: Record<string, number>;
  /** Numbers that would be called at that time. */
  now: number;
  /** Details of the first 200 numbers. */
  numbers: PlannedNumber[];
  /** Numbers that the outbound policy would reject, by policy rule. */
  refused: Record<string, number>;
  /** The count of pending numbers, all of which were evaluated. */
  waiting: number;
}

/** A campaign's results so far. */
export interface CampaignReport {
  /** The answer rate, 0 to 1. */
  answerRate: number;
  calls: CallCounts;
  campaignId: string;
  /** The hours that had calls, oldest first. */
  hours: ReportHour[];
  /** Average talk time, in seconds. */
  meanTalkS: number;
  name: string;
  /** Numbers by outcome. */
  numbers: CampaignCounts;
  state: string;
  /** Total talk time, in seconds. */
  talkS: number;
}

/** The retry rule for one outcome. */
export interface CampaignRetry {
  /** The delay before each retry, in minutes. Each entry adds one retry. */
  afterMin: number[];
  on: RetryAfter;
  /** Whether the retry uses a different caller ID. */
  otherCallerId?: boolean;
}

/** Sample values for a campaign's message. */
export interface CampaignSample {
  /** A value for each `{name}` in the contents. */
  variables?: Record<string, string>;
}

/** A campaign's progress. */
export interface CampaignSummary {
  appid: string;
  /** The number of dialled calls that have ended. */
  calls: number;
  campaignId: string;
  counts: CampaignCounts;
  createdAt: string;
  /** The number of duplicate rows. */
  duplicates: number;
  /** When the last number was completed. */
  finishedAt?: string;
  name: string;
  /** For a recurring campaign, the start of the next run. */
  nextRunAt?: string;
  /**
   * Set while the platform has paused the campaign: `speech_unavailable` or `speech_not_set_up`.
   * Resume it once the cause is fixed.
   */
  pauseReason?: string;
  /** The number of rejected rows. */
  rejected: number;
  /** For a run, the recurring campaign that it belongs to. */
  runOf?: string;
  /** For a recurring campaign, the last run skipped because the previous one was still active. */
  skippedRunAt?: string;
  startedAt?: string;
  /**
   * `draft`, `loading`, `running`, `paused`, `cancelled` or `finished`. A cancelled campaign has
   * ended once `finishedAt` is set.
   */
  state: string;
  /** The count of numbers, which is the sum of the counts by outcome. */
  total: number;
}

/** Ends a conversation in any state. This action is idempotent. */
export type CancelCall = Record<string, unknown>;

/** A voice verification code. Scalar values can be strings or numbers. Unknown fields are ignored. */
export interface CaptchaRequest {
  /** The application ID. */
  appid: string | number;
  /** Addition: the result callback URL. Overrides the application's. */
  cdrUrl?: string | number;
  /** The code to spell: 4 to 8 digits or letters, in either case. */
  code: string | number;
  /** The caller ID. Default: the application's first allowed caller ID. */
  from?: string | number;
  /** Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`. */
  fromPool?: string | number;
  /** The language in which the code is spelled. */
  lang?: Lang;
  /** Addition: the status callback URL. Overrides the application's. */
  statusUrl?: string | number;
  /** The number to call: a mobile number, or a landline with its area code. */
  to: string | number;
  /** Your own data, returned in the result callback. At most 4 KiB of UTF-8. */
  userdata?: string | number;
}

/**
 * Record filters, combined with AND. Unknown filters are rejected, because ignoring one would match
 * too many records.
 */
export interface CdrConditions {
  /** Filter by any leg's agent number (`agentNo`). */
  agent?: string;
  /** Filter by application. */
  application?: string;
  /** Filter by click-to-call hang-up reason, 0 to 5. */
  byeType?: number;
  /** Filter by call type. */
  callType?: CallType;
  /** Filter by any leg's cause. */
  cause?: CallCause;
  /** Filter by any leg's caller ID, in any format. */
  from?: string;
  /** Filter by the last 4 to 15 digits of any leg's caller ID or inbound caller. */
  fromSuffix?: string;
  /** Filter by outcome. */
  outcome?: CdrOutcome;
  /** Filter by any leg's audio quality. */
  quality?: CdrQuality;
  /** Filter by any leg's queue name. */
  queue?: string;
  /** Filter by request ID. */
  requestId?: string;
  /** 0 if the callee answered, otherwise 1. */
  result?: number;
  /** Started at or after this time (RFC 3339). */
  since?: string;
  /**
   * Filter by any leg's called number, in any format. Matches both the caller and the callee of a
   * click-to-call.
   */
  to?: string;
  /** Filter by the last 4 to 15 digits of any leg's called number. */
  toSuffix?: string;
  /** Filter by any leg's last trunk. */
  trunk?: string;
  /** Started before this time (RFC 3339). */
  until?: string;
  /** Filter by exact user data. */
  userData?: string;
}

/** An export of call detail records. */
export interface CdrExport {
  /** The record filters. */
  conditions: unknown;
  createdAt: string;
  /** With `xlsx`: times are date cells in the account's zone instead of 14-digit texts. */
  dateCells?: boolean;
  /** When the file is deleted. */
  expiresAt?: string;
  /** The failure reason. */
  failure?: string;
  finishedAt?: string;
  format: CdrExportFormat;
  id: string;
  language?: CdrExportLanguage;
  /** The application whose `cdr_url` is notified when the export is ready or fails. */
  notifyApplication?: string;
  /** The file size so far, in bytes. */
  octets: number;
  /** The start time of the last record written. Records are written newest first. */
  reachedAt?: string;
  /** The number of records written so far. The total is not known in advance. */
  records: number;
  /** The schedule that created the export. */
  scheduleId?: string;
  /** `waiting`, `running`, `ready`, `failed`, `cancelled` or `expired`. */
  state: string;
  /**
   * A new, expiring download link that needs no credentials. Absent if the file is not ready or
   * contains data that the credential cannot read.
   */
  url?: string;
}

/** The export's output format. */
export type CdrExportFormat = "csv" | "jsonl" | "xlsx" | "push";

/**
 * The language of a localised `csv` or `xlsx` export. It has translated headers and outcomes, readable
 * times and a dated file name. Without a language, the columns are the API's fields.
 */
export type CdrExportLanguage = "zh" | "en";

/** The export to create. */
export interface CdrExportOrder {
  /** The same filters as in the CDR search. Default: all records. */
  conditions?: CdrConditions;
  /** With `xlsx`: times are date cells in the account's zone instead of 14-digit texts. */
  dateCells?: boolean;
  format?: CdrFileFormat;
  language?: CdrExportLanguage;
  /**
   * The `appSid` of an application whose `cdr_url` receives a signed `cdr.export` callback when the
   * file is ready or fails. Also requires the `deliveries:resend` scope.
   */
  notifyApplication?: string;
}

/** A page of exports. */
export interface CdrExportPage {
  /** Newest first. */
  exports: CdrExport[];
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
}

/** A recurring export. */
export interface CdrExportSchedule {
  /** The record filters. */
  conditions: unknown;
  /** Exports so far cover the calls that started before this time. */
  coveredTo: string;
  createdAt: string;
  /** A cron expression: minute, hour, day of month, month and day of week. */
  cron: string;
  /** With `xlsx`: times are date cells in the account's zone instead of 14-digit texts. */
  dateCells?: boolean;
  format: CdrExportFormat;
  id: string;
  language?: CdrExportLanguage;
  /** The end of the period that the next export covers. */
  nextAt: string;
  /** The application whose `cdr_url` is notified of each export. */
  notifyApplication?: string;
  /** The time zone of `cron`. */
  zone: string;
}

/** The export schedule to create. */
export interface CdrExportScheduleOrder {
  /**
   * The same filters as in the CDR search. The schedule sets `since` and `until`: each export covers
   * the calls that started since the previous one.
   */
  conditions?: CdrConditions;
  /** Minute, hour, day of month, month and day of week. `0 2 * * *` runs daily at 02:00. */
  cron?: string;
  /** With `xlsx`: times are date cells in the account's zone instead of 14-digit texts. */
  dateCells?: boolean;
  /** The output format. `push` also requires the `deliveries:resend` scope. */
  format?: CdrExportFormat;
  language?: CdrExportLanguage;
  /**
   * The `appSid` of an application whose `cdr_url` receives a signed `cdr.export` callback when an
   * export is ready or fails. Also requires the `deliveries:resend` scope.
   */
  notifyApplication?: string;
  /** The time zone of `cron`, such as `Asia/Shanghai`. Default: the account's. */
  zone?: string;
}

/** The account's schedules. */
export interface CdrExportSchedules {
  /** Newest first. */
  schedules: CdrExportSchedule[];
}

/** A file format. */
export type CdrFileFormat = "csv" | "jsonl" | "xlsx";

/**
 * How a conversation turned out. `not_connected` means that one party was on the line and was never
 * connected to the other.
 */
export type CdrOutcome = "answered" | "no_answer" | "busy" | "declined" | "no_such_number" | "failed" | "not_dialled" | "not_connected";

/** A page of call detail records. */
export interface CdrPage {
  /** Newest first. */
  cdrs: CallDetailRecord[];
  /**
   * The cursor for the next page. Absent after the last record. A short or empty page can still have
   * one; see `scannedUntil`.
   */
  nextCursor?: string;
  /**
   * Set if unindexed filters reached the scan limit before the page was full. All records that
   * started after this time have been scanned.
   */
  scannedUntil?: string;
}

/** The records to resend: those in `ids`, or otherwise all that match the filters. */
export interface CdrPush {
  /** Filter by application. */
  application?: string;
  /** Up to 500, each a `conversationSid`, `callSid` or `callid`. */
  ids?: string[];
  /** Started at or after this time (RFC 3339). */
  since?: string;
  /** Started before this time (RFC 3339). */
  until?: string;
}

/** The result of a CDR resend. */
export interface CdrPushed {
  /** The `webhook-id` of each queued callback. */
  callbacks?: string[];
  /** For a range, the background export that sends it and reports progress. */
  export?: CdrExport;
}

/** Audio quality. `poor` means a low `mos`, including an answered leg without media. */
export type CdrQuality = "poor";

/** An account to choose. */
export interface Choice {
  name: string;
  /** The AccountSid. Empty for the platform itself. */
  sid: string;
}

/** An error response (RFC 9457) with the accounts to choose from. */
export interface Choices {
  /** Send one of these as `account` in the next request. */
  accounts: Choice[];
  code: string;
  errorCode: string;
  status: number;
  title: string;
  type: string;
}

/** Branches on a call variable. */
export interface ChooseStepDocument {
  /** The value to test: `caller`, `called` or a variable stored by a step. */
  by: string;
  /** The next step for each value. A value ending in `*` matches by prefix. The longest match wins. */
  cases: Record<string, string>;
  /** The next step if nothing matches. */
  otherwise: string;
}

/** Rings the caller, then the callee, and connects them. Scalar values can be strings or numbers. */
export interface Click2Call {
  /** The number that the caller is connected to. */
  callee: string | number;
  /** The caller ID shown to the callee. Default: the application's first allowed caller ID. */
  calleeCli?: string | number;
  /** Addition: the name of a caller-ID pool, instead of `calleeCli`. */
  calleeCliPool?: string | number;
  /** The audio played only to the callee, after answering and before the parties are connected. */
  calleeVoice?: string | number;
  /**
   * The number to ring first: a mobile, a landline with area code, or a 400, 800 or service number.
   * A +86, 0086 or 86 prefix, spaces, hyphens and parentheses are accepted.
   */
  caller: string | number;
  /** The caller ID shown to the caller. Default: the application's first allowed caller ID. */
  callerCli?: string | number;
  /** Addition: the name of a caller-ID pool, instead of `callerCli`. */
  callerCliPool?: string | number;
  /** The audio played only to the caller during `calleeVoice`. */
  callerVoice?: string | number;
  /** The CDR callback URL. Overrides the application's. */
  cdrUrl?: string | number;
  /**
   * With `ringbackMode` 1, the audio played to the caller if the callee is not reached. Default: a
   * spoken announcement.
   */
  failVoice?: string | number;
  /**
   * An audio file from the application's media library, played to the caller after answering and
   * before the callee is dialled.
   */
  greetVoice?: string | number;
  /**
   * The audio played to both parties one minute before `maxDuration`, if that exceeds 60. Default: a
   * spoken announcement.
   */
  lastMinVoice?: string | number;
  /**
   * Addition: masks called numbers as `138****0001` in callbacks, and for credentials without the
   * `numbers:read` scope.
   */
  maskedCallee?: boolean | "true" | "false";
  /**
   * Maximum talk time in seconds, from when the parties are connected. Omit it or send 0 for no
   * limit.
   */
  maxDuration?: number | string;
  /**
   * 0 does not record. 1 records from when the callee rings. 2 or `true` records from when the
   * callee answers.
   */
  record?: number | "0" | "1" | "2" | "true" | "false" | boolean;
  /** 0: the caller hears the callee's ringback and failure announcements; 1: the platform's. */
  ringbackMode?: number | "0" | "1";
  /**
   * With `ringbackMode` 1, the audio played to the caller while the callee rings. Default: a
   * ringback tone.
   */
  ringbackVoice?: string | number;
  /** The status callback URL. Overrides the application's. */
  statusUrl?: string | number;
  /** Your own data, returned in callbacks. At most 256 bytes of UTF-8. */
  userData?: string | number;
}

/** Collects digits from the caller. */
export interface CollectStepDocument {
  /** The key that ends input. Default: `#`. */
  end_key?: string;
  /** The variable that stores the digits, for later steps and your backend. */
  keep_as: string;
  /** Maximum number of digits, at which collection ends. Default: 32. */
  max_digits?: number;
  /** Minimum number of digits. Default: 1. */
  min_digits?: number;
  /** The next step. */
  next: string;
  /** The next step if too few digits are entered. */
  otherwise: string;
  /** The message to play. */
  say: SayDocument[];
  /** How many times to prompt. Default: 2. */
  times?: number;
  /** Seconds to wait for the next digit. Default: 5. */
  wait_s?: number;
}

/** The node's active configuration. */
export interface ConfigStatus {
  /** Increases with each change. */
  version: number;
}

/** How a content is spoken. */
export type ContentType = "voice" | "time" | "money" | "number" | "digits" | "text" | "template";

/** A conversation with its events. */
export interface Conversation {
  conversationId: string;
  /** In chronological order. */
  events: TimelineEvent[];
  /** The location of the SIP trace, if it was stored. */
  sip?: string;
}

/** An action on a conversation. */
export type ConversationAction = ConversationActionCancelCall | ConversationActionAddCall;

/** An action on a conversation. */
export type ConversationActionAddCall = {
  action: "addCall";
} & AddCall;

/** An action on a conversation. */
export type ConversationActionCancelCall = {
  action: "cancelCall";
} & CancelCall;

/** One conversation. */
export interface ConversationAnswer {
  /** Addition: for `addCall`, the third party's call ID. */
  callSid?: string;
  /** The conversation. */
  conversation?: ConversationRecord;
  /** The conversation ID. Present if a call was accepted. */
  conversationSid?: string;
  /** Addition: what was wrong, where, and what was expected. */
  errorDetail?: string;
  /** `00000` for success, otherwise a five-digit error code. See /docs/errors. */
  statusCode: string;
  /** `success`, or a short error message. */
  statusMsg: string;
}

/** The envelope of every response. */
export interface ConversationEnvelope {
  /** Addition: for `addCall`, the third party's call ID. */
  callSid?: string;
  /** The conversation ID. Present if a call was accepted. */
  conversationSid?: string;
  /** Addition: what was wrong, where, and what was expected. */
  errorDetail?: string;
  /** `00000` for success, otherwise a five-digit error code. See /docs/errors. */
  statusCode: string;
  /** `success`, or a short error message. */
  statusMsg: string;
}

/** One leg. */
export interface ConversationLeg {
  answerTime: string;
  /** `0` the caller, `1` the callee, `2`… third parties. */
  callSeq: string;
  callSid: string;
  /** `initiated`, `ringing`, `answered`, `completed`; `""` before it is dialled. */
  callStatus: string;
  /** `completed`, `no-answer`, `time-out` or `failed`, once the leg has ended. */
  cause: string;
  /** Talk time in seconds, from answer to hang-up. */
  duration: string;
  /** The caller ID. */
  from: string;
  ringTime: string;
  /** The final SIP status. */
  sipCode: string;
  startTime: string;
  stopTime: string;
  to: string;
}

/** A queued, active or ended conversation. */
export interface ConversationRecord {
  accountSid: string;
  /** The SoftVersion in the request path. */
  apiVersion: string;
  appSid: string;
  /** When the parties were connected. */
  bridgeTime: string;
  /** The hang-up reason, `0` to `5`, as in the CDR. Set once the state is `ended`. */
  byeType: string;
  /** In dialling order. */
  calls: ConversationLeg[];
  conversationSid: string;
  /** When it was accepted. */
  createTime: string;
  /** When it ended. */
  endTime: string;
  /** `caller`, `callee`, `third_party`, `api`, `time_limit` or `platform`. */
  endedBy: string;
  /** A one-word hang-up reason. */
  hangupReason: string;
  /** The recording's duration, in seconds. */
  recordingDuration: string;
  recordingSid: string;
  /** A new link to the recording, once it is ready. */
  recordingUrl: string;
  /**
   * `waiting`, `calling_caller`, `calling_callee`, `connected`, `adding`, `ending`, `under_way`
   * (on an unreachable node) or `ended`.
   */
  state: string;
  /** The events so far, in order. */
  timeline: ConversationTimelineEntry[];
  userData: string;
}

/** The SIP messages of a conversation. */
export interface ConversationSip {
  conversationId: string;
  /** The number of messages dropped at the size limit. */
  dropped: number;
  /** The calls and attempts that the messages belong to. */
  legs: SipLeg[];
  /** In chronological order. */
  messages: SipMessage[];
}

/** A conversation in a list. */
export interface ConversationSummary {
  bridgeTime: string;
  byeType: string;
  callee: string;
  caller: string;
  conversationSid: string;
  createTime: string;
  endTime: string;
  endedBy: string;
  hangupReason: string;
  /** The conversation's state, with the same values as in a single conversation. */
  state: string;
  userData: string;
}

/** A conversation's complete history. */
export interface ConversationTimeline {
  conversation: TimelineHead;
  /** The callbacks in order of creation, each with all its attempts. */
  deliveries: CallbackDelivery[];
  /** The events, in chronological order. */
  events: ConversationTimelineEvent[];
  /** Sorted by position in the conversation. */
  legs: TimelineLeg[];
  recordings: Recording[];
}

/** A timeline event. */
export interface ConversationTimelineEntry {
  /** The event's leg, or `""` if it concerns the whole conversation. */
  callSeq: string;
  /** Event details, which depend on `event`. */
  detail: unknown;
  /**
   * The event type: `dialling`, `ringing`, `answered`, `connected`, `recording_started`,
   * `ended`, `talk_finished`, …
   */
  event: string;
  /** The position in the conversation, from 0. */
  seq: string;
  timestamp: string;
}

/** A timeline event. */
export interface ConversationTimelineEvent {
  at: string;
  /** Event details, which depend on `kind`. */
  detail: unknown;
  /**
   * The event type: `accepted`, `gate_decided`, `dialling`, `ringing`, `answered`, `key_pressed`, …,
   * `media_measured`, `callback_delivered`, `callback_failed`.
   */
  kind: string;
  /** The event's leg, matching `leg` in `legs`. */
  leg?: number;
  /** Milliseconds since the first event. */
  offsetMs: number;
  /** A stable number, unique in the conversation. Events are sorted by time, not by this number. */
  seq: number;
  /** A readable description. */
  title: Bilingual;
}

/** A page of conversations. */
export interface ConversationsAnswer {
  /** Addition: for `addCall`, the third party's call ID. */
  callSid?: string;
  /** The conversation ID. Present if a call was accepted. */
  conversationSid?: string;
  /** Newest first, including active conversations. */
  conversations?: ConversationSummary[];
  /** Addition: what was wrong, where, and what was expected. */
  errorDetail?: string;
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  /** `00000` for success, otherwise a five-digit error code. See /docs/errors. */
  statusCode: string;
  /** `success`, or a short error message. */
  statusMsg: string;
}

/** Sign-in credentials. */
export interface Credentials {
  /**
   * The AccountSid, if the email address belongs to several accounts. The 409 response lists them.
   * Empty for the platform itself.
   */
  account?: string;
  /** The six-digit two-factor code, or a recovery code. */
  code?: string;
  /** The user's email address. */
  email: string;
  /** The user's password. */
  password: string;
}

/** The database status. */
export interface DatabaseStatus {
  bytes: number;
  /** `sqlite` or `postgresql`. */
  kind: string;
}

/** The usage of one day. */
export interface DayUsage {
  /** The date, such as `2026-11-24`. */
  date: string;
  usage: UsageCounts;
}

/** A job that was abandoned. */
export interface DeadLetter {
  /** When it was abandoned. */
  at: string;
  /** The number of attempts. */
  attempts: number;
  /** The last error. */
  error: string;
  /**
   * Whether the job is held until you retry it, because its process crashed repeatedly. Other jobs
   * keep their schedule and leave the list when they succeed.
   */
  held: boolean;
  id: string;
  /** The IDs in the job's payload. Empty for periodic jobs without parameters. */
  payload: unknown;
  queue: string;
  /** When it first failed. */
  since: string;
}

/** A page of dead letters. */
export interface DeadLetterPage {
  /** Newest first. */
  deadLetters: DeadLetter[];
  nextCursor?: string;
}

/** A page of deliveries. */
export interface DeliveryPage {
  /** Newest first. */
  deliveries: CallbackDelivery[];
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
}

/** The delivery status. */
export type DeliveryState = "pending" | "delivered" | "failed" | "disabled";

/** A call destination. Set exactly one field. */
export interface DestinationDocument {
  /** Route to an agent's current phone. */
  agent?: string;
  /** Route to a flow. */
  flow?: string;
  /** Route to an external number. */
  number?: string;
  /** Route to a queue. */
  queue?: string;
}

/** Disk space, in bytes. */
export interface DiskStatus {
  free: number;
  total: number;
}

/** A do-not-call entry. */
export interface DoNotCall {
  addedAt: string;
  /** The credential that added it. */
  addedBy: string;
  note: string;
  /** The number in national format. */
  number: string;
}

/** A page of the do-not-call list. */
export interface DoNotCallPage {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  /** Newest first. */
  numbers: DoNotCall[];
}

/** The envelope of every response. */
export interface Envelope {
  /** The call ID. Present if a call was accepted. */
  callid?: string;
  /**
   * Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
   * /docs/errors.
   */
  errorCode?: string;
  /** Addition: what was wrong, where, and what was expected. */
  errorDetail?: string;
  /** The request ID. */
  requestid?: string;
  /**
   * `0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
   * invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
   */
  statusCode: string;
  /** `succ`, or a short error message. */
  statusmsg: string;
}

/** A conversation that failed. */
export interface FailedConversation {
  applicationSid: string;
  at: string;
  conversationId: string;
  /** `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`. */
  kind: string;
  reason: Bilingual;
  /** The number that was not reached. */
  to: string;
}

/** A URL with callbacks that are retrying, have failed or are held. */
export interface FailingReceiver {
  /** Whether delivery to this URL is suspended until its callbacks are resent. */
  disabled: boolean;
  lastError?: string;
  /** When the oldest of these callbacks was created. */
  since?: string;
  url: string;
}

/** A two-factor confirmation. */
export interface FirstCode {
  /** The six-digit code from the app. */
  code: string;
}

/** An IVR flow: linked steps that handle a call before it reaches an agent. */
export interface FlowDocument {
  /** The application whose media library has the audio files. Required if the flow plays any. */
  application?: string;
  /** The name. */
  name: string;
  /** The first step. */
  start: string;
  /** The steps by name. */
  steps: Record<string, StepDocument>;
  /** A display name. */
  title?: string;
}

/** A flow to validate. */
export interface FlowDraft {
  /** A `FlowDocument`, which may be invalid. */
  document: Record<string, unknown>;
}

/** An event of a simulated call. */
export interface FlowEvent {
  /** The key, target or cause. */
  detail?: string;
  flow: string;
  say?: FlowSpeech[];
  step: string;
  /**
   * `step`, `say`, `key`, `invalid_key`, `timeout`, `ask`, `ask_failed`, `stream`, `stream_failed`,
   * `queue`, `queue_left`, `transfer`, `transfer_failed`, `voicemail`, `warning` or `hang_up`.
   */
  type: string;
}

/** What happens next. Give exactly one field. */
export interface FlowInput {
  /**
   * `error` for an `ask` or a stream; `no_answer` for a transfer; `full`, `late` or `nobody` for a
   * queue.
   */
  fail?: string;
  /** Keys, pressed without waiting for prompts between them. */
  keys?: string;
  /**
   * The reply to an `ask` step, or the handover of a `stream` step:
   * `{"next": "step", "keep": {"name": "value"}}`.
   */
  reply?: unknown;
  /** The caller presses nothing. */
  timeout?: boolean;
}

/** An invalid field of a flow. */
export interface FlowProblem {
  /** Its path, such as `steps.welcome.play.next`; empty for the whole document. */
  field: string;
  message: string;
}

export interface FlowResource {
  document: FlowDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface FlowResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: FlowResource[];
}

/** The version to restore. */
export interface FlowRollback {
  version: number;
}

/** Where a simulated call is, and how it got there. */
export interface FlowSimulation {
  events: FlowEvent[];
  flow: string;
  /** `keys`, `ask`, `stream`, `queue`, `transfer`, `voicemail` or `ended`. */
  state: string;
  step: string;
  /** The URL, queue, agent or number that the call waits for. */
  target?: string;
  variables: Record<string, string>;
}

/** A call to simulate. Give either `flow` or `document`. */
export interface FlowSimulationRequest {
  /** The time of the call (RFC 3339). Default: now. */
  at?: string;
  /** The number that was dialled. */
  called?: string;
  /** The caller's number. Default: withheld. */
  caller?: string;
  /** A draft `FlowDocument`. */
  document?: unknown;
  /** The name of a stored flow. */
  flow?: string;
  /** At most 200. */
  inputs?: FlowInput[];
}

/** An item that the caller hears, with its variables filled in. */
export interface FlowSpeech {
  content: string;
  lang: string;
  type: string;
}

/** The result of a validation. */
export interface FlowValidation {
  /** Empty if the flow is valid. */
  problems: FlowProblem[];
}

/** A flow as it was saved. */
export interface FlowVersion {
  createdAt: string;
  /** A `FlowDocument`. */
  document: unknown;
  version: number;
}

/** A flow's versions. */
export interface FlowVersionList {
  /** Newest first. */
  versions: FlowVersion[];
}

export interface FlowWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: FlowResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** A password reset request. */
export interface ForgottenPassword {
  /** The user's email address. */
  email: string;
}

/** Ends the call. */
export interface HangUpStepDocument {
  /** The message played first. Default: none. */
  say?: SayDocument[];
}

/** A time range within a day. */
export interface HoursDocument {
  /** `HH:MM` */
  from: string;
  /** `HH:MM`, later than `from`, up to `24:00`. */
  to: string;
}

/** Branches on business hours. */
export interface HoursStepDocument {
  /** The next step outside business hours. */
  closed: string;
  /** The next step on special days without hours. Default: the same as `closed`. */
  holiday?: string;
  /** The next step during business hours. */
  open: string;
  /** The schedule. */
  schedule: string;
}

/** An inbound number (DID) of an account. */
export interface InboundNumberDocument {
  /** The application that receives its callbacks and owns its call records. */
  application: string;
  /** A pool to choose the caller ID of outgoing legs from. Default: show this number. */
  caller_id_pool?: string;
  /** Whether to mask callers' numbers in callbacks, events and records. Default: false. */
  mask_numbers?: boolean;
  /** A display name, such as `Hotline`. */
  name?: string;
  /** The phone number. Inbound calls match it in any format. */
  number: string;
  /** The destination of its calls. Default: the application's backend is notified and routes them. */
  to?: DestinationDocument;
  /** The trunks that deliver its calls. Default: any. */
  trunks?: string[];
}

export interface InboundNumberResource {
  document: InboundNumberDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface InboundNumberResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: InboundNumberResource[];
}

export interface InboundNumberWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: InboundNumberResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** A pending invitation. */
export interface Invitation {
  createdAt: string;
  email: string;
  expiresAt: string;
  id: string;
  /** The creator of the invitation. */
  invitedBy: string;
  name?: string;
  role: string;
}

/** An invitation with its link. */
export interface InvitationLink {
  email: string;
  expiresAt: string;
  /** The ID used to revoke the invitation. */
  id: string;
  role: Role;
  /** The link, for the invited user only. It is returned only once. */
  url: string;
}

/** The account's invitations. */
export interface InvitationList {
  /** Pending invitations, newest first. */
  invitations: Invitation[];
}

/** A background job queue, across all nodes. */
export interface JobQueue {
  /** The number of successful runs since installation. */
  done: number;
  /** The interval of a periodic job, in seconds. Absent if the job runs on demand. */
  everyS?: number;
  failed: number;
  lastDurationMs?: number;
  /** The last error. Later runs may have succeeded. */
  lastError?: string;
  lastErrorAt?: string;
  /** When the last run started. */
  lastRunAt?: string;
  name: string;
  /** The wait of the oldest due job, in seconds. */
  oldestWaitingS?: number;
  running: number;
  /**
   * The number of due jobs that have not started. Counts callbacks for `wake_delivery` and exports
   * for `exports`.
   */
  waiting: number;
}

/** All job queues. */
export interface JobQueues {
  /** By name. */
  queues: JobQueue[];
}

/** A recurring campaign or export of an account. */
export interface JobSchedule {
  accountSid: string;
  /** A cron expression (minute, hour, day, month, weekday) in the account's or schedule's time zone. */
  cron: string;
  /** The ID of the campaign or export schedule. */
  id: string;
  kind: ScheduledKind;
  nextAt: string;
}

/** A page of schedules. */
export interface JobSchedulePage {
  nextCursor?: string;
  /** Sorted by next run time. */
  schedules: JobSchedule[];
}

/** A language of the prompt packs. */
export type Lang = "zh" | "en";

/** An account's limits. An omitted field sets no account-level limit. */
export interface LimitsDocument {
  /** Maximum calls to one callee per day in the callee's time zone, across notifications, batches and campaigns. */
  calls_per_callee_a_day?: number;
  /** The same limit per week, starting on Monday. */
  calls_per_callee_a_week?: number;
  /** Maximum concurrent calls. */
  max_calls?: number;
  /** Maximum new calls per second. */
  max_cps?: number;
  /** Maximum calls waiting for a free channel. Default: the node's `calls.queue_max_len`. */
  queue_max_len?: number;
  /** Maximum characters synthesised per minute on each node. Default: the node's `speech.chars_per_min`. */
  speech_chars_per_min?: number;
}

/** Details of an invitation or password reset link. */
export interface Link {
  /** The account's name. */
  account?: string;
  /** The recipient's email address. */
  email: string;
  purpose: LinkPurpose;
}

/** The purpose of a link. */
export type LinkPurpose = "invitation" | "password_reset";

/** A link's token. */
export interface LinkToken {
  /** The value after `#token=` in the link. */
  token: string;
}

/** A file as an import would read it. Numbers that are already on the list count as `numbers`. */
export interface ListPreview {
  /** The detected columns. Empty for a do-not-call file without a header. */
  columns: PreviewColumn[];
  /** Numbers that the file repeats. */
  duplicates: number;
  /** Distinct valid numbers. */
  numbers: number;
  /** The first 100 rejected rows. */
  reasons: RejectedLine[];
  /** Rejected rows. */
  rejected: number;
  /** The first 5 numbers. */
  rows: PreviewRow[];
  /** For a batch only: all valid numbers, separated by commas, to send as its `to`. */
  to?: string;
}

/** An active conversation. */
export interface LiveConversation {
  applicationSid: string;
  conversationId: string;
  /** The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown. */
  from?: string;
  /** `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`. */
  kind: string;
  /** The node that runs it. */
  node?: string;
  /** When its request was accepted. */
  startedAt: string;
  /** `queued` (waiting for a free channel), `dialing`, `ringing` or `answered`. */
  state: string;
  /** The called number. For click-to-call, the callee. */
  to: string;
}

/** Current call activity. */
export interface LiveConversations {
  /** Newest first. */
  conversations: LiveConversation[];
}

/** Current call activity. */
export interface LiveLoad {
  calls: number;
  conversations: number;
  /** The account's maximum concurrent calls. */
  maxCalls?: number;
  /** Calls waiting for a free channel. */
  queued: number;
}

/** A logged request and its response. Passwords, tokens, codes and files are removed. */
export interface LoggedRequest {
  /** The client's IP address. */
  address: string;
  at: string;
  /** The published API's `statusCode`, or a problem's `code`. */
  code?: string;
  /** The credential used. Absent if it was invalid. */
  credential?: string;
  /** The five-digit error code, if the request failed. */
  errorCode?: string;
  /** The response's `x-request-id`. */
  id: string;
  latencyMs: number;
  method: string;
  /** The path, including the query string. */
  path: string;
  /** The start of the request body, if it was JSON. */
  requestBody?: string;
  /** The `requestid` or `conversationSid` returned, which identifies the timeline. */
  requestId?: string;
  /** The start of the response body. Omitted for successful reads. */
  responseBody?: string;
  /** The HTTP status. */
  status: number;
}

/** A page of requests. */
export interface LoggedRequestPage {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  /** Newest first. */
  requests: LoggedRequest[];
}

/** A signed-in user. */
export interface Me {
  /** The user's account. Absent for operators, who select one with `Yunling-Account`. */
  account?: AccountName;
  email: string;
  name?: string;
  role: Role;
  /** The user's scopes in the account. */
  scopes: string[];
  /** Whether two-factor authentication is on. */
  secondFactor: boolean;
  /** The time zone of the 14-digit timestamps in call records, such as `Asia/Shanghai`. */
  zone: string;
}

/** An audio file in a media library. */
export interface Media {
  appid: string;
  /** The file size, in bytes. */
  bytes?: number;
  /** The original channel count. Playback is mono. */
  channels?: number;
  /** The file format: `WAV`, `MP3`, `AAC`, `Ogg Vorbis` or `FLAC`. */
  format?: string;
  /** The duration, in milliseconds. */
  lengthMs: number;
  loudness?: MediaLoudness;
  /** The file's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  managedBy: string;
  /** The name used in `contents` and `finishvoice`. */
  name: string;
  /** Whether loudness was normalised to -20 LUFS. */
  normalised: boolean;
  /** The original sample rate. Playback uses 8 kHz. */
  rateHz?: number;
  /** SHA-256 of the file, hexadecimal. */
  sha256: string;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
  /** Audio quality warnings. They never prevent playback. */
  warnings: MediaWarning[];
}

/** An audio file in a media library. The audio is stored separately, under its hash. */
export interface MediaDocument {
  /** The name used in `contents`. */
  name: string;
  /** Whether to normalise loudness. Default: true. */
  normalise?: boolean;
  /** The SHA-256 (64 hex digits) of a file that the account already has. Add new files by upload or with `yunling apply`. */
  sha256: string;
}

/** The integrated loudness (EBU R 128) of the telephone-band audio. */
export interface MediaLoudness {
  /** The playback loudness. */
  afterLufs: number;
  /** The original loudness. */
  beforeLufs: number;
  /** The true peak at playback, in dB relative to full scale. */
  truePeakDbtp: number;
}

/** A page of a media library. */
export interface MediaPage {
  /** By name. */
  media: Media[];
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
}

/** Reception statistics for a leg (RFC 3550). */
export interface MediaQuality {
  /** Interarrival jitter. */
  jitterMs: number;
  /** Packet loss, in percent. */
  lostPercent: number;
  /** Packets received. */
  packets: number;
  /** Packet loss reported by the peer, if available. */
  reportedLostPercent?: number;
  roundTripMs?: number;
}

export interface MediaResource {
  document: MediaDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface MediaResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: MediaResource[];
}

/** A connected stream. */
export interface MediaStream {
  /** The `streamSid` of its messages. */
  streamSid: string;
}

/** What follows a two-way stream. Without fields, the call continues as if the server had closed it. */
export interface MediaStreamHandover {
  /** Call variables to set, for later steps and the screen pop. */
  keep?: Record<string, string>;
  /** One of the `next` steps of the flow's `stream` step. */
  next?: string;
  /** A destination. Takes precedence over `next`. */
  to?: CallDestination;
}

/** A warning about an audio file. */
export interface MediaWarning {
  /**
   * `clipped`, `silent`, `long_silence`, `mixed_to_mono`, `channels_cancel`, `too_quiet`,
   * `peaks_limited` or `damaged_parts_left_out`.
   */
  code: string;
  text: string;
}

export interface MediaWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: MediaResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** Lets the caller choose an option by key. Keys are accepted during the prompt. */
export interface MenuStepDocument {
  /** The step for each key: `0` to `9`, `*` or `#`. */
  keys: Record<string, string>;
  /** The next step if no option is chosen. */
  otherwise: string;
  /** The message to play. */
  say: SayDocument[];
  /** How many times to play the prompt if no valid key is pressed. Default: 2. */
  times?: number;
  /** Seconds to wait for a key after the prompt. Default: 5. */
  wait_s?: number;
  /** The message played after an invalid key. */
  wrong_key?: SayDocument[];
}

/** The direction of a message. */
export type MessageDirection = "sent" | "received";

/** A saved text. Notifications, batches and campaigns use it with the content type `template`. */
export interface MessageTemplateDocument {
  /** `zh` or `en`. Default: `zh`. */
  lang?: "zh" | "en";
  /** The name. */
  name: string;
  /** The text to speak, at most 500 characters. `{name}` is replaced by that variable. */
  text: string;
  /** A display name. */
  title?: string;
}

export interface MessageTemplateResource {
  document: MessageTemplateDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface MessageTemplateResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: MessageTemplateResource[];
}

export interface MessageTemplateWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: MessageTemplateResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** A newly created API key. */
export interface MintedApiKey {
  /** The ID used to revoke the key. */
  id: string;
  /** The secret key. It is returned only once. */
  key: string;
}

/** A generated secret. */
export interface MintedSecret {
  account: string;
  key: string;
  kind: string;
  name: string;
  secret: string;
}

/** An account's usage in one calendar month. */
export interface MonthlyUsage {
  /** The applications that had calls. */
  applications: ApplicationUsage[];
  /** The call types that occurred. */
  callTypes: CallTypeUsage[];
  /** Every day of the month, oldest first. */
  days: DayUsage[];
  /** The month, such as `2026-11`. */
  month: string;
  total: UsageCounts;
  /** The account's time zone, which defines the days. */
  zone: string;
}

/** The resource to create. The server generates its `sid`. */
export interface NewAccount {
  /** Retention of call records and conversation data, in days. Default: unlimited. Recordings have their own retention period. */
  cdr_keep_days?: number;
  /** The account's limits. Default: no account-level limits. */
  limits?: LimitsDocument;
  /** A display name. */
  name?: string;
  /** The parent account, whose owners can also act in this sub-account. */
  parent?: string;
  /** The account status. Default: active. */
  status?: "active" | "suspended";
  /** The initial AccountToken, stored hashed. Later changes to this field are ignored. */
  token?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** The time zone of the account's timestamps. Default: the node's. */
  zone?: string;
}

/** The API key to create. */
export interface NewApiKey {
  /**
   * Up to 64 allowed IP addresses or ranges, such as `203.0.113.0/24`, `2001:db8::/32` and
   * `198.51.100.7`. If omitted or empty, any address is allowed. The restriction does not apply to
   * browser tokens that the key creates.
   */
  allowedAddresses?: string[];
  /** A label that describes the key's purpose. */
  label: string;
  /** The key's scopes. At least one is required. */
  scopes: Scope[];
}

/** The resource to create. The server generates its `sid`. */
export interface NewApplication {
  /** Receives agents' status and call events. Default: none are sent. */
  agent_url?: string;
  /** Whether result callbacks also include `answerime`, the published sample's misspelling. Default: false. */
  answerime?: boolean;
  /** The default CDR callback URL for click-to-call. */
  cdr_url?: string;
  /** Allowed destination classes. Default: mobiles and landlines. */
  destinations?: Array<"mobile" | "landline" | "toll_free400" | "toll_free800" | "short" | "foreign">;
  /** The URL that routes calls to inbound numbers without a `to`. */
  inbound_url?: string;
  /** A display name. */
  name?: string;
  /** The result callback URL for notifications and verification codes. Default: no callbacks. */
  notice_url?: string;
  /** Web origins allowed to dial with browser tokens. Default: none. */
  origins?: string[];
  /** Whether to record forwarded calls and agent calls outside queues. Default: true. */
  record_agent_calls?: boolean;
  /** Recording retention, in days. Default: the node's setting. */
  recording_keep_days?: number;
  /** The lifetime of a recording link, in seconds. Default: the node's setting. */
  recording_link_s?: number;
  /** The callback URL notified when a recording is ready. Default: no callbacks. */
  recording_url?: string;
  /** Whether errors use their own HTTP status. Default: false, so the status is always 200, as published. */
  semantic_status?: boolean;
  /** The default status callback URL for click-to-call. */
  status_url?: string;
  /** The initial callback signing secret (Standard Webhooks), stored encrypted. Later changes to this field are ignored: rotate the secret instead, which keeps two active. */
  webhook_secret?: string | {
    fingerprint?: string;
    set: boolean;
  };
}

/** Restrictions for a browser token. All fields are optional. */
export interface NewBrowserToken {
  /** Lets the page pass the token to PhoneKit as this agent, in place of `pwd`. */
  agentNo?: string;
  /** The only caller number that the page can use. */
  caller?: string;
  /**
   * The token's user, such as an agent ID in your system. Tokens with the same subject can read and
   * end the same conversations. If omitted, the token shares its conversations with no other.
   */
  subject?: string;
  /** The lifetime in seconds, 1 to 3600. Default: 600. */
  ttlS?: number;
  /** The `userData` for calls placed by the page. */
  userData?: string;
}

/** A campaign's message, schedule, retries and caller IDs. */
export interface NewCampaign {
  /** The application. */
  appid: string;
  /** Caller ID selection. Default: the application's first caller ID. */
  callerIds?: CampaignCallerIds;
  /** Call limits per callee, across all of the account's campaigns. */
  caps?: CampaignCaps;
  /**
   * URL for result callbacks. By default, the application's current `notice_url`. In an update, omit
   * it to keep it, or send an empty string to return to the default.
   */
  cdrUrl?: string;
  /**
   * The message, as in a voice notification. `{name}` in a `content` is replaced by the contact
   * list's `name` column. Required unless `queue` or `flow` is set.
   */
  contents?: CampaignContent[];
  /**
   * Makes the campaign recurring: minute, hour, day of month, month and day of week, in `zone`. Each
   * run calls the whole list.
   */
  cron?: string;
  /** No calls are placed at or after this time (RFC 3339). */
  endsAt?: string;
  /** The URL that receives one `campaignFinished` callback when the campaign ends. Default: none. */
  finishedUrl?: string;
  /** The confirmation key. */
  finishkey?: string;
  /** The audio file played after the confirmation key. */
  finishvoice?: string;
  /**
   * Starts customers who answer in this flow, instead of playing `contents`. The contact list's
   * columns become call variables.
   */
  flow?: string;
  /** Dates without calls, in the callee's time zone. */
  holidays?: string[];
  /** Returned while `cdrUrl` is inherited. A definition sent with the same URL in both fields inherits. */
  inheritedCdrUrl?: string;
  /** The default language of the contents: `zh` or `en`. */
  lang?: string;
  /** A display name. */
  name: string;
  /**
   * Follows the operator's national calendar: no calls on its holidays, and Monday's hours on its
   * make-up workdays if `windows` cover Monday to Friday.
   */
  nationalCalendar?: boolean;
  /**
   * Connects customers who answer to this queue, dialling one customer per free agent. `contents` is
   * then an optional greeting, played once.
   */
  queue?: string;
  /** The replay key. */
  repeatkey?: string;
  /** Retry rules, at most one per outcome. */
  retries?: CampaignRetry[];
  /**
   * A `schedules` resource of the account. Calls are made only while it is open, including its
   * make-up workdays.
   */
  schedule?: string;
  /** The earliest time to place calls (RFC 3339). */
  startsAt?: string;
  /** The play count, 1 to 3. Default: 2. */
  times?: number;
  /** Returned in result callbacks for rows without their own `userdata`. */
  userdata?: string;
  /** Calling hours in the callee's time zone. Default: the hours that the operator allows. */
  windows?: CallingWindow[];
  /** The time zone used if it cannot be derived from the number. Default: the account's. */
  zone?: string;
  /** Time zones by number prefix. They override the built-in ones. */
  zones?: ZoneOfPrefix[];
}

/** A request to create a conversation. */
export type NewConversation = NewConversationClick2Call;

/** A request to create a conversation. */
export type NewConversationClick2Call = {
  action: "click2call";
} & Click2Call;

/** The number to add to the do-not-call list. */
export interface NewDoNotCall {
  /** A note, such as the reason. */
  note?: string;
  /** The phone number, in any format. */
  number: string;
}

/** A customer to dial into a flow. */
export interface NewFlowCall {
  /** The application. */
  appSid: string;
  /** The flow that starts when the customer answers. */
  flow: string;
  /** The caller ID. Default: the application's first. */
  from?: string;
  /** A pool to choose the caller ID from. */
  fromPool?: string;
  /** The customer's number. */
  to: string;
  /** Returned in events and the CDR. At most 256 bytes. */
  userData?: string;
  /**
   * Call variables for prompts, branches, media streams and the screen pop. At most 64, with names of
   * up to 64 bytes and values of up to 256.
   */
  variables?: Record<string, string>;
}

/** The user to invite. */
export interface NewInvitation {
  email: string;
  /** A display name. */
  name?: string;
  /** The user's role. It cannot exceed your own permissions. */
  role: Role;
}

/** A WebSocket server that speaks the Twilio Media Streams protocol. */
export interface NewMediaStream {
  /** Whether the call continues while the server listens to both directions. Default: false. */
  listenOnly?: boolean;
  /** The maximum duration of a two-way stream, in seconds. Default: 1800. */
  maxS?: number;
  /** Where the caller goes if a two-way stream breaks or reaches `maxS`. Default: hang up. */
  otherwise?: CallDestination;
  /** Sent in `customParameters`. At most 64, with names of up to 64 bytes and values of up to 256. */
  parameters?: Record<string, string>;
  /** A `ws://` or `wss://` URL. */
  url: string;
}

/** A password change. */
export interface NewPassword {
  /** The current password. */
  current: string;
  /** The new password, 8 to 256 characters. */
  new: string;
}

/** A customer to dial when an agent is free. */
export interface NewQueueCall {
  /** The application. */
  appSid: string;
  /** The caller ID. Default: the application's first. */
  from?: string;
  /** A pool to choose the caller ID from. */
  fromPool?: string;
  /** The queue. */
  queue: string;
  /** The customer's number. */
  to: string;
  /** Returned in events and the CDR. At most 256 bytes. */
  userData?: string;
}

/** A node. */
export interface NodeStatus {
  isAlive: boolean;
  /** Whether this is the responding node. */
  isThis: boolean;
  /** When the node's lease expires. It is renewed every second. */
  leaseUntil: string;
  /** The node number. */
  node: string;
  /** The node's roles: any of `api`, `calls` and `workers`. */
  roles: string[];
  startedAt?: string;
  /** The node's software version. */
  version?: string;
}

/** A request with its calls. */
export interface NoticeAnswer {
  /** The call ID. Present if a call was accepted. */
  callid?: string;
  /** The request's calls, newest first. */
  calls?: CallRecord[];
  /**
   * Addition: a five-digit code that distinguishes errors with the same `statusCode`. See
   * /docs/errors.
   */
  errorCode?: string;
  /** Addition: what was wrong, where, and what was expected. */
  errorDetail?: string;
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  /** The request. */
  request?: NoticeRecord;
  /** The request ID. */
  requestid?: string;
  /**
   * `0` success; `-1` authentication failed; `-2` invalid JSON; `-3` invalid appid; `-4` another
   * invalid parameter; `-5` rejected by the platform; `-6` all eligible trunks are down.
   */
  statusCode: string;
  /** `succ`, or a short error message. */
  statusmsg: string;
}

/** One item of a message. */
export interface NoticeContent {
  /**
   * `voice`: an audio file in the application's media library. `time`: `YYYY-MM-DD`,
   * `YYYY-MM-DD HH:mm:ss` or `HH:mm`. `money`: an amount in yuan with at most 2 decimals. `number`:
   * a cardinal number. `digits`: digits and letters, read one by one. Additions: `text`: free text of
   * at most 500 characters, if the operator has configured text to speech. `template`: the name of a
   * message template.
   */
  content: string | number;
  /** Addition: the language of this item. */
  lang?: Lang;
  /** The type of `content`. */
  type: ContentType;
}

/** An accepted request. */
export interface NoticeRecord {
  /** The SoftVersion in the request path. */
  apiVersion: string;
  appid: string;
  /** When it was accepted. */
  createtime: string;
  /** The requested caller ID. */
  from: string;
  requestid: string;
  /** `accepted`, `expanding`, `cancelled` or `finished`. */
  state: string;
  /** The `to` value from the request. */
  to: string;
  userdata: string;
}

/**
 * A voice notification to one number. Scalar values can be strings or numbers. Unknown fields are
 * ignored.
 */
export interface NoticeRequest {
  /** The application ID. */
  appid: string | number;
  /** Addition: the result callback URL. Overrides the application's. */
  cdrUrl?: string | number;
  /** The items to play, in order. */
  contents: NoticeContent[];
  /**
   * Addition: an extension, sent as DTMF one second after the answer and before the contents. 1 to 32
   * of `0`-`9`, `*` and `#`; each comma adds a pause of one second.
   */
  extension?: string | number;
  /** The confirmation key. Takes precedence over `repeatkey`. */
  finishkey?: string | number;
  /** An audio file from the application's media library, played after `finishkey`. */
  finishvoice?: string | number;
  /** The caller ID. Default: the application's first allowed caller ID. */
  from?: string | number;
  /** Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`. */
  fromPool?: string | number;
  /** Addition: the default language of the contents. */
  lang?: Lang;
  /** The replay key. The message plays at most 10 times in total. */
  repeatkey?: string | number;
  /** Addition: the status callback URL. Overrides the application's. */
  statusUrl?: string | number;
  /** The play count, excluding replays that the listener requests. */
  times?: number | "1" | "2" | "3";
  /**
   * The number to call: a mobile, or a landline with area code. A +86, 0086 or 86 prefix, spaces,
   * hyphens and parentheses are accepted.
   */
  to: string | number;
  /** Your own data, returned in the result callback. At most 4 KiB of UTF-8. */
  userdata?: string | number;
  /** Addition: a value for each `{name}` in the contents. */
  variables?: Record<string, string | number>;
}

/** A time range on given days of the week. */
export interface OpenHoursDocument {
  /** The days of the week. Default: every day. */
  days?: Array<"mon" | "tue" | "wed" | "thu" | "fri" | "sat" | "sun">;
  /** `HH:MM` */
  from: string;
  /** `HH:MM`, later than `from`, up to `24:00`. Use two entries for an overnight range. */
  to: string;
}

/** An overview of the account's calls. */
export interface Overview {
  callbacks: CallbackHealth;
  /** The requested hours in the account's time zone, oldest first, ending with the current hour. */
  hours: CallHour[];
  /** Recently failed conversations, newest first. */
  lately: FailedConversation[];
  live: LiveLoad;
  today: CallDay;
}

/** A password confirmation. */
export interface OwnPassword {
  password: string;
}

/** A password reset link. */
export interface PasswordReset {
  expiresAt: string;
  /** The link, for this user only. It is returned only once. */
  url: string;
}

/** Numbers that become due within one hour. */
export interface PlannedHour {
  /** The start of the hour. */
  at: string;
  numbers: number;
}

/** The dry-run result for one number. */
export interface PlannedNumber {
  /** The earliest call time. */
  at?: string;
  /** A description of the rule. */
  because?: string;
  /** The caller ID that would be used. */
  callerId?: string;
  /** `called`, `later`, `never` or `refused`. */
  fate: string;
  /** The number in national format. */
  number: string;
  /** The deciding rule. */
  rule?: string;
}

/** Plays a message. */
export interface PlayStepDocument {
  /** The next step. */
  next: string;
  /** The message to play. */
  say: SayDocument[];
}

/** The effective limits and defaults. */
export interface Policy {
  rules: PolicyRule[];
}

/** A limit or default. */
export interface PolicyRule {
  /** The setting's name, including its unit, such as `max_calls` or `ring_ms`. */
  name: string;
  setBy: PolicySource;
  /** A number or string. Absent if there is no limit. */
  value?: unknown;
}

/** The source of a limit or default. */
export type PolicySource = "account" | "node" | "nobody";

/** A column of a file. */
export interface PreviewColumn {
  /** The column's header. */
  name: string;
  /** `number`, `content`, `userdata`, `area`, `note` or `ignored`. */
  role: string;
}

/** A number in a file. */
export interface PreviewRow {
  /** The number in national format. */
  number: string;
  /**
   * For a campaign, each content as it is spoken, or its audio file's name. For the do-not-call
   * list, the note.
   */
  texts: string[];
}

/** An error response (RFC 9457). */
export interface Problem {
  /** The stable error name. */
  code: string;
  /** What was wrong and what was expected, in the same language as `title`. */
  detail?: string;
  /** The page that explains how to fix the error. */
  docs?: string;
  /** The five-digit error code. */
  errorCode: string;
  /** The invalid parameter or field. */
  field?: string;
  /** Identifies this request in the operator's log. */
  requestId: string;
  /** The HTTP status. */
  status: number;
  /** The error's title: in Chinese if `Accept-Language` prefers it, otherwise in English. */
  title: string;
  /** The error's URL in the error catalogue. */
  type: string;
}

/** One language's audio clips for speaking numbers, amounts, dates and times. */
export interface PromptPack {
  /** `zh` or `en`. */
  lang: string;
  /** The licence. May be empty. */
  licence: string;
  /** The pack's complete sentences. */
  phrases: string[];
  /** The pack's name and version. */
  source: string;
  /** The speaker. May be empty. */
  voice: string;
  /** Warnings for the pack's author. */
  warnings: string[];
}

/** The active prompt packs. */
export interface PromptPacks {
  promptPacks: PromptPack[];
  /** Whether the operator has configured text to speech. */
  textToSpeech: boolean;
}

/** A substitution that is made in every `text` before it is synthesised. */
export interface PronunciationDocument {
  /** What is read instead, such as characters that sound the same. */
  say_as: string;
  /** The word or phrase as it is written. Matching is case-sensitive, and the longest match wins. */
  text: string;
}

export interface PronunciationResource {
  document: PronunciationDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface PronunciationResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: PronunciationResource[];
}

export interface PronunciationWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: PronunciationResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** A single sign-on provider. */
export interface Provider {
  /** For `/api/v1/oidc/{name}/start`. */
  name: string;
  /** The label of the sign-in button. */
  title: string;
}

/** A customer who has not been reached yet. */
export interface QueueCall {
  /** The queue call's ID. */
  id: string;
  /** Whether the customer asked for the call. */
  isCallBack: boolean;
  /** The queue. */
  queue: string;
  /** The time that determines its queue position (RFC 3339). */
  queuedAt: string;
  /** The customer's number. */
  to: string;
  /** The number of dial attempts. */
  tries: number;
}

/** The pending queue calls. */
export interface QueueCalls {
  /** Oldest first. */
  calls: QueueCall[];
}

/** A queue where callers wait for an agent. Membership is set on each agent. */
export interface QueueDocument {
  /** The message played to the agent before the call is connected. */
  agent_hears?: SayDocument[];
  /** Announcements played during the wait. */
  announcements?: AnnouncementDocument[];
  /** Seconds of waiting after which skill requirements are dropped. Default: never. */
  any_skill_after_s?: number;
  /** The application whose media library has the audio files. Required if the queue plays any. */
  application?: string;
  /** Offers waiting callers a call-back. Default: no offer. */
  call_back?: CallBackDocument;
  /** The dispositions that agents can assign to a call. Default: none. */
  dispositions?: string[];
  /** Maximum wait in seconds, after which the caller goes to `when_late`. Default: no limit. */
  max_wait_s?: number;
  /** Maximum waiting callers. Further callers go to `when_full`. Default: no limit. */
  max_waiting?: number;
  /** The hold music, played in a loop. Default: a ringback tone. */
  music?: string;
  /** The name. */
  name: string;
  /** The number of missed calls after which an agent is paused. Default: 1. */
  pause_after_missed?: number;
  /** The queue's priority for agents in several queues; higher goes first. Default: 5. */
  priority?: number;
  /** Whether to record calls. Default: true. */
  record?: boolean;
  /** Seconds to ring an agent before trying the next. Default: 20. */
  ring_s?: number;
  /** Routes a caller to the agent they spoke to within this many days, if that agent is free. Default: any free agent. */
  same_agent_days?: number;
  /** The schedule during which the queue is open. Default: always open. */
  schedule?: string;
  /** The service-level target. Default: 80% within 20 seconds. */
  service_level?: ServiceLevelDocument;
  /** Required skills and minimum levels. */
  skills?: Record<string, number>;
  /** The routing strategy among free agents. Default: longest idle. */
  strategy?: "longest_idle" | "round_robin" | "fewest_calls" | "best_skilled" | "ring_all";
  /** A display name. */
  title?: string;
  /** The greeting played before the wait. */
  welcome?: SayDocument[];
  /** The destination outside the schedule. Default: play a message and hang up. */
  when_closed?: DestinationDocument;
  /** The destination when the queue is full. Default: play a message and hang up. */
  when_full?: DestinationDocument;
  /** The destination after the maximum wait. Default: play a message and hang up. */
  when_late?: DestinationDocument;
  /** The destination when no agent is on duty. Default: keep waiting. */
  when_nobody?: DestinationDocument;
  /** Wrap-up time after each call, in seconds. Default: 0. */
  wrap_up_s?: number;
}

/** The visits that began in one interval. */
export interface QueueInterval {
  metrics: QueueMetrics;
  /** With the offset of the account's zone. */
  start: string;
}

/**
 * Metrics for queue visits. The base of both ratios is `offered` minus `shortAbandoned`,
 * `callBacks` and `closed`. A ratio or average of no visits is null.
 */
export interface QueueMetrics {
  /** From 0 to 1, without short abandons. */
  abandonRate?: number;
  abandoned: number;
  answered: number;
  /** Answered within the queue's `service_level.within_s`. */
  answeredInTarget: number;
  /** Talk, hold and wrap-up time per answered visit. */
  averageHandleMs?: number;
  averageSpeedOfAnswerMs?: number;
  callBacks: number;
  /** The part of `diverted` that found the queue closed. */
  closed: number;
  diverted: number;
  holdMs: number;
  maxWaitMs: number;
  /** The sum of `answered`, `abandoned`, `diverted` and `callBacks`. */
  offered: number;
  /** From 0 to 1. */
  serviceLevel?: number;
  /** The part of `abandoned` that waited under 5 seconds. */
  shortAbandoned: number;
  talkMs: number;
  wrapUpMs: number;
}

/** The queues that had calls. */
export interface QueueReport {
  queues: QueueSummary[];
  since: string;
  total: QueueMetrics;
  until: string;
  zone: string;
}

export interface QueueResource {
  document: QueueDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface QueueResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: QueueResource[];
}

/** A queue's live state. */
export interface QueueState {
  /** Agents who can take a call now. */
  free: number;
  /** Whether its schedule is open. */
  isOpen: boolean;
  /** The longest current wait, in seconds. */
  longestWaitS: number;
  /** The queue's name. */
  name: string;
  /** Agents who are signed in or reached off duty. */
  onDuty: number;
  /** The queue's title. */
  title?: string;
  /** Call-backs and queue calls that are not connected yet. */
  toDial: number;
  /** Callers on the line, including those for whom a phone rings. */
  waiting: number;
}

/** Puts the caller in a queue. */
export interface QueueStepDocument {
  /** The next step on queue overflow. Overrides the queue's own destinations. */
  otherwise?: string;
  /** The call's priority in the queue; higher goes first. Default: 5. */
  priority?: number;
  /** The queue. */
  queue: string;
  /** Required skills and minimum levels, in addition to the queue's. */
  skills?: Record<string, number>;
}

/** One queue's metrics. */
export interface QueueSummary {
  /** How often each disposition was chosen. Each agent of a visit has their own. */
  dispositions: Record<string, number>;
  /** The intervals that had calls, oldest first. */
  intervals: QueueInterval[];
  queue: string;
  /** The current service-level target; absent for a deleted queue. */
  targetPercent?: number;
  targetWithinS?: number;
  title?: string;
  total: QueueMetrics;
}

export interface QueueWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: QueueResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** A recording. */
export interface Recording {
  /** The appid. */
  application: string;
  conversationId: string;
  createdAt: string;
  deletedAt?: string;
  durationMs: number;
  /** The failure reason. */
  failure?: string;
  /** Milliseconds of audio that could not be written in time and were replaced by silence. */
  lostMs: number;
  /** The file size, in bytes. */
  octets: number;
  readyAt?: string;
  recordingId: string;
  /** `writing`, `ready`, `failed` (no file) or `deleted`. */
  state: string;
  /** A new, expiring download link that needs no credentials. */
  url?: string;
}

/** A page of recordings. */
export interface RecordingPage {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  /** Newest first. */
  recordings: Recording[];
}

/** Recovery codes, for use if the authenticator app is lost. */
export interface RecoveryCodes {
  /** Single-use replacements for a two-factor code. They are returned only once. */
  recoveryCodes: string[];
}

/** A rejected line. */
export interface RejectedLine {
  /** The line number, from 1. */
  line: number;
  reason: string;
}

/** The calls of one hour. */
export interface ReportHour {
  /** Answered calls, including confirmed ones. */
  answered: number;
  /** The start of the hour. */
  at: string;
  calls: number;
  confirmed: number;
  talkS: number;
}

/** The length of a report's intervals, in the account's zone. */
export type ReportInterval = "half_hour" | "hour" | "day";

/** The deliveries to resend. Filters are combined with AND. `since` or `conversationId` is required. */
export interface ResendRequest {
  /** Filter by conversation. */
  conversationId?: string;
  /** If true, only failing callbacks. With the state `pending`, those that are being retried. */
  failing?: boolean;
  /** Created at or after this time (RFC 3339). */
  since?: string;
  /** Filter by state. Default: all failing callbacks. */
  state?: DeliveryState;
  /** Created before this time (RFC 3339). */
  until?: string;
}

/** The result of a resend. */
export interface Resent {
  /** The number of deliveries queued. */
  resent: number;
}

export interface ResourceChanges {
  changes: Array<{
    /** The current value, if any. */
    from?: unknown;
    /** The field path, such as `limits.max_calls`. */
    path: string;
    /** The change to a secret. Its value is not shown. */
    secret?: "set" | "mint" | "remove" | "conflict";
    /** The new value, if any. */
    to?: unknown;
  }>;
  /** Problems that must be fixed before any change can be applied. */
  problems: string[];
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** Suspends a caller ID when fewer than `below_percent` of its last `over_calls` calls were answered. */
export interface RestDocument {
  /** A percentage. */
  below_percent: number;
  /** The number of calls required before the rate is evaluated. */
  over_calls: number;
  /** The suspension time in minutes, after which the rate is evaluated again. */
  rest_min: number;
}

/** The call outcome that triggers a retry. */
export type RetryAfter = "busy" | "no_answer" | "failed" | "unconfirmed";

/** A user role. */
export type Role = "operator" | "owner" | "admin" | "analyst" | "supervisor" | "agent";

/** A new signing secret. */
export interface RotatedSecret {
  /** `whsec_` followed by Base64 (Standard Webhooks). It is returned only once. */
  secret: string;
}

/** A new token. */
export interface RotatedToken {
  /** The AccountToken. It is returned only once. */
  token: string;
}

/** A platform-wide route, which selects trunks by number prefix. */
export interface RouteDocument {
  /** The number prefix, which also identifies the route. `+86139`, `0086139` and `139` are equivalent. */
  prefix: string;
  /** The trunks in failover order. A call uses only those that carry its caller ID. */
  trunks: string[];
}

export interface RouteResource {
  document: RouteDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface RouteResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: RouteResource[];
}

export interface RouteWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: RouteResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** One item of a message, as in a notification's `contents`. */
export interface SayDocument {
  /** The value to speak, or for `voice` an audio file in the application's media library. `{name}` is replaced by that call variable. */
  content: string;
  /** For `text`: the audio file to play if it is not synthesised in time. Default: a beep. */
  fallback?: string;
  /** `zh` or `en`. Default: `zh`. */
  lang?: "zh" | "en";
  /** `voice`, `text`, `time`, `money`, `number` or `digits`. */
  type: string;
}

/** Business hours, holidays and make-up workdays. */
export interface ScheduleDocument {
  /** Weekly hours. A day without hours is closed. */
  hours: OpenHoursDocument[];
  /** The name. */
  name: string;
  /** Follows the operator's national calendar: closed on its holidays, and open with Monday's hours on its make-up workdays. `special_days` take precedence. */
  national_calendar?: boolean;
  /** Dates that override the weekly hours. The first matching entry applies. */
  special_days?: SpecialDaysDocument[];
  /** A display name. */
  title?: string;
  /** The time zone of the hours and dates. Default: the account's. */
  zone?: string;
}

export interface ScheduleResource {
  document: ScheduleDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface ScheduleResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: ScheduleResource[];
}

export interface ScheduleWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: ScheduleResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** The type of scheduled work. */
export type ScheduledKind = "campaign" | "cdr_export";

/** A permission of an API key. */
export type Scope = "notices:send" | "calls:dial" | "calls:read" | "numbers:read" | "recordings:read" | "deliveries:read" | "deliveries:resend" | "media:read" | "media:write" | "keys:manage" | "settings:read" | "settings:write" | "users:manage" | "audit:read" | "accounts:manage";

/** A two-factor setup that awaits confirmation. */
export interface SecondFactor {
  /** The secret, for manual entry in an authenticator app. */
  secret: string;
  /** The URI to show as a QR code. */
  uri: string;
}

/** The target percentage of calls to answer within a given time. */
export interface ServiceLevelDocument {
  /** A percentage. */
  percent: number;
  /** The time in seconds. */
  within_s: number;
}

/** A session. */
export interface Session {
  /** The IP address at sign-in. */
  address: string;
  createdAt: string;
  /** Whether this is the current session. */
  current: boolean;
  /** When the session expires unless it is refreshed. */
  expiresAt: string;
  id: string;
  /** When the session was last refreshed. */
  lastUsedAt: string;
  /** The browser's user agent. */
  userAgent: string;
}

/** The session timer values to offer. */
export interface SessionIntervalsDocument {
  /** The session interval, in seconds. */
  interval_s?: number;
  /** The minimum session interval accepted from the peer, in seconds. */
  min_s?: number;
  /** The side that refreshes the session. Default: the peer chooses. */
  refresher?: "us" | "peer";
}

export interface SessionList {
  /** Active sessions, newest first. */
  sessions: Session[];
}

/** The available sign-in options. */
export interface SignInOptions {
  /**
   * Whether invitations and password reset links are emailed, and users can request a reset. If
   * false, a link's creator must pass it on.
   */
  mail: boolean;
  oidc: Provider[];
}

/** A signed-in user. */
export interface SignedIn {
  /** The token for `Authorization: Bearer`. Valid for ten minutes. */
  accessToken: string;
  /** The expiry time. Refresh the session before then. */
  expiresAt: string;
  me: Me;
}

/** The output format of a SIP trace. */
export type SipFormat = "json" | "ladder" | "text" | "pcap";

/** A call in a SIP trace. */
export interface SipLeg {
  /** The attempt numbers, from 0, with one per trunk tried. */
  attempts: number[];
  callId: string;
}

/** One SIP message. Its credentials are removed. */
export interface SipMessage {
  at: string;
  /** The attempt number, from 0. */
  attempt: number;
  cseq: string;
  direction: MessageDirection;
  /** The call ID. */
  leg: string;
  /** The platform's address. */
  local: string;
  /** The method, for a request. */
  method?: string;
  /** The carrier's address. */
  remote: string;
  /** Whether the message is a retransmission. */
  repeated: boolean;
  startLine: string;
  /** The status code, for a response. */
  status?: number;
  /** The full message. */
  text: string;
  /** `udp`, `tcp` or `tls`. */
  transport: string;
}

/** A date or date range. */
export interface SpecialDaysDocument {
  /** The first date, `YYYY-MM-DD`. */
  from: string;
  /** The hours on these dates. Default: closed. */
  hours?: HoursDocument[];
  /** A display name, such as `Spring Festival`. */
  title?: string;
  /** The last date. Default: the first date. */
  to?: string;
}

/** The language of a text. */
export type SpeechLanguage = "zh" | "en";

/** A text to speak. */
export interface SpeechRequest {
  /** Default: `zh`. */
  lang?: SpeechLanguage;
  /** At most 500 characters once the variables are filled in. `{name}` is replaced by that variable. */
  text: string;
  /** A value for each `{name}` in the text. */
  variables?: Record<string, string>;
}

/** A step. Set exactly one field. */
export interface StepDocument {
  /** Sends an HTTP request to your backend. */
  ask?: AskStepDocument;
  /** Branches on a call variable. */
  choose?: ChooseStepDocument;
  /** Collects digits, such as a customer number or postal code. */
  collect?: CollectStepDocument;
  /** Ends the call. */
  hang_up?: HangUpStepDocument;
  /** Branches on business hours. */
  hours?: HoursStepDocument;
  /** Lets the caller choose an option by key. */
  menu?: MenuStepDocument;
  /** Plays a message. */
  play?: PlayStepDocument;
  /** Puts the caller in a queue. */
  queue?: QueueStepDocument;
  /** Connects the call to a WebSocket, such as a voice agent. */
  stream?: StreamStepDocument;
  /** Transfers the call. */
  transfer?: TransferStepDocument;
  /** Records a voicemail. */
  voicemail?: VoicemailStepDocument;
}

/** Connects the call to a WebSocket server that speaks the Twilio Media Streams protocol. */
export interface StreamStepDocument {
  /** Whether the flow continues at once, while the server listens until the call ends. Default: false. */
  listen_only?: boolean;
  /** The maximum duration of a two-way stream, in seconds. Default: 1800. */
  max_s?: number;
  /** The steps that the server may choose. The first is the default. */
  next: string[];
  /** The next step if the stream fails, breaks or reaches `max_s`. */
  otherwise: string;
  /** Sent in `customParameters`, with the call's variables. At most 64. */
  parameters?: Record<string, string>;
  /** The server's `ws://` or `wss://` URL. */
  url: string;
  /** The connection timeout, in seconds. Default: 5. */
  wait_s?: number;
}

/** The platform's status. */
export interface SystemStatus {
  /** Active calls on all nodes. */
  callsNow: number;
  config: ConfigStatus;
  database: DatabaseStatus;
  /** The disk that holds this node's data folder. */
  disk?: DiskStatus;
  nodes: NodeStatus[];
  /** This node's software version. */
  version: string;
}

/**
 * `delivered` for a 2xx response, `rejected` for any other response, `blocked` if `callbacks.allow`
 * excludes the address, and `failed` if there was no response for another reason.
 */
export type TestEventOutcome = "delivered" | "rejected" | "blocked" | "failed";

/** The test event to send. */
export interface TestEventRequest {
  target: TestEventTarget;
}

/** A test event and the receiver's response. */
export interface TestEventResult {
  attempt: CallbackAttempt;
  /** The signed request body. */
  body: string;
  /** The `webhook-id`. */
  id: string;
  outcome: TestEventOutcome;
  url: string;
}

/** One of an application's callback URLs. */
export type TestEventTarget = "notice_url" | "status_url" | "cdr_url" | "recording_url" | "agent_url";

/** A timeline event. */
export interface TimelineEvent {
  at: string;
  /** Event details, which depend on `kind`. */
  detail: unknown;
  /** The event type: `accepted`, `dialling`, `ringing`, `answered`, `key_pressed`, … */
  kind: string;
  /** The position in the conversation, from 0. */
  seq: number;
}

/** A summary of the conversation. */
export interface TimelineHead {
  applicationSid: string;
  endedAt?: string;
  /** The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown. */
  from?: string;
  id: string;
  /** `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent`, `queue` or `flow`. */
  kind: string;
  /** The failure reason. */
  reason?: Bilingual;
  requestId: string;
  /** `answered` or `failed`, once the conversation has ended. */
  result?: string;
  /** When its request was accepted. */
  startedAt: string;
  /** `queued`, `dialing`, `ringing`, `answered` or `ended`. */
  state: string;
  /** The called number. For click-to-call, the callee. */
  to: string;
  /** The request's user data. */
  userData?: string;
}

/** One party's leg. */
export interface TimelineLeg {
  /** The agent on this leg. */
  agentNo?: string;
  answeredAt?: string;
  callId: string;
  endedAt?: string;
  /** Whether `mos` is low enough for the CDR filter `quality=poor`. */
  isPoorQuality?: boolean;
  /** The position in the conversation, from 0. */
  leg: number;
  /** The caller ID shown; on an incoming leg, the caller's number. */
  line?: string;
  /** The estimated mean opinion score (ITU-T G.107), from 1 to 4.5, once an answered leg has ended. */
  mos?: number;
  number: string;
  /** `completed`, `no-answer`, `time-out` or `failed`, once the leg has ended. */
  outcome?: string;
  /** `caller`, `callee` or `third_party`. */
  party: string;
  /** Media quality, once the leg has ended and if it had media. */
  quality?: MediaQuality;
  /** The queue that the call came through. */
  queue?: string;
  /** Why it was not answered. */
  reason?: Bilingual;
  ringAt?: string;
  /**
   * In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
   * (only rung or consulted) or `supervisor`.
   */
  role?: string;
  /** The final SIP status. */
  sipCode?: number;
  startedAt?: string;
  /** `queued`, `dialing`, `ringing`, `answered` or `ended`. */
  state: string;
  /** The last trunk used. */
  trunk?: string;
}

/** Certificates to trust instead of the system trust store. Set either `ca…` or `fingerprint`. */
export interface TlsDocument {
  /** CA certificates in PEM format. */
  ca?: string;
  /** The SHA-256 fingerprint of the only trusted certificate. Its contents are not checked. */
  fingerprint?: string;
}

/** Transfers the call. */
export interface TransferStepDocument {
  /** The next step if there is no answer. Default: hang up. */
  otherwise?: string;
  /** The ring timeout, in seconds. Default: 30. */
  ring_s?: number;
  /** The destination. */
  to: DestinationDocument;
}

/** A trunk, as seen by this node. */
export interface Trunk {
  /** The host and port, or only the host if the port comes from SRV records. */
  address: string;
  counts: TrunkCounts;
  /** The carrier's response or the local error. */
  detail?: string;
  /** Who started the drain. */
  drainedBy?: string;
  /** Whether the trunk is draining. It gets no new calls until resumed. */
  draining: boolean;
  drainingSince?: string;
  enabled: boolean;
  /** Recent REGISTER and OPTIONS messages, oldest first. Omitted in lists. */
  lastMessages?: TrunkMessage[];
  load: TrunkLoad;
  name: string;
  /** The node that reports this state. */
  node: string;
  /** The OPTIONS status, if probing is enabled. */
  probe?: TrunkProbe;
  /** The registration status, if the trunk uses registration. */
  registration?: TrunkRegistration;
  /** When the trunk entered this state. Absent if it is disabled. */
  since?: string;
  state: TrunkState;
  /** `udp`, `tcp` or `tls`. */
  transport: string;
  /** If the trunk is down, the latest time at which a call is tried again, if known. */
  until?: string;
  /** Why the trunk is down: `not_registered`, `options_silent`, `calls_refused` or `calls_silent`. */
  why?: string;
}

/** A trunk's call counters since this node started. */
export interface TrunkCounts {
  answered: number;
  /** The answer-seizure ratio: answered calls divided by answered and failed calls, 0 to 1. */
  asr?: number;
  dialled: number;
  /** Unanswered calls by SIP status or end reason, for the ten most frequent. */
  failedByCode: Record<string, number>;
  /** Calls that failed over to the next trunk. */
  failedOver: number;
  /** Calls that skipped the trunk while it was down or draining. */
  skipped: number;
}

/** A SIP trunk to a carrier. Only `name` and `uri` are required. */
export interface TrunkDocument {
  /** Further addresses or CIDR ranges that may send inbound calls, besides `uri`. */
  accept_from?: string[];
  /** The form of the caller ID, with the values of `number_format`. Default: `e164` if `number_format` is, otherwise `national`. */
  caller_format?: "national" | "e164" | {
    prefix: string;
  };
  /** Codecs to offer, in order of preference. Default: pcma, pcmu. */
  codecs?: Array<"pcma" | "pcmu">;
  /** The SIP domain in the Request-URI, To and the registration, as IMS lines need it. It is never resolved: messages go to `uri`. */
  domain?: string;
  /** Whether calls can use the trunk. Default: true. */
  enabled?: boolean;
  /** The domain of From and of the identity header. Default: `domain`, otherwise our address. */
  from_domain?: string;
  /** The From user, in place of the caller ID. The identity header keeps the caller ID. */
  from_user?: string;
  /** The trunk's area code, such as `010`. Mobiles from other areas are dialled with a leading 0. */
  home_area?: string;
  /** The header that carries the caller ID in addition to From. Default: P-Asserted-Identity. */
  identity?: "none" | "p_asserted_identity" | "remote_party_id";
  /** Maximum concurrent calls. Default: no limit. */
  max_calls?: number;
  /** Maximum new calls per second. Default: no limit. */
  max_cps?: number;
  /** Addresses or CIDR ranges that may send media, besides those of the SDP and the trunk. */
  media_from?: string[];
  /** The name that caller IDs refer to. */
  name: string;
  /** The number format that the carrier expects. Default: national. */
  number_format?: "national" | "e164" | {
    prefix: string;
  };
  /** The digest authentication password, stored encrypted. */
  password?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** The OPTIONS interval, in seconds; 0 disables it. Default: 30. */
  probe_s?: number;
  /** Whether to register with the carrier. Default: false. */
  register?: boolean;
  /** The requested registration expiry, in seconds. The registrar can override it. Default: 3600. */
  register_expires_s?: number;
  /** The user part of the registered address. Default: `username`. */
  register_user?: string;
  /** Follows media whose source changes without a re-INVITE, as behind NAT. Default: false. */
  relatch?: boolean;
  /** Whether to use reliable provisional responses (RFC 3262). Default: when the peer requests them. */
  reliable?: "off" | "supported" | "required";
  /** Session timers (RFC 4028). Default: 30 minutes, and the peer chooses the refresher. */
  session_timer?: "off" | SessionIntervalsDocument;
  /** SRTP with keys in the SDP (SDES). Use it with TLS, which protects the keys. Default: off. */
  srtp?: "off" | "optional" | "required";
  /** Trusted certificates, for `transport=tls` only. Default: the system trust store. */
  tls?: TlsDocument;
  /** The carrier's SIP URI. */
  uri: string;
  /** Adds `;user=phone` to the Request-URI, To, From and the identity header. Default: false. */
  user_phone?: boolean;
  /** The digest authentication username. */
  username?: string;
}

/** All trunks. */
export interface TrunkList {
  /** Sorted by name. The list is not paginated. */
  trunks: Trunk[];
}

/** A trunk's current load. */
export interface TrunkLoad {
  calls: number;
  /** Calls sent in the last second. */
  cps: number;
  maxCalls?: number;
  maxCps?: number;
}

/** A SIP message outside a call, with credentials removed. */
export interface TrunkMessage {
  at: string;
  direction: MessageDirection;
  /** The platform's address. */
  local: string;
  /** The carrier's address. */
  remote: string;
  /** The full message. */
  text: string;
}

/** A trunk's OPTIONS probe status. */
export interface TrunkProbe {
  /** The OPTIONS interval, in seconds. */
  everyS: number;
  /** When the last probe was answered or timed out. */
  lastAt?: string;
  /** The round-trip time of the last probe, if it was answered. */
  roundTripMs?: number;
  /** Consecutive unanswered probes. */
  silentTimes: number;
}

/** A trunk's SIP registration. */
export interface TrunkRegistration {
  /** The expiry time. */
  expiresAt?: string;
  /** The SIP status of the last attempt. */
  lastCode?: number;
  /** `registered`, `not_registered`, or `pending` before the first response. */
  state: string;
  /** The registrar's response or the local error at the last failure. */
  text?: string;
}

export interface TrunkResource {
  document: TrunkDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface TrunkResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: TrunkResource[];
}

/** A trunk's state. */
export type TrunkState = "up" | "down" | "unknown" | "disabled";

export interface TrunkWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: TrunkResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** The result of a do-not-call upload. */
export interface UploadedDoNotCall {
  /** The count of numbers added. */
  added: number;
  /** Numbers that the file repeats. */
  duplicates: number;
  /** The count of numbers that were already listed. */
  known: number;
  /** The first 10,000 rejected rows. */
  reasons: RejectedLine[];
  /** Rows that were rejected in whole or in part, including a header row. */
  rejected: number;
}

/** The result of a contact list upload. */
export interface UploadedList {
  /** The count of numbers added. */
  added: number;
  /** The number of duplicate rows. The first occurrence is kept. */
  duplicates: number;
  /** The number of rejected rows. `rejected.csv` gives the reasons. */
  rejected: number;
  /** The count of numbers now in the campaign. */
  total: number;
}

/** Totals of ended calls, counted when they started. */
export interface UsageCounts {
  answered: number;
  /** Talk time with each leg rounded up to whole minutes. Includes agents' legs over a trunk. */
  billableMinutes: number;
  /** Each click-to-call leg counts as one call, and so does each contact-centre conversation. */
  calls: number;
  /** Total talk time of these calls, in seconds. */
  talkS: number;
}

/** A user. */
export interface User {
  email: string;
  lastSignInAt?: string;
  /** `console`, or `file:NAME` if a resource document defines the user. */
  managedBy: string;
  name?: string;
  role: Role;
  /** Whether two-factor authentication is on. */
  secondFactor: boolean;
  state: UserState;
}

/** The fields to update. Omitted fields are unchanged. */
export interface UserChange {
  /** Whether sign-in is disabled. Disabling a user ends their sessions. */
  disabled?: boolean;
  /** The display name. An empty string clears it. */
  name?: string;
  role?: Role;
}

/** A console user. */
export interface UserDocument {
  /** Whether sign-in is disabled. Default: false. */
  disabled?: boolean;
  /** The email address used to sign in. */
  email: string;
  /** A display name. */
  name?: string;
  /** The initial password, stored hashed. Later changes to this field are ignored. */
  password?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** The user's role. */
  role: "operator" | "owner" | "admin" | "analyst" | "supervisor" | "agent";
}

/** The account's users. */
export interface UserList {
  /** Sorted by email address, including invited users. */
  users: User[];
}

export interface UserResource {
  document: UserDocument;
  /** The resource's key in the collection. */
  key: string;
  /** The resource's manager: `console`, or `file:` followed by the `yunling apply` set name. */
  owner: string;
  /** The resource's secrets by field name. Equal fingerprints mean equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** Increases by one with each change. Also sent as the `ETag`. */
  version: number;
}

export interface UserResources {
  /** The cursor for the next page. Absent on the last page. */
  nextCursor?: string;
  resources: UserResource[];
}

/** A user's status. */
export type UserState = "active" | "invited" | "disabled";

export interface UserWritten {
  /** Generated secrets. They are returned only once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: UserResource;
  /** Callback URLs that this server blocks. They do not prevent saving. */
  warnings?: string[];
}

/** A message that a caller left. */
export interface Voicemail {
  application: string;
  called: string;
  /** Empty if withheld. A masked number is shown in full only with the scope `numbers:read`. */
  caller: string;
  conversationId: string;
  createdAt: string;
  durationMs: number;
  flow: string;
  /** Absent while it is unheard. */
  heardAt?: string;
  recordingId: string;
  step: string;
  /** A signed link to the audio, which expires. */
  url: string;
}

/** A page of the inbox. */
export interface VoicemailPage {
  /** Absent on the last page. */
  nextCursor?: string;
  /** The number of unheard messages in the whole inbox. */
  unheard: number;
  voicemails: Voicemail[];
}

/** Records a voicemail after a tone. It is stored and reported as a recording. */
export interface VoicemailStepDocument {
  /** Maximum message length, in seconds. Default: 120. */
  max_s?: number;
  /** The next step. Default: hang up. */
  next?: string;
  /** The message played before the tone. */
  say: SayDocument[];
}

/** A message's new state. */
export interface VoicemailUpdate {
  heard: boolean;
}

/** The live state of the contact centre. */
export interface Wallboard {
  /** By number. */
  agents: AgentState[];
  /** By name. */
  queues: QueueState[];
}

/** The time zone for a number prefix. */
export interface ZoneOfPrefix {
  /** The number prefix, such as `+1212` or `0991`. */
  prefix: string;
  /** The IANA time zone name. */
  zone: string;
}

export interface AgentEventCallback {
  /** The account. */
  accountSid: string;
  /** The agent. */
  agentNo?: string;
  /** The conversation, for call and disposition events. */
  conversationSid?: string;
  /** What the agent chose, for disposition events. */
  disposition?: string;
  /** What happened, for status and call events. */
  eventName?: string;
  /** Orders the events of one stream. */
  seq: string;
  /** The agent's event stream. A new stream restarts `seq`. */
  stream?: string;
  /** `cti.` and the name of the CTI event, such as `cti.status` or `cti.call`. */
  type: string;
  /** The new status, for status events. */
  workStatus?: string;
}

export interface CallRecordsAgainCallback {
  /** The records, newest first. */
  cdrs: CallDetailRecord[];
}

export interface CallRecordsExportedCallback {
  /** The account. */
  accountSid: string;
  /** The notified application. */
  appSid: string;
  /** When the file is deleted: 14 digits, in the account's time zone. */
  expireTime: string;
  /** The export. */
  exportId: string;
  /** The failure reason. */
  failure: string;
  /** The download URL. Requires the account's credentials and supports `Range`. */
  fileUrl: string;
  /** `csv`, `jsonl`, `xlsx` or `push`. */
  format: string;
  /** The file size, in bytes. A push has no file. */
  octets: string;
  /** The number of records. */
  records: string;
  /** The schedule that created the export. */
  scheduleId: string;
  /** The inclusive start of the exported period: 14 digits, in the account's time zone. */
  since: string;
  /** `ready`, or `failed`. */
  state: string;
  /** `cdr.export` */
  type: string;
  /** The exclusive end of the exported period. */
  until: string;
}

export interface CampaignFinishedCallback {
  /** The application. */
  appid: string;
  /** The number of dialled calls. */
  calls: number;
  /** The campaign. */
  campaignId: string;
  /** Numbers by outcome. */
  counts: {
    /** Answered. */
    answered: number;
    /** The last call was busy. */
    busy: number;
    /** Cancelled before completion. */
    cancelled: number;
    /** Answered and confirmed by key. */
    confirmed: number;
    /** The last call was declined. */
    declined: number;
    /** The last call could not be connected. */
    failed: number;
    /** The last call was not answered. */
    noAnswer: number;
    /** The number does not exist. */
    noSuchNumber: number;
    /** Blocked by a rule. */
    refused: number;
  };
  /** RFC 3339. */
  finishedAt: string;
  /** A display name. */
  name: string;
  /** For a run, the recurring campaign that it belongs to. */
  runOf?: string;
  /** RFC 3339. */
  startedAt?: string;
  /** Whether the campaign tried every number or was cancelled. */
  state: "finished" | "cancelled";
  /** Total talk time, in seconds. */
  talkS: number;
  /** The count of numbers, which is the sum of the counts by outcome. */
  total: number;
  /** The campaign's user data, or `""` if it has none. */
  userdata: string;
}

export interface CaptchaResultCallback {
  /** The same as `answertime`. Present if the application enables this misspelt name. */
  answerime?: string;
  /** When it was answered. */
  answertime: string;
  /** The application. */
  appid: string;
  /** The `callid` returned for the request, or `""` if the number was never dialled. */
  callid: string;
  /** Seconds from `answertime` to `endtime`. `0` if unanswered. */
  duration: string;
  /** When the call ended. */
  endtime: string;
  /** `1` for a ring timeout. `2` for any other failure: busy, declined, failed or blocked by a rule. `""` if answered. */
  reason: "" | "1" | "2";
  /** The `requestid` returned when the request was accepted. */
  requestid: string;
  /** `0` if the callee answered, otherwise `1`. */
  result: "0" | "1";
  /** When ringing started. */
  ringtime: string;
  /** When dialling started, or when the call was abandoned without dialling: 14 digits, in the account's time zone. */
  starttime: string;
  /** The called number, in national format. */
  to: string;
  /** The value from the request. */
  userdata: string;
}

export interface ConversationRecordCallback {
  /** The account. */
  accountSid: string;
  /** The application. */
  appSid: string;
  /** `0` the caller did not answer, `1` the caller left before the callee's answer, `2` the callee did not answer, `3` the caller hung up, `4` the callee hung up, `5` the time limit. */
  byeType: "0" | "1" | "2" | "3" | "4" | "5";
  /** One for each leg, newest first. */
  cdrs: Array<{
    /** Addition: the number of the agent whose phone was called. */
    agentNo?: string;
    /** When the call was answered. */
    answerTime?: string;
    /** `0` the caller, `1` the callee, `2`… third parties. */
    callSeq?: string;
    /** The leg. */
    callSid?: string;
    /** Why it ended. */
    cause?: string;
    /** Addition: the disposition that this leg's agent chose before the call ended; otherwise left out. */
    disposition?: string;
    /** Talk time in seconds, from answer to hang-up. */
    duration?: string;
    /** The caller ID. */
    from?: string;
    /** Addition. */
    hangupReason?: string;
    /** Addition: the estimated mean opinion score (ITU-T G.107), from `1.00` to `4.50`. Left out if the leg was not answered or not measured. */
    mos?: string;
    /** Addition: `1` if the call was answered but no media arrived from this party; otherwise left out. */
    noMedia?: string;
    /** Addition: the queue that the call came through. Click-to-call has none. */
    queue?: string;
    /** When ringing started. */
    ringTime?: string;
    /** Addition. */
    sipCode?: string;
    /** When dialling started. */
    startTime?: string;
    /** When the call ended. */
    stopTime?: string;
    /** The number called. */
    to?: string;
  }>;
  /** The conversation. */
  conversationSid: string;
  /** Addition: `caller`, `callee`, `third_party`, `api`, `time_limit` or `platform`. */
  endedBy: string;
  /** Addition: a one-word reason. */
  hangupReason: string;
  /** The duration, in seconds. */
  recordingDuration: string;
  /** An expiring signed link, or `""` if there is no recording. */
  recordingUrl: string;
  /** The value from the request. */
  userData: string;
}

export interface ConversationStatusCallback {
  /** The account. */
  accountSid: string;
  /** The SoftVersion of the request's path. */
  apiVersion: string;
  /** The application. */
  appSid: string;
  /** The end cause. Only for `completed`. */
  callCause: "" | "failed" | "no-answer" | "time-out" | "completed";
  /** The leg. */
  callSid: string;
  /** The leg's status. */
  callStatus: "initiated" | "ringing" | "answered" | "completed";
  /** The conversation. */
  conversationSid: string;
  /** `outbound` */
  direction: string;
  /** The caller ID. */
  from: string;
  /** Addition: a one-word reason. Only for `completed`. */
  hangupReason: string;
  /** Addition: increases within the conversation. Use it to order retried callbacks. */
  seq: string;
  /** Addition: the final SIP status, if any. */
  sipCode: string;
  /** The event time: 14 digits, in the account's time zone. */
  timestamp: string;
  /** The called number. Masked if the request set `maskedCallee`. */
  to: string;
  /** The value from the request. */
  userData: string;
}

export interface NoticeResultCallback {
  /** The same as `answertime`. Present if the application enables this misspelt name. */
  answerime?: string;
  /** When it was answered. */
  answertime: string;
  /** The application. */
  appid: string;
  /** The `callid` returned for the request, or `""` if the number was never dialled. */
  callid: string;
  /** Seconds from `answertime` to `endtime`. `0` if unanswered. */
  duration: string;
  /** When the call ended. */
  endtime: string;
  /** The confirmation key that was pressed. */
  inputkey?: string;
  /** `1` for a ring timeout. `2` for any other failure: busy, declined, failed or blocked by a rule. `""` if answered. */
  reason: "" | "1" | "2";
  /** The `requestid` returned when the request was accepted. */
  requestid: string;
  /** `0` if the callee answered, otherwise `1`. */
  result: "0" | "1";
  /** When ringing started. */
  ringtime: string;
  /** When dialling started, or when the call was abandoned without dialling: 14 digits, in the account's time zone. */
  starttime: string;
  /** The called number, in national format. */
  to: string;
  /** The value from the request. */
  userdata: string;
}

export interface RecordingReadyCallback {
  /** The account. */
  accountSid: string;
  /** The application. */
  appSid: string;
  /** The conversation. */
  conversationSid: string;
  /** Milliseconds of audio that could not be written in time and were replaced by silence. */
  lostMs: string;
  /** The file size, in bytes. */
  octets: string;
  /** The duration, in seconds. */
  recordingDuration: string;
  /** The recording. */
  recordingSid: string;
  /** A signed link that expires. */
  recordingUrl: string;
  /** When the recording started: 14 digits, in the account's time zone. */
  startTime: string;
  /** `recording.ready` */
  type: string;
}

export interface TestEventCallback {
  /** The account. */
  accountSid: string;
  /** The application. */
  appSid: string;
  /** The application's field that holds the URL, such as `notice_url`. */
  target: string;
  /** Always `test`. */
  type: "test";
}

export interface VoicemailReceivedCallback {
  /** The account. */
  accountSid: string;
  /** The application. */
  appSid: string;
  /** The conversation. */
  conversationSid: string;
  /** The flow. */
  flow: string;
  /** The caller: empty if withheld, masked if the inbound number has `mask_numbers`. */
  from: string;
  /** Milliseconds of audio that could not be written in time and were replaced by silence. */
  lostMs: string;
  /** The file size, in bytes. */
  octets: string;
  /** The duration, in seconds. */
  recordingDuration: string;
  /** The recording. */
  recordingSid: string;
  /** A signed link that expires. */
  recordingUrl: string;
  /** When the recording started: 14 digits, in the account's time zone. */
  startTime: string;
  /** The voicemail step. */
  step: string;
  /** The number that was dialled. */
  to: string;
  /** `voicemail.received` */
  type: string;
}
