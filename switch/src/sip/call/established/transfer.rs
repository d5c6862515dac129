//! A phone's REFER and the NOTIFYs that report its result (RFC 3515).

use std::time::Instant;

use crate::sip::call::{Call, Output, Purpose, Stage};
use crate::sip::fields::ReferTo;
use crate::sip::stack::{Message, Method, Target, reason_phrase};
use crate::sip::transaction::ClientTransaction;

/// How long the REFER's implicit subscription lasts: longer than any transfer target rings.
const SUBSCRIPTION_S: u32 = 600;
/// With this many unanswered NOTIFYs, further REFERs are refused.
const MAX_UNANSWERED: usize = 8;

/// A REFER that has no result yet.
#[derive(Debug)]
pub(in crate::sip::call) struct Transfer {
    cseq: u32,
    expires_at: Instant,
}

impl Call {
    pub(super) fn on_refer(
        &mut self,
        refer: &Message,
        reply_to: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let is_busy = self.transfer.as_ref().is_some_and(|transfer| now < transfer.expires_at)
            || self.background_requests.len() >= MAX_UNANSWERED
            || !matches!(self.stage, Stage::Talking(_));
        let target =
            refer.header("Refer-To").or_else(|| refer.header("r")).and_then(ReferTo::parse);
        let (status, phrase) = match target {
            None => (400, "Missing Or Invalid Refer-To"),
            Some(_) if is_busy => (491, "Request Pending"),
            Some(_) => (202, "Accepted"),
        };
        self.reply(
            refer,
            self.with_contact(self.response(refer, status, phrase)).finish(),
            reply_to,
            out,
        );
        if let Some(target) = target.filter(|_| !is_busy) {
            let expires_at = now + self.timers.one_second * SUBSCRIPTION_S;
            self.transfer = Some(Transfer { cseq: refer.cseq(), expires_at });
            self.notify(refer.cseq(), 100, now, out);
            out.push(Output::Transfer(target));
        }
    }

    /// Sends the final NOTIFY of the pending transfer, if there is one.
    pub(crate) fn finish_transfer(&mut self, code: u16, now: Instant, out: &mut Vec<Output>) {
        if let Some(transfer) = self.transfer.take() {
            self.notify(
                transfer.cseq,
                if (200..700).contains(&code) { code } else { 500 },
                now,
                out,
            );
        }
    }

    fn notify(&mut self, id: u32, code: u16, now: Instant, out: &mut Vec<Output>) {
        let Stage::Talking(talking) = &mut self.stage else { return };
        let state = match code {
            ..200 => format!("active;expires={SUBSCRIPTION_S}"),
            _ => "terminated;reason=noresource".to_owned(),
        };
        let request = talking
            .dialog
            .next_request(Method::Notify, &[])
            .header("Contact", self.invite.local.contact(&self.invite.contact_user))
            .header("Event", format_args!("refer;id={id}"))
            .header("Subscription-State", state)
            .finish_with_body(
                "message/sipfrag;version=2.0",
                &format!("SIP/2.0 {code} {}\r\n", reason_phrase(code)),
            );
        let dialog = talking.dialog.clone();
        self.send(request.clone(), dialog.hop(), Purpose::BestEffort, out);
        let transaction =
            ClientTransaction::non_invite(request, self.trunk.is_reliable(), &self.timers, now);
        self.background_requests.add(Method::Notify, dialog, transaction);
    }
}
