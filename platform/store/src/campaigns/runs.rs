//! Runs of recurring campaigns. Creating one takes several bulk transactions. After a crash between
//! them, the campaign feed job resumes the work.

use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QuerySelect,
};
use yunling_domain::{AccountId, Micros, RequestId};

use super::define::{self, NewCampaign};
use super::{Campaign, CampaignState};
use crate::db::backend;
use crate::entity::campaigns::campaign;
use crate::entity::campaigns::campaign::{Column, Entity};
use crate::{StoreError, requests};

/// A run to create.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewRun {
    pub id: RequestId,
    /// The occurrence that this run is for.
    pub fires_at: Micros,
    /// The recurring campaign's next occurrence.
    pub next_fire_at: Option<Micros>,
    pub created_at: Micros,
}

pub async fn has_unfinished_run(
    connection: &impl ConnectionTrait,
    parent: &RequestId,
) -> Result<bool, StoreError> {
    let found = Entity::find()
        .select_only()
        .column(Column::RequestId)
        .filter(Column::Parent.eq(parent.as_str()))
        .filter(Expr::cust("finished_at IS NULL"))
        .limit(1)
        .into_tuple::<String>()
        .one(connection)
        .await?;
    Ok(found.is_some())
}

/// Moves a recurring campaign's next occurrence from `due` to `next`. Returns false if it was
/// already moved.
pub async fn advance_schedule(
    tx: &impl ConnectionTrait,
    parent: &RequestId,
    due: Micros,
    next: Option<Micros>,
) -> Result<bool, StoreError> {
    let sql = "UPDATE campaign SET next_fire_at = ? WHERE request_id = ? AND next_fire_at = ? \
               AND state = 'running'";
    let values = vec![next.map(|at| at.0).into(), parent.as_str().into(), due.0.into()];
    let statement = backend::statement(tx.get_database_backend(), sql, values);
    Ok(tx.execute_raw(statement).await?.rows_affected() > 0)
}

/// Skips the occurrence at `due` and schedules the next at `next`.
pub async fn skip_occurrence(
    tx: &impl ConnectionTrait,
    parent: &RequestId,
    due: Micros,
    next: Option<Micros>,
) -> Result<(), StoreError> {
    if advance_schedule(tx, parent, due, next).await? {
        let sql = "UPDATE campaign SET skipped_at = ? WHERE request_id = ?";
        let values = vec![due.0.into(), parent.as_str().into()];
        tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    }
    Ok(())
}

/// Starts creating a run. Returns false if the occurrence already has one.
pub async fn begin_run(
    tx: &impl ConnectionTrait,
    parent: &Campaign,
    run: &NewRun,
) -> Result<bool, StoreError> {
    if !advance_schedule(tx, &parent.id, run.fires_at, run.next_fire_at).await? {
        return Ok(false);
    }
    let request = requests::get(tx, &parent.account, &parent.id)
        .await?
        .ok_or(StoreError::NotFound("request"))?;
    let request =
        requests::NewRequest { id: run.id.clone(), created_at: run.created_at, ..request.accepted };
    requests::insert(tx, &request).await?;
    let new = NewCampaign {
        id: run.id.clone(),
        account: parent.account.clone(),
        application: parent.application.clone(),
        name: parent.name.clone(),
        rules: parent.rules.clone(),
        cron: None,
        created_at: run.created_at,
    };
    let row = campaign::ActiveModel {
        parent: Set(Some(parent.id.to_string())),
        list_columns: Set(parent.columns.to_stored()),
        fires_at: Set(Some(run.fires_at.0)),
        started_at: Set(Some(run.created_at.0)),
        ..define::row(&new, CampaignState::Loading)?
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    define::insert_caller_id_counters(tx, &run.id, &parent.rules).await?;
    Ok(true)
}

/// Finishes a recurring campaign that has no further occurrences.
pub async fn end_recurring(
    tx: &impl ConnectionTrait,
    id: &RequestId,
    now: Micros,
) -> Result<(), StoreError> {
    let sql = "UPDATE campaign SET state = 'finished', finished_at = ? WHERE request_id = ? \
               AND cron IS NOT NULL AND next_fire_at IS NULL AND state = 'running'";
    let values = vec![now.0.into(), id.as_str().into()];
    tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    Ok(())
}

#[derive(FromQueryResult)]
struct LastCopiedRow {
    last: Option<i64>,
}

/// Copies up to `limit` more numbers from a recurring campaign into its new run. Returns the number
/// copied, or 0 once all are there.
pub async fn copy_entries(
    tx: &impl ConnectionTrait,
    run: &RequestId,
    parent: &RequestId,
    limit: u32,
) -> Result<u64, StoreError> {
    let sql = "SELECT CAST(MAX(n) AS bigint) AS last FROM campaign_number WHERE request_id = ?";
    let values = vec![run.as_str().into()];
    let statement = backend::statement(tx.get_database_backend(), sql, values);
    let copied = LastCopiedRow::find_by_statement(statement).one(tx).await?;
    let last = copied.and_then(|copied| copied.last).unwrap_or(-1);
    // The run's ID is a parameter in the select list, so PostgreSQL needs the cast to infer its
    // type.
    let sql = "INSERT INTO campaign_number (request_id, n, to_number, to_shown, variables, \
               userdata, area, cells, state, due_at, busy, no_answer, failed, unconfirmed, calls) \
               SELECT CAST(? AS VARCHAR), n, to_number, to_shown, variables, userdata, area, cells, \
               0, 0, 0, 0, 0, 0, 0 FROM campaign_number WHERE request_id = ? AND n > ? \
               AND EXISTS (SELECT 1 FROM campaign WHERE request_id = ? AND state = 'loading') \
               ORDER BY n LIMIT ?";
    let values = vec![
        run.as_str().into(),
        parent.as_str().into(),
        last.into(),
        run.as_str().into(),
        i64::from(limit).into(),
    ];
    let statement = backend::statement(tx.get_database_backend(), sql, values);
    Ok(tx.execute_raw(statement).await?.rows_affected())
}

/// Starts a run once all of its numbers are copied.
pub async fn finish_copy(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    run: &RequestId,
) -> Result<(), StoreError> {
    let sql = "UPDATE campaign SET state = 'running', total = (SELECT COUNT(*) \
               FROM campaign_number WHERE request_id = ?) \
               WHERE request_id = ? AND account = ? AND state = 'loading'";
    let values = vec![run.as_str().into(), run.as_str().into(), account.as_str().into()];
    tx.execute_raw(backend::statement(tx.get_database_backend(), sql, values)).await?;
    Ok(())
}
