//! TOTP (RFC 6238) with SHA-1, 30 seconds and six digits, which every authenticator app supports.
//! The time is passed in.

use aws_lc_rs::constant_time::verify_slices_are_equal;
use totp_rs::{Builder, Secret};
use yunling_domain::Micros;

const STEP_S: i64 = 30;
/// Tolerance for a phone's clock.
const MAX_SKEW_STEPS: i64 = 1;
const ISSUER: &str = "Yunling";

/// Returns the code for a time step.
fn code(secret: &[u8], step: i64) -> String {
    let totp = Builder::new().with_secret(secret).build_noncompliant();
    totp.generate((step * STEP_S).unsigned_abs()).to_string()
}

/// Returns the time step of a typed code, if it is current and later than `last_used`.
pub(super) fn matching_step(
    secret: &[u8],
    typed: &str,
    last_used: i64,
    now: Micros,
) -> Option<i64> {
    let typed: String = typed.chars().filter(|char| !char.is_whitespace()).collect();
    let current = now.second().div_euclid(STEP_S);
    let matches = |step: &i64| {
        // In constant time.
        verify_slices_are_equal(code(secret, *step).as_bytes(), typed.as_bytes()).is_ok()
    };
    (current - MAX_SKEW_STEPS..=current + MAX_SKEW_STEPS)
        .filter(|step| *step > last_used)
        .find(matches)
}

/// Encodes a secret for manual entry.
pub(super) fn base32(bytes: &[u8]) -> String {
    Secret::from(bytes).to_base32()
}

/// Returns the URI that an authenticator app scans as a QR code.
pub(super) fn uri(secret: &[u8], email: &str) -> String {
    let email: String = url::form_urlencoded::byte_serialize(email.as_bytes()).collect();
    format!("otpauth://totp/{ISSUER}:{email}?secret={}&issuer={ISSUER}", base32(secret))
}

/// Returns the current code for a base32 secret.
#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
pub(super) fn code_now(secret: &str, now: Micros) -> String {
    code(&Secret::try_from_base32(secret).unwrap(), now.second().div_euclid(STEP_S))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECRET: &[u8] = b"12345678901234567890";

    #[test]
    fn codes_match_the_rfc_vectors() {
        // RFC 6238, appendix B, SHA-1; the last six digits.
        let cases = [
            (59, "287082"),
            (1_111_111_109, "081804"),
            (1_111_111_111, "050471"),
            (1_234_567_890, "005924"),
            (2_000_000_000, "279037"),
            (20_000_000_000, "353130"),
        ];
        for (second, expected) in cases {
            assert_eq!(code(SECRET, second / STEP_S), expected, "{second}");
        }
    }

    #[test]
    fn accepts_a_code_once_and_within_the_skew() {
        let at = |second: i64| Micros(second * 1_000_000);
        assert_eq!(matching_step(SECRET, "287082", 0, at(59)), Some(1));
        assert_eq!(matching_step(SECRET, " 287 082 ", 0, at(59)), Some(1));
        assert_eq!(
            matching_step(SECRET, "287082", 0, at(89)),
            Some(1),
            "one step late is accepted"
        );
        assert_eq!(matching_step(SECRET, "287082", 0, at(90)), None, "two steps late is rejected");
        assert_eq!(matching_step(SECRET, "287082", 1, at(59)), None, "a used code is rejected");
        for typed in ["", "28708", "2870820", "287083"] {
            assert_eq!(matching_step(SECRET, typed, 0, at(59)), None, "{typed:?}");
        }
    }

    #[test]
    fn encodes_secrets_for_authenticator_apps() {
        // RFC 4648 §10, without padding.
        for (plain, text) in [
            ("", ""),
            ("f", "MY"),
            ("fo", "MZXQ"),
            ("foo", "MZXW6"),
            ("foob", "MZXW6YQ"),
            ("foobar", "MZXW6YTBOI"),
        ] {
            assert_eq!(base32(plain.as_bytes()), text);
        }
        assert_eq!(
            uri(SECRET, "a+b@example.com"),
            "otpauth://totp/Yunling:a%2Bb%40example.com?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ&issuer=Yunling"
        );
    }
}
