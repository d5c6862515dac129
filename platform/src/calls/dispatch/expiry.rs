//! The rule and fault recorded for a call that ends without being dialled.

use yunling_domain::batch::CANCELLED_RULE;
use yunling_domain::{Fault, campaign};
use yunling_store::attempts::Attempt;

/// No channel became free in time.
pub(super) const WAITED_TOO_LONG: (&str, Fault) = ("queue_max_wait", Fault::Platform);

/// The call's batch was cancelled.
pub(super) const CANCELLED: (&str, Fault) = (CANCELLED_RULE, Fault::Client);

/// Returns the rule and fault for a call whose deadline has passed.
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
