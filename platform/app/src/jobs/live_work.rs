//! One poll for unfinished batches and campaigns, shared by the dispatcher and the feeds.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Mutex;
use tokio::time::Instant;
use yunling_store::jobs::{self, LiveWork};
use yunling_store::{Store, StoreError};

#[derive(Debug)]
pub struct LiveWorkPoll {
    /// Ticks are counted from here, so that those of different loops coincide.
    epoch: Instant,
    /// The last successful read, and when it began.
    last: Mutex<Option<(Instant, Arc<LiveWork>)>>,
}

impl Default for LiveWorkPoll {
    fn default() -> Self {
        Self { epoch: Instant::now(), last: Mutex::default() }
    }
}

impl LiveWorkPoll {
    /// Sleeps until the next multiple of `period`, and returns that time.
    pub async fn tick(&self, period: Duration) -> Instant {
        let period_ms = period.as_millis();
        let next_ms = (self.epoch.elapsed().as_millis() / period_ms + 1) * period_ms;
        let at = self.epoch + Duration::from_millis(u64::try_from(next_ms).unwrap_or(0));
        tokio::time::sleep_until(at).await;
        at
    }

    /// Returns the result of a read that began at `since` or later.
    ///
    /// # Errors
    /// The database cannot be read.
    pub async fn read(&self, store: &Store, since: Instant) -> Result<Arc<LiveWork>, StoreError> {
        let mut last = self.last.lock().await;
        if let Some((_, work)) = last.as_ref().filter(|(began_at, _)| *began_at >= since) {
            return Ok(Arc::clone(work));
        }
        let began_at = Instant::now();
        let work = Arc::new(jobs::live_work(store.reader()).await?);
        *last = Some((began_at, Arc::clone(&work)));
        Ok(work)
    }
}
