//! Call control by agents and supervisors. A refused command changes nothing.
//!
//! The *owner* is the agent handling the customer. The *secondary call* is the consultation or
//! transfer that the owner has started.

use std::sync::Arc;

use super::members::{HungUpBy, Member, MemberRole};
use super::{AgentEvent, Centre, Command, Effect, LegRole, Stage};
use crate::centre::acd::{AcdRequest, Assignment, Release};
use crate::centre::operation::{CallControl, Refused, Supervision};
use crate::centre::presence::Unavailable;
use crate::centre::{Destination, Name};
use crate::conversation::core::Core;
use crate::conversation::leg::LegEvent;
use crate::conversation::{HangUpReason, Party};
use crate::event::EventBody;

const MAX_MEMBERS: usize = 8;

impl Centre {
    pub(super) fn on_command(&mut self, agent: &Name, command: Command, core: &mut Core) {
        let member =
            self.members.iter().find(|member| member.agent().as_ref() == Some(agent)).cloned();
        let result = match (command, member) {
            (Command::Supervise { mode, agent: target }, member) => {
                self.supervise(agent, member, mode, target, core)
            }
            (_, None) => Err(Refused::NoCall),
            (Command::Control(control), Some(member)) => self.apply_control(&member, control, core),
            (Command::SecondLine(to), Some(member)) => self.open_second_line(&member, to, core),
        };
        // A command that rings another agent gets its response once the ACD has reserved that
        // agent, or failed to.
        self.is_reply_pending =
            self.reserving_role.as_ref().is_some_and(|role| *role != MemberRole::Offered);
        if !self.is_reply_pending {
            core.push_effect(Effect::CommandReply(result));
        }
    }

    pub(super) fn on_reserved(
        &mut self,
        mut assignment: Result<Assignment, Unavailable>,
        core: &mut Core,
    ) {
        let Some(role) = self.reserving_role.take() else { return };
        if let Ok(Assignment { agent, .. }) = &assignment
            && !agent.works_for(&self.application)
        {
            core.push_effect(Effect::Acd(AcdRequest::Release(
                Arc::clone(&agent.number),
                Release::Withdrawn,
            )));
            assignment = Err(Unavailable::Unknown);
        }
        let is_command = std::mem::take(&mut self.is_reply_pending);
        if is_command {
            core.push_effect(Effect::CommandReply(
                assignment.as_ref().map(drop).or(Err(Refused::TargetUnavailable)),
            ));
        }
        match assignment {
            Ok(assignment) => self.add_agent(assignment, role, core),
            Err(Unavailable::Busy | Unavailable::Unreachable) if self.reconnection.is_some() => {
                Self::retry_reconnection(core)
            }
            Err(cause) if role == MemberRole::Offered => {
                self.on_direct_call_failed(cause.into(), core)
            }
            Err(_) if matches!(role, MemberRole::Supervisor { .. }) => {}
            // A refused command must change nothing, so any hold stays.
            Err(_) => self.after_secondary_call(false, is_command, core),
        }
    }

    pub(super) fn may_transfer(&self, member: &Member, core: &Core) -> bool {
        member.role == MemberRole::Owner
            && member.is_bridged
            && self.secondary_target().is_none()
            && self.second_line().is_none()
            && core.spare_legs() >= 2
    }

    pub(super) fn apply_control(
        &mut self,
        member: &Member,
        control: CallControl,
        core: &mut Core,
    ) -> Result<(), Refused> {
        let (party, action) = (member.party, control.name());
        let is_owner = member.role == MemberRole::Owner && member.is_bridged;
        let secondary = self
            .secondary_target()
            .filter(|_| is_owner)
            .map(|secondary| (secondary.party, secondary.role.clone()));
        let routed_second_line = self.routed_second_line().filter(|_| is_owner);
        let is_swapped = self.swapped_out_party().is_some();
        match (control, secondary) {
            (CallControl::HangUp, _) => self.hang_up_member(party, HungUpBy::Agent, core),
            (CallControl::ForcedHangUp, _) => {
                // Otherwise the agent would stay on the phone, in that line's call.
                if is_owner && self.second_line_has_own_call() {
                    self.end_second_line(HangUpReason::Requested, core);
                }
                self.hang_up_member(party, HungUpBy::Supervisor, core)
            }
            (CallControl::Swap, Some((consulted, MemberRole::CONSULTED))) => {
                self.swap(member, consulted, core)?
            }
            (CallControl::Hold(on), Some((consulted, MemberRole::CONSULTED)))
                if on == is_swapped =>
            {
                self.swap(member, consulted, core)?
            }
            (CallControl::Bridge, _) if member.awaits_bridge && core.is_up(party) => {
                self.accept_offer(party, core)
            }
            // Only the phone can end its own hold.
            (CallControl::Hold(on), None | Some((_, MemberRole::IN_CONFERENCE)))
                if is_owner && on != self.is_on_hold() && (on || self.is_held) =>
            {
                self.set_hold(on, core)
            }
            (CallControl::Mute(on), _) if core.is_up(party) && on != member.is_muted => {
                self.member_mut(party).into_iter().for_each(|member| member.is_muted = on);
                member.notify(AgentEvent::Mute(on), core);
            }
            (CallControl::Transfer(to) | CallControl::Consult(to), _)
                if matches!(to, Destination::Queue(_) | Destination::Flow(_))
                    && !self.context.routing.contains(&to) =>
            {
                return Err(Refused::TargetUnavailable);
            }
            (CallControl::Transfer(to @ (Destination::Queue(_) | Destination::Flow(_))), _)
                if self.may_transfer(member, core) =>
            {
                self.transfer_to_routing(to, core)
            }
            (CallControl::Transfer(to), _) if self.may_transfer(member, core) => {
                self.hops = 0;
                self.ring_destination(to, MemberRole::Transfer, core)
            }
            (CallControl::Consult(to), None)
                if is_owner && self.second_line().is_none() && core.spare_legs() > 0 =>
            {
                self.hops = 0;
                self.ring_destination(to, MemberRole::CONSULTED, core)
            }
            (CallControl::ConsultCancel, None) if routed_second_line.is_some() => {
                self.end_second_line(HangUpReason::Requested, core)
            }
            (CallControl::ConsultCancel, Some((secondary, _)))
            | (CallControl::TransferCancel, Some((secondary, MemberRole::Transfer))) => {
                self.leave(secondary, HangUpReason::Requested, core)
            }
            (CallControl::ConsultComplete, secondary)
                if routed_second_line.is_some()
                    || matches!(secondary, Some((_, MemberRole::Consulted { .. }))) =>
            {
                self.finish_refer(200, core);
                self.complete_consultation(party, core);
            }
            (CallControl::Conference, Some((secondary, role)))
                if role == MemberRole::CONSULTED && core.is_up(secondary) =>
            {
                self.member_mut(secondary)
                    .into_iter()
                    .for_each(|secondary| secondary.role = MemberRole::IN_CONFERENCE);
                self.update_leg(secondary, core, |leg| leg.role = LegRole::Handler);
                self.set_hold(false, core);
                member.notify(AgentEvent::Conference, core);
            }
            // If the agent has called a flow or queue, the digits go to it.
            (CallControl::SendDtmf(digits), _)
                if (party == self.routed_party() || routed_second_line.is_some())
                    && self.accepts_dtmf() =>
            {
                let routed_party = self.routed_party();
                for key in digits.chars() {
                    if self.accepts_dtmf() && !core.is_ending() {
                        self.on_routed_event(routed_party, LegEvent::Dtmf(key), core);
                    }
                }
            }
            (CallControl::SendDtmf(digits), secondary) if is_owner => {
                let secondary = secondary.filter(|_| !is_swapped);
                core.push_effect(Effect::SendDtmf(
                    secondary.map_or(self.customer(), |(secondary, _)| secondary),
                    digits,
                ))
            }
            _ => return Err(Refused::CallState),
        }
        if let Some(agent) = member.agent() {
            core.log_event(EventBody::AgentAction { agent, action: action.to_owned() });
        }
        Ok(())
    }

    fn hang_up_member(&mut self, party: Party, by: HungUpBy, core: &mut Core) {
        if let Some(member) = self.member_mut(party) {
            member.hung_up_by = Some(by);
        }
        self.leave(party, HangUpReason::Requested, core);
    }

    /// Moves the owner to the other side of a consultation. Only the phone can end its own hold, or
    /// change between its lines.
    fn swap(&mut self, owner: &Member, consulted: Party, core: &mut Core) -> Result<(), Refused> {
        if owner.is_holding || self.second_line().is_some() || !core.is_up(consulted) {
            return Err(Refused::CallState);
        }
        if let Some(consulted) = self.member_mut(consulted) {
            consulted.is_swapped_out = !consulted.is_swapped_out;
        }
        self.set_hold(false, core);
        Ok(())
    }

    fn accepts_dtmf(&self) -> bool {
        matches!(self.stage, Stage::Flow | Stage::Voicemail { .. } | Stage::Waiting(_))
            || self.queue_with_exit_keys().is_some()
    }

    pub(super) fn set_hold(&mut self, on: bool, core: &mut Core) {
        self.is_held = on;
        self.report_hold(core);
    }

    /// Releases the customer's agents, and sends the customer to a flow or queue.
    pub(super) fn transfer_to_routing(&mut self, to: Destination, core: &mut Core) {
        self.finish_refer(200, core);
        if let Some(owner) = self.owner() {
            self.transferred_by = owner.agent();
        }
        self.disconnect_other_parties(core);
        self.route_to(to, None, core);
    }

    fn supervise(
        &mut self,
        supervisor: &Name,
        member: Option<Member>,
        mode: Supervision,
        agent: Name,
        core: &mut Core,
    ) -> Result<(), Refused> {
        if !self
            .members
            .iter()
            .any(|member| member.is_bridged && member.agent().as_ref() == Some(&agent))
        {
            return Err(Refused::TargetUnavailable);
        }
        let role = MemberRole::Supervisor { mode, agent };
        let has_capacity = self.members.len() < MAX_MEMBERS && core.spare_legs() > 0;
        match member.and_then(|member| self.member_mut(member.party)) {
            Some(member) if matches!(member.role, MemberRole::Supervisor { .. }) => {
                member.role = role;
                member.notify_supervisor(
                    if core.is_up(member.party) { "connected" } else { "ringing" },
                    core,
                );
            }
            Some(_) => return Err(Refused::InCall),
            None if has_capacity => {
                self.ring_destination(Destination::Agent(Arc::clone(supervisor)), role, core)
            }
            None => return Err(Refused::CallState),
        }
        core.log_event(EventBody::AgentAction {
            agent: Arc::clone(supervisor),
            action: mode.name().to_owned(),
        });
        Ok(())
    }
}
