//! Everything that an account's flows and queues can say.

use crate::campaign::ContentTemplate;
use crate::centre::{Routing, Say, Step};

impl Routing {
    /// Every item of every message, in no particular order.
    pub fn said(&self) -> impl Iterator<Item = &ContentTemplate> {
        let mut all: Vec<&Say> = Vec::new();
        for step in self.flows.values().flat_map(|flow| flow.steps.values()) {
            if let Step::Menu { say, wrong_key, .. } = step {
                all.extend([say, wrong_key]);
            } else if let Step::Play { say, .. }
            | Step::Collect { say, .. }
            | Step::Voicemail { say, .. }
            | Step::HangUp { say } = step
            {
                all.push(say);
            }
        }
        for queue in self.queues.values() {
            all.extend([&queue.welcome, &queue.agent_hears]);
            all.extend(queue.announcements.iter().map(|announcement| &announcement.say));
            all.extend(queue.call_back.iter().map(|offer| &offer.say));
        }
        all.into_iter().flatten()
    }
}
