//! Dead letters: work that was given up. For the operator.

use crate::cdrs::exports;
use crate::jobs::failure_policy;
use crate::{App, AppError, Operator};
use serde_json::json;
use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::{AccountId, Micros};
use yunling_store::audit::{self, AuditEntry};
use yunling_store::jobs::{self, Failing};
use yunling_store::{Lane, Page, PageRequest};

/// The latest first.
///
/// # Errors
/// Those of the database.
pub async fn list(
    app: &App,
    _operator: &Operator,
    page: &PageRequest,
) -> Result<Page<Failing>, AppError> {
    Ok(jobs::given_up(app.store().reader(), page).await?)
}

/// Takes a dead letter from the list and lets its work be begun again. One more failure makes it one
/// again. Gives what it was.
///
/// # Errors
/// `NOT_FOUND`; those of the database.
pub async fn try_again(app: &App, operator: &Operator, id: &str) -> Result<Failing, AppError> {
    let (letter, now) = (get(app, id).await?, app.clock().now());
    let entry = entry(operator, "job.run", &letter, now);
    let again = letter.clone();
    app.store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                exports::reopen(tx, &again.work, now).await?;
                jobs::put(tx, &failure_policy::tried_again(again)).await?;
                audit::append(tx, &entry).await
            })
        })
        .await?;
    Ok(letter)
}

/// Forgets a dead letter, and with it how often its work has failed. Work that comes again by itself
/// does so.
///
/// # Errors
/// `NOT_FOUND`; those of the database.
pub async fn delete(app: &App, operator: &Operator, id: &str) -> Result<(), AppError> {
    let letter = get(app, id).await?;
    let entry = entry(operator, "job.forget", &letter, app.clock().now());
    app.store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                jobs::forget(tx, &letter.work).await?;
                audit::append(tx, &entry).await
            })
        })
        .await?;
    Ok(())
}

async fn get(app: &App, id: &str) -> Result<Failing, AppError> {
    let found = jobs::given_up_one(app.store().reader(), id).await?;
    found.ok_or_else(|| AppError::new(NOT_FOUND).with_detail("dead letter not found"))
}

fn entry(operator: &Operator, action: &str, letter: &Failing, now: Micros) -> AuditEntry {
    AuditEntry {
        at: now,
        account: AccountId::new(""),
        who: operator.who().to_owned(),
        action: action.to_owned(),
        object: format!("job/{}", letter.work.queue),
        detail: json!({ "payload": letter.work.payload, "error": letter.error }),
    }
}
