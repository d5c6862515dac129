//! One call, inbound or outbound, from the INVITE to the last response: a pure
//! machine. Messages, timers and the platform's wishes go in; what to send and what happened come
//! out as [`Output`]s, in order.
//!
//! ```text
//! Inviting ──2xx──▶ Talking ──BYE──▶ Leaving ──▶ Over
//!    │  └────3xx–6xx, nothing, transport lost────▶ │
//!    └─2xx after our CANCEL, or no common media──▶ Leaving
//! ```
//! An inbound call starts at `Ringing` instead (`uas`), and waits in `Confirming` if it needs the
//! ACK. `Talking` and `Leaving` (`established`) serve both directions.
//!
//! [`Output::Ended`] comes exactly once. The machine may live on behind it as a guard: a CANCEL
//! that waits for a sign of life, a BYE that nobody answered yet ([`Call::is_over`]).
//!
//! Within `Inviting` each branch of the call has an early dialog of its own (`early`); within
//! `Talking` a session timer runs (`session_timer`) and is refreshed (`refreshing`).

mod errands;
mod established;
mod output;
mod remains;
#[cfg(test)]
mod tests;
mod uac;
mod uas;

use std::net::IpAddr;
use std::time::Instant;

use bytes::Bytes;
use yunling_switch_contract::{HangUpWhy, Termination, TerminationKind};

use super::authorizer::Authorizer;
use super::dialog::Dialog;
use super::fields::session_expires::delta_seconds;
use super::fields::{Reason, UriParts, options};
use super::invite::Invite;
use super::stack::{Message, Method, Start, Target};
use super::timers::Timers;
use super::transaction::ClientTransaction;
use crate::sdp::{Agreement, Session};
use errands::Errands;
use established::identity::Identity;
use established::leaving::Leaving;
use established::probe::Probe;
use established::refreshing::{Refresh, Reinvite};
use established::requests::AwaitedAck;
pub(crate) use established::session_timer::MOST_RAISES;
use established::session_timer::{Clock, Terms};
pub(crate) use output::{Hop, Output, Purpose, Sending};
pub(crate) use remains::{Late, Remains};
use remains::{SentAck, SentReply};
use uac::inviting::{Attempts, Inviting};
use uas::confirming::{Confirming, DeferredBye};
use uas::ringing::Ringing;
pub(crate) use uas::screening::{Status, screen};
use uas::transaction::FinishedInvite;
pub(crate) use uas::transaction::InviteServer;

/// See the module's head.
#[derive(Debug)]
pub(crate) struct Call {
    invite: Invite,
    trunk: Target,
    timers: Timers,
    session: Session,
    authorizer: Authorizer,
    /// Absent: no session timer.
    terms: Option<Terms>,
    acks: Vec<SentAck>,
    /// The last of them, while it waits to be sent.
    held: Option<HeldAck>,
    last_reply: Option<SentReply>,
    /// The INVITE of an inbound call.
    received: Option<FinishedInvite>,
    /// The last re-INVITE of ours.
    reinvite: Option<Reinvite>,
    errands: Errands,
    transfer: Option<established::transfer::Transfer>,
    /// The P-Asserted-Identity to send after the answer.
    next_identity: Option<String>,
    stage: Stage,
    reported: bool,
    /// The peer's Contact or route may not lead to it, so requests go to the trunk as well.
    doubts_route: bool,
}

/// The ACK of an answer that is being stored.
#[derive(Debug)]
struct HeldAck {
    bytes: Bytes,
    hop: Hop,
    /// It is sent then at the latest.
    until: Instant,
}

#[derive(Debug)]
enum Stage {
    Inviting(Inviting),
    Ringing(Box<Ringing>),
    Confirming(Confirming),
    Talking(Talking),
    Leaving(Leaving),
    Over,
}

/// Answered, nobody has hung up.
#[derive(Debug)]
struct Talking {
    dialog: Dialog,
    peer: PeerSide,
    /// What is sent and taken at present.
    agreement: Agreement,
    /// Absent: no session timer.
    clock: Option<Clock>,
    /// A refresh under way.
    refresh: Option<Box<Refresh>>,
    /// Waits to be sent with a refresh of its own.
    identity: Option<Identity>,
    probe: Option<Box<Probe>>,
}

/// What the peer sent us within the dialog.
#[derive(Debug, Default)]
struct PeerSide {
    cseq: Option<u32>,
    awaited_ack: Option<AwaitedAck>,
    /// Its Allow names UPDATE.
    takes_update: bool,
}

impl PeerSide {
    /// Takes what a message says of the methods that its sender takes, if it says it.
    fn learn(&mut self, message: &Message) {
        if message.header("Allow").is_some() {
            self.takes_update = options::names(message.headers("Allow"), Method::Update.as_str());
        }
    }
}

/// ACKs that are kept to be sent again: more than the repetitions of an INVITE and the branches of
/// any network. Beyond, branches that answer too are not even acknowledged, so that a peer that
/// invents them costs nothing.
const MOST_ACKS: usize = 32;

impl Call {
    /// Begins the call: the INVITE is among the outputs.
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

    /// A call that has not started. [`Call::accept`] makes it an inbound call.
    pub(crate) fn new(
        invite: Invite,
        trunk: Target,
        authorizer: Authorizer,
        session: Session,
        timers: Timers,
    ) -> Self {
        let terms = Terms::of(invite.session_timer);
        Self {
            invite,
            trunk,
            timers,
            session,
            authorizer,
            terms,
            acks: Vec::new(),
            held: None,
            last_reply: None,
            reinvite: None,
            errands: Errands::default(),
            stage: Stage::Over,
            reported: false,
            doubts_route: false,
            received: None,
            transfer: None,
            next_identity: None,
        }
    }

    /// Nothing is left to be done, not even in the background.
    pub(crate) fn is_over(&self) -> bool {
        matches!(self.stage, Stage::Over) && self.errands.is_empty()
    }

    /// Whether our INVITE has had no response at all.
    pub(crate) fn is_unanswered(&self) -> bool {
        matches!(&self.stage, Stage::Inviting(inviting) if inviting.is_unanswered())
    }

    /// Whether a request is in the established dialog.
    pub(crate) fn owns(&self, request: &Message) -> bool {
        self.dialog().is_some_and(|dialog| dialog.owns(request))
    }

    /// Where a copy of a request to `hop` must go, if anywhere.
    pub(crate) fn second_hop(&self, hop: &Hop) -> Option<Hop> {
        let Hop::Uri { uri, usual, otherwise } = hop else { return None };
        let is_private =
            |ip: IpAddr| matches!(ip.to_canonical(), IpAddr::V4(ip) if ip.is_private());
        let uri = UriParts::parse(uri)?;
        let is_behind_nat =
            uri.host.parse().is_ok_and(is_private) && !is_private(otherwise.address.ip());
        let is_trunk = uri.host.parse() == Ok(otherwise.address.ip())
            && uri.port.unwrap_or(usual.usual_port()) == otherwise.address.port();
        ((self.doubts_route || is_behind_nat) && !is_trunk).then_some(Hop::Known(*otherwise))
    }

    /// The answer to our INVITE or BYE would come over the connection that it left by.
    pub(crate) fn hangs_on_connection(&self) -> bool {
        match self.stage {
            Stage::Inviting(_) => !self.reported,
            Stage::Leaving(_) => true,
            Stage::Ringing(_) | Stage::Confirming(_) | Stage::Talking(_) | Stage::Over => false,
        }
    }

    /// A message with this call's Call-ID; `back` is where its sender takes responses.
    pub(crate) fn on_message(
        &mut self,
        message: &Message,
        back: Target,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        let status = match message.start() {
            Start::Request(method) => {
                // The peer goes on within the dialog, and so do we.
                self.acknowledge(out);
                return self.on_request(message, *method, back, now, out);
            }
            Start::Response { status, .. } => *status,
        };
        if self.authorizer.is_foreign(status, back) {
            out.push(Output::ForeignChallenge(back.address));
            return;
        }
        match message.cseq_method() {
            Method::Invite => self.on_invite_response(message, status, now, out),
            Method::Cancel => self.on_cancel_response(message, status),
            Method::Bye => self.on_bye_response(message, status, now, out),
            Method::Prack => self.on_prack_response(message, status, now, out),
            Method::Update => self.on_refresh_response(message, status, now, out),
            Method::Options => self.on_probe_response(message, status, out),
            Method::Notify if status >= 200 => self.errands.on_response(message),
            Method::Ack
            | Method::Refer
            | Method::Notify
            | Method::Info
            | Method::Register
            | Method::Other => {}
        }
    }

    /// The platform wants the leg to end. Idempotent.
    pub(crate) fn on_hang_up(&mut self, why: HangUpWhy, now: Instant, out: &mut Vec<Output>) {
        match std::mem::replace(&mut self.stage, Stage::Over) {
            Stage::Inviting(inviting) => self.cancel(inviting, why, now, out),
            Stage::Ringing(ringing) => self.decline(ringing, why, now, out),
            Stage::Talking(Talking { dialog, peer, .. })
            | Stage::Confirming(Confirming { dialog, peer, bye: None, .. }) => {
                let reason = super::fields::reason::of_hang_up(why);
                let termination = Termination::new(TerminationKind::LocalBye);
                self.leave(dialog, peer, termination, Some(reason), now, out);
            }
            stage => self.stage = stage,
        }
    }

    /// The answer is stored: its ACK leaves, if it was not sent before.
    pub(crate) fn acknowledge(&mut self, out: &mut Vec<Output>) {
        if let Some(HeldAck { bytes, hop, .. }) = self.held.take() {
            self.send(bytes, hop, Purpose::Reply, out);
        }
    }

    /// When [`Call::on_time`] wants to be called next.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        let stage = match &self.stage {
            Stage::Inviting(inviting) => inviting.deadline(self.reported),
            Stage::Ringing(ringing) => ringing.deadline(),
            Stage::Confirming(confirming) => confirming.deadline(self.reported),
            Stage::Talking(talking) => talking.deadline(),
            Stage::Leaving(leaving) => leaving.deadline(self.reported),
            Stage::Over => None,
        };
        let held = self.held.as_ref().map(|ack| ack.until);
        [self.errands.deadline(), stage, held].into_iter().flatten().min()
    }

    /// Runs the timers that are due.
    pub(crate) fn on_time(&mut self, now: Instant, out: &mut Vec<Output>) {
        self.errands.on_time(&self.timers, now, out);
        if self.held.as_ref().is_some_and(|ack| ack.until <= now) {
            self.acknowledge(out);
        }
        match std::mem::replace(&mut self.stage, Stage::Over) {
            Stage::Inviting(inviting) => self.inviting_on_time(inviting, now, out),
            Stage::Ringing(ringing) => self.ringing_on_time(ringing, now, out),
            Stage::Confirming(confirming) => self.confirming_on_time(confirming, now, out),
            Stage::Leaving(leaving) => self.leaving_on_time(leaving, now, out),
            Stage::Talking(talking) => self.talking_on_time(talking, now, out),
            Stage::Over => {}
        }
    }

    /// Something could not be sent.
    pub(crate) fn on_send_failed(
        &mut self,
        purpose: Purpose,
        why: &str,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        match (&mut self.stage, purpose) {
            // A repetition that fails is no worse than one that is lost.
            (Stage::Inviting(inviting), Purpose::Invite) if inviting.is_first_sending() => {
                let mut termination = Termination::new(TerminationKind::Unreachable);
                termination.text = shortened(why);
                self.end(termination, out);
                self.stage = Stage::Over;
            }
            (Stage::Leaving(leaving), Purpose::Bye) => {
                let termination = leaving.termination.clone();
                self.end(termination, out);
                self.stage = Stage::Over;
            }
            (Stage::Talking(talking), Purpose::Refresh) => {
                talking.refresh_not_sent(&self.timers, now)
            }
            _ => {}
        }
    }

    /// The connection that the INVITE left by is gone for good ([`Call::wants_reconnection`]). The
    /// phone may ring all the same: it is cancelled over a new connection, behind the report. A trunk
    /// that had said nothing to this INVITE may be passed over; one that had may be ringing somebody.
    /// A BYE goes over a new one by itself.
    pub(crate) fn on_connection_lost(&mut self, now: Instant, out: &mut Vec<Output>) {
        if matches!(self.stage, Stage::Leaving(_)) {
            return self.on_bye_lost(out);
        }
        let Stage::Inviting(inviting) = &self.stage else { return };
        if self.reported {
            return;
        }
        let kind = if inviting.invite_is_proceeding() {
            TerminationKind::ConnectionLost
        } else {
            TerminationKind::Unreachable
        };
        let mut termination = Termination::new(kind);
        termination.text = "the connection was lost".to_owned();
        self.end(termination, out);
        self.on_hang_up(HangUpWhy::PlatformFault, now, out);
    }

    /// The engine gives this leg up (a fault of its own): one CANCEL or BYE, whatever comes of it.
    pub(crate) fn abandon(&mut self, now: Instant, out: &mut Vec<Output>) {
        self.reported = true;
        self.on_hang_up(HangUpWhy::PlatformFault, now, out);
        out.retain(|output| matches!(output, Output::Send(_)));
    }

    /// What must be answered for a while after the call.
    pub(crate) fn into_remains(self) -> Remains {
        let mut acks = self.acks;
        acks.extend(self.reinvite.and_then(Reinvite::into_ack));
        Remains::new(acks, self.last_reply, self.received)
    }

    /// Completes the set-up, in either direction.
    fn establish(
        &mut self,
        dialog: Dialog,
        peer: PeerSide,
        agreement: Agreement,
        clock: Option<Clock>,
        now: Instant,
        out: &mut Vec<Output>,
    ) {
        out.push(Output::Answered { dialog: Box::new(dialog.state().clone()), agreement });
        self.stage = Stage::Talking(Talking {
            dialog,
            peer,
            agreement,
            clock,
            refresh: None,
            identity: None,
            probe: None,
        });
        self.schedule_identity(now);
    }

    fn end(&mut self, termination: Termination, out: &mut Vec<Output>) {
        if !self.reported {
            self.reported = true;
            out.push(Output::Ended(termination));
        }
    }

    fn send(&self, bytes: Bytes, hop: Hop, purpose: Purpose, out: &mut Vec<Output>) {
        out.push(Output::Send(Sending { bytes, hop, purpose }));
    }

    /// Ends a dialog that another branch of the INVITE made beside ours (§13.2.2.4).
    fn refuse_fork(&mut self, answer: &Message, now: Instant, out: &mut Vec<Output>) {
        if self.acks.len() >= MOST_ACKS {
            return;
        }
        let mut dialog = Dialog::of_answer(&self.invite, answer, self.trunk);
        let hop = dialog.hop();
        let ack = dialog.ack(answer.cseq(), &[]);
        self.remember_ack(answer, ack.clone(), hop.clone());
        self.send(ack, hop.clone(), Purpose::Reply, out);
        let bye = dialog.bye(&[], None);
        self.send(bye.clone(), hop.clone(), Purpose::Reply, out);
        let transaction =
            ClientTransaction::other(bye, self.trunk.is_reliable(), &self.timers, now);
        self.errands.add(Method::Bye, dialog, transaction);
    }

    /// The dialog that the call has, once it was answered.
    fn dialog(&self) -> Option<&Dialog> {
        match &self.stage {
            Stage::Talking(talking) => Some(&talking.dialog),
            Stage::Leaving(leaving) => Some(&leaving.dialog),
            Stage::Confirming(confirming) => Some(&confirming.dialog),
            Stage::Inviting(_) | Stage::Ringing(_) | Stage::Over => None,
        }
    }

    fn remember_ack(&mut self, response: &Message, bytes: Bytes, hop: Hop) {
        let to_tag = response.tag_of_to().unwrap_or_default().to_owned();
        if self.acks.len() < MOST_ACKS {
            self.acks.push(SentAck { cseq: response.cseq(), to_tag, bytes, hop });
        }
    }
}

/// How a final response ended a leg.
pub(crate) fn termination_of(kind: TerminationKind, response: &Message) -> Termination {
    let reason = Reason::from_headers(response.headers("Reason"));
    let (sip_code, phrase) = match response.start() {
        Start::Response { status, phrase } => (Some(*status), phrase.as_str()),
        Start::Request(_) => (None, ""),
    };
    // Elsewhere it says when the callee can be reached (§20.33), which is no matter of the trunk's.
    let retry_after = response.header("Retry-After").filter(|_| sip_code == Some(503));
    Termination {
        kind,
        sip_code,
        q850: reason.q850,
        text: shortened(reason.text.unwrap_or(phrase)),
        retry_after_s: retry_after.and_then(delta_seconds),
    }
}

/// At most the 128 characters that a termination may carry, on one line.
fn shortened(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).take(128).collect()
}
