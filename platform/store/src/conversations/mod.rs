//! Ended conversations and their event logs.
pub mod conversation_ends;
pub mod conversation_starts;
pub mod recordings;
pub mod sip_traces;

use sea_orm::ActiveValue::Set;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use serde::Serialize;
use serde::de::DeserializeOwned;
use yunling_domain::{AccountId, ApplicationId, ConversationId, Micros};

use crate::db::{backend, deflated};
use crate::entity::conversations::conversation::{ActiveModel, Column, Entity};
use crate::{RequestKind, StoreError};

/// A conversation's events, as deflated JSON.
#[derive(Clone, PartialEq, Eq)]
pub struct EventLog(Vec<u8>);

impl EventLog {
    /// Compresses events. This takes tens of microseconds, so it runs in the conversation's task
    /// and not in the writer.
    ///
    /// # Errors
    /// [`StoreError::Undecodable`] if an event cannot be serialised as JSON.
    pub fn pack(events: &impl Serialize) -> Result<Self, StoreError> {
        deflated::pack("conversation", events).map(Self)
    }

    /// Decompresses the events.
    ///
    /// # Errors
    /// [`StoreError::Undecodable`] if the blob is corrupt or holds another type.
    pub fn unpack<T: DeserializeOwned>(&self) -> Result<T, StoreError> {
        deflated::unpack("conversation", &self.0)
    }
}

impl std::fmt::Debug for EventLog {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "EventLog({} bytes)", self.0.len())
    }
}

/// A conversation that has ended.
#[derive(Debug, Clone, PartialEq)]
pub struct EndedConversation {
    pub id: ConversationId,
    pub application: ApplicationId,
    pub kind: RequestKind,
    /// The time of the first event.
    pub started_at: Micros,
    /// The time of the last event.
    pub ended_at: Micros,
    pub event_log: EventLog,
}

pub(crate) async fn insert(
    tx: &impl ConnectionTrait,
    conversations: &[(&AccountId, &EndedConversation)],
) -> Result<(), StoreError> {
    let rows = conversations.iter().map(|(account, new)| row(account, new)).collect();
    backend::insert_all(tx, rows).await
}

fn row(account: &AccountId, new: &EndedConversation) -> ActiveModel {
    ActiveModel {
        id: Set(new.id.to_string()),
        account: Set(account.to_string()),
        application: Set(new.application.to_string()),
        kind: Set(new.kind.as_str().to_owned()),
        started_at: Set(new.started_at.0),
        ended_at: Set(new.ended_at.0),
        story: Set(new.event_log.0.clone()),
    }
}

/// Returns a conversation, or `None` until it has ended.
pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &ConversationId,
) -> Result<Option<EndedConversation>, StoreError> {
    let row = Entity::find_by_id(id.as_str())
        .filter(Column::Account.eq(account.as_str()))
        .one(connection)
        .await?;
    row.map(|row| {
        Ok(EndedConversation {
            kind: RequestKind::parse(&row.kind, "conversation")?,
            id: ConversationId::new(row.id),
            application: ApplicationId::new(row.application),
            started_at: Micros(row.started_at),
            ended_at: Micros(row.ended_at),
            event_log: EventLog(row.story),
        })
    })
    .transpose()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn event_log_round_trips_and_compresses() {
        let events: Vec<String> = (0..200).map(|seq| format!("event {seq} ringing")).collect();
        let event_log = EventLog::pack(&events).expect("strings serialise to JSON");
        assert!(event_log.0.len() < 1_500, "{event_log:?}");
        assert_eq!(event_log.unpack::<Vec<String>>().expect("the log was just packed"), events);
    }

    #[test]
    fn damaged_event_log_is_an_error() {
        let mut event_log = EventLog::pack(&vec!["x"; 100]).expect("strings serialise to JSON");
        event_log.0.truncate(4);
        assert!(matches!(
            event_log.unpack::<Vec<String>>(),
            Err(StoreError::Undecodable { table: "conversation", .. })
        ));
    }
}
