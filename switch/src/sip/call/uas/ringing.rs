//! An accepted inbound call until its final response (RFC 3261 §13.3, RFC 3262 §3).

use std::time::Instant;

use yunling_switch_contract::{HangUpWhy, ReliableProvisionals, Termination, TerminationKind};

use super::confirming::Confirming;
use super::screening::{Status, screen};
use super::transaction::InviteServer;
use crate::sdp::{Agreement, Unusable, take_answer, take_offer};
use crate::sip::call::established::session_timer::{self, Answer};
use crate::sip::call::{AwaitedAck, Call, Output, PeerSide, Stage};
use crate::sip::compose::Composer;
use crate::sip::dialog::Dialog;
use crate::sip::fields::UriParts;
use crate::sip::fields::options;
use crate::sip::fields::reason::of_hang_up;
use crate::sip::stack::{Message, Method, Target};
use crate::sip::transaction::{ClientTransaction, Due};

/// Proxies cancel an INVITE that shows no progress for three minutes (§13.3.1.1).
const RING_AGAIN_S: u32 = 60;

#[derive(Debug)]
pub(in crate::sip::call) struct Ringing {
    server: InviteServer,
    dialog: Dialog,
    /// Absent until the caller answers our offer, if the INVITE had none.
    agreement: Option<Agreement>,
    /// The RSeq of the last reliable 180.
    rseq: u32,
    /// That 180 until its PRACK. It is retransmitted like an INVITE.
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

    fn agree(&mut self, agreed: Result<Agreement, Unusable>, now: Instant, out: &mut Vec<Output>) {
        match agreed {
            Ok(agreement) => self.agreement = Some(agreement),
            Err(why) => {
                let termination = Termination {
                    text: why.to_string(),
                    ..Termination::new(TerminationKind::NoCommonMedia)
                };
                self.server.refuse(&why.into(), termination, now, out);
            }
        }
    }
}

impl Call {
    /// Makes a new call the inbound call of `server`, which may be cancelled already.
    pub(crate) fn accept(&mut self, mut server: InviteServer, now: Instant, out: &mut Vec<Output>) {
        if let Err(status) =
            screen(server.request(), self.invite.session_timer, self.session.srtp_mode())
        {
            server.refuse(&status, Termination::new(TerminationKind::Rejected), now, out);
        }
        self.received = Some(server.finished());
        // Without a proxy in between, a Contact elsewhere suggests NAT.
        let contact = server.request().contact().and_then(UriParts::parse);
        self.doubts_route = server.request().header("Record-Route").is_none()
            && contact.is_some_and(|contact| contact.host.parse() != Ok(self.trunk.address.ip()));
        let agreed = server.request().sdp().map(|offer| take_offer(offer, &mut self.session));
        let dialog = Dialog::inbound(server.dialog(), &self.invite, self.trunk);
        let mut ringing = Box::new(Ringing {
            server,
            dialog,
            agreement: None,
            rseq: self.invite.ids.session_id() >> 2,
            unacknowledged: None,
            ring_at: None,
            wants_answer: false,
        });
        if let Some(agreed) = agreed {
            ringing.agree(agreed.map(|(agreement, _)| agreement), now, out);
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
        why: HangUpWhy,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let code = if why == HangUpWhy::PlatformFault { 503 } else { 480 };
        let status = Status::new(code).with("Reason", of_hang_up(why));
        ringing.server.refuse(&status, Termination::new(TerminationKind::Cancelled), now, out);
        self.advance(ringing, now, out);
    }

    pub(in crate::sip::call) fn on_ringing_request(
        &mut self,
        request: &Message,
        back: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let Some(mut ringing) = self.take_ringing() else { return };
        let in_dialog = ringing.dialog.owns(request) && ringing.server.termination().is_none();
        match request.cseq_method() {
            Method::Prack if in_dialog && acknowledges(request, &ringing) => {
                self.on_prack(&mut ringing, request, back, now, out)
            }
            // The first offer has no answer yet (RFC 3311 §5.2).
            Method::Update if in_dialog && request.sdp().is_some() => {
                let refusal = self.response(request, 500, "Server Internal Error");
                self.reply(request, refusal.header("Retry-After", 2).bare(), back, out);
            }
            Method::Update | Method::Options | Method::Info if in_dialog => {
                self.reply(request, self.accepted(request).bare(), back, out);
            }
            Method::Refer | Method::Notify | Method::Register | Method::Other if in_dialog => {
                self.on_other_request(request, back, out);
            }
            _ => ringing.server.on_message(request, back, now, out),
        }
        self.advance(ringing, now, out);
    }

    fn on_prack(
        &mut self,
        ringing: &mut Ringing,
        prack: &Message,
        back: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        ringing.unacknowledged = None;
        self.reply(prack, self.response(prack, 200, "OK").bare(), back, out);
        if ringing.agreement.is_none() {
            let answer = prack.sdp().ok_or(Unusable::Missing);
            ringing.agree(answer.and_then(|sdp| take_answer(sdp, &self.session)), now, out);
        }
    }

    pub(in crate::sip::call) fn ringing_on_time(
        &mut self,
        mut ringing: Box<Ringing>,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        ringing.server.on_time(now, out);
        match ringing.unacknowledged.as_mut().map(|sent| sent.on_time(&self.timers, now)) {
            Some(Due::Resend) => ringing.server.resend(out),
            Some(Due::GaveUp) => {
                let status = Status::new(504).because("no PRACK was received");
                ringing.server.refuse(
                    &status,
                    Termination::new(TerminationKind::NoReply),
                    now,
                    out,
                );
            }
            Some(Due::Nothing) | None => {}
        }
        self.advance(ringing, now, out);
    }

    fn take_ringing(&mut self) -> Option<Box<Ringing>> {
        match std::mem::replace(&mut self.stage, Stage::Over) {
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
            self.end(termination.clone(), out);
        } else if ringing.unacknowledged.is_none() {
            if ringing.wants_answer {
                return self.send_answer(*ringing, now, out);
            }
            if ringing.ring_at.is_some_and(|at| at <= now) {
                self.send_ringing(&mut ringing, now, out);
            }
        }
        if !ringing.server.is_over() {
            self.stage = Stage::Ringing(ringing);
        }
    }

    fn send_ringing(&mut self, ringing: &mut Ringing, now: Instant, out: &mut Vec<Output>) {
        let invite = ringing.server.request();
        let names = |header| options::names(invite.headers(header), options::RELIABLE);
        let is_reliable = names("Require")
            || (self.invite.reliable == ReliableProvisionals::Required && names("Supported"));
        let response =
            with_routes(self.with_contact(self.response(invite, 180, "Ringing")), invite);
        let bytes = if is_reliable {
            ringing.rseq += 1;
            // The first reliable response must carry the offer that the INVITE lacked.
            let offer = ringing.agreement.is_none().then(|| self.session.offer());
            let bytes = response
                .header("Require", options::RELIABLE)
                .header("RSeq", ringing.rseq)
                .sdp(offer.as_deref());
            ringing.unacknowledged =
                Some(ClientTransaction::invite(bytes.clone(), false, &self.timers, now));
            bytes
        } else {
            response.bare()
        };
        ringing.server.respond(bytes, out);
        ringing.ring_at = Some(now + self.timers.second * RING_AGAIN_S);
    }

    fn send_answer(&mut self, ringing: Ringing, now: Instant, out: &mut Vec<Output>) {
        let Ringing { mut server, dialog, agreement, .. } = ringing;
        let invite = server.request();
        let (headers, clock) = match session_timer::answer(self.terms.as_ref(), None, invite) {
            Answer::Take { headers, clock } => (headers, clock),
            // `accept` has refused these.
            Answer::TooSmall(_) | Answer::NoTimer => (Vec::new(), None),
        };
        let sdp = match agreement {
            Some(_) => invite.sdp().map(|_| self.session.current()),
            None => Some(self.session.offer()),
        };
        let ok = with_routes(self.accepted(invite), invite).headers(&headers).sdp(sdp.as_deref());
        let awaited = AwaitedAck::new(
            invite,
            ok.clone(),
            server.back(),
            agreement.is_none(),
            &self.timers,
            now,
        );
        let mut peer = PeerSide {
            cseq: Some(invite.cseq()),
            awaited_ack: Some(awaited),
            ..PeerSide::default()
        };
        peer.learn(invite);
        server.respond(ok, out);
        let clock = clock.map(|clock| session_timer::restarted(clock, &self.timers, now));
        match agreement {
            Some(agreement) => self.establish(dialog, peer, agreement, clock, now, out),
            None => self.stage = Stage::Confirming(Confirming { dialog, peer, clock, bye: None }),
        }
    }
}

fn with_routes(response: Composer, invite: &Message) -> Composer {
    invite
        .headers("Record-Route")
        .fold(response, |response, route| response.header("Record-Route", route))
}

/// Whether a PRACK's RAck names the last reliable 180.
fn acknowledges(prack: &Message, ringing: &Ringing) -> bool {
    let numbers = prack
        .header("RAck")
        .unwrap_or_default()
        .split_whitespace()
        .map_while(|word| word.parse::<u32>().ok());
    ringing.unacknowledged.is_some() && numbers.eq([ringing.rseq, ringing.server.request().cseq()])
}
