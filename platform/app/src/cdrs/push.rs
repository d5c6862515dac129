//! Pushes call detail records again, through the one delivery of callbacks: one as it was sent, or
//! up to 500 in a callback. Ranges are exports of the format `push`.

use super::compose::Visibility;
use super::exports::{MAX_RECORDS, batch, by_application, push_url};
use crate::auth::{Granted, ResendDeliveries};
use crate::cdrs;
use crate::requests::idempotency::{Idempotency, Once, Repeatable};
use crate::{App, AppError};
use serde_json::json;
use std::collections::BTreeSet;
use yunling_domain::error_code::{BAD_PARAMETER, MISSING_PARAMETER, NO_CDR_URL};
use yunling_domain::{AccountId, ApplicationId, IdKind};
use yunling_store::audit::{self, AuditEntry};
use yunling_store::calls::Cdr;
use yunling_store::deliveries::{self, NewDelivery};
use yunling_store::{Lane, RequestKind, StoreError};

/// The operation, as idempotency keys are stored for it; that of a range too, which is an export.
pub(crate) const ROUTE: &str = "pushCdrs";

/// What a push came to: the `webhook-id` of each callback.
pub type Pushed = Vec<String>;

/// Pushes one record. What was sent of it before is sent again, with the same `webhook-id` and body;
/// where nothing was, for there was no address then, its record goes to the application's `cdr_url`.
///
/// # Errors
/// `NOT_FOUND`; `NO_CDR_URL` where there is no address now either.
pub async fn one(
    app: &App,
    caller: &Granted<ResendDeliveries>,
    id: &str,
) -> Result<Pushed, AppError> {
    let account = caller.account();
    let row = cdrs::get::find(app, account, id).await?.ok_or_else(|| cdrs::get::unknown(id))?;
    let sent = sent_as(&row);
    let (tenant, again, now) = (account.clone(), sent.clone(), app.clock().now());
    let entry = entry(app, caller, format!("delivery/{sent}"), 1);
    let resent = app
        .store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                deliveries::resend_one(tx, &tenant, &again, now).await?;
                audit::append(tx, &entry).await
            })
        })
        .await;
    match resent {
        Ok(()) => {
            app.poke().deliveries();
            Ok(vec![sent])
        }
        Err(StoreError::NotFound(_)) => {
            let unrepeatable = Repeatable::new(app, caller, ROUTE, None);
            Ok(rows(app, caller, vec![row], unrepeatable).await?.outcome)
        }
        Err(error) => Err(error.into()),
    }
}

/// Pushes up to 500 records, those of each application in one callback to its `cdr_url`.
///
/// # Errors
/// `MISSING_PARAMETER`, `BAD_PARAMETER` for none or too many; `NOT_FOUND` for one that the account
/// does not have; `NO_CDR_URL` where an application has no address; those of the `Idempotency-Key`.
/// Nothing is pushed then.
pub async fn these(
    app: &App,
    caller: &Granted<ResendDeliveries>,
    ids: &[String],
    idempotency: Option<Idempotency>,
) -> Result<Once<Pushed>, AppError> {
    let repeatable = Repeatable::new(app, caller, ROUTE, idempotency);
    if let Some(earlier) = repeatable.earlier().await? {
        return Ok(earlier);
    }
    if ids.is_empty() {
        return Err(AppError::field(MISSING_PARAMETER, "ids", "expected at least one record"));
    }
    if ids.len() > MAX_RECORDS {
        let detail = format!("expected at most {MAX_RECORDS} records, found {}", ids.len());
        return Err(AppError::field(BAD_PARAMETER, "ids", detail));
    }
    let (mut found, mut known) = (Vec::new(), BTreeSet::new());
    for id in ids {
        let row = cdrs::get::find(app, caller.account(), id).await?;
        let row = row.ok_or_else(|| cdrs::get::unknown(id))?;
        // Its conversation may be named twice, by two of its calls.
        if known.insert(row.conversation_id.clone()) {
            found.push(row);
        }
    }
    rows(app, caller, found, repeatable).await
}

/// The `webhook-id` under which a record was sent when its conversation ended.
fn sent_as(row: &Cdr) -> String {
    match row.kind {
        RequestKind::Campaign if row.bye_type.is_some() => format!("msg_{}", row.conversation_id),
        RequestKind::Click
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

async fn rows(
    app: &App,
    caller: &Granted<ResendDeliveries>,
    rows: Vec<Cdr>,
    repeatable: Repeatable,
) -> Result<Once<Pushed>, AppError> {
    let (account, now) = (caller.account().clone(), app.clock().now());
    let records = cdrs::compose(app, &account, Visibility::CALLBACK, &rows).await?;
    let mut callbacks: Vec<NewDelivery> = Vec::new();
    for (application, records) in by_application(&records) {
        let url = address(app, &account, &application)?;
        let id = format!("msg_{}", app.ids().mint(IdKind::Export));
        callbacks.push(batch(id, application, url, &records, now));
    }
    let ids: Pushed = callbacks.iter().map(|callback| callback.id.clone()).collect();
    let entry = entry(app, caller, "cdr/*".to_owned(), rows.len());
    let pushed = repeatable
        .write(ids, move |tx| {
            Box::pin(async move {
                for callback in &callbacks {
                    deliveries::insert(tx, &account, callback).await?;
                }
                audit::append(tx, &entry).await
            })
        })
        .await?;
    app.poke().deliveries();
    Ok(pushed)
}

fn address(
    app: &App,
    account: &AccountId,
    application: &ApplicationId,
) -> Result<String, AppError> {
    push_url(app, account, application).ok_or_else(|| {
        AppError::new(NO_CDR_URL)
            .with_detail(format!("application {application} has no CDR callback URL"))
    })
}

fn entry(
    app: &App,
    caller: &Granted<ResendDeliveries>,
    object: String,
    records: usize,
) -> AuditEntry {
    AuditEntry {
        at: app.clock().now(),
        account: caller.account().clone(),
        who: caller.who().to_owned(),
        action: "cdr.push".to_owned(),
        object,
        detail: json!({ "records": records }),
    }
}
