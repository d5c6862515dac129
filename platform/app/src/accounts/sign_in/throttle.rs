//! How fast somebody may guess. A few tries are free; after them each has to wait twice as long as the
//! one before. Nobody is ever locked out, and who succeeds begins anew. Pure: the time is an argument.

use std::collections::HashMap;
use yunling_domain::Micros;

/// Tries are forgotten when so long none was made.
const FORGOTTEN_AFTER_MS: i64 = 3_600_000;
/// Guessers that are remembered. When there are more, those whose tries are still free are forgotten,
/// and where that is not enough, all.
const MOST_GUESSERS: usize = 100_000;

/// How many tries of one kind are free, and how long the longest wait is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Rule {
    free: u32,
    longest_s: u32,
}

/// One user's password, from one place.
pub(super) const OF_USER: Rule = Rule { free: 5, longest_s: 900 };
/// Whatever is tried from one place: an office may sit behind one address.
pub(super) const OF_PLACE: Rule = Rule { free: 30, longest_s: 60 };
/// The code of one user's second factor, from wherever: who gets here knows the password.
pub(super) const OF_CODE: Rule = Rule { free: 10, longest_s: 900 };
/// Links to set another password that go to one mailbox, whoever asks: nobody fills it, and the last link,
/// which is the one that holds, is not overtaken at once.
pub(super) const OF_MAILBOX: Rule = Rule { free: 3, longest_s: 900 };

#[derive(Debug, Clone, Copy)]
struct Tries {
    made: u32,
    last_at: Micros,
}

impl Tries {
    /// When the next try may be made.
    fn next_at(self, rule: Rule) -> Micros {
        let Some(beyond) = self.made.checked_sub(rule.free) else { return self.last_at };
        let wait_s = 1_u32.checked_shl(beyond).unwrap_or(u32::MAX).min(rule.longest_s);
        self.last_at.plus_ms(i64::from(wait_s) * 1_000)
    }

    fn is_forgotten(self, now: Micros) -> bool {
        now >= self.last_at.plus_ms(FORGOTTEN_AFTER_MS)
    }
}

/// Who tried what, how often.
#[derive(Debug, Default)]
pub(super) struct Throttle(HashMap<String, Tries>);

impl Throttle {
    /// Counts a try for each of these, before anybody knows how it ends: many at the same moment
    /// are as many. Where one of them has to wait nothing is counted.
    ///
    /// # Errors
    /// How long to wait, seconds.
    pub(super) fn take(&mut self, who: &[(String, Rule)], now: Micros) -> Result<(), u32> {
        let wait_ms = |(name, rule): &(String, Rule)| {
            let tries = self.0.get(name).filter(|tries| !tries.is_forgotten(now));
            tries.map_or(0, |tries| tries.next_at(*rule).ms_since(now))
        };
        let longest_ms = who.iter().map(wait_ms).max().unwrap_or(0);
        if longest_ms > 0 {
            return Err(u32::try_from(longest_ms / 1_000 + 1).unwrap_or(u32::MAX));
        }
        self.make_room(now);
        for (name, _) in who {
            let tries = self.0.entry(name.clone()).or_insert(Tries { made: 0, last_at: now });
            let made = if tries.is_forgotten(now) { 0 } else { tries.made };
            *tries = Tries { made: made.saturating_add(1), last_at: now };
        }
        Ok(())
    }

    /// The try was right: it does not count, and of the first one's nothing else does.
    pub(super) fn forgive(&mut self, who: &[(String, Rule)]) {
        for (at, (name, _)) in who.iter().enumerate() {
            match self.0.get_mut(name) {
                Some(tries) if at > 0 && tries.made > 1 => tries.made -= 1,
                _ => drop(self.0.remove(name)),
            }
        }
    }

    fn make_room(&mut self, now: Micros) {
        if self.0.len() >= MOST_GUESSERS {
            self.0.retain(|_, tries| !tries.is_forgotten(now) && tries.made > OF_USER.free);
        }
        if self.0.len() >= MOST_GUESSERS {
            self.0.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RULE: Rule = Rule { free: 3, longest_s: 5 };

    #[test]
    fn tries_become_slow_and_are_forgotten() {
        let (mut throttle, mut now) = (Throttle::default(), Micros(0));
        let who = [("a".to_owned(), RULE)];
        let mut waits = Vec::new();
        for _ in 0..8 {
            if let Err(wait_s) = throttle.take(&who, now) {
                waits.push(wait_s);
                assert_eq!(throttle.take(&who, now), Err(wait_s), "a refused try is not counted");
                now = now.plus_ms(i64::from(wait_s) * 1_000);
                assert_eq!(throttle.take(&who, now), Ok(()), "as it was said");
            }
        }
        // Whole seconds, rounded up.
        assert_eq!(waits, [2, 3, 5, 6, 6]);
        assert_eq!(throttle.take(&who, now.plus_ms(FORGOTTEN_AFTER_MS)), Ok(()));
        assert_eq!(throttle.take(&who, now.plus_ms(FORGOTTEN_AFTER_MS)), Ok(()), "begins anew");
    }

    #[test]
    fn who_succeeds_begins_anew_and_the_place_keeps_its_failures() {
        let (mut throttle, now) = (Throttle::default(), Micros(0));
        let place = ("place".to_owned(), RULE);
        let of = |user: &str| [(user.to_owned(), RULE), place.clone()];
        for user in ["a", "b"] {
            assert_eq!(throttle.take(&of(user), now), Ok(()));
        }
        assert_eq!(throttle.take(&of("c"), now), Ok(()));
        assert!(throttle.take(&of("d"), now).is_err(), "the place has had its three");
        throttle.forgive(&of("c"));
        assert_eq!(throttle.take(&of("d"), now), Ok(()));
        assert!(throttle.take(&of("e"), now).is_err());
        let user = [("a".to_owned(), RULE)];
        assert_eq!(throttle.take(&user, now), Ok(()));
        assert_eq!(throttle.take(&user, now), Ok(()));
        throttle.forgive(&user);
        for _ in 0..3 {
            assert_eq!(throttle.take(&user, now), Ok(()));
        }
    }

    #[test]
    fn the_memory_has_a_bound() {
        let (mut throttle, now) = (Throttle::default(), Micros(0));
        for guesser in 0..MOST_GUESSERS + 10 {
            assert_eq!(throttle.take(&[(guesser.to_string(), RULE)], now), Ok(()));
        }
        assert!(throttle.0.len() <= MOST_GUESSERS);
    }
}
