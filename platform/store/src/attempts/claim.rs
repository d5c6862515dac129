use sea_orm::{ConnectionTrait, EntityTrait, FromQueryResult, Statement, Value as SqlValue};
use yunling_domain::{AccountId, CallId, Micros, NodeNumber, RequestId};

use super::{Attempt, AttemptLane, Outlook, outlook, read_all};
use crate::backend::{self, among, values};
use crate::{StoreError, entity::attempt::Entity};

/// How long a row that is due waits for the node that it is pinned to.
const PINNED_MS: i64 = 1_500;

/// Gives a node the first claim on a queued row.
///
/// # Errors
/// Those of a write.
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

/// Reorders the queued rows of an account's batches and campaigns so that they take turns. Call it
/// after adding rows, due at `now`, for one that had none: they would wait behind all the others.
///
/// # Errors
/// Those of a write.
pub async fn interleave(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    now: Micros,
) -> Result<(), StoreError> {
    const DUE: &str =
        "SELECT id FROM attempt WHERE state = 0 AND lane = 2 AND account = ? AND due_at";
    let picked = among(tx.get_database_backend(), "id", &format!("{DUE} <= ?"));
    let sql = format!(
        "UPDATE attempt SET due_at = ? + turn FROM (SELECT id AS turn_id, \
         ROW_NUMBER() OVER (PARTITION BY request_id ORDER BY due_at, id) AS turn \
         FROM attempt WHERE {picked}) AS turns WHERE id = turn_id AND EXISTS ({DUE} < ?)"
    );
    // Turns are microseconds apart, and all stay due.
    let (first, account) = (now.plus_ms(-10), account.as_str());
    backend::execute(tx, &sql, values![first.0, account, now.0, account, now.0]).await.map(drop)
}

/// What a dispatcher asks for.
#[derive(Debug, Clone)]
pub struct Claim {
    /// Who asks.
    pub node: NodeNumber,
    /// Rows due at this instant or before.
    pub now: Micros,
    /// Until when the rows count as held.
    pub lease_until: Micros,
    /// At most this many rows to be dialled of each lane, in the order of [`AttemptLane::ALL`].
    pub limits: [u32; AttemptLane::ALL.len()],
    /// At most this many expired rows.
    pub expired_limit: u32,
    /// Accounts that have enough rows of a lane at a limit already: those rows stay where they are.
    pub skip: Vec<(AttemptLane, AccountId)>,
    /// Batches and campaigns whose rows stay queued, while their account's other rows are claimed.
    pub skip_requests: Vec<RequestId>,
}

impl Claim {
    /// Whether there is anything that it would get: if not, the writer need not be asked.
    pub fn is_worth_it(&self, outlook: &Outlook) -> bool {
        let has_due = |(lane, limit): (AttemptLane, u32)| {
            limit > 0 && self.accounts_of(lane, outlook).next().is_some()
        };
        outlook.is_any_expired && self.expired_limit > 0
            || AttemptLane::ALL.into_iter().zip(self.limits).any(has_due)
    }

    /// Whose rows of a lane it may take.
    fn accounts_of<'o>(
        &'o self,
        lane: AttemptLane,
        outlook: &'o Outlook,
    ) -> impl Iterator<Item = &'o AccountId> {
        let due = outlook.due.iter().filter(move |due| due.0 == lane && !self.skip.contains(due));
        due.map(|(_, account)| account)
    }
}

/// What it gets. All are [`AttemptState::Claimed`](super::AttemptState::Claimed) by it now.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Claimed {
    /// To be dialled: by lane, within a lane in turns between the accounts, each account's by due
    /// time.
    pub due: Vec<Attempt>,
    /// Their deadline has passed: to be finished without a call (result 1, reason 2).
    pub expired: Vec<Attempt>,
}

/// Takes rows that are due, and rows whose deadline has passed (of every account, skipped ones
/// too).
///
/// Within a lane each account gets an equal share of the lane's limit, then the rest goes
/// round again, so that a batch of a hundred thousand does not keep another tenant's notice
/// waiting.
///
/// # Errors
/// Those of a write.
pub async fn claim_due(tx: &impl ConnectionTrait, claim: &Claim) -> Result<Claimed, StoreError> {
    claim_seen(tx, claim, &outlook::look(tx, claim.now).await?).await
}

/// [`claim_due`] for a caller that has just looked.
///
/// # Errors
/// Those of a write.
pub async fn claim_seen(
    tx: &impl ConnectionTrait,
    claim: &Claim,
    outlook: &Outlook,
) -> Result<Claimed, StoreError> {
    let mut expired = Vec::new();
    if outlook.is_any_expired {
        let values = vec![claim.now.0.into()];
        let condition = "deadline_at <= ? ORDER BY deadline_at, id";
        expired = take(tx, claim, condition, values, u64::from(claim.expired_limit)).await?;
        expired.sort_by_key(|attempt| (attempt.queued.deadline_at, attempt.id));
    }
    let mut due = Vec::new();
    for (lane, limit) in AttemptLane::ALL.into_iter().zip(claim.limits) {
        let accounts = claim.accounts_of(lane, outlook).cloned().collect();
        take_lane(tx, claim, (lane, accounts), u64::from(limit), &mut due).await?;
    }
    Ok(Claimed { due, expired })
}

async fn take_lane(
    tx: &impl ConnectionTrait,
    claim: &Claim,
    (lane, mut accounts): (AttemptLane, Vec<AccountId>),
    mut left: u64,
    due: &mut Vec<Attempt>,
) -> Result<(), StoreError> {
    if accounts.len() as u64 > left {
        // Not everyone gets a row this time: who begins changes from time to time.
        let first = claim.now.0.unsigned_abs() % accounts.len() as u64;
        accounts.rotate_left(usize::try_from(first).unwrap_or_default());
    }
    let skipped = if lane == AttemptLane::Batch { &claim.skip_requests[..] } else { &[] };
    let condition = format!(
        "lane = ? AND account = ? AND due_at <= ? \
         AND (node IS NULL OR node = ? OR due_at <= ?){} ORDER BY due_at, id",
        " AND request_id <> ?".repeat(skipped.len())
    );
    let mut taken: Vec<Vec<Attempt>> = Vec::new();
    while left > 0 && !accounts.is_empty() {
        let share = left.div_ceil(accounts.len() as u64);
        let mut unsatisfied = Vec::new();
        for account in accounts {
            let wanted = share.min(left);
            if wanted == 0 {
                break;
            }
            let mut values: Vec<SqlValue> = vec![
                (lane as i16).into(),
                account.as_str().into(),
                claim.now.0.into(),
                claim.node.to_string().into(),
                claim.now.plus_ms(-PINNED_MS).0.into(),
            ];
            values.extend(skipped.iter().map(|request| request.as_str().into()));
            let rows = take(tx, claim, &condition, values, wanted).await?;
            left -= rows.len() as u64;
            if rows.len() as u64 == wanted {
                unsatisfied.push(account);
            }
            taken.push(rows);
        }
        accounts = unsatisfied;
    }
    in_turns(taken, due);
    Ok(())
}

/// The first of each, then the second of each…
fn in_turns(groups: Vec<Vec<Attempt>>, into: &mut Vec<Attempt>) {
    let mut groups: Vec<_> = groups.into_iter().map(Vec::into_iter).collect();
    while !groups.is_empty() {
        groups.retain_mut(|group| match group.next() {
            Some(attempt) => {
                into.push(attempt);
                true
            }
            None => false,
        });
    }
}

/// Claims up to `limit` queued rows that `condition` picks, and gives them by due time.
async fn take(
    tx: &impl ConnectionTrait,
    claim: &Claim,
    condition: &str,
    values: Vec<SqlValue>,
    limit: u64,
) -> Result<Vec<Attempt>, StoreError> {
    // Nodes that claim at the same time pass by each other's rows; SQLite has one writer.
    let select = format!("SELECT id FROM attempt WHERE state = 0 AND {condition} LIMIT ?");
    let picked = among(tx.get_database_backend(), "id", &select);
    let sql = format!(
        "UPDATE attempt SET state = 1, node = ?, lease_until = ? WHERE {picked} RETURNING *"
    );
    let mut all = vec![claim.node.to_string().into(), claim.lease_until.0.into()];
    all.extend(values);
    all.push(i64::try_from(limit).unwrap_or(i64::MAX).into());
    let rows = Entity::find().from_raw_sql(statement(tx, &sql, all)).all(tx).await?;
    let mut attempts = read_all(rows)?;
    // RETURNING has no order of its own.
    attempts.sort_by_key(|attempt| (attempt.queued.due_at, attempt.id));
    Ok(attempts)
}

#[derive(FromQueryResult)]
struct Length {
    account: String,
    rows: i64,
}

/// How many rows wait for each account, for the limits and the metrics.
///
/// # Errors
/// Those of a read.
pub async fn queue_lengths(
    connection: &impl ConnectionTrait,
) -> Result<Vec<(AccountId, u64)>, StoreError> {
    let sql = "SELECT account, COUNT(*) AS rows FROM attempt WHERE state = 0 GROUP BY account";
    let rows =
        Length::find_by_statement(statement(connection, sql, Vec::new())).all(connection).await?;
    Ok(rows.into_iter().map(|row| (AccountId::new(row.account), row.rows.unsigned_abs())).collect())
}

pub(super) async fn count_queued(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    lane: AttemptLane,
) -> Result<u64, StoreError> {
    let sql = "SELECT account, COUNT(*) AS rows FROM attempt \
               WHERE state = 0 AND lane = ? AND account = ? GROUP BY account";
    let values = vec![(lane as i16).into(), account.as_str().into()];
    let row = Length::find_by_statement(statement(connection, sql, values)).one(connection).await?;
    Ok(row.map_or(0, |row| row.rows.unsigned_abs()))
}

/// Writes `?` as the backend wants its parameters.
fn statement(connection: &impl ConnectionTrait, sql: &str, values: Vec<SqlValue>) -> Statement {
    backend::statement(connection.get_database_backend(), sql, values)
}
