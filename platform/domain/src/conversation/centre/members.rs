//! The parties other than the customer, and their call events.

use std::sync::Arc;

use super::{AgentEvent, CallEvent, Centre, Effect, PartyView, Subtype};
use crate::centre::acd::{Assignment, Request};
use crate::centre::operation::Supervision;
use crate::centre::{Destination, Name, PhoneType};
use crate::conversation::core::Core;
use crate::conversation::{Output, Party, Segment};
use crate::{Micros, Number};

/// What a member does in the call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Part {
    /// Rung for a customer who has nobody yet.
    Offered,
    /// Has the customer. There is at most one.
    Owner,
    /// Rung to take the customer over.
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
        /// Its call has failed, and it hears the busy tone.
        has_failed: bool,
    },
    /// An agent who called a colleague, queue or flow, and so is the customer.
    Caller,
}

impl Part {
    pub(super) const CONSULTED: Self = Self::Consulted { is_in_conference: false };
    pub(super) const IN_CONFERENCE: Self = Self::Consulted { is_in_conference: true };
}

/// One line of a phone.
#[derive(Debug, Clone)]
pub(super) struct Member {
    pub(super) party: Party,
    pub(super) part: Part,
    /// Absent for an outside number.
    pub(super) assignment: Option<Assignment>,
    /// Set for an outside number.
    pub(super) number: Option<Number>,
    pub(super) is_muted: bool,
    /// Its phone has put this line on hold.
    pub(super) is_holding: bool,
    /// Its SIP phone has answered, but has never sent audio.
    pub(super) has_no_audio: bool,
    /// When its REFER last failed, unless it has resumed the call since.
    pub(super) refer_failed_at: Option<Micros>,
    /// Where its phone has forwarded the call.
    pub(super) forward_to: Option<Destination>,
    /// Has picked up and heard its prompt.
    pub(super) is_ready: bool,
    pub(super) is_bridged: bool,
    /// Its SIP phone answers by itself, so the call waits for `bridge`.
    pub(super) awaits_bridge: bool,
    /// The leg that its own call events describe.
    pub(super) own: Option<Subject>,
    /// The transfer or consultation that it has started.
    pub(super) side: Option<Subject>,
    /// The state that its agent was last sent.
    pub(super) reported_hold: bool,
    pub(super) reported_parties: Vec<PartyView>,
}

/// A leg as an agent's call events describe it.
#[derive(Debug, Clone)]
pub(super) struct Subject {
    pub(super) party: Party,
    pub(super) subtype: Subtype,
    pub(super) co_agent: Option<Name>,
    pub(super) has_rung: bool,
}

impl Subject {
    pub(super) fn new(party: Party, subtype: Subtype, co_agent: Option<Name>) -> Self {
        Self { party, subtype, co_agent, has_rung: false }
    }
}

impl Member {
    pub(super) fn new(party: Party, part: Part, assignment: Option<Assignment>) -> Self {
        Self {
            party,
            part,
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
            own: None,
            side: None,
            reported_hold: false,
            reported_parties: Vec::new(),
        }
    }

    pub(super) fn agent(&self) -> Option<Name> {
        self.assignment.as_ref().map(|assignment| Arc::clone(&assignment.agent.number))
    }

    /// Whether it is a WebPhone that picks up without ringing.
    pub(super) fn answers_silently(&self) -> bool {
        self.assignment
            .as_ref()
            .is_some_and(|one| one.agent.auto_answer && one.phone == PhoneType::Browser)
    }

    /// A colleague must not be able to open an agent's microphone unnoticed.
    pub(super) fn announce_auto_answer(&self, core: &mut Core) {
        if self.answers_silently() {
            core.effects.put(Output::Announce { party: self.party, what: Segment::Beep });
        }
    }

    pub(super) fn notify(&self, event: AgentEvent, core: &mut Core) {
        if let Some(agent) = self.agent() {
            core.put(Effect::Agent(agent, event));
        }
    }

    pub(super) fn notify_supervisor(&self, state: &'static str, core: &mut Core) {
        if let Part::Supervisor { mode, agent } = self.part.clone() {
            self.notify(AgentEvent::Supervise { mode, state, agent }, core);
        }
    }

    pub(super) fn bridge(&mut self, core: &mut Core) {
        if !std::mem::replace(&mut self.is_bridged, true)
            && let Some(agent) = self.agent()
        {
            core.put(Effect::Acd(Request::Bridged(agent)));
        }
    }
}

impl Centre {
    pub(super) fn member(&mut self, party: Party) -> Option<&mut Member> {
        self.members.iter_mut().find(|member| member.party == party)
    }

    pub(super) fn owner(&self) -> Option<&Member> {
        self.members.iter().find(|member| member.part == Part::Owner)
    }

    pub(super) fn owner_mut(&mut self) -> Option<&mut Member> {
        self.members.iter_mut().find(|member| member.part == Part::Owner)
    }

    /// The target of the transfer or consultation in progress.
    pub(super) fn second(&self) -> Option<&Member> {
        self.members
            .iter()
            .find(|member| matches!(member.part, Part::Transfer | Part::Consulted { .. }))
    }

    /// The queue and the number of the visit that a member serves.
    pub(super) fn visit_key(&self, member: &Member) -> Option<(Name, u16)> {
        let visit = match member.part {
            Part::Offered | Part::Consulted { .. } => self.serving(),
            _ => self.serving_customer(),
        };
        visit.map(|visit| (Arc::clone(&visit.queue.name), visit.record.number))
    }

    pub(super) fn emit(
        &self,
        member: &Member,
        subject: &Subject,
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
        let Subject { party, subtype, co_agent, .. } = subject.clone();
        let is_bridged = member.is_bridged && name == "answered";
        member.notify(
            AgentEvent::Call(CallEvent {
                name,
                subtype,
                party,
                state,
                is_bridged,
                can_control: member.part != Part::Caller,
                cause,
                co_agent,
                phone,
                is_own_leg: party == member.party,
                visit: self.visit_key(member),
            }),
            core,
        );
    }

    /// Sends an event of a leg to each agent whose events describe it.
    pub(super) fn report(&self, party: Party, name: &'static str, core: &mut Core) {
        for member in &self.members {
            for subject in
                member.own.iter().chain(&member.side).filter(|subject| subject.party == party)
            {
                self.emit(member, subject, (name, ""), false, core);
            }
        }
    }

    pub(super) fn report_ringing(&mut self, party: Party, core: &mut Core) {
        let mut is_new = false;
        for subject in
            self.members.iter_mut().flat_map(|member| member.own.iter_mut().chain(&mut member.side))
        {
            is_new |= subject.party == party && !std::mem::replace(&mut subject.has_rung, true);
        }
        if is_new {
            self.report(party, "ringing", core);
        }
    }
}
