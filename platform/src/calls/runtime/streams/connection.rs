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
use yunling_app::config::directory::Application;
use yunling_domain::centre::ivr::Reply;
use yunling_domain::stream::{Cue, Encoder, MAX_MESSAGE_BYTES, Received, Start};

use super::StreamMail;
use super::pipe::{Frame, Pipe};
use crate::calls::Hub;
use crate::calls::runtime::registry::Live;

const PING_EVERY: Duration = Duration::from_secs(2);
/// A server that takes or sends nothing for this long, pongs included, has failed.
const TIMEOUT_S: u64 = 10;
const TIMEOUT: Duration = Duration::from_secs(TIMEOUT_S);
const READ_BUFFER_BYTES: usize = 8 * 1_024;

/// From the conversation.
pub(super) enum Order {
    Key(char),
    Stop(Box<Reply>),
}

pub(super) struct Connection {
    pub(super) hub: Arc<Hub>,
    pub(super) live: Arc<Live>,
    /// Has the signing secrets.
    pub(super) application: Option<Arc<Application>>,
    pub(super) pipe: Arc<Pipe>,
    pub(super) frames: mpsc::Receiver<Frame>,
    /// Closed when the conversation has dropped the stream.
    pub(super) orders: mpsc::Receiver<Order>,
}

/// A connected WebSocket.
struct Session {
    socket: WebSocketStream<Upgraded>,
    encoder: Encoder,
    listen_only: bool,
    /// The result, once the stream only waits for its queued audio.
    ending: Option<Reply>,
    /// False once the server has closed.
    is_open: bool,
    /// Only the first invalid message is reported.
    has_skipped: bool,
}

impl Connection {
    pub(super) async fn run(mut self, url: String, wait_s: u32, start: Start) {
        let id = start.stream.clone();
        let connecting = timeout(Duration::from_secs(wait_s.into()), self.connect(&url, &id));
        let socket = match connecting.await {
            Ok(Ok(socket)) => socket,
            Ok(Err(why)) => return self.live.report(StreamMail::Ended(id, Err(why))).await,
            Err(_) => {
                let why = format!("no reply within {wait_s} s");
                return self.live.report(StreamMail::Ended(id, Err(why))).await;
            }
        };
        let listen_only = start.listen_only;
        let (encoder, opening) = Encoder::open(start);
        let mut session = Session {
            socket,
            encoder,
            listen_only,
            ending: None,
            is_open: true,
            has_skipped: false,
        };
        let result = self.exchange(&mut session, &id, opening).await;
        self.pipe.playback.lock().clear();
        let code = if result.is_ok() { CloseCode::Normal } else { CloseCode::Error };
        // The caller must not wait for the closing handshake.
        self.live.report(StreamMail::Ended(id, result)).await;
        let _ = timeout(TIMEOUT, session.close(code)).await;
    }

    /// The handshake uses the callback client, for its address guard and signature.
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
        let secrets = self.application.as_ref().map_or(&[][..], |own| &own.webhook_secrets);
        let now = self.hub.app.clock().now();
        let response = self.hub.asker().upgrade(&url, headers, id, secrets, now).await?;
        let accepted = response.headers().get(header::SEC_WEBSOCKET_ACCEPT);
        if response.status() != StatusCode::SWITCHING_PROTOCOLS
            || accepted.is_none_or(|accepted| *accepted != derive_accept_key(key.as_bytes()))
        {
            return Err(format!("expected a WebSocket, found HTTP {}", response.status().as_u16()));
        }
        let upgraded = response.upgrade().await.map_err(|_| broken())?;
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
        self.live.report(StreamMail::Connected(id.to_owned())).await;
        let mut pings = tokio::time::interval_at(Instant::now() + PING_EVERY, PING_EVERY);
        pings.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut heard_at = Instant::now();
        loop {
            tokio::select! {
                Some((track, frame)) = self.frames.recv() => {
                    if self.pipe.has_overflowed.load(Ordering::Relaxed) {
                        return Err(too_slow());
                    }
                    let text = session.encoder.media(track, &frame);
                    session.send(Message::text(text)).await?;
                }
                message = session.socket.next(), if session.is_open => {
                    heard_at = Instant::now();
                    if let Some(why) = session.take(message, &self.pipe)?
                        && !std::mem::replace(&mut session.has_skipped, true)
                    {
                        self.live.report(StreamMail::Skipped(id.to_owned(), why)).await;
                    }
                }
                order = self.orders.recv() => match order {
                    None => return Ok(Reply::default()),
                    Some(Order::Stop(reply)) => session.end_after_audio(*reply, &self.pipe)?,
                    Some(Order::Key(key)) => {
                        let text = session.encoder.dtmf(key);
                        session.send(Message::text(text)).await?;
                    }
                },
                () = self.pipe.cued.notified() => {}
                _ = pings.tick(), if session.is_open => {
                    if heard_at.elapsed() >= TIMEOUT {
                        return Err(format!("the server has sent nothing for {TIMEOUT_S} s"));
                    }
                    session.send(Message::Ping(Default::default())).await?;
                }
            }
            loop {
                let cue = self.pipe.playback.lock().next_due();
                match cue {
                    None => break,
                    Some(Cue::End) => return Ok(session.ending.take().unwrap_or_default()),
                    Some(Cue::Mark(name)) => {
                        let text = session.encoder.mark(&name);
                        session.send(Message::text(text)).await?;
                    }
                }
            }
        }
    }
}

impl Session {
    /// After a handover, the result stands even if the connection breaks.
    fn fail(&mut self, why: String) -> Result<(), String> {
        self.is_open = false;
        if self.ending.is_some() { Ok(()) } else { Err(why) }
    }

    async fn send(&mut self, message: Message) -> Result<(), String> {
        if !self.is_open {
            return Ok(());
        }
        // A failed write is not judged here: a close frame or a handover may still be unread.
        match timeout(TIMEOUT, self.socket.send(message)).await {
            Ok(_) => Ok(()),
            Err(_) => self.fail(too_slow()),
        }
    }

    /// Handles a message of the server. Returns the cause if it is invalid and was skipped.
    fn take(
        &mut self,
        message: Option<Result<Message, Error>>,
        pipe: &Pipe,
    ) -> Result<Option<String>, String> {
        match message {
            Some(Ok(Message::Text(text))) if !self.listen_only => {
                return self.take_text(text.as_bytes(), pipe);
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
            None | Some(Err(_)) => self.fail(broken())?,
        }
        Ok(None)
    }

    fn take_text(&mut self, text: &[u8], pipe: &Pipe) -> Result<Option<String>, String> {
        match Received::parse(text) {
            Ok(Received::Clear) => pipe.playback.lock().clear(),
            _ if self.ending.is_some() => {}
            Ok(Received::Media(audio)) => pipe.playback.lock().push(&audio)?,
            Ok(Received::Mark(name)) => pipe.playback.lock().cue(Cue::Mark(name))?,
            Ok(Received::Handover(reply)) => self.end_after_audio(reply, pipe)?,
            Ok(Received::Other) => {}
            Ok(Received::Invalid(why)) => return Ok(Some(why)),
            Err(why) => return Err(why),
        }
        Ok(None)
    }

    /// The first result counts.
    fn end_after_audio(&mut self, reply: Reply, pipe: &Pipe) -> Result<(), String> {
        if self.ending.is_some() {
            return Ok(());
        }
        self.ending = Some(reply);
        pipe.playback.lock().cue(Cue::End)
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

fn broken() -> String {
    "the connection broke".to_owned()
}

fn too_slow() -> String {
    "the server does not read the stream fast enough".to_owned()
}
