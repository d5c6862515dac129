//! Reproducible randomness. Each call has its own generator, seeded by the run and its Call-ID, so
//! that its packet loss does not depend on concurrent calls.

/// SplitMix64 (Steele, Lea, Flood 2014). Not for secrets.
#[derive(Debug, Clone)]
pub(crate) struct Rng(u64);

impl Rng {
    pub(crate) fn new(seed: u64, salt: &str) -> Self {
        // FNV-1a. Any hash of the salt will do, because SplitMix64 scrambles it further.
        let hash = salt.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
        });
        Self(seed ^ hash)
    }

    pub(crate) fn next_u64(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    pub(crate) fn next_u32(&mut self) -> u32 {
        (self.next_u64() >> 32) as u32
    }

    pub(crate) fn next_u16(&mut self) -> u16 {
        (self.next_u64() >> 48) as u16
    }

    /// Returns true with a probability of `percent`.
    pub(crate) fn chance_percent(&mut self, percent: f32) -> bool {
        // 24 bits fill an f32's mantissa exactly.
        let sample = (self.next_u64() >> 40) as f32 / (1u32 << 24) as f32;
        sample * 100.0 < percent
    }

    /// Sixteen hexadecimal digits, for a tag or a branch.
    pub(crate) fn token(&mut self) -> String {
        format!("{:016x}", self.next_u64())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_depends_on_seed_and_salt() {
        let sample = |seed, salt| Rng::new(seed, salt).next_u64();
        assert_eq!(sample(7, "a@b"), sample(7, "a@b"));
        assert_ne!(sample(7, "a@b"), sample(8, "a@b"));
        assert_ne!(sample(7, "a@b"), sample(7, "a@c"));
    }

    #[test]
    fn five_percent_is_about_five_in_a_hundred() {
        let mut rng = Rng::new(1, "loss");
        let hits = (0..100_000).filter(|_| rng.chance_percent(5.0)).count();
        assert!((4_700..5_300).contains(&hits), "{hits} of 100,000");
        assert!(!(0..1_000).any(|_| rng.chance_percent(0.0)));
        assert!((0..1_000).all(|_| rng.chance_percent(100.0)));
    }
}
