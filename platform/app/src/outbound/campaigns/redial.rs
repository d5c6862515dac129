//! Calls a campaign's numbers again in a new campaign, so that the first one's results stay intact.

use yunling_domain::campaign::{Entry, NumberList, NumberResult, Variables, check_row};
use yunling_domain::error_code::{CONFLICT, INTERNAL, UNKNOWN_APPLICATION};
use yunling_domain::{Number, RequestId};
use yunling_store::MAX_PAGE_SIZE;
use yunling_store::campaigns::{self, ListMode, NumberFilter};

use super::definition::{ValidDefinition, validate_name};
use super::query::{CampaignView, view};
use super::{create, upload_list};
use crate::auth::{Granted, SendNotices};
use crate::config::snapshot::Application;
use crate::requests::fields::require_media;
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError};

/// The operation name under which idempotency keys are stored.
const OPERATION_ID: &str = "redialCampaign";
const DEFAULT_RESULTS: [NumberResult; 3] =
    [NumberResult::NoAnswer, NumberResult::Busy, NumberResult::Failed];

/// Which numbers to call again.
#[derive(Debug, Clone, Default)]
pub struct Redial {
    /// The new campaign's name. Defaults to the original's.
    pub name: Option<String>,
    /// Defaults to no answer, busy and failed.
    pub results: Option<Vec<NumberResult>>,
}

/// Creates a draft with the campaign's message, its rules except the start and end, and those of its
/// finished numbers that have one of the results.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign; `CONFLICT` if no number matches or an audio file
/// has been deleted; otherwise as for creating a campaign and uploading its list.
pub async fn redial_campaign(
    app: &App,
    principal: &Granted<SendNotices>,
    id: &RequestId,
    redial: &Redial,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<CampaignView>, AppError> {
    let idempotent_request = IdempotentRequest::new(app, principal, OPERATION_ID, idempotency);
    let created = match idempotent_request.find_replay().await? {
        Some(earlier) => earlier,
        None => create_copy(app, principal, id, redial, idempotent_request).await?,
    };
    let outcome = view(app, principal, &created.outcome).await?;
    Ok(IdempotentOutcome { outcome, replayed: created.replayed })
}

async fn create_copy(
    app: &App,
    principal: &Granted<SendNotices>,
    id: &RequestId,
    redial: &Redial,
    idempotent_request: IdempotentRequest,
) -> Result<IdempotentOutcome<RequestId>, AppError> {
    app.ensure_accepting_requests()?;
    let (original, account) = (view(app, principal, id).await?, principal.account());
    let campaign = &original.progress.campaign;
    let name = validate_name(redial.name.as_deref().unwrap_or(&campaign.name))?.to_owned();
    let config = app.config();
    let application = config.application(account, &campaign.application);
    let application = application.ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    if let Some(file) = &original.contents.finish_voice {
        require_media("finishvoice", file, application)?;
    }
    let permit = app.batch_capacity().acquire(account)?;
    let results = redial.results.as_deref().unwrap_or(&DEFAULT_RESULTS);
    let entries = matching_entries(app, application, &original, results).await?;
    if entries.is_empty() {
        return Err(AppError::field(CONFLICT, "results", "no number has one of these results"));
    }
    upload_list::check_pending_limit(app, account, id, ListMode::Append, entries.len()).await?;
    let list = NumberList { entries, stored: campaign.columns.clone(), ..NumberList::default() };
    let mut rules = campaign.rules.clone();
    (rules.schedule.starts_at, rules.schedule.ends_at) = (None, None);
    let definition = ValidDefinition {
        name,
        rules,
        contents: original.contents.clone(),
        userdata: original.userdata,
        cdr_url: original.cdr_url,
        finished_url: original.finished_url,
        cron: None,
    };
    let created =
        create::store_draft(app, principal, application, definition, idempotent_request).await?;
    if !created.replayed {
        let (draft, parsed) = (&created.outcome, (list, original.contents));
        upload_list::store_list(app, account, draft, ListMode::Replace, parsed, permit).await?;
    }
    Ok(created)
}

async fn matching_entries(
    app: &App,
    application: &Application,
    original: &CampaignView,
    results: &[NumberResult],
) -> Result<Vec<Entry>, AppError> {
    let (reader, campaign) = (app.store().reader(), &original.progress.campaign);
    let (all, limit) = (NumberFilter::default(), u64::from(MAX_PAGE_SIZE));
    let (mut entries, mut after) = (Vec::new(), None);
    loop {
        let rows =
            campaigns::numbers(reader, &campaign.account, &campaign.id, &all, after, limit).await?;
        let Some(last) = rows.last() else { return Ok(entries) };
        after = Some(last.n);
        for row in rows {
            let is_given_up =
                row.announcement.is_some_and(|class| campaign.rules.gives_up_after(class));
            if is_given_up || !row.result.is_some_and(|result| results.contains(&result)) {
                continue;
            }
            let variables: Variables = serde_json::from_value(row.variables).unwrap_or_default();
            // A finished campaign does not protect its audio files from deletion.
            let has_media = |name: &str| application.media.contains_key(name);
            check_row(&original.contents, &variables, &has_media)
                .map_err(|reason| AppError::new(CONFLICT).with_detail(reason))?;
            let number = Number::parse_dialable(&row.to_number).map_err(|error| {
                tracing::error!(%error, request = %campaign.id, "invalid stored number");
                AppError::new(INTERNAL)
            })?;
            let (userdata, area, cells) = (row.userdata, row.area, row.cells);
            entries.push(Entry { number, variables, userdata, area, cells });
        }
    }
}
