//! Adds, changes and removes single entries.

use serde_json::json;
use yunling_domain::centre::caller_list::CallerList;
use yunling_domain::error_code::{BAD_PARAMETER, INVALID_CALL_STATE, NOT_FOUND, SCOPE_MISSING};
use yunling_domain::{AccountId, ConversationId, Micros, Number};
use yunling_store::accounts::audit::{self, AuditEntry};
use yunling_store::compliance::caller_lists::{self, CallerFilter, ListedCaller};
use yunling_store::{StoreError, WritePriority};

use super::{customer_of, for_display, parse_remark, require};
use crate::auth::{Dial, Granted, Scope};
use crate::compliance::number_privacy::mask_stored;
use crate::requests::fields::parse_dialable_number;
use crate::{App, AppError};

/// The limit of an account's two lists together.
const MAX_ENTRIES: u64 = 200_000;
/// An agent can stop a nuisance caller at once, but cannot lock a customer out for long.
const AGENT_BLOCK_DAYS: i64 = 1;

#[derive(Debug)]
pub enum Caller {
    Number(String),
    CustomerOf(ConversationId),
    /// The number of an existing entry, by its ID.
    Entry(String),
}

#[derive(Debug, Clone)]
pub struct NewEntry {
    pub list: CallerList,
    pub remark: String,
    pub expires_at: Option<Micros>,
}

impl NewEntry {
    pub(super) fn into_row(self, app: &App, actor: &str, number: String) -> ListedCaller {
        let mut random = [0; 12];
        app.random().fill(&mut random);
        ListedCaller {
            id: format!("LC{}", hex::encode(random)),
            number,
            list: self.list,
            remark: self.remark,
            expires_at: self.expires_at,
            added_by: actor.to_owned(),
            added_at: app.clock().now(),
        }
    }
}

/// Lists a caller, replacing their entry on either list. Returns the entry and their previous list.
pub async fn add(
    app: &App,
    principal: &Granted<Dial>,
    caller: Caller,
    entry: NewEntry,
) -> Result<(ListedCaller, Option<CallerList>), AppError> {
    require(principal.scopes(), Scope::ReadCalls)?;
    check_expiry(app, entry.expires_at)?;
    let (account, number) = (principal.account(), resolve(app, principal, caller).await?);
    let previous = find(app, account, CallerFilter::number(number.clone())).await?;
    let row = entry.into_row(app, principal.actor(), number);
    let row = store(app, account, row, previous.as_ref()).await?;
    Ok((for_display(row, principal.scopes()), previous.map(|entry| entry.list)))
}

/// Lists the customer of an agent's own call. Only a supervisor may grant or end VIP status, or
/// block for good.
pub(crate) async fn add_for_agent(
    app: &App,
    account: &AccountId,
    actor: &str,
    is_supervisor: bool,
    number: String,
    list: CallerList,
    remark: Option<&str>,
) -> Result<(), AppError> {
    let previous = find(app, account, CallerFilter::number(number.clone())).await?;
    let mut expires_at = None;
    if !is_supervisor {
        match (list, previous.as_ref().map(|entry| entry.list)) {
            (CallerList::Blocked, None) => {
                expires_at = Some(app.clock().now().plus_days(AGENT_BLOCK_DAYS));
            }
            (CallerList::Blocked, Some(CallerList::Blocked)) => return Ok(()),
            (CallerList::Vip, _) | (_, Some(CallerList::Vip)) => {
                let detail = "only a supervisor may add or block a VIP";
                return Err(AppError::new(SCOPE_MISSING).with_detail(detail));
            }
        }
    }
    let earlier_remark = previous.as_ref().filter(|old| old.list == list).map(|old| &*old.remark);
    let remark = remark.or(earlier_remark).unwrap_or_default().to_owned();
    let row = NewEntry { list, remark, expires_at }.into_row(app, actor, number);
    store(app, account, row, previous.as_ref()).await.map(drop)
}

/// Removes the entry with this ID or number.
pub async fn remove(app: &App, principal: &Granted<Dial>, key: &str) -> Result<(), AppError> {
    require(principal.scopes(), Scope::ReadCalls)?;
    let caller = if Number::parse_dialable(key).is_ok() { Caller::Number } else { Caller::Entry };
    let number = resolve(app, principal, caller(key.to_owned())).await?;
    let entry = find(app, principal.account(), CallerFilter::number(number)).await?;
    let entry = entry.ok_or_else(not_listed)?;
    let audited = audit_entry(app, principal.account(), principal.actor(), "remove", &entry);
    let write = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            caller_lists::remove(tx, &audited.account, &entry.number).await?;
            audit::append(tx, &audited).await
        })
    });
    Ok(write.await?)
}

async fn resolve(app: &App, principal: &Granted<Dial>, caller: Caller) -> Result<String, AppError> {
    match caller {
        Caller::Number(number) => {
            require(principal.scopes(), Scope::ReadNumbers)?;
            Ok(parse_dialable_number("number", &number)?.stored())
        }
        Caller::CustomerOf(call) if call.as_str().contains('\0') => {
            Err(AppError::field(BAD_PARAMETER, "conversationId", "must not contain NUL"))
        }
        Caller::CustomerOf(call) => required_customer(app, principal.account(), &call).await,
        Caller::Entry(id) if id.contains('\0') => Err(not_listed()),
        Caller::Entry(id) => {
            let filter = CallerFilter { id: Some(id), ..CallerFilter::default() };
            Ok(find(app, principal.account(), filter).await?.ok_or_else(not_listed)?.number)
        }
    }
}

pub(crate) async fn required_customer(
    app: &App,
    account: &AccountId,
    conversation: &ConversationId,
) -> Result<String, AppError> {
    let detail = "the call is internal, or its caller withheld their number";
    let customer = customer_of(app, account, conversation).await?;
    customer.ok_or_else(|| AppError::new(INVALID_CALL_STATE).with_detail(detail))
}

async fn find(
    app: &App,
    account: &AccountId,
    filter: CallerFilter,
) -> Result<Option<ListedCaller>, StoreError> {
    Ok(caller_lists::find(app.store().reader(), account, &filter, app.clock().now()).await?.pop())
}

fn not_listed() -> AppError {
    AppError::new(NOT_FOUND).with_detail("the number is not on the list")
}

pub(super) fn check_expiry(app: &App, expires_at: Option<Micros>) -> Result<(), AppError> {
    if expires_at.is_some_and(|at| at <= app.clock().now()) {
        return Err(AppError::field(
            BAD_PARAMETER,
            "expiresAt",
            "the expiry must be in the future",
        ));
    }
    Ok(())
}

pub(super) async fn check_capacity(
    app: &App,
    account: &AccountId,
    field: &str,
    added: u64,
) -> Result<(), AppError> {
    let total =
        added + caller_lists::count(app.store().reader(), account, app.clock().now()).await?;
    if added > 0 && total > MAX_ENTRIES {
        let detail =
            format!("the caller lists hold at most {MAX_ENTRIES} numbers, and would have {total}");
        return Err(AppError::field(BAD_PARAMETER, field, detail));
    }
    Ok(())
}

async fn store(
    app: &App,
    account: &AccountId,
    mut entry: ListedCaller,
    previous: Option<&ListedCaller>,
) -> Result<ListedCaller, AppError> {
    entry.remark = parse_remark("remark", &entry.remark)?;
    match previous {
        Some(old) if is_unchanged(old, &entry) => return Ok(old.clone()),
        Some(old) => entry.id.clone_from(&old.id),
        None => check_capacity(app, account, "number", 1).await?,
    }
    let audited = audit_entry(app, account, &entry.added_by, "add", &entry);
    let write = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            caller_lists::put(tx, &audited.account, std::slice::from_ref(&entry)).await?;
            audit::append(tx, &audited).await?;
            Ok::<_, StoreError>(entry)
        })
    });
    Ok(write.await?)
}

pub(super) fn is_unchanged(old: &ListedCaller, new: &ListedCaller) -> bool {
    (old.list, &old.remark, old.expires_at) == (new.list, &new.remark, new.expires_at)
}

/// The number is masked, because reading the log does not require `numbers:read`.
fn audit_entry(
    app: &App,
    account: &AccountId,
    actor: &str,
    verb: &str,
    entry: &ListedCaller,
) -> AuditEntry {
    let (list, expires_at) = (entry.list.name(), entry.expires_at);
    AuditEntry {
        at: app.clock().now(),
        account: account.clone(),
        actor: actor.to_owned(),
        action: format!("{list}_caller.{verb}"),
        object: format!("{list}_caller/{}", mask_stored(&entry.number)),
        detail: json!({ "id": entry.id, "expiresAt": expires_at.map(|at| at.rfc3339(chrono_tz::UTC)) }),
    }
}
