use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, QueryFilter, UpdateMany};
use serde_json::Value;
use yunling_domain::billing::Reservation;
use yunling_domain::conversation::centre::LegInfo;
use yunling_domain::{AccountId, ConversationId, Micros, NodeNumber, RequestId};

use super::{AttemptState, Invite, NewAttempt, reservation};
use crate::StoreError;
use crate::db::backend;
use crate::entity::attempt::{ActiveModel, Column, Entity};

/// Invited or answered. With parameters, SQLite would replan the statement on every run.
const IS_DIALLED: &str = "+state IN (2, 3)";

/// Inserts a leg that joins a running conversation, and returns its row ID. The row starts as
/// invited, so it must be committed before the INVITE, as with
/// [`mark_invited`](super::mark_invited).
///
/// # Errors
/// [`StoreError::Conflict`] if the call ID exists.
pub async fn insert_invited(
    tx: &impl ConnectionTrait,
    new: &NewAttempt,
    invite: &Invite,
    lease_until: Micros,
) -> Result<i64, StoreError> {
    let row = ActiveModel {
        state: Set(AttemptState::Invited as i16),
        node: Set(Some(invite.node.to_string())),
        lease_until: Set(Some(lease_until.0)),
        invited_at: Set(Some(invite.at.0)),
        trunk: Set(Some(invite.trunk.clone())),
        try_no: Set(i16::from(invite.try_no)),
        from_number: Set(Some(invite.from_number.clone())),
        rule: Set(invite.rule.clone()),
        reservation: Set(invite.reservation.as_ref().map(reservation::encode)),
        ..super::row(new)
    };
    Ok(Entity::insert(row).exec(tx).await?.last_insert_id)
}

/// Inserts a leg of a running conversation that was refused before dialling. The row starts as
/// ended, so it is never dialled but still appears in the conversation's record after a crash.
///
/// # Errors
/// [`StoreError::Conflict`] if the call ID exists.
pub async fn insert_undialled(
    tx: &impl ConnectionTrait,
    new: &NewAttempt,
    at: Micros,
    leg_result: Value,
) -> Result<(), StoreError> {
    let row = ActiveModel {
        state: Set(AttemptState::Ended as i16),
        ended_at: Set(Some(at.0)),
        left_as: Set(Some(leg_result)),
        ..super::row(new)
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// Cancels a conversation before it is dialled, whichever node has claimed it. Returns false,
/// changing nothing, if dialling has already started.
pub async fn mark_cancelled(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    request: &RequestId,
    conversation: &ConversationId,
    at: Micros,
) -> Result<bool, StoreError> {
    let marked = Entity::update_many()
        .col_expr(Column::CancelledAt, Expr::col(Column::CancelledAt).if_null(at.0))
        .filter(Column::RequestId.eq(request.as_str()))
        .filter(Column::ConversationId.eq(conversation.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.is_in([AttemptState::Queued as i16, AttemptState::Claimed as i16]))
        .filter(Column::InvitedAt.is_null())
        .exec(tx)
        .await?;
    Ok(marked.rows_affected > 0)
}

/// Asks the node that runs a conversation to end it. Returns false, changing nothing, if no leg has
/// been dialled or all have left.
pub async fn request_hangup(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    request: &RequestId,
    conversation: &ConversationId,
    at: Micros,
) -> Result<bool, StoreError> {
    let marked = Entity::update_many()
        .col_expr(Column::CancelledAt, Expr::col(Column::CancelledAt).if_null(at.0))
        .filter(Column::RequestId.eq(request.as_str()))
        .filter(Column::ConversationId.eq(conversation.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Expr::cust(IS_DIALLED))
        .exec(tx)
        .await?;
    Ok(marked.rows_affected > 0)
}

/// Records that a leg has left a conversation that continues, so that crash recovery does not end
/// it again.
///
/// # Errors
/// [`StoreError::Conflict`] if the attempt is not in progress.
pub async fn mark_left(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    at: Micros,
    leg_result: Value,
) -> Result<(), StoreError> {
    let update = Entity::update_many()
        .col_expr(Column::EndedAt, Expr::value(at.0))
        .col_expr(Column::LeftAs, Expr::value(leg_result))
        .filter(Expr::cust(IS_DIALLED));
    update_one(tx, account, id, update, "under way").await
}

/// Stores the confirming DTMF key, so that it survives a crash.
///
/// # Errors
/// [`StoreError::Conflict`] if the attempt is not in progress.
pub async fn mark_confirmed(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    key: char,
) -> Result<(), StoreError> {
    let update = Entity::update_many()
        .col_expr(Column::InputKey, Expr::value(key.to_string()))
        .filter(Expr::cust(IS_DIALLED));
    update_one(tx, account, id, update, "under way").await
}

async fn update_one(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    update: UpdateMany<Entity>,
    required_state: &str,
) -> Result<(), StoreError> {
    let changed = update
        .filter(Column::Id.eq(id))
        .filter(Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    if changed.rows_affected == 1 {
        Ok(())
    } else {
        Err(StoreError::Conflict(format!("attempt {id} is not {required_state}")))
    }
}

/// Stores a leg that bypasses the dispatcher. It counts as invited, so recovery never dials it.
pub async fn insert_started(
    tx: &impl ConnectionTrait,
    new: &NewAttempt,
    (node, lease_until): (NodeNumber, Micros),
    trunk: Option<String>,
    dialog: Option<Value>,
) -> Result<super::Attempt, StoreError> {
    let row = ActiveModel {
        state: Set(AttemptState::Invited as i16),
        node: Set(Some(node.to_string())),
        lease_until: Set(Some(lease_until.0)),
        invited_at: Set(Some(new.created_at.0)),
        trunk: Set(trunk),
        dialog: Set(dialog),
        ..super::row(new)
    };
    Entity::insert(row).exec_with_returning(tx).await?.try_into()
}

/// Updates a contact-centre leg's role and queue.
pub async fn set_info(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    info: &LegInfo,
) -> Result<(), StoreError> {
    update_one(
        tx,
        account,
        id,
        Entity::update_many().col_expr(Column::Info, Expr::value(serde_json::json!(info))),
        "stored",
    )
    .await
}

/// Replaces a leg's dialog.
///
/// # Errors
/// [`StoreError::Conflict`] if another node has taken the leg.
pub async fn set_dialog(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    node: NodeNumber,
    dialog: Value,
) -> Result<(), StoreError> {
    let update = Entity::update_many()
        .col_expr(Column::Dialog, Expr::value(dialog))
        .filter(Column::Node.eq(node.to_string()));
    update_one(tx, account, id, update, "held by this node").await
}

/// Deletes a leg that `node` committed but must not dial. Does nothing if another node has it.
/// Returns its reservation, which the same transaction must release.
pub async fn discard_undialled(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    node: NodeNumber,
) -> Result<Vec<Reservation>, StoreError> {
    let sql = "DELETE FROM attempt WHERE id = ? AND account = ? AND node = ? AND +state = 2 \
               AND ended_at IS NULL RETURNING reservation";
    let values = backend::values![id, account.as_str(), node.to_string()];
    reservation::decode_all(backend::query(tx, sql, values).await?)
}
