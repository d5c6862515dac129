//! Continues or ends the call when a member (an agent or outside number) leaves it.
//!
//! When the *owner*, the member handling the customer, leaves, the customer passes to the target of
//! a transfer or consultation, or to a barging supervisor. If there is none, the call ends, unless
//! the owner left by accident; the customer is then queued again.

use std::sync::Arc;

use super::members::{HungUpBy, Member, MemberRole, ReportedCall};
use super::{AgentCallKind, AgentEvent, Centre, Effect, LegRole, QueueVisit, Stage};
use crate::EndKind;
use crate::announcement::AnnouncementClass;
use crate::centre::acd::{AcdRequest, Exit, QueueTicket, Release};
use crate::centre::operation::Supervision;
use crate::centre::{Name, PhoneType};
use crate::conversation::core::Core;
use crate::conversation::leg::Leg;
use crate::conversation::{HangUpReason, LegOutcome, Party, PromptKind, Timer};
use crate::policy::Rule;
use crate::records::call_cause::CallCause;

impl Centre {
    /// Removes a member and decides how the call continues.
    pub(super) fn leave(&mut self, party: Party, reason: HangUpReason, core: &mut Core) {
        match self.member_mut(party).cloned() {
            Some(owner) if owner.role == MemberRole::Owner => {
                return self.on_owner_left(&owner, reason, core);
            }
            Some(Member { role: MemberRole::SecondLine { .. }, .. }) => {
                return self.end_second_line(reason, core);
            }
            _ => {}
        }
        let Some(member) = self.remove_member(party, reason, core) else { return };
        if self.follow_forward(&member, core) {
            return;
        }
        match member.role {
            MemberRole::Offered if matches!(self.stage, Stage::RingingDirect { .. }) => {
                // A full ring timeout has passed, so this is not a tight loop.
                if core.leg(party).and_then(|leg| leg.hangup_reason())
                    == Some(HangUpReason::RingTimeout.name())
                {
                    self.hops = 0;
                }
                self.on_direct_call_failed(self.fail_reason(&member, reason, core), core);
            }
            MemberRole::CallingAgent => self.on_originator_left(party, core),
            MemberRole::Transfer | MemberRole::Consulted { .. } => self.after_secondary_call(
                member.is_bridged,
                member.role == MemberRole::IN_CONFERENCE,
                core,
            ),
            MemberRole::Offered
            | MemberRole::Supervisor { .. }
            | MemberRole::Owner
            | MemberRole::SecondLine { .. } => {}
        }
    }

    /// Continues the call after a failed transfer or a finished consultation.
    pub(super) fn after_secondary_call(
        &mut self,
        was_answered: bool,
        keeps_hold: bool,
        core: &mut Core,
    ) {
        let keeps_hold = keeps_hold || self.pending_refer.is_some();
        self.finish_refer(480, core);
        match (self.owner(), self.second_line()) {
            (None, _) => self.return_to_queue(core),
            (_, Some(_)) if was_answered => {
                self.end_second_line(HangUpReason::OtherPartyLeft, core)
            }
            (_, Some(_)) => self.fail_second_line(core),
            (_, None) if keeps_hold => {}
            (_, None) => self.set_hold(false, core),
        }
    }

    fn on_owner_left(&mut self, owner: &Member, reason: HangUpReason, core: &mut Core) {
        let is_lost = core.leg(owner.party).is_some_and(Leg::is_lost);
        // If the owner has the first leg, they dialled the customer, who is then not sent to a
        // queue for lack of audio.
        let was_never_heard = owner.has_no_audio && owner.party != Party::FIRST;
        let is_unintended_exit = (is_lost && self.hears_hold_music)
            || was_never_heard
            || self.has_just_failed_transfer(owner);
        if is_lost || !self.hang_up_completes_transfer(owner) {
            let is_plain_hang_up =
                !is_lost && !is_unintended_exit && self.barging_supervisor(core).is_none();
            if is_plain_hang_up && self.second_line_has_own_call() {
                core.hang_up(owner.party, reason);
                return self.continue_second_line(owner.party, core);
            }
            if self.secondary_target().is_none_or(|target| target.role != MemberRole::IN_CONFERENCE)
            {
                self.end_second_line(HangUpReason::OtherPartyLeft, core);
                self.remove_members(
                    |member| member.role == MemberRole::CONSULTED,
                    HangUpReason::OtherPartyLeft,
                    core,
                );
            }
        }
        self.remove_member(owner.party, reason, core);
        match self.hand_over(owner, core) {
            true => {}
            false if was_never_heard && self.is_only_handler(owner.party) => {
                self.undo_answer(owner.party, core)
            }
            false if is_unintended_exit => self.return_to_queue(core),
            false => self.survey_or_end_after(owner, core),
        }
    }

    fn is_only_handler(&self, party: Party) -> bool {
        let mut legs = self.legs.iter().enumerate();
        legs.all(|(index, leg)| leg.role != LegRole::Handler || index == usize::from(party.0))
    }

    /// Marks the call as unanswered again, because its first agent never sent audio.
    fn undo_answer(&mut self, owner: Party, core: &mut Core) {
        core.bridged_at = None;
        self.update_leg(owner, core, |leg| leg.role = LegRole::Offered);
        if let Some(QueueVisit { agent, talk_ms, hold_ms, agent_times, .. }) =
            self.queue_visit.as_mut().map(|visit| &mut visit.record)
        {
            (*agent, *talk_ms, *hold_ms, *agent_times) = (None, 0, 0, Vec::new());
        }
        self.transferred_by = None;
        self.disconnect_other_parties(core);
        if !self.requeue(core) {
            return self.say_goodbye(PromptKind::AgentsBusy, core);
        }
        if let Some(visit) = &mut self.queue_visit {
            (visit.record.exit, visit.is_requeued) = (None, false);
            core.push_effect(Effect::StoreQueueVisit(visit.record.clone()));
        }
    }

    /// Whether hanging up completes the owner's consultation as a transfer. If the phone has a
    /// second line, the customer's line must be on hold, the second line active, and no outside
    /// number in the call.
    fn hang_up_completes_transfer(&self, owner: &Member) -> bool {
        self.second_line().is_none_or(|line| {
            let has_outside_number = self.members.iter().any(|member| member.number.is_some());
            owner.is_holding
                && !line.is_holding
                && !has_outside_number
                && self.second_line_has_own_call()
        })
    }

    pub(super) fn complete_consultation(&mut self, owner: Party, core: &mut Core) {
        if let Some(owner) = self.remove_member(owner, HangUpReason::Normal, core) {
            self.hand_over(&owner, core);
        }
    }

    fn barging_supervisor(&self, core: &Core) -> Option<&Member> {
        self.members.iter().find(|member| {
            matches!(member.role, MemberRole::Supervisor { mode: Supervision::Barge, .. })
                && core.is_up(member.party)
        })
    }

    /// Passes the customer to the next party after the owner has left. Returns false if there is
    /// none.
    fn hand_over(&mut self, owner: &Member, core: &mut Core) -> bool {
        (self.transferred_by, self.pending_refer) = (owner.agent(), None);
        if self.routed_second_line().is_some() {
            self.route_customer_instead(core);
            return true;
        }
        self.merge_second_line(core);
        let next = self.secondary_target().or(self.barging_supervisor(core)).map(|next| next.party);
        let Some(next) = next.and_then(|next| self.member_mut(next)) else { return false };
        let party = next.party;
        if matches!(next.role, MemberRole::Consulted { .. }) {
            core.push_effect(Effect::ScreenPop(party));
        }
        if next.role == MemberRole::IN_CONFERENCE {
            next.notify(AgentEvent::Control, core);
            self.make_owner(party, core);
            return true;
        }
        next.notify_supervisor("ended", core);
        next.role = MemberRole::Transfer;
        next.reported_call
            .get_or_insert(ReportedCall::new(party, AgentCallKind::Transfer, owner.agent()))
            .subtype = AgentCallKind::Transfer;
        if core.is_up(party) {
            self.complete_transfer(party, core);
        }
        true
    }

    /// Requeues a customer who has lost their agent: in the queue that connected them, or else in
    /// one of that agent's queues.
    fn return_to_queue(&mut self, core: &mut Core) {
        self.disconnect_other_parties(core);
        self.requeue_or_enqueue(self.ticket_for_queue_of(self.transferred_by.clone()), core);
    }

    pub(super) fn ticket_for_queue_of(&self, agent: Option<Name>) -> Option<QueueTicket> {
        let queue = self.context.routing.agents.get(&agent?)?.queues.keys().next()?;
        Some(self.new_ticket(Arc::clone(queue)))
    }

    /// Uses `ticket` only if no queue connected the customer.
    pub(super) fn requeue_or_enqueue(&mut self, ticket: Option<QueueTicket>, core: &mut Core) {
        if self.requeue(core) {
            return;
        }
        match ticket {
            Some(ticket) => self.enqueue(ticket, core),
            None => self.say_goodbye(PromptKind::AgentsBusy, core),
        }
    }

    /// Disconnects the other parties, so that the customer can be routed again.
    pub(super) fn disconnect_other_parties(&mut self, core: &mut Core) {
        self.end_second_line(HangUpReason::Normal, core);
        self.close_visit(Exit::Answered, core);
        self.remove_members(
            |member| member.role != MemberRole::CallingAgent,
            HangUpReason::Normal,
            core,
        );
        (self.stage, self.is_held) = (Stage::Flow, false);
    }

    /// Removes matching members, newest first, so that a consultation's last event precedes its
    /// owner's.
    pub(super) fn remove_members(
        &mut self,
        predicate: impl Fn(&Member) -> bool,
        reason: HangUpReason,
        core: &mut Core,
    ) {
        while let Some(member) = self.members.iter().rfind(|member| predicate(member)) {
            self.remove_member(member.party, reason, core);
        }
    }

    /// Hangs up a member, sends the last events, and releases its agent.
    fn remove_member(
        &mut self,
        party: Party,
        reason: HangUpReason,
        core: &mut Core,
    ) -> Option<Member> {
        let member =
            self.members.remove(self.members.iter().position(|member| member.party == party)?);
        let outcome = |party| core.leg(party).and_then(|leg| leg.outcome());
        let own_outcome = outcome(party);
        let is_about_customer = member
            .reported_call
            .as_ref()
            .is_some_and(|reported_call| reported_call.subtype == AgentCallKind::Customer);
        let (name, cause) = match outcome(
            member.reported_call.as_ref().map_or(party, |reported_call| reported_call.party),
        )
        .map(|outcome| outcome.cause)
        {
            _ if member.is_bridged => ("completed", ""),
            Some(CallCause::Completed) => ("failed", "failed"),
            // The event describes the customer, who was never dialled.
            Some(_) if self.customer.is_none() && is_about_customer => ("failed", "failed"),
            Some(cause) => ("failed", cause.as_str()),
            None if reason == HangUpReason::RingTimeout => ("failed", "time-out"),
            None => ("failed", "canceled"),
        };
        let fail_reason = (!member.is_bridged).then(|| self.fail_reason(&member, reason, core));
        let final_event = (name, cause, fail_reason);
        core.effects.disarm(Timer::Bridge(party));
        core.hang_up(party, reason);
        for index in 0..self.members.len() {
            if let Some(secondary_call) = self.members[index]
                .reported_secondary_call
                .take_if(|secondary_call| secondary_call.party == party)
            {
                self.emit_call_event(
                    &self.members[index],
                    &secondary_call,
                    final_event,
                    false,
                    core,
                );
            }
        }
        if let Some(secondary_call) = member
            .reported_secondary_call
            .as_ref()
            .filter(|secondary_call| secondary_call.subtype == AgentCallKind::ConsultOut)
        {
            self.emit_call_event(&member, secondary_call, ("completed", "", None), false, core);
        }
        if let Some(reported_call) = &member.reported_call {
            self.emit_call_event(&member, reported_call, final_event, true, core);
        }
        member.notify_supervisor("ended", core);
        let is_missed = match &own_outcome {
            Some(outcome) => is_miss(outcome),
            None => {
                reason == HangUpReason::RingTimeout || member.hung_up_by == Some(HungUpBy::Agent)
            }
        };
        let end_kind = own_outcome.as_ref().map(|outcome| outcome.termination.kind);
        let was_ringing_at_crash = reason == HangUpReason::PlatformFault
            && own_outcome.as_ref().is_some_and(|outcome| outcome.answered_at.is_none());
        let release = match (self.queue_visit_key(&member), &self.stage) {
            _ if member.has_no_audio || end_kind == Some(EndKind::MediaFailed) => Release::NoAudio,
            (visit, _) if member.is_bridged => Release::Talked { queue_visit: visit },
            _ if was_ringing_at_crash => match self.legs[usize::from(party.0)].endpoint {
                PhoneType::Browser => Release::Withdrawn,
                PhoneType::Pstn => Release::Unavailable,
                PhoneType::Sip => Release::Stranded,
            },
            (Some((queue, _)), Stage::Waiting(_))
                if is_missed && member.role == MemberRole::Offered =>
            {
                Release::Missed { queue }
            }
            (_, Stage::Waiting(_)) if own_outcome.as_ref().is_some_and(lacks_channel) => {
                Release::NoChannel
            }
            _ if own_outcome.is_some() && member.role == MemberRole::Offered => {
                Release::Unavailable
            }
            // The queue must not immediately offer the agent the customer they just declined.
            _ if is_missed && member.role == MemberRole::Transfer => Release::Unavailable,
            _ if member.hung_up_by == Some(HungUpBy::Supervisor) => Release::Unavailable,
            _ => Release::Withdrawn,
        };
        if let Some(agent) = member.agent() {
            let is_listening_supervisor = |other: &Member| match &other.role {
                MemberRole::Supervisor { mode, agent: target_agent } => {
                    *target_agent == agent && *mode != Supervision::Barge
                }
                _ => false,
            };
            self.remove_members(is_listening_supervisor, HangUpReason::OtherPartyLeft, core);
            core.push_effect(Effect::Acd(AcdRequest::Release(agent, release)));
        }
        Some(member)
    }
}

/// Whether the phone rang and was not picked up. A busy or unreachable phone does not count.
fn is_miss(outcome: &LegOutcome) -> bool {
    // Other announcements do count: a phone that stays switched off would delay every caller.
    if outcome.termination.announcement == Some(AnnouncementClass::Busy) {
        return false;
    }
    let is_declined = outcome.termination.kind == EndKind::Rejected
        && (outcome.ring_at.is_some() || outcome.termination.sip_code == Some(603));
    is_declined || matches!(outcome.cause, CallCause::NoAnswer | CallCause::TimeOut)
}

/// Whether the leg was refused for lack of a channel. A refusal's text names a limit or a policy
/// rule.
fn lacks_channel(outcome: &LegOutcome) -> bool {
    outcome.termination.kind == EndKind::Refused
        && matches!(Rule::by_name(&outcome.termination.text), None | Some(Rule::TrunksDown))
}
