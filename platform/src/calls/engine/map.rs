//! The one place where the engine's words become the domain's, and back. Every `match` is
//! exhaustive: a new event or command of the engine fails to compile here until it has a meaning.

use yunling_domain::conversation::{HangUpWhy, LegInput, PlayEnd};
use yunling_domain::termination::{EndKind, Termination};
use yunling_domain::trunk_health::TrunkFact;
use yunling_switch_contract as engine;

/// What an engine event of a leg means to the machine.
pub(crate) fn leg_input(kind: &engine::EventKind) -> Option<LegInput> {
    Some(match kind {
        engine::EventKind::Trying => LegInput::Trying,
        engine::EventKind::Ringing { code, early_media } => {
            LegInput::Ringing { code: *code, early_media: *early_media }
        }
        engine::EventKind::EarlyAudio => LegInput::EarlyAudio,
        engine::EventKind::EarlyAudioStopped => LegInput::EarlyAudioStopped,
        engine::EventKind::Answered { .. } => LegInput::Answered,
        engine::EventKind::PlayFinished { play, end } => {
            let end = match end {
                engine::PlayEnd::Completed => PlayEnd::Completed,
                engine::PlayEnd::Refused => PlayEnd::Refused,
                engine::PlayEnd::Cut | engine::PlayEnd::LegEnded => PlayEnd::Cut,
            };
            LegInput::PlayFinished { play: play.0, end }
        }
        engine::EventKind::PlayMark { play, mark } => LegInput::Mark { play: play.0, mark: *mark },
        engine::EventKind::Key { key, source: _ } => LegInput::Dtmf(*key),
        engine::EventKind::MediaLost { silent_ms } => LegInput::MediaLost { silent_ms: *silent_ms },
        engine::EventKind::Ended { termination: ended, figures: _ } => {
            LegInput::Ended(termination(ended))
        }
        engine::EventKind::Recorded { .. }
        | engine::EventKind::Reaped { .. }
        | engine::EventKind::Held
        | engine::EventKind::Resumed
        | engine::EventKind::Forwarded { .. }
        | engine::EventKind::TransferRequested { .. } => return None,
    })
}

/// The network's fact in the domain's words.
pub(crate) fn termination(ended: &engine::Termination) -> Termination {
    Termination {
        kind: match ended.kind {
            engine::TerminationKind::Rejected => EndKind::Rejected,
            engine::TerminationKind::NoReply => EndKind::NoReply,
            engine::TerminationKind::Cancelled => EndKind::Cancelled,
            engine::TerminationKind::RemoteCancel => EndKind::RemoteCancel,
            engine::TerminationKind::CancelledAfterAnswer => EndKind::CancelledAfterAnswer,
            engine::TerminationKind::LocalBye => EndKind::LocalBye,
            engine::TerminationKind::RemoteBye => EndKind::RemoteBye,
            engine::TerminationKind::NoCommonMedia => EndKind::NoCommonMedia,
            engine::TerminationKind::MediaFailed => EndKind::MediaFailed,
            engine::TerminationKind::Unreachable => EndKind::Unreachable,
            engine::TerminationKind::ConnectionLost => EndKind::ConnectionLost,
            engine::TerminationKind::SessionExpired => EndKind::SessionExpired,
            engine::TerminationKind::NoRoom => EndKind::NoRoom,
            engine::TerminationKind::EngineFault => EndKind::EngineFault,
        },
        sip_code: ended.sip_code,
        q850: ended.q850,
        text: ended.text.clone(),
    }
}

/// What the end of a call says of its trunk; nothing where we ended it ourselves.
pub(crate) fn end_of_call(ended: &engine::Termination) -> Option<TrunkFact> {
    match ended.retry_after_s {
        Some(retry_after_s) => {
            Some(TrunkFact::CallRefused { retry_after_s, text: ended.text.clone() })
        }
        None => TrunkFact::of_call_end(&termination(ended)),
    }
}

/// What the engine's news of a trunk say of its health.
pub(crate) fn trunk_fact(kind: &engine::TrunkEventKind) -> TrunkFact {
    match kind {
        engine::TrunkEventKind::Registered { expires_s } => {
            TrunkFact::Registered { expires_s: *expires_s }
        }
        engine::TrunkEventKind::NotRegistered { sip_code, text, retry_ms: _ } => {
            TrunkFact::NotRegistered { sip_code: *sip_code, text: text.clone() }
        }
        engine::TrunkEventKind::Alive { sip_code: _, round_trip_ms } => {
            TrunkFact::ProbeAnswered { round_trip_ms: *round_trip_ms }
        }
        engine::TrunkEventKind::Silent { sip_code, text, times } => {
            TrunkFact::ProbeSilent { sip_code: *sip_code, text: text.clone(), times: *times }
        }
    }
}

/// Why the machine hangs up, in the engine's words.
pub(crate) fn hang_up(why: HangUpWhy) -> engine::HangUpWhy {
    match why {
        HangUpWhy::Normal => engine::HangUpWhy::Normal,
        HangUpWhy::RingTimeout => engine::HangUpWhy::RingTimeout,
        HangUpWhy::NoReply => engine::HangUpWhy::NoReply,
        HangUpWhy::MaxDuration => engine::HangUpWhy::MaxDuration,
        HangUpWhy::AnsweredElsewhere => engine::HangUpWhy::AnsweredElsewhere,
        HangUpWhy::Requested => engine::HangUpWhy::Requested,
        HangUpWhy::OtherPartyLeft => engine::HangUpWhy::OtherPartyLeft,
        // In case that it still hears us: all has been said.
        HangUpWhy::MediaLost => engine::HangUpWhy::Normal,
        HangUpWhy::PlatformFault => engine::HangUpWhy::PlatformFault,
    }
}
