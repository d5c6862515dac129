//! From an empty folder to a signed-in operator.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::path::PathBuf;
use std::process::{Command, Output};
use std::time::Instant;

use reqwest::Client;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::ports::Ports;
use crate::support::process::Process;
use crate::support::{POLL_INTERVAL, TIMEOUT, until};

pub(crate) const EMAIL: &str = "ops@example.com";

/// A working directory in which commands run without `--config`.
pub(crate) struct Installation {
    folder: TempDir,
    ports: Ports,
    client: Client,
}

impl Installation {
    pub(crate) fn new() -> Self {
        let client = Client::builder().no_proxy().timeout(TIMEOUT).build().unwrap();
        Self { folder: tempfile::tempdir().unwrap(), ports: Ports::claim(), client }
    }

    fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub(crate) fn http(&self) -> String {
        format!("127.0.0.1:{}", self.ports.nth(0))
    }

    fn command(&self, line: &str) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_yunling"));
        command.args(line.split(' ')).current_dir(self.folder.path());
        for name in ["CONFIG", "LOG", "TOKEN", "OPERATOR_TOKEN", "OPERATOR_PASSWORD"] {
            command.env_remove(format!("YUNLING_{name}"));
        }
        command
    }

    pub(crate) fn init(&self) -> Command {
        let (http, sip, rtp) = (self.http(), self.ports.nth(2), self.ports.rtp());
        self.command(&format!(
            "init --email {EMAIL} --http {http} --sip-port {sip} --rtp-ports {rtp}"
        ))
    }

    pub(crate) async fn serve(&self) -> Process {
        let mut server = Process::spawn("node", &mut self.command("serve"), &self.file("node.log"));
        until("the node is ready", || {
            server.assert_running();
            server.output().contains(" ready ")
        })
        .await;
        server
    }

    /// Returns the access token, if the password is accepted.
    async fn sign_in(&self, password: &str) -> Option<String> {
        let request = self.client.post(format!("http://{}/api/v1/sessions", self.http()));
        let reply = request.json(&json!({ "email": EMAIL, "password": password })).send().await;
        let body: Value = reply.unwrap().json().await.unwrap();
        body["accessToken"].as_str().map(str::to_owned)
    }

    /// Waits until the running node has reloaded the users.
    async fn wait_for_sign_in(&self, password: &str) {
        let deadline = Instant::now() + TIMEOUT;
        while self.sign_in(password).await.is_none() {
            assert!(Instant::now() < deadline, "the password is not accepted");
            // Faster attempts would be throttled.
            tokio::time::sleep(POLL_INTERVAL * 50).await;
        }
    }

    /// Returns the HTTP status of a request that only operators may make.
    async fn list_jobs(&self, token: &str) -> u16 {
        let request = self.client.get(format!("http://{}/api/v1/jobs", self.http()));
        request.bearer_auth(token).send().await.unwrap().status().as_u16()
    }
}

pub(crate) fn assert_succeeds(command: &mut Command) -> String {
    let Output { status, stdout, stderr } = command.output().unwrap();
    assert!(status.success(), "{}", String::from_utf8_lossy(&stderr));
    String::from_utf8(stdout).unwrap()
}

fn assert_fails(command: &mut Command, expected: &str) {
    let output = command.output().unwrap();
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success() && error.contains(expected), "{error}");
}

pub(crate) fn printed_password(output: &str) -> String {
    let line = output.lines().find_map(|line| line.strip_prefix("Password: ")).unwrap();
    line.split(' ').next().unwrap().to_owned()
}

#[tokio::test]
async fn init_and_serve_are_enough_to_sign_in_and_apply() {
    let installation = Installation::new();
    let password = printed_password(&assert_succeeds(&mut installation.init()));
    let config = std::fs::read_to_string(installation.file("yunling.yaml")).unwrap();
    let server = installation.serve().await;
    let token = installation.sign_in(&password).await.unwrap();
    assert_eq!(installation.list_jobs(&token).await, 200);
    assert!(!config.contains(&password) && !server.output().contains(&password));

    assert_fails(&mut installation.init(), "already exists");
    assert_fails(&mut installation.command("init"), "already has an operator");
    assert_eq!(std::fs::read_to_string(installation.file("yunling.yaml")).unwrap(), config);

    std::fs::write(installation.file("tenant.yaml"), "accounts: [{ sid: acme }]").unwrap();
    let apply = || installation.command("apply --plan -f tenant.yaml");
    assert_succeeds(apply().env("YUNLING_TOKEN", "a-tenant-token"));
    assert_fails(apply().env("YUNLING_OPERATOR_TOKEN", "ylo_wrong"), "401");
}

#[test]
fn a_failed_init_can_be_repeated() {
    let installation = Installation::new();
    assert_fails(
        installation.init().args(["--tls-cert", "a.pem", "--tls-key", "a.key"]),
        "http.tls.certificate",
    );
    assert_fails(installation.init().env("YUNLING_OPERATOR_PASSWORD", "short"), "password");
    let output = assert_succeeds(
        installation.init().env("YUNLING_OPERATOR_PASSWORD", "a-long-enough-password"),
    );
    assert!(!output.contains("a-long-enough-password"), "{output}");
}

#[tokio::test]
async fn a_reset_replaces_the_password_and_ends_sessions_while_the_node_runs() {
    let installation = Installation::new();
    let old = printed_password(&assert_succeeds(&mut installation.init()));
    let _server = installation.serve().await;
    let token = installation.sign_in(&old).await.unwrap();

    assert_fails(
        &mut installation.command("reset-password --email other@example.com"),
        "no operator",
    );
    let mut reset = installation.command("reset-password --email OPS@example.com --disable-2fa");
    let new = printed_password(&assert_succeeds(&mut reset));
    installation.wait_for_sign_in(&new).await;
    assert_eq!(installation.sign_in(&old).await, None);
    let deadline = Instant::now() + TIMEOUT;
    while installation.list_jobs(&token).await != 401 {
        assert!(Instant::now() < deadline, "the old session is still valid");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

#[tokio::test]
async fn the_sample_configuration_starts_and_asks_for_an_operator() {
    let installation = Installation::new();
    let sample = include_str!("../../../../deploy/yunling.yaml")
        .replace("/var/lib/yunling", "./data")
        .replace("127.0.0.1:8080", &installation.http())
        .replace(":5060", &format!(":{}", installation.ports.nth(2)))
        .replace("20000-29999", &installation.ports.rtp());
    std::fs::write(installation.file("yunling.yaml"), sample).unwrap();
    let server = installation.serve().await;
    let log = server.output();
    assert!(log.contains("no operator can sign in") && !log.contains("sample value"), "{log}");
    let output = assert_succeeds(&mut installation.command(&format!("init --email {EMAIL}")));
    installation.wait_for_sign_in(&printed_password(&output)).await;
}
