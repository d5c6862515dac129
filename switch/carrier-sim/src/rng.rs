//! Reproducible randomness. Each call has its own generator, seeded by the run and its Call-ID, so
//! that its packet loss does not depend on concurrent calls.

use fastrand::Rng;

/// Returns the generator for `salt` in the run with this `seed`.
pub(crate) fn seeded(seed: u64, salt: &str) -> Rng {
    // FNV-1a, because the standard hasher may change between Rust releases.
    let hash = salt.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
    });
    Rng::with_seed(seed ^ hash)
}

/// Returns true with a probability of `percent`.
pub(crate) fn chance_percent(rng: &mut Rng, percent: f32) -> bool {
    rng.f32() < percent / 100.0
}

/// Returns sixteen hexadecimal digits, for a tag or a branch.
pub(crate) fn token(rng: &mut Rng) -> String {
    format!("{:016x}", rng.u64(..))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_depends_on_seed_and_salt() {
        let sample = |seed, salt| seeded(seed, salt).u64(..);
        assert_eq!(sample(7, "a@b"), sample(7, "a@b"));
        assert_ne!(sample(7, "a@b"), sample(8, "a@b"));
        assert_ne!(sample(7, "a@b"), sample(7, "a@c"));
    }

    #[test]
    fn five_percent_is_about_five_in_a_hundred() {
        let mut rng = seeded(1, "loss");
        let hits = (0..100_000).filter(|_| chance_percent(&mut rng, 5.0)).count();
        assert!((4_700..5_300).contains(&hits), "{hits} of 100,000");
        assert!(!(0..1_000).any(|_| chance_percent(&mut rng, 0.0)));
        assert!((0..1_000).all(|_| chance_percent(&mut rng, 100.0)));
    }
}
