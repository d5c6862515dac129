//! Invitation and password reset links that an administrator creates.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use serde_json::json;
use yunling_domain::error_code::{CONFLICT, NOT_FOUND};
use yunling_domain::{AccountId, Micros};
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::invitations::{Invitation, InvitationPurpose};
use yunling_store::accounts::{audit, invitations};
use yunling_store::config::resources;
use yunling_store::{StoreError, WritePriority};

use super::edit::user_not_found;
use super::link::build_link;
use super::permissions::{ensure_can_change, ensure_can_grant};
use crate::auth::{Granted, ManageUsers};
use crate::config::documents::{Email, ResourceKind, Role};
use crate::config::quota::{MAX_PER_KIND, limit_reached};
use crate::config::yaml::Text;
use crate::requests::fields::bad_field;
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError};

/// The operation names under which idempotency keys are stored.
const INVITE_OPERATION_ID: &str = "inviteUser";
const RESET_OPERATION_ID: &str = "resetUserPassword";

/// A link to give to its recipient.
#[derive(Debug, Serialize, Deserialize)]
pub struct IssuedLink {
    /// Identifies the link for withdrawal.
    pub id: String,
    pub email: String,
    /// The role that the recipient gets, or already has.
    pub role: Role,
    /// Shown only this once.
    pub url: String,
    pub expires_at: Micros,
}

/// Invites a user. A new invitation replaces an earlier one.
///
/// # Errors
/// `BAD_PARAMETER`; `SCOPE_MISSING` if the role has permissions that the client lacks; `CONFLICT`
/// if the user exists or the account is at its user limit; `Idempotency-Key` errors.
pub async fn invite(
    app: &App,
    principal: &Granted<ManageUsers>,
    email: &str,
    role: Role,
    name: Option<&str>,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<IssuedLink>, AppError> {
    let idempotent_request =
        IdempotentRequest::new(app, principal, INVITE_OPERATION_ID, idempotency);
    if let Some(replay) = idempotent_request.find_replay().await? {
        return Ok(replay);
    }
    let email = email.parse::<Email>().map_err(|problem| bad_field("email", problem))?.to_string();
    ensure_can_grant(principal.scopes(), role)?;
    let name = name.map(str::trim).filter(|name| !name.is_empty());
    let name =
        name.map(|name| name.parse::<Text<128>>().map_err(|problem| bad_field("name", problem)));
    if app.config().user(principal.account(), &email).is_some() {
        return Err(AppError::field(CONFLICT, "email", "this user already exists in the account"));
    }
    let name = name.transpose()?.map(|name| name.to_string());
    check_user_limit(app, principal.account(), &email).await?;
    issue_link(
        app,
        principal,
        InvitationPurpose::Invitation,
        (email, role, name),
        idempotent_request,
    )
    .await
}

/// Creates a password reset link for a user.
///
/// # Errors
/// `NOT_FOUND`; `SCOPE_MISSING` if the user has permissions that the client lacks;
/// `Idempotency-Key` errors.
pub async fn reset_password(
    app: &App,
    principal: &Granted<ManageUsers>,
    email: &str,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<IssuedLink>, AppError> {
    let idempotent_request =
        IdempotentRequest::new(app, principal, RESET_OPERATION_ID, idempotency);
    if let Some(replay) = idempotent_request.find_replay().await? {
        return Ok(replay);
    }
    let config = app.config();
    let user = config.user(principal.account(), email).ok_or_else(user_not_found)?;
    ensure_can_change(principal.scopes(), user.role)?;
    let recipient = (email.to_owned(), user.role, user.name.clone());
    issue_link(app, principal, InvitationPurpose::PasswordReset, recipient, idempotent_request)
        .await
}

/// Lists pending invitations, newest first.
///
/// # Errors
/// Database errors.
pub async fn list_invitations(
    app: &App,
    principal: &Granted<ManageUsers>,
) -> Result<Vec<Invitation>, AppError> {
    let links =
        invitations::list(app.store().reader(), principal.account(), app.clock().now()).await?;
    Ok(links.into_iter().filter(|link| link.purpose == InvitationPurpose::Invitation).collect())
}

/// Returns the addresses that have a pending invitation.
pub(crate) async fn invited_addresses(
    app: &App,
    account: &AccountId,
) -> Result<BTreeSet<String>, StoreError> {
    let links = invitations::list(app.store().reader(), account, app.clock().now()).await?;
    let pending = links.into_iter().filter(|link| link.purpose == InvitationPurpose::Invitation);
    Ok(pending.map(|link| link.email).collect())
}

/// Withdraws an invitation.
///
/// # Errors
/// `NOT_FOUND` if the account has no pending invitation with this ID.
pub async fn withdraw(
    app: &App,
    principal: &Granted<ManageUsers>,
    id: &str,
) -> Result<(), AppError> {
    let (account, id) = (principal.account().clone(), id.to_owned());
    let links = invitations::list(app.store().reader(), &account, app.clock().now()).await?;
    let detail = json!({ "name": links.iter().find(|link| link.id == id).map(|link| &link.email) });
    let entry =
        audit_entry(app, principal, "invitation.withdraw", format!("invitation/{id}"), detail);
    let writer = app.store().writer();
    let existed = writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let existed = invitations::delete(tx, &account, &id).await?;
                if existed {
                    audit::append(tx, &entry).await?;
                }
                Ok(existed)
            })
        })
        .await?;
    let detail = "pending invitation not found";
    existed.then_some(()).ok_or_else(|| AppError::new(NOT_FOUND).with_detail(detail))
}

async fn issue_link(
    app: &App,
    principal: &Granted<ManageUsers>,
    purpose: InvitationPurpose,
    recipient: (String, Role, Option<String>),
    idempotent_request: IdempotentRequest,
) -> Result<IdempotentOutcome<IssuedLink>, AppError> {
    let new_link = build_link(app, (principal.account(), principal.actor()), purpose, recipient);
    let (issued, row, entry) = (new_link.issued, new_link.row, new_link.entry);
    idempotent_request
        .write(issued, move |tx| {
            Box::pin(async move {
                invitations::insert(tx, &row).await?;
                audit::append(tx, &entry).await
            })
        })
        .await
}

/// Returns the role's name as written in documents.
pub(super) fn role_name(role: Role) -> String {
    serde_json::to_value(role)
        .ok()
        .and_then(|name| name.as_str().map(str::to_owned))
        .unwrap_or_default()
}

fn audit_entry(
    app: &App,
    principal: &Granted<ManageUsers>,
    action: &str,
    object: String,
    detail: serde_json::Value,
) -> AuditEntry {
    AuditEntry {
        at: app.clock().now(),
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: action.to_owned(),
        object,
        detail,
    }
}

/// Checks that an invitation fits the account's user limit. Pending invitations count, because each
/// must be able to become a user and all are listed at once. Inviting an address again takes no
/// further slot.
///
/// # Errors
/// `CONFLICT`.
async fn check_user_limit(app: &App, account: &AccountId, email: &str) -> Result<(), AppError> {
    let (reader, now) = (app.store().reader(), app.clock().now());
    let users = resources::count(reader, ResourceKind::User.as_str(), account.as_str()).await?;
    let other_invitations = invitations::count_others_invited(reader, account, email, now).await?;
    if users + other_invitations < MAX_PER_KIND {
        return Ok(());
    }
    Err(limit_reached("users and pending invitations", MAX_PER_KIND))
}
