use crate::auth::{Granted, Scope, ScopeKind};
use crate::requests::idempotency::{Idempotency, Once, Repeatable};
use crate::{App, AppError, cdrs};
use serde_json::json;
use yunling_domain::error_code::{NOT_FOUND, SCOPE_MISSING, TOO_MANY_EXPORTS};
use yunling_domain::{ApplicationId, IdKind};
use yunling_store::audit::{self, AuditEntry};
use yunling_store::cdrs::CdrFilter;
use yunling_store::exports::{self, Export, ExportFormat, NewExport};
use yunling_store::{Lane, Page, PageRequest};

use super::tell;
use crate::cdrs::compose::Visibility;

/// The operation, as idempotency keys are stored for it.
const ROUTE: &str = "createCdrExport";
/// Exports of an account that may wait or run at once; more are refused.
const MAX_OPEN: u64 = 50;
/// When a caller who has too many may try again, seconds.
const RETRY_S: u32 = 60;

/// An export as it is wanted, once or again and again.
#[derive(Debug, Clone)]
pub struct ExportOrder {
    /// What becomes of the records.
    pub format: ExportFormat,
    /// Which records.
    pub filter: CdrFilter,
    /// The application whose `cdr_url` is told when it is ready, or has failed.
    pub tells: Option<ApplicationId>,
}

impl ExportOrder {
    /// Nobody is told of it.
    pub fn new(format: ExportFormat, filter: CdrFilter) -> Self {
        Self { format, filter, tells: None }
    }

    /// What the records may show: of a push, which goes where callbacks go, what callbacks show.
    pub(super) fn sight<S: ScopeKind>(&self, caller: &Granted<S>) -> Visibility {
        if self.format == ExportFormat::Push {
            return Visibility::CALLBACK;
        }
        Visibility::of_scopes(caller.scopes())
    }
}

/// Stores an order for everything that the filter picks. What its caller may not see now, the file
/// will not show.
///
/// # Errors
/// `TOO_MANY_EXPORTS`; `SCOPE_MISSING`, `BAD_PARAMETER` and `NO_CDR_URL` where somebody is to be told who
/// can't be, or by a caller who may not; those of the `Idempotency-Key`.
pub async fn order<S: ScopeKind>(
    app: &App,
    caller: &Granted<S>,
    wanted: ExportOrder,
    idempotency: Option<Idempotency>,
) -> Result<Once<Export>, AppError> {
    let route = if wanted.format == ExportFormat::Push { cdrs::push::ROUTE } else { ROUTE };
    let repeatable = Repeatable::new(app, caller, route, idempotency);
    let ordered = match repeatable.earlier().await? {
        Some(earlier) => earlier,
        None => store(app, caller, wanted, repeatable).await?,
    };
    // As it is now, the first time and any other.
    let outcome = get(app, caller, &ordered.outcome).await?;
    Ok(Once { outcome, replayed: ordered.replayed })
}

/// Gives its identifier.
async fn store<S: ScopeKind>(
    app: &App,
    caller: &Granted<S>,
    wanted: ExportOrder,
    repeatable: Repeatable,
) -> Result<Once<String>, AppError> {
    let account = caller.account().clone();
    if exports::open(app.store().reader(), &account).await? >= MAX_OPEN {
        let detail = format!("the account already has {MAX_OPEN} queued or running exports");
        return Err(AppError::new(TOO_MANY_EXPORTS).with_detail(detail).retry_after(RETRY_S));
    }
    tell::check(app, caller, &wanted)?;
    let sight = wanted.sight(caller);
    let now = app.clock().now();
    let new = NewExport {
        id: app.ids().mint(IdKind::Export),
        account: account.clone(),
        who: caller.who().to_owned(),
        format: wanted.format,
        filter: CdrFilter { masked_numbers: !sight.numbers, ..wanted.filter },
        sees_numbers: sight.numbers,
        sees_recordings: sight.recordings,
        schedule: None,
        tells: wanted.tells,
        created_at: now,
        due_at: now,
    };
    let entry = AuditEntry {
        at: now,
        account,
        who: caller.who().to_owned(),
        action: "cdr_export.create".to_owned(),
        object: format!("cdr_export/{}", new.id),
        detail: json!({
            "format": new.format.public_name(), "filter": new.filter,
            "notifyApplication": new.tells.as_ref().map(ToString::to_string),
        }),
    };
    repeatable
        .write(new.id.clone(), move |tx| {
            Box::pin(async move {
                exports::insert(tx, &new).await?;
                audit::append(tx, &entry).await
            })
        })
        .await
}

/// The account's export of that identifier.
///
/// # Errors
/// `NOT_FOUND`, for another account's too.
pub async fn get<S: ScopeKind>(
    app: &App,
    caller: &Granted<S>,
    id: &str,
) -> Result<Export, AppError> {
    let found = exports::get(app.store().reader(), caller.account(), id).await?;
    found.ok_or_else(|| unknown(id))
}

/// One page of the account's exports, newest first.
///
/// # Errors
/// Those of the database.
pub async fn list<S: ScopeKind>(
    app: &App,
    caller: &Granted<S>,
    page: &PageRequest,
) -> Result<Page<Export>, AppError> {
    Ok(exports::list(app.store().reader(), caller.account(), page).await?)
}

/// Ends an export that nobody wants any more, and deletes its file soon. A second time changes
/// nothing.
///
/// # Errors
/// `NOT_FOUND`.
pub async fn cancel<S: ScopeKind>(
    app: &App,
    caller: &Granted<S>,
    id: &str,
) -> Result<Export, AppError> {
    let (account, cancelled, now) = (caller.account().clone(), id.to_owned(), app.clock().now());
    app.store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move { exports::cancel(tx, &account, &cancelled, now).await })
        })
        .await?;
    get(app, caller, id).await
}

/// Whether a caller may see all that an export shows: whoever ordered it may see more.
///
/// # Errors
/// `SCOPE_MISSING`.
pub(super) fn may_see<S: ScopeKind>(caller: &Granted<S>, export: &Export) -> Result<(), AppError> {
    let ordered = &export.ordered;
    for (is_shown, scope) in [
        (ordered.sees_numbers, Scope::ReadNumbers),
        (ordered.sees_recordings, Scope::ReadRecordings),
    ] {
        if is_shown && !caller.scopes().include(scope) {
            let detail = format!("this file requires the scope {scope}");
            return Err(AppError::new(SCOPE_MISSING).with_detail(detail));
        }
    }
    Ok(())
}

pub(super) fn unknown(id: &str) -> AppError {
    AppError::new(NOT_FOUND).with_detail(format!("export {id} not found"))
}
