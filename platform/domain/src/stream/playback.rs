//! The queue of audio received from a server and not yet played to the caller.

use std::collections::VecDeque;

const MAX_QUEUED_S: usize = 120;
const MAX_MARKERS: usize = 1_024;

/// An action that is due when playback reaches its position in the audio.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Marker {
    /// A name to send back to the server.
    Mark(String),
    /// The stream ends here.
    End,
}

/// A bounded queue of µ-law samples and markers.
#[derive(Debug, Default)]
pub struct Playback {
    samples: VecDeque<u8>,
    /// Each marker with its position, in samples from the start of the stream.
    markers: VecDeque<(u64, Marker)>,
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

    /// Queues a marker after the audio queued so far.
    ///
    /// # Errors
    /// Too many marks are pending.
    pub fn push_marker(&mut self, marker: Marker) -> Result<(), String> {
        if self.markers.len() >= MAX_MARKERS && marker != Marker::End {
            return Err(format!("mark: more than {MAX_MARKERS} marks are pending"));
        }
        self.markers.push_back((self.played + self.samples.len() as u64, marker));
        Ok(())
    }

    /// Drops the audio, which makes every marker due.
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

    /// Whether [`Self::pop_due_marker`] has a marker to return.
    pub fn has_due_marker(&self) -> bool {
        self.markers.front().is_some_and(|(position, _)| *position <= self.played)
    }

    /// Removes and returns the next marker whose preceding audio has been played.
    pub fn pop_due_marker(&mut self) -> Option<Marker> {
        self.has_due_marker().then(|| self.markers.pop_front())?.map(|(_, marker)| marker)
    }
}
