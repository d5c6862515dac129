//! PostgreSQL as administrators provide it: restricted roles, prepared extensions, other encodings.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::process::Command;

use serde_json::{Value, json};

use crate::support::command::{CommandOutput, run};
use crate::support::ports::Ports;
use crate::support::servers::postgres::Server;
use crate::support::world::{World, WorldConfig};

fn psql(url: &str, sql: &str) {
    let output = Command::new("psql").args(["-XqAt", "-d", url, "-c", sql]).output().unwrap();
    assert!(output.status.success(), "{sql}: {output:?}");
}

/// Runs a command with settings that name this database.
async fn run_with_database(url: &str, arguments: &[&str]) -> CommandOutput {
    let (folder, ports) = (tempfile::tempdir().unwrap(), Ports::claim());
    let settings = json!({
        "node": "10000",
        "data_dir": "./data",
        "database": { "url": url },
        "http": { "listen": format!("127.0.0.1:{}", ports.nth(0)) },
        "sip": { "listen": [format!("udp:127.0.0.1:{}", ports.nth(2))] },
        "rtp": { "address": "127.0.0.1", "ports": ports.rtp() },
    });
    let config = folder.path().join("yunling.yaml");
    std::fs::write(&config, settings.to_string()).unwrap();
    let mut arguments = arguments.to_vec();
    arguments.extend(["--config", config.to_str().unwrap()]);
    run(&arguments).await
}

/// Returns the failed database checks, as JSON.
async fn failed_checks(url: &str) -> String {
    let output = run_with_database(url, &["doctor", "--json"]).await;
    let report: Value = serde_json::from_str(&output.text()).unwrap();
    let is_failed = |check: &&Value| {
        check["verdict"] == "fail" && check["name"].as_str().unwrap().starts_with("database")
    };
    report["checks"].as_array().unwrap().iter().filter(is_failed).map(Value::to_string).collect()
}

async fn assert_starts(database: Value) {
    let settings = json!({ "database": database });
    let mut world = World::start(WorldConfig { settings, ..WorldConfig::default() }).await;
    assert!(world.node.terminate().await.success());
}

#[tokio::test]
async fn a_role_without_create_runs_a_current_schema() {
    let server = Server::start().await;
    for migrate in ["manual", "automatic"] {
        let admin = server.create_database().await;
        let output = run_with_database(&admin, &["migrate"]).await;
        assert!(output.success, "{output:?}");
        let role = format!("runs_{migrate}");
        let url = admin.replace("postgres@", &format!("{role}@"));
        psql(&admin, &format!("CREATE ROLE {role} LOGIN"));
        let failed = failed_checks(&url).await;
        assert!(failed.contains("GRANT USAGE ON SCHEMA apalis"), "{failed}");
        psql(
            &admin,
            &format!(
                "GRANT USAGE ON SCHEMA apalis TO {role}; \
                 GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public, apalis TO {role}; \
                 GRANT USAGE ON ALL SEQUENCES IN SCHEMA public, apalis TO {role}"
            ),
        );
        assert_eq!(failed_checks(&url).await, "");
        assert_starts(json!({ "url": url, "migrate": migrate })).await;
    }
}

#[tokio::test]
async fn a_role_migrates_what_an_administrator_prepared() {
    let server = Server::start().await;
    let admin = server.create_database().await;
    let url = admin.replace("postgres@", "app@");
    psql(&admin, "CREATE ROLE app LOGIN");
    for (missing, grant) in [
        (
            "CREATE ON SCHEMA public TO app",
            "GRANT CREATE ON SCHEMA public TO app; CREATE SCHEMA apalis AUTHORIZATION app; \
             CREATE SCHEMA extensions; CREATE EXTENSION hstore SCHEMA extensions",
        ),
        ("CREATE EXTENSION pgcrypto", "CREATE EXTENSION pgcrypto SCHEMA extensions"),
        ("GRANT USAGE ON SCHEMA extensions TO app", "GRANT USAGE ON SCHEMA extensions TO app"),
    ] {
        let failed = failed_checks(&url).await;
        assert!(failed.contains(missing), "{missing}: {failed}");
        let output = run_with_database(&url, &["migrate"]).await;
        assert!(!output.success && output.stderr.contains(missing), "{missing}: {output:?}");
        psql(&admin, grant);
    }
    assert_eq!(failed_checks(&url).await, "");
    assert_starts(json!({ "url": url })).await;
}

#[tokio::test]
async fn another_encoding_is_refused_only_while_the_database_is_empty() {
    let server = Server::start().await;
    let url = server.create_database().await;
    let (base, name) = url.rsplit_once('/').unwrap();
    psql(&url, "CREATE DATABASE latin ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
    let output = run_with_database(&format!("{base}/latin"), &["migrate"]).await;
    assert!(!output.success && output.stderr.contains("expected UTF8"), "{output:?}");

    // Simulate a database that an earlier release filled.
    assert!(run_with_database(&url, &["migrate"]).await.success);
    let latin1 = "encoding = pg_char_to_encoding('LATIN1'), datcollate = 'C', datctype = 'C'";
    psql(&url, &format!("UPDATE pg_database SET {latin1} WHERE datname = '{name}'"));
    let output = run_with_database(&url, &["migrate"]).await;
    assert!(output.success, "{output:?}");
    let failed = failed_checks(&url).await;
    assert!(failed.contains("database_encoding") && failed.contains("LATIN1"), "{failed}");
}
