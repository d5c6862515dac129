//! Links that somebody who manages users hands out: to become a user, or to set another password.

use super::edit::nobody;
use super::link::make;
use super::rights::{may_change, may_give};
use super::room;
use crate::auth::{Granted, ManageUsers};
use crate::config::documents::{Email, Role};
use crate::config::yaml::Text;
use crate::requests::fields::bad;
use crate::requests::idempotency::{Idempotency, Once, Repeatable};
use crate::{App, AppError};
use serde::{Deserialize, Serialize};
use serde_json::json;
use yunling_domain::Micros;
use yunling_domain::error_code::{CONFLICT, NOT_FOUND};
use yunling_store::Lane;
use yunling_store::audit::{self, AuditEntry};
use yunling_store::invitations::{self, Invitation, Purpose};

/// The operations, as idempotency keys are stored for them.
const INVITE_ROUTE: &str = "inviteUser";
const RESET_ROUTE: &str = "resetUserPassword";

/// A link, to be handed to whom it is for.
#[derive(Debug, Serialize, Deserialize)]
pub struct Invited {
    /// By which it is withdrawn.
    pub id: String,
    /// For whom it is.
    pub email: String,
    /// Which role they get, or have.
    pub role: Role,
    /// The link. It is shown this once.
    pub url: String,
    /// Until when it holds.
    pub expires_at: Micros,
}

/// Invites somebody. A second invitation takes the first one's place.
///
/// # Errors
/// `BAD_PARAMETER`; `SCOPE_MISSING`: the role may do more than the caller; `CONFLICT`: the account has
/// this user already, or as many as it may have; those of the `Idempotency-Key`.
pub async fn invite(
    app: &App,
    caller: &Granted<ManageUsers>,
    email: &str,
    role: Role,
    name: Option<&str>,
    idempotency: Option<Idempotency>,
) -> Result<Once<Invited>, AppError> {
    let repeatable = Repeatable::new(app, caller, INVITE_ROUTE, idempotency);
    if let Some(earlier) = repeatable.earlier().await? {
        return Ok(earlier);
    }
    let email = email.parse::<Email>().map_err(|problem| bad("email", problem))?.to_string();
    may_give(caller.scopes(), role)?;
    let name = name.map(str::trim).filter(|name| !name.is_empty());
    let name = name.map(|name| name.parse::<Text<128>>().map_err(|problem| bad("name", problem)));
    if app.directory().user(caller.account(), &email).is_some() {
        return Err(AppError::field(CONFLICT, "email", "this user already exists in the account"));
    }
    let name = name.transpose()?.map(|name| name.to_string());
    room::for_guest(app, caller.account(), &email).await?;
    link(app, caller, Purpose::Invitation, (email, role, name), repeatable).await
}

/// Makes a link by which a user sets another password.
///
/// # Errors
/// `NOT_FOUND`; `SCOPE_MISSING`: they may do more than the caller; those of the `Idempotency-Key`.
pub async fn reset_password(
    app: &App,
    caller: &Granted<ManageUsers>,
    email: &str,
    idempotency: Option<Idempotency>,
) -> Result<Once<Invited>, AppError> {
    let repeatable = Repeatable::new(app, caller, RESET_ROUTE, idempotency);
    if let Some(earlier) = repeatable.earlier().await? {
        return Ok(earlier);
    }
    let directory = app.directory();
    let user = directory.user(caller.account(), email).ok_or_else(nobody)?;
    may_change(caller.scopes(), user.role)?;
    let whom = (email.to_owned(), user.role, user.name.clone());
    link(app, caller, Purpose::PasswordReset, whom, repeatable).await
}

/// The invitations that were not used yet, the newest first.
///
/// # Errors
/// Those of the database.
pub async fn invitations(
    app: &App,
    caller: &Granted<ManageUsers>,
) -> Result<Vec<Invitation>, AppError> {
    let links =
        invitations::list(app.store().reader(), caller.account(), app.clock().now()).await?;
    Ok(links.into_iter().filter(|link| link.purpose == Purpose::Invitation).collect())
}

/// Withdraws an invitation.
///
/// # Errors
/// `NOT_FOUND` where the account has none with this id, or it was used.
pub async fn withdraw(app: &App, caller: &Granted<ManageUsers>, id: &str) -> Result<(), AppError> {
    let (account, id) = (caller.account().clone(), id.to_owned());
    let entry = entry(app, caller, "invitation.withdraw", format!("invitation/{id}"), json!({}));
    let writer = app.store().writer();
    let was_there = writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                let was_there = invitations::delete(tx, &account, &id).await?;
                if was_there {
                    audit::append(tx, &entry).await?;
                }
                Ok(was_there)
            })
        })
        .await?;
    let missing = "pending invitation not found";
    was_there.then_some(()).ok_or_else(|| AppError::new(NOT_FOUND).with_detail(missing))
}

async fn link(
    app: &App,
    caller: &Granted<ManageUsers>,
    purpose: Purpose,
    whom: (String, Role, Option<String>),
    repeatable: Repeatable,
) -> Result<Once<Invited>, AppError> {
    let made = make(app, (caller.account(), caller.who()), purpose, whom);
    let (handed, row, entry) = (made.handed, made.row, made.entry);
    repeatable
        .write(handed, move |tx| {
            Box::pin(async move {
                invitations::insert(tx, &row).await?;
                audit::append(tx, &entry).await
            })
        })
        .await
}

/// As documents write it.
pub(super) fn role_name(role: Role) -> String {
    serde_json::to_value(role)
        .ok()
        .and_then(|name| name.as_str().map(str::to_owned))
        .unwrap_or_default()
}

fn entry(
    app: &App,
    caller: &Granted<ManageUsers>,
    action: &str,
    object: String,
    detail: serde_json::Value,
) -> AuditEntry {
    AuditEntry {
        at: app.clock().now(),
        account: caller.account().clone(),
        who: caller.who().to_owned(),
        action: action.to_owned(),
        object,
        detail,
    }
}
