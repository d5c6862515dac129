// Written by `cargo xtask sdk` from openapi/openapi.json: change the API, not this file.

import type { Pages } from "../pages.js";
import { type Binary, type CallOptions, type CreateOptions, type Transport, part } from "../transport.js";
import type * as t from "./types.js";

/** The operations of the API. */
export class Operations {
  readonly #transport: Transport;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /**
   * List conversations
   *
   * Addition: the application's conversations, those that run too, newest first, page by page. An
   * API key needs the scope `calls:read`; a browser token sees what its subject has made.
   */
  listConversations(
    applicationSid: string,
    parameters?: {
      /** Made by browser tokens of this subject. */
      subject?: string;
      /** Accepted at this time or later: 14 digits in the account's zone. */
      startTime?: string;
      /** Accepted before this time: 14 digits in the account's zone. */
      endTime?: string;
      /** The most conversations to give, 1 to 500. */
      limit?: number | string;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.ConversationSummary, t.ConversationsAnswer> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/Accounts/${part(this.#transport.account)}/Applications/${part(applicationSid)}/ctc/Conversations`,
      parameters,
      options,
    }, "conversations");
  }

  /**
   * Connect two phones
   *
   * click2call: rings the caller, then the callee, and connects the two. The answer never waits
   * for the telephone network; what happens is told by the callbacks `conversationStatus` and
   * `conversationRecord`, and can be read at any time. At the limit of a trunk or of the account
   * it is refused at once.
   *
   * Also taken with the path as the document prints it, behind `/{SoftVersion}`. An API key needs
   * the scope `calls:dial`; a browser token dials within what it allows.
   */
  createConversation(
    applicationSid: string,
    body: t.NewConversation,
    options?: CreateOptions,
  ): Promise<t.ConversationEnvelope> {
    return this.#transport.json({
      method: "POST",
      path: () => `/Accounts/${part(this.#transport.account)}/Applications/${part(applicationSid)}/ctc/Conversations`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Read a conversation
   *
   * Addition: how it stands now, its legs, what has happened. An API key needs the scope
   * `calls:read`; a browser token reads what its subject has made. Numbers of a conversation that
   * was made with `maskedCallee` are masked without the scope `numbers:read`.
   */
  readConversation(
    applicationSid: string,
    conversationSid: string,
    options?: CallOptions,
  ): Promise<t.ConversationAnswer> {
    return this.#transport.json({
      method: "GET",
      path: () => `/Accounts/${part(this.#transport.account)}/Applications/${part(applicationSid)}/ctc/Conversations/${part(conversationSid)}`,
      options,
    });
  }

  /**
   * Cancel a conversation, or add a third party
   *
   * cancelCall: ends the conversation, in any state; the same again is answered the same.
   * addCall: calls a third party into a conversation of two that are connected. The original
   * callee's hang-up ends it for all; any other party's leaves the remaining two talking.
   *
   * An API key needs the scope `calls:dial`. A browser token cancels what its subject has made,
   * and adds nobody.
   */
  actOnConversation(
    applicationSid: string,
    conversationSid: string,
    body: t.ConversationAction,
    options?: CallOptions,
  ): Promise<t.ConversationEnvelope> {
    return this.#transport.json({
      method: "POST",
      path: () => `/Accounts/${part(this.#transport.account)}/Applications/${part(applicationSid)}/ctc/Conversations/${part(conversationSid)}`,
      json: body,
      options,
    });
  }

  /**
   * Follow a conversation
   *
   * Addition: what has happened so far and what happens, as server-sent events, to the
   * conversation's end or the token's. Of a conversation that runs on another node all is told at its
   * end. At the limit of streams of the account or the conversation it is refused with 21005. An
   * API key needs the scope `calls:read`; a browser token follows what its subject has made.
   */
  followConversation(
    applicationSid: string,
    conversationSid: string,
    options?: CallOptions,
  ): AsyncGenerator<t.ConversationTimelineEntry, void, undefined> {
    return this.#transport.follow({
      method: "GET",
      path: () => `/Accounts/${part(this.#transport.account)}/Applications/${part(applicationSid)}/ctc/Conversations/${part(conversationSid)}/events`,
      options,
    });
  }

  /**
   * Send a voice notice to many numbers
   *
   * Calls every number once and plays the contents, within the limits of the account and of the
   * lines; captchas and single notices go first. Every entry that is no duplicate gets a callback
   * `noticeResult` of its own, also one that is no number. A request answered `0` is stored whole;
   * one that was not never causes a call or a callback. `/api/v1/batches` shows how far it is,
   * pauses, resumes and cancels it.
   *
   * The path is also taken behind `/{SoftVersion}`. An API key needs the scope `notices:send`.
   */
  createBatchVoiceNotice(
    body: t.BatchNoticeRequest,
    options?: CreateOptions,
  ): Promise<t.Envelope> {
    return this.#transport.json({
      method: "POST",
      path: () => `/Accounts/${part(this.#transport.account)}/BatchVoiceNotices`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * List calls
   *
   * The account's calls that are over, newest first, page by page. Conditions are joined by "and";
   * an empty one counts as absent. An API key needs the scope `calls:read`.
   */
  listAccountCalls(
    parameters?: {
      /** Of this application. */
      appid?: string;
      /** Of this request. */
      requestid?: string;
      /** To this number. */
      to?: string;
      /** With this line number shown. */
      from?: string;
      /** `0` answered, `1` not. */
      result?: number | string;
      /** Begun at this time or later: 14 digits in the account's zone. */
      starttime?: string;
      /** Begun before this time: 14 digits in the account's zone. */
      endtime?: string;
      /** The most calls to give, 1 to 500. */
      limit?: number | string;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.CallRecord, t.CallsAnswer> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/Accounts/${part(this.#transport.account)}/Calls`,
      parameters,
      options,
    }, "calls");
  }

  /**
   * Read a call
   *
   * One call, waiting, under way or over. An API key needs the scope `calls:read`.
   */
  getAccountCall(
    callid: string,
    options?: CallOptions,
  ): Promise<t.CallAnswer> {
    return this.#transport.json({
      method: "GET",
      path: () => `/Accounts/${part(this.#transport.account)}/Calls/${part(callid)}`,
      options,
    });
  }

  /**
   * Send a voice captcha
   *
   * Calls one number and spells a code, twice. Captchas go before notices and batches; one that
   * finds no free line within seconds fails. The answer never waits for the telephone network: a
   * request answered `0` is stored, its result comes as the callback `captchaResult`. A request
   * that was not answered `0` never causes a call or a callback.
   *
   * The path is also taken behind `/{SoftVersion}`. An API key needs the scope `notices:send`.
   */
  createVoiceCaptcha(
    body: t.CaptchaRequest,
    options?: CreateOptions,
  ): Promise<t.Envelope> {
    return this.#transport.json({
      method: "POST",
      path: () => `/Accounts/${part(this.#transport.account)}/VoiceCaptchas`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Send a voice notice
   *
   * Calls one number and plays the contents. The answer never waits for the telephone network: a
   * request answered `0` is stored, its result comes as the callback `noticeResult` and can be
   * read at any time. A request that was not answered `0` never causes a call or a callback.
   *
   * The path is also taken behind `/{SoftVersion}`, any 1 to 16 of `A-Za-z0-9._-`. An API key
   * needs the scope `notices:send`.
   */
  createVoiceNotice(
    body: t.NoticeRequest,
    options?: CreateOptions,
  ): Promise<t.Envelope> {
    return this.#transport.json({
      method: "POST",
      path: () => `/Accounts/${part(this.#transport.account)}/VoiceNotices`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Read a voice notice
   *
   * The request, how far it is, and its calls. An API key needs the scope `calls:read`.
   */
  getVoiceNotice(
    requestid: string,
    parameters?: {
      /** The most calls to give, 1 to 500. */
      limit?: number | string;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Promise<t.NoticeAnswer> {
    return this.#transport.json({
      method: "GET",
      path: () => `/Accounts/${part(this.#transport.account)}/VoiceNotices/${part(requestid)}`,
      parameters,
      options,
    });
  }

  /**
   * List accounts
   *
   * An account is a tenant. For the platform's operator.
   */
  listAccounts(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.AccountResource, t.AccountResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/accounts`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Make an account
   *
   * Its identifier is minted, and so are its secrets, which are told this once: a repeat with the same `Idempotency-Key` gives the same resource without them.
   */
  createAccount(
    body: t.AccountDocument,
    options?: CreateOptions,
  ): Promise<t.AccountWritten> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/accounts`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Read a conversation's SIP messages as the operator
   *
   * The same with everything but credentials: hosts, addresses, every header. For the platform's
   * operator.
   */
  getAccountConversationSip(
    accountSid: string,
    conversationId: string,
    parameters?: {
      /** How they are given; `json` where nothing is said. */
      format?: t.SipFormat;
    },
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/accounts/${part(accountSid)}/conversations/${part(conversationId)}/sip`,
      parameters,
      options,
    });
  }

  /**
   * Delete an account
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteAccount(
    account: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/accounts/${part(account)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read an account
   *
   * An account is a tenant. For the platform's operator.
   */
  getAccount(
    account: string,
    options?: CallOptions,
  ): Promise<t.AccountResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/accounts/${part(account)}`,
      options,
    });
  }

  /**
   * Make or change an account
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putAccount(
    account: string,
    body: t.AccountDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.AccountWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/accounts/${part(account)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take an account out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachAccount(
    account: string,
    options?: CallOptions,
  ): Promise<t.AccountResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/accounts/${part(account)}/detach`,
      options,
    });
  }

  /**
   * Get an agent's state
   *
   * Scope `calls:read`.
   */
  getAgentState(
    agentNo: string,
    options?: CallOptions,
  ): Promise<t.AgentState> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/agent-states/${part(agentNo)}`,
      options,
    });
  }

  /**
   * Perform an agent operation
   *
   * Does what the PhoneKit function of the same name does. Events go to the agent's pages and to
   * the application's `agent_url`. A user acts only as their own agent; a supervisor may also
   * change another agent's status. Scope `calls:dial`.
   */
  performAgentAction(
    agentNo: string,
    body: t.AgentAction,
    options?: CallOptions,
  ): Promise<t.AgentActionResult> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/agent-states/${part(agentNo)}/actions`,
      json: body,
      options,
    });
  }

  /**
   * List agents
   *
   * An agent talks to callers: his telephones, the queues whose calls he takes, and what he knows.
   */
  listAgents(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.AgentResource, t.AgentResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/agents`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete an agent
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteAgent(
    agentNumber: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/agents/${part(agentNumber)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read an agent
   *
   * An agent talks to callers: his telephones, the queues whose calls he takes, and what he knows.
   */
  getAgent(
    agentNumber: string,
    options?: CallOptions,
  ): Promise<t.AgentResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/agents/${part(agentNumber)}`,
      options,
    });
  }

  /**
   * Make or change an agent
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putAgent(
    agentNumber: string,
    body: t.AgentDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.AgentWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/agents/${part(agentNumber)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take an agent out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachAgent(
    agentNumber: string,
    options?: CallOptions,
  ): Promise<t.AgentResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/agents/${part(agentNumber)}/detach`,
      options,
    });
  }

  /**
   * List an agent's state history
   *
   * Newest first. The agent was signed off between periods. Needs the scope `calls:read`.
   */
  listAgentHistory(
    agentNumber: string,
    parameters?: {
      /** Only periods that lasted beyond this time (RFC 3339). */
      since?: Date | string;
      /** Only periods that began before this time (RFC 3339). */
      until?: Date | string;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.AgentPeriod, t.AgentHistory> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/agents/${part(agentNumber)}/history`,
      parameters,
      options,
    }, "periods");
  }

  /**
   * List API keys
   *
   * Without their secrets. Needs the scope `keys:manage`.
   */
  listApiKeys(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.ApiKey, t.ApiKeyList> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/api-keys`,
      parameters,
      options,
    }, "apiKeys");
  }

  /**
   * Mint an API key
   *
   * It works as the Basic password of its account on the published surface, and as a bearer here.
   * Needs the scope `keys:manage`, and every scope that the new key is to have; a key that is bound to
   * addresses mints only such as are bound to them too. An account has at most 100 keys that are not
   * revoked.
   */
  mintApiKey(
    body: t.NewApiKey,
    options?: CreateOptions,
  ): Promise<t.MintedApiKey> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/api-keys`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Revoke an API key
   *
   * From now on it authenticates nobody. A second time changes nothing. Needs the scope
   * `keys:manage`.
   */
  revokeApiKey(
    keyId: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/api-keys/${part(keyId)}`,
      options,
    });
  }

  /**
   * List applications
   *
   * An application is what sends requests: it has its own callback addresses, signing secret, media library and rules.
   */
  listApplications(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.ApplicationResource, t.ApplicationResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/applications`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Make an application
   *
   * Its identifier is minted, and so are its secrets, which are told this once: a repeat with the same `Idempotency-Key` gives the same resource without them.
   */
  createApplication(
    body: t.ApplicationDocument,
    options?: CreateOptions,
  ): Promise<t.ApplicationWritten> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/applications`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Delete an application
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteApplication(
    appid: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/applications/${part(appid)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read an application
   *
   * An application is what sends requests: it has its own callback addresses, signing secret, media library and rules.
   */
  getApplication(
    appid: string,
    options?: CallOptions,
  ): Promise<t.ApplicationResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/applications/${part(appid)}`,
      options,
    });
  }

  /**
   * Make or change an application
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putApplication(
    appid: string,
    body: t.ApplicationDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.ApplicationWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/applications/${part(appid)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take an application out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachApplication(
    appid: string,
    options?: CallOptions,
  ): Promise<t.ApplicationResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/applications/${part(appid)}/detach`,
      options,
    });
  }

  /**
   * List recordings
   *
   * An application's media library by name, page by page. Needs the scope `media:read`.
   */
  listMedia(
    appid: string,
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.Media, t.MediaPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/applications/${part(appid)}/media`,
      parameters,
      options,
    }, "media");
  }

  /**
   * Delete a recording
   *
   * Refused with `media_in_use` while calls that wait or run play it, and with `conflict` where a
   * file set of `yunling apply` manages it. Needs the scope `media:write`.
   */
  deleteMedia(
    appid: string,
    mediaName: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/applications/${part(appid)}/media/${part(mediaName)}`,
      options,
    });
  }

  /**
   * Read a recording's facts
   *
   * What was found in the file and how loud it is. Needs the scope `media:read`.
   */
  getMedia(
    appid: string,
    mediaName: string,
    options?: CallOptions,
  ): Promise<t.Media> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/applications/${part(appid)}/media/${part(mediaName)}`,
      options,
    });
  }

  /**
   * Upload a recording
   *
   * The body is the file: WAV (PCM, float, A-law, µ-law), MP3, AAC (M4A), Ogg Vorbis or FLAC, told by its
   * content. It is mixed to mono, resampled to 8 kHz and brought to one loudness. A recording that
   * had the name is replaced; calls that have begun keep what they began with. The same file again
   * changes nothing, so an upload may simply be repeated. Needs the scope `media:write`.
   */
  uploadMedia(
    appid: string,
    mediaName: string,
    body: Binary,
    parameters?: {
      /** Whether it is brought to the usual loudness; it is where nothing is said. */
      normalise?: boolean;
      /** The `ETag` that is to be replaced: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `media_exists`. */
      ifNoneMatch?: "*";
    },
    options?: CallOptions,
  ): Promise<t.Media> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/applications/${part(appid)}/media/${part(mediaName)}`,
      bytes: body,
      mediaType: "application/octet-stream",
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Download a recording
   *
   * The file as it was uploaded, byte for byte. Needs the scope `media:read`.
   */
  downloadMedia(
    appid: string,
    mediaName: string,
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/applications/${part(appid)}/media/${part(mediaName)}/original`,
      options,
    });
  }

  /**
   * Listen to a recording
   *
   * As callees hear it: a WAV file of what is sent in G.711. Needs the scope `media:read`.
   */
  previewMedia(
    appid: string,
    mediaName: string,
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/applications/${part(appid)}/media/${part(mediaName)}/preview.wav`,
      options,
    });
  }

  /**
   * Retire an application's old webhook secret
   *
   * Ends a rotation: callbacks are signed with the newest secret alone. Where there is only one,
   * it changes nothing. Needs the scope `keys:manage`.
   */
  retireWebhookSecret(
    appid: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/applications/${part(appid)}/webhook-secret/retire`,
      options,
    });
  }

  /**
   * Rotate an application's webhook secret
   *
   * From now on every callback carries two signatures, by the fresh secret and by the one before
   * it, until the old one is retired: a receiver may change at any time in between. While two are
   * in force a third is refused with `conflict`. Needs the scope `keys:manage`.
   */
  rotateWebhookSecret(
    appid: string,
    options?: CallOptions,
  ): Promise<t.RotatedSecret> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/applications/${part(appid)}/webhook-secret/rotate`,
      options,
    });
  }

  /**
   * Mint a browser token
   *
   * For a web page that dials: your back end asks for it, the page shows it as a bearer. It dials
   * in one application, and cancels, reads and follows what its subject has made; nothing else. It
   * dies with the credential that minted it: revoke that API key, or rotate the account's token.
   * Needs the scope `calls:dial`.
   */
  mintBrowserToken(
    applicationSid: string,
    body: t.NewBrowserToken,
    options?: CreateOptions,
  ): Promise<t.BrowserToken> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/applications/${part(applicationSid)}/browser-tokens`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Apply resource documents
   *
   * A three-way merge between what a file set applied last, what is stored, and what its files say
   * now: an unchanged file does nothing, what was changed elsewhere stays, a field changed on both
   * sides is a conflict. Needs the operator's token.
   */
  apply(
    body: t.ApplyRequest,
    parameters?: {
      /** Only say what would be done. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.ApplyAnswer> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/apply`,
      json: body,
      parameters,
      options,
    });
  }

  /**
   * List changes
   *
   * Who changed what in the account, newest first. Conditions are joined by "and". Needs the scope
   * `audit:read`.
   */
  listAudit(
    parameters?: {
      /** Made by somebody whose name holds this. */
      who?: string;
      /** What was done begins so: `api_key` finds `api_key.mint` and `api_key.revoke`. */
      action?: string;
      /** What was changed begins so. */
      object?: string;
      /** Made at this time or later (RFC 3339). */
      since?: Date | string;
      /** Made before this time (RFC 3339). */
      until?: Date | string;
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.AuditEntry, t.AuditPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/audit`,
      parameters,
      options,
    }, "entries");
  }

  /**
   * List batches
   *
   * The account's batches, newest first, page by page, each with its counts. Needs the scope
   * `calls:read`.
   */
  listBatches(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.Batch, t.BatchPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/batches`,
      parameters,
      options,
    }, "batches");
  }

  /**
   * Read a batch
   *
   * How far it is: its numbers by what became of them, how fast it goes, when it is likely to be
   * over. Cheap enough to be asked every second. Its calls are listed by `/api/v1/calls` with
   * `requestId`. Needs the scope `calls:read`.
   */
  getBatch(
    batchId: string,
    options?: CallOptions,
  ): Promise<t.Batch> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/batches/${part(batchId)}`,
      options,
    });
  }

  /**
   * Cancel a batch
   *
   * No further number is called; calls that are under way go on to their end. Every number that was
   * not called gets its result callback: `result` 1, `reason` 2. A second time changes nothing.
   * Needs the scope `notices:send`.
   */
  cancelBatch(
    batchId: string,
    options?: CallOptions,
  ): Promise<t.Batch> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/batches/${part(batchId)}/cancel`,
      options,
    });
  }

  /**
   * Pause a batch
   *
   * No further number is called until it is resumed; calls that are under way go on to their end.
   * A second time changes nothing. Needs the scope `notices:send`.
   */
  pauseBatch(
    batchId: string,
    options?: CallOptions,
  ): Promise<t.Batch> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/batches/${part(batchId)}/pause`,
      options,
    });
  }

  /**
   * Resume a batch
   *
   * A paused batch goes on where it was. A second time changes nothing. Needs the scope
   * `notices:send`.
   */
  resumeBatch(
    batchId: string,
    options?: CallOptions,
  ): Promise<t.Batch> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/batches/${part(batchId)}/resume`,
      options,
    });
  }

  /**
   * List callback deliveries
   *
   * The account's callbacks and how far their delivery is, newest first. Needs the scope
   * `deliveries:read`.
   */
  listCallbackDeliveries(
    parameters?: {
      /** Only those in this state. */
      state?: t.DeliveryState;
      /** Only those of this conversation. */
      conversationId?: string;
      /** Caused at this time or later (RFC 3339). */
      since?: Date | string;
      /** Caused before this time (RFC 3339). */
      until?: Date | string;
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
      /** If true, only failing callbacks: being retried, given up or held back. */
      failing?: boolean;
    },
    options?: CallOptions,
  ): Pages<t.CallbackDelivery, t.DeliveryPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/callback-deliveries`,
      parameters,
      options,
    }, "deliveries");
  }

  /**
   * Send a range of callbacks again
   *
   * By default, the failing callbacks in the range: being retried, given up or held back. A callback
   * that inherited its URL goes to the application's current URL. Needs the scope
   * `deliveries:resend`.
   */
  resendCallbackDeliveries(
    body: t.ResendRequest,
    options?: CreateOptions,
  ): Promise<t.Resent> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/callback-deliveries/resend`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Read a callback delivery
   *
   * One callback with every attempt at its delivery. Needs the scope `deliveries:read`.
   */
  getCallbackDelivery(
    deliveryId: string,
    options?: CallOptions,
  ): Promise<t.CallbackDelivery> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/callback-deliveries/${part(deliveryId)}`,
      options,
    });
  }

  /**
   * Send a callback again
   *
   * In whatever state it is, with the same `webhook-id` and body and a fresh round of retries.
   * Needs the scope `deliveries:resend`.
   */
  resendCallbackDelivery(
    deliveryId: string,
    options?: CallOptions,
  ): Promise<t.Resent> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/callback-deliveries/${part(deliveryId)}/resend`,
      options,
    });
  }

  /**
   * List pools of caller IDs
   *
   * A pool is caller IDs that are shown by one rule; campaigns name it in place of a list.
   */
  listCallerIdPools(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.CallerIdPoolResource, t.CallerIdPoolResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/caller-id-pools`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete a pool of caller IDs
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteCallerIdPool(
    pool: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/caller-id-pools/${part(pool)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read a pool of caller IDs
   *
   * A pool is caller IDs that are shown by one rule; campaigns name it in place of a list.
   */
  getCallerIdPool(
    pool: string,
    options?: CallOptions,
  ): Promise<t.CallerIdPoolResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/caller-id-pools/${part(pool)}`,
      options,
    });
  }

  /**
   * Make or change a pool of caller IDs
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putCallerIdPool(
    pool: string,
    body: t.CallerIdPoolDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.CallerIdPoolWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/caller-id-pools/${part(pool)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take a pool of caller IDs out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachCallerIdPool(
    pool: string,
    options?: CallOptions,
  ): Promise<t.CallerIdPoolResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/caller-id-pools/${part(pool)}/detach`,
      options,
    });
  }

  /**
   * List caller IDs
   *
   * A caller ID is a number that callees see. The operator gives and takes it; the account says which applications show it, and in which order.
   */
  listCallerIds(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.CallerIdResource, t.CallerIdResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/caller-ids`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete a caller ID
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteCallerId(
    callerId: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/caller-ids/${part(callerId)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read a caller ID
   *
   * A caller ID is a number that callees see. The operator gives and takes it; the account says which applications show it, and in which order.
   */
  getCallerId(
    callerId: string,
    options?: CallOptions,
  ): Promise<t.CallerIdResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/caller-ids/${part(callerId)}`,
      options,
    });
  }

  /**
   * Make or change a caller ID
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putCallerId(
    callerId: string,
    body: t.CallerIdDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.CallerIdWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/caller-ids/${part(callerId)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take a caller ID out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachCallerId(
    callerId: string,
    options?: CallOptions,
  ): Promise<t.CallerIdResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/caller-ids/${part(callerId)}/detach`,
      options,
    });
  }

  /**
   * List call records
   *
   * The account's calls that are over, newest first, page by page. Conditions are joined by
   * "and". Needs the scope `calls:read`.
   */
  listCalls(
    parameters?: {
      /** Of this application. */
      application?: string;
      /** Of this request. */
      requestId?: string;
      /** To this number, in any form. */
      to?: string;
      /** With this caller ID, or from this inbound caller, in any form. */
      from?: string;
      /** 0 answered, 1 not. */
      result?: number;
      /** Begun at this time or later (RFC 3339). */
      since?: Date | string;
      /** Begun before this time (RFC 3339). */
      until?: Date | string;
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
      /** Of this call type. Not indexed: combine it with a time range. */
      callType?: t.CallType;
      /** Legs of the agent with this number. */
      agent?: string;
      /** Legs that came through this queue. */
      queue?: string;
    },
    options?: CallOptions,
  ): Pages<t.Call, t.CallPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/calls`,
      parameters,
      options,
    }, "calls");
  }

  /**
   * Read a call record
   *
   * One call, waiting, under way or over. Needs the scope `calls:read`.
   */
  getCall(
    callId: string,
    options?: CallOptions,
  ): Promise<t.Call> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/calls/${part(callId)}`,
      options,
    });
  }

  /**
   * List campaigns
   *
   * The account's campaigns, newest first, page by page, with their counts. Needs the scope
   * `calls:read`.
   */
  listCampaigns(
    parameters?: {
      /** Only runs of this recurring campaign. */
      runOf?: string;
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.CampaignSummary, t.CampaignPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/campaigns`,
      parameters,
      options,
    }, "campaigns");
  }

  /**
   * Make a campaign
   *
   * A draft: give it its list, look at what it would do, then start it. A misspelt field is
   * refused; other unknown fields are listed in `warnings`. Needs the scope `notices:send`.
   */
  createCampaign(
    body: t.NewCampaign,
    options?: CreateOptions,
  ): Promise<t.Campaign> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/campaigns`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Read a campaign
   *
   * How far it is, and how it is defined. Cheap enough to be asked every second. Its calls are
   * listed by `/api/v1/calls` with `requestId`. Needs the scope `calls:read`.
   */
  getCampaign(
    campaignId: string,
    options?: CallOptions,
  ): Promise<t.Campaign> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/campaigns/${part(campaignId)}`,
      options,
    });
  }

  /**
   * Change a campaign
   *
   * The body is its whole definition, as reading it gives it. A draft or a paused campaign takes
   * another name, start, end, hours, holidays, zones, retries, caps and caller IDs; what it says, to
   * whom it tells what and its `cron` stay, and another one is refused with the field's name. Numbers
   * that wait are asked about by the new rules, those that are done stay done. Needs the scope
   * `notices:send`.
   */
  changeCampaign(
    campaignId: string,
    body: t.NewCampaign,
    options?: CallOptions,
  ): Promise<t.Campaign> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/campaigns/${part(campaignId)}`,
      json: body,
      options,
    });
  }

  /**
   * Cancel a campaign
   *
   * No further number is called; calls that are under way go on to their end. Runs of a recurring
   * campaign that have begun go on: each is cancelled for itself. A second time changes nothing.
   * Needs the scope `notices:send`.
   */
  cancelCampaign(
    campaignId: string,
    options?: CallOptions,
  ): Promise<t.Campaign> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/campaigns/${part(campaignId)}/cancel`,
      options,
    });
  }

  /**
   * List a campaign's numbers
   *
   * Each with what became of it or what it waits for, in the order of the list. Needs the scope
   * `calls:read`.
   */
  listCampaignNumbers(
    campaignId: string,
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextAfter` of the page before. */
      after?: number;
    },
    options?: CallOptions,
  ): Pages<t.CampaignNumber, t.CampaignNumberPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/campaigns/${part(campaignId)}/numbers`,
      parameters,
      options,
    }, "numbers");
  }

  /**
   * Add to a campaign's list
   *
   * The body is a list as for uploading one, such as the corrected rows of `rejected.csv`. Its numbers
   * come behind the others; one that the campaign has already is a duplicate, and stays as it is. A
   * draft takes them, and a paused campaign that is no run. Needs the scope `notices:send`.
   */
  addCampaignNumbers(
    campaignId: string,
    body: Binary,
    options?: CallOptions,
  ): Promise<t.UploadedList> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/campaigns/${part(campaignId)}/numbers`,
      bytes: body,
      mediaType: "text/csv",
      options,
    });
  }

  /**
   * Upload a campaign's list
   *
   * The body is a CSV, text or .xlsx file of at most 16 MiB: a header; a column `number`
   * (or `phone`, `mobile`, `号码`, `手机号` and similar); a column for each `{name}` of the contents;
   * `userdata` and `area` (an area code) if you like. It replaces the list before. A row that cannot be called is
   * not taken: `rejected.csv` gives it back with the reason. A draft takes it, and a paused recurring
   * campaign, for its runs from then on. Needs the scope `notices:send`.
   */
  uploadCampaignNumbers(
    campaignId: string,
    body: Binary,
    options?: CallOptions,
  ): Promise<t.UploadedList> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/campaigns/${part(campaignId)}/numbers`,
      bytes: body,
      mediaType: "text/csv",
      options,
    });
  }

  /**
   * Download a campaign's numbers
   *
   * All of them as CSV: number, userdata, state, result, rule, calls, nextAt. Needs the scope
   * `calls:read`.
   */
  downloadCampaignNumbers(
    campaignId: string,
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/campaigns/${part(campaignId)}/numbers.csv`,
      options,
    });
  }

  /**
   * Preview a campaign's list
   *
   * Reads a file as an upload does and stores nothing. Returns its columns, the first rows as they will
   * be spoken, counts and rejected rows. Needs the scope `notices:send`.
   */
  previewCampaignNumbers(
    campaignId: string,
    body: Binary,
    options?: CallOptions,
  ): Promise<t.ListPreview> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/campaigns/${part(campaignId)}/numbers/preview`,
      bytes: body,
      mediaType: "text/csv",
      options,
    });
  }

  /**
   * Pause a campaign
   *
   * No further number is called until it is resumed; calls that are under way go on to their end.
   * A second time changes nothing. Needs the scope `notices:send`.
   */
  pauseCampaign(
    campaignId: string,
    options?: CallOptions,
  ): Promise<t.Campaign> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/campaigns/${part(campaignId)}/pause`,
      options,
    });
  }

  /**
   * Try a campaign dry
   *
   * What it would do, if it went on now, nobody answered and lines were free: who would be called
   * now, who in which hour, who not and by which rule, and whom the gate would refuse. A recurring one
   * is asked about its next time. It asks about every number that waits and changes nothing. Needs the
   * scope `calls:read`.
   */
  planCampaign(
    campaignId: string,
    options?: CallOptions,
  ): Promise<t.CampaignPlan> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/campaigns/${part(campaignId)}/plan`,
      options,
    });
  }

  /**
   * Download the rows that were not taken
   *
   * The rows of the last list that were rejected, as CSV in the list's own columns, with
   * `rejectedReason` and `rejectedLine` behind them. Corrected, the file can be added to the list as it
   * is: these two are passed over. Needs the scope `calls:read`.
   */
  downloadCampaignRejected(
    campaignId: string,
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/campaigns/${part(campaignId)}/rejected.csv`,
      options,
    });
  }

  /**
   * Read a campaign's report
   *
   * What came of it so far: numbers and calls by what they came to, how long was talked, and the
   * calls of each hour. Needs the scope `calls:read`.
   */
  getCampaignReport(
    campaignId: string,
    options?: CallOptions,
  ): Promise<t.CampaignReport> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/campaigns/${part(campaignId)}/report`,
      options,
    });
  }

  /**
   * Download a campaign's report
   *
   * The calls of each hour and of all, as CSV: hour, calls, answered, confirmed, talkSeconds; hours
   * in the campaign's own zone. Needs the scope `calls:read`.
   */
  downloadCampaignReport(
    campaignId: string,
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/campaigns/${part(campaignId)}/report.csv`,
      options,
    });
  }

  /**
   * Resume a campaign
   *
   * A paused campaign goes on where it was. A second time changes nothing. Needs the scope
   * `notices:send`.
   */
  resumeCampaign(
    campaignId: string,
    options?: CallOptions,
  ): Promise<t.Campaign> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/campaigns/${part(campaignId)}/resume`,
      options,
    });
  }

  /**
   * Start a campaign
   *
   * From now on its numbers are called as its rules say; of a recurring one, a run begins each
   * time that it comes round. A second time changes nothing. Needs the scope `notices:send`.
   */
  startCampaign(
    campaignId: string,
    options?: CallOptions,
  ): Promise<t.Campaign> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/campaigns/${part(campaignId)}/start`,
      options,
    });
  }

  /**
   * List schedules of exports
   *
   * The account's schedules, newest first. Needs the scope `calls:read`.
   */
  listCdrExportSchedules(
    options?: CallOptions,
  ): Pages<t.CdrExportSchedule, t.CdrExportSchedules> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/cdr-export-schedules`,
      options,
    }, "schedules");
  }

  /**
   * Schedule exports
   *
   * At each of the times an export is ordered of the calls that began since the one before; it
   * begins when none of these is under way any more. Needs the scope `calls:read`.
   */
  createCdrExportSchedule(
    body: t.CdrExportScheduleOrder,
    options?: CreateOptions,
  ): Promise<t.CdrExportSchedule> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/cdr-export-schedules`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Delete a schedule of exports
   *
   * The exports that came from it stay. Needs the scope `calls:read`.
   */
  deleteCdrExportSchedule(
    scheduleId: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/cdr-export-schedules/${part(scheduleId)}`,
      options,
    });
  }

  /**
   * List exports
   *
   * The account's exports and pushes of ranges with their progress, newest first. Needs the scope
   * `calls:read`.
   */
  listCdrExports(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.CdrExport, t.CdrExportPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/cdr-exports`,
      parameters,
      options,
    }, "exports");
  }

  /**
   * Export call detail records
   *
   * Everything that the conditions pick, newest first, without a limit, written in the background:
   * as CSV or XLSX (a row a leg, further worksheets where one is full) or as JSON Lines (a record a
   * line). What the credential may not see (masked numbers, recordings) is not in the file. Needs
   * the scope `calls:read`.
   */
  createCdrExport(
    body: t.CdrExportOrder,
    options?: CreateOptions,
  ): Promise<t.CdrExport> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/cdr-exports`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Read an export
   *
   * How far it is, and once it is ready a fresh link to its file. Needs the scope `calls:read`.
   */
  getCdrExport(
    exportId: string,
    options?: CallOptions,
  ): Promise<t.CdrExport> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/cdr-exports/${part(exportId)}`,
      options,
    });
  }

  /**
   * Cancel an export
   *
   * It is written no further, and its file is deleted soon. A second time changes nothing. Needs
   * the scope `calls:read`.
   */
  cancelCdrExport(
    exportId: string,
    options?: CallOptions,
  ): Promise<t.CdrExport> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/cdr-exports/${part(exportId)}/cancel`,
      options,
    });
  }

  /**
   * Download an export
   *
   * The file itself, or the part that `Range` asks for. Needs the scope `calls:read`, and those
   * besides with which it was ordered: `numbers:read`, `recordings:read`.
   */
  getCdrExportFile(
    exportId: string,
    parameters?: {
      /** The part that is asked for, `bytes=0-65535`; one range. */
      range?: string;
    },
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/cdr-exports/${part(exportId)}/file`,
      parameters,
      headers: { range: "range" },
      options,
    });
  }

  /**
   * Search call detail records
   *
   * The account's conversations that are over, of every kind, newest first, page by page; each once,
   * at the first of its legs that the conditions pick. Conditions are joined by "and". `requestId`,
   * `to`, `agent`, `queue`, `from`, `application` and the time are answered from an index, however
   * many records there are; the others look at up to 50,000 records a page, give what was found, and
   * say in `scannedUntil` how far they came: `nextCursor` goes on from there. Nothing is counted.
   * Needs the scope `calls:read`.
   */
  listCdrs(
    parameters?: {
      /** Of this application. */
      application?: string;
      /** Of this request. */
      requestId?: string;
      /** Of this kind. */
      callType?: t.CallType;
      /** One of whose legs called this number, in any form: a click's caller or callee. */
      to?: string;
      /** One of whose legs showed this line number, in any form. */
      from?: string;
      /** One of whose legs called the agent of this number (`agentNo`). */
      agent?: string;
      /** One of whose legs came through the queue of this name. */
      queue?: string;
      /** One of whose legs was last dialled on this trunk. */
      trunk?: string;
      /** One of whose legs has this cause. */
      cause?: t.CallCause;
      /** 0 the callee answered, 1 not. */
      result?: number;
      /** Click-to-call that ended so, 0 to 5. */
      byeType?: number;
      /** Begun at this time or later (RFC 3339). */
      since?: Date | string;
      /** Begun before this time (RFC 3339). */
      until?: Date | string;
      /** The most records to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.CallDetailRecord, t.CdrPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/cdrs`,
      parameters,
      options,
    }, "cdrs");
  }

  /**
   * Push call detail records again
   *
   * As callbacks `{"cdrs":[…]}` of up to 500 records each to the `cdr_url` of their applications:
   * those of `ids` at once, or else a range of any length in the background. Needs the scope
   * `deliveries:resend`.
   */
  pushCdrs(
    body: t.CdrPush,
    options?: CreateOptions,
  ): Promise<t.CdrPushed> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/cdrs/push`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Read a call detail record
   *
   * By its `conversationSid`, or by the `callSid` or `callid` of any of its legs. Needs the scope
   * `calls:read`.
   */
  getCdr(
    cdrId: string,
    options?: CallOptions,
  ): Promise<t.CallDetailRecord> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/cdrs/${part(cdrId)}`,
      options,
    });
  }

  /**
   * Push a call detail record again
   *
   * What was sent of it is sent again, with the same `webhook-id` and body and a fresh round of
   * retries. Where nothing was sent, for there was no address then, its record goes to the
   * application's `cdr_url`. Needs the scope `deliveries:resend`.
   */
  pushCdr(
    cdrId: string,
    options?: CallOptions,
  ): Promise<t.CdrPushed> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/cdrs/${part(cdrId)}/push`,
      options,
    });
  }

  /**
   * Read a conversation's events
   *
   * Every event of a conversation that is over, in order. `getTimeline` says more, and says it of
   * conversations that are not over too. Needs the scope `calls:read`.
   */
  getConversation(
    conversationId: string,
    options?: CallOptions,
  ): Promise<t.Conversation> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/conversations/${part(conversationId)}`,
      options,
    });
  }

  /**
   * Follow a conversation
   *
   * As server-sent events: first what has happened, then what happens, then how its callbacks were
   * taken, and `end`. It may be followed from the moment that its request was accepted. At the limit of
   * streams of the account or the conversation it is refused with `too_many_streams`. Needs the scope
   * `calls:read`.
   */
  followTimeline(
    conversationId: string,
    options?: CallOptions,
  ): AsyncGenerator<t.ConversationTimelineEvent, void, undefined> {
    return this.#transport.follow({
      method: "GET",
      path: () => `/api/v1/conversations/${part(conversationId)}/events`,
      options,
    });
  }

  /**
   * Read a conversation's SIP messages
   *
   * What went between us and the carrier, while the conversation runs, and afterwards if its
   * messages were kept: usually those of calls that failed. Credentials are removed. Who the
   * carrier is and where it can be reached is not shown: hosts, addresses and what else is not
   * known to be harmless stand as `…`, and the addresses are ones that are reserved for
   * documentation. Needs the scope `calls:read`.
   *
   * 404 with the code `sip_trace_not_kept` says which setting of the node keeps them.
   */
  getConversationSip(
    conversationId: string,
    parameters?: {
      /** How they are given; `json` where nothing is said. */
      format?: t.SipFormat;
    },
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/conversations/${part(conversationId)}/sip`,
      parameters,
      options,
    });
  }

  /**
   * Read a conversation's timeline
   *
   * Everything of one conversation of any kind in one ordered story, waiting, under way or over: the
   * request that caused it, the gate's decision, what happened to each leg, prompts and keys, what the
   * media were like, recordings, and every try at every callback. Needs the scope `calls:read`;
   * recordings and callbacks are shown to whoever may read them.
   */
  getTimeline(
    conversationId: string,
    options?: CallOptions,
  ): Promise<t.ConversationTimeline> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/conversations/${part(conversationId)}/timeline`,
      options,
    });
  }

  /**
   * List numbers not to be called
   *
   * The account's list, newest first, page by page; or one number of it, to see whether it is
   * there. Needs the scope `calls:read`.
   */
  listDoNotCall(
    parameters?: {
      /** Only this number, in any spelling. */
      number?: string;
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.DoNotCall, t.DoNotCallPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/do-not-call`,
      parameters,
      options,
    }, "numbers");
  }

  /**
   * Add a number not to be called
   *
   * From the answer on no notice, batch or campaign of the account dials the number; a call that
   * is under way goes on. A number that is there stays as it is. Captchas and clicks do not ask
   * the list: their callees have just asked for the call. Needs the scope `notices:send`.
   */
  addDoNotCall(
    body: t.NewDoNotCall,
    options?: CallOptions,
  ): Promise<t.AddedDoNotCall> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/do-not-call`,
      json: body,
      options,
    });
  }

  /**
   * Preview a do-not-call file
   *
   * Reads a file as an upload does and stores nothing. Returns its columns, first numbers, counts and
   * rejected rows. Needs the scope `notices:send`.
   */
  previewDoNotCall(
    body: Binary,
    options?: CallOptions,
  ): Promise<t.ListPreview> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/do-not-call/preview`,
      bytes: body,
      mediaType: "text/csv",
      options,
    });
  }

  /**
   * Upload numbers not to be called
   *
   * The body is a CSV, text or .xlsx file of at most 16 MiB. Number columns are found by their headers
   * or contents. Every phone number is listed, or its row is reported in `reasons`. Needs the scope
   * `notices:send`.
   */
  uploadDoNotCall(
    body: Binary,
    options?: CallOptions,
  ): Promise<t.UploadedDoNotCall> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/do-not-call/upload`,
      bytes: body,
      mediaType: "text/csv",
      options,
    });
  }

  /**
   * Remove a number not to be called
   *
   * The number may be called again; campaigns that have closed it do not come back to it. Needs
   * the scope `notices:send`.
   */
  removeDoNotCall(
    number: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/do-not-call/${part(number)}`,
      options,
    });
  }

  /**
   * Simulate a call through a flow
   *
   * Runs a stored or draft flow until it needs another input. To continue, send the request again
   * with that input added. Makes no call and no HTTP request. Needs the scope `settings:read`.
   */
  simulateFlow(
    body: t.FlowSimulationRequest,
    options?: CallOptions,
  ): Promise<t.FlowSimulation> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/flow-simulations`,
      json: body,
      options,
    });
  }

  /**
   * Validate a flow
   *
   * Lists a draft's problems, including unknown references and routing loops, without saving it.
   * Type errors come first, one per step. Needs the scope `settings:read`.
   */
  validateFlow(
    body: t.FlowDraft,
    options?: CallOptions,
  ): Promise<t.FlowValidation> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/flow-validations`,
      json: body,
      options,
    });
  }

  /**
   * List flows
   *
   * A flow is what callers go through first (IVR): steps that speak, ask and lead to one another. Steps that nobody comes to and rounds without an end are refused.
   */
  listFlows(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.FlowResource, t.FlowResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/flows`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete a flow
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteFlow(
    flow: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/flows/${part(flow)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read a flow
   *
   * A flow is what callers go through first (IVR): steps that speak, ask and lead to one another. Steps that nobody comes to and rounds without an end are refused.
   */
  getFlow(
    flow: string,
    options?: CallOptions,
  ): Promise<t.FlowResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/flows/${part(flow)}`,
      options,
    });
  }

  /**
   * Make or change a flow
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putFlow(
    flow: string,
    body: t.FlowDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.FlowWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/flows/${part(flow)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take a flow out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachFlow(
    flow: string,
    options?: CallOptions,
  ): Promise<t.FlowResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/flows/${part(flow)}/detach`,
      options,
    });
  }

  /**
   * Roll back a flow
   *
   * Validates an earlier document and saves it as a new version. Calls in progress keep their
   * version. Needs the scope `settings:write`.
   */
  rollBackFlow(
    flow: string,
    body: t.FlowRollback,
    parameters?: {
      /** Roll back only if this is the current version. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<t.FlowVersion> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/flows/${part(flow)}/rollback`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * List a flow's versions
   *
   * The last 50 versions with their documents. Needs the scope `settings:read`.
   */
  listFlowVersions(
    flow: string,
    options?: CallOptions,
  ): Pages<t.FlowVersion, t.FlowVersionList> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/flows/${part(flow)}/versions`,
      options,
    }, "versions");
  }

  /**
   * List inbound numbers
   *
   * An inbound number is one under which the account can be called. The operator gives and takes it; the account says where its calls go.
   */
  listInboundNumbers(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.InboundNumberResource, t.InboundNumberResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/inbound-numbers`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete an inbound number
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteInboundNumber(
    inboundNumber: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/inbound-numbers/${part(inboundNumber)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read an inbound number
   *
   * An inbound number is one under which the account can be called. The operator gives and takes it; the account says where its calls go.
   */
  getInboundNumber(
    inboundNumber: string,
    options?: CallOptions,
  ): Promise<t.InboundNumberResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/inbound-numbers/${part(inboundNumber)}`,
      options,
    });
  }

  /**
   * Make or change an inbound number
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putInboundNumber(
    inboundNumber: string,
    body: t.InboundNumberDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.InboundNumberWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/inbound-numbers/${part(inboundNumber)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take an inbound number out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachInboundNumber(
    inboundNumber: string,
    options?: CallOptions,
  ): Promise<t.InboundNumberResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/inbound-numbers/${part(inboundNumber)}/detach`,
      options,
    });
  }

  /**
   * List invitations
   *
   * Without their links. Needs the scope `users:manage`.
   */
  listInvitations(
    options?: CallOptions,
  ): Pages<t.Invitation, t.InvitationList> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/invitations`,
      options,
    }, "invitations");
  }

  /**
   * Invite a user
   *
   * Gives a link by which they set their password. Where the platform sends mail it goes to them, too, in
   * Chinese or as `Accept-Language` says. It holds for a week and is good once; a second invitation takes
   * the first one's place. An account has at most 1,000 users, those included who are invited. Needs the
   * scope `users:manage`.
   */
  inviteUser(
    body: t.NewInvitation,
    options?: CreateOptions,
  ): Promise<t.InvitationLink> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/invitations`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Accept a link
   *
   * Sets the password of whom it is for, and signs them in as `signIn` does. The link is used up.
   */
  acceptLink(
    body: t.Acceptance,
    options?: CallOptions,
  ): Promise<t.SignedIn> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/invitations/accept`,
      json: body,
      anonymous: true,
      options,
    });
  }

  /**
   * Look at a link
   *
   * Says for whom an invitation or a link to set another password is, without using it.
   */
  lookAtLink(
    body: t.LinkToken,
    options?: CallOptions,
  ): Promise<t.Link> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/invitations/look`,
      json: body,
      anonymous: true,
      options,
    });
  }

  /**
   * Withdraw an invitation
   *
   * Needs the scope `users:manage`.
   */
  withdrawInvitation(
    invitationId: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/invitations/${part(invitationId)}`,
      options,
    });
  }

  /**
   * List queues of background work
   *
   * How much waits and runs on all nodes, how it went, and what went wrong last. Needs the
   * operator's token.
   */
  listJobs(
    options?: CallOptions,
  ): Pages<t.JobQueue, t.JobQueues> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/jobs`,
      options,
    }, "queues");
  }

  /**
   * List dead letters
   *
   * Background work that was given up: it kept failing, or its process ended in its midst again
   * and again. Needs the operator's token.
   */
  listDeadLetters(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.DeadLetter, t.DeadLetterPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/jobs/dead-letters`,
      parameters,
      options,
    }, "deadLetters");
  }

  /**
   * Delete a dead letter
   *
   * It is forgotten, and how often its work failed. What comes again by a schedule does so. Needs
   * the operator's token.
   */
  deleteDeadLetter(
    deadLetterId: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/jobs/dead-letters/${part(deadLetterId)}`,
      options,
    });
  }

  /**
   * Run a dead letter again
   *
   * It leaves the list and is tried at once; one more failure brings it back. An export that had
   * failed is written again. Needs the operator's token.
   */
  runDeadLetter(
    deadLetterId: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/jobs/dead-letters/${part(deadLetterId)}/run`,
      options,
    });
  }

  /**
   * List cron schedules
   *
   * The recurring campaigns and exports of all accounts, and when each comes next. Needs the
   * operator's token.
   */
  listJobSchedules(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.JobSchedule, t.JobSchedulePage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/jobs/schedules`,
      parameters,
      options,
    }, "schedules");
  }

  /**
   * Run a job now
   *
   * Beside its schedule. Needs the operator's token.
   */
  runJob(
    jobQueue: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/jobs/${part(jobQueue)}/run`,
      options,
    });
  }

  /**
   * List live conversations
   *
   * The account's conversations of every kind that are under way, on whichever node, newest first. Those
   * that still wait in the queue are not among them. Needs the scope `calls:read`.
   */
  listLiveConversations(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
    },
    options?: CallOptions,
  ): Pages<t.LiveConversation, t.LiveConversations> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/live-conversations`,
      parameters,
      options,
    }, "conversations");
  }

  /**
   * Read who you are
   *
   * The signed-in user, with the role and the scopes that they have now.
   */
  getMe(
    options?: CallOptions,
  ): Promise<t.Me> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/me`,
      options,
    });
  }

  /**
   * Get a PhoneKit token for my agent
   *
   * For the agent whose `user` is the signed-in user.
   */
  mintAgentToken(
    options?: CallOptions,
  ): Promise<t.AgentToken> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/me/agent-token`,
      options,
    });
  }

  /**
   * Change your password
   *
   * Your other sessions end.
   */
  changeMyPassword(
    body: t.NewPassword,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/me/password`,
      json: body,
      options,
    });
  }

  /**
   * Remove the second factor
   *
   * Signing in needs the password only.
   */
  removeSecondFactor(
    body: t.OwnPassword,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/me/second-factor`,
      json: body,
      options,
    });
  }

  /**
   * Begin a second factor
   *
   * Gives the secret for an authenticator app (TOTP, RFC 6238). It counts once it is confirmed. Takes your
   * password, so that nobody who has copied an access token locks you out.
   */
  beginSecondFactor(
    body: t.OwnPassword,
    options?: CallOptions,
  ): Promise<t.SecondFactor> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/me/second-factor`,
      json: body,
      options,
    });
  }

  /**
   * Confirm the second factor
   *
   * By the app's first code. From now on signing in needs one; ten recovery codes stand in for a lost
   * app.
   */
  confirmSecondFactor(
    body: t.FirstCode,
    options?: CallOptions,
  ): Promise<t.RecoveryCodes> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/me/second-factor/confirm`,
      json: body,
      options,
    });
  }

  /**
   * List recordings' documents
   *
   * A recording of a media library as files have it, and who manages it. It is named by its application and itself, `{appid}/{mediaName}`, with `%2F` for the slash in paths. Its sound is not here: the operations on media take and give it.
   */
  listMediaDocuments(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.MediaResource, t.MediaResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/media-documents`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Read a recording's document
   *
   * A recording of a media library as files have it, and who manages it. It is named by its application and itself, `{appid}/{mediaName}`, with `%2F` for the slash in paths. Its sound is not here: the operations on media take and give it.
   */
  getMediaDocument(
    recording: string,
    options?: CallOptions,
  ): Promise<t.MediaResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/media-documents/${part(recording)}`,
      options,
    });
  }

  /**
   * Make or change a recording's document
   *
   * Replaces the recording's document, or makes one: of a file that the account has in one of its libraries already, named by its `sha256`. Other files are uploaded, or come with `yunling apply`. With `plan=true` nothing is changed and the changes are told.
   */
  putMediaDocument(
    recording: string,
    body: t.MediaDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.MediaWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/media-documents/${part(recording)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take a recording's document out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachMediaDocument(
    recording: string,
    options?: CallOptions,
  ): Promise<t.MediaResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/media-documents/${part(recording)}/detach`,
      options,
    });
  }

  /**
   * Remove an operator's second factor
   *
   * For who runs the platform and has lost it: operators are users of no account, so nobody else manages
   * them. They sign in with the password alone until they set another. For the platform's operator.
   */
  removeOperatorSecondFactor(
    email: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/operators/${part(email)}/second-factor`,
      options,
    });
  }

  /**
   * Read the overview
   *
   * How the account's calls go: what is under way, calls by the hour, callbacks that do not get through,
   * and what failed last, with the reason in words. Quick however many calls there were. Needs the scope
   * `calls:read`; callbacks are shown to whoever may read them.
   */
  getOverview(
    parameters?: {
      /** How many hours to show, 1 to 744; 24 where nothing is said. */
      hours?: number;
    },
    options?: CallOptions,
  ): Promise<t.Overview> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/overview`,
      parameters,
      options,
    });
  }

  /**
   * Ask for a link to set another password
   *
   * For who has forgotten theirs. It comes by mail, in Chinese or as `Accept-Language` says, one for each
   * account that has the address as a user; it holds for a day and is good once. An address that nobody
   * has is answered the same. Where the platform sends no mail (`getSignInOptions`) this is refused.
   */
  requestPasswordReset(
    body: t.ForgottenPassword,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/password-resets`,
      json: body,
      anonymous: true,
      options,
    });
  }

  /**
   * Read the limits in force
   *
   * Limits and usual values as they hold for the account now, each with who set it. Needs the scope
   * `settings:read`.
   */
  getPolicy(
    options?: CallOptions,
  ): Promise<t.Policy> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/policy`,
      options,
    });
  }

  /**
   * List the prompt packs
   *
   * The voices in which numbers, money, dates and times are spoken. Needs the scope `settings:read`.
   */
  listPromptPacks(
    options?: CallOptions,
  ): Pages<t.PromptPack, t.PromptPacks> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/prompt-packs`,
      options,
    }, "promptPacks");
  }

  /**
   * List pending queue calls
   *
   * Includes promised call-backs. Scope `calls:read`.
   */
  getQueueCalls(
    options?: CallOptions,
  ): Promise<t.QueueCalls> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/queue-calls`,
      options,
    });
  }

  /**
   * Dial a customer into a queue
   *
   * The customer is dialled once, when the queue is open, an agent is free and no caller waits.
   * A queue holds at most 10,000 such calls, for up to 10 days. Scope `calls:dial`.
   */
  createQueueCall(
    body: t.NewQueueCall,
    options?: CreateOptions,
  ): Promise<t.AcceptedQueueCall> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/queue-calls`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Cancel a queue call
   *
   * Works until the customer is dialled. No CDR is written. Scope `calls:dial`.
   */
  cancelQueueCall(
    queueCallId: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/queue-calls/${part(queueCallId)}`,
      options,
    });
  }

  /**
   * List queues
   *
   * A queue is where callers wait for an agent: whom it asks first, what callers hear, how long they wait, and where they go then.
   */
  listQueues(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.QueueResource, t.QueueResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/queues`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete a queue
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteQueue(
    queue: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/queues/${part(queue)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read a queue
   *
   * A queue is where callers wait for an agent: whom it asks first, what callers hear, how long they wait, and where they go then.
   */
  getQueue(
    queue: string,
    options?: CallOptions,
  ): Promise<t.QueueResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/queues/${part(queue)}`,
      options,
    });
  }

  /**
   * Make or change a queue
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putQueue(
    queue: string,
    body: t.QueueDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.QueueWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/queues/${part(queue)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take a queue out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachQueue(
    queue: string,
    options?: CallOptions,
  ): Promise<t.QueueResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/queues/${part(queue)}/detach`,
      options,
    });
  }

  /**
   * List recordings
   *
   * The account's recordings, newest first, page by page. Conditions are joined by "and". Needs
   * the scope `recordings:read`.
   */
  listRecordings(
    parameters?: {
      /** Of this application. */
      application?: string;
      /** Of this conversation. */
      conversationId?: string;
      /** Begun at this time or later (RFC 3339). */
      since?: Date | string;
      /** Begun before this time (RFC 3339). */
      until?: Date | string;
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.Recording, t.RecordingPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/recordings`,
      parameters,
      options,
    }, "recordings");
  }

  /**
   * Read what is known of a recording
   *
   * Needs the scope `recordings:read`.
   */
  getRecording(
    recordingId: string,
    options?: CallOptions,
  ): Promise<t.Recording> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/recordings/${part(recordingId)}`,
      options,
    });
  }

  /**
   * Listen to a recording
   *
   * The file itself, or the part that `Range` asks for. Needs the scope `recordings:read`.
   */
  getRecordingAudio(
    recordingId: string,
    parameters?: {
      /** The part that is asked for, `bytes=0-65535`; one range. */
      range?: string;
    },
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/recordings/${part(recordingId)}/audio`,
      parameters,
      headers: { range: "range" },
      options,
    });
  }

  /**
   * Get the agent report
   *
   * Calls, handle time and time in each activity, for up to 366 days. Needs the scope `calls:read`.
   */
  getAgentReport(
    parameters?: {
      /** The start (RFC 3339). Default: midnight before `until`, in the account's zone. */
      since?: Date | string;
      /** The exclusive end (RFC 3339). Default: now. */
      until?: Date | string;
    },
    options?: CallOptions,
  ): Promise<t.AgentReport> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/reports/agents`,
      parameters,
      options,
    });
  }

  /**
   * Download the agent report
   *
   * The agent report as CSV, with the same limit. Needs the scope `calls:read`.
   */
  downloadAgentReport(
    parameters?: {
      /** The start (RFC 3339). Default: midnight before `until`, in the account's zone. */
      since?: Date | string;
      /** The exclusive end (RFC 3339). Default: now. */
      until?: Date | string;
    },
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/reports/agents.csv`,
      parameters,
      options,
    });
  }

  /**
   * Get the queue report
   *
   * Service level, abandon rate and handle time by queue and interval. Covers up to 366 days by
   * day, and 31 days otherwise. Needs the scope `calls:read`.
   */
  getQueueReport(
    parameters?: {
      /** The start (RFC 3339). Default: midnight before `until`, in the account's zone. */
      since?: Date | string;
      /** The exclusive end (RFC 3339). Default: now. */
      until?: Date | string;
      /** Default: `hour`. */
      interval?: t.ReportInterval;
      /** Only this queue. */
      queue?: string;
    },
    options?: CallOptions,
  ): Promise<t.QueueReport> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/reports/queues`,
      parameters,
      options,
    });
  }

  /**
   * Download the queue report
   *
   * The queue report as CSV, with the same limits. Needs the scope `calls:read`.
   */
  downloadQueueReport(
    parameters?: {
      /** The start (RFC 3339). Default: midnight before `until`, in the account's zone. */
      since?: Date | string;
      /** The exclusive end (RFC 3339). Default: now. */
      until?: Date | string;
      /** Default: `hour`. */
      interval?: t.ReportInterval;
      /** Only this queue. */
      queue?: string;
    },
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "GET",
      path: () => `/api/v1/reports/queues.csv`,
      parameters,
      options,
    });
  }

  /**
   * List requests
   *
   * The requests that the account's programs made on both interfaces in the last days, newest first; how
   * many days is the operator's setting `request_log.keep_days`. What people do in the console is not
   * among them, and of a flood only a part. A request appears within a second or two. Conditions are
   * joined by "and". Only `requestId` and the time are answered from an index; with others a page looks
   * at up to 50,000 requests, and may have few or none and yet a `nextCursor`. Needs the scope
   * `audit:read`.
   */
  listRequests(
    parameters?: {
      /** Whose path begins so. */
      path?: string;
      /** With this HTTP method. */
      method?: string;
      /** With this HTTP status. */
      status?: number;
      /** With this `code` or `errorCode`. */
      code?: string;
      /** An `x-request-id`, or the `requestid` or `conversationSid` that was answered. */
      requestId?: string;
      /** Which came at this time or later (RFC 3339). */
      since?: Date | string;
      /** Which came before this time (RFC 3339). */
      until?: Date | string;
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.LoggedRequest, t.LoggedRequestPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/requests`,
      parameters,
      options,
    }, "requests");
  }

  /**
   * List routes
   *
   * A route says which trunks carry calls to the numbers with a prefix. For the platform's operator.
   */
  listRoutes(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.RouteResource, t.RouteResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/routes`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete a route
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteRoute(
    prefix: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/routes/${part(prefix)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read a route
   *
   * A route says which trunks carry calls to the numbers with a prefix. For the platform's operator.
   */
  getRoute(
    prefix: string,
    options?: CallOptions,
  ): Promise<t.RouteResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/routes/${part(prefix)}`,
      options,
    });
  }

  /**
   * Make or change a route
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putRoute(
    prefix: string,
    body: t.RouteDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.RouteWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/routes/${part(prefix)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take a route out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachRoute(
    prefix: string,
    options?: CallOptions,
  ): Promise<t.RouteResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/routes/${part(prefix)}/detach`,
      options,
    });
  }

  /**
   * List schedules
   *
   * A schedule says when somebody is there: business hours, holidays, and working days that make up for them.
   */
  listSchedules(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.ScheduleResource, t.ScheduleResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/schedules`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete a schedule
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteSchedule(
    schedule: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/schedules/${part(schedule)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read a schedule
   *
   * A schedule says when somebody is there: business hours, holidays, and working days that make up for them.
   */
  getSchedule(
    schedule: string,
    options?: CallOptions,
  ): Promise<t.ScheduleResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/schedules/${part(schedule)}`,
      options,
    });
  }

  /**
   * Make or change a schedule
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putSchedule(
    schedule: string,
    body: t.ScheduleDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.ScheduleWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/schedules/${part(schedule)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take a schedule out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachSchedule(
    schedule: string,
    options?: CallOptions,
  ): Promise<t.ScheduleResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/schedules/${part(schedule)}/detach`,
      options,
    });
  }

  /**
   * List your sessions
   *
   * Where the user who asks is signed in. A user has at most 100 sessions: the next one ends the oldest.
   */
  listSessions(
    options?: CallOptions,
  ): Pages<t.Session, t.SessionList> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/sessions`,
      options,
    }, "sessions");
  }

  /**
   * Sign in
   *
   * With a user's e-mail and password. The answer has an access token for the `Authorization`
   * header, and sets a cookie that only refreshing sees. What was wrong of a refused pair is not
   * told.
   */
  signIn(
    body: t.Credentials,
    options?: CallOptions,
  ): Promise<t.SignedIn> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/sessions`,
      json: body,
      anonymous: true,
      options,
    });
  }

  /**
   * Sign out
   *
   * Ends a session of the user who asks, at once.
   */
  endSession(
    sessionId: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/sessions/${part(sessionId)}`,
      options,
    });
  }

  /**
   * List the ways to sign in
   *
   * Besides e-mail and password.
   */
  getSignInOptions(
    options?: CallOptions,
  ): Promise<t.SignInOptions> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/sign-in-options`,
      anonymous: true,
      options,
    });
  }

  /**
   * List sub-accounts
   *
   * A sub-account is an account below yours, with its own token, applications and call records. Its calls count as yours too: together they are no more at once or a second than yours may be. Needs the scope `accounts:manage`; `Yunling-Account` names it to act in it.
   */
  listSubAccounts(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.AccountResource, t.AccountResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/sub-accounts`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Make a sub-account
   *
   * Its identifier is minted, and so are its secrets, which are told this once: a repeat with the same `Idempotency-Key` gives the same resource without them.
   */
  createSubAccount(
    body: t.AccountDocument,
    options?: CreateOptions,
  ): Promise<t.AccountWritten> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/sub-accounts`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Delete a sub-account
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteSubAccount(
    subAccount: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/sub-accounts/${part(subAccount)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read a sub-account
   *
   * A sub-account is an account below yours, with its own token, applications and call records. Its calls count as yours too: together they are no more at once or a second than yours may be. Needs the scope `accounts:manage`; `Yunling-Account` names it to act in it.
   */
  getSubAccount(
    subAccount: string,
    options?: CallOptions,
  ): Promise<t.AccountResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/sub-accounts/${part(subAccount)}`,
      options,
    });
  }

  /**
   * Make or change a sub-account
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putSubAccount(
    subAccount: string,
    body: t.AccountDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.AccountWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/sub-accounts/${part(subAccount)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take a sub-account out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachSubAccount(
    subAccount: string,
    options?: CallOptions,
  ): Promise<t.AccountResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/sub-accounts/${part(subAccount)}/detach`,
      options,
    });
  }

  /**
   * Read the system's status
   *
   * Nodes, database, disk, calls. For the platform's operator.
   */
  getSystem(
    options?: CallOptions,
  ): Promise<t.SystemStatus> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/system`,
      options,
    });
  }

  /**
   * List changes as the operator
   *
   * Who changed what in every account and in the platform itself, newest first. For the platform's
   * operator.
   */
  listSystemAudit(
    parameters?: {
      /** Only in this account. */
      accountSid?: string;
      /** Made by somebody whose name holds this. */
      who?: string;
      /** What was done begins so. */
      action?: string;
      /** What was changed begins so. */
      object?: string;
      /** Made at this time or later (RFC 3339). */
      since?: Date | string;
      /** Made before this time (RFC 3339). */
      until?: Date | string;
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.AuditEntry, t.AuditPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/system/audit`,
      parameters,
      options,
    }, "entries");
  }

  /**
   * Rotate the account's token
   *
   * The old token authenticates nobody from now on; API keys stay as they are. Needs the
   * account's token: an API key would get more than it has.
   */
  rotateAccountToken(
    options?: CallOptions,
  ): Promise<t.RotatedToken> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/token/rotate`,
      options,
    });
  }

  /**
   * List trunks' documents
   *
   * How a carrier is reached and what it takes. For the platform's operator.
   */
  listTrunkDocuments(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.TrunkResource, t.TrunkResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/trunk-documents`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete a trunk's document
   *
   * Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.
   */
  deleteTrunkDocument(
    trunk: string,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/trunk-documents/${part(trunk)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Read a trunk's document
   *
   * How a carrier is reached and what it takes. For the platform's operator.
   */
  getTrunkDocument(
    trunk: string,
    options?: CallOptions,
  ): Promise<t.TrunkResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/trunk-documents/${part(trunk)}`,
      options,
    });
  }

  /**
   * Make or change a trunk's document
   *
   * Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.
   */
  putTrunkDocument(
    trunk: string,
    body: t.TrunkDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.TrunkWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/trunk-documents/${part(trunk)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take a trunk's document out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachTrunkDocument(
    trunk: string,
    options?: CallOptions,
  ): Promise<t.TrunkResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/trunk-documents/${part(trunk)}/detach`,
      options,
    });
  }

  /**
   * List trunks
   *
   * Every trunk with its state, load and counts, as the node that answers sees them. Needs the
   * operator's token.
   */
  listTrunks(
    options?: CallOptions,
  ): Pages<t.Trunk, t.TrunkList> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/trunks`,
      options,
    }, "trunks");
  }

  /**
   * Read a trunk
   *
   * Its state, load and counts, as the node that answers sees them. Needs the operator's token.
   */
  getTrunk(
    name: string,
    options?: CallOptions,
  ): Promise<t.Trunk> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/trunks/${part(name)}`,
      options,
    });
  }

  /**
   * Drain a trunk
   *
   * From now on it gets no new call on any node, within a second; calls on it go on to their end.
   * It stays so, over restarts, until it is resumed. A second time changes nothing. While every
   * trunk that a request may use is down or being drained, the request is answered `-6`. Needs the
   * operator's token.
   */
  drainTrunk(
    name: string,
    options?: CallOptions,
  ): Promise<t.Trunk> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/trunks/${part(name)}/drain`,
      options,
    });
  }

  /**
   * Resume a trunk
   *
   * It gets calls again. Where it was not being drained, nothing changes. Needs the operator's
   * token.
   */
  resumeTrunk(
    name: string,
    options?: CallOptions,
  ): Promise<t.Trunk> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/trunks/${part(name)}/resume`,
      options,
    });
  }

  /**
   * List users' documents
   *
   * A user as files have them, and who manages them. Users are invited, not made here, and their passwords are not shown. Needs the scope `users:manage`.
   */
  listUserDocuments(
    parameters?: {
      /** The most rows to give, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the page before. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.UserResource, t.UserResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/user-documents`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Read a user's document
   *
   * A user as files have them, and who manages them. Users are invited, not made here, and their passwords are not shown. Needs the scope `users:manage`.
   */
  getUserDocument(
    email: string,
    options?: CallOptions,
  ): Promise<t.UserResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/user-documents/${part(email)}`,
      options,
    });
  }

  /**
   * Make or change a user's document
   *
   * Replaces the user's document, by the rules of the operation that changes a user: nobody gives more than they may do themselves, and the last owner stays one. It makes no user, and takes no password. With `plan=true` nothing is changed and the changes are told.
   */
  putUserDocument(
    email: string,
    body: t.UserDocument,
    parameters?: {
      /** The `ETag` that is meant, or `*`: another version is refused with `conflict`. */
      ifMatch?: number | string;
      /** `*`: only where there is none of that name, else `already_exists`. */
      ifNoneMatch?: "*";
      /** Only say what would be changed. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.UserWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/user-documents/${part(email)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Take a user's document out of its file set
   *
   * From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
   */
  detachUserDocument(
    email: string,
    options?: CallOptions,
  ): Promise<t.UserResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/user-documents/${part(email)}/detach`,
      options,
    });
  }

  /**
   * List users
   *
   * All of them: an account has at most 1,000, those included who are invited. Needs the scope
   * `users:manage`.
   */
  listUsers(
    options?: CallOptions,
  ): Pages<t.User, t.UserList> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/users`,
      options,
    }, "users");
  }

  /**
   * Remove a user
   *
   * Their sessions end at once. Whom a resource document names cannot be removed here, but disabled.
   * Needs the scope `users:manage`.
   */
  removeUser(
    email: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/users/${part(email)}`,
      options,
    });
  }

  /**
   * Change a user
   *
   * It counts at once, in sessions that are open too. Nobody gives more than they may do themselves,
   * and the last owner stays one. Needs the scope `users:manage`.
   */
  changeUser(
    email: string,
    body: t.UserChange,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "PATCH",
      path: () => `/api/v1/users/${part(email)}`,
      json: body,
      options,
    });
  }

  /**
   * Make a link to set another password
   *
   * For who has forgotten it. It holds for a day and is good once. Where the platform sends mail it goes
   * to the user, in Chinese or as `Accept-Language` says; else hand it to them. Needs the scope
   * `users:manage`.
   */
  resetUserPassword(
    email: string,
    options?: CreateOptions,
  ): Promise<t.PasswordReset> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/users/${part(email)}/password-reset`,
      creates: true,
      options,
    });
  }

  /**
   * Remove a user's second factor
   *
   * For who has lost it. They sign in with the password alone until they set another. Needs the scope
   * `users:manage`.
   */
  removeUserSecondFactor(
    email: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/users/${part(email)}/second-factor`,
      options,
    });
  }

  /**
   * List voicemail
   *
   * Newest first. Needs the scope `recordings:read`.
   */
  listVoicemails(
    parameters?: {
      /** Only unheard messages. */
      unheard?: boolean;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.Voicemail, t.VoicemailPage> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/voicemails`,
      parameters,
      options,
    }, "voicemails");
  }

  /**
   * Delete a voicemail
   *
   * Also deletes its audio. Needs the scope `settings:write`.
   */
  deleteVoicemail(
    recordingId: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/voicemails/${part(recordingId)}`,
      options,
    });
  }

  /**
   * Mark a voicemail as heard or unheard
   *
   * The mark is shared by the account's users. Needs the scope `recordings:read`.
   */
  updateVoicemail(
    recordingId: string,
    body: t.VoicemailUpdate,
    options?: CallOptions,
  ): Promise<t.Voicemail> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/voicemails/${part(recordingId)}`,
      json: body,
      options,
    });
  }

  /**
   * Get the wallboard
   *
   * The live state of every queue and agent. Scope `calls:read`.
   */
  getWallboard(
    options?: CallOptions,
  ): Promise<t.Wallboard> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/wallboard`,
      options,
    });
  }
}
