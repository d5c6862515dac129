//! What differs for a leg with an agent's phone: routing, hold, transfer and reconnection.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use yunling_switch_contract::{
    Codec, DialPhone, DialogOrigin, EventKind, HangUpWhy, LegId, PhoneId, TerminationKind,
    Transport,
};

use super::{Leg, at};
use crate::engine::registry::LegCommand;
use crate::engine::{Core, Letter, Registry};
use crate::media::{MediaLeg, WebRtc};
use crate::phones::Contact;
use crate::sdp::{LocalWebRtc, RemoteWebRtc, Session};
use crate::sip::authorizer::Authorizer;
use crate::sip::call::{Call, Hop, Output};
use crate::sip::fields::ReferTo;
use crate::sip::ids::CallIds;
use crate::sip::invite::Invite;
use crate::sip::stack::{Target, Unreachable};

/// The legs of phones by Call-ID and our tag, for Replaces.
pub(in crate::engine) type PhoneDialogs = Mutex<HashMap<(String, String), (PhoneId, LegId)>>;

/// One dialog with a phone.
pub(super) struct Phone {
    core: Arc<Core>,
    id: PhoneId,
    dialog: (String, String),
    /// Where its messages come from. We never use its Contact's address or connect to it.
    flow: Target,
    web: Option<WebPhone>,
}

struct WebPhone {
    dial: DialPhone,
    /// Counts the leg's dialogs, which need distinct Call-IDs.
    attempt: u8,
    local: LocalWebRtc,
    /// From its last session description.
    remote: Option<RemoteWebRtc>,
}

impl Drop for Phone {
    fn drop(&mut self) {
        self.core.phone_dialogs.lock().remove(&self.dialog);
    }
}

impl Phone {
    pub(super) fn new(leg: &Leg, id: PhoneId, ids: &CallIds, flow: Target) -> Box<Self> {
        let dialog = (ids.call_id.clone(), ids.tag.clone());
        leg.core.phone_dialogs.lock().insert(dialog.clone(), (id.clone(), leg.report.leg.clone()));
        Box::new(Self { core: Arc::clone(&leg.core), id, dialog, flow, web: None })
    }

    pub(super) fn origin(&self) -> DialogOrigin {
        DialogOrigin { udp: (!self.flow.is_reliable()).then_some(self.flow.address), invite: None }
    }

    /// Learns from a message before the call sees it. Returns where a response goes.
    pub(super) fn observe(&mut self, call: &Call, letter: &Letter) -> Target {
        let (message, source) = (&letter.0, letter.0.source(letter.1));
        if call.owns(message) && source.transport == self.flow.transport {
            self.flow = source;
        }
        if let (Some(web), Some(sdp)) = (&mut self.web, message.sdp()) {
            web.remote = RemoteWebRtc::parse(sdp);
        }
        source
    }

    pub(super) fn route(&self, hop: Hop) -> Hop {
        match hop {
            Hop::Back(back) if back != self.flow => hop,
            _ => Hop::Back(self.open_flow().unwrap_or(self.flow)),
        }
    }

    /// The dialog's connection, or the one that the same phone has registered on since.
    fn open_flow(&self) -> Option<Target> {
        if self.core.stack.is_linked(&self.flow) {
            return Some(self.flow);
        }
        // A phone that is registered over UDP sends a large INVITE over TCP (RFC 3261 §18.1.1).
        let is_usable = |flow: Target| {
            flow.address.ip() == self.flow.address.ip()
                && (flow.transport == self.flow.transport
                    || (flow.transport, self.flow.transport) == (Transport::Udp, Transport::Tcp))
        };
        let is_same = |contact: &Contact| match &self.web {
            Some(web) => contact.page == web.dial.page,
            None => contact.page.is_none() && is_usable(contact.flow),
        };
        self.core.registrar.find(&self.id, is_same).map(|contact| contact.flow)
    }

    /// Gives a WebPhone's media its transport.
    pub(super) fn secure(&self, media: &MediaLeg) -> Result<(), str0m::RtcError> {
        if let Some(WebPhone { local, remote: Some(remote), .. }) = &self.web {
            media.set_webrtc(WebRtc::new(&self.core.certificate, local, remote, Instant::now())?);
        }
        Ok(())
    }

    /// Sends the messages among the outputs and ignores the rest.
    async fn send(&self, out: &mut Vec<Output>) {
        for output in std::mem::take(out) {
            if let Output::Send(sending) = output {
                self.core.courier.send_unawaited(sending.bytes, self.route(sending.hop)).await;
            }
        }
    }
}

impl Leg {
    /// Calls a phone. The new dialog replaces the leg's current one, if it has one.
    pub(super) async fn dial_phone(&mut self, dial: DialPhone, attempt: u8) {
        let core = Arc::clone(&self.core);
        let Some(rtp) = self.media.as_ref().map(MediaLeg::local) else { return };
        let Some(contact) = core.registrar.find(&dial.phone, |contact| contact.page == dial.page)
        else {
            if !self.answered {
                self.retire_dialog().await;
                self.end_with(TerminationKind::Unreachable, &Unreachable::Phone.to_string()).await;
            }
            return;
        };
        self.retire_dialog().await;
        let (ids, flow) = (core.ids.of(&dial.leg, attempt), contact.flow);
        let mut phone = Phone::new(self, dial.phone.clone(), &ids, flow);
        self.inbox = Some(Registry::open_inbox(&core.registry, &ids.call_id));
        self.followed = core.tracer.follow(&ids.call_id, dial.owner, &dial.leg, 0);
        let invite = Invite::to_phone(ids, &dial, contact.uri, core.stack.party_for(&flow));
        let (id, codecs) = (invite.ids.session_id(), vec![Codec::Pcma, Codec::Pcmu]);
        let session = if flow.is_websocket() {
            let candidate = SocketAddr::new(core.webrtc_address.unwrap_or(rtp.ip()), rtp.port());
            let local = core.certificate.offer(candidate);
            phone.web = Some(WebPhone { dial, attempt, local: local.clone(), remote: None });
            Session::webrtc(id, local, codecs)
        } else {
            Session::new(id, rtp, codecs)
        };
        (self.phone, self.trunk, self.lost) = (Some(phone), Some(flow), core.stack.lost(flow));
        self.is_reconnecting = self.answered;
        let (mut timers, mut out) = (core.timers, Vec::new());
        if self.is_reconnecting {
            // The platform does not see this answer, so it sends no `Acknowledge`.
            timers.acknowledge = std::time::Duration::ZERO;
        }
        let authorizer = Authorizer::new(None, Arc::default(), String::new());
        self.call =
            Some(Call::start(invite, flow, authorizer, session, timers, Instant::now(), &mut out));
        self.carry_out(out).await;
    }

    pub(super) async fn reconnect(&mut self, page: String, auto_answer: bool) {
        let Some(web) = self.phone.as_ref().and_then(|phone| phone.web.as_ref()) else { return };
        let dial = DialPhone { page: Some(page), auto_answer, ..web.dial.clone() };
        self.dial_phone(dial, web.attempt.wrapping_add(1)).await;
    }

    /// Ends the current dialog in a task of its own, without events.
    async fn retire_dialog(&mut self) {
        let (Some(mut call), Some(mut inbox), Some(phone)) =
            (self.call.take(), self.inbox.take(), self.phone.take())
        else {
            return;
        };
        let mut out = Vec::new();
        call.on_hang_up(HangUpWhy::AnsweredElsewhere, Instant::now(), &mut out);
        phone.send(&mut out).await;
        tokio::spawn(async move {
            while !call.is_over() {
                tokio::select! {
                    Some(letter) = inbox.recv() => {
                        call.on_message(&letter.0, letter.1, Instant::now(), &mut out);
                    }
                    () = at(call.deadline()) => call.on_time(Instant::now(), &mut out),
                }
                phone.send(&mut out).await;
            }
            inbox.leave(call.into_remains());
        });
    }

    pub(super) async fn hang_up_phone(&mut self, why: HangUpWhy) {
        let (mut out, now) = (Vec::new(), Instant::now());
        // A hang-up overtakes queued commands, but a transfer's result must precede the BYE.
        while let Ok(command) = self.commands.try_recv() {
            match (command, &mut self.call) {
                (LegCommand::TransferResult(code), Some(call)) => {
                    call.finish_transfer(code, now, &mut out)
                }
                (command, _) => self.on_command(command),
            }
        }
        if let Some(call) = &mut self.call {
            call.on_hang_up(why, now, &mut out);
        }
        self.carry_out(out).await;
        if self.is_reconnecting
            || self.phone.as_ref().is_some_and(|phone| phone.open_flow().is_none())
        {
            let kind =
                if self.answered { TerminationKind::LocalBye } else { TerminationKind::Cancelled };
            self.end_with(kind, "").await;
        }
    }

    pub(super) fn report_hold(&mut self, is_held: bool) {
        if self.phone.is_some() && std::mem::replace(&mut self.is_held, is_held) != is_held {
            self.report.deliver(if is_held { EventKind::Held } else { EventKind::Resumed });
        }
    }

    /// Reports a transfer, or fails it if Replaces does not name another live call of this phone.
    pub(super) fn on_transfer(&mut self, target: ReferTo) -> Vec<Output> {
        let mut out = Vec::new();
        let (Some(phone), Some(call)) = (&self.phone, &mut self.call) else { return out };
        let replaces = target.replaces.as_ref().and_then(|dialog| {
            let (id, leg) = self.core.phone_dialogs.lock().get(dialog).cloned()?;
            (id == phone.id && leg != self.report.leg && self.core.registry.is_live(&leg))
                .then_some(leg)
        });
        if target.replaces.is_some() && replaces.is_none() {
            call.finish_transfer(481, Instant::now(), &mut out);
        } else {
            self.report.deliver(EventKind::TransferRequested { target: target.user, replaces });
        }
        out
    }
}
