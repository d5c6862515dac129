//! Response types for campaigns, dry runs and reports.

use std::collections::BTreeMap;

use poem_openapi::{Enum, Object};
use yunling_app::outbound::campaigns::plan::{DryRun, DryRunNumber, DryRunOutcome};
use yunling_app::outbound::campaigns::query::CampaignView;
use yunling_app::outbound::campaigns::report::{CampaignResults, state_name};
use yunling_domain::campaign::{CallResult, Cells, NumberResult};
use yunling_domain::i18n;
use yunling_store::campaigns::{CampaignProgress, CampaignState, NumberRow, NumberStatus};

use super::definition::NewCampaign;
use super::estimate::CampaignEstimate;
use crate::api::admin::conventions::announcement::{Announcement, AnnouncementCount};
use crate::api::admin::conventions::list_preview::ImportNotes;
use crate::api::admin::conventions::query::format_time;
use crate::api::language::request_language;

/// A campaign's progress.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct CampaignSummary {
    campaign_id: String,
    name: String,
    appid: String,
    /// `draft`, `loading`, `running`, `paused`, `cancelled` or `finished`. A cancelled campaign has
    /// ended once `finishedAt` is set.
    state: String,
    /// Set while the platform has paused the campaign. After `speech_unavailable` or `speech_not_set_up`,
    /// resume it once the cause is fixed. After `insufficient_funds`, `spending_limit` or
    /// `content_not_approved`, it resumes automatically.
    pause_reason: Option<String>,
    /// For a run, the recurring campaign that it belongs to.
    run_of: Option<String>,
    /// For a recurring campaign, the start of the next run.
    next_run_at: Option<String>,
    /// For a recurring campaign, the last run skipped because the previous one was still active.
    skipped_run_at: Option<String>,
    created_at: String,
    started_at: Option<String>,
    /// When the last number was completed.
    finished_at: Option<String>,
    /// The count of numbers, which is the sum of the counts by outcome.
    total: u32,
    /// The number of rejected rows.
    rejected: u32,
    /// The number of duplicate rows.
    duplicates: u32,
    /// The number of dialled calls that have ended.
    calls: u32,
    counts: CampaignCounts,
}

/// A campaign's numbers by outcome.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(super) struct CampaignCounts {
    /// Waiting for their calling time.
    waiting: u32,
    /// Waiting for a free channel, or in a call.
    out: u32,
    /// Answered and confirmed by key.
    confirmed: u32,
    /// Answered.
    answered: u32,
    /// The last call was busy.
    busy: u32,
    /// The last call was not answered.
    no_answer: u32,
    /// The last call was declined.
    declined: u32,
    /// The number does not exist.
    no_such_number: u32,
    /// The last call could not be connected.
    failed: u32,
    /// Blocked by a rule.
    refused: u32,
    /// Cancelled before completion.
    cancelled: u32,
}

impl From<&CampaignProgress> for CampaignCounts {
    fn from(progress: &CampaignProgress) -> Self {
        let count = |result| progress.campaign.count(result);
        Self {
            waiting: progress.waiting(),
            out: progress.dispatched,
            confirmed: count(NumberResult::Confirmed),
            answered: count(NumberResult::Answered),
            busy: count(NumberResult::Busy),
            no_answer: count(NumberResult::NoAnswer),
            declined: count(NumberResult::Declined),
            no_such_number: count(NumberResult::NoSuchNumber),
            failed: count(NumberResult::Failed),
            refused: count(NumberResult::Refused),
            cancelled: count(NumberResult::Cancelled),
        }
    }
}

impl From<&CampaignProgress> for CampaignSummary {
    fn from(progress: &CampaignProgress) -> Self {
        let campaign = &progress.campaign;
        let is_running = campaign.state == CampaignState::Running;
        Self {
            campaign_id: campaign.id.to_string(),
            name: campaign.name.clone(),
            appid: campaign.application.to_string(),
            state: campaign.state.as_str().to_owned(),
            pause_reason: campaign.pause_reason.clone(),
            run_of: campaign.parent.as_ref().map(ToString::to_string),
            next_run_at: campaign.next_fire_at.filter(|_| is_running).map(format_time),
            skipped_run_at: campaign.skipped_at.map(format_time),
            created_at: format_time(campaign.created_at),
            started_at: campaign.started_at.map(format_time),
            finished_at: campaign.finished_at.map(format_time),
            total: campaign.total,
            rejected: campaign.rejected,
            duplicates: campaign.duplicates,
            calls: campaign.calls,
            counts: CampaignCounts::from(progress),
        }
    }
}

/// A campaign.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct Campaign {
    progress: CampaignSummary,
    /// The submitted definition, with defaults filled in.
    definition: NewCampaign,
    /// While the state is `loading`: how many numbers of the incoming list are stored so far.
    stored_numbers: Option<u32>,
    /// After a create or update: the unknown fields that were ignored, at most 50, and the callback
    /// URLs that this server blocks.
    warnings: Option<Vec<String>>,
}

impl Campaign {
    pub(super) fn with_warnings(view: CampaignView, warnings: Vec<String>) -> Self {
        Self { warnings: (!warnings.is_empty()).then_some(warnings), ..Self::from(view) }
    }
}

impl From<CampaignView> for Campaign {
    fn from(view: CampaignView) -> Self {
        Self {
            progress: CampaignSummary::from(&view.progress),
            definition: NewCampaign::from_view(&view),
            stored_numbers: view.stored_numbers,
            warnings: None,
        }
    }
}

/// A page of campaigns.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct CampaignPage {
    /// Newest first.
    pub(super) campaigns: Vec<CampaignSummary>,
    /// The cursor for the next page. Absent on the last page.
    pub(super) next_cursor: Option<String>,
}

/// One number of a campaign.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct CampaignNumber {
    /// The number in national format.
    number: String,
    /// The row's own user data, returned in its callbacks.
    userdata: Option<String>,
    /// `waiting`, `out` or `done`.
    state: String,
    /// The outcome, named as in the counts.
    result: Option<String>,
    /// The rule that delays the number, or that ended it without a call.
    rule: Option<String>,
    /// The number of dialled calls that have ended.
    calls: u32,
    /// When the number is next evaluated.
    next_at: Option<String>,
    /// The row's value for each of the page's `columns`.
    values: Option<Vec<String>>,
    /// The carrier's announcement on the last call.
    announcement: Option<Announcement>,
}

impl CampaignNumber {
    pub(super) fn new(row: NumberRow, columns: &Cells) -> Self {
        Self {
            values: Some(row.cells.values(columns).map(str::to_owned).collect()),
            state: state_name(&row).to_owned(),
            result: row.result.map(|result| result.name().to_owned()),
            number: row.to_as_entered,
            userdata: row.userdata,
            rule: row.rule,
            calls: row.calls,
            announcement: row.announcement.map(Into::into),
            next_at: row.due_at.map(format_time),
        }
    }
}

/// The state of a number that is not done, or the outcome of one that is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename_all = "snake_case")]
pub(super) enum CampaignNumberStatus {
    Waiting,
    Out,
    Confirmed,
    Answered,
    Busy,
    NoAnswer,
    Declined,
    NoSuchNumber,
    Failed,
    Refused,
    Cancelled,
}

impl CampaignNumberStatus {
    pub(super) const fn to_stored(self) -> NumberStatus {
        NumberStatus::Done(match self {
            Self::Waiting => return NumberStatus::Waiting,
            Self::Out => return NumberStatus::Dispatched,
            Self::Confirmed => NumberResult::Confirmed,
            Self::Answered => NumberResult::Answered,
            Self::Busy => NumberResult::Busy,
            Self::NoAnswer => NumberResult::NoAnswer,
            Self::Declined => NumberResult::Declined,
            Self::NoSuchNumber => NumberResult::NoSuchNumber,
            Self::Failed => NumberResult::Failed,
            Self::Refused => NumberResult::Refused,
            Self::Cancelled => NumberResult::Cancelled,
        })
    }
}

/// A page of a campaign's numbers.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct CampaignNumberPage {
    /// In list order.
    pub(super) numbers: Vec<CampaignNumber>,
    /// The `after` value for the next page. Absent on the last page.
    pub(super) next_after: Option<u32>,
    /// The names of the contact list's own columns, at most 20.
    pub(super) columns: Option<Vec<String>>,
}

/// The result of a contact list upload.
#[derive(Debug, Object)]
pub(super) struct UploadedList {
    /// The count of numbers now in the campaign.
    pub(super) total: u32,
    /// The count of numbers added.
    pub(super) added: u32,
    /// The number of rejected rows. `rejected.csv` gives the reasons.
    pub(super) rejected: u32,
    /// The number of duplicate rows. The first occurrence is kept.
    pub(super) duplicates: u32,
    #[oai(flatten)]
    pub(super) notes: ImportNotes,
}

/// A campaign dry run, which assumes free channels and no answered calls.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(super) struct CampaignPlan {
    /// The evaluated time: now, or a recurring campaign's next run.
    at: String,
    /// The count of pending numbers, all of which were evaluated.
    waiting: u32,
    /// Numbers that would be called at that time.
    now: u32,
    /// Numbers that would be called later, by hour.
    later: Vec<PlannedHour>,
    /// Numbers that would not be called, by campaign rule.
    never: BTreeMap<String, u32>,
    /// Numbers that the outbound policy would reject, by policy rule.
    refused: BTreeMap<String, u32>,
    /// Details of the first 200 numbers.
    numbers: Vec<PlannedNumber>,
    #[oai(skip_serializing_if_is_none)]
    estimate: Option<CampaignEstimate>,
}

/// Numbers that become due within one hour.
#[derive(Debug, Object)]
pub(super) struct PlannedHour {
    /// The start of the hour.
    at: String,
    numbers: u32,
}

/// The dry-run result for one number.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct PlannedNumber {
    /// The number in national format.
    number: String,
    /// `called`, `later`, `never` or `refused`.
    fate: String,
    /// The caller ID that would be used.
    caller_id: Option<String>,
    /// The earliest call time.
    at: Option<String>,
    /// The deciding rule.
    rule: Option<String>,
    /// A description of the rule.
    because: Option<String>,
}

impl From<DryRunNumber> for PlannedNumber {
    fn from(planned: DryRunNumber) -> Self {
        let base = |fate: &str| Self {
            number: planned.to.clone(),
            fate: fate.to_owned(),
            caller_id: None,
            at: None,
            rule: None,
            because: None,
        };
        let text = |text: &str| Some(text.to_owned());
        let describe = |rule: &str| Some(i18n::describe_rule(rule).into_lang(request_language()));
        match planned.outcome {
            DryRunOutcome::Called { from } => Self { caller_id: Some(from), ..base("called") },
            DryRunOutcome::Later { at, rule } => Self {
                at: Some(format_time(at)),
                rule: text(rule.name()),
                because: describe(rule.name()),
                ..base("later")
            },
            DryRunOutcome::Never { rule } => {
                Self { rule: text(rule.name()), because: describe(rule.name()), ..base("never") }
            }
            DryRunOutcome::Refused { rule } => {
                Self { rule: text(rule.name()), because: describe(rule.name()), ..base("refused") }
            }
        }
    }
}

impl From<DryRun> for CampaignPlan {
    fn from(plan: DryRun) -> Self {
        let owned_keys = |counts: BTreeMap<&'static str, u32>| {
            counts.into_iter().map(|(rule, count)| (rule.to_owned(), count)).collect()
        };
        let later = plan.later.into_iter();
        Self {
            at: format_time(plan.at),
            waiting: plan.waiting,
            now: plan.now,
            later: later
                .map(|(at, numbers)| PlannedHour { at: format_time(at), numbers })
                .collect(),
            never: owned_keys(plan.never),
            refused: owned_keys(plan.refused),
            numbers: plan.numbers.into_iter().map(PlannedNumber::from).collect(),
            estimate: plan.estimate.map(Into::into),
        }
    }
}

/// A campaign's results so far.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(super) struct CampaignReport {
    campaign_id: String,
    name: String,
    state: String,
    /// Numbers by outcome.
    numbers: CampaignCounts,
    calls: CallCounts,
    /// The answer rate, 0 to 1.
    answer_rate: f64,
    /// Total talk time, in seconds.
    talk_s: u64,
    /// Average talk time, in seconds.
    mean_talk_s: f64,
    /// The hours that had calls, oldest first.
    hours: Vec<ReportHour>,
    /// Numbers by the carrier's announcement on their last call.
    announcements: Option<Vec<AnnouncementCount>>,
}

/// Calls by outcome.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(super) struct CallCounts {
    /// All dialled calls that have ended.
    all: u32,
    /// Answered and confirmed by key.
    confirmed: u32,
    /// Answered and not confirmed.
    answered: u32,
    busy: u32,
    no_answer: u32,
    declined: u32,
    no_such_number: u32,
    failed: u32,
}

/// The calls of one hour.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(super) struct ReportHour {
    /// The start of the hour.
    at: String,
    calls: u32,
    /// Answered calls, including confirmed ones.
    answered: u32,
    confirmed: u32,
    talk_s: u64,
}

impl From<&CampaignResults> for CampaignReport {
    fn from(report: &CampaignResults) -> Self {
        let campaign = &report.progress.campaign;
        let (all, answered) = (report.total_calls(), report.answered());
        let ratio = |part: f64, total: u32| {
            if total == 0 { 0.0 } else { (part / f64::from(total) * 1_000.0).round() / 1_000.0 }
        };
        #[expect(clippy::cast_precision_loss, reason = "talk time in seconds, far below 2^52")]
        let talk_s = report.talk_s() as f64;
        let hours = report.hours.iter().map(|hour| ReportHour {
            at: format_time(hour.at),
            calls: hour.calls,
            answered: hour.answered,
            confirmed: hour.confirmed,
            talk_s: hour.talk_s,
        });
        Self {
            campaign_id: campaign.id.to_string(),
            name: campaign.name.clone(),
            state: campaign.state.as_str().to_owned(),
            numbers: CampaignCounts::from(&report.progress),
            calls: CallCounts {
                all,
                confirmed: report.calls(CallResult::Confirmed),
                answered: report.calls(CallResult::Answered),
                busy: report.calls(CallResult::Busy),
                no_answer: report.calls(CallResult::NoAnswer),
                declined: report.calls(CallResult::Declined),
                no_such_number: report.calls(CallResult::NoSuchNumber),
                failed: report.calls(CallResult::Failed),
            },
            answer_rate: ratio(f64::from(answered), all),
            talk_s: report.talk_s(),
            mean_talk_s: ratio(talk_s, answered),
            hours: hours.collect(),
            announcements: Some(AnnouncementCount::list(&report.announcements)),
        }
    }
}
