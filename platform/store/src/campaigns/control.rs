//! Starting, pausing, resuming and cancelling a campaign.

use sea_orm::ConnectionTrait;
use yunling_domain::campaign::{CANCELLED_RULE, PAUSED_RULE};
use yunling_domain::{AccountId, Micros, RequestId};

use super::CampaignState;
use crate::db::backend;
use crate::requests::RequestState;
use crate::transition::{RunState, change};
use crate::{StoreError, transition};

/// The result of a change to a campaign.
pub type CampaignTransition = transition::Transition<CampaignState>;

impl RunState for CampaignState {
    const TABLE: &'static str = "campaign";

    fn name(self) -> &'static str {
        self.as_str()
    }

    fn parse_visible(name: &str) -> Result<Option<Self>, StoreError> {
        Self::parse(name).map(Some)
    }
}

/// Expires the campaign's unclaimed attempts, so that the dispatcher puts their numbers back.
async fn withdraw_queued(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    rule: &str,
    now: Micros,
) -> Result<(), StoreError> {
    let sql = "UPDATE attempt SET deadline_at = ?, rule = ? WHERE request_id = ? AND state = 0";
    let values = vec![now.0.into(), rule.into(), id.as_str().into()];
    tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    Ok(())
}

/// Starts a draft that has numbers. `next_fire_at` applies to a recurring campaign. Returns `None`
/// if there is no such campaign.
pub async fn start(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    next_fire_at: Option<Micros>,
    now: Micros,
) -> Result<Option<CampaignTransition>, StoreError> {
    let from = [CampaignState::Draft];
    let changed = change(tx, account, id, &from, CampaignState::Running).await?;
    if changed == Some(CampaignTransition::Applied) {
        let sql = "UPDATE campaign SET started_at = ?, next_fire_at = ? WHERE request_id = ?";
        let next = next_fire_at.map(|at| at.0);
        let values = vec![now.0.into(), next.into(), id.as_str().into()];
        tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    }
    Ok(changed)
}

/// Pauses a campaign and puts its queued numbers back. Returns `None` if there is no such campaign.
pub async fn pause(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    now: Micros,
) -> Result<Option<CampaignTransition>, StoreError> {
    let from = [CampaignState::Running];
    let changed = change(tx, account, id, &from, CampaignState::Paused).await?;
    if changed == Some(CampaignTransition::Applied) {
        withdraw_queued(tx, id, PAUSED_RULE, now).await?;
    }
    Ok(changed)
}

/// Resumes a paused campaign. Returns `None` if there is no such campaign.
pub async fn resume(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<Option<CampaignTransition>, StoreError> {
    // A recurring campaign has no numbers if the upload of its new list was interrupted.
    change(tx, account, id, &[CampaignState::Paused], CampaignState::Running).await
}

/// Cancels a campaign. Calls in progress continue, and no other number is called. A draft or a
/// recurring campaign finishes at once. Returns `None` if there is no such campaign.
pub async fn cancel(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    now: Micros,
) -> Result<Option<CampaignTransition>, StoreError> {
    let from = [CampaignState::Draft, CampaignState::Running, CampaignState::Paused];
    let changed = change(tx, account, id, &from, CampaignState::Cancelled).await?;
    if changed == Some(CampaignTransition::Applied) {
        withdraw_queued(tx, id, CANCELLED_RULE, now).await?;
        // Drafts and recurring campaigns call no numbers, so they finish here. Other campaigns have
        // their numbers closed later, in chunks.
        let sql = "UPDATE campaign SET finished_at = ?, next_fire_at = NULL WHERE request_id = ? AND \
                   (cron IS NOT NULL OR started_at IS NULL)";
        let values = vec![now.0.into(), id.as_str().into()];
        tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
        crate::requests::set_state(tx, account, id, RequestState::Cancelled).await?;
    }
    Ok(changed)
}
