//! Browser tokens let a web page dial without holding an AccountToken. The customer's back end
//! issues them. They carry their own claims, are signed rather than stored, and become invalid when
//! the issuing API key is revoked or the account token is rotated.

use aws_lc_rs::{digest, hmac};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};
use yunling_domain::error_code::{
    ACCOUNT_MISMATCH, INTERNAL, SCOPE_MISSING, TOKEN_EXPIRED, UNAUTHORIZED, UNKNOWN_APPLICATION,
};
use yunling_domain::requests::click_to_call_parameter::validate_user_data;
use yunling_domain::{AccountId, ApplicationId, Micros};

use crate::auth::{AuthFailure, BrowserGrant, Dial, Granted, LinkGrant, Principal, Scope, Scopes};
use crate::config::snapshot::ConfigSnapshot;
use crate::requests::fields::{bad_field, parameter_error, parse_dialable_number};
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError};

/// Lets people and secret scanners recognise a browser token.
pub const PREFIX: &str = "ylb_";
pub const DEFAULT_TTL_S: u32 = 600;
pub const MAX_TTL_S: u32 = 3_600;
const MAX_SUBJECT_CHARS: usize = 64;
/// Issued tokens are about 300 characters long.
const MAX_BYTES: usize = 4_096;
/// How long a link's page can follow and end its call after the link has expired.
const LINK_GRACE_S: i64 = 4 * 3_600;
/// The operation name under which idempotency keys are stored.
const OPERATION_ID: &str = "mintBrowserToken";
/// The label from which the signing key is derived.
const KEY_PURPOSE: &str = "browser tokens";

/// The claims requested for a token.
#[derive(Debug, Clone, Default)]
pub struct BrowserTokenRequest {
    /// The token's user, such as an agent's number in the customer's own system. All tokens of a
    /// subject can see that subject's conversations. `None` generates a unique subject.
    pub subject: Option<String>,
    /// The only number that the page may call from.
    pub caller: Option<String>,
    /// The `userData` of the page's calls.
    pub user_data: Option<String>,
    pub ttl_s: Option<u32>,
    /// The agent that the page may sign in as.
    pub agent_no: Option<String>,
}

/// A newly issued token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrowserToken {
    pub token: String,
    pub subject: String,
    pub expires_at: Micros,
}

/// A token's payload. Field names are short because it is sent with every request.
#[derive(Default, Serialize, Deserialize)]
struct Claims {
    #[serde(rename = "a")]
    account: String,
    #[serde(rename = "p")]
    application: String,
    #[serde(rename = "k")]
    credential: String,
    #[serde(rename = "s")]
    subject: String,
    #[serde(rename = "c", default, skip_serializing_if = "Option::is_none")]
    caller: Option<String>,
    #[serde(rename = "u", default, skip_serializing_if = "Option::is_none")]
    user_data: Option<String>,
    /// Unix time.
    #[serde(rename = "e")]
    expires_s: i64,
    #[serde(rename = "n", default, skip_serializing_if = "Option::is_none")]
    agent_no: Option<String>,
    #[serde(rename = "t", default, skip_serializing_if = "Option::is_none")]
    agent_stamp: Option<String>,
    #[serde(rename = "l", default, skip_serializing_if = "Option::is_none")]
    link: Option<LinkGrant>,
}

/// Returns a digest that changes with the agent's password, with their user, and when that user is
/// disabled or gains or loses the right to supervise. This revokes one agent's tokens without
/// revoking the API key.
pub(crate) fn agent_stamp(config: &ConfigSnapshot, account: &AccountId, number: &str) -> String {
    let tenant = config.account(account);
    let password = tenant.and_then(|tenant| tenant.agent_secrets.get(number)?.password.as_ref());
    let email = tenant.and_then(|tenant| tenant.routing.agents.get(number)?.user.as_ref());
    let user = email.and_then(|email| config.user(account, email)).filter(|user| !user.disabled);
    let inputs = serde_json::json!([
        password.map(|(_, fingerprint)| fingerprint.as_str()),
        email,
        user.map(|user| user.role.supervises()),
    ]);
    hex::encode(&digest::digest(&digest::SHA256, inputs.to_string().as_bytes()).as_ref()[..8])
}

/// Issues a token for one application. Nothing is stored unless the request has an
/// `Idempotency-Key`; then the response is stored, sealed, for the usual period.
///
/// # Errors
/// `UNKNOWN_APPLICATION`; `BAD_PARAMETER` or `BAD_NUMBER` for an invalid request; `SCOPE_MISSING`
/// for the platform operator, whose tokens could not be revoked; `Idempotency-Key` errors.
pub async fn issue(
    app: &App,
    principal: &Granted<Dial>,
    application: &ApplicationId,
    request: &BrowserTokenRequest,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<BrowserToken>, AppError> {
    let idempotent_request = IdempotentRequest::new(app, principal, OPERATION_ID, idempotency);
    if let Some(replay) = idempotent_request.find_replay().await? {
        return Ok(replay);
    }
    idempotent_request.store_outcome(sign(app, principal, application, request)?).await
}

fn sign(
    app: &App,
    principal: &Granted<Dial>,
    application: &ApplicationId,
    request: &BrowserTokenRequest,
) -> Result<BrowserToken, AppError> {
    let config = app.config();
    if config.application(principal.account(), application).is_none() {
        return Err(AppError::new(UNKNOWN_APPLICATION));
    }
    let credential = issuing_credential(principal)?;
    let ttl_s = request.ttl_s.unwrap_or(DEFAULT_TTL_S);
    if !(1..=MAX_TTL_S).contains(&ttl_s) {
        return Err(bad_field("ttlS", format!("expected 1 to {MAX_TTL_S}, found {ttl_s}")));
    }
    if let Some(number) = &request.agent_no {
        let agent = config
            .account(principal.account())
            .and_then(|account| account.routing.agents.get(number.as_str()));
        let user = agent.and_then(|agent| config.user(principal.account(), agent.user.as_ref()?));
        if user.is_some_and(|user| user.role.supervises()) {
            principal.scopes().ensure_can_listen()?;
        }
        if !agent.is_some_and(|agent| agent.works_for(application)) {
            return Err(bad_field("agentNo", "expected an agent of this application".to_owned()));
        }
    }
    let from =
        request.caller.as_deref().map(|text| parse_dialable_number("caller", text)).transpose()?;
    let user_data = request
        .user_data
        .as_deref()
        .map(validate_user_data)
        .transpose()
        .map_err(parameter_error)?;
    let subject = match &request.subject {
        Some(subject) => validate_subject(subject)?,
        None => unique_subject(app),
    };
    let expires_at = app.clock().now().plus_ms(i64::from(ttl_s) * 1_000);
    let claims = Claims {
        account: principal.account().to_string(),
        application: application.to_string(),
        credential: credential.to_owned(),
        subject: subject.clone(),
        caller: from.map(|number| number.stored()),
        user_data: user_data.map(str::to_owned),
        expires_s: expires_at.second(),
        agent_no: request.agent_no.clone(),
        agent_stamp: request
            .agent_no
            .as_ref()
            .map(|number| agent_stamp(&config, principal.account(), number)),
        link: None,
    };
    Ok(BrowserToken { token: encode(app, &claims)?, subject, expires_at })
}

/// Issues the token of a click-to-dial link.
pub(crate) fn sign_link(
    app: &App,
    principal: &Granted<Dial>,
    application: &ApplicationId,
    link: LinkGrant,
) -> Result<String, AppError> {
    let claims = Claims {
        account: principal.account().to_string(),
        application: application.to_string(),
        credential: issuing_credential(principal)?.to_owned(),
        subject: unique_subject(app),
        expires_s: link.expires_at.second() + LINK_GRACE_S,
        link: Some(link),
        ..Claims::default()
    };
    encode(app, &claims)
}

/// Returns the credential whose revocation invalidates the principal's tokens.
pub(crate) fn issuing_credential(principal: &Granted<Dial>) -> Result<&str, AppError> {
    principal.credential().ok_or_else(|| {
        AppError::new(SCOPE_MISSING).with_detail("expected the account's token or an API key of it")
    })
}

fn unique_subject(app: &App) -> String {
    let mut bytes = [0; 16];
    app.random().fill(&mut bytes);
    hex::encode(bytes)
}

fn encode(app: &App, claims: &Claims) -> Result<String, AppError> {
    let claims = serde_json::to_vec(claims).map_err(|error| {
        tracing::error!(%error, "failed to serialise a browser token's claims");
        AppError::new(INTERNAL)
    })?;
    let body = URL_SAFE_NO_PAD.encode(claims);
    let signature = URL_SAFE_NO_PAD.encode(hmac::sign(&key(app), body.as_bytes()));
    Ok(format!("{PREFIX}{body}.{signature}"))
}

fn validate_subject(text: &str) -> Result<String, AppError> {
    let text = text.trim();
    let chars = text.chars().count();
    if (1..=MAX_SUBJECT_CHARS).contains(&chars) && !text.chars().any(char::is_control) {
        Ok(text.to_owned())
    } else {
        Err(bad_field("subject", format!("expected 1 to {MAX_SUBJECT_CHARS} printable characters")))
    }
}

/// Authenticates a token for the account and application in the request path.
///
/// # Errors
/// `UNAUTHORIZED` if the token or its issuing credential is invalid; `TOKEN_EXPIRED`;
/// `ACCOUNT_MISMATCH` for another account's token; `SCOPE_MISSING` for another application's;
/// `ACCOUNT_SUSPENDED`.
pub fn authenticate(
    app: &App,
    token: &str,
    path_account: &str,
    path_application: &str,
) -> Result<(Principal, BrowserGrant), AppError> {
    let invalid_token =
        || AppError::new(UNAUTHORIZED).with_detail("the browser token is invalid or expired");
    let claims = verify(app, token).ok_or_else(invalid_token)?;
    if app.clock().now().second() >= claims.expires_s {
        return Err(AppError::new(TOKEN_EXPIRED));
    }
    let (config, id) = (app.config(), AccountId::new(claims.account));
    if !config.has_credential(&id, &claims.credential) {
        return Err(invalid_token());
    }
    let account = config.account(&id).ok_or_else(invalid_token)?;
    if path_account != id.as_str() {
        return Err(AppError::new(ACCOUNT_MISMATCH)
            .with_detail("the account in the path does not match the browser token"));
    }
    if account.suspended {
        return Err(AuthFailure::Suspended.into());
    }
    if path_application != claims.application {
        return Err(AppError::new(SCOPE_MISSING)
            .with_detail("the browser token is for another application"));
    }
    let principal = Principal {
        account: id,
        credential: format!("{}, browser token of {}", claims.credential, claims.subject).into(),
        scopes: Scopes::Only([Scope::Dial, Scope::ReadCalls].into()),
    };
    let browser_grant = BrowserGrant {
        application: ApplicationId::new(claims.application),
        subject: claims.subject,
        credential: claims.credential,
        expires_at: Micros(claims.expires_s.saturating_mul(1_000_000)),
        caller: claims.caller,
        user_data: claims.user_data,
        agent_no: claims.agent_no,
        agent_stamp: claims.agent_stamp,
        link: claims.link,
    };
    Ok((principal, browser_grant))
}

/// Authenticates a token for the account and application that it names.
pub(crate) fn read(app: &App, token: &str) -> Result<(AccountId, BrowserGrant), AppError> {
    let claims = verify(app, token).ok_or_else(|| AppError::new(UNAUTHORIZED))?;
    let (principal, grant) = authenticate(app, token, &claims.account, &claims.application)?;
    Ok((principal.account, grant))
}

fn verify(app: &App, token: &str) -> Option<Claims> {
    let (body, signature) = token.strip_prefix(PREFIX)?.split_once('.')?;
    if token.len() > MAX_BYTES {
        return None;
    }
    let signature = URL_SAFE_NO_PAD.decode(signature).ok()?;
    // In constant time.
    hmac::verify(&key(app), body.as_bytes(), &signature).ok()?;
    serde_json::from_slice(&URL_SAFE_NO_PAD.decode(body).ok()?).ok()
}

fn key(app: &App) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, &app.keyring().derive(KEY_PURPOSE))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_domain::error_code::{BAD_NUMBER, BAD_PARAMETER};

    use super::*;
    use crate::accounts;
    use crate::auth::{ManageKeys, authenticate_basic};
    use crate::testing::fakes::{ACCOUNT, APPID, World};

    fn principal_with_key(world: &World, key: &str) -> Granted<Dial> {
        let login = base64::engine::general_purpose::STANDARD.encode(format!("{ACCOUNT}:{key}"));
        let header = format!("Basic {login}");
        let principal = authenticate_basic(&world.app, Some(&header), ACCOUNT, None).unwrap();
        principal.grant::<Dial>().unwrap()
    }

    #[tokio::test]
    async fn token_grants_its_claims_until_expired_or_revoked() {
        let world = World::open().await;
        let manager: Granted<ManageKeys> = world.principal();
        let scopes = [Scope::Dial].into();
        let key = accounts::issue_api_key(&world.app, &manager, "crm", &scopes, &[], None).await;
        let key = key.unwrap().outcome;
        let issuer = principal_with_key(&world, key.key.expose());
        let application = ApplicationId::new(APPID);
        let request = BrowserTokenRequest {
            subject: Some("agent 7".into()),
            caller: Some("138 0010 0001".into()),
            user_data: Some("order 9".into()),
            ttl_s: Some(60),
            agent_no: None,
        };
        let issued = sign(&world.app, &issuer, &application, &request).unwrap();
        assert!(issued.token.starts_with(PREFIX) && issued.token.len() < 500, "{issued:?}");

        let authenticate = |token: &str| authenticate(&world.app, token, ACCOUNT, APPID);
        let (principal, browser_grant) = authenticate(&issued.token).unwrap();
        assert_eq!(browser_grant.subject, "agent 7");
        assert_eq!(browser_grant.caller.as_deref(), Some("+8613800100001"));
        assert_eq!(browser_grant.user_data.as_deref(), Some("order 9"));
        assert!(principal.grant::<Dial>().is_ok());
        assert!(principal.grant::<ManageKeys>().is_err());

        let mut tampered = issued.token.clone();
        tampered.replace_range(10..11, if &tampered[10..11] == "A" { "B" } else { "A" });
        for token in [tampered.as_str(), "", PREFIX, "ylb_a.b", &issued.token[4..]] {
            assert_eq!(authenticate(token).unwrap_err().code, UNAUTHORIZED, "{token}");
        }
        let mismatch = super::authenticate(&world.app, &issued.token, "other", APPID).unwrap_err();
        assert_eq!(mismatch.code, ACCOUNT_MISMATCH);
        let mismatch = super::authenticate(&world.app, &issued.token, ACCOUNT, "22").unwrap_err();
        assert_eq!(mismatch.code, SCOPE_MISSING);

        world.clock.advance_ms(59_999);
        assert!(authenticate(&issued.token).is_ok());
        world.clock.advance_ms(1_000);
        assert_eq!(authenticate(&issued.token).unwrap_err().code, TOKEN_EXPIRED);

        let fresh =
            sign(&world.app, &issuer, &application, &BrowserTokenRequest::default()).unwrap();
        let other =
            sign(&world.app, &issuer, &application, &BrowserTokenRequest::default()).unwrap();
        assert_ne!(fresh.subject, other.subject, "each token gets its own subject");
        accounts::revoke_api_key(&world.app, &manager, &key.id).await.unwrap();
        assert_eq!(authenticate(&fresh.token).unwrap_err().code, UNAUTHORIZED);
    }

    #[tokio::test]
    async fn invalid_requests_name_the_field() {
        let world = World::open().await;
        let manager: Granted<ManageKeys> = world.principal();
        let scopes = [Scope::Dial].into();
        let key = accounts::issue_api_key(&world.app, &manager, "crm", &scopes, &[], None).await;
        let key = key.unwrap().outcome;
        let issuer = principal_with_key(&world, key.key.expose());
        let application = ApplicationId::new(APPID);
        let cases = [
            (
                BrowserTokenRequest { ttl_s: Some(0), ..BrowserTokenRequest::default() },
                "ttlS",
                BAD_PARAMETER,
            ),
            (
                BrowserTokenRequest { ttl_s: Some(3_601), ..BrowserTokenRequest::default() },
                "ttlS",
                BAD_PARAMETER,
            ),
            (
                BrowserTokenRequest { caller: Some("1".into()), ..BrowserTokenRequest::default() },
                "caller",
                BAD_NUMBER,
            ),
            (
                BrowserTokenRequest { subject: Some(" ".into()), ..BrowserTokenRequest::default() },
                "subject",
                BAD_PARAMETER,
            ),
            (
                BrowserTokenRequest {
                    user_data: Some("x".repeat(257)),
                    ..BrowserTokenRequest::default()
                },
                "userData",
                BAD_PARAMETER,
            ),
        ];
        for (request, field, code) in cases {
            let error = sign(&world.app, &issuer, &application, &request).unwrap_err();
            assert_eq!((error.field.as_deref(), error.code), (Some(field), code));
        }
        let unknown_application = ApplicationId::new("no");
        let error =
            sign(&world.app, &issuer, &unknown_application, &BrowserTokenRequest::default())
                .unwrap_err();
        assert_eq!(error.code, UNKNOWN_APPLICATION);
        let operator = world.principal::<Dial>();
        let error =
            sign(&world.app, &operator, &application, &BrowserTokenRequest::default()).unwrap_err();
        assert_eq!(error.code, SCOPE_MISSING);
    }
}
