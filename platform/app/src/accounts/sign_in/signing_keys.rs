//! The 256-bit keys that sign access tokens, stored sealed in the database. A key signs for a week,
//! and is deleted at a later rotation, after all its tokens have expired.

use std::sync::Arc;

use yunling_domain::Micros;
use yunling_store::WritePriority;
use yunling_store::accounts::signing_keys;

use super::access_token::TTL_S;
use crate::secrets::{PlainSecret, SealedValue};
use crate::{App, AppError};

const ROTATION_INTERVAL_MS: i64 = 7 * 24 * 3_600 * 1_000;
/// Tolerance between the clocks of two nodes.
const CLOCK_SKEW_MS: i64 = 3_600 * 1_000;
/// Limits reloads for an unknown key ID, which may come from another node or from a forged token.
const MIN_RELOAD_INTERVAL_MS: i64 = 1_000;

#[derive(Clone)]
pub(super) struct AccessTokenKey {
    pub(super) id: String,
    pub(super) secret: [u8; 32],
    pub(super) created_at: Micros,
}

/// The keys as last loaded.
#[derive(Default)]
pub(super) struct KeySet {
    pub(super) keys: Vec<AccessTokenKey>,
    loaded_at: Option<Micros>,
}

/// Returns the newest key, unless it is due for rotation.
fn current_key(keys: &[AccessTokenKey], now: Micros) -> Option<&AccessTokenKey> {
    let newest = keys.iter().max_by_key(|key| key.created_at)?;
    (now < newest.created_at.plus_ms(ROTATION_INTERVAL_MS)).then_some(newest)
}

/// Returns all keys that may have valid tokens, reloading them if `key_id` is unknown.
pub(super) async fn verification_keys(
    app: &App,
    key_id: Option<&str>,
) -> Result<Arc<KeySet>, AppError> {
    let (key_set, now) = (app.sign_in_context().keys(), app.clock().now());
    let has_key = |name: &str| key_set.keys.iter().any(|key| key.id == name);
    let recently_loaded =
        key_set.loaded_at.is_some_and(|at| now < at.plus_ms(MIN_RELOAD_INTERVAL_MS));
    if recently_loaded || key_id.is_none_or(has_key) {
        return Ok(key_set);
    }
    load(app).await
}

async fn load(app: &App) -> Result<Arc<KeySet>, AppError> {
    let rows = signing_keys::load(app.store().reader()).await?;
    let keys = rows.into_iter().filter_map(|row| {
        let sealed = SealedValue::from_stored(row.sealed);
        let unsealed = app.keyring().unseal(&seal_context(&row.id), &sealed);
        let unsealed = unsealed.inspect_err(|error| {
            tracing::error!(key = %row.id, %error, "failed to load an access token key");
        });
        let mut secret = [0; 32];
        hex::decode_to_slice(unsealed.ok()?.expose(), &mut secret).ok()?;
        Some(AccessTokenKey { id: row.id, secret, created_at: row.created_at })
    });
    let key_set = KeySet { keys: keys.collect(), loaded_at: Some(app.clock().now()) };
    Ok(app.sign_in_context().cache_keys(key_set))
}

/// Returns the key to sign with, creating one if the last is due for rotation.
pub(super) async fn signing_key(app: &App) -> Result<AccessTokenKey, AppError> {
    let now = app.clock().now();
    if let Some(key) = current_key(&app.sign_in_context().keys().keys, now) {
        return Ok(key.clone());
    }
    if let Some(key) = current_key(&load(app).await?.keys, now) {
        return Ok(key.clone());
    }
    let (mut id, mut secret) = ([0; 6], [0; 32]);
    app.random().fill(&mut id);
    app.random().fill(&mut secret);
    let key = AccessTokenKey { id: hex::encode(id), secret, created_at: now };
    let text = PlainSecret::new(hex::encode(secret));
    let sealed = app.keyring().seal(&seal_context(&key.id), &text, app.random());
    let row = signing_keys::SigningKey {
        id: key.id.clone(),
        sealed: sealed.as_stored().to_owned(),
        created_at: now,
    };
    let delete_before = now.plus_ms(-(ROTATION_INTERVAL_MS + TTL_S * 1_000 + CLOCK_SKEW_MS));
    let writer = app.store().writer();
    writer
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { signing_keys::insert(tx, &row, delete_before).await })
        })
        .await?;
    load(app).await?;
    Ok(key)
}

fn seal_context(id: &str) -> String {
    format!("signing_key/{id}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_key_signs_for_a_week() {
        let key = |id: &str, day: i64| {
            let created_at = Micros(0).plus_ms(day * 24 * 3_600 * 1_000);
            AccessTokenKey { id: id.to_owned(), secret: [0; 32], created_at }
        };
        let keys = [key("a", 0), key("c", 7), key("b", 3)];
        let at = |day: i64| current_key(&keys, Micros(0).plus_ms(day * 24 * 3_600 * 1_000));
        assert_eq!(at(8).map(|key| key.id.as_str()), Some("c"));
        assert_eq!(at(13).map(|key| key.id.as_str()), Some("c"));
        assert!(at(14).is_none() && current_key(&[], Micros(0)).is_none());
    }
}
