//! The stored outcome of an inbound conversation.

use yunling_domain::callback::duration_s;
use yunling_domain::conversation::Summary;
use yunling_domain::conversation::centre::LegRole;
use yunling_domain::event::ConversationEvent;
use yunling_domain::records::inbound_outcome::{InboundEnd, classify};
use yunling_domain::records::interruption::lost_talk_s;
use yunling_store::cdrs::inbound_calls::InboundCall;

use super::{ConversationDetails, LegRecord};

impl ConversationDetails {
    /// Whether a customer called an inbound number.
    pub fn is_inbound(&self) -> bool {
        self.legs[0].info.as_ref().is_some_and(|info| info.is_inbound && info.agent.is_none())
    }

    /// Returns what became of the call, if it is inbound.
    pub fn inbound_call(&self, events: &[ConversationEvent]) -> Option<InboundCall> {
        let Summary::MultiLeg { ending, hangup_reason } = self.summary else { return None };
        let caller = &self.legs[0];
        let queue = caller.info.as_ref().filter(|_| self.is_inbound())?.queue.as_deref();
        let is_handler =
            |leg: &&LegRecord| leg.info.as_ref().is_some_and(|info| info.role == LegRole::Handler);
        let handlers: Vec<&LegRecord> = self.legs.iter().filter(is_handler).collect();
        let end = InboundEnd {
            reached_person: !handlers.is_empty(),
            has_recording: self.recording.is_some(),
            queue,
            by: ending.by,
            hangup_reason,
        };
        let route = classify(&end, events.iter().map(|event| &event.body));
        let (flow, step) =
            route.last_step.map(|(flow, step)| (flow.to_string(), step.to_string())).unzip();
        // A crash loses the time of the bridge.
        let answered_at = handlers.first().and_then(|leg| self.bridged_at.or(leg.answered_at));
        let agent = handlers.iter().find_map(|leg| leg.info.as_ref()?.agent.as_deref());
        Some(InboundCall {
            conversation: self.attempt.queued.conversation_id.clone(),
            started_at: caller.started_at,
            ended_at: caller.ended_at,
            customer: caller.caller_id.clone(),
            hotline: caller.number.clone(),
            is_masked: self.is_masked,
            outcome: route.outcome,
            queue: queue.map(str::to_owned),
            agent: agent.map(str::to_owned),
            flow,
            step,
            wait_ms: route.wait_ms,
            talk_s: (duration_s(answered_at, caller.ended_at)
                - self.survey_s()
                - lost_talk_s(events, caller.ended_at))
            .max(0),
        })
    }
}
