//! Groups the calls that meet the same limits.

use yunling_app::ConfigSnapshot;
use yunling_domain::numbers::Prefix;
use yunling_domain::{AccountId, ApplicationId, Number};
use yunling_store::attempts::{Attempt, DialPriority};

/// The properties that determine which limits apply to a call.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct LimitGroup {
    /// Batches may use less of a limit than calls of other priorities.
    priority: DialPriority,
    account: AccountId,
    application: ApplicationId,
    from_number: Option<String>,
    /// The route, if any, determines the trunks.
    route: Option<Prefix>,
}

impl LimitGroup {
    pub(super) fn new(attempt: &Attempt, config: &ConfigSnapshot) -> Self {
        let queued = &attempt.queued;
        let routes = config.routes();
        let to = (!routes.is_empty()).then(|| Number::parse_dialable(&queued.to_number).ok());
        Self {
            route: to.flatten().and_then(|to| routes.find(&to).map(|(prefix, _)| prefix.clone())),
            priority: queued.priority,
            account: queued.account.clone(),
            application: queued.application.clone(),
            from_number: queued.from_number.clone(),
        }
    }
}
