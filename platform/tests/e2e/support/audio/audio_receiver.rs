//! Waits for tones on any kind of phone. It counts packets and ignores their timing, so load cannot
//! change the result.

use std::time::Instant;

use super::received_audio::{MIN_AMPLITUDE, ReceivedAudio, amplitude};
use crate::support::phones::handsets::Handset;
use crate::support::phones::rtp_endpoint::RtpEndpoint;
use crate::support::{POLL_INTERVAL, TIMEOUT};

/// A tone counts once it lasts this many packets.
const MIN_TONE_PACKETS: usize = 5;

/// A receiver of a call's audio.
pub(crate) trait AudioReceiver {
    /// The audio so far.
    fn audio(&self) -> ReceivedAudio;

    /// The tones heard so far, in order, without immediate repeats.
    fn tones(&self) -> Vec<u16> {
        let mut heard: Vec<_> =
            self.audio().frames().windows(MIN_TONE_PACKETS).map(tones_in).collect();
        heard.retain(|tones| !tones.is_empty());
        heard.dedup();
        heard.concat()
    }

    /// Waits until this tone has been heard at some point in the call.
    async fn has_heard(&self, hz: u16) {
        self.wait_for_audio(&format!("{hz} Hz"), |frames| {
            frames.rchunks_exact(MIN_TONE_PACKETS).any(|run| has_tone(run, hz))
        })
        .await;
    }

    /// Waits until new audio has exactly these tones, given in ascending order.
    async fn hears_only(&self, wanted: &[u16]) {
        let before = self.audio().frames().len();
        self.wait_for_audio(&format!("only {wanted:?} Hz"), |frames| {
            frames.len().abs_diff(before) >= MIN_TONE_PACKETS
                && frames
                    .last_chunk::<MIN_TONE_PACKETS>()
                    .is_some_and(|run| tones_in(run) == wanted)
        })
        .await;
    }

    /// Waits until the packets so far satisfy `condition`.
    async fn wait_for_audio(&self, name: &str, condition: impl Fn(&[&[i16]]) -> bool) {
        let deadline = Instant::now() + TIMEOUT;
        while !condition(&self.audio().frames()) {
            assert!(
                Instant::now() < deadline,
                "expected {name}, heard {:?}",
                self.audio().summary()
            );
            tokio::time::sleep(POLL_INTERVAL * 12).await;
        }
    }
}

impl AudioReceiver for Handset<'_> {
    fn audio(&self) -> ReceivedAudio {
        self.received_audio()
    }
}

impl AudioReceiver for RtpEndpoint {
    fn audio(&self) -> ReceivedAudio {
        self.received_audio()
    }
}

/// Waits until two parties hear each other and nothing else. Each comes with the tone that it sends.
pub(crate) async fn connected(
    (a, a_hz): (&impl AudioReceiver, u16),
    (b, b_hz): (&impl AudioReceiver, u16),
) {
    futures_util::future::join(a.hears_only(&[b_hz]), b.hears_only(&[a_hz])).await;
}

fn has_tone(run: &[&[i16]], hz: u16) -> bool {
    run.iter().all(|frame| amplitude(frame, hz) >= MIN_AMPLITUDE)
}

fn tones_in(run: &[&[i16]]) -> Vec<u16> {
    (450..=2_650).step_by(200).filter(|hz| has_tone(run, *hz)).collect()
}
