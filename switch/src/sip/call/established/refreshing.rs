//! Our session refreshes (RFC 4028 §7.4, §10), and the expiry of a session that is not refreshed. A
//! refresh is an UPDATE if the peer supports it (RFC 3311), or else a re-INVITE that changes
//! nothing (RFC 3261 §14.1).

use std::time::{Duration, Instant};

use bytes::Bytes;
use yunling_switch_contract::{Refresher, Termination, TerminationKind};

use super::identity::IdentityUpdate;
use super::probe::Probe;
use super::requests::AwaitedAck;
use super::session_timer::RunningSessionTimer;
use crate::sdp::accept_answer;
use crate::sip::authorizer::AuthTries;
use crate::sip::call::{
    Call, Hop, MAX_INTERVAL_RAISES, Message, Output, Purpose, SentAck, Stage, Talking,
    termination_from,
};
use crate::sip::fields::reason::TIMER_EXPIRY;
use crate::sip::fields::session_expires::delta_seconds;
use crate::sip::stack::Method;
use crate::sip::timers::Timers;
use crate::sip::transaction::{ClientTransaction, TimerAction};

/// A refresh in progress.
#[derive(Debug)]
pub(in crate::sip::call) struct Refresh {
    method: Method,
    cseq: u32,
    transaction: ClientTransaction,
    resent: bool,
    auth_tries: AuthTries,
    interval_raises: u32,
    /// Set if the refresh was sent for this identity update instead of the session timer.
    identity: Option<IdentityUpdate>,
}

/// Our re-INVITE. Its final response is always acknowledged, even if late or retransmitted.
#[derive(Debug)]
pub(in crate::sip::call) struct Reinvite {
    cseq: u32,
    failure_ack: Bytes,
    hop: Hop,
    authorization: Vec<(&'static str, String)>,
    ack: Option<SentAck>,
}

impl Reinvite {
    /// Returns its ACK, if one was sent.
    pub(in crate::sip::call) fn into_ack(self) -> Option<SentAck> {
        self.ack
    }
}

impl Talking {
    /// Returns when [`Call::talking_on_timer`] is next due.
    pub(in crate::sip::call) fn deadline(&self) -> Option<Instant> {
        let ack = self.peer.awaited_ack.as_ref().map(AwaitedAck::deadline);
        let refresh = match &self.refresh {
            Some(refresh) => refresh.transaction.deadline(),
            None => self.refresh_due(),
        };
        let expiry = self.timer.as_ref().map(RunningSessionTimer::expires_at);
        let probe = self.probe.as_deref().map(Probe::deadline);
        let resume = self.resuming.as_ref().map(|resuming| resuming.deadline);
        [ack, refresh, expiry, probe, resume].into_iter().flatten().min()
    }

    /// Returns when the next refresh is due, if it may be sent. A re-INVITE must wait while the
    /// peer's INVITE is unacknowledged (RFC 3261 §14.1).
    fn refresh_due(&self) -> Option<Instant> {
        if let Some(resuming) = &self.resuming {
            return self.peer.awaited_ack.is_none().then_some(resuming.send_at);
        }
        let identity = self.identity.as_ref().map(|identity| identity.due_at);
        let due = self
            .timer
            .as_ref()
            .and_then(RunningSessionTimer::refresh_at)
            .into_iter()
            .chain(identity)
            .min()?;
        (self.peer.supports_update || self.peer.awaited_ack.is_none()).then_some(due)
    }

    /// Whether our re-INVITE awaits its final response.
    pub(in crate::sip::call) fn has_pending_reinvite(&self) -> bool {
        self.refresh.as_ref().is_some_and(|refresh| refresh.method == Method::Invite)
    }

    /// Handles a failure to send a refresh. A retransmission that fails is treated as a lost one.
    pub(in crate::sip::call) fn on_refresh_send_failed(&mut self, timers: &Timers, now: Instant) {
        match self.refresh.take_if(|refresh| !refresh.resent).map(|refresh| refresh.identity) {
            Some(Some(identity)) => self.retry_identity(identity, now + timers.t2),
            Some(None) => self.retry(timers, now),
            None => {}
        }
    }

    /// Schedules a retry after a failure that specifies no delay.
    fn retry(&mut self, timers: &Timers, now: Instant) {
        if let Some(timer) = &mut self.timer {
            timer.retry_after(Duration::MAX, timers.one_second * 5, now);
        }
    }

    fn retry_after(&mut self, wait: Duration, timers: &Timers, now: Instant) {
        if let Some(timer) = &mut self.timer {
            timer.retry_after(wait, timers.one_second, now);
        }
    }
}

impl Call {
    /// Runs the session timer and the pending refresh. Returns the stage, or `None` if the call has
    /// left it.
    pub(in crate::sip::call) fn session_on_timer(
        &mut self,
        mut talking: Talking,
        now: Instant,
        out: &mut Vec<Output>,
    ) -> Option<Talking> {
        if let Some(timer) = talking.timer.as_ref().filter(|timer| now >= timer.expires_at()) {
            let text = match timer.refresher() {
                Refresher::Us => "the session refresh timed out",
                Refresher::Peer => "the peer did not refresh the session in time",
            };
            self.expire(talking, None, text, now, out);
            return None;
        }
        let due = talking.refresh_due().is_some_and(|due| due <= now);
        match &mut talking.refresh {
            Some(refresh) => match refresh.transaction.on_timer(&self.timers, now) {
                TimerAction::TimedOut if refresh.identity.is_some() => talking.refresh = None,
                TimerAction::TimedOut => {
                    self.expire(talking, None, "the session refresh got no response", now, out);
                    return None;
                }
                TimerAction::Retransmit => {
                    refresh.resent = true;
                    let bytes = refresh.transaction.request().clone();
                    self.send(bytes, talking.dialog.hop(), Purpose::Refresh, out);
                }
                TimerAction::Wait => {}
            },
            None if due => {
                let identity = talking.identity.take_if(|identity| identity.due_at <= now);
                self.send_refresh(&mut talking, AuthTries::default(), 0, identity, now, out);
            }
            None => {}
        }
        Some(talking)
    }

    fn send_refresh(
        &mut self,
        talking: &mut Talking,
        tries: AuthTries,
        raises: u32,
        identity: Option<IdentityUpdate>,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let method = match &mut talking.resuming {
            Some(resuming) => {
                resuming.send_at = now + self.timers.t1;
                Method::Invite
            }
            None if talking.peer.supports_update => Method::Update,
            None => Method::Invite,
        };
        let dialog = &mut talking.dialog;
        let authorization = self.authorizer.headers(method.as_str(), dialog.request_uri());
        let mut request = dialog
            .next_request(method, &authorization)
            .header("Contact", self.invite.local.contact(&self.invite.contact_user))
            .header("Allow", self.invite.allow())
            .optional_header("Supported", self.invite.supported())
            .optional_header(
                "P-Asserted-Identity",
                identity.as_ref().map(|identity| &identity.header),
            );
        if let (Some(params), Some(timer)) = (&self.timer_params, &talking.timer) {
            for (name, value) in params.refresh_headers(timer) {
                request = request.header(name, value);
            }
        }
        let (cseq, hop) = (dialog.state().local_cseq, dialog.hop());
        let reliable = self.trunk.is_reliable();
        let (request, transaction) = if method == Method::Invite {
            // The same description with the same version changes nothing (RFC 3264 §8).
            let request = request.finish_with_sdp(Some(&self.session.current_description()));
            self.reinvite = Some(Reinvite {
                cseq,
                failure_ack: dialog.failure_ack(cseq),
                hop: hop.clone(),
                authorization,
                ack: None,
            });
            let transaction =
                ClientTransaction::invite(request.clone(), reliable, &self.timers, now);
            (request, transaction)
        } else {
            let request = request.finish();
            let transaction =
                ClientTransaction::non_invite(request.clone(), reliable, &self.timers, now);
            (request, transaction)
        };
        self.send(request, hop, Purpose::Refresh, out);
        talking.refresh = Some(Box::new(Refresh {
            method,
            cseq,
            transaction,
            resent: false,
            auth_tries: tries,
            interval_raises: raises,
            identity,
        }));
    }

    /// Handles a response whose branch matches our re-INVITE.
    pub(in crate::sip::call) fn on_reinvite_response(
        &mut self,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        if status >= 200 && !self.acknowledge_reinvite(response, status, out) {
            return;
        }
        self.on_refresh_response(response, status, now, out);
    }

    /// Acknowledges a final response to the re-INVITE. Returns true if it is the first.
    fn acknowledge_reinvite(
        &mut self,
        response: &Message,
        status: u16,
        out: &mut Vec<Output>,
    ) -> bool {
        let Some(mut reinvite) = self.reinvite.take_if(|ours| ours.cseq == response.cseq()) else {
            // The ACK for an earlier re-INVITE was lost.
            if let Some(dialog) = self.dialog() {
                let ack = match status {
                    ..300 => dialog.ack(response.cseq(), &[]),
                    _ => dialog.failure_ack(response.cseq()),
                };
                self.send(ack, dialog.hop(), Purpose::BestEffort, out);
            }
            return false;
        };
        let is_first = reinvite.ack.is_none();
        let ack = match (reinvite.ack.take(), self.dialog()) {
            (Some(sent), _) => sent,
            (None, Some(dialog)) => {
                let (bytes, hop) = if status < 300 {
                    (dialog.ack(reinvite.cseq, &reinvite.authorization), dialog.hop())
                } else {
                    (reinvite.failure_ack.clone(), reinvite.hop.clone())
                };
                let to_tag = response.to_tag().unwrap_or_default().to_owned();
                SentAck { cseq: reinvite.cseq, to_tag, bytes, hop }
            }
            (None, None) => return false,
        };
        self.send(ack.bytes.clone(), ack.hop.clone(), Purpose::BestEffort, out);
        reinvite.ack = Some(ack);
        self.reinvite = Some(reinvite);
        is_first
    }

    /// Handles a response to our UPDATE or re-INVITE, after any ACK has been sent.
    pub(in crate::sip::call) fn on_refresh_response(
        &mut self,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let method = response.cseq_method();
        let is_pending = match &self.stage {
            Stage::Talking(Talking { dialog, refresh: Some(refresh), .. }) => {
                refresh.method == method
                    && refresh.cseq == response.cseq()
                    && dialog.matches_response(response, method)
            }
            _ => false,
        };
        if !is_pending {
            return;
        }
        if let Stage::Talking(Talking { refresh: Some(refresh), .. }) = &mut self.stage
            && status < 200
        {
            return refresh.transaction.on_provisional(&self.timers);
        }
        let Stage::Talking(mut talking) = std::mem::replace(&mut self.stage, Stage::Terminated)
        else {
            return;
        };
        if let Some(mut refresh) = talking.refresh.take() {
            match (status, refresh.identity.take()) {
                (..300, _) => self.on_refresh_succeeded(&mut talking, response, now, out),
                (_, Some(identity)) => {
                    self.on_identity_failed(&mut talking, identity, response, status, now);
                }
                (408 | 481, None) if talking.resuming.is_none() => {
                    let text = "the peer did not recognise the call at the session refresh";
                    return self.expire(talking, Some(response), text, now, out);
                }
                _ => self.on_refresh_failed(&mut talking, *refresh, response, status, now, out),
            }
        }
        if talking.resuming.is_some() && talking.refresh.is_none() {
            return self.on_resume_response(talking, response, status, now, out);
        }
        self.stage = Stage::Talking(talking);
    }

    fn on_refresh_succeeded(
        &mut self,
        talking: &mut Talking,
        response: &Message,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        talking.dialog.refresh_target(response);
        talking.peer.learn_capabilities(response);
        if let (Some(params), Some(timer)) = (&self.timer_params, &mut talking.timer) {
            *timer = params.timer_after_refresh(response, timer, &self.timers, now);
        }
        // An unusable answer is ignored, because our offer changed nothing.
        if let Some(sdp) = response.sdp().filter(|_| response.cseq_method() == Method::Invite)
            && let Ok(mut negotiated) = accept_answer(sdp, &self.session)
            && let Some(previous) = talking.negotiated
        {
            if self.invite.is_phone {
                // Some phones answer `sendrecv` while on hold. Only their own request resumes the
                // call.
                negotiated.send &= previous.send;
            }
            if negotiated.telephone_event == previous.telephone_event {
                negotiated.alt_telephone_event = previous.alt_telephone_event;
            }
            if negotiated != previous {
                talking.negotiated = Some(negotiated);
                out.push(Output::MediaChanged(negotiated));
            }
        }
    }

    /// Schedules a retry. The session continues until it expires (RFC 4028 §7.4).
    fn on_refresh_failed(
        &mut self,
        talking: &mut Talking,
        refresh: Refresh,
        response: &Message,
        status: u16,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let Refresh { method, auth_tries: mut tries, interval_raises: raises, cseq, .. } = refresh;
        if self.authorizer.on_challenge(&mut tries, response, status).is_ok() {
            return self.send_refresh(talking, tries, raises, None, now, out);
        }
        match status {
            422 if raises < MAX_INTERVAL_RAISES => {
                let raised = match (&mut self.timer_params, &mut talking.timer) {
                    (Some(params), Some(timer)) => params.raise_for_refresh(response, timer),
                    _ => false,
                };
                if raised {
                    return self.send_refresh(talking, tries, raises + 1, None, now, out);
                }
                talking.retry(&self.timers, now);
            }
            // The peer's Allow listed UPDATE, but the peer does not support it.
            405 | 501 if method == Method::Update => {
                talking.peer.supports_update = false;
                if let Some(timer) = &mut talking.timer {
                    timer.refresh_now(now);
                }
            }
            491 => talking.retry_after(self.glare_wait(cseq), &self.timers, now),
            500 => match response.header("Retry-After").and_then(delta_seconds) {
                Some(wait_s) => {
                    talking.retry_after(self.timers.one_second * wait_s, &self.timers, now);
                }
                None => talking.retry(&self.timers, now),
            },
            _ => talking.retry(&self.timers, now),
        }
    }

    /// Returns the delay after a 491: 2.1 to 4 s in steps of 10 ms for the owner of the Call-ID
    /// (RFC 3261 §14.1). A hash replaces randomness, as the delay only has to vary and be unknown
    /// to the peer.
    pub(super) fn glare_wait(&self, cseq: u32) -> Duration {
        let hash = (self.invite.ids.session_id() ^ cseq).wrapping_mul(0x9E37_79B1) >> 16;
        // The side that does not own the Call-ID waits up to 2 s.
        let steps = if self.is_inbound { hash % 201 } else { 210 + hash % 191 };
        self.timers.one_second * steps / 100
    }

    fn expire(
        &mut self,
        talking: Talking,
        response: Option<&Message>,
        text: &str,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let kind = TerminationKind::SessionExpired;
        let mut termination =
            response.map_or_else(|| Termination::new(kind), |r| termination_from(kind, r));
        text.clone_into(&mut termination.text);
        self.terminate(talking.dialog, talking.peer, termination, Some(TIMER_EXPIRY), now, out);
    }
}
