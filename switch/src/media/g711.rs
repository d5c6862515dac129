//! G.711 encoding, decoding and translation between the two laws.

use yunling_switch_contract::Codec;

const ALAW: [i16; 256] = build_linear_table(Codec::Pcma);
const ULAW: [i16; 256] = build_linear_table(Codec::Pcmu);

/// The table from a law's codes to 16-bit samples.
pub(super) const fn decode_table(codec: Codec) -> &'static [i16; 256] {
    match codec {
        Codec::Pcma => &ALAW,
        Codec::Pcmu => &ULAW,
    }
}

/// The table from one law's codes to the other's.
pub(super) const fn translation_table(from: Codec, to: Codec) -> &'static [u8; 256] {
    const IDENTITY: [u8; 256] = build_translation(Codec::Pcma, Codec::Pcma);
    const TO_ULAW: [u8; 256] = build_translation(Codec::Pcma, Codec::Pcmu);
    const TO_ALAW: [u8; 256] = build_translation(Codec::Pcmu, Codec::Pcma);
    match (from, to) {
        (Codec::Pcma, Codec::Pcmu) => &TO_ULAW,
        (Codec::Pcmu, Codec::Pcma) => &TO_ALAW,
        (Codec::Pcma, Codec::Pcma) | (Codec::Pcmu, Codec::Pcmu) => &IDENTITY,
    }
}

const fn build_translation(from: Codec, to: Codec) -> [u8; 256] {
    let mut codes = [0; 256];
    let mut code = 0;
    while code < 256 {
        codes[code] = match (from, to) {
            (Codec::Pcma, Codec::Pcmu) => encode(ALAW[code], Codec::Pcmu),
            (Codec::Pcmu, Codec::Pcma) => encode(ULAW[code], Codec::Pcma),
            _ => code as u8,
        };
        code += 1;
    }
    codes
}

/// Encodes a 16-bit sample.
pub(super) const fn encode(sample: i16, codec: Codec) -> u8 {
    match codec {
        Codec::Pcma => encode_alaw(sample),
        Codec::Pcmu => encode_ulaw(sample),
    }
}

/// The inverse of ITU-T G.711 table 1.
const fn encode_alaw(sample: i16) -> u8 {
    let sign = if sample >= 0 { 0x80 } else { 0 };
    // 11 bits of magnitude. Both −1 and 0 have magnitude 0.
    let magnitude = (if sample >= 0 { sample } else { !sample } as u16) >> 4;
    let segment = if magnitude < 16 { 0 } else { 12 - magnitude.leading_zeros() as u16 };
    let step = if segment == 0 { magnitude } else { magnitude >> (segment - 1) } & 0x0F;
    (sign | (segment << 4 | step) as u8) ^ 0x55
}

/// The inverse of ITU-T G.711 table 2.
const fn encode_ulaw(sample: i16) -> u8 {
    const BIAS: i32 = 33 << 2;
    const MAX_MAGNITUDE: i32 = 32_635;
    let sign = if sample >= 0 { 0 } else { 0x80 };
    let wide = sample as i32;
    let magnitude = if wide >= 0 { wide } else { -wide };
    let magnitude = if magnitude > MAX_MAGNITUDE { MAX_MAGNITUDE } else { magnitude } + BIAS;
    let segment = 24 - magnitude.leading_zeros() as i32;
    let step = (magnitude >> (segment + 3)) & 0x0F;
    !(sign | (segment << 4 | step) as u8)
}

const fn build_linear_table(codec: Codec) -> [i16; 256] {
    let mut table = [0; 256];
    let mut code = 0;
    while code < 256 {
        table[code] = match codec {
            Codec::Pcma => decode_alaw(code as u8),
            Codec::Pcmu => decode_ulaw(code as u8),
        };
        code += 1;
    }
    table
}

/// ITU-T G.711 table 1: even bits inverted, three bits of segment, four of step; 13 bits, scaled
/// to 16.
const fn decode_alaw(code: u8) -> i16 {
    let code = code ^ 0x55;
    let segment = (code & 0x70) >> 4;
    let step = ((code & 0x0F) as i16) << 4;
    let magnitude = match segment {
        0 => step + 8,
        _ => (step + 0x108) << (segment - 1),
    };
    if code & 0x80 != 0 { magnitude } else { -magnitude }
}

/// ITU-T G.711 table 2: all bits inverted, a bias of 33 in 14 bits; scaled to 16.
const fn decode_ulaw(code: u8) -> i16 {
    const BIAS: i16 = 33 << 2;
    let code = !code;
    let step = ((code & 0x0F) as i16) << 3;
    let magnitude = ((step + BIAS) << ((code & 0x70) >> 4)) - BIAS;
    if code & 0x80 != 0 { -magnitude } else { magnitude }
}

#[cfg(test)]
mod tests {
    use audio_codec::Decoder as _;

    use super::*;

    #[test]
    fn both_laws_agree_with_another_implementation() {
        let codes: Vec<u8> = (0..=255).collect();
        assert_eq!(
            decode_table(Codec::Pcma)[..],
            audio_codec::pcma::PcmaDecoder::new().decode(&codes)
        );
        assert_eq!(
            decode_table(Codec::Pcmu)[..],
            audio_codec::pcmu::PcmuDecoder::new().decode(&codes)
        );
    }

    #[test]
    fn every_code_round_trips() {
        for codec in [Codec::Pcma, Codec::Pcmu] {
            for code in 0..=255_u8 {
                let sample = decode_table(codec)[usize::from(code)];
                let again = decode_table(codec)[usize::from(encode(sample, codec))];
                assert_eq!(again, sample, "{codec} {code:#x}");
            }
        }
    }

    #[test]
    fn encoding_error_is_bounded() {
        for codec in [Codec::Pcma, Codec::Pcmu] {
            for sample in i16::MIN..=i16::MAX {
                let decoded = i32::from(decode_table(codec)[usize::from(encode(sample, codec))]);
                // Half the segment's largest step, plus any clipping beyond the loudest code.
                let max_error =
                    i32::from(sample).abs() / 32 + 8 + (i32::from(sample).abs() - 32_124).max(0);
                let error = (decoded - i32::from(sample)).abs();
                assert!(error <= max_error, "{codec} {sample}: {decoded}");
            }
        }
    }

    #[test]
    fn translation_preserves_sample_values() {
        let codes = translation_table(Codec::Pcma, Codec::Pcmu);
        for code in 0..=255_u8 {
            let alaw = i32::from(decode_table(Codec::Pcma)[usize::from(code)]);
            let ulaw = i32::from(decode_table(Codec::Pcmu)[usize::from(codes[usize::from(code)])]);
            assert!((alaw - ulaw).abs() <= alaw.abs() / 16 + 8, "{code:#x}: {alaw} {ulaw}");
        }
        assert_eq!(translation_table(Codec::Pcmu, Codec::Pcmu)[7], 7);
    }

    #[test]
    fn silence_is_silent() {
        for codec in [Codec::Pcma, Codec::Pcmu] {
            assert!(decode_table(codec)[usize::from(codec.silence())].abs() <= 8, "{codec}");
        }
    }
}
