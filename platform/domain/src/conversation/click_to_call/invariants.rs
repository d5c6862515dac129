//! Invariants under any interleaving of answers, hang-ups, commands and losses, including late,
//! repeated and unrelated inputs.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use proptest::test_runner::TestCaseError;

use super::*;
use crate::announcement::AnnouncementClass;
use crate::conversation::*;
use crate::{EndKind, Micros, Termination};

/// Checks a conversation from its inputs and outputs alone.
struct Observer {
    plan: Plan,
    machine: Conversation,
    now: Micros,
    armed_timers: BTreeMap<Timer, Micros>,
    legs: BTreeMap<Party, ObservedLeg>,
    /// A cancel or shutdown has been requested.
    end_requested: bool,
    recording: Option<bool>,
    outcome: Option<Outcome>,
}

#[derive(Debug, Default)]
struct ObservedLeg {
    /// The engine has a leg for this party.
    is_live: bool,
    dials: u8,
    hung_up: bool,
    reached: bool,
    is_up: bool,
    last_play: u32,
    audio_sources: Vec<Party>,
    statuses: Vec<CallStatus>,
}

type CheckResult = Result<(), TestCaseError>;

impl Observer {
    fn new(plan: Plan) -> Self {
        Self {
            machine: Conversation::click_to_call(plan.clone()),
            plan,
            now: Micros(0),
            armed_timers: BTreeMap::new(),
            legs: BTreeMap::new(),
            end_requested: false,
            recording: None,
            outcome: None,
        }
    }

    fn feed(&mut self, input: Input) -> CheckResult {
        let was_finished = self.outcome.is_some();
        self.observe_input(&input);
        let outputs = self.machine.handle(self.now, input.clone());
        if was_finished {
            let quiet = outputs.iter().all(|output| matches!(output, Output::NotAdded(_)));
            prop_assert!(quiet, "unexpected outputs after Finished: {outputs:?}");
            return Ok(());
        }
        let add_replies = outputs
            .iter()
            .filter(|output| matches!(output, Output::Added(_) | Output::NotAdded(_)))
            .count();
        prop_assert_eq!(add_replies, usize::from(matches!(input, Input::Add(_))));
        for output in outputs {
            prop_assert!(self.outcome.is_none(), "{output:?} after Finished");
            self.check(output)?;
        }
        let live = self.legs.values().filter(|leg| leg.is_live && !leg.hung_up).count();
        prop_assert!(live <= 3, "{live} parties");
        prop_assert_eq!(self.machine.is_finished(), self.outcome.is_some());
        Ok(())
    }

    /// Updates the observed state from an input.
    fn observe_input(&mut self, input: &Input) {
        match input {
            Input::Leg(party, input) => {
                let Some(leg) = self.legs.get_mut(party).filter(|leg| leg.is_live) else { return };
                match input {
                    LegInput::Ringing { .. } => leg.reached = true,
                    LegInput::Answered => {
                        leg.reached = true;
                        leg.is_up |= !leg.hung_up;
                    }
                    LegInput::Ended(_) => (leg.is_live, leg.is_up) = (false, false),
                    _ => {}
                }
            }
            // The machine accepts a timer that fires a millisecond early.
            Input::Timer(timer)
                if self.armed_timers.get(timer).is_some_and(|due| due.ms_since(self.now) <= 1) =>
            {
                self.armed_timers.remove(timer);
            }
            Input::Cancel | Input::Shutdown => self.end_requested = true,
            _ => {}
        }
    }

    fn check(&mut self, output: Output) -> CheckResult {
        match output {
            Output::Centre(effect) => panic!("unexpected {effect:?}"),
            Output::Dial { party, attempt } => {
                let leg = self.legs.entry(party).or_default();
                prop_assert!(!self.end_requested, "{party} dialled after the end was requested");
                prop_assert!(!leg.is_live, "{party} dialled while it is live");
                prop_assert!(!leg.reached, "{party} dialled after it was reached");
                prop_assert_eq!(attempt, leg.dials);
                (leg.is_live, leg.hung_up) = (true, false);
                leg.dials += 1;
            }
            Output::Play { party, play, kind } => {
                let leg = self.answered_leg(party)?;
                prop_assert_eq!(play, leg.last_play + 1);
                leg.last_play = play;
                prop_assert!(kind != PromptKind::LastMinute);
            }
            Output::StopPlay { party, play } => {
                prop_assert_eq!(play, self.answered_leg(party)?.last_play)
            }
            Output::Announce { party, .. } => {
                self.answered_leg(party)?;
            }
            Output::SetAudioSources { party, sources: to } => {
                let leg = self.legs.entry(party).or_default();
                prop_assert!(leg.is_live && leg.audio_sources != to);
                leg.audio_sources = to;
            }
            Output::AwaitDtmf { .. } | Output::SendDtmf { .. } => {
                prop_assert!(false, "unexpected DTMF output: DTMF passes directly between the legs")
            }
            Output::StartRecording => {
                prop_assert_eq!(self.recording, None);
                self.recording = Some(true);
            }
            Output::StopRecording => {
                prop_assert_eq!(self.recording, Some(true));
                self.recording = Some(false);
            }
            Output::HangUp { party, .. } => {
                let leg = self.legs.entry(party).or_default();
                prop_assert!(
                    leg.is_live && !leg.hung_up,
                    "{party} hung up twice or while not live"
                );
                (leg.hung_up, leg.is_up) = (true, false);
            }
            Output::Arm { timer, after_ms } => {
                self.armed_timers.insert(timer, self.now.plus_ms(i64::from(after_ms)));
            }
            Output::Disarm(timer) => {
                prop_assert!(self.armed_timers.remove(&timer).is_some(), "{timer:?} was not armed");
            }
            Output::Status { party, status, cause, hangup_reason } => {
                prop_assert_eq!(cause.is_some(), status == CallStatus::Completed);
                prop_assert_eq!(hangup_reason.is_some(), status == CallStatus::Completed);
                let leg = self.legs.entry(party).or_default();
                prop_assert!(leg.statuses.last() < Some(&status), "{:?} {status:?}", leg.statuses);
                leg.statuses.push(status);
            }
            Output::Event(Some(party), EventBody::TrunkFailed { .. }) => {
                let leg = self.legs.entry(party).or_default();
                prop_assert!(!leg.is_live && !leg.reached);
            }
            Output::Event(Some(party), EventBody::AnswerCrossedCancel) => {
                prop_assert!(!self.legs.entry(party).or_default().is_up);
            }
            Output::Event(party, event) => self.check_connection(party, &event)?,
            Output::Added(party) => {
                prop_assert_eq!(usize::from(party.0), self.legs.len());
            }
            Output::NotAdded(_) => {}
            Output::Finished(outcome) => self.check_outcome(outcome)?,
        }
        Ok(())
    }

    fn answered_leg(&mut self, party: Party) -> Result<&mut ObservedLeg, TestCaseError> {
        let leg = self.legs.entry(party).or_default();
        prop_assert!(leg.is_up, "audio played to {party}, which is not up");
        Ok(leg)
    }

    fn check_connection(&mut self, party: Option<Party>, event: &EventBody) -> CheckResult {
        let (listeners, speakers) = match (party, event) {
            (_, EventBody::Unbridged) => (Vec::new(), Vec::new()),
            (Some(from), EventBody::EarlyAudio { heard_by }) => {
                prop_assert!(self.legs[&from].is_live && !self.legs[&from].is_up);
                (vec![*heard_by], vec![from])
            }
            (_, EventBody::Connected { parties }) => {
                prop_assert!(
                    (2..=3).contains(&parties.len()),
                    "expected 2 or 3 connected parties: {parties:?}"
                );
                (parties.clone(), parties.clone())
            }
            _ => return Ok(()),
        };
        for party in &listeners {
            self.answered_leg(*party)?;
        }
        for (party, leg) in self.legs.iter().filter(|(_, leg)| leg.is_live) {
            let heard =
                speakers.iter().filter(|other| *other != party && listeners.contains(party));
            prop_assert!(leg.audio_sources.iter().eq(heard), "{party} after {event:?}: {leg:?}");
        }
        Ok(())
    }

    fn check_outcome(&mut self, outcome: Outcome) -> CheckResult {
        prop_assert!(self.armed_timers.is_empty(), "timers still armed: {:?}", self.armed_timers);
        prop_assert!(self.recording != Some(true), "the recording was not stopped");
        let parties: BTreeSet<Party> = outcome.legs.iter().map(|leg| leg.party).collect();
        let dialled = self.legs.iter().filter(|(_, leg)| leg.dials > 0).map(|(party, _)| *party);
        prop_assert_eq!(parties, dialled.collect::<BTreeSet<_>>());
        for leg in &outcome.legs {
            let observed = &self.legs[&leg.party];
            prop_assert!(!observed.is_live, "{} is still live", leg.party);
            prop_assert_eq!(observed.statuses.last(), Some(&CallStatus::Completed));
            prop_assert_eq!(
                observed.statuses.contains(&CallStatus::Answered),
                leg.answered_at.is_some()
            );
            prop_assert_eq!(
                observed.statuses.contains(&CallStatus::Ringing),
                leg.ring_at.is_some()
            );
            prop_assert!(leg.started_at <= leg.ended_at);
        }
        let Summary::MultiLeg { ending, .. } = outcome.summary else { panic!("{outcome:?}") };
        let bye_type = ending.bye_type;
        let answered = |party: Party| {
            outcome.legs.iter().any(|leg| leg.party == party && leg.answered_at.is_some())
        };
        let expected = match (answered(Party::CALLER), answered(Party::CALLEE)) {
            (false, _) => bye_type == ByeType::CallerNotAnswered,
            (true, false) => {
                matches!(bye_type, ByeType::CallerLeftEarly | ByeType::CalleeNotAnswered)
            }
            (true, true) => bye_type.number() >= 3,
        };
        prop_assert!(expected, "{bye_type:?} of {:?}", outcome.legs);
        let hit_time_limit = bye_type == ByeType::TimeLimit;
        let was_cut_off =
            outcome.legs.iter().any(|leg| leg.hung_up == Some(HangUpReason::OutOfFunds));
        prop_assert!(!hit_time_limit || self.plan.max_duration_s.is_some() || was_cut_off);
        self.outcome = Some(outcome);
        Ok(())
    }

    /// Ends every leg as the engine would report it, and checks that the conversation finishes.
    fn end_all_legs(&mut self) -> CheckResult {
        self.feed(Input::Cancel)?;
        for _ in 0..8 {
            let live: Vec<_> =
                self.legs.iter().filter(|(_, leg)| leg.is_live).map(|(party, _)| *party).collect();
            for party in live {
                // A confirmed CANCEL would allow failover from an unresponsive trunk, if the call
                // were still wanted.
                let confirmed =
                    Termination { sip_code: Some(487), ..Termination::new(EndKind::Cancelled) };
                self.feed(Input::Leg(party, LegInput::Ended(confirmed)))?;
            }
        }
        prop_assert!(self.outcome.is_some(), "the conversation never finished: {:?}", self.machine);
        Ok(())
    }
}

fn options() -> impl Strategy<Value = DialOptions> {
    (1..=3_usize).prop_map(|trunks| DialOptions { trunks, ring_ms: 60_000, no_reply_ms: 4_000 })
}

fn voices() -> impl Strategy<Value = ClickToCallPrompts> {
    (any::<bool>(), any::<bool>(), any::<bool>(), any::<bool>()).prop_map(
        |(greets, custom, caller_voice, callee_voice)| {
            let ringback = if custom { Ringback::Custom } else { Ringback::PassThrough };
            ClickToCallPrompts { greets, ringback, caller_voice, callee_voice }
        },
    )
}

fn record() -> impl Strategy<Value = RecordMode> {
    prop::sample::select(vec![RecordMode::Off, RecordMode::FromRinging, RecordMode::FromAnswer])
}

fn plans() -> impl Strategy<Value = Plan> {
    let max = prop::option::of(prop::sample::select(vec![30_u32, 60, 61, 3_600]));
    (options(), options(), voices(), record(), max).prop_map(
        |(caller, callee, voices, record, max_duration_s)| Plan {
            caller,
            callee,
            voices,
            record,
            max_duration_s,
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
        EndKind::Unreachable,
        EndKind::ConnectionLost,
        EndKind::Refused,
        EndKind::NoCapacity,
        EndKind::EngineFault,
    ]);
    let code = prop::sample::select(vec![404_u16, 408, 480, 486, 487, 503, 603]);
    prop_oneof![kind.prop_map(Termination::new), code.prop_map(Termination::rejected)]
}

/// Leg inputs, weighted towards the common ones so that conversations make progress.
fn leg_inputs() -> impl Strategy<Value = LegInput> {
    prop_oneof![
        1 => prop::sample::select(vec![LegInput::WaitingForChannel, LegInput::InviteSent, LegInput::Trying]),
        3 => any::<bool>().prop_map(|early_media| LegInput::Ringing { code: 180, early_media }),
        2 => Just(LegInput::EarlyAudio),
        1 => Just(LegInput::EarlyAudioStopped),
        1 => any::<bool>().prop_map(|hangs_up| LegInput::Announcement { class: AnnouncementClass::Busy, hangs_up }),
        6 => Just(LegInput::Answered),
        6 => (1..6_u32).prop_map(|play| LegInput::PlayFinished { play, end: PlayEnd::Completed }),
        2 => terminations().prop_map(LegInput::Ended),
        1 => Just(LegInput::MediaLost { silent_ms: 30_000 }),
        1 => (1..=3_usize).prop_map(|trunks| LegInput::Routed { trunks }),
    ]
}

fn timers() -> impl Strategy<Value = Timer> {
    prop_oneof![
        (0..5_u16).prop_map(|party| Timer::NoReply(Party(party))),
        (0..5_u16).prop_map(|party| Timer::Ring(Party(party))),
        (0..5_u16).prop_map(|party| Timer::EarlyAudio(Party(party))),
        Just(Timer::LastMinute),
        Just(Timer::MaxDuration),
    ]
}

fn inputs() -> impl Strategy<Value = Input> {
    let add_calls = (options(), voices(), record())
        .prop_map(|(options, voices, record)| Input::Add(AddCallPlan { options, voices, record }));
    prop_oneof![
        40 => (0..5_u16, leg_inputs()).prop_map(|(party, input)| Input::Leg(Party(party), input)),
        10 => timers().prop_map(Input::Timer),
        4 => add_calls,
        1 => (0..5_u16).prop_map(|party| Input::OutOfFunds(Party(party))),
        1 => prop::sample::select(vec![Input::Cancel, Input::Shutdown, Input::Start]),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn any_input_sequence_holds_the_invariants_and_ends(
        plan in plans(),
        steps in prop::collection::vec((0..20_000_i64, inputs()), 1..60),
    ) {
        let mut observer = Observer::new(plan);
        observer.feed(Input::Start)?;
        for (pause_ms, input) in steps {
            observer.now = observer.now.plus_ms(pause_ms);
            observer.feed(input)?;
        }
        observer.end_all_legs()?;
    }
}
