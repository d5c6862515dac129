//! Test databases for all crates, since only this crate connects to database servers.
//!
//! `YUNLING_TEST_DATABASE` holds the URL of a PostgreSQL server on which tests may create
//! databases. Without it, tests use SQLite, so the same test runs on both.
use std::path::Path;
use std::{fs, io};

use aws_lc_rs::rand;
use sqlx::postgres::PgConnectOptions;
use sqlx::{ConnectOptions, Connection, Executor, PgConnection};

use super::backup;
use crate::{OpenOptions, Store};

pub const SERVER_ENV_VAR: &str = "YUNLING_TEST_DATABASE";

const SQLITE_FILE: &str = "yunling.db";
const SERVER_RESPONDS: &str = "the tests' database server accepts statements";

/// Returns the URL of a new database: a file in `dir`, or a database on the server. It is discarded
/// with the directory or the server.
///
/// # Panics
/// Panics if the server is unusable.
pub async fn fresh(dir: &Path) -> String {
    match std::env::var(SERVER_ENV_VAR) {
        Ok(server) => fresh_on(&server).await,
        Err(_) => format!("sqlite://{}", dir.join(SQLITE_FILE).display()),
    }
}

/// Like [`fresh`], for tests that do not need an empty schema. It copies a migrated template,
/// because migrating takes longer than most tests.
///
/// # Panics
/// Panics if the server is unusable.
pub async fn migrated(dir: &Path) -> String {
    let Ok(server) = std::env::var(SERVER_ENV_VAR) else {
        return Box::pin(migrated_sqlite(dir)).await.expect("the test's folders are writable");
    };
    let Ok(run) = std::env::var("NEXTEST_RUN_ID") else { return fresh_on(&server).await };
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

/// The template is stored beside the test binary, and replaced after each build of it.
async fn migrated_sqlite(dir: &Path) -> io::Result<String> {
    let (url, file) = (fresh(dir).await, dir.join(SQLITE_FILE));
    let binary = std::env::current_exe()?;
    let template = binary.with_extension("db");
    let modified = |path: &Path| path.metadata().and_then(|metadata| metadata.modified()).ok();
    if modified(&template) > modified(&binary) {
        fs::create_dir_all(dir)?;
        fs::copy(template, file)?;
    } else {
        Store::migrate(&url, None).await.expect("an empty database can be migrated");
        // Other tests must never see a partial template.
        let partial = binary.with_extension(unique_name());
        backup::copy_sqlite(&url, &partial).await.expect("the database can be copied");
        fs::rename(partial, template)?;
    }
    Ok(url)
}

/// Creates a database on `server` (`postgres://user@host:port/…`) and returns its URL.
///
/// # Panics
/// Panics if the server is unusable.
pub async fn fresh_on(server: &str) -> String {
    copy(connect(server).await, server, "template1").await
}

fn unique_name() -> String {
    let mut bytes = [0; 8];
    rand::fill(&mut bytes).expect("the operating system gives random bytes");
    format!("test_{}", hex::encode(bytes))
}

async fn copy(mut connection: PgConnection, server: &str, template: &str) -> String {
    let name = unique_name();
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
