//! Customers to dial into a queue: promised call-backs, and calls requested through the API.

use sea_orm::ActiveValue::Set;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder};
use serde::{Deserialize, Serialize};
use serde_json::json;
use yunling_domain::campaign::Variables;
use yunling_domain::centre::acd::QueueTicket;
use yunling_domain::{AccountId, ConversationId, Micros, Number};

use crate::StoreError;
use crate::db::backend;
use crate::db::backend::values;
use crate::entity::centre::queue_call::{ActiveModel, Column, Entity, Model};

/// A queue call to dial. Its row stays until the customer answers or the tries are used up.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueCall {
    /// Also the conversation ID of the first try.
    pub id: ConversationId,
    /// The customer.
    pub to: Number,
    /// The caller ID, or the inbound number of a call-back.
    pub from: Option<Number>,
    /// Takes precedence over `from`.
    pub caller_id_pool: Option<String>,
    /// The position in the queue.
    pub ticket: QueueTicket,
    /// Data for the screen pop.
    pub variables: Variables,
    /// Returned in events and the CDR.
    pub user_data: Option<String>,
    /// Whether the customer requested the call.
    pub is_call_back: bool,
    /// Whether the customer's number is masked.
    pub is_masked: bool,
    /// The e-mail address of the console user who requested it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub created_by: Option<String>,
    /// How often it was dialled.
    #[serde(skip)]
    pub tries: i32,
    /// The earliest time of the next try.
    #[serde(skip)]
    pub due_at: Micros,
}

/// Stores a new call.
pub async fn insert(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    call: &QueueCall,
) -> Result<(), StoreError> {
    let row = ActiveModel {
        account: Set(account.to_string()),
        id: Set(call.id.to_string()),
        queue: Set(call.ticket.queue.to_string()),
        spec: Set(json!(call)),
        tries: Set(call.tries),
        due_at: Set(call.due_at.0),
        created_at: Set(call.ticket.entered_at.0),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// Lists an account's calls, oldest first.
pub async fn all(
    connection: &impl ConnectionTrait,
    account: &AccountId,
) -> Result<Vec<QueueCall>, StoreError> {
    let rows = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .order_by_asc(Column::CreatedAt)
        .order_by_asc(Column::Id)
        .all(connection)
        .await?;
    Ok(rows.into_iter().filter_map(from_row).collect())
}

pub async fn get(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &ConversationId,
) -> Result<Option<QueueCall>, StoreError> {
    let row = Entity::find_by_id(id.to_string())
        .filter(Column::Account.eq(account.as_str()))
        .one(connection)
        .await?;
    Ok(row.and_then(from_row))
}

fn from_row(row: Model) -> Option<QueueCall> {
    let call = serde_json::from_value(row.spec)
        .inspect_err(|error| tracing::error!(%error, "skipped an invalid queue call"))
        .ok()?;
    Some(QueueCall { tries: row.tries, due_at: Micros(row.due_at), ..call })
}

/// Claims the next try. Returns false if another node took it or the call is gone.
pub async fn claim(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    call: &QueueCall,
    retry_at: Micros,
) -> Result<bool, StoreError> {
    let sql = "UPDATE queue_call SET tries = tries + 1, due_at = ? WHERE id = ? AND account = ? AND tries = ?";
    Ok(backend::execute(
        tx,
        sql,
        values![retry_at.0, call.id.as_str(), account.as_str(), call.tries],
    )
    .await?
        == 1)
}

pub async fn delete(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &ConversationId,
) -> Result<(), StoreError> {
    Entity::delete_many()
        .filter(Column::Id.eq(id.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    Ok(())
}
