//! Fills a database with CDRs, for `cargo xtask bench cdr`.
//!
//! `cargo run -p yunling-store --example fill_cdrs DATABASE_URL ROWS ACCOUNT APPLICATION`
//!
//! Of every four rows, one is a notice, one a batch call and two the legs of a click-to-call, whose
//! first leg goes to one of 200 agents in ten queues. One row in a thousand uses the trunk `rare`.
//! There are a million callees, ten caller IDs, two applications and one request per thousand rows.
//! The rows always span one year.

use sqlx::pool::PoolConnection;
use sqlx::{AssertSqlSafe, Executor as _, Postgres, Sqlite};
use yunling_store::{JobPool, OpenOptions, Store};

type BoxError = Box<dyn std::error::Error>;

const ROWS_PER_STATEMENT: u64 = 20_000;
/// The end of the generated year: 2026-11-24.
const END_US: u64 = 1_795_500_000_000_000;
const YEAR_US: u64 = 365 * 24 * 3_600 * 1_000_000;

#[tokio::main]
async fn main() -> Result<(), BoxError> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [url, rows, account, application] = arguments.as_slice() else {
        return Err("expected DATABASE_URL ROWS ACCOUNT APPLICATION".into());
    };
    let rows: u64 = rows.parse()?;
    let store = Store::open(url, OpenOptions::default()).await?;
    let mut database = match store.job_pool() {
        JobPool::Sqlite(pool) => Connection::Sqlite(pool.acquire().await?),
        JobPool::Postgres(pool) => Connection::Postgres(pool.acquire().await?),
    };
    let indexes = database.indexes().await?;
    for (name, _) in &indexes {
        database.run(&format!("DROP INDEX \"{name}\"")).await?;
    }
    let mut from = 0;
    while from < rows {
        let to = (from + ROWS_PER_STATEMENT).min(rows);
        for sql in statements(from, to, YEAR_US / rows.max(1)) {
            let sql = sql.replace("ACCOUNT", account).replace("APPLICATION", application);
            database.run(&sql).await?;
        }
        from = to;
        if from % 1_000_000 == 0 {
            eprintln!("{from} rows");
        }
    }
    eprintln!("indexes");
    for (_, definition) in &indexes {
        database.run(definition).await?;
    }
    database.analyze().await?;
    drop(database);
    store.close().await?;
    Ok(())
}

/// A single connection, so that session settings persist.
enum Connection {
    Sqlite(PoolConnection<Sqlite>),
    Postgres(PoolConnection<Postgres>),
}

impl Connection {
    async fn run(&mut self, sql: &str) -> Result<(), BoxError> {
        // The SQL contains only numbers and names from the command line.
        match self {
            Self::Sqlite(connection) => {
                connection.execute(AssertSqlSafe(sql)).await?;
            }
            Self::Postgres(connection) => {
                connection.execute(AssertSqlSafe(sql)).await?;
            }
        }
        Ok(())
    }

    /// Returns the names and definitions of the filled tables' indexes, except those of keys.
    /// Building them at the end takes a tenth of the time.
    async fn indexes(&mut self) -> Result<Vec<(String, String)>, BoxError> {
        match self {
            Self::Sqlite(connection) => {
                let sql = "SELECT name, sql FROM sqlite_master WHERE type = 'index' \
                           AND sql IS NOT NULL AND tbl_name IN ('call', 'talk', 'request')";
                Ok(sqlx::query_as(sql).fetch_all(&mut **connection).await?)
            }
            Self::Postgres(connection) => {
                // Building an index takes longer than a node's statement timeout.
                connection.execute("SET statement_timeout = 0").await?;
                let sql = "SELECT indexname::text, indexdef FROM pg_indexes \
                           WHERE schemaname = current_schema() \
                           AND tablename IN ('call', 'talk', 'request') \
                           AND indexname NOT IN (SELECT conname FROM pg_constraint)";
                Ok(sqlx::query_as(sql).fetch_all(&mut **connection).await?)
            }
        }
    }

    /// Updates the planner's statistics.
    async fn analyze(&mut self) -> Result<(), BoxError> {
        match self {
            // As a node does while its tables are small.
            Self::Sqlite(_) => self.run("PRAGMA analysis_limit = 1000; ANALYZE").await,
            Self::Postgres(_) => {
                // Autovacuum does this on a production server.
                self.run("VACUUM ANALYZE").await?;
                self.run("CHECKPOINT").await
            }
        }
    }
}

/// Builds the statements that insert rows `from..to`, `step_us` apart. They are valid on both
/// databases.
fn statements(from: u64, to: u64, step_us: u64) -> [String; 3] {
    let begin_us = END_US - YEAR_US;
    let conversation = "'CV1000020260101000000' || substr(CAST(10000000000000 + n - \
                        (CASE WHEN n % 4 = 3 THEN 1 ELSE 0 END) AS TEXT), 2)";
    let request = "'RQ1000020260101000000' || substr(CAST(10000000000000 + n / 1000 AS TEXT), 2)";
    let application = "CASE WHEN n % 8 < 4 THEN 'APPLICATION' ELSE 'another' END";
    let series = |first: u64, last: u64| {
        format!(
            "WITH RECURSIVE numbers (n) AS (SELECT CAST({first} AS BIGINT) \
             UNION ALL SELECT n + 1 FROM numbers WHERE n + 1 < {last})"
        )
    };
    let requests = format!(
        "INSERT INTO request (id, account, application, kind, state, spec, to_raw, userdata, urls, \
         api_version, created_at) {} SELECT {request}, 'ACCOUNT', 'APPLICATION', 'batch', \
         'finished', '{{}}', '', 'order ' || n, '{{}}', 'v', {begin_us} FROM numbers \
         WHERE n % 1000 = 0",
        series(from, to)
    );
    let calls = format!(
        "INSERT INTO \"call\" (call_id, conversation_id, request_id, account, application, kind, \
         from_number, to_number, trunk, started_at, ring_at, answered_at, ended_at, duration_s, \
         result, reason, cause, sip_code, leg, bye_type, hangup_reason, agent, queue) {} \
         SELECT 'CA1000020260101000000' || substr(CAST(10000000000000 + n AS TEXT), 2), \
         {conversation}, {request}, 'ACCOUNT', {application}, \
         CASE n % 4 WHEN 0 THEN 'notice' WHEN 1 THEN 'batch' ELSE 'click' END, \
         '+861080001' || CAST(100 + n % 10 AS TEXT), \
         '+86138' || substr(CAST(100000000 + (n * 2654435761) % 1000000 AS TEXT), 2), \
         CASE WHEN n % 1000 = 0 THEN 'rare' ELSE 'carrier' END, \
         at, at + 2000000, CASE WHEN answered = 1 THEN at + 6000000 ELSE NULL END, at + 36000000, \
         answered * 30, 1 - answered, CASE WHEN answered = 1 THEN NULL ELSE 1 END, \
         CASE WHEN answered = 1 THEN 'completed' ELSE 'no-answer' END, \
         CASE WHEN answered = 1 THEN 200 ELSE 480 END, CASE WHEN n % 4 = 3 THEN 1 ELSE 0 END, \
         CASE WHEN n % 4 < 2 THEN NULL WHEN answered = 1 THEN 4 ELSE 2 END, 'remote_bye', \
         CASE WHEN n % 4 = 2 THEN CAST(1000 + (n / 4) % 200 AS TEXT) END, \
         CASE WHEN n % 4 = 2 THEN 'queue-' || ((n / 4) % 10) END \
         FROM (SELECT n, {begin_us} + n * {step_us} AS at, \
               CASE WHEN (n / 4) % 5 = 0 THEN 0 ELSE 1 END AS answered FROM numbers) AS seeded",
        series(from, to)
    );
    let conversation_ends = format!(
        "INSERT INTO talk (conversation_id, account, application, request_id, bye_type, ended_by, \
         hangup_reason, ended_at) {} SELECT {conversation}, 'ACCOUNT', {application}, {request}, \
         CASE WHEN (n / 4) % 5 = 0 THEN 2 ELSE 4 END, 'callee', 'remote_bye', \
         {begin_us} + n * {step_us} + 36000000 FROM numbers WHERE n % 4 = 3",
        series(from, to)
    );
    [requests, calls, conversation_ends]
}
