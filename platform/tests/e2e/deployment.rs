//! A node among the programs that operators run around it: systemd, Prometheus and nginx.

#![expect(clippy::unwrap_used, reason = "a failed set-up is a failed test")]

use std::process::Command;

use serde_json::json;
use tokio::net::UnixDatagram;
use tokio::time::timeout;

use crate::support::PATIENCE;
use crate::support::node::Node;
use crate::support::process::Process;
use crate::support::tenant::{ACCOUNT, TOKEN};

async fn bare_node(settings: serde_json::Value) -> Node {
    Node::start(&settings, &json!({ "accounts": [{ "sid": ACCOUNT, "token": TOKEN }] })).await
}

#[tokio::test]
async fn systemd_is_told_when_the_node_is_ready_and_when_it_stops() {
    let mut node = bare_node(json!({})).await;
    assert!(node.terminate().await.success());
    let path = node.folder().join("notify");
    let systemd = UnixDatagram::bind(&path).unwrap();
    let next_state = async || {
        let mut bytes = [0; 64];
        let length = timeout(PATIENCE, systemd.recv(&mut bytes)).await.unwrap().unwrap();
        String::from_utf8_lossy(&bytes[..length]).into_owned()
    };
    let mut command = Command::new(env!("CARGO_BIN_EXE_yunling"));
    command.args(["serve", "--config"]).arg(node.config()).env("NOTIFY_SOCKET", &path);
    let mut process = Process::spawn("node", &mut command, &node.folder().join("unit.log"));
    assert_eq!(next_state().await, "READY=1");
    assert_eq!(node.healthz().await.unwrap().0, 200);
    assert!(process.terminate().await.success());
    assert_eq!(next_state().await, "STOPPING=1");
}
