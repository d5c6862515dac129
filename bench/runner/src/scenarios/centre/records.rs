//! Checks that a node did all the work of its calls, without which its CPU time means nothing.

use std::net::SocketAddr;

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

/// Fails unless each call has a CDR, was answered by an agent and has a recording of both parties.
pub(super) fn check(http: SocketAddr, calls: u32) -> Result<()> {
    let cdrs = read_cdrs(http)?;
    ensure!(cdrs.len() == calls as usize, "{calls} calls have {} CDRs", cdrs.len());
    for cdr in &cdrs {
        ensure!(cdr["inboundOutcome"] == "answered", "no agent answered a call: {cdr}");
        let link = cdr["recordingUrl"].as_str().and_then(|url| url.get(url.find("/record/")?..));
        let link = link.with_context(|| format!("a call was not recorded: {cdr}"))?;
        let audio_s = two_way_audio_s(&api_client::get_bytes(http, link)?);
        ensure!(
            audio_s >= MIN_AUDIO_SHARE * f64::from(TALK_S),
            "a recording has both parties for only {audio_s} s: {cdr}"
        );
    }
    Ok(())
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

/// Returns how long both channels have sound, judged by the first sample of each frame.
fn two_way_audio_s(wav: &[u8]) -> f64 {
    let frames = wav.get(WAV_HEADER_BYTES..).unwrap_or_default().chunks_exact(FRAME_BYTES);
    let has_sound = |sample: &[u8; 2]| i16::from_le_bytes(*sample).unsigned_abs() >= MIN_LEVEL;
    frames.filter(|frame| frame[..4].as_chunks().0.iter().all(has_sound)).count() as f64
        / FRAMES_PER_S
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
        assert_eq!(two_way_audio_s(&wav), 1.0);
        assert_eq!(two_way_audio_s(&[]), 0.0);
    }
}
