//! Signalling metrics. They have no tenant or trunk labels, whose cardinality is unbounded.

use std::net::SocketAddr;
use std::time::Duration;

use yunling_switch_contract::TerminationKind;

pub(super) fn leg_started() {
    metrics::gauge!("switch_legs_live").increment(1);
}

pub(super) fn leg_ended(kind: TerminationKind) {
    metrics::gauge!("switch_legs_live").decrement(1);
    metrics::counter!("switch_legs_total", "outcome" => outcome_label(kind)).increment(1);
}

/// Records the time from an INVITE to its first response.
pub(super) fn first_reply(elapsed: Duration) {
    metrics::histogram!("switch_invite_first_reply_seconds").record(elapsed.as_secs_f64());
    metrics::histogram!("switch_invite_first_reply_duration_seconds").record(elapsed.as_secs_f64());
}

/// Records the time from an INVITE to its answer.
pub(super) fn answered(elapsed: Duration) {
    metrics::histogram!("switch_invite_answer_seconds").record(elapsed.as_secs_f64());
    metrics::histogram!("switch_invite_answer_duration_seconds").record(elapsed.as_secs_f64());
}

/// Counts a command dropped because its leg's queue was full.
pub(super) fn command_dropped() {
    metrics::counter!("switch_commands_dropped_total").increment(1);
}

pub(super) fn leg_panicked() {
    metrics::counter!("switch_leg_panics_total").increment(1);
}

/// Counts a digest challenge dropped because it did not come from the trunk's address. Either an
/// attacker is after the password, or the trunk responds from a different address than the one we
/// call.
pub(crate) fn report_foreign_challenge(source: SocketAddr) {
    tracing::debug!(%source, "dropped a challenge from an address other than the trunk's");
    metrics::counter!("switch_sip_dropped_total", "why" => "foreign_challenge").increment(1);
}

const fn outcome_label(kind: TerminationKind) -> &'static str {
    match kind {
        TerminationKind::Rejected => "rejected",
        TerminationKind::NoReply => "no_reply",
        TerminationKind::Cancelled => "cancelled",
        TerminationKind::CancelledAfterAnswer => "cancelled_after_answer",
        TerminationKind::LocalBye => "local_bye",
        TerminationKind::RemoteBye => "remote_bye",
        TerminationKind::NoCommonMedia => "no_common_media",
        TerminationKind::Unreachable => "unreachable",
        TerminationKind::ConnectionLost => "connection_lost",
        TerminationKind::SessionExpired => "session_expired",
        TerminationKind::NoCapacity => "no_room",
        TerminationKind::EngineFault => "engine_fault",
        TerminationKind::RemoteCancel => "remote_cancel",
        TerminationKind::MediaFailed => "media_failed",
    }
}
