//! One queue: orders its entries, and chooses agents for the first one that can be served.
//!
//! An entry is a caller waiting on the phone or, if `outbound` is set, a customer to dial once an
//! agent is free, such as a call-back. The queue's *members* are its agents; those in a
//! lower-numbered *tier* are offered calls first.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashSet, VecDeque};
use std::sync::Arc;

use super::agent::AgentState;
use super::{Decision, DialConditions, QueueTicket, Reason};
use crate::centre::{Agent, Name, Queue, Routing, Strategy};
use crate::{ConversationId, Micros};

/// The maximum number of phones that `ring_all` rings at once.
const MAX_RING_ALL: usize = 50;
/// The expected wait in announcements (`{wait_min}`) is based on the mean wait of this many
/// answered calls.
const RECENT_WAITS: usize = 10;

#[derive(Debug)]
pub(super) struct QueueState {
    pub(super) config: Arc<Queue>,
    /// Indexes into the ACD's agents, ascending, each with its tier.
    pub(super) members: Vec<(usize, u32)>,
    /// By priority, then by time of entry.
    pub(super) entries: VecDeque<Entry>,
    /// Where round robin continues in each tier.
    pub(super) round_robin_cursors: BTreeMap<u32, usize>,
    recent_waits_ms: VecDeque<i64>,
}

#[derive(Debug)]
pub(super) struct Entry {
    pub(super) id: ConversationId,
    pub(super) ticket: QueueTicket,
    /// When this wait started. The ticket's `entered_at` may be earlier.
    pub(super) waiting_since: Micros,
    pub(super) outbound: Option<DialConditions>,
    /// The agents currently reserved for this entry.
    pub(super) offered_agents: Vec<Name>,
    /// Agents who did not take the call, oldest first. They rank behind all others.
    pub(super) tried_agents: Vec<Name>,
}

/// An entry and the agents to offer it to, by index.
pub(super) struct Match {
    pub(super) entry: usize,
    pub(super) agents: Vec<usize>,
    pub(super) decision: Decision,
}

impl QueueState {
    pub(super) fn new(config: Arc<Queue>) -> Self {
        Self {
            config,
            members: Vec::new(),
            entries: VecDeque::new(),
            round_robin_cursors: BTreeMap::new(),
            recent_waits_ms: VecDeque::new(),
        }
    }

    pub(super) fn insert(
        &mut self,
        id: &ConversationId,
        ticket: QueueTicket,
        outbound: Option<DialConditions>,
    ) -> usize {
        let order = |ticket: &QueueTicket| (Reverse(ticket.priority), ticket.entered_at);
        let index = self.entries.partition_point(|entry| order(&entry.ticket) <= order(&ticket));
        let tried = ticket.transferred_by.iter().cloned().collect();
        let (id, since) = (id.clone(), ticket.entered_at);
        self.entries.insert(
            index,
            Entry {
                id,
                waiting_since: since,
                ticket,
                outbound,
                offered_agents: Vec::new(),
                tried_agents: tried,
            },
        );
        index
    }

    /// Returns the pending call-backs for the ticket's caller.
    pub(super) fn call_backs(&mut self, ticket: &QueueTicket) -> impl Iterator<Item = &mut Entry> {
        self.entries.iter_mut().filter(|entry| {
            entry.outbound.is_some()
                && ticket.caller.is_some()
                && entry.ticket.caller == ticket.caller
        })
    }

    /// Counts the customers ahead of `index`. A caller who also has a call-back counts once.
    pub(super) fn customers_ahead(&self, index: usize) -> usize {
        let live_calls: HashSet<&ConversationId> = self.callers().map(|entry| &entry.id).collect();
        let is_duplicate = |entry: &Entry| {
            let own_call =
                entry.outbound.as_ref().and_then(|outbound| outbound.after_call.as_ref());
            own_call.is_some_and(|id| live_calls.contains(id))
        };
        self.entries.iter().take(index).filter(|entry| !is_duplicate(entry)).count()
    }

    /// Returns the callers who are waiting on the phone, without the outbound entries.
    pub(super) fn callers(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(|entry| entry.outbound.is_none())
    }

    pub(super) fn record_wait(&mut self, ms: i64) {
        self.recent_waits_ms.truncate(RECENT_WAITS - 1);
        self.recent_waits_ms.push_front(ms);
    }

    /// Returns the expected remaining wait in minutes, rounded up and at least 1.
    pub(super) fn wait_min(&self, waited_ms: i64) -> i64 {
        let mean_ms =
            self.recent_waits_ms.iter().sum::<i64>() / self.recent_waits_ms.len().max(1) as i64;
        ((mean_ms - waited_ms + 59_999) / 60_000).max(1)
    }

    /// Finds the first entry that a free agent can take.
    pub(super) fn next_match(
        &self,
        agents: &[AgentState],
        routing: &Routing,
        now: Micros,
    ) -> Option<Match> {
        let mut waiting = self
            .entries
            .iter()
            .enumerate()
            .filter(|(_, entry)| entry.offered_agents.is_empty())
            .peekable();
        waiting.peek()?;
        let free_agents: Vec<(usize, u32)> =
            self.members.iter().copied().filter(|(index, _)| agents[*index].is_free()).collect();
        free_agents.first()?;
        let may_dial = routing.is_open(&self.config, now);
        // Callers with the same needs (skills and application) get the same result, so each set of
        // needs is tried once.
        let mut unservable_needs = Vec::new();
        for (index, entry) in waiting {
            let ticket = &entry.ticket;
            if entry.outbound.as_ref().is_some_and(|outbound| {
                !may_dial || outbound.after_call.is_some() || now < outbound.not_before
            }) {
                continue;
            }
            let last_agent = ticket
                .last_agent
                .as_ref()
                .filter(|last_agent| !entry.tried_agents.contains(last_agent));
            let last_agent = last_agent
                .and_then(|last_agent| {
                    free_agents
                        .binary_search_by(|(index, _)| agents[*index].config.number.cmp(last_agent))
                        .ok()
                })
                .map(|found| free_agents[found]);
            let last_agent = last_agent
                .filter(|(index, _)| agents[*index].config.works_for(&ticket.application));
            let skills_waived = self.config.any_skill_after_s.is_some_and(|after_s| {
                let waited_here_ms = now.ms_since(ticket.entered_at) - ticket.earlier_wait_ms;
                waited_here_ms >= i64::from(after_s) * 1_000
            });
            let needs = (&ticket.skills, &ticket.application, skills_waived);
            if last_agent.is_none() && unservable_needs.contains(&needs) {
                continue;
            }
            let qualifies = |agent: &Agent| {
                agent.works_for(&ticket.application)
                    && (skills_waived
                        || self
                            .required_skills(ticket)
                            .all(|(skill, level)| agent.skills.get(skill) >= Some(level)))
            };
            let qualified: Vec<_> = free_agents
                .iter()
                .copied()
                .filter(|(index, _)| qualifies(&agents[*index].config))
                .collect();
            let (chosen, reason) = match last_agent {
                Some(last_agent) => (vec![last_agent], Reason::LastCall),
                None => (self.choose(entry, &qualified, agents), Reason::Strategy),
            };
            if !chosen.is_empty() {
                let mut found = self.build_match(index, &chosen, reason, agents);
                found.decision = Decision {
                    free: free_agents.len(),
                    qualified: qualified.len(),
                    skills_waived,
                    ..found.decision
                };
                return Some(found);
            }
            unservable_needs.push(needs);
        }
        None
    }

    pub(super) fn build_match(
        &self,
        entry: usize,
        chosen: &[(usize, u32)],
        reason: Reason,
        agents: &[AgentState],
    ) -> Match {
        let decision = Decision {
            queue: Arc::clone(&self.config.name),
            agents: chosen
                .iter()
                .map(|(index, _)| Arc::clone(&agents[*index].config.number))
                .collect(),
            reason,
            strategy: self.config.strategy,
            tier: chosen[0].1,
            members: self.members.len(),
            free: chosen.len(),
            qualified: chosen.len(),
            skills_waived: false,
        };
        Match { entry, agents: chosen.iter().map(|(index, _)| *index).collect(), decision }
    }

    fn required_skills<'a>(
        &'a self,
        ticket: &'a QueueTicket,
    ) -> impl Iterator<Item = (&'a Name, &'a u32)> {
        self.config.skills.iter().chain(&ticket.skills)
    }

    fn choose(
        &self,
        entry: &Entry,
        qualified: &[(usize, u32)],
        agents: &[AgentState],
    ) -> Vec<(usize, u32)> {
        let rank = |&(index, tier): &(usize, u32)| {
            let agent = &agents[index];
            let by_strategy = match self.config.strategy {
                Strategy::LongestIdle | Strategy::RingAll => 0,
                Strategy::RoundRobin => {
                    index.wrapping_sub(self.round_robin_cursors.get(&tier).copied().unwrap_or(0))
                }
                Strategy::FewestCalls => agent.calls_today as usize,
                Strategy::BestSkilled => {
                    usize::MAX
                        - self
                            .required_skills(&entry.ticket)
                            .filter_map(|(skill, _)| agent.config.skills.get(skill))
                            .sum::<u32>() as usize
                }
            };
            (
                entry.tried_agents.iter().position(|tried| *tried == agent.config.number),
                tier,
                by_strategy,
                agent.idle_since,
            )
        };
        let Some(best) = qualified.iter().copied().min_by_key(rank) else { return Vec::new() };
        if self.config.strategy != Strategy::RingAll || entry.outbound.is_some() {
            return vec![best];
        }
        let mut tier: Vec<_> =
            qualified.iter().copied().filter(|(_, tier)| *tier == best.1).collect();
        let transferrer = entry.ticket.transferred_by.as_ref();
        tier.retain(|member| {
            *member == best || transferrer != Some(&agents[member.0].config.number)
        });
        tier.sort_by_cached_key(rank);
        tier.truncate(MAX_RING_ALL);
        tier
    }
}
