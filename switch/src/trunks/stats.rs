//! Trunk metrics. The label is the trunk's name, which is safe because the operator chooses at most
//! a few hundred. The gauges of a removed trunk stay at 0.

use yunling_switch_contract::TrunkEventKind;

pub(super) fn set_registered(trunk: &str, is_registered: bool) {
    let value = if is_registered { 1.0 } else { 0.0 };
    metrics::gauge!("switch_trunk_registered", "trunk" => trunk.to_owned()).set(value);
}

pub(super) fn record_probe(trunk: &str, event: &TrunkEventKind) {
    let alive = if let TrunkEventKind::Alive { round_trip_ms, .. } = event {
        metrics::gauge!("switch_trunk_round_trip_ms", "trunk" => trunk.to_owned())
            .set(f64::from(*round_trip_ms));
        1.0
    } else {
        0.0
    };
    metrics::gauge!("switch_trunk_alive", "trunk" => trunk.to_owned()).set(alive);
}

/// Resets the gauges of a trunk whose probes have stopped.
pub(super) fn reset_probe(trunk: &str) {
    metrics::gauge!("switch_trunk_alive", "trunk" => trunk.to_owned()).set(0.0);
    metrics::gauge!("switch_trunk_round_trip_ms", "trunk" => trunk.to_owned()).set(0.0);
}

pub(super) fn count_monitor_panic() {
    metrics::counter!("switch_task_faults_total", "task" => "keeper of a trunk").increment(1);
}
