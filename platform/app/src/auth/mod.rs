//! Authenticated clients and their permissions. Scopes are types: a use case that takes
//! `&Granted<SendNotices>` cannot be called without that scope.

mod account_selection;
mod basic;
mod signed_in;

use std::collections::BTreeSet;
use std::fmt;
use std::marker::PhantomData;
use std::sync::Arc;

pub use basic::{AuthFailure, authenticate_basic};
pub(crate) use basic::{find_credential, parse_basic};
pub use signed_in::SignedIn;
use yunling_domain::error_code::SCOPE_MISSING;
use yunling_domain::{AccountId, ApplicationId, Micros};

use crate::AppError;
pub use crate::config::scope::{
    Dial, ManageAccounts, ManageKeys, ManageUsers, ReadAudit, ReadBilling, ReadCalls,
    ReadDeliveries, ReadMedia, ReadNumbers, ReadRecordings, ReadSettings, ResendDeliveries, Scope,
    ScopeKind, SendNotices, UnknownScope, WriteMedia, WriteSettings,
};

/// An authenticated client, acting for one account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Principal {
    pub account: AccountId,
    /// The ID of the presented credential, for audit rows.
    pub credential: Arc<str>,
    pub scopes: Scopes,
}

/// The platform operator: the process itself at start-up, the local socket, or the operator token.
/// Belongs to no account and may act in any.
#[derive(Debug, Clone)]
pub struct Operator {
    actor: Arc<str>,
}

impl Operator {
    /// Creates an operator that has been authenticated. `actor` is its name in audit rows.
    pub fn authenticated(actor: impl Into<Arc<str>>) -> Self {
        Self { actor: actor.into() }
    }

    /// The name in audit rows.
    pub fn actor(&self) -> &str {
        &self.actor
    }

    /// Grants any scope in an account.
    pub fn in_account<S: ScopeKind>(&self, account: AccountId) -> Granted<S> {
        Granted {
            account,
            actor: Arc::clone(&self.actor),
            credential: None,
            user: None,
            is_operator: true,
            scopes: Scopes::All,
            scope: PhantomData,
        }
    }
}

/// A credential's permissions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Scopes {
    /// Everything in the account, as for the account token.
    All,
    /// Only these scopes, as for an API key.
    Only(BTreeSet<Scope>),
}

impl Scopes {
    pub fn includes(&self, scope: Scope) -> bool {
        match self {
            Self::All => true,
            Self::Only(scopes) => scopes.contains(&scope),
        }
    }

    /// Listening to a live call requires the same scope as listening to its recording.
    pub(crate) fn ensure_can_listen(&self) -> Result<(), AppError> {
        let detail = "acting as a supervisor requires the scope recordings:read";
        self.includes(Scope::ReadRecordings)
            .then_some(())
            .ok_or_else(|| AppError::new(SCOPE_MISSING).with_detail(detail))
    }
}

impl Scopes {
    /// Whether these scopes allow managing users who have `others`. `billing:read` is not needed,
    /// so that keys that are older than that scope can still manage the same roles.
    pub fn covers(&self, others: &Self) -> bool {
        match (self, others) {
            (Self::All, _) => true,
            (Self::Only(_), Self::All) => false,
            (Self::Only(own), Self::Only(others)) => {
                others.difference(own).all(|scope| *scope == Scope::ReadBilling)
            }
        }
    }
}

impl Principal {
    /// Grants scope `S` in the client's own account.
    ///
    /// # Errors
    /// `SCOPE_MISSING` for an API key without this scope.
    pub fn grant<S: ScopeKind>(&self) -> Result<Granted<S>, AppError> {
        if self.scopes.includes(S::SCOPE) {
            Ok(Granted {
                account: self.account.clone(),
                actor: self.actor(),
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

    /// The name in audit rows.
    pub fn actor(&self) -> Arc<str> {
        format!("credential {}", self.credential).into()
    }
}

/// Proof that a client has scope `S` in one account.
pub struct Granted<S: ScopeKind> {
    account: AccountId,
    actor: Arc<str>,
    credential: Option<Arc<str>>,
    user: Option<SignedIn>,
    is_operator: bool,
    scopes: Scopes,
    scope: PhantomData<fn() -> S>,
}

impl<S: ScopeKind> Granted<S> {
    pub fn account(&self) -> &AccountId {
        &self.account
    }

    /// The client's name in audit rows.
    pub fn actor(&self) -> &str {
        &self.actor
    }

    /// The ID of the presented credential. `None` for the platform operator and for users.
    pub fn credential(&self) -> Option<&str> {
        self.credential.as_deref()
    }

    /// The signed-in user, if the client is one.
    pub fn user(&self) -> Option<&SignedIn> {
        self.user.as_ref()
    }

    /// The user, if their role lets them control only their own calls.
    pub fn limited_user(&self) -> Option<&SignedIn> {
        self.user().filter(|_| !self.scopes.includes(Scope::ReadCalls))
    }

    /// Whether the client is the platform operator, who may also change operator-only settings.
    pub fn is_operator(&self) -> bool {
        self.is_operator
    }

    /// All of the client's scopes, which limit what it can grant to others.
    pub fn scopes(&self) -> &Scopes {
        &self.scopes
    }
}

impl<S: ScopeKind> fmt::Debug for Granted<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Granted({}, {}, {})", S::SCOPE, self.account, self.actor)
    }
}

/// A web page's limits under a browser token, in addition to its scopes: one application, and its
/// subject's conversations.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrowserGrant {
    pub application: ApplicationId,
    /// The token's subject. The page can see and end only this subject's conversations.
    pub subject: String,
    /// The credential that issued the token. Revoking it invalidates the token.
    pub credential: String,
    pub expires_at: Micros,
    /// The calling party of every conversation, in stored form. `None` lets the page choose.
    pub caller: Option<String>,
    /// The `userData` of every conversation. `None` lets the page choose.
    pub user_data: Option<String>,
    /// The agent that the page may sign in as.
    pub agent_no: Option<String>,
    /// A digest of that agent's password and user when the token was issued. If it changes, the
    /// token is revoked.
    pub agent_stamp: Option<String>,
    pub link: Option<LinkGrant>,
}

/// The only call that a click-to-dial link's token may place.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct LinkGrant {
    /// The click2call fields.
    #[serde(rename = "f")]
    pub fields: serde_json::Map<String, serde_json::Value>,
    #[serde(rename = "e")]
    pub expires_at: Micros,
}
