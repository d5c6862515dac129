//! Updates the remote party that a phone shows, by a session refresh with P-Asserted-Identity (RFC
//! 5876 §3). Unlike other refreshes, its failure never ends the call.

use std::time::{Duration, Instant};

use crate::sip::call::{Call, Stage, Talking};
use crate::sip::fields::session_expires::delta_seconds;
use crate::sip::stack::{Message, Method};

const MAX_RETRIES: u8 = 8;
/// The longest Retry-After that RFC 3261 §14.2 specifies for a 500.
const MAX_RETRY_AFTER_S: u32 = 10;

/// An identity that the phone has not accepted yet.
#[derive(Debug)]
pub(in crate::sip::call) struct IdentityUpdate {
    /// The value of P-Asserted-Identity.
    pub header: String,
    pub due_at: Instant,
    retries: u8,
}

impl Talking {
    /// Schedules a retry of a failed update, unless a newer one is waiting.
    pub(super) fn retry_identity(&mut self, identity: IdentityUpdate, due_at: Instant) {
        if identity.retries < MAX_RETRIES {
            let retries = identity.retries + 1;
            self.identity.get_or_insert(IdentityUpdate { due_at, retries, ..identity });
        }
    }
}

impl Call {
    /// Sends the other party's identity to a SIP phone, once the call is answered. Does nothing for
    /// other peers.
    pub(crate) fn identify(&mut self, user: &str, now: Instant) {
        if self.invite.is_phone && !self.invite.local.is_websocket {
            self.next_identity = Some(format!("<{}>", self.invite.local.party_uri(user)));
            self.schedule_identity(now);
        }
    }

    pub(in crate::sip::call) fn schedule_identity(&mut self, now: Instant) {
        if let Stage::Talking(talking) = &mut self.stage
            && let Some(header) = self.next_identity.take()
        {
            // No request may precede the ACK.
            let due_at = self.held_ack.as_ref().map_or(now, |ack| ack.send_by);
            talking.identity = Some(IdentityUpdate { header, due_at, retries: 0 });
        }
    }

    /// Retries after a temporary failure, and gives up after any other.
    pub(super) fn on_identity_failed(
        &self,
        talking: &mut Talking,
        identity: IdentityUpdate,
        response: &Message,
        status: u16,
        now: Instant,
    ) {
        let wait = match (status, response.header("Retry-After").and_then(delta_seconds)) {
            (405 | 501, _) if response.cseq_method() == Method::Update => {
                talking.peer.supports_update = false;
                Duration::ZERO
            }
            (491, _) => self.glare_wait(response.cseq()),
            (500, Some(wait_s)) => self.timers.one_second * wait_s.clamp(1, MAX_RETRY_AFTER_S),
            _ => return,
        };
        talking.retry_identity(identity, now + wait);
    }
}
