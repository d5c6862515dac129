//! Stores an accepted request and its attempt.

use yunling_domain::{CallId, ConversationId, IdKind, RequestId};
use yunling_store::attempts::NewAttempt;
use yunling_store::deliveries::UrlSource;
use yunling_store::requests::NewRequest;

use super::validate::{Callee, ValidatedNotice};
use super::{AcceptedCall, PolicyApproval, RequestMetadata, SingleCallKind};
use crate::billing::funds::Dialling;
use crate::compliance::request_gate::RequestGate;
use crate::compliance::safeguards::LegPurpose;
use crate::config::snapshot::{Account, Application};
use crate::{App, AppError, callbacks, requests};

pub(super) async fn store(
    app: &App,
    call_kind: SingleCallKind,
    account: &Account,
    application: &Application,
    validated: ValidatedNotice<Callee>,
    approval: PolicyApproval,
    metadata: RequestMetadata,
) -> Result<AcceptedCall, AppError> {
    let legs = [("to", &validated.to.number, LegPurpose::Automated)];
    let gate = RequestGate::new(app, account, &legs, Dialling::Now);
    let now = approval.checked_at;
    let accepted = AcceptedCall {
        request_id: RequestId::new(app.ids().generate(IdKind::Request)),
        call_id: CallId::new(app.ids().generate(IdKind::Call)),
        replayed: false,
    };
    let spec = serde_json::to_value(&validated.spec).expect("a spec always serialises to JSON");
    let request = NewRequest {
        id: accepted.request_id.clone(),
        account: account.id.clone(),
        application: application.id.clone(),
        kind: call_kind.kind(),
        spec,
        to_raw: validated.to.raw,
        userdata: validated.userdata,
        // A request retains the URLs that were in force when it was accepted.
        urls: urls_to_store(validated.cdr_url, validated.status_url, application),
        from_number: validated.from.as_ref().map(|from| from.national().to_owned()),
        api_version: metadata.api_version,
        created_at: now,
    };
    let wait_ms = i64::from(call_kind.max_wait_s(app)) * 1_000;
    let attempt = NewAttempt {
        call_id: accepted.call_id.clone(),
        conversation_id: ConversationId::new(app.ids().generate(IdKind::Conversation)),
        request_id: accepted.request_id.clone(),
        account: account.id.clone(),
        application: application.id.clone(),
        priority: call_kind.priority(),
        to_number: validated.to.number.stored(),
        to_as_entered: validated.to.number.national().to_owned(),
        from_number: Some(approval.from.stored()),
        due_at: approval.due_at,
        deadline_at: approval.due_at.plus_ms(wait_ms),
        rule: Some(approval.rule.to_owned()),
        created_at: now,
        info: None,
    };
    let rows = requests::store_call::CallRows {
        request,
        attempt,
        conversation_start: None,
        traceparent: metadata.traceparent,
        idempotent_response: metadata
            .idempotency
            .map(|key| key.with_response(&account.id, call_kind.route(), &accepted)),
    };
    let earlier = requests::store_call::<AcceptedCall>(app, rows, gate).await?;
    Ok(earlier.map_or(accepted, AcceptedCall::into_replayed))
}

/// Returns the callback URLs to store with a request.
pub(crate) fn urls_to_store(
    cdr_url: Option<String>,
    status_url: Option<String>,
    application: &Application,
) -> serde_json::Value {
    let mut urls = serde_json::json!({ "status": status_url });
    callbacks::urls::store(&mut urls, UrlSource::Notice, cdr_url, application);
    urls
}
