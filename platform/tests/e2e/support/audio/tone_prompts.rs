//! A media library with a distinct tone for each click-to-call prompt, so that a test can identify
//! which prompt was heard and when.

use std::f64::consts::TAU;
use std::path::Path;

use serde_json::{Value, json};

use super::sound::RATE_HZ;

#[derive(Debug, Clone, Copy)]
pub(crate) struct TonePrompt {
    /// The name in the media library.
    pub(crate) name: &'static str,
    pub(crate) hz: u16,
    pub(crate) ms: usize,
}

const fn prompt(name: &'static str, hz: u16, ms: usize) -> TonePrompt {
    TonePrompt { name, hz, ms }
}

/// The platform's own ringback and busy tone.
pub(crate) const PROGRESS_TONE_HZ: u16 = 450;

pub(crate) const GREET: TonePrompt = prompt("greet.wav", 1_650, 2_000);
pub(crate) const RINGBACK: TonePrompt = prompt("ringback.wav", 1_850, 1_000);
pub(crate) const FAIL: TonePrompt = prompt("fail.wav", 2_050, 900);
pub(crate) const TO_CALLER: TonePrompt = prompt("to-caller.wav", 2_250, 1_400);
pub(crate) const TO_CALLEE: TonePrompt = prompt("to-callee.wav", 2_450, 700);
pub(crate) const LAST_MINUTE: TonePrompt = prompt("last-minute.wav", 2_650, 800);
pub(crate) const ALL: [TonePrompt; 6] = [GREET, RINGBACK, FAIL, TO_CALLER, TO_CALLEE, LAST_MINUTE];

/// A prompt that a test interrupts must still be playing after a stall.
const LONG_MS: usize = 10_000;
pub(crate) const LONG_GREET: TonePrompt = prompt("long-greet.wav", GREET.hz, LONG_MS);
pub(crate) const LONG_FAIL: TonePrompt = prompt("long-fail.wav", FAIL.hz, LONG_MS);
pub(crate) const LONG_TO_CALLER: TonePrompt = prompt("long-to-caller.wav", TO_CALLER.hz, LONG_MS);
pub(crate) const LONG_TO_CALLEE: TonePrompt = prompt("long-to-callee.wav", TO_CALLEE.hz, LONG_MS);
const LONG: [TonePrompt; 4] = [LONG_GREET, LONG_FAIL, LONG_TO_CALLER, LONG_TO_CALLEE];

/// Writes the files into a folder and returns the library entries for the tenant's document.
pub(crate) fn library(folder: &Path) -> Value {
    entries(folder, &ALL)
}

/// As [`library`], with the long prompts too.
pub(crate) fn library_with_long(folder: &Path) -> Value {
    entries(folder, &[ALL.as_slice(), LONG.as_slice()].concat())
}

fn entries(folder: &Path, prompts: &[TonePrompt]) -> Value {
    prompts
        .iter()
        .map(|prompt| {
            let path = folder.join(prompt.name);
            write(&path, prompt);
            json!({ "name": prompt.name, "file": path, "normalise": false })
        })
        .collect()
}

/// Writes the tone as a WAV file.
pub(crate) fn write(path: &Path, prompt: &TonePrompt) {
    let spec = hound::WavSpec {
        channels: 1,
        sample_rate: u32::try_from(RATE_HZ).unwrap(),
        bits_per_sample: 16,
        sample_format: hound::SampleFormat::Int,
    };
    let mut file = hound::WavWriter::create(path, spec).unwrap();
    for at in 0..prompt.ms * RATE_HZ / 1_000 {
        let angle = TAU * f64::from(prompt.hz) * at as f64 / RATE_HZ as f64;
        file.write_sample((4_500.0 * angle.sin()) as i16).unwrap();
    }
    file.finalize().unwrap();
}
