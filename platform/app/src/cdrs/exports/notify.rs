//! The `cdr.export` callback, an extension to the published interface, which reports that an export
//! is ready or has failed.

use serde_json::json;
use yunling_domain::error_code::{BAD_PARAMETER, NO_CDR_URL, SCOPE_MISSING};
use yunling_domain::{IdKind, Micros};
use yunling_store::cdrs::exports::cross_tenant::ExportEnd;
use yunling_store::cdrs::exports::{Export, ExportFormat, Progress};
use yunling_store::deliveries::{NewDelivery, UrlSource};

use super::push_url;
use super::requests::ExportRequest;
use crate::auth::{Granted, Scope, ScopeKind};
use crate::{App, AppError};

/// The field's name in the API.
const FIELD: &str = "notifyApplication";

/// Checks that the client may request callbacks, and that the application exists and can receive
/// them.
///
/// # Errors
/// `SCOPE_MISSING`, `BAD_PARAMETER`, `NO_CDR_URL`.
pub(super) fn validate<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    request: &ExportRequest,
) -> Result<(), AppError> {
    let sends_callbacks =
        request.format == ExportFormat::Push || request.notify_application.is_some();
    if sends_callbacks && !principal.scopes().includes(Scope::ResendDeliveries) {
        let detail = format!("callbacks require the scope {}", Scope::ResendDeliveries);
        return Err(AppError::new(SCOPE_MISSING).with_detail(detail));
    }
    let Some(application) = &request.notify_application else { return Ok(()) };
    if app.config().application(principal.account(), application).is_none() {
        let detail = format!("application {application} not found");
        return Err(AppError::field(BAD_PARAMETER, FIELD, detail));
    }
    if push_url(app, principal.account(), application).is_none() {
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
    let request = &export.request;
    let application = request.notify_application.clone()?;
    let Some(url) = push_url(app, &request.account, &application) else {
        tracing::warn!(export = request.id, %application, "skipped an export callback because cdr_url is no longer set");
        return None;
    };
    let config = app.config();
    let account = config.account(&request.account);
    let zone = account.map_or(app.settings().zone.0, |account| account.zone);
    let stamp = |at: Option<Micros>| at.map(|at| at.compact_timestamp(zone)).unwrap_or_default();
    let file = final_progress.filter(|_| request.format != ExportFormat::Push);
    let base = app.settings().public_url();
    let body = json!({
        "type": "cdr.export",
        "exportId": request.id,
        "accountSid": request.account.as_str(),
        "appSid": application.as_str(),
        "state": if end.failure.is_none() { "ready" } else { "failed" },
        "failure": end.failure.as_deref().unwrap_or_default(),
        "format": request.format.public_name(),
        "scheduleId": request.schedule.as_deref().unwrap_or_default(),
        "since": stamp(request.filter.started.from),
        "until": stamp(request.filter.started.to),
        "records": final_progress.map(|final_progress| final_progress.records.to_string()).unwrap_or_default(),
        "octets": file.map(|file| file.bytes.to_string()).unwrap_or_default(),
        "fileUrl": file.map(|_| format!("{base}/api/v1/cdr-exports/{}/file", request.id)).unwrap_or_default(),
        "expireTime": stamp(end.expires_at.filter(|_| file.is_some())),
    });
    Some(NewDelivery {
        // Not the export's ID, because a failed export can be retried and end again.
        id: format!("msg_{}", app.ids().generate(IdKind::Export)),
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
