//! Applies a state change to a batch or a campaign.

use std::pin::Pin;

use yunling_domain::error_code::{
    CONFLICT, CONTENT_NOT_APPROVED, INSUFFICIENT_FUNDS, NOT_FOUND, SPENDING_LIMIT,
};
use yunling_domain::{AccountId, Micros, RequestId};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::attempts::NewAttempt;
use yunling_store::batches::cross_tenant::LiveBatch;
use yunling_store::batches::{self, Batch, BatchState};
use yunling_store::campaigns::{self, Campaign, CampaignState};
use yunling_store::transition::{self, RunState, Transition};
use yunling_store::{DatabaseTransaction, RequestKind, StoreError, WritePriority};

use super::cache::request_of;
use crate::auth::{Granted, SendNotices};
use crate::{App, AppError};

/// The reasons of the pauses that the platform also ends.
const SELF_RESUMING: [&str; 3] =
    [INSUFFICIENT_FUNDS.name, SPENDING_LIMIT.name, CONTENT_NOT_APPROVED.name];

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
    let request = id.clone();
    let transition = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let mut transition = write.clone()(tx).await?;
            if transition == Some(Transition::Unchanged) {
                // A user's pause replaces the platform's, unless another node has just ended that.
                let is_replaced = transition::replace_pause_reason::<S>(
                    tx,
                    &entry.account,
                    &request,
                    &SELF_RESUMING,
                    None,
                )
                .await?;
                transition =
                    if is_replaced { Some(Transition::Applied) } else { write(tx).await? };
            }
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

/// Pauses a row's batch or campaign. If that fails, the row's next try pauses it.
pub async fn pause_request(app: &App, row: &NewAttempt, reason: &'static str) {
    pause_with(app, row, reason, None).await;
}

/// Like [`pause_request`], with [`Batch::unpaid_numbers`].
pub(crate) async fn pause_with(
    app: &App,
    row: &NewAttempt,
    reason: &'static str,
    unpaid_numbers: Option<String>,
) {
    let (account, id, now) = (row.account.clone(), row.request_id.clone(), app.clock().now());
    let request = (&row.account, &row.request_id);
    let paused = async {
        if request_of(app, row).await?.kind == RequestKind::Campaign {
            pause_for(app, request, reason, unpaid_numbers, move |tx| {
                Box::pin(async move { campaigns::pause(tx, &account, &id, now).await })
            })
            .await
        } else {
            pause_for(app, request, reason, unpaid_numbers, move |tx| {
                Box::pin(async move { batches::pause(tx, &account, &id).await })
            })
            .await
        }
    };
    if let Err(error) = paused.await {
        tracing::warn!(%error, request = %row.request_id, "failed to pause a batch or campaign");
    }
}

/// Commits a `pause` that the platform has decided on, with its reason and an audit entry. Nothing
/// changes unless the batch or campaign is running.
async fn pause_for<S: RunState>(
    app: &App,
    (account, id): (&AccountId, &RequestId),
    reason: &'static str,
    unpaid_numbers: Option<String>,
    pause: impl for<'t> FnOnce(&'t DatabaseTransaction) -> WriteFuture<'t, S> + Clone + Send + 'static,
) -> Result<(), AppError> {
    let entry = platform_entry::<S>(app, (account, id), "pause", reason);
    let request = id.clone();
    let paused = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let is_paused = pause(tx).await? == Some(Transition::Applied);
            if is_paused {
                transition::set_pause_reason::<S>(
                    tx,
                    &entry.account,
                    &request,
                    reason,
                    unpaid_numbers,
                )
                .await?;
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

fn platform_entry<S: RunState>(
    app: &App,
    (account, id): (&AccountId, &RequestId),
    verb: &str,
    reason: &str,
) -> AuditEntry {
    AuditEntry {
        at: app.clock().now(),
        account: account.clone(),
        actor: "platform".to_owned(),
        action: format!("{}.{verb}", S::TABLE),
        object: format!("{}/{id}", S::TABLE),
        detail: serde_json::json!({ "reason": reason }),
    }
}

/// A batch or campaign that the platform has paused and may resume.
#[derive(Debug, Clone)]
pub(crate) struct PlatformPause {
    pub(crate) account: AccountId,
    id: RequestId,
    is_campaign: bool,
    pub(crate) reason: String,
    pub(crate) unpaid_numbers: Option<String>,
}

impl PlatformPause {
    pub(crate) fn of_batches(batches: &[LiveBatch]) -> Vec<Self> {
        let pause = |batch: &Batch| {
            Some(Self {
                reason: batch.pause_reason.clone()?,
                account: batch.account.clone(),
                id: batch.request_id.clone(),
                is_campaign: false,
                unpaid_numbers: batch.unpaid_numbers.clone(),
            })
        };
        batches.iter().filter_map(|live| pause(&live.batch)).collect()
    }

    /// Omits campaigns past their end time, because resuming would close all their numbers.
    pub(crate) fn of_campaigns(campaigns: &[Campaign], now: Micros) -> Vec<Self> {
        let pause = |campaign: &Campaign| {
            Some(Self {
                reason: campaign.pause_reason.clone()?,
                account: campaign.account.clone(),
                id: campaign.id.clone(),
                is_campaign: true,
                unpaid_numbers: campaign.unpaid_numbers.clone(),
            })
        };
        campaigns
            .iter()
            .filter(|campaign| campaign.rules.schedule.ends_at.is_none_or(|end| now < end))
            .filter_map(pause)
            .collect()
    }

    /// Stores a new reason, or resumes if there is none. Does nothing if the pause has changed since
    /// it was read.
    pub(crate) async fn replace_reason(
        self,
        app: &App,
        reason: Option<&'static str>,
    ) -> Result<(), StoreError> {
        let (account, id, now) = (self.account.clone(), self.id.clone(), app.clock().now());
        if self.is_campaign {
            self.commit::<CampaignState>(app, reason, move |tx| {
                Box::pin(async move { campaigns::resume(tx, &account, &id).await })
            })
            .await
        } else {
            self.commit::<BatchState>(app, reason, move |tx| {
                Box::pin(async move { batches::resume(tx, &account, &id, now).await })
            })
            .await
        }
    }

    async fn commit<S: RunState>(
        self,
        app: &App,
        new_reason: Option<&'static str>,
        resume: impl for<'t> FnOnce(&'t DatabaseTransaction) -> WriteFuture<'t, S>
        + Clone
        + Send
        + 'static,
    ) -> Result<(), StoreError> {
        let Self { account, id, reason, .. } = self;
        let entry = platform_entry::<S>(app, (&account, &id), "resume", &reason);
        let written =
            app.store().writer().write_with_backpressure(WritePriority::Normal, move |tx| {
                Box::pin(async move {
                    let from = [reason.as_str()];
                    if transition::replace_pause_reason::<S>(tx, &account, &id, &from, new_reason)
                        .await?
                        && new_reason.is_none()
                        && resume(tx).await? == Some(Transition::Applied)
                    {
                        audit::append(tx, &entry).await?;
                    }
                    Ok(())
                })
            });
        written.await.inspect(|()| app.wake().dispatcher())
    }
}

/// Resumes the account's batches and campaigns that the platform has paused for `reason`.
///
/// # Errors
/// Database errors.
pub async fn resume_paused_for(
    app: &App,
    account: &AccountId,
    reason: &str,
) -> Result<(), StoreError> {
    let reader = app.store().reader();
    let mut pauses =
        PlatformPause::of_batches(&batches::cross_tenant::list_live(reader, Some(account)).await?);
    let campaigns = campaigns::cross_tenant::list_live(reader, Some(account)).await?;
    pauses.extend(PlatformPause::of_campaigns(&campaigns, app.clock().now()));
    pauses.retain(|pause| pause.reason == reason);
    for pause in pauses {
        pause.replace_reason(app, None).await?;
    }
    Ok(())
}
