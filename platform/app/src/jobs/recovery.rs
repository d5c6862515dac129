//! Cleans up job runs whose end was never recorded.

use yunling_store::jobs::{self, Run};
use yunling_store::{StoreError, WritePriority};

use super::attempt::{new_job_id, record_result, report_dead_letter};
use super::failure_policy::FailureKind;
use crate::App;

/// Grace period for a recorded run that this process no longer tracks, because it may have just
/// ended.
const STALE_AFTER_MS: i64 = 60_000;

/// Records a crash for each run left by this node's previous process, and returns their number.
/// Call it before starting any job.
///
/// # Errors
/// The database cannot be read or written.
pub async fn recover_previous_runs(app: &App) -> Result<usize, StoreError> {
    let orphaned = jobs::for_node(app.store().reader(), &app.settings().node.0.to_string()).await?;
    record_crashes(app, orphaned).await
}

/// Records a crash for each run left by a dead node, and returns their number. Also deletes this
/// process's runs whose end could not be recorded.
///
/// # Errors
/// The database cannot be read or written.
pub async fn recover_orphaned_runs(app: &App) -> Result<usize, StoreError> {
    let (reader, now) = (app.store().reader(), app.clock().now());
    let node = app.settings().node.0.to_string();
    let mut stale = jobs::for_node(reader, &node).await?;
    let active = app.running_jobs().run_ids.lock().clone();
    stale.retain(|run| !active.contains(&run.id) && now.ms_since(run.started_at) > STALE_AFTER_MS);
    delete_runs(app, stale.into_iter().map(|run| run.id).collect()).await?;
    let mut orphaned = jobs::for_dead_nodes(reader, now).await?;
    orphaned.retain(|run| run.node != node);
    record_crashes(app, orphaned).await
}

/// Deletes the runs that this process abandons at shutdown, so that they do not count as crashes.
///
/// # Errors
/// The database cannot be written.
pub async fn release_runs(app: &App) -> Result<(), StoreError> {
    let abandoned_runs: Vec<String> = app.running_jobs().run_ids.lock().drain().collect();
    delete_runs(app, abandoned_runs).await
}

async fn delete_runs(app: &App, ids: Vec<String>) -> Result<(), StoreError> {
    if ids.is_empty() {
        return Ok(());
    }
    let writing = app.store().writer().write_with_backpressure(WritePriority::Live, move |tx| {
        Box::pin(async move {
            for id in &ids {
                jobs::end(tx, id).await?;
            }
            Ok(())
        })
    });
    writing.await
}

async fn record_crashes(app: &App, orphaned: Vec<Run>) -> Result<usize, StoreError> {
    let (count, now) = (orphaned.len(), app.clock().now());
    for run in orphaned {
        let id = new_job_id(app);
        tracing::warn!(
            queue = run.job.queue,
            payload = %run.job.payload,
            node = run.node,
            "taking over a job from a stopped process"
        );
        let writing =
            app.store().writer().write_with_backpressure(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    let error = format!("node {} stopped while the job was running", run.node);
                    record_result(tx, &run, id, Some((FailureKind::Crash, error)), now).await
                })
            });
        if let Some(failure_record) = writing.await? {
            report_dead_letter(&failure_record);
        }
    }
    Ok(count)
}
