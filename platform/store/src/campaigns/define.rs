//! Making a campaign.

use sea_orm::{ActiveValue::Set, ConnectionTrait, EntityTrait};
use serde_json::Value;
use yunling_domain::campaign::Rules;
use yunling_domain::{AccountId, ApplicationId, Micros, RequestId};

use super::CampaignState;
use crate::{
    StoreError,
    entity::{campaign, campaign_line},
};

/// A campaign to be made; its request is stored in the same transaction.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewCampaign {
    /// Its identifier.
    pub id: RequestId,
    /// Whose it is.
    pub account: AccountId,
    /// The application it is made for.
    pub application: ApplicationId,
    /// For people.
    pub name: String,
    /// Its rules.
    pub rules: Rules,
    /// When it comes round, for a recurring one.
    pub cron: Option<String>,
    /// When it was made.
    pub created_at: Micros,
}

pub(super) fn stored(rules: &Rules) -> Result<Value, StoreError> {
    serde_json::to_value(rules).map_err(|error| StoreError::Undecodable {
        table: "campaign",
        what: format!("cannot serialise the rules: {error}"),
    })
}

/// A row without numbers yet.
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
        node: Set(String::new()),
        parent: Set(None),
        fires_at: Set(None),
        cron: Set(new.cron.clone()),
        next_fire_at: Set(None),
        skipped_at: Set(None),
        rules: Set(stored(&new.rules)?),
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

/// The counters of a campaign's caller IDs.
pub(super) async fn insert_lines(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    rules: &Rules,
) -> Result<(), StoreError> {
    if rules.lines.numbers.is_empty() {
        return Ok(());
    }
    let rows = rules.lines.numbers.iter().map(|number| campaign_line::ActiveModel {
        request_id: Set(id.to_string()),
        number: Set(number.clone()),
        calls: Set(0),
    });
    campaign_line::Entity::insert_many(rows).exec_without_returning(tx).await?;
    Ok(())
}

/// Makes a campaign: [`CampaignState::Draft`], without numbers.
///
/// # Errors
/// [`StoreError::Conflict`] where the identifier is taken.
pub async fn insert(tx: &impl ConnectionTrait, new: &NewCampaign) -> Result<(), StoreError> {
    let row = row(new, CampaignState::Draft)?;
    campaign::Entity::insert(row).exec_without_returning(tx).await?;
    insert_lines(tx, &new.id, &new.rules).await
}
