//! Changes the name and rules of a draft or paused campaign. Its message cannot change, because the
//! list was validated against it.

use yunling_domain::RequestId;
use yunling_domain::error_code::{CONFLICT, UNKNOWN_APPLICATION};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::campaigns::{self, CampaignState, CampaignTransition, Redefinition};
use yunling_store::{BULK_ROWS, StoreError, WritePriority};

use super::change::first_fire;
use super::definition::{self, CampaignDefinition, ValidDefinition};
use super::not_found;
use super::query::{CampaignView, view};
use crate::auth::{Granted, SendNotices};
use crate::outbound::notices;
use crate::requests::fields::FieldText;
use crate::{App, AppError};

/// Redefines a campaign and returns its new state. Numbers deferred by the old rules are evaluated
/// again when it resumes; finished numbers stay finished.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign; `CONFLICT` if its state does not allow
/// changes, or for the first immutable field that differs; otherwise as
/// [`create_campaign`](super::create::create_campaign).
pub async fn redefine_campaign(
    app: &App,
    principal: &Granted<SendNotices>,
    id: &RequestId,
    definition: &CampaignDefinition,
) -> Result<CampaignView, AppError> {
    let (now, current) = (app.clock().now(), view(app, principal, id).await?);
    let campaign = &current.progress.campaign;
    if !campaign.state.is_editable() {
        return Err(wrong_state(campaign.state));
    }
    let (validated, urls) = validate(app, principal, &current, definition)?;
    let entry = AuditEntry {
        at: now,
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: "campaign.change".to_owned(),
        object: format!("campaign/{id}"),
        detail: serde_json::json!({ "changed": changed_fields(&current, &validated) }),
    };
    let mut updated = campaign.clone();
    (updated.name, updated.rules) = (validated.name, validated.rules);
    let next_fire_at = first_fire(&updated, now)?;
    let new = Redefinition { name: updated.name, rules: updated.rules, next_fire_at, urls };
    // Runs first, in separate transactions: a crash in between only causes numbers to be evaluated
    // again.
    reset_deferrals(app, id).await?;
    let (account, request) = (principal.account().clone(), id.clone());
    let transition = app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let transition = campaigns::redefine(tx, &account, &request, &new).await?;
                if transition == Some(CampaignTransition::Applied) {
                    audit::append(tx, &entry).await?;
                }
                Ok(transition)
            })
        })
        .await?;
    match transition {
        None => Err(not_found(id)),
        Some(CampaignTransition::NotAllowedIn(state)) => Err(wrong_state(state)),
        Some(
            CampaignTransition::Applied | CampaignTransition::Unchanged | CampaignTransition::Empty,
        ) => view(app, principal, id).await,
    }
}

fn wrong_state(state: CampaignState) -> AppError {
    let state = state.as_str();
    AppError::new(CONFLICT).with_detail(format!(
        "only a draft or paused campaign can be changed, and this one is {state}"
    ))
}

/// Returns the validated definition, and the callback URLs to store with it.
fn validate(
    app: &App,
    principal: &Granted<SendNotices>,
    current: &CampaignView,
    definition: &CampaignDefinition,
) -> Result<(ValidDefinition, serde_json::Value), AppError> {
    let config = app.config();
    let account =
        config.account(principal.account()).ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let appid = FieldText::Text(definition.appid.clone());
    let application = notices::submit::find_application(account, &appid)?;
    let immutable = |field: &str| {
        let detail = "can no longer be changed: keep the current value, or create another campaign";
        AppError::field(CONFLICT, field, detail)
    };
    if application.id != current.progress.campaign.application {
        return Err(immutable("appid"));
    }
    let mut validated = definition::validate(app, account, application, definition)?;
    // An absent or unchanged `cdrUrl` stays as it is; an empty one inherits the application's again.
    if definition.cdr_url.is_none() || definition.cdr_url == current.inherited_cdr_url {
        validated.cdr_url.clone_from(&current.cdr_url);
    }
    let urls = super::create::callback_urls(&validated, application);
    match changed_immutable_field(current, &validated) {
        None => Ok((validated, urls)),
        Some(field) => Err(immutable(field)),
    }
}

/// Returns the first immutable field that differs.
fn changed_immutable_field(
    current: &CampaignView,
    requested: &ValidDefinition,
) -> Option<&'static str> {
    let (old, new) = (&current.contents, &requested.contents);
    let cron = requested.cron.clone().map(String::from);
    let fields = [
        ("queue", current.progress.campaign.rules.queue == requested.rules.queue),
        ("flow", current.progress.campaign.rules.flow == requested.rules.flow),
        ("contents", old.contents == new.contents),
        ("times", old.times == new.times),
        ("finishkey", old.finish_key == new.finish_key),
        ("repeatkey", old.repeat_key == new.repeat_key),
        ("finishvoice", old.finish_voice == new.finish_voice),
        ("userdata", current.userdata == requested.userdata),
        ("finishedUrl", current.finished_url == requested.finished_url),
        ("cron", current.progress.campaign.cron == cron),
    ];
    fields.into_iter().find(|(_, is_same)| !is_same).map(|(field, _)| field)
}

/// Lists the changed fields for the audit log.
fn changed_fields(current: &CampaignView, requested: &ValidDefinition) -> Vec<&'static str> {
    let campaign = &current.progress.campaign;
    let (old, new) = (&campaign.rules, &requested.rules);
    let fields = [
        ("name", campaign.name != requested.name),
        ("cdrUrl", current.cdr_url != requested.cdr_url),
        ("startsAt", old.schedule.starts_at != new.schedule.starts_at),
        ("endsAt", old.schedule.ends_at != new.schedule.ends_at),
        ("windows", old.schedule.windows != new.schedule.windows),
        ("holidays", old.schedule.holidays != new.schedule.holidays),
        ("schedule", old.schedule.workdays.schedule != new.schedule.workdays.schedule),
        (
            "nationalCalendar",
            old.schedule.workdays.national_calendar != new.schedule.workdays.national_calendar,
        ),
        ("zones", old.zones != new.zones),
        ("retries", old.retries != new.retries),
        ("caps", old.caps != new.caps),
        ("callerIds", old.caller_ids != new.caller_ids),
    ];
    fields.into_iter().filter(|(_, is_changed)| *is_changed).map(|(field, _)| field).collect()
}

async fn reset_deferrals(app: &App, id: &RequestId) -> Result<(), StoreError> {
    let max_rows = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    loop {
        let campaign = id.clone();
        let reset = app
            .store()
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { campaigns::reset_deferred(tx, &campaign, max_rows).await })
            })
            .await?;
        if reset == 0 {
            return Ok(());
        }
    }
}
