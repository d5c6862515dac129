//! One orphan's task: the shell round the reaping machine.

use std::sync::Arc;
use std::time::Instant;

use tokio::time::sleep_until;
use yunling_switch_contract::{LegId, Orphan, Owner, ReapOutcome, Termination, TerminationKind};

use super::registry::Registry;
use super::report::ReapReport;
use super::{Core, figures};
use crate::sip::authorizer::Authorizer;
use crate::sip::call::{Hop, Sending};
use crate::sip::dialog::Dialog;
use crate::sip::invite::Invite;
use crate::sip::reap::{Output, Reaping};
use crate::sip::stack::{Reached, Unreachable};

/// Ends an orphan.
pub(super) async fn run(core: Arc<Core>, leg: LegId, owner: Owner, orphan: Orphan) {
    let mut report = ReapReport::new(Arc::clone(&core), leg.clone(), owner);
    if core.registry.is_live(&leg) {
        // Fault of the platform: the leg is nobody's orphan.
        tracing::error!(%leg, "ignored a reap command for an active leg");
        return;
    }
    let is_phone = matches!(orphan, Orphan::Phone { .. });
    let Reached { target: trunk, party, servers, .. } = match reach(&core, &leg, &orphan).await {
        Ok(reached) => reached,
        Err(error) => {
            tracing::warn!(%error, "the peer of an orphaned call is unreachable");
            let mut termination = Termination::new(TerminationKind::Unreachable);
            termination.text = error.to_string().chars().take(128).collect();
            return report.reaped(ReapOutcome::Unknown(termination));
        }
    };
    let (mut out, now, timers) = (Vec::new(), Instant::now(), core.timers);
    let credentials = match &orphan {
        Orphan::Invited { peer, .. } | Orphan::Answered { peer, .. } => peer.credentials.clone(),
        Orphan::Phone { .. } => None,
    };
    let (mut inbox, mut reaping, _followed) = match orphan {
        Orphan::Invited { peer, attempt, to, from } => {
            let mut invite = Invite::new(&core.ids, &leg, attempt, &peer, (&to, &from), party);
            invite.routes = core.trunks.service_route(&peer.name);
            let inbox = Registry::open_inbox(&core.registry, &invite.ids.call_id);
            let followed = core.tracer.follow(&invite.ids.call_id, owner, &leg, attempt);
            let cnonce = invite.ids.cnonce.clone();
            let authorizer = Authorizer::new(credentials, servers, cnonce);
            let reaping = Reaping::invited(invite, trunk, authorizer, timers, now, &mut out);
            (inbox, reaping, followed)
        }
        Orphan::Answered { dialog, .. } | Orphan::Phone { dialog } => {
            let inbox = match dialog.origin.as_ref().filter(|_| !is_phone) {
                Some(_) => Registry::open_inbound(
                    &core.registry,
                    &dialog.call_id,
                    Some(&dialog.remote_tag),
                ),
                None => Registry::open_inbox(&core.registry, &dialog.call_id),
            };
            let followed = core.tracer.follow(&dialog.call_id, owner, &leg, 0);
            let ids = core.ids.restored(&leg, &dialog);
            let authorizer = Authorizer::new(credentials, servers, ids.cnonce.clone());
            let dialog = Dialog::restored(dialog, ids, party, trunk);
            let reaping = Reaping::answered(dialog, trunk, authorizer, timers, now, &mut out);
            (inbox, reaping, followed)
        }
    };
    loop {
        for output in std::mem::take(&mut out) {
            match output {
                Output::Send(Sending { bytes, hop, .. }) => {
                    // A phone's Contact may be behind a NAT.
                    let hop = if is_phone { Hop::Back(trunk) } else { hop };
                    if let Err(error) = core.courier.send(&bytes, &hop).await {
                        tracing::debug!(%leg, %error, "the peer of an orphaned call is unreachable");
                    }
                }
                Output::ForeignChallenge(source) => figures::foreign_challenge(source),
                Output::Reaped(outcome) => report.reaped(outcome),
            }
        }
        if reaping.is_over(Instant::now()) {
            break;
        }
        tokio::select! {
            Some(letter) = inbox.recv() => {
                reaping.on_message(&letter.0, letter.1, Instant::now(), &mut out);
            }
            () = sleep_until(reaping.deadline().into()) => reaping.on_time(Instant::now(), &mut out),
        }
    }
}

async fn reach(core: &Core, leg: &LegId, orphan: &Orphan) -> Result<Reached, Unreachable> {
    let (peer, dialog) = match orphan {
        Orphan::Invited { peer, attempt, .. } => {
            return core.stack.reach(peer, core.ids.of(leg, *attempt).lot()).await;
        }
        Orphan::Answered { peer, dialog } => (Some(peer), dialog),
        Orphan::Phone { dialog } => (None, dialog),
    };
    let origin = dialog.origin.as_ref().and_then(|origin| core.stack.udp_target(origin.udp?));
    match (origin, peer) {
        (Some(target), _) => core.stack.reach_again(target).await,
        (None, Some(peer)) => core.stack.reach(peer, core.ids.restored(leg, dialog).lot()).await,
        (None, None) => Err(Unreachable::Phone),
    }
}
