//! Tests that files from real recorders and converters are imported in full or rejected with the
//! cause.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::f64::consts::TAU;

use yunling_assets::{AudioError, AudioFormat, ImportOptions, ImportedAudio, import};

// Each of these ends with 0.6 s each of 400, 700 and 1100 Hz.
const STREAMED_WAV: &[u8] = include_bytes!("../fixtures/audio-streamed.wav");
const VBR: &[u8] = include_bytes!("../fixtures/audio-vbr-streamed.mp3");
const VBR_LOUD: &[u8] = include_bytes!("../fixtures/audio-vbr-streamed-loud-start.mp3");
const JOINED: &[u8] = include_bytes!("../fixtures/audio-joined.mp3");
const MEMO: &[u8] = include_bytes!("../fixtures/audio-voice-memo.m4a");

const ADTS: &[u8] = include_bytes!("../fixtures/speech.aac");
const SPEECH_MP3: &[u8] = include_bytes!("../fixtures/speech.mp3");

fn import_default(bytes: &[u8]) -> Result<ImportedAudio, AudioError> {
    import(bytes, ImportOptions::default())
}

/// Returns the frequency of the strongest of the three tones.
fn tone_hz(samples: &[i16]) -> u32 {
    let power = |hz: u32| {
        let (mut re, mut im) = (0.0, 0.0);
        for (n, sample) in samples.iter().enumerate() {
            let (sin, cos) = (TAU * f64::from(hz) * n as f64 / 8000.0).sin_cos();
            re += f64::from(*sample) * cos;
            im += f64::from(*sample) * sin;
        }
        f64::hypot(re, im) as u64
    };
    [400, 700, 1100].into_iter().max_by_key(|hz| power(*hz)).unwrap()
}

fn wav_with_lengths(riff: u32, data: u32) -> Vec<u8> {
    let mut file = STREAMED_WAV.to_vec();
    file[4..8].copy_from_slice(&riff.to_le_bytes());
    file[40..44].copy_from_slice(&data.to_le_bytes());
    file
}

#[test]
fn all_three_tones_are_imported() {
    let (unfinished, arecord) = (wav_with_lengths(36, 0), wav_with_lengths(0x8000_0024, 1 << 31));
    let cases = [
        ("WAV from SoX", STREAMED_WAV, AudioFormat::Wav, 1800),
        ("WAV from arecord", &arecord[..], AudioFormat::Wav, 1800),
        ("WAV with length 0", &unfinished[..], AudioFormat::Wav, 1800),
        ("VBR, silent start", VBR, AudioFormat::Mp3, 2400),
        ("VBR, loud start", VBR_LOUD, AudioFormat::Mp3, 1800),
        ("joined", JOINED, AudioFormat::Mp3, 1800),
        ("voice memo", MEMO, AudioFormat::Aac, 1800),
    ];
    for (case, file, format, ms) in cases {
        let imported = import_default(file).unwrap_or_else(|error| panic!("{case}: {error}"));
        assert_eq!(imported.format, format, "{case}");
        assert!(imported.duration_ms.abs_diff(ms) <= 60, "{case}: {} ms", imported.duration_ms);
        let last = imported.samples_8k.rchunks_exact(4800).take(3);
        assert_eq!(last.map(tone_hz).collect::<Vec<_>>(), [1100, 700, 400], "{case}");
    }
}

#[test]
fn aac_is_imported_from_both_containers() {
    let m4a = import_default(include_bytes!("../fixtures/speech.m4a")).unwrap();
    let adts = import_default(ADTS).unwrap();
    assert_eq!((m4a.format, adts.format), (AudioFormat::Aac, AudioFormat::Aac));
    assert!((1000..1100).contains(&adts.duration_ms), "{}", adts.duration_ms);
    assert_eq!(m4a.duration_ms, adts.duration_ms);
    assert_eq!(import_default(&ADTS.repeat(2)).unwrap().duration_ms, 2 * adts.duration_ms);
}

#[test]
fn audio_after_the_declared_length_is_kept() {
    let ms = import_default(&[JOINED, VBR_LOUD].concat()).unwrap().duration_ms;
    assert!(ms.abs_diff(3600) <= 120, "{ms} ms");
}

#[test]
fn refusals_name_the_cause() {
    let flac: &[u8] = include_bytes!("../fixtures/speech.flac");
    let cases = [
        (VBR[..VBR.len() / 2].to_vec(), "truncated"),
        (VBR_LOUD[..VBR_LOUD.len() / 2].to_vec(), "truncated"),
        (JOINED[..JOINED.len() * 2 / 3].to_vec(), "truncated"),
        (MEMO[..MEMO.len() / 2].to_vec(), "truncated"),
        (ADTS[..ADTS.len() - 3].to_vec(), "truncated"),
        ([JOINED, SPEECH_MP3].concat(), "joined"),
        (MEMO.repeat(2), "joined"),
        (flac.repeat(2), "joined"),
        (wav_with_lengths(28_836, 28_800).repeat(2), "joined"),
        (include_bytes!("../fixtures/audio-ima-adpcm.wav").to_vec(), "IMA ADPCM"),
        (include_bytes!("../fixtures/audio-gsm.wav").to_vec(), "GSM"),
    ];
    for (index, (file, cause)) in cases.into_iter().enumerate() {
        let message =
            import_default(&file).map(|imported| imported.duration_ms).unwrap_err().to_string();
        assert!(message.contains(cause), "case {index}: {message}");
    }
}
