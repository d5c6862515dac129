//! Lets the operator list, retry and delete dead letters: jobs that were given up.

use serde_json::json;
use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::{AccountId, Micros};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::jobs::{self, JobFailure};
use yunling_store::{Page, PageRequest, WritePriority};

use crate::cdrs::exports;
use crate::jobs::failure_policy;
use crate::{App, AppError, Operator};

/// Returns a page of dead letters, newest first.
///
/// # Errors
/// The database cannot be read.
pub async fn list(
    app: &App,
    _operator: &Operator,
    page: &PageRequest,
) -> Result<Page<JobFailure>, AppError> {
    Ok(jobs::list_dead_letters(app.store().reader(), page).await?)
}

/// Removes a dead letter from the list, lets its job run again, and returns it. One more failure
/// makes it a dead letter again.
///
/// # Errors
/// `NOT_FOUND`, or a database error.
pub async fn retry(app: &App, operator: &Operator, id: &str) -> Result<JobFailure, AppError> {
    let (dead_letter, now) = (get(app, id).await?, app.clock().now());
    let entry = audit_entry(operator, "job.run", &dead_letter, now);
    let retried = dead_letter.clone();
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                exports::reopen(tx, &retried.job, now).await?;
                jobs::put(tx, &failure_policy::reset_for_retry(retried)).await?;
                audit::append(tx, &entry).await
            })
        })
        .await?;
    Ok(dead_letter)
}

/// Deletes a dead letter and its failure count. A recurring job still runs again.
///
/// # Errors
/// `NOT_FOUND`, or a database error.
pub async fn delete(app: &App, operator: &Operator, id: &str) -> Result<(), AppError> {
    let dead_letter = get(app, id).await?;
    let entry = audit_entry(operator, "job.forget", &dead_letter, app.clock().now());
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                jobs::clear(tx, &dead_letter.job).await?;
                audit::append(tx, &entry).await
            })
        })
        .await?;
    Ok(())
}

async fn get(app: &App, id: &str) -> Result<JobFailure, AppError> {
    let found = jobs::get_dead_letter(app.store().reader(), id).await?;
    found.ok_or_else(|| AppError::new(NOT_FOUND).with_detail("dead letter not found"))
}

fn audit_entry(
    operator: &Operator,
    action: &str,
    dead_letter: &JobFailure,
    now: Micros,
) -> AuditEntry {
    AuditEntry {
        at: now,
        account: AccountId::new(""),
        actor: operator.actor().to_owned(),
        action: action.to_owned(),
        object: format!("job/{}", dead_letter.job.queue),
        detail: json!({ "payload": dead_letter.job.payload, "error": dead_letter.error }),
    }
}
