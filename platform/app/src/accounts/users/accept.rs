//! Accepts an invitation or password reset link, and signs the user in.

use serde_json::json;
use yunling_domain::error_code::{CONFLICT, INVITATION_INVALID};
use yunling_store::accounts::invitations::cross_tenant::find_by_token;
use yunling_store::accounts::invitations::{Invitation, InvitationPurpose};

use super::edit::{Edit, EditTarget, NewPassword, edit, new_stored_doc, user_doc, user_not_found};
use super::invite::role_name;
use super::permissions::is_creator_authorised;
use crate::accounts::sign_in::{ClientInfo, SessionTokens, open_session, verify_second_factor};
use crate::config::documents::{Role, UserDoc};
use crate::config::yaml::Parsed;
use crate::requests::fields::bad_field;
use crate::secrets::PlainSecret;
use crate::{App, AppError};

/// The details that the holder of a link may see.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LinkInfo {
    pub email: String,
    /// The account's name. `None` for platform operators.
    pub account: Option<String>,
    pub purpose: InvitationPurpose,
}

#[derive(Debug)]
pub struct AcceptRequest {
    pub token: PlainSecret,
    /// The new password.
    pub password: PlainSecret,
    /// The user's name. `None` uses the name in the invitation.
    pub name: Option<String>,
    /// The second-factor code, if the user already has a second factor.
    pub code: Option<String>,
}

async fn find_link(app: &App, token: &PlainSecret) -> Result<Invitation, AppError> {
    let hashes = app.keyring().all_hashes(token).map(|hash| hex::encode(hash.as_bytes())).collect();
    let invitation = find_by_token(app.store().reader(), hashes, app.clock().now()).await?;
    let invitation = invitation.filter(|link| is_creator_authorised(&app.config(), link));
    invitation.ok_or_else(|| AppError::new(INVITATION_INVALID))
}

/// Describes a link without using it up.
///
/// # Errors
/// `INVITATION_INVALID` if the link is unknown, used, withdrawn or expired, or its creator is no
/// longer authorised.
pub async fn inspect_link(app: &App, token: &PlainSecret) -> Result<LinkInfo, AppError> {
    let link = find_link(app, token).await?;
    let account = app.config().account(&link.account).map(|account| account.name.clone());
    Ok(LinkInfo { email: link.email, account, purpose: link.purpose })
}

/// Uses up a link.
///
/// # Errors
/// `INVITATION_INVALID`; `BAD_PARAMETER`; `SECOND_FACTOR_REQUIRED` or `SIGN_IN_REFUSED` for a user
/// with a second factor, which a link does not replace.
pub async fn accept(
    app: &App,
    request: AcceptRequest,
    client: &ClientInfo,
) -> Result<SessionTokens, AppError> {
    let link = find_link(app, &request.token).await?;
    let password = NewPassword::new(app, request.password, "password").await?;
    let (account, email) = (link.account.clone(), link.email.clone());
    if link.purpose == InvitationPurpose::PasswordReset {
        let config = app.config();
        let user = config.user(&account, &email).ok_or_else(user_not_found)?;
        verify_second_factor(app, user, request.code.as_deref()).await?;
    }
    let actor = format!("user {email}");
    let target = EditTarget { account: &account, email: &email, actor: &actor };
    let name = request.name.as_deref().map(str::trim).filter(|name| !name.is_empty());
    let name = name.map(str::to_owned).or_else(|| link.name.clone());
    edit(app, target, move |stored| {
        let (mut doc, action) = match (link.purpose, stored) {
            (InvitationPurpose::PasswordReset, Some(doc)) => {
                // A link made for a lesser role could give more access than its creator has.
                let has_same_role =
                    user_doc(&doc).is_some_and(|user| role_name(user.role) == link.role);
                if !has_same_role {
                    return Err(AppError::new(INVITATION_INVALID));
                }
                (doc, "user.password")
            }
            (InvitationPurpose::PasswordReset, None) => return Err(user_not_found()),
            (InvitationPurpose::Invitation, None) => {
                (new_stored_doc(&link.account, &invited_user_doc(&link, name)?), "user.accept")
            }
            (InvitationPurpose::Invitation, Some(_)) => {
                return Err(
                    AppError::new(CONFLICT).with_detail("this user already exists in the account")
                );
            }
        };
        password.store_in(&mut doc);
        let detail = json!({ "by": link.invited_by });
        Ok(Edit { doc: Some(doc), action, detail, keep_session: None, used_link: Some(link.id) })
    })
    .await?;
    let user =
        crate::accounts::sign_in::active_user(app, &account, &email).ok_or_else(user_not_found)?;
    open_session(app, &user, client, "link").await
}

/// Creates the user for an invitee who signs in through single sign-on.
///
/// # Errors
/// `INVITATION_INVALID` if the invitation has been used in the meantime.
pub(crate) async fn join_invited(app: &App, link: Invitation) -> Result<(), AppError> {
    let (account, email) = (link.account.clone(), link.email.clone());
    let actor = format!("user {email}");
    let target = EditTarget { account: &account, email: &email, actor: &actor };
    edit(app, target, move |stored| {
        let doc = match stored {
            Some(doc) => doc,
            None => new_stored_doc(&link.account, &invited_user_doc(&link, link.name.clone())?),
        };
        let detail = json!({ "by": link.invited_by });
        Ok(Edit {
            doc: Some(doc),
            action: "user.accept",
            detail,
            keep_session: None,
            used_link: Some(link.id),
        })
    })
    .await
}

/// Builds the user document for an accepted invitation.
fn invited_user_doc(link: &Invitation, name: Option<String>) -> Result<UserDoc, AppError> {
    let invalid = || AppError::new(INVITATION_INVALID);
    let name =
        name.map(|name| name.parse().map(Parsed).map_err(|problem| bad_field("name", problem)));
    let role: Role = serde_json::from_value(link.role.clone().into()).map_err(|_| invalid())?;
    Ok(UserDoc {
        email: Parsed(link.email.parse().map_err(|_| invalid())?),
        password: None,
        password_file: None,
        password_env: None,
        name: name.transpose()?,
        role,
        disabled: None,
    })
}
