use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use futures_util::future::BoxFuture;
use sea_orm::{DatabaseConnection, SqlxPostgresConnector, SqlxSqliteConnector};
use sqlx::postgres::{PgConnectOptions, PgListener, PgPoolOptions};
use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode, SqlitePoolOptions, SqliteSynchronous};
use sqlx::{AssertSqlSafe, ConnectOptions, PgConnection, PgPool, SqliteConnection, SqlitePool};
use yunling_domain::Micros;

use crate::db::backend::with_read_timeout;
use crate::db::primary::Reconnects;
use crate::db::{postgres_url, primary, sqlite};
use crate::writer::Connector;
use crate::{DatabaseTransaction, StoreError, Unavailability};

/// Options for opening the store. The defaults suit one node.
#[derive(Debug, Clone)]
pub struct OpenOptions {
    pub migrate: Migrate,
    /// Where an SQLite database is backed up before a migration; `None` for no backup.
    pub backups: Option<MigrationBackups>,
    /// The size of the read-only pool.
    pub readers: u32,
    /// The number of writer connections on PostgreSQL; SQLite has one. Several connections can lock
    /// rows in different orders. Under load, some transactions then wait a second for deadlock
    /// detection, and one operation in each is retried.
    pub writers: u32,
    /// The capacity of the live queue, and also of the queue for call endings. Beyond it, callers
    /// get [`StoreError::Overloaded`].
    pub live_queue: usize,
    /// The capacity of the bulk queue.
    pub bulk_queue: usize,
    /// How long SQLite waits for another process's lock.
    pub busy_timeout_ms: u64,
    /// The time after which an operation is aborted and rolled back.
    pub operation_limit_ms: u64,
}

/// How migrations are applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Migrate {
    /// Opening the store migrates it.
    Automatic,
    /// The operator runs `yunling migrate`. An outdated schema is refused.
    Manual,
}

/// Settings for the backup taken before a migration.
#[derive(Debug, Clone)]
pub struct MigrationBackups {
    /// Created if missing.
    pub dir: PathBuf,
    /// The time used in the backup's file name.
    pub now: Micros,
}

impl Default for OpenOptions {
    fn default() -> Self {
        Self {
            migrate: Migrate::Automatic,
            backups: None,
            readers: 4,
            writers: 1,
            live_queue: 8_192,
            bulk_queue: 64,
            busy_timeout_ms: 5_000,
            operation_limit_ms: 10_000,
        }
    }
}

#[derive(Debug, Clone)]
pub(crate) enum DatabaseLocation {
    Sqlite(Box<SqliteLocation>),
    Postgres(Box<PgConnectOptions>),
}

/// An SQLite file and its connection options.
#[derive(Debug, Clone)]
pub(crate) struct SqliteLocation {
    pub(crate) file: PathBuf,
    options: SqliteConnectOptions,
    busy_timeout: Duration,
}

/// Prepared statements cached per connection; more than this crate has.
const STATEMENT_CACHE_CAPACITY: usize = 256;
/// The size to which the write-ahead log is truncated after a checkpoint.
const WAL_SIZE_LIMIT_BYTES: &str = "67108864";
const SQLITE_ACQUIRE_TIMEOUT: Duration = Duration::from_secs(10);
/// Long enough to ride out a server restart. A longer outage is reported to the caller.
const POSTGRES_ACQUIRE_TIMEOUT: Duration = Duration::from_secs(3);
/// A connection that was idle for this long is checked before use.
const PING_AFTER_IDLE: Duration = Duration::from_millis(250);
/// How long a statement waits for a row lock. It is longer than PostgreSQL's deadlock detection (1
/// s) and shorter than the operation limit.
const LOCK_TIMEOUT_MS: u64 = 5_000;

/// How many times startup retries a file that other processes are also opening.
const MAX_OPEN_RETRIES: u32 = 200;
const OPEN_RETRY_INTERVAL: Duration = Duration::from_millis(25);

impl DatabaseLocation {
    pub(crate) fn from_url(url: &str, options: &OpenOptions) -> Result<Self, StoreError> {
        if url.starts_with("sqlite:") {
            Ok(Self::Sqlite(Box::new(SqliteLocation::from_url(url, options)?)))
        } else if url.starts_with("postgres:") || url.starts_with("postgresql:") {
            Ok(Self::Postgres(Box::new(postgres_url::options(url)?)))
        } else {
            Err(StoreError::Configuration {
                detail: format!("url {url:?}"),
                expected: "sqlite://path/to/file.db or postgres://user@host/database",
            })
        }
    }
}

impl SqliteLocation {
    fn from_url(url: &str, options: &OpenOptions) -> Result<Self, StoreError> {
        let invalid = |detail: String| StoreError::Configuration {
            detail,
            expected: "sqlite://path/to/file.db, a file",
        };
        let parsed = SqliteConnectOptions::from_str(url)
            .map_err(|error| invalid(format!("url {url:?}: {error}")))?;
        let file = parsed.get_filename().to_owned();
        if url.contains(":memory:") || url.contains("mode=memory") || file.as_os_str().is_empty() {
            return Err(invalid(format!("url {url:?} names no file")));
        }
        let busy_timeout = Duration::from_millis(options.busy_timeout_ms);
        let options = parsed
            .journal_mode(SqliteJournalMode::Wal)
            .synchronous(SqliteSynchronous::Full)
            .busy_timeout(busy_timeout)
            .foreign_keys(true)
            .statement_cache_capacity(STATEMENT_CACHE_CAPACITY)
            .pragma("journal_size_limit", WAL_SIZE_LIMIT_BYTES)
            .disable_statement_logging();
        Ok(Self { file, options, busy_timeout })
    }

    /// Opens one writable connection, creating the file if it is missing.
    pub(crate) async fn writer(&self) -> Result<DatabaseConnection, StoreError> {
        let pool = SqlitePoolOptions::new()
            .max_connections(1)
            .min_connections(0)
            .idle_timeout(None)
            .max_lifetime(None)
            .test_before_acquire(false)
            .acquire_timeout(SQLITE_ACQUIRE_TIMEOUT)
            .connect_with(self.options.clone().create_if_missing(true))
            .await;
        pool.map(SqlxSqliteConnector::from_sqlx_sqlite_pool)
            .map_err(|error| StoreError::from_sqlx(&error))
    }

    /// Opens the writable connection at startup, retrying while other processes switch the file's
    /// journal mode. SQLite reports that as locked at once, regardless of `busy_timeout`.
    pub(crate) async fn startup_writer(&self) -> Result<DatabaseConnection, StoreError> {
        if let Some(parent) = self.file.parent().filter(|parent| !parent.as_os_str().is_empty()) {
            std::fs::create_dir_all(parent).map_err(|error| StoreError::Configuration {
                detail: format!("url: cannot create the folder {}: {error}", parent.display()),
                expected: "a folder that this process may write to",
            })?;
        }
        let mut retries_left = MAX_OPEN_RETRIES;
        loop {
            match self.writer().await {
                Err(StoreError::Unavailable { reason: Unavailability::Locked, .. })
                    if retries_left > 0 =>
                {
                    retries_left -= 1;
                    tokio::time::sleep(OPEN_RETRY_INTERVAL).await;
                }
                other => return other,
            }
        }
    }

    /// Opens one connection to an existing file, for work outside the writer.
    pub(crate) async fn standalone_connection(&self) -> Result<SqliteConnection, StoreError> {
        let options = self.options.clone().create_if_missing(false);
        options.connect().await.map_err(|error| StoreError::from_sqlx(&error))
    }

    pub(crate) async fn readers(&self, connections: u32) -> Result<DatabaseConnection, StoreError> {
        let pool = SqlitePoolOptions::new()
            .max_connections(connections.max(1))
            .idle_timeout(None)
            .max_lifetime(None)
            .test_before_acquire(false)
            .acquire_timeout(SQLITE_ACQUIRE_TIMEOUT)
            .connect_with(self.options.clone().read_only(true).pragma("query_only", "ON"))
            .await;
        pool.map(SqlxSqliteConnector::from_sqlx_sqlite_pool)
            .map_err(|error| StoreError::from_sqlx(&error))
    }

    /// Creates the job library's pool. It writes outside the writer, so its transactions must be
    /// short.
    pub(crate) fn job_pool(&self) -> SqlitePool {
        SqlitePoolOptions::new()
            .max_connections(4)
            .acquire_timeout(SQLITE_ACQUIRE_TIMEOUT)
            .test_before_acquire(false)
            .after_release(|connection, _| Box::pin(roll_back_if_open(connection)))
            .connect_lazy_with(self.options.clone())
    }

    pub(crate) fn connector(&self) -> Connector {
        let location = self.clone();
        Connector::new(move || {
            let location = location.clone();
            Box::pin(async move { location.direct_writer() })
        })
    }

    /// Opens the writer's connection. Savepoint journals stay in memory, because every operation is
    /// bounded.
    fn direct_writer(&self) -> Result<DatabaseTransaction, StoreError> {
        let connection = rusqlite::Connection::open(&self.file)?;
        connection.busy_timeout(self.busy_timeout)?;
        connection.set_prepared_statement_cache_capacity(STATEMENT_CACHE_CAPACITY);
        let settings = format!(
            "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA foreign_keys = ON; \
             PRAGMA journal_size_limit = {WAL_SIZE_LIMIT_BYTES}; PRAGMA temp_store = MEMORY"
        );
        sqlite::execute_script(&connection, &settings)?;
        Ok(DatabaseTransaction::sqlite(connection))
    }
}

/// Returns whether a released connection may be reused. A connection still in a transaction (for
/// example, after a commit failed on a full disk) would hold the only write lock for ever, so it is
/// rolled back and discarded.
async fn roll_back_if_open(connection: &mut SqliteConnection) -> Result<bool, sqlx::Error> {
    let was_open = sqlx::query("ROLLBACK").execute(connection).await.is_ok();
    if was_open {
        tracing::warn!("abandoned a job's open transaction");
    }
    Ok(!was_open)
}

/// Appends the schemas of the job library's extensions to the search path, if they are not on it.
const ADD_EXTENSION_SCHEMAS_SQL: &str = "SELECT set_config('search_path', concat_ws(', ', \
    nullif(current_setting('search_path'), ''), string_agg(DISTINCT quote_ident(n.nspname), ', ')), false) \
    FROM pg_extension e JOIN pg_namespace n ON n.oid = e.extnamespace \
    WHERE e.extname IN ('hstore', 'pgcrypto') AND n.nspname <> ALL (current_schemas(true))";

/// Returns SQL that sets server-side timeouts, so that a process that freezes or vanishes
/// mid-transaction does not block other nodes.
fn timeouts_sql(limit_ms: u64) -> String {
    let (lock_ms, idle_ms) = (LOCK_TIMEOUT_MS.min(limit_ms), 2 * limit_ms);
    format!(
        "SET statement_timeout = {limit_ms}; SET lock_timeout = {lock_ms}; \
         SET idle_in_transaction_session_timeout = {idle_ms};"
    )
}

fn base_pool_options() -> PgPoolOptions {
    PgPoolOptions::new().acquire_timeout(POSTGRES_ACQUIRE_TIMEOUT).test_before_acquire(false)
}

/// Returns options for a pool that stays on the primary and runs `setup` on each new connection.
fn pool_on_primary(setup: String, reconnects: Reconnects) -> PgPoolOptions {
    base_pool_options()
        .after_connect(move |connection, _| {
            let setup = setup.clone();
            Box::pin(async move {
                primary::refuse_standby(connection).await?;
                set_up(connection, setup).await
            })
        })
        .before_acquire(move |connection, metadata| {
            let is_stale = reconnects.is_stale(metadata.age);
            Box::pin(
                async move { Ok(!is_stale && ping_if_idle(connection, metadata.idle_for).await?) },
            )
        })
}

/// Applies session settings as SQL, because PgBouncer refuses or drops settings that are sent as
/// startup parameters.
async fn set_up(connection: &mut PgConnection, setup: String) -> Result<(), sqlx::Error> {
    sqlx::Executor::execute(connection, AssertSqlSafe(setup)).await.map(drop)
}

/// The `application_name` of sessions that other nodes may terminate. Migrations use another.
pub(crate) const APPLICATION_NAME: &str = "yunling";

fn with_application_name(server: &PgConnectOptions) -> PgConnectOptions {
    server.clone().application_name(APPLICATION_NAME)
}

/// Boxed, so that the driver's handshake is compiled here and not in each calling crate.
fn connect(
    pool: PgPoolOptions,
    server: PgConnectOptions,
) -> BoxFuture<'static, Result<DatabaseConnection, StoreError>> {
    Box::pin(async {
        let pool =
            pool.connect_with(server).await.map_err(|error| StoreError::from_sqlx(&error))?;
        Ok(SqlxPostgresConnector::from_sqlx_postgres_pool(pool))
    })
}

/// Opens one connection without timeouts, to inspect or migrate the schema.
pub(crate) async fn postgres_admin(
    server: &PgConnectOptions,
) -> Result<DatabaseConnection, StoreError> {
    connect(
        base_pool_options().max_connections(1),
        server.clone().application_name("yunling migrate"),
    )
    .await
}

/// Opens the read-only pool.
pub(crate) async fn postgres_readers(
    server: &PgConnectOptions,
    options: &OpenOptions,
    reconnects: &Reconnects,
) -> Result<DatabaseConnection, StoreError> {
    let setup =
        timeouts_sql(options.operation_limit_ms) + " SET default_transaction_read_only = on;";
    let pool = pool_on_primary(setup, reconnects.clone()).max_connections(options.readers.max(1));
    connect(pool, with_application_name(server)).await
}

/// Pings only idle connections. The pool already checks each one on release, and a second check
/// would double the time of a read.
async fn ping_if_idle(connection: &mut PgConnection, idle: Duration) -> Result<bool, sqlx::Error> {
    if idle >= PING_AFTER_IDLE {
        sqlx::Connection::ping(connection).await?;
    }
    Ok(true)
}

/// Creates the job library's pool, which bypasses the writer.
pub(crate) fn postgres_jobs(
    server: &PgConnectOptions,
    limit_ms: u64,
    reconnects: &Reconnects,
) -> PgPool {
    pool_on_primary(timeouts_sql(limit_ms) + ADD_EXTENSION_SCHEMAS_SQL, reconnects.clone())
        .max_connections(3)
        .connect_lazy_with(with_application_name(server))
}

/// Opens a connection to the server of `base_pool` that listens on these channels.
pub(crate) async fn postgres_listener(
    base_pool: &PgPool,
    channels: &[&str],
) -> Result<PgListener, StoreError> {
    let listening = async {
        // A separate pool, because the listener holds its connection for ever.
        let pool = PgPoolOptions::clone(base_pool.options())
            .max_connections(1)
            .idle_timeout(None)
            .max_lifetime(None)
            .connect_with(PgConnectOptions::clone(&base_pool.connect_options()))
            .await?;
        let mut listener = PgListener::connect_with(&pool).await?;
        // The caller must learn when the connection is lost.
        listener.eager_reconnect(false);
        for channel in channels {
            listener.listen(channel).await?;
        }
        Ok::<_, sqlx::Error>(listener)
    };
    listening.await.map_err(|error| StoreError::from_sqlx(&error))
}

/// Forces index lookups, because a prepared plan that scans a small table would be reused as the
/// table grows. JIT is off because an unavoidable scan then appears costly enough to trigger it.
const WRITER_PLANNER_SETTINGS: &str = " SET enable_seqscan = off; SET jit = off;";

/// Returns the connector for one PostgreSQL writer connection. The writer itself detects a lost
/// connection.
pub(crate) fn postgres_connector(
    server: &PgConnectOptions,
    limit_ms: u64,
    reconnects: &Reconnects,
) -> Connector {
    let server = with_application_name(server);
    Connector::new(move || {
        let server = server.clone();
        Box::pin(async move {
            let setup = timeouts_sql(limit_ms) + WRITER_PLANNER_SETTINGS;
            let pool = base_pool_options()
                .max_connections(1)
                .idle_timeout(None)
                .max_lifetime(None)
                .after_connect(move |connection, _| Box::pin(set_up(connection, setup.clone())));
            // The pool only retries the connection attempt, for example during a server restart.
            let pooled = pool.connect_lazy_with(server).acquire().await;
            let pooled = pooled.map_err(|error| StoreError::from_sqlx(&error))?;
            let connection = DatabaseTransaction::postgres(pooled.detach());
            with_read_timeout(primary::require_writable(&connection)).await?;
            Ok(connection)
        })
    })
    .with_reconnects(reconnects.clone())
}
