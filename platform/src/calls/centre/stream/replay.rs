//! Numbers an agent's events, and decides which of them a reconnecting page has missed.

use std::collections::VecDeque;
use std::sync::Arc;

use yunling_domain::Micros;

use super::Event;

pub(super) const MAX_EVENTS: usize = 128;
const WINDOW_MS: i64 = 300_000;

#[derive(Default)]
pub(super) struct ReplayBuffer {
    /// The number of the latest event.
    seq: u64,
    events: VecDeque<Arc<Event>>,
    /// The position just before the end of a call that began on a node that has died.
    takeover: Option<u64>,
}

impl ReplayBuffer {
    pub(super) fn seq(&self) -> u64 {
        self.seq
    }

    pub(super) fn push(&mut self, event: Arc<Event>) {
        if self.events.len() == MAX_EVENTS {
            self.events.pop_front();
        }
        self.seq = event.seq;
        self.events.push_back(event);
    }

    /// Frees the events that are too old to resume from.
    pub(super) fn trim(&mut self, now: Micros) {
        self.events.retain(|event| now.ms_since(event.at) < WINDOW_MS);
    }

    pub(super) fn clear(&mut self) {
        self.events.clear();
    }

    pub(super) fn has_all_after(&self, seq: u64) -> bool {
        (self.seq - self.events.len() as u64..=self.seq).contains(&seq)
    }

    pub(super) fn after(&self, seq: u64) -> Vec<Arc<Event>> {
        self.events.iter().filter(|event| event.seq > seq).cloned().collect()
    }

    /// Records that the next event ends a dead node's call.
    pub(super) fn mark_takeover(&mut self) {
        self.takeover = self.takeover().or(Some(self.seq));
    }

    pub(super) fn forget_takeover(&mut self) {
        self.takeover = None;
    }

    /// Returns the position from which a dead node's page continues, so that it sees its call end.
    pub(super) fn takeover(&self) -> Option<u64> {
        self.takeover.filter(|seq| self.has_all_after(*seq))
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::super::Stream;
    use super::*;

    fn publish(stream: &mut Stream, count: usize) {
        for _ in 0..count {
            let (seq, data) = (stream.replay.seq() + 1, "{}".into());
            let event = Event { seq, name: "call", at: Micros(0), data, customer: None };
            stream.replay.push(Arc::new(event));
        }
    }

    /// Of its four events, the second and third end calls of a dead node.
    fn after_takeover() -> Stream {
        let mut stream = Stream { id: "new".into(), ..Stream::default() };
        for ends_call in [false, true, true, false] {
            if ends_call {
                stream.replay.mark_takeover();
            }
            publish(&mut stream, 1);
        }
        stream
    }

    /// Returns the reply's `isReplayed` and `seq`, and the numbers of the events that follow it.
    fn connect(stream: &mut Stream, resume: Option<(&str, u64)>) -> (bool, u64, Vec<u64>) {
        let resume = resume.map(|(id, after)| (id.to_owned(), after));
        let mut page = stream.subscribe("page", resume, Micros(0)).unwrap();
        let events = std::iter::from_fn(|| page.events.try_recv().ok());
        let numbers = events.map(|event| event.seq).collect();
        (page.is_replayed, page.seq, numbers)
    }

    #[test]
    fn a_dead_nodes_page_sees_its_call_end_once() {
        let mut stream = after_takeover();
        for (name, resume, expected) in [
            ("from the dead node", Some(("dead", 3)), (false, 1, vec![2, 3, 4])),
            ("after losing that reply", Some(("dead", 3)), (false, 1, vec![2, 3, 4])),
            ("after a break in the replay", Some(("new", 2)), (true, 4, vec![3, 4])),
            ("with an invalid position", Some(("new", 9)), (false, 4, vec![])),
            ("newly opened", None, (false, 4, vec![])),
        ] {
            assert_eq!(connect(&mut stream, resume), expected, "{name}");
        }
    }

    #[test]
    fn an_outdated_takeover_is_not_replayed() {
        let check = |name: &str, change: fn(&mut Stream)| {
            let mut stream = after_takeover();
            change(&mut stream);
            let expected = (false, stream.replay.seq(), vec![]);
            assert_eq!(connect(&mut stream, Some(("dead", 3))), expected, "{name}");
        };
        check("expired", |stream| stream.trim(Micros(0).plus_ms(WINDOW_MS)));
        check("displaced", |stream| publish(stream, MAX_EVENTS - 2));
        check("the agent has moved on", Stream::disconnect_pages);
        check("the agent was deleted", Stream::forget_events);
    }
}
