//! A conversation's downloaded recording, and when each side is audible in it.

use std::io::Cursor;
use std::ops::Range;

use super::received_audio::amplitude;
use super::sound::RATE_HZ;

/// The detection threshold. Phones send at 6,000.
const MIN_AMPLITUDE: f32 = 2_500.0;
/// Tones are detected in 10 ms windows, every 2.5 ms.
const WINDOW_SAMPLES: usize = RATE_HZ / 100;
const STEP_SAMPLES: usize = RATE_HZ / 400;

/// The caller is on the left channel, and all other parties on the right.
pub(crate) struct StereoRecording {
    pub(crate) left: Vec<i16>,
    pub(crate) right: Vec<i16>,
}

impl StereoRecording {
    /// Parses a complete WAV file, which must be 8 kHz, 16-bit stereo.
    pub(crate) fn from_wav(file: &[u8]) -> Self {
        let mut reader =
            hound::WavReader::new(Cursor::new(file)).expect("a recording is a WAV file");
        let spec = reader.spec();
        assert_eq!(
            (usize::try_from(spec.sample_rate).unwrap(), spec.channels, spec.bits_per_sample),
            (RATE_HZ, 2, 16)
        );
        Self::from_interleaved(&reader.samples().map(Result::unwrap).collect::<Vec<_>>())
    }

    /// Parses a file that is still being written, whose header has no length yet.
    pub(crate) fn from_partial_wav(file: &[u8]) -> Self {
        let (samples, _) = file.get(44..).unwrap_or_default().as_chunks();
        Self::from_interleaved(&samples.iter().copied().map(i16::from_le_bytes).collect::<Vec<_>>())
    }

    fn from_interleaved(samples: &[i16]) -> Self {
        let channel = |at: usize| samples.iter().copied().skip(at).step_by(2).collect();
        Self { left: channel(0), right: channel(1) }
    }

    pub(crate) fn duration_ms(&self) -> usize {
        self.left.len() * 1_000 / RATE_HZ
    }
}

/// Returns the sample ranges in which a channel has this tone.
pub(crate) fn tone_spans(channel: &[i16], hz: u16) -> Vec<Range<usize>> {
    let mut spans: Vec<Range<usize>> = Vec::new();
    for at in (0..channel.len().saturating_sub(WINDOW_SAMPLES)).step_by(STEP_SAMPLES) {
        if amplitude(&channel[at..at + WINDOW_SAMPLES], hz) < MIN_AMPLITUDE {
            continue;
        }
        // A half-filled window reaches the threshold, so its middle marks the edge.
        let middle = at + WINDOW_SAMPLES / 2;
        match spans.last_mut() {
            Some(last) if middle - last.end <= STEP_SAMPLES => last.end = middle,
            _ => spans.push(middle..middle),
        }
    }
    spans
}

/// Downloads a CDR's `recordingUrl`, without credentials.
pub(crate) async fn download(url: &str) -> (u16, Vec<u8>) {
    let client = reqwest::Client::builder().no_proxy().build().unwrap();
    let response = client.get(url).send().await.unwrap();
    let status = response.status().as_u16();
    (status, response.bytes().await.unwrap().to_vec())
}
