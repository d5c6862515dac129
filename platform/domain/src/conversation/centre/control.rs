//! Call control by agents and supervisors. A refused command changes nothing.

use std::sync::Arc;

use super::members::{Member, Part};
use super::{AgentEvent, Centre, Command, Effect, LegRole, Stage};
use crate::centre::acd::{Assignment, Release, Request};
use crate::centre::operation::{CallControl, Refused, Supervision};
use crate::centre::{Destination, Name};
use crate::conversation::HangUpWhy;
use crate::conversation::core::Core;
use crate::conversation::leg::LegEvent;
use crate::event::EventBody;

const MAX_MEMBERS: usize = 8;

impl Centre {
    pub(super) fn on_command(&mut self, agent: &Name, command: Command, core: &mut Core) {
        let member =
            self.members.iter().find(|member| member.agent().as_ref() == Some(agent)).cloned();
        let result = match (command, member) {
            (Command::Supervise { mode, agent: of }, member) => {
                self.supervise(agent, member, mode, of, core)
            }
            (_, None) => Err(Refused::NoCall),
            (Command::Control(control), Some(member)) => self.control(&member, control, core),
            (Command::SecondLine(to), Some(member)) => self.open_second_line(&member, to, core),
        };
        // A command that needs an agent is answered once the ACD has replied.
        self.owes_reply = self.reserving.as_ref().is_some_and(|part| *part != Part::Offered);
        if !self.owes_reply {
            core.put(Effect::Reply(result));
        }
    }

    pub(super) fn on_reserved(&mut self, mut assignment: Option<Assignment>, core: &mut Core) {
        let Some(part) = self.reserving.take() else { return };
        if let Some(Assignment { agent, .. }) =
            assignment.take_if(|one| !one.agent.works_for(&self.application))
        {
            core.put(Effect::Acd(Request::Release(Arc::clone(&agent.number), Release::Withdrawn)));
        }
        let is_command = std::mem::take(&mut self.owes_reply);
        if is_command {
            core.put(Effect::Reply(
                assignment.as_ref().map(drop).ok_or(Refused::TargetUnavailable),
            ));
        }
        match assignment {
            Some(assignment) => self.add_agent(assignment, part, core),
            None if part == Part::Offered => self.fall_back(core),
            None if matches!(part, Part::Supervisor { .. }) => {}
            // A refused command changes nothing.
            None => self.after_side_call(false, is_command, core),
        }
    }

    pub(super) fn may_redirect(&self, member: &Member, core: &Core) -> bool {
        member.part == Part::Owner
            && member.is_bridged
            && self.second().is_none()
            && self.second_line().is_none()
            && core.spare_legs() >= 2
    }

    pub(super) fn control(
        &mut self,
        member: &Member,
        control: CallControl,
        core: &mut Core,
    ) -> Result<(), Refused> {
        let (party, action) = (member.party, control.name());
        let is_owner = member.part == Part::Owner && member.is_bridged;
        let second =
            self.second().filter(|_| is_owner).map(|second| (second.party, second.part.clone()));
        let routed_line = self.routed_line().filter(|_| is_owner);
        match (control, second) {
            (CallControl::HangUp, _) => self.leave(party, HangUpWhy::Requested, core),
            (CallControl::Bridge, _) if member.awaits_bridge && core.is_up(party) => {
                self.accept_offer(party, core)
            }
            // Only the phone can end its own hold.
            (CallControl::Hold(on), None | Some((_, Part::IN_CONFERENCE)))
                if is_owner && on != self.is_on_hold() && (on || self.is_held) =>
            {
                self.hold(on, core)
            }
            (CallControl::Mute(on), _) if core.is_up(party) && on != member.is_muted => {
                self.member(party).into_iter().for_each(|member| member.is_muted = on);
                member.notify(AgentEvent::Mute(on), core);
            }
            (CallControl::Transfer(to) | CallControl::Consult(to), _)
                if matches!(to, Destination::Queue(_) | Destination::Flow(_))
                    && !self.context.routing.has(&to) =>
            {
                return Err(Refused::TargetUnavailable);
            }
            (CallControl::Transfer(to @ (Destination::Queue(_) | Destination::Flow(_))), _)
                if self.may_redirect(member, core) =>
            {
                self.transfer_to_routing(to, core)
            }
            (CallControl::Transfer(to), _) if self.may_redirect(member, core) => {
                self.hops = 0;
                self.call(to, Part::Transfer, core)
            }
            (CallControl::Consult(to), None)
                if is_owner && self.second_line().is_none() && core.spare_legs() > 0 =>
            {
                self.hops = 0;
                self.call(to, Part::CONSULTED, core)
            }
            (CallControl::ConsultCancel, None) if routed_line.is_some() => {
                self.end_second_line(HangUpWhy::Requested, core)
            }
            (CallControl::ConsultCancel, Some((second, _))) => {
                self.leave(second, HangUpWhy::Requested, core)
            }
            (CallControl::ConsultComplete, second)
                if routed_line.is_some() || matches!(second, Some((_, Part::Consulted { .. }))) =>
            {
                self.finish_refer(200, core);
                self.complete_consultation(party, core);
            }
            (CallControl::Conference, Some((second, part)))
                if part == Part::CONSULTED && core.is_up(second) =>
            {
                self.member(second)
                    .into_iter()
                    .for_each(|second| second.part = Part::IN_CONFERENCE);
                self.change_leg(second, core, |leg| leg.role = LegRole::Handler);
                self.hold(false, core);
                member.notify(AgentEvent::Conference, core);
            }
            // An agent who has called a flow or a queue presses its keys.
            (CallControl::SendDtmf(digits), _)
                if (party == self.routed() || routed_line.is_some()) && self.takes_keys() =>
            {
                let routed = self.routed();
                for key in digits.chars() {
                    if self.takes_keys() && !core.is_ending() {
                        self.on_routed(routed, LegEvent::Dtmf(key), core);
                    }
                }
            }
            (CallControl::SendDtmf(digits), second) if is_owner => core.put(Effect::SendDtmf(
                second.map_or(self.customer(), |(second, _)| second),
                digits,
            )),
            _ => return Err(Refused::CallState),
        }
        if let Some(agent) = member.agent() {
            core.log(EventBody::AgentAction { agent, action: action.to_owned() });
        }
        Ok(())
    }

    fn takes_keys(&self) -> bool {
        matches!(self.stage, Stage::Flow | Stage::Voicemail { .. } | Stage::Waiting(_))
    }

    pub(super) fn hold(&mut self, on: bool, core: &mut Core) {
        self.is_held = on;
        self.report_hold(core);
    }

    /// Releases the customer's agents, and sends the customer to a flow or queue.
    pub(super) fn transfer_to_routing(&mut self, to: Destination, core: &mut Core) {
        self.finish_refer(200, core);
        if let Some(owner) = self.owner() {
            self.transferred_by = owner.agent();
        }
        self.release_customer(core);
        self.go(to, None, core);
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
        let part = Part::Supervisor { mode, agent };
        let has_room = self.members.len() < MAX_MEMBERS && core.spare_legs() > 0;
        match member.and_then(|member| self.member(member.party)) {
            Some(member) if matches!(member.part, Part::Supervisor { .. }) => {
                member.part = part;
                member.notify_supervisor(
                    if core.is_up(member.party) { "connected" } else { "ringing" },
                    core,
                );
            }
            Some(_) => return Err(Refused::InCall),
            None if has_room => self.call(Destination::Agent(Arc::clone(supervisor)), part, core),
            None => return Err(Refused::CallState),
        }
        core.log(EventBody::AgentAction {
            agent: Arc::clone(supervisor),
            action: mode.name().to_owned(),
        });
        Ok(())
    }
}
