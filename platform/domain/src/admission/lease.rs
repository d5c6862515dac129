//! Shares one limit exactly between nodes. The limit's *ledger* is a stored document that records
//! each node's share. A node leases channels (concurrent calls) and call starts (tokens of the call
//! rate) from it: in blocks while there are plenty, and one at a time near the limit.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{BURST_DIVISOR, Limits, Wait, interval_us};
use crate::Micros;

/// How long a request for a channel stays valid. The dispatcher repeats its requests every second.
const REQUEST_TTL_MS: i64 = 1_500;
/// How long a granted channel or start is held for the call that requested it.
const HOLD_MS: i64 = 200;
/// How long a node assumes that all channels are still in use.
const FULL_TTL_MS: i64 = 150;
/// A node keeps spare channels for this long after its last call started.
const ACTIVE_MS: i64 = 5_000;
const MAX_SPARE: u32 = 256;

/// All nodes' leases on one limit.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ledger {
    /// Keyed by process.
    entries: BTreeMap<String, Entry>,
    /// The token bucket, as in [`super::Limiter`], on the database's clock.
    full_at: Micros,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Entry {
    /// The node never has more calls than this.
    #[serde(rename = "lines")]
    channels: u32,
    /// The node has leased channels that it is not using.
    has_spare: bool,
    /// The node needs a channel and could not lease one.
    is_waiting: bool,
}

impl Ledger {
    /// Drops the leases of processes that have ended.
    pub fn retain(&mut self, mut is_live: impl FnMut(&str) -> bool) {
        self.entries.retain(|process, _| is_live(process));
    }

    /// Returns the processes that have reported their channels.
    pub fn processes(&self) -> impl Iterator<Item = &str> {
        self.entries.keys().map(String::as_str)
    }

    /// Returns the total of leased channels.
    pub fn channels(&self) -> u32 {
        self.entries.values().fold(0, |sum, entry| sum.saturating_add(entry.channels))
    }
}

/// One node's lease on one limit.
#[derive(Debug, Clone, Default)]
pub struct Lease {
    /// The channel count recorded in the ledger.
    channels: u32,
    /// Leased channels that are not in use.
    spare: u32,
    /// Released channels beyond this many spare ones go back to the ledger.
    max_spare: u32,
    on_other_nodes: u32,
    starts: u32,
    starts_until: Micros,
    /// Starts used from the last grant.
    started: u32,
    wants_start: bool,
    paced_until: Micros,
    wants_channel_until: Micros,
    watched_until: Micros,
    full_until: Micros,
    active_until: Micros,
    is_listed_as_waiting: bool,
}

/// The reason that a call cannot start on a lease.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Shortage {
    /// The ledger must be consulted. Retry in a few milliseconds.
    Leasing,
    /// The cluster is at its limit.
    Wait(Wait),
}

/// A node's state when it consults the ledger.
#[derive(Debug, Clone, Copy)]
pub struct LeaseContext<'a> {
    /// The node's key in the ledger.
    pub process: &'a str,
    /// The limits of the whole cluster.
    pub limits: Limits,
    /// Calls on this node.
    pub in_use: u32,
    /// Calls on nodes that the ledger does not list.
    pub unlisted: u32,
    /// This node's time.
    pub now: Micros,
    /// The database's time minus this node's.
    pub clock_offset_us: i64,
}

/// A node's new lease, valid once the changed ledger is stored.
#[derive(Debug, Clone, Copy, Default)]
pub struct Grant {
    entry: Entry,
    max_spare: u32,
    on_other_nodes: u32,
    is_full: bool,
    starts: u32,
    paced_until: Micros,
}

impl Lease {
    /// Checks that a channel is available, and requests one if not.
    ///
    /// # Errors
    /// [`Shortage`].
    pub fn check_channel(&mut self, limits: Limits, now: Micros) -> Result<(), Shortage> {
        if limits.max_calls.is_none() || self.spare > 0 {
            // The call may still have to wait for another limit's lease.
            self.wants_channel_until = self.wants_channel_until.max(now.plus_ms(HOLD_MS));
            return Ok(());
        }
        self.wants_channel_until = now.plus_ms(REQUEST_TTL_MS);
        Err(if now < self.full_until {
            Shortage::Wait(Wait::ForRelease)
        } else {
            Shortage::Leasing
        })
    }

    /// Checks that a call start is available, and requests one if not.
    ///
    /// # Errors
    /// [`Shortage`].
    pub fn check_rate(&mut self, limits: Limits, now: Micros) -> Result<(), Shortage> {
        if limits.max_cps.is_none() || (self.starts > 0 && now < self.starts_until) {
            return Ok(());
        }
        if now < self.paced_until {
            return Err(Shortage::Wait(Wait::Until(self.paced_until)));
        }
        self.wants_start = true;
        Err(Shortage::Leasing)
    }

    /// Starts a call that passed both checks.
    pub fn take(&mut self, now: Micros) {
        self.spare = self.spare.saturating_sub(1);
        self.starts = self.starts.saturating_sub(1);
        self.started = self.started.saturating_add(1);
        (self.wants_channel_until, self.active_until) = (now, now.plus_ms(ACTIVE_MS));
    }

    /// Ends a call. Returns whether its channel should go back to the ledger at once.
    pub fn release(&mut self) -> bool {
        self.spare += u32::from(self.spare < self.max_spare);
        self.full_until = Micros::default();
        self.max_spare == 0
    }

    /// The channels that other nodes held at the last sync.
    pub fn on_other_nodes(&self) -> u32 {
        self.on_other_nodes
    }

    /// Keeps [`Self::on_other_nodes`] current for a call that waits for it to fall.
    pub fn watch(&mut self, now: Micros) {
        self.watched_until = now.plus_ms(REQUEST_TTL_MS);
    }

    /// Whether the ledger needs to be consulted.
    pub fn is_due(&self, limits: Limits, in_use: u32, now: Micros) -> bool {
        let has_changes = self.spare > 0 || self.channels != in_use || self.is_listed_as_waiting;
        let is_requested = now < self.wants_channel_until.max(self.watched_until);
        self.wants_start || (limits.max_calls.is_some() && (has_changes || is_requested))
    }

    /// Updates the ledger. Returned channels are given up at once; gains take effect with
    /// [`Self::commit`].
    pub fn plan(&mut self, ledger: &mut Ledger, context: &LeaseContext<'_>) -> Grant {
        let mut grant = Grant::default();
        if let Some(limit) = context.limits.max_calls {
            ledger.entries.remove(context.process);
            grant = self.plan_channels(ledger, limit, context);
            ledger.entries.insert(context.process.to_owned(), grant.entry);
        }
        self.spare = self.spare.min(grant.entry.channels.saturating_sub(context.in_use));
        self.max_spare = self.max_spare.min(grant.max_spare);
        if let (true, Some(cps @ 1..)) = (self.wants_start, context.limits.max_cps) {
            let (interval, burst) = (interval_us(cps), i64::from((cps / BURST_DIVISOR).max(1)));
            let now = context.now.0 + context.clock_offset_us;
            let debt_us = (ledger.full_at.0 - now).max(0);
            let is_busy = context.now < self.starts_until;
            let wanted_starts = if is_busy { i64::from(self.started.max(1)) * 2 } else { 1 };
            let starts = ((burst * interval - debt_us) / interval).clamp(0, wanted_starts);
            if starts == 0 {
                grant.paced_until = Micros(context.now.0 + debt_us - (burst - 1) * interval);
            } else {
                ledger.full_at = Micros(now + debt_us + starts * interval);
            }
            grant.starts = u32::try_from(starts).unwrap_or_default();
        }
        grant
    }

    fn plan_channels(&self, others: &Ledger, limit: u32, context: &LeaseContext<'_>) -> Grant {
        let LeaseContext { in_use, unlisted, now, .. } = *context;
        let on_other_nodes = others.channels().saturating_add(unlisted);
        let free = limit.saturating_sub(on_other_nodes.saturating_add(in_use));
        let nodes = u32::try_from(others.entries.len()).unwrap_or(u32::MAX).saturating_add(1);
        let is_wanted = now < self.wants_channel_until;
        let is_active = is_wanted || now < self.active_until;
        let target_spare = if is_active { (free / nodes / 8).min(MAX_SPARE) } else { 0 };
        // The last free channel goes to a waiting node that holds fewer channels.
        let yields = free == 1
            && self.spare == 0
            && others.entries.values().any(|other| other.is_waiting && other.channels < in_use);
        let needed = u32::from(is_wanted && !yields).min(free);
        // A lease near the target is left unchanged, which saves a write.
        let current_spare = self.channels.saturating_sub(in_use);
        let is_near_target = (target_spare.div_ceil(2)..=target_spare * 2).contains(&current_spare);
        let spare = if is_near_target { current_spare } else { target_spare }.max(needed);
        let is_waiting = is_wanted && spare == 0;
        Grant {
            entry: Entry { channels: in_use + spare, has_spare: spare > 0, is_waiting },
            max_spare: target_spare * 2,
            on_other_nodes,
            is_full: free == 0 && !others.entries.values().any(|other| other.has_spare),
            ..Grant::default()
        }
    }

    /// Applies a grant whose ledger was stored. Returns whether a waiting call may start now.
    pub fn commit(&mut self, grant: Grant, in_use: u32, now: Micros) -> bool {
        let before = (self.spare, self.on_other_nodes);
        self.spare = grant.entry.channels.saturating_sub(in_use);
        (self.channels, self.max_spare) = (grant.entry.channels, grant.max_spare);
        (self.on_other_nodes, self.is_listed_as_waiting) =
            (grant.on_other_nodes, grant.entry.is_waiting);
        self.full_until = if grant.is_full { now.plus_ms(FULL_TTL_MS) } else { now };
        if self.spare > 0 {
            self.wants_channel_until = self.wants_channel_until.min(now.plus_ms(HOLD_MS));
        }
        if grant.starts > 0 {
            (self.starts, self.started) = (grant.starts, 0);
            self.starts_until = now.plus_ms(HOLD_MS);
        }
        self.paced_until = self.paced_until.max(grant.paced_until);
        self.wants_start = false;
        self.spare > before.0 || self.on_other_nodes < before.1 || grant.starts > 0
    }

    /// Notes that the ledger may hold a plan whose write was not confirmed.
    pub fn mark_uncertain(&mut self) {
        (self.channels, self.spare, self.max_spare) = (u32::MAX, 0, 0);
    }
}
