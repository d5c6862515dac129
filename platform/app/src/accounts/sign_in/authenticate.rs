//! Authenticates access tokens.

use std::sync::Arc;

use yunling_domain::AccountId;
use yunling_domain::error_code::{SESSION_ENDED, UNAUTHORIZED};
use yunling_store::StoreError;
use yunling_store::accounts::sessions::cross_tenant;

use super::access_token::{self, TokenError};
use super::session::force_end;
use super::signing_keys;
use crate::auth::SignedIn;
use crate::config::snapshot::User;
use crate::{App, AppError};

/// Returns the token's user, as currently configured.
///
/// # Errors
/// `UNAUTHORIZED` for an invalid token; `SESSION_ENDED` if the token has expired, the session has
/// ended, or the user may no longer sign in.
pub async fn authenticate(app: &App, token: &str) -> Result<SignedIn, AppError> {
    let ended = || AppError::new(SESSION_ENDED);
    let now = app.clock().now();
    let key_set = signing_keys::verification_keys(app, key_id(token).as_deref()).await?;
    let holder = access_token::verify(&key_set.keys, token, now).map_err(|error| match error {
        TokenError::Expired => ended(),
        TokenError::UnknownKey | TokenError::Invalid => {
            AppError::new(UNAUTHORIZED).with_detail("the access token is invalid")
        }
    })?;
    if !is_session_live(app, &holder.session).await? {
        return Err(ended());
    }
    let account = AccountId::new(holder.account);
    match active_user(app, &account, &holder.email) {
        Some(user) => Ok(SignedIn { user, session: holder.session.into() }),
        None => {
            if let Some(session) = cross_tenant::get(app.store().reader(), &holder.session).await? {
                force_end(app, &session, "the user is no longer allowed to sign in").await;
            }
            Err(ended())
        }
    }
}

/// Reloads a signed-in user, for work that outlasts a request. Returns `None` if the session has
/// ended or the user may no longer sign in.
///
/// # Errors
/// The database cannot be read.
pub(crate) async fn revalidate(
    app: &App,
    current: &SignedIn,
) -> Result<Option<SignedIn>, StoreError> {
    if !is_session_live(app, &current.session).await? {
        return Ok(None);
    }
    let user = active_user(app, &current.user.account, &current.user.email);
    Ok(user.map(|user| SignedIn { user, session: Arc::clone(&current.session) }))
}

pub(crate) async fn is_session_live(app: &App, session: &str) -> Result<bool, StoreError> {
    let (context, now) = (app.sign_in_context(), app.clock().now());
    if let Some(is_live) = context.is_live(session, now) {
        return Ok(is_live);
    }
    let read = Box::pin(cross_tenant::get(app.store().reader(), session));
    let row = app.store().writer().unless_unavailable(read).await?;
    let is_live = row.is_some_and(|session| session.is_live(now));
    context.cache_session(session, is_live, now);
    Ok(is_live)
}

fn key_id(token: &str) -> Option<String> {
    jsonwebtoken::decode_header(token).ok()?.kid
}

/// Returns the user if they may sign in: the user exists and is enabled, and the account exists and
/// is not suspended. An operator has no account, so their `account` is empty.
pub(crate) fn active_user(app: &App, account: &AccountId, email: &str) -> Option<Arc<User>> {
    let config = app.config();
    let user = config.user(account, email).filter(|user| !user.disabled)?;
    let is_active = config.account(account).is_some_and(|account| !account.suspended);
    (is_active || account.as_str().is_empty()).then(|| Arc::clone(user))
}
