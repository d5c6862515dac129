//! Mints an API key: it works as the Basic password of its account, and may do what its scopes say,
//! which is never more than whoever mints it may do.

use crate::auth::{Granted, ManageKeys, Scope};
use crate::config::directory::AllowedAddresses;
use crate::requests::idempotency::{Idempotency, Once, Repeatable};
use crate::secrets::{ApiKey, Plain};
use crate::{App, AppError};
use serde_json::json;
use std::collections::BTreeSet;
use yunling_domain::error_code::{BAD_PARAMETER, CONFLICT, MISSING_PARAMETER, SCOPE_MISSING};
use yunling_store::StoreError;
use yunling_store::audit::{self, AuditEntry};
use yunling_store::credentials::{self, Credential, CredentialKind};

/// The operation, as idempotency keys are stored for it.
const ROUTE: &str = "mintApiKey";
/// The longest label, in characters.
const MAX_LABEL_CHARS: usize = 128;
/// Keys of an account that are not revoked: each stands in every node's memory.
const MAX_VALID_KEYS: u64 = 100;

/// A fresh key.
#[derive(Debug)]
pub struct MintedKey {
    /// By which it is revoked, and named in audit rows.
    pub id: String,
    /// The key itself: this is the only time that anybody sees it.
    pub key: Plain,
}

/// Mints a key with these scopes, to be used from these addresses only; without any from everywhere.
///
/// # Errors
/// `MISSING_PARAMETER` without a scope, `BAD_PARAMETER` for the label or an address, `SCOPE_MISSING`
/// for a scope and `ADDRESS_NOT_ALLOWED` for an address that the caller has not itself, `CONFLICT`
/// where the account has 100 valid keys; those of the `Idempotency-Key`.
pub async fn mint_api_key(
    app: &App,
    caller: &Granted<ManageKeys>,
    label: &str,
    scopes: &BTreeSet<Scope>,
    addresses: &[String],
    idempotency: Option<Idempotency>,
) -> Result<Once<MintedKey>, AppError> {
    let told = |(id, key): (String, String)| MintedKey { id, key: Plain::new(key) };
    let repeatable = Repeatable::new(app, caller, ROUTE, idempotency);
    if let Some(earlier) = repeatable.earlier().await? {
        return Ok(earlier.map(told));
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
    if let Some(lacking) = scopes.iter().find(|scope| !caller.scopes().include(**scope)) {
        return Err(AppError::field(
            SCOPE_MISSING,
            "scopes",
            format!("an API key can grant only its own scopes, and it lacks {lacking}"),
        ));
    }
    let addresses =
        AllowedAddresses::of_new_key(&app.directory(), caller.credential(), addresses)?.texts();
    let now = app.clock().now();
    let key = ApiKey::mint(app.random());
    let mut id = [0; 8];
    app.random().fill(&mut id);
    let id = format!("key_{}", hex::encode(id));
    let credential = Credential {
        id: id.clone(),
        account: caller.account().clone(),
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
        account: caller.account().clone(),
        who: caller.who().to_owned(),
        action: "api_key.mint".to_owned(),
        object: format!("api_key/{id}"),
        detail: json!({ "label": label, "scopes": scopes, "allowedAddresses": addresses }),
    };
    let minted = repeatable
        .write((id, key.expose().to_owned()), move |tx| {
            Box::pin(async move {
                let valid = credentials::count_valid_keys(tx, &credential.account).await?;
                if valid >= MAX_VALID_KEYS {
                    // A failure, so that nothing is kept under the request's own key either.
                    return Err(StoreError::Conflict("too many API keys".to_owned()));
                }
                credentials::insert(tx, &credential).await?;
                audit::append(tx, &entry).await
            })
        })
        .await
        .map_err(|refusal| if refusal.code == CONFLICT { too_many() } else { refusal })?;
    app.follow().await;
    Ok(minted.map(told))
}

fn too_many() -> AppError {
    AppError::new(CONFLICT).with_detail(format!(
        "the account has reached its limit of {MAX_VALID_KEYS} active API keys: revoke one first"
    ))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::accounts;
    use crate::auth::{Principal, Scopes};
    use crate::fakes::{ACCOUNT, World};
    use yunling_domain::AccountId;

    #[tokio::test]
    async fn a_key_hands_on_only_what_it_has() {
        let world = World::open().await;
        let key = Principal {
            account: AccountId::new(ACCOUNT),
            credential: "key_1".into(),
            scopes: Scopes::Only([Scope::ManageKeys, Scope::ReadCalls].into()),
        };
        let caller = key.grant::<ManageKeys>().unwrap();
        let refusal =
            super::mint_api_key(&world.app, &caller, "x", &[Scope::SendNotices].into(), &[], None)
                .await
                .unwrap_err();
        assert_eq!(
            (refusal.code.name, refusal.field.as_deref()),
            ("scope_missing", Some("scopes"))
        );
        assert!(refusal.detail.contains("notices:send"), "{refusal}");
        assert!(
            super::mint_api_key(&world.app, &caller, "x", &[Scope::ReadCalls].into(), &[], None)
                .await
                .is_ok()
        );
    }

    #[tokio::test]
    async fn an_account_has_a_hundred_valid_keys_at_most() {
        let world = World::open().await;
        let (app, caller) = (&world.app, world.caller());
        let scopes = [Scope::ReadCalls].into();
        let first =
            super::mint_api_key(app, &caller, "x", &scopes, &[], None).await.unwrap().outcome;
        for _ in 1..MAX_VALID_KEYS {
            super::mint_api_key(app, &caller, "x", &scopes, &[], None).await.unwrap();
        }
        let refusal = super::mint_api_key(app, &caller, "x", &scopes, &[], None).await.unwrap_err();
        assert_eq!(refusal.code, CONFLICT);
        assert!(refusal.detail.contains("revoke one first"), "{refusal}");
        accounts::revoke_api_key(app, &caller, &first.id).await.unwrap();
        assert!(super::mint_api_key(app, &caller, "x", &scopes, &[], None).await.is_ok());
    }

    #[tokio::test]
    async fn a_key_is_told_even_where_the_configuration_cannot_be_read_again() {
        let world = World::open().await;
        let (app, caller) = (&world.app, world.caller());
        // The directory of this release cannot be made from it: that fails after the commit.
        let strange = "INSERT INTO credential (id, account_sid, kind, hash, label, scopes, created_at) \
                       VALUES ('s', 'other', 'robot', x'00', '', '[]', 0)";
        world.execute(strange).await;
        assert!(app.reload().await.is_err());
        let minted = super::mint_api_key(app, &caller, "x", &[Scope::ReadCalls].into(), &[], None)
            .await
            .unwrap()
            .outcome;
        let hash = app.keyring().hash_token(&minted.key);
        assert!(app.directory().credential(&hash).is_none());
        let report = world.apply("set: more\naccounts: [{ sid: fourth }]\n").await.unwrap();
        assert_eq!(report.minted.len(), 1, "what was minted is told all the same");
        world.execute("DELETE FROM credential WHERE id = 's'").await;
        assert!(app.reload_if_moved().await.unwrap());
        assert!(app.directory().credential(&hash).is_some(), "the watch repeats it");
    }
}
