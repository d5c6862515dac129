//! Calls that are not answered: the reason that agents are given, and where a *direct call*, one
//! that is addressed to an agent and not to a queue, goes next.

use super::Centre;
use super::members::{HungUpBy, Member, MemberRole};
use crate::centre::fail_reason::FailReason;
use crate::centre::ivr::Ivr;
use crate::centre::{Destination, Name, PhoneType};
use crate::conversation::HangUpReason;
use crate::conversation::core::Core;

/// The routed party's attempts to reach a person, since its last key or conversation.
#[derive(Debug, Default)]
pub(super) struct Unanswered {
    /// The agent to whom the current direct call is addressed.
    pub(super) called_agent: Option<Name>,
    /// See [`crate::centre::Routing::next_after_unanswered`].
    pub(super) tried_agents: Vec<Name>,
    /// Why the last destination was not reached.
    pub(super) reason: Option<FailReason>,
}

impl Centre {
    /// A flow step's `otherwise` takes precedence over the agent's `when_unanswered`.
    pub(super) fn on_direct_call_failed(&mut self, reason: FailReason, core: &mut Core) {
        if self.reconnection.is_some() {
            return self.queue_at_head(core);
        }
        self.unanswered.reason = Some(reason);
        let has_otherwise = self.ivr.as_ref().is_some_and(Ivr::has_otherwise);
        let Unanswered { called_agent, tried_agents, .. } = &mut *self.unanswered;
        let next = called_agent
            .take()
            .filter(|_| !has_otherwise)
            .and_then(|agent| self.context.routing.next_after_unanswered(&agent, tried_agents));
        // The colleague who covers for the agent may be the caller.
        let mut callers = self.members.iter().filter_map(Member::agent).map(Destination::Agent);
        match next.filter(|next| callers.all(|caller| caller != *next)) {
            Some(next) => {
                self.ivr = None;
                self.route_to(next, None, core);
            }
            None => self.fall_back(core),
        }
    }

    /// Explains why a member who is leaving for `reason` was never bridged.
    pub(super) fn fail_reason(
        &self,
        member: &Member,
        reason: HangUpReason,
        core: &Core,
    ) -> FailReason {
        let party = member.reported_call.as_ref().map_or(member.party, |call| call.party);
        let is_on_trunk = self.legs[usize::from(party.0)].endpoint == PhoneType::Pstn;
        match (&member.role, core.leg(party).and_then(|leg| leg.outcome())) {
            (MemberRole::CallingAgent, _) => self.unanswered.reason.unwrap_or(reason.into()),
            (_, Some(outcome)) => FailReason::of_leg(&outcome, is_on_trunk),
            (MemberRole::Owner, None) => reason.into(),
            _ if member.hung_up_by == Some(HungUpBy::Agent) => FailReason::Declined,
            _ => reason.into(),
        }
    }
}
