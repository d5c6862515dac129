use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, PaginatorTrait, QueryFilter};
use yunling_domain::Micros;

use super::JobInfo;
use crate::entity::jobs::job_failure::{ActiveModel, Column, Entity, Model};
use crate::{Cursor, Page, PageRequest, StoreError};

/// A job that has failed since its last success.
#[derive(Debug, Clone, PartialEq)]
pub struct JobFailure {
    /// The ID that it has as a dead letter.
    pub id: String,
    pub job: JobInfo,
    pub attempts: u32,
    /// How many times the process died while running it.
    pub crashes: u32,
    /// The latest error.
    pub error: String,
    /// The time of the first failure.
    pub since: Micros,
    /// The time of the latest failure.
    pub at: Micros,
    /// When it became a dead letter, if it has.
    pub given_up_at: Option<Micros>,
}

impl From<Model> for JobFailure {
    fn from(row: Model) -> Self {
        Self {
            id: row.id,
            job: JobInfo {
                queue: row.queue,
                subject: row.subject,
                payload: row.payload,
                checkpoint: row.mark,
            },
            attempts: row.attempts.unsigned_abs(),
            crashes: row.deaths.unsigned_abs(),
            error: row.error,
            since: Micros(row.since),
            at: Micros(row.at),
            given_up_at: row.given_up_at.map(Micros),
        }
    }
}

/// Returns the job's failure record, or `None` if its last run succeeded.
pub async fn find(
    connection: &impl ConnectionTrait,
    job: &JobInfo,
) -> Result<Option<JobFailure>, StoreError> {
    let row = Entity::find()
        .filter(Column::Queue.eq(job.queue.as_str()))
        .filter(Column::Subject.eq(job.subject.as_str()))
        .one(connection)
        .await?;
    Ok(row.map(JobFailure::from))
}

/// Inserts or replaces a job's failure record.
pub async fn put(tx: &impl ConnectionTrait, failure: &JobFailure) -> Result<(), StoreError> {
    let row = ActiveModel {
        id: Set(failure.id.clone()),
        queue: Set(failure.job.queue.clone()),
        subject: Set(failure.job.subject.clone()),
        payload: Set(failure.job.payload.clone()),
        mark: Set(failure.job.checkpoint.clone()),
        attempts: Set(failure.attempts.cast_signed()),
        deaths: Set(failure.crashes.cast_signed()),
        error: Set(failure.error.clone()),
        since: Set(failure.since.0),
        at: Set(failure.at.0),
        given_up_at: Set(failure.given_up_at.map(|at| at.0)),
    };
    let replace = OnConflict::columns([Column::Queue, Column::Subject])
        .update_columns([
            Column::Payload,
            Column::Mark,
            Column::Attempts,
            Column::Deaths,
            Column::Error,
            Column::Since,
            Column::At,
            Column::GivenUpAt,
        ])
        .to_owned();
    Entity::insert(row).on_conflict(replace).exec_without_returning(tx).await?;
    Ok(())
}

/// Deletes a job's failure record. Returns false if there was none.
pub async fn clear(tx: &impl ConnectionTrait, job: &JobInfo) -> Result<bool, StoreError> {
    let deleted = Entity::delete_many()
        .filter(Column::Queue.eq(job.queue.as_str()))
        .filter(Column::Subject.eq(job.subject.as_str()))
        .exec(tx)
        .await?;
    Ok(deleted.rows_affected > 0)
}

/// Lists dead letters, newest first.
pub async fn list_dead_letters(
    connection: &impl ConnectionTrait,
    page: &PageRequest,
) -> Result<Page<JobFailure>, StoreError> {
    let find = Entity::find().filter(Column::GivenUpAt.is_not_null());
    let rows = page.select(find, Column::GivenUpAt, Column::Id).all(connection).await?;
    let rows = rows.into_iter().map(JobFailure::from).collect();
    let key =
        |row: &JobFailure| Cursor { at: row.given_up_at.unwrap_or(row.at), id: row.id.clone() };
    Ok(Page::from_rows(rows, page, key))
}

pub async fn get_dead_letter(
    connection: &impl ConnectionTrait,
    id: &str,
) -> Result<Option<JobFailure>, StoreError> {
    let row =
        Entity::find_by_id(id).filter(Column::GivenUpAt.is_not_null()).one(connection).await?;
    Ok(row.map(JobFailure::from))
}

pub async fn count_dead_letters(connection: &impl ConnectionTrait) -> Result<u64, StoreError> {
    Ok(Entity::find().filter(Column::GivenUpAt.is_not_null()).count(connection).await?)
}
