//! The ACD's part in a *pickup*, where one agent (the *picker*) takes a call that rings another,
//! and in other calls to feature codes.

use std::sync::Arc;

use super::agent::RING_GUARD_MS;
use super::{Acd, Assignment};
use crate::centre::operation::Refused;
use crate::centre::{Name, PhoneType};
use crate::{ConversationId, Micros};

/// Each call to a feature code takes an RTP port.
const MAX_CODE_CALLS: u8 = 2;

/// A request to take a ringing call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pickup {
    pub picker: Name,
    /// `None` means any agent whom one of the picker's queues is ringing.
    pub colleague: Option<Name>,
    /// The picker's SIP phone is calling in, so it need not be rung.
    pub is_dialled_from_phone: bool,
}

impl Acd {
    /// Returns the conversations to try, the longest waiting first. Each decides for itself whether
    /// it can still be picked up.
    pub fn pickup_candidates(&self, pickup: &Pickup) -> Result<Vec<ConversationId>, Refused> {
        let (_, Assignment { agent: picker, .. }) = self.find_picker(pickup)?;
        if let Some(colleague) = &pickup.colleague {
            let calls = self.agent_index(colleague).map(|index| self.agents[index].calls.clone());
            return Ok(calls.unwrap_or_default());
        }
        let queues =
            self.queues.iter().filter(|queue| picker.queues.contains_key(&queue.config.name));
        let mut ringing: Vec<_> = queues
            .flat_map(|queue| queue.callers().filter(|entry| !entry.offered_agents.is_empty()))
            .collect();
        ringing.sort_by_key(|entry| entry.ticket.entered_at);
        Ok(ringing.into_iter().map(|entry| entry.id.clone()).collect())
    }

    /// Returns the picker's index and phone, if they can take a call. As with any call from the
    /// keypad, a SIP phone needs no sign-in.
    fn find_picker(&self, pickup: &Pickup) -> Result<(usize, Assignment), Refused> {
        let index = self.agent_index(&pickup.picker).ok_or(Refused::SignedOff)?;
        let picker = &self.agents[index];
        let phone = match pickup.is_dialled_from_phone {
            _ if !picker.calls.is_empty() => return Err(Refused::InCall),
            true => PhoneType::Sip,
            false if !picker.is_on_duty() => return Err(Refused::SignedOff),
            false => picker.view().phone.ok_or(Refused::NoPhone)?,
        };
        Ok((index, Assignment { agent: Arc::clone(&picker.config), phone }))
    }

    pub(super) fn reserve_picker(
        &mut self,
        id: &ConversationId,
        pickup: &Pickup,
        now: Micros,
    ) -> Result<Assignment, Refused> {
        let (index, assignment) = self.find_picker(pickup)?;
        self.agents[index].occupy(id, now, &mut self.effects);
        // Otherwise the queue would offer the call again once the colleague is released.
        if let Some((queue, entry)) = self.find_entry(id) {
            queue.entries[entry].offered_agents.push(Arc::clone(&pickup.picker));
        }
        Ok(assignment)
    }

    /// Stops queues from ringing a phone that is calling a feature code, without changing its
    /// agent's activity. Returns false if the agent has too many such calls.
    pub fn start_code_call(&mut self, number: &str) -> bool {
        self.with_agent(number, |agent, _| {
            let is_allowed = agent.code_calls < MAX_CODE_CALLS;
            agent.code_calls += u8::from(is_allowed);
            is_allowed
        })
        .unwrap_or(false)
    }

    pub fn end_code_call(&mut self, number: &str, now: Micros) {
        self.with_agent(number, |agent, _| {
            agent.code_calls = agent.code_calls.saturating_sub(1);
            agent.ring_from = now.plus_ms(RING_GUARD_MS);
        });
    }
}
