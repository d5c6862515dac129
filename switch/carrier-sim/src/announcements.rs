//! The announcements and music that some numbers play as early media.
//!
//! As at a real carrier, all announcements share their opening and ending. The speech is synthetic
//! (Kokoro-82M, Apache-2.0), and `announcements/build.py` has the texts.

use std::f32::consts::TAU;

use crate::media::g711::{Law, RATE_HZ};
use crate::media::sounds::{sample_count, tone};

/// The first nine digits of the numbers that play announcements or music.
const NUMBER_PREFIX: &[u8] = b"138001400";
const OPENING: &[u8] = include_bytes!("../announcements/opening.alaw");
const ENDING: &[u8] = include_bytes!("../announcements/ending.alaw");

/// One announcement.
#[derive(Debug, PartialEq, Eq)]
pub struct Recording {
    /// The name of its class.
    pub name: &'static str,
    /// The number that plays it once and then refuses the call.
    pub number: &'static str,
    reason: &'static [u8],
}

macro_rules! recording {
    ($name:literal, $number:literal) => {
        Recording {
            name: $name,
            number: $number,
            reason: include_bytes!(concat!("../announcements/", $name, ".alaw")),
        }
    };
}

pub static RECORDINGS: [Recording; 8] = [
    recording!("switched_off", "13800140031"),
    recording!("nonexistent", "13800140032"),
    recording!("out_of_credit", "13800140033"),
    recording!("busy", "13800140034"),
    recording!("unreachable", "13800140035"),
    recording!("call_reminder", "13800140036"),
    recording!("restricted", "13800140037"),
    recording!("voicemail", "13800140038"),
];

impl Recording {
    /// Returns the whole announcement at 8 kHz.
    pub fn pcm(&self) -> Vec<i16> {
        self.parts().concat()
    }

    /// Returns the opening, the reason, and the ending with the pause before it.
    pub fn parts(&self) -> [Vec<i16>; 3] {
        let decode = |bytes: &[u8]| bytes.iter().map(|&byte| Law::Pcma.decode(byte)).collect();
        [decode(OPENING), decode(self.reason), [silence(300), decode(ENDING)].concat()]
    }
}

/// Returns 6 s of a pentatonic tune, which can be looped.
pub fn music() -> Vec<i16> {
    const SEMITONES: [u8; 20] = [4, 7, 9, 12, 9, 7, 4, 2, 0, 2, 4, 9, 7, 12, 14, 16, 12, 9, 2, 0];
    const PARTIALS: [(f32, f32); 4] =
        [(0.5, 1_500.0), (1.0, 4_000.0), (2.0, 2_400.0), (1.5, 1_200.0)];
    let note = |semitones: u8| {
        let hz = 523.25 * (f32::from(semitones) / 12.0).exp2();
        (0..sample_count(300)).map(move |at| {
            let seconds = at as f32 / RATE_HZ as f32;
            let partial = |(ratio, level): (f32, f32)| level * (TAU * hz * ratio * seconds).sin();
            let fade = (seconds.min(0.3 - seconds) * 200.0).min(1.0);
            (PARTIALS.map(partial).iter().sum::<f32>() * fade * (-3.0 * seconds).exp()) as i16
        })
    };
    SEMITONES.into_iter().flat_map(note).collect()
}

/// Returns one period of a call progress tone.
pub fn progress_tone(frequencies_hz: &[f32], on_ms: u32, off_ms: u32) -> Vec<i16> {
    let on = tone(frequencies_hz, on_ms, 8_000.0).into_iter().map(|sample| sample as i16);
    on.chain(silence(off_ms)).collect()
}

pub fn silence(ms: u32) -> Vec<i16> {
    vec![0; sample_count(ms)]
}

/// What a number plays instead of answering.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum EarlyMedia {
    Once(&'static Recording),
    /// One ringback tone, then the announcement until the caller gives up.
    Looped(&'static Recording),
    AfterMusic(&'static Recording),
    Music,
}

impl EarlyMedia {
    pub(crate) fn for_number(digits: &[u8]) -> Option<Self> {
        let (prefix, &[manner, class]) = digits.split_last_chunk()?;
        if !prefix.ends_with(NUMBER_PREFIX) {
            return None;
        }
        let recording = RECORDINGS.iter().find(|it| it.number.ends_with(char::from(class)));
        match manner {
            b'3' => recording.map(Self::Once),
            b'4' => recording.map(Self::Looped),
            b'5' if class == b'0' => Some(Self::Music),
            b'5' => recording.map(Self::AfterMusic),
            _ => None,
        }
    }

    /// Returns the audio that plays once, and the audio that then loops.
    pub(crate) fn audio(self) -> (Vec<i16>, Vec<i16>) {
        let with_pauses = |it: &Recording| [silence(300), it.pcm(), silence(600)].concat();
        match self {
            Self::Once(recording) => (with_pauses(recording), silence(20)),
            Self::Looped(recording) => {
                (progress_tone(&[450.0], 1_000, 700), with_pauses(recording))
            }
            Self::AfterMusic(recording) => {
                ([music(), with_pauses(recording)].concat(), silence(20))
            }
            Self::Music => (Vec::new(), music()),
        }
    }

    /// Returns how long it plays before the call is refused, or `None` if it never is.
    pub(crate) fn duration_ms(self) -> Option<u64> {
        matches!(self, Self::Once(_) | Self::AfterMusic(_))
            .then(|| (self.audio().0.len() / sample_count(1)) as u64)
    }
}
