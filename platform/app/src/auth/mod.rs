//! Who asks, and what they may do. A scope is a type: a use case that takes
//! `&Granted<SendNotices>` cannot be called by anybody who was not granted it.

mod acting;
mod basic;
mod page;
mod role;
mod signed_in;

pub use crate::config::scope::{
    Dial, ManageAccounts, ManageKeys, ManageUsers, ReadAudit, ReadCalls, ReadDeliveries, ReadMedia,
    ReadNumbers, ReadRecordings, ReadSettings, ResendDeliveries, Scope, ScopeKind, SendNotices,
    UnknownScope, WriteMedia, WriteSettings,
};
pub use basic::{AuthFailure, authenticate_basic};
pub(crate) use basic::{credential_of, user_of};
pub use page::Page;
pub use signed_in::SignedIn;

use crate::AppError;
use std::collections::BTreeSet;
use std::fmt;
use std::marker::PhantomData;
use std::sync::Arc;
use yunling_domain::AccountId;
use yunling_domain::error_code::SCOPE_MISSING;

/// An authenticated caller, acting for one account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Principal {
    /// The account that it acts for.
    pub account: AccountId,
    /// The credential that it showed; stands in audit rows.
    pub credential: Arc<str>,
    /// What the credential may do.
    pub scopes: Scopes,
}

/// Whoever runs the platform: the process itself at start, the local socket, the operator's token.
/// Belongs to no account and may touch every one.
#[derive(Debug, Clone)]
pub struct Operator {
    who: Arc<str>,
}

impl Operator {
    /// The caller has proven to be one. `who` stands in audit rows.
    pub fn proven(who: impl Into<Arc<str>>) -> Self {
        Self { who: who.into() }
    }

    /// How audit rows name it.
    pub fn who(&self) -> &str {
        &self.who
    }

    /// Acts in an account with any scope.
    pub fn in_account<S: ScopeKind>(&self, account: AccountId) -> Granted<S> {
        Granted {
            account,
            who: Arc::clone(&self.who),
            credential: None,
            user: None,
            is_operator: true,
            scopes: Scopes::All,
            scope: PhantomData,
        }
    }
}

/// What a credential may do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Scopes {
    /// Everything in its account: the account's token.
    All,
    /// Only this: an API key.
    Only(BTreeSet<Scope>),
}

impl Scopes {
    /// Whether a scope is among them.
    pub fn include(&self, scope: Scope) -> bool {
        match self {
            Self::All => true,
            Self::Only(scopes) => scopes.contains(&scope),
        }
    }

    /// Listening to a live call needs the scope of listening to its recording.
    pub(crate) fn may_listen(&self) -> Result<(), AppError> {
        let detail = "acting as a supervisor requires the scope recordings:read";
        self.include(Scope::ReadRecordings)
            .then_some(())
            .ok_or_else(|| AppError::new(SCOPE_MISSING).with_detail(detail))
    }
}

impl Scopes {
    /// Whether these allow everything that the others do.
    pub fn cover(&self, others: &Self) -> bool {
        match (self, others) {
            (Self::All, _) => true,
            (Self::Only(_), Self::All) => false,
            (Self::Only(own), Self::Only(others)) => others.is_subset(own),
        }
    }
}

impl Principal {
    /// The proof that this caller may do what `S` stands for in its own account.
    ///
    /// # Errors
    /// `SCOPE_MISSING`: the credential is an API key without this scope.
    pub fn grant<S: ScopeKind>(&self) -> Result<Granted<S>, AppError> {
        if self.scopes.include(S::SCOPE) {
            Ok(Granted {
                account: self.account.clone(),
                who: self.who(),
                credential: Some(Arc::clone(&self.credential)),
                user: None,
                is_operator: false,
                scopes: self.scopes.clone(),
                scope: PhantomData,
            })
        } else {
            Err(AppError::new(SCOPE_MISSING)
                .with_detail(format!("the API key lacks the scope {}", S::SCOPE)))
        }
    }

    /// How audit rows name it.
    pub fn who(&self) -> Arc<str> {
        format!("credential {}", self.credential).into()
    }
}

/// A caller that may do what `S` stands for, in one account.
pub struct Granted<S: ScopeKind> {
    account: AccountId,
    who: Arc<str>,
    credential: Option<Arc<str>>,
    user: Option<SignedIn>,
    is_operator: bool,
    scopes: Scopes,
    scope: PhantomData<fn() -> S>,
}

impl<S: ScopeKind> Granted<S> {
    /// The account that it acts for.
    pub fn account(&self) -> &AccountId {
        &self.account
    }

    /// How audit rows name it.
    pub fn who(&self) -> &str {
        &self.who
    }

    /// The credential that it showed; none for the platform's operator, and for users.
    pub fn credential(&self) -> Option<&str> {
        self.credential.as_deref()
    }

    /// The user that it is, where it is one who has signed in.
    pub fn user(&self) -> Option<&SignedIn> {
        self.user.as_ref()
    }

    /// The user, if their role lets them control only their own calls.
    pub fn limited_user(&self) -> Option<&SignedIn> {
        self.user().filter(|_| !self.scopes.include(Scope::ReadCalls))
    }

    /// Whether it is the platform's operator who acts here, and may change what is his.
    pub fn is_operator(&self) -> bool {
        self.is_operator
    }

    /// Everything that it may do: nobody hands on more than that.
    pub fn scopes(&self) -> &Scopes {
        &self.scopes
    }
}

impl<S: ScopeKind> fmt::Debug for Granted<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Granted({}, {}, {})", S::SCOPE, self.account, self.who)
    }
}
