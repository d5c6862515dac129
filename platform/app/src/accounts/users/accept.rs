//! What somebody does with a link: becomes a user, or sets another password. Either way they are signed
//! in then.

use super::edit::{Edit, NewPassword, Place, edit, fresh, nobody, read};
use super::invite::role_name;
use super::rights::is_backed;
use crate::accounts::sign_in::{Client, Opened, open, pass_second_factor};
use crate::config::documents::{Role, UserDoc};
use crate::config::yaml::Parsed;
use crate::requests::fields::bad;
use crate::secrets::Plain;
use crate::{App, AppError};
use serde_json::json;
use yunling_domain::error_code::{CONFLICT, INVITATION_INVALID};
use yunling_store::invitations::platform_side::of_token;
use yunling_store::invitations::{Invitation, Purpose};

/// What a link is, for whoever holds it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Looked {
    /// For whom it is.
    pub email: String,
    /// The account's name; absent for the platform's operators.
    pub account: Option<String>,
    /// What it is for.
    pub purpose: Purpose,
}

/// What whoever holds a link chooses.
#[derive(Debug)]
pub struct Acceptance {
    /// The link's token.
    pub token: Plain,
    /// Their password from now on.
    pub password: Plain,
    /// How they are called; absent: as the invitation says.
    pub name: Option<String>,
    /// The code of their second factor, where they have one already.
    pub code: Option<String>,
}

async fn find(app: &App, token: &Plain) -> Result<Invitation, AppError> {
    let hashes = app.keyring().hashes_of(token).map(|hash| hex::encode(hash.as_bytes())).collect();
    let found = of_token(app.store().reader(), hashes, app.clock().now()).await?;
    let found = found.filter(|link| is_backed(&app.directory(), link));
    found.ok_or_else(|| AppError::new(INVITATION_INVALID))
}

/// Says what a link is, without using it.
///
/// # Errors
/// `INVITATION_INVALID`: it is none, was used or withdrawn, has expired, or whoever made it could not any
/// more.
pub async fn look(app: &App, token: &Plain) -> Result<Looked, AppError> {
    let link = find(app, token).await?;
    let account = app.directory().account(&link.account).map(|account| account.name.clone());
    Ok(Looked { email: link.email, account, purpose: link.purpose })
}

/// Uses a link, once.
///
/// # Errors
/// `INVITATION_INVALID`; `BAD_PARAMETER`; `SECOND_FACTOR_REQUIRED` and `SIGN_IN_REFUSED` for who has a
/// second factor: a link does not take its place.
pub async fn accept(app: &App, wish: Acceptance, client: &Client) -> Result<Opened, AppError> {
    let link = find(app, &wish.token).await?;
    let password = NewPassword::of(app, wish.password, "password").await?;
    let (account, email) = (link.account.clone(), link.email.clone());
    if link.purpose == Purpose::PasswordReset {
        let directory = app.directory();
        let user = directory.user(&account, &email).ok_or_else(nobody)?;
        pass_second_factor(app, user, wish.code.as_deref()).await?;
    }
    let who = format!("user {email}");
    let place = Place { account: &account, email: &email, who: &who };
    let name = wish.name.as_deref().map(str::trim).filter(|name| !name.is_empty());
    let name = name.map(str::to_owned).or_else(|| link.name.clone());
    edit(app, place, move |stored| {
        let (mut doc, action) = match (link.purpose, stored) {
            (Purpose::PasswordReset, Some(doc)) => {
                // Made for who could do less, it would open more than its maker may.
                let is_same = read(&doc).is_some_and(|user| role_name(user.role) == link.role);
                if !is_same {
                    return Err(AppError::new(INVITATION_INVALID));
                }
                (doc, "user.password")
            }
            (Purpose::PasswordReset, None) => return Err(nobody()),
            (Purpose::Invitation, None) => {
                (fresh(&link.account, &invited(&link, name)?), "user.accept")
            }
            (Purpose::Invitation, Some(_)) => {
                return Err(
                    AppError::new(CONFLICT).with_detail("this user already exists in the account")
                );
            }
        };
        password.set(&mut doc);
        let detail = json!({ "by": link.invited_by });
        Ok(Edit { doc: Some(doc), action, detail, keeps: None, uses: Some(link.id) })
    })
    .await?;
    let user = crate::accounts::sign_in::entitled(app, &account, &email).ok_or_else(nobody)?;
    open(app, &user, client, "link").await
}

/// Makes a user of somebody who was invited and signs in without a password of ours.
///
/// # Errors
/// `INVITATION_INVALID` where it was used meanwhile.
pub(crate) async fn join_invited(app: &App, link: Invitation) -> Result<(), AppError> {
    let (account, email) = (link.account.clone(), link.email.clone());
    let who = format!("user {email}");
    let place = Place { account: &account, email: &email, who: &who };
    edit(app, place, move |stored| {
        let doc = match stored {
            Some(doc) => doc,
            None => fresh(&link.account, &invited(&link, link.name.clone())?),
        };
        let detail = json!({ "by": link.invited_by });
        Ok(Edit { doc: Some(doc), action: "user.accept", detail, keeps: None, uses: Some(link.id) })
    })
    .await
}

/// The document of somebody who accepts.
fn invited(link: &Invitation, name: Option<String>) -> Result<UserDoc, AppError> {
    let invalid = || AppError::new(INVITATION_INVALID);
    let name = name.map(|name| name.parse().map(Parsed).map_err(|problem| bad("name", problem)));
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
