use std::{
    fmt,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use sea_orm::{ConnectionTrait, DatabaseConnection, DbBackend, Statement};
use sqlx::{PgPool, SqlitePool};
use tokio::sync::Mutex;
use yunling_domain::Micros;

use crate::{
    Copies, Lane, Migrate, OpenOptions, SchemaState, StoreError, Writer, backup, migration,
    open::{self, Place, SqlitePlace},
    prerequisites::{self, Unmet},
    primary::{self, Reconnects},
    statistics,
    writer::{self, Queue, Tasks},
};

/// The open database. Cheap to clone.
#[derive(Clone)]
pub struct Store {
    inner: Arc<Inner>,
}

struct Inner {
    reader: DatabaseConnection,
    writer: Writer,
    express: Writer,
    tasks: Mutex<Vec<Tasks>>,
    jobs: JobPool,
    reconnects: Reconnects,
    /// The database's file, on SQLite.
    file: Option<PathBuf>,
}

/// A pool that the job library may use for its own statements, beside the writer.
#[derive(Debug, Clone)]
pub enum JobPool {
    /// On SQLite.
    Sqlite(SqlitePool),
    /// On PostgreSQL.
    Postgres(PgPool),
}

impl Store {
    /// Opens `sqlite://path` or `postgres://…`: makes what is missing, migrates under a lock, and
    /// starts the writer on the current tokio runtime.
    ///
    /// # Errors
    /// [`StoreError::Configuration`], [`StoreError::Unavailable`], or [`StoreError::Schema`] where a
    /// newer release has written to it, or where it is behind and [`Migrate::Manual`] leaves that to
    /// the operator.
    pub async fn open(url: &str, options: OpenOptions) -> Result<Self, StoreError> {
        let queue = Arc::new(Queue::new(options.live_queue, options.bulk_queue));
        let limit_ms = options.operation_limit_ms;
        let place = Place::of_url(url, &options)?;
        let reconnects = Reconnects::default();
        let (reader, connectors, jobs, file) = match &place {
            Place::Sqlite(place) => {
                let first = place.first_writer().await?;
                bring_up_to_date(&first, Some(place), &options).await?;
                // Readers can only open a database in WAL mode while a writer has it open.
                let reader = place.readers(options.readers).await?;
                first.close().await?;
                let jobs = JobPool::Sqlite(place.jobs());
                (reader, vec![place.connector()], jobs, Some(place.file.clone()))
            }
            Place::Postgres(server) => {
                let first = open::postgres_admin(server).await?;
                primary::require_writable(&first).await?;
                bring_up_to_date(&first, None, &options).await?;
                writer::purge_receipts(&first).await?;
                first.close().await?;
                let reader = open::postgres_readers(server, &options, &reconnects).await?;
                let connectors = (0..options.writers.max(1))
                    .map(|_| open::postgres_connector(server, limit_ms, &reconnects))
                    .collect();
                let jobs = JobPool::Postgres(open::postgres_jobs(server, limit_ms, &reconnects));
                (reader, connectors, jobs, None)
            }
        };
        let step_limit = match &place {
            // A slow disk is waited for: what it has taken it has taken.
            Place::Sqlite(_) => None,
            Place::Postgres(_) => Some(Duration::from_millis(limit_ms)),
        };
        let mut tasks = vec![Tasks::start(&queue, connectors, step_limit)];
        let express = match &place {
            Place::Sqlite(_) => Arc::clone(&queue),
            Place::Postgres(server) => {
                let own = Arc::new(Queue::new(options.live_queue, options.bulk_queue));
                let connector = open::postgres_connector(server, limit_ms, &reconnects);
                tasks.push(Tasks::start(&own, vec![connector], step_limit));
                own
            }
        };
        let store = Self {
            inner: Arc::new(Inner {
                reader,
                writer: Writer::new(queue, limit_ms),
                express: Writer::new(express, limit_ms),
                tasks: Mutex::new(tasks),
                jobs,
                reconnects,
                file,
            }),
        };
        // A start does not fail for it: the statistics that there are go on holding.
        if let Err(error) = store.analyze().await {
            tracing::warn!(%error, "failed to refresh the query planner's statistics: searches may be slow");
        }
        Ok(store)
    }

    /// How a database stands to this release. Makes and changes nothing.
    ///
    /// # Errors
    /// As [`open`](Self::open).
    pub async fn schema(url: &str) -> Result<SchemaState, StoreError> {
        match Place::of_url(url, &OpenOptions::default())? {
            Place::Sqlite(place) if !place.file.exists() => Ok(SchemaState::absent()),
            Place::Sqlite(place) => look(place.writer().await?).await,
            Place::Postgres(server) => look(open::postgres_admin(&server).await?).await,
        }
    }

    /// What a database or its role lacks. Makes and changes nothing.
    ///
    /// # Errors
    /// [`StoreError::Configuration`], [`StoreError::Unavailable`].
    pub async fn unmet(url: &str) -> Result<Unmet, StoreError> {
        let Place::Postgres(server) = Place::of_url(url, &OpenOptions::default())? else {
            return Ok(Unmet::default());
        };
        let connection = open::postgres_admin(&server).await?;
        let unmet = prerequisites::check(&connection).await;
        connection.close().await?;
        unmet
    }

    /// Brings the schema up to date under the lock, as [`open`](Self::open) does, and no more.
    /// Gives what it was before.
    ///
    /// # Errors
    /// As [`open`](Self::open).
    pub async fn migrate(url: &str, copies: Option<Copies>) -> Result<SchemaState, StoreError> {
        let options = OpenOptions { copies, ..OpenOptions::default() };
        let (connection, place) = match Place::of_url(url, &options)? {
            Place::Sqlite(place) => (place.first_writer().await?, Some(place)),
            Place::Postgres(server) => (open::postgres_admin(&server).await?, None),
        };
        let before = bring_up_to_date(&connection, place.as_deref(), &options).await;
        connection.close().await?;
        before
    }

    /// The read-only pool. What the writer has answered, it sees.
    pub fn reader(&self) -> &DatabaseConnection {
        &self.inner.reader
    }

    /// The writer, through which all changes go.
    pub fn writer(&self) -> &Writer {
        &self.inner.writer
    }

    /// On PostgreSQL, a second writer for the few short writes between a captcha's request and its
    /// INVITE. Its writes are not ordered with those of [`writer`](Self::writer), so they must be safe
    /// beside another node's. On SQLite it is the same writer.
    pub fn express_writer(&self) -> &Writer {
        &self.inner.express
    }

    /// Whether a write reaches the disk: writes one.
    ///
    /// # Errors
    /// What stands in the way.
    pub async fn ping_writable(&self) -> Result<(), StoreError> {
        self.writer()
            .write(Lane::Live, |tx| {
                Box::pin(async move {
                    tx.execute_unprepared("UPDATE meta SET value = value + 1 WHERE key = 'ping'")
                        .await?;
                    Ok(())
                })
            })
            .await
    }

    /// The time that the database server has; none where the database is a file.
    ///
    /// # Errors
    /// Those of a read.
    pub async fn clock(&self) -> Result<Option<Micros>, StoreError> {
        let reader = self.reader();
        if reader.get_database_backend() != DbBackend::Postgres {
            return Ok(None);
        }
        let sql = "SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint AS now";
        let row = reader.query_one_raw(Statement::from_string(DbBackend::Postgres, sql)).await?;
        let now: Option<i64> = row.map(|row| row.try_get("", "now")).transpose()?;
        Ok(now.map(Micros))
    }

    /// Which kind of database it is, `sqlite` or `postgresql`, and how large, bytes.
    ///
    /// # Errors
    /// Those of a read.
    pub async fn size(&self) -> Result<(&'static str, u64), StoreError> {
        let reader = self.reader();
        let (kind, sql) = match reader.get_database_backend() {
            DbBackend::Postgres => {
                ("postgresql", "SELECT pg_database_size(current_database()) AS bytes")
            }
            _ => (
                "sqlite",
                "SELECT page_count * page_size AS bytes FROM pragma_page_count, pragma_page_size",
            ),
        };
        let statement = Statement::from_string(reader.get_database_backend(), sql);
        let row = reader.query_one_raw(statement).await?;
        let bytes: Option<i64> = row.map(|row| row.try_get("", "bytes")).transpose()?;
        Ok((kind, bytes.unwrap_or_default().unsigned_abs()))
    }

    /// Refreshes the planner's statistics, but for indexes of which enough is known. To be repeated from
    /// time to time: without them SQLite scans tables that it has an index for.
    ///
    /// # Errors
    /// Those of a write.
    pub async fn analyze(&self) -> Result<(), StoreError> {
        for sql in statistics::refreshing(self.reader()).await? {
            self.writer()
                .write_patiently(Lane::Bulk, move |tx| {
                    Box::pin(async move { Ok(tx.execute_unprepared(&sql).await.map(drop)?) })
                })
                .await?;
        }
        Ok(())
    }

    pub(crate) fn reconnects(&self) -> &Reconnects {
        &self.inner.reconnects
    }

    /// For the job library.
    pub fn job_pool(&self) -> &JobPool {
        &self.inner.jobs
    }

    /// The job library's pool, on SQLite.
    pub fn sqlite_pool(&self) -> Option<SqlitePool> {
        match &self.inner.jobs {
            JobPool::Sqlite(pool) => Some(pool.clone()),
            JobPool::Postgres(_) => None,
        }
    }

    /// The database's file, on SQLite.
    pub fn sqlite_file(&self) -> Option<&Path> {
        self.inner.file.as_deref()
    }

    /// Carries out what is queued, commits it and closes every connection. Further writes, of other
    /// clones too, are refused as [`StoreError::Closed`].
    ///
    /// # Errors
    /// A connection that does not close; everything acknowledged is safe all the same.
    pub async fn close(self) -> Result<(), StoreError> {
        futures_util::future::join_all(self.inner.tasks.lock().await.iter_mut().map(Tasks::close))
            .await;
        match &self.inner.jobs {
            JobPool::Sqlite(pool) => pool.close().await,
            JobPool::Postgres(pool) => pool.close().await,
        }
        self.inner.reader.close_by_ref().await?;
        Ok(())
    }
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Store").field("writer", &self.inner.writer).finish_non_exhaustive()
    }
}

async fn look(connection: DatabaseConnection) -> Result<SchemaState, StoreError> {
    let state = migration::state(&connection).await;
    connection.close().await?;
    state
}

/// Migrates what is behind, after a copy of what there is. Gives what it was before.
async fn bring_up_to_date(
    connection: &DatabaseConnection,
    place: Option<&SqlitePlace>,
    options: &OpenOptions,
) -> Result<SchemaState, StoreError> {
    let state = migration::state(connection).await?;
    if let Some(encoding) = prerequisites::wrong_encoding(connection).await? {
        if state.applied.is_empty() {
            return Err(StoreError::Configuration {
                what: format!("the encoding is {encoding}"),
                expected: "UTF8 (CREATE DATABASE … ENCODING 'UTF8' TEMPLATE template0)",
            });
        }
        tracing::warn!(%encoding, "the database is not UTF8, so requests with Chinese text may fail: back it up and restore it into a UTF8 database");
    }
    let Some(first) = state.pending.first() else { return Ok(state) };
    if options.migrate == Migrate::Manual {
        return Err(StoreError::Schema(format!(
            "{} is pending and `database.migrate` is `manual`: run `yunling migrate --config FILE`",
            state.pending.join(", ")
        )));
    }
    if let (Some(place), Some(copies), false) = (place, &options.copies, state.applied.is_empty()) {
        backup::before_migration(place, copies, first).await?;
    }
    if let Err(error) = migration::run(connection).await {
        let advice =
            if error.is_transient() { None } else { prerequisites::advice(connection).await };
        return Err(match advice {
            Some(advice) => StoreError::Schema(format!("{error}; {advice}")),
            None => error,
        });
    }
    Ok(state)
}
