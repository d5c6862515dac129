use super::view::stored;
use super::{Editor, ResourceView, get, rights};
use crate::accounts::users;
use crate::config::documents::ResourceKind;
use crate::config::stored::Owner;
use crate::{App, AppError};
use serde_json::json;
use yunling_domain::AccountId;
use yunling_store::audit::{self, AuditEntry};
use yunling_store::resources::{self, NewResource};
use yunling_store::{Lane, StoreError};

/// Takes a resource out of the hands of the file set that manages it: from now on the console does,
/// and the file's `--prune` leaves it. A file that still names it takes it back when it is applied.
///
/// # Errors
/// `NOT_FOUND`; `OPERATORS_SETTING`; `SCOPE_MISSING` for a user who may do more than the editor;
/// `CONFLICT` where somebody changes it at the same moment.
pub async fn detach(
    app: &App,
    editor: &Editor,
    kind: ResourceKind,
    key: &str,
) -> Result<ResourceView, AppError> {
    let row = editor.reader.row(app, kind, key).await?;
    let row = row.ok_or_else(|| editor.reader.not_found(kind, key))?;
    // A file that gives numbers would else be told of a conflict in place of being obeyed.
    rights::may_take_away(editor, kind)?;
    let version = row.version;
    let doc = stored(row)?;
    if kind == ResourceKind::User {
        users::may_detach(&editor.scopes, &doc)?;
    }
    if doc.owner == Owner::Console {
        return get(app, &editor.reader, kind, key).await;
    }
    let now = app.clock().now();
    let entry = AuditEntry {
        at: now,
        account: AccountId::new(doc.account.as_str()),
        who: editor.who.to_string(),
        action: "resource.detach".to_owned(),
        object: format!("{kind}/{key}"),
        detail: json!({ "owner": doc.owner.to_string() }),
    };
    let new = NewResource {
        kind: kind.as_str().to_owned(),
        doc: doc.doc_column(),
        applied: None,
        owner: Owner::Console.to_string(),
        account_sid: doc.account,
        key: doc.key,
    };
    app.store()
        .writer()
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                resources::upsert(tx, &new, Some(version), now).await?;
                audit::append(tx, &entry).await?;
                Ok::<_, StoreError>(())
            })
        })
        .await?;
    app.follow().await;
    get(app, &editor.reader, kind, key).await
}
