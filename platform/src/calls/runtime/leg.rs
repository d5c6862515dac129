//! A leg as the task knows it: its row, its route and its share of the limits.

use std::sync::Arc;
use std::time::Instant;

use tracing::Span;
use yunling_app::config::directory::Trunk;
use yunling_app::conversations::finish::role_of;
use yunling_app::conversations::status_callbacks::LegStatus;
use yunling_domain::centre::Name;
use yunling_domain::conversation::{LegOutcome, Party, Role};
use yunling_domain::{Fault, Number};
use yunling_store::attempts::NewAttempt;
use yunling_switch_contract::{LegId, MediaFigures};

use super::leg_writer::LegWriter;
use super::music::Music;
use crate::calls::centre::loops::Forward;
use crate::calls::dispatch::admission::Permit;
use crate::calls::dispatch::gate::Passed;

pub(super) struct Leg {
    pub(super) role: Role,
    pub(super) id: LegId,
    /// With the caller ID and the rule that the gate has decided on.
    pub(super) row: NewAttempt,
    pub(super) writer: LegWriter,
    pub(super) place: Place,
    /// The gate's permission, if it was given before the leg was due.
    pub(super) passed: Option<Box<Passed>>,
    pub(super) route: Option<TrunkRoute>,
    pub(super) permit: Option<Permit>,
    pub(super) attempt: u8,
    /// Until when it may wait for a channel.
    pub(super) deadline: Instant,
    /// Whose fault it is, if the gate or a limit refused it.
    pub(super) refused: Option<Fault>,
    pub(super) figures: MediaFigures,
    pub(super) is_answered: bool,
    /// Set from the answer to the first play.
    pub(super) answered_at: Option<Instant>,
    /// When a play last reached its end.
    pub(super) played_at: Option<Instant>,
    pub(super) announcements: u32,
    /// Held back until its row is stored: recovery can only complete a leg that it finds.
    pub(super) initiated: Option<LegStatus>,
    /// The trace span of the current attempt.
    pub(super) span: Span,
    /// The trunk that an inbound leg came over.
    pub(super) inbound_trunk: Option<Arc<Trunk>>,
    /// Whether an agent's phone is asked to answer by itself.
    pub(super) auto_answer: bool,
    /// The agent whom its phone shows during a consultation.
    pub(super) colleague: Option<Name>,
    /// How far its music has played.
    pub(super) music: Music,
    /// The agent whose PSTN phone this leg keeps busy, if the ACD did not choose it.
    pub(super) occupies: Option<Name>,
    pub(super) hears: Vec<LegId>,
    /// Set while it rings for an inbound call.
    pub(super) forward: Option<Arc<Forward>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    /// Not dialled yet, or waiting for a channel.
    Here,
    /// In the engine, which will report its end.
    Engine,
    /// Ended, unless it fails over.
    Over,
}

pub(super) struct TrunkRoute {
    pub(super) trunks: Vec<Arc<Trunk>>,
    /// The index of the one that was tried last.
    pub(super) current: usize,
    pub(super) to: Number,
    pub(super) from: Number,
}

impl Leg {
    pub(super) fn new(
        party: Party,
        row: NewAttempt,
        writer: LegWriter,
        passed: Option<Box<Passed>>,
    ) -> Self {
        Self {
            role: role_of(&row, party),
            id: LegId::new(row.call_id.as_str()),
            row,
            writer,
            place: Place::Here,
            passed,
            route: None,
            permit: None,
            attempt: 0,
            deadline: Instant::now(),
            refused: None,
            figures: MediaFigures::default(),
            is_answered: false,
            answered_at: None,
            played_at: None,
            announcements: 0,
            initiated: None,
            span: Span::none(),
            inbound_trunk: None,
            auto_answer: false,
            colleague: None,
            music: Music::default(),
            occupies: None,
            hears: Vec::new(),
            forward: None,
        }
    }

    /// The trunk that was tried last.
    pub(super) fn trunk(&self) -> Option<&Arc<Trunk>> {
        self.route.as_ref().map(|route| &route.trunks[route.current])
    }

    pub(super) fn caller_id(&self) -> String {
        self.row.from_number.clone().unwrap_or_default()
    }

    /// The state machine does not know whose fault a refusal is.
    pub(super) fn with_fault(&self, outcome: LegOutcome) -> LegOutcome {
        LegOutcome { fault: self.refused.unwrap_or(outcome.fault), ..outcome }
    }
}
