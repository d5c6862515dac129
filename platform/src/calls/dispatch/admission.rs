//! Admission control: the concurrency and rate limits of accounts and trunks. A limiter tracks the
//! use of one limit. Dropping a permit releases its capacity. In a cluster, a node uses only the
//! part of a limit that it has leased.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use parking_lot::Mutex;
use yunling_app::config::snapshot::{Account, Trunk};
use yunling_app::ports::TrunkLoads;
use yunling_domain::admission::{Lease, Limiter, Limits, Shortage, Wait, try_take_all};
use yunling_domain::policy::Rule;
use yunling_domain::{AccountId, Fault, Micros};
use yunling_switch_contract::PortReservation;

/// How soon a call that waits for a lease tries again.
const LEASE_POLL_MS: i64 = 5;

/// A commit that takes this long has stalled, probably on every node.
const STALL_MS: i64 = 250;

/// Identifies the limit that a limiter tracks.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) enum LimitKey {
    Account(Arc<str>),
    Trunk(Arc<str>),
    /// The call rate of an account's batches.
    AccountBatches(Arc<str>),
    /// The call rate of all batches on a trunk.
    TrunkBatches(Arc<str>),
}

/// Issues permits within the limits of accounts and trunks.
#[derive(Default)]
pub(crate) struct Admission {
    pub(super) limiters: Mutex<Limiters>,
    /// Notified when a lease needs changing immediately.
    pub(crate) needs_lease: tokio::sync::Notify,
    /// Set when calls have moved here, so that the count of the other nodes' calls is too high.
    pub(crate) needs_recount: AtomicBool,
    /// Notified whenever a permit is released, so that waiting calls can start.
    pub(crate) released: tokio::sync::Notify,
}

#[derive(Default)]
pub(super) struct Limiters {
    pub(super) by_key: HashMap<LimitKey, Limiter>,
    /// This node's leases, while other nodes share the limits.
    pub(super) leases: Option<HashMap<LimitKey, Lease>>,
    /// The number of other live nodes that dial.
    pub(super) other_nodes: u32,
}

/// One call's share of an account's and a trunk's limits, or of a trunk's alone.
pub(crate) struct Permit {
    admission: Arc<Admission>,
    held: Vec<LimitKey>,
    /// The RTP port of its next INVITE.
    pub(crate) port: Option<PortReservation>,
}

/// A call's demand on one limiter.
struct LimiterRequest {
    key: LimitKey,
    limits: Limits,
    /// A call that must leave capacity for others starts only while fewer calls than this, of any
    /// kind, are in progress.
    threshold: Option<u32>,
}

/// The portion of the limits that a call may use.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Share {
    /// All of it, because a person is waiting for the call.
    Full,
    /// A batch's share: `percent` of the concurrent calls stay free for others, and its call rate
    /// is that much lower.
    Reduced { percent: u32 },
}

/// The reason why a call cannot start yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Blocked {
    pub(crate) waits_for: WaitsFor,
    /// When to try again. `None` means when a permit is released.
    pub(crate) until: Option<Micros>,
    /// The limit may not have been reached: a lease is being requested from the cluster.
    pub(crate) is_lease_pending: bool,
}

/// The resource that a blocked call waits for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum WaitsFor {
    /// A channel under the named limit: `account`, a trunk's name, or the node's `rtp_ports`.
    Channel(String),
    /// One of its trunks to come up.
    Trunks,
}

impl Blocked {
    pub(crate) fn is_waiting_for_trunks(&self) -> bool {
        self.waits_for == WaitsFor::Trunks
    }

    /// Returns the limit's name for timelines and logs.
    pub(crate) fn limit(&self) -> &str {
        match &self.waits_for {
            WaitsFor::Channel(limit) => limit,
            WaitsFor::Trunks => Rule::TrunksDown.name(),
        }
    }

    /// Returns the rule and fault to record if the call expires while waiting.
    pub(crate) fn expiry(&self) -> (&'static str, Fault) {
        match self.waits_for {
            WaitsFor::Channel(_) => ("queue_max_wait", Fault::Platform),
            WaitsFor::Trunks => (Rule::TrunksDown.name(), Fault::Trunk),
        }
    }
}

impl Admission {
    /// Acquires a permit for a call over `trunk`, from every limiter involved or from none.
    /// `accounts` holds the call's account and, for a sub-account, its parent, whose limits cover
    /// all of its sub-accounts together.
    pub(crate) fn acquire(
        self: &Arc<Self>,
        accounts: &[&Arc<Account>],
        trunk: &Trunk,
        share: Share,
        now: Micros,
    ) -> Result<Permit, Blocked> {
        let mut requests = Vec::new();
        for account in accounts {
            let key = LimitKey::Account(account.id.as_str().into());
            requests.extend(share.limiter_requests(key, LimitKey::AccountBatches, account.limits));
        }
        let key = LimitKey::Trunk(Arc::clone(&trunk.name));
        requests.extend(share.limiter_requests(key, LimitKey::TrunkBatches, trunk.limits));
        self.acquire_all(&requests, now)
    }

    /// Acquires another trunk for a call that already holds its account's permit.
    pub(crate) fn acquire_trunk(
        self: &Arc<Self>,
        trunk: &Trunk,
        share: Share,
        now: Micros,
    ) -> Result<Permit, Blocked> {
        let key = LimitKey::Trunk(Arc::clone(&trunk.name));
        let requests = share.limiter_requests(key, LimitKey::TrunkBatches, trunk.limits);
        self.acquire_all(&requests, now)
    }

    /// Acquires a permit regardless of the limits, for a call that an earlier process left up.
    /// `parent` is a sub-account's parent account.
    pub(crate) fn force_acquire(
        self: &Arc<Self>,
        account: &AccountId,
        parent: Option<&AccountId>,
        trunk: &str,
    ) -> Permit {
        let held = LimitKey::for_call(account, parent, trunk);
        let limiters = &mut self.limiters.lock().by_key;
        for key in &held {
            let limiter =
                limiters.entry(key.clone()).or_insert_with(|| Limiter::new(Limits::default()));
            *limiter = Limiter::with_in_use(limiter.limits(), limiter.in_use() + 1);
            key.export_metric(limiter.in_use());
        }
        Permit { admission: Arc::clone(self), held, port: None }
    }

    /// Returns the permit of a leg that uses no channel.
    pub(crate) fn empty_permit(self: &Arc<Self>) -> Permit {
        Permit { admission: Arc::clone(self), held: Vec::new(), port: None }
    }

    /// Checks the leases. Channels are leased first, in the same order on all nodes. Call starts
    /// expire, so they come last and are requested together.
    fn check_leases(
        &self,
        leases: &mut HashMap<LimitKey, Lease>,
        requests: &[LimiterRequest],
        now: Micros,
    ) -> Result<(), Blocked> {
        let mut blocked: Option<Blocked> = None;
        for LimiterRequest { key, limits, .. } in requests {
            let lease = leases.entry(key.clone()).or_default();
            if let Err(shortage) = lease.check_channel(*limits, now) {
                blocked = Some(key.blocked(shortage, now));
                break;
            }
        }
        let has_channels = blocked.is_none();
        for LimiterRequest { key, limits, .. } in requests.iter().filter(|_| has_channels) {
            let lease = leases.entry(key.clone()).or_default();
            if let Err(shortage) = lease.check_rate(*limits, now) {
                blocked = Some(key.blocked(shortage, now));
                if shortage != Shortage::Leasing {
                    break;
                }
            }
        }
        if blocked.as_ref().is_some_and(|blocked| blocked.is_lease_pending) {
            self.needs_lease.notify_one();
        }
        blocked.map_or(Ok(()), Err)
    }

    fn acquire_all(
        self: &Arc<Self>,
        requests: &[LimiterRequest],
        now: Micros,
    ) -> Result<Permit, Blocked> {
        let Limiters { by_key: limiters, leases, .. } = &mut *self.limiters.lock();
        for LimiterRequest { key, limits, .. } in requests {
            let limiter = limiters.entry(key.clone()).or_insert_with(|| Limiter::new(*limits));
            if limiter.limits() != *limits {
                limiter.set_limits(*limits);
            }
        }
        for LimiterRequest { key, threshold, .. } in requests {
            let Some(limiter) = limiters.get(key) else { continue };
            let lease = leases.as_mut().and_then(|leases| leases.get_mut(key));
            let elsewhere = lease.as_ref().map_or(0, |lease| lease.on_other_nodes());
            if threshold
                .is_some_and(|threshold| limiter.in_use().saturating_add(elsewhere) >= threshold)
            {
                if let Some(lease) = lease {
                    lease.watch(now);
                }
                return Err(key.blocked(Shortage::Wait(Wait::ForRelease), now));
            }
            limiter.check(now).map_err(|wait| key.blocked(Shortage::Wait(wait), now))?;
        }
        if let Some(leases) = leases {
            self.check_leases(leases, requests, now)?;
            for LimiterRequest { key, .. } in requests {
                leases.entry(key.clone()).or_default().take(now);
            }
        }
        for LimiterRequest { key, .. } in requests {
            if let Some(limiter) = limiters.get_mut(key) {
                // Checked under the same lock just above.
                let _ = try_take_all(&mut [limiter], now);
                key.export_metric(limiter.in_use());
            }
        }
        let held = requests.iter().map(|requests| requests.key.clone()).collect();
        Ok(Permit { admission: Arc::clone(self), held, port: None })
    }
}

impl Share {
    /// Returns what a call with this share needs from an account or trunk: its main limiter and, for
    /// a batch, the limiter that paces batches.
    fn limiter_requests(
        self,
        key: LimitKey,
        batches: fn(Arc<str>) -> LimitKey,
        limits: Limits,
    ) -> Vec<LimiterRequest> {
        let Self::Reduced { percent } = self else {
            return vec![LimiterRequest { key, limits, threshold: None }];
        };
        let Limits { max_calls, max_cps } = limits.minus_reserve(percent);
        let pace = LimiterRequest {
            key: batches(key.id()),
            limits: Limits { max_calls: None, max_cps },
            threshold: None,
        };
        vec![LimiterRequest { key, limits, threshold: max_calls }, pace]
    }
}

impl TrunkLoads for Admission {
    fn calls(&self, trunk: &str) -> u32 {
        self.limiters.lock().by_key.get(&LimitKey::Trunk(trunk.into())).map_or(0, Limiter::in_use)
    }
}

impl LimitKey {
    /// Returns the limits that a call counts against.
    pub(crate) fn for_call(
        account: &AccountId,
        parent: Option<&AccountId>,
        trunk: &str,
    ) -> Vec<Self> {
        let accounts = std::iter::once(account).chain(parent);
        let accounts = accounts.map(|account| Self::Account(account.as_str().into()));
        accounts.chain([Self::Trunk(trunk.into())]).collect()
    }

    pub(crate) fn ledger_name(&self) -> String {
        let kind = match self {
            Self::Account(_) => "account",
            Self::Trunk(_) => "trunk",
            Self::AccountBatches(_) => "account-batches",
            Self::TrunkBatches(_) => "trunk-batches",
        };
        format!("{kind}/{}", self.id())
    }

    fn blocked(&self, shortage: Shortage, now: Micros) -> Blocked {
        let until = match shortage {
            Shortage::Leasing => Some(now.plus_ms(LEASE_POLL_MS)),
            Shortage::Wait(Wait::Until(at)) => Some(at),
            Shortage::Wait(Wait::ForRelease) => None,
        };
        let waits_for = WaitsFor::Channel(self.name().to_owned());
        Blocked { waits_for, until, is_lease_pending: shortage == Shortage::Leasing }
    }

    /// Exports a trunk's call count. Accounts are omitted, because metrics carry no tenant labels.
    fn export_metric(&self, calls: u32) {
        if let Self::Trunk(name) = self {
            metrics::gauge!("yunling_trunk_calls", "trunk" => name.to_string()).set(calls);
        }
    }

    fn name(&self) -> &str {
        match self {
            Self::Account(_) | Self::AccountBatches(_) => "account",
            Self::Trunk(name) | Self::TrunkBatches(name) => name,
        }
    }

    /// Returns the account ID or trunk name.
    fn id(&self) -> Arc<str> {
        let (Self::Account(key)
        | Self::AccountBatches(key)
        | Self::Trunk(key)
        | Self::TrunkBatches(key)) = self;
        Arc::clone(key)
    }
}

impl Permit {
    /// Whether the permit covers this trunk.
    pub(crate) fn is_for(&self, trunk: &Arc<str>) -> bool {
        self.held.contains(&LimitKey::Trunk(Arc::clone(trunk)))
    }

    /// Absorbs another permit, so that both are released together.
    pub(crate) fn merge(&mut self, mut other: Self) {
        self.held.append(&mut other.held);
        self.port = other.port.take();
    }

    /// Schedules an INVITE whose commit began at `committing_at`, and returns when to send it.
    ///
    /// Permits are taken at the allowed rate, but one slow commit releases many calls at once. After
    /// a stall, each node takes only its share of the rate.
    pub(crate) fn schedule_invite(&self, committing_at: Micros, now: Micros) -> Micros {
        let Limiters { by_key, other_nodes, .. } = &mut *self.admission.limiters.lock();
        let nodes = if now.ms_since(committing_at) >= STALL_MS { *other_nodes + 1 } else { 1 };
        let limits = || {
            self.held
                .iter()
                .filter(|held| matches!(held, LimitKey::Account(_) | LimitKey::Trunk(_)))
        };
        let times = limits().filter_map(|key| Some(by_key.get(key)?.send_at(now)));
        let at = times.max().unwrap_or(now);
        for key in limits() {
            if let Some(limiter) = by_key.get_mut(key) {
                limiter.count_send(at, nodes);
            }
        }
        at
    }

    /// Releases a trunk's part of the permit when the call fails over to the next trunk.
    pub(crate) fn release_trunk(&mut self, trunk: &Arc<str>) {
        for key in [LimitKey::Trunk(Arc::clone(trunk)), LimitKey::TrunkBatches(Arc::clone(trunk))] {
            if let Some(index) = self.held.iter().position(|held| *held == key) {
                self.held.swap_remove(index);
                self.admission.release(&[key]);
            }
        }
    }
}

impl Admission {
    fn release(&self, held: &[LimitKey]) {
        let mut limiters = self.limiters.lock();
        for key in held {
            let Some(limiter) = limiters.by_key.get_mut(key) else { continue };
            limiter.release();
            key.export_metric(limiter.in_use());
            let is_limited = limiter.limits().max_calls.is_some();
            let lease = limiters.leases.as_mut().and_then(|leases| leases.get_mut(key));
            if is_limited && lease.is_some_and(Lease::release) {
                self.needs_lease.notify_one();
            }
        }
        drop(limiters);
        self.released.notify_one();
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        self.admission.release(&self.held);
    }
}

#[cfg(test)]
mod tests {
    use yunling_domain::admission::Ledger;

    use super::*;

    const LIMITS: Limits = Limits { max_calls: Some(10), max_cps: None };
    const BATCH: Share = Share::Reduced { percent: 20 };

    /// Starts one call per share on a trunk, in order. Returns which started, the `Admission` and
    /// the permits.
    fn start_calls(shares: &[Share]) -> (Vec<bool>, Arc<Admission>, Vec<Permit>) {
        let admission = Arc::<Admission>::default();
        let mut permits = Vec::new();
        let mut started = Vec::new();
        for share in shares {
            let requests =
                share.limiter_requests(LimitKey::Trunk("t".into()), LimitKey::TrunkBatches, LIMITS);
            let taken = admission.acquire_all(&requests, Micros(0));
            started.push(taken.is_ok());
            permits.extend(taken);
        }
        (started, admission, permits)
    }

    #[test]
    fn batch_always_leaves_capacity_for_other_calls() {
        let many = |share, count| vec![share; count];
        for (name, shares, expected) in [
            ("only batch calls", many(BATCH, 10), vec![true; 8]),
            ("only other calls", many(Share::Full, 10), vec![true; 10]),
            (
                "batch calls, then other calls",
                [many(BATCH, 8), many(Share::Full, 2)].concat(),
                vec![true; 10],
            ),
            (
                "other calls, then batch calls",
                [many(Share::Full, 5), many(BATCH, 5)].concat(),
                vec![true; 8],
            ),
        ] {
            let (mut taken, ..) = start_calls(&shares);
            taken.retain(|taken| *taken);
            assert_eq!(taken, expected, "{name}");
        }
    }

    #[test]
    fn batch_on_joining_node_leaves_capacity_too() {
        // (calls of the other node, share, calls that start)
        for (elsewhere, share, expected) in
            [(4, BATCH, 4), (7, BATCH, 1), (9, BATCH, 0), (9, Share::Full, 1)]
        {
            let requests =
                share.limiter_requests(LimitKey::Trunk("t".into()), LimitKey::TrunkBatches, LIMITS);
            let (admission, mut ledger) = (Arc::<Admission>::default(), Ledger::default());
            admission.set_shared(true);
            let mut permits = Vec::new();
            for _ in 0..30 {
                permits.extend(admission.acquire_all(&requests, Micros(0)));
                for key in admission.due_limits(Micros(0)) {
                    let grant =
                        admission.plan_lease(&key, &mut ledger, ("a", elsewhere), Micros(0), 0);
                    admission.commit_lease(&key, grant, Micros(0));
                }
            }
            assert_eq!(permits.len(), expected, "{share:?} beside {elsewhere}");
        }
    }

    #[test]
    fn released_permit_unblocks_batch() {
        let (_, admission, mut permits) = start_calls(&[BATCH; 8]);
        let requests =
            BATCH.limiter_requests(LimitKey::Trunk("t".into()), LimitKey::TrunkBatches, LIMITS);
        let blocked = admission.acquire_all(&requests, Micros(0)).err();
        let waits_for = WaitsFor::Channel("t".into());
        assert_eq!(blocked, Some(Blocked { waits_for, until: None, is_lease_pending: false }));
        permits.pop();
        assert!(admission.acquire_all(&requests, Micros(0)).is_ok());
    }
}
