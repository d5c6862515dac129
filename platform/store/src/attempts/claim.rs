use sea_orm::ActiveValue::Set;
use sea_orm::{
    ConnectionTrait, EntityTrait, FromQueryResult, Statement, TryIntoModel, Value as SqlValue,
};
use yunling_domain::{AccountId, CallId, Micros, NodeNumber, RequestId};

use super::{Attempt, AttemptState, Backlog, DialPriority, NewAttempt, backlog, from_rows};
use crate::StoreError;
use crate::db::backend;
use crate::db::backend::{in_unlocked_rows, values};
use crate::entity::attempt::{ActiveModel, Entity};

/// How long a due row is reserved for the node that it is pinned to.
const PIN_TIMEOUT_MS: i64 = 1_500;

/// Inserts a due attempt as already claimed by `node`.
///
/// # Errors
/// As [`insert`](super::insert).
pub async fn insert_claimed(
    tx: &impl ConnectionTrait,
    new: &NewAttempt,
    (node, lease_until): (NodeNumber, Micros),
) -> Result<Attempt, StoreError> {
    let mut row = ActiveModel {
        state: Set(AttemptState::Claimed as i16),
        node: Set(Some(node.to_string())),
        lease_until: Set(Some(lease_until.0)),
        ..super::row(new)
    };
    row.id = Set(Entity::insert(row.clone()).exec(tx).await?.last_insert_id);
    row.try_into_model()?.try_into()
}

/// Gives a node the first claim on a queued row.
pub async fn pin(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    call: &CallId,
    node: &str,
) -> Result<(), StoreError> {
    let sql = "UPDATE attempt SET node = ? WHERE call_id = ? AND account = ? AND state = 0";
    let values = vec![node.into(), call.as_str().into(), account.as_str().into()];
    backend::execute(tx, sql, values).await.map(drop)
}

/// Reorders an account's queued batch and campaign rows round-robin. Call this after adding rows,
/// due at `now`, for a batch or campaign that had none; otherwise they would wait behind all the
/// others.
pub async fn interleave(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    now: Micros,
) -> Result<(), StoreError> {
    const DUE: &str =
        "SELECT id FROM attempt WHERE state = 0 AND lane = 2 AND account = ? AND due_at";
    let picked = in_unlocked_rows(tx.get_database_backend(), "id", &format!("{DUE} <= ?"));
    let sql = format!(
        "UPDATE attempt SET due_at = ? + round_no FROM (SELECT id AS attempt_id, \
         ROW_NUMBER() OVER (PARTITION BY request_id ORDER BY due_at, id) AS round_no \
         FROM attempt WHERE {picked}) AS rounds WHERE id = attempt_id AND EXISTS ({DUE} < ?)"
    );
    // Rounds are microseconds apart, so all rows stay due.
    let (first, account) = (now.plus_ms(-10), account.as_str());
    backend::execute(tx, &sql, values![first.0, account, now.0, account, now.0]).await.map(drop)
}

/// A dispatcher's request for attempts.
#[derive(Debug, Clone)]
pub struct ClaimRequest {
    pub node: NodeNumber,
    /// Rows due at or before this time are claimed.
    pub now: Micros,
    /// When the lease on the claimed rows expires.
    pub lease_until: Micros,
    /// The maximum number of rows to dial of each priority, in the order of [`DialPriority::ALL`].
    pub limits: [u32; DialPriority::ALL.len()],
    /// The maximum number of expired rows.
    pub expired_limit: u32,
    /// Pairs of priority and account that already have enough rows waiting at a limit. Their rows
    /// stay queued.
    pub skip: Vec<(DialPriority, AccountId)>,
    /// Batches and campaigns whose rows stay queued, while their account's other rows are claimed.
    pub skip_requests: Vec<RequestId>,
}

impl ClaimRequest {
    /// Whether the claim might get any rows. If not, the write can be skipped.
    pub fn has_work(&self, backlog: &Backlog) -> bool {
        let has_due = |(priority, limit): (DialPriority, u32)| {
            limit > 0 && self.eligible_accounts(priority, backlog).next().is_some()
        };
        backlog.is_any_expired && self.expired_limit > 0
            || DialPriority::ALL.into_iter().zip(self.limits).any(has_due)
    }

    /// Returns the accounts whose rows of this priority may be claimed.
    fn eligible_accounts<'o>(
        &'o self,
        priority: DialPriority,
        backlog: &'o Backlog,
    ) -> impl Iterator<Item = &'o AccountId> {
        let due =
            backlog.due.iter().filter(move |due| due.0 == priority && !self.skip.contains(due));
        due.map(|(_, account)| account)
    }
}

/// The result of a claim. Every attempt is now
/// [`AttemptState::Claimed`](super::AttemptState::Claimed).
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ClaimedAttempts {
    /// Attempts to dial: by priority, then round-robin between accounts, then by due time.
    pub due: Vec<Attempt>,
    /// Attempts past their deadline, to be finished without a call (result 1, reason 2).
    pub expired: Vec<Attempt>,
}

/// Claims due rows, and the expired rows of every account, including skipped ones.
///
/// Each account gets an equal share of a priority's limit, and any remainder is shared again. This
/// stops a large batch from delaying another tenant's notice.
pub async fn claim_due(
    tx: &impl ConnectionTrait,
    claim: &ClaimRequest,
) -> Result<ClaimedAttempts, StoreError> {
    claim_from_backlog(tx, claim, &backlog::read_backlog(tx, claim.now).await?).await
}

/// Like [`claim_due`], for a caller that has just read the backlog.
pub async fn claim_from_backlog(
    tx: &impl ConnectionTrait,
    claim: &ClaimRequest,
    backlog: &Backlog,
) -> Result<ClaimedAttempts, StoreError> {
    let mut expired = Vec::new();
    if backlog.is_any_expired {
        let values = vec![claim.now.0.into()];
        let condition = "deadline_at <= ? ORDER BY deadline_at, id";
        expired = claim_rows(tx, claim, condition, values, u64::from(claim.expired_limit)).await?;
        expired.sort_by_key(|attempt| (attempt.queued.deadline_at, attempt.id));
    }
    let mut due = Vec::new();
    for (priority, limit) in DialPriority::ALL.into_iter().zip(claim.limits) {
        let accounts = claim.eligible_accounts(priority, backlog).cloned().collect();
        claim_at_priority(tx, claim, (priority, accounts), u64::from(limit), &mut due).await?;
    }
    Ok(ClaimedAttempts { due, expired })
}

async fn claim_at_priority(
    tx: &impl ConnectionTrait,
    claim: &ClaimRequest,
    (priority, mut accounts): (DialPriority, Vec<AccountId>),
    mut remaining: u64,
    due: &mut Vec<Attempt>,
) -> Result<(), StoreError> {
    if accounts.len() as u64 > remaining {
        // Not every account will get a row, so vary which one goes first.
        let first = claim.now.0.unsigned_abs() % accounts.len() as u64;
        accounts.rotate_left(usize::try_from(first).unwrap_or_default());
    }
    let skipped = if priority == DialPriority::Batch { &claim.skip_requests[..] } else { &[] };
    let condition = format!(
        "lane = ? AND account = ? AND due_at <= ? \
         AND (node IS NULL OR node = ? OR due_at <= ?){} ORDER BY due_at, id",
        " AND request_id <> ?".repeat(skipped.len())
    );
    let mut claimed: Vec<Vec<Attempt>> = Vec::new();
    while remaining > 0 && !accounts.is_empty() {
        let share = remaining.div_ceil(accounts.len() as u64);
        let mut may_have_more = Vec::new();
        for account in accounts {
            let wanted = share.min(remaining);
            if wanted == 0 {
                break;
            }
            let mut values: Vec<SqlValue> = vec![
                (priority as i16).into(),
                account.as_str().into(),
                claim.now.0.into(),
                claim.node.to_string().into(),
                claim.now.plus_ms(-PIN_TIMEOUT_MS).0.into(),
            ];
            values.extend(skipped.iter().map(|request| request.as_str().into()));
            let rows = claim_rows(tx, claim, &condition, values, wanted).await?;
            remaining -= rows.len() as u64;
            if rows.len() as u64 == wanted {
                may_have_more.push(account);
            }
            claimed.push(rows);
        }
        accounts = may_have_more;
    }
    round_robin(claimed, due);
    Ok(())
}

/// Appends the first attempt of each group, then the second of each, and so on.
fn round_robin(groups: Vec<Vec<Attempt>>, out: &mut Vec<Attempt>) {
    let mut groups: Vec<_> = groups.into_iter().map(Vec::into_iter).collect();
    while !groups.is_empty() {
        groups.retain_mut(|group| match group.next() {
            Some(attempt) => {
                out.push(attempt);
                true
            }
            None => false,
        });
    }
}

/// Claims up to `limit` queued rows that match `condition`, and returns them by due time.
async fn claim_rows(
    tx: &impl ConnectionTrait,
    claim: &ClaimRequest,
    condition: &str,
    values: Vec<SqlValue>,
    limit: u64,
) -> Result<Vec<Attempt>, StoreError> {
    // Concurrent nodes skip each other's locked rows. SQLite has only one writer.
    let select = format!("SELECT id FROM attempt WHERE state = 0 AND {condition} LIMIT ?");
    let picked = in_unlocked_rows(tx.get_database_backend(), "id", &select);
    let sql = format!(
        "UPDATE attempt SET state = 1, node = ?, lease_until = ? WHERE {picked} RETURNING *"
    );
    let mut params = vec![claim.node.to_string().into(), claim.lease_until.0.into()];
    params.extend(values);
    params.push(i64::try_from(limit).unwrap_or(i64::MAX).into());
    let rows = Entity::find().from_raw_sql(statement(tx, &sql, params)).all(tx).await?;
    let mut attempts = from_rows(rows)?;
    // RETURNING does not guarantee an order.
    attempts.sort_by_key(|attempt| (attempt.queued.due_at, attempt.id));
    Ok(attempts)
}

#[derive(FromQueryResult)]
struct QueueLengthRow {
    account: String,
    rows: i64,
}

/// Counts each account's queued rows, for limits and metrics.
pub async fn queue_lengths(
    connection: &impl ConnectionTrait,
) -> Result<Vec<(AccountId, u64)>, StoreError> {
    let sql = "SELECT account, COUNT(*) AS rows FROM attempt WHERE state = 0 GROUP BY account";
    let rows = QueueLengthRow::find_by_statement(statement(connection, sql, Vec::new()))
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(|row| (AccountId::new(row.account), row.rows.unsigned_abs())).collect())
}

pub(super) async fn count_queued(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    priority: DialPriority,
) -> Result<u64, StoreError> {
    let sql = "SELECT account, COUNT(*) AS rows FROM attempt \
               WHERE state = 0 AND lane = ? AND account = ? GROUP BY account";
    let values = vec![(priority as i16).into(), account.as_str().into()];
    let row = QueueLengthRow::find_by_statement(statement(connection, sql, values))
        .one(connection)
        .await?;
    Ok(row.map_or(0, |row| row.rows.unsigned_abs()))
}

/// Builds a statement, converting `?` to the backend's placeholder syntax.
fn statement(connection: &impl ConnectionTrait, sql: &str, values: Vec<SqlValue>) -> Statement {
    backend::statement(connection.get_database_backend(), sql, values)
}
