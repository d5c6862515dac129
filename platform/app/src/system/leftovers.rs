//! Cancels the batches, campaigns and schedules of exports of deleted accounts: nobody else can, and what
//! never ends is never deleted either.

use crate::App;
use yunling_store::leftovers::platform_side::cancel;
use yunling_store::{Lane, StoreError};

/// Batches and campaigns of one turn: each has some hundred queued numbers.
const TURN: u32 = 20;

/// Cancels them, as their owner would have. Gives how many.
///
/// # Errors
/// The database cannot be read or written.
pub async fn cancel_leftovers(app: &App) -> Result<u64, StoreError> {
    let mut cancelled = 0;
    loop {
        let now = app.clock().now();
        let some = app
            .store()
            .writer()
            .write_patiently(Lane::Bulk, move |tx| {
                Box::pin(async move { cancel(tx, now, TURN).await })
            })
            .await?;
        if some == 0 {
            return Ok(cancelled);
        }
        cancelled += some;
        app.poke().dispatcher();
    }
}
