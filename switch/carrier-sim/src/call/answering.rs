//! The INVITE's own transaction: trying, ringing, the final response, CANCEL and ACK.

use std::time::Instant;

use super::{Call, FinalResponse, MediaError, milliseconds};
use crate::commands::{Behaviour, RingMode};
use crate::events::Event;
use crate::handset::Scenario;
use crate::media::tone::Tone;
use crate::network::{ALLOW, Network};
use crate::sip::message::Message;
use crate::sip::transaction::RetransmitTimer;

impl Call {
    /// Handles a new INVITE by ignoring it, or by sending 100 and refusing it if it cannot be
    /// served.
    pub(super) fn on_invite(&mut self, network: &mut Network, now: Instant) {
        if let Scenario::NoResponse = self.handset.scenario() {
            self.ignore(network, now, "INVITE");
            return;
        }
        let trying = Message::reply(&self.invite, 100, "Trying", None).to_bytes();
        network.transport.send(&self.route, &trying);
        self.provisional = Some(trying);
        if let Some(extensions) = self.invite.header("Require").map(str::to_owned) {
            self.refuse(network, now, 420, "Bad Extension", Some(("Unsupported", extensions)));
            return;
        }
        let media_options = match *self.handset.scenario() {
            Scenario::Answers(plan) => (None, plan.loss_percent),
            Scenario::Configured(behaviour) => (behaviour.codec, 0.0),
            Scenario::Plays { .. } => (None, 0.0),
            Scenario::NoResponse | Scenario::Rings | Scenario::Refuses { .. } => return,
        };
        match self.open_media(network, now, &self.invite.body.clone(), media_options) {
            Ok(media) => self.media = Some(media),
            Err(MediaError::Offer(error)) => {
                let warning = format!("304 carrier-sim \"{error}\"");
                self.refuse(network, now, 488, "Not Acceptable Here", Some(("Warning", warning)));
            }
            Err(MediaError::Fault(error)) => {
                network.events.emit(now, Some(&self.info), &Event::Fault { error });
                self.refuse(network, now, 500, "Server Internal Error", None);
            }
        }
    }

    /// Resends the last response.
    pub(crate) fn on_invite_retransmission(&mut self, network: &mut Network, now: Instant) {
        if self.never_responds() {
            self.ignore(network, now, "INVITE");
            return;
        }
        let last =
            self.final_responses.first().map(|reply| &reply.bytes).or(self.provisional.as_ref());
        if let Some(bytes) = last {
            network.transport.send(&self.route, bytes);
        }
        network.events.emit(now, Some(&self.info), &Event::InviteRepeated);
    }

    pub(super) fn ring(&mut self, network: &mut Network, now: Instant, mode: RingMode) {
        let Some((code, reason)) = mode.status() else { return };
        let early_media = mode.has_media();
        let mut ringing = self.reply(code, reason);
        if early_media {
            self.attach_sdp(&mut ringing);
        }
        let tone_hz = self.behaviour().and_then(|behaviour| behaviour.early_hz);
        if let Some(media) = self.media.as_mut().filter(|_| mode == RingMode::EarlyMedia) {
            if let Scenario::Plays { early_media, .. } = self.handset.scenario() {
                let (once, looped) = early_media.audio();
                media.play_announcement(&once, &looped);
            } else {
                media.sender().set_background(network.sounds.ringback.clone());
            }
            media.sender().set_tone(tone_hz.map(|hz| Tone::new(hz, None)));
            media.start_sending(now);
        }
        let bytes = ringing.to_bytes();
        network.transport.send(&self.route, &bytes);
        self.provisional = Some(bytes);
        self.ringing_at = Some(now);
        network.events.emit(now, Some(&self.info), &Event::Ringing { code, early_media });
    }

    /// Sends a non-2xx final response, with an optional extra header.
    pub(super) fn refuse(
        &mut self,
        network: &mut Network,
        now: Instant,
        code: u16,
        reason: &str,
        header: Option<(&str, String)>,
    ) {
        let mut reply = self.reply(code, reason);
        let detail = header.as_ref().map_or(reason, |(_, value)| value).to_owned();
        if let Some((name, value)) = header {
            reply.push(name, &value);
        }
        let timer = if self.route.is_reliable() {
            RetransmitTimer::timeout_only(now)
        } else {
            RetransmitTimer::start(now)
        };
        self.send_final(network, now, reply, code, timer);
        network.events.emit(now, Some(&self.info), &Event::Refused { code, why: detail });
        self.end(network, now, if code == 487 { "cancel" } else { "refused" });
    }

    pub(super) fn answer(&mut self, network: &mut Network, now: Instant, machine: bool) {
        let mut reply = self.reply(200, "OK");
        self.attach_sdp(&mut reply);
        reply.push("Allow", ALLOW);
        // A 2xx is retransmitted over TCP too, because later hops may be unreliable (§13.3.1.4).
        self.send_final(network, now, reply, 200, RetransmitTimer::start(now));
        self.connect(network, now, machine);
    }

    /// Marks the call as answered and starts its audio, whichever side answered.
    pub(super) fn connect(&mut self, network: &mut Network, now: Instant, machine: bool) {
        self.answered_at = Some(now);
        let behaviour = self.behaviour();
        let Some(media) = &mut self.media else { return };
        let sounds = &network.sounds;
        media.sender().set_background(sounds.background.clone());
        match behaviour {
            Some(behaviour) => {
                let tone = behaviour.voice_hz.map(|hz| Tone::new(hz, behaviour.beat_ms));
                media.sender().set_tone(tone);
            }
            None if machine => media.sender().play(sounds.greeting.clone()),
            None => media.sender().play(sounds.hello.clone()),
        }
        media.start_sending(now);
        media.receiver().reset_activity(now);
        let params = media.params();
        let event = Event::Answered {
            codec: params.law.name(),
            telephone_event: params.dtmf_payload_type.is_some(),
            rtp: media.local_addr().ok(),
            peer_rtp: params.remote,
            after_ms: milliseconds(self.started_at, now),
        };
        network.events.emit(now, Some(&self.info), &event);
    }

    /// The behaviour set by a command, if any.
    pub(super) fn behaviour(&self) -> Option<Behaviour> {
        match *self.handset.scenario() {
            Scenario::Configured(behaviour) => Some(behaviour),
            _ => None,
        }
    }

    /// Ends the call if the INVITE has no final response yet.
    pub(crate) fn on_cancel(&mut self, network: &mut Network, now: Instant, cancel: &Message) {
        if self.never_responds() {
            self.ignore(network, now, "CANCEL");
            self.end(network, now, "cancel");
            return;
        }
        let in_time = self.awaits_final_response();
        let reason = cancel.header("Reason").map(str::to_owned);
        network.events.emit(now, Some(&self.info), &Event::Cancel { in_time, reason });
        if in_time {
            self.refuse(network, now, 487, "Request Terminated", None);
        }
    }

    pub(crate) fn on_ack(&mut self, network: &mut Network, now: Instant, ack: &Message) {
        let cseq = ack.cseq().unwrap_or_default();
        for reply in
            self.final_responses.iter_mut().filter(|reply| reply.cseq == cseq && !reply.acked)
        {
            reply.acked = true;
            let after_ms = milliseconds(reply.sent_at, now);
            network.events.emit(
                now,
                Some(&self.info),
                &Event::Acked { code: reply.code, after_ms },
            );
        }
    }

    /// Builds a response other than 100 to the INVITE.
    fn reply(&self, code: u16, reason: &str) -> Message {
        let mut reply = Message::reply(&self.invite, code, reason, Some(&self.tag));
        if code < 300 {
            reply.push("Contact", self.dialog.contact());
        }
        reply
    }

    pub(super) fn attach_sdp(&self, reply: &mut Message) {
        let answer = self.media.as_ref().and_then(|media| {
            let local = media.local_addr().ok()?;
            Some(media.params().answer(local, self.sdp_version))
        });
        if let Some(answer) = answer {
            reply.set_body("application/sdp", answer);
        }
    }

    fn send_final(
        &mut self,
        network: &mut Network,
        now: Instant,
        reply: Message,
        code: u16,
        timer: RetransmitTimer,
    ) {
        let bytes = reply.to_bytes();
        network.transport.send(&self.route, &bytes);
        let cseq = self.invite.cseq().unwrap_or_default();
        let route = self.route.clone();
        self.final_code = Some(code);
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

    fn ignore(&self, network: &mut Network, now: Instant, method: &str) {
        network.events.emit(now, Some(&self.info), &Event::Ignored { method: method.to_owned() });
    }
}
