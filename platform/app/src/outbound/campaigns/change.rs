//! Starts, pauses, resumes or cancels a campaign.

use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL, QUEUE_FULL};
use yunling_domain::time::cron::Cron;
use yunling_domain::{Micros, RequestId};
use yunling_store::campaigns::cross_tenant::advance_schedule;
use yunling_store::campaigns::{self, Campaign, CampaignState, CampaignTransition};

use super::not_found;
use super::query::{CampaignView, view};
use super::recur::next_fire_time;
use crate::auth::{Granted, SendNotices};
use crate::media::review::ContentGate;
use crate::requests::control;
use crate::{App, AppError};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CampaignAction {
    Start,
    Pause,
    Resume,
    Cancel,
}

impl CampaignAction {
    const fn audit_action(self) -> &'static str {
        match self {
            Self::Start => "campaign.start",
            Self::Pause => "campaign.pause",
            Self::Resume => "campaign.resume",
            Self::Cancel => "campaign.cancel",
        }
    }
}

/// Starts, pauses, resumes or cancels a campaign, and returns its new state. Idempotent. Calls in
/// progress continue.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign; `CONFLICT` if its state does not allow the
/// action; `QUEUE_FULL` if starting would exceed the account's limit on pending numbers;
/// `BAD_PARAMETER` if its recurrence never fires or its end has passed; `CONTENT_NOT_APPROVED`.
pub async fn change_campaign(
    app: &App,
    principal: &Granted<SendNotices>,
    id: &RequestId,
    action: CampaignAction,
) -> Result<CampaignView, AppError> {
    let now = app.clock().now();
    let found = campaigns::get(app.store().reader(), principal.account(), id).await?;
    let campaign = found.ok_or_else(|| not_found(id))?.campaign;
    let first_fire = match action {
        CampaignAction::Start => {
            ensure_not_ended(&campaign, now)?;
            check_pending_limit(app, principal).await?;
            first_fire(&campaign, now)?
        }
        CampaignAction::Resume => {
            ensure_not_ended(&campaign, now)?;
            None
        }
        CampaignAction::Pause | CampaignAction::Cancel => None,
    };
    if matches!(action, CampaignAction::Start | CampaignAction::Resume) {
        check_content(app, principal, &campaign).await?;
    }
    let missed = missed_fire(&campaign, now).filter(|_| action == CampaignAction::Resume);
    let (account, request) = (principal.account().clone(), id.clone());
    control::apply(app, principal, id, action.audit_action(), move |tx| {
        Box::pin(async move {
            Ok(match action {
                CampaignAction::Start => {
                    campaigns::start(tx, &account, &request, first_fire, now).await?
                }
                CampaignAction::Pause => campaigns::pause(tx, &account, &request, now).await?,
                CampaignAction::Resume => {
                    let resumed = campaigns::resume(tx, &account, &request).await?;
                    if let Some((due, next)) = missed
                        && resumed == Some(CampaignTransition::Applied)
                    {
                        advance_schedule(tx, &request, due, next).await?;
                    }
                    resumed
                }
                CampaignAction::Cancel => campaigns::cancel(tx, &account, &request, now).await?,
            })
        })
    })
    .await?;
    view(app, principal, id).await
}

/// After the end time, every number would be closed at once and irreversibly.
fn ensure_not_ended(campaign: &Campaign, now: Micros) -> Result<(), AppError> {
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

/// A campaign whose message is not approved would pause at its first call.
async fn check_content(
    app: &App,
    principal: &Granted<SendNotices>,
    campaign: &Campaign,
) -> Result<(), AppError> {
    let config = app.config();
    let application = config.application(&campaign.account, &campaign.application);
    match application.map(|application| ContentGate::new(app, application)) {
        Some(gate) if gate.is_on() && campaign.state.is_editable() => {
            let message = view(app, principal, &campaign.id).await?.contents;
            gate.check_campaign(&message, campaign.rules.flow.as_deref())
        }
        _ => Ok(()),
    }
}

/// Numbers in drafts count, because they are stored too.
async fn check_pending_limit(app: &App, principal: &Granted<SendNotices>) -> Result<(), AppError> {
    let limit = app.settings().calls.batch_max_waiting;
    let (_, waiting) =
        campaigns::count_unfinished(app.store().reader(), principal.account()).await?;
    if waiting > u64::from(limit) {
        let detail =
            format!("the account's campaigns have {waiting} pending numbers: the limit is {limit}");
        return Err(AppError::new(QUEUE_FULL).with_detail(detail));
    }
    Ok(())
}

/// Returns a recurring campaign's missed fire time and its next one. Resuming skips the missed run,
/// which would otherwise start at once, at any hour.
fn missed_fire(campaign: &Campaign, now: Micros) -> Option<(Micros, Option<Micros>)> {
    let due = campaign.next_fire_at.filter(|due| *due <= now)?;
    Some((due, next_fire_time(campaign, campaign.cron.as_deref()?, now)))
}

/// Returns a recurring campaign's first fire time, or `None` for other campaigns.
pub(super) fn first_fire(campaign: &Campaign, now: Micros) -> Result<Option<Micros>, AppError> {
    let Some(text) = &campaign.cron else { return Ok(None) };
    let cron: Cron = text.parse().map_err(|error| {
        tracing::error!(%error, request = %campaign.id, "invalid stored recurrence");
        AppError::new(INTERNAL)
    })?;
    let rules = &campaign.rules;
    // `next_after` is exclusive, but a fire time equal to the start must count.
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
