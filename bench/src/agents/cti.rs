//! A client of the CTI protocol (docs/reference/cti.md).

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use futures_util::{SinkExt as _, StreamExt as _};
use serde_json::{Value, json};
use tokio::sync::{mpsc, oneshot, watch};
use tokio_tungstenite::tungstenite::Message;

use super::{WebSocket, spawn};

const PING_ID: u32 = 0;
/// Only one request is pending at a time.
const REQUEST_ID: u32 = 1;
const QUEUE_STATUS_ID: u32 = 2;
/// One heartbeat interval, and a second for the reply.
const QUEUE_STATUS_MAX_AGE: Duration = Duration::from_secs(6);

/// A connection that answers heartbeats by itself. Like the phone bar, it requests the queue status
/// after `auth` and then every 5 s.
pub(super) struct Cti {
    requests: mpsc::Sender<Request>,
    queue_status_at: watch::Receiver<Option<Instant>>,
}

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
        let (on_queue_status, queue_status_at) = watch::channel(None);
        spawn(serve(socket, requests, on_queue_status));
        Self { requests: sender, queue_status_at }
    }

    /// Whether a complete queue status arrived at the last heartbeat.
    pub(super) fn shows_queue_status(&self) -> bool {
        self.queue_status_at.borrow().is_some_and(|at| at.elapsed() < QUEUE_STATUS_MAX_AGE)
    }

    /// Returns the data of the reply or, for a status change, of its event.
    pub(super) async fn request(&self, op: &'static str, params: Value) -> Result<Value> {
        let (done, data) = oneshot::channel();
        self.requests.send(Request { op, params, done }).await?;
        Ok(data.await?)
    }
}

fn has_queue_and_totals(status: &Value) -> bool {
    let parse = |field: &str| serde_json::from_str::<Value>(status[field].as_str()?).ok();
    parse("queues").is_some_and(|queues| queues[0]["waiting"].is_string())
        && parse("today").is_some_and(|today| today["calls"].is_string())
}

async fn send(socket: &mut WebSocket, id: u32, op: &str, params: &Value) -> Result<()> {
    let frame = json!({ "id": id, "op": op, "params": params });
    Ok(socket.send(Message::text(frame.to_string())).await?)
}

async fn serve(
    mut socket: WebSocket,
    mut requests: mpsc::Receiver<Request>,
    on_queue_status: watch::Sender<Option<Instant>>,
) -> Result<()> {
    let mut pending = None;
    loop {
        tokio::select! {
            request = requests.recv(), if pending.is_none() => {
                let Some(request) = request else { return Ok(()) };
                let Request { op, params, .. } = pending.insert(request);
                send(&mut socket, REQUEST_ID, op, params).await?;
            }
            message = socket.next() => {
                let Message::Text(text) = message.context("the CTI socket closed")?? else {
                    continue;
                };
                let mut frame: Value = serde_json::from_str(&text)?;
                ensure!(frame["type"] != "reply" || frame["statusCode"] == "00000", "CTI: {frame}");
                if frame["id"] == QUEUE_STATUS_ID && has_queue_and_totals(&frame["data"]) {
                    on_queue_status.send_replace(Some(Instant::now()));
                }
                let (is_heartbeat, mut is_auth) = (frame["type"] == "ping", false);
                if let Some(request) = pending.take_if(|request| request.is_completed_by(&frame)) {
                    is_auth = request.op == "auth";
                    let _ = request.done.send(frame["data"].take());
                }
                if is_heartbeat {
                    send(&mut socket, PING_ID, "ping", &Value::Null).await?;
                }
                if is_heartbeat || is_auth {
                    send(&mut socket, QUEUE_STATUS_ID, "queueStatus", &Value::Null).await?;
                }
            }
        }
    }
}
