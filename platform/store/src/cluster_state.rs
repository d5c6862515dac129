//! Small documents that the nodes of a cluster share, changed by compare-and-swap.
//!
//! They bypass the writer: a row that every node changes would stay locked for a whole batch.

use sea_orm::{DatabaseConnection, SqlxPostgresConnector};
use serde::Serialize;
use serde::de::DeserializeOwned;
use sqlx::postgres::{PgConnectOptions, PgPoolOptions};

use crate::backend::{self, in_time, values};
use crate::{BULK_ROWS, JobPool, Store, StoreError, open};

/// How often [`ClusterState::update`] tries against concurrent changes.
const TRIES: usize = 8;
const CONNECTIONS: u32 = 2;

/// A kind of shared document. One that is missing or unreadable has its default value.
pub trait Shared: Serialize + DeserializeOwned + Default {
    /// Its name in the table.
    const KIND: &'static str;
}

/// A document as it was read.
#[derive(Debug, Clone, Default)]
pub struct Versioned<T> {
    /// The document.
    pub value: T,
    /// 0 if it is not stored.
    version: i64,
}

/// The shared documents of one PostgreSQL database.
#[derive(Debug, Clone)]
pub struct ClusterState(DatabaseConnection);

impl ClusterState {
    /// `None` on SQLite, which serves one node.
    pub fn of(store: &Store) -> Option<Self> {
        let JobPool::Postgres(pool) = store.job_pool() else { return None };
        // A pool of its own: a call that needs a lease must not wait behind the jobs' polling.
        let options = PgPoolOptions::clone(pool.options()).max_connections(CONNECTIONS);
        let pool = options.connect_lazy_with(PgConnectOptions::clone(&pool.connect_options()));
        Some(Self(SqlxPostgresConnector::from_sqlx_postgres_pool(pool)))
    }

    /// A connection that long searches do not compete for.
    pub fn connection(&self) -> &DatabaseConnection {
        &self.0
    }

    /// Ends the sessions of nodes that have sent nothing for 2 s while another session waits for
    /// one of their locks. Their transactions are rolled back. Returns how many were ended.
    ///
    /// # Errors
    /// Those of a read.
    pub async fn end_stalled_sessions(&self) -> Result<usize, StoreError> {
        let sql = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity \
                   WHERE datname = current_database() AND usename = session_user \
                   AND application_name = ? AND wait_event = 'ClientRead' \
                   AND state_change < now() - interval '2 seconds' \
                   AND pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity \
                               WHERE datname = current_database() AND wait_event_type = 'Lock')";
        let ended: Vec<bool> =
            in_time(backend::query(&self.0, sql, values![open::APPLICATION])).await?;
        Ok(ended.into_iter().filter(|is_ended| *is_ended).count())
    }

    /// Every document of a kind, with its name.
    ///
    /// # Errors
    /// Those of a read.
    pub async fn all<T: Shared>(&self) -> Result<Vec<(String, T)>, StoreError> {
        let sql = "SELECT name, value FROM cluster_state WHERE kind = ?";
        let rows: Vec<(String, String)> =
            in_time(backend::query(&self.0, sql, values![T::KIND])).await?;
        Ok(rows.into_iter().map(|(name, text)| (name, parse(&text))).collect())
    }

    /// The named documents, in the same order.
    ///
    /// # Errors
    /// Those of a read.
    pub async fn read<T: Shared>(&self, names: &[String]) -> Result<Vec<Versioned<T>>, StoreError> {
        let mut found = Vec::with_capacity(names.len());
        for names in names.chunks(BULK_ROWS) {
            let sql = format!(
                "SELECT name, version, value FROM cluster_state WHERE kind = ? AND name IN ({})",
                vec!["?"; names.len()].join(", ")
            );
            let mut values = values![T::KIND];
            values.extend(names.iter().map(|name| name.as_str().into()));
            let rows: Vec<(String, i64, String)> =
                in_time(backend::query(&self.0, &sql, values)).await?;
            found.extend(names.iter().map(|name| {
                let row = rows.iter().find(|(stored, ..)| stored == name);
                row.map(|(_, version, text)| Versioned { value: parse(text), version: *version })
                    .unwrap_or_default()
            }));
        }
        Ok(found)
    }

    /// Stores a changed document. Returns false if another node has changed it since it was read.
    ///
    /// # Errors
    /// Those of a write.
    pub async fn swap<T: Shared>(
        &self,
        name: &str,
        changed: &Versioned<T>,
    ) -> Result<bool, StoreError> {
        let text = serde_json::to_string(&changed.value)
            .map_err(|error| StoreError::Statement(error.to_string()))?;
        let sql = "INSERT INTO cluster_state (kind, name, version, value) VALUES (?, ?, ?, ?) \
                   ON CONFLICT (kind, name) DO UPDATE \
                   SET version = excluded.version, value = excluded.value \
                   WHERE cluster_state.version = excluded.version - 1";
        let values = values![T::KIND, name, changed.version + 1, text];
        Ok(in_time(backend::execute(&self.0, sql, values)).await? == 1)
    }

    /// Changes a document and returns the result. `change` may run several times.
    ///
    /// # Errors
    /// Those of a write; [`StoreError::Conflict`] if other nodes keep changing it.
    pub async fn update<T: Shared + Clone + PartialEq>(
        &self,
        name: &str,
        mut change: impl FnMut(&mut T),
    ) -> Result<T, StoreError> {
        for _ in 0..TRIES {
            let mut stored = self.read::<T>(&[name.to_owned()]).await?.pop().unwrap_or_default();
            let before = stored.value.clone();
            change(&mut stored.value);
            if stored.value == before || self.swap(name, &stored).await? {
                return Ok(stored.value);
            }
        }
        Err(StoreError::Conflict(format!("{} {name} keeps changing", T::KIND)))
    }
}

impl Shared for yunling_domain::admission::Ledger {
    const KIND: &'static str = "limit";
}

fn parse<T: Shared>(text: &str) -> T {
    serde_json::from_str(text).unwrap_or_default()
}
