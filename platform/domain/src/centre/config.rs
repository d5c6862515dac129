//! Queues and agents as calls use them: the stored documents with their defaults applied. The
//! documents' fields are described in `platform/app/src/config/documents/centre/`.
//!
//! A queue diverts a caller to `when_full` at `max_waiting` callers, to `when_late` after
//! `max_wait_s`, to `when_nobody` if no agent is on duty, and to `when_closed` outside its
//! schedule. `agent_hears` is played to the agent before the call is connected. An agent with
//! `reached_off_duty` takes calls on their PSTN phone while signed off.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use chrono_tz::Tz;
use serde::{Deserialize, Serialize};

use crate::campaign::{ContentTemplate, Variables};
use crate::centre::presence::PauseReason;
use crate::centre::{Flow, Schedule, ScheduleState};
use crate::contents::Content;
use crate::time::calendar::Calendar;
use crate::{ApplicationId, Lang, Micros, Number};

/// The name of a queue, flow, step or skill, or an agent's number.
pub type Name = Arc<str>;
/// Skills and their levels, 1 to 10.
pub type Skills = BTreeMap<Name, u32>;
/// Items to speak, which may contain `{variables}`.
pub type PromptTemplate = Vec<ContentTemplate>;

/// One account's routing configuration. A call uses the version that it started with.
#[derive(Debug, Clone, Default)]
pub struct Routing {
    pub zone: Tz,
    pub flows: BTreeMap<Name, Arc<Flow>>,
    pub queues: BTreeMap<Name, Arc<Queue>>,
    pub agents: BTreeMap<Name, Arc<Agent>>,
    pub schedules: BTreeMap<Name, Arc<Schedule>>,
    pub pause_reasons: BTreeMap<Name, PauseReason>,
    /// The platform's national calendar; empty if it has none.
    pub calendar: Arc<Calendar>,
}

impl Routing {
    /// Returns a schedule's state. A missing schedule counts as open, so that no caller is turned
    /// away.
    pub fn schedule_state(&self, schedule: &str, now: Micros) -> ScheduleState {
        self.schedules
            .get(schedule)
            .map_or(ScheduleState::Open, |schedule| schedule.at(now, self.zone, &self.calendar))
    }

    /// Whether a queue takes calls.
    pub fn is_open(&self, queue: &Queue, now: Micros) -> bool {
        queue
            .schedule
            .as_ref()
            .is_none_or(|name| self.schedule_state(name, now) == ScheduleState::Open)
    }

    /// Whether a destination exists. A number always does.
    pub fn contains(&self, destination: &Destination) -> bool {
        match destination {
            Destination::Queue(name) => self.queues.contains_key(name),
            Destination::Flow(name) => self.flows.contains_key(name),
            Destination::Agent(name) => self.agents.contains_key(name),
            Destination::Number(_) => true,
        }
    }

    /// Returns the dispositions that an agent may give a call: those of the call's queue, or else
    /// of all the agent's queues.
    pub fn dispositions(&self, agent: &str, queue: Option<&str>) -> Vec<&str> {
        let queues = match queue.and_then(|name| self.queues.get(name)) {
            Some(queue) => vec![queue],
            None => {
                let agent_queues =
                    self.agents.get(agent).into_iter().flat_map(|agent| agent.queues.keys());
                agent_queues.filter_map(|name| self.queues.get(name)).collect()
            }
        };
        let mut seen = BTreeSet::new();
        let all = queues.into_iter().flat_map(|queue| &queue.dispositions).map(String::as_str);
        all.filter(|disposition| seen.insert(*disposition)).collect()
    }

    /// Returns an agent's `when_unanswered`, and adds the agent to `tried`. It is followed once, and
    /// never to an agent who was tried, so colleagues can cover for each other without a loop.
    pub fn next_after_unanswered(&self, agent: &str, tried: &mut Vec<Name>) -> Option<Destination> {
        let agent = self.agents.get(agent).filter(|agent| !tried.contains(&agent.number))?;
        tried.push(Arc::clone(&agent.number));
        let next = agent.when_unanswered.clone();
        next.filter(|next| !matches!(next, Destination::Agent(next) if tried.contains(next)))
    }

    /// Resolves the digits or name that a phone dialled.
    pub fn resolve_dialled(&self, text: &str) -> Option<Destination> {
        let internal = [Destination::Agent, Destination::Queue, Destination::Flow];
        let internal =
            internal.into_iter().map(|kind| kind(text.into())).find(|to| self.contains(to));
        internal.or_else(|| Number::parse_dialable(text).ok().map(Destination::Number))
    }
}

/// A call's destination.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Destination {
    Queue(Name),
    Flow(Name),
    Agent(Name),
    Number(Number),
}

impl Destination {
    /// Returns the text that an agent dials to reach this destination.
    pub fn dial_string(&self) -> String {
        match self {
            Self::Queue(name) | Self::Flow(name) | Self::Agent(name) => name.to_string(),
            Self::Number(number) => number.to_string(),
        }
    }
}

/// Speech with its variables filled in.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Prompt {
    /// The application whose media library to use. `None` means the call's own.
    pub library: Option<ApplicationId>,
    pub contents: Vec<(Content, Lang)>,
    /// The reasons that items were left out.
    pub problems: Vec<String>,
}

impl Prompt {
    /// Fills in the variables. An item that cannot be spoken is replaced by its fallback or left
    /// out, so that the caller still hears the rest.
    pub fn fill<'a>(
        library: Option<&ApplicationId>,
        template: impl IntoIterator<Item = &'a ContentTemplate>,
        variables: &Variables,
    ) -> Self {
        let mut prompt = Self { library: library.cloned(), ..Self::default() };
        for (index, item) in template.into_iter().enumerate() {
            if item.kind == "phrase" {
                prompt.contents.push((Content::Phrase(item.content.clone()), item.lang));
                continue;
            }
            match item.fill(index, variables) {
                Ok(content) => prompt.contents.push(content),
                Err(_) => {
                    let problem = format!("{} has no valid {} value", item.content, item.kind);
                    prompt.problems.push(problem);
                    let fallback = item.fallback.clone().map(|name| Content::Voice { name });
                    prompt.contents.extend(fallback.map(|content| (content, item.lang)));
                }
            }
        }
        prompt
    }
}

pub(super) const fn or<const DEFAULT: u32>() -> u32 {
    DEFAULT
}

#[derive(Debug, Clone, Deserialize)]
pub struct Queue {
    pub name: Name,
    pub title: Option<String>,
    pub application: Option<ApplicationId>,
    #[serde(default)]
    pub strategy: Strategy,
    #[serde(default = "or::<5>")]
    pub priority: u32,
    #[serde(default)]
    pub skills: Skills,
    /// The wait after which the skill requirements are dropped.
    pub any_skill_after_s: Option<u32>,
    /// Prefer the agent who took the customer's last call within this many days.
    pub same_agent_days: Option<u32>,
    #[serde(default = "or::<20>")]
    pub ring_s: u32,
    /// The number of missed calls after which an agent is paused.
    #[serde(default = "or::<1>")]
    pub pause_after_missed: u32,
    /// The time after which an automatic pause ends.
    pub resume_after_s: Option<u32>,
    #[serde(default)]
    pub welcome: PromptTemplate,
    pub music: Option<String>,
    #[serde(default)]
    pub announcements: Vec<Announcement>,
    #[serde(default)]
    pub agent_hears: PromptTemplate,
    pub max_waiting: Option<usize>,
    pub when_full: Option<Destination>,
    pub max_wait_s: Option<u32>,
    pub when_late: Option<Destination>,
    pub when_nobody: Option<Destination>,
    pub schedule: Option<Name>,
    pub when_closed: Option<Destination>,
    pub call_back: Option<CallBackOffer>,
    /// The keys with which a caller leaves the queue.
    #[serde(default)]
    pub exit_keys: BTreeMap<char, Destination>,
    #[serde(default)]
    pub service_level: ServiceLevel,
    #[serde(default)]
    pub wrap_up_s: u32,
    /// The total time that an agent may add to one wrap-up.
    #[serde(default = "or::<120>")]
    pub wrap_up_extension_s: u32,
    #[serde(default)]
    pub dispositions: Vec<String>,
    /// `None` means on.
    pub record: Option<bool>,
    /// The flow that the customer enters when the last agent hangs up.
    pub survey: Option<Name>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Strategy {
    #[default]
    LongestIdle,
    RoundRobin,
    FewestCalls,
    BestSkilled,
    RingAll,
}

#[derive(Debug, Clone, Deserialize)]
pub struct Announcement {
    pub say: PromptTemplate,
    #[serde(default = "or::<30>")]
    pub after_s: u32,
    pub every_s: Option<u32>,
}

#[derive(Debug, Clone, Deserialize)]
pub struct CallBackOffer {
    pub after_s: u32,
    pub say: PromptTemplate,
    pub key: char,
}

#[derive(Debug, Clone, Copy, Deserialize)]
pub struct ServiceLevel {
    pub percent: u32,
    pub within_s: u32,
}

impl Default for ServiceLevel {
    fn default() -> Self {
        Self { percent: 80, within_s: 20 }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct Agent {
    pub number: Name,
    pub name: Option<String>,
    pub user: Option<String>,
    pub applications: Option<Vec<ApplicationId>>,
    #[serde(default)]
    pub phone: PhoneType,
    pub pstn_number: Option<Number>,
    #[serde(default)]
    pub reached_off_duty: bool,
    #[serde(default)]
    pub auto_answer: bool,
    /// A call to `pstn_number` counts as answered only once the agent presses the confirm key.
    #[serde(default)]
    pub confirm_answer: bool,
    pub when_unanswered: Option<Destination>,
    pub direct_ring_s: Option<u32>,
    pub caller_id: Option<Number>,
    pub caller_id_pool: Option<Name>,
    /// The agent's tier in each queue. Agents in a lower-numbered tier are offered calls first.
    #[serde(default)]
    pub queues: BTreeMap<Name, u32>,
    #[serde(default)]
    pub skills: Skills,
}

impl Agent {
    /// Short enough that the caller is still on the line for `when_unanswered`.
    const RING_BEFORE_FORWARD_S: u32 = 20;

    /// The ring timeout of a direct call. `None` means the platform's.
    pub fn direct_ring_timeout_s(&self) -> Option<u32> {
        self.direct_ring_s.or(self.when_unanswered.as_ref().map(|_| Self::RING_BEFORE_FORWARD_S))
    }

    pub fn works_for(&self, application: &ApplicationId) -> bool {
        self.applications.as_ref().is_none_or(|allowed| allowed.contains(application))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PhoneType {
    Sip,
    Pstn,
    #[default]
    Browser,
}

impl PhoneType {
    /// The public API's `phoneType`.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Sip => "1",
            Self::Pstn => "2",
            Self::Browser => "3",
        }
    }
}
