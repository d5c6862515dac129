//! Records trunk observations from calls and the engine: updates the health that the outbound
//! policy reads, logs changes, updates metrics and wakes calls that wait for a trunk.

mod sync;
pub(super) mod trunk;

use std::sync::Arc;

pub(super) use sync::sync_trunks;
use yunling_app::App;
use yunling_app::trunks::TrunkStateChange;
use yunling_domain::trunk_health::{TrunkObservation, TrunkState};
use yunling_domain::{Micros, Termination};
use yunling_switch_contract::{EventKind, TrunkEvent, TrunkTrace};

use super::sip_trace;
use crate::calls::engine::map;

#[derive(Debug, Clone)]
pub(crate) struct TrunkMonitor {
    app: App,
}

impl TrunkMonitor {
    pub(crate) fn new(app: App) -> Self {
        Self { app }
    }

    /// Handles a trunk event from the engine. Never blocks.
    pub(super) fn on_event(&self, event: &TrunkEvent) {
        tracing::debug!(trunk = %event.trunk, kind = ?event.kind, "trunk state");
        self.record(&event.trunk, map::trunk_observation(&event.kind), self.app.clock().now());
    }

    /// Records a trunk's SIP message that belongs to no call. Never blocks.
    pub(super) fn on_message(&self, message: TrunkTrace) {
        let (trunk, at) = (Arc::clone(&message.trunk), message.at);
        let message = sip_trace::to_trunk_message(message, self.app.clock().now());
        self.app.trunks().record_message(&trunk, at, message);
    }

    /// Applies an observation to the trunk's health.
    pub(super) fn record(&self, trunk: &str, observation: TrunkObservation, now: Micros) {
        // A trunk that has just registered becomes usable without a state change.
        let may_become_usable = matches!(observation, TrunkObservation::Registered { .. });
        if let Some(change) = self.app.trunks().record_observation(trunk, observation, now) {
            self.publish(&change);
        } else if may_become_usable {
            self.app.wake().dispatcher();
        }
    }

    /// Records an event of a call on `trunk`. `was_answered` is whether the call has been answered.
    pub(super) fn on_call_event(
        &self,
        trunk: &str,
        at: Micros,
        event: &EventKind,
        was_answered: bool,
    ) {
        let observation = match event {
            EventKind::Trying | EventKind::Ringing { .. } | EventKind::Answered { .. } => {
                Some(TrunkObservation::CallResponded)
            }
            EventKind::Ended { termination, .. } => {
                map::trunk_observation_from_call_end(termination)
            }
            _ => None,
        };
        if let Some(observation) = observation {
            self.record(trunk, observation, at);
        }
        match event {
            EventKind::Ended { termination, .. } if !was_answered => {
                self.record_failed(trunk, &map::termination(termination));
            }
            EventKind::Answered { .. } => self.record_answered(trunk),
            _ => {}
        }
    }

    /// Whether the trunk currently takes no calls.
    pub(super) fn is_unavailable(&self, trunk: &str) -> bool {
        self.app.trunks().unavailable().contains(trunk)
    }

    /// Counts a call that skipped the trunk because it was down or took no new calls.
    pub(super) fn record_skipped(&self, trunk: &str) {
        self.app.trunks().record_skipped(trunk);
        count("yunling_trunk_skipped_total", trunk);
    }

    /// Counts a call dialled over the trunk.
    pub(super) fn record_dialled(&self, trunk: &str, now: Micros) {
        self.app.trunks().record_dialled(trunk, now);
        count("yunling_trunk_dialled_total", trunk);
    }

    /// Counts an answered call.
    pub(super) fn record_answered(&self, trunk: &str) {
        self.app.trunks().record_answered(trunk);
        count("yunling_trunk_answered_total", trunk);
    }

    /// Counts a call that ended unanswered.
    pub(super) fn record_failed(&self, trunk: &str, termination: &Termination) {
        let label = match termination.sip_code {
            Some(code) => code.to_string(),
            None => termination.kind.name().to_owned(),
        };
        self.count_failure(trunk, label);
    }

    /// Counts a call that ended after a carrier announcement. Its final status and any Retry-After
    /// describe the callee, so they say nothing about the trunk's health.
    pub(super) fn record_announcement(&self, trunk: &str) {
        self.count_failure(trunk, "announcement".to_owned());
    }

    fn count_failure(&self, trunk: &str, label: String) {
        self.app.trunks().record_failed(trunk, &label);
        metrics::counter!("yunling_trunk_failed_total", "trunk" => trunk.to_owned(), "code" => label)
            .increment(1);
    }

    /// Counts a failover from this trunk to the next.
    pub(super) fn record_failover(&self, trunk: &str) {
        self.app.trunks().record_failover(trunk);
        count("yunling_trunk_failed_over_total", trunk);
    }

    /// Applies time-based state changes.
    pub(super) fn tick(&self, now: Micros) {
        for change in self.app.trunks().tick(now) {
            self.publish(&change);
        }
    }

    fn publish(&self, TrunkStateChange { trunk, status }: &TrunkStateChange) {
        update_up_gauge(trunk, status.state);
        match (status.state, &status.reason) {
            (TrunkState::Down, Some(reason)) => {
                tracing::error!(%trunk, why = reason.name(), detail = reason.detail(), "a trunk is down");
            }
            (TrunkState::Down, None) => tracing::error!(%trunk, "a trunk is down"),
            (TrunkState::Up, _) => tracing::info!(%trunk, "a trunk is up"),
            (TrunkState::Unknown, _) => {
                tracing::info!(%trunk, "retrying an unresponsive trunk");
            }
        }
        if status.state != TrunkState::Down {
            self.app.wake().dispatcher();
        }
    }
}

fn count(metric: &'static str, trunk: &str) {
    metrics::counter!(metric, "trunk" => trunk.to_owned()).increment(1);
}

/// Sets the gauge to 0 if the trunk is known to be down, and to 1 otherwise.
fn update_up_gauge(trunk: &str, state: TrunkState) {
    let up = if state == TrunkState::Down { 0.0 } else { 1.0 };
    metrics::gauge!("yunling_trunk_up", "trunk" => trunk.to_owned()).set(up);
}
