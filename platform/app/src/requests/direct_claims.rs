//! Lets a request store its attempt as already claimed, and hand it to this node's dispatcher. That
//! saves the dispatcher's poll and its transaction.

use std::collections::HashSet;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::mpsc;
use yunling_domain::{AccountId, Micros, NodeNumber};
use yunling_store::attempts::{self, Attempt, DialPriority, NewAttempt};
use yunling_store::{StoreError, WritePriority};

use crate::App;

/// The most claims in transit. Further attempts are queued in the database.
const CAPACITY: usize = 64;
const RELEASE_RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// The queues whose new attempts may not be claimed directly.
#[derive(Debug, Default)]
pub struct BusyQueues {
    /// Those with older calls, which must not be overtaken.
    pub accounts: HashSet<(DialPriority, AccountId)>,
    /// Those for which the dispatcher has no space.
    pub priorities: Vec<DialPriority>,
}

/// The link from requests to the dispatcher, if this node runs one.
#[derive(Debug, Default)]
pub struct DirectClaims(Mutex<Option<Link>>);

#[derive(Debug)]
struct Link {
    sender: mpsc::Sender<Attempt>,
    node: NodeNumber,
    lease_ms: i64,
    busy: BusyQueues,
}

/// The right to claim one attempt.
pub(super) struct DirectClaim {
    pub(super) lease: (NodeNumber, Micros),
    pub(super) permit: mpsc::OwnedPermit<Attempt>,
}

impl DirectClaims {
    /// Allows claims for `node` until the receiver is closed. It must then be read to its end,
    /// because claims that were already granted still arrive.
    pub fn open(&self, node: NodeNumber, lease_ms: i64) -> mpsc::Receiver<Attempt> {
        let (sender, receiver) = mpsc::channel(CAPACITY);
        *self.0.lock() = Some(Link { sender, node, lease_ms, busy: BusyQueues::default() });
        receiver
    }

    pub fn set_busy(&self, busy: BusyQueues) {
        if let Some(link) = &mut *self.0.lock() {
            link.busy = busy;
        }
    }

    /// Grants a claim for a notice or verification code that is due and first in its queue.
    pub(super) fn grant(&self, attempt: &NewAttempt) -> Option<DirectClaim> {
        let link = self.0.lock();
        let Link { sender, node, lease_ms, busy } = link.as_ref()?;
        if attempt.is_multi_leg()
            || attempt.due_at > attempt.created_at
            || busy.priorities.contains(&attempt.priority)
            || busy.accounts.contains(&(attempt.priority, attempt.account.clone()))
        {
            return None;
        }
        let permit = sender.clone().try_reserve_owned().ok()?;
        Some(DirectClaim { lease: (*node, attempt.created_at.plus_ms(*lease_ms)), permit })
    }
}

/// Requeues an attempt whose commit has an unknown outcome. If it was stored, its lease would
/// otherwise be renewed for ever without a call.
pub(super) async fn release_if_stored(app: App, node: NodeNumber, attempt: NewAttempt) {
    loop {
        let attempt = attempt.clone();
        let released = app.store().writer().write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let stored = attempts::for_call(tx, &attempt.account, &attempt.call_id).await?;
                let id = stored.map(|row| row.id);
                attempts::cross_tenant::release(tx, node, id.as_slice(), attempt.due_at).await
            })
        });
        if !released.await.as_ref().is_err_and(StoreError::is_transient) {
            return;
        }
        tokio::time::sleep(RELEASE_RETRY_INTERVAL).await;
    }
}
