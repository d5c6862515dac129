//! The second line of the owner's SIP phone. It can dial the same destinations as the keypad, and
//! can outlive the customer's call.

use super::members::{EventSubject, Member, MemberRole};
use super::queue::QueueVisit;
use super::{AgentEvent, BUSY_TONE_MS, Centre, Effect, LegInfo, LegRole, Stage, Subtype, Target};
use crate::centre::acd::{AcdRequest, Exit};
use crate::centre::operation::{CallControl, Refused};
use crate::centre::{Destination, PhoneType};
use crate::conversation::core::Core;
use crate::conversation::{HangUpReason, Party, Timer};
use crate::event::EventBody;

/// A second line's call to a flow or queue. While it lasts, the centre's stage, flow and visit
/// belong to that line, and the customer stays connected to the first line.
#[derive(Debug)]
pub(super) struct SecondLineCall {
    to: Destination,
    customer_visit: Option<Box<QueueVisit>>,
    /// A voicemail interrupts the customer's recording.
    was_recording: bool,
}

impl Centre {
    pub(super) fn second_line(&self) -> Option<&Member> {
        self.members.iter().find(|member| matches!(member.role, MemberRole::SecondLine { .. }))
    }

    /// The line that holds the agent's state, such as mute.
    pub(super) fn first_line_of<'a>(&'a self, member: &'a Member) -> &'a Member {
        self.owner()
            .filter(|_| matches!(member.role, MemberRole::SecondLine { .. }))
            .unwrap_or(member)
    }

    /// The second line, while a flow or queue routes it.
    pub(super) fn routed_line(&self) -> Option<Party> {
        let is_routed = self.line_call.is_some() && !matches!(self.stage, Stage::Connected);
        self.second_line().filter(|_| is_routed).map(|line| line.party)
    }

    /// Whether the second line has a call of its own, apart from the customer.
    pub(super) fn has_private_line(&self) -> bool {
        self.routed_line().is_some()
            || (self.second_line().is_some()
                && self.side_target().is_some_and(|target| target.role == MemberRole::CONSULTED))
    }

    pub(super) fn customer_visit(&self) -> Option<&QueueVisit> {
        self.line_call.as_ref().map_or(&self.visit, |call| &call.customer_visit).as_deref()
    }

    pub(super) fn customer_visit_mut(&mut self) -> Option<&mut QueueVisit> {
        match &mut self.line_call {
            Some(call) => call.customer_visit.as_deref_mut(),
            None => self.visit.as_deref_mut(),
        }
    }

    pub(super) fn open_second_line(
        &mut self,
        owner: &Member,
        to: Destination,
        core: &mut Core,
    ) -> Result<(), Refused> {
        if !self.may_redirect(owner, core) || !self.is_on_hold() {
            return Err(Refused::CallState);
        }
        let info = LegInfo {
            role: LegRole::Offered,
            endpoint: PhoneType::Sip,
            is_inbound: true,
            agent: owner.agent(),
            queue: None,
        };
        let line = self.add_leg(Target::Incoming, info, None, core);
        self.members.push(Member::new(line, MemberRole::SecondLine { has_failed: false }, None));
        if let Some(agent) = owner.agent() {
            let action = CallControl::Consult(to.clone()).name().to_owned();
            core.log_event(EventBody::AgentAction { agent, action });
        }
        self.hops = 0;
        if matches!(to, Destination::Queue(_) | Destination::Flow(_)) {
            self.route_second_line(to, core);
        } else {
            core.push_effect(Effect::Answer(line));
            self.ring_destination(to, MemberRole::CONSULTED, core);
        }
        Ok(())
    }

    pub(super) fn route_second_line(&mut self, to: Destination, core: &mut Core) {
        self.line_call = Some(Box::new(SecondLineCall {
            to: to.clone(),
            customer_visit: self.visit.take(),
            was_recording: core.is_recording(),
        }));
        self.stage = Stage::Flow;
        self.route_to(to, None, core);
    }

    /// Starts a consultation with the party that the flow or queue has found.
    pub(super) fn connect_second_line(&mut self, party: Party, core: &mut Core) {
        let Some(member) = self.member(party) else { return };
        member.role = MemberRole::CONSULTED;
        let side = EventSubject::new(party, Subtype::ConsultOut, member.agent());
        if let Some(owner) = self.owner() {
            self.emit_call_event(owner, &side, ("initiated", ""), false, core);
        }
        if let Some(owner) = self.owner_mut() {
            owner.side_subject = Some(side);
        }
        self.bridge_member(party, core);
    }

    /// Plays the busy tone, and then ends the line.
    pub(super) fn fail_second_line(&mut self, core: &mut Core) {
        let line = self.second_line().map(|line| line.party);
        if let Some(line) = line.and_then(|party| self.member(party)) {
            line.role = MemberRole::SecondLine { has_failed: true };
            core.effects.arm(Timer::BusyTone, BUSY_TONE_MS);
        }
    }

    /// Ends the second line and its call, if there is one.
    pub(super) fn end_second_line(&mut self, reason: HangUpReason, core: &mut Core) {
        let Some(line) = self.second_line().map(|line| line.party) else { return };
        core.effects.disarm(Timer::BusyTone);
        if self.line_call.is_some() {
            self.stop_routing(core);
            self.close_visit(Exit::Abandoned, core);
            self.stage = Stage::Connected;
        }
        let is_called = |member: &Member| {
            matches!(member.role, MemberRole::Offered | MemberRole::Consulted { .. })
        };
        self.remove_all(is_called, HangUpReason::OtherPartyLeft, core);
        self.remove_all(|member| member.party == line, reason, core);
        if let Some(call) = self.line_call.take() {
            self.visit = call.customer_visit;
        }
    }

    fn stop_routing(&mut self, core: &mut Core) {
        match self.stage {
            Stage::FlowStream => core.push_effect(Effect::StopStream),
            Stage::Voicemail { .. } => self.end_voicemail(core),
            _ => {}
        }
        core.effects.disarm(Timer::KeyWindow);
        (self.ivr, self.hops) = (None, 0);
        self.context.type_ahead.clear();
    }

    pub(super) fn end_voicemail(&self, core: &mut Core) {
        core.stop_recording();
        if self.line_call.as_ref().is_some_and(|call| call.was_recording) {
            core.start_recording();
        }
    }

    /// Merges the second line's call into the customer's after a transfer. The line's visit becomes
    /// the customer's.
    pub(super) fn merge_second_line(&mut self, core: &mut Core) {
        core.effects.disarm(Timer::BusyTone);
        let is_line = |member: &Member| matches!(member.role, MemberRole::SecondLine { .. });
        self.remove_all(is_line, HangUpReason::Normal, core);
        let Some(call) = self.line_call.take() else { return };
        if let Some(visit) = &call.customer_visit {
            core.push_effect(Effect::Visit(visit.record.clone()));
        }
        match self.active_visit().map(|visit| visit.queue.name.clone()) {
            Some(queue) => self.update_leg(self.customer(), core, |leg| leg.queue = Some(queue)),
            None => self.visit = call.customer_visit,
        }
    }

    /// Handles a transfer made before the second line was answered. The customer takes the line's
    /// position in a queue, but starts a flow from the beginning.
    pub(super) fn route_customer_instead(&mut self, core: &mut Core) {
        let Some(to) = self.line_call.as_ref().map(|call| call.to.clone()) else { return };
        let ticket = match &self.stage {
            Stage::Waiting(_) | Stage::Forwarding { .. } => return self.take_over_wait(core),
            Stage::Welcome(ticket) => Some(ticket.clone()),
            _ => None,
        };
        self.release_customer(core);
        match ticket {
            Some(ticket) => self.enter_queue(ticket, core),
            None => self.route_to(to, None, core),
        }
    }

    fn take_over_wait(&mut self, core: &mut Core) {
        self.merge_second_line(core);
        let is_waiting =
            |member: &Member| matches!(member.role, MemberRole::Offered | MemberRole::Caller);
        self.remove_all(|member| !is_waiting(member), HangUpReason::Normal, core);
        for member in self.members.iter_mut().filter(|member| member.role == MemberRole::Offered) {
            member.own_subject.iter_mut().for_each(|own| own.subtype = Subtype::Transfer);
            core.push_effect(Effect::ShowCustomer(member.party));
        }
        self.is_held = false;
        core.stop_play(self.customer());
        self.announce(core);
    }

    /// Ends the customer's call, because `party` has left it. The second line continues as a call
    /// from the keypad.
    pub(super) fn continue_second_line(&mut self, party: Party, core: &mut Core) {
        let (Some(owner), Some(line)) = (self.owner().cloned(), self.second_line().cloned()) else {
            return;
        };
        self.set_ending_after(party, core);
        self.finish_refer(487, core);
        if let Some(visit) = self.customer_visit() {
            core.push_effect(Effect::Visit(visit.record.clone()));
        }
        if self.voicemail_line().is_none() {
            core.stop_recording();
        }
        core.hang_up(self.customer(), HangUpReason::OtherPartyLeft);
        // The agent must not be free between the two calls.
        owner
            .agent()
            .into_iter()
            .for_each(|agent| core.push_effect(Effect::Acd(AcdRequest::Occupy(agent))));
        let is_first_call = |member: &Member| {
            matches!(
                member.role,
                MemberRole::Owner | MemberRole::Caller | MemberRole::Supervisor { .. }
            )
        };
        self.remove_all(is_first_call, HangUpReason::OtherPartyLeft, core);
        let target = self.side_target().cloned();
        let number =
            target.as_ref().and_then(|target| Some((target.party, target.number.clone()?)));
        let dialled = match (self.line_call.take(), number.clone(), &target) {
            (_, Some((_, number)), _) => Some(Destination::Number(number)),
            (Some(call), ..) => Some(call.to),
            (None, None, target) => target.as_ref().and_then(Member::agent).map(Destination::Agent),
        };
        let customer = number.as_ref().map_or(line.party, |(party, _)| *party);
        if target.as_ref().is_some_and(|target| !target.is_ready) {
            // No queue has connected the line, so the visit is the customer's.
            self.visit = None;
        }
        (self.customer, self.is_held, self.transferred_by) = (Some(customer), false, None);
        self.context.variables.insert("caller".to_owned(), String::new());
        dialled.into_iter().for_each(|to| core.push_effect(Effect::SecondCall(customer, to)));
        self.members.retain(|member| member.party != customer && member.party != line.party);
        self.members.insert(
            0,
            Member {
                role: if number.is_some() { MemberRole::Owner } else { MemberRole::Caller },
                assignment: owner.assignment,
                own_subject: Some(EventSubject::new(customer, Subtype::Customer, None)),
                ..line
            },
        );
        self.report_leg_event(customer, "initiated", core);
        if let Some(target) = target {
            self.assign_keypad_role(line.party, &target, core);
        }
    }

    /// Gives the party called by the second line its role in a call from the keypad.
    fn assign_keypad_role(&mut self, line: Party, target: &Member, core: &mut Core) {
        let is_up = core.is_up(target.party);
        if let Some(member) = self.member(target.party) {
            member.role = if is_up { MemberRole::Owner } else { MemberRole::Offered };
            if is_up {
                member.notify(AgentEvent::Control, core);
            }
        }
        match (is_up, &target.number) {
            (true, _) => self.bridge_member(line, core),
            (false, Some(_)) => self.stage = Stage::Dialling,
            (false, None) => self.stage = self.forwarding_stage(None),
        }
    }
}
