//! Guarantees exactly one last event per leg, even if its task is dropped.

use std::sync::Arc;
use std::time::Instant;

use yunling_switch_contract::{
    ConversationHandle, Event, EventKind, LegId, MediaStats, OrphanOutcome, Termination,
    TerminationKind,
};

use super::{Core, stats};

/// Delivers a leg's events. If dropped before [`LegReporter::report_end`], it reports an engine
/// fault.
pub(super) struct LegReporter {
    core: Arc<Core>,
    pub leg: LegId,
    pub owner: ConversationHandle,
    ended: bool,
}

impl LegReporter {
    /// The leg must already be registered.
    pub(super) fn new(core: Arc<Core>, leg: LegId, owner: ConversationHandle) -> Self {
        stats::leg_started();
        Self { core, leg, owner, ended: false }
    }

    /// Delivers any event but the last.
    pub(super) fn deliver(&self, kind: EventKind) {
        deliver(&self.core, &self.leg, self.owner, kind);
    }

    /// Stops accepting commands, before the last event.
    pub(super) fn close_commands(&self) {
        self.core.registry.close_commands(&self.leg);
    }

    /// Whether the last event was delivered.
    pub(super) fn is_ended(&self) -> bool {
        self.ended
    }

    /// Delivers the last event. The leg's ID is free again when the sink receives it.
    pub(super) fn report_end(&mut self, termination: Termination, stats: MediaStats) {
        if std::mem::replace(&mut self.ended, true) {
            return;
        }
        self.close_commands();
        tracing::debug!(%termination, "the leg has ended");
        stats::leg_ended(termination.kind);
        self.deliver(EventKind::Ended { termination, stats });
        self.core.registry.leg_ended();
    }
}

impl Drop for LegReporter {
    fn drop(&mut self) {
        let mut termination = Termination::new(TerminationKind::EngineFault);
        "the engine stopped before the leg ended".clone_into(&mut termination.text);
        self.report_end(termination, MediaStats::default());
    }
}

/// Guarantees exactly one `OrphanEnded` event for an orphan.
pub(super) struct OrphanReporter {
    core: Arc<Core>,
    leg: LegId,
    owner: ConversationHandle,
    done: bool,
}

impl OrphanReporter {
    pub(super) fn new(core: Arc<Core>, leg: LegId, owner: ConversationHandle) -> Self {
        Self { core, leg, owner, done: false }
    }

    /// Delivers the `OrphanEnded` event. Later calls do nothing.
    pub(super) fn report_outcome(&mut self, outcome: OrphanOutcome) {
        if !std::mem::replace(&mut self.done, true) {
            deliver(&self.core, &self.leg, self.owner, EventKind::OrphanEnded { outcome });
        }
    }
}

impl Drop for OrphanReporter {
    fn drop(&mut self) {
        self.report_outcome(OrphanOutcome::Unknown(Termination::new(TerminationKind::EngineFault)));
    }
}

pub(super) fn deliver(core: &Core, leg: &LegId, owner: ConversationHandle, kind: EventKind) {
    core.sink.deliver(Event { owner, leg: leg.clone(), at: Instant::now(), kind });
}
