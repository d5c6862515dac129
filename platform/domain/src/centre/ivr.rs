//! The IVR state machine, which runs a flow: it takes an [`Input`] and returns the next [`Action`].
//! Live calls and the simulator share it.

use std::collections::VecDeque;
use std::sync::Arc;

use super::caller_list::{self, CallerList, Screening};
use super::choose;
use super::reply::MAX_VARIABLES;
pub use super::reply::Reply;
use crate::Micros;
use crate::campaign::{ContentTemplate, Variables};
use crate::centre::{
    Destination, Flow, Name, Prompt, PromptTemplate, Routing, ScheduleState, Skills, Step,
};
use crate::event::EventBody;
use crate::stream::StreamSpec;

/// A call ends after this many hops (moves to a flow, queue, agent or number) without a DTMF key or
/// a wait.
pub const MAX_HOPS: u32 = 20;
/// The error for a reply whose `to` does not exist.
pub const UNKNOWN_DESTINATION: &str = "to: no such queue, flow or agent";
const MAX_TYPE_AHEAD: usize = 32;

/// An event since the last [`Action`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Input {
    Played,
    Key(char),
    /// A wait expired, or a voicemail reached its maximum length.
    Timeout,
    /// The reply of the tenant's back end to an `ask` or `stream` step, or the error.
    Reply(Result<Reply, String>),
    /// The queue diverted the caller, the transfer was not answered, or the stream failed.
    Failed,
}

/// The next thing to do, which replaces the previous action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    Say(Prompt),
    /// Wait silently for a DTMF key.
    Wait {
        seconds: u32,
    },
    Ask {
        url: String,
        wait_s: u32,
    },
    /// Connect the stream. Reply once a listen-only stream has connected or a two-way stream has
    /// ended.
    Stream {
        spec: StreamSpec,
        max_s: u32,
    },
    Queue {
        queue: Name,
        priority: u32,
        skills: Skills,
    },
    Transfer {
        to: Destination,
        ring_s: u32,
    },
    /// Leave the flow for the destination that the stream's server (a voice agent) chose.
    HandOver(Destination),
    /// Play the tone and record until `#` or the timeout.
    Record {
        max_s: u32,
    },
    HangUp,
}

/// The state that a call carries from one flow to the next.
#[derive(Debug, Default)]
pub struct Context {
    pub routing: Arc<Routing>,
    pub now: Micros,
    /// `caller`, `called`, and the variables that steps have set.
    pub variables: Variables,
    pub screening: Screening,
    /// DTMF keys pressed before a step collects them.
    pub type_ahead: VecDeque<char>,
    /// Timeline events, for the owner of the context to drain.
    pub events: Vec<EventBody>,
}

impl Context {
    /// Returns the value that a `choose` step tests.
    fn value_of(&self, name: &str) -> &str {
        let list = self.screening.list.filter(|_| name == caller_list::VARIABLE);
        self.variables.get(name).map_or(list.map_or("", CallerList::name), String::as_str)
    }

    pub(crate) fn merge_variables(&mut self, variables: Variables) {
        for (name, value) in variables {
            let has_capacity =
                self.variables.len() < 2 * MAX_VARIABLES || self.variables.contains_key(&name);
            if has_capacity && !matches!(name.as_str(), "caller" | "called") {
                self.variables.insert(name, value);
            }
        }
    }
}

/// A caller's position in a flow.
#[derive(Debug)]
pub struct Ivr {
    flow: Arc<Flow>,
    step: Name,
    failed_tries: u32,
    digits: String,
    is_recording: bool,
    /// An end key to ignore, because callers press it even after the last possible digit.
    trailing_end_key: Option<char>,
}

impl Ivr {
    pub fn start(flow: Arc<Flow>, context: &mut Context) -> (Self, Action) {
        let step = Arc::clone(&flow.start);
        let mut ivr = Self::at(flow, step);
        let action = ivr.start_step(context);
        (ivr, action)
    }

    /// Places a caller at a step without running it. If the step has been removed, they are at the
    /// flow's start.
    pub fn at(flow: Arc<Flow>, step: Name) -> Self {
        Self {
            step: if flow.steps.contains_key(&step) { step } else { Arc::clone(&flow.start) },
            flow,
            failed_tries: 0,
            digits: String::new(),
            is_recording: false,
            trailing_end_key: None,
        }
    }

    /// Runs the current step from its beginning.
    pub fn start_step(&mut self, context: &mut Context) -> Action {
        let action = self.enter(Some(&Arc::clone(&self.step)), context);
        self.use_type_ahead(context).unwrap_or(action)
    }

    /// Returns the current flow and step.
    pub fn position(&self) -> (Name, Name) {
        (Arc::clone(&self.flow.name), Arc::clone(&self.step))
    }

    /// Whether the current step is a queue or transfer with an `otherwise` step to take on
    /// [`Input::Failed`].
    pub fn has_otherwise(&self) -> bool {
        matches!(
            self.flow.steps.get(&self.step),
            Some(
                Step::Queue { otherwise: Some(_), .. } | Step::Transfer { otherwise: Some(_), .. }
            )
        )
    }

    /// Returns `None` if the previous action continues.
    pub fn handle(&mut self, input: Input, context: &mut Context) -> Option<Action> {
        let action = self.handle_input(input, context);
        self.use_type_ahead(context).or(action)
    }

    fn use_type_ahead(&mut self, context: &mut Context) -> Option<Action> {
        let mut action = None;
        while matches!(
            self.flow.steps.get(&self.step),
            Some(Step::Menu { .. } | Step::Collect { .. })
        ) && let Some(key) = context.type_ahead.pop_front()
        {
            action = self.handle_input(Input::Key(key), context).or(action);
        }
        action
    }

    fn handle_input(&mut self, input: Input, context: &mut Context) -> Option<Action> {
        // A back end's reply may arrive before the caller presses the end key.
        if !matches!(input, Input::Reply(_))
            && self.trailing_end_key.take().is_some_and(|key| input == Input::Key(key))
        {
            return None;
        }
        let flow = Arc::clone(&self.flow);
        let next = match (flow.steps.get(&self.step)?, input) {
            (Step::Play { next, .. }, Input::Played) => Some(next),
            (
                Step::Play { .. } | Step::Ask { .. } | Step::Stream { listen_only: true, .. },
                Input::Key(key),
            ) => {
                if context.type_ahead.len() < MAX_TYPE_AHEAD {
                    context.type_ahead.push_back(key);
                }
                return None;
            }
            (Step::Menu { times, otherwise, .. }, Input::Played) if self.failed_tries >= *times => {
                context.events.push(EventBody::NoValidInput);
                Some(otherwise)
            }
            (Step::Menu { wait_s, .. } | Step::Collect { wait_s, .. }, Input::Played) => {
                return Some(Action::Wait { seconds: *wait_s });
            }
            (Step::Menu { say, keys, times, wrong_key, otherwise, .. }, Input::Key(key)) => {
                context.events.push(EventBody::MenuKey { key, is_valid: keys.contains_key(&key) });
                if !keys.contains_key(&key) {
                    context.type_ahead.clear();
                    self.failed_tries += 1;
                    if self.failed_tries < *times {
                        return Some(self.say_action(wrong_key.iter().chain(say), context));
                    }
                    if self.failed_tries == *times && !wrong_key.is_empty() {
                        return Some(self.say_action(wrong_key, context));
                    }
                    context.events.push(EventBody::NoValidInput);
                }
                keys.get(&key).or(Some(otherwise))
            }
            (Step::Menu { say, times, otherwise, .. }, Input::Timeout) => {
                return Some(self.retry(say, *times, otherwise, context));
            }
            (
                Step::Collect {
                    say,
                    keep_as,
                    min_digits,
                    max_digits,
                    end_key,
                    wait_s,
                    times,
                    next,
                    otherwise,
                },
                input @ (Input::Key(_) | Input::Timeout),
            ) => {
                let end_key = end_key.unwrap_or('#');
                if let Input::Key(key) = input
                    && key != end_key
                {
                    self.digits.push(key);
                    if self.digits.len() < *max_digits as usize {
                        return Some(Action::Wait { seconds: *wait_s });
                    }
                    self.trailing_end_key = Some(end_key);
                }
                let digits = std::mem::take(&mut self.digits);
                if digits.len() < *min_digits as usize {
                    return Some(self.retry(say, *times, otherwise, context));
                }
                context.variables.insert(keep_as.clone(), digits);
                Some(next)
            }
            (Step::Stream { otherwise, .. }, Input::Failed | Input::Timeout) => Some(otherwise),
            (Step::Stream { .. }, Input::Reply(Ok(Reply { to: Some(to), keep, .. })))
                if context.routing.contains(&to) =>
            {
                context.merge_variables(keep);
                return Some(Action::HandOver(to));
            }
            (Step::Stream { otherwise, .. }, Input::Reply(Ok(Reply { to: Some(_), keep, .. }))) => {
                context.merge_variables(keep);
                context.events.push(EventBody::AskFailed { why: UNKNOWN_DESTINATION.to_owned() });
                Some(otherwise)
            }
            (
                Step::Ask { next, otherwise, .. } | Step::Stream { next, otherwise, .. },
                Input::Reply(reply),
            ) => {
                let chosen = reply.and_then(|reply| {
                    let step = next.iter().find(|step| {
                        reply.next.as_ref().is_none_or(|requested_step| requested_step == *step)
                    });
                    context.merge_variables(reply.keep);
                    step.ok_or_else(|| format!("next: expected one of {}", next.join(", ")))
                });
                Some(chosen.unwrap_or_else(|why| {
                    context.events.push(EventBody::AskFailed { why });
                    otherwise
                }))
            }
            (Step::Queue { otherwise, .. } | Step::Transfer { otherwise, .. }, Input::Failed) => {
                otherwise.as_ref()
            }
            (Step::Voicemail { max_s, .. }, Input::Played) if !self.is_recording => {
                self.is_recording = true;
                return Some(Action::Record { max_s: *max_s });
            }
            (Step::Voicemail { next, .. }, Input::Timeout | Input::Key('#'))
                if self.is_recording =>
            {
                next.as_ref()
            }
            (Step::HangUp { .. }, Input::Played) => None,
            _ => return None,
        };
        Some(self.enter(next, context))
    }

    fn retry(
        &mut self,
        say: &PromptTemplate,
        times: u32,
        otherwise: &Name,
        context: &mut Context,
    ) -> Action {
        self.failed_tries += 1;
        context.type_ahead.clear();
        if self.failed_tries < times {
            self.say_action(say, context)
        } else {
            context.events.push(EventBody::NoValidInput);
            self.enter(Some(otherwise), context)
        }
    }

    fn say_action<'a>(
        &self,
        say: impl IntoIterator<Item = &'a ContentTemplate>,
        context: &Context,
    ) -> Action {
        Action::Say(Prompt::fill(self.flow.application.as_ref(), say, &context.variables))
    }

    fn enter(&mut self, step: Option<&Name>, context: &mut Context) -> Action {
        let Some(mut name) = step else { return Action::HangUp };
        (self.failed_tries, self.is_recording) = (0, false);
        // Bounded, in case a stored flow has a loop of branches.
        for _ in 0..self.flow.steps.len() {
            let Some(step) = self.flow.steps.get(name) else { break };
            self.step = Arc::clone(name);
            let (flow, step_name) = self.position();
            let last = if let Step::Play { next, .. } = step { next } else { name };
            context.events.push(EventBody::FlowStep {
                flow,
                version: self.flow.version,
                step: step_name,
                is_final: matches!(self.flow.steps.get(last), Some(Step::HangUp { .. })),
            });
            name = match step {
                Step::Hours { schedule, open, closed, holiday } => {
                    context.events.push(context.routing.hours_event(schedule, context.now));
                    match context.routing.schedule_state(schedule, context.now) {
                        ScheduleState::Open => open,
                        ScheduleState::Closed => closed,
                        ScheduleState::Holiday => holiday.as_ref().unwrap_or(closed),
                    }
                }
                Step::Choose { by, cases, otherwise } => {
                    choose::find(by, cases, context.value_of(by)).unwrap_or(otherwise)
                }
                Step::Rate { score, label, next } => {
                    context.events.push(EventBody::Rated { score: *score, label: label.clone() });
                    next
                }
                Step::HangUp { say } if say.is_empty() => break,
                Step::Play { say, .. }
                | Step::Menu { say, .. }
                | Step::Collect { say, .. }
                | Step::HangUp { say } => return self.say_action(say, context),
                Step::Voicemail { say, .. } => {
                    context.type_ahead.clear();
                    return self.say_action(say, context);
                }
                Step::Ask { url, wait_s, .. } => {
                    return Action::Ask { url: url.clone(), wait_s: *wait_s };
                }
                Step::Stream { url, listen_only, parameters, wait_s, max_s, .. } => {
                    if !listen_only {
                        context.type_ahead.clear();
                    }
                    let spec = StreamSpec {
                        url: url.clone(),
                        listen_only: *listen_only,
                        parameters: parameters.clone(),
                        wait_s: *wait_s,
                    };
                    return Action::Stream { spec, max_s: *max_s };
                }
                Step::Queue { queue, priority, skills, .. } => {
                    context.type_ahead.clear();
                    return Action::Queue {
                        queue: Arc::clone(queue),
                        priority: *priority,
                        skills: skills.clone(),
                    };
                }
                Step::Transfer { to, ring_s, .. } => {
                    if !matches!(to, Destination::Flow(_)) {
                        context.type_ahead.clear();
                    }
                    return Action::Transfer { to: to.clone(), ring_s: *ring_s };
                }
            };
        }
        Action::HangUp
    }
}
