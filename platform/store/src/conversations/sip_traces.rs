//! Stored SIP traces of ended conversations.
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, PaginatorTrait, QueryFilter};
use yunling_domain::sip_trace::{SipMessage, SipTrace};
use yunling_domain::{AccountId, ConversationId, Micros};

use crate::StoreError;
use crate::db::deflated;
use crate::entity::conversations::sip_trace::{ActiveModel, Column, Entity};

/// A compressed trace, ready to store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewSipTrace {
    conversation: ConversationId,
    account: AccountId,
    started_at: Micros,
    messages: usize,
    bytes: usize,
    packed: Vec<u8>,
}

impl NewSipTrace {
    /// Compresses a trace, or returns `None` if it is empty. This takes tens of microseconds per 10
    /// kB, so do not call it in the writer.
    ///
    /// # Errors
    /// [`StoreError::Undecodable`] if the trace cannot be serialised as JSON.
    pub fn pack(account: AccountId, trace: &SipTrace) -> Result<Option<Self>, StoreError> {
        let Some(first) = trace.messages.first() else { return Ok(None) };
        Ok(Some(Self {
            conversation: trace.conversation.clone(),
            account,
            started_at: first.at,
            messages: trace.messages.len(),
            bytes: trace.messages.iter().map(SipMessage::memory_bytes).sum(),
            packed: deflated::pack("sip_trace", trace)?,
        }))
    }

    fn row(&self) -> ActiveModel {
        ActiveModel {
            conversation_id: Set(self.conversation.to_string()),
            account: Set(self.account.to_string()),
            started_at: Set(self.started_at.0),
            messages: Set(i32::try_from(self.messages).unwrap_or(i32::MAX)),
            bytes: Set(i64::try_from(self.bytes).unwrap_or(i64::MAX)),
            packed: Set(self.packed.clone()),
        }
    }
}

/// Stores traces, replacing any existing trace of the same conversation.
pub async fn upsert(tx: &impl ConnectionTrait, traces: &[NewSipTrace]) -> Result<(), StoreError> {
    if traces.is_empty() {
        return Ok(());
    }
    let replace = OnConflict::column(Column::ConversationId)
        .update_columns([Column::StartedAt, Column::Messages, Column::Bytes, Column::Packed])
        .to_owned();
    let rows = traces.iter().map(NewSipTrace::row);
    Entity::insert_many(rows).on_conflict(replace).exec_without_returning(tx).await?;
    Ok(())
}

pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<SipTrace>, StoreError> {
    let row = Entity::find_by_id(conversation.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .one(connection)
        .await?;
    row.map(|row| deflated::unpack("sip_trace", &row.packed)).transpose()
}

pub async fn exists(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<bool, StoreError> {
    let count = Entity::find_by_id(conversation.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .count(connection)
        .await?;
    Ok(count > 0)
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use super::{ConnectionTrait, Micros, StoreError};

    /// Deletes up to `limit` traces that started before `before`. Returns the number deleted.
    pub async fn purge(
        tx: &impl ConnectionTrait,
        before: Micros,
        limit: u32,
    ) -> Result<u64, StoreError> {
        let sql = "DELETE FROM sip_trace WHERE conversation_id IN (\
                   SELECT conversation_id FROM sip_trace WHERE started_at < ? \
                   ORDER BY started_at LIMIT ?)";
        let values = vec![before.0.into(), i64::from(limit).into()];
        let statement = crate::db::backend::statement(tx.get_database_backend(), sql, values);
        Ok(tx.execute_raw(statement).await?.rows_affected())
    }
}
