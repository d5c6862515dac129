use std::collections::HashMap;
use std::sync::Arc;

use arc_swap::ArcSwap;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::Semaphore;
use yunling_domain::Micros;

use super::signing_keys::KeySet;
use super::throttle::Throttle;

/// How long a live session is cached. A session ended on another node is noticed within this time;
/// one ended on this node, at once.
const SESSION_CACHE_TTL_MS: i64 = 1_000;
/// The cache is cleared when it reaches this size.
const MAX_CACHED_SESSIONS: usize = 10_000;
/// Each password hash takes a CPU core and 19 MiB.
const MAX_CONCURRENT_HASHES: usize = 2;

/// A node's in-memory state about signed-in users.
pub(crate) struct SignInContext {
    keys: ArcSwap<KeySet>,
    sessions: Mutex<HashMap<String, CachedSession>>,
    throttle: Mutex<Throttle>,
    pub(super) hash_permits: Semaphore,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CachedSession {
    Live(Micros),
    Ended,
}

impl Default for SignInContext {
    fn default() -> Self {
        Self {
            keys: ArcSwap::default(),
            sessions: Mutex::default(),
            throttle: Mutex::default(),
            hash_permits: Semaphore::new(MAX_CONCURRENT_HASHES),
        }
    }
}

impl SignInContext {
    pub(super) fn keys(&self) -> Arc<KeySet> {
        self.keys.load_full()
    }

    pub(super) fn cache_keys(&self, key_set: KeySet) -> Arc<KeySet> {
        let key_set = Arc::new(key_set);
        self.keys.store(Arc::clone(&key_set));
        key_set
    }

    /// Locks the sign-in throttle. Do not hold the guard across an `.await`.
    pub(super) fn throttle(&self) -> MutexGuard<'_, Throttle> {
        self.throttle.lock()
    }

    /// Returns whether a session is live, or `None` if there is no fresh cache entry.
    pub(crate) fn is_live(&self, session: &str, now: Micros) -> Option<bool> {
        match self.sessions.lock().get(session)? {
            CachedSession::Ended => Some(false),
            CachedSession::Live(at) => (now < at.plus_ms(SESSION_CACHE_TTL_MS)).then_some(true),
        }
    }

    /// Caches a session's state. An ended session stays ended, because a lookup from before its end
    /// may finish late.
    pub(crate) fn cache_session(&self, session: &str, is_live: bool, now: Micros) {
        let mut sessions = self.sessions.lock();
        if sessions.len() >= MAX_CACHED_SESSIONS {
            sessions.clear();
        }
        let state = if is_live { CachedSession::Live(now) } else { CachedSession::Ended };
        let cached = sessions.entry(session.to_owned()).or_insert(state);
        if *cached != CachedSession::Ended {
            *cached = state;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_ended_session_stays_ended() {
        let (context, now) = (SignInContext::default(), Micros(0));
        assert_eq!(context.is_live("a", now), None);
        context.cache_session("a", true, now);
        assert_eq!(context.is_live("a", now), Some(true));
        assert_eq!(
            context.is_live("a", now.plus_ms(SESSION_CACHE_TTL_MS)),
            None,
            "the cache entry expires after its TTL"
        );
        context.cache_session("a", false, now);
        context.cache_session("a", true, now);
        assert_eq!(context.is_live("a", now), Some(false));
    }
}
