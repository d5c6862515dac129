//! Caches the requests of calls in progress, so that a batch's request is read once instead of
//! twice per number.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::OnceCell;
use yunling_domain::{AccountId, RequestId};
use yunling_store::attempts::NewAttempt;
use yunling_store::requests::{self, NewRequest};
use yunling_store::{RequestKind, StoreError};

use crate::App;

/// The cache is cleared when it reaches this size.
const CAPACITY: usize = 8_192;

/// Holds requests that do not change once accepted.
#[derive(Default)]
pub(crate) struct RequestCache(Mutex<HashMap<(AccountId, RequestId), Arc<OnceCell<NewRequest>>>>);

impl RequestCache {
    fn cell(&self, account: &AccountId, request: &RequestId) -> Arc<OnceCell<NewRequest>> {
        let mut cells = self.0.lock();
        if cells.len() >= CAPACITY {
            cells.clear();
        }
        Arc::clone(cells.entry((account.clone(), request.clone())).or_default())
    }

    /// Drops a request that has no further call.
    pub(crate) fn forget(&self, row: &NewAttempt) {
        self.0.lock().remove(&(row.account.clone(), row.request_id.clone()));
    }
}

/// Caches a request that this node has just stored and whose call it will run.
pub fn remember(app: &App, request: &NewRequest) {
    // If the cell is already set, it has the same request.
    let _ = app.request_cache().cell(&request.account, &request.id).set(request.clone());
}

/// Returns an attempt's request. Concurrent callers share one read.
///
/// # Errors
/// [`StoreError::NotFound`], or a failed read.
pub async fn request_of(app: &App, row: &NewAttempt) -> Result<NewRequest, StoreError> {
    let cell = app.request_cache().cell(&row.account, &row.request_id);
    let read = || async {
        let found = requests::get(app.store().reader(), &row.account, &row.request_id).await?;
        let request = found.ok_or(StoreError::NotFound("request"))?.accepted;
        if !matches!(request.kind, RequestKind::Notice | RequestKind::Captcha | RequestKind::Batch)
        {
            app.request_cache().forget(row);
        }
        Ok::<_, StoreError>(request)
    };
    Box::pin(cell.get_or_try_init(read)).await.cloned()
}
