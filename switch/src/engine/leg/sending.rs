//! Chooses the next hop of a leg's SIP messages, and sends them.

use std::time::Instant;

use super::{Leg, sleep_until_deadline};
use crate::sip::call::{Call, Hop, OutgoingMessage, Output, Purpose};
use crate::sip::stack::Unreachable;

impl Leg {
    /// Reports a send failure to the call, and returns its outputs.
    pub(super) fn on_send_failed(&mut self, purpose: Purpose, error: &Unreachable) -> Vec<Output> {
        let (mut out, now) = (Vec::new(), Instant::now());
        match (&mut self.call, error) {
            // The peer has just closed the connection.
            (Some(call), Unreachable::Broken(..)) if purpose == Purpose::Bye => {
                call.on_connection_lost(now, &mut out);
            }
            (Some(call), _) => call.on_send_failed(purpose, &error.to_string(), now, &mut out),
            (None, _) => {}
        }
        out
    }

    /// Uses the connection of an inbound call while it is open, and a new one after that.
    pub(super) fn route(&self, hop: Hop) -> Hop {
        if let Some(phone) = &self.phone {
            return phone.route(hop);
        }
        let (Some(flow), Some(peer_target)) = (self.inbound_flow, self.peer_target) else {
            return hop;
        };
        match (hop, self.core.stack.is_connected(&flow)) {
            (Hop::Uri { .. }, true) => Hop::Known(flow),
            (Hop::Known(target), true) if target == peer_target => Hop::Known(flow),
            (Hop::ReplyTo(reply_to), false) if reply_to == flow => Hop::Known(peer_target),
            (hop, _) => hop,
        }
    }

    pub(super) async fn send(
        &mut self,
        outgoing: OutgoingMessage,
    ) -> Option<(Purpose, Unreachable)> {
        let OutgoingMessage { bytes, hop, purpose } = self.pass_fence(outgoing)?;
        let phone_hop = self.phone.as_ref().and_then(|phone| phone.second_hop(&hop, purpose));
        let hop = self.route(hop);
        let sender = &self.core.sip_sender;
        if let Some(second_hop) = phone_hop.or_else(|| self.call.as_ref()?.second_hop(&hop)) {
            sender.send_best_effort(bytes.clone(), second_hop).await;
        }
        if purpose == Purpose::BestEffort {
            // Waiting would delay the `Answered` event, which follows the ACK.
            sender.send_best_effort(bytes, hop).await;
            return None;
        }
        if self.is_stale_invite(purpose) {
            return None;
        }
        let resume_deadline = self.call.as_ref().and_then(Call::resume_deadline);
        let sent = tokio::select! {
            biased;
            sent = Box::pin(sender.send(&bytes, &hop)) => sent,
            () = sleep_until_deadline(resume_deadline) => return None,
        };
        match sent {
            Ok(lost_token) => {
                if purpose == Purpose::Bye {
                    self.connection_lost = lost_token;
                }
                None
            }
            Err(_) if self.is_stale_invite(purpose) => None,
            Err(error) => {
                tracing::debug!(?purpose, %error, "failed to send a SIP message");
                Some((purpose, error))
            }
        }
    }
}
