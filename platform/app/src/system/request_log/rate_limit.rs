//! Limits how many of an account's requests are logged. A flood must not fill the disk, and
//! failures must not be crowded out by successes or by unauthenticated requests that name the
//! account.

use std::collections::HashMap;

use yunling_domain::{AccountId, Micros};

/// A low limit per account: any client that knows the AccountSid can send these, and the first few
/// are enough to reveal a mistake in the account's own client.
const MAX_UNAUTHENTICATED_PER_MINUTE: u32 = 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum RequestClass {
    /// An authenticated request that succeeded.
    Success,
    /// An authenticated request that failed.
    Failure,
    /// A request without a valid credential.
    Unauthenticated,
}

/// Counts the requests logged in the current second, and unauthenticated ones in the current
/// minute.
#[derive(Default)]
pub(super) struct LogRateLimiter {
    second: i64,
    logged: HashMap<(AccountId, RequestClass), u32>,
    /// The minute and its count, per account.
    unauthenticated: HashMap<AccountId, (i64, u32)>,
}

impl LogRateLimiter {
    /// Counts a request and returns whether it may be logged. Each class has its own quota.
    pub(super) fn admit(
        &mut self,
        account: &AccountId,
        kind: RequestClass,
        at: Micros,
        max: u32,
    ) -> bool {
        if kind == RequestClass::Unauthenticated {
            return self.admit_unauthenticated(account, at, max);
        }
        if at.second() != self.second {
            self.second = at.second();
            self.logged.clear();
        }
        let logged = self.logged.entry((account.clone(), kind)).or_default();
        *logged += 1;
        *logged <= max
    }

    fn admit_unauthenticated(&mut self, account: &AccountId, at: Micros, max: u32) -> bool {
        let minute = at.second().div_euclid(60);
        let (current_minute, logged) = self.unauthenticated.entry(account.clone()).or_default();
        // A slow request arrives after later ones, and must not reopen an earlier minute.
        if minute > *current_minute {
            (*current_minute, *logged) = (minute, 0);
        }
        *logged = logged.saturating_add(1);
        *logged <= max.min(MAX_UNAUTHENTICATED_PER_MINUTE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_each_class_per_second_and_unauthenticated_per_minute() {
        let (mut limiter, account) = (LogRateLimiter::default(), AccountId::new("a"));
        let mut admitted = |second: i64, kind, count: u32| {
            let at = Micros(second * 1_000_000);
            (0..count).filter(|_| limiter.admit(&account, kind, at, 20)).count()
        };
        assert_eq!(admitted(60, RequestClass::Unauthenticated, 1_000), 10);
        assert_eq!(
            (admitted(60, RequestClass::Success, 50), admitted(60, RequestClass::Failure, 1)),
            (20, 1)
        );
        assert_eq!(
            (
                admitted(61, RequestClass::Success, 1),
                admitted(61, RequestClass::Unauthenticated, 9)
            ),
            (1, 0)
        );
        assert_eq!(
            (
                admitted(120, RequestClass::Unauthenticated, 3),
                admitted(119, RequestClass::Unauthenticated, 9)
            ),
            (3, 7)
        );
        assert_eq!(admitted(121, RequestClass::Unauthenticated, 9), 0);
    }
}
