//! The INVITE transaction of a call that a handset places: responses, ACK and CANCEL.

use std::io;
use std::net::UdpSocket;
use std::time::Instant;

use super::{Call, LastAck, MediaError, PendingRequest, milliseconds};
use crate::commands::Dial;
use crate::events::{CallInfo, Event};
use crate::handset::Scenario;
use crate::network::{ALLOW, Network};
use crate::rng;
use crate::sip::dialog::{Dialog, Via};
use crate::sip::message::{Message, StartLine};
use crate::sip::sdp;
use crate::sip::transaction::{RetransmitTimer, TimerAction};
use crate::sip::transport::Route;

/// The state that only a placed call has.
pub(super) struct Placed {
    via: Via,
    /// The RTP socket, until the peer's SDP starts the media.
    socket: Option<UdpSocket>,
    /// Retransmission and timeout; none while the peer rings.
    timer: Option<RetransmitTimer>,
    /// Whether a provisional response has arrived. CANCEL must wait for one (RFC 3261 §9.1).
    proceeding: bool,
    abandoned: bool,
    hang_up_after_ms: Option<u64>,
    ack: Option<LastAck>,
}

impl Call {
    /// Sends an INVITE from `number`.
    ///
    /// # Errors
    /// If no RTP port is free.
    pub(crate) fn place(
        network: &mut Network,
        now: Instant,
        number: &str,
        dial: &Dial,
    ) -> io::Result<Self> {
        let local = network.address;
        let socket = network.ports.bind(local.ip())?;
        let rtp = socket.local_addr()?;
        // Unique even across restarts with the same seed.
        let call_id = format!("{:x}-{}@{}", network.clock.unix_us(now), rtp.port(), local.ip());
        // A simulator that answers this call salts with the bare Call-ID.
        let mut rng = rng::seeded(network.seed, &format!("caller {call_id}"));
        let (tag, route) = (rng::token(&mut rng), Route::Udp(dial.address));
        let (user, from) = if dial.withheld {
            ("anonymous", format!("\"Anonymous\" <sip:anonymous@anonymous.invalid>;tag={tag}"))
        } else {
            (number, format!("<sip:{number}@{local}>;tag={tag}"))
        };
        let uri = format!("sip:{}@{}", dial.to, dial.address);
        let mut dialog = Dialog::originate(&call_id, &from, &uri, &network.contact(user, &route));
        let branch = format!("z9hG4bK{}", rng::token(&mut rng));
        let via = Via { transport: route.transport(), sent_by: local.to_string(), branch };
        let behaviour = dial.behaviour(network.behaviours.get(number).copied());

        let mut invite = dialog.request("INVITE", &via);
        invite.push("Allow", ALLOW);
        if dial.withheld {
            invite.push("Privacy", "id");
        }
        if !dial.late_offer {
            let options = &network.options;
            let laws = behaviour.codec.as_ref().map_or(&options.codecs[..], std::slice::from_ref);
            invite.set_body("application/sdp", sdp::offer(rtp, laws, !options.no_telephone_event));
        }
        network.transport.send(&route, &invite.to_bytes());

        let info = CallInfo {
            call: call_id,
            handset: number.to_owned(),
            to: dial.to.clone(),
            from: user.to_owned(),
            identity: None,
        };
        network.events.emit(now, Some(&info), &Event::InviteSent { uri });
        let scenario = Scenario::Configured(behaviour);
        let mut call = Self::new(network, now, info, scenario, (invite, route), (dialog, tag), rng);
        // A calling handset neither rings nor picks up.
        call.handset.stop();
        call.script.append(&dial.keys);
        call.placed = Some(Placed {
            via,
            socket: Some(socket),
            timer: Some(RetransmitTimer::start(now)),
            proceeding: false,
            abandoned: false,
            hang_up_after_ms: dial.hang_up_after_ms,
            ack: None,
        });
        Ok(call)
    }

    /// The INVITE that began the call.
    pub(crate) fn invite(&self) -> &Message {
        &self.invite
    }

    /// The RTP socket that was reserved for a placed call.
    pub(super) fn take_socket(&mut self) -> Option<UdpSocket> {
        self.placed.as_mut()?.socket.take()
    }

    pub(super) fn tick_placed(&mut self, network: &mut Network, now: Instant) {
        let Some(placed) = self.placed.as_mut().filter(|_| self.ended_at.is_none()) else { return };
        match placed.timer.as_mut().map_or(TimerAction::Wait, |timer| timer.poll(now)) {
            TimerAction::Wait => {}
            TimerAction::Retransmit => network.transport.send(&self.route, &self.invite.to_bytes()),
            TimerAction::GiveUp => return self.end(network, now, "timeout"),
        }
        if placed.hang_up_after_ms.take_if(|ms| milliseconds(self.started_at, now) >= *ms).is_some()
        {
            self.hang_up_or_cancel(network, now);
        }
    }

    pub(super) fn hang_up_or_cancel(&mut self, network: &mut Network, now: Instant) {
        if self.is_connected() {
            self.hang_up(network, now, "handset");
        } else if let Some(placed) = self.placed.as_mut().filter(|placed| !placed.abandoned) {
            placed.abandoned = true;
            self.cancel_if_due(network, now);
        }
    }

    fn cancel_if_due(&mut self, network: &mut Network, now: Instant) {
        let Some(placed) = &mut self.placed else { return };
        if !(placed.abandoned && placed.proceeding) {
            return;
        }
        placed.timer = Some(RetransmitTimer::timeout_only(now));
        let cseq = self.invite.cseq().unwrap_or_default();
        let bytes = self.dialog.request_with_cseq("CANCEL", cseq, &placed.via).to_bytes();
        network.transport.send(&self.route, &bytes);
        self.requests.push(PendingRequest {
            branch: placed.via.branch.clone(),
            method: "CANCEL",
            bytes,
            route: self.route.clone(),
            timer: RetransmitTimer::start(now),
        });
        network.events.emit(now, Some(&self.info), &Event::CancelSent);
    }

    /// Handles a response to any of our requests.
    pub(crate) fn on_response(&mut self, network: &mut Network, now: Instant, response: &Message) {
        let is_initial_invite =
            response.method() == "INVITE" && response.cseq() == self.invite.cseq();
        let Some(placed) = self.placed.as_mut().filter(|_| is_initial_invite) else {
            return self.on_in_dialog_response(network, now, response);
        };
        let code = response.code();
        if let Some(ack) = &placed.ack {
            if code >= 200 {
                network.transport.send(&ack.route, &ack.bytes);
            }
        } else if code < 200 {
            if !placed.proceeding {
                (placed.proceeding, placed.timer) = (true, None);
                self.cancel_if_due(network, now);
            }
            self.on_provisional(network, now, response);
        } else {
            placed.timer = None;
            let (via, abandoned) = (placed.via.clone(), placed.abandoned);
            self.final_code = Some(code);
            self.dialog.on_final_response(response);
            if code < 300 {
                self.on_success(network, now, response, via, abandoned);
            } else {
                self.on_failure(network, now, response, &via, abandoned);
            }
        }
    }

    fn on_provisional(&mut self, network: &mut Network, now: Instant, response: &Message) {
        let code = response.code();
        if code == 100 || self.has_ended() {
            return;
        }
        // Without PRACK, a late offer counts only in the 200.
        let early_media =
            !self.invite.body.is_empty() && self.apply_sdp(network, now, &response.body).is_ok();
        self.ringing_at.get_or_insert(now);
        network.events.emit(now, Some(&self.info), &Event::Ringing { code, early_media });
    }

    fn on_success(
        &mut self,
        network: &mut Network,
        now: Instant,
        response: &Message,
        via: Via,
        abandoned: bool,
    ) {
        let skip_sdp = self.has_ended() || (response.body.is_empty() && self.media.is_some());
        let sdp_result =
            if skip_sdp { Ok(()) } else { self.apply_sdp(network, now, &response.body) };
        let route = Route::for_request(self.dialog.next_hop(), &self.route);
        let branch = format!("z9hG4bK{}", rng::token(&mut self.rng));
        let via = Via { transport: route.transport(), branch, ..via };
        self.acknowledge(network, &via, route);
        if let Err(error) = sdp_result {
            let error = format!("the SDP of the 200: {error}");
            network.events.emit(now, Some(&self.info), &Event::Fault { error });
            return self.hang_up(network, now, "no_media");
        }
        self.connect(network, now, false);
        // The answer crossed the CANCEL or came after the timeout (RFC 3261 §15).
        if abandoned || self.has_ended() {
            self.hang_up(network, now, "handset");
        }
    }

    fn on_failure(
        &mut self,
        network: &mut Network,
        now: Instant,
        response: &Message,
        via: &Via,
        abandoned: bool,
    ) {
        let StartLine::Response { code, reason } = &response.start else { return };
        self.acknowledge(network, via, self.route.clone());
        let detail = response.header("Reason").unwrap_or(reason).to_owned();
        network.events.emit(now, Some(&self.info), &Event::Refused { code: *code, why: detail });
        self.end(network, now, if abandoned && *code == 487 { "cancel" } else { "refused" });
    }

    fn acknowledge(&mut self, network: &mut Network, via: &Via, route: Route) {
        let cseq = self.invite.cseq().unwrap_or_default();
        let mut ack = self.dialog.ack(cseq, via);
        if self.invite.body.is_empty() {
            self.attach_sdp(&mut ack);
        }
        let bytes = ack.to_bytes();
        network.transport.send(&route, &bytes);
        if let Some(placed) = &mut self.placed {
            placed.ack = Some(LastAck { cseq, bytes, route });
        }
    }

    fn apply_sdp(
        &mut self,
        network: &mut Network,
        now: Instant,
        sdp: &[u8],
    ) -> Result<(), MediaError> {
        if let Some(media) = &mut self.media {
            let accepts_telephone_event = !network.options.no_telephone_event;
            media.set_params(
                sdp::negotiate(sdp, &[media.params().law], accepts_telephone_event)?,
                now,
            );
        } else {
            let codec = self.behaviour().and_then(|behaviour| behaviour.codec);
            self.media = Some(self.open_media(network, now, sdp, (codec, 0.0))?);
        }
        Ok(())
    }
}
