use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};
use std::time::Instant;

use yunling_domain::sip_trace::{SipMessage, SipTrace};
use yunling_domain::{AccountId, ConversationId, Micros};

/// The limit per conversation, far above what its calls exchange. Any more are a peer's flood,
/// which must not evict other traces.
const MAX_MESSAGES: usize = 2_000;
/// One conversation may use at most the total limit divided by this.
const MAX_SHARE_DIVISOR: usize = 4;

/// The details needed to open a conversation's trace.
#[derive(Debug, Clone)]
pub struct TraceStart {
    /// The key that its messages are added with. It increases with each conversation.
    pub key: u64,
    pub conversation: ConversationId,
    pub account: AccountId,
    /// The same moment on both clocks, used to convert a message's monotonic time to wall time.
    pub clocks: (Micros, Instant),
}

/// The result of adding a message.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Added {
    /// The number of messages dropped for lack of space, which may include this one.
    pub(super) dropped: u32,
}

/// The messages, by conversation.
#[derive(Debug)]
pub(super) struct Ring {
    limit: usize,
    used: usize,
    traces: BTreeMap<u64, BufferedTrace>,
    /// The keys of traces that hold messages, oldest first.
    non_empty: BTreeSet<u64>,
    keys: HashMap<ConversationId, u64>,
}

#[derive(Debug)]
struct BufferedTrace {
    start: TraceStart,
    messages: VecDeque<SipMessage>,
    bytes: usize,
    dropped: u32,
}

impl Ring {
    pub(super) fn new(limit_bytes: usize) -> Self {
        Self {
            limit: limit_bytes,
            used: 0,
            traces: BTreeMap::new(),
            non_empty: BTreeSet::new(),
            keys: HashMap::new(),
        }
    }

    pub(super) fn used(&self) -> usize {
        self.used
    }

    pub(super) fn open(&mut self, start: TraceStart) {
        let key = start.key;
        if let Some(earlier) = self.keys.insert(start.conversation.clone(), key) {
            self.remove(earlier);
        }
        let buffered = BufferedTrace { start, messages: VecDeque::new(), bytes: 0, dropped: 0 };
        self.traces.insert(key, buffered);
    }

    pub(super) fn add(&mut self, key: u64, at: Instant, mut message: SipMessage) -> Added {
        let Some(buffered) = self.traces.get_mut(&key) else { return Added { dropped: 0 } };
        let bytes = message.memory_bytes();
        if buffered.messages.len() >= MAX_MESSAGES
            || buffered.bytes + bytes > self.limit / MAX_SHARE_DIVISOR
        {
            buffered.dropped = buffered.dropped.saturating_add(1);
            return Added { dropped: 1 };
        }
        message.at = wall_time(buffered.start.clocks, at);
        // A sent message may be reported after its response, because different threads see them.
        let index = buffered.messages.partition_point(|earlier| earlier.at <= message.at);
        buffered.messages.insert(index, message);
        buffered.bytes += bytes;
        self.used += bytes;
        self.non_empty.insert(key);
        let mut dropped = 0;
        while self.used > self.limit
            && let Some(oldest) = self.non_empty.pop_first()
        {
            dropped += self.drop_messages(oldest);
        }
        Added { dropped }
    }

    /// Drops a conversation's messages and returns their count.
    fn drop_messages(&mut self, key: u64) -> u32 {
        let Some(buffered) = self.traces.get_mut(&key) else { return 0 };
        let count = u32::try_from(buffered.messages.len()).unwrap_or(u32::MAX);
        self.used -= std::mem::take(&mut buffered.bytes);
        buffered.messages = VecDeque::new();
        buffered.dropped = buffered.dropped.saturating_add(count);
        count
    }

    pub(super) fn get(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<SipTrace> {
        self.peek(conversation)
            .filter(|(trace_account, _)| trace_account == account)
            .map(|(_, trace)| trace)
    }

    pub(super) fn peek(&self, conversation: &ConversationId) -> Option<(AccountId, SipTrace)> {
        let buffered = self.traces.get(self.keys.get(conversation)?)?;
        let trace = SipTrace {
            conversation: conversation.clone(),
            messages: buffered.messages.iter().cloned().collect(),
            dropped: buffered.dropped,
        };
        Some((buffered.start.account.clone(), trace))
    }

    pub(super) fn take(&mut self, conversation: &ConversationId) -> Option<(AccountId, SipTrace)> {
        let key = self.keys.remove(conversation)?;
        let buffered = self.remove(key)?;
        let trace = SipTrace {
            conversation: conversation.clone(),
            messages: buffered.messages.into(),
            dropped: buffered.dropped,
        };
        Some((buffered.start.account, trace))
    }

    fn remove(&mut self, key: u64) -> Option<BufferedTrace> {
        let buffered = self.traces.remove(&key)?;
        self.non_empty.remove(&key);
        self.used -= buffered.bytes;
        Some(buffered)
    }
}

fn wall_time((wall, monotonic): (Micros, Instant), at: Instant) -> Micros {
    let micros = |time: std::time::Duration| i64::try_from(time.as_micros()).unwrap_or(i64::MAX);
    Micros(match at.checked_duration_since(monotonic) {
        Some(after) => wall.0.saturating_add(micros(after)),
        None => wall.0.saturating_sub(micros(monotonic - at)),
    })
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::time::Duration;

    use yunling_domain::CallId;
    use yunling_domain::sip_trace::{Direction, Transport};

    use super::*;

    /// The size of one test message.
    const MESSAGE_BYTES: usize = 1_000 + size_of::<SipMessage>();

    fn trace_start(key: u64) -> TraceStart {
        TraceStart {
            key,
            conversation: conversation(key),
            account: AccountId::new("A"),
            clocks: (Micros(1_000_000), Instant::now()),
        }
    }

    fn conversation(key: u64) -> ConversationId {
        ConversationId::new(format!("CV{key}"))
    }

    fn message(text: &str) -> SipMessage {
        SipMessage {
            at: Micros(0),
            leg: CallId::new("CA"),
            attempt: 0,
            direction: Direction::Sent,
            transport: Transport::Udp,
            local: "127.0.0.1:1".parse().unwrap(),
            remote: "127.0.0.1:2".parse().unwrap(),
            text: format!("{text:1000}").into(),
        }
    }

    fn texts(trace: &SipTrace) -> Vec<&str> {
        trace.messages.iter().map(|message| message.text.trim_end()).collect()
    }

    #[test]
    fn messages_are_returned_in_time_order() {
        let mut ring = Ring::new(1 << 20);
        let start = trace_start(1);
        let started = start.clocks.1;
        ring.open(start);
        for (after_ms, text) in [(30, "200 OK"), (20, "INVITE"), (40, "ACK")] {
            ring.add(1, started + Duration::from_millis(after_ms), message(text));
        }
        ring.add(2, started, message("unknown key"));
        assert_eq!(ring.used(), 3 * MESSAGE_BYTES);
        assert!(
            ring.get(&AccountId::new("B"), &conversation(1)).is_none(),
            "another account cannot read the trace"
        );
        let live = ring.get(&AccountId::new("A"), &conversation(1)).unwrap();
        let (account, trace) = ring.take(&conversation(1)).unwrap();
        assert_eq!((account, &live), (AccountId::new("A"), &trace));
        assert_eq!(texts(&trace), ["INVITE", "200 OK", "ACK"]);
        assert_eq!(trace.messages[0].at, Micros(1_020_000));
        assert_eq!((ring.used(), ring.take(&conversation(1))), (0, None));
    }

    #[test]
    fn evicts_the_oldest_conversations_first() {
        let mut ring = Ring::new(10 * MESSAGE_BYTES);
        let now = Instant::now();
        for key in 1..=5 {
            ring.open(trace_start(key));
        }
        for key in 1..=5 {
            for text in ["one", "two"] {
                assert_eq!(ring.add(key, now, message(text)), Added { dropped: 0 });
            }
        }
        ring.open(trace_start(6));
        assert_eq!(ring.add(6, now, message("one")), Added { dropped: 2 });
        assert_eq!(ring.used(), 9 * MESSAGE_BYTES);
        let oldest = ring.take(&conversation(1)).unwrap().1;
        assert_eq!((oldest.messages.len(), oldest.dropped), (0, 2));
        assert_eq!(texts(&ring.take(&conversation(2)).unwrap().1), ["one", "two"]);
    }

    #[test]
    fn flood_affects_only_its_own_conversation() {
        let mut ring = Ring::new(40 * MESSAGE_BYTES);
        let now = Instant::now();
        ring.open(trace_start(1));
        ring.open(trace_start(2));
        ring.add(1, now, message("quiet"));
        let dropped: u32 = (0..100).map(|_| ring.add(2, now, message("loud")).dropped).sum();
        assert_eq!(dropped, 90);
        assert_eq!(ring.take(&conversation(2)).unwrap().1.dropped, 90);
        assert_eq!(texts(&ring.take(&conversation(1)).unwrap().1), ["quiet"]);
        assert_eq!(ring.used(), 0);
    }

    #[test]
    fn reopening_a_conversation_resets_its_trace() {
        let mut ring = Ring::new(1 << 20);
        ring.open(trace_start(1));
        ring.add(1, Instant::now(), message("before"));
        ring.open(TraceStart { key: 2, ..trace_start(1) });
        ring.add(1, Instant::now(), message("late"));
        ring.add(2, Instant::now(), message("after"));
        assert_eq!(texts(&ring.take(&conversation(1)).unwrap().1), ["after"]);
        assert_eq!((ring.used(), ring.traces.len()), (0, 0));
    }
}
