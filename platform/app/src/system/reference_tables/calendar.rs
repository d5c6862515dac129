//! Edits the national calendar, a year at a time.

use std::sync::Arc;

use chrono::Datelike;
use serde_json::json;
use yunling_domain::csv::{self, Resemblance, RowCounts, Sheet};
use yunling_domain::error_code::{BAD_PARAMETER, NOT_FOUND};
use yunling_domain::time::calendar::{Period, Years};
use yunling_domain::{AccountId, Micros};

use super::{Audit, bad_file, change, in_background, nothing_to_import};
use crate::outbound::campaigns::CampaignDefinition;
use crate::requests::condition::Precondition;
use crate::requests::list_text::ListFile;
use crate::{App, AppError, Operator};

/// Replaces a year. The precondition applies to the whole calendar's version.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid or overlapping period, `CONFLICT`, or a database error.
pub async fn put_year(
    app: &App,
    operator: &Operator,
    year: i32,
    mut periods: Vec<Period>,
    condition: Precondition,
) -> Result<(), AppError> {
    if periods.is_empty() {
        return Err(AppError::field(
            BAD_PARAMETER,
            "periods",
            "expected at least one holiday or workday",
        ));
    }
    for (index, period) in periods.iter().enumerate() {
        let date = period.to;
        let is_in_year = date.year() == year || (date.year() + 1, date.month()) == (year, 12);
        let problem = period
            .problem()
            .or_else(|| {
                (!is_in_year)
                    .then(|| ("to", format!("{date} is not in {year} or the December before it")))
            })
            .or_else(|| {
                Some(("from", periods[..index].iter().find_map(|other| period.overlap(other))?))
            });
        if let Some((field, problem)) = problem {
            return Err(AppError::field(
                BAD_PARAMETER,
                format!("periods[{index}].{field}"),
                problem,
            ));
        }
    }
    periods.sort();
    store(app, operator, Years::from([(year, periods)]), condition).await
}

/// Deletes a stored year. The node setting's dates for it, if any, apply again.
///
/// # Errors
/// `NOT_FOUND` if the year is not stored, or a database error.
pub async fn delete_year(app: &App, operator: &Operator, year: i32) -> Result<(), AppError> {
    let object = format!("national_calendar/{year}");
    let record = Audit { action: "national_calendar.delete", object, detail: json!({}) };
    change::<Years>(app, operator, record, move |stored| {
        let mut years = Years::clone(&stored.table);
        years.remove(&year).ok_or_else(|| AppError::new(NOT_FOUND))?;
        Ok(years)
    })
    .await
}

/// Reads a file and, unless this is a preview, replaces the years that it has.
///
/// # Errors
/// `BAD_PARAMETER` if the file is unreadable or has no valid row, or a database error.
pub async fn import(
    app: &App,
    operator: &Operator,
    file: ListFile,
    is_preview: bool,
) -> Result<(Years, RowCounts), AppError> {
    let (years, counts) = in_background(move || read(&file)).await?;
    if is_preview {
        check_other_years(&years, app.config().tables().calendar.years())?;
    } else if years.is_empty() {
        return Err(nothing_to_import(&counts));
    } else {
        store(app, operator, years.clone(), Precondition::Unconditional).await?;
    }
    Ok((years, counts))
}

fn read(file: &ListFile) -> Result<(Years, RowCounts), AppError> {
    // A date's format may hide its year.
    fn read_sheet(sheet: &Sheet) -> Result<(Years, RowCounts), String> {
        csv::calendar::read(if sheet.plain.is_empty() { &sheet.text } else { &sheet.plain })
    }
    let (sheet, mut notes) = file.open(|sheet| match read_sheet(sheet) {
        Ok((years, _)) if years.is_empty() => Resemblance::Weak,
        Ok(_) => Resemblance::Strong,
        Err(_) => Resemblance::None,
    })?;
    // Years are replaced in full, so a skipped holiday would become a working day.
    notes.include_hidden(&sheet);
    let (years, counts) = read_sheet(&sheet).map_err(bad_file)?;
    Ok((years, RowCounts { notes, ..counts }))
}

async fn store(
    app: &App,
    operator: &Operator,
    years: Years,
    condition: Precondition,
) -> Result<(), AppError> {
    let mut span: Vec<_> =
        years.keys().take(1).chain(years.keys().next_back()).map(i32::to_string).collect();
    span.dedup();
    let record = Audit {
        action: "national_calendar.update",
        object: format!("national_calendar/{}", span.join("-")),
        detail: json!({ "periods": years.values().flatten().collect::<Vec<_>>() }),
    };
    let configured = Arc::clone(&app.settings().calls.national_calendar);
    change::<Years>(app, operator, record, move |stored| {
        condition.check(Some(stored.version()))?;
        check_other_years(&years, configured.with_years(&stored.table).years())?;
        Ok(Years::clone(&stored.table).into_iter().chain(years.clone()).collect())
    })
    .await
}

/// Two years can both list a day in December, and must then agree about it.
fn check_other_years(new: &Years, current: &Years) -> Result<(), AppError> {
    let others = current.iter().filter(|(year, _)| !new.contains_key(year));
    let conflict = others.flat_map(|(_, periods)| periods).find_map(|other| {
        let mut opposite = new.values().flatten().filter(|period| period.kind != other.kind);
        opposite.find_map(|period| period.overlap(other))
    });
    conflict.map_or(Ok(()), |problem| Err(bad_file(problem)))
}

/// Counts the schedules of all accounts that follow the calendar.
pub fn count_schedules(app: &App, _: &Operator) -> u64 {
    let config = app.config();
    let schedules = config.accounts().flat_map(|account| account.routing.schedules.values());
    schedules.filter(|schedule| schedule.uses_calendar()).count() as u64
}

/// Returns a warning if the campaign follows the calendar, itself or by its schedule, and may
/// outlast it.
pub fn campaign_warning(
    app: &App,
    account: &AccountId,
    definition: &CampaignDefinition,
) -> Option<String> {
    let (routing, now) = (app.config().routing_of(account), app.clock().now());
    let schedule =
        definition.schedule.as_deref().and_then(|name| routing.schedules.get(name.trim()));
    if !definition.national_calendar && !schedule?.uses_calendar() {
        return None;
    }
    let date = |at: Micros| at.date(routing.zone);
    let start = definition.starts_at.map_or(now, |start| start.max(now));
    routing.calendar.warning(date(start), definition.ends_at.map(|end| date(end.plus_ms(-1))))
}
