//! Ended conversations by direction, for the overview and the inbound report.

use sea_orm::{ConnectionTrait, FromQueryResult, Value};
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::cdrs::call_counts::{CallCount, QUARTER_HOUR_US};
use crate::db::backend;
use crate::db::backend::values;

/// The outbound calls that connect two people. Two partial indexes repeat this list.
pub(super) const TWO_PARTY_KINDS: &str = "'click', 'agent', 'queue'";

/// Totals of the inbound calls with the same interval, hotline, last step and outcome.
#[derive(Debug, FromQueryResult)]
pub struct InboundGroup {
    pub starts_at: i64,
    pub hotline: String,
    pub flow: Option<String>,
    pub step: Option<String>,
    pub outcome: String,
    pub calls: i64,
    pub talk_s: i64,
}

/// Groups the inbound calls that began between consecutive `bounds`.
pub async fn inbound_groups(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    bounds: &[Micros],
    flow: Option<&str>,
) -> Result<Vec<InboundGroup>, StoreError> {
    let spans = bounds.windows(2).map(|pair| [pair[0].0.into(), pair[1].0.into()]);
    let (spans, mut values) = backend::values_list(spans, &[0_i64.into(), 0_i64.into()]);
    values.push(account.as_str().into());
    values.extend(flow.map(Value::from));
    let in_flow = if flow.is_some() { "AND flow = ?" } else { "" };
    // CROSS JOIN makes SQLite use the index for each span.
    let sql = format!(
        "WITH span (starts_at, ends_at) AS (VALUES {spans}) \
         SELECT starts_at, hotline, flow, step, outcome, COUNT(*) AS calls, \
         CAST(SUM(talk_s) AS BIGINT) AS talk_s FROM span CROSS JOIN inbound_call \
         WHERE account = ? AND started_at >= starts_at AND started_at < ends_at {in_flow} \
         GROUP BY starts_at, hotline, flow, step, outcome"
    );
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    Ok(InboundGroup::find_by_statement(statement).all(connection).await?)
}

/// Counts inbound calls per 15 minutes. Only a person's answer counts.
pub async fn inbound(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    since: Micros,
) -> Result<Vec<CallCount>, StoreError> {
    let rows = "SELECT started_at AS at, 1 AS calls, \
        CASE WHEN outcome = 'answered' THEN 1 ELSE 0 END AS answered, talk_s \
        FROM inbound_call WHERE account = ? AND started_at >= ? AND outcome <> 'blocked'";
    by_quarter_hour(connection, account, since, &[rows]).await
}

/// Counts outbound conversations per 15 minutes. The stored counts are of legs, so calls between
/// two people are counted from their records instead: once, and as answered if they were bridged.
pub async fn outbound(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    since: Micros,
) -> Result<Vec<CallCount>, StoreError> {
    let [counts, tallies] = ["call_count", "call_tally"].map(|table| {
        format!(
            "SELECT at, calls, answered, talk_s FROM {table} \
             WHERE account = ? AND at >= ? AND kind NOT IN ('inbound', {TWO_PARTY_KINDS})"
        )
    });
    // As in call records, the talk lasts from the second person's answer until the customer leaves.
    let two_party = format!(
        "SELECT started_at, 1, CASE WHEN bye_type >= 3 THEN 1 ELSE 0 END, \
         COALESCE((SELECT COALESCE(MIN(o.ended_at) FILTER \
         (WHERE o.role = 'customer' OR o.role IS NULL AND o.leg = 1), c.ended_at) / 1000000 \
         - MIN(o.answered_at) FILTER (WHERE o.leg > 0) / 1000000 FROM \"call\" AS o \
         WHERE o.conversation_id = c.conversation_id AND o.bye_type >= 3 \
         AND COALESCE(o.role, 'handler') IN ('customer', 'handler')), 0) \
         - COALESCE((SELECT s.excluded_s FROM call_survey AS s \
         WHERE s.conversation_id = c.conversation_id), 0) \
         FROM \"call\" AS c \
         WHERE account = ? AND leg = 0 AND started_at >= ? AND kind IN ({TWO_PARTY_KINDS})"
    );
    by_quarter_hour(connection, account, since, &[&counts, &tallies, &two_party]).await
}

/// Each of `sources` takes the account and the start as its parameters.
async fn by_quarter_hour(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    since: Micros,
    sources: &[&str],
) -> Result<Vec<CallCount>, StoreError> {
    let sql = format!(
        "SELECT at - at % {QUARTER_HOUR_US}, CAST(SUM(calls) AS BIGINT), \
         CAST(SUM(answered) AS BIGINT), CAST(SUM(talk_s) AS BIGINT) FROM ({}) AS counted GROUP BY 1",
        sources.join(" UNION ALL ")
    );
    let values = sources.iter().flat_map(|_| values![account.as_str(), since.0]).collect();
    let rows: Vec<(i64, i64, i64, i64)> = backend::query(connection, &sql, values).await?;
    let counts = rows.into_iter().map(|(at, calls, answered, talk_s)| CallCount {
        at: Micros(at),
        calls: calls.unsigned_abs(),
        answered: answered.unsigned_abs(),
        talk_s: talk_s.unsigned_abs(),
    });
    Ok(counts.collect())
}
