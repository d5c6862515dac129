//! Behaviour specific to legs with an agent's phone: routing, hold, transfer and reconnection.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;
use yunling_switch_contract::{
    Codec, DialPhone, DialogOrigin, EventKind, HangUpReason, LegId, PhoneId, TerminationKind,
    Transport,
};

use super::{Leg, sleep_until_deadline};
use crate::engine::registry::LegCommand;
use crate::engine::{Core, Envelope, Registry};
use crate::media::{MediaLeg, WebRtc};
use crate::phones::Contact;
use crate::sdp::{LocalWebRtc, RemoteWebRtc, Session};
use crate::sip::authorizer::Authorizer;
use crate::sip::call::{Call, Hop, OutgoingMessage, Output, Purpose};
use crate::sip::fields::ReferTo;
use crate::sip::ids::CallIds;
use crate::sip::invite::Invite;
use crate::sip::stack::{StartLine, Target, Unreachable};

/// Phone legs by Call-ID and local tag, for resolving Replaces.
pub(in crate::engine) type PhoneDialogs = Mutex<HashMap<(String, String), (PhoneId, LegId)>>;

/// One dialog with a phone.
pub(super) struct Phone {
    core: Arc<Core>,
    id: PhoneId,
    dialog_key: (String, String),
    /// The source of the phone's messages. We never use its Contact address or connect to it.
    flow: Target,
    flow_confirmed_at: Instant,
    /// The User-Agent of the phone's registration, if any. It distinguishes most of an agent's
    /// devices.
    user_agent: Option<String>,
    web: Option<WebPhone>,
}

struct WebPhone {
    dial: DialPhone,
    /// Counts the leg's dialogs, which need distinct Call-IDs.
    attempt: u8,
    local: LocalWebRtc,
    /// From the WebPhone's last session description.
    remote: Option<RemoteWebRtc>,
    /// Cancelled when the media of this dialog connects.
    connected: CancellationToken,
}

impl Drop for Phone {
    fn drop(&mut self) {
        self.core.phone_dialogs.lock().remove(&self.dialog_key);
    }
}

impl Phone {
    pub(super) fn new(leg: &Leg, id: PhoneId, ids: &CallIds, flow: Target) -> Box<Self> {
        let dialog = (ids.call_id.clone(), ids.tag.clone());
        leg.core
            .phone_dialogs
            .lock()
            .insert(dialog.clone(), (id.clone(), leg.reporter.leg.clone()));
        let contact = leg.core.registrar.find(&id, |contact| contact.flow == flow);
        Box::new(Self {
            user_agent: contact.map(|contact| contact.user_agent),
            core: Arc::clone(&leg.core),
            id,
            dialog_key: dialog,
            flow,
            flow_confirmed_at: Instant::now(),
            web: None,
        })
    }

    pub(super) fn origin(&self) -> DialogOrigin {
        DialogOrigin { udp: (!self.flow.is_reliable()).then_some(self.flow.address), invite: None }
    }

    /// Updates the phone's state from a message before the call sees it. Returns the target for a
    /// response, or `None` if the call must not see the message.
    pub(super) fn observe(&mut self, call: &Call, envelope: &Envelope) -> Option<Target> {
        let (message, source) = (&envelope.0, envelope.0.source(envelope.1));
        self.core.registrar.on_message(&self.id, source);
        let is_from_this_phone = match message.start_line() {
            StartLine::Request(_) => call.owns(message) && source.transport == self.flow.transport,
            StartLine::Response { .. } if source == self.flow => true,
            StartLine::Response { status, .. } => match self.newer_flow() == Some(source) {
                // The new registration is another device.
                true if *status == 481 => return None,
                is_newer => is_newer,
            },
        };
        if is_from_this_phone {
            (self.flow, self.flow_confirmed_at) = (source, Instant::now());
        }
        if let (Some(web), Some(sdp)) = (&mut self.web, message.sdp()) {
            web.remote = RemoteWebRtc::parse(sdp);
        }
        Some(source)
    }

    /// Returns a second hop for a copy of an in-dialog request. A registration from a new address
    /// may be this phone or another of the agent's devices, and only the response shows which.
    pub(super) fn second_hop(&self, hop: &Hop, purpose: Purpose) -> Option<Hop> {
        if purpose == Purpose::Invite || matches!(hop, Hop::ReplyTo(_)) {
            return None;
        }
        self.newer_flow().map(Hop::ReplyTo)
    }

    /// An address that the agent has registered from since this phone's last message.
    fn newer_flow(&self) -> Option<Target> {
        let is_newer = |contact: &Contact| {
            self.web.is_none()
                && contact.page.is_none()
                && contact.flow_since > self.flow_confirmed_at
                && self
                    .user_agent
                    .as_ref()
                    .is_none_or(|user_agent| *user_agent == contact.user_agent)
                && contact.flow.transport == self.flow.transport
        };
        let newer = self.core.registrar.find(&self.id, is_newer)?.flow;
        Some(newer).filter(|newer| Some(*newer) != self.open_flow())
    }

    /// For a WebPhone, a token that is cancelled when its media connects.
    pub(super) fn media_connected(&self) -> Option<CancellationToken> {
        self.web.as_ref().map(|web| web.connected.clone())
    }

    pub(super) fn route(&self, hop: Hop) -> Hop {
        match hop {
            Hop::ReplyTo(reply_to) if reply_to != self.flow => hop,
            _ => Hop::ReplyTo(self.open_flow().unwrap_or(self.flow)),
        }
    }

    /// The dialog's connection, or the one that the same phone has registered on since.
    fn open_flow(&self) -> Option<Target> {
        if self.core.stack.is_connected(&self.flow) {
            return Some(self.flow);
        }
        // A phone that is registered over UDP sends a large INVITE over TCP (RFC 3261 §18.1.1).
        let is_usable = |flow: Target| {
            flow.address.ip() == self.flow.address.ip()
                && (flow.transport == self.flow.transport
                    || (flow.transport, self.flow.transport) == (Transport::Udp, Transport::Tcp))
        };
        let is_same_phone = |contact: &Contact| match &self.web {
            Some(web) => contact.page == web.dial.page,
            None => contact.page.is_none() && is_usable(contact.flow),
        };
        self.core.registrar.find(&self.id, is_same_phone).map(|contact| contact.flow)
    }

    /// Sets the WebRTC transport on a WebPhone's media.
    pub(super) fn attach_webrtc(&self, media: &MediaLeg) -> Result<(), str0m::RtcError> {
        if let Some(WebPhone { local, remote: Some(remote), connected, .. }) = &self.web {
            let (certificate, now) = (&self.core.certificate, Instant::now());
            media.set_webrtc(WebRtc::new(certificate, local, remote, connected.clone(), now)?);
        }
        Ok(())
    }

    /// Sends the messages among the outputs and ignores the rest.
    async fn send(&self, out: &mut Vec<Output>) {
        for output in std::mem::take(out) {
            if let Output::Send(OutgoingMessage { bytes, hop, .. }) = output {
                self.core.sip_sender.send_best_effort(bytes, self.route(hop)).await;
            }
        }
    }
}

impl Leg {
    /// Calls a phone. `attempt` counts a WebPhone's dialogs.
    pub(super) async fn dial_phone(&mut self, dial: DialPhone, attempt: u8) {
        let contact = self.core.registrar.find(&dial.phone, |contact| contact.page == dial.page);
        let out = match contact {
            Some(contact) if dial.page.is_none() => {
                self.invite_device(dial, contact, Vec::new()).await
            }
            Some(contact) => self.invite_phone(&dial, &contact, attempt).await,
            None if self.answered => return,
            None => {
                self.retire_dialog().await;
                let text = Unreachable::Phone.to_string();
                return self.end_with(TerminationKind::Unreachable, &text).await;
            }
        };
        self.apply_outputs(out).await;
    }

    /// Starts a dialog with a contact, in place of the leg's current one. Returns its INVITE.
    pub(super) async fn invite_phone(
        &mut self,
        dial: &DialPhone,
        contact: &Contact,
        attempt: u8,
    ) -> Vec<Output> {
        let core = Arc::clone(&self.core);
        let Some(rtp) = self.media.as_ref().map(MediaLeg::local_addr) else { return Vec::new() };
        self.retire_dialog().await;
        let (ids, flow) = (core.ids.for_attempt(&dial.leg, attempt), contact.flow);
        let mut phone = Phone::new(self, dial.phone.clone(), &ids, flow);
        self.inbox = Some(Registry::open_inbox(&core.registry, &ids.call_id));
        self.trace = core.tracer.follow(&ids.call_id, dial.owner, &dial.leg, 0);
        let invite = Invite::to_phone(
            ids,
            dial,
            contact.uri.clone(),
            core.stack.local_endpoint_for_source(&flow),
        );
        let (session_id, codecs) = (invite.ids.session_id(), vec![Codec::Pcma, Codec::Pcmu]);
        let session = if flow.is_websocket() {
            let candidate = SocketAddr::new(core.webrtc_address.unwrap_or(rtp.ip()), rtp.port());
            let local = core.certificate.offer(candidate);
            phone.web = Some(WebPhone {
                dial: dial.clone(),
                attempt,
                local: local.clone(),
                remote: None,
                connected: CancellationToken::new(),
            });
            Session::webrtc(session_id, local, codecs)
        } else {
            Session::new(session_id, rtp, codecs).with_srtp(core.sink.phone_srtp(&dial.phone))
        };
        (self.phone, self.peer_target, self.connection_lost) =
            (Some(phone), Some(flow), core.stack.lost_token(flow));
        self.is_reconnecting = self.answered;
        let (mut timers, mut out) = (core.timers, Vec::new());
        if flow.is_websocket() {
            // The platform sees this answer late or never, and no WebSocket survives a restart.
            timers.ack_delay = std::time::Duration::ZERO;
        }
        let authorizer = Authorizer::new(None, Arc::default(), String::new());
        self.call =
            Some(Call::start(invite, flow, authorizer, session, timers, Instant::now(), &mut out));
        out
    }

    pub(super) async fn reconnect(&mut self, page: String, auto_answer: bool) {
        let Some(web) = self.phone.as_ref().and_then(|phone| phone.web.as_ref()) else { return };
        // The agent has answered already if the media was connecting.
        let auto_answer = auto_answer || self.connecting.is_some();
        if let Some(connecting) = &mut self.connecting {
            connecting.clear_answer();
        }
        let dial = DialPhone { page: Some(page), auto_answer, ..web.dial.clone() };
        self.dial_phone(dial, web.attempt.wrapping_add(1)).await;
    }

    /// Ends the current dialog in a separate task, without events.
    async fn retire_dialog(&mut self) {
        let (Some(mut call), Some(mut inbox), Some(mut phone)) =
            (self.call.take(), self.inbox.take(), self.phone.take())
        else {
            return;
        };
        let mut out = Vec::new();
        call.on_hang_up(HangUpReason::AnsweredElsewhere, Instant::now(), &mut out);
        phone.send(&mut out).await;
        tokio::spawn(async move {
            while !call.is_finished() {
                tokio::select! {
                    Some(envelope) = inbox.recv() => {
                        if let Some(reply_to) = phone.observe(&call, &envelope) {
                            call.on_message(&envelope.0, reply_to, Instant::now(), &mut out);
                        }
                    }
                    () = sleep_until_deadline(call.deadline()) => call.on_timer(Instant::now(), &mut out),
                }
                phone.send(&mut out).await;
            }
            inbox.close(call.into_retransmit_cache());
        });
    }

    pub(super) async fn hang_up_phone(&mut self, reason: HangUpReason) {
        let (mut out, now) = (Vec::new(), Instant::now());
        if let Some(devices) = &mut self.devices {
            devices.hang_up();
        }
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
            call.on_hang_up(reason, now, &mut out);
        }
        self.apply_outputs(out).await;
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
            self.reporter.deliver(if is_held { EventKind::Held } else { EventKind::Resumed });
        }
    }

    /// Probes a holding phone that has sent no media since `since`, to check that it still has the
    /// call.
    pub(super) fn on_silent_hold(&mut self, since: Instant, now: Instant, out: &mut Vec<Output>) {
        self.silent_since = Some(since);
        match &mut self.call {
            // A WebPhone between two dialogs cannot be probed.
            _ if self.is_reconnecting && now >= since + self.core.timers.probe_timeout() => {
                self.report_gone(now);
            }
            Some(call) if !self.media_lost_reported => call.probe(now, out),
            _ => {}
        }
    }

    /// Reports, once, that a holding phone has disappeared.
    pub(super) fn report_gone(&mut self, probed_at: Instant) {
        if let Some(phone) = &self.phone
            && !std::mem::replace(&mut self.media_lost_reported, true)
        {
            self.core.registrar.on_timeout(&phone.id, phone.flow, probed_at);
            let silence = self.silent_since.unwrap_or(probed_at).elapsed();
            let silent_ms = u64::try_from(silence.as_millis()).unwrap_or(u64::MAX);
            self.reporter.deliver(EventKind::MediaLost { silent_ms });
        }
    }

    /// Reports a transfer, and fails it if Replaces does not name another live call of this phone.
    pub(super) fn on_transfer(&mut self, target: ReferTo) -> Vec<Output> {
        let mut out = Vec::new();
        let (Some(phone), Some(call)) = (&self.phone, &mut self.call) else { return out };
        let replaces = target.replaces.as_ref().and_then(|dialog| {
            let (id, leg) = self.core.phone_dialogs.lock().get(dialog).cloned()?;
            (id == phone.id && leg != self.reporter.leg && self.core.registry.is_live(&leg))
                .then_some(leg)
        });
        let mut user = target.user;
        if target.replaces.is_some() && replaces.is_none() {
            call.finish_transfer(481, Instant::now(), &mut out);
            user.clear();
        }
        self.reporter.deliver(EventKind::TransferRequested { target: user, replaces });
        out
    }
}
