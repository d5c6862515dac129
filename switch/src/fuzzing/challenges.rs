//! Fuzzes digest challenges. The authorisation must always be a single header value.

use yunling_fuzz::Target;
use yunling_switch_contract::Credentials;

use super::LIMITS;
use crate::sip::digest::{Challenge, DigestInput};

const DICTIONARY: &[&str] = &[
    "Digest ",
    "Basic ",
    "realm=",
    "nonce=",
    "opaque=",
    "algorithm=",
    "MD5",
    "SHA-256",
    "MD5-sess",
    "SHA-256-sess",
    "SHA-512-256",
    "qop=",
    "\"auth\"",
    "\"auth,auth-int\"",
    "stale=true",
    "domain=",
    "\\\"",
    "\\",
    "\"",
    ",",
    ", ",
    "=",
    "\u{4e91}",
];

#[test]
fn any_challenge_yields_a_single_header_value() {
    let seeds = [
        "Digest realm=\"a\", nonce=\"n\"",
        "Digest realm=\"http-auth@example.org\", qop=\"auth, auth-int\", algorithm=SHA-256, \
         nonce=\"7ypf/xlj9XXwfDPEoM4URrv/xwf94BcCAzFZH4GiTo0v\", opaque=\"FQhe/qaU925kfnzjCev0\"",
        "Digest realm=a,nonce=b,algorithm=MD5-sess,stale=TRUE,opaque=\"\\\"\"",
        "Basic realm=\"a\"\nDigest nonce=1",
    ];
    let target = Target {
        name: "digest_challenge",
        cargo_args: "test -p yunling-switch --lib fuzzing::challenges",
        seeds: seeds.iter().map(|seed| seed.as_bytes().to_vec()).collect(),
        dictionary: DICTIONARY,
        max_len: 8_192,
        limits: LIMITS,
    };
    let credentials = Credentials { username: "u\"1".into(), password: "p".into() };
    target.run(|input| {
        // Header values contain no line breaks, so each line is one header of a response.
        let text = String::from_utf8_lossy(input);
        let values = || text.lines().map(|line| line.trim_matches('\r'));
        let Ok(challenge) = Challenge::strongest(values()) else { return (0, 0) };
        let digest_input =
            DigestInput { method: "INVITE", uri: "sip:a@b", nonce_count: 1, cnonce: "c" };
        let authorization = challenge.authorization(&credentials, digest_input);
        assert!(
            authorization.starts_with("Digest username=\"u\\\"1\", realm=\""),
            "{authorization}"
        );
        assert!(
            !authorization.contains('\n') && authorization.len() <= input.len() * 4 + 512,
            "{authorization}"
        );
        // Every quoted string must be closed.
        let mut quoted = false;
        let mut chars = authorization.chars();
        while let Some(c) = chars.next() {
            match c {
                '\\' if quoted => drop(chars.next()),
                '"' => quoted = !quoted,
                _ => {}
            }
        }
        assert!(!quoted, "{authorization}");
        assert_eq!(
            authorization,
            challenge.authorization(&credentials, digest_input),
            "the same input gives the same authorization"
        );
        (1, authorization.matches(", ").count())
    });
}
