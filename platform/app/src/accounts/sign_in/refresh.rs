//! Exchanges a refresh token for the next pair of tokens.

use yunling_domain::error_code::SESSION_ENDED;
use yunling_store::WritePriority;
use yunling_store::accounts::sessions;
use yunling_store::accounts::sessions::cross_tenant;

use super::SessionTokens;
use super::open::{issue_tokens, session_expiry, stored_hash};
use super::refresh_token::{self, RefreshToken, TokenStatus, token_status};
use super::session::force_end;
use crate::auth::SignedIn;
use crate::secrets::PlainSecret;
use crate::{App, AppError};

/// The loser of two concurrent refreshes reads the session again.
const MAX_ATTEMPTS: u32 = 3;

/// Returns the next pair of tokens. A reused token ends the session.
///
/// # Errors
/// `SESSION_ENDED` if the token is invalid or its session has ended.
pub async fn refresh(app: &App, presented: &PlainSecret) -> Result<SessionTokens, AppError> {
    let ended = || AppError::new(SESSION_ENDED);
    let key = refresh_token::key(app);
    let token = RefreshToken::verify(presented, &key).ok_or_else(ended)?;
    let hashes: Vec<_> =
        app.keyring().all_hashes(presented).map(|hash| hex::encode(hash.as_bytes())).collect();
    for _ in 0..MAX_ATTEMPTS {
        let now = app.clock().now();
        let row = cross_tenant::get(app.store().reader(), &token.session).await?;
        let session = row.filter(|session| session.is_live(now)).ok_or_else(ended)?;
        let Some(user) = super::authenticate::active_user(app, &session.account, &session.email)
        else {
            force_end(app, &session, "the user is no longer allowed to sign in").await;
            return Err(ended());
        };
        let signed_in = SignedIn { user, session: session.id.as_str().into() };
        let next = token.next(&key).encode(&key);
        match token_status(&session, &hashes, now) {
            TokenStatus::JustReplaced => {
                return issue_tokens(app, &signed_in, next, session.expires_at).await;
            }
            TokenStatus::Reused => {
                tracing::warn!(session = %session.id, "a refresh token was reused; ending its session");
                force_end(app, &session, "a refresh token was used twice").await;
                return Err(ended());
            }
            TokenStatus::Current => {}
        }
        let (next_hash, expires_at) =
            (stored_hash(app, &next), session_expiry(session.created_at, now));
        let writer = app.store().writer();
        let rotated = writer
            .write(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    sessions::rotate(tx, &session, &next_hash, now, expires_at).await
                })
            })
            .await?;
        if rotated {
            return issue_tokens(app, &signed_in, next, expires_at).await;
        }
    }
    Err(ended())
}
