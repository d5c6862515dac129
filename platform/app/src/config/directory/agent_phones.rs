//! Whose plain telephone a number is (RESOLUTIONS, click-to-dial from a CRM page: an agent who is
//! "offline on duty" is reached on its bound number).

use crate::config::documents::{AgentDoc, AgentNumber};
use std::collections::HashMap;

/// The agents of one account by their `pstn_number`, as numbers are stored.
#[derive(Debug, Default)]
pub struct AgentPhones(HashMap<String, Vec<AgentNumber>>);

impl AgentPhones {
    pub(super) fn add(&mut self, agent: AgentDoc) {
        if let Some(phone) = agent.pstn_number {
            self.0.entry(phone.0.0.stored()).or_default().push(agent.number.0);
        }
    }

    /// The agent who answers at a stored number. Nobody where several share it: a guess would put one's
    /// calls into another's records.
    pub fn agent_at(&self, number: &str) -> Option<&AgentNumber> {
        match self.0.get(number)?.as_slice() {
            [only] => Some(only),
            _ => None,
        }
    }
}
