//! Single-use refresh tokens. The next token is *derived* from the current one with a server key,
//! so that two tabs that refresh at once, or a browser that missed the response, all get the same
//! one. An older token that is presented later must have been copied, and ends the session (RFC
//! 9700 §4.14.2). The signature distinguishes such a token from a forged one, which ends no
//! session.

use aws_lc_rs::hmac;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64URL;
use yunling_domain::Micros;
use yunling_store::accounts::sessions::Session;

use crate::App;
use crate::ports::Random;
use crate::secrets::PlainSecret;

/// Lets people and secret scanners recognise a refresh token.
const PREFIX: &str = "ylr_";
/// Separates a token's signature from the HMAC that derives the next token. Changing the value
/// would invalidate every issued token.
const SIGNATURE_PURPOSE: &str = "mark";
const KEY_PURPOSE: &str = "refresh tokens";
/// How long a token is still accepted after it was replaced.
const GRACE_MS: i64 = 30_000;
/// Issued tokens are about 130 characters long.
const MAX_BYTES: usize = 256;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct RefreshToken {
    /// The session ID.
    pub(super) session: String,
    secret: String,
}

/// A token's status within its session.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TokenStatus {
    Current,
    /// The previous token, within the grace period.
    JustReplaced,
    /// An older token, which must have been copied.
    Reused,
}

pub(super) fn key(app: &App) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, &app.keyring().derive(KEY_PURPOSE))
}

impl RefreshToken {
    /// Creates a session's first token.
    pub(super) fn first(session: &str, random: &dyn Random) -> Self {
        let mut secret = [0; 32];
        random.fill(&mut secret);
        Self { session: session.to_owned(), secret: BASE64URL.encode(secret) }
    }

    /// Derives the next token.
    pub(super) fn next(&self, key: &hmac::Key) -> Self {
        Self { session: self.session.clone(), secret: self.sign(key, "next") }
    }

    /// Returns the signed text that the browser stores.
    pub(super) fn encode(&self, key: &hmac::Key) -> PlainSecret {
        let Self { session, secret } = self;
        PlainSecret::new(format!(
            "{PREFIX}{session}.{secret}.{}",
            self.sign(key, SIGNATURE_PURPOSE)
        ))
    }

    /// Parses a token. Returns `None` unless its signature is valid.
    pub(super) fn verify(text: &PlainSecret, key: &hmac::Key) -> Option<Self> {
        let text = text.expose();
        let parts = text.strip_prefix(PREFIX)?.split('.').collect::<Vec<_>>();
        let [session, secret, signature] = *parts.as_slice() else { return None };
        if text.len() > MAX_BYTES {
            return None;
        }
        let token = Self { session: session.to_owned(), secret: secret.to_owned() };
        // In constant time.
        hmac::verify(
            key,
            &token.signing_input(SIGNATURE_PURPOSE),
            &BASE64URL.decode(signature).ok()?,
        )
        .ok()?;
        Some(token)
    }

    fn sign(&self, key: &hmac::Key, purpose: &str) -> String {
        BASE64URL.encode(hmac::sign(key, &self.signing_input(purpose)))
    }

    fn signing_input(&self, purpose: &str) -> Vec<u8> {
        format!("{purpose}\n{}\n{}", self.session, self.secret).into_bytes()
    }
}

/// Returns the status of the token that has one of these hashes.
pub(super) fn token_status(session: &Session, hashes: &[String], now: Micros) -> TokenStatus {
    let matches = |stored: &String| hashes.contains(stored);
    if matches(&session.token_hash) {
        TokenStatus::Current
    } else if session.previous_hash.as_ref().is_some_and(matches)
        && now < session.refreshed_at.plus_ms(GRACE_MS)
    {
        TokenStatus::JustReplaced
    } else {
        TokenStatus::Reused
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::testing::fakes::CountingRandom;

    #[test]
    fn verifies_only_our_tokens_and_derives_one_successor() {
        let (random, ours) = (CountingRandom::default(), hmac::Key::new(hmac::HMAC_SHA256, b"1"));
        let theirs = hmac::Key::new(hmac::HMAC_SHA256, b"2");
        let first = RefreshToken::first("ses_1", &random);
        let text = first.encode(&ours);
        assert_eq!(RefreshToken::verify(&text, &ours).unwrap(), first);
        assert_eq!(first.next(&ours), first.next(&ours));
        assert_ne!(first.next(&ours), first.next(&theirs), "the next token depends on the key");
        let other = text.expose().replace("ses_1", "ses_2");
        let truncated = &text.expose()[..text.expose().len() - 2];
        let long = format!("{}{}", text.expose(), "A".repeat(MAX_BYTES));
        for forged in [other.as_str(), truncated, &long, "", PREFIX, "ylr_a.b.c"] {
            assert_eq!(RefreshToken::verify(&PlainSecret::new(forged), &ours), None, "{forged}");
        }
        assert_eq!(RefreshToken::verify(&text, &theirs), None);
    }

    #[test]
    fn a_replaced_token_counts_as_reused_after_the_grace_period() {
        let at = Micros(1_000_000_000);
        let session = Session {
            id: "s".into(),
            account: yunling_domain::AccountId::new("a"),
            email: "e".into(),
            token_hash: "now".into(),
            previous_hash: Some("before".into()),
            created_at: at,
            refreshed_at: at,
            expires_at: at,
            ended_at: None,
            address: String::new(),
            user_agent: String::new(),
        };
        let cases = [
            ("now", 0, TokenStatus::Current),
            ("now", GRACE_MS * 100, TokenStatus::Current),
            ("before", 0, TokenStatus::JustReplaced),
            ("before", GRACE_MS - 1, TokenStatus::JustReplaced),
            ("before", GRACE_MS, TokenStatus::Reused),
            ("long ago", 0, TokenStatus::Reused),
        ];
        for (hash, later_ms, expected) in cases {
            let hashes = ["signed with another key".to_owned(), hash.to_owned()];
            let status = token_status(&session, &hashes, at.plus_ms(later_ms));
            assert_eq!(status, expected, "{hash} after {later_ms} ms");
        }
    }
}
