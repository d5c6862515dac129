//! A trunk's recent REGISTER and OPTIONS exchanges, for diagnosing why it is down.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use yunling_domain::Micros;
use yunling_domain::sip_trace::{Direction, cseq};

/// The limit per kind; the oldest is evicted. A challenged registration takes four messages, and an
/// unanswered OPTIONS is sent five times.
const MAX_MESSAGES: usize = 12;

/// One SIP message, credentials removed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrunkMessage {
    /// When it was sent or received.
    pub at: Micros,
    pub direction: Direction,
    /// Our address.
    pub local: SocketAddr,
    /// The trunk's address.
    pub remote: SocketAddr,
    /// The whole message.
    pub text: Arc<str>,
}

/// A trunk's latest messages, ordered by monotonic time. Registrations are rare, so they are stored
/// separately and OPTIONS cannot evict them.
#[derive(Debug, Default)]
pub(super) struct LastMessages {
    registrations: VecDeque<(Instant, TrunkMessage)>,
    probes: VecDeque<(Instant, TrunkMessage)>,
}

impl LastMessages {
    pub(super) fn add(&mut self, at: Instant, message: TrunkMessage) {
        let is_registration = cseq(&message.text).ends_with("REGISTER");
        let messages = if is_registration { &mut self.registrations } else { &mut self.probes };
        // A request may be reported after its response, because different threads see them.
        let index = messages.partition_point(|(earlier, _)| *earlier <= at);
        messages.insert(index, (at, message));
        if messages.len() > MAX_MESSAGES {
            messages.pop_front();
        }
    }

    /// Returns all messages, oldest first.
    pub(super) fn all(&self) -> Vec<TrunkMessage> {
        let mut all: Vec<_> = self.registrations.iter().chain(&self.probes).collect();
        all.sort_by_key(|(at, _)| *at);
        all.into_iter().map(|(_, message)| message.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::time::Duration;

    use super::*;

    fn message(number: u64, method: &str) -> TrunkMessage {
        TrunkMessage {
            at: Micros(0),
            direction: Direction::Sent,
            local: "127.0.0.1:1".parse().unwrap(),
            remote: "127.0.0.1:2".parse().unwrap(),
            text: format!("{method} sip:x SIP/2.0\r\nCSeq: {number} {method}\r\n\r\n").into(),
        }
    }

    #[test]
    fn registrations_outlast_later_options_probes() {
        let (mut last, started) = (LastMessages::default(), Instant::now());
        let mut add = |number, method| {
            last.add(started + Duration::from_secs(number), message(number, method));
        };
        // Reported out of order.
        add(2, "REGISTER");
        add(1, "REGISTER");
        (3..100).for_each(|number| add(number, "OPTIONS"));
        let all = last.all();
        let cseqs: Vec<&str> = all.iter().map(|message| cseq(&message.text)).collect();
        assert_eq!(cseqs.len(), 2 + MAX_MESSAGES);
        assert_eq!(cseqs[..3], ["1 REGISTER", "2 REGISTER", "88 OPTIONS"]);
        assert_eq!(cseqs.last(), Some(&"99 OPTIONS"));
    }
}
