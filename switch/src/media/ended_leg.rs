//! A leg that has ended while its handle still exists.

use std::sync::Arc;

use yunling_switch_contract::{PlayEnd, PlayId};

use super::events::LegEvents;
use super::handle::{LegKey, LegShared};

pub(super) struct EndedLeg {
    key: LegKey,
    events: LegEvents,
    shared: Arc<LegShared>,
}

impl EndedLeg {
    pub(super) fn new(key: LegKey, events: LegEvents, shared: Arc<LegShared>) -> Self {
        Self { key, events, shared }
    }

    pub(super) fn key(&self) -> LegKey {
        self.key
    }

    /// Finishes a late play with `LegEnded`.
    pub(super) fn play(&self, play: PlayId) {
        self.events.play_finished(play, PlayEnd::LegEnded);
    }

    /// Reports newly lost plays, and returns whether the handle has been dropped.
    pub(super) fn sweep(&self) -> bool {
        for play in self.shared.take_lost_plays() {
            self.play(play);
        }
        self.shared.is_dropped()
    }
}
