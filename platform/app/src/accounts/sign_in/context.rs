use super::signing_keys::Known;
use super::throttle::Throttle;
use arc_swap::ArcSwap;
use parking_lot::{Mutex, MutexGuard};
use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::Semaphore;
use yunling_domain::Micros;

/// A session that was looked up is believed in for so long: what another node ends is felt here
/// within this time, what this node ends at once.
const BELIEVED_MS: i64 = 1_000;
/// Sessions that are remembered. When there are more, all are looked up anew.
const MOST_SESSIONS: usize = 10_000;
/// Passwords that are compared at once: each takes a processor and 19 MiB.
const HASHED_AT_ONCE: usize = 2;

/// What a node remembers of signed-in users.
pub(crate) struct SignInContext {
    keys: ArcSwap<Known>,
    sessions: Mutex<HashMap<String, Seen>>,
    throttle: Mutex<Throttle>,
    pub(super) hashing: Semaphore,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Seen {
    Live(Micros),
    Ended,
}

impl Default for SignInContext {
    fn default() -> Self {
        Self {
            keys: ArcSwap::default(),
            sessions: Mutex::default(),
            throttle: Mutex::default(),
            hashing: Semaphore::new(HASHED_AT_ONCE),
        }
    }
}

impl SignInContext {
    pub(super) fn keys(&self) -> Arc<Known> {
        self.keys.load_full()
    }

    pub(super) fn learn_keys(&self, known: Known) -> Arc<Known> {
        let known = Arc::new(known);
        self.keys.store(Arc::clone(&known));
        known
    }

    /// Who tried to sign in, how often. Not to be held over an `.await`.
    pub(super) fn throttle(&self) -> MutexGuard<'_, Throttle> {
        self.throttle.lock()
    }

    /// Whether a session is live, where that is known well enough.
    pub(super) fn is_live(&self, session: &str, now: Micros) -> Option<bool> {
        match self.sessions.lock().get(session)? {
            Seen::Ended => Some(false),
            Seen::Live(at) => (now < at.plus_ms(BELIEVED_MS)).then_some(true),
        }
    }

    /// Remembers what the database said. Of a session that has ended nothing else is learnt: whoever
    /// looked before it ended may tell of it only now.
    pub(crate) fn learn(&self, session: &str, is_live: bool, now: Micros) {
        let mut sessions = self.sessions.lock();
        if sessions.len() >= MOST_SESSIONS {
            sessions.clear();
        }
        let seen = if is_live { Seen::Live(now) } else { Seen::Ended };
        let known = sessions.entry(session.to_owned()).or_insert(seen);
        if *known != Seen::Ended {
            *known = seen;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_has_ended_stays_ended() {
        let (desk, now) = (SignInContext::default(), Micros(0));
        assert_eq!(desk.is_live("a", now), None);
        desk.learn("a", true, now);
        assert_eq!(desk.is_live("a", now), Some(true));
        assert_eq!(desk.is_live("a", now.plus_ms(BELIEVED_MS)), None, "looked up again");
        desk.learn("a", false, now);
        desk.learn("a", true, now);
        assert_eq!(desk.is_live("a", now), Some(false));
    }
}
