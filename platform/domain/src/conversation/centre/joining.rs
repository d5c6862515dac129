//! Rings agents and outside numbers, and connects them to the customer.
//!
//! Each joins the call as a [`Member`]. The one who is connected becomes the *owner*, who handles
//! the customer. An *originating* agent is one who starts the call, from PhoneKit or from a phone's
//! keypad.

use std::sync::Arc;

use super::members::{Member, MemberRole, ReportedCall};
use super::{AgentCallKind, Centre, Effect, LegInfo, LegRole, Origin, Stage, Target};
use crate::centre::acd::{AcdRequest, Assignment, Exit};
use crate::centre::{Destination, Name, PhoneType, Prompt};
use crate::conversation::core::Core;
use crate::conversation::leg::LegEvent;
use crate::conversation::{HangUpReason, Output, Party, PromptKind, Timer};
use crate::event::EventBody;

/// The ring timeout for a transfer, a consultation or a supervisor's phone.
const RING_S: u32 = 30;

impl Centre {
    /// Rings a number at once, or an agent once the ACD has reserved them.
    pub(super) fn ring_destination(&mut self, to: Destination, role: MemberRole, core: &mut Core) {
        match to {
            Destination::Number(to) => self.add_member(
                Target::Number { to, caller_id_agent: self.owner().and_then(Member::agent) },
                None,
                role,
                core,
            ),
            Destination::Agent(agent) => {
                core.push_effect(Effect::Acd(match role {
                    MemberRole::Supervisor { .. } => AcdRequest::ReserveOwn(agent),
                    _ => AcdRequest::Reserve(agent),
                }));
                self.reserving_role = Some(role);
            }
            Destination::Queue(_) | Destination::Flow(_) => {}
        }
    }

    pub(super) fn add_agent(&mut self, assignment: Assignment, role: MemberRole, core: &mut Core) {
        let auto_answer = match (&role, assignment.phone) {
            (MemberRole::Supervisor { .. }, PhoneType::Browser) => true,
            (MemberRole::Offered | MemberRole::Supervisor { .. }, _) | (_, PhoneType::Browser) => {
                assignment.agent.auto_answer
            }
            _ => false,
        };
        let colleague = self.consulting_agent(&role);
        let target = phone_target(&assignment, auto_answer, colleague);
        self.add_member(target, Some(assignment), role, core);
    }

    /// The agent who consults a new member, and is displayed to them instead of the customer.
    pub(super) fn consulting_agent(&self, role: &MemberRole) -> Option<Name> {
        let is_consulted = *role == MemberRole::CONSULTED
            || (*role == MemberRole::Offered && self.second_line_call.is_some());
        self.owner().filter(|_| is_consulted).and_then(Member::agent)
    }

    /// The ring timeout of the current destination.
    pub(super) fn ring_s(&self) -> Option<u32> {
        match (&self.stage, &self.queue_visit) {
            (Stage::RingingDirect { ring_s }, _) => Some(*ring_s),
            (Stage::Waiting(_), Some(visit)) => Some(visit.queue.ring_s),
            _ => None,
        }
    }

    pub(super) fn add_member(
        &mut self,
        target: Target,
        assignment: Option<Assignment>,
        role: MemberRole,
        core: &mut Core,
    ) {
        let ring_s = self.ring_s().filter(|_| role == MemberRole::Offered).unwrap_or(RING_S);
        let mut member = Member::new(Party::FIRST, role, assignment);
        if let (Target::Number { to, .. }, None) = (&target, &member.assignment) {
            member.number = Some(to.clone());
        }
        let endpoint =
            member.assignment.as_ref().map_or(PhoneType::Pstn, |assignment| assignment.phone);
        let leg_role = if matches!(member.role, MemberRole::Supervisor { .. }) {
            LegRole::Supervisor
        } else {
            LegRole::Offered
        };
        member.awaits_bridge = member.role == MemberRole::Offered
            && endpoint == PhoneType::Sip
            && matches!(target, Target::Phone { auto_answer: true, .. });
        let info = LegInfo {
            role: leg_role,
            endpoint,
            is_inbound: target == Target::Incoming,
            agent: member.agent(),
            queue: self.queue_visit_key(&member).map(|(queue, _)| queue),
        };
        let party = self.add_leg(target, info, Some(ring_s), core);
        member.party = party;
        if member.awaits_bridge {
            core.effects.arm(Timer::Bridge(party), ring_s * 1_000);
        }
        let (own_subtype, secondary_subtype) = match member.role {
            MemberRole::Offered if self.second_line_call.is_some() => {
                (Some(AgentCallKind::ConsultIn), None)
            }
            MemberRole::Offered if self.transferred_by.is_some() => {
                (Some(AgentCallKind::Transfer), None)
            }
            MemberRole::Offered => (Some(AgentCallKind::Agent), None),
            MemberRole::Transfer => (Some(AgentCallKind::Transfer), Some(AgentCallKind::Transfer)),
            MemberRole::Consulted { .. } => {
                (Some(AgentCallKind::ConsultIn), Some(AgentCallKind::ConsultOut))
            }
            _ => (None, None),
        };
        let calling_agent =
            self.members.iter().find(|other| other.role == MemberRole::CallingAgent);
        let co_agent = self.owner().and_then(Member::agent).or(self.transferred_by.clone());
        let co_agent = co_agent.or(calling_agent.and_then(Member::agent));
        member.reported_call =
            own_subtype.map(|subtype| ReportedCall::new(party, subtype, co_agent));
        if let (Some(subtype), Some(owner)) = (secondary_subtype, self.owner_mut()) {
            owner.reported_secondary_call = Some(ReportedCall::new(party, subtype, member.agent()));
        }
        member.notify_supervisor("ringing", core);
        self.members.push(member);
        self.report_leg_event(party, "initiated", core);
    }

    pub(super) fn add_originating_agent(
        &mut self,
        assignment: Assignment,
        is_dialled_from_phone: bool,
        core: &mut Core,
    ) {
        let is_browser = assignment.phone == PhoneType::Browser;
        let target = if is_dialled_from_phone {
            Target::Incoming
        } else {
            phone_target(&assignment, is_browser || assignment.agent.auto_answer, None)
        };
        let info = LegInfo {
            role: LegRole::Handler,
            endpoint: assignment.phone,
            is_inbound: is_dialled_from_phone,
            agent: Some(Arc::clone(&assignment.agent.number)),
            queue: None,
        };
        let party = self.add_leg(target, info, None, core);
        let subtype = if is_dialled_from_phone || is_browser {
            AgentCallKind::Customer
        } else {
            AgentCallKind::Agent
        };
        let reported_call = Some(ReportedCall {
            has_rung: is_dialled_from_phone || is_browser,
            ..ReportedCall::new(party, subtype, None)
        });
        self.members.push(Member {
            reported_call,
            ..Member::new(party, MemberRole::Owner, Some(assignment))
        });
        // Answering first lets the agent hear the carrier's announcements.
        if is_dialled_from_phone {
            core.push_effect(Effect::Answer(party));
        }
        if subtype == AgentCallKind::Agent {
            self.report_leg_event(party, "initiated", core);
        }
    }

    /// Dials the destination once the originating agent has answered.
    fn on_originating_agent_answered(&mut self, agent: &Member, core: &mut Core) {
        let Origin::Agent { to, .. } = self.origin.clone() else { return };
        if agent
            .reported_call
            .as_ref()
            .is_some_and(|reported_call| reported_call.subtype == AgentCallKind::Agent)
        {
            self.report_leg_event(agent.party, "answered", core);
        }
        let (customer, role) = match to.clone() {
            Destination::Number(to) => (
                self.add_leg(
                    Target::Number { to, caller_id_agent: agent.agent() },
                    LegInfo::customer(false),
                    None,
                    core,
                ),
                MemberRole::Owner,
            ),
            _ => (agent.party, MemberRole::CallingAgent),
        };
        self.customer = Some(customer);
        self.members = vec![Member {
            role,
            reported_call: Some(ReportedCall::new(customer, AgentCallKind::Customer, None)),
            ..agent.clone()
        }];
        self.report_leg_event(customer, "initiated", core);
        if customer == agent.party {
            self.route_to(to, None, core);
        }
    }

    pub(super) fn on_member_event(&mut self, party: Party, event: LegEvent, core: &mut Core) {
        let Some(member) = self.member_mut(party).cloned() else { return };
        // A phone that has dialled the pickup code still displays that code.
        if event == LegEvent::Answered
            && member.is_picker
            && self.consulting_agent(&member.role).is_none()
        {
            core.push_effect(Effect::ScreenPop(party));
        }
        match (event, &member.role) {
            (LegEvent::Ringing { .. }, _) => {
                self.report_ringing(party, core);
                // An agent who calls a colleague, and so is the customer, also gets the ringing
                // event.
                if member.role == MemberRole::Offered && self.is_calling_agent_waiting() {
                    self.report_ringing(self.customer(), core);
                }
            }
            (LegEvent::Answered, MemberRole::Owner) if self.customer.is_none() => {
                self.on_originating_agent_answered(&member, core)
            }
            (LegEvent::Answered, MemberRole::Offered) if member.awaits_bridge => {
                self.report_leg_event(party, "answered", core);
                core.play(party, PromptKind::Beep);
            }
            (LegEvent::Answered, MemberRole::Offered) => self.accept_offer(party, core),
            (LegEvent::Played(..), MemberRole::Offered)
                if !member.awaits_bridge && !member.is_ready_to_bridge =>
            {
                self.connect(party, core)
            }
            (LegEvent::Answered, MemberRole::Transfer) => {
                self.complete_transfer(party, core);
                member.announce_auto_answer(core);
            }
            (LegEvent::Answered, MemberRole::Consulted { .. }) => {
                self.bridge_member(party, core);
                member.announce_auto_answer(core);
            }
            (LegEvent::Answered, MemberRole::Supervisor { .. }) => {
                member.notify_supervisor("connected", core);
                member
                    .agent()
                    .into_iter()
                    .for_each(|agent| core.push_effect(Effect::Acd(AcdRequest::Listening(agent))));
            }
            _ => {}
        }
    }

    /// Whether the customer is an agent whose call is still unanswered.
    fn is_calling_agent_waiting(&self) -> bool {
        self.members
            .iter()
            .any(|member| member.role == MemberRole::CallingAgent && !member.is_bridged)
    }

    pub(super) fn bridge_member(&mut self, party: Party, core: &mut Core) {
        let Some(member) = self.member_mut(party) else { return };
        member.mark_bridged(core);
        let reported_party =
            member.reported_call.as_ref().map_or(party, |reported_call| reported_call.party);
        self.report_leg_event(reported_party, "answered", core);
    }

    /// The first agent to accept an offered call wins. They hear the queue's `agent_hears` prompt,
    /// if any, before the bridge.
    pub(super) fn accept_offer(&mut self, party: Party, core: &mut Core) {
        core.effects.disarm(Timer::Bridge(party));
        self.remove_members(
            |member| member.role == MemberRole::Offered && member.party != party,
            HangUpReason::AnsweredElsewhere,
            core,
        );
        let Some(member) = self.member_mut(party) else { return };
        member.awaits_bridge = false;
        let answer_prompt = member.answer_prompt();
        match (&self.stage, &self.queue_visit) {
            (Stage::Waiting(_), Some(visit)) if !visit.queue.agent_hears.is_empty() => core
                .play_prompt(
                    party,
                    Prompt::fill(
                        visit.queue.application.as_ref(),
                        &visit.queue.agent_hears,
                        &self.context.variables,
                    ),
                ),
            _ => match answer_prompt {
                Some(kind) => core.play(party, kind),
                None => self.connect(party, core),
            },
        }
    }

    pub(super) fn connect(&mut self, party: Party, core: &mut Core) {
        let routed_party = self.routed_party();
        let earlier_agent = self.reconnecting_agent();
        let Some(member) = self.member_mut(party) else { return };
        member.is_ready_to_bridge = true;
        let agent = member.agent();
        if let Some(agent) = earlier_agent.filter(|earlier| Some(earlier) == agent.as_ref()) {
            // A rescued call has already been counted for its agent.
            member.is_bridged = true;
            core.push_effect(Effect::Acd(AcdRequest::Listening(agent)));
        }
        self.reconnection = None;
        if !core.is_up(routed_party) {
            return core.push_effect(Effect::Answer(routed_party));
        }
        if let (Stage::Waiting(_), Some(visit)) = (&self.stage, &mut self.queue_visit) {
            visit.record.agent = visit.record.agent.take().or(agent);
            self.close_visit(Exit::Answered, core);
        }
        (self.stage, self.ivr, self.hops) = (Stage::Connected, None, 0);
        self.unanswered.tried_agents.clear();
        core.effects.disarm(Timer::MaxDuration);
        core.effects.push(Output::AwaitDtmf { party: routed_party, on: false });
        if self.second_line_call.is_some() {
            return self.connect_second_line(party, core);
        }
        if self.active_visit().map_or(self.record, |visit| visit.queue.record != Some(false)) {
            core.start_recording();
        } else {
            core.stop_recording();
        }
        core.bridged_at.get_or_insert(self.context.now);
        if self.is_calling_agent_waiting() {
            self.bridge_member(routed_party, core);
        }
        self.bridge_member(party, core);
        self.make_owner(party, core);
    }

    pub(super) fn make_owner(&mut self, party: Party, core: &mut Core) {
        if let Some(member) = self.member_mut(party) {
            member.role = MemberRole::Owner;
        }
        self.is_held = false;
        self.update_leg(party, core, |leg| leg.role = LegRole::Handler);
        core.log_event(EventBody::Connected { parties: vec![self.customer(), party] });
    }

    pub(super) fn complete_transfer(&mut self, party: Party, core: &mut Core) {
        self.bridge_member(party, core);
        self.finish_refer(200, core);
        self.remove_members(
            |member| member.party != party && member.role != MemberRole::CallingAgent,
            HangUpReason::Normal,
            core,
        );
        self.make_owner(party, core);
    }
}

pub(super) fn phone_target(
    assignment: &Assignment,
    auto_answer: bool,
    colleague: Option<Name>,
) -> Target {
    match assignment.agent.pstn_number.clone() {
        Some(to) if assignment.phone == PhoneType::Pstn => {
            Target::Number { to, caller_id_agent: None }
        }
        _ => Target::Phone { auto_answer, colleague },
    }
}
