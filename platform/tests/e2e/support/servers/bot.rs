//! A test-controlled WebSocket server for media streams.

use std::net::SocketAddr;
use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_util::{SinkExt as _, StreamExt as _};
use parking_lot::Mutex;
use reqwest::header::HeaderMap;
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::handshake::server::Request;

use crate::support::audio::received_audio::{MIN_AMPLITUDE, amplitude};
use crate::support::audio::sound::{Law, RATE_HZ};
use crate::support::until;

/// The tone that a bot sends.
pub(crate) const BOT_HZ: u16 = 1_250;

pub(crate) struct Bot {
    address: SocketAddr,
    sessions: Arc<Mutex<Vec<Session>>>,
    server: JoinHandle<()>,
}

/// One connection.
#[derive(Clone)]
pub(crate) struct Session {
    pub(crate) headers: HeaderMap,
    received: Arc<Mutex<Vec<Value>>>,
    /// `None` drops the connection without a close frame.
    outgoing: mpsc::UnboundedSender<Option<Message>>,
}

impl Bot {
    pub(crate) async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (address, sessions) = (listener.local_addr().unwrap(), Arc::default());
        let shared = Arc::clone(&sessions);
        let server = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(stream, Arc::clone(&shared)));
            }
        });
        Self { address, sessions, server }
    }

    pub(crate) fn url(&self) -> String {
        format!("ws://{}/stream", self.address)
    }

    pub(crate) fn connections(&self) -> usize {
        self.sessions.lock().len()
    }

    /// Waits for a connection, counted from 0.
    pub(crate) async fn session(&self, index: usize) -> Session {
        until("a stream is connected", || self.connections() > index).await;
        self.sessions.lock()[index].clone()
    }
}

impl Drop for Bot {
    fn drop(&mut self) {
        self.server.abort();
    }
}

#[expect(clippy::result_large_err, reason = "tungstenite defines the callback's result")]
async fn serve(stream: TcpStream, sessions: Arc<Mutex<Vec<Session>>>) {
    let mut headers = HeaderMap::new();
    let save_headers = |request: &Request, response| {
        headers = request.headers().clone();
        Ok(response)
    };
    let mut socket = tokio_tungstenite::accept_hdr_async(stream, save_headers).await.unwrap();
    let ((outgoing, mut queued), received) = (mpsc::unbounded_channel(), Arc::default());
    sessions.lock().push(Session { headers, received: Arc::clone(&received), outgoing });
    loop {
        tokio::select! {
            message = socket.next() => match message {
                Some(Ok(Message::Text(text))) => {
                    received.lock().push(serde_json::from_str(&text).unwrap());
                }
                Some(Ok(_)) => {}
                _ => return,
            },
            next = queued.recv() => match next.flatten() {
                Some(message) => drop(socket.send(message).await),
                None => return,
            },
        }
    }
}

impl Session {
    pub(crate) fn send(&self, message: Value) {
        self.send_raw(Some(Message::text(message.to_string())));
    }

    pub(crate) fn send_raw(&self, message: Option<Message>) {
        self.outgoing.send(message).unwrap();
    }

    /// Queues `seconds` of [`BOT_HZ`], followed by a mark.
    pub(crate) fn send_tone(&self, seconds: usize, mark: &str) {
        let step = std::f32::consts::TAU * f32::from(BOT_HZ) / RATE_HZ as f32;
        let tone =
            (0..RATE_HZ).map(|n| Law::Pcmu.encode((8_000.0 * (step * n as f32).sin()) as i16));
        let payload = STANDARD.encode(tone.collect::<Vec<u8>>());
        for _ in 0..seconds {
            self.send(json!({ "event": "media", "media": { "payload": payload } }));
        }
        self.send(json!({ "event": "mark", "mark": { "name": mark } }));
    }

    /// The bodies of the messages of one kind so far.
    pub(crate) fn messages(&self, event: &str) -> Vec<Value> {
        let received = self.received.lock();
        received
            .iter()
            .filter(|message| message["event"] == event)
            .map(|message| message[event].clone())
            .collect()
    }

    /// Waits for a message of one kind, counted from 0, and returns its body.
    pub(crate) async fn wait_for(&self, event: &str, index: usize) -> Value {
        until(event, || self.messages(event).len() > index).await;
        self.messages(event).swap_remove(index)
    }

    /// Waits for five frames of a tone on a track.
    pub(crate) async fn hears(&self, track: &str, hz: u16) {
        let has_tone = |media: &&Value| {
            let frame = STANDARD.decode(media["payload"].as_str().unwrap()).unwrap();
            assert_eq!(frame.len(), 160);
            media["track"] == track && amplitude(&Law::Pcmu.decode(&frame), hz) >= MIN_AMPLITUDE
        };
        let name = format!("{hz} Hz on the {track} track");
        until(&name, || self.messages("media").iter().filter(has_tone).count() >= 5).await;
    }

    /// Whether the messages after `connected` are numbered from 1 without a gap.
    pub(crate) fn has_consecutive_numbers(&self) -> bool {
        let received = self.received.lock();
        let mut numbered = received.iter().zip(0_u32..).skip(1);
        received[0]["event"] == "connected"
            && numbered
                .all(|(message, number)| message["sequenceNumber"] == number.to_string().as_str())
    }
}
