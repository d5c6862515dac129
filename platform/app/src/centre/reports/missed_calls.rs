//! The missed-call list: inbound calls that no person answered, until someone follows them up.

use serde_json::{Map, json};
use yunling_domain::centre::operation::Params;
use yunling_domain::error_code::{BAD_NUMBER, BAD_PARAMETER, NOT_FOUND, SCOPE_MISSING};
use yunling_domain::numbers::{display_entry, masked};
use yunling_domain::records::inbound_outcome::InboundOutcome;
use yunling_domain::{ConversationId, Number};
use yunling_store::centre::missed_calls::{self, MissedCall, MissedCallFilter};
use yunling_store::centre::queue_calls;
use yunling_store::conversations::conversation_starts;
use yunling_store::{Page, PageRequest, StoreError, TimeRange, WritePriority};

use super::{Interval, Window};
use crate::auth::{Dial, ReadCalls, Scope, Scopes};
use crate::centre::agents;
use crate::requests::policy_check;
use crate::{App, AppError, Granted};

const DEFAULT_DAYS: i64 = 7;
const MAX_NOTE_CHARS: usize = 200;

#[derive(Debug, Clone, Copy)]
pub struct MissedCallQuery<'a> {
    pub range: TimeRange,
    pub is_open: Option<bool>,
    pub outcome: Option<InboundOutcome>,
    pub queue: Option<&'a str>,
}

/// Returns a page, newest first, and how many of the matching calls are open.
pub async fn list(
    app: &App,
    principal: &Granted<ReadCalls>,
    query: MissedCallQuery<'_>,
    page: &PageRequest,
) -> Result<(Page<MissedCall>, i64), AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let MissedCallQuery { range, is_open, outcome, queue } = query;
    let mut started = Window::new(app, account, range, Interval::Hour)?.range;
    if range.from.is_none() {
        started.start = started.start.plus_days(1 - DEFAULT_DAYS);
    }
    let filter = MissedCallFilter { started, is_open, outcome, queue };
    let Page { rows, next } = missed_calls::list(reader, account, &filter, page).await?;
    let rows = rows.into_iter().map(|call| for_display(call, principal.scopes())).collect();
    let open = MissedCallFilter { is_open: Some(true), ..filter };
    Ok((Page { rows, next }, missed_calls::count(reader, account, &open).await?))
}

/// Marks a call as handled, or reopens it. Without a `note`, the stored one stays.
pub async fn set_handled(
    app: &App,
    principal: &Granted<Dial>,
    id: &ConversationId,
    is_handled: bool,
    note: Option<String>,
) -> Result<MissedCall, AppError> {
    find(app, principal, id).await?;
    let text = note.as_deref().unwrap_or_default();
    if text.chars().count() > MAX_NOTE_CHARS {
        let detail = format!("expected at most {MAX_NOTE_CHARS} characters");
        return Err(AppError::field(BAD_PARAMETER, "note", detail));
    }
    if text.contains('\0') {
        return Err(AppError::field(BAD_PARAMETER, "note", "must not contain NUL"));
    }
    let by = principal.user().map(|user| user.user.email.to_string()).unwrap_or_default();
    let handled = is_handled.then(|| (app.clock().now(), by));
    let (account, missed) = (principal.account().clone(), id.clone());
    let write = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(
            async move { missed_calls::set_handled(tx, &account, &missed, handled, note).await },
        )
    });
    write.await?;
    Ok(for_display(find(app, principal, id).await?, principal.scopes()))
}

/// Has the next free agent of `queue` call the customer. A masked number stays masked. Does nothing
/// if the customer is already being called back.
pub async fn call_back(
    app: &App,
    principal: &Granted<Dial>,
    id: &ConversationId,
    queue: &str,
) -> Result<MissedCall, AppError> {
    let (missed, account) = (find(app, principal, id).await?, principal.account());
    let to = Number::parse_dialable(&missed.customer).map_err(|_| {
        AppError::new(BAD_NUMBER)
            .with_detail("the caller's number is withheld or cannot be dialled")
    })?;
    let start = conversation_starts::get(app.store().reader(), account, id).await?;
    let application = start.ok_or_else(|| not_found(id))?.application;
    // The customer recognises the number that they called, if the application may present it.
    let (config, now) = (app.config(), app.clock().now());
    let from = Number::parse_dialable(&missed.hotline).ok().filter(|from| {
        config.application(account, &application).is_some_and(|owner| {
            policy_check::check_party(app, (account, owner), ("to", &to), ("from", Some(from)), now)
                .is_ok()
        })
    });
    let params = Map::from_iter([
        ("appSid".to_owned(), json!(application.as_str())),
        ("queue".to_owned(), json!(queue)),
        ("to".to_owned(), json!(to.national())),
        ("from".to_owned(), json!(from.as_ref().map(Number::national))),
    ]);
    let (centre, mut call) = agents::queue_calls::prepare(app, principal, Params(&params)).await?;
    call.is_masked = missed.masked != 0;
    let (owner, missed_id, stored) = (account.clone(), id.clone(), call.clone());
    let write = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let is_new = missed_calls::claim_call_back(tx, &owner, &missed_id, &stored.id).await?;
            if is_new {
                queue_calls::insert(tx, &owner, &stored).await?;
            }
            Ok::<_, StoreError>(is_new)
        })
    });
    if write.await? {
        centre.add_queue_call(account, call);
    }
    Ok(for_display(find(app, principal, id).await?, principal.scopes()))
}

async fn find(
    app: &App,
    principal: &Granted<Dial>,
    id: &ConversationId,
) -> Result<MissedCall, AppError> {
    if !principal.scopes().includes(Scope::ReadCalls) {
        let detail = "following up a missed call requires the scope calls:read";
        return Err(AppError::new(SCOPE_MISSING).with_detail(detail));
    }
    let call = missed_calls::get(app.store().reader(), principal.account(), id).await?;
    call.ok_or_else(|| not_found(id))
}

fn not_found(id: &ConversationId) -> AppError {
    AppError::new(NOT_FOUND).with_detail(format!("missed call {id} not found"))
}

fn for_display(mut call: MissedCall, scopes: &Scopes) -> MissedCall {
    let mut customer = display_entry(&call.customer);
    if call.masked != 0 && !scopes.includes(Scope::ReadNumbers) {
        customer = masked(&customer);
        // A later call's record may show the whole number, so its ID is withheld.
        call.last_attempt = None;
        call.reached_in.iter_mut().for_each(String::clear);
    }
    MissedCall { customer, hotline: display_entry(&call.hotline), ..call }
}
