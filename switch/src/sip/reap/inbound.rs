//! The final response to an inbound INVITE that an earlier process may not have answered.
//!
//! The stored dialog does not say whether the call was answered, so the BYE goes first. The response
//! follows when the BYE is answered or overdue.

use std::time::Instant;

use bytes::Bytes;
use yunling_switch_contract::DialogState;

use super::{Output, Reaping, sending};
use crate::sip::call::Hop;
use crate::sip::compose::Composer;
use crate::sip::transaction::ClientTransaction;

pub(super) const STATUS: u16 = 503;

/// The response, if the dialog is of an INVITE that may be pending.
pub(super) fn refusal(dialog: &DialogState) -> Option<Bytes> {
    let (cseq, vias) = dialog.origin.as_ref()?.invite.as_ref()?;
    let response = Composer::status_line(STATUS, "Service Unavailable");
    let tag = if dialog.remote_tag.is_empty() { "" } else { ";tag=" };
    let response = vias
        .iter()
        .fold(response, |response, via| response.header("Via", via))
        .header("From", format_args!("<{}>{tag}{}", dialog.remote_uri, dialog.remote_tag))
        .header("To", format_args!("<{}>;tag={}", dialog.local_uri, dialog.local_tag))
        .header("Call-ID", &dialog.call_id)
        .header("CSeq", format_args!("{cseq} INVITE"));
    Some(response.bare())
}

impl Reaping {
    pub(super) fn send_refusal(&mut self, now: Instant, out: &mut Vec<Output>) {
        let Some((bytes, _)) = self.refusal.take() else { return };
        out.push(sending(bytes.clone(), Hop::Known(self.trunk)));
        self.refusing =
            Some(ClientTransaction::other(bytes, self.trunk.is_reliable(), &self.timers, now));
    }
}
