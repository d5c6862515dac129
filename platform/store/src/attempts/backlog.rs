//! A cheap summary of the queued attempts. A dispatcher polls many times a second and usually finds
//! nothing, so it polls on the read pool and uses the writer only when there is work.

use sea_orm::{ConnectionTrait, FromQueryResult};
use yunling_domain::{AccountId, Micros};

use super::DialPriority;
use crate::StoreError;
use crate::db::backend::{statement, with_read_timeout};

/// A summary of the queued attempts of all priorities.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Backlog {
    /// The pairs of priority and account that have due rows, sorted.
    pub due: Vec<(DialPriority, AccountId)>,
    /// Whether the deadline of any row has passed.
    pub is_any_expired: bool,
    /// The earliest due time that is still in the future.
    pub next_due_at: Option<Micros>,
}

/// A skip scan that visits only the first rows of each account. Its cost grows with the number of
/// waiting accounts, not with their queue lengths.
///
/// `state = 0` is `AttemptState::Queued`, and the `lane` values -1 to 2 are [`DialPriority::ALL`].
const BACKLOG_SQL: &str = "WITH RECURSIVE waiting (lane, account) AS (\
     SELECT lanes.lane, (SELECT MIN(a.account) FROM attempt a \
                         WHERE a.state = 0 AND a.lane = lanes.lane) \
     FROM (SELECT CAST(-1 AS bigint) AS lane UNION ALL SELECT 0 UNION ALL SELECT 1 \
           UNION ALL SELECT 2) lanes \
     UNION ALL \
     SELECT waiting.lane, (SELECT MIN(a.account) FROM attempt a \
                           WHERE a.state = 0 AND a.lane = waiting.lane \
                           AND a.account > waiting.account) \
     FROM waiting WHERE waiting.account IS NOT NULL) \
     SELECT lane, account, \
     (SELECT MIN(a.due_at) FROM attempt a WHERE a.state = 0 AND a.lane = waiting.lane \
      AND a.account = waiting.account) AS first_at, \
     (SELECT MIN(a.due_at) FROM attempt a WHERE a.state = 0 AND a.lane = waiting.lane \
      AND a.account = waiting.account AND a.due_at > ?) AS next_at \
     FROM waiting WHERE account IS NOT NULL \
     UNION ALL \
     SELECT NULL, NULL, MIN(deadline_at), NULL FROM attempt WHERE state = 0";

#[derive(FromQueryResult)]
struct BacklogRow {
    /// The `DialPriority`. `None` in the row that reports deadlines.
    lane: Option<i64>,
    account: Option<String>,
    first_at: Option<i64>,
    next_at: Option<i64>,
}

/// Reads the backlog as of `now`.
pub async fn read_backlog(
    connection: &impl ConnectionTrait,
    now: Micros,
) -> Result<Backlog, StoreError> {
    let query = statement(connection.get_database_backend(), BACKLOG_SQL, vec![now.0.into()]);
    let find = BacklogRow::find_by_statement(query);
    let rows = with_read_timeout(async { Ok(find.all(connection).await?) }).await?;
    let mut backlog = Backlog::default();
    for row in rows {
        let is_due = row.first_at.is_some_and(|at| at <= now.0);
        let next_at = row.next_at.map(Micros);
        backlog.next_due_at = backlog.next_due_at.into_iter().chain(next_at).min();
        match (row.lane, row.account) {
            (Some(number), Some(account)) => {
                let priority =
                    DialPriority::ALL.into_iter().find(|priority| *priority as i64 == number);
                backlog.due.extend(
                    priority.filter(|_| is_due).map(|priority| (priority, AccountId::new(account))),
                );
            }
            _ => backlog.is_any_expired = is_due,
        }
    }
    backlog.due.sort();
    Ok(backlog)
}
