//! Continues a call whose node has died. Only the customer's leg survives, so an agent who was
//! talking is rung again.
//!
//! The runtime has marked the agents of all interrupted legs as busy with this call.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::checkpoint::Place;
use super::members::MemberRole;
use super::{Centre, Effect, LegInfo, LegRole, Origin, Stage};
use crate::Micros;
use crate::centre::acd::{AcdRequest, Exit, QueueTicket, Release};
use crate::centre::{Destination, Name};
use crate::conversation::core::Core;
use crate::conversation::{
    EndedBy, HangUpReason, Party, PromptKind, Restore, RestoredLeg, RestoredState, Timer,
};

/// How long the agent's page or phone has to reach this node, from the start of the apology.
const AGENT_WAIT_MS: i64 = 12_000;
const AGENT_POLL_MS: u32 = 500;
/// The ring timeout of a call that no queue connected.
const RING_S: u32 = 30;

/// The attempt to bring a customer back to the party that they were talking to.
#[derive(Debug)]
pub(super) struct Reconnection {
    pub(super) to: Option<Destination>,
    deadline: Micros,
}

impl Centre {
    pub(in crate::conversation) fn restore(&mut self, restore: Restore, core: &mut Core) {
        let Restore { checkpoint, legs, interrupted_at } = restore;
        let info = |leg: &RestoredLeg| leg.info.clone().unwrap_or(LegInfo::customer(false));
        self.legs = legs.iter().map(info).collect();
        self.customer = Some(Party::FIRST);
        if let Some(mut visit) =
            checkpoint.centre.as_ref().and_then(|saved| saved.second_line_visit.clone())
        {
            (visit.exit, visit.wait_ms) =
                (Some(Exit::Abandoned), interrupted_at.ms_since(visit.entered_at));
            core.push_effect(Effect::StoreQueueVisit(visit));
        }
        let place = checkpoint.centre.map(|saved| self.load(saved, &legs));
        let Some(customer) = legs.get(usize::from(self.customer().0)) else { return };
        let now = core.effects.now;
        if matches!(place, Some(Place::Waiting { .. })) {
            *self.waited_ms.get_or_insert(0) += now.ms_since(self.context.now).max(0);
        }
        // The silence is not talk time.
        self.advance_clock(interrupted_at.min(customer.outcome.ended_at));
        if let Some(agent) = self.last_handler().filter(|_| self.survey.follows_last_agent()) {
            self.set_ending_after(agent, core);
        }
        if customer.state != RestoredState::Up {
            return self.end_restored(customer, core);
        }
        self.context.now = self.context.now.max(now);
        match (place, self.origin.clone()) {
            (Some(place), _) => {
                self.dismiss_members(&place, &legs, core);
                if checkpoint.is_recording && place != Place::Voicemail {
                    core.start_recording();
                }
                self.continue_at(place, core);
            }
            // The caller was held before routing. Counting that wait keeps held callers in order.
            (None, Origin::Inbound(to)) => {
                self.waited_ms = Some(now.ms_since(customer.outcome.started_at).max(0));
                self.route_inbound(to, core);
            }
            (None, _) => self.continue_at(Place::Nowhere, core),
        }
        self.update_audio_and_reports(core);
    }

    fn last_handler(&self) -> Option<Party> {
        let index = self.legs.iter().rposition(|leg| leg.role == LegRole::Handler)?;
        index.try_into().ok().map(Party)
    }

    fn end_restored(&mut self, customer: &RestoredLeg, core: &mut Core) {
        if let Some(reason) = self.context.screening.refusal {
            return self.end(EndedBy::Platform, reason, core);
        }
        match (customer.outcome.hung_up, self.last_handler()) {
            (None, _) => self.end_after(self.customer(), core),
            (Some(HangUpReason::OtherPartyLeft), Some(agent)) => self.end_after(agent, core),
            (Some(reason), _) => self.end(EndedBy::Platform, reason, core),
        }
    }

    /// Sends each agent's last event, and releases all but the one to ring again.
    fn dismiss_members(&mut self, place: &Place, legs: &[RestoredLeg], core: &mut Core) {
        if self.is_connected() {
            self.close_visit(Exit::Answered, core);
        }
        let kept = match place {
            Place::Talking(Some(Destination::Agent(agent))) => Some(agent),
            _ => None,
        };
        let reason = HangUpReason::PlatformFault;
        self.remove_members(|member| member.agent().as_ref() != kept, reason, core);
        for member in std::mem::take(&mut self.members) {
            let event = match member.is_bridged {
                true => ("completed", "", None),
                false => ("failed", "failed", Some(reason.into())),
            };
            if let Some(call) = &member.reported_secondary_call {
                self.emit_call_event(&member, call, event, false, core);
            }
            if let Some(call) = &member.reported_call {
                self.emit_call_event(&member, call, event, true, core);
            }
        }
        // A leg that was being hung up has no member.
        let interrupted = legs.iter().filter(|leg| leg.state == RestoredState::Interrupted);
        let agents: BTreeSet<_> =
            interrupted.filter_map(|leg| leg.info.as_ref()?.agent.as_ref()).collect();
        for agent in agents.iter().filter(|agent| Some(**agent) != kept) {
            release(agent, core);
        }
        if let Some(agent) = kept.filter(|agent| !agents.contains(agent)) {
            core.push_effect(Effect::Acd(AcdRequest::Occupy(Arc::clone(agent))));
        }
        self.stage = Stage::Flow;
    }

    fn continue_at(&mut self, place: Place, core: &mut Core) {
        match place {
            Place::Nowhere => self.end(EndedBy::Platform, HangUpReason::PlatformFault, core),
            Place::Route(to) => self.route_to(to, None, core),
            Place::FlowStep | Place::Voicemail => self.restart_step(core),
            Place::Welcome(ticket) => {
                self.enqueue(QueueTicket { entered_at: self.context.now, ..ticket }, core)
            }
            Place::Waiting { since } => {
                let Some(visit) = &mut self.queue_visit else { return self.fall_back(core) };
                visit.ticket.waiting_since = Some(since);
                core.push_effect(Effect::StoreQueueVisit(visit.record.clone()));
                self.start_waiting(0, core);
            }
            Place::Talking(to) => {
                let deadline = self.context.now.plus_ms(AGENT_WAIT_MS);
                self.reconnection = Some(Box::new(Reconnection { to, deadline }));
                (self.stage, self.transferred_by) = (Stage::Apology, None);
                core.play(self.customer(), PromptKind::Apology);
            }
        }
    }

    pub(super) fn reconnecting_agent(&self) -> Option<Name> {
        match &self.reconnection.as_ref()?.to {
            Some(Destination::Agent(agent)) => Some(Arc::clone(agent)),
            _ => None,
        }
    }

    /// Rings the party that the customer was talking to.
    pub(super) fn reconnect(&mut self, core: &mut Core) {
        let Some(Reconnection { to, deadline }) = self.reconnection.as_deref() else { return };
        let to = to.clone().filter(|_| self.context.now < *deadline && core.spare_legs() > 0);
        let ring_s = self.active_visit().map_or(RING_S, |visit| visit.queue.ring_s);
        self.start_direct_call(None, Some(ring_s));
        match to {
            Some(Destination::Agent(agent)) => {
                self.reserving_role = Some(MemberRole::Offered);
                core.push_effect(Effect::Acd(AcdRequest::Reclaim(agent)));
            }
            Some(to) => self.ring_destination(to, MemberRole::Offered, core),
            None => self.queue_at_head(core),
        }
    }

    pub(super) fn retry_reconnection(core: &mut Core) {
        core.effects.arm(Timer::Reconnect, AGENT_POLL_MS);
    }

    pub(super) fn cancel_reconnection(&mut self, core: &mut Core) {
        if let Some(agent) = self.reconnecting_agent() {
            release(&agent, core);
        }
        self.reconnection = None;
    }

    /// Puts the customer first in the queue that connected them, or else in one of their agent's.
    pub(super) fn queue_at_head(&mut self, core: &mut Core) {
        let agent_ticket = self.ticket_for_queue_of(self.reconnecting_agent());
        self.cancel_reconnection(core);
        let (priority, waiting_since) = (QueueTicket::HEAD_PRIORITY, Some(self.context.now));
        if let Some(visit) = &mut self.queue_visit {
            (visit.ticket.priority, visit.ticket.waiting_since) = (priority, waiting_since);
        }
        let ticket = agent_ticket.map(|ticket| QueueTicket { priority, waiting_since, ..ticket });
        self.requeue_or_enqueue(ticket, core);
    }
}

/// Does nothing if the agent has already been released.
fn release(agent: &Name, core: &mut Core) {
    core.push_effect(Effect::Acd(AcdRequest::Release(Arc::clone(agent), Release::Withdrawn)));
}
