use std::collections::HashSet;

use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, QueryFilter, Value, sea_query::Expr,
};
use yunling_domain::{AccountId, ConversationId, Micros, RequestId};

use super::AttemptState;
use crate::{
    StoreError, backend,
    calls::{self, Cdr},
    conversations::{self, NewConversation},
    deliveries::{self, NewDelivery},
    entity::attempt::{Column, Entity},
};

/// Everything that the end of an attempt leaves behind.
#[derive(Debug, Clone, PartialEq)]
pub struct Ending {
    /// Which attempt.
    pub attempt_id: i64,
    /// When it ended.
    pub ended_at: Micros,
    /// The call detail record of each leg; none where nothing was dialled.
    pub calls: Vec<Cdr>,
    /// The conversation's record and story.
    pub conversation: Option<NewConversation>,
    /// The callback events that it causes.
    pub deliveries: Vec<NewDelivery>,
}

/// Ends an attempt: the row, its call records, its conversation and its callback events in one
/// transaction, exactly once. Gives false, and changes nothing, where it had ended already.
///
/// # Errors
/// [`StoreError::NotFound`] where the account has no such attempt.
pub async fn finish_attempt(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    ending: &Ending,
) -> Result<bool, StoreError> {
    Ok(finish_attempts(tx, &[(account, ending)]).await? == [true])
}

/// [`finish_attempt`] for many attempts, with one statement per table.
///
/// # Errors
/// [`StoreError::NotFound`] where an account has no such attempt.
pub async fn finish_attempts(
    tx: &impl ConnectionTrait,
    endings: &[(&AccountId, &Ending)],
) -> Result<Vec<bool>, StoreError> {
    let (mut rows, mut seen) = (Vec::new(), HashSet::new());
    for (account, ending) in endings {
        if seen.insert(ending.attempt_id) {
            let id = Value::from(ending.attempt_id);
            rows.push([id, account.as_str().into(), ending.ended_at.0.into()]);
        }
    }
    let ended = backend::update_from(
        tx,
        "new_id, new_account, new_at",
        rows,
        "UPDATE attempt SET state = 4, ended_at = COALESCE(ended_at, new_at), lease_until = NULL \
         FROM given WHERE account || '' = new_account AND +state <> 4",
    );
    let mut ended: HashSet<i64> = ended.await?;
    let (mut firsts, mut cdrs, mut stories, mut events) =
        (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    for &(account, ending) in endings {
        let is_first = ended.remove(&ending.attempt_id);
        firsts.push(is_first);
        if is_first {
            cdrs.extend(ending.calls.iter().map(|cdr| (account, cdr)));
            stories.extend(ending.conversation.iter().map(|story| (account, story)));
            events.extend(ending.deliveries.iter().map(|event| (account, event)));
        } else {
            let find = Entity::find_by_id(ending.attempt_id);
            let there = find.filter(Column::Account.eq(account.as_str())).one(tx).await?;
            there.ok_or(StoreError::NotFound("attempt"))?;
        }
    }
    calls::insert(tx, &cdrs).await?;
    conversations::insert(tx, &stories).await?;
    deliveries::insert_all(tx, &events).await?;
    Ok(firsts)
}

/// Ends every attempt of a conversation that has not ended: at `ended_at`, or when it left. Gives
/// how many. Found by the request, of which a conversation is a part.
pub(crate) async fn end_all(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    request: &RequestId,
    conversation: &ConversationId,
    ended_at: Micros,
) -> Result<u64, StoreError> {
    let ended = Entity::update_many()
        .col_expr(Column::State, Expr::value(AttemptState::Ended as i16))
        .col_expr(Column::EndedAt, Expr::col(Column::EndedAt).if_null(ended_at.0))
        .col_expr(Column::LeaseUntil, Expr::value(Option::<i64>::None))
        .filter(Column::RequestId.eq(request.as_str()))
        .filter(Column::ConversationId.eq(conversation.as_str()))
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::State.ne(AttemptState::Ended as i16))
        .exec(tx)
        .await?;
    Ok(ended.rows_affected)
}
