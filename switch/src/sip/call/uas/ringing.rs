//! An accepted inbound call until its final response (RFC 3261 §13.3, RFC 3262 §3).

use std::time::Instant;

use yunling_switch_contract::{HangUpReason, ReliableProvisionals, Termination, TerminationKind};

use super::confirming::Confirming;
use super::transaction::InviteServer;
use super::validation::{Status, validate_invite};
use crate::sdp::{NegotiatedMedia, SdpError, accept_answer, answer_offer};
use crate::sip::call::established::session_timer::{self, TimerDecision};
use crate::sip::call::{AwaitedAck, Call, Output, PeerSide, Stage};
use crate::sip::compose::Composer;
use crate::sip::dialog::Dialog;
use crate::sip::fields::reason::hang_up_reason;
use crate::sip::fields::{UriParts, options};
use crate::sip::stack::{Message, Method, Target};
use crate::sip::transaction::{ClientTransaction, TimerAction};

/// Proxies cancel an INVITE that shows no progress for three minutes (§13.3.1.1).
const RINGING_INTERVAL_S: u32 = 60;

#[derive(Debug)]
pub(in crate::sip::call) struct Ringing {
    server: InviteServer,
    dialog: Dialog,
    /// `None` until the caller answers our offer, if the INVITE had none.
    negotiated: Option<NegotiatedMedia>,
    /// The RSeq of the last reliable 180.
    rseq: u32,
    /// The reliable 180 that awaits its PRACK. It is retransmitted like an INVITE.
    unacknowledged: Option<ClientTransaction>,
    ring_at: Option<Instant>,
    wants_answer: bool,
}

impl Ringing {
    pub(in crate::sip::call) fn deadline(&self) -> Option<Instant> {
        match (self.server.termination(), &self.unacknowledged) {
            (Some(_), _) => self.server.deadline(),
            (None, Some(sent)) => sent.deadline(),
            (None, None) => self.ring_at,
        }
    }

    fn apply_negotiation(
        &mut self,
        negotiation: Result<NegotiatedMedia, SdpError>,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        match negotiation {
            Ok(negotiated) => self.negotiated = Some(negotiated),
            Err(error) => {
                let termination = Termination {
                    text: error.to_string(),
                    ..Termination::new(TerminationKind::NoCommonMedia)
                };
                self.server.reject(&error.into(), termination, now, out);
            }
        }
    }
}

impl Call {
    /// Turns a new call into the inbound call of `server`, which may already be cancelled.
    pub(crate) fn accept(&mut self, mut server: InviteServer, now: Instant, out: &mut Vec<Output>) {
        if let Err(status) = validate_invite(
            server.request(),
            self.invite.session_timer,
            self.session.srtp_mode(),
            // Admission has checked what is replaced.
            &[options::REPLACES],
        ) {
            server.reject(&status, Termination::new(TerminationKind::Rejected), now, out);
        }
        self.is_inbound = true;
        self.inbound_invite = Some(server.to_finished());
        // Without a proxy in between, a Contact elsewhere suggests NAT.
        let contact = server.request().contact().and_then(UriParts::parse);
        self.route_may_be_unreachable = server.request().header("Record-Route").is_none()
            && contact.is_some_and(|contact| contact.host.parse() != Ok(self.trunk.address.ip()));
        let negotiation =
            server.request().sdp().map(|offer| answer_offer(offer, &mut self.session));
        let dialog = Dialog::inbound(server.dialog(), &self.invite, self.trunk);
        let mut ringing = Box::new(Ringing {
            server,
            dialog,
            negotiated: None,
            rseq: self.invite.ids.session_id() >> 2,
            unacknowledged: None,
            ring_at: None,
            wants_answer: false,
        });
        if let Some(negotiation) = negotiation {
            ringing.apply_negotiation(negotiation.map(|(negotiated, _)| negotiated), now, out);
        }
        self.advance(ringing, now, out);
    }

    /// Sends 180 on an unanswered inbound call.
    pub(crate) fn ring(&mut self, now: Instant, out: &mut Vec<Output>) {
        if let Some(mut ringing) = self.take_ringing() {
            ringing.ring_at.get_or_insert(now);
            self.advance(ringing, now, out);
        }
    }

    /// Answers an inbound call, after the PRACK if one is due.
    pub(crate) fn answer(&mut self, now: Instant, out: &mut Vec<Output>) {
        if let Some(mut ringing) = self.take_ringing() {
            ringing.wants_answer = true;
            self.advance(ringing, now, out);
        }
    }

    pub(in crate::sip::call) fn decline(
        &mut self,
        mut ringing: Box<Ringing>,
        reason: HangUpReason,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let code = if reason == HangUpReason::PlatformFault { 503 } else { 480 };
        let status = Status::new(code).with_header("Reason", hang_up_reason(reason));
        ringing.server.reject(&status, Termination::new(TerminationKind::Cancelled), now, out);
        self.advance(ringing, now, out);
    }

    pub(in crate::sip::call) fn on_ringing_request(
        &mut self,
        request: &Message,
        reply_to: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let Some(mut ringing) = self.take_ringing() else { return };
        let in_dialog = ringing.dialog.owns(request) && ringing.server.termination().is_none();
        match request.cseq_method() {
            Method::Prack if in_dialog && acknowledges(request, &ringing) => {
                self.on_prack(&mut ringing, request, reply_to, now, out)
            }
            // The first offer has no answer yet (RFC 3311 §5.2).
            Method::Update if in_dialog && request.sdp().is_some() => {
                let rejection = self.response(request, 500, "Server Internal Error");
                self.reply(request, rejection.header("Retry-After", 2).finish(), reply_to, out);
            }
            Method::Update | Method::Options | Method::Info if in_dialog => {
                self.reply(request, self.ok_response(request).finish(), reply_to, out);
            }
            Method::Refer
            | Method::Notify
            | Method::Register
            | Method::Subscribe
            | Method::Other
                if in_dialog =>
            {
                self.on_other_request(request, reply_to, out);
            }
            _ => ringing.server.on_message(request, reply_to, now, out),
        }
        self.advance(ringing, now, out);
    }

    fn on_prack(
        &mut self,
        ringing: &mut Ringing,
        prack: &Message,
        reply_to: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        ringing.unacknowledged = None;
        self.reply(prack, self.response(prack, 200, "OK").finish(), reply_to, out);
        if ringing.negotiated.is_none() {
            let answer = prack.sdp().ok_or(SdpError::Missing);
            ringing.apply_negotiation(
                answer.and_then(|sdp| accept_answer(sdp, &self.session)),
                now,
                out,
            );
        }
    }

    pub(in crate::sip::call) fn ringing_on_timer(
        &mut self,
        mut ringing: Box<Ringing>,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        ringing.server.on_timer(now, out);
        match ringing.unacknowledged.as_mut().map(|sent| sent.on_timer(&self.timers, now)) {
            Some(TimerAction::Retransmit) => ringing.server.resend(out),
            Some(TimerAction::TimedOut) => {
                let status = Status::new(504).with_warning("no PRACK was received");
                ringing.server.reject(
                    &status,
                    Termination::new(TerminationKind::NoReply),
                    now,
                    out,
                );
            }
            Some(TimerAction::Wait) | None => {}
        }
        self.advance(ringing, now, out);
    }

    fn take_ringing(&mut self) -> Option<Box<Ringing>> {
        match std::mem::replace(&mut self.stage, Stage::Terminated) {
            Stage::Ringing(ringing) => Some(ringing),
            stage => {
                self.stage = stage;
                None
            }
        }
    }

    /// Sends the response that is due and sets the next stage.
    fn advance(&mut self, mut ringing: Box<Ringing>, now: Instant, out: &mut Vec<Output>) {
        if let Some(termination) = ringing.server.termination() {
            ringing.unacknowledged = None;
            self.report_end(termination.clone(), out);
        } else if ringing.unacknowledged.is_none() {
            if ringing.wants_answer {
                return self.send_answer(*ringing, now, out);
            }
            if ringing.ring_at.is_some_and(|at| at <= now) {
                self.send_ringing(&mut ringing, now, out);
            }
        }
        if !ringing.server.is_finished() {
            self.stage = Stage::Ringing(ringing);
        }
    }

    fn send_ringing(&mut self, ringing: &mut Ringing, now: Instant, out: &mut Vec<Output>) {
        let invite = ringing.server.request();
        let lists_100rel = |header| options::contains(invite.headers(header), options::RELIABLE);
        let is_reliable = lists_100rel("Require")
            || (self.invite.reliable == ReliableProvisionals::Required
                && lists_100rel("Supported"));
        let response =
            with_routes(self.with_contact(self.response(invite, 180, "Ringing")), invite);
        let bytes = if is_reliable {
            ringing.rseq += 1;
            // The first reliable response must carry the offer that the INVITE lacked.
            let offer = ringing.negotiated.is_none().then(|| self.session.offer());
            let bytes = response
                .header("Require", options::RELIABLE)
                .header("RSeq", ringing.rseq)
                .finish_with_sdp(offer.as_deref());
            ringing.unacknowledged =
                Some(ClientTransaction::invite(bytes.clone(), false, &self.timers, now));
            bytes
        } else {
            response.finish()
        };
        ringing.server.respond(bytes, out);
        ringing.ring_at = Some(now + self.timers.one_second * RINGING_INTERVAL_S);
    }

    fn send_answer(&mut self, ringing: Ringing, now: Instant, out: &mut Vec<Output>) {
        let Ringing { mut server, dialog, negotiated, .. } = ringing;
        let invite = server.request();
        let (headers, timer) =
            match session_timer::negotiate(self.timer_params.as_ref(), None, invite) {
                TimerDecision::Accept { headers, timer } => (headers, timer),
                // `accept` has already rejected these.
                TimerDecision::TooSmall(_) | TimerDecision::Unsupported => (Vec::new(), None),
            };
        let sdp = match negotiated {
            Some(_) => invite.sdp().map(|_| self.session.current_description()),
            None => Some(self.session.offer()),
        };
        let ok = with_routes(self.ok_response(invite), invite)
            .headers(&headers)
            .finish_with_sdp(sdp.as_deref());
        let awaited = AwaitedAck::new(
            invite,
            ok.clone(),
            server.reply_to(),
            negotiated.is_none(),
            &self.timers,
            now,
        );
        let mut peer = PeerSide {
            cseq: Some(invite.cseq()),
            awaited_ack: Some(awaited),
            ..PeerSide::default()
        };
        peer.learn_capabilities(invite);
        server.respond(ok, out);
        let timer = timer.map(|timer| session_timer::start_timer(timer, &self.timers, now));
        match negotiated {
            Some(negotiated) => self.establish(dialog, peer, negotiated, timer, now, out),
            None => self.stage = Stage::Confirming(Confirming { dialog, peer, timer, bye: None }),
        }
    }
}

fn with_routes(response: Composer, invite: &Message) -> Composer {
    invite
        .headers("Record-Route")
        .fold(response, |response, route| response.header("Record-Route", route))
}

/// Whether a PRACK's RAck matches the last reliable 180.
fn acknowledges(prack: &Message, ringing: &Ringing) -> bool {
    let numbers = prack
        .header("RAck")
        .unwrap_or_default()
        .split_whitespace()
        .map_while(|token| token.parse::<u32>().ok());
    ringing.unacknowledged.is_some() && numbers.eq([ringing.rseq, ringing.server.request().cseq()])
}
