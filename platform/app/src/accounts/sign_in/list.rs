use yunling_store::accounts::sessions;
use yunling_store::accounts::sessions::Session;

use crate::auth::SignedIn;
use crate::{App, AppError};

/// Lists the caller's active sessions, newest first.
///
/// # Errors
/// Database errors.
pub async fn list_sessions(app: &App, signed_in: &SignedIn) -> Result<Vec<Session>, AppError> {
    let (user, now) = (&signed_in.user, app.clock().now());
    Ok(sessions::list(app.store().reader(), &user.account, &user.email, now).await?)
}
