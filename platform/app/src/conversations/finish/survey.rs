//! The stored satisfaction survey of a conversation.

use yunling_domain::conversation::centre::LegRole;
use yunling_store::centre::surveys::CallSurvey;

use super::ConversationDetails;

impl ConversationDetails {
    /// Returns the seconds of the customer's call that were a survey, and so not talk time.
    pub(super) fn survey_s(&self) -> i64 {
        let Some(survey) = &self.survey else { return 0 };
        let mut legs = self.legs.iter();
        legs.find(|leg| leg.info.as_ref().is_some_and(|info| info.role == LegRole::Customer))
            .map_or(0, |customer| survey.excluded_s(customer.ended_at))
    }

    pub(super) fn call_survey(&self) -> Option<CallSurvey> {
        Some(CallSurvey {
            survey: self.survey.as_deref()?.clone(),
            started_at: self.legs[0].started_at,
            excluded_s: self.survey_s(),
        })
    }
}
