//! The bounded buffers between a media thread and a stream's task.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::Mutex;
use tokio::sync::{Notify, mpsc};
use yunling_domain::stream::{Playback, Track};
use yunling_switch_contract::{TAP_FRAME, Tap, TapTrack};

/// The most frames buffered for a slow server: 10 s of one track.
const MAX_FRAMES: usize = 500;

pub(super) type Frame = (Track, [u8; TAP_FRAME]);

#[derive(Debug)]
pub(super) struct Pipe {
    listen_only: bool,
    frames: mpsc::Sender<Frame>,
    /// Set when a frame did not fit.
    pub(super) has_overflowed: AtomicBool,
    /// Locked only to copy audio, never across I/O.
    pub(super) playback: Mutex<Playback>,
    /// Notified when a marker (a mark, or the end of the stream) is due.
    pub(super) marker_due: Notify,
}

impl Pipe {
    pub(super) fn new(listen_only: bool) -> (Arc<Self>, mpsc::Receiver<Frame>) {
        let (frames, receiver) = mpsc::channel(MAX_FRAMES);
        let pipe = Self {
            listen_only,
            frames,
            has_overflowed: AtomicBool::new(false),
            playback: Mutex::default(),
            marker_due: Notify::new(),
        };
        (Arc::new(pipe), receiver)
    }
}

impl Tap for Pipe {
    fn on_frame(&self, track: TapTrack, frame: &[u8; TAP_FRAME]) {
        let track = match track {
            TapTrack::Inbound => Track::Inbound,
            TapTrack::Outbound if self.listen_only => Track::Outbound,
            TapTrack::Outbound => return,
        };
        if let Err(mpsc::error::TrySendError::Full(_)) = self.frames.try_send((track, *frame)) {
            self.has_overflowed.store(true, Ordering::Relaxed);
        }
    }

    fn fill_frame(&self, frame: &mut [u8]) -> usize {
        let mut playback = self.playback.lock();
        let filled = playback.fill(frame);
        if playback.has_due_marker() {
            self.marker_due.notify_one();
        }
        filled
    }
}
