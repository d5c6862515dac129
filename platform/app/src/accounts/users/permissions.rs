//! Pure permission rules for managing users.

use std::sync::Arc;

use yunling_domain::error_code::{BAD_PARAMETER, LAST_ADMIN, SCOPE_MISSING};
use yunling_store::accounts::invitations::Invitation;

use super::invite::role_name;
use crate::AppError;
use crate::auth::{ManageUsers, Scope, Scopes, SignedIn};
use crate::config::documents::{Role, UserDoc};
use crate::config::snapshot::{ConfigSnapshot, User};

/// Checks that these scopes may grant this role.
///
/// # Errors
/// `BAD_PARAMETER` for the operator role, which accounts do not have; `SCOPE_MISSING` if the role
/// has more permissions.
pub(super) fn ensure_can_grant(scopes: &Scopes, role: Role) -> Result<(), AppError> {
    if role == Role::Operator {
        let detail = "the operator role is not available in an account: expected owner, admin, analyst, supervisor or agent";
        return Err(AppError::field(BAD_PARAMETER, "role", detail));
    }
    if scopes.covers(&role.scopes()) {
        Ok(())
    } else {
        Err(AppError::field(SCOPE_MISSING, "role", "this role has permissions that you lack"))
    }
}

/// Checks that these scopes may change a user who has this role.
///
/// # Errors
/// `SCOPE_MISSING`.
pub(super) fn ensure_can_change(scopes: &Scopes, role: Role) -> Result<(), AppError> {
    if scopes.covers(&role.scopes()) {
        Ok(())
    } else {
        Err(AppError::new(SCOPE_MISSING).with_detail("this user has permissions that you lack"))
    }
}

/// Returns the names of the roles for which this role may create links. Empty if it cannot manage
/// users.
pub(super) fn grantable_roles(role: Role) -> Vec<String> {
    let scopes = role.scopes();
    if !scopes.includes(Scope::ManageUsers) {
        return Vec::new();
    }
    let roles = [Role::Owner, Role::Admin, Role::Analyst, Role::Supervisor, Role::Agent];
    let grantable = roles.into_iter().filter(|role| ensure_can_grant(&scopes, *role).is_ok());
    grantable.map(role_name).collect()
}

/// Whether the user who created a link could still create it, or the credential that did is still
/// valid. A change to a user withdraws their links in their own account; this check also covers
/// sub-accounts, operators and links created during the change.
pub(crate) fn is_creator_authorised(config: &ConfigSnapshot, link: &Invitation) -> bool {
    if config.account(&link.account).is_none_or(|account| account.suspended) {
        return false;
    }
    if let Some(credential) = link.invited_by.strip_prefix("credential ") {
        // In a sub-account, the credential's ID is followed by its owner.
        let id = credential.split_once(' ').map_or(credential, |(id, _)| id);
        return config.has_credential(&link.account, id);
    }
    let Some(email) = link.invited_by.strip_prefix("user ") else { return true };
    let is_authorised = |user: &Arc<User>| {
        let signed_in = SignedIn { user: Arc::clone(user), session: "".into() };
        let granted = signed_in.grant::<ManageUsers>(config, Some(link.account.as_str()));
        !user.disabled && granted.is_ok() && grantable_roles(user.role).contains(&link.role)
    };
    config.users(email).iter().any(is_authorised)
}

/// Checks that an account that had an owner keeps one, and likewise a user who can manage users.
///
/// # Errors
/// `LAST_ADMIN`.
pub(super) fn ensure_admin_remains(before: &[UserDoc], after: &[UserDoc]) -> Result<(), AppError> {
    let has_scope = |users: &[UserDoc], scope: Scope| {
        let mut active = users.iter().filter(|user| user.disabled != Some(true));
        active.any(|user| user.role.scopes().includes(scope))
    };
    for scope in [Scope::ManageAccounts, Scope::ManageUsers] {
        if has_scope(before, scope) && !has_scope(after, scope) {
            return Err(AppError::new(LAST_ADMIN));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use yunling_domain::ErrorCode;

    use super::*;

    #[test]
    fn a_role_grants_only_roles_that_it_covers() {
        use Role::{Admin, Agent, Analyst, Operator, Owner, Supervisor};
        // Each role, with the roles that it may grant.
        let cases = [
            (Owner, &[Owner, Admin, Analyst, Supervisor, Agent][..]),
            (Admin, &[Admin, Analyst, Supervisor, Agent]),
            (Supervisor, &[Analyst, Supervisor, Agent]),
            (Analyst, &[Analyst]),
            (Agent, &[Agent]),
        ];
        for (granter, grantable) in cases {
            for role in [Operator, Owner, Admin, Analyst, Supervisor, Agent] {
                let can_grant = ensure_can_grant(&granter.scopes(), role).is_ok();
                assert_eq!(can_grant, grantable.contains(&role), "{granter:?} to {role:?}");
            }
        }
    }

    #[test]
    fn an_account_keeps_an_owner_and_a_user_manager() {
        let users = |text: &str| -> Vec<UserDoc> {
            let parse_user = |word: &str| {
                let (role, disabled) =
                    word.strip_prefix('-').map_or((word, false), |role| (role, true));
                let user =
                    serde_json::json!({ "email": "a@b.c", "role": role, "disabled": disabled });
                serde_json::from_value(user).expect("a valid user")
            };
            text.split_whitespace().map(parse_user).collect()
        };
        let ok: Result<(), ErrorCode> = Ok(());
        let cases = [
            ("owner admin", "owner", ok),
            ("owner admin", "admin", Err(LAST_ADMIN)),
            ("owner owner", "owner", ok),
            ("owner", "-owner admin", Err(LAST_ADMIN)),
            ("admin agent", "agent", Err(LAST_ADMIN)),
            ("admin agent", "-admin agent", Err(LAST_ADMIN)),
            ("admin agent", "owner agent", ok),
            ("agent", "", ok),
            ("", "agent", ok),
        ];
        for (before, after, expected) in cases {
            let result =
                ensure_admin_remains(&users(before), &users(after)).map_err(|error| error.code);
            assert_eq!(result, expected, "{before:?} to {after:?}");
        }
    }
}
