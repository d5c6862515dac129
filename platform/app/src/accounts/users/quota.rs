use yunling_domain::AccountId;
use yunling_store::accounts::invitations;
use yunling_store::config::resources;

use crate::config::documents::ResourceKind;
use crate::config::quota::{MAX_PER_KIND, limit_reached};
use crate::{App, AppError};

/// Checks that an invitation fits the account's user limit. Pending invitations count, because each
/// must be able to become a user and all are listed at once. Inviting an address again takes no
/// further slot.
///
/// # Errors
/// `CONFLICT`.
pub(super) async fn check_invitation(
    app: &App,
    account: &AccountId,
    email: &str,
) -> Result<(), AppError> {
    let (reader, now) = (app.store().reader(), app.clock().now());
    let users = resources::count(reader, ResourceKind::User.as_str(), account.as_str()).await?;
    let others = invitations::count_others_invited(reader, account, email, now).await?;
    if users + others < MAX_PER_KIND {
        return Ok(());
    }
    Err(limit_reached("users and pending invitations", MAX_PER_KIND))
}
