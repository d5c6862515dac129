//! Stopping a batch for a while or for good, and letting it go on.

use super::get::{BatchView, view};
use crate::auth::{Granted, SendNotices};
use crate::requests::control;
use crate::{App, AppError};
use yunling_domain::RequestId;
use yunling_store::batches::{self};

/// What is to become of a batch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// No further number is called for now.
    Pause,
    /// It goes on.
    Resume,
    /// No further number is called.
    Cancel,
}

impl Change {
    const fn action(self) -> &'static str {
        match self {
            Self::Pause => "batch.pause",
            Self::Resume => "batch.resume",
            Self::Cancel => "batch.cancel",
        }
    }
}

/// Pauses, resumes or cancels a batch. A second time changes nothing. Calls that are under way go on
/// to their end. Gives the batch as it is then.
///
/// # Errors
/// `NOT_FOUND`, for another account's too; `CONFLICT` where the batch is over, or cancelled and to be
/// paused or resumed.
pub async fn change(
    app: &App,
    caller: &Granted<SendNotices>,
    id: &RequestId,
    change: Change,
) -> Result<BatchView, AppError> {
    let now = app.clock().now();
    let (account, request) = (caller.account().clone(), id.clone());
    control::apply(app, caller, id, change.action(), move |tx| {
        Box::pin(async move {
            Ok(match change {
                Change::Pause => batches::pause(tx, &account, &request).await?,
                Change::Resume => batches::resume(tx, &account, &request, now).await?,
                Change::Cancel => batches::cancel(tx, &account, &request, now).await?,
            })
        })
    })
    .await?;
    view(app, caller, id).await
}
