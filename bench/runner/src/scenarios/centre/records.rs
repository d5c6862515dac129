//! Checks that an engine did all the work of its calls, without which its CPU time means nothing.

use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use super::parties::TALK_S;
use crate::harness::api_client;
use crate::harness::centre::MIN_AUDIO_SHARE;

const WAV_HEADER_BYTES: usize = 44;
/// 20 ms of 16-bit stereo at 8 kHz.
const FRAME_BYTES: usize = 640;
const FRAMES_PER_S: f64 = 50.0;
/// Well below every sample of the callers' tone.
const MIN_LEVEL: u16 = 1_000;
/// A recording is whole while it lacks at most this share of its audio plus `MAX_MISSING_S`.
const MAX_MISSING_SHARE: f64 = 0.01;
const MAX_MISSING_S: f64 = 0.2;
const CDR_TIMEOUT: Duration = Duration::from_secs(12);

/// How much of a recording has both parties.
pub(super) struct Recording {
    two_way_s: f64,
    /// The part of `two_way_s` before the recording stops being whole.
    pub(super) whole_s: f64,
}

/// Fails unless each call has a CDR, was answered by an agent and has a recording of both parties.
pub(super) fn check(records: Vec<Result<Recording>>, calls: u32) -> Result<()> {
    ensure!(records.len() == calls as usize, "{calls} calls have {} CDRs", records.len());
    for recording in records {
        let audio_s = recording?.two_way_s;
        ensure!(
            audio_s >= MIN_AUDIO_SHARE * f64::from(TALK_S),
            "a recording has both parties for only {audio_s} s"
        );
    }
    Ok(())
}

pub(super) fn of_node(http: SocketAddr, calls: u32) -> Result<Vec<Result<Recording>>> {
    let recording = |cdr: &Value| {
        ensure!(cdr["inboundOutcome"] == "answered", "no agent answered a call: {cdr}");
        let link = cdr["recordingUrl"].as_str().and_then(|url| url.get(url.find("/record/")?..));
        let link = link.with_context(|| format!("a call was not recorded: {cdr}"))?;
        Ok(Recording::from_wav(&api_client::get_bytes(http, link)?))
    };
    Ok(wait_for_cdrs(calls, || read_cdrs(http))?.iter().map(recording).collect())
}

pub(super) fn of_reference(data: &Path, calls: u32) -> Result<Vec<Result<Recording>>> {
    let recording = |cdr: &String| {
        // The menu answers every call, so look for the agent's channel as well as the caller's.
        let has_agent = cdr.matches("\"PJSIP/").count() == 2;
        ensure!(has_agent && cdr.contains("\"ANSWERED\""), "no agent answered a call: {cdr}");
        let id = cdr.rsplit(',').next().unwrap_or_default().trim_matches('"');
        let samples = std::fs::read(data.join(format!("rec/{id}.raw")));
        Ok(Recording::from_samples(
            &samples.with_context(|| format!("a call was not recorded: {cdr}"))?,
        ))
    };
    let cdrs = wait_for_cdrs(calls, || {
        // The first CDR creates the file.
        let text = std::fs::read_to_string(data.join("log/cdr-csv/Master.csv")).unwrap_or_default();
        Ok(text.lines().map(str::to_owned).collect())
    })?;
    Ok(cdrs.iter().map(recording).collect())
}

/// Returns fewer than `calls` CDRs if the rest do not appear in time.
fn wait_for_cdrs<T>(calls: u32, read: impl Fn() -> Result<Vec<T>>) -> Result<Vec<T>> {
    let deadline = Instant::now() + CDR_TIMEOUT;
    loop {
        let cdrs = read()?;
        if cdrs.len() >= calls as usize || Instant::now() >= deadline {
            return Ok(cdrs);
        }
        std::thread::sleep(Duration::from_millis(500));
    }
}

fn read_cdrs(http: SocketAddr) -> Result<Vec<Value>> {
    let (mut cdrs, mut cursor) = (Vec::new(), String::new());
    loop {
        let mut page = api_client::get(http, &format!("/api/v1/cdrs?limit=100{cursor}"))?.0;
        cdrs.append(page["cdrs"].as_array_mut().context("cdrs is missing")?);
        match page["nextCursor"].as_str() {
            None | Some("") => return Ok(cdrs),
            Some(next) => cursor = format!("&cursor={next}"),
        }
    }
}

impl Recording {
    fn from_wav(wav: &[u8]) -> Self {
        Self::from_samples(wav.get(WAV_HEADER_BYTES..).unwrap_or_default())
    }

    fn from_samples(samples: &[u8]) -> Self {
        let (mut present, mut missing, mut whole) = (0.0, 0.0, None);
        for frame in samples.chunks_exact(FRAME_BYTES) {
            if has_both_parties(frame) {
                present += 1.0;
            } else if present > 0.0 {
                missing += 1.0;
                if missing > MAX_MISSING_S * FRAMES_PER_S + MAX_MISSING_SHARE * present {
                    whole.get_or_insert(present);
                }
            }
        }
        Self { two_way_s: present / FRAMES_PER_S, whole_s: whole.unwrap_or(present) / FRAMES_PER_S }
    }
}

/// Looks at two samples per channel, because one may be part of a packet's timestamp.
fn has_both_parties(frame: &[u8]) -> bool {
    let is_loud =
        |at: usize| i16::from_le_bytes([frame[at], frame[at + 1]]).unsigned_abs() >= MIN_LEVEL;
    let has_sound = |at| is_loud(at) || is_loud(at + FRAME_BYTES / 2);
    has_sound(0) && has_sound(2)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_way_audio_does_not_count() {
        let mut wav = vec![0; WAV_HEADER_BYTES];
        for channels in [[9_000_i16, 0], [9_000, -9_000], [0, 9_000]] {
            wav.extend(channels.map(i16::to_le_bytes).concat().repeat(8_000));
        }
        assert_eq!(Recording::from_wav(&wav).two_way_s, 1.0);
        assert_eq!(Recording::from_wav(&[]).two_way_s, 0.0);
    }

    #[test]
    fn a_recording_is_whole_until_its_gaps_add_up() {
        let parts = [(0, 50), (0x20, 50), (0, 8), (0x20, 50), (0, 8), (0x20, 50)];
        let samples = parts.map(|(byte, frames)| vec![byte; frames * FRAME_BYTES]).concat();
        let recording = Recording::from_samples(&samples);
        assert_eq!((recording.whole_s, recording.two_way_s), (2.0, 3.0));
    }
}
