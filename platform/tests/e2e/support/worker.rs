//! A process with a subset of roles, such as `yunling serve --roles workers`, in its own directory
//! on a running node's database.

use serde_json::json;
use tempfile::TempDir;

use super::node::{Node, merge, write};
use super::ports::Ports;
use super::process::Process;
use super::until;

/// Killed when dropped.
pub(crate) struct Worker {
    /// Dropped before `folder`, which holds its output.
    process: Process,
    /// `--roles`
    roles: &'static str,
    folder: TempDir,
    ports: Ports,
    number: &'static str,
}

impl Worker {
    /// Starts a background worker with its own node number, and waits until it is ready.
    pub(crate) async fn start_beside(node: &Node, number: &'static str) -> Self {
        Self::start_as("workers", node, number).await
    }

    /// As [`start_beside`](Self::start_beside), with other roles. A worker that dials uses the
    /// node's ports, so the node must not dial.
    pub(crate) async fn start_as(roles: &'static str, node: &Node, number: &'static str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let data = folder.path().join("data");
        std::fs::create_dir(&data).unwrap();
        // Nodes that share a database share the key.
        std::fs::copy(node.data_dir().join("secret.key"), data.join("secret.key")).unwrap();
        let mut settings = node.settings();
        let ports = Ports::claim();
        let listen = format!("127.0.0.1:{}", ports.nth(0));
        merge(
            &mut settings,
            &json!({ "node": number, "resources": [], "http": { "listen": listen } }),
        );
        write(&folder.path().join("yunling.yaml"), &settings);
        let process = spawn(&folder, roles);
        let mut worker = Self { process, roles, folder, ports, number };
        worker.wait_until_ready(1).await;
        worker
    }

    /// The node number.
    pub(crate) fn number(&self) -> &'static str {
        self.number
    }

    /// Sends a GET to the worker's HTTP port, which serves only monitoring.
    pub(crate) async fn get(&self, path: &str) -> (u16, String) {
        let client = reqwest::Client::builder().no_proxy().build().unwrap();
        let url = format!("http://127.0.0.1:{}{path}", self.ports.nth(0));
        let response = client.get(url).send().await.unwrap();
        (response.status().as_u16(), response.text().await.unwrap())
    }

    pub(crate) fn kill_9(&mut self) {
        self.process.kill_9();
    }

    /// Restarts a killed worker.
    pub(crate) async fn restart(&mut self) {
        let start_count = self.start_count() + 1;
        self.process = spawn(&self.folder, self.roles);
        self.wait_until_ready(start_count).await;
    }

    fn start_count(&self) -> usize {
        self.process.output().matches(" ready node=").count()
    }

    /// Waits for the `ready` log line, because the health check passes earlier.
    async fn wait_until_ready(&mut self, start_count: usize) {
        until("the worker is ready", || {
            self.process.assert_running();
            self.start_count() >= start_count
        })
        .await;
    }
}

fn spawn(folder: &TempDir, roles: &str) -> Process {
    let config = folder.path().join("yunling.yaml");
    let arguments = ["serve", "--config", config.to_str().unwrap(), "--roles", roles];
    Process::start("worker", &arguments, &folder.path().join("worker.log"))
}
