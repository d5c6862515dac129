//! Applies the signalling side's commands to a shard's legs.

use std::time::Instant;

use yunling_switch_contract::{LegId, RecordingId};

use super::reading::ReadMode;
use super::{LegEntry, Shard, catch_leg_panic};
use crate::media::ended_leg::EndedLeg;
use crate::media::handle::{Command, LegKey};
use crate::media::leg::Leg;
use crate::media::transport::socket::{SocketKind, now_in_samples};

/// The most commands handled before the slots are served again.
const MAX_COMMAND_BATCH: usize = 256;

impl Shard {
    /// Handles a batch of commands. Returns true if more may be waiting.
    pub(super) fn process_commands(&mut self) -> bool {
        let started_at = now_in_samples();
        let has_more = (0..MAX_COMMAND_BATCH)
            .all(|_| self.queue.try_recv().map(|command| self.handle_command(command)).is_ok());
        self.review_legs();
        if !has_more {
            self.commands_since = started_at;
        }
        has_more
    }

    pub(super) fn handle_command(&mut self, command: Command) {
        match command {
            Command::Open(leg) => self.open(leg),
            Command::Connect(key, params, requested_at) => {
                // Waiting packets belong to the old keys and latch.
                self.catch_up(key);
                let now = Instant::now();
                let mut first_period = None;
                let leg_index = self.with_leg(key, |leg| {
                    first_period = leg.connect(*params, requested_at, now).then(|| leg.period());
                });
                if let (Some(leg_index), Some(period)) = (leg_index, first_period) {
                    self.wheel.add(leg_index, self.schedule.next, period);
                }
            }
            Command::SetAudioSources(key, sources) => {
                let mut leg = None;
                if self.with_leg(key, |listener| leg = Some(listener.id().clone())).is_some()
                    && let Some(leg) = leg
                {
                    self.review_later(&sources);
                    self.routes.set_sources(leg, sources);
                }
            }
            Command::Play(key, play, items, mode) => {
                if let Some(ended) = self.ended(key) {
                    ended.play(play);
                } else {
                    let leg_index = self.with_leg(key, |leg| leg.play(play, items, mode));
                    self.update_overlay(leg_index);
                }
            }
            Command::Stop(key, play) => {
                let leg_index = self.with_leg(key, |leg| leg.stop(play));
                self.update_overlay(leg_index);
            }
            Command::Record(recording, lease) => {
                self.drain_recorded(recording.id);
                self.review_later(&recording.left);
                self.review_later(&recording.right);
                self.recordings.start(*recording, lease, self.position());
                self.update_recordings();
            }
            Command::StopRecording(id) => {
                self.drain_recorded(id);
                self.recordings.end(id, self.position());
                self.update_recordings();
            }
            Command::AwaitDtmf(key, on) => {
                let leg_index = self.with_leg(key, |leg| leg.await_dtmf(on));
                self.to_review.extend(leg_index);
            }
            Command::Tap(key, taps) => {
                let leg_index = self.with_leg(key, |leg| leg.set_taps(taps));
                self.to_review.extend(leg_index);
            }
            Command::TapEarlyMedia(key, tap) => {
                self.with_leg(key, |leg| leg.tap_early_media(tap));
            }
            Command::InfoDtmf(key, dtmf) => {
                self.catch_up(key);
                self.with_leg(key, |leg| leg.on_info_dtmf(dtmf));
            }
            Command::SendDtmf(key, digits) => {
                self.with_leg(key, |leg| leg.send_dtmf(&digits));
            }
            Command::WebRtc(key, webrtc) => {
                self.with_leg(key, |leg| leg.set_webrtc(webrtc));
            }
            Command::Close(key) => {
                if let Some(leg_index) = self.by_key.get(&key).copied() {
                    let is_tapped = matches!(&self.entries[leg_index as usize], Some(LegEntry::Live(leg)) if leg.has_early_tap());
                    if is_tapped || self.recordings.is_recording(leg_index) {
                        self.drain(leg_index);
                    } else {
                        self.read_deferred(leg_index);
                    }
                    self.end(leg_index);
                    self.free_entry(key, leg_index);
                }
            }
        }
    }

    fn open(&mut self, leg: Box<Leg>) {
        let leg_index = self.free_indexes.pop().unwrap_or_else(|| {
            self.entries.push(None);
            self.read_modes.push(ReadMode::Pending);
            u32::try_from(self.entries.len() - 1).expect("there are fewer legs than ports")
        });
        self.by_key.insert(leg.key(), leg_index);
        self.routes.add_leg(leg.id().clone(), leg_index);
        if !self.recordings.none_active() {
            self.update_recordings();
        }
        self.read_modes[leg_index as usize] = ReadMode::Pending;
        let watch = |kind| self.poll.watch(leg_index, &leg, kind);
        let result = watch(SocketKind::Rtp).and_then(|()| watch(SocketKind::Rtcp));
        self.entries[leg_index as usize] = Some(LegEntry::Live(leg));
        self.end_if_unpolled(leg_index, result);
    }

    /// Reads a leg's deferred packets, so that a command does not overtake them.
    fn catch_up(&mut self, key: LegKey) {
        if let Some(leg_index) = self.by_key.get(&key).copied() {
            self.read_deferred(leg_index);
        }
    }

    fn review_later(&mut self, legs: &[LegId]) {
        self.to_review.extend(legs.iter().filter_map(|leg| self.routes.index_of(leg)));
    }

    /// Reads a recording's waiting packets, before it ends or its legs change.
    fn drain_recorded(&mut self, id: RecordingId) {
        for leg in self.recordings.legs(id) {
            if let Some(leg_index) = self.routes.index_of(&leg) {
                self.drain(leg_index);
            }
        }
    }

    /// Runs `work` on a leg and returns its index. A panic ends the leg.
    fn with_leg(&mut self, key: LegKey, work: impl FnOnce(&mut Leg)) -> Option<u32> {
        let leg_index = self.by_key.get(&key).copied()?;
        if catch_leg_panic(&mut self.entries, leg_index, work) {
            Some(leg_index)
        } else {
            self.end(leg_index);
            None
        }
    }

    fn ended(&self, key: LegKey) -> Option<&EndedLeg> {
        match &self.entries[*self.by_key.get(&key)? as usize] {
            Some(LegEntry::Ended(ended)) => Some(ended),
            _ => None,
        }
    }
}
