//! Seeded models of a speaker's network.

use fastrand::Rng;

/// The interval between packets.
pub(crate) const FRAME_MS: f64 = 20.0;

const JITTER_MS: f64 = 80.0;
const STALL_MS: f64 = 150.0;
const STALL_PERIOD_MS: f64 = 2_000.0;
const LOSS_RATE: f64 = 0.03;

/// A network impairment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Network {
    Clean,
    /// Delays each packet independently, which also reorders them.
    Jitter,
    /// Periodically holds all packets and then releases them together, as Wi-Fi does.
    Stalls,
    /// Drops each packet independently.
    Loss,
}

impl Network {
    /// The delay of each packet in milliseconds, or `None` if it is lost.
    pub(crate) fn delays_ms(self, seed: u64, packets: u32) -> Vec<Option<f64>> {
        let mut rng = Rng::with_seed(seed);
        let phase_ms = rng.f64() * STALL_PERIOD_MS;
        let delay = |index: u32| match self {
            Self::Clean => Some(0.0),
            Self::Jitter => Some(rng.f64() * JITTER_MS),
            Self::Stalls => {
                let into_period = (phase_ms + f64::from(index) * FRAME_MS) % STALL_PERIOD_MS;
                Some((STALL_MS - into_period).max(0.0))
            }
            Self::Loss => (rng.f64() >= LOSS_RATE).then_some(0.0),
        };
        (0..packets).map(delay).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_seed_determines_the_impairment() {
        for network in [Network::Jitter, Network::Stalls, Network::Loss] {
            assert_eq!(network.delays_ms(1, 900), network.delays_ms(1, 900));
            assert_ne!(network.delays_ms(1, 900), network.delays_ms(2, 900));
        }
    }

    #[test]
    fn a_stall_releases_its_packets_together_every_two_seconds() {
        let delays = Network::Stalls.delays_ms(1, 1_000);
        let mut releases = Vec::new();
        for (index, delay) in
            delays.iter().map(|delay| delay.expect("no packet is lost")).enumerate()
        {
            assert!(delay <= 150.0);
            if delay > 0.0 {
                releases.push((index as f64 * FRAME_MS + delay).round());
            }
        }
        assert!((70..=80).contains(&releases.len()), "{releases:?}");
        releases.dedup();
        assert!(releases.windows(2).all(|pair| pair[1] - pair[0] == 2_000.0), "{releases:?}");
    }

    #[test]
    fn jitter_and_loss_have_the_stated_size() {
        let jitter = Network::Jitter.delays_ms(1, 10_000);
        let max_delay =
            jitter.iter().map(|delay| delay.expect("no packet is lost")).fold(0.0, f64::max);
        assert!((79.0..=80.0).contains(&max_delay), "{max_delay}");
        let lost = Network::Loss.delays_ms(1, 10_000).into_iter().filter(Option::is_none).count();
        assert!((250..=350).contains(&lost), "{lost}");
    }
}
