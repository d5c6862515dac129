//! Reports the other parties in the call, and their audio state, to each agent. The two lines of
//! one phone count as one party.

use super::audio::AudioGroups;
use super::members::{Member, MemberRole};
use super::{AgentEvent, Centre, PartyKind, PartyState, PartyView};
use crate::centre::operation::Supervision;
use crate::conversation::Party;
use crate::conversation::core::Core;

impl Centre {
    pub(super) fn report_parties(&mut self, groups: &AudioGroups, core: &mut Core) {
        self.has_had_third_party |=
            self.members.iter().any(|member| is_listed(member) && member.role != MemberRole::Owner);
        if !self.has_had_third_party {
            return;
        }
        for index in 0..self.members.len() {
            let member = &self.members[index];
            if !is_listed(member) {
                continue;
            }
            let parties = self.parties_for(member, groups, core);
            if parties != member.reported_parties {
                member.notify(AgentEvent::Parties(parties.clone()), core);
                self.members[index].reported_parties = parties;
            }
        }
    }

    fn parties_for(&self, viewer: &Member, groups: &AudioGroups, core: &Core) -> Vec<PartyView> {
        let customer = self.customer();
        let lines_of = |first: Party| {
            let lines =
                self.members.iter().filter(move |one| self.first_line_of(one).party == first);
            lines.map(|line| line.party).chain([first])
        };
        let connects = |one: Party, other: Party| {
            lines_of(one).any(|one| lines_of(other).any(|other| groups.connects(one, other)))
        };
        let state = |party: Party| match connects(viewer.party, party) {
            true => PartyState::Talking,
            false if party != customer && !core.is_up(viewer.party) => PartyState::Ringing,
            false if core.is_up(party) => PartyState::Held,
            false => PartyState::Ringing,
        };
        let others = self.members.iter().filter(|one| is_listed(one) && one.party != viewer.party);
        let others = others.filter_map(|other| {
            let agent = other.agent().map(PartyKind::Agent);
            Some(PartyView {
                kind: agent.or(other.number.clone().map(PartyKind::Number))?,
                state: state(other.party),
                is_with_customer: connects(customer, other.party),
            })
        });
        let customer = PartyView {
            kind: PartyKind::Customer,
            state: state(customer),
            is_with_customer: connects(customer, viewer.party),
        };
        std::iter::once(customer).chain(others).collect()
    }
}

/// Whether other agents see the member. A supervisor stays hidden unless the customer can hear
/// them.
fn is_listed(member: &Member) -> bool {
    matches!(
        member.role,
        MemberRole::Owner
            | MemberRole::Transfer
            | MemberRole::Consulted { .. }
            | MemberRole::Supervisor { mode: Supervision::Barge, .. }
    )
}
