//! Single sign-on with OpenID Connect: the authorization code flow with PKCE (RFC 7636), state and
//! nonce. The state between the steps is sealed and stored in the browser. Only existing or invited
//! users can sign in, matched by the address that the provider has verified. The first sign-in
//! binds the user to the provider's subject. The caller does the network I/O.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64URL;
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{Algorithm, DecodingKey, Validation};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use yunling_domain::Micros;
use yunling_domain::error_code::{CHOOSE_ACCOUNT, INTERNAL, PROVIDER_REFUSED};
use yunling_store::WritePriority;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::invitations::Invitation;
use yunling_store::accounts::invitations::cross_tenant::find_by_email;
use yunling_store::accounts::user_identities::{Binding, UserIdentity};
use yunling_store::accounts::{audit, user_identities};

use super::identity::{Identity, UserClaims, provider_refused};
use super::{ClientInfo, SessionTokens, active_user, open_session};
use crate::accounts::users::{is_creator_authorised, join_invited};
use crate::config::settings::OidcProvider;
use crate::secrets::{PlainSecret, SealedValue};
use crate::{App, AppError};

/// How long a user may spend at the provider.
const SIGN_IN_TIMEOUT_MS: i64 = 600_000;
/// Tolerance for the provider's clock.
const CLOCK_SKEW_S: i64 = 60;
/// Only asymmetric algorithms, which use no shared secret.
const ALGORITHMS: [Algorithm; 9] = [
    Algorithm::RS256,
    Algorithm::RS384,
    Algorithm::RS512,
    Algorithm::PS256,
    Algorithm::PS384,
    Algorithm::PS512,
    Algorithm::ES256,
    Algorithm::ES384,
    Algorithm::EdDSA,
];

/// A provider's discovery document (OpenID Connect Discovery 1.0 §3).
#[derive(Debug, Clone, Deserialize)]
pub struct Metadata {
    pub issuer: String,
    pub authorization_endpoint: String,
    pub token_endpoint: String,
    pub jwks_uri: String,
    /// The source of claims that the ID token lacks.
    pub userinfo_endpoint: Option<String>,
    #[serde(default)]
    pub token_endpoint_auth_methods_supported: Vec<String>,
}

impl Metadata {
    /// Whether it names the configured issuer (OpenID Connect Discovery 1.0 §4.3).
    pub fn matches_issuer(&self, provider: &OidcProvider) -> bool {
        self.issuer.trim_end_matches('/') == provider.issuer()
    }
}

/// A sign-in in progress.
#[derive(Debug, Serialize, Deserialize)]
pub struct OidcAttempt {
    state: String,
    nonce: String,
    /// The PKCE code verifier.
    pub verifier: String,
    account: Option<String>,
    #[serde(rename = "until")]
    expires_at: Micros,
}

/// The start of a sign-in.
#[derive(Debug)]
pub struct OidcRedirect {
    /// The provider's authorization page.
    pub url: String,
    /// Stored by the browser until it returns.
    pub sealed_attempt: String,
}

/// Returns the redirect URI to which the provider sends the browser.
pub fn callback_url(app: &App, provider: &OidcProvider) -> String {
    let name = provider.name.as_str();
    format!("{}/api/v1/oidc/{name}/callback", app.settings().public_url())
}

/// Starts a sign-in.
///
/// # Errors
/// `PROVIDER_REFUSED` if the provider's issuer does not match or its authorization endpoint is
/// invalid.
pub fn begin(
    app: &App,
    provider: &OidcProvider,
    metadata: &Metadata,
    account: Option<String>,
) -> Result<OidcRedirect, AppError> {
    if !metadata.matches_issuer(provider) {
        let detail = format!("the provider's issuer is {}", metadata.issuer);
        return Err(AppError::new(PROVIDER_REFUSED).with_detail(detail));
    }
    let random_token = || {
        let mut bytes = [0; 32];
        app.random().fill(&mut bytes);
        BASE64URL.encode(bytes)
    };
    let (state, nonce, verifier) = (random_token(), random_token(), random_token());
    let mut url = url::Url::parse(&metadata.authorization_endpoint).map_err(|error| {
        AppError::new(PROVIDER_REFUSED).with_detail(format!("authorization_endpoint: {error}"))
    })?;
    url.query_pairs_mut()
        .append_pair("response_type", "code")
        .append_pair("client_id", &provider.client_id)
        .append_pair("redirect_uri", &callback_url(app, provider))
        .append_pair("scope", "openid email profile")
        .append_pair("state", &state)
        .append_pair("nonce", &nonce)
        .append_pair("code_challenge", &BASE64URL.encode(digest(&SHA256, verifier.as_bytes())))
        .append_pair("code_challenge_method", "S256");
    let expires_at = app.clock().now().plus_ms(SIGN_IN_TIMEOUT_MS);
    let attempt = OidcAttempt { state, nonce, verifier, account, expires_at };
    let text = serde_json::to_string(&attempt).map_err(|error| {
        tracing::error!(%error, "failed to encrypt the single sign-on state");
        AppError::new(INTERNAL)
    })?;
    let sealed = app.keyring().seal(&seal_context(provider), &PlainSecret::new(text), app.random());
    Ok(OidcRedirect { url: url.into(), sealed_attempt: sealed.as_stored().to_owned() })
}

/// Restores the attempt of a returning browser.
///
/// # Errors
/// `PROVIDER_REFUSED` if the attempt did not start here, is for another provider, or has expired.
pub fn resume(
    app: &App,
    provider: &OidcProvider,
    sealed_attempt: &str,
    state: &str,
) -> Result<OidcAttempt, AppError> {
    let text = app
        .keyring()
        .unseal(&seal_context(provider), &SealedValue::from_stored(sealed_attempt))
        .ok();
    let attempt = text.and_then(|text| serde_json::from_str::<OidcAttempt>(text.expose()).ok());
    let is_valid =
        |attempt: &OidcAttempt| attempt.state == state && app.clock().now() < attempt.expires_at;
    attempt.filter(is_valid).ok_or_else(|| {
        let detail = "the sign-in expired or was started in another browser: sign in again";
        AppError::new(PROVIDER_REFUSED).with_detail(detail)
    })
}

/// Validates the ID token of an attempt.
///
/// # Errors
/// `PROVIDER_REFUSED`: the token is invalid, or belongs to another attempt.
pub fn identify(
    app: &App,
    provider: &OidcProvider,
    (metadata, keys): (&Metadata, &Value),
    attempt: &OidcAttempt,
    id_token: &str,
) -> Result<Identity, AppError> {
    let expected = ExpectedClaims {
        issuer: &metadata.issuer,
        client_id: &provider.client_id,
        nonce: &attempt.nonce,
    };
    Identity::new(
        validate_id_token(id_token, keys, &expected, app.clock().now())
            .map_err(provider_refused)?,
    )
}

/// Signs in the user with this identity.
///
/// # Errors
/// `PROVIDER_REFUSED`: the address is unverified, no user that the provider serves has it, or the
/// user is bound to another subject. `CHOOSE_ACCOUNT`: several accounts have the address.
pub async fn finish(
    app: &App,
    provider: &OidcProvider,
    attempt: &OidcAttempt,
    identity: &Identity,
    client: &ClientInfo,
) -> Result<SessionTokens, AppError> {
    let email = identity.verified_email(provider)?;
    if !provider.serves_address(&email) {
        return Err(provider_refused(&format!("{email} is not in the provider's `domains`")));
    }
    let accounts = resolve_accounts(app, provider, &email, attempt.account.as_deref()).await?;
    let [account] = accounts.as_slice() else {
        return Err(match accounts.len() {
            0 => provider_refused(&format!(
                "{email} is not a user of any account that uses this provider"
            )),
            _ => AppError::new(CHOOSE_ACCOUNT),
        });
    };
    let user = active_user(app, account, &email)
        .ok_or_else(|| provider_refused(&format!("{email} is not allowed to sign in")))?;
    let user_identity = UserIdentity {
        account: account.clone(),
        email: email.clone(),
        issuer: provider.issuer().to_owned(),
        client_id: provider.client_id.clone(),
        subject: identity.subject().to_owned(),
    };
    if bind(app, user_identity).await? == Binding::Conflict {
        return Err(provider_refused(&format!(
            "{email} is bound to another subject at this provider, or this subject to another address; a password reset removes the binding"
        )));
    }
    open_session(app, &user, client, "provider").await
}

/// Binds the user at the first sign-in. New bindings and mismatches are audited.
async fn bind(app: &App, user_identity: UserIdentity) -> Result<Binding, AppError> {
    let now = app.clock().now();
    let writer = app.store().writer();
    let binding = writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let binding = user_identities::bind(tx, &user_identity).await?;
                let action = match binding {
                    Binding::Matches => return Ok(binding),
                    Binding::Created => "identity.bind",
                    Binding::Conflict => "identity.refuse",
                };
                let entry = AuditEntry {
                    at: now,
                    account: user_identity.account.clone(),
                    actor: format!("user {}", user_identity.email),
                    action: action.to_owned(),
                    object: format!("user/{}", user_identity.email),
                    detail: json!({ "issuer": user_identity.issuer, "subject": user_identity.subject }),
                };
                audit::append(tx, &entry).await?;
                Ok(binding)
            })
        })
        .await?;
    Ok(binding)
}

/// Returns the accounts that have a user with this address. If there are none, an invited address
/// becomes a user.
async fn resolve_accounts(
    app: &App,
    provider: &OidcProvider,
    email: &str,
    chosen_account: Option<&str>,
) -> Result<Vec<yunling_domain::AccountId>, AppError> {
    let is_eligible = |account: &yunling_domain::AccountId| {
        chosen_account.is_none_or(|chosen_account| chosen_account == account.as_str())
            && provider.serves_account(account.as_str())
    };
    let config = app.config();
    let users = config.users(email).iter().map(|user| user.account.clone());
    let accounts: Vec<_> = users.filter(is_eligible).collect();
    if !accounts.is_empty() {
        return Ok(accounts);
    }
    let invitations = find_by_email(app.store().reader(), email, app.clock().now()).await?;
    let is_usable =
        |link: &Invitation| is_eligible(&link.account) && is_creator_authorised(&config, link);
    let mut invitations: Vec<_> = invitations.into_iter().filter(is_usable).collect();
    if invitations.len() > 1 {
        return Ok(invitations.into_iter().map(|link| link.account).collect());
    }
    let Some(link) = invitations.pop() else { return Ok(Vec::new()) };
    let account = link.account.clone();
    join_invited(app, link).await?;
    Ok(vec![account])
}

fn seal_context(provider: &OidcProvider) -> String {
    format!("oidc/{}", provider.name.as_str())
}

/// The values that an ID token must have.
struct ExpectedClaims<'a> {
    issuer: &'a str,
    client_id: &'a str,
    nonce: &'a str,
}

/// The ID token claims that are used (OpenID Connect Core 1.0 §2).
#[derive(Deserialize)]
struct Claims {
    exp: i64,
    nonce: Option<String>,
    azp: Option<String>,
    #[serde(flatten)]
    user: UserClaims,
}

/// Validates an ID token (OpenID Connect Core 1.0 §3.1.3.7).
fn validate_id_token(
    token: &str,
    keys: &Value,
    expected: &ExpectedClaims<'_>,
    now: Micros,
) -> Result<UserClaims, &'static str> {
    let header = jsonwebtoken::decode_header(token).map_err(|_| "the ID token is not a JWT")?;
    if header.crit.is_some() || !ALGORITHMS.contains(&header.alg) {
        return Err("the ID token is not signed with an asymmetric key");
    }
    let key = find_key(keys, header.kid.as_deref());
    let key = key.ok_or("the ID token is signed with an unknown key")?;
    let mut validation = Validation::new(header.alg);
    validation.set_issuer(&[expected.issuer]);
    validation.set_audience(&[expected.client_id]);
    validation.set_required_spec_claims(&["iss", "aud", "exp"]);
    // The library would use the system clock; expiry is checked below with `now`.
    validation.validate_exp = false;
    let claims = jsonwebtoken::decode::<Claims>(token, &key, &validation)
        .map_err(|_| "the ID token has an invalid signature, issuer or audience")?
        .claims;
    if now.second() >= claims.exp.saturating_add(CLOCK_SKEW_S) {
        return Err("the ID token has expired");
    }
    if claims.nonce.as_deref() != Some(expected.nonce) {
        return Err("the ID token belongs to another sign-in");
    }
    if claims.azp.is_some_and(|party| party != expected.client_id) {
        return Err("the ID token was issued to another client");
    }
    Ok(claims.user)
}

/// Finds the key with this ID. Without an ID, the set must have exactly one key.
fn find_key(set: &Value, key_id: Option<&str>) -> Option<DecodingKey> {
    let keys = set["keys"].as_array().into_iter().flatten();
    // Parses keys one by one, because a set may contain unsupported key types.
    let keys: Vec<Jwk> = keys.filter_map(|key| Jwk::deserialize(key).ok()).collect();
    let key = match key_id {
        Some(key_id) => keys.iter().find(|key| key.common.key_id.as_deref() == Some(key_id))?,
        None => keys.first().filter(|_| keys.len() == 1)?,
    };
    DecodingKey::from_jwk(key).ok()
}
