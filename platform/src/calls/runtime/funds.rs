//! Keeps each billed leg's reservation ahead of its talk time. Renewals are written in the
//! background, so a slow database delays no other event.

use std::time::Instant;

use yunling_app::billing::reserve::Renewal;
use yunling_app::conversations::finish::talk_s;
use yunling_domain::Micros;
use yunling_domain::billing::{Meter, MeterAction, Reservation};
use yunling_domain::conversation::{ConversationPhase, HangUpReason, Input, Party};
use yunling_store::{Urgency, WritePriority};

use super::leg_writer::retry_transient;
use super::task::{Alarm, Task};

/// A leg's new reservation, or `None` if it could not be changed.
pub(super) type Renewed = (Party, Option<Reservation>);

pub(super) struct LegFunds {
    /// As last committed.
    pub(super) reservation: Reservation,
    /// Set from the answer until the leg's last renewal.
    meter: Option<Meter>,
    /// One renewal at a time keeps them in order.
    is_renewing: bool,
}

impl LegFunds {
    pub(super) fn new(reservation: &Reservation) -> Box<Self> {
        Box::new(Self { reservation: reservation.clone(), meter: None, is_renewing: false })
    }
}

impl Task<'_> {
    pub(super) fn start_meter(&mut self, party: Party, answered_at: Micros) {
        let Some(funds) = &mut self.leg_mut(party).funds else { return };
        let meter = Meter::new(answered_at, funds.reservation.covered_s.unwrap_or(0));
        let renew_at = funds.meter.insert(meter).renew_at();
        self.arm_at(Alarm::Renewal(party), renew_at);
    }

    fn arm_at(&mut self, alarm: Alarm, at: Micros) {
        let ms = at.ms_since(self.clock.now()).max(0) + 1;
        self.timers.arm(alarm, Instant::now(), ms.try_into().unwrap_or(u32::MAX));
    }

    pub(super) fn on_renewal_due(&mut self, now: Micros, party: Party) {
        if let Some(meter) = self.leg(party).funds.as_ref().and_then(|funds| funds.meter.as_ref()) {
            self.renew(party, Some(meter.wanted_s(now)));
        }
    }

    /// Does nothing once the operator has stopped billing the payer: the rest of the leg is free.
    fn renew(&mut self, party: Party, wanted_s: Option<u32>) {
        let (app, leg) = (self.context.app.clone(), &mut self.legs[usize::from(party.0)]);
        let (Some(funds), config) = (&mut leg.funds, app.config()) else { return };
        let payer = config.account(&funds.reservation.payer);
        let billing = payer.and_then(|payer| payer.billing.as_ref());
        let Some(billing) = billing.filter(|billing| billing.payer == funds.reservation.payer)
        else {
            return;
        };
        let renewal = Renewal {
            account: leg.row.account.clone(),
            call: leg.row.call_id.clone(),
            node: self.context.node,
            wanted_s,
            limits: billing.limits,
            now: app.clock().now(),
        };
        funds.is_renewing = true;
        self.renewals.spawn(async move {
            let writer = app.store().writer();
            let write = || writer.merge(WritePriority::Live, Urgency::NextTick, renewal.clone());
            let renewed = retry_transient(write).await.unwrap_or_else(|error| {
                tracing::error!(%error, "failed to renew a reservation");
                None
            });
            (party, renewed)
        });
    }

    pub(super) fn on_renewed(&mut self, (party, renewed): Renewed) {
        let (now, has_ended) = (self.clock.now(), self.machine.leg_outcome(party).is_some());
        let Some(funds) = self.leg_mut(party).funds.as_deref_mut() else { return };
        funds.is_renewing = false;
        if let Some(reservation) = renewed {
            funds.reservation = reservation;
        }
        let Some(meter) = &mut funds.meter else { return };
        match meter.on_renewed(funds.reservation.covered_s.unwrap_or(0), now) {
            _ if has_ended => self.stop_meter(party),
            MeterAction::RenewAt(at) => self.arm_at(Alarm::Renewal(party), at),
            MeterAction::WarnAndRenewAt(at) => {
                self.feed(now, Input::FundsLow(party));
                self.arm_at(Alarm::Renewal(party), at);
            }
            MeterAction::HangUpAt(at) => self.arm_at(Alarm::OutOfFunds(party), at),
        }
    }

    /// Fits an ended leg's reservation to its talk time. It grows if an outage delayed a renewal.
    /// It shrinks only if the conversation goes on, because the final transaction frees the rest.
    pub(super) fn stop_meter(&mut self, party: Party) {
        let funds = self.legs[usize::from(party.0)].funds.as_deref_mut();
        let Some(funds) = funds.filter(|funds| !funds.is_renewing) else { return };
        let Some(outcome) = self.machine.leg_outcome(party) else { return };
        self.timers.disarm(Alarm::Renewal(party));
        funds.meter = None;
        let (talk_s, reserved) =
            (talk_s(outcome.answered_at, outcome.ended_at), &funds.reservation);
        let is_short =
            talk_s > reserved.covered_s && outcome.hung_up != Some(HangUpReason::OutOfFunds);
        let has_surplus = reserved.charge(talk_s).amount < reserved.amount()
            && self.machine.phase() != ConversationPhase::Ending;
        if is_short || has_surplus {
            self.renew(party, talk_s);
        }
    }

    /// Waits for the last renewals, on which the charges depend.
    pub(super) async fn flush_renewals(&mut self) {
        let closing = &self.context.closing;
        while let Some(Some(Ok(renewed))) =
            closing.run_until_cancelled(self.renewals.join_next()).await
        {
            self.on_renewed(renewed);
        }
    }
}
