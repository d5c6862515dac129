//! Creates a draft campaign without numbers.

use yunling_domain::error_code::{QUEUE_FULL, UNKNOWN_APPLICATION};
use yunling_domain::{IdKind, RequestId};
use yunling_store::RequestKind;
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::campaigns::{self, NewCampaign};
use yunling_store::requests::{self, NewRequest};

use super::FINISHED_URL_KEY;
use super::definition::{self, CampaignDefinition};
use super::query::{CampaignView, view};
use crate::auth::{Granted, SendNotices};
use crate::config::snapshot::Application;
use crate::outbound::notices;
use crate::outbound::notices::submit::accept::urls_to_store;
use crate::requests::fields::FieldText;
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError};

/// The operation name under which idempotency keys are stored.
const OPERATION_ID: &str = "createCampaign";
/// Limit on an account's unfinished campaigns, each of which is polled a few times a second.
const MAX_UNFINISHED: u64 = 200;

/// Creates a campaign.
///
/// # Errors
/// `UNKNOWN_APPLICATION`; an error for the first invalid field; `QUEUE_FULL` if the account has too
/// many unfinished campaigns; `Idempotency-Key` errors.
pub async fn create_campaign(
    app: &App,
    principal: &Granted<SendNotices>,
    definition: &CampaignDefinition,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<CampaignView>, AppError> {
    let idempotent_request = IdempotentRequest::new(app, principal, OPERATION_ID, idempotency);
    let created = match idempotent_request.find_replay().await? {
        Some(earlier) => earlier,
        None => validate_and_store(app, principal, definition, idempotent_request).await?,
    };
    // A replay also returns the current state.
    let outcome = view(app, principal, &created.outcome).await?;
    Ok(IdempotentOutcome { outcome, replayed: created.replayed })
}

async fn validate_and_store(
    app: &App,
    principal: &Granted<SendNotices>,
    definition: &CampaignDefinition,
    idempotent_request: IdempotentRequest,
) -> Result<IdempotentOutcome<RequestId>, AppError> {
    app.ensure_accepting_requests()?;
    let config = app.config();
    let account =
        config.account(principal.account()).ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let appid = FieldText::Text(definition.appid.clone());
    let application = notices::submit::find_application(account, &appid)?;
    let validated = definition::validate(app, account, application, definition)?;
    store_draft(app, principal, application, validated, idempotent_request).await
}

pub(super) async fn store_draft(
    app: &App,
    principal: &Granted<SendNotices>,
    application: &Application,
    validated: definition::ValidDefinition,
    idempotent_request: IdempotentRequest,
) -> Result<IdempotentOutcome<RequestId>, AppError> {
    let account = principal.account();
    let (unfinished, _) = campaigns::count_unfinished(app.store().reader(), account).await?;
    if unfinished >= MAX_UNFINISHED {
        let detail = format!(
            "the account has {unfinished} unfinished campaigns: the limit is {MAX_UNFINISHED}"
        );
        return Err(AppError::new(QUEUE_FULL).with_detail(detail));
    }
    let now = app.clock().now();
    let id = RequestId::new(app.ids().generate(IdKind::Request));
    let stored_urls = callback_urls(&validated, application);
    let request = NewRequest {
        id: id.clone(),
        account: account.clone(),
        application: application.id.clone(),
        kind: RequestKind::Campaign,
        spec: serde_json::to_value(&validated.contents).expect("contents always serialise to JSON"),
        to_raw: String::new(),
        userdata: validated.userdata,
        urls: stored_urls,
        from_number: None,
        api_version: String::new(),
        created_at: now,
    };
    let new = NewCampaign {
        id: id.clone(),
        account: account.clone(),
        application: application.id.clone(),
        name: validated.name,
        rules: validated.rules,
        cron: validated.cron.map(String::from),
        created_at: now,
    };
    let entry = AuditEntry {
        at: now,
        account: account.clone(),
        actor: principal.actor().to_owned(),
        action: "campaign.create".to_owned(),
        object: format!("campaign/{id}"),
        detail: serde_json::json!({ "name": new.name }),
    };
    idempotent_request
        .write(id, move |tx| {
            Box::pin(async move {
                requests::insert(tx, &request).await?;
                campaigns::insert(tx, &new).await?;
                audit::append(tx, &entry).await
            })
        })
        .await
}

/// Returns a campaign's callback URLs, as stored with its request.
pub(super) fn callback_urls(
    validated: &definition::ValidDefinition,
    application: &Application,
) -> serde_json::Value {
    let mut urls = urls_to_store(validated.cdr_url.clone(), None, application);
    urls[FINISHED_URL_KEY] = validated.finished_url.clone().into();
    urls
}
