//! A thread that only wakes every 20 ms, to measure the machine's scheduling jitter apart from the
//! product's.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

const PERIOD: Duration = Duration::from_millis(20);
const TOLERANCE: Duration = Duration::from_millis(2);

/// Runs until it is dropped.
pub(crate) struct JitterProbe(Arc<AtomicU32>);

impl JitterProbe {
    pub(crate) fn start() -> Self {
        let uneven = Arc::new(AtomicU32::new(0));
        let counter = Arc::downgrade(&uneven);
        std::thread::spawn(move || {
            let (mut due, mut last) = (Instant::now(), Instant::now());
            while let Some(uneven) = counter.upgrade() {
                due += PERIOD;
                std::thread::sleep(due.saturating_duration_since(Instant::now()));
                let gap = std::mem::replace(&mut last, Instant::now()).elapsed();
                uneven.fetch_add(u32::from(gap.abs_diff(PERIOD) > TOLERANCE), Ordering::Relaxed);
            }
        });
        Self(uneven)
    }

    /// Returns the number of gaps so far outside 20 ± 2 ms.
    pub(crate) fn uneven_gaps(&self) -> u32 {
        self.0.load(Ordering::Relaxed)
    }
}
