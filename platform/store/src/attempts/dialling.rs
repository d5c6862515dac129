//! Stores dialling progress: invited, ringing, answered. One statement serves many calls.
//!
//! States 1, 2 and 3 are claimed, invited and answered. `+state` and `account || ''` stop SQLite
//! from using the indexes on those columns, so it finds the rows by key.

use std::collections::{BTreeMap, HashSet};

use sea_orm::{ConnectionTrait, Value};
use yunling_domain::billing::Reservation;
use yunling_domain::{AccountId, Micros, NodeNumber};

use super::reservation;
use crate::db::backend;
use crate::{DatabaseTransaction, MergeableWrite, StoreError};

/// The record of an INVITE that is about to be sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invite {
    pub node: NodeNumber,
    pub trunk: String,
    /// The try's number, from 1. Each trunk is one try.
    pub try_no: u8,
    /// The caller ID.
    pub from_number: String,
    /// The outbound policy rule that allowed the call.
    pub rule: Option<String>,
    pub at: Micros,
    /// The funds that this transaction has reserved. A later try keeps the first try's.
    pub reservation: Option<Reservation>,
}

/// Marks an attempt as invited. This must be committed before the INVITE is sent: after a crash, a
/// marked row is never dialled again.
///
/// # Errors
/// [`StoreError::Conflict`] if the node has lost the row, this try was already made, or the attempt
/// was answered, ended, or cancelled before any dialling. The INVITE must then not be sent.
pub async fn mark_invited(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    invite: &Invite,
) -> Result<(), StoreError> {
    let marked = mark_all_invited(tx, &[(account, id, invite)]).await?;
    require_marked(&marked, id, "held by this node, not cancelled and not answered")
}

/// [`mark_invited`] for many attempts. Returns whether each may be dialled.
pub async fn mark_all_invited(
    tx: &impl ConnectionTrait,
    invites: &[(&AccountId, i64, &Invite)],
) -> Result<Vec<bool>, StoreError> {
    let (mut rows, mut seen, mut first_ids) = (Vec::new(), HashSet::new(), Vec::new());
    for (account, id, invite) in invites {
        // If an attempt appears twice, only the first entry may dial.
        let is_first = seen.insert(*id);
        first_ids.push(is_first.then_some(*id));
        if is_first {
            rows.push([
                Value::from(*id),
                account.as_str().into(),
                invite.node.to_string().into(),
                invite.at.0.into(),
                invite.trunk.as_str().into(),
                i16::from(invite.try_no).into(),
                invite.from_number.as_str().into(),
                invite.rule.clone().into(),
                invite.reservation.as_ref().map(reservation::encode).into(),
            ]);
        }
    }
    // A running conversation is cancelled through its node, so later tries ignore `cancelled_at`.
    // Each try can be marked only once, because a node that was cut off may have claimed its own
    // row again.
    let marked = backend::update_from(
        tx,
        "new_id, new_account, new_node, new_at, new_trunk, new_try, new_from, new_rule, new_funds",
        rows,
        "UPDATE attempt SET state = 2, invited_at = new_at, trunk = new_trunk, try_no = new_try, \
         from_number = new_from, rule = new_rule, reservation = COALESCE(reservation, new_funds)",
        "account || '' = new_account AND node || '' = new_node \
         AND (+state = 1 AND cancelled_at IS NULL OR +state = 2 AND try_no < new_try)",
    );
    let marked: HashSet<i64> = marked.await?;
    Ok(first_ids.into_iter().map(|id| id.is_some_and(|id| marked.contains(&id))).collect())
}

/// A write that records ringing or an answer. Its output is false if the attempt is not in
/// progress, or is answered a second time.
#[derive(Debug, Clone, PartialEq)]
pub struct DialProgress {
    pub account: AccountId,
    /// The attempt's ID.
    pub id: i64,
    /// When the first 180 or 183 arrived. Later ones are ignored.
    pub ring_at: Option<Micros>,
    /// The answer time, and the dialog needed to end the leg after a crash.
    pub answer: Option<(Micros, serde_json::Value)>,
}

impl MergeableWrite for DialProgress {
    type Output = bool;

    async fn write_all(tx: &DatabaseTransaction, writes: &[Self]) -> Result<Vec<bool>, StoreError> {
        write_progress(tx, writes).await
    }
}

async fn write_progress(
    tx: &impl ConnectionTrait,
    updates: &[DialProgress],
) -> Result<Vec<bool>, StoreError> {
    // A statement changes a row once, so one call's ringing and answer are combined.
    let mut combined = BTreeMap::new();
    for update in updates {
        let (ring_at, answer) =
            combined.entry((update.id, &update.account)).or_insert((None, None));
        *ring_at = Option::or(*ring_at, update.ring_at);
        *answer = Option::or(*answer, update.answer.as_ref());
    }
    let mut rows = Vec::new();
    for ((id, account), (ring_at, answer)) in combined {
        rows.push([
            Value::from(id),
            account.as_str().into(),
            ring_at.map(|at| at.0).into(),
            answer.map(|(at, _)| at.0).into(),
            answer.map(|(_, dialog)| dialog.clone()).into(),
        ]);
    }
    let marked = backend::update_from(
        tx,
        "new_id, new_account, new_ring_at, new_answered_at, new_dialog",
        rows,
        "UPDATE attempt SET ring_at = COALESCE(ring_at, new_ring_at), \
         state = CASE WHEN new_answered_at IS NULL THEN state ELSE 3 END, \
         answered_at = COALESCE(new_answered_at, answered_at), \
         dialog = COALESCE(new_dialog, dialog)",
        "account || '' = new_account \
         AND (+state = 2 OR +state = 3 AND new_answered_at IS NULL)",
    );
    let marked: HashSet<i64> = marked.await?;
    Ok(updates.iter().map(|update| marked.contains(&update.id)).collect())
}

/// Records that an attempt is ringing.
///
/// # Errors
/// [`StoreError::Conflict`] if the attempt is not in progress.
pub async fn mark_ringing(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    at: Micros,
) -> Result<(), StoreError> {
    let update = DialProgress { account: account.clone(), id, ring_at: Some(at), answer: None };
    require_marked(&write_progress(tx, &[update]).await?, id, "under way")
}

/// Records that an attempt was answered.
///
/// # Errors
/// [`StoreError::Conflict`] if the attempt is not in progress or was already answered.
pub async fn mark_answered(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    ring_at: Option<Micros>,
    at: Micros,
    dialog: serde_json::Value,
) -> Result<(), StoreError> {
    let update = DialProgress { account: account.clone(), id, ring_at, answer: Some((at, dialog)) };
    require_marked(&write_progress(tx, &[update]).await?, id, "invited")
}

fn require_marked(marked: &[bool], id: i64, required_state: &str) -> Result<(), StoreError> {
    match marked {
        [true] => Ok(()),
        _ => Err(StoreError::Conflict(format!("attempt {id} is not {required_state}"))),
    }
}
