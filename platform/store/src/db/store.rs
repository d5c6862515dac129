use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use sea_orm::{ConnectionTrait, DatabaseConnection, DbBackend, Statement};
use sqlx::{PgPool, SqlitePool};
use tokio::sync::Mutex;
use yunling_domain::Micros;

use crate::db::open::{DatabaseLocation, SqliteLocation};
use crate::db::prerequisites::UnmetPrerequisites;
use crate::db::primary::Reconnects;
use crate::db::{backend, backup, open, prerequisites, primary, statistics};
use crate::writer::{Queue, WriterTasks};
use crate::{
    Migrate, MigrationBackups, OpenOptions, SchemaState, StoreError, Unavailability, WritePriority,
    Writer, migration, writer,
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
    claims: Writer,
    tasks: Mutex<Vec<WriterTasks>>,
    jobs: JobPool,
    reconnects: Reconnects,
    /// The database file, on SQLite.
    file: Option<PathBuf>,
}

/// A pool for the job library's own statements, which bypass the writer.
#[derive(Debug, Clone)]
pub enum JobPool {
    Sqlite(SqlitePool),
    Postgres(PgPool),
}

impl Store {
    /// Opens `sqlite://path` or `postgres://…`. Creates anything missing, migrates under a lock,
    /// and starts the writer.
    ///
    /// # Errors
    /// [`StoreError::Configuration`] or [`StoreError::Unavailable`]. [`StoreError::Schema`] if the
    /// schema is from a newer release, or is outdated under [`Migrate::Manual`].
    pub fn open(url: &str, options: OpenOptions) -> BoxFuture<'_, Result<Self, StoreError>> {
        // An `async fn` is compiled in each crate that awaits it, here with both database drivers.
        Box::pin(Self::connect(url, options))
    }

    async fn connect(url: &str, options: OpenOptions) -> Result<Self, StoreError> {
        let new_queue = || Arc::new(Queue::new(options.live_queue, options.bulk_queue));
        let queue = new_queue();
        let limit_ms = options.operation_limit_ms;
        let location = DatabaseLocation::from_url(url, &options)?;
        let reconnects = Reconnects::default();
        let (mut express, mut claims) = (Arc::clone(&queue), Arc::clone(&queue));
        let (mut reader, tasks, jobs, file) = match &location {
            DatabaseLocation::Sqlite(location) => {
                let setup_connection = location.startup_writer().await?;
                migrate_if_needed(&setup_connection, Some(location), &options).await?;
                // Readers can only open a database in WAL mode while a writer has it open.
                let reader = location.readers(options.readers).await?;
                setup_connection.close().await?;
                let jobs = JobPool::Sqlite(location.job_pool());
                let task = WriterTasks::start_thread(&queue, location.connector())
                    .map_err(|error| StoreError::unavailable(Unavailability::CannotOpen, error))?;
                (reader, vec![task], jobs, Some(location.file.clone()))
            }
            DatabaseLocation::Postgres(server) => {
                let setup_connection = open::postgres_admin(server).await?;
                primary::require_writable(&setup_connection).await?;
                migrate_if_needed(&setup_connection, None, &options).await?;
                writer::purge_receipts(&setup_connection).await?;
                setup_connection.close().await?;
                let reader = open::postgres_readers(server, &options, &reconnects).await?;
                let start = |queue: &Arc<Queue>, writers: u32| {
                    let connectors = (0..writers)
                        .map(|_| open::postgres_connector(server, limit_ms, &reconnects))
                        .collect();
                    WriterTasks::start(queue, connectors, Duration::from_millis(limit_ms))
                };
                (express, claims) = (new_queue(), new_queue());
                let tasks = vec![
                    start(&queue, options.writers.max(1)),
                    start(&express, 1),
                    start(&claims, 1),
                ];
                let jobs = JobPool::Postgres(open::postgres_jobs(server, limit_ms, &reconnects));
                (reader, tasks, jobs, None)
            }
        };
        reader.set_metric_callback(|info| backend::record_statement("reader", &info.statement.sql));
        let store = Self {
            inner: Arc::new(Inner {
                reader,
                writer: Writer::new(queue, limit_ms),
                express: Writer::new(express, limit_ms),
                claims: Writer::new(claims, limit_ms),
                tasks: Mutex::new(tasks),
                jobs,
                reconnects,
                file,
            }),
        };
        // Not fatal, because the existing statistics still apply.
        if let Err(error) = store.analyze().await {
            tracing::warn!(%error, "failed to refresh the query planner's statistics: searches may be slow");
        }
        Ok(store)
    }

    /// Compares the database's schema with this release's, without changing anything.
    ///
    /// # Errors
    /// See [`open`](Self::open).
    pub async fn schema(url: &str) -> Result<SchemaState, StoreError> {
        match DatabaseLocation::from_url(url, &OpenOptions::default())? {
            DatabaseLocation::Sqlite(location) if !location.file.exists() => {
                Ok(SchemaState::absent())
            }
            DatabaseLocation::Sqlite(location) => read_schema_state(location.writer().await?).await,
            DatabaseLocation::Postgres(server) => {
                read_schema_state(open::postgres_admin(&server).await?).await
            }
        }
    }

    /// Returns the unmet prerequisites of the database and its role, without changing anything.
    ///
    /// # Errors
    /// [`StoreError::Configuration`] or [`StoreError::Unavailable`].
    pub async fn check_prerequisites(url: &str) -> Result<UnmetPrerequisites, StoreError> {
        let DatabaseLocation::Postgres(server) =
            DatabaseLocation::from_url(url, &OpenOptions::default())?
        else {
            return Ok(UnmetPrerequisites::default());
        };
        let connection = open::postgres_admin(&server).await?;
        let unmet = prerequisites::check(&connection).await;
        connection.close().await?;
        unmet
    }

    /// Runs only the migration step of [`open`](Self::open). Returns the previous schema state.
    ///
    /// # Errors
    /// See [`open`](Self::open).
    pub async fn migrate(
        url: &str,
        backups: Option<MigrationBackups>,
    ) -> Result<SchemaState, StoreError> {
        let options = OpenOptions { backups, ..OpenOptions::default() };
        let (connection, location) = match DatabaseLocation::from_url(url, &options)? {
            DatabaseLocation::Sqlite(location) => {
                (location.startup_writer().await?, Some(location))
            }
            DatabaseLocation::Postgres(server) => (open::postgres_admin(&server).await?, None),
        };
        let before = migrate_if_needed(&connection, location.as_deref(), &options).await;
        connection.close().await?;
        before
    }

    /// Returns the read-only pool, which sees every write that the writer has acknowledged.
    pub fn reader(&self) -> &DatabaseConnection {
        &self.inner.reader
    }

    /// Returns the writer, through which all changes go.
    pub fn writer(&self) -> &Writer {
        &self.inner.writer
    }

    /// Returns PostgreSQL's second writer, for the few short writes between the request for a
    /// verification-code call and its INVITE. Its writes are not ordered with those of
    /// [`writer`](Self::writer), so they must be as safe under concurrency as another node's. On
    /// SQLite it is the same writer.
    pub fn express_writer(&self) -> &Writer {
        &self.inner.express
    }

    /// Like [`express_writer`](Self::express_writer), for the dispatcher's claims. A verification
    /// code that shared a claim's commit would start behind hundreds of batch calls.
    pub fn claim_writer(&self) -> &Writer {
        &self.inner.claims
    }

    /// Checks that the database is writable by committing a small write.
    pub async fn ping_writable(&self) -> Result<(), StoreError> {
        self.writer()
            .write(WritePriority::Live, |tx| {
                Box::pin(async move {
                    tx.execute_unprepared("UPDATE meta SET value = value + 1 WHERE key = 'ping'")
                        .await?;
                    Ok(())
                })
            })
            .await
    }

    /// Returns the database server's time, or `None` on SQLite.
    pub async fn server_time(&self) -> Result<Option<Micros>, StoreError> {
        let reader = self.reader();
        if reader.get_database_backend() != DbBackend::Postgres {
            return Ok(None);
        }
        let sql = "SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint AS now";
        let row = reader.query_one_raw(Statement::from_string(DbBackend::Postgres, sql)).await?;
        let now: Option<i64> = row.map(|row| row.try_get("", "now")).transpose()?;
        Ok(now.map(Micros))
    }

    /// Returns the database kind (`sqlite` or `postgresql`) and its size in bytes.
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

    /// Refreshes the planner's statistics, except for indexes that are already large. Call this
    /// periodically: without statistics, SQLite scans tables that have a suitable index.
    pub async fn analyze(&self) -> Result<(), StoreError> {
        for sql in statistics::refresh_statements(self.reader()).await? {
            self.writer()
                .write_with_backpressure(WritePriority::Bulk, move |tx| {
                    Box::pin(async move { Ok(tx.execute_unprepared(&sql).await.map(drop)?) })
                })
                .await?;
        }
        Ok(())
    }

    pub(crate) fn reconnects(&self) -> &Reconnects {
        &self.inner.reconnects
    }

    pub fn job_pool(&self) -> &JobPool {
        &self.inner.jobs
    }

    /// Returns the job library's pool, on SQLite.
    pub fn sqlite_pool(&self) -> Option<SqlitePool> {
        match &self.inner.jobs {
            JobPool::Sqlite(pool) => Some(pool.clone()),
            JobPool::Postgres(_) => None,
        }
    }

    /// Returns the database file, on SQLite.
    pub fn sqlite_file(&self) -> Option<&Path> {
        self.inner.file.as_deref()
    }

    /// Commits the queued writes and closes every connection. Later writes, from any clone, fail
    /// with [`StoreError::Closed`].
    ///
    /// # Errors
    /// Fails if a connection cannot be closed. Acknowledged writes are still durable.
    pub async fn close(self) -> Result<(), StoreError> {
        futures_util::future::join_all(
            self.inner.tasks.lock().await.iter_mut().map(WriterTasks::close),
        )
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

async fn read_schema_state(connection: DatabaseConnection) -> Result<SchemaState, StoreError> {
    let state = migration::state(&connection).await;
    connection.close().await?;
    state
}

/// Applies pending migrations, after a backup if one is configured. Returns the previous schema
/// state.
async fn migrate_if_needed(
    connection: &DatabaseConnection,
    location: Option<&SqliteLocation>,
    options: &OpenOptions,
) -> Result<SchemaState, StoreError> {
    let state = migration::state(connection).await?;
    if let Some(encoding) = prerequisites::wrong_encoding(connection).await? {
        if state.applied.is_empty() {
            return Err(StoreError::Configuration {
                detail: format!("the encoding is {encoding}"),
                expected: "UTF8 (CREATE DATABASE … ENCODING 'UTF8' TEMPLATE template0)",
            });
        }
        tracing::warn!(%encoding, "the database is not UTF8, so requests with Chinese text may fail: back it up and restore it into a UTF8 database");
    }
    let Some(first_pending) = state.pending.first() else { return Ok(state) };
    if options.migrate == Migrate::Manual {
        return Err(StoreError::Schema(format!(
            "{} is pending and `database.migrate` is `manual`: run `yunling migrate --config FILE`",
            state.pending.join(", ")
        )));
    }
    if let (Some(location), Some(backups), false) =
        (location, &options.backups, state.applied.is_empty())
    {
        backup::before_migration(location, backups, first_pending).await?;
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
