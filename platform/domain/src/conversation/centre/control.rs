//! Call control by agents and supervisors. A refused command changes nothing.

use std::sync::Arc;

use super::members::{Member, Part};
use super::{AgentEvent, Centre, Command, Effect, LegInfo, LegRole, Stage, Target};
use crate::centre::acd::{Assignment, Release, Request};
use crate::centre::operation::{CallControl, Refused, Supervision};
use crate::centre::{Destination, Name, PhoneType};
use crate::conversation::core::Core;
use crate::conversation::leg::LegEvent;
use crate::conversation::{HangUpWhy, Party};
use crate::event::EventBody;

const CONSULTED: Part = Part::Consulted { is_in_conference: false };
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
            (
                Command::SecondLine(to @ (Destination::Agent(_) | Destination::Number(_))),
                Some(member),
            ) if self.may_redirect(&member, core) && self.is_held => {
                let info = LegInfo {
                    role: LegRole::Offered,
                    endpoint: PhoneType::Sip,
                    is_inbound: true,
                    agent: member.agent(),
                    queue: None,
                };
                let line = self.add_leg(Target::Incoming, info, None, core);
                self.members.push(Member::new(line, Part::SecondLine, None));
                core.put(Effect::Answer(line));
                self.control(&member, CallControl::Consult(to), core)
            }
            (Command::SecondLine(_), Some(_)) => Err(Refused::CallState),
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
        if std::mem::take(&mut self.owes_reply) {
            core.put(Effect::Reply(
                assignment.as_ref().map(drop).ok_or(Refused::TargetUnavailable),
            ));
        }
        match assignment {
            Some(assignment) => self.add_agent(assignment, part, core),
            None if part == Part::Offered => self.fall_back(core),
            None if matches!(part, Part::Supervisor { .. }) => {}
            None => {
                self.finish_refer(480, core);
                self.remove_all(|member| member.part == Part::SecondLine, HangUpWhy::Normal, core);
            }
        }
    }

    fn may_redirect(&self, member: &Member, core: &Core) -> bool {
        member.part == Part::Owner
            && member.is_bridged
            && self.second().is_none()
            && core.spare_legs() >= 2
    }

    fn control(
        &mut self,
        member: &Member,
        control: CallControl,
        core: &mut Core,
    ) -> Result<(), Refused> {
        let (party, action) = (member.party, control.name());
        let is_owner = member.part == Part::Owner && member.is_bridged;
        let second =
            self.second().filter(|_| is_owner).map(|second| (second.party, second.part.clone()));
        match (control, second) {
            (CallControl::HangUp, _) => self.leave(party, HangUpWhy::Requested, core),
            (CallControl::Bridge, _) if member.awaits_bridge && core.is_up(party) => {
                self.accept_offer(party, core)
            }
            (
                CallControl::Hold(on),
                None | Some((_, Part::Consulted { is_in_conference: true })),
            ) if is_owner && on != self.is_held => self.hold(on, core),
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
                self.finish_refer(200, core);
                self.transferred_by = member.agent();
                self.release_customer(core);
                self.go(to, None, core);
            }
            (CallControl::Transfer(to), _) if self.may_redirect(member, core) => {
                self.call(to, Part::Transfer, core)
            }
            (CallControl::Consult(to), None) if is_owner && core.spare_legs() > 0 => {
                self.call(to, CONSULTED, core)
            }
            (CallControl::ConsultCancel, Some((second, _))) => {
                self.leave(second, HangUpWhy::Requested, core)
            }
            (CallControl::ConsultComplete, Some((_, Part::Consulted { .. }))) => {
                self.finish_refer(200, core);
                self.leave(party, HangUpWhy::Normal, core);
            }
            (CallControl::Conference, Some((second, part)))
                if part == CONSULTED && core.is_up(second) =>
            {
                self.member(second)
                    .into_iter()
                    .for_each(|second| second.part = Part::Consulted { is_in_conference: true });
                self.change_leg(second, core, |leg| leg.role = LegRole::Handler);
                self.hold(false, core);
                member.notify(AgentEvent::Conference, core);
            }
            // An agent who has called a flow or a queue presses its keys.
            (CallControl::SendDtmf(digits), _)
                if member.part == Part::Caller && self.takes_keys() =>
            {
                for key in digits.chars() {
                    if self.takes_keys() && !core.is_ending() {
                        self.on_customer(party, LegEvent::Dtmf(key), core);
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
        if std::mem::replace(&mut self.is_held, on) != on
            && let Some(owner) = self.owner()
        {
            owner.notify(AgentEvent::Hold(on), core);
        }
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

    pub(super) fn on_refer(&mut self, party: Party, control: Option<CallControl>, core: &mut Core) {
        // A party on a trunk must not place calls at the account's cost.
        let is_phone =
            self.legs.get(usize::from(party.0)).is_some_and(|leg| leg.endpoint != PhoneType::Pstn);
        let is_owners = is_phone
            && self
                .member(party)
                .is_some_and(|member| matches!(member.part, Part::Owner | Part::SecondLine));
        let Some(owner) = self.owner().filter(|_| is_owners && self.refer.is_none()).cloned()
        else {
            return core.put(Effect::ReferResult(party, 403));
        };
        self.refer = Some(party);
        match control.map(|control| self.control(&owner, control, core)) {
            Some(Ok(())) => {}
            Some(Err(_)) => self.finish_refer(403, core),
            None => self.finish_refer(404, core),
        }
    }

    pub(super) fn finish_refer(&mut self, code: u16, core: &mut Core) {
        if let Some(party) = self.refer.take() {
            core.put(Effect::ReferResult(party, code));
        }
    }
}
