//! The task that ends an orphaned call (one left by an earlier process) by driving its clean-up
//! state machine.
//!
//! An *owner* is the conversation that a leg belongs to.

use std::sync::Arc;
use std::time::Instant;

use tokio::time::sleep_until;
use yunling_switch_contract::{
    ConversationHandle, LegId, Orphan, OrphanOutcome, Termination, TerminationKind,
};

use super::registry::Registry;
use super::reporter::OrphanReporter;
use super::{Core, stats, unix_ms};
use crate::sip::authorizer::Authorizer;
use crate::sip::call::{Hop, OutgoingMessage};
use crate::sip::dialog::Dialog;
use crate::sip::invite::Invite;
use crate::sip::orphans::{OrphanCleanup, Output};
use crate::sip::stack::{ConnectedServer, Unreachable};

pub(super) async fn run(core: Arc<Core>, leg: LegId, owner: ConversationHandle, orphan: Orphan) {
    let mut reporter = OrphanReporter::new(Arc::clone(&core), leg.clone(), owner);
    if core.registry.is_live(&leg) {
        // A platform bug: a live leg is not an orphan.
        tracing::error!(%leg, "ignored a reap command for an active leg");
        return;
    }
    let is_phone = matches!(orphan, Orphan::Phone { .. });
    let ConnectedServer { target, local_endpoint, servers, .. } =
        match connect_peer(&core, &leg, &orphan).await {
            Ok(server) => server,
            Err(error) => {
                tracing::warn!(%error, "the peer of an orphaned call is unreachable");
                let mut termination = Termination::new(TerminationKind::Unreachable);
                termination.text = error.to_string().chars().take(128).collect();
                return reporter.report_outcome(OrphanOutcome::Unknown(termination));
            }
        };
    let (mut out, now, timers) = (Vec::new(), Instant::now(), core.timers);
    let credentials = match &orphan {
        Orphan::Invited { peer, .. } | Orphan::Answered { peer, .. } => peer.credentials.clone(),
        Orphan::Phone { .. } => None,
    };
    let (mut inbox, mut cleanup, _trace) = match orphan {
        Orphan::Invited { peer, attempt, to, from } => {
            let mut invite =
                Invite::new(&core.ids, &leg, attempt, &peer, (&to, &from), local_endpoint);
            invite.routes = core.trunks.service_route(&peer.name);
            let inbox = Registry::open_inbox(&core.registry, &invite.ids.call_id);
            let trace = core.tracer.follow(&invite.ids.call_id, owner, &leg, attempt);
            let cnonce = invite.ids.cnonce.clone();
            let authorizer = Authorizer::new(credentials, servers, cnonce);
            let cleanup =
                OrphanCleanup::cancel_invite(invite, target, authorizer, timers, now, &mut out);
            (inbox, cleanup, trace)
        }
        Orphan::Answered { dialog, .. } | Orphan::Phone { dialog } => {
            let inbox = if is_phone {
                Registry::open_inbox(&core.registry, &dialog.call_id)
            } else {
                Registry::open_stored(&core.registry, &dialog)
            };
            let trace = core.tracer.follow(&dialog.call_id, owner, &leg, 0);
            let ids = core.ids.restored(&leg, &dialog);
            let authorizer = Authorizer::new(credentials, servers, ids.cnonce.clone());
            let dialog = Dialog::restored(dialog, ids, local_endpoint, target, unix_ms());
            let cleanup =
                OrphanCleanup::end_dialog(dialog, target, authorizer, timers, now, &mut out);
            (inbox, cleanup, trace)
        }
    };
    loop {
        for output in std::mem::take(&mut out) {
            match output {
                Output::Send(OutgoingMessage { bytes, hop, .. }) => {
                    // A phone's Contact may be behind a NAT.
                    let hop = if is_phone { Hop::ReplyTo(target) } else { hop };
                    if let Err(error) = core.sip_sender.send(&bytes, &hop).await {
                        tracing::debug!(%leg, %error, "the peer of an orphaned call is unreachable");
                    }
                }
                Output::ChallengeFromUnknownHost(source) => stats::report_foreign_challenge(source),
                Output::OrphanEnded(outcome) => reporter.report_outcome(outcome),
            }
        }
        if cleanup.is_finished(Instant::now()) {
            break;
        }
        tokio::select! {
            Some(envelope) = inbox.recv() => {
                cleanup.on_message(&envelope.0, envelope.1, Instant::now(), &mut out);
            }
            () = sleep_until(cleanup.deadline().into()) => cleanup.on_timer(Instant::now(), &mut out),
        }
    }
}

async fn connect_peer(
    core: &Core,
    leg: &LegId,
    orphan: &Orphan,
) -> Result<ConnectedServer, Unreachable> {
    match orphan {
        Orphan::Invited { peer, attempt, .. } => {
            core.stack.connect_trunk(peer, core.ids.for_attempt(leg, *attempt).srv_seed()).await
        }
        Orphan::Answered { peer, dialog } => {
            core.stack.connect_dialog(peer, dialog, core.ids.restored(leg, dialog).srv_seed()).await
        }
        Orphan::Phone { dialog } => {
            let target =
                dialog.origin.as_ref().and_then(|origin| core.stack.udp_target(origin.udp?));
            core.stack.reconnect(target.ok_or(Unreachable::Phone)?).await
        }
    }
}
