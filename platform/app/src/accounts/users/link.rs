//! Links as they are made, whoever asks for one.

use super::invite::{Invited, role_name};
use crate::App;
use crate::config::documents::Role;
use crate::secrets::Plain;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64URL;
use serde_json::json;
use yunling_domain::AccountId;
use yunling_store::audit::AuditEntry;
use yunling_store::invitations::{Invitation, Purpose};

/// What every link's token begins with, so that people and secret scanners know one.
const PREFIX: &str = "yli_";
const HOUR_MS: i64 = 3_600_000;
/// How long an invitation holds.
const INVITED_FOR_MS: i64 = 7 * 24 * HOUR_MS;
/// How long a link to set another password holds.
const RESET_FOR_MS: i64 = 24 * HOUR_MS;

/// A link that nobody has stored yet.
pub(super) struct Made {
    /// What is handed over.
    pub(super) handed: Invited,
    /// What is stored of it.
    pub(super) row: Invitation,
    /// To be stored with it.
    pub(super) entry: AuditEntry,
}

/// Makes a link for an account, as `who` of the audit log.
pub(super) fn make(
    app: &App,
    (account, who): (&AccountId, &str),
    purpose: Purpose,
    (email, role, name): (String, Role, Option<String>),
) -> Made {
    let (mut id, mut secret) = ([0; 8], [0; 32]);
    app.random().fill(&mut id);
    app.random().fill(&mut secret);
    let token = Plain::new(format!("{PREFIX}{}", BASE64URL.encode(secret)));
    let now = app.clock().now();
    let (holds_ms, action) = match purpose {
        Purpose::Invitation => (INVITED_FOR_MS, "user.invite"),
        Purpose::PasswordReset => (RESET_FOR_MS, "user.password_reset"),
    };
    let row = Invitation {
        id: format!("inv_{}", hex::encode(id)),
        account: account.clone(),
        email: email.clone(),
        purpose,
        role: role_name(role),
        name,
        token_hash: hex::encode(app.keyring().hash_token(&token).as_bytes()),
        invited_by: who.to_owned(),
        created_at: now,
        expires_at: now.plus_ms(holds_ms),
    };
    let entry = AuditEntry {
        at: now,
        account: account.clone(),
        who: who.to_owned(),
        action: action.to_owned(),
        object: format!("user/{email}"),
        detail: json!({ "role": role }),
    };
    let url = format!("{}/welcome#token={}", app.settings().public_url(), token.expose());
    let handed = Invited { id: row.id.clone(), email, role, url, expires_at: row.expires_at };
    Made { handed, row, entry }
}
