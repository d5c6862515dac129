//! Call progress tones and hold music, synthesised so that nothing has to be licensed or shipped.
//! The tones are mainland China's (GF 002-9002.1): 450 Hz.

use std::f64::consts::TAU;
use std::sync::LazyLock;

use crate::encoded::{EncodedAudio, TELEPHONE_RATE_HZ, to_i16};

const TONE_HZ: f64 = 450.0;
/// About -13 dBm0, the level at which exchanges send tones.
const TONE_LEVEL: f64 = 0.155;
/// Busy tone periods before the call is dropped: about five seconds.
const BUSY_REPEATS: usize = 7;

/// Ringback tone: 1 s on, 4 s off. One period, to be repeated.
pub fn ringback() -> EncodedAudio {
    static TONE: LazyLock<EncodedAudio> =
        LazyLock::new(|| cadence("tone/ringback", 1_000, 4_000, 1));
    TONE.clone()
}

/// Busy tone: 0.35 s on, 0.35 s off, for about five seconds.
pub fn busy() -> EncodedAudio {
    static TONE: LazyLock<EncodedAudio> =
        LazyLock::new(|| cadence("tone/busy", 350, 350, BUSY_REPEATS));
    TONE.clone()
}

/// The tone before a voicemail, and before a call that is answered automatically.
pub fn beep() -> EncodedAudio {
    static TONE: LazyLock<EncodedAudio> = LazyLock::new(|| cadence("tone/beep", 300, 0, 1));
    TONE.clone()
}

/// The rhythm that marks synthetic speech: short-long, short-short, which is "AI" in Morse code.
pub fn synthetic_label() -> EncodedAudio {
    static TONE: LazyLock<EncodedAudio> = LazyLock::new(|| {
        let periods = [period(100, 100), period(300, 300), period(100, 100), period(100, 0)];
        EncodedAudio::from_samples("tone/synthetic-label", &to_i16(&periods.concat()))
    });
    TONE.clone()
}

/// Hold music: a quiet pentatonic melody of 19.2 s that loops seamlessly.
pub fn hold_music() -> EncodedAudio {
    static MUSIC: LazyLock<EncodedAudio> = LazyLock::new(|| melody("tone/hold"));
    MUSIC.clone()
}

fn samples_in(ms: u32) -> usize {
    (ms as usize) * (TELEPHONE_RATE_HZ as usize) / 1_000
}

/// Generates an on/off tone. Both lengths hold a whole number of half periods of 450 Hz, so the
/// tone ends without a click.
fn period(on_ms: u32, off_ms: u32) -> Vec<f32> {
    let tone = |n: usize| {
        let at_s = n as f64 / f64::from(TELEPHONE_RATE_HZ);
        (TONE_LEVEL * (TAU * TONE_HZ * at_s).sin()) as f32
    };
    let mut period: Vec<f32> = (0..samples_in(on_ms)).map(tone).collect();
    period.resize(samples_in(on_ms) + samples_in(off_ms), 0.0);
    period
}

fn cadence(name: &str, on_ms: u32, off_ms: u32, repeats: usize) -> EncodedAudio {
    EncodedAudio::from_samples(name, &to_i16(&period(on_ms, off_ms).repeat(repeats)))
}

/// One note per beat, in semitones above the A below middle C. `None` is a rest.
const MELODY: [Option<i32>; 32] = {
    const fn n(semitones: i32) -> Option<i32> {
        Some(semitones)
    }
    [
        n(3),
        None,
        n(7),
        n(10),
        n(12),
        None,
        n(10),
        n(7), //
        n(5),
        None,
        n(10),
        n(12),
        n(15),
        None,
        n(12),
        None, //
        n(10),
        None,
        n(7),
        n(5),
        n(3),
        None,
        n(5),
        n(7), //
        n(10),
        n(7),
        n(5),
        n(0),
        n(3),
        None,
        None,
        None,
    ]
};
/// One bass note per bar of four beats.
const BASSES: [i32; 8] = [-9, -9, -7, -7, -2, -2, -9, -9];
const BEAT_MS: u32 = 600;
const A3_HZ: f64 = 220.0;

fn melody(name: &str) -> EncodedAudio {
    let mut sound = vec![0.0_f32; samples_in(BEAT_MS) * MELODY.len()];
    for (beat, note) in MELODY.iter().enumerate() {
        if let Some(semitones) = note {
            pluck(&mut sound, samples_in(BEAT_MS) * beat, *semitones, 0.11, 1.1);
        }
    }
    for (bar, semitones) in BASSES.iter().enumerate() {
        pluck(&mut sound, samples_in(BEAT_MS) * bar * 4, *semitones, 0.08, 1.8);
    }
    EncodedAudio::from_samples(name, &to_i16(&sound))
}

/// Adds a decaying plucked-string note. A tail past the end of `sound` wraps to the start.
fn pluck(sound: &mut [f32], from: usize, semitones: i32, level: f64, decay_s: f64) {
    let rate = f64::from(TELEPHONE_RATE_HZ);
    let hz = A3_HZ * (f64::from(semitones) / 12.0).exp2();
    let len = sound.len();
    for n in 0..(decay_s * 2.0 * rate) as usize {
        let at_s = n as f64 / rate;
        // A 5 ms attack avoids a click.
        let attack = (at_s / 0.005).min(1.0);
        let fade = (-3.0 * at_s / decay_s).exp();
        let wave = (TAU * hz * at_s).sin() + 0.35 * (2.0 * TAU * hz * at_s).sin();
        sound[(from + n) % len] += (level * attack * fade * wave) as f32;
    }
}

#[cfg(test)]
mod tests {
    use audio_codec::Decoder;
    use audio_codec::pcma::PcmaDecoder;

    use super::*;

    fn decode(encoded: &EncodedAudio) -> Vec<i16> {
        PcmaDecoder::new().decode(&encoded.alaw)
    }

    /// Returns the power at a frequency as a fraction of the total power (Goertzel).
    fn power_share_at(hz: f64, samples: &[i16]) -> f64 {
        let coefficient = 2.0 * (TAU * hz / f64::from(TELEPHONE_RATE_HZ)).cos();
        let (mut s1, mut s2, mut total_power) = (0.0, 0.0, 0.0);
        for sample in samples {
            let sample = f64::from(*sample);
            let s0 = sample + coefficient * s1 - s2;
            (s2, s1) = (s1, s0);
            total_power += sample * sample;
        }
        let power = s1 * s1 + s2 * s2 - coefficient * s1 * s2;
        2.0 * power / (total_power * samples.len() as f64).max(1.0)
    }

    fn level(samples: &[i16]) -> f64 {
        let sum: f64 = samples.iter().map(|sample| f64::from(*sample).powi(2)).sum();
        (sum / samples.len() as f64).sqrt()
    }

    #[test]
    fn tones_are_450_hz_in_their_cadences() {
        let ringing = decode(&ringback());
        assert_eq!(ringing.len(), 40_000);
        assert!(power_share_at(450.0, &ringing[..8_000]) > 0.98);
        assert!(level(&ringing[8_000..]) < 10.0, "4 s of silence");
        let busy = decode(&busy());
        assert_eq!(busy.len(), 7 * 5_600);
        for period in busy.chunks_exact(5_600) {
            assert!(power_share_at(450.0, &period[..2_800]) > 0.98);
            assert!(level(&period[..2_800]) > 2_000.0);
            assert!(level(&period[2_800..]) < 10.0);
        }
    }

    #[test]
    fn hold_music_is_continuous_quiet_and_unlike_a_tone() {
        let music = decode(&hold_music());
        assert_eq!(music.len(), 32 * 4_800);
        let twice = [&music[..], &music[..]].concat();
        for second in twice.chunks_exact(8_000) {
            assert!(level(second) > 100.0);
            assert!(power_share_at(450.0, second) < 0.5);
        }
        assert!(music.iter().all(|sample| sample.unsigned_abs() < 20_000));
        let loop_discontinuity =
            (i32::from(music[0]) - i32::from(*music.last().unwrap_or(&0))).abs();
        assert!(
            loop_discontinuity < 2_000,
            "the music loops without a click: {loop_discontinuity}"
        );
    }
}
