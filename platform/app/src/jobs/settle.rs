//! Work that was begun and whose end nobody noted.

use super::attempt::{fresh_id, note_end, tell};
use super::failure_policy::Failure;
use crate::App;
use yunling_store::jobs::{self, Run};
use yunling_store::{Lane, StoreError};

/// So long a run may have been noted by a process that has not put it down yet, or has just ended it.
const SETTLED_MS: i64 = 60_000;

/// Notes of everything that this node's earlier process left that the process died in its midst. To
/// be called before this one begins anything. Gives how much there was.
///
/// # Errors
/// The database cannot be read or written.
pub async fn settle_earlier(app: &App) -> Result<usize, StoreError> {
    let left = jobs::of_node(app.store().reader(), &app.settings().node.0.to_string()).await?;
    died(app, left).await
}

/// Does the same for nodes that nobody runs any more, and puts down what this process has ended
/// without being able to say so.
///
/// # Errors
/// The database cannot be read or written.
pub async fn settle_lost(app: &App) -> Result<usize, StoreError> {
    let (reader, now) = (app.store().reader(), app.clock().now());
    let node = app.settings().node.0.to_string();
    let mut forgotten = jobs::of_node(reader, &node).await?;
    let under_way = app.running_jobs().under_way.lock().clone();
    forgotten
        .retain(|run| !under_way.contains(&run.id) && now.ms_since(run.started_at) > SETTLED_MS);
    put_down(app, forgotten.into_iter().map(|run| run.id).collect()).await?;
    let mut left = jobs::of_dead_nodes(reader, now).await?;
    left.retain(|run| run.node != node);
    died(app, left).await
}

/// Puts down what this process drops at its stop: no process died of it.
///
/// # Errors
/// The database cannot be written.
pub async fn leave(app: &App) -> Result<(), StoreError> {
    let dropped: Vec<String> = app.running_jobs().under_way.lock().drain().collect();
    put_down(app, dropped).await
}

async fn put_down(app: &App, ids: Vec<String>) -> Result<(), StoreError> {
    if ids.is_empty() {
        return Ok(());
    }
    let writing = app.store().writer().write_patiently(Lane::Live, move |tx| {
        Box::pin(async move {
            for id in &ids {
                jobs::end(tx, id).await?;
            }
            Ok(())
        })
    });
    writing.await
}

async fn died(app: &App, left: Vec<Run>) -> Result<usize, StoreError> {
    let (count, now) = (left.len(), app.clock().now());
    for run in left {
        let id = fresh_id(app);
        tracing::warn!(
            queue = run.work.queue,
            payload = %run.work.payload,
            node = run.node,
            "taking over a job from a stopped process"
        );
        let writing = app.store().writer().write_patiently(Lane::Live, move |tx| {
            Box::pin(async move {
                let error = format!("node {} stopped while the job was running", run.node);
                note_end(tx, &run, id, Some((Failure::Death, error)), now).await
            })
        });
        if let Some(failing) = writing.await? {
            tell(&failing);
        }
    }
    Ok(count)
}
