//! Who hears whom. It is derived from the state after every event, so it cannot drift.

use super::members::Part;
use super::{Centre, Stage};
use crate::centre::operation::Supervision;
use crate::conversation::core::Core;
use crate::conversation::{Party, Segment};

impl Centre {
    fn second_line(&self) -> Option<Party> {
        self.members.iter().find(|member| member.part == Part::SecondLine).map(|line| line.party)
    }

    /// Whether the owner is calling someone whom the customer must not hear.
    fn is_private(&self) -> bool {
        self.second()
            .is_some_and(|second| second.part != Part::Consulted { is_in_conference: true })
    }

    /// Whether a connected customer hears music instead of the agents.
    pub(super) fn is_parked(&self) -> bool {
        self.is_held || (self.is_private() && self.second_line().is_none())
    }

    pub(super) fn should_play(&self, party: Party, what: Segment, core: &Core) -> bool {
        !core.is_playing(party, what) && !self.unplayable.contains(&(party, what))
    }

    pub(super) fn route_audio(&self, core: &mut Core) {
        let Some(customer) = self.customer.filter(|_| !core.is_ending()) else { return };
        let (owner, line) = (self.owner().map(|owner| owner.party), self.second_line());
        let second = self.second().map(|second| second.party);
        // Parties in one group hear each other.
        let (mut main, mut side) = (Vec::new(), Vec::new());
        let mut one_way = Vec::new();
        if matches!(self.stage, Stage::Connected) {
            if self.is_parked() {
                self.play_music(Segment::HoldMusic, core);
            } else {
                core.stop_play(customer);
                main.push(customer);
            }
            for member in self.members.iter().filter(|member| core.is_up(member.party)) {
                match member.part {
                    Part::SecondLine | Part::Consulted { .. }
                        if line.is_some() && self.is_private() =>
                    {
                        side.push(member.party)
                    }
                    Part::Owner
                    | Part::SecondLine
                    | Part::Consulted { .. }
                    | Part::Supervisor { mode: Supervision::Barge, .. } => main.push(member.party),
                    _ => {}
                }
            }
            for member in self.members.iter().filter(|member| core.is_up(member.party)) {
                let Part::Supervisor { mode, agent } = &member.part else { continue };
                one_way.extend(main.iter().map(|speaker| (member.party, *speaker)));
                let coached = self.members.iter().find(|other| {
                    *mode == Supervision::Whisper && other.agent().as_ref() == Some(agent)
                });
                one_way.extend(coached.map(|coached| (coached.party, member.party)));
            }
        }
        if let Some(listener) = line.or(owner) {
            let dialled = Some(second.unwrap_or(customer)).filter(|party| !core.is_up(*party));
            match dialled {
                Some(party) if self.early_audio == dialled => {
                    core.stop_play(listener);
                    one_way.push((listener, party));
                }
                Some(_) if !self.should_play(listener, Segment::RingbackTone, core) => {}
                Some(_) => core.play(listener, Segment::RingbackTone),
                None => core.stop_play(listener),
            }
        }
        // Both lines of a phone are one person.
        let person = |party| owner.filter(|_| Some(party) == line).unwrap_or(party);
        core.route_audio(|listener, speaker| {
            let is_muted = || {
                self.members.iter().any(|member| member.party == person(speaker) && member.is_muted)
            };
            let shares = |group: &[Party]| group.contains(&listener) && group.contains(&speaker);
            (shares(&main) || shares(&side) || one_way.contains(&(listener, speaker)))
                && person(listener) != person(speaker)
                && !is_muted()
        });
    }
}
