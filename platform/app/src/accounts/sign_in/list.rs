use crate::auth::SignedIn;
use crate::{App, AppError};
use yunling_store::sessions::{self, Session};

/// The sessions of the user who asks that are not over, the newest first.
///
/// # Errors
/// Those of the database.
pub async fn list(app: &App, signed_in: &SignedIn) -> Result<Vec<Session>, AppError> {
    let (user, now) = (&signed_in.user, app.clock().now());
    Ok(sessions::list(app.store().reader(), &user.account, &user.email, now).await?)
}
