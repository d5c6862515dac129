//! Aggregates for queue and agent reports. Sums are cast because PostgreSQL widens them to NUMERIC.

use std::collections::BTreeMap;
use std::ops::Range;

use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    QuerySelect,
};
use yunling_domain::{AccountId, Micros};

use crate::db::backend::values;
use crate::db::{backend, compare};
use crate::entity::centre::agent_period;
use crate::{Cursor, Page, PageRequest, StoreError, TimeRange};

/// The agent of leg `c` took or placed the call. Click-to-call legs have no role.
pub(crate) const HANDLED_LEG: &str =
    "c.answered_at IS NOT NULL AND COALESCE(c.role, 'handler') = 'handler'";
/// The agent of leg `c` declined the call or let it ring out.
pub(crate) const MISSED_LEG: &str = "c.role = 'offered' AND (c.cause IN ('no-answer', 'time-out') \
    OR c.hangup_reason = 'requested' AND c.answered_at IS NULL AND c.queue IS NOT NULL \
    OR c.sip_code = 603 OR c.ring_at IS NOT NULL AND c.sip_code >= 400 AND c.sip_code <> 487) \
    AND COALESCE(c.hangup_reason, '') <> 'platform_fault'";
/// A node's failure ended leg `c`, and its agent continued the call on a later leg.
const REPLACED_LEG: &str = "COALESCE(c.hangup_reason, '') = 'platform_fault' AND EXISTS (\
    SELECT 1 FROM \"call\" AS later WHERE later.conversation_id = c.conversation_id \
    AND later.leg > c.leg AND later.agent || '' = c.agent AND later.role = 'handler' \
    AND later.answered_at IS NOT NULL)";

const SHORT_WAIT_MS: i64 = 5_000;
const HANDLE_SUMS: &str = "CAST(SUM(talk_ms) AS BIGINT) AS talk_ms, \
    CAST(SUM(hold_ms) AS BIGINT) AS hold_ms, CAST(SUM(wrap_up_ms) AS BIGINT) AS wrap_up_ms";

/// Totals of the queue visits (stays of a call in a queue) with the same queue, interval and
/// outcome.
#[derive(Debug, FromQueryResult)]
pub struct VisitGroup {
    pub queue: String,
    pub starts_at: i64,
    pub outcome: String,
    pub visits: i64,
    pub in_target: i64,
    pub short_waits: i64,
    pub wait_ms: i64,
    pub max_wait_ms: i64,
    pub talk_ms: i64,
    pub hold_ms: i64,
    pub wrap_up_ms: i64,
}

/// Groups the visits that began between consecutive `bounds`. Waiting callers are left out.
pub async fn visits(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    bounds: &[Micros],
    queue: Option<&str>,
) -> Result<Vec<VisitGroup>, StoreError> {
    let spans = bounds.windows(2).map(|pair| [pair[0].0.into(), pair[1].0.into()]);
    let (spans, mut values) = backend::values_list(spans, &[0_i64.into(), 0_i64.into()]);
    values.extend(values![account.as_str(), queue]);
    // CROSS JOIN makes SQLite use the index for each span.
    let sql = format!(
        "WITH span (starts_at, ends_at) AS (VALUES {spans}) \
         SELECT queue, starts_at, outcome, COUNT(*) AS visits, \
         COUNT(*) FILTER (WHERE wait_ms <= within_s * 1000) AS in_target, \
         COUNT(*) FILTER (WHERE wait_ms < {SHORT_WAIT_MS}) AS short_waits, \
         CAST(SUM(wait_ms) AS BIGINT) AS wait_ms, MAX(wait_ms) AS max_wait_ms, {HANDLE_SUMS} \
         FROM span CROSS JOIN queue_visit \
         WHERE account = ? AND entered_at >= starts_at AND entered_at < ends_at \
         AND outcome IS NOT NULL AND queue = COALESCE(?, queue) \
         GROUP BY queue, starts_at, outcome"
    );
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    Ok(VisitGroup::find_by_statement(statement).all(connection).await?)
}

/// Counts how often agents chose each disposition for the visits that began in `range`, by queue.
pub async fn dispositions(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    range: &Range<Micros>,
    queue: Option<&str>,
) -> Result<Vec<(String, String, i64)>, StoreError> {
    let sql = "SELECT v.queue, d.disposition, COUNT(*) \
        FROM queue_visit AS v CROSS JOIN call_disposition AS d \
        WHERE v.account = ? AND v.entered_at >= ? AND v.entered_at < ? AND v.outcome IS NOT NULL \
        AND v.queue = COALESCE(?, v.queue) \
        AND d.conversation_id = v.conversation_id AND d.visit = v.number \
        GROUP BY v.queue, d.disposition";
    backend::query(connection, sql, values![account.as_str(), range.start.0, range.end.0, queue])
        .await
}

#[derive(Debug, Default)]
pub struct AgentTotals {
    pub calls: i64,
    pub missed: i64,
    pub queue_calls: i64,
    pub talk_ms: i64,
    pub hold_ms: i64,
    pub wrap_up_ms: i64,
    pub activity_ms: BTreeMap<String, i64>,
    /// The time paused, by cause.
    pub pause_ms: BTreeMap<String, i64>,
}

/// Returns the totals of each agent who was active in `range`. An open period counts until `now`.
pub async fn agents(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    range: &Range<Micros>,
    now: Micros,
) -> Result<BTreeMap<String, AgentTotals>, StoreError> {
    let (account, since, until) = (account.as_str(), range.start.0, range.end.0);
    let mut agents = BTreeMap::<String, AgentTotals>::new();

    let sql = format!(
        "SELECT agent, COUNT(*) FILTER (WHERE {HANDLED_LEG} AND NOT ({REPLACED_LEG})), \
         COUNT(*) FILTER (WHERE {MISSED_LEG}) \
         FROM \"call\" AS c WHERE account = ? AND started_at >= ? AND started_at < ? \
         AND agent IS NOT NULL GROUP BY agent"
    );
    for (agent, calls, missed) in
        backend::query(connection, &sql, values![account, since, until]).await?
    {
        agents.insert(agent, AgentTotals { calls, missed, ..AgentTotals::default() });
    }

    let sql = format!(
        "SELECT agent, COUNT(*) FILTER (WHERE handled = 1), {HANDLE_SUMS} FROM visit_share \
         WHERE account = ? AND entered_at >= ? AND entered_at < ? GROUP BY agent"
    );
    for (agent, calls, talk_ms, hold_ms, wrap_up_ms) in
        backend::query(connection, &sql, values![account, since, until]).await?
    {
        let totals = agents.entry(agent).or_default();
        (totals.queue_calls, totals.talk_ms, totals.hold_ms, totals.wrap_up_ms) =
            (calls, talk_ms, hold_ms, wrap_up_ms);
    }

    let until = until.min(now.0).max(since);
    let sql = "SELECT agent, activity, \
        CASE WHEN activity = 'paused' THEN COALESCE(sign_in ->> 'pause', '') END AS cause, \
        CAST(SUM(CASE WHEN ended_at < ? THEN ended_at ELSE ? END \
        - CASE WHEN started_at > ? THEN started_at ELSE ? END) AS BIGINT) \
        FROM agent_period WHERE account = ? AND started_at < ? \
        AND (ended_at > ? OR ended_at IS NULL) GROUP BY agent, activity, cause ORDER BY cause";
    let values = values![until, until, since, since, account, until, since];
    let rows: Vec<(String, String, Option<String>, i64)> =
        backend::query(connection, sql, values).await?;
    // Rounds the running total, so that the causes add up to the time paused.
    let mut remainders_us: BTreeMap<(String, String), i64> = BTreeMap::new();
    for (agent, activity, cause, us) in rows {
        let remainder_us = remainders_us.entry((agent.clone(), activity.clone())).or_default();
        let ms = (*remainder_us + us) / 1_000;
        *remainder_us = (*remainder_us + us) % 1_000;
        let totals = agents.entry(agent).or_default();
        *totals.activity_ms.entry(activity).or_default() += ms;
        totals.pause_ms.extend(cause.map(|cause| (cause, ms)));
    }
    Ok(agents)
}

/// The part of [`AgentTotals`] that agents see of themselves.
#[derive(Debug, Clone, Copy)]
pub struct OwnTotals {
    pub calls: i64,
    pub missed: i64,
    talked_ms: i64,
    talking_since: Option<Micros>,
}

impl OwnTotals {
    /// Returns the time on calls, including the one in progress.
    pub fn talking_ms(&self, now: Micros) -> i64 {
        self.talked_ms + self.talking_since.map_or(0, |since| now.ms_since(since).max(0))
    }
}

/// Returns one agent's totals from `since` on, by the rules of [`agents`].
pub async fn own_totals(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    Micros(since): Micros,
) -> Result<OwnTotals, StoreError> {
    let account = account.as_str();
    let sql = format!(
        "SELECT COUNT(*) FILTER (WHERE {HANDLED_LEG} AND NOT ({REPLACED_LEG})), \
         COUNT(*) FILTER (WHERE {MISSED_LEG}) \
         FROM \"call\" AS c WHERE account = ? AND agent = ? AND started_at >= ?"
    );
    let mut rows = backend::query(connection, &sql, values![account, agent, since]).await?;
    let (calls, missed): (i64, i64) = rows.pop().unwrap_or_default();

    // Starts at the period that was open at `since`, so that older ones are not scanned.
    let sql = "SELECT started_at, ended_at FROM agent_period WHERE account = ? AND agent = ? \
        AND activity = 'talking' AND started_at >= (SELECT COALESCE(MAX(started_at), 0) \
        FROM agent_period WHERE account = ? AND agent = ? AND started_at <= ?)";
    let periods: Vec<(i64, Option<i64>)> =
        backend::query(connection, sql, values![account, agent, account, agent, since]).await?;
    let (mut talked_us, mut talking_since) = (0, None);
    for (start, end) in periods {
        match end {
            Some(end) => talked_us += end.max(since) - start.max(since),
            None => talking_since = Some(Micros(start.max(since))),
        }
    }
    Ok(OwnTotals { calls, missed, talked_ms: talked_us / 1_000, talking_since })
}

/// A span of time that an agent spent in one activity.
#[derive(Debug)]
pub struct Period {
    id: i64,
    pub activity: String,
    pub pause_cause: Option<String>,
    pub started_at: Micros,
    pub ended_at: Option<Micros>,
}

impl From<agent_period::Model> for Period {
    fn from(row: agent_period::Model) -> Self {
        let sign_in = row.sign_in.filter(|_| row.activity == "paused");
        Self {
            id: row.id,
            activity: row.activity,
            pause_cause: sign_in.and_then(|sign_in| sign_in["pause"].as_str().map(str::to_owned)),
            started_at: Micros(row.started_at),
            ended_at: row.ended_at.map(Micros),
        }
    }
}

/// Returns a page of the periods that overlap `range`, newest first.
pub async fn history(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    agent: &str,
    range: TimeRange,
    page: &PageRequest,
) -> Result<Page<Period>, StoreError> {
    use agent_period::{Column, Entity};

    let (at, id) = match &page.after {
        Some(after) => (after.at.0, after.id.parse().map_err(|_| StoreError::BadCursor)?),
        None => (range.to.map_or(i64::MAX, |until| until.0), 0_i64),
    };
    let overlaps = Condition::any()
        .add(Column::EndedAt.gt(range.from.unwrap_or_default().0))
        .add(Column::EndedAt.is_null());
    let rows = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Agent.eq(agent))
        .filter(compare::after(Column::StartedAt, Micros(at), Column::Id, id))
        .filter(overlaps)
        .order_by_desc(Column::StartedAt)
        .order_by_desc(Column::Id)
        .limit(page.page_size() + 1)
        .all(connection)
        .await?;
    let rows = rows.into_iter().map(Period::from).collect();
    Ok(Page::from_rows(rows, page, |row: &Period| Cursor {
        at: row.started_at,
        id: row.id.to_string(),
    }))
}
