//! Client-side digest authentication for one call: which challenges to answer, and how often.

use std::net::IpAddr;
use std::sync::Arc;

use yunling_switch_contract::Credentials;

use super::digest::{Challenge, ChallengeError, DigestInput};
use super::stack::{Message, Target};

/// The maximum number of attempts for one request: one without credentials, then for each of 401
/// and 407 one with the password and one with a fresh nonce ([`Authorizer::on_challenge`]).
pub(crate) const MAX_AUTH_ATTEMPTS: u32 = 5;

/// The sender of a challenge, which determines the header names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Challenger {
    /// 401: `WWW-Authenticate`, `Authorization`.
    Server,
    /// 407: `Proxy-Authenticate`, `Proxy-Authorization`.
    Proxy,
}

/// The reason why a challenged request is not retried. The messages have the trunk as their
/// subject, because the fault lies with the trunk or its settings.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum AuthError {
    /// The response is no 401 or 407.
    #[error("did not send a challenge")]
    NoChallenge,
    #[error("requires a password, but none is configured")]
    NoPassword,
    #[error("rejected the configured username or password")]
    Rejected,
    #[error("rejects its own nonces as stale")]
    StaleNonceLoop,
    #[error(transparent)]
    Unsupported(#[from] ChallengeError),
}

/// The authentication attempts of one request. The password is tried once, and once more if only
/// the nonce was stale.
#[derive(Debug, Clone, Default)]
pub(crate) struct AuthTries {
    server: TryState,
    proxy: TryState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum TryState {
    #[default]
    Untried,
    Once,
    WithFreshNonce,
}

#[derive(Debug)]
struct CachedChallenge {
    challenger: Challenger,
    challenge: Challenge,
    /// The number of requests that have used this nonce.
    nonce_count: u32,
}

/// Caches the challenges of one call, so that later requests carry credentials pre-emptively (RFC
/// 3261 §22.3).
///
/// A password digest must not reach an unknown peer that chose the nonce: check
/// [`Authorizer::is_foreign_challenge`] before calling [`Authorizer::on_challenge`].
#[derive(Debug)]
pub(crate) struct Authorizer {
    credentials: Option<Credentials>,
    /// The trunk's own addresses.
    servers: Arc<[IpAddr]>,
    cnonce: String,
    challenges: Vec<CachedChallenge>,
}

impl Authorizer {
    /// `servers` are the addresses of the trunk that the credentials belong to.
    pub(crate) fn new(
        credentials: Option<Credentials>,
        servers: Arc<[IpAddr]>,
        cnonce: String,
    ) -> Self {
        Self { credentials, servers, cnonce, challenges: Vec::new() }
    }

    /// Replaces the trunk's addresses after its name was resolved.
    pub(crate) fn set_servers(&mut self, servers: Arc<[IpAddr]>) {
        self.servers = servers;
    }

    /// Whether a response is a challenge from outside the trunk, whose sender could choose a nonce
    /// to crack the password. Any of the trunk's servers may challenge, because another one may
    /// take over within a dialog. Ports are not compared, because carriers respond from other ports
    /// than they listen on.
    pub(crate) fn is_foreign_challenge(&self, status: u16, source: Target) -> bool {
        matches!(status, 401 | 407) && self.has_password() && !self.is_server(source.address.ip())
    }

    /// Whether an address belongs to the trunk.
    pub(crate) fn is_server(&self, ip: IpAddr) -> bool {
        self.servers.contains(&ip.to_canonical())
    }

    pub(crate) fn has_password(&self) -> bool {
        self.credentials.is_some()
    }

    /// Processes a request's final response. `tries` belongs to that request. On `Ok`, resend the
    /// request with [`Authorizer::headers`].
    ///
    /// # Errors
    /// Returns [`AuthError`] if a retry would be useless.
    pub(crate) fn on_challenge(
        &mut self,
        tries: &mut AuthTries,
        response: &Message,
        status: u16,
    ) -> Result<(), AuthError> {
        let (challenger, header, tried) = match status {
            401 => (Challenger::Server, "WWW-Authenticate", &mut tries.server),
            407 => (Challenger::Proxy, "Proxy-Authenticate", &mut tries.proxy),
            _ => return Err(AuthError::NoChallenge),
        };
        if self.credentials.is_none() {
            return Err(AuthError::NoPassword);
        }
        let challenge = Challenge::strongest(response.headers(header))?;
        let previous = self.challenges.iter().position(|cached| cached.challenger == challenger);
        // A repeated nonce means that the digest was wrong, even if the challenge claims `stale`.
        let is_same_nonce = previous
            .is_some_and(|index| self.challenges[index].challenge.nonce() == challenge.nonce());
        *tried = match *tried {
            TryState::Untried => TryState::Once,
            TryState::Once if challenge.stale && !is_same_nonce => TryState::WithFreshNonce,
            TryState::Once => return Err(AuthError::Rejected),
            TryState::WithFreshNonce if challenge.stale => return Err(AuthError::StaleNonceLoop),
            TryState::WithFreshNonce => return Err(AuthError::Rejected),
        };
        match previous {
            // Continue the count: the same nonce with the same count looks like a replay (RFC 7616
            // §3.4).
            Some(index) if is_same_nonce => self.challenges[index].challenge = challenge,
            Some(index) => {
                self.challenges[index] = CachedChallenge { challenger, challenge, nonce_count: 0 }
            }
            None => self.challenges.push(CachedChallenge { challenger, challenge, nonce_count: 0 }),
        }
        Ok(())
    }

    /// Returns the authorization headers for a request, and increments the nonce counts.
    pub(crate) fn headers(&mut self, method: &str, uri: &str) -> Vec<(&'static str, String)> {
        let Some(credentials) = &self.credentials else { return Vec::new() };
        let cnonce = &self.cnonce;
        self.challenges
            .iter_mut()
            .map(|cached| {
                cached.nonce_count += 1;
                let digest_input =
                    DigestInput { method, uri, nonce_count: cached.nonce_count, cnonce };
                let name = match cached.challenger {
                    Challenger::Server => "Authorization",
                    Challenger::Proxy => "Proxy-Authorization",
                };
                (name, cached.challenge.authorization(credentials, digest_input))
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn challenge_response(status: u16, challenge: &str) -> Message {
        let header = if status == 401 { "WWW-Authenticate" } else { "Proxy-Authenticate" };
        Message::parse(&format!(
            "SIP/2.0 {status} x\r\nVia: SIP/2.0/UDP h;branch=z\r\nFrom: <sip:a>;tag=1\r\n\
             To: <sip:b>;tag=2\r\nCall-ID: c\r\nCSeq: 1 INVITE\r\n{header}: {challenge}\r\n\r\n"
        ))
    }

    fn authorizer() -> Authorizer {
        let credentials = Credentials { username: "u".into(), password: "p".into() };
        Authorizer::new(Some(credentials), Arc::default(), "c".into())
    }

    /// Each row lists one request's challenges and the expected results.
    #[test]
    fn a_password_is_tried_once_and_a_stale_nonce_once_more() {
        let first = "Digest realm=\"r\", nonce=\"1\", qop=\"auth\"";
        let other = "Digest realm=\"r\", nonce=\"2\", qop=\"auth\"";
        let stale = "Digest realm=\"r\", nonce=\"3\", qop=\"auth\", stale=true";
        let stale_again = "Digest realm=\"r\", nonce=\"4\", qop=\"auth\", stale=true";
        let falsely_stale = "Digest realm=\"r\", nonce=\"1\", qop=\"auth\", stale=true";
        let rows: [&[(&str, Result<(), AuthError>)]; 5] = [
            &[(first, Ok(())), (first, Err(AuthError::Rejected))],
            &[(first, Ok(())), (other, Err(AuthError::Rejected))],
            &[(first, Ok(())), (falsely_stale, Err(AuthError::Rejected))],
            &[(first, Ok(())), (stale, Ok(())), (stale_again, Err(AuthError::StaleNonceLoop))],
            &[(first, Ok(())), (stale, Ok(())), (other, Err(AuthError::Rejected))],
        ];
        let mut auth = authorizer();
        for row in rows {
            // Each request has its own attempts, even within one call.
            let mut tries = AuthTries::default();
            for (challenge, expected) in row {
                let result =
                    auth.on_challenge(&mut tries, &challenge_response(401, challenge), 401);
                assert_eq!(result, *expected, "{challenge}");
            }
        }
    }

    #[test]
    fn a_proxy_and_a_server_may_both_challenge() {
        let (mut auth, mut tries) = (authorizer(), AuthTries::default());
        let proxy = challenge_response(407, "Digest realm=\"p\", nonce=\"1\", qop=auth");
        assert!(auth.on_challenge(&mut tries, &proxy, 407).is_ok());
        let server = challenge_response(401, "Digest realm=\"s\", nonce=\"2\", qop=auth");
        assert!(auth.on_challenge(&mut tries, &server, 401).is_ok());
        let headers = auth.headers("INVITE", "sip:x");
        assert_eq!(
            headers.iter().map(|(name, _)| *name).collect::<Vec<_>>(),
            ["Proxy-Authorization", "Authorization"]
        );
        assert!(headers[0].1.contains("nc=00000001"));
        assert!(auth.headers("BYE", "sip:x")[0].1.contains("nc=00000002"));
        // A new challenge with the same nonce continues the count.
        assert!(auth.on_challenge(&mut AuthTries::default(), &server, 401).is_ok());
        assert!(auth.headers("BYE", "sip:x")[1].1.contains("nc=00000003"));
    }

    /// A proxy and a server each challenge as often as they can.
    #[test]
    fn a_request_is_sent_at_most_max_auth_attempts_times() {
        let (mut auth, mut tries) = (authorizer(), AuthTries::default());
        let mut attempts = 1;
        for (status, realm) in [(407, "p"), (401, "s")] {
            for nonce in 0..9 {
                let challenge = format!("Digest realm=\"{realm}\", nonce=\"{nonce}\", stale=true");
                let result =
                    auth.on_challenge(&mut tries, &challenge_response(status, &challenge), status);
                attempts += u32::from(result.is_ok());
            }
        }
        assert_eq!(attempts, MAX_AUTH_ATTEMPTS);
    }

    #[test]
    fn errors_describe_the_problem() {
        let fresh = "Digest realm=\"r\", nonce=\"1\"";
        let rows = [
            (None, 401, fresh, "requires a password, but none is configured"),
            (Some(()), 403, fresh, "did not send a challenge"),
            (Some(()), 401, "Basic realm=\"r\"", "sent no valid digest challenge"),
            (
                Some(()),
                407,
                "Digest realm=\"r\", nonce=\"1\", algorithm=SHA-512-256",
                "requires the digest algorithm SHA-512-256; only MD5 and SHA-256 are supported",
            ),
            (
                Some(()),
                401,
                "Digest realm=\"r\", nonce=\"1\", qop=\"auth-int\"",
                "requires the digest qop auth-int; only auth is supported",
            ),
        ];
        for (password, status, challenge, expected) in rows {
            let mut auth = match password {
                Some(()) => authorizer(),
                None => Authorizer::new(None, Arc::default(), String::new()),
            };
            let response = challenge_response(status, challenge);
            let error = auth.on_challenge(&mut AuthTries::default(), &response, status).err();
            assert_eq!(error.map(|r| r.to_string()).as_deref(), Some(expected), "{challenge}");
        }
    }
}
