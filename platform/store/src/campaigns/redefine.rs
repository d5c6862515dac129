//! Changes a campaign's settings before it starts or while it is paused.

use sea_orm::ActiveValue::Set;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::campaign::{Rule, Rules};
use yunling_domain::{AccountId, Micros, RequestId};

use super::{CampaignState, CampaignTransition, define, message};
use crate::StoreError;
use crate::db::backend;
use crate::entity::campaigns::campaign::{ActiveModel, Column, Entity};
use crate::entity::campaigns::campaign_line;
use crate::entity::requests::request;

/// A campaign's new settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Redefinition {
    pub name: String,
    pub rules: Rules,
    /// When a recurring campaign's next run is due.
    pub next_fire_at: Option<Micros>,
    /// The callback URLs of the campaign's request.
    pub urls: serde_json::Value,
}

/// Changes a draft or paused campaign. Returns `None` if there is no such campaign.
///
/// The caller IDs' usage counters are reset, because a new caller ID would otherwise be used alone
/// until it caught up.
pub async fn redefine(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    new: &Redefinition,
) -> Result<Option<CampaignTransition>, StoreError> {
    let row = Entity::find_by_id(id.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .one(tx)
        .await?;
    let Some(row) = row else { return Ok(None) };
    let state = CampaignState::parse(&row.state)?;
    if !state.is_editable() {
        return Ok(Some(CampaignTransition::NotAllowedIn(state)));
    }
    let changes = ActiveModel {
        name: Set(new.name.clone()),
        rules: Set(define::rules_to_json(&new.rules)?),
        next_fire_at: Set(new.next_fire_at.map(|at| at.0)),
        ..Default::default()
    };
    let changed = Entity::update_many()
        .set(changes)
        .filter(Column::RequestId.eq(id.as_str()))
        .filter(Column::State.eq(state.as_str()))
        .exec(tx)
        .await?;
    if changed.rows_affected == 0 {
        return Err(message::concurrent_change(id));
    }
    request::Entity::update_many()
        .set(request::ActiveModel { urls: Set(new.urls.clone()), ..Default::default() })
        .filter(request::Column::Id.eq(id.as_str()))
        .filter(request::Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    campaign_line::Entity::delete_many()
        .filter(campaign_line::Column::RequestId.eq(id.as_str()))
        .exec(tx)
        .await?;
    define::insert_caller_id_counters(tx, id, &new.rules).await?;
    Ok(Some(CampaignTransition::Applied))
}

/// Makes up to `limit` numbers that the old rules deferred due as soon as the campaign resumes.
/// Retry pauses are preserved. Returns the number changed, or 0 if none is left.
pub async fn reset_deferred(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    limit: u32,
) -> Result<u64, StoreError> {
    // Must match the partial index's condition exactly.
    let sql = "UPDATE campaign_number SET due_at = 0 WHERE request_id = ? AND n IN (\
               SELECT n FROM campaign_number WHERE request_id = ? AND state = 0 AND due_at > 0 \
               AND rule <> ? LIMIT ?)";
    let values = vec![
        id.as_str().into(),
        id.as_str().into(),
        Rule::RetryDelay.name().into(),
        i64::from(limit).into(),
    ];
    let statement = backend::statement(tx.get_database_backend(), sql, values);
    Ok(tx.execute_raw(statement).await?.rows_affected())
}
