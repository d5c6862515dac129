use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use yunling_domain::{AccountId, ConversationId, Micros, RequestId};

use crate::db::{backend, compare};
use crate::deliveries::DeliveryState;
use crate::entity::cdrs::{call, inbound_call};
use crate::entity::centre::call_survey;
use crate::entity::conversations::{click, conversation, sip_trace, talk};
use crate::entity::deliveries::delivery;
use crate::{Cursor, StoreError};

/// A call that is past its retention period.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExpiredCall {
    /// The position among the account's calls.
    pub cursor: Cursor,
    /// Its conversation.
    pub conversation: ConversationId,
    /// The request that asked for it.
    pub request: RequestId,
}

/// Returns up to `limit` of the account's calls that started before `before`, oldest first,
/// starting after `after`.
pub async fn started_before(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    before: Micros,
    after: Option<&Cursor>,
    limit: u64,
) -> Result<Vec<ExpiredCall>, StoreError> {
    let mut find = call::Entity::find()
        .select_only()
        .columns([
            call::Column::StartedAt,
            call::Column::CallId,
            call::Column::ConversationId,
            call::Column::RequestId,
        ])
        .filter(call::Column::Account.eq(account.as_str()))
        .filter(call::Column::StartedAt.lt(before.0));
    if let Some(after) = after {
        let position =
            Expr::tuple([Expr::col(call::Column::StartedAt), Expr::col(call::Column::CallId)]);
        find = find.filter(
            position.gt(Expr::tuple([Expr::val(after.at.0), Expr::val(after.id.as_str())])),
        );
    }
    let rows: Vec<(i64, String, String, String)> = find
        .order_by_asc(call::Column::StartedAt)
        .order_by_asc(call::Column::CallId)
        .limit(limit)
        .into_tuple()
        .all(connection)
        .await?;
    let expired = |(at, id, conversation, request): (i64, String, String, String)| ExpiredCall {
        cursor: Cursor { at: Micros(at), id },
        conversation: ConversationId::new(conversation),
        request: RequestId::new(request),
    };
    Ok(rows.into_iter().map(expired).collect())
}

/// Deletes conversations with their CDRs, attempts, event logs, SIP traces and callbacks, and any
/// requests that have nothing left. Pending callbacks are left for [`purge_callbacks`]. Returns the
/// number of calls deleted.
pub async fn purge(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    expired: &[ExpiredCall],
) -> Result<u64, StoreError> {
    if expired.is_empty() {
        return Ok(0);
    }
    let account = account.as_str();
    let conversations = || expired.iter().map(|expired| expired.conversation.as_str());
    purge_attempts(tx, account, expired).await?;
    let calls = call::Entity::delete_many()
        .filter(compare::keys_in_account(
            call::Column::ConversationId,
            conversations(),
            call::Column::Account,
            account,
        ))
        .exec(tx)
        .await?;
    conversation::Entity::delete_many()
        .filter(compare::keys_in_account(
            conversation::Column::Id,
            conversations(),
            conversation::Column::Account,
            account,
        ))
        .exec(tx)
        .await?;
    call_survey::Entity::delete_many()
        .filter(compare::keys_in_account(
            call_survey::Column::ConversationId,
            conversations(),
            call_survey::Column::Account,
            account,
        ))
        .exec(tx)
        .await?;
    inbound_call::Entity::delete_many()
        .filter(compare::keys_in_account(
            inbound_call::Column::ConversationId,
            conversations(),
            inbound_call::Column::Account,
            account,
        ))
        .exec(tx)
        .await?;
    talk::Entity::delete_many()
        .filter(compare::keys_in_account(
            talk::Column::ConversationId,
            conversations(),
            talk::Column::Account,
            account,
        ))
        .exec(tx)
        .await?;
    click::Entity::delete_many()
        .filter(compare::keys_in_account(
            click::Column::ConversationId,
            conversations(),
            click::Column::Account,
            account,
        ))
        .exec(tx)
        .await?;
    sip_trace::Entity::delete_many()
        .filter(compare::keys_in_account(
            sip_trace::Column::ConversationId,
            conversations(),
            sip_trace::Column::Account,
            account,
        ))
        .exec(tx)
        .await?;
    delivery::Entity::delete_many()
        .filter(compare::keys_in_account(
            delivery::Column::ConversationId,
            conversations(),
            delivery::Column::Account,
            account,
        ))
        .filter(delivery::Column::State.ne(DeliveryState::Pending as i16))
        .exec(tx)
        .await?;
    purge_requests(tx, account, expired).await?;
    Ok(calls.rows_affected)
}

/// Deletes the calls' attempts, which also contain the callee's number. A leftover attempt would
/// retain its request for ever, because a request is not revisited once its calls are gone.
async fn purge_attempts(
    tx: &impl ConnectionTrait,
    account: &str,
    expired: &[ExpiredCall],
) -> Result<(), StoreError> {
    let placeholders = vec!["?"; expired.len()].join(", ");
    // Found through their calls, because attempts have no index by conversation.
    let sql = format!(
        "DELETE FROM attempt WHERE state = 4 AND call_id IN (SELECT c.call_id FROM \"call\" AS c \
         WHERE c.conversation_id IN ({placeholders}) AND c.account || '' = ?)"
    );
    let mut values: Vec<sea_orm::Value> =
        expired.iter().map(|expired| expired.conversation.as_str().into()).collect();
    values.push(account.into());
    tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
    Ok(())
}

/// Deletes each finished request whose last call is gone, and its batch, if any.
async fn purge_requests(
    tx: &impl ConnectionTrait,
    account: &str,
    expired: &[ExpiredCall],
) -> Result<(), StoreError> {
    let placeholders = vec!["?"; expired.len()].join(", ");
    let mut values: Vec<sea_orm::Value> =
        expired.iter().map(|expired| expired.request.as_str().into()).collect();
    values.push(account.into());
    let sql = format!(
        "DELETE FROM request WHERE id IN ({placeholders}) AND account || '' = ? \
         AND state IN ('finished', 'cancelled') AND kind <> 'campaign' \
         AND NOT EXISTS (SELECT 1 FROM attempt WHERE attempt.request_id = request.id) \
         AND NOT EXISTS (SELECT 1 FROM batch WHERE batch.request_id = request.id \
                         AND batch.finished_at IS NULL) \
         AND NOT EXISTS (SELECT 1 FROM \"call\" AS c \
                         WHERE c.account = request.account AND c.request_id = request.id)"
    );
    let backend = tx.get_database_backend();
    tx.execute_raw(backend::statement(backend, &sql, values.clone())).await?;
    let sql = format!(
        "DELETE FROM batch WHERE request_id IN ({placeholders}) AND account || '' = ? \
         AND NOT EXISTS (SELECT 1 FROM request WHERE request.id = batch.request_id)"
    );
    tx.execute_raw(backend::statement(backend, &sql, values)).await?;
    Ok(())
}

/// Deletes up to `limit` callbacks older than `before` whose conversation is gone or that have none
/// (a CDR push, or the end of a campaign). Pending callbacks stay. Returns the number deleted.
pub async fn purge_callbacks(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    before: Micros,
    limit: u32,
) -> Result<u64, StoreError> {
    // A multi-leg conversation has no CDR until it ends. CDRs are looked up one by one, because
    // PostgreSQL might scan them all for a NOT EXISTS.
    let picked = backend::in_unlocked_rows(
        tx.get_database_backend(),
        "id",
        "SELECT id FROM delivery WHERE account = ? AND created_at < ? AND state <> ? \
         AND (SELECT click.masked FROM click \
              WHERE click.conversation_id = delivery.conversation_id) IS NULL \
         AND (SELECT MIN(c.leg) FROM \"call\" AS c \
              WHERE c.conversation_id = delivery.conversation_id) IS NULL LIMIT ?",
    );
    let values = vec![
        account.as_str().into(),
        before.0.into(),
        (DeliveryState::Pending as i16).into(),
        i64::from(limit).into(),
    ];
    let sql = format!("DELETE FROM delivery WHERE {picked}");
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    Ok(tx.execute_raw(statement).await?.rows_affected())
}
