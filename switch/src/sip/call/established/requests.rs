//! The peer's requests within the dialog (RFC 3261 §12.2.2, §14.2, §15.1.2; RFC 3311 UPDATE).

use std::time::{Duration, Instant};

use bytes::Bytes;
use yunling_switch_contract::{Termination, TerminationKind};

use super::session_timer::{self, TimerDecision};
use crate::sdp::{SdpError, accept_answer, answer_offer};
use crate::sip::call::{
    Call, Confirming, Hop, Message, Output, PeerSide, Purpose, SentReply, Stage, Talking,
    termination_text,
};
use crate::sip::compose::Composer;
use crate::sip::dialog::Dialog;
use crate::sip::fields::reason::TIMER_EXPIRY;
use crate::sip::fields::{Reason, dtmf, options};
use crate::sip::stack::{Method, Target};
use crate::sip::timers::Timers;

/// The options that a peer may require of us.
pub(in crate::sip::call) const SUPPORTED_OPTIONS: [&str; 2] = [options::TIMER, options::RELIABLE];

/// Our 2xx to an INVITE, retransmitted until its ACK arrives. Without an ACK in 64·T1, the peer is
/// considered gone and the call ends (§13.3.1.4, §14.2).
#[derive(Debug)]
pub(in crate::sip::call) struct AwaitedAck {
    pub cseq: u32,
    /// The 2xx answers the call's initial INVITE.
    pub is_initial: bool,
    response: Bytes,
    reply_to: Target,
    /// The 2xx carried our offer, so the ACK carries the answer.
    has_offer: bool,
    resend_at: Instant,
    interval: Duration,
    timeout_at: Instant,
}

impl AwaitedAck {
    pub(in crate::sip::call) fn new(
        invite: &Message,
        response: Bytes,
        reply_to: Target,
        has_offer: bool,
        timers: &Timers,
        now: Instant,
    ) -> Self {
        Self {
            cseq: invite.cseq(),
            is_initial: invite.to_tag().is_none(),
            response,
            reply_to,
            has_offer,
            resend_at: now + timers.t1,
            interval: timers.t1,
            timeout_at: now + timers.t1x64(),
        }
    }

    pub(in crate::sip::call) fn deadline(&self) -> Instant {
        self.resend_at.min(self.timeout_at)
    }
}

impl Call {
    /// Runs the session timer and retransmits an unacknowledged 2xx. Ends the call if the ACK times
    /// out.
    pub(in crate::sip::call) fn talking_on_timer(
        &mut self,
        talking: Talking,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let Some(talking) = self.resuming_on_timer(talking, now, out) else { return };
        let Some(mut talking) = self.session_on_timer(talking, now, out) else { return };
        self.probe_on_timer(&mut talking, now, out);
        if self.resend_2xx(&mut talking.peer, now, out) {
            self.stage = Stage::Talking(talking);
        } else {
            self.terminate_unacknowledged(talking.dialog, talking.peer, now, out);
        }
    }

    /// Retransmits an unacknowledged 2xx when it is due. Returns false once it has timed out.
    pub(in crate::sip::call) fn resend_2xx(
        &self,
        peer: &mut PeerSide,
        now: Instant,
        out: &mut Vec<Output>,
    ) -> bool {
        let Some(awaited) = &mut peer.awaited_ack else { return true };
        if now >= awaited.timeout_at {
            return false;
        }
        if now >= awaited.resend_at {
            awaited.interval = (awaited.interval * 2).min(self.timers.t2);
            awaited.resend_at = now + awaited.interval;
            self.send(
                awaited.response.clone(),
                Hop::ReplyTo(awaited.reply_to),
                Purpose::BestEffort,
                out,
            );
        }
        true
    }

    pub(in crate::sip::call) fn terminate_unacknowledged(
        &mut self,
        dialog: Dialog,
        mut peer: PeerSide,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let is_initial = peer.awaited_ack.take().is_some_and(|awaited| awaited.is_initial);
        let request = if is_initial { "INVITE" } else { "re-INVITE" };
        let mut termination = Termination::new(TerminationKind::LocalBye);
        termination.text = format!("the peer never acknowledged our answer to its {request}");
        self.terminate(dialog, peer, termination, Some(TIMER_EXPIRY), now, out);
    }

    pub(in crate::sip::call) fn on_request(
        &mut self,
        request: &Message,
        method: Method,
        reply_to: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        if let Some(reply) = self.last_reply.as_ref().filter(|reply| reply.is_for(request))
            && !matches!(method, Method::Ack | Method::Cancel)
        {
            self.send(reply.bytes.clone(), Hop::ReplyTo(reply_to), Purpose::BestEffort, out);
            return;
        }
        if let Some(invite) = self.inbound_invite.as_ref().filter(|invite| invite.owns(request))
            && !matches!(self.stage, Stage::Ringing(_))
        {
            if let Some(response) = invite.response(request) {
                self.send(response, Hop::ReplyTo(reply_to), Purpose::BestEffort, out);
            }
            return;
        }
        let is_confirming = matches!(self.stage, Stage::Confirming(_));
        let (dialog, peer) = match &mut self.stage {
            Stage::Ringing(_) => return self.on_ringing_request(request, reply_to, now, out),
            Stage::Confirming(confirming) => (&confirming.dialog, &mut confirming.peer),
            Stage::Talking(talking) => (&talking.dialog, &mut talking.peer),
            Stage::Terminating(terminating) => (&terminating.dialog, &mut terminating.peer),
            Stage::Inviting(_) => return self.on_early_request(request, method, reply_to, out),
            Stage::Terminated => return self.reject_unknown_call(request, method, reply_to, out),
        };
        if !dialog.owns(request) {
            return self.reject_unknown_call(request, method, reply_to, out);
        }
        match method {
            Method::Ack if is_confirming => return self.on_first_ack(request, now, out),
            Method::Ack => return self.on_ack(request, out),
            Method::Cancel => {
                // The request to cancel already has its final response (§9.2).
                let ok = self.response(request, 200, "OK").finish();
                return self.send(ok, Hop::ReplyTo(reply_to), Purpose::BestEffort, out);
            }
            _ => {}
        }
        if peer.cseq.is_some_and(|last| request.cseq() <= last) {
            let rejection = self.response(request, 500, "Request Out Of Order").finish();
            return self.send(rejection, Hop::ReplyTo(reply_to), Purpose::BestEffort, out);
        }
        peer.cseq = Some(request.cseq());
        peer.learn_capabilities(request);
        if let Stage::Talking(talking) = &mut self.stage {
            // The request shows that the peer still has the call.
            talking.probe = None;
        }
        let unsupported = options::unsupported(request.headers("Require"), &SUPPORTED_OPTIONS);
        if let Some(unsupported) = unsupported.filter(|_| method != Method::Bye) {
            let rejection = self.response(request, 420, "Bad Extension");
            return self.reply(
                request,
                rejection.header("Unsupported", unsupported).finish(),
                reply_to,
                out,
            );
        }
        match method {
            Method::Bye => self.on_bye(request, reply_to, out),
            Method::Invite | Method::Update if is_confirming => {
                self.reply(
                    request,
                    self.response(request, 491, "Request Pending").finish(),
                    reply_to,
                    out,
                );
            }
            Method::Invite | Method::Update => self.on_offer(request, method, reply_to, now, out),
            // No provisional response is unacknowledged after the answer (RFC 3262 §3).
            Method::Prack => self.reject_unknown_call(request, method, reply_to, out),
            Method::Refer if self.invite.is_phone => self.on_refer(request, reply_to, now, out),
            Method::Ack
            | Method::Cancel
            | Method::Info
            | Method::Options
            | Method::Refer
            | Method::Notify
            | Method::Register
            | Method::Subscribe
            | Method::Other => self.on_other_request(request, reply_to, out),
        }
    }

    /// Responds to a request that does not change the session, in an early or confirmed dialog. The
    /// response is never 481, which would end the dialog (RFC 5057 §5.1).
    pub(in crate::sip::call) fn on_other_request(
        &mut self,
        request: &Message,
        reply_to: Target,
        out: &mut Vec<Output>,
    ) {
        let response = match request.cseq_method() {
            Method::Info => return self.on_info(request, reply_to, out),
            Method::Options => {
                self.response(request, 200, "OK").header("Accept", "application/sdp")
            }
            _ => self.response(request, 405, "Method Not Allowed"),
        };
        self.reply(request, response.header("Allow", self.invite.allow()).finish(), reply_to, out);
    }

    fn on_bye(&mut self, request: &Message, reply_to: Target, out: &mut Vec<Output>) {
        let ok = self.response(request, 200, "OK").finish();
        self.reply(request, ok, reply_to, out);
        match std::mem::replace(&mut self.stage, Stage::Terminated) {
            // Both sides hung up at once, and our BYE was first.
            Stage::Terminating(terminating) => self.report_end(terminating.termination, out),
            Stage::Confirming(Confirming { bye: Some(bye), .. }) => {
                self.report_end(bye.termination, out)
            }
            _ => {
                let reason = Reason::from_headers(request.headers("Reason"));
                out.push(Output::StopMedia);
                self.report_end(
                    Termination {
                        kind: TerminationKind::RemoteBye,
                        sip_code: None,
                        q850: reason.q850,
                        text: termination_text(reason.text.unwrap_or_default()),
                        retry_after_s: None,
                    },
                    out,
                );
            }
        }
    }

    /// Handles a request in an early dialog of our INVITE.
    fn on_early_request(
        &mut self,
        request: &Message,
        method: Method,
        reply_to: Target,
        out: &mut Vec<Output>,
    ) {
        let Stage::Inviting(inviting) = &mut self.stage else { return };
        // A callee may not send BYE before it answers (RFC 3261 §15). ACK, CANCEL and PRACK match
        // no transaction.
        let is_allowed =
            !matches!(method, Method::Bye | Method::Ack | Method::Cancel | Method::Prack);
        let early = inviting.early_dialogs.owner_of(request).filter(|_| is_allowed);
        let Some(early) = early else {
            return self.reject_unknown_call(request, method, reply_to, out);
        };
        if early.peer.cseq.is_some_and(|last| request.cseq() <= last) {
            let rejection = self.response(request, 500, "Request Out Of Order").finish();
            return self.send(rejection, Hop::ReplyTo(reply_to), Purpose::BestEffort, out);
        }
        early.peer.cseq = Some(request.cseq());
        early.peer.learn_capabilities(request);
        if let Some(unsupported) =
            options::unsupported(request.headers("Require"), &SUPPORTED_OPTIONS)
        {
            let rejection = self.response(request, 420, "Bad Extension");
            return self.reply(
                request,
                rejection.header("Unsupported", unsupported).finish(),
                reply_to,
                out,
            );
        }
        if !matches!(method, Method::Invite | Method::Update) {
            return self.on_other_request(request, reply_to, out);
        }
        // Our INVITE (RFC 3261 §14.2) or its offer (RFC 3311 §5.2) is not answered yet.
        if method == Method::Invite || (request.sdp().is_some() && !early.has_final_sdp) {
            let rejection = self.response(request, 491, "Request Pending").finish();
            return self.reply(request, rejection, reply_to, out);
        }
        let (answer, early_media) = match request.sdp() {
            Some(offer) => match answer_offer(offer, &mut self.session) {
                Ok((negotiated, answer)) => {
                    early.negotiated = Some(negotiated);
                    (Some(answer), Some(negotiated))
                }
                Err(error) => return self.reject_offer(request, &error, reply_to, out),
            },
            None => (None, None),
        };
        early.dialog.refresh_target(request);
        let ok = self.ok_response(request).finish_with_sdp(answer.as_deref());
        self.reply(request, ok, reply_to, out);
        out.extend(early_media.map(Output::EarlyMedia));
    }

    /// Handles a re-INVITE or UPDATE: hold, a new address, another codec, or a session refresh.
    fn on_offer(
        &mut self,
        request: &Message,
        method: Method,
        reply_to: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let Stage::Talking(talking) = &mut self.stage else {
            return self.reject_unknown_call(request, method, reply_to, out);
        };
        let starts_negotiation = request.sdp().is_some() || method == Method::Invite;
        let has_pending_offer = talking.has_pending_reinvite()
            || talking.peer.awaited_ack.as_ref().is_some_and(|awaited| awaited.has_offer);
        if starts_negotiation && has_pending_offer {
            // Our own offer is not answered yet (RFC 3261 §14.2, RFC 3311 §5.2).
            let rejection = self.response(request, 491, "Request Pending").finish();
            return self.reply(request, rejection, reply_to, out);
        }
        let decision =
            session_timer::negotiate(self.timer_params.as_ref(), talking.timer.as_ref(), request);
        let (timer_headers, timer) = match decision {
            TimerDecision::Accept { headers, timer } => (headers, timer),
            TimerDecision::TooSmall(min_s) => {
                let rejection = self.response(request, 422, "Session Interval Too Small");
                let rejection = rejection.header("Min-SE", min_s).finish();
                return self.reply(request, rejection, reply_to, out);
            }
            TimerDecision::Unsupported => {
                let rejection = self.response(request, 420, "Bad Extension");
                let rejection = rejection.header("Unsupported", options::TIMER).finish();
                return self.reply(request, rejection, reply_to, out);
            }
        };
        let has_offer = request.sdp().is_none() && method == Method::Invite;
        let (sdp, renegotiated) = match request.sdp() {
            Some(offer) => match answer_offer(offer, &mut self.session) {
                Ok((negotiated, answer)) => (Some(answer), Some(negotiated)),
                Err(error) => return self.reject_offer(request, &error, reply_to, out),
            },
            None => (has_offer.then(|| self.session.offer()), None),
        };
        talking.dialog.refresh_target(request);
        if let Some(timer) = timer {
            talking.timer = Some(session_timer::start_timer(timer, &self.timers, now));
        }
        let mut ok = self.ok_response(request);
        for (name, value) in timer_headers {
            ok = ok.header(name, value);
        }
        let ok = ok.finish_with_sdp(sdp.as_deref());
        self.reply(request, ok.clone(), reply_to, out);
        let Stage::Talking(talking) = &mut self.stage else { return };
        if method == Method::Invite {
            talking.peer.awaited_ack =
                Some(AwaitedAck::new(request, ok, reply_to, has_offer, &self.timers, now));
        }
        if let Some(negotiated) = renegotiated {
            talking.negotiated = Some(negotiated);
            out.push(Output::MediaChanged(negotiated));
        }
    }

    /// Starts the 2xx to a request that may change the session or the remote target.
    pub(in crate::sip::call) fn ok_response(&self, request: &Message) -> Composer {
        self.with_contact(self.response(request, 200, "OK"))
    }

    /// Adds our Contact and capabilities.
    pub(in crate::sip::call) fn with_contact(&self, message: Composer) -> Composer {
        message
            .header("Contact", self.invite.local.contact(&self.invite.contact_user))
            .header("Allow", self.invite.allow())
            .optional_header("Supported", self.invite.supported())
    }

    fn reject_offer(
        &mut self,
        request: &Message,
        error: &SdpError,
        reply_to: Target,
        out: &mut Vec<Output>,
    ) {
        let rejection = self
            .response(request, 488, "Not Acceptable Here")
            .header("Warning", format_args!("399 yunling \"{error}\""));
        self.reply(request, rejection.finish(), reply_to, out);
    }

    fn on_ack(&mut self, request: &Message, out: &mut Vec<Output>) {
        let Stage::Talking(talking) = &mut self.stage else { return };
        let awaited = talking.peer.awaited_ack.take_if(|awaited| awaited.cseq == request.cseq());
        if awaited.is_some_and(|awaited| awaited.has_offer)
            && let Some(negotiated) =
                request.sdp().and_then(|sdp| accept_answer(sdp, &self.session).ok())
        {
            talking.negotiated = Some(negotiated);
            out.push(Output::MediaChanged(negotiated));
        }
    }

    fn on_info(&mut self, request: &Message, reply_to: Target, out: &mut Vec<Output>) {
        let content_type = request.header("Content-Type").unwrap_or_default();
        let key = dtmf::parse_info(content_type, request.body());
        let response = if key.is_some() || request.body().is_empty() {
            self.response(request, 200, "OK").finish()
        } else {
            self.response(request, 415, "Unsupported Media Type")
                .header("Accept", "application/dtmf-relay, application/dtmf")
                .finish()
        };
        self.reply(request, response, reply_to, out);
        if let (Some(key), Stage::Talking(_)) = (key, &self.stage) {
            out.push(Output::Dtmf(key));
        }
    }

    fn reject_unknown_call(
        &mut self,
        request: &Message,
        method: Method,
        reply_to: Target,
        out: &mut Vec<Output>,
    ) {
        if method != Method::Ack {
            let rejection = self.response(request, 481, "Call/Transaction Does Not Exist").finish();
            self.send(rejection, Hop::ReplyTo(reply_to), Purpose::BestEffort, out);
        }
    }

    pub(in crate::sip::call) fn response(
        &self,
        request: &Message,
        status: u16,
        phrase: &str,
    ) -> Composer {
        Composer::response(request, status, phrase, &self.invite.ids.tag)
            .header("User-Agent", &self.invite.local.user_agent)
    }

    /// Sends a response and stores it for retransmissions of the request.
    pub(in crate::sip::call) fn reply(
        &mut self,
        request: &Message,
        bytes: Bytes,
        reply_to: Target,
        out: &mut Vec<Output>,
    ) {
        self.last_reply = Some(SentReply::new(request, bytes.clone()));
        self.send(bytes, Hop::ReplyTo(reply_to), Purpose::BestEffort, out);
    }
}
