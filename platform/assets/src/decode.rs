//! Decodes an upload of any supported format to samples. It works block by block and stops at the
//! length limit, so a highly compressed file is never fully expanded in memory.

use std::io::Cursor;
use std::panic::{AssertUnwindSafe, catch_unwind};

use symphonia::core::codecs::audio::well_known::CODEC_ID_AAC;
use symphonia::core::codecs::audio::{AudioDecoder, AudioDecoderOptions};
use symphonia::core::errors::Error;
use symphonia::core::formats::{FormatOptions, FormatReader, TrackType};
use symphonia::core::io::{MediaSource, MediaSourceStream, ReadOnlySource};
use symphonia::default::codecs::{AacDecoder, FlacDecoder, MpaDecoder, VorbisDecoder};
use symphonia::default::formats::{AdtsReader, FlacReader, IsoMp4Reader, MpaReader, OggReader};

use crate::audio_error::AudioError;
use crate::sniff::{AudioFormat, sniff};
use crate::wav::Wav;
use crate::{frames, mp4, ogg_end};

/// A file's detected format.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct StreamInfo {
    pub(crate) format: AudioFormat,
    pub(crate) rate_hz: u32,
    pub(crate) channels: u16,
}

/// Receives decoded samples.
pub(crate) trait Sink {
    /// Called once, before any samples.
    fn begin(&mut self, info: StreamInfo);
    /// Receives interleaved frames, with full scale at ±1.
    fn write(&mut self, interleaved: &[f32]);
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct DecodeSummary {
    pub(crate) info: StreamInfo,
    /// The duration of the parts that could not be decoded.
    pub(crate) skipped_ms: u64,
}

/// The tolerated ratio of damaged to decoded audio. A player would not stop for this much either.
const MAX_DAMAGED_RATIO: f64 = 0.02;
/// Decoding stops after this many consecutive packets without samples.
const MAX_EMPTY_PACKETS: u32 = 1_000;
/// Encoders differ by up to this much at a stream's start and end.
const LENGTH_TOLERANCE_MS: u64 = 250;

/// Decodes a file that lasts at most `limit_s` into `sink`.
pub(crate) fn decode(
    bytes: &[u8],
    limit_s: u64,
    sink: &mut dyn Sink,
) -> Result<DecodeSummary, AudioError> {
    let format = sniff(bytes)?;
    if format == AudioFormat::Wav {
        return decode_wav(bytes, limit_s, sink);
    }
    if bytes.starts_with(b"OggS") {
        ogg_end::check(format, bytes)?;
    }
    if mp4::is_mp4(bytes) {
        mp4::check(bytes)?;
    }
    if bytes.starts_with(b"fLaC") && bytes.windows(8).skip(1).any(starts_flac) {
        return Err(AudioError::Joined { format: format.name() });
    }
    // A decoder panic is caused by the file, so report the file as damaged.
    let decoding = AssertUnwindSafe(|| decode_streams(format, bytes, limit_s, sink));
    catch_unwind(decoding).unwrap_or_else(|_| Err(damaged(format, 0, "the decoder failed")))
}

/// The marker and the header of the STREAMINFO block (RFC 9639, section 8).
fn starts_flac(bytes: &[u8]) -> bool {
    matches!(bytes, [b'f', b'L', b'a', b'C', 0 | 0x80, 0, 0, 34])
}

/// The decoding totals across all of a file's streams.
#[derive(Default)]
struct Progress {
    info: Option<StreamInfo>,
    frames: u64,
    skipped_frames: u64,
}

fn decode_streams(
    format: AudioFormat,
    bytes: &[u8],
    limit_s: u64,
    sink: &mut dyn Sink,
) -> Result<DecodeSummary, AudioError> {
    let mut progress = Progress::default();
    if matches!(format, AudioFormat::Mp3 | AudioFormat::Aac) && !mp4::is_mp4(bytes) {
        for part in frames::split(format, bytes)? {
            // The reader estimates a length only for a source that can seek.
            let source = Box::new(ReadOnlySource::new(Cursor::new(&part.bytes[..])));
            let stream = Stream::open(format, &part.bytes, source)?;
            stream.decode_all(&mut progress, limit_s, sink)?;
            progress.skipped_frames += part.lost_samples;
        }
    } else {
        let stream = Stream::open(format, bytes, Box::new(Cursor::new(bytes)))?;
        stream.decode_all(&mut progress, limit_s, sink)?;
    }
    let Progress { info, frames, skipped_frames } = progress;
    let Some(info) = info else {
        return Err(if skipped_frames > 0 {
            damaged(format, 0, "no audio can be decoded")
        } else {
            AudioError::NoSamples
        });
    };
    let skipped_ms = skipped_frames.saturating_mul(1000).div_ceil(info.rate_hz.into());
    if skipped_frames as f64 > frames as f64 * MAX_DAMAGED_RATIO && skipped_ms > LENGTH_TOLERANCE_MS
    {
        let reason = format!("{skipped_ms} ms cannot be decoded");
        return Err(damaged(format, frames * 1000 / u64::from(info.rate_hz), reason));
    }
    Ok(DecodeSummary { info, skipped_ms })
}

fn decode_wav(
    bytes: &[u8],
    limit_s: u64,
    sink: &mut dyn Sink,
) -> Result<DecodeSummary, AudioError> {
    let wav = Wav::open(bytes, limit_s)?;
    let info =
        StreamInfo { format: AudioFormat::Wav, rate_hz: wav.rate_hz(), channels: wav.channels() };
    sink.begin(info);
    wav.blocks().for_each(|block| sink.write(&block));
    Ok(DecodeSummary { info, skipped_ms: 0 })
}

fn damaged(format: AudioFormat, at_ms: u64, reason: impl ToString) -> AudioError {
    AudioError::Damaged { format: format.name(), at_ms, reason: reason.to_string() }
}

/// A stream opened with the decoder library.
struct Stream<'a> {
    format: AudioFormat,
    reader: Box<dyn FormatReader + 'a>,
    decoder: Box<dyn AudioDecoder>,
    track: u32,
    /// The frame count that the file declares.
    declared_frames: Option<u64>,
}

impl<'a> Stream<'a> {
    fn open(
        format: AudioFormat,
        bytes: &[u8],
        source: Box<dyn MediaSource + 'a>,
    ) -> Result<Self, AudioError> {
        let open_error = |error: Error| damaged(format, 0, error);
        let source = MediaSourceStream::new(source, Default::default());
        let options = FormatOptions::default();
        let reader: Box<dyn FormatReader + 'a> = match format {
            AudioFormat::Mp3 => Box::new(MpaReader::try_new(source, options).map_err(open_error)?),
            AudioFormat::Aac if mp4::is_mp4(bytes) => {
                Box::new(IsoMp4Reader::try_new(source, options).map_err(open_error)?)
            }
            AudioFormat::Aac => Box::new(AdtsReader::try_new(source, options).map_err(open_error)?),
            AudioFormat::Flac if bytes.starts_with(b"fLaC") => {
                Box::new(FlacReader::try_new(source, options).map_err(open_error)?)
            }
            AudioFormat::OggVorbis | AudioFormat::Flac => {
                Box::new(OggReader::try_new(source, options).map_err(open_error)?)
            }
            AudioFormat::Wav => unreachable!("WAV has its own reader"),
        };
        let no_audio = || {
            if format == AudioFormat::Aac {
                AudioError::Unsupported { found: "MP4 without AAC audio" }
            } else {
                damaged(format, 0, "there is no audio track")
            }
        };
        let track = reader.default_track(TrackType::Audio).ok_or_else(no_audio)?;
        let parameters = track.codec_params.as_ref().and_then(|parameters| parameters.audio());
        let parameters = parameters.ok_or_else(no_audio)?;
        let options = AudioDecoderOptions::default();
        let decoder: Box<dyn AudioDecoder> = match format {
            AudioFormat::Mp3 => {
                Box::new(MpaDecoder::try_new(parameters, &options).map_err(open_error)?)
            }
            AudioFormat::Aac if parameters.codec != CODEC_ID_AAC => return Err(no_audio()),
            AudioFormat::Aac => match AacDecoder::try_new(parameters, &options) {
                Err(Error::Unsupported(_)) => {
                    let found = "AAC other than mono or stereo AAC-LC, such as HE-AAC";
                    return Err(AudioError::Unsupported { found });
                }
                decoder => Box::new(decoder.map_err(open_error)?),
            },
            AudioFormat::OggVorbis => {
                Box::new(VorbisDecoder::try_new(parameters, &options).map_err(open_error)?)
            }
            AudioFormat::Flac => {
                Box::new(FlacDecoder::try_new(parameters, &options).map_err(open_error)?)
            }
            AudioFormat::Wav => unreachable!("WAV has its own reader"),
        };
        let (track, declared_frames) = (track.id, track.num_frames);
        Ok(Self { format, reader, decoder, track, declared_frames })
    }

    fn decode_all(
        mut self,
        progress: &mut Progress,
        limit_s: u64,
        sink: &mut dyn Sink,
    ) -> Result<(), AudioError> {
        let format = self.format;
        let Progress { mut info, mut frames, mut skipped_frames } = *progress;
        let (frames_before, mut empty_packets) = (frames + skipped_frames, 0_u32);
        let mut samples: Vec<f32> = Vec::new();
        let at_ms = |frames: u64, info: &Option<StreamInfo>| {
            info.map_or(0, |info| frames * 1000 / u64::from(info.rate_hz))
        };
        loop {
            let packet = match self.reader.next_packet() {
                Ok(Some(packet)) => packet,
                Ok(None) => break,
                Err(Error::ResetRequired) => {
                    let reason = "another stream follows the first: join them into one";
                    return Err(damaged(format, at_ms(frames, &info), reason));
                }
                Err(error) => return Err(damaged(format, at_ms(frames, &info), error)),
            };
            if packet.track_id != self.track {
                empty_packets += 1;
                if empty_packets > MAX_EMPTY_PACKETS {
                    break;
                }
                continue;
            }
            let audio = match self.decoder.decode(&packet) {
                Ok(audio) => audio,
                Err(Error::DecodeError(_)) if empty_packets < MAX_EMPTY_PACKETS => {
                    empty_packets += 1;
                    skipped_frames += packet.dur.get();
                    continue;
                }
                Err(error) => return Err(damaged(format, at_ms(frames, &info), error)),
            };
            if audio.frames() == 0 {
                empty_packets += 1;
                if empty_packets > MAX_EMPTY_PACKETS {
                    return Err(damaged(
                        format,
                        at_ms(frames, &info),
                        "the remaining data has no audio",
                    ));
                }
                continue;
            }
            empty_packets = 0;
            let channels = audio.num_planes();
            let rate_hz = audio.spec().rate();
            let stream_info = match info {
                Some(stream_info) => stream_info,
                None => {
                    let channels = AudioError::check_rate_and_channels(rate_hz, channels)?;
                    let stream_info = StreamInfo { format, rate_hz, channels };
                    sink.begin(stream_info);
                    *info.insert(stream_info)
                }
            };
            if (rate_hz, channels) != (stream_info.rate_hz, usize::from(stream_info.channels)) {
                let reason = "the sample rate or channel count changes";
                return Err(damaged(format, at_ms(frames, &info), reason));
            }
            frames += audio.frames() as u64;
            let at_least_s = frames.div_ceil(rate_hz.into());
            if at_least_s > limit_s {
                return Err(AudioError::TooLong { at_least_s, limit_s });
            }
            audio.copy_to_vec_interleaved(&mut samples);
            sink.write(&samples);
        }
        *progress = Progress { info, frames, skipped_frames };
        info.map_or(Ok(()), |info| self.check_length(info, frames + skipped_frames - frames_before))
    }

    fn check_length(&self, info: StreamInfo, frames: u64) -> Result<(), AudioError> {
        let ms = |frames: u64| frames.saturating_mul(1000) / u64::from(info.rate_hz);
        let (present, declared) = (ms(frames), self.declared_frames.map(ms));
        match declared.filter(|declared| present + LENGTH_TOLERANCE_MS < *declared) {
            Some(declared) => Err(AudioError::Truncated {
                format: self.format.name(),
                section: "sound",
                unit: "ms",
                declared,
                present,
            }),
            None => Ok(()),
        }
    }
}
