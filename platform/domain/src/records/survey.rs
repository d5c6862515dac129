//! The result of a call's satisfaction survey.

use serde::{Deserialize, Serialize};

use crate::Micros;
use crate::callback::duration_s;
use crate::centre::Name;

/// What a flow's `rate` step stores.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rating {
    /// From 1 (worst) to 5 (best).
    pub score: u8,
    pub label: Option<String>,
}

/// A call has at most one survey.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Survey {
    /// The last agent who handled the customer before the survey.
    pub agent: Option<Name>,
    /// The queue that connected the customer.
    pub queue: Option<Name>,
    /// When the customer entered the survey's flow.
    pub offered_at: Option<Micros>,
    /// When that flow connected the customer to a person again.
    pub reconnected_at: Option<Micros>,
    pub rating: Option<Rating>,
}

impl Survey {
    /// Returns the seconds that the survey took out of the talk time of a customer who left at
    /// `left_at`. A survey before any agent interrupted no talk.
    pub fn excluded_s(&self, left_at: Micros) -> i64 {
        let interrupted_at = self.offered_at.filter(|_| self.agent.is_some());
        duration_s(interrupted_at, self.reconnected_at.unwrap_or(left_at))
    }
}

/// A survey as call records show it. All values are strings, `""` if absent.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SurveyObject {
    pub status: String,
    pub score: String,
    pub label: String,
    pub agent_no: String,
    pub queue: String,
}

impl From<&Survey> for SurveyObject {
    fn from(survey: &Survey) -> Self {
        let rating = survey.rating.as_ref();
        let status = match (rating, survey.offered_at) {
            (Some(_), _) => "rated",
            (None, Some(_)) => "no_input",
            (None, None) => "not_offered",
        };
        Self {
            status: status.to_owned(),
            score: rating.map(|rating| rating.score.to_string()).unwrap_or_default(),
            label: rating.and_then(|rating| rating.label.clone()).unwrap_or_default(),
            agent_no: survey.agent.as_deref().unwrap_or_default().to_owned(),
            queue: survey.queue.as_deref().unwrap_or_default().to_owned(),
        }
    }
}
