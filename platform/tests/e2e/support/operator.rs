//! The operator's side of a node.

use reqwest::Method;
use serde_json::Value;

use super::api::Api;
use super::node::Node;

/// Whoever holds the token in the node's data folder.
pub(crate) struct Operator {
    api: Api,
    token: String,
}

impl Operator {
    pub(crate) fn of(node: &Node) -> Self {
        let token = std::fs::read_to_string(node.data_dir().join("operator.token")).unwrap();
        Self { api: node.api(), token: token.trim().to_owned() }
    }

    /// Waits until the jobs page shows a completed job in this queue, and no failure.
    pub(crate) async fn wait_for_job(&self, name: &str) {
        let deadline = std::time::Instant::now() + super::PATIENCE;
        loop {
            let queue = self.queue(name).await;
            assert_eq!(queue["failed"], 0, "{queue}");
            if queue["done"].as_u64() > Some(0) {
                return;
            }
            assert!(std::time::Instant::now() < deadline, "{queue}");
            tokio::time::sleep(super::LOOK).await;
        }
    }

    /// One row of the jobs page.
    pub(crate) async fn queue(&self, name: &str) -> Value {
        let jobs = self.ask(Method::GET, "/api/v1/jobs").await;
        let queues = jobs["queues"].as_array().unwrap().clone();
        queues.into_iter().find(|queue| queue["name"] == name).unwrap()
    }

    /// A request that has to be answered 200.
    pub(crate) async fn ask(&self, method: Method, path: &str) -> Value {
        let authorization = format!("Bearer {}", self.token);
        let headers = [("authorization", authorization.as_str())];
        let reply = self.api.try_send_bare(method, path, &headers).await.unwrap();
        assert_eq!(reply.status, 200, "{path}: {reply:?}");
        reply.body
    }
}
