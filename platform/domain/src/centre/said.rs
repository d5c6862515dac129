//! What an account's flows and queues can say, for synthesising it ahead.

use crate::Lang;
use crate::campaign::{ContentTemplate, Variables};
use crate::centre::{Flow, Routing, Say, Step};
use crate::contents::{Content, check_text_total};

fn said_by(step: &Step) -> impl Iterator<Item = &ContentTemplate> {
    let all: Vec<&Say> = match step {
        Step::Menu { say, wrong_key, .. } => vec![say, wrong_key],
        Step::Play { say, .. }
        | Step::Collect { say, .. }
        | Step::Voicemail { say, .. }
        | Step::HangUp { say } => vec![say],
        Step::Hours { .. }
        | Step::Choose { .. }
        | Step::Ask { .. }
        | Step::Stream { .. }
        | Step::Queue { .. }
        | Step::Transfer { .. } => Vec::new(),
    };
    all.into_iter().flatten()
}

impl Routing {
    /// Every item of every message, in no particular order.
    pub fn said(&self) -> impl Iterator<Item = &ContentTemplate> {
        let mut all: Vec<&Say> = Vec::new();
        for queue in self.queues.values() {
            all.extend([&queue.welcome, &queue.agent_hears]);
            all.extend(queue.announcements.iter().map(|announcement| &announcement.say));
            all.extend(queue.call_back.iter().map(|offer| &offer.say));
        }
        let steps = self.flows.values().flat_map(|flow| flow.steps.values());
        all.into_iter().flatten().chain(steps.flat_map(said_by))
    }
}

impl Flow {
    /// The texts that these variables complete, up to the limit of one message. The first step's
    /// come first, and fixed ones last.
    pub fn texts(&self, variables: &Variables) -> Vec<(Content, Lang)> {
        let mut items = Vec::new();
        for (name, step) in &self.steps {
            let texts = said_by(step).filter(|item| item.kind == "text");
            items.extend(texts.map(|item| (*name != self.start, item)));
        }
        items.sort_by_key(|(is_later, item)| (*is_later, !item.content.contains('{')));
        let mut texts: Vec<_> =
            items.into_iter().filter_map(|(_, item)| item.fill(0, variables).ok()).collect();
        if let Err((index, _)) = check_text_total(&texts) {
            texts.truncate(index);
        }
        texts
    }
}
