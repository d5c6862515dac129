//! Audio routing for a contact-centre call. It is derived from the state after every event, so it
//! cannot drift.

use super::members::{Member, MemberRole};
use super::{Centre, Stage};
use crate::centre::operation::Supervision;
use crate::conversation::core::Core;
use crate::conversation::{Party, Segment};

#[derive(Debug, Clone, Copy)]
struct GroupLine {
    party: Party,
    /// The first line of the same phone.
    phone: Party,
    is_holding: bool,
}

/// The groups of lines that hear each other. A holding line stays in its group but is not heard.
#[derive(Debug, Default)]
pub(super) struct AudioGroups {
    main: Vec<GroupLine>,
    /// A second line and the party that it has called.
    side: Vec<GroupLine>,
    /// Whether the customer is in the main group, and so hears another party.
    pub(super) has_customer: bool,
}

impl AudioGroups {
    /// Returns the other phones' lines in a line's group. A holding line has none.
    fn partners(&self, party: Party) -> impl Iterator<Item = &GroupLine> {
        [&self.main, &self.side].into_iter().flat_map(move |group| {
            let own = group.iter().find(|line| line.party == party && !line.is_holding);
            group.iter().filter(move |line| own.is_some_and(|own| own.phone != line.phone))
        })
    }

    /// Whether two lines hear each other, unless muted.
    pub(super) fn connects(&self, party: Party, other: Party) -> bool {
        self.partners(party).any(|line| line.party == other && !line.is_holding)
    }

    fn is_left_on_hold(&self, party: Party) -> bool {
        self.partners(party).next().is_some() && self.partners(party).all(|line| line.is_holding)
    }
}

impl Centre {
    pub(super) fn groups(&self, core: &Core) -> AudioGroups {
        let mut groups = AudioGroups::default();
        if !self.is_connected() {
            return groups;
        }
        let has_line = self.second_line().is_some();
        let is_conference =
            self.side_target().is_some_and(|second| second.role == MemberRole::IN_CONFERENCE);
        for member in self.members.iter().filter(|member| core.is_up(member.party)) {
            let (party, is_holding) = (member.party, member.is_holding);
            let line = GroupLine { party, phone: self.first_line_of(member).party, is_holding };
            match member.role {
                MemberRole::SecondLine { .. } | MemberRole::Consulted { .. }
                    if has_line && !is_conference =>
                {
                    groups.side.push(line)
                }
                MemberRole::Owner
                | MemberRole::SecondLine { .. }
                | MemberRole::Consulted { .. }
                | MemberRole::Supervisor { mode: Supervision::Barge, .. } => groups.main.push(line),
                _ => {}
            }
        }
        let is_private = self.side_target().is_some() && !is_conference && !has_line;
        groups.has_customer =
            !self.is_held && !is_private && groups.main.iter().any(|line| !line.is_holding);
        if groups.has_customer {
            let party = self.customer();
            let is_holding =
                self.members.iter().any(|member| member.party == party && member.is_holding);
            groups.main.push(GroupLine { party, phone: party, is_holding });
        }
        groups
    }

    pub(super) fn should_play(&self, party: Party, segment: Segment, core: &Core) -> bool {
        !core.is_playing(party, segment) && !self.unplayable.contains(&(party, segment))
    }

    /// Returns the party that is waiting for an answer, and the leg whose early media it may hear.
    fn ringback_parties(&self, core: &Core) -> Option<(Party, Option<Party>)> {
        if matches!(self.stage, Stage::Forwarding { .. }) {
            // Skip an agent's mobile, which is not the number that the caller dialled.
            let is_number =
                |member: &&Member| member.role == MemberRole::Offered && member.number.is_some();
            return Some((
                self.routed_party(),
                self.members.iter().find(is_number).map(|member| member.party),
            ));
        }
        let listener = self.second_line().or(self.owner())?.party;
        let dialled = match self.stage {
            Stage::Dialling => self.customer(),
            _ => self.side_target()?.party,
        };
        (!core.is_up(dialled)).then_some((listener, Some(dialled)))
    }

    pub(super) fn route_audio(&self, groups: &AudioGroups, core: &mut Core) {
        let dialling = self.ringback_parties(core);
        let early = dialling.and_then(|(listener, dialled)| {
            Some((listener, dialled.filter(|_| dialled == self.early_audio)?))
        });
        let customer = self.customer();
        if self.is_parked {
            self.play_music(customer, Segment::HoldMusic, core);
        } else if self.is_connected() {
            core.stop_play(customer);
        }
        // Flows and queues control the audio of their own parties.
        let lines = self.members.iter().filter(|member| {
            !matches!(member.role, MemberRole::Offered | MemberRole::Caller)
                && Some(member.party) != self.routed_line()
                && Some(member.party) != dialling.map(|(listener, _)| listener)
        });
        let tones = lines.map(|member| {
            let has_failed = member.role == MemberRole::SecondLine { has_failed: true }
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
        let mut one_way = self.supervision_routes(groups, core);
        one_way.extend(early);
        let is_muted = |party| {
            self.members
                .iter()
                .any(|member| member.party == party && self.first_line_of(member).is_muted)
        };
        core.route_audio(|listener, speaker| {
            (groups.connects(listener, speaker) || one_way.contains(&(listener, speaker)))
                && !is_muted(speaker)
        });
    }

    /// Returns (listener, speaker) pairs: supervisors hear the call, and a coached agent hears the
    /// supervisor.
    fn supervision_routes(&self, groups: &AudioGroups, core: &Core) -> Vec<(Party, Party)> {
        let mut pairs = Vec::new();
        for member in self
            .members
            .iter()
            .filter(|candidate| core.is_up(candidate.party) && !candidate.is_holding)
        {
            let MemberRole::Supervisor { mode, agent } = &member.role else { continue };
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
