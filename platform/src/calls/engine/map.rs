//! Converts between the engine's types and the domain's. Every `match` is exhaustive, so a new
//! engine event or command fails to compile until it is mapped here.

use yunling_domain::conversation::{HangUpReason, LegInput, PlayEnd};
use yunling_domain::records::termination::{EndKind, Termination};
use yunling_domain::trunk_health::TrunkObservation;
use yunling_switch_contract as engine;

/// Converts a leg's engine event to a state machine input.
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
                engine::PlayEnd::Interrupted | engine::PlayEnd::LegEnded => PlayEnd::Interrupted,
            };
            LegInput::PlayFinished { play: play.0, end }
        }
        engine::EventKind::PlayMark { play, mark } => LegInput::Mark { play: play.0, mark: *mark },
        engine::EventKind::Dtmf { key, source: _ } => LegInput::Dtmf(*key),
        engine::EventKind::MediaLost { silent_ms } => LegInput::MediaLost { silent_ms: *silent_ms },
        engine::EventKind::Ended { termination: ended, stats: _ } => {
            LegInput::Ended(termination(ended))
        }
        engine::EventKind::Recorded { .. }
        | engine::EventKind::OrphanEnded { .. }
        | engine::EventKind::DialogChanged { .. }
        | engine::EventKind::Held
        | engine::EventKind::Resumed
        | engine::EventKind::Forwarded { .. }
        | engine::EventKind::TransferRequested { .. } => return None,
    })
}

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
            engine::TerminationKind::NoCapacity => EndKind::NoCapacity,
            engine::TerminationKind::EngineFault => EndKind::EngineFault,
        },
        sip_code: ended.sip_code,
        q850: ended.q850,
        text: ended.text.clone(),
        announcement: None,
    }
}

/// Returns what a call's end shows about its trunk's health, or `None` if this node ended the call.
pub(crate) fn trunk_observation_from_call_end(
    ended: &engine::Termination,
) -> Option<TrunkObservation> {
    match ended.retry_after_s {
        Some(retry_after_s) => {
            Some(TrunkObservation::CallRefused { retry_after_s, text: ended.text.clone() })
        }
        None => TrunkObservation::from_call_end(&termination(ended)),
    }
}

/// Converts an engine trunk event to a health observation.
pub(crate) fn trunk_observation(kind: &engine::TrunkEventKind) -> TrunkObservation {
    match kind {
        engine::TrunkEventKind::Registered { expires_s } => {
            TrunkObservation::Registered { expires_s: *expires_s }
        }
        engine::TrunkEventKind::NotRegistered { sip_code, text, retry_ms: _ } => {
            TrunkObservation::NotRegistered { sip_code: *sip_code, text: text.clone() }
        }
        engine::TrunkEventKind::Alive { sip_code: _, round_trip_ms } => {
            TrunkObservation::ProbeAnswered { round_trip_ms: *round_trip_ms }
        }
        engine::TrunkEventKind::ProbeFailed { sip_code, text, failures } => {
            TrunkObservation::ProbeFailed {
                sip_code: *sip_code,
                text: text.clone(),
                count: *failures,
            }
        }
    }
}

pub(crate) fn hang_up_reason(reason: HangUpReason) -> engine::HangUpReason {
    match reason {
        HangUpReason::Normal | HangUpReason::Announcement => engine::HangUpReason::Normal,
        HangUpReason::RingTimeout => engine::HangUpReason::RingTimeout,
        HangUpReason::NoReply => engine::HangUpReason::NoReply,
        HangUpReason::MaxDuration => engine::HangUpReason::MaxDuration,
        HangUpReason::AnsweredElsewhere => engine::HangUpReason::AnsweredElsewhere,
        HangUpReason::Requested | HangUpReason::Blocked | HangUpReason::OutOfFunds => {
            engine::HangUpReason::Requested
        }
        HangUpReason::OtherPartyLeft => engine::HangUpReason::OtherPartyLeft,
        // Signal a normal end: the peer may still have heard everything.
        HangUpReason::MediaLost => engine::HangUpReason::Normal,
        HangUpReason::PlatformFault => engine::HangUpReason::PlatformFault,
    }
}
