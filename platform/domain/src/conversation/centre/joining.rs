//! Rings agents and outside numbers, and connects them to the customer.

use std::sync::Arc;

use super::members::{Member, Part, Subject};
use super::{Centre, Effect, LegInfo, LegRole, Origin, Stage, Subtype, Target};
use crate::centre::acd::{Assignment, Exit, Request};
use crate::centre::{Destination, Name, PhoneType, Prompt};
use crate::conversation::core::Core;
use crate::conversation::leg::LegEvent;
use crate::conversation::{HangUpWhy, Output, Party, Segment, Timer};
use crate::event::EventBody;

/// How long a transfer, consultation or supervisor's phone rings.
const RING_S: u32 = 30;

impl Centre {
    /// Rings a number at once, or an agent once the ACD has reserved them.
    pub(super) fn call(&mut self, to: Destination, part: Part, core: &mut Core) {
        match to {
            Destination::Number(to) => self.add_member(
                Target::Number { to, by: self.owner().and_then(Member::agent) },
                None,
                part,
                core,
            ),
            Destination::Agent(agent) => {
                self.reserving = Some(part);
                core.put(Effect::Acd(Request::Reserve(agent)));
            }
            Destination::Queue(_) | Destination::Flow(_) => {}
        }
    }

    pub(super) fn add_agent(&mut self, assignment: Assignment, part: Part, core: &mut Core) {
        let auto_answer = match (&part, assignment.phone) {
            (Part::Supervisor { .. }, PhoneType::Browser) => true,
            (Part::Offered | Part::Supervisor { .. }, _) | (_, PhoneType::Browser) => {
                assignment.agent.auto_answer
            }
            _ => false,
        };
        let is_consulted =
            part == Part::CONSULTED || (part == Part::Offered && self.line_call.is_some());
        let colleague = self.owner().filter(|_| is_consulted).and_then(Member::agent);
        let target = phone_of(&assignment, auto_answer, colleague);
        self.add_member(target, Some(assignment), part, core);
    }

    /// How long the current destination rings.
    pub(super) fn ring_s(&self) -> Option<u32> {
        match (&self.stage, &self.visit) {
            (Stage::Forwarding { ring_s }, _) => Some(*ring_s),
            (Stage::Waiting(_), Some(visit)) => Some(visit.queue.ring_s),
            _ => None,
        }
    }

    pub(super) fn add_member(
        &mut self,
        target: Target,
        assignment: Option<Assignment>,
        part: Part,
        core: &mut Core,
    ) {
        let ring_s = self.ring_s().filter(|_| part == Part::Offered).unwrap_or(RING_S);
        let mut member = Member::new(Party::FIRST, part, assignment);
        if let (Target::Number { to, .. }, None) = (&target, &member.assignment) {
            member.number = Some(to.clone());
        }
        let endpoint =
            member.assignment.as_ref().map_or(PhoneType::Pstn, |assignment| assignment.phone);
        let role = if matches!(member.part, Part::Supervisor { .. }) {
            LegRole::Supervisor
        } else {
            LegRole::Offered
        };
        member.awaits_bridge = member.part == Part::Offered
            && endpoint == PhoneType::Sip
            && matches!(target, Target::Phone { auto_answer: true, .. });
        let info = LegInfo {
            role,
            endpoint,
            is_inbound: false,
            agent: member.agent(),
            queue: self.visit_key(&member).map(|(queue, _)| queue),
        };
        let party = self.add_leg(target, info, Some(ring_s), core);
        member.party = party;
        if member.awaits_bridge {
            core.effects.arm(Timer::Bridge(party), ring_s * 1_000);
        }
        let (own, side) = match member.part {
            Part::Offered if self.line_call.is_some() => (Some(Subtype::ConsultIn), None),
            Part::Offered if self.transferred_by.is_some() => (Some(Subtype::Transfer), None),
            Part::Offered => (Some(Subtype::Agent), None),
            Part::Transfer => (Some(Subtype::Transfer), Some(Subtype::Transfer)),
            Part::Consulted { .. } => (Some(Subtype::ConsultIn), Some(Subtype::ConsultOut)),
            _ => (None, None),
        };
        let caller = self.members.iter().find(|other| other.part == Part::Caller);
        let co_agent = self.owner().and_then(Member::agent).or(self.transferred_by.clone());
        let co_agent = co_agent.or(caller.and_then(Member::agent));
        member.own = own.map(|subtype| Subject::new(party, subtype, co_agent));
        if let (Some(subtype), Some(owner)) = (side, self.owner_mut()) {
            owner.side = Some(Subject::new(party, subtype, member.agent()));
        }
        member.notify_supervisor("ringing", core);
        self.members.push(member);
        self.report(party, "initiated", core);
    }

    pub(super) fn add_originator(
        &mut self,
        assignment: Assignment,
        is_keypad: bool,
        core: &mut Core,
    ) {
        let is_browser = assignment.phone == PhoneType::Browser;
        let target = if is_keypad {
            Target::Incoming
        } else {
            phone_of(&assignment, is_browser || assignment.agent.auto_answer, None)
        };
        let info = LegInfo {
            role: LegRole::Handler,
            endpoint: assignment.phone,
            is_inbound: is_keypad,
            agent: Some(Arc::clone(&assignment.agent.number)),
            queue: None,
        };
        let party = self.add_leg(target, info, None, core);
        let subtype = if is_keypad || is_browser { Subtype::Customer } else { Subtype::Agent };
        let own = Some(Subject {
            has_rung: is_keypad || is_browser,
            ..Subject::new(party, subtype, None)
        });
        self.members.push(Member { own, ..Member::new(party, Part::Owner, Some(assignment)) });
        // Answering first lets the agent hear the carrier's announcements.
        if is_keypad {
            core.put(Effect::Answer(party));
        }
        if subtype == Subtype::Agent {
            self.report(party, "initiated", core);
        }
    }

    /// The agent who calls out has picked up.
    fn call_out(&mut self, agent: &Member, core: &mut Core) {
        let Origin::Agent { to, .. } = self.origin.clone() else { return };
        if agent.own.as_ref().is_some_and(|own| own.subtype == Subtype::Agent) {
            self.report(agent.party, "answered", core);
        }
        let (customer, part) = match to.clone() {
            Destination::Number(to) => (
                self.add_leg(
                    Target::Number { to, by: agent.agent() },
                    LegInfo::customer(false),
                    None,
                    core,
                ),
                Part::Owner,
            ),
            _ => (agent.party, Part::Caller),
        };
        self.customer = Some(customer);
        self.members = vec![Member {
            part,
            own: Some(Subject::new(customer, Subtype::Customer, None)),
            ..agent.clone()
        }];
        self.report(customer, "initiated", core);
        if customer == agent.party {
            self.go(to, None, core);
        }
    }

    pub(super) fn on_member(&mut self, party: Party, event: LegEvent, core: &mut Core) {
        let Some(member) = self.member(party).cloned() else { return };
        match (event, &member.part) {
            (LegEvent::Rings { .. }, _) => {
                self.report_ringing(party, core);
                // An agent who calls a colleague is told that it rings.
                if member.part == Part::Offered && self.is_caller_waiting() {
                    self.report_ringing(self.customer(), core);
                }
            }
            (LegEvent::Answered, Part::Owner) if self.customer.is_none() => {
                self.call_out(&member, core)
            }
            (LegEvent::Answered, Part::Offered) if member.awaits_bridge => {
                self.report(party, "answered", core);
                core.play(party, Segment::Beep);
            }
            (LegEvent::Answered, Part::Offered) => self.accept_offer(party, core),
            (LegEvent::Played(..), Part::Offered) if !member.awaits_bridge && !member.is_ready => {
                self.connect(party, core)
            }
            (LegEvent::Answered, Part::Transfer) => {
                self.complete_transfer(party, core);
                member.announce_auto_answer(core);
            }
            (LegEvent::Answered, Part::Consulted { .. }) => {
                self.answered(party, core);
                member.announce_auto_answer(core);
            }
            (LegEvent::Answered, Part::Supervisor { .. }) => {
                member.notify_supervisor("connected", core);
                member
                    .agent()
                    .into_iter()
                    .for_each(|agent| core.put(Effect::Acd(Request::Listening(agent))));
            }
            _ => {}
        }
    }

    /// Whether the customer is an agent whose call is still unanswered.
    fn is_caller_waiting(&self) -> bool {
        self.members.iter().any(|member| member.part == Part::Caller && !member.is_bridged)
    }

    pub(super) fn answered(&mut self, party: Party, core: &mut Core) {
        let Some(member) = self.member(party) else { return };
        member.bridge(core);
        let subject = member.own.as_ref().map_or(party, |own| own.party);
        self.report(subject, "answered", core);
    }

    /// The first to accept wins, and hears the queue's prompt before the bridge.
    pub(super) fn accept_offer(&mut self, party: Party, core: &mut Core) {
        core.effects.disarm(Timer::Bridge(party));
        self.remove_all(
            |member| member.part == Part::Offered && member.party != party,
            HangUpWhy::AnsweredElsewhere,
            core,
        );
        let Some(member) = self.member(party) else { return };
        member.awaits_bridge = false;
        let needs_tone = member.answers_silently();
        match (&self.stage, &self.visit) {
            (Stage::Waiting(_), Some(visit)) if !visit.queue.agent_hears.is_empty() => core.say(
                party,
                Prompt::fill(
                    visit.queue.application.as_ref(),
                    &visit.queue.agent_hears,
                    &self.context.variables,
                ),
            ),
            _ if needs_tone => core.play(party, Segment::Beep),
            _ => self.connect(party, core),
        }
    }

    pub(super) fn connect(&mut self, party: Party, core: &mut Core) {
        let routed = self.routed();
        let Some(member) = self.member(party) else { return };
        member.is_ready = true;
        let agent = member.agent();
        if !core.is_up(routed) {
            return core.put(Effect::Answer(routed));
        }
        if let (Stage::Waiting(_), Some(visit)) = (&self.stage, &mut self.visit) {
            visit.record.agent = visit.record.agent.take().or(agent);
            self.close_visit(Exit::Answered, core);
        }
        (self.stage, self.ivr, self.hops) = (Stage::Connected, None, 0);
        core.effects.disarm(Timer::MaxDuration);
        core.effects.put(Output::AwaitDtmf { party: routed, on: false });
        if self.line_call.is_some() {
            return self.connect_second_line(party, core);
        }
        if self.serving().map_or(self.record, |visit| visit.queue.record != Some(false)) {
            core.record();
        } else {
            core.stop_recording();
        }
        core.bridged_at.get_or_insert(self.context.now);
        if self.is_caller_waiting() {
            self.answered(routed, core);
        }
        self.answered(party, core);
        self.make_owner(party, core);
    }

    pub(super) fn make_owner(&mut self, party: Party, core: &mut Core) {
        if let Some(member) = self.member(party) {
            member.part = Part::Owner;
        }
        self.is_held = false;
        self.change_leg(party, core, |leg| leg.role = LegRole::Handler);
        core.log(EventBody::Connected { parties: vec![self.customer(), party] });
    }

    pub(super) fn complete_transfer(&mut self, party: Party, core: &mut Core) {
        self.answered(party, core);
        self.finish_refer(200, core);
        self.remove_all(
            |member| member.party != party && member.part != Part::Caller,
            HangUpWhy::Normal,
            core,
        );
        self.make_owner(party, core);
    }
}

fn phone_of(assignment: &Assignment, auto_answer: bool, colleague: Option<Name>) -> Target {
    match assignment.agent.pstn_number.clone() {
        Some(to) if assignment.phone == PhoneType::Pstn => Target::Number { to, by: None },
        _ => Target::Phone { auto_answer, colleague },
    }
}
