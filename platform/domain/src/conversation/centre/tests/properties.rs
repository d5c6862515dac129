//! Random traffic. The rig itself checks that no agent has two calls, every leg ends, each command
//! gets one reply, and each agent's events end with one `idle`.

use proptest::prelude::{ProptestConfig, any, prop, proptest};
use proptest::test_runner::RngSeed;

use super::*;
use crate::announcement::AnnouncementClass;
use crate::conversation::CallStatus;

pub(super) const AGENTS: [&str; 4] = ["a", "b", "d", "s"];
pub(super) const DESTINATIONS: [&str; 8] = ["q", "q", "r", "f", "a", "b", "s", OUTSIDE];
const STRATEGIES: [&str; 5] =
    ["longest_idle", "round_robin", "fewest_calls", "best_skilled", "ring_all"];
const CONTROLS: [&str; 19] = [
    "swap",
    "transferCancel",
    "sendDtmf digits=23",
    "hangup",
    "bridge",
    "holdCall",
    "retrieveCall",
    "mute",
    "consultCancel",
    "consultComplete",
    "conference",
    "transfer queue=q",
    "transfer flow=f",
    "transfer agentNo=b",
    "transfer number=13800100002",
    "consult agentNo=s",
    "consult agentNo=d",
    "consult number=13800100002",
    "sendDtmf digits=1",
];
const OPERATIONS: [&str; 12] = [
    "forceHangup agentNo=a",
    "forceHangup agentNo=b",
    "login",
    "logout",
    "ready",
    "pause",
    "callOut userNumber=13800100001",
    "callOut userNumber=q",
    "monitor agentNo=a",
    "whisper agentNo=b",
    "barge agentNo=a",
    "barge agentNo=d",
];

pub(super) fn pick<T: Copy>(items: &[T], random: u8) -> T {
    items[usize::from(random) % items.len()]
}

pub(super) fn centre(strategy: u8) -> Rig {
    Rig::new(json!({
        "queues": {
            "q": {
                "strategy": pick(&STRATEGIES, strategy), "ring_s": 5, "pause_after_missed": 3,
                "call_back": {"after_s": 0, "say": voice_prompt("offer"), "key": "1"},
                "max_waiting": 3, "when_full": {"queue": "r"}, "when_nobody": {"agent": "s"},
                "exit_keys": {"2": {"queue": "r"}, "3": {"agent": "a"}}, "survey": "g",
                "survey": "f",
            },
            "r": {
                "welcome": voice_prompt("hello"), "agent_hears": voice_prompt("sales"), "wrap_up_s": 2,
                "max_wait_s": 4, "when_late": {"flow": "f"},
                "exit_keys": {"2": {"flow": "f"}, "3": {"number": OUTSIDE}},
            },
        },
        "flows": {"f": {"steps": {
            "start": {"play": {"say": voice_prompt("hello"), "next": "ring"}},
            "ring": {"transfer": {"to": {"agent": "b"}, "ring_s": 5, "otherwise": "wait"}},
            "wait": {"queue": {"queue": "q"}},
        }}, "g": {"steps": {
            // No menu, as its wait for a key is silent.
            "start": {"play": {"say": voice_prompt("survey"), "next": "rate"}},
            "rate": {"rate": {"score": 1, "next": "complain"}},
            "complain": {"queue": {"queue": "r"}},
        }}},
        "agents": {
            "a": {"queues": {"q": 1, "r": 1}, "when_unanswered": {"agent": "b"}},
            "b": {"auto_answer": true, "when_unanswered": {"agent": "a"}, "direct_ring_s": 5},
            "d": {"phone": "browser", "auto_answer": true, "queues": {"q": 1, "r": 2}},
            "s": {
                "reached_off_duty": true, "confirm_answer": true, "queues": {},
                "when_unanswered": {"queue": "q"},
            },
        },
    }))
}

fn step(rig: &mut Rig, (kind, selector, choice): (u8, u8, u8)) {
    let live: Vec<_> = rig.phones.iter().filter(|phone| phone.is_live()).collect();
    if live.is_empty() || kind == 0 {
        rig.call(pick(&DESTINATIONS, choice));
        return;
    }
    let (phone, agent) = (pick(&live, selector), pick(&AGENTS, selector));
    let (call, party) = (phone.call, phone.party);
    let actor = AGENTS.into_iter().find(|agent| *agent == phone.name).unwrap_or(agent);
    let destination = destination_named(pick(&DESTINATIONS, choice));
    match kind {
        1 => rig.is_lagging = choice < 100,
        2 => (0..choice / 4).for_each(|_| rig.tick()),
        3..=4 => _ = rig.try_op(agent, pick(&OPERATIONS, choice)),
        5..=10 => _ = rig.try_op(actor, pick(&CONTROLS, choice)),
        11 => {
            rig.input(call, Input::Centre(Message::PhoneHold(party, choice < 200).into()));
            _ = rig.command(actor, actor, Command::SecondLine(destination));
        }
        12 => {
            let control = if choice < 128 {
                CallControl::Transfer(destination)
            } else {
                CallControl::ConsultComplete
            };
            rig.input(call, Input::Centre(Message::Refer(party, Some(control)).into()));
        }
        13 if choice % 11 == 0 => rig.input(call, Input::OutOfFunds(party)),
        13..=14 => {
            let input = match choice % 6 {
                0 if choice % 4 == 0
                    && phone.status == CallStatus::Ringing
                    && party != Party::FIRST =>
                {
                    LegInput::Announcement { class: AnnouncementClass::SwitchedOff, hangs_up: true }
                }
                0 => rig::RINGING,
                1 => LegInput::Dtmf(pick(&['1', '1', '2', '3'], choice / 6)),
                2 => LegInput::MediaLost { silent_ms: 30_000 },
                _ if phone.status == CallStatus::Answered => {
                    LegInput::Ended(Termination::new(EndKind::RemoteBye))
                }
                _ => LegInput::Ended(Termination::rejected(pick(&[486, 603], choice))),
            };
            rig.input(call, Input::Leg(party, input));
        }
        15 if choice < 32 => _ = rig.add_outbound_customer(),
        15 if choice < 96 => _ = rig.try_pickup_code(pick(&AGENTS, choice), actor),
        15 if choice < 128 => _ = rig.try_op(agent, "pickup"),
        15 if rig.acd.agent(agent).unwrap().conversation.is_none() => {
            _ = rig.keypad(agent, pick(&DESTINATIONS, choice))
        }
        _ if rig.ringing().is_empty() => rig.tick(),
        _ => {
            let phone = pick(&rig.ringing(), selector);
            rig.input(phone.call, Input::Leg(phone.party, LegInput::Answered));
        }
    }
}

/// Asserts that the ACD has every waiting caller, and that every other customer is with another
/// party or hears audio.
fn assert_no_caller_is_lost(rig: &Rig) {
    let queued: usize = rig.acd.queues(rig.now).iter().map(|queue| queue.waiting).sum();
    assert_eq!(rig.calls.iter().filter(|call| call.is_queued).count(), queued);
    for (index, call) in rig.calls.iter().enumerate() {
        let live: Vec<_> =
            rig.phones.iter().filter(|phone| phone.call == index && phone.is_live()).collect();
        assert_eq!(live.is_empty(), call.machine.is_finished());
        assert!(call.is_queued || call.queue_visits.values().all(|visit| visit.exit.is_some()));
        if let [alone] = live[..]
            && alone.status == CallStatus::Answered
        {
            let is_waiting = call.is_queued;
            assert!(alone.playing.as_ref().is_some_and(|(_, _, end)| is_waiting || end.is_some()));
        }
    }
}

/// Makes the agents answer until the queues are empty.
pub(super) fn assert_queues_drain(rig: &mut Rig) {
    rig.is_lagging = false;
    for _ in 0..100 {
        rig.wait(2);
        if rig.acd.queues(rig.now).iter().all(|queue| queue.waiting + queue.to_dial == 0) {
            return;
        }
        for agent in AGENTS {
            for op in ["bridge", "hangup", "login"] {
                _ = rig.try_op(agent, op);
            }
        }
        rig.wait(1);
        while let Some(phone) = rig.ringing().pop() {
            rig.input(phone.call, Input::Leg(phone.party, LegInput::Answered));
        }
    }
    panic!("callers are stuck: {:?}", rig.acd);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn random_commands_and_races_lose_no_caller(
        strategy in any::<u8>(),
        steps in prop::collection::vec((0..21_u8, any::<u8>(), any::<u8>()), 1..150),
    ) {
        let mut rig = centre(strategy);
        for action in steps {
            step(&mut rig, action);
            if rig.in_flight.is_empty() {
                assert_no_caller_is_lost(&rig);
            }
        }
        assert_queues_drain(&mut rig);
    }

    #[test]
    fn crashes_at_any_moment_lose_no_caller(
        strategy in any::<u8>(),
        steps in prop::collection::vec((0..22_u8, any::<u8>(), any::<u8>()), 1..150),
    ) {
        let mut rig = centre(strategy);
        for action in steps {
            match action {
                (21, _, choice) => _ = rig.crash(choice < 200),
                action => step(&mut rig, action),
            }
            if rig.in_flight.is_empty() {
                assert_no_caller_is_lost(&rig);
            }
        }
        assert_queues_drain(&mut rig);
    }

    #[test]
    fn callers_are_served_by_priority_and_then_in_order(
        strategy in any::<u8>(),
        callers in prop::collection::vec(any::<(bool, bool)>(), 1..8),
    ) {
        let mut rig = Rig::new(json!({
            "queues": {"q": {"strategy": pick(&STRATEGIES, strategy)}},
            "flows": {"f": {"steps": {"start": {"queue": {"queue": "q", "priority": 9}}}}},
            "agents": {"a": {}},
        }));
        rig.op("a", "pause");
        for (is_urgent, _) in &callers {
            rig.call(if *is_urgent { "f" } else { "q" }).tick();
        }
        let mut order: Vec<_> = callers.into_iter().enumerate().collect();
        order.sort_by_key(|(_, (is_urgent, _))| !is_urgent);
        for (call, (_, is_missed_once)) in order {
            if is_missed_once {
                rig.op("a", "ready").after(1).reject("a", 603);
            }
            rig.op("a", "ready").after(1).rings(&format!("a:{call}")).answer("a").bye("a");
        }
    }
}
