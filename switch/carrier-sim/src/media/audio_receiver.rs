//! A handset's receive path: records audio and detects speech.

use std::fs::File;
use std::io::BufWriter;
use std::path::PathBuf;
use std::time::Instant;

use crate::handset::VoiceActivity;
use crate::media::g711::{Law, RATE_HZ};
use crate::media::packet_log::PacketLog;
use crate::media::rtp::Header;
use crate::media::track::Track;

/// The mean magnitude at which a packet counts as sound: about −44 dBFS, above line noise and below
/// the quietest speech.
const MIN_SOUND_LEVEL: u32 = 200;
/// Gaps up to this long, within or between words, count as speech.
const MAX_SPEECH_GAP_MS: u64 = 200;

type Writer = hound::WavWriter<BufWriter<File>>;

/// The audio receiver of one call.
pub(crate) struct AudioReceiver {
    law: Law,
    track: Track,
    writer: Option<Writer>,
    packet_log: Option<PacketLog>,
    path: Option<PathBuf>,
    speech: SpeechDetector,
    samples: Vec<i16>,
}

impl AudioReceiver {
    /// Creates a receiver that records to `path`, if given, optionally with a packet log beside it.
    /// The folder must exist.
    ///
    /// # Errors
    /// If the file cannot be created.
    pub(crate) fn open(
        law: Law,
        path: Option<PathBuf>,
        log_packets: bool,
        now: Instant,
    ) -> Result<Self, hound::Error> {
        let spec = hound::WavSpec {
            channels: 1,
            sample_rate: RATE_HZ,
            bits_per_sample: 16,
            sample_format: hound::SampleFormat::Int,
        };
        let writer = path.as_ref().map(|path| hound::WavWriter::create(path, spec)).transpose()?;
        let packet_log =
            path.as_deref().filter(|_| log_packets).map(PacketLog::create_beside).transpose()?;
        Ok(Self {
            law,
            track: Track::default(),
            writer,
            packet_log,
            path,
            speech: SpeechDetector::new(now),
            samples: Vec::new(),
        })
    }

    /// Handles an audio packet that arrived at `at_us` (Unix epoch, UTC).
    ///
    /// # Errors
    /// If the recording failed (full disk). Speech detection continues.
    pub(crate) fn receive_audio(
        &mut self,
        now: Instant,
        at_us: i64,
        header: &Header,
        payload: &[u8],
    ) -> Result<(), hound::Error> {
        if let Some(packet_log) = &mut self.packet_log {
            packet_log.append(at_us, header, payload)?;
        }
        self.samples.clear();
        self.samples.extend(payload.iter().map(|&byte| self.law.decode(byte)));
        let total: u32 = self.samples.iter().map(|sample| u32::from(sample.unsigned_abs())).sum();
        let length = u32::try_from(self.samples.len()).unwrap_or(u32::MAX).max(1);
        if total / length >= MIN_SOUND_LEVEL {
            self.speech.on_sound(now, u64::from(length) * 1_000 / u64::from(RATE_HZ));
        }
        self.put(header, true)
    }

    /// Handles a packet that uses a sequence number but carries no audio.
    pub(crate) fn receive_event(&mut self, header: &Header) -> Result<(), hound::Error> {
        self.put(header, false)
    }

    pub(crate) fn activity(&self, now: Instant) -> VoiceActivity {
        self.speech.activity(now)
    }

    pub(crate) fn reset_activity(&mut self, now: Instant) {
        self.speech = SpeechDetector::new(now);
    }

    /// The track, for its packet counts.
    pub(crate) fn track(&self) -> &Track {
        &self.track
    }

    /// Closes the recording and returns its path.
    ///
    /// # Errors
    /// If it could not be written completely.
    pub(crate) fn finish(&mut self) -> Result<Option<PathBuf>, hound::Error> {
        let Some(mut writer) = self.writer.take() else {
            return Ok(None);
        };
        let mut result = Ok(());
        self.track.finish(&mut |samples| write(&mut writer, samples, &mut result));
        result?;
        writer.finalize()?;
        Ok(self.path.take())
    }

    fn put(&mut self, header: &Header, has_audio: bool) -> Result<(), hound::Error> {
        let samples: &[i16] = if has_audio { &self.samples } else { &[] };
        let mut result = Ok(());
        match &mut self.writer {
            Some(writer) => {
                self.track.put(header, samples, &mut |samples| write(writer, samples, &mut result));
            }
            None => self.track.put(header, samples, &mut |_| {}),
        }
        if result.is_err() {
            self.writer = None;
        }
        result
    }
}

fn write(writer: &mut Writer, samples: &[i16], result: &mut Result<(), hound::Error>) {
    for &sample in samples {
        if result.is_ok() {
            *result = writer.write_sample(sample);
        }
    }
}

/// Measures speech and silence since the last reset.
#[derive(Debug, Clone, Copy)]
struct SpeechDetector {
    last_sound: Instant,
    speech_ms: u64,
}

impl SpeechDetector {
    fn new(now: Instant) -> Self {
        Self { last_sound: now, speech_ms: 0 }
    }

    fn on_sound(&mut self, now: Instant, packet_ms: u64) {
        let since_ms = milliseconds(self.last_sound, now);
        self.speech_ms += if since_ms <= MAX_SPEECH_GAP_MS { since_ms } else { packet_ms };
        self.last_sound = now;
    }

    fn activity(&self, now: Instant) -> VoiceActivity {
        VoiceActivity { speech_ms: self.speech_ms, silence_ms: milliseconds(self.last_sound, now) }
    }
}

fn milliseconds(from: Instant, to: Instant) -> u64 {
    u64::try_from(to.saturating_duration_since(from).as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::time::Duration;

    use super::*;

    #[test]
    fn speech_spans_short_gaps_and_silence_grows_without_packets() {
        let start = Instant::now();
        let mut receiver = AudioReceiver::open(Law::Pcma, None, false, start).unwrap();
        let loud = [Law::Pcma.encode(4_000); 160];
        let quiet = [Law::Pcma.encode(50); 160];
        // 400 ms of speech, a 160 ms gap, then 440 ms of speech that ends at 1 s.
        for frame in 0..50_u16 {
            let header = Header {
                marker: false,
                payload_type: 8,
                sequence: frame,
                timestamp: u32::from(frame) * 160,
                ssrc: 1,
            };
            let payload = if (20..28).contains(&frame) { &quiet } else { &loud };
            receiver
                .receive_audio(
                    start + Duration::from_millis(u64::from(frame) * 20),
                    0,
                    &header,
                    payload,
                )
                .unwrap();
        }
        let activity = receiver.activity(start + Duration::from_millis(2_180));
        assert_eq!(activity, VoiceActivity { speech_ms: 980, silence_ms: 1_200 });
        receiver.reset_activity(start + Duration::from_millis(2_180));
        assert_eq!(
            receiver.activity(start + Duration::from_millis(2_200)),
            VoiceActivity { speech_ms: 0, silence_ms: 20 }
        );
    }

    #[test]
    fn records_exactly_what_was_received() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("heard.wav");
        let now = Instant::now();
        let mut receiver = AudioReceiver::open(Law::Pcmu, Some(path.clone()), false, now).unwrap();
        let payload: Vec<u8> = (0..=255).collect();
        for sequence in [10, 12] {
            let timestamp = u32::from(sequence) * 256;
            let header = Header { marker: false, payload_type: 0, sequence, timestamp, ssrc: 1 };
            receiver.receive_audio(now, 0, &header, &payload).unwrap();
        }
        assert_eq!(receiver.finish().unwrap(), Some(path.clone()));
        let expected: Vec<i16> = payload.iter().map(|&byte| Law::Pcmu.decode(byte)).collect();
        let samples: Vec<i16> =
            hound::WavReader::open(path).unwrap().samples().map(Result::unwrap).collect();
        assert_eq!(samples, [&expected[..], &[0; 256], &expected[..]].concat());
    }
}
