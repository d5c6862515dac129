//! Collects the engine's counters in the test process.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, LazyLock, Mutex};

use metrics::{Counter, Gauge, Histogram, Key, KeyName, Metadata, Recorder, SharedString, Unit};

static COUNTS: LazyLock<Counts> = LazyLock::new(|| {
    let counts = Counts::default();
    metrics::set_global_recorder(counts.clone()).expect("nothing else records in this process");
    counts
});

/// Counters by name and label values.
#[derive(Clone, Default)]
struct Counts(Arc<Mutex<BTreeMap<String, Arc<AtomicU64>>>>);

impl Recorder for Counts {
    fn describe_counter(&self, _: KeyName, _: Option<Unit>, _: SharedString) {}
    fn describe_gauge(&self, _: KeyName, _: Option<Unit>, _: SharedString) {}
    fn describe_histogram(&self, _: KeyName, _: Option<Unit>, _: SharedString) {}

    fn register_counter(&self, key: &Key, _: &Metadata<'_>) -> Counter {
        let labels = key.labels().map(|label| format!(" {}", label.value()));
        let name = key.name().to_owned() + &labels.collect::<String>();
        let mut counts = self.0.lock().unwrap();
        Counter::from_arc(Arc::clone(counts.entry(name).or_default()))
    }

    fn register_gauge(&self, _: &Key, _: &Metadata<'_>) -> Gauge {
        Gauge::noop()
    }

    fn register_histogram(&self, _: &Key, _: &Metadata<'_>) -> Histogram {
        Histogram::noop()
    }
}

/// Installs the metrics recorder. Call this before anything is counted.
pub(crate) fn install() {
    LazyLock::force(&COUNTS);
}

/// Returns the number of dropped messages by reason.
pub(crate) fn dropped() -> BTreeMap<String, u64> {
    let counts = COUNTS.0.lock().unwrap();
    let dropped = counts.iter().filter_map(|(name, count)| {
        let reason = name.strip_prefix("switch_sip_dropped_total ")?;
        Some((reason.to_owned(), count.load(Ordering::Relaxed)))
    });
    dropped.collect()
}

/// Returns the number of messages dropped for one reason.
pub(crate) fn dropped_for(reason: &str) -> u64 {
    dropped().get(reason).copied().unwrap_or(0)
}

/// Asserts that no leg and no shared task has panicked.
pub(crate) fn assert_nothing_panicked() {
    let counts = COUNTS.0.lock().unwrap();
    let faults: Vec<(&String, u64)> = counts
        .iter()
        .filter(|(name, _)| name.contains("faults") || name.contains("panic"))
        .map(|(name, count)| (name, count.load(Ordering::Relaxed)))
        .filter(|(_, count)| *count > 0)
        .collect();
    assert!(faults.is_empty(), "{faults:?}");
}
