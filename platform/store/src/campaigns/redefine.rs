//! Changing what a campaign goes by, before its start or while it is paused.

use sea_orm::{ActiveValue::Set, ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::campaign::{Rule, Rules};
use yunling_domain::{AccountId, Micros, RequestId};

use super::{CampaignState, Changed, define};
use crate::{
    StoreError, backend,
    entity::{
        campaign::{ActiveModel, Column, Entity},
        campaign_line, request,
    },
};

/// What a campaign goes by from now on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Redefinition {
    /// For people.
    pub name: String,
    /// Its rules.
    pub rules: Rules,
    /// Of a recurring one: when the next run is due.
    pub next_fire_at: Option<Micros>,
    /// The callback URLs of its request.
    pub urls: serde_json::Value,
}

/// Changes a draft or a paused campaign. Its caller IDs are shown equally often from now on, whatever
/// they were before: a new one would else be shown alone until it has caught up. Nothing where there
/// is no such campaign.
///
/// # Errors
/// Those of a write.
pub async fn redefine(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    new: &Redefinition,
) -> Result<Option<Changed>, StoreError> {
    let row = Entity::find_by_id(id.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .one(tx)
        .await?;
    let Some(row) = row else { return Ok(None) };
    let state = CampaignState::parse(&row.state)?;
    if !state.takes_changes() {
        return Ok(Some(Changed::NotIn(state)));
    }
    let changes = ActiveModel {
        name: Set(new.name.clone()),
        rules: Set(define::stored(&new.rules)?),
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
        let detail = format!("campaign {id} is being changed by another request");
        return Err(StoreError::Conflict(detail));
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
    define::insert_lines(tx, id, &new.rules).await?;
    Ok(Some(Changed::Yes))
}

/// Has some numbers asked about again as soon as the campaign goes on, at most `limit`: those that wait
/// for what a rule said before. The pause before a retry is kept. Gives how many; 0 when there is none
/// left.
///
/// # Errors
/// Those of a write.
pub async fn ask_again(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    limit: u32,
) -> Result<u64, StoreError> {
    // The condition of the partial index, word for word.
    let sql = "UPDATE campaign_number SET due_at = 0 WHERE request_id = ? AND n IN (\
               SELECT n FROM campaign_number WHERE request_id = ? AND state = 0 AND due_at > 0 \
               AND rule <> ? LIMIT ?)";
    let values = vec![
        id.as_str().into(),
        id.as_str().into(),
        Rule::RetryPause.name().into(),
        i64::from(limit).into(),
    ];
    let statement = backend::statement(tx.get_database_backend(), sql, values);
    Ok(tx.execute_raw(statement).await?.rows_affected())
}
