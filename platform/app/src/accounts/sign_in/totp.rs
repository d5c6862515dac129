//! The codes of authenticator apps: TOTP (RFC 6238) with SHA-1, 30 seconds and six digits, which is
//! what all of them know. Pure: the time is an argument.

use aws_lc_rs::constant_time::verify_slices_are_equal;
use totp_rs::{Builder, Secret};
use yunling_domain::Micros;

const STEP_S: i64 = 30;
/// A telephone's clock may be off by so many steps.
const STEPS_OFF: i64 = 1;
const ISSUER: &str = "Yunling";

/// The code of one step.
fn code(secret: &[u8], step: i64) -> String {
    let totp = Builder::new().with_secret(secret).build_noncompliant();
    totp.generate((step * STEP_S).unsigned_abs()).to_string()
}

/// The step whose code was typed, where it is a present one and later than the last that was used.
pub(super) fn step_of(secret: &[u8], typed: &str, last_used: i64, now: Micros) -> Option<i64> {
    let typed: String = typed.chars().filter(|char| !char.is_whitespace()).collect();
    let present = now.second().div_euclid(STEP_S);
    let is = |step: &i64| {
        // In constant time.
        verify_slices_are_equal(code(secret, *step).as_bytes(), typed.as_bytes()).is_ok()
    };
    (present - STEPS_OFF..=present + STEPS_OFF).filter(|step| *step > last_used).find(is)
}

/// A secret as people type it.
pub(super) fn base32(bytes: &[u8]) -> String {
    Secret::from(bytes).to_base32()
}

/// What an authenticator app reads from a QR code.
pub(super) fn uri(secret: &[u8], email: &str) -> String {
    let email: String = url::form_urlencoded::byte_serialize(email.as_bytes()).collect();
    format!("otpauth://totp/{ISSUER}:{email}?secret={}&issuer={ISSUER}", base32(secret))
}

/// What the app of somebody who typed this secret shows now.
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
    fn codes_are_those_of_the_rfc() {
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
    fn a_code_is_taken_once_and_around_its_time() {
        let at = |second: i64| Micros(second * 1_000_000);
        assert_eq!(step_of(SECRET, "287082", 0, at(59)), Some(1));
        assert_eq!(step_of(SECRET, " 287 082 ", 0, at(59)), Some(1));
        assert_eq!(step_of(SECRET, "287082", 0, at(89)), Some(1), "a step late");
        assert_eq!(step_of(SECRET, "287082", 0, at(90)), None, "two steps late");
        assert_eq!(step_of(SECRET, "287082", 1, at(59)), None, "it was used");
        for typed in ["", "28708", "2870820", "287083"] {
            assert_eq!(step_of(SECRET, typed, 0, at(59)), None, "{typed:?}");
        }
    }

    #[test]
    fn secrets_are_written_as_apps_read_them() {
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
