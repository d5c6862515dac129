//! Access tokens: JWTs (RFC 7519) that always use HMAC-SHA-256, whatever their header claims (RFC
//! 8725 §3.1). Keys and the time are passed in.

use jsonwebtoken::{Algorithm, DecodingKey, EncodingKey, Header, Validation};
use serde::{Deserialize, Serialize};
use yunling_domain::Micros;

use super::signing_keys::AccessTokenKey;

/// A token's lifetime.
pub(super) const TTL_S: i64 = 600;
const ALGORITHM: Algorithm = Algorithm::HS256;
const ISSUER: &str = "yunling";
const AUDIENCE: &str = "yunling-api";
/// Issued tokens are about 500 characters long.
const MAX_BYTES: usize = 2_048;

/// The user and session that a token belongs to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct TokenHolder {
    /// Empty for platform operators.
    pub(super) account: String,
    pub(super) email: String,
    pub(super) session: String,
}

#[derive(Serialize, Deserialize)]
struct Claims {
    iss: String,
    aud: String,
    /// The user's email address.
    sub: String,
    /// The user's account.
    acc: String,
    /// The session ID.
    sid: String,
    /// Unix time, like `exp`.
    iat: i64,
    exp: i64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TokenError {
    /// The token's key ID is not among the given keys.
    UnknownKey,
    /// The token is malformed or was not issued by this platform.
    Invalid,
    Expired,
}

/// Returns a token for this session, and its expiry time.
pub(super) fn issue(
    key: &AccessTokenKey,
    holder: &TokenHolder,
    now: Micros,
) -> Result<(String, Micros), jsonwebtoken::errors::Error> {
    let expires_s = now.second().saturating_add(TTL_S);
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

/// Verifies a token and returns its holder.
pub(super) fn verify(
    keys: &[AccessTokenKey],
    token: &str,
    now: Micros,
) -> Result<TokenHolder, TokenError> {
    if token.len() > MAX_BYTES {
        return Err(TokenError::Invalid);
    }
    let header = jsonwebtoken::decode_header(token).map_err(|_| TokenError::Invalid)?;
    // Rejects critical extensions (RFC 7515 §4.1.11), since none is supported.
    let key_id = header.kid.filter(|_| header.crit.is_none()).ok_or(TokenError::Invalid)?;
    let key = keys.iter().find(|key| key.id == key_id).ok_or(TokenError::UnknownKey)?;
    let mut validation = Validation::new(ALGORITHM);
    validation.set_issuer(&[ISSUER]);
    validation.set_audience(&[AUDIENCE]);
    validation.set_required_spec_claims(&["iss", "aud", "sub", "exp"]);
    // The library would use the system clock; expiry is checked below with `now`.
    validation.validate_exp = false;
    let secret = DecodingKey::from_secret(&key.secret);
    let decoded = jsonwebtoken::decode::<Claims>(token, &secret, &validation);
    let claims = decoded.map_err(|_| TokenError::Invalid)?.claims;
    if now.second() >= claims.exp {
        return Err(TokenError::Expired);
    }
    Ok(TokenHolder { account: claims.acc, email: claims.sub, session: claims.sid })
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use base64::Engine as _;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64URL;
    use serde_json::{Value, json};

    use super::*;

    const NOW: Micros = Micros(1_795_500_000_000_000);

    fn key(id: &str, byte: u8) -> AccessTokenKey {
        AccessTokenKey { id: id.to_owned(), secret: [byte; 32], created_at: NOW }
    }

    fn holder() -> TokenHolder {
        TokenHolder { account: "a".into(), email: "a@b.c".into(), session: "ses_1".into() }
    }

    #[test]
    fn a_token_is_valid_for_ten_minutes() {
        let keys = [key("k1", 1), key("k2", 2)];
        for key in &keys {
            let (token, expires_at) = issue(key, &holder(), NOW).unwrap();
            assert_eq!(expires_at, NOW.plus_ms(TTL_S * 1_000));
            assert_eq!(verify(&keys, &token, NOW), Ok(holder()));
            assert_eq!(verify(&keys, &token, expires_at.plus_ms(-1)), Ok(holder()));
            assert_eq!(verify(&keys, &token, expires_at), Err(TokenError::Expired));
        }
        let (token, _) = issue(&key("k3", 1), &holder(), NOW).unwrap();
        assert_eq!(verify(&keys, &token, NOW), Err(TokenError::UnknownKey));
    }

    #[test]
    fn accepts_only_our_signature_and_algorithm() {
        let keys = [key("k1", 1)];
        let (valid, _) = issue(&keys[0], &holder(), NOW).unwrap();
        let [head, body, signature] = *valid.split('.').collect::<Vec<_>>().as_slice() else {
            panic!()
        };
        let encode_part = |value: Value| BASE64URL.encode(value.to_string());
        let claims: Value = serde_json::from_slice(&BASE64URL.decode(body).unwrap()).unwrap();
        let with_claim = |name: &str, value: Value| {
            let mut claims = claims.clone();
            claims[name] = value;
            claims
        };
        let secret = EncodingKey::from_secret(&keys[0].secret);
        let header = |algorithm| Header { kid: Some("k1".into()), ..Header::new(algorithm) };
        let signed = |algorithm: Algorithm, claims: &Value| {
            jsonwebtoken::encode(&header(algorithm), claims, &secret).unwrap()
        };
        assert!(
            verify(&keys, &signed(ALGORITHM, &claims), NOW).is_ok(),
            "the test's signer makes valid tokens"
        );
        let cases = [
            ("alg none", format!("{}.{body}.", encode_part(json!({ "alg": "none", "kid": "k1" })))),
            (
                "alg None",
                format!(
                    "{}.{body}.{signature}",
                    encode_part(json!({ "alg": "None", "kid": "k1" }))
                ),
            ),
            ("no signature", format!("{head}.{body}.")),
            ("two parts", format!("{head}.{body}")),
            ("another HMAC", signed(Algorithm::HS512, &claims)),
            ("crit header", {
                let crit = Some(vec!["exp".to_owned()]);
                let header = Header { crit, ..header(ALGORITHM) };
                jsonwebtoken::encode(&header, &claims, &secret).unwrap()
            }),
            (
                "public-key algorithm",
                format!(
                    "{}.{body}.{signature}",
                    encode_part(json!({ "alg": "RS256", "kid": "k1" }))
                ),
            ),
            (
                "missing kid",
                format!("{}.{body}.{signature}", encode_part(json!({ "alg": "HS256" }))),
            ),
            (
                "other claims",
                format!("{head}.{}.{signature}", encode_part(with_claim("sub", json!("x@b.c")))),
            ),
            ("another audience", signed(ALGORITHM, &with_claim("aud", json!("elsewhere")))),
            ("another issuer", signed(ALGORITHM, &with_claim("iss", json!("elsewhere")))),
            ("missing exp", signed(ALGORITHM, &with_claim("exp", Value::Null))),
            ("a key in the header", {
                let head = encode_part(
                    json!({ "alg": "HS256", "kid": "k1", "jwk": { "kty": "oct", "k": "AA" } }),
                );
                format!("{head}.{body}.{signature}")
            }),
            ("nothing", String::new()),
            ("too long", format!("{head}.{}.{signature}", "a".repeat(MAX_BYTES))),
        ];
        for (case, token) in cases {
            assert_eq!(verify(&keys, &token, NOW), Err(TokenError::Invalid), "{case}: {token}");
        }
    }
}
