//! An account's blocked and VIP callers.
//!
//! An entry may come from a masked call. So a client without `numbers:read` sees every number
//! masked, and names an entry only by its ID or by a call: trying numbers would reveal them.

mod change;
mod files;

use std::time::Duration;

pub use change::{Caller, NewEntry, add, remove};
pub(crate) use change::{add_for_agent, required_customer};
pub use files::{export, preview, upload};
use yunling_domain::centre::caller_list::{CallerList, MAX_REMARK_CHARS, listed_form};
use yunling_domain::error_code::{BAD_PARAMETER, NOT_FOUND, SCOPE_MISSING};
use yunling_domain::records::note::mask_numbers;
use yunling_domain::{AccountId, ConversationId, Number, csv};
use yunling_store::compliance::caller_lists::{self, CallerFilter, ListedCaller, Search};
use yunling_store::conversations::conversation_starts;
use yunling_store::{Page, PageRequest, RequestKind, StoreError, WritePriority, requests};

use super::number_privacy::{mask_stored, national};
use crate::auth::{Granted, ReadCalls, Scope, Scopes};
use crate::{App, AppError};

/// How long a call waits for its customer's entry.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);

/// Returns the list that a call's customer is on. If the database is slow or fails, they count as
/// unlisted, so that the call goes through.
pub async fn list_of(
    app: &App,
    account: &AccountId,
    customer: &str,
    hotline: &str,
) -> Option<CallerList> {
    let filter = CallerFilter::number(listed_form(customer, hotline)?);
    list_or_none(caller_lists::find(app.store().reader(), account, &filter, app.clock().now()))
        .await
}

async fn list_or_none(
    lookup: impl Future<Output = Result<Vec<ListedCaller>, StoreError>>,
) -> Option<CallerList> {
    let error = match tokio::time::timeout(LOOKUP_TIMEOUT, lookup).await {
        Ok(Ok(entries)) => return entries.first().map(|entry| entry.list),
        Ok(Err(error)) => error.to_string(),
        Err(elapsed) => elapsed.to_string(),
    };
    tracing::warn!(%error, "failed to read the caller lists; the caller counts as unlisted");
    None
}

#[derive(Debug, Default)]
pub struct CallerQuery {
    pub list: Option<CallerList>,
    /// Part of a number or remark.
    pub search: Option<String>,
    /// Selects this call's customer.
    pub conversation: Option<ConversationId>,
}

/// Returns a page, newest first, with the numbers as the client may see them.
pub async fn list(
    app: &App,
    principal: &Granted<ReadCalls>,
    query: &CallerQuery,
    page: &PageRequest,
) -> Result<Page<ListedCaller>, AppError> {
    let (account, scopes) = (principal.account(), principal.scopes());
    let search = query.search.as_deref().map(|text| parse_search(text, scopes)).transpose()?;
    let mut filter = CallerFilter { list: query.list, search, ..CallerFilter::default() };
    if let Some(conversation) = &query.conversation {
        filter.numbers = Some(Vec::from_iter(customer_of(app, account, conversation).await?));
    }
    let Page { rows, next } =
        caller_lists::list(app.store().reader(), account, &filter, app.clock().now(), page).await?;
    Ok(Page { rows: rows.into_iter().map(|entry| for_display(entry, scopes)).collect(), next })
}

fn parse_search(text: &str, scopes: &Scopes) -> Result<Search, AppError> {
    let remark = parse_remark("search", text)?;
    if remark.contains(char::is_numeric) {
        require(scopes, Scope::ReadNumbers)?;
    }
    let digits = csv::fold(&remark).replace([' ', '-', '(', ')'], "");
    // Landlines are stored without the 0 of their area code.
    let landline = digits.strip_prefix('0').map(|rest| format!("+86{rest}"));
    let whole = Number::parse_dialable(&remark).ok().map(|number| number.stored());
    let numbers = [whole, landline, Some(digits)].into_iter().flatten();
    Ok(Search { remark, numbers: numbers.filter(|part| !part.is_empty()).collect() })
}

fn parse_remark(field: &str, text: &str) -> Result<String, AppError> {
    if text.chars().count() > MAX_REMARK_CHARS {
        let detail = format!("expected at most {MAX_REMARK_CHARS} characters");
        return Err(AppError::field(BAD_PARAMETER, field, detail));
    }
    if text.contains('\0') {
        return Err(AppError::field(BAD_PARAMETER, field, "must not contain NUL"));
    }
    Ok(text.trim().to_owned())
}

fn require(scopes: &Scopes, scope: Scope) -> Result<(), AppError> {
    if scopes.includes(scope) {
        return Ok(());
    }
    Err(AppError::new(SCOPE_MISSING).with_detail(format!("this also requires the scope {scope}")))
}

fn for_display(entry: ListedCaller, scopes: &Scopes) -> ListedCaller {
    if scopes.includes(Scope::ReadNumbers) {
        ListedCaller { number: national(&entry.number), ..entry }
    } else {
        ListedCaller {
            number: mask_stored(&entry.number),
            remark: mask_numbers(&entry.remark),
            ..entry
        }
    }
}

/// Returns the listed form of a live or ended call's customer. An internal call has none, nor has a
/// withheld caller.
async fn customer_of(
    app: &App,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<Option<String>, AppError> {
    let reader = app.store().reader();
    let callee = match conversation_starts::get(reader, account, conversation).await? {
        Some(start) => {
            match requests::get(reader, account, &start.request).await?.map(|found| found.accepted)
            {
                Some(call) if call.kind == RequestKind::Inbound => {
                    return Ok(listed_form(&call.from_number.unwrap_or_default(), &call.to_raw));
                }
                call => call.map(|call| call.to_raw),
            }
        }
        None => caller_lists::first_callee(reader, account, conversation).await?,
    };
    let callee =
        callee.ok_or_else(|| AppError::field(NOT_FOUND, "conversationId", "call not found"))?;
    // A colleague's number may look like a service number.
    let is_internal = app.config().routing_of(account).agents.contains_key(callee.as_str());
    Ok(Number::parse_dialable(&callee).ok().filter(|_| !is_internal).map(|number| number.stored()))
}

/// Deletes expired entries, and all those of `deleted_accounts`.
pub(crate) async fn purge(app: &App, deleted_accounts: Vec<AccountId>) -> Result<(), StoreError> {
    let (writer, now) = (app.store().writer(), app.clock().now());
    let mut accounts: Vec<_> = deleted_accounts.into_iter().map(Some).collect();
    accounts.push(None);
    while let Some(account) = accounts.last().cloned() {
        let write = writer.write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(
                async move { caller_lists::cross_tenant::purge(tx, account.as_ref(), now).await },
            )
        });
        if write.await? < yunling_store::BULK_ROWS as u64 {
            accounts.pop();
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_slow_or_failed_lookup_lets_the_caller_through() {
        assert_eq!(list_or_none(std::future::pending()).await, None);
        assert_eq!(list_or_none(async { Err(StoreError::Schema(String::new())) }).await, None);
    }
}
