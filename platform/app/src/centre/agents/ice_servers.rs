//! The STUN and TURN servers of an agent's WebPhone.

use aws_lc_rs::hmac;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use yunling_domain::Micros;

use crate::App;
use crate::config::settings::IceServer;
use crate::ports::AgentRef;

/// Returns the servers in `RTCPeerConnection` format, with fresh credentials.
pub fn ice_servers(app: &App, agent: &AgentRef) -> Vec<Value> {
    let user = format!("{}.{}", agent.number, agent.account);
    let servers = app.settings().phones.ice_servers.iter();
    servers.map(|server| describe(server, &user, app.clock().now())).collect()
}

/// With a secret, the credential follows draft-uberti-behave-turn-rest-00 §2.2.
fn describe(server: &IceServer, user: &str, now: Micros) -> Value {
    let (username, credential) = match &server.secret {
        Some(secret) => {
            let username = format!("{}:{user}", now.second() + i64::from(server.ttl_s()));
            let key =
                hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, secret.expose().as_bytes());
            let credential = STANDARD.encode(hmac::sign(&key, username.as_bytes()));
            (username, credential)
        }
        None => (
            server.username.clone().unwrap_or_default(),
            server.credential.as_ref().map_or("", |credential| credential.expose()).to_owned(),
        ),
    };
    json!({ "urls": server.urls, "username": username, "credential": credential })
}
