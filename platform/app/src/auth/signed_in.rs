//! A signed-in console user, and the scopes of each role.

use std::marker::PhantomData;
use std::sync::Arc;

use yunling_domain::AccountId;
use yunling_domain::error_code::{ACCOUNT_MISMATCH, SCOPE_MISSING};

use super::account_selection::{account_mismatch, own_or_sub_account};
use super::{Granted, Operator, Scope, ScopeKind, Scopes};
use crate::AppError;
use crate::config::documents::Role;
use crate::config::snapshot::{ConfigSnapshot, User};

/// A signed-in user.
#[derive(Debug, Clone)]
pub struct SignedIn {
    pub user: Arc<User>,
    /// The session ID.
    pub session: Arc<str>,
}

impl SignedIn {
    /// The user's name in audit rows.
    pub fn actor(&self) -> Arc<str> {
        format!("user {}", self.user.email).into()
    }

    /// Returns an [`Operator`] if the user has that role.
    pub fn operator(&self) -> Option<Operator> {
        (self.user.role == Role::Operator).then(|| Operator::authenticated(self.actor()))
    }

    /// Grants scope `S` in the requested account, or else in the user's own.
    ///
    /// # Errors
    /// `SCOPE_MISSING` if the role lacks the scope, or an operator selected no account;
    /// `ACCOUNT_MISMATCH` if the user may not act in the account; `ACCOUNT_SUSPENDED`.
    pub fn grant<S: ScopeKind>(
        &self,
        config: &ConfigSnapshot,
        requested: Option<&str>,
    ) -> Result<Granted<S>, AppError> {
        let scopes = self.user.role.scopes();
        let account = self.resolve_account(config, requested, &scopes)?;
        if !scopes.includes(S::SCOPE) {
            return Err(AppError::new(SCOPE_MISSING)
                .with_detail(format!("your role lacks the scope {}", S::SCOPE)));
        }
        Ok(Granted {
            account,
            actor: self.actor(),
            credential: None,
            user: Some(self.clone()),
            scopes,
            is_operator: self.user.role == Role::Operator,
            scope: PhantomData,
        })
    }

    fn resolve_account(
        &self,
        config: &ConfigSnapshot,
        requested: Option<&str>,
        scopes: &Scopes,
    ) -> Result<AccountId, AppError> {
        let own = &self.user.account;
        let Some(requested) = requested else {
            return match self.user.role {
                Role::Operator => Err(no_account_selected()),
                _ => Ok(own.clone()),
            };
        };
        if self.user.role != Role::Operator {
            return own_or_sub_account(config, own, scopes, requested);
        }
        let account = config.account(&AccountId::new(requested)).ok_or_else(account_mismatch)?;
        Ok(account.id.clone())
    }
}

/// The error for an operator who requests account data without selecting an account.
fn no_account_selected() -> AppError {
    AppError::new(SCOPE_MISSING)
        .with_detail("an operator must select an account: set Yunling-Account to its AccountSid")
}

impl Operator {
    /// Grants any scope in the requested account.
    ///
    /// # Errors
    /// `SCOPE_MISSING` if no account is selected; `ACCOUNT_MISMATCH` if it does not exist.
    pub fn grant<S: ScopeKind>(
        &self,
        config: &ConfigSnapshot,
        requested: Option<&str>,
    ) -> Result<Granted<S>, AppError> {
        let account = AccountId::new(requested.ok_or_else(no_account_selected)?);
        if config.account(&account).is_none() {
            return Err(
                AppError::new(ACCOUNT_MISMATCH).with_detail("the selected account was not found")
            );
        }
        Ok(self.in_account(account))
    }
}

/// Read access, except to unmasked numbers, billing and the audit log.
const READ_SCOPES: [Scope; 5] = [
    Scope::ReadCalls,
    Scope::ReadRecordings,
    Scope::ReadDeliveries,
    Scope::ReadMedia,
    Scope::ReadSettings,
];

impl Role {
    pub fn scopes(self) -> Scopes {
        match self {
            Self::Operator | Self::Owner => Scopes::All,
            Self::Admin => {
                let all = Scope::ALL.iter().copied();
                Scopes::Only(all.filter(|scope| *scope != Scope::ManageAccounts).collect())
            }
            Self::Analyst => {
                Scopes::Only(READ_SCOPES.into_iter().chain([Scope::ReadBilling]).collect())
            }
            Self::Supervisor => Scopes::Only(
                READ_SCOPES.into_iter().chain([Scope::Dial, Scope::ReadNumbers]).collect(),
            ),
            Self::Agent => Scopes::Only([Scope::Dial].into()),
        }
    }

    /// Whether the role may monitor, whisper and barge.
    pub fn supervises(self) -> bool {
        matches!(self, Self::Supervisor | Self::Admin | Self::Owner | Self::Operator)
    }
}
