//! Creating a campaign.

use sea_orm::ActiveValue::Set;
use sea_orm::{ConnectionTrait, EntityTrait};
use serde_json::Value;
use yunling_domain::campaign::Rules;
use yunling_domain::{AccountId, ApplicationId, Micros, RequestId};

use super::CampaignState;
use crate::StoreError;
use crate::entity::campaigns::{campaign, campaign_line};

/// A campaign to create. Its request is stored in the same transaction.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewCampaign {
    pub id: RequestId,
    pub account: AccountId,
    pub application: ApplicationId,
    pub name: String,
    pub rules: Rules,
    /// The schedule of a recurring campaign.
    pub cron: Option<String>,
    pub created_at: Micros,
}

pub(super) fn rules_to_json(rules: &Rules) -> Result<Value, StoreError> {
    serde_json::to_value(rules).map_err(|error| StoreError::Undecodable {
        table: "campaign",
        detail: format!("cannot serialise the rules: {error}"),
    })
}

/// Builds the row of a campaign with no numbers.
pub(super) fn row(
    new: &NewCampaign,
    state: CampaignState,
) -> Result<campaign::ActiveModel, StoreError> {
    Ok(campaign::ActiveModel {
        request_id: Set(new.id.to_string()),
        account: Set(new.account.to_string()),
        application: Set(new.application.to_string()),
        name: Set(new.name.clone()),
        state: Set(state.as_str().to_owned()),
        pause_reason: Set(None),
        unpaid_numbers: Set(None),
        node: Set(String::new()),
        parent: Set(None),
        fires_at: Set(None),
        cron: Set(new.cron.clone()),
        next_fire_at: Set(None),
        skipped_at: Set(None),
        rules: Set(rules_to_json(&new.rules)?),
        list_columns: Set(None),
        list_version: Set(0),
        total: Set(0),
        rejected: Set(0),
        duplicates: Set(0),
        calls: Set(0),
        talk_s: Set(0),
        confirmed: Set(0),
        answered: Set(0),
        busy: Set(0),
        no_answer: Set(0),
        declined: Set(0),
        no_such_number: Set(0),
        failed: Set(0),
        refused: Set(0),
        cancelled: Set(0),
        created_at: Set(new.created_at.0),
        started_at: Set(None),
        finished_at: Set(None),
    })
}

/// Inserts a usage counter for each of the campaign's caller IDs.
pub(super) async fn insert_caller_id_counters(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    rules: &Rules,
) -> Result<(), StoreError> {
    if rules.caller_ids.numbers.is_empty() {
        return Ok(());
    }
    let rows = rules.caller_ids.numbers.iter().map(|number| campaign_line::ActiveModel {
        request_id: Set(id.to_string()),
        number: Set(number.clone()),
        calls: Set(0),
    });
    campaign_line::Entity::insert_many(rows).exec_without_returning(tx).await?;
    Ok(())
}

/// Inserts an empty campaign in the state [`CampaignState::Draft`].
///
/// # Errors
/// [`StoreError::Conflict`] if the ID exists.
pub async fn insert(tx: &impl ConnectionTrait, new: &NewCampaign) -> Result<(), StoreError> {
    let row = row(new, CampaignState::Draft)?;
    campaign::Entity::insert(row).exec_without_returning(tx).await?;
    insert_caller_id_counters(tx, &new.id, &new.rules).await
}
