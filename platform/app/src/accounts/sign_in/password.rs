//! Signing in with e-mail and password.

use super::open::open;
use super::throttle::{OF_MAILBOX, OF_PLACE, OF_USER, Rule};
use super::{Client, Opened, second_factor};
use crate::auth::AuthFailure;
use crate::config::directory::User;
use crate::config::documents::Email;
use crate::secrets::{PasswordHash, Plain};
use crate::{App, AppError};
use serde_json::json;
use std::net::IpAddr;
use std::sync::Arc;
use yunling_domain::AccountId;
use yunling_domain::error_code::{INTERNAL, SIGN_IN_REFUSED, TOO_MANY_SIGN_INS};
use yunling_store::Lane;
use yunling_store::audit::{self, AuditEntry};

/// As long as the longest address.
const EMAIL_CHARS: usize = 254;

/// What somebody shows who signs in.
#[derive(Debug)]
pub struct Wish {
    /// Their address.
    pub email: String,
    /// Their password.
    pub password: Plain,
    /// The code of their second factor, or a recovery code.
    pub code: Option<String>,
    /// Which of their accounts; absent: the only one.
    pub account: Option<String>,
}

/// An account that somebody may choose.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccountChoice {
    /// Its AccountSid; empty for the platform itself.
    pub account: AccountId,
    /// Its name.
    pub name: String,
}

/// What comes of it.
#[derive(Debug)]
pub enum Answer {
    /// They are signed in.
    Opened(Box<Opened>),
    /// The password is right for several accounts.
    Choose(Vec<AccountChoice>),
}

/// Signs somebody in.
///
/// # Errors
/// `SIGN_IN_REFUSED`: whether the address or the password is wrong is not told, neither by the answer
/// nor by the time that it takes; `SECOND_FACTOR_REQUIRED`; `TOO_MANY_SIGN_INS`; `ACCOUNT_SUSPENDED`.
pub async fn with_password(app: &App, wish: &Wish, client: &Client) -> Result<Answer, AppError> {
    let directory = app.directory();
    let email = match wish.email.parse::<Email>() {
        Ok(email) => email.to_string(),
        Err(_) => wish.email.chars().take(EMAIL_CHARS).collect(),
    };
    let tries = tries(&email, client);
    take_try(app, &tries)?;
    let chosen = |user: &&Arc<User>| {
        wish.account.as_deref().is_none_or(|account| account == user.account.as_str())
    };
    let users: Vec<_> = directory.users(&email).iter().filter(chosen).cloned().collect();
    let users = who_has(app, users, wish.password.clone()).await?;
    if users.is_empty() {
        return Err(refused(app, &email, client).await);
    }
    // Whatever comes now, nobody has guessed: consoles ask for the code only after this. How often a code
    // may be guessed is counted apart.
    app.sign_in_context().throttle().forgive(&tries);
    let [user] = users.as_slice() else {
        let choice = |user: &Arc<User>| AccountChoice {
            account: user.account.clone(),
            name: directory.account(&user.account).map_or_else(String::new, |of| of.name.clone()),
        };
        return Ok(Answer::Choose(users.iter().map(choice).collect()));
    };
    if directory.account(&user.account).is_some_and(|account| account.suspended) {
        return Err(AuthFailure::Suspended.into());
    }
    if let Err(refusal) = second_factor::pass(app, user, wish.code.as_deref()).await {
        let is_wrong = refusal.code == SIGN_IN_REFUSED;
        return Err(if is_wrong { refused(app, &email, client).await } else { refusal });
    }
    Ok(Answer::Opened(Box::new(open(app, user, client, "password").await?)))
}

/// Asks a user who has signed in for their password once more.
///
/// # Errors
/// `SIGN_IN_REFUSED` for that field of the request; `TOO_MANY_SIGN_INS`.
pub(crate) async fn confirm(
    app: &App,
    user: &Arc<User>,
    password: Plain,
    client: &Client,
    field: &'static str,
) -> Result<(), AppError> {
    let tries = tries(&user.email, client);
    take_try(app, &tries)?;
    if who_has(app, vec![Arc::clone(user)], password).await?.is_empty() {
        return Err(AppError::field(SIGN_IN_REFUSED, field, "incorrect password"));
    }
    app.sign_in_context().throttle().forgive(&tries);
    Ok(())
}

/// Counts that somebody asks for a link to this address, whether or not anybody has it.
///
/// # Errors
/// `TOO_MANY_SIGN_INS`.
pub(crate) fn take_link(app: &App, email: &str, client: &Client) -> Result<(), AppError> {
    let place = (format!("place\n{}", place(client)), OF_PLACE);
    take_try(app, &[(format!("mailbox\n{email}"), OF_MAILBOX), place])
}

/// What counts as the same guesser.
fn tries(email: &str, client: &Client) -> [(String, Rule); 2] {
    let place = place(client);
    [(format!("user\n{place}\n{email}"), OF_USER), (format!("place\n{place}"), OF_PLACE)]
}

/// Networks give one customer 64 bits of IPv6 and more.
fn place(client: &Client) -> String {
    match client.address.parse() {
        Ok(IpAddr::V6(address)) => format!("{:x}", address.to_bits() >> 64),
        _ => client.address.clone(),
    }
}

fn take_try(app: &App, tries: &[(String, Rule)]) -> Result<(), AppError> {
    let taken = app.sign_in_context().throttle().take(tries, app.clock().now());
    taken.map_err(|wait_s| AppError::new(TOO_MANY_SIGN_INS).retry_after(wait_s))
}

/// Notes the refusal for whoever has this address as a user; of nobody's for the platform, so that it
/// takes as long.
async fn refused(app: &App, email: &str, client: &Client) -> AppError {
    let (directory, now) = (app.directory(), app.clock().now());
    let mut accounts: Vec<_> =
        directory.users(email).iter().map(|user| user.account.clone()).collect();
    if accounts.is_empty() {
        accounts.push(AccountId::new(""));
    }
    let entry = |account| AuditEntry {
        at: now,
        account,
        who: format!("somebody at {}", client.address),
        action: "session.refuse".to_owned(),
        object: format!("user/{email}"),
        detail: json!({}),
    };
    let entries: Vec<_> = accounts.into_iter().map(entry).collect();
    let writer = app.store().writer();
    let written = writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move {
                for entry in &entries {
                    audit::append(tx, entry).await?;
                }
                Ok(())
            })
        })
        .await;
    if let Err(error) = written {
        tracing::warn!(%error, "failed to audit a rejected sign-in");
    }
    AppError::new(SIGN_IN_REFUSED)
}

/// Those of these users whose password this is. Where there is nobody a password is compared all the
/// same.
async fn who_has(
    app: &App,
    users: Vec<Arc<User>>,
    password: Plain,
) -> Result<Vec<Arc<User>>, AppError> {
    let compare = move || {
        if users.is_empty() {
            PasswordHash::of_nobody().matches(&password);
        }
        let has = |user: &Arc<User>| {
            let hash = user.password.clone().unwrap_or_else(PasswordHash::of_nobody);
            hash.matches(&password) && user.password.is_some() && !user.disabled
        };
        users.into_iter().filter(has).collect()
    };
    hashing(app, compare).await
}

/// Hashes a password that somebody has chosen.
pub(crate) async fn hash(app: &App, password: Plain) -> Result<PasswordHash, AppError> {
    let random = app.clone();
    hashing(app, move || PasswordHash::of(&password, random.random())).await
}

/// Hashing takes a processor for some tens of milliseconds: apart from the threads that serve calls,
/// and only so many at once.
async fn hashing<T: Send + 'static>(
    app: &App,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, AppError> {
    let failed = |error: &dyn std::fmt::Display| {
        tracing::error!(%error, "failed to hash a password");
        AppError::new(INTERNAL)
    };
    let _place = app.sign_in_context().hashing.acquire().await.map_err(|error| failed(&error))?;
    tokio::task::spawn_blocking(work).await.map_err(|error| failed(&error))
}

/// Checks an agent's password. An unknown agent takes as long and is throttled alike.
pub(crate) async fn check_agent_password(
    app: &App,
    name: &str,
    hash: Option<PasswordHash>,
    password: Plain,
    client: &Client,
) -> Result<(), AppError> {
    // A whole shift signs in from one address at once, so only tries in progress may count.
    static IN_PROGRESS: tokio::sync::Semaphore = tokio::sync::Semaphore::const_new(2);
    let _turn = IN_PROGRESS.acquire().await;
    let tries = tries(name, client);
    take_try(app, &tries)?;
    if !hashing(app, move || hash.unwrap_or_else(PasswordHash::of_nobody).matches(&password))
        .await?
    {
        return Err(AppError::new(SIGN_IN_REFUSED));
    }
    app.sign_in_context().throttle().forgive(&tries);
    Ok(())
}
