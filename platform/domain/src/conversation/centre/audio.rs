//! Audio routing for a contact-centre call. It is derived from the state after every event, so it
//! cannot drift.
//!
//! Each leg is a *line* of a phone; the SIP phone of the owner (the agent handling the customer)
//! may have two. Lines are put into groups whose members hear each other: the main group, and a
//! secondary group for a second line's own call. A *holding* line is one that its phone has put on
//! hold.

use super::members::{Member, MemberRole};
use super::{Centre, Stage};
use crate::centre::operation::Supervision;
use crate::conversation::core::Core;
use crate::conversation::{Party, PromptKind};

#[derive(Debug, Clone, Copy)]
struct GroupLine {
    party: Party,
    /// The first line of the same phone, which identifies that phone.
    first_line: Party,
    is_holding: bool,
}

/// The groups of lines that hear each other. A holding line stays in its group but is not heard.
#[derive(Debug, Default)]
pub(super) struct AudioGroups {
    main: Vec<GroupLine>,
    /// A second line and the party that it has called.
    secondary: Vec<GroupLine>,
    /// Whether the customer is in the main group, and so hears another party.
    pub(super) has_customer: bool,
}

impl AudioGroups {
    /// Returns the other phones' lines in a line's group. A holding line has none.
    fn partners(&self, party: Party) -> impl Iterator<Item = &GroupLine> {
        [&self.main, &self.secondary].into_iter().flat_map(move |group| {
            let own_line = group.iter().find(|line| line.party == party && !line.is_holding);
            group.iter().filter(move |line| {
                own_line.is_some_and(|own_line| own_line.first_line != line.first_line)
            })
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
    pub(super) fn audio_groups(&self, core: &Core) -> AudioGroups {
        let mut groups = AudioGroups::default();
        if !self.is_connected() {
            return groups;
        }
        let swapped_out = self.swapped_out_party();
        let has_second_line = self.second_line().is_some();
        let is_conference =
            self.secondary_target().is_some_and(|target| target.role == MemberRole::IN_CONFERENCE);
        for member in self.members.iter().filter(|member| core.is_up(member.party)) {
            let (party, is_holding) = (member.party, member.is_holding);
            let line =
                GroupLine { party, first_line: self.first_line_of(member).party, is_holding };
            match member.role {
                _ if swapped_out == Some(party) => {}
                MemberRole::SecondLine { .. } | MemberRole::Consulted { .. }
                    if has_second_line && !is_conference =>
                {
                    groups.secondary.push(line)
                }
                MemberRole::Owner
                | MemberRole::SecondLine { .. }
                | MemberRole::Consulted { .. }
                | MemberRole::Supervisor { mode: Supervision::Barge, .. } => groups.main.push(line),
                _ => {}
            }
        }
        let is_customer_excluded = self.secondary_target().is_some()
            && !is_conference
            && !has_second_line
            && swapped_out.is_none();
        groups.has_customer = !self.is_held
            && !is_customer_excluded
            && groups.main.iter().any(|line| !line.is_holding);
        if groups.has_customer {
            let party = self.customer();
            let is_holding =
                self.members.iter().any(|member| member.party == party && member.is_holding);
            groups.main.push(GroupLine { party, first_line: party, is_holding });
        }
        groups
    }

    pub(super) fn should_play(&self, party: Party, kind: PromptKind, core: &Core) -> bool {
        !core.is_playing(party, kind) && !self.unplayable.contains(&(party, kind))
    }

    /// Returns the party that is waiting for an answer, and the leg whose early media it may hear.
    fn ringback_parties(&self, core: &Core) -> Option<(Party, Option<Party>)> {
        if matches!(self.stage, Stage::RingingDirect { .. }) {
            // Only an outside number's early media is relayed. An agent's mobile is not the number
            // that the caller dialled.
            let is_outside_number =
                |member: &&Member| member.role == MemberRole::Offered && member.number.is_some();
            return Some((
                self.routed_party(),
                self.members.iter().find(is_outside_number).map(|member| member.party),
            ));
        }
        let listener = self.second_line().or(self.owner())?.party;
        let dialled = match self.stage {
            Stage::Dialling => self.customer(),
            _ => self.secondary_target()?.party,
        };
        (!core.is_up(dialled)).then_some((listener, Some(dialled)))
    }

    pub(super) fn route_audio(&self, groups: &AudioGroups, core: &mut Core) {
        let ringback_legs = self.ringback_parties(core);
        let early_media_route = ringback_legs.and_then(|(listener, dialled)| {
            Some((listener, dialled.filter(|_| dialled == self.early_audio_leg)?))
        });
        let customer = self.customer();
        if self.hears_hold_music {
            self.play_music(customer, PromptKind::HoldMusic, core);
        } else if self.is_connected() {
            core.stop_play(customer);
        }
        // Flows and queues control the audio of the parties that they route or ring.
        let lines = self.members.iter().filter(|member| {
            !matches!(member.role, MemberRole::Offered | MemberRole::CallingAgent)
                && Some(member.party) != self.routed_second_line()
                && Some(member.party) != ringback_legs.map(|(listener, _)| listener)
        });
        let tones = lines.map(|member| {
            let has_failed = member.role == MemberRole::SecondLine { has_failed: true }
                || matches!(self.stage, Stage::CustomerNotReached);
            let is_waiting = groups.is_left_on_hold(member.party)
                || self.swapped_out_party() == Some(member.party);
            let music = is_waiting.then_some(PromptKind::HoldMusic);
            (member.party, if has_failed { Some(PromptKind::BusyTone) } else { music })
        });
        let ringback = early_media_route.is_none().then_some(PromptKind::RingbackTone);
        for (party, tone) in tones.chain(ringback_legs.map(|(listener, _)| (listener, ringback))) {
            match tone {
                Some(tone) if self.should_play(party, tone, core) => core.play(party, tone),
                Some(_) => {}
                None => core.stop_play(party),
            }
        }
        let mut one_way_routes = self.supervision_routes(groups, core);
        one_way_routes.extend(early_media_route);
        let is_muted = |party| {
            self.members
                .iter()
                .any(|member| member.party == party && self.first_line_of(member).is_muted)
        };
        core.route_audio(|listener, speaker| {
            (groups.connects(listener, speaker) || one_way_routes.contains(&(listener, speaker)))
                && !is_muted(speaker)
        });
    }

    /// Returns (listener, speaker) pairs: supervisors hear the call, and in whisper mode the agent
    /// hears the supervisor.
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
