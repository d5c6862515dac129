//! Starts and stops the media streams of a live conversation, on whichever node it runs.

use serde_json::json;
use yunling_domain::centre::operation::Params;
use yunling_domain::centre::{Destination, ivr};
use yunling_domain::error_code::{
    BAD_PARAMETER, CONFLICT, NOT_FOUND, SCOPE_MISSING, UNKNOWN_REFERENCE,
};
use yunling_domain::stream::{
    DEFAULT_CONNECT_TIMEOUT_S, DEFAULT_MAX_DURATION_S, MAX_STREAMS, StreamSpec,
};
use yunling_domain::{ConversationId, IdKind};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::{WritePriority, attempts};

use super::timeline::read_event_log;
use crate::auth::{Dial, Granted, Scope};
use crate::config::documents::StreamUrl;
use crate::media::review;
use crate::ports::{Command, CommandError, StreamRefusal, StreamRequest};
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError};

/// Connects a stream and returns its ID.
///
/// # Errors
/// `SCOPE_MISSING`; `NOT_FOUND`; `CONFLICT` if the call's state does not allow it; `BAD_PARAMETER`
/// for an invalid field or an unreachable server; `CONTENT_NOT_APPROVED`.
pub async fn start(
    app: &App,
    principal: &Granted<Dial>,
    conversation: &ConversationId,
    params: Params<'_>,
    max_s: Option<u32>,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<String>, AppError> {
    // A stream reveals as much as a recording.
    require_scope(principal, Scope::ReadRecordings)?;
    forward_to_owning_node(app, principal, conversation).await?;
    let idempotent_request =
        IdempotentRequest::new(app, principal, "startMediaStream", idempotency);
    if let Some(earlier) = idempotent_request.find_replay().await? {
        return Ok(earlier);
    }
    let url = params.required("url", 2_048)?.parse::<StreamUrl>();
    let url = url.map_err(|reason| AppError::field(BAD_PARAMETER, "url", reason))?;
    let spec = StreamSpec {
        url: url.to_string(),
        listen_only: params.flag("listenOnly")?,
        parameters: params.variables("parameters")?,
        wait_s: DEFAULT_CONNECT_TIMEOUT_S,
    };
    review::check_stream(app, principal.account(), &spec)
        .map_err(|refusal| refusal.for_field("listenOnly"))?;
    let otherwise = params.nested_destination("otherwise")?;
    check_destination(app, principal, "otherwise", otherwise.as_ref())?;
    let id = app.ids().generate(IdKind::Stream);
    // The path and query may hold a token.
    let origin = url::Url::parse(&spec.url).map(|url| url.origin().ascii_serialization());
    let entry = AuditEntry {
        at: app.clock().now(),
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: "conversation.stream".to_owned(),
        object: format!("conversation/{conversation}"),
        detail: json!({ "stream": id, "server": origin.ok(), "listenOnly": spec.listen_only }),
    };
    // Written first, so that no call is listened to without a record.
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { audit::append(tx, &entry).await })
        })
        .await?;
    let request = StreamRequest {
        id: id.clone(),
        spec,
        max_s: max_s.unwrap_or(DEFAULT_MAX_DURATION_S),
        otherwise,
    };
    send(app, principal, conversation, Command::StartStream(Box::new(request))).await?;
    idempotent_request.store_outcome(id).await
}

/// Ends a stream. `params` describe the handover.
///
/// # Errors
/// As for [`start`].
pub async fn stop(
    app: &App,
    principal: &Granted<Dial>,
    conversation: &ConversationId,
    stream: String,
    params: Params<'_>,
) -> Result<(), AppError> {
    forward_to_owning_node(app, principal, conversation).await?;
    let handover = ivr::Reply::from_fields(params)?;
    check_destination(app, principal, "to", handover.to.as_ref())?;
    send(app, principal, conversation, Command::StopStream(stream, Box::new(handover))).await
}

fn require_scope(principal: &Granted<Dial>, scope: Scope) -> Result<(), AppError> {
    if principal.scopes().includes(scope) {
        return Ok(());
    }
    let detail = format!("media streams require the scope {}", scope.as_str());
    Err(AppError::new(SCOPE_MISSING).with_detail(detail))
}

/// Checks that the conversation is the account's, and forwards the request to its node.
async fn forward_to_owning_node(
    app: &App,
    principal: &Granted<Dial>,
    conversation: &ConversationId,
) -> Result<(), AppError> {
    // Agents may dial, but must not control their colleagues' calls.
    require_scope(principal, Scope::ReadCalls)?;
    let account = principal.account();
    let rows = attempts::for_live_conversation(app.store().reader(), account, conversation).await?;
    if rows.is_empty() && read_event_log(app, account, conversation).await?.is_none() {
        let detail = format!("conversation {conversation} not found");
        return Err(AppError::new(NOT_FOUND).with_detail(detail));
    }
    rows.iter().find_map(|row| row.node.as_deref()).map_or(Ok(()), |node| app.forward_to(node))
}

fn check_destination(
    app: &App,
    principal: &Granted<Dial>,
    field: &str,
    to: Option<&Destination>,
) -> Result<(), AppError> {
    let config = app.config();
    let exists = |to| {
        config.account(principal.account()).is_some_and(|account| account.routing.contains(to))
    };
    if to.is_none_or(exists) {
        return Ok(());
    }
    Err(AppError::field(UNKNOWN_REFERENCE, field, "does not exist in this account"))
}

async fn send(
    app: &App,
    principal: &Granted<Dial>,
    conversation: &ConversationId,
    command: Command,
) -> Result<(), AppError> {
    let sent = match app.conversations() {
        Some(conversations) => conversations.send(principal.account(), conversation, command).await,
        None => Err(CommandError::Unknown),
    };
    let conflict = |detail: String| AppError::new(CONFLICT).with_detail(detail);
    sent.map(drop).map_err(|error| match error {
        CommandError::Stream(StreamRefusal::Failed(reason)) => {
            AppError::field(BAD_PARAMETER, "url", reason)
        }
        CommandError::Stream(StreamRefusal::Unknown) => {
            AppError::new(NOT_FOUND).with_detail("stream not found")
        }
        CommandError::Stream(StreamRefusal::TooMany) => {
            conflict(format!("the conversation already has {MAX_STREAMS} streams"))
        }
        CommandError::Stream(StreamRefusal::NotTwoWay) => conflict(
            "only contact centre calls can have a two-way stream: set listenOnly".to_owned(),
        ),
        _ => conflict("the call has not been answered, or has ended".to_owned()),
    })
}
