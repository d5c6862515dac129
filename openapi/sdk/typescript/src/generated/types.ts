// Written by `cargo xtask sdk` from openapi/openapi.json: change the API, not this file.

/** What whoever holds a link chooses. */
export interface Acceptance {
  /** The code of their second factor, where they have one already. */
  code?: string;
  /** How they are called. */
  name?: string;
  /** Their password from now on, 8 to 256 characters. */
  password: string;
  /** What stands behind `#token=`. */
  token: string;
}

/** A stored queue call. */
export interface AcceptedQueueCall {
  /** The ID of the queue call, and of its conversation once it is dialled. */
  conversationSid: string;
}

/** A tenant. Only `sid` must be given; a token is minted where none is. */
export interface AccountDocument {
  /** How long its call records are kept, days, and what tells of their conversations; absent: for ever. Recordings have a time of their own. */
  cdr_keep_days?: number;
  /** Its limits; absent: none of its own. */
  limits?: LimitsDocument;
  /** For people. */
  name?: string;
  /** The account of which it is a sub-account: that one's owners act in it too. */
  parent?: string;
  /** Its AccountSid. */
  sid: string;
  /** Whether it may do anything; absent: active. */
  status?: "active" | "suspended";
  /** Its first AccountToken; stored hashed. A later change here does nothing. */
  token?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** The zone of its stamps; absent: the node's. */
  zone?: string;
}

/** An account's name. */
export interface AccountName {
  name: string;
  sid: string;
}

export interface AccountResource {
  document: AccountDocument;
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface AccountResources {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  resources: AccountResource[];
}

export interface AccountWritten {
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: AccountResource;
}

/** Calls a third party into a conversation of two. */
export interface AddCall {
  /** The third party's number. */
  callee: string | number;
  /** The line number that it sees. */
  calleeCli?: string | number;
  /** Addition: the name of a caller-ID pool, instead of `calleeCli`. */
  calleeCliPool?: string | number;
  /** What the third party alone hears after it has answered. */
  calleeVoice?: string | number;
  /** What the caller alone hears meanwhile. */
  callerVoice?: string | number;
  /** As in click2call. */
  failVoice?: string | number;
  /** What the caller hears before the third party is called. */
  greetVoice?: string | number;
  /** Whether a recording is started where none runs. */
  record?: "0" | "1" | "2" | "true" | "false" | number | boolean;
  /** As in click2call. */
  ringbackMode?: "0" | "1" | number;
  /** As in click2call. */
  ringbackVoice?: string | number;
  /** How long the third party may ring, seconds, at most 600; absent or 0: 120. */
  timeout?: string | number;
}

/** That a number is on the list. */
export interface AddedDoNotCall {
  /** False where it was there before. */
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
  /** For `sendDtmf`: 1 to 32 of `0`-`9`, `*` and `#`. */
  digits?: string;
  /** For `disposition`: one of the queue's `dispositions`. */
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

/** Somebody who talks to callers. */
export interface AgentDocument {
  /** The applications that he works for; absent: all of the account's. */
  applications?: string[];
  /** Whether his telephone answers by itself, after a tone; absent: it rings. */
  auto_answer?: boolean;
  /** The caller ID that callees see when he calls; absent: the application's first. */
  caller_id?: string;
  /** A pool to choose the caller ID from. Takes precedence over `caller_id`. */
  caller_id_pool?: string;
  /** For people. */
  name?: string;
  /** `agentNo`: by which colleagues reach him, and he signs in. */
  number: string;
  /** What he signs in with at the telephone bar (`pwd`); stored hashed. */
  password?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** Where his calls ring where he does not say at the sign-in; absent: in the browser. */
  phone?: "browser" | "sip" | "pstn";
  /** His plain telephone, mobile or landline. Calls to it cost what any call does. */
  pstn_number?: string;
  /** The queues whose calls he takes, each with the round in which he is asked: the second only where nobody of the first is free. */
  queues?: Record<string, number>;
  /** Whether he is reached on his plain telephone while he is signed off; absent: no. */
  reached_off_duty?: boolean;
  /** The password of his SIP telephone, which registers as `number@account`; stored sealed. Absent: he has none. */
  sip_password?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** What he knows, each with how well: 1 hardly, 10 best. */
  skills?: Record<string, number>;
  /** The console's user who is this agent, and needs no other password. */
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
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface AgentResources {
  /** Where the next page begins; absent on the last one. */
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

/** One agent's figures. */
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
  /** Answered queue visits. Talk, hold, wrap-up and handle time cover these. */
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
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: AgentResource;
}

/** Something that waiting callers are told. `{position}` is their place, `{wait_min}` how long it will take by what it took lately. */
export interface AnnouncementDocument {
  /** For the first time after so many seconds; absent: 30. */
  after_s?: number;
  /** Again after so many seconds each; absent: once. */
  every_s?: number;
  /** What is said. */
  say: SayDocument[];
}

/** A key, without its secret. */
export interface ApiKey {
  /** The only addresses that it may be used from; absent: from everywhere. */
  allowedAddresses?: string[];
  createdAt: string;
  id: string;
  label: string;
  revokedAt?: string;
  scopes: string[];
}

/** A page of the account's keys. */
export interface ApiKeyList {
  /** Newest first, revoked ones too. */
  apiKeys: ApiKey[];
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
}

/** One application of an account. Only `sid` must be given; a webhook secret is minted where none is. */
export interface ApplicationDocument {
  /** Receives agents' status and call events. Default: none are sent. */
  agent_url?: string;
  /** Whether result callbacks carry the sample's misprinted `answerime` too; absent: no. */
  answerime?: boolean;
  /** Where call records of click-to-call go by default. */
  cdr_url?: string;
  /** Classes of numbers that it may call; absent: mobiles and landlines. */
  destinations?: Array<"mobile" | "landline" | "toll_free400" | "toll_free800" | "short" | "foreign">;
  /** Asked where to send a call to an inbound number that has no `to`. */
  inbound_url?: string;
  /** For people. */
  name?: string;
  /** Where result callbacks of notices and captchas go; absent: there are none. */
  notice_url?: string;
  /** Origins of the web pages that may dial with browser tokens; absent: none. */
  origins?: string[];
  /** Whether to record forwarded calls and agent calls outside queues. Default: true. */
  record_agent_calls?: boolean;
  /** How long recordings are kept, days; absent: as the node says. */
  recording_keep_days?: number;
  /** How long a recording's link holds, seconds; absent: as the node says. */
  recording_link_s?: number;
  /** Where it is told that a recording can be had; absent: there are no such callbacks. */
  recording_url?: string;
  /** Whether failures get their own HTTP status instead of 200; absent: 200 always, as published. */
  semantic_status?: boolean;
  /** Its appid. */
  sid: string;
  /** Where status callbacks of click-to-call go by default. */
  status_url?: string;
  /** What its callbacks are first signed with (Standard Webhooks); stored sealed. A later change here does nothing: secrets are rotated, with two active meanwhile. */
  webhook_secret?: string | {
    fingerprint?: string;
    set: boolean;
  };
}

export interface ApplicationResource {
  document: ApplicationDocument;
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface ApplicationResources {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  resources: ApplicationResource[];
}

export interface ApplicationWritten {
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: ApplicationResource;
}

/** What was done, or with `plan` would be. */
export interface ApplyAnswer {
  /** Whether fields were changed on both sides and stay as they are stored. */
  conflicts: boolean;
  /** Secrets that were minted: shown this once. */
  minted?: MintedSecret[];
  /** The same as data: a step a resource. */
  plan: unknown;
  /** For people. */
  text: string;
}

/** How to apply. */
export interface ApplyOptions {
  /** Where both sides changed a field, take the file's. */
  force?: boolean;
  /**
   * Delete what a file set applied earlier and does not name any more. Refused for a file whose
   * `set_given` is not true: nobody chose its set.
   */
  prune?: boolean;
}

/** Documents to be applied. */
export interface ApplyRequest {
  /**
   * Documents as `yunling apply` reads and packs them: `{set, set_given, resources: [{kind, account, key, doc,
   * secrets, blob, origin}]}`, secrets in the clear.
   */
  files: unknown[];
  options?: ApplyOptions;
}

/** Asks the customer's own program: a signed POST of what is known of the call. It answers `{"next": "step", "keep": {"name": "text"}}`. */
export interface AskStepDocument {
  /** The steps that it may name; the first is taken where it names none. */
  next: string[];
  /** The step where it does not answer, or names another. */
  otherwise: string;
  /** Where. */
  url: string;
  /** How long the answer is waited for, seconds; absent: 5. */
  wait_s?: number;
}

/** A change. */
export interface AuditEntry {
  /**
   * The account whose object was changed; absent in an account's own log, and for the platform's own
   * objects.
   */
  accountSid?: string;
  /** What was done, such as `api_key.mint` or `resource.update`. */
  action: string;
  at: string;
  /** The change itself, without secrets. */
  detail: unknown;
  id: string;
  /** To what, such as `application/demo`. */
  object: string;
  /** Who: a credential, a user, a set of files. */
  who: string;
}

/** A page of changes. */
export interface AuditPage {
  /** Newest first. */
  entries: AuditEntry[];
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
}

/** A notice to many numbers. */
export interface Batch {
  /** The appid. */
  application: string;
  /** While it stands still outside of the hours in which batches may call: when it goes on by itself. */
  closedUntil?: string;
  counts: BatchCounts;
  createdAt: string;
  /** Entries that were dropped because they named a number again. */
  duplicates: number;
  /** When it is likely to be over at this rate; absent where nothing goes on. */
  estimatedEndAt?: string;
  /** When its last number had its result. */
  finishedAt?: string;
  /** Results a second over the last minute. */
  ratePerS: number;
  /** The `requestid` of its answer. */
  requestId: string;
  /**
   * `running`, `paused`, `cancelled` or `finished`. A cancelled one is over when `finishedAt` is
   * there.
   */
  state: string;
  /** Its numbers, each counted once. The counts below add up to it. */
  total: number;
}

/** A batch's numbers by what became of them. */
export interface BatchCounts {
  /** Somebody answered. */
  answered: number;
  /** The batch was cancelled before their turn. */
  cancelled: number;
  /** They were dialled in vain. */
  failed: number;
  /** Their calls are under way. */
  inProgress: number;
  /** No numbers that can be called. */
  invalid: number;
  /** A rule or a limit let no call through. */
  refused: number;
  /** It rang, and nobody answered. */
  unanswered: number;
  /** They wait for their turn or for a line. */
  waiting: number;
}

/**
 * A voice notice to many numbers. Every scalar may be written as a string or a number; unknown fields
 * are passed over.
 */
export interface BatchNoticeRequest {
  /** The application's number. */
  appid: string | number;
  /** Addition: where the result callbacks go, instead of the application's address. */
  cdrUrl?: string | number;
  /** What is said, in order. */
  contents: NoticeContent[];
  /** The key by which the listener confirms. Wins over `repeatkey`. */
  finishkey?: string | number;
  /** A file of the application's media library that is played after `finishkey`. */
  finishvoice?: string | number;
  /**
   * The line number that the callees see. Absent: the account's first one that the application
   * may show.
   */
  from?: string | number;
  /** Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`. */
  fromPool?: string | number;
  /** Addition: the language of contents that name none. */
  lang?: Lang;
  /** The key by which the listener hears it again; 10 plays in all at most. */
  repeatkey?: string | number;
  /** Addition: as `cdrUrl`, for status callbacks. */
  statusUrl?: string | number;
  /** How often the contents are played unasked. */
  times?: "1" | "2" | "3" | number;
  /**
   * The numbers to call, at most 100,000, separated by commas (ASCII or full-width), `、`, semicolons
   * or line ends; each as `to` of a voice notice.
   * Spaces around them are passed over, duplicates are dropped. An entry that is no number gets a
   * result callback of its own.
   */
  to: string | number;
  /** Your own text, at most 4 KiB of UTF-8; comes back in every result callback. */
  userdata?: string | number;
}

/** A page of batches. */
export interface BatchPage {
  /** Newest first. */
  batches: Batch[];
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
}

/** The same in Chinese and English. */
export interface Bilingual {
  en: string;
  zh: string;
}

/** A fresh token. */
export interface BrowserToken {
  /** Until when it holds. */
  expiresAt: string;
  /** Whom it is for. */
  subject: string;
  /** For `Authorization: Bearer`. */
  token: string;
}

/** One call: a leg of a conversation. */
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
  /** Seconds from the answer to the end. */
  durationS?: number;
  endedAt?: string;
  /** Whose fault it was: `nobody`, `callee`, `trunk`, `platform`, … */
  fault?: string;
  /** What was measured of its media. */
  figures?: unknown;
  /** The line number shown, in E.164 where such a form exists. */
  from?: string;
  /** The confirming key. */
  inputKey?: string;
  /** The Q.850 cause, where the network gave one. */
  q850?: number;
  /** The queue that the call came through. */
  queue?: string;
  /** 1 not answered in time, 2 any other failure. */
  reason?: number;
  requestId: string;
  /** 0 if and only if the callee answered. */
  result?: number;
  /** The first 180 or 183. */
  ringAt?: string;
  /**
   * In a contact-centre call: `customer`, `handler` (talked to or dialled the customer), `offered`
   * (only rung or consulted) or `supervisor`.
   */
  role?: string;
  /** The rule of the gate that decided. */
  rule?: string;
  /** The final SIP status. */
  sipCode?: number;
  startedAt?: string;
  /** `queued`, `dialing`, `ringing`, `answered` or `ended`. */
  state: string;
  /** In E.164 where such a form exists. */
  to: string;
  /** The line that it was last dialled on. */
  trunk?: string;
}

/** One call. */
export interface CallAnswer {
  /** The call. */
  call?: CallRecord;
  /** The call's identifier; present when a call was accepted. */
  callid?: string;
  /**
   * Addition: the five-digit code that tells failures with the same `statusCode` apart. The
   * catalogue is at /docs/errors.
   */
  errorCode?: string;
  /** Addition: what exactly is wrong, where, and what was expected. */
  errorDetail?: string;
  /** The request's identifier. */
  requestid?: string;
  /**
   * `0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
   * refused inside the platform; `-6` every line that may be used is down.
   */
  statusCode: string;
  /** `succ`, or what is wrong in a few words. */
  statusmsg: string;
}

/** An offer to call back: the caller keeps his place and may hang up. */
export interface CallBackDocument {
  /** After how long it is made, seconds. */
  after_s: number;
  /** The key that takes it: `0` to `9`, `*` or `#`. */
  key: string;
  /** The offer; it names the key. */
  say: SayDocument[];
}

/** Why a leg ended. */
export type CallCause = "completed" | "no-answer" | "time-out" | "failed";

/** Calls by what they came to. */
export interface CallCounts {
  /** All that were dialled and are over. */
  all: number;
  /** Answered and not confirmed. */
  answered: number;
  busy: number;
  /** Answered and confirmed by the key. */
  confirmed: number;
  declined: number;
  failed: number;
  noAnswer: number;
  noSuchNumber: number;
}

/** The calls of the day so far, in the account's zone. */
export interface CallDay {
  /** 0 to 1; absent without calls. */
  answerRate?: number;
  answered: number;
  calls: number;
  talkS: number;
}

/** A leg of a call detail record. */
export interface CallDetailLeg {
  /** The number of the agent whose telephone was called. */
  agentNo: string;
  answerTime: string;
  /** From `0`; of a click `0` is the caller and `1` the callee. */
  callSeq: string;
  callSid: string;
  /** `completed`, `no-answer`, `time-out` or `failed`. */
  cause: string;
  /** Seconds from the answer to the end. */
  duration: string;
  /** The line number shown. */
  from: string;
  hangupReason: string;
  /** `1` if the call was answered but no media arrived from this party; otherwise left out. */
  noMedia?: string;
  /** The queue that it came through; notices, captchas and clicks come through none. */
  queue: string;
  ringTime: string;
  /** The final SIP status. */
  sipCode: string;
  startTime: string;
  stopTime: string;
  to: string;
}

/**
 * A call detail record: the very object that is pushed when a click-to-call conversation ends, for
 * every kind of call. Every value is a string, an absent one is `""`; stamps have 14 digits in the
 * account's zone.
 */
export interface CallDetailRecord {
  accountSid: string;
  appSid: string;
  /** How a click-to-call conversation ended, `0` to `5`. */
  byeType: string;
  /** `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`. */
  callType: string;
  /** Its legs, newest first. */
  cdrs: CallDetailLeg[];
  conversationSid: string;
  /** Who or what ended a click-to-call conversation. */
  endedBy: string;
  hangupReason: string;
  /** The confirming key. */
  inputKey: string;
  /** Of a notice or captcha: `1` not answered in time, `2` any other failure. */
  reason: string;
  /** Seconds. */
  recordingDuration: string;
  /** Needs the scope `recordings:read`; expires. */
  recordingUrl: string;
  requestId: string;
  /** `0` if and only if the callee answered, else `1`. */
  result: string;
  userData: string;
}

/** The calls that began in one hour. */
export interface CallHour {
  answered: number;
  /** When it began. */
  at: string;
  /** Call records: of a click-to-call conversation one for each leg. */
  calls: number;
  /** From answers to ends, seconds. */
  talkS: number;
}

/** A page of calls. */
export interface CallPage {
  /** Newest first. */
  calls: Call[];
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
}

/** A call, waiting, under way or over. */
export interface CallRecord {
  answertime: string;
  appid: string;
  /** `completed`, `no-answer`, `time-out` or `failed`. */
  callCause: string;
  callid: string;
  conversationid: string;
  /** Seconds from the answer to the end; `0` unanswered. */
  duration: string;
  endtime: string;
  /** The line number shown. */
  from: string;
  /** The confirming key. */
  inputkey: string;
  /** `1` not answered in time, `2` any other failure; `""` when answered. */
  reason: string;
  requestid: string;
  /** `0` if and only if the callee answered, else `1`. */
  result: string;
  ringtime: string;
  /** The final SIP status. */
  sipCode: string;
  starttime: string;
  /** `queued`, `dialing`, `ringing`, `answered` or `ended`. What follows is known once it is `ended`. */
  state: string;
  to: string;
}

/** What was asked for. */
export type CallType = "notice" | "captcha" | "batch" | "click" | "campaign" | "inbound" | "agent" | "queue";

/** One attempt at a delivery. */
export interface CallbackAttempt {
  /** The first bytes of the answer. */
  answerHead?: string;
  at: string;
  /** Why it failed. */
  error?: string;
  latencyMs: number;
  /** The receiver's HTTP status; absent where it did not answer. */
  status?: number;
}

/** A callback on its way, or delivered. */
export interface CallbackDelivery {
  /** The appid. */
  application: string;
  /** Every attempt, oldest first; not in lists. */
  attempts?: CallbackAttempt[];
  /** The text that is signed and sent. */
  body: string;
  conversationId?: string;
  createdAt: string;
  deliveredAt?: string;
  /** The `webhook-id`, the same for every repeat. */
  id: string;
  /** What it tells. */
  kind: string;
  /** When it is tried next; only while pending. */
  nextAt?: string;
  /** Its place among the conversation's callbacks. */
  seq: number;
  state: DeliveryState;
  /** How often it was tried since it was caused or last sent again. */
  tries: number;
  url: string;
}

/** How callbacks get through; empty for whoever may not read callbacks. */
export interface CallbackHealth {
  /** Up to 20 URLs, from the newest 10,000 failing callbacks. */
  failing: FailingReceiver[];
  /** On their way; counted up to 100,000. */
  pending?: number;
}

/** A line number that an account may show. */
export interface CallerIdDocument {
  /** The applications that may show it; absent: all of the account's. */
  applications?: string[];
  /** The number (docs/spec/RESOLUTIONS.md, "Numbers"). */
  number: string;
  /** Its place among the account's lines, from 0: the first that an application may show is its default `from`. Absent: the last, and in an account's own file its place there. */
  position?: number;
  /** The trunks that carry it, in order: failover follows it. */
  trunks?: string[];
}

/** Caller IDs that are shown by one rule. Campaigns name a pool in place of a list. */
export interface CallerIdPoolDocument {
  /** Whether a callee sees one of the own area, where there is one; absent: no. */
  local_presence?: boolean;
  /** Its name. */
  name: string;
  /** Caller IDs of the account, in order. */
  numbers: string[];
  /** When one is left alone for a while, for hardly anybody answers it; absent: never. */
  rest?: RestDocument;
  /** Whether they go in turns, so that each is shown equally often; absent: the first that may be. */
  rotate?: boolean;
  /** Whether a callee sees the one that called last time; absent: no. */
  sticky?: boolean;
  /** For people. */
  title?: string;
}

export interface CallerIdPoolResource {
  document: CallerIdPoolDocument;
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface CallerIdPoolResources {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  resources: CallerIdPoolResource[];
}

export interface CallerIdPoolWritten {
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: CallerIdPoolResource;
}

export interface CallerIdResource {
  document: CallerIdDocument;
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface CallerIdResources {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  resources: CallerIdResource[];
}

/** A caller ID rests when fewer than `belowPercent` of its last `overCalls` calls were answered. */
export interface CallerIdRest {
  belowPercent: number;
  overCalls: number;
  /** So long, minutes. */
  restMin: number;
}

export interface CallerIdWritten {
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: CallerIdResource;
}

/** Hours of some days of the week. */
export interface CallingWindow {
  /** `mon` to `sun`; empty: every day. */
  days?: string[];
  /** `HH:MM` */
  from: string;
  /** `HH:MM`, up to `24:00`; later than `from`. */
  to: string;
}

/** A page of calls. */
export interface CallsAnswer {
  /** The call's identifier; present when a call was accepted. */
  callid?: string;
  /** Calls that are over, newest first. */
  calls?: CallRecord[];
  /**
   * Addition: the five-digit code that tells failures with the same `statusCode` apart. The
   * catalogue is at /docs/errors.
   */
  errorCode?: string;
  /** Addition: what exactly is wrong, where, and what was expected. */
  errorDetail?: string;
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  /** The request's identifier. */
  requestid?: string;
  /**
   * `0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
   * refused inside the platform; `-6` every line that may be used is down.
   */
  statusCode: string;
  /** `succ`, or what is wrong in a few words. */
  statusmsg: string;
}

/** A campaign. */
export interface Campaign {
  /** As it was asked for, with what was left out. */
  definition: NewCampaign;
  progress: CampaignSummary;
  /** While the state is `loading`: how many numbers of the incoming list are stored so far. */
  storedNumbers?: number;
  /** After a create or update: the unknown fields that were ignored, at most 50. */
  warnings?: string[];
}

/** What callees see. */
export interface CampaignCallerIds {
  /** A callee sees a caller ID of the own area, where there is one. */
  localPresence?: boolean;
  /** Caller IDs that the application may show, in order. */
  numbers?: string[];
  /** A pool of caller IDs in place of numbers and of all that follows; as it is now. */
  pool?: string;
  /** When a caller ID is left alone for a while. */
  rest?: CallerIdRest;
  /** Each is shown equally often; else the first that may be. */
  rotate?: boolean;
  /** A callee sees the caller ID that called last time. */
  sticky?: boolean;
}

/**
 * How often one callee is called, by all campaigns of the account together; days and weeks of the
 * callee's zone.
 */
export interface CampaignCaps {
  aDay?: number;
  /** From Monday on. */
  aWeek?: number;
}

/** One item of what is said. */
export interface CampaignContent {
  content: string;
  /** `zh` or `en`. */
  lang?: string;
  /** `voice`, `time`, `money`, `number` or `digits`. */
  type: string;
}

/** A campaign's numbers by what became of them. */
export interface CampaignCounts {
  /** Somebody answered. */
  answered: number;
  /** The last call met a busy line. */
  busy: number;
  /** The campaign was cancelled before. */
  cancelled: number;
  /** Somebody answered and pressed the confirming key. */
  confirmed: number;
  /** The callee sent the last call away. */
  declined: number;
  /** The last call could not be connected. */
  failed: number;
  /** Nobody answered the last call. */
  noAnswer: number;
  /** There is no such number. */
  noSuchNumber: number;
  /** They wait for a line, or their calls are under way. */
  out: number;
  /** A rule let no call through. */
  refused: number;
  /** They wait for their time. */
  waiting: number;
}

/** One number of a campaign. */
export interface CampaignNumber {
  /** Its calls that were dialled and are over. */
  calls: number;
  /** When it is asked about next. */
  nextAt?: string;
  /** National form. */
  number: string;
  /** What it came to, as the counts are called. */
  result?: string;
  /** What it waits for, or what ended it without a call. */
  rule?: string;
  /** `waiting`, `out` or `done`. */
  state: string;
  /** What its callbacks echo, where that is its own. */
  userdata?: string;
}

/** A page of a campaign's numbers. */
export interface CampaignNumberPage {
  /** What `after` is for the next page; absent on the last one. */
  nextAfter?: number;
  /** In the order of the list. */
  numbers: CampaignNumber[];
}

/** A page of campaigns. */
export interface CampaignPage {
  /** Newest first. */
  campaigns: CampaignSummary[];
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
}

/** What a campaign would do now, if nobody answered and lines were free. */
export interface CampaignPlan {
  /** The moment that was asked about: now, or when a recurring campaign comes round next. */
  at: string;
  /** Those that would be called later, by the hour. */
  later: PlannedHour[];
  /** Those that would not be called, by the campaign's rule. */
  never: Record<string, number>;
  /** Those that would be called then. */
  now: number;
  /** The first 200, one by one. */
  numbers: PlannedNumber[];
  /** Those that the gate would refuse, by the gate's rule. */
  refused: Record<string, number>;
  /** Numbers that wait, all of which were asked about. */
  waiting: number;
}

/** What came of a campaign so far. */
export interface CampaignReport {
  /** Answered calls for each call, 0 to 1. */
  answerRate: number;
  calls: CallCounts;
  campaignId: string;
  /** Hours in which somebody was called, oldest first. */
  hours: ReportHour[];
  /** How long one took on average, seconds. */
  meanTalkS: number;
  name: string;
  /** Its numbers by what they came to. */
  numbers: CampaignCounts;
  state: string;
  /** How long answered calls took together, seconds. */
  talkS: number;
}

/** When a number is called again after one kind of call. */
export interface CampaignRetry {
  /** Minutes after the first such call, after the second…: as many further calls as entries. */
  afterMin: number[];
  on: RetryAfter;
  /** The next call shows another caller ID. */
  otherCallerId?: boolean;
}

/** How far a campaign is. */
export interface CampaignSummary {
  appid: string;
  /** Calls that were dialled and are over. */
  calls: number;
  campaignId: string;
  counts: CampaignCounts;
  createdAt: string;
  /** Rows of the list that named a number again. */
  duplicates: number;
  /** When its last number was done. */
  finishedAt?: string;
  name: string;
  /** Of a recurring one: when its next run begins. */
  nextRunAt?: string;
  /** Rows of the list that were not taken. */
  rejected: number;
  /** Of a run: the recurring campaign. */
  runOf?: string;
  /** Of a recurring one: the last time that was left out, because the run before still went on. */
  skippedRunAt?: string;
  startedAt?: string;
  /**
   * `draft`, `loading`, `running`, `paused`, `cancelled` or `finished`. A cancelled one is over
   * when `finishedAt` is there.
   */
  state: string;
  /** Its numbers. The counts below add up to it. */
  total: number;
}

/** Ends a conversation, in any state; the same again is answered the same. */
export type CancelCall = Record<string, unknown>;

/**
 * A voice captcha. Every scalar may be written as a string or a number; unknown fields are passed
 * over.
 */
export interface CaptchaRequest {
  /** The application's number. */
  appid: string | number;
  /** Addition: where the result callback goes, instead of the application's address. */
  cdrUrl?: string | number;
  /** What is spelled: 4 to 8 digits and letters, in either case. */
  code: string | number;
  /**
   * The line number that the callee sees. Absent: the account's first one that the application
   * may show.
   */
  from?: string | number;
  /** Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`. */
  fromPool?: string | number;
  /** The language that it is spelled in. */
  lang?: Lang;
  /** Addition: as `cdrUrl`, for status callbacks. */
  statusUrl?: string | number;
  /** The number to call: a mobile number, or a landline with its area code. */
  to: string | number;
  /** Your own text, at most 4 KiB of UTF-8; comes back in the result callback. */
  userdata?: string | number;
}

/**
 * Which records; conditions are joined by "and". One that we do not know is refused: overlooked, it
 * would pick more than is wanted.
 */
export interface CdrConditions {
  /** One of whose legs called the agent of this number (`agentNo`). */
  agent?: string;
  /** Of this application. */
  application?: string;
  /** Click-to-call that ended so, 0 to 5. */
  byeType?: number;
  /** Of this kind. */
  callType?: CallType;
  /** One of whose legs has this cause. */
  cause?: CallCause;
  /** One of whose legs showed this line number, in any form. */
  from?: string;
  /** One of whose legs came through the queue of this name. */
  queue?: string;
  /** Of this request. */
  requestId?: string;
  /** 0 the callee answered, 1 not. */
  result?: number;
  /** Begun at this time or later (RFC 3339). */
  since?: string;
  /** One of whose legs called this number, in any form: a click's caller or callee. */
  to?: string;
  /** One of whose legs was last dialled on this trunk. */
  trunk?: string;
  /** Begun before this time (RFC 3339). */
  until?: string;
}

/** An export of call detail records. */
export interface CdrExport {
  /** Which records. */
  conditions: unknown;
  createdAt: string;
  /** With `xlsx`: times are date cells in the account's zone instead of 14-digit texts. */
  dateCells?: boolean;
  /** When the file is deleted. */
  expiresAt?: string;
  /** Why it came to nothing. */
  failure?: string;
  finishedAt?: string;
  format: CdrExportFormat;
  id: string;
  /** The application whose `cdr_url` is told when it is ready, or has failed. */
  notifyApplication?: string;
  /** The file's length so far. */
  octets: number;
  /** The start of the last record so far. The newest come first: what is older is still to come. */
  reachedAt?: string;
  /** Records so far. There is no total: nothing is counted beforehand. */
  records: number;
  /** The schedule that it comes from. */
  scheduleId?: string;
  /** `waiting`, `running`, `ready`, `failed`, `cancelled` or `expired`. */
  state: string;
  /**
   * Of a file that is ready: a fresh link for whoever has no credentials; it expires. Absent where
   * the file shows what the credential may not see.
   */
  url?: string;
}

/** What becomes of the records. */
export type CdrExportFormat = "csv" | "jsonl" | "xlsx" | "push";

/** An export that is ordered. */
export interface CdrExportOrder {
  /** The same as those of the list; absent: every record. */
  conditions?: CdrConditions;
  /** With `xlsx`: times are date cells in the account's zone instead of 14-digit texts. */
  dateCells?: boolean;
  format?: CdrFileFormat;
  /**
   * An application's `appSid`: its `cdr_url` gets the signed callback `cdr.export` when the file is
   * ready, or has failed. Needs the scope `deliveries:resend` besides.
   */
  notifyApplication?: string;
}

/** A page of exports. */
export interface CdrExportPage {
  /** Newest first. */
  exports: CdrExport[];
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
}

/** An export that comes again. */
export interface CdrExportSchedule {
  /** Which records. */
  conditions: unknown;
  /** Calls that began before are covered by the exports until now. */
  coveredTo: string;
  createdAt: string;
  /** Minute, hour, day of the month, month, day of the week. */
  cron: string;
  /** With `xlsx`: times are date cells in the account's zone instead of 14-digit texts. */
  dateCells?: boolean;
  format: CdrExportFormat;
  id: string;
  /** The end of what the next export covers. */
  nextAt: string;
  /** The application whose `cdr_url` is told of each. */
  notifyApplication?: string;
  /** The zone of these. */
  zone: string;
}

/** A schedule that is wanted. */
export interface CdrExportScheduleOrder {
  /**
   * The same as those of the list. `since` and `until` are the schedule's: each export covers what
   * began since the one before.
   */
  conditions?: CdrConditions;
  /** Minute, hour, day of the month, month, day of the week: `0 2 * * *` is two o'clock each night. */
  cron?: string;
  /** With `xlsx`: times are date cells in the account's zone instead of 14-digit texts. */
  dateCells?: boolean;
  /** `push` needs the scope `deliveries:resend` besides. */
  format?: CdrExportFormat;
  /**
   * An application's `appSid`: its `cdr_url` gets the signed callback `cdr.export` when an export is
   * ready, or has failed. Needs the scope `deliveries:resend` besides.
   */
  notifyApplication?: string;
  /** The zone of these, such as `Asia/Shanghai`; absent: the account's. */
  zone?: string;
}

/** The account's schedules. */
export interface CdrExportSchedules {
  /** Newest first. */
  schedules: CdrExportSchedule[];
}

/** A file's format. */
export type CdrFileFormat = "csv" | "jsonl" | "xlsx";

/** A page of call detail records. */
export interface CdrPage {
  /** Newest first. */
  cdrs: CallDetailRecord[];
  /**
   * Where the next page begins; absent behind the last record. A page may be short, even empty, and
   * have one: see `scannedUntil`.
   */
  nextCursor?: string;
  /**
   * Conditions without an index left so many records out that the page ended here before it was
   * full: everything that began after this time has been looked at.
   */
  scannedUntil?: string;
}

/** What is to be pushed: records by `ids`, or else all that the other conditions pick. */
export interface CdrPush {
  /** Of this application. */
  application?: string;
  /** Up to 500, each a `conversationSid`, `callSid` or `callid`. */
  ids?: string[];
  /** Begun at this time or later (RFC 3339). */
  since?: string;
  /** Begun before this time (RFC 3339). */
  until?: string;
}

/** What a push came to. */
export interface CdrPushed {
  /** The `webhook-id` of each callback that is on its way. */
  callbacks?: string[];
  /** Of a range: it is pushed in the background, and its progress can be read there. */
  export?: CdrExport;
}

/** An account to choose. */
export interface Choice {
  name: string;
  /** Its AccountSid; empty for the platform itself. */
  sid: string;
}

/** RFC 9457, with the accounts to choose from. */
export interface Choices {
  /** For `account` of the next try. */
  accounts: Choice[];
  code: string;
  errorCode: string;
  status: number;
  title: string;
  type: string;
}

/** Parts calls by what is known of them. */
export interface ChooseStepDocument {
  /** What is looked at: `caller`, `called`, or what a step has kept. */
  by: string;
  /** The step for each value; one that ends in `*` holds for all that begin so. The longest that fits counts. */
  cases: Record<string, string>;
  /** The step for all others. */
  otherwise: string;
}

/**
 * Connects two phones: the caller is rung first, then, on its behalf, the callee. Every scalar may
 * be written as a string or a number.
 */
export interface Click2Call {
  /** The number that the caller is connected to. */
  callee: string | number;
  /** The line number that the callee sees; absent: as above. */
  calleeCli?: string | number;
  /** Addition: the name of a caller-ID pool, instead of `calleeCli`. */
  calleeCliPool?: string | number;
  /** What the callee alone hears after it has answered, before the two are connected. */
  calleeVoice?: string | number;
  /**
   * The number of who is rung first: a mobile, a landline with its area code, 400/800 and service
   * numbers. Also taken: +86, 0086 or 86 in front, spaces, hyphens, parentheses.
   */
  caller: string | number;
  /**
   * The line number that the caller sees. Absent: the account's first one that the application may
   * show.
   */
  callerCli?: string | number;
  /** Addition: the name of a caller-ID pool, instead of `callerCli`. */
  callerCliPool?: string | number;
  /** What the caller alone hears meanwhile. */
  callerVoice?: string | number;
  /** Where the call record goes, instead of the application's address. */
  cdrUrl?: string | number;
  /**
   * With `ringbackMode` 1: what the caller hears when the callee is not reached; absent: a spoken
   * announcement.
   */
  failVoice?: string | number;
  /**
   * A file of the application's media library that the caller hears after it has answered, before
   * the callee is called.
   */
  greetVoice?: string | number;
  /**
   * What both hear a minute before `maxDuration` is over, where that is more than 60; absent: a
   * spoken announcement.
   */
  lastMinVoice?: string | number;
  /**
   * Addition: numbers of those who are called are shown as `138****0001` in callbacks, and to
   * readers without the scope `numbers:read`.
   */
  maskedCallee?: "true" | "false" | boolean;
  /** The longest talk in seconds, counted from when the two are connected; absent or 0: no limit. */
  maxDuration?: string | number;
  /** 0 no recording; 1 from the callee's ringing; 2, or `true`, from its answer. */
  record?: "0" | "1" | "2" | "true" | "false" | number | boolean;
  /** 0: the caller hears the callee's ringback and failure announcements; 1: the platform's. */
  ringbackMode?: "0" | "1" | number;
  /** With `ringbackMode` 1: what the caller hears while the callee rings; absent: a ringback tone. */
  ringbackVoice?: string | number;
  /** Where status callbacks go, instead of the application's address. */
  statusUrl?: string | number;
  /** Your own text, at most 256 bytes of UTF-8; comes back in the callbacks. */
  userData?: string | number;
}

/** Takes digits of the caller. */
export interface CollectStepDocument {
  /** The key that ends them; absent: `#`. */
  end_key?: string;
  /** Under which name they are known from then on, here and to the customer's programs. */
  keep_as: string;
  /** The most digits, after which it waits for no more; absent: 32. */
  max_digits?: number;
  /** The fewest digits; absent: 1. */
  min_digits?: number;
  /** The step after it. */
  next: string;
  /** The step for whoever has given too few. */
  otherwise: string;
  /** What is said. */
  say: SayDocument[];
  /** How often it is asked; absent: 2. */
  times?: number;
  /** How long the next digit is waited for, seconds; absent: 5. */
  wait_s?: number;
}

/** The configuration that the node works with. */
export interface ConfigStatus {
  /** Rises with every change. */
  version: number;
}

/** How a content is spoken. */
export type ContentType = "voice" | "time" | "money" | "number" | "digits";

/** The whole story of a conversation. */
export interface Conversation {
  conversationId: string;
  /** In the order in which they happened. */
  events: TimelineEvent[];
  /** Where its SIP messages are, if they were kept. */
  sip?: string;
}

/** What may be asked of one conversation. */
export type ConversationAction = ConversationActionCancelCall | ConversationActionAddCall;

/** What may be asked of one conversation. */
export type ConversationActionAddCall = {
  action: "addCall";
} & AddCall;

/** What may be asked of one conversation. */
export type ConversationActionCancelCall = {
  action: "cancelCall";
} & CancelCall;

/** One conversation. */
export interface ConversationAnswer {
  /** Addition, of addCall: the third party's call. */
  callSid?: string;
  /** The conversation. */
  conversation?: ConversationRecord;
  /** The conversation's identifier; present when a call was accepted. */
  conversationSid?: string;
  /** Addition: what exactly is wrong, where, and what was expected. */
  errorDetail?: string;
  /** `00000` success; else the five digits of the failure, explained at /docs/errors. */
  statusCode: string;
  /** `success`, or what is wrong in a few words. */
  statusMsg: string;
}

/** The envelope of every answer. */
export interface ConversationEnvelope {
  /** Addition, of addCall: the third party's call. */
  callSid?: string;
  /** The conversation's identifier; present when a call was accepted. */
  conversationSid?: string;
  /** Addition: what exactly is wrong, where, and what was expected. */
  errorDetail?: string;
  /** `00000` success; else the five digits of the failure, explained at /docs/errors. */
  statusCode: string;
  /** `success`, or what is wrong in a few words. */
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
  /** `completed`, `no-answer`, `time-out` or `failed`; known once it is over. */
  cause: string;
  /** Seconds from the answer to the end. */
  duration: string;
  /** The line number shown. */
  from: string;
  ringTime: string;
  /** The final SIP status. */
  sipCode: string;
  startTime: string;
  stopTime: string;
  to: string;
}

/** A conversation, waiting, under way or over. */
export interface ConversationRecord {
  accountSid: string;
  /** The SoftVersion of the path that it came on. */
  apiVersion: string;
  appSid: string;
  /** When the two were connected. */
  bridgeTime: string;
  /** `0` to `5`, as in the call record; known once it is `ended`. */
  byeType: string;
  /** In the order in which they were dialled. */
  calls: ConversationLeg[];
  conversationSid: string;
  /** When it was accepted. */
  createTime: string;
  /** When it was over. */
  endTime: string;
  /** `caller`, `callee`, `third_party`, `api`, `time_limit` or `platform`. */
  endedBy: string;
  /** Why it ended, in one word. */
  hangupReason: string;
  /** Seconds. */
  recordingDuration: string;
  recordingSid: string;
  /** A fresh link, once the recording can be had. */
  recordingUrl: string;
  /**
   * `waiting`, `calling_caller`, `calling_callee`, `connected`, `adding`, `ending`, `under_way` (on
   * another node) or `ended`.
   */
  state: string;
  /** What has happened so far, in order. */
  timeline: ConversationTimelineEntry[];
  userData: string;
}

/** The SIP messages of a conversation. */
export interface ConversationSip {
  conversationId: string;
  /** How many messages were not kept for want of room. */
  dropped: number;
  /** The calls and their tries that messages are of. */
  legs: SipLeg[];
  /** In the order in which they went. */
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
  /** As in a conversation. */
  state: string;
  userData: string;
}

/** Everything of one conversation. */
export interface ConversationTimeline {
  conversation: TimelineHead;
  /** Its callbacks in the order in which they were caused, each with every attempt. */
  deliveries: CallbackDelivery[];
  /** What happened, in order of time. */
  events: ConversationTimelineEvent[];
  /** By their places in the conversation. */
  legs: TimelineLeg[];
  recordings: Recording[];
}

/** One thing that happened. */
export interface ConversationTimelineEntry {
  /** Whose leg it happened to; `""` where it concerns all. */
  callSeq: string;
  /** What else is known of it; depends on `event`. */
  detail: unknown;
  /**
   * What: `dialling`, `ringing`, `answered`, `connected`, `recording_started`, `ended`,
   * `talk_finished`, …
   */
  event: string;
  /** Its place in the conversation, from 0. */
  seq: string;
  timestamp: string;
}

/** One thing that happened. */
export interface ConversationTimelineEvent {
  at: string;
  /** What else is known of it; depends on `kind`. */
  detail: unknown;
  /**
   * What: `accepted`, `gate_decided`, `dialling`, `ringing`, `answered`, `key_pressed`, …,
   * `media_measured`, `callback_delivered`, `callback_failed`.
   */
  kind: string;
  /** Whose leg it happened to: the `leg` of one of `legs`. */
  leg?: number;
  /** Since the first event. */
  offsetMs: number;
  /** Its number: the same in every answer, and no other's in this conversation. Order is by time. */
  seq: number;
  /** In words. */
  title: Bilingual;
}

/** A page of conversations. */
export interface ConversationsAnswer {
  /** Addition, of addCall: the third party's call. */
  callSid?: string;
  /** The conversation's identifier; present when a call was accepted. */
  conversationSid?: string;
  /** Newest first, those that run too. */
  conversations?: ConversationSummary[];
  /** Addition: what exactly is wrong, where, and what was expected. */
  errorDetail?: string;
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  /** `00000` success; else the five digits of the failure, explained at /docs/errors. */
  statusCode: string;
  /** `success`, or what is wrong in a few words. */
  statusMsg: string;
}

/** Who signs in. */
export interface Credentials {
  /**
   * The AccountSid, where the address is a user of several accounts: the answer 409 lists them.
   * Empty for the platform itself.
   */
  account?: string;
  /** The six digits of the second factor, or a recovery code. */
  code?: string;
  /** The user's address. */
  email: string;
  /** Their password. */
  password: string;
}

/** Where the rows are. */
export interface DatabaseStatus {
  bytes: number;
  /** `sqlite` or `postgresql`. */
  kind: string;
}

/** Work that was given up. */
export interface DeadLetter {
  /** When it was given up. */
  at: string;
  /** How often it was tried. */
  attempts: number;
  /** What went wrong last. */
  error: string;
  /**
   * Whether it is begun no more until you say so, because its process ended in its midst again
   * and again. Other work goes on with its schedule, and leaves the list when it goes well.
   */
  held: boolean;
  id: string;
  /** The identifiers that it carries; empty for work that comes again and is always the same. */
  payload: unknown;
  queue: string;
  /** Since when it failed. */
  since: string;
}

/** A page of work that was given up. */
export interface DeadLetterPage {
  /** The latest first. */
  deadLetters: DeadLetter[];
  nextCursor?: string;
}

/** A page of deliveries. */
export interface DeliveryPage {
  /** Newest first. */
  deliveries: CallbackDelivery[];
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
}

/** How far a delivery is. */
export type DeliveryState = "pending" | "delivered" | "failed" | "disabled";

/** Where a call goes: exactly one of these. */
export interface DestinationDocument {
  /** To one agent, wherever he is reached. */
  agent?: string;
  /** Through a flow. */
  flow?: string;
  /** To a telephone outside. */
  number?: string;
  /** To a queue, for its agents. */
  queue?: string;
}

/** Room on a disk, bytes. */
export interface DiskStatus {
  free: number;
  total: number;
}

/** A number of the list. */
export interface DoNotCall {
  addedAt: string;
  /** The credential that put it there. */
  addedBy: string;
  note: string;
  /** National form. */
  number: string;
}

/** A page of the list. */
export interface DoNotCallPage {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  /** Newest first. */
  numbers: DoNotCall[];
}

/** The envelope of every answer. */
export interface Envelope {
  /** The call's identifier; present when a call was accepted. */
  callid?: string;
  /**
   * Addition: the five-digit code that tells failures with the same `statusCode` apart. The
   * catalogue is at /docs/errors.
   */
  errorCode?: string;
  /** Addition: what exactly is wrong, where, and what was expected. */
  errorDetail?: string;
  /** The request's identifier. */
  requestid?: string;
  /**
   * `0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
   * refused inside the platform; `-6` every line that may be used is down.
   */
  statusCode: string;
  /** `succ`, or what is wrong in a few words. */
  statusmsg: string;
}

/** A conversation that failed. */
export interface FailedConversation {
  applicationSid: string;
  at: string;
  conversationId: string;
  /** `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`. */
  kind: string;
  reason: Bilingual;
  /** Who was not reached. */
  to: string;
}

/** A URL with callbacks that are being retried, were given up or are held back. */
export interface FailingReceiver {
  /** Nothing is sent there until its callbacks are sent again. */
  disabled: boolean;
  lastError?: string;
  /** When the oldest of these callbacks was created. */
  since?: string;
  url: string;
}

/** The first code. */
export interface FirstCode {
  /** The six digits that the app shows. */
  code: string;
}

/** What a caller goes through before somebody talks to him (IVR): steps that lead to one another. */
export interface FlowDocument {
  /** In whose media library its recordings lie; needed where it names one. */
  application?: string;
  /** Its name. */
  name: string;
  /** The first step. */
  start: string;
  /** The steps by name. */
  steps: Record<string, StepDocument>;
  /** For people. */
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
   * `step`, `say`, `key`, `invalid_key`, `timeout`, `ask`, `ask_failed`, `queue`, `queue_left`,
   * `transfer`, `transfer_failed`, `voicemail`, `warning` or `hang_up`.
   */
  type: string;
}

/** What happens next. Give exactly one field. */
export interface FlowInput {
  /** `error` for an `ask`; `no_answer` for a transfer; `full`, `late` or `nobody` for a queue. */
  fail?: string;
  /** Keys, pressed without waiting for prompts between them. */
  keys?: string;
  /** The reply to an `ask` step: `{"next": "step", "keep": {"name": "value"}}`. */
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
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface FlowResources {
  /** Where the next page begins; absent on the last one. */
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
  /** `keys`, `ask`, `queue`, `transfer`, `voicemail` or `ended`. */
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
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: FlowResource;
}

/** Who forgot their password. */
export interface ForgottenPassword {
  /** The address that they sign in with. */
  email: string;
}

/** Ends the call. */
export interface HangUpStepDocument {
  /** What is said before; absent: nothing. */
  say?: SayDocument[];
}

/** Hours of a date. */
export interface HoursDocument {
  /** `HH:MM` */
  from: string;
  /** `HH:MM`, later than `from`, up to `24:00`. */
  to: string;
}

/** Parts business hours from the rest. */
export interface HoursStepDocument {
  /** The step outside of them. */
  closed: string;
  /** The step on special days without hours; absent: as `closed`. */
  holiday?: string;
  /** The step within its hours. */
  open: string;
  /** The schedule. */
  schedule: string;
}

/** A number under which an account can be called (a DID). */
export interface InboundNumberDocument {
  /** Whose callbacks tell of its calls, and whose call records they are. */
  application: string;
  /** A pool to choose the caller ID of outgoing legs from. Default: show this number. */
  caller_id_pool?: string;
  /** Whether to mask callers' numbers in callbacks, events and records. Default: false. */
  mask_numbers?: boolean;
  /** For people: `Hotline`. */
  name?: string;
  /** The number, as carriers may write it; calls find it in any spelling. */
  number: string;
  /** Where its calls go; absent: the application's back end is told and steers them. */
  to?: DestinationDocument;
  /** The trunks over which calls to it come; absent: any. */
  trunks?: string[];
}

export interface InboundNumberResource {
  document: InboundNumberDocument;
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface InboundNumberResources {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  resources: InboundNumberResource[];
}

export interface InboundNumberWritten {
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: InboundNumberResource;
}

/** An invitation that was not used yet. */
export interface Invitation {
  createdAt: string;
  email: string;
  expiresAt: string;
  id: string;
  /** Who made it. */
  invitedBy: string;
  name?: string;
  role: string;
}

/** An invitation with its link. */
export interface InvitationLink {
  email: string;
  expiresAt: string;
  /** By which it is withdrawn. */
  id: string;
  role: Role;
  /** For the one who is invited only. It is shown this once. */
  url: string;
}

/** The account's invitations. */
export interface InvitationList {
  /** Those that were not used yet, the newest first. */
  invitations: Invitation[];
}

/** A queue of background work, on all nodes. */
export interface JobQueue {
  /** How often it went well since the platform was set up. */
  done: number;
  /** How often its job comes again by itself, seconds; absent: when there is a reason. */
  everyS?: number;
  failed: number;
  lastDurationMs?: number;
  /** What went wrong last; it may have gone well since. */
  lastError?: string;
  lastErrorAt?: string;
  /** When one began last. */
  lastRunAt?: string;
  name: string;
  /** How long the first of them has been waiting, seconds. */
  oldestWaitingS?: number;
  running: number;
  /** How much is due and not begun: jobs; callbacks of `wake_delivery`; exports of `exports`. */
  waiting: number;
}

/** Every queue. */
export interface JobQueues {
  /** By name. */
  queues: JobQueue[];
}

/** Something that an account has come again. */
export interface JobSchedule {
  accountSid: string;
  /** Minute, hour, day, month, weekday, in the zone of the account or of the schedule. */
  cron: string;
  /** The campaign, or the schedule of exports. */
  id: string;
  kind: ScheduledKind;
  nextAt: string;
}

/** A page of schedules. */
export interface JobSchedulePage {
  nextCursor?: string;
  /** The next one first. */
  schedules: JobSchedule[];
}

/** A language of the prompt packs. */
export type Lang = "zh" | "en";

/** `limits:` of an account; what is absent is not limited by the account. */
export interface LimitsDocument {
  /** Calls that one callee gets at most on a day of its zone without asking for them: notices, batches and campaigns together. */
  calls_per_callee_a_day?: number;
  /** The same for a week, from Monday on. */
  calls_per_callee_a_week?: number;
  /** Calls at once. */
  max_calls?: number;
  /** New calls a second. */
  max_cps?: number;
  /** Calls that may wait for a line; absent: the node's `calls.queue_max_len`. */
  queue_max_len?: number;
}

/** A link, for whoever holds it. */
export interface Link {
  /** The account's name. */
  account?: string;
  /** For whom it is. */
  email: string;
  purpose: LinkPurpose;
}

/** What a link is for. */
export type LinkPurpose = "invitation" | "password_reset";

/** A link's token. */
export interface LinkToken {
  /** What stands behind `#token=`. */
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
  /** The first 100 of them. */
  reasons: RejectedLine[];
  /** Rejected rows. */
  rejected: number;
  /** The first 5 numbers. */
  rows: PreviewRow[];
}

/** A conversation that is under way. */
export interface LiveConversation {
  applicationSid: string;
  conversationId: string;
  /** The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown. */
  from?: string;
  /** `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`. */
  kind: string;
  /** The node that carries it. */
  node?: string;
  /** When its request was accepted. */
  startedAt: string;
  /** `queued` (for a line), `dialing`, `ringing` or `answered`. */
  state: string;
  /** Of a click the callee, else whoever is called. */
  to: string;
}

/** What is under way. */
export interface LiveConversations {
  /** Newest first. */
  conversations: LiveConversation[];
}

/** What is under way. */
export interface LiveLoad {
  calls: number;
  conversations: number;
  /** The account's limit of calls at a time. */
  maxCalls?: number;
  /** Calls that wait for a line. */
  queued: number;
}

/** A request and how it was answered. Passwords, tokens, codes and files are removed. */
export interface LoggedRequest {
  /** From where it came. */
  address: string;
  at: string;
  /** What was answered: a `statusCode` of the published surface, or a problem's `code`. */
  code?: string;
  /** The credential that it showed; absent where that was not valid. */
  credential?: string;
  /** The five digits of the catalogue of errors, where it failed. */
  errorCode?: string;
  /** The answer's `x-request-id`. */
  id: string;
  latencyMs: number;
  method: string;
  /** With its query. */
  path: string;
  /** The beginning of its body, where that was JSON. */
  requestBody?: string;
  /** The `requestid` or `conversationSid` that it was given: its timeline is there. */
  requestId?: string;
  /** The beginning of the answer; not of what was read with success. */
  responseBody?: string;
  /** The HTTP status. */
  status: number;
}

/** A page of requests. */
export interface LoggedRequestPage {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  /** Newest first. */
  requests: LoggedRequest[];
}

/** A signed-in user. */
export interface Me {
  /** The user's account; absent for the platform's operators, who name one in `Yunling-Account`. */
  account?: AccountName;
  email: string;
  name?: string;
  role: Role;
  /** What they may do there. */
  scopes: string[];
  /** Whether signing in needs a code too. */
  secondFactor: boolean;
  /** The zone of the 14-digit stamps of the account's call records, such as `Asia/Shanghai`. */
  zone: string;
}

/** A recording of a media library. */
export interface Media {
  appid: string;
  /** The file's size. */
  bytes?: number;
  /** The file's channels; they are mixed to one. */
  channels?: number;
  /** What the file is: `WAV`, `MP3`, `AAC`, `Ogg Vorbis` or `FLAC`. */
  format?: string;
  /** How long it plays. */
  lengthMs: number;
  loudness?: MediaLoudness;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  managedBy: string;
  /** What `contents` and `finishvoice` call it. */
  name: string;
  /** Whether it was brought to the usual loudness, -20 LUFS. */
  normalised: boolean;
  /** The file's sample rate; it is played at 8 kHz. */
  rateHz?: number;
  /** SHA-256 of the file, hexadecimal. */
  sha256: string;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
  /** What its owner should know. Never a reason not to play it. */
  warnings: MediaWarning[];
}

/** A recording of a media library. Its sound lies apart, under the hash of its file. */
export interface MediaDocument {
  /** What `contents` calls it. */
  name: string;
  /** Whether it is brought to the usual loudness; absent: it is. */
  normalise?: boolean;
  /** SHA-256 of the file, 64 hex digits: one that the account has already. Others are uploaded, or come with `yunling apply`. */
  sha256: string;
}

/** How loud a recording is to the ear: integrated loudness by EBU R 128, of what the telephone carries. */
export interface MediaLoudness {
  /** As it is played. */
  afterLufs: number;
  /** As it came. */
  beforeLufs: number;
  /** The highest peak as it is played, dB below full scale. */
  truePeakDbtp: number;
}

/** A page of a media library. */
export interface MediaPage {
  /** By name. */
  media: Media[];
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
}

/** What we received of a leg, as RFC 3550 measures it. */
export interface MediaQuality {
  /** Interarrival jitter. */
  jitterMs: number;
  /** The share that never came. */
  lostPercent: number;
  /** Packets that came. */
  packets: number;
  /** What the peer says that it lost of ours, if it says so. */
  reportedLostPercent?: number;
  roundTripMs?: number;
}

export interface MediaResource {
  document: MediaDocument;
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface MediaResources {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  resources: MediaResource[];
}

/** Something that the owner of a recording should know. */
export interface MediaWarning {
  /**
   * `clipped`, `silent`, `long_silence`, `mixed_to_mono`, `channels_cancel`, `too_quiet`,
   * `peaks_limited` or `damaged_parts_left_out`.
   */
  code: string;
  text: string;
}

export interface MediaWritten {
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: MediaResource;
}

/** Lets the caller choose by a key. Keys are heard while it speaks. */
export interface MenuStepDocument {
  /** The step for each key: `0` to `9`, `*` or `#`. */
  keys: Record<string, string>;
  /** The step for whoever has chosen nothing. */
  otherwise: string;
  /** What is said. */
  say: SayDocument[];
  /** How often it is said, where no key or a wrong one comes; absent: 2. */
  times?: number;
  /** How long a key is waited for after it has spoken, seconds; absent: 5. */
  wait_s?: number;
  /** What is said after a key that leads nowhere. */
  wrong_key?: SayDocument[];
}

/** Which way a message went. */
export type MessageDirection = "sent" | "received";

/** A fresh key. */
export interface MintedApiKey {
  /** By which it is revoked. */
  id: string;
  /** The key. It is shown this once and can never be read again. */
  key: string;
}

/** A secret that was minted. */
export interface MintedSecret {
  account: string;
  key: string;
  kind: string;
  name: string;
  secret: string;
}

/** A key to be minted. */
export interface NewApiKey {
  /**
   * The only addresses that it may be used from: up to 64 addresses and ranges, such as
   * `203.0.113.0/24`, `2001:db8::/32` and `198.51.100.7`. Absent or empty: from everywhere. Browser
   * tokens that it mints are not bound by them, because the pages that show those are elsewhere.
   */
  allowedAddresses?: string[];
  /** For people: what it is for. */
  label: string;
  /** What it may do; at least one. */
  scopes: Scope[];
}

/** What a token is to allow. Every field may be left out. */
export interface NewBrowserToken {
  /** Lets the page pass the token to PhoneKit as this agent, in place of `pwd`. */
  agentNo?: string;
  /** The only number that the page may call from. */
  caller?: string;
  /**
   * Whom it is for, such as an agent's number in your own system: all tokens of one subject see and
   * end the same conversations. Absent: nobody else's.
   */
  subject?: string;
  /** How long it holds, seconds: 1 to 3600, 600 where absent. */
  ttlS?: number;
  /** The `userData` of what the page dials. */
  userData?: string;
}

/** What a campaign says, when, how often, and what callees see. */
export interface NewCampaign {
  /** The application. */
  appid: string;
  /** What callees see; absent: the application's first caller ID. */
  callerIds?: CampaignCallerIds;
  /** How often one callee is called, by all campaigns of the account together. */
  caps?: CampaignCaps;
  /**
   * URL for result callbacks. By default, the application's current `notice_url`. In an update, omit
   * it to keep it, or send an empty string to return to the default.
   */
  cdrUrl?: string;
  /**
   * What is said, as of a notice; `{name}` in a `content` stands for the column `name` of the
   * list.
   * Required unless `queue` is set.
   */
  contents?: CampaignContent[];
  /**
   * Makes it a recurring campaign: minute, hour, day of the month, month, day of the week, in the
   * zone above. Each time a run of it calls the whole list.
   */
  cron?: string;
  /** Nobody is called at or after it; RFC 3339. */
  endsAt?: string;
  /** Where it is told once, as `campaignFinished`, that the campaign is over; absent: nowhere. */
  finishedUrl?: string;
  /** The key that confirms. */
  finishkey?: string;
  /** The voice file that is played after the confirming key. */
  finishvoice?: string;
  /** Dates in the callee's zone on which nobody is called. */
  holidays?: string[];
  /** Returned while `cdrUrl` is inherited. A definition sent with the same URL in both fields inherits. */
  inheritedCdrUrl?: string;
  /** The language of contents that name none: `zh` or `en`. */
  lang?: string;
  /** For people. */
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
  /** The key that asks for a replay. */
  repeatkey?: string;
  /** When a number is called again; at most one for each kind of call. */
  retries?: CampaignRetry[];
  /**
   * A `schedules` resource of the account. Calls are made only while it is open, including its
   * make-up workdays.
   */
  schedule?: string;
  /** Nobody is called before; RFC 3339. */
  startsAt?: string;
  /** How often it is said, 1 to 3; usually 2. */
  times?: number;
  /** What result callbacks echo where a row of the list has no `userdata` of its own. */
  userdata?: string;
  /** Calling hours in the callee's zone; where there are none, those that the operator allows. */
  windows?: CallingWindow[];
  /** The zone of callees whose number does not tell it; absent: the account's. */
  zone?: string;
  /** Zones by the beginning of numbers, before those that we know. */
  zones?: ZoneOfPrefix[];
}

/** What may be asked of an application's conversations. */
export type NewConversation = NewConversationClick2Call;

/** What may be asked of an application's conversations. */
export type NewConversationClick2Call = {
  action: "click2call";
} & Click2Call;

/** A number for the list. */
export interface NewDoNotCall {
  /** Why, for people. */
  note?: string;
  /** In any spelling. */
  number: string;
}

/** Whom to invite. */
export interface NewInvitation {
  email: string;
  /** For people. */
  name?: string;
  /** What they will be able to do; nothing that you are not. */
  role: Role;
}

/** Another password. */
export interface NewPassword {
  /** The one that you have. */
  current: string;
  /** The one that you want, 8 to 256 characters. */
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
  /** Whether it is the one that answers. */
  isThis: boolean;
  /** Until when it may be taken for alive; renewed every second. */
  leaseUntil: string;
  /** Its number. */
  node: string;
  /** What it does: some of `api`, `calls`, `workers`. */
  roles: string[];
  startedAt?: string;
  /** Of its program. */
  version?: string;
}

/** A request with its calls. */
export interface NoticeAnswer {
  /** The call's identifier; present when a call was accepted. */
  callid?: string;
  /** Its calls, newest first. */
  calls?: CallRecord[];
  /**
   * Addition: the five-digit code that tells failures with the same `statusCode` apart. The
   * catalogue is at /docs/errors.
   */
  errorCode?: string;
  /** Addition: what exactly is wrong, where, and what was expected. */
  errorDetail?: string;
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  /** The request. */
  request?: NoticeRecord;
  /** The request's identifier. */
  requestid?: string;
  /**
   * `0` success; `-1` authorization; `-2` the JSON; `-3` the appid; `-4` another parameter; `-5`
   * refused inside the platform; `-6` every line that may be used is down.
   */
  statusCode: string;
  /** `succ`, or what is wrong in a few words. */
  statusmsg: string;
}

/** One thing that is said. */
export interface NoticeContent {
  /**
   * `voice`: a file of the application's media library. `time`: `YYYY-MM-DD`, `YYYY-MM-DD HH:mm:ss`
   * or `HH:mm`. `money`: an amount in yuan with at most 2 decimals. `number`: a cardinal. `digits`:
   * digits and letters, one by one.
   */
  content: string | number;
  /** Addition: the language that it is spoken in. */
  lang?: Lang;
  /** What `content` is. */
  type: ContentType;
}

/** A request that was accepted. */
export interface NoticeRecord {
  /** The SoftVersion of the path that it came on. */
  apiVersion: string;
  appid: string;
  /** When it was accepted. */
  createtime: string;
  /** The line number that the request asked for. */
  from: string;
  requestid: string;
  /** `accepted`, `expanding`, `cancelled` or `finished`. */
  state: string;
  /** As the request gave it. */
  to: string;
  userdata: string;
}

/**
 * A voice notice to one number. Every scalar may be written as a string or a number; unknown fields
 * are passed over.
 */
export interface NoticeRequest {
  /** The application's number. */
  appid: string | number;
  /** Addition: where the result callback goes, instead of the application's address. */
  cdrUrl?: string | number;
  /** What is said, in order. */
  contents: NoticeContent[];
  /**
   * Addition: an extension, sent as DTMF one second after the answer and before the contents. 1 to 32
   * of `0`-`9`, `*` and `#`; each comma adds a pause of one second.
   */
  extension?: string | number;
  /** The key by which the listener confirms. Wins over `repeatkey`. */
  finishkey?: string | number;
  /** A file of the application's media library that is played after `finishkey`. */
  finishvoice?: string | number;
  /**
   * The line number that the callee sees. Absent: the account's first one that the application
   * may show.
   */
  from?: string | number;
  /** Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`. */
  fromPool?: string | number;
  /** Addition: the language of contents that name none. */
  lang?: Lang;
  /** The key by which the listener hears it again; 10 plays in all at most. */
  repeatkey?: string | number;
  /** Addition: as `cdrUrl`, for status callbacks. */
  statusUrl?: string | number;
  /** How often the contents are played unasked. */
  times?: "1" | "2" | "3" | number;
  /**
   * The number to call: a mobile number, or a landline with its area code. Also taken: +86, 0086
   * or 86 in front, spaces, hyphens, parentheses.
   */
  to: string | number;
  /** Your own text, at most 4 KiB of UTF-8; comes back in the result callback. */
  userdata?: string | number;
}

/** Hours of some days of the week. */
export interface OpenHoursDocument {
  /** The days; absent: every day. */
  days?: Array<"mon" | "tue" | "wed" | "thu" | "fri" | "sat" | "sun">;
  /** `HH:MM` */
  from: string;
  /** `HH:MM`, later than `from`, up to `24:00`: a night shift is two rows. */
  to: string;
}

/** How the account's calls go. */
export interface Overview {
  callbacks: CallbackHealth;
  /**
   * The hours that were asked for, oldest first, the present one last. They are those of the account's
   * zone.
   */
  hours: CallHour[];
  /** The conversations that failed last, the latest first. */
  lately: FailedConversation[];
  live: LiveLoad;
  today: CallDay;
}

/** Your password once more. */
export interface OwnPassword {
  password: string;
}

/** A link to set another password. */
export interface PasswordReset {
  expiresAt: string;
  /** For this user only. It is shown this once. */
  url: string;
}

/** Numbers whose time begins within one hour. */
export interface PlannedHour {
  /** The hour's beginning. */
  at: string;
  numbers: number;
}

/** What would become of one number. */
export interface PlannedNumber {
  /** Not before. */
  at?: string;
  /** The same in words. */
  because?: string;
  /** What it would see. */
  callerId?: string;
  /** `called`, `later`, `never` or `refused`. */
  fate: string;
  /** National form. */
  number: string;
  /** The rule that decides. */
  rule?: string;
}

/** Says something. */
export interface PlayStepDocument {
  /** The step after it. */
  next: string;
  /** What is said. */
  say: SayDocument[];
}

/** The limits and usual values in force. */
export interface Policy {
  rules: PolicyRule[];
}

/** One of them. */
export interface PolicyRule {
  /** As documents and settings call it, with its unit: `max_calls`, `ring_ms`. */
  name: string;
  setBy: PolicySource;
  /** A number or a text; absent: there is no such limit. */
  value?: unknown;
}

/** Who set a rule. */
export type PolicySource = "account" | "node" | "nobody";

/** A column of a file. */
export interface PreviewColumn {
  /** Its header. */
  name: string;
  /** `number`, `content`, `userdata`, `area`, `note` or `ignored`. */
  role: string;
}

/** A number of a file. */
export interface PreviewRow {
  /** National form. */
  number: string;
  /**
   * For a campaign, each content as it is spoken, or its voice file's name. For the do-not-call list,
   * the note.
   */
  texts: string[];
}

/** RFC 9457. */
export interface Problem {
  /** The code's stable name. */
  code: string;
  /** What exactly is wrong and what was expected. */
  detail?: string;
  /** The page that says what to do. */
  docs?: string;
  /** The code's five digits. */
  errorCode: string;
  /** The parameter or field that is wrong. */
  field?: string;
  /** Names this exchange in the operator's log. */
  requestId: string;
  /** The HTTP status. */
  status: number;
  /** What is wrong, as the catalogue says it. */
  title: string;
  /** Where the catalogue explains it. */
  type: string;
}

/** The recordings of one language, of which numbers, money, dates and times are put together. */
export interface PromptPack {
  /** `zh` or `en`. */
  lang: string;
  /** Under what licence; may be empty. */
  licence: string;
  /** Its whole sentences. */
  phrases: string[];
  /** Its name and version. */
  source: string;
  /** Who speaks; may be empty. */
  voice: string;
  /** What its maker should know. */
  warnings: string[];
}

/** The voices in force. */
export interface PromptPacks {
  promptPacks: PromptPack[];
}

/** A way to sign in besides a password. */
export interface Provider {
  /** For `/api/v1/oidc/{name}/start`. */
  name: string;
  /** For the button. */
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
  /** Its place in the queue, RFC 3339. */
  queuedAt: string;
  /** The customer's number. */
  to: string;
  /** How often it was dialled. */
  tries: number;
}

/** The pending queue calls. */
export interface QueueCalls {
  /** Oldest first. */
  calls: QueueCall[];
}

/** Where callers wait for an agent. Who takes its calls stands with the agents. */
export interface QueueDocument {
  /** What the agent hears before he is connected, so that he knows what for. */
  agent_hears?: SayDocument[];
  /** What is said in between. */
  announcements?: AnnouncementDocument[];
  /** After how long any agent of the queue will do, whatever he knows, seconds; absent: never. */
  any_skill_after_s?: number;
  /** In whose media library its recordings lie; needed where it names one. */
  application?: string;
  /** Offers to call back instead of waiting on; absent: no offer. */
  call_back?: CallBackDocument;
  /** What an agent can say of how a call went; absent: he is not asked. */
  dispositions?: string[];
  /** How long somebody waits at most, seconds; then he goes to `when_late`. Absent: no limit. */
  max_wait_s?: number;
  /** Callers who wait at once; one more goes to `when_full`. Absent: no limit. */
  max_waiting?: number;
  /** What they hear while they wait: a recording, over and over; absent: a ringing tone. */
  music?: string;
  /** Its name. */
  name: string;
  /** After so many calls that an agent did not answer he is paused; absent: 1. */
  pause_after_missed?: number;
  /** Where an agent takes calls of several queues: those of the higher number first; absent: 5. */
  priority?: number;
  /** Whether calls are recorded; absent: yes. */
  record?: boolean;
  /** How long an agent's telephone rings before the next one is asked, seconds; absent: 20. */
  ring_s?: number;
  /** Whoever talked to an agent so many days ago or less gets the same one, if he is free; absent: whoever is free. */
  same_agent_days?: number;
  /** When it takes calls; absent: always. */
  schedule?: string;
  /** What it is measured by; absent: 80 % within 20 s. */
  service_level?: ServiceLevelDocument;
  /** What an agent has to know, each with how well at least. */
  skills?: Record<string, number>;
  /** Whom it asks first among those who are free; absent: who has been idle for longest. */
  strategy?: "longest_idle" | "round_robin" | "fewest_calls" | "best_skilled" | "ring_all";
  /** For people. */
  title?: string;
  /** What callers hear first, before they wait. */
  welcome?: SayDocument[];
  /** Where callers go outside of the schedule; absent: they are told and hung up on. */
  when_closed?: DestinationDocument;
  /** Where callers go whom it cannot take; absent: they are told and hung up on. */
  when_full?: DestinationDocument;
  /** Where callers go who have waited too long; absent: they are told and hung up on. */
  when_late?: DestinationDocument;
  /** Where callers go while no agent of the queue is on duty; absent: they wait. */
  when_nobody?: DestinationDocument;
  /** How long an agent has for the rest of the work after a call before the next one comes, seconds; absent: 0. */
  wrap_up_s?: number;
}

/** The visits that began in one interval. */
export interface QueueInterval {
  metrics: QueueMetrics;
  /** With the offset of the account's zone. */
  start: string;
}

/**
 * Figures for queue visits. The base of both ratios is `offered` minus `shortAbandoned`,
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
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface QueueResources {
  /** Where the next page begins; absent on the last one. */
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

/** Lets the caller wait for an agent. */
export interface QueueStepDocument {
  /** The step where the queue gives the caller up, instead of where the queue would send him. */
  otherwise?: string;
  /** Before others in the queue: the higher number first; absent: 5. */
  priority?: number;
  /** The queue. */
  queue: string;
  /** What the agent has to know besides what the queue asks for, each with how well at least. */
  skills?: Record<string, number>;
}

/** One queue's figures. */
export interface QueueSummary {
  /** The number of visits with each disposition. */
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
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: QueueResource;
}

/** A recording. */
export interface Recording {
  /** The appid. */
  application: string;
  conversationId: string;
  createdAt: string;
  deletedAt?: string;
  durationMs: number;
  /** What went wrong. */
  failure?: string;
  /** What could not be written in time, and is silent in it. */
  lostMs: number;
  /** The file's length. */
  octets: number;
  readyAt?: string;
  recordingId: string;
  /** `writing`, `ready`, `failed` (there is no file of it) or `deleted`. */
  state: string;
  /** A fresh link for whoever has no credentials; it expires. */
  url?: string;
}

/** A page of recordings. */
export interface RecordingPage {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  /** Newest first. */
  recordings: Recording[];
}

/** For the day when the app is lost. */
export interface RecoveryCodes {
  /** Each is good once in the place of a code. They are shown this once. */
  recoveryCodes: string[];
}

/** A line that was passed over. */
export interface RejectedLine {
  /** From 1. */
  line: number;
  reason: string;
}

/** The calls of one hour. */
export interface ReportHour {
  /** Confirmed ones too. */
  answered: number;
  /** The hour's beginning. */
  at: string;
  calls: number;
  confirmed: number;
  talkS: number;
}

/** The length of a report's intervals, in the account's zone. */
export type ReportInterval = "half_hour" | "hour" | "day";

/**
 * Which deliveries are to be sent again. Conditions are joined by "and"; `since` or `conversationId`
 * must be given.
 */
export interface ResendRequest {
  /** Only those of this conversation. */
  conversationId?: string;
  /** If true, only failing callbacks. With the state `pending`, those that are being retried. */
  failing?: boolean;
  /** Caused at this time or later (RFC 3339). */
  since?: string;
  /** Only those in this state. By default, all failing callbacks. */
  state?: DeliveryState;
  /** Caused before this time (RFC 3339). */
  until?: string;
}

/** What was done. */
export interface Resent {
  /** How many deliveries are due now. */
  resent: number;
}

export interface ResourceChanges {
  changes: Array<{
    /** What is stored; absent: nothing. */
    from?: unknown;
    /** `limits.max_calls` */
    path: string;
    /** What would happen to a secret, which is not shown. */
    secret?: "set" | "mint" | "remove" | "conflict";
    /** What would be stored; absent: nothing. */
    to?: unknown;
  }>;
  /** What stands in the way: as long as there is one, nothing can be changed. */
  problems: string[];
}

/** A caller ID rests when fewer than `below_percent` of its last `over_calls` calls were answered. */
export interface RestDocument {
  /** Percent. */
  below_percent: number;
  /** With fewer calls it is not judged. */
  over_calls: number;
  /** So long, minutes; then it is judged anew. */
  rest_min: number;
}

/** What a call came to that is tried again. */
export type RetryAfter = "busy" | "no_answer" | "failed" | "unconfirmed";

/** What a user may do. */
export type Role = "operator" | "owner" | "admin" | "analyst" | "supervisor" | "agent";

/** A fresh signing secret. */
export interface RotatedSecret {
  /** `whsec_` and base64 (Standard Webhooks). It is shown this once and can never be read again. */
  secret: string;
}

/** A fresh token. */
export interface RotatedToken {
  /** The AccountToken. It is shown this once and can never be read again. */
  token: string;
}

/** Which trunks carry calls to the numbers that begin with a prefix; the platform's own. */
export interface RouteDocument {
  /** The beginning of the numbers: `+86139`, `0086139` and `139` are the same; its name among the routes. */
  prefix: string;
  /** The trunks, in the order in which they are tried; of them a call takes those that carry its caller ID. */
  trunks: string[];
}

export interface RouteResource {
  document: RouteDocument;
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface RouteResources {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  resources: RouteResource[];
}

export interface RouteWritten {
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: RouteResource;
}

/** One item of what a caller hears, as in the `contents` of a notice. */
export interface SayDocument {
  /** What is said; of a `voice` the file in the application's media library. `{name}` stands for what is known of the call under that name. */
  content: string;
  /** `zh` or `en`; absent: `zh`. */
  lang?: "zh" | "en";
  /** `voice`, `time`, `money`, `number` or `digits`. */
  type: string;
}

/** When somebody is there: business hours, holidays, and working days that make up for them. */
export interface ScheduleDocument {
  /** The usual week. A day without hours is closed. */
  hours: OpenHoursDocument[];
  /** Its name. */
  name: string;
  /** Follows the operator's national calendar: closed on its holidays, and open with Monday's hours on its make-up workdays. `special_days` take precedence. */
  national_calendar?: boolean;
  /** Dates on which the usual week does not hold. Of two that hold a date the first one counts. */
  special_days?: SpecialDaysDocument[];
  /** For people. */
  title?: string;
  /** The zone of its hours and dates; absent: the account's. */
  zone?: string;
}

export interface ScheduleResource {
  document: ScheduleDocument;
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface ScheduleResources {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  resources: ScheduleResource[];
}

export interface ScheduleWritten {
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: ScheduleResource;
}

/** What comes again by a cron schedule. */
export type ScheduledKind = "campaign" | "cdr_export";

/** What a key may do. */
export type Scope = "notices:send" | "calls:dial" | "calls:read" | "numbers:read" | "recordings:read" | "deliveries:read" | "deliveries:resend" | "media:read" | "media:write" | "keys:manage" | "settings:read" | "settings:write" | "users:manage" | "audit:read" | "accounts:manage";

/** A second factor that waits for its first code. */
export interface SecondFactor {
  /** For an authenticator app that takes it by hand. */
  secret: string;
  /** For a QR code. */
  uri: string;
}

/** So many percent of the callers are to be answered within so many seconds. */
export interface ServiceLevelDocument {
  /** Percent. */
  percent: number;
  /** Seconds. */
  within_s: number;
}

/** A session. */
export interface Session {
  /** From where the user signed in. */
  address: string;
  createdAt: string;
  /** Whether it is the one that asks. */
  current: boolean;
  /** When it ends if nobody goes on with it. */
  expiresAt: string;
  id: string;
  /** When it was refreshed the last time. */
  lastUsedAt: string;
  /** With which program. */
  userAgent: string;
}

/** What is offered. */
export interface SessionIntervalsDocument {
  /** How long a call may go without a refresh, seconds. */
  interval_s?: number;
  /** The shortest interval that the peer may ask of us, seconds. */
  min_s?: number;
  /** Who refreshes; absent: as the peer likes. */
  refresher?: "us" | "peer";
}

export interface SessionList {
  /** Those that are not over, the newest first. */
  sessions: Session[];
}

/** How one can sign in here. */
export interface SignInOptions {
  /**
   * Whether invitations and links to set another password are sent by mail, and who forgot theirs can
   * ask for one. Where they are not, whoever makes a link hands it over.
   */
  mail: boolean;
  oidc: Provider[];
}

/** A signed-in user. */
export interface SignedIn {
  /** For `Authorization: Bearer`, ten minutes long. */
  accessToken: string;
  /** Until when it holds; refresh the session before. */
  expiresAt: string;
  me: Me;
}

/** How the messages are given. */
export type SipFormat = "json" | "ladder" | "text" | "pcap";

/** One call, as far as there are messages of it. */
export interface SipLeg {
  /** Counted from 0: one for each trunk tried. */
  attempts: number[];
  callId: string;
}

/** One SIP message. Its credentials are removed. */
export interface SipMessage {
  at: string;
  /** Which try of it, from 0. */
  attempt: number;
  cseq: string;
  direction: MessageDirection;
  /** The call. */
  leg: string;
  /** Our address. */
  local: string;
  /** Of a request. */
  method?: string;
  /** The carrier's. */
  remote: string;
  /** The same bytes went the same way before. */
  repeated: boolean;
  startLine: string;
  /** Of a response. */
  status?: number;
  /** The whole message. */
  text: string;
  /** `udp`, `tcp` or `tls`. */
  transport: string;
}

/** One date or several in a row. */
export interface SpecialDaysDocument {
  /** The first date, `YYYY-MM-DD`. */
  from: string;
  /** The hours on these dates; absent: closed, a holiday. */
  hours?: HoursDocument[];
  /** For people: `Spring Festival`. */
  title?: string;
  /** The last date; absent: the same. */
  to?: string;
}

/** A step: exactly one of these. */
export interface StepDocument {
  /** Asks the customer's own program. */
  ask?: AskStepDocument;
  /** Parts calls by what is known of them. */
  choose?: ChooseStepDocument;
  /** Takes digits of the caller: a customer's number, a postal code. */
  collect?: CollectStepDocument;
  /** Ends the call. */
  hang_up?: HangUpStepDocument;
  /** Parts business hours from the rest. */
  hours?: HoursStepDocument;
  /** Lets the caller choose by a key. */
  menu?: MenuStepDocument;
  /** Says something. */
  play?: PlayStepDocument;
  /** Lets the caller wait for an agent. */
  queue?: QueueStepDocument;
  /** Passes the call on. */
  transfer?: TransferStepDocument;
  /** Takes a message. */
  voicemail?: VoicemailStepDocument;
}

/** How the platform stands. */
export interface SystemStatus {
  /** Calls that were dialled and are not over, on all nodes. */
  callsNow: number;
  config: ConfigStatus;
  database: DatabaseStatus;
  /** Of this node's data folder. */
  disk?: DiskStatus;
  nodes: NodeStatus[];
  /** Of this node's program. */
  version: string;
}

/** One thing that happened. */
export interface TimelineEvent {
  at: string;
  /** What else is known of it; depends on `kind`. */
  detail: unknown;
  /** What happened: `accepted`, `dialling`, `ringing`, `answered`, `key_pressed`, … */
  kind: string;
  /** Its place in the conversation, from 0. */
  seq: number;
}

/** What a timeline is of. */
export interface TimelineHead {
  applicationSid: string;
  endedAt?: string;
  /** The caller of a click-to-call, inbound or agent call; otherwise the caller ID shown. */
  from?: string;
  id: string;
  /** `notice`, `captcha`, `batch`, `campaign`, `click`, `inbound`, `agent` or `queue`. */
  kind: string;
  /** Why it failed. */
  reason?: Bilingual;
  requestId: string;
  /** Once it is over: `answered` or `failed`. */
  result?: string;
  /** When its request was accepted. */
  startedAt: string;
  /** `queued`, `dialing`, `ringing`, `answered` or `ended`. */
  state: string;
  /** Of a click the callee, else whoever is called. */
  to: string;
  /** The request's own text. */
  userData?: string;
}

/** One party's leg. */
export interface TimelineLeg {
  /** The agent on this leg. */
  agentNo?: string;
  answeredAt?: string;
  callId: string;
  endedAt?: string;
  /** Its place in the conversation, from 0. */
  leg: number;
  /** The caller ID shown; on an incoming leg, the caller's number. */
  line?: string;
  number: string;
  /** Once it is over: `completed`, `no-answer`, `time-out` or `failed`. */
  outcome?: string;
  /** `caller`, `callee` or `third_party`. */
  party: string;
  /** What its media were like, once it is over and where any flowed. */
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
  /** The one that it was last dialled on. */
  trunk?: string;
}

/** What is believed instead of the system's authorities: `ca…` or `fingerprint`, not both. */
export interface TlsDocument {
  /** Certificates of authorities, PEM. */
  ca?: string;
  /** The SHA-256 fingerprint of the one certificate that is believed, whatever it says. */
  fingerprint?: string;
}

/** Passes the call on. */
export interface TransferStepDocument {
  /** The step where nobody answers; absent: the call ends. */
  otherwise?: string;
  /** How long it rings there, seconds; absent: 30. */
  ring_s?: number;
  /** Where it goes. */
  to: DestinationDocument;
}

/** A carrier peer, as this node sees it. */
export interface Trunk {
  /** Host and port, `host` alone where the port comes from SRV records. */
  address: string;
  counts: TrunkCounts;
  /** What the trunk said, or what stood in the way. */
  detail?: string;
  /** Who began to drain it. */
  drainedBy?: string;
  /** Whether it gets no new calls until it is resumed. */
  draining: boolean;
  drainingSince?: string;
  enabled: boolean;
  /** What was last said outside of calls (REGISTER, OPTIONS), oldest first; not in lists. */
  lastMessages?: TrunkMessage[];
  load: TrunkLoad;
  name: string;
  /** The node that sees it so. */
  node: string;
  /** Where it is asked for signs of life. */
  probe?: TrunkProbe;
  /** Where it registers us. */
  registration?: TrunkRegistration;
  /** Since when; absent where it is disabled. */
  since?: string;
  state: TrunkState;
  /** `udp`, `tcp` or `tls`. */
  transport: string;
  /** When a call is risked again at the latest, where it is down and that is known. */
  until?: string;
  /** `not_registered`, `options_silent`, `calls_refused` or `calls_silent`, where it is down. */
  why?: string;
}

/** What became of a trunk's calls since this node was started. */
export interface TrunkCounts {
  answered: number;
  /** Answer-seizure ratio: answered calls among those answered or failed, 0 to 1. */
  asr?: number;
  dialled: number;
  /**
   * Calls that ended without an answer, by SIP status or by the way in which they ended: the ten
   * most frequent.
   */
  failedByCode: Record<string, number>;
  /** Calls that were tried again over the next trunk. */
  failedOver: number;
  /** Calls that went past it while it was down or being drained. */
  skipped: number;
}

/** A carrier peer. Only `name` and `uri` must be given. */
export interface TrunkDocument {
  /** Further addresses or CIDR ranges that may send inbound calls, besides `uri`. */
  accept_from?: string[];
  /** The form of the caller ID, with the values of `number_format`. Default: `e164` if `number_format` is, otherwise `national`. */
  caller_format?: "national" | "e164" | {
    prefix: string;
  };
  /** Codecs to offer, best first; absent: pcma, pcmu. */
  codecs?: Array<"pcma" | "pcmu">;
  /** The SIP domain in the Request-URI, To and the registration, as IMS lines need it. It is never resolved: messages go to `uri`. */
  domain?: string;
  /** Whether calls may take it; absent: yes. */
  enabled?: boolean;
  /** The domain of From and of the identity header. Default: `domain`, otherwise our address. */
  from_domain?: string;
  /** The From user, in place of the caller ID. The identity header keeps the caller ID. */
  from_user?: string;
  /** The area code (`010`) outside of which mobiles are dialled with a 0 in front. */
  home_area?: string;
  /** The header that carries the caller's number besides From; absent: P-Asserted-Identity. */
  identity?: "none" | "p_asserted_identity" | "remote_party_id";
  /** Calls at once; absent: no limit. */
  max_calls?: number;
  /** New calls a second; absent: no limit. */
  max_cps?: number;
  /** Addresses or CIDR ranges that may send media, besides those of the SDP and the trunk. */
  media_from?: string[];
  /** Its name, by which caller IDs refer to it. */
  name: string;
  /** How it wants numbers; absent: plain national. */
  number_format?: "national" | "e164" | {
    prefix: string;
  };
  /** The digest password; stored sealed. */
  password?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** How often it is asked for a sign of life by OPTIONS, seconds, 0 for never; absent: 30. */
  probe_s?: number;
  /** Whether we register with it; absent: no. */
  register?: boolean;
  /** How long a registration shall hold, seconds; absent: an hour. The registrar may say otherwise. */
  register_expires_s?: number;
  /** The user part of the address that is registered; absent: `username`. */
  register_user?: string;
  /** Follows media whose source changes without a re-INVITE, as behind NAT. Default: false. */
  relatch?: boolean;
  /** Whether provisional responses are acknowledged (RFC 3262); absent: where the peer asks for it. */
  reliable?: "off" | "supported" | "required";
  /** Session timers (RFC 4028); absent: half an hour, refreshed as the peer likes. */
  session_timer?: "off" | SessionIntervalsDocument;
  /** SRTP with keys in the SDP (SDES). Use it with TLS, which protects the keys. Default: off. */
  srtp?: "off" | "optional" | "required";
  /** Whose certificates are believed; only for `transport=tls`. Absent: those that the system trusts. */
  tls?: TlsDocument;
  /** Where it is. */
  uri: string;
  /** Adds `;user=phone` to the Request-URI, To, From and the identity header. Default: false. */
  user_phone?: boolean;
  /** The digest user that answers its challenges. */
  username?: string;
}

/** Every trunk. */
export interface TrunkList {
  /** By name. There are as many as the operator has configured, so there are no pages. */
  trunks: Trunk[];
}

/** What a trunk carries now. */
export interface TrunkLoad {
  calls: number;
  /** Calls sent to it within the last second. */
  cps: number;
  maxCalls?: number;
  maxCps?: number;
}

/** One SIP message that is no call's. Its credentials are removed. */
export interface TrunkMessage {
  at: string;
  direction: MessageDirection;
  /** Our address. */
  local: string;
  /** The carrier's. */
  remote: string;
  /** The whole message. */
  text: string;
}

/** A trunk's answers to OPTIONS. */
export interface TrunkProbe {
  /** How often it is asked, seconds. */
  everyS: number;
  /** When the last one was answered or given up. */
  lastAt?: string;
  /** Of the last one, where it was answered. */
  roundTripMs?: number;
  /** Unanswered ones in a row. */
  silentTimes: number;
}

/** Our registration with a trunk. */
export interface TrunkRegistration {
  /** Until when it holds. */
  expiresAt?: string;
  /** The SIP status of the last try. */
  lastCode?: number;
  /** `registered`, `not_registered`, or `pending` before the first answer. */
  state: string;
  /** The registrar's words at the last failure, or what stood in the way. */
  text?: string;
}

export interface TrunkResource {
  document: TrunkDocument;
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface TrunkResources {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  resources: TrunkResource[];
}

/** How a trunk stands. */
export type TrunkState = "up" | "down" | "unknown" | "disabled";

export interface TrunkWritten {
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: TrunkResource;
}

/** What came of a file. */
export interface UploadedDoNotCall {
  /** Numbers that are on the list now and were not before. */
  added: number;
  /** Numbers that the file repeats. */
  duplicates: number;
  /** Numbers that were there. */
  known: number;
  /** The first 10,000 of them. */
  reasons: RejectedLine[];
  /** Rows that were not listed, or only in part. A header row counts. */
  rejected: number;
}

/** What came of a list. */
export interface UploadedList {
  /** Those of them that are new. */
  added: number;
  /** Rows that named a number again; the first one counts. */
  duplicates: number;
  /** Rows that were not; `rejected.csv` says why. */
  rejected: number;
  /** Numbers that the campaign has now. */
  total: number;
}

/** A user. */
export interface User {
  email: string;
  lastSignInAt?: string;
  /** `console`, or `file:NAME` where a resource document names them. */
  managedBy: string;
  name?: string;
  role: Role;
  /** Whether they have a second factor. */
  secondFactor: boolean;
  state: UserState;
}

/** What shall change; what is absent stays. */
export interface UserChange {
  /** Whether they may not sign in for now. Their sessions end. */
  disabled?: boolean;
  /** For people; empty: none. */
  name?: string;
  role?: Role;
}

/** A person who signs in to the console. */
export interface UserDocument {
  /** Whether they may not sign in for now; absent: they may. */
  disabled?: boolean;
  /** The name to sign in with. */
  email: string;
  /** For people. */
  name?: string;
  /** The first password; stored hashed. A later change here does nothing. */
  password?: string | {
    fingerprint?: string;
    set: boolean;
  };
  /** What they may do. */
  role: "operator" | "owner" | "admin" | "analyst" | "supervisor" | "agent";
}

/** The account's users. */
export interface UserList {
  /** By address, those who were invited too. */
  users: User[];
}

export interface UserResource {
  document: UserDocument;
  /** Its name in the collection. */
  key: string;
  /** Who manages it: `console`, or `file:` and the set that `yunling apply` keeps. */
  owner: string;
  /** Which secrets it has, by the names of their fields. Equal fingerprints are equal secrets. */
  secrets: Record<string, {
    fingerprint: string;
    set: boolean;
  }>;
  updatedAt: string;
  /** One more with every change; the `ETag`. */
  version: number;
}

export interface UserResources {
  /** Where the next page begins; absent on the last one. */
  nextCursor?: string;
  resources: UserResource[];
}

/** What a user is at the moment. */
export type UserState = "active" | "invited" | "disabled";

export interface UserWritten {
  /** Secrets that were minted: shown this once. */
  minted?: Array<{
    name: string;
    secret: string;
  }>;
  resource: UserResource;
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

/** Takes a message after a tone. It is kept and told as a recording. */
export interface VoicemailStepDocument {
  /** The longest message, seconds; absent: 120. */
  max_s?: number;
  /** The step after it; absent: the call ends. */
  next?: string;
  /** What is said before the tone. */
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

/** The zone of numbers. */
export interface ZoneOfPrefix {
  /** Their beginning, such as `+1212` or `0991`. */
  prefix: string;
  /** IANA name. */
  zone: string;
}

export interface AgentEventCallback {
  /** The account. */
  accountSid: string;
  /** The agent. */
  agentNo?: string;
  /** The conversation, for call events. */
  conversationSid?: string;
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
  /** The application that is told. */
  appSid: string;
  /** When the file is deleted, 14 digits in the account's zone. */
  expireTime: string;
  /** The export. */
  exportId: string;
  /** Why it came to nothing. */
  failure: string;
  /** Where the file is, for the account's credentials; takes `Range`. */
  fileUrl: string;
  /** `csv`, `jsonl`, `xlsx` or `push`. */
  format: string;
  /** The file's length; of a push there is no file. */
  octets: string;
  /** How many it holds. */
  records: string;
  /** The schedule that it comes from. */
  scheduleId: string;
  /** The calls began from then on, 14 digits in the account's zone. */
  since: string;
  /** `ready`, or `failed`. */
  state: string;
  /** `cdr.export` */
  type: string;
  /** And before then. */
  until: string;
}

export interface CampaignFinishedCallback {
  /** The application. */
  appid: string;
  /** Calls that were dialled. */
  calls: number;
  /** The campaign. */
  campaignId: string;
  /** Its numbers by what they came to. */
  counts: {
    /** Somebody answered. */
    answered: number;
    /** The last call met a busy line. */
    busy: number;
    /** The campaign was cancelled before. */
    cancelled: number;
    /** Somebody answered and pressed the confirming key. */
    confirmed: number;
    /** The callee sent the last call away. */
    declined: number;
    /** The last call could not be connected. */
    failed: number;
    /** Nobody answered the last call. */
    noAnswer: number;
    /** There is no such number. */
    noSuchNumber: number;
    /** A rule let no call through. */
    refused: number;
  };
  /** RFC 3339. */
  finishedAt: string;
  /** For people. */
  name: string;
  /** Of a run: the recurring campaign. */
  runOf?: string;
  /** RFC 3339. */
  startedAt?: string;
  /** Whether every number was tried, or the campaign was cancelled before. */
  state: "finished" | "cancelled";
  /** How long they talked together, seconds. */
  talkS: number;
  /** Its numbers. The counts add up to it. */
  total: number;
  /** As the campaign was given it; `""` where there was none. */
  userdata: string;
}

export interface CaptchaResultCallback {
  /** The same as `answertime`, where the application has switched the misprinted name on. */
  answerime?: string;
  /** When it was answered. */
  answertime: string;
  /** The application. */
  appid: string;
  /** The `callid` of its answer; `""` where it was never dialled. */
  callid: string;
  /** Seconds from `answertime` to `endtime`; `0` unanswered. */
  duration: string;
  /** When it was over. */
  endtime: string;
  /** `1` not answered in time; `2` anything else: busy, rejected, failed, refused by a rule; `""` when answered. */
  reason: "" | "1" | "2";
  /** The `requestid` of the request's answer. */
  requestid: string;
  /** `0` if and only if the callee answered, else `1`. */
  result: "0" | "1";
  /** When it first rang. */
  ringtime: string;
  /** When dialling began, 14 digits in the account's zone; never dialled: when that was decided. */
  starttime: string;
  /** The number called, in its national form. */
  to: string;
  /** As the request gave it. */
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
    /** Addition: the number of the agent whose telephone was called. */
    agentNo?: string;
    /** The answer. */
    answerTime?: string;
    /** `0` the caller, `1` the callee, `2`… third parties. */
    callSeq?: string;
    /** The leg. */
    callSid?: string;
    /** Why it ended. */
    cause?: string;
    /** Seconds from the answer to the end. */
    duration?: string;
    /** The line number shown. */
    from?: string;
    /** Addition. */
    hangupReason?: string;
    /** Addition: `1` if the call was answered but no media arrived from this party; otherwise left out. */
    noMedia?: string;
    /** Addition: the queue that it came through; a click comes through none. */
    queue?: string;
    /** The first ringing. */
    ringTime?: string;
    /** Addition. */
    sipCode?: string;
    /** The first dial. */
    startTime?: string;
    /** The end. */
    stopTime?: string;
    /** The number called. */
    to?: string;
  }>;
  /** The conversation. */
  conversationSid: string;
  /** Addition: `caller`, `callee`, `third_party`, `api`, `time_limit` or `platform`. */
  endedBy: string;
  /** Addition: why, in one word. */
  hangupReason: string;
  /** Seconds. */
  recordingDuration: string;
  /** A signed link that expires; `""` without a recording. */
  recordingUrl: string;
  /** As the request gave it. */
  userData: string;
}

export interface ConversationStatusCallback {
  /** The account. */
  accountSid: string;
  /** The SoftVersion of the request's path. */
  apiVersion: string;
  /** The application. */
  appSid: string;
  /** Why it ended; on `completed` only. */
  callCause: "" | "failed" | "no-answer" | "time-out" | "completed";
  /** The leg. */
  callSid: string;
  /** How far the leg is. */
  callStatus: "initiated" | "ringing" | "answered" | "completed";
  /** The conversation. */
  conversationSid: string;
  /** `outbound` */
  direction: string;
  /** The line number shown. */
  from: string;
  /** Addition: why, in one word; on `completed` only. */
  hangupReason: string;
  /** Addition: rises within the conversation; restores the order where a callback was tried again. */
  seq: string;
  /** Addition: the final SIP status, where there was one. */
  sipCode: string;
  /** When, 14 digits in the account's zone. */
  timestamp: string;
  /** The number called; masked where the request says `maskedCallee`. */
  to: string;
  /** As the request gave it. */
  userData: string;
}

export interface NoticeResultCallback {
  /** The same as `answertime`, where the application has switched the misprinted name on. */
  answerime?: string;
  /** When it was answered. */
  answertime: string;
  /** The application. */
  appid: string;
  /** The `callid` of its answer; `""` where it was never dialled. */
  callid: string;
  /** Seconds from `answertime` to `endtime`; `0` unanswered. */
  duration: string;
  /** When it was over. */
  endtime: string;
  /** The key by which the listener confirmed. */
  inputkey?: string;
  /** `1` not answered in time; `2` anything else: busy, rejected, failed, refused by a rule; `""` when answered. */
  reason: "" | "1" | "2";
  /** The `requestid` of the request's answer. */
  requestid: string;
  /** `0` if and only if the callee answered, else `1`. */
  result: "0" | "1";
  /** When it first rang. */
  ringtime: string;
  /** When dialling began, 14 digits in the account's zone; never dialled: when that was decided. */
  starttime: string;
  /** The number called, in its national form. */
  to: string;
  /** As the request gave it. */
  userdata: string;
}

export interface RecordingReadyCallback {
  /** The account. */
  accountSid: string;
  /** The application. */
  appSid: string;
  /** The conversation. */
  conversationSid: string;
  /** Milliseconds that could not be written in time, and are silent in it. */
  lostMs: string;
  /** The file's length. */
  octets: string;
  /** Seconds. */
  recordingDuration: string;
  /** The recording. */
  recordingSid: string;
  /** A signed link that expires. */
  recordingUrl: string;
  /** When the recording began, 14 digits in the account's zone. */
  startTime: string;
  /** `recording.ready` */
  type: string;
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
  /** Milliseconds that could not be written in time, and are silent in it. */
  lostMs: string;
  /** The file's length. */
  octets: string;
  /** Seconds. */
  recordingDuration: string;
  /** The recording. */
  recordingSid: string;
  /** A signed link that expires. */
  recordingUrl: string;
  /** When the recording began, 14 digits in the account's zone. */
  startTime: string;
  /** The voicemail step. */
  step: string;
  /** The number that was dialled. */
  to: string;
  /** `voicemail.received` */
  type: string;
}
