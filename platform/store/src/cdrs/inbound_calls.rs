//! One row per ended inbound conversation, written and deleted with its CDRs.

use std::collections::HashMap;

use sea_orm::{ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::records::inbound_outcome::InboundOutcome;
use yunling_domain::{AccountId, ConversationId, Micros};

use crate::StoreError;
use crate::db::compare;
use crate::entity::cdrs::inbound_call::{ActiveModel, Column, Entity, Model};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InboundCall {
    pub conversation: ConversationId,
    pub started_at: Micros,
    pub ended_at: Micros,
    /// The caller, in stored form; empty if withheld.
    pub customer: String,
    /// The called number, in stored form.
    pub hotline: String,
    pub is_masked: bool,
    pub outcome: InboundOutcome,
    /// The last queue.
    pub queue: Option<String>,
    /// The first agent who talked to the caller.
    pub agent: Option<String>,
    /// The last flow before a person answered.
    pub flow: Option<String>,
    /// The last step of that flow.
    pub step: Option<String>,
    /// The time spent in queues.
    pub wait_ms: i64,
    /// From when a person answered until the caller left.
    pub talk_s: i64,
}

impl TryFrom<Model> for InboundCall {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        let outcome = InboundOutcome::parse(&row.outcome).ok_or_else(|| {
            StoreError::Undecodable { table: "inbound_call", detail: row.outcome.clone() }
        })?;
        Ok(Self {
            conversation: ConversationId::new(row.conversation_id),
            started_at: Micros(row.started_at),
            ended_at: Micros(row.ended_at),
            customer: row.customer,
            hotline: row.hotline,
            is_masked: row.masked != 0,
            outcome,
            queue: row.queue,
            agent: row.agent,
            flow: row.flow,
            step: row.step,
            wait_ms: row.wait_ms,
            talk_s: row.talk_s,
        })
    }
}

pub async fn insert(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    call: &InboundCall,
) -> Result<(), StoreError> {
    let row = Model {
        conversation_id: call.conversation.to_string(),
        account: account.to_string(),
        started_at: call.started_at.0,
        ended_at: call.ended_at.0,
        customer: call.customer.clone(),
        hotline: call.hotline.clone(),
        masked: call.is_masked.into(),
        outcome: call.outcome.as_str().to_owned(),
        queue: call.queue.clone(),
        agent: call.agent.clone(),
        flow: call.flow.clone(),
        step: call.step.clone(),
        wait_ms: call.wait_ms,
        talk_s: call.talk_s,
    };
    Entity::insert(ActiveModel::from(row)).exec_without_returning(tx).await?;
    Ok(())
}

pub async fn for_conversations(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversations: &[&ConversationId],
) -> Result<HashMap<ConversationId, InboundCall>, StoreError> {
    if conversations.is_empty() {
        return Ok(HashMap::new());
    }
    let ids = conversations.iter().map(|id| id.as_str());
    let keys =
        compare::keys_in_account(Column::ConversationId, ids, Column::Account, account.as_str());
    let rows = Entity::find().filter(keys).all(connection).await?;
    let calls = rows.into_iter().map(InboundCall::try_from);
    calls.map(|call| call.map(|call| (call.conversation.clone(), call))).collect()
}
