//! Caller IDs for the next numbers of a batch that uses a pool.

use std::collections::HashMap;

use yunling_domain::Number;
use yunling_store::StoreError;
use yunling_store::batches::platform_side::upcoming;
use yunling_store::batches::{Batch, BatchState};

use crate::App;
use crate::compliance::caller_id_pools;

/// Stored caller IDs by callee.
#[derive(Default)]
pub(super) struct CallerIds(HashMap<String, String>);

impl CallerIds {
    /// Runs before the feed's transaction, so that reading call history does not hold the writer.
    pub(super) async fn choose(app: &App, batch: &Batch, count: u32) -> Result<Self, StoreError> {
        let mut chosen = Self::default();
        let (Some(pool), BatchState::Running) = (&batch.from_pool, batch.state) else {
            return Ok(chosen);
        };
        // Another node may have just added the pool.
        app.refresh_in_cluster().await?;
        let directory = app.directory();
        let Some(account) = directory.account(&batch.account) else { return Ok(chosen) };
        let Some(application) = account.applications.get(&batch.application) else {
            return Ok(chosen);
        };
        for callee in upcoming(app.store().reader(), batch, count).await? {
            if let Ok(to) = Number::parse_dialable(&callee)
                && let Some(from) =
                    caller_id_pools::choose(app, account, application, pool, &to).await?
            {
                chosen.0.insert(callee, from.stored());
            }
        }
        Ok(chosen)
    }

    /// If another node took the expected callees first, later ones still get a number from the
    /// pool.
    pub(super) fn for_callee(&self, callee: &str) -> Option<String> {
        self.0.get(callee).or_else(|| self.0.values().next()).cloned()
    }
}
