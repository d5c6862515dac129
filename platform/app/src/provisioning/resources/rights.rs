//! What in an account's own documents is the operator's: what costs money or lends a number. The table
//! stands in docs/reference/resources.md.

use super::{Editor, ResourceView, family};
use crate::config::documents::ResourceKind;
use crate::provisioning::apply::{Action, FieldChange, Step, Write};
use crate::{App, AppError};
use serde_json::Value;
use yunling_domain::error_code::OPERATORS_SETTING;
use yunling_domain::policy::voice_destinations;

/// Fields that only the operator changes. Everybody may send them back unchanged.
const fn operators_fields(kind: ResourceKind) -> &'static [&'static str] {
    match kind {
        ResourceKind::CallerId | ResourceKind::InboundNumber => &["trunks"],
        ResourceKind::Trunk
        | ResourceKind::Account
        | ResourceKind::Route
        | ResourceKind::User
        | ResourceKind::Application
        | ResourceKind::CallerIdPool
        | ResourceKind::Pronunciation
        | ResourceKind::MessageTemplate
        | ResourceKind::Schedule
        | ResourceKind::Queue
        | ResourceKind::Agent
        | ResourceKind::Flow
        | ResourceKind::Media => &[],
    }
}

/// Whether the operator alone gives and takes them: numbers are lent.
const fn is_given(kind: ResourceKind) -> bool {
    matches!(kind, ResourceKind::CallerId | ResourceKind::InboundNumber)
}

/// # Errors
/// `OPERATORS_SETTING` with the field.
pub(super) fn may_change(
    app: &App,
    editor: &Editor,
    step: &Step,
    stored: Option<&ResourceView>,
) -> Result<(), AppError> {
    if editor.is_operator {
        return Ok(());
    }
    if step.action == Action::Create && is_given(step.kind) {
        return Err(lent());
    }
    if step.kind == ResourceKind::Account
        && let Some(Write::Put(put)) = &step.write
    {
        return family::may_change(app, editor, step, &put.row.fields);
    }
    for change in &step.changes {
        let top = change.field.split('.').next().unwrap_or_default();
        if operators_fields(step.kind).contains(&top) {
            let detail = format!("only the platform operator can change {top}");
            return Err(AppError::field(OPERATORS_SETTING, &change.field, detail));
        }
        if step.kind == ResourceKind::Application && top == "destinations" {
            may_open(change, stored)?;
        }
    }
    Ok(())
}

/// Whether the editor may delete a resource, or take it out of its file set.
///
/// # Errors
/// `OPERATORS_SETTING`.
pub(super) fn may_take_away(editor: &Editor, kind: ResourceKind) -> Result<(), AppError> {
    if editor.is_operator || !is_given(kind) { Ok(()) } else { Err(lent()) }
}

fn lent() -> AppError {
    AppError::new(OPERATORS_SETTING)
        .with_detail("only the platform operator can assign or remove numbers")
}

/// Anybody may close a class of numbers, and open again those that are open to everybody. Others cost
/// what a thief of a key would spend.
fn may_open(change: &FieldChange, stored: Option<&ResourceView>) -> Result<(), AppError> {
    let classes = |value: Option<&Value>| -> Vec<String> {
        let items = value.and_then(Value::as_array).into_iter().flatten();
        items.filter_map(|item| item.as_str().map(str::to_owned)).collect()
    };
    let before = classes(stored.and_then(|stored| stored.document.get("destinations")));
    let usual = voice_destinations();
    let opened = classes(change.new.as_ref()).into_iter().find(|class| {
        !before.contains(class) && !usual.iter().any(|usual| usual.name() == class.as_str())
    });
    match opened {
        Some(class) => Err(AppError::field(
            OPERATORS_SETTING,
            "destinations",
            format!("only the platform operator can enable calls to {class}"),
        )),
        None => Ok(()),
    }
}
