//! Replaces an account's token. The old one stops working at once, so that there are never two
//! full-access tokens. Customers who cannot update all clients at once should give them API keys
//! first.

use serde_json::json;
use yunling_domain::error_code::{INTERNAL, NOT_FOUND, SCOPE_MISSING};
use yunling_domain::{AccountId, Micros};
use yunling_store::WritePriority;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::credentials::CredentialKind;
use yunling_store::accounts::{audit, credentials};
use yunling_store::config::resources;
use yunling_store::config::resources::NewResource;

use crate::auth::{Granted, ManageKeys, Scopes};
use crate::config::documents::{ResourceKind, SecretName};
use crate::config::stored::{StoredDoc, StoredSecret};
use crate::secrets::{ApiKey, PlainSecret};
use crate::{App, AppError};

/// Issues a token and revokes all of the account's earlier tokens.
///
/// # Errors
/// `SCOPE_MISSING` for an API key, which would gain privileges; `NOT_FOUND` if the account does not
/// exist; `CONFLICT` on a concurrent change to the account.
pub async fn rotate_token(
    app: &App,
    principal: &Granted<ManageKeys>,
) -> Result<PlainSecret, AppError> {
    if *principal.scopes() != Scopes::All {
        return Err(AppError::new(SCOPE_MISSING)
            .with_detail("requires the account token: an API key cannot rotate it"));
    }
    let account = principal.account();
    let kind = ResourceKind::Account;
    let row =
        resources::get(app.store().reader(), kind.as_str(), account.as_str(), account.as_str())
            .await?
            .ok_or_else(|| AppError::new(NOT_FOUND).with_detail("account not found"))?;
    let version = row.version;
    let columns = (row.kind.as_str(), row.account_sid, row.key);
    let mut doc =
        StoredDoc::from_columns(columns, row.doc, row.applied, &row.owner).map_err(|error| {
            tracing::error!(%error, "failed to update a stored resource");
            AppError::new(INTERNAL)
        })?;

    let now = app.clock().now();
    let token = ApiKey::generate_account_token(app.random());
    let fingerprint = app.keyring().fingerprint(&token);
    let entry = AuditEntry {
        at: now,
        account: account.clone(),
        actor: principal.actor().to_owned(),
        action: "account_token.rotate".to_owned(),
        object: format!("account/{account}"),
        detail: json!({ "fingerprint": fingerprint }),
    };
    // Updates only the stored fingerprint, so that applying a file with the initial token does not
    // undo the rotation.
    doc.secrets.insert(SecretName::Token, StoredSecret::Token { fingerprint });
    let credential = token_credential(app, account.as_str(), &token, now);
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
                credentials::revoke_tokens(tx, &credential.account, now).await?;
                credentials::insert(tx, &credential).await?;
                audit::append(tx, &entry).await
            })
        })
        .await?;
    app.reload_after_commit().await;
    Ok(token)
}

pub(crate) fn token_credential(
    app: &App,
    account: &str,
    token: &PlainSecret,
    now: Micros,
) -> credentials::Credential {
    let mut id = [0; 8];
    app.random().fill(&mut id);
    credentials::Credential {
        id: format!("tok_{}", hex::encode(id)),
        account: AccountId::new(account),
        kind: CredentialKind::Token,
        hash: app.keyring().hash_token(token).as_bytes().to_vec(),
        label: "account token".to_owned(),
        scopes: serde_json::Value::Array(Vec::new()),
        allowed_addresses: Vec::new(),
        created_at: now,
        revoked_at: None,
        last_used_at: None,
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_domain::AccountId;

    use super::*;
    use crate::auth::{Principal, Scope};
    use crate::testing::fakes::{ACCOUNT, TENANT, TOKEN, World};

    #[tokio::test]
    async fn new_token_replaces_the_old_one() {
        let world = World::open().await;
        let account_of = |token: &PlainSecret| {
            let hash = world.app.keyring().hash_token(token);
            let config = world.app.config();
            config.credential(&hash).map(|credential| credential.account.as_str().to_owned())
        };
        let first = PlainSecret::new(TOKEN);
        assert_eq!(account_of(&first).as_deref(), Some(ACCOUNT));
        let second = rotate_token(&world.app, &world.principal()).await.unwrap();
        assert_eq!((account_of(&first), account_of(&second).as_deref()), (None, Some(ACCOUNT)));
        let third = rotate_token(&world.app, &world.principal()).await.unwrap();
        assert_eq!((account_of(&second), account_of(&third).as_deref()), (None, Some(ACCOUNT)));

        assert!(
            world.apply(TENANT).await.unwrap().plan.is_empty(),
            "the file only sets the initial token"
        );
        assert_eq!((account_of(&first), account_of(&third).as_deref()), (None, Some(ACCOUNT)));
    }

    #[tokio::test]
    async fn an_api_key_cannot_rotate_the_token() {
        let world = World::open().await;
        let key = Principal {
            account: AccountId::new(ACCOUNT),
            credential: "key_1".into(),
            scopes: Scopes::Only(Scope::ALL.iter().copied().collect()),
        };
        let error = rotate_token(&world.app, &key.grant().unwrap()).await.unwrap_err();
        assert_eq!(error.code, SCOPE_MISSING);
    }
}
