//! `restore --force` on PostgreSQL, by a role that owns the database and is not a superuser.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use serde_json::json;

use crate::support::command::{CommandOutput, run, run_with};
use crate::support::servers::postgres;
use crate::support::servers::postgres::Server;
use crate::support::world::{World, WorldConfig};

/// A stopped node whose database and files have changed since its backup.
struct StoppedNode {
    world: World,
    admin_url: String,
    server: Server,
}

fn psql(url: &str, sql: &str) -> String {
    let output = Command::new("psql").args(["-XqAt", "-d", url, "-c", sql]).output().unwrap();
    assert!(output.status.success(), "{sql}: {output:?}");
    String::from_utf8_lossy(&output.stdout).trim().to_owned()
}

/// Creates a database with an administrator's extensions and table. Returns the administrator's URL
/// and the owner's.
async fn shared_database(server: &Server, role: &str) -> (String, String) {
    let url = server.create_database().await;
    let name = url.rsplit('/').next().unwrap();
    let sql = format!(
        "CREATE ROLE {role} LOGIN; ALTER DATABASE {name} OWNER TO {role}; \
         CREATE EXTENSION pg_stat_statements; CREATE EXTENSION hstore; \
         CREATE TABLE crm (id serial PRIMARY KEY, tags hstore); CREATE INDEX ON crm USING gin (tags); \
         GRANT SELECT ON crm, crm_id_seq TO {role}"
    );
    psql(&url, &sql);
    (url.clone(), url.replace("postgres@", &format!("{role}@")))
}

impl StoppedNode {
    async fn new() -> Self {
        let server = Server::start().await;
        let (admin_url, url) = shared_database(&server, "first").await;
        let settings = json!({ "database": { "url": url } });
        let mut world = World::start(WorldConfig { settings, ..WorldConfig::default() }).await;
        assert!(world.node.terminate().await.success());
        let stopped = Self { world, admin_url, server };
        std::fs::create_dir_all(stopped.path("data/recordings")).unwrap();
        stopped.mark("1");
        let (config, archive) = (stopped.path("yunling.yaml"), stopped.path("backup.tar"));
        let output = run(&["backup", "--config", &config, "--to", &archive]).await;
        assert!(output.success, "{output:?}");
        stopped.mark("2");
        stopped
    }

    fn path(&self, name: &str) -> String {
        self.world.node.folder().join(name).display().to_string()
    }

    /// Writes a value to a file, to one of Yunling's tables and to the administrator's table.
    fn mark(&self, value: &str) {
        std::fs::write(self.path("data/recordings/mark"), value).unwrap();
        psql(
            &self.admin_url,
            &format!("UPDATE audit SET who = '{value}'; INSERT INTO crm VALUES ({value})"),
        );
    }

    fn marks(&self) -> [String; 3] {
        [
            std::fs::read_to_string(self.path("data/recordings/mark")).unwrap(),
            psql(&self.admin_url, "SELECT MAX(who) FROM audit"),
            psql(&self.admin_url, "SELECT MAX(id) FROM crm"),
        ]
    }

    /// Dumps every definition in the database, and the sequence positions.
    fn schema(&self) -> String {
        let dump =
            Command::new("pg_dump").args(["--inserts", "-d", &self.admin_url]).output().unwrap();
        assert!(dump.status.success(), "{dump:?}");
        let text = String::from_utf8_lossy(&dump.stdout);
        let lines =
            text.lines().filter(|line| !line.starts_with('\\') && !line.starts_with("INSERT"));
        // The server prints a restored CHECK or index condition with different parentheses.
        lines.collect::<Vec<_>>().join("\n").replace(['(', ')'], "")
    }

    /// Runs a restore with `program` (`psql` or `pg_restore`) replaced by a shell script, in which
    /// `REAL` runs the real program. An empty script simulates a program that is not installed.
    async fn restore(&self, program: &str, script: &str) -> CommandOutput {
        let bin = tempfile::tempdir().unwrap();
        for name in ["psql", "pg_restore"] {
            let script = if name == program { script } else { "exec REAL" };
            if !script.is_empty() {
                let real = format!("{} \"$@\"", postgres::find_program(name).display());
                let text =
                    format!("#!/bin/sh\nPATH=/usr/bin:/bin\n{}", script.replace("REAL", &real));
                std::fs::write(bin.path().join(name), text).unwrap();
                std::fs::set_permissions(bin.path().join(name), PermissionsExt::from_mode(0o755))
                    .unwrap();
            }
        }
        let (config, archive) = (self.path("yunling.yaml"), self.path("backup.tar"));
        let arguments = ["restore", "--force", "--config", &config, "--from", &archive];
        run_with(&arguments, &[("PATH", bin.path().to_str().unwrap())]).await
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_failed_restore_changes_nothing() {
    let stopped = StoppedNode::new().await;
    let schema = stopped.schema();
    let cases = [
        ("pg_restore", "", "pg_restore: cannot be started"),
        ("psql", "", "psql: cannot be started"),
        ("pg_restore", "echo unsupported version >&2; exit 1", "unsupported version"),
        ("pg_restore", "REAL | sed '/^COPY public.audit/q1'", "pg_restore: exit status: 1"),
        ("pg_restore", "REAL | sed 's/^CREATE INDEX/CREATE NONSENSE/'", "NONSENSE"),
        // This failure comes after the files have been replaced.
        ("psql", "sed -u 's|^COMMIT;|SELECT 1/0;|' | REAL", "division by zero"),
    ];
    for (program, script, cause) in cases {
        let output = stopped.restore(program, script).await;
        assert!(!output.success && output.stderr.contains(cause), "{script}: {output:?}");
        assert_eq!(stopped.marks(), ["2", "2", "2"], "{program}: {script}");
        assert_eq!(stopped.schema(), schema, "{program}: {script}");
    }
    psql(&stopped.admin_url, "CREATE VIEW monthly_report AS SELECT * FROM call");
    let output = stopped.restore("", "").await;
    assert!(!output.success && output.stderr.contains("monthly_report"), "{output:?}");
    assert_eq!(stopped.marks(), ["2", "2", "2"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_replaces_only_our_own_objects() {
    let mut stopped = StoppedNode::new().await;
    let schema = stopped.schema();
    let later_release_sql = "SET ROLE first; CREATE TABLE later (id text REFERENCES request); \
                              COMMENT ON TABLE later IS 'Managed by Yunling'";
    psql(&stopped.admin_url, later_release_sql);
    let newer_client = "REAL | sed '/^SET lock_timeout/a SET transaction_timeout = 0;'";
    let output = stopped.restore("pg_restore", newer_client).await;
    assert!(output.success, "{output:?}");
    assert_eq!(stopped.marks(), ["1", "1", "2"]);
    assert_eq!(stopped.schema(), schema);

    let (_, url) = shared_database(&stopped.server, "second").await;
    stopped.world.node.change_settings(&json!({ "database": { "url": url } }));
    let output = stopped.restore("", "").await;
    assert!(output.success, "{output:?}");
    stopped.world.node.restart().await;
    let call = stopped.world.api.notice("13800000013", &json!({})).await;
    stopped.world.customer.wait_for_result(&call.request_id).await;
}
