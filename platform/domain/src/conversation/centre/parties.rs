//! Tells each agent who else is in the call, and who hears whom.

use super::audio::Groups;
use super::members::{Member, Part};
use super::{AgentEvent, Centre, PartyKind, PartyState, PartyView};
use crate::centre::operation::Supervision;
use crate::conversation::Party;
use crate::conversation::core::Core;

impl Centre {
    pub(super) fn report_parties(&mut self, groups: &Groups, core: &mut Core) {
        self.has_had_third_party |=
            self.members.iter().any(|member| is_listed(member) && member.part != Part::Owner);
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

    fn parties_for(&self, viewer: &Member, groups: &Groups, core: &Core) -> Vec<PartyView> {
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

/// A supervisor whom the customer cannot hear stays hidden.
fn is_listed(member: &Member) -> bool {
    matches!(
        member.part,
        Part::Owner
            | Part::Transfer
            | Part::Consulted { .. }
            | Part::Supervisor { mode: Supervision::Barge, .. }
    )
}
