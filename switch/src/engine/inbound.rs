//! Admits requests outside a dialog, and holds INVITEs until the platform accepts or refuses them.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};
use yunling_switch_contract::{
    Accept, IncomingId, MediaStats, RequestKind, RouteDecision, SessionTimer, Source, Termination,
    TerminationKind, UnroutedRequest,
};

use super::leg::{self, Setup, sleep_until_deadline};
use super::registry::LegReceivers;
use super::reporter::LegReporter;
use super::sip_sender::SipSender;
use super::{Core, Inbox, Registry, TraceGuard, lamps};
use crate::phones::Identity;
use crate::sip::call::{Hop, InviteServer, Output, Status, validate_invite};
use crate::sip::compose::{Composer, retry_later};
use crate::sip::fields::options::REPLACES;
use crate::sip::fields::uri::user_of;
use crate::sip::stack::{Message, Method, Target};

/// The limit on trunk INVITEs that wait for a decision or for the ACK of a refusal. More get 503.
const MAX_FROM_TRUNKS: usize = 2_048;
/// The same limit for phones, which must not use up the trunks' share.
const MAX_FROM_PHONES: usize = 512;
/// Seconds that the platform has to decide.
const DECISION_TIMEOUT_S: u32 = 10;

/// The INVITEs that wait for the platform.
pub(super) struct Inbound {
    waiting: Mutex<HashMap<IncomingId, oneshot::Sender<Decision>>>,
    next_id: AtomicU64,
    trunk_slots: Arc<Semaphore>,
    phone_slots: Arc<Semaphore>,
    /// Sends stateless responses, so that they cannot crowd out those of calls.
    sip_sender: Arc<SipSender>,
}

enum Decision {
    Accept(Box<Accept>, LegReceivers, LegReporter),
    Refuse(u16),
}

/// An INVITE that has no leg yet.
pub(super) struct PendingInvite {
    pub server: InviteServer,
    pub inbox: Inbox,
    pub source: Source,
    /// Replaces the dialled number.
    pickup: Option<String>,
    _trace: Option<TraceGuard>,
    _slot: OwnedSemaphorePermit,
}

impl Inbound {
    pub(super) fn new(sip_sender: Arc<SipSender>) -> Self {
        Self {
            waiting: Mutex::default(),
            next_id: AtomicU64::new(1),
            trunk_slots: Arc::new(Semaphore::new(MAX_FROM_TRUNKS)),
            phone_slots: Arc::new(Semaphore::new(MAX_FROM_PHONES)),
            sip_sender,
        }
    }

    pub(super) fn accept(
        &self,
        accept: Box<Accept>,
        receivers: LegReceivers,
        reporter: LegReporter,
    ) {
        if let Err(Decision::Accept(_, _, mut reporter)) =
            self.decide(accept.incoming, Decision::Accept(accept, receivers, reporter))
        {
            let text = "the INVITE was refused before it was accepted".to_owned();
            let termination = Termination {
                text,
                sip_code: Some(503),
                ..Termination::new(TerminationKind::Cancelled)
            };
            reporter.report_end(termination, MediaStats::default());
        }
    }

    pub(super) fn refuse(&self, id: IncomingId, code: u16) {
        let code = if (400..700).contains(&code) { code } else { 500 };
        let _decided_before = self.decide(id, Decision::Refuse(code));
    }

    fn decide(&self, id: IncomingId, decision: Decision) -> Result<(), Decision> {
        let decision_tx = self.waiting.lock().remove(&id);
        match decision_tx {
            Some(decision_tx) => decision_tx.send(decision),
            None => Err(decision),
        }
    }
}

/// Handles a request that belongs to no call, or returns it to be refused.
///
/// This runs in the socket's reader, so a CANCEL that follows an INVITE always finds its inbox.
pub(super) fn on_request(core: &Arc<Core>, request: Message, reply_to: Target) -> Option<Message> {
    let source = request.source(reply_to);
    let identity = request.uri_of("From").and_then(Identity::parse);
    if let Some(identity) = &identity {
        core.registrar.on_message(&identity.phone, source);
    }
    match (request.cseq_method(), &identity) {
        (Method::Register, Some(identity)) => {
            let request =
                route(core, request, source, RequestKind::Register(identity.phone.clone()))?;
            let (Ok(status) | Err(status)) = core.registrar.register(&request, identity, source);
            if status.code == 200 {
                let (call_id, now) = (request.call_id(), Instant::now());
                core.subscriptions.lock().on_registered(&identity.phone, call_id, source, now);
            }
            respond(core, &request, source, &status);
            return None;
        }
        (Method::Subscribe, Some(identity)) if !source.is_websocket() => {
            let is_ours = core.subscriptions.lock().contains(&identity.phone, &request);
            let purpose = RequestKind::Subscribe(identity.phone.clone());
            let request = if is_ours { request } else { route(core, request, source, purpose)? };
            let (Ok(status) | Err(status)) = lamps::subscribe(core, &request, identity, source);
            respond(core, &request, source, &status);
            return None;
        }
        (Method::Options, _)
            if request.to_tag().is_none()
                && core.available_until.lock().is_some_and(|until| until <= Instant::now())
                && !core.sources.matching(source).is_empty() =>
        {
            respond(core, &request, reply_to, &Status::new(503));
            return None;
        }
        // The platform places all calls of WebPhones.
        (Method::Invite, _) if request.to_tag().is_none() && !source.is_websocket() => {}
        _ => {
            let request = route(core, request, source, RequestKind::FollowUp)?;
            return defer_until_resumed(core, request, reply_to);
        }
    }
    let (trunks, policies): (Vec<_>, Vec<_>) = core.sources.matching(source).into_iter().unzip();
    let is_phone = |identity: &Identity| {
        trunks.is_empty() || !identity.is_ambiguous || core.sink.is_account(&identity.phone.account)
    };
    if let Some(identity) = identity.filter(is_phone) {
        let request = route(core, request, source, RequestKind::PhoneCall(identity.phone.clone()))?;
        match admit_phone_call(core, &request, &identity, source) {
            Ok(pickup) => {
                offer_to_platform(core, request, source, Source::Phone(identity.phone), pickup)
            }
            Err(status) => respond(core, &request, source, &status),
        }
        return None;
    }
    // The platform chooses the trunk, so it is enough that one of them could take the call.
    match policies
        .into_iter()
        .map(|(timer, srtp)| validate_invite(&request, timer, srtp, &[]))
        .reduce(Result::or)
    {
        Some(Ok(())) => {
            let to_user = request.uri_of("To").map(user_of).unwrap_or_default();
            let users = [user_of(&request.request_uri()), to_user];
            let purpose = RequestKind::TrunkCall { trunks: trunks.clone(), users };
            offer_to_platform(
                core,
                route(core, request, source, purpose)?,
                reply_to,
                Source::Trunks(trunks),
                None,
            );
        }
        Some(Err(status)) => respond(core, &request, reply_to, &status),
        // A starting node does not know its trunks yet.
        None if !core.has_trunks.load(Ordering::Acquire)
            && core.available_until.lock().is_some() =>
        {
            respond(core, &request, reply_to, &Status::new(503));
        }
        None => return Some(request),
    }
    None
}

/// Returns the request, unless its dialog may be about to be resumed and the trunk can retry it.
fn defer_until_resumed(core: &Core, request: Message, reply_to: Target) -> Option<Message> {
    let is_expected = core.resumes_until.lock().is_some_and(|until| Instant::now() < until);
    if is_expected
        && (!core.has_trunks.load(Ordering::Acquire)
            || !core.sources.matching(request.source(reply_to)).is_empty())
        && let Some(response) = retry_later(&request)
    {
        core.inbound.sip_sender.send_in_background(response, Hop::ReplyTo(reply_to));
        return None;
    }
    Some(request)
}

/// Checks a phone's INVITE. Returns the pickup number if it answers a ringing busy lamp.
fn admit_phone_call(
    core: &Core,
    invite: &Message,
    identity: &Identity,
    source: Target,
) -> Result<Option<String>, Status> {
    core.registrar.authenticate(invite, identity, source)?;
    let pickup = core.subscriptions.lock().pickup(&identity.phone, invite)?;
    let (srtp, replaces) =
        (core.sink.phone_srtp(&identity.phone), pickup.is_some().then_some(REPLACES));
    validate_invite(invite, SessionTimer::default(), srtp, replaces.as_slice())?;
    Ok(pickup)
}

/// Returns the request unless it is for another node.
fn route(core: &Core, request: Message, source: Target, purpose: RequestKind) -> Option<Message> {
    if source.is_websocket() {
        return Some(request);
    }
    let serialise = || request.to_text(|_| None).into_bytes();
    let decision = core.sink.route(&UnroutedRequest {
        call_id: request.call_id(),
        source: source.address,
        purpose,
        datagram: if source.is_reliable() { None } else { Some(&serialise) },
    });
    if decision == RouteDecision::Refused {
        respond(core, &request, source, &Status::new(503));
    }
    (decision == RouteDecision::Here).then_some(request)
}

/// Responds without keeping state (RFC 3261 §8.2.7).
fn respond(core: &Core, request: &Message, reply_to: Target, status: &Status) {
    let response = Composer::standard_response(request, status.code, &core.ids.tag_for(request));
    core.inbound
        .sip_sender
        .send_in_background(response.headers(&status.headers).finish(), Hop::ReplyTo(reply_to));
}

fn offer_to_platform(
    core: &Arc<Core>,
    invite: Message,
    reply_to: Target,
    source: Source,
    pickup: Option<String>,
) {
    let slots = match source {
        Source::Trunks(_) => &core.inbound.trunk_slots,
        Source::Phone(_) => &core.inbound.phone_slots,
    };
    let slot = Arc::clone(slots).try_acquire_owned().ok();
    let Some(slot) = slot.filter(|_| !core.draining.load(Ordering::Acquire)) else {
        return respond(core, &invite, reply_to, &Status::new(503));
    };
    let inbox = Registry::open_inbound(&core.registry, invite.call_id(), invite.from_tag());
    let trace = core.tracer.follow_pending(&invite);
    let (tag, mut out) = (core.ids.tag_for(&invite), Vec::new());
    let server = InviteServer::start(invite, reply_to, tag, core.timers, &mut out);
    let pending =
        Box::new(PendingInvite { server, inbox, source, pickup, _trace: trace, _slot: slot });
    tokio::spawn(pending.run(Arc::clone(core), out, Instant::now()));
}

impl PendingInvite {
    async fn run(mut self: Box<Self>, core: Arc<Core>, mut out: Vec<Output>, arrived: Instant) {
        send(&core, &mut out).await;
        let id = IncomingId(core.inbound.next_id.fetch_add(1, Ordering::Relaxed));
        let (sender, mut decision_rx) = oneshot::channel();
        core.inbound.waiting.lock().insert(id, sender);
        let mut incoming = self.server.to_incoming(id, self.source.clone(), arrived);
        incoming.request_user = self.pickup.take().unwrap_or(incoming.request_user);
        if !core.sink.incoming(incoming) {
            core.inbound.refuse(id, 503);
        }
        let mut deadline = Some(arrived + core.timers.one_second * DECISION_TIMEOUT_S);
        let decision = loop {
            tokio::select! {
                decision = &mut decision_rx => break decision.unwrap_or(Decision::Refuse(503)),
                () = self.step(&mut out) => send(&core, &mut out).await,
                () = sleep_until_deadline(deadline) => {
                    deadline = None;
                    core.inbound.refuse(id, 503);
                }
            }
        };
        match decision {
            Decision::Accept(accept, receivers, reporter) => {
                leg::spawn(core, Setup::Accept(accept, self), receivers, reporter)
            }
            Decision::Refuse(code) => self.refuse(core, code).await,
        }
    }

    /// Sends a failure response until it is acknowledged.
    pub(super) async fn refuse(mut self: Box<Self>, core: Arc<Core>, code: u16) {
        let (termination, mut out) = (Termination::new(TerminationKind::Rejected), Vec::new());
        self.server.reject(&Status::new(code), termination, Instant::now(), &mut out);
        while !self.server.is_finished() {
            send(&core, &mut out).await;
            self.step(&mut out).await;
        }
        self.inbox.close(self.server.retransmit_cache());
    }

    /// Handles the next message or timer. Safe to cancel.
    async fn step(&mut self, out: &mut Vec<Output>) {
        tokio::select! {
            Some(envelope) = self.inbox.recv() => {
                let (message, reply_to) = *envelope;
                let is_phone = matches!(self.source, Source::Phone(_));
                let reply_to = if is_phone { message.source(reply_to) } else { reply_to };
                self.server.on_message(&message, reply_to, Instant::now(), out);
            }
            () = sleep_until_deadline(self.server.deadline()) => self.server.on_timer(Instant::now(), out),
        }
    }
}

async fn send(core: &Core, out: &mut Vec<Output>) {
    for output in std::mem::take(out) {
        if let Output::Send(outgoing) = output {
            core.sip_sender.send_best_effort(outgoing.bytes, outgoing.hop).await;
        }
    }
}
