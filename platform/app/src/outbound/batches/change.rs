//! Pauses, resumes or cancels a batch.

use yunling_domain::RequestId;
use yunling_store::batches::{self};

use super::query::{BatchView, view};
use crate::auth::{Granted, SendNotices};
use crate::requests::control;
use crate::{App, AppError};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BatchAction {
    Pause,
    Resume,
    Cancel,
}

impl BatchAction {
    const fn audit_action(self) -> &'static str {
        match self {
            Self::Pause => "batch.pause",
            Self::Resume => "batch.resume",
            Self::Cancel => "batch.cancel",
        }
    }
}

/// Pauses, resumes or cancels a batch, and returns its new state. Idempotent. Calls in progress
/// continue.
///
/// # Errors
/// `NOT_FOUND`, also for another account's batch; `CONFLICT` if the batch has finished, or on
/// pausing or resuming a cancelled one.
pub async fn change(
    app: &App,
    principal: &Granted<SendNotices>,
    id: &RequestId,
    action: BatchAction,
) -> Result<BatchView, AppError> {
    let now = app.clock().now();
    let (account, request) = (principal.account().clone(), id.clone());
    control::apply(app, principal, id, action.audit_action(), move |tx| {
        Box::pin(async move {
            Ok(match action {
                BatchAction::Pause => batches::pause(tx, &account, &request).await?,
                BatchAction::Resume => batches::resume(tx, &account, &request, now).await?,
                BatchAction::Cancel => batches::cancel(tx, &account, &request, now).await?,
            })
        })
    })
    .await?;
    view(app, principal, id).await
}
