//! A CTI WebSocket client, as used by an agent's web page.

use futures_util::{SinkExt as _, StreamExt as _};
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::{Error, Message};
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream};

use crate::support::TIMEOUT;
use crate::support::centre::{AgentFixture, merged};
use crate::support::node::Node;
use crate::support::tenant::APPID;

pub(crate) const PASSWORD: &str = "phone-bar-password";

pub(crate) struct CtiClient(WebSocketStream<MaybeTlsStream<TcpStream>>);

impl CtiClient {
    /// Opens one of the node's WebSockets, and sends nothing.
    pub(crate) async fn connect(node: &Node, path: &str) -> Result<Self, Box<Error>> {
        let url = format!("{}{path}", node.url().replacen("http", "ws", 1));
        let mut request = url.into_client_request().unwrap();
        request.headers_mut().insert("origin", node.url().parse().unwrap());
        Ok(Self(tokio_tungstenite::connect_async(request).await?.0))
    }

    /// Authenticates with [`PASSWORD`]. Returns the page and the reply's data, or `None` if the
    /// node closes the socket.
    pub(crate) async fn open(node: &Node, agent: AgentFixture) -> Option<(Self, Value)> {
        let mut page = Self::connect(node, "/cti").await.ok()?;
        let reply = page.request("auth", Self::auth(agent, &json!({ "pwd": PASSWORD }))).await?;
        Some((page, reply))
    }

    /// The parameters of `auth`.
    pub(crate) fn auth(agent: AgentFixture, credential: &Value) -> Value {
        merged(json!({ "appSid": APPID, "agentNo": agent.number, "page": "page-0001" }), credential)
    }

    /// Sends a request that must succeed, and returns the reply's data.
    pub(crate) async fn request(&mut self, op: &str, params: Value) -> Option<Value> {
        let reply = self.try_request(op, params).await?;
        assert_eq!(reply["statusCode"], "00000", "{op}: {reply}");
        Some(reply["data"].clone())
    }

    pub(crate) async fn try_request(&mut self, op: &str, params: Value) -> Option<Value> {
        let request = json!({ "id": 1, "op": op, "params": params });
        self.0.send(Message::text(request.to_string())).await.ok()?;
        self.until(|frame| frame["type"] == "reply" && frame["id"] == 1).await
    }

    /// Waits for a matching frame. Returns `None` if the socket closes first.
    pub(crate) async fn until(&mut self, is_wanted: impl Fn(&Value) -> bool) -> Option<Value> {
        let deadline = tokio::time::Instant::now() + TIMEOUT;
        loop {
            let message = tokio::time::timeout_at(deadline, self.0.next()).await.unwrap()?.ok()?;
            let frame: Value = serde_json::from_slice(&message.into_data()).unwrap_or_default();
            if is_wanted(&frame) {
                return Some(frame);
            }
            if frame["type"] == "ping" {
                self.0.send(Message::text(r#"{"id":2,"op":"ping"}"#)).await.ok()?;
            }
        }
    }
}
