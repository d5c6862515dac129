//! What access tokens are signed with: keys of 256 bits in the database, sealed. A key signs for a
//! week; then the next is made, and the old one goes when no token of its can hold any more.

use super::access_token::HOLDS_S;
use crate::secrets::{Plain, Sealed};
use crate::{App, AppError};
use std::sync::Arc;
use yunling_domain::Micros;
use yunling_store::{Lane, signing_keys};

/// How long a key signs.
const SIGNS_FOR_MS: i64 = 7 * 24 * 3_600 * 1_000;
/// How far the clocks of two nodes may be apart.
const SKEW_MS: i64 = 3_600 * 1_000;
/// A token that names an unknown key may be another node's; it may just as well be made up. So the
/// database is asked for keys only so often.
const LOOK_EVERY_MS: i64 = 1_000;

/// One key.
#[derive(Clone)]
pub(super) struct Key {
    pub(super) id: String,
    pub(super) secret: [u8; 32],
    pub(super) created_at: Micros,
}

/// The keys as they were read last.
#[derive(Default)]
pub(super) struct Known {
    pub(super) keys: Vec<Key>,
    read_at: Option<Micros>,
}

/// The key that signs now, if there is one.
fn in_force(keys: &[Key], now: Micros) -> Option<&Key> {
    let newest = keys.iter().max_by_key(|key| key.created_at)?;
    (now < newest.created_at.plus_ms(SIGNS_FOR_MS)).then_some(newest)
}

/// Every key of which a token may still hold, read again where the one that a token names is not
/// among them.
pub(super) async fn that_hold(app: &App, named: Option<&str>) -> Result<Arc<Known>, AppError> {
    let (known, now) = (app.sign_in_context().keys(), app.clock().now());
    let has = |name: &str| known.keys.iter().any(|key| key.id == name);
    let looked = known.read_at.is_some_and(|at| now < at.plus_ms(LOOK_EVERY_MS));
    if looked || named.is_none_or(has) {
        return Ok(known);
    }
    read(app).await
}

async fn read(app: &App) -> Result<Arc<Known>, AppError> {
    let rows = signing_keys::load(app.store().reader()).await?;
    let keys = rows.into_iter().filter_map(|row| {
        let sealed = Sealed::of_stored(row.sealed);
        let opened = app.keyring().unseal(&place(&row.id), &sealed);
        let opened = opened.inspect_err(|error| {
            tracing::error!(key = %row.id, %error, "failed to load an access token key");
        });
        let mut secret = [0; 32];
        hex::decode_to_slice(opened.ok()?.expose(), &mut secret).ok()?;
        Some(Key { id: row.id, secret, created_at: row.created_at })
    });
    let known = Known { keys: keys.collect(), read_at: Some(app.clock().now()) };
    Ok(app.sign_in_context().learn_keys(known))
}

/// The key to sign with; makes one where the last has served its time.
pub(super) async fn to_sign_with(app: &App) -> Result<Key, AppError> {
    let now = app.clock().now();
    if let Some(key) = in_force(&app.sign_in_context().keys().keys, now) {
        return Ok(key.clone());
    }
    if let Some(key) = in_force(&read(app).await?.keys, now) {
        return Ok(key.clone());
    }
    let (mut id, mut secret) = ([0; 6], [0; 32]);
    app.random().fill(&mut id);
    app.random().fill(&mut secret);
    let key = Key { id: hex::encode(id), secret, created_at: now };
    let text = Plain::new(hex::encode(secret));
    let sealed = app.keyring().seal(&place(&key.id), &text, app.random());
    let row = signing_keys::SigningKey {
        id: key.id.clone(),
        sealed: sealed.as_stored().to_owned(),
        created_at: now,
    };
    let oldest = now.plus_ms(-(SIGNS_FOR_MS + HOLDS_S * 1_000 + SKEW_MS));
    let writer = app.store().writer();
    writer
        .write(Lane::Live, move |tx| {
            Box::pin(async move { signing_keys::insert(tx, &row, oldest).await })
        })
        .await?;
    read(app).await?;
    Ok(key)
}

fn place(id: &str) -> String {
    format!("signing_key/{id}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_key_signs_for_a_week() {
        let key = |id: &str, day: i64| {
            let created_at = Micros(0).plus_ms(day * 24 * 3_600 * 1_000);
            Key { id: id.to_owned(), secret: [0; 32], created_at }
        };
        let keys = [key("a", 0), key("c", 7), key("b", 3)];
        let at = |day: i64| in_force(&keys, Micros(0).plus_ms(day * 24 * 3_600 * 1_000));
        assert_eq!(at(8).map(|key| key.id.as_str()), Some("c"));
        assert_eq!(at(13).map(|key| key.id.as_str()), Some("c"));
        assert!(at(14).is_none() && in_force(&[], Micros(0)).is_none());
    }
}
