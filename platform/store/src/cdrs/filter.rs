//! The conditions of a CDR search, and the index that they select.

use serde::{Deserialize, Serialize};
use yunling_domain::conversation::ByeType;
use yunling_domain::records::call_outcome::CallOutcome;
use yunling_domain::records::inbound_outcome::InboundOutcome;
use yunling_domain::{ApplicationId, RequestId};

use super::number::Side;
use crate::{RequestKind, TimeRange};

/// A CDR search filter. All conditions must match. Exports store it, so its serialised form must
/// stay compatible.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrFilter {
    /// The callee of any leg, in stored form.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_number: Option<String>,
    /// Whether the reader sees masked numbers only in part. If so, [`Self::to_number`] does not
    /// match them.
    pub masked_numbers: bool,
    /// The caller ID of any leg.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_number: Option<String>,
    /// The number (`agentNo`) of the agent that any leg called.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The name of the queue that any leg came through.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The last trunk of any leg.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunk: Option<String>,
    /// The `callCause` of any leg, as the public API reports it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<ApplicationId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request_id: Option<RequestId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<RequestKind>,
    /// 0 if and only if the callee answered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<u8>,
    /// How a multi-leg conversation ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bye_type: Option<ByeType>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<CallOutcome>,
    /// Matched exactly.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
    /// The last digits of any leg's callee. Masked like [`Self::to_number`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_suffix: Option<String>,
    /// The last digits of any leg's calling number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_suffix: Option<String>,
    /// Whether to require a leg with poor audio.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub poor_quality: bool,
    /// The range in which the representative leg started.
    pub started: TimeRange,
    /// The end of either number of any leg: at least four digits, or a number in stored form.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub number: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inbound_outcome: Option<InboundOutcome>,
    /// Whether an inbound call was missed. Other calls never match.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub missed: Option<bool>,
    /// Whether an inbound call was blocked. Other calls never match.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub blocked: Option<bool>,
    /// An inbound call's last flow.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flow: Option<String>,
    /// An inbound call's last step.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub step: Option<String>,
    /// What [`Self::agent`] did with the call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent_outcome: Option<AgentOutcome>,
    /// Whether the call is inbound, or of any other type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inbound: Option<bool>,
    /// How any queue visit ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue_exit: Option<QueueExit>,
    /// The queue of that visit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub visited_queue: Option<String>,
    /// The result of the survey, which must be about [`Self::agent`] and [`Self::queue`] if set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub survey: Option<crate::centre::surveys::SurveyFilter>,
    /// The class of any leg's carrier announcement.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub announcement: Option<String>,
    /// The disposition of any agent, or of [`Self::agent`] if set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// Text in the same agent's note.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// What an agent did with a call, as agent reports count it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AgentOutcome {
    Handled,
    Missed,
}

/// How a queue visit ended, as queue reports group it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum QueueExit {
    Any,
    Answered,
    Abandoned,
    CallBack,
    Diverted,
}

/// The index that drives a search: the first one, in this order, whose condition is set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SearchIndex {
    Request,
    /// Both sides are searched, and the results merged.
    Number(Side),
    To,
    Agent,
    Queue,
    Quality,
    From,
    /// The legs of all agents.
    AnyAgent,
    /// The legs of contact-centre calls.
    Centre,
    Application,
    /// No indexed condition: all of the account's calls, in order.
    Account,
}

/// A group of conditions that a single leg must meet. The groups are separate because an agent's
/// leg is not the customer's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LegGroup {
    /// Callee, caller ID, trunk, cause and announcement.
    Dialled,
    Number,
    Agent,
    Queue,
    Quality,
}

impl CdrFilter {
    pub(super) fn search_indexes(&self) -> Vec<SearchIndex> {
        let index = if self.request_id.is_some() {
            SearchIndex::Request
        } else if self.number.is_some() {
            return Side::BOTH.map(SearchIndex::Number).to_vec();
        } else if self.to_number.is_some() {
            SearchIndex::To
        } else if self.agent.is_some() {
            SearchIndex::Agent
        } else if self.queue.is_some() {
            SearchIndex::Queue
        } else if self.poor_quality {
            SearchIndex::Quality
        } else if self.from_number.is_some() {
            SearchIndex::From
        } else if self.to_suffix.is_some() {
            SearchIndex::To
        } else if self.from_suffix.is_some() {
            SearchIndex::From
        } else if self.has_note_conditions() {
            SearchIndex::AnyAgent
        } else if self.has_inbound_conditions()
            || self.queue_exit.is_some()
            || self.survey.is_some()
            || self.inbound == Some(true)
            || self.kind == Some(RequestKind::Inbound)
        {
            SearchIndex::Centre
        } else if self.application.is_some() {
            SearchIndex::Application
        } else {
            SearchIndex::Account
        };
        vec![index]
    }

    fn has_note_conditions(&self) -> bool {
        self.disposition.is_some() || self.note.is_some()
    }

    pub(super) fn has_inbound_conditions(&self) -> bool {
        self.inbound_outcome.is_some()
            || self.missed.is_some()
            || self.blocked.is_some()
            || self.flow.is_some()
            || self.step.is_some()
    }

    /// Returns the column and digits that a number index is searched for.
    pub(super) fn indexed_digits(&self, index: SearchIndex) -> Option<(&'static str, &str)> {
        let (side, digits) = match index {
            SearchIndex::Number(side) => (side, self.number.as_ref()),
            SearchIndex::To => (Side::To, self.to_number.as_ref().or(self.to_suffix.as_ref())),
            SearchIndex::From => {
                (Side::From, self.from_number.as_ref().or(self.from_suffix.as_ref()))
            }
            _ => return None,
        };
        // Fewer digits do not determine the tail.
        let digits =
            digits.filter(|digits| digits.len() >= 4 || self.index_condition(index).is_some())?;
        Some((side.column(), digits))
    }

    /// Returns the column and required value of each condition that is set in `group`.
    pub(super) fn leg_conditions(
        &self,
        group: LegGroup,
    ) -> impl Iterator<Item = (&'static str, &str)> {
        let all = [
            (LegGroup::Dialled, "to_number", &self.to_number),
            (LegGroup::Dialled, "from_number", &self.from_number),
            (LegGroup::Dialled, "trunk", &self.trunk),
            (LegGroup::Dialled, "cause", &self.cause),
            (LegGroup::Dialled, "announcement", &self.announcement),
            (LegGroup::Agent, "agent", &self.agent),
            (LegGroup::Queue, "queue", &self.queue),
        ];
        all.into_iter()
            .filter(move |(own_group, ..)| *own_group == group)
            .filter_map(|(_, column, value)| Some((column, value.as_deref()?)))
    }

    /// Returns the column and digits of each suffix condition that is set in `group`.
    pub(super) fn suffixes(&self, group: LegGroup) -> impl Iterator<Item = (&'static str, &str)> {
        [("to_number", &self.to_suffix), ("from_number", &self.from_suffix)]
            .into_iter()
            .filter(move |_| group == LegGroup::Dialled)
            .filter_map(|(column, digits)| Some((column, digits.as_deref()?)))
    }

    pub(super) fn has_conditions(&self, group: LegGroup) -> bool {
        (group == LegGroup::Quality && self.poor_quality)
            || (group == LegGroup::Agent && self.has_note_conditions())
            || (group == LegGroup::Number && self.number.is_some())
            || self.leg_conditions(group).chain(self.suffixes(group)).next().is_some()
    }

    /// Returns the indexed column and its required value.
    pub(super) fn index_condition(&self, index: SearchIndex) -> Option<(&'static str, &str)> {
        match index {
            SearchIndex::Request => self.request_id.as_ref().map(|id| ("request_id", id.as_str())),
            SearchIndex::To => self.to_number.as_deref().map(|number| ("to_number", number)),
            SearchIndex::Agent => self.agent.as_deref().map(|agent| ("agent", agent)),
            SearchIndex::Queue => self.queue.as_deref().map(|queue| ("queue", queue)),
            SearchIndex::From => self.from_number.as_deref().map(|number| ("from_number", number)),
            SearchIndex::Application => {
                self.application.as_ref().map(|id| ("application", id.as_str()))
            }
            SearchIndex::Number(_)
            | SearchIndex::Quality
            | SearchIndex::AnyAgent
            | SearchIndex::Centre
            | SearchIndex::Account => None,
        }
    }
}
