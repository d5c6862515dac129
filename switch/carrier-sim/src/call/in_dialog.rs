//! In-dialog requests: our DTMF and BYE, and the peer's mid-call requests.

use std::time::Instant;

use super::{Call, FinalResponse, PendingRequest};
use crate::events::Event;
use crate::media::sounds;
use crate::network::Network;
use crate::options::DtmfMode;
use crate::rng;
use crate::sip::dialog::Via;
use crate::sip::message::Message;
use crate::sip::transaction::RetransmitTimer;
use crate::sip::transport::Route;
use crate::sip::{address, sdp};

impl Call {
    pub(super) fn press(&mut self, network: &mut Network, now: Instant, key: char) {
        let Some(media) = &mut self.media else { return };
        media.receiver().reset_activity(now);
        let has_telephone_event = media.params().dtmf_payload_type.is_some();
        let by = match network.options.keys {
            DtmfMode::Rfc4733 if has_telephone_event => {
                media.sender().press(key);
                "rfc4733"
            }
            DtmfMode::Info => {
                let body = format!("Signal={key}\r\nDuration={}\r\n", sounds::KEY_MS);
                self.send_request(
                    network,
                    now,
                    "INFO",
                    Some(("application/dtmf-relay", body.into_bytes())),
                );
                "info"
            }
            DtmfMode::Rfc4733 | DtmfMode::Inband => {
                if let Some(tones) = sounds::dtmf_tone(key) {
                    media.sender().play(tones);
                }
                "inband"
            }
        };
        network.events.emit(now, Some(&self.info), &Event::Key { key, by });
    }

    /// Sends BYE and ends the media.
    pub(super) fn hang_up(&mut self, network: &mut Network, now: Instant, cause: &'static str) {
        self.send_request(network, now, "BYE", None);
        network.events.emit(now, Some(&self.info), &Event::ByeSent { why: cause });
        self.end(network, now, cause);
    }

    /// Handles the peer's BYE. The exchange sends the response.
    pub(crate) fn on_bye(&mut self, network: &mut Network, now: Instant, bye: &Message) {
        let reason = bye.header("Reason").map(str::to_owned);
        network.events.emit(now, Some(&self.info), &Event::ByeReceived { reason });
        if self.awaits_final_response() {
            // BYE before the answer (early dialog) ends the INVITE too (§15.1.2).
            self.refuse(network, now, 487, "Request Terminated", None);
            return;
        }
        self.end(network, now, if self.placed.is_some() { "callee" } else { "caller" });
    }

    /// Handles an INFO, which may carry a DTMF key.
    pub(crate) fn on_info(&mut self, network: &mut Network, now: Instant, info: &Message) {
        let body = String::from_utf8_lossy(&info.body);
        let signal = body.lines().find_map(|line| {
            let (name, value) = line.split_once('=')?;
            name.trim().eq_ignore_ascii_case("Signal").then(|| value.trim().to_owned())
        });
        if let Some(key) = signal {
            network.events.emit(now, Some(&self.info), &Event::KeyHeard { key, by: "info" });
        }
    }

    /// Returns the refusal of a new in-dialog request, if its CSeq is out of order.
    pub(crate) fn refuse_out_of_order(
        &mut self,
        network: &mut Network,
        now: Instant,
        request: &Message,
    ) -> Option<Message> {
        if self.dialog.accept_cseq(request) {
            return None;
        }
        let (method, cseq) = (request.method().to_owned(), request.cseq().unwrap_or_default());
        network.events.emit(now, Some(&self.info), &Event::OutOfOrder { method, cseq });
        Some(Message::reply(request, 500, "Request Out Of Order", None))
    }

    /// Handles a re-INVITE. The response is retransmitted until the ACK.
    pub(crate) fn on_reinvite(
        &mut self,
        network: &mut Network,
        now: Instant,
        invite: &Message,
        route: Route,
    ) {
        let cseq = invite.cseq().unwrap_or_default();
        let branch = address::parameter(invite.top_via(), "branch").unwrap_or_default();
        if branch == self.reinvite_branch
            && let Some(previous) = self.final_responses.iter().find(|reply| reply.cseq == cseq)
        {
            network.transport.send(&route, &previous.bytes);
            return;
        }
        if let Some(refusal) = self.refuse_out_of_order(network, now, invite) {
            network.transport.send(&route, &refusal.to_bytes());
            return;
        }
        self.reinvite_branch = branch.to_owned();
        let behaviour = network.behaviours.get(&self.info.handset);
        let reply = match behaviour.and_then(|behaviour| behaviour.refuse_reinvites) {
            Some(code) => {
                network.events.emit(now, Some(&self.info), &Event::ReinviteRefused { code });
                Message::reply(invite, code, "Refused", None)
            }
            None => self.update_session(network, now, invite),
        };
        let code = reply.code();
        if code < 300 {
            // The call may have moved to another node, on another connection.
            self.route.clone_from(&route);
        }
        let bytes = reply.to_bytes();
        network.transport.send(&route, &bytes);
        let timer = if code >= 300 && route.is_reliable() {
            RetransmitTimer::timeout_only(now)
        } else {
            RetransmitTimer::start(now)
        };
        self.final_responses.push(FinalResponse {
            cseq,
            code,
            bytes,
            route,
            sent_at: now,
            timer,
            acked: false,
        });
    }

    /// Applies a re-INVITE or UPDATE, and returns the response.
    pub(crate) fn update_session(
        &mut self,
        network: &mut Network,
        now: Instant,
        request: &Message,
    ) -> Message {
        // Simultaneous offers are glare (RFC 3261 §14.2).
        let is_glare = self.has_pending_reinvite();
        let Some(media) = self.media.as_mut().filter(|_| self.answered_at.is_some() && !is_glare)
        else {
            return Message::reply(request, 491, "Request Pending", None);
        };
        self.dialog.refresh_target(request);
        let mut reply = Message::reply(request, 200, "OK", None);
        reply.push("Contact", self.dialog.contact());
        if !request.body.is_empty() {
            let law = media.params().law;
            match sdp::negotiate(&request.body, &[law], !network.options.no_telephone_event) {
                Ok(params) => media.set_params(params, now),
                Err(error) => {
                    let mut refusal = Message::reply(request, 488, "Not Acceptable Here", None);
                    refusal.push("Warning", &format!("304 carrier-sim \"{error}\""));
                    return refusal;
                }
            }
            self.sdp_version += 1;
        }
        // A re-INVITE without an offer gets our unchanged offer in the 200 (RFC 3264 §5).
        let needs_sdp = !request.body.is_empty() || request.method() == "INVITE";
        if let (true, Ok(local)) = (needs_sdp, media.local_addr()) {
            reply.set_body("application/sdp", media.params().answer(local, self.sdp_version));
        }
        let event = Event::SessionChanged {
            method: request.method().to_owned(),
            direction: media.params().direction.name(),
            contact: self.dialog.remote_target().to_owned(),
            media: media.params().remote,
        };
        network.events.emit(now, Some(&self.info), &event);
        reply
    }

    /// Handles a response to any of our requests except the initial INVITE.
    pub(super) fn on_in_dialog_response(
        &mut self,
        network: &mut Network,
        now: Instant,
        response: &Message,
    ) {
        let code = response.code();
        let branch = address::parameter(response.top_via(), "branch").unwrap_or_default();
        let Some(index) = self.requests.iter().position(|request| request.branch == branch) else {
            return self.resend_ack(network, response);
        };
        if code < 200 {
            // A provisional response stops retransmission only for an INVITE (§17.1.1.2).
            if self.requests[index].method == "INVITE" {
                self.requests[index].timer = RetransmitTimer::timeout_only(now);
            }
            return;
        }
        let request = self.requests.swap_remove(index);
        let event = match request.method {
            "INVITE" => return self.on_reinvite_response(network, now, response, request.branch),
            "CANCEL" => Event::CancelAnswered { code },
            "BYE" => Event::ByeAnswered { code },
            _ => Event::InfoAnswered { code },
        };
        network.events.emit(now, Some(&self.info), &event);
    }

    pub(super) fn send_request(
        &mut self,
        network: &mut Network,
        now: Instant,
        method: &'static str,
        body: Option<(&str, Vec<u8>)>,
    ) {
        let route = Route::for_request(self.dialog.next_hop(), &self.route);
        let branch = format!("z9hG4bK{}", rng::token(&mut self.rng));
        let via = Via {
            transport: route.transport(),
            sent_by: network.address.to_string(),
            branch: branch.clone(),
        };
        let mut request = self.dialog.request(method, &via);
        if let Some((content_type, body)) = body {
            request.set_body(content_type, body);
        }
        let bytes = request.to_bytes();
        network.transport.send(&route, &bytes);
        let timer = if route.is_reliable() {
            RetransmitTimer::timeout_only(now)
        } else {
            RetransmitTimer::start(now)
        };
        self.requests.push(PendingRequest { branch, method, bytes, route, timer });
    }
}
