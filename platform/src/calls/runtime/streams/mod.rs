//! A conversation's media streams. Each runs in a task of its own, and audio passes between that task
//! and the media thread without involving the conversation.

mod connection;
mod pipe;

use std::sync::Arc;

use tokio::sync::{mpsc, oneshot};
use yunling_app::ports::{StreamRefusal, StreamRequest};
use yunling_domain::centre::{Destination, ivr};
use yunling_domain::conversation::centre::Message;
use yunling_domain::conversation::{ConversationPhase, Party};
use yunling_domain::event::EventBody;
use yunling_domain::stream::{MAX_STREAMS, Start, StreamSpec};
use yunling_domain::{IdKind, Micros, Number};
use yunling_switch_contract::{Command, EventKind, Tap};

use self::connection::{Connection, Order};
use self::pipe::Pipe;
use super::leg::Place;
use super::task::Task;

/// Keys and stops that may wait for a stream's task.
const MAX_ORDERS: usize = 64;

/// The result of an API command.
pub(super) type Answer = oneshot::Sender<Result<(), StreamRefusal>>;

pub(super) enum StreamMail {
    Start(Box<StreamRequest>, Answer),
    Stop(String, Box<ivr::Reply>, Answer),
    Connected(String),
    /// The stream's first invalid message, with the cause.
    Skipped(String, String),
    Ended(String, Result<ivr::Reply, String>),
}

/// A stream that is connecting or connected. Dropping it closes the WebSocket.
pub(super) struct Stream {
    id: String,
    party: Party,
    listen_only: bool,
    pipe: Arc<Pipe>,
    orders: mpsc::Sender<Order>,
    is_connected: bool,
    /// Whether the state machine waits for [`Message::StreamDone`].
    is_awaited: bool,
    /// Until the connection is made.
    request: Option<Pending>,
}

/// An API request that waits for its connection.
struct Pending {
    answer: Answer,
    max_s: u32,
    otherwise: Option<Destination>,
}

impl Task<'_> {
    pub(super) fn start_flow_stream(&mut self, at: Micros, spec: StreamSpec) {
        let id = self.context.app.ids().mint(IdKind::Stream);
        if self.streams.len() < MAX_STREAMS {
            return self.open_stream(id, spec, None);
        }
        let why = format!("the conversation already has {MAX_STREAMS} streams");
        self.log_end(at, id, Some(why));
        self.feed_next(at, Message::StreamDone(None));
    }

    pub(super) async fn stop_awaited_stream(&mut self, at: Micros) {
        self.close_streams(at, |stream| stream.is_awaited);
        self.update_taps().await;
    }

    pub(super) async fn on_stream_mail(&mut self, mail: StreamMail) {
        let at = self.anchor.now();
        match mail {
            StreamMail::Start(request, answer) => match self.stream_refusal(&request.spec) {
                Some(refusal) => drop(answer.send(Err(refusal))),
                None => {
                    let StreamRequest { id, spec, max_s, otherwise } = *request;
                    self.open_stream(id, spec, Some(Pending { answer, max_s, otherwise }));
                }
            },
            StreamMail::Stop(id, handover, answer) => {
                let stream = self.streams.iter().find(|stream| stream.id == id);
                let sent = stream.and_then(|one| one.orders.try_send(Order::Stop(handover)).ok());
                let _ = answer.send(sent.ok_or(StreamRefusal::Unknown));
            }
            StreamMail::Connected(id) => self.stream_connected(at, &id).await,
            StreamMail::Skipped(stream, why) => {
                self.emit(at, None, EventBody::StreamMessageSkipped { stream, why });
            }
            StreamMail::Ended(id, result) => {
                let Some(index) = self.streams.iter().position(|one| one.id == id) else { return };
                let stream = self.streams.remove(index);
                let failure = result.as_ref().err().cloned();
                if let Some((request, why)) = stream.request.zip(failure.clone()) {
                    let _ = request.answer.send(Err(StreamRefusal::Failed(why)));
                }
                self.log_end(at, id, failure);
                self.update_taps().await;
                if stream.is_awaited {
                    self.feed_next(at, Message::StreamDone(result.ok()));
                }
            }
        }
    }

    /// Passes keys on, and closes the streams of a leg that has ended.
    pub(super) fn follow_streams(&mut self, at: Micros, party: Party, event: &EventKind) {
        match event {
            // A listener gets no keys: they may be a card number for a later step.
            EventKind::Key { key, .. } => {
                let hears =
                    |one: &&Stream| one.party == party && one.is_connected && !one.listen_only;
                for stream in self.streams.iter().filter(hears) {
                    let _ = stream.orders.try_send(Order::Key(*key));
                }
            }
            EventKind::Ended { .. } => self.close_streams(at, |stream| stream.party == party),
            _ => {}
        }
    }

    fn stream_refusal(&self, spec: &StreamSpec) -> Option<StreamRefusal> {
        let leg = self.leg(self.customer_party());
        let is_up = leg.is_answered && leg.place == Place::Engine;
        if !spec.listen_only && self.centre.is_none() {
            Some(StreamRefusal::NotTwoWay)
        } else if !is_up || self.machine.phase() == ConversationPhase::Ending {
            Some(StreamRefusal::NotAnswered)
        } else {
            (self.streams.len() >= MAX_STREAMS).then_some(StreamRefusal::TooMany)
        }
    }

    fn open_stream(&mut self, id: String, spec: StreamSpec, request: Option<Pending>) {
        // A flow may be running for an agent's second line.
        let party =
            if request.is_some() { self.customer_party() } else { self.machine.routed_party() };
        let row = &self.row.queued;
        let StreamSpec { url, listen_only, parameters, wait_s } = spec;
        let (from, to) = self.stream_numbers(party);
        let mut custom = self.collected();
        custom.extend(parameters);
        // pipecat reads the numbers under these names.
        let own = [
            ("from_number", from),
            ("to_number", to),
            ("conversationSid", row.conversation_id.to_string()),
            ("userData", self.user_data.clone().unwrap_or_default()),
        ];
        custom.extend(own.map(|(name, value)| (name.to_owned(), value)));
        let start = Start {
            stream: id.clone(),
            account: row.account.to_string(),
            call: self.leg(party).row.call_id.to_string(),
            listen_only,
            parameters: custom,
        };
        let ((pipe, frames), (orders, ordered)) =
            (Pipe::new(listen_only), mpsc::channel(MAX_ORDERS));
        let connection = Connection {
            hub: Arc::clone(&self.context.hub),
            live: Arc::clone(&self.live),
            application: self
                .context
                .app
                .directory()
                .application(&row.account, &row.application)
                .cloned(),
            pipe: Arc::clone(&pipe),
            frames,
            orders: ordered,
        };
        tokio::spawn(connection.run(url, wait_s, start));
        let is_awaited = request.is_none();
        self.streams.push(Stream {
            id,
            party,
            listen_only,
            pipe,
            orders,
            is_connected: false,
            is_awaited,
            request,
        });
    }

    /// The leg's calling and called number. Both are withheld from a masked call.
    fn stream_numbers(&self, party: Party) -> (String, String) {
        if self.live.view.lock().masked {
            return Default::default();
        }
        let leg = self.leg(party);
        let from = leg.caller_id();
        let from = Number::parse_dialable(&from).map_or(from, |number| number.to_string());
        (from, leg.row.to_shown.clone())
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
        if let Some(Pending { answer, max_s, otherwise }) = request {
            if !listen_only {
                self.close_streams(at, |other| other.is_awaited && other.id != id);
                self.feed_next(at, Message::JoinStream { max_s, otherwise });
            }
            let _ = answer.send(Ok(()));
        }
        self.update_taps().await;
    }

    fn close_streams(&mut self, at: Micros, which: impl Fn(&Stream) -> bool) {
        let closed: Vec<Stream> = self.streams.extract_if(.., |stream| which(stream)).collect();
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
        for party in std::iter::once(customer).chain(Some(routed).filter(|one| *one != customer)) {
            let connected =
                self.streams.iter().filter(|one| one.is_connected && one.party == party);
            let taps = connected.map(|stream| Arc::clone(&stream.pipe) as Arc<dyn Tap>).collect();
            self.engine.direct(Command::Tap { leg: self.leg(party).id.clone(), taps }).await;
        }
    }
}
