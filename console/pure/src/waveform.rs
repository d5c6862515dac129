//! The waveform of a recording. It is read directly from the WAV, so no audio device is needed.

/// Returns, for each channel, the peak amplitude (0 to 1) of each of `bins` equal segments.
/// Supports the formats that the platform writes: 16-bit, A-law and µ-law. Returns `None` if the
/// bytes are not a WAV with audio.
pub fn waveform_peaks(wav: &[u8], bins: usize) -> Option<Vec<Vec<f32>>> {
    let (format, data) = (find_chunk(wav, b"fmt ")?, find_chunk(wav, b"data")?);
    let read_u16 = |at: usize| Some(u16::from_le_bytes([*format.get(at)?, *format.get(at + 1)?]));
    let (format_tag, channels) = (read_u16(0)?, usize::from(read_u16(2)?));
    let sample_bytes = if format_tag == 1 { 2 } else { 1 };
    let amplitude = |sample: &[u8]| match (format_tag, sample) {
        (1, [low, high]) => f32::from(i16::from_le_bytes([*low, *high])).abs() / 32_768.0,
        (6, [byte]) => g711_magnitude((byte ^ 0x55) & 0x7f),
        (7, [byte]) => g711_magnitude(!byte & 0x7f),
        _ => 0.0,
    };
    let frame_bytes = sample_bytes * channels;
    let frames = data.len().checked_div(frame_bytes).filter(|frames| *frames > 0)?;
    let mut peaks = vec![vec![0.0_f32; bins]; channels];
    for (at, frame) in data.chunks_exact(frame_bytes).enumerate() {
        for (channel, sample) in peaks.iter_mut().zip(frame.chunks_exact(sample_bytes)) {
            let bin = &mut channel[at * bins / frames];
            *bin = bin.max(amplitude(sample));
        }
    }
    Some(peaks)
}

/// Returns the content of a RIFF chunk. Its length may be unknown while a recording is being
/// written.
fn find_chunk<'a>(wav: &'a [u8], name: &[u8; 4]) -> Option<&'a [u8]> {
    let mut rest = wav.strip_prefix(b"RIFF")?.get(8..)?;
    while let Some((head, remainder)) = rest.split_at_checked(8) {
        let length = u32::from_le_bytes([head[4], head[5], head[6], head[7]]) as usize;
        let content = &remainder[..length.min(remainder.len())];
        if head.starts_with(name) {
            return Some(content);
        }
        rest = remainder.get(length + length % 2..).unwrap_or_default();
    }
    None
}

/// Returns the magnitude of a G.711 sample from its three exponent and four mantissa bits.
fn g711_magnitude(bits: u8) -> f32 {
    let (exponent, mantissa) = (i32::from(bits >> 4), f32::from(bits & 0x0f));
    (16.0 + mantissa) / 32.0 * 2.0_f32.powi(exponent - 7)
}

#[cfg(test)]
mod tests {
    use super::waveform_peaks;

    fn wav(format_tag: u8, channels: u8, data: &[u8]) -> Vec<u8> {
        let mut wav = b"RIFF\0\0\0\0WAVEfmt \x10\0\0\0".to_vec();
        wav.extend([format_tag, 0, channels, 0]);
        wav.extend([0; 12]);
        wav.extend(b"LIST\x03\0\0\0abc\0data");
        wav.extend((data.len() as u32).to_le_bytes());
        wav.extend(data);
        wav
    }

    #[test]
    fn each_channel_has_its_own_peaks() {
        let loud = i16::MIN.to_le_bytes();
        let data = [loud, [0, 0], [0, 0], [0, 0x40]].concat();
        assert_eq!(
            waveform_peaks(&wav(1, 2, &data), 2),
            Some(vec![vec![1.0, 0.0], vec![0.0, 0.5]])
        );
        for (format_tag, quiet, loud) in [(6, 0xd5, 0x2a), (7, 0xff, 0x00)] {
            let peaks = waveform_peaks(&wav(format_tag, 1, &[quiet, loud]), 2);
            let channel = &peaks.expect("it is a WAV")[0];
            assert!(channel[0] < 0.01 && channel[1] > 0.95, "{format_tag}: {channel:?}");
        }
        assert_eq!(waveform_peaks(b"RIFF", 2), None);
    }
}
