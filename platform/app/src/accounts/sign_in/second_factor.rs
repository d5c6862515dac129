//! Two-factor authentication: an authenticator app, and recovery codes in case it is lost.

use serde_json::json;
use yunling_domain::AccountId;
use yunling_domain::error_code::{
    CONFLICT, INTERNAL, SECOND_FACTOR_REQUIRED, SIGN_IN_REFUSED, TOO_MANY_SIGN_INS,
};
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::user_auth::UserAuthState;
use yunling_store::accounts::{audit, user_auth};
use yunling_store::{StoreError, WritePriority};

use super::password::confirm_password;
use super::throttle::PER_SECOND_FACTOR;
use super::{ClientInfo, totp};
use crate::auth::SignedIn;
use crate::config::snapshot::User;
use crate::secrets::{PlainSecret, SealedValue};
use crate::{App, AppError};

/// The length of SHA-1's output (RFC 4226 §4).
const SECRET_BYTES: usize = 20;
const RECOVERY_CODE_COUNT: usize = 10;
/// Encodes to ten characters.
const RECOVERY_CODE_BYTES: usize = 6;

/// A second factor that awaits confirmation.
#[derive(Debug)]
pub struct SecondFactorSetup {
    /// The secret for manual entry.
    pub secret: String,
    /// The URI for scanning.
    pub uri: String,
}

fn seal_context(user: &User) -> String {
    format!("user/{}/{}/second_factor", user.account, user.email)
}

/// Generates a secret for the user's authenticator app. It takes effect once a code is confirmed.
/// The password is required, because a stolen access token could otherwise lock the user out.
///
/// # Errors
/// `SIGN_IN_REFUSED` for a wrong password; `CONFLICT` if the user already has a second factor.
pub async fn begin_second_factor(
    app: &App,
    signed_in: &SignedIn,
    password: PlainSecret,
    client: &ClientInfo,
) -> Result<SecondFactorSetup, AppError> {
    let user = &signed_in.user;
    confirm_password(app, user, password, client, "password").await?;
    let mut secret = [0; SECRET_BYTES];
    app.random().fill(&mut secret);
    let sealed = app.keyring().seal(
        &seal_context(user),
        &PlainSecret::new(hex::encode(secret)),
        app.random(),
    );
    let pending = Some(sealed.as_stored().to_owned());
    update_auth_state(app, user, None, move |auth_state| {
        let is_unset = auth_state.factor.is_none();
        if is_unset {
            auth_state.factor_pending = pending;
        }
        is_unset
    })
    .await?;
    Ok(SecondFactorSetup { secret: totp::base32(&secret), uri: totp::uri(&secret, &user.email) })
}

/// Enables the second factor with the first code from the user's app. Returns the recovery codes,
/// which are never shown again.
///
/// # Errors
/// `SIGN_IN_REFUSED` for a wrong or expired code; `CONFLICT` if setup has not been started.
pub async fn confirm_second_factor(
    app: &App,
    signed_in: &SignedIn,
    code: &str,
) -> Result<Vec<String>, AppError> {
    let user = &signed_in.user;
    let auth_state = user_auth::get(app.store().reader(), &user.account, &user.email).await?;
    let pending = auth_state.factor_pending.clone().ok_or_else(|| {
        AppError::new(CONFLICT).with_detail("two-factor authentication setup has not been started")
    })?;
    count_attempt(app, user)?;
    let secret = unseal_secret(app, user, &pending)?;
    let step = totp::matching_step(&secret, code, 0, app.clock().now()).ok_or_else(|| {
        AppError::field(SIGN_IN_REFUSED, "code", "the verification code is incorrect or expired")
    })?;
    let codes: Vec<String> = (0..RECOVERY_CODE_COUNT).map(|_| recovery_code(app)).collect();
    let recovery_hashes = codes.iter().map(|code| hash(app, code)).collect();
    let actor = signed_in.actor().to_string();
    update_auth_state(app, user, Some(("second_factor.set", actor)), move |auth_state| {
        let is_same = auth_state.factor_pending.as_ref() == Some(&pending);
        if is_same {
            auth_state.factor = auth_state.factor_pending.take();
            auth_state.factor_step = step;
            auth_state.recovery_hashes = recovery_hashes;
        }
        is_same
    })
    .await?;
    refund_attempt(app, user);
    Ok(codes)
}

/// Disables the second factor.
///
/// # Errors
/// `SIGN_IN_REFUSED` for a wrong password.
pub async fn remove_second_factor(
    app: &App,
    signed_in: &SignedIn,
    password: PlainSecret,
    client: &ClientInfo,
) -> Result<(), AppError> {
    confirm_password(app, &signed_in.user, password, client, "password").await?;
    clear_second_factor(app, &signed_in.user, &signed_in.actor()).await
}

/// Removes a user's second factor without a password check.
///
/// # Errors
/// Database errors.
pub(crate) async fn clear_second_factor(
    app: &App,
    user: &User,
    actor: &str,
) -> Result<(), AppError> {
    update_auth_state(app, user, Some(("second_factor.remove", actor.to_owned())), |auth_state| {
        let last_sign_in_at = auth_state.last_sign_in_at;
        *auth_state = UserAuthState {
            last_sign_in_at,
            ..UserAuthState::empty(&auth_state.account, &auth_state.email)
        };
        true
    })
    .await
}

/// Checks the second factor, if any, of a user whose password was accepted. Each code works only
/// once.
///
/// # Errors
/// `SECOND_FACTOR_REQUIRED` without a code; `SIGN_IN_REFUSED` for a wrong or used one;
/// `TOO_MANY_SIGN_INS`.
pub(crate) async fn verify_second_factor(
    app: &App,
    user: &User,
    code: Option<&str>,
) -> Result<(), AppError> {
    let auth_state = user_auth::get(app.store().reader(), &user.account, &user.email).await?;
    let Some(sealed) = &auth_state.factor else { return Ok(()) };
    let code = code.ok_or_else(|| AppError::new(SECOND_FACTOR_REQUIRED))?;
    count_attempt(app, user)?;
    let secret = unseal_secret(app, user, sealed)?;
    let step = totp::matching_step(&secret, code, auth_state.factor_step, app.clock().now());
    let (account, email) = (user.account.clone(), user.email.to_string());
    let hashes = hashes(app, code);
    let writer = app.store().writer();
    let accepted = writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { consume_code(tx, &account, &email, step, &hashes).await })
        })
        .await?;
    if accepted {
        refund_attempt(app, user);
        return Ok(());
    }
    Err(AppError::new(SIGN_IN_REFUSED))
}

/// Marks a code as used. Returns false if it is invalid or already used.
async fn consume_code(
    tx: &yunling_store::DatabaseTransaction,
    account: &AccountId,
    email: &str,
    step: Option<i64>,
    hashes: &[String],
) -> Result<bool, StoreError> {
    let mut auth_state = user_auth::get_for_update(tx, account, email).await?;
    if let Some(step) = step {
        if step <= auth_state.factor_step {
            return Ok(false);
        }
        auth_state.factor_step = step;
    } else {
        let count_before = auth_state.recovery_hashes.len();
        auth_state.recovery_hashes.retain(|hash| !hashes.contains(hash));
        if auth_state.recovery_hashes.len() == count_before {
            return Ok(false);
        }
    }
    user_auth::put(tx, &auth_state).await?;
    Ok(true)
}

/// Updates the user's authentication state. Fails with `CONFLICT` if `change` returns false.
async fn update_auth_state(
    app: &App,
    user: &User,
    audit_action: Option<(&'static str, String)>,
    change: impl FnOnce(&mut UserAuthState) -> bool + Clone + Send + 'static,
) -> Result<(), AppError> {
    let (account, email, now) = (user.account.clone(), user.email.to_string(), app.clock().now());
    let writer = app.store().writer();
    let applied = writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let mut auth_state = user_auth::get_for_update(tx, &account, &email).await?;
                if !change(&mut auth_state) {
                    return Ok(false);
                }
                user_auth::put(tx, &auth_state).await?;
                if let Some((action, actor)) = audit_action {
                    let (action, object) = (action.to_owned(), format!("user/{email}"));
                    let entry =
                        AuditEntry { at: now, account, actor, action, object, detail: json!({}) };
                    audit::append(tx, &entry).await?;
                }
                Ok(true)
            })
        })
        .await?;
    let changed_meanwhile = "two-factor authentication is already enabled or has just changed";
    applied.then_some(()).ok_or_else(|| AppError::new(CONFLICT).with_detail(changed_meanwhile))
}

fn unseal_secret(app: &App, user: &User, sealed: &str) -> Result<Vec<u8>, AppError> {
    let unsealed = app.keyring().unseal(&seal_context(user), &SealedValue::from_stored(sealed));
    let secret = unsealed.map_err(|error| error.to_string()).and_then(|secret| {
        hex::decode(secret.expose()).map_err(|_| "invalid hexadecimal".to_owned())
    });
    secret.map_err(|error| {
        tracing::error!(user = %user.email, %error, "failed to load a two-factor authentication secret");
        AppError::new(INTERNAL)
    })
}

fn throttle_keys(user: &User) -> [(String, super::throttle::ThrottleRule); 1] {
    [(format!("code\n{}\n{}", user.account, user.email), PER_SECOND_FACTOR)]
}

fn count_attempt(app: &App, user: &User) -> Result<(), AppError> {
    let result =
        app.sign_in_context().throttle().count_attempt(&throttle_keys(user), app.clock().now());
    result.map_err(|wait_s| AppError::new(TOO_MANY_SIGN_INS).retry_after(wait_s))
}

fn refund_attempt(app: &App, user: &User) {
    app.sign_in_context().throttle().record_success(&throttle_keys(user));
}

/// Generates a code such as `abcde-fgh23`. Its 48 random bits cannot be guessed in ten attempts.
fn recovery_code(app: &App) -> String {
    let mut bytes = [0; RECOVERY_CODE_BYTES];
    app.random().fill(&mut bytes);
    let text = totp::base32(&bytes).to_lowercase();
    let (front, back) = text.split_at(text.len() / 2);
    format!("{front}-{back}")
}

/// Lower-cases a typed code and strips separators.
fn normalise_code(code: &str) -> PlainSecret {
    let chars = code.chars().filter(char::is_ascii_alphanumeric);
    PlainSecret::new(chars.map(|char| char.to_ascii_lowercase()).collect::<String>())
}

fn hash(app: &App, code: &str) -> String {
    hex::encode(app.keyring().hash_token(&normalise_code(code)).as_bytes())
}

fn hashes(app: &App, code: &str) -> Vec<String> {
    app.keyring()
        .all_hashes(&normalise_code(code))
        .map(|hash| hex::encode(hash.as_bytes()))
        .collect()
}
