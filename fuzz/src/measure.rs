//! Measures the cost of an input: this thread's peak memory and CPU time.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use nix::time::{ClockId, clock_gettime};

/// Resource limits per input. They are generous: they catch superlinear growth and costs driven by
/// numbers in the input, not mere slowness.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    /// CPU time.
    pub cpu_ms: u64,
    /// Peak memory allowed for any input.
    pub fixed_bytes: u64,
    /// Additional peak memory per byte of input.
    pub bytes_per_byte: u64,
}

impl Limits {
    /// Describes the limit that `cost` exceeds, if any.
    pub(crate) fn exceeded_by(&self, cost: Cost, input_len: usize) -> Option<String> {
        let allowed_bytes = self.fixed_bytes + self.bytes_per_byte * input_len as u64;
        if cost.peak_bytes > allowed_bytes {
            return Some(format!(
                "it allocated {} bytes at once (limit {allowed_bytes})",
                cost.peak_bytes
            ));
        }
        let cpu_ms = u64::try_from(cost.cpu.as_millis()).unwrap_or(u64::MAX);
        (cpu_ms > self.cpu_ms)
            .then(|| format!("it took {cpu_ms} ms of CPU time (limit {})", self.cpu_ms))
    }
}

/// The resources that one input used.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Cost {
    peak_bytes: u64,
    cpu: Duration,
}

/// Runs a closure and measures its cost. The result is `Err` if it panicked.
pub(crate) fn measure<T>(run: impl FnOnce() -> T) -> (Result<T, ()>, Cost) {
    let mut result = Err(());
    let before = thread_cpu_time();
    let memory = allocation_counter::measure(|| {
        result = catch_unwind(AssertUnwindSafe(run)).map_err(drop);
    });
    let cpu = thread_cpu_time().saturating_sub(before);
    (result, Cost { peak_bytes: memory.bytes_max, cpu })
}

/// Unlike wall-clock time, this is not affected by a busy machine.
fn thread_cpu_time() -> Duration {
    clock_gettime(ClockId::CLOCK_THREAD_CPUTIME_ID).map_or(Duration::ZERO, Duration::from)
}
