//! Selects the account in which a client acts: its own, or a sub-account.

use yunling_domain::AccountId;
use yunling_domain::error_code::{ACCOUNT_MISMATCH, ACCOUNT_SUSPENDED};

use super::{Granted, Principal, Scope, ScopeKind, Scopes};
use crate::AppError;
use crate::config::snapshot::ConfigSnapshot;

/// Resolves the requested account for a client of the account `own`.
///
/// # Errors
/// `ACCOUNT_MISMATCH` unless it is `own`, or a sub-account and `scopes` include `accounts:manage`;
/// `ACCOUNT_SUSPENDED` for a suspended sub-account.
pub(super) fn own_or_sub_account(
    config: &ConfigSnapshot,
    own: &AccountId,
    scopes: &Scopes,
    requested: &str,
) -> Result<AccountId, AppError> {
    if requested == own.as_str() {
        return Ok(own.clone());
    }
    let sub_account = config.account(&AccountId::new(requested)).filter(|account| {
        account.parent.as_ref() == Some(own) && scopes.includes(Scope::ManageAccounts)
    });
    let sub_account = sub_account.ok_or_else(account_mismatch)?;
    if sub_account.suspended {
        return Err(AppError::new(ACCOUNT_SUSPENDED));
    }
    Ok(sub_account.id.clone())
}

/// Does not reveal whether the account exists.
pub(super) fn account_mismatch() -> AppError {
    AppError::new(ACCOUNT_MISMATCH).with_detail("account not found, or you cannot switch to it")
}

impl Principal {
    /// Grants scope `S` in the requested account, or else in the client's own.
    ///
    /// # Errors
    /// `SCOPE_MISSING` for an API key without this scope; `ACCOUNT_MISMATCH` if the client may not
    /// act in the account; `ACCOUNT_SUSPENDED`.
    pub fn grant_in<S: ScopeKind>(
        &self,
        config: &ConfigSnapshot,
        requested: Option<&str>,
    ) -> Result<Granted<S>, AppError> {
        let account = match requested {
            Some(requested) => own_or_sub_account(config, &self.account, &self.scopes, requested)?,
            None => self.account.clone(),
        };
        let granted = self.grant::<S>()?;
        // Names the parent account, because the key is not in the sub-account's list.
        let actor = if account == self.account {
            granted.actor
        } else {
            format!("{} of {}", granted.actor, self.account).into()
        };
        Ok(Granted { account, actor, ..granted })
    }
}
