//! Lists and ends a user's sessions.

use serde_json::json;
use yunling_domain::error_code::NOT_FOUND;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::sessions::Session;
use yunling_store::accounts::{audit, sessions};
use yunling_store::{StoreError, WritePriority};

use crate::auth::SignedIn;
use crate::{App, AppError};

/// Lists the signed-in user's active sessions, newest first.
///
/// # Errors
/// Database errors.
pub async fn list_sessions(app: &App, signed_in: &SignedIn) -> Result<Vec<Session>, AppError> {
    let (user, now) = (&signed_in.user, app.clock().now());
    Ok(sessions::list(app.store().reader(), &user.account, &user.email, now).await?)
}

/// Ends one of the signed-in user's sessions. Its access tokens stop working at once on this node,
/// and within a second on others.
///
/// # Errors
/// `NOT_FOUND` if the user has no such active session.
pub async fn end_session(app: &App, signed_in: &SignedIn, id: &str) -> Result<(), AppError> {
    let now = app.clock().now();
    let user = &signed_in.user;
    let user_sessions =
        sessions::list(app.store().reader(), &user.account, &user.email, now).await?;
    let session = user_sessions
        .into_iter()
        .find(|session| session.id == id)
        .ok_or_else(|| AppError::new(NOT_FOUND).with_detail("active session not found"))?;
    store_end(app, session, &signed_in.actor(), json!({})).await?;
    Ok(())
}

/// Ends a session on the platform's behalf. If the write fails, the next request tries again.
pub(super) async fn force_end(app: &App, session: &Session, reason: &str) {
    if let Err(error) = store_end(app, session.clone(), "platform", json!({ "why": reason })).await
    {
        tracing::error!(%error, session = %session.id, "failed to end a session");
    }
}

async fn store_end(
    app: &App,
    session: Session,
    actor: &str,
    detail: serde_json::Value,
) -> Result<(), StoreError> {
    let now = app.clock().now();
    let entry = AuditEntry {
        at: now,
        account: session.account.clone(),
        actor: actor.to_owned(),
        action: "session.end".to_owned(),
        object: format!("session/{}", session.id),
        detail,
    };
    let id = session.id.clone();
    let writer = app.store().writer();
    writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let Session { account, email, id, .. } = &session;
                if sessions::end(tx, account, email, id, now).await? {
                    audit::append(tx, &entry).await?;
                }
                Ok(())
            })
        })
        .await?;
    app.sign_in_context().cache_session(&id, false, now);
    Ok(())
}
