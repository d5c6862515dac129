//! Display names. Whatever has none, or has been deleted, is shown by its identifier.

use super::Routing;

impl Routing {
    pub fn queue_label<'a>(&'a self, queue: &'a str) -> &'a str {
        self.queues.get(queue).and_then(|queue| queue.title.as_deref()).unwrap_or(queue)
    }

    pub fn flow_label<'a>(&'a self, flow: &'a str) -> &'a str {
        self.flows.get(flow).and_then(|flow| flow.title.as_deref()).unwrap_or(flow)
    }

    pub fn step_label<'a>(&'a self, flow: &str, step: &'a str) -> &'a str {
        self.flows
            .get(flow)
            .and_then(|flow| flow.step_titles.get(step))
            .map_or(step, String::as_str)
    }

    pub fn schedule_label<'a>(&'a self, schedule: &'a str) -> &'a str {
        self.schedules.get(schedule).and_then(|found| found.title.as_deref()).unwrap_or(schedule)
    }

    /// Returns the agent's name and number, because names are not unique.
    pub fn agent_label(&self, number: &str) -> String {
        match self.agents.get(number).and_then(|agent| agent.name.as_deref()) {
            Some(name) => format!("{name} {number}"),
            None => number.to_owned(),
        }
    }
}
