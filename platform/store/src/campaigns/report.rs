//! Campaign reports: by hour, by call result and by number.

use std::collections::HashMap;

use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder,
    QuerySelect,
};
use serde_json::Value;
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::campaign::{CallResult, Cells, NumberResult};
use yunling_domain::{AccountId, CallId, Micros, RequestId};

use super::{number_state, undialled_results_sql};
use crate::StoreError;
use crate::db::{backend, compare};
use crate::entity::campaigns::{campaign_number, campaign_rejected};

/// Totals of the calls made in one UTC hour.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HourlyStats {
    /// The start of the hour.
    pub at: Micros,
    /// Dialled calls that have ended.
    pub calls: u32,
    pub answered: u32,
    /// Calls confirmed with a DTMF key.
    pub confirmed: u32,
    /// Talk time, in seconds.
    pub talk_s: u64,
}

const HOUR_MICROS: i64 = 3_600_000_000;

#[derive(FromQueryResult)]
struct HourRow {
    hour: i64,
    calls: i64,
    answered: i64,
    confirmed: i64,
    talk_s: i64,
}

fn saturating_u32(count: i64) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

/// Returns the hours in which a campaign made calls, oldest first.
pub async fn hourly_stats(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<Vec<HourlyStats>, StoreError> {
    let (confirmed, undialled) = (CallResult::Confirmed as i16, undialled_results_sql());
    let sql = format!(
        "SELECT at / {HOUR_MICROS} AS hour, COUNT(*) AS calls, COUNT(answered_at) AS answered, \
         COUNT(CASE WHEN result = {confirmed} THEN 1 END) AS confirmed, \
         CAST(SUM(talk_s) AS BIGINT) AS talk_s FROM campaign_call \
         WHERE request_id = ? AND account = ? AND state > 0 AND result NOT IN ({undialled}) \
         GROUP BY at / {HOUR_MICROS} \
         ORDER BY at / {HOUR_MICROS}"
    );
    let values = vec![id.as_str().into(), account.as_str().into()];
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let rows = HourRow::find_by_statement(statement).all(connection).await?;
    let hour = |row: HourRow| HourlyStats {
        at: Micros(row.hour.saturating_mul(HOUR_MICROS)),
        calls: saturating_u32(row.calls),
        answered: saturating_u32(row.answered),
        confirmed: saturating_u32(row.confirmed),
        talk_s: row.talk_s.unsigned_abs(),
    };
    Ok(rows.into_iter().map(hour).collect())
}

/// The count of calls with each result, in the order of [`CallResult::ALL`].
pub type OutcomeCounts = [u32; CallResult::ALL.len()];

#[derive(FromQueryResult)]
struct OutcomeRow {
    result: Option<i16>,
    calls: i64,
}

/// Counts a campaign's dialled, ended calls by result.
pub async fn outcomes(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<OutcomeCounts, StoreError> {
    let sql = format!(
        "SELECT result, COUNT(*) AS calls FROM campaign_call WHERE request_id = ? \
         AND account = ? AND state > 0 AND result NOT IN ({}) GROUP BY result",
        undialled_results_sql()
    );
    let values = vec![id.as_str().into(), account.as_str().into()];
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let mut outcomes = OutcomeCounts::default();
    for row in OutcomeRow::find_by_statement(statement).all(connection).await? {
        if let Some(result) = row.result.and_then(CallResult::from_stored) {
            outcomes[result as usize] = saturating_u32(row.calls);
        }
    }
    Ok(outcomes)
}

/// The current state of one number of a campaign.
#[derive(Debug, Clone, PartialEq)]
pub struct NumberRow {
    /// The position in the list.
    pub n: u32,
    /// The callee in stored form.
    pub to_number: String,
    /// The callee as callbacks echo it.
    pub to_as_entered: String,
    /// User data echoed in callbacks.
    pub userdata: Option<String>,
    /// The list row's values for the placeholders in the contents.
    pub variables: Value,
    /// The callee's area code.
    pub area: Option<String>,
    /// The values of the campaign's stored columns.
    pub cells: Cells,
    /// The number of calls dialled.
    pub calls: u32,
    /// The final result; `None` until the number is done.
    pub result: Option<NumberResult>,
    /// The carrier's announcement on the last call.
    pub announcement: Option<AnnouncementClass>,
    /// Whether the number is queued for the dispatcher or in a call.
    pub is_dispatched: bool,
    /// The rule that deferred the number, or closed it without a call.
    pub rule: Option<String>,
    /// When the number is next evaluated; `None` if it is not waiting.
    pub due_at: Option<Micros>,
}

impl From<campaign_number::Model> for NumberRow {
    fn from(row: campaign_number::Model) -> Self {
        let result = row.result.and_then(NumberResult::from_stored);
        let is_waiting = row.state == number_state::WAITING && row.due_at > 0;
        Self {
            n: row.n.unsigned_abs(),
            to_as_entered: row.to_shown,
            userdata: row.userdata,
            variables: row.variables,
            to_number: row.to_number,
            area: row.area,
            cells: Cells::from_stored(row.cells),
            calls: u32::from(row.calls.unsigned_abs()),
            result: result.filter(|_| row.state == number_state::DONE),
            is_dispatched: row.state == number_state::DISPATCHED,
            rule: row.rule,
            announcement: row.announcement.as_deref().and_then(AnnouncementClass::parse),
            due_at: is_waiting.then_some(Micros(row.due_at)),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NumberStatus {
    Waiting,
    /// Queued for the dispatcher or in a call.
    Dispatched,
    Done(NumberResult),
}

#[derive(Debug, Clone, Default)]
pub struct NumberFilter {
    /// Matches entries whose number, user data or stored columns contain this text.
    pub search: Option<String>,
    pub status: Option<NumberStatus>,
    pub announcement: Option<AnnouncementClass>,
}

/// Lists a campaign's numbers in list order, starting after position `after`.
///
/// # Errors
/// [`StoreError::NotFound`] if the account has no such campaign.
pub async fn numbers(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    filter: &NumberFilter,
    after: Option<u32>,
    limit: u64,
) -> Result<Vec<NumberRow>, StoreError> {
    use crate::entity::campaigns::campaign_number::Column;

    ensure_exists(connection, account, id).await?;
    let mut find = campaign_number::Entity::find().filter(Column::RequestId.eq(id.as_str()));
    if let Some(after) = after {
        find = find.filter(Column::N.gt(i32::try_from(after).unwrap_or(i32::MAX)));
    }
    if let Some(text) = &filter.search {
        let contains = |column| compare::contains(connection.get_database_backend(), column, text);
        let matches = [Column::ToShown, Column::Userdata, Column::Cells].map(contains);
        find = find.filter(matches.into_iter().fold(Condition::any(), Condition::add));
    }
    if let Some(class) = filter.announcement {
        find = find.filter(Column::Announcement.eq(class.as_str()));
    }
    let find = match filter.status {
        None => find,
        Some(NumberStatus::Waiting) => find.filter(Column::State.eq(number_state::WAITING)),
        Some(NumberStatus::Dispatched) => find.filter(Column::State.eq(number_state::DISPATCHED)),
        Some(NumberStatus::Done(result)) => find
            .filter(Column::State.eq(number_state::DONE))
            .filter(Column::Result.eq(result as i16)),
    };
    let find = find.order_by_asc(Column::N).limit(limit);
    Ok(find.all(connection).await?.into_iter().map(NumberRow::from).collect())
}

/// Lists a campaign's rejected rows as (line, reason, content), starting after line `after`.
/// Without `after`, it starts at line 0, which holds the column names.
///
/// # Errors
/// [`StoreError::NotFound`] if the account has no such campaign.
pub async fn rejected(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
    after: Option<u32>,
    limit: u64,
) -> Result<Vec<(u32, String, String)>, StoreError> {
    ensure_exists(connection, account, id).await?;
    let after_line = after.map_or(-1, |line| i32::try_from(line).unwrap_or(i32::MAX));
    let rows = campaign_rejected::Entity::find()
        .filter(campaign_rejected::Column::RequestId.eq(id.as_str()))
        .filter(campaign_rejected::Column::Line.gt(after_line))
        .order_by_asc(campaign_rejected::Column::Line)
        .limit(limit)
        .all(connection)
        .await?;
    Ok(rows.into_iter().map(|row| (row.line.unsigned_abs(), row.reason, row.content)).collect())
}

async fn ensure_exists(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<(), StoreError> {
    match super::get(connection, account, id).await? {
        Some(_) => Ok(()),
        None => Err(StoreError::NotFound("campaign")),
    }
}

#[derive(FromQueryResult)]
struct UserDataRow {
    call_id: String,
    userdata: String,
}

/// Returns the user data of each call's list row. Omits calls whose row has none, and calls that
/// are not from the account's campaigns.
pub async fn user_data(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    calls: &[&CallId],
) -> Result<HashMap<CallId, String>, StoreError> {
    if calls.is_empty() {
        return Ok(HashMap::new());
    }
    let placeholders = vec!["?"; calls.len()].join(", ");
    // `|| ''` avoids the account index; see `compare::keys_in_account`.
    let sql = format!(
        "SELECT k.call_id, n.userdata FROM campaign_call k \
         JOIN campaign_number n ON n.request_id = k.request_id AND n.n = k.n \
         WHERE k.account || '' = ? AND k.call_id IN ({placeholders}) AND n.userdata IS NOT NULL"
    );
    let mut values: Vec<sea_orm::Value> = vec![account.as_str().into()];
    values.extend(calls.iter().map(|call| call.as_str().into()));
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let rows = UserDataRow::find_by_statement(statement).all(connection).await?;
    Ok(rows.into_iter().map(|row| (CallId::new(row.call_id), row.userdata)).collect())
}
