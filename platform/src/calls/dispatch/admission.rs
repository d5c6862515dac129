//! Who may have one more call now: the gauges of accounts and trunks. A permit gives back what it took when it is dropped.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use yunling_app::config::directory::{Account, Trunk};
use yunling_app::ports::TrunkLoads;
use yunling_domain::Fault;
use yunling_domain::admission::{Gauge, Lease, Limits, Shortage, Wait, try_take_all};
use yunling_domain::policy::Rule;
use yunling_domain::{AccountId, Micros};
use yunling_switch_contract::PortReservation;

/// When a call that waits for a lease asks again.
const LEASE_POLL_MS: i64 = 5;

/// A commit that takes this long has stalled, and then probably on every node.
const STALL_MS: i64 = 250;

/// Whose gauge it is.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) enum Holder {
    Account(Arc<str>),
    Trunk(Arc<str>),
    /// The pace of an account's batches.
    AccountBatches(Arc<str>),
    /// The pace of all batches on a trunk.
    TrunkBatches(Arc<str>),
}

/// The gauges.
#[derive(Default)]
pub(crate) struct Admission {
    pub(super) gauges: Mutex<Gauges>,
    /// Notified when a lease should be changed at once.
    pub(crate) needs_lease: tokio::sync::Notify,
    /// Told whenever a permit comes back: calls that waited may start.
    pub(crate) released: tokio::sync::Notify,
}

#[derive(Default)]
pub(super) struct Gauges {
    pub(super) by_holder: HashMap<Holder, Gauge>,
    /// This node's leases, while other nodes share the limits.
    pub(super) leases: Option<HashMap<Holder, Lease>>,
    /// The other live nodes that dial.
    pub(super) other_nodes: u32,
}

/// One call's share of an account's and a trunk's limits, or of a trunk's alone.
pub(crate) struct Permit {
    admission: Arc<Admission>,
    held: Vec<Holder>,
    /// The RTP port of its next INVITE.
    pub(crate) port: Option<PortReservation>,
}

/// A gauge that a call takes from.
struct Wanted {
    holder: Holder,
    limits: Limits,
    /// A call that leaves room for others starts only below so many calls at once, whoever made
    /// them.
    below: Option<u32>,
}

/// How much of the limits a call may take of.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Share {
    /// All: somebody waits for it.
    Whole,
    /// A batch's: so many percent of the calls at once stay free for others, and its pace is that
    /// much slower.
    AllBut {
        /// Percent.
        percent: u32,
    },
}

/// Why no call can start, and which limit it waits for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Full {
    /// For what.
    pub(crate) waits_for: WaitsFor,
    /// When to ask again; absent: when a permit comes back.
    pub(crate) until: Option<Micros>,
    /// The limit may not be reached: the cluster is being asked.
    pub(crate) is_leasing: bool,
}

/// What a call that cannot start waits for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum WaitsFor {
    /// A line of `account` or of the trunk of this name, or one of the node's `rtp_ports`.
    Line(String),
    /// One of its trunks to come up.
    Trunks,
}

impl Full {
    /// Whether it waits for a trunk to come up.
    pub(crate) fn is_for_trunks(&self) -> bool {
        self.waits_for == WaitsFor::Trunks
    }

    /// Its name in stories and logs.
    pub(crate) fn limit(&self) -> &str {
        match &self.waits_for {
            WaitsFor::Line(limit) => limit,
            WaitsFor::Trunks => Rule::TrunksDown.name(),
        }
    }

    /// The rule and the fault of a call that has waited in vain.
    pub(crate) fn expiry(&self) -> (&'static str, Fault) {
        match self.waits_for {
            WaitsFor::Line(_) => ("queue_max_wait", Fault::Platform),
            WaitsFor::Trunks => (Rule::TrunksDown.name(), Fault::Trunk),
        }
    }
}

impl Admission {
    /// A call of these `accounts` (its own, and the one above a sub-account: all of them together have
    /// no more than that one) over `trunk`: takes from every gauge concerned or from none.
    pub(crate) fn take(
        self: &Arc<Self>,
        accounts: &[&Arc<Account>],
        trunk: &Trunk,
        share: Share,
        now: Micros,
    ) -> Result<Permit, Full> {
        let mut wanted = Vec::new();
        for account in accounts {
            let holder = Holder::Account(account.id.as_str().into());
            wanted.extend(share.of(holder, Holder::AccountBatches, account.limits));
        }
        let holder = Holder::Trunk(Arc::clone(&trunk.name));
        wanted.extend(share.of(holder, Holder::TrunkBatches, trunk.limits));
        self.take_each(&wanted, now)
    }

    /// Another trunk for a call whose account's share is already held.
    pub(crate) fn take_trunk(
        self: &Arc<Self>,
        trunk: &Trunk,
        share: Share,
        now: Micros,
    ) -> Result<Permit, Full> {
        let holder = Holder::Trunk(Arc::clone(&trunk.name));
        let wanted = share.of(holder, Holder::TrunkBatches, trunk.limits);
        self.take_each(&wanted, now)
    }

    /// The share of a call that is up already, whatever the limits say: an earlier process's. `above`
    /// is the account above a sub-account.
    pub(crate) fn hold(
        self: &Arc<Self>,
        account: &AccountId,
        above: Option<&AccountId>,
        trunk: &str,
    ) -> Permit {
        let held = Holder::of_call(account, above, trunk);
        let gauges = &mut self.gauges.lock().by_holder;
        for holder in &held {
            let gauge =
                gauges.entry(holder.clone()).or_insert_with(|| Gauge::new(Limits::default()));
            *gauge = Gauge::with_in_use(gauge.limits(), gauge.in_use() + 1);
            holder.show(gauge.in_use());
        }
        Permit { admission: Arc::clone(self), held, port: None }
    }

    /// Channels are leased first, in one order on all nodes. Call starts expire, so they come last
    /// and are requested together.
    fn check_leases(
        &self,
        leases: &mut HashMap<Holder, Lease>,
        wanted: &[Wanted],
        now: Micros,
    ) -> Result<(), Full> {
        let mut full: Option<Full> = None;
        for Wanted { holder, limits, .. } in wanted {
            let lease = leases.entry(holder.clone()).or_default();
            if let Err(shortage) = lease.check_line(*limits, now) {
                full = Some(holder.full(shortage, now));
                break;
            }
        }
        let has_lines = full.is_none();
        for Wanted { holder, limits, .. } in wanted.iter().filter(|_| has_lines) {
            let lease = leases.entry(holder.clone()).or_default();
            if let Err(shortage) = lease.check_rate(*limits, now) {
                full = Some(holder.full(shortage, now));
                if shortage != Shortage::Leasing {
                    break;
                }
            }
        }
        if full.as_ref().is_some_and(|full| full.is_leasing) {
            self.needs_lease.notify_one();
        }
        full.map_or(Ok(()), Err)
    }

    fn take_each(self: &Arc<Self>, wanted: &[Wanted], now: Micros) -> Result<Permit, Full> {
        let Gauges { by_holder: gauges, leases, .. } = &mut *self.gauges.lock();
        for Wanted { holder, limits, .. } in wanted {
            let gauge = gauges.entry(holder.clone()).or_insert_with(|| Gauge::new(*limits));
            if gauge.limits() != *limits {
                gauge.set_limits(*limits);
            }
        }
        for Wanted { holder, below, .. } in wanted {
            let Some(gauge) = gauges.get(holder) else { continue };
            let lease = leases.as_mut().and_then(|leases| leases.get_mut(holder));
            let elsewhere = lease.as_ref().map_or(0, |lease| lease.elsewhere());
            if below.is_some_and(|below| gauge.in_use().saturating_add(elsewhere) >= below) {
                if let Some(lease) = lease {
                    lease.watch(now);
                }
                return Err(holder.full(Shortage::Wait(Wait::ForRelease), now));
            }
            gauge.check(now).map_err(|wait| holder.full(Shortage::Wait(wait), now))?;
        }
        if let Some(leases) = leases {
            self.check_leases(leases, wanted, now)?;
            for Wanted { holder, .. } in wanted {
                leases.entry(holder.clone()).or_default().take(now);
            }
        }
        for Wanted { holder, .. } in wanted {
            if let Some(gauge) = gauges.get_mut(holder) {
                // Checked under the same lock just above.
                let _ = try_take_all(&mut [gauge], now);
                holder.show(gauge.in_use());
            }
        }
        let held = wanted.iter().map(|wanted| wanted.holder.clone()).collect();
        Ok(Permit { admission: Arc::clone(self), held, port: None })
    }
}

impl Share {
    /// What a call of this share takes of an account's or a trunk's limits: from its gauge, and from
    /// the one that paces batches.
    fn of(self, holder: Holder, batches: fn(Arc<str>) -> Holder, limits: Limits) -> Vec<Wanted> {
        let Self::AllBut { percent } = self else {
            return vec![Wanted { holder, limits, below: None }];
        };
        let Limits { max_calls, max_cps } = limits.less(percent);
        let pace = Wanted {
            holder: batches(holder.key()),
            limits: Limits { max_calls: None, max_cps },
            below: None,
        };
        vec![Wanted { holder, limits, below: max_calls }, pace]
    }
}

impl TrunkLoads for Admission {
    fn calls(&self, trunk: &str) -> u32 {
        self.gauges.lock().by_holder.get(&Holder::Trunk(trunk.into())).map_or(0, Gauge::in_use)
    }
}

impl Holder {
    /// Those whose lines a call takes.
    pub(crate) fn of_call(
        account: &AccountId,
        above: Option<&AccountId>,
        trunk: &str,
    ) -> Vec<Self> {
        let accounts = std::iter::once(account).chain(above);
        let accounts = accounts.map(|account| Self::Account(account.as_str().into()));
        accounts.chain([Self::Trunk(trunk.into())]).collect()
    }

    /// The name of its ledger.
    pub(crate) fn ledger(&self) -> String {
        let kind = match self {
            Self::Account(_) => "account",
            Self::Trunk(_) => "trunk",
            Self::AccountBatches(_) => "account-batches",
            Self::TrunkBatches(_) => "trunk-batches",
        };
        format!("{kind}/{}", self.key())
    }

    fn full(&self, shortage: Shortage, now: Micros) -> Full {
        let until = match shortage {
            Shortage::Leasing => Some(now.plus_ms(LEASE_POLL_MS)),
            Shortage::Wait(Wait::Until(at)) => Some(at),
            Shortage::Wait(Wait::ForRelease) => None,
        };
        let waits_for = WaitsFor::Line(self.name().to_owned());
        Full { waits_for, until, is_leasing: shortage == Shortage::Leasing }
    }

    /// A trunk's calls as a figure. Accounts have none: figures carry no tenants.
    fn show(&self, calls: u32) {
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

    /// Whose it is.
    fn key(&self) -> Arc<str> {
        let (Self::Account(key)
        | Self::AccountBatches(key)
        | Self::Trunk(key)
        | Self::TrunkBatches(key)) = self;
        Arc::clone(key)
    }
}

impl Permit {
    /// Whether it has a share of this trunk.
    pub(crate) fn is_for(&self, trunk: &Arc<str>) -> bool {
        self.held.contains(&Holder::Trunk(Arc::clone(trunk)))
    }

    /// Takes over what another permit holds, so that both end together.
    pub(crate) fn join(&mut self, mut other: Self) {
        self.held.append(&mut other.held);
        self.port = other.port.take();
    }

    /// Schedules an INVITE whose commit began at `committing_at`, and returns when to send it.
    ///
    /// Permits are taken at the allowed rate, but one slow commit releases many calls at once. After
    /// a stall, each node takes only its share of the rate.
    pub(crate) fn schedule_invite(&self, committing_at: Micros, now: Micros) -> Micros {
        let Gauges { by_holder, other_nodes, .. } = &mut *self.admission.gauges.lock();
        let nodes = if now.ms_since(committing_at) >= STALL_MS { *other_nodes + 1 } else { 1 };
        let limits = || {
            self.held.iter().filter(|held| matches!(held, Holder::Account(_) | Holder::Trunk(_)))
        };
        let times = limits().filter_map(|holder| Some(by_holder.get(holder)?.send_at(now)));
        let at = times.max().unwrap_or(now);
        for holder in limits() {
            if let Some(gauge) = by_holder.get_mut(holder) {
                gauge.count_send(at, nodes);
            }
        }
        at
    }

    /// Gives back a trunk's share: the call has left that trunk for the next.
    pub(crate) fn leave_trunk(&mut self, trunk: &Arc<str>) {
        for holder in [Holder::Trunk(Arc::clone(trunk)), Holder::TrunkBatches(Arc::clone(trunk))] {
            if let Some(index) = self.held.iter().position(|held| *held == holder) {
                self.held.swap_remove(index);
                self.admission.give_back(&[holder]);
            }
        }
    }
}

impl Admission {
    fn give_back(&self, held: &[Holder]) {
        let mut gauges = self.gauges.lock();
        for holder in held {
            let Some(gauge) = gauges.by_holder.get_mut(holder) else { continue };
            gauge.release();
            holder.show(gauge.in_use());
            let is_limited = gauge.limits().max_calls.is_some();
            let lease = gauges.leases.as_mut().and_then(|leases| leases.get_mut(holder));
            if is_limited && lease.is_some_and(Lease::release) {
                self.needs_lease.notify_one();
            }
        }
        drop(gauges);
        self.released.notify_one();
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        self.admission.give_back(&self.held);
    }
}

#[cfg(test)]
mod tests {
    use yunling_domain::admission::Ledger;

    use super::*;

    const LIMITS: Limits = Limits { max_calls: Some(10), max_cps: None };
    const BATCH: Share = Share::AllBut { percent: 20 };

    /// Calls of a trunk with these shares one after another; whether each started, and the calls.
    fn started(shares: &[Share]) -> (Vec<bool>, Arc<Admission>, Vec<Permit>) {
        let admission = Arc::<Admission>::default();
        let mut permits = Vec::new();
        let mut started = Vec::new();
        for share in shares {
            let wanted = share.of(Holder::Trunk("t".into()), Holder::TrunkBatches, LIMITS);
            let taken = admission.take_each(&wanted, Micros(0));
            started.push(taken.is_ok());
            permits.extend(taken);
        }
        (started, admission, permits)
    }

    #[test]
    fn a_batch_always_leaves_room_for_who_waits() {
        let many = |share, count| vec![share; count];
        for (name, shares, expected) in [
            ("a batch alone", many(BATCH, 10), vec![true; 8]),
            ("others alone", many(Share::Whole, 10), vec![true; 10]),
            (
                "a batch before others",
                [many(BATCH, 8), many(Share::Whole, 2)].concat(),
                vec![true; 10],
            ),
            (
                "a batch beside others",
                [many(Share::Whole, 5), many(BATCH, 5)].concat(),
                vec![true; 8],
            ),
        ] {
            let (mut taken, ..) = started(&shares);
            taken.retain(|taken| *taken);
            assert_eq!(taken, expected, "{name}");
        }
    }

    #[test]
    fn a_batch_of_a_node_that_joins_leaves_room_too() {
        // (calls of the other node, share, calls that start)
        for (elsewhere, share, expected) in
            [(4, BATCH, 4), (7, BATCH, 1), (9, BATCH, 0), (9, Share::Whole, 1)]
        {
            let wanted = share.of(Holder::Trunk("t".into()), Holder::TrunkBatches, LIMITS);
            let (admission, mut ledger) = (Arc::<Admission>::default(), Ledger::default());
            admission.set_shared(true);
            let mut permits = Vec::new();
            for _ in 0..30 {
                permits.extend(admission.take_each(&wanted, Micros(0)));
                for holder in admission.due(Micros(0)) {
                    let grant =
                        admission.plan(&holder, &mut ledger, ("a", elsewhere), Micros(0), 0);
                    admission.commit(&holder, grant, Micros(0));
                }
            }
            assert_eq!(permits.len(), expected, "{share:?} beside {elsewhere}");
        }
    }

    #[test]
    fn a_release_lets_a_batch_go_on() {
        let (_, admission, mut permits) = started(&[BATCH; 8]);
        let wanted = BATCH.of(Holder::Trunk("t".into()), Holder::TrunkBatches, LIMITS);
        let full = admission.take_each(&wanted, Micros(0)).err();
        let waits_for = WaitsFor::Line("t".into());
        assert_eq!(full, Some(Full { waits_for, until: None, is_leasing: false }));
        permits.pop();
        assert!(admission.take_each(&wanted, Micros(0)).is_ok());
    }
}
