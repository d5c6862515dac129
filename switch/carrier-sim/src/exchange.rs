//! Routes each message to its call, responds to out-of-dialog requests, and drives all calls from
//! one timer.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::Instant;

use crate::call::Call;
use crate::commands::Command;
use crate::events::Event;
use crate::network::{ALLOW, Network};
use crate::options::ResponseMode;
use crate::sip::address;
use crate::sip::message::{Message, StartLine};
use crate::sip::transaction::{ResponseCache, TransactionKey};
use crate::sip::transport::{Inbound, Route};

/// The Call-ID and the caller's tag, by direction. A call to our own address has one key of each
/// kind.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum CallKey {
    Received((String, String)),
    Placed((String, String)),
}

pub(crate) struct Exchange {
    network: Network,
    calls: HashMap<CallKey, Call>,
    /// The call that each INVITE transaction started.
    invites: HashMap<TransactionKey, CallKey>,
    responses: ResponseCache,
}

impl Exchange {
    pub(crate) fn new(network: Network) -> Self {
        Self {
            network,
            calls: HashMap::new(),
            invites: HashMap::new(),
            responses: ResponseCache::default(),
        }
    }

    pub(crate) fn network(&mut self) -> &mut Network {
        &mut self.network
    }

    /// Handles input from the transport.
    pub(crate) fn receive(&mut self, now: Instant, inbound: Inbound) {
        let (bytes, source, connection) = match inbound {
            Inbound::Message { bytes, source, connection } => (bytes, source, connection),
            Inbound::Broken { source, error } => {
                return self.report_malformed(now, source, &error.to_string());
            }
        };
        if bytes.iter().all(|byte| matches!(byte, b'\r' | b'\n' | 0)) {
            return; // a keep-alive
        }
        let mut message = match Message::parse(&bytes) {
            Ok(message) => message,
            Err(error) => return self.report_malformed(now, source, &error.to_string()),
        };
        match message.start.clone() {
            StartLine::Response { .. } => {
                let key = self.call_key(&message);
                if let Some(call) = self.calls.get_mut(&key) {
                    call.on_response(&mut self.network, now, &message);
                }
            }
            StartLine::Request { method, uri } => {
                let route = Route::for_response(&mut message, source, connection);
                match method.as_str() {
                    "INVITE" => self.on_invite(now, message, &uri, route, source),
                    "ACK" => {
                        if let Some(call) = self.calls.get_mut(&self.call_key(&message)) {
                            call.on_ack(&mut self.network, now, &message);
                        }
                    }
                    _ => self.on_non_invite(now, &message, &route, source),
                }
            }
        }
    }

    /// Advances every call.
    pub(crate) fn tick(&mut self, now: Instant) {
        let (calls, network) = (&mut self.calls, &mut self.network);
        let count_before = calls.len();
        calls.retain(|_, call| {
            call.tick(network, now);
            !call.can_remove(now)
        });
        if calls.len() < count_before {
            self.invites.retain(|_, key| calls.contains_key(key));
        }
    }

    /// Finishes all recordings and blocks until the event log is written. Peers are not notified,
    /// as when a real network goes down.
    pub(crate) fn close(mut self, now: Instant) {
        for call in self.calls.values_mut() {
            call.end(&mut self.network, now, "shutdown");
        }
        self.network.events.close();
    }

    fn on_invite(
        &mut self,
        now: Instant,
        invite: Message,
        uri: &str,
        route: Route,
        source: SocketAddr,
    ) {
        let transaction = TransactionKey::new(&invite, "INVITE");
        let key = self.call_key(&invite);
        let in_dialog = invite.header("To").and_then(address::tag).is_some();
        if let Some(call) = self.invites.get(&transaction).and_then(|key| self.calls.get_mut(key)) {
            call.on_invite_retransmission(&mut self.network, now);
            return;
        }
        match self.calls.get_mut(&key) {
            Some(call) if in_dialog && !call.has_ended() => {
                call.on_reinvite(&mut self.network, now, &invite, route);
            }
            _ if in_dialog => {
                self.reject_invite(&invite, &route, 481, "Call/Transaction Does Not Exist")
            }
            // The same call over another path (RFC 3261 §8.2.2.2).
            Some(call) if !call.has_ended() => {
                self.reject_invite(&invite, &route, 482, "Loop Detected")
            }
            _ => {
                let event =
                    Event::Invite { uri: uri.to_owned(), transport: route.transport(), source };
                let call = Call::start(&mut self.network, now, invite, uri, route, &event);
                self.invites.insert(transaction, key.clone());
                self.calls.insert(key, call);
            }
        }
    }

    /// Responds immediately. A retransmitted request gets the same response.
    fn on_non_invite(
        &mut self,
        now: Instant,
        request: &Message,
        route: &Route,
        source: SocketAddr,
    ) {
        let transaction = TransactionKey::new(request, request.method());
        if let Some(response) = self.responses.get(&transaction) {
            self.network.transport.send(route, response);
            return;
        }
        if request.method() == "CANCEL" {
            return self.on_cancel(now, request, route, transaction);
        }
        let response = match request.method() {
            "MESSAGE" => Some(self.on_command(now, request)),
            _ => self.build_response(now, request, source),
        };
        let Some(response) = response else { return };
        let response = response.to_bytes();
        self.network.transport.send(route, &response);
        self.responses.insert(now, transaction, response);
    }

    /// Handles a CANCEL. Its response precedes the INVITE's 487, as callers expect.
    fn on_cancel(
        &mut self,
        now: Instant,
        cancel: &Message,
        route: &Route,
        transaction: TransactionKey,
    ) {
        let key = self.invites.get(&TransactionKey::new(cancel, "INVITE"));
        let call = key.and_then(|key| self.calls.get_mut(key));
        let (code, reason) =
            if call.is_some() { (200, "OK") } else { (481, "Call/Transaction Does Not Exist") };
        if !call.as_ref().is_some_and(|call| call.never_responds()) {
            let response = Message::reply(cancel, code, reason, Some("none")).to_bytes();
            self.network.transport.send(route, &response);
            self.responses.insert(now, transaction, response);
        }
        if let Some(call) = call {
            call.on_cancel(&mut self.network, now, cancel);
        }
    }

    /// Executes a command for a number, or for the latest of its calls.
    fn on_command(&mut self, now: Instant, request: &Message) -> Message {
        let (network, calls) = (&mut self.network, &mut self.calls);
        let reply = |code, phrase: &str| Message::reply(request, code, phrase, Some("none"));
        let refusal = |code, phrase: &str, error: &str| {
            let mut reply = reply(code, phrase);
            reply.push("Warning", &format!("399 carrier-sim {error:?}"));
            reply
        };
        let status_reply = |call: &mut Call| {
            let mut reply = reply(200, "OK");
            let body = serde_json::to_vec(&call.status(now)).unwrap_or_default();
            reply.set_body("application/json", body);
            reply
        };
        let number = request.uri().map(address::user).unwrap_or_default();
        let command = serde_json::from_slice::<Command>(&request.body)
            .map_err(|error| error.to_string())
            .and_then(|command| command.validate(number).map(|()| command));
        match command {
            Err(error) => refusal(400, "Bad Request", &error),
            Ok(Command::Behave(behaviour)) => {
                network.behaviours.insert(number.to_owned(), behaviour);
                reply(200, "OK")
            }
            Ok(Command::Dial(dial)) => match Call::place(network, now, number, &dial) {
                Ok(call) => {
                    let key = CallKey::Placed(call_id_and_tag(call.invite(), "From"));
                    status_reply(calls.entry(key).or_insert(call))
                }
                Err(error) => refusal(503, "Service Unavailable", &format!("no RTP port: {error}")),
            },
            Ok(command) => {
                let number_calls = calls.values_mut().filter(|call| call.number() == number);
                match number_calls.max_by_key(|call| (!call.has_ended(), call.started_at())) {
                    Some(call) if command == Command::Status => status_reply(call),
                    Some(call) if !call.has_ended() => match call.execute(network, now, &command) {
                        Ok(()) => reply(200, "OK"),
                        Err(reason) => reply(480, reason),
                    },
                    _ => reply(404, "Not Found"),
                }
            }
        }
    }

    /// Returns the key of the call that a message belongs to.
    fn call_key(&self, message: &Message) -> CallKey {
        let (local_header, remote_header) = match message.start {
            StartLine::Request { .. } => ("To", "From"),
            StartLine::Response { .. } => ("From", "To"),
        };
        let placed = CallKey::Placed(call_id_and_tag(message, local_header));
        if self.calls.contains_key(&placed) {
            placed
        } else {
            CallKey::Received(call_id_and_tag(message, remote_header))
        }
    }

    /// Returns `None` if the simulator is configured not to respond.
    fn build_response(
        &mut self,
        now: Instant,
        request: &Message,
        source: SocketAddr,
    ) -> Option<Message> {
        let key = self.call_key(request);
        let network = &mut self.network;
        let no_such_call =
            || Message::reply(request, 481, "Call/Transaction Does Not Exist", Some("none"));
        let ok = || Message::reply(request, 200, "OK", Some("none"));
        let in_dialog = request.header("To").and_then(address::tag).is_some();
        let mut call = self.calls.get_mut(&key).filter(|call| in_dialog && !call.has_ended());
        if let Some(call) = &mut call
            && let Some(refusal) = call.refuse_out_of_order(network, now, request)
        {
            return Some(refusal);
        }
        Some(match (request.method(), call) {
            ("BYE", Some(call)) => {
                call.on_bye(network, now, request);
                ok()
            }
            ("INFO", Some(call)) => {
                call.on_info(network, now, request);
                ok()
            }
            ("UPDATE", Some(call)) => call.update_session(network, now, request),
            ("BYE" | "INFO" | "UPDATE", None) => no_such_call(),
            ("OPTIONS", None) if in_dialog => no_such_call(),
            ("OPTIONS", call) => {
                let mode =
                    if call.is_some() { ResponseMode::Answer } else { network.options.to_options };
                let code = match mode {
                    ResponseMode::Answer => Some(200),
                    ResponseMode::Silent => None,
                    ResponseMode::Refuse => Some(503),
                };
                network.events.emit(now, None, &Event::OptionsReceived { source, code });
                if code? == 503 {
                    Message::reply(request, 503, "Service Unavailable", Some("none"))
                } else {
                    let mut reply = ok();
                    reply.push("Allow", ALLOW);
                    reply.push("Accept", "application/sdp, application/dtmf-relay");
                    reply
                }
            }
            ("REGISTER", _) => {
                let Network { registrar, options, seed, events, .. } = network;
                let (reply, event) = registrar.on_register(options, *seed, now, request);
                events.emit(now, None, &event);
                reply
            }
            _ => {
                let mut reply = Message::reply(request, 405, "Method Not Allowed", Some("none"));
                reply.push("Allow", ALLOW);
                reply
            }
        })
    }

    /// Sends a final response to an INVITE that starts no call. It is resent only when the INVITE
    /// is retransmitted.
    fn reject_invite(&mut self, invite: &Message, route: &Route, code: u16, reason: &str) {
        let reply = Message::reply(invite, code, reason, Some("none"));
        self.network.transport.send(route, &reply.to_bytes());
    }

    fn report_malformed(&mut self, now: Instant, source: SocketAddr, error: &str) {
        self.network.events.emit(now, None, &Event::Malformed { source, error: error.to_owned() });
    }
}

fn call_id_and_tag(message: &Message, header: &str) -> (String, String) {
    let tag = message.header(header).and_then(address::tag).unwrap_or_default();
    (message.call_id().to_owned(), tag.to_owned())
}
