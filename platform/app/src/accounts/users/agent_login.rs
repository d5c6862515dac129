//! A *login* is a user who signs in by agent number. Its address is in a domain that can never
//! exist (RFC 2606), so sessions, roles and the audit log treat it like any other user.

use yunling_domain::error_code::SCOPE_MISSING;

use super::permissions::ensure_can_grant;
use crate::AppError;
use crate::auth::{Scope, Scopes};
use crate::config::documents::Role;

const SUFFIX: &str = "@agent.invalid";

pub(crate) fn login_address(number: &str) -> String {
    format!("{number}{SUFFIX}")
}

/// Returns the agent number, if the address is a login's.
pub(crate) fn login_number(address: &str) -> Option<&str> {
    address.strip_suffix(SUFFIX)
}

/// Checks for the permissions that inviting an agent needs.
pub(crate) fn ensure_can_create_logins(scopes: &Scopes) -> Result<(), AppError> {
    if scopes.includes(Scope::ManageUsers) && ensure_can_grant(scopes, Role::Agent).is_ok() {
        return Ok(());
    }
    let detail = "creating logins requires the scopes users:manage and calls:dial";
    Err(AppError::new(SCOPE_MISSING).with_detail(detail))
}
