//! The `cdr.export` callback (an addition), which reports that an export is ready or has failed.

use serde_json::json;
use yunling_domain::error_code::{BAD_PARAMETER, NO_CDR_URL, SCOPE_MISSING};
use yunling_domain::{IdKind, Micros};
use yunling_store::cdrs::exports::cross_tenant::ExportEnd;
use yunling_store::cdrs::exports::{Export, ExportFormat, Progress};
use yunling_store::deliveries::{NewDelivery, UrlSource};

use super::order::ExportRequest;
use super::push_url;
use crate::auth::{Granted, Scope, ScopeKind};
use crate::{App, AppError};

/// The field's name in the API.
const FIELD: &str = "notifyApplication";

/// Checks that the caller may request callbacks, and that the application exists and can receive
/// them.
///
/// # Errors
/// `SCOPE_MISSING`, `BAD_PARAMETER`, `NO_CDR_URL`.
pub(super) fn validate<S: ScopeKind>(
    app: &App,
    caller: &Granted<S>,
    wanted: &ExportRequest,
) -> Result<(), AppError> {
    let sends_callbacks =
        wanted.format == ExportFormat::Push || wanted.notify_application.is_some();
    if sends_callbacks && !caller.scopes().includes(Scope::ResendDeliveries) {
        let detail = format!("callbacks require the scope {}", Scope::ResendDeliveries);
        return Err(AppError::new(SCOPE_MISSING).with_detail(detail));
    }
    let Some(application) = &wanted.notify_application else { return Ok(()) };
    if app.directory().application(caller.account(), application).is_none() {
        let detail = format!("application {application} not found");
        return Err(AppError::field(BAD_PARAMETER, FIELD, detail));
    }
    if push_url(app, caller.account(), application).is_none() {
        let detail = format!("the application {application} has no cdr_url");
        return Err(AppError::field(NO_CDR_URL, FIELD, detail));
    }
    Ok(())
}

/// Builds the callback, if one was requested. As in other callbacks, every value is a string and an
/// absent one is `""`. The file URL requires credentials, because callbacks are stored and may be
/// read by users who may not see the file.
pub(super) fn callback(
    app: &App,
    export: &Export,
    final_progress: Option<&Progress>,
    end: &ExportEnd,
) -> Option<NewDelivery> {
    let ordered = &export.request;
    let application = ordered.notify_application.clone()?;
    let Some(url) = push_url(app, &ordered.account, &application) else {
        tracing::warn!(export = ordered.id, %application, "skipped an export callback because cdr_url is no longer set");
        return None;
    };
    let directory = app.directory();
    let account = directory.account(&ordered.account);
    let zone = account.map_or(app.settings().zone.0, |account| account.zone);
    let stamp = |at: Option<Micros>| at.map(|at| at.stamp14(zone)).unwrap_or_default();
    let file = final_progress.filter(|_| ordered.format != ExportFormat::Push);
    let base = app.settings().public_url();
    let body = json!({
        "type": "cdr.export",
        "exportId": ordered.id,
        "accountSid": ordered.account.as_str(),
        "appSid": application.as_str(),
        "state": if end.failure.is_none() { "ready" } else { "failed" },
        "failure": end.failure.as_deref().unwrap_or_default(),
        "format": ordered.format.public_name(),
        "scheduleId": ordered.schedule.as_deref().unwrap_or_default(),
        "since": stamp(ordered.filter.started.from),
        "until": stamp(ordered.filter.started.to),
        "records": final_progress.map(|final_progress| final_progress.records.to_string()).unwrap_or_default(),
        "octets": file.map(|file| file.bytes.to_string()).unwrap_or_default(),
        "fileUrl": file.map(|_| format!("{base}/api/v1/cdr-exports/{}/file", ordered.id)).unwrap_or_default(),
        "expireTime": stamp(end.expires_at.filter(|_| file.is_some())),
    });
    Some(NewDelivery {
        // Not the export's ID, because a failed export can be retried and end again.
        id: format!("msg_{}", app.ids().mint(IdKind::Export)),
        application,
        conversation_id: None,
        seq: 0,
        kind: "cdr.export".to_owned(),
        url,
        url_source: Some(UrlSource::Cdr),
        body: body.to_string(),
        created_at: end.at,
    })
}
