use super::acting::{nowhere, own_or_below};
use super::{Granted, Operator, ScopeKind, Scopes};
use crate::AppError;
use crate::config::directory::{Directory, User};
use crate::config::documents::Role;
use std::marker::PhantomData;
use std::sync::Arc;
use yunling_domain::AccountId;
use yunling_domain::error_code::{ACCOUNT_MISMATCH, SCOPE_MISSING};

/// A user who has signed in.
#[derive(Debug, Clone)]
pub struct SignedIn {
    /// Who it is.
    pub user: Arc<User>,
    /// The session that they signed in with.
    pub session: Arc<str>,
}

impl SignedIn {
    /// How audit rows name them.
    pub fn who(&self) -> Arc<str> {
        format!("user {}", self.user.email).into()
    }

    /// The platform's operator, where the user is one.
    pub fn operator(&self) -> Option<Operator> {
        (self.user.role == Role::Operator).then(|| Operator::proven(self.who()))
    }

    /// The proof that the user may do what `S` stands for, in the account that they name, or else in
    /// their own.
    ///
    /// # Errors
    /// `SCOPE_MISSING`: their role does not have it, or an operator named no account; `ACCOUNT_MISMATCH`:
    /// the account is not one in which they may act; `ACCOUNT_SUSPENDED`.
    pub fn grant<S: ScopeKind>(
        &self,
        directory: &Directory,
        named: Option<&str>,
    ) -> Result<Granted<S>, AppError> {
        let scopes = self.user.role.scopes();
        let account = self.acting_in(directory, named, &scopes)?;
        if !scopes.include(S::SCOPE) {
            return Err(AppError::new(SCOPE_MISSING)
                .with_detail(format!("your role lacks the scope {}", S::SCOPE)));
        }
        Ok(Granted {
            account,
            who: self.who(),
            credential: None,
            user: Some(self.clone()),
            scopes,
            is_operator: self.user.role == Role::Operator,
            scope: PhantomData,
        })
    }

    fn acting_in(
        &self,
        directory: &Directory,
        named: Option<&str>,
        scopes: &Scopes,
    ) -> Result<AccountId, AppError> {
        let own = &self.user.account;
        let Some(named) = named else {
            return match self.user.role {
                Role::Operator => Err(no_account()),
                _ => Ok(own.clone()),
            };
        };
        if self.user.role != Role::Operator {
            return own_or_below(directory, own, scopes, named);
        }
        let account = directory.account(&AccountId::new(named)).ok_or_else(nowhere)?;
        Ok(account.id.clone())
    }
}

/// What an operator is told who asks for what belongs to an account.
fn no_account() -> AppError {
    AppError::new(SCOPE_MISSING)
        .with_detail("an operator must select an account: set Yunling-Account to its AccountSid")
}

impl Operator {
    /// Acts in the account that they name, with any scope.
    ///
    /// # Errors
    /// `SCOPE_MISSING` where they name none, `ACCOUNT_MISMATCH` where there is no such account.
    pub fn grant<S: ScopeKind>(
        &self,
        directory: &Directory,
        named: Option<&str>,
    ) -> Result<Granted<S>, AppError> {
        let account = AccountId::new(named.ok_or_else(no_account)?);
        if directory.account(&account).is_none() {
            return Err(
                AppError::new(ACCOUNT_MISMATCH).with_detail("the selected account was not found")
            );
        }
        Ok(self.in_account(account))
    }
}
