//! Keeps all of a node's PostgreSQL sessions on the primary.
//!
//! During a failover, the database's address can lead to a standby or to a former primary. Pools
//! refuse a standby when they connect. A writer refuses any read-only server, and when it has had
//! to reconnect, every older session of the node is replaced.

use std::time::{Duration, Instant};

use sea_orm::{ConnectionTrait, DbBackend, Statement};
use sqlx::PgConnection;
use tokio::sync::watch;

use crate::{StoreError, Unavailability};

/// When a writer last reconnected. Clones share it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Reconnects(watch::Sender<Option<Instant>>);

impl Reconnects {
    pub(crate) fn record(&self) {
        self.0.send_replace(Some(Instant::now()));
    }

    /// Whether a session of this age may be on a different server from the writer.
    pub(crate) fn is_stale(&self, age: Duration) -> bool {
        self.0.borrow().is_some_and(|at| at.elapsed() < age)
    }

    pub(crate) fn subscribe(&self) -> watch::Receiver<Option<Instant>> {
        self.0.subscribe()
    }
}

/// Fails on a standby, whose reads could miss what the writer has committed.
pub(crate) async fn refuse_standby(connection: &mut PgConnection) -> Result<(), sqlx::Error> {
    if sqlx::query_scalar("SELECT pg_is_in_recovery()").fetch_one(connection).await? {
        return Err(sqlx::Error::Protocol("the server is a standby".to_owned()));
    }
    Ok(())
}

/// Fails on a standby, and on a primary that was made read-only.
pub(crate) async fn require_writable(connection: &impl ConnectionTrait) -> Result<(), StoreError> {
    let sql = "SELECT current_setting('transaction_read_only')::boolean";
    let row = connection.query_one_raw(Statement::from_string(DbBackend::Postgres, sql)).await?;
    if row.map(|row| row.try_get_by_index(0)).transpose()? == Some(true) {
        let detail = "the server is a standby or read-only: database.url must lead to the primary";
        return Err(StoreError::unavailable(Unavailability::ReadOnly, detail));
    }
    Ok(())
}
