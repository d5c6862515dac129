//! A conversation's media streams. Each is a tap on one leg (it receives the leg's audio, and may
//! play audio to it) and runs in a task of its own. Audio passes between that task and the media
//! thread without involving the conversation.

mod connection;
mod pipe;

use std::sync::Arc;

use tokio::sync::{mpsc, oneshot};
use yunling_app::media::review;
use yunling_app::ports::{StreamRefusal, StreamRequest};
use yunling_domain::centre::{Destination, ivr};
use yunling_domain::conversation::centre::Message;
use yunling_domain::conversation::{ConversationPhase, Party};
use yunling_domain::event::EventBody;
use yunling_domain::stream::{MAX_STREAMS, StartInfo, StreamSpec};
use yunling_domain::{IdKind, Micros, Number};
use yunling_switch_contract::{Command, EventKind, Tap};

use self::connection::{Connection, StreamCommand};
use self::pipe::Pipe;
use super::leg::LegStage;
use super::task::Task;

/// The most DTMF and stop commands that can be queued for a stream's task.
const MAX_COMMANDS: usize = 64;

/// Sends the result of an API command.
pub(super) type ReplySender = oneshot::Sender<Result<(), StreamRefusal>>;

pub(super) enum StreamMessage {
    Start(Box<StreamRequest>, ReplySender),
    Stop(String, Box<ivr::Reply>, ReplySender),
    Connected(String),
    /// The stream's first invalid message, with the reason.
    Skipped(String, String),
    Ended(String, Result<ivr::Reply, String>),
}

/// A stream that is connecting or connected. Dropping it closes the WebSocket.
pub(super) struct Stream {
    id: String,
    party: Party,
    listen_only: bool,
    pipe: Arc<Pipe>,
    commands: mpsc::Sender<StreamCommand>,
    is_connected: bool,
    /// Whether the state machine waits for [`Message::StreamDone`].
    is_awaited: bool,
    /// The API request, until the connection is made.
    request: Option<PendingRequest>,
}

/// An API request that waits for its connection.
struct PendingRequest {
    reply: ReplySender,
    max_s: u32,
    fallback: Option<Destination>,
}

impl Task<'_> {
    pub(super) fn start_flow_stream(&mut self, at: Micros, spec: StreamSpec) {
        let id = self.context.app.ids().generate(IdKind::Stream);
        let reason = match review::check_stream(&self.context.app, &self.row.queued.account, &spec)
        {
            Ok(()) if self.streams.len() < MAX_STREAMS => return self.open_stream(id, spec, None),
            Ok(()) => format!("the conversation already has {MAX_STREAMS} streams"),
            Err(refusal) => refusal.to_string(),
        };
        self.log_end(at, id, Some(reason));
        self.feed_next(at, Message::StreamDone(None));
    }

    pub(super) async fn stop_awaited_stream(&mut self, at: Micros) {
        self.close_streams(at, |stream| stream.is_awaited);
        self.update_taps().await;
    }

    pub(super) async fn on_stream_message(&mut self, message: StreamMessage) {
        let at = self.clock.now();
        match message {
            StreamMessage::Start(request, reply) => match self.stream_refusal(&request.spec) {
                Some(refusal) => drop(reply.send(Err(refusal))),
                None => {
                    let StreamRequest { id, spec, max_s, otherwise: fallback } = *request;
                    self.open_stream(id, spec, Some(PendingRequest { reply, max_s, fallback }));
                }
            },
            StreamMessage::Stop(id, handover, reply) => {
                let stream = self.streams.iter().find(|stream| stream.id == id);
                let sent = stream.and_then(|candidate| {
                    candidate.commands.try_send(StreamCommand::Stop(handover)).ok()
                });
                let _ = reply.send(sent.ok_or(StreamRefusal::Unknown));
            }
            StreamMessage::Connected(id) => self.stream_connected(at, &id).await,
            StreamMessage::Skipped(stream, reason) => {
                self.emit(at, None, EventBody::StreamMessageSkipped { stream, why: reason });
            }
            StreamMessage::Ended(id, result) => {
                let Some(index) = self.streams.iter().position(|candidate| candidate.id == id)
                else {
                    return;
                };
                let stream = self.streams.remove(index);
                let failure = result.as_ref().err().cloned();
                if let Some((request, reason)) = stream.request.zip(failure.clone()) {
                    let _ = request.reply.send(Err(StreamRefusal::Failed(reason)));
                }
                self.log_end(at, id, failure);
                self.update_taps().await;
                if stream.is_awaited {
                    self.feed_next(at, Message::StreamDone(result.ok()));
                }
            }
        }
    }

    /// Forwards DTMF to a leg's streams, and closes them when the leg ends.
    pub(super) fn forward_to_streams(&mut self, at: Micros, party: Party, event: &EventKind) {
        match event {
            // Listen-only streams get no DTMF: it may be a card number for a later step.
            EventKind::Dtmf { key, .. } => {
                let receives_dtmf = |stream: &&Stream| {
                    stream.party == party && stream.is_connected && !stream.listen_only
                };
                for stream in self.streams.iter().filter(receives_dtmf) {
                    let _ = stream.commands.try_send(StreamCommand::Dtmf(*key));
                }
            }
            EventKind::Ended { .. } => self.close_streams(at, |stream| stream.party == party),
            _ => {}
        }
    }

    fn stream_refusal(&self, spec: &StreamSpec) -> Option<StreamRefusal> {
        let leg = self.leg(self.customer_party());
        let is_up = leg.is_answered && leg.stage == LegStage::InEngine;
        if !spec.listen_only && self.centre.is_none() {
            Some(StreamRefusal::NotTwoWay)
        } else if !is_up || self.machine.phase() == ConversationPhase::Ending {
            Some(StreamRefusal::NotAnswered)
        } else {
            (self.streams.len() >= MAX_STREAMS).then_some(StreamRefusal::TooMany)
        }
    }

    fn open_stream(&mut self, id: String, spec: StreamSpec, request: Option<PendingRequest>) {
        // A flow may be running for an agent's second line.
        let party =
            if request.is_some() { self.customer_party() } else { self.machine.routed_party() };
        let row = &self.row.queued;
        let StreamSpec { url, listen_only, parameters, wait_s } = spec;
        let (from, to) = self.stream_numbers(party);
        let mut custom = self.collected_variables();
        custom.extend(parameters);
        // pipecat reads the numbers under these names.
        let builtin = [
            ("from_number", from),
            ("to_number", to),
            ("conversationSid", row.conversation_id.to_string()),
            ("userData", self.user_data.clone().unwrap_or_default()),
        ];
        custom.extend(builtin.map(|(name, value)| (name.to_owned(), value)));
        let start = StartInfo {
            stream: id.clone(),
            account: row.account.to_string(),
            call: self.leg(party).row.call_id.to_string(),
            listen_only,
            parameters: custom,
        };
        let ((pipe, frames), (commands, command_rx)) =
            (Pipe::new(listen_only), mpsc::channel(MAX_COMMANDS));
        let connection = Connection {
            centres: Arc::clone(&self.context.centres),
            live: Arc::clone(&self.live),
            application: self
                .context
                .app
                .config()
                .application(&row.account, &row.application)
                .cloned(),
            pipe: Arc::clone(&pipe),
            frames,
            commands: command_rx,
        };
        tokio::spawn(connection.run(url, wait_s, start));
        let is_awaited = request.is_none();
        self.streams.push(Stream {
            id,
            party,
            listen_only,
            pipe,
            commands,
            is_connected: false,
            is_awaited,
            request,
        });
    }

    /// Returns the leg's calling and called numbers. Both are empty for a masked call.
    fn stream_numbers(&self, party: Party) -> (String, String) {
        if self.live.view.lock().masked {
            return Default::default();
        }
        let leg = self.leg(party);
        let from = leg.caller_id();
        let from = Number::parse_dialable(&from).map_or(from, |number| number.to_string());
        (from, leg.row.to_as_entered.clone())
    }

    async fn stream_connected(&mut self, at: Micros, id: &str) {
        let Some(stream) = self.streams.iter_mut().find(|stream| stream.id == id) else { return };
        let (listen_only, request) = (stream.listen_only, stream.request.take());
        let was_awaited = stream.is_awaited;
        (stream.is_connected, stream.is_awaited) = (true, !listen_only);
        self.emit(at, None, EventBody::StreamStarted { stream: id.to_owned(), listen_only });
        if !listen_only {
            self.feed_next(at, Message::StreamConnected);
        } else if was_awaited {
            self.feed_next(at, Message::StreamDone(Some(ivr::Reply::default())));
        }
        if let Some(PendingRequest { reply, max_s, fallback }) = request {
            if !listen_only {
                self.close_streams(at, |other| other.is_awaited && other.id != id);
                self.feed_next(at, Message::JoinStream { max_s, otherwise: fallback });
            }
            let _ = reply.send(Ok(()));
        }
        self.update_taps().await;
    }

    fn close_streams(&mut self, at: Micros, filter: impl Fn(&Stream) -> bool) {
        let closed: Vec<Stream> = self.streams.extract_if(.., |stream| filter(stream)).collect();
        for stream in closed.into_iter().filter(|stream| stream.is_connected) {
            self.log_end(at, stream.id, None);
        }
    }

    fn log_end(&self, at: Micros, stream: String, failure: Option<String>) {
        let result = if failure.is_some() { "failed" } else { "completed" };
        metrics::counter!("yunling_streams_ended_total", "result" => result).increment(1);
        self.emit(at, None, EventBody::StreamEnded { stream, failure });
    }

    async fn update_taps(&self) {
        let (customer, routed) = (self.customer_party(), self.machine.routed_party());
        for party in
            std::iter::once(customer).chain(Some(routed).filter(|stream| *stream != customer))
        {
            let connected =
                self.streams.iter().filter(|stream| stream.is_connected && stream.party == party);
            let taps = connected.map(|stream| Arc::clone(&stream.pipe) as Arc<dyn Tap>).collect();
            self.engine
                .send_or_hang_up(Command::Tap { leg: self.leg(party).id.clone(), taps })
                .await;
        }
    }
}
