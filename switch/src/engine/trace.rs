//! Reports the SIP messages of legs and trunks to the event sink, with credentials removed.
//!
//! Messages are matched by Call-ID at the sockets, so retransmissions and responses for ended calls
//! are included. Sent messages are shown byte for byte. Received messages are serialised again
//! after parsing: the headers keep their order, but compact names are expanded and folded lines are
//! joined.
//!
//! With tracing off, a message costs one call to `wants_trace`.
//!
//! An *owner* is the conversation that a leg belongs to.

use std::borrow::Cow;
use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::{Mutex, RwLock};
use yunling_switch_contract::{
    ConversationHandle, EventSink, LegId, SipTrace, TraceDirection, TrunkTrace,
};

use crate::sip::stack::{Message, MessageObserver, MessagePath};

/// The placeholder for a removed secret.
const REDACTED: &str = "…";

/// Headers with values derived from a password. A challenge's nonce is useless without them, so it
/// is shown.
const SECRET_HEADERS: [&str; 4] =
    ["Authorization", "Proxy-Authorization", "Authentication-Info", "Proxy-Authentication-Info"];

/// Messages buffered for an inbound call until it has a leg.
const MAX_BUFFERED: usize = 16;

pub(crate) struct Tracer {
    sink: Arc<dyn EventSink>,
    /// How long a call is traced after it ends.
    linger: Duration,
    calls: RwLock<Calls>,
}

#[derive(Default)]
struct Calls {
    traced: HashMap<String, TracedCall>,
    /// Ended calls, in order of expiry.
    expiring: VecDeque<(Instant, String, u64)>,
    last_generation: u64,
}

struct TracedCall {
    target: TraceTarget,
    /// Distinguishes a call from an earlier one with the same Call-ID.
    generation: u64,
}

/// The leg or trunk that a Call-ID belongs to.
#[derive(Clone)]
enum TraceTarget {
    Leg {
        owner: ConversationHandle,
        leg: LegId,
        attempt: u8,
    },
    /// A trunk's registrations or probes.
    Trunk(Arc<str>),
    /// An inbound call that has no leg yet.
    Pending(Arc<Mutex<Vec<(TraceDirection, (MessagePath, Instant), Arc<str>)>>>),
}

/// Keeps a call traced until `linger` after the guard is dropped.
pub(crate) struct TraceGuard {
    tracer: Arc<Tracer>,
    call_id: String,
    generation: u64,
}

impl Drop for TraceGuard {
    fn drop(&mut self) {
        let expires = Instant::now() + self.tracer.linger;
        let call_id = std::mem::take(&mut self.call_id);
        let mut calls = self.tracer.calls.write();
        match calls.traced.get(&call_id).filter(|call| call.generation == self.generation) {
            Some(TracedCall { target: TraceTarget::Pending(_), .. }) => {
                calls.traced.remove(&call_id);
            }
            Some(_) => calls.expiring.push_back((expires, call_id, self.generation)),
            None => {}
        }
    }
}

impl Tracer {
    /// `linger` is how long late retransmissions are expected.
    pub(super) fn new(sink: Arc<dyn EventSink>, linger: Duration) -> Arc<Self> {
        Arc::new(Self { sink, linger, calls: RwLock::default() })
    }

    /// Starts tracing a call. Returns `None` if tracing is off.
    pub(super) fn follow(
        self: &Arc<Self>,
        call_id: &str,
        owner: ConversationHandle,
        leg: &LegId,
        attempt: u8,
    ) -> Option<TraceGuard> {
        let previous = self.calls.read().traced.get(call_id).map(|call| call.target.clone());
        let guard = self.begin(call_id, || TraceTarget::Leg { owner, leg: leg.clone(), attempt });
        if let Some(TraceTarget::Pending(buffer)) = previous {
            let buffered = std::mem::take(&mut *buffer.lock());
            for (direction, arrival, message) in buffered {
                self.emit(call_id, direction, arrival, || message);
            }
        }
        guard
    }

    /// Buffers an INVITE and the next messages until [`Tracer::follow`] names their leg.
    pub(super) fn follow_pending(self: &Arc<Self>, invite: &Message) -> Option<TraceGuard> {
        let guard = self.begin(invite.call_id(), || TraceTarget::Pending(Arc::default()))?;
        self.received(invite, invite.path?);
        Some(guard)
    }

    /// Starts tracing a trunk's registrations or probes. Returns `None` if tracing is off.
    pub(crate) fn follow_trunk(
        self: &Arc<Self>,
        call_id: &str,
        trunk: &Arc<str>,
    ) -> Option<TraceGuard> {
        self.begin(call_id, || TraceTarget::Trunk(Arc::clone(trunk)))
    }

    fn begin(
        self: &Arc<Self>,
        call_id: &str,
        target: impl FnOnce() -> TraceTarget,
    ) -> Option<TraceGuard> {
        if !self.sink.wants_trace() {
            return None;
        }
        let mut calls = self.calls.write();
        calls.remove_expired(Instant::now());
        calls.last_generation += 1;
        let generation = calls.last_generation;
        calls.traced.insert(call_id.to_owned(), TracedCall { target: target(), generation });
        Some(TraceGuard { tracer: Arc::clone(self), call_id: call_id.to_owned(), generation })
    }

    fn emit(
        &self,
        call_id: &str,
        direction: TraceDirection,
        (path, at): (MessagePath, Instant),
        text: impl FnOnce() -> Arc<str>,
    ) {
        let target = {
            let calls = self.calls.read();
            let Some(call) = calls.traced.get(call_id) else { return };
            call.target.clone()
        };
        let MessagePath { transport, local, remote } = path;
        let message = text();
        match target {
            TraceTarget::Pending(buffer) => {
                let mut buffer = buffer.lock();
                if buffer.len() < MAX_BUFFERED {
                    buffer.push((direction, (path, at), message));
                }
            }
            TraceTarget::Leg { owner, leg, attempt } => self.sink.trace(SipTrace {
                owner,
                leg,
                attempt,
                at,
                direction,
                transport,
                local,
                remote,
                message,
            }),
            TraceTarget::Trunk(trunk) => {
                let trace = TrunkTrace { trunk, at, direction, local, remote, message };
                self.sink.trunk_trace(trace);
            }
        }
    }
}

impl MessageObserver for Tracer {
    fn sent(&self, bytes: &[u8], path: MessagePath, at: Instant) {
        if !self.sink.wants_trace() {
            return;
        }
        let text = String::from_utf8_lossy(bytes);
        // We always write the header in this form.
        let Some((_, rest)) = text.split_once("\r\nCall-ID: ") else { return };
        let call_id = rest.split('\r').next().unwrap_or_default();
        let redacted = || without_secrets(&text).into();
        self.emit(call_id, TraceDirection::Sent, (path, at), redacted);
    }

    fn received(&self, message: &Message, path: MessagePath) {
        if !self.sink.wants_trace() {
            return;
        }
        let redacted = || {
            let is_secret =
                |name: &str| SECRET_HEADERS.iter().any(|item| item.eq_ignore_ascii_case(name));
            let text = message.to_text(|name| is_secret(name).then_some(REDACTED));
            without_keys(&text).into()
        };
        let now = Instant::now();
        self.emit(message.call_id(), TraceDirection::Received, (path, now), redacted);
    }
}

impl Calls {
    fn remove_expired(&mut self, now: Instant) {
        while self.expiring.front().is_some_and(|(expires, ..)| *expires <= now) {
            let Some((_, call_id, generation)) = self.expiring.pop_front() else { return };
            if self.traced.get(&call_id).is_some_and(|call| call.generation == generation) {
                self.traced.remove(&call_id);
            }
        }
    }
}

/// Redacts the secret headers of an outgoing message, leaving their scheme (`Digest`).
fn without_secrets(text: &str) -> Cow<'_, str> {
    if !text.contains("uthorization:") {
        return Cow::Borrowed(text);
    }
    let mut redacted = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        match line.split_once(": ") {
            Some((name, value)) if SECRET_HEADERS.contains(&name) => {
                let scheme = value.split(' ').next().unwrap_or_default();
                redacted.push_str(&format!("{name}: {scheme} {REDACTED}\r\n"));
            }
            _ => redacted.push_str(line),
        }
    }
    Cow::Owned(redacted)
}

/// Redacts the media keys in a session description (RFC 4568, RFC 8866 §5.12).
fn without_keys(text: &str) -> Cow<'_, str> {
    const KEY_PREFIXES: [&str; 2] = ["a=crypto:", "k="];
    if !KEY_PREFIXES.iter().any(|prefix| text.contains(prefix)) {
        return Cow::Borrowed(text);
    }
    let lines = text.split_inclusive('\n').map(|line| {
        match KEY_PREFIXES.iter().find(|prefix| line.starts_with(**prefix)) {
            Some(prefix) => Cow::Owned(format!("{prefix}{REDACTED}\r\n")),
            None => Cow::Borrowed(line),
        }
    });
    Cow::Owned(lines.collect())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use parking_lot::Mutex;
    use yunling_switch_contract::{Event, Transport, TrunkEvent};

    use super::*;

    #[derive(Default)]
    struct CapturingSink {
        is_disabled: bool,
        messages: Mutex<Vec<SipTrace>>,
        trunk_messages: Mutex<Vec<TrunkTrace>>,
    }

    impl EventSink for CapturingSink {
        fn deliver(&self, _: Event) {}
        fn trunk(&self, _: TrunkEvent) {}
        fn wants_trace(&self) -> bool {
            !self.is_disabled
        }
        fn trace(&self, message: SipTrace) {
            self.messages.lock().push(message);
        }
        fn trunk_trace(&self, message: TrunkTrace) {
            self.trunk_messages.lock().push(message);
        }
    }

    fn path() -> MessagePath {
        MessagePath {
            transport: Transport::Udp,
            local: "127.0.0.1:5060".parse().unwrap(),
            remote: "127.0.0.2:5060".parse().unwrap(),
        }
    }

    const REQUEST: &str = "INVITE sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=1\r\n\
        From: <sip:x@y>;tag=f\r\nTo: <sip:a@b>\r\nCall-ID: i\r\nCSeq: 2 INVITE\r\n\
        Proxy-Authorization: Digest username=\"u\", response=\"0123456789abcdef\"\r\n\
        Content-Length: 0\r\n\r\n";
    const RESPONSE: &str = "SIP/2.0 200 Fine\r\nv: SIP/2.0/UDP h;branch=1\r\nf: <sip:x@y>;tag=f\r\n\
        t: <sip:a@b>;tag=t\r\ni: i\r\nCSeq: 2 INVITE\r\nAuthentication-Info: rspauth=\"0123\"\r\n\
        X-Own: 1\r\nContent-Type: application/sdp\r\nContent-Length: 50\r\n\r\n\
        v=0\r\na=crypto:1 AES_CM inline:c2VjcmV0\r\na=sendrecv\r\n\r\n";

    #[test]
    fn call_messages_are_traced_without_secrets() {
        let sink = Arc::new(CapturingSink::default());
        let tracer = Tracer::new(Arc::clone(&sink) as _, Duration::from_secs(32));
        let guard = tracer.follow("i", ConversationHandle(7), &LegId::new("CA1"), 1).unwrap();
        tracer.sent(REQUEST.as_bytes(), path(), Instant::now());
        tracer.sent(
            REQUEST.replace("Call-ID: i", "Call-ID: other").as_bytes(),
            path(),
            Instant::now(),
        );
        tracer.received(&Message::parse(RESPONSE), path());
        // Retransmissions are still traced after the call ends.
        drop(guard);
        tracer.sent(b"ACK sip:a@b SIP/2.0\r\nCall-ID: i\r\n\r\n", path(), Instant::now());

        let messages = sink.messages.lock();
        let traced: Vec<_> = messages.iter().map(|item| (item.direction, item.attempt)).collect();
        let (sent, received) = (TraceDirection::Sent, TraceDirection::Received);
        assert_eq!(traced, [(sent, 1), (received, 1), (sent, 1)]);
        assert_eq!(messages[0].owner, ConversationHandle(7));
        let request = REQUEST.replace("username=\"u\", response=\"0123456789abcdef\"", REDACTED);
        assert_eq!(*messages[0].message, request);
        let response = &messages[1].message;
        assert!(response.starts_with("SIP/2.0 200 Fine\r\nVia: SIP/2.0/UDP h;branch=1\r\n"));
        assert!(
            response.contains(
                "\r\nCall-ID: i\r\nCSeq: 2 INVITE\r\nAuthentication-Info: …\r\nX-Own: 1\r\n"
            ),
            "{response}"
        );
        assert!(response.contains("\r\n\r\nv=0\r\na=crypto:…\r\na=sendrecv"), "{response}");
    }

    #[test]
    fn trunk_messages_are_traced_separately_without_secrets() {
        let sink = Arc::new(CapturingSink::default());
        let tracer = Tracer::new(Arc::clone(&sink) as _, Duration::from_secs(32));
        let _guard = tracer.follow_trunk("i", &Arc::from("carrier-a")).unwrap();
        let request = REQUEST.replace("INVITE", "REGISTER").replace("Proxy-", "");
        tracer.sent(request.as_bytes(), path(), Instant::now());
        tracer.received(&Message::parse(&RESPONSE.replace("INVITE", "REGISTER")), path());

        let messages = sink.trunk_messages.lock();
        let traced: Vec<_> = messages.iter().map(|item| (&*item.trunk, item.direction)).collect();
        let (sent, received) = (TraceDirection::Sent, TraceDirection::Received);
        assert_eq!(traced, [("carrier-a", sent), ("carrier-a", received)]);
        assert!(messages[0].message.contains("\r\nAuthorization: Digest …\r\n"));
        assert!(messages[1].message.contains("\r\nAuthentication-Info: …\r\n"));
        assert!(sink.messages.lock().is_empty());
    }

    #[test]
    fn trace_expires_after_the_call_ends() {
        let tracer = Tracer::new(Arc::new(CapturingSink::default()) as _, Duration::ZERO);
        let leg = LegId::new("CA1");
        for _ in 0..3 {
            drop(tracer.follow("i", ConversationHandle(1), &leg, 0));
        }
        let live_guard = tracer.follow("i", ConversationHandle(1), &leg, 0);
        drop(tracer.follow("j", ConversationHandle(1), &leg, 0));
        tracer.calls.write().remove_expired(Instant::now());
        assert_eq!(tracer.calls.read().traced.len(), 1, "only the re-followed call remains");
        drop(live_guard);
    }

    #[test]
    fn nothing_is_traced_when_tracing_is_off() {
        let sink = Arc::new(CapturingSink { is_disabled: true, ..CapturingSink::default() });
        let tracer = Tracer::new(Arc::clone(&sink) as _, Duration::from_secs(32));
        assert!(tracer.follow("i", ConversationHandle(1), &LegId::new("CA1"), 0).is_none());
        tracer.sent(REQUEST.as_bytes(), path(), Instant::now());
        assert!(sink.messages.lock().is_empty());
    }
}
