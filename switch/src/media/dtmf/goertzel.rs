//! In-band DTMF detection (ITU-T Q.23) with Goertzel's algorithm, within the limits of Q.24.

/// Samples per block: 12.75 ms. The shortest tone that must be accepted (40 ms) always spans two
/// whole blocks, and the longest that must be rejected (20 ms) never does.
const BLOCK_LEN: usize = 102;

/// The low group, then the high group.
const TONES_HZ: [f32; 8] = [697.0, 770.0, 852.0, 941.0, 1209.0, 1336.0, 1477.0, 1633.0];

const KEYS: [[char; 4]; 4] =
    [['1', '2', '3', 'A'], ['4', '5', '6', 'B'], ['7', '8', '9', 'C'], ['*', '0', '#', 'D']];

/// The minimum tone power: −30 dBm0 (Q.24 requires accepting −25 dBm). The unit is 16-bit samples
/// squared, where 3.17 dBm0 is full scale (32,256).
const MIN_POWER: f32 = 251_000.0;

/// The twist allowed in favour of the low tone: 8 dB, plus a margin for the power that a block
/// loses when a tone is 1.5 % off.
const MAX_LOW_OVER_HIGH: f32 = 7.9;

/// The twist allowed in favour of the high tone: 4 dB, plus the same margin.
const MAX_HIGH_OVER_LOW: f32 = 3.2;

/// The strongest tone of a group must exceed the others by 8 dB.
const MIN_PEAK_RATIO: f32 = 6.3;

/// The two tones' minimum share of the total power; speech and music spread theirs. Two tones that
/// are 1.5 % off still have 0.8 in one block.
const MIN_SHARE: f32 = 0.7;

/// The minimum share for a held key to continue. It allows a dropout of a few milliseconds.
const MIN_SHARE_HELD: f32 = 0.35;

/// How much a tone's power may differ between a key's two blocks: 4 dB. DTMF tones are steady, and
/// speech is not.
const MAX_POWER_CHANGE: f32 = 2.5;

/// The number of parts of a block whose energies are compared.
const SUB_BLOCKS: usize = 3;

/// The minimum energy ratio of a block's weakest part to its strongest. It rejects a tone that
/// fills only part of the block. The beat of two tones (at least 268 Hz) gives 0.8.
const MIN_EVENNESS: f32 = 0.5;

/// A key ends after this many blocks without it: 25 ms, less than the shortest pause (40 ms).
const GAP_BLOCKS: u8 = 2;

/// A leg's DTMF detector.
#[derive(Debug, Clone)]
pub(crate) struct DtmfDetector {
    coefficients: [f32; 8],
    /// The two Goertzel delay elements of each tone.
    delays: [[f32; 2]; 8],
    /// The sum of squares for each part of the block.
    energy: [f32; SUB_BLOCKS],
    samples: usize,
    /// The previous block's result, if no key is held.
    candidate: Option<BlockAnalysis>,
    held: Option<(usize, usize)>,
    gap: u8,
}

/// The strongest tone of each group in one block.
#[derive(Debug, Clone, Copy)]
struct BlockAnalysis {
    low: usize,
    high: usize,
    low_power: f32,
    high_power: f32,
    /// The two tones' share of the total power.
    share: f32,
    /// Whether the tones meet every DTMF limit.
    is_key: bool,
}

impl BlockAnalysis {
    /// Whether both blocks have the same tones at similar power.
    fn matches(&self, other: &Self) -> bool {
        let steady =
            |one: f32, two: f32| one <= two * MAX_POWER_CHANGE && two <= one * MAX_POWER_CHANGE;
        (self.low, self.high) == (other.low, other.high)
            && steady(self.low_power, other.low_power)
            && steady(self.high_power, other.high_power)
    }
}

impl DtmfDetector {
    pub(crate) fn new() -> Self {
        let coefficients = TONES_HZ.map(|hz| 2.0 * (std::f32::consts::TAU * hz / 8_000.0).cos());
        Self {
            coefficients,
            delays: [[0.0; 2]; 8],
            energy: [0.0; SUB_BLOCKS],
            samples: 0,
            candidate: None,
            held: None,
            gap: 0,
        }
    }

    pub(crate) fn reset(&mut self) {
        *self = Self { coefficients: self.coefficients, ..Self::new() };
    }

    /// Processes linear 16-bit samples, and reports each key once, when it is confirmed.
    pub(crate) fn feed(
        &mut self,
        samples: impl IntoIterator<Item = i16>,
        mut on_key: impl FnMut(char),
    ) {
        for sample in samples {
            let sample = f32::from(sample);
            self.energy[self.samples * SUB_BLOCKS / BLOCK_LEN] += sample * sample;
            for (delay, coefficient) in self.delays.iter_mut().zip(self.coefficients) {
                *delay = [sample + coefficient * delay[0] - delay[1], delay[0]];
            }
            self.samples += 1;
            if self.samples == BLOCK_LEN {
                let block = self.analyse_block();
                self.delays = [[0.0; 2]; 8];
                self.energy = [0.0; SUB_BLOCKS];
                self.samples = 0;
                if let Some(key) = self.evaluate(block) {
                    on_key(key);
                }
            }
        }
    }

    fn analyse_block(&self) -> BlockAnalysis {
        let mut powers = [0.0; 8];
        for (power, (delay, coefficient)) in
            powers.iter_mut().zip(self.delays.iter().zip(self.coefficients))
        {
            let squared =
                delay[0] * delay[0] + delay[1] * delay[1] - coefficient * delay[0] * delay[1];
            // For a sine of amplitude A, this is (A·BLOCK_LEN/2)², and the power is A²/2.
            *power = squared * 2.0 / (BLOCK_LEN * BLOCK_LEN) as f32;
        }
        let (low_group, high_group) = powers.split_at(4);
        let (low, high) = (strongest(low_group), strongest(high_group));
        let (low_power, high_power) = (low_group[low], high_group[high]);
        let total: f32 = self.energy.iter().sum();
        let share = (low_power + high_power) * BLOCK_LEN as f32 / total.max(1.0);
        let weakest = self.energy.iter().copied().fold(f32::INFINITY, f32::min);
        let is_key = low_power >= MIN_POWER
            && high_power >= MIN_POWER
            && low_power <= high_power * MAX_LOW_OVER_HIGH
            && high_power <= low_power * MAX_HIGH_OVER_LOW
            && share >= MIN_SHARE
            && stands_out(low_group, low)
            && stands_out(high_group, high)
            && self.energy.iter().all(|part| weakest >= part * MIN_EVENNESS);
        BlockAnalysis { low, high, low_power, high_power, share, is_key }
    }

    fn evaluate(&mut self, block: BlockAnalysis) -> Option<char> {
        if let Some(held) = self.held {
            if (block.low, block.high) == held && block.share >= MIN_SHARE_HELD {
                self.gap = 0;
                return None;
            }
            self.gap += 1;
            if self.gap < GAP_BLOCKS {
                return None;
            }
            self.held = None;
        }
        let previous = std::mem::replace(&mut self.candidate, block.is_key.then_some(block))?;
        let block = self.candidate?;
        if !previous.matches(&block) {
            return None;
        }
        self.candidate = None;
        self.held = Some((block.low, block.high));
        self.gap = 0;
        Some(KEYS[block.low][block.high])
    }
}

fn strongest(group: &[f32]) -> usize {
    let strongest = group.iter().enumerate().max_by(|one, other| one.1.total_cmp(other.1));
    strongest.map_or(0, |(tone, _)| tone)
}

fn stands_out(group: &[f32], tone: usize) -> bool {
    let others = group.iter().enumerate().filter(|(other, _)| *other != tone);
    others.map(|(_, power)| power).all(|power| power * MIN_PEAK_RATIO <= group[tone])
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// dBm0 of a full-scale sine.
    const FULL_SCALE_DBM0: f32 = 3.17;

    fn amplitude(dbm0: f32) -> f32 {
        32_256.0 * 10f32.powf((dbm0 - FULL_SCALE_DBM0) / 20.0)
    }

    /// A signal segment: two tones as (Hz, dBm0), and a duration.
    #[derive(Clone, Copy)]
    struct Segment {
        low: (f32, f32),
        high: (f32, f32),
        ms: f32,
    }

    fn tone(key: char, dbm0: f32, ms: f32) -> Segment {
        let index =
            (0..16).find(|n| KEYS[n / 4][n % 4] == key).unwrap_or_else(|| panic!("{key} is a key"));
        Segment { low: (TONES_HZ[index / 4], dbm0), high: (TONES_HZ[4 + index % 4], dbm0), ms }
    }

    fn pause(ms: f32) -> Segment {
        Segment { low: (0.0, -200.0), high: (0.0, -200.0), ms }
    }

    fn synthesize(segments: &[Segment]) -> Vec<i16> {
        let mut samples = Vec::new();
        for segment in segments {
            let count = (segment.ms * 8.0).round() as usize;
            let start = samples.len();
            for n in start..start + count {
                let sine = |(hz, dbm0): (f32, f32)| {
                    amplitude(dbm0) * (std::f32::consts::TAU * hz * n as f32 / 8_000.0).sin()
                };
                samples.push((sine(segment.low) + sine(segment.high)) as i16);
            }
        }
        samples
    }

    fn detect(samples: &[i16]) -> String {
        let mut keys = String::new();
        DtmfDetector::new().feed(samples.iter().copied(), |key| keys.push(key));
        keys
    }

    /// Runs the detector with the signal at various offsets from the block boundaries.
    fn detect_at_all_offsets(segments: &[Segment]) -> Vec<String> {
        (0..BLOCK_LEN)
            .step_by(3)
            .map(|offset| {
                let mut signal = vec![pause(offset as f32 / 8.0)];
                signal.extend_from_slice(segments);
                signal.push(pause(60.0));
                detect(&synthesize(&signal))
            })
            .collect()
    }

    fn assert_detects(segments: &[Segment], keys: &str, name: &str) {
        for (offset, got) in detect_at_all_offsets(segments).into_iter().enumerate() {
            assert_eq!(got, keys, "{name}, offset {}", offset * 3);
        }
    }

    #[test]
    fn detects_every_key() {
        for key in KEYS.into_iter().flatten() {
            assert_detects(&[tone(key, -10.0, 60.0)], &key.to_string(), &format!("key {key}"));
        }
    }

    #[test]
    fn tone_and_pause_durations_follow_q24() {
        assert_detects(&[tone('5', -10.0, 40.0)], "5", "the shortest tone");
        assert_detects(&[tone('5', -10.0, 20.0)], "", "too short a tone");
        assert_detects(&[tone('5', -10.0, 3_000.0)], "5", "a long press is one key");
        assert_detects(
            &[tone('5', -10.0, 40.0), pause(40.0), tone('5', -10.0, 40.0)],
            "55",
            "two presses with the shortest pause",
        );
        assert_detects(
            &[tone('5', -10.0, 60.0), pause(8.0), tone('5', -10.0, 60.0)],
            "5",
            "a gap in one press",
        );
        assert_detects(
            &[
                tone('1', -10.0, 50.0),
                pause(45.0),
                tone('9', -10.0, 50.0),
                pause(45.0),
                tone('#', -10.0, 50.0),
            ],
            "19#",
            "a number",
        );
    }

    #[test]
    fn levels_and_twist_are_as_in_q24() {
        assert_detects(&[tone('8', -2.9, 50.0)], "8", "loud");
        assert_detects(&[tone('8', -25.0, 50.0)], "8", "faint");
        assert_detects(&[tone('8', -40.0, 50.0)], "", "too quiet");
        let twisted =
            |low: f32, high: f32| [Segment { low: (852.0, low), high: (1336.0, high), ms: 50.0 }];
        assert_detects(&twisted(-8.0, -16.0), "8", "low 8 dB stronger");
        assert_detects(&twisted(-14.0, -10.0), "8", "high 4 dB stronger");
        assert_detects(&twisted(-8.0, -20.0), "", "low 12 dB stronger");
        assert_detects(&twisted(-18.0, -8.0), "", "high 10 dB stronger");
    }

    #[test]
    fn frequencies_may_be_off_by_a_little() {
        for key in KEYS.into_iter().flatten() {
            for off in [-0.015, 0.015] {
                let mut segment = tone(key, -10.0, 50.0);
                segment.low.0 *= 1.0 + off;
                segment.high.0 *= 1.0 - off;
                assert_detects(&[segment], &key.to_string(), &format!("key {key} off by {off}"));
            }
        }
        let between = Segment { low: (811.0, -10.0), high: (1406.0, -10.0), ms: 100.0 };
        assert_detects(&[between], "", "half-way between the tones");
    }

    #[test]
    fn ignores_a_single_tone() {
        let single = |hz| [Segment { low: (hz, -10.0), high: (0.0, -200.0), ms: 500.0 }];
        for hz in [350.0, 400.0, 440.0, 450.0, 697.0, 941.0, 1209.0, 1633.0, 2_100.0] {
            assert_detects(&single(hz), "", &format!("{hz} Hz"));
        }
    }

    #[test]
    fn tolerates_noise_and_ignores_noise_alone() {
        // Deterministic noise, 15 dB below the key.
        let mut state = 1u32;
        let mut noise = |dbm0: f32| {
            state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            let unit = (state >> 8) as f32 / (1 << 23) as f32 - 1.0;
            unit * amplitude(dbm0) * 1.2
        };
        let mut key = synthesize(&[pause(20.0), tone('3', -10.0, 60.0), pause(60.0)]);
        for sample in &mut key {
            *sample = sample.saturating_add(noise(-22.0) as i16);
        }
        assert_eq!(detect(&key), "3");
        let noise_only: Vec<i16> = (0..80_000).map(|_| noise(-6.0) as i16).collect();
        assert_eq!(detect(&noise_only), "");
    }

    /// Speech has harmonics of one pitch. Even if two of them match DTMF tones, the others rule it
    /// out.
    #[test]
    fn ignores_speech() {
        for pitch in 80..260 {
            let samples: Vec<i16> = (0..4_000)
                .map(|n| {
                    let t = n as f32 / 8_000.0;
                    let sum: f32 = (1..=(3_400 / pitch))
                        .map(|h| {
                            let hz = (h * pitch) as f32;
                            // Two broad formants.
                            let weight = 1.0 / (1.0 + ((hz - 700.0) / 200.0).powi(2))
                                + 0.6 / (1.0 + ((hz - 1_300.0) / 250.0).powi(2));
                            weight * (std::f32::consts::TAU * hz * t).sin()
                        })
                        .sum();
                    (sum * 4_000.0) as i16
                })
                .collect();
            assert_eq!(detect(&samples), "", "pitch {pitch} Hz");
        }
    }

    #[test]
    fn reset_clears_the_held_key() {
        let signal = synthesize(&[tone('5', -10.0, 51.0)]);
        let mut detector = DtmfDetector::new();
        let mut keys = String::new();
        detector.feed(signal.iter().copied(), |key| keys.push(key));
        detector.reset();
        detector.feed(signal.iter().copied(), |key| keys.push(key));
        assert_eq!(keys, "55");
    }

    proptest! {
        #[test]
        fn arbitrary_input_never_panics(samples in prop::collection::vec(any::<i16>(), 0..3_000)) {
            prop_assert!(detect(&samples).len() <= samples.len() / BLOCK_LEN);
        }
    }
}
