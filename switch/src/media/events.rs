//! Delivers a leg's media events to its owner.
//!
//! An *owner* is the conversation that a leg belongs to.

use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_switch_contract::{
    ConversationHandle, DtmfSource, Event, EventKind, EventSink, LegId, PlayEnd, PlayId,
};

/// The sink, and the fields common to all of a leg's events.
pub(crate) struct LegEvents {
    pub(super) owner: ConversationHandle,
    pub(super) leg: LegId,
    pub(super) sink: Arc<dyn EventSink>,
}

impl LegEvents {
    pub(super) fn play_finished(&self, play: PlayId, end: PlayEnd) {
        self.emit(EventKind::PlayFinished { play, end });
    }

    pub(super) fn play_mark(&self, play: PlayId, mark: u32) {
        self.emit(EventKind::PlayMark { play, mark });
    }

    pub(super) fn dtmf(&self, key: char, source: DtmfSource) {
        self.emit(EventKind::Dtmf { key, source });
    }

    pub(super) fn early_audio(&self) {
        self.emit(EventKind::EarlyAudio);
    }

    pub(super) fn early_audio_stopped(&self) {
        self.emit(EventKind::EarlyAudioStopped);
    }

    pub(super) fn media_lost(&self, silence: Duration) {
        let silent_ms = u64::try_from(silence.as_millis()).unwrap_or(u64::MAX);
        self.emit(EventKind::MediaLost { silent_ms });
    }

    fn emit(&self, kind: EventKind) {
        let (owner, leg) = (self.owner, self.leg.clone());
        self.sink.deliver(Event { owner, leg, at: Instant::now(), kind });
    }
}
