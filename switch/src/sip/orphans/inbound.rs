//! The final response to an inbound INVITE that an earlier process may not have answered.
//!
//! The stored dialog does not show whether the call was answered, so the BYE is sent first. This
//! response follows once the BYE has a response or is overdue.

use std::time::Instant;

use bytes::Bytes;
use yunling_switch_contract::DialogState;

use super::{OrphanCleanup, Output, send_output};
use crate::sip::call::Hop;
use crate::sip::compose::Composer;
use crate::sip::transaction::ClientTransaction;

pub(super) const REJECTION_STATUS: u16 = 503;

/// Builds the response, if the dialog's INVITE may be pending.
pub(super) fn rejection(dialog: &DialogState) -> Option<Bytes> {
    let (cseq, vias) = dialog.origin.as_ref()?.invite.as_ref()?;
    let response = Composer::status_line(REJECTION_STATUS, "Service Unavailable");
    let tag = if dialog.remote_tag.is_empty() { "" } else { ";tag=" };
    let response = vias
        .iter()
        .fold(response, |response, via| response.header("Via", via))
        .header("From", format_args!("<{}>{tag}{}", dialog.remote_uri, dialog.remote_tag))
        .header("To", format_args!("<{}>;tag={}", dialog.local_uri, dialog.local_tag))
        .header("Call-ID", &dialog.call_id)
        .header("CSeq", format_args!("{cseq} INVITE"));
    Some(response.finish())
}

impl OrphanCleanup {
    pub(super) fn send_rejection(&mut self, now: Instant, out: &mut Vec<Output>) {
        let Some((bytes, _)) = self.pending_rejection.take() else { return };
        out.push(send_output(bytes.clone(), Hop::Known(self.trunk)));
        self.sent_rejection =
            Some(ClientTransaction::non_invite(bytes, self.trunk.is_reliable(), &self.timers, now));
    }
}
