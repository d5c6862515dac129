//! Routes engine events to conversation tasks.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

use parking_lot::RwLock;
use tokio::sync::mpsc;
use yunling_app::App;
use yunling_app::conversations::sip_trace::SipTraces;
use yunling_domain::AccountId;
use yunling_switch_contract::{
    Binding, ConversationHandle, Event, EventKind, EventSink, Incoming, Lamp, NoLamp,
    PhoneCredential, PhoneId, RouteDecision, SipTrace, SrtpMode, TrunkEvent, TrunkTrace,
    UnroutedRequest,
};

use crate::calls::trunks::TrunkMonitor;
use crate::calls::{ContactCentres, sip_trace};

/// Once this many events are queued for a conversation, informational ones (DTMF, ringing, marks)
/// are dropped and counted. Events that the state machine waits for are never dropped.
const MAX_QUEUED_EVENTS: usize = 256;

/// The engine's [`EventSink`]: hands each event to the task that owns the leg.
#[derive(Debug, Default)]
pub(crate) struct EventRouter {
    next_owner: AtomicU64,
    owners: RwLock<HashMap<ConversationHandle, Arc<Mailbox>>>,
    trunk_monitor: OnceLock<TrunkMonitor>,
    traces: OnceLock<Arc<SipTraces>>,
    centres: OnceLock<Arc<ContactCentres>>,
}

#[derive(Debug)]
struct Mailbox {
    queued: AtomicUsize,
    /// Boxed, because a channel allocates 32 slots at a time.
    sender: mpsc::UnboundedSender<Box<Event>>,
}

/// A conversation's event receiver. Dropping it unregisters the route.
#[derive(Debug)]
pub(crate) struct Route {
    owner: ConversationHandle,
    mailbox: Arc<Mailbox>,
    receiver: mpsc::UnboundedReceiver<Box<Event>>,
    router: Arc<EventRouter>,
}

impl EventRouter {
    /// Sets the receiver of trunk events. Call it before any trunk is configured in the engine.
    pub(crate) fn set_trunk_monitor(&self, trunk_monitor: TrunkMonitor) {
        // A router serves only one dispatcher.
        let _ = self.trunk_monitor.set(trunk_monitor);
    }

    /// Sets the collector of legs' SIP messages. Call it before the engine starts.
    pub(crate) fn set_traces(&self, traces: Arc<SipTraces>) {
        // A router serves only one engine.
        let _ = self.traces.set(traces);
    }

    /// Opens a route under a fresh owner number.
    pub(crate) fn open(self: &Arc<Self>) -> Route {
        let owner = ConversationHandle(self.next_owner.fetch_add(1, Ordering::Relaxed));
        let (sender, receiver) = mpsc::unbounded_channel();
        let mailbox = Arc::new(Mailbox { queued: AtomicUsize::new(0), sender });
        self.owners.write().insert(owner, Arc::clone(&mailbox));
        Route { owner, mailbox, receiver, router: Arc::clone(self) }
    }

    /// Returns the contact centres, which receive inbound calls and registrations.
    pub(crate) fn centres(&self, app: &App) -> &Arc<ContactCentres> {
        self.centres.get_or_init(|| ContactCentres::new(app))
    }
}

impl EventSink for EventRouter {
    fn deliver(&self, event: Event) {
        let Some(mailbox) = self.owners.read().get(&event.owner).cloned() else {
            tracing::debug!(leg = %event.leg, kind = ?event.kind, "event for a conversation that has ended");
            return;
        };
        let queued = mailbox.queued.fetch_add(1, Ordering::Relaxed);
        if queued >= MAX_QUEUED_EVENTS && is_droppable(&event.kind) {
            mailbox.queued.fetch_sub(1, Ordering::Relaxed);
            metrics::counter!("yunling_conversation_events_dropped_total").increment(1);
            return;
        }
        // The receiver lives as long as the route; a failed send means that it has just ended.
        let _ = mailbox.sender.send(Box::new(event));
    }

    fn trunk(&self, event: TrunkEvent) {
        if let Some(trunk_monitor) = self.trunk_monitor.get() {
            trunk_monitor.on_event(&event);
        }
    }

    fn wants_trace(&self) -> bool {
        self.traces.get().is_some_and(|traces| traces.is_enabled())
    }

    fn trace(&self, message: SipTrace) {
        if let Some(traces) = self.traces.get() {
            sip_trace::add(traces, message);
        }
    }

    fn trunk_trace(&self, message: TrunkTrace) {
        if let Some(trunk_monitor) = self.trunk_monitor.get() {
            trunk_monitor.on_message(message);
        }
    }

    fn incoming(&self, call: Incoming) -> bool {
        self.centres.get().is_some_and(|centres| centres.queue_incoming(call))
    }

    fn route(&self, request: &UnroutedRequest<'_>) -> RouteDecision {
        self.centres.get().map_or(RouteDecision::Here, |centres| centres.route_sip(request))
    }

    fn is_account(&self, account: &str) -> bool {
        self.centres
            .get()
            .is_some_and(|centres| centres.app.config().account(&AccountId::new(account)).is_some())
    }

    fn phone_credentials(&self, phone: &PhoneId) -> Vec<PhoneCredential> {
        self.centres.get().map(|centres| centres.phone_credentials(phone)).unwrap_or_default()
    }

    fn phone_srtp(&self, phone: &PhoneId) -> SrtpMode {
        self.centres.get().and_then(|centres| centres.phone_srtp(phone)).unwrap_or_default()
    }

    fn lamp(&self, agent: &PhoneId) -> Result<Lamp, NoLamp> {
        self.centres.get().ok_or(NoLamp::Unavailable)?.lamp(agent)
    }

    fn bindings(&self, phone: &PhoneId, bindings: Vec<Binding>) {
        if let Some(centres) = self.centres.get() {
            centres.update_bindings(phone, bindings);
        }
    }
}

/// Whether the state machine can do without the event.
fn is_droppable(kind: &EventKind) -> bool {
    match kind {
        EventKind::Trying
        | EventKind::Ringing { .. }
        | EventKind::Dtmf { .. }
        | EventKind::EarlyAudio
        | EventKind::EarlyAudioStopped
        | EventKind::PlayMark { .. } => true,
        EventKind::Answered { .. }
        | EventKind::PlayFinished { .. }
        | EventKind::Recorded { .. }
        | EventKind::MediaLost { .. }
        | EventKind::DialogChanged { .. }
        | EventKind::Held
        | EventKind::Resumed
        | EventKind::Forwarded { .. }
        | EventKind::TransferRequested { .. }
        | EventKind::Ended { .. }
        | EventKind::OrphanEnded { .. } => false,
    }
}

impl Route {
    /// Returns the owner ID to put in engine commands.
    pub(crate) fn owner(&self) -> ConversationHandle {
        self.owner
    }

    /// Receives the next event. Cancel-safe.
    pub(crate) async fn next(&mut self) -> Event {
        let event = self.receiver.recv().await.expect("the route itself keeps a sender alive");
        self.mailbox.queued.fetch_sub(1, Ordering::Relaxed);
        *event
    }
}

impl Drop for Route {
    fn drop(&mut self) {
        self.router.owners.write().remove(&self.owner);
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use yunling_switch_contract::{DtmfSource, LegId, Termination, TerminationKind};

    use super::*;

    fn event(owner: ConversationHandle, kind: EventKind) -> Event {
        Event { owner, leg: LegId::new("CA1"), at: Instant::now(), kind }
    }

    #[tokio::test]
    async fn dtmf_flood_is_dropped_but_end_event_arrives() {
        let router = Arc::new(EventRouter::default());
        let mut route = router.open();
        for _ in 0..MAX_QUEUED_EVENTS * 3 {
            router.deliver(event(
                route.owner(),
                EventKind::Dtmf { key: '1', source: DtmfSource::Info },
            ));
        }
        let termination = Termination::new(TerminationKind::RemoteBye);
        let stats = yunling_switch_contract::MediaStats::default();
        router.deliver(event(route.owner(), EventKind::Ended { termination, stats }));
        let mut keys = 0;
        loop {
            match route.next().await.kind {
                EventKind::Dtmf { .. } => keys += 1,
                EventKind::Ended { .. } => break,
                other => panic!("unexpected {other:?}"),
            }
        }
        assert_eq!(keys, MAX_QUEUED_EVENTS);
    }

    #[test]
    fn closed_route_ignores_events() {
        let router = Arc::new(EventRouter::default());
        let owner = router.open().owner();
        router.deliver(event(owner, EventKind::Trying));
        assert!(router.owners.read().is_empty());
    }
}
