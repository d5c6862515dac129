//! Implementations of the app's ports: wake-ups, ID generation and live events.

use std::sync::Arc;

use tokio::sync::{Notify, broadcast};
use tokio_util::sync::CancellationToken;
use yunling_app::ports::{Clock, Events, Ids, Wake};
use yunling_domain::event::ConversationEvent;
use yunling_domain::{ConversationId, IdKind};
use yunling_store::db::ids::IdGenerator;
use yunling_store::{NodeNotifier, Store, WakeTarget};

use crate::clock::SystemClock;
use crate::roles::Roles;

/// The number of events that a slow subscriber may lag before it loses the oldest.
const EVENT_CHANNEL_CAPACITY: usize = 4_096;

/// Wakes the dispatcher and callback delivery when rows become due.
#[derive(Debug, Clone, Default)]
pub(crate) struct Wakers {
    pub(crate) dispatcher: Arc<Notify>,
    pub(crate) deliveries: Arc<Notify>,
    /// The channel to other nodes, and this node's roles. Set only on PostgreSQL.
    other_nodes: Option<(Arc<NodeNotifier>, Roles)>,
    /// Cancelled when this node stops claiming calls.
    draining: CancellationToken,
}

impl Wakers {
    pub(crate) fn new(store: &Store, roles: Roles, draining: CancellationToken) -> Self {
        let notifier = NodeNotifier::from_store(store).map(|notifier| (Arc::new(notifier), roles));
        Self { other_nodes: notifier, draining, ..Self::default() }
    }

    /// Sends and receives wake-ups between nodes, for the life of this node. Returns at once on
    /// SQLite.
    pub(crate) async fn relay(self) {
        if let Some((notifier, _)) = &self.other_nodes {
            notifier.run(|target| self.local_waker(target).notify_one()).await;
        }
    }

    fn local_waker(&self, target: WakeTarget) -> &Notify {
        match target {
            WakeTarget::Dispatcher => &self.dispatcher,
            WakeTarget::Deliveries => &self.deliveries,
        }
    }

    /// Wakes the target. Other nodes are woken only if this node lacks the role or is draining.
    /// Otherwise they would find no work, or take a click-to-call from the node that has reserved
    /// its caller's channel.
    fn wake(&self, target: WakeTarget) {
        match &self.other_nodes {
            Some((notifier, roles)) if !roles.runs(target) => notifier.wake(target),
            Some((notifier, _)) if self.draining.is_cancelled() => {
                notifier.wake(target);
                self.local_waker(target).notify_one();
            }
            _ => self.local_waker(target).notify_one(),
        }
    }
}

impl Wake for Wakers {
    fn dispatcher(&self) {
        self.wake(WakeTarget::Dispatcher);
    }

    fn deliveries(&self) {
        self.wake(WakeTarget::Deliveries);
    }
}

/// Generates IDs that stay unique across restarts, using a stored high-water mark.
pub(crate) struct IdSource(pub(crate) Arc<IdGenerator>);

impl Ids for IdSource {
    fn generate(&self, kind: IdKind) -> String {
        self.0.generate(kind, SystemClock.now())
    }
}

/// An event with its conversation's ID.
pub(crate) type WatchedEvent = (ConversationId, ConversationEvent);

/// Broadcasts the events of live conversations to subscribers.
#[derive(Debug, Clone)]
pub(crate) struct EventBroadcaster(broadcast::Sender<WatchedEvent>);

impl Default for EventBroadcaster {
    fn default() -> Self {
        Self(broadcast::Sender::new(EVENT_CHANNEL_CAPACITY))
    }
}

impl EventBroadcaster {
    /// Subscribes to future events.
    pub(crate) fn subscribe(&self) -> broadcast::Receiver<WatchedEvent> {
        self.0.subscribe()
    }
}

impl Events for EventBroadcaster {
    fn publish(&self, conversation: &ConversationId, event: &ConversationEvent) {
        // Sending fails if there are no subscribers. The event log is stored regardless.
        let _ = self.0.send((conversation.clone(), event.clone()));
    }

    fn subscribe(&self) -> Option<broadcast::Receiver<WatchedEvent>> {
        Some(self.0.subscribe())
    }
}

/// Returns the parts of a test app that uses a node's real ports.
#[cfg(test)]
pub(crate) async fn test_parts(
    settings: yunling_app::config::settings::Settings,
) -> yunling_app::AppParts {
    use yunling_app::AppParts;
    use yunling_app::secrets::Keyring;
    use yunling_app::testing::shared_fakes;

    use crate::clock::SystemRandom;

    let keyring = Keyring::open(&settings.data_dir, &SystemRandom).expect("a keyring");
    let store = shared_fakes::store(&settings).await;
    let generator =
        IdGenerator::open(&store, settings.node.0, settings.zone.0, SystemClock.now()).await;
    AppParts {
        clock: Arc::new(SystemClock),
        ids: Arc::new(IdSource(Arc::new(generator.expect("an ID generator")))),
        random: Arc::new(SystemRandom),
        wake: Arc::new(Wakers::default()),
        events: Arc::new(EventBroadcaster::default()),
        ..shared_fakes::parts(store, settings, keyring)
    }
}
