use serde_json::json;
use yunling_domain::AccountId;
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::config::resources;
use yunling_store::config::resources::NewResource;
use yunling_store::{StoreError, WritePriority};

use super::query::parse_stored;
use super::{ResourceEditor, ResourceView, get, permissions};
use crate::accounts::users;
use crate::config::documents::ResourceKind;
use crate::config::stored::Owner;
use crate::{App, AppError};

/// Transfers a resource from its file set to the console, so that `--prune` leaves it. A file that
/// still lists it takes it back when applied.
///
/// # Errors
/// `NOT_FOUND`; `OPERATORS_SETTING`; `SCOPE_MISSING` for a user with more scopes than the editor;
/// `CONFLICT` on a concurrent change.
pub async fn detach(
    app: &App,
    editor: &ResourceEditor,
    kind: ResourceKind,
    key: &str,
) -> Result<ResourceView, AppError> {
    let row = editor.reader.load_row(app, kind, key).await?;
    let row = row.ok_or_else(|| editor.reader.not_found(kind, key))?;
    // Otherwise the operator's file that assigns numbers would report a conflict instead of taking
    // effect.
    permissions::check_removal(editor, kind, &row.doc)?;
    let version = row.version;
    let doc = parse_stored(row)?;
    if kind == ResourceKind::User {
        users::ensure_can_change_stored(&editor.scopes, &doc)?;
    }
    if doc.owner == Owner::Console {
        return get(app, &editor.reader, kind, key).await;
    }
    let now = app.clock().now();
    let entry = AuditEntry {
        at: now,
        account: AccountId::new(doc.account.as_str()),
        actor: editor.actor.to_string(),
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
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                resources::upsert(tx, &new, Some(version), now).await?;
                audit::append(tx, &entry).await?;
                Ok::<_, StoreError>(())
            })
        })
        .await?;
    app.reload_after_commit().await;
    get(app, &editor.reader, kind, key).await
}
