//! Relays a client's WebSocket to the same endpoint on another node.

use std::time::Duration;

use futures_util::{SinkExt as _, StreamExt as _};
use poem::http::header;
use poem::web::websocket::{Message, WebSocketConfig, WebSocketStream};
use tokio_tungstenite::tungstenite::Message as Frame;
use tokio_tungstenite::tungstenite::protocol::Role;

use super::Cluster;
use super::forward::Outgoing;

const SEND_TIMEOUT: Duration = Duration::from_secs(10);

/// An open WebSocket to another node.
pub(crate) struct Relay {
    node: String,
    socket: tokio_tungstenite::WebSocketStream<reqwest::Upgraded>,
}

impl Relay {
    /// Repeats a client's handshake at a node.
    pub(crate) async fn open(
        cluster: &Cluster,
        node: String,
        mut handshake: Outgoing,
        config: WebSocketConfig,
    ) -> Option<Self> {
        handshake.headers.remove(header::SEC_WEBSOCKET_EXTENSIONS);
        let upgraded = cluster.send(&node, handshake, Vec::new()).await?.upgrade().await.ok()?;
        let socket = tokio_tungstenite::WebSocketStream::from_raw_socket(
            upgraded,
            Role::Client,
            Some(config),
        );
        Some(Self { node, socket: socket.await })
    }

    /// Sends a client message to the node.
    pub(crate) async fn send(&mut self, message: Message) -> Option<()> {
        let frame = match message {
            Message::Text(text) => Frame::text(text),
            Message::Binary(bytes) => Frame::binary(bytes),
            Message::Ping(_) | Message::Pong(_) => return Some(()),
            Message::Close(_) => return None,
        };
        tokio::time::timeout(SEND_TIMEOUT, self.socket.send(frame)).await.ok()?.ok()
    }

    /// Passes messages both ways until either side ends.
    pub(crate) async fn run(
        mut self,
        cluster: &Cluster,
        client: &mut WebSocketStream,
    ) -> Option<()> {
        let node = self.node.clone();
        let mut unreachable = std::pin::pin!(cluster.until_unreachable(&node));
        loop {
            tokio::select! {
                message = client.next() => self.send(message?.ok()?).await?,
                frame = self.socket.next() => {
                    let message = match frame?.ok()? {
                        Frame::Text(text) => Message::Text(text.to_string()),
                        Frame::Binary(bytes) => Message::Binary(bytes.into()),
                        Frame::Ping(bytes) => Message::Ping(bytes.into()),
                        Frame::Pong(_) | Frame::Frame(_) => continue,
                        Frame::Close(_) => return None,
                    };
                    tokio::time::timeout(SEND_TIMEOUT, client.send(message)).await.ok()?.ok()?;
                }
                () = &mut unreachable => return None,
            }
        }
    }
}
