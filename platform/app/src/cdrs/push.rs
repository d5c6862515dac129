//! Pushes CDRs again as callbacks: one as it was originally sent, or up to 500 in one callback. A
//! range is pushed by an export with the format `push`.

use std::collections::BTreeSet;

use serde_json::json;
use yunling_domain::error_code::{BAD_PARAMETER, MISSING_PARAMETER, NO_CDR_URL};
use yunling_domain::{AccountId, ApplicationId, IdKind};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::cdrs::calls::Cdr;
use yunling_store::deliveries::{self, NewDelivery};
use yunling_store::{RequestKind, StoreError, WritePriority};

use super::compose::Visibility;
use super::exports::{MAX_RECORDS, batch_callback, by_application, push_url};
use super::query::{find_first_leg, record_not_found};
use crate::auth::{Granted, ResendDeliveries};
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError, cdrs};

/// The operation name under which idempotency keys are stored. Push exports use it too.
pub(crate) const OPERATION_ID: &str = "pushCdrs";

/// The `webhook-id` of each callback in a push.
pub type PushedIds = Vec<String>;

/// Pushes one record. An earlier callback is resent with the same `webhook-id` and body. If there
/// was none, because no URL was set, the record goes to the application's `cdr_url`.
///
/// # Errors
/// `NOT_FOUND`; `NO_CDR_URL` if there is still no URL.
pub async fn push_one(
    app: &App,
    principal: &Granted<ResendDeliveries>,
    id: &str,
) -> Result<PushedIds, AppError> {
    let account = principal.account();
    let row = find_first_leg(app, account, id).await?.ok_or_else(|| record_not_found(id))?;
    let webhook_id = original_webhook_id(&row);
    let (tenant, resend_id, now) = (account.clone(), webhook_id.clone(), app.clock().now());
    let entry = audit_entry(app, principal, format!("delivery/{webhook_id}"), 1);
    let resent = app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                deliveries::resend_one(tx, &tenant, &resend_id, now).await?;
                audit::append(tx, &entry).await
            })
        })
        .await;
    match resent {
        Ok(()) => {
            app.wake().deliveries();
            Ok(vec![webhook_id])
        }
        Err(StoreError::NotFound(_)) => {
            let request_without_key = IdempotentRequest::new(app, principal, OPERATION_ID, None);
            Ok(push_rows(app, principal, vec![row], request_without_key).await?.outcome)
        }
        Err(error) => Err(error.into()),
    }
}

/// Pushes up to 500 records, in one callback per application to its `cdr_url`.
///
/// # Errors
/// `MISSING_PARAMETER` for no IDs; `BAD_PARAMETER` for too many; `NOT_FOUND` for an unknown record;
/// `NO_CDR_URL` if an application has no URL; `Idempotency-Key` errors. On an error, nothing is
/// pushed.
pub async fn push_many(
    app: &App,
    principal: &Granted<ResendDeliveries>,
    ids: &[String],
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<PushedIds>, AppError> {
    let idempotent_request = IdempotentRequest::new(app, principal, OPERATION_ID, idempotency);
    if let Some(replay) = idempotent_request.find_replay().await? {
        return Ok(replay);
    }
    if ids.is_empty() {
        return Err(AppError::field(MISSING_PARAMETER, "ids", "expected at least one record"));
    }
    if ids.len() > MAX_RECORDS {
        let detail = format!("expected at most {MAX_RECORDS} records, found {}", ids.len());
        return Err(AppError::field(BAD_PARAMETER, "ids", detail));
    }
    let (mut rows, mut seen_conversations) = (Vec::new(), BTreeSet::new());
    for id in ids {
        let row = find_first_leg(app, principal.account(), id).await?;
        let row = row.ok_or_else(|| record_not_found(id))?;
        // Two call IDs may refer to the same conversation.
        if seen_conversations.insert(row.conversation_id.clone()) {
            rows.push(row);
        }
    }
    push_rows(app, principal, rows, idempotent_request).await
}

/// Returns the `webhook-id` under which a record was sent when its conversation ended.
fn original_webhook_id(row: &Cdr) -> String {
    match row.kind {
        RequestKind::Campaign if row.bye_type.is_some() => format!("msg_{}", row.conversation_id),
        RequestKind::ClickToCall
        | RequestKind::Inbound
        | RequestKind::Agent
        | RequestKind::Queue
        | RequestKind::Flow => {
            format!("msg_{}", row.conversation_id)
        }
        RequestKind::Notice | RequestKind::Captcha | RequestKind::Batch | RequestKind::Campaign => {
            format!("msg_{}", row.call_id)
        }
    }
}

async fn push_rows(
    app: &App,
    principal: &Granted<ResendDeliveries>,
    rows: Vec<Cdr>,
    idempotent_request: IdempotentRequest,
) -> Result<IdempotentOutcome<PushedIds>, AppError> {
    let (account, now) = (principal.account().clone(), app.clock().now());
    let records = cdrs::compose(app, &account, Visibility::CALLBACK, &rows).await?;
    let mut callbacks: Vec<NewDelivery> = Vec::new();
    for (application, records) in by_application(&records) {
        let url = require_push_url(app, &account, &application)?;
        let id = format!("msg_{}", app.ids().generate(IdKind::Export));
        callbacks.push(batch_callback(id, application, url, &records, now));
    }
    let ids: PushedIds = callbacks.iter().map(|callback| callback.id.clone()).collect();
    let entry = audit_entry(app, principal, "cdr/*".to_owned(), rows.len());
    let pushed = idempotent_request
        .write(ids, move |tx| {
            Box::pin(async move {
                for callback in &callbacks {
                    deliveries::insert(tx, &account, callback).await?;
                }
                audit::append(tx, &entry).await
            })
        })
        .await?;
    app.wake().deliveries();
    Ok(pushed)
}

fn require_push_url(
    app: &App,
    account: &AccountId,
    application: &ApplicationId,
) -> Result<String, AppError> {
    push_url(app, account, application).ok_or_else(|| {
        AppError::new(NO_CDR_URL)
            .with_detail(format!("application {application} has no CDR callback URL"))
    })
}

fn audit_entry(
    app: &App,
    principal: &Granted<ResendDeliveries>,
    object: String,
    records: usize,
) -> AuditEntry {
    AuditEntry {
        at: app.clock().now(),
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: "cdr.push".to_owned(),
        object,
        detail: json!({ "records": records }),
    }
}
