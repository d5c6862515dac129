//! Sub-accounts, as the account above them sees them: only its own, and never with more than it has.

use super::{Editor, Reader, ResourceView};
use crate::config::documents::Fields;
use crate::config::documents::ResourceKind;
use crate::provisioning::apply::{Action, FieldChange, Step};
use crate::{App, AppError};
use serde_json::Value;
use yunling_domain::error_code::{NOT_FOUND, OPERATORS_SETTING};
use yunling_domain::{AccountId, Micros};
use yunling_store::resources::{self, Resource};
use yunling_store::{Cursor, MAX_PAGE, Page, PageRequest};

/// The field that makes an account a sub-account.
pub(super) const PARENT: &str = "parent";
/// The field that says whether an account is suspended.
const STATUS: &str = "status";

/// Whether a stored account is a sub-account of this one.
pub(super) fn is_below(row: &Resource, parent: &str) -> bool {
    row.doc.get(PARENT).and_then(Value::as_str) == Some(parent)
}

/// A page of the reader's sub-accounts, by sid.
pub(super) async fn list(
    app: &App,
    reader: &Reader,
    page: &PageRequest,
) -> Result<Page<ResourceView>, AppError> {
    let directory = app.directory();
    let own = AccountId::new(reader.account.as_str());
    let below = directory.accounts().filter(|account| account.parent.as_ref() == Some(&own));
    let after = page.after.as_ref().map_or("", |after| after.id.as_str());
    let mut sids: Vec<&str> =
        below.map(|account| account.id.as_str()).filter(|sid| *sid > after).collect();
    sids.sort_unstable();
    let limit = page.limit.clamp(1, MAX_PAGE) as usize;
    let more = sids.len() > limit;
    sids.truncate(limit);
    let mut rows = Vec::with_capacity(sids.len());
    for sid in &sids {
        let kind = ResourceKind::Account.as_str();
        let row = resources::get(app.store().reader(), kind, sid, sid).await?;
        rows.extend(row.and_then(|row| ResourceView::of(row).ok()));
    }
    let last = sids.last().filter(|_| more);
    let next = last.map(|sid| Cursor { at: Micros(0), id: (*sid).to_owned() });
    Ok(Page { rows, next })
}

/// Whether the account above may make or change a sub-account so.
///
/// # Errors
/// `OPERATORS_SETTING`: it would be nobody's or another's, no longer suspended, or may call more than
/// the account above.
pub(super) fn may_change(
    app: &App,
    editor: &Editor,
    step: &Step,
    now: &Fields,
) -> Result<(), AppError> {
    let own = editor.reader.account.as_str();
    if now.get(PARENT).and_then(Value::as_str) != Some(own) {
        let detail = format!("expected your own account, {own}");
        return Err(AppError::field(OPERATORS_SETTING, PARENT, detail));
    }
    if step.changes.iter().any(lifts_suspension) {
        let detail = "the account is suspended, and only the platform operator can reactivate it";
        return Err(AppError::field(OPERATORS_SETTING, STATUS, detail));
    }
    let limits_change = step.changes.iter().any(|change| change.field.starts_with("limits"));
    if step.action != Action::Create && !limits_change {
        return Ok(());
    }
    let directory = app.directory();
    let above = directory.account(&AccountId::new(own)).ok_or_else(|| AppError::new(NOT_FOUND))?;
    for (name, most) in [
        ("max_calls", above.limits.max_calls),
        ("max_cps", above.limits.max_cps),
        ("queue_max_len", Some(above.queue_max_len)),
        ("calls_per_callee_a_day", above.callee_caps.a_day),
        ("calls_per_callee_a_week", above.callee_caps.a_week),
        ("speech_chars_per_min", Some(above.speech_chars_per_min)),
    ] {
        // One that is not given is that of the account above.
        let given = now.get("limits").and_then(|limits| limits.get(name)).and_then(Value::as_u64);
        if let Some(most) = most
            && given.is_some_and(|given| given > u64::from(most))
        {
            let detail = format!("expected at most {most}, the parent account's limit");
            return Err(AppError::field(OPERATORS_SETTING, format!("limits.{name}"), detail));
        }
    }
    Ok(())
}

/// Whoever suspended it: the document does not say whether that was the operator.
fn lifts_suspension(change: &FieldChange) -> bool {
    change.field == STATUS && change.old.as_ref().and_then(Value::as_str) == Some("suspended")
}
