//! Maps PSTN numbers to agents (RESOLUTIONS, click-to-dial from a CRM page: an agent who is
//! "offline on duty" is reached on the bound number).

use std::collections::HashMap;

use crate::config::documents::{AgentDoc, AgentNumber};

/// An account's agents, keyed by `pstn_number` in stored form.
#[derive(Debug, Default)]
pub struct AgentPhones(HashMap<String, Vec<AgentNumber>>);

impl AgentPhones {
    pub(super) fn add(&mut self, agent: AgentDoc) {
        if let Some(phone) = agent.pstn_number {
            self.0.entry(phone.0.0.stored()).or_default().push(agent.number.0);
        }
    }

    /// Returns the agent at a stored number. Returns `None` if several agents share it, because a
    /// guess could attribute calls to the wrong agent.
    pub fn agent_at(&self, number: &str) -> Option<&AgentNumber> {
        match self.0.get(number)?.as_slice() {
            [only] => Some(only),
            _ => None,
        }
    }
}
