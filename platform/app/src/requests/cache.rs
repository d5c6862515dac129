//! The requests of calls in progress. A batch's request is read once, not twice for each number.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::OnceCell;
use yunling_domain::{AccountId, RequestId};
use yunling_store::attempts::NewAttempt;
use yunling_store::requests::{self, NewRequest};
use yunling_store::{RequestKind, StoreError};

use crate::App;

/// A cache with this many requests is emptied.
const CAPACITY: usize = 1_024;

/// Notices, captchas and batches, which do not change once they are accepted.
#[derive(Default)]
pub(crate) struct RequestCache(Mutex<HashMap<(AccountId, RequestId), Arc<OnceCell<NewRequest>>>>);

impl RequestCache {
    fn cell(&self, row: &NewAttempt) -> Arc<OnceCell<NewRequest>> {
        let mut cells = self.0.lock();
        if cells.len() >= CAPACITY {
            cells.clear();
        }
        Arc::clone(cells.entry((row.account.clone(), row.request_id.clone())).or_default())
    }

    /// Drops a request that has no further call.
    pub(crate) fn forget(&self, row: &NewAttempt) {
        self.0.lock().remove(&(row.account.clone(), row.request_id.clone()));
    }
}

/// The request of an attempt. Concurrent callers share one read.
///
/// # Errors
/// [`StoreError::NotFound`], or those of a read.
pub async fn request_of(app: &App, row: &NewAttempt) -> Result<NewRequest, StoreError> {
    let cell = app.request_cache().cell(row);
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
