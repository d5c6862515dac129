//! The side of [`Admission`] that the cluster's ledgers change.

use yunling_domain::Micros;
use yunling_domain::admission::{Grant, Ledger, Situation};

use super::admission::{Admission, Gauges, Holder};

impl Admission {
    /// Says whether other nodes share the limits. A node that dials alone needs no leases.
    pub(crate) fn set_shared(&self, is_shared: bool) {
        let leases = &mut self.gauges.lock().leases;
        if leases.is_some() != is_shared {
            *leases = is_shared.then(Default::default);
            self.released.notify_one();
        }
    }

    /// Says how many other live nodes dial.
    pub(crate) fn set_other_nodes(&self, count: usize) {
        self.gauges.lock().other_nodes = u32::try_from(count).unwrap_or(0);
    }

    /// Gives up every spare channel: the other nodes may have dropped this one's leases.
    pub(crate) fn doubt_leases(&self) {
        self.gauges.lock().leases.iter_mut().flatten().for_each(|(_, lease)| lease.doubt());
    }

    /// The limits whose ledgers need to be consulted.
    pub(crate) fn due(&self, now: Micros) -> Vec<Holder> {
        let Gauges { by_holder, leases: Some(leases), .. } = &mut *self.gauges.lock() else {
            return Vec::new();
        };
        let due = by_holder.iter().filter(|(holder, gauge)| {
            leases.entry((*holder).clone()).or_default().is_due(gauge.limits(), gauge.in_use(), now)
        });
        due.map(|(holder, _)| holder.clone()).collect()
    }

    /// Changes a ledger for this `process`. `unlisted` counts the calls of nodes that it lacks.
    pub(crate) fn plan(
        &self,
        holder: &Holder,
        ledger: &mut Ledger,
        (process, unlisted): (&str, u32),
        now: Micros,
        clock_offset_us: i64,
    ) -> Option<Grant> {
        let Gauges { by_holder, leases, .. } = &mut *self.gauges.lock();
        let gauge = by_holder.get(holder)?;
        let (limits, in_use) = (gauge.limits(), gauge.in_use());
        let situation = Situation { process, limits, in_use, unlisted, now, clock_offset_us };
        Some(leases.as_mut()?.get_mut(holder)?.plan(ledger, &situation))
    }

    /// Takes a grant whose ledger is stored.
    pub(crate) fn commit(&self, holder: &Holder, grant: Option<Grant>, now: Micros) {
        let Gauges { by_holder, leases, .. } = &mut *self.gauges.lock();
        let lease = leases.as_mut().and_then(|leases| leases.get_mut(holder));
        if let (Some(grant), Some(gauge), Some(lease)) = (grant, by_holder.get(holder), lease)
            && lease.commit(grant, gauge.in_use(), now)
        {
            self.released.notify_one();
        }
    }
}
