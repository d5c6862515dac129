//! Creates, reads, lists and cancels exports.

use serde_json::json;
use yunling_domain::error_code::{NOT_FOUND, SCOPE_MISSING, TOO_MANY_EXPORTS};
use yunling_domain::{ApplicationId, IdKind};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::cdrs::exports::{Export, ExportFormat, NewExport};
use yunling_store::cdrs::{CdrFilter, exports};
use yunling_store::{Page, PageRequest, WritePriority};

use super::notify;
use crate::auth::{Granted, Scope, ScopeKind};
use crate::cdrs::compose::Visibility;
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError, cdrs};

/// The operation name under which idempotency keys are stored.
const OPERATION_ID: &str = "createCdrExport";
/// Limit on an account's queued and running exports.
const MAX_OPEN: u64 = 50;
/// The `Retry-After` at that limit.
const RETRY_AFTER_S: u32 = 60;

/// A requested export, either single or scheduled.
#[derive(Debug, Clone)]
pub struct ExportRequest {
    pub format: ExportFormat,
    pub filter: CdrFilter,
    /// The application whose `cdr_url` is notified when the export is ready or has failed.
    pub notify_application: Option<ApplicationId>,
}

impl ExportRequest {
    /// Creates a request without a notification.
    pub fn new(format: ExportFormat, filter: CdrFilter) -> Self {
        Self { format, filter, notify_application: None }
    }

    /// Returns what the records may show. A push shows the same as callbacks.
    pub(super) fn visibility<S: ScopeKind>(&self, principal: &Granted<S>) -> Visibility {
        if self.format == ExportFormat::Push {
            return Visibility::CALLBACK;
        }
        Visibility::for_scopes(principal.scopes())
    }
}

/// Creates an export of the records that match the filter. The file omits what the client may not
/// see now.
///
/// # Errors
/// `TOO_MANY_EXPORTS`; `SCOPE_MISSING`, `BAD_PARAMETER` or `NO_CDR_URL` if the client may not
/// request callbacks or the application cannot receive them; `Idempotency-Key` errors.
pub async fn create<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    request: ExportRequest,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<Export>, AppError> {
    let route =
        if request.format == ExportFormat::Push { cdrs::push::OPERATION_ID } else { OPERATION_ID };
    let idempotent_request = IdempotentRequest::new(app, principal, route, idempotency);
    let created = match idempotent_request.find_replay().await? {
        Some(earlier) => earlier,
        None => store(app, principal, request, idempotent_request).await?,
    };
    // A replay also returns the current state.
    let outcome = get(app, principal, &created.outcome).await?;
    if !created.replayed {
        app.export_context().requested.notify_one();
    }
    Ok(IdempotentOutcome { outcome, replayed: created.replayed })
}

/// Waits until an export has been created on this node since the last call.
pub async fn requested(app: &App) {
    app.export_context().requested.notified().await;
}

/// Stores the export and returns its ID.
async fn store<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    request: ExportRequest,
    idempotent_request: IdempotentRequest,
) -> Result<IdempotentOutcome<String>, AppError> {
    let account = principal.account().clone();
    if exports::count_unfinished(app.store().reader(), &account).await? >= MAX_OPEN {
        let detail = format!("the account already has {MAX_OPEN} queued or running exports");
        return Err(AppError::new(TOO_MANY_EXPORTS).with_detail(detail).retry_after(RETRY_AFTER_S));
    }
    notify::validate(app, principal, &request)?;
    let visibility = request.visibility(principal);
    let now = app.clock().now();
    let export = NewExport {
        id: app.ids().generate(IdKind::Export),
        account: account.clone(),
        actor: principal.actor().to_owned(),
        format: request.format,
        filter: CdrFilter { masked_numbers: !visibility.numbers, ..request.filter },
        sees_numbers: visibility.numbers,
        sees_recordings: visibility.recordings,
        schedule: None,
        notify_application: request.notify_application,
        created_at: now,
        due_at: now,
    };
    let entry = AuditEntry {
        at: now,
        account,
        actor: principal.actor().to_owned(),
        action: "cdr_export.create".to_owned(),
        object: format!("cdr_export/{}", export.id),
        detail: json!({
            "format": export.format.public_name(), "filter": export.filter,
            "notifyApplication": export.notify_application.as_ref().map(ToString::to_string),
        }),
    };
    idempotent_request
        .write(export.id.clone(), move |tx| {
            Box::pin(async move {
                exports::insert(tx, &export).await?;
                audit::append(tx, &entry).await
            })
        })
        .await
}

/// Returns one of the account's exports.
///
/// # Errors
/// `NOT_FOUND`, also for another account's export.
pub async fn get<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    id: &str,
) -> Result<Export, AppError> {
    let found = exports::get(app.store().reader(), principal.account(), id).await?;
    found.ok_or_else(|| export_not_found(id))
}

/// Returns one page of the account's exports, newest first.
///
/// # Errors
/// Database errors.
pub async fn list<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    page: &PageRequest,
) -> Result<Page<Export>, AppError> {
    Ok(exports::list(app.store().reader(), principal.account(), page).await?)
}

/// Cancels an export. Its file is deleted soon after. Idempotent.
///
/// # Errors
/// `NOT_FOUND`.
pub async fn cancel<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    id: &str,
) -> Result<Export, AppError> {
    let (account, export_id, now) = (principal.account().clone(), id.to_owned(), app.clock().now());
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { exports::cancel(tx, &account, &export_id, now).await })
        })
        .await?;
    get(app, principal, id).await
}

/// Checks that the client may see everything in an export, whose creator may have had more scopes.
///
/// # Errors
/// `SCOPE_MISSING`.
pub(super) fn ensure_can_read<S: ScopeKind>(
    principal: &Granted<S>,
    export: &Export,
) -> Result<(), AppError> {
    let request = &export.request;
    for (is_included, scope) in [
        (request.sees_numbers, Scope::ReadNumbers),
        (request.sees_recordings, Scope::ReadRecordings),
    ] {
        if is_included && !principal.scopes().includes(scope) {
            let detail = format!("this file requires the scope {scope}");
            return Err(AppError::new(SCOPE_MISSING).with_detail(detail));
        }
    }
    Ok(())
}

pub(super) fn export_not_found(id: &str) -> AppError {
    AppError::new(NOT_FOUND).with_detail(format!("export {id} not found"))
}
