//! Edits and imports the table of area codes by mobile prefix.

use std::sync::Arc;

use serde_json::json;
use yunling_domain::csv::{self, RowCounts};
use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::numbers::mobile_areas::{
    AreaTable, MAX_PREFIXES, MobileArea, MobilePrefix, too_many_prefixes,
};

use super::{Audit, bad_file, change, in_background, nothing_to_import};
use crate::requests::list_text::{ListFile, PREVIEW_ROWS};
use crate::{App, AppError, Operator};

/// A full table, with its columns for province, city and carrier, is about 30 MiB.
pub const MAX_FILE_MIB: usize = 64;

#[derive(Debug, Clone, Copy)]
pub struct ImportOptions {
    /// Removes the prefixes that the file lacks.
    pub replace: bool,
    /// Stores nothing.
    pub preview: bool,
}

/// A file compared with the stored table.
#[derive(Debug, Default)]
pub struct ImportReport {
    pub added: u64,
    pub changed: u64,
    pub unchanged: u64,
    pub removed: u64,
    pub first_rows: Vec<MobileArea>,
    pub counts: RowCounts,
}

/// Adds or changes one prefix.
///
/// # Errors
/// `BAD_PARAMETER` if the table is full, or a database error.
pub async fn put(app: &App, operator: &Operator, area: MobileArea) -> Result<(), AppError> {
    let object = format!("mobile_areas/{}", area.prefix());
    let record =
        Audit { action: "mobile_areas.update", object, detail: json!({ "areaCode": area.code() }) };
    change::<AreaTable>(app, operator, record, move |stored| merge(&[area], &stored.table)).await
}

/// Removes one prefix.
///
/// # Errors
/// `NOT_FOUND` if it is not stored, or a database error.
pub async fn delete(app: &App, operator: &Operator, prefix: MobilePrefix) -> Result<(), AppError> {
    let object = format!("mobile_areas/{prefix}");
    let record = Audit { action: "mobile_areas.delete", object, detail: json!({}) };
    change::<AreaTable>(app, operator, record, move |stored| {
        let removed = stored.table.get(prefix).ok_or_else(|| AppError::new(NOT_FOUND))?;
        Ok(stored.table.rows().iter().copied().filter(|area| *area != removed).collect())
    })
    .await
}

/// Removes every stored prefix.
///
/// # Errors
/// A database error.
pub async fn clear(app: &App, operator: &Operator) -> Result<(), AppError> {
    let record = Audit {
        action: "mobile_areas.clear",
        object: "mobile_areas".to_owned(),
        detail: json!({}),
    };
    change::<AreaTable>(app, operator, record, |_| Ok(AreaTable::default())).await
}

/// Imports a file's valid rows in one transaction.
///
/// # Errors
/// `BAD_PARAMETER` if the file is unreadable or has no valid row, or a database error.
pub async fn import(
    app: &App,
    operator: &Operator,
    file: ListFile,
    ImportOptions { replace, preview }: ImportOptions,
) -> Result<ImportReport, AppError> {
    let current = Arc::clone(&app.config().tables().areas.table);
    let (table, report) = in_background(move || {
        let (sheet, mut notes) = file.open_within(MAX_FILE_MIB, csv::mobile_areas::resemblance)?;
        // A filter left from a look-up must not delete the rest of the table.
        notes.include_hidden(&sheet);
        let (table, counts) = csv::mobile_areas::read(&sheet.text).map_err(bad_file)?;
        let counts = RowCounts { notes, ..counts };
        let first_rows = table.rows().iter().take(PREVIEW_ROWS).copied().collect();
        let mut report = ImportReport { first_rows, counts, ..ImportReport::default() };
        for area in table.rows() {
            match current.get(area.prefix()) {
                None => report.added += 1,
                Some(old) if old == *area => report.unchanged += 1,
                Some(_) => report.changed += 1,
            }
        }
        if replace {
            report.removed = current.rows().len() as u64 - report.changed - report.unchanged;
        }
        Ok((table, report))
    })
    .await?;
    if preview {
        return Ok(report);
    }
    if table.rows().is_empty() {
        return Err(nothing_to_import(&report.counts));
    }
    let detail = json!({
        "added": report.added, "changed": report.changed, "removed": report.removed,
        "rejected": report.counts.rejected,
    });
    let record = Audit { action: "mobile_areas.import", object: "mobile_areas".to_owned(), detail };
    change::<AreaTable>(app, operator, record, move |stored| {
        if replace { Ok(table.clone()) } else { merge(table.rows(), &stored.table) }
    })
    .await?;
    Ok(report)
}

fn merge(new: &[MobileArea], old: &AreaTable) -> Result<AreaTable, AppError> {
    let table: AreaTable = new.iter().chain(old.rows()).copied().collect();
    if table.rows().len() > MAX_PREFIXES { Err(bad_file(too_many_prefixes())) } else { Ok(table) }
}
