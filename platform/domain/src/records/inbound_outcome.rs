//! What became of an inbound call. A flow's pick-up is not an answer.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::interruption::Interruptions;
use crate::Lang;
use crate::centre::acd::Exit;
use crate::centre::{Name, ScheduleState};
use crate::conversation::{EndedBy, HangUpReason};
use crate::event::EventBody;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum InboundOutcome {
    /// An agent or an outside number talked to the caller.
    Answered,
    /// A flow or a voice agent completed the call.
    SelfService,
    /// The caller hung up in a flow, or made no valid choice.
    IvrAbandoned,
    QueueAbandoned,
    Voicemail,
    /// The caller asked a queue to call back.
    CallBack,
    /// The call came outside business hours.
    Closed,
    /// A queue turned the caller away, or a transfer was not answered.
    Unanswered,
    /// A fault, a routing error or an API request ended the call, or a node's failure ended its
    /// talk for good.
    Failed,
    /// The call was rejected unanswered. It counts towards no total or rate.
    Blocked,
}

impl InboundOutcome {
    pub const ALL: [Self; 10] = [
        Self::Answered,
        Self::SelfService,
        Self::IvrAbandoned,
        Self::QueueAbandoned,
        Self::Voicemail,
        Self::CallBack,
        Self::Closed,
        Self::Unanswered,
        Self::Failed,
        Self::Blocked,
    ];

    /// Returns the name used in the database and the API.
    pub const fn as_str(self) -> &'static str {
        self.into_str()
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|outcome| outcome.as_str() == name)
    }

    /// Whether the customer should be called back.
    pub const fn is_missed(self) -> bool {
        !matches!(self, Self::Answered | Self::SelfService | Self::CallBack | Self::Blocked)
    }

    pub const fn label(self, lang: Lang) -> &'static str {
        let (zh, en) = match self {
            Self::Answered => ("已接听", "Answered"),
            Self::SelfService => ("自助服务", "Self-service"),
            Self::IvrAbandoned => ("IVR 放弃", "Abandoned in IVR"),
            Self::QueueAbandoned => ("排队放弃", "Abandoned in queue"),
            Self::Voicemail => ("已留言", "Left a voicemail"),
            Self::CallBack => ("已预约回呼", "Call-back requested"),
            Self::Closed => ("非工作时间", "Outside hours"),
            Self::Unanswered => ("坐席未接", "No agent answered"),
            Self::Failed => ("系统中断", "Interrupted"),
            Self::Blocked => ("已拦截", "Blocked"),
        };
        match lang {
            Lang::Zh => zh,
            Lang::En => en,
        }
    }
}

/// The facts about an ended call that survive a crash, even if its events do not.
#[derive(Debug, Clone, Copy)]
pub struct InboundEnd<'a> {
    /// Some leg has the role `handler`.
    pub reached_person: bool,
    pub has_recording: bool,
    /// The queue of the caller's leg.
    pub queue: Option<&'a str>,
    pub by: EndedBy,
    pub hangup_reason: &'a str,
}

/// Where an inbound call went.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InboundRoute {
    pub outcome: InboundOutcome,
    /// The last flow and step before a person answered.
    pub last_step: Option<(Name, Name)>,
    /// The time spent in queues.
    pub wait_ms: i64,
}

/// Decides the outcome of an inbound call (docs/reference/cdrs.md, Inbound outcomes).
pub fn classify<'a>(
    end: &InboundEnd<'_>,
    events: impl IntoIterator<Item = &'a EventBody>,
) -> InboundRoute {
    use InboundOutcome as Outcome;

    // The latest event that explains the ending. A goodbye message after it changes nothing.
    let mut latest = None;
    let (mut last_step, mut last_queue, mut wait_ms) = (None, None, 0);
    let (mut is_flow_done, mut is_connected) = (false, false);
    let mut interruptions = Interruptions::default();
    for event in events {
        interruptions.apply(event);
        match event {
            EventBody::Connected { .. } => is_connected = true,
            EventBody::FlowStep { flow, step, is_final, .. } if !is_connected => {
                (last_step, is_flow_done) = (Some((flow.clone(), step.clone())), *is_final);
            }
            EventBody::HoursChecked { state: ScheduleState::Open, .. } => {
                latest.take_if(|outcome| *outcome == Outcome::Closed);
            }
            EventBody::HoursChecked { .. } => latest = Some(Outcome::Closed),
            EventBody::NoValidInput => latest = latest.or(Some(Outcome::IvrAbandoned)),
            EventBody::MenuKey { is_valid: true, .. } => {
                latest
                    .take_if(|outcome| matches!(outcome, Outcome::IvrAbandoned | Outcome::Failed));
            }
            EventBody::StreamStarted { listen_only: false, .. } => {
                latest = Some(Outcome::SelfService);
            }
            EventBody::StreamEnded { failure: Some(_), .. }
                if matches!(latest, None | Some(Outcome::SelfService)) =>
            {
                latest = Some(Outcome::Failed);
            }
            EventBody::AskFailed { .. } | EventBody::RoutingStopped => {
                latest = latest.or(Some(Outcome::Failed));
            }
            EventBody::NotRecorded { .. } | EventBody::VoicemailStarted => {
                latest = latest.or(Some(Outcome::IvrAbandoned));
            }
            EventBody::QueueEntered { queue, .. } => {
                (last_queue, latest) = (Some(&**queue), Some(Outcome::QueueAbandoned));
            }
            EventBody::QueueLeft { queue, exit, wait_ms: visit_ms } => {
                wait_ms += visit_ms;
                latest = match exit {
                    Exit::Answered => Some(Outcome::Answered),
                    Exit::Abandoned => Some(Outcome::QueueAbandoned),
                    Exit::CallBack => Some(Outcome::CallBack),
                    Exit::Closed => Some(Outcome::Closed),
                    Exit::Full | Exit::TimedOut | Exit::NoAgents => Some(Outcome::Unanswered),
                    // The destination decides. A key in the welcome follows no `QueueEntered`.
                    Exit::Key => {
                        last_queue = Some(&**queue);
                        None
                    }
                };
            }
            // Logs from before `Transferring` show a transfer only by its dialling.
            EventBody::Transferring { .. } | EventBody::Dialling { .. }
                if latest != Some(Outcome::QueueAbandoned) =>
            {
                latest = Some(Outcome::Unanswered);
            }
            _ => {}
        }
    }
    let has_caller_left =
        end.by == EndedBy::Caller || end.hangup_reason == HangUpReason::MediaLost.name();
    let is_fault = end.hangup_reason == HangUpReason::PlatformFault.name()
        && !interruptions.was_dropped_at_end();
    let outcome = match latest {
        _ if end.hangup_reason == HangUpReason::Blocked.name() => Outcome::Blocked,
        _ if end.reached_person && interruptions.was_cut_short() => Outcome::Failed,
        _ if end.reached_person => Outcome::Answered,
        // Until a person answers, only a voicemail is recorded.
        _ if end.has_recording => Outcome::Voicemail,
        Some(Outcome::CallBack) => Outcome::CallBack,
        _ if is_fault || interruptions.was_cut_short() => Outcome::Failed,
        // The wait, and with it the event, begins after the queue's welcome message.
        _ if end.queue.is_some() && end.queue != last_queue => Outcome::QueueAbandoned,
        Some(outcome) => outcome,
        None if is_flow_done => Outcome::SelfService,
        None if has_caller_left => Outcome::IvrAbandoned,
        None => Outcome::Failed,
    };
    InboundRoute { outcome, last_step, wait_ms }
}

#[cfg(test)]
mod tests {
    use InboundOutcome as Outcome;

    use super::*;
    use crate::Micros;
    use crate::conversation::PromptKind;
    use crate::event::ConversationEvent;
    use crate::records::interruption::lost_talk_s;

    const HUNG_UP: InboundEnd<'_> = InboundEnd {
        reached_person: false,
        has_recording: false,
        queue: None,
        by: EndedBy::Caller,
        hangup_reason: "normal",
    };

    fn event(word: &str) -> EventBody {
        let left = |exit| EventBody::QueueLeft { queue: "q".into(), exit, wait_ms: 1_500 };
        let hours = |state| EventBody::HoursChecked { schedule: "s".into(), state, day: None };
        match word {
            "open" => hours(ScheduleState::Open),
            "holiday" => hours(ScheduleState::Holiday),
            "key" => EventBody::MenuKey { key: '1', is_valid: true },
            "silence" => EventBody::NoValidInput,
            "queue" => EventBody::QueueEntered { queue: "q".into(), priority: 5 },
            "ring" => EventBody::Dialling { attempt: 0, trunk: 0 },
            "transfer" => EventBody::Transferring { agent: None },
            "abandon" => left(Exit::Abandoned),
            "late" => left(Exit::TimedOut),
            "exit_key" => left(Exit::Key),
            "shut" => left(Exit::Closed),
            "call_back" => left(Exit::CallBack),
            "bot" => EventBody::StreamStarted { stream: String::new(), listen_only: false },
            "error" => EventBody::AskFailed { why: String::new() },
            "talk" => EventBody::Connected { parties: Vec::new() },
            "offer" => EventBody::SurveyOffered,
            "crash" => EventBody::Interrupted,
            "rescued" => EventBody::Rescued { silent_ms: 7_000 },
            "lost" => EventBody::NotRescued { why: "disabled".to_owned() },
            "sorry" => EventBody::VoiceStarted { what: PromptKind::Apology },
            "busy" => EventBody::VoiceStarted { what: PromptKind::AgentsBusy },
            "promise" => EventBody::VoiceStarted { what: PromptKind::CallBackPromised },
            "held" => EventBody::HeldForDatabase { held_ms: 9_000, is_served: true },
            "unserved" => EventBody::HeldForDatabase { held_ms: 9_000, is_served: false },
            step => EventBody::FlowStep {
                flow: "f".into(),
                version: 1,
                step: step.into(),
                is_final: step == "bye",
            },
        }
    }

    fn route(end: InboundEnd<'_>, script: &str) -> InboundRoute {
        classify(&end, &script.split_whitespace().map(event).collect::<Vec<_>>())
    }

    #[test]
    fn every_ending_has_one_outcome() {
        let dropped = InboundEnd { by: EndedBy::Platform, ..HUNG_UP };
        let crashed = InboundEnd { hangup_reason: "platform_fault", ..dropped };
        let queued = InboundEnd { queue: Some("q"), ..HUNG_UP };
        for (end, script, expected) in [
            (HUNG_UP, "open menu key menu", Outcome::IvrAbandoned),
            (dropped, "menu silence bye", Outcome::IvrAbandoned),
            (dropped, "menu silence menu key bye", Outcome::SelfService),
            (HUNG_UP, "menu key bye", Outcome::SelfService),
            (HUNG_UP, "holiday bot", Outcome::SelfService),
            (dropped, "holiday menu silence bye", Outcome::Closed),
            (HUNG_UP, "holiday open menu", Outcome::IvrAbandoned),
            (queued, "queue shut", Outcome::Closed),
            (queued, "bot queue ring abandon", Outcome::QueueAbandoned),
            (queued, "queue late queue abandon", Outcome::QueueAbandoned),
            (queued, "menu key", Outcome::QueueAbandoned),
            (queued, "queue ring late bye", Outcome::Unanswered),
            (dropped, "menu key transfer bye", Outcome::Unanswered),
            (queued, "queue ring exit_key bye", Outcome::SelfService),
            (queued, "queue exit_key transfer", Outcome::Unanswered),
            (queued, "exit_key menu", Outcome::IvrAbandoned),
            (queued, "queue call_back", Outcome::CallBack),
            (InboundEnd { has_recording: true, ..queued }, "queue late bye", Outcome::Voicemail),
            (
                InboundEnd { reached_person: true, ..queued },
                "talk queue abandon",
                Outcome::Answered,
            ),
            (InboundEnd { reached_person: true, ..crashed }, "", Outcome::Answered),
            (InboundEnd { queue: Some("q"), ..crashed }, "", Outcome::Failed),
            (InboundEnd { hangup_reason: "blocked", ..dropped }, "", Outcome::Blocked),
            (dropped, "ask error bye", Outcome::Failed),
            (InboundEnd { by: EndedBy::Api, ..HUNG_UP }, "menu", Outcome::Failed),
        ] {
            assert_eq!(route(end, script).outcome, expected, "{script} {end:?}");
        }
    }

    #[test]
    fn a_failure_makes_a_missed_call_only_if_it_cut_the_call_short() {
        let crashed =
            InboundEnd { by: EndedBy::Platform, hangup_reason: "platform_fault", ..HUNG_UP };
        let talked = InboundEnd { reached_person: true, has_recording: true, ..HUNG_UP };
        let cut_off = InboundEnd { reached_person: true, has_recording: true, ..crashed };
        for (end, script, expected) in [
            (cut_off, "talk crash lost", Outcome::Failed),
            (cut_off, "crash lost", Outcome::Failed),
            (cut_off, "talk queue crash lost abandon", Outcome::Failed),
            (cut_off, "talk offer menu crash lost", Outcome::Answered),
            (cut_off, "talk offer menu queue crash lost", Outcome::Failed),
            (cut_off, "talk bye crash lost", Outcome::Answered),
            (crashed, "offer menu crash lost", Outcome::Failed),
            (crashed, "menu key bye crash lost", Outcome::SelfService),
            (crashed, "queue late busy crash lost", Outcome::Unanswered),
            (crashed, "queue call_back crash lost", Outcome::CallBack),
            (InboundEnd { has_recording: true, ..crashed }, "crash lost", Outcome::Voicemail),
            (talked, "talk crash rescued sorry ring talk", Outcome::Answered),
            (talked, "talk crash rescued", Outcome::Failed),
            (talked, "talk crash rescued sorry queue busy", Outcome::Failed),
            (talked, "talk crash rescued sorry queue promise", Outcome::Answered),
            (talked, "talk crash rescued talk crash rescued", Outcome::Failed),
            (talked, "talk transfer crash rescued sorry", Outcome::Failed),
            (talked, "talk menu crash rescued menu key bye", Outcome::Answered),
            (talked, "talk offer menu crash rescued menu", Outcome::Answered),
            (HUNG_UP, "menu crash rescued menu key bye", Outcome::SelfService),
            (HUNG_UP, "queue crash rescued abandon", Outcome::QueueAbandoned),
            (HUNG_UP, "unserved", Outcome::Failed),
            (HUNG_UP, "held menu key bye", Outcome::SelfService),
        ] {
            assert_eq!(route(end, script).outcome, expected, "{script} {end:?}");
        }
    }

    #[test]
    fn the_wait_for_an_agent_after_a_failure_is_not_talk_time() {
        // Events are a second apart, and the customer leaves at 10 s.
        for (script, expected_s) in [
            ("talk crash rescued sorry talk", 3),
            ("talk crash rescued sorry queue", 9),
            ("talk crash rescued crash rescued talk crash talk", 5),
            ("talk transfer crash rescued sorry talk", 3),
            ("talk crash rescued offer menu crash rescued", 2),
            ("talk offer crash rescued", 0),
            ("queue crash rescued talk", 0),
        ] {
            let events = script.split(' ').zip(0..).map(|(word, seq)| ConversationEvent {
                seq,
                at: Micros(i64::from(seq) * 1_000_000),
                party: None,
                body: event(word),
            });
            let events: Vec<_> = events.collect();
            assert_eq!(lost_talk_s(&events, Micros(10_000_000)), expected_s, "{script}");
        }
    }

    #[test]
    fn waits_add_up_and_steps_after_the_answer_do_not_count() {
        let route = route(HUNG_UP, "menu sales queue late queue late talk survey");
        assert_eq!((route.wait_ms, route.last_step), (3_000, Some(("f".into(), "sales".into()))));
    }
}
