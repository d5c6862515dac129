use std::collections::BTreeMap;

use yunling_domain::centre::choose;

use super::flow_paths::{self, Edge};
use super::flow_steps::{
    AskStep, ChooseStep, CollectStep, HangUpStep, HoursStep, MenuStep, PlayStep, QueueStep,
    RateStep, StreamStep, TransferStep, VoicemailStep,
};
use super::say;
use crate::config::documents::document::Reference;
use crate::config::documents::schema::document;
use crate::config::documents::{Document, Name, ResourceKind, SayDoc, Sid};
use crate::config::yaml::{FieldPath, Parsed, Text};

document! {
    /// An IVR flow: linked steps that handle a call before it reaches an agent.
    pub struct FlowDoc {
        /// The name.
        pub name: Parsed<Name>,
        /// A display name.
        pub title: Option<Parsed<Text<128>>>,
        /// The application whose media library has the audio files. Required if the flow plays any.
        pub application: Option<Parsed<Sid>>,
        /// The first step.
        pub start: Parsed<Name>,
        /// The steps by name.
        pub steps: BTreeMap<Parsed<Name>, StepDoc>,
    }
}

document! {
    /// A step. Set exactly one field besides `title`.
    #[derive(Default)]
    pub struct StepDoc {
        /// A display name.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub title: Option<Parsed<Text<128>>>,
        /// Plays a message.
        pub play: Option<PlayStep>,
        /// Lets the caller choose an option by key.
        pub menu: Option<MenuStep>,
        /// Collects digits, such as a customer number or postal code.
        pub collect: Option<CollectStep>,
        /// Branches on business hours.
        pub hours: Option<HoursStep>,
        /// Branches on a call variable.
        pub choose: Option<ChooseStep>,
        /// Sends an HTTP request to your backend.
        pub ask: Option<AskStep>,
        /// Connects the call to a WebSocket, such as a voice agent.
        pub stream: Option<StreamStep>,
        /// Puts the caller in a queue.
        pub queue: Option<QueueStep>,
        /// Transfers the call.
        pub transfer: Option<TransferStep>,
        /// Records a voicemail.
        pub voicemail: Option<VoicemailStep>,
        /// Ends the call.
        pub hang_up: Option<HangUpStep>,
        /// Stores the customer's satisfaction score.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub rate: Option<RateStep>,
    }
}

impl StepDoc {
    /// Returns the step's outgoing edges, by field.
    fn edges(&self) -> Vec<(FieldPath, Edge<'_>)> {
        let mut edges = Vec::new();
        let root = FieldPath::root();
        // Edges that are followed even if the caller does nothing.
        let mut automatic = |step: &str, field: &str, to| {
            edges.push((root.key(step).key(field), Edge::Automatic(to)));
        };
        if let Some(PlayStep { next, .. }) = &self.play {
            automatic("play", "next", next);
        }
        if let Some(RateStep { next, .. }) = &self.rate {
            automatic("rate", "next", next);
        }
        if let Some(MenuStep { otherwise, .. }) = &self.menu {
            automatic("menu", "otherwise", otherwise);
        }
        if let Some(CollectStep { otherwise, .. }) = &self.collect {
            automatic("collect", "otherwise", otherwise);
        }
        if let Some(HoursStep { open, closed, holiday, .. }) = &self.hours {
            automatic("hours", "open", open);
            automatic("hours", "closed", closed);
            holiday.iter().for_each(|holiday| automatic("hours", "holiday", holiday));
        }
        if let Some(ChooseStep { cases, otherwise, .. }) = &self.choose {
            automatic("choose", "otherwise", otherwise);
            cases.values().for_each(|to| automatic("choose", "cases", to));
        }
        if let Some(AskStep { next, otherwise, .. }) = &self.ask {
            automatic("ask", "otherwise", otherwise);
            next.iter().for_each(|to| automatic("ask", "next", to));
        }
        if let Some(StreamStep { next, otherwise, listen_only, .. }) = &self.stream {
            automatic("stream", "otherwise", otherwise);
            let immediate = next.iter().filter(|_| *listen_only == Some(true));
            immediate.for_each(|to| automatic("stream", "next", to));
        }
        let mut interactive = |step: &str, field: &str, to| {
            edges.push((root.key(step).key(field), Edge::Interactive(to)));
        };
        if let Some(MenuStep { keys, .. }) = &self.menu {
            keys.values().for_each(|to| interactive("menu", "keys", to));
        }
        if let Some(CollectStep { next, .. }) = &self.collect {
            interactive("collect", "next", next);
        }
        if let Some(StreamStep { next, listen_only: None | Some(false), .. }) = &self.stream {
            next.iter().for_each(|to| interactive("stream", "next", to));
        }
        if let Some(QueueStep { otherwise: Some(to), .. }) = &self.queue {
            interactive("queue", "otherwise", to);
        }
        if let Some(TransferStep { otherwise: Some(to), .. }) = &self.transfer {
            interactive("transfer", "otherwise", to);
        }
        if let Some(VoicemailStep { next: Some(to), .. }) = &self.voicemail {
            interactive("voicemail", "next", to);
        }
        edges
    }

    /// Returns the step's prompts, by field.
    fn prompts(&self) -> Vec<(FieldPath, &[SayDoc])> {
        let at = |step: &str, field: &str| FieldPath::root().key(step).key(field);
        let menu = self.menu.iter().flat_map(|menu| {
            let wrong_key =
                menu.wrong_key.iter().map(|say| (at("menu", "wrong_key"), say.as_slice()));
            wrong_key.chain([(at("menu", "say"), menu.say.as_slice())])
        });
        let play = self.play.iter().map(|play| (at("play", "say"), play.say.as_slice()));
        let collect = self.collect.iter().map(|step| (at("collect", "say"), step.say.as_slice()));
        let voicemail =
            self.voicemail.iter().map(|step| (at("voicemail", "say"), step.say.as_slice()));
        let goodbye = self.hang_up.iter().filter_map(|step| step.say.as_deref());
        let goodbye = goodbye.map(|say| (at("hang_up", "say"), say));
        play.chain(menu).chain(collect).chain(voicemail).chain(goodbye).collect()
    }

    fn has_exactly_one_action(&self) -> bool {
        let Self {
            title: _,
            play,
            menu,
            collect,
            hours,
            choose,
            ask,
            stream,
            queue,
            transfer,
            voicemail,
            hang_up,
            rate,
        } = self;
        let given = [
            play.is_some(),
            menu.is_some(),
            collect.is_some(),
            hours.is_some(),
            choose.is_some(),
            ask.is_some(),
            stream.is_some(),
            queue.is_some(),
            transfer.is_some(),
            voicemail.is_some(),
            hang_up.is_some(),
            rate.is_some(),
        ];
        given.into_iter().filter(|given| *given).count() == 1
    }

    /// Returns the inconsistencies within the step itself.
    fn problems(&self) -> Vec<(FieldPath, String)> {
        let root = FieldPath::root();
        let mut problems = Vec::new();
        if !self.has_exactly_one_action() {
            let expected = "expected one of play, menu, collect, hours, choose, ask, stream, queue, transfer, voicemail, rate and hang_up";
            problems.push((root.clone(), expected.to_owned()));
        }
        problems.extend(self.prompts().iter().flat_map(|(at, say)| say::problems(at, say)));
        if self.menu.as_ref().is_some_and(|menu| menu.keys.is_empty()) {
            problems.push((root.key("menu").key("keys"), "expected at least one key".to_owned()));
        }
        if self.ask.as_ref().is_some_and(|ask| ask.next.is_empty()) {
            problems.push((root.key("ask").key("next"), "expected at least one step".to_owned()));
        }
        if let Some(StreamStep { next, parameters, .. }) = &self.stream {
            let at = root.key("stream");
            if next.is_empty() {
                problems.push((at.key("next"), "expected at least one step".to_owned()));
            }
            if parameters.as_ref().is_some_and(|parameters| parameters.len() > 64) {
                problems.push((at.key("parameters"), "expected at most 64 parameters".to_owned()));
            }
        }
        if let Some(CollectStep { min_digits: Some(min), max_digits: Some(max), .. }) =
            &self.collect
            && min.get() > max.get()
        {
            let at = root.key("collect").key("max_digits");
            problems.push((at, "expected at least min_digits".to_owned()));
        }
        let to = root.key("transfer").key("to");
        problems.extend(self.transfer.iter().filter_map(|step| step.to.problem(&to)));
        problems
    }

    fn references(&self, library: &str) -> Vec<(FieldPath, Reference)> {
        let at = |step: &str, field: &str| FieldPath::root().key(step).key(field);
        let hours = self.hours.iter().map(|step| {
            (at("hours", "schedule"), (ResourceKind::Schedule, step.schedule.to_string()))
        });
        let queue = self
            .queue
            .iter()
            .map(|step| (at("queue", "queue"), (ResourceKind::Queue, step.queue.to_string())));
        let transfer = self
            .transfer
            .iter()
            .filter_map(|step| Some((at("transfer", "to"), step.to.reference()?)));
        let audio_files = self.prompts().into_iter().flat_map(|(at, say)| {
            say::audio_files(say).map(move |audio_file| {
                (at.clone(), (ResourceKind::Media, format!("{library}/{audio_file}")))
            })
        });
        audio_files.chain(hours).chain(queue).chain(transfer).collect()
    }
}

impl FlowDoc {
    /// Returns the queues and transfer targets that a call reaches without waiting or input, by
    /// step.
    pub(crate) fn immediate_hops(&self) -> Vec<(Option<String>, Reference)> {
        let pass_through = self.steps.iter().filter(|(_, step)| {
            step.play.is_some()
                || step.hours.is_some()
                || step.choose.is_some()
                || step.ask.is_some()
                || step.rate.is_some()
                || step.stream.as_ref().is_some_and(|step| step.listen_only == Some(true))
        });
        let edges = pass_through.map(|(name, step)| (name.as_str(), step.edges())).collect();
        let reached = flow_paths::reachable(self.start.as_str(), &edges);
        let steps = self.steps.iter().filter(|(name, _)| reached.contains(name.as_str()));
        steps
            .filter_map(|(name, step)| {
                let to = match &step.queue {
                    Some(step) => (ResourceKind::Queue, step.queue.to_string()),
                    None => step.transfer.as_ref()?.to.hop()?,
                };
                Some((Some(name.to_string()), to))
            })
            .collect()
    }

    /// Returns the resources that the flow depends on, with the fields that name them.
    pub(crate) fn references_by_field(&self) -> Vec<(FieldPath, Reference)> {
        let (root, library) =
            (FieldPath::root(), self.application.as_ref().map_or("", |sid| sid.as_str()));
        let application = self
            .application
            .iter()
            .map(|sid| (root.key("application"), (ResourceKind::Application, sid.to_string())));
        let steps = self.steps.iter().flat_map(|(name, step)| {
            let at = root.key("steps").key(name.as_str());
            step.references(library).into_iter().map(move |(field, to)| (at.join(&field), to))
        });
        steps.chain(application).collect()
    }

    fn audio_files(&self) -> impl Iterator<Item = &str> {
        let prompts = self.steps.values().flat_map(StepDoc::prompts);
        prompts.flat_map(|(_, say)| say::audio_files(say))
    }
}

impl Document for FlowDoc {
    const KIND: ResourceKind = ResourceKind::Flow;
    const KEY_FIELD: &'static str = "name";

    fn name(&self) -> String {
        self.name.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        let steps = FieldPath::root().key("steps");
        let mut problems = Vec::new();
        for (name, step) in &self.steps {
            let at = steps.key(name.as_str());
            problems.extend(
                step.problems().into_iter().map(|(field, problem)| (at.join(&field), problem)),
            );
        }
        let edges = self.steps.iter().map(|(name, step)| (name.as_str(), step.edges())).collect();
        problems.extend(flow_paths::problems(self.start.as_str(), &edges));
        if self.application.is_none() && self.audio_files().next().is_some() {
            let at = FieldPath::root().key("application");
            problems.push((at, "is required because a step plays an audio file".to_owned()));
        }
        problems
    }

    fn mistakes(&self) -> Vec<(FieldPath, String)> {
        let mut mistakes = Vec::new();
        for (name, step) in &self.steps {
            let at = FieldPath::root().key("steps").key(name.as_str());
            let texts = step.prompts().into_iter();
            mistakes.extend(texts.flat_map(|(field, say)| say::mistakes(&at.join(&field), say)));
            let cases =
                step.choose.iter().flat_map(|step| choose::problems(step.by.as_str(), &step.cases));
            mistakes.extend(cases.map(|problem| (at.key("choose").key("cases"), problem)));
        }
        mistakes
    }

    fn references(&self) -> Vec<Reference> {
        self.references_by_field().into_iter().map(|(_, reference)| reference).collect()
    }
}
