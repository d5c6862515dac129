//! Changes the name and rules of a draft or paused campaign, and the message of a draft.

use yunling_domain::RequestId;
use yunling_domain::campaign::{CampaignContents, Cells, Variables, check_row};
use yunling_domain::error_code::{CONFLICT, UNKNOWN_APPLICATION};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::campaigns::{
    self, Campaign, CampaignState, CampaignTransition, DraftList, NewEntry, NumberFilter,
    NumberRow, Redefinition,
};
use yunling_store::{BULK_ROWS, StoreError, WritePriority};

use super::change::first_fire;
use super::definition::{self, CampaignDefinition, ValidDefinition};
use super::not_found;
use super::query::{CampaignView, view};
use crate::auth::{Granted, SendNotices};
use crate::media::review::ContentGate;
use crate::outbound::notices;
use crate::requests::fields::FieldText;
use crate::{App, AppError};

/// Redefines a campaign and returns its new state. Numbers deferred by the old rules are evaluated
/// again when it resumes; finished numbers stay finished.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign; `CONFLICT` if its state does not allow
/// changes, for the first immutable field that differs, or for a message that does not fit the
/// list; otherwise as [`create_campaign`](super::create::create_campaign).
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
    let (old_message, message) = (current.contents.clone(), validated.contents);
    let list = if message.contents == old_message.contents {
        draft_list(campaign)
    } else {
        adapt_list(app, campaign, &message).await?
    };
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
                    campaigns::ensure_message(tx, &account, &request, &old_message).await?;
                    if message != old_message {
                        list.set_message(tx, &message).await?;
                    }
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

fn draft_list(campaign: &Campaign) -> DraftList {
    let (account, id) = (campaign.account.clone(), campaign.id.clone());
    DraftList { account, id, version: campaign.list_version }
}

/// Checks every number against a new message, and gives it the variables that it lacks. Variables are
/// only added, so the old message still works if this stops halfway.
async fn adapt_list(
    app: &App,
    campaign: &Campaign,
    message: &CampaignContents,
) -> Result<DraftList, AppError> {
    let (config, reader) = (app.config(), app.store().reader());
    let application = config.application(&campaign.account, &campaign.application);
    let application = application.ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let gate = ContentGate::new(app, application);
    let placeholders = message.placeholders().unwrap_or_default();
    let (all, limit) = (NumberFilter::default(), BULK_ROWS as u64);
    let (mut list, mut after) = (draft_list(campaign), None);
    loop {
        let rows = campaigns::numbers(reader, &list.account, &list.id, &all, after, limit).await?;
        let Some(last) = rows.last() else { return Ok(list) };
        after = Some(last.n);
        let mut changed = Vec::new();
        for row in rows {
            let mut variables: Variables =
                serde_json::from_value(row.variables.clone()).unwrap_or_default();
            let count = variables.len();
            for name in &placeholders {
                if !variables.contains_key(*name) {
                    let value = stored_value(&campaign.columns, &row, name)?;
                    variables.insert((*name).to_owned(), value.to_owned());
                }
            }
            check_row(message, &variables, &gate).map_err(|reason| bad_row(&row, &reason))?;
            if variables.len() > count {
                let NumberRow { n, to_number, to_as_entered, userdata, area, cells, .. } = row;
                let variables = serde_json::json!(variables);
                changed.push(NewEntry {
                    n,
                    to_number,
                    to_as_entered,
                    variables,
                    userdata,
                    area,
                    cells,
                });
            }
        }
        if !changed.is_empty() {
            list = app
                .store()
                .writer()
                .write_with_backpressure(WritePriority::Bulk, move |tx| {
                    Box::pin(async move { list.set_variables(tx, &changed).await })
                })
                .await?;
        }
    }
}

fn stored_value<'a>(columns: &Cells, row: &'a NumberRow, name: &str) -> Result<&'a str, AppError> {
    let Some(column) = columns.position(name) else {
        let detail = format!(
            "the list has no stored column {name:?}: upload a list with it first, or create another campaign"
        );
        return Err(AppError::field(CONFLICT, "contents", detail));
    };
    let incomplete = || bad_row(row, &format!("{name}: the stored value may be incomplete"));
    row.cells.complete_value(column).ok_or_else(incomplete)
}

fn bad_row(row: &NumberRow, reason: &str) -> AppError {
    let number = &row.to_as_entered;
    AppError::field(CONFLICT, "contents", format!("cannot be played to {number}: {reason}"))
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
    let cron = requested.cron.clone().map(String::from);
    let fields = [
        ("queue", current.progress.campaign.rules.queue == requested.rules.queue),
        ("flow", current.progress.campaign.rules.flow == requested.rules.flow),
        ("userdata", current.userdata == requested.userdata),
        ("finishedUrl", current.finished_url == requested.finished_url),
        ("cron", current.progress.campaign.cron == cron),
    ];
    let is_draft = current.progress.campaign.state == CampaignState::Draft;
    let message = message_changes(current, requested).into_iter().filter(|_| !is_draft);
    let fields = fields.into_iter().map(|(field, is_same)| (field, !is_same));
    fields.chain(message).find(|(_, is_changed)| *is_changed).map(|(field, _)| field)
}

/// Returns each field of the message, and whether it differs.
fn message_changes(
    current: &CampaignView,
    requested: &ValidDefinition,
) -> [(&'static str, bool); 5] {
    let (old, new) = (&current.contents, &requested.contents);
    [
        ("contents", old.contents != new.contents),
        ("times", old.times != new.times),
        ("finishkey", old.finish_key != new.finish_key),
        ("repeatkey", old.repeat_key != new.repeat_key),
        ("finishvoice", old.finish_voice != new.finish_voice),
    ]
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
    let fields = fields.into_iter().chain(message_changes(current, requested));
    fields.filter(|(_, is_changed)| *is_changed).map(|(field, _)| field).collect()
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
