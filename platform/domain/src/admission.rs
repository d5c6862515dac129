//! Counting of permits: how many calls at once, and how many new ones a second, an account or a
//! trunk may have. Pure: the time is an argument. The dispatcher owns the gauges, takes a permit
//! from every one concerned in one step, and gives it back when the call is over.

mod lease;

pub use self::lease::{Grant, Lease, Ledger, Shortage, Situation};
use crate::Micros;

const MICROS_PER_S: i64 = 1_000_000;
/// How much of a second's worth of calls may come at once, one part in so many (at least one call):
/// a dispatcher that wakes a little late catches up, and a trunk still sees hardly more than its
/// rate in any second.
const BURST_DIVISOR: u32 = 10;

/// How far the INVITEs that wait to be sent may run behind before new calls wait too.
const SEND_BACKLOG_MS: i64 = 250;

/// What an account or a trunk may have; absent: without limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Limits {
    /// Calls at once.
    pub max_calls: Option<u32>,
    /// New calls a second. 0 lets none through.
    pub max_cps: Option<u32>,
}

impl Limits {
    /// What is left of them where so many percent, and at least one call where there are two, are
    /// kept for others. A limit of one is not divided.
    #[must_use]
    pub fn less(self, kept_percent: u32) -> Self {
        let rest = |limit: u32| {
            if kept_percent == 0 || limit < 2 {
                return limit;
            }
            let kept = u64::from(limit) * u64::from(kept_percent.min(100));
            let kept = u32::try_from(kept.div_ceil(100)).unwrap_or(limit).max(1);
            limit.saturating_sub(kept).max(1)
        };
        Self { max_calls: self.max_calls.map(rest), max_cps: self.max_cps.map(rest) }
    }
}

/// Why no permit was given.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Wait {
    /// As many calls are up as may be: when one is over, ask again.
    ForRelease,
    /// Calls came too fast: ask again then.
    Until(Micros),
}

/// The permits of one account or trunk.
#[derive(Debug, Clone)]
pub struct Gauge {
    limits: Limits,
    in_use: u32,
    /// When a bucket that holds one second's share would be full again (the generic cell rate
    /// algorithm of ITU-T I.371: a token bucket kept as one instant).
    full_at: Micros,
    /// The same for the INVITEs, which leave after a commit that may be slow.
    sent_full_at: Micros,
}

impl Gauge {
    /// A gauge with nothing in use and a full bucket.
    pub fn new(limits: Limits) -> Self {
        Self::with_in_use(limits, 0)
    }

    /// A gauge that is rebuilt from the calls that are already up.
    pub fn with_in_use(limits: Limits, in_use: u32) -> Self {
        Self { limits, in_use, full_at: Micros(i64::MIN), sent_full_at: Micros(i64::MIN) }
    }

    /// Calls that hold a permit.
    pub const fn in_use(&self) -> u32 {
        self.in_use
    }

    /// The limits in force.
    pub const fn limits(&self) -> Limits {
        self.limits
    }

    /// Takes changed limits; calls that are up stay up.
    pub fn set_limits(&mut self, limits: Limits) {
        self.limits = limits;
    }

    /// Whether a permit could be taken now.
    ///
    /// # Errors
    /// [`Wait`] says for what.
    pub fn check(&self, now: Micros) -> Result<(), Wait> {
        if self.limits.max_calls.is_some_and(|most| self.in_use >= most) {
            return Err(Wait::ForRelease);
        }
        match self.limits.max_cps {
            None => Ok(()),
            Some(0) => Err(Wait::ForRelease),
            Some(cps) => {
                let from = next_at(self.full_at, cps);
                if now >= from { Ok(()) } else { Err(Wait::Until(from)) }
            }
        }
    }

    /// Takes a permit.
    ///
    /// # Errors
    /// [`Wait`] says for what; nothing was taken then.
    pub fn try_take(&mut self, now: Micros) -> Result<(), Wait> {
        self.check(now)?;
        self.take(now);
        Ok(())
    }

    /// Gives a permit back. One too many is not counted: an in-use count never wraps.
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

    /// The earliest time at which the INVITE of a call with a permit keeps to the rate.
    pub fn send_at(&self, now: Micros) -> Micros {
        match self.limits.max_cps {
            Some(cps @ 1..) => next_at(self.sent_full_at, cps).max(now),
            _ => now,
        }
    }

    /// Counts an INVITE that leaves `at`, as if `nodes` nodes each sent one then.
    pub fn count_send(&mut self, at: Micros, nodes: u32) {
        if let Some(cps @ 1..) = self.limits.max_cps {
            let base = self.sent_full_at.max(at);
            self.sent_full_at = Micros(base.0.saturating_add(interval_us(cps) * i64::from(nodes)));
            self.full_at = self.full_at.max(self.sent_full_at.plus_ms(-SEND_BACKLOG_MS));
        }
    }
}

/// From when on a bucket holds a token.
fn next_at(full_at: Micros, cps: u32) -> Micros {
    let burst = i64::from((cps / BURST_DIVISOR).max(1));
    Micros(full_at.0.saturating_sub((burst - 1) * interval_us(cps)))
}

/// Microseconds between calls at a rate, rounded up so that the rate is never exceeded.
fn interval_us(cps: u32) -> i64 {
    let cps = i64::from(cps);
    (MICROS_PER_S + cps - 1) / cps
}

/// Takes a permit from every gauge, or from none.
///
/// # Errors
/// The [`Wait`] of the first that refuses for lack of a release, else the latest instant asked for.
pub fn try_take_all(gauges: &mut [&mut Gauge], now: Micros) -> Result<(), Wait> {
    let waits = gauges.iter().filter_map(|gauge| gauge.check(now).err());
    let longest = waits.reduce(|a, b| match (a, b) {
        (Wait::Until(a), Wait::Until(b)) => Wait::Until(a.max(b)),
        _ => Wait::ForRelease,
    });
    if let Some(wait) = longest {
        return Err(wait);
    }
    for gauge in gauges {
        gauge.take(now);
    }
    Ok(())
}

#[cfg(test)]
mod tests;
