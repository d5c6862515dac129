//! The details of an ended conversation, from which its records are written.

use std::sync::Arc;

use yunling_domain::billing::{Charge, Reservation};
use yunling_domain::callback::duration_s;
use yunling_domain::centre::PhoneType;
use yunling_domain::conversation::centre::{LegInfo, LegRole};
use yunling_domain::conversation::{LegOutcome, Party, Role, Summary};
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::records::call_quality::Mos;
use yunling_domain::records::note::CallNotes;
use yunling_domain::records::survey::Survey;
use yunling_domain::{CallId, EndKind, Fault, Micros, Termination};
use yunling_store::attempts::{Attempt, DialPriority, NewAttempt};

use crate::recordings::RecordingSummary;

/// An ended conversation.
#[derive(Debug, Clone)]
pub struct ConversationDetails {
    /// The attempt that the conversation started from.
    pub attempt: Attempt,
    /// The result of the conversation's state machine.
    pub summary: Summary,
    /// Ordered by `callSeq`; never empty.
    pub legs: Vec<LegRecord>,
    /// The time when the parties were first bridged.
    pub bridged_at: Option<Micros>,
    pub recording: Option<RecordingSummary>,
    pub survey: Option<Box<Survey>>,
    /// Whether all numbers but the caller's are masked.
    pub is_masked: bool,
    /// The sequence number of the conversation's last callback.
    pub seq: u32,
    /// False if the earlier sequence numbers certainly went unused, for lack of a status URL.
    pub may_have_status_callbacks: bool,
    /// The dispositions and notes that agents have given so far.
    pub notes: CallNotes,
}

impl ConversationDetails {
    /// Creates details with no bridge, recording, masking, earlier callback or disposition.
    pub fn new(attempt: Attempt, summary: Summary, legs: Vec<LegRecord>) -> Self {
        Self {
            attempt,
            summary,
            legs,
            bridged_at: None,
            recording: None,
            survey: None,
            is_masked: false,
            seq: 0,
            may_have_status_callbacks: true,
            notes: CallNotes::new(),
        }
    }

    /// Returns the time when the last leg ended.
    pub fn ended_at(&self) -> Micros {
        self.legs.iter().map(|leg| leg.ended_at).max().expect("a conversation has a leg")
    }
}

/// Returns the role of an outbound leg, from its dial priority and position.
pub fn role_of(row: &NewAttempt, party: Party) -> Role {
    match (row.priority, party) {
        _ if row
            .info
            .as_ref()
            .is_some_and(|info| info.role == LegRole::Customer && !info.is_inbound) =>
        {
            Role::Callee
        }
        (DialPriority::Interactive, Party::CALLER) => Role::Caller,
        (_, Party(2..)) => Role::ThirdParty,
        _ => Role::Callee,
    }
}

/// The details of one ended leg.
#[derive(Debug, Clone)]
pub struct LegRecord {
    pub party: Party,
    pub role: Role,
    /// The number of trunks tried.
    pub attempts: u8,
    pub call: CallId,
    /// The called number, in stored form.
    pub number: String,
    /// The called number, as callbacks show it.
    pub number_as_entered: String,
    /// The caller ID, in stored form.
    pub caller_id: String,
    /// The last trunk tried.
    pub trunk: Option<Arc<str>>,
    /// The time of the first dial, or of the decision not to dial.
    pub started_at: Micros,
    /// The time of the first 18x.
    pub ring_at: Option<Micros>,
    /// `None` also for an answer that crossed our CANCEL.
    pub answered_at: Option<Micros>,
    pub ended_at: Micros,
    /// The cause, as the public API reports it.
    pub cause: CallCause,
    /// The party responsible for a failure.
    pub fault: Fault,
    /// `hangupReason`, an extension to the published interface.
    pub hangup_reason: &'static str,
    /// How the network ended the leg; `None` if it was never dialled.
    pub termination: Option<Termination>,
    pub media_stats: Option<serde_json::Value>,
    /// Whether the leg was answered but received no media.
    pub no_media: bool,
    /// The estimated audio quality.
    pub mos: Option<Mos>,
    /// The outbound policy rule that decided the call.
    pub rule: Option<String>,
    /// Present on contact-centre legs.
    pub info: Option<LegInfo>,
    /// Present on billed legs.
    pub reservation: Option<Reservation>,
}

/// Returns a leg's duration as its CDR shows it, or `None` if it was not answered.
pub fn talk_s(answered_at: Option<Micros>, ended_at: Micros) -> Option<u32> {
    answered_at.map(|_| u32::try_from(duration_s(answered_at, ended_at)).unwrap_or(u32::MAX))
}

impl LegRecord {
    pub(super) fn charge(&self) -> Option<Charge> {
        Some(self.reservation.as_ref()?.charge(talk_s(self.answered_at, self.ended_at)))
    }

    /// Creates the record of a leg that ended at `at` without being dialled.
    pub fn undialled(row: &NewAttempt, party: Party, at: Micros, fault: Fault) -> Self {
        Self {
            party,
            role: role_of(row, party),
            attempts: 0,
            call: row.call_id.clone(),
            number: row.to_number.clone(),
            number_as_entered: row.to_as_entered.clone(),
            caller_id: row.from_number.clone().unwrap_or_default(),
            trunk: None,
            started_at: at,
            ring_at: None,
            answered_at: None,
            ended_at: at,
            cause: CallCause::Failed,
            fault,
            hangup_reason: EndKind::Refused.name(),
            termination: None,
            media_stats: None,
            no_media: false,
            mos: None,
            rule: row.rule.clone(),
            info: row.info.clone(),
            reservation: None,
        }
    }

    /// Creates the record of a leg with this outcome. A PSTN leg without a trunk never reached the
    /// network.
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
