//! Lists the prompts of an account's flows and queues, for synthesis in advance and for review.

use crate::Lang;
use crate::campaign::{ContentTemplate, Variables};
use crate::centre::{Flow, PromptTemplate, Queue, Routing, Step};
use crate::contents::{Content, check_text_total};

fn step_items(step: &Step) -> impl Iterator<Item = &ContentTemplate> {
    let all: Vec<&PromptTemplate> = match step {
        Step::Menu { say, wrong_key, .. } => vec![say, wrong_key],
        Step::Play { say, .. }
        | Step::Collect { say, .. }
        | Step::Voicemail { say, .. }
        | Step::HangUp { say } => vec![say],
        Step::Hours { .. }
        | Step::Choose { .. }
        | Step::Ask { .. }
        | Step::Rate { .. }
        | Step::Stream { .. }
        | Step::Queue { .. }
        | Step::Transfer { .. } => Vec::new(),
    };
    all.into_iter().flatten()
}

impl Routing {
    /// Returns every item of every prompt, in no particular order.
    pub fn prompt_items(&self) -> impl Iterator<Item = &ContentTemplate> {
        let queues = self.queues.values().flat_map(|queue| queue.prompt_items());
        queues.chain(self.flows.values().flat_map(|flow| flow.prompt_items()))
    }
}

impl Queue {
    pub fn prompt_items(&self) -> impl Iterator<Item = &ContentTemplate> {
        let mut all = vec![&self.welcome, &self.agent_hears];
        all.extend(self.announcements.iter().map(|announcement| &announcement.say));
        all.extend(self.call_back.iter().map(|offer| &offer.say));
        all.into_iter().flatten()
    }
}

impl Flow {
    pub fn prompt_items(&self) -> impl Iterator<Item = &ContentTemplate> {
        self.steps.values().flat_map(step_items)
    }

    pub fn has_two_way_stream(&self) -> bool {
        self.steps.values().any(|step| matches!(step, Step::Stream { listen_only: false, .. }))
    }

    /// Returns the texts that `variables` can fill, up to the length limit of one message. The
    /// first step's texts come first, and fixed texts last.
    pub fn texts(&self, variables: &Variables) -> Vec<(Content, Lang)> {
        let mut items = Vec::new();
        for (name, step) in &self.steps {
            let texts = step_items(step).filter(|item| item.kind == "text");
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
