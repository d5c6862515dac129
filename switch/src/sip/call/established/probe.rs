//! Asks a peer whether it still has the call, by OPTIONS within the dialog (RFC 3261 §11).

use std::time::Instant;

use crate::sip::call::{Call, Output, Purpose, Stage, Talking};
use crate::sip::stack::{Message, Method};
use crate::sip::transaction::{ClientTransaction, Due};

/// An OPTIONS without a final response.
#[derive(Debug)]
pub(in crate::sip::call) struct Probe {
    cseq: u32,
    transaction: ClientTransaction,
    sent_at: Instant,
    over_at: Instant,
}

impl Probe {
    pub(super) fn deadline(&self) -> Instant {
        self.transaction.deadline().map_or(self.over_at, |at| at.min(self.over_at))
    }
}

impl Call {
    /// Probes an established call, unless a probe is under way. [`Output::Gone`] follows a failure.
    pub(crate) fn probe(&mut self, now: Instant, out: &mut Vec<Output>) {
        let Stage::Talking(Talking { dialog, probe: probe @ None, .. }) = &mut self.stage else {
            return;
        };
        let (request, hop) = (dialog.next_request(Method::Options, &[]).bare(), dialog.hop());
        *probe = Some(Box::new(Probe {
            cseq: dialog.state().local_cseq,
            // Retransmitted on every transport, so that it reaches a phone that is reconnecting.
            transaction: ClientTransaction::other(request.clone(), false, &self.timers, now),
            sent_at: now,
            over_at: now + self.timers.probe(),
        }));
        self.send(request, hop, Purpose::Reply, out);
    }

    pub(in crate::sip::call) fn on_probe_response(
        &mut self,
        response: &Message,
        status: u16,
        out: &mut Vec<Output>,
    ) {
        if let Stage::Talking(Talking { dialog, probe, .. }) = &mut self.stage
            && status >= 200
            && dialog.is_answered_by(response, Method::Options)
            && let Some(probe) = probe.take_if(|probe| probe.cseq == response.cseq())
            && matches!(status, 408 | 481)
        {
            out.push(Output::Gone { probed_at: probe.sent_at });
        }
    }

    pub(super) fn probe_on_time(&self, talking: &mut Talking, now: Instant, out: &mut Vec<Output>) {
        if let Some(probe) = talking.probe.take_if(|probe| now >= probe.over_at) {
            out.push(Output::Gone { probed_at: probe.sent_at });
        } else if let Some(Probe { transaction, .. }) = talking.probe.as_deref_mut()
            && transaction.on_time(&self.timers, now) == Due::Resend
        {
            self.send(transaction.request().clone(), talking.dialog.hop(), Purpose::Reply, out);
        }
    }
}
