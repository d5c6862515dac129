//! The parties other than the customer, and their call events.

use std::sync::Arc;

use super::{AgentEvent, CallEvent, Centre, Effect, PartyView, Subtype};
use crate::centre::acd::{AcdRequest, Assignment};
use crate::centre::operation::Supervision;
use crate::centre::{Destination, Name, PhoneType};
use crate::conversation::core::Core;
use crate::conversation::{Output, Party, Segment};
use crate::{Micros, Number};

/// A member's role in the call.
#[derive(Debug, Clone, PartialEq, Eq)]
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
    Caller,
}

impl MemberRole {
    pub(super) const CONSULTED: Self = Self::Consulted { is_in_conference: false };
    pub(super) const IN_CONFERENCE: Self = Self::Consulted { is_in_conference: true };
}

/// One line of a phone.
#[derive(Debug, Clone)]
pub(super) struct Member {
    pub(super) party: Party,
    pub(super) role: MemberRole,
    /// Absent for an outside number.
    pub(super) assignment: Option<Assignment>,
    /// Set for an outside number.
    pub(super) number: Option<Number>,
    pub(super) is_muted: bool,
    /// The phone has put this line on hold.
    pub(super) is_holding: bool,
    /// The SIP phone has answered, but has never sent audio.
    pub(super) has_no_audio: bool,
    /// The time of the last failed REFER. Cleared when the phone resumes the call.
    pub(super) refer_failed_at: Option<Micros>,
    /// The destination to which the phone has forwarded the call.
    pub(super) forward_to: Option<Destination>,
    /// The member has picked up and heard the prompt.
    pub(super) is_ready: bool,
    pub(super) is_bridged: bool,
    /// The SIP phone auto-answers, so the call waits for the `bridge` command.
    pub(super) awaits_bridge: bool,
    /// The leg that this member's own call events describe.
    pub(super) own_subject: Option<EventSubject>,
    /// The transfer or consultation that this member started.
    pub(super) side_subject: Option<EventSubject>,
    /// The hold state last sent to the agent.
    pub(super) reported_hold: bool,
    pub(super) reported_parties: Vec<PartyView>,
}

/// A leg as an agent's call events describe it.
#[derive(Debug, Clone)]
pub(super) struct EventSubject {
    pub(super) party: Party,
    pub(super) subtype: Subtype,
    pub(super) co_agent: Option<Name>,
    pub(super) has_rung: bool,
}

impl EventSubject {
    pub(super) fn new(party: Party, subtype: Subtype, co_agent: Option<Name>) -> Self {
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
            is_holding: false,
            has_no_audio: false,
            refer_failed_at: None,
            forward_to: None,
            is_ready: false,
            is_bridged: false,
            awaits_bridge: false,
            own_subject: None,
            side_subject: None,
            reported_hold: false,
            reported_parties: Vec::new(),
        }
    }

    pub(super) fn agent(&self) -> Option<Name> {
        self.assignment.as_ref().map(|assignment| Arc::clone(&assignment.agent.number))
    }

    /// Whether this is a WebPhone that picks up without ringing.
    pub(super) fn answers_silently(&self) -> bool {
        self.assignment.as_ref().is_some_and(|assignment| {
            assignment.agent.auto_answer && assignment.phone == PhoneType::Browser
        })
    }

    /// Beeps on auto-answer, so that a colleague cannot open an agent's microphone unnoticed.
    pub(super) fn announce_auto_answer(&self, core: &mut Core) {
        if self.answers_silently() {
            core.effects.push(Output::Announce { party: self.party, segment: Segment::Beep });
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

    pub(super) fn bridge(&mut self, core: &mut Core) {
        if !std::mem::replace(&mut self.is_bridged, true)
            && let Some(agent) = self.agent()
        {
            core.push_effect(Effect::Acd(AcdRequest::Bridged(agent)));
        }
    }
}

impl Centre {
    pub(super) fn member(&mut self, party: Party) -> Option<&mut Member> {
        self.members.iter_mut().find(|member| member.party == party)
    }

    pub(super) fn owner(&self) -> Option<&Member> {
        self.members.iter().find(|member| member.role == MemberRole::Owner)
    }

    pub(super) fn owner_mut(&mut self) -> Option<&mut Member> {
        self.members.iter_mut().find(|member| member.role == MemberRole::Owner)
    }

    /// The target of the transfer or consultation in progress.
    pub(super) fn side_target(&self) -> Option<&Member> {
        self.members.iter().find(|member| {
            matches!(member.role, MemberRole::Transfer | MemberRole::Consulted { .. })
        })
    }

    /// The queue and visit number that a member serves.
    pub(super) fn visit_key(&self, member: &Member) -> Option<(Name, u16)> {
        let visit = match member.role {
            MemberRole::Offered | MemberRole::Consulted { .. } => self.active_visit(),
            _ => self.active_customer_visit(),
        };
        visit.map(|visit| (Arc::clone(&visit.queue.name), visit.record.number))
    }

    pub(super) fn emit_call_event(
        &self,
        member: &Member,
        subject: &EventSubject,
        (name, cause): (&'static str, &'static str),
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
        let EventSubject { party, subtype, co_agent, .. } = subject.clone();
        let is_bridged = member.is_bridged && name == "answered";
        member.notify(
            AgentEvent::Call(CallEvent {
                name,
                subtype,
                party,
                state,
                is_bridged,
                can_control: member.role != MemberRole::Caller,
                cause,
                co_agent,
                phone,
                is_own_leg: party == member.party,
                visit: self.visit_key(member),
            }),
            core,
        );
    }

    /// Sends a leg's event to each agent whose call events describe that leg.
    pub(super) fn report_leg_event(&self, party: Party, name: &'static str, core: &mut Core) {
        for member in &self.members {
            for subject in member
                .own_subject
                .iter()
                .chain(&member.side_subject)
                .filter(|subject| subject.party == party)
            {
                self.emit_call_event(member, subject, (name, ""), false, core);
            }
        }
    }

    pub(super) fn report_ringing(&mut self, party: Party, core: &mut Core) {
        let mut is_new = false;
        for subject in self
            .members
            .iter_mut()
            .flat_map(|member| member.own_subject.iter_mut().chain(&mut member.side_subject))
        {
            is_new |= subject.party == party && !std::mem::replace(&mut subject.has_rung, true);
        }
        if is_new {
            self.report_leg_event(party, "ringing", core);
        }
    }
}
