//! An account's calls and minutes in one calendar month.

use std::collections::BTreeMap;

use chrono::{Datelike as _, Months, NaiveDate};
use chrono_tz::Tz;
use yunling_domain::Micros;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_domain::time::parse_month;
use yunling_store::TimeRange;
use yunling_store::cdrs::call_counts;
use yunling_store::cdrs::call_counts::{Usage, UsageFilter};

use crate::auth::{Granted, ReadCalls};
use crate::{App, AppError};

#[derive(Debug, Clone)]
pub struct MonthlyUsage {
    pub first_day: NaiveDate,
    pub zone: Tz,
    pub total: Usage,
    /// Every day of the month.
    pub days: BTreeMap<NaiveDate, Usage>,
    pub applications: Vec<(String, Usage)>,
    pub kinds: Vec<(String, Usage)>,
}

impl MonthlyUsage {
    /// Such as `2026-11`.
    pub fn month(&self) -> String {
        format!("{}-{:02}", self.first_day.year(), self.first_day.month())
    }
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
    let zone = app.config().account(account).map_or(app.settings().zone.0, |config| config.zone);
    let first_day = match month {
        Some(month) => parse_month(month).filter(|day| (1970..=9998).contains(&day.year())),
        None => app.clock().now().date(zone).with_day(1),
    };
    let first_day = first_day.ok_or_else(|| {
        AppError::field(BAD_PARAMETER, "month", "expected a year and month, such as 2026-11")
    })?;
    let end = first_day + Months::new(1);
    let range = TimeRange {
        from: Some(Micros::from_date(first_day, zone)),
        to: Some(Micros::from_date(end, zone)),
    };
    let filter = UsageFilter { range, application };
    let dates = first_day.iter_days().take_while(|date| *date < end);
    let mut days: BTreeMap<NaiveDate, Usage> = dates.map(|date| (date, Usage::default())).collect();
    let mut total = Usage::default();
    for (at, usage) in call_counts::by_quarter_hour(reader, account, filter).await? {
        *days.entry(at.date(zone)).or_default() += usage;
        total += usage;
    }
    let applications = call_counts::by_application(reader, account, filter).await?;
    let kinds = call_counts::by_kind(reader, account, filter).await?;
    Ok(MonthlyUsage { first_day, zone, total, days, applications, kinds })
}
