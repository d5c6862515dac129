//! Recurring exports. Each covers the calls that started since the previous one.

use serde_json::json;
use yunling_domain::error_code::{BAD_PARAMETER, NOT_FOUND, TOO_MANY_EXPORTS};
use yunling_domain::time::cron::Cron;
use yunling_domain::time::parse_zone;
use yunling_domain::{IdKind, Micros};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::cdrs::export_schedules::{ExportSchedule, cross_tenant};
use yunling_store::cdrs::exports::NewExport;
use yunling_store::cdrs::{CdrFilter, export_schedules};
use yunling_store::{StoreError, TimeRange, WritePriority};

use super::notify;
use super::requests::ExportRequest;
use crate::auth::{Granted, ScopeKind};
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError};

/// The operation name under which idempotency keys are stored.
const OPERATION_ID: &str = "createCdrExportSchedule";
/// Limit per account.
pub const MAX_SCHEDULES: u64 = 50;
const MAX_PER_POLL: u64 = 200;
/// The delay between the end of a period and its export. A call's timestamps come from its own node
/// and monotonic timer, so they can differ slightly from the clock that ends the period.
const START_DELAY_MS: i64 = 60_000;

#[derive(Debug, Clone)]
pub struct ExportScheduleRequest {
    /// A five-field cron expression.
    pub cron: String,
    /// The time zone. Defaults to the account's.
    pub zone: Option<String>,
    /// The export to run. The schedule overrides its time range.
    pub export: ExportRequest,
}

/// Stores a schedule. Its first export covers the calls that start from now on.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid zone, or a cron expression that is invalid or never fires;
/// `TOO_MANY_EXPORTS`; `SCOPE_MISSING` if the client may not request callbacks; `NO_CDR_URL` if the
/// application cannot receive them; `Idempotency-Key` errors.
pub async fn add_schedule<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    request: ExportScheduleRequest,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<ExportSchedule>, AppError> {
    let idempotent_request = IdempotentRequest::new(app, principal, OPERATION_ID, idempotency);
    let added = match idempotent_request.find_replay().await? {
        Some(earlier) => earlier,
        None => store(app, principal, request, idempotent_request).await?,
    };
    // A replay also returns the current state.
    let mut schedules = list_schedules(app, principal).await?.into_iter();
    let outcome = schedules.find(|schedule| schedule.id == added.outcome);
    let outcome = outcome.ok_or_else(|| schedule_not_found(&added.outcome))?;
    Ok(IdempotentOutcome { outcome, replayed: added.replayed })
}

/// Stores the schedule and returns its ID.
async fn store<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    request: ExportScheduleRequest,
    idempotent_request: IdempotentRequest,
) -> Result<IdempotentOutcome<String>, AppError> {
    let account = principal.account().clone();
    let export = request.export;
    notify::validate(app, principal, &export)?;
    let account_zone =
        app.config().account(&account).map_or(app.settings().zone.0, |account| account.zone);
    let zone = match &request.zone {
        Some(name) => parse_zone(name)
            .map_err(|error| AppError::field(BAD_PARAMETER, "zone", error.to_string()))?,
        None => account_zone,
    };
    let bad_cron = |detail: String| AppError::field(BAD_PARAMETER, "cron", detail);
    let parsed = request.cron.parse::<Cron>();
    let cron = parsed.map_err(|error| bad_cron(error.to_string()))?;
    let now = app.clock().now();
    let next_at = cron
        .next_after(zone, now)
        .ok_or_else(|| bad_cron("expected a schedule that runs within eight years".to_owned()))?;
    if export_schedules::count(app.store().reader(), &account).await? >= MAX_SCHEDULES {
        let detail =
            format!("the account has reached its limit of {MAX_SCHEDULES} export schedules");
        return Err(AppError::new(TOO_MANY_EXPORTS).with_detail(detail));
    }
    let visibility = export.visibility(principal);
    let schedule = ExportSchedule {
        id: app.ids().generate(IdKind::Export),
        account: account.clone(),
        actor: principal.actor().to_owned(),
        cron: cron.to_string(),
        zone: zone.name().to_owned(),
        format: export.format,
        filter: CdrFilter {
            masked_numbers: !visibility.numbers,
            started: TimeRange::default(),
            ..export.filter
        },
        sees_numbers: visibility.numbers,
        sees_recordings: visibility.recordings,
        created_at: now,
        covered_to: now,
        next_at,
        notify_application: export.notify_application,
    };
    let entry = AuditEntry {
        at: now,
        account,
        actor: principal.actor().to_owned(),
        action: "cdr_export_schedule.create".to_owned(),
        object: format!("cdr_export_schedule/{}", schedule.id),
        detail: json!({
            "cron": schedule.cron, "zone": schedule.zone, "filter": schedule.filter,
            "format": schedule.format.public_name(),
            "notifyApplication": schedule.notify_application.as_ref().map(ToString::to_string),
        }),
    };
    idempotent_request
        .write(schedule.id.clone(), move |tx| {
            Box::pin(async move {
                export_schedules::insert(tx, &schedule).await?;
                audit::append(tx, &entry).await
            })
        })
        .await
}

/// Lists the account's schedules, newest first.
///
/// # Errors
/// Database errors.
pub async fn list_schedules<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
) -> Result<Vec<ExportSchedule>, AppError> {
    Ok(export_schedules::list(app.store().reader(), principal.account()).await?)
}

/// Deletes a schedule, but not its exports.
///
/// # Errors
/// `NOT_FOUND`.
pub async fn delete_schedule<S: ScopeKind>(
    app: &App,
    principal: &Granted<S>,
    id: &str,
) -> Result<(), AppError> {
    let entry = AuditEntry {
        at: app.clock().now(),
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: "cdr_export_schedule.delete".to_owned(),
        object: format!("cdr_export_schedule/{id}"),
        detail: json!({}),
    };
    let (account, schedule_id) = (principal.account().clone(), id.to_owned());
    let is_deleted = app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let is_deleted = export_schedules::delete(tx, &account, &schedule_id).await?;
                if is_deleted {
                    audit::append(tx, &entry).await?;
                }
                Ok(is_deleted)
            })
        })
        .await?;
    is_deleted.then_some(()).ok_or_else(|| schedule_not_found(id))
}

fn schedule_not_found(id: &str) -> AppError {
    AppError::new(NOT_FOUND).with_detail(format!("export schedule {id} not found"))
}

/// Creates an export for each due schedule, and returns their count. A schedule that missed several
/// periods gets one export for all of them.
///
/// # Errors
/// The database cannot be read or written.
pub async fn fire_due(app: &App) -> Result<u64, StoreError> {
    let now = app.clock().now();
    let mut fired = 0;
    for schedule in cross_tenant::due(app.store().reader(), now, MAX_PER_POLL).await? {
        let Some((covered_to, next_at)) = due_period(&schedule, now) else {
            tracing::error!(schedule = schedule.id, "invalid stored export schedule");
            continue;
        };
        let export = NewExport {
            id: app.ids().generate(IdKind::Export),
            account: schedule.account.clone(),
            actor: schedule.actor.clone(),
            format: schedule.format,
            filter: CdrFilter {
                started: TimeRange { from: Some(schedule.covered_to), to: Some(covered_to) },
                ..schedule.filter.clone()
            },
            sees_numbers: schedule.sees_numbers,
            sees_recordings: schedule.sees_recordings,
            schedule: Some(schedule.id.clone()),
            notify_application: schedule.notify_application.clone(),
            created_at: now,
            due_at: covered_to.plus_ms(START_DELAY_MS),
        };
        let was_fired = app
            .store()
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move {
                    cross_tenant::fire(tx, &schedule, &export, covered_to, next_at).await
                })
            })
            .await?;
        fired += u64::from(was_fired);
    }
    Ok(fired)
}

/// Returns the end of the period to export, and the next due time.
fn due_period(schedule: &ExportSchedule, now: Micros) -> Option<(Micros, Micros)> {
    let zone = parse_zone(&schedule.zone).ok()?;
    let cron: Cron = schedule.cron.parse().ok()?;
    let mut covered_to = schedule.next_at;
    // Steps through only the last week, because years of minutes would take too long.
    let week_ago = now.plus_ms(-7 * 24 * 3_600 * 1_000);
    if covered_to < week_ago {
        covered_to = cron.next_after(zone, week_ago).filter(|at| *at <= now).unwrap_or(covered_to);
    }
    loop {
        let next = cron.next_after(zone, covered_to)?;
        if next > now {
            return Some((covered_to, next));
        }
        covered_to = next;
    }
}
