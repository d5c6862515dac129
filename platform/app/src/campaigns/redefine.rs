//! Changes a campaign that is a draft or paused: its name, and the rules that are read afresh each time
//! that it is looked after. What it says stays, because its list was checked against that.

use super::change::first_fire;
use super::definition::{self, Checked, Definition};
use super::get::{CampaignView, view};
use super::not_found;
use crate::auth::{Granted, SendNotices};
use crate::requests::fields::FieldText;
use crate::{App, AppError, notices};
use yunling_domain::RequestId;
use yunling_domain::error_code::{CONFLICT, UNKNOWN_APPLICATION};
use yunling_store::audit::{self, AuditEntry};
use yunling_store::campaigns::{self, CampaignState, Changed, Redefinition};
use yunling_store::{BULK_ROWS, Lane, StoreError};

/// Defines a campaign anew. Numbers that wait for what a rule said before are asked about again when it
/// goes on; those that are done stay done. Gives the campaign as it is then.
///
/// # Errors
/// `NOT_FOUND`, for another account's too; `CONFLICT` where its state does not allow it, and for the
/// first field that cannot be changed; otherwise as [`create`](super::create::run).
pub async fn run(
    app: &App,
    caller: &Granted<SendNotices>,
    id: &RequestId,
    definition: &Definition,
) -> Result<CampaignView, AppError> {
    let (now, stands) = (app.clock().now(), view(app, caller, id).await?);
    let campaign = &stands.progress.campaign;
    if !campaign.state.takes_changes() {
        return Err(not_in(campaign.state));
    }
    let (checked, urls) = check(app, caller, &stands, definition)?;
    let entry = AuditEntry {
        at: now,
        account: caller.account().clone(),
        who: caller.who().to_owned(),
        action: "campaign.change".to_owned(),
        object: format!("campaign/{id}"),
        detail: serde_json::json!({ "changed": changes(&stands, &checked) }),
    };
    let mut changed = campaign.clone();
    (changed.name, changed.rules) = (checked.name, checked.rules);
    let next_fire_at = first_fire(&changed, now)?;
    let new = Redefinition { name: changed.name, rules: changed.rules, next_fire_at, urls };
    // First, and not in one transaction: a crash in between only has numbers asked about once more.
    ask_again(app, id).await?;
    let (account, request) = (caller.account().clone(), id.clone());
    let changed = app
        .store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                let changed = campaigns::redefine(tx, &account, &request, &new).await?;
                if changed == Some(Changed::Yes) {
                    audit::append(tx, &entry).await?;
                }
                Ok(changed)
            })
        })
        .await?;
    match changed {
        None => Err(not_found(id)),
        Some(Changed::NotIn(state)) => Err(not_in(state)),
        Some(Changed::Yes | Changed::AlreadySo | Changed::Empty) => view(app, caller, id).await,
    }
}

fn not_in(state: CampaignState) -> AppError {
    let state = state.as_str();
    AppError::new(CONFLICT).with_detail(format!(
        "only a draft or paused campaign can be changed, and this one is {state}"
    ))
}

/// The checked definition, and the callback URLs to store with it.
fn check(
    app: &App,
    caller: &Granted<SendNotices>,
    stands: &CampaignView,
    definition: &Definition,
) -> Result<(Checked, serde_json::Value), AppError> {
    let directory = app.directory();
    let account =
        directory.account(caller.account()).ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let appid = FieldText::Text(definition.appid.clone());
    let application = notices::submit::application(account, &appid)?;
    let fixed = |field: &str| {
        let detail = "can no longer be changed: keep the current value, or create another campaign";
        AppError::field(CONFLICT, field, detail)
    };
    if application.id != stands.progress.campaign.application {
        return Err(fixed("appid"));
    }
    let mut checked = definition::check(app, account, application, definition)?;
    // An absent or unchanged `cdrUrl` stays as it is; an empty one inherits the application's again.
    if definition.cdr_url.is_none() || definition.cdr_url == stands.inherited_cdr_url {
        checked.cdr_url.clone_from(&stands.cdr_url);
    }
    let urls = super::create::callback_urls(&checked, application);
    match unlike(stands, &checked) {
        None => Ok((checked, urls)),
        Some(field) => Err(fixed(field)),
    }
}

/// The first field that is other than it was and cannot be.
fn unlike(stands: &CampaignView, wanted: &Checked) -> Option<&'static str> {
    let (said, says) = (&stands.contents, &wanted.contents);
    let cron = wanted.cron.clone().map(String::from);
    let fields = [
        ("queue", stands.progress.campaign.rules.queue == wanted.rules.queue),
        ("flow", stands.progress.campaign.rules.flow == wanted.rules.flow),
        ("contents", said.contents == says.contents),
        ("times", said.times == says.times),
        ("finishkey", said.finish_key == says.finish_key),
        ("repeatkey", said.repeat_key == says.repeat_key),
        ("finishvoice", said.finish_voice == says.finish_voice),
        ("userdata", stands.userdata == wanted.userdata),
        ("finishedUrl", stands.finished_url == wanted.finished_url),
        ("cron", stands.progress.campaign.cron == cron),
    ];
    fields.into_iter().find(|(_, is_same)| !is_same).map(|(field, _)| field)
}

/// What is other than before, for whoever asks later.
fn changes(stands: &CampaignView, wanted: &Checked) -> Vec<&'static str> {
    let campaign = &stands.progress.campaign;
    let (were, are) = (&campaign.rules, &wanted.rules);
    let parts = [
        ("name", campaign.name != wanted.name),
        ("cdrUrl", stands.cdr_url != wanted.cdr_url),
        ("startsAt", were.schedule.starts_at != are.schedule.starts_at),
        ("endsAt", were.schedule.ends_at != are.schedule.ends_at),
        ("windows", were.schedule.windows != are.schedule.windows),
        ("holidays", were.schedule.holidays != are.schedule.holidays),
        ("schedule", were.schedule.workdays.schedule != are.schedule.workdays.schedule),
        (
            "nationalCalendar",
            were.schedule.workdays.national_calendar != are.schedule.workdays.national_calendar,
        ),
        ("zones", were.zones != are.zones),
        ("retries", were.retries != are.retries),
        ("caps", were.caps != are.caps),
        ("callerIds", were.lines != are.lines),
    ];
    parts.into_iter().filter(|(_, is_other)| *is_other).map(|(part, _)| part).collect()
}

async fn ask_again(app: &App, id: &RequestId) -> Result<(), StoreError> {
    let turn = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    loop {
        let campaign = id.clone();
        let asked = app
            .store()
            .writer()
            .write_patiently(Lane::Bulk, move |tx| {
                Box::pin(async move { campaigns::ask_again(tx, &campaign, turn).await })
            })
            .await?;
        if asked == 0 {
            return Ok(());
        }
    }
}
