//! One leg's task: the shell round the call machine. It owns the leg's media, feeds the machine
//! with messages, timers and the platform's wishes, and carries out what it decides.

mod devices;
mod phone;
mod sending;
mod setup;
mod webphone;

use std::collections::VecDeque;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Instant;

use futures_util::FutureExt as _;
use tokio::sync::mpsc;
use tokio::time::sleep_until;
use tokio_util::sync::CancellationToken;
use tracing::Instrument as _;
use yunling_switch_contract::{
    DialogState, EventKind, HangUpWhy, KeySource, Media, MediaFigures, Peer, PlayEnd, Termination,
    TerminationKind,
};

use super::registry::{HangUpLatch, Inbox, LegCommand, LegEnds, Letter};
use super::report::Report;
use super::{Core, Following, figures};
use crate::media::{Agreed, Latching, MediaLeg, Phase};
use crate::sdp::Agreement;
use crate::sip::call::{Call, Output, Purpose};
use crate::sip::stack::{Lost, Reached, Target};
use devices::Devices;
use phone::Phone;
pub(super) use phone::PhoneDialogs;
pub(super) use setup::Setup;
use webphone::Connecting;

/// Starts a leg's task.
pub(super) fn spawn(core: Arc<Core>, setup: Setup, ends: LegEnds, report: Report) {
    let span = tracing::info_span!("leg", id = %report.leg, owner = report.owner.0);
    tokio::spawn(supervise(core, setup, ends, report).instrument(span));
}

/// Runs a leg to its end. A panic ends the leg with `EngineFault`; what the network knows of it
/// gets one CANCEL or BYE.
async fn supervise(core: Arc<Core>, setup: Setup, ends: LegEnds, report: Report) {
    let mut leg = Leg {
        core,
        report,
        commands: ends.commands,
        media: None,
        figures: MediaFigures::default(),
        call: None,
        inbox: None,
        trunk: None,
        answered: false,
        dialled_at: Instant::now(),
        replied: false,
        peer: None,
        latching: Latching::default(),
        flow: None,
        followed: None,
        phone: None,
        devices: None,
        connecting: None,
        is_held: false,
        silent_since: None,
        is_gone: false,
        is_reconnecting: false,
        lost: None,
    };
    let ran = AssertUnwindSafe(leg.run(setup, &ends.hang_up)).catch_unwind().await;
    if ran.is_err() {
        tracing::error!(leg = %leg.report.leg, "a leg's task panicked; ending the leg");
        figures::leg_panicked();
        let ending = leg.abandon(TerminationKind::EngineFault, "internal call engine error");
        if AssertUnwindSafe(ending).catch_unwind().await.is_err() {
            tracing::error!(leg = %leg.report.leg, "panicked again while ending the leg");
        }
    }
}

struct Leg {
    core: Arc<Core>,
    report: Report,
    commands: mpsc::Receiver<LegCommand>,
    media: Option<MediaLeg>,
    figures: MediaFigures,
    call: Option<Call>,
    inbox: Option<Inbox>,
    trunk: Option<Target>,
    answered: bool,
    dialled_at: Instant,
    replied: bool,
    /// The trunk of an outbound call.
    peer: Option<Box<Peer>>,
    latching: Latching,
    /// The connection that a trunk's INVITE came over.
    flow: Option<Target>,
    followed: Option<Following>,
    phone: Option<Box<Phone>>,
    devices: Option<Box<Devices>>,
    connecting: Option<Box<Connecting>>,
    /// A phone has us on hold.
    is_held: bool,
    /// The start of the holding phone's last silence.
    silent_since: Option<Instant>,
    /// That silence was reported as `MediaLost`.
    is_gone: bool,
    /// The leg is answered and its current dialog is not.
    is_reconnecting: bool,
    /// Of the connection that the INVITE goes over, and then the BYE.
    lost: Lost,
}

/// What wakes a leg.
enum Wake {
    HangUp(HangUpWhy),
    Command(LegCommand),
    Letter(Letter),
    Time,
    ConnectionLost,
    MediaEnded,
    MediaConnected,
    MediaTimeout,
    SilentHold(Instant),
    DeviceTimer,
}

impl Leg {
    async fn run(&mut self, setup: Setup, hang_up: &HangUpLatch) {
        // Boxed, so that a long call does not keep the memory of its set-up.
        Box::pin(self.set_up(setup, hang_up)).await;
        self.serve(hang_up).await;
        if let (Some(call), Some(inbox)) = (self.call.take(), self.inbox.take()) {
            inbox.leave(call.into_remains());
        }
    }

    /// Serves the call until it is over, the guard behind its report included.
    async fn serve(&mut self, hang_up: &HangUpLatch) {
        let mut hung_up = false;
        let mut commands_open = true;
        while let Some(call) =
            self.call.as_ref().filter(|call| !call.is_over() || !self.report.is_ended())
        {
            let deadline = call.deadline();
            let on_connection = call.hangs_on_connection();
            let live = !self.report.is_ended();
            let connecting = self.connecting.as_deref().filter(|_| live && !hung_up);
            let device_deadline = self.devices.as_deref().and_then(Devices::deadline);
            let is_phone = live && self.phone.is_some();
            let wake = tokio::select! {
                biased;
                why = hang_up.asked(), if live && !hung_up => Wake::HangUp(why),
                () = cancelled(connecting.and_then(Connecting::connected)) => Wake::MediaConnected,
                () = at(connecting.map(Connecting::deadline)) => Wake::MediaTimeout,
                Some(letter) = letter(self.inbox.as_mut()) => Wake::Letter(letter),
                command = self.commands.recv(), if commands_open => match command {
                    Some(command) => Wake::Command(command),
                    None => {
                        commands_open = false;
                        continue;
                    }
                },
                () = at(deadline) => Wake::Time,
                () = at(device_deadline) => Wake::DeviceTimer,
                since = silent_hold(self.media.as_ref()), if is_phone => Wake::SilentHold(since),
                () = cancelled(self.lost.as_ref()), if on_connection => Wake::ConnectionLost,
                () = media_ended(self.media.as_ref()), if live && self.media.is_some() => Wake::MediaEnded,
            };
            let (mut out, now) = (Vec::new(), Instant::now());
            let Some(call) = &mut self.call else { return };
            match wake {
                Wake::HangUp(why) => {
                    hung_up = true;
                    if self.phone.is_some() {
                        Box::pin(self.hang_up_phone(why)).await;
                    } else {
                        call.on_hang_up(why, now, &mut out);
                    }
                }
                Wake::Letter(letter) => {
                    let phone = self.phone.as_mut();
                    if let Some(back) = phone.map_or(Some(letter.1), |it| it.observe(call, &letter))
                    {
                        call.on_message(&letter.0, back, now, &mut out);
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
                Wake::Time => call.on_time(now, &mut out),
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
            self.carry_out(out).await;
        }
    }

    /// The connection that the INVITE or the BYE went over is lost. The call goes on over a new one if
    /// it can.
    async fn on_connection_lost(&mut self, out: &mut Vec<Output>) {
        self.lost = None;
        let (Some(call), Some(trunk)) = (&mut self.call, self.trunk) else { return };
        if call.wants_reconnection() && self.phone.is_none() {
            match self.core.stack.reach_again(trunk).await {
                Ok(Reached { party, lost, .. }) => {
                    self.lost = lost;
                    return call.on_reconnected(party, Instant::now(), out);
                }
                Err(error) => tracing::debug!(%error, "failed to reconnect"),
            }
        }
        call.on_connection_lost(Instant::now(), out);
    }

    /// Whether a message would come too late for the connection that it was written for: an INVITE
    /// names it, and is written anew for the next.
    fn is_cut_off(&self, purpose: Purpose) -> bool {
        purpose == Purpose::Invite
            && self.lost.as_ref().is_some_and(CancellationToken::is_cancelled)
    }

    fn on_command(&mut self, command: LegCommand) {
        let media = self.media.as_ref().filter(|_| self.answered);
        match (command, media) {
            (LegCommand::Play(play, items, mode), Some(media)) => media.play(play, items, mode),
            (LegCommand::Play(play, ..), None) => {
                // After the answer the media is only gone because the leg is ending.
                let end = if self.answered { PlayEnd::LegEnded } else { PlayEnd::Refused };
                self.report.deliver(EventKind::PlayFinished { play, end });
            }
            (LegCommand::StopPlay(play), Some(media)) => media.stop(play),
            // Who is to be heard may be said before the answer, and holds from then on.
            (LegCommand::Hear(others), _) => {
                if let Some(media) = &self.media {
                    media.hear(others);
                }
            }
            (LegCommand::AwaitKeys(on), _) => {
                if let Some(media) = &self.media {
                    media.await_keys(on);
                }
            }
            (LegCommand::SendDtmf(digits), Some(media)) => media.send_dtmf(digits),
            (LegCommand::Tap(taps), Some(media)) => media.tap(taps),
            (LegCommand::StopPlay(_) | LegCommand::SendDtmf(_) | LegCommand::Tap(_), None)
            | (LegCommand::TransferResult(_) | LegCommand::Reconnect { .. }, _)
            | (LegCommand::Identify(_), _)
            | (LegCommand::Acknowledge | LegCommand::Ring | LegCommand::Answer, _) => {}
        }
    }

    async fn carry_out(&mut self, outputs: Vec<Output>) {
        let mut outputs = VecDeque::from(outputs);
        while let Some(output) = outputs.pop_front() {
            match output {
                Output::Send(sending) => {
                    if let Some((purpose, error)) = self.send(sending).await {
                        outputs.extend(self.on_send_failed(purpose, &error));
                    }
                }
                Output::Trying
                | Output::Ringing { .. }
                | Output::Early(_)
                | Output::Forwarded(_)
                | Output::StopMedia
                | Output::Ended(_)
                    if self.is_reconnecting => {}
                Output::Answered { agreement, .. } if self.is_reconnecting => {
                    self.is_reconnecting = false;
                    outputs.push_front(Output::Changed(agreement));
                }
                Output::Redirected(target) => (self.trunk, self.lost) = (Some(target), None),
                Output::Transfer(target) => outputs.extend(self.on_transfer(target)),
                Output::Forwarded(target) => self.report.deliver(EventKind::Forwarded { target }),
                Output::Gone { probed_at } => self.report_gone(probed_at),
                Output::Trying => {
                    self.on_reply();
                    self.report.deliver(EventKind::Trying);
                }
                Output::Ringing { code, early_media } => {
                    self.on_reply();
                    self.report.deliver(EventKind::Ringing { code, early_media });
                }
                Output::Early(agreement) => self.connect(agreement, Phase::Early),
                Output::Answered { dialog, agreement } => {
                    self.connect(agreement, Phase::Answered);
                    match self.phone.as_ref().and_then(|phone| phone.media_connected()) {
                        Some(connected) => self.await_media(dialog, agreement, connected),
                        None => self.report_answer(dialog, agreement),
                    }
                }
                Output::Changed(agreement) => {
                    self.connect(agreement, Phase::Answered);
                    self.is_gone = false;
                    match &mut self.connecting {
                        Some(connecting) => connecting.on_changed(agreement),
                        None => self.report_hold(!agreement.send),
                    }
                }
                Output::Key(key) => match &self.media {
                    // Which knows whether it has come in the media as well.
                    Some(media) => media.press(key),
                    None => {
                        self.report.deliver(EventKind::Key { key, source: KeySource::Info });
                    }
                },
                Output::ForeignChallenge(source) => figures::foreign_challenge(source),
                Output::StopMedia => {
                    if let Some(connecting) = &mut self.connecting {
                        connecting.forget_answer();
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
                        Connecting::correct(&mut termination);
                    }
                    self.blame_server(&mut termination).await;
                    if termination.sip_code.is_some() {
                        self.on_reply();
                    }
                    self.end(termination).await;
                }
            }
        }
    }

    fn report_answer(&mut self, mut dialog: Box<DialogState>, agreement: Agreement) {
        if let Some(phone) = &self.phone {
            dialog.origin = Some(phone.origin());
        }
        self.on_reply();
        if self.peer.is_some() {
            figures::answered(self.dialled_at.elapsed());
        }
        (self.answered, self.devices) = (true, None);
        let media = Media {
            codec: agreement.codec,
            ptime_ms: agreement.ptime_ms,
            telephone_event: agreement.telephone_event.is_some(),
        };
        self.report.deliver(EventKind::Answered { dialog, media });
        self.report_hold(!agreement.send);
    }

    fn connect(&self, agreement: Agreement, phase: Phase) {
        let (Some(media), Some(trunk)) = (&self.media, &self.trunk) else { return };
        if let Some(Err(error)) = self.phone.as_ref().map(|phone| phone.secure(media)) {
            tracing::error!(%error, "cannot start WebRTC: check the announced media address");
            return media.abandon();
        }
        let mut allowed = vec![agreement.remote.ip()];
        if !allowed.contains(&trunk.address.ip()) {
            allowed.push(trunk.address.ip());
        }
        media.connect(Agreed {
            phase,
            remote: agreement.remote,
            remote_rtcp: agreement.remote_rtcp,
            codec: agreement.codec,
            telephone_event: agreement.telephone_event,
            telephone_event_too: agreement.telephone_event_too,
            ptime_ms: agreement.ptime_ms,
            send: agreement.send,
            receive: agreement.receive,
            allowed,
            dynamic_type: agreement.dynamic_type,
            latching: self.latching.clone(),
            srtp: agreement.srtp,
        });
    }

    async fn close_media(&mut self) {
        if let Some(media) = self.media.take() {
            self.figures = media.close().await;
        }
    }

    async fn end_with(&mut self, kind: TerminationKind, text: &str) {
        let mut termination = Termination::new(kind);
        termination.text = text.chars().take(128).collect();
        self.end(termination).await;
    }

    /// The last event, behind everything else of the leg: its media is closed, plays that still
    /// wait are finished, and no command can come in between.
    async fn end(&mut self, termination: Termination) {
        if self.report.is_ended() {
            return;
        }
        self.report.shut();
        self.devices = None;
        self.close_media().await;
        while let Ok(command) = self.commands.try_recv() {
            self.on_command(command);
        }
        self.report.ended(termination, self.figures);
    }

    /// Sends one CANCEL or BYE, then the last event without waiting for a response.
    async fn abandon(&mut self, kind: TerminationKind, text: &str) {
        let mut out = Vec::new();
        if let Some(call) = &mut self.call {
            call.abandon(Instant::now(), &mut out);
        }
        for output in out {
            if let Output::Send(sending) = output {
                let _best_effort = self.send(sending).await;
            }
        }
        self.end_with(kind, text).await;
    }
}

async fn letter(inbox: Option<&mut Inbox>) -> Option<Letter> {
    inbox?.recv().await
}

/// Sleeps until the deadline, or forever without one.
pub(super) async fn at(deadline: Option<Instant>) {
    match deadline {
        Some(deadline) => sleep_until(deadline.into()).await,
        None => std::future::pending().await,
    }
}

async fn cancelled(token: Option<&CancellationToken>) {
    match token {
        Some(token) => token.cancelled().await,
        None => std::future::pending().await,
    }
}

async fn media_ended(media: Option<&MediaLeg>) {
    match media {
        Some(media) => media.ended().await,
        None => std::future::pending().await,
    }
}

async fn silent_hold(media: Option<&MediaLeg>) -> Instant {
    match media {
        Some(media) => media.silent_hold().await,
        None => std::future::pending().await,
    }
}
