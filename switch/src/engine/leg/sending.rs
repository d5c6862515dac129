//! Chooses the next hop of a leg's SIP messages, and sends them.

use std::time::Instant;

use super::Leg;
use crate::sip::call::{Hop, Output, Purpose, Sending};
use crate::sip::stack::Unreachable;

impl Leg {
    /// Reports a send failure to the call, and returns its outputs.
    pub(super) fn on_send_failed(&mut self, purpose: Purpose, error: &Unreachable) -> Vec<Output> {
        let (mut out, now) = (Vec::new(), Instant::now());
        match (&mut self.call, error) {
            // The peer has closed it just now.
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
        let (Some(flow), Some(trunk)) = (self.flow, self.trunk) else { return hop };
        match (hop, self.core.stack.is_linked(&flow)) {
            (Hop::Uri { .. }, true) => Hop::Known(flow),
            (Hop::Back(back), false) if back == flow => Hop::Known(trunk),
            (hop, _) => hop,
        }
    }

    pub(super) async fn send(&mut self, sending: Sending) -> Option<(Purpose, Unreachable)> {
        let Sending { bytes, hop, purpose } = sending;
        let moved = self.phone.as_ref().and_then(|phone| phone.second_hop(&hop, purpose));
        let hop = self.route(hop);
        let courier = &self.core.courier;
        if let Some(second) = moved.or_else(|| self.call.as_ref()?.second_hop(&hop)) {
            courier.send_unawaited(bytes.clone(), second).await;
        }
        if purpose == Purpose::Reply {
            // Waiting would delay the `Answered` event, which follows the ACK.
            courier.send_unawaited(bytes, hop).await;
            return None;
        }
        if self.is_cut_off(purpose) {
            return None;
        }
        match Box::pin(courier.send(&bytes, &hop)).await {
            Ok(lost) => {
                if purpose == Purpose::Bye {
                    self.lost = lost;
                }
                None
            }
            Err(_) if self.is_cut_off(purpose) => None,
            Err(error) => {
                tracing::debug!(?purpose, %error, "failed to send a SIP message");
                Some((purpose, error))
            }
        }
    }
}
