//! Describes how a call ended.

use yunling_switch_contract::{Termination, TerminationKind};

use crate::sip::fields::Reason;
use crate::sip::fields::session_expires::delta_seconds;
use crate::sip::stack::{Message, StartLine};

/// Builds a leg's termination from a final response.
pub(crate) fn termination_from(kind: TerminationKind, response: &Message) -> Termination {
    let reason = Reason::from_headers(response.headers("Reason"));
    let (sip_code, phrase) = match response.start_line() {
        StartLine::Response { status, phrase } => (Some(*status), phrase.as_str()),
        StartLine::Request(_) => (None, ""),
    };
    // With other statuses, Retry-After describes the callee (§20.33), not the trunk.
    let retry_after = response.header("Retry-After").filter(|_| sip_code == Some(503));
    Termination {
        kind,
        sip_code,
        q850: reason.q850,
        text: termination_text(reason.text.unwrap_or(phrase)),
        retry_after_s: retry_after.and_then(delta_seconds),
    }
}

/// Fits text to a termination: one line of at most 128 characters.
pub(super) fn termination_text(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).take(128).collect()
}
