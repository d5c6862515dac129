//! A campaign's numbers, rejected rows and report as workbooks in the reader's language.

use yunling_domain::campaign::{CallResult, NumberResult, REJECTED_LABELS};
use yunling_domain::csv::{Records, strip_text_marker};
use yunling_domain::{Lang, RequestId, i18n};
use yunling_store::MAX_PAGE_SIZE;
use yunling_store::campaigns::{self, Campaign, NumberFilter, NumberRow};

use super::{query, report};
use crate::auth::{Granted, ReadCalls};
use crate::requests::xlsx::{Cell, Spreadsheet, XlsxDocument};
use crate::{App, AppError};

/// A text in Chinese and English.
type Label = (&'static str, &'static str);

const RESULT: Label = ("呼叫结果", "Call result");
const ANNOUNCEMENT: Label = ("运营商提示", "Carrier announcement");
const WAITING: Label = ("等待", "Waiting");
const IN_PROGRESS: Label = ("正在呼叫", "In progress");
const CALL_STATS: [Label; 5] = [
    ("呼叫次数", "Calls"),
    ("接通次数", "Answered"),
    ("接通率", "Answer rate"),
    ("按键确认", "Confirmed"),
    ("通话时长", "Talk time"),
];
/// Keeps a file name within the 255 bytes that file systems allow.
const MAX_NAME_CHARS: usize = 50;

const fn result_label(result: NumberResult) -> Label {
    match result {
        NumberResult::Confirmed => ("按键确认", "Confirmed"),
        NumberResult::Answered => ("接听", "Answered"),
        NumberResult::Busy => ("占线", "Busy"),
        NumberResult::NoAnswer => ("无人接听", "No answer"),
        NumberResult::Declined => ("拒接", "Declined"),
        NumberResult::NoSuchNumber => ("空号", "Unallocated number"),
        NumberResult::Failed => ("接续失败", "Connection failed"),
        NumberResult::Refused => ("规则拦截", "Blocked by policy"),
        NumberResult::Cancelled => ("已取消", "Cancelled"),
    }
}

fn status_label(row: &NumberRow) -> Label {
    if row.is_dispatched { IN_PROGRESS } else { row.result.map_or(WAITING, result_label) }
}

/// Returns an empty workbook and its file name. Times are in the account's zone, as in the console.
fn open(app: &App, campaign: &Campaign, title: Label, lang: Lang) -> (Spreadsheet, String) {
    let account_zone = app.config().account(&campaign.account).map(|account| account.zone);
    let zone = account_zone.unwrap_or_else(|| campaign.rules.zones.default_zone());
    let book = Spreadsheet::new(lang, zone);
    let name: String = campaign.name.chars().take(MAX_NAME_CHARS).collect();
    let name = format!("{name}_{}_{}", book.t(title.0, title.1), app.clock().now().date(zone));
    (book, name)
}

/// Returns the matching numbers, each with the list's own columns and its result.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign.
pub async fn numbers(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
    filter: &NumberFilter,
    lang: Lang,
) -> Result<XlsxDocument, AppError> {
    let campaign = query::get_campaign(app, principal, id).await?.progress.campaign;
    let title = ("呼叫结果", "Results");
    let (mut book, name) = open(app, &campaign, title, lang);
    let mut header = vec![("号码", "Number")];
    header.extend(campaign.columns.iter().map(|name| (name, name)));
    header.extend([
        RESULT,
        ("结果说明", "Explanation"),
        CALL_STATS[0],
        ("下次呼叫", "Next call"),
        ("用户数据", "User data"),
        ANNOUNCEMENT,
    ]);
    book.sheet(title, &header);
    let mut after = None;
    loop {
        let rows = report::list_numbers(app, principal, id, filter, after, MAX_PAGE_SIZE).await?;
        let Some(last) = rows.last() else { return Ok(book.finish(&name)) };
        after = Some(last.n);
        for row in rows {
            let (zh, en) = status_label(&row);
            let mut cells = vec![Cell::from(row.to_as_entered)];
            cells.extend(row.cells.values(&campaign.columns).map(Cell::from));
            cells.extend([
                Cell::from(book.t(zh, en)),
                row.rule.map(|rule| i18n::describe_rule(&rule).into_lang(lang)).into(),
                row.calls.into(),
                row.due_at.into(),
                row.userdata.into(),
                row.announcement.map(|class| Cell::from(class.label(lang))).into(),
            ]);
            book.row(cells);
        }
    }
}

/// Returns the rejected rows of the last upload. Once corrected, the file can be uploaded as it is.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign.
pub async fn rejected(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
    lang: Lang,
) -> Result<XlsxDocument, AppError> {
    let campaign = query::get_campaign(app, principal, id).await?.progress.campaign;
    let title = ("导入失败的行", "Rejected rows");
    let (mut book, name) = open(app, &campaign, title, lang);
    let (reader, account) = (app.store().reader(), principal.account());
    let first = campaigns::rejected(reader, account, id, None, 1).await?;
    let names = first.first().map(|(_, _, header)| fields(header)).unwrap_or_default();
    let mut header: Vec<_> = names.iter().map(|name| (name.as_str(), name.as_str())).collect();
    header.extend(REJECTED_LABELS);
    book.sheet(title, &header);
    let mut after = Some(0);
    loop {
        let rows = campaigns::rejected(reader, account, id, after, MAX_PAGE_SIZE.into()).await?;
        let Some((last, ..)) = rows.last() else { return Ok(book.finish(&name)) };
        after = Some(*last);
        for (line, reason, row) in rows {
            let mut cells = fields(&row);
            cells.resize(names.len(), String::new());
            cells.push(i18n::translate(&reason, lang));
            book.row(cells.into_iter().map(Cell::from).chain([Cell::from(line)]));
        }
    }
}

/// Splits a stored CSV record. One that exceeds the reader's limits stays in one cell.
fn fields(record: &str) -> Vec<String> {
    match Records::new(&format!("sep=,\n{record}")).next() {
        Some(Ok(read)) => read.fields.iter().map(|cell| strip_text_marker(cell).into()).collect(),
        _ => vec![record.to_owned()],
    }
}

/// Returns the report, with a sheet each for the totals, the numbers by result and the hours.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign.
pub async fn summary(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
    lang: Lang,
) -> Result<XlsxDocument, AppError> {
    let results = report::get_report(app, principal, id).await?;
    let (progress, campaign) = (&results.progress, &results.progress.campaign);
    let (mut book, name) = open(app, campaign, ("任务报表", "Report"), lang);
    let numbers = ("号码数", "Numbers");

    let header = [("外呼任务", "Campaign"), ("开始时间", "Start"), ("结束时间", "End"), numbers];
    book.sheet(("汇总", "Summary"), &[&header[..], &CALL_STATS[..]].concat());
    let (start, end) = (campaign.started_at.into(), campaign.finished_at.into());
    let cells = [Cell::from(campaign.name.as_str()), start, end, campaign.total.into()];
    let confirmed = results.calls(CallResult::Confirmed);
    let totals = call_stats(results.total_calls(), results.answered(), confirmed, results.talk_s());
    book.row(cells.into_iter().chain(totals));

    book.sheet(("按结果", "By result"), &[RESULT, numbers, ("占比", "Share")]);
    let done = NumberResult::ALL.map(|result| (result_label(result), campaign.count(result)));
    let pending = [(IN_PROGRESS, progress.dispatched), (WAITING, progress.waiting())];
    for ((zh, en), count) in done.into_iter().chain(pending) {
        let label = Cell::from(book.t(zh, en));
        book.row([label, count.into(), share(count, campaign.total)]);
    }

    book.sheet(("按小时", "By hour"), &[&[("时段", "Hour")][..], &CALL_STATS[..]].concat());
    for hour in &results.hours {
        let stats = call_stats(hour.calls, hour.answered, hour.confirmed, hour.talk_s);
        book.row([Cell::from(hour.at)].into_iter().chain(stats));
    }

    if !results.announcements.is_empty() {
        book.sheet(
            ("按运营商提示", "By announcement"),
            &[ANNOUNCEMENT, numbers, ("占比", "Share")],
        );
        for (class, &count) in &results.announcements {
            book.row([Cell::from(class.label(lang)), count.into(), share(count, campaign.total)]);
        }
    }
    Ok(book.finish(&name))
}

/// The cells under [`CALL_STATS`].
fn call_stats(calls: u32, answered: u32, confirmed: u32, talk_s: u64) -> [Cell; 5] {
    let talk = Cell::DurationMs(i64::try_from(talk_s.saturating_mul(1_000)).unwrap_or(i64::MAX));
    [calls.into(), answered.into(), share(answered, calls), confirmed.into(), talk]
}

fn share(part: u32, total: u32) -> Cell {
    (total > 0).then(|| Cell::Percent(f64::from(part) / f64::from(total))).into()
}
