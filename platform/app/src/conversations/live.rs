//! In-memory event logs of this node's conversations. A log exists from the claim of the
//! conversation's row until its CDR is written.

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use yunling_domain::conversation::Party;
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::Urgency;

/// More than the longest notice can produce. Further events are a peer's flood, and are published
/// but not stored.
const MAX_EVENTS: usize = 2_000;

/// Subscribers may have seen events that a crash lost, and would drop any with the same numbers.
const SEQ_GAP: u32 = 1_000;

/// From this many conversations on, a write that waits for a tick is likely to share it.
const BUSY_CONVERSATIONS: usize = 32;

/// The registry of live event logs, one per conversation on this node.
#[derive(Clone, Default)]
pub struct LiveEventLogs(Arc<Mutex<HashMap<ConversationId, Weak<LogInner>>>>);

/// A shared handle to one conversation's event log. Dropping the last clone unregisters the log.
#[derive(Clone)]
pub struct LiveEventLog(Arc<LogInner>);

struct LogInner {
    account: AccountId,
    conversation: ConversationId,
    state: Mutex<LogState>,
    logs: LiveEventLogs,
}

#[derive(Default)]
struct LogState {
    next_seq: u32,
    events: Vec<ConversationEvent>,
}

impl LiveEventLogs {
    /// Starts a conversation's event log, replacing any earlier one.
    pub fn begin(&self, account: &AccountId, conversation: &ConversationId) -> LiveEventLog {
        let log = Arc::new(LogInner {
            account: account.clone(),
            conversation: conversation.clone(),
            state: Mutex::default(),
            logs: self.clone(),
        });
        self.0.lock().insert(conversation.clone(), Arc::downgrade(&log));
        LiveEventLog(log)
    }

    /// Returns the urgency of a live call's write. On a quiet node, waiting would save nothing.
    pub fn write_urgency(&self) -> Urgency {
        if self.0.lock().len() < BUSY_CONVERSATIONS { Urgency::Now } else { Urgency::NextTick }
    }

    /// Returns the events so far, if the account's conversation is live on this node.
    pub fn events(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<Vec<ConversationEvent>> {
        let log = self.0.lock().get(conversation).and_then(Weak::upgrade);
        log.filter(|log| log.account == *account).map(|log| LiveEventLog(log).events())
    }
}

impl LiveEventLog {
    pub fn conversation(&self) -> &ConversationId {
        &self.0.conversation
    }

    /// Starts with the events that an earlier process stored.
    pub fn restore(&self, events: Vec<ConversationEvent>) {
        let next_seq = events.last().map_or(0, |last| last.seq.saturating_add(SEQ_GAP));
        *self.0.state.lock() = LogState { next_seq, events };
    }

    /// Appends an event for one party, or for all if `party` is `None`. Returns it with its
    /// sequence number.
    pub fn add(&self, at: Micros, party: Option<Party>, body: EventBody) -> ConversationEvent {
        let mut state = self.0.state.lock();
        let event = ConversationEvent { seq: state.next_seq, at, party, body };
        state.next_seq = state.next_seq.saturating_add(1);
        if state.events.len() < MAX_EVENTS {
            state.events.push(event.clone());
        }
        event
    }

    /// Returns the events so far.
    pub fn events(&self) -> Vec<ConversationEvent> {
        self.0.state.lock().events.clone()
    }
}

impl Drop for LogInner {
    fn drop(&mut self) {
        let mut logs = self.logs.0.lock();
        let this: *const Self = self;
        // A newer log may have been registered under the same ID.
        if logs.get(&self.conversation).is_some_and(|log| std::ptr::eq(log.as_ptr(), this)) {
            logs.remove(&self.conversation);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_is_readable_by_its_account_until_the_last_handle_is_dropped() {
        let logs = LiveEventLogs::default();
        let (account, id) = (AccountId::new("a"), ConversationId::new("CV1"));
        let log = logs.begin(&account, &id);
        log.add(Micros(1), None, EventBody::Trying);
        let second = log.add(Micros(2), Some(Party::CALLEE), EventBody::Answered);
        assert_eq!(second.seq, 1);
        let clone = log.clone();
        drop(log);
        assert_eq!(logs.events(&account, &id).map(|events| events.len()), Some(2));
        assert_eq!(logs.events(&AccountId::new("b"), &id), None, "another's");
        // The row was requeued and claimed again. Dropping the first log late must not remove the
        // second.
        let restarted = logs.begin(&account, &id);
        drop(clone);
        assert_eq!(logs.events(&account, &id), Some(Vec::new()));
        drop(restarted);
        assert_eq!(logs.events(&account, &id), None);
        assert!(logs.0.lock().is_empty(), "dropped logs leave no entries");
    }

    #[test]
    fn events_beyond_the_limit_are_numbered_but_not_stored() {
        let logs = LiveEventLogs::default();
        let log = logs.begin(&AccountId::new("a"), &ConversationId::new("CV1"));
        for _ in 0..=MAX_EVENTS {
            log.add(Micros(1), None, EventBody::Trying);
        }
        assert_eq!(log.events().len(), MAX_EVENTS);
        assert_eq!(log.add(Micros(1), None, EventBody::Trying).seq as usize, MAX_EVENTS + 1);
    }
}
