//! Issues and revokes API keys.
//!
//! A key works as its account's Basic password, and its scopes never exceed its creator's.

use std::collections::BTreeSet;

use serde_json::json;
use yunling_domain::error_code::{
    BAD_PARAMETER, CONFLICT, MISSING_PARAMETER, NOT_FOUND, SCOPE_MISSING,
};
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::credentials::{Credential, CredentialKind};
use yunling_store::accounts::{audit, credentials};
use yunling_store::{StoreError, WritePriority};

use crate::auth::{Granted, ManageKeys, Scope};
use crate::config::snapshot::AllowedAddresses;
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::secrets::{ApiKey, PlainSecret};
use crate::{App, AppError};

/// The operation name under which idempotency keys are stored.
const OPERATION_ID: &str = "mintApiKey";
const MAX_LABEL_CHARS: usize = 128;
/// Limit on an account's unrevoked keys, because every node holds them in memory.
const MAX_ACTIVE_KEYS: u64 = 100;

/// A newly issued API key.
#[derive(Debug)]
pub struct IssuedKey {
    /// Identifies the key for revocation and in audit rows.
    pub id: String,
    /// The secret, which is shown only this once.
    pub key: PlainSecret,
}

/// Issues a key with these scopes, restricted to these addresses. An empty list allows any address.
///
/// # Errors
/// `MISSING_PARAMETER` without a scope; `BAD_PARAMETER` for the label or an address;
/// `SCOPE_MISSING` or `ADDRESS_NOT_ALLOWED` for a scope or address that the client lacks;
/// `CONFLICT` if the account has 100 active keys; `Idempotency-Key` errors.
pub async fn issue_api_key(
    app: &App,
    principal: &Granted<ManageKeys>,
    label: &str,
    scopes: &BTreeSet<Scope>,
    addresses: &[String],
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<IssuedKey>, AppError> {
    let to_key = |(id, key): (String, String)| IssuedKey { id, key: PlainSecret::new(key) };
    let idempotent_request = IdempotentRequest::new(app, principal, OPERATION_ID, idempotency);
    if let Some(replay) = idempotent_request.find_replay().await? {
        return Ok(replay.map(to_key));
    }
    let label = label.trim();
    if label.is_empty() || label.chars().count() > MAX_LABEL_CHARS {
        return Err(AppError::field(
            BAD_PARAMETER,
            "label",
            format!("expected 1 to {MAX_LABEL_CHARS} characters"),
        ));
    }
    if scopes.is_empty() {
        return Err(AppError::field(MISSING_PARAMETER, "scopes", "missing scopes"));
    }
    if let Some(missing) = scopes.iter().find(|scope| !principal.scopes().includes(**scope)) {
        return Err(AppError::field(
            SCOPE_MISSING,
            "scopes",
            format!("an API key can grant only its own scopes, and it lacks {missing}"),
        ));
    }
    let addresses =
        AllowedAddresses::for_new_key(&app.config(), principal.credential(), addresses)?
            .to_strings();
    let now = app.clock().now();
    let key = ApiKey::generate(app.random());
    let mut id = [0; 8];
    app.random().fill(&mut id);
    let id = format!("key_{}", hex::encode(id));
    let credential = Credential {
        id: id.clone(),
        account: principal.account().clone(),
        kind: CredentialKind::ApiKey,
        hash: app.keyring().hash_token(&key).as_bytes().to_vec(),
        label: label.to_owned(),
        scopes: json!(scopes),
        allowed_addresses: addresses.clone(),
        created_at: now,
        revoked_at: None,
        last_used_at: None,
    };
    let entry = AuditEntry {
        at: now,
        account: principal.account().clone(),
        actor: principal.actor().to_owned(),
        action: "api_key.mint".to_owned(),
        object: format!("api_key/{id}"),
        detail: json!({ "label": label, "scopes": scopes, "allowedAddresses": addresses }),
    };
    let issued = idempotent_request
        .write((id, key.expose().to_owned()), move |tx| {
            Box::pin(async move {
                let active_count = credentials::count_valid_keys(tx, &credential.account).await?;
                if active_count >= MAX_ACTIVE_KEYS {
                    // Fails the write, so that nothing is stored under the idempotency key either.
                    return Err(StoreError::Conflict("too many API keys".to_owned()));
                }
                credentials::insert(tx, &credential).await?;
                audit::append(tx, &entry).await
            })
        })
        .await
        .map_err(|error| if error.code == CONFLICT { too_many_keys() } else { error })?;
    app.reload_after_commit().await;
    Ok(issued.map(to_key))
}

fn too_many_keys() -> AppError {
    AppError::new(CONFLICT).with_detail(format!(
        "the account has reached its limit of {MAX_ACTIVE_KEYS} active API keys: revoke one first"
    ))
}

/// Revokes the account's key with this ID. Idempotent.
///
/// # Errors
/// `NOT_FOUND` if the account has no such key. The account token does not count as a key.
pub async fn revoke_api_key(
    app: &App,
    principal: &Granted<ManageKeys>,
    id: &str,
) -> Result<(), AppError> {
    if !credentials::has_key(app.store().reader(), principal.account(), id).await? {
        return Err(AppError::new(NOT_FOUND).with_detail("API key not found"));
    }
    let now = app.clock().now();
    let (account, id) = (principal.account().clone(), id.to_owned());
    let entry = AuditEntry {
        at: now,
        account: account.clone(),
        actor: principal.actor().to_owned(),
        action: "api_key.revoke".to_owned(),
        object: format!("api_key/{id}"),
        detail: serde_json::json!({}),
    };
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                credentials::revoke(tx, &account, &id, now).await?;
                audit::append(tx, &entry).await
            })
        })
        .await?;
    app.reload_after_commit().await;
    Ok(())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_domain::AccountId;

    use super::*;
    use crate::accounts;
    use crate::auth::{Principal, Scopes};
    use crate::testing::fakes::{ACCOUNT, World};

    #[tokio::test]
    async fn a_key_grants_only_its_own_scopes() {
        let world = World::open().await;
        let key = Principal {
            account: AccountId::new(ACCOUNT),
            credential: "key_1".into(),
            scopes: Scopes::Only([Scope::ManageKeys, Scope::ReadCalls].into()),
        };
        let principal = key.grant::<ManageKeys>().unwrap();
        let error = super::issue_api_key(
            &world.app,
            &principal,
            "x",
            &[Scope::SendNotices].into(),
            &[],
            None,
        )
        .await
        .unwrap_err();
        assert_eq!((error.code.name, error.field.as_deref()), ("scope_missing", Some("scopes")));
        assert!(error.detail.contains("notices:send"), "{error}");
        assert!(
            super::issue_api_key(
                &world.app,
                &principal,
                "x",
                &[Scope::ReadCalls].into(),
                &[],
                None
            )
            .await
            .is_ok()
        );
    }

    #[tokio::test]
    async fn an_account_has_a_hundred_valid_keys_at_most() {
        let world = World::open().await;
        let (app, principal) = (&world.app, world.principal());
        let scopes = [Scope::ReadCalls].into();
        let first =
            super::issue_api_key(app, &principal, "x", &scopes, &[], None).await.unwrap().outcome;
        for _ in 1..MAX_ACTIVE_KEYS {
            super::issue_api_key(app, &principal, "x", &scopes, &[], None).await.unwrap();
        }
        let error =
            super::issue_api_key(app, &principal, "x", &scopes, &[], None).await.unwrap_err();
        assert_eq!(error.code, CONFLICT);
        assert!(error.detail.contains("revoke one first"), "{error}");
        accounts::revoke_api_key(app, &principal, &first.id).await.unwrap();
        assert!(super::issue_api_key(app, &principal, "x", &scopes, &[], None).await.is_ok());
    }

    #[tokio::test]
    async fn returns_the_key_even_if_reload_fails() {
        let world = World::open().await;
        let (app, principal) = (&world.app, world.principal());
        // This release cannot load such a row, so the reload after the commit fails.
        let insert_unreadable = "INSERT INTO credential (id, account_sid, kind, hash, label, scopes, created_at) \
                       VALUES ('s', 'other', 'robot', x'00', '', '[]', 0)";
        world.execute(insert_unreadable).await;
        assert!(app.reload().await.is_err());
        let issued =
            super::issue_api_key(app, &principal, "x", &[Scope::ReadCalls].into(), &[], None)
                .await
                .unwrap()
                .outcome;
        let hash = app.keyring().hash_token(&issued.key);
        assert!(app.config().credential(&hash).is_none());
        let report = world.apply("set: more\naccounts: [{ sid: fourth }]\n").await.unwrap();
        assert_eq!(report.generated.len(), 1, "generated secrets are still reported");
        world.execute("DELETE FROM credential WHERE id = 's'").await;
        assert!(app.reload_if_changed().await.unwrap());
        assert!(app.config().credential(&hash).is_some(), "the next poll retries the reload");
    }
}
