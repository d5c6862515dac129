//! Applies a state change to a batch or a campaign.

use std::pin::Pin;

use yunling_domain::error_code::{CONFLICT, NOT_FOUND};
use yunling_domain::{AccountId, RequestId};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::transition::{self, RunState, Transition};
use yunling_store::{DatabaseTransaction, StoreError, WritePriority};

use crate::auth::{Granted, SendNotices};
use crate::{App, AppError};

type WriteFuture<'t, S> =
    Pin<Box<dyn Future<Output = Result<Option<Transition<S>>, StoreError>> + Send + 't>>;

/// Commits `write` together with its audit entry, and wakes the dispatcher.
pub(crate) async fn apply<S: RunState>(
    app: &App,
    principal: &Granted<SendNotices>,
    id: &RequestId,
    action: &str,
    write: impl for<'t> FnOnce(&'t DatabaseTransaction) -> WriteFuture<'t, S> + Clone + Send + 'static,
) -> Result<(), AppError> {
    let noun = S::TABLE;
    let entry = AuditEntry {
        at: app.clock().now(),
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: action.to_owned(),
        object: format!("{noun}/{id}"),
        detail: serde_json::json!({}),
    };
    let transition = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let transition = write(tx).await?;
            if transition == Some(Transition::Applied) {
                audit::append(tx, &entry).await?;
            }
            Ok(transition)
        })
    });
    let (code, detail) = match transition.await? {
        None => (NOT_FOUND, format!("{noun} {id} not found")),
        Some(Transition::NotAllowedIn(state)) => {
            (CONFLICT, format!("the {noun} is {}", state.name()))
        }
        Some(Transition::Empty) => {
            (CONFLICT, format!("the {noun} has no numbers: upload its list first"))
        }
        Some(Transition::Applied | Transition::Unchanged) => {
            app.wake().dispatcher();
            return Ok(());
        }
    };
    Err(AppError::new(code).with_detail(detail))
}

/// Commits a `pause` that the platform has decided on, with its reason and an audit entry. Nothing
/// changes unless the batch or campaign is running.
pub(crate) async fn pause_for<S: RunState>(
    app: &App,
    (account, id): (&AccountId, &RequestId),
    reason: &'static str,
    pause: impl for<'t> FnOnce(&'t DatabaseTransaction) -> WriteFuture<'t, S> + Clone + Send + 'static,
) -> Result<(), AppError> {
    let entry = AuditEntry {
        at: app.clock().now(),
        account: account.clone(),
        actor: "platform".to_owned(),
        action: format!("{}.pause", S::TABLE),
        object: format!("{}/{id}", S::TABLE),
        detail: serde_json::json!({ "reason": reason }),
    };
    let request = id.clone();
    let paused = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let is_paused = pause(tx).await? == Some(Transition::Applied);
            if is_paused {
                transition::set_pause_reason::<S>(tx, &entry.account, &request, reason).await?;
                audit::append(tx, &entry).await?;
            }
            Ok(is_paused)
        })
    });
    if paused.await? {
        tracing::warn!(%account, request = %id, reason, "paused a {}", S::TABLE);
    }
    Ok(())
}
