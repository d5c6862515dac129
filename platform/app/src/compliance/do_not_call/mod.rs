//! Do-not-call lists. An account's list stops its notices, batches and campaigns; the platform's
//! stops every call.

pub mod upload;

use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::{AccountId, Lang, Number};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::compliance::do_not_call;
use yunling_store::compliance::do_not_call::DoNotCallEntry;
use yunling_store::{MAX_PAGE_SIZE, Page, PageRequest, StoreError, WritePriority};

use super::list_upload::clean_note;
use crate::auth::{Granted, Operator, ReadCalls, ScopeKind, SendNotices};
use crate::requests::fields::parse_dialable_number;
use crate::requests::xlsx::{Cell, Spreadsheet, XlsxDocument};
use crate::{App, AppError};

/// Returns the principal with which this module's functions act on the platform's list.
pub fn platform_list<S: ScopeKind>(operator: &Operator) -> Granted<S> {
    operator.in_account(do_not_call::platform())
}

/// Makes a committed change take effect on this node.
async fn activate(app: &App, owner: &AccountId) -> Result<(), StoreError> {
    if *owner == do_not_call::platform() {
        Box::pin(app.refresh()).await?;
    }
    app.wake().dispatcher();
    Ok(())
}

/// Parses a number into its stored form.
///
/// # Errors
/// `BAD_NUMBER`.
fn parse_number(field: &str, text: &str) -> Result<String, AppError> {
    Ok(parse_dialable_number(field, text)?.stored())
}

/// Returns one page of the list, newest first, optionally filtered to one `number`.
///
/// # Errors
/// `BAD_NUMBER`; `BAD_PARAMETER` for an invalid cursor.
pub async fn list_numbers(
    app: &App,
    principal: &Granted<ReadCalls>,
    number: Option<&str>,
    page: &PageRequest,
) -> Result<Page<DoNotCallEntry>, AppError> {
    let number = number.map(|text| parse_number("number", text)).transpose()?;
    let reader = app.store().reader();
    Ok(do_not_call::list(reader, principal.account(), number.as_deref(), page).await?)
}

/// Returns the whole list as a workbook that can be uploaded again, newest first.
///
/// # Errors
/// The database cannot be read.
pub async fn export_numbers(
    app: &App,
    principal: &Granted<ReadCalls>,
    lang: Lang,
) -> Result<XlsxDocument, AppError> {
    let (zone, title) = if *principal.account() == do_not_call::platform() {
        (app.settings().zone.0, ("平台禁呼名单", "Platform do not call"))
    } else {
        let zone = app.config().account(principal.account()).map(|account| account.zone);
        (zone.ok_or_else(|| AppError::new(NOT_FOUND))?, ("免打扰名单", "Do not call"))
    };
    let mut book = Spreadsheet::new(lang, zone);
    let name = format!("{}_{}", book.t(title.0, title.1), app.clock().now().date(zone));
    book.sheet(title, &[("号码", "Number"), ("备注", "Note"), ("添加时间", "Added")]);
    let mut request = PageRequest { after: None, limit: MAX_PAGE_SIZE };
    loop {
        let page = list_numbers(app, principal, None, &request).await?;
        for entry in page.rows {
            let number = Number::parse_dialable(&entry.number);
            let number = number.map_or(entry.number, |number| number.national().to_owned());
            book.row([Cell::from(number), entry.note.into(), entry.added_at.into()]);
        }
        if page.next.is_none() {
            return Ok(book.finish(&name));
        }
        request.after = page.next;
    }
}

/// Adds a number and returns whether it is new. An existing entry is unchanged. Once this returns,
/// the account dials the number only for calls that the callee requests.
///
/// # Errors
/// `BAD_NUMBER`.
pub async fn add_number(
    app: &App,
    principal: &Granted<SendNotices>,
    number: &str,
    note: &str,
) -> Result<bool, AppError> {
    let now = app.clock().now();
    let number = parse_number("number", number)?;
    let list_entry = DoNotCallEntry {
        number: number.clone(),
        note: clean_note(note),
        added_by: principal.actor().to_owned(),
        added_at: now,
    };
    let audit_entry = AuditEntry {
        at: now,
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: "do_not_call.add".to_owned(),
        object: format!("do_not_call/{number}"),
        detail: serde_json::json!({ "note": list_entry.note }),
    };
    let account = principal.account().clone();
    let added = app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let added = do_not_call::add(tx, &account, &[list_entry], now).await?;
                if added > 0 {
                    audit::append(tx, &audit_entry).await?;
                }
                Ok::<_, StoreError>(added)
            })
        })
        .await?;
    activate(app, principal.account()).await?;
    Ok(added > 0)
}

/// Removes a number. Campaign rows that were closed because it was listed stay closed.
///
/// # Errors
/// `BAD_NUMBER`; `NOT_FOUND` if the number is not listed.
pub async fn remove_number(
    app: &App,
    principal: &Granted<SendNotices>,
    number: &str,
) -> Result<(), AppError> {
    let number = parse_number("number", number)?;
    let entry = AuditEntry {
        at: app.clock().now(),
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: "do_not_call.remove".to_owned(),
        object: format!("do_not_call/{number}"),
        detail: serde_json::json!({}),
    };
    let account = principal.account().clone();
    let removed = app
        .store()
        .writer()
        .write(WritePriority::Live, move |tx| {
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
        return Ok(activate(app, principal.account()).await?);
    }
    Err(AppError::new(NOT_FOUND).with_detail("the number is not on the list"))
}

#[cfg(test)]
mod tests;
