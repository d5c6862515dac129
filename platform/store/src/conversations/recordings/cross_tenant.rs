//! Cross-tenant operations on recordings.

use sea_orm::sea_query::ExprTrait as _;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select,
};
use yunling_domain::{AccountId, ApplicationId, Micros, RecordingId};

use super::{INTERRUPTED, Recording, RecordingLocation, RecordingState, from_rows};
use crate::StoreError;
use crate::entity::conversations::recording::{Column, Entity};

/// Returns the recording named by a signed link, whose signature replaces the account check.
pub async fn get(
    connection: &impl ConnectionTrait,
    id: &RecordingId,
) -> Result<Option<Recording>, StoreError> {
    let row = Entity::find_by_id(id.as_str()).one(connection).await?;
    row.map(Recording::try_from).transpose()
}

/// Returns the node's recordings that are still in the writing state.
pub async fn unfinished(
    connection: &impl ConnectionTrait,
    node: &str,
) -> Result<Vec<Recording>, StoreError> {
    let rows = Entity::find()
        .filter(Column::State.eq(RecordingState::Writing.as_str()))
        .filter(Column::Node.eq(node))
        .order_by_asc(Column::CreatedAt)
        .all(connection)
        .await?;
    from_rows(rows)
}

/// Returns the node's interrupted recordings whose files were not found.
pub async fn stranded(
    connection: &impl ConnectionTrait,
    node: &str,
) -> Result<Vec<Recording>, StoreError> {
    let find = Entity::find()
        .filter(Column::State.eq(RecordingState::Failed.as_str()))
        .filter(Column::Node.eq(node))
        .filter(Column::Failure.starts_with(INTERRUPTED));
    from_rows(find.all(connection).await?)
}

/// Returns the ready recordings on a node's disk, oldest first, starting after `after`.
pub async fn on_disk(
    connection: &impl ConnectionTrait,
    node: &str,
    after: Option<(Micros, &RecordingId)>,
    limit: u64,
) -> Result<Vec<Recording>, StoreError> {
    let find = Entity::find()
        .filter(Column::State.eq(RecordingState::Ready.as_str()))
        .filter(Column::Place.eq(RecordingLocation::Disk.as_str()))
        .filter(Column::Node.eq(node));
    page(connection, find, after, limit).await
}

async fn page(
    connection: &impl ConnectionTrait,
    mut find: Select<Entity>,
    after: Option<(Micros, &RecordingId)>,
    limit: u64,
) -> Result<Vec<Recording>, StoreError> {
    if let Some((at, id)) = after {
        let is_later = Column::CreatedAt.gt(at.0);
        let is_tied = Column::CreatedAt.eq(at.0).and(Column::Id.gt(id.as_str()));
        find = find.filter(is_later.or(is_tied));
    }
    let rows = find
        .order_by_asc(Column::CreatedAt)
        .order_by_asc(Column::Id)
        .limit(limit)
        .all(connection)
        .await?;
    from_rows(rows)
}

/// Returns the ready recordings in `location` that started before `before`, for one application
/// or for all. They are listed oldest first, starting after `after`.
pub async fn created_before(
    connection: &impl ConnectionTrait,
    location: RecordingLocation,
    owner: Option<(&AccountId, &ApplicationId)>,
    before: Micros,
    after: Option<(Micros, &RecordingId)>,
    limit: u64,
) -> Result<Vec<Recording>, StoreError> {
    let mut find = Entity::find()
        .filter(Column::State.eq(RecordingState::Ready.as_str()))
        .filter(Column::Place.eq(location.as_str()))
        .filter(Column::CreatedAt.lt(before.0));
    if let Some((account, application)) = owner {
        find = find
            .filter(Column::Account.eq(account.as_str()))
            .filter(Column::Application.eq(application.as_str()));
    }
    page(connection, find, after, limit).await
}
