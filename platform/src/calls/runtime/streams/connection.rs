//! The task that owns a stream's WebSocket.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::{SinkExt as _, StreamExt as _};
use reqwest::header::{self, HeaderMap, HeaderValue};
use reqwest::{StatusCode, Upgraded};
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, timeout};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::handshake::client::generate_key;
use tokio_tungstenite::tungstenite::handshake::derive_accept_key;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use tokio_tungstenite::tungstenite::protocol::{CloseFrame, Role, WebSocketConfig};
use tokio_tungstenite::tungstenite::{Error, Message};
use yunling_app::config::snapshot::Application;
use yunling_domain::centre::ivr::Reply;
use yunling_domain::stream::{Encoder, MAX_MESSAGE_BYTES, Marker, ServerMessage, StartInfo};

use super::StreamMessage;
use super::pipe::{Frame, Pipe};
use crate::calls::ContactCentres;
use crate::calls::runtime::registry::LiveConversation;

const PING_INTERVAL: Duration = Duration::from_secs(2);
/// A server has failed if it reads nothing, or sends nothing (not even a pong), for this long.
const TIMEOUT_S: u64 = 10;
const TIMEOUT: Duration = Duration::from_secs(TIMEOUT_S);
const READ_BUFFER_BYTES: usize = 8 * 1_024;

/// A command from the conversation.
pub(super) enum StreamCommand {
    Dtmf(char),
    Stop(Box<Reply>),
}

pub(super) struct Connection {
    pub(super) centres: Arc<ContactCentres>,
    pub(super) live: Arc<LiveConversation>,
    /// Provides the signing secrets.
    pub(super) application: Option<Arc<Application>>,
    pub(super) pipe: Arc<Pipe>,
    pub(super) frames: mpsc::Receiver<Frame>,
    /// Closed when the conversation has dropped the stream.
    pub(super) commands: mpsc::Receiver<StreamCommand>,
}

/// A connected WebSocket.
struct Session {
    socket: WebSocketStream<Upgraded>,
    encoder: Encoder,
    listen_only: bool,
    /// The result, once the stream is only waiting for its queued audio to play.
    pending_result: Option<Reply>,
    /// False once the server has closed.
    is_open: bool,
    /// Only the first invalid message is reported.
    has_reported_invalid_message: bool,
}

impl Connection {
    pub(super) async fn run(mut self, url: String, wait_s: u32, start: StartInfo) {
        let id = start.stream.clone();
        let connecting = timeout(Duration::from_secs(wait_s.into()), self.connect(&url, &id));
        let socket = match connecting.await {
            Ok(Ok(socket)) => socket,
            Ok(Err(reason)) => {
                return self.live.send_stream_message(StreamMessage::Ended(id, Err(reason))).await;
            }
            Err(_) => {
                let reason = format!("no reply within {wait_s} s");
                return self.live.send_stream_message(StreamMessage::Ended(id, Err(reason))).await;
            }
        };
        let listen_only = start.listen_only;
        let (encoder, opening) = Encoder::open(start);
        let mut session = Session {
            socket,
            encoder,
            listen_only,
            pending_result: None,
            is_open: true,
            has_reported_invalid_message: false,
        };
        let result = self.exchange(&mut session, &id, opening).await;
        self.pipe.playback.lock().clear();
        let code = if result.is_ok() { CloseCode::Normal } else { CloseCode::Error };
        // The caller must not wait for the closing handshake.
        self.live.send_stream_message(StreamMessage::Ended(id, result)).await;
        let _ = timeout(TIMEOUT, session.close(code)).await;
    }

    /// Opens the WebSocket through the callback client, for its address guard and signature.
    async fn connect(&self, url: &str, id: &str) -> Result<WebSocketStream<Upgraded>, String> {
        let key = generate_key();
        let headers = HeaderMap::from_iter([
            (header::CONNECTION, HeaderValue::from_static("Upgrade")),
            (header::UPGRADE, HeaderValue::from_static("websocket")),
            (header::SEC_WEBSOCKET_VERSION, HeaderValue::from_static("13")),
            (header::SEC_WEBSOCKET_KEY, key.parse().expect("base64 is a valid header value")),
        ]);
        // The URL was validated, so it starts with `ws` or `wss`.
        let url = format!("http{}", url.get(2..).unwrap_or_default());
        let secrets =
            self.application.as_ref().map_or(&[][..], |application| &application.webhook_secrets);
        let now = self.centres.app.clock().now();
        let response = self.centres.http_client().upgrade(&url, headers, id, secrets, now).await?;
        let accept_key = response.headers().get(header::SEC_WEBSOCKET_ACCEPT);
        if response.status() != StatusCode::SWITCHING_PROTOCOLS
            || accept_key.is_none_or(|accept_key| *accept_key != derive_accept_key(key.as_bytes()))
        {
            return Err(format!("expected a WebSocket, found HTTP {}", response.status().as_u16()));
        }
        let upgraded = response.upgrade().await.map_err(|_| broken_error())?;
        let config = WebSocketConfig::default()
            .read_buffer_size(READ_BUFFER_BYTES)
            .max_message_size(Some(MAX_MESSAGE_BYTES))
            .max_frame_size(Some(MAX_MESSAGE_BYTES));
        Ok(WebSocketStream::from_raw_socket(upgraded, Role::Client, Some(config)).await)
    }

    async fn exchange(
        &mut self,
        session: &mut Session,
        id: &str,
        opening: [String; 2],
    ) -> Result<Reply, String> {
        for text in opening {
            session.send(Message::text(text)).await?;
        }
        self.live.send_stream_message(StreamMessage::Connected(id.to_owned())).await;
        let mut pings = tokio::time::interval_at(Instant::now() + PING_INTERVAL, PING_INTERVAL);
        pings.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut last_received_at = Instant::now();
        loop {
            tokio::select! {
                Some((track, frame)) = self.frames.recv() => {
                    if self.pipe.has_overflowed.load(Ordering::Relaxed) {
                        return Err(too_slow_error());
                    }
                    let text = session.encoder.media(track, &frame);
                    session.send(Message::text(text)).await?;
                }
                message = session.socket.next(), if session.is_open => {
                    last_received_at = Instant::now();
                    if let Some(reason) = session.on_message(message, &self.pipe)?
                        && !std::mem::replace(&mut session.has_reported_invalid_message, true)
                    {
                        self.live.send_stream_message(StreamMessage::Skipped(id.to_owned(), reason)).await;
                    }
                }
                command = self.commands.recv() => match command {
                    None => return Ok(Reply::default()),
                    Some(StreamCommand::Stop(reply)) => session.end_after_audio(*reply, &self.pipe)?,
                    Some(StreamCommand::Dtmf(key)) => {
                        let text = session.encoder.dtmf(key);
                        session.send(Message::text(text)).await?;
                    }
                },
                () = self.pipe.marker_due.notified() => {}
                _ = pings.tick(), if session.is_open => {
                    if last_received_at.elapsed() >= TIMEOUT {
                        return Err(format!("the server has sent nothing for {TIMEOUT_S} s"));
                    }
                    session.send(Message::Ping(Default::default())).await?;
                }
            }
            loop {
                let marker = self.pipe.playback.lock().pop_due_marker();
                match marker {
                    None => break,
                    Some(Marker::End) => {
                        return Ok(session.pending_result.take().unwrap_or_default());
                    }
                    Some(Marker::Mark(name)) => {
                        let text = session.encoder.mark(&name);
                        session.send(Message::text(text)).await?;
                    }
                }
            }
        }
    }
}

impl Session {
    /// Marks the connection closed and returns the error, unless a handover has already set the
    /// result.
    fn fail(&mut self, reason: String) -> Result<(), String> {
        self.is_open = false;
        if self.pending_result.is_some() { Ok(()) } else { Err(reason) }
    }

    async fn send(&mut self, message: Message) -> Result<(), String> {
        if !self.is_open {
            return Ok(());
        }
        // Ignore a failed write here: a close frame or a handover may still be unread.
        match timeout(TIMEOUT, self.socket.send(message)).await {
            Ok(_) => Ok(()),
            Err(_) => self.fail(too_slow_error()),
        }
    }

    /// Handles a message from the server. Returns the reason if it was invalid and skipped.
    fn on_message(
        &mut self,
        message: Option<Result<Message, Error>>,
        pipe: &Pipe,
    ) -> Result<Option<String>, String> {
        match message {
            Some(Ok(Message::Text(text))) if !self.listen_only => {
                return self.on_text(text.as_bytes(), pipe);
            }
            Some(Ok(Message::Binary(_))) if !self.listen_only => {
                return Ok(Some("expected text messages, found a binary one".to_owned()));
            }
            Some(Ok(Message::Close(Some(frame)))) if frame.code != CloseCode::Normal => {
                self.fail(format!("the server closed the stream with code {}", frame.code))?;
            }
            Some(Ok(Message::Close(_))) => {
                self.is_open = false;
                self.end_after_audio(Reply::default(), pipe)?;
            }
            Some(Ok(_)) => {}
            Some(Err(Error::Capacity(_))) => {
                self.fail(format!("a message is longer than {MAX_MESSAGE_BYTES} bytes"))?;
            }
            None | Some(Err(_)) => self.fail(broken_error())?,
        }
        Ok(None)
    }

    fn on_text(&mut self, text: &[u8], pipe: &Pipe) -> Result<Option<String>, String> {
        match ServerMessage::parse(text) {
            Ok(ServerMessage::Clear) => pipe.playback.lock().clear(),
            _ if self.pending_result.is_some() => {}
            Ok(ServerMessage::Media(audio)) => pipe.playback.lock().push(&audio)?,
            Ok(ServerMessage::Mark(name)) => {
                pipe.playback.lock().push_marker(Marker::Mark(name))?
            }
            Ok(ServerMessage::Handover(reply)) => self.end_after_audio(reply, pipe)?,
            Ok(ServerMessage::Other) => {}
            Ok(ServerMessage::Invalid(reason)) => return Ok(Some(reason)),
            Err(reason) => return Err(reason),
        }
        Ok(None)
    }

    /// Ends the stream once its queued audio has played. The first result wins.
    fn end_after_audio(&mut self, reply: Reply, pipe: &Pipe) -> Result<(), String> {
        if self.pending_result.is_some() {
            return Ok(());
        }
        self.pending_result = Some(reply);
        pipe.playback.lock().push_marker(Marker::End)
    }

    async fn close(&mut self, code: CloseCode) -> Result<(), Error> {
        if self.is_open {
            self.socket.send(Message::text(self.encoder.stop())).await?;
            self.socket.close(Some(CloseFrame { code, reason: "".into() })).await?;
        }
        // Reading sends the reply to a close frame, and avoids a reset that could discard `stop`.
        while self.socket.next().await.transpose()?.is_some() {}
        Ok(())
    }
}

fn broken_error() -> String {
    "the connection broke".to_owned()
}

fn too_slow_error() -> String {
    "the server does not read the stream fast enough".to_owned()
}
