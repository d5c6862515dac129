use std::collections::HashSet;

use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, Value};
use yunling_domain::billing::Reservation;
use yunling_domain::{AccountId, ConversationId, Micros, RequestId};

use super::reservation;
use crate::cdrs::calls;
use crate::cdrs::calls::Cdr;
use crate::conversations::EndedConversation;
use crate::db::backend;
use crate::deliveries::{ClaimOnInsert, Delivery, NewDelivery};
use crate::entity::attempt::{Column, Entity};
use crate::{StoreError, conversations, deliveries};

/// Everything that is written when an attempt ends.
#[derive(Debug, Clone, PartialEq)]
pub struct AttemptEnding {
    pub attempt_id: i64,
    pub ended_at: Micros,
    /// One CDR per leg; empty if nothing was dialled.
    pub calls: Vec<Cdr>,
    /// The conversation's record and event log.
    pub conversation: Option<EndedConversation>,
    /// The callbacks to queue.
    pub deliveries: Vec<NewDelivery>,
}

pub struct FinishedAttempts {
    /// For each ending, false if the attempt had already ended.
    pub is_new: Vec<bool>,
    pub claimed: Vec<Delivery>,
    /// The newly ended attempts' reservations, which the same transaction must settle.
    pub released: Vec<Reservation>,
}

/// Ends an attempt exactly once, writing its CDRs, conversation and callbacks in the same
/// transaction. Returns false, changing nothing, if it had already ended.
///
/// # Errors
/// [`StoreError::NotFound`] if the account has no such attempt.
pub async fn finish_attempt(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    ending: &AttemptEnding,
) -> Result<bool, StoreError> {
    Ok(finish_attempts(tx, &[(account, ending)]).await? == [true])
}

/// [`finish_attempt`] for many attempts, with one statement per table.
///
/// # Errors
/// [`StoreError::NotFound`] if an attempt does not exist in its account.
pub async fn finish_attempts(
    tx: &impl ConnectionTrait,
    endings: &[(&AccountId, &AttemptEnding)],
) -> Result<Vec<bool>, StoreError> {
    Ok(finish_attempts_claiming(tx, endings, &|_, _| None).await?.is_new)
}

/// Like [`finish_attempts`], but also claims and returns the callbacks that `claim` chooses.
///
/// # Errors
/// [`StoreError::NotFound`] if an attempt does not exist in its account.
pub async fn finish_attempts_claiming(
    tx: &impl ConnectionTrait,
    endings: &[(&AccountId, &AttemptEnding)],
    claim: &ClaimOnInsert<'_>,
) -> Result<FinishedAttempts, StoreError> {
    let (mut rows, mut seen) = (Vec::new(), HashSet::new());
    for (account, ending) in endings {
        if seen.insert(ending.attempt_id) {
            let id = Value::from(ending.attempt_id);
            rows.push([id, account.as_str().into(), ending.ended_at.0.into()]);
        }
    }
    let ended = backend::update_from_returning::<(i64, Option<String>), 3>(
        tx,
        "new_id, new_account, new_at",
        rows,
        "UPDATE attempt SET state = 4, ended_at = COALESCE(ended_at, new_at), lease_until = NULL, \
         checkpoint = NULL",
        "account || '' = new_account AND +state <> 4",
        "id, reservation",
    );
    let (mut ended, reservations): (HashSet<i64>, Vec<_>) = ended.await?.into_iter().unzip();
    let (mut newly_ended, mut cdrs, mut new_conversations, mut events) =
        (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    for &(account, ending) in endings {
        let is_first = ended.remove(&ending.attempt_id);
        newly_ended.push(is_first);
        if is_first {
            cdrs.extend(ending.calls.iter().map(|cdr| (account, cdr)));
            new_conversations
                .extend(ending.conversation.iter().map(|conversation| (account, conversation)));
            events.extend(ending.deliveries.iter().map(|event| (account, event)));
        } else {
            let find = Entity::find_by_id(ending.attempt_id);
            let existing = find.filter(Column::Account.eq(account.as_str())).one(tx).await?;
            existing.ok_or(StoreError::NotFound("attempt"))?;
        }
    }
    calls::insert(tx, &cdrs).await?;
    conversations::insert(tx, &new_conversations).await?;
    Ok(FinishedAttempts {
        is_new: newly_ended,
        claimed: deliveries::insert_all(tx, &events, claim).await?,
        released: reservation::decode_all(reservations)?,
    })
}

/// Ends a conversation's remaining attempts, at `ended_at` or at the time each leg left. Returns
/// their reservations. The rows are looked up by `request`.
pub(crate) async fn end_all(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    request: &RequestId,
    conversation: &ConversationId,
    ended_at: Micros,
) -> Result<Vec<Reservation>, StoreError> {
    let sql = "UPDATE attempt SET state = 4, ended_at = COALESCE(ended_at, ?), lease_until = NULL \
               WHERE request_id = ? AND conversation_id = ? AND account = ? AND +state <> 4 \
               RETURNING reservation";
    let values =
        backend::values![ended_at.0, request.as_str(), conversation.as_str(), account.as_str()];
    reservation::decode_all(backend::query(tx, sql, values).await?)
}
