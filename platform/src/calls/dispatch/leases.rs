//! The [`Admission`] methods that synchronise its leases (this node's parts of the cluster-wide
//! limits) with the shared ledgers that record them.

use yunling_domain::Micros;
use yunling_domain::admission::{Grant, LeaseContext, Ledger};

use super::admission::{Admission, LimitKey, Limiters};

impl Admission {
    /// Sets whether other nodes share the limits. A node that dials alone needs no leases.
    pub(crate) fn set_shared(&self, is_shared: bool) {
        let leases = &mut self.limiters.lock().leases;
        if leases.is_some() != is_shared {
            *leases = is_shared.then(Default::default);
            self.released.notify_one();
        }
    }

    /// Sets the number of other live nodes that dial.
    pub(crate) fn set_other_nodes(&self, count: usize) {
        self.limiters.lock().other_nodes = u32::try_from(count).unwrap_or(0);
    }

    /// Gives up every spare channel, because the other nodes may have dropped this node's leases.
    pub(crate) fn drop_spare_leases(&self) {
        self.limiters
            .lock()
            .leases
            .iter_mut()
            .flatten()
            .for_each(|(_, lease)| lease.mark_uncertain());
    }

    /// Returns the limits whose ledgers need to be read.
    pub(crate) fn due_limits(&self, now: Micros) -> Vec<LimitKey> {
        let Limiters { by_key, leases: Some(leases), .. } = &mut *self.limiters.lock() else {
            return Vec::new();
        };
        let due = by_key.iter().filter(|(key, limiter)| {
            leases.entry((*key).clone()).or_default().is_due(
                limiter.limits(),
                limiter.in_use(),
                now,
            )
        });
        due.map(|(key, _)| key.clone()).collect()
    }

    /// Updates a ledger for this `process`. `unlisted` counts the calls of nodes that are not in
    /// the ledger.
    pub(crate) fn plan_lease(
        &self,
        key: &LimitKey,
        ledger: &mut Ledger,
        (process, unlisted): (&str, u32),
        now: Micros,
        clock_offset_us: i64,
    ) -> Option<Grant> {
        let Limiters { by_key, leases, .. } = &mut *self.limiters.lock();
        let limiter = by_key.get(key)?;
        let (limits, in_use) = (limiter.limits(), limiter.in_use());
        let situation = LeaseContext { process, limits, in_use, unlisted, now, clock_offset_us };
        Some(leases.as_mut()?.get_mut(key)?.plan(ledger, &situation))
    }

    /// Applies a grant once its ledger is stored.
    pub(crate) fn commit_lease(&self, key: &LimitKey, grant: Option<Grant>, now: Micros) {
        let Limiters { by_key, leases, .. } = &mut *self.limiters.lock();
        let lease = leases.as_mut().and_then(|leases| leases.get_mut(key));
        if let (Some(grant), Some(limiter), Some(lease)) = (grant, by_key.get(key), lease)
            && lease.commit(grant, limiter.in_use(), now)
        {
            self.released.notify_one();
        }
    }
}
