//! A leg's task. It owns the leg's media, feeds messages, timers and commands to the call state
//! machine, and performs its outputs.

mod devices;
mod fencing;
mod phone;
mod resume;
mod sending;
mod setup;
mod wake;
mod webphone;

use std::collections::VecDeque;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Instant;

use devices::Devices;
use futures_util::FutureExt as _;
use phone::Phone;
pub(super) use phone::PhoneDialogs;
pub(super) use setup::Setup;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tracing::Instrument as _;
use wake::Wake;
pub(super) use wake::sleep_until_deadline;
use webphone::Connecting;
use yunling_switch_contract::{
    DialogState, DtmfSource, EventKind, Media, MediaStats, Peer, PlayEnd, Termination,
    TerminationKind,
};

use super::registry::{HangUpLatch, Inbox, LegCommand, LegReceivers};
use super::reporter::LegReporter;
use super::{Core, TraceGuard, stats};
use crate::media::{Latching, MediaLeg, MediaParams, Phase};
use crate::sdp::NegotiatedMedia;
use crate::sip::call::{Call, OutgoingMessage, Output, Purpose};
use crate::sip::stack::{ConnectedServer, ConnectionLostToken, Target};

pub(super) fn spawn(core: Arc<Core>, setup: Setup, receivers: LegReceivers, reporter: LegReporter) {
    let span = tracing::info_span!("leg", id = %reporter.leg, owner = reporter.owner.0);
    tokio::spawn(supervise(core, setup, receivers, reporter).instrument(span));
}

/// Runs a leg to its end. A panic ends the leg with `EngineFault`, after one CANCEL or BYE if the
/// call was signalled.
async fn supervise(core: Arc<Core>, setup: Setup, receivers: LegReceivers, reporter: LegReporter) {
    let mut leg = Leg {
        core,
        reporter,
        commands: receivers.commands,
        media: None,
        stats: MediaStats::default(),
        call: None,
        inbox: None,
        peer_target: None,
        answered: false,
        established_at: None,
        held_requests: Vec::new(),
        dialled_at: Instant::now(),
        replied: false,
        peer: None,
        latching: Latching::default(),
        inbound_flow: None,
        trace: None,
        phone: None,
        devices: None,
        connecting: None,
        is_held: false,
        silent_since: None,
        media_lost_reported: false,
        is_reconnecting: false,
        connection_lost: None,
    };
    let result = AssertUnwindSafe(leg.run(setup, &receivers.hang_up)).catch_unwind().await;
    if result.is_err() {
        tracing::error!(leg = %leg.reporter.leg, "a leg's task panicked; ending the leg");
        stats::leg_panicked();
        let ending = leg.abandon(TerminationKind::EngineFault, "internal call engine error");
        if AssertUnwindSafe(ending).catch_unwind().await.is_err() {
            tracing::error!(leg = %leg.reporter.leg, "panicked again while ending the leg");
        }
    }
}

struct Leg {
    core: Arc<Core>,
    reporter: LegReporter,
    commands: mpsc::Receiver<LegCommand>,
    media: Option<MediaLeg>,
    stats: MediaStats,
    call: Option<Call>,
    inbox: Option<Inbox>,
    peer_target: Option<Target>,
    answered: bool,
    /// When the call was answered, or when this process began to resume it.
    established_at: Option<Instant>,
    /// Requests that wait for the fence to move.
    held_requests: Vec<OutgoingMessage>,
    dialled_at: Instant,
    replied: bool,
    /// The trunk of an outbound call.
    peer: Option<Box<Peer>>,
    latching: Latching,
    /// The connection that a trunk's INVITE arrived on, or that replaces it in a resumed call.
    inbound_flow: Option<Target>,
    trace: Option<TraceGuard>,
    phone: Option<Box<Phone>>,
    devices: Option<Box<Devices>>,
    connecting: Option<Box<Connecting>>,
    /// Whether a phone has us on hold.
    is_held: bool,
    /// When the holding phone last stopped sending media.
    silent_since: Option<Instant>,
    /// Whether that silence was reported as `MediaLost`.
    media_lost_reported: bool,
    /// Whether the leg is answered but its current dialog is not.
    is_reconnecting: bool,
    /// Signals the loss of the connection that carries the INVITE, and later the BYE.
    connection_lost: ConnectionLostToken,
}

impl Leg {
    async fn run(&mut self, setup: Setup, hang_up: &HangUpLatch) {
        // Boxed, so that a long call does not keep the memory of its set-up.
        Box::pin(self.set_up(setup, hang_up)).await;
        self.serve(hang_up).await;
        if let (Some(call), Some(inbox)) = (self.call.take(), self.inbox.take()) {
            inbox.close(call.into_retransmit_cache());
        }
    }

    /// Runs the call until it has finished, including the guard period after its last event.
    async fn serve(&mut self, hang_up: &HangUpLatch) {
        let mut hung_up = false;
        while let Some(wake) = self.next_wake(hang_up, hung_up).await {
            let (mut out, now) = (Vec::new(), Instant::now());
            if let Wake::Message(envelope) = &wake
                && let Some(refusal) = self.refuse_after_pause(envelope, now)
            {
                self.send(refusal).await;
                continue;
            }
            let may_change_dialog = matches!(wake, Wake::Message(_) | Wake::Timer);
            let Some(call) = &mut self.call else { return };
            match wake {
                Wake::Abandon => return Box::pin(self.end_silently()).await,
                Wake::Released => out.extend(self.held_requests.drain(..).map(Output::Send)),
                Wake::HangUp(reason) => {
                    hung_up = true;
                    if self.phone.is_some() {
                        Box::pin(self.hang_up_phone(reason)).await;
                    } else {
                        call.on_hang_up(reason, now, &mut out);
                    }
                }
                Wake::Message(envelope) => {
                    let phone = self.phone.as_mut();
                    if let Some(reply_to) =
                        phone.map_or(Some(envelope.1), |phone| phone.observe(call, &envelope))
                    {
                        call.on_message(&envelope.0, reply_to, now, &mut out);
                    }
                }
                Wake::Command(LegCommand::TransferResult(code)) => {
                    call.finish_transfer(code, now, &mut out)
                }
                Wake::Command(LegCommand::Reconnect { page, auto_answer }) if !hung_up => {
                    Box::pin(self.reconnect(page, auto_answer)).await;
                }
                Wake::Command(LegCommand::Identify(user)) => {
                    call.identify(&user, now);
                    if let Some(devices) = &mut self.devices {
                        devices.identify(&user);
                    }
                }
                Wake::Command(LegCommand::Acknowledge) => call.acknowledge(&mut out),
                Wake::Command(LegCommand::Ring) => call.ring(now, &mut out),
                Wake::Command(LegCommand::Answer) => call.answer(now, &mut out),
                Wake::Command(command) => self.on_command(command),
                Wake::Timer => call.on_timer(now, &mut out),
                Wake::ConnectionLost => Box::pin(self.on_connection_lost(&mut out)).await,
                Wake::MediaEnded => {
                    call.abandon(now, &mut out);
                    self.end_with(TerminationKind::EngineFault, "the leg's media ended").await;
                }
                Wake::MediaConnected => self.on_media_connected(),
                Wake::MediaTimeout => Box::pin(self.on_media_timeout()).await,
                Wake::SilentHold(since) => self.on_silent_hold(since, now, &mut out),
                Wake::DeviceTimer => self.on_device_timer(now, &mut out),
            }
            if may_change_dialog {
                self.report_dialog_change();
            }
            self.apply_outputs(out).await;
        }
    }

    /// Handles the loss of the connection that carried the INVITE or BYE. The call continues on a
    /// new one if possible.
    async fn on_connection_lost(&mut self, out: &mut Vec<Output>) {
        self.connection_lost = None;
        let (Some(call), Some(peer_target)) = (&mut self.call, self.peer_target) else { return };
        if call.wants_reconnection() && self.phone.is_none() {
            match self.core.stack.reconnect(peer_target).await {
                Ok(ConnectedServer { local_endpoint, lost_token, .. }) => {
                    self.connection_lost = lost_token;
                    return call.on_reconnected(local_endpoint, Instant::now(), out);
                }
                Err(error) => tracing::debug!(%error, "failed to reconnect"),
            }
        }
        call.on_connection_lost(Instant::now(), out);
    }

    /// Whether the message is an INVITE for a connection that has been lost. An INVITE names its
    /// connection, so it is rebuilt for the next one.
    fn is_stale_invite(&self, purpose: Purpose) -> bool {
        purpose == Purpose::Invite
            && self.connection_lost.as_ref().is_some_and(CancellationToken::is_cancelled)
    }

    fn on_command(&mut self, command: LegCommand) {
        let media = self.media.as_ref().filter(|_| self.answered);
        match (command, media) {
            (LegCommand::Play(play, items, mode), Some(media)) => media.play(play, items, mode),
            (LegCommand::Play(play, ..), None) => {
                // After the answer, media is missing only if the leg is ending.
                let end = if self.answered { PlayEnd::LegEnded } else { PlayEnd::Refused };
                self.reporter.deliver(EventKind::PlayFinished { play, end });
            }
            (LegCommand::StopPlay(play), Some(media)) => media.stop(play),
            // The audio sources may be given before the answer, and apply from then on.
            (LegCommand::SetAudioSources(sources), _) => {
                if let Some(media) = &self.media {
                    media.set_audio_sources(sources);
                }
            }
            (LegCommand::AwaitDtmf(on), _) => {
                if let Some(media) = &self.media {
                    media.await_dtmf(on);
                }
            }
            (LegCommand::SendDtmf(digits), Some(media)) => media.send_dtmf(digits),
            (LegCommand::Tap(taps), Some(media)) => media.set_taps(taps),
            (LegCommand::TapEarlyMedia(tap), _) => {
                if let Some(media) = &self.media {
                    media.tap_early_media(tap);
                }
            }
            (LegCommand::StopPlay(_) | LegCommand::SendDtmf(_) | LegCommand::Tap(_), None)
            | (LegCommand::TransferResult(_) | LegCommand::Reconnect { .. }, _)
            | (LegCommand::Identify(_), _)
            | (LegCommand::Acknowledge | LegCommand::Ring | LegCommand::Answer, _) => {}
        }
    }

    async fn apply_outputs(&mut self, outputs: Vec<Output>) {
        let mut outputs = VecDeque::from(outputs);
        while let Some(output) = outputs.pop_front() {
            match output {
                Output::Send(outgoing) => {
                    if let Some((purpose, error)) = self.send(outgoing).await {
                        outputs.extend(self.on_send_failed(purpose, &error));
                    }
                }
                Output::Trying
                | Output::Ringing { .. }
                | Output::EarlyMedia(_)
                | Output::Forwarded(_)
                | Output::StopMedia
                | Output::Ended(_)
                    if self.is_reconnecting => {}
                Output::Answered { negotiated, .. } if self.is_reconnecting => {
                    self.is_reconnecting = false;
                    outputs.push_front(Output::MediaChanged(negotiated));
                }
                Output::Redirected(target) => {
                    (self.peer_target, self.connection_lost) = (Some(target), None)
                }
                Output::Transfer(target) => outputs.extend(self.on_transfer(target)),
                Output::Forwarded(target) => self.reporter.deliver(EventKind::Forwarded { target }),
                Output::PeerGone { probed_at } => self.report_gone(probed_at),
                Output::Trying => {
                    self.note_first_reply();
                    self.reporter.deliver(EventKind::Trying);
                }
                Output::Ringing { code, early_media } => {
                    self.note_first_reply();
                    self.reporter.deliver(EventKind::Ringing { code, early_media });
                }
                Output::EarlyMedia(negotiated) => self.connect_media(negotiated, Phase::Early),
                Output::Answered { dialog, negotiated } => {
                    self.connect_media(negotiated, Phase::Answered);
                    match self.phone.as_ref().and_then(|phone| phone.media_connected()) {
                        Some(connected) => self.await_media(dialog, negotiated, connected),
                        None => self.report_answer(dialog, negotiated),
                    }
                }
                Output::MediaChanged(negotiated) => {
                    self.connect_media(negotiated, Phase::Answered);
                    self.media_lost_reported = false;
                    match &mut self.connecting {
                        Some(connecting) => connecting.on_changed(negotiated),
                        None => self.report_hold(!negotiated.send),
                    }
                }
                Output::Dtmf(key) => match &self.media {
                    // The media leg knows whether the digit also arrived over RTP.
                    Some(media) => media.on_info_dtmf(key),
                    None => {
                        self.reporter.deliver(EventKind::Dtmf { key, source: DtmfSource::Info });
                    }
                },
                Output::ChallengeFromUnknownHost(source) => stats::report_foreign_challenge(source),
                Output::StopMedia => {
                    if let Some(connecting) = &mut self.connecting {
                        connecting.clear_answer();
                    }
                    self.close_media().await;
                }
                Output::Ended(mut termination) => {
                    if self.devices.is_some()
                        && let Some(invite) = Box::pin(self.fail_over(&termination)).await
                    {
                        outputs = invite.into();
                        continue;
                    }
                    if self.connecting.is_some() {
                        Connecting::adjust_termination(&mut termination);
                    }
                    self.mark_server_failed(&mut termination).await;
                    if termination.sip_code.is_some() {
                        self.note_first_reply();
                    }
                    self.end(termination).await;
                }
            }
        }
    }

    fn report_answer(&mut self, mut dialog: Box<DialogState>, negotiated: NegotiatedMedia) {
        if let Some(phone) = &self.phone {
            dialog.origin = Some(phone.origin());
        }
        self.note_first_reply();
        if self.peer.is_some() {
            stats::answered(self.dialled_at.elapsed());
        }
        self.established_at.get_or_insert_with(Instant::now);
        (self.answered, self.devices) = (true, None);
        let media = Media {
            codec: negotiated.codec,
            ptime_ms: negotiated.ptime_ms,
            telephone_event: negotiated.telephone_event.is_some(),
        };
        self.reporter.deliver(EventKind::Answered { dialog: resume::dated(dialog), media });
        self.report_hold(!negotiated.send);
    }

    fn connect_media(&self, negotiated: NegotiatedMedia, phase: Phase) {
        let (Some(media), Some(peer_target)) = (&self.media, &self.peer_target) else { return };
        if let Some(Err(error)) = self.phone.as_ref().map(|phone| phone.attach_webrtc(media)) {
            tracing::error!(%error, "cannot start WebRTC: check the announced media address");
            return media.abandon();
        }
        let mut allowed_sources = vec![negotiated.remote.ip()];
        if !allowed_sources.contains(&peer_target.address.ip()) {
            allowed_sources.push(peer_target.address.ip());
        }
        media.connect(MediaParams {
            phase,
            remote: negotiated.remote,
            remote_rtcp: negotiated.remote_rtcp,
            codec: negotiated.codec,
            telephone_event: negotiated.telephone_event,
            alt_telephone_event: negotiated.alt_telephone_event,
            ptime_ms: negotiated.ptime_ms,
            send: negotiated.send,
            receive: negotiated.receive,
            allowed_sources,
            dynamic_type: negotiated.dynamic_type,
            latching: self.latching.clone(),
            srtp: negotiated.srtp,
        });
    }

    async fn close_media(&mut self) {
        if let Some(media) = self.media.take() {
            self.stats = media.close().await;
        }
    }

    async fn end_with(&mut self, kind: TerminationKind, text: &str) {
        let mut termination = Termination::new(kind);
        termination.text = text.chars().take(128).collect();
        self.end(termination).await;
    }

    /// Delivers the leg's last event. First it stops accepting commands, closes the media and
    /// finishes queued plays, so that no event can follow.
    async fn end(&mut self, termination: Termination) {
        if self.reporter.is_ended() {
            return;
        }
        self.reporter.close_commands();
        self.devices = None;
        self.close_media().await;
        while let Ok(command) = self.commands.try_recv() {
            self.on_command(command);
        }
        self.reporter.report_end(termination, self.stats);
    }

    /// Sends one CANCEL or BYE, then the last event without waiting for a response.
    async fn abandon(&mut self, kind: TerminationKind, text: &str) {
        let mut out = Vec::new();
        if let Some(call) = &mut self.call {
            call.abandon(Instant::now(), &mut out);
        }
        for output in out {
            if let Output::Send(outgoing) = output {
                let _best_effort = self.send(outgoing).await;
            }
        }
        self.end_with(kind, text).await;
    }
}
