//! An account's calls and minutes in one calendar month.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use yunling_store::TimeRange;
use yunling_store::cdrs::call_counts;
use yunling_store::cdrs::call_counts::{Usage, UsageFilter};

use crate::auth::{Granted, ReadCalls};
use crate::requests::month::Month;
use crate::{App, AppError};

#[derive(Debug, Clone)]
pub struct MonthlyUsage {
    pub month: Month,
    pub total: Usage,
    /// Every day of the month.
    pub days: BTreeMap<NaiveDate, Usage>,
    pub applications: Vec<(String, Usage)>,
    pub kinds: Vec<(String, Usage)>,
}

/// The usage of a month (`2026-11`; by default the current one) in the account's time zone.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid month.
pub async fn get_monthly_usage(
    app: &App,
    principal: &Granted<ReadCalls>,
    month: Option<&str>,
    application: Option<&str>,
) -> Result<MonthlyUsage, AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let month = Month::parse(app, account, month)?;
    let range = TimeRange { from: Some(month.period().start), to: Some(month.period().end) };
    let filter = UsageFilter { range, application };
    let mut days: BTreeMap<_, _> = month.dates().map(|date| (date, Usage::default())).collect();
    let mut total = Usage::default();
    for (at, usage) in call_counts::by_quarter_hour(reader, account, filter).await? {
        *days.entry(at.date(month.zone)).or_default() += usage;
        total += usage;
    }
    let applications = call_counts::by_application(reader, account, filter).await?;
    let kinds = call_counts::by_kind(reader, account, filter).await?;
    Ok(MonthlyUsage { month, total, days, applications, kinds })
}
