"""The operations of the API."""

# Written by `cargo xtask sdk` from openapi/openapi.json: change the API, not this file.

from __future__ import annotations

from datetime import datetime
from typing import Any, Iterator, Literal, Union

from . import types as t
from .pages import Pages
from .transport import Answer, Binary, Transport, part


class Operations:
    """The operations of the API."""

    _transport: Transport

    def list_conversations(
        self,
        application_sid: str,
        *,
        subject: str | None = None,
        start_time: str | None = None,
        end_time: str | None = None,
        limit: int | str | None = None,
        cursor: str | None = None,
    ) -> Pages[t.ConversationSummary, t.ConversationsAnswer]:
        """List conversations

        Addition: returns a page of the application's conversations, including active ones, newest
        first. An API key requires the `calls:read` scope. A browser token sees its subject's
        conversations.

        :param subject: Filter by the subject of the browser token that placed the call.
        :param start_time: Accepted at or after this time: 14 digits, in the account's time zone.
        :param end_time: Accepted before this time: 14 digits, in the account's time zone.
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "conversations",
            "GET",
            f"/Accounts/{part(self._transport.account)}/Applications/{part(application_sid)}/ctc/Conversations",
            query={"subject": subject, "startTime": start_time, "endTime": end_time, "limit": limit, "cursor": cursor},
        )

    def create_conversation(
        self,
        application_sid: str,
        body: t.NewConversation,
        *,
        idempotency_key: str | None = None,
    ) -> t.ConversationEnvelope:
        """Start a click-to-call

        `click2call` rings the caller, then the callee, and connects them. The response does not wait
        for the call. Progress is reported by the `conversationStatus` and `conversationRecord`
        callbacks, and can be queried at any time. The request fails immediately if the trunk or account
        is at its limit.

        The path also accepts the `/{SoftVersion}` prefix. An API key requires the `calls:dial` scope. A
        browser token can dial within its restrictions.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            f"/Accounts/{part(self._transport.account)}/Applications/{part(application_sid)}/ctc/Conversations",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def read_conversation(
        self,
        application_sid: str,
        conversation_sid: str,
    ) -> t.ConversationAnswer:
        """Get a conversation

        Addition: returns the conversation's current state, legs and events. An API key requires the
        `calls:read` scope. A browser token can read its subject's conversations. With `maskedCallee`,
        numbers are masked unless the credential has the `numbers:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/Accounts/{part(self._transport.account)}/Applications/{part(application_sid)}/ctc/Conversations/{part(conversation_sid)}",
        )

    def act_on_conversation(
        self,
        application_sid: str,
        conversation_sid: str,
        body: t.ConversationAction,
    ) -> t.ConversationEnvelope:
        """Cancel a conversation or add a third party

        `cancelCall` ends the conversation in any state and is idempotent. `addCall` adds a third party
        to two connected parties. If the original callee hangs up, the conversation ends; if another
        party does, the remaining two stay connected.

        An API key requires the `calls:dial` scope. A browser token can cancel its subject's
        conversations but cannot add parties. A user with the role `agent` can act only on their own
        conversations.
        """
        return self._transport.json(
            "POST",
            f"/Accounts/{part(self._transport.account)}/Applications/{part(application_sid)}/ctc/Conversations/{part(conversation_sid)}",
            json=body,
        )

    def follow_conversation(
        self,
        application_sid: str,
        conversation_sid: str,
    ) -> Iterator[t.ConversationTimelineEntry]:
        """Stream a conversation's events

        Addition: sends past and live events as server-sent events, until the conversation ends or the
        token expires. For a conversation on another node, all events arrive when it ends. Fails with
        21005 at the account's or conversation's stream limit. An API key requires the `calls:read`
        scope. A browser token can stream its subject's conversations.
        """
        return self._transport.follow(
            "GET",
            f"/Accounts/{part(self._transport.account)}/Applications/{part(application_sid)}/ctc/Conversations/{part(conversation_sid)}/events",
        )

    def create_batch_voice_notice(
        self,
        body: t.BatchNoticeRequest,
        *,
        idempotency_key: str | None = None,
    ) -> t.Envelope:
        """Send a batch voice notification

        Calls each number once and plays the contents, within the account and trunk limits. Verification
        codes and single notifications take priority. Each non-duplicate entry gets its own
        `noticeResult` callback, even if it is not a valid number. `statusCode` `0` means that the whole
        batch is stored; any other status causes no call or callback. Use `/api/v1/batches` to track,
        pause, resume or cancel the batch.

        The path also accepts the `/{SoftVersion}` prefix. An API key requires the `notices:send` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            f"/Accounts/{part(self._transport.account)}/BatchVoiceNotices",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def list_account_calls(
        self,
        *,
        appid: str | None = None,
        requestid: str | None = None,
        to: str | None = None,
        from_: str | None = None,
        result: int | str | None = None,
        starttime: str | None = None,
        endtime: str | None = None,
        limit: int | str | None = None,
        cursor: str | None = None,
    ) -> Pages[t.CallRecord, t.CallsAnswer]:
        """List calls

        Returns a page of the account's ended calls, newest first. Filters are combined with AND. Empty
        filters are ignored. An API key requires the `calls:read` scope.

        :param appid: Filter by application.
        :param requestid: Filter by request ID.
        :param to: Filter by called number.
        :param from_: Filter by caller ID.
        :param result: `0` for answered, `1` for not answered.
        :param starttime: Started at or after this time: 14 digits, in the account's time zone.
        :param endtime: Started before this time: 14 digits, in the account's time zone.
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "calls",
            "GET",
            f"/Accounts/{part(self._transport.account)}/Calls",
            query={"appid": appid, "requestid": requestid, "to": to, "from": from_, "result": result, "starttime": starttime, "endtime": endtime, "limit": limit, "cursor": cursor},
        )

    def get_account_call(
        self,
        callid: str,
    ) -> t.CallAnswer:
        """Get a call

        Returns a queued, active or ended call. An API key requires the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/Accounts/{part(self._transport.account)}/Calls/{part(callid)}",
        )

    def create_voice_captcha(
        self,
        body: t.CaptchaRequest,
        *,
        idempotency_key: str | None = None,
    ) -> t.Envelope:
        """Send a voice verification code

        Calls one number and spells the code twice. Verification codes take priority over notifications
        and batches, and fail if no line is free within seconds. The response does not wait for the
        call. `statusCode` `0` means that the request is stored, and the result arrives in the
        `captchaResult` callback. Any other status causes no call or callback.

        The path also accepts the `/{SoftVersion}` prefix. An API key requires the `notices:send` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            f"/Accounts/{part(self._transport.account)}/VoiceCaptchas",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def create_voice_notice(
        self,
        body: t.NoticeRequest,
        *,
        idempotency_key: str | None = None,
    ) -> t.Envelope:
        """Send a voice notification

        Calls one number and plays the contents. The response does not wait for the call. `statusCode`
        `0` means that the request is stored; the result arrives in the `noticeResult` callback and can
        be queried at any time. Any other status causes no call or callback.

        The path also accepts a `/{SoftVersion}` prefix of 1 to 16 characters from `A-Za-z0-9._-`. An
        API key requires the `notices:send` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            f"/Accounts/{part(self._transport.account)}/VoiceNotices",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def get_voice_notice(
        self,
        requestid: str,
        *,
        limit: int | str | None = None,
        cursor: str | None = None,
    ) -> t.NoticeAnswer:
        """Get a voice notification

        Returns the request, its progress and its calls. An API key requires the `calls:read` scope.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.json(
            "GET",
            f"/Accounts/{part(self._transport.account)}/VoiceNotices/{part(requestid)}",
            query={"limit": limit, "cursor": cursor},
        )

    def list_accounts(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.AccountResource, t.AccountResources]:
        """List accounts

        An account is a tenant. For platform operators only.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/accounts",
            query={"limit": limit, "cursor": cursor},
        )

    def create_account(
        self,
        body: t.NewAccount,
        *,
        idempotency_key: str | None = None,
    ) -> t.AccountWritten:
        """Create an account

        The ID and secrets are generated. Secrets are returned only once: a retry with the same `Idempotency-Key` returns the same resource without them.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/accounts",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def get_account_conversation_sip(
        self,
        account_sid: str,
        conversation_id: str,
        *,
        format: t.SipFormat | None = None,
    ) -> Answer:
        """Get a conversation's SIP trace as the operator

        Returns the SIP messages with all hosts, addresses and headers. Only credentials are removed.
        For platform operators only.

        :param format: The output format. Default: `json`.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/accounts/{part(account_sid)}/conversations/{part(conversation_id)}/sip",
            query={"format": format},
        )

    def delete_account(
        self,
        account: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete an account

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/accounts/{part(account)}",
            headers={"If-Match": if_match},
        )

    def get_account(
        self,
        account: str,
    ) -> t.AccountResource:
        """Get an account

        An account is a tenant. For platform operators only.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/accounts/{part(account)}",
        )

    def put_account(
        self,
        account: str,
        body: t.AccountDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.AccountWritten | t.ResourceChanges:
        """Create or update an account

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/accounts/{part(account)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_account(
        self,
        account: str,
    ) -> t.AccountResource:
        """Detach an account from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/accounts/{part(account)}/detach",
        )

    def get_agent_state(
        self,
        agent_no: str,
    ) -> t.AgentState:
        """Get an agent's state

        Returns the agent's live state. Requires the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/agent-states/{part(agent_no)}",
        )

    def perform_agent_action(
        self,
        agent_no: str,
        body: t.AgentAction,
    ) -> t.AgentActionResult:
        """Perform an agent operation

        Works like the PhoneKit function of the same name. Events go to the agent's pages and to the
        application's `agent_url`. A user can act only as their own agent; a supervisor can also change
        another agent's status. Requires the `calls:dial` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/agent-states/{part(agent_no)}/actions",
            json=body,
        )

    def list_agents(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.AgentResource, t.AgentResources]:
        """List agents

        An agent handles calls and has phones, queue memberships and skills.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/agents",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_agent(
        self,
        agent_number: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete an agent

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/agents/{part(agent_number)}",
            headers={"If-Match": if_match},
        )

    def get_agent(
        self,
        agent_number: str,
    ) -> t.AgentResource:
        """Get an agent

        An agent handles calls and has phones, queue memberships and skills.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/agents/{part(agent_number)}",
        )

    def put_agent(
        self,
        agent_number: str,
        body: t.AgentDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.AgentWritten | t.ResourceChanges:
        """Create or update an agent

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/agents/{part(agent_number)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_agent(
        self,
        agent_number: str,
    ) -> t.AgentResource:
        """Detach an agent from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/agents/{part(agent_number)}/detach",
        )

    def list_agent_history(
        self,
        agent_number: str,
        *,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.AgentPeriod, t.AgentHistory]:
        """List an agent's state history

        Newest first. The agent was signed off between periods. Requires the `calls:read` scope.

        :param since: Only periods that lasted beyond this time (RFC 3339).
        :param until: Only periods that began before this time (RFC 3339).
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "periods",
            "GET",
            f"/api/v1/agents/{part(agent_number)}/history",
            query={"since": since, "until": until, "limit": limit, "cursor": cursor},
        )

    def list_api_keys(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.ApiKey, t.ApiKeyList]:
        """List API keys

        Secrets are not returned. Requires the `keys:manage` scope.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "apiKeys",
            "GET",
            "/api/v1/api-keys",
            query={"limit": limit, "cursor": cursor},
        )

    def mint_api_key(
        self,
        body: t.NewApiKey,
        *,
        idempotency_key: str | None = None,
    ) -> t.MintedApiKey:
        """Create an API key

        Use the key as the account's Basic password on the published API, or as a bearer token on the
        admin API. An account can have at most 100 unrevoked keys. Requires the `keys:manage` scope and
        every scope that the new key is given. A key restricted to IP addresses can only create keys
        that are also restricted to them.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/api-keys",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def revoke_api_key(
        self,
        key_id: str,
    ) -> None:
        """Revoke an API key

        The key stops working immediately. Repeating the request has no effect. Requires the
        `keys:manage` scope.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/api-keys/{part(key_id)}",
        )

    def list_applications(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.ApplicationResource, t.ApplicationResources]:
        """List applications

        An application sends API requests and has its own callback URLs, signing secret, media library and rules.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/applications",
            query={"limit": limit, "cursor": cursor},
        )

    def create_application(
        self,
        body: t.NewApplication,
        *,
        idempotency_key: str | None = None,
    ) -> t.ApplicationWritten:
        """Create an application

        The ID and secrets are generated. Secrets are returned only once: a retry with the same `Idempotency-Key` returns the same resource without them.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/applications",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def delete_application(
        self,
        appid: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete an application

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/applications/{part(appid)}",
            headers={"If-Match": if_match},
        )

    def get_application(
        self,
        appid: str,
    ) -> t.ApplicationResource:
        """Get an application

        An application sends API requests and has its own callback URLs, signing secret, media library and rules.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/applications/{part(appid)}",
        )

    def put_application(
        self,
        appid: str,
        body: t.ApplicationDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.ApplicationWritten | t.ResourceChanges:
        """Create or update an application

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/applications/{part(appid)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_application(
        self,
        appid: str,
    ) -> t.ApplicationResource:
        """Detach an application from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/applications/{part(appid)}/detach",
        )

    def list_media(
        self,
        appid: str,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.Media, t.MediaPage]:
        """List audio files

        Returns a page of the application's media library, sorted by name. Requires the `media:read`
        scope.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "media",
            "GET",
            f"/api/v1/applications/{part(appid)}/media",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_media(
        self,
        appid: str,
        media_name: str,
    ) -> None:
        """Delete an audio file

        Fails with `media_in_use` if queued or active calls use the file, and with `conflict` if a
        `yunling apply` file set manages it. Requires the `media:write` scope.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/applications/{part(appid)}/media/{part(media_name)}",
        )

    def get_media(
        self,
        appid: str,
        media_name: str,
    ) -> t.Media:
        """Get an audio file

        Returns the file's properties and loudness. Requires the `media:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/applications/{part(appid)}/media/{part(media_name)}",
        )

    def upload_media(
        self,
        appid: str,
        media_name: str,
        body: Binary,
        *,
        normalise: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.Media:
        """Upload an audio file

        The body is a WAV (PCM, float, A-law, µ-law), MP3, AAC (M4A), Ogg Vorbis or FLAC file; the
        format is detected from the content. The audio is mixed to mono, resampled to 8 kHz and
        normalised in loudness. A file with the same name is replaced, but calls in progress keep the
        old audio. Uploading the same file again has no effect. Requires the `media:write` scope.

        :param normalise: Whether to normalise loudness. Default: true.
        :param if_match: The `ETag` of the version to replace. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `media_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/applications/{part(appid)}/media/{part(media_name)}",
            data=body,
            media_type="application/octet-stream",
            query={"normalise": normalise},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def download_media(
        self,
        appid: str,
        media_name: str,
    ) -> Answer:
        """Download an audio file

        Returns the original file, byte for byte. Requires the `media:read` scope.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/applications/{part(appid)}/media/{part(media_name)}/original",
        )

    def preview_media(
        self,
        appid: str,
        media_name: str,
    ) -> Answer:
        """Play an audio file

        Returns a WAV file of the G.711 audio that callees hear. Requires the `media:read` scope.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/applications/{part(appid)}/media/{part(media_name)}/preview.wav",
        )

    def send_test_event(
        self,
        appid: str,
        body: t.TestEventRequest,
    ) -> t.TestEventResult:
        """Send a test event

        Posts a signed `test` event to one of the application's callback URLs and returns the response,
        waiting at most 15 seconds. The event is not stored or retried. An account can send one at a
        time. Requires the `deliveries:resend` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/applications/{part(appid)}/test-event",
            json=body,
        )

    def retire_webhook_secret(
        self,
        appid: str,
    ) -> None:
        """Retire the old signing secret

        Completes a rotation: callbacks are then signed with the newest secret only. Has no effect if
        there is only one secret. Requires the `keys:manage` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/applications/{part(appid)}/webhook-secret/retire",
        )

    def rotate_webhook_secret(
        self,
        appid: str,
    ) -> t.RotatedSecret:
        """Rotate a signing secret

        Creates a new webhook secret for the application. Callbacks carry signatures from both secrets
        until you retire the old one, so receivers can switch at any time. Fails with `conflict` while
        two secrets are active. Requires the `keys:manage` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/applications/{part(appid)}/webhook-secret/rotate",
        )

    def mint_browser_token(
        self,
        application_sid: str,
        body: t.NewBrowserToken,
        *,
        idempotency_key: str | None = None,
    ) -> t.BrowserToken:
        """Create a browser token

        Your backend creates the token, and a web page sends it as a bearer token. It can only place
        calls in one application, and cancel, read and stream its subject's conversations. To invalidate
        it, revoke the API key or rotate the account token that created it. Requires the `calls:dial`
        scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/applications/{part(application_sid)}/browser-tokens",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def apply(
        self,
        body: t.ApplyRequest,
        *,
        plan: bool | None = None,
    ) -> t.ApplyAnswer:
        """Apply resource documents

        Performs a three-way merge of the file set's last applied state, the stored state and the
        current files. An unchanged file has no effect, changes made elsewhere are kept, and a field
        changed on both sides is a conflict. Requires the operator token.

        :param plan: Returns the planned changes without applying them.
        """
        return self._transport.json(
            "POST",
            "/api/v1/apply",
            json=body,
            query={"plan": plan},
        )

    def list_audit(
        self,
        *,
        who: str | None = None,
        action: str | None = None,
        object: str | None = None,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.AuditEntry, t.AuditPage]:
        """List audit log entries

        Returns the changes made in the account, newest first. Filters are combined with AND. Requires
        the `audit:read` scope.

        :param who: Filter by part of the actor's name.
        :param action: Filter by action prefix. `api_key` matches `api_key.mint` and `api_key.revoke`.
        :param object: Filter by object prefix.
        :param since: Only changes at or after this time (RFC 3339).
        :param until: Only changes before this time (RFC 3339).
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "entries",
            "GET",
            "/api/v1/audit",
            query={"who": who, "action": action, "object": object, "since": since, "until": until, "limit": limit, "cursor": cursor},
        )

    def preview_batch_numbers(
        self,
        body: Binary,
    ) -> t.ListPreview:
        """Read a file of numbers for a batch

        Parses a CSV, text or .xlsx file of at most 16 MiB, without storing it. Returns counts, rejected
        rows and the valid numbers as `to`, for use in `createBatchVoiceNotice`. Requires the
        `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            "/api/v1/batch-numbers/preview",
            data=body,
            media_type="text/csv",
        )

    def list_batches(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.Batch, t.BatchPage]:
        """List batches

        Returns a page of the account's batches with their counts, newest first. Requires the
        `calls:read` scope.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "batches",
            "GET",
            "/api/v1/batches",
            query={"limit": limit, "cursor": cursor},
        )

    def get_batch(
        self,
        batch_id: str,
    ) -> t.Batch:
        """Get a batch

        Returns the batch's counts by outcome, its rate and its estimated end time. You can poll it
        every second. To list its calls, use `/api/v1/calls` with `requestId`. Requires the `calls:read`
        scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/batches/{part(batch_id)}",
        )

    def cancel_batch(
        self,
        batch_id: str,
    ) -> t.Batch:
        """Cancel a batch

        Stops dialling. Calls in progress continue. Each number that was not called gets a result
        callback with `result` 1 and `reason` 2. Repeating the request has no effect. Requires the
        `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/batches/{part(batch_id)}/cancel",
        )

    def pause_batch(
        self,
        batch_id: str,
    ) -> t.Batch:
        """Pause a batch

        Stops dialling until the batch is resumed. Calls in progress continue. Repeating the request has
        no effect. Requires the `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/batches/{part(batch_id)}/pause",
        )

    def resume_batch(
        self,
        batch_id: str,
    ) -> t.Batch:
        """Resume a batch

        Continues a paused batch where it stopped. Repeating the request has no effect. Requires the
        `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/batches/{part(batch_id)}/resume",
        )

    def list_callback_deliveries(
        self,
        *,
        state: t.DeliveryState | None = None,
        conversation_id: str | None = None,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
        failing: bool | None = None,
    ) -> Pages[t.CallbackDelivery, t.DeliveryPage]:
        """List callback deliveries

        Returns the account's callbacks and their delivery status, newest first. Requires the
        `deliveries:read` scope.

        :param state: Filter by state.
        :param conversation_id: Filter by conversation.
        :param since: Created at or after this time (RFC 3339).
        :param until: Created before this time (RFC 3339).
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        :param failing: If true, only failing callbacks: retrying, failed or held.
        """
        return self._transport.pages(
            "deliveries",
            "GET",
            "/api/v1/callback-deliveries",
            query={"state": state, "conversationId": conversation_id, "since": since, "until": until, "limit": limit, "cursor": cursor, "failing": failing},
        )

    def resend_callback_deliveries(
        self,
        body: t.ResendRequest,
        *,
        idempotency_key: str | None = None,
    ) -> t.Resent:
        """Resend callbacks in bulk

        By default, resends the failing callbacks in the range: those that are retrying, have failed or
        are held. A callback that inherited its URL goes to the application's current URL. Requires the
        `deliveries:resend` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/callback-deliveries/resend",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def get_callback_delivery(
        self,
        delivery_id: str,
    ) -> t.CallbackDelivery:
        """Get a callback delivery

        Returns a callback with all its delivery attempts. Requires the `deliveries:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/callback-deliveries/{part(delivery_id)}",
        )

    def resend_callback_delivery(
        self,
        delivery_id: str,
    ) -> t.Resent:
        """Resend a callback

        Resends a callback in any state with the same `webhook-id` and body, and restarts its retries.
        Requires the `deliveries:resend` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/callback-deliveries/{part(delivery_id)}/resend",
        )

    def list_caller_id_pools(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.CallerIdPoolResource, t.CallerIdPoolResources]:
        """List caller ID pools

        A pool is a group of caller IDs with a selection rule. Campaigns can use a pool instead of a list.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/caller-id-pools",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_caller_id_pool(
        self,
        pool: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete a caller ID pool

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/caller-id-pools/{part(pool)}",
            headers={"If-Match": if_match},
        )

    def get_caller_id_pool(
        self,
        pool: str,
    ) -> t.CallerIdPoolResource:
        """Get a caller ID pool

        A pool is a group of caller IDs with a selection rule. Campaigns can use a pool instead of a list.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/caller-id-pools/{part(pool)}",
        )

    def put_caller_id_pool(
        self,
        pool: str,
        body: t.CallerIdPoolDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.CallerIdPoolWritten | t.ResourceChanges:
        """Create or update a caller ID pool

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/caller-id-pools/{part(pool)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_caller_id_pool(
        self,
        pool: str,
    ) -> t.CallerIdPoolResource:
        """Detach a caller ID pool from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/caller-id-pools/{part(pool)}/detach",
        )

    def list_caller_ids(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.CallerIdResource, t.CallerIdResources]:
        """List caller IDs

        A caller ID is a number shown to callees. The operator assigns and removes it. The account chooses which applications use it, and in what order.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/caller-ids",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_caller_id(
        self,
        caller_id: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete a caller ID

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/caller-ids/{part(caller_id)}",
            headers={"If-Match": if_match},
        )

    def get_caller_id(
        self,
        caller_id: str,
    ) -> t.CallerIdResource:
        """Get a caller ID

        A caller ID is a number shown to callees. The operator assigns and removes it. The account chooses which applications use it, and in what order.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/caller-ids/{part(caller_id)}",
        )

    def put_caller_id(
        self,
        caller_id: str,
        body: t.CallerIdDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.CallerIdWritten | t.ResourceChanges:
        """Create or update a caller ID

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/caller-ids/{part(caller_id)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_caller_id(
        self,
        caller_id: str,
    ) -> t.CallerIdResource:
        """Detach a caller ID from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/caller-ids/{part(caller_id)}/detach",
        )

    def list_calls(
        self,
        *,
        application: str | None = None,
        request_id: str | None = None,
        to: str | None = None,
        from_: str | None = None,
        result: int | None = None,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
        call_type: t.CallType | None = None,
        agent: str | None = None,
        queue: str | None = None,
    ) -> Pages[t.Call, t.CallPage]:
        """List call records

        Returns a page of the account's ended calls, newest first. Filters are combined with AND.
        Requires the `calls:read` scope.

        :param application: Filter by application.
        :param request_id: Filter by request ID.
        :param to: Filter by called number, in any format.
        :param from_: Filter by caller ID or inbound caller, in any format.
        :param result: 0 for answered, 1 for not answered.
        :param since: Started at or after this time (RFC 3339).
        :param until: Started before this time (RFC 3339).
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        :param call_type: Filter by call type. Not indexed: combine it with a time range.
        :param agent: Filter by agent number.
        :param queue: Filter by queue.
        """
        return self._transport.pages(
            "calls",
            "GET",
            "/api/v1/calls",
            query={"application": application, "requestId": request_id, "to": to, "from": from_, "result": result, "since": since, "until": until, "limit": limit, "cursor": cursor, "callType": call_type, "agent": agent, "queue": queue},
        )

    def get_call(
        self,
        call_id: str,
    ) -> t.Call:
        """Get a call record

        Returns a queued, active or ended call. Requires the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/calls/{part(call_id)}",
        )

    def list_campaigns(
        self,
        *,
        run_of: str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.CampaignSummary, t.CampaignPage]:
        """List campaigns

        Returns a page of the account's campaigns with their counts, newest first. Requires the
        `calls:read` scope.

        :param run_of: Only runs of this recurring campaign.
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "campaigns",
            "GET",
            "/api/v1/campaigns",
            query={"runOf": run_of, "limit": limit, "cursor": cursor},
        )

    def create_campaign(
        self,
        body: t.NewCampaign,
        *,
        idempotency_key: str | None = None,
    ) -> t.Campaign:
        """Create a campaign

        Creates a draft. Next, upload a contact list, check the dry run and start the campaign. A
        misspelt field is rejected; other unknown fields are listed in `warnings`. Requires the
        `notices:send` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/campaigns",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def get_campaign(
        self,
        campaign_id: str,
    ) -> t.Campaign:
        """Get a campaign

        Returns the campaign's progress and definition. You can poll it every second. To list its calls,
        use `/api/v1/calls` with `requestId`. Requires the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}",
        )

    def change_campaign(
        self,
        campaign_id: str,
        body: t.NewCampaign,
    ) -> t.Campaign:
        """Update a campaign

        Send the complete definition, as returned by `getCampaign`. In a draft or paused campaign you
        can change the name, start, end, calling hours, holidays, time zones, retries, caps, caller IDs
        and `cdrUrl`. The message, the other callback settings and `cron` cannot change; the error names
        the field. The new rules apply to pending numbers only. Requires the `notices:send` scope.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/campaigns/{part(campaign_id)}",
            json=body,
        )

    def cancel_campaign(
        self,
        campaign_id: str,
    ) -> t.Campaign:
        """Cancel a campaign

        Stops dialling. Calls in progress continue. Runs of a recurring campaign that have already
        started must be cancelled separately. Repeating the request has no effect. Requires the
        `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/campaigns/{part(campaign_id)}/cancel",
        )

    def list_campaign_numbers(
        self,
        campaign_id: str,
        *,
        limit: int | None = None,
        after: int | None = None,
        search: str | None = None,
        status: t.CampaignNumberStatus | None = None,
    ) -> Pages[t.CampaignNumber, t.CampaignNumberPage]:
        """List a campaign's numbers

        Returns each number with its outcome or the reason it is waiting, in list order. Requires the
        `calls:read` scope.

        :param limit: The page size, 1 to 500.
        :param after: The `nextAfter` of the previous page.
        :param search: Only rows whose number or user data contains this text.
        :param status: Only rows with this state or outcome.
        """
        return self._transport.pages(
            "numbers",
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}/numbers",
            query={"limit": limit, "after": after, "search": search, "status": status},
        )

    def add_campaign_numbers(
        self,
        campaign_id: str,
        body: Binary,
    ) -> t.UploadedList:
        """Add to a contact list

        Appends numbers to the campaign's contact list. The body has the same format as an upload, for
        example the corrected rows of `rejected.csv`. A number that is already listed counts as a
        duplicate and is unchanged. The campaign must be a draft, or a paused campaign that is not a run
        of a recurring one. Requires the `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/campaigns/{part(campaign_id)}/numbers",
            data=body,
            media_type="text/csv",
        )

    def upload_campaign_numbers(
        self,
        campaign_id: str,
        body: Binary,
    ) -> t.UploadedList:
        """Upload a contact list

        Replaces the campaign's contact list. The body is a CSV, text or .xlsx file of at most 16 MiB
        with a header row. It needs a `number` column (or `phone`, `mobile`, `号码`, `手机号` and similar)
        and a column for each `{name}` in the contents. `userdata` and `area` (an area code) are
        optional. Rows that cannot be called are listed in `rejected.csv` with the reason. The campaign
        must be a draft, or a paused recurring campaign whose later runs use the new list. Requires the
        `notices:send` scope.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/campaigns/{part(campaign_id)}/numbers",
            data=body,
            media_type="text/csv",
        )

    def download_campaign_numbers(
        self,
        campaign_id: str,
    ) -> Answer:
        """Download a campaign's numbers

        Returns all numbers as CSV with the columns number, userdata, state, result, rule, calls and
        nextAt. Requires the `calls:read` scope.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}/numbers.csv",
        )

    def preview_campaign_numbers(
        self,
        campaign_id: str,
        body: Binary,
    ) -> t.ListPreview:
        """Preview a contact list

        Parses a file as an upload would, without storing it. Returns its columns, the first rows as
        they will be spoken, counts and rejected rows. Requires the `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/campaigns/{part(campaign_id)}/numbers/preview",
            data=body,
            media_type="text/csv",
        )

    def pause_campaign(
        self,
        campaign_id: str,
    ) -> t.Campaign:
        """Pause a campaign

        Stops dialling until the campaign is resumed. Calls in progress continue. Repeating the request
        has no effect. Requires the `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/campaigns/{part(campaign_id)}/pause",
        )

    def plan_campaign(
        self,
        campaign_id: str,
    ) -> t.CampaignPlan:
        """Dry-run a campaign

        Evaluates every pending number as if the campaign ran now, channels were free and no call
        were answered. Shows which numbers would be called now, called later (by hour), skipped by a
        campaign rule or rejected by the outbound policy. A recurring campaign is evaluated for its
        next run. Nothing is changed. Requires the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}/plan",
        )

    def preview_campaign_message(
        self,
        campaign_id: str,
        body: t.CampaignSample,
    ) -> Answer:
        """Play a campaign's message

        Returns a WAV file of one play of the message, with sample values in place of the contact list's
        columns. It is cut off after five minutes. No call is placed. Requires the `notices:send` scope.
        """
        return self._transport.file(
            "POST",
            f"/api/v1/campaigns/{part(campaign_id)}/preview.wav",
            json=body,
        )

    def download_campaign_rejected(
        self,
        campaign_id: str,
    ) -> Answer:
        """Download rejected rows

        Returns the rejected rows of the last upload as CSV: the original columns, then `rejectedReason`
        and `rejectedLine`. You can correct the file and add it to the list; these two columns are
        ignored. Requires the `calls:read` scope.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}/rejected.csv",
        )

    def get_campaign_report(
        self,
        campaign_id: str,
    ) -> t.CampaignReport:
        """Get a campaign report

        Returns the results so far: numbers and calls by outcome, talk time and calls per hour. Requires
        the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}/report",
        )

    def download_campaign_report(
        self,
        campaign_id: str,
    ) -> Answer:
        """Download a campaign report

        Returns hourly and total statistics as CSV with the columns hour, calls, answered, confirmed
        and talkSeconds. Hours are in the campaign's time zone. Requires the `calls:read` scope.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}/report.csv",
        )

    def resume_campaign(
        self,
        campaign_id: str,
    ) -> t.Campaign:
        """Resume a campaign

        Continues a paused campaign where it stopped. Repeating the request has no effect. Requires the
        `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/campaigns/{part(campaign_id)}/resume",
        )

    def start_campaign(
        self,
        campaign_id: str,
    ) -> t.Campaign:
        """Start a campaign

        Starts dialling according to the campaign's rules. A recurring campaign starts a run at each
        scheduled time. Repeating the request has no effect. Requires the `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/campaigns/{part(campaign_id)}/start",
        )

    def list_cdr_export_schedules(
        self,
    ) -> Pages[t.CdrExportSchedule, t.CdrExportSchedules]:
        """List export schedules

        Returns the account's export schedules, newest first. Requires the `calls:read` scope.
        """
        return self._transport.pages(
            "schedules",
            "GET",
            "/api/v1/cdr-export-schedules",
        )

    def create_cdr_export_schedule(
        self,
        body: t.CdrExportScheduleOrder,
        *,
        idempotency_key: str | None = None,
    ) -> t.CdrExportSchedule:
        """Create an export schedule

        At each scheduled time, exports the calls that started since the previous export. The export
        starts once all of those calls have ended. Requires the `calls:read` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/cdr-export-schedules",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def delete_cdr_export_schedule(
        self,
        schedule_id: str,
    ) -> None:
        """Delete an export schedule

        Existing exports are kept. Requires the `calls:read` scope.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/cdr-export-schedules/{part(schedule_id)}",
        )

    def list_cdr_exports(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.CdrExport, t.CdrExportPage]:
        """List exports

        Returns the account's exports and range pushes with their progress, newest first. Requires the
        `calls:read` scope.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "exports",
            "GET",
            "/api/v1/cdr-exports",
            query={"limit": limit, "cursor": cursor},
        )

    def create_cdr_export(
        self,
        body: t.CdrExportOrder,
        *,
        idempotency_key: str | None = None,
    ) -> t.CdrExport:
        """Export CDRs

        Exports all matching records in the background, newest first. CSV and XLSX have one row per leg,
        and XLSX adds worksheets as needed. JSON Lines has one record per line. Data that the credential
        cannot read (masked numbers, recordings) is omitted. Requires the `calls:read` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/cdr-exports",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def get_cdr_export(
        self,
        export_id: str,
    ) -> t.CdrExport:
        """Get an export

        Returns the progress and, once ready, a new download link. Requires the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/cdr-exports/{part(export_id)}",
        )

    def cancel_cdr_export(
        self,
        export_id: str,
    ) -> t.CdrExport:
        """Cancel an export

        Stops the export and soon deletes its file. Idempotent. Requires the `calls:read` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/cdr-exports/{part(export_id)}/cancel",
        )

    def get_cdr_export_file(
        self,
        export_id: str,
        *,
        range: str | None = None,
    ) -> Answer:
        """Download an export

        Returns the file, or the part specified by `Range`. Requires the `calls:read` scope, plus
        `numbers:read` and `recordings:read` if the export was created with them.

        :param range: A single byte range, such as `bytes=0-65535`.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/cdr-exports/{part(export_id)}/file",
            headers={"Range": range},
        )

    def list_cdrs(
        self,
        *,
        application: str | None = None,
        request_id: str | None = None,
        call_type: t.CallType | None = None,
        to: str | None = None,
        from_: str | None = None,
        agent: str | None = None,
        queue: str | None = None,
        trunk: str | None = None,
        cause: t.CallCause | None = None,
        result: int | None = None,
        bye_type: int | None = None,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
        outcome: t.CdrOutcome | None = None,
        user_data: str | None = None,
        to_suffix: str | None = None,
        from_suffix: str | None = None,
        quality: t.CdrQuality | None = None,
    ) -> Pages[t.CallDetailRecord, t.CdrPage]:
        """Search CDRs

        Returns a page of the account's ended conversations of all types, newest first. Each appears
        once, at its first matching leg. Filters are combined with AND. `requestId`, `to`, `agent`,
        `queue`, `quality`, `from`, `application`, `userData` and the time range use an index. Other
        filters scan up to 50,000 records per page; `scannedUntil` shows where the scan stopped, and
        `nextCursor` continues it. No total is returned. Requires the `calls:read` scope.

        :param application: Filter by application.
        :param request_id: Filter by request ID.
        :param call_type: Filter by call type.
        :param to: Filter by any leg's called number, in any format. Matches both the caller and the callee of
            a click-to-call.
        :param from_: Filter by any leg's caller ID, in any format.
        :param agent: Filter by any leg's agent number (`agentNo`).
        :param queue: Filter by any leg's queue name.
        :param trunk: Filter by any leg's last trunk.
        :param cause: Filter by any leg's cause.
        :param result: 0 if the callee answered, otherwise 1.
        :param bye_type: Filter by click-to-call hang-up reason, 0 to 5.
        :param since: Started at or after this time (RFC 3339).
        :param until: Started before this time (RFC 3339).
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        :param outcome: Filter by outcome.
        :param user_data: Filter by exact user data.
        :param to_suffix: Filter by the last 4 to 15 digits of any leg's called number.
        :param from_suffix: Filter by the last 4 to 15 digits of any leg's caller ID or inbound caller.
        :param quality: Filter by any leg's audio quality.
        """
        return self._transport.pages(
            "cdrs",
            "GET",
            "/api/v1/cdrs",
            query={"application": application, "requestId": request_id, "callType": call_type, "to": to, "from": from_, "agent": agent, "queue": queue, "trunk": trunk, "cause": cause, "result": result, "byeType": bye_type, "since": since, "until": until, "limit": limit, "cursor": cursor, "outcome": outcome, "userData": user_data, "toSuffix": to_suffix, "fromSuffix": from_suffix, "quality": quality},
        )

    def push_cdrs(
        self,
        body: t.CdrPush,
        *,
        idempotency_key: str | None = None,
    ) -> t.CdrPushed:
        """Resend CDRs in bulk

        Sends `{"cdrs":[…]}` callbacks of up to 500 records to each application's `cdr_url`. Records
        listed in `ids` are sent immediately. A range of any length is sent in the background. Requires
        the `deliveries:resend` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/cdrs/push",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def get_cdr(
        self,
        cdr_id: str,
    ) -> t.CallDetailRecord:
        """Get a CDR

        Finds a call detail record by its `conversationSid`, or by the `callSid` or `callid` of any leg.
        Requires the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/cdrs/{part(cdr_id)}",
        )

    def push_cdr(
        self,
        cdr_id: str,
    ) -> t.CdrPushed:
        """Resend a CDR

        Resends the record's callbacks with the same `webhook-id` and body, and restarts their retries.
        If none was sent because no URL was set, the record goes to the application's `cdr_url`.
        Requires the `deliveries:resend` scope.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/cdrs/{part(cdr_id)}/push",
        )

    def get_conversation(
        self,
        conversation_id: str,
    ) -> t.Conversation:
        """Get a conversation's events

        Returns all events of an ended conversation, in order. `getTimeline` has more detail and also
        covers conversations that have not ended. Requires the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/conversations/{part(conversation_id)}",
        )

    def follow_timeline(
        self,
        conversation_id: str,
    ) -> Iterator[t.ConversationTimelineEvent]:
        """Stream a conversation's timeline

        Sends server-sent events: past events, live events, callback results and finally `end`. The
        stream is available as soon as the request is accepted. Fails with `too_many_streams` at the
        account's or conversation's stream limit. Requires the `calls:read` scope.
        """
        return self._transport.follow(
            "GET",
            f"/api/v1/conversations/{part(conversation_id)}/events",
        )

    def hang_up_conversation(
        self,
        conversation_id: str,
    ) -> None:
        """Hang up a conversation

        Ends all legs of a live conversation of any type. The response does not wait for the phones.
        Repeating the request has no effect. Fails with `conflict` if no leg has been dialled yet.
        Requires the `calls:dial` and `calls:read` scopes.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/conversations/{part(conversation_id)}/hang-up",
        )

    def get_conversation_sip(
        self,
        conversation_id: str,
        *,
        format: t.SipFormat | None = None,
    ) -> Answer:
        """Get a conversation's SIP trace

        Returns the SIP messages exchanged with the carrier. They are available during the conversation,
        and afterwards if they were stored, usually for failed calls. Credentials are removed and the
        carrier is hidden: hosts, addresses and other values not known to be safe appear as `…` or as
        addresses reserved for documentation. Requires the `calls:read` scope.

        If the trace was not stored, a 404 with the code `sip_trace_not_kept` names the setting that
        controls this.

        :param format: The output format. Default: `json`.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/conversations/{part(conversation_id)}/sip",
            query={"format": format},
        )

    def start_media_stream(
        self,
        conversation_id: str,
        body: t.NewMediaStream,
        *,
        idempotency_key: str | None = None,
    ) -> t.MediaStream:
        """Start a media stream

        Connects an answered call to a WebSocket, and responds once it is connected. If that fails, the
        call is unchanged. Any call can have a listen-only stream. A two-way stream needs a contact
        centre call, and takes the customer out of their flow, queue or conversation with an agent. A
        conversation has at most 4 streams. Requires the `calls:dial`, `calls:read` and `recordings:read`
        scopes.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/conversations/{part(conversation_id)}/streams",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def stop_media_stream(
        self,
        conversation_id: str,
        stream_sid: str,
        body: t.MediaStreamHandover,
    ) -> None:
        """Stop a media stream

        Ends a stream that a flow or the API started. For a two-way stream, the body can hand the caller
        over. Requires the `calls:dial` and `calls:read` scopes.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/conversations/{part(conversation_id)}/streams/{part(stream_sid)}/stop",
            json=body,
        )

    def get_timeline(
        self,
        conversation_id: str,
    ) -> t.ConversationTimeline:
        """Get a conversation's timeline

        Returns the ordered history of a queued, active or ended conversation of any type: the request,
        the policy decision, leg events, prompts, key presses, media quality, recordings and callback
        attempts. Requires the `calls:read` scope. Recordings and callbacks are included only if the
        credential can read them.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/conversations/{part(conversation_id)}/timeline",
        )

    def list_do_not_call(
        self,
        *,
        number: str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.DoNotCall, t.DoNotCallPage]:
        """List do-not-call numbers

        Returns a page of the account's do-not-call list, newest first. Filter by number to check
        whether it is listed. Requires the `calls:read` scope.

        :param number: Filter by number, in any format.
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "numbers",
            "GET",
            "/api/v1/do-not-call",
            query={"number": number, "limit": limit, "cursor": cursor},
        )

    def add_do_not_call(
        self,
        body: t.NewDoNotCall,
    ) -> t.AddedDoNotCall:
        """Add a do-not-call number

        Once this request returns, the account's notifications, batches and campaigns no longer dial the
        number. A call in progress continues. An existing entry is unchanged. Verification codes and
        click-to-call ignore the list, because the callee requested the call. Requires the
        `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            "/api/v1/do-not-call",
            json=body,
        )

    def preview_do_not_call(
        self,
        body: Binary,
    ) -> t.ListPreview:
        """Preview a do-not-call file

        Parses a file as an upload would, without storing it. Returns its columns, first numbers, counts
        and rejected rows. Requires the `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            "/api/v1/do-not-call/preview",
            data=body,
            media_type="text/csv",
        )

    def upload_do_not_call(
        self,
        body: Binary,
    ) -> t.UploadedDoNotCall:
        """Upload do-not-call numbers

        The body is a CSV, text or .xlsx file of at most 16 MiB. Number columns are detected by their
        headers or contents. Each phone number is either added or reported in `reasons`. Requires the
        `notices:send` scope.
        """
        return self._transport.json(
            "POST",
            "/api/v1/do-not-call/upload",
            data=body,
            media_type="text/csv",
        )

    def remove_do_not_call(
        self,
        number: str,
    ) -> None:
        """Remove a do-not-call number

        Allows calls to the number again. Campaigns that already skipped it do not retry it. Requires
        the `notices:send` scope.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/do-not-call/{part(number)}",
        )

    def create_flow_call(
        self,
        body: t.NewFlowCall,
        *,
        idempotency_key: str | None = None,
    ) -> t.AcceptedFlowCall:
        """Dial a customer into a flow

        The call waits for a free channel like a voice notification, and the do-not-call list and
        frequency caps apply. Requires the `calls:dial` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/flow-calls",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def simulate_flow(
        self,
        body: t.FlowSimulationRequest,
    ) -> t.FlowSimulation:
        """Simulate a call through a flow

        Runs a stored or draft flow until it needs another input. To continue, send the request again
        with that input added. Makes no call and no HTTP request. Requires the `settings:read` scope.
        """
        return self._transport.json(
            "POST",
            "/api/v1/flow-simulations",
            json=body,
        )

    def validate_flow(
        self,
        body: t.FlowDraft,
    ) -> t.FlowValidation:
        """Validate a flow

        Lists a draft's problems, including unknown references and routing loops, without saving it.
        Type errors come first, one per step. Requires the `settings:read` scope.
        """
        return self._transport.json(
            "POST",
            "/api/v1/flow-validations",
            json=body,
        )

    def list_flows(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.FlowResource, t.FlowResources]:
        """List flows

        A flow is an IVR made of linked steps that play messages and collect input. Unreachable steps and endless loops are rejected.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/flows",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_flow(
        self,
        flow: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete a flow

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/flows/{part(flow)}",
            headers={"If-Match": if_match},
        )

    def get_flow(
        self,
        flow: str,
    ) -> t.FlowResource:
        """Get a flow

        A flow is an IVR made of linked steps that play messages and collect input. Unreachable steps and endless loops are rejected.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/flows/{part(flow)}",
        )

    def put_flow(
        self,
        flow: str,
        body: t.FlowDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.FlowWritten | t.ResourceChanges:
        """Create or update a flow

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/flows/{part(flow)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_flow(
        self,
        flow: str,
    ) -> t.FlowResource:
        """Detach a flow from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/flows/{part(flow)}/detach",
        )

    def roll_back_flow(
        self,
        flow: str,
        body: t.FlowRollback,
        *,
        if_match: int | str | None = None,
    ) -> t.FlowVersion:
        """Roll back a flow

        Validates an earlier document and saves it as a new version. Calls in progress keep their
        version. Requires the `settings:write` scope.

        :param if_match: Roll back only if this is the current version.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/flows/{part(flow)}/rollback",
            json=body,
            headers={"If-Match": if_match},
        )

    def list_flow_versions(
        self,
        flow: str,
    ) -> Pages[t.FlowVersion, t.FlowVersionList]:
        """List a flow's versions

        Returns the last 50 versions with their documents. Requires the `settings:read` scope.
        """
        return self._transport.pages(
            "versions",
            "GET",
            f"/api/v1/flows/{part(flow)}/versions",
        )

    def list_inbound_numbers(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.InboundNumberResource, t.InboundNumberResources]:
        """List inbound numbers

        An inbound number receives calls for the account. The operator assigns and removes it. The account chooses where its calls go.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/inbound-numbers",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_inbound_number(
        self,
        inbound_number: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete an inbound number

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/inbound-numbers/{part(inbound_number)}",
            headers={"If-Match": if_match},
        )

    def get_inbound_number(
        self,
        inbound_number: str,
    ) -> t.InboundNumberResource:
        """Get an inbound number

        An inbound number receives calls for the account. The operator assigns and removes it. The account chooses where its calls go.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/inbound-numbers/{part(inbound_number)}",
        )

    def put_inbound_number(
        self,
        inbound_number: str,
        body: t.InboundNumberDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.InboundNumberWritten | t.ResourceChanges:
        """Create or update an inbound number

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/inbound-numbers/{part(inbound_number)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_inbound_number(
        self,
        inbound_number: str,
    ) -> t.InboundNumberResource:
        """Detach an inbound number from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/inbound-numbers/{part(inbound_number)}/detach",
        )

    def list_invitations(
        self,
    ) -> Pages[t.Invitation, t.InvitationList]:
        """List invitations

        Links are not returned. Requires the `users:manage` scope.
        """
        return self._transport.pages(
            "invitations",
            "GET",
            "/api/v1/invitations",
        )

    def invite_user(
        self,
        body: t.NewInvitation,
        *,
        idempotency_key: str | None = None,
    ) -> t.InvitationLink:
        """Invite a user

        Returns a link where the user sets a password. If email is configured, the link is also emailed
        in the `Accept-Language` language (Chinese by default). The link is valid for one week and one
        use. A new invitation replaces the previous one. An account can have at most 1,000 users,
        including invited users. Requires the `users:manage` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/invitations",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def accept_link(
        self,
        body: t.Acceptance,
    ) -> t.SignedIn:
        """Accept a link

        Sets the recipient's password, signs them in as `signIn` does, and consumes the link.
        """
        return self._transport.json(
            "POST",
            "/api/v1/invitations/accept",
            json=body,
            anonymous=True,
        )

    def look_at_link(
        self,
        body: t.LinkToken,
    ) -> t.Link:
        """Inspect a link

        Returns the recipient of an invitation or password reset link, without consuming the link.
        """
        return self._transport.json(
            "POST",
            "/api/v1/invitations/look",
            json=body,
            anonymous=True,
        )

    def withdraw_invitation(
        self,
        invitation_id: str,
    ) -> None:
        """Revoke an invitation

        The invitation link stops working. Requires the `users:manage` scope.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/invitations/{part(invitation_id)}",
        )

    def list_jobs(
        self,
    ) -> Pages[t.JobQueue, t.JobQueues]:
        """List job queues

        Returns each queue's pending and running jobs across all nodes, its results and its last error.
        Requires the operator token.
        """
        return self._transport.pages(
            "queues",
            "GET",
            "/api/v1/jobs",
        )

    def list_dead_letters(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.DeadLetter, t.DeadLetterPage]:
        """List dead letters

        Returns background jobs that were abandoned after repeated failures or process crashes. Requires
        the operator token.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "deadLetters",
            "GET",
            "/api/v1/jobs/dead-letters",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_dead_letter(
        self,
        dead_letter_id: str,
    ) -> None:
        """Delete a dead letter

        Deletes the entry and its failure count. Scheduled jobs keep their schedule. Requires the
        operator token.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/jobs/dead-letters/{part(dead_letter_id)}",
        )

    def run_dead_letter(
        self,
        dead_letter_id: str,
    ) -> None:
        """Retry a dead letter

        Removes the job from the list and runs it immediately. One more failure returns it to the list.
        A failed export is written again. Requires the operator token.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/jobs/dead-letters/{part(dead_letter_id)}/run",
        )

    def list_job_schedules(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.JobSchedule, t.JobSchedulePage]:
        """List cron schedules

        Returns the recurring campaigns and exports of all accounts with their next run times. Requires
        the operator token.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "schedules",
            "GET",
            "/api/v1/jobs/schedules",
            query={"limit": limit, "cursor": cursor},
        )

    def run_job(
        self,
        job_queue: str,
    ) -> None:
        """Run a job now

        Runs the job in addition to its schedule. Requires the operator token.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/jobs/{part(job_queue)}/run",
        )

    def list_live_conversations(
        self,
        *,
        limit: int | None = None,
    ) -> Pages[t.LiveConversation, t.LiveConversations]:
        """List live conversations

        Returns the account's active conversations of all types on all nodes, newest first. Queued
        conversations are excluded. Requires the `calls:read` scope.

        :param limit: The page size, 1 to 500.
        """
        return self._transport.pages(
            "conversations",
            "GET",
            "/api/v1/live-conversations",
            query={"limit": limit},
        )

    def get_me(
        self,
    ) -> t.Me:
        """Get the current user

        Returns the signed-in user with their current role and scopes.
        """
        return self._transport.json(
            "GET",
            "/api/v1/me",
        )

    def mint_agent_token(
        self,
    ) -> t.AgentToken:
        """Get a PhoneKit token for my agent

        Returns a token for the agent whose `user` is the signed-in user.
        """
        return self._transport.json(
            "POST",
            "/api/v1/me/agent-token",
        )

    def change_my_password(
        self,
        body: t.NewPassword,
    ) -> None:
        """Change your password

        Also ends your other sessions.
        """
        return self._transport.json(
            "PUT",
            "/api/v1/me/password",
            json=body,
        )

    def remove_second_factor(
        self,
        body: t.OwnPassword,
    ) -> None:
        """Turn off two-factor authentication

        Afterwards, sign-in requires only the password.
        """
        return self._transport.json(
            "DELETE",
            "/api/v1/me/second-factor",
            json=body,
        )

    def begin_second_factor(
        self,
        body: t.OwnPassword,
    ) -> t.SecondFactor:
        """Set up two-factor authentication

        Returns the secret for an authenticator app (TOTP, RFC 6238). It takes effect once confirmed.
        Your password is required, so that a stolen access token cannot lock you out.
        """
        return self._transport.json(
            "POST",
            "/api/v1/me/second-factor",
            json=body,
        )

    def confirm_second_factor(
        self,
        body: t.FirstCode,
    ) -> t.RecoveryCodes:
        """Confirm two-factor authentication

        Send the first code from the app. From then on, sign-in requires a code. Returns ten recovery
        codes to use if you lose the app.
        """
        return self._transport.json(
            "POST",
            "/api/v1/me/second-factor/confirm",
            json=body,
        )

    def list_media_documents(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.MediaResource, t.MediaResources]:
        """List audio file documents

        An audio file's resource document and its manager. Its key is `{appid}/{mediaName}`, with the slash written as `%2F` in paths. Use the media operations to upload or download the audio.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/media-documents",
            query={"limit": limit, "cursor": cursor},
        )

    def get_media_document(
        self,
        recording: str,
    ) -> t.MediaResource:
        """Get an audio file document

        An audio file's resource document and its manager. Its key is `{appid}/{mediaName}`, with the slash written as `%2F` in paths. Use the media operations to upload or download the audio.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/media-documents/{part(recording)}",
        )

    def put_media_document(
        self,
        recording: str,
        body: t.MediaDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.MediaWritten | t.ResourceChanges:
        """Create or update an audio file document

        Creates or replaces an audio file's document. `sha256` must identify a file that is already in one of the account's libraries. Add new files by upload or with `yunling apply`. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/media-documents/{part(recording)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_media_document(
        self,
        recording: str,
    ) -> t.MediaResource:
        """Detach an audio file document from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/media-documents/{part(recording)}/detach",
        )

    def list_message_templates(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.MessageTemplateResource, t.MessageTemplateResources]:
        """List message templates

        A message template is a saved text with variables. Notifications, batches and campaigns use it with the content type `template`.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/message-templates",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_message_template(
        self,
        template: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete a message template

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/message-templates/{part(template)}",
            headers={"If-Match": if_match},
        )

    def get_message_template(
        self,
        template: str,
    ) -> t.MessageTemplateResource:
        """Get a message template

        A message template is a saved text with variables. Notifications, batches and campaigns use it with the content type `template`.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/message-templates/{part(template)}",
        )

    def put_message_template(
        self,
        template: str,
        body: t.MessageTemplateDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.MessageTemplateWritten | t.ResourceChanges:
        """Create or update a message template

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/message-templates/{part(template)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_message_template(
        self,
        template: str,
    ) -> t.MessageTemplateResource:
        """Detach a message template from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/message-templates/{part(template)}/detach",
        )

    def remove_operator_second_factor(
        self,
        email: str,
    ) -> None:
        """Reset an operator's two-factor authentication

        Use this when an operator has lost their authenticator; operators belong to no account that
        could manage them. They sign in with only their password until they set it up again. For
        platform operators only.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/operators/{part(email)}/second-factor",
        )

    def get_overview(
        self,
        *,
        hours: int | None = None,
    ) -> t.Overview:
        """Get the account overview

        Returns active calls, calls per hour, failing callbacks and recent failures with their reasons.
        The response time does not depend on call volume. Requires the `calls:read` scope. Callbacks are
        included only if the credential can read them.

        :param hours: The number of hours to return, 1 to 744. Default: 24.
        """
        return self._transport.json(
            "GET",
            "/api/v1/overview",
            query={"hours": hours},
        )

    def request_password_reset(
        self,
        body: t.ForgottenPassword,
    ) -> None:
        """Request a password reset

        Emails one reset link for each account that the address belongs to, in the `Accept-Language`
        language (Chinese by default). A link is valid for one day and one use. The response is the same
        for an unknown address. Fails if email is not configured (see `getSignInOptions`).
        """
        return self._transport.json(
            "POST",
            "/api/v1/password-resets",
            json=body,
            anonymous=True,
        )

    def get_policy(
        self,
    ) -> t.Policy:
        """Get effective limits

        Returns the account's current limits and defaults, each with its source. Requires the
        `settings:read` scope.
        """
        return self._transport.json(
            "GET",
            "/api/v1/policy",
        )

    def list_prompt_packs(
        self,
    ) -> Pages[t.PromptPack, t.PromptPacks]:
        """List prompt packs

        Returns the voices used to speak numbers, amounts, dates and times. Requires the `settings:read`
        scope.
        """
        return self._transport.pages(
            "promptPacks",
            "GET",
            "/api/v1/prompt-packs",
        )

    def list_pronunciations(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.PronunciationResource, t.PronunciationResources]:
        """List pronunciations

        A pronunciation replaces a word in every text before it is synthesised. Its key is the word, percent-encoded in paths.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/pronunciations",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_pronunciation(
        self,
        word: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete a pronunciation

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/pronunciations/{part(word)}",
            headers={"If-Match": if_match},
        )

    def get_pronunciation(
        self,
        word: str,
    ) -> t.PronunciationResource:
        """Get a pronunciation

        A pronunciation replaces a word in every text before it is synthesised. Its key is the word, percent-encoded in paths.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/pronunciations/{part(word)}",
        )

    def put_pronunciation(
        self,
        word: str,
        body: t.PronunciationDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.PronunciationWritten | t.ResourceChanges:
        """Create or update a pronunciation

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/pronunciations/{part(word)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_pronunciation(
        self,
        word: str,
    ) -> t.PronunciationResource:
        """Detach a pronunciation from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/pronunciations/{part(word)}/detach",
        )

    def get_queue_calls(
        self,
    ) -> t.QueueCalls:
        """List pending queue calls

        Includes promised call-backs. Requires the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            "/api/v1/queue-calls",
        )

    def create_queue_call(
        self,
        body: t.NewQueueCall,
        *,
        idempotency_key: str | None = None,
    ) -> t.AcceptedQueueCall:
        """Dial a customer into a queue

        The customer is dialled once, when the queue is open, an agent is free and no caller is waiting.
        A queue holds at most 10,000 such calls, for up to 10 days. Requires the `calls:dial` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/queue-calls",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def cancel_queue_call(
        self,
        queue_call_id: str,
    ) -> None:
        """Cancel a queue call

        Cancels a queue call that has not been dialled yet. No CDR is written. Requires the `calls:dial`
        scope. A user with the role `agent` can cancel only the calls that they created.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/queue-calls/{part(queue_call_id)}",
        )

    def list_queues(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.QueueResource, t.QueueResources]:
        """List queues

        A queue holds callers until an agent is free. It defines the routing strategy, hold audio, maximum wait and overflow destinations.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/queues",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_queue(
        self,
        queue: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete a queue

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/queues/{part(queue)}",
            headers={"If-Match": if_match},
        )

    def get_queue(
        self,
        queue: str,
    ) -> t.QueueResource:
        """Get a queue

        A queue holds callers until an agent is free. It defines the routing strategy, hold audio, maximum wait and overflow destinations.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/queues/{part(queue)}",
        )

    def put_queue(
        self,
        queue: str,
        body: t.QueueDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.QueueWritten | t.ResourceChanges:
        """Create or update a queue

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/queues/{part(queue)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_queue(
        self,
        queue: str,
    ) -> t.QueueResource:
        """Detach a queue from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/queues/{part(queue)}/detach",
        )

    def list_recordings(
        self,
        *,
        application: str | None = None,
        conversation_id: str | None = None,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.Recording, t.RecordingPage]:
        """List recordings

        Returns a page of the account's call recordings, newest first. Filters are combined with AND.
        Requires the `recordings:read` scope.

        :param application: Filter by application.
        :param conversation_id: Filter by conversation.
        :param since: Started at or after this time (RFC 3339).
        :param until: Started before this time (RFC 3339).
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "recordings",
            "GET",
            "/api/v1/recordings",
            query={"application": application, "conversationId": conversation_id, "since": since, "until": until, "limit": limit, "cursor": cursor},
        )

    def get_recording(
        self,
        recording_id: str,
    ) -> t.Recording:
        """Get a recording

        Returns a call recording's metadata. Requires the `recordings:read` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/recordings/{part(recording_id)}",
        )

    def get_recording_audio(
        self,
        recording_id: str,
        *,
        range: str | None = None,
    ) -> Answer:
        """Download a recording

        Returns the audio file, or the part specified by `Range`. Requires the `recordings:read` scope.

        :param range: A single byte range, such as `bytes=0-65535`.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/recordings/{part(recording_id)}/audio",
            headers={"Range": range},
        )

    def get_agent_report(
        self,
        *,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
    ) -> t.AgentReport:
        """Get the agent report

        Calls, handle time and time in each activity, for up to 366 days. Requires the `calls:read`
        scope.

        :param since: The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        :param until: The exclusive end (RFC 3339). Default: now.
        """
        return self._transport.json(
            "GET",
            "/api/v1/reports/agents",
            query={"since": since, "until": until},
        )

    def download_agent_report(
        self,
        *,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
    ) -> Answer:
        """Download the agent report

        The agent report as CSV, with the same limit. Requires the `calls:read` scope.

        :param since: The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        :param until: The exclusive end (RFC 3339). Default: now.
        """
        return self._transport.file(
            "GET",
            "/api/v1/reports/agents.csv",
            query={"since": since, "until": until},
        )

    def get_queue_report(
        self,
        *,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
        interval: t.ReportInterval | None = None,
        queue: str | None = None,
    ) -> t.QueueReport:
        """Get the queue report

        Service level, abandon rate and handle time by queue and interval. Covers up to 366 days by day,
        and 31 days otherwise. Requires the `calls:read` scope.

        :param since: The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        :param until: The exclusive end (RFC 3339). Default: now.
        :param interval: Default: `hour`.
        :param queue: Only this queue.
        """
        return self._transport.json(
            "GET",
            "/api/v1/reports/queues",
            query={"since": since, "until": until, "interval": interval, "queue": queue},
        )

    def download_queue_report(
        self,
        *,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
        interval: t.ReportInterval | None = None,
        queue: str | None = None,
    ) -> Answer:
        """Download the queue report

        The queue report as CSV, with the same limits. Requires the `calls:read` scope.

        :param since: The start (RFC 3339). Default: midnight before `until`, in the account's zone.
        :param until: The exclusive end (RFC 3339). Default: now.
        :param interval: Default: `hour`.
        :param queue: Only this queue.
        """
        return self._transport.file(
            "GET",
            "/api/v1/reports/queues.csv",
            query={"since": since, "until": until, "interval": interval, "queue": queue},
        )

    def list_requests(
        self,
        *,
        path: str | None = None,
        method: str | None = None,
        status: int | None = None,
        code: str | None = None,
        request_id: str | None = None,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.LoggedRequest, t.LoggedRequestPage]:
        """List API requests

        Returns the account's recent requests to both APIs, newest first. The operator sets the
        retention with `request_log.keep_days`. Console actions are excluded, and only some requests are
        logged under heavy load. A request appears within about two seconds. Filters are combined with
        AND. Only `requestId` and the time range use an index. Other filters scan up to 50,000 requests
        per page, so a short or empty page can still have a `nextCursor`. Requires the `audit:read`
        scope.

        :param path: Filter by path prefix.
        :param method: Filter by HTTP method.
        :param status: Filter by HTTP status.
        :param code: Filter by `code` or `errorCode`.
        :param request_id: Filter by `x-request-id`, or by the `requestid` or `conversationSid` returned.
        :param since: Received at or after this time (RFC 3339).
        :param until: Received before this time (RFC 3339).
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "requests",
            "GET",
            "/api/v1/requests",
            query={"path": path, "method": method, "status": status, "code": code, "requestId": request_id, "since": since, "until": until, "limit": limit, "cursor": cursor},
        )

    def list_routes(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.RouteResource, t.RouteResources]:
        """List routes

        A route selects the trunks for numbers with a given prefix. For platform operators only.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/routes",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_route(
        self,
        prefix: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete a route

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/routes/{part(prefix)}",
            headers={"If-Match": if_match},
        )

    def get_route(
        self,
        prefix: str,
    ) -> t.RouteResource:
        """Get a route

        A route selects the trunks for numbers with a given prefix. For platform operators only.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/routes/{part(prefix)}",
        )

    def put_route(
        self,
        prefix: str,
        body: t.RouteDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.RouteWritten | t.ResourceChanges:
        """Create or update a route

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/routes/{part(prefix)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_route(
        self,
        prefix: str,
    ) -> t.RouteResource:
        """Detach a route from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/routes/{part(prefix)}/detach",
        )

    def list_schedules(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.ScheduleResource, t.ScheduleResources]:
        """List schedules

        A schedule defines business hours, holidays and make-up workdays.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/schedules",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_schedule(
        self,
        schedule: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete a schedule

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/schedules/{part(schedule)}",
            headers={"If-Match": if_match},
        )

    def get_schedule(
        self,
        schedule: str,
    ) -> t.ScheduleResource:
        """Get a schedule

        A schedule defines business hours, holidays and make-up workdays.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/schedules/{part(schedule)}",
        )

    def put_schedule(
        self,
        schedule: str,
        body: t.ScheduleDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.ScheduleWritten | t.ResourceChanges:
        """Create or update a schedule

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/schedules/{part(schedule)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_schedule(
        self,
        schedule: str,
    ) -> t.ScheduleResource:
        """Detach a schedule from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/schedules/{part(schedule)}/detach",
        )

    def list_sessions(
        self,
    ) -> Pages[t.Session, t.SessionList]:
        """List your sessions

        Returns the current user's sessions. A user can have at most 100; a further sign-in ends the
        oldest.
        """
        return self._transport.pages(
            "sessions",
            "GET",
            "/api/v1/sessions",
        )

    def sign_in(
        self,
        body: t.Credentials,
    ) -> t.SignedIn:
        """Sign in

        Authenticates with email and password. Returns an access token for the `Authorization` header
        and sets a refresh cookie. An error does not reveal which credential was wrong.
        """
        return self._transport.json(
            "POST",
            "/api/v1/sessions",
            json=body,
            anonymous=True,
        )

    def end_session(
        self,
        session_id: str,
    ) -> None:
        """Sign out

        Ends one of the current user's sessions immediately.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/sessions/{part(session_id)}",
        )

    def get_sign_in_options(
        self,
    ) -> t.SignInOptions:
        """List sign-in options

        Returns the options available in addition to email and password.
        """
        return self._transport.json(
            "GET",
            "/api/v1/sign-in-options",
            anonymous=True,
        )

    def preview_speech(
        self,
        body: t.SpeechRequest,
    ) -> Answer:
        """Synthesise a text

        Returns a WAV file of the text as callees hear it, with the account's pronunciations applied.
        To keep it, upload it as an audio file. It counts towards the account's text-to-speech limit.
        Fails with `speech_not_set_up` if the operator has not configured a provider. Requires the
        `media:write` scope.
        """
        return self._transport.file(
            "POST",
            "/api/v1/speech",
            json=body,
        )

    def list_sub_accounts(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.AccountResource, t.AccountResources]:
        """List sub-accounts

        A sub-account has its own token, applications and call records. Its calls count towards the parent account's concurrency and CPS limits. Requires the `accounts:manage` scope. To act in a sub-account, name it in `Yunling-Account`.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/sub-accounts",
            query={"limit": limit, "cursor": cursor},
        )

    def create_sub_account(
        self,
        body: t.NewAccount,
        *,
        idempotency_key: str | None = None,
    ) -> t.AccountWritten:
        """Create a sub-account

        The ID and secrets are generated. Secrets are returned only once: a retry with the same `Idempotency-Key` returns the same resource without them.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            "/api/v1/sub-accounts",
            json=body,
            creates=True,
            idempotency_key=idempotency_key,
        )

    def delete_sub_account(
        self,
        sub_account: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete a sub-account

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/sub-accounts/{part(sub_account)}",
            headers={"If-Match": if_match},
        )

    def get_sub_account(
        self,
        sub_account: str,
    ) -> t.AccountResource:
        """Get a sub-account

        A sub-account has its own token, applications and call records. Its calls count towards the parent account's concurrency and CPS limits. Requires the `accounts:manage` scope. To act in a sub-account, name it in `Yunling-Account`.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/sub-accounts/{part(sub_account)}",
        )

    def put_sub_account(
        self,
        sub_account: str,
        body: t.AccountDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.AccountWritten | t.ResourceChanges:
        """Create or update a sub-account

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/sub-accounts/{part(sub_account)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_sub_account(
        self,
        sub_account: str,
    ) -> t.AccountResource:
        """Detach a sub-account from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/sub-accounts/{part(sub_account)}/detach",
        )

    def get_system(
        self,
    ) -> t.SystemStatus:
        """Get the system status

        Returns the status of nodes, database, disk and calls. For platform operators only.
        """
        return self._transport.json(
            "GET",
            "/api/v1/system",
        )

    def list_system_audit(
        self,
        *,
        account_sid: str | None = None,
        who: str | None = None,
        action: str | None = None,
        object: str | None = None,
        since: datetime | str | None = None,
        until: datetime | str | None = None,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.AuditEntry, t.AuditPage]:
        """List audit log entries as the operator

        Returns the changes made in all accounts and in the platform itself, newest first. For platform
        operators only.

        :param account_sid: Filter by account.
        :param who: Filter by part of the actor's name.
        :param action: Filter by action prefix.
        :param object: Filter by object prefix.
        :param since: Only changes at or after this time (RFC 3339).
        :param until: Only changes before this time (RFC 3339).
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "entries",
            "GET",
            "/api/v1/system/audit",
            query={"accountSid": account_sid, "who": who, "action": action, "object": object, "since": since, "until": until, "limit": limit, "cursor": cursor},
        )

    def rotate_account_token(
        self,
    ) -> t.RotatedToken:
        """Rotate the account token

        The old token stops working immediately. API keys are unaffected. Requires the account token,
        because an API key would gain permissions.
        """
        return self._transport.json(
            "POST",
            "/api/v1/token/rotate",
        )

    def list_trunk_documents(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.TrunkResource, t.TrunkResources]:
        """List trunk documents

        A trunk's connection settings and capabilities. For platform operators only.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/trunk-documents",
            query={"limit": limit, "cursor": cursor},
        )

    def delete_trunk_document(
        self,
        trunk: str,
        *,
        if_match: int | str | None = None,
    ) -> None:
        """Delete a trunk document

        Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first.

        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/trunk-documents/{part(trunk)}",
            headers={"If-Match": if_match},
        )

    def get_trunk_document(
        self,
        trunk: str,
    ) -> t.TrunkResource:
        """Get a trunk document

        A trunk's connection settings and capabilities. For platform operators only.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/trunk-documents/{part(trunk)}",
        )

    def put_trunk_document(
        self,
        trunk: str,
        body: t.TrunkDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.TrunkWritten | t.ResourceChanges:
        """Create or update a trunk document

        Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/trunk-documents/{part(trunk)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_trunk_document(
        self,
        trunk: str,
    ) -> t.TrunkResource:
        """Detach a trunk document from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/trunk-documents/{part(trunk)}/detach",
        )

    def list_trunks(
        self,
    ) -> Pages[t.Trunk, t.TrunkList]:
        """List trunks

        Returns every trunk's state, load and counters, as seen by the responding node. Requires the
        operator token.
        """
        return self._transport.pages(
            "trunks",
            "GET",
            "/api/v1/trunks",
        )

    def get_trunk(
        self,
        name: str,
    ) -> t.Trunk:
        """Get a trunk

        Returns the trunk's state, load and counters, as seen by the responding node. Requires the
        operator token.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/trunks/{part(name)}",
        )

    def drain_trunk(
        self,
        name: str,
    ) -> t.Trunk:
        """Drain a trunk

        Within a second, all nodes stop sending new calls to the trunk. Calls in progress continue.
        Draining persists across restarts until the trunk is resumed. Repeating the request has no
        effect. A call request gets `-6` if all its eligible trunks are down or draining. Requires the
        operator token.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/trunks/{part(name)}/drain",
        )

    def resume_trunk(
        self,
        name: str,
    ) -> t.Trunk:
        """Resume a trunk

        Sends new calls to the trunk again. Has no effect unless the trunk is draining. Requires the
        operator token.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/trunks/{part(name)}/resume",
        )

    def get_usage(
        self,
        *,
        month: str | None = None,
        application: str | None = None,
    ) -> t.MonthlyUsage:
        """Get monthly usage

        Returns calls, talk time and billable minutes by day, application and call type. Usage is kept
        for 400 days, even if the call records are deleted sooner. Requires the `calls:read` scope.

        :param month: A month in the account's time zone, such as `2026-11`. Default: the current month.
        :param application: Filter by application.
        """
        return self._transport.json(
            "GET",
            "/api/v1/usage",
            query={"month": month, "application": application},
        )

    def list_user_documents(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.UserResource, t.UserResources]:
        """List user documents

        A user's resource document and its manager. Users are created by invitation, and passwords are never returned. Requires the `users:manage` scope.

        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/user-documents",
            query={"limit": limit, "cursor": cursor},
        )

    def get_user_document(
        self,
        email: str,
    ) -> t.UserResource:
        """Get a user document

        A user's resource document and its manager. Users are created by invitation, and passwords are never returned. Requires the `users:manage` scope.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/user-documents/{part(email)}",
        )

    def put_user_document(
        self,
        email: str,
        body: t.UserDocument,
        *,
        plan: bool | None = None,
        if_match: int | str | None = None,
        if_none_match: Literal["*"] | None = None,
    ) -> t.UserWritten | t.ResourceChanges:
        """Create or update a user document

        Replaces the user's document. As when updating a user, you cannot grant permissions that you lack or demote the last owner. It cannot create a user or set a password. Use `plan=true` to preview the changes without applying them.

        :param plan: Returns the planned changes without applying them.
        :param if_match: The expected `ETag`, or `*`. A mismatch fails with `conflict`.
        :param if_none_match: Send `*` to create only. An existing name fails with `already_exists`.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/user-documents/{part(email)}",
            json=body,
            query={"plan": plan},
            headers={"If-Match": if_match, "If-None-Match": if_none_match},
        )

    def detach_user_document(
        self,
        email: str,
    ) -> t.UserResource:
        """Detach a user document from its file set

        The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/user-documents/{part(email)}/detach",
        )

    def list_users(
        self,
    ) -> Pages[t.User, t.UserList]:
        """List users

        Returns all users. An account can have at most 1,000, including invited users. Requires the
        `users:manage` scope.
        """
        return self._transport.pages(
            "users",
            "GET",
            "/api/v1/users",
        )

    def remove_user(
        self,
        email: str,
    ) -> None:
        """Delete a user

        The user's sessions end immediately. A user defined in a resource document can be disabled here,
        but not deleted. Requires the `users:manage` scope.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/users/{part(email)}",
        )

    def change_user(
        self,
        email: str,
        body: t.UserChange,
    ) -> None:
        """Update a user

        Changes apply immediately, including to open sessions. You cannot grant permissions that you
        lack, or demote the last owner. Requires the `users:manage` scope.
        """
        return self._transport.json(
            "PATCH",
            f"/api/v1/users/{part(email)}",
            json=body,
        )

    def reset_user_password(
        self,
        email: str,
        *,
        idempotency_key: str | None = None,
    ) -> t.PasswordReset:
        """Create a password reset link

        The link is valid for one day and one use. If email is configured, the link is also emailed in
        the `Accept-Language` language (Chinese by default). Otherwise, give it to the user yourself.
        Requires the `users:manage` scope.

        :param idempotency_key: Repeated with the same key, even by another process, it
            creates nothing twice. One is made up where none is given.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/users/{part(email)}/password-reset",
            creates=True,
            idempotency_key=idempotency_key,
        )

    def remove_user_second_factor(
        self,
        email: str,
    ) -> None:
        """Reset a user's two-factor authentication

        Use this when a user has lost their authenticator. They sign in with only their password until
        they set it up again. Requires the `users:manage` scope.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/users/{part(email)}/second-factor",
        )

    def list_voicemails(
        self,
        *,
        unheard: bool | None = None,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.Voicemail, t.VoicemailPage]:
        """List voicemail

        Returns voicemail messages, newest first. Requires the `recordings:read` scope.

        :param unheard: Only unheard messages.
        :param limit: The page size, 1 to 500.
        :param cursor: The `nextCursor` of the previous page.
        """
        return self._transport.pages(
            "voicemails",
            "GET",
            "/api/v1/voicemails",
            query={"unheard": unheard, "limit": limit, "cursor": cursor},
        )

    def delete_voicemail(
        self,
        recording_id: str,
    ) -> None:
        """Delete a voicemail

        Also deletes its audio. Requires the `settings:write` scope.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/voicemails/{part(recording_id)}",
        )

    def update_voicemail(
        self,
        recording_id: str,
        body: t.VoicemailUpdate,
    ) -> t.Voicemail:
        """Mark a voicemail as heard or unheard

        The mark is shared by the account's users. Requires the `recordings:read` scope.
        """
        return self._transport.json(
            "PUT",
            f"/api/v1/voicemails/{part(recording_id)}",
            json=body,
        )

    def get_wallboard(
        self,
    ) -> t.Wallboard:
        """Get the wallboard

        Returns the live state of every queue and agent. Requires the `calls:read` scope.
        """
        return self._transport.json(
            "GET",
            "/api/v1/wallboard",
        )
