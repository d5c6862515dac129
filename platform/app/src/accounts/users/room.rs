use crate::config::documents::ResourceKind;
use crate::config::quota::{MOST_OF_A_KIND, full};
use crate::{App, AppError};
use yunling_domain::AccountId;
use yunling_store::{invitations, resources};

/// Whether an account may invite somebody: whoever comes must find room, and whoever manages users sees
/// all of them at once. Who was invited before takes no more room than before.
///
/// # Errors
/// `CONFLICT`.
pub(super) async fn for_guest(app: &App, account: &AccountId, email: &str) -> Result<(), AppError> {
    let (reader, now) = (app.store().reader(), app.clock().now());
    let users = resources::count(reader, ResourceKind::User.as_str(), account.as_str()).await?;
    let others = invitations::count_others_invited(reader, account, email, now).await?;
    if users + others < MOST_OF_A_KIND {
        return Ok(());
    }
    Err(full("users and pending invitations", MOST_OF_A_KIND))
}
