use std::collections::BTreeMap;

use super::say;
use crate::config::documents::document::{Reference, field_problem};
use crate::config::documents::schema::document;
use crate::config::documents::{
    DestinationDoc, Document, MediaName, Name, ResourceKind, SayDoc, Sid, Within,
};
use crate::config::yaml::{FieldPath, Parsed, Text};

document! {
    /// A queue where callers wait for an agent. Membership is set on each agent.
    pub struct QueueDoc {
        /// The name.
        pub name: Parsed<Name>,
        /// A display name.
        pub title: Option<Parsed<Text<128>>>,
        /// The application whose media library has the audio files. Required if the queue plays
        /// any.
        pub application: Option<Parsed<Sid>>,
        /// The routing strategy among free agents. Default: longest idle.
        pub strategy: Option<QueueStrategy>,
        /// The queue's priority for agents in several queues; higher goes first. Default: 5.
        pub priority: Option<Within<1, 10>>,
        /// Required skills and minimum levels.
        pub skills: Option<BTreeMap<Parsed<Name>, Within<1, 10>>>,
        /// Seconds of waiting after which skill requirements are dropped. Default: never.
        pub any_skill_after_s: Option<Within<0, 86_400>>,
        /// Routes a caller to the agent they spoke to within this many days, if that agent is free.
        /// Default: any free agent.
        pub same_agent_days: Option<Within<1, 365>>,
        /// Seconds to ring an agent before trying the next. Default: 20.
        pub ring_s: Option<Within<5, 120>>,
        /// The number of missed calls after which an agent is paused. Default: 1.
        pub pause_after_missed: Option<Within<1, 100>>,
        /// Seconds after which an automatically paused agent becomes ready, if their phone is
        /// available. The shortest time among the agent's queues applies. Default: never.
        pub resume_after_s: Option<Within<5, 3_600>>,
        /// The greeting played before the wait.
        pub welcome: Option<Vec<SayDoc>>,
        /// The hold music, played in a loop. Default: a ringback tone.
        pub music: Option<Parsed<MediaName>>,
        /// Announcements played during the wait.
        pub announcements: Option<Vec<AnnouncementDoc>>,
        /// The message played to the agent before the call is connected.
        pub agent_hears: Option<Vec<SayDoc>>,
        /// Maximum waiting callers. Further callers go to `when_full`. Default: no limit.
        pub max_waiting: Option<Within<1, 100_000>>,
        /// The destination when the queue is full. Default: play a message and hang up.
        pub when_full: Option<DestinationDoc>,
        /// Maximum wait in seconds, after which the caller goes to `when_late`. Default: no limit.
        pub max_wait_s: Option<Within<1, 86_400>>,
        /// The destination after the maximum wait. Default: play a message and hang up.
        pub when_late: Option<DestinationDoc>,
        /// The destination when no agent is on duty. Default: keep waiting.
        pub when_nobody: Option<DestinationDoc>,
        /// The schedule during which the queue is open. Default: always open.
        pub schedule: Option<Parsed<Name>>,
        /// The destination outside the schedule. Default: play a message and hang up.
        pub when_closed: Option<DestinationDoc>,
        /// Offers waiting callers a call-back. Default: no offer.
        pub call_back: Option<CallBackDoc>,
        /// Keys with which a caller leaves the queue, each with its destination. Default: none.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub exit_keys: Option<BTreeMap<Parsed<DtmfKey>, DestinationDoc>>,
        /// The service-level target. Default: 80% within 20 seconds.
        pub service_level: Option<ServiceLevelDoc>,
        /// Wrap-up time after each call, in seconds. Default: 0.
        pub wrap_up_s: Option<Within<0, 3_600>>,
        /// The total seconds that an agent may add to one wrap-up. Default: 120.
        pub wrap_up_extension_s: Option<Within<0, 3_600>>,
        /// The dispositions that agents can assign to a call. Default: none.
        pub dispositions: Option<Vec<Parsed<Text<64>>>>,
        /// Whether to record calls. Default: true.
        pub record: Option<bool>,
        /// The flow that the customer enters when the last agent hangs up. Default: none.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub survey: Option<Parsed<Name>>,
    }
}

document! {
    /// How a queue chooses among free agents who have the required skills.
    pub enum QueueStrategy {
        /// The agent who has been idle longest.
        LongestIdle,
        /// Each agent in turn.
        RoundRobin,
        /// The agent with the fewest calls today.
        FewestCalls,
        /// The agent with the best match for the required skills.
        BestSkilled,
        /// Rings all agents at once; the first to answer gets the call.
        RingAll,
    }
}

document! {
    /// An announcement for waiting callers. `{position}` is their position, and `{wait_min}` is the
    /// wait in minutes, estimated from recent calls.
    pub struct AnnouncementDoc {
        /// The message to play.
        pub say: Vec<SayDoc>,
        /// Seconds before the first announcement. Default: 30.
        pub after_s: Option<Within<0, 3_600>>,
        /// The repeat interval, in seconds. Default: play once.
        pub every_s: Option<Within<10, 3_600>>,
    }
}

document! {
    /// A call-back offer. The caller can hang up and keep their position.
    pub struct CallBackDoc {
        /// Seconds of waiting before the offer.
        pub after_s: Within<0, 3_600>,
        /// The offer message. It should name the key.
        pub say: Vec<SayDoc>,
        /// The key that accepts the offer: `0` to `9`, `*` or `#`.
        pub key: Parsed<DtmfKey>,
    }
}

document! {
    /// The target percentage of calls to answer within a given time.
    pub struct ServiceLevelDoc {
        /// A percentage.
        pub percent: Within<1, 100>,
        /// The time in seconds.
        pub within_s: Within<1, 3_600>,
    }
}

/// A DTMF key: `0` to `9`, `*` or `#`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct DtmfKey(pub char);

impl std::str::FromStr for DtmfKey {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut chars = text.chars();
        match (chars.next(), chars.next()) {
            (Some(key @ ('0'..='9' | '*' | '#')), None) => Ok(Self(key)),
            _ => Err(format!("expected a key: 0 to 9, * or #, found {text:?}")),
        }
    }
}

impl std::fmt::Display for DtmfKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}", self.0)
    }
}

impl QueueDoc {
    /// Returns all of the queue's prompts, by field.
    fn prompts(&self) -> Vec<(FieldPath, &[SayDoc])> {
        let root = FieldPath::root();
        let announcements =
            self.announcements.iter().flatten().enumerate().map(|(index, announcement)| {
                (root.key("announcements").index(index).key("say"), announcement.say.as_slice())
            });
        let call_back =
            self.call_back.iter().map(|offer| (root.key("call_back").key("say"), &*offer.say));
        let top_level = [("welcome", &self.welcome), ("agent_hears", &self.agent_hears)];
        let top_level = top_level
            .into_iter()
            .filter_map(|(field, say)| Some((root.key(field), say.as_deref()?)));
        top_level.chain(announcements).chain(call_back).collect()
    }

    fn audio_files(&self) -> impl Iterator<Item = &str> {
        let names = self.prompts().into_iter().flat_map(|(_, say)| say::audio_files(say));
        names.chain(self.music.iter().map(|music| music.as_str()))
    }

    fn destinations(&self) -> impl Iterator<Item = (FieldPath, &DestinationDoc)> {
        let exit_keys = self.exit_keys.iter().flatten();
        [
            ("when_full", &self.when_full),
            ("when_late", &self.when_late),
            ("when_nobody", &self.when_nobody),
            ("when_closed", &self.when_closed),
        ]
        .into_iter()
        .filter_map(|(field, to)| Some((FieldPath::root().key(field), to.as_ref()?)))
        .chain(exit_keys.map(|(key, to)| (exit_key_path(key), to)))
    }
}

fn exit_key_path(key: &Parsed<DtmfKey>) -> FieldPath {
    FieldPath::root().key("exit_keys").key(key.to_string())
}

impl Document for QueueDoc {
    const KIND: ResourceKind = ResourceKind::Queue;
    const KEY_FIELD: &'static str = "name";

    fn name(&self) -> String {
        self.name.to_string()
    }

    fn mistakes(&self) -> Vec<(FieldPath, String)> {
        self.prompts().iter().flat_map(|(at, say)| say::mistakes(at, say)).collect()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        let mut problems: Vec<_> =
            self.prompts().iter().flat_map(|(at, say)| say::problems(at, say)).collect();
        for (field, to) in self.destinations() {
            problems.extend(to.problem(&field));
            if to.queue.as_ref() == Some(&self.name) {
                problems.push((field, "must not lead back to this queue".to_owned()));
            }
        }
        if let (Some(offer), Some(keys)) = (&self.call_back, &self.exit_keys)
            && keys.contains_key(&offer.key)
        {
            problems.push((exit_key_path(&offer.key), "is already the call-back key".to_owned()));
        }
        for (needed, is_set, field) in [
            (self.when_closed.is_some(), self.schedule.is_some(), "schedule"),
            (self.when_full.is_some(), self.max_waiting.is_some(), "max_waiting"),
            (self.when_late.is_some(), self.max_wait_s.is_some(), "max_wait_s"),
            (self.any_skill_after_s.is_some(), self.skills.is_some(), "skills"),
            (self.audio_files().next().is_some(), self.application.is_some(), "application"),
        ] {
            if needed && !is_set {
                problems.push(field_problem(field, "is required by another field"));
            }
        }
        problems
    }

    fn references(&self) -> Vec<Reference> {
        let application = self.application.as_ref().map(|sid| sid.to_string()).unwrap_or_default();
        let mut references: Vec<Reference> = self
            .audio_files()
            .map(|audio_file| (ResourceKind::Media, format!("{application}/{audio_file}")))
            .collect();
        references.extend(
            self.application.iter().map(|sid| (ResourceKind::Application, sid.to_string())),
        );
        references
            .extend(self.schedule.iter().map(|name| (ResourceKind::Schedule, name.to_string())));
        references.extend(self.survey.iter().map(|name| (ResourceKind::Flow, name.to_string())));
        references.extend(self.destinations().filter_map(|(_, to)| to.reference()));
        references
    }
}
