//! Starts a leg's call, and records how the trunk responded to an outbound one.

use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Instant;

use ipnet::IpNet;
use yunling_switch_contract::{
    Accept, Dial, DialPhone, HangUpWhy, Peer, Source, Termination, TerminationKind,
};

use super::{Leg, Phone};
use crate::engine::figures;
use crate::engine::inbound::Pending;
use crate::engine::registry::{HangUpLatch, Registry};
use crate::media::Latching;
use crate::sdp::Session;
use crate::sip::authorizer::Authorizer;
use crate::sip::call::Call;
use crate::sip::fields::Via;
use crate::sip::invite::Invite;
use crate::sip::stack::Reached;

/// How a leg begins.
pub(in crate::engine) enum Setup {
    Dial(Box<Dial>),
    DialPhone(Box<DialPhone>),
    Accept(Box<Accept>, Box<Pending>),
}

impl Leg {
    pub(super) async fn set_up(&mut self, mut setup: Setup, hang_up: &HangUpLatch) {
        let reservation = match &mut setup {
            Setup::Dial(dial) => dial.port.take(),
            Setup::DialPhone(_) | Setup::Accept(..) => None,
        };
        let (leg, owner) = (self.report.leg.clone(), self.report.owner);
        let local = match self.core.media.open_with(leg, owner, reservation) {
            Ok(media) => self.media.insert(media).local(),
            Err(error) => {
                if let Setup::Accept(_, pending) = setup {
                    tokio::spawn(pending.refuse(Arc::clone(&self.core), 503));
                }
                return self.end_with(TerminationKind::NoRoom, &error.to_string()).await;
            }
        };
        match setup {
            Setup::Dial(dial) => self.dial(&dial, local, hang_up).await,
            Setup::DialPhone(dial) => self.dial_phone(*dial, 0).await,
            Setup::Accept(accept, pending) => self.accept(*accept, *pending, local).await,
        }
    }

    async fn accept(&mut self, accept: Accept, pending: Pending, local: SocketAddr) {
        let (core, server) = (Arc::clone(&self.core), pending.server);
        let (dialog, back) = (server.dialog(), server.back());
        self.inbox = Some(pending.inbox);
        self.followed = core.tracer.follow(&dialog.call_id, accept.owner, &accept.leg, 0);
        let peer = accept.peer.as_ref();
        let via_port = server.request().header("Via").and_then(|via| Via::parse(via)?.port);
        let trunk = peer.map_or(back, |peer| core.stack.fallback(back, via_port, peer));
        (self.trunk, self.flow) = (Some(trunk), Some(back).filter(|back| back.is_reliable()));
        let ids = core.ids.inbound(&accept.leg, &dialog);
        if let Source::Phone(id) = pending.source {
            self.phone = Some(Phone::new(self, id, &ids, back));
        }
        let credentials = peer.and_then(|peer| peer.credentials.clone());
        let servers = [back.address.ip().to_canonical()].into();
        let authorizer = Authorizer::new(credentials, servers, ids.cnonce.clone());
        let session = Session::new(ids.session_id(), local, accept.codecs)
            .with_srtp(peer.map(|peer| peer.srtp).unwrap_or_default());
        self.latching = peer.map(latching).unwrap_or_default();
        let ours = Invite::inbound(ids, &dialog, peer, core.stack.party_for(&back));
        let mut out = Vec::new();
        let call = self.call.insert(Call::new(ours, trunk, authorizer, session, core.timers));
        call.accept(server, Instant::now(), &mut out);
        self.carry_out(out).await;
    }

    async fn dial(&mut self, dial: &Dial, local: SocketAddr, hang_up: &HangUpLatch) {
        let core = Arc::clone(&self.core);
        self.peer = Some(Box::new(dial.peer.clone()));
        // Nothing has left yet: a wish to hang up ends the leg on the spot.
        let prepared = {
            let lot = core.ids.of(&dial.leg, dial.attempt).lot();
            let mut reaching = pin!(core.stack.reach(&dial.peer, lot));
            loop {
                tokio::select! {
                    biased;
                    why = hang_up.asked() => break Err(why),
                    reached = &mut reaching => break Ok(reached),
                    Some(command) = self.commands.recv() => self.on_command(command),
                }
            }
        };
        let Reached { target: trunk, party, lost, servers } = match prepared {
            Ok(Ok(reached)) => reached,
            Ok(Err(error)) => {
                return self.end_with(TerminationKind::Unreachable, &error.to_string()).await;
            }
            Err(HangUpWhy::NoReply | HangUpWhy::RingTimeout) => {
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
            party,
        );
        invite.max_forwards = dial.max_forwards;
        invite.routes = core.trunks.service_route(&dial.peer.name);
        self.inbox = Some(Registry::open_inbox(&core.registry, &invite.ids.call_id));
        let call_id = &invite.ids.call_id;
        self.followed = core.tracer.follow(call_id, dial.owner, &dial.leg, dial.attempt);
        (self.trunk, self.lost) = (Some(trunk), lost);
        self.dialled_at = Instant::now();
        let credentials = dial.peer.credentials.clone();
        let authorizer = Authorizer::new(credentials, servers, invite.ids.cnonce.clone());
        let session = Session::new(invite.ids.session_id(), local, dial.codecs.clone())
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
        self.carry_out(out).await;
    }

    /// A server that was silent, or that answered 503 before all else, is left out of the next
    /// calls for some seconds, if its trunk has others (RFC 3263 §4.3); one that says for how long it
    /// takes none, for that time. The platform is told of it where there is no other.
    pub(super) async fn blame_server(&self, termination: &mut Termination) {
        let (Some(trunk), Some(peer)) = (&self.trunk, &self.peer) else { return };
        let stack = &self.core.stack;
        if let Some(seconds) = termination.retry_after_s {
            stack.shun_for(self.core.timers.second * seconds, trunk);
            if stack.has_fresh(peer, 0).await {
                termination.retry_after_s = None;
            }
            return;
        }
        let is_silent = termination.kind == TerminationKind::NoReply;
        if !self.replied && (is_silent || termination.sip_code == Some(503)) {
            stack.shun(trunk);
        }
    }

    pub(super) fn on_reply(&mut self) {
        if !std::mem::replace(&mut self.replied, true) && self.peer.is_some() {
            figures::first_reply(self.dialled_at.elapsed());
        }
    }
}

fn latching(peer: &Peer) -> Latching {
    let ranges = peer.media_from.iter().filter_map(|(ip, prefix)| IpNet::new(*ip, *prefix).ok());
    Latching { ranges: ranges.collect(), relatch: peer.relatch }
}
