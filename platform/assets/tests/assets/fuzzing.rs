//! Fuzzes audio import: any mutated file is imported or rejected at a bounded cost.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::io::Cursor;

use yunling_assets::{ImportOptions, LevelMode, import};
use yunling_fuzz::{Limits, Target};

/// The duration limit for the fuzz targets. It, not the file size, bounds the decoded output.
const MAX_DURATION_S: u64 = 10;

/// Ten seconds of 8 channels at 192 kHz would be 61 MB, so a recording must not be buffered
/// before it is downsampled to 8 kHz.
const LIMITS: Limits = Limits { cpu_ms: 10_000, fixed_bytes: 24 << 20, bytes_per_byte: 64 };

fn wav(rate_hz: u32, channels: u16, bits: u16) -> Vec<u8> {
    let spec = hound::WavSpec {
        channels,
        sample_rate: rate_hz,
        bits_per_sample: bits,
        sample_format: hound::SampleFormat::Int,
    };
    let mut file = Cursor::new(Vec::new());
    let mut writer = hound::WavWriter::new(&mut file, spec).unwrap();
    for n in 0..800i32 {
        for _ in 0..channels {
            writer.write_sample(n % 100).unwrap();
        }
    }
    writer.finalize().unwrap();
    file.into_inner()
}

fn fuzz_import(name: &str, seeds: Vec<Vec<u8>>, dictionary: &[&str]) {
    let longest = seeds.iter().map(Vec::len).max().unwrap() + 4_096;
    let cargo_args = "test -p yunling-assets --test assets fuzzing";
    let target = Target { name, cargo_args, seeds, dictionary, max_len: longest, limits: LIMITS };
    let options = ImportOptions { max_length_s: MAX_DURATION_S, level: LevelMode::Normalised };
    target.run(|input| match import(input, options) {
        Ok(imported) => {
            let max_samples = usize::try_from(MAX_DURATION_S).unwrap() * 8_000 + 8_000;
            assert!(
                imported.samples_8k.len() <= max_samples,
                "{} samples",
                imported.samples_8k.len()
            );
            assert_eq!(
                (imported.alaw.len(), imported.ulaw.len()),
                (imported.samples_8k.len(), imported.samples_8k.len())
            );
            assert!(imported.gain_db.is_finite() && (1..=8).contains(&imported.channels));
            (true, usize::from(imported.channels), imported.warnings.len(), String::new())
        }
        Err(error) => {
            let message = error.to_string();
            assert!(!message.is_empty() && message.len() < 1_024, "{message}");
            let kind = message.chars().filter(char::is_ascii_alphabetic).take(32).collect();
            (false, 0, 0, kind)
        }
    });
}

#[test]
fn any_wav_is_imported_or_rejected() {
    let seeds = vec![wav(8_000, 1, 16), wav(44_100, 2, 24), wav(192_000, 8, 8)];
    fuzz_import(
        "media_wav",
        seeds,
        &["RIFF", "WAVE", "fmt ", "data", "LIST", "fact", "\x03\0", "\u{7}\0"],
    );
}

#[test]
fn any_aac_recording_is_imported_or_rejected() {
    let seeds = vec![
        include_bytes!("../fixtures/speech.aac").to_vec(),
        include_bytes!("../fixtures/speech.m4a").to_vec(),
    ];
    fuzz_import(
        "media_aac",
        seeds,
        &["ftyp", "moov", "mdat", "moof", "stsz", "stts", "esds", "ID3"],
    );
}

#[test]
fn any_compressed_recording_is_imported_or_rejected() {
    let seeds = vec![
        include_bytes!("../fixtures/speech.mp3").to_vec(),
        include_bytes!("../fixtures/speech.ogg").to_vec(),
        include_bytes!("../fixtures/speech.flac").to_vec(),
    ];
    fuzz_import(
        "media_compressed",
        seeds,
        &["OggS", "fLaC", "ID3", "\x01vorbis", "\x05vorbis", "OpusHead"],
    );
}
