//! A session's beginning, however its user proved who they are.

use super::access_token::{self, Holder};
use super::refresh_token::{self, RefreshToken};
use super::signing_keys;
use super::{Me, end, entitled, me};
use crate::auth::SignedIn;
use crate::config::directory::User;
use crate::secrets::Plain;
use crate::{App, AppError};
use serde_json::json;
use std::sync::Arc;
use yunling_domain::Micros;
use yunling_domain::error_code::{INTERNAL, SIGN_IN_REFUSED};
use yunling_store::audit::{self, AuditEntry};
use yunling_store::sessions::{self, Session};
use yunling_store::user_facts::{self, UserFacts};
use yunling_store::{Lane, resources};

const DAY_MS: i64 = 24 * 3_600 * 1_000;
/// A session that nobody goes on with ends after so long.
const IDLE_MS: i64 = 14 * DAY_MS;
/// The longest that a session lasts.
const LONGEST_MS: i64 = 90 * DAY_MS;
/// A user's sessions at the same time: a program that signs in again and again ends its own oldest.
pub(super) const MAX_SESSIONS: u64 = 100;
/// As long as their columns.
const ADDRESS_CHARS: usize = 64;
const USER_AGENT_CHARS: usize = 256;

/// Where somebody signs in.
#[derive(Debug, Clone, Default)]
pub struct Client {
    /// Their address.
    pub address: String,
    /// Their program, as it calls itself.
    pub user_agent: String,
}

/// A session's tokens.
#[derive(Debug)]
pub struct Opened {
    /// What requests show.
    pub access_token: String,
    /// Until when.
    pub expires_at: Micros,
    /// What buys the next pair.
    pub refresh_token: Plain,
    /// Until when.
    pub refresh_until: Micros,
    /// Whose session it is.
    pub me: Me,
}

/// When a session ends that began then, and is gone on with now.
pub(super) fn end_of(created_at: Micros, now: Micros) -> Micros {
    now.plus_ms(IDLE_MS).min(created_at.plus_ms(LONGEST_MS))
}

/// The form in which a refresh token is stored.
pub(super) fn stored_hash(app: &App, token: &Plain) -> String {
    hex::encode(app.keyring().hash_token(token).as_bytes())
}

/// Begins a session of a user who has proven to be one. Always a fresh one: nothing that a browser
/// had before becomes a session by signing in.
pub(crate) async fn open(
    app: &App,
    user: &Arc<User>,
    client: &Client,
    by: &'static str,
) -> Result<Opened, AppError> {
    let now = app.clock().now();
    let mut id = [0; 16];
    app.random().fill(&mut id);
    let id = format!("ses_{}", hex::encode(id));
    let key = refresh_token::key(app);
    let token = RefreshToken::first(&id, app.random()).text(&key);
    let clipped = |text: &str, most: usize| text.chars().take(most).collect::<String>();
    let session = Session {
        id: id.clone(),
        account: user.account.clone(),
        email: user.email.to_string(),
        token_hash: stored_hash(app, &token),
        previous_hash: None,
        created_at: now,
        refreshed_at: now,
        expires_at: end_of(now, now),
        ended_at: None,
        address: clipped(&client.address, ADDRESS_CHARS),
        user_agent: clipped(&client.user_agent, USER_AGENT_CHARS),
    };
    let signed_in = SignedIn { user: Arc::clone(user), session: id.into() };
    let entry = AuditEntry {
        at: now,
        account: user.account.clone(),
        who: signed_in.who().to_string(),
        action: "session.begin".to_owned(),
        object: format!("session/{}", session.id),
        detail: json!({ "by": by, "address": session.address }),
    };
    let refresh_until = session.expires_at;
    let writer = app.store().writer();
    let (ended, version) = writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                // A later change of the user now waits for this session, and ends it.
                let version = resources::lock_config_version(tx).await?;
                let Session { account, email, .. } = &session;
                let left = MAX_SESSIONS - 1;
                let ended = sessions::end_oldest(tx, account, email, left, now).await?;
                sessions::insert(tx, &session).await?;
                let facts = user_facts::get_for_change(tx, &session.account, &session.email);
                let facts = UserFacts { last_sign_in_at: Some(now), ..facts.await? };
                user_facts::put(tx, &facts).await?;
                audit::append(tx, &entry).await?;
                Ok((ended, version))
            })
        })
        .await?;
    for session in ended {
        app.sign_in_context().learn(&session, false, now);
    }
    // An earlier change may have come while the password was being checked.
    app.catch_up(version).await?;
    if entitled(app, &user.account, &user.email).is_none_or(|now| now.password != user.password) {
        end(app, &signed_in, &signed_in.session).await?;
        return Err(AppError::new(SIGN_IN_REFUSED));
    }
    with_access(app, &signed_in, token, refresh_until).await
}

/// The refresh token together with a fresh access token.
pub(super) async fn with_access(
    app: &App,
    signed_in: &SignedIn,
    refresh_token: Plain,
    refresh_until: Micros,
) -> Result<Opened, AppError> {
    let holder = Holder {
        account: signed_in.user.account.to_string(),
        email: signed_in.user.email.to_string(),
        session: signed_in.session.to_string(),
    };
    let key = signing_keys::to_sign_with(app).await?;
    let issued = access_token::issue(&key, &holder, app.clock().now());
    let (access_token, expires_at) = issued.map_err(|error| {
        tracing::error!(%error, "failed to sign an access token");
        AppError::new(INTERNAL)
    })?;
    let me = me(app, signed_in).await?;
    Ok(Opened { access_token, expires_at, refresh_token, refresh_until, me })
}
