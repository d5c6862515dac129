//! What an operator sees and does of the queues.

use std::sync::Arc;

use serde_json::{Value, json};
use tokio::sync::Notify;
use yunling_app::system::dead_letters;
use yunling_app::{App, AppError, Operator};
use yunling_domain::error_code::{NO_WORKERS, NOT_FOUND};
use yunling_domain::{AccountId, Micros};
use yunling_store::audit::{self, AuditEntry};
use yunling_store::jobs::{self, Figures};
use yunling_store::{Lane, StoreError, Unavailability};

use super::context::JobContext;
use super::depth::{self, Depth};
use super::kinds::{KINDS, Kind};
use super::tables;

/// A queue of background work.
#[derive(Debug, Clone)]
pub struct Queue {
    /// Its name.
    pub name: &'static str,
    /// How often its job comes again by itself.
    pub every_s: Option<u32>,
    /// How many are due and not begun.
    pub waiting: u64,
    /// Since when the first of them is due.
    pub waiting_since: Option<Micros>,
    /// How many are being done.
    pub running: u64,
    /// What it came to on all nodes.
    pub figures: Figures,
}

/// Every queue, by name.
///
/// # Errors
/// Those of the database.
pub async fn list_queues(app: &App, _operator: &Operator) -> Result<Vec<Queue>, AppError> {
    let reader = app.store().reader();
    let depths = depth::read(app).await?;
    let (running, mut figures) = (jobs::running(reader).await?, jobs::figures(reader).await?);
    let queues = KINDS.iter().map(|kind| {
        let Depth { waiting, since } = depths.get(kind.queue).copied().unwrap_or_default();
        Queue {
            name: kind.queue,
            every_s: kind.every_s,
            waiting,
            waiting_since: since,
            running: running.get(kind.queue).copied().unwrap_or_default(),
            figures: figures.remove(kind.queue).unwrap_or_default(),
        }
    });
    Ok(queues.collect())
}

/// Has a queue's job done now, by whichever process with the role `workers` is first.
///
/// # Errors
/// `NOT_FOUND` where there is no such queue; `NO_WORKERS`; those of the database.
pub async fn run_now(app: &App, operator: &Operator, queue: &str) -> Result<(), AppError> {
    let unknown = || {
        let names = KINDS.map(|kind| kind.queue).join(", ");
        AppError::new(NOT_FOUND).with_detail(format!("queue not found: expected one of {names}"))
    };
    let kind = Kind::named(queue).ok_or_else(unknown)?;
    push(app, kind, json!({})).await?;
    let entry = AuditEntry {
        at: app.clock().now(),
        account: AccountId::new(""),
        who: operator.who().to_owned(),
        action: "job.run".to_owned(),
        object: format!("job/{queue}"),
        detail: json!({}),
    };
    let writing = app
        .store()
        .writer()
        .write(Lane::Live, move |tx| Box::pin(async move { audit::append(tx, &entry).await }));
    Ok(writing.await?)
}

/// Has a dead letter's work done again, now.
///
/// # Errors
/// `NOT_FOUND` where there is no such dead letter; `NO_WORKERS`; those of the database.
pub async fn run_again(app: &App, operator: &Operator, letter: &str) -> Result<(), AppError> {
    let failing = dead_letters::try_again(app, operator, letter).await?;
    // A queue of an earlier release has nobody to work for it.
    match Kind::named(&failing.work.queue) {
        Some(kind) => push(app, kind, failing.work.payload).await,
        None => Ok(()),
    }
}

async fn push(app: &App, kind: &Kind, payload: Value) -> Result<(), AppError> {
    if tables::pending(app.store()).await? > 0 {
        return Err(AppError::new(NO_WORKERS));
    }
    let context = JobContext::new(app.clone(), Arc::new(Notify::new()));
    let key = format!("now-{}", app.clock().now().0);
    let pushed = (kind.push)(context, key, payload).await;
    Ok(pushed.map_err(|detail| StoreError::Unavailable {
        reason: Unavailability::NoConnection,
        detail,
    })?)
}
