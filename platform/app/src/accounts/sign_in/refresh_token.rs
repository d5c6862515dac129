//! Refresh tokens. Each is good for one refresh; the next is *derived* from it under a key of ours, so
//! that two tabs that refresh at the same moment, and a browser that never got the answer, are all
//! given the same next one. An older token that comes back later was copied: the session ends
//! (RFC 9700 §4.14.2). The mark tells such a token from a made-up one, which ends nobody's session.

use crate::App;
use crate::ports::Random;
use crate::secrets::Plain;
use aws_lc_rs::hmac;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64URL;
use yunling_domain::Micros;
use yunling_store::sessions::Session;

/// What every refresh token begins with, so that people and secret scanners know one.
const PREFIX: &str = "ylr_";
const PURPOSE: &str = "refresh tokens";
/// How long a token is taken after the next one was given out.
const GRACE_MS: i64 = 30_000;
/// Ours have some hundred and thirty characters.
const MAX_BYTES: usize = 256;

/// What stands in a token.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct RefreshToken {
    /// The session that it goes on with.
    pub(super) session: String,
    secret: String,
}

/// What a token is to its session.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Standing {
    /// The one in force.
    InForce,
    /// The one before, replaced a moment ago.
    JustReplaced,
    /// One that was replaced long ago: somebody has a copy.
    Copied,
}

pub(super) fn key(app: &App) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, &app.keyring().derive(PURPOSE))
}

impl RefreshToken {
    /// A session's first.
    pub(super) fn first(session: &str, random: &dyn Random) -> Self {
        let mut secret = [0; 32];
        random.fill(&mut secret);
        Self { session: session.to_owned(), secret: BASE64URL.encode(secret) }
    }

    /// The one that this one buys.
    pub(super) fn next(&self, key: &hmac::Key) -> Self {
        Self { session: self.session.clone(), secret: self.mark(key, "next") }
    }

    /// As the browser keeps it.
    pub(super) fn text(&self, key: &hmac::Key) -> Plain {
        let Self { session, secret } = self;
        Plain::new(format!("{PREFIX}{session}.{secret}.{}", self.mark(key, "mark")))
    }

    /// Reads what a browser shows; nothing where we never made it.
    pub(super) fn read(text: &Plain, key: &hmac::Key) -> Option<Self> {
        let text = text.expose();
        let parts = text.strip_prefix(PREFIX)?.split('.').collect::<Vec<_>>();
        let [session, secret, mark] = *parts.as_slice() else { return None };
        if text.len() > MAX_BYTES {
            return None;
        }
        let token = Self { session: session.to_owned(), secret: secret.to_owned() };
        // In constant time.
        hmac::verify(key, &token.signed("mark"), &BASE64URL.decode(mark).ok()?).ok()?;
        Some(token)
    }

    fn mark(&self, key: &hmac::Key, purpose: &str) -> String {
        BASE64URL.encode(hmac::sign(key, &self.signed(purpose)))
    }

    fn signed(&self, purpose: &str) -> Vec<u8> {
        format!("{purpose}\n{}\n{}", self.session, self.secret).into_bytes()
    }
}

/// What the token with one of these hashes is to the session.
pub(super) fn standing(session: &Session, hashes: &[String], now: Micros) -> Standing {
    let is = |stored: &String| hashes.contains(stored);
    if is(&session.token_hash) {
        Standing::InForce
    } else if session.previous_hash.as_ref().is_some_and(is)
        && now < session.refreshed_at.plus_ms(GRACE_MS)
    {
        Standing::JustReplaced
    } else {
        Standing::Copied
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::fakes::CountingRandom;

    #[test]
    fn only_what_we_made_is_read_and_it_buys_one_next() {
        let (random, ours) = (CountingRandom::default(), hmac::Key::new(hmac::HMAC_SHA256, b"1"));
        let theirs = hmac::Key::new(hmac::HMAC_SHA256, b"2");
        let first = RefreshToken::first("ses_1", &random);
        let text = first.text(&ours);
        assert_eq!(RefreshToken::read(&text, &ours).unwrap(), first);
        assert_eq!(first.next(&ours), first.next(&ours));
        assert_ne!(first.next(&ours), first.next(&theirs), "nobody else can derive it");
        let other = text.expose().replace("ses_1", "ses_2");
        let cut = &text.expose()[..text.expose().len() - 2];
        let long = format!("{}{}", text.expose(), "A".repeat(MAX_BYTES));
        for forged in [other.as_str(), cut, &long, "", PREFIX, "ylr_a.b.c"] {
            assert_eq!(RefreshToken::read(&Plain::new(forged), &ours), None, "{forged}");
        }
        assert_eq!(RefreshToken::read(&text, &theirs), None);
    }

    #[test]
    fn a_replaced_token_is_taken_for_a_moment_and_then_a_copy() {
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
            ("now", 0, Standing::InForce),
            ("now", GRACE_MS * 100, Standing::InForce),
            ("before", 0, Standing::JustReplaced),
            ("before", GRACE_MS - 1, Standing::JustReplaced),
            ("before", GRACE_MS, Standing::Copied),
            ("long ago", 0, Standing::Copied),
        ];
        for (hash, later_ms, expected) in cases {
            let hashes = ["under another key".to_owned(), hash.to_owned()];
            let found = standing(&session, &hashes, at.plus_ms(later_ms));
            assert_eq!(found, expected, "{hash} after {later_ms} ms");
        }
    }
}
