//! Queue visits, the unit of queue reports. A visit is one stay of a call in a queue.

use sea_orm::ActiveValue::{NotSet, Set};
use sea_orm::sea_query::OnConflict;
use sea_orm::{ConnectionTrait, EntityTrait};
use yunling_domain::centre::acd::Exit;
use yunling_domain::conversation::centre::{AgentTimes, QueueVisit};
use yunling_domain::{AccountId, ConversationId, Micros};

use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;
use crate::entity::centre::{queue_visit, visit_share};

/// Inserts or updates a visit and its per-agent times (the `visit_share` table).
pub async fn put(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
    visit: &QueueVisit,
) -> Result<(), StoreError> {
    use queue_visit::Column;

    let row = queue_visit::ActiveModel {
        account: Set(account.to_string()),
        conversation_id: Set(conversation.to_string()),
        number: Set(i32::from(visit.number)),
        queue: Set(visit.queue.to_string()),
        entered_at: Set(visit.entered_at.0),
        outcome: Set(visit.exit.map(Exit::name).map(str::to_owned)),
        wait_ms: Set(visit.wait_ms),
        within_s: Set(i64::from(visit.within_s)),
        agent: Set(visit.agent.as_deref().map(str::to_owned)),
        talk_ms: Set(visit.talk_ms),
        hold_ms: Set(visit.hold_ms),
        wrap_up_ms: Set(0),
        disposition: NotSet,
    };
    let update = OnConflict::columns([Column::ConversationId, Column::Number])
        .update_columns([
            Column::Outcome,
            Column::WaitMs,
            Column::Agent,
            Column::TalkMs,
            Column::HoldMs,
        ])
        .to_owned();
    queue_visit::Entity::insert(row).on_conflict(update).exec_without_returning(tx).await?;
    // The agent who answered counts from the start, also if the node crashes during the call.
    let answerer = visit.agent.clone().filter(|agent| {
        visit.exit == Some(Exit::Answered)
            && visit.agent_times.iter().all(|agent_times| agent_times.agent != *agent)
    });
    let answerer = answerer.map(|agent| AgentTimes { agent, talk_ms: 0, hold_ms: 0 });
    for agent_times in visit.agent_times.iter().chain(&answerer) {
        put_agent_times(tx, account, conversation, visit, agent_times).await?;
    }
    Ok(())
}

async fn put_agent_times(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
    visit: &QueueVisit,
    agent_times: &AgentTimes,
) -> Result<(), StoreError> {
    use visit_share::Column;

    let row = visit_share::ActiveModel {
        account: Set(account.to_string()),
        conversation_id: Set(conversation.to_string()),
        visit: Set(i32::from(visit.number)),
        agent: Set(agent_times.agent.to_string()),
        entered_at: Set(visit.entered_at.0),
        handled: Set(1),
        talk_ms: Set(agent_times.talk_ms),
        hold_ms: Set(agent_times.hold_ms),
        wrap_up_ms: Set(0),
    };
    let update = OnConflict::columns([Column::ConversationId, Column::Visit, Column::Agent])
        .update_columns([Column::Handled, Column::TalkMs, Column::HoldMs])
        .to_owned();
    visit_share::Entity::insert(row).on_conflict(update).exec_without_returning(tx).await?;
    Ok(())
}

/// Adds wrap-up time to a visit and to the agent's times for it.
pub async fn add_wrap_up(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    (conversation, visit_number): (&ConversationId, u16),
    agent: &str,
    wrap_up_ms: i64,
) -> Result<(), StoreError> {
    let (account, conversation, visit_number) =
        (account.as_str(), conversation.as_str(), i32::from(visit_number));
    let where_visit = "WHERE conversation_id = ? AND number = ? AND account || '' = ?";
    let sql = format!("UPDATE queue_visit SET wrap_up_ms = wrap_up_ms + ? {where_visit}");
    backend::execute(tx, &sql, values![wrap_up_ms, conversation, visit_number, account]).await?;
    // An agent who was consulted has no row, and one who transferred the call may have none yet.
    let sql = format!(
        "INSERT INTO visit_share (account, conversation_id, visit, agent, entered_at, handled, \
         talk_ms, hold_ms, wrap_up_ms) \
         SELECT account, conversation_id, number, ?, entered_at, 0, 0, 0, ? \
         FROM queue_visit {where_visit} ON CONFLICT (conversation_id, visit, agent) DO UPDATE SET \
         wrap_up_ms = visit_share.wrap_up_ms + excluded.wrap_up_ms"
    );
    backend::execute(tx, &sql, values![agent, wrap_up_ms, conversation, visit_number, account])
        .await
        .map(drop)
}

/// Returns those of the conversations that are waiting in a queue.
pub async fn waiting(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversations: &[&ConversationId],
) -> Result<Vec<ConversationId>, StoreError> {
    if conversations.is_empty() {
        return Ok(Vec::new());
    }
    let ids = conversations.iter().map(|id| [sea_orm::Value::from(id.as_str())]);
    let (placeholders, mut values) = backend::values_list(ids, &["".into()]);
    values.push(account.as_str().into());
    let sql = format!(
        "SELECT conversation_id FROM queue_visit WHERE conversation_id IN ({placeholders}) \
         AND account || '' = ? AND outcome IS NULL"
    );
    let rows: Vec<(String,)> = backend::query(connection, &sql, values).await?;
    Ok(rows.into_iter().map(|(id,)| ConversationId::new(id)).collect())
}

/// Returns when a conversation's customer was promised a call-back.
pub async fn call_back_at(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<Micros>, StoreError> {
    let sql = "SELECT entered_at, wait_ms FROM queue_visit WHERE conversation_id = ? \
               AND account || '' = ? AND outcome = ?";
    let values = values![conversation.as_str(), account.as_str(), Exit::CallBack.name()];
    let rows: Vec<(i64, i64)> = backend::query(connection, sql, values).await?;
    Ok(rows.first().map(|(entered_at, wait_ms)| Micros(*entered_at).plus_ms(*wait_ms)))
}

/// Counts a visit that a crash left open as abandoned.
pub async fn close(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
    at: Micros,
) -> Result<(), StoreError> {
    let sql = "UPDATE queue_visit SET outcome = 'abandoned', \
               wait_ms = CASE WHEN entered_at < ? THEN (? - entered_at) / 1000 ELSE 0 END \
               WHERE conversation_id = ? AND account || '' = ? AND outcome IS NULL";
    backend::execute(tx, sql, values![at.0, at.0, conversation.as_str(), account.as_str()])
        .await
        .map(drop)
}
