//! Continues or ends the call when an agent or outside number leaves it.

use std::sync::Arc;

use super::members::{EventSubject, Member, MemberRole};
use super::{AgentEvent, Centre, Effect, LegRole, Stage, Subtype, Visit};
use crate::EndKind;
use crate::centre::acd::{AcdRequest, Exit, Release};
use crate::centre::operation::Supervision;
use crate::conversation::core::Core;
use crate::conversation::leg::Leg;
use crate::conversation::{HangUpReason, LegOutcome, Party, Segment, Timer};
use crate::policy::Rule;
use crate::records::call_cause::CallCause;

impl Centre {
    /// Removes a member and decides how the call continues.
    pub(super) fn leave(&mut self, party: Party, reason: HangUpReason, core: &mut Core) {
        match self.member(party).cloned() {
            Some(owner) if owner.role == MemberRole::Owner => {
                return self.on_owner_left(&owner, reason, core);
            }
            Some(Member { role: MemberRole::SecondLine { .. }, .. }) => {
                return self.end_second_line(reason, core);
            }
            _ => {}
        }
        let Some(member) = self.remove(party, reason, core) else { return };
        if self.follow_forward(&member, core) {
            return;
        }
        match member.role {
            MemberRole::Offered if matches!(self.stage, Stage::Forwarding { .. }) => {
                // A full ring timeout has passed, so this is not a tight loop.
                if core.leg(party).and_then(|leg| leg.hangup_reason())
                    == Some(HangUpReason::RingTimeout.name())
                {
                    self.hops = 0;
                }
                self.fall_back(core);
            }
            MemberRole::Caller => self.on_customer_left(party, core),
            MemberRole::Transfer | MemberRole::Consulted { .. } => self.after_side_call(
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
    pub(super) fn after_side_call(
        &mut self,
        was_answered: bool,
        keeps_hold: bool,
        core: &mut Core,
    ) {
        let keeps_hold = keeps_hold || self.refer.is_some();
        self.finish_refer(480, core);
        match (self.owner(), self.second_line()) {
            (None, _) => self.return_to_queue(core),
            (_, Some(_)) if was_answered => {
                self.end_second_line(HangUpReason::OtherPartyLeft, core)
            }
            (_, Some(_)) => self.fail_second_line(core),
            (_, None) if keeps_hold => {}
            (_, None) => self.hold(false, core),
        }
    }

    fn on_owner_left(&mut self, owner: &Member, reason: HangUpReason, core: &mut Core) {
        let is_lost = core.leg(owner.party).is_some_and(Leg::is_lost);
        // A customer dialled by the agent (the first leg) is not sent to a queue.
        let was_never_heard = owner.has_no_audio && owner.party != Party::FIRST;
        let is_unintended =
            (is_lost && self.is_parked) || was_never_heard || self.has_just_failed_transfer(owner);
        if is_lost || !self.hang_up_completes_transfer(owner) {
            let is_alone = !is_lost && !is_unintended && self.barging_supervisor(core).is_none();
            if is_alone && self.has_private_line() {
                core.hang_up(owner.party, reason);
                return self.continue_second_line(owner.party, core);
            }
            if self.side_target().is_none_or(|target| target.role != MemberRole::IN_CONFERENCE) {
                self.end_second_line(HangUpReason::OtherPartyLeft, core);
                self.remove_all(
                    |member| member.role == MemberRole::CONSULTED,
                    HangUpReason::OtherPartyLeft,
                    core,
                );
            }
        }
        self.remove(owner.party, reason, core);
        match self.hand_over(owner, core) {
            true => {}
            false if was_never_heard && self.is_only_handler(owner.party) => {
                self.undo_answer(owner.party, core)
            }
            false if is_unintended => self.return_to_queue(core),
            false => self.end_after(owner.party, core),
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
        if let Some(Visit { agent, talk_ms, hold_ms, shares, .. }) =
            self.visit.as_mut().map(|visit| &mut visit.record)
        {
            (*agent, *talk_ms, *hold_ms, *shares) = (None, 0, 0, Vec::new());
        }
        self.transferred_by = None;
        self.release_customer(core);
        if !self.requeue(core) {
            return self.say_goodbye(Segment::AgentsBusy, core);
        }
        if let Some(visit) = &mut self.visit {
            (visit.record.exit, visit.is_returned) = (None, false);
            core.push_effect(Effect::Visit(visit.record.clone()));
        }
    }

    /// Whether hanging up completes the owner's consultation. With two lines, this requires that
    /// the customer is on hold and that the active line's call stays inside the contact centre.
    fn hang_up_completes_transfer(&self, owner: &Member) -> bool {
        self.second_line().is_none_or(|line| {
            let is_outside = self.members.iter().any(|member| member.number.is_some());
            owner.is_holding && !line.is_holding && !is_outside && self.has_private_line()
        })
    }

    pub(super) fn complete_consultation(&mut self, owner: Party, core: &mut Core) {
        if let Some(owner) = self.remove(owner, HangUpReason::Normal, core) {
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
        (self.transferred_by, self.refer) = (owner.agent(), None);
        if self.routed_line().is_some() {
            self.route_customer_instead(core);
            return true;
        }
        self.merge_second_line(core);
        let next = self.side_target().or(self.barging_supervisor(core)).map(|next| next.party);
        let Some(next) = next.and_then(|next| self.member(next)) else { return false };
        let party = next.party;
        if matches!(next.role, MemberRole::Consulted { .. }) {
            core.push_effect(Effect::ShowCustomer(party));
        }
        if next.role == MemberRole::IN_CONFERENCE {
            next.notify(AgentEvent::Control, core);
            self.make_owner(party, core);
            return true;
        }
        next.notify_supervisor("ended", core);
        next.role = MemberRole::Transfer;
        next.own_subject
            .get_or_insert(EventSubject::new(party, Subtype::Transfer, owner.agent()))
            .subtype = Subtype::Transfer;
        if core.is_up(party) {
            self.complete_transfer(party, core);
        }
        true
    }

    /// Requeues a customer who has lost their agent: in the queue that connected them, or else in
    /// one of that agent's queues.
    fn return_to_queue(&mut self, core: &mut Core) {
        self.release_customer(core);
        if self.requeue(core) {
            return;
        }
        let agent =
            self.transferred_by.as_ref().and_then(|agent| self.context.routing.agents.get(agent));
        let ticket_for_agent_queue = agent
            .and_then(|agent| agent.queues.keys().next())
            .map(|queue| self.new_ticket(Arc::clone(queue)));
        match ticket_for_agent_queue {
            Some(ticket) => self.enqueue(ticket, core),
            None => self.say_goodbye(Segment::AgentsBusy, core),
        }
    }

    /// Disconnects the other parties, so that the customer can be routed again.
    pub(super) fn release_customer(&mut self, core: &mut Core) {
        self.end_second_line(HangUpReason::Normal, core);
        self.close_visit(Exit::Answered, core);
        self.remove_all(|member| member.role != MemberRole::Caller, HangUpReason::Normal, core);
        (self.stage, self.is_held) = (Stage::Flow, false);
    }

    /// Removes matching members, newest first, so that a consultation's last event precedes its
    /// owner's.
    pub(super) fn remove_all(
        &mut self,
        predicate: impl Fn(&Member) -> bool,
        reason: HangUpReason,
        core: &mut Core,
    ) {
        while let Some(member) = self.members.iter().rfind(|member| predicate(member)) {
            self.remove(member.party, reason, core);
        }
    }

    /// Hangs up a member, sends the last events, and releases its agent.
    fn remove(&mut self, party: Party, reason: HangUpReason, core: &mut Core) -> Option<Member> {
        let member =
            self.members.remove(self.members.iter().position(|member| member.party == party)?);
        let outcome = |party| core.leg(party).and_then(|leg| leg.outcome());
        let own_outcome = outcome(party);
        let is_about_customer =
            member.own_subject.as_ref().is_some_and(|own| own.subtype == Subtype::Customer);
        let final_event = match outcome(member.own_subject.as_ref().map_or(party, |own| own.party))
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
        core.effects.disarm(Timer::Bridge(party));
        core.hang_up(party, reason);
        for index in 0..self.members.len() {
            if let Some(side) = self.members[index].side_subject.take_if(|side| side.party == party)
            {
                self.emit_call_event(&self.members[index], &side, final_event, false, core);
            }
        }
        if let Some(side) =
            member.side_subject.as_ref().filter(|side| side.subtype == Subtype::ConsultOut)
        {
            self.emit_call_event(&member, side, ("completed", ""), false, core);
        }
        if let Some(own) = &member.own_subject {
            self.emit_call_event(&member, own, final_event, true, core);
        }
        member.notify_supervisor("ended", core);
        let is_missed = match &own_outcome {
            Some(outcome) => is_miss(outcome),
            None => matches!(reason, HangUpReason::RingTimeout | HangUpReason::Requested),
        };
        let end_kind = own_outcome.as_ref().map(|outcome| outcome.termination.kind);
        let release = match (self.visit_key(&member), &self.stage) {
            _ if member.has_no_audio || end_kind == Some(EndKind::MediaFailed) => Release::NoAudio,
            (visit, _) if member.is_bridged => Release::Talked { visit },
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
            _ => Release::Withdrawn,
        };
        if let Some(agent) = member.agent() {
            let is_listener = |other: &Member| match &other.role {
                MemberRole::Supervisor { mode, agent: target_agent } => {
                    *target_agent == agent && *mode != Supervision::Barge
                }
                _ => false,
            };
            self.remove_all(is_listener, HangUpReason::OtherPartyLeft, core);
            core.push_effect(Effect::Acd(AcdRequest::Release(agent, release)));
        }
        Some(member)
    }
}

/// Whether the phone rang and was not picked up. A busy or unreachable phone does not count.
fn is_miss(outcome: &LegOutcome) -> bool {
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
