//! The satisfaction survey. It is *offered* when the last agent hangs up and the queue sends the
//! customer to its `survey` flow, or when the customer enters any flow that has a `rate` step.

use serde::{Deserialize, Serialize};

use super::members::Member;
use super::{Centre, LegRole};
use crate::centre::{Destination, Name};
use crate::conversation::core::Core;
use crate::conversation::leg::Leg;
use crate::event::EventBody;
use crate::records::survey::{Rating, Survey};

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SurveyState {
    record: Survey,
    /// The `survey` flow of the queue that connected the customer.
    flow: Option<Name>,
    follows_hang_up: bool,
}

impl SurveyState {
    /// Returns the survey if it was offered, or if the call's queue would have offered it.
    pub(super) fn result(&self) -> Option<Box<Survey>> {
        let is_relevant = self.flow.is_some() || self.record.offered_at.is_some();
        is_relevant.then(|| Box::new(self.record.clone()))
    }

    /// Whether the last agent has hung up, so that only the survey is left.
    pub(super) fn follows_last_agent(&self) -> bool {
        self.follows_hang_up && self.record.reconnected_at.is_none()
    }

    /// Whether the call has had its one survey. Passing through a flow in which rating is only one
    /// of the options does not use it up.
    fn is_used(&self) -> bool {
        self.follows_hang_up || self.record.rating.is_some()
    }
}

impl Centre {
    /// False for an agent's internal call or second line.
    fn is_routing_outside_customer(&self) -> bool {
        self.legs[usize::from(self.routed_party().0)].role == LegRole::Customer
    }

    /// Keeps track of the agent and queue that a rating would be about.
    pub(super) fn update_survey(&mut self) {
        let owner = self.owner().filter(|owner| owner.is_bridged);
        let Some(owner) = owner.filter(|_| self.is_routing_outside_customer()) else { return };
        if !self.survey.is_used() {
            let Some(agent) = owner.agent() else {
                self.survey.record.offered_at = None;
                return;
            };
            let queue = self.active_customer_visit().map(|visit| &visit.queue);
            let flow = queue.and_then(|queue| queue.survey.clone());
            let queue = queue.map(|queue| Name::clone(&queue.name));
            self.survey.record = Survey { agent: Some(agent), queue, ..Survey::default() };
            self.survey.flow = flow;
        } else if self.survey.record.reconnected_at.is_none() {
            self.survey.record.reconnected_at = Some(self.context.now);
            // The earlier agent's hang-up did not end the call after all.
            self.ending = None;
        }
    }

    /// Sends the customer to the queue's survey after `owner` has hung up, or else ends the call.
    pub(super) fn survey_or_end_after(&mut self, owner: &Member, core: &mut Core) {
        let is_due = !self.survey.is_used()
            && owner.agent().is_some()
            && !core.leg(owner.party).is_some_and(Leg::is_lost)
            && self.is_routing_outside_customer();
        let flow = self.survey.flow.clone().map(Destination::Flow);
        let Some(flow) = flow.filter(|flow| is_due && self.context.routing.contains(flow)) else {
            return self.end_after(owner.party, core);
        };
        // The record says that the agent hung up, however the survey ends.
        self.set_ending_after(owner.party, core);
        self.disconnect_other_parties(core);
        core.stop_recording();
        (self.survey.follows_hang_up, self.hops) = (true, 0);
        self.offer_survey(core);
        self.route_to(flow, None, core);
    }

    fn offer_survey(&mut self, core: &mut Core) {
        if self.survey.record.offered_at.is_none() {
            self.survey.record.offered_at = Some(self.context.now);
            core.log_event(EventBody::SurveyOffered);
        }
    }

    /// Logs an event of a flow, and applies it to the survey. Only the first rating counts.
    pub(super) fn on_flow_event(&mut self, event: EventBody, core: &mut Core) {
        let Survey { rating, reconnected_at, .. } = &self.survey.record;
        let is_open =
            rating.is_none() && reconnected_at.is_none() && self.is_routing_outside_customer();
        let flows = &self.context.routing.flows;
        match &event {
            EventBody::FlowStep { flow, .. }
                if is_open && flows.get(flow).is_some_and(|flow| flow.has_rate_step()) =>
            {
                self.offer_survey(core)
            }
            EventBody::Rated { .. } if !is_open => return,
            EventBody::Rated { score, label } => {
                self.survey.record.rating = Some(Rating { score: *score, label: label.clone() })
            }
            _ => {}
        }
        core.log_event(event);
    }
}
