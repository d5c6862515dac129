//! Signs out.

use crate::auth::SignedIn;
use crate::{App, AppError};
use serde_json::json;
use yunling_domain::error_code::NOT_FOUND;
use yunling_store::audit::{self, AuditEntry};
use yunling_store::sessions::{self, Session};
use yunling_store::{Lane, StoreError};

/// Ends a session of the user who asks, this one or another. Its access tokens open nothing from now
/// on, on other nodes within a second.
///
/// # Errors
/// `NOT_FOUND` where the user has no such session that is not over.
pub async fn end(app: &App, signed_in: &SignedIn, id: &str) -> Result<(), AppError> {
    let now = app.clock().now();
    let user = &signed_in.user;
    let own = sessions::list(app.store().reader(), &user.account, &user.email, now).await?;
    let session = own
        .into_iter()
        .find(|session| session.id == id)
        .ok_or_else(|| AppError::new(NOT_FOUND).with_detail("active session not found"))?;
    write(app, session, &signed_in.who(), json!({})).await?;
    Ok(())
}

/// Ends a session that must not go on, whoever holds its tokens. Where the database takes no writes
/// the next request tries again.
pub(super) async fn end_for_good(app: &App, session: &Session, why: &str) {
    if let Err(error) = write(app, session.clone(), "platform", json!({ "why": why })).await {
        tracing::error!(%error, session = %session.id, "failed to end a session");
    }
}

async fn write(
    app: &App,
    session: Session,
    who: &str,
    detail: serde_json::Value,
) -> Result<(), StoreError> {
    let now = app.clock().now();
    let entry = AuditEntry {
        at: now,
        account: session.account.clone(),
        who: who.to_owned(),
        action: "session.end".to_owned(),
        object: format!("session/{}", session.id),
        detail,
    };
    let id = session.id.clone();
    let writer = app.store().writer();
    writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                let Session { account, email, id, .. } = &session;
                if sessions::end(tx, account, email, id, now).await? {
                    audit::append(tx, &entry).await?;
                }
                Ok(())
            })
        })
        .await?;
    app.sign_in_context().learn(&id, false, now);
    Ok(())
}
