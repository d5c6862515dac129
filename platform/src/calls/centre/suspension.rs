//! Suspends an account's offers while its legs cannot be stored, and while callers are on their way
//! back into its queues.

use std::sync::Arc;
use std::time::Duration;

use yunling_domain::{AccountId, Micros};

use super::{ContactCentres, has_contact_centre};

/// The time for held callers to be stored and queued after an outage.
const SETTLE_MS: i64 = 1_000;
/// How long a rescue waits for this node to load the account.
const ACD_TIMEOUT: Duration = Duration::from_secs(10);
const ACD_POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Suspends offers until it is dropped.
#[derive(Clone, Default)]
pub(crate) struct OfferSuspension(Arc<()>);

#[derive(Default)]
pub(super) struct Suspensions {
    /// The original, of which each suspension is a clone.
    issued: OfferSuspension,
    /// When the database was last seen to be unavailable.
    outage_at: Option<Micros>,
}

impl Suspensions {
    /// Returns whether offers are suspended.
    pub(super) fn update(&mut self, has_database: bool, now: Micros) -> bool {
        let recent = self.outage_at.filter(|at| (0..SETTLE_MS).contains(&now.ms_since(*at)));
        self.outage_at = if has_database { recent } else { Some(now) };
        self.outage_at.is_some() || Arc::strong_count(&self.issued.0) > 1
    }
}

impl ContactCentres {
    pub(crate) fn suspend_offers(&self, account: &AccountId) -> OfferSuspension {
        self.state(account).lock().suspensions.issued.clone()
    }

    /// Waits until this node can run an account's flows and queues. Returns false if it cannot.
    pub(crate) async fn wait_for_acd(&self, account: &AccountId) -> bool {
        let has_acd = self.app.config().account(account).is_some_and(|it| has_contact_centre(it));
        let waiting = async {
            self.started.cancelled().await;
            while has_acd && !self.owns_acd(account) {
                if self.remote_acd_owner(account).is_some() {
                    return false;
                }
                tokio::time::sleep(ACD_POLL_INTERVAL).await;
            }
            true
        };
        self.is_enabled() && tokio::time::timeout(ACD_TIMEOUT, waiting).await == Ok(true)
    }
}
