//! Feeds a campaign: moves its numbers into the dial queue, as attempts. Finds the due numbers,
//! reads the history that the decision needs, and stores the decision.

use std::collections::HashMap;

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, DbBackend, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    QuerySelect, QueryTrait,
};
use serde_json::Value;
use yunling_domain::campaign::{CallerIdCall, NumberResult, PastCall, RetryCounts, Rule, Rules};
use yunling_domain::{AccountId, CallId, Micros, RequestId};

use super::{Campaign, CampaignState, call_state, number_state, undialled_results_sql};
use crate::StoreError;
use crate::db::backend;
use crate::db::backend::with_read_timeout;
use crate::entity::campaigns::campaign::{Column, Entity};
use crate::entity::campaigns::{campaign_call, campaign_line, campaign_number};

/// A number that is due to be evaluated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DueNumber {
    /// The position in the list.
    pub n: u32,
    /// The callee, as stored.
    pub to_number: String,
    /// The callee as callbacks echo it.
    pub to_as_entered: String,
    /// The callee's area code.
    pub area: Option<String>,
    /// When the next call is due.
    pub due_at: Micros,
    /// The rule that deferred the number, such as the retry pause after an earlier call.
    pub rule: Option<String>,
    /// The calls made so far.
    pub tries: RetryCounts,
    /// The caller ID that the next call must not use.
    pub avoid_caller_id: Option<String>,
    /// The result of the last call, if any.
    pub last_result: Option<NumberResult>,
}

impl From<campaign_number::Model> for DueNumber {
    fn from(row: campaign_number::Model) -> Self {
        Self {
            n: row.n.unsigned_abs(),
            to_number: row.to_number,
            to_as_entered: row.to_shown,
            area: row.area,
            due_at: Micros(row.due_at),
            rule: row.rule,
            tries: super::call_results::decode_tries(
                [row.busy, row.no_answer, row.failed, row.unconfirmed],
                row.announcement_counts.as_deref(),
                row.announcement.as_deref(),
            ),
            avoid_caller_id: row.avoid,
            last_result: row.result.and_then(NumberResult::from_stored),
        }
    }
}

/// Returns the started, unfinished campaigns of one account or of all, oldest first. Includes runs
/// that are still being created.
pub async fn list_live(
    connection: &impl ConnectionTrait,
    account: Option<&AccountId>,
) -> Result<Vec<Campaign>, StoreError> {
    let find = Entity::find()
        .apply_if(account, |find, account| {
            find.filter(crate::db::compare::eq_unindexed(Column::Account, account.as_str()))
        })
        // Must match the partial index's condition exactly.
        .filter(Expr::cust("finished_at IS NULL"))
        .filter(Column::StartedAt.is_not_null())
        .order_by_asc(Column::CreatedAt)
        .order_by_asc(Column::RequestId);
    let rows = with_read_timeout(async { Ok(find.all(connection).await?) }).await?;
    rows.into_iter().map(Campaign::try_from).collect()
}

/// Returns the time up to which numbers count as due. After the campaign's end time, all are due:
/// none can be called, so they are closed now instead of after their pauses.
pub fn due_cutoff(campaign: &Campaign, now: Micros) -> Micros {
    let has_ended = campaign.rules.schedule.ends_at.is_some_and(|end| end <= now);
    if has_ended { Micros(i64::MAX) } else { now }
}

/// Whether any of the campaign's numbers is due by `cutoff` ([`due_cutoff`]).
pub async fn has_due(
    connection: &impl ConnectionTrait,
    id: &RequestId,
    cutoff: Micros,
) -> Result<bool, StoreError> {
    let find = campaign_number::Entity::find()
        .select_only()
        .column(campaign_number::Column::N)
        .filter(campaign_number::Column::RequestId.eq(id.as_str()))
        .filter(Expr::cust("state = 0"))
        .filter(campaign_number::Column::DueAt.lte(cutoff.0))
        .limit(1)
        .into_tuple::<i32>();
    let found = with_read_timeout(async { Ok(find.one(connection).await?) }).await?;
    Ok(found.is_some())
}

#[derive(FromQueryResult)]
struct QueuedRow {
    request_id: String,
    rows: i64,
}

/// Counts the queued attempts of each batch and campaign, in one account or in all.
pub async fn queued_counts(
    connection: &impl ConnectionTrait,
    account: Option<&AccountId>,
) -> Result<HashMap<RequestId, u32>, StoreError> {
    let account_filter = if account.is_some() { "AND account = ?" } else { "" };
    let sql = format!(
        "SELECT request_id, COUNT(*) AS rows FROM attempt \
         WHERE state = 0 AND lane = 2 {account_filter} GROUP BY request_id"
    );
    let values: Vec<_> = account.iter().map(|account| account.as_str().into()).collect();
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let find = QueuedRow::find_by_statement(statement);
    let rows = with_read_timeout(async { Ok(find.all(connection).await?) }).await?;
    let pairs = rows
        .into_iter()
        .map(|row| (RequestId::new(row.request_id), u32::try_from(row.rows).unwrap_or(u32::MAX)));
    Ok(pairs.collect())
}

/// Blocks other decisions about unsolicited calls until the transaction ends, so that the callees'
/// call history is complete when read.
pub async fn lock_callees(tx: &impl ConnectionTrait) -> Result<(), StoreError> {
    // SQLite has only one writer.
    if tx.get_database_backend() == DbBackend::Postgres {
        tx.execute_unprepared(&format!("SELECT pg_advisory_xact_lock({})", backend::DIAL_LOCK))
            .await?;
    }
    Ok(())
}

/// Blocks other feeders ([`lock_callees`]) and state changes to this campaign until the transaction
/// ends. Returns the current campaign, or `None` if it is not running and must not be fed.
pub async fn lock_running(
    tx: &impl ConnectionTrait,
    id: &RequestId,
) -> Result<Option<Campaign>, StoreError> {
    lock_callees(tx).await?;
    let running = Entity::find_by_id(id.as_str())
        .filter(Column::State.eq(CampaignState::Running.as_str()))
        .lock_shared()
        .one(tx)
        .await?;
    running.map(Campaign::try_from).transpose()
}

/// Returns up to `limit` due numbers. Retries come first, because behind the rest of a long list
/// they would be hours late. Then come the numbers that have waited longest.
pub async fn due(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    cutoff: Micros,
    limit: u32,
) -> Result<Vec<DueNumber>, StoreError> {
    let mut numbers = Vec::new();
    // The first must match a partial index's condition exactly.
    for condition in ["state = 0 AND calls > 0", "state = 0 AND calls = 0"] {
        let remaining = u64::from(limit).saturating_sub(numbers.len() as u64);
        if remaining == 0 {
            break;
        }
        let rows = campaign_number::Entity::find()
            .filter(campaign_number::Column::RequestId.eq(id.as_str()))
            .filter(Expr::cust(condition))
            .filter(campaign_number::Column::DueAt.lte(cutoff.0))
            .order_by_asc(campaign_number::Column::DueAt)
            .order_by_asc(campaign_number::Column::N)
            .limit(remaining)
            .all(tx)
            .await?;
        numbers.extend(rows.into_iter().map(DueNumber::from));
    }
    Ok(numbers)
}

/// Returns a campaign's waiting numbers in list order, starting after position `after`.
pub async fn upcoming(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    after: Option<u32>,
    limit: u64,
) -> Result<Vec<DueNumber>, StoreError> {
    if super::get(connection, account, id).await?.is_none() {
        return Err(StoreError::NotFound("campaign"));
    }
    let mut find = campaign_number::Entity::find()
        .filter(campaign_number::Column::RequestId.eq(id.as_str()))
        .filter(Expr::cust("state = 0"));
    if let Some(after) = after {
        find = find.filter(campaign_number::Column::N.gt(i32::try_from(after).unwrap_or(i32::MAX)));
    }
    let find = find.order_by_asc(campaign_number::Column::N).limit(limit);
    Ok(find.all(connection).await?.into_iter().map(DueNumber::from).collect())
}

/// Returns the variables of the list's first row.
pub async fn first_variables(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<Option<Value>, StoreError> {
    let sql = "SELECT variables FROM campaign_number WHERE request_id = (\
               SELECT request_id FROM campaign WHERE request_id = ? AND account = ?) ORDER BY n LIMIT 1";
    let rows: Vec<Value> =
        backend::query(connection, sql, backend::values![id.as_str(), account.as_str()]).await?;
    Ok(rows.into_iter().next())
}

#[derive(FromQueryResult)]
struct PastCallRow {
    to_number: String,
    from_number: Option<String>,
    at: i64,
}

/// Returns the account's campaign calls to these numbers since `since`, including calls in
/// progress. A number that was requeued undialled does not count.
pub async fn past_calls(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    numbers: &[&str],
    since: Micros,
) -> Result<HashMap<String, Vec<PastCall>>, StoreError> {
    let mut calls: HashMap<String, Vec<PastCall>> = HashMap::new();
    if numbers.is_empty() {
        return Ok(calls);
    }
    let placeholders = vec!["?"; numbers.len()].join(", ");
    let sql = format!(
        "SELECT to_number, from_number, at FROM campaign_call \
         WHERE account = ? AND to_number IN ({placeholders}) AND at >= ? \
         AND (result IS NULL OR result NOT IN ({}))",
        undialled_results_sql()
    );
    let mut values: Vec<sea_orm::Value> = vec![account.as_str().into()];
    values.extend(numbers.iter().map(|number| (*number).into()));
    values.push(since.0.into());
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    for row in PastCallRow::find_by_statement(statement).all(connection).await? {
        let call = PastCall { at: Micros(row.at), from: row.from_number };
        calls.entry(row.to_number).or_default().push(call);
    }
    Ok(calls)
}

/// Returns the account's latest ended campaign calls with this caller ID, newest first. Excludes
/// undialled calls, which do not reflect its answer rate.
pub async fn caller_id_calls(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    from: &str,
    limit: u32,
) -> Result<Vec<CallerIdCall>, StoreError> {
    let rows: Vec<(i64, Option<i64>)> = campaign_call::Entity::find()
        .select_only()
        .column(campaign_call::Column::At)
        .column(campaign_call::Column::AnsweredAt)
        .filter(campaign_call::Column::Account.eq(account.as_str()))
        .filter(campaign_call::Column::FromNumber.eq(from))
        .filter(campaign_call::Column::State.gt(call_state::DISPATCHED))
        .filter(Expr::cust(format!("result NOT IN ({})", undialled_results_sql())))
        .order_by_desc(campaign_call::Column::At)
        .limit(u64::from(limit))
        .into_tuple()
        .all(connection)
        .await?;
    let call = |(at, answered_at): (i64, Option<i64>)| CallerIdCall {
        at: Micros(at),
        answered: answered_at.is_some(),
    };
    Ok(rows.into_iter().map(call).collect())
}

/// Returns how often the campaign has used each of its caller IDs.
pub async fn caller_id_usage(
    connection: &impl ConnectionTrait,
    id: &RequestId,
) -> Result<HashMap<String, u64>, StoreError> {
    let rows = campaign_line::Entity::find()
        .filter(campaign_line::Column::RequestId.eq(id.as_str()))
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(|row| (row.number, row.calls.unsigned_abs())).collect())
}

/// Adds `count` to a caller ID's usage counter.
pub async fn add_caller_id_usage(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    number: &str,
    count: u32,
) -> Result<(), StoreError> {
    let sql = "UPDATE campaign_line SET calls = calls + ? WHERE request_id = ? AND number = ?";
    let values = vec![i64::from(count).into(), id.as_str().into(), number.into()];
    tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    Ok(())
}

/// A campaign call that is being queued.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewCampaignCall {
    /// The same as the attempt's call ID.
    pub call_id: CallId,
    pub account: AccountId,
    /// The campaign.
    pub request_id: RequestId,
    /// The number's position in the list.
    pub n: u32,
    /// The callee, as stored.
    pub to_number: String,
    /// The caller ID; `None` to choose it when dialling.
    pub from_number: Option<String>,
    /// When the call was queued.
    pub at: Micros,
}

/// Records calls whose attempts are queued in the same transaction.
pub async fn insert_calls(
    tx: &impl ConnectionTrait,
    calls: &[NewCampaignCall],
) -> Result<(), StoreError> {
    if calls.is_empty() {
        return Ok(());
    }
    let rows = calls.iter().map(|call| campaign_call::ActiveModel {
        call_id: Set(call.call_id.to_string()),
        request_id: Set(call.request_id.to_string()),
        account: Set(call.account.to_string()),
        n: Set(i32::try_from(call.n).unwrap_or(i32::MAX)),
        to_number: Set(call.to_number.clone()),
        from_number: Set(call.from_number.clone()),
        at: Set(call.at.0),
        answered_at: Set(None),
        ended_at: Set(None),
        talk_s: Set(0),
        result: Set(None),
        state: Set(call_state::DISPATCHED),
    });
    campaign_call::Entity::insert_many(rows).exec_without_returning(tx).await?;
    Ok(())
}

async fn update_waiting(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    n: u32,
    set: &str,
    mut values: Vec<sea_orm::Value>,
) -> Result<bool, StoreError> {
    let sql =
        format!("UPDATE campaign_number SET {set} WHERE request_id = ? AND n = ? AND state = 0");
    values.extend([id.as_str().into(), i32::try_from(n).unwrap_or(i32::MAX).into()]);
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    Ok(tx.execute_raw(statement).await?.rows_affected() > 0)
}

/// Marks a number as dispatched. Returns false if it is not waiting.
pub async fn mark_dispatched(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    n: u32,
) -> Result<bool, StoreError> {
    update_waiting(tx, id, n, "state = ?, rule = NULL", vec![number_state::DISPATCHED.into()]).await
}

/// Defers a number's next evaluation until `at`.
pub async fn defer(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    n: u32,
    at: Micros,
    rule: Rule,
) -> Result<(), StoreError> {
    let values = vec![at.0.into(), rule.name().into()];
    update_waiting(tx, id, n, "due_at = ?, rule = ?", values).await.map(drop)
}

/// Closes a number without a further call. Returns false if it is not waiting. The caller must
/// update the campaign's counts.
pub async fn close(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    n: u32,
    result: NumberResult,
    rule: &str,
) -> Result<bool, StoreError> {
    let values = vec![number_state::DONE.into(), (result as i16).into(), rule.into()];
    update_waiting(tx, id, n, "state = ?, result = ?, rule = ?", values).await
}

/// The details that are read just before a campaign call is dialled.
#[derive(Debug, Clone, PartialEq)]
pub struct DialDetails {
    pub state: CampaignState,
    /// The list row's values for the placeholders in the contents.
    pub variables: Value,
    /// User data that overrides the campaign's in callbacks.
    pub userdata: Option<String>,
    /// Whether the number is on the account's do-not-call list.
    pub is_do_not_call: bool,
    pub rules: Rules,
}

#[derive(FromQueryResult)]
struct DialDetailsRow {
    state: String,
    variables: Value,
    userdata: Option<String>,
    listed: i64,
    rules: Value,
}

/// Returns a call's details, or `None` if it is not a campaign call.
pub async fn dial_details(
    connection: &impl ConnectionTrait,
    call: &CallId,
) -> Result<Option<DialDetails>, StoreError> {
    let sql = "SELECT c.state, c.rules, n.variables, n.userdata, \
               (SELECT COUNT(*) FROM do_not_call d \
               WHERE d.account = k.account AND d.number = k.to_number) AS listed \
               FROM campaign_call k \
               JOIN campaign c ON c.request_id = k.request_id \
               JOIN campaign_number n ON n.request_id = k.request_id AND n.n = k.n \
               WHERE k.call_id = ?";
    let values = vec![call.as_str().into()];
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    let find = DialDetailsRow::find_by_statement(statement);
    let found = with_read_timeout(async { Ok(find.one(connection).await?) }).await?;
    found
        .map(|row| {
            let rules: Rules = serde_json::from_value(row.rules).map_err(|error| {
                let detail = format!("the rules of the campaign of {call}: {error}");
                StoreError::Undecodable { table: "campaign", detail }
            })?;
            Ok(DialDetails {
                state: CampaignState::parse(&row.state)?,
                variables: row.variables,
                userdata: row.userdata,
                is_do_not_call: row.listed > 0,
                rules,
            })
        })
        .transpose()
}
