//! Adds the numbers of a CSV, text or .xlsx file to the account's do-not-call list.

use std::collections::HashSet;

use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL};
use yunling_domain::{Micros, Number, csv, numbers};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::compliance::do_not_call;
use yunling_store::compliance::do_not_call::DoNotCallEntry;
use yunling_store::{BULK_ROWS, StoreError, WritePriority};

use super::clean_note;
use crate::auth::{Granted, SendNotices};
use crate::requests::list_text::{ImportPreview, ListFile, PREVIEW_REASONS, PREVIEW_ROWS};
use crate::{App, AppError, background};

/// How many rejected rows are reported individually.
const MAX_REASONS: usize = 10_000;

/// The result of an upload.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct UploadReport {
    /// Newly listed numbers.
    pub added: u64,
    /// Numbers that were already listed.
    pub known: u64,
    /// Numbers that the file repeats.
    pub duplicates: u64,
    /// Rows that were rejected in whole or in part.
    pub rejected: u64,
    /// The line number and reason of the first rejected rows.
    pub reasons: Vec<(u32, String)>,
    pub notes: csv::ImportNotes,
    /// The columns of the file's header, if it has one.
    pub columns: Vec<csv::Column>,
}

/// Imports the file, committing a few hundred numbers at a time. An interrupted upload can safely
/// be repeated.
///
/// # Errors
/// `BAD_PARAMETER` if the file is empty or not text; a database error.
pub async fn upload_numbers(
    app: &App,
    principal: &Granted<SendNotices>,
    file: ListFile,
) -> Result<UploadReport, AppError> {
    let (now, actor) = (app.clock().now(), principal.actor().to_owned());
    let (entries, mut report) = read_in_background(file, actor.clone(), now).await?;
    let writer = app.store().writer();
    for chunk in entries.chunks(BULK_ROWS) {
        let (account, chunk) = (principal.account().clone(), chunk.to_vec());
        let count = chunk.len() as u64;
        let added = writer
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { do_not_call::add(tx, &account, &chunk, now).await })
            })
            .await?;
        report.added += added;
        report.known += count - added;
    }
    let entry = AuditEntry {
        at: now,
        account: principal.account().clone(),
        actor,
        action: "do_not_call.upload".to_owned(),
        object: "do_not_call".to_owned(),
        detail: serde_json::json!({ "added": report.added, "rejected": report.rejected }),
    };
    writer
        .write_with_backpressure(WritePriority::Live, move |tx| {
            Box::pin(async move { audit::append(tx, &entry).await })
        })
        .await
        .map_err(|error: StoreError| AppError::from(error))?;
    app.wake().dispatcher();
    Ok(report)
}

/// Previews the result of [`upload_numbers`] without storing anything.
///
/// # Errors
/// `BAD_PARAMETER` if the file is empty or not text.
pub async fn preview(
    app: &App,
    principal: &Granted<SendNotices>,
    file: ListFile,
) -> Result<ImportPreview, AppError> {
    let (entries, mut report) =
        read_in_background(file, principal.actor().to_owned(), app.clock().now()).await?;
    report.reasons.truncate(PREVIEW_REASONS);
    let row =
        |entry: &DoNotCallEntry| (numbers::display_entry(&entry.number), vec![entry.note.clone()]);
    Ok(ImportPreview {
        columns: report.columns,
        rows: entries.iter().take(PREVIEW_ROWS).map(row).collect(),
        numbers: entries.len() as u64,
        duplicates: report.duplicates,
        rejected: report.rejected,
        reasons: report.reasons,
        notes: report.notes,
    })
}

async fn read_in_background(
    file: ListFile,
    added_by: String,
    now: Micros,
) -> Result<(Vec<DoNotCallEntry>, UploadReport), AppError> {
    if file.bytes.is_empty() {
        let detail = "the file is empty: expected a number on each line";
        return Err(AppError::field(BAD_PARAMETER, "body", detail));
    }
    let task = background::run(move || read(&file, &added_by, now));
    task.await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to read a do-not-call list");
        Err(AppError::new(INTERNAL))
    })
}

fn read(
    file: &ListFile,
    added_by: &str,
    now: Micros,
) -> Result<(Vec<DoNotCallEntry>, UploadReport), AppError> {
    let (sheet, mut notes) = file.open(csv::do_not_call::resemblance)?;
    // A missed number would be called.
    notes.include_hidden(&sheet);
    let (mut entries, mut report) = (Vec::new(), UploadReport { notes, ..UploadReport::default() });
    let mut seen = HashSet::new();
    for row in csv::do_not_call::rows(&sheet.text) {
        let note = clean_note(&row.note);
        for number in row.numbers.iter().map(Number::stored) {
            if seen.insert(number.clone()) {
                let (note, added_by) = (note.clone(), added_by.to_owned());
                entries.push(DoNotCallEntry { number, note, added_by, added_at: now });
            } else {
                report.duplicates += 1;
            }
        }
        if !row.columns.is_empty() {
            report.columns = row.columns;
        }
        if let Some(problem) = row.problem {
            report.rejected += 1;
            if report.reasons.len() < MAX_REASONS {
                report.reasons.push((row.line, problem));
            }
        }
    }
    Ok((entries, report))
}
