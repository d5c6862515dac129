//! A client of a node's operator API.

use reqwest::{Method, RequestBuilder};
use serde_json::Value;

use super::api::Api;
use crate::support::node::Node;

/// Authenticates with the token in the node's data directory.
pub(crate) struct Operator {
    api: Api,
    token: String,
}

impl Operator {
    pub(crate) fn new(node: &Node) -> Self {
        let token = std::fs::read_to_string(node.data_dir().join("operator.token")).unwrap();
        Self { api: node.api(), token: token.trim().to_owned() }
    }

    /// Waits until the jobs page shows a completed job in this queue, and no failure.
    pub(crate) async fn wait_for_job(&self, name: &str) {
        let deadline = std::time::Instant::now() + crate::support::TIMEOUT;
        loop {
            let queue = self.queue(name).await;
            assert_eq!(queue["failed"], 0, "{queue}");
            if queue["done"].as_u64() > Some(0) {
                return;
            }
            assert!(std::time::Instant::now() < deadline, "{queue}");
            tokio::time::sleep(crate::support::POLL_INTERVAL).await;
        }
    }

    /// Posts a file, which must be accepted.
    pub(crate) async fn upload(&self, path: &str, file: Vec<u8>) {
        self.post_with(path, |request| request.body(file)).await;
    }

    /// Posts JSON, which must be accepted.
    pub(crate) async fn post(&self, path: &str, body: &Value) {
        self.post_with(path, |request| request.json(body)).await;
    }

    async fn post_with(&self, path: &str, add_body: impl FnOnce(RequestBuilder) -> RequestBuilder) {
        let request = add_body(self.api.client.post(format!("{}{path}", self.api.base)));
        let response = request.bearer_auth(&self.token).send().await.unwrap();
        assert!(response.status().is_success(), "{:?}", response.text().await);
    }

    /// One row of the jobs page.
    pub(crate) async fn queue(&self, name: &str) -> Value {
        let jobs = self.request(Method::GET, "/api/v1/jobs").await;
        let queues = jobs["queues"].as_array().unwrap().clone();
        queues.into_iter().find(|queue| queue["name"] == name).unwrap()
    }

    /// Sends a request that must return 200.
    pub(crate) async fn request(&self, method: Method, path: &str) -> Value {
        let authorization = format!("Bearer {}", self.token);
        let headers = [("authorization", authorization.as_str())];
        let reply =
            self.api.try_send_without_account_credentials(method, path, &headers).await.unwrap();
        assert_eq!(reply.status, 200, "{path}: {reply:?}");
        reply.body
    }
}
