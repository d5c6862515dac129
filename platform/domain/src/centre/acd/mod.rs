//! Automatic call distribution: one account's agents and queues.
//!
//! The ACD is the only owner of agent state, so no agent is offered two calls.
//!
//! A queue has two kinds of entry, each described by a [`QueueTicket`]: callers who are waiting on the
//! phone, and *outbound* entries, which are customers to dial once an agent is free (call-backs,
//! for example). An *offer* reserves agents and tells the conversation to ring them. To *divert* a
//! caller is to remove them from the queue unanswered, so that the conversation routes them
//! elsewhere.

mod agent;
mod messages;
mod pickup;
mod queue;
mod wrap_up;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub use self::agent::AUTOMATIC_PAUSES;
use self::agent::AgentState;
pub use self::messages::{
    AcdEvent, AcdRequest, Activity, AgentView, Assignment, CallerView, Decision, DialConditions,
    Effect, Exit, QueueTicket, QueueView, Reason, Release, SignIn, StatusEvent, WrapUpTime,
};
pub use self::pickup::Pickup;
use self::queue::{Match, QueueState};
use crate::centre::operation::{Refused, StatusChange};
use crate::centre::presence::Unavailable;
use crate::centre::{Name, Routing};
use crate::{ApplicationId, ConversationId, Micros};

/// Gives a caller time to put the phone down before the call-back.
const CALL_BACK_DELAY_MS: i64 = 2_000;

/// The ACD. Call [`Acd::evaluate`] after every change, and several times a second.
#[derive(Debug, Default)]
pub struct Acd {
    routing: Arc<Routing>,
    /// Sorted by number.
    agents: Vec<AgentState>,
    /// The indexes of the agents who have changed or have a timer. No others need a tick.
    unsettled: BTreeSet<usize>,
    queues: Vec<QueueState>,
    today: Micros,
    /// Offers and the times to send them. Each waits until its agents' phones have cleared their
    /// last call.
    pending_offers: Vec<(Micros, ConversationId, AcdEvent)>,
    are_offers_suspended: bool,
    effects: Vec<Effect>,
}

impl Acd {
    /// Applies a configuration. Agents and queues that remain keep their state.
    pub fn configure(&mut self, routing: &Arc<Routing>, now: Micros) {
        if Arc::ptr_eq(&self.routing, routing) {
            return;
        }
        self.routing = Arc::clone(routing);
        let mut agents: BTreeMap<Name, AgentState> =
            self.agents.drain(..).map(|agent| (Arc::clone(&agent.config.number), agent)).collect();
        for (number, config) in &routing.agents {
            let mut agent =
                agents.remove(number).unwrap_or_else(|| AgentState::new(Arc::clone(config), now));
            agent.config = Arc::clone(config);
            self.agents.push(agent);
        }
        self.unsettled = (0..self.agents.len()).collect();
        self.effects.extend(agents.into_keys().map(|agent| Effect::AgentChanged {
            agent,
            activity: Activity::SignedOff,
            sign_in: None,
        }));
        let mut queues: BTreeMap<Name, QueueState> =
            self.queues.drain(..).map(|queue| (Arc::clone(&queue.config.name), queue)).collect();
        for (name, config) in &routing.queues {
            let mut queue =
                queues.remove(name).unwrap_or_else(|| QueueState::new(Arc::clone(config)));
            let tiers = routing.agents.values().map(|agent| agent.queues.get(name));
            queue.members =
                tiers.enumerate().filter_map(|(index, tier)| Some((index, *tier?))).collect();
            queue.config = Arc::clone(config);
            self.queues.push(queue);
        }
        for entry in queues.values().flat_map(QueueState::callers) {
            self.effects.push(divert(&entry.id, &entry.ticket, Exit::Closed));
        }
        self.start_day(now);
    }

    /// While offers are suspended, callers keep their places and no customer is dialled.
    pub fn suspend_offers(&mut self, are_suspended: bool) {
        self.are_offers_suspended = are_suspended;
    }

    /// Makes the queues skip exactly the matching agents.
    pub fn withhold(&mut self, is_withheld: impl Fn(&str) -> bool) {
        for agent in &mut self.agents {
            agent.is_withheld = is_withheld(&agent.config.number);
        }
    }

    fn start_day(&mut self, now: Micros) {
        let today = now.day_start(self.routing.zone);
        if std::mem::replace(&mut self.today, today) != today {
            self.agents.iter_mut().for_each(|agent| agent.calls_today = 0);
        }
    }

    fn agent_index(&self, number: &str) -> Option<usize> {
        self.agents.binary_search_by(|agent| (*agent.config.number).cmp(number)).ok()
    }

    fn with_agent<T>(
        &mut self,
        number: &str,
        apply: impl FnOnce(&mut AgentState, &mut Vec<Effect>) -> T,
    ) -> Option<T> {
        let index = self.agent_index(number)?;
        self.unsettled.insert(index);
        Some(apply(&mut self.agents[index], &mut self.effects))
    }

    /// Restores an agent's stored state after a restart.
    pub fn restore(&mut self, number: &str, sign_in: Option<SignIn>, calls_today: u32) {
        self.with_agent(number, |agent, _| {
            (agent.sign_in, agent.calls_today, agent.no_sip_since) = (sign_in, calls_today, None);
            agent.is_signing_out = false;
        });
    }

    /// Records whether an agent's SIP phone is registered and reachable.
    pub fn set_sip_registered(&mut self, number: &str, is_registered: bool) {
        self.with_agent(number, |agent, _| agent.is_sip_registered = is_registered);
    }

    /// Records whether an agent has a WebPhone page attached.
    pub fn set_page_attached(&mut self, number: &str, is_attached: bool, now: Micros) {
        self.with_agent(number, |agent, _| {
            agent.no_page_since = (!is_attached).then(|| agent.no_page_since.unwrap_or(now))
        });
    }

    /// Records whether an agent's WebPhone has a microphone.
    pub fn set_microphone(&mut self, number: &str, has_microphone: bool) {
        self.with_agent(number, |agent, _| agent.has_microphone = has_microphone);
    }

    /// Signs an agent in or out, or pauses or readies them.
    pub fn change_status(
        &mut self,
        number: &str,
        change: StatusChange,
        application: &ApplicationId,
        now: Micros,
    ) -> Result<(), Refused> {
        self.with_agent(number, |agent, effects| {
            agent.change_status(change, application, now, effects)
        })
        .unwrap_or(Err(Refused::SignedOff))
    }

    /// Reserves an agent for a call that they start themselves.
    pub fn originate(
        &mut self,
        number: &str,
        id: &ConversationId,
        now: Micros,
    ) -> Result<Assignment, Refused> {
        let reserved = self.with_agent(number, |agent, effects| {
            agent.is_on_duty().then(|| {
                agent.reserve(id, now, effects).inspect(|_| agent.finish_wrap_up(now, effects))
            })
        });
        reserved.flatten().unwrap_or(Err(Refused::SignedOff))
    }

    /// Queues a customer to be dialled when an agent is free.
    pub fn add_outbound(
        &mut self,
        id: &ConversationId,
        ticket: QueueTicket,
        mut outbound: DialConditions,
    ) {
        if let Some(queue) = self.queues.iter_mut().find(|queue| queue.config.name == ticket.queue)
        {
            if ticket.caller.is_some() && outbound.after_call.is_none() {
                let live_call = queue.callers().find(|entry| entry.ticket.caller == ticket.caller);
                outbound.after_call = live_call.map(|entry| entry.id.clone());
            }
            queue.insert(id, ticket, Some(outbound));
        }
    }

    /// Handles a conversation's request and returns the immediate response, if any.
    pub fn request(
        &mut self,
        id: &ConversationId,
        request: AcdRequest,
        now: Micros,
    ) -> Option<AcdEvent> {
        let routing = Arc::clone(&self.routing);
        match request {
            AcdRequest::Enqueue(ticket) => self.enqueue(id, ticket, now),
            AcdRequest::Leave { is_answered } => {
                let (queue, index) = self.find_entry(id)?;
                let entry = queue.entries.remove(index)?;
                if is_answered {
                    queue.record_wait(now.ms_since(entry.waiting_since));
                    let served_call_backs: Vec<_> =
                        queue.call_backs(&entry.ticket).map(|entry| entry.id.clone()).collect();
                    queue.entries.retain(|other| {
                        !other.offered_agents.is_empty() || !served_call_backs.contains(&other.id)
                    });
                    self.effects.extend(served_call_backs.into_iter().map(Effect::CallBackServed));
                }
            }
            AcdRequest::Position => {
                let (queue, index) = self.find_entry(id)?;
                return Some(AcdEvent::Position {
                    position: queue.customers_ahead(index) + 1,
                    wait_min: queue.wait_min(now.ms_since(queue.entries[index].waiting_since)),
                });
            }
            AcdRequest::Reserve(number) if self.blocks_calls(&number) => {
                return Some(AcdEvent::Reserved(Err(Unavailable::Paused)));
            }
            AcdRequest::Reserve(number) | AcdRequest::ReserveOwn(number) => {
                let reserved = self.with_agent(&number, |agent, effects| {
                    let reserved = agent.reserve(id, now, effects);
                    reserved.map_err(|_| agent.view().unavailable().unwrap_or(Unavailable::Busy))
                });
                return Some(AcdEvent::Reserved(reserved.unwrap_or(Err(Unavailable::Unknown))));
            }
            AcdRequest::Reclaim(number) => {
                let reserved = self.with_agent(&number, |agent, _| agent.reclaim(id));
                return Some(AcdEvent::Reserved(reserved.unwrap_or(Err(Unavailable::Unknown))));
            }
            AcdRequest::ReservePicker(pickup) => {
                let reserved = self.reserve_picker(id, &pickup, now);
                return Some(AcdEvent::PickerReserved(pickup, reserved));
            }
            AcdRequest::Occupy(number) => self.with_agent(&number, |agent, effects| {
                agent.finish_wrap_up(now, effects);
                agent.occupy(id, now, effects);
            })?,
            AcdRequest::Listening(number) => {
                self.with_agent(&number, |agent, _| agent.is_talking |= agent.calls.contains(id))?
            }
            AcdRequest::Bridged(number) => self.with_agent(&number, |agent, effects| {
                if agent.calls.contains(id) {
                    agent.mark_bridged(now, effects);
                }
            })?,
            AcdRequest::Release(number, outcome) => {
                if outcome == Release::NoChannel {
                    self.agents.iter_mut().for_each(|agent| agent.skip_if_pstn(now));
                    self.unsettled.extend(0..self.agents.len());
                }
                self.with_agent(&number, |agent, effects| {
                    agent.release(id, &outcome, &routing, now, effects)
                });
                let (queue, index) = self.find_entry(id)?;
                let entry = &mut queue.entries[index];
                entry
                    .offered_agents
                    .remove(entry.offered_agents.iter().position(|offered| *offered == number)?);
                entry.tried_agents.retain(|tried| *tried != number);
                entry.tried_agents.push(number);
            }
            AcdRequest::Ended => {
                self.request(id, AcdRequest::Leave { is_answered: false }, now);
                self.pending_offers.retain(|(_, offered, _)| offered != id);
                for (index, agent) in self.agents.iter_mut().enumerate() {
                    agent.held_for.take_if(|held| held == id);
                    while agent.calls.contains(id) {
                        self.unsettled.insert(index);
                        agent.release(id, &Release::Withdrawn, &routing, now, &mut self.effects);
                    }
                }
                for outbound in self
                    .queues
                    .iter_mut()
                    .flat_map(|queue| &mut queue.entries)
                    .filter_map(|entry| entry.outbound.as_mut())
                {
                    if outbound.after_call.take_if(|after| after == id).is_some() {
                        outbound.not_before = now.plus_ms(CALL_BACK_DELAY_MS);
                    }
                }
            }
        }
        None
    }

    fn blocks_calls(&self, number: &str) -> bool {
        let sign_in =
            self.agent_index(number).and_then(|index| self.agents[index].sign_in.as_ref());
        self.routing.pause_blocks_calls(sign_in)
    }

    fn find_entry(&mut self, id: &ConversationId) -> Option<(&mut QueueState, usize)> {
        self.queues.iter_mut().find_map(|queue| {
            let index = queue.entries.iter().position(|entry| entry.id == *id)?;
            Some((queue, index))
        })
    }

    fn enqueue(&mut self, id: &ConversationId, mut ticket: QueueTicket, now: Micros) {
        self.request(id, AcdRequest::Leave { is_answered: false }, now);
        let reservation = self
            .agents
            .iter_mut()
            .position(|agent| agent.held_for.take_if(|reservation| reservation == id).is_some());
        let Some(index) = self.queues.iter().position(|queue| queue.config.name == ticket.queue)
        else {
            return self.effects.push(divert(id, &ticket, Exit::Closed));
        };
        let queue = &mut self.queues[index];
        // A caller with a pending call-back takes its queue position, and the call-back is not
        // dialled meanwhile.
        for call_back in queue.call_backs(&ticket.clone()) {
            ticket.entered_at = ticket.entered_at.min(call_back.ticket.entered_at);
            ticket.priority = ticket.priority.max(call_back.ticket.priority);
            call_back
                .outbound
                .iter_mut()
                .for_each(|outbound| outbound.after_call = Some(id.clone()));
        }
        let rescued_since = ticket.waiting_since;
        let entry = queue.insert(id, ticket, None);
        queue.entries[entry].waiting_since = rescued_since.unwrap_or(now);
        // The queue limit does not apply if a free agent can take the caller.
        if reservation.is_none()
            && rescued_since.is_none()
            && queue.config.max_waiting.is_some_and(|max| queue.callers().count() > max)
            && queue
                .next_match(&self.agents, &self.routing, now)
                .is_none_or(|matched| matched.entry != entry)
        {
            let diverted = queue.entries.remove(entry);
            return self
                .effects
                .extend(diverted.map(|entry| divert(id, &entry.ticket, Exit::Full)));
        }
        if let Some(member) = queue
            .members
            .iter()
            .find(|(agent, _)| Some(*agent) == reservation && self.agents[*agent].is_free())
        {
            let matched = queue.build_match(entry, &[*member], Reason::Reserved, &self.agents);
            self.offer(index, matched, now);
        }
    }

    /// Runs timers, routes every call that can be routed, and returns the effects.
    pub fn evaluate(&mut self, now: Micros) -> Vec<Effect> {
        self.start_day(now);
        self.unsettled.retain(|index| {
            self.agents[*index].tick(&self.routing, now, &mut self.effects);
            !self.agents[*index].is_settled()
        });
        #[cfg(test)]
        for (index, agent) in self.agents.iter_mut().enumerate() {
            if !self.unsettled.contains(&index) {
                agent.assert_needs_no_tick(&self.routing, now);
            }
        }
        if self.are_offers_suspended {
            return std::mem::take(&mut self.effects);
        }
        for queue in self.queues.iter_mut().filter(|queue| queue.config.when_nobody.is_some()) {
            if !queue.members.iter().any(|(index, _)| self.agents[*index].can_serve(now)) {
                self.effects.extend(
                    queue.callers().map(|entry| divert(&entry.id, &entry.ticket, Exit::NoAgents)),
                );
                queue.entries.retain(|entry| entry.outbound.is_some());
            }
        }
        loop {
            let matches = self.queues.iter().enumerate().filter_map(|(index, queue)| {
                Some((index, queue.next_match(&self.agents, &self.routing, now)?))
            });
            let first = matches.min_by_key(|(index, matched)| {
                let queue = &self.queues[*index];
                let ticket = &queue.entries[matched.entry].ticket;
                (
                    ticket.priority == QueueTicket::BACKGROUND_PRIORITY,
                    Reverse(queue.config.priority),
                    !ticket.is_vip(),
                    ticket.entered_at,
                )
            });
            let Some((queue, matched)) = first else { break };
            self.offer(queue, matched, now);
        }
        let due = self.pending_offers.extract_if(.., |(at, ..)| *at <= now);
        self.effects.extend(due.map(|(_, id, offer)| Effect::Notify(id, offer)));
        std::mem::take(&mut self.effects)
    }

    fn offer(&mut self, queue: usize, Match { entry, agents, decision }: Match, now: Micros) {
        let queue = &mut self.queues[queue];
        if decision.reason == Reason::Strategy {
            queue.round_robin_cursors.insert(decision.tier, agents[0] + 1);
        }
        let entry = &mut queue.entries[entry];
        entry.offered_agents.clone_from(&decision.agents);
        let id = entry.id.clone();
        if entry.outbound.is_some() {
            self.agents[agents[0]].held_for = Some(id.clone());
            return self.effects.push(Effect::Dial(id));
        }
        let ring_at = agents.iter().map(|index| self.agents[*index].ring_from).max().unwrap_or(now);
        let agents = agents
            .into_iter()
            .filter_map(|index| self.agents[index].reserve(&id, now, &mut self.effects).ok())
            .collect();
        self.pending_offers.push((
            ring_at,
            id,
            AcdEvent::Offer { ticket_seq: entry.ticket.seq, agents, decision },
        ));
    }

    /// Returns one agent's state.
    pub fn agent(&self, number: &str) -> Option<AgentView> {
        Some(self.agents[self.agent_index(number)?].view())
    }

    /// Returns every agent's state, ordered by number.
    pub fn agents(&self) -> Vec<AgentView> {
        self.agents.iter().map(AgentState::view).collect()
    }

    /// Returns every queue's state, ordered by name.
    pub fn queues(&self, now: Micros) -> Vec<QueueView> {
        let view = |queue: &QueueState| {
            let count = |predicate: fn(&AgentState) -> bool| {
                queue.members.iter().filter(|(index, _)| predicate(&self.agents[*index])).count()
            };
            let waiting = queue.callers().count();
            let callers = queue.callers().take(CallerView::MAX_PER_QUEUE).map(|entry| CallerView {
                conversation: entry.id.clone(),
                number: entry.ticket.caller.as_ref().map(|number| number.national().to_owned()),
                since: entry.waiting_since,
                earlier_wait_ms: entry.ticket.earlier_wait_ms,
                is_ringing: !entry.offered_agents.is_empty(),
            });
            QueueView {
                queue: Arc::clone(&queue.config),
                is_open: self.routing.is_open(&queue.config, now),
                waiting,
                callers: callers.collect(),
                longest_wait_ms: queue
                    .callers()
                    .map(|entry| now.ms_since(entry.waiting_since))
                    .max()
                    .unwrap_or(0),
                to_dial: queue.customers_ahead(queue.entries.len()) - waiting,
                on_duty: count(AgentState::is_on_duty),
                free: count(AgentState::is_free),
            }
        };
        self.queues.iter().map(view).collect()
    }

    /// Withdraws an [`Effect::Dial`]. The queue dials no customer before `until`, and its order is
    /// preserved.
    pub fn postpone_dial(&mut self, id: &ConversationId, until: Micros) {
        self.agents.iter_mut().for_each(|agent| drop(agent.held_for.take_if(|held| held == id)));
        let Some((queue, index)) = self.find_entry(id) else { return };
        queue.entries[index].offered_agents.clear();
        for outbound in queue.entries.iter_mut().filter_map(|entry| entry.outbound.as_mut()) {
            outbound.not_before = outbound.not_before.max(until);
        }
    }
}

fn divert(id: &ConversationId, ticket: &QueueTicket, exit: Exit) -> Effect {
    Effect::Notify(id.clone(), AcdEvent::Diverted { ticket_seq: ticket.seq, exit })
}
