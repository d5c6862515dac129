//! The operator's changes to the national calendar and the mobile-area table.

pub mod calendar;
pub mod mobile_areas;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use serde_json::Value;
use yunling_domain::AccountId;
use yunling_domain::csv::RowCounts;
use yunling_domain::error_code::{BAD_PARAMETER, CONFLICT, INTERNAL};
use yunling_store::WritePriority;
use yunling_store::accounts::audit::{self, AuditEntry};
use yunling_store::config::reference_tables;

use crate::config::snapshot::reference_tables::{ReferenceTable, Stored, load};
use crate::{App, AppError, Operator, background};

/// A concurrent change between reading and committing forces another try.
const MAX_TRIES: u32 = 10;

/// A change as the audit log shows it.
struct Audit {
    action: &'static str,
    object: String,
    detail: Value,
}

/// Stores the table that `edit` makes of the current one. A repeat changes nothing and is not
/// audited.
async fn change<T: ReferenceTable>(
    app: &App,
    operator: &Operator,
    record: Audit,
    edit: impl Fn(&Stored<T>) -> Result<T, AppError> + Send + Sync + 'static,
) -> Result<(), AppError> {
    let edit = Arc::new(edit);
    for _ in 0..MAX_TRIES {
        let (stored, edit) = (load::<T>(app).await?, Arc::clone(&edit));
        let (name, expected) = (T::NAME, stored.revision);
        let data = in_background(move || {
            let table = edit(&stored)?;
            Ok((table != *stored.table).then(|| table.encode()))
        });
        let Some(data) = data.await? else { return Ok(app.refresh().await?) };
        let entry = AuditEntry {
            at: app.clock().now(),
            account: AccountId::new(""),
            actor: operator.actor().to_owned(),
            action: record.action.to_owned(),
            object: record.object.clone(),
            detail: record.detail.clone(),
        };
        let write = app.store().writer().write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                if !reference_tables::replace(tx, name, expected, data, entry.at).await? {
                    return Ok(false);
                }
                audit::append(tx, &entry).await.map(|()| true)
            })
        });
        if write.await? {
            app.reload_after_commit().await;
            return Ok(());
        }
    }
    Err(AppError::new(CONFLICT).with_detail("other requests are changing the table: try again"))
}

async fn in_background<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, AppError> + Send + 'static,
) -> Result<T, AppError> {
    background::run(work).await.map_err(|_| AppError::new(INTERNAL))?
}

fn bad_file(problem: String) -> AppError {
    AppError::field(BAD_PARAMETER, "body", problem)
}

fn nothing_to_import(counts: &RowCounts) -> AppError {
    bad_file(match counts.reasons.first() {
        Some((line, reason)) => format!("no row can be imported; line {line}: {reason}"),
        None => "there is nothing to import below the header".to_owned(),
    })
}
