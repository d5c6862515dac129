//! Who may make whom what. Pure.

use super::invite::role_name;
use crate::AppError;
use crate::auth::{ManageUsers, Scope, Scopes, SignedIn};
use crate::config::directory::{Directory, User};
use crate::config::documents::{Role, UserDoc};
use std::sync::Arc;
use yunling_domain::error_code::{BAD_PARAMETER, LAST_ADMIN, SCOPE_MISSING};
use yunling_store::invitations::Invitation;

/// Whether whoever has these scopes may make somebody a user with this role.
///
/// # Errors
/// `BAD_PARAMETER`: no account has operators; `SCOPE_MISSING`: the role has more.
pub(super) fn may_give(scopes: &Scopes, role: Role) -> Result<(), AppError> {
    if role == Role::Operator {
        let detail = "the operator role is not available in an account: expected owner, admin, analyst, supervisor or agent";
        return Err(AppError::field(BAD_PARAMETER, "role", detail));
    }
    if scopes.cover(&role.scopes()) {
        Ok(())
    } else {
        Err(AppError::field(SCOPE_MISSING, "role", "this role has permissions that you lack"))
    }
}

/// Whether whoever has these scopes may change a user who has this role.
///
/// # Errors
/// `SCOPE_MISSING`.
pub(super) fn may_change(scopes: &Scopes, role: Role) -> Result<(), AppError> {
    if scopes.cover(&role.scopes()) {
        Ok(())
    } else {
        Err(AppError::new(SCOPE_MISSING).with_detail("this user has permissions that you lack"))
    }
}

/// The roles, by name, of people for whom somebody with this one may make links; none where they manage
/// no users.
pub(super) fn given_by(role: Role) -> Vec<String> {
    let scopes = role.scopes();
    if !scopes.include(Scope::ManageUsers) {
        return Vec::new();
    }
    let roles = [Role::Owner, Role::Admin, Role::Analyst, Role::Supervisor, Role::Agent];
    let given = roles.into_iter().filter(|role| may_give(&scopes, *role).is_ok());
    given.map(role_name).collect()
}

/// Whether the user who made a link could still make it, if a user did, or whether the credential is still
/// valid that did. What users made for their own account is withdrawn when they change; this holds for
/// sub-accounts too, for operators, and for a link that was made at the moment of the change.
pub(crate) fn is_backed(directory: &Directory, link: &Invitation) -> bool {
    if directory.account(&link.account).is_none_or(|account| account.suspended) {
        return false;
    }
    if let Some(credential) = link.invited_by.strip_prefix("credential ") {
        // In a sub-account its name is followed by whose it is.
        let id = credential.split_once(' ').map_or(credential, |(id, _)| id);
        return directory.has_credential(&link.account, id);
    }
    let Some(email) = link.invited_by.strip_prefix("user ") else { return true };
    let may = |user: &Arc<User>| {
        let there = SignedIn { user: Arc::clone(user), session: "".into() };
        let granted = there.grant::<ManageUsers>(directory, Some(link.account.as_str()));
        !user.disabled && granted.is_ok() && given_by(user.role).contains(&link.role)
    };
    directory.users(email).iter().any(may)
}

/// Whether an account keeps those that it needs: where it had an owner, one, and where somebody managed
/// its users, somebody who does.
///
/// # Errors
/// `LAST_ADMIN`.
pub(super) fn keeps_somebody(before: &[UserDoc], after: &[UserDoc]) -> Result<(), AppError> {
    let has = |users: &[UserDoc], scope: Scope| {
        let mut active = users.iter().filter(|user| user.disabled != Some(true));
        active.any(|user| user.role.scopes().include(scope))
    };
    for scope in [Scope::ManageAccounts, Scope::ManageUsers] {
        if has(before, scope) && !has(after, scope) {
            return Err(AppError::new(LAST_ADMIN));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use yunling_domain::ErrorCode;

    #[test]
    fn nobody_gives_more_than_they_have() {
        use Role::{Admin, Agent, Analyst, Operator, Owner, Supervisor};
        // Which roles the one in front may give.
        let cases = [
            (Owner, &[Owner, Admin, Analyst, Supervisor, Agent][..]),
            (Admin, &[Admin, Analyst, Supervisor, Agent]),
            (Supervisor, &[Analyst, Supervisor, Agent]),
            (Analyst, &[Analyst]),
            (Agent, &[Agent]),
        ];
        for (giver, given) in cases {
            for role in [Operator, Owner, Admin, Analyst, Supervisor, Agent] {
                let found = may_give(&giver.scopes(), role).is_ok();
                assert_eq!(found, given.contains(&role), "{giver:?} to {role:?}");
            }
        }
    }

    #[test]
    fn an_account_keeps_an_owner_and_somebody_who_manages_users() {
        let users = |text: &str| -> Vec<UserDoc> {
            let one = |word: &str| {
                let (role, disabled) =
                    word.strip_prefix('-').map_or((word, false), |of| (of, true));
                let user =
                    serde_json::json!({ "email": "a@b.c", "role": role, "disabled": disabled });
                serde_json::from_value(user).expect("a sound user")
            };
            text.split_whitespace().map(one).collect()
        };
        let kept: Result<(), ErrorCode> = Ok(());
        let cases = [
            ("owner admin", "owner", kept),
            ("owner admin", "admin", Err(LAST_ADMIN)),
            ("owner owner", "owner", kept),
            ("owner", "-owner admin", Err(LAST_ADMIN)),
            ("admin agent", "agent", Err(LAST_ADMIN)),
            ("admin agent", "-admin agent", Err(LAST_ADMIN)),
            ("admin agent", "owner agent", kept),
            ("agent", "", kept),
            ("", "agent", kept),
        ];
        for (before, after, expected) in cases {
            let found = keeps_somebody(&users(before), &users(after)).map_err(|no| no.code);
            assert_eq!(found, expected, "{before:?} to {after:?}");
        }
    }
}
