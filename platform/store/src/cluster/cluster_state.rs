//! Small documents that the nodes of a cluster share, changed by compare-and-swap.
//!
//! They bypass the writer: a row that every node changes would stay locked for a whole batch.

use sea_orm::{
    ColumnTrait, ConnectionTrait, DatabaseConnection, EntityTrait, QueryFilter, Select,
    SqlxPostgresConnector,
};
use serde::Serialize;
use serde::de::DeserializeOwned;
use sqlx::postgres::{PgConnectOptions, PgPoolOptions};

use crate::db::backend::{values, with_read_timeout};
use crate::db::{backend, open};
use crate::entity::cluster_state::{Column, Entity, Model};
use crate::{BULK_ROWS, JobPool, Store, StoreError};

/// How many times [`ClusterState::update`] tries when other nodes change the document.
const MAX_TRIES: usize = 8;
const MAX_CONNECTIONS: u32 = 2;

/// A kind of shared document. A missing or unreadable document has the default value.
pub trait SharedDocument: Serialize + DeserializeOwned + Default {
    /// The value of the `kind` column.
    const KIND: &'static str;
}

/// A document and the version at which it was read.
#[derive(Debug, Clone, Default)]
pub struct Versioned<T> {
    pub value: T,
    /// 0 if the document is not stored.
    version: i64,
}

/// The shared documents of one PostgreSQL database.
#[derive(Debug, Clone)]
pub struct ClusterState(DatabaseConnection);

impl ClusterState {
    /// Returns `None` on SQLite, which serves one node.
    pub fn from_store(store: &Store) -> Option<Self> {
        let JobPool::Postgres(pool) = store.job_pool() else { return None };
        // A separate pool, so that a call that must lease capacity from a shared limit does not
        // wait behind job polling.
        let options = PgPoolOptions::clone(pool.options()).max_connections(MAX_CONNECTIONS);
        let pool = options.connect_lazy_with(PgConnectOptions::clone(&pool.connect_options()));
        Some(Self(SqlxPostgresConnector::from_sqlx_postgres_pool(pool)))
    }

    /// Returns a connection that long searches do not compete for.
    pub fn connection(&self) -> &DatabaseConnection {
        &self.0
    }

    /// Terminates the sessions of nodes that have sent nothing for 2 s while another session waits
    /// for one of their locks. Their transactions are rolled back. Returns the number terminated.
    pub async fn end_stalled_sessions(&self) -> Result<usize, StoreError> {
        let sql = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity \
                   WHERE datname = current_database() AND usename = session_user \
                   AND application_name = ? AND wait_event = 'ClientRead' \
                   AND state_change < now() - interval '2 seconds' \
                   AND pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity \
                               WHERE datname = current_database() AND wait_event_type = 'Lock')";
        let ended: Vec<bool> =
            with_read_timeout(backend::query(&self.0, sql, values![open::APPLICATION_NAME]))
                .await?;
        Ok(ended.into_iter().filter(|is_ended| *is_ended).count())
    }

    async fn fetch(&self, find: Select<Entity>) -> Result<Vec<Model>, StoreError> {
        with_read_timeout(async { find.all(&self.0).await.map_err(StoreError::from) }).await
    }

    /// Returns every document of a kind, with its name.
    pub async fn all<T: SharedDocument>(&self) -> Result<Vec<(String, T)>, StoreError> {
        let rows = self.fetch(Entity::find().filter(Column::Kind.eq(T::KIND))).await?;
        Ok(rows.into_iter().map(|row| (row.name, parse(&row.value))).collect())
    }

    /// Returns the named documents, in the order of `names`.
    pub async fn read<T: SharedDocument>(
        &self,
        names: &[String],
    ) -> Result<Vec<Versioned<T>>, StoreError> {
        let mut documents = Vec::with_capacity(names.len());
        for chunk in names.chunks(BULK_ROWS) {
            let find = Entity::find()
                .filter(Column::Kind.eq(T::KIND))
                .filter(Column::Name.is_in(chunk.iter().map(String::as_str)));
            let rows = self.fetch(find).await?;
            documents.extend(chunk.iter().map(|name| {
                let row = rows.iter().find(|row| row.name == *name);
                row.map(|row| Versioned { value: parse(&row.value), version: row.version })
                    .unwrap_or_default()
            }));
        }
        Ok(documents)
    }

    /// Stores a changed document. Returns false if another node has changed it since it was read.
    pub async fn compare_and_swap<T: SharedDocument>(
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
        Ok(with_read_timeout(backend::execute(&self.0, sql, values)).await? == 1)
    }

    /// Changes a document and returns the result. `change` may run several times.
    ///
    /// # Errors
    /// [`StoreError::Conflict`] if other nodes keep changing the document.
    pub async fn update<T: SharedDocument + Clone + PartialEq>(
        &self,
        name: &str,
        mut change: impl FnMut(&mut T),
    ) -> Result<T, StoreError> {
        for _ in 0..MAX_TRIES {
            let mut stored = self.read::<T>(&[name.to_owned()]).await?.pop().unwrap_or_default();
            let before = stored.value.clone();
            change(&mut stored.value);
            if stored.value == before || self.compare_and_swap(name, &stored).await? {
                return Ok(stored.value);
            }
        }
        Err(StoreError::Conflict(format!("{} {name} keeps changing", T::KIND)))
    }
}

/// Reads one document in a writer's transaction.
pub async fn read_in<T: SharedDocument>(
    tx: &impl ConnectionTrait,
    name: &str,
) -> Result<T, StoreError> {
    let find = Entity::find().filter(Column::Kind.eq(T::KIND)).filter(Column::Name.eq(name));
    Ok(find.one(tx).await?.map(|row| parse(&row.value)).unwrap_or_default())
}

impl SharedDocument for yunling_domain::admission::Ledger {
    const KIND: &'static str = "limit";
}

fn parse<T: SharedDocument>(text: &str) -> T {
    serde_json::from_str(text).unwrap_or_default()
}
