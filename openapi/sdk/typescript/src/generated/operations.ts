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
   * Addition: returns a page of the application's conversations, including active ones, newest
   * first. An API key requires the `calls:read` scope. A browser token sees its subject's
   * conversations.
   */
  listConversations(
    applicationSid: string,
    parameters?: {
      /** Filter by the subject of the browser token that placed the call. */
      subject?: string;
      /** Accepted at or after this time: 14 digits, in the account's time zone. */
      startTime?: string;
      /** Accepted before this time: 14 digits, in the account's time zone. */
      endTime?: string;
      /** The page size, 1 to 500. */
      limit?: number | string;
      /** The `nextCursor` of the previous page. */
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
   * Start a click-to-call
   *
   * `click2call` rings the caller, then the callee, and connects them. The response does not wait
   * for the call. Progress is reported by the `conversationStatus` and `conversationRecord`
   * callbacks, and can be queried at any time. The request fails immediately if the trunk or account
   * is at its limit.
   *
   * The path also accepts the `/{SoftVersion}` prefix. An API key requires the `calls:dial` scope. A
   * browser token can dial within its restrictions.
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
   * Get a conversation
   *
   * Addition: returns the conversation's current state, legs and events. An API key requires the
   * `calls:read` scope. A browser token can read its subject's conversations. With `maskedCallee`,
   * numbers are masked unless the credential has the `numbers:read` scope.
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
   * Cancel a conversation or add a third party
   *
   * `cancelCall` ends the conversation in any state and is idempotent. `addCall` adds a third party
   * to two connected parties. If the original callee hangs up, the conversation ends; if another
   * party does, the remaining two stay connected.
   *
   * An API key requires the `calls:dial` scope. A browser token can cancel its subject's
   * conversations but cannot add parties. A user with the role `agent` can act only on their own
   * conversations.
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
   * Stream a conversation's events
   *
   * Addition: sends past and live events as server-sent events, until the conversation ends or the
   * token expires. For a conversation on another node, all events arrive when it ends. Fails with
   * 21005 at the account's or conversation's stream limit. An API key requires the `calls:read`
   * scope. A browser token can stream its subject's conversations.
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
   * Send a batch voice notification
   *
   * Calls each number once and plays the contents, within the account and trunk limits. Verification
   * codes and single notifications take priority. Each non-duplicate entry gets its own
   * `noticeResult` callback, even if it is not a valid number. `statusCode` `0` means that the whole
   * batch is stored; any other status causes no call or callback. Use `/api/v1/batches` to track,
   * pause, resume or cancel the batch.
   *
   * The path also accepts the `/{SoftVersion}` prefix. An API key requires the `notices:send` scope.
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
   * Returns a page of the account's ended calls, newest first. Filters are combined with AND. Empty
   * filters are ignored. An API key requires the `calls:read` scope.
   */
  listAccountCalls(
    parameters?: {
      /** Filter by application. */
      appid?: string;
      /** Filter by request ID. */
      requestid?: string;
      /** Filter by called number. */
      to?: string;
      /** Filter by caller ID. */
      from?: string;
      /** `0` for answered, `1` for not answered. */
      result?: number | string;
      /** Started at or after this time: 14 digits, in the account's time zone. */
      starttime?: string;
      /** Started before this time: 14 digits, in the account's time zone. */
      endtime?: string;
      /** The page size, 1 to 500. */
      limit?: number | string;
      /** The `nextCursor` of the previous page. */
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
   * Get a call
   *
   * Returns a queued, active or ended call. An API key requires the `calls:read` scope.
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
   * Send a voice verification code
   *
   * Calls one number and spells the code twice. Verification codes take priority over notifications
   * and batches, and fail if no line is free within seconds. The response does not wait for the
   * call. `statusCode` `0` means that the request is stored, and the result arrives in the
   * `captchaResult` callback. Any other status causes no call or callback.
   *
   * The path also accepts the `/{SoftVersion}` prefix. An API key requires the `notices:send` scope.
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
   * Send a voice notification
   *
   * Calls one number and plays the contents. The response does not wait for the call. `statusCode`
   * `0` means that the request is stored; the result arrives in the `noticeResult` callback and can
   * be queried at any time. Any other status causes no call or callback.
   *
   * The path also accepts a `/{SoftVersion}` prefix of 1 to 16 characters from `A-Za-z0-9._-`. An
   * API key requires the `notices:send` scope.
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
   * Get a voice notification
   *
   * Returns the request, its progress and its calls. An API key requires the `calls:read` scope.
   */
  getVoiceNotice(
    requestid: string,
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number | string;
      /** The `nextCursor` of the previous page. */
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
   * An account is a tenant. For platform operators only.
   */
  listAccounts(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Create an account
   *
   * The ID and secrets are generated. Secrets are returned only once: a retry with the same `Idempotency-Key` returns the same resource without them.
   */
  createAccount(
    body: t.NewAccount,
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
   * Get a conversation's SIP trace as the operator
   *
   * Returns the SIP messages with all hosts, addresses and headers. Only credentials are removed.
   * For platform operators only.
   */
  getAccountConversationSip(
    accountSid: string,
    conversationId: string,
    parameters?: {
      /** The output format. Default: `json`. */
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
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteAccount(
    account: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get an account
   *
   * An account is a tenant. For platform operators only.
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
   * Create or update an account
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putAccount(
    account: string,
    body: t.AccountDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach an account from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * Returns the agent's live state. Requires the `calls:read` scope.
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
   * Works like the PhoneKit function of the same name. Events go to the agent's pages and to the
   * application's `agent_url`. A user can act only as their own agent; a supervisor can also change
   * another agent's status. Requires the `calls:dial` scope.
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
   * An agent handles calls and has phones, queue memberships and skills.
   */
  listAgents(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteAgent(
    agentNumber: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get an agent
   *
   * An agent handles calls and has phones, queue memberships and skills.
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
   * Create or update an agent
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putAgent(
    agentNumber: string,
    body: t.AgentDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach an agent from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * Newest first. The agent was signed off between periods. Requires the `calls:read` scope.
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
   * Secrets are not returned. Requires the `keys:manage` scope.
   */
  listApiKeys(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Create an API key
   *
   * Use the key as the account's Basic password on the published API, or as a bearer token on the
   * admin API. An account can have at most 100 unrevoked keys. Requires the `keys:manage` scope and
   * every scope that the new key is given. A key restricted to IP addresses can only create keys
   * that are also restricted to them.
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
   * The key stops working immediately. Repeating the request has no effect. Requires the
   * `keys:manage` scope.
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
   * An application sends API requests and has its own callback URLs, signing secret, media library and rules.
   */
  listApplications(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Create an application
   *
   * The ID and secrets are generated. Secrets are returned only once: a retry with the same `Idempotency-Key` returns the same resource without them.
   */
  createApplication(
    body: t.NewApplication,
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
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteApplication(
    appid: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get an application
   *
   * An application sends API requests and has its own callback URLs, signing secret, media library and rules.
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
   * Create or update an application
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putApplication(
    appid: string,
    body: t.ApplicationDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach an application from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * List audio files
   *
   * Returns a page of the application's media library, sorted by name. Requires the `media:read`
   * scope.
   */
  listMedia(
    appid: string,
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Delete an audio file
   *
   * Fails with `media_in_use` if queued or active calls use the file, and with `conflict` if a
   * `yunling apply` file set manages it. Requires the `media:write` scope.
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
   * Get an audio file
   *
   * Returns the file's properties and loudness. Requires the `media:read` scope.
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
   * Upload an audio file
   *
   * The body is a WAV (PCM, float, A-law, µ-law), MP3, AAC (M4A), Ogg Vorbis or FLAC file; the
   * format is detected from the content. The audio is mixed to mono, resampled to 8 kHz and
   * normalised in loudness. A file with the same name is replaced, but calls in progress keep the
   * old audio. Uploading the same file again has no effect. Requires the `media:write` scope.
   */
  uploadMedia(
    appid: string,
    mediaName: string,
    body: Binary,
    parameters?: {
      /** Whether to normalise loudness. Default: true. */
      normalise?: boolean;
      /** The `ETag` of the version to replace. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `media_exists`. */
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
   * Download an audio file
   *
   * Returns the original file, byte for byte. Requires the `media:read` scope.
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
   * Play an audio file
   *
   * Returns a WAV file of the G.711 audio that callees hear. Requires the `media:read` scope.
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
   * Send a test event
   *
   * Posts a signed `test` event to one of the application's callback URLs and returns the response,
   * waiting at most 15 seconds. The event is not stored or retried. An account can send one at a
   * time. Requires the `deliveries:resend` scope.
   */
  sendTestEvent(
    appid: string,
    body: t.TestEventRequest,
    options?: CallOptions,
  ): Promise<t.TestEventResult> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/applications/${part(appid)}/test-event`,
      json: body,
      options,
    });
  }

  /**
   * Retire the old signing secret
   *
   * Completes a rotation: callbacks are then signed with the newest secret only. Has no effect if
   * there is only one secret. Requires the `keys:manage` scope.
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
   * Rotate a signing secret
   *
   * Creates a new webhook secret for the application. Callbacks carry signatures from both secrets
   * until you retire the old one, so receivers can switch at any time. Fails with `conflict` while
   * two secrets are active. Requires the `keys:manage` scope.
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
   * Create a browser token
   *
   * Your backend creates the token, and a web page sends it as a bearer token. It can only place
   * calls in one application, and cancel, read and stream its subject's conversations. To invalidate
   * it, revoke the API key or rotate the account token that created it. Requires the `calls:dial`
   * scope.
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
   * Performs a three-way merge of the file set's last applied state, the stored state and the
   * current files. An unchanged file has no effect, changes made elsewhere are kept, and a field
   * changed on both sides is a conflict. Requires the operator token.
   */
  apply(
    body: t.ApplyRequest,
    parameters?: {
      /** Returns the planned changes without applying them. */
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
   * List audit log entries
   *
   * Returns the changes made in the account, newest first. Filters are combined with AND. Requires
   * the `audit:read` scope.
   */
  listAudit(
    parameters?: {
      /** Filter by part of the actor's name. */
      who?: string;
      /** Filter by action prefix. `api_key` matches `api_key.mint` and `api_key.revoke`. */
      action?: string;
      /** Filter by object prefix. */
      object?: string;
      /** Only changes at or after this time (RFC 3339). */
      since?: Date | string;
      /** Only changes before this time (RFC 3339). */
      until?: Date | string;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Read a file of numbers for a batch
   *
   * Parses a CSV, text or .xlsx file of at most 16 MiB, without storing it. Returns counts, rejected
   * rows and the valid numbers as `to`, for use in `createBatchVoiceNotice`. Requires the
   * `notices:send` scope.
   */
  previewBatchNumbers(
    body: Binary,
    options?: CallOptions,
  ): Promise<t.ListPreview> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/batch-numbers/preview`,
      bytes: body,
      mediaType: "text/csv",
      options,
    });
  }

  /**
   * List batches
   *
   * Returns a page of the account's batches with their counts, newest first. Requires the
   * `calls:read` scope.
   */
  listBatches(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Get a batch
   *
   * Returns the batch's counts by outcome, its rate and its estimated end time. You can poll it
   * every second. To list its calls, use `/api/v1/calls` with `requestId`. Requires the `calls:read`
   * scope.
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
   * Stops dialling. Calls in progress continue. Each number that was not called gets a result
   * callback with `result` 1 and `reason` 2. Repeating the request has no effect. Requires the
   * `notices:send` scope.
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
   * Stops dialling until the batch is resumed. Calls in progress continue. Repeating the request has
   * no effect. Requires the `notices:send` scope.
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
   * Continues a paused batch where it stopped. Repeating the request has no effect. Requires the
   * `notices:send` scope.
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
   * Returns the account's callbacks and their delivery status, newest first. Requires the
   * `deliveries:read` scope.
   */
  listCallbackDeliveries(
    parameters?: {
      /** Filter by state. */
      state?: t.DeliveryState;
      /** Filter by conversation. */
      conversationId?: string;
      /** Created at or after this time (RFC 3339). */
      since?: Date | string;
      /** Created before this time (RFC 3339). */
      until?: Date | string;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
      cursor?: string;
      /** If true, only failing callbacks: retrying, failed or held. */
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
   * Resend callbacks in bulk
   *
   * By default, resends the failing callbacks in the range: those that are retrying, have failed or
   * are held. A callback that inherited its URL goes to the application's current URL. Requires the
   * `deliveries:resend` scope.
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
   * Get a callback delivery
   *
   * Returns a callback with all its delivery attempts. Requires the `deliveries:read` scope.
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
   * Resend a callback
   *
   * Resends a callback in any state with the same `webhook-id` and body, and restarts its retries.
   * Requires the `deliveries:resend` scope.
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
   * List caller ID pools
   *
   * A pool is a group of caller IDs with a selection rule. Campaigns can use a pool instead of a list.
   */
  listCallerIdPools(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Delete a caller ID pool
   *
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteCallerIdPool(
    pool: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get a caller ID pool
   *
   * A pool is a group of caller IDs with a selection rule. Campaigns can use a pool instead of a list.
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
   * Create or update a caller ID pool
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putCallerIdPool(
    pool: string,
    body: t.CallerIdPoolDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach a caller ID pool from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * A caller ID is a number shown to callees. The operator assigns and removes it. The account chooses which applications use it, and in what order.
   */
  listCallerIds(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteCallerId(
    callerId: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get a caller ID
   *
   * A caller ID is a number shown to callees. The operator assigns and removes it. The account chooses which applications use it, and in what order.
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
   * Create or update a caller ID
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putCallerId(
    callerId: string,
    body: t.CallerIdDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach a caller ID from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * Returns a page of the account's ended calls, newest first. Filters are combined with AND.
   * Requires the `calls:read` scope.
   */
  listCalls(
    parameters?: {
      /** Filter by application. */
      application?: string;
      /** Filter by request ID. */
      requestId?: string;
      /** Filter by called number, in any format. */
      to?: string;
      /** Filter by caller ID or inbound caller, in any format. */
      from?: string;
      /** 0 for answered, 1 for not answered. */
      result?: number;
      /** Started at or after this time (RFC 3339). */
      since?: Date | string;
      /** Started before this time (RFC 3339). */
      until?: Date | string;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
      cursor?: string;
      /** Filter by call type. Not indexed: combine it with a time range. */
      callType?: t.CallType;
      /** Filter by agent number. */
      agent?: string;
      /** Filter by queue. */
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
   * Get a call record
   *
   * Returns a queued, active or ended call. Requires the `calls:read` scope.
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
   * Returns a page of the account's campaigns with their counts, newest first. Requires the
   * `calls:read` scope.
   */
  listCampaigns(
    parameters?: {
      /** Only runs of this recurring campaign. */
      runOf?: string;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Create a campaign
   *
   * Creates a draft. Next, upload a contact list, check the dry run and start the campaign. A
   * misspelt field is rejected; other unknown fields are listed in `warnings`. Requires the
   * `notices:send` scope.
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
   * Get a campaign
   *
   * Returns the campaign's progress and definition. You can poll it every second. To list its calls,
   * use `/api/v1/calls` with `requestId`. Requires the `calls:read` scope.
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
   * Update a campaign
   *
   * Send the complete definition, as returned by `getCampaign`. In a draft or paused campaign you
   * can change the name, start, end, calling hours, holidays, time zones, retries, caps, caller IDs
   * and `cdrUrl`. The message, the other callback settings and `cron` cannot change; the error names
   * the field. The new rules apply to pending numbers only. Requires the `notices:send` scope.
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
   * Stops dialling. Calls in progress continue. Runs of a recurring campaign that have already
   * started must be cancelled separately. Repeating the request has no effect. Requires the
   * `notices:send` scope.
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
   * Returns each number with its outcome or the reason it is waiting, in list order. Requires the
   * `calls:read` scope.
   */
  listCampaignNumbers(
    campaignId: string,
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextAfter` of the previous page. */
      after?: number;
      /** Only rows whose number or user data contains this text. */
      search?: string;
      /** Only rows with this state or outcome. */
      status?: t.CampaignNumberStatus;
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
   * Add to a contact list
   *
   * Appends numbers to the campaign's contact list. The body has the same format as an upload, for
   * example the corrected rows of `rejected.csv`. A number that is already listed counts as a
   * duplicate and is unchanged. The campaign must be a draft, or a paused campaign that is not a run
   * of a recurring one. Requires the `notices:send` scope.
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
   * Upload a contact list
   *
   * Replaces the campaign's contact list. The body is a CSV, text or .xlsx file of at most 16 MiB
   * with a header row. It needs a `number` column (or `phone`, `mobile`, `号码`, `手机号` and similar)
   * and a column for each `{name}` in the contents. `userdata` and `area` (an area code) are
   * optional. Rows that cannot be called are listed in `rejected.csv` with the reason. The campaign
   * must be a draft, or a paused recurring campaign whose later runs use the new list. Requires the
   * `notices:send` scope.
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
   * Returns all numbers as CSV with the columns number, userdata, state, result, rule, calls and
   * nextAt. Requires the `calls:read` scope.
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
   * Preview a contact list
   *
   * Parses a file as an upload would, without storing it. Returns its columns, the first rows as
   * they will be spoken, counts and rejected rows. Requires the `notices:send` scope.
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
   * Stops dialling until the campaign is resumed. Calls in progress continue. Repeating the request
   * has no effect. Requires the `notices:send` scope.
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
   * Dry-run a campaign
   *
   * Evaluates every pending number as if the campaign ran now, channels were free and no call
   * were answered. Shows which numbers would be called now, called later (by hour), skipped by a
   * campaign rule or rejected by the outbound policy. A recurring campaign is evaluated for its
   * next run. Nothing is changed. Requires the `calls:read` scope.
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
   * Play a campaign's message
   *
   * Returns a WAV file of one play of the message, with sample values in place of the contact list's
   * columns. It is cut off after five minutes. No call is placed. Requires the `notices:send` scope.
   */
  previewCampaignMessage(
    campaignId: string,
    body: t.CampaignSample,
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "POST",
      path: () => `/api/v1/campaigns/${part(campaignId)}/preview.wav`,
      json: body,
      options,
    });
  }

  /**
   * Download rejected rows
   *
   * Returns the rejected rows of the last upload as CSV: the original columns, then `rejectedReason`
   * and `rejectedLine`. You can correct the file and add it to the list; these two columns are
   * ignored. Requires the `calls:read` scope.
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
   * Get a campaign report
   *
   * Returns the results so far: numbers and calls by outcome, talk time and calls per hour. Requires
   * the `calls:read` scope.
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
   * Download a campaign report
   *
   * Returns hourly and total statistics as CSV with the columns hour, calls, answered, confirmed
   * and talkSeconds. Hours are in the campaign's time zone. Requires the `calls:read` scope.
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
   * Continues a paused campaign where it stopped. Repeating the request has no effect. Requires the
   * `notices:send` scope.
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
   * Starts dialling according to the campaign's rules. A recurring campaign starts a run at each
   * scheduled time. Repeating the request has no effect. Requires the `notices:send` scope.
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
   * List export schedules
   *
   * Returns the account's export schedules, newest first. Requires the `calls:read` scope.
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
   * Create an export schedule
   *
   * At each scheduled time, exports the calls that started since the previous export. The export
   * starts once all of those calls have ended. Requires the `calls:read` scope.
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
   * Delete an export schedule
   *
   * Existing exports are kept. Requires the `calls:read` scope.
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
   * Returns the account's exports and range pushes with their progress, newest first. Requires the
   * `calls:read` scope.
   */
  listCdrExports(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Export CDRs
   *
   * Exports all matching records in the background, newest first. CSV and XLSX have one row per leg,
   * and XLSX adds worksheets as needed. JSON Lines has one record per line. Data that the credential
   * cannot read (masked numbers, recordings) is omitted. Requires the `calls:read` scope.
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
   * Get an export
   *
   * Returns the progress and, once ready, a new download link. Requires the `calls:read` scope.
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
   * Stops the export and soon deletes its file. Idempotent. Requires the `calls:read` scope.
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
   * Returns the file, or the part specified by `Range`. Requires the `calls:read` scope, plus
   * `numbers:read` and `recordings:read` if the export was created with them.
   */
  getCdrExportFile(
    exportId: string,
    parameters?: {
      /** A single byte range, such as `bytes=0-65535`. */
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
   * Search CDRs
   *
   * Returns a page of the account's ended conversations of all types, newest first. Each appears
   * once, at its first matching leg. Filters are combined with AND. `requestId`, `to`, `agent`,
   * `queue`, `quality`, `from`, `application`, `userData` and the time range use an index. Other
   * filters scan up to 50,000 records per page; `scannedUntil` shows where the scan stopped, and
   * `nextCursor` continues it. No total is returned. Requires the `calls:read` scope.
   */
  listCdrs(
    parameters?: {
      /** Filter by application. */
      application?: string;
      /** Filter by request ID. */
      requestId?: string;
      /** Filter by call type. */
      callType?: t.CallType;
      /**
       * Filter by any leg's called number, in any format. Matches both the caller and the callee of
       * a click-to-call.
       */
      to?: string;
      /** Filter by any leg's caller ID, in any format. */
      from?: string;
      /** Filter by any leg's agent number (`agentNo`). */
      agent?: string;
      /** Filter by any leg's queue name. */
      queue?: string;
      /** Filter by any leg's last trunk. */
      trunk?: string;
      /** Filter by any leg's cause. */
      cause?: t.CallCause;
      /** 0 if the callee answered, otherwise 1. */
      result?: number;
      /** Filter by click-to-call hang-up reason, 0 to 5. */
      byeType?: number;
      /** Started at or after this time (RFC 3339). */
      since?: Date | string;
      /** Started before this time (RFC 3339). */
      until?: Date | string;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
      cursor?: string;
      /** Filter by outcome. */
      outcome?: t.CdrOutcome;
      /** Filter by exact user data. */
      userData?: string;
      /** Filter by the last 4 to 15 digits of any leg's called number. */
      toSuffix?: string;
      /** Filter by the last 4 to 15 digits of any leg's caller ID or inbound caller. */
      fromSuffix?: string;
      /** Filter by any leg's audio quality. */
      quality?: t.CdrQuality;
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
   * Resend CDRs in bulk
   *
   * Sends `{"cdrs":[…]}` callbacks of up to 500 records to each application's `cdr_url`. Records
   * listed in `ids` are sent immediately. A range of any length is sent in the background. Requires
   * the `deliveries:resend` scope.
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
   * Get a CDR
   *
   * Finds a call detail record by its `conversationSid`, or by the `callSid` or `callid` of any leg.
   * Requires the `calls:read` scope.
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
   * Resend a CDR
   *
   * Resends the record's callbacks with the same `webhook-id` and body, and restarts their retries.
   * If none was sent because no URL was set, the record goes to the application's `cdr_url`.
   * Requires the `deliveries:resend` scope.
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
   * Get a conversation's events
   *
   * Returns all events of an ended conversation, in order. `getTimeline` has more detail and also
   * covers conversations that have not ended. Requires the `calls:read` scope.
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
   * Stream a conversation's timeline
   *
   * Sends server-sent events: past events, live events, callback results and finally `end`. The
   * stream is available as soon as the request is accepted. Fails with `too_many_streams` at the
   * account's or conversation's stream limit. Requires the `calls:read` scope.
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
   * Hang up a conversation
   *
   * Ends all legs of a live conversation of any type. The response does not wait for the phones.
   * Repeating the request has no effect. Fails with `conflict` if no leg has been dialled yet.
   * Requires the `calls:dial` and `calls:read` scopes.
   */
  hangUpConversation(
    conversationId: string,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/conversations/${part(conversationId)}/hang-up`,
      options,
    });
  }

  /**
   * Get a conversation's SIP trace
   *
   * Returns the SIP messages exchanged with the carrier. They are available during the conversation,
   * and afterwards if they were stored, usually for failed calls. Credentials are removed and the
   * carrier is hidden: hosts, addresses and other values not known to be safe appear as `…` or as
   * addresses reserved for documentation. Requires the `calls:read` scope.
   *
   * If the trace was not stored, a 404 with the code `sip_trace_not_kept` names the setting that
   * controls this.
   */
  getConversationSip(
    conversationId: string,
    parameters?: {
      /** The output format. Default: `json`. */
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
   * Start a media stream
   *
   * Connects an answered call to a WebSocket, and responds once it is connected. If that fails, the
   * call is unchanged. Any call can have a listen-only stream. A two-way stream needs a contact
   * centre call, and takes the customer out of their flow, queue or conversation with an agent. A
   * conversation has at most 4 streams. Requires the `calls:dial`, `calls:read` and `recordings:read`
   * scopes.
   */
  startMediaStream(
    conversationId: string,
    body: t.NewMediaStream,
    options?: CreateOptions,
  ): Promise<t.MediaStream> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/conversations/${part(conversationId)}/streams`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Stop a media stream
   *
   * Ends a stream that a flow or the API started. For a two-way stream, the body can hand the caller
   * over. Requires the `calls:dial` and `calls:read` scopes.
   */
  stopMediaStream(
    conversationId: string,
    streamSid: string,
    body: t.MediaStreamHandover,
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/conversations/${part(conversationId)}/streams/${part(streamSid)}/stop`,
      json: body,
      options,
    });
  }

  /**
   * Get a conversation's timeline
   *
   * Returns the ordered history of a queued, active or ended conversation of any type: the request,
   * the policy decision, leg events, prompts, key presses, media quality, recordings and callback
   * attempts. Requires the `calls:read` scope. Recordings and callbacks are included only if the
   * credential can read them.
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
   * List do-not-call numbers
   *
   * Returns a page of the account's do-not-call list, newest first. Filter by number to check
   * whether it is listed. Requires the `calls:read` scope.
   */
  listDoNotCall(
    parameters?: {
      /** Filter by number, in any format. */
      number?: string;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Add a do-not-call number
   *
   * Once this request returns, the account's notifications, batches and campaigns no longer dial the
   * number. A call in progress continues. An existing entry is unchanged. Verification codes and
   * click-to-call ignore the list, because the callee requested the call. Requires the
   * `notices:send` scope.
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
   * Parses a file as an upload would, without storing it. Returns its columns, first numbers, counts
   * and rejected rows. Requires the `notices:send` scope.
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
   * Upload do-not-call numbers
   *
   * The body is a CSV, text or .xlsx file of at most 16 MiB. Number columns are detected by their
   * headers or contents. Each phone number is either added or reported in `reasons`. Requires the
   * `notices:send` scope.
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
   * Remove a do-not-call number
   *
   * Allows calls to the number again. Campaigns that already skipped it do not retry it. Requires
   * the `notices:send` scope.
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
   * Dial a customer into a flow
   *
   * The call waits for a free channel like a voice notification, and the do-not-call list and
   * frequency caps apply. Requires the `calls:dial` scope.
   */
  createFlowCall(
    body: t.NewFlowCall,
    options?: CreateOptions,
  ): Promise<t.AcceptedFlowCall> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/flow-calls`,
      json: body,
      creates: true,
      options,
    });
  }

  /**
   * Simulate a call through a flow
   *
   * Runs a stored or draft flow until it needs another input. To continue, send the request again
   * with that input added. Makes no call and no HTTP request. Requires the `settings:read` scope.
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
   * Type errors come first, one per step. Requires the `settings:read` scope.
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
   * A flow is an IVR made of linked steps that play messages and collect input. Unreachable steps and endless loops are rejected.
   */
  listFlows(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteFlow(
    flow: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get a flow
   *
   * A flow is an IVR made of linked steps that play messages and collect input. Unreachable steps and endless loops are rejected.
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
   * Create or update a flow
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putFlow(
    flow: string,
    body: t.FlowDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach a flow from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * version. Requires the `settings:write` scope.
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
   * Returns the last 50 versions with their documents. Requires the `settings:read` scope.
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
   * An inbound number receives calls for the account. The operator assigns and removes it. The account chooses where its calls go.
   */
  listInboundNumbers(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteInboundNumber(
    inboundNumber: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get an inbound number
   *
   * An inbound number receives calls for the account. The operator assigns and removes it. The account chooses where its calls go.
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
   * Create or update an inbound number
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putInboundNumber(
    inboundNumber: string,
    body: t.InboundNumberDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach an inbound number from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * Links are not returned. Requires the `users:manage` scope.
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
   * Returns a link where the user sets a password. If email is configured, the link is also emailed
   * in the `Accept-Language` language (Chinese by default). The link is valid for one week and one
   * use. A new invitation replaces the previous one. An account can have at most 1,000 users,
   * including invited users. Requires the `users:manage` scope.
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
   * Sets the recipient's password, signs them in as `signIn` does, and consumes the link.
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
   * Inspect a link
   *
   * Returns the recipient of an invitation or password reset link, without consuming the link.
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
   * Revoke an invitation
   *
   * The invitation link stops working. Requires the `users:manage` scope.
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
   * List job queues
   *
   * Returns each queue's pending and running jobs across all nodes, its results and its last error.
   * Requires the operator token.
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
   * Returns background jobs that were abandoned after repeated failures or process crashes. Requires
   * the operator token.
   */
  listDeadLetters(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Deletes the entry and its failure count. Scheduled jobs keep their schedule. Requires the
   * operator token.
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
   * Retry a dead letter
   *
   * Removes the job from the list and runs it immediately. One more failure returns it to the list.
   * A failed export is written again. Requires the operator token.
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
   * Returns the recurring campaigns and exports of all accounts with their next run times. Requires
   * the operator token.
   */
  listJobSchedules(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Runs the job in addition to its schedule. Requires the operator token.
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
   * Returns the account's active conversations of all types on all nodes, newest first. Queued
   * conversations are excluded. Requires the `calls:read` scope.
   */
  listLiveConversations(
    parameters?: {
      /** The page size, 1 to 500. */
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
   * Get the current user
   *
   * Returns the signed-in user with their current role and scopes.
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
   * Returns a token for the agent whose `user` is the signed-in user.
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
   * Also ends your other sessions.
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
   * Turn off two-factor authentication
   *
   * Afterwards, sign-in requires only the password.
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
   * Set up two-factor authentication
   *
   * Returns the secret for an authenticator app (TOTP, RFC 6238). It takes effect once confirmed.
   * Your password is required, so that a stolen access token cannot lock you out.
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
   * Confirm two-factor authentication
   *
   * Send the first code from the app. From then on, sign-in requires a code. Returns ten recovery
   * codes to use if you lose the app.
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
   * List audio file documents
   *
   * An audio file's resource document and its manager. Its key is `{appid}/{mediaName}`, with the slash written as `%2F` in paths. Use the media operations to upload or download the audio.
   */
  listMediaDocuments(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Get an audio file document
   *
   * An audio file's resource document and its manager. Its key is `{appid}/{mediaName}`, with the slash written as `%2F` in paths. Use the media operations to upload or download the audio.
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
   * Create or update an audio file document
   *
   * Creates or replaces an audio file's document. `sha256` must identify a file that is already in one of the account's libraries. Add new files by upload or with `yunling apply`. Use `plan=true` to preview the changes without applying them.
   */
  putMediaDocument(
    recording: string,
    body: t.MediaDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach an audio file document from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * List message templates
   *
   * A message template is a saved text with variables. Notifications, batches and campaigns use it with the content type `template`.
   */
  listMessageTemplates(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.MessageTemplateResource, t.MessageTemplateResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/message-templates`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete a message template
   *
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteMessageTemplate(
    template: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/message-templates/${part(template)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Get a message template
   *
   * A message template is a saved text with variables. Notifications, batches and campaigns use it with the content type `template`.
   */
  getMessageTemplate(
    template: string,
    options?: CallOptions,
  ): Promise<t.MessageTemplateResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/message-templates/${part(template)}`,
      options,
    });
  }

  /**
   * Create or update a message template
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putMessageTemplate(
    template: string,
    body: t.MessageTemplateDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.MessageTemplateWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/message-templates/${part(template)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Detach a message template from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
   */
  detachMessageTemplate(
    template: string,
    options?: CallOptions,
  ): Promise<t.MessageTemplateResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/message-templates/${part(template)}/detach`,
      options,
    });
  }

  /**
   * Reset an operator's two-factor authentication
   *
   * Use this when an operator has lost their authenticator; operators belong to no account that
   * could manage them. They sign in with only their password until they set it up again. For
   * platform operators only.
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
   * Get the account overview
   *
   * Returns active calls, calls per hour, failing callbacks and recent failures with their reasons.
   * The response time does not depend on call volume. Requires the `calls:read` scope. Callbacks are
   * included only if the credential can read them.
   */
  getOverview(
    parameters?: {
      /** The number of hours to return, 1 to 744. Default: 24. */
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
   * Request a password reset
   *
   * Emails one reset link for each account that the address belongs to, in the `Accept-Language`
   * language (Chinese by default). A link is valid for one day and one use. The response is the same
   * for an unknown address. Fails if email is not configured (see `getSignInOptions`).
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
   * Get effective limits
   *
   * Returns the account's current limits and defaults, each with its source. Requires the
   * `settings:read` scope.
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
   * List prompt packs
   *
   * Returns the voices used to speak numbers, amounts, dates and times. Requires the `settings:read`
   * scope.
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
   * List pronunciations
   *
   * A pronunciation replaces a word in every text before it is synthesised. Its key is the word, percent-encoded in paths.
   */
  listPronunciations(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
      cursor?: string;
    },
    options?: CallOptions,
  ): Pages<t.PronunciationResource, t.PronunciationResources> {
    return this.#transport.pages({
      method: "GET",
      path: () => `/api/v1/pronunciations`,
      parameters,
      options,
    }, "resources");
  }

  /**
   * Delete a pronunciation
   *
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deletePronunciation(
    word: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
    },
    options?: CallOptions,
  ): Promise<void> {
    return this.#transport.json({
      method: "DELETE",
      path: () => `/api/v1/pronunciations/${part(word)}`,
      parameters,
      headers: { ifMatch: "if-match" },
      options,
    });
  }

  /**
   * Get a pronunciation
   *
   * A pronunciation replaces a word in every text before it is synthesised. Its key is the word, percent-encoded in paths.
   */
  getPronunciation(
    word: string,
    options?: CallOptions,
  ): Promise<t.PronunciationResource> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/pronunciations/${part(word)}`,
      options,
    });
  }

  /**
   * Create or update a pronunciation
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putPronunciation(
    word: string,
    body: t.PronunciationDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
      plan?: boolean;
    },
    options?: CallOptions,
  ): Promise<t.PronunciationWritten | t.ResourceChanges> {
    return this.#transport.json({
      method: "PUT",
      path: () => `/api/v1/pronunciations/${part(word)}`,
      json: body,
      parameters,
      headers: { ifMatch: "if-match", ifNoneMatch: "if-none-match" },
      options,
    });
  }

  /**
   * Detach a pronunciation from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
   */
  detachPronunciation(
    word: string,
    options?: CallOptions,
  ): Promise<t.PronunciationResource> {
    return this.#transport.json({
      method: "POST",
      path: () => `/api/v1/pronunciations/${part(word)}/detach`,
      options,
    });
  }

  /**
   * List pending queue calls
   *
   * Includes promised call-backs. Requires the `calls:read` scope.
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
   * The customer is dialled once, when the queue is open, an agent is free and no caller is waiting.
   * A queue holds at most 10,000 such calls, for up to 10 days. Requires the `calls:dial` scope.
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
   * Cancels a queue call that has not been dialled yet. No CDR is written. Requires the `calls:dial`
   * scope. A user with the role `agent` can cancel only the calls that they created.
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
   * A queue holds callers until an agent is free. It defines the routing strategy, hold audio, maximum wait and overflow destinations.
   */
  listQueues(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteQueue(
    queue: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get a queue
   *
   * A queue holds callers until an agent is free. It defines the routing strategy, hold audio, maximum wait and overflow destinations.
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
   * Create or update a queue
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putQueue(
    queue: string,
    body: t.QueueDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach a queue from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * Returns a page of the account's call recordings, newest first. Filters are combined with AND.
   * Requires the `recordings:read` scope.
   */
  listRecordings(
    parameters?: {
      /** Filter by application. */
      application?: string;
      /** Filter by conversation. */
      conversationId?: string;
      /** Started at or after this time (RFC 3339). */
      since?: Date | string;
      /** Started before this time (RFC 3339). */
      until?: Date | string;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Get a recording
   *
   * Returns a call recording's metadata. Requires the `recordings:read` scope.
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
   * Download a recording
   *
   * Returns the audio file, or the part specified by `Range`. Requires the `recordings:read` scope.
   */
  getRecordingAudio(
    recordingId: string,
    parameters?: {
      /** A single byte range, such as `bytes=0-65535`. */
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
   * Calls, handle time and time in each activity, for up to 366 days. Requires the `calls:read`
   * scope.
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
   * The agent report as CSV, with the same limit. Requires the `calls:read` scope.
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
   * Service level, abandon rate and handle time by queue and interval. Covers up to 366 days by day,
   * and 31 days otherwise. Requires the `calls:read` scope.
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
   * The queue report as CSV, with the same limits. Requires the `calls:read` scope.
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
   * List API requests
   *
   * Returns the account's recent requests to both APIs, newest first. The operator sets the
   * retention with `request_log.keep_days`. Console actions are excluded, and only some requests are
   * logged under heavy load. A request appears within about two seconds. Filters are combined with
   * AND. Only `requestId` and the time range use an index. Other filters scan up to 50,000 requests
   * per page, so a short or empty page can still have a `nextCursor`. Requires the `audit:read`
   * scope.
   */
  listRequests(
    parameters?: {
      /** Filter by path prefix. */
      path?: string;
      /** Filter by HTTP method. */
      method?: string;
      /** Filter by HTTP status. */
      status?: number;
      /** Filter by `code` or `errorCode`. */
      code?: string;
      /** Filter by `x-request-id`, or by the `requestid` or `conversationSid` returned. */
      requestId?: string;
      /** Received at or after this time (RFC 3339). */
      since?: Date | string;
      /** Received before this time (RFC 3339). */
      until?: Date | string;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * A route selects the trunks for numbers with a given prefix. For platform operators only.
   */
  listRoutes(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteRoute(
    prefix: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get a route
   *
   * A route selects the trunks for numbers with a given prefix. For platform operators only.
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
   * Create or update a route
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putRoute(
    prefix: string,
    body: t.RouteDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach a route from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * A schedule defines business hours, holidays and make-up workdays.
   */
  listSchedules(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteSchedule(
    schedule: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get a schedule
   *
   * A schedule defines business hours, holidays and make-up workdays.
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
   * Create or update a schedule
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putSchedule(
    schedule: string,
    body: t.ScheduleDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach a schedule from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * Returns the current user's sessions. A user can have at most 100; a further sign-in ends the
   * oldest.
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
   * Authenticates with email and password. Returns an access token for the `Authorization` header
   * and sets a refresh cookie. An error does not reveal which credential was wrong.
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
   * Ends one of the current user's sessions immediately.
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
   * List sign-in options
   *
   * Returns the options available in addition to email and password.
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
   * Synthesise a text
   *
   * Returns a WAV file of the text as callees hear it, with the account's pronunciations applied.
   * To keep it, upload it as an audio file. It counts towards the account's text-to-speech limit.
   * Fails with `speech_not_set_up` if the operator has not configured a provider. Requires the
   * `media:write` scope.
   */
  previewSpeech(
    body: t.SpeechRequest,
    options?: CallOptions,
  ): Promise<Response> {
    return this.#transport.file({
      method: "POST",
      path: () => `/api/v1/speech`,
      json: body,
      options,
    });
  }

  /**
   * List sub-accounts
   *
   * A sub-account has its own token, applications and call records. Its calls count towards the parent account's concurrency and CPS limits. Requires the `accounts:manage` scope. To act in a sub-account, name it in `Yunling-Account`.
   */
  listSubAccounts(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Create a sub-account
   *
   * The ID and secrets are generated. Secrets are returned only once: a retry with the same `Idempotency-Key` returns the same resource without them.
   */
  createSubAccount(
    body: t.NewAccount,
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
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteSubAccount(
    subAccount: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get a sub-account
   *
   * A sub-account has its own token, applications and call records. Its calls count towards the parent account's concurrency and CPS limits. Requires the `accounts:manage` scope. To act in a sub-account, name it in `Yunling-Account`.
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
   * Create or update a sub-account
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putSubAccount(
    subAccount: string,
    body: t.AccountDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach a sub-account from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * Get the system status
   *
   * Returns the status of nodes, database, disk and calls. For platform operators only.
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
   * List audit log entries as the operator
   *
   * Returns the changes made in all accounts and in the platform itself, newest first. For platform
   * operators only.
   */
  listSystemAudit(
    parameters?: {
      /** Filter by account. */
      accountSid?: string;
      /** Filter by part of the actor's name. */
      who?: string;
      /** Filter by action prefix. */
      action?: string;
      /** Filter by object prefix. */
      object?: string;
      /** Only changes at or after this time (RFC 3339). */
      since?: Date | string;
      /** Only changes before this time (RFC 3339). */
      until?: Date | string;
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Rotate the account token
   *
   * The old token stops working immediately. API keys are unaffected. Requires the account token,
   * because an API key would gain permissions.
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
   * List trunk documents
   *
   * A trunk's connection settings and capabilities. For platform operators only.
   */
  listTrunkDocuments(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Delete a trunk document
   *
   * Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.
   */
  deleteTrunkDocument(
    trunk: string,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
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
   * Get a trunk document
   *
   * A trunk's connection settings and capabilities. For platform operators only.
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
   * Create or update a trunk document
   *
   * Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.
   */
  putTrunkDocument(
    trunk: string,
    body: t.TrunkDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach a trunk document from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * Returns every trunk's state, load and counters, as seen by the responding node. Requires the
   * operator token.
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
   * Get a trunk
   *
   * Returns the trunk's state, load and counters, as seen by the responding node. Requires the
   * operator token.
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
   * Within a second, all nodes stop sending new calls to the trunk. Calls in progress continue.
   * Draining persists across restarts until the trunk is resumed. Repeating the request has no
   * effect. A call request gets `-6` if all its eligible trunks are down or draining. Requires the
   * operator token.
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
   * Sends new calls to the trunk again. Has no effect unless the trunk is draining. Requires the
   * operator token.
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
   * Get monthly usage
   *
   * Returns calls, talk time and billable minutes by day, application and call type. Usage is kept
   * for 400 days, even if the call records are deleted sooner. Requires the `calls:read` scope.
   */
  getUsage(
    parameters?: {
      /** A month in the account's time zone, such as `2026-11`. Default: the current month. */
      month?: string;
      /** Filter by application. */
      application?: string;
    },
    options?: CallOptions,
  ): Promise<t.MonthlyUsage> {
    return this.#transport.json({
      method: "GET",
      path: () => `/api/v1/usage`,
      parameters,
      options,
    });
  }

  /**
   * List user documents
   *
   * A user's resource document and its manager. Users are created by invitation, and passwords are never returned. Requires the `users:manage` scope.
   */
  listUserDocuments(
    parameters?: {
      /** The page size, 1 to 500. */
      limit?: number;
      /** The `nextCursor` of the previous page. */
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
   * Get a user document
   *
   * A user's resource document and its manager. Users are created by invitation, and passwords are never returned. Requires the `users:manage` scope.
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
   * Create or update a user document
   *
   * Replaces the user's document. As when updating a user, you cannot grant permissions that you lack or demote the last owner. It cannot create a user or set a password. Use `plan=true` to preview the changes without applying them.
   */
  putUserDocument(
    email: string,
    body: t.UserDocument,
    parameters?: {
      /** The expected `ETag`, or `*`. A mismatch fails with `conflict`. */
      ifMatch?: number | string;
      /** Send `*` to create only. An existing name fails with `already_exists`. */
      ifNoneMatch?: "*";
      /** Returns the planned changes without applying them. */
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
   * Detach a user document from its file set
   *
   * The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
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
   * Returns all users. An account can have at most 1,000, including invited users. Requires the
   * `users:manage` scope.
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
   * Delete a user
   *
   * The user's sessions end immediately. A user defined in a resource document can be disabled here,
   * but not deleted. Requires the `users:manage` scope.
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
   * Update a user
   *
   * Changes apply immediately, including to open sessions. You cannot grant permissions that you
   * lack, or demote the last owner. Requires the `users:manage` scope.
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
   * Create a password reset link
   *
   * The link is valid for one day and one use. If email is configured, the link is also emailed in
   * the `Accept-Language` language (Chinese by default). Otherwise, give it to the user yourself.
   * Requires the `users:manage` scope.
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
   * Reset a user's two-factor authentication
   *
   * Use this when a user has lost their authenticator. They sign in with only their password until
   * they set it up again. Requires the `users:manage` scope.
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
   * Returns voicemail messages, newest first. Requires the `recordings:read` scope.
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
   * Also deletes its audio. Requires the `settings:write` scope.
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
   * The mark is shared by the account's users. Requires the `recordings:read` scope.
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
   * Returns the live state of every queue and agent. Requires the `calls:read` scope.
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
