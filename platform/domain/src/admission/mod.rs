//! Concurrency and call-rate limits for accounts and trunks. A *limiter* tracks the usage of one
//! account or trunk, and a *permit* is one call's claim on it: a channel and a call start. The
//! dispatcher owns the limiters, takes a permit from all that apply in one step, and releases it when
//! the call ends.

mod lease;

pub use self::lease::{Grant, Lease, LeaseContext, Ledger, Shortage};
use crate::Micros;

const MICROS_PER_S: i64 = 1_000_000;
/// The burst size is the per-second rate divided by this, and at least one call. A dispatcher that
/// wakes slightly late can catch up, while a trunk barely exceeds its rate in any second.
const BURST_DIVISOR: u32 = 10;

/// How far pending INVITEs may lag before new calls also wait.
const SEND_BACKLOG_MS: i64 = 250;

/// The limits of an account or trunk. `None` is unlimited.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Limits {
    /// Concurrent calls.
    pub max_calls: Option<u32>,
    /// New calls per second. 0 blocks all calls.
    pub max_cps: Option<u32>,
}

impl Limits {
    /// Returns the limits that remain after reserving a percentage, at least one call, for other
    /// traffic. A limit of one is not divided.
    #[must_use]
    pub fn minus_reserve(self, reserved_percent: u32) -> Self {
        let rest = |limit: u32| {
            if reserved_percent == 0 || limit < 2 {
                return limit;
            }
            let reserved = u64::from(limit) * u64::from(reserved_percent.min(100));
            let reserved = u32::try_from(reserved.div_ceil(100)).unwrap_or(limit).max(1);
            limit.saturating_sub(reserved).max(1)
        };
        Self { max_calls: self.max_calls.map(rest), max_cps: self.max_cps.map(rest) }
    }
}

/// The reason that a permit was denied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Wait {
    /// At the limit. Retry when a call ends or the limits change.
    ForRelease,
    /// Rate limited. Retry at this time.
    Until(Micros),
}

/// The permits of one account or trunk.
#[derive(Debug, Clone)]
pub struct Limiter {
    limits: Limits,
    in_use: u32,
    /// When the token bucket will be full again. This is the generic cell rate algorithm of ITU-T
    /// I.371, which stores a bucket as one instant.
    full_at: Micros,
    /// Like `full_at`, but for INVITEs, which are sent after a possibly slow commit.
    sent_full_at: Micros,
}

impl Limiter {
    /// Creates a limiter with no permits in use and a full bucket.
    pub fn new(limits: Limits) -> Self {
        Self::with_in_use(limits, 0)
    }

    /// Creates a limiter that counts calls already in progress.
    pub fn with_in_use(limits: Limits, in_use: u32) -> Self {
        Self { limits, in_use, full_at: Micros(i64::MIN), sent_full_at: Micros(i64::MIN) }
    }

    /// The number of calls that hold a permit.
    pub const fn in_use(&self) -> u32 {
        self.in_use
    }

    pub const fn limits(&self) -> Limits {
        self.limits
    }

    /// Changes the limits without affecting calls in progress.
    pub fn set_limits(&mut self, limits: Limits) {
        self.limits = limits;
    }

    /// Checks whether a permit is available now.
    ///
    /// # Errors
    /// Returns the condition to [`Wait`] for.
    pub fn check(&self, now: Micros) -> Result<(), Wait> {
        if self.limits.max_calls.is_some_and(|max| self.in_use >= max) {
            return Err(Wait::ForRelease);
        }
        match self.limits.max_cps {
            None => Ok(()),
            Some(0) => Err(Wait::ForRelease),
            Some(cps) => {
                let token_at = next_token_at(self.full_at, cps);
                if now >= token_at { Ok(()) } else { Err(Wait::Until(token_at)) }
            }
        }
    }

    /// Takes a permit.
    ///
    /// # Errors
    /// Returns the condition to [`Wait`] for, and takes nothing.
    pub fn try_take(&mut self, now: Micros) -> Result<(), Wait> {
        self.check(now)?;
        self.take(now);
        Ok(())
    }

    /// Releases a permit. The count saturates at zero.
    pub fn release(&mut self) {
        self.in_use = self.in_use.saturating_sub(1);
    }

    fn take(&mut self, now: Micros) {
        self.in_use = self.in_use.saturating_add(1);
        if let Some(cps @ 1..) = self.limits.max_cps {
            let base = self.full_at.max(now);
            self.full_at = Micros(base.0.saturating_add(interval_us(cps)));
        }
    }

    /// Returns the earliest time at which a permitted call's INVITE stays within the rate.
    pub fn send_at(&self, now: Micros) -> Micros {
        match self.limits.max_cps {
            Some(cps @ 1..) => next_token_at(self.sent_full_at, cps).max(now),
            _ => now,
        }
    }

    /// Counts an INVITE sent at `at`, as if each of `nodes` nodes sent one.
    pub fn count_send(&mut self, at: Micros, nodes: u32) {
        if let Some(cps @ 1..) = self.limits.max_cps {
            let base = self.sent_full_at.max(at);
            self.sent_full_at = Micros(base.0.saturating_add(interval_us(cps) * i64::from(nodes)));
            self.full_at = self.full_at.max(self.sent_full_at.plus_ms(-SEND_BACKLOG_MS));
        }
    }
}

/// Returns when the bucket next holds a token.
fn next_token_at(full_at: Micros, cps: u32) -> Micros {
    let burst = i64::from((cps / BURST_DIVISOR).max(1));
    Micros(full_at.0.saturating_sub((burst - 1) * interval_us(cps)))
}

/// Microseconds between calls at a rate, rounded up so that the rate is never exceeded.
fn interval_us(cps: u32) -> i64 {
    let cps = i64::from(cps);
    (MICROS_PER_S + cps - 1) / cps
}

/// Takes a permit from every limiter, or from none.
///
/// # Errors
/// [`Wait::ForRelease`] if any limiter returns it, otherwise the latest retry time.
pub fn try_take_all(limiters: &mut [&mut Limiter], now: Micros) -> Result<(), Wait> {
    let waits = limiters.iter().filter_map(|limiter| limiter.check(now).err());
    let longest = waits.reduce(|a, b| match (a, b) {
        (Wait::Until(a), Wait::Until(b)) => Wait::Until(a.max(b)),
        _ => Wait::ForRelease,
    });
    if let Some(wait) = longest {
        return Err(wait);
    }
    for limiter in limiters {
        limiter.take(now);
    }
    Ok(())
}

#[cfg(test)]
mod tests;
