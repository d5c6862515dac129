//! Who hears whom. It is derived from the state after every event, so it cannot drift.

use super::members::{Member, Part};
use super::{Centre, Stage};
use crate::centre::operation::Supervision;
use crate::conversation::core::Core;
use crate::conversation::{Party, Segment};

/// A line in a group.
#[derive(Debug, Clone, Copy)]
struct Line {
    party: Party,
    /// The first line of the same phone.
    phone: Party,
    is_holding: bool,
}

/// The lines that talk together. A line that holds stays in its group, but is not heard.
#[derive(Debug, Default)]
pub(super) struct Groups {
    main: Vec<Line>,
    /// A second line and the party that it has called.
    side: Vec<Line>,
    /// Whether the customer is in the main group, and so hears another party.
    pub(super) has_customer: bool,
}

impl Groups {
    /// The other phones' lines in a line's group. A line that holds has none.
    fn partners(&self, party: Party) -> impl Iterator<Item = &Line> {
        [&self.main, &self.side].into_iter().flat_map(move |group| {
            let own = group.iter().find(|line| line.party == party && !line.is_holding);
            group.iter().filter(move |line| own.is_some_and(|own| own.phone != line.phone))
        })
    }

    /// Whether two lines hear each other, unless muted.
    pub(super) fn connects(&self, one: Party, other: Party) -> bool {
        self.partners(one).any(|line| line.party == other && !line.is_holding)
    }

    fn is_left_on_hold(&self, party: Party) -> bool {
        self.partners(party).next().is_some() && self.partners(party).all(|line| line.is_holding)
    }
}

impl Centre {
    pub(super) fn groups(&self, core: &Core) -> Groups {
        let mut groups = Groups::default();
        if !self.is_connected() {
            return groups;
        }
        let has_line = self.second_line().is_some();
        let is_conference = self.second().is_some_and(|second| second.part == Part::IN_CONFERENCE);
        for member in self.members.iter().filter(|member| core.is_up(member.party)) {
            let (party, is_holding) = (member.party, member.is_holding);
            let line = Line { party, phone: self.first_line_of(member).party, is_holding };
            match member.part {
                Part::SecondLine { .. } | Part::Consulted { .. } if has_line && !is_conference => {
                    groups.side.push(line)
                }
                Part::Owner
                | Part::SecondLine { .. }
                | Part::Consulted { .. }
                | Part::Supervisor { mode: Supervision::Barge, .. } => groups.main.push(line),
                _ => {}
            }
        }
        let is_private = self.second().is_some() && !is_conference && !has_line;
        groups.has_customer =
            !self.is_held && !is_private && groups.main.iter().any(|line| !line.is_holding);
        if groups.has_customer {
            let party = self.customer();
            let is_holding = self.members.iter().any(|one| one.party == party && one.is_holding);
            groups.main.push(Line { party, phone: party, is_holding });
        }
        groups
    }

    pub(super) fn should_play(&self, party: Party, what: Segment, core: &Core) -> bool {
        !core.is_playing(party, what) && !self.unplayable.contains(&(party, what))
    }

    /// The party that waits for an answer, and the leg whose early media it may hear.
    fn dialling(&self, core: &Core) -> Option<(Party, Option<Party>)> {
        if matches!(self.stage, Stage::Forwarding { .. }) {
            // An agent's mobile is not the number that the caller has dialled.
            let is_number = |one: &&Member| one.part == Part::Offered && one.number.is_some();
            return Some((self.routed(), self.members.iter().find(is_number).map(|one| one.party)));
        }
        let listener = self.second_line().or(self.owner())?.party;
        let dialled = match self.stage {
            Stage::Dialling => self.customer(),
            _ => self.second()?.party,
        };
        (!core.is_up(dialled)).then_some((listener, Some(dialled)))
    }

    pub(super) fn route_audio(&self, groups: &Groups, core: &mut Core) {
        let dialling = self.dialling(core);
        let early = dialling.and_then(|(listener, dialled)| {
            Some((listener, dialled.filter(|_| dialled == self.early_audio)?))
        });
        let customer = self.customer();
        if self.is_parked {
            self.play_music(customer, Segment::HoldMusic, core);
        } else if self.is_connected() {
            core.stop_play(customer);
        }
        // Flows and queues choose what their own parties hear.
        let lines = self.members.iter().filter(|member| {
            !matches!(member.part, Part::Offered | Part::Caller)
                && Some(member.party) != self.routed_line()
                && Some(member.party) != dialling.map(|(listener, _)| listener)
        });
        let tones = lines.map(|member| {
            let has_failed = member.part == Part::SecondLine { has_failed: true }
                || matches!(self.stage, Stage::NotReached);
            let music = groups.is_left_on_hold(member.party).then_some(Segment::HoldMusic);
            (member.party, if has_failed { Some(Segment::BusyTone) } else { music })
        });
        let ringback = early.is_none().then_some(Segment::RingbackTone);
        for (party, tone) in tones.chain(dialling.map(|(listener, _)| (listener, ringback))) {
            match tone {
                Some(tone) if self.should_play(party, tone, core) => core.play(party, tone),
                Some(_) => {}
                None => core.stop_play(party),
            }
        }
        let mut one_way = self.supervision(groups, core);
        one_way.extend(early);
        let is_muted = |party| {
            self.members.iter().any(|one| one.party == party && self.first_line_of(one).is_muted)
        };
        core.route_audio(|listener, speaker| {
            (groups.connects(listener, speaker) || one_way.contains(&(listener, speaker)))
                && !is_muted(speaker)
        });
    }

    /// Pairs of listener and speaker: supervisors hear the call, and a coached agent hears them.
    fn supervision(&self, groups: &Groups, core: &Core) -> Vec<(Party, Party)> {
        let mut pairs = Vec::new();
        for member in self.members.iter().filter(|one| core.is_up(one.party) && !one.is_holding) {
            let Part::Supervisor { mode, agent } = &member.part else { continue };
            let speakers = groups.main.iter().filter(|line| !line.is_holding);
            pairs.extend(speakers.map(|speaker| (member.party, speaker.party)));
            let coached = self.members.iter().find(|other| {
                *mode == Supervision::Whisper && other.agent().as_ref() == Some(agent)
            });
            pairs.extend(coached.map(|coached| (coached.party, member.party)));
        }
        pairs
    }
}
