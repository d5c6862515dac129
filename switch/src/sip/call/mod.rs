//! The pure state machine of one inbound or outbound call, from the INVITE to the last response. It
//! takes messages, timers and platform commands, and emits ordered [`Output`]s.
//!
//! ```text
//! Inviting ──2xx──▶ Talking ──BYE──▶ Terminating ──▶ Terminated
//!    │  └────3xx–6xx, timeout, transport lost────────▶ │
//!    └─2xx after our CANCEL, or no common media──▶ Terminating
//! ```
//! An inbound call starts at `Ringing` instead (`uas`), and waits in `Confirming` if it needs the
//! ACK. `Talking` and `Terminating` (`established`) serve both directions. A call that is taken
//! over from another process starts at `Talking`, without media (`resuming`).
//!
//! [`Output::Ended`] is emitted exactly once. The machine may run on afterwards, for a CANCEL that
//! awaits a provisional response or a BYE without a response ([`Call::is_finished`]).
//!
//! In `Inviting`, each branch of the call has its own early dialog (`early`). In `Talking`, a
//! session timer runs (`session_timer`) and is refreshed (`refreshing`).

mod background_requests;
mod established;
mod output;
mod retransmit_cache;
mod termination;
#[cfg(test)]
mod tests;
mod uac;
mod uas;

use std::net::IpAddr;
use std::time::Instant;

use background_requests::BackgroundRequests;
use bytes::Bytes;
use established::identity::IdentityUpdate;
use established::probe::Probe;
use established::refreshing::{Refresh, Reinvite};
use established::requests::AwaitedAck;
use established::resuming::Resuming;
pub(crate) use established::session_timer::MAX_INTERVAL_RAISES;
use established::session_timer::{RunningSessionTimer, SessionTimerParams};
use established::terminating::Terminating;
pub(crate) use output::{Hop, OutgoingMessage, Output, Purpose};
pub(crate) use retransmit_cache::{LateAction, RetransmitCache};
use retransmit_cache::{SentAck, SentReply};
pub(crate) use termination::termination_from;
use termination::termination_text;
use uac::inviting::{Attempts, Inviting};
use uas::confirming::{Confirming, DeferredBye};
use uas::ringing::Ringing;
use uas::transaction::FinishedInvite;
pub(crate) use uas::transaction::InviteServer;
pub(crate) use uas::validation::{Status, validate_invite};
use yunling_switch_contract::{HangUpReason, Termination, TerminationKind};

use super::authorizer::Authorizer;
use super::dialog::Dialog;
use super::fields::{UriParts, options};
use super::invite::Invite;
use super::stack::{Message, Method, StartLine, Target};
use super::timers::Timers;
use super::transaction::ClientTransaction;
use crate::sdp::{NegotiatedMedia, Session};

/// The SIP state machine of one call.
#[derive(Debug)]
pub(crate) struct Call {
    invite: Invite,
    trunk: Target,
    timers: Timers,
    session: Session,
    authorizer: Authorizer,
    /// `None` if the session timer is off.
    timer_params: Option<SessionTimerParams>,
    acks: Vec<SentAck>,
    /// The newest ACK, while it waits to be sent.
    held_ack: Option<HeldAck>,
    last_reply: Option<SentReply>,
    /// The INVITE of an inbound call.
    inbound_invite: Option<FinishedInvite>,
    /// The peer placed the call, with this process or an earlier one.
    is_inbound: bool,
    /// A hash of the parts of the last reported dialog that can become outdated.
    reported_dialog: u64,
    /// Our last re-INVITE.
    reinvite: Option<Reinvite>,
    background_requests: BackgroundRequests,
    transfer: Option<established::transfer::Transfer>,
    /// The P-Asserted-Identity to send after the answer.
    next_identity: Option<String>,
    stage: Stage,
    end_reported: bool,
    /// The peer's Contact or route may be unreachable, so requests are also sent to the trunk.
    route_may_be_unreachable: bool,
}

/// The ACK for a 2xx, held while the platform stores the answer.
#[derive(Debug)]
struct HeldAck {
    bytes: Bytes,
    hop: Hop,
    send_by: Instant,
}

#[derive(Debug)]
enum Stage {
    Inviting(Inviting),
    Ringing(Box<Ringing>),
    Confirming(Confirming),
    Talking(Talking),
    Terminating(Terminating),
    Terminated,
}

/// The state of an answered call that neither side has hung up.
#[derive(Debug)]
struct Talking {
    dialog: Dialog,
    peer: PeerSide,
    /// `None` until a resumed call has media again.
    negotiated: Option<NegotiatedMedia>,
    resuming: Option<Box<Resuming>>,
    /// `None` if the session timer is off.
    timer: Option<RunningSessionTimer>,
    /// The refresh in progress.
    refresh: Option<Box<Refresh>>,
    /// An identity update that waits to be sent in its own refresh.
    identity: Option<IdentityUpdate>,
    probe: Option<Box<Probe>>,
}

impl Talking {
    fn new(
        dialog: Dialog,
        peer: PeerSide,
        negotiated: Option<NegotiatedMedia>,
        timer: Option<RunningSessionTimer>,
    ) -> Self {
        Self {
            dialog,
            peer,
            negotiated,
            resuming: None,
            timer,
            refresh: None,
            identity: None,
            probe: None,
        }
    }
}

/// The peer's state within the dialog.
#[derive(Debug, Default)]
struct PeerSide {
    cseq: Option<u32>,
    awaited_ack: Option<AwaitedAck>,
    /// The peer's Allow lists UPDATE.
    supports_update: bool,
}

impl PeerSide {
    /// Records the peer's methods if the message has an Allow header.
    fn learn_capabilities(&mut self, message: &Message) {
        if message.header("Allow").is_some() {
            self.supports_update =
                options::contains(message.headers("Allow"), Method::Update.as_str());
        }
    }
}

/// The maximum number of ACKs stored for retransmission, more than any real call's INVITE retries
/// and forks. Further forks that answer are not acknowledged, so a peer that invents them costs
/// nothing.
const MAX_ACKS: usize = 32;

impl Call {
    /// Starts an outbound call and emits its INVITE.
    pub(crate) fn start(
        invite: Invite,
        trunk: Target,
        authorizer: Authorizer,
        session: Session,
        timers: Timers,
        now: Instant,
        out: &mut Vec<Output>,
    ) -> Self {
        let mut call = Self::new(invite, trunk, authorizer, session, timers);
        call.send_invite(1, Attempts::default(), now, out);
        call
    }

    /// Creates a call that has not started. [`Call::accept`] makes it an inbound call.
    pub(crate) fn new(
        invite: Invite,
        trunk: Target,
        authorizer: Authorizer,
        session: Session,
        timers: Timers,
    ) -> Self {
        let timer_params = SessionTimerParams::from_setting(invite.session_timer);
        Self {
            invite,
            trunk,
            timers,
            session,
            authorizer,
            timer_params,
            acks: Vec::new(),
            held_ack: None,
            last_reply: None,
            reinvite: None,
            background_requests: BackgroundRequests::default(),
            stage: Stage::Terminated,
            end_reported: false,
            route_may_be_unreachable: false,
            inbound_invite: None,
            is_inbound: false,
            reported_dialog: 0,
            transfer: None,
            next_identity: None,
        }
    }

    /// Whether the call has terminated and has no background requests left.
    pub(crate) fn is_finished(&self) -> bool {
        matches!(self.stage, Stage::Terminated) && self.background_requests.is_empty()
    }

    /// Whether our INVITE has had no response at all.
    pub(crate) fn has_no_response(&self) -> bool {
        matches!(&self.stage, Stage::Inviting(inviting) if inviting.has_no_response())
    }

    /// Whether a request is in the established dialog.
    pub(crate) fn owns(&self, request: &Message) -> bool {
        self.dialog().is_some_and(|dialog| dialog.owns(request))
    }

    /// Returns a second destination for a request to `hop`, if it needs one.
    pub(crate) fn second_hop(&self, hop: &Hop) -> Option<Hop> {
        let Hop::Uri { uri, default_transport, fallback } = hop else { return None };
        let is_private =
            |ip: IpAddr| matches!(ip.to_canonical(), IpAddr::V4(ip) if ip.is_private());
        let uri = UriParts::parse(uri)?;
        let is_behind_nat =
            uri.host.parse().is_ok_and(is_private) && !is_private(fallback.address.ip());
        let is_trunk = uri.host.parse() == Ok(fallback.address.ip())
            && uri.port.unwrap_or(default_transport.default_port()) == fallback.address.port();
        ((self.route_may_be_unreachable || is_behind_nat) && !is_trunk)
            .then_some(Hop::Known(*fallback))
    }

    /// Whether a pending INVITE or BYE expects its response on the connection that carried it.
    pub(crate) fn depends_on_connection(&self) -> bool {
        match self.stage {
            Stage::Inviting(_) => !self.end_reported,
            Stage::Terminating(_) => true,
            Stage::Ringing(_) | Stage::Confirming(_) | Stage::Talking(_) | Stage::Terminated => {
                false
            }
        }
    }

    /// Handles a message with this call's Call-ID. `reply_to` is where responses to it go.
    pub(crate) fn on_message(
        &mut self,
        message: &Message,
        reply_to: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let status = match message.start_line() {
            StartLine::Request(method) => {
                // The peer is using the dialog, so stop holding the ACK.
                self.acknowledge(out);
                self.on_request(message, *method, reply_to, now, out);
                return self.finish_resuming(out);
            }
            StartLine::Response { status, .. } => *status,
        };
        if self.authorizer.is_foreign_challenge(status, reply_to) {
            out.push(Output::ChallengeFromUnknownHost(reply_to.address));
            return;
        }
        match message.cseq_method() {
            Method::Invite => self.on_invite_response(message, status, now, out),
            Method::Cancel => self.on_cancel_response(message, status),
            Method::Bye => self.on_bye_response(message, status, now, out),
            Method::Prack => self.on_prack_response(message, status, now, out),
            Method::Update => self.on_refresh_response(message, status, now, out),
            Method::Options => self.on_probe_response(message, status, out),
            Method::Notify if status >= 200 => self.background_requests.on_response(message),
            Method::Ack
            | Method::Refer
            | Method::Notify
            | Method::Info
            | Method::Register
            | Method::Subscribe
            | Method::Other => {}
        }
    }

    /// Ends the leg at the platform's request. Idempotent.
    pub(crate) fn on_hang_up(&mut self, cause: HangUpReason, now: Instant, out: &mut Vec<Output>) {
        if self.resume_deadline().is_some() {
            // Waiting for the BYE's response could exceed the deadline.
            self.report_end(Termination::new(TerminationKind::LocalBye), out);
        }
        match std::mem::replace(&mut self.stage, Stage::Terminated) {
            Stage::Inviting(inviting) => self.cancel(inviting, cause, now, out),
            Stage::Ringing(ringing) => self.decline(ringing, cause, now, out),
            Stage::Talking(Talking { dialog, peer, .. })
            | Stage::Confirming(Confirming { dialog, peer, bye: None, .. }) => {
                let reason = super::fields::reason::hang_up_reason(cause);
                let termination = Termination::new(TerminationKind::LocalBye);
                self.terminate(dialog, peer, termination, Some(reason), now, out);
            }
            stage => self.stage = stage,
        }
    }

    /// Sends the held ACK, if any. Called once the answer is stored.
    pub(crate) fn acknowledge(&mut self, out: &mut Vec<Output>) {
        if let Some(HeldAck { bytes, hop, .. }) = self.held_ack.take() {
            self.send(bytes, hop, Purpose::BestEffort, out);
        }
    }

    /// Returns when [`Call::on_timer`] is next due.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        let stage = match &self.stage {
            Stage::Inviting(inviting) => inviting.deadline(self.end_reported),
            Stage::Ringing(ringing) => ringing.deadline(),
            Stage::Confirming(confirming) => confirming.deadline(self.end_reported),
            Stage::Talking(talking) => talking.deadline(),
            Stage::Terminating(terminating) => terminating.deadline(self.end_reported),
            Stage::Terminated => None,
        };
        let held_ack = self.held_ack.as_ref().map(|ack| ack.send_by);
        [self.background_requests.deadline(), stage, held_ack].into_iter().flatten().min()
    }

    /// Runs the timers that are due.
    pub(crate) fn on_timer(&mut self, now: Instant, out: &mut Vec<Output>) {
        self.background_requests.on_timer(&self.timers, now, out);
        if self.held_ack.as_ref().is_some_and(|ack| ack.send_by <= now) {
            self.acknowledge(out);
        }
        match std::mem::replace(&mut self.stage, Stage::Terminated) {
            Stage::Inviting(inviting) => self.inviting_on_timer(inviting, now, out),
            Stage::Ringing(ringing) => self.ringing_on_timer(ringing, now, out),
            Stage::Confirming(confirming) => self.confirming_on_timer(confirming, now, out),
            Stage::Terminating(terminating) => self.terminating_on_timer(terminating, now, out),
            Stage::Talking(talking) => self.talking_on_timer(talking, now, out),
            Stage::Terminated => {}
        }
    }

    /// Handles a failure to send a message.
    pub(crate) fn on_send_failed(
        &mut self,
        purpose: Purpose,
        error: &str,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        match (&mut self.stage, purpose) {
            // A retransmission that fails is treated as a lost one.
            (Stage::Inviting(inviting), Purpose::Invite) if inviting.is_first_transmission() => {
                let mut termination = Termination::new(TerminationKind::Unreachable);
                termination.text = termination_text(error);
                self.report_end(termination, out);
                self.stage = Stage::Terminated;
            }
            (Stage::Terminating(terminating), Purpose::Bye) => {
                let termination = terminating.termination.clone();
                self.report_end(termination, out);
                self.stage = Stage::Terminated;
            }
            (Stage::Talking(talking), Purpose::Refresh) => {
                talking.on_refresh_send_failed(&self.timers, now)
            }
            _ => {}
        }
    }

    /// Handles the final loss of the INVITE's connection (see [`Call::wants_reconnection`]). The
    /// callee may still be ringing, so the call is cancelled over a new connection after its end is
    /// reported. Failover is allowed only if the trunk had not responded to this INVITE. A BYE is
    /// resent over a new connection.
    pub(crate) fn on_connection_lost(&mut self, now: Instant, out: &mut Vec<Output>) {
        if matches!(self.stage, Stage::Terminating(_)) {
            return self.on_bye_lost(out);
        }
        let Stage::Inviting(inviting) = &self.stage else { return };
        if self.end_reported {
            return;
        }
        let kind = if inviting.invite_is_proceeding() {
            TerminationKind::ConnectionLost
        } else {
            TerminationKind::Unreachable
        };
        let mut termination = Termination::new(kind);
        termination.text = "the connection was lost".to_owned();
        self.report_end(termination, out);
        self.on_hang_up(HangUpReason::PlatformFault, now, out);
    }

    /// Abandons the leg after an engine fault. Sends one CANCEL or BYE and ignores the result.
    pub(crate) fn abandon(&mut self, now: Instant, out: &mut Vec<Output>) {
        self.end_reported = true;
        self.on_hang_up(HangUpReason::PlatformFault, now, out);
        out.retain(|output| matches!(output, Output::Send(_)));
    }

    /// Returns the messages that may have to be retransmitted after the call has ended.
    pub(crate) fn into_retransmit_cache(self) -> RetransmitCache {
        let mut acks = self.acks;
        acks.extend(self.reinvite.and_then(Reinvite::into_ack));
        RetransmitCache::new(acks, self.last_reply, self.inbound_invite)
    }

    /// Completes the set-up, in either direction.
    fn establish(
        &mut self,
        dialog: Dialog,
        peer: PeerSide,
        negotiated: NegotiatedMedia,
        timer: Option<RunningSessionTimer>,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        self.stage = Stage::Talking(Talking::new(dialog, peer, Some(negotiated), timer));
        self.report_answer(negotiated, out);
        self.schedule_identity(now);
    }

    fn report_end(&mut self, termination: Termination, out: &mut Vec<Output>) {
        if !self.end_reported {
            self.end_reported = true;
            out.push(Output::Ended(termination));
        }
    }

    fn send(&self, bytes: Bytes, hop: Hop, purpose: Purpose, out: &mut Vec<Output>) {
        out.push(Output::Send(OutgoingMessage { bytes, hop, purpose }));
    }

    /// Ends an extra dialog created by another fork of the INVITE (§13.2.2.4).
    fn end_extra_fork(&mut self, answer: &Message, now: Instant, out: &mut Vec<Output>) {
        if self.acks.len() >= MAX_ACKS {
            return;
        }
        let mut dialog = Dialog::from_response(&self.invite, answer, self.trunk);
        let hop = dialog.hop();
        let ack = dialog.ack(answer.cseq(), &[]);
        self.remember_ack(answer, ack.clone(), hop.clone());
        self.send(ack, hop.clone(), Purpose::BestEffort, out);
        let bye = dialog.bye(&[], None);
        self.send(bye.clone(), hop.clone(), Purpose::BestEffort, out);
        let transaction =
            ClientTransaction::non_invite(bye, self.trunk.is_reliable(), &self.timers, now);
        self.background_requests.add(Method::Bye, dialog, transaction);
    }

    /// Returns the dialog, once the call is answered.
    fn dialog(&self) -> Option<&Dialog> {
        match &self.stage {
            Stage::Talking(talking) => Some(&talking.dialog),
            Stage::Terminating(terminating) => Some(&terminating.dialog),
            Stage::Confirming(confirming) => Some(&confirming.dialog),
            Stage::Inviting(_) | Stage::Ringing(_) | Stage::Terminated => None,
        }
    }

    fn remember_ack(&mut self, response: &Message, bytes: Bytes, hop: Hop) {
        let to_tag = response.to_tag().unwrap_or_default().to_owned();
        if self.acks.len() < MAX_ACKS {
            self.acks.push(SentAck { cseq: response.cseq(), to_tag, bytes, hop });
        }
    }
}
