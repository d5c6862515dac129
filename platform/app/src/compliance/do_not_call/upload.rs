//! Adds the numbers of a CSV, text or .xlsx file to the account's do-not-call list.

use super::note;
use crate::auth::{Granted, SendNotices};
use crate::requests::list_text::{ListFile, PREVIEW_REASONS, PREVIEW_ROWS, Preview};
use crate::{App, AppError, background};
use std::collections::HashSet;
use yunling_domain::csv;
use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL};
use yunling_domain::{Micros, Number, numbers};
use yunling_store::audit::{self, AuditEntry};
use yunling_store::do_not_call::{self, Listed};
use yunling_store::{BULK_ROWS, Lane, StoreError};

/// How many rejected rows are reported individually.
const MAX_REASONS: usize = 10_000;

/// What came of a file.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Uploaded {
    /// Numbers that are on the list now and were not before.
    pub added: u64,
    /// Numbers that were there.
    pub known: u64,
    /// Numbers that the file repeats.
    pub duplicates: u64,
    /// Rows that were not listed, or only in part.
    pub rejected: u64,
    /// The first of them: line and reason.
    pub reasons: Vec<(u32, String)>,
    /// The columns of its header, if it has one.
    pub columns: Vec<csv::Column>,
}

/// Takes the file in. Numbers are on the list some hundreds at a time; a file that was not taken to
/// its end may be sent again.
///
/// # Errors
/// `BAD_PARAMETER` for a file that is empty or no text; a fault of the database's.
pub async fn run(
    app: &App,
    caller: &Granted<SendNotices>,
    file: ListFile,
) -> Result<Uploaded, AppError> {
    let (now, who) = (app.clock().now(), caller.who().to_owned());
    let (listed, mut uploaded) = read_in_background(file, who.clone(), now).await?;
    let writer = app.store().writer();
    for turn in listed.chunks(BULK_ROWS) {
        let (account, turn) = (caller.account().clone(), turn.to_vec());
        let count = turn.len() as u64;
        let added = writer
            .write_patiently(Lane::Bulk, move |tx| {
                Box::pin(async move { do_not_call::add(tx, &account, &turn, now).await })
            })
            .await?;
        uploaded.added += added;
        uploaded.known += count - added;
    }
    let entry = AuditEntry {
        at: now,
        account: caller.account().clone(),
        who,
        action: "do_not_call.upload".to_owned(),
        object: "do_not_call".to_owned(),
        detail: serde_json::json!({ "added": uploaded.added, "rejected": uploaded.rejected }),
    };
    writer
        .write_patiently(Lane::Live, move |tx| {
            Box::pin(async move { audit::append(tx, &entry).await })
        })
        .await
        .map_err(|error: StoreError| AppError::from(error))?;
    app.poke().dispatcher();
    Ok(uploaded)
}

/// What [`run`] would make of the file. Nothing is stored.
///
/// # Errors
/// `BAD_PARAMETER` for a file that is empty or no text.
pub async fn preview(
    app: &App,
    caller: &Granted<SendNotices>,
    file: ListFile,
) -> Result<Preview, AppError> {
    let (listed, mut uploaded) =
        read_in_background(file, caller.who().to_owned(), app.clock().now()).await?;
    uploaded.reasons.truncate(PREVIEW_REASONS);
    let row = |one: &Listed| (numbers::echo(&one.number), vec![one.note.clone()]);
    Ok(Preview {
        columns: uploaded.columns,
        rows: listed.iter().take(PREVIEW_ROWS).map(row).collect(),
        numbers: listed.len() as u64,
        duplicates: uploaded.duplicates,
        rejected: uploaded.rejected,
        reasons: uploaded.reasons,
    })
}

async fn read_in_background(
    file: ListFile,
    added_by: String,
    now: Micros,
) -> Result<(Vec<Listed>, Uploaded), AppError> {
    if file.bytes.is_empty() {
        let expected = "the file is empty: expected a number on each line";
        return Err(AppError::field(BAD_PARAMETER, "body", expected));
    }
    let reading = background::run(move || read(&file, &added_by, now));
    reading.await.unwrap_or_else(|error| {
        tracing::error!(%error, "failed to read a do-not-call list");
        Err(AppError::new(INTERNAL))
    })
}

fn read(file: &ListFile, added_by: &str, now: Micros) -> Result<(Vec<Listed>, Uploaded), AppError> {
    let text = file.text()?;
    let (mut listed, mut uploaded) = (Vec::new(), Uploaded::default());
    let mut seen = HashSet::new();
    for row in csv::do_not_call::rows(&text) {
        let note = note(&row.note);
        for number in row.numbers.iter().map(Number::stored) {
            if seen.insert(number.clone()) {
                let (note, added_by) = (note.clone(), added_by.to_owned());
                listed.push(Listed { number, note, added_by, added_at: now });
            } else {
                uploaded.duplicates += 1;
            }
        }
        if !row.columns.is_empty() {
            uploaded.columns = row.columns;
        }
        if let Some(problem) = row.problem {
            uploaded.rejected += 1;
            if uploaded.reasons.len() < MAX_REASONS {
                uploaded.reasons.push((row.line, problem));
            }
        }
    }
    Ok((listed, uploaded))
}
