//! Detects a file's format from its content, because an upload's name and media type are
//! unreliable.

use crate::audio_error::AudioError;
use crate::mp4::is_mp4;

/// A supported format.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AudioFormat {
    /// RIFF/WAVE.
    Wav,
    /// MPEG-1, -2 or -2.5, layer III.
    Mp3,
    /// Vorbis in Ogg.
    OggVorbis,
    /// FLAC, native or in Ogg.
    Flac,
    /// AAC-LC, in MP4 (M4A) or ADTS.
    Aac,
}

impl AudioFormat {
    /// Returns the format's display name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Wav => "WAV",
            Self::Mp3 => "MP3",
            Self::OggVorbis => "Ogg Vorbis",
            Self::Flac => "FLAC",
            Self::Aac => "AAC",
        }
    }
}

/// Magic bytes and descriptions of file types that are often uploaded by mistake.
const UNSUPPORTED_SIGNATURES: [(&[u8], &str); 17] = [
    (b"RF64", "an RF64 file"),
    (b"RIFX", "a big-endian WAV file"),
    (b"FORM", "an AIFF file"),
    (b"#!AMR", "an AMR file"),
    (b"caff", "a CAF file"),
    (b"\x1A\x45\xDF\xA3", "Matroska or WebM video"),
    (b"\x30\x26\xB2\x75\x8E\x66\xCF\x11", "a Windows Media file"),
    (b"FLV\x01", "Flash video"),
    (b"ADIF", "AAC in ADIF"),
    (b".snd", "a Sun audio file"),
    (b"\x7FELF", "a program"),
    (b"PK\x03\x04", "a ZIP archive or an Office document"),
    (b"\x1F\x8B", "a gzip archive"),
    (b"%PDF", "a PDF document"),
    (b"\x89PNG", "an image"),
    (b"\xFF\xD8\xFF", "an image"),
    (b"GIF8", "an image"),
];

/// Detects a file's format.
///
/// # Errors
/// [`AudioError::EmptyFile`], or [`AudioError::Unsupported`] with the best available description.
pub(crate) fn sniff(bytes: &[u8]) -> Result<AudioFormat, AudioError> {
    let unsupported = |found| Err(AudioError::Unsupported { found });
    if bytes.is_empty() {
        return Err(AudioError::EmptyFile);
    }
    if bytes.starts_with(b"RIFF") {
        return match bytes.get(8..12) {
            Some(b"WAVE") | None => Ok(AudioFormat::Wav),
            Some(b"AVI ") => unsupported("AVI video"),
            Some(_) => unsupported("a RIFF file other than WAV"),
        };
    }
    if bytes.starts_with(b"OggS") {
        return sniff_ogg(bytes);
    }
    if bytes.starts_with(b"fLaC") {
        return Ok(AudioFormat::Flac);
    }
    if is_mp4(bytes) {
        return Ok(AudioFormat::Aac);
    }
    if let Some((_, found)) =
        UNSUPPORTED_SIGNATURES.iter().find(|(magic, _)| bytes.starts_with(magic))
    {
        return unsupported(found);
    }
    match sniff_mpeg(after_id3(bytes)) {
        Some(found) => found,
        // Cover art may make the tag longer than the uploaded part of the file.
        None if bytes.starts_with(b"ID3") => Ok(AudioFormat::Mp3),
        None if is_text(bytes) => unsupported("a text file"),
        None => unsupported("in an unknown format"),
    }
}

/// Detects the codec in an Ogg file's first page (RFC 3533, section 6).
fn sniff_ogg(bytes: &[u8]) -> Result<AudioFormat, AudioError> {
    let segments = bytes.get(26).copied().unwrap_or(0);
    let packet = bytes.get(27 + usize::from(segments)..).unwrap_or(&[]);
    let unsupported = |found| Err(AudioError::Unsupported { found });
    match packet {
        [1, b'v', b'o', b'r', b'b', b'i', b's', ..] => Ok(AudioFormat::OggVorbis),
        [0x7F, b'F', b'L', b'A', b'C', ..] => Ok(AudioFormat::Flac),
        packet if packet.starts_with(b"OpusHead") => unsupported("Opus in Ogg"),
        packet if packet.starts_with(b"Speex") => unsupported("Speex in Ogg"),
        packet if packet.starts_with(b"\x80theora") => unsupported("Theora video in Ogg"),
        _ => unsupported("an Ogg file with no supported stream"),
    }
}

/// Returns the bytes after an ID3v2 tag, whose length field has 7 bits per byte.
pub(crate) fn after_id3(bytes: &[u8]) -> &[u8] {
    if !bytes.starts_with(b"ID3") {
        return bytes;
    }
    let Some(&[a, b, c, d]) = bytes.get(6..10) else {
        return &[];
    };
    let length = [a, b, c, d].iter().fold(0_usize, |sum, byte| sum << 7 | usize::from(byte & 0x7F));
    bytes.get(10 + length..).unwrap_or(&[])
}

/// Detects an MPEG audio frame header: 11 sync bits, version and layer (ISO/IEC 11172-3, 2.4.2.3).
/// AAC's ADTS has layer 0. Skips the zeros that encoders leave after the tag.
fn sniff_mpeg(bytes: &[u8]) -> Option<Result<AudioFormat, AudioError>> {
    let start = bytes.iter().take(4096).position(|&byte| byte != 0)?;
    let &[0xFF, head, ..] = &bytes[start..] else {
        return None;
    };
    if head & 0xE0 != 0xE0 {
        return None;
    }
    let unsupported = |found| Some(Err(AudioError::Unsupported { found }));
    match (head >> 1) & 3 {
        0b01 => Some(Ok(AudioFormat::Mp3)),
        0b00 if head & 0xF0 == 0xF0 => Some(Ok(AudioFormat::Aac)),
        0b10 => unsupported("MPEG Layer II audio"),
        0b11 => unsupported("MPEG Layer I audio"),
        _ => None,
    }
}

fn is_text(bytes: &[u8]) -> bool {
    let start = &bytes[..bytes.len().min(256)];
    let text = match std::str::from_utf8(start) {
        Ok(text) => text,
        // The limit may split a character.
        Err(error) if start.len() - error.valid_up_to() < 4 => {
            std::str::from_utf8(&start[..error.valid_up_to()]).unwrap_or("\0")
        }
        Err(_) => return false,
    };
    !text.is_empty() && !text.chars().any(|c| c.is_control() && !c.is_whitespace())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_format_from_content() {
        let ogg = |packet: &[u8]| [&b"OggS"[..], &[0; 22], &[1, 30], packet].concat();
        let tagged = |rest: &[u8]| [b"ID3\x03\0\0\0\0\0\x05tag..", rest].concat();
        let cases: Vec<(Vec<u8>, Result<AudioFormat, &str>)> = vec![
            (b"RIFF\0\0\0\0WAVEfmt ".to_vec(), Ok(AudioFormat::Wav)),
            (b"RIFF\0\0\0\0AVI LIST".to_vec(), Err("AVI video")),
            (ogg(b"\x01vorbis"), Ok(AudioFormat::OggVorbis)),
            (ogg(b"\x7FFLAC\x01"), Ok(AudioFormat::Flac)),
            (ogg(b"OpusHead"), Err("Opus in Ogg")),
            (b"OggS".to_vec(), Err("an Ogg file with no supported stream")),
            (b"fLaC\0".to_vec(), Ok(AudioFormat::Flac)),
            (vec![0xFF, 0xFB, 0x90, 0], Ok(AudioFormat::Mp3)),
            (tagged(&[0, 0, 0xFF, 0xF3, 0x40]), Ok(AudioFormat::Mp3)),
            (tagged(&[0xFF, 0xF1, 0x50]), Ok(AudioFormat::Aac)),
            (vec![0xFF, 0xFD, 0x90, 0], Err("MPEG Layer II audio")),
            (b"\0\0\0\x20ftypM4A ".to_vec(), Ok(AudioFormat::Aac)),
            (b"<!DOCTYPE html>".to_vec(), Err("a text file")),
            ("喂".repeat(200).into_bytes(), Err("a text file")),
            (vec![7; 300], Err("in an unknown format")),
        ];
        for (bytes, expected) in cases {
            let expected = expected.map_err(|found| AudioError::Unsupported { found });
            assert_eq!(sniff(&bytes), expected, "{:?}", &bytes[..bytes.len().min(12)]);
        }
        assert_eq!(sniff(&[]), Err(AudioError::EmptyFile));
    }
}
