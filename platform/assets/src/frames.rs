//! Splits MP3 and AAC (ADTS) files into the streams that they hold.
//!
//! These formats are plain sequences of frames. The decoder library stops at the length that the
//! first header declares, or that it estimates, and so would silently drop the rest.

use crate::audio_error::AudioError;
use crate::sniff::{AudioFormat, after_id3};

/// Each part needs a decoder of its own, so their number is bounded.
const MAX_PARTS: usize = 1_000;
const ID3V1_BYTES: usize = 128;

/// One stream, without tags.
#[derive(Debug)]
pub(crate) struct Part {
    /// Whole frames.
    pub(crate) bytes: Vec<u8>,
    /// An estimate of the samples per channel in damaged or incomplete frames.
    pub(crate) lost_samples: u64,
}

/// A frame's header.
#[derive(Debug, Clone, Copy)]
struct Frame {
    bytes: usize,
    samples: u64,
    /// The sample rate and channel count, as the format codes them.
    shape: (u32, u8),
    /// Present if this is a Xing, Info or VBRI frame, which starts a file and holds no audio.
    info: Option<Info>,
}

#[derive(Debug, Clone, Copy)]
struct Info {
    frames: Option<u32>,
}

/// A part that is being collected.
struct Run {
    first: Frame,
    bytes: Vec<u8>,
    audio_frames: u64,
    damaged_bytes: u64,
    is_variable_rate: bool,
}

impl Run {
    fn finish(mut self) -> Part {
        let frame_bytes = (self.bytes.len() as u64 / self.audio_frames.max(1)).max(1);
        let lost_samples = self.damaged_bytes * self.first.samples / frame_bytes;
        // The count is a placeholder, or more audio was appended. Some encoders are off by one.
        if let Some(Info { frames: Some(declared) }) = self.first.info
            && (declared == u32::MAX || self.audio_frames > u64::from(declared) + 1)
        {
            self.bytes.drain(..self.first.bytes);
        }
        Part { bytes: self.bytes, lost_samples }
    }
}

/// The streams of an MP3 or ADTS file: several if files were joined byte by byte.
///
/// # Errors
/// The file has no frame, ends inside one, or joins streams that do not match.
pub(crate) fn split(format: AudioFormat, file: &[u8]) -> Result<Vec<Part>, AudioError> {
    let parse_header: fn(&[u8]) -> Option<Frame> =
        if format == AudioFormat::Aac { parse_adts_header } else { parse_mp3_header };
    let mut runs: Vec<Run> = Vec::new();
    let (mut rest, mut skipped_bytes, mut in_sync) = (file, 0_u64, false);
    while !rest.is_empty() {
        if let Some(after) = after_tag(rest).filter(|_| skipped_bytes == 0) {
            (rest, in_sync) = (after, false);
            continue;
        }
        let expected = runs.last().filter(|_| in_sync).map(|run| run.first.shape);
        // Other data can look like a header, so an unexpected one counts only if another follows.
        let found = parse_header(rest).filter(|frame| {
            expected == Some(frame.shape)
                || rest.get(frame.bytes..).is_some_and(|next| {
                    next.is_empty()
                        || parse_header(next).is_some_and(|next| next.shape == frame.shape)
                })
        });
        let Some(frame) = found else {
            (rest, skipped_bytes, in_sync) = (&rest[1..], skipped_bytes + 1, false);
            continue;
        };
        if runs.last().is_some_and(|run| run.first.shape != frame.shape) || runs.len() > MAX_PARTS {
            return Err(AudioError::Joined { format: format.name() });
        }
        if runs.is_empty() || frame.info.is_some() {
            runs.push(Run {
                first: frame,
                bytes: Vec::new(),
                audio_frames: 0,
                damaged_bytes: 0,
                is_variable_rate: false,
            });
            skipped_bytes = 0;
        }
        let run = runs.last_mut().expect("the first frame starts a run");
        run.damaged_bytes += skipped_bytes;
        let Some((frame_data, after)) = rest.split_at_checked(frame.bytes) else {
            // A declared length is checked after decoding. Cutting tools end a constant-rate file
            // at any byte, so that only gets a warning.
            if run.first.info.is_none() && run.is_variable_rate {
                return Err(AudioError::Truncated {
                    format: format.name(),
                    section: "last frame",
                    unit: "bytes",
                    declared: frame.bytes as u64,
                    present: rest.len() as u64,
                });
            }
            run.damaged_bytes += frame.bytes as u64;
            break;
        };
        run.bytes.extend_from_slice(frame_data);
        run.audio_frames += u64::from(frame.info.is_none());
        // Frames of one bit rate differ by a byte of padding.
        run.is_variable_rate |= frame.bytes.abs_diff(run.first.bytes) > 1;
        (rest, skipped_bytes, in_sync) = (after, 0, true);
    }
    if runs.is_empty() {
        let reason = "there is no audio track".to_owned();
        return Err(AudioError::Damaged { format: format.name(), at_ms: 0, reason });
    }
    Ok(runs.into_iter().map(Run::finish).collect())
}

/// Returns the bytes after a leading ID3 tag.
fn after_tag(bytes: &[u8]) -> Option<&[u8]> {
    match bytes {
        [b'I', b'D', b'3', 2..=4, ..] => Some(after_id3(bytes)),
        [b'T', b'A', b'G', ..] => bytes.get(ID3V1_BYTES..),
        _ => None,
    }
}

/// Parses a layer III header (ISO/IEC 11172-3, 2.4.2.3, and 13818-3).
fn parse_mp3_header(bytes: &[u8]) -> Option<Frame> {
    const KBPS_1: [u32; 14] = [32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320];
    const KBPS_2: [u32; 14] = [8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160];
    const RATES_HZ: [u32; 3] = [44_100, 48_000, 32_000];
    let &[0xFF, kind, rates, mode, ..] = bytes else { return None };
    if kind & 0xE6 != 0xE2 {
        return None;
    }
    let (kbps, samples, divisor) = match (kind >> 3) & 3 {
        3 => (&KBPS_1, 1152_u32, 1_u32),
        2 => (&KBPS_2, 576, 2),
        0 => (&KBPS_2, 576, 4),
        _ => return None,
    };
    let kbps = *kbps.get(usize::from(rates >> 4).checked_sub(1)?)?;
    let rate_hz = *RATES_HZ.get(usize::from((rates >> 2) & 3))? / divisor;
    let length = (samples / 8 * kbps * 1000 / rate_hz + u32::from((rates >> 1) & 1)) as usize;
    let channels = if mode >> 6 == 3 { 1 } else { 2 };
    let side_info_bytes = match (divisor, channels) {
        (1, 2) => 32,
        (1, _) | (_, 2) => 17,
        _ => 9,
    };
    Some(Frame {
        bytes: length,
        samples: samples.into(),
        shape: (rate_hz, channels),
        info: bytes.get(4..length).and_then(|body| parse_info_frame(body, side_info_bytes)),
    })
}

fn parse_info_frame(body: &[u8], side_info_bytes: usize) -> Option<Info> {
    let word = |at: usize| body.get(at..)?.first_chunk::<4>().copied();
    let count = |at: usize| word(at).map(u32::from_be_bytes);
    if word(32) == Some(*b"VBRI") {
        return Some(Info { frames: count(46) });
    }
    if ![*b"Xing", *b"Info"].contains(&word(side_info_bytes)?) {
        return None;
    }
    let has_count = count(side_info_bytes + 4)? & 1 == 1;
    Some(Info { frames: count(side_info_bytes + 8).filter(|_| has_count) })
}

/// Parses an ADTS header (ISO/IEC 13818-7, 6.2).
fn parse_adts_header(bytes: &[u8]) -> Option<Frame> {
    let &[0xFF, kind, a, b, c, d, ..] = bytes else { return None };
    let length = (usize::from(b & 3) << 11) | (usize::from(c) << 3) | usize::from(d >> 5);
    let shape = (u32::from((a >> 2) & 0xF), ((a & 1) << 2) | (b >> 6));
    let frame = Frame { bytes: length, samples: 1024, shape, info: None };
    (kind & 0xF6 == 0xF0 && length >= 7).then_some(frame)
}
