use super::{Area, Editor, MOST_TRIES, moving, rights};
use crate::config::documents::ResourceKind;
use crate::config::stored::Owner;
use crate::provisioning::apply;
use crate::requests::condition::Condition;
use crate::{App, AppError};
use yunling_domain::error_code::{CONFLICT, RESOURCE_IN_USE};

/// Deletes a resource, and what lies below it: an application's media library, everything of an
/// account.
///
/// # Errors
/// `NOT_FOUND`; `CONFLICT` where a file set manages it, which would bring it back, or the condition
/// does not hold; `RESOURCE_IN_USE` where others refer to it; `OPERATORS_SETTING`. Users and recordings
/// are not found here: `users::remove` and `delete_media` look at what else hangs on them.
pub async fn delete(
    app: &App,
    editor: &Editor,
    kind: ResourceKind,
    key: &str,
    condition: Condition,
) -> Result<(), AppError> {
    if matches!(editor.reader.area, Area::Users | Area::Media) {
        return Err(editor.reader.not_found(kind, key));
    }
    for _ in 0..MOST_TRIES {
        let account = editor.reader.account_of(kind, key);
        let plan = apply::plan_removal(app, (kind, account, key)).await?;
        let row = editor.reader.row(app, kind, key).await?;
        let row = row.ok_or_else(|| editor.reader.not_found(kind, key))?;
        condition.check(Some(row.version))?;
        rights::may_take_away(editor, kind)?;
        if let Ok(Owner::Set(set)) = row.owner.parse() {
            return Err(AppError::new(CONFLICT).with_detail(format!(
                "this {kind} is managed by the file set {set}: remove it from the file and apply with --prune, or detach it first"
            )));
        }
        if let Some(by) = plan.in_use_by() {
            let detail = format!("in use by {by}");
            return Err(AppError::new(RESOURCE_IN_USE).with_detail(detail));
        }
        if apply::carry_out(app, plan, &editor.who, None).await?.is_some() {
            return Ok(());
        }
    }
    Err(moving())
}
