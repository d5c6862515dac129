use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use yunling_domain::AccountId;
use yunling_domain::error_code::OVERLOADED;

use crate::AppError;

/// Limit on batches that load at once. The largest takes about 30 MB of memory while it is read and
/// written.
const MAX_CONCURRENT: usize = 4;
/// Prevents one slow sender from blocking other accounts.
const MAX_PER_ACCOUNT: usize = 2;
const RETRY_AFTER_S: u32 = 2;

/// Limits concurrent batch uploads, and rejects any beyond the limit.
#[derive(Debug, Default)]
pub struct BatchCapacity(Arc<Mutex<HashMap<AccountId, usize>>>);

/// A permit for one batch, from its first byte until it is stored. Each task that works on the
/// batch holds a clone, even after the client disconnects.
#[derive(Debug, Clone)]
pub struct BatchPermit(#[expect(dead_code, reason = "held until it is dropped")] Arc<PermitGuard>);

#[derive(Debug)]
struct PermitGuard {
    counts: Arc<Mutex<HashMap<AccountId, usize>>>,
    account: AccountId,
}

impl BatchCapacity {
    /// Acquires a permit for one of the account's batches.
    ///
    /// # Errors
    /// `OVERLOADED`, with a retry delay, if none is free.
    pub fn acquire(&self, account: &AccountId) -> Result<BatchPermit, AppError> {
        let mut held = self.0.lock();
        let overloaded = |detail: String| {
            Err(AppError::new(OVERLOADED).with_detail(detail).retry_after(RETRY_AFTER_S))
        };
        if held.values().sum::<usize>() >= MAX_CONCURRENT {
            return overloaded(format!("{MAX_CONCURRENT} batches are already being imported"));
        }
        let account_count = held.entry(account.clone()).or_default();
        if *account_count >= MAX_PER_ACCOUNT {
            return overloaded(format!(
                "{account_count} batches of this account are already being imported"
            ));
        }
        *account_count += 1;
        let (counts, account) = (Arc::clone(&self.0), account.clone());
        Ok(BatchPermit(Arc::new(PermitGuard { counts, account })))
    }
}

impl Drop for PermitGuard {
    fn drop(&mut self) {
        let mut held = self.counts.lock();
        if let Some(account_count) = held.get_mut(&self.account) {
            *account_count -= 1;
            if *account_count == 0 {
                held.remove(&self.account);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_account_cannot_take_all_permits() {
        let capacity = BatchCapacity::default();
        let account = |name: &str| AccountId::new(name);
        let acquire = |name: &str| capacity.acquire(&account(name));
        let first = [acquire("a"), acquire("a")];
        assert!(first.iter().all(Result::is_ok));
        assert_eq!(
            acquire("a").err().map(|overloaded| overloaded.code.name),
            Some(OVERLOADED.name)
        );
        let others = [acquire("b"), acquire("c")];
        assert!(others.iter().all(Result::is_ok));
        assert!(acquire("d").is_err(), "all permits are in use");
        let in_progress = others[0].clone();
        drop(others);
        assert!(acquire("d").is_ok());
        drop(first);
        assert_eq!(capacity.0.lock().len(), 1, "only {in_progress:?} is still held");
    }
}
