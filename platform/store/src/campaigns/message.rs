//! Changes a draft's message. Its list is checked against the new message over many transactions,
//! and each write fails if an upload or another change has begun in the meantime.

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::campaign::CampaignContents;
use yunling_domain::{AccountId, RequestId};

use super::lists::{NewEntry, entry_row};
use crate::db::backend;
use crate::entity::campaigns::campaign_number::{Column, Entity};
use crate::entity::requests::request;
use crate::{StoreError, requests};

/// A draft's list, as it was at one version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DraftList {
    pub account: AccountId,
    pub id: RequestId,
    pub version: i32,
}

impl DraftList {
    /// Locks the campaign's row and returns the list's next version.
    async fn advance(self, tx: &impl ConnectionTrait) -> Result<Self, StoreError> {
        let sql = "UPDATE campaign SET list_version = list_version + 1 \
                   WHERE request_id = ? AND account = ? AND state = 'draft' AND list_version = ?";
        let values =
            vec![self.id.as_str().into(), self.account.as_str().into(), self.version.into()];
        let statement = backend::statement(tx.get_database_backend(), sql, values);
        match tx.execute_raw(statement).await?.rows_affected() {
            0 => Err(concurrent_change(&self.id)),
            _ => Ok(Self { version: self.version + 1, ..self }),
        }
    }

    /// Replaces the variables of 1 to [`BULK_ROWS`](crate::BULK_ROWS) of the list's numbers.
    ///
    /// # Errors
    /// [`StoreError::Conflict`] if the list has changed or the campaign is no longer a draft.
    pub async fn set_variables(
        self,
        tx: &impl ConnectionTrait,
        entries: &[NewEntry],
    ) -> Result<Self, StoreError> {
        let list = self.advance(tx).await?;
        let mut existing = OnConflict::columns([Column::RequestId, Column::N]);
        existing.update_column(Column::Variables);
        let rows = entries.iter().map(|entry| entry_row(&list.id, entry));
        Entity::insert_many(rows).on_conflict(existing).exec_without_returning(tx).await?;
        Ok(list)
    }

    /// Stores the message that the list was checked against.
    ///
    /// # Errors
    /// As [`Self::set_variables`].
    pub async fn set_message(
        self,
        tx: &impl ConnectionTrait,
        contents: &CampaignContents,
    ) -> Result<(), StoreError> {
        let list = self.advance(tx).await?;
        let spec = Set(serde_json::json!(contents));
        request::Entity::update_many()
            .set(request::ActiveModel { spec, ..Default::default() })
            .filter(request::Column::Id.eq(list.id.as_str()))
            .filter(request::Column::Account.eq(list.account.as_str()))
            .exec(tx)
            .await?;
        Ok(())
    }
}

/// Checks that a campaign still has the message that was read. Lock the campaign's row first.
///
/// # Errors
/// [`StoreError::Conflict`] if it has another.
pub async fn ensure_message(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    expected: &CampaignContents,
) -> Result<(), StoreError> {
    let request = requests::get(tx, account, id).await?;
    let stored: Option<CampaignContents> =
        request.and_then(|request| serde_json::from_value(request.accepted.spec).ok());
    if stored.as_ref() == Some(expected) { Ok(()) } else { Err(concurrent_change(id)) }
}

pub(super) fn concurrent_change(id: &RequestId) -> StoreError {
    StoreError::Conflict(format!("campaign {id} is being changed by another request"))
}
