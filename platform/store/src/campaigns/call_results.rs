//! Applies the results of campaign calls to their numbers and to the campaign's counts. The
//! transaction that ends a call writes only that call's row, so calls never contend. The campaign
//! feed job updates the number later.

use std::collections::BTreeMap;

use sea_orm::{ConnectionTrait, DbBackend, FromQueryResult};
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::campaign::{CallResult, NumberResult, RetryCounts};
use yunling_domain::{CallId, Micros, RequestId};

use super::{CampaignState, call_state, number_state};
use crate::StoreError;
use crate::db::backend;
use crate::db::backend::with_read_timeout;

/// The result of an ended campaign call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CampaignCallEnd {
    /// When dialling started, or when it was decided not to dial.
    pub at: Micros,
    pub answered_at: Option<Micros>,
    pub ended_at: Micros,
    /// Talk time, in seconds.
    pub talk_s: u32,
    pub result: CallResult,
    /// The caller ID used, in stored form. `None` leaves the stored value unchanged.
    pub from_number: Option<String>,
}

/// Records a call's result, in the transaction that ends it.
pub async fn record_result(
    tx: &impl ConnectionTrait,
    call: &CallId,
    ended: &CampaignCallEnd,
) -> Result<(), StoreError> {
    let sql = "UPDATE campaign_call SET at = ?, answered_at = ?, ended_at = ?, talk_s = ?, \
               result = ?, state = ?, from_number = COALESCE(?, from_number) \
               WHERE call_id = ? AND state = ?";
    let values = vec![
        ended.at.0.into(),
        ended.answered_at.map(|at| at.0).into(),
        ended.ended_at.0.into(),
        i64::from(ended.talk_s).into(),
        (ended.result as i16).into(),
        call_state::ENDED.into(),
        ended.from_number.clone().into(),
        call.as_str().into(),
        call_state::DISPATCHED.into(),
    ];
    tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    Ok(())
}

#[derive(FromQueryResult)]
struct ExistsRow {
    found: i64,
}

/// Whether the campaign has ended calls that are not counted yet.
pub async fn has_unapplied_results(
    connection: &impl ConnectionTrait,
    id: &RequestId,
) -> Result<bool, StoreError> {
    // Must match the partial index's condition exactly.
    let sql = "SELECT CASE WHEN EXISTS (SELECT 1 FROM campaign_call \
               WHERE request_id = ? AND state = 1) THEN 1 ELSE 0 END + CAST(0 AS BIGINT) AS found";
    let values = vec![id.as_str().into()];
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    let find = ExistsRow::find_by_statement(statement);
    let found = with_read_timeout(async { Ok(find.one(connection).await?) }).await?;
    Ok(found.is_some_and(|row| row.found != 0))
}

/// An ended call, with its number's earlier tries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnappliedResult {
    /// The number's position in the list.
    pub n: u32,
    pub result: CallResult,
    pub ended_at: Micros,
    /// Talk time, in seconds.
    pub talk_s: u64,
    /// The caller ID.
    pub from_number: Option<String>,
    /// The number's calls before this one.
    pub tries: RetryCounts,
    /// The deciding rule, from the call's CDR.
    pub rule: Option<String>,
    /// The carrier's announcement, if the call was not answered and one was recognised.
    pub announcement: Option<AnnouncementClass>,
}

#[derive(FromQueryResult)]
struct EndedCallRow {
    call_id: String,
    n: i32,
    result: Option<i16>,
    ended_at: Option<i64>,
    talk_s: i64,
    from_number: Option<String>,
    rule: Option<String>,
    busy: i16,
    no_answer: i16,
    failed: i16,
    unconfirmed: i16,
    announcement: Option<String>,
    last_announcement: Option<String>,
    announcement_counts: Option<String>,
}

/// Takes up to `limit` ended calls, each exactly once. Calls whose number was requeued undialled
/// are deleted, and the others stay as history.
pub async fn take_ended(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    limit: u32,
) -> Result<Vec<UnappliedResult>, StoreError> {
    // Concurrent nodes take disjoint calls.
    let lock = match tx.get_database_backend() {
        DbBackend::Postgres => " FOR UPDATE OF k SKIP LOCKED",
        _ => "",
    };
    let sql = format!(
        "SELECT k.call_id, k.n, k.result, k.ended_at, k.talk_s, k.from_number, \
         (SELECT c.rule FROM \"call\" AS c WHERE c.call_id = k.call_id) AS rule, \
         (SELECT c.announcement FROM \"call\" AS c WHERE c.call_id = k.call_id) AS announcement, \
         n.announcement AS last_announcement, n.announcement_counts, \
         n.busy, n.no_answer, n.failed, n.unconfirmed \
         FROM campaign_call k \
         JOIN campaign_number n ON n.request_id = k.request_id AND n.n = k.n \
         WHERE k.request_id = ? AND k.state = 1 LIMIT ?{lock}"
    );
    let values = vec![id.as_str().into(), i64::from(limit).into()];
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    let rows = EndedCallRow::find_by_statement(statement).all(tx).await?;
    if rows.is_empty() {
        return Ok(Vec::new());
    }
    let placeholders = vec!["?"; rows.len()].join(", ");
    let call_ids = || rows.iter().map(|row| sea_orm::Value::from(row.call_id.as_str()));
    let sql = format!("DELETE FROM campaign_call WHERE result = ? AND call_id IN ({placeholders})");
    let mut values: Vec<sea_orm::Value> = vec![(CallResult::Requeued as i16).into()];
    values.extend(call_ids());
    tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
    let sql = format!("UPDATE campaign_call SET state = ? WHERE call_id IN ({placeholders})");
    let mut values: Vec<sea_orm::Value> = vec![call_state::COUNTED.into()];
    values.extend(call_ids());
    tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
    rows.into_iter().map(to_call_result).collect()
}

fn to_call_result(row: EndedCallRow) -> Result<UnappliedResult, StoreError> {
    let result = row.result.and_then(CallResult::from_stored).ok_or_else(|| {
        let detail = format!("the result {:?} of call {}", row.result, row.call_id);
        StoreError::Undecodable { table: "campaign_call", detail }
    })?;
    Ok(UnappliedResult {
        n: row.n.unsigned_abs(),
        result,
        ended_at: Micros(row.ended_at.unwrap_or_default()),
        talk_s: row.talk_s.unsigned_abs(),
        from_number: row.from_number,
        rule: row.rule,
        announcement: row.announcement.as_deref().and_then(AnnouncementClass::parse),
        tries: decode_tries(
            [row.busy, row.no_answer, row.failed, row.unconfirmed],
            row.announcement_counts.as_deref(),
            row.last_announcement.as_deref(),
        ),
    })
}

/// Builds a number's counts from its columns.
pub(super) fn decode_tries(
    by_kind: [i16; 4],
    announcement_counts: Option<&str>,
    last_announcement: Option<&str>,
) -> RetryCounts {
    let counts: BTreeMap<&str, u16> =
        announcement_counts.and_then(|json| serde_json::from_str(json).ok()).unwrap_or_default();
    RetryCounts {
        by_kind: by_kind.map(i16::unsigned_abs),
        by_announcement: AnnouncementClass::ALL
            .map(|class| counts.get(class.as_str()).copied().unwrap_or(0)),
        last_announcement: last_announcement.and_then(AnnouncementClass::parse),
    }
}

fn encode_announcement_counts(tries: RetryCounts) -> Option<String> {
    let counts = AnnouncementClass::ALL
        .map(AnnouncementClass::as_str)
        .into_iter()
        .zip(tries.by_announcement);
    let counts: BTreeMap<_, _> = counts.filter(|(_, count)| *count > 0).collect();
    (!counts.is_empty()).then(|| serde_json::json!(counts).to_string())
}

/// The change to a number after its call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NumberUpdate {
    /// No call was made. The number waits again, and is evaluated at this time.
    Undialled(Micros),
    /// The number waits for its next call.
    Retry {
        /// When the number is next evaluated.
        due_at: Micros,
        /// The rule that defers the number.
        rule: &'static str,
        /// The caller ID that the next call must not use.
        avoid_caller_id: Option<String>,
        last_result: NumberResult,
    },
    Done {
        result: NumberResult,
        /// The rule that closed the number without a call.
        rule: Option<String>,
    },
}

impl NumberUpdate {
    /// Applies the update and stores the number's new `tries`. `dialled` is whether the call was
    /// actually made.
    pub async fn store(
        &self,
        tx: &impl ConnectionTrait,
        id: &RequestId,
        n: u32,
        tries: RetryCounts,
        dialled: bool,
    ) -> Result<(), StoreError> {
        let counts = tries.by_kind.map(|count| i16::try_from(count).unwrap_or(i16::MAX));
        let mut values: Vec<sea_orm::Value> = counts.into_iter().map(Into::into).collect();
        values.push(tries.last_announcement.map(|class| class.as_str().to_owned()).into());
        values.push(encode_announcement_counts(tries).into());
        values.push(i16::from(dialled).into());
        let set = match self {
            Self::Undialled(due_at) => {
                values.extend([number_state::WAITING.into(), due_at.0.into()]);
                "state = ?, due_at = ?, rule = NULL"
            }
            Self::Retry { due_at, rule, avoid_caller_id, last_result } => {
                values.extend([
                    number_state::WAITING.into(),
                    due_at.0.into(),
                    (*rule).into(),
                    avoid_caller_id.clone().into(),
                    (*last_result as i16).into(),
                ]);
                "state = ?, due_at = ?, rule = ?, avoid = ?, result = ?"
            }
            Self::Done { result, rule } => {
                let rule = rule.clone().into();
                values.extend([number_state::DONE.into(), (*result as i16).into(), rule]);
                "state = ?, result = ?, rule = ?"
            }
        };
        let sql = format!(
            "UPDATE campaign_number SET busy = ?, no_answer = ?, failed = ?, unconfirmed = ?, \
             announcement = ?, announcement_counts = ?, \
             calls = calls + ?, {set} WHERE request_id = ? AND n = ? AND state = 1"
        );
        values.extend([id.as_str().into(), i32::try_from(n).unwrap_or(i32::MAX).into()]);
        tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
        Ok(())
    }
}

/// The amounts that one transaction adds to a campaign's counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct CountDelta {
    /// Numbers that are done, in the order of [`NumberResult::ALL`].
    pub results: [u32; NumberResult::ALL.len()],
    /// Calls that were dialled.
    pub calls: u32,
    /// Talk time, in seconds.
    pub talk_s: u64,
}

impl CountDelta {
    /// Counts one more number as done.
    pub fn add_result(&mut self, result: NumberResult) {
        self.results[result as usize] += 1;
    }
}

/// Adds `counts` to the campaign's totals.
pub async fn add_counts(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    counts: &CountDelta,
) -> Result<(), StoreError> {
    if *counts == CountDelta::default() {
        return Ok(());
    }
    let sets: String =
        NumberResult::ALL.map(|result| format!("{0} = {0} + ?, ", result.name())).concat();
    let sql = format!(
        "UPDATE campaign SET {sets}calls = calls + ?, talk_s = talk_s + ? WHERE request_id = ?"
    );
    let saturating_i32 = |count: u32| i32::try_from(count).unwrap_or(i32::MAX);
    let mut values: Vec<sea_orm::Value> =
        counts.results.iter().map(|count| saturating_i32(*count).into()).collect();
    let talk_s = i64::try_from(counts.talk_s).unwrap_or(i64::MAX);
    values.extend([saturating_i32(counts.calls).into(), talk_s.into(), id.as_str().into()]);
    tx.execute_raw(backend::statement(tx.get_database_backend(), &sql, values)).await?;
    Ok(())
}

#[derive(FromQueryResult)]
struct ClosedRow {
    result: i16,
}

/// Closes and counts up to `limit` waiting numbers of a cancelled campaign. A number that was
/// already called retains its last result. Returns the number closed.
pub async fn close_waiting(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    limit: u32,
) -> Result<u32, StoreError> {
    let picked = backend::in_unlocked_rows(
        tx.get_database_backend(),
        "n",
        "SELECT n FROM campaign_number WHERE request_id = ? AND state = 0 LIMIT ?",
    );
    let sql = format!(
        "UPDATE campaign_number SET state = ?, result = COALESCE(result, ?), rule = ? \
         WHERE request_id = ? AND state = 0 AND {picked} AND EXISTS (\
         SELECT 1 FROM campaign WHERE request_id = ? AND state = 'cancelled') RETURNING result"
    );
    let values = vec![
        number_state::DONE.into(),
        (NumberResult::Cancelled as i16).into(),
        yunling_domain::campaign::CANCELLED_RULE.into(),
        id.as_str().into(),
        id.as_str().into(),
        i64::from(limit).into(),
        id.as_str().into(),
    ];
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    let closed = ClosedRow::find_by_statement(statement).all(tx).await?;
    let mut counts = CountDelta::default();
    for row in &closed {
        counts.add_result(NumberResult::from_stored(row.result).unwrap_or(NumberResult::Cancelled));
    }
    add_counts(tx, id, &counts).await?;
    Ok(u32::try_from(closed.len()).unwrap_or(u32::MAX))
}

/// Finishes a campaign if every number is done. Returns whether it did.
pub async fn finish(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    now: Micros,
) -> Result<bool, StoreError> {
    let done = NumberResult::ALL.map(NumberResult::name).join(" + ");
    let sql = format!(
        "UPDATE campaign SET finished_at = ?, state = CASE WHEN state = ? THEN state ELSE ? END \
         WHERE request_id = ? AND finished_at IS NULL AND cron IS NULL \
         AND state IN ('running', 'paused', 'cancelled') AND {done} >= total"
    );
    let values = vec![
        now.0.into(),
        CampaignState::Cancelled.as_str().into(),
        CampaignState::Finished.as_str().into(),
        id.as_str().into(),
    ];
    let statement = backend::statement(tx.get_database_backend(), &sql, values);
    if tx.execute_raw(statement).await?.rows_affected() == 0 {
        return Ok(false);
    }
    let sql = "UPDATE request SET state = 'finished' WHERE id = ? AND state = 'accepted'";
    let values = vec![id.as_str().into()];
    tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    Ok(true)
}
