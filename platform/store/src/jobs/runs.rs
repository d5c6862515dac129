use std::collections::BTreeMap;

use sea_orm::ActiveValue::Set;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::Micros;

use super::JobInfo;
use crate::StoreError;
use crate::db::backend;
use crate::entity::jobs::job_run::{ActiveModel, Column, Entity, Model};

/// A job run in progress.
#[derive(Debug, Clone, PartialEq)]
pub struct Run {
    pub id: String,
    pub job: JobInfo,
    pub node: String,
    pub started_at: Micros,
}

impl From<Model> for Run {
    fn from(row: Model) -> Self {
        Self {
            id: row.id,
            job: JobInfo {
                queue: row.queue,
                subject: row.subject,
                payload: row.payload,
                checkpoint: row.mark,
            },
            node: row.node,
            started_at: Micros(row.started_at),
        }
    }
}

/// Records the start of a run.
pub async fn begin(tx: &impl ConnectionTrait, run: &Run) -> Result<(), StoreError> {
    let row = ActiveModel {
        id: Set(run.id.clone()),
        queue: Set(run.job.queue.clone()),
        subject: Set(run.job.subject.clone()),
        payload: Set(run.job.payload.clone()),
        mark: Set(run.job.checkpoint.clone()),
        node: Set(run.node.clone()),
        started_at: Set(run.started_at.0),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// Records the end of a run, whatever its result. Returns false if it was already recorded.
pub async fn end(tx: &impl ConnectionTrait, id: &str) -> Result<bool, StoreError> {
    Ok(Entity::delete_by_id(id).exec(tx).await?.rows_affected == 1)
}

/// Returns a node's unfinished runs.
pub async fn for_node(
    connection: &impl ConnectionTrait,
    node: &str,
) -> Result<Vec<Run>, StoreError> {
    let rows = Entity::find().filter(Column::Node.eq(node)).all(connection).await?;
    Ok(rows.into_iter().map(Run::from).collect())
}

/// Returns the unfinished runs of nodes that hold no lease.
pub async fn for_dead_nodes(
    connection: &impl ConnectionTrait,
    now: Micros,
) -> Result<Vec<Run>, StoreError> {
    let sql = "SELECT * FROM job_run WHERE NOT EXISTS \
               (SELECT 1 FROM node_lease WHERE node_lease.node = job_run.node \
                AND node_lease.until > ?)";
    let backend = connection.get_database_backend();
    let statement = backend::statement(backend, sql, vec![now.0.into()]);
    let rows = Entity::find().from_raw_sql(statement).all(connection).await?;
    Ok(rows.into_iter().map(Run::from).collect())
}

/// Counts the runs in progress, by queue.
pub async fn count_running(
    connection: &impl ConnectionTrait,
) -> Result<BTreeMap<String, u64>, StoreError> {
    let mut running = BTreeMap::new();
    // There are only a few per node.
    for row in Entity::find().all(connection).await? {
        *running.entry(row.queue).or_default() += 1;
    }
    Ok(running)
}
