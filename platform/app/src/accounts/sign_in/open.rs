//! Opens a session, for any authentication method.

use std::sync::Arc;

use serde_json::json;
use yunling_domain::Micros;
use yunling_domain::error_code::{INTERNAL, SIGN_IN_REFUSED};
use yunling_store::WritePriority;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::sessions::Session;
use yunling_store::accounts::user_auth::UserAuthState;
use yunling_store::accounts::{audit, sessions, user_auth};
use yunling_store::config::resources;

use super::access_token::{self, TokenHolder};
use super::refresh_token::{self, RefreshToken};
use super::{Me, active_user, end_session, get_profile, signing_keys};
use crate::auth::SignedIn;
use crate::config::snapshot::User;
use crate::secrets::PlainSecret;
use crate::{App, AppError};

const DAY_MS: i64 = 24 * 3_600 * 1_000;
/// A session ends if it is not refreshed for this long.
const IDLE_TIMEOUT_MS: i64 = 14 * DAY_MS;
const MAX_LIFETIME_MS: i64 = 90 * DAY_MS;
/// Limit on a user's concurrent sessions. A further sign-in ends the oldest.
pub(super) const MAX_SESSIONS: u64 = 100;
/// These limits match the column widths.
const MAX_ADDRESS_CHARS: usize = 64;
const MAX_USER_AGENT_CHARS: usize = 256;

/// The client from which a user signs in.
#[derive(Debug, Clone, Default)]
pub struct ClientInfo {
    /// The IP address.
    pub address: String,
    pub user_agent: String,
}

/// A session's tokens.
#[derive(Debug)]
pub struct SessionTokens {
    pub access_token: String,
    /// The access token's expiry time.
    pub expires_at: Micros,
    pub refresh_token: PlainSecret,
    pub refresh_expires_at: Micros,
    /// The session's user.
    pub me: Me,
}

/// Returns the expiry time of a session that is refreshed now.
pub(super) fn session_expiry(created_at: Micros, now: Micros) -> Micros {
    now.plus_ms(IDLE_TIMEOUT_MS).min(created_at.plus_ms(MAX_LIFETIME_MS))
}

/// Returns the hash under which a refresh token is stored.
pub(super) fn stored_hash(app: &App, token: &PlainSecret) -> String {
    hex::encode(app.keyring().hash_token(token).as_bytes())
}

/// Opens a session for an authenticated user. The session is always new: nothing that the browser
/// held before becomes a session.
pub(crate) async fn open_session(
    app: &App,
    user: &Arc<User>,
    client: &ClientInfo,
    method: &'static str,
) -> Result<SessionTokens, AppError> {
    let now = app.clock().now();
    let mut id = [0; 16];
    app.random().fill(&mut id);
    let id = format!("ses_{}", hex::encode(id));
    let key = refresh_token::key(app);
    let token = RefreshToken::first(&id, app.random()).encode(&key);
    let truncate = |text: &str, max_chars: usize| text.chars().take(max_chars).collect::<String>();
    let session = Session {
        id: id.clone(),
        account: user.account.clone(),
        email: user.email.to_string(),
        token_hash: stored_hash(app, &token),
        previous_hash: None,
        created_at: now,
        refreshed_at: now,
        expires_at: session_expiry(now, now),
        ended_at: None,
        address: truncate(&client.address, MAX_ADDRESS_CHARS),
        user_agent: truncate(&client.user_agent, MAX_USER_AGENT_CHARS),
    };
    let signed_in = SignedIn { user: Arc::clone(user), session: id.into() };
    let entry = AuditEntry {
        at: now,
        account: user.account.clone(),
        actor: signed_in.actor().to_string(),
        action: "session.begin".to_owned(),
        object: format!("session/{}", session.id),
        detail: json!({ "by": method, "address": session.address }),
    };
    let refresh_expires_at = session.expires_at;
    let writer = app.store().writer();
    let (ended_sessions, version) = writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                // A later change to the user now waits for this transaction, and then ends the
                // session.
                let version = resources::lock_config_version(tx).await?;
                let Session { account, email, .. } = &session;
                let max_remaining = MAX_SESSIONS - 1;
                let ended_sessions =
                    sessions::end_oldest(tx, account, email, max_remaining, now).await?;
                sessions::insert(tx, &session).await?;
                let auth_state = user_auth::get_for_update(tx, &session.account, &session.email);
                let auth_state = UserAuthState { last_sign_in_at: Some(now), ..auth_state.await? };
                user_auth::put(tx, &auth_state).await?;
                audit::append(tx, &entry).await?;
                Ok((ended_sessions, version))
            })
        })
        .await?;
    for session in ended_sessions {
        app.sign_in_context().cache_session(&session, false, now);
    }
    // The user may have changed while the password was being checked.
    app.catch_up(version).await?;
    if active_user(app, &user.account, &user.email)
        .is_none_or(|latest| latest.password != user.password)
    {
        end_session(app, &signed_in, &signed_in.session).await?;
        return Err(AppError::new(SIGN_IN_REFUSED));
    }
    issue_tokens(app, &signed_in, token, refresh_expires_at).await
}

/// Pairs the refresh token with a new access token.
pub(super) async fn issue_tokens(
    app: &App,
    signed_in: &SignedIn,
    refresh_token: PlainSecret,
    refresh_expires_at: Micros,
) -> Result<SessionTokens, AppError> {
    let holder = TokenHolder {
        account: signed_in.user.account.to_string(),
        email: signed_in.user.email.to_string(),
        session: signed_in.session.to_string(),
    };
    let key = signing_keys::signing_key(app).await?;
    let issued = access_token::issue(&key, &holder, app.clock().now());
    let (access_token, expires_at) = issued.map_err(|error| {
        tracing::error!(%error, "failed to sign an access token");
        AppError::new(INTERNAL)
    })?;
    let me = get_profile(app, signed_in).await?;
    Ok(SessionTokens { access_token, expires_at, refresh_token, refresh_expires_at, me })
}
