//! The platform's side of the app's ports: what it wakes, whom it tells, how it mints.

use std::sync::Arc;

use tokio::sync::{Notify, broadcast};
use tokio_util::sync::CancellationToken;
use yunling_app::ports::{Clock, Events, Ids, Poke};
use yunling_domain::event::ConversationEvent;
use yunling_domain::{ConversationId, IdKind};
use yunling_store::ids::IdMint;
use yunling_store::{OtherNodes, Sleeper, Store};

use crate::clock::SystemClock;
use crate::roles::Roles;

/// Events that a slow watcher may be behind before it loses the oldest.
const WATCH_BACKLOG: usize = 4_096;

/// Who is woken when rows become due.
#[derive(Debug, Clone, Default)]
pub(crate) struct Pokes {
    /// The dispatcher.
    pub(crate) dispatcher: Arc<Notify>,
    /// The delivery of callbacks.
    pub(crate) deliveries: Arc<Notify>,
    /// Other nodes, where the database is a server's, and what this one does itself.
    others: Option<(Arc<OtherNodes>, Roles)>,
    /// Cancelled when this node stops claiming calls.
    draining: CancellationToken,
}

impl Pokes {
    /// For a node with these roles on this database.
    pub(crate) fn on(store: &Store, roles: Roles, draining: CancellationToken) -> Self {
        let others = OtherNodes::on(store).map(|others| (Arc::new(others), roles));
        Self { others, draining, ..Self::default() }
    }

    /// Pokes other nodes and is poked by them, for as long as this one lives. Ends at once where there is no
    /// server.
    pub(crate) async fn exchange(self) {
        if let Some((others, _)) = &self.others {
            others.exchange(|sleeper| self.here(sleeper).notify_one()).await;
        }
    }

    fn here(&self, sleeper: Sleeper) -> &Notify {
        match sleeper {
            Sleeper::Dispatcher => &self.dispatcher,
            Sleeper::Deliveries => &self.deliveries,
        }
    }

    /// Others are poked only where nobody sleeps here: they would find nothing left, or take a click from
    /// the node that has its caller's line. So a node that does everything tells nobody.
    fn poke(&self, sleeper: Sleeper) {
        match &self.others {
            Some((others, roles)) if !roles.has(sleeper) => others.poke(sleeper),
            Some((others, _)) if self.draining.is_cancelled() => {
                others.poke(sleeper);
                self.here(sleeper).notify_one();
            }
            _ => self.here(sleeper).notify_one(),
        }
    }
}

impl Poke for Pokes {
    fn dispatcher(&self) {
        self.poke(Sleeper::Dispatcher);
    }

    fn deliveries(&self) {
        self.poke(Sleeper::Deliveries);
    }
}

/// Mints behind the stored high-water mark.
pub(crate) struct Minting(pub(crate) Arc<IdMint>);

impl Ids for Minting {
    fn mint(&self, kind: IdKind) -> String {
        self.0.mint(kind, SystemClock.now())
    }
}

/// An event and whose it is.
pub(crate) type Watched = (ConversationId, ConversationEvent);

/// Tells the events of live conversations to whoever watches.
#[derive(Debug, Clone)]
pub(crate) struct Watchers(broadcast::Sender<Watched>);

impl Default for Watchers {
    fn default() -> Self {
        Self(broadcast::Sender::new(WATCH_BACKLOG))
    }
}

impl Watchers {
    /// Watches from now on.
    pub(crate) fn watch(&self) -> broadcast::Receiver<Watched> {
        self.0.subscribe()
    }
}

impl Events for Watchers {
    fn publish(&self, conversation: &ConversationId, event: &ConversationEvent) {
        // Without a watcher there is nobody to tell; the stored story is written all the same.
        let _ = self.0.send((conversation.clone(), event.clone()));
    }

    fn watch(&self) -> Option<broadcast::Receiver<Watched>> {
        Some(self.0.subscribe())
    }
}
