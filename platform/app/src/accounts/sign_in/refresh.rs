//! Goes on with a session: the next pair of tokens for a refresh token.

use super::Opened;
use super::end::end_for_good;
use super::open::{end_of, stored_hash, with_access};
use super::refresh_token::{self, RefreshToken, Standing, standing};
use crate::auth::SignedIn;
use crate::secrets::Plain;
use crate::{App, AppError};
use yunling_domain::error_code::SESSION_ENDED;
use yunling_store::Lane;
use yunling_store::sessions::{self, platform_side};

/// Two refreshes at the same moment are told apart by the second look.
const LOOKS: u32 = 3;

/// The next pair. A token that was copied ends the session.
///
/// # Errors
/// `SESSION_ENDED`: the token is none, or its session is over.
pub async fn refresh(app: &App, shown: &Plain) -> Result<Opened, AppError> {
    let ended = || AppError::new(SESSION_ENDED);
    let key = refresh_token::key(app);
    let token = RefreshToken::read(shown, &key).ok_or_else(ended)?;
    let hashes: Vec<_> =
        app.keyring().hashes_of(shown).map(|hash| hex::encode(hash.as_bytes())).collect();
    for _ in 0..LOOKS {
        let now = app.clock().now();
        let row = platform_side::get(app.store().reader(), &token.session).await?;
        let session = row.filter(|session| session.is_live(now)).ok_or_else(ended)?;
        let Some(user) = super::check::entitled(app, &session.account, &session.email) else {
            end_for_good(app, &session, "the user is no longer allowed to sign in").await;
            return Err(ended());
        };
        let signed_in = SignedIn { user, session: session.id.as_str().into() };
        let next = token.next(&key).text(&key);
        match standing(&session, &hashes, now) {
            Standing::JustReplaced => {
                return with_access(app, &signed_in, next, session.expires_at).await;
            }
            Standing::Copied => {
                tracing::warn!(session = %session.id, "a refresh token was reused; ending its session");
                end_for_good(app, &session, "a refresh token was used twice").await;
                return Err(ended());
            }
            Standing::InForce => {}
        }
        let (next_hash, until) = (stored_hash(app, &next), end_of(session.created_at, now));
        let writer = app.store().writer();
        let rotated = writer
            .write(Lane::Live, move |tx| {
                Box::pin(
                    async move { sessions::rotate(tx, &session, &next_hash, now, until).await },
                )
            })
            .await?;
        if rotated {
            return with_access(app, &signed_in, next, until).await;
        }
    }
    Err(ended())
}
