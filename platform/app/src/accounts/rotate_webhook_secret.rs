//! Rotates an application's callback signing secret in two steps. After `Begin`, every callback is
//! signed with both the new and the previous secret. Once the receiver has the new one, `Finish`
//! drops the previous one.

use serde_json::json;
use yunling_domain::ApplicationId;
use yunling_domain::error_code::{CONFLICT, INTERNAL, NOT_FOUND};
use yunling_store::WritePriority;
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::config::resources;
use yunling_store::config::resources::{NewResource, Resource};

use crate::auth::{Granted, ManageKeys};
use crate::config::documents::{ResourceKind, SecretName};
use crate::config::stored::{SealedSecret, StoredDoc, StoredSecret, seal_context};
use crate::secrets::{PlainSecret, WebhookSecret};
use crate::{App, AppError};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RotationStep {
    /// Generate a new secret and keep the current one active too.
    Begin,
    /// Drop all but the newest.
    Finish,
}

/// Performs one step. `Begin` returns the new secret for the receiver.
///
/// # Errors
/// `NOT_FOUND` if the account has no such application; `CONFLICT` for a `Begin` during a rotation,
/// or on a concurrent change to the application.
pub async fn rotate_webhook_secret(
    app: &App,
    principal: &Granted<ManageKeys>,
    application: &ApplicationId,
    step: RotationStep,
) -> Result<Option<PlainSecret>, AppError> {
    let account = principal.account();
    let kind = ResourceKind::Application;
    let row =
        resources::get(app.store().reader(), kind.as_str(), account.as_str(), application.as_str())
            .await?
            .ok_or_else(|| AppError::new(NOT_FOUND).with_detail("application not found"))?;
    let version = row.version;
    let mut doc = parse_doc(row)?;
    let new_secret = match step {
        RotationStep::Begin => Some(begin(app, &mut doc)?),
        RotationStep::Finish => {
            finish(&mut doc);
            None
        }
    };
    let now = app.clock().now();
    let entry = AuditEntry {
        at: now,
        account: account.clone(),
        actor: principal.actor().to_owned(),
        action: match step {
            RotationStep::Begin => "webhook_secret.rotate".to_owned(),
            RotationStep::Finish => "webhook_secret.retire".to_owned(),
        },
        object: format!("application/{application}"),
        detail: json!({ "fingerprint": doc.secrets.get(&SecretName::WebhookSecret).and_then(StoredSecret::fingerprint) }),
    };
    let resource = NewResource {
        kind: kind.as_str().to_owned(),
        doc: doc.doc_column(),
        applied: doc.applied_column(),
        owner: doc.owner.to_string(),
        account_sid: doc.account,
        key: doc.key,
    };
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                resources::upsert(tx, &resource, Some(version), now).await?;
                audit::append(tx, &entry).await
            })
        })
        .await?;
    app.reload_after_commit().await;
    Ok(new_secret)
}

fn parse_doc(row: Resource) -> Result<StoredDoc, AppError> {
    let columns = (row.kind.as_str(), row.account_sid, row.key);
    StoredDoc::from_columns(columns, row.doc, row.applied, &row.owner).map_err(|error| {
        tracing::error!(%error, "failed to update a stored resource");
        AppError::new(INTERNAL)
    })
}

fn begin(app: &App, doc: &mut StoredDoc) -> Result<PlainSecret, AppError> {
    let mut active = match doc.secrets.remove(&SecretName::WebhookSecret) {
        Some(StoredSecret::Sealed { active }) => active,
        _ => Vec::new(),
    };
    if active.len() > 1 {
        let detail = "a rotation is already in progress: finish it first";
        return Err(AppError::new(CONFLICT).with_detail(detail));
    }
    let new_secret = WebhookSecret::generate(app.random()).to_plain();
    let seal_context = seal_context(doc.kind, &doc.account, &doc.key, SecretName::WebhookSecret);
    let sealed = SealedSecret {
        sealed: app.keyring().seal(&seal_context, &new_secret, app.random()),
        fingerprint: app.keyring().fingerprint(&new_secret),
        since: app.clock().now(),
    };
    active.insert(0, sealed);
    doc.secrets.insert(SecretName::WebhookSecret, StoredSecret::Sealed { active });
    Ok(new_secret)
}

fn finish(doc: &mut StoredDoc) {
    if let Some(StoredSecret::Sealed { active }) = doc.secrets.get_mut(&SecretName::WebhookSecret) {
        active.truncate(1);
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_domain::AccountId;

    use super::*;
    use crate::testing::fakes::{ACCOUNT, APPID, TENANT, World};

    fn keys(world: &World) -> Vec<String> {
        let config = world.app.config();
        let application =
            config.application(&AccountId::new(ACCOUNT), &ApplicationId::new(APPID)).unwrap();
        application
            .webhook_secrets
            .iter()
            .map(|secret| secret.to_plain().expose().to_owned())
            .collect()
    }

    #[tokio::test]
    async fn two_secrets_are_active_while_one_is_rotated_and_the_file_does_not_undo_it() {
        let world = World::open().await;
        let (app, principal, appid) = (&world.app, world.principal(), ApplicationId::new(APPID));
        let first = keys(&world)[0].clone();
        let new_secret = super::rotate_webhook_secret(app, &principal, &appid, RotationStep::Begin)
            .await
            .unwrap()
            .unwrap();
        assert_eq!(keys(&world), [new_secret.expose(), &first]);
        let error = super::rotate_webhook_secret(app, &principal, &appid, RotationStep::Begin)
            .await
            .unwrap_err();
        assert_eq!(error.code, CONFLICT);
        assert_eq!(
            super::rotate_webhook_secret(app, &principal, &appid, RotationStep::Finish)
                .await
                .unwrap(),
            None
        );
        assert_eq!(keys(&world), [new_secret.expose()]);

        assert!(
            world.apply(TENANT).await.unwrap().plan.is_empty(),
            "the file only sets the initial secret"
        );
        assert_eq!(keys(&world), [new_secret.expose()]);
        let other = crate::Operator::authenticated("test")
            .in_account::<ManageKeys>(AccountId::new("other"));
        let error = super::rotate_webhook_secret(app, &other, &appid, RotationStep::Begin)
            .await
            .unwrap_err();
        assert_eq!(error.code, NOT_FOUND);
    }
}
