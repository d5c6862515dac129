//! Starts a leg's call, and records how the trunk responded to an outbound one.

use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Instant;

use ipnet::IpNet;
use yunling_switch_contract::{
    Accept, Dial, DialPhone, HangUpReason, Peer, Resume, Source, Termination, TerminationKind,
};

use super::{Leg, Phone};
use crate::engine::inbound::PendingInvite;
use crate::engine::registry::{HangUpLatch, Registry};
use crate::engine::stats;
use crate::media::Latching;
use crate::sdp::Session;
use crate::sip::authorizer::Authorizer;
use crate::sip::call::Call;
use crate::sip::fields::Via;
use crate::sip::invite::Invite;
use crate::sip::stack::ConnectedServer;

/// The command that starts a leg.
pub(in crate::engine) enum Setup {
    Dial(Box<Dial>),
    DialPhone(Box<DialPhone>),
    Accept(Box<Accept>, Box<PendingInvite>),
    Resume(Box<Resume>),
}

impl Leg {
    pub(super) async fn set_up(&mut self, mut setup: Setup, hang_up: &HangUpLatch) {
        let reservation = match &mut setup {
            Setup::Dial(dial) => dial.port.take(),
            Setup::DialPhone(_) | Setup::Accept(..) | Setup::Resume(_) => None,
        };
        let (leg, owner) = (self.reporter.leg.clone(), self.reporter.owner);
        let rtp_address = match self.core.media.open_with(leg, owner, reservation) {
            Ok(media) => self.media.insert(media).local_addr(),
            Err(error) => {
                if let Setup::Accept(_, pending) = setup {
                    tokio::spawn(pending.refuse(Arc::clone(&self.core), 503));
                } else if let Setup::Resume(resume) = setup {
                    // The call is restored only for its BYE, which names no media address.
                    Box::pin(self.resume(*resume, ([0; 4], 0).into())).await;
                }
                return self.abandon(TerminationKind::NoCapacity, &error.to_string()).await;
            }
        };
        match setup {
            Setup::Dial(dial) => self.dial(&dial, rtp_address, hang_up).await,
            Setup::Resume(resume) => Box::pin(self.resume(*resume, rtp_address)).await,
            Setup::DialPhone(dial) => self.dial_phone(*dial, 0).await,
            Setup::Accept(accept, pending) => self.accept(*accept, *pending, rtp_address).await,
        }
    }

    async fn accept(&mut self, accept: Accept, pending: PendingInvite, rtp_address: SocketAddr) {
        let (core, server) = (Arc::clone(&self.core), pending.server);
        let (dialog, reply_to) = (server.dialog(), server.reply_to());
        self.inbox = Some(pending.inbox);
        self.trace = core.tracer.follow(&dialog.call_id, accept.owner, &accept.leg, 0);
        let peer = accept.peer.as_ref();
        let via_port = server.request().header("Via").and_then(|via| Via::parse(via)?.port);
        let peer_target =
            peer.map_or(reply_to, |peer| core.stack.fallback_target(reply_to, via_port, peer));
        (self.peer_target, self.inbound_flow) =
            (Some(peer_target), Some(reply_to).filter(|reply_to| reply_to.is_reliable()));
        let ids = core.ids.inbound(&accept.leg, &dialog);
        let mut srtp = peer.map(|peer| peer.srtp).unwrap_or_default();
        if let Source::Phone(id) = pending.source {
            srtp = core.sink.phone_srtp(&id);
            self.phone = Some(Phone::new(self, id, &ids, reply_to));
        }
        let credentials = peer.and_then(|peer| peer.credentials.clone());
        let servers = [reply_to.address.ip().to_canonical()].into();
        let authorizer = Authorizer::new(credentials, servers, ids.cnonce.clone());
        let session = Session::new(ids.session_id(), rtp_address, accept.codecs).with_srtp(srtp);
        self.latching = peer.map(latching).unwrap_or_default();
        let invite =
            Invite::inbound(ids, &dialog, peer, core.stack.local_endpoint_for_source(&reply_to));
        let mut out = Vec::new();
        let call =
            self.call.insert(Call::new(invite, peer_target, authorizer, session, core.timers));
        call.accept(server, Instant::now(), &mut out);
        self.apply_outputs(out).await;
    }

    async fn dial(&mut self, dial: &Dial, rtp_address: SocketAddr, hang_up: &HangUpLatch) {
        let core = Arc::clone(&self.core);
        self.peer = Some(Box::new(dial.peer.clone()));
        // Nothing has been sent yet, so a hang-up ends the leg immediately.
        let connect_result = {
            let srv_seed = core.ids.for_attempt(&dial.leg, dial.attempt).srv_seed();
            let mut connect = pin!(core.stack.connect_trunk(&dial.peer, srv_seed));
            loop {
                tokio::select! {
                    biased;
                    () = hang_up.abandoned.cancelled() => break Err(HangUpReason::PlatformFault),
                    reason = hang_up.requested() => break Err(reason),
                    reached = &mut connect => break Ok(reached),
                    Some(command) = self.commands.recv() => self.on_command(command),
                }
            }
        };
        let ConnectedServer { target: trunk, local_endpoint, lost_token, servers } =
            match connect_result {
                Ok(Ok(reached)) => reached,
                Ok(Err(error)) => {
                    return self.end_with(TerminationKind::Unreachable, &error.to_string()).await;
                }
                Err(HangUpReason::NoReply | HangUpReason::RingTimeout) => {
                    return self.end_with(TerminationKind::NoReply, "").await;
                }
                Err(_) => return self.end_with(TerminationKind::Cancelled, "").await,
            };
        let mut invite = Invite::new(
            &core.ids,
            &dial.leg,
            dial.attempt,
            &dial.peer,
            (&dial.to, &dial.from),
            local_endpoint,
        );
        invite.max_forwards = dial.max_forwards;
        invite.routes = core.trunks.service_route(&dial.peer.name);
        self.inbox = Some(Registry::open_inbox(&core.registry, &invite.ids.call_id));
        let call_id = &invite.ids.call_id;
        self.trace = core.tracer.follow(call_id, dial.owner, &dial.leg, dial.attempt);
        (self.peer_target, self.connection_lost) = (Some(trunk), lost_token);
        self.dialled_at = Instant::now();
        let credentials = dial.peer.credentials.clone();
        let authorizer = Authorizer::new(credentials, servers, invite.ids.cnonce.clone());
        let session = Session::new(invite.ids.session_id(), rtp_address, dial.codecs.clone())
            .with_srtp(dial.peer.srtp);
        self.latching = latching(&dial.peer);
        let mut out = Vec::new();
        self.call = Some(Call::start(
            invite,
            trunk,
            authorizer,
            session,
            core.timers,
            self.dialled_at,
            &mut out,
        ));
        self.apply_outputs(out).await;
    }

    /// Avoids a failed server for the next calls, if its trunk has others (RFC 3263 §4.3).
    ///
    /// A server that did not respond, or whose first response was 503, is avoided for a few
    /// seconds. One that sent Retry-After is avoided for that long, and the platform sees the
    /// Retry-After only if no other server is available.
    pub(super) async fn mark_server_failed(&self, termination: &mut Termination) {
        let (Some(trunk), Some(peer)) = (&self.peer_target, &self.peer) else { return };
        let stack = &self.core.stack;
        if let Some(seconds) = termination.retry_after_s {
            stack.mark_failed_for(self.core.timers.one_second * seconds, trunk);
            if stack.has_healthy_server(peer, 0).await {
                termination.retry_after_s = None;
            }
            return;
        }
        let has_timed_out = termination.kind == TerminationKind::NoReply;
        if !self.replied && (has_timed_out || termination.sip_code == Some(503)) {
            stack.mark_failed(trunk);
        }
    }

    pub(super) fn note_first_reply(&mut self) {
        if !std::mem::replace(&mut self.replied, true) && self.peer.is_some() {
            stats::first_reply(self.dialled_at.elapsed());
        }
    }
}

pub(super) fn latching(peer: &Peer) -> Latching {
    let ranges = peer.media_from.iter().filter_map(|(ip, prefix)| IpNet::new(*ip, *prefix).ok());
    Latching { ranges: ranges.collect(), relatch: peer.relatch }
}
