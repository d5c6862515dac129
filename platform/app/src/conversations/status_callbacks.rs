//! Status callbacks for click-to-call conversations: one for each state of each leg.

use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::conversation::{CallStatus, StatusCallback, StatusCallbackInput};
use yunling_domain::numbers::masked;
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId, Micros};
use yunling_store::deliveries::{self, NewDelivery, UrlSource};
use yunling_store::requests::Request;
use yunling_store::{StoreError, WritePriority};

use crate::compliance::number_privacy::national;
use crate::{App, callbacks};

/// The destination of a conversation's status callbacks, and the fields that they all share.
#[derive(Debug, Clone)]
pub struct StatusTarget {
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
    pub call: CallId,
    /// The caller ID, in stored form.
    pub caller_id: String,
    /// The called number, as callbacks show it.
    pub number_as_entered: String,
    /// Whether this is a called party, whose number may be masked.
    pub is_called: bool,
    pub status: CallStatus,
    pub at: Micros,
    /// Set on `completed` only.
    pub cause: Option<CallCause>,
    /// `hangupReason`, an extension to the published interface; on `completed` only.
    pub hangup_reason: Option<&'static str>,
    /// `sipCode`, an extension to the published interface.
    pub sip_code: Option<u16>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    pub announcement: Option<AnnouncementClass>,
    /// The position among the conversation's callbacks.
    pub seq: u32,
    /// Whether the far end placed the call.
    pub is_inbound: bool,
}

impl StatusTarget {
    /// Uses the request's `statusUrl`, or else the application's. Returns `None` if neither has
    /// one.
    pub fn for_request(
        app: &App,
        request: &Request,
        conversation: &ConversationId,
        is_masked: bool,
    ) -> Option<Self> {
        let accepted = &request.accepted;
        let config = app.config();
        let application = config.application(&accepted.account, &accepted.application);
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

/// Adds a status callback to the outbox. Returns false and changes nothing if this leg state was
/// already queued, so it is safe to retry after any failure.
///
/// # Errors
/// The database write fails.
pub async fn queue_status(
    app: &App,
    target: &StatusTarget,
    leg: &LegStatus,
    due_at: Micros,
) -> Result<bool, StoreError> {
    let delivery = delivery(app, target, leg, due_at);
    let account = target.account.clone();
    let writer = app.store().writer();
    let written = writer
        .write_with_backpressure(WritePriority::Live, move |tx| {
            Box::pin(async move { deliveries::insert(tx, &account, &delivery).await })
        })
        .await;
    match written {
        Ok(()) => {
            app.wake().deliveries();
            Ok(true)
        }
        // The ID derives from the leg and its state, so a conflict means that it is already queued.
        Err(StoreError::Conflict(_)) => Ok(false),
        Err(error) => Err(error),
    }
}

fn delivery(app: &App, target: &StatusTarget, leg: &LegStatus, due_at: Micros) -> NewDelivery {
    let config = app.config();
    let account = config.account(&target.account);
    let to = match target.is_masked && leg.is_called {
        true => masked(&leg.number_as_entered),
        false => leg.number_as_entered.clone(),
    };
    // A call from an agent's phone is inbound too, but its `from` is not a customer.
    let is_customer = target.kind == yunling_store::RequestKind::Inbound && !leg.is_called;
    let from = match target.is_masked && leg.is_inbound && is_customer {
        true => masked(&national(&leg.caller_id)),
        false => national(&leg.caller_id),
    };
    let body = StatusCallback::new(&StatusCallbackInput {
        conversation: target.conversation.as_str(),
        call: leg.call.as_str(),
        api_version: &target.api_version,
        account: target.account.as_str(),
        application: target.application.as_str(),
        from: &from,
        is_inbound: leg.is_inbound,
        to: &to,
        status: leg.status,
        at: leg.at,
        cause: leg.cause,
        hangup_reason: leg.hangup_reason,
        sip_code: leg.sip_code,
        announcement: leg.announcement,
        user_data: target.user_data.as_deref(),
        seq: leg.seq,
        zone: account.map_or(app.settings().zone.0, |account| account.zone),
    });
    NewDelivery {
        id: format!("msg_{}_{}", leg.call, leg.status.as_str()),
        application: target.application.clone(),
        conversation_id: Some(target.conversation.clone()),
        seq: leg.seq,
        kind: format!("{}.status", target.kind.as_str()),
        url: target.url.clone(),
        url_source: target.url_source,
        body: body.to_json(),
        created_at: due_at,
    }
}
