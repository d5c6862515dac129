//! The passwords of an agent's phones, and whether a registration's password is still valid.
//!
//! A phone uses the agent's `sip_password`, or the `sipPwd` of a CTI session. Its binding stores
//! which, and ends when that password is changed or that session is revoked.

use aws_lc_rs::hmac;
use serde::{Deserialize, Serialize};
use serde_json::json;
use yunling_domain::AccountId;

use super::session::Session;
use crate::App;

/// A `sipPwd` is valid in its period and the next.
const PERIOD_S: i64 = 600;
/// For how long after it was issued a `sipPwd` can be valid.
pub const SIP_PWD_LIFE_MS: i64 = 2 * PERIOD_S * 1_000;

/// A password, and the ID that a binding stores for it.
pub struct Credential {
    /// Not secret.
    pub id: String,
    /// The digest password.
    pub password: String,
}

/// What a [`Credential::id`] says.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Id {
    /// A keyed hash of the password.
    SipPassword(String),
    Session(Session),
}

fn sign(app: &App, text: &str) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA256, &app.keyring().derive("sip credentials"));
    hex::encode(&hmac::sign(&key, text.as_bytes()).as_ref()[..16])
}

fn of_session(app: &App, session: &Session, periods_ago: i64) -> Credential {
    let id = json!(Id::Session(session.clone())).to_string();
    let period = app.clock().now().second() / PERIOD_S - periods_ago;
    Credential { password: sign(app, &format!("{period}/{id}")), id }
}

/// A session's current `sipPwd`.
pub fn sip_pwd(app: &App, session: &Session) -> String {
    of_session(app, session, 0).password
}

/// The agent's `sip_password`, unless the account is suspended.
pub fn sip_password(app: &App, account: &AccountId, number: &str) -> Option<Credential> {
    let directory = app.directory();
    let own = directory.account(account).filter(|account| !account.suspended)?;
    let password = own.agent_secrets.get(number)?.sip_password.as_ref()?.expose().to_owned();
    let hash = sign(app, &format!("id/{account}/{number}/{password}"));
    Some(Credential { id: json!(Id::SipPassword(hash)).to_string(), password })
}

/// What an agent's phones may use now, given the sessions that were sent a `sipPwd`.
pub fn all(app: &App, account: &AccountId, number: &str, sessions: &[Session]) -> Vec<Credential> {
    let valid = sessions.iter().filter(|session| session.check_configuration(app).is_ok());
    let derived = valid.flat_map(|session| [0, 1].map(|ago| of_session(app, session, ago)));
    derived.chain(sip_password(app, account, number)).collect()
}

/// Whether bindings with this [`Credential::id`] must be removed.
pub async fn is_revoked(app: &App, account: &AccountId, number: &str, id: &str) -> bool {
    match serde_json::from_str(id) {
        Ok(Id::Session(session)) => session.is_revoked(app).await,
        _ => sip_password(app, account, number).is_none_or(|current| current.id != id),
    }
}
