//! Tells whoever wants to know how far a click-to-call conversation is: one status callback for each
//! state of each leg.

use crate::App;
use crate::callbacks;
use crate::compliance::number_privacy::national;
use yunling_domain::call_cause::CallCause;
use yunling_domain::conversation::{CallStatus, StatusCallback, StatusFacts};
use yunling_domain::numbers::masked;
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId, Micros};
use yunling_store::deliveries::UrlSource;
use yunling_store::deliveries::{self, NewDelivery};
use yunling_store::requests::Request;
use yunling_store::{Lane, StoreError};

/// Who is told of a conversation's states, and what is the same in every callback.
#[derive(Debug, Clone)]
pub struct Listener {
    url: String,
    url_source: Option<UrlSource>,
    account: AccountId,
    application: ApplicationId,
    conversation: ConversationId,
    api_version: String,
    kind: yunling_store::RequestKind,
    user_data: Option<String>,
    is_masked: bool,
}

/// One state of one leg.
#[derive(Debug, Clone)]
pub struct LegStatus {
    /// The leg's call.
    pub call: CallId,
    /// The line number shown, as it is stored.
    pub line: String,
    /// The number called as callbacks show it.
    pub shown: String,
    /// Whether it is one of those whom the caller calls: they may be masked.
    pub is_called: bool,
    /// What happened.
    pub status: CallStatus,
    /// When.
    pub at: Micros,
    /// Why it ended; on `completed` only.
    pub cause: Option<CallCause>,
    /// Additive `hangupReason`; on `completed` only.
    pub hangup_reason: Option<&'static str>,
    /// Additive `sipCode`.
    pub sip_code: Option<u16>,
    /// Its place among the conversation's callbacks.
    pub seq: u32,
    /// Whether the far end placed the call.
    pub is_inbound: bool,
}

impl Listener {
    /// Who is to be told of a request's conversation: its own `statusUrl`, else the application's;
    /// nobody where neither has one.
    pub fn of(
        app: &App,
        request: &Request,
        conversation: &ConversationId,
        is_masked: bool,
    ) -> Option<Self> {
        let accepted = &request.accepted;
        let directory = app.directory();
        let application = directory.application(&accepted.account, &accepted.application);
        let (url, url_source) = callbacks::urls::resolve(
            &accepted.urls,
            UrlSource::Status,
            application.map(AsRef::as_ref),
        )?;
        Some(Self {
            url,
            url_source,
            account: accepted.account.clone(),
            application: accepted.application.clone(),
            conversation: conversation.clone(),
            api_version: accepted.api_version.clone(),
            kind: accepted.kind,
            user_data: accepted.userdata.clone(),
            is_masked,
        })
    }
}

/// Puts a status callback into the outbox. Gives false, and changes nothing, where this state of
/// this leg was told before: it may be called again after any failure.
///
/// # Errors
/// The database did not take it.
pub async fn queue_status(
    app: &App,
    listener: &Listener,
    told: &LegStatus,
    due_at: Micros,
) -> Result<bool, StoreError> {
    let delivery = delivery(app, listener, told, due_at);
    let account = listener.account.clone();
    let writer = app.store().writer();
    let written = writer
        .write_patiently(Lane::Live, move |tx| {
            Box::pin(async move { deliveries::insert(tx, &account, &delivery).await })
        })
        .await;
    match written {
        Ok(()) => {
            app.poke().deliveries();
            Ok(true)
        }
        // The identifier follows from the leg and its state: told before.
        Err(StoreError::Conflict(_)) => Ok(false),
        Err(error) => Err(error),
    }
}

fn delivery(app: &App, listener: &Listener, told: &LegStatus, due_at: Micros) -> NewDelivery {
    let directory = app.directory();
    let account = directory.account(&listener.account);
    let to = match listener.is_masked && told.is_called {
        true => masked(&told.shown),
        false => told.shown.clone(),
    };
    // An agent's keypad leg is inbound too, but its `from` is not a customer.
    let is_customer = listener.kind == yunling_store::RequestKind::Inbound && !told.is_called;
    let from = match listener.is_masked && told.is_inbound && is_customer {
        true => masked(&national(&told.line)),
        false => national(&told.line),
    };
    let body = StatusCallback::new(&StatusFacts {
        conversation: listener.conversation.as_str(),
        call: told.call.as_str(),
        api_version: &listener.api_version,
        account: listener.account.as_str(),
        application: listener.application.as_str(),
        from: &from,
        is_inbound: told.is_inbound,
        to: &to,
        status: told.status,
        at: told.at,
        cause: told.cause,
        hangup_reason: told.hangup_reason,
        sip_code: told.sip_code,
        user_data: listener.user_data.as_deref(),
        seq: told.seq,
        zone: account.map_or(app.settings().zone.0, |account| account.zone),
    });
    NewDelivery {
        id: format!("msg_{}_{}", told.call, told.status.as_str()),
        application: listener.application.clone(),
        conversation_id: Some(listener.conversation.clone()),
        seq: told.seq,
        kind: format!("{}.status", listener.kind.as_str()),
        url: listener.url.clone(),
        url_source: listener.url_source,
        body: body.to_json(),
        created_at: due_at,
    }
}
