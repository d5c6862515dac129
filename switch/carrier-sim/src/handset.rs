//! The called party as a pure state machine, selected by the last two digits of the number or by a
//! `behave` command. It takes the time and the voice activity, and returns the next action.

use crate::announcements::EarlyMedia;
use crate::commands::{Behaviour, RingMode};
use crate::options::ResponseMode;

/// The delay from the INVITE to the start of ringing.
const ROUTING_MS: u64 = 100;
/// The default ringing time before the answer.
const RING_MS: u64 = 1_000;
/// The default duration of early-media ringback. `--answer-after-ms` overrides it.
const EARLY_MEDIA_MS: u64 = 3_000;
/// The minimum speech that counts as a prompt.
const PROMPT_SPEECH_MS: u64 = 1_000;
/// The silence that ends a prompt: longer than any gap between a notice's contents (300 ms), and
/// shorter than the DTMF window (5 s).
const PROMPT_PAUSE_MS: u64 = 1_200;
/// Number 16 hangs up after this much speech.
const HANG_UP_AFTER_SPEECH_MS: u64 = 1_500;
/// Number 16 hangs up after this long even without speech.
const HANG_UP_AFTER_MS: u64 = 5_000;

/// A number's behaviour when it is called.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Scenario {
    NoResponse,
    /// Rings until the caller gives up.
    Rings,
    /// Refuses after `ring_ms`, or without ringing if that is 0.
    Refuses {
        code: u16,
        reason: &'static str,
        ring_ms: u64,
    },
    /// Plays an announcement or music. Refuses with a generic code after `ring_ms`, if given.
    Plays {
        early_media: EarlyMedia,
        ring_ms: Option<u64>,
    },
    Answers(AnswerPlan),
    /// Follows a `behave` command.
    Configured(Behaviour),
}

/// The behaviour of a number that answers.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct AnswerPlan {
    pub(crate) ring_ms: u64,
    /// 183 with SDP and ringback tone instead of 180.
    pub(crate) early_media: bool,
    pub(crate) after_answer: AfterAnswer,
    /// The share of RTP packets lost.
    pub(crate) loss_percent: f32,
}

/// A party's behaviour after answering.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AfterAnswer {
    /// Listens until the caller hangs up.
    Listens,
    /// Presses these keys, one at each pause.
    Presses(&'static str),
    /// Hangs up during the prompt.
    HangsUp,
    /// Greets like an answering machine, beeps, and listens.
    Machine,
}

impl Scenario {
    /// Returns the scenario that `mode` forces on every number, if any.
    pub(crate) fn from_mode(mode: ResponseMode) -> Option<Self> {
        match mode {
            ResponseMode::Answer => None,
            ResponseMode::Silent => Some(Self::NoResponse),
            ResponseMode::Refuse => {
                Some(Self::Refuses { code: 503, reason: "Service Unavailable", ring_ms: 0 })
            }
        }
    }

    /// Returns the scenario for `number`, ignoring non-digits. `ring_ms` overrides the default
    /// ringing times.
    pub(crate) fn for_number(number: &str, ring_ms: Option<u64>) -> Self {
        let digits: Vec<u8> = number.bytes().filter(u8::is_ascii_digit).collect();
        if let Some(early_media) = EarlyMedia::for_number(&digits) {
            return Self::Plays { early_media, ring_ms: early_media.duration_ms() };
        }
        let defaults = AnswerPlan {
            ring_ms: ring_ms.unwrap_or(RING_MS),
            early_media: false,
            after_answer: AfterAnswer::Listens,
            loss_percent: 0.0,
        };
        let refuses = |code, reason, ring_ms| Self::Refuses { code, reason, ring_ms };
        match digits.last_chunk::<2>() {
            Some(b"01") => {
                Self::Answers(AnswerPlan { after_answer: AfterAnswer::Presses("1"), ..defaults })
            }
            Some(b"02") => {
                Self::Answers(AnswerPlan { after_answer: AfterAnswer::Presses("2"), ..defaults })
            }
            Some(b"03") => {
                Self::Answers(AnswerPlan { after_answer: AfterAnswer::Presses("21"), ..defaults })
            }
            Some(b"10") => refuses(486, "Busy Here", 0),
            Some(b"11") => Self::Rings,
            Some(b"12") => refuses(603, "Decline", RING_MS),
            Some(b"13") => refuses(404, "Not Found", 0),
            Some(b"14") => refuses(503, "Service Unavailable", 0),
            Some(b"15") => Self::Answers(AnswerPlan {
                early_media: true,
                ring_ms: ring_ms.unwrap_or(EARLY_MEDIA_MS),
                ..defaults
            }),
            Some(b"16") => {
                Self::Answers(AnswerPlan { after_answer: AfterAnswer::HangsUp, ..defaults })
            }
            Some(b"17") => {
                Self::Answers(AnswerPlan { after_answer: AfterAnswer::Machine, ..defaults })
            }
            Some(b"18") => Self::Answers(AnswerPlan { ring_ms: 8_000, ..defaults }),
            Some(b"19") => Self::NoResponse,
            Some(b"20") => Self::Answers(AnswerPlan { loss_percent: 5.0, ..defaults }),
            _ => Self::Answers(defaults),
        }
    }
}

/// The speech and silence received.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct VoiceActivity {
    /// Speech since the answer or the last key.
    pub(crate) speech_ms: u64,
    /// Silence since the last sound.
    pub(crate) silence_ms: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Action {
    /// Send this provisional response.
    Ring(RingMode),
    /// Send this final response.
    Refuse { code: u16, reason: &'static str },
    /// Send 200, then a machine's greeting or a person's hello.
    Answer { machine: bool },
    /// Press a key and reset the voice activity.
    Press(char),
    /// Send BYE.
    HangUp,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    Arrived,
    Ringing {
        since_ms: u64,
    },
    Talking {
        since_ms: u64,
        keys_pressed: usize,
        last_key_ms: u64,
    },
    /// The handset takes no further action by itself.
    Done,
}

/// One called party.
#[derive(Debug, Clone)]
pub(crate) struct Handset {
    scenario: Scenario,
    press_after_ms: Option<u64>,
    stage: Stage,
}

impl Handset {
    pub(crate) fn new(scenario: Scenario, press_after_ms: Option<u64>) -> Self {
        Self { scenario, press_after_ms, stage: Stage::Arrived }
    }

    pub(crate) fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Stops all further actions.
    pub(crate) fn stop(&mut self) {
        self.stage = Stage::Done;
    }

    /// Returns the next action due at `at_ms` since the INVITE. Call again until it returns `None`.
    pub(crate) fn poll(&mut self, at_ms: u64, activity: VoiceActivity) -> Option<Action> {
        match self.stage {
            Stage::Arrived => self.poll_arrived(at_ms),
            Stage::Ringing { since_ms } => self.poll_ringing(at_ms, at_ms.saturating_sub(since_ms)),
            Stage::Talking { since_ms, keys_pressed, last_key_ms } => {
                self.poll_talking(at_ms, since_ms, keys_pressed, last_key_ms, activity)
            }
            Stage::Done => None,
        }
    }

    fn poll_arrived(&mut self, at_ms: u64) -> Option<Action> {
        if at_ms < ROUTING_MS {
            return None;
        }
        match self.scenario {
            Scenario::NoResponse => {
                self.stage = Stage::Done;
                None
            }
            Scenario::Refuses { code, reason, ring_ms: 0 } => {
                self.stage = Stage::Done;
                Some(Action::Refuse { code, reason })
            }
            Scenario::Rings
            | Scenario::Refuses { .. }
            | Scenario::Plays { .. }
            | Scenario::Answers(_)
            | Scenario::Configured(_) => {
                self.stage = Stage::Ringing { since_ms: at_ms };
                match self.ring_mode() {
                    RingMode::Nothing => None,
                    ring_mode => Some(Action::Ring(ring_mode)),
                }
            }
        }
    }

    fn ring_mode(&self) -> RingMode {
        match self.scenario {
            Scenario::Configured(behaviour) => behaviour.ring,
            Scenario::Answers(plan) if plan.early_media => RingMode::EarlyMedia,
            Scenario::Plays { .. } => RingMode::EarlyMedia,
            _ => RingMode::Ringing,
        }
    }

    /// Marks the call as answered.
    pub(crate) fn pick_up(&mut self, at_ms: u64) {
        self.stage = Stage::Talking { since_ms: at_ms, keys_pressed: 0, last_key_ms: at_ms };
    }

    fn poll_ringing(&mut self, at_ms: u64, rung_ms: u64) -> Option<Action> {
        match self.scenario {
            Scenario::Refuses { code, reason, ring_ms } if rung_ms >= ring_ms => {
                self.stage = Stage::Done;
                Some(Action::Refuse { code, reason })
            }
            Scenario::Plays { ring_ms: Some(ring_ms), .. } if rung_ms >= ring_ms => {
                self.stage = Stage::Done;
                Some(Action::Refuse { code: 480, reason: "Temporarily Unavailable" })
            }
            Scenario::Answers(plan) if rung_ms >= plan.ring_ms => {
                self.pick_up(at_ms);
                Some(Action::Answer { machine: plan.after_answer == AfterAnswer::Machine })
            }
            Scenario::Configured(behaviour)
                if behaviour.ring_ms.is_some_and(|ms| rung_ms >= ms) =>
            {
                self.pick_up(at_ms);
                Some(Action::Answer { machine: false })
            }
            _ => None,
        }
    }

    fn poll_talking(
        &mut self,
        at_ms: u64,
        since_ms: u64,
        keys_pressed: usize,
        last_key_ms: u64,
        activity: VoiceActivity,
    ) -> Option<Action> {
        let Scenario::Answers(plan) = self.scenario else {
            return None;
        };
        match plan.after_answer {
            AfterAnswer::Listens | AfterAnswer::Machine => None,
            AfterAnswer::Presses(keys) => {
                let key = keys.chars().nth(keys_pressed)?;
                let due = match self.press_after_ms {
                    Some(wait_ms) => at_ms >= last_key_ms + wait_ms,
                    None => {
                        activity.speech_ms >= PROMPT_SPEECH_MS
                            && activity.silence_ms >= PROMPT_PAUSE_MS
                    }
                };
                due.then(|| {
                    self.stage = Stage::Talking {
                        since_ms,
                        keys_pressed: keys_pressed + 1,
                        last_key_ms: at_ms,
                    };
                    Action::Press(key)
                })
            }
            AfterAnswer::HangsUp => {
                let due = activity.speech_ms >= HANG_UP_AFTER_SPEECH_MS
                    || at_ms >= since_ms + HANG_UP_AFTER_MS;
                due.then(|| {
                    self.stage = Stage::Done;
                    Action::HangUp
                })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Simulates a call in 20 ms steps and returns the actions with their times. `speech` lists the
    /// spans in which the platform speaks, in milliseconds since the answer.
    fn simulate(
        number: &str,
        ring_ms: Option<u64>,
        press_after_ms: Option<u64>,
        speech: &[(u64, u64)],
    ) -> Vec<(u64, Action)> {
        let mut handset = Handset::new(Scenario::for_number(number, ring_ms), press_after_ms);
        let (mut answered_ms, mut activity, mut actions) =
            (None, VoiceActivity::default(), Vec::new());
        for at_ms in (0..30_000).step_by(20) {
            if let Some(answered_ms) = answered_ms {
                let connected_ms = at_ms - answered_ms;
                if speech.iter().any(|&(from, to)| (from..to).contains(&connected_ms)) {
                    activity.speech_ms += 20;
                    activity.silence_ms = 0;
                } else {
                    activity.silence_ms += 20;
                }
            }
            while let Some(action) = handset.poll(at_ms, activity) {
                match action {
                    Action::Answer { .. } => answered_ms = Some(at_ms),
                    Action::Press(_) => activity = VoiceActivity::default(),
                    _ => {}
                }
                actions.push((at_ms, action));
            }
        }
        actions
    }

    #[test]
    fn each_number_behaves_as_documented() {
        use Action::{Answer, HangUp, Press, Refuse, Ring};
        const EARLY_MEDIA: Action = Ring(RingMode::EarlyMedia);
        const RINGING: Action = Ring(RingMode::Ringing);
        const ANSWER: Action = Answer { machine: false };
        // A prompt of 3 s, then after 300 ms another of 2 s; a replay of it from 10 s on.
        let speech = [(200, 3_200), (3_500, 5_500), (10_000, 15_000)];
        let refuse = |code, reason| Refuse { code, reason };
        let cases: [(&str, Vec<(u64, Action)>); 16] = [
            ("13800138000", vec![(100, RINGING), (1_100, ANSWER)]),
            ("13800138001", vec![(100, RINGING), (1_100, ANSWER), (7_780, Press('1'))]),
            ("13800138002", vec![(100, RINGING), (1_100, ANSWER), (7_780, Press('2'))]),
            (
                "13800138003",
                vec![(100, RINGING), (1_100, ANSWER), (7_780, Press('2')), (17_280, Press('1'))],
            ),
            ("13800138010", vec![(100, refuse(486, "Busy Here"))]),
            ("13800138011", vec![(100, RINGING)]),
            ("13800138012", vec![(100, RINGING), (1_100, refuse(603, "Decline"))]),
            ("13800138013", vec![(100, refuse(404, "Not Found"))]),
            ("13800138014", vec![(100, refuse(503, "Service Unavailable"))]),
            ("13800138015", vec![(100, EARLY_MEDIA), (3_100, ANSWER)]),
            ("13800138016", vec![(100, RINGING), (1_100, ANSWER), (2_780, HangUp)]),
            ("13800138017", vec![(100, RINGING), (1_100, Answer { machine: true })]),
            ("13800138018", vec![(100, RINGING), (8_100, ANSWER)]),
            ("13800138019", vec![]),
            ("13800138020", vec![(100, RINGING), (1_100, ANSWER)]),
            ("+86 138-0013-8099", vec![(100, RINGING), (1_100, ANSWER)]),
        ];
        for (number, expected) in cases {
            assert_eq!(simulate(number, None, None, &speech), expected, "{number}");
        }
    }

    #[test]
    fn announcements_end_with_a_generic_code_or_none() {
        let actions = |number| -> Vec<_> {
            simulate(number, Some(0), None, &[]).into_iter().map(|(_, action)| action).collect()
        };
        let early_media = Action::Ring(RingMode::EarlyMedia);
        let refuse = Action::Refuse { code: 480, reason: "Temporarily Unavailable" };
        for number in ["13800140031", "+8613800140038", "13800140052"] {
            assert_eq!(actions(number), [early_media, refuse], "{number}");
        }
        for number in ["13800140041", "13800140050"] {
            assert_eq!(actions(number), [early_media], "{number}");
        }
        for number in ["13800138031", "13800140030", "13800140039", "31"] {
            assert_eq!(actions(number), actions("00"), "{number}");
        }
    }

    #[test]
    fn ringing_and_pressing_can_be_timed() {
        let times =
            |actions: Vec<(u64, Action)>| actions.iter().map(|(at, _)| *at).collect::<Vec<_>>();
        type Case<'a> = (&'a str, Option<u64>, Option<u64>, &'a [u64]);
        let cases: [Case; 5] = [
            ("00", Some(0), None, &[100, 100]),
            ("15", Some(400), None, &[100, 500]),
            ("18", Some(0), None, &[100, 8_100]),
            ("12", Some(0), None, &[100, 1_100]),
            ("03", Some(0), Some(2_000), &[100, 100, 2_100, 4_100]),
        ];
        for (number, ring_ms, press_after_ms, expected) in cases {
            assert_eq!(times(simulate(number, ring_ms, press_after_ms, &[])), expected, "{number}");
        }
    }

    #[test]
    fn short_speech_or_a_short_gap_triggers_no_key() {
        assert_eq!(simulate("01", Some(0), None, &[(0, 500)]).len(), 2, "half a second of speech");
        assert_eq!(
            simulate("01", Some(0), None, &[(0, 2_000), (3_100, 30_000)]).len(),
            2,
            "a gap of 1.1 s"
        );
        assert_eq!(simulate("16", Some(0), None, &[]).last(), Some(&(5_100, Action::HangUp)));
    }

    #[test]
    fn only_number_20_loses_packets() {
        let loss = |number| match Scenario::for_number(number, None) {
            Scenario::Answers(plan) => plan.loss_percent,
            _ => f32::NAN,
        };
        assert_eq!(
            (loss("13800138020"), loss("13800138000"), loss("7"), loss("")),
            (5.0, 0.0, 0.0, 0.0)
        );
    }

    #[test]
    fn a_number_follows_its_configured_behaviour() {
        let manual_answer = Behaviour { ring: RingMode::Progress, ..Behaviour::default() };
        let actions_of = |behaviour: Behaviour| {
            let mut handset = Handset::new(Scenario::Configured(behaviour), None);
            let actions = (0..5_000).step_by(20).filter_map(|at_ms| {
                handset.poll(at_ms, VoiceActivity::default()).map(|action| (at_ms, action))
            });
            actions.collect::<Vec<_>>()
        };
        assert_eq!(actions_of(manual_answer), [(100, Action::Ring(RingMode::Progress))]);
        let no_ringing = Behaviour { ring: RingMode::Nothing, ring_ms: Some(400), ..manual_answer };
        assert_eq!(actions_of(no_ringing), [(500, Action::Answer { machine: false })]);
        let mut handset = Handset::new(Scenario::Configured(manual_answer), None);
        handset.pick_up(200);
        assert_eq!(
            handset.poll(300, VoiceActivity::default()),
            None,
            "ringing stops after pick-up"
        );
    }

    #[test]
    fn a_stopped_handset_takes_no_action() {
        let mut handset = Handset::new(Scenario::for_number("00", None), None);
        handset.stop();
        assert_eq!(handset.poll(60_000, VoiceActivity::default()), None);
    }
}
