//! Decides whether this node may act on its conversations.
//!
//! A *rival* is another node that could take them. It does so only after
//! [`DEAD_AFTER`](super::other_nodes::DEAD_AFTER) with neither a renewal of this node's lease nor
//! direct contact. A renewal, or a probe that every rival answers, therefore protects them for a
//! [`TERM`] from the time when it was sent. If the term runs out, the node is *in doubt* until it has
//! renewed its lease and then checked in the database what it still owns.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use super::PROPAGATION_DELAY;
use super::other_nodes::LATE_AFTER;

/// Shorter than `DEAD_AFTER`, which leaves time for an action that has passed the fence.
const TERM: Duration = Duration::from_millis(5_500);

/// The result of probing one node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Answer {
    /// It has not given this node up. If it has the database, it names the nodes that also do.
    Accepted {
        renewing: Option<BTreeSet<String>>,
    },
    /// It has already declared this node dead.
    GivenUp,
    /// Nothing listens at its address.
    Refused,
    Silent,
}

/// Whether the rivals' answers show that none of them will take this node's calls within a term.
pub(super) fn is_protected(answers: &[(String, Answer)]) -> bool {
    let witnesses = || {
        answers.iter().filter_map(|(_, answer)| match answer {
            Answer::Accepted { renewing } => Some(renewing),
            _ => None,
        })
    };
    answers.iter().all(|(node, answer)| match answer {
        Answer::Accepted { .. } => true,
        Answer::GivenUp => false,
        // If every node refuses, the cause may be this node's own firewall.
        Answer::Refused if witnesses().all(Option::is_none) => witnesses().next().is_some(),
        // A node that does not write to the database takes nothing.
        Answer::Refused | Answer::Silent => {
            witnesses().flatten().any(|renewing| !renewing.contains(node))
        }
    })
}

#[derive(Debug)]
pub(crate) struct Fencing {
    has_rivals: bool,
    /// When the last successful renewal was sent.
    renewed_at: Instant,
    protected_until: Instant,
    /// When the lease was renewed after a lapse, until the check that must follow.
    returned_at: Option<Instant>,
    settled_at: Instant,
}

impl Fencing {
    pub(super) fn new(claimed_at: Instant) -> Self {
        Self {
            has_rivals: false,
            renewed_at: claimed_at,
            protected_until: claimed_at + TERM,
            returned_at: None,
            settled_at: claimed_at,
        }
    }

    /// A rival's departure ends no doubt, because it may have taken calls first.
    pub(super) fn set_rivals(&mut self, has_rivals: bool, now: Instant) {
        self.has_rivals = has_rivals || self.is_in_doubt(now);
    }

    pub(crate) fn renewed(&mut self, sent_at: Instant, now: Instant) {
        if !self.holds_lease(now) {
            self.returned_at = Some(now);
        }
        self.renewed_at = sent_at;
        self.protect(sent_at, now);
    }

    /// Starts a new term, unless the last one has run out.
    pub(super) fn protect(&mut self, sent_at: Instant, now: Instant) {
        if !self.is_in_doubt(now) {
            self.protected_until = self.protected_until.max(sent_at + TERM);
        }
    }

    /// Records that the node has dropped what it had lost by `read_at`.
    pub(crate) fn checked(&mut self, read_at: Instant, now: Instant) {
        if self.holds_lease(now) && self.returned_at.take_if(|at| *at <= read_at).is_some() {
            self.protected_until = self.protected_until.max(self.renewed_at + TERM);
            // Another node may have decided to move a home just before the renewal.
            self.settled_at = now + PROPAGATION_DELAY;
        }
    }

    /// When the doubt begins or began. `None` for a lone node.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.has_rivals.then_some(self.protected_until)
    }

    pub(crate) fn holds_lease(&self, now: Instant) -> bool {
        now < self.renewed_at + TERM
    }

    pub(super) fn is_late(&self, now: Instant) -> bool {
        now >= self.renewed_at + LATE_AFTER
    }

    pub(super) fn is_in_doubt(&self, now: Instant) -> bool {
        self.deadline().is_some_and(|deadline| now >= deadline)
    }

    /// Whether the lease has lapsed recently, so that calls or homes may have moved unseen.
    pub(crate) fn has_lapsed(&self, now: Instant) -> bool {
        !self.holds_lease(now) || self.returned_at.is_some() || now < self.settled_at
    }

    pub(super) fn is_settled(&self, now: Instant) -> bool {
        !self.has_rivals || !self.has_lapsed(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a node with rivals, and a function from seconds to instants.
    fn start() -> (Fencing, impl Fn(u64) -> Instant) {
        let start = Instant::now();
        let mut fencing = Fencing::new(start);
        fencing.set_rivals(true, start);
        (fencing, move |second| start + Duration::from_secs(second))
    }

    #[test]
    fn lone_node_is_never_in_doubt() {
        let (mut fencing, at) = start();
        fencing.set_rivals(false, at(1));
        assert_eq!(fencing.deadline(), None);
        assert!(!fencing.is_in_doubt(at(3_600)) && fencing.is_settled(at(3_600)));
    }

    #[test]
    fn probes_protect_the_calls_for_ever_but_not_the_homes() {
        let (mut fencing, at) = start();
        for second in 2..3_600 {
            fencing.protect(at(second), at(second + 1));
            assert!(!fencing.is_in_doubt(at(second + 2)));
            assert_eq!(fencing.is_settled(at(second)), second < 6);
        }
        fencing.renewed(at(3_600), at(3_600));
        assert!(!fencing.is_settled(at(3_602)));
        fencing.checked(at(3_602), at(3_602));
        assert_eq!([3_603, 3_604].map(|second| fencing.is_settled(at(second))), [false, true]);
    }

    #[test]
    fn only_a_renewal_followed_by_a_check_ends_the_doubt() {
        let (mut fencing, at) = start();
        assert_eq!([5, 6].map(|second| fencing.is_in_doubt(at(second))), [false, true]);
        fencing.protect(at(20), at(20));
        fencing.set_rivals(false, at(20));
        fencing.checked(at(20), at(20));
        assert!(fencing.is_in_doubt(at(20)), "no renewal");
        fencing.renewed(at(1), at(20));
        fencing.checked(at(20), at(20));
        assert!(fencing.is_in_doubt(at(20)), "the renewal was sent before the pause");
        fencing.renewed(at(21), at(21));
        fencing.checked(at(20), at(22));
        assert!(fencing.is_in_doubt(at(22)), "the check began before the renewal");
        fencing.checked(at(22), at(40));
        assert!(fencing.is_in_doubt(at(40)), "paused again during the check");
        fencing.renewed(at(41), at(41));
        fencing.checked(at(41), at(42));
        assert!(!fencing.is_in_doubt(at(42)));
    }

    #[test]
    fn every_rival_must_answer_or_be_unable_to_take_calls() {
        use Answer::{GivenUp, Refused, Silent};
        let offline = || Answer::Accepted { renewing: None };
        let sees = |node: &str| Answer::Accepted { renewing: Some([node.to_owned()].into()) };
        for (name, second, third, expected) in [
            ("only this node lost the database", sees("3"), sees("2"), true),
            ("all nodes lost it", offline(), offline(), true),
            ("and a process was killed", offline(), Refused, true),
            ("the database may be with the silent node", offline(), Silent, false),
            ("the silent node has stopped renewing", sees("9"), Silent, true),
            ("the silent node still renews", sees("3"), Silent, false),
            ("the refusing node still renews", sees("3"), Refused, false),
            ("no network", Silent, Silent, false),
            ("a firewall rejects everything", Refused, Refused, false),
            ("too late", sees("9"), GivenUp, false),
        ] {
            let answers = [("2".to_owned(), second), ("3".to_owned(), third)];
            assert_eq!(is_protected(&answers), expected, "{name}");
        }
    }
}
