//! Throttles sign-in attempts. The first few are free, and then the wait doubles with each attempt.
//! There is no lockout, and a success resets the count. The time is passed in.

use std::collections::HashMap;

use yunling_domain::Micros;

/// A key's count is reset after this long without an attempt.
const EXPIRY_MS: i64 = 3_600_000;
/// At this size, keys with few attempts are evicted. If that is not enough, all are.
const MAX_ENTRIES: usize = 100_000;

/// The number of free attempts and the maximum wait for one kind of key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ThrottleRule {
    free_attempts: u32,
    max_wait_s: u32,
}

/// One user's password, from one network address.
pub(super) const PER_USER: ThrottleRule = ThrottleRule { free_attempts: 5, max_wait_s: 900 };
/// All attempts from one network address, which a whole office may share.
pub(super) const PER_NETWORK: ThrottleRule = ThrottleRule { free_attempts: 30, max_wait_s: 60 };
/// One user's second-factor code, from any address: the client already knows the password.
pub(super) const PER_SECOND_FACTOR: ThrottleRule =
    ThrottleRule { free_attempts: 10, max_wait_s: 900 };
/// Password reset links to one mailbox, from any client. Prevents flooding the mailbox and
/// immediately superseding the last link, which is the only valid one.
pub(super) const PER_MAILBOX: ThrottleRule = ThrottleRule { free_attempts: 3, max_wait_s: 900 };

#[derive(Debug, Clone, Copy)]
struct Attempts {
    count: u32,
    last_at: Micros,
}

impl Attempts {
    /// Returns when the next attempt is allowed.
    fn next_at(self, rule: ThrottleRule) -> Micros {
        let Some(excess) = self.count.checked_sub(rule.free_attempts) else { return self.last_at };
        let wait_s = 1_u32.checked_shl(excess).unwrap_or(u32::MAX).min(rule.max_wait_s);
        self.last_at.plus_ms(i64::from(wait_s) * 1_000)
    }

    fn is_expired(self, now: Micros) -> bool {
        now >= self.last_at.plus_ms(EXPIRY_MS)
    }
}

/// Attempt counts by key.
#[derive(Debug, Default)]
pub(super) struct Throttle(HashMap<String, Attempts>);

impl Throttle {
    /// Counts an attempt against each key before its outcome is known, so that concurrent attempts
    /// all count. If any key must wait, nothing is counted.
    ///
    /// # Errors
    /// The wait in seconds.
    pub(super) fn count_attempt(
        &mut self,
        keys: &[(String, ThrottleRule)],
        now: Micros,
    ) -> Result<(), u32> {
        let wait_ms = |(name, rule): &(String, ThrottleRule)| {
            let attempts = self.0.get(name).filter(|attempts| !attempts.is_expired(now));
            attempts.map_or(0, |attempts| attempts.next_at(*rule).ms_since(now))
        };
        let max_wait_ms = keys.iter().map(wait_ms).max().unwrap_or(0);
        if max_wait_ms > 0 {
            return Err(u32::try_from(max_wait_ms / 1_000 + 1).unwrap_or(u32::MAX));
        }
        self.evict_if_full(now);
        for (name, _) in keys {
            let attempts =
                self.0.entry(name.clone()).or_insert(Attempts { count: 0, last_at: now });
            let count = if attempts.is_expired(now) { 0 } else { attempts.count };
            *attempts = Attempts { count: count.saturating_add(1), last_at: now };
        }
        Ok(())
    }

    /// Resets the first key after a successful attempt, and refunds that attempt to the other keys.
    pub(super) fn record_success(&mut self, keys: &[(String, ThrottleRule)]) {
        for (at, (name, _)) in keys.iter().enumerate() {
            match self.0.get_mut(name) {
                Some(attempts) if at > 0 && attempts.count > 1 => attempts.count -= 1,
                _ => drop(self.0.remove(name)),
            }
        }
    }

    fn evict_if_full(&mut self, now: Micros) {
        if self.0.len() >= MAX_ENTRIES {
            self.0.retain(|_, attempts| {
                !attempts.is_expired(now) && attempts.count > PER_USER.free_attempts
            });
        }
        if self.0.len() >= MAX_ENTRIES {
            self.0.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RULE: ThrottleRule = ThrottleRule { free_attempts: 3, max_wait_s: 5 };

    #[test]
    fn attempts_back_off_and_expire() {
        let (mut throttle, mut now) = (Throttle::default(), Micros(0));
        let keys = [("a".to_owned(), RULE)];
        let mut waits = Vec::new();
        for _ in 0..8 {
            if let Err(wait_s) = throttle.count_attempt(&keys, now) {
                waits.push(wait_s);
                assert_eq!(
                    throttle.count_attempt(&keys, now),
                    Err(wait_s),
                    "a throttled attempt is not counted"
                );
                now = now.plus_ms(i64::from(wait_s) * 1_000);
                assert_eq!(
                    throttle.count_attempt(&keys, now),
                    Ok(()),
                    "allowed after the reported wait"
                );
            }
        }
        // Whole seconds, rounded down, plus one.
        assert_eq!(waits, [2, 3, 5, 6, 6]);
        assert_eq!(throttle.count_attempt(&keys, now.plus_ms(EXPIRY_MS)), Ok(()));
        assert_eq!(
            throttle.count_attempt(&keys, now.plus_ms(EXPIRY_MS)),
            Ok(()),
            "the count resets after expiry"
        );
    }

    #[test]
    fn success_resets_the_user_but_not_the_network() {
        let (mut throttle, now) = (Throttle::default(), Micros(0));
        let network = ("network".to_owned(), RULE);
        let keys_of = |user: &str| [(user.to_owned(), RULE), network.clone()];
        for user in ["a", "b"] {
            assert_eq!(throttle.count_attempt(&keys_of(user), now), Ok(()));
        }
        assert_eq!(throttle.count_attempt(&keys_of("c"), now), Ok(()));
        assert!(
            throttle.count_attempt(&keys_of("d"), now).is_err(),
            "the network has used its three attempts"
        );
        throttle.record_success(&keys_of("c"));
        assert_eq!(throttle.count_attempt(&keys_of("d"), now), Ok(()));
        assert!(throttle.count_attempt(&keys_of("e"), now).is_err());
        let user = [("a".to_owned(), RULE)];
        assert_eq!(throttle.count_attempt(&user, now), Ok(()));
        assert_eq!(throttle.count_attempt(&user, now), Ok(()));
        throttle.record_success(&user);
        for _ in 0..3 {
            assert_eq!(throttle.count_attempt(&user, now), Ok(()));
        }
    }

    #[test]
    fn memory_is_bounded() {
        let (mut throttle, now) = (Throttle::default(), Micros(0));
        for index in 0..MAX_ENTRIES + 10 {
            assert_eq!(throttle.count_attempt(&[(index.to_string(), RULE)], now), Ok(()));
        }
        assert!(throttle.0.len() <= MAX_ENTRIES);
    }
}
