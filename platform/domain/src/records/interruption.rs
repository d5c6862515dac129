//! What the failure of a node cost an inbound caller, judged from the call's events.

use crate::Micros;
use crate::callback::duration_s;
use crate::conversation::PromptKind;
use crate::event::{ConversationEvent, EventBody};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Phase {
    /// In a flow or a queue, or being transferred.
    #[default]
    Routing,
    Talking,
    /// In a survey that follows a talk.
    Survey,
    /// Only a last message remains.
    Goodbye,
}

/// Follows the events of one call.
#[derive(Debug, Default)]
pub(super) struct Interruptions {
    phase: Phase,
    has_talked: bool,
    /// A failure ended the customer's talk, and they have not been connected since.
    has_lost_agent: bool,
    /// A failure ended the call.
    is_dropped: bool,
}

impl Interruptions {
    pub(super) fn apply(&mut self, event: &EventBody) {
        match event {
            // The events that close a dropped call say nothing about how far it got.
            _ if self.is_dropped => {}
            EventBody::Connected { .. } => {
                (self.phase, self.has_talked, self.has_lost_agent) = (Phase::Talking, true, false);
            }
            EventBody::SurveyOffered if self.has_talked => self.phase = Phase::Survey,
            EventBody::FlowStep { is_final, .. } if self.phase != Phase::Survey => {
                self.phase = if *is_final { Phase::Goodbye } else { Phase::Routing };
            }
            EventBody::QueueEntered { .. } | EventBody::Transferring { .. } => {
                self.phase = Phase::Routing;
            }
            EventBody::VoiceStarted { what } => match what {
                PromptKind::AgentsBusy | PromptKind::Closed => self.phase = Phase::Goodbye,
                PromptKind::CallBackPromised => {
                    (self.phase, self.has_lost_agent) = (Phase::Goodbye, false);
                }
                // The phase misses a customer on hold while their agent's second line was routed.
                PromptKind::Apology => self.has_lost_agent = self.has_talked,
                _ => {}
            },
            EventBody::Interrupted => self.has_lost_agent |= self.phase == Phase::Talking,
            EventBody::NotRescued { .. } | EventBody::HeldForDatabase { is_served: false, .. } => {
                self.is_dropped = true;
            }
            _ => {}
        }
    }

    /// Whether a failure ended the call when only the survey or a goodbye was left.
    pub(super) fn was_dropped_at_end(&self) -> bool {
        self.is_dropped && matches!(self.phase, Phase::Survey | Phase::Goodbye)
    }

    /// Whether a failure kept the customer from finishing their call.
    pub(super) fn was_cut_short(&self) -> bool {
        self.has_lost_agent || (self.is_dropped && !self.was_dropped_at_end())
    }
}

/// Returns the seconds that failures took out of the talk time of a customer who left at `left_at`:
/// from each interruption of a talk until the next connection. A survey also ends such a gap,
/// because its time is deducted separately.
pub fn lost_talk_s(events: &[ConversationEvent], left_at: Micros) -> i64 {
    let mut interruptions = Interruptions::default();
    let (mut interrupted_at, mut gap_start, mut lost_s) = (None, None, 0);
    for ConversationEvent { at, body, .. } in events {
        interruptions.apply(body);
        match body {
            EventBody::Interrupted if interruptions.phase != Phase::Survey => {
                interrupted_at = Some(*at);
            }
            EventBody::Connected { .. } | EventBody::SurveyOffered => {
                lost_s += duration_s(gap_start.take(), *at);
                interrupted_at = None;
            }
            _ => {}
        }
        if interruptions.has_lost_agent {
            gap_start = gap_start.or(interrupted_at);
        }
    }
    lost_s + duration_s(gap_start, left_at)
}
