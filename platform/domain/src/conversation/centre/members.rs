//! A call's *members*: the legs of agents, supervisors and outside numbers. Also the call events
//! that are sent to their agents.
//!
//! An agent's events report on up to two calls: their own, and a *secondary call*, which is a
//! transfer or consultation that they started.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{AgentCallKind, AgentEvent, CallEvent, Centre, Effect, PartyView};
use crate::centre::acd::{AcdRequest, Assignment};
use crate::centre::fail_reason::FailReason;
use crate::centre::operation::Supervision;
use crate::centre::{Destination, Name, PhoneType};
use crate::conversation::core::Core;
use crate::conversation::{Output, Party, PromptKind};
use crate::{Micros, Number};

/// A member's role in the call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum MemberRole {
    /// Being rung for a customer who has no agent yet.
    Offered,
    /// Handles the customer. There is at most one.
    Owner,
    /// The target of a transfer.
    Transfer,
    Consulted {
        is_in_conference: bool,
    },
    Supervisor {
        mode: Supervision,
        agent: Name,
    },
    /// The owner's SIP phone, calling on its second line.
    SecondLine {
        /// The line's call has failed, and the line hears the busy tone.
        has_failed: bool,
    },
    /// An agent who called a colleague, queue or flow, and so is the customer.
    CallingAgent,
}

impl MemberRole {
    pub(super) const CONSULTED: Self = Self::Consulted { is_in_conference: false };
    pub(super) const IN_CONFERENCE: Self = Self::Consulted { is_in_conference: true };
}

/// The sender of the command that ends a member's leg.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum HungUpBy {
    Agent,
    Supervisor,
}

/// An agent, supervisor or outside number in the call. A phone with two lines is two members.
#[derive(Debug, Clone)]
pub(super) struct Member {
    pub(super) party: Party,
    pub(super) role: MemberRole,
    /// The agent and their phone. Absent for an outside number or a second line.
    pub(super) assignment: Option<Assignment>,
    /// Set for an outside number.
    pub(super) number: Option<Number>,
    pub(super) is_muted: bool,
    /// Read through [`Centre::swapped_out_party`], as it only applies during a consultation.
    pub(super) is_swapped_out: bool,
    pub(super) hung_up_by: Option<HungUpBy>,
    /// The phone has put this line on hold.
    pub(super) is_holding: bool,
    /// The SIP phone has answered, but has never sent audio.
    pub(super) has_no_audio: bool,
    /// The time of the last failed REFER. Cleared when the phone resumes the call.
    pub(super) refer_failed_at: Option<Micros>,
    /// The destination to which the phone has forwarded the call.
    pub(super) forward_to: Option<Destination>,
    /// The member has picked up and heard any `agent_hears` prompt or tone.
    pub(super) is_ready_to_bridge: bool,
    pub(super) is_bridged: bool,
    /// The SIP phone auto-answers, so the call waits for the `bridge` command.
    pub(super) awaits_bridge: bool,
    /// The agent has taken the place of a ringing colleague.
    pub(super) is_picker: bool,
    /// The call that this member's own call events report.
    pub(super) reported_call: Option<ReportedCall>,
    /// The transfer or consultation that this member started, which their call events also report.
    pub(super) reported_secondary_call: Option<ReportedCall>,
    /// The hold state last sent to the agent.
    pub(super) reported_hold: bool,
    pub(super) reported_parties: Vec<PartyView>,
}

/// The call that an agent's call event reports: its leg, its subtype and the other agent involved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ReportedCall {
    pub(super) party: Party,
    pub(super) subtype: AgentCallKind,
    pub(super) co_agent: Option<Name>,
    pub(super) has_rung: bool,
}

impl ReportedCall {
    pub(super) fn new(party: Party, subtype: AgentCallKind, co_agent: Option<Name>) -> Self {
        Self { party, subtype, co_agent, has_rung: false }
    }
}

impl Member {
    pub(super) fn new(party: Party, role: MemberRole, assignment: Option<Assignment>) -> Self {
        Self {
            party,
            role,
            assignment,
            number: None,
            is_muted: false,
            is_swapped_out: false,
            hung_up_by: None,
            is_holding: false,
            has_no_audio: false,
            refer_failed_at: None,
            forward_to: None,
            is_ready_to_bridge: false,
            is_bridged: false,
            awaits_bridge: false,
            is_picker: false,
            reported_call: None,
            reported_secondary_call: None,
            reported_hold: false,
            reported_parties: Vec::new(),
        }
    }

    pub(super) fn agent(&self) -> Option<Name> {
        self.assignment.as_ref().map(|assignment| Arc::clone(&assignment.agent.number))
    }

    pub(super) fn destination(&self) -> Option<Destination> {
        self.agent().map(Destination::Agent).or(self.number.clone().map(Destination::Number))
    }

    /// Whether this is a WebPhone that picks up without ringing.
    pub(super) fn answers_silently(&self) -> bool {
        self.assignment.as_ref().is_some_and(|assignment| {
            assignment.agent.auto_answer && assignment.phone == PhoneType::Browser
        })
    }

    /// The sound that signals to the agent that they are connected, if they need one.
    pub(super) fn answer_prompt(&self) -> Option<PromptKind> {
        let beep = self.answers_silently().then_some(PromptKind::Beep);
        self.is_picker.then_some(PromptKind::PickedUp).or(beep)
    }

    /// Beeps on auto-answer, so that a colleague cannot open an agent's microphone unnoticed.
    pub(super) fn announce_auto_answer(&self, core: &mut Core) {
        if let Some(kind) = self.answer_prompt() {
            core.effects.push(Output::Announce { party: self.party, kind });
        }
    }

    pub(super) fn notify(&self, event: AgentEvent, core: &mut Core) {
        if let Some(agent) = self.agent() {
            core.push_effect(Effect::Agent(agent, event));
        }
    }

    pub(super) fn notify_supervisor(&self, state: &'static str, core: &mut Core) {
        if let MemberRole::Supervisor { mode, agent } = self.role.clone() {
            self.notify(AgentEvent::Supervise { mode, state, agent }, core);
        }
    }

    pub(super) fn mark_bridged(&mut self, core: &mut Core) {
        if !std::mem::replace(&mut self.is_bridged, true)
            && let Some(agent) = self.agent()
        {
            core.push_effect(Effect::Acd(AcdRequest::Bridged(agent)));
        }
    }
}

impl Centre {
    pub(super) fn member_mut(&mut self, party: Party) -> Option<&mut Member> {
        self.members.iter_mut().find(|member| member.party == party)
    }

    pub(super) fn owner(&self) -> Option<&Member> {
        self.members.iter().find(|member| member.role == MemberRole::Owner)
    }

    pub(super) fn owner_mut(&mut self) -> Option<&mut Member> {
        self.members.iter_mut().find(|member| member.role == MemberRole::Owner)
    }

    /// The target of the secondary call: the transfer or consultation in progress.
    pub(super) fn secondary_target(&self) -> Option<&Member> {
        self.members.iter().find(|member| {
            matches!(member.role, MemberRole::Transfer | MemberRole::Consulted { .. })
        })
    }

    /// The consulted party, while they wait and the owner is back with the customer.
    pub(super) fn swapped_out_party(&self) -> Option<Party> {
        self.secondary_target()
            .filter(|target| target.role == MemberRole::CONSULTED && target.is_swapped_out)
            .map(|target| target.party)
    }

    /// Returns the queue and number of the queue visit (one stay in a queue) that a member serves.
    pub(super) fn queue_visit_key(&self, member: &Member) -> Option<(Name, u16)> {
        let visit = match member.role {
            MemberRole::Offered | MemberRole::Consulted { .. } => self.active_visit(),
            _ => self.active_customer_visit(),
        };
        visit.map(|visit| (Arc::clone(&visit.queue.name), visit.record.number))
    }

    pub(super) fn emit_call_event(
        &self,
        member: &Member,
        reported: &ReportedCall,
        (name, cause, fail_reason): (&'static str, &'static str, Option<FailReason>),
        is_last: bool,
        core: &mut Core,
    ) {
        let Some(Assignment { phone, .. }) = member.assignment else { return };
        let state = if is_last {
            "idle"
        } else if member.is_bridged {
            "connected"
        } else {
            "ringing"
        };
        let ReportedCall { party, subtype, co_agent, .. } = reported.clone();
        let is_bridged = member.is_bridged && name == "answered";
        member.notify(
            AgentEvent::Call(CallEvent {
                name,
                subtype,
                party,
                state,
                is_bridged,
                can_control: member.role != MemberRole::CallingAgent,
                cause,
                fail_reason,
                is_forced: is_last && member.hung_up_by == Some(HungUpBy::Supervisor),
                waited_ms: self.waited_ms,
                co_agent,
                phone,
                is_own_leg: party == member.party,
                queue_visit: self.queue_visit_key(member),
            }),
            core,
        );
    }

    /// Sends a leg's event to each agent whose call events describe that leg.
    pub(super) fn report_leg_event(&self, party: Party, name: &'static str, core: &mut Core) {
        for member in &self.members {
            for reported in member
                .reported_call
                .iter()
                .chain(&member.reported_secondary_call)
                .filter(|reported| reported.party == party)
            {
                self.emit_call_event(member, reported, (name, "", None), false, core);
            }
        }
    }

    pub(super) fn report_ringing(&mut self, party: Party, core: &mut Core) {
        let mut is_new = false;
        for reported in self.members.iter_mut().flat_map(|member| {
            member.reported_call.iter_mut().chain(&mut member.reported_secondary_call)
        }) {
            is_new |= reported.party == party && !std::mem::replace(&mut reported.has_rung, true);
        }
        if is_new {
            self.report_leg_event(party, "ringing", core);
        }
    }
}
