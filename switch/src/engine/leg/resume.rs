//! Starts a leg from a stored dialog, and reports the state that the next process would need.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use tokio::time::timeout_at;
use yunling_switch_contract::{DialogState, EventKind, Resume, TerminationKind};

use super::Leg;
use super::setup::latching;
use crate::engine::{Registry, unix_ms};
use crate::sdp::Session;
use crate::sip::authorizer::Authorizer;
use crate::sip::call::Call;
use crate::sip::invite::Invite;
use crate::sip::stack::ConnectedServer;

impl Leg {
    /// Restores the call, whose first timer sends the re-INVITE. A hang-up does not interrupt this,
    /// because its BYE needs the connection too.
    pub(super) async fn resume(&mut self, resume: Resume, rtp_address: SocketAddr) {
        let Resume { leg, owner, peer, dialog, codecs } = resume;
        let core = Arc::clone(&self.core);
        self.established_at = Some(self.dialled_at);
        self.inbox = Some(Registry::open_stored(&core.registry, &dialog));
        self.trace = core.tracer.follow(&dialog.call_id, owner, &leg, 0);
        let ids = core.ids.restored(&leg, &dialog);
        let deadline = self.dialled_at + core.timers.resume_timeout();
        let connect = core.stack.connect_dialog(&peer, &dialog, ids.srv_seed());
        let ConnectedServer { target, local_endpoint, servers, .. } =
            match timeout_at(deadline.into(), connect).await {
                Ok(Ok(server)) => server,
                Ok(Err(error)) => {
                    return self.end_with(TerminationKind::Unreachable, &error.to_string()).await;
                }
                Err(_) => {
                    return self
                        .end_with(TerminationKind::Unreachable, "connecting timed out")
                        .await;
                }
            };
        self.peer_target = Some(target);
        self.inbound_flow = (dialog.origin.is_some() && target.is_reliable()).then_some(target);
        self.latching = latching(&peer);
        let session = Session::new(ids.session_id(), rtp_address, codecs).with_srtp(peer.srtp);
        let authorizer = Authorizer::new(peer.credentials.clone(), servers, ids.cnonce.clone());
        let invite = Invite::inbound(ids, &dialog, Some(&peer), local_endpoint);
        let call = self.call.insert(Call::new(invite, target, authorizer, session, core.timers));
        let mut out = Vec::new();
        call.resume(dialog, deadline, (Instant::now(), unix_ms()), &mut out);
        self.apply_outputs(out).await;
    }

    pub(super) fn report_dialog_change(&mut self) {
        if !self.reporter.is_ended()
            && let Some(dialog) = self.call.as_mut().and_then(Call::take_changed_dialog)
        {
            self.reporter.deliver(EventKind::DialogChanged { dialog: dated(dialog) });
        }
    }
}

/// Sets the time of a dialog that is about to be reported.
pub(super) fn dated(mut dialog: Box<DialogState>) -> Box<DialogState> {
    if let Some(session) = &mut dialog.session {
        session.reported_at_ms = unix_ms();
    }
    dialog
}
