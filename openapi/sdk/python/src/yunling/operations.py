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

        Addition: the application's conversations, those that run too, newest first, page by page. An
        API key needs the scope `calls:read`; a browser token sees what its subject has made.

        :param subject: Made by browser tokens of this subject.
        :param start_time: Accepted at this time or later: 14 digits in the account's zone.
        :param end_time: Accepted before this time: 14 digits in the account's zone.
        :param limit: The most conversations to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Connect two phones

        click2call: rings the caller, then the callee, and connects the two. The answer never waits
        for the telephone network; what happens is told by the callbacks `conversationStatus` and
        `conversationRecord`, and can be read at any time. At the limit of a trunk or of the account
        it is refused at once.

        Also taken with the path as the document prints it, behind `/{SoftVersion}`. An API key needs
        the scope `calls:dial`; a browser token dials within what it allows.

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
        """Read a conversation

        Addition: how it stands now, its legs, what has happened. An API key needs the scope
        `calls:read`; a browser token reads what its subject has made. Numbers of a conversation that
        was made with `maskedCallee` are masked without the scope `numbers:read`.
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
        """Cancel a conversation, or add a third party

        cancelCall: ends the conversation, in any state; the same again is answered the same.
        addCall: calls a third party into a conversation of two that are connected. The original
        callee's hang-up ends it for all; any other party's leaves the remaining two talking.

        An API key needs the scope `calls:dial`. A browser token cancels what its subject has made,
        and adds nobody.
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
        """Follow a conversation

        Addition: what has happened so far and what happens, as server-sent events, to the
        conversation's end or the token's. Of a conversation that runs on another node all is told at its
        end. At the limit of streams of the account or the conversation it is refused with 21005. An
        API key needs the scope `calls:read`; a browser token follows what its subject has made.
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
        """Send a voice notice to many numbers

        Calls every number once and plays the contents, within the limits of the account and of the
        lines; captchas and single notices go first. Every entry that is no duplicate gets a callback
        `noticeResult` of its own, also one that is no number. A request answered `0` is stored whole;
        one that was not never causes a call or a callback. `/api/v1/batches` shows how far it is,
        pauses, resumes and cancels it.

        The path is also taken behind `/{SoftVersion}`. An API key needs the scope `notices:send`.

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

        The account's calls that are over, newest first, page by page. Conditions are joined by "and";
        an empty one counts as absent. An API key needs the scope `calls:read`.

        :param appid: Of this application.
        :param requestid: Of this request.
        :param to: To this number.
        :param from_: With this line number shown.
        :param result: `0` answered, `1` not.
        :param starttime: Begun at this time or later: 14 digits in the account's zone.
        :param endtime: Begun before this time: 14 digits in the account's zone.
        :param limit: The most calls to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Read a call

        One call, waiting, under way or over. An API key needs the scope `calls:read`.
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
        """Send a voice captcha

        Calls one number and spells a code, twice. Captchas go before notices and batches; one that
        finds no free line within seconds fails. The answer never waits for the telephone network: a
        request answered `0` is stored, its result comes as the callback `captchaResult`. A request
        that was not answered `0` never causes a call or a callback.

        The path is also taken behind `/{SoftVersion}`. An API key needs the scope `notices:send`.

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
        """Send a voice notice

        Calls one number and plays the contents. The answer never waits for the telephone network: a
        request answered `0` is stored, its result comes as the callback `noticeResult` and can be
        read at any time. A request that was not answered `0` never causes a call or a callback.

        The path is also taken behind `/{SoftVersion}`, any 1 to 16 of `A-Za-z0-9._-`. An API key
        needs the scope `notices:send`.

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
        """Read a voice notice

        The request, how far it is, and its calls. An API key needs the scope `calls:read`.

        :param limit: The most calls to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        An account is a tenant. For the platform's operator.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/accounts",
            query={"limit": limit, "cursor": cursor},
        )

    def create_account(
        self,
        body: t.AccountDocument,
        *,
        idempotency_key: str | None = None,
    ) -> t.AccountWritten:
        """Make an account

        Its identifier is minted, and so are its secrets, which are told this once: a repeat with the same `Idempotency-Key` gives the same resource without them.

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
        """Read a conversation's SIP messages as the operator

        The same with everything but credentials: hosts, addresses, every header. For the platform's
        operator.

        :param format: How they are given; `json` where nothing is said.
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

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read an account

        An account is a tenant. For the platform's operator.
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
        """Make or change an account

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take an account out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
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

        Scope `calls:read`.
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

        Does what the PhoneKit function of the same name does. Events go to the agent's pages and to
        the application's `agent_url`. A user acts only as their own agent; a supervisor may also
        change another agent's status. Scope `calls:dial`.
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

        An agent talks to callers: his telephones, the queues whose calls he takes, and what he knows.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read an agent

        An agent talks to callers: his telephones, the queues whose calls he takes, and what he knows.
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
        """Make or change an agent

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take an agent out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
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

        Newest first. The agent was signed off between periods. Needs the scope `calls:read`.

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

        Without their secrets. Needs the scope `keys:manage`.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Mint an API key

        It works as the Basic password of its account on the published surface, and as a bearer here.
        Needs the scope `keys:manage`, and every scope that the new key is to have; a key that is bound to
        addresses mints only such as are bound to them too. An account has at most 100 keys that are not
        revoked.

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

        From now on it authenticates nobody. A second time changes nothing. Needs the scope
        `keys:manage`.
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

        An application is what sends requests: it has its own callback addresses, signing secret, media library and rules.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/applications",
            query={"limit": limit, "cursor": cursor},
        )

    def create_application(
        self,
        body: t.ApplicationDocument,
        *,
        idempotency_key: str | None = None,
    ) -> t.ApplicationWritten:
        """Make an application

        Its identifier is minted, and so are its secrets, which are told this once: a repeat with the same `Idempotency-Key` gives the same resource without them.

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

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read an application

        An application is what sends requests: it has its own callback addresses, signing secret, media library and rules.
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
        """Make or change an application

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take an application out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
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
        """List recordings

        An application's media library by name, page by page. Needs the scope `media:read`.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Delete a recording

        Refused with `media_in_use` while calls that wait or run play it, and with `conflict` where a
        file set of `yunling apply` manages it. Needs the scope `media:write`.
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
        """Read a recording's facts

        What was found in the file and how loud it is. Needs the scope `media:read`.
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
        """Upload a recording

        The body is the file: WAV (PCM, float, A-law, µ-law), MP3, AAC (M4A), Ogg Vorbis or FLAC, told by its
        content. It is mixed to mono, resampled to 8 kHz and brought to one loudness. A recording that
        had the name is replaced; calls that have begun keep what they began with. The same file again
        changes nothing, so an upload may simply be repeated. Needs the scope `media:write`.

        :param normalise: Whether it is brought to the usual loudness; it is where nothing is said.
        :param if_match: The `ETag` that is to be replaced: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `media_exists`.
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
        """Download a recording

        The file as it was uploaded, byte for byte. Needs the scope `media:read`.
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
        """Listen to a recording

        As callees hear it: a WAV file of what is sent in G.711. Needs the scope `media:read`.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/applications/{part(appid)}/media/{part(media_name)}/preview.wav",
        )

    def retire_webhook_secret(
        self,
        appid: str,
    ) -> None:
        """Retire an application's old webhook secret

        Ends a rotation: callbacks are signed with the newest secret alone. Where there is only one,
        it changes nothing. Needs the scope `keys:manage`.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/applications/{part(appid)}/webhook-secret/retire",
        )

    def rotate_webhook_secret(
        self,
        appid: str,
    ) -> t.RotatedSecret:
        """Rotate an application's webhook secret

        From now on every callback carries two signatures, by the fresh secret and by the one before
        it, until the old one is retired: a receiver may change at any time in between. While two are
        in force a third is refused with `conflict`. Needs the scope `keys:manage`.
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
        """Mint a browser token

        For a web page that dials: your back end asks for it, the page shows it as a bearer. It dials
        in one application, and cancels, reads and follows what its subject has made; nothing else. It
        dies with the credential that minted it: revoke that API key, or rotate the account's token.
        Needs the scope `calls:dial`.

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

        A three-way merge between what a file set applied last, what is stored, and what its files say
        now: an unchanged file does nothing, what was changed elsewhere stays, a field changed on both
        sides is a conflict. Needs the operator's token.

        :param plan: Only say what would be done.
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
        """List changes

        Who changed what in the account, newest first. Conditions are joined by "and". Needs the scope
        `audit:read`.

        :param who: Made by somebody whose name holds this.
        :param action: What was done begins so: `api_key` finds `api_key.mint` and `api_key.revoke`.
        :param object: What was changed begins so.
        :param since: Made at this time or later (RFC 3339).
        :param until: Made before this time (RFC 3339).
        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
        """
        return self._transport.pages(
            "entries",
            "GET",
            "/api/v1/audit",
            query={"who": who, "action": action, "object": object, "since": since, "until": until, "limit": limit, "cursor": cursor},
        )

    def list_batches(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.Batch, t.BatchPage]:
        """List batches

        The account's batches, newest first, page by page, each with its counts. Needs the scope
        `calls:read`.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Read a batch

        How far it is: its numbers by what became of them, how fast it goes, when it is likely to be
        over. Cheap enough to be asked every second. Its calls are listed by `/api/v1/calls` with
        `requestId`. Needs the scope `calls:read`.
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

        No further number is called; calls that are under way go on to their end. Every number that was
        not called gets its result callback: `result` 1, `reason` 2. A second time changes nothing.
        Needs the scope `notices:send`.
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

        No further number is called until it is resumed; calls that are under way go on to their end.
        A second time changes nothing. Needs the scope `notices:send`.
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

        A paused batch goes on where it was. A second time changes nothing. Needs the scope
        `notices:send`.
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

        The account's callbacks and how far their delivery is, newest first. Needs the scope
        `deliveries:read`.

        :param state: Only those in this state.
        :param conversation_id: Only those of this conversation.
        :param since: Caused at this time or later (RFC 3339).
        :param until: Caused before this time (RFC 3339).
        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
        :param failing: If true, only failing callbacks: being retried, given up or held back.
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
        """Send a range of callbacks again

        By default, the failing callbacks in the range: being retried, given up or held back. A callback
        that inherited its URL goes to the application's current URL. Needs the scope
        `deliveries:resend`.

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
        """Read a callback delivery

        One callback with every attempt at its delivery. Needs the scope `deliveries:read`.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/callback-deliveries/{part(delivery_id)}",
        )

    def resend_callback_delivery(
        self,
        delivery_id: str,
    ) -> t.Resent:
        """Send a callback again

        In whatever state it is, with the same `webhook-id` and body and a fresh round of retries.
        Needs the scope `deliveries:resend`.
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
        """List pools of caller IDs

        A pool is caller IDs that are shown by one rule; campaigns name it in place of a list.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Delete a pool of caller IDs

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read a pool of caller IDs

        A pool is caller IDs that are shown by one rule; campaigns name it in place of a list.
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
        """Make or change a pool of caller IDs

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take a pool of caller IDs out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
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

        A caller ID is a number that callees see. The operator gives and takes it; the account says which applications show it, and in which order.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read a caller ID

        A caller ID is a number that callees see. The operator gives and takes it; the account says which applications show it, and in which order.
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
        """Make or change a caller ID

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take a caller ID out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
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

        The account's calls that are over, newest first, page by page. Conditions are joined by
        "and". Needs the scope `calls:read`.

        :param application: Of this application.
        :param request_id: Of this request.
        :param to: To this number, in any form.
        :param from_: With this caller ID, or from this inbound caller, in any form.
        :param result: 0 answered, 1 not.
        :param since: Begun at this time or later (RFC 3339).
        :param until: Begun before this time (RFC 3339).
        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
        :param call_type: Of this call type. Not indexed: combine it with a time range.
        :param agent: Legs of the agent with this number.
        :param queue: Legs that came through this queue.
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
        """Read a call record

        One call, waiting, under way or over. Needs the scope `calls:read`.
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

        The account's campaigns, newest first, page by page, with their counts. Needs the scope
        `calls:read`.

        :param run_of: Only runs of this recurring campaign.
        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Make a campaign

        A draft: give it its list, look at what it would do, then start it. A misspelt field is
        refused; other unknown fields are listed in `warnings`. Needs the scope `notices:send`.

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
        """Read a campaign

        How far it is, and how it is defined. Cheap enough to be asked every second. Its calls are
        listed by `/api/v1/calls` with `requestId`. Needs the scope `calls:read`.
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
        """Change a campaign

        The body is its whole definition, as reading it gives it. A draft or a paused campaign takes
        another name, start, end, hours, holidays, zones, retries, caps and caller IDs; what it says, to
        whom it tells what and its `cron` stay, and another one is refused with the field's name. Numbers
        that wait are asked about by the new rules, those that are done stay done. Needs the scope
        `notices:send`.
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

        No further number is called; calls that are under way go on to their end. Runs of a recurring
        campaign that have begun go on: each is cancelled for itself. A second time changes nothing.
        Needs the scope `notices:send`.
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
    ) -> Pages[t.CampaignNumber, t.CampaignNumberPage]:
        """List a campaign's numbers

        Each with what became of it or what it waits for, in the order of the list. Needs the scope
        `calls:read`.

        :param limit: The most rows to give, 1 to 500.
        :param after: The `nextAfter` of the page before.
        """
        return self._transport.pages(
            "numbers",
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}/numbers",
            query={"limit": limit, "after": after},
        )

    def add_campaign_numbers(
        self,
        campaign_id: str,
        body: Binary,
    ) -> t.UploadedList:
        """Add to a campaign's list

        The body is a list as for uploading one, such as the corrected rows of `rejected.csv`. Its numbers
        come behind the others; one that the campaign has already is a duplicate, and stays as it is. A
        draft takes them, and a paused campaign that is no run. Needs the scope `notices:send`.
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
        """Upload a campaign's list

        The body is a CSV, text or .xlsx file of at most 16 MiB: a header; a column `number`
        (or `phone`, `mobile`, `号码`, `手机号` and similar); a column for each `{name}` of the contents;
        `userdata` and `area` (an area code) if you like. It replaces the list before. A row that cannot be called is
        not taken: `rejected.csv` gives it back with the reason. A draft takes it, and a paused recurring
        campaign, for its runs from then on. Needs the scope `notices:send`.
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

        All of them as CSV: number, userdata, state, result, rule, calls, nextAt. Needs the scope
        `calls:read`.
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
        """Preview a campaign's list

        Reads a file as an upload does and stores nothing. Returns its columns, the first rows as they will
        be spoken, counts and rejected rows. Needs the scope `notices:send`.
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

        No further number is called until it is resumed; calls that are under way go on to their end.
        A second time changes nothing. Needs the scope `notices:send`.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/campaigns/{part(campaign_id)}/pause",
        )

    def plan_campaign(
        self,
        campaign_id: str,
    ) -> t.CampaignPlan:
        """Try a campaign dry

        What it would do, if it went on now, nobody answered and lines were free: who would be called
        now, who in which hour, who not and by which rule, and whom the gate would refuse. A recurring one
        is asked about its next time. It asks about every number that waits and changes nothing. Needs the
        scope `calls:read`.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}/plan",
        )

    def download_campaign_rejected(
        self,
        campaign_id: str,
    ) -> Answer:
        """Download the rows that were not taken

        The rows of the last list that were rejected, as CSV in the list's own columns, with
        `rejectedReason` and `rejectedLine` behind them. Corrected, the file can be added to the list as it
        is: these two are passed over. Needs the scope `calls:read`.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}/rejected.csv",
        )

    def get_campaign_report(
        self,
        campaign_id: str,
    ) -> t.CampaignReport:
        """Read a campaign's report

        What came of it so far: numbers and calls by what they came to, how long was talked, and the
        calls of each hour. Needs the scope `calls:read`.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/campaigns/{part(campaign_id)}/report",
        )

    def download_campaign_report(
        self,
        campaign_id: str,
    ) -> Answer:
        """Download a campaign's report

        The calls of each hour and of all, as CSV: hour, calls, answered, confirmed, talkSeconds; hours
        in the campaign's own zone. Needs the scope `calls:read`.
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

        A paused campaign goes on where it was. A second time changes nothing. Needs the scope
        `notices:send`.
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

        From now on its numbers are called as its rules say; of a recurring one, a run begins each
        time that it comes round. A second time changes nothing. Needs the scope `notices:send`.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/campaigns/{part(campaign_id)}/start",
        )

    def list_cdr_export_schedules(
        self,
    ) -> Pages[t.CdrExportSchedule, t.CdrExportSchedules]:
        """List schedules of exports

        The account's schedules, newest first. Needs the scope `calls:read`.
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
        """Schedule exports

        At each of the times an export is ordered of the calls that began since the one before; it
        begins when none of these is under way any more. Needs the scope `calls:read`.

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
        """Delete a schedule of exports

        The exports that came from it stay. Needs the scope `calls:read`.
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

        The account's exports and pushes of ranges with their progress, newest first. Needs the scope
        `calls:read`.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Export call detail records

        Everything that the conditions pick, newest first, without a limit, written in the background:
        as CSV or XLSX (a row a leg, further worksheets where one is full) or as JSON Lines (a record a
        line). What the credential may not see (masked numbers, recordings) is not in the file. Needs
        the scope `calls:read`.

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
        """Read an export

        How far it is, and once it is ready a fresh link to its file. Needs the scope `calls:read`.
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

        It is written no further, and its file is deleted soon. A second time changes nothing. Needs
        the scope `calls:read`.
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

        The file itself, or the part that `Range` asks for. Needs the scope `calls:read`, and those
        besides with which it was ordered: `numbers:read`, `recordings:read`.

        :param range: The part that is asked for, `bytes=0-65535`; one range.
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
    ) -> Pages[t.CallDetailRecord, t.CdrPage]:
        """Search call detail records

        The account's conversations that are over, of every kind, newest first, page by page; each once,
        at the first of its legs that the conditions pick. Conditions are joined by "and". `requestId`,
        `to`, `agent`, `queue`, `from`, `application` and the time are answered from an index, however
        many records there are; the others look at up to 50,000 records a page, give what was found, and
        say in `scannedUntil` how far they came: `nextCursor` goes on from there. Nothing is counted.
        Needs the scope `calls:read`.

        :param application: Of this application.
        :param request_id: Of this request.
        :param call_type: Of this kind.
        :param to: One of whose legs called this number, in any form: a click's caller or callee.
        :param from_: One of whose legs showed this line number, in any form.
        :param agent: One of whose legs called the agent of this number (`agentNo`).
        :param queue: One of whose legs came through the queue of this name.
        :param trunk: One of whose legs was last dialled on this trunk.
        :param cause: One of whose legs has this cause.
        :param result: 0 the callee answered, 1 not.
        :param bye_type: Click-to-call that ended so, 0 to 5.
        :param since: Begun at this time or later (RFC 3339).
        :param until: Begun before this time (RFC 3339).
        :param limit: The most records to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
        """
        return self._transport.pages(
            "cdrs",
            "GET",
            "/api/v1/cdrs",
            query={"application": application, "requestId": request_id, "callType": call_type, "to": to, "from": from_, "agent": agent, "queue": queue, "trunk": trunk, "cause": cause, "result": result, "byeType": bye_type, "since": since, "until": until, "limit": limit, "cursor": cursor},
        )

    def push_cdrs(
        self,
        body: t.CdrPush,
        *,
        idempotency_key: str | None = None,
    ) -> t.CdrPushed:
        """Push call detail records again

        As callbacks `{"cdrs":[…]}` of up to 500 records each to the `cdr_url` of their applications:
        those of `ids` at once, or else a range of any length in the background. Needs the scope
        `deliveries:resend`.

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
        """Read a call detail record

        By its `conversationSid`, or by the `callSid` or `callid` of any of its legs. Needs the scope
        `calls:read`.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/cdrs/{part(cdr_id)}",
        )

    def push_cdr(
        self,
        cdr_id: str,
    ) -> t.CdrPushed:
        """Push a call detail record again

        What was sent of it is sent again, with the same `webhook-id` and body and a fresh round of
        retries. Where nothing was sent, for there was no address then, its record goes to the
        application's `cdr_url`. Needs the scope `deliveries:resend`.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/cdrs/{part(cdr_id)}/push",
        )

    def get_conversation(
        self,
        conversation_id: str,
    ) -> t.Conversation:
        """Read a conversation's events

        Every event of a conversation that is over, in order. `getTimeline` says more, and says it of
        conversations that are not over too. Needs the scope `calls:read`.
        """
        return self._transport.json(
            "GET",
            f"/api/v1/conversations/{part(conversation_id)}",
        )

    def follow_timeline(
        self,
        conversation_id: str,
    ) -> Iterator[t.ConversationTimelineEvent]:
        """Follow a conversation

        As server-sent events: first what has happened, then what happens, then how its callbacks were
        taken, and `end`. It may be followed from the moment that its request was accepted. At the limit of
        streams of the account or the conversation it is refused with `too_many_streams`. Needs the scope
        `calls:read`.
        """
        return self._transport.follow(
            "GET",
            f"/api/v1/conversations/{part(conversation_id)}/events",
        )

    def get_conversation_sip(
        self,
        conversation_id: str,
        *,
        format: t.SipFormat | None = None,
    ) -> Answer:
        """Read a conversation's SIP messages

        What went between us and the carrier, while the conversation runs, and afterwards if its
        messages were kept: usually those of calls that failed. Credentials are removed. Who the
        carrier is and where it can be reached is not shown: hosts, addresses and what else is not
        known to be harmless stand as `…`, and the addresses are ones that are reserved for
        documentation. Needs the scope `calls:read`.

        404 with the code `sip_trace_not_kept` says which setting of the node keeps them.

        :param format: How they are given; `json` where nothing is said.
        """
        return self._transport.file(
            "GET",
            f"/api/v1/conversations/{part(conversation_id)}/sip",
            query={"format": format},
        )

    def get_timeline(
        self,
        conversation_id: str,
    ) -> t.ConversationTimeline:
        """Read a conversation's timeline

        Everything of one conversation of any kind in one ordered story, waiting, under way or over: the
        request that caused it, the gate's decision, what happened to each leg, prompts and keys, what the
        media were like, recordings, and every try at every callback. Needs the scope `calls:read`;
        recordings and callbacks are shown to whoever may read them.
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
        """List numbers not to be called

        The account's list, newest first, page by page; or one number of it, to see whether it is
        there. Needs the scope `calls:read`.

        :param number: Only this number, in any spelling.
        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Add a number not to be called

        From the answer on no notice, batch or campaign of the account dials the number; a call that
        is under way goes on. A number that is there stays as it is. Captchas and clicks do not ask
        the list: their callees have just asked for the call. Needs the scope `notices:send`.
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

        Reads a file as an upload does and stores nothing. Returns its columns, first numbers, counts and
        rejected rows. Needs the scope `notices:send`.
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
        """Upload numbers not to be called

        The body is a CSV, text or .xlsx file of at most 16 MiB. Number columns are found by their headers
        or contents. Every phone number is listed, or its row is reported in `reasons`. Needs the scope
        `notices:send`.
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
        """Remove a number not to be called

        The number may be called again; campaigns that have closed it do not come back to it. Needs
        the scope `notices:send`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/do-not-call/{part(number)}",
        )

    def simulate_flow(
        self,
        body: t.FlowSimulationRequest,
    ) -> t.FlowSimulation:
        """Simulate a call through a flow

        Runs a stored or draft flow until it needs another input. To continue, send the request again
        with that input added. Makes no call and no HTTP request. Needs the scope `settings:read`.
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
        Type errors come first, one per step. Needs the scope `settings:read`.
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

        A flow is what callers go through first (IVR): steps that speak, ask and lead to one another. Steps that nobody comes to and rounds without an end are refused.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read a flow

        A flow is what callers go through first (IVR): steps that speak, ask and lead to one another. Steps that nobody comes to and rounds without an end are refused.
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
        """Make or change a flow

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take a flow out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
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
        version. Needs the scope `settings:write`.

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

        The last 50 versions with their documents. Needs the scope `settings:read`.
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

        An inbound number is one under which the account can be called. The operator gives and takes it; the account says where its calls go.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read an inbound number

        An inbound number is one under which the account can be called. The operator gives and takes it; the account says where its calls go.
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
        """Make or change an inbound number

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take an inbound number out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/inbound-numbers/{part(inbound_number)}/detach",
        )

    def list_invitations(
        self,
    ) -> Pages[t.Invitation, t.InvitationList]:
        """List invitations

        Without their links. Needs the scope `users:manage`.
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

        Gives a link by which they set their password. Where the platform sends mail it goes to them, too, in
        Chinese or as `Accept-Language` says. It holds for a week and is good once; a second invitation takes
        the first one's place. An account has at most 1,000 users, those included who are invited. Needs the
        scope `users:manage`.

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

        Sets the password of whom it is for, and signs them in as `signIn` does. The link is used up.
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
        """Look at a link

        Says for whom an invitation or a link to set another password is, without using it.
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
        """Withdraw an invitation

        Needs the scope `users:manage`.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/invitations/{part(invitation_id)}",
        )

    def list_jobs(
        self,
    ) -> Pages[t.JobQueue, t.JobQueues]:
        """List queues of background work

        How much waits and runs on all nodes, how it went, and what went wrong last. Needs the
        operator's token.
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

        Background work that was given up: it kept failing, or its process ended in its midst again
        and again. Needs the operator's token.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        It is forgotten, and how often its work failed. What comes again by a schedule does so. Needs
        the operator's token.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/jobs/dead-letters/{part(dead_letter_id)}",
        )

    def run_dead_letter(
        self,
        dead_letter_id: str,
    ) -> None:
        """Run a dead letter again

        It leaves the list and is tried at once; one more failure brings it back. An export that had
        failed is written again. Needs the operator's token.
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

        The recurring campaigns and exports of all accounts, and when each comes next. Needs the
        operator's token.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        Beside its schedule. Needs the operator's token.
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

        The account's conversations of every kind that are under way, on whichever node, newest first. Those
        that still wait in the queue are not among them. Needs the scope `calls:read`.

        :param limit: The most rows to give, 1 to 500.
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
        """Read who you are

        The signed-in user, with the role and the scopes that they have now.
        """
        return self._transport.json(
            "GET",
            "/api/v1/me",
        )

    def mint_agent_token(
        self,
    ) -> t.AgentToken:
        """Get a PhoneKit token for my agent

        For the agent whose `user` is the signed-in user.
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

        Your other sessions end.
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
        """Remove the second factor

        Signing in needs the password only.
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
        """Begin a second factor

        Gives the secret for an authenticator app (TOTP, RFC 6238). It counts once it is confirmed. Takes your
        password, so that nobody who has copied an access token locks you out.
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
        """Confirm the second factor

        By the app's first code. From now on signing in needs one; ten recovery codes stand in for a lost
        app.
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
        """List recordings' documents

        A recording of a media library as files have it, and who manages it. It is named by its application and itself, `{appid}/{mediaName}`, with `%2F` for the slash in paths. Its sound is not here: the operations on media take and give it.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Read a recording's document

        A recording of a media library as files have it, and who manages it. It is named by its application and itself, `{appid}/{mediaName}`, with `%2F` for the slash in paths. Its sound is not here: the operations on media take and give it.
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
        """Make or change a recording's document

        Replaces the recording's document, or makes one: of a file that the account has in one of its libraries already, named by its `sha256`. Other files are uploaded, or come with `yunling apply`. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take a recording's document out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/media-documents/{part(recording)}/detach",
        )

    def remove_operator_second_factor(
        self,
        email: str,
    ) -> None:
        """Remove an operator's second factor

        For who runs the platform and has lost it: operators are users of no account, so nobody else manages
        them. They sign in with the password alone until they set another. For the platform's operator.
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
        """Read the overview

        How the account's calls go: what is under way, calls by the hour, callbacks that do not get through,
        and what failed last, with the reason in words. Quick however many calls there were. Needs the scope
        `calls:read`; callbacks are shown to whoever may read them.

        :param hours: How many hours to show, 1 to 744; 24 where nothing is said.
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
        """Ask for a link to set another password

        For who has forgotten theirs. It comes by mail, in Chinese or as `Accept-Language` says, one for each
        account that has the address as a user; it holds for a day and is good once. An address that nobody
        has is answered the same. Where the platform sends no mail (`getSignInOptions`) this is refused.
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
        """Read the limits in force

        Limits and usual values as they hold for the account now, each with who set it. Needs the scope
        `settings:read`.
        """
        return self._transport.json(
            "GET",
            "/api/v1/policy",
        )

    def list_prompt_packs(
        self,
    ) -> Pages[t.PromptPack, t.PromptPacks]:
        """List the prompt packs

        The voices in which numbers, money, dates and times are spoken. Needs the scope `settings:read`.
        """
        return self._transport.pages(
            "promptPacks",
            "GET",
            "/api/v1/prompt-packs",
        )

    def get_queue_calls(
        self,
    ) -> t.QueueCalls:
        """List pending queue calls

        Includes promised call-backs. Scope `calls:read`.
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

        The customer is dialled once, when the queue is open, an agent is free and no caller waits.
        A queue holds at most 10,000 such calls, for up to 10 days. Scope `calls:dial`.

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

        Works until the customer is dialled. No CDR is written. Scope `calls:dial`.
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

        A queue is where callers wait for an agent: whom it asks first, what callers hear, how long they wait, and where they go then.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read a queue

        A queue is where callers wait for an agent: whom it asks first, what callers hear, how long they wait, and where they go then.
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
        """Make or change a queue

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take a queue out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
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

        The account's recordings, newest first, page by page. Conditions are joined by "and". Needs
        the scope `recordings:read`.

        :param application: Of this application.
        :param conversation_id: Of this conversation.
        :param since: Begun at this time or later (RFC 3339).
        :param until: Begun before this time (RFC 3339).
        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Read what is known of a recording

        Needs the scope `recordings:read`.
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
        """Listen to a recording

        The file itself, or the part that `Range` asks for. Needs the scope `recordings:read`.

        :param range: The part that is asked for, `bytes=0-65535`; one range.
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

        Calls, handle time and time in each activity, for up to 366 days. Needs the scope `calls:read`.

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

        The agent report as CSV, with the same limit. Needs the scope `calls:read`.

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

        Service level, abandon rate and handle time by queue and interval. Covers up to 366 days by
        day, and 31 days otherwise. Needs the scope `calls:read`.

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

        The queue report as CSV, with the same limits. Needs the scope `calls:read`.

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
        """List requests

        The requests that the account's programs made on both interfaces in the last days, newest first; how
        many days is the operator's setting `request_log.keep_days`. What people do in the console is not
        among them, and of a flood only a part. A request appears within a second or two. Conditions are
        joined by "and". Only `requestId` and the time are answered from an index; with others a page looks
        at up to 50,000 requests, and may have few or none and yet a `nextCursor`. Needs the scope
        `audit:read`.

        :param path: Whose path begins so.
        :param method: With this HTTP method.
        :param status: With this HTTP status.
        :param code: With this `code` or `errorCode`.
        :param request_id: An `x-request-id`, or the `requestid` or `conversationSid` that was answered.
        :param since: Which came at this time or later (RFC 3339).
        :param until: Which came before this time (RFC 3339).
        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        A route says which trunks carry calls to the numbers with a prefix. For the platform's operator.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read a route

        A route says which trunks carry calls to the numbers with a prefix. For the platform's operator.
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
        """Make or change a route

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take a route out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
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

        A schedule says when somebody is there: business hours, holidays, and working days that make up for them.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read a schedule

        A schedule says when somebody is there: business hours, holidays, and working days that make up for them.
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
        """Make or change a schedule

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take a schedule out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/schedules/{part(schedule)}/detach",
        )

    def list_sessions(
        self,
    ) -> Pages[t.Session, t.SessionList]:
        """List your sessions

        Where the user who asks is signed in. A user has at most 100 sessions: the next one ends the oldest.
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

        With a user's e-mail and password. The answer has an access token for the `Authorization`
        header, and sets a cookie that only refreshing sees. What was wrong of a refused pair is not
        told.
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

        Ends a session of the user who asks, at once.
        """
        return self._transport.json(
            "DELETE",
            f"/api/v1/sessions/{part(session_id)}",
        )

    def get_sign_in_options(
        self,
    ) -> t.SignInOptions:
        """List the ways to sign in

        Besides e-mail and password.
        """
        return self._transport.json(
            "GET",
            "/api/v1/sign-in-options",
            anonymous=True,
        )

    def list_sub_accounts(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.AccountResource, t.AccountResources]:
        """List sub-accounts

        A sub-account is an account below yours, with its own token, applications and call records. Its calls count as yours too: together they are no more at once or a second than yours may be. Needs the scope `accounts:manage`; `Yunling-Account` names it to act in it.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
        """
        return self._transport.pages(
            "resources",
            "GET",
            "/api/v1/sub-accounts",
            query={"limit": limit, "cursor": cursor},
        )

    def create_sub_account(
        self,
        body: t.AccountDocument,
        *,
        idempotency_key: str | None = None,
    ) -> t.AccountWritten:
        """Make a sub-account

        Its identifier is minted, and so are its secrets, which are told this once: a repeat with the same `Idempotency-Key` gives the same resource without them.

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

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read a sub-account

        A sub-account is an account below yours, with its own token, applications and call records. Its calls count as yours too: together they are no more at once or a second than yours may be. Needs the scope `accounts:manage`; `Yunling-Account` names it to act in it.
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
        """Make or change a sub-account

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take a sub-account out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/sub-accounts/{part(sub_account)}/detach",
        )

    def get_system(
        self,
    ) -> t.SystemStatus:
        """Read the system's status

        Nodes, database, disk, calls. For the platform's operator.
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
        """List changes as the operator

        Who changed what in every account and in the platform itself, newest first. For the platform's
        operator.

        :param account_sid: Only in this account.
        :param who: Made by somebody whose name holds this.
        :param action: What was done begins so.
        :param object: What was changed begins so.
        :param since: Made at this time or later (RFC 3339).
        :param until: Made before this time (RFC 3339).
        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Rotate the account's token

        The old token authenticates nobody from now on; API keys stay as they are. Needs the
        account's token: an API key would get more than it has.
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
        """List trunks' documents

        How a carrier is reached and what it takes. For the platform's operator.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Delete a trunk's document

        Refused with `resource_in_use` while other resources refer to it, and with `conflict` where a file set of `yunling apply` manages it: detach it first. What lies below it goes with it.

        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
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
        """Read a trunk's document

        How a carrier is reached and what it takes. For the platform's operator.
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
        """Make or change a trunk's document

        Replaces the document that has the name, or makes one; the same again changes nothing. Whoever manages it goes on to: the next `yunling apply` of its file merges three ways, keeps what was changed here, and shows as a conflict what was changed on both sides. Secrets stay as they are where they are left out or sent back as they are shown. `application/yaml` takes a file as `yunling apply` does, with this one resource. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take a trunk's document out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/trunk-documents/{part(trunk)}/detach",
        )

    def list_trunks(
        self,
    ) -> Pages[t.Trunk, t.TrunkList]:
        """List trunks

        Every trunk with its state, load and counts, as the node that answers sees them. Needs the
        operator's token.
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
        """Read a trunk

        Its state, load and counts, as the node that answers sees them. Needs the operator's token.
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

        From now on it gets no new call on any node, within a second; calls on it go on to their end.
        It stays so, over restarts, until it is resumed. A second time changes nothing. While every
        trunk that a request may use is down or being drained, the request is answered `-6`. Needs the
        operator's token.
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

        It gets calls again. Where it was not being drained, nothing changes. Needs the operator's
        token.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/trunks/{part(name)}/resume",
        )

    def list_user_documents(
        self,
        *,
        limit: int | None = None,
        cursor: str | None = None,
    ) -> Pages[t.UserResource, t.UserResources]:
        """List users' documents

        A user as files have them, and who manages them. Users are invited, not made here, and their passwords are not shown. Needs the scope `users:manage`.

        :param limit: The most rows to give, 1 to 500.
        :param cursor: The `nextCursor` of the page before.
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
        """Read a user's document

        A user as files have them, and who manages them. Users are invited, not made here, and their passwords are not shown. Needs the scope `users:manage`.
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
        """Make or change a user's document

        Replaces the user's document, by the rules of the operation that changes a user: nobody gives more than they may do themselves, and the last owner stays one. It makes no user, and takes no password. With `plan=true` nothing is changed and the changes are told.

        :param plan: Only say what would be changed.
        :param if_match: The `ETag` that is meant, or `*`: another version is refused with `conflict`.
        :param if_none_match: `*`: only where there is none of that name, else `already_exists`.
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
        """Take a user's document out of its file set

        From now on the console manages it, and the file set's `--prune` leaves it alone. A file that still names it takes it back when it is applied.
        """
        return self._transport.json(
            "POST",
            f"/api/v1/user-documents/{part(email)}/detach",
        )

    def list_users(
        self,
    ) -> Pages[t.User, t.UserList]:
        """List users

        All of them: an account has at most 1,000, those included who are invited. Needs the scope
        `users:manage`.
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
        """Remove a user

        Their sessions end at once. Whom a resource document names cannot be removed here, but disabled.
        Needs the scope `users:manage`.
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
        """Change a user

        It counts at once, in sessions that are open too. Nobody gives more than they may do themselves,
        and the last owner stays one. Needs the scope `users:manage`.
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
        """Make a link to set another password

        For who has forgotten it. It holds for a day and is good once. Where the platform sends mail it goes
        to the user, in Chinese or as `Accept-Language` says; else hand it to them. Needs the scope
        `users:manage`.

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
        """Remove a user's second factor

        For who has lost it. They sign in with the password alone until they set another. Needs the scope
        `users:manage`.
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

        Newest first. Needs the scope `recordings:read`.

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

        Also deletes its audio. Needs the scope `settings:write`.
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

        The mark is shared by the account's users. Needs the scope `recordings:read`.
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

        The live state of every queue and agent. Scope `calls:read`.
        """
        return self._transport.json(
            "GET",
            "/api/v1/wallboard",
        )
