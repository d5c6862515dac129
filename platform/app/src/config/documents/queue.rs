use super::described::document;
use super::document::{Reference, wrong};
use super::{DestinationDoc, Document, MediaName, Name, ResourceKind, SayDoc, Sid, Within, say};
use crate::config::yaml::{FieldPath, Parsed, Text};
use std::collections::BTreeMap;

document! {
    /// Where callers wait for an agent. Who takes its calls stands with the agents.
    pub struct QueueDoc {
        /// Its name.
        pub name: Parsed<Name>,
        /// For people.
        pub title: Option<Parsed<Text<128>>>,
        /// In whose media library its recordings lie; needed where it names one.
        pub application: Option<Parsed<Sid>>,
        /// Whom it asks first among those who are free; absent: who has been idle for longest.
        pub strategy: Option<QueueStrategy>,
        /// Where an agent takes calls of several queues: those of the higher number first; absent: 5.
        pub priority: Option<Within<1, 10>>,
        /// What an agent has to know, each with how well at least.
        pub skills: Option<BTreeMap<Parsed<Name>, Within<1, 10>>>,
        /// After how long any agent of the queue will do, whatever he knows, seconds; absent: never.
        pub any_skill_after_s: Option<Within<0, 86_400>>,
        /// Whoever talked to an agent so many days ago or less gets the same one, if he is free; absent:
        /// whoever is free.
        pub same_agent_days: Option<Within<1, 365>>,
        /// How long an agent's telephone rings before the next one is asked, seconds; absent: 20.
        pub ring_s: Option<Within<5, 120>>,
        /// After so many calls that an agent did not answer he is paused; absent: 1.
        pub pause_after_missed: Option<Within<1, 100>>,
        /// What callers hear first, before they wait.
        pub welcome: Option<Vec<SayDoc>>,
        /// What they hear while they wait: a recording, over and over; absent: a ringing tone.
        pub music: Option<Parsed<MediaName>>,
        /// What is said in between.
        pub announcements: Option<Vec<AnnouncementDoc>>,
        /// What the agent hears before he is connected, so that he knows what for.
        pub agent_hears: Option<Vec<SayDoc>>,
        /// Callers who wait at once; one more goes to `when_full`. Absent: no limit.
        pub max_waiting: Option<Within<1, 100_000>>,
        /// Where callers go whom it cannot take; absent: they are told and hung up on.
        pub when_full: Option<DestinationDoc>,
        /// How long somebody waits at most, seconds; then he goes to `when_late`. Absent: no limit.
        pub max_wait_s: Option<Within<1, 86_400>>,
        /// Where callers go who have waited too long; absent: they are told and hung up on.
        pub when_late: Option<DestinationDoc>,
        /// Where callers go while no agent of the queue is on duty; absent: they wait.
        pub when_nobody: Option<DestinationDoc>,
        /// When it takes calls; absent: always.
        pub schedule: Option<Parsed<Name>>,
        /// Where callers go outside of the schedule; absent: they are told and hung up on.
        pub when_closed: Option<DestinationDoc>,
        /// Offers to call back instead of waiting on; absent: no offer.
        pub call_back: Option<CallBackDoc>,
        /// What it is measured by; absent: 80 % within 20 s.
        pub service_level: Option<ServiceLevelDoc>,
        /// How long an agent has for the rest of the work after a call before the next one comes,
        /// seconds; absent: 0.
        pub wrap_up_s: Option<Within<0, 3_600>>,
        /// What an agent can say of how a call went; absent: he is not asked.
        pub dispositions: Option<Vec<Parsed<Text<64>>>>,
        /// Whether calls are recorded; absent: yes.
        pub record: Option<bool>,
    }
}

document! {
    /// Whom a queue asks first among those who are free and know enough.
    pub enum QueueStrategy {
        /// Who has been idle for longest.
        LongestIdle,
        /// One after the other.
        RoundRobin,
        /// Who has had the fewest calls today.
        FewestCalls,
        /// Who knows best what is asked for.
        BestSkilled,
        /// All at once; who answers first gets it.
        RingAll,
    }
}

document! {
    /// Something that waiting callers are told. `{position}` is their place, `{wait_min}` how long it
    /// will take by what it took lately.
    pub struct AnnouncementDoc {
        /// What is said.
        pub say: Vec<SayDoc>,
        /// For the first time after so many seconds; absent: 30.
        pub after_s: Option<Within<0, 3_600>>,
        /// Again after so many seconds each; absent: once.
        pub every_s: Option<Within<10, 3_600>>,
    }
}

document! {
    /// An offer to call back: the caller keeps his place and may hang up.
    pub struct CallBackDoc {
        /// After how long it is made, seconds.
        pub after_s: Within<0, 3_600>,
        /// The offer; it names the key.
        pub say: Vec<SayDoc>,
        /// The key that takes it: `0` to `9`, `*` or `#`.
        pub key: Parsed<PressedKey>,
    }
}

document! {
    /// So many percent of the callers are to be answered within so many seconds.
    pub struct ServiceLevelDoc {
        /// Percent.
        pub percent: Within<1, 100>,
        /// Seconds.
        pub within_s: Within<1, 3_600>,
    }
}

/// A key of a telephone: `0` to `9`, `*` or `#`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct PressedKey(pub char);

impl std::str::FromStr for PressedKey {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut chars = text.chars();
        match (chars.next(), chars.next()) {
            (Some(key @ ('0'..='9' | '*' | '#')), None) => Ok(Self(key)),
            _ => Err(format!("expected a key: 0 to 9, * or #, found {text:?}")),
        }
    }
}

impl std::fmt::Display for PressedKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}", self.0)
    }
}

impl QueueDoc {
    /// Everything that is said, with its place.
    fn said(&self) -> Vec<(FieldPath, &[SayDoc])> {
        let root = FieldPath::root();
        let announcements = self.announcements.iter().flatten().enumerate().map(|(index, one)| {
            (root.key("announcements").index(index).key("say"), one.say.as_slice())
        });
        let call_back =
            self.call_back.iter().map(|offer| (root.key("call_back").key("say"), &*offer.say));
        let whole = [("welcome", &self.welcome), ("agent_hears", &self.agent_hears)];
        let whole =
            whole.into_iter().filter_map(|(field, say)| Some((root.key(field), say.as_deref()?)));
        whole.chain(announcements).chain(call_back).collect()
    }

    fn voices(&self) -> impl Iterator<Item = &str> {
        let said = self.said().into_iter().flat_map(|(_, say)| say::voices(say));
        said.chain(self.music.iter().map(|music| music.as_str()))
    }

    fn destinations(&self) -> impl Iterator<Item = (&'static str, &DestinationDoc)> {
        [
            ("when_full", &self.when_full),
            ("when_late", &self.when_late),
            ("when_nobody", &self.when_nobody),
            ("when_closed", &self.when_closed),
        ]
        .into_iter()
        .filter_map(|(field, to)| Some((field, to.as_ref()?)))
    }
}

impl Document for QueueDoc {
    const KIND: ResourceKind = ResourceKind::Queue;
    const NAMED_BY: &'static str = "name";

    fn name(&self) -> String {
        self.name.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        let mut problems: Vec<_> =
            self.said().iter().flat_map(|(at, say)| say::problems(at, say)).collect();
        for (field, to) in self.destinations() {
            problems.extend(to.problem(&FieldPath::root().key(field)));
            if to.queue.as_ref() == Some(&self.name) {
                problems.push(wrong(field, "it leads back to this queue"));
            }
        }
        for (needed, is_there, field) in [
            (self.when_closed.is_some(), self.schedule.is_some(), "schedule"),
            (self.when_full.is_some(), self.max_waiting.is_some(), "max_waiting"),
            (self.when_late.is_some(), self.max_wait_s.is_some(), "max_wait_s"),
            (self.any_skill_after_s.is_some(), self.skills.is_some(), "skills"),
            (self.voices().next().is_some(), self.application.is_some(), "application"),
        ] {
            if needed && !is_there {
                problems.push(wrong(field, "it is missing: another field here needs it"));
            }
        }
        problems
    }

    fn references(&self) -> Vec<Reference> {
        let application = self.application.as_ref().map(|sid| sid.to_string()).unwrap_or_default();
        let mut references: Vec<Reference> = self
            .voices()
            .map(|voice| (ResourceKind::Media, format!("{application}/{voice}")))
            .collect();
        references.extend(
            self.application.iter().map(|sid| (ResourceKind::Application, sid.to_string())),
        );
        references
            .extend(self.schedule.iter().map(|name| (ResourceKind::Schedule, name.to_string())));
        references.extend(self.destinations().filter_map(|(_, to)| to.reference()));
        references
    }
}
