//! An agent's numbered events, which are sent to their *pages* (browser tabs), buffered for replay
//! and queued as callbacks.

mod replay;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use yunling_app::centre::agents::history::VisibleNumbers;
use yunling_app::centre::agents::notes::NotedCall;
use yunling_app::ports::AgentRef;
use yunling_app::{App, AppError};
use yunling_domain::centre::acd::StatusEvent;
use yunling_domain::conversation::Party;
use yunling_domain::conversation::centre::AgentEvent;
use yunling_domain::records::note::{AgentNote, NoteEdit, mask_numbers};
use yunling_domain::{ConversationId, Micros, error_code};
use yunling_store::deliveries::{NewDelivery, UrlSource};

use self::replay::ReplayBuffer;
use super::hold_timer::HoldTimer;
use super::recent::{RecentActivity, Snapshot};
use super::revocation::PhoneAccess;
use crate::calls::ContactCentres;
use crate::calls::centre::journal::Entry;

const MAX_CONNECTIONS: usize = 8;

/// The customer's number, and its token for pages that must not see it.
#[derive(Debug)]
pub(crate) struct Customer {
    pub(crate) number: String,
    pub(crate) token: String,
    pub(crate) is_masked: bool,
}

#[derive(Debug)]
pub(crate) struct Event {
    pub(crate) seq: u64,
    pub(crate) name: &'static str,
    at: Micros,
    /// JSON text, which takes far less memory than a tree.
    data: Box<str>,
    customer: Option<Arc<Customer>>,
}

impl Event {
    pub(crate) fn data(&self, use_token: bool) -> Value {
        let mut data: Value = serde_json::from_str(&self.data).unwrap_or_default();
        if let Some(Customer { number, token, is_masked }) = self.customer.as_deref() {
            let (user_number, displayed_number) =
                match (use_token || *is_masked) && !number.is_empty() {
                    true => (token, yunling_domain::numbers::masked(number)),
                    false => (number, number.clone()),
                };
            (data["userNumber"], data["userNumberShown"]) =
                (json!(user_number), json!(displayed_number));
        }
        if let (true, Some(Value::String(note))) = (use_token, data.get_mut("note")) {
            *note = mask_numbers(note);
        }
        data
    }
}

/// The parts of a call's state, in the order in which a new page receives them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Slot {
    Call,
    Control,
    SecondaryCall,
    Conference,
    Parties,
    Hold,
    Mute,
    Supervise,
    Disposition,
    Note,
}

pub(super) struct Connection {
    id: u64,
    pub(super) page: String,
    pub(super) is_attached: bool,
    pub(super) has_microphone: bool,
    /// Set if the page asked for `record` events.
    records: Option<VisibleNumbers>,
    events: Option<mpsc::Sender<Arc<Event>>>,
}

/// A new connection's initial state and its event channel.
pub(crate) struct Subscription {
    pub(crate) id: u64,
    pub(crate) stream: String,
    pub(crate) seq: u64,
    pub(crate) is_replayed: bool,
    pub(crate) snapshot: Snapshot,
    pub(crate) events: mpsc::Receiver<Arc<Event>>,
}

#[derive(Default)]
pub(crate) struct Stream {
    /// Differs in each process, because `seq` restarts.
    id: String,
    replay: ReplayBuffer,
    current: BTreeMap<Slot, Arc<Event>>,
    /// The conversation that `current` describes.
    conversation: Option<ConversationId>,
    /// The leg that the agent's call events describe, and when it was bridged.
    bridged: Option<(Party, Micros)>,
    is_held: bool,
    hold_timer: HoldTimer,
    next_connection: u64,
    /// The page that attached last is at the end.
    pub(super) connections: Vec<Connection>,
    pub(crate) web_leg: Option<super::phones::WebLeg>,
    pub(super) recent: RecentActivity,
    /// Each page's SIP socket, oldest first. Cancelling a token closes its socket.
    sip_sockets: VecDeque<(String, CancellationToken)>,
    pub(super) access: PhoneAccess,
    /// The leg that is ringing the agent with another party's call.
    pub(super) offered_leg: Option<(ConversationId, Party)>,
    /// Whether a SIP phone is registered, reachable or not.
    pub(super) has_sip_bindings: bool,
}

impl Stream {
    pub(super) fn new(app: &App) -> Self {
        let mut id = [0; 12];
        app.random().fill(&mut id);
        Self { id: hex::encode(id), ..Self::default() }
    }

    pub(super) fn subscribe(
        &mut self,
        page: &str,
        resume: Option<(String, u64)>,
        now: Micros,
    ) -> Result<Subscription, AppError> {
        self.trim(now);
        let replaced = self.connections.iter().position(|connection| connection.page == page);
        if replaced.is_none() && self.connections.len() >= MAX_CONNECTIONS {
            return Err(AppError::new(error_code::TOO_MANY_STREAMS)
                .with_detail(format!("an agent may have {MAX_CONNECTIONS} pages open")));
        }
        let (sender, events) = mpsc::channel(2 * replay::MAX_EVENTS);
        let (after, takeover) = match resume {
            Some((stream, _)) if stream != self.id => (None, self.replay.takeover()),
            Some((_, after)) if self.replay.has_all_after(after) => (Some(after), None),
            _ => (None, None),
        };
        let initial_events = match after.or(takeover) {
            Some(seq) => self.replay.after(seq),
            None => self.current.values().map(|event| self.resumed_event(event, now)).collect(),
        };
        initial_events.into_iter().for_each(|event| drop(sender.try_send(event)));
        self.next_connection += 1;
        let id = self.next_connection;
        match replaced {
            Some(index) => {
                let replaced = &mut self.connections[index];
                (replaced.id, replaced.events, replaced.has_microphone) = (id, Some(sender), true);
            }
            None => self.connections.push(Connection {
                id,
                page: page.to_owned(),
                is_attached: false,
                has_microphone: true,
                records: None,
                events: Some(sender),
            }),
        }
        Ok(Subscription {
            id,
            stream: self.id.clone(),
            // A page that resets its state ignores events up to this number.
            seq: takeover.unwrap_or(self.replay.seq()),
            is_replayed: after.is_some(),
            snapshot: self.recent.snapshot(),
            events,
        })
    }

    pub(super) fn unsubscribe(&mut self, id: u64) {
        self.connections.retain(|connection| connection.id != id);
    }

    /// Closes the pages' sockets. The pages reconnect to whichever node then serves the agent.
    pub(super) fn close_sockets(&mut self) {
        self.connections.iter_mut().for_each(|connection| connection.events = None);
        self.sip_sockets.drain(..).for_each(|(_, socket)| socket.cancel());
    }

    /// Closes the sockets, and forgets what would be stale if the agent returned to this node.
    pub(super) fn disconnect_pages(&mut self) {
        self.close_sockets();
        self.forget_call();
        self.replay.forget_takeover();
        self.recent = RecentActivity::default();
    }

    /// Registers a page's new SIP socket and closes its old one. Returns the token that closes the
    /// new socket.
    pub(crate) fn replace_sip_socket(&mut self, page: &str) -> CancellationToken {
        let sockets = || self.sip_sockets.iter().map(|(page, _)| page);
        // A socket outlives its page's CTI connection for a while, in case the page reconnects.
        let is_full = self.sip_sockets.len() >= MAX_CONNECTIONS;
        let replaced = sockets()
            .position(|old| old == page)
            .or_else(|| sockets().position(|old| is_full && !self.has_page(old)));
        if let Some((_, socket)) = replaced.and_then(|index| self.sip_sockets.remove(index)) {
            socket.cancel();
        }
        let socket = CancellationToken::new();
        self.sip_sockets.push_back((page.to_owned(), socket.clone()));
        socket
    }

    pub(super) fn is_in_call(&self, id: &ConversationId) -> bool {
        !self.current.is_empty() && self.conversation.as_ref() == Some(id)
    }

    pub(super) fn is_supervising(&self) -> bool {
        self.current.contains_key(&Slot::Supervise)
    }

    /// Clears the history, so that a later agent with the same number cannot replay it.
    pub(super) fn forget_events(&mut self) {
        self.replay.clear();
        self.recent = RecentActivity::default();
    }

    pub(super) fn has_pages(&self) -> bool {
        self.connections.iter().any(|connection| connection.events.is_some())
    }

    pub(crate) fn has_page(&self, page: &str) -> bool {
        self.connections.iter().any(|connection| connection.page == page)
    }

    pub(crate) fn trim(&mut self, now: Micros) {
        self.replay.trim(now);
    }

    fn resumed_event(&self, event: &Event, now: Micros) -> Arc<Event> {
        let mut data = event.data(false);
        data["isResumed"] = json!("1");
        self.hold_timer.add_to(event.name, &mut data, now);
        if event.customer.is_some() {
            self.add_call_state(&mut data, now);
        }
        Arc::new(Event {
            seq: self.replay.seq(),
            data: data.to_string().into(),
            customer: event.customer.clone(),
            ..*event
        })
    }

    fn add_call_state(&self, data: &mut Value, now: Micros) {
        data["isHeld"] = flag(self.is_held);
        data["connectedSeconds"] = json!(
            self.bridged.map(|(_, at)| (now.ms_since(at) / 1_000).to_string()).unwrap_or_default()
        );
    }

    pub(super) fn publish_status(
        &mut self,
        centres: &ContactCentres,
        agent: &AgentRef,
        event: &StatusEvent,
    ) {
        if let (StatusEvent::WRAP_UP_EXTENDED, Some(time)) = (event.name, event.wrap_up) {
            let data = json!({
                "wrapUpSeconds": time.left_s.to_string(),
                "extendableSeconds": time.extendable_s.to_string(),
            });
            let published = self.publish(centres, agent, event.name, data, None);
            return self.recent.wrap_up_extended(time.left_s, published.at);
        }
        let wrap_up_s = event.wrap_up.map(|time| time.left_s);
        let (work_status, pause_cause) = match (event.name, &event.sign_in.pause) {
            ("logout", _) => ("", ""),
            ("completed", _) => ("pause", "wrapup"),
            (_, Some(cause)) => ("pause", cause.as_str()),
            (_, None) => ("ready", ""),
        };
        let mut data = json!({
            "eventName": event.name,
            "workStatus": work_status,
            "pauseCause": pause_cause,
            "wrapupTime": wrap_up_s.map(|seconds| seconds.to_string()).unwrap_or_default(),
            "readyCause": if event.name == "autoReady" { "wrapup" } else { "" },
            "phoneType": event.sign_in.phone.code(),
        });
        if let Some(time) = event.wrap_up {
            data["extendableSeconds"] = json!(time.extendable_s.to_string());
        }
        if event.is_forced {
            data["logoutCause"] = json!("forced");
        }
        let published = self.publish(centres, agent, "status", data, None);
        self.recent.status_changed(wrap_up_s, published.at);
    }

    pub(super) fn publish_note(
        &mut self,
        centres: &ContactCentres,
        agent: &AgentRef,
        target: &NotedCall,
        edit: &NoteEdit,
    ) {
        let id = &target.call.conversation;
        self.recent.calls.edit(id, edit);
        let (name, slot, value) = match edit {
            NoteEdit::Disposition(value) => ("disposition", Slot::Disposition, value.clone()),
            NoteEdit::Text(text) if target.is_masked => ("note", Slot::Note, mask_numbers(text)),
            NoteEdit::Text(text) => ("note", Slot::Note, text.clone()),
        };
        let data = json!({ "conversationSid": id, name: value });
        let event = self.publish(centres, agent, name, data, None);
        if self.current.contains_key(&Slot::Call) && self.recent.calls.is_latest(id) {
            self.current.insert(slot, event);
        }
    }

    /// Repeats what the agent saved before the call's node died, so that they do not overwrite it
    /// from an empty editor. Call it after the call's first event; later calls do nothing.
    pub(crate) fn restore_note(
        &mut self,
        centres: &ContactCentres,
        agent: &AgentRef,
        id: &ConversationId,
        note: &AgentNote,
    ) {
        for (target, edit) in self.recent.edits_to_restore(id, note) {
            self.publish_note(centres, agent, &target, &edit);
        }
    }

    pub(crate) fn set_records(&mut self, id: u64, records: Option<VisibleNumbers>) {
        if let Some(connection) = self.connections.iter_mut().find(|other| other.id == id) {
            connection.records = records;
        }
    }

    pub(super) fn wants_records(&self, numbers: VisibleNumbers) -> bool {
        self.connections.iter().any(|connection| connection.records == Some(numbers))
    }

    /// Sends a `record` event. It takes no number, so that other receivers see no gap.
    pub(super) fn send_record(&mut self, numbers: VisibleNumbers, data: &Value, at: Micros) {
        let (seq, data) = (self.replay.seq(), data.to_string().into());
        let event = Arc::new(Event { seq, name: "record", at, data, customer: None });
        for page in self.connections.iter_mut().filter(|page| page.records == Some(numbers)) {
            page.events.take_if(|events| events.try_send(Arc::clone(&event)).is_err());
        }
    }

    /// Publishes a call event. `data` has the fields that only the conversation knows.
    pub(crate) fn publish_call(
        &mut self,
        centres: &ContactCentres,
        agent: &AgentRef,
        (id, customer): (&ConversationId, Arc<Customer>),
        event: AgentEvent,
        mut data: Value,
    ) {
        data["conversationSid"] = json!(id);
        let is_first = self.current.is_empty() && !self.recent.calls.is_latest(id);
        self.conversation = Some(id.clone());
        let (mut is_last, mut is_ended) = (false, false);
        let now = centres.app.clock().now();
        self.hold_timer.observe(&event, now);
        let (name, slot) = match event {
            AgentEvent::Call(call) => {
                let is_main_call = match call.is_bridged {
                    true => self.bridged.get_or_insert((call.party, now)).0 == call.party,
                    false => self.bridged.is_none(),
                };
                if is_main_call {
                    self.recent.calls.update((id, &*customer), &agent.application, &call, now);
                }
                self.add_call_state(&mut data, now);
                (is_last, is_ended) =
                    (call.state == "idle", matches!(call.name, "completed" | "failed"));
                (
                    "call",
                    if self.bridged.is_some_and(|(party, _)| party != call.party) {
                        Slot::SecondaryCall
                    } else {
                        Slot::Call
                    },
                )
            }
            AgentEvent::Hold(on) => {
                (self.is_held, data["isHeld"]) = (on, flag(on));
                ("hold", Slot::Hold)
            }
            AgentEvent::Conference => ("conference", Slot::Conference),
            AgentEvent::Parties(_) => ("parties", Slot::Parties),
            AgentEvent::Control => ("control", Slot::Control),
            AgentEvent::Mute(on) => {
                data["isMuted"] = flag(on);
                ("mute", Slot::Mute)
            }
            AgentEvent::Supervise { mode, state, agent } => {
                (data["mode"], data["state"], data["coAgentNo"]) =
                    (json!(mode), json!(state), json!(agent));
                is_last = state == "ended";
                ("supervise", Slot::Supervise)
            }
        };
        self.hold_timer.add_to(name, &mut data, now);
        // A call that ends without having begun here began on a node that has died.
        if is_first && (is_last || is_ended) {
            self.replay.mark_takeover();
        }
        let event = self.publish(centres, agent, name, data, (name == "call").then_some(customer));
        if is_last {
            self.forget_call();
            if name == "call" {
                let at = event.at;
                self.recent.call_ended(id, event, at);
            }
        } else if is_ended {
            self.current.remove(&slot);
            self.current.remove(&Slot::Conference);
        } else {
            self.current.insert(slot, event);
        }
    }

    pub(super) fn forget_call(&mut self) {
        (self.current, self.bridged, self.is_held) = (BTreeMap::new(), None, false);
        self.hold_timer = HoldTimer::default();
    }

    fn publish(
        &mut self,
        centres: &ContactCentres,
        agent: &AgentRef,
        name: &'static str,
        mut data: Value,
        customer: Option<Arc<Customer>>,
    ) -> Arc<Event> {
        let (config, at) = (centres.app.config(), centres.app.clock().now());
        let zone = config
            .account(&agent.account)
            .map_or(centres.app.settings().zone.0, |account| account.zone);
        (data["appSid"], data["agentNo"], data["timestamp"]) =
            (json!(agent.application), json!(agent.number), json!(at.compact_timestamp(zone)));
        let seq = self.replay.seq() + 1;
        let event = Arc::new(Event { seq, name, at, data: data.to_string().into(), customer });
        self.replay.push(Arc::clone(&event));
        for connection in &mut self.connections {
            // A page that falls behind is disconnected, and then resumes.
            connection.events.take_if(|events| events.try_send(Arc::clone(&event)).is_err());
        }
        if let Some(url) = config
            .application(&agent.account, &agent.application)
            .and_then(|application| application.agent_url.as_deref())
        {
            let (mut body, kind) = (event.data(false), format!("cti.{name}"));
            (body["type"], body["accountSid"]) = (json!(kind), json!(agent.account));
            (body["stream"], body["seq"]) = (json!(self.id), json!(seq.to_string()));
            let delivery = NewDelivery {
                id: format!("msg_{}_{seq}", self.id),
                application: agent.application.clone(),
                conversation_id: None,
                seq: 0,
                kind,
                url: url.to_owned(),
                url_source: Some(UrlSource::Agent),
                body: body.to_string(),
                created_at: at,
            };
            centres.journal.add(&agent.account, Entry::Callback(delivery));
        }
        event
    }
}

/// Formats a boolean as the public API does: `"1"` or `"0"`.
pub(crate) fn flag(on: bool) -> Value {
    json!(if on { "1" } else { "0" })
}
