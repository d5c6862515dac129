use futures_util::future::BoxFuture;
use tokio::time::Instant;

use super::{WritePriority, Writer};
use crate::{DatabaseTransaction, StoreError};

/// The most rows in one bulk operation. A live write then waits about 20 ms behind it, against 600
/// ms measured with 10,000 rows.
pub const BULK_ROWS: usize = 500;

/// A bulk write that failed partway. Earlier chunks remain committed.
#[derive(Debug, Clone, thiserror::Error)]
#[error("stopped after {written} rows: {error}")]
pub struct BulkStopped {
    /// The number of leading rows that were committed. Writing can resume from here.
    pub written: usize,
    #[source]
    pub error: StoreError,
}

impl Writer {
    /// Writes any number of rows in order, in separately committed chunks of at most [`BULK_ROWS`].
    /// Waits if the bulk queue is full, and pauses between chunks while other writes arrive.
    ///
    /// # Errors
    /// [`BulkStopped`] at the first chunk that fails.
    pub async fn write_rows<R, F>(&self, rows: Vec<R>, write_chunk: F) -> Result<(), BulkStopped>
    where
        R: Clone + Send + 'static,
        F: for<'t> Fn(&'t DatabaseTransaction, Vec<R>) -> BoxFuture<'t, Result<(), StoreError>>
            + Clone
            + Send
            + 'static,
    {
        let mut written = 0;
        let mut rest = rows.into_iter();
        loop {
            let chunk: Vec<R> = rest.by_ref().take(BULK_ROWS).collect();
            if chunk.is_empty() {
                return Ok(());
            }
            let count = chunk.len();
            let write_chunk = write_chunk.clone();
            let non_bulk_before = self.queue.non_bulk_total();
            let writing = self.write_with_backpressure(WritePriority::Bulk, move |tx| {
                let (started, write_chunk) = (Instant::now(), write_chunk(tx, chunk));
                Box::pin(async move { write_chunk.await.map(|()| started) })
            });
            let started = writing.await.map_err(|error| BulkStopped { written, error })?;
            written += count;
            if self.queue.non_bulk_total() > non_bulk_before {
                // Leave the database and CPU to other writes for as long as the chunk ran. Its time
                // in the queue does not count.
                tokio::time::sleep(started.elapsed()).await;
            }
        }
    }
}
