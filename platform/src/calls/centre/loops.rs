//! Detects forwarding loops that Max-Forwards cannot stop, because a carrier resets it.

use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use yunling_domain::Number;

/// An outbound leg that is ringing on behalf of an inbound call.
pub(crate) struct Forward {
    pub(crate) inbound_number: Number,
    /// The inbound call's caller.
    pub(crate) caller: Option<Number>,
    /// The leg's caller ID.
    pub(crate) from: Number,
    pub(crate) to: Number,
}

/// The forwards that are ringing on this node. Each is owned by its leg and ends when the leg drops
/// it.
#[derive(Default)]
pub(crate) struct Forwards(Mutex<Vec<Weak<Forward>>>);

impl Forwards {
    pub(crate) fn add(&self, forward: Forward) -> Arc<Forward> {
        let (forward, mut all) = (Arc::new(forward), self.0.lock());
        all.retain(|other| other.strong_count() > 0);
        all.push(Arc::downgrade(&forward));
        forward
    }

    /// Whether a call from `caller` to `inbound_number` is one of our own forwards, diverted back.
    pub(super) fn is_loop(&self, inbound_number: &Number, caller: &Number) -> bool {
        let all: Vec<_> = self.0.lock().iter().filter_map(Weak::upgrade).collect();
        // If the carrier presents the diverting phone as the caller, or the loop passes through
        // another inbound number, the loop is detected on its second round.
        let is_ours = all.iter().any(|forward| forward.from == *caller || forward.to == *caller);
        all.iter().filter(|forward| forward.inbound_number == *inbound_number).any(|forward| {
            forward.from == *caller || (is_ours && forward.caller.as_ref() == Some(caller))
        })
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn number(last: u8) -> Number {
        Number::parse_dialable(&format!("0108000100{last}")).unwrap()
    }

    #[test]
    fn only_our_own_forwards_are_loops() {
        // Forwards as [inbound number, caller, from, to]; then a call to inbound number 1.
        let cases: [(&str, &[[u8; 4]], u8, bool); 7] = [
            ("our caller ID", &[[1, 9, 1, 5]], 1, true),
            ("another customer", &[[1, 9, 1, 5]], 8, false),
            ("a second call from a switchboard", &[[1, 9, 1, 5]], 9, false),
            ("the diverting phone, first pass", &[[1, 9, 1, 5]], 5, false),
            ("the diverting phone, second pass", &[[1, 9, 1, 5], [1, 5, 1, 5]], 5, true),
            ("another inbound number's forward", &[[2, 9, 2, 6]], 2, false),
            ("two inbound numbers, second pass", &[[2, 9, 2, 6], [1, 2, 1, 5]], 2, true),
        ];
        for (name, ringing, caller, expected) in cases {
            let forwards = Forwards::default();
            let add = |numbers: &[u8; 4]| {
                let [inbound_number, caller, from, to] = numbers.map(number);
                forwards.add(Forward { inbound_number, caller: Some(caller), from, to })
            };
            let legs: Vec<_> = ringing.iter().map(add).collect();
            assert_eq!(forwards.is_loop(&number(1), &number(caller)), expected, "{name}");
            drop(legs);
            assert!(!forwards.is_loop(&number(1), &number(caller)), "{name}, once answered");
        }
    }
}
