//! The steps of dialling: invited, ringing, answered. One statement serves many calls.
//!
//! `+state` and `account || ''` make SQLite find the rows by their keys.

use std::collections::{BTreeMap, HashSet};

use sea_orm::{ConnectionTrait, DatabaseTransaction, Value};
use yunling_domain::{AccountId, Micros, NodeNumber};

use crate::{Merge, StoreError, backend};

/// That an INVITE is about to leave.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invite {
    /// The node that dials.
    pub node: NodeNumber,
    /// On this trunk.
    pub trunk: String,
    /// The how manieth trunk it is, from 1.
    pub try_no: u8,
    /// The line number shown.
    pub from_number: String,
    /// The rule of the gate that let it pass.
    pub rule: Option<String>,
    /// When.
    pub at: Micros,
}

/// Must be committed before the INVITE leaves: after a crash, a row with this mark is never dialled
/// again.
///
/// # Errors
/// [`StoreError::Conflict`] where the node does not hold the row any more, or it was answered or
/// ended, or cancelled before anybody was dialled, or this try was made already: then nothing may be
/// dialled.
pub async fn mark_invited(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    invite: &Invite,
) -> Result<(), StoreError> {
    let marked = mark_all_invited(tx, &[(account, id, invite)]).await?;
    required(&marked, id, "held by this node, not cancelled and not answered")
}

/// [`mark_invited`] for many attempts. Returns for each whether it may be dialled.
///
/// # Errors
/// Those of a write.
pub async fn mark_all_invited(
    tx: &impl ConnectionTrait,
    invites: &[(&AccountId, i64, &Invite)],
) -> Result<Vec<bool>, StoreError> {
    let (mut rows, mut seen, mut firsts) = (Vec::new(), HashSet::new(), Vec::new());
    for (account, id, invite) in invites {
        // Of two diallers of one attempt, only the first may dial.
        let is_first = seen.insert(*id);
        firsts.push(is_first.then_some(*id));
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
            ]);
        }
    }
    // A running conversation is cancelled through its node, so a later try ignores `cancelled_at`.
    // Each try is one dialler's: a node that was away may have claimed its own row a second time.
    let marked = backend::update_from(
        tx,
        "new_id, new_account, new_node, new_at, new_trunk, new_try, new_from, new_rule",
        rows,
        "UPDATE attempt SET state = 2, invited_at = new_at, trunk = new_trunk, try_no = new_try, \
         from_number = new_from, rule = new_rule FROM given \
         WHERE account || '' = new_account AND node || '' = new_node \
         AND (+state = 1 AND cancelled_at IS NULL OR +state = 2 AND try_no < new_try)",
    );
    let marked: HashSet<i64> = marked.await?;
    Ok(firsts.into_iter().map(|id| id.is_some_and(|id| marked.contains(&id))).collect())
}

/// A callee's ringing or answer. Its outcome is false if the attempt is not under way, or is
/// answered a second time.
#[derive(Debug, Clone, PartialEq)]
pub struct Reply {
    /// Whose attempt it is.
    pub account: AccountId,
    /// The attempt's key.
    pub id: i64,
    /// The first 180 or 183; a later one changes nothing.
    pub ring_at: Option<Micros>,
    /// The answer, with the dialog that is needed to end the leg after a crash.
    pub answer: Option<(Micros, serde_json::Value)>,
}

impl Merge for Reply {
    type Output = bool;

    async fn write_all(tx: &DatabaseTransaction, writes: &[Self]) -> Result<Vec<bool>, StoreError> {
        mark_replies(tx, writes).await
    }
}

async fn mark_replies(
    tx: &impl ConnectionTrait,
    replies: &[Reply],
) -> Result<Vec<bool>, StoreError> {
    // A statement changes a row once, so one call's ringing and answer are combined.
    let mut combined = BTreeMap::new();
    for reply in replies {
        let (ring_at, answer) = combined.entry((reply.id, &reply.account)).or_insert((None, None));
        *ring_at = Option::or(*ring_at, reply.ring_at);
        *answer = Option::or(*answer, reply.answer.as_ref());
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
         dialog = COALESCE(new_dialog, dialog) FROM given \
         WHERE account || '' = new_account \
         AND (+state = 2 OR +state = 3 AND new_answered_at IS NULL)",
    );
    let marked: HashSet<i64> = marked.await?;
    Ok(replies.iter().map(|reply| marked.contains(&reply.id)).collect())
}

/// Stores one ringing [`Reply`].
///
/// # Errors
/// [`StoreError::Conflict`] where the attempt is not under way.
pub async fn mark_ringing(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    at: Micros,
) -> Result<(), StoreError> {
    let reply = Reply { account: account.clone(), id, ring_at: Some(at), answer: None };
    required(&mark_replies(tx, &[reply]).await?, id, "under way")
}

/// Stores one answering [`Reply`].
///
/// # Errors
/// [`StoreError::Conflict`] where the attempt is not under way or was answered before.
pub async fn mark_answered(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    ring_at: Option<Micros>,
    at: Micros,
    dialog: serde_json::Value,
) -> Result<(), StoreError> {
    let reply = Reply { account: account.clone(), id, ring_at, answer: Some((at, dialog)) };
    required(&mark_replies(tx, &[reply]).await?, id, "invited")
}

fn required(marked: &[bool], id: i64, needed: &str) -> Result<(), StoreError> {
    match marked {
        [true] => Ok(()),
        _ => Err(StoreError::Conflict(format!("attempt {id} is not {needed}"))),
    }
}
