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

    /// A request that has to be answered 200.
    pub(crate) async fn ask(&self, method: Method, path: &str) -> Value {
        let authorization = format!("Bearer {}", self.token);
        let headers = [("authorization", authorization.as_str())];
        let reply = self.api.try_send_bare(method, path, &headers).await.unwrap();
        assert_eq!(reply.status, 200, "{path}: {reply:?}");
        reply.body
    }
}
