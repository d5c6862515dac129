//! The second line of the SIP phone of the *owner*, the agent who is handling the customer. With
//! the customer on hold on the first line, it can dial a colleague, number, queue or flow.
//!
//! Its call can outlive the customer's. It then continues as a *keypad call*: one that an agent has
//! dialled on an idle phone.

use super::members::{Member, MemberRole, ReportedCall};
use super::queue::QueueVisitState;
use super::{
    AgentCallKind, AgentEvent, BUSY_TONE_MS, Centre, Effect, LegInfo, LegRole, Stage, Target,
};
use crate::centre::acd::{AcdRequest, Exit};
use crate::centre::operation::{CallControl, Refused};
use crate::centre::{Destination, PhoneType};
use crate::conversation::core::Core;
use crate::conversation::{HangUpReason, Output, Party, Timer};
use crate::event::EventBody;

/// A second line's call to a flow or queue. While it lasts, the stage, flow and queue visit in
/// [`Centre`] belong to that line, and the customer stays connected to the first line.
#[derive(Debug)]
pub(super) struct SecondLineCall {
    to: Destination,
    customer_visit: Option<Box<QueueVisitState>>,
    /// Whether the customer's call was being recorded. That recording resumes if a voicemail on
    /// this line interrupts it.
    was_recording: bool,
}

impl Centre {
    pub(super) fn second_line(&self) -> Option<&Member> {
        self.members.iter().find(|member| matches!(member.role, MemberRole::SecondLine { .. }))
    }

    /// Returns the owner for a second line, and otherwise the member itself. The first line holds
    /// the agent's state, such as mute.
    pub(super) fn first_line_of<'a>(&'a self, member: &'a Member) -> &'a Member {
        self.owner()
            .filter(|_| matches!(member.role, MemberRole::SecondLine { .. }))
            .unwrap_or(member)
    }

    /// The second line, while a flow or queue routes it.
    pub(super) fn routed_second_line(&self) -> Option<Party> {
        let is_routed = self.second_line_call.is_some() && !matches!(self.stage, Stage::Connected);
        self.second_line().filter(|_| is_routed).map(|line| line.party)
    }

    /// Whether the second line has a call of its own, apart from the customer.
    pub(super) fn second_line_has_own_call(&self) -> bool {
        self.routed_second_line().is_some()
            || (self.second_line().is_some()
                && self
                    .secondary_target()
                    .is_some_and(|target| target.role == MemberRole::CONSULTED))
    }

    pub(super) fn customer_visit(&self) -> Option<&QueueVisitState> {
        self.second_line_call
            .as_ref()
            .map_or(&self.queue_visit, |call| &call.customer_visit)
            .as_deref()
    }

    pub(super) fn customer_visit_mut(&mut self) -> Option<&mut QueueVisitState> {
        match &mut self.second_line_call {
            Some(call) => call.customer_visit.as_deref_mut(),
            None => self.queue_visit.as_deref_mut(),
        }
    }

    pub(super) fn open_second_line(
        &mut self,
        owner: &Member,
        to: Destination,
        core: &mut Core,
    ) -> Result<(), Refused> {
        if !self.may_transfer(owner, core) || !self.is_on_hold() {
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
        self.second_line_call = Some(Box::new(SecondLineCall {
            to: to.clone(),
            customer_visit: self.queue_visit.take(),
            was_recording: core.is_recording(),
        }));
        self.stage = Stage::Flow;
        self.route_to(to, None, core);
    }

    /// Starts a consultation with the party that the flow or queue has found.
    pub(super) fn connect_second_line(&mut self, party: Party, core: &mut Core) {
        let Some(member) = self.member_mut(party) else { return };
        member.role = MemberRole::CONSULTED;
        let secondary_call = ReportedCall::new(party, AgentCallKind::ConsultOut, member.agent());
        if let Some(owner) = self.owner() {
            self.emit_call_event(owner, &secondary_call, ("initiated", "", None), false, core);
        }
        if let Some(owner) = self.owner_mut() {
            owner.reported_secondary_call = Some(secondary_call);
        }
        self.bridge_member(party, core);
    }

    /// Plays the busy tone, and then ends the line.
    pub(super) fn fail_second_line(&mut self, core: &mut Core) {
        let line = self.second_line().map(|line| line.party);
        if let Some(line) = line.and_then(|party| self.member_mut(party)) {
            line.role = MemberRole::SecondLine { has_failed: true };
            core.effects.arm(Timer::BusyTone, BUSY_TONE_MS);
        }
    }

    /// Ends the second line and its call, if there is one.
    pub(super) fn end_second_line(&mut self, reason: HangUpReason, core: &mut Core) {
        let Some(line) = self.second_line().map(|line| line.party) else { return };
        core.effects.disarm(Timer::BusyTone);
        if self.second_line_call.is_some() {
            self.stop_routing(core);
            self.close_visit(Exit::Abandoned, core);
            self.stage = Stage::Connected;
        }
        let is_called = |member: &Member| {
            matches!(member.role, MemberRole::Offered | MemberRole::Consulted { .. })
        };
        self.remove_members(is_called, HangUpReason::OtherPartyLeft, core);
        self.remove_members(|member| member.party == line, reason, core);
        if let Some(call) = self.second_line_call.take() {
            self.queue_visit = call.customer_visit;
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
        self.unanswered.tried_agents.clear();
        self.context.type_ahead.clear();
    }

    pub(super) fn end_voicemail(&self, core: &mut Core) {
        core.stop_recording();
        if self.second_line_call.as_ref().is_some_and(|call| call.was_recording) {
            core.start_recording();
        }
    }

    /// Merges the second line's call into the customer's after a transfer. The line's queue visit
    /// becomes the customer's.
    pub(super) fn merge_second_line(&mut self, core: &mut Core) {
        core.effects.disarm(Timer::BusyTone);
        let is_second_line = |member: &Member| matches!(member.role, MemberRole::SecondLine { .. });
        self.remove_members(is_second_line, HangUpReason::Normal, core);
        let Some(call) = self.second_line_call.take() else { return };
        if let Some(visit) = &call.customer_visit {
            core.push_effect(Effect::StoreQueueVisit(visit.record.clone()));
        }
        match self.active_visit().map(|visit| visit.queue.name.clone()) {
            Some(queue) => self.update_leg(self.customer(), core, |leg| leg.queue = Some(queue)),
            None => self.queue_visit = call.customer_visit,
        }
    }

    /// Handles a transfer made before the second line was answered. The customer takes the line's
    /// position in a queue, but starts a flow from the beginning.
    pub(super) fn route_customer_instead(&mut self, core: &mut Core) {
        let Some(to) = self.second_line_call.as_ref().map(|call| call.to.clone()) else { return };
        let ticket = match &self.stage {
            Stage::Waiting(_) | Stage::RingingDirect { .. } => {
                return self.give_queue_position_to_customer(core);
            }
            Stage::Welcome(ticket) => Some(ticket.clone()),
            _ => None,
        };
        self.disconnect_other_parties(core);
        match ticket {
            Some(ticket) => self.enter_queue(ticket, core),
            None => self.route_to(to, None, core),
        }
    }

    fn give_queue_position_to_customer(&mut self, core: &mut Core) {
        self.merge_second_line(core);
        let is_kept =
            |member: &Member| matches!(member.role, MemberRole::Offered | MemberRole::CallingAgent);
        self.remove_members(|member| !is_kept(member), HangUpReason::Normal, core);
        for member in self.members.iter_mut().filter(|member| member.role == MemberRole::Offered) {
            member
                .reported_call
                .iter_mut()
                .for_each(|reported_call| reported_call.subtype = AgentCallKind::Transfer);
            core.push_effect(Effect::ScreenPop(member.party));
        }
        self.is_held = false;
        if self.active_visit().is_some_and(|visit| !visit.queue.exit_keys.is_empty()) {
            core.effects.push(Output::AwaitDtmf { party: self.customer(), on: true });
        }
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
            core.push_effect(Effect::StoreQueueVisit(visit.record.clone()));
        }
        if self.second_line_in_voicemail().is_none() {
            core.stop_recording();
        }
        core.hang_up(self.customer(), HangUpReason::OtherPartyLeft);
        // The agent must not be free between the two calls.
        owner
            .agent()
            .into_iter()
            .for_each(|agent| core.push_effect(Effect::Acd(AcdRequest::Occupy(agent))));
        let is_in_first_call = |member: &Member| {
            matches!(
                member.role,
                MemberRole::Owner | MemberRole::CallingAgent | MemberRole::Supervisor { .. }
            )
        };
        self.remove_members(is_in_first_call, HangUpReason::OtherPartyLeft, core);
        let target = self.secondary_target().cloned();
        let outside_number =
            target.as_ref().and_then(|target| Some((target.party, target.number.clone()?)));
        let destination = match (self.second_line_call.take(), outside_number.clone(), &target) {
            (_, Some((_, outside_number)), _) => Some(Destination::Number(outside_number)),
            (Some(call), ..) => Some(call.to),
            (None, None, target) => target.as_ref().and_then(Member::agent).map(Destination::Agent),
        };
        let customer = outside_number.as_ref().map_or(line.party, |(party, _)| *party);
        if target.as_ref().is_some_and(|target| !target.is_ready_to_bridge) {
            // No queue connected the second line, so the current queue visit is that of the
            // customer's call, which has ended.
            self.queue_visit = None;
        }
        (self.customer, self.is_held, self.transferred_by) = (Some(customer), false, None);
        self.waited_ms = None;
        self.context.variables.insert("caller".to_owned(), String::new());
        self.context.screening.list = None;
        destination
            .into_iter()
            .for_each(|to| core.push_effect(Effect::ContinueSecondLine(customer, to)));
        self.members.retain(|member| member.party != customer && member.party != line.party);
        self.members.insert(
            0,
            Member {
                role: if outside_number.is_some() {
                    MemberRole::Owner
                } else {
                    MemberRole::CallingAgent
                },
                assignment: owner.assignment,
                reported_call: Some(ReportedCall::new(customer, AgentCallKind::Customer, None)),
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
        if let Some(member) = self.member_mut(target.party) {
            member.role = if is_up { MemberRole::Owner } else { MemberRole::Offered };
            if is_up {
                member.notify(AgentEvent::Control, core);
            }
        }
        match (is_up, &target.number) {
            (true, _) => self.bridge_member(line, core),
            (false, Some(_)) => self.stage = Stage::Dialling,
            (false, None) => self.start_direct_call(target.agent(), None),
        }
    }
}
