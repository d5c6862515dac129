//! Revokes an API key.

use yunling_domain::error_code::NOT_FOUND;
use yunling_store::Lane;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::{audit, credentials};

use crate::auth::{Granted, ManageKeys};
use crate::{App, AppError};

/// Revokes the account's key with this ID. Idempotent.
///
/// # Errors
/// `NOT_FOUND` if the account has no such key. The account token does not count as a key.
pub async fn revoke_api_key(
    app: &App,
    caller: &Granted<ManageKeys>,
    id: &str,
) -> Result<(), AppError> {
    if !credentials::has_key(app.store().reader(), caller.account(), id).await? {
        return Err(AppError::new(NOT_FOUND).with_detail("API key not found"));
    }
    let now = app.clock().now();
    let (account, id) = (caller.account().clone(), id.to_owned());
    let entry = AuditEntry {
        at: now,
        account: account.clone(),
        actor: caller.actor().to_owned(),
        action: "api_key.revoke".to_owned(),
        object: format!("api_key/{id}"),
        detail: serde_json::json!({}),
    };
    app.store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                credentials::revoke(tx, &account, &id, now).await?;
                audit::append(tx, &entry).await
            })
        })
        .await?;
    app.reload_after_commit().await;
    Ok(())
}
