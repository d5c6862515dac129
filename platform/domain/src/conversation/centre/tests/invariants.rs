//! Invariants for every customer under random holds, second lines, transfers, rejections, dead
//! phones and lost media. They are checked externally, from each phone's audio and from events and
//! records.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::{ProptestConfig, any, prop, proptest};
use proptest::test_runner::RngSeed;

use super::properties::{AGENTS, DESTINATIONS, centre, pick};
use super::runtime::{Call, Phone};
use super::*;
use crate::conversation::Outcome;
use crate::conversation::centre::AgentCallKind;

/// The ACD may ring a phone this long after it chose the agent.
const OFFER_DELAY_MS: i64 = 300;
/// The time after which an agent without a phone is paused, plus one tick.
const PAUSE_MS: i64 = 10_100;
const CONTROLS: [&str; 8] = [
    "swap",
    "transferCancel",
    "holdCall",
    "retrieveCall",
    "bridge",
    "consultCancel",
    "consult agentNo=d",
    "consult number=13800100002",
];
const HANDOVERS: [&str; 6] = [
    "transfer queue=r",
    "transfer agentNo=b",
    "transfer agentNo=d",
    "transfer number=13800100002",
    "consultComplete",
    "conference",
];

struct Simulation {
    rig: Rig,
    /// The legs that an agent has asked to connect to the customer.
    permitted_legs: BTreeSet<(usize, Party)>,
    /// The time at which each agent's phone or microphone stopped working.
    broken_since: BTreeMap<&'static str, Micros>,
    /// The time for which each call's customer has heard a live party. `None` if no report covers
    /// all of it.
    talk_ms: BTreeMap<usize, Option<i64>>,
    phones_seen: usize,
}

impl Simulation {
    fn legs(&self, call: usize) -> impl Iterator<Item = &Phone> {
        self.rig.phones.iter().filter(move |phone| phone.call == call)
    }

    fn customers(&self) -> impl Iterator<Item = &Phone> {
        self.rig.phones.iter().filter(|phone| phone.name.starts_with('c') && phone.is_up())
    }

    fn hears_live_party(&self, customer: &Phone) -> bool {
        let is_live = |phone: &Phone| phone.is_up() && !phone.is_holding;
        customer.playing.is_none()
            && self
                .legs(customer.call)
                .any(|phone| is_live(phone) && customer.audio_sources.contains(&phone.party))
    }

    fn permit(&mut self, call: usize, predicate: impl Fn(&Phone) -> bool) {
        let legs: Vec<_> =
            self.legs(call).filter(|phone| predicate(phone)).map(|phone| phone.party).collect();
        self.permitted_legs.extend(legs.into_iter().map(|party| (call, party)));
    }

    /// Hanging up completes a consultation from the toolbar. On a second line it does so only for a
    /// colleague on the active line.
    fn permit_on_hang_up(&mut self, call: usize, party: Party) {
        let Some(first) = self.legs(call).find(|phone| phone.party == party && phone.is_handler)
        else {
            return;
        };
        let line = self.legs(call).find(|phone| phone.name == "line" && phone.is_live());
        match line {
            None => self.permit(call, |_| true),
            Some(line) if first.is_holding && !line.is_holding => {
                self.permit(call, |phone| phone.agent.is_some())
            }
            Some(_) => {}
        }
    }

    fn tick(&mut self) {
        let talking: Vec<_> = self
            .customers()
            .filter(|item| self.hears_live_party(item))
            .map(|item| item.call)
            .collect();
        for call in talking {
            let exits: Vec<_> =
                self.rig.calls[call].queue_visits.values().map(|item| item.exit).collect();
            let first_agent = self.legs(call).find(|item| item.is_handler).map(|item| &item.agent);
            let is_reported = self.rig.calls[call].queue_visits.get(&0).map(|item| &item.agent)
                == first_agent
                && exits
                    .iter()
                    .all(|exit| matches!(exit, None | Some(Exit::Answered | Exit::Abandoned)))
                && !self.legs(call).any(|item| item.is_handler && item.agent.is_none());
            let total = self.talk_ms.entry(call).or_insert(Some(0));
            *total = total.filter(|_| is_reported).map(|ms| ms + 100);
        }
        self.rig.tick();
        self.check();
    }

    fn set_broken(&mut self, agent: &'static str, is_broken: bool) {
        if is_broken {
            self.broken_since.entry(agent).or_insert(self.rig.now);
        } else {
            self.broken_since.remove(agent);
        }
        self.rig.acd.set_sip_registered(agent, !is_broken);
        self.rig.acd.set_microphone(agent, !is_broken);
        self.rig.flush();
    }

    fn step(&mut self, (kind, selector, choice): (u8, u8, u8)) {
        let up: Vec<_> = self
            .rig
            .phones
            .iter()
            .filter(|candidate| candidate.is_up() && candidate.agent.is_some())
            .collect();
        let (ringing, destination) =
            (self.rig.ringing(), destination_named(pick(&DESTINATIONS, choice)));
        let leg = |phones: &[&Phone]| {
            let phone = (!phones.is_empty()).then(|| pick(phones, selector))?;
            Some((phone.call, phone.party, phone.agent.clone().unwrap_or_default()))
        };
        let message = |message: Message| Input::Centre(message.into());
        match (kind, leg(&up), leg(&ringing)) {
            (0, ..) => (0..choice / 2).for_each(|_| self.tick()),
            (1, ..) => self.set_broken(pick(&AGENTS, selector), choice < 64),
            (2, ..) => _ = self.rig.try_op(pick(&AGENTS, selector), "ready"),
            (3, ..) if choice < 64 && self.customers().next().is_some() => {
                let customer = pick(&self.customers().collect::<Vec<_>>(), selector).name.clone();
                self.rig.bye(&customer);
            }
            (4, _, Some((call, party, agent))) => {
                let is_permitted = self.permitted_legs.contains(&(call, party));
                let end = match choice % 4 {
                    0 if !agent.is_empty() => {
                        self.rig.input(
                            call,
                            message(Message::Forwarded(
                                party,
                                destination_named(pick(&DESTINATIONS, choice / 4)),
                            )),
                        );
                        Termination::rejected(302)
                    }
                    1 => Termination::new(EndKind::MediaFailed),
                    _ => Termination::rejected(pick(&[486, 603], choice)),
                };
                self.rig.input(call, Input::Leg(party, LegInput::Ended(end)));
                // A forwarded transfer is still a transfer.
                self.permit(call, |candidate| is_permitted && candidate.party > party);
            }
            (5..=6, Some((call, party, _)), _) => {
                self.rig.input(call, message(Message::PhoneHold(party, choice < 128)))
            }
            (7..=8, Some((call, party, agent)), _) => {
                self.rig.input(call, message(Message::PhoneHold(party, true)));
                _ = self.rig.command(&agent, &agent, Command::SecondLine(destination));
            }
            (9, Some((call, party, _)), _) => {
                let is_attended = choice < 128;
                let control = if is_attended {
                    CallControl::ConsultComplete
                } else {
                    CallControl::Transfer(destination)
                };
                let legs = self.legs(call).count();
                self.rig.input(call, message(Message::Refer(party, Some(control))));
                let accepted = Output::Centre(Effect::ReferResult(party, 200).into());
                let is_done = is_attended && self.rig.calls[call].outputs.contains(&accepted);
                self.permit(call, |candidate| is_done || usize::from(candidate.party.0) >= legs);
            }
            (10, Some((_, _, agent)), _) => _ = self.rig.try_op(&agent, pick(&CONTROLS, choice)),
            (11, Some((call, _, agent)), _) => {
                let is_accepted = self.rig.try_op(&agent, pick(&HANDOVERS, choice)).is_ok();
                self.permit(call, |_| is_accepted);
            }
            (12, Some((call, party, _)), _) => {
                self.permit_on_hang_up(call, party);
                let bye = LegInput::Ended(Termination::new(EndKind::RemoteBye));
                self.rig.input(call, Input::Leg(party, bye));
            }
            (13, Some((call, party, _)), _) => {
                self.rig.input(call, Input::Leg(party, LegInput::MediaLost { silent_ms: 30_000 }))
            }
            (14, Some((_, _, agent)), _) => {
                let consult = || format!("consult agentNo={}", pick(&AGENTS, choice));
                _ = self
                    .rig
                    .try_op(&agent, "swap")
                    .or_else(|_| self.rig.try_op(&agent, &consult()));
            }
            (15, Some((call, party, agent)), _) if choice < 128 => {
                self.permit_on_hang_up(call, party);
                _ = self.rig.try_op("s", &format!("forceHangup agentNo={agent}"));
            }
            (16, ..) if self.customers().next().is_some() => {
                let customer = pick(&self.customers().collect::<Vec<_>>(), selector).name.clone();
                self.rig.press(&customer, pick(&["2", "3"], choice));
            }
            (17, _, Some((call, party, colleague))) if !colleague.is_empty() => {
                let picker = pick(&AGENTS, choice);
                let is_permitted = self.permitted_legs.contains(&(call, party));
                if !self.broken_since.contains_key(picker) {
                    _ = self.rig.try_pickup_code(picker, &colleague);
                    self.permit(call, |candidate| is_permitted && candidate.party > party);
                }
            }
            (_, _, Some((call, party, _))) => {
                self.rig.input(call, Input::Leg(party, LegInput::Answered))
            }
            _ if self.customers().count() < 2 => _ = self.rig.call(pick(&DESTINATIONS, choice)),
            _ => self.tick(),
        }
        self.check();
    }

    fn check(&mut self) {
        self.customers_hear_something();
        self.consulted_parties_hear_something();
        self.customers_are_connected_only_by_routing_or_on_request();
        self.only_calls_with_media_count_as_answered();
        self.unavailable_agents_are_not_rung_and_are_notified();
        self.phones_seen = self.rig.phones.len();
    }

    fn customers_hear_something(&self) {
        for customer in self.customers() {
            let hears_audio = customer.playing.is_some() || self.hears_live_party(customer);
            assert!(hears_audio, "{} hears silence", customer.name);
        }
    }

    fn consulted_parties_hear_something(&self) {
        for phone in self.rig.phones.iter().filter(|phone| phone.is_up() && !phone.is_holding) {
            let last_event = self.rig.last_events.get(&phone.name);
            if last_event.is_some_and(|(_, event)| {
                event.subtype == AgentCallKind::ConsultIn && event.is_bridged && !phone.is_handler
            }) && self.customers().any(|customer| customer.call == phone.call)
            {
                let hears_audio = phone.playing.is_some() || self.hears_live_party(phone);
                assert!(hears_audio, "{} hears silence", phone.name);
            }
        }
    }

    fn customers_are_connected_only_by_routing_or_on_request(&self) {
        for customer in self.customers() {
            for other in
                self.legs(customer.call).filter(|phone| phone.is_up() && phone.is_secondary_call)
            {
                let is_connected = customer.audio_sources.contains(&other.party)
                    || other.audio_sources.contains(&customer.party);
                let is_permitted = self.permitted_legs.contains(&(other.call, other.party));
                assert!(!is_connected || is_permitted, "{} got {}", customer.name, other.name);
            }
        }
    }

    fn only_calls_with_media_count_as_answered(&self) {
        for (index, call) in self.rig.calls.iter().enumerate() {
            let answered = || self.legs(index).filter(|phone| phone.was_answered);
            for visit in
                call.queue_visits.values().filter(|visit| visit.exit == Some(Exit::Answered))
            {
                assert!(answered().any(|phone| phone.agent == visit.agent));
            }
            if let Some(Output::Finished(Outcome { bridged_at: Some(_), .. })) = call.outputs.last()
            {
                assert!(answered().count() >= 2);
            }
        }
    }

    fn unavailable_agents_are_not_rung_and_are_notified(&self) {
        for (agent, since) in &self.broken_since {
            let broken_ms = self.rig.now.ms_since(*since);
            let is_rung =
                self.rig.phones[self.phones_seen..].iter().any(|phone| phone.name == *agent);
            assert!(!is_rung || broken_ms <= OFFER_DELAY_MS, "{agent} was rung while unavailable");
            let view = self.rig.acd.agent(agent).unwrap();
            assert!(
                view.activity != Activity::Ready || broken_ms <= PAUSE_MS,
                "{agent} is still ready while unavailable"
            );
            if let Some(cause) = view.sign_in.and_then(|sign_in| sign_in.pause) {
                assert!(self.rig.events[*agent].contains(&format!("pause:{cause}")));
            }
        }
    }

    fn talk_times_add_up(&mut self) {
        for call in 0..self.rig.calls.len() {
            self.rig.input(call, Input::Shutdown);
            let Some(Some(talk_ms)) = self.talk_ms.get(&call) else { continue };
            let Call { queue_visits: visits, outputs, .. } = &self.rig.calls[call];
            let is_second_line_continued = |output: &Output| matches!(output, Output::Centre(effect) if matches!(**effect, Effect::ContinueSecondLine(..)));
            // The last visit may be that of a second line which outlived the customer.
            if visits.len() > 1 && outputs.iter().any(is_second_line_continued) {
                continue;
            }
            let agent_times = visits.values().flat_map(|visit| &visit.agent_times);
            assert_eq!(agent_times.map(|times| times.talk_ms).sum::<i64>(), *talk_ms);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_customer_is_left_in_silence_or_with_the_wrong_party(
        strategy in any::<u8>(),
        steps in prop::collection::vec((0..26_u8, any::<u8>(), any::<u8>()), 1..200),
    ) {
        let mut simulation = Simulation {
            rig: centre(strategy),
            permitted_legs: BTreeSet::new(),
            broken_since: BTreeMap::new(),
            talk_ms: BTreeMap::new(),
            phones_seen: 0,
        };
        steps.into_iter().for_each(|step| simulation.step(step));
        simulation.talk_times_add_up();
    }
}
