//! Access tokens: JWT (RFC 7519) under one algorithm, HMAC-SHA-256, whatever a token's own header
//! says (RFC 8725 §3.1). Pure: keys and the time are arguments.

use super::signing_keys::Key;
use jsonwebtoken::{Algorithm, DecodingKey, EncodingKey, Header, Validation};
use serde::{Deserialize, Serialize};
use yunling_domain::Micros;

/// How long a token holds, seconds.
pub(super) const HOLDS_S: i64 = 600;
const ALGORITHM: Algorithm = Algorithm::HS256;
const ISSUER: &str = "yunling";
const AUDIENCE: &str = "yunling-api";
/// Ours have some five hundred characters.
const MAX_BYTES: usize = 2_048;

/// Whose session a token is of.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Holder {
    /// Empty for the platform's operators.
    pub(super) account: String,
    pub(super) email: String,
    pub(super) session: String,
}

#[derive(Serialize, Deserialize)]
struct Claims {
    iss: String,
    aud: String,
    /// The user's address.
    sub: String,
    /// The user's account.
    acc: String,
    /// The session.
    sid: String,
    /// Seconds since 1970, both.
    iat: i64,
    exp: i64,
}

/// Why a token opens nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Unfit {
    /// It names a key that is not among these.
    UnknownKey,
    /// It is none of ours.
    Forged,
    /// It was.
    Expired,
}

/// A token for this session, and until when it holds.
pub(super) fn issue(
    key: &Key,
    holder: &Holder,
    now: Micros,
) -> Result<(String, Micros), jsonwebtoken::errors::Error> {
    let expires_s = now.second().saturating_add(HOLDS_S);
    let claims = Claims {
        iss: ISSUER.to_owned(),
        aud: AUDIENCE.to_owned(),
        sub: holder.email.clone(),
        acc: holder.account.clone(),
        sid: holder.session.clone(),
        iat: now.second(),
        exp: expires_s,
    };
    let header = Header { kid: Some(key.id.clone()), ..Header::new(ALGORITHM) };
    let token = jsonwebtoken::encode(&header, &claims, &EncodingKey::from_secret(&key.secret))?;
    Ok((token, Micros(expires_s.saturating_mul(1_000_000))))
}

/// Whose session a token is of.
pub(super) fn read(keys: &[Key], token: &str, now: Micros) -> Result<Holder, Unfit> {
    if token.len() > MAX_BYTES {
        return Err(Unfit::Forged);
    }
    let header = jsonwebtoken::decode_header(token).map_err(|_| Unfit::Forged)?;
    // What must be understood (RFC 7515 §4.1.11): we understand nothing of it.
    let name = header.kid.filter(|_| header.crit.is_none()).ok_or(Unfit::Forged)?;
    let key = keys.iter().find(|key| key.id == name).ok_or(Unfit::UnknownKey)?;
    let mut rules = Validation::new(ALGORITHM);
    rules.set_issuer(&[ISSUER]);
    rules.set_audience(&[AUDIENCE]);
    rules.set_required_spec_claims(&["iss", "aud", "sub", "exp"]);
    // By the library's own clock; ours is below.
    rules.validate_exp = false;
    let secret = DecodingKey::from_secret(&key.secret);
    let read = jsonwebtoken::decode::<Claims>(token, &secret, &rules);
    let claims = read.map_err(|_| Unfit::Forged)?.claims;
    if now.second() >= claims.exp {
        return Err(Unfit::Expired);
    }
    Ok(Holder { account: claims.acc, email: claims.sub, session: claims.sid })
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use base64::Engine as _;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64URL;
    use serde_json::{Value, json};

    const NOW: Micros = Micros(1_795_500_000_000_000);

    fn key(id: &str, byte: u8) -> Key {
        Key { id: id.to_owned(), secret: [byte; 32], created_at: NOW }
    }

    fn holder() -> Holder {
        Holder { account: "a".into(), email: "a@b.c".into(), session: "ses_1".into() }
    }

    #[test]
    fn a_token_opens_for_ten_minutes() {
        let keys = [key("k1", 1), key("k2", 2)];
        for key in &keys {
            let (token, until) = issue(key, &holder(), NOW).unwrap();
            assert_eq!(until, NOW.plus_ms(HOLDS_S * 1_000));
            assert_eq!(read(&keys, &token, NOW), Ok(holder()));
            assert_eq!(read(&keys, &token, until.plus_ms(-1)), Ok(holder()));
            assert_eq!(read(&keys, &token, until), Err(Unfit::Expired));
        }
        let (token, _) = issue(&key("k3", 1), &holder(), NOW).unwrap();
        assert_eq!(read(&keys, &token, NOW), Err(Unfit::UnknownKey));
    }

    #[test]
    fn nothing_but_our_own_signature_under_our_own_algorithm_opens() {
        let keys = [key("k1", 1)];
        let (sound, _) = issue(&keys[0], &holder(), NOW).unwrap();
        let [head, body, mark] = *sound.split('.').collect::<Vec<_>>().as_slice() else { panic!() };
        let part = |value: Value| BASE64URL.encode(value.to_string());
        let claims: Value = serde_json::from_slice(&BASE64URL.decode(body).unwrap()).unwrap();
        let with = |name: &str, value: Value| {
            let mut claims = claims.clone();
            claims[name] = value;
            claims
        };
        let secret = EncodingKey::from_secret(&keys[0].secret);
        let header = |algorithm| Header { kid: Some("k1".into()), ..Header::new(algorithm) };
        let signed = |algorithm: Algorithm, claims: &Value| {
            jsonwebtoken::encode(&header(algorithm), claims, &secret).unwrap()
        };
        assert!(read(&keys, &signed(ALGORITHM, &claims), NOW).is_ok(), "the forge works");
        let cases = [
            ("alg none", format!("{}.{body}.", part(json!({ "alg": "none", "kid": "k1" })))),
            ("alg None", format!("{}.{body}.{mark}", part(json!({ "alg": "None", "kid": "k1" })))),
            ("no signature", format!("{head}.{body}.")),
            ("two parts", format!("{head}.{body}")),
            ("another HMAC", signed(Algorithm::HS512, &claims)),
            ("what must be understood", {
                let crit = Some(vec!["exp".to_owned()]);
                let header = Header { crit, ..header(ALGORITHM) };
                jsonwebtoken::encode(&header, &claims, &secret).unwrap()
            }),
            (
                "a public key's",
                format!("{}.{body}.{mark}", part(json!({ "alg": "RS256", "kid": "k1" }))),
            ),
            ("no key's name", format!("{}.{body}.{mark}", part(json!({ "alg": "HS256" })))),
            ("other claims", format!("{head}.{}.{mark}", part(with("sub", json!("x@b.c"))))),
            ("another audience", signed(ALGORITHM, &with("aud", json!("elsewhere")))),
            ("another issuer", signed(ALGORITHM, &with("iss", json!("elsewhere")))),
            ("no end", signed(ALGORITHM, &with("exp", Value::Null))),
            ("a key in the header", {
                let head = part(
                    json!({ "alg": "HS256", "kid": "k1", "jwk": { "kty": "oct", "k": "AA" } }),
                );
                format!("{head}.{body}.{mark}")
            }),
            ("nothing", String::new()),
            ("too long", format!("{head}.{}.{mark}", "a".repeat(MAX_BYTES))),
        ];
        for (what, token) in cases {
            assert_eq!(read(&keys, &token, NOW), Err(Unfit::Forged), "{what}: {token}");
        }
    }
}
