//! Drives the live IVR state machine from a list of inputs. It does no I/O, and its clock is fixed.

use std::sync::Arc;

use serde::Deserialize;
use serde_json::Value;
use yunling_domain::campaign::Variables;
use yunling_domain::centre::acd::Exit;
use yunling_domain::centre::caller_list::CallerList;
use yunling_domain::centre::ivr::{self, Action, Context, Ivr, MAX_HOPS, Reply};
use yunling_domain::centre::{Destination, Name, Prompt, Queue, Routing};
use yunling_domain::event::EventBody;
use yunling_domain::{Micros, Number};

use super::Problem;

const MAX_INPUTS: usize = 200;
const MAX_KEYS: usize = 64;
const MAX_EVENTS: usize = 5_000;

#[derive(Debug, Clone, Copy)]
pub struct Call<'a> {
    pub at: Micros,
    pub caller: &'a str,
    pub called: &'a str,
    pub caller_list: Option<CallerList>,
    pub inputs: &'a [Input],
}

/// Exactly one field is set.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Input {
    pub keys: Option<String>,
    #[serde(default)]
    pub timeout: bool,
    pub reply: Option<Value>,
    pub fail: Option<String>,
}

#[derive(Debug)]
pub struct Simulation {
    pub state: &'static str,
    pub flow: Name,
    pub step: Name,
    pub target: Option<String>,
    pub variables: Variables,
    pub events: Vec<Event>,
}

#[derive(Debug)]
pub struct Event {
    pub kind: &'static str,
    pub flow: Name,
    pub step: Name,
    pub detail: Option<String>,
    pub say: Option<Prompt>,
}

#[derive(Debug, Clone, Default)]
enum State {
    Keys,
    Ask(String),
    Stream(String),
    Queue(Arc<Queue>),
    Transfer(Destination),
    Voicemail,
    #[default]
    Ended,
}

#[derive(Default)]
struct Simulator {
    context: Context,
    ivr: Option<Ivr>,
    position: (Name, Name),
    state: State,
    is_playing: bool,
    hops: u32,
    tried_agents: Vec<Name>,
    events: Vec<Event>,
}

/// Runs a call until it needs an input that the list does not have.
pub(super) fn simulate(
    routing: Arc<Routing>,
    flow: &str,
    call: Call<'_>,
) -> Result<Simulation, Problem> {
    let invalid = |field: &str, message| Problem { field: field.to_owned(), message };
    if call.inputs.len() > MAX_INPUTS {
        return Err(invalid("inputs", format!("expected at most {MAX_INPUTS} inputs")));
    }
    let mut context = Context { routing, now: call.at, ..Context::default() };
    context.screening.list = call.caller_list;
    for (name, text) in [("caller", call.caller), ("called", call.called)] {
        if text.len() > MAX_KEYS {
            return Err(invalid(name, format!("expected at most {MAX_KEYS} bytes")));
        }
        let number = Number::parse_dialable(text).ok();
        context.variables.insert(
            name.to_owned(),
            number.as_ref().map_or(text, |number| number.national()).to_owned(),
        );
    }
    let mut simulator = Simulator { context, ..Simulator::default() };
    simulator.route_to(&Destination::Flow(flow.into()));
    simulator.finish_prompts();
    for (index, input) in call.inputs.iter().enumerate() {
        simulator.apply(input).map_err(|message| invalid(&format!("inputs[{index}]"), message))?;
        simulator.finish_prompts();
    }
    let Simulator { context, position: (flow, step), state, events, .. } = simulator;
    let (state, target) = match state {
        State::Keys => ("keys", None),
        State::Ask(url) => ("ask", Some(url)),
        State::Stream(url) => ("stream", Some(url)),
        State::Queue(queue) => ("queue", Some(queue.name.to_string())),
        State::Transfer(to) => ("transfer", Some(target_of(&to))),
        State::Voicemail => ("voicemail", None),
        State::Ended => ("ended", None),
    };
    Ok(Simulation { state, flow, step, target, variables: context.variables, events })
}

fn target_of(to: &Destination) -> String {
    match to {
        Destination::Number(number) => number.national().to_owned(),
        _ => to.dial_string(),
    }
}

impl Simulator {
    fn apply(&mut self, input: &Input) -> Result<(), String> {
        let Input { keys, timeout, reply, fail } = input;
        let given = [keys.is_some(), *timeout, reply.is_some(), fail.is_some()];
        if given.into_iter().filter(|is_given| *is_given).count() != 1 {
            return Err("expected exactly one of keys, timeout, reply and fail".to_owned());
        }
        match (self.state.clone(), keys, reply, fail.as_deref()) {
            (State::Keys | State::Ask(_) | State::Voicemail, Some(keys), ..) => self.press(keys)?,
            (State::Keys | State::Voicemail, ..) if *timeout => {
                self.hops = 0;
                self.log("timeout", None);
                self.feed(ivr::Input::Timeout);
            }
            (State::Stream(_), .., Some("error")) => {
                self.log("stream_failed", None);
                self.feed(ivr::Input::Failed);
            }
            (State::Ask(_) | State::Stream(_), _, Some(reply), _) => {
                self.feed(ivr::Input::Reply(Reply::parse(reply.to_string().as_bytes())))
            }
            (State::Ask(_), .., Some("error")) => {
                self.feed(ivr::Input::Reply(Err("the request failed".to_owned())))
            }
            (State::Queue(queue), .., Some("full")) => {
                self.divert(Exit::Full, queue.when_full.as_ref())
            }
            (State::Queue(queue), .., Some("nobody")) => {
                self.divert(Exit::NoAgents, queue.when_nobody.as_ref())
            }
            (State::Queue(queue), .., Some("late")) => {
                self.hops = 0;
                self.divert(Exit::TimedOut, queue.when_late.as_ref());
            }
            (State::Queue(queue), Some(keys), ..) if !queue.exit_keys.is_empty() => {
                self.press(keys)?
            }
            (State::Transfer(to), .., Some("no_answer")) => {
                self.log("transfer_failed", None);
                let has_otherwise = self.ivr.as_ref().is_some_and(Ivr::has_otherwise);
                let next = match to {
                    Destination::Agent(agent) if !has_otherwise => {
                        self.context.routing.next_after_unanswered(&agent, &mut self.tried_agents)
                    }
                    _ => None,
                };
                self.fall_back(next.as_ref());
            }
            (state, ..) => {
                let expected = match state {
                    State::Keys | State::Voicemail => "keys or timeout",
                    State::Ask(_) => "reply, keys or fail: error",
                    State::Stream(_) => "reply or fail: error",
                    State::Queue(_) => "fail: full, late or nobody",
                    State::Transfer(_) => "fail: no_answer",
                    State::Ended => "no more input, because the call ended",
                };
                return Err(format!("expected {expected} at step {:?}", self.position.1));
            }
        }
        Ok(())
    }

    /// Presses DTMF keys. No prompt finishes between them, so they exercise type-ahead.
    fn press(&mut self, keys: &str) -> Result<(), String> {
        let is_key = |key| matches!(key, '0'..='9' | '*' | '#');
        if !(1..=MAX_KEYS).contains(&keys.len()) || !keys.chars().all(is_key) {
            return Err(format!("expected 1 to {MAX_KEYS} keys: 0 to 9, * or #"));
        }
        for key in keys.chars() {
            self.tried_agents.clear();
            if let State::Queue(queue) = self.state.clone()
                && let Some(to) = queue.exit_keys.get(&key).filter(|_| !self.is_playing)
            {
                (self.hops, self.ivr) = (0, None);
                self.context.type_ahead.clear();
                self.log("key", Some(key.to_string()));
                self.divert(Exit::Key, Some(to));
            } else if self.ivr.is_some() {
                self.hops = 0;
                self.log("key", Some(key.to_string()));
                self.feed(ivr::Input::Key(key));
            }
        }
        Ok(())
    }

    fn finish_prompts(&mut self) {
        while std::mem::take(&mut self.is_playing) {
            self.feed(ivr::Input::Played);
        }
    }

    fn feed(&mut self, input: ivr::Input) {
        let action = self.ivr.as_mut().and_then(|ivr| ivr.handle(input, &mut self.context));
        self.perform(action);
    }

    fn perform(&mut self, action: Option<Action>) {
        for event in std::mem::take(&mut self.context.events) {
            match event {
                EventBody::FlowStep { flow, step, .. } => {
                    self.position = (flow, step);
                    self.log("step", None);
                }
                EventBody::MenuKey { key, is_valid: false } => {
                    self.log("invalid_key", Some(key.to_string()))
                }
                EventBody::Rated { score, .. } => self.log("rate", Some(score.to_string())),
                EventBody::AskFailed { why: reason } => self.log("ask_failed", Some(reason)),
                _ => {}
            }
        }
        if self.events.len() > MAX_EVENTS {
            return self.stop(format!("the simulation stopped after {MAX_EVENTS} events"));
        }
        let Some(action) = action else { return };
        self.is_playing = matches!(action, Action::Say(_));
        match action {
            Action::Say(prompt) => self.say(prompt),
            Action::Wait { .. } => self.state = State::Keys,
            Action::Ask { url, .. } => {
                self.log("ask", Some(url.clone()));
                self.state = State::Ask(url);
            }
            Action::Stream { spec, .. } => {
                self.log("stream", Some(spec.url.clone()));
                self.state = State::Stream(spec.url);
            }
            Action::HandOver(to) => {
                self.ivr = None;
                self.route_to(&to);
            }
            Action::Queue { queue, .. } => self.route_to(&Destination::Queue(queue)),
            Action::Transfer { to, .. } => self.route_to(&to),
            Action::Record { .. } => {
                self.log("voicemail", None);
                self.state = State::Voicemail;
            }
            Action::HangUp => self.hang_up(),
        }
    }

    fn route_to(&mut self, to: &Destination) {
        self.hops += 1;
        if self.hops > MAX_HOPS {
            return self.stop(format!("the call made {MAX_HOPS} hops without a key or a wait"));
        }
        let routing = Arc::clone(&self.context.routing);
        match to {
            Destination::Flow(name) => {
                let Some(flow) = routing.flows.get(name) else { return self.fall_back(None) };
                let (ivr, action) = Ivr::start(Arc::clone(flow), &mut self.context);
                self.ivr = Some(ivr);
                self.perform(Some(action));
            }
            Destination::Queue(name) => {
                let Some(queue) = routing.queues.get(name) else { return self.fall_back(None) };
                self.log("queue", Some(name.to_string()));
                if !routing.is_open(queue, self.context.now) {
                    return self.divert(Exit::Closed, queue.when_closed.as_ref());
                }
                self.say(Prompt::fill(
                    queue.application.as_ref(),
                    &queue.welcome,
                    &self.context.variables,
                ));
                self.state = State::Queue(Arc::clone(queue));
            }
            Destination::Agent(_) | Destination::Number(_) => {
                self.log("transfer", Some(target_of(to)));
                self.state = State::Transfer(to.clone());
            }
        }
    }

    fn divert(&mut self, exit: Exit, overflow: Option<&Destination>) {
        self.log("queue_left", Some(exit.name().to_owned()));
        self.fall_back(overflow);
    }

    /// The step's `otherwise` takes precedence over the queue's overflow destination.
    fn fall_back(&mut self, overflow: Option<&Destination>) {
        if self.ivr.as_ref().is_some_and(Ivr::has_otherwise) {
            return self.feed(ivr::Input::Failed);
        }
        self.ivr = None;
        match overflow {
            Some(to) => self.route_to(to),
            None => self.hang_up(),
        }
    }

    fn stop(&mut self, reason: String) {
        self.log("warning", Some(reason));
        self.hang_up();
    }

    fn hang_up(&mut self) {
        self.log("hang_up", None);
        (self.ivr, self.state, self.is_playing) = (None, State::Ended, false);
    }

    fn say(&mut self, mut prompt: Prompt) {
        for problem in prompt.problems.drain(..) {
            self.log("warning", Some(problem));
        }
        if !prompt.contents.is_empty() {
            let (flow, step) = self.position.clone();
            self.events.push(Event { kind: "say", flow, step, detail: None, say: Some(prompt) });
        }
    }

    fn log(&mut self, kind: &'static str, detail: Option<String>) {
        let (flow, step) = self.position.clone();
        self.events.push(Event { kind, flow, step, detail, say: None });
    }
}
