//! Who shows an access token.

use super::access_token::{self, Unfit};
use super::{end, signing_keys};
use crate::auth::SignedIn;
use crate::config::directory::User;
use crate::{App, AppError};
use std::sync::Arc;
use yunling_domain::AccountId;
use yunling_domain::error_code::{SESSION_ENDED, UNAUTHORIZED};
use yunling_store::StoreError;
use yunling_store::sessions::platform_side;

/// The user whose token this is, as the configuration has them now.
///
/// # Errors
/// `UNAUTHORIZED`: it is none of ours; `SESSION_ENDED`: it has expired, its session was ended, or its
/// user may not sign in any more.
pub async fn check(app: &App, token: &str) -> Result<SignedIn, AppError> {
    let ended = || AppError::new(SESSION_ENDED);
    let now = app.clock().now();
    let known = signing_keys::that_hold(app, key_name(token).as_deref()).await?;
    let holder = access_token::read(&known.keys, token, now).map_err(|unfit| match unfit {
        Unfit::Expired => ended(),
        Unfit::UnknownKey | Unfit::Forged => {
            AppError::new(UNAUTHORIZED).with_detail("the access token is invalid")
        }
    })?;
    if !is_live(app, &holder.session).await? {
        return Err(ended());
    }
    let account = AccountId::new(holder.account);
    match entitled(app, &account, &holder.email) {
        Some(user) => Ok(SignedIn { user, session: holder.session.into() }),
        None => {
            if let Some(session) = platform_side::get(app.store().reader(), &holder.session).await?
            {
                end::end_for_good(app, &session, "the user is no longer allowed to sign in").await;
            }
            Err(ended())
        }
    }
}

/// Somebody who has signed in, as the configuration has them now; nothing where their session is over or
/// they may not sign in any more. For what lasts longer than a request.
///
/// # Errors
/// Those of a read.
pub(crate) async fn look_again(
    app: &App,
    known: &SignedIn,
) -> Result<Option<SignedIn>, StoreError> {
    if !is_live(app, &known.session).await? {
        return Ok(None);
    }
    let user = entitled(app, &known.user.account, &known.user.email);
    Ok(user.map(|user| SignedIn { user, session: Arc::clone(&known.session) }))
}

pub(crate) async fn is_live(app: &App, session: &str) -> Result<bool, StoreError> {
    let (desk, now) = (app.sign_in_context(), app.clock().now());
    if let Some(is_live) = desk.is_live(session, now) {
        return Ok(is_live);
    }
    let row = platform_side::get(app.store().reader(), session).await?;
    let is_live = row.is_some_and(|session| session.is_live(now));
    desk.learn(session, is_live, now);
    Ok(is_live)
}

fn key_name(token: &str) -> Option<String> {
    jsonwebtoken::decode_header(token).ok()?.kid
}

/// The user, where they may sign in: neither they nor their account are gone or closed.
pub(crate) fn entitled(app: &App, account: &AccountId, email: &str) -> Option<Arc<User>> {
    let directory = app.directory();
    let user = directory.user(account, email).filter(|user| !user.disabled)?;
    let is_open = directory.account(account).is_some_and(|account| !account.suspended);
    (is_open || account.as_str().is_empty()).then(|| Arc::clone(user))
}
