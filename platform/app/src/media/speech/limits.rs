//! Limits on use of the provider: each account's characters per minute, and the node's slots.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use yunling_domain::error_code::SPEECH_AT_LIMIT;
use yunling_domain::{AccountId, Micros};

use crate::AppError;
use crate::config::snapshot::Account;

const MINUTE_US: i64 = 60_000_000;

/// The priority of a text, set by what is waiting for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Urgency {
    /// A caller in a flow or queue, or a user in the console.
    Live,
    /// A single notice.
    Notice,
    /// A batch or campaign.
    Bulk,
    /// A fixed prompt of a flow or queue, before any call needs it.
    Prefetch,
}

impl Urgency {
    const fn is_background(self) -> bool {
        matches!(self, Self::Bulk | Self::Prefetch)
    }
}

pub(super) struct Limits {
    concurrency: usize,
    slots: Arc<Semaphore>,
    /// One fewer than `slots`, so that a campaign leaves a slot to callers and notices.
    background: Arc<Semaphore>,
    /// Lets only a few texts of an account queue for `slots`, so that accounts take turns.
    account_slots: Mutex<HashMap<(AccountId, Urgency), Arc<Semaphore>>>,
    /// The time when each account's characters so far are paid off (the generic cell rate
    /// algorithm).
    paid_at: Mutex<HashMap<AccountId, i64>>,
}

impl Limits {
    pub(super) fn new(concurrency: usize) -> Self {
        Self {
            concurrency,
            slots: Arc::new(Semaphore::new(concurrency)),
            background: Arc::new(Semaphore::new(concurrency.saturating_sub(1).max(1))),
            account_slots: Mutex::default(),
            paid_at: Mutex::default(),
        }
    }

    /// Waits for a slot, which is held until the result is dropped.
    pub(super) async fn acquire_slot(
        &self,
        account: &Account,
        urgency: Urgency,
    ) -> Vec<OwnedSemaphorePermit> {
        let top_account = account.parent.as_ref().unwrap_or(&account.id).clone();
        let new_semaphore = || Arc::new(Semaphore::new(self.concurrency));
        let account_slots = Arc::clone(
            self.account_slots.lock().entry((top_account, urgency)).or_insert_with(new_semaphore),
        );
        let background = urgency.is_background().then(|| Arc::clone(&self.background));
        let mut permits = Vec::new();
        for semaphore in
            [Some(account_slots), background, Some(Arc::clone(&self.slots))].into_iter().flatten()
        {
            // The semaphores are never closed.
            permits.extend(semaphore.acquire_owned().await);
        }
        permits
    }

    /// Counts characters against an account and its parent. Background work gets half the burst.
    ///
    /// # Errors
    /// `SPEECH_AT_LIMIT` with the time to wait; nothing was counted.
    pub(super) fn charge(
        &self,
        charged_accounts: &[&Account],
        chars: i64,
        urgency: Urgency,
        now: Micros,
    ) -> Result<(), AppError> {
        let burst_us = if urgency.is_background() { MINUTE_US / 2 } else { MINUTE_US };
        let mut paid_at = self.paid_at.lock();
        for account in charged_accounts {
            let deficit_us = paid_at.get(&account.id).map_or(0, |at| at - now.0);
            // A text longer than the burst passes once nothing is owed.
            let wait_us = deficit_us.min(deficit_us + cost_us(account, chars) - burst_us);
            if wait_us > 0 {
                let wait_s = u32::try_from(wait_us / 1_000_000 + 1).unwrap_or(u32::MAX);
                return Err(AppError::new(SPEECH_AT_LIMIT).retry_after(wait_s));
            }
        }
        for account in charged_accounts {
            let at = paid_at.entry(account.id.clone()).or_default();
            *at = now.0.max(*at) + cost_us(account, chars);
        }
        Ok(())
    }

    /// Refunds the charge for a text that the provider failed on.
    pub(super) fn refund(&self, charged_accounts: &[&Account], chars: i64) {
        let mut paid_at = self.paid_at.lock();
        for account in charged_accounts {
            paid_at.entry(account.id.clone()).and_modify(|at| *at -= cost_us(account, chars));
        }
    }
}

fn cost_us(account: &Account, chars: i64) -> i64 {
    chars * MINUTE_US / i64::from(account.speech_chars_per_min)
}
