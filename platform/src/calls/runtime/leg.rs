//! The conversation task's state for one leg: its row, route and permit.

use std::sync::Arc;
use std::time::Instant;

use tracing::Span;
use yunling_app::config::snapshot::Trunk;
use yunling_app::conversations::finish::role_of;
use yunling_app::conversations::status_callbacks::LegStatus;
use yunling_app::media::speech::label::LabelProgress;
use yunling_domain::centre::Name;
use yunling_domain::conversation::{LegOutcome, Party, Role};
use yunling_domain::{Fault, Number};
use yunling_store::attempts::NewAttempt;
use yunling_switch_contract::{LegId, MediaStats};

use super::early_media::EarlyMedia;
use super::funds::LegFunds;
use super::invitation::DialChecks;
use super::leg_writer::LegWriter;
use super::music::Music;
use crate::calls::centre::loops::Forward;
use crate::calls::dispatch::admission::Permit;
use crate::calls::dispatch::call_admission::DialGrant;

pub(super) struct Leg {
    pub(super) role: Role,
    pub(super) id: LegId,
    /// Includes the caller ID and rule that the outbound policy chose.
    pub(super) row: NewAttempt,
    pub(super) writer: LegWriter,
    pub(super) stage: LegStage,
    /// The permission to dial, if it was given before the leg was due.
    pub(super) grant: Option<Box<DialGrant>>,
    pub(super) route: Option<TrunkRoute>,
    pub(super) permit: Option<Permit>,
    /// Set until the leg is first committed as invited.
    pub(super) checks: Option<Box<DialChecks>>,
    pub(super) funds: Option<Box<LegFunds>>,
    pub(super) attempt: u8,
    /// The end of the leg's wait for a channel.
    pub(super) deadline: Instant,
    /// The fault, if the outbound policy or a limit refused the leg.
    pub(super) refusal_fault: Option<Fault>,
    pub(super) stats: MediaStats,
    pub(super) is_answered: bool,
    pub(super) early_media: EarlyMedia,
    /// Set at the answer, and cleared by the first play.
    pub(super) answered_at: Option<Instant>,
    /// When a play last finished.
    pub(super) played_at: Option<Instant>,
    pub(super) announcements: u32,
    pub(super) speech_label: LabelProgress,
    /// The `initiated` status, held back until the row is stored, because recovery can only
    /// complete a stored leg.
    pub(super) initiated: Option<LegStatus>,
    /// The trace span of the current attempt.
    pub(super) span: Span,
    /// The trunk of a leg that has no route: an inbound or a rescued one.
    pub(super) fixed_trunk: Option<Arc<Trunk>>,
    /// Whether the agent's phone should answer automatically.
    pub(super) auto_answer: bool,
    /// The agent that this leg's phone displays during a consultation.
    pub(super) consulting_agent: Option<Name>,
    /// The music playback position.
    pub(super) music: Music,
    /// The agent whose PSTN phone this leg occupies, if the ACD did not choose that agent.
    pub(super) occupied_agent: Option<Name>,
    /// A supervisor has disconnected `occupied_agent`.
    pub(super) is_forced_off: bool,
    pub(super) audio_sources: Vec<LegId>,
    /// Set while the leg is ringing on behalf of an inbound call.
    pub(super) forward: Option<Arc<Forward>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LegStage {
    /// Not dialled yet, or waiting for a channel.
    Pending,
    /// In the engine, which will report its end.
    InEngine,
    /// Ended, unless it fails over.
    Ended,
}

pub(super) struct TrunkRoute {
    pub(super) trunks: Vec<Arc<Trunk>>,
    /// The index of the last trunk tried.
    pub(super) current: usize,
    pub(super) to: Number,
    pub(super) from: Number,
}

impl Leg {
    pub(super) fn new(
        party: Party,
        row: NewAttempt,
        writer: LegWriter,
        grant: Option<Box<DialGrant>>,
    ) -> Self {
        Self {
            role: role_of(&row, party),
            id: LegId::new(row.call_id.as_str()),
            row,
            writer,
            stage: LegStage::Pending,
            grant,
            route: None,
            permit: None,
            checks: None,
            funds: None,
            attempt: 0,
            deadline: Instant::now(),
            refusal_fault: None,
            stats: MediaStats::default(),
            is_answered: false,
            early_media: EarlyMedia::Absent,
            answered_at: None,
            played_at: None,
            speech_label: LabelProgress::default(),
            announcements: 0,
            initiated: None,
            span: Span::none(),
            fixed_trunk: None,
            auto_answer: false,
            consulting_agent: None,
            music: Music::default(),
            occupied_agent: None,
            is_forced_off: false,
            audio_sources: Vec::new(),
            forward: None,
        }
    }

    /// Returns the last trunk tried.
    pub(super) fn trunk(&self) -> Option<&Arc<Trunk>> {
        self.route.as_ref().map(|route| &route.trunks[route.current])
    }

    pub(super) fn caller_id(&self) -> String {
        self.row.from_number.clone().unwrap_or_default()
    }

    /// Adds the fault of a refusal, which the state machine does not know, to an outcome.
    pub(super) fn with_fault(&self, outcome: LegOutcome) -> LegOutcome {
        LegOutcome { fault: self.refusal_fault.unwrap_or(outcome.fault), ..outcome }
    }
}
