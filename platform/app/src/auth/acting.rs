//! In which account somebody acts who names one: their own, or a sub-account of it.

use super::{Granted, Principal, Scope, ScopeKind, Scopes};
use crate::AppError;
use crate::config::directory::Directory;
use yunling_domain::AccountId;
use yunling_domain::error_code::{ACCOUNT_MISMATCH, ACCOUNT_SUSPENDED};

/// The account that is named, for somebody of the account `own`.
///
/// # Errors
/// `ACCOUNT_MISMATCH`: it is neither theirs nor, where `scopes` have `accounts:manage`, one below it;
/// `ACCOUNT_SUSPENDED`: the one below it.
pub(super) fn own_or_below(
    directory: &Directory,
    own: &AccountId,
    scopes: &Scopes,
    named: &str,
) -> Result<AccountId, AppError> {
    if named == own.as_str() {
        return Ok(own.clone());
    }
    let below = directory.account(&AccountId::new(named)).filter(|account| {
        account.parent.as_ref() == Some(own) && scopes.include(Scope::ManageAccounts)
    });
    let below = below.ok_or_else(nowhere)?;
    if below.suspended {
        return Err(AppError::new(ACCOUNT_SUSPENDED));
    }
    Ok(below.id.clone())
}

/// Whether there is such an account is not told.
pub(super) fn nowhere() -> AppError {
    AppError::new(ACCOUNT_MISMATCH).with_detail("account not found, or you cannot switch to it")
}

impl Principal {
    /// The proof that this caller may do what `S` stands for, in the account that it names, or else in
    /// its own.
    ///
    /// # Errors
    /// `SCOPE_MISSING`: the credential is an API key without this scope; `ACCOUNT_MISMATCH`: the account
    /// is not one in which it may act; `ACCOUNT_SUSPENDED`.
    pub fn grant_in<S: ScopeKind>(
        &self,
        directory: &Directory,
        named: Option<&str>,
    ) -> Result<Granted<S>, AppError> {
        let account = match named {
            Some(named) => own_or_below(directory, &self.account, &self.scopes, named)?,
            None => self.account.clone(),
        };
        let granted = self.grant::<S>()?;
        // A sub-account's list of keys does not have this one.
        let who = if account == self.account {
            granted.who
        } else {
            format!("{} of {}", granted.who, self.account).into()
        };
        Ok(Granted { account, who, ..granted })
    }
}
