//! A hook that observes every SIP message on the sockets.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use yunling_switch_contract::Transport;

use super::Message;

/// The transport and addresses of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct MessagePath {
    pub transport: Transport,
    /// The address of our socket or connection.
    pub local: SocketAddr,
    pub remote: SocketAddr,
}

/// Observes every message. Must not block.
pub(crate) trait MessageObserver: Send + Sync {
    /// Called for a message that was sent at `at`.
    fn sent(&self, bytes: &[u8], path: MessagePath, at: Instant);
    /// Called for a received message.
    fn received(&self, message: &Message, path: MessagePath);
}

/// Holds the observer, which is available only after the sockets are bound.
#[derive(Default)]
pub(super) struct ObserverSlot(OnceLock<Arc<dyn MessageObserver>>);

impl ObserverSlot {
    /// Sets the observer. Later calls are ignored.
    pub(super) fn set(&self, observer: Arc<dyn MessageObserver>) {
        let _first_only = self.0.set(observer);
    }

    pub(super) fn sent(&self, bytes: &[u8], path: MessagePath, at: Instant) {
        if let Some(observer) = self.0.get() {
            observer.sent(bytes, path, at);
        }
    }

    pub(super) fn received(&self, message: &Message, path: MessagePath) {
        if let Some(observer) = self.0.get() {
            observer.received(message, path);
        }
    }
}
