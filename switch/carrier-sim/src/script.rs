//! Key scripts such as `1,,2#`: keys in order, with a one-second pause for each comma.

use std::collections::VecDeque;

use crate::media::audio_sender;

const MAX_STEPS: usize = 256;
const PAUSE_MS: u64 = 1_000;
/// A telephone-event and the gap after it take 240 ms.
const KEY_INTERVAL_MS: u64 = 250;

/// The keys and pauses that a handset has yet to play.
#[derive(Debug, Default)]
pub(crate) struct DtmfScript {
    steps: VecDeque<char>,
    due_ms: u64,
}

impl DtmfScript {
    pub(crate) fn validate(keys: &str) -> Result<(), String> {
        match keys.chars().find(|&key| key != ',' && audio_sender::event_code(key).is_none()) {
            Some(key) => Err(format!("keys: {key:?} is not 0-9, *, #, A-D or a comma")),
            None if keys.len() > MAX_STEPS => Err(format!("keys: over {MAX_STEPS} characters")),
            None => Ok(()),
        }
    }

    pub(crate) fn has_capacity_for(&self, keys: &str) -> bool {
        self.steps.len() + keys.len() <= MAX_STEPS
    }

    pub(crate) fn append(&mut self, keys: &str) {
        self.steps.extend(keys.chars());
    }

    /// The key to press at `at_ms`, if one is due.
    pub(crate) fn poll(&mut self, at_ms: u64) -> Option<char> {
        if at_ms < self.due_ms {
            return None;
        }
        let step = self.steps.pop_front()?;
        self.due_ms = at_ms + if step == ',' { PAUSE_MS } else { KEY_INTERVAL_MS };
        (step != ',').then_some(step)
    }
}
