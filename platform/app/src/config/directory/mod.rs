//! The configuration in force: an immutable snapshot with everything that a call needs, so that
//! nothing on its way asks the database. A running call keeps the snapshot that it began with.

mod agent_phones;
mod allowed_addresses;
mod build;
mod centre;
mod media_cache;
mod model;
mod read;

pub use agent_phones::AgentPhones;
pub use allowed_addresses::AllowedAddresses;
pub use centre::{AgentSecrets, InboundNumber, compile};
pub use media_cache::{Audio, MediaCache};
pub use model::{
    Account, Application, Credential, CredentialKind, MediaRef, RegisterAs, Trunk, TrunkLogin, User,
};
pub(crate) use read::{current_rows, read, stored_version};

use crate::secrets::TokenHash;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use yunling_domain::Number;
use yunling_domain::policy::RouteTable;
use yunling_domain::{AccountId, ApplicationId};
use yunling_store::trunk_states::Draining;

/// One snapshot.
#[derive(Debug, Default)]
pub struct Directory {
    version: i64,
    accounts: HashMap<AccountId, Arc<Account>>,
    credentials: HashMap<TokenHash, Credential>,
    /// By address: one person may be a user of several accounts.
    users: HashMap<Arc<str>, Vec<Arc<User>>>,
    trunks: BTreeMap<Arc<str>, Arc<Trunk>>,
    draining: BTreeMap<Arc<str>, Draining>,
    routes: RouteTable,
    inbound_numbers: HashMap<Number, (AccountId, InboundNumber)>,
    application_owners: HashMap<String, AccountId>,
}

impl Directory {
    /// A snapshot with nothing in it, of version -1: older than any that is stored.
    pub(crate) fn empty() -> Self {
        Self { version: -1, ..Self::default() }
    }

    /// The stored configuration's version that this snapshot shows.
    pub fn version(&self) -> i64 {
        self.version
    }

    /// An account.
    pub fn account(&self, id: &AccountId) -> Option<&Arc<Account>> {
        self.accounts.get(id)
    }

    /// The account above a sub-account.
    pub fn above(&self, id: &AccountId) -> Option<&Arc<Account>> {
        self.accounts.get(self.accounts.get(id)?.parent.as_ref()?)
    }

    /// Every account, in no order.
    pub fn accounts(&self) -> impl Iterator<Item = &Arc<Account>> {
        self.accounts.values()
    }

    /// An application of an account.
    pub fn application(
        &self,
        account: &AccountId,
        id: &ApplicationId,
    ) -> Option<&Arc<Application>> {
        self.accounts.get(account)?.applications.get(id)
    }

    /// The token or API key with this hash.
    pub fn credential(&self, hash: &TokenHash) -> Option<&Credential> {
        self.credentials.get(hash)
    }

    /// The token or API key of this name, whoever's it is.
    pub(crate) fn credential_named(&self, id: &str) -> Option<&Credential> {
        self.credentials.values().find(|credential| &*credential.id == id)
    }

    /// Whether a token or API key of this name is valid and may act in the account: as one of its own,
    /// or one of the account above it.
    pub fn has_credential(&self, account: &AccountId, id: &str) -> bool {
        self.credential_named(id).is_some_and(|credential| {
            let of = &credential.account;
            of == account || self.above(account).is_some_and(|above| above.id == *of)
        })
    }

    /// Everybody with this address, one for each account that has them as a user.
    pub fn users(&self, email: &str) -> &[Arc<User>] {
        self.users.get(email).map_or(&[], Vec::as_slice)
    }

    /// A user of an account; of the platform itself where the account's name is empty.
    pub fn user(&self, account: &AccountId, email: &str) -> Option<&Arc<User>> {
        self.users(email).iter().find(|user| user.account == *account)
    }

    /// All users of an account, in no particular order.
    pub(crate) fn users_in(&self, account: &AccountId) -> Vec<&Arc<User>> {
        self.users.values().flatten().filter(|user| user.account == *account).collect()
    }

    /// A trunk, disabled or not.
    pub fn trunk(&self, name: &str) -> Option<&Arc<Trunk>> {
        self.trunks.get(name)
    }

    /// Every trunk, by name, the disabled ones too.
    pub fn trunks(&self) -> impl Iterator<Item = &Arc<Trunk>> {
        self.trunks.values()
    }

    /// The trunks that are being drained, by name.
    pub fn draining(&self) -> &BTreeMap<Arc<str>, Draining> {
        &self.draining
    }

    /// Which trunks carry calls to which numbers.
    pub fn routes(&self) -> &RouteTable {
        &self.routes
    }

    /// An inbound number and its account.
    pub fn inbound_number(&self, number: &Number) -> Option<(&Arc<Account>, &InboundNumber)> {
        let (account, did) = self.inbound_numbers.get(number)?;
        Some((self.accounts.get(account)?, did))
    }

    /// The account that an application sid belongs to.
    pub fn owner_of(&self, application: &str) -> Option<&Arc<Account>> {
        self.accounts.get(self.application_owners.get(application)?)
    }
}
