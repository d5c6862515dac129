//! Server transaction state (RFC 3261 §17.2): retransmission timers and a response cache.

use std::collections::{HashMap, VecDeque};
use std::time::{Duration, Instant};

use crate::sip::address;
use crate::sip::message::Message;

/// Estimate of the round trip.
const T1: Duration = Duration::from_millis(500);
/// The maximum retransmission interval.
const T2: Duration = Duration::from_secs(4);
/// 64 × T1.
pub(crate) const TRANSACTION_TIMEOUT: Duration = Duration::from_secs(32);
/// Beyond this limit, the oldest response is evicted early.
const MAX_CACHED_RESPONSES: usize = 50_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TimerAction {
    Wait,
    Retransmit,
    GiveUp,
}

/// Retransmits after T1, doubling up to T2, until 64 × T1.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RetransmitTimer {
    interval: Duration,
    next: Instant,
    end: Instant,
}

impl RetransmitTimer {
    pub(crate) fn start(now: Instant) -> Self {
        Self { interval: T1, next: now + T1, end: now + TRANSACTION_TIMEOUT }
    }

    /// Creates a timer that only times out, as over a reliable transport.
    pub(crate) fn timeout_only(now: Instant) -> Self {
        Self { interval: T1, next: now + TRANSACTION_TIMEOUT, end: now + TRANSACTION_TIMEOUT }
    }

    pub(crate) fn poll(&mut self, now: Instant) -> TimerAction {
        if now >= self.end {
            return TimerAction::GiveUp;
        }
        if now < self.next {
            return TimerAction::Wait;
        }
        self.interval = (self.interval * 2).min(T2);
        self.next += self.interval;
        TimerAction::Retransmit
    }
}

/// Identifies a server transaction by branch, sent-by and method (RFC 3261 §17.2.3). ACK and CANCEL
/// are looked up under the method that they refer to.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) struct TransactionKey(String);

impl TransactionKey {
    pub(crate) fn new(request: &Message, method: &str) -> Self {
        let via = request.top_via();
        let branch = address::parameter(via, "branch").unwrap_or_default();
        if branch.starts_with("z9hG4bK") {
            return Self(format!("{branch} {} {method}", address::sent_by(via)));
        }
        // For an RFC 2543 client, use the fields that must not change in a retransmission.
        let from_tag = request.header("From").and_then(address::tag).unwrap_or_default();
        let cseq = request.cseq().unwrap_or_default();
        Self(format!("{} {from_tag} {cseq} {via} {method}", request.call_id()))
    }
}

/// Responses to non-INVITE requests, resent when the request is retransmitted.
#[derive(Debug, Default)]
pub(crate) struct ResponseCache {
    responses: HashMap<TransactionKey, Vec<u8>>,
    order: VecDeque<(Instant, TransactionKey)>,
}

impl ResponseCache {
    pub(crate) fn get(&self, key: &TransactionKey) -> Option<&[u8]> {
        self.responses.get(key).map(Vec::as_slice)
    }

    pub(crate) fn insert(&mut self, now: Instant, key: TransactionKey, response: Vec<u8>) {
        self.responses.insert(key.clone(), response);
        self.order.push_back((now + TRANSACTION_TIMEOUT, key));
        while self
            .order
            .front()
            .is_some_and(|(until, _)| *until <= now || self.order.len() > MAX_CACHED_RESPONSES)
        {
            if let Some((_, key)) = self.order.pop_front() {
                self.responses.remove(&key);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn interval_doubles_up_to_t2_until_timeout() {
        let start = Instant::now();
        let times = |mut timer: RetransmitTimer| {
            let (mut retransmit_ms, mut at_ms) = (Vec::new(), 0);
            loop {
                match timer.poll(start + Duration::from_millis(at_ms)) {
                    TimerAction::Wait => {}
                    TimerAction::Retransmit => retransmit_ms.push(at_ms),
                    TimerAction::GiveUp => return (retransmit_ms, at_ms),
                }
                at_ms += 100;
            }
        };
        let expected =
            vec![500, 1_500, 3_500, 7_500, 11_500, 15_500, 19_500, 23_500, 27_500, 31_500];
        assert_eq!(times(RetransmitTimer::start(start)), (expected, 32_000));
        assert_eq!(times(RetransmitTimer::timeout_only(start)), (vec![], 32_000));
    }

    fn request(via: &str) -> Message {
        let text = format!(
            "BYE sip:a SIP/2.0\r\nVia: {via}\r\nFrom: <sip:b>;tag=f\r\nTo: c\r\nCall-ID: d\r\nCSeq: 3 BYE\r\n\r\n"
        );
        Message::parse(text.as_bytes()).unwrap()
    }

    #[test]
    fn the_key_is_branch_and_sender_and_method() {
        let key = |via, method| TransactionKey::new(&request(via), method);
        let base = key("SIP/2.0/UDP h:1;branch=z9hG4bKx", "BYE");
        assert_eq!(base, key("SIP/2.0/UDP h:1;rport;branch=z9hG4bKx;x=y", "BYE"));
        assert_ne!(base, key("SIP/2.0/UDP h:2;branch=z9hG4bKx", "BYE"));
        assert_ne!(base, key("SIP/2.0/UDP h:1;branch=z9hG4bKy", "BYE"));
        assert_ne!(base, key("SIP/2.0/UDP h:1;branch=z9hG4bKx", "INFO"));
        assert_ne!(key("SIP/2.0/UDP h:1;branch=1", "BYE"), key("SIP/2.0/UDP h:1;branch=2", "BYE"));
    }

    #[test]
    fn cached_responses_expire() {
        let (start, key) = (Instant::now(), |n: u32| {
            TransactionKey::new(&request(&format!("U h;branch=z9hG4bK{n}")), "BYE")
        });
        let mut cache = ResponseCache::default();
        cache.insert(start, key(1), b"one".to_vec());
        cache.insert(start + TRANSACTION_TIMEOUT - T1, key(2), b"two".to_vec());
        assert_eq!(cache.get(&key(1)), Some(&b"one"[..]));
        cache.insert(start + TRANSACTION_TIMEOUT, key(3), b"three".to_vec());
        assert_eq!((cache.get(&key(1)), cache.get(&key(2)).is_some()), (None, true));
    }
}
