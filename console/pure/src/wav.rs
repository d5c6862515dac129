//! Encodes microphone audio as WAV.

/// Encodes mono samples (-1 to 1) as 16-bit WAV.
pub fn encode_wav(samples: &[f32], rate_hz: u32) -> Vec<u8> {
    let data_len = (samples.len() * 2) as u32;
    let mut wav = Vec::with_capacity(44 + samples.len() * 2);
    wav.extend(b"RIFF");
    wav.extend((36 + data_len).to_le_bytes());
    wav.extend(b"WAVEfmt \x10\0\0\0\x01\0\x01\0");
    wav.extend(rate_hz.to_le_bytes());
    wav.extend((rate_hz * 2).to_le_bytes());
    wav.extend(b"\x02\0\x10\0data");
    wav.extend(data_len.to_le_bytes());
    for sample in samples {
        wav.extend(((sample.clamp(-1.0, 1.0) * 32_767.0) as i16).to_le_bytes());
    }
    wav
}

#[cfg(test)]
mod tests {
    use super::encode_wav;
    use crate::waveform_peaks;

    #[test]
    fn encoded_wav_can_be_read_back() {
        let file = encode_wav(&[0.0, 0.0, 2.0, -0.5], 48_000);
        assert_eq!(file.len(), 44 + 8);
        let peaks = waveform_peaks(&file, 2).expect("it is a WAV");
        assert!(peaks.len() == 1 && peaks[0][0] == 0.0 && peaks[0][1] > 0.99, "{peaks:?}");
    }
}
