//! What happens to the call when an agent or outside number leaves it.

use std::sync::Arc;

use super::members::{Member, Part, Subject};
use super::{AgentEvent, Centre, Effect, Stage, Subtype};
use crate::EndKind;
use crate::call_cause::CallCause;
use crate::centre::acd::{Exit, Release, Request};
use crate::centre::operation::Supervision;
use crate::conversation::core::Core;
use crate::conversation::{HangUpWhy, LegOutcome, Party, Segment, Timer};
use crate::policy::Rule;

impl Centre {
    /// A member has left or is to leave. Decides how the call continues.
    pub(super) fn leave(&mut self, party: Party, why: HangUpWhy, core: &mut Core) {
        let Some(member) = self.remove(party, why, core) else { return };
        match member.part {
            Part::Offered if matches!(self.stage, Stage::Forwarding { .. }) => {
                // Ringing until the timeout is a wait, so this is not a tight loop.
                if core.leg(party).and_then(|leg| leg.hangup_reason())
                    == Some(HangUpWhy::RingTimeout.name())
                {
                    self.hops = 0;
                }
                self.fall_back(core);
            }
            Part::Offered | Part::Supervisor { .. } => {}
            Part::Caller => self.end_after(party, core),
            Part::Owner => self.hand_over(&member, core),
            Part::SecondLine => self.remove_all(
                |other| matches!(other.part, Part::Consulted { .. }),
                HangUpWhy::OtherPartyLeft,
                core,
            ),
            Part::Transfer | Part::Consulted { .. } => {
                let keeps_hold = self.refer.is_some()
                    || member.part == Part::Consulted { is_in_conference: true };
                self.finish_refer(480, core);
                if self.owner().is_none() {
                    return self.return_to_queue(core);
                }
                // A SIP phone takes its own first line off hold.
                if self.members.iter().any(|other| other.part == Part::SecondLine) {
                    self.remove_all(
                        |other| other.part == Part::SecondLine,
                        HangUpWhy::OtherPartyLeft,
                        core,
                    );
                } else if !keeps_hold {
                    self.hold(false, core);
                }
            }
        }
    }

    /// The owner has left. The customer stays with the next party, if there is one.
    fn hand_over(&mut self, owner: &Member, core: &mut Core) {
        (self.transferred_by, self.refer) = (owner.agent(), None);
        self.remove_all(|other| other.part == Part::SecondLine, HangUpWhy::Normal, core);
        let barging = self.members.iter().find(|other| {
            matches!(other.part, Part::Supervisor { mode: Supervision::Barge, .. })
                && core.is_up(other.party)
        });
        let next = self.second().or(barging).map(|next| next.party);
        let Some(next) = next.and_then(|next| self.member(next)) else {
            return self.end_after(owner.party, core);
        };
        let party = next.party;
        if next.part == (Part::Consulted { is_in_conference: true }) {
            next.notify(AgentEvent::Control, core);
            return self.make_owner(party, core);
        }
        next.notify_supervisor("ended", core);
        next.part = Part::Transfer;
        next.own.get_or_insert(Subject::new(party, Subtype::Transfer, owner.agent())).subtype =
            Subtype::Transfer;
        if core.is_up(party) {
            self.complete_transfer(party, core);
        }
    }

    /// A transfer failed after its agent had left. The customer gets their old place back.
    fn return_to_queue(&mut self, core: &mut Core) {
        self.release_customer(core);
        let agent =
            self.transferred_by.as_ref().and_then(|agent| self.context.routing.agents.get(agent));
        let of_agent = agent
            .and_then(|agent| agent.queues.keys().next())
            .map(|queue| self.ticket(Arc::clone(queue)));
        match self.serving().map(|visit| visit.ticket.clone()).or(of_agent) {
            Some(ticket) => self.enqueue(ticket, core),
            None => self.say_goodbye(Segment::AgentsBusy, core),
        }
    }

    /// Leaves the customer alone, to be routed again.
    pub(super) fn release_customer(&mut self, core: &mut Core) {
        self.close_visit(Exit::Answered, core);
        self.remove_all(|member| member.part != Part::Caller, HangUpWhy::Normal, core);
        (self.stage, self.is_held) = (Stage::Flow, false);
    }

    /// Newest first, so that a consultation's last event precedes its owner's.
    pub(super) fn remove_all(
        &mut self,
        which: impl Fn(&Member) -> bool,
        why: HangUpWhy,
        core: &mut Core,
    ) {
        while let Some(member) = self.members.iter().rfind(|member| which(member)) {
            self.remove(member.party, why, core);
        }
    }

    /// Hangs up a member, sends the last events, and releases its agent.
    fn remove(&mut self, party: Party, why: HangUpWhy, core: &mut Core) -> Option<Member> {
        let member =
            self.members.remove(self.members.iter().position(|member| member.party == party)?);
        let outcome = |party| core.leg(party).and_then(|leg| leg.outcome());
        let own_outcome = outcome(party);
        let last = match outcome(member.own.as_ref().map_or(party, |own| own.party))
            .map(|outcome| outcome.cause)
        {
            _ if member.is_bridged => ("completed", ""),
            Some(CallCause::Completed) => ("failed", "failed"),
            Some(cause) => ("failed", cause.as_str()),
            None if why == HangUpWhy::RingTimeout => ("failed", "time-out"),
            None => ("failed", "canceled"),
        };
        core.effects.disarm(Timer::Bridge(party));
        core.hang_up(party, why);
        for index in 0..self.members.len() {
            if let Some(side) = self.members[index].side.take_if(|side| side.party == party) {
                self.emit(&self.members[index], &side, last, false, core);
            }
        }
        if let Some(side) = member.side.as_ref().filter(|side| side.subtype == Subtype::ConsultOut)
        {
            self.emit(&member, side, ("completed", ""), false, core);
        }
        if let Some(own) = &member.own {
            self.emit(&member, own, last, true, core);
        }
        member.notify_supervisor("ended", core);
        let is_missed = match &own_outcome {
            Some(outcome) => is_miss(outcome),
            None => {
                matches!(why, HangUpWhy::RingTimeout | HangUpWhy::Requested)
                    && self.ending.is_none()
            }
        };
        let release = match (self.visit_key(), &self.stage) {
            (visit, _) if member.is_bridged => Release::Talked { visit },
            (Some((queue, _)), Stage::Waiting(_)) if is_missed && member.part == Part::Offered => {
                Release::Missed { queue }
            }
            (_, Stage::Waiting(_)) if own_outcome.as_ref().is_some_and(lacks_channel) => {
                Release::NoChannel
            }
            _ if own_outcome.is_some() && member.part == Part::Offered => Release::Unavailable,
            _ => Release::Withdrawn,
        };
        if let Some(agent) = member.agent() {
            let is_listener = |other: &Member| match &other.part {
                Part::Supervisor { mode, agent: of } => *of == agent && *mode != Supervision::Barge,
                _ => false,
            };
            self.remove_all(is_listener, HangUpWhy::OtherPartyLeft, core);
            core.put(Effect::Acd(Request::Release(agent, release)));
        }
        Some(member)
    }
}

/// Whether the phone rang and was not picked up. A busy or unreachable phone is no miss.
fn is_miss(outcome: &LegOutcome) -> bool {
    let is_declined = outcome.termination.kind == EndKind::Rejected
        && (outcome.ring_at.is_some() || outcome.termination.sip_code == Some(603));
    is_declined || matches!(outcome.cause, CallCause::NoAnswer | CallCause::TimeOut)
}

/// A refusal names a limit or a policy rule.
fn lacks_channel(outcome: &LegOutcome) -> bool {
    outcome.termination.kind == EndKind::Refused
        && matches!(Rule::by_name(&outcome.termination.text), None | Some(Rule::TrunksDown))
}
