//! The second factor: an authenticator app, and codes on paper for the day when it is lost.

use super::password::confirm as confirm_password;
use super::throttle::OF_CODE;
use super::{Client, totp};
use crate::auth::SignedIn;
use crate::config::directory::User;
use crate::secrets::{Plain, Sealed};
use crate::{App, AppError};
use serde_json::json;
use yunling_domain::AccountId;
use yunling_domain::error_code::{
    CONFLICT, INTERNAL, SECOND_FACTOR_REQUIRED, SIGN_IN_REFUSED, TOO_MANY_SIGN_INS,
};
use yunling_store::audit::{self, AuditEntry};
use yunling_store::user_facts::{self, UserFacts};
use yunling_store::{Lane, StoreError};

/// As long as SHA-1's output (RFC 4226 §4).
const SECRET_BYTES: usize = 20;
const RECOVERY_CODES: usize = 10;
/// Random bytes of a recovery code: ten characters.
const RECOVERY_BYTES: usize = 6;

/// A second factor that is not confirmed yet.
#[derive(Debug)]
pub struct Begun {
    /// For who types it.
    pub secret: String,
    /// For who scans it.
    pub uri: String,
}

fn place(user: &User) -> String {
    format!("user/{}/{}/second_factor", user.account, user.email)
}

/// Makes a secret for the user's app. It counts when a code of its has been shown. An access token alone
/// does not do: whoever had copied one would lock its user out.
///
/// # Errors
/// `SIGN_IN_REFUSED` where the password is not the user's; `CONFLICT` where they have a second factor
/// already.
pub async fn begin(
    app: &App,
    signed_in: &SignedIn,
    password: Plain,
    client: &Client,
) -> Result<Begun, AppError> {
    let user = &signed_in.user;
    confirm_password(app, user, password, client, "password").await?;
    let mut secret = [0; SECRET_BYTES];
    app.random().fill(&mut secret);
    let sealed = app.keyring().seal(&place(user), &Plain::new(hex::encode(secret)), app.random());
    let pending = Some(sealed.as_stored().to_owned());
    change(app, user, None, move |facts| {
        let is_free = facts.factor.is_none();
        if is_free {
            facts.factor_pending = pending;
        }
        is_free
    })
    .await?;
    Ok(Begun { secret: totp::base32(&secret), uri: totp::uri(&secret, &user.email) })
}

/// Turns the second factor on by the first code of the user's app. Gives the recovery codes, which are
/// never shown again.
///
/// # Errors
/// `SIGN_IN_REFUSED`: not a code of this app at this time; `CONFLICT`: nothing was begun.
pub async fn confirm(app: &App, signed_in: &SignedIn, code: &str) -> Result<Vec<String>, AppError> {
    let user = &signed_in.user;
    let facts = user_facts::get(app.store().reader(), &user.account, &user.email).await?;
    let pending = facts.factor_pending.clone().ok_or_else(|| {
        AppError::new(CONFLICT).with_detail("two-factor authentication setup has not been started")
    })?;
    take_try(app, user)?;
    let secret = opened(app, user, &pending)?;
    let step = totp::step_of(&secret, code, 0, app.clock().now()).ok_or_else(|| {
        AppError::field(SIGN_IN_REFUSED, "code", "the verification code is incorrect or expired")
    })?;
    let codes: Vec<String> = (0..RECOVERY_CODES).map(|_| recovery_code(app)).collect();
    let recovery = codes.iter().map(|code| hash(app, code)).collect();
    let who = signed_in.who().to_string();
    change(app, user, Some(("second_factor.set", who)), move |facts| {
        let is_same = facts.factor_pending.as_ref() == Some(&pending);
        if is_same {
            facts.factor = facts.factor_pending.take();
            facts.factor_step = step;
            facts.recovery = recovery;
        }
        is_same
    })
    .await?;
    forgive(app, user);
    Ok(codes)
}

/// Turns the second factor off.
///
/// # Errors
/// `SIGN_IN_REFUSED` where the password is not the user's.
pub async fn remove(
    app: &App,
    signed_in: &SignedIn,
    password: Plain,
    client: &Client,
) -> Result<(), AppError> {
    confirm_password(app, &signed_in.user, password, client, "password").await?;
    drop_for(app, &signed_in.user, &signed_in.who()).await
}

/// Takes the second factor from a user.
///
/// # Errors
/// Those of the database.
pub(crate) async fn drop_for(app: &App, user: &User, who: &str) -> Result<(), AppError> {
    change(app, user, Some(("second_factor.remove", who.to_owned())), |facts| {
        let last_sign_in_at = facts.last_sign_in_at;
        *facts = UserFacts { last_sign_in_at, ..UserFacts::none_of(&facts.account, &facts.email) };
        true
    })
    .await
}

/// Whether a user who has shown the password may come in: where they have a second factor, with a code
/// that nobody has used.
///
/// # Errors
/// `SECOND_FACTOR_REQUIRED` without a code; `SIGN_IN_REFUSED` for a wrong or used one;
/// `TOO_MANY_SIGN_INS`.
pub(crate) async fn pass(app: &App, user: &User, code: Option<&str>) -> Result<(), AppError> {
    let facts = user_facts::get(app.store().reader(), &user.account, &user.email).await?;
    let Some(sealed) = &facts.factor else { return Ok(()) };
    let code = code.ok_or_else(|| AppError::new(SECOND_FACTOR_REQUIRED))?;
    take_try(app, user)?;
    let secret = opened(app, user, sealed)?;
    let step = totp::step_of(&secret, code, facts.factor_step, app.clock().now());
    let (account, email) = (user.account.clone(), user.email.to_string());
    let hashes = hashes(app, code);
    let writer = app.store().writer();
    let is_fresh = writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move { use_up(tx, &account, &email, step, &hashes).await })
        })
        .await?;
    if is_fresh {
        forgive(app, user);
        return Ok(());
    }
    Err(AppError::new(SIGN_IN_REFUSED))
}

/// Uses a code; false where it was used, or is none.
async fn use_up(
    tx: &yunling_store::DatabaseTransaction,
    account: &AccountId,
    email: &str,
    step: Option<i64>,
    hashes: &[String],
) -> Result<bool, StoreError> {
    let mut facts = user_facts::get_for_change(tx, account, email).await?;
    if let Some(step) = step {
        if step <= facts.factor_step {
            return Ok(false);
        }
        facts.factor_step = step;
    } else {
        let unused = facts.recovery.len();
        facts.recovery.retain(|hash| !hashes.contains(hash));
        if facts.recovery.len() == unused {
            return Ok(false);
        }
    }
    user_facts::put(tx, &facts).await?;
    Ok(true)
}

/// Changes the user's facts, unless the change says that it does not fit any more.
async fn change(
    app: &App,
    user: &User,
    noted: Option<(&'static str, String)>,
    change: impl FnOnce(&mut UserFacts) -> bool + Send + 'static,
) -> Result<(), AppError> {
    let (account, email, now) = (user.account.clone(), user.email.to_string(), app.clock().now());
    let writer = app.store().writer();
    let fits = writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                let mut facts = user_facts::get_for_change(tx, &account, &email).await?;
                if !change(&mut facts) {
                    return Ok(false);
                }
                user_facts::put(tx, &facts).await?;
                if let Some((action, who)) = noted {
                    let (action, object) = (action.to_owned(), format!("user/{email}"));
                    let entry =
                        AuditEntry { at: now, account, who, action, object, detail: json!({}) };
                    audit::append(tx, &entry).await?;
                }
                Ok(true)
            })
        })
        .await?;
    let changed_meanwhile = "two-factor authentication is already enabled or has just changed";
    fits.then_some(()).ok_or_else(|| AppError::new(CONFLICT).with_detail(changed_meanwhile))
}

fn opened(app: &App, user: &User, sealed: &str) -> Result<Vec<u8>, AppError> {
    let opened = app.keyring().unseal(&place(user), &Sealed::of_stored(sealed));
    let secret = opened.map_err(|error| error.to_string()).and_then(|secret| {
        hex::decode(secret.expose()).map_err(|_| "invalid hexadecimal".to_owned())
    });
    secret.map_err(|error| {
        tracing::error!(user = %user.email, %error, "failed to load a two-factor authentication secret");
        AppError::new(INTERNAL)
    })
}

fn tries(user: &User) -> [(String, super::throttle::Rule); 1] {
    [(format!("code\n{}\n{}", user.account, user.email), OF_CODE)]
}

fn take_try(app: &App, user: &User) -> Result<(), AppError> {
    let taken = app.sign_in_context().throttle().take(&tries(user), app.clock().now());
    taken.map_err(|wait_s| AppError::new(TOO_MANY_SIGN_INS).retry_after(wait_s))
}

fn forgive(app: &App, user: &User) {
    app.sign_in_context().throttle().forgive(&tries(user));
}

/// `abcde-fgh23`: fifty random bits or nearly so, which nobody guesses ten times.
fn recovery_code(app: &App) -> String {
    let mut bytes = [0; RECOVERY_BYTES];
    app.random().fill(&mut bytes);
    let text = totp::base32(&bytes).to_lowercase();
    let (front, back) = text.split_at(text.len() / 2);
    format!("{front}-{back}")
}

/// A code as it is typed, without what people add and forget.
fn bare(code: &str) -> Plain {
    let chars = code.chars().filter(char::is_ascii_alphanumeric);
    Plain::new(chars.map(|char| char.to_ascii_lowercase()).collect::<String>())
}

fn hash(app: &App, code: &str) -> String {
    hex::encode(app.keyring().hash_token(&bare(code)).as_bytes())
}

fn hashes(app: &App, code: &str) -> Vec<String> {
    app.keyring().hashes_of(&bare(code)).map(|hash| hex::encode(hash.as_bytes())).collect()
}
