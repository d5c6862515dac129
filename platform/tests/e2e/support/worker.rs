//! A process that does a part of the work, `yunling serve --roles workers` for one, in a folder of its own
//! on the database of a node that runs.

use serde_json::json;
use tempfile::TempDir;

use super::node::{Node, merge, write};
use super::ports::Ports;
use super::process::Process;
use super::until;

/// Killed when dropped.
pub(crate) struct Worker {
    /// Before the folder, in which its output is.
    process: Process,
    /// `--roles`
    roles: &'static str,
    folder: TempDir,
    ports: Ports,
    number: &'static str,
}

impl Worker {
    /// Starts one that does background work, under a number of its own, and waits until it works.
    pub(crate) async fn start_beside(node: &Node, number: &'static str) -> Self {
        Self::start_as("workers", node, number).await
    }

    /// As [`start_beside`](Self::start_beside), with other roles; one that dials has the ports of the node,
    /// which does not.
    pub(crate) async fn start_as(roles: &'static str, node: &Node, number: &'static str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let data = folder.path().join("data");
        std::fs::create_dir(&data).unwrap();
        // Nodes on one database have one key.
        std::fs::copy(node.data_dir().join("secret.key"), data.join("secret.key")).unwrap();
        let mut settings = node.settings();
        let ports = Ports::claim();
        let listen = format!("127.0.0.1:{}", ports.named(0));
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

    /// Its node number.
    pub(crate) fn number(&self) -> &'static str {
        self.number
    }

    /// What it answers to whoever watches over it: nobody else is served here.
    pub(crate) async fn get(&self, path: &str) -> (u16, String) {
        let client = reqwest::Client::builder().no_proxy().build().unwrap();
        let url = format!("http://127.0.0.1:{}{path}", self.ports.named(0));
        let answer = client.get(url).send().await.unwrap();
        (answer.status().as_u16(), answer.text().await.unwrap())
    }

    /// SIGKILL.
    pub(crate) fn kill_9(&mut self) {
        self.process.kill_9();
    }

    /// Starts again what was killed.
    pub(crate) async fn restart(&mut self) {
        let starts = self.starts() + 1;
        self.process = spawn(&self.folder, self.roles);
        self.wait_until_ready(starts).await;
    }

    fn starts(&self) -> usize {
        self.process.output().matches(" ready node=").count()
    }

    /// Its log says so; health is there before.
    async fn wait_until_ready(&mut self, starts: usize) {
        until("the worker is ready", || {
            self.process.assert_running();
            self.starts() >= starts
        })
        .await;
    }
}

fn spawn(folder: &TempDir, roles: &str) -> Process {
    let config = folder.path().join("yunling.yaml");
    let arguments = ["serve", "--config", config.to_str().unwrap(), "--roles", roles];
    Process::start("worker", &arguments, &folder.path().join("worker.log"))
}
