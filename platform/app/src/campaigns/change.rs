//! Starting a campaign, stopping it for a while or for good, and letting it go on.

use super::get::{CampaignView, view};
use super::not_found;
use super::recur::next_time;
use crate::auth::{Granted, SendNotices};
use crate::requests::control;
use crate::{App, AppError};
use yunling_domain::cron::Cron;
use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL, QUEUE_FULL};
use yunling_domain::{Micros, RequestId};
use yunling_store::campaigns::platform_side::next_fire;
use yunling_store::campaigns::{self, Campaign, CampaignState, Changed};

/// What is to become of a campaign.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// Its numbers are called, as its rules say.
    Start,
    /// No further number is called for now.
    Pause,
    /// It goes on.
    Resume,
    /// No further number is called.
    Cancel,
}

impl Change {
    const fn action(self) -> &'static str {
        match self {
            Self::Start => "campaign.start",
            Self::Pause => "campaign.pause",
            Self::Resume => "campaign.resume",
            Self::Cancel => "campaign.cancel",
        }
    }
}

/// Starts, pauses, resumes or cancels a campaign. A second time changes nothing. Calls that are under
/// way go on to their end. Gives the campaign as it is then.
///
/// # Errors
/// `NOT_FOUND`, for another account's too; `CONFLICT` where its state does not allow it; `QUEUE_FULL`
/// where a start would have too many numbers of the account wait; `BAD_PARAMETER` for a recurring
/// time that never comes, and where its end has passed.
pub async fn run(
    app: &App,
    caller: &Granted<SendNotices>,
    id: &RequestId,
    change: Change,
) -> Result<CampaignView, AppError> {
    let now = app.clock().now();
    let found = campaigns::get(app.store().reader(), caller.account(), id).await?;
    let campaign = found.ok_or_else(|| not_found(id))?.campaign;
    let first_fire = match change {
        Change::Start => {
            is_not_over(&campaign, now)?;
            room_for_all(app, caller).await?;
            first_fire(&campaign, now)?
        }
        Change::Resume => {
            is_not_over(&campaign, now)?;
            None
        }
        Change::Pause | Change::Cancel => None,
    };
    let missed = missed(&campaign, now).filter(|_| change == Change::Resume);
    let (account, request) = (caller.account().clone(), id.clone());
    control::apply(app, caller, id, change.action(), move |tx| {
        Box::pin(async move {
            Ok(match change {
                Change::Start => campaigns::start(tx, &account, &request, first_fire, now).await?,
                Change::Pause => campaigns::pause(tx, &account, &request, now).await?,
                Change::Resume => {
                    let resumed = campaigns::resume(tx, &account, &request).await?;
                    if let Some((due, next)) = missed
                        && resumed == Some(Changed::Yes)
                    {
                        next_fire(tx, &request, due, next).await?;
                    }
                    resumed
                }
                Change::Cancel => campaigns::cancel(tx, &account, &request, now).await?,
            })
        })
    })
    .await?;
    view(app, caller, id).await
}

/// Every number would be done at once, and nothing would bring them back.
fn is_not_over(campaign: &Campaign, now: Micros) -> Result<(), AppError> {
    let is_stopped = matches!(campaign.state, CampaignState::Draft | CampaignState::Paused);
    match campaign.rules.schedule.ends_at {
        Some(end) if is_stopped && end <= now => Err(AppError::field(
            BAD_PARAMETER,
            "endsAt",
            "the end time has passed: change it first",
        )),
        _ => Ok(()),
    }
}

/// Numbers of drafts count: they are stored as well.
async fn room_for_all(app: &App, caller: &Granted<SendNotices>) -> Result<(), AppError> {
    let most = app.settings().calls.batch_max_waiting;
    let (_, waiting) = campaigns::unfinished_of(app.store().reader(), caller.account()).await?;
    if waiting > u64::from(most) {
        let detail =
            format!("the account's campaigns have {waiting} pending numbers: the limit is {most}");
        return Err(AppError::new(QUEUE_FULL).with_detail(detail));
    }
    Ok(())
}

/// The time that a recurring campaign has missed, and its next one. Whoever has paused it does not want
/// it to begin the moment that it is resumed, whatever hour that is.
fn missed(campaign: &Campaign, now: Micros) -> Option<(Micros, Option<Micros>)> {
    let due = campaign.next_fire_at.filter(|due| *due <= now)?;
    Some((due, next_time(campaign, campaign.cron.as_deref()?, now)))
}

/// When a recurring campaign comes round for the first time; nothing for any other.
pub(super) fn first_fire(campaign: &Campaign, now: Micros) -> Result<Option<Micros>, AppError> {
    let Some(text) = &campaign.cron else { return Ok(None) };
    let cron: Cron = text.parse().map_err(|error| {
        tracing::error!(%error, request = %campaign.id, "invalid stored recurrence");
        AppError::new(INTERNAL)
    })?;
    let rules = &campaign.rules;
    // `next_after` leaves out the instant it is given: a time that falls on the very start counts too.
    let before_start = rules.schedule.starts_at.map(|start| Micros(start.0 - 1));
    let from = before_start.map_or(now, |before| before.max(now));
    let next = cron.next_after(rules.zones.default_zone(), from);
    match next.filter(|at| rules.schedule.ends_at.is_none_or(|end| *at < end)) {
        Some(next) => Ok(Some(next)),
        None => Err(AppError::field(
            BAD_PARAMETER,
            "cron",
            "the schedule has no run before the end time",
        )),
    }
}
