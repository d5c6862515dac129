//! Waits for the next thing that a leg's task must handle.

use std::time::Instant;

use tokio::time::sleep_until;
use tokio_util::sync::CancellationToken;
use yunling_switch_contract::HangUpReason;

use super::{Connecting, Devices, Leg};
use crate::engine::registry::{Envelope, HangUpLatch, Inbox, LegCommand};
use crate::media::MediaLeg;

/// The reason why a leg's task woke.
pub(super) enum Wake {
    Abandon,
    /// The fence has released requests that it held.
    Released,
    HangUp(HangUpReason),
    Command(LegCommand),
    Message(Envelope),
    Timer,
    ConnectionLost,
    MediaEnded,
    MediaConnected,
    MediaTimeout,
    SilentHold(Instant),
    DeviceTimer,
}

impl Leg {
    /// Returns `None` once the call has finished. A fenced leg wakes only for messages and commands;
    /// its hang-up and timers stay due until the fence moves.
    pub(super) async fn next_wake(&mut self, hang_up: &HangUpLatch, hung_up: bool) -> Option<Wake> {
        loop {
            let live = !self.reporter.is_ended();
            let free = !self.is_fenced();
            // An ended leg can no longer be abandoned, so its BYE must not outlast a fence.
            let call = self.call.as_ref().filter(|call| live || (free && !call.is_finished()))?;
            let (deadline, on_connection) = (call.deadline(), call.depends_on_connection());
            let connecting = self.connecting.as_deref().filter(|_| live && !hung_up);
            let device_deadline = self.devices.as_deref().and_then(Devices::deadline);
            let is_phone = live && self.phone.is_some();
            let awaits_release = !free || (live && !self.held_requests.is_empty());
            let established_at = self.established_at.unwrap_or(self.dialled_at);
            let wake = tokio::select! {
                biased;
                () = hang_up.abandoned.cancelled(), if live => Wake::Abandon,
                () = self.core.media.fence().released(established_at), if awaits_release => Wake::Released,
                reason = hang_up.requested(), if free && live && !hung_up => Wake::HangUp(reason),
                () = cancelled(connecting.and_then(Connecting::connected)), if free => Wake::MediaConnected,
                () = sleep_until_deadline(connecting.map(Connecting::deadline)), if free => Wake::MediaTimeout,
                Some(envelope) = next_message(self.inbox.as_mut()) => Wake::Message(envelope),
                Some(command) = self.commands.recv() => Wake::Command(command),
                () = sleep_until_deadline(deadline), if free => Wake::Timer,
                () = sleep_until_deadline(device_deadline), if free => Wake::DeviceTimer,
                since = silent_hold(self.media.as_ref()), if free && is_phone => Wake::SilentHold(since),
                () = cancelled(self.connection_lost.as_ref()), if free && on_connection => Wake::ConnectionLost,
                () = media_ended(self.media.as_ref()), if free && live => Wake::MediaEnded,
            };
            match wake {
                Wake::Abandon | Wake::Message(_) | Wake::Command(_) => return Some(wake),
                // Either may have happened during the wait.
                _ if self.is_fenced() || (live && hang_up.abandoned.is_cancelled()) => {}
                _ => return Some(wake),
            }
        }
    }
}

async fn next_message(inbox: Option<&mut Inbox>) -> Option<Envelope> {
    inbox?.recv().await
}

/// Sleeps until the deadline, or forever without one.
pub(in crate::engine) async fn sleep_until_deadline(deadline: Option<Instant>) {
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
