//! Tracks live legs and routes SIP messages to them.
//!
//! Commands find a leg by its ID, and messages by Call-ID. An ended call's retransmit cache stays
//! under its Call-ID for 64·T1, without a task.
//!
//! An *owner* is the conversation that a leg belongs to.

use std::collections::{HashMap, VecDeque};
use std::hash::{BuildHasher, RandomState};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::sync::{Notify, mpsc};
use tokio_util::sync::CancellationToken;
use yunling_switch_contract::{
    ConversationHandle, DialogState, HangUpReason, LegId, PlayId, PlayItem, PlayMode,
};

use super::out_of_dialog::{OutOfDialog, OutOfDialogSender};
use crate::phones::KEEP_ALIVE;
use crate::sip::call::{Hop, LateAction, RetransmitCache};
use crate::sip::stack::{Message, Method, Recipient, StartLine, Target};
use crate::supervision::TaskSupervisor;

/// Messages queued per leg. Further ones are dropped like network loss, and the peer retransmits
/// them.
const INBOX_CAPACITY: usize = 32;

/// Commands queued per leg. Far more than the platform ever has in flight.
const COMMAND_CAPACITY: usize = 64;

/// The number of shards in the Call-ID table.
const SHARDS: usize = 16;

/// A received SIP message and the target for its responses.
pub(crate) type Envelope = Box<(Message, Target)>;

/// A command for a live leg. Hang-ups use [`HangUpLatch`] instead.
pub(super) enum LegCommand {
    Play(PlayId, Vec<PlayItem>, PlayMode),
    SetAudioSources(Vec<LegId>),
    Tap(Vec<Arc<dyn yunling_switch_contract::Tap>>),
    TapEarlyMedia(Arc<dyn yunling_switch_contract::Tap>),
    StopPlay(PlayId),
    AwaitDtmf(bool),
    Acknowledge,
    Ring,
    Answer,
    SendDtmf(String),
    TransferResult(u16),
    Identify(String),
    Reconnect { page: String, auto_answer: bool },
}

/// A hang-up request that is never lost, even if the leg's queue is full. The first reason wins.
#[derive(Default)]
pub(super) struct HangUpLatch {
    reason: Mutex<Option<HangUpReason>>,
    notify: Notify,
    /// Cancelled if the leg must end without telling its peer.
    pub abandoned: CancellationToken,
}

impl HangUpLatch {
    pub(super) fn request(&self, reason: HangUpReason) {
        self.reason.lock().get_or_insert(reason);
        self.notify.notify_one();
    }

    /// Completes once a hang-up is requested.
    pub(super) async fn requested(&self) -> HangUpReason {
        loop {
            let reason = *self.reason.lock();
            if let Some(reason) = reason {
                return reason;
            }
            self.notify.notified().await;
        }
    }
}

/// The sending side of a live leg's command channels.
struct LegEntry {
    owner: ConversationHandle,
    commands: mpsc::Sender<LegCommand>,
    hang_up: Arc<HangUpLatch>,
}

/// The receiving side of a leg's command channels.
pub(super) struct LegReceivers {
    pub commands: mpsc::Receiver<LegCommand>,
    pub hang_up: Arc<HangUpLatch>,
}

/// A call's incoming messages. Once it is dropped, the call's retransmit cache handles them.
pub(crate) struct Inbox {
    messages: mpsc::Receiver<Envelope>,
    registry: Arc<Registry>,
    call_id: String,
    retransmit_cache: RetransmitCache,
}

impl Inbox {
    pub(crate) async fn recv(&mut self) -> Option<Envelope> {
        self.messages.recv().await
    }

    /// Closes the inbox of an ended call, leaving its retransmit cache.
    pub(super) fn close(mut self, retransmit_cache: RetransmitCache) {
        self.retransmit_cache = retransmit_cache;
    }
}

impl Drop for Inbox {
    fn drop(&mut self) {
        self.registry.mark_ended(
            &self.call_id,
            std::mem::take(&mut self.retransmit_cache),
            Instant::now(),
        );
        // Pass queued messages to the retransmit cache. No more can arrive.
        while let Ok(envelope) = self.messages.try_recv() {
            let (message, reply_to) = *envelope;
            self.registry.route(message, reply_to);
        }
    }
}

/// Handles a request that belongs to no call, or returns it to be refused.
pub(super) type OnRequest = Box<dyn Fn(Message, Target) -> Option<Message> + Send + Sync>;

/// Handles a response to a keep-alive or a busy lamp's NOTIFY, given its source.
pub(super) type OnResponse = Box<dyn Fn(&Message, Target) + Send + Sync>;

enum Route {
    Live(mpsc::Sender<Envelope>),
    Ended(RetransmitCache),
}

pub(crate) struct Registry {
    legs: Mutex<HashMap<LegId, LegEntry>>,
    live: AtomicUsize,
    idle: Notify,
    hasher: RandomState,
    routes: [Mutex<HashMap<String, Route>>; SHARDS],
    /// The Call-IDs of ended calls, in order of expiry.
    expiring: Mutex<VecDeque<(Instant, String)>>,
    linger: Duration,
    out_of_dialog: OutOfDialogSender,
    on_request: OnceLock<OnRequest>,
    on_response: OnceLock<OnResponse>,
}

impl Registry {
    /// `linger` is how long retransmit caches are retained. `out_of_dialog` receives the messages
    /// that match no live call.
    pub(super) fn new(linger: Duration, out_of_dialog: OutOfDialogSender) -> Self {
        Self {
            legs: Mutex::default(),
            live: AtomicUsize::new(0),
            idle: Notify::new(),
            hasher: RandomState::new(),
            routes: std::array::from_fn(|_| Mutex::default()),
            expiring: Mutex::default(),
            linger,
            out_of_dialog,
            on_request: OnceLock::new(),
            on_response: OnceLock::new(),
        }
    }

    /// Sets the handler of new requests. Only the first call has an effect.
    pub(super) fn set_request_handler(&self, handler: OnRequest) {
        self.on_request.get_or_init(|| handler);
    }

    /// Sets the handler of responses outside calls. Only the first call has an effect.
    pub(super) fn set_response_handler(&self, handler: OnResponse) {
        self.on_response.get_or_init(|| handler);
    }

    /// Registers a leg. Returns `None` if its ID is in use.
    pub(super) fn register(&self, leg: &LegId, owner: ConversationHandle) -> Option<LegReceivers> {
        let mut legs = self.legs.lock();
        if legs.contains_key(leg) {
            return None;
        }
        let (commands, receiver) = mpsc::channel(COMMAND_CAPACITY);
        let hang_up = Arc::new(HangUpLatch::default());
        let entry = LegEntry { owner, commands, hang_up: Arc::clone(&hang_up) };
        legs.insert(leg.clone(), entry);
        self.live.fetch_add(1, Ordering::AcqRel);
        Some(LegReceivers { commands: receiver, hang_up })
    }

    /// Whether a leg with this ID is registered.
    pub(super) fn is_live(&self, leg: &LegId) -> bool {
        self.legs.lock().contains_key(leg)
    }

    /// Requests a hang-up. Does nothing if the leg has ended.
    pub(super) fn hang_up(&self, leg: &LegId, reason: HangUpReason) {
        if let Some(entry) = self.legs.lock().get(leg) {
            entry.hang_up.request(reason);
        }
    }

    /// Requests a silent end. Does nothing if the leg has ended.
    pub(super) fn abandon(&self, leg: &LegId) {
        if let Some(entry) = self.legs.lock().get(leg) {
            entry.hang_up.abandoned.cancel();
        }
    }

    /// Queues a command for a leg. If the leg has ended, the command is ignored: its last event is
    /// on its way.
    ///
    /// # Errors
    /// The command and the leg's owner, if the leg's queue is full.
    pub(super) fn send_command(
        &self,
        leg: &LegId,
        command: LegCommand,
    ) -> Result<(), (ConversationHandle, LegCommand)> {
        // Sent under the lock, so that no command arrives after `close_commands`.
        let legs = self.legs.lock();
        let Some(entry) = legs.get(leg) else { return Ok(()) };
        match entry.commands.try_send(command) {
            Err(mpsc::error::TrySendError::Full(command)) => Err((entry.owner, command)),
            Ok(()) | Err(mpsc::error::TrySendError::Closed(_)) => Ok(()),
        }
    }

    /// Stops accepting commands for a leg. It counts as live until [`Registry::leg_ended`].
    pub(super) fn close_commands(&self, leg: &LegId) {
        self.legs.lock().remove(leg);
    }

    /// Records that a leg's last event was delivered.
    pub(super) fn leg_ended(&self) {
        if self.live.fetch_sub(1, Ordering::AcqRel) == 1 {
            self.idle.notify_waiters();
        }
    }

    pub(super) fn live_legs(&self) -> usize {
        self.live.load(Ordering::Acquire)
    }

    pub(super) fn hang_up_all(&self) {
        for entry in self.legs.lock().values() {
            entry.hang_up.request(HangUpReason::PlatformFault);
        }
    }

    /// Waits up to `timeout` for all legs to end. Returns true if they did.
    pub(super) async fn wait_until_idle(&self, timeout: Duration) -> bool {
        let idle = async {
            loop {
                let notified = self.idle.notified();
                tokio::pin!(notified);
                notified.as_mut().enable();
                if self.live_legs() == 0 {
                    return;
                }
                notified.await;
            }
        };
        tokio::time::timeout(timeout, idle).await.is_ok()
    }

    /// Routes messages with this Call-ID to the returned inbox.
    pub(crate) fn open_inbox(registry: &Arc<Self>, call_id: &str) -> Inbox {
        let (sender, messages) = mpsc::channel(INBOX_CAPACITY);
        registry.shard(call_id).lock().insert(call_id.to_owned(), Route::Live(sender));
        let retransmit_cache = RetransmitCache::default();
        Inbox {
            messages,
            registry: Arc::clone(registry),
            call_id: call_id.to_owned(),
            retransmit_cache,
        }
    }

    /// Opens the inbox of an inbound call. A proxy that routes our own call back to us keeps its
    /// Call-ID, so the caller's tag is part of the key.
    pub(super) fn open_inbound(registry: &Arc<Self>, call_id: &str, tag: Option<&str>) -> Inbox {
        Self::open_inbox(registry, &inbound_key(call_id, tag))
    }

    /// Opens the inbox of a trunk's stored dialog.
    pub(super) fn open_stored(registry: &Arc<Self>, dialog: &DialogState) -> Inbox {
        match dialog.origin {
            Some(_) => Self::open_inbound(registry, &dialog.call_id, Some(&dialog.remote_tag)),
            None => Self::open_inbox(registry, &dialog.call_id),
        }
    }

    /// Returns the routing key for a message.
    fn key_of(&self, message: &Message) -> String {
        let (remote_tag, is_new) = match message.start_line() {
            StartLine::Request(method) => {
                (message.from_tag(), *method == Method::Invite && message.to_tag().is_none())
            }
            StartLine::Response { .. } => (message.to_tag(), false),
        };
        let key = inbound_key(message.call_id(), remote_tag);
        if is_new || self.shard(&key).lock().contains_key(&key) {
            key
        } else {
            message.call_id().to_owned()
        }
    }

    /// Replaces an ended call's inbox with its retransmit cache.
    fn mark_ended(&self, call_id: &str, retransmit_cache: RetransmitCache, now: Instant) {
        self.shard(call_id).lock().insert(call_id.to_owned(), Route::Ended(retransmit_cache));
        self.expiring.lock().push_back((now + self.linger, call_id.to_owned()));
    }

    /// Routes a message to its call, or to the out-of-dialog handlers.
    pub(super) fn route(&self, message: Message, reply_to: Target) -> Recipient {
        let key = self.key_of(&message);
        let (recipient, late_action) = match self.shard(&key).lock().get(&key) {
            Some(Route::Live(inbox)) => {
                if let Err(mpsc::error::TrySendError::Full(_)) =
                    inbox.try_send(Box::new((message, reply_to)))
                {
                    metrics::counter!("switch_sip_dropped_total", "why" => "inbox").increment(1);
                }
                return Recipient::Call;
            }
            Some(Route::Ended(retransmit_cache)) => {
                (Recipient::Call, retransmit_cache.on_message(&message))
            }
            None => (Recipient::Unmatched, LateAction::NoSuchCall),
        };
        let action = match late_action {
            LateAction::Resend(bytes, hop) => OutOfDialog::Resend(bytes, hop),
            LateAction::ResendToSource(bytes) => OutOfDialog::Resend(bytes, Hop::ReplyTo(reply_to)),
            LateAction::Ignore => return recipient,
            LateAction::NoSuchCall => match message.start_line() {
                StartLine::Response { .. }
                    if message.call_id().starts_with(KEEP_ALIVE)
                        || message.cseq_method() == Method::Notify =>
                {
                    if let Some(handler) = self.on_response.get() {
                        handler(&message, message.source(reply_to));
                    }
                    return recipient;
                }
                StartLine::Response { .. } => {
                    metrics::counter!("switch_sip_dropped_total", "why" => "nobody").increment(1);
                    return recipient;
                }
                StartLine::Request(_) => {
                    let unhandled = match self.on_request.get() {
                        Some(handler) => handler(message, reply_to),
                        None => Some(message),
                    };
                    let Some(message) = unhandled else { return recipient };
                    if message.cseq_method() == Method::Ack {
                        metrics::counter!("switch_sip_dropped_total", "why" => "nobody")
                            .increment(1);
                        return recipient;
                    }
                    OutOfDialog::Respond(Box::new(message), reply_to)
                }
            },
        };
        self.out_of_dialog.send(action);
        recipient
    }

    /// Spawns a task that removes expired retransmit caches until the registry is dropped.
    pub(super) fn spawn_sweeper(supervisor: &TaskSupervisor, registry: Weak<Self>) {
        supervisor.spawn("sweep of ended calls", move || {
            let registry = Weak::clone(&registry);
            async move {
                let mut interval = tokio::time::interval(Duration::from_secs(1));
                interval.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
                loop {
                    interval.tick().await;
                    let Some(registry) = registry.upgrade() else { return Ok(()) };
                    registry.remove_expired(Instant::now());
                }
            }
        });
    }

    fn remove_expired(&self, now: Instant) {
        loop {
            let expired = {
                let mut expiring = self.expiring.lock();
                match expiring.front() {
                    Some((at, _)) if *at <= now => expiring.pop_front(),
                    _ => None,
                }
            };
            let Some((_, call_id)) = expired else { return };
            let mut routes = self.shard(&call_id).lock();
            // The Call-ID may be live again, if an orphan is ended twice.
            if matches!(routes.get(&call_id), Some(Route::Ended(_))) {
                routes.remove(&call_id);
            }
        }
    }

    fn shard(&self, call_id: &str) -> &Mutex<HashMap<String, Route>> {
        let hash = self.hasher.hash_one(call_id);
        let index = usize::try_from(hash % 16).unwrap_or(0);
        &self.routes[index]
    }
}

/// No header value contains a line break, so this cannot equal a Call-ID.
fn inbound_key(call_id: &str, tag: Option<&str>) -> String {
    format!("{call_id}\n{}", tag.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn registry(linger: Duration) -> Registry {
        Registry::new(linger, super::super::out_of_dialog::queue().0)
    }

    #[tokio::test]
    async fn a_hang_up_is_never_lost_and_the_first_reason_counts() {
        let latch = HangUpLatch::default();
        latch.request(HangUpReason::RingTimeout);
        latch.request(HangUpReason::Requested);
        assert_eq!(latch.requested().await, HangUpReason::RingTimeout);
        assert_eq!(latch.requested().await, HangUpReason::RingTimeout);
    }

    #[tokio::test]
    async fn leg_id_is_unique_and_live_until_its_last_event() {
        let registry = registry(Duration::ZERO);
        let leg = LegId::new("CA1");
        let _receivers = registry.register(&leg, ConversationHandle(1)).unwrap();
        assert!(registry.register(&leg, ConversationHandle(2)).is_none());
        registry.close_commands(&leg);
        assert_eq!(registry.live_legs(), 1);
        assert!(!registry.wait_until_idle(Duration::from_millis(1)).await);
        registry.leg_ended();
        assert!(registry.wait_until_idle(Duration::from_millis(1)).await);
        assert!(registry.register(&leg, ConversationHandle(2)).is_some());
    }

    #[test]
    fn retransmit_cache_expires() {
        let registry = registry(Duration::from_secs(32));
        let now = Instant::now();
        registry.mark_ended("x", RetransmitCache::default(), now);
        registry.remove_expired(now + Duration::from_secs(31));
        assert_eq!(registry.shard("x").lock().len(), 1);
        registry.remove_expired(now + Duration::from_secs(32));
        assert_eq!(registry.shard("x").lock().len(), 0);
    }

    #[tokio::test]
    async fn messages_queued_when_a_call_ends_are_routed_again() {
        let (out_of_dialog, mut queued) = super::super::out_of_dialog::queue();
        let registry = Arc::new(Registry::new(Duration::from_secs(32), out_of_dialog));
        let inbox = Registry::open_inbox(&registry, "c");
        let bye = Message::parse(
            "BYE sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=1\r\nFrom: <sip:x@y>;tag=f\r\n\
             To: <sip:a@b>;tag=t\r\nCall-ID: c\r\nCSeq: 7 BYE\r\n\r\n",
        );
        let address = "127.0.0.1:5060".parse().unwrap();
        let transport = yunling_switch_contract::Transport::Udp;
        registry.route(bye, Target { transport, address, listener: 0 });
        assert!(queued.try_recv().is_err(), "the BYE is routed to the call, not queued");
        drop(inbox);
        assert!(matches!(queued.try_recv(), Ok(OutOfDialog::Respond(..))));
    }
}
