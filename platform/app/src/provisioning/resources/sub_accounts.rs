//! A parent account's access to sub-accounts: only its own, and never with higher limits than it
//! has.

use serde_json::Value;
use yunling_domain::error_code::{NOT_FOUND, OPERATORS_SETTING};
use yunling_domain::{AccountId, Micros};
use yunling_store::config::resources;
use yunling_store::config::resources::Resource;
use yunling_store::{Cursor, MAX_PAGE_SIZE, Page, PageRequest};

use super::{ResourceEditor, ResourceReader, ResourceView};
use crate::config::documents::{Fields, ResourceKind};
use crate::provisioning::apply::{Action, FieldChange, Step};
use crate::{App, AppError};

/// The field that makes an account a sub-account.
pub(super) const PARENT: &str = "parent";
/// The field that marks an account as suspended.
const STATUS: &str = "status";
const ZONE: &str = "zone";
pub(super) const BILLING: &str = "billing";
pub(super) const CONTENT_REVIEW: &str = "content_review";

/// Whether a stored account is a sub-account of `parent`.
pub(super) fn is_sub_account_of(row: &Resource, parent: &str) -> bool {
    row.doc.get(PARENT).and_then(Value::as_str) == Some(parent)
}

/// Returns a page of the reader's sub-accounts, ordered by sid.
pub(super) async fn list(
    app: &App,
    reader: &ResourceReader,
    page: &PageRequest,
) -> Result<Page<ResourceView>, AppError> {
    let config = app.config();
    let parent_sid = AccountId::new(reader.account.as_str());
    let children = config.accounts().filter(|account| account.parent.as_ref() == Some(&parent_sid));
    let after = page.after.as_ref().map_or("", |after| after.id.as_str());
    let mut sids: Vec<&str> =
        children.map(|account| account.id.as_str()).filter(|sid| *sid > after).collect();
    sids.sort_unstable();
    let limit = page.limit.clamp(1, MAX_PAGE_SIZE) as usize;
    let has_more = sids.len() > limit;
    sids.truncate(limit);
    let mut rows = Vec::with_capacity(sids.len());
    for sid in &sids {
        let kind = ResourceKind::Account.as_str();
        let row = resources::get(app.store().reader(), kind, sid, sid).await?;
        rows.extend(row.and_then(|row| ResourceView::from_row(row).ok()));
    }
    let last = sids.last().filter(|_| has_more);
    let next = last.map(|sid| Cursor { at: Micros(0), id: (*sid).to_owned() });
    Ok(Page { rows, next })
}

/// Checks that the parent account may create or change a sub-account in this way.
///
/// # Errors
/// `OPERATORS_SETTING` if the change would remove or replace its parent, lift its suspension,
/// move its billing days, or exceed the parent's limits.
pub(super) fn check_change(
    app: &App,
    editor: &ResourceEditor,
    step: &Step,
    fields: &Fields,
) -> Result<(), AppError> {
    let parent_sid = editor.reader.account.as_str();
    if fields.get(PARENT).and_then(Value::as_str) != Some(parent_sid) {
        let detail = format!("expected your own account, {parent_sid}");
        return Err(AppError::field(OPERATORS_SETTING, PARENT, detail));
    }
    if step.changes.iter().any(lifts_suspension) {
        let detail = "the account is suspended, and only the platform operator can reactivate it";
        return Err(AppError::field(OPERATORS_SETTING, STATUS, detail));
    }
    // Another zone could start a new day, and so reset the spending limits.
    let changes = |field: &str| step.changes.iter().any(|change| change.field == field);
    if changes(ZONE) && fields.contains_key(BILLING) && !changes(BILLING) {
        let detail = "only the platform operator can change the time zone of an account with its own balance";
        return Err(AppError::field(OPERATORS_SETTING, ZONE, detail));
    }
    let changes_limits = step.changes.iter().any(|change| change.field.starts_with("limits"));
    if step.action != Action::Create && !changes_limits {
        return Ok(());
    }
    let config = app.config();
    let parent =
        config.account(&AccountId::new(parent_sid)).ok_or_else(|| AppError::new(NOT_FOUND))?;
    for (name, max) in [
        ("max_calls", parent.limits.max_calls),
        ("max_cps", parent.limits.max_cps),
        ("queue_max_len", Some(parent.queue_max_len)),
        ("calls_per_callee_a_day", parent.callee_caps.a_day),
        ("calls_per_callee_a_week", parent.callee_caps.a_week),
        ("speech_chars_per_min", Some(parent.speech_chars_per_min)),
    ] {
        // An omitted limit is inherited from the parent.
        let given =
            fields.get("limits").and_then(|limits| limits.get(name)).and_then(Value::as_u64);
        if let Some(max) = max
            && given.is_some_and(|given| given > u64::from(max))
        {
            let detail = format!("expected at most {max}, the parent account's limit");
            return Err(AppError::field(OPERATORS_SETTING, format!("limits.{name}"), detail));
        }
    }
    Ok(())
}

/// Checks that the parent account may delete or detach a sub-account. Replacing it with a new one
/// must not shed its debt, its limits or its review.
///
/// # Errors
/// `OPERATORS_SETTING`.
pub(super) fn check_removal(document: &Value) -> Result<(), AppError> {
    if document.get(BILLING).is_some() || document[CONTENT_REVIEW] == true {
        return Err(AppError::new(OPERATORS_SETTING).with_detail(
            "only the platform operator can delete or detach an account with its own billing or content review",
        ));
    }
    Ok(())
}

/// Applies to every suspension, because the document does not record whether the operator imposed
/// it.
fn lifts_suspension(change: &FieldChange) -> bool {
    change.field == STATUS && change.old.as_ref().and_then(Value::as_str) == Some("suspended")
}
