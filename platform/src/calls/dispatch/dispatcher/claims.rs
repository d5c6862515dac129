//! Receives, renews and releases the dispatcher's claims on attempts.

use std::pin::pin;

use yunling_domain::Micros;
use yunling_store::WritePriority;
use yunling_store::attempts::Attempt;
use yunling_store::attempts::cross_tenant::{release, renew_leases};

use super::{Dispatcher, WaitingCall};
use crate::calls::LEASE_MS;

impl Dispatcher {
    pub(super) fn add_claimed(&mut self, attempt: Attempt) {
        let (log, now) = (self.new_event_log(&attempt), self.context.app.clock().now());
        self.waiting.push_claimed(WaitingCall::new(attempt, log, None), now);
    }

    pub(super) fn add_direct_claim(&mut self, attempt: Attempt) {
        // Its lease is new, so it must not be dropped with the lapsed ones.
        self.drop_lapsed_claims(self.context.app.clock().now());
        self.add_claimed(attempt);
    }

    /// Awaits database work, without making a new verification code wait for it.
    pub(super) async fn serve_direct_claims_during<T>(
        &mut self,
        work: impl Future<Output = T>,
    ) -> T {
        let mut work = pin!(work);
        let has_config = self.context.app.config().version() >= self.config_version;
        loop {
            tokio::select! {
                biased;
                Some(attempt) = self.direct_claims.recv(), if has_config => {
                    self.add_direct_claim(attempt);
                    self.start_waiting();
                }
                output = &mut work => return output,
            }
        }
    }

    /// Skips all waiting calls if their leases may have lapsed while the node or the database
    /// was unavailable, because another node may have claimed them. Those that no other node has
    /// claimed are requeued later.
    pub(super) fn drop_lapsed_claims(&mut self, now: Micros) {
        if now > self.renewed_at.plus_ms(LEASE_MS) {
            self.skipped.extend(self.waiting.take_sorted().into_iter().map(|call| call.attempt.id));
            self.renewed_at = now;
        }
    }

    pub(super) async fn renew_leases(&mut self) {
        let node = self.context.node;
        let now = self.context.app.clock().now();
        self.drop_lapsed_claims(now);
        let until = now.plus_ms(LEASE_MS);
        let writer = self.context.app.store().writer().clone();
        let renewing = writer.write(WritePriority::Live, move |tx| {
            Box::pin(async move { renew_leases(tx, node, until).await })
        });
        match self.serve_direct_claims_during(renewing).await {
            Ok(_) => self.renewed_at = now,
            Err(error) => {
                tracing::warn!(%error, "failed to renew the leases of active calls");
            }
        }
    }

    /// Requeues the calls that were claimed but not dialled. If that fails, the next start recovers
    /// them as orphans.
    pub(super) async fn release_claims(&mut self) {
        let mut ids: Vec<i64> =
            self.waiting.take_sorted().iter().map(|call| call.attempt.id).collect();
        self.direct_claims.close();
        while let Some(attempt) = self.direct_claims.recv().await {
            ids.push(attempt.id);
        }
        ids.append(&mut self.paused);
        ids.append(&mut self.skipped);
        let node = self.context.node;
        let now = self.context.app.clock().now();
        let writer = self.context.app.store().writer();
        let released = writer
            .write(WritePriority::Live, move |tx| {
                Box::pin(async move { release(tx, node, &ids, now).await })
            })
            .await;
        if let Err(error) = released {
            tracing::warn!(%error, "failed to release claimed attempts");
        }
    }
}
