//! Checks whether the peer still has the call, with an in-dialog OPTIONS (RFC 3261 §11).

use std::time::Instant;

use crate::sip::call::{Call, Output, Purpose, Stage, Talking};
use crate::sip::stack::{Message, Method};
use crate::sip::transaction::{ClientTransaction, TimerAction};

/// An OPTIONS without a final response.
#[derive(Debug)]
pub(in crate::sip::call) struct Probe {
    cseq: u32,
    transaction: ClientTransaction,
    sent_at: Instant,
    timeout_at: Instant,
}

impl Probe {
    pub(super) fn deadline(&self) -> Instant {
        self.transaction.deadline().map_or(self.timeout_at, |at| at.min(self.timeout_at))
    }
}

impl Call {
    /// Probes an established call, unless a probe is under way. [`Output::PeerGone`] follows a failure.
    pub(crate) fn probe(&mut self, now: Instant, out: &mut Vec<Output>) {
        let Stage::Talking(Talking { dialog, probe: probe @ None, .. }) = &mut self.stage else {
            return;
        };
        let (request, hop) = (dialog.next_request(Method::Options, &[]).finish(), dialog.hop());
        *probe = Some(Box::new(Probe {
            cseq: dialog.state().local_cseq,
            // Retransmitted on every transport, so that it reaches a phone that is reconnecting.
            transaction: ClientTransaction::non_invite(request.clone(), false, &self.timers, now),
            sent_at: now,
            timeout_at: now + self.timers.probe_timeout(),
        }));
        self.send(request, hop, Purpose::BestEffort, out);
    }

    pub(in crate::sip::call) fn on_probe_response(
        &mut self,
        response: &Message,
        status: u16,
        out: &mut Vec<Output>,
    ) {
        if let Stage::Talking(Talking { dialog, probe, .. }) = &mut self.stage
            && status >= 200
            && dialog.matches_response(response, Method::Options)
            && let Some(probe) = probe.take_if(|probe| probe.cseq == response.cseq())
            && matches!(status, 408 | 481)
        {
            out.push(Output::PeerGone { probed_at: probe.sent_at });
        }
    }

    pub(super) fn probe_on_timer(
        &self,
        talking: &mut Talking,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        if let Some(probe) = talking.probe.take_if(|probe| now >= probe.timeout_at) {
            out.push(Output::PeerGone { probed_at: probe.sent_at });
        } else if let Some(Probe { transaction, .. }) = talking.probe.as_deref_mut()
            && transaction.on_timer(&self.timers, now) == TimerAction::Retransmit
        {
            self.send(
                transaction.request().clone(),
                talking.dialog.hop(),
                Purpose::BestEffort,
                out,
            );
        }
    }
}
