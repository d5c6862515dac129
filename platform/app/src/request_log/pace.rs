//! How many requests of one account are logged: a flood must not fill the disk, and the failures in it
//! must not be lost among its successes, nor among what strangers send in the account's name.

use std::collections::HashMap;
use yunling_domain::{AccountId, Micros};

/// How many requests without a valid credential are logged of one account in a minute: anybody who
/// knows its AccountSid can send them, and its own program's mistake shows in the first.
const OF_STRANGERS_A_MINUTE: u32 = 10;

/// Who sent a request, and how it went.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Kind {
    /// A program of the account, which was served.
    Success,
    /// A program of the account, which was not.
    Failure,
    /// Somebody who showed no valid credential.
    Stranger,
}

/// What was logged in the second at hand, and of strangers in the minute.
#[derive(Default)]
pub(super) struct Pace {
    second: i64,
    logged: HashMap<(AccountId, Kind), u32>,
    /// The minute and how many; one entry an account.
    of_strangers: HashMap<AccountId, (i64, u32)>,
}

impl Pace {
    /// Whether one more may be logged. Each kind has a share of its own.
    pub(super) fn admits(
        &mut self,
        account: &AccountId,
        kind: Kind,
        at: Micros,
        most: u32,
    ) -> bool {
        if kind == Kind::Stranger {
            return self.admits_stranger(account, at, most);
        }
        if at.second() != self.second {
            self.second = at.second();
            self.logged.clear();
        }
        let logged = self.logged.entry((account.clone(), kind)).or_default();
        *logged += 1;
        *logged <= most
    }

    fn admits_stranger(&mut self, account: &AccountId, at: Micros, most: u32) -> bool {
        let minute = at.second().div_euclid(60);
        let (of_minute, logged) = self.of_strangers.entry(account.clone()).or_default();
        // A request that took long comes behind later ones: it opens no minute again.
        if minute > *of_minute {
            (*of_minute, *logged) = (minute, 0);
        }
        *logged = logged.saturating_add(1);
        *logged <= most.min(OF_STRANGERS_A_MINUTE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_holds_so_many_of_each_kind_and_a_minute_few_of_strangers() {
        let (mut pace, account) = (Pace::default(), AccountId::new("a"));
        let mut admitted = |second: i64, kind, count: u32| {
            let at = Micros(second * 1_000_000);
            (0..count).filter(|_| pace.admits(&account, kind, at, 20)).count()
        };
        assert_eq!(admitted(60, Kind::Stranger, 1_000), 10);
        assert_eq!((admitted(60, Kind::Success, 50), admitted(60, Kind::Failure, 1)), (20, 1));
        assert_eq!((admitted(61, Kind::Success, 1), admitted(61, Kind::Stranger, 9)), (1, 0));
        assert_eq!((admitted(120, Kind::Stranger, 3), admitted(119, Kind::Stranger, 9)), (3, 7));
        assert_eq!(admitted(121, Kind::Stranger, 9), 0);
    }
}
