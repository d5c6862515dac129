//! The operator's revenue, cost and margin by account and by trunk.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use chrono::{Datelike as _, Days, NaiveDate};
use chrono_tz::Tz;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_domain::time::parse_date;
use yunling_domain::{AccountId, Lang, Micros};
use yunling_store::cdrs::revenue::{RevenueTotals, cross_tenant};

use crate::auth::Operator;
use crate::requests::xlsx::{Cell, Spreadsheet, XlsxDocument};
use crate::{App, AppError};

const MAX_DAYS: i64 = 366;

const TOTALS: [(&str, &str); 9] = [
    ("接通呼叫数", "Answered legs"),
    ("通话时长", "Talk time"),
    ("收入（元）", "Revenue (yuan)"),
    ("成本（元）", "Cost (yuan)"),
    ("毛利（元）", "Margin (yuan)"),
    ("毛利率（成本已知部分）", "Margin rate (where the cost is known)"),
    ("无成本费率的呼叫数", "Legs without a cost rate"),
    ("无成本费率的收入（元）", "Revenue without a cost rate (yuan)"),
    ("说明", "Note"),
];

#[derive(Debug, Clone)]
pub struct RevenueReport {
    pub first_day: NaiveDate,
    pub last_day: NaiveDate,
    pub zone: Tz,
    pub total: RevenueTotals,
    pub accounts: Vec<RevenueRow>,
    pub trunks: Vec<RevenueRow>,
}

/// An account or a trunk.
#[derive(Debug, Clone)]
pub struct RevenueRow {
    pub id: String,
    /// `None` if it was deleted.
    pub name: Option<String>,
    pub parent: Option<String>,
    pub totals: RevenueTotals,
}

/// Returns the report for a range of days in the platform's zone; by default, this month so far.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid date or range.
pub async fn get(
    app: &App,
    _: &Operator,
    first_day: Option<&str>,
    last_day: Option<&str>,
) -> Result<RevenueReport, AppError> {
    let (config, zone) = (app.config(), app.settings().zone.0);
    let (first_day, last_day) = parse_days(first_day, last_day, app.clock().now().date(zone))?;
    let period =
        Micros::from_date(first_day, zone)..Micros::from_date(last_day + Days::new(1), zone);
    let mut total = RevenueTotals::default();
    let mut accounts: BTreeMap<AccountId, RevenueTotals> = BTreeMap::new();
    let mut trunks: BTreeMap<String, RevenueTotals> = BTreeMap::new();
    let sums = cross_tenant::by_account_and_trunk(app.store().reader(), period).await?;
    for (totals, account, trunk) in sums {
        total += totals;
        *accounts.entry(account).or_default() += totals;
        *trunks.entry(trunk).or_default() += totals;
    }
    let accounts = by_revenue(accounts.into_iter().map(|(id, totals)| RevenueRow {
        name: config.account(&id).map(|account| account.name.clone()),
        parent: config.parent_of(&id).map(|parent| parent.id.to_string()),
        id: id.to_string(),
        totals,
    }));
    let trunks = by_revenue(trunks.into_iter().map(|(id, totals)| {
        let name = config.trunk(&id).map(|trunk| trunk.title.as_ref().unwrap_or(&id).clone());
        RevenueRow { id, name, parent: None, totals }
    }));
    Ok(RevenueReport { first_day, last_day, zone, total, accounts, trunks })
}

fn parse_days(
    first: Option<&str>,
    last: Option<&str>,
    today: NaiveDate,
) -> Result<(NaiveDate, NaiveDate), AppError> {
    let parse = |field: &str, text: Option<&str>| {
        let date = text.filter(|text| !text.is_empty()).map(parse_date).transpose();
        date.map_err(|detail| AppError::field(BAD_PARAMETER, field, detail))
    };
    let last = parse("lastDay", last)?.unwrap_or(today);
    let first = parse("firstDay", first)?.or(last.with_day(1)).unwrap_or(last);
    let detail = match (last - first).num_days() {
        0..MAX_DAYS => return Ok((first, last)),
        ..0 => format!("expected a date on or before {last}"),
        _ => format!("expected a range of at most {MAX_DAYS} days"),
    };
    Err(AppError::field(BAD_PARAMETER, "firstDay", detail))
}

fn by_revenue(rows: impl Iterator<Item = RevenueRow>) -> Vec<RevenueRow> {
    let mut rows: Vec<_> = rows.collect();
    rows.sort_by_key(|row| Reverse(row.totals.revenue));
    rows
}

impl RevenueReport {
    pub fn to_xlsx(&self, lang: Lang) -> XlsxDocument {
        let mut book = Spreadsheet::new(lang, self.zone);
        let name = ("名称", "Name");

        let period = [("开始日期", "First day"), ("结束日期", "Last day"), ("时区", "Time zone")];
        book.sheet(("汇总", "Totals"), &[&period[..], &TOTALS].concat());
        let cells = [self.first_day.into(), self.last_day.into(), self.zone.name().into()];
        push_row(&mut book, &cells, &self.total);

        let account = [("账号", "Account"), name, ("上级账号", "Parent account")];
        book.sheet(("按账号", "By account"), &[&account[..], &TOTALS].concat());
        for row in &self.accounts {
            let cells = [Some(row.id.as_str()), row.name.as_deref(), row.parent.as_deref()];
            push_row(&mut book, &cells.map(Cell::from), &row.totals);
        }

        book.sheet(("按中继", "By trunk"), &[&[("中继", "Trunk"), name][..], &TOTALS].concat());
        for row in &self.trunks {
            push_row(&mut book, &[row.id.as_str().into(), row.name.as_deref().into()], &row.totals);
        }
        let title = book.t("营收报表", "Revenue");
        book.finish(&format!("{title}_{}_{}", self.first_day, self.last_day))
    }
}

/// Appends `leading`, then the cells under [`TOTALS`].
fn push_row(book: &mut Spreadsheet, leading: &[Cell], totals: &RevenueTotals) {
    let warning =
        book.t("成本不完整，实际毛利可能更低", "Some costs are missing: the margin may be lower");
    book.row(leading.iter().cloned().chain([
        totals.legs.into(),
        Cell::DurationMs(totals.talk_s.saturating_mul(1_000)),
        totals.revenue.into(),
        totals.cost.into(),
        totals.margin().into(),
        totals.margin_rate().map(Cell::Percent).into(),
        totals.uncosted_legs.into(),
        totals.uncosted_revenue.into(),
        (totals.uncosted_legs > 0).then_some(warning).into(),
    ]));
}
