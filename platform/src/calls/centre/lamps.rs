//! What an agent's busy lamp shows. It follows the ACD, so the agent's type of phone is irrelevant.

use std::sync::Arc;

use yunling_app::ports::AgentRef;
use yunling_domain::centre::acd::Activity;
use yunling_domain::conversation::{CallStatus, Party};
use yunling_domain::{AccountId, ConversationId};
use yunling_switch_contract::{Lamp, NoLamp, PhoneId};

use crate::calls::ContactCentres;

impl ContactCentres {
    pub(crate) fn lamp(&self, agent: &PhoneId) -> Result<Lamp, NoLamp> {
        let (account, number) = (AccountId::new(Arc::clone(&agent.account)), &agent.user);
        let config = self.app.config();
        if config.account(&account).is_none_or(|found| !found.routing.agents.contains_key(number)) {
            return Err(NoLamp::Unknown);
        }
        // During a handover, the new owner shows the agents that it is waiting for as busy.
        if !self.owns_acd(&account) && !self.serves_agent(&account, number) {
            return Err(NoLamp::Unavailable);
        }
        let state = self.state(&account);
        let state = state.lock();
        let Some(view) = state.acd.agent(number) else { return Ok(Lamp::Idle) };
        let offered = state.streams.get(number).and_then(|stream| stream.offered_leg.as_ref());
        let is_offered = offered.is_some_and(|(id, _)| view.conversation.as_ref() == Some(id));
        Ok(match view.activity {
            Activity::Ringing if is_offered => Lamp::Ringing { pickup: format!("**{number}") },
            Activity::Ringing | Activity::Talking => Lamp::Busy,
            Activity::SignedOff | Activity::Ready | Activity::Paused | Activity::WrapUp => {
                Lamp::Idle
            }
        })
    }

    /// Tracks the leg that offers a call to an agent. The ACD's `Ringing` also covers the agent's own
    /// calls, which cannot be picked up.
    pub(crate) fn track_offered_leg(
        &self,
        agent: &AgentRef,
        leg: (ConversationId, Party),
        status: CallStatus,
    ) {
        self.with_agent_stream(agent, |stream| match status {
            CallStatus::Initiated => stream.offered_leg = Some(leg),
            CallStatus::Ringing => {}
            CallStatus::Answered | CallStatus::Completed => {
                stream.offered_leg.take_if(|offered| *offered == leg);
            }
        });
    }
}
