//! Builds invitation and password reset links.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64URL;
use serde_json::json;
use yunling_domain::AccountId;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::accounts::invitations::{Invitation, InvitationPurpose};

use super::invite::{IssuedLink, role_name};
use crate::App;
use crate::config::documents::Role;
use crate::secrets::PlainSecret;

/// Lets people and secret scanners recognise a link's token.
const PREFIX: &str = "yli_";
const HOUR_MS: i64 = 3_600_000;
const INVITATION_TTL_MS: i64 = 7 * 24 * HOUR_MS;
const RESET_TTL_MS: i64 = 24 * HOUR_MS;

/// A link that has not been stored yet.
pub(super) struct NewLink {
    /// The link for the recipient.
    pub(super) issued: IssuedLink,
    pub(super) row: Invitation,
    /// The audit entry to store with the row.
    pub(super) entry: AuditEntry,
}

/// Builds a link for an account. `actor` names its creator in the audit log.
pub(super) fn build_link(
    app: &App,
    (account, actor): (&AccountId, &str),
    purpose: InvitationPurpose,
    (email, role, name): (String, Role, Option<String>),
) -> NewLink {
    let (mut id, mut secret) = ([0; 8], [0; 32]);
    app.random().fill(&mut id);
    app.random().fill(&mut secret);
    let token = PlainSecret::new(format!("{PREFIX}{}", BASE64URL.encode(secret)));
    let now = app.clock().now();
    let (ttl_ms, action) = match purpose {
        InvitationPurpose::Invitation => (INVITATION_TTL_MS, "user.invite"),
        InvitationPurpose::PasswordReset => (RESET_TTL_MS, "user.password_reset"),
    };
    let row = Invitation {
        id: format!("inv_{}", hex::encode(id)),
        account: account.clone(),
        email: email.clone(),
        purpose,
        role: role_name(role),
        name,
        token_hash: hex::encode(app.keyring().hash_token(&token).as_bytes()),
        invited_by: actor.to_owned(),
        created_at: now,
        expires_at: now.plus_ms(ttl_ms),
    };
    let entry = AuditEntry {
        at: now,
        account: account.clone(),
        actor: actor.to_owned(),
        action: action.to_owned(),
        object: format!("user/{email}"),
        detail: json!({ "role": role }),
    };
    let url = format!("{}/welcome#token={}", app.settings().public_url(), token.expose());
    let issued = IssuedLink { id: row.id.clone(), email, role, url, expires_at: row.expires_at };
    NewLink { issued, row, entry }
}
