//! Adds a number to the account's do-not-call list.

use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::compliance::do_not_call;
use yunling_store::compliance::do_not_call::DoNotCallEntry;
use yunling_store::{Lane, StoreError};

use super::{clean_note, parse_number};
use crate::auth::{Granted, SendNotices};
use crate::{App, AppError};

/// Adds a number and returns whether it is new. An existing entry is unchanged. Once this returns,
/// the account dials the number only for calls that the callee requests.
///
/// # Errors
/// `BAD_NUMBER`.
pub async fn add_number(
    app: &App,
    caller: &Granted<SendNotices>,
    number: &str,
    text: &str,
) -> Result<bool, AppError> {
    let now = app.clock().now();
    let number = parse_number("number", number)?;
    let listed = DoNotCallEntry {
        number: number.clone(),
        note: clean_note(text),
        added_by: caller.actor().to_owned(),
        added_at: now,
    };
    let entry = AuditEntry {
        at: now,
        account: caller.account().clone(),
        actor: caller.actor().to_owned(),
        action: "do_not_call.add".to_owned(),
        object: format!("do_not_call/{number}"),
        detail: serde_json::json!({ "note": listed.note }),
    };
    let account = caller.account().clone();
    let added = app
        .store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                let added = do_not_call::add(tx, &account, &[listed], now).await?;
                if added > 0 {
                    audit::append(tx, &entry).await?;
                }
                Ok::<_, StoreError>(added)
            })
        })
        .await?;
    app.wake().dispatcher();
    Ok(added > 0)
}
