//! The SIP messages of this node's conversations. They stay in memory until a conversation ends,
//! when a rule decides whether to store them.

mod ring;

use std::time::Instant;

use parking_lot::Mutex;
use yunling_domain::sip_trace::{SipMessage, SipTrace};
use yunling_domain::{AccountId, ConversationId};

pub use self::ring::TraceStart;
use self::ring::{Added, Ring};
use crate::config::settings::SipTraceRule;

const MIB: usize = 1 << 20;

/// A bounded buffer of SIP traces. When it is full, the oldest conversations' messages are dropped
/// first, and counted.
#[derive(Debug)]
pub struct SipTraces {
    rule: SipTraceRule,
    ring: Mutex<Ring>,
}

impl SipTraces {
    pub fn new(rule: SipTraceRule) -> Self {
        let limit = usize::try_from(rule.ring_mib).unwrap_or(usize::MAX).saturating_mul(MIB);
        Self { rule, ring: Mutex::new(Ring::new(limit)) }
    }

    pub fn rule(&self) -> &SipTraceRule {
        &self.rule
    }

    /// Whether messages should be [added](Self::add).
    pub fn is_enabled(&self) -> bool {
        self.rule.is_enabled()
    }

    /// Starts a conversation's trace.
    pub fn open(&self, start: TraceStart) {
        if self.is_enabled() {
            self.ring.lock().open(start);
        }
    }

    /// Adds a message to the trace opened for `key`, stamped with the wall time of `at`. Messages
    /// for an ended conversation are ignored.
    pub fn add(&self, key: u64, at: Instant, message: SipMessage) {
        let Added { dropped } = self.ring.lock().add(key, at, message);
        if dropped > 0 {
            metrics::counter!("yunling_sip_trace_dropped_total", "why" => "ring")
                .increment(dropped.into());
        }
    }

    /// Returns the messages so far of the account's live conversation.
    pub fn live(&self, account: &AccountId, conversation: &ConversationId) -> Option<SipTrace> {
        self.ring.lock().get(account, conversation)
    }

    /// Returns a conversation's messages so far, regardless of account.
    pub fn peek(&self, conversation: &ConversationId) -> Option<(AccountId, SipTrace)> {
        self.ring.lock().peek(conversation)
    }

    /// Removes and returns the trace of an ended conversation.
    pub fn take(&self, conversation: &ConversationId) -> Option<(AccountId, SipTrace)> {
        self.ring.lock().take(conversation)
    }

    /// Returns the total size of the buffered messages.
    pub fn bytes(&self) -> usize {
        self.ring.lock().used()
    }
}
