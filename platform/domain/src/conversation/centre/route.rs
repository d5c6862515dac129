//! Sends a caller to a destination: a flow, a queue, an agent or a number.

use super::members::Part;
use super::{Centre, Effect, Stage};
use crate::centre::acd::Ticket;
use crate::centre::ivr::{Action, Ivr, MAX_HOPS};
use crate::centre::{Destination, ivr};
use crate::conversation::core::Core;
use crate::conversation::{EndedBy, HangUpWhy, Output, Segment, Timer};
use crate::event::EventBody;

const STEER_WAIT_S: u32 = 5;

impl Centre {
    pub(super) fn go(&mut self, to: Destination, ring_s: Option<u32>, core: &mut Core) {
        let routed = self.routed();
        if !core.is_up(routed) && matches!(to, Destination::Flow(_) | Destination::Queue(_)) {
            self.stage = Stage::Answering(to);
            return core.put(Effect::Answer(routed));
        }
        if !self.hop(core) {
            return;
        }
        match to {
            Destination::Flow(name) => {
                let Some(flow) = self.context.routing.flows.get(&name).cloned() else {
                    return self.fall_back(core);
                };
                core.effects.put(Output::AwaitDtmf { party: routed, on: true });
                let (ivr, action) = Ivr::start(flow, &mut self.context);
                self.ivr = Some(ivr);
                self.act(Some(action), core);
            }
            Destination::Queue(name) => self.enter_queue(self.ticket(name), core),
            Destination::Agent(_) | Destination::Number(_) => {
                self.stage = self.forwarding(ring_s);
                if !core.is_up(routed) {
                    core.put(Effect::Ring(routed));
                }
                self.call(to, Part::Offered, core);
            }
        }
    }

    pub(super) fn forwarding(&self, ring_s: Option<u32>) -> Stage {
        Stage::Forwarding { ring_s: ring_s.unwrap_or(self.dial.ring_ms.div_ceil(1_000)) }
    }

    /// Counts a hop, and ends a call that loops.
    pub(super) fn hop(&mut self, core: &mut Core) -> bool {
        self.hops += 1;
        let is_loop = self.hops > MAX_HOPS || core.spare_legs() == 0;
        if is_loop {
            core.log(EventBody::RoutingStopped);
            self.hang_up_routed(EndedBy::Platform, HangUpWhy::Normal, core);
        }
        !is_loop
    }

    pub(super) fn steer(&mut self, core: &mut Core) {
        self.stage = Stage::Steering;
        core.put(Effect::Ask { url: None, step: None, wait_s: STEER_WAIT_S });
    }

    pub(super) fn on_reply(&mut self, reply: Result<ivr::Reply, String>, core: &mut Core) {
        match self.stage {
            Stage::Steering => {}
            Stage::Flow => return self.run_flow(ivr::Input::Reply(reply), core),
            // A stream has taken the call meanwhile.
            _ => return,
        }
        match reply {
            Ok(ivr::Reply { to: Some(to), keep, .. }) if self.context.routing.has(&to) => {
                self.context.keep(keep);
                return self.go(to, None, core);
            }
            Ok(ivr::Reply { to: None, .. }) => {
                return self.hang_up_routed(EndedBy::Api, HangUpWhy::Requested, core);
            }
            Ok(_) => core.log(EventBody::AskFailed { why: ivr::UNKNOWN_DESTINATION.to_owned() }),
            Err(why) => core.log(EventBody::AskFailed { why }),
        }
        self.hang_up_routed(EndedBy::Platform, HangUpWhy::Normal, core);
    }

    pub(super) fn run_flow(&mut self, input: ivr::Input, core: &mut Core) {
        let action = self.ivr.as_mut().and_then(|ivr| ivr.on(input, &mut self.context));
        self.act(action, core);
    }

    fn act(&mut self, action: Option<Action>, core: &mut Core) {
        std::mem::take(&mut self.context.events).into_iter().for_each(|event| core.log(event));
        let Some(action) = action else { return };
        let routed = self.routed();
        if matches!(std::mem::replace(&mut self.stage, Stage::Flow), Stage::Voicemail { .. }) {
            self.end_voicemail(core);
        }
        core.effects.disarm(Timer::KeyWindow);
        core.stop_play(routed);
        match action {
            Action::Say(prompt) => core.say(routed, prompt),
            Action::Wait { seconds } => core.effects.arm(Timer::KeyWindow, seconds * 1_000),
            Action::Ask { url, wait_s } => core.put(Effect::Ask {
                url: Some(url),
                step: self.ivr.as_ref().map(Ivr::position),
                wait_s,
            }),
            Action::Queue { queue, priority, skills } => {
                if self.hop(core) {
                    self.enter_queue(Ticket { priority, skills, ..self.ticket(queue) }, core);
                }
            }
            Action::Stream { spec, max_s } => self.start_stream(spec, max_s, core),
            Action::HandOver(to) => {
                self.ivr = None;
                self.go(to, None, core);
            }
            Action::Transfer { to, ring_s } => self.go(to, Some(ring_s), core),
            Action::Record { max_s } => {
                self.stage = Stage::Voicemail { max_s };
                core.stop_recording();
                core.play(routed, Segment::Beep);
            }
            Action::HangUp => self.hang_up_routed(EndedBy::Platform, HangUpWhy::Normal, core),
        }
    }

    pub(super) fn record_voicemail(&self, max_s: u32, core: &mut Core) {
        let Some((flow, step)) = self.ivr.as_ref().map(Ivr::position) else { return };
        core.put(Effect::Voicemail(flow, step));
        core.record();
        core.effects.arm(Timer::KeyWindow, max_s * 1_000);
    }

    /// The agent or number was not reached.
    pub(super) fn fall_back(&mut self, core: &mut Core) {
        if self.ivr.as_ref().is_some_and(Ivr::has_otherwise) {
            self.run_flow(ivr::Input::Failed, core);
        } else if core.is_up(self.routed()) {
            // A flow's author chooses its words.
            let what = if self.ivr.is_some() { Segment::BusyTone } else { Segment::AgentsBusy };
            self.say_goodbye(what, core);
        } else {
            self.hang_up_routed(EndedBy::Platform, HangUpWhy::Normal, core);
        }
    }

    pub(super) fn say_goodbye(&mut self, what: Segment, core: &mut Core) {
        self.stage = Stage::Goodbye;
        core.play(self.routed(), what);
    }
}
