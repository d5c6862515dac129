//! Chooses who receives an account's alert emails.

use yunling_domain::AccountId;

use super::login_number;
use crate::config::documents::Role;
use crate::config::snapshot::{Account, ConfigSnapshot};

/// Returns the addresses of the account's owners and administrators. A sub-account without any uses
/// its parent's.
pub(crate) fn alert_recipients(config: &ConfigSnapshot, account: &Account) -> Vec<String> {
    let own = administrators(config, &account.id);
    match &account.parent {
        Some(parent) if own.is_empty() => administrators(config, parent),
        _ => own,
    }
}

fn administrators(config: &ConfigSnapshot, account: &AccountId) -> Vec<String> {
    let users = config.users_in(account).into_iter();
    let users =
        users.filter(|user| !user.disabled && matches!(user.role, Role::Owner | Role::Admin));
    let users = users.filter(|user| login_number(&user.email).is_none());
    users.map(|user| user.email.to_string()).collect()
}
