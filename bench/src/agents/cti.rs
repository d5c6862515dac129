//! A client of the CTI protocol (docs/reference/cti.md).

use anyhow::{Context as _, Result, ensure};
use futures_util::{SinkExt as _, StreamExt as _};
use serde_json::{Value, json};
use tokio::sync::{mpsc, oneshot};
use tokio_tungstenite::tungstenite::Message;

use super::{WebSocket, spawn};

const PING_ID: u32 = 0;
/// Only one request is pending at a time.
const REQUEST_ID: u32 = 1;

/// A connection that answers heartbeats by itself.
pub(super) struct Cti(mpsc::Sender<Request>);

struct Request {
    op: &'static str,
    params: Value,
    done: oneshot::Sender<Value>,
}

impl Request {
    fn is_completed_by(&self, frame: &Value) -> bool {
        match self.op {
            "login" | "pause" | "ready" => frame["data"]["eventName"] == self.op,
            _ => frame["id"] == REQUEST_ID,
        }
    }
}

impl Cti {
    pub(super) fn start(socket: WebSocket) -> Self {
        let (sender, requests) = mpsc::channel(1);
        spawn(serve(socket, requests));
        Self(sender)
    }

    /// Returns the data of the reply or, for a status change, of its event.
    pub(super) async fn request(&self, op: &'static str, params: Value) -> Result<Value> {
        let (done, data) = oneshot::channel();
        self.0.send(Request { op, params, done }).await?;
        Ok(data.await?)
    }
}

async fn serve(mut socket: WebSocket, mut requests: mpsc::Receiver<Request>) -> Result<()> {
    let mut pending = None;
    loop {
        let outgoing = tokio::select! {
            request = requests.recv(), if pending.is_none() => {
                let Some(request) = request else { return Ok(()) };
                let Request { op, params, .. } = pending.insert(request);
                json!({ "id": REQUEST_ID, "op": op, "params": params })
            }
            message = socket.next() => {
                let Message::Text(text) = message.context("the CTI socket closed")?? else {
                    continue;
                };
                let mut frame: Value = serde_json::from_str(&text)?;
                ensure!(frame["type"] != "reply" || frame["statusCode"] == "00000", "CTI: {frame}");
                if let Some(request) = pending.take_if(|request| request.is_completed_by(&frame)) {
                    let _ = request.done.send(frame["data"].take());
                }
                if frame["type"] != "ping" {
                    continue;
                }
                json!({ "id": PING_ID, "op": "ping" })
            }
        };
        socket.send(Message::text(outgoing.to_string())).await?;
    }
}
