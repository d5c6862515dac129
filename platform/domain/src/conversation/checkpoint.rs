//! What another process needs to continue a conversation.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::centre::{CentreCheckpoint, LegInfo};
use super::{CallLogic, Conversation, LegOutcome, Party};
use crate::Micros;
use crate::event::EventBody;

/// No caller listens to silence for longer.
const MAX_SILENCE_MS: i64 = 120_000;

/// A conversation's state, apart from its legs. It is stored, so new fields need defaults.
///
/// The default is that of a call whose routing has not started.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Checkpoint {
    pub(super) bridged_at: Option<Micros>,
    pub(super) is_recording: bool,
    pub(super) centre: Option<CentreCheckpoint>,
}

/// Starts a conversation whose legs already exist.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Restore {
    pub checkpoint: Checkpoint,
    /// Indexed by party. The legs may be newer than the checkpoint.
    pub legs: Vec<RestoredLeg>,
    /// When the conversation was last known to be running.
    pub interrupted_at: Micros,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RestoredLeg {
    pub state: RestoredState,
    /// For a leg that is up, only the fields up to its answer count.
    pub outcome: LegOutcome,
    pub info: Option<LegInfo>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RestoredState {
    /// The leg had ended before the interruption.
    Ended,
    /// The interruption ended the leg.
    Interrupted,
    Up,
}

/// The reason why an interrupted conversation does not continue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum RescueFailure {
    /// The trunk has `rescue_calls: false`.
    Disabled,
    ReinviteFailed,
    TooLate,
    /// The call was still being set up, was ending, or was between colleagues.
    NotResumable,
}

impl Restore {
    /// Applies what was stored after the checkpoint: an answer, or a call-back that was
    /// promised at `call_back_at`. Returns the events that the timeline lacks.
    pub fn catch_up(&mut self, call_back_at: Option<Micros>) -> Vec<(Micros, EventBody)> {
        let Some(centre) = &mut self.checkpoint.centre else {
            let callee = self.legs.get(usize::from(Party::CALLEE.0));
            let answered_at = callee.and_then(|callee| callee.outcome.answered_at);
            self.checkpoint.bridged_at = self.checkpoint.bridged_at.or(answered_at);
            return Vec::new();
        };
        let events = centre.catch_up(&self.legs, call_back_at);
        if let Some((at, EventBody::Connected { .. })) = events.last() {
            self.checkpoint.bridged_at.get_or_insert(*at);
        }
        events
    }

    /// Returns the parties whose answered legs were interrupted.
    pub(super) fn interrupted_parties(&self) -> impl Iterator<Item = Party> {
        let legs = self.legs.iter().filter(|leg| leg.state == RestoredState::Interrupted);
        legs.filter(|leg| leg.outcome.answered_at.is_some()).map(|leg| leg.outcome.party)
    }

    /// Whether the customer or callee had left before the interruption.
    pub fn had_ended(&self) -> bool {
        let centre = self.checkpoint.centre.as_ref();
        let party = centre.map_or(Party::CALLEE, CentreCheckpoint::customer);
        self.legs.get(usize::from(party.0)).is_some_and(|leg| leg.state == RestoredState::Ended)
    }
}

impl Conversation {
    /// Returns `None` for a notice, and once the conversation is ending.
    pub fn checkpoint(&self) -> Option<Checkpoint> {
        let centre = match &self.logic {
            _ if self.core.is_ending() => return None,
            CallLogic::Notice(_) => return None,
            CallLogic::ClickToCall(_) => None,
            CallLogic::Centre(logic) => Some(logic.checkpoint()),
        };
        let (bridged_at, is_recording) = (self.core.bridged_at, self.core.is_recording());
        Some(Checkpoint { bridged_at, is_recording, centre })
    }

    /// Returns the parties whose legs must all be resumed for the conversation to continue.
    pub fn parties_to_resume(
        &self,
        restore: &Restore,
        now: Micros,
    ) -> Result<Vec<Party>, RescueFailure> {
        match (&self.logic, &restore.checkpoint.centre) {
            _ if now.ms_since(restore.interrupted_at) > MAX_SILENCE_MS => {
                Err(RescueFailure::TooLate)
            }
            (CallLogic::ClickToCall(logic), _) => logic.parties_to_resume(restore, now),
            (CallLogic::Centre(_), Some(centre)) if centre.is_resumable(restore) => {
                Ok(vec![centre.customer()])
            }
            _ => Err(RescueFailure::NotResumable),
        }
    }

    pub(super) fn restore(&mut self, restore: Restore) {
        if !self.core.restore(&restore) {
            return;
        }
        match &mut self.logic {
            CallLogic::Notice(_) => {}
            CallLogic::ClickToCall(logic) => logic.restore(&restore, &mut self.core),
            CallLogic::Centre(logic) => logic.restore(restore, &mut self.core),
        }
    }
}
