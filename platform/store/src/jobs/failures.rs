use sea_orm::{
    ActiveValue::Set, ColumnTrait, ConnectionTrait, EntityTrait, PaginatorTrait, QueryFilter,
    sea_query::OnConflict,
};
use yunling_domain::Micros;

use super::Work;
use crate::{
    Cursor, Page, PageRequest, StoreError,
    entity::job_failure::{ActiveModel, Column, Entity, Model},
};

/// Work that has failed since it last went well.
#[derive(Debug, Clone, PartialEq)]
pub struct Failing {
    /// Its identifier as a dead letter.
    pub id: String,
    /// What was to be done.
    pub work: Work,
    /// How often it was tried.
    pub attempts: u32,
    /// How often its process ended in the midst of it.
    pub deaths: u32,
    /// What went wrong last.
    pub error: String,
    /// Since when it fails.
    pub since: Micros,
    /// When it failed last.
    pub at: Micros,
    /// Since when it is a dead letter, where it is one.
    pub given_up_at: Option<Micros>,
}

impl From<Model> for Failing {
    fn from(row: Model) -> Self {
        Self {
            id: row.id,
            work: Work {
                queue: row.queue,
                subject: row.subject,
                payload: row.payload,
                mark: row.mark,
            },
            attempts: row.attempts.unsigned_abs(),
            deaths: row.deaths.unsigned_abs(),
            error: row.error,
            since: Micros(row.since),
            at: Micros(row.at),
            given_up_at: row.given_up_at.map(Micros),
        }
    }
}

/// What is known of the failures of this work; nothing where it went well the last time.
///
/// # Errors
/// Those of a read.
pub async fn find(
    connection: &impl ConnectionTrait,
    work: &Work,
) -> Result<Option<Failing>, StoreError> {
    let row = Entity::find()
        .filter(Column::Queue.eq(work.queue.as_str()))
        .filter(Column::Subject.eq(work.subject.as_str()))
        .one(connection)
        .await?;
    Ok(row.map(Failing::from))
}

/// Stores what is known of the failures of a piece of work, in place of what was.
///
/// # Errors
/// Those of a write.
pub async fn put(tx: &impl ConnectionTrait, failing: &Failing) -> Result<(), StoreError> {
    let row = ActiveModel {
        id: Set(failing.id.clone()),
        queue: Set(failing.work.queue.clone()),
        subject: Set(failing.work.subject.clone()),
        payload: Set(failing.work.payload.clone()),
        mark: Set(failing.work.mark.clone()),
        attempts: Set(failing.attempts.cast_signed()),
        deaths: Set(failing.deaths.cast_signed()),
        error: Set(failing.error.clone()),
        since: Set(failing.since.0),
        at: Set(failing.at.0),
        given_up_at: Set(failing.given_up_at.map(|at| at.0)),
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

/// Forgets the failures of a piece of work. False where there were none.
///
/// # Errors
/// Those of a write.
pub async fn forget(tx: &impl ConnectionTrait, work: &Work) -> Result<bool, StoreError> {
    let deleted = Entity::delete_many()
        .filter(Column::Queue.eq(work.queue.as_str()))
        .filter(Column::Subject.eq(work.subject.as_str()))
        .exec(tx)
        .await?;
    Ok(deleted.rows_affected > 0)
}

/// Work that was given up, the latest first.
///
/// # Errors
/// Those of a read.
pub async fn given_up(
    connection: &impl ConnectionTrait,
    page: &PageRequest,
) -> Result<Page<Failing>, StoreError> {
    let find = Entity::find().filter(Column::GivenUpAt.is_not_null());
    let rows = page.select(find, Column::GivenUpAt, Column::Id).all(connection).await?;
    let rows = rows.into_iter().map(Failing::from).collect();
    let key = |row: &Failing| Cursor { at: row.given_up_at.unwrap_or(row.at), id: row.id.clone() };
    Ok(Page::cut(rows, page, key))
}

/// One piece of work that was given up.
///
/// # Errors
/// Those of a read.
pub async fn given_up_one(
    connection: &impl ConnectionTrait,
    id: &str,
) -> Result<Option<Failing>, StoreError> {
    let row =
        Entity::find_by_id(id).filter(Column::GivenUpAt.is_not_null()).one(connection).await?;
    Ok(row.map(Failing::from))
}

/// How much was given up.
///
/// # Errors
/// Those of a read.
pub async fn count_given_up(connection: &impl ConnectionTrait) -> Result<u64, StoreError> {
    Ok(Entity::find().filter(Column::GivenUpAt.is_not_null()).count(connection).await?)
}
