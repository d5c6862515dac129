//! A campaign's results.

use yunling_domain::campaign::{CallResult, REJECTED_HEADERS};
use yunling_domain::{Lang, Micros, RequestId, csv, i18n};
use yunling_store::campaigns::{
    self, CampaignProgress, HourlyStats, NumberFilter, NumberRow, OutcomeCounts,
};
use yunling_store::cdrs::announcement_counts::{self, AnnouncementCounts};
use yunling_store::{MAX_PAGE_SIZE, StoreError};

use super::{not_found, query};
use crate::auth::{Granted, ReadCalls};
use crate::{App, AppError};

/// A campaign's results so far.
#[derive(Debug, Clone, PartialEq)]
pub struct CampaignResults {
    /// The campaign, with its numbers counted by result.
    pub progress: CampaignProgress,
    /// Calls counted by result.
    pub outcomes: OutcomeCounts,
    /// Calls per hour, oldest first.
    pub hours: Vec<HourlyStats>,
    /// Numbers counted by the carrier's announcement on their last call.
    pub announcements: AnnouncementCounts,
}

impl CampaignResults {
    /// Returns the number of calls that count as this result.
    pub fn calls(&self, result: CallResult) -> u32 {
        let matching = CallResult::ALL.into_iter().filter(|item| item.counted_as() == result);
        matching.map(|item| self.outcomes[item as usize]).sum()
    }

    /// Returns the number of answered calls, including confirmed ones.
    pub fn answered(&self) -> u32 {
        self.calls(CallResult::Answered) + self.calls(CallResult::Confirmed)
    }

    /// Returns the number of ended calls.
    pub fn total_calls(&self) -> u32 {
        self.outcomes.iter().sum()
    }

    /// Returns the total talk time.
    pub fn talk_s(&self) -> u64 {
        self.hours.iter().map(|hour| hour.talk_s).sum()
    }

    /// Formats the report as CSV: one row per hour, and a total.
    pub fn to_csv(&self, zone: chrono_tz::Tz) -> String {
        let mut text = String::new();
        csv::push_record(&mut text, ["hour", "calls", "answered", "confirmed", "talkSeconds"]);
        let mut row = |name: &str, calls: u32, answered: u32, confirmed: u32, talk_s: u64| {
            let fields = [calls, answered, confirmed].map(|count| count.to_string());
            let talk_s = talk_s.to_string();
            csv::push_record(
                &mut text,
                [name, &fields[0], &fields[1], &fields[2], talk_s.as_str()],
            );
        };
        for hour in &self.hours {
            let name = hour.at.rfc3339(zone);
            row(&name, hour.calls, hour.answered, hour.confirmed, hour.talk_s);
        }
        let confirmed = self.calls(CallResult::Confirmed);
        row("all", self.total_calls(), self.answered(), confirmed, self.talk_s());
        text
    }
}

/// Returns a campaign's report.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign.
pub async fn get_report(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
) -> Result<CampaignResults, AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let progress = query::get_campaign(app, principal, id).await?.progress;
    let outcomes = campaigns::outcomes(reader, account, id).await?;
    let hours = campaigns::hourly_stats(reader, account, id).await?;
    let announcements = announcement_counts::for_campaign(reader, account, id).await?;
    Ok(CampaignResults { progress, outcomes, hours, announcements })
}

/// Returns up to `limit` of a campaign's numbers in list order, starting after position `after`.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign.
pub async fn list_numbers(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
    filter: &NumberFilter,
    after: Option<u32>,
    limit: u32,
) -> Result<Vec<NumberRow>, AppError> {
    let reader = app.store().reader();
    let rows =
        campaigns::numbers(reader, principal.account(), id, filter, after, u64::from(limit)).await;
    rows.map_err(|error| to_app_error(error, id))
}

fn to_app_error(error: StoreError, id: &RequestId) -> AppError {
    match error {
        StoreError::NotFound(_) => not_found(id),
        other => other.into(),
    }
}

/// One chunk of a CSV file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CsvChunk {
    /// Whole lines.
    pub text: String,
    /// The cursor for the next chunk. `None` if this chunk has no rows.
    pub after: Option<u32>,
}

/// Returns a chunk of a campaign's numbers as CSV. If `after` is `None`, it is the first chunk and
/// has the header.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign.
pub async fn export_numbers(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
    after: Option<u32>,
) -> Result<CsvChunk, AppError> {
    let rows =
        list_numbers(app, principal, id, &NumberFilter::default(), after, MAX_PAGE_SIZE).await?;
    let mut text = String::new();
    if after.is_none() {
        let header =
            ["number", "userdata", "state", "result", "rule", "calls", "nextAt", "announcement"];
        csv::push_record(&mut text, header);
    }
    let format_time = |at: Micros| at.rfc3339(chrono_tz::UTC);
    for row in &rows {
        let (calls, next_at) =
            (row.calls.to_string(), row.due_at.map(format_time).unwrap_or_default());
        csv::push_record(
            &mut text,
            [
                row.to_as_entered.as_str(),
                row.userdata.as_deref().unwrap_or_default(),
                state_name(row),
                row.result.map_or("", |result| result.name()),
                row.rule.as_deref().unwrap_or_default(),
                &calls,
                &next_at,
                row.announcement.map_or("", |class| class.as_str()),
            ],
        );
    }
    Ok(CsvChunk { text, after: rows.last().map(|row| row.n) })
}

/// Returns `waiting`, `out` or `done`.
pub fn state_name(row: &NumberRow) -> &'static str {
    match (row.is_dispatched, row.result) {
        (true, _) => "out",
        (false, Some(_)) => "done",
        (false, None) => "waiting",
    }
}

/// Like [`export_numbers`], for the list's rejected rows: the original columns, followed by
/// [`REJECTED_HEADERS`].
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign.
pub async fn export_rejected(
    app: &App,
    principal: &Granted<ReadCalls>,
    id: &RequestId,
    after: Option<u32>,
    lang: Lang,
) -> Result<CsvChunk, AppError> {
    let reader = app.store().reader();
    let limit = u64::from(MAX_PAGE_SIZE);
    let rows = campaigns::rejected(reader, principal.account(), id, after, limit).await;
    let rows = rows.map_err(|error| to_app_error(error, id))?;
    let mut text = String::new();
    if after.is_none() && rows.is_empty() {
        csv::push_record(&mut text, REJECTED_HEADERS);
    }
    for (line, reason, row) in &rows {
        text.push_str(row);
        text.push(',');
        match line {
            0 => csv::push_record(&mut text, REJECTED_HEADERS),
            line => csv::push_record(
                &mut text,
                [i18n::translate(reason, lang).as_str(), line.to_string().as_str()],
            ),
        }
    }
    Ok(CsvChunk { text, after: rows.last().map(|(line, ..)| *line) })
}
