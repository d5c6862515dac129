//! The passwords of an agent's phones, and whether a registration's password is still valid.
//!
//! A phone uses the agent's `sip_password`, or the `sipPwd` of a CTI session. Its binding stores
//! which, and ends when that password is changed or that session is revoked.

use aws_lc_rs::hmac;
use serde::{Deserialize, Serialize};
use serde_json::json;
use yunling_domain::AccountId;

use super::session::AgentSession;
use crate::App;

/// A `sipPwd` is valid in its period and the next.
const PERIOD_S: i64 = 600;
/// The longest time for which a `sipPwd` is valid after it is issued.
pub const SIP_PWD_TTL_MS: i64 = 2 * PERIOD_S * 1_000;

/// A password, and the ID that a binding stores for it.
pub struct PhoneCredential {
    /// Not secret.
    pub id: String,
    /// The digest password.
    pub password: String,
}

/// The decoded form of [`PhoneCredential::id`].
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum CredentialId {
    /// A keyed hash of the password.
    SipPassword(String),
    Session(AgentSession),
}

fn sign(app: &App, text: &str) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA256, &app.keyring().derive("sip credentials"));
    hex::encode(&hmac::sign(&key, text.as_bytes()).as_ref()[..16])
}

fn session_credential(app: &App, session: &AgentSession, periods_ago: i64) -> PhoneCredential {
    let id = json!(CredentialId::Session(session.clone())).to_string();
    let period = app.clock().now().second() / PERIOD_S - periods_ago;
    PhoneCredential { password: sign(app, &format!("{period}/{id}")), id }
}

/// Returns a session's current `sipPwd`.
pub fn sip_pwd(app: &App, session: &AgentSession) -> String {
    session_credential(app, session, 0).password
}

/// Returns the agent's `sip_password`, unless the account is suspended.
pub fn sip_password(app: &App, account: &AccountId, number: &str) -> Option<PhoneCredential> {
    let config = app.config();
    let tenant = config.account(account).filter(|account| !account.suspended)?;
    let password = tenant.agent_secrets.get(number)?.sip_password.as_ref()?.expose().to_owned();
    let hash = sign(app, &format!("id/{account}/{number}/{password}"));
    Some(PhoneCredential { id: json!(CredentialId::SipPassword(hash)).to_string(), password })
}

/// Returns the credentials that an agent's phones may use now, given the sessions that were sent a
/// `sipPwd`.
pub fn valid_credentials(
    app: &App,
    account: &AccountId,
    number: &str,
    sessions: &[AgentSession],
) -> Vec<PhoneCredential> {
    let valid = sessions.iter().filter(|session| session.check_configuration(app).is_ok());
    let derived = valid.flat_map(|session| [0, 1].map(|ago| session_credential(app, session, ago)));
    derived.chain(sip_password(app, account, number)).collect()
}

/// Whether bindings with this [`PhoneCredential::id`] must be removed.
pub async fn is_revoked(app: &App, account: &AccountId, number: &str, id: &str) -> bool {
    match serde_json::from_str(id) {
        Ok(CredentialId::Session(session)) => session.is_revoked(app).await,
        _ => sip_password(app, account, number).is_none_or(|current| current.id != id),
    }
}
