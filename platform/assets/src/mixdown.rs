//! Mixes any number of channels to mono.

/// Averages the channels, and tracks how much of their power the mix retains.
#[derive(Debug)]
pub(crate) struct Mixdown {
    channels: usize,
    input_power: f64,
    mix_power: f64,
}

/// If the mix has less than this share of the channels' power, they cancel each other.
const CANCELLATION_RATIO: f64 = 0.05;

impl Mixdown {
    pub(crate) fn new(channels: u16) -> Self {
        Self { channels: usize::from(channels.max(1)), input_power: 0.0, mix_power: 0.0 }
    }

    /// Mixes interleaved frames into `mono`, replacing its contents. Non-finite samples become
    /// silence, and extreme ones are clamped.
    pub(crate) fn mix(&mut self, interleaved: &[f32], mono: &mut Vec<f32>) {
        mono.clear();
        let share = 1.0 / self.channels as f64;
        for frame in interleaved.chunks_exact(self.channels) {
            let sum: f32 = frame.iter().map(|sample| sanitise(*sample)).sum();
            let mixed = sum / self.channels as f32;
            let power: f64 = frame.iter().map(|sample| f64::from(sanitise(*sample)).powi(2)).sum();
            self.input_power += power * share;
            self.mix_power += f64::from(mixed).powi(2);
            mono.push(mixed);
        }
    }

    /// Whether the channels were in opposite phase, leaving the mix nearly silent.
    pub(crate) fn channels_cancel(&self) -> bool {
        self.channels > 1 && self.mix_power < self.input_power * CANCELLATION_RATIO
    }
}

fn sanitise(sample: f32) -> f32 {
    if sample.is_finite() { sample.clamp(-16.0, 16.0) } else { 0.0 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn opposite_channels_are_noticed() {
        for (right, cancelled) in [(0.5, false), (0.0, false), (-0.5, true)] {
            let (mut mixdown, mut mono) = (Mixdown::new(2), Vec::new());
            mixdown.mix(&[0.5, right].repeat(10), &mut mono);
            assert_eq!(mono, [(0.5 + right) / 2.0; 10]);
            assert_eq!(mixdown.channels_cancel(), cancelled, "{right}");
        }
        let (mut mixdown, mut mono) = (Mixdown::new(1), Vec::new());
        mixdown.mix(&[0.0, f32::NAN, f32::INFINITY, 1e30], &mut mono);
        assert_eq!(mono, [0.0, 0.0, 0.0, 16.0]);
        assert!(!mixdown.channels_cancel());
    }
}
