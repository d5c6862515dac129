//! Maps a termination to its published cause and fault, and decides on trunk failover
//! (docs/spec/RESOLUTIONS.md, "Why a leg failed").

use serde::{Deserialize, Serialize};

use crate::Fault;
use crate::conversation::HangUpReason;
use crate::records::termination::{EndKind, Termination};

/// The published `callCause` or `cause`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CallCause {
    /// Busy, rejected, cancelled, no reply, or any other failure.
    Failed,
    /// The network reported no answer.
    NoAnswer,
    /// Our own ring timer expired.
    TimeOut,
    /// The call was answered and has ended.
    Completed,
}

impl CallCause {
    /// Returns the published value.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Failed => "failed",
            Self::NoAnswer => "no-answer",
            Self::TimeOut => "time-out",
            Self::Completed => "completed",
        }
    }

    /// Returns the `reason` of a notice or captcha result callback: `None` if answered, 1 if not
    /// answered, otherwise 2 (RESOLUTIONS, result callback).
    pub const fn reason(self) -> Option<u8> {
        match self {
            Self::Completed => None,
            Self::NoAnswer | Self::TimeOut => Some(1),
            Self::Failed => Some(2),
        }
    }
}

/// A leg's history before its termination.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LegDetails {
    /// An 18x arrived, so the callee's phone may have rung.
    pub saw_18x: bool,
    /// The leg was answered. A 200 that crossed our CANCEL does not count.
    pub answered: bool,
    /// The reason for our first hang-up request, if any.
    pub hang_up_reason: Option<HangUpReason>,
}

/// The classification of a leg's termination.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Classification {
    pub call_cause: CallCause,
    pub fault: Fault,
}

/// Classifies a termination in the order of RESOLUTIONS: our own ring timer, our own CANCEL, Q.850,
/// 480, 408 or 487 after an 18x, everything else.
pub fn classify(termination: &Termination, leg: &LegDetails) -> Classification {
    if leg.answered {
        return Classification {
            call_cause: CallCause::Completed,
            fault: fault_after_answer(termination, leg),
        };
    }
    let (call_cause, fault) = match leg.hang_up_reason {
        Some(HangUpReason::RingTimeout) => (CallCause::TimeOut, Fault::Callee),
        // Left alone, the call would have rung out.
        Some(HangUpReason::Announcement) => (CallCause::NoAnswer, Fault::Callee),
        Some(HangUpReason::NoReply) => (CallCause::Failed, Fault::Trunk),
        Some(HangUpReason::PlatformFault) => (CallCause::Failed, Fault::Platform),
        Some(HangUpReason::OutOfFunds) => (CallCause::Failed, Fault::TenantConfiguration),
        Some(_) => (CallCause::Failed, Fault::Client),
        None => classify_unrequested(termination, leg.saw_18x),
    };
    // A trunk that announces the callee's state has worked, whatever status follows.
    let is_explained = fault == Fault::Trunk && termination.announcement.is_some();
    Classification { call_cause, fault: if is_explained { Fault::Callee } else { fault } }
}

/// Whether the next trunk may be dialled: only on 5xx, 408 or no reply, and before any 18x or
/// answer, so that the callee is not rung twice (RESOLUTIONS, failover). An unreachable trunk
/// counts as no reply. A leg that we ended for any other reason is not retried.
///
/// A trunk whose first reply arrives late has accepted the call. Failover then requires it to
/// confirm the end (487, or a failure that allows failover anyway), because until then the phone
/// may be about to ring.
pub fn may_fail_over(termination: &Termination, leg: &LegDetails) -> bool {
    if leg.saw_18x || leg.answered || termination.announcement.is_some() {
        return false;
    }
    let gave_up_on_silence = match leg.hang_up_reason {
        None => false,
        Some(HangUpReason::NoReply) => true,
        Some(_) => return false,
    };
    match termination.kind {
        EndKind::NoReply | EndKind::Unreachable => true,
        EndKind::Rejected => matches!(termination.sip_code, Some(408 | 500..=599)),
        EndKind::Cancelled => {
            gave_up_on_silence && matches!(termination.sip_code, Some(408 | 487 | 500..=599))
        }
        EndKind::CancelledAfterAnswer
        | EndKind::LocalBye
        | EndKind::RemoteBye
        | EndKind::RemoteCancel
        | EndKind::NoCommonMedia
        | EndKind::MediaFailed
        | EndKind::ConnectionLost
        | EndKind::SessionExpired
        | EndKind::Refused
        | EndKind::NoCapacity
        | EndKind::EngineFault => false,
    }
}

/// Classifies a failure that did not follow our own hang-up.
fn classify_unrequested(termination: &Termination, saw_18x: bool) -> (CallCause, Fault) {
    match (termination.q850, termination.sip_code) {
        _ if termination.kind == EndKind::RemoteCancel => (CallCause::NoAnswer, Fault::Caller),
        // The callee picked up, and hung up without pressing the confirm key.
        _ if termination.kind == EndKind::RemoteBye => (CallCause::NoAnswer, Fault::Callee),
        (Some(18 | 19), _) => (CallCause::NoAnswer, Fault::Callee),
        (Some(17 | 20 | 21), _) => (CallCause::Failed, Fault::Callee),
        (_, Some(480 | 408 | 487)) if saw_18x => (CallCause::NoAnswer, Fault::Callee),
        (_, code) => (CallCause::Failed, fault_of(termination.kind, code)),
    }
}

fn fault_of(kind: EndKind, sip_code: Option<u16>) -> Fault {
    match (kind, sip_code) {
        (EndKind::NoCapacity | EndKind::EngineFault, _) => Fault::Platform,
        (EndKind::Refused, _) => Fault::Client,
        (EndKind::MediaFailed, _) => Fault::Callee,
        // RFC 3261 §21.4.24, §21.6: busy, away, unwilling; RFC 8197: unwanted
        (_, Some(480 | 486 | 487 | 600 | 603 | 607)) => Fault::Callee,
        // RFC 3261 §21.4.5, §21.4.11, §21.4.22, §21.6.3: no such number
        (_, Some(404 | 410 | 484 | 604)) => Fault::Client,
        _ => Fault::Trunk,
    }
}

fn fault_after_answer(termination: &Termination, leg: &LegDetails) -> Fault {
    match (termination.kind, leg.hang_up_reason) {
        (EndKind::EngineFault, _) => Fault::Platform,
        (EndKind::RemoteBye, _) => Fault::None,
        (EndKind::SessionExpired, _) => Fault::Trunk,
        (_, Some(HangUpReason::PlatformFault)) => Fault::Platform,
        (_, Some(HangUpReason::MediaLost)) => Fault::Trunk,
        (_, Some(HangUpReason::OutOfFunds)) => Fault::TenantConfiguration,
        _ => Fault::None,
    }
}

#[cfg(test)]
mod tests;
