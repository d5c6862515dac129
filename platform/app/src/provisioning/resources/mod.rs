//! Configuration by the API and the console: the same documents as in files, one at a time. A change
//! here replaces the stored document and leaves its owner, so that the next `apply` of a file merges
//! three ways: what was changed here stays, what was changed on both sides is a conflict.

mod create;
mod delete;
mod detach;
mod family;
mod get;
mod list;
mod put;
mod recording;
mod rights;
mod room;
mod sent;
mod view;
mod yaml;

pub use create::{Created, create};
pub use delete::delete;
pub use detach::detach;
pub use get::get;
pub use list::list;
pub use put::{Put, plan, put};
pub use sent::Sent;
pub use view::ResourceView;

use crate::auth::{
    Granted, ManageAccounts, ManageUsers, Operator, ReadMedia, ReadSettings, ScopeKind, Scopes,
    WriteMedia, WriteSettings,
};
use crate::config::documents::ResourceKind;
use crate::{App, AppError};
use std::sync::Arc;
use yunling_domain::error_code::{CONFLICT, NOT_FOUND};
use yunling_store::resources::Resource;

/// Somebody else may change the configuration between our reading and our writing so often.
const MOST_TRIES: u32 = 5;

/// Somebody who may look at the resources of one account, or at the platform's own.
#[derive(Debug, Clone)]
pub struct Reader {
    /// Empty for the platform's own.
    account: String,
    area: Area,
}

/// What somebody's scope opens to him.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Area {
    /// Accounts, trunks and routes.
    Platform,
    /// What lies below an account.
    Account,
    /// An account's sub-accounts.
    SubAccounts,
    /// An account's users.
    Users,
    /// An account's recordings.
    Media,
}

impl Area {
    const fn holds(self, kind: ResourceKind) -> bool {
        match kind {
            ResourceKind::Account => matches!(self, Self::Platform | Self::SubAccounts),
            ResourceKind::Trunk | ResourceKind::Route => matches!(self, Self::Platform),
            ResourceKind::User => matches!(self, Self::Users),
            ResourceKind::Media => matches!(self, Self::Media),
            _ => matches!(self, Self::Account),
        }
    }
}

/// Somebody who may change them.
#[derive(Debug, Clone)]
pub struct Editor {
    reader: Reader,
    who: Arc<str>,
    is_operator: bool,
    /// Everything that he may do: nobody gives a user more than that.
    scopes: Scopes,
}

impl From<&Granted<ReadSettings>> for Reader {
    fn from(caller: &Granted<ReadSettings>) -> Self {
        Self { account: caller.account().to_string(), area: Area::Account }
    }
}

impl From<&Operator> for Reader {
    fn from(_: &Operator) -> Self {
        Self { account: String::new(), area: Area::Platform }
    }
}

/// Whoever may manage an account's sub-accounts sees those accounts.
impl From<&Granted<ManageAccounts>> for Reader {
    fn from(caller: &Granted<ManageAccounts>) -> Self {
        Self { account: caller.account().to_string(), area: Area::SubAccounts }
    }
}

/// Whoever may manage users sees their documents.
impl From<&Granted<ManageUsers>> for Reader {
    fn from(caller: &Granted<ManageUsers>) -> Self {
        Self { account: caller.account().to_string(), area: Area::Users }
    }
}

/// Whoever may read media libraries sees the documents of their recordings.
impl From<&Granted<ReadMedia>> for Reader {
    fn from(caller: &Granted<ReadMedia>) -> Self {
        Self { account: caller.account().to_string(), area: Area::Media }
    }
}

impl From<&Granted<WriteSettings>> for Editor {
    fn from(caller: &Granted<WriteSettings>) -> Self {
        Self::acting(caller, Area::Account)
    }
}

/// Whoever may manage an account's sub-accounts changes those accounts.
impl From<&Granted<ManageAccounts>> for Editor {
    fn from(caller: &Granted<ManageAccounts>) -> Self {
        Self::acting(caller, Area::SubAccounts)
    }
}

/// Whoever may manage users changes their documents, as far as [`users`](crate::accounts::users) lets him.
impl From<&Granted<ManageUsers>> for Editor {
    fn from(caller: &Granted<ManageUsers>) -> Self {
        Self::acting(caller, Area::Users)
    }
}

/// Whoever may put recordings into media libraries changes their documents.
impl From<&Granted<WriteMedia>> for Editor {
    fn from(caller: &Granted<WriteMedia>) -> Self {
        Self::acting(caller, Area::Media)
    }
}

impl Editor {
    fn acting<S: ScopeKind>(caller: &Granted<S>, area: Area) -> Self {
        Self {
            reader: Reader { account: caller.account().to_string(), area },
            who: caller.who().into(),
            is_operator: caller.is_operator(),
            scopes: caller.scopes().clone(),
        }
    }
}

impl From<&Operator> for Editor {
    fn from(operator: &Operator) -> Self {
        Self {
            reader: operator.into(),
            who: operator.who().into(),
            is_operator: true,
            scopes: Scopes::All,
        }
    }
}

impl Reader {
    /// Under which account a resource lies: an account lies under itself.
    fn account_of<'a>(&'a self, kind: ResourceKind, key: &'a str) -> &'a str {
        if kind == ResourceKind::Account { key } else { &self.account }
    }

    /// # Errors
    /// `NOT_FOUND` for a kind that is not the reader's, and for an account that is there and not below
    /// the reader's.
    async fn row(
        &self,
        app: &App,
        kind: ResourceKind,
        key: &str,
    ) -> Result<Option<Resource>, AppError> {
        if !self.area.holds(kind) {
            return Err(self.not_found(kind, key));
        }
        let account = self.account_of(kind, key);
        let reader = app.store().reader();
        let row = yunling_store::resources::get(reader, kind.as_str(), account, key).await?;
        match &row {
            // Not as if there were none: a PUT would then take it.
            Some(row)
                if self.area == Area::SubAccounts && !family::is_below(row, &self.account) =>
            {
                Err(self.not_found(kind, key))
            }
            _ => Ok(row),
        }
    }

    /// What is not there. Whoever asks for a sub-account is not told whether another has the sid, had
    /// it, or nobody ever did.
    fn not_found(&self, kind: ResourceKind, key: &str) -> AppError {
        let detail = match self.area {
            Area::SubAccounts => format!("sub-account {key:?} not found; a sid cannot be reused"),
            Area::Platform | Area::Account | Area::Users | Area::Media => {
                format!("{kind} {key:?} not found")
            }
        };
        AppError::new(NOT_FOUND).with_detail(detail)
    }
}

fn moving() -> AppError {
    AppError::new(CONFLICT)
        .with_detail("the configuration is being changed by other requests: try again")
}
