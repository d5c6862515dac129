//! Invariants under any interleaving of inputs, including late, repeated and unrelated ones.

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::test_runner::TestCaseError;

use super::*;
use crate::Micros;
use crate::announcement::AnnouncementClass;
use crate::contents::KeyRule;
use crate::conversation::*;
use crate::event::EventBody;
use crate::records::termination::{EndKind, Termination};

/// Checks a conversation from its inputs and outputs alone.
struct Observer {
    plan: Plan,
    machine: Conversation,
    now: Micros,
    armed_timers: BTreeMap<Timer, Micros>,
    dials: usize,
    leg_up: bool,
    /// An 18x or an answer has arrived on any leg.
    callee_reached: bool,
    /// The current leg was answered before we hung up.
    answered: bool,
    hung_up: bool,
    /// The first announcement of the current leg.
    announcement: Option<AnnouncementClass>,
    awaiting_keys: bool,
    last_play: u32,
    contents_played: u8,
    replays: u8,
    outcome: Option<Outcome>,
}

type CheckResult = Result<(), TestCaseError>;

impl Observer {
    fn new(plan: Plan) -> Self {
        Self {
            machine: Conversation::notice(plan.clone()),
            plan,
            now: Micros(0),
            armed_timers: BTreeMap::new(),
            dials: 0,
            leg_up: false,
            callee_reached: false,
            answered: false,
            hung_up: false,
            announcement: None,
            awaiting_keys: false,
            last_play: 0,
            contents_played: 0,
            replays: 0,
            outcome: None,
        }
    }

    fn feed(&mut self, input: Input) -> CheckResult {
        let was_finished = self.outcome.is_some();
        let was_awaiting = self.awaiting_keys;
        self.observe_input(&input);
        let outputs = self.machine.handle(self.now, input.clone());
        prop_assert!(!was_finished || outputs.is_empty(), "outputs after Finished: {outputs:?}");
        for output in outputs {
            prop_assert!(self.outcome.is_none(), "{output:?} after Finished");
            self.check(output, &input, was_awaiting)?;
        }
        Ok(())
    }

    /// Updates the observed state from an input.
    fn observe_input(&mut self, input: &Input) {
        match input {
            Input::Leg(CALLEE, LegInput::Ringing { .. }) if self.leg_up => {
                self.callee_reached = true
            }
            Input::Leg(CALLEE, LegInput::Answered) if self.leg_up => {
                self.callee_reached = true;
                self.answered |= !self.hung_up;
            }
            Input::Leg(CALLEE, LegInput::Announcement { class, .. }) if self.leg_up => {
                self.callee_reached = true;
                self.announcement.get_or_insert(*class);
            }
            Input::Leg(CALLEE, LegInput::Ended(_)) => self.leg_up = false,
            // The machine accepts a timer that fires a millisecond early.
            Input::Timer(timer)
                if self.armed_timers.get(timer).is_some_and(|due| due.ms_since(self.now) <= 1) =>
            {
                self.armed_timers.remove(timer);
            }
            _ => {}
        }
    }

    fn check(&mut self, output: Output, input: &Input, was_awaiting: bool) -> CheckResult {
        match output {
            Output::Dial { attempt, party } => {
                prop_assert!(!self.leg_up, "dialled while a leg is up");
                prop_assert!(!self.callee_reached, "dialled again after the callee was reached");
                prop_assert_eq!(party, CALLEE);
                prop_assert_eq!(usize::from(attempt), self.dials);
                prop_assert!(self.dials < self.plan.trunks);
                self.dials += 1;
                self.leg_up = true;
                self.hung_up = false;
            }
            Output::Play { play, kind, .. } => {
                self.check_media("Play")?;
                prop_assert_eq!(play, self.last_play + 1);
                self.last_play = play;
                if kind == PromptKind::Contents {
                    self.contents_played += 1;
                    prop_assert!(self.contents_played <= self.plan.max_plays);
                    let counted = self.contents_played - self.replays;
                    prop_assert!(counted <= self.plan.times, "{counted} plays");
                } else {
                    prop_assert!(self.plan.has_finish_voice);
                }
            }
            Output::StopPlay { play, .. } => {
                self.check_media("StopPlay")?;
                prop_assert_eq!(play, self.last_play);
            }
            Output::SendDtmf { .. } => self.check_media("DTMF")?,
            Output::AwaitDtmf { on, .. } => {
                self.check_media("AwaitKeys")?;
                prop_assert!(self.plan.finish_key.is_some() || self.plan.repeat_key.is_some());
                prop_assert_ne!(self.awaiting_keys, on, "AwaitDtmf repeated the current setting");
                self.awaiting_keys = on;
            }
            Output::HangUp { reason, .. } => {
                prop_assert!(!(self.answered && reason == HangUpReason::Announcement));
                prop_assert!(self.leg_up, "hung up without a leg");
                prop_assert!(!self.hung_up, "hung up twice");
                self.hung_up = true;
            }
            Output::Arm { timer, after_ms } => {
                self.armed_timers.insert(timer, self.now.plus_ms(i64::from(after_ms)));
            }
            Output::Disarm(timer) => {
                prop_assert!(self.armed_timers.remove(&timer).is_some(), "{timer:?} was not armed");
            }
            Output::Event(_, EventBody::KeyPressed { key, .. }) => {
                prop_assert_eq!(input, &Input::Leg(CALLEE, LegInput::Dtmf(key)));
                prop_assert!(was_awaiting, "a key press was reported while no keys were awaited");
            }
            Output::Event(_, EventBody::PlayStarted { replay, .. }) => {
                self.replays += u8::from(replay);
            }
            Output::Event(..) | Output::Status { .. } => {}
            Output::Finished(outcome) => {
                prop_assert!(!self.leg_up, "finished while a leg is up");
                prop_assert!(
                    self.armed_timers.is_empty(),
                    "timers still armed at the finish: {:?}",
                    self.armed_timers
                );
                self.check_outcome(&outcome)?;
                self.outcome = Some(outcome);
            }
            other => prop_assert!(false, "unexpected {other:?}"),
        }
        Ok(())
    }

    fn check_media(&self, action: &str) -> CheckResult {
        prop_assert!(self.leg_up, "{action} after the leg's end");
        prop_assert!(self.answered, "{action} before the answer");
        prop_assert!(!self.hung_up, "{action} after our hang-up");
        Ok(())
    }

    fn check_outcome(&self, outcome: &Outcome) -> CheckResult {
        let classification = outcome.classification;
        let last = outcome.summary.event(classification.call_cause, classification.fault);
        let EventBody::Finished { result, reason, input_key, .. } = last else {
            panic!("{last:?}")
        };
        prop_assert_eq!(result, u8::from(!self.answered));
        prop_assert_eq!(reason.is_none(), self.answered);
        prop_assert!(input_key.is_none() || self.answered);
        prop_assert_eq!(outcome.legs.len(), self.dials.min(1));
        for leg in &outcome.legs {
            prop_assert_eq!(leg.answered_at.is_some(), self.answered);
            prop_assert_eq!(usize::from(leg.attempts), self.dials);
            prop_assert!(!(self.answered && leg.crossed_answer));
            let announcement = self.announcement.filter(|_| !self.answered);
            prop_assert_eq!(leg.termination.announcement, announcement);
            prop_assert!(announcement.is_none() || leg.fault != crate::Fault::Trunk);
        }
        Ok(())
    }

    /// Runs to the end with no further input, except that timers fire when due and hung-up legs
    /// end.
    fn run_to_end(&mut self) -> CheckResult {
        for _ in 0..1_000 {
            if self.outcome.is_some() {
                return Ok(());
            }
            if self.leg_up && self.hung_up {
                let kind = if self.answered { EndKind::LocalBye } else { EndKind::Cancelled };
                self.feed(Input::Leg(CALLEE, LegInput::Ended(Termination::new(kind))))?;
                continue;
            }
            let next =
                self.armed_timers.iter().min_by_key(|(_, due)| **due).map(|(t, due)| (*t, *due));
            match next {
                Some((timer, due)) => {
                    self.now = self.now.max(due);
                    self.feed(Input::Timer(timer))?;
                }
                // Only a call that was never started has no timer armed.
                None => {
                    prop_assert_eq!(self.dials, 0);
                    self.feed(Input::Start)?;
                }
            }
        }
        prop_assert!(false, "the state machine does not finish: {:?}", self.machine);
        Ok(())
    }
}

/// A delay followed by an event.
#[derive(Debug, Clone)]
enum Step {
    Input {
        after_ms: i64,
        input: Input,
    },
    /// The current play reaches its last content, or its end.
    CurrentPlay {
        after_ms: i64,
        progress: PlayStep,
    },
    /// The next timer fires on time.
    NextTimer,
}

#[derive(Debug, Clone, Copy)]
enum PlayStep {
    Mark,
    Completed,
    Cut,
}

fn plans() -> impl Strategy<Value = Plan> {
    let key = prop::option::of(prop_oneof![
        Just(KeyRule::Any),
        prop::sample::select(vec!['1', '2', '#']).prop_map(KeyRule::One),
    ]);
    let extension = prop::option::weighted(0.2, Just("1,2".to_owned()));
    (0_usize..4, 1_u8..=3, key.clone(), key, any::<bool>(), 1_u8..=4, extension).prop_map(
        |(trunks, times, finish_key, repeat_key, has_finish_voice, max_plays, extension)| Plan {
            trunks,
            times,
            finish_key,
            repeat_key,
            has_finish_voice,
            extension,
            ring_ms: 30_000,
            no_reply_ms: 4_000,
            max_duration_ms: 40_000,
            key_window_ms: 5_000,
            max_plays,
        },
    )
}

fn terminations() -> impl Strategy<Value = Termination> {
    let kind = prop::sample::select(vec![
        EndKind::NoReply,
        EndKind::Cancelled,
        EndKind::CancelledAfterAnswer,
        EndKind::LocalBye,
        EndKind::RemoteBye,
        EndKind::NoCommonMedia,
        EndKind::Unreachable,
        EndKind::ConnectionLost,
        EndKind::SessionExpired,
        EndKind::NoCapacity,
        EndKind::EngineFault,
    ]);
    let code = prop::sample::select(vec![404_u16, 408, 480, 486, 487, 500, 503, 603]);
    let q850 = prop::option::of(prop::sample::select(vec![16_u8, 17, 18, 19]));
    prop_oneof![
        kind.prop_map(Termination::new),
        (code, q850).prop_map(|(code, q850)| Termination { q850, ..Termination::rejected(code) }),
    ]
}

fn inputs() -> impl Strategy<Value = Input> {
    prop_oneof![
        2 => Just(Input::Start),
        2 => Just(Input::Leg(CALLEE, LegInput::Trying)),
        2 => (180_u16..184, any::<bool>())
            .prop_map(|(code, early_media)| Input::Leg(CALLEE, LegInput::Ringing { code, early_media })),
        3 => Just(Input::Leg(CALLEE, LegInput::Answered)),
        6 => prop::sample::select(vec!['1', '2', '#', '9', 'A']).prop_map(|key| Input::Leg(CALLEE, LegInput::Dtmf(key))),
        2 => (0_u32..8, 0_u32..3).prop_map(|(play, mark)| Input::Leg(CALLEE, LegInput::Mark { play, mark })),
        2 => (0_u32..8, any::<bool>())
            .prop_map(|(play, completed)| Input::Leg(CALLEE, LegInput::PlayFinished { play, end: if completed { PlayEnd::Completed } else { PlayEnd::Interrupted } })),
        2 => terminations().prop_map(|end| Input::Leg(CALLEE, LegInput::Ended(end))),
        2 => prop::sample::select(scripts::TIMERS.to_vec()).prop_map(Input::Timer),
        1 => Just(Input::Leg(CALLEE, LegInput::MediaLost { silent_ms: 30_000 })),
        2 => (prop::sample::select(AnnouncementClass::ALL.to_vec()), any::<bool>())
            .prop_map(|(class, hangs_up)| Input::Leg(CALLEE, LegInput::Announcement { class, hangs_up })),
        1 => Just(Input::Cancel),
        1 => Just(Input::Shutdown),
    ]
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let progress = prop::sample::select(vec![
        PlayStep::Mark,
        PlayStep::Mark,
        PlayStep::Completed,
        PlayStep::Completed,
        PlayStep::Completed,
        PlayStep::Cut,
    ]);
    let step = prop_oneof![
        4 => (0_i64..3_000, inputs()).prop_map(|(after_ms, input)| Step::Input { after_ms, input }),
        3 => (0_i64..3_000, progress).prop_map(|(after_ms, progress)| Step::CurrentPlay { after_ms, progress }),
        1 => Just(Step::NextTimer),
    ];
    // Most calls start normally; otherwise few would reach DTMF collection.
    let prefix = prop::sample::select(vec![
        vec![],
        vec![Input::Start],
        vec![Input::Start, Input::Leg(CALLEE, LegInput::Answered)],
        vec![
            Input::Start,
            Input::Leg(CALLEE, LegInput::Trying),
            Input::Leg(CALLEE, LegInput::Answered),
        ],
    ]);
    (prefix, prop::collection::vec(step, 0..60)).prop_map(|(prefix, steps)| {
        let prefix_steps = prefix.into_iter().map(|input| Step::Input { after_ms: 10, input });
        prefix_steps.chain(steps).collect()
    })
}

fn run_steps(observer: &mut Observer, steps: Vec<Step>) -> CheckResult {
    for step in steps {
        match step {
            Step::Input { after_ms, input } => {
                observer.now = observer.now.plus_ms(after_ms);
                observer.feed(input)?;
            }
            Step::CurrentPlay { after_ms, progress } => {
                observer.now = observer.now.plus_ms(after_ms);
                let play = observer.last_play;
                observer.feed(match progress {
                    PlayStep::Mark => {
                        Input::Leg(CALLEE, LegInput::Mark { play, mark: LAST_CONTENT_MARK })
                    }
                    PlayStep::Completed => {
                        Input::Leg(CALLEE, LegInput::PlayFinished { play, end: PlayEnd::Completed })
                    }
                    PlayStep::Cut => Input::Leg(
                        CALLEE,
                        LegInput::PlayFinished { play, end: PlayEnd::Interrupted },
                    ),
                })?;
            }
            Step::NextTimer => {
                let next = observer.armed_timers.iter().min_by_key(|(_, due)| **due);
                if let Some((timer, due)) = next.map(|(timer, due)| (*timer, *due)) {
                    observer.now = observer.now.max(due);
                    observer.feed(Input::Timer(timer))?;
                }
            }
        }
    }
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, ..ProptestConfig::default() })]

    #[test]
    fn every_call_ends_once_and_in_order(plan in plans(), steps in steps()) {
        let mut observer = Observer::new(plan);
        run_steps(&mut observer, steps)?;
        observer.run_to_end()?;
    }

    #[test]
    fn shutdown_ends_every_call_with_its_leg(plan in plans(), steps in steps()) {
        let mut observer = Observer::new(plan);
        run_steps(&mut observer, steps)?;
        observer.feed(Input::Shutdown)?;
        if observer.leg_up {
            prop_assert!(observer.hung_up);
            observer.feed(Input::Leg(CALLEE, LegInput::Ended(Termination::new(EndKind::Cancelled))))?;
        }
        prop_assert!(observer.outcome.is_some());
    }
}
