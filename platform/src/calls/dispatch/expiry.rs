//! The rule and the fault of a row that is given up.

use yunling_domain::batch::CANCELLED_RULE;
use yunling_domain::{Fault, campaign};
use yunling_store::attempts::Attempt;

/// Why a row is given up that no line came free for.
pub(super) const WAITED_TOO_LONG: (&str, Fault) = ("queue_max_wait", Fault::Platform);

/// Why a row of a cancelled batch is given up.
pub(super) const CANCELLED: (&str, Fault) = (CANCELLED_RULE, Fault::Client);

/// Why a row is given up whose deadline has passed.
pub(super) fn expiry(attempt: &Attempt) -> (&'static str, Fault) {
    match attempt.queued.rule.as_deref() {
        Some(CANCELLED_RULE) => CANCELLED,
        Some(campaign::PAUSED_RULE) => (campaign::PAUSED_RULE, Fault::Client),
        Some(campaign::CANCELLED_RULE) => (campaign::CANCELLED_RULE, Fault::Client),
        Some(rule) => match campaign::Rule::by_name(rule) {
            Some(rule) => (rule.name(), Fault::Client),
            None => WAITED_TOO_LONG,
        },
        None => WAITED_TOO_LONG,
    }
}
