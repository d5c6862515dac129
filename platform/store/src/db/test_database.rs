//! Test databases for all crates, since only this crate connects to database servers.
//!
//! `YUNLING_TEST_DATABASE` holds the URL of a PostgreSQL server on which tests may create
//! databases. Without it, tests use SQLite, so the same test runs on both.
use std::path::Path;

use aws_lc_rs::rand;
use sqlx::postgres::PgConnectOptions;
use sqlx::{ConnectOptions, Connection, Executor, PgConnection};

use crate::{OpenOptions, Store};

pub const SERVER_ENV_VAR: &str = "YUNLING_TEST_DATABASE";

const SERVER_RESPONDS: &str = "the tests' database server accepts statements";

/// Returns the URL of a new database: a file in `dir`, or a database on the server. It is discarded
/// with the directory or the server.
///
/// # Panics
/// Panics if the server is unusable.
pub async fn fresh(dir: &Path) -> String {
    match std::env::var(SERVER_ENV_VAR) {
        Ok(server) => fresh_on(&server).await,
        Err(_) => format!("sqlite://{}", dir.join("yunling.db").display()),
    }
}

/// Like [`fresh`], for tests that do not need an empty schema. On PostgreSQL, where migrating takes
/// a second, it copies a template that is migrated once per test run.
///
/// # Panics
/// Panics if the server is unusable.
pub async fn migrated(dir: &Path) -> String {
    let (Ok(server), Ok(run)) = (std::env::var(SERVER_ENV_VAR), std::env::var("NEXTEST_RUN_ID"))
    else {
        return fresh(dir).await;
    };
    let template = format!("template_{}", run.replace('-', ""));
    let mut connection = connect(&server).await;
    // Each test is a process, so the server decides which one creates the template.
    execute(&mut connection, "SELECT pg_advisory_lock(1)".to_owned()).await;
    let found = sqlx::query("SELECT FROM pg_database WHERE datname = $1").bind(&template);
    if found.fetch_optional(&mut connection).await.expect(SERVER_RESPONDS).is_none() {
        execute(&mut connection, format!("CREATE DATABASE {template}")).await;
        let url = database_url(&server, &template);
        let store = Store::open(&url, OpenOptions::default()).await;
        store.expect("an empty database can be migrated").close().await.expect(SERVER_RESPONDS);
    }
    execute(&mut connection, "SELECT pg_advisory_unlock(1)".to_owned()).await;
    copy(connection, &server, &template).await
}

/// Creates a database on `server` (`postgres://user@host:port/…`) and returns its URL.
///
/// # Panics
/// Panics if the server is unusable.
pub async fn fresh_on(server: &str) -> String {
    copy(connect(server).await, server, "template1").await
}

async fn copy(mut connection: PgConnection, server: &str, template: &str) -> String {
    let mut bytes = [0; 8];
    rand::fill(&mut bytes).expect("the operating system gives random bytes");
    let name = format!("test_{}", hex::encode(bytes));
    execute(&mut connection, format!("CREATE DATABASE {name} TEMPLATE {template}")).await;
    connection.close().await.expect(SERVER_RESPONDS);
    database_url(server, &name)
}

async fn connect(server: &str) -> PgConnection {
    let options: PgConnectOptions = server.parse().expect("the server's address is a URL");
    options.connect().await.expect(SERVER_RESPONDS)
}

async fn execute(connection: &mut PgConnection, sql: String) {
    connection.execute(sqlx::AssertSqlSafe(sql)).await.expect(SERVER_RESPONDS);
}

fn database_url(server: &str, database: &str) -> String {
    let (base, _) = server.rsplit_once('/').expect("the server's address names a database");
    format!("{base}/{database}")
}
