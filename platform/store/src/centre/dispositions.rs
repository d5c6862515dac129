//! The dispositions that agents give their calls. Each agent has their own.

use std::collections::{BTreeMap, HashMap};

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ConnectionTrait, EntityTrait, Value};
use yunling_domain::centre::Name;
use yunling_domain::{AccountId, ConversationId, Micros};

use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;
use crate::entity::centre::call_disposition::{ActiveModel, Column, Entity};

/// The queue visit number of a call that was in no queue, because a key cannot be null.
const NO_QUEUE_VISIT: i32 = -1;

/// A conversation's dispositions, by agent number.
pub type Dispositions = BTreeMap<String, String>;

/// A call that an agent has answered, which a disposition applies to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AnsweredCall {
    pub conversation: ConversationId,
    /// For a queue call: the queue, and the number of the queue visit (one stay of the call in a
    /// queue).
    pub queue_visit: Option<(Name, u16)>,
    /// When the agent was connected.
    pub at: Micros,
}

/// Sets or replaces an agent's disposition.
pub async fn set(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    call: &AnsweredCall,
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

/// Returns the dispositions of these conversations. If an agent answered one twice, the later
/// disposition wins.
pub async fn for_conversations(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversations: &[&ConversationId],
) -> Result<HashMap<ConversationId, Dispositions>, StoreError> {
    let mut by_conversation = HashMap::<ConversationId, Dispositions>::new();
    if conversations.is_empty() {
        return Ok(by_conversation);
    }
    let ids = conversations.iter().map(|id| [Value::from(id.as_str())]);
    let (placeholders, mut values) = backend::values_list(ids, &[Value::from("")]);
    values.push(account.as_str().into());
    let sql = format!(
        "SELECT conversation_id, agent, disposition FROM call_disposition \
         WHERE conversation_id IN ({placeholders}) AND account || '' = ? ORDER BY answered_at"
    );
    let rows: Vec<(String, String, String)> = backend::query(connection, &sql, values).await?;
    for (conversation, agent, disposition) in rows {
        by_conversation
            .entry(ConversationId::new(conversation))
            .or_default()
            .insert(agent, disposition);
    }
    Ok(by_conversation)
}

/// Returns the agent's last answered leg in a conversation that was bridged and has ended.
pub async fn answered_call(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    conversation: &ConversationId,
) -> Result<Option<AnsweredCall>, StoreError> {
    let sql = "SELECT c.answered_at, c.queue, (SELECT MAX(v.number) FROM queue_visit AS v \
               WHERE v.conversation_id = c.conversation_id AND v.queue = c.queue \
               AND v.entered_at <= c.answered_at) FROM \"call\" AS c \
               WHERE c.conversation_id = ? AND c.account || '' = ? AND c.agent || '' = ? \
               AND c.answered_at IS NOT NULL AND c.bye_type >= 3 \
               AND COALESCE(c.role, '') <> 'supervisor' ORDER BY c.leg";
    let values = values![conversation.as_str(), account.as_str(), agent];
    let mut legs: Vec<(i64, Option<String>, Option<i32>)> =
        backend::query(connection, sql, values).await?;
    Ok(legs.pop().map(|(answered_at, queue, number)| AnsweredCall {
        conversation: conversation.clone(),
        queue_visit: queue
            .map(Name::from)
            .zip(number.and_then(|number| u16::try_from(number).ok())),
        at: Micros(answered_at),
    }))
}
