//! A poor telephone line, for tests and benchmarks of audio recognition.

use crate::media::g711::{FRAME_SAMPLES, Law};
use crate::rng;

/// The impairments of a line.
#[derive(Debug, Clone, Copy)]
pub struct Line {
    /// The level of the audio, without its pauses, above the white noise.
    pub snr_db: f32,
    pub loss_percent: f32,
    /// A lost packet is replaced by a quieter copy of the previous one, instead of by zeros.
    pub conceals_loss: bool,
}

impl Line {
    pub const POOR: Self = Self { snr_db: 20.0, loss_percent: 5.0, conceals_loss: false };

    /// Returns `audio` as it arrives. The seed also selects the G.711 law, a delay of less than one
    /// packet, and an attenuation of up to 12 dB.
    pub fn transmit(self, audio: &[i16], seed: u64) -> Vec<i16> {
        let mut rng = rng::seeded(seed, "line");
        let law = if rng.bool() { Law::Pcma } else { Law::Pcmu };
        let gain = 10_f32.powf(-12.0 * rng.f32() / 20.0);
        // The difference of two uniform numbers has a variance of 1/6.
        let noise = (6.0 * active_power(audio) / 10_f32.powf(self.snr_db / 10.0)).sqrt();
        let mut received = [&vec![0; rng.usize(..FRAME_SAMPLES)], audio].concat();
        let mut replacement = [0; FRAME_SAMPLES];
        for packet in received.chunks_mut(FRAME_SAMPLES) {
            let is_lost = rng::chance_percent(&mut rng, self.loss_percent);
            for (sample, replacement) in packet.iter_mut().zip(&mut replacement) {
                let noisy = gain * (f32::from(*sample) + noise * (rng.f32() - rng.f32()));
                *sample = if is_lost { *replacement } else { law.decode(law.encode(noisy as i16)) };
                if self.conceals_loss {
                    *replacement = *sample - *sample / 4;
                }
            }
        }
        received
    }
}

fn active_power(audio: &[i16]) -> f32 {
    const SILENCE_POWER: f32 = 1e4;
    let power = |packet: &[i16]| {
        packet.iter().map(|&sample| f32::from(sample).powi(2)).sum::<f32>() / packet.len() as f32
    };
    let active: Vec<_> =
        audio.chunks(FRAME_SAMPLES).map(power).filter(|&power| power > SILENCE_POWER).collect();
    active.iter().sum::<f32>() / active.len().max(1) as f32
}
