//! Imports a tariff's rates from a spreadsheet.

use std::collections::{HashMap, HashSet};

use chrono_tz::Tz;
use yunling_domain::billing::TariffRow;
use yunling_domain::csv::RowCounts;
use yunling_domain::error_code::INTERNAL;

use super::query::parse_tariff;
use super::rate_list::RateList;
use crate::auth::Operator;
use crate::config::documents::{Document as _, Name, RateDoc, ResourceKind, TariffDoc, fields};
use crate::config::yaml::Parsed;
use crate::provisioning::resources::{ResourceEditor, SubmittedDocument, put};
use crate::requests::condition::Precondition;
use crate::requests::fields::bad_field;
use crate::requests::list_text::ListFile;
use crate::{App, AppError, background};

const SHOWN_RATES: usize = 20;
const SHOWN_REASONS: usize = 10;

#[derive(Debug, Clone, Copy)]
pub struct ImportOptions {
    /// Stores nothing.
    pub is_preview: bool,
    /// Removes the rates that the file does not have.
    pub replaces: bool,
}

#[derive(Debug, Default)]
pub struct ImportReport {
    /// Whether the import creates the tariff.
    pub is_new: bool,
    pub added: u64,
    pub changed: u64,
    pub removed: u64,
    pub unchanged: u64,
    pub counts: RowCounts,
    pub ignored_columns: Vec<String>,
    /// The file's first rates, as they are after the import.
    pub rates: Vec<TariffRow>,
}

/// Imports all of a file's rates or none, because the calls of a skipped row would be charged at a
/// shorter prefix's price. A missing tariff is created.
///
/// # Errors
/// `BAD_PARAMETER` if the file is unusable or, except in a preview, has an invalid row. `CONFLICT`
/// if the tariff changes meanwhile.
pub async fn import(
    app: &App,
    operator: &Operator,
    name: &str,
    file: ListFile,
    options: ImportOptions,
) -> Result<ImportReport, AppError> {
    let parsed_name = name.parse::<Name>().map_err(|problem| bad_field("tariff", problem))?;
    let (editor, zone) = (ResourceEditor::from(operator), app.settings().zone.0);
    let row = editor.reader.load_row(app, ResourceKind::Tariff, name).await?;
    let version = row.as_ref().map(|row| row.version);
    let combine = move || {
        let mut tariff = match row {
            Some(row) => parse_tariff(row.doc)?,
            None => TariffDoc { name: Parsed(parsed_name), title: None, rates: Vec::new() },
        };
        let report = update(&mut tariff.rates, RateList::read(&file)?, options.replaces, zone);
        match tariff.problems().first() {
            Some((_, problem)) => Err(bad_field("body", problem)),
            None => Ok((fields(&tariff), ImportReport { is_new: version.is_none(), ..report })),
        }
    };
    let (document, report) =
        background::run(combine).await.map_err(|_| AppError::new(INTERNAL))??;
    if !options.is_preview {
        refuse_invalid_rows(&report.counts)?;
        let condition = version.map_or(Precondition::MustNotExist, Precondition::Version);
        let submitted = SubmittedDocument::Json(document);
        Box::pin(put(app, &editor, ResourceKind::Tariff, name, submitted, condition)).await?;
    }
    Ok(report)
}

fn refuse_invalid_rows(RowCounts { rejected, reasons, .. }: &RowCounts) -> Result<(), AppError> {
    if *rejected == 0 {
        return Ok(());
    }
    let mut lines =
        vec![format!("nothing was imported: correct the invalid rows ({rejected} in this file)")];
    let reasons = reasons.iter().take(SHOWN_REASONS);
    lines.extend(reasons.map(|(line, problem)| format!("line {line}: {problem}")));
    Err(bad_field("body", lines.join("\n")))
}

/// Unchanged rates keep their place and their form, so that they are no change to a file set.
fn update(rates: &mut Vec<RateDoc>, list: RateList, replaces: bool, zone: Tz) -> ImportReport {
    let RateList { rates: imported, counts, ignored_columns, .. } = list;
    let mut report = ImportReport { counts, ignored_columns, ..ImportReport::default() };
    if replaces {
        let keys: HashSet<_> = imported.iter().map(RateDoc::key).collect();
        report.removed = rates.extract_if(.., |rate| !keys.contains(&rate.key())).count() as u64;
    }
    let indexes: HashMap<_, usize> = rates.iter().map(RateDoc::key).zip(0..).collect();
    for mut new in imported {
        let index = indexes.get(&new.key()).copied();
        if let Some(old) = index.filter(|_| !replaces).map(|index| &rates[index]) {
            new.connection_fee = new.connection_fee.or(old.connection_fee);
            new.first_block_s = new.first_block_s.or(old.first_block_s);
            new.increment_s = new.increment_s.or(old.increment_s);
        }
        if report.rates.len() < SHOWN_RATES {
            report.rates.push(new.to_row(zone));
        }
        match index {
            Some(index) if rates[index].rate() == new.rate() => report.unchanged += 1,
            Some(index) => {
                report.changed += 1;
                rates[index] = new;
            }
            None => {
                report.added += 1;
                rates.push(new);
            }
        }
    }
    report
}
