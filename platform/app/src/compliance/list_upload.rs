//! Reads a CSV, text or .xlsx file of numbers with notes: a do-not-call list or a caller list.

use std::collections::HashMap;

use chrono_tz::Tz;
use yunling_domain::csv::do_not_call::{self, ListKind};
use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL};
use yunling_domain::{Micros, Number, csv, numbers};
use yunling_store::WritePriority;
use yunling_store::accounts::audit::{self, AuditEntry};

use crate::auth::{Granted, ScopeKind};
use crate::requests::list_text::{ImportPreview, ListFile, PREVIEW_REASONS, PREVIEW_ROWS};
use crate::{App, AppError, background};

/// How many rejected rows are reported individually.
const MAX_REASONS: usize = 10_000;
const MAX_NOTE_CHARS: usize = 200;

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

impl UploadReport {
    pub(super) fn reject(&mut self, line: u32, reason: String) {
        self.rejected += 1;
        if self.reasons.len() < MAX_REASONS {
            self.reasons.push((line, reason));
        }
    }

    pub(super) async fn audit(
        &self,
        app: &App,
        principal: &Granted<impl ScopeKind>,
        action: &str,
        object: &str,
    ) -> Result<(), AppError> {
        let entry = AuditEntry {
            at: app.clock().now(),
            account: principal.account().clone(),
            actor: principal.actor().to_owned(),
            action: action.to_owned(),
            object: object.to_owned(),
            detail: serde_json::json!({ "added": self.added, "rejected": self.rejected }),
        };
        let write = app.store().writer().write_with_backpressure(WritePriority::Live, move |tx| {
            Box::pin(async move { audit::append(tx, &entry).await })
        });
        Ok(write.await?)
    }
}

#[derive(Debug, Clone)]
pub(super) struct FileEntry {
    pub(super) line: u32,
    /// In stored form.
    pub(super) number: String,
    pub(super) note: String,
    /// Whether the row states an expiry, which may be "never".
    pub(super) has_expiry: bool,
    pub(super) expires_at: Option<Micros>,
}

/// A file's distinct numbers, and the report on its other rows.
pub(super) struct ParsedFile {
    pub(super) entries: Vec<FileEntry>,
    pub(super) report: UploadReport,
    zone: Tz,
}

/// Trims and truncates a note, and removes NUL characters.
pub(super) fn clean_note(text: &str) -> String {
    text.trim().chars().filter(|c| *c != '\0').take(MAX_NOTE_CHARS).collect()
}

impl ParsedFile {
    /// Parses the file on a background thread.
    ///
    /// # Errors
    /// `BAD_PARAMETER` if the file is empty or not text.
    pub(super) async fn read(
        app: &App,
        principal: &Granted<impl ScopeKind>,
        file: ListFile,
        kind: ListKind,
    ) -> Result<Self, AppError> {
        if file.bytes.is_empty() {
            let detail = "the file is empty: expected a number on each line";
            return Err(AppError::field(BAD_PARAMETER, "body", detail));
        }
        let zone =
            app.config().account(principal.account()).map_or(Tz::UTC, |account| account.zone);
        let now = app.clock().now();
        let task = background::run(move || Self::parse(&file, kind, zone, now));
        task.await.unwrap_or_else(|error| {
            tracing::error!(%error, "failed to read a list of numbers");
            Err(AppError::new(INTERNAL))
        })
    }

    fn parse(file: &ListFile, kind: ListKind, zone: Tz, now: Micros) -> Result<Self, AppError> {
        let is_callers = kind == ListKind::Callers;
        let (sheet, notes) = file.open(if is_callers {
            |sheet| do_not_call::resemblance(sheet, ListKind::Callers)
        } else {
            |sheet| do_not_call::resemblance(sheet, ListKind::DoNotCall)
        })?;
        let mut report = UploadReport { notes, ..UploadReport::default() };
        let mut plain_expiries = HashMap::new();
        if is_callers {
            // A workbook may display a date without its year.
            let rows = do_not_call::rows_of(&sheet.plain, kind);
            plain_expiries.extend(rows.map(|row| (row.line, row.expiry)));
        } else {
            // A missed number would be called.
            report.notes.include_hidden(&sheet);
        }
        let (mut entries, mut seen) = (Vec::<FileEntry>::new(), HashMap::new());
        for row in do_not_call::rows_of(&sheet.text, kind) {
            let (line, note) = (row.line, clean_note(&row.note));
            if !row.columns.is_empty() {
                report.columns = row.columns;
                if is_callers {
                    continue;
                }
            }
            if is_callers && report.notes.skip_if_hidden(&sheet, line) {
                continue;
            }
            let expiry = plain_expiries.remove(&line).unwrap_or(row.expiry);
            let expires_at = match csv::expiry::parse(&expiry, zone, now) {
                Ok(expires_at) => expires_at,
                Err(problem) => {
                    let without_number = row.problem.filter(|_| row.numbers.is_empty());
                    report.reject(line, without_number.unwrap_or(problem));
                    continue;
                }
            };
            for number in row.numbers.iter().map(Number::stored) {
                let index = *seen.entry(number.clone()).or_insert(entries.len());
                match entries.get(index) {
                    Some(first) if first.expires_at != expires_at => {
                        let first = first.line;
                        report.reject(
                            line,
                            format!("the number is already on line {first}, with different values"),
                        );
                    }
                    Some(_) => report.duplicates += 1,
                    None => {
                        let (note, has_expiry) = (note.clone(), !expiry.is_empty());
                        entries.push(FileEntry { line, number, note, has_expiry, expires_at });
                    }
                }
            }
            if let Some(problem) = row.problem {
                report.reject(line, problem);
            }
        }
        Ok(Self { entries, report, zone })
    }

    pub(super) fn into_preview(self) -> ImportPreview {
        let Self { entries, mut report, zone } = self;
        report.reasons.truncate(PREVIEW_REASONS);
        let row = |entry: &FileEntry| {
            let mut texts = vec![entry.note.clone()];
            texts.extend(entry.expires_at.map(|at| at.date(zone).to_string()));
            (numbers::display_entry(&entry.number), texts)
        };
        ImportPreview {
            columns: report.columns,
            rows: entries.iter().take(PREVIEW_ROWS).map(row).collect(),
            numbers: entries.len() as u64,
            duplicates: report.duplicates,
            rejected: report.rejected,
            reasons: report.reasons,
            notes: report.notes,
        }
    }
}
