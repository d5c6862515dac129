//! The stored state of a contact-centre call. It holds the customer's progress, and of the members
//! only what their last events need.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::members::{Member, MemberRole, ReportedCall};
use super::queue::QueueVisitState;
use super::survey::SurveyState;
use super::{AgentCallKind, Centre, LegInfo, LegRole, QueueVisit, Stage};
use crate::Micros;
use crate::campaign::Variables;
use crate::centre::acd::{Assignment, Exit, QueueTicket};
use crate::centre::caller_list::CallerList;
use crate::centre::ivr::Ivr;
use crate::centre::{Destination, Name};
use crate::conversation::{Party, Restore, RestoredLeg, RestoredState};
use crate::event::EventBody;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::conversation) struct CentreCheckpoint {
    /// The time up to which waits, talk and holds have been added up.
    at: Micros,
    customer: Option<Party>,
    place: Place,
    /// The flow and its step.
    step: Option<(Name, Name)>,
    variables: Variables,
    list: Option<CallerList>,
    visit: Option<SavedVisit>,
    /// The visit of an agent's second line that is waiting in a queue.
    pub(super) second_line_visit: Option<QueueVisit>,
    next_visit_number: u16,
    waited_ms: Option<i64>,
    served_at: Option<Micros>,
    survey: SurveyState,
    transferred_by: Option<Name>,
    is_connected: bool,
    is_on_hold: bool,
    leg_count: usize,
    members: Vec<SavedMember>,
}

/// Where a rescued customer continues.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Place {
    /// The call cannot continue.
    #[default]
    Nowhere,
    Route(Destination),
    FlowStep,
    Voicemail,
    Welcome(QueueTicket),
    Waiting {
        since: Micros,
    },
    /// With this agent or outside number. `None` in the middle of a transfer.
    Talking(Option<Destination>),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct SavedVisit {
    ticket: QueueTicket,
    earlier_wait_ms: i64,
    record: QueueVisit,
    is_requeued: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct SavedMember {
    party: Party,
    role: MemberRole,
    is_bridged: bool,
    call: Option<ReportedCall>,
    secondary_call: Option<ReportedCall>,
}

impl CentreCheckpoint {
    pub(in crate::conversation) fn customer(&self) -> Party {
        self.customer.unwrap_or(Party::FIRST)
    }

    pub(in crate::conversation) fn is_resumable(&self, restore: &Restore) -> bool {
        self.place != Place::Nowhere
            && restore.interrupted_parties().any(|party| Some(party) == self.customer)
    }

    /// See [`Restore::catch_up`].
    pub(in crate::conversation) fn catch_up(
        &mut self,
        legs: &[RestoredLeg],
        call_back_at: Option<Micros>,
    ) -> Vec<(Micros, EventBody)> {
        if let Some(at) = call_back_at {
            self.place = Place::Nowhere;
            return Vec::from_iter(self.leave_queue(Exit::CallBack, None, at));
        }
        let Some((owner, agent, at)) = self.new_owner(legs) else { return Vec::new() };
        let mut events = Vec::from_iter(self.leave_queue(Exit::Answered, Some(&agent), at));
        events.push((at, EventBody::Connected { parties: vec![self.customer(), owner.party] }));
        self.members.retain(|member| member.party != owner.party);
        self.members.push(SavedMember { role: MemberRole::Owner, is_bridged: true, ..owner });
        self.place = Place::Talking(Some(Destination::Agent(agent)));
        (self.is_connected, self.step, self.at) = (true, None, at);
        events
    }

    /// Returns the agent who was connected after the checkpoint, and when.
    fn new_owner(&self, legs: &[RestoredLeg]) -> Option<(SavedMember, Name, Micros)> {
        let customer = legs.get(usize::from(self.customer?.0)).filter(|_| !self.is_connected)?;
        let is_outside = customer.info.as_ref()?.agent.is_none();
        let earliest = customer.outcome.answered_at.filter(|_| is_outside)?.max(self.at);
        legs.iter().filter(|leg| leg.state == RestoredState::Interrupted).find_map(|leg| {
            let info = leg.info.as_ref().filter(|info| info.role == LegRole::Handler)?;
            let member = self.member(leg.outcome.party, info)?;
            Some((member, info.agent.clone()?, leg.outcome.answered_at?.max(earliest)))
        })
    }

    fn leave_queue(
        &mut self,
        exit: Exit,
        agent: Option<&Name>,
        at: Micros,
    ) -> Option<(Micros, EventBody)> {
        let SavedVisit { record, is_requeued, .. } = self.visit.as_mut()?;
        *is_requeued = false;
        if record.exit.is_some() {
            return None;
        }
        let wait_ms = at.ms_since(record.entered_at);
        (record.exit, record.wait_ms, record.agent) = (Some(exit), wait_ms, agent.cloned());
        *self.waited_ms.get_or_insert(0) += at.ms_since(self.at).max(0);
        Some((at, EventBody::QueueLeft { queue: Arc::clone(&record.queue), exit, wait_ms }))
    }

    /// Returns a leg's member. A leg that is newer than the checkpoint has just been rung.
    fn member(&self, party: Party, info: &LegInfo) -> Option<SavedMember> {
        let is_new = usize::from(party.0) >= self.leg_count
            && !info.is_inbound
            && matches!(info.role, LegRole::Offered | LegRole::Handler);
        self.members.iter().find(|member| member.party == party).cloned().or_else(|| {
            is_new.then(|| SavedMember {
                party,
                role: MemberRole::Offered,
                is_bridged: info.role == LegRole::Handler,
                call: Some(ReportedCall::new(party, AgentCallKind::Agent, None)),
                secondary_call: None,
            })
        })
    }
}

impl Centre {
    pub(in crate::conversation) fn checkpoint(&self) -> CentreCheckpoint {
        let agents = self.members.iter().filter(|member| member.assignment.is_some());
        let members = agents.map(|member| SavedMember {
            party: member.party,
            role: member.role.clone(),
            is_bridged: member.is_bridged,
            call: member.reported_call.clone(),
            secondary_call: member.reported_secondary_call.clone(),
        });
        CentreCheckpoint {
            at: self.context.now,
            customer: self.customer,
            place: self.place(),
            step: self.ivr.as_ref().filter(|_| !self.is_connected()).map(Ivr::position),
            variables: self.context.variables.clone(),
            list: self.context.screening.list,
            visit: self.customer_visit().map(|visit| SavedVisit {
                ticket: visit.ticket.clone(),
                earlier_wait_ms: visit.ticket.earlier_wait_ms,
                record: visit.record.clone(),
                is_requeued: visit.is_requeued,
            }),
            second_line_visit: self
                .queue_visit
                .as_ref()
                .filter(|visit| self.second_line_call.is_some() && visit.record.exit.is_none())
                .map(|visit| visit.record.clone()),
            next_visit_number: self.next_visit_number,
            waited_ms: self.waited_ms,
            served_at: self.served_at,
            survey: (*self.survey).clone(),
            transferred_by: self.transferred_by.clone(),
            is_connected: self.is_connected(),
            is_on_hold: self.hears_hold_music,
            leg_count: self.legs.len(),
            members: members.collect(),
        }
    }

    fn place(&self) -> Place {
        let customer = self.legs.get(usize::from(self.customer().0));
        if customer.is_none_or(|leg| leg.agent.is_some()) {
            return Place::Nowhere;
        }
        if let Some(reconnection) = &self.reconnection {
            return Place::Talking(reconnection.to.clone());
        }
        match &self.stage {
            _ if self.is_connected() => Place::Talking(self.owner().and_then(Member::destination)),
            Stage::Waiting(waiting) => Place::Waiting { since: waiting.since },
            Stage::Welcome(ticket) => Place::Welcome(ticket.clone()),
            Stage::Voicemail { .. } => Place::Voicemail,
            Stage::Flow | Stage::FlowStream => Place::FlowStep,
            Stage::RingingDirect { .. } if self.ivr.is_some() => Place::FlowStep,
            Stage::RingingDirect { .. } => {
                let to = self.members.iter().find_map(Member::destination);
                to.map_or(Place::Nowhere, Place::Route)
            }
            Stage::Answering(to) | Stage::ApiStream { otherwise: Some(to) } => {
                Place::Route(to.clone())
            }
            _ => Place::Nowhere,
        }
    }

    /// Loads a checkpoint into a call that has not started, and returns the customer's place.
    pub(super) fn load(&mut self, saved: CentreCheckpoint, legs: &[RestoredLeg]) -> Place {
        let routing = Arc::clone(&self.context.routing);
        // An event cannot name a leg that was never stored.
        let is_stored = |party: Party| usize::from(party.0) < legs.len();
        let interrupted = legs.iter().filter(|leg| leg.state == RestoredState::Interrupted);
        let members = interrupted.filter_map(|leg| {
            let (party, info) = (leg.outcome.party, leg.info.as_ref()?);
            let member = saved.member(party, info)?;
            let agent = Arc::clone(routing.agents.get(info.agent.as_ref()?)?);
            Some(Member {
                is_bridged: member.is_bridged,
                reported_call: member.call.map(|call| match is_stored(call.party) {
                    true => call,
                    false => ReportedCall { party, ..call },
                }),
                reported_secondary_call: member.secondary_call.filter(|call| is_stored(call.party)),
                ..Member::new(party, member.role, Some(Assignment { agent, phone: info.endpoint }))
            })
        });
        self.members = members.collect();
        self.customer = saved.customer.filter(|party| is_stored(*party));
        self.ivr = saved
            .step
            .and_then(|(flow, step)| Some(Ivr::at(Arc::clone(routing.flows.get(&flow)?), step)));
        self.queue_visit = saved.visit.and_then(|visit| {
            Some(Box::new(QueueVisitState {
                queue: Arc::clone(routing.queues.get(&visit.record.queue)?),
                ticket: QueueTicket { earlier_wait_ms: visit.earlier_wait_ms, ..visit.ticket },
                record: visit.record,
                is_requeued: visit.is_requeued,
            }))
        });
        self.stage = if saved.is_connected { Stage::Connected } else { Stage::Flow };
        self.context.now = saved.at;
        self.context.variables = saved.variables;
        self.context.screening.list = saved.list;
        self.next_visit_number = saved.next_visit_number;
        self.waited_ms = saved.waited_ms;
        self.served_at = saved.served_at;
        self.transferred_by = saved.transferred_by;
        self.hears_hold_music = saved.is_on_hold;
        *self.survey = saved.survey;
        saved.place
    }
}
