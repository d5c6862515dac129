//! The handset's re-INVITEs, for hold and retrieve.

use std::time::Instant;

use super::{Call, LastAck};
use crate::events::Event;
use crate::network::Network;
use crate::rng;
use crate::sip::dialog::Via;
use crate::sip::message::Message;
use crate::sip::sdp;
use crate::sip::sdp::Direction;
use crate::sip::transport::Route;

impl Call {
    pub(super) fn has_pending_reinvite(&self) -> bool {
        self.requests.iter().any(|request| request.method == "INVITE")
    }

    /// Offers the current session with a new direction.
    pub(super) fn send_reinvite(
        &mut self,
        network: &mut Network,
        now: Instant,
        direction: Direction,
    ) {
        let Some(media) = &self.media else { return };
        let Ok(local) = media.local_addr() else { return };
        self.sdp_version += 1;
        let mut offered_params = media.params().clone();
        offered_params.direction = direction;
        let offer = offered_params.answer(local, self.sdp_version);
        self.send_request(network, now, "INVITE", Some(("application/sdp", offer)));
        let event = Event::ChangeOffered { direction: direction.name() };
        network.events.emit(now, Some(&self.info), &event);
    }

    /// Acknowledges the final response to our re-INVITE, and applies its SDP.
    pub(super) fn on_reinvite_response(
        &mut self,
        network: &mut Network,
        now: Instant,
        response: &Message,
        invite_branch: String,
    ) {
        let code = response.code();
        let route = Route::for_request(self.dialog.next_hop(), &self.route);
        // The ACK of a failure belongs to the INVITE's transaction (RFC 3261 §17.1.1.3).
        let branch = match code {
            200..300 => format!("z9hG4bK{}", rng::token(&mut self.rng)),
            _ => invite_branch,
        };
        let via =
            Via { transport: route.transport(), sent_by: network.address.to_string(), branch };
        let cseq = response.cseq().unwrap_or_default();
        let bytes = self.dialog.ack(cseq, &via).to_bytes();
        network.transport.send(&route, &bytes);
        self.last_ack = Some(LastAck { cseq, bytes, route });
        if code < 300
            && let Some(media) = &mut self.media
        {
            let law = media.params().law;
            match sdp::negotiate(&response.body, &[law], !network.options.no_telephone_event) {
                Ok(params) => media.set_params(params, now),
                Err(error) => {
                    let error = format!("the SDP answer to a re-INVITE: {error}");
                    network.events.emit(now, Some(&self.info), &Event::Fault { error });
                }
            }
        }
        let direction = self.media.as_ref().map_or("none", |media| media.params().direction.name());
        network.events.emit(now, Some(&self.info), &Event::ChangeAnswered { code, direction });
    }

    /// Handles a retransmitted response, which means that our ACK was lost.
    pub(super) fn resend_ack(&self, network: &mut Network, response: &Message) {
        let cseq = response.cseq().unwrap_or_default();
        if let Some(ack) = self.last_ack.as_ref().filter(|ack| ack.cseq == cseq) {
            network.transport.send(&ack.route, &ack.bytes);
        }
    }
}
