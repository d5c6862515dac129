//! The dispositions and notes that agents give their calls. Each agent has their own.

use std::collections::HashMap;

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ConnectionTrait, EntityTrait};
use yunling_domain::centre::Name;
use yunling_domain::records::note::{AgentNote, CallNotes, mask_numbers};
use yunling_domain::{AccountId, ApplicationId, ConversationId, Micros};

use super::call_history::leg_rank;
use crate::StoreError;
use crate::cdrs::key_list;
use crate::db::backend;
use crate::db::backend::values;
use crate::entity::centre::call_disposition::{ActiveModel, Column, Entity};
use crate::entity::centre::call_note;

/// The queue visit number of a call that was in no queue, because a key cannot be null.
const NO_QUEUE_VISIT: i32 = -1;

/// An agent's part in a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AgentCall {
    pub conversation: ConversationId,
    /// For a queue call: the queue, and the number of the queue visit (one stay of the call in a
    /// queue).
    pub queue_visit: Option<(Name, u16)>,
    /// When the agent was connected or, failing that, rung.
    pub at: Micros,
}

/// Sets or replaces an agent's disposition.
pub async fn set(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    call: &AgentCall,
    disposition: &str,
) -> Result<(), StoreError> {
    let row = ActiveModel {
        account: Set(account.to_string()),
        conversation_id: Set(call.conversation.to_string()),
        visit: Set(call
            .queue_visit
            .as_ref()
            .map_or(NO_QUEUE_VISIT, |(_, number)| i32::from(*number))),
        agent: Set(agent.to_owned()),
        answered_at: Set(call.at.0),
        disposition: Set(disposition.to_owned()),
    };
    let replace = OnConflict::columns([Column::ConversationId, Column::Visit, Column::Agent])
        .update_column(Column::Disposition)
        .to_owned();
    Entity::insert(row).on_conflict(replace).exec_without_returning(tx).await?;
    Ok(())
}

/// Sets or replaces an agent's note, or removes it if `text` is empty.
pub async fn set_note(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    call: &AgentCall,
    text: &str,
) -> Result<(), StoreError> {
    use call_note::Column;
    if text.is_empty() {
        let sql =
            "DELETE FROM call_note WHERE conversation_id = ? AND agent = ? AND account || '' = ?";
        backend::execute(tx, sql, values![call.conversation.as_str(), agent, account.as_str()])
            .await?;
        return Ok(());
    }
    let row = call_note::ActiveModel {
        account: Set(account.to_string()),
        conversation_id: Set(call.conversation.to_string()),
        agent: Set(agent.to_owned()),
        called_at: Set(call.at.0),
        note: Set(text.to_owned()),
        masked_note: Set(Some(mask_numbers(text)).filter(|masked| masked != text)),
    };
    let replace = OnConflict::columns([Column::ConversationId, Column::Agent])
        .update_columns([Column::Note, Column::MaskedNote])
        .to_owned();
    call_note::Entity::insert(row).on_conflict(replace).exec_without_returning(tx).await?;
    Ok(())
}

/// Returns the dispositions and notes of these conversations. If an agent answered one twice, the
/// later disposition wins.
pub async fn for_conversations(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversations: &[&ConversationId],
) -> Result<HashMap<ConversationId, CallNotes>, StoreError> {
    let mut by_conversation = HashMap::<ConversationId, CallNotes>::new();
    if conversations.is_empty() {
        return Ok(by_conversation);
    }
    let ids = conversations.iter().map(|id| id.as_str());
    let (is_among, ids) = key_list::is_among(connection.get_database_backend(), ids);
    let values = vec![ids, account.as_str().into()];
    let parts: [(&str, &str, fn(&mut AgentNote) -> &mut String); 2] = [
        ("disposition FROM call_disposition", "answered_at", |note| &mut note.disposition),
        ("note FROM call_note", "called_at", |note| &mut note.text),
    ];
    for (source, order, field) in parts {
        let sql = format!(
            "SELECT conversation_id, agent, {source} \
             WHERE conversation_id {is_among} AND account || '' = ? ORDER BY {order}"
        );
        let rows: Vec<(String, String, String)> =
            backend::query(connection, &sql, values.clone()).await?;
        for (conversation, agent, value) in rows {
            let notes = by_conversation.entry(ConversationId::new(conversation)).or_default();
            *field(notes.entry(agent).or_default()) = value;
        }
    }
    Ok(by_conversation)
}

/// Returns what one agent has recorded about a conversation.
pub async fn of_agent(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    conversation: &ConversationId,
) -> Result<AgentNote, StoreError> {
    let mut all = for_conversations(connection, account, &[conversation]).await?;
    Ok(all.remove(conversation).and_then(|mut notes| notes.remove(agent)).unwrap_or_default())
}

/// Returns the agent's part in an ended conversation, and its application. A leg that they
/// answered takes precedence over later ones.
pub async fn agent_call(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    conversation: &ConversationId,
) -> Result<Option<(AgentCall, ApplicationId)>, StoreError> {
    let sql = format!(
        "SELECT COALESCE(c.answered_at, c.started_at), c.application, c.queue, \
         (SELECT CAST(MAX(v.number) AS bigint) FROM queue_visit AS v \
          WHERE v.conversation_id = c.conversation_id \
          AND v.queue = c.queue AND v.entered_at <= COALESCE(c.answered_at, c.started_at)) \
         FROM \"call\" AS c WHERE c.conversation_id = ? AND c.account || '' = ? \
         AND c.agent || '' = ? AND COALESCE(c.role, '') <> 'supervisor' ORDER BY {}, c.leg",
        leg_rank()
    );
    let values = values![conversation.as_str(), account.as_str(), agent];
    let mut legs: Vec<(i64, String, Option<String>, Option<i64>)> =
        backend::query(connection, &sql, values).await?;
    Ok(legs.pop().map(|(at, application, queue, number)| {
        let number = number.and_then(|number| u16::try_from(number).ok());
        let queue_visit = queue.map(Name::from).zip(number);
        let call = AgentCall { conversation: conversation.clone(), queue_visit, at: Micros(at) };
        (call, ApplicationId::new(application))
    }))
}
