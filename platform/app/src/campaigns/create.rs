//! Makes a campaign, a draft without numbers.

use super::FINISHED_URL;
use super::definition::{self, Definition};
use super::get::{CampaignView, view};
use crate::auth::{Granted, SendNotices};
use crate::config::directory::Application;
use crate::notices;
use crate::notices::submit::accept::urls;
use crate::requests::fields::FieldText;
use crate::requests::idempotency::{Idempotency, Once, Repeatable};
use crate::{App, AppError};
use yunling_domain::error_code::{QUEUE_FULL, UNKNOWN_APPLICATION};
use yunling_domain::{IdKind, RequestId};
use yunling_store::RequestKind;
use yunling_store::audit::{self, AuditEntry};
use yunling_store::campaigns::{self, NewCampaign};
use yunling_store::requests::{self, NewRequest};

/// The operation, as idempotency keys are stored for it.
const ROUTE: &str = "createCampaign";
/// Campaigns of an account that are not finished: each costs a look a few times a second.
const MOST_UNFINISHED: u64 = 200;

/// Makes a campaign.
///
/// # Errors
/// `UNKNOWN_APPLICATION`; a refusal of the first field that is wrong; `QUEUE_FULL` where the account
/// has too many that are not finished; those of the `Idempotency-Key`.
pub async fn run(
    app: &App,
    caller: &Granted<SendNotices>,
    definition: &Definition,
    idempotency: Option<Idempotency>,
) -> Result<Once<CampaignView>, AppError> {
    let repeatable = Repeatable::new(app, caller, ROUTE, idempotency);
    let made = match repeatable.earlier().await? {
        Some(earlier) => earlier,
        None => make(app, caller, definition, repeatable).await?,
    };
    // As it is now, the first time and any other.
    let outcome = view(app, caller, &made.outcome).await?;
    Ok(Once { outcome, replayed: made.replayed })
}

async fn make(
    app: &App,
    caller: &Granted<SendNotices>,
    definition: &Definition,
    repeatable: Repeatable,
) -> Result<Once<RequestId>, AppError> {
    app.takes_requests()?;
    let directory = app.directory();
    let account =
        directory.account(caller.account()).ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let appid = FieldText::Text(definition.appid.clone());
    let application = notices::submit::application(account, &appid)?;
    let checked = definition::check(app, account, application, definition)?;
    let (unfinished, _) = campaigns::unfinished_of(app.store().reader(), &account.id).await?;
    if unfinished >= MOST_UNFINISHED {
        let detail = format!(
            "the account has {unfinished} unfinished campaigns: the limit is {MOST_UNFINISHED}"
        );
        return Err(AppError::new(QUEUE_FULL).with_detail(detail));
    }
    let now = app.clock().now();
    let id = RequestId::new(app.ids().mint(IdKind::Request));
    let addresses = callback_urls(&checked, application);
    let request = NewRequest {
        id: id.clone(),
        account: account.id.clone(),
        application: application.id.clone(),
        kind: RequestKind::Campaign,
        spec: serde_json::to_value(&checked.contents)
            .expect("contents are texts and numbers, which become JSON"),
        to_raw: String::new(),
        userdata: checked.userdata,
        urls: addresses,
        from_number: None,
        api_version: String::new(),
        created_at: now,
    };
    let new = NewCampaign {
        id: id.clone(),
        account: account.id.clone(),
        application: application.id.clone(),
        name: checked.name,
        rules: checked.rules,
        cron: checked.cron.map(String::from),
        created_at: now,
    };
    let entry = AuditEntry {
        at: now,
        account: account.id.clone(),
        who: caller.who().to_owned(),
        action: "campaign.create".to_owned(),
        object: format!("campaign/{id}"),
        detail: serde_json::json!({ "name": new.name }),
    };
    repeatable
        .write(id, move |tx| {
            Box::pin(async move {
                requests::insert(tx, &request).await?;
                campaigns::insert(tx, &new).await?;
                audit::append(tx, &entry).await
            })
        })
        .await
}

/// A campaign's callback URLs, as stored with its request.
pub(super) fn callback_urls(
    checked: &definition::Checked,
    application: &Application,
) -> serde_json::Value {
    let mut urls = urls(checked.cdr_url.clone(), None, application);
    urls[FINISHED_URL] = checked.finished_url.clone().into();
    urls
}
