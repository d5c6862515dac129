//! Errors for audio files that cannot be imported. The cause is always the file.

/// The supported formats, for error messages.
pub const ACCEPTED_FORMATS: &str = "WAV (PCM of 8 to 32 bits, float, A-law or µ-law), MP3, AAC (M4A), \
                            Ogg Vorbis or FLAC, of 8 to 192 kHz and 1 to 8 channels";

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AudioError {
    #[error("the file has 0 bytes: expected {ACCEPTED_FORMATS}")]
    EmptyFile,
    #[error("the file is {found}: expected {ACCEPTED_FORMATS}")]
    Unsupported {
        /// A description of the file's type.
        found: &'static str,
    },
    /// No RIFF/WAVE header.
    #[error("not a WAV file: expected it to begin with RIFF…WAVE")]
    NotWav,
    /// The file ends inside its header or data.
    #[error(
        "the {format} file is truncated: its {section} should have {declared} {unit} but has {present}"
    )]
    Truncated {
        format: &'static str,
        /// The part that is cut short.
        section: &'static str,
        /// The unit of `declared` and `present`.
        unit: &'static str,
        declared: u64,
        present: u64,
    },
    /// An Ogg file that stops before its stream ends.
    #[error(
        "the {format} file is truncated: expected a final page with the end-of-stream flag, found {found}"
    )]
    MissingEndOfStream {
        format: &'static str,
        /// A description of how the file ends.
        found: &'static str,
    },
    /// Files that were concatenated and cannot be decoded as one.
    #[error("the {format} file is several files joined together: export them as one recording")]
    Joined { format: &'static str },
    /// A required WAV chunk is missing.
    #[error("the WAV file has no {0:?} chunk")]
    MissingChunk(&'static str),
    /// A header whose fields contradict each other.
    #[error("invalid WAV header: {0}")]
    BadHeader(&'static str),
    /// An unsupported WAV encoding.
    #[error(
        "unsupported encoding {name}(WAV format {format}, {bits} bits): expected PCM of 8, 16, 24 or 32 bits, float of 32 or 64 bits, A-law or µ-law",
        name = coding_name(.format)
    )]
    UnsupportedCoding {
        /// The format tag.
        format: u16,
        /// Bits per sample.
        bits: u16,
    },
    #[error("{0} channels: expected 1 to 8")]
    UnsupportedChannels(u16),
    #[error("sample rate {0} Hz: expected 8000 to 192000 Hz")]
    UnsupportedRate(u32),
    /// The stream cannot be decoded from some point on.
    #[error("the {format} file is damaged at {at_ms} ms: {reason}")]
    Damaged {
        format: &'static str,
        /// The position in the decoded audio.
        at_ms: u64,
        reason: String,
    },
    #[error("the audio is empty")]
    NoSamples,
    #[error("the audio is at least {at_least_s} s long: expected at most {limit_s} s")]
    TooLong {
        /// The duration examined so far, rounded up.
        at_least_s: u64,
        limit_s: u64,
    },
}

/// The name of a WAV format tag (RFC 2361), followed by a space; empty for a rare one.
fn coding_name(format: &u16) -> &'static str {
    match *format {
        0x02 => "Microsoft ADPCM ",
        0x10 | 0x17 => "OKI ADPCM ",
        0x11 => "IMA ADPCM ",
        0x22 => "TrueSpeech ",
        0x31 => "GSM 6.10 ",
        0x40 | 0x45 | 0x64 => "G.726 ADPCM ",
        0x50 | 0x55 => "MPEG audio ",
        0x65 | 0x28F => "G.722 ",
        _ => "",
    }
}

impl AudioError {
    /// # Errors
    /// The sample rate or channel count is unsupported.
    pub(crate) fn check_rate_and_channels(rate_hz: u32, channels: usize) -> Result<u16, Self> {
        let channels = u16::try_from(channels).unwrap_or(u16::MAX);
        if !(1..=8).contains(&channels) {
            return Err(Self::UnsupportedChannels(channels));
        }
        if !(8_000..=192_000).contains(&rate_hz) {
            return Err(Self::UnsupportedRate(rate_hz));
        }
        Ok(channels)
    }
}
