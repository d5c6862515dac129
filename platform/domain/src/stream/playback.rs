//! The queue of audio received from a server and not yet played to the caller.

use std::collections::VecDeque;

const MAX_QUEUED_S: usize = 120;
const MAX_CUES: usize = 1_024;

/// A position in the audio.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Cue {
    /// A name to send back to the server.
    Mark(String),
    /// The stream ends here.
    End,
}

/// A bounded queue of µ-law samples and cues.
#[derive(Debug, Default)]
pub struct Playback {
    samples: VecDeque<u8>,
    /// Each cue with its position, in samples from the start of the stream.
    cues: VecDeque<(u64, Cue)>,
    played: u64,
    /// The last `fill` held back a partial frame.
    is_partial_deferred: bool,
}

impl Playback {
    /// Queues audio.
    ///
    /// # Errors
    /// The queue is full.
    pub fn push(&mut self, audio: &[u8]) -> Result<(), String> {
        if self.samples.len() + audio.len() > MAX_QUEUED_S * 8_000 {
            return Err(format!("media: more than {MAX_QUEUED_S} s of audio are queued"));
        }
        self.samples.extend(audio);
        Ok(())
    }

    /// Queues a cue after the audio queued so far.
    ///
    /// # Errors
    /// Too many marks are pending.
    pub fn push_cue(&mut self, cue: Cue) -> Result<(), String> {
        if self.cues.len() >= MAX_CUES && cue != Cue::End {
            return Err(format!("mark: more than {MAX_CUES} marks are pending"));
        }
        self.cues.push_back((self.played + self.samples.len() as u64, cue));
        Ok(())
    }

    /// Drops the audio, which makes every cue due.
    pub fn clear(&mut self) {
        self.played += self.samples.len() as u64;
        self.samples.clear();
    }

    /// Fills the start of a frame, and returns the number of samples.
    pub fn fill(&mut self, frame: &mut [u8]) -> usize {
        // The rest of a partial frame usually arrives soon, and padding it would cause a click.
        let is_partial = (1..frame.len()).contains(&self.samples.len());
        self.is_partial_deferred = is_partial && !self.is_partial_deferred;
        if self.is_partial_deferred {
            return 0;
        }
        let count = self.samples.len().min(frame.len());
        frame.iter_mut().zip(self.samples.drain(..count)).for_each(|(to, code)| *to = code);
        self.played += count as u64;
        count
    }

    /// Whether [`Self::pop_due_cue`] has a cue to return.
    pub fn has_due_cue(&self) -> bool {
        self.cues.front().is_some_and(|(position, _)| *position <= self.played)
    }

    /// Removes and returns the next cue whose preceding audio has been played.
    pub fn pop_due_cue(&mut self) -> Option<Cue> {
        self.has_due_cue().then(|| self.cues.pop_front())?.map(|(_, cue)| cue)
    }
}
