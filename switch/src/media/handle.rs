//! The signalling side's handle to a leg's media, and the state that it shares with the leg's shard
//! (media thread).

use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use nix::sys::eventfd::EventFd;
use parking_lot::Mutex;
use tokio::sync::{Notify, mpsc};
use tokio_util::sync::CancellationToken;
use yunling_switch_contract::{
    LegId, MediaStats, PlayId, PlayItem, PlayMode, Recording, RecordingId, Tap,
};

use super::MediaParams;
use super::leg::Leg;
use super::rtp::wall_clock;
use super::shard::affinity::ShardLease;
use super::transport::webrtc::WebRtc;

/// Identifies a leg within its shard. Never reused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct LegKey(pub(super) u64);

/// A command for a shard.
pub(super) enum Command {
    Open(Box<Leg>),
    /// Apply the result of an offer/answer exchange. The duration is the time of the command since
    /// the Unix epoch.
    Connect(LegKey, Box<MediaParams>, Duration),
    Play(LegKey, PlayId, Vec<PlayItem>, PlayMode),
    /// Stop this play, if it is the current one.
    Stop(LegKey, PlayId),
    /// Replace the leg's audio sources.
    SetAudioSources(LegKey, Vec<LegId>),
    Tap(LegKey, Vec<Arc<dyn Tap>>),
    TapEarlyMedia(LegKey, Arc<dyn Tap>),
    /// Set whether DTMF is expected.
    AwaitDtmf(LegKey, bool),
    /// A DTMF digit arrived by SIP INFO.
    InfoDtmf(LegKey, char),
    SendDtmf(LegKey, String),
    WebRtc(LegKey, Box<WebRtc>),
    /// Start a recording, or change its legs.
    Record(Box<Recording>, ShardLease),
    StopRecording(RecordingId),
    Close(LegKey),
}

impl Command {
    /// Whether the command can wait until the shard next sends or reads, which is the earliest that
    /// it has an effect.
    fn can_wait(&self) -> bool {
        matches!(self, Self::Open(_) | Self::Connect(..) | Self::Play(..) | Self::AwaitDtmf(..))
    }
}

/// A shard's command queue and wake-up handle.
#[derive(Clone)]
pub(super) struct ShardLink {
    pub(super) commands: mpsc::Sender<Command>,
    pub(super) wake: Arc<EventFd>,
    /// The number of open legs, for choosing the least loaded shard. A shard with legs wakes by
    /// itself every few milliseconds.
    pub(super) legs: Arc<AtomicUsize>,
}

impl ShardLink {
    /// Queues a command, and wakes the shard unless it can wait. Returns false if the queue is full
    /// or the shard has stopped.
    pub(super) fn send(&self, command: Command) -> bool {
        let can_wait = command.can_wait();
        let queued = self.commands.try_send(command).is_ok();
        if !can_wait {
            self.wake_up();
        }
        queued
    }

    pub(super) fn wake_up(&self) {
        // This fails only if the counter is at its limit, in which case the shard is already awake.
        let _ = self.wake.write(1);
    }
}

/// State shared between a leg and its handle.
#[derive(Debug, Default)]
pub(super) struct LegShared {
    ended: CancellationToken,
    /// Set when the shard must end the leg, even if no `Close` arrives.
    abandoned: AtomicBool,
    /// Set when the handle is dropped, so that the shard can free the leg's entry.
    dropped: AtomicBool,
    /// Set when another node has taken the call.
    moved: AtomicBool,
    stats: OnceLock<MediaStats>,
    /// Plays that were lost because the queue was full.
    lost_plays: Mutex<Vec<PlayId>>,
    /// The start of a silence on hold, until the handle takes it.
    silent_hold: Mutex<Option<Instant>>,
    silent_hold_reported: Notify,
}

impl LegShared {
    pub(super) fn report_silent_hold(&self, since: Instant) {
        *self.silent_hold.lock() = Some(since);
        self.silent_hold_reported.notify_one();
    }

    pub(super) fn abandon(&self) {
        self.abandoned.store(true, Ordering::Release);
    }

    pub(super) fn is_abandoned(&self) -> bool {
        self.abandoned.load(Ordering::Acquire)
    }

    pub(super) fn has_moved(&self) -> bool {
        self.moved.load(Ordering::Acquire)
    }

    pub(super) fn is_dropped(&self) -> bool {
        self.dropped.load(Ordering::Acquire)
    }

    /// Takes the plays that never reached the shard.
    pub(super) fn take_lost_plays(&self) -> Vec<PlayId> {
        std::mem::take(&mut self.lost_plays.lock())
    }
}

/// The shard's reference to [`LegShared`]. Dropping it marks the leg as ended.
pub(super) struct EndGuard(pub(super) Arc<LegShared>);

impl EndGuard {
    /// Stores the final statistics. Only the first call has an effect.
    pub(super) fn set_stats(&self, stats: MediaStats) {
        let _ = self.0.stats.set(stats);
    }
}

impl Drop for EndGuard {
    fn drop(&mut self) {
        self.0.ended.cancel();
    }
}

/// A handle to one leg's media, from [`super::MediaPlane::open`] until it is closed or dropped.
///
/// Commands return at once and run in order. If the shard's bounded queue is full, the command is
/// lost and the call cannot continue correctly. The leg is then ended within a second, its lost
/// plays finish with `LegEnded`, and [`Self::ended`] completes.
pub(crate) struct MediaLeg {
    key: LegKey,
    shard: ShardLink,
    shared: Arc<LegShared>,
    local: SocketAddr,
    /// Whether `Close` has been queued.
    is_closing: bool,
    /// Keeps the owner's later legs on the same shard.
    _lease: ShardLease,
}

impl MediaLeg {
    pub(super) fn new(
        key: LegKey,
        shard: ShardLink,
        shared: Arc<LegShared>,
        local: SocketAddr,
        lease: ShardLease,
    ) -> Self {
        Self { key, shard, shared, local, is_closing: false, _lease: lease }
    }

    /// The address and RTP port for our SDP. RTCP uses the next port.
    pub(crate) fn local_addr(&self) -> SocketAddr {
        self.local
    }

    /// Starts the media, or updates it after a re-INVITE. The peer's source address is latched
    /// again.
    pub(crate) fn connect(&self, params: MediaParams) {
        self.send(Command::Connect(self.key, Box::new(params), wall_clock::since_epoch()));
    }

    /// Starts a play. It is refused before [`Self::connect`].
    pub(crate) fn play(&self, play: PlayId, items: Vec<PlayItem>, mode: PlayMode) {
        if !self.shard.send(Command::Play(self.key, play, items, mode)) {
            self.shared.lost_plays.lock().push(play);
            self.shared.abandon();
        }
    }

    /// Stops a play if it is the current one.
    pub(crate) fn stop(&self, play: PlayId) {
        self.send(Command::Stop(self.key, play));
    }

    /// Replaces the legs that this one hears. The sources must have the same owner, so that they
    /// are on the same shard.
    pub(crate) fn set_audio_sources(&self, sources: Vec<LegId>) {
        self.send(Command::SetAudioSources(self.key, sources));
    }

    /// Taps the leg until it is answered.
    pub(crate) fn tap_early_media(&self, tap: Arc<dyn Tap>) {
        self.send(Command::TapEarlyMedia(self.key, tap));
    }

    /// Replaces the leg's taps.
    pub(crate) fn set_taps(&self, taps: Vec<Arc<dyn Tap>>) {
        self.send(Command::Tap(self.key, taps));
    }

    /// Sets whether DTMF is expected, which turns the in-band detector on or off.
    pub(crate) fn await_dtmf(&self, on: bool) {
        self.send(Command::AwaitDtmf(self.key, on));
    }

    /// Reports a DTMF digit received by SIP INFO and forwards it to the leg's listeners, unless it
    /// also arrived in the media.
    pub(crate) fn on_info_dtmf(&self, key: char) {
        self.send(Command::InfoDtmf(self.key, key));
    }

    /// Ends the media. A running play finishes with `LegEnded`, and an RTCP BYE is sent. No media
    /// event follows once this returns.
    pub(crate) async fn close(mut self) -> MediaStats {
        // Wait for queue space, so that a `Close` is never lost. An error means that the shard has
        // stopped, which ended the leg.
        let _ = self.shard.commands.send(Command::Close(self.key)).await;
        self.is_closing = true;
        self.shard.wake_up();
        self.shared.ended.cancelled().await;
        self.shared.stats.get().copied().unwrap_or_default()
    }

    /// Completes if the leg ends on its own, which is an engine fault: a panic, a full command
    /// queue or a closed plane. Call [`Self::close`] to get its statistics.
    pub(crate) async fn ended(&self) {
        self.shared.ended.cancelled().await;
    }

    /// Completes each time that a peer which holds the call has sent nothing for the silence limit.
    /// Returns when the silence began. Safe to cancel.
    pub(crate) async fn silent_hold(&self) -> Instant {
        loop {
            if let Some(since) = self.shared.silent_hold.lock().take() {
                return since;
            }
            self.shared.silent_hold_reported.notified().await;
        }
    }

    /// Sends digits to the peer, in place of other audio.
    pub(crate) fn send_dtmf(&self, digits: String) {
        self.send(Command::SendDtmf(self.key, digits));
    }

    /// Carries the leg's audio over WebRTC. Call it before [`MediaLeg::connect`].
    pub(crate) fn set_webrtc(&self, webrtc: Box<WebRtc>) {
        self.send(Command::WebRtc(self.key, webrtc));
    }

    /// Makes [`Self::close`] omit the RTCP BYE, because the call continues on another node.
    pub(crate) fn mark_moved(&self) {
        self.shared.moved.store(true, Ordering::Release);
    }

    /// Ends the media after a fault. [`MediaLeg::ended`] completes.
    pub(crate) fn abandon(&self) {
        self.shared.abandon();
    }

    fn send(&self, command: Command) {
        if !self.shard.send(command) {
            self.shared.abandon();
        }
    }
}

impl Drop for MediaLeg {
    fn drop(&mut self) {
        self.shared.dropped.store(true, Ordering::Release);
        self.shared.abandon();
        if !self.is_closing {
            self.shard.send(Command::Close(self.key));
        }
    }
}
