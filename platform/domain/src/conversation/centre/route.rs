//! Sends the *routed party* to a destination: a flow, a queue, an agent or a number. That party is
//! the customer, or the second line of an agent's phone. Each such move is a *hop*; hops are
//! counted to stop routing loops.

use super::members::MemberRole;
use super::{Centre, Effect, Origin, Stage};
use crate::centre::acd::QueueTicket;
use crate::centre::ivr::{Action, Ivr, MAX_HOPS};
use crate::centre::{Destination, Name, ivr};
use crate::conversation::core::Core;
use crate::conversation::leg::LegEvent;
use crate::conversation::{EndedBy, HangUpReason, Output, Party, PromptKind, Timer};
use crate::event::EventBody;

const ROUTE_REQUEST_TIMEOUT_S: u32 = 5;

impl Centre {
    pub(super) fn route_to(&mut self, to: Destination, ring_s: Option<u32>, core: &mut Core) {
        // A rescued customer's agent may have forwarded their phone.
        self.reconnection = None;
        let routed_party = self.routed_party();
        if !core.is_up(routed_party) && matches!(to, Destination::Flow(_) | Destination::Queue(_)) {
            self.stage = Stage::Answering(to);
            return core.push_effect(Effect::Answer(routed_party));
        }
        if !self.count_hop(core) {
            return;
        }
        match to {
            Destination::Flow(name) => {
                let Some(flow) = self.context.routing.flows.get(&name).cloned() else {
                    return self.fall_back(core);
                };
                core.effects.push(Output::AwaitDtmf { party: routed_party, on: true });
                let (ivr, action) = Ivr::start(flow, &mut self.context);
                self.ivr = Some(ivr);
                self.apply_action(Some(action), core);
            }
            Destination::Queue(name) => self.enter_queue(self.new_ticket(name), core),
            Destination::Agent(_) | Destination::Number(_) => {
                let agent = if let Destination::Agent(agent) = &to { Some(agent) } else { None };
                core.log_event(EventBody::Transferring { agent: agent.cloned() });
                self.start_direct_call(agent.cloned(), ring_s);
                if !core.is_up(routed_party) {
                    core.push_effect(Effect::Ring(routed_party));
                }
                self.ring_destination(to, MemberRole::Offered, core);
            }
        }
    }

    pub(super) fn on_routed_event(&mut self, party: Party, event: LegEvent, core: &mut Core) {
        if matches!(event, LegEvent::Dtmf(_)) {
            self.hops = 0;
            self.unanswered.tried_agents.clear();
            core.effects.disarm(Timer::MaxDuration);
        }
        match (&self.stage, event) {
            (Stage::Dialling, LegEvent::Ringing { .. }) => self.report_ringing(party, core),
            (Stage::Dialling, LegEvent::Answered) => match (self.owner(), self.origin.clone()) {
                (Some(owner), _) => self.connect(owner.party, core),
                (None, Origin::Outbound { greeting, mut ticket, .. }) => {
                    // The customer has answered, and now waits like any caller.
                    if ticket.priority == QueueTicket::BACKGROUND_PRIORITY {
                        ticket.priority = QueueTicket::DEFAULT_PRIORITY;
                    }
                    self.play_welcome(ticket, greeting, core);
                }
                (None, Origin::Flow { flow, .. }) => {
                    self.mark_served();
                    self.route_to(Destination::Flow(flow), None, core);
                }
                (None, Origin::Agent { .. } | Origin::Inbound(_)) => {}
            },
            (Stage::Answering(to), LegEvent::Answered) => self.route_to(to.clone(), None, core),
            (Stage::RingingDirect { .. }, LegEvent::Answered) => {
                if let Some(member) = self
                    .members
                    .iter()
                    .find(|member| member.role == MemberRole::Offered && member.is_ready_to_bridge)
                {
                    self.connect(member.party, core);
                }
            }
            (Stage::Flow | Stage::FlowStream | Stage::Voicemail { .. }, LegEvent::Dtmf(key)) => {
                self.run_flow(ivr::Input::Key(key), core)
            }
            (Stage::Flow, LegEvent::Played(..)) => self.run_flow(ivr::Input::Played, core),
            (Stage::Voicemail { max_s }, LegEvent::Played(..)) => {
                self.record_voicemail(*max_s, core)
            }
            (Stage::Welcome(ticket), LegEvent::Played(..)) => {
                // A call-back retains its queue position.
                let entered_at =
                    if self.is_dialled_into_queue() { ticket.entered_at } else { self.context.now };
                self.enqueue(QueueTicket { entered_at, ..ticket.clone() }, core);
            }
            (Stage::Waiting(_), LegEvent::Played(..)) => self.on_announced(core),
            (Stage::Welcome(_) | Stage::Waiting(_), LegEvent::Dtmf(key)) => {
                self.on_queue_dtmf(key, core)
            }
            (Stage::Apology, LegEvent::Played(..)) => self.reconnect(core),
            (Stage::Goodbye, LegEvent::Played(..)) => {
                self.hang_up_routed_party(EndedBy::Platform, HangUpReason::Normal, core)
            }
            _ => {}
        }
    }

    pub(super) fn start_direct_call(&mut self, agent: Option<Name>, ring_s: Option<u32>) {
        let ring_s = ring_s
            .or_else(|| self.context.routing.agents.get(agent.as_ref()?)?.direct_ring_timeout_s())
            .unwrap_or(self.dial_options.ring_ms.div_ceil(1_000));
        self.stage = Stage::RingingDirect { ring_s };
        (self.unanswered.called_agent, self.unanswered.reason) = (agent, None);
    }

    /// Counts a routing hop. If the call is looping or has no legs left, hangs up the routed party
    /// and returns false.
    pub(super) fn count_hop(&mut self, core: &mut Core) -> bool {
        self.hops += 1;
        let is_loop = self.hops > MAX_HOPS || core.spare_legs() == 0;
        if is_loop {
            core.log_event(EventBody::RoutingStopped);
            self.hang_up_routed_party(EndedBy::Platform, HangUpReason::Normal, core);
        }
        !is_loop
    }

    pub(super) fn request_route(&mut self, core: &mut Core) {
        self.stage = Stage::RequestingRoute;
        core.push_effect(Effect::CallWebhook {
            url: None,
            step: None,
            wait_s: ROUTE_REQUEST_TIMEOUT_S,
        });
    }

    pub(super) fn on_webhook_reply(&mut self, reply: Result<ivr::Reply, String>, core: &mut Core) {
        match self.stage {
            Stage::RequestingRoute => {}
            Stage::Flow => return self.run_flow(ivr::Input::Reply(reply), core),
            // A stream has taken over the call in the meantime.
            _ => return,
        }
        match reply {
            Ok(ivr::Reply { to: Some(to), keep, .. }) if self.context.routing.contains(&to) => {
                self.context.merge_variables(keep);
                return self.route_to(to, None, core);
            }
            Ok(ivr::Reply { to: None, .. }) => {
                return self.hang_up_routed_party(EndedBy::Api, HangUpReason::Requested, core);
            }
            Ok(_) => {
                core.log_event(EventBody::AskFailed { why: ivr::UNKNOWN_DESTINATION.to_owned() })
            }
            Err(reason) => core.log_event(EventBody::AskFailed { why: reason }),
        }
        self.hang_up_routed_party(EndedBy::Platform, HangUpReason::Normal, core);
    }

    pub(super) fn run_flow(&mut self, input: ivr::Input, core: &mut Core) {
        let action = self.ivr.as_mut().and_then(|ivr| ivr.handle(input, &mut self.context));
        self.apply_action(action, core);
    }

    pub(super) fn restart_step(&mut self, core: &mut Core) {
        let Some(ivr) = &mut self.ivr else { return self.fall_back(core) };
        let action = ivr.start_step(&mut self.context);
        core.effects.push(Output::AwaitDtmf { party: self.routed_party(), on: true });
        self.apply_action(Some(action), core);
    }

    fn apply_action(&mut self, action: Option<Action>, core: &mut Core) {
        std::mem::take(&mut self.context.events)
            .into_iter()
            .for_each(|event| self.on_flow_event(event, core));
        let Some(action) = action else { return };
        let routed_party = self.routed_party();
        if matches!(std::mem::replace(&mut self.stage, Stage::Flow), Stage::Voicemail { .. }) {
            self.end_voicemail(core);
        }
        core.effects.disarm(Timer::KeyWindow);
        core.stop_play(routed_party);
        match action {
            Action::Say(prompt) => core.play_prompt(routed_party, prompt),
            Action::Wait { seconds } => core.effects.arm(Timer::KeyWindow, seconds * 1_000),
            Action::Ask { url, wait_s } => core.push_effect(Effect::CallWebhook {
                url: Some(url),
                step: self.ivr.as_ref().map(Ivr::position),
                wait_s,
            }),
            Action::Queue { queue, priority, skills } => {
                if self.count_hop(core) {
                    self.enter_queue(
                        QueueTicket { priority, skills, ..self.new_ticket(queue) },
                        core,
                    );
                }
            }
            Action::Stream { spec, max_s } => self.start_stream(spec, max_s, core),
            Action::HandOver(to) => {
                self.ivr = None;
                self.route_to(to, None, core);
            }
            Action::Transfer { to, ring_s } => self.route_to(to, Some(ring_s), core),
            Action::Record { max_s } => {
                self.stage = Stage::Voicemail { max_s };
                core.stop_recording();
                core.play(routed_party, PromptKind::Beep);
            }
            Action::HangUp => {
                self.hang_up_routed_party(EndedBy::Platform, HangUpReason::Normal, core)
            }
        }
    }

    pub(super) fn record_voicemail(&self, max_s: u32, core: &mut Core) {
        let Some((flow, step)) = self.ivr.as_ref().map(Ivr::position) else { return };
        core.push_effect(Effect::MarkVoicemail(flow, step));
        core.log_event(EventBody::VoicemailStarted);
        core.start_recording();
        core.effects.arm(Timer::KeyWindow, max_s * 1_000);
    }

    /// Handles a destination that is missing or could not be reached: takes the flow step's
    /// `otherwise`, or else ends the routed party's call.
    pub(super) fn fall_back(&mut self, core: &mut Core) {
        if self.ivr.as_ref().is_some_and(Ivr::has_otherwise) {
            self.run_flow(ivr::Input::Failed, core);
        } else if core.is_up(self.routed_party()) {
            // Inside a flow, play only a tone: the flow's author chooses the prompts.
            let kind =
                if self.ivr.is_some() { PromptKind::BusyTone } else { PromptKind::AgentsBusy };
            self.say_goodbye(kind, core);
        } else {
            self.hang_up_routed_party(EndedBy::Platform, HangUpReason::Normal, core);
        }
    }

    pub(super) fn say_goodbye(&mut self, kind: PromptKind, core: &mut Core) {
        self.stage = Stage::Goodbye;
        core.play(self.routed_party(), kind);
    }
}
