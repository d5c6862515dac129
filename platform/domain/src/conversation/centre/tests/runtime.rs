//! Performs outputs as the runtime does, and checks the invariants of every call.

use std::collections::BTreeMap;

use super::*;
use crate::centre::{Name, acd};
use crate::conversation::centre::{AgentEvent, LegRole, QueueVisit};
use crate::conversation::{CallStatus, Conversation, PromptKind, Timer};

/// The length of every prompt and beep.
const PLAY_MS: i64 = 1_000;

pub(super) struct Call {
    pub(super) id: ConversationId,
    pub(super) machine: Conversation,
    pub(super) timers: BTreeMap<Timer, Micros>,
    pub(super) outputs: Vec<Output>,
    pub(super) queue_visits: BTreeMap<u16, QueueVisit>,
    pub(super) is_recording: bool,
    pub(super) is_queued: bool,
}

pub(super) struct Phone {
    pub(super) name: String,
    pub(super) call: usize,
    pub(super) party: Party,
    pub(super) target: Target,
    pub(super) status: CallStatus,
    pub(super) hung_up: Option<HangUpReason>,
    pub(super) audio_sources: Vec<Party>,
    /// The agent who owns this phone.
    pub(super) agent: Option<Name>,
    /// The colleague on the display. `None` means the customer.
    pub(super) displayed_colleague: Option<Name>,
    pub(super) is_holding: bool,
    pub(super) was_answered: bool,
    /// Whether this phone has talked to the customer, or dialled them.
    pub(super) is_handler: bool,
    /// Whether this phone was rung while an agent had the customer, as for a consultation or
    /// transfer, and so not by routing.
    pub(super) is_secondary_call: bool,
    /// The current play's ID, text and end time.
    pub(super) playing: Option<(u32, String, Option<Micros>)>,
}

impl Phone {
    pub(super) fn is_live(&self) -> bool {
        self.status != CallStatus::Completed && self.hung_up.is_none()
    }

    pub(super) fn is_up(&self) -> bool {
        self.is_live() && self.was_answered
    }
}

impl Rig {
    pub(super) fn input(&mut self, call: usize, input: Input) {
        self.feed(call, input);
        self.flush();
    }

    /// Runs the ACD, and delivers in-flight inputs unless `is_lagging` is set.
    pub(super) fn flush(&mut self) {
        self.run_acd();
        while !self.is_lagging
            && let Some((call, input)) = self.in_flight.pop_front()
        {
            self.feed(call, input);
        }
    }

    pub(super) fn wait(&mut self, seconds: u32) {
        (0..seconds * 10).for_each(|_| self.tick());
    }

    pub(super) fn tick(&mut self) {
        self.now = self.now.plus_ms(100);
        for phone in &mut self.phones {
            if let Some((play, ..)) =
                phone.playing.take_if(|play| play.2.is_some_and(|at| at <= self.now))
            {
                let input = LegInput::PlayFinished { play, end: PlayEnd::Completed };
                self.in_flight.push_back((phone.call, Input::Leg(phone.party, input)));
            }
        }
        for (index, call) in self.calls.iter_mut().enumerate() {
            let due = call.timers.extract_if(.., |_, at| *at <= self.now);
            self.in_flight.extend(due.map(|(timer, _)| (index, Input::Timer(timer))));
        }
        self.flush();
    }

    fn run_acd(&mut self) {
        for effect in self.acd.evaluate(self.now) {
            match effect {
                acd::Effect::Notify(id, event) => {
                    let call = self.calls.iter().position(|call| call.id == id).unwrap();
                    self.in_flight.push_back((call, Input::Centre(Message::Acd(event).into())));
                }
                acd::Effect::Dial(id) => {
                    let origin = self.to_dial.remove(&id).expect("dialled once");
                    let call = self.create(id, origin);
                    self.in_flight.push_back((call, Input::Start));
                }
                acd::Effect::Status(agent, event) => {
                    let detail =
                        event.wrap_up.map(|time| time.left_s.to_string()).or(event.sign_in.pause);
                    self.record_event(
                        &agent,
                        format!("{}:{}", event.name, detail.unwrap_or_default()),
                    );
                }
                acd::Effect::WrappedUp { duration_ms: ms, .. } => self.wrap_ups_ms.push(ms),
                acd::Effect::CallBackServed(id) => drop(self.to_dial.remove(&id)),
                acd::Effect::AgentChanged { .. } => {}
            }
        }
    }

    fn record_event(&mut self, agent: &str, event: String) {
        self.events.entry(agent.into()).or_default().push(event.trim_end_matches(':').into());
    }

    fn leg(&mut self, call: usize, party: Party) -> &mut Phone {
        let leg = self.phones.iter_mut().find(|phone| (phone.call, phone.party) == (call, party));
        leg.filter(|leg| leg.status != CallStatus::Completed).expect("a leg that has not ended")
    }

    fn feed(&mut self, call: usize, input: Input) {
        if let Input::Centre(message) = &input
            && let Message::PhoneHold(party, on) = **message
        {
            self.leg(call, party).is_holding = on;
        }
        let mut next = Some(input);
        while let Some(input) = next.take().filter(|_| !self.calls[call].machine.is_finished()) {
            for output in self.calls[call].machine.handle(self.now, input) {
                self.calls[call].outputs.push(output.clone());
                if let Some(response) = self.perform(call, output) {
                    assert_eq!(next.replace(Input::Centre(response.into())), None);
                }
            }
            self.run_acd();
        }
    }

    fn perform(&mut self, call: usize, output: Output) -> Option<Message> {
        let state = &mut self.calls[call];
        match output {
            Output::Centre(effect) => return self.perform_effect(call, *effect),
            Output::Arm { timer, after_ms } => {
                state.timers.insert(timer, self.now.plus_ms(after_ms.into()));
            }
            Output::Disarm(timer) => {
                state.timers.remove(&timer);
            }
            Output::StartRecording => state.is_recording = true,
            Output::StopRecording => state.is_recording = false,
            Output::Dial { party, .. } => {
                self.in_flight.push_back((call, Input::Leg(party, LegInput::Trying)))
            }
            Output::Status { party, status, .. } => {
                let leg = self.leg(call, party);
                leg.status = status;
                leg.was_answered |= status == CallStatus::Answered;
            }
            Output::SetAudioSources { party, sources: to } => {
                self.leg(call, party).audio_sources = to
            }
            Output::StopPlay { party, .. } => self.leg(call, party).playing = None,
            Output::Play { party, play, kind } => {
                let text = match kind {
                    PromptKind::Prompt | PromptKind::QueueMusic => {
                        self.loaded_prompt.take().unwrap()
                    }
                    _ => format!("{kind:?}"),
                };
                let ms = if kind == PromptKind::BusyTone { 5_000 } else { PLAY_MS };
                let end = (!kind.repeats()).then(|| self.now.plus_ms(ms));
                self.leg(call, party).playing = Some((play, text, end));
            }
            Output::HangUp { party, reason } => {
                let leg = self.leg(call, party);
                leg.hung_up = Some(reason);
                let kind = if leg.status == CallStatus::Answered {
                    EndKind::LocalBye
                } else {
                    EndKind::Cancelled
                };
                self.in_flight
                    .push_back((call, Input::Leg(party, LegInput::Ended(Termination::new(kind)))));
            }
            Output::Finished(_) => {
                assert!(state.timers.is_empty() && !state.is_recording);
                assert!(state.queue_visits.values().all(|visit| visit.exit.is_some()));
                self.acd.request(&state.id, AcdRequest::Ended, self.now);
            }
            _ => {}
        }
        None
    }

    fn perform_effect(&mut self, call: usize, effect: Effect) -> Option<Message> {
        let id = self.calls[call].id.clone();
        match effect {
            Effect::Acd(mut request) => {
                if let AcdRequest::Enqueue(ticket) = &mut request {
                    ticket.last_agent = self.last_agent.map(Into::into);
                }
                if matches!(request, AcdRequest::Enqueue(_) | AcdRequest::Leave { .. }) {
                    self.calls[call].is_queued = matches!(request, AcdRequest::Enqueue(_));
                }
                return self.acd.request(&id, request, self.now).map(Message::Acd);
            }
            Effect::StoreCallBack(ticket) => {
                let is_promised = self.to_dial.values().any(|origin| {
                    matches!(origin, Origin::Outbound { ticket: other, .. }
                        if (&other.caller, &other.queue) == (&ticket.caller, &ticket.queue))
                });
                if !self.is_store_down && !is_promised {
                    self.add_outbound(
                        ticket,
                        DialConditions { not_before: self.now, after_call: Some(id) },
                    );
                }
                return Some(Message::CallBackStored(!self.is_store_down));
            }
            Effect::NewLeg { party, target, info } => {
                let agent = info.agent.clone();
                let is_secondary_call = self
                    .phones
                    .iter()
                    .any(|phone| phone.call == call && phone.is_up() && phone.is_handler);
                let displayed_colleague = match &target {
                    Target::Phone { colleague, .. } => colleague.clone(),
                    Target::Incoming | Target::Number { .. } => None,
                };
                let view = agent.as_ref().and_then(|agent| self.acd.agent(agent));
                if matches!(target, Target::Number { .. })
                    && view.is_some_and(|view| view.agent.confirm_answer)
                {
                    let input = Input::Leg(party, LegInput::ConfirmKeyRequired);
                    self.in_flight.push_back((call, input));
                }
                let has_first_line = self
                    .phones
                    .iter()
                    .any(|phone| phone.call == call && phone.agent == agent && phone.is_live());
                let name = match info.agent {
                    Some(_) if info.is_inbound && has_first_line => "line".to_owned(),
                    Some(agent) => {
                        let is_busy =
                            self.phones.iter().any(|phone| phone.name == *agent && phone.is_live());
                        assert!(!is_busy, "{agent} has two calls");
                        agent.to_string()
                    }
                    None if info.role.name() == "customer" => format!("c{call}"),
                    None => "outside".to_owned(),
                };
                self.phones.push(Phone {
                    name,
                    call,
                    party,
                    target,
                    status: CallStatus::Initiated,
                    hung_up: None,
                    audio_sources: Vec::new(),
                    agent,
                    displayed_colleague,
                    is_holding: false,
                    was_answered: false,
                    is_handler: info.role == LegRole::Handler,
                    is_secondary_call,
                    playing: None,
                });
            }
            Effect::LegChanged(party, info) => {
                self.leg(call, party).is_handler = info.role == LegRole::Handler
            }
            Effect::ScreenPop(party) => self.leg(call, party).displayed_colleague = None,
            Effect::Ring(party) => {
                self.in_flight.push_back((call, Input::Leg(party, rig::RINGING)))
            }
            Effect::Answer(party) => {
                self.in_flight.push_back((call, Input::Leg(party, LegInput::Answered)))
            }
            Effect::LoadPrompt(prompt) => {
                let items: Vec<_> = prompt.contents.iter().map(|(item, _)| item.text()).collect();
                self.loaded_prompt = Some(items.join(" "));
            }
            Effect::StoreQueueVisit(visit) => {
                drop(self.calls[call].queue_visits.insert(visit.number, visit))
            }
            Effect::CommandReply(reply) => self.replies.push(reply),
            Effect::Agent(agent, AgentEvent::Call(event)) => {
                let (name, subtype) = (event.name, event.subtype as u8);
                match self.last_events.insert(agent.to_string(), (call, event.clone())) {
                    Some((previous_call, last)) if last.state != "idle" => {
                        assert_eq!(previous_call, call, "{agent} got no idle event between calls")
                    }
                    // The exceptions to `initiated` are a call out that fails at once, and a
                    // barging supervisor who takes over.
                    _ => assert!(
                        matches!(
                            (name, subtype),
                            ("initiated", _) | ("failed", 1) | ("answered", 3)
                        ),
                        "unexpected {event:?} after idle"
                    ),
                }
                assert_eq!(event.fail_reason.is_some(), name == "failed");
                let mark = if name == "answered" && !event.is_bridged { "°" } else { "" };
                self.record_event(&agent, format!("{name}/{subtype}{mark}:{}", event.cause));
            }
            Effect::Agent(agent, AgentEvent::Supervise { mode, state, .. }) => {
                self.record_event(&agent, format!("{}:{state}", mode.name()))
            }
            Effect::Agent(agent, AgentEvent::Parties(parties)) => {
                self.parties.insert(agent.to_string(), parties);
            }
            Effect::Agent(agent, event) => self.record_event(&agent, format!("{event:?}")),
            _ => {}
        }
        None
    }
}

/// Every test ends with a shutdown, which must leave nothing behind.
#[cfg(test)]
impl Drop for Rig {
    fn drop(&mut self) {
        if std::thread::panicking() {
            return;
        }
        self.is_lagging = false;
        self.flush();
        while let Some(call) = self.calls.iter().position(|call| !call.machine.is_finished()) {
            self.input(call, Input::Shutdown);
            assert!(self.calls[call].machine.is_finished());
        }
        assert!(self.phones.iter().all(|phone| phone.status == CallStatus::Completed));
        assert!(self.last_events.values().all(|(_, event)| event.state == "idle"));
        assert!(self.acd.agents().iter().all(|agent| agent.conversation.is_none()));
        assert!(self.acd.queues(self.now).iter().all(|queue| queue.waiting == 0));
    }
}
