//! Collects the outputs of one step, and tracks the armed timers.

use std::collections::BTreeMap;

use super::{Output, Party, Timer};
use crate::Micros;
use crate::event::EventBody;

/// Clock rounding can make a timer fire this much early.
const EARLY_TOLERANCE_MS: i64 = 1;

#[derive(Debug)]
pub(super) struct Effects {
    pub(super) now: Micros,
    /// When each armed timer is due.
    timers: BTreeMap<Timer, Micros>,
    outputs: Vec<Output>,
}

impl Default for Effects {
    fn default() -> Self {
        Self { now: Micros(0), timers: BTreeMap::new(), outputs: Vec::new() }
    }
}

impl Effects {
    pub(super) fn take(&mut self) -> Vec<Output> {
        std::mem::take(&mut self.outputs)
    }

    pub(super) fn push(&mut self, output: Output) {
        self.outputs.push(output);
    }

    pub(super) fn emit(&mut self, party: Party, event: EventBody) {
        self.push(Output::Event(Some(party), event));
    }

    /// Whether a timer that fired is due. If it fired for an earlier arming, re-arms it for the
    /// remaining time.
    pub(super) fn is_due(&mut self, timer: Timer) -> bool {
        let Some(due) = self.timers.get(&timer) else { return false };
        let early_ms = due.ms_since(self.now);
        if early_ms > EARLY_TOLERANCE_MS {
            self.push(Output::Arm { timer, after_ms: u32::try_from(early_ms).unwrap_or(u32::MAX) });
            return false;
        }
        self.timers.remove(&timer);
        true
    }

    pub(super) fn arm(&mut self, timer: Timer, after_ms: u32) {
        self.timers.insert(timer, self.now.plus_ms(i64::from(after_ms)));
        self.push(Output::Arm { timer, after_ms });
    }

    /// Arms a timer unless it is armed already.
    pub(super) fn arm_once(&mut self, timer: Timer, after_ms: u32) {
        if !self.timers.contains_key(&timer) {
            self.arm(timer, after_ms);
        }
    }

    pub(super) fn disarm(&mut self, timer: Timer) {
        if self.timers.remove(&timer).is_some() {
            self.push(Output::Disarm(timer));
        }
    }

    /// Disarms all timers except those of legs, which disarm their own.
    pub(super) fn disarm_non_leg_timers(&mut self) {
        for timer in self.timers.keys().copied().collect::<Vec<_>>() {
            if !matches!(timer, Timer::NoReply(_) | Timer::Ring(_) | Timer::EarlyAudio(_)) {
                self.disarm(timer);
            }
        }
    }
}
