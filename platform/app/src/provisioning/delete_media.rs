//! Deletes an unused audio file from an application's media library.

use serde_json::json;
use yunling_domain::campaign::CampaignContents;
use yunling_domain::contents::{Content, NoticeSpec};
use yunling_domain::error_code::{CONFLICT, MEDIA_IN_USE};
use yunling_domain::{ApplicationId, RequestId};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::config::resources;
use yunling_store::requests::{self, ActiveRequestFilter, Request};
use yunling_store::{RequestKind, WritePriority};

use super::apply;
use crate::auth::{Granted, WriteMedia};
use crate::config::documents::ResourceKind;
use crate::config::stored::Owner;
use crate::media::upload::sweep_unused_audio;
use crate::requests::click_to_call_spec::ClickToCallSpec;
use crate::{App, AppError, media};

/// The maximum number of request IDs in an error message.
const MAX_LISTED_REQUESTS: usize = 5;

/// Requests read per query; each row includes its contents.
const PAGE_SIZE: u64 = 200;

/// Deletes the named audio file.
///
/// # Errors
/// `UNKNOWN_APPLICATION` or `NOT_FOUND` if the account has no such application or file.
/// `MEDIA_IN_USE` while a request with queued or active calls uses it. `CONFLICT` if a file set
/// manages it and would restore it.
pub async fn delete_media(
    app: &App,
    principal: &Granted<WriteMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<(), AppError> {
    let (row, _) = media::query::load_resource(app, principal, application, name).await?;
    if let Ok(Owner::Set(set)) = row.owner.parse() {
        return Err(AppError::new(CONFLICT).with_detail(format!(
            "this audio file is managed by the file set {set}: remove it from the file and apply with --prune"
        )));
    }
    let removal = (ResourceKind::Media, principal.account().as_str(), row.key.as_str());
    if let Some(referrer) = apply::plan_removal(app, removal).await?.in_use_by() {
        let detail = format!("this audio file is used by {referrer}");
        return Err(AppError::field(MEDIA_IN_USE, "mediaName", detail));
    }
    let now = app.clock().now();
    let request_ids = requests_using(app, principal, application, name).await?;
    if !request_ids.is_empty() {
        return Err(in_use_error(&request_ids));
    }
    let entry = AuditEntry {
        at: now,
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: "resource.delete".to_owned(),
        object: format!("{}/{}", ResourceKind::Media, row.key),
        detail: json!({ "sha256": row.doc["sha256"] }),
    };
    let (account, application, name) =
        (principal.account().clone(), application.clone(), name.to_owned());
    let window = ActiveRequestFilter { after: None, accepted_since: Some(now) };
    let outcome = app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let stored = resources::get(tx, &row.kind, &row.account_sid, &row.key).await?;
                if stored.is_none_or(|stored| stored.version != row.version) {
                    return Ok(DeleteOutcome::Changed);
                }
                let accepted =
                    requests::list_live(tx, &account, &application, &window, PAGE_SIZE).await?;
                let request_ids = accepted.iter().filter(|request| uses_file(request, &name));
                let request_ids: Vec<_> =
                    request_ids.map(|request| request.accepted.id.clone()).collect();
                if !request_ids.is_empty() {
                    return Ok(DeleteOutcome::InUse(request_ids));
                }
                resources::delete(tx, &row.kind, &row.account_sid, &row.key).await?;
                audit::append(tx, &entry).await?;
                Ok(DeleteOutcome::Deleted)
            })
        })
        .await?;
    match outcome {
        DeleteOutcome::Deleted => {
            app.reload_after_commit().await;
            sweep_unused_audio(app, now).await;
            Ok(())
        }
        DeleteOutcome::InUse(request_ids) => Err(in_use_error(&request_ids)),
        DeleteOutcome::Changed => Err(AppError::new(CONFLICT)
            .with_detail("this audio file was just changed or deleted by another request")),
    }
}

/// The result of the delete transaction, which repeats the checks.
enum DeleteOutcome {
    Deleted,
    /// These newly accepted requests use the file.
    InUse(Vec<RequestId>),
    /// The file was replaced or deleted meanwhile.
    Changed,
}

/// Finds requests with queued or active calls that use the file. Stops once it has more than an
/// error message lists.
async fn requests_using(
    app: &App,
    principal: &Granted<WriteMedia>,
    application: &ApplicationId,
    name: &str,
) -> Result<Vec<RequestId>, AppError> {
    let (mut window, mut request_ids) = (ActiveRequestFilter::default(), Vec::new());
    while request_ids.len() <= MAX_LISTED_REQUESTS {
        let reader = app.store().reader();
        let page =
            requests::list_live(reader, principal.account(), application, &window, PAGE_SIZE)
                .await?;
        let Some(last) = page.last() else { break };
        window.after = Some(last.accepted.id.clone());
        let found = page.iter().filter(|request| uses_file(request, name));
        request_ids.extend(found.map(|request| request.accepted.id.clone()));
    }
    Ok(request_ids)
}

/// Whether a request's contents refer to the file. An unreadable request is assumed to.
fn uses_file(request: &Request, name: &str) -> bool {
    // Their audio belongs to flows and queues, whose references are checked as resources.
    if request.accepted.kind.is_contact_centre() {
        return false;
    }
    let spec = request.accepted.spec.clone();
    if request.accepted.kind == RequestKind::ClickToCall {
        let spec = serde_json::from_value::<ClickToCallSpec>(spec);
        return spec.map_or(true, |spec| spec.prompts().any(|prompt| prompt == name));
    }
    if request.accepted.kind == RequestKind::Campaign {
        let contents = serde_json::from_value::<CampaignContents>(spec);
        return contents.map_or(true, |contents| contents.may_play(name));
    }
    let Ok(spec) = serde_json::from_value::<NoticeSpec>(spec) else {
        return true;
    };
    let in_contents = spec.contents.iter().any(|(content, _)| match content {
        Content::Voice { name: voice } => voice == name,
        _ => false,
    });
    in_contents || spec.finish_voice.as_deref() == Some(name)
}

fn in_use_error(request_ids: &[RequestId]) -> AppError {
    let listed = request_ids.iter().take(MAX_LISTED_REQUESTS).map(RequestId::as_str);
    let listed = listed.collect::<Vec<_>>().join(", ");
    let rest = if request_ids.len() > MAX_LISTED_REQUESTS { ", …" } else { "" };
    AppError::field(
        MEDIA_IN_USE,
        "mediaName",
        format!(
            "this audio file is used by requests with queued or active calls: {listed}{rest}; try again when they finish"
        ),
    )
}
