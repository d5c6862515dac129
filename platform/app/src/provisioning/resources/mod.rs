//! Configuration through the API and the console: the same documents as in files, one at a time.
//!
//! A change here replaces the stored document but not the record of what a file last applied, so
//! that file's next `apply` merges three ways: the change stays, unless the file changed the same
//! field, which is a conflict.

pub mod agents;
mod create;
mod delete;
mod detach;
mod permissions;
mod put;
mod query;
mod sub_accounts;
mod submitted;
pub mod tariffs;
mod yaml;

use std::sync::Arc;

pub use create::{CreateOutcome, create};
pub use delete::delete;
pub use detach::detach;
pub use put::{PutOutcome, plan, put};
pub use query::{ResourceView, get, list};
pub use submitted::SubmittedDocument;
pub(crate) use yaml::to_file;
use yunling_domain::error_code::{CONFLICT, NOT_FOUND};
use yunling_store::config::resources::Resource;

use crate::auth::{
    Granted, ManageAccounts, ManageUsers, Operator, ReadMedia, ReadSettings, ScopeKind, Scopes,
    WriteMedia, WriteSettings,
};
use crate::config::documents::ResourceKind;
use crate::{App, AppError};

/// Limits the retries after a concurrent change between the read and the write.
const MAX_TRIES: u32 = 5;

/// A principal that may read one account's resources, or the platform's.
#[derive(Debug, Clone)]
pub struct ResourceReader {
    /// Empty for platform resources.
    account: String,
    group: ResourceGroup,
}

/// The resources that a scope gives access to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ResourceGroup {
    /// Accounts, tariffs, trunks and routes.
    Platform,
    /// An account's other resources.
    Account,
    /// An account's sub-accounts.
    SubAccounts,
    /// An account's users.
    Users,
    /// An account's audio files.
    Media,
}

impl ResourceGroup {
    const fn contains(self, kind: ResourceKind) -> bool {
        match kind {
            ResourceKind::Account => matches!(self, Self::Platform | Self::SubAccounts),
            _ if kind.is_platform_wide() => matches!(self, Self::Platform),
            ResourceKind::User => matches!(self, Self::Users),
            ResourceKind::Media => matches!(self, Self::Media),
            _ => matches!(self, Self::Account),
        }
    }
}

/// A principal that may change resources.
#[derive(Debug, Clone)]
pub struct ResourceEditor {
    reader: ResourceReader,
    actor: Arc<str>,
    is_operator: bool,
    /// The editor's own scopes, which limit those it can grant to a user.
    scopes: Scopes,
}

impl From<&Granted<ReadSettings>> for ResourceReader {
    fn from(principal: &Granted<ReadSettings>) -> Self {
        Self { account: principal.account().to_string(), group: ResourceGroup::Account }
    }
}

impl From<&Operator> for ResourceReader {
    fn from(_: &Operator) -> Self {
        Self { account: String::new(), group: ResourceGroup::Platform }
    }
}

impl From<&Granted<ManageAccounts>> for ResourceReader {
    fn from(principal: &Granted<ManageAccounts>) -> Self {
        Self { account: principal.account().to_string(), group: ResourceGroup::SubAccounts }
    }
}

impl From<&Granted<ManageUsers>> for ResourceReader {
    fn from(principal: &Granted<ManageUsers>) -> Self {
        Self { account: principal.account().to_string(), group: ResourceGroup::Users }
    }
}

impl From<&Granted<ReadMedia>> for ResourceReader {
    fn from(principal: &Granted<ReadMedia>) -> Self {
        Self { account: principal.account().to_string(), group: ResourceGroup::Media }
    }
}

impl From<&Granted<WriteSettings>> for ResourceEditor {
    fn from(principal: &Granted<WriteSettings>) -> Self {
        Self::new(principal, ResourceGroup::Account)
    }
}

impl From<&Granted<ManageAccounts>> for ResourceEditor {
    fn from(principal: &Granted<ManageAccounts>) -> Self {
        Self::new(principal, ResourceGroup::SubAccounts)
    }
}

/// Changes to users are further restricted by [`users`](crate::accounts::users).
impl From<&Granted<ManageUsers>> for ResourceEditor {
    fn from(principal: &Granted<ManageUsers>) -> Self {
        Self::new(principal, ResourceGroup::Users)
    }
}

impl From<&Granted<WriteMedia>> for ResourceEditor {
    fn from(principal: &Granted<WriteMedia>) -> Self {
        Self::new(principal, ResourceGroup::Media)
    }
}

impl ResourceEditor {
    fn new<S: ScopeKind>(principal: &Granted<S>, group: ResourceGroup) -> Self {
        Self {
            reader: ResourceReader { account: principal.account().to_string(), group },
            actor: principal.actor().into(),
            is_operator: principal.is_operator(),
            scopes: principal.scopes().clone(),
        }
    }
}

impl From<&Operator> for ResourceEditor {
    fn from(operator: &Operator) -> Self {
        Self {
            reader: operator.into(),
            actor: operator.actor().into(),
            is_operator: true,
            scopes: Scopes::All,
        }
    }
}

impl ResourceReader {
    /// Returns the account that a resource is stored under. An account is stored under itself.
    fn account_of<'a>(&'a self, kind: ResourceKind, key: &'a str) -> &'a str {
        if kind == ResourceKind::Account { key } else { &self.account }
    }

    /// Loads a resource's row, if it exists.
    ///
    /// # Errors
    /// `NOT_FOUND` for a kind outside the reader's area, and for an existing account that is not
    /// the reader's sub-account.
    async fn load_row(
        &self,
        app: &App,
        kind: ResourceKind,
        key: &str,
    ) -> Result<Option<Resource>, AppError> {
        if !self.group.contains(kind) {
            return Err(self.not_found(kind, key));
        }
        let account = self.account_of(kind, key);
        let reader = app.store().reader();
        let row =
            yunling_store::config::resources::get(reader, kind.as_str(), account, key).await?;
        match &row {
            // Not `Ok(None)`, or a PUT would take the account over.
            Some(row)
                if self.group == ResourceGroup::SubAccounts
                    && !sub_accounts::is_sub_account_of(row, &self.account) =>
            {
                Err(self.not_found(kind, key))
            }
            _ => Ok(row),
        }
    }

    /// For a sub-account, the error does not reveal whether the sid is, or ever was, in use.
    fn not_found(&self, kind: ResourceKind, key: &str) -> AppError {
        let detail = match self.group {
            ResourceGroup::SubAccounts => {
                format!("sub-account {key:?} not found; a sid cannot be reused")
            }
            ResourceGroup::Platform
            | ResourceGroup::Account
            | ResourceGroup::Users
            | ResourceGroup::Media => {
                format!("{kind} {key:?} not found")
            }
        };
        AppError::new(NOT_FOUND).with_detail(detail)
    }
}

fn concurrent_change() -> AppError {
    AppError::new(CONFLICT)
        .with_detail("the configuration is being changed by other requests: try again")
}
