//! Why a call, consultation or transfer was not connected, in terms that an agent can act on.

use serde::Serialize;

use crate::announcement::AnnouncementClass;
use crate::centre::presence::Unavailable;
use crate::conversation::{HangUpReason, LegOutcome};
use crate::policy::Rule;
use crate::records::call_cause::CallCause;
use crate::records::call_outcome::{CallOutcome, LastLeg};
use crate::{EndKind, Termination};

/// The call event's `failReason`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum FailReason {
    Busy,
    NoAnswer,
    Declined,
    Unallocated,
    SwitchedOff,
    /// The number is out of credit or barred.
    Suspended,
    Unreachable,
    SignedOut,
    /// No trunk could carry the call.
    NoRoute,
    NoChannel,
    /// The outbound policy refused the number or caller ID.
    Blocked,
    NoAudio,
    AnsweredElsewhere,
    Cancelled,
    Error,
}

impl FailReason {
    /// Explains a leg that ended before it was bridged. `is_on_trunk` is false for a SIP phone or
    /// WebPhone.
    pub fn of_leg(outcome: &LegOutcome, is_on_trunk: bool) -> Self {
        let (termination, has_rung) = (&outcome.termination, outcome.ring_at.is_some());
        // Carriers follow an announcement with an arbitrary status, or let the call ring out.
        let reason = match (termination.announcement, outcome.hung_up) {
            (Some(class), _) => class.into(),
            (None, Some(reason)) => reason.into(),
            (None, None) => Self::of_termination(termination, outcome.cause),
        };
        match reason {
            Self::NoRoute | Self::Unallocated if !is_on_trunk => Self::Unreachable,
            // Many desk phones send 486 for their Reject key.
            Self::Busy if !is_on_trunk && has_rung => Self::Declined,
            reason => reason,
        }
    }

    fn of_termination(termination: &Termination, cause: CallCause) -> Self {
        match termination.kind {
            EndKind::Rejected => Self::of_rejection(termination, cause),
            // The text of a refusal names a policy rule or a limit.
            EndKind::Refused => match Rule::by_name(&termination.text) {
                Some(Rule::TrunkConfigured | Rule::RouteTrunks | Rule::TrunksDown) => Self::NoRoute,
                Some(_) => Self::Blocked,
                None => Self::NoChannel,
            },
            EndKind::NoReply | EndKind::Unreachable | EndKind::ConnectionLost => Self::NoRoute,
            EndKind::NoCapacity => Self::NoChannel,
            EndKind::NoCommonMedia | EndKind::MediaFailed | EndKind::SessionExpired => {
                Self::NoAudio
            }
            EndKind::RemoteBye => Self::Declined,
            EndKind::Cancelled
            | EndKind::CancelledAfterAnswer
            | EndKind::LocalBye
            | EndKind::RemoteCancel => Self::Cancelled,
            EndKind::EngineFault => Self::Error,
        }
    }

    /// Refines the call record's outcome.
    fn of_rejection(&Termination { sip_code, q850, .. }: &Termination, cause: CallCause) -> Self {
        let leg = LastLeg {
            had_party_on_line: false,
            was_dialled: true,
            cause: cause.as_str(),
            sip_code,
            q850,
        };
        match (CallOutcome::from_unanswered(&leg), sip_code) {
            (CallOutcome::Busy, _) => Self::Busy,
            (CallOutcome::NoSuchNumber, _) => Self::Unallocated,
            (CallOutcome::Declined, _) => Self::Declined,
            (CallOutcome::NoAnswer, _) if cause == CallCause::NoAnswer => Self::NoAnswer,
            (CallOutcome::NoAnswer, _) | (_, Some(300..=399)) => Self::Unreachable,
            (_, Some(488 | 606)) => Self::NoAudio,
            (_, Some(401..=403 | 407 | 500..=599)) => Self::NoRoute,
            _ => Self::Error,
        }
    }
}

impl From<AnnouncementClass> for FailReason {
    fn from(class: AnnouncementClass) -> Self {
        match class {
            AnnouncementClass::SwitchedOff => Self::SwitchedOff,
            AnnouncementClass::Nonexistent => Self::Unallocated,
            AnnouncementClass::OutOfCredit | AnnouncementClass::Restricted => Self::Suspended,
            AnnouncementClass::Busy => Self::Busy,
            AnnouncementClass::Unreachable | AnnouncementClass::CallReminder => Self::Unreachable,
            AnnouncementClass::Voicemail => Self::NoAnswer,
        }
    }
}

impl From<HangUpReason> for FailReason {
    fn from(reason: HangUpReason) -> Self {
        match reason {
            HangUpReason::RingTimeout | HangUpReason::Announcement => Self::NoAnswer,
            HangUpReason::NoReply => Self::NoRoute,
            HangUpReason::MediaLost => Self::NoAudio,
            HangUpReason::PlatformFault => Self::Error,
            HangUpReason::Blocked | HangUpReason::OutOfFunds => Self::Blocked,
            HangUpReason::AnsweredElsewhere => Self::AnsweredElsewhere,
            HangUpReason::Normal
            | HangUpReason::MaxDuration
            | HangUpReason::Requested
            | HangUpReason::OtherPartyLeft => Self::Cancelled,
        }
    }
}

impl From<Unavailable> for FailReason {
    fn from(cause: Unavailable) -> Self {
        match cause {
            Unavailable::Unknown => Self::Unallocated,
            Unavailable::SignedOut => Self::SignedOut,
            Unavailable::Paused | Unavailable::Busy => Self::Busy,
            Unavailable::Unreachable | Unavailable::NoCall => Self::Unreachable,
        }
    }
}
