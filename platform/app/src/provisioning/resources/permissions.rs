//! Limits on what an account may create or change.
//!
//! Only the operator may change settings that cost money or assign a number.
//! docs/reference/resources.md has the table.

use serde_json::Value;
use yunling_domain::AccountId;
use yunling_domain::error_code::OPERATORS_SETTING;
use yunling_domain::policy::voice_destinations;
use yunling_store::accounts::credentials;

use super::sub_accounts::{BILLING, CONTENT_REVIEW};
use super::{ResourceEditor, ResourceView, sub_accounts};
use crate::config::documents::ResourceKind;
use crate::config::quota::{check_quota, limit_reached};
use crate::provisioning::apply::{Action, FieldChange, Step, Write};
use crate::{App, AppError};

/// Fields that only the operator may change. Any editor may send them back unchanged.
const fn operator_only_fields(kind: ResourceKind) -> &'static [&'static str] {
    match kind {
        ResourceKind::CallerId | ResourceKind::InboundNumber => &["trunks"],
        ResourceKind::Account => &[BILLING, CONTENT_REVIEW],
        ResourceKind::Tariff
        | ResourceKind::Trunk
        | ResourceKind::Route
        | ResourceKind::User
        | ResourceKind::Application
        | ResourceKind::CallerIdPool
        | ResourceKind::Skill
        | ResourceKind::PauseReason
        | ResourceKind::Pronunciation
        | ResourceKind::MessageTemplate
        | ResourceKind::Schedule
        | ResourceKind::Queue
        | ResourceKind::Agent
        | ResourceKind::Flow
        | ResourceKind::Media => &[],
    }
}

/// Whether only the operator may create and delete this kind, which applies to phone numbers.
const fn is_operator_assigned(kind: ResourceKind) -> bool {
    matches!(kind, ResourceKind::CallerId | ResourceKind::InboundNumber)
}

/// Checks that the editor may make the change in a plan step.
///
/// # Errors
/// `OPERATORS_SETTING` with the field.
pub(super) fn check_change(
    app: &App,
    editor: &ResourceEditor,
    step: &Step,
    stored: Option<&ResourceView>,
) -> Result<(), AppError> {
    if editor.is_operator {
        return Ok(());
    }
    if step.action == Action::Create && is_operator_assigned(step.kind) {
        return Err(number_assignment_error());
    }
    if step.kind == ResourceKind::Account
        && let Some(Write::Put(put)) = &step.write
    {
        sub_accounts::check_change(app, editor, step, &put.row.fields)?;
    }
    for change in &step.changes {
        let top_field = change.field.split('.').next().unwrap_or_default();
        if operator_only_fields(step.kind).contains(&top_field) {
            let detail = format!("only the platform operator can change {top_field}");
            return Err(AppError::field(OPERATORS_SETTING, &change.field, detail));
        }
        if step.kind == ResourceKind::Application && top_field == "destinations" {
            check_destinations(change, stored)?;
        }
    }
    Ok(())
}

/// Checks that the editor may delete a resource, or detach it from its file set.
///
/// # Errors
/// `OPERATORS_SETTING`.
pub(super) fn check_removal(
    editor: &ResourceEditor,
    kind: ResourceKind,
    document: &Value,
) -> Result<(), AppError> {
    match kind {
        _ if editor.is_operator => Ok(()),
        ResourceKind::Account => sub_accounts::check_removal(document),
        _ if is_operator_assigned(kind) => Err(number_assignment_error()),
        _ => Ok(()),
    }
}

fn number_assignment_error() -> AppError {
    AppError::new(OPERATORS_SETTING)
        .with_detail("only the platform operator can assign or remove numbers")
}

/// Any editor may disable a destination class or re-enable a default one. The others need the
/// operator, because a stolen key could run up high charges on them.
fn check_destinations(change: &FieldChange, stored: Option<&ResourceView>) -> Result<(), AppError> {
    let classes = |value: Option<&Value>| -> Vec<String> {
        let items = value.and_then(Value::as_array).into_iter().flatten();
        items.filter_map(|item| item.as_str().map(str::to_owned)).collect()
    };
    let before = classes(stored.and_then(|stored| stored.document.get("destinations")));
    let defaults = voice_destinations();
    let newly_enabled = classes(change.new.as_ref()).into_iter().find(|class| {
        !before.contains(class) && !defaults.iter().any(|default| default.name() == class.as_str())
    });
    match newly_enabled {
        Some(class) => Err(AppError::field(
            OPERATORS_SETTING,
            "destinations",
            format!("only the platform operator can enable calls to {class}"),
        )),
        None => Ok(()),
    }
}

/// Bounded because each sub-account can create as many resources as its parent.
const MAX_SUB_ACCOUNTS: u64 = 100;

/// Checks that the editor may create a new resource.
///
/// # Errors
/// `CONFLICT` if the account has too many of this kind. `NOT_FOUND` for an account whose sid was
/// ever used, because the new account could read the old one's data. Credentials outlive their
/// account, so they reveal earlier use.
pub(super) async fn check_create(
    app: &App,
    editor: &ResourceEditor,
    kind: ResourceKind,
    key: &str,
) -> Result<(), AppError> {
    if editor.is_operator {
        return Ok(());
    }
    let own_account = editor.reader.account.as_str();
    if kind != ResourceKind::Account {
        return check_quota(app, kind, own_account).await;
    }
    let past_credentials = credentials::list(app.store().reader(), &AccountId::new(key)).await?;
    if !past_credentials.is_empty() {
        return Err(editor.reader.not_found(kind, key));
    }
    // Concurrent requests may slightly exceed the limit.
    let (config, own_account) = (app.config(), AccountId::new(own_account));
    let children =
        config.accounts().filter(|account| account.parent.as_ref() == Some(&own_account));
    if children.count() as u64 >= MAX_SUB_ACCOUNTS {
        return Err(limit_reached("sub-accounts", MAX_SUB_ACCOUNTS));
    }
    Ok(())
}
