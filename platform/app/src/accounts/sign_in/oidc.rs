//! Signing in by somebody else's word: OpenID Connect, the authorization code flow with PKCE
//! (RFC 7636), state and nonce. What has to be remembered in between is sealed and kept by the
//! browser. Only users that there are, or who were invited, come in, by the address that the provider
//! has verified. The first sign-in binds the user to the provider's subject. The caller does the
//! network I/O.

use super::identity::{Identity, UserClaims, refused};
use super::{Client, Opened, entitled, open};
use crate::accounts::users::{is_backed, join_invited};
use crate::config::settings::OidcProvider;
use crate::secrets::{Plain, Sealed};
use crate::{App, AppError};
use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64URL;
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{Algorithm, DecodingKey, Validation};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use yunling_domain::Micros;
use yunling_domain::error_code::{CHOOSE_ACCOUNT, INTERNAL, PROVIDER_REFUSED};
use yunling_store::Lane;
use yunling_store::audit::{self, AuditEntry};
use yunling_store::invitations::Invitation;
use yunling_store::invitations::platform_side::of_email;
use yunling_store::user_identities::{self, Binding, UserIdentity};

/// How long somebody may take at the provider.
const TAKES_AT_MOST_MS: i64 = 600_000;
/// How far the provider's clock may be off, seconds.
const CLOCK_OFF_S: i64 = 60;
/// Signatures that a provider's public key checks. None is made with a secret that we know too.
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

/// What a provider says of itself (OpenID Connect Discovery 1.0 §3).
#[derive(Debug, Clone, Deserialize)]
pub struct Metadata {
    /// Its name in tokens.
    pub issuer: String,
    /// Where people go.
    pub authorization_endpoint: String,
    /// Where a code is exchanged.
    pub token_endpoint: String,
    /// Where its keys are.
    pub jwks_uri: String,
    /// Where claims that the ID token lacks can be fetched.
    pub userinfo_endpoint: Option<String>,
    /// How it wants our password.
    #[serde(default)]
    pub token_endpoint_auth_methods_supported: Vec<String>,
}

impl Metadata {
    /// Whether it names the configured issuer (OpenID Connect Discovery 1.0 §4.3).
    pub fn is_of(&self, provider: &OidcProvider) -> bool {
        self.issuer.trim_end_matches('/') == provider.issuer()
    }
}

/// A sign-in that is under way.
#[derive(Debug, Serialize, Deserialize)]
pub struct Attempt {
    state: String,
    nonce: String,
    /// The proof that the code comes back to who asked for it.
    pub verifier: String,
    account: Option<String>,
    until: Micros,
}

/// Where the browser goes, and what it keeps.
#[derive(Debug)]
pub struct Begun {
    /// The provider's page.
    pub url: String,
    /// The sealed attempt.
    pub kept: String,
}

/// Where the provider sends the browser back to.
pub fn callback_url(app: &App, provider: &OidcProvider) -> String {
    let name = provider.name.as_str();
    format!("{}/api/v1/oidc/{name}/callback", app.settings().public_url())
}

/// Begins to sign in.
///
/// # Errors
/// `PROVIDER_REFUSED` where the provider says that it is somebody else, or has no sound address.
pub fn begin(
    app: &App,
    provider: &OidcProvider,
    metadata: &Metadata,
    account: Option<String>,
) -> Result<Begun, AppError> {
    if !metadata.is_of(provider) {
        let detail = format!("the provider's issuer is {}", metadata.issuer);
        return Err(AppError::new(PROVIDER_REFUSED).with_detail(detail));
    }
    let fresh = || {
        let mut bytes = [0; 32];
        app.random().fill(&mut bytes);
        BASE64URL.encode(bytes)
    };
    let (state, nonce, verifier) = (fresh(), fresh(), fresh());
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
    let until = app.clock().now().plus_ms(TAKES_AT_MOST_MS);
    let attempt = Attempt { state, nonce, verifier, account, until };
    let text = serde_json::to_string(&attempt).map_err(|error| {
        tracing::error!(%error, "failed to encrypt the single sign-on state");
        AppError::new(INTERNAL)
    })?;
    let sealed = app.keyring().seal(&place(provider), &Plain::new(text), app.random());
    Ok(Begun { url: url.into(), kept: sealed.as_stored().to_owned() })
}

/// The attempt that a browser comes back from.
///
/// # Errors
/// `PROVIDER_REFUSED`: it did not begin here, not with this provider, or too long ago.
pub fn resume(
    app: &App,
    provider: &OidcProvider,
    kept: &str,
    state: &str,
) -> Result<Attempt, AppError> {
    let text = app.keyring().unseal(&place(provider), &Sealed::of_stored(kept)).ok();
    let attempt = text.and_then(|text| serde_json::from_str::<Attempt>(text.expose()).ok());
    let is_it = |attempt: &Attempt| attempt.state == state && app.clock().now() < attempt.until;
    attempt.filter(is_it).ok_or_else(|| {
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
    attempt: &Attempt,
    id_token: &str,
) -> Result<Identity, AppError> {
    let rules =
        Rules { issuer: &metadata.issuer, client_id: &provider.client_id, nonce: &attempt.nonce };
    Identity::new(claims_of(id_token, keys, &rules, app.clock().now()).map_err(refused)?)
}

/// Signs in the user with this identity.
///
/// # Errors
/// `PROVIDER_REFUSED`: the address is unverified, no user that the provider serves has it, or the
/// user is bound to another subject. `CHOOSE_ACCOUNT`: several accounts have the address.
pub async fn finish(
    app: &App,
    provider: &OidcProvider,
    attempt: &Attempt,
    identity: &Identity,
    client: &Client,
) -> Result<Opened, AppError> {
    let email = identity.verified_email(provider)?;
    if !provider.serves_address(&email) {
        return Err(refused(&format!("{email} is not in the provider's `domains`")));
    }
    let accounts = accounts_of(app, provider, &email, attempt.account.as_deref()).await?;
    let [account] = accounts.as_slice() else {
        return Err(match accounts.len() {
            0 => refused(&format!("{email} is not a user of any account that uses this provider")),
            _ => AppError::new(CHOOSE_ACCOUNT),
        });
    };
    let user = entitled(app, account, &email)
        .ok_or_else(|| refused(&format!("{email} is not allowed to sign in")))?;
    let claimed = UserIdentity {
        account: account.clone(),
        email: email.clone(),
        issuer: provider.issuer().to_owned(),
        client_id: provider.client_id.clone(),
        subject: identity.subject().to_owned(),
    };
    if bind(app, claimed).await? == Binding::Differs {
        return Err(refused(&format!(
            "{email} is bound to another subject at this provider, or this subject to another address; a password reset removes the binding"
        )));
    }
    open(app, &user, client, "provider").await
}

/// Binds the user at the first sign-in. New bindings and mismatches are audited.
async fn bind(app: &App, claimed: UserIdentity) -> Result<Binding, AppError> {
    let now = app.clock().now();
    let writer = app.store().writer();
    let binding = writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                let binding = user_identities::bind(tx, &claimed).await?;
                let action = match binding {
                    Binding::Matches => return Ok(binding),
                    Binding::Created => "identity.bind",
                    Binding::Differs => "identity.refuse",
                };
                let entry = AuditEntry {
                    at: now,
                    account: claimed.account.clone(),
                    who: format!("user {}", claimed.email),
                    action: action.to_owned(),
                    object: format!("user/{}", claimed.email),
                    detail: json!({ "issuer": claimed.issuer, "subject": claimed.subject }),
                };
                audit::append(tx, &entry).await?;
                Ok(binding)
            })
        })
        .await?;
    Ok(binding)
}

/// The accounts that have this address as a user. Where none has, whoever was invited becomes one.
async fn accounts_of(
    app: &App,
    provider: &OidcProvider,
    email: &str,
    chosen: Option<&str>,
) -> Result<Vec<yunling_domain::AccountId>, AppError> {
    let fits = |account: &yunling_domain::AccountId| {
        chosen.is_none_or(|chosen| chosen == account.as_str())
            && provider.serves_account(account.as_str())
    };
    let directory = app.directory();
    let users = directory.users(email).iter().map(|user| user.account.clone());
    let accounts: Vec<_> = users.filter(fits).collect();
    if !accounts.is_empty() {
        return Ok(accounts);
    }
    let invited = of_email(app.store().reader(), email, app.clock().now()).await?;
    let holds = |link: &Invitation| fits(&link.account) && is_backed(&directory, link);
    let mut invited: Vec<_> = invited.into_iter().filter(holds).collect();
    if invited.len() > 1 {
        return Ok(invited.into_iter().map(|link| link.account).collect());
    }
    let Some(link) = invited.pop() else { return Ok(Vec::new()) };
    let account = link.account.clone();
    join_invited(app, link).await?;
    Ok(vec![account])
}

fn place(provider: &OidcProvider) -> String {
    format!("oidc/{}", provider.name.as_str())
}

/// What a token has to say.
struct Rules<'a> {
    issuer: &'a str,
    client_id: &'a str,
    nonce: &'a str,
}

/// The claims of an ID token that we look at (OpenID Connect Core 1.0 §2).
#[derive(Deserialize)]
struct Claims {
    exp: i64,
    nonce: Option<String>,
    azp: Option<String>,
    #[serde(flatten)]
    user: UserClaims,
}

/// Validates an ID token (OpenID Connect Core 1.0 §3.1.3.7).
fn claims_of(
    token: &str,
    keys: &Value,
    rules: &Rules<'_>,
    now: Micros,
) -> Result<UserClaims, &'static str> {
    let header = jsonwebtoken::decode_header(token).map_err(|_| "the ID token is not a JWT")?;
    if header.crit.is_some() || !ALGORITHMS.contains(&header.alg) {
        return Err("the ID token is not signed with an asymmetric key");
    }
    let key = key_named(keys, header.kid.as_deref());
    let key = key.ok_or("the ID token is signed with an unknown key")?;
    let mut checks = Validation::new(header.alg);
    checks.set_issuer(&[rules.issuer]);
    checks.set_audience(&[rules.client_id]);
    checks.set_required_spec_claims(&["iss", "aud", "exp"]);
    // By the library's own clock; ours is below.
    checks.validate_exp = false;
    let claims = jsonwebtoken::decode::<Claims>(token, &key, &checks)
        .map_err(|_| "the ID token has an invalid signature, issuer or audience")?
        .claims;
    if now.second() >= claims.exp.saturating_add(CLOCK_OFF_S) {
        return Err("the ID token has expired");
    }
    if claims.nonce.as_deref() != Some(rules.nonce) {
        return Err("the ID token belongs to another sign-in");
    }
    if claims.azp.is_some_and(|party| party != rules.client_id) {
        return Err("the ID token was issued to another client");
    }
    Ok(claims.user)
}

/// The key of this name; without a name the only one that there is.
fn key_named(set: &Value, name: Option<&str>) -> Option<DecodingKey> {
    let keys = set["keys"].as_array().into_iter().flatten();
    // One by one: a set may hold keys of kinds that nobody here has heard of.
    let keys: Vec<Jwk> = keys.filter_map(|key| Jwk::deserialize(key).ok()).collect();
    let key = match name {
        Some(name) => keys.iter().find(|key| key.common.key_id.as_deref() == Some(name))?,
        None => keys.first().filter(|_| keys.len() == 1)?,
    };
    DecodingKey::from_jwk(key).ok()
}
