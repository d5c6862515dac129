//! Sign-in with a password, by email address or agent number.

use std::net::IpAddr;
use std::sync::Arc;

use serde_json::json;
use yunling_domain::AccountId;
use yunling_domain::csv::fold;
use yunling_domain::error_code::{INTERNAL, SIGN_IN_REFUSED, TOO_MANY_SIGN_INS};
use yunling_store::WritePriority;
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;

use super::open::open_session;
use super::throttle::{PER_MAILBOX, PER_NETWORK, PER_USER, ThrottleRule};
use super::{ClientInfo, SessionTokens, verify_second_factor};
use crate::accounts::users::{login_address, login_number};
use crate::auth::AuthFailure;
use crate::config::documents::{AgentNumber, Email};
use crate::config::snapshot::{ConfigSnapshot, User};
use crate::requests::fields::bad_field;
use crate::secrets::{PasswordHash, PlainSecret};
use crate::{App, AppError};

/// The maximum length of an email address.
const MAX_EMAIL_CHARS: usize = 254;

/// A whole shift signs in from one address at once, so agents' attempts wait here before the
/// throttle counts them.
static IN_PROGRESS: tokio::sync::Semaphore = tokio::sync::Semaphore::const_new(2);

#[derive(Debug)]
pub struct SignInRequest {
    /// An email address or an agent number.
    pub email: String,
    pub password: PlainSecret,
    /// A second-factor code or a recovery code.
    pub code: Option<String>,
    /// The account to sign in to. May be `None` if the user has only one.
    pub account: Option<String>,
}

/// An account that the user may choose.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccountChoice {
    /// The AccountSid; empty for the platform itself.
    pub account: AccountId,
    pub name: String,
}

#[derive(Debug)]
pub enum SignInOutcome {
    SignedIn(Box<SessionTokens>),
    /// The password is valid for several accounts.
    ChooseAccount(Vec<AccountChoice>),
}

/// Signs a user in with a password.
///
/// # Errors
/// `SIGN_IN_REFUSED`, which does not reveal, even by timing, whether the address or the password is
/// wrong; `SECOND_FACTOR_REQUIRED`; `TOO_MANY_SIGN_INS`; `ACCOUNT_SUSPENDED`; `BAD_PARAMETER`
/// if an agent number needs its account.
pub async fn with_password(
    app: &App,
    request: &SignInRequest,
    client: &ClientInfo,
) -> Result<SignInOutcome, AppError> {
    let config = app.config();
    let number = fold(&request.email).trim().parse::<AgentNumber>();
    let email = match (number, request.email.parse::<Email>()) {
        (Ok(number), _) => login_address(number.as_str()),
        (_, Ok(email)) => email.to_string(),
        _ => request.email.chars().take(MAX_EMAIL_CHARS).collect(),
    };
    let is_login = login_number(&email).is_some();
    let named = if is_login {
        find_logins(&config, &email, request.account.as_deref())
    } else {
        config.users(&email).to_vec()
    };
    if is_login && named.len() > 1 {
        // The same number is a different person in each account, so no password is tried on all.
        let detail =
            "several accounts have this agent number: enter the account's name or AccountSid";
        return Err(bad_field("account", detail));
    }
    let name = named.first().map_or_else(|| email.clone(), |user| throttle_name(user));
    let _permit = if is_login { IN_PROGRESS.acquire().await.ok() } else { None };
    let keys = throttle_keys(&name, client);
    count_attempt(app, &keys)?;
    let is_chosen = |user: &&Arc<User>| {
        is_login
            || request.account.as_deref().is_none_or(|account| account == user.account.as_str())
    };
    let users: Vec<_> = named.iter().filter(is_chosen).cloned().collect();
    let users = users_with_password(app, users, request.password.clone()).await?;
    if users.is_empty() {
        return Err(audit_rejection(app, &email, &named, client).await);
    }
    // The password is right, so this attempt does not count, whatever follows: consoles ask for the
    // code only afterwards. Code attempts are throttled separately.
    app.sign_in_context().throttle().record_success(&keys);
    let [user] = users.as_slice() else {
        let choice = |user: &Arc<User>| AccountChoice {
            account: user.account.clone(),
            name: config
                .account(&user.account)
                .map_or_else(String::new, |tenant| tenant.name.clone()),
        };
        return Ok(SignInOutcome::ChooseAccount(users.iter().map(choice).collect()));
    };
    if config.account(&user.account).is_some_and(|account| account.suspended) {
        return Err(AuthFailure::Suspended.into());
    }
    if let Err(error) = verify_second_factor(app, user, request.code.as_deref()).await {
        let is_wrong = error.code == SIGN_IN_REFUSED;
        return Err(if is_wrong {
            audit_rejection(app, &email, &named, client).await
        } else {
            error
        });
    }
    Ok(SignInOutcome::SignedIn(Box::new(open_session(app, user, client, "password").await?)))
}

/// Returns the logins with this address in the account with this AccountSid or, failing that, name.
fn find_logins(config: &ConfigSnapshot, address: &str, account: Option<&str>) -> Vec<Arc<User>> {
    let logins = config.users(address);
    let Some(wanted) = account.map(str::trim) else { return logins.to_vec() };
    if let Some(account) = config.account(&AccountId::new(wanted)) {
        return config.user(&account.id, address).cloned().into_iter().collect();
    }
    let wanted = fold(wanted);
    let has_name = |user: &&Arc<User>| {
        let account = config.account(&user.account);
        account.is_some_and(|account| fold(&account.name).eq_ignore_ascii_case(&wanted))
    };
    logins.iter().filter(has_name).cloned().collect()
}

/// Logins are throttled per account, so that a success in one resets no count in another.
fn throttle_name(user: &User) -> String {
    match login_number(&user.email) {
        Some(_) => format!("{}\n{}", user.email, user.account),
        None => user.email.to_string(),
    }
}

/// Checks a signed-in user's password again.
///
/// # Errors
/// `SIGN_IN_REFUSED`, naming `field`; `TOO_MANY_SIGN_INS`.
pub(crate) async fn confirm_password(
    app: &App,
    user: &Arc<User>,
    password: PlainSecret,
    client: &ClientInfo,
    field: &'static str,
) -> Result<(), AppError> {
    let keys = throttle_keys(&throttle_name(user), client);
    count_attempt(app, &keys)?;
    if users_with_password(app, vec![Arc::clone(user)], password).await?.is_empty() {
        return Err(AppError::field(SIGN_IN_REFUSED, field, "incorrect password"));
    }
    app.sign_in_context().throttle().record_success(&keys);
    Ok(())
}

/// Counts a request for a link to this address, whether or not it belongs to a user.
///
/// # Errors
/// `TOO_MANY_SIGN_INS`.
pub(crate) fn throttle_link_request(
    app: &App,
    email: &str,
    client: &ClientInfo,
) -> Result<(), AppError> {
    let network = (format!("place\n{}", source_network(client)), PER_NETWORK);
    count_attempt(app, &[(format!("mailbox\n{email}"), PER_MAILBOX), network])
}

/// Returns the throttle keys of an attempt: one per user and network, and one per network.
fn throttle_keys(email: &str, client: &ClientInfo) -> [(String, ThrottleRule); 2] {
    let network = source_network(client);
    [(format!("user\n{network}\n{email}"), PER_USER), (format!("place\n{network}"), PER_NETWORK)]
}

/// Groups IPv6 addresses by /64, because one customer gets at least that much.
fn source_network(client: &ClientInfo) -> String {
    match client.address.parse() {
        Ok(IpAddr::V6(address)) => format!("{:x}", address.to_bits() >> 64),
        _ => client.address.clone(),
    }
}

fn count_attempt(app: &App, keys: &[(String, ThrottleRule)]) -> Result<(), AppError> {
    let result = app.sign_in_context().throttle().count_attempt(keys, app.clock().now());
    result.map_err(|wait_s| AppError::new(TOO_MANY_SIGN_INS).retry_after(wait_s))
}

/// Audits a rejected sign-in in each account that has this user. An unknown address is audited for
/// the platform, so that it takes as long.
async fn audit_rejection(
    app: &App,
    email: &str,
    users: &[Arc<User>],
    client: &ClientInfo,
) -> AppError {
    let now = app.clock().now();
    let mut accounts: Vec<_> = users.iter().map(|user| user.account.clone()).collect();
    if accounts.is_empty() {
        accounts.push(AccountId::new(""));
    }
    let entry = |account| AuditEntry {
        at: now,
        account,
        actor: format!("somebody at {}", client.address),
        action: "session.refuse".to_owned(),
        object: format!("user/{email}"),
        detail: json!({}),
    };
    let entries: Vec<_> = accounts.into_iter().map(entry).collect();
    let writer = app.store().writer();
    let written = writer
        .write(WritePriority::Live, move |tx| {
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

/// Returns the users who have this password. Compares a hash even if `users` is empty.
async fn users_with_password(
    app: &App,
    users: Vec<Arc<User>>,
    password: PlainSecret,
) -> Result<Vec<Arc<User>>, AppError> {
    let compare = move || {
        if users.is_empty() {
            PasswordHash::dummy().matches(&password);
        }
        let matches = |user: &Arc<User>| {
            let hash = user.password.clone().unwrap_or_else(PasswordHash::dummy);
            hash.matches(&password) && user.password.is_some() && !user.disabled
        };
        users.into_iter().filter(matches).collect()
    };
    run_hasher(app, compare).await
}

/// Hashes a new password.
pub(crate) async fn hash(app: &App, password: PlainSecret) -> Result<PasswordHash, AppError> {
    let app_handle = app.clone();
    run_hasher(app, move || PasswordHash::new(&password, app_handle.random())).await
}

/// Runs hashing on a blocking thread with limited concurrency, because it takes tens of
/// milliseconds of CPU.
async fn run_hasher<T: Send + 'static>(
    app: &App,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, AppError> {
    let failed = |error: &dyn std::fmt::Display| {
        tracing::error!(%error, "failed to hash a password");
        AppError::new(INTERNAL)
    };
    let _permit =
        app.sign_in_context().hash_permits.acquire().await.map_err(|error| failed(&error))?;
    tokio::task::spawn_blocking(work).await.map_err(|error| failed(&error))
}

/// Checks an agent's password. An unknown agent takes as long and is throttled alike.
pub(crate) async fn check_agent_password(
    app: &App,
    name: &str,
    hash: Option<PasswordHash>,
    password: PlainSecret,
    client: &ClientInfo,
) -> Result<(), AppError> {
    let _permit = IN_PROGRESS.acquire().await;
    let keys = throttle_keys(name, client);
    count_attempt(app, &keys)?;
    if !run_hasher(app, move || hash.unwrap_or_else(PasswordHash::dummy).matches(&password)).await?
    {
        return Err(AppError::new(SIGN_IN_REFUSED));
    }
    app.sign_in_context().throttle().record_success(&keys);
    Ok(())
}
