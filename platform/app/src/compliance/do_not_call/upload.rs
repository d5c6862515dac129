//! Adds the numbers of a CSV, text or .xlsx file to a do-not-call list.

use yunling_domain::csv::do_not_call::ListKind;
use yunling_store::compliance::do_not_call;
use yunling_store::compliance::do_not_call::DoNotCallEntry;
use yunling_store::{BULK_ROWS, WritePriority};

use crate::auth::{Granted, SendNotices};
use crate::compliance::list_upload::{FileEntry, ParsedFile, UploadReport};
use crate::requests::list_text::{ImportPreview, ListFile};
use crate::{App, AppError};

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
    let ParsedFile { entries, mut report, .. } =
        ParsedFile::read(app, principal, file, ListKind::DoNotCall).await?;
    let (now, writer) = (app.clock().now(), app.store().writer());
    let to_row = |entry: &FileEntry| DoNotCallEntry {
        number: entry.number.clone(),
        note: entry.note.clone(),
        added_by: principal.actor().to_owned(),
        added_at: now,
    };
    for chunk in entries.chunks(BULK_ROWS) {
        let (account, chunk) =
            (principal.account().clone(), Vec::from_iter(chunk.iter().map(to_row)));
        let count = chunk.len() as u64;
        let added = writer
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { do_not_call::add(tx, &account, &chunk, now).await })
            })
            .await?;
        report.added += added;
        report.known += count - added;
    }
    report.audit(app, principal, "do_not_call.upload", "do_not_call").await?;
    super::activate(app, principal.account()).await?;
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
    Ok(ParsedFile::read(app, principal, file, ListKind::DoNotCall).await?.into_preview())
}
