//! Writes the request log in bulk at the lowest priority, and deletes old rows.

use std::time::Duration;

use yunling_store::requests::api_requests::ApiRequest;
use yunling_store::requests::api_requests::cross_tenant::{insert, purge};
use yunling_store::{BULK_ROWS, StoreError, WritePriority};

use super::rate_limit::{LogRateLimiter, RequestClass};
use super::{Exchange, compose, count_dropped, identify};
use crate::App;

const MAX_BATCH_ROWS: usize = 200;
const BATCH_WINDOW: Duration = Duration::from_millis(500);

/// Writes queued exchanges for as long as the node runs. Only the first call does so. If the log is
/// disabled, returns at once and exchanges are dropped.
pub async fn run_writer(app: App) {
    let Some(mut receiver) = app.request_log().receiver.lock().take() else { return };
    if !app.settings().request_log.is_enabled() {
        return;
    }
    let mut limiter = LogRateLimiter::default();
    let mut exchanges = Vec::with_capacity(MAX_BATCH_ROWS);
    while receiver.recv_many(&mut exchanges, MAX_BATCH_ROWS).await > 0 {
        let fill_batch = async {
            while exchanges.len() < MAX_BATCH_ROWS
                && receiver.recv_many(&mut exchanges, MAX_BATCH_ROWS).await > 0
            {}
        };
        // On timeout, the partial batch is written.
        let _ = tokio::time::timeout(BATCH_WINDOW, fill_batch).await;
        let rows: Vec<ApiRequest> = exchanges
            .drain(..)
            .filter_map(|exchange| admit_row(&app, &mut limiter, exchange))
            .collect();
        let count = rows.len() as u64;
        let written = app
            .store()
            .writer()
            .write(WritePriority::Bulk, move |tx| Box::pin(async move { insert(tx, &rows).await }))
            .await;
        if let Err(error) = written {
            tracing::warn!(%error, count, "failed to write the request log");
            count_dropped("database", count);
        }
    }
}

fn admit_row(app: &App, limiter: &mut LogRateLimiter, exchange: Exchange) -> Option<ApiRequest> {
    let settings = app.settings().request_log;
    let client = identify::identify_client(app, exchange.authorization.as_ref(), &exchange.path)?;
    let kind = match (&client.credential, compose::is_success(&exchange)) {
        (None, _) => RequestClass::Unauthenticated,
        (Some(_), true) => RequestClass::Success,
        (Some(_), false) => RequestClass::Failure,
    };
    if !limiter.admit(&client.account, kind, exchange.at, settings.per_account_per_s) {
        count_dropped("pace", 1);
        return None;
    }
    Some(compose::to_row(exchange, client, settings.max_body_bytes()))
}

/// Deletes rows past the configured retention, in batches, and returns their number.
///
/// # Errors
/// The database cannot be written.
pub async fn expire(app: &App) -> Result<u64, StoreError> {
    let days = i64::from(app.settings().request_log.keep_days);
    let cutoff = app.clock().now().plus_days(-days);
    let batch_rows = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    let mut deleted = 0;
    loop {
        let purged = app
            .store()
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { purge(tx, cutoff, batch_rows).await })
            })
            .await?;
        deleted += purged;
        if purged < u64::from(batch_rows) {
            return Ok(deleted);
        }
    }
}
