//! Groups the rows that meet the same limits.

use yunling_app::Directory;
use yunling_domain::numbers::Prefix;
use yunling_domain::{AccountId, ApplicationId, Number};
use yunling_store::attempts::{Attempt, AttemptLane};

/// What decides which limits a row meets.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct Origin {
    /// Batches may take less of a limit than others.
    lane: AttemptLane,
    account: AccountId,
    application: ApplicationId,
    from_number: Option<String>,
    /// Trunks come from the route where there is one.
    route: Option<Prefix>,
}

impl Origin {
    pub(super) fn of(attempt: &Attempt, directory: &Directory) -> Self {
        let queued = &attempt.queued;
        let routes = directory.routes();
        let to = (!routes.is_empty()).then(|| Number::parse_dialable(&queued.to_number).ok());
        Self {
            route: to.flatten().and_then(|to| routes.find(&to).map(|(prefix, _)| prefix.clone())),
            lane: queued.lane,
            account: queued.account.clone(),
            application: queued.application.clone(),
            from_number: queued.from_number.clone(),
        }
    }
}
