//! What is known of a conversation that has ended.

use crate::recordings::RecordingFacts;
use std::sync::Arc;
use yunling_domain::call_cause::CallCause;
use yunling_domain::call_quality::Mos;
use yunling_domain::centre::PhoneType;
use yunling_domain::conversation::centre::{LegInfo, LegRole};
use yunling_domain::conversation::{LegOutcome, Party, Role, Summary};
use yunling_domain::{CallId, EndKind, Fault, Micros, Termination};
use yunling_store::attempts::{Attempt, AttemptLane, NewAttempt};
use yunling_store::centre::dispositions::Dispositions;

/// A conversation that has ended.
#[derive(Debug, Clone)]
pub struct ConversationFacts {
    /// The row that it started from.
    pub attempt: Attempt,
    /// The program's result.
    pub summary: Summary,
    /// Its legs by `callSeq`; at least one.
    pub legs: Vec<LegRecord>,
    /// When its parties were first bridged.
    pub bridged_at: Option<Micros>,
    /// Its recording.
    pub recording: Option<RecordingFacts>,
    /// Whether all numbers but the caller's are masked.
    pub is_masked: bool,
    /// The position of its last callback among its callbacks.
    pub seq: u32,
    /// What its agents have chosen so far.
    pub dispositions: Dispositions,
}

impl ConversationFacts {
    /// With no bridge, recording, masking, earlier callback or disposition.
    pub fn new(attempt: Attempt, summary: Summary, legs: Vec<LegRecord>) -> Self {
        Self {
            attempt,
            summary,
            legs,
            bridged_at: None,
            recording: None,
            is_masked: false,
            seq: 0,
            dispositions: Dispositions::new(),
        }
    }

    /// When the last leg ended.
    pub fn ended_at(&self) -> Micros {
        self.legs.iter().map(|leg| leg.ended_at).max().expect("a conversation has a leg")
    }
}

/// The role of an outbound leg, by its lane and position.
pub fn role_of(row: &NewAttempt, party: Party) -> Role {
    match (row.lane, party) {
        _ if row
            .info
            .as_ref()
            .is_some_and(|info| info.role == LegRole::Customer && !info.is_inbound) =>
        {
            Role::Callee
        }
        (AttemptLane::Talk, Party::CALLER) => Role::Caller,
        (_, Party(2..)) => Role::ThirdParty,
        _ => Role::Callee,
    }
}

/// What is known of one leg.
#[derive(Debug, Clone)]
pub struct LegRecord {
    /// Whose it was.
    pub party: Party,
    /// Why it was in the conversation.
    pub role: Role,
    /// How many trunks were tried.
    pub attempts: u8,
    /// Its call.
    pub call: CallId,
    /// The number called, as it is stored.
    pub number: String,
    /// The same as callbacks show it.
    pub shown: String,
    /// The line number shown, as it is stored.
    pub line: String,
    /// The trunk that was tried last.
    pub trunk: Option<Arc<str>>,
    /// The first dial; never dialled: when that was decided.
    pub started_at: Micros,
    /// The first 18x.
    pub ring_at: Option<Micros>,
    /// The answer; none for one that crossed our CANCEL.
    pub answered_at: Option<Micros>,
    /// The end.
    pub ended_at: Micros,
    /// The published cause.
    pub cause: CallCause,
    /// Whose fault it was.
    pub fault: Fault,
    /// Additive `hangupReason`.
    pub hangup_reason: &'static str,
    /// What the network said; nothing where it was never dialled.
    pub termination: Option<Termination>,
    /// Media measurements.
    pub figures: Option<serde_json::Value>,
    /// It was answered, but no media arrived.
    pub no_media: bool,
    /// The estimated audio quality.
    pub mos: Option<Mos>,
    /// The rule of the gate that decided.
    pub rule: Option<String>,
    /// Present on contact-centre legs.
    pub info: Option<LegInfo>,
}

impl LegRecord {
    /// The leg of a row that ended at `at` without being dialled.
    pub fn undialled(row: &NewAttempt, party: Party, at: Micros, fault: Fault) -> Self {
        Self {
            party,
            role: role_of(row, party),
            attempts: 0,
            call: row.call_id.clone(),
            number: row.to_number.clone(),
            shown: row.to_shown.clone(),
            line: row.from_number.clone().unwrap_or_default(),
            trunk: None,
            started_at: at,
            ring_at: None,
            answered_at: None,
            ended_at: at,
            cause: CallCause::Failed,
            fault,
            hangup_reason: EndKind::Refused.name(),
            termination: None,
            figures: None,
            no_media: false,
            mos: None,
            rule: row.rule.clone(),
            info: row.info.clone(),
        }
    }

    /// The leg of a row with this result. Without a trunk it never reached the network.
    pub fn ended(row: &NewAttempt, outcome: &LegOutcome, trunk: Option<Arc<str>>) -> Self {
        Self {
            attempts: outcome.attempts,
            ring_at: outcome.ring_at,
            answered_at: outcome.answered_at,
            ended_at: outcome.ended_at,
            cause: outcome.cause,
            hangup_reason: outcome.hangup_reason(),
            termination: (trunk.is_some()
                || row.info.as_ref().is_some_and(|info| info.endpoint != PhoneType::Pstn))
            .then(|| outcome.termination.clone()),
            trunk,
            ..Self::undialled(row, outcome.party, outcome.started_at, outcome.fault)
        }
    }
}
