//! API keys.

use std::collections::BTreeSet;

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Enum, Object, OpenApi};
use yunling_app::auth::{ManageKeys, Scope};
use yunling_app::{App, AppError, accounts};
use yunling_store::accounts::credentials;
use yunling_store::accounts::credentials::Credential;

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::idempotent::{IdempotentResponse, request_key};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page};
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::tags::Tags;

/// A permission of an API key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "Scope")]
enum KeyScope {
    /// Send voice notifications and verification codes.
    #[oai(rename = "notices:send")]
    SendNotices,
    /// Place and control click-to-call calls, and create browser tokens that can do the same.
    #[oai(rename = "calls:dial")]
    Dial,
    /// Read requests and call records.
    #[oai(rename = "calls:read")]
    ReadCalls,
    /// See the real numbers of masked calls.
    #[oai(rename = "numbers:read")]
    ReadNumbers,
    /// Read and play call recordings.
    #[oai(rename = "recordings:read")]
    ReadRecordings,
    /// Read callbacks and their delivery status.
    #[oai(rename = "deliveries:read")]
    ReadDeliveries,
    /// Resend callbacks.
    #[oai(rename = "deliveries:resend")]
    ResendDeliveries,
    /// Read and play the files in media libraries.
    #[oai(rename = "media:read")]
    ReadMedia,
    /// Upload and delete the files in media libraries.
    #[oai(rename = "media:write")]
    WriteMedia,
    /// Create and revoke API keys.
    #[oai(rename = "keys:manage")]
    ManageKeys,
    /// Read applications, caller IDs, agents, queues, routing and limits.
    #[oai(rename = "settings:read")]
    ReadSettings,
    /// Change applications, caller IDs, agents, queues, routing and limits.
    #[oai(rename = "settings:write")]
    WriteSettings,
    /// Invite users, change their permissions and remove them.
    #[oai(rename = "users:manage")]
    ManageUsers,
    /// Read the audit log and the API request log.
    #[oai(rename = "audit:read")]
    ReadAudit,
    /// Create and change sub-accounts, and act in them.
    #[oai(rename = "accounts:manage")]
    ManageAccounts,
    /// Read the balance, the ledger and statements.
    #[oai(rename = "billing:read")]
    ReadBilling,
}

impl From<KeyScope> for Scope {
    fn from(scope: KeyScope) -> Self {
        match scope {
            KeyScope::SendNotices => Self::SendNotices,
            KeyScope::Dial => Self::Dial,
            KeyScope::ReadCalls => Self::ReadCalls,
            KeyScope::ReadNumbers => Self::ReadNumbers,
            KeyScope::ReadRecordings => Self::ReadRecordings,
            KeyScope::ReadDeliveries => Self::ReadDeliveries,
            KeyScope::ResendDeliveries => Self::ResendDeliveries,
            KeyScope::ReadMedia => Self::ReadMedia,
            KeyScope::WriteMedia => Self::WriteMedia,
            KeyScope::ManageKeys => Self::ManageKeys,
            KeyScope::ReadSettings => Self::ReadSettings,
            KeyScope::WriteSettings => Self::WriteSettings,
            KeyScope::ManageUsers => Self::ManageUsers,
            KeyScope::ReadAudit => Self::ReadAudit,
            KeyScope::ManageAccounts => Self::ManageAccounts,
            KeyScope::ReadBilling => Self::ReadBilling,
        }
    }
}

/// The API key to create.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct NewApiKey {
    /// A label that describes the key's purpose.
    #[oai(validator(min_length = 1, max_length = 128))]
    label: String,
    /// The key's scopes. At least one is required.
    #[oai(validator(min_items = 1))]
    scopes: Vec<KeyScope>,
    /// Up to 64 allowed IP addresses or ranges, such as `203.0.113.0/24`, `2001:db8::/32` and
    /// `198.51.100.7`. If omitted or empty, any address is allowed. The restriction does not apply to
    /// browser tokens that the key creates.
    allowed_addresses: Option<Vec<String>>,
}

/// A newly created API key.
#[derive(Debug, Object)]
struct MintedApiKey {
    /// The ID used to revoke the key.
    id: String,
    /// The secret key. It is returned only once.
    key: String,
}

/// An API key, without its secret.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct ApiKey {
    id: String,
    label: String,
    scopes: Vec<String>,
    /// The allowed IP addresses. Absent if any address is allowed.
    allowed_addresses: Option<Vec<String>>,
    created_at: String,
    revoked_at: Option<String>,
}

/// A page of the account's keys.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct ApiKeyList {
    /// Newest first, including revoked keys.
    api_keys: Vec<ApiKey>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

#[derive(ApiResponse)]
enum CreateKeyResponse {
    /// The key was created.
    #[oai(status = 201)]
    Created(Json<MintedApiKey>),
}

#[derive(ApiResponse)]
enum RevokeKeyResponse {
    /// The key was revoked.
    #[oai(status = 204)]
    Revoked,
}

impl From<Credential> for ApiKey {
    fn from(key: Credential) -> Self {
        let scopes = key.scopes.as_array().into_iter().flatten();
        Self {
            id: key.id,
            label: key.label,
            scopes: scopes.filter_map(|scope| scope.as_str().map(str::to_owned)).collect(),
            allowed_addresses: Some(key.allowed_addresses).filter(|ranges| !ranges.is_empty()),
            created_at: format_time(key.created_at),
            revoked_at: key.revoked_at.map(format_time),
        }
    }
}

pub(crate) struct ApiKeysApi;

#[OpenApi]
impl ApiKeysApi {
    /// Create an API key
    ///
    /// Use the key as the account's Basic password on the published API, or as a bearer token on the
    /// admin API. An account can have at most 100 unrevoked keys. Requires the `keys:manage` scope and
    /// every scope that the new key is given. A key restricted to IP addresses can only create keys
    /// that are also restricted to them.
    #[oai(
        path = "/api/v1/api-keys",
        method = "post",
        operation_id = "mintApiKey",
        tag = "Tags::ApiKeys"
    )]
    async fn mint_api_key(
        &self,
        principal: ScopedPrincipal<ManageKeys>,
        app: Data<&App>,
        /// Makes retries safe. A repeated request with the same key runs once and gets the same
        /// response.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: JsonBody<NewApiKey>,
    ) -> Result<IdempotentResponse<CreateKeyResponse>, Problem> {
        let key = request_key(&idempotency_key, "", &body.0)?;
        let scopes: BTreeSet<Scope> = body.0.scopes.iter().copied().map(Scope::from).collect();
        let addresses = body.0.allowed_addresses.as_deref().unwrap_or_default();
        let issued =
            accounts::issue_api_key(&app, &principal.0, &body.0.label, &scopes, addresses, key)
                .await?;
        Ok(IdempotentResponse::new(issued, |issued| {
            let key = issued.key.expose().to_owned();
            CreateKeyResponse::Created(Json(MintedApiKey { id: issued.id, key }))
        }))
    }

    /// List API keys
    ///
    /// Secrets are not returned. Requires the `keys:manage` scope.
    #[oai(
        path = "/api/v1/api-keys",
        method = "get",
        operation_id = "listApiKeys",
        tag = "Tags::ApiKeys"
    )]
    async fn list_api_keys(
        &self,
        principal: ScopedPrincipal<ManageKeys>,
        app: Data<&App>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<ApiKeyList>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let keys = credentials::list_keys(app.store().reader(), principal.0.account(), &page)
            .await
            .map_err(AppError::from)?;
        Ok(Json(ApiKeyList {
            api_keys: keys.rows.into_iter().map(ApiKey::from).collect(),
            next_cursor: keys.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Revoke an API key
    ///
    /// The key stops working immediately. Repeating the request has no effect. Requires the
    /// `keys:manage` scope.
    #[oai(
        path = "/api/v1/api-keys/:keyId",
        method = "delete",
        operation_id = "revokeApiKey",
        tag = "Tags::ApiKeys"
    )]
    async fn revoke_api_key(
        &self,
        principal: ScopedPrincipal<ManageKeys>,
        app: Data<&App>,
        /// The key's `id`.
        #[oai(name = "keyId")]
        key_id: Path<String>,
    ) -> Result<RevokeKeyResponse, Problem> {
        accounts::revoke_api_key(&app, &principal.0, &key_id.0).await?;
        Ok(RevokeKeyResponse::Revoked)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use poem_openapi::types::{ParseFromJSON as _, ToJSON as _};

    use super::*;

    #[test]
    fn every_scope_can_be_given_to_a_key() {
        for scope in Scope::ALL {
            let parsed = KeyScope::parse_from_json(Some(scope.as_str().into())).unwrap();
            assert_eq!(Scope::from(parsed), *scope);
            assert_eq!(parsed.to_json(), Some(scope.as_str().into()));
        }
    }
}
