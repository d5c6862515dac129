//! A node: a `yunling serve` process in its own directory.

use std::path::{Path, PathBuf};
use std::process::ExitStatus;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tempfile::TempDir;
use yunling_store::db::test_database;

use super::clients::api::Api;
use super::ports::Ports;
use super::process::Process;
use super::{POLL_INTERVAL, TIMEOUT};

const HEALTH_CHECK_TIMEOUT: Duration = Duration::from_secs(5);

/// A node, which can be killed and restarted with the same directory and ports. Killed when
/// dropped.
pub(crate) struct Node {
    /// Dropped before `folder`, which holds its output.
    process: Process,
    /// `--roles`
    pub(crate) roles: &'static str,
    folder: TempDir,
    ports: Ports,
    client: reqwest::Client,
}

impl Node {
    /// Starts a node with these resource documents and waits until it can take calls. `settings`
    /// are merged over the generated ones (objects key by key, all else replaced).
    pub(crate) async fn start(settings: &Value, tenant: &Value) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let url = test_database::migrated(&folder.path().join("data")).await;
        Self::start_in(folder, ALL_ROLES, &url, settings, tenant).await
    }

    /// As [`start`](Self::start), with only these roles (`api` first) and the database named in the
    /// settings.
    pub(crate) async fn start_as(roles: &'static str, settings: &Value, tenant: &Value) -> Self {
        let folder = tempfile::tempdir().unwrap();
        Self::start_in(folder, roles, "", settings, tenant).await
    }

    /// As [`start`](Self::start), with another node number, on a running node's database.
    pub(crate) async fn start_beside(other: &Self, number: &str, tenant: &Value) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let data = folder.path().join("data");
        std::fs::create_dir(&data).unwrap();
        // Nodes that share a database share the key.
        std::fs::copy(other.data_dir().join("secret.key"), data.join("secret.key")).unwrap();
        let url = other.settings()["database"]["url"].as_str().unwrap().to_owned();
        Self::start_in(folder, ALL_ROLES, &url, &json!({ "node": number }), tenant).await
    }

    /// Starts node 10001 with this node's resources, and waits until this one has noticed it.
    pub(crate) async fn add_second(&self) -> Self {
        let tenant = std::fs::read(self.folder().join("tenant.yaml")).unwrap();
        let second =
            Self::start_beside(self, "10001", &serde_json::from_slice(&tenant).unwrap()).await;
        let deadline = Instant::now() + TIMEOUT;
        while !self.metrics().await.contains("yunling_dialling_nodes 2") {
            assert!(Instant::now() < deadline, "the second node was not noticed");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        second
    }

    async fn start_in(
        folder: TempDir,
        roles: &'static str,
        url: &str,
        settings: &Value,
        tenant: &Value,
    ) -> Self {
        let ports = Ports::claim();
        let mut merged = generated_settings(&ports, url);
        merge(&mut merged, settings);
        write(&folder.path().join("yunling.yaml"), &merged);
        write(&folder.path().join("tenant.yaml"), tenant);
        let process = spawn(folder.path(), roles);
        let client = reqwest::Client::builder().no_proxy().build().unwrap();
        let mut node = Self { folder, roles, ports, process, client };
        node.wait_until_healthy().await;
        node
    }

    /// Reads the settings file.
    pub(crate) fn settings(&self) -> Value {
        serde_json::from_slice(&std::fs::read(self.config()).unwrap()).unwrap()
    }

    /// Changes the settings for the next start.
    pub(crate) fn change_settings(&self, overrides: &Value) {
        let mut settings = self.settings();
        merge(&mut settings, overrides);
        write(&self.config(), &settings);
    }

    pub(crate) fn kill_9(&mut self) {
        self.process.kill_9();
    }

    /// Sends SIGTERM and waits for the exit.
    pub(crate) async fn terminate(&mut self) -> ExitStatus {
        self.process.terminate().await
    }

    /// Restarts a stopped node and waits until it can take calls.
    pub(crate) async fn restart(&mut self) {
        self.respawn();
        self.wait_until_healthy().await;
    }

    /// Restarts a stopped node without waiting.
    pub(crate) fn respawn(&mut self) {
        assert!(self.process.exited().is_some(), "the node is still running");
        self.process = spawn(self.folder.path(), self.roles);
    }

    /// Waits until `/healthz` returns 200.
    pub(crate) async fn wait_until_healthy(&mut self) {
        let deadline = Instant::now() + TIMEOUT;
        let mut last_response = String::new();
        while Instant::now() < deadline {
            self.process.assert_running();
            match self.healthz().await {
                Some((200, _)) => return,
                Some((status, body)) => last_response = format!("{status} {body}"),
                None => {}
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        panic!("the node was not healthy within {TIMEOUT:?}; last response: {last_response:?}");
    }

    /// Returns the status and body of `/healthz`, or `None` if there is no response.
    pub(crate) async fn healthz(&self) -> Option<(u16, String)> {
        let url = format!("{}/healthz", self.url());
        let response = self.client.get(url).timeout(HEALTH_CHECK_TIMEOUT).send().await.ok()?;
        Some((response.status().as_u16(), response.text().await.ok()?))
    }

    /// The text of `/metrics`.
    pub(crate) async fn metrics(&self) -> String {
        let url = format!("{}/metrics", self.url());
        self.client.get(url).send().await.unwrap().text().await.unwrap()
    }

    /// The value of one series; 0 if it is absent.
    pub(crate) async fn metric(&self, series: &str) -> f64 {
        let metrics = self.metrics().await;
        let value = |line: &str| line.strip_prefix(series)?.strip_prefix(' ')?.parse().ok();
        metrics.lines().find_map(value).unwrap_or(0.0)
    }

    /// The exit status, if the node has exited.
    pub(crate) fn exited(&mut self) -> Option<ExitStatus> {
        self.process.exited()
    }

    /// The process, for signals.
    pub(crate) fn process(&self) -> &Process {
        &self.process
    }

    /// The base HTTP URL.
    pub(crate) fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.ports.nth(HTTP_PORT_INDEX))
    }

    /// The SIP address, for UDP and TCP.
    pub(crate) fn sip(&self) -> std::net::SocketAddr {
        ([127, 0, 0, 1], self.ports.nth(SIP_PORT_INDEX)).into()
    }

    /// An API client with the sample account's credentials.
    pub(crate) fn api(&self) -> Api {
        Api::new(&self.url())
    }

    /// The directory of settings and documents.
    pub(crate) fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// The settings file.
    pub(crate) fn config(&self) -> PathBuf {
        self.folder.path().join("yunling.yaml")
    }

    pub(crate) fn data_dir(&self) -> PathBuf {
        self.folder.path().join("data")
    }

    /// All log output since the first start.
    pub(crate) fn log(&self) -> String {
        self.process.output()
    }
}

const ALL_ROLES: &str = "api,calls,workers";
const HTTP_PORT_INDEX: u16 = 0;
const SIP_PORT_INDEX: u16 = 2;

fn spawn(folder: &Path, roles: &str) -> Process {
    let config = folder.join("yunling.yaml");
    let arguments = ["serve", "--config", config.to_str().unwrap(), "--roles", roles];
    Process::start("node", &arguments, &folder.join("node.log"))
}

fn generated_settings(ports: &Ports, database: &str) -> Value {
    let (http, sip) = (ports.nth(HTTP_PORT_INDEX), ports.nth(SIP_PORT_INDEX));
    json!({
        "node": "10000",
        "data_dir": "./data",
        "database": { "url": database },
        "http": { "listen": format!("127.0.0.1:{http}") },
        "sip": { "listen": [format!("udp:127.0.0.1:{sip}"), format!("tcp:127.0.0.1:{sip}")] },
        "rtp": { "address": "127.0.0.1", "ports": ports.rtp() },
        "callbacks": { "allow": ["127.0.0.0/8"] },
        // Saves a second per call. The `carriers` suite tests the defaults.
        "speech": { "lead_in_ms": 0, "lead_out_ms": 0 },
        "resources": ["./tenant.yaml"],
        "log": { "filter": "info" },
    })
}

/// Merges `overrides` into `base`: objects key by key, all else replaced.
pub(crate) fn merge(base: &mut Value, overrides: &Value) {
    match (base, overrides) {
        (Value::Object(base), Value::Object(overrides)) => {
            for (key, value) in overrides {
                merge(base.entry(key.clone()).or_insert(Value::Null), value);
            }
        }
        (base, overrides) => *base = overrides.clone(),
    }
}

/// Writes a document as JSON, which is valid YAML.
pub(crate) fn write(path: &Path, document: &Value) {
    std::fs::write(path, serde_json::to_string_pretty(document).unwrap()).unwrap();
}
