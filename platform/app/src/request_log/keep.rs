//! Writes the log, in bulk and behind everything else, and deletes what is old.

use super::pace::{Kind, Pace};
use super::{Exchange, compose, dropped, who};
use crate::App;
use std::time::Duration;
use yunling_store::api_requests::ApiRequest;
use yunling_store::api_requests::platform_side::{insert, purge};
use yunling_store::{BULK_ROWS, Lane, StoreError};

/// Rows of one write.
const ROWS: usize = 200;
/// How long exchanges are gathered for one write.
const GATHER: Duration = Duration::from_millis(500);

/// Writes what is noted, for as long as the node lives. The first who asks does; where the settings keep
/// no log it ends at once, and what is noted is dropped.
pub async fn keep(app: App) {
    let Some(mut noted) = app.request_log().unread.lock().take() else { return };
    if !app.settings().request_log.is_kept() {
        return;
    }
    let mut pace = Pace::default();
    let mut exchanges = Vec::with_capacity(ROWS);
    while noted.recv_many(&mut exchanges, ROWS).await > 0 {
        let more = async {
            while exchanges.len() < ROWS && noted.recv_many(&mut exchanges, ROWS).await > 0 {}
        };
        // What has come by then is written then.
        let _ = tokio::time::timeout(GATHER, more).await;
        let rows: Vec<ApiRequest> =
            exchanges.drain(..).filter_map(|one| row(&app, &mut pace, one)).collect();
        let count = rows.len() as u64;
        let written = app
            .store()
            .writer()
            .write(Lane::Bulk, move |tx| Box::pin(async move { insert(tx, &rows).await }))
            .await;
        if let Err(error) = written {
            tracing::warn!(%error, count, "failed to write the request log");
            dropped("database", count);
        }
    }
}

fn row(app: &App, pace: &mut Pace, exchange: Exchange) -> Option<ApiRequest> {
    let rule = app.settings().request_log;
    let caller = who::made(app, exchange.authorization.as_ref(), &exchange.path)?;
    let kind = match (&caller.credential, compose::is_success(&exchange)) {
        (None, _) => Kind::Stranger,
        (Some(_), true) => Kind::Success,
        (Some(_), false) => Kind::Failure,
    };
    if !pace.admits(&caller.account, kind, exchange.at, rule.per_account_per_s) {
        dropped("pace", 1);
        return None;
    }
    Some(compose::row(exchange, caller, rule.body_bytes()))
}

/// Deletes what is older than the settings say, in bulk turns. Gives how many requests.
///
/// # Errors
/// The database cannot be written.
pub async fn expire(app: &App) -> Result<u64, StoreError> {
    let days = i64::from(app.settings().request_log.keep_days);
    let before = app.clock().now().plus_days(-days);
    let turn = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    let mut deleted = 0;
    loop {
        let some = app
            .store()
            .writer()
            .write_patiently(Lane::Bulk, move |tx| {
                Box::pin(async move { purge(tx, before, turn).await })
            })
            .await?;
        deleted += some;
        if some < u64::from(turn) {
            return Ok(deleted);
        }
    }
}
