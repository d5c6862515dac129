//! Tests importing common audio formats and malformed files.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::f64::consts::PI;
use std::io::Cursor;

use proptest::prelude::*;
use yunling_assets::{
    AudioError, AudioFormat, ImportOptions, ImportWarning, ImportedAudio, LevelMode, import,
};

fn import_default(bytes: &[u8]) -> Result<ImportedAudio, AudioError> {
    import(bytes, ImportOptions::default())
}

/// Returns one second of a 1 kHz tone (full scale 1), written by an independent library.
fn tone(rate_hz: u32, channels: u16, bits: u16, float: bool, amplitude: f64) -> Vec<u8> {
    let spec = hound::WavSpec {
        channels,
        sample_rate: rate_hz,
        bits_per_sample: bits,
        sample_format: if float { hound::SampleFormat::Float } else { hound::SampleFormat::Int },
    };
    let mut file = Cursor::new(Vec::new());
    let mut writer = hound::WavWriter::new(&mut file, spec).unwrap();
    for n in 0..rate_hz {
        let sample = amplitude * (2.0 * PI * 1000.0 * f64::from(n) / f64::from(rate_hz)).sin();
        for _ in 0..channels {
            if float {
                writer.write_sample(sample as f32).unwrap();
            } else {
                let scale = f64::from(1_u32 << (bits - 1)) - 1.0;
                writer.write_sample((sample * scale).round() as i32).unwrap();
            }
        }
    }
    writer.finalize().unwrap();
    file.into_inner()
}

/// Returns the level at 1 kHz (Goertzel) and the level of everything else, in dBFS relative to a
/// sine.
fn tone_and_noise_db(samples: &[i16]) -> (f64, f64) {
    let inner = &samples[800..samples.len() - 800];
    let coefficient = 2.0 * (2.0 * PI * 1000.0 / 8000.0).cos();
    let (mut s1, mut s2, mut power) = (0.0, 0.0, 0.0);
    for &sample in inner {
        let sample = f64::from(sample) / 32_768.0;
        power += sample * sample;
        (s1, s2) = (sample + coefficient * s1 - s2, s1);
    }
    let length = inner.len() as f64;
    let tone = 2.0 * (s1 * s1 + s2 * s2 - coefficient * s1 * s2) / (length * length);
    let rest = (power / length - tone).max(1e-12);
    (10.0 * (2.0 * tone).log10(), 10.0 * (2.0 * rest).log10())
}

/// The amplitude at which a 1 kHz sine has the target loudness.
const TARGET_AMPLITUDE: f64 = 0.141_42;

#[test]
fn every_common_rate_and_width_sounds_the_same() {
    for rate_hz in [8000, 11_025, 16_000, 44_100, 48_000, 96_000] {
        for (bits, float) in [(8, false), (16, false), (24, false), (32, false), (32, true)] {
            for channels in [1, 2] {
                let case = format!("{rate_hz} Hz, {bits} bits, {channels} channels, float {float}");
                let wav = tone(rate_hz, channels, bits, float, TARGET_AMPLITUDE);
                let imported = import_default(&wav).unwrap();
                let (tone_db, rest_db) = tone_and_noise_db(&imported.samples_8k);
                assert!((tone_db + 17.0).abs() < 0.3, "{case}: {tone_db:.2} dB");
                // 8-bit audio is limited by its quantisation noise.
                let noise_db = if bits == 8 { -48.0 } else { -65.0 };
                assert!(rest_db < noise_db, "{case}: noise of {rest_db:.1} dB");
                assert_eq!(imported.samples_8k.len(), 8000, "{case}");
                assert_eq!(imported.duration_ms, 1000, "{case}");
                assert_eq!(imported.original_rate_hz, rate_hz, "{case}");
                assert_eq!(imported.channels, channels, "{case}");
                assert_eq!(imported.alaw.len(), 8000, "{case}");
                assert_eq!(imported.ulaw.len(), 8000, "{case}");
                let mixed = (channels > 1).then_some(ImportWarning::Mixed { channels });
                assert_eq!(imported.warnings.as_slice(), mixed.as_slice(), "{case}");
            }
        }
    }
}

#[test]
fn loudness_is_normalised_or_warned_about() {
    // (amplitude, input loudness, gain, warning codes)
    let cases: [(f64, f32, f32, &[&str]); 6] = [
        (TARGET_AMPLITUDE, -20.0, 0.0, &[]),
        (0.5, -9.0, -11.0, &[]),
        (0.02, -37.0, 17.0, &[]),
        (0.004, -51.0, 20.0, &["too_quiet"]),
        (0.0, -120.0, 0.0, &["silent"]),
        (3.0, 6.5, -26.5, &["clipped"]),
    ];
    for (amplitude, lufs, gain_db, expected_codes) in cases {
        let file = tone(16_000, 1, 32, true, amplitude);
        let imported = import_default(&file).unwrap();
        let found = imported.loudness_before.integrated_lufs;
        assert!((found - lufs).abs() < 0.3, "{amplitude}: {found}");
        assert!((imported.gain_db - gain_db).abs() < 0.3, "{amplitude}: {}", imported.gain_db);
        let codes: Vec<&str> = imported.warnings.iter().map(ImportWarning::code).collect();
        assert_eq!(codes, expected_codes, "{amplitude}");

        let options = ImportOptions { level: LevelMode::Unchanged, ..ImportOptions::default() };
        let unchanged = import(&file, options).unwrap();
        assert_eq!(
            (unchanged.gain_db, unchanged.loudness_before, unchanged.loudness_after),
            (0.0, imported.loudness_before, unchanged.loudness_before)
        );
    }
}

#[test]
fn a_loud_peak_does_not_prevent_normalisation() {
    // Quiet speech with one loud transient: it is limited and the speech is still amplified.
    let mut samples: Vec<f32> =
        (0..16_000).map(|n| 0.02 * (2.0 * PI * f64::from(n) / 16.0).sin() as f32).collect();
    samples[8000] = 0.8;
    let imported = import_default(&wav(3, 1, 16_000, 32, &float_bytes(&samples))).unwrap();
    assert!(imported.gain_db > 14.0, "{}", imported.gain_db);
    assert!(imported.loudness_after.true_peak_dbtp < -0.7, "{:?}", imported.loudness_after);
    assert!(
        matches!(imported.warnings[..], [ImportWarning::Limited { .. }]),
        "{:?}",
        imported.warnings
    );
}

#[test]
fn warns_of_long_silence_and_cancelling_channels() {
    let beep = tone(8000, 1, 16, false, TARGET_AMPLITUDE)[44..].to_vec();
    let padded = [vec![0; 16_000 * 3], beep.clone(), vec![0; 16_000]].concat();
    let imported = import_default(&wav(1, 1, 8000, 16, &padded)).unwrap();
    assert_eq!(
        imported.warnings,
        [ImportWarning::LongSilence { before_ms: 3000, after_ms: 1000 }],
        "long silence is preserved and reported"
    );
    assert_eq!(imported.duration_ms, 5000);

    let opposite: Vec<u8> = beep
        .chunks_exact(2)
        .flat_map(|left| {
            let right = -i16::from_le_bytes([left[0], left[1]]);
            [left, &right.to_le_bytes()[..]].concat()
        })
        .collect();
    let imported = import_default(&wav(1, 2, 8000, 16, &opposite)).unwrap();
    assert_eq!(imported.warnings, [ImportWarning::ChannelsCancel, ImportWarning::Silent]);
}

/// The prompt pack's `confirm` phrase (1.9 s), converted to each format with ffmpeg.
const SPEECH: [(&str, &[u8]); 3] = [
    ("speech.mp3", include_bytes!("../fixtures/speech.mp3")),
    ("speech.ogg", include_bytes!("../fixtures/speech.ogg")),
    ("speech.flac", include_bytes!("../fixtures/speech.flac")),
];
const SPEECH_WAV: &[u8] = include_bytes!("../../packs/zh/phrases/confirm.wav");

/// Returns the peak cross-correlation within ±60 ms; 1 for identical recordings.
fn correlation(a: &[i16], b: &[i16]) -> f64 {
    let at = |samples: &[i16], n: usize| samples.get(n).map_or(0.0, |s| f64::from(*s));
    let length = a.len().min(b.len());
    let at_shift = |shift: i64| {
        let (mut ab, mut aa, mut bb) = (0.0, 0.0, 0.0);
        for n in 480..length - 480 {
            let (x, y) = (at(a, n), at(b, (n as i64 + shift) as usize));
            (ab, aa, bb) = (ab + x * y, aa + x * x, bb + y * y);
        }
        ab / (aa * bb).sqrt().max(1.0)
    };
    (-480..=480).map(at_shift).fold(0.0, f64::max)
}

#[test]
fn every_format_decodes_to_the_same_audio() {
    let original = import_default(SPEECH_WAV).unwrap();
    let expected = [
        (AudioFormat::Mp3, 44_100, 2),
        (AudioFormat::OggVorbis, 48_000, 2),
        (AudioFormat::Flac, 16_000, 1),
    ];
    for ((name, file), (format, rate_hz, channels)) in SPEECH.into_iter().zip(expected) {
        let imported = import_default(file).unwrap();
        let shape = (imported.format, imported.original_rate_hz, imported.channels);
        assert_eq!(shape, (format, rate_hz, channels), "{name}");
        let difference_ms = imported.duration_ms.abs_diff(original.duration_ms);
        assert!(difference_ms <= 60, "{name}: {} ms", imported.duration_ms);
        let correlation = correlation(&original.samples_8k, &imported.samples_8k);
        assert!(correlation > 0.97, "{name}: {correlation:.3}");
        let difference_db =
            imported.loudness_after.integrated_lufs - original.loudness_after.integrated_lufs;
        assert!(difference_db.abs() < 0.5, "{name}: {difference_db} dB louder");
    }
}

#[test]
fn the_same_file_gives_the_same_bytes_in_every_release() {
    let digest = |bytes: &[u8]| {
        let digest = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, bytes);
        hex::encode(&digest.as_ref()[..8])
    };
    let found: Vec<String> = [("confirm.wav", SPEECH_WAV)]
        .into_iter()
        .chain(SPEECH)
        .map(|(name, file)| {
            let imported = import_default(file).unwrap();
            format!("{name} {} {}", digest(&imported.alaw), digest(&imported.ulaw))
        })
        .collect();
    assert_eq!(found, GOLDEN, "rendered audio changed, which affects every tenant");
}

/// FLAC is lossless, so its digests equal those of the source WAV.
const GOLDEN: [&str; 4] = [
    "confirm.wav 171fe97e020111c1 9a9733c323e96193",
    "speech.mp3 f34ef097cb54d2d6 955b735f2502558f",
    "speech.ogg 86c629614eeb9588 771c4966edc24453",
    "speech.flac 171fe97e020111c1 9a9733c323e96193",
];

#[test]
fn unsupported_formats_are_named() {
    let cases: [(&str, &[u8], &str); 4] = [
        ("Opus", include_bytes!("../fixtures/speech.opus"), "Opus in Ogg"),
        ("a page", b"<html><body>404</body></html>", "a text file"),
        ("an image", b"\x89PNG\r\n\x1a\n", "an image"),
        ("noise", &[0x5A, 0x91, 0x07, 0x00, 0xC3, 0x11, 0x02, 0xEE], "in an unknown format"),
    ];
    for (case, file, found) in cases {
        let error = import_default(file).unwrap_err();
        assert_eq!(error, AudioError::Unsupported { found }, "{case}");
        assert!(error.to_string().contains("expected WAV (PCM"), "{error}");
    }
    assert!(import_default(&[]).unwrap_err().to_string().starts_with("the file has 0 bytes"));
}

#[test]
fn truncated_or_damaged_files_are_detected() {
    for (name, file) in SPEECH {
        let whole_ms = import_default(file).unwrap().duration_ms;
        // Losing the last tenth is within the variation between encoders.
        for tenths in 0..9 {
            // A constant-rate MP3 declares its length in the first frame; an Ogg file marks its
            // end.
            let cut = &file[..file.len() * tenths / 10];
            let message = match import_default(cut) {
                Ok(_) => panic!("{name} truncated at {tenths}/10 was accepted"),
                Err(error) => error.to_string(),
            };
            let expected = ["truncated", "damaged", "0 bytes", "empty", "Ogg file with no"];
            assert!(expected.iter().any(|phrase| message.contains(phrase)), "{name}: {message}");
        }
        // Overwrite the middle with noise.
        let mut noisy = file.to_vec();
        let middle = noisy.len() / 2;
        for (n, byte) in noisy[middle..middle + 2000].iter_mut().enumerate() {
            *byte = (n * 167 + 13) as u8;
        }
        match import_default(&noisy) {
            Ok(imported) => assert!(imported.duration_ms <= whole_ms + 100, "{name}"),
            Err(error) => {
                let expected = ["damaged", "truncated"];
                assert!(
                    expected.iter().any(|phrase| error.to_string().contains(phrase)),
                    "{error}"
                );
            }
        }
    }
}

#[test]
fn ogg_truncation_is_detected_to_the_byte() {
    let (_, file) = SPEECH[1];
    let last = file.windows(4).rposition(|four| four == b"OggS").unwrap();
    for (length, found) in [(last, "a page without that flag"), (file.len() - 1, "a partial page")]
    {
        let error = import_default(&file[..length]).unwrap_err();
        assert_eq!(
            error.to_string(),
            format!(
                "the Ogg Vorbis file is truncated: expected a final page with the end-of-stream flag, found {found}"
            )
        );
    }
}

#[test]
fn decompression_stops_at_the_duration_limit() {
    let options = ImportOptions { max_length_s: 1, ..ImportOptions::default() };
    for (name, file) in SPEECH {
        let error = import(file, options).unwrap_err();
        assert_eq!(error, AudioError::TooLong { at_least_s: 2, limit_s: 1 }, "{name}");
    }
}

fn float_bytes(samples: &[f32]) -> Vec<u8> {
    samples.iter().flat_map(|sample| sample.to_le_bytes()).collect()
}

/// Builds a WAV file from unvalidated header fields.
fn wav(format: u16, channels: u16, rate_hz: u32, bits: u16, data: &[u8]) -> Vec<u8> {
    let align = channels.wrapping_mul(bits / 8);
    let mut wav = b"RIFF\0\0\0\0WAVEfmt \x10\0\0\0".to_vec();
    wav.extend_from_slice(&format.to_le_bytes());
    wav.extend_from_slice(&channels.to_le_bytes());
    wav.extend_from_slice(&rate_hz.to_le_bytes());
    wav.extend_from_slice(&rate_hz.wrapping_mul(align.into()).to_le_bytes());
    wav.extend_from_slice(&align.to_le_bytes());
    wav.extend_from_slice(&bits.to_le_bytes());
    wav.extend_from_slice(b"data");
    wav.extend_from_slice(&(data.len() as u32).to_le_bytes());
    wav.extend_from_slice(data);
    wav
}

#[test]
fn imports_companded_files() {
    let original = import_default(&tone(8000, 1, 16, false, TARGET_AMPLITUDE)).unwrap();
    for (format, data) in [(6, &original.alaw), (7, &original.ulaw)] {
        let imported = import_default(&wav(format, 1, 8000, 8, data)).unwrap();
        let (tone_db, rest_db) = tone_and_noise_db(&imported.samples_8k);
        assert!((tone_db + 17.0).abs() < 0.3, "{tone_db}");
        assert!(rest_db < -50.0, "{rest_db}");
        // Re-encoding yields the same codes.
        let again: &ImportedAudio = &imported;
        let reencoded = if format == 6 { &again.alaw } else { &again.ulaw };
        assert_eq!(&reencoded[..], &data[..]);
    }
}

#[test]
fn accepts_streamed_lengths_and_unknown_chunks() {
    let valid_file = tone(8000, 1, 16, false, TARGET_AMPLITUDE);
    let at = valid_file.windows(4).position(|four| four == b"data").unwrap();

    let mut streamed = valid_file.clone();
    streamed[at + 4..at + 8].copy_from_slice(&u32::MAX.to_le_bytes());
    assert_eq!(import_default(&streamed).unwrap().duration_ms, 1000);

    let mut with_list = valid_file[..at].to_vec();
    with_list.extend_from_slice(b"LIST\x03\0\0\0abc\0");
    with_list.extend_from_slice(&valid_file[at..]);
    with_list.extend_from_slice(b"junk\xFF\xFF\xFF\x7Fafter the data nothing matters");
    assert_eq!(import_default(&with_list).unwrap().duration_ms, 1000);
}

#[test]
fn bad_files_are_refused_with_the_reason() {
    let valid_file = tone(8000, 1, 16, false, TARGET_AMPLITUDE);
    let at = valid_file.windows(4).position(|four| four == b"data").unwrap();
    let mut data_first = valid_file[..12].to_vec();
    data_first.extend_from_slice(&valid_file[at..]);
    let mut bad_align = valid_file.clone();
    bad_align[32] = 7;
    let extensible = [&wav(0xFFFE, 1, 8000, 16, &[0; 4])[..]].concat();
    let long = vec![0_u8; 601 * 8000];
    let truncated = |case, declared, present| AudioError::Truncated {
        format: "WAV",
        section: case,
        unit: "bytes",
        declared,
        present,
    };
    let coding = |format, bits| AudioError::UnsupportedCoding { format, bits };
    let cases: Vec<(&str, Vec<u8>, AudioError)> = vec![
        ("nothing", vec![], AudioError::EmptyFile),
        ("four bytes", b"RIFF".to_vec(), AudioError::NotWav),
        ("header only", valid_file[..12].to_vec(), AudioError::MissingChunk("fmt ")),
        ("no data chunk", valid_file[..at].to_vec(), AudioError::MissingChunk("data")),
        ("data before fmt", data_first, AudioError::MissingChunk("fmt ")),
        ("short fmt", valid_file[..26].to_vec(), truncated("fmt chunk", 16, 6)),
        ("truncated", valid_file[..at + 108].to_vec(), truncated("data", 16_000, 100)),
        ("no samples", wav(1, 1, 8000, 16, &[]), AudioError::NoSamples),
        ("half a sample", wav(1, 1, 8000, 16, &[1]), AudioError::NoSamples),
        ("no channels", wav(1, 0, 8000, 16, &[0; 8]), AudioError::UnsupportedChannels(0)),
        ("9 channels", wav(1, 9, 8000, 16, &[0; 36]), AudioError::UnsupportedChannels(9)),
        ("rate 0", wav(1, 1, 0, 16, &[0; 8]), AudioError::UnsupportedRate(0)),
        ("rate too high", wav(1, 1, 200_000, 16, &[0; 8]), AudioError::UnsupportedRate(200_000)),
        ("rate too low", wav(1, 1, 7999, 16, &[0; 8]), AudioError::UnsupportedRate(7999)),
        ("12 bits", wav(1, 1, 8000, 12, &[0; 8]), coding(1, 12)),
        ("0 bits", wav(1, 1, 8000, 0, &[0; 8]), coding(1, 0)),
        ("GSM", wav(0x31, 1, 8000, 0, &[0; 65]), coding(0x31, 0)),
        ("ADPCM", wav(2, 1, 8000, 4, &[0; 8]), coding(2, 4)),
        ("block size", bad_align, AudioError::BadHeader("block size, channels and bits disagree")),
        (
            "extended format missing",
            extensible,
            AudioError::BadHeader("the extended format is missing"),
        ),
        (
            "too long",
            wav(1, 1, 8000, 8, &long),
            AudioError::TooLong { at_least_s: 601, limit_s: 600 },
        ),
    ];
    for (case, file, expected) in cases {
        assert_eq!(import_default(&file).unwrap_err(), expected, "{case}");
    }
}

#[test]
fn a_claimed_length_allocates_nothing() {
    let mut oversized = wav(1, 2, 48_000, 16, &[0; 4]);
    oversized[40..44].copy_from_slice(&0xFFFF_FFF0_u32.to_le_bytes());
    let error = import_default(&oversized).unwrap_err();
    assert_eq!(
        error.to_string(),
        "the WAV file is truncated: its data should have 4294967280 bytes but has 4"
    );
}

#[test]
fn non_finite_floats_are_silence() {
    let samples = [f32::NAN, f32::INFINITY, f32::NEG_INFINITY, 1e30, -1e30, 0.1];
    let data = float_bytes(&samples.repeat(1000));
    let imported = import_default(&wav(3, 1, 8000, 32, &data)).unwrap();
    assert!(imported.loudness_after.integrated_lufs.is_finite() && imported.gain_db.is_finite());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(256))]

    #[test]
    fn random_bytes_never_panic(bytes in proptest::collection::vec(any::<u8>(), 0..400)) {
        let _ = import_default(&bytes);
        let ogg = [&b"OggS\0\x02\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\x01\x1e\x01vorbis"[..], &bytes];
        for start in [&b"RIFF\0\0\0\0WAVE"[..], b"fLaC", b"\xFF\xFB\x90\x64", b"ID3", &ogg.concat()] {
            let _ = import_default(&[start, &bytes[..]].concat());
        }
    }

    #[test]
    fn random_headers_never_panic(
        format in prop_oneof![Just(1_u16), Just(3), Just(6), Just(7), Just(0xFFFE), any::<u16>()],
        channels in 0_u16..4,
        rate_hz in prop_oneof![7990_u32..48_010, any::<u32>()],
        bits in prop_oneof![Just(8_u16), Just(16), Just(24), Just(32), Just(64), any::<u16>()],
        data in proptest::collection::vec(any::<u8>(), 0..400),
    ) {
        if let Ok(imported) = import_default(&wav(format, channels, rate_hz, bits, &data)) {
            prop_assert_eq!(imported.alaw.len(), imported.ulaw.len());
            prop_assert_eq!(imported.alaw.len(), imported.samples_8k.len());
            prop_assert!(imported.samples_8k.len() <= data.len());
        }
    }

    #[test]
    fn damaged_files_never_panic(cut in 0_usize..16_100, at in 0_usize..60, byte in any::<u8>()) {
        let mut file = tone(8000, 1, 16, false, TARGET_AMPLITUDE);
        file.truncate(cut);
        if let Some(target) = file.get_mut(at) {
            *target = byte;
        }
        let _ = import_default(&file);
    }

    #[test]
    fn damaged_compressed_files_never_panic(
        index in 0_usize..3,
        cut in 0_usize..50_000,
        mutations in proptest::collection::vec((0_usize..50_000, any::<u8>()), 0..8),
    ) {
        let mut file = SPEECH[index].1.to_vec();
        file.truncate(cut);
        for (at, byte) in mutations {
            if let Some(target) = file.get_mut(at) {
                *target = byte;
            }
        }
        if let Ok(imported) = import_default(&file) {
            prop_assert!(imported.duration_ms <= 600_000);
        }
    }
}
