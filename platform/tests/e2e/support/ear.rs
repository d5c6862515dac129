//! Waits for tones on any kind of phone. It counts packets and ignores their timing, so load cannot
//! change the result.

use std::time::Instant;

use super::earpiece::Earpiece;
use super::handsets::Handset;
use super::hearing::{AUDIBLE, Heard, amplitude};
use super::{LOOK, PATIENCE};

/// A tone counts once it lasts this many packets.
const RUN: usize = 5;

/// Something that receives a call's audio.
pub(crate) trait Ear {
    /// The audio so far.
    fn audio(&self) -> Heard;

    /// The tones heard so far, in order, without immediate repeats.
    fn tones(&self) -> Vec<u16> {
        let mut heard: Vec<_> = self.audio().frames().windows(RUN).map(tones).collect();
        heard.retain(|tones| !tones.is_empty());
        heard.dedup();
        heard.concat()
    }

    /// Waits until this tone has been heard at some point in the call.
    async fn has_heard(&self, hz: u16) {
        self.listen(&format!("{hz} Hz"), |frames| {
            frames.rchunks_exact(RUN).any(|run| has(run, hz))
        })
        .await;
    }

    /// Waits until new audio has exactly these tones, given in ascending order.
    async fn hears_only(&self, wanted: &[u16]) {
        let before = self.audio().frames().len();
        self.listen(&format!("only {wanted:?} Hz"), |frames| {
            frames.len().abs_diff(before) >= RUN
                && frames.last_chunk::<RUN>().is_some_and(|run| tones(run) == wanted)
        })
        .await;
    }

    /// Waits until the packets so far satisfy `is_so`.
    async fn listen(&self, name: &str, is_so: impl Fn(&[&[i16]]) -> bool) {
        let deadline = Instant::now() + PATIENCE;
        while !is_so(&self.audio().frames()) {
            assert!(
                Instant::now() < deadline,
                "expected {name}, heard {:?}",
                self.audio().summary()
            );
            tokio::time::sleep(LOOK * 12).await;
        }
    }
}

impl Ear for Handset<'_> {
    fn audio(&self) -> Heard {
        self.heard()
    }
}

impl Ear for Earpiece {
    fn audio(&self) -> Heard {
        self.heard()
    }
}

/// Waits until two parties hear each other and nothing else. Each comes with the tone that it sends.
pub(crate) async fn connected((a, a_hz): (&impl Ear, u16), (b, b_hz): (&impl Ear, u16)) {
    futures_util::future::join(a.hears_only(&[b_hz]), b.hears_only(&[a_hz])).await;
}

fn has(run: &[&[i16]], hz: u16) -> bool {
    run.iter().all(|frame| amplitude(frame, hz) >= AUDIBLE)
}

fn tones(run: &[&[i16]]) -> Vec<u16> {
    (450..=2_650).step_by(200).filter(|hz| has(run, *hz)).collect()
}
