//! Keeps a leg from disturbing a call that another node has taken, or may have taken.

use std::time::Instant;

use yunling_switch_contract::TerminationKind;

use super::Leg;
use crate::engine::Envelope;
use crate::sip::call::{Hop, OutgoingMessage, Purpose, RetransmitCache};
use crate::sip::compose::retry_later;
use crate::sip::stack::Method;

/// Further requests are dropped, like network loss.
const MAX_HELD_REQUESTS: usize = 16;

impl Leg {
    pub(super) fn is_fenced(&self) -> bool {
        let holds = |at| self.core.media.fence().holds(at, Instant::now());
        self.established_at.is_some_and(holds)
    }

    /// Returns the message, unless it starts a transaction and must wait for the fence.
    pub(super) fn pass_fence(&mut self, outgoing: OutgoingMessage) -> Option<OutgoingMessage> {
        let bytes = &outgoing.bytes;
        if bytes.starts_with(b"SIP/") || bytes.starts_with(b"ACK ") || !self.is_fenced() {
            return Some(outgoing);
        }
        if self.held_requests.len() < MAX_HELD_REQUESTS {
            self.held_requests.push(outgoing);
        }
        None
    }

    /// Refuses a re-INVITE or UPDATE that may have waited in the socket while the call was taken.
    /// A 2xx would point the peer back at this node.
    pub(super) fn refuse_after_pause(
        &self,
        envelope: &Envelope,
        now: Instant,
    ) -> Option<OutgoingMessage> {
        let (message, reply_to) = (&envelope.0, envelope.1);
        if !matches!(message.cseq_method(), Method::Invite | Method::Update)
            || !self.core.media.fence().observe(now).silences(self.established_at?)
        {
            return None;
        }
        let hop =
            Hop::ReplyTo(if self.phone.is_some() { message.source(reply_to) } else { reply_to });
        Some(OutgoingMessage { bytes: retry_later(message)?, hop, purpose: Purpose::BestEffort })
    }

    /// Ends the leg without telling its peer.
    pub(super) async fn end_silently(&mut self) {
        if let Some(media) = &self.media {
            media.mark_moved();
        }
        self.call = None;
        if let Some(inbox) = self.inbox.take() {
            inbox.close(RetransmitCache::moved());
        }
        self.end_with(TerminationKind::EngineFault, "another node has taken the call").await;
    }
}
