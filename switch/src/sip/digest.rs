//! Digest authentication, client and server (RFC 7616, RFC 8760, RFC 3261 §22.4). Pure: the client
//! nonce is an argument.
//!
//! Implemented here because `rsipstack` rejects the registered name `SHA-256` and formats `nc`
//! wrongly.

use std::fmt::Write as _;

use aws_lc_rs::constant_time::verify_slices_are_equal;
use aws_lc_rs::digest::{SHA256, digest};
use md5::{Digest as _, Md5};
use yunling_switch_contract::Credentials;

use super::fields::params::split_unquoted;

/// Hash algorithms, weakest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Hash {
    Md5,
    Sha256,
}

impl Hash {
    fn hex(self, text: &str) -> String {
        match self {
            Self::Md5 => hex::encode(Md5::digest(text.as_bytes())),
            Self::Sha256 => hex::encode(digest(&SHA256, text.as_bytes())),
        }
    }
}

/// The reason why a challenge cannot be answered. The messages have its sender as their subject.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ChallengeError {
    /// The scheme is not Digest, or the realm or nonce is missing.
    #[error("sent no valid digest challenge")]
    Malformed,
    /// An unsupported algorithm.
    #[error("requires the digest algorithm {0}; only MD5 and SHA-256 are supported")]
    Algorithm(String),
    /// A `qop` without `auth`.
    #[error("requires the digest qop {0}; only auth is supported")]
    Qop(String),
}

/// A supported challenge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Challenge {
    realm: String,
    nonce: String,
    opaque: Option<String>,
    /// Echoed as the server wrote it. `None` means MD5.
    algorithm: Option<String>,
    hash: Hash,
    is_session_variant: bool,
    qop_auth: bool,
    /// The nonce was valid but has expired, so the same password may be tried again.
    pub stale: bool,
}

/// The inputs of a digest besides the challenge and the credentials.
#[derive(Debug, Clone, Copy)]
pub(crate) struct DigestInput<'a> {
    pub method: &'a str,
    /// The Request-URI.
    pub uri: &'a str,
    /// The number of uses of this nonce, starting at 1.
    pub nonce_count: u32,
    /// The client nonce.
    pub cnonce: &'a str,
}

impl Challenge {
    /// Returns the strongest supported challenge. `values` are the WWW-Authenticate or
    /// Proxy-Authenticate headers of one response. Ties go to the first, which is the server's
    /// preference (RFC 7616 §3.7).
    ///
    /// # Errors
    /// If none is supported, returns the [`ChallengeError`] of the last digest challenge.
    pub(crate) fn strongest<'a>(
        values: impl Iterator<Item = &'a str>,
    ) -> Result<Self, ChallengeError> {
        let mut best: Result<Self, ChallengeError> = Err(ChallengeError::Malformed);
        for challenge in values.map(Self::parse) {
            match (&best, &challenge) {
                (Ok(best_so_far), Ok(other)) if other.hash <= best_so_far.hash => {}
                (Ok(_), Err(_)) | (Err(_), Err(ChallengeError::Malformed)) => {}
                _ => best = challenge,
            }
        }
        best
    }

    pub(crate) fn nonce(&self) -> &str {
        &self.nonce
    }

    /// Parses one header. Any value may be quoted or unquoted.
    fn parse(value: &str) -> Result<Self, ChallengeError> {
        let (scheme, rest) =
            value.trim().split_once([' ', '\t']).ok_or(ChallengeError::Malformed)?;
        if !scheme.eq_ignore_ascii_case("Digest") {
            return Err(ChallengeError::Malformed);
        }
        let (mut realm, mut nonce, mut opaque, mut algorithm, mut qop) =
            (None, None, None, None, None);
        let mut stale = false;
        for piece in split_unquoted(rest, b',') {
            let Some((name, value)) = piece.split_once('=') else { continue };
            let value = unescape(value.trim());
            match name.trim().to_ascii_lowercase().as_str() {
                "realm" => realm = Some(value),
                "nonce" => nonce = Some(value),
                "opaque" => opaque = Some(value),
                "algorithm" => algorithm = Some(value),
                "qop" => qop = Some(value),
                "stale" => stale = value.eq_ignore_ascii_case("true"),
                _ => {}
            }
        }
        let (hash, is_session_variant) =
            match algorithm.as_deref().map(str::to_ascii_lowercase).as_deref() {
                None | Some("md5") => (Hash::Md5, false),
                Some("md5-sess") => (Hash::Md5, true),
                Some("sha-256") => (Hash::Sha256, false),
                Some("sha-256-sess") => (Hash::Sha256, true),
                Some(_) => return Err(ChallengeError::Algorithm(algorithm.unwrap_or_default())),
            };
        let offers_auth =
            |list: &str| list.split(',').any(|q| q.trim().eq_ignore_ascii_case("auth"));
        let qop_auth = match qop {
            None => false,
            Some(list) if offers_auth(&list) => true,
            Some(list) => return Err(ChallengeError::Qop(list)),
        };
        Ok(Self {
            realm: realm.ok_or(ChallengeError::Malformed)?,
            nonce: nonce.ok_or(ChallengeError::Malformed)?,
            opaque,
            algorithm,
            hash,
            is_session_variant,
            qop_auth,
            stale,
        })
    }

    fn response(&self, credentials: &Credentials, input: DigestInput<'_>) -> String {
        let DigestInput { method, uri, nonce_count, cnonce } = input;
        let hash = |text: &str| self.hash.hex(text);
        let mut a1 =
            hash(&format!("{}:{}:{}", credentials.username, self.realm, credentials.password));
        if self.is_session_variant {
            a1 = hash(&format!("{a1}:{}:{cnonce}", self.nonce));
        }
        let a2 = hash(&format!("{method}:{uri}"));
        let nonce = &self.nonce;
        if self.qop_auth {
            hash(&format!("{a1}:{nonce}:{nonce_count:08x}:{cnonce}:auth:{a2}"))
        } else {
            hash(&format!("{a1}:{nonce}:{a2}"))
        }
    }

    /// Returns the value of the Authorization or Proxy-Authorization header.
    pub(crate) fn authorization(
        &self,
        credentials: &Credentials,
        input: DigestInput<'_>,
    ) -> String {
        let DigestInput { uri, nonce_count, cnonce, .. } = input;
        let (nonce, response) = (&self.nonce, self.response(credentials, input));
        let mut value = String::with_capacity(320);
        value.push_str("Digest username=");
        push_quoted(&mut value, &credentials.username);
        for (name, text) in [("realm", &self.realm), ("nonce", nonce)] {
            let _infallible = write!(value, ", {name}=");
            push_quoted(&mut value, text);
        }
        value.push_str(", uri=");
        push_quoted(&mut value, uri);
        let _infallible = write!(value, ", response=\"{response}\"");
        if let Some(algorithm) = &self.algorithm {
            let _infallible = write!(value, ", algorithm={algorithm}");
        }
        if let Some(opaque) = &self.opaque {
            value.push_str(", opaque=");
            push_quoted(&mut value, opaque);
        }
        if self.qop_auth {
            let _infallible = write!(value, ", qop=auth, nc={nonce_count:08x}");
        }
        if self.qop_auth || self.is_session_variant {
            let _infallible = write!(value, ", cnonce=\"{cnonce}\"");
        }
        value
    }
}

/// A client's Authorization header.
#[derive(Debug)]
pub(crate) struct Authorization {
    /// The challenge, as the client echoes it.
    challenge: Challenge,
    pub username: String,
    /// 0 without `qop`, because the response then does not cover it.
    pub nonce_count: u32,
    uri: String,
    cnonce: String,
    response: String,
}

impl Authorization {
    pub(crate) fn parse(value: &str) -> Option<Self> {
        let challenge = Challenge::parse(value).ok()?;
        let (_, fields) = value.trim().split_once([' ', '\t'])?;
        let field = |field_name: &str| {
            let mut fields = split_unquoted(fields, b',').filter_map(|field| field.split_once('='));
            let (_, value) =
                fields.find(|(name, _)| name.trim().eq_ignore_ascii_case(field_name))?;
            Some(unescape(value.trim()))
        };
        Some(Self {
            username: field("username")?,
            nonce_count: if challenge.qop_auth {
                u32::from_str_radix(&field("nc")?, 16).ok()?
            } else {
                0
            },
            uri: field("uri")?,
            cnonce: field("cnonce").unwrap_or_default(),
            response: field("response")?.to_ascii_lowercase(),
            challenge,
        })
    }

    pub(crate) fn nonce(&self) -> &str {
        self.challenge.nonce()
    }

    /// Whether the header answers a challenge with this realm and algorithm.
    pub(crate) fn is_for(&self, realm: &str, sha256: bool) -> bool {
        self.challenge.realm == realm && (self.challenge.hash == Hash::Sha256) == sha256
    }

    /// Whether the client used this password. The comparison takes constant time.
    pub(crate) fn verify(&self, method: &str, password: &str) -> bool {
        let credentials =
            Credentials { username: self.username.clone(), password: password.to_owned() };
        let input = DigestInput {
            method,
            uri: &self.uri,
            nonce_count: self.nonce_count,
            cnonce: &self.cnonce,
        };
        let expected = self.challenge.response(&credentials, input);
        verify_slices_are_equal(expected.as_bytes(), self.response.as_bytes()).is_ok()
    }
}

/// Removes the quotes and escapes of a quoted string. Returns a token unchanged.
fn unescape(value: &str) -> String {
    let Some(inner) = value.strip_prefix('"') else { return value.to_owned() };
    let inner = inner.strip_suffix('"').unwrap_or(inner);
    let mut text = String::with_capacity(inner.len());
    let mut chars = inner.chars();
    while let Some(c) = chars.next() {
        text.extend(if c == '\\' { chars.next() } else { Some(c) });
    }
    text
}

fn push_quoted(out: &mut String, text: &str) {
    out.push('"');
    for c in text.chars() {
        if matches!(c, '"' | '\\') {
            out.push('\\');
        }
        out.push(c);
    }
    out.push('"');
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn mufasa() -> Credentials {
        Credentials { username: "Mufasa".into(), password: "Circle of Life".into() }
    }

    /// The vectors of RFC 7616 §3.9.1: one request with both hashes.
    #[test]
    fn matches_rfc_7616_vectors() {
        let nonce = "7ypf/xlj9XXwfDPEoM4URrv/xwf94BcCAzFZH4GiTo0v";
        let input = DigestInput {
            method: "GET",
            uri: "/dir/index.html",
            nonce_count: 1,
            cnonce: "f2/wE4q74E6zIJEtWaHKaf5wv/H5QzzpXusqGemxURZJ",
        };
        let rows = [
            ("MD5", "8ca523f5e9506fed4657c9700eebdbec"),
            ("SHA-256", "753927fa0e85d155564e2e272a28d1802ca10daf4496794697cf8db5856cb6c1"),
        ];
        for (algorithm, response) in rows {
            let header = format!(
                "Digest realm=\"http-auth@example.org\", qop=\"auth, auth-int\", \
                 algorithm={algorithm}, nonce=\"{nonce}\", opaque=\"FQhe/qaU925kfnzjCev0ciny7QMkPqMAFRtzCUYo5tdS\""
            );
            let challenge = Challenge::strongest([header.as_str()].into_iter()).unwrap();
            let authorization = challenge.authorization(&mufasa(), input);
            assert!(authorization.contains(&format!("response=\"{response}\"")), "{authorization}");
            assert!(
                authorization.contains("nc=00000001") && authorization.contains("qop=auth,"),
                "{authorization}"
            );
            assert!(authorization.contains(&format!("algorithm={algorithm}")), "{authorization}");
        }
    }

    /// RFC 2617 §3.5 with qop, and RFC 2069's corrected example without.
    #[test]
    fn matches_rfc_2617_and_rfc_2069_vectors() {
        let input = DigestInput {
            method: "GET",
            uri: "/dir/index.html",
            nonce_count: 1,
            cnonce: "0a4f113b",
        };
        let nonce = "dcd98b7102dd2f0e8b11d0f600bfb0c093";
        let with_qop =
            format!("Digest realm=\"testrealm@host.com\",qop=\"auth,auth-int\",nonce=\"{nonce}\"");
        let authorization =
            Challenge::strongest([with_qop.as_str()].into_iter()).unwrap().authorization(
                &Credentials { username: "Mufasa".into(), password: "Circle Of Life".into() },
                input,
            );
        assert!(
            authorization.contains("response=\"6629fae49393a05397450978507c4ef1\""),
            "{authorization}"
        );
        assert!(!authorization.contains("algorithm"), "unrequested algorithm: {authorization}");

        let without_qop = format!("Digest realm=\"testrealm@host.com\", nonce=\"{nonce}\"");
        let authorization =
            Challenge::strongest([without_qop.as_str()].into_iter()).unwrap().authorization(
                &Credentials { username: "Mufasa".into(), password: "CircleOfLife".into() },
                input,
            );
        assert!(
            authorization.contains("response=\"1949323746fe6a43ef61f9606e7febea\""),
            "{authorization}"
        );
        assert!(
            !authorization.contains("qop") && !authorization.contains("cnonce"),
            "{authorization}"
        );
    }

    /// The `-sess` variants rehash the first hash with both nonces (RFC 7616 §3.4.2). The expected
    /// values are computed from that definition.
    #[test]
    fn session_forms_hash_twice() {
        let input =
            DigestInput { method: "INVITE", uri: "sip:1@h", nonce_count: 0x1f, cnonce: "c" };
        for (name, hash) in [("MD5-sess", Hash::Md5), ("sha-256-SESS", Hash::Sha256)] {
            let header = format!("Digest realm=r, nonce=n, algorithm=\"{name}\", qop=auth");
            let authorization = Challenge::strongest([header.as_str()].into_iter())
                .unwrap()
                .authorization(&mufasa(), input);
            let first = hash.hex("Mufasa:r:Circle of Life");
            let a1 = hash.hex(&format!("{first}:n:c"));
            let expected =
                hash.hex(&format!("{a1}:n:0000001f:c:auth:{}", hash.hex("INVITE:sip:1@h")));
            assert!(authorization.contains(&format!("response=\"{expected}\"")), "{authorization}");
            assert!(authorization.contains("nc=0000001f"), "{authorization}");
        }
    }

    #[test]
    fn picks_the_strongest_supported_challenge() {
        let md5 = r#"Digest realm="a", nonce="1", algorithm=MD5"#;
        let sha = r#"Digest realm="b", nonce="2", algorithm=SHA-256, qop="auth""#;
        let unknown = r#"Digest realm="c", nonce="3", algorithm=SHA-512-256"#;
        let integrity = r#"Digest realm="d", nonce="4", qop="auth-int""#;
        let basic = r#"Basic realm="e""#;
        let (algorithm, qop) = (
            ChallengeError::Algorithm("SHA-512-256".into()),
            ChallengeError::Qop("auth-int".into()),
        );
        let rows: [(&[&str], Result<&str, ChallengeError>); 7] = [
            (&[md5, sha], Ok("b")),
            (&[sha, md5], Ok("b")),
            (&[unknown, md5], Ok("a")),
            (&[basic, unknown], Err(algorithm)),
            (&[integrity, basic], Err(qop)),
            (&[basic, r#"Digest realm="x""#], Err(ChallengeError::Malformed)),
            (&[], Err(ChallengeError::Malformed)),
        ];
        for (headers, realm) in rows {
            let found = Challenge::strongest(headers.iter().copied());
            assert_eq!(
                found.as_ref().map(|c| c.realm.as_str()),
                realm.as_ref().copied(),
                "{headers:?}"
            );
        }
    }

    #[test]
    fn odd_spellings_are_read_and_written_back_safely() {
        let header = "digest  nonce=abc , REALM=\"a\\\"b, c\",stale=TRUE,opaque=\"\"";
        let challenge = Challenge::strongest([header].into_iter()).unwrap();
        assert_eq!((challenge.realm.as_str(), challenge.nonce.as_str()), ("a\"b, c", "abc"));
        assert!(challenge.stale);
        let input = DigestInput { method: "INVITE", uri: "sip:h", nonce_count: 1, cnonce: "c" };
        let authorization = challenge.authorization(&mufasa(), input);
        assert!(
            authorization.contains(r#"realm="a\"b, c""#) && authorization.contains("opaque=\"\""),
            "{authorization}"
        );
    }
}
