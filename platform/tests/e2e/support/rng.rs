//! Seeded randomness, and the `YUNLING_SOAK` flag for long test runs.

use std::hash::{BuildHasher as _, Hasher as _, RandomState};

use fastrand::Rng;

/// Seeds from `YUNLING_SEED`, or randomly. Prints the seed so that a failure can be reproduced.
pub(crate) fn seeded_rng() -> Rng {
    let seed = match std::env::var("YUNLING_SEED") {
        Ok(text) => text.parse().expect("YUNLING_SEED is a number"),
        Err(_) => RandomState::new().build_hasher().finish(),
    };
    println!("YUNLING_SEED={seed}");
    Rng::with_seed(seed)
}

/// Whether `YUNLING_SOAK=1` selects the long versions of the suites.
pub(crate) fn is_soak() -> bool {
    std::env::var("YUNLING_SOAK").is_ok_and(|value| value == "1")
}
