//! The configuration in force: an immutable snapshot of everything that a call needs, so that the
//! call path never queries the database for it. A running call keeps the snapshot that it started
//! with.

mod allowed_addresses;
mod build;
mod centre;
mod media_cache;
mod model;
mod read;
pub mod reference_tables;
pub mod review;
mod tariffs;

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

pub use allowed_addresses::AllowedAddresses;
pub use centre::{AgentPhones, AgentSecrets, InboundNumber, compile};
pub use media_cache::{Audio, MediaCache};
pub use model::{
    Account, Application, Credential, CredentialKind, MediaRef, RegisterAs, Trunk, TrunkLogin, User,
};
pub(crate) use read::{current_rows, current_rows_with_tariffs, read, stored_version};
pub use tariffs::Billing;
use yunling_domain::policy::RouteTable;
use yunling_domain::{AccountId, ApplicationId, Number};
use yunling_store::cluster::trunk_states::DrainingTrunk;

use crate::secrets::TokenHash;

/// A snapshot of the configuration.
#[derive(Debug, Default)]
pub struct ConfigSnapshot {
    version: i64,
    accounts: HashMap<AccountId, Arc<Account>>,
    credentials: HashMap<TokenHash, Credential>,
    /// By email address. One person may be a user of several accounts.
    users: HashMap<Arc<str>, Vec<Arc<User>>>,
    trunks: BTreeMap<Arc<str>, Arc<Trunk>>,
    draining: BTreeMap<Arc<str>, DrainingTrunk>,
    routes: RouteTable,
    has_platform_do_not_call: bool,
    tariffs: tariffs::Tariffs,
    tables: reference_tables::ReferenceTables,
    inbound_numbers: HashMap<Number, (AccountId, InboundNumber)>,
    application_owners: HashMap<String, AccountId>,
    reviews: HashMap<AccountId, Arc<review::ContentReview>>,
}

impl ConfigSnapshot {
    /// Returns an empty snapshot with version -1, which is older than any stored version.
    pub(crate) fn empty() -> Self {
        Self { version: -1, ..Self::default() }
    }

    /// The stored configuration version that this snapshot reflects.
    pub fn version(&self) -> i64 {
        self.version
    }

    pub fn account(&self, id: &AccountId) -> Option<&Arc<Account>> {
        self.accounts.get(id)
    }

    /// Returns a sub-account's parent.
    pub fn parent_of(&self, id: &AccountId) -> Option<&Arc<Account>> {
        self.accounts.get(self.accounts.get(id)?.parent.as_ref()?)
    }

    /// Returns all accounts, in no particular order.
    pub fn accounts(&self) -> impl Iterator<Item = &Arc<Account>> {
        self.accounts.values()
    }

    pub fn application(
        &self,
        account: &AccountId,
        id: &ApplicationId,
    ) -> Option<&Arc<Application>> {
        self.accounts.get(account)?.applications.get(id)
    }

    /// Returns the token or API key with this hash.
    pub fn credential(&self, hash: &TokenHash) -> Option<&Credential> {
        self.credentials.get(hash)
    }

    /// Returns the token or API key with this ID, from any account.
    pub(crate) fn credential_by_id(&self, id: &str) -> Option<&Credential> {
        self.credentials.values().find(|credential| &*credential.id == id)
    }

    /// Whether the token or API key with this ID is valid and belongs to the account or its parent.
    pub fn has_credential(&self, account: &AccountId, id: &str) -> bool {
        self.credential_by_id(id).is_some_and(|credential| {
            let owner = &credential.account;
            owner == account || self.parent_of(account).is_some_and(|parent| parent.id == *owner)
        })
    }

    /// Returns the users with this email address, one per account.
    pub fn users(&self, email: &str) -> &[Arc<User>] {
        self.users.get(email).map_or(&[], Vec::as_slice)
    }

    /// Returns a user of an account, or a platform user if the account ID is empty.
    pub fn user(&self, account: &AccountId, email: &str) -> Option<&Arc<User>> {
        self.users(email).iter().find(|user| user.account == *account)
    }

    /// Returns all users of an account, in no particular order.
    pub(crate) fn users_in(&self, account: &AccountId) -> Vec<&Arc<User>> {
        self.users.values().flatten().filter(|user| user.account == *account).collect()
    }

    /// Returns a trunk, even a disabled one.
    pub fn trunk(&self, name: &str) -> Option<&Arc<Trunk>> {
        self.trunks.get(name)
    }

    /// Returns all trunks in name order, including disabled ones.
    pub fn trunks(&self) -> impl Iterator<Item = &Arc<Trunk>> {
        self.trunks.values()
    }

    /// The trunks that are being drained, by name.
    pub fn draining(&self) -> &BTreeMap<Arc<str>, DrainingTrunk> {
        &self.draining
    }

    /// The table that maps called numbers to trunks.
    pub fn routes(&self) -> &RouteTable {
        &self.routes
    }

    /// Whether the platform's do-not-call list has entries. Calls do not query an empty list.
    pub(crate) fn has_platform_do_not_call(&self) -> bool {
        self.has_platform_do_not_call
    }

    /// Returns an inbound number and its account.
    pub fn inbound_number(&self, number: &Number) -> Option<(&Arc<Account>, &InboundNumber)> {
        let (account, did) = self.inbound_numbers.get(number)?;
        Some((self.accounts.get(account)?, did))
    }

    /// Returns the account that owns an application sid.
    pub fn owner_of(&self, application: &str) -> Option<&Arc<Account>> {
        self.accounts.get(self.application_owners.get(application)?)
    }
}
