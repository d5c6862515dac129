//! Test databases for all crates, since only this crate connects to database servers.
//!
//! `YUNLING_TEST_DATABASE` holds the URL of a PostgreSQL server on which tests may create
//! databases. Without it, tests use SQLite, so the same test runs on both.
use std::path::Path;

use aws_lc_rs::rand;
use sqlx::postgres::PgConnectOptions;
use sqlx::{ConnectOptions, Connection, Executor, PgConnection};

pub const SERVER_ENV_VAR: &str = "YUNLING_TEST_DATABASE";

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

/// Creates a database on `server` (`postgres://user@host:port/…`) and returns its URL.
///
/// # Panics
/// Panics if the server is unusable.
pub async fn fresh_on(server: &str) -> String {
    let mut bytes = [0; 8];
    rand::fill(&mut bytes).expect("the operating system gives random bytes");
    let name = format!("test_{}", hex::encode(bytes));
    let options: PgConnectOptions = server.parse().expect("the server's address is a URL");
    let mut connection: PgConnection =
        options.connect().await.expect("the tests' database server answers");
    connection
        .execute(sqlx::AssertSqlSafe(format!("CREATE DATABASE {name}")))
        .await
        .expect("a database can be made on the tests' server");
    connection.close().await.expect("the tests' database server answers");
    let (base, _) = server.rsplit_once('/').expect("the server's address names a database");
    format!("{base}/{name}")
}
