//! Removes a number from the account's do-not-call list.

use yunling_domain::error_code::NOT_FOUND;
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::compliance::do_not_call;
use yunling_store::{Lane, StoreError};

use super::parse_number;
use crate::auth::{Granted, SendNotices};
use crate::{App, AppError};

/// Removes a number. Campaign rows that were closed because it was listed stay closed.
///
/// # Errors
/// `BAD_NUMBER`; `NOT_FOUND` if the number is not listed.
pub async fn remove_number(
    app: &App,
    caller: &Granted<SendNotices>,
    number: &str,
) -> Result<(), AppError> {
    let number = parse_number("number", number)?;
    let entry = AuditEntry {
        at: app.clock().now(),
        account: caller.account().clone(),
        actor: caller.actor().to_owned(),
        action: "do_not_call.remove".to_owned(),
        object: format!("do_not_call/{number}"),
        detail: serde_json::json!({}),
    };
    let account = caller.account().clone();
    let removed = app
        .store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                let removed = do_not_call::remove(tx, &account, &number).await?;
                if removed {
                    audit::append(tx, &entry).await?;
                }
                Ok::<_, StoreError>(removed)
            })
        })
        .await?;
    if removed {
        return Ok(());
    }
    Err(AppError::new(NOT_FOUND).with_detail("the number is not on the list"))
}
