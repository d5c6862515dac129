use yunling_domain::error_code::{CONFLICT, RESOURCE_IN_USE};

use super::{MAX_TRIES, ResourceEditor, ResourceGroup, concurrent_change, permissions};
use crate::config::documents::ResourceKind;
use crate::config::stored::Owner;
use crate::provisioning::apply;
use crate::requests::condition::Precondition;
use crate::{App, AppError};

/// Deletes a resource and its children: an application's media library, or all of an account's
/// resources.
///
/// # Errors
/// `NOT_FOUND`; `CONFLICT` if a file set manages it and would restore it, or if the precondition
/// fails; `RESOURCE_IN_USE` if other resources refer to it; `OPERATORS_SETTING`. Users and audio
/// files give `NOT_FOUND`: use `users::remove` and `delete_media`, which check what else depends on
/// them.
pub async fn delete(
    app: &App,
    editor: &ResourceEditor,
    kind: ResourceKind,
    key: &str,
    condition: Precondition,
) -> Result<(), AppError> {
    if matches!(editor.reader.group, ResourceGroup::Users | ResourceGroup::Media) {
        return Err(editor.reader.not_found(kind, key));
    }
    for _ in 0..MAX_TRIES {
        let account = editor.reader.account_of(kind, key);
        let plan = apply::plan_removal(app, (kind, account, key)).await?;
        let row = editor.reader.load_row(app, kind, key).await?;
        let row = row.ok_or_else(|| editor.reader.not_found(kind, key))?;
        condition.check(Some(row.version))?;
        permissions::check_removal(editor, kind, &row.doc)?;
        if let Ok(Owner::Set(set)) = row.owner.parse() {
            return Err(AppError::new(CONFLICT).with_detail(format!(
                "this {kind} is managed by the file set {set}: remove it from the file and apply with --prune, or detach it first"
            )));
        }
        if let Some(referrer) = plan.in_use_by() {
            let detail = format!("in use by {referrer}");
            return Err(AppError::new(RESOURCE_IN_USE).with_detail(detail));
        }
        if apply::execute_plan(app, plan, &editor.actor, None).await?.is_some() {
            return Ok(());
        }
    }
    Err(concurrent_change())
}
