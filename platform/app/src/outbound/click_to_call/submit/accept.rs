//! Stores an accepted request: reserves the caller's channel, then writes the rows. The channel is
//! released if nothing is stored.

use yunling_domain::{CallId, ConversationId, IdKind, Micros, RequestId};
use yunling_store::RequestKind;
use yunling_store::attempts::{DialPriority, NewAttempt};
use yunling_store::conversations::conversation_starts::ConversationStart;
use yunling_store::deliveries::UrlSource;
use yunling_store::requests::NewRequest;

use super::validate::CheckedClickToCall;
use super::{Accepted, ClickToCallMetadata, OPERATION_ID};
use crate::config::snapshot::{Account, Application};
use crate::requests::click_to_call_spec::ClickToCallSpec;
use crate::requests::policy_check::{self, PartySpec};
use crate::{App, AppError, callbacks, requests};

/// A call that is not dialled within this time is dropped, because the user will have left.
const DIAL_DEADLINE_MS: i64 = 10_000;

/// The parties that the outbound policy allowed.
pub(super) struct AllowedParties {
    pub(super) caller: PartySpec,
    pub(super) callee: PartySpec,
    pub(super) rule: &'static str,
}

/// Releases the caller's channel on drop, unless the request was stored.
struct ChannelGuard<'a> {
    app: &'a App,
    conversation: &'a ConversationId,
    is_stored: bool,
}

impl Drop for ChannelGuard<'_> {
    fn drop(&mut self) {
        if !self.is_stored
            && let Some(conversations) = self.app.conversations()
        {
            conversations.release(self.conversation);
        }
    }
}

pub(super) async fn store(
    app: &App,
    account: &Account,
    application: &Application,
    checked: CheckedClickToCall,
    allowed: AllowedParties,
    metadata: ClickToCallMetadata,
    now: Micros,
) -> Result<Accepted, AppError> {
    let accepted = Accepted {
        conversation: ConversationId::new(app.ids().generate(IdKind::Conversation)),
        request: RequestId::new(app.ids().generate(IdKind::Request)),
        replayed: false,
    };
    // If this process makes no calls, the process that claims the row checks the limit.
    if let Some(conversations) = app.conversations() {
        let pacing = policy_check::PacingWait::new(app);
        let (conversation, party) = (&accepted.conversation, &allowed.caller);
        while let Err(busy) =
            conversations.reserve(&account.id, &application.id, conversation, party)
        {
            if !pacing.wait(&busy).await {
                return Err(policy_check::busy_error(busy));
            }
        }
    }
    let mut channel = ChannelGuard { app, conversation: &accepted.conversation, is_stored: false };
    let subject = metadata.browser_grant.as_ref().map(|grant| grant.subject.clone());
    let caller_call = CallId::new(app.ids().generate(IdKind::Call));
    let start = ConversationStart {
        conversation: accepted.conversation.clone(),
        account: account.id.clone(),
        application: application.id.clone(),
        request: accepted.request.clone(),
        caller_call: caller_call.clone(),
        subject: subject.clone(),
        masked: checked.masked,
        created_at: now,
    };
    let attempt = NewAttempt {
        call_id: caller_call,
        conversation_id: accepted.conversation.clone(),
        request_id: accepted.request.clone(),
        account: account.id.clone(),
        application: application.id.clone(),
        priority: DialPriority::Interactive,
        to_number: allowed.caller.number.clone(),
        to_as_entered: allowed.caller.number_as_entered.clone(),
        from_number: Some(allowed.caller.caller_id.clone()),
        due_at: now,
        deadline_at: now.plus_ms(DIAL_DEADLINE_MS),
        rule: Some(allowed.rule.to_owned()),
        created_at: now,
        info: None,
    };
    let spec = ClickToCallSpec {
        caller: allowed.caller,
        callee: allowed.callee,
        voices: checked.voices,
        ringback: checked.ringback,
        record: checked.record,
        max_duration_s: checked.max_duration_s,
        last_minute_voice: checked.last_minute_voice,
        masked: checked.masked,
        subject,
        created_by: checked.created_by,
    };
    let mut urls = serde_json::json!({});
    callbacks::urls::store(&mut urls, UrlSource::Cdr, checked.cdr_url, application);
    callbacks::urls::store(&mut urls, UrlSource::Status, checked.status_url, application);
    let request = NewRequest {
        id: accepted.request.clone(),
        account: account.id.clone(),
        application: application.id.clone(),
        kind: RequestKind::ClickToCall,
        spec: serde_json::to_value(&spec).expect("a spec always serialises to JSON"),
        to_raw: checked.callee_raw,
        userdata: checked.user_data,
        urls,
        from_number: checked.callee_cli.as_ref().map(|caller_id| caller_id.national().to_owned()),
        api_version: metadata.api_version,
        created_at: now,
    };
    let rows = requests::store_call::CallRows {
        request,
        attempt,
        conversation_start: Some(start),
        traceparent: metadata.traceparent,
        idempotent_response: metadata
            .idempotency
            .map(|idempotency| idempotency.with_response(&account.id, OPERATION_ID, &accepted)),
    };
    match requests::store_call::<Accepted>(app, rows, ()).await? {
        None => {
            channel.is_stored = true;
            drop(channel);
            Ok(accepted)
        }
        Some(earlier) => Ok(Accepted { replayed: true, ..earlier }),
    }
}
